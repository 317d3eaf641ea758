//! The recovery of a member from its folder: its identity, its node and its state machine.

mod openings;
mod repair;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use evc_net::cluster::{Application, OpenNode};
use evc_net::config::file_name;
use evc_net::{Cluster, Config, Readiness, Unready};
use evc_runtime::Loc;
use tokio::sync::watch;
use tracing::info;

use crate::applier::Applier;
use crate::applier::erased::{AnyMachine, BoxFuture, box_future};
use crate::base::blocking::{run_blocking, run_on_large_stack};
use crate::base::calls::InFlight;
use crate::base::error::Failure;
use crate::base::files::corruption_error;
use crate::base::settings::{Settings, Start};
use crate::batch::hash64;
use crate::driver::proposals::Proposals;
use crate::handle::{Handle, config_for_node};
use crate::protocol::hosts::Hosts;
use crate::protocol::recovery::Recovery;
use crate::protocol::{self, Messages, application_loc};
use crate::released;
use crate::storage::folder::{node_folder, open_identity, read_dispute};
use crate::storage::identity::{self, FORMAT, Identity};
use crate::tasks::Parts;
use crate::tasks::founding;
use crate::transfer::Shutdown;
use crate::transfer::fetch::Peers;
use repair::Repair;

/// Restores the member `name` from its folder in `data`, and starts it.
pub(crate) fn open_member<'a>(
    config: &'a Config,
    name: &'a str,
    data: &'a Path,
    start: Start,
    machine: Box<dyn AnyMachine>,
    settings: &'a Settings,
) -> BoxFuture<'a, Result<Arc<Handle>, Failure>> {
    let config = config.clone();
    let name = name.to_owned();
    let settings = settings.clone();
    box_future(async move {
        settings.validate().map_err(Failure::Settings)?;
        let folder = data.join(file_name(config.named(&name)?.loc));
        openings::run_start_to_completion(folder.clone(), async move {
            recover_and_start(&config, &name, folder, start, machine, &settings).await
        })
        .await
    })
}

/// Restores the identity, the node and the state machine from `folder`, repairs a damaged archive
/// if peers can help, and starts the member.
fn recover_and_start<'a>(
    config: &'a Config,
    name: &'a str,
    folder: PathBuf,
    start: Start,
    machine: Box<dyn AnyMachine>,
    settings: &'a Settings,
) -> BoxFuture<'a, Result<Arc<Handle>, Failure>> {
    box_future(async move {
        let asks_to_join = start == Start::Join;
        let identity = {
            let config = config.clone();
            let name = name.to_owned();
            let folder = folder.clone();
            let open = move || {
                founding::check_not_second_cluster(&folder)?;
                open_identity(&config, &name, &folder, &start)
            };
            run_blocking(open).await?
        };
        let at = identity.loc();
        let node = OpenNode {
            at,
            process: protocol::new_process(&identity, settings),
            cluster: identity.cluster,
            is_founder: identity.is_founder(),
        };
        // The node locks the folder, so it has to be opened before the archive.
        let node_config = config_for_node(config, name, at)?;
        let released = released::earlier_protocols(&node_config, &identity, settings);
        let mut cluster = Cluster::builder(&node_config, Messages::new())
            .open_node(node)
            .data(node_folder(&folder))
            .listen(settings.listen.clone())
            .metrics(settings.metrics.clone())
            .predecessor(released)
            .bind()
            .await?;
        let directory = cluster.directory();
        if identity.is_founder() {
            directory.found(identity.founding);
        }
        let mut recovery = Recovery::from_process(cluster.restored(), at);
        let counters = cluster.tallies().remove(&at).expect("the node runs here");
        if asks_to_join && let Some(reason) = reason_for_exclusion(&recovery, counters.readiness())
        {
            cluster.discard().await;
            return Err(Failure::CannotJoin { folder, reason });
        }
        let hosts = Arc::new(Hosts::new(at, directory.clone(), config, &recovery.roster));
        let Application { mut companion, dialer, incoming } =
            cluster.application(application_loc());
        recovery.collect_replayed_batches(&mut companion).await;
        if !identity.is_founder() && identity.cluster == 0 {
            if recovery.has_term {
                cluster.discard().await;
                let older = corruption_error("it is older than the other files of the member");
                return Err(Failure::for_irreplaceable_file(identity::path(&folder))(older));
            }
            info!("{at}: waits until a member adds `{name}`");
        }

        let (shutdown_sender, signal) = watch::channel(());
        let peers = Peers::new(directory, dialer, Shutdown::new(signal));
        let clients_of = |peer: &Loc| {
            let unused = hosts.unused_addresses(*peer).into_iter();
            let others: Vec<_> = unused.map(|address| peers.client_at(*peer, address)).collect();
            peers.client(*peer).into_iter().chain(others)
        };
        let repair = Repair {
            at,
            folder: folder.clone(),
            synced: recovery.required_synced_position(),
            peers: recovery.peers.iter().flat_map(clients_of).collect(),
            patience: settings.source_timeout(),
            timeout: settings.call_timeout,
        };
        let can_repair = identity.cluster != 0 && !repair.peers.is_empty();
        let own_number = companion.has_run().then_some(recovery.own_number);
        let recovered_peers = recovery.peers.clone();
        let in_flight = InFlight::new();
        let opened = async {
            let is_repaired = can_repair && repair.check_and_repair().await?;
            let folder = folder.clone();
            let in_flight = in_flight.clone();
            let bytes = settings.snapshot_bytes;
            let open = move || {
                let dispute = read_dispute(&folder)?;
                let (applier, jobs) =
                    Applier::open(&identity, &folder, recovery, bytes, machine, in_flight)?;
                let format = if applier.is_ahead_of_archive() { identity.format } else { FORMAT };
                let renewed = Identity { format, has_run: true, ..identity.clone() };
                if renewed != identity {
                    renewed.write(&folder)?;
                }
                if is_repaired {
                    jobs.progress.incidents.repairs.increment();
                }
                Ok((applier, jobs, renewed, dispute))
            };
            run_blocking(|| run_on_large_stack(open)).await
        };
        let (applier, jobs, identity, dispute) = match opened.await {
            Ok(opened) => opened,
            Err(failure) => {
                // The caller may try again at once, for example with another state machine.
                cluster.discard().await;
                return Err(if recovered_peers.is_empty() {
                    failure.make_corruption_permanent()
                } else {
                    failure
                });
            }
        };
        let parts = Parts {
            host: name.to_owned(),
            config: node_config,
            hosts,
            counters,
            folder,
            identity,
            cluster,
            companion,
            incoming,
            peers,
            recovered_peers,
            dispute,
            shutdown: shutdown_sender,
            applier,
            jobs,
            proposals: Proposals::new(hash64(at.name().as_bytes()), in_flight, own_number),
        };
        parts.start(settings)
    })
}

/// Returns why the cluster will never accept this member again, if its folder shows that.
fn reason_for_exclusion(recovery: &Recovery, readiness: &Readiness) -> Option<&'static str> {
    if recovery.is_retired || readiness.has(Unready::Retired) {
        Some("its cluster has removed")
    } else if readiness.has(Unready::LostState) {
        Some("has lost data")
    } else {
        None
    }
}
