//! The recovery of a member from its folder: its identity, its node and its state machine.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use evc_net::cluster::{Application, OpenNode};
use evc_net::config::file_name;
use evc_net::{Cluster, Config};
use tokio::sync::watch;
use tracing::info;

use crate::applier::Applier;
use crate::batch::hash64;
use crate::blocking::{blocking, on_ample_stack};
use crate::calls::InFlight;
use crate::erased::{AnyMachine, BoxFuture, boxed};
use crate::error::Failure;
use crate::files::damaged;
use crate::folder::{node_folder, open_identity, read_dispute};
use crate::founding;
use crate::handle::{Handle, for_node};
use crate::identity::{self, FORMAT, Identity};
use crate::openings;
use crate::proposals::Proposals;
use crate::protocol::{self, Messages, application};
use crate::recovery::Recovery;
use crate::released;
use crate::repair::Repair;
use crate::settings::{Settings, Start};
use crate::tasks::Parts;
use crate::transfer::Shutdown;
use crate::transfer::fetch::Peers;

/// Restores the member `name` from its folder in `data`, and starts it.
pub(crate) fn open<'a>(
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
    boxed(async move {
        settings.validate().map_err(Failure::Settings)?;
        let folder = data.join(file_name(config.named(&name)?.loc));
        openings::complete(folder.clone(), async move {
            recover(&config, &name, folder, start, machine, &settings).await
        })
        .await
    })
}

fn recover<'a>(
    config: &'a Config,
    name: &'a str,
    folder: PathBuf,
    start: Start,
    machine: Box<dyn AnyMachine>,
    settings: &'a Settings,
) -> BoxFuture<'a, Result<Arc<Handle>, Failure>> {
    boxed(async move {
        let identity = {
            let config = config.clone();
            let name = name.to_owned();
            let folder = folder.clone();
            let open = move || {
                founding::check(&folder)?;
                open_identity(&config, &name, &folder, &start)
            };
            blocking(open).await?
        };
        let at = identity.loc();
        let node = OpenNode {
            at,
            process: protocol::process(&identity, settings),
            cluster: identity.cluster,
            is_founder: identity.is_founder(),
        };
        // The node locks the folder, so it has to be opened before the archive.
        let config = for_node(config, name, at)?;
        let released = released::protocols(&config, &identity, settings);
        let mut cluster = Cluster::builder(&config, Messages::new())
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
        let mut recovery = Recovery::of(cluster.restored(), at);
        let Application { mut companion, dialer, incoming } = cluster.application(application());
        recovery.take_batches(&mut companion).await;
        if !identity.is_founder() && identity.cluster == 0 {
            if recovery.has_term {
                cluster.discard().await;
                let older = damaged("it is older than the other files of the member");
                return Err(Failure::of_unique_file(identity::path(&folder))(older));
            }
            info!("{at}: waits until a member adds `{name}`");
        }

        let (shutdown_sender, signal) = watch::channel(());
        let peers = Peers::new(directory, dialer, Shutdown::new(signal));
        let repair = Repair {
            at,
            folder: folder.clone(),
            synced: recovery.synced(),
            peers: recovery.peers.iter().filter_map(|peer| peers.client(*peer)).collect(),
            patience: settings.source_timeout(),
            timeout: settings.call_timeout,
        };
        let can_repair = identity.cluster != 0 && !repair.peers.is_empty();
        let own_number = companion.has_run().then_some(recovery.own_number);
        let recovered_peers = recovery.peers.clone();
        let in_flight = InFlight::new();
        let opened = async {
            let is_repaired = can_repair && repair.run().await?;
            let folder = folder.clone();
            let in_flight = in_flight.clone();
            let bytes = settings.snapshot_bytes;
            let open = move || {
                let dispute = read_dispute(&folder)?;
                let (applier, jobs) =
                    Applier::open(&identity, &folder, recovery, bytes, machine, in_flight)?;
                let format = if applier.is_ahead() { identity.format } else { FORMAT };
                let renewed = Identity { format, has_run: true, ..identity.clone() };
                if renewed != identity {
                    renewed.write(&folder)?;
                }
                if is_repaired {
                    jobs.progress.incidents.repairs.increment();
                }
                Ok((applier, jobs, renewed, dispute))
            };
            blocking(|| on_ample_stack(open)).await
        };
        let (applier, jobs, identity, dispute) = match opened.await {
            Ok(opened) => opened,
            Err(failure) => {
                // The caller may try again at once, for example with another state machine.
                cluster.discard().await;
                return Err(if recovered_peers.is_empty() {
                    failure.without_peers()
                } else {
                    failure
                });
            }
        };
        let parts = Parts {
            host: name.to_owned(),
            config,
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
