//! The server on `aneris`: replicas of which some may crash.

mod broadcasts;
mod predecessor;
mod replica;
pub mod service;

use std::path::Path;

use evc_net::config::file_name;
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
use crate::listener::{self, listen};
use crate::options::{Request, Swap};
use crate::script::Script;
use crate::trouble::{ServiceError, Trouble};

/// Runs the nodes that the command line asks for, until the program is stopped; or acts as the
/// monitor.
///
/// # Errors
/// If the configuration is wrong, or the nodes cannot run.
pub async fn serve(request: Request, signals: Option<Signals>) -> Result<(), Trouble> {
    let config = match &request.config {
        Some(path) => Config::read(path)?,
        None => Config::parse("servers.toml", include_str!("../servers.toml"))?,
    };
    let service = Service::new(&config)?;
    if let Some(Swap { number, protocol }) = request.swap {
        return Ok(service.swap(&config, number, protocol).await?);
    }
    let locs = request.locs(&config)?;
    let nodes = locs.iter().map(|loc| Ok((*loc, service.at(*loc)?)));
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
    let mut cluster = Cluster::builder(&config, Messages::<Script>::new())
        .nodes(nodes)
        .metrics(metrics)
        .data(data)
        .predecessor(own(&config).and(Some(predecessor::of(&config))))
        .bind()
        .await?;

    let replicas = service.replicas();
    let mut tasks = JoinSet::new();
    for loc in locs.into_iter().filter(|loc| replicas.contains(loc)) {
        let wrong = || Trouble::Replicas { loc, most: REPLICAS_MAX };
        let [at] = service.clients(loc)?[..] else { return Err(wrong()) };
        if replicas.len() > REPLICAS_MAX {
            return Err(wrong());
        }
        let client = cluster.companion(&config, at, loc)?;
        let counters = cluster.tallies().remove(&loc).expect("the node runs here");
        let replica = Replica::new(at, loc, client, counters, replicas.clone(), history_bytes);
        let (mut replica, orders) = replica.map_err(|error| Trouble::Replica(error.into()))?;
        if let Some(path) = &export {
            let store = replica.restore().await.map_err(|error| Trouble::Replica(error.into()))?;
            return write_backup(store, path);
        }
        let socket = listen(&address, tasks.len()).await?;
        tokio::spawn(listener::serve(socket, Backend::Orders(orders), limits.clone()));
        tasks.spawn(replica.run());
    }
    let running = cluster.run_with_signals(&config, signals.expect("only the monitor has none"));
    let failed = async {
        // A replica without an error ends with its node, which may have something to write still.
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
    store.entries().for_each(|(key, value)| table.put(key, value, None));
    let keys = table.key_count();
    evc_log::write_backup(path, table).map_err(Trouble::Member)?;
    info!("`{}` has {keys} keys", path.display());
    Ok(())
}

/// This version, with which a killed node repeats its events if parameters have changed.
fn own(config: &Config) -> Predecessor {
    let install = |config: &Config, at| {
        let node = Service::new(config).and_then(|service| service.at(at));
        Ok((Messages::<Script>::new(), node.map_err(|error| error.to_string())?))
    };
    Predecessor::new("aneris.evml", config.clone(), install).own()
}
