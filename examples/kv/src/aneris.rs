//! The Aneris back end, which tolerates the crash of some replicas.

mod broadcasts;
mod predecessor;
mod replica;
pub mod service;

use std::path::Path;

use evc_net::config::{PublicKey, file_name};
use evc_net::{Cluster, Config, Predecessor, Signals};
use evc_runtime::Loc;
use kv_core::member::table::Table;
use kv_core::store::Store;
use tokio::task::JoinSet;
use tracing::info;

use crate::aneris::replica::{REPLICAS_MAX, Replica};
use crate::aneris::service::{Service, spec::Messages};
use crate::backend::Backend;
use crate::gate::Gate;
use crate::limits::Limits;
use crate::listener::{self, bind_client_socket};
use crate::options::{Request, Swap};
use crate::script::Script;
use crate::trouble::{ServiceError, Trouble};

/// The monitor's key in `servers.toml`. Its private half is in the repository.
const PUBLISHED_KEY: &str = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";

/// Runs the nodes that the command line selects until the program is stopped. With `--swap`, acts
/// as the monitor instead.
///
/// # Errors
/// If the configuration is wrong, or the nodes cannot run.
pub async fn serve(request: Request, signals: Option<Signals>) -> Result<(), Trouble> {
    let mut config = match &request.config {
        Some(path) => Config::read(path)?,
        None => Config::parse("servers.toml", include_str!("../servers.toml"))?,
    };
    // Aneris repeats its messages.
    config.has_lossy_links = true;
    let service = Service::new(&config)?;
    if let Some(Swap { number, protocol }) = request.swap {
        return Ok(service.switch_protocol(&config, number, protocol).await?);
    }
    let is_published = |signer: &PublicKey| PublicKey::write(&signer.bytes) == PUBLISHED_KEY;
    let runs_outside_demo = request.config.is_some() && request.export.is_none();
    if runs_outside_demo && config.signers.iter().any(is_published) {
        return Err(Trouble::usage(
            "`[signers]` has the key of the demo, whose private half is published, so anyone could \
             act as the monitor; replace it with the output of `evc keys --force`",
        ));
    }
    let locs = request.selected_locs(&config)?;
    let nodes = locs.iter().map(|loc| Ok((*loc, service.process_at(*loc)?)));
    let nodes = nodes.collect::<Result<Vec<_>, ServiceError>>()?;
    let Request { metrics, data, listen: address, timeout, history_bytes, access, export, .. } =
        request;
    let limits = Limits::new(&config, locs.len(), timeout, Gate::new(&access)?);
    let is_stored = |loc: &Loc| {
        let folder = data.as_ref().map(|data| data.join(file_name(*loc)));
        service.replicas().contains(loc) && folder.is_some_and(|folder| folder.exists())
    };
    if export.is_some() && !matches!(&locs[..], [loc] if is_stored(loc)) {
        let usage = "`--export` needs one replica after `--node`, and its folder in `--data`";
        return Err(Trouble::usage(usage));
    }
    if export.is_none() {
        let replica_count = locs.iter().filter(|loc| service.replicas().contains(loc)).count();
        listener::check_ports(&address, replica_count).await?;
    }
    let mut cluster = Cluster::builder(&config, Messages::<Script>::new())
        .nodes(nodes)
        .without_peers(request.without_peers)
        .changing(request.changing)
        .metrics(metrics)
        .data(data)
        .predecessor(self_as_predecessor(&config).and(Some(predecessor::of(&config))))
        .bind()
        .await?;

    let replicas = service.replicas();
    let mut tasks = JoinSet::new();
    for loc in locs.into_iter().filter(|loc| replicas.contains(loc)) {
        let wrong = || Trouble::Replicas { loc, most: REPLICAS_MAX };
        let [at] = service.clients_of(loc)?[..] else { return Err(wrong()) };
        if replicas.len() > REPLICAS_MAX {
            return Err(wrong());
        }
        let client = cluster.companion(&config, at, loc)?;
        let counters = cluster.tallies().remove(&loc).expect("the node runs here");
        let replica = Replica::new(at, loc, client, counters, replicas.clone(), history_bytes);
        let (mut replica, orders) = replica.map_err(|error| Trouble::Replica(error.into()))?;
        if let Some(path) = &export {
            let store = replica
                .replay_deliveries()
                .await
                .map_err(|error| Trouble::Replica(error.into()))?;
            return write_backup(store, path);
        }
        let socket = bind_client_socket(&address, tasks.len()).await?;
        tokio::spawn(listener::serve(socket, Backend::Orders(orders), limits.clone()));
        tasks.spawn(replica.run());
    }
    let running = cluster.run_with_signals(&config, signals.expect("only the monitor has none"));
    let failed = async {
        // A replica that ends without an error has ended because of its node, which may still have
        // something to write.
        while let Some(ended) = tasks.join_next().await {
            ended?.map_err(|error| Trouble::Replica(error.into()))?;
        }
        std::future::pending().await
    };
    tokio::select! {
        ended = running => Ok(ended?),
        failed = failed => failed,
    }
}

/// Writes the data of a replica as a backup, from which a cluster on Raft can begin.
fn write_backup(store: &Store, path: &Path) -> Result<(), Trouble> {
    let mut table = Table::default();
    for (key, value) in store.entries() {
        table.put(key, value, None);
    }
    let keys = table.key_count();
    evc_log::write_backup(path, table).map_err(Trouble::Member)?;
    info!("`{}` has {keys} keys", path.display());
    Ok(())
}

/// Returns the current protocol as a predecessor, so that a killed node can replay its events with
/// the old parameters if the parameters have changed.
fn self_as_predecessor(config: &Config) -> Predecessor {
    let install = |config: &Config, at| {
        let node = Service::new(config).and_then(|service| service.process_at(at));
        Ok((Messages::<Script>::new(), node.map_err(|error| error.to_string())?))
    };
    Predecessor::new("aneris.evml", config.clone(), install).own()
}
