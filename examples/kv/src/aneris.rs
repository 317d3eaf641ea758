//! The server on `aneris`: replicas of which some may crash.

use std::sync::Arc;

use evc_net::{Cluster, Config, Options, Predecessor, RunError, Signals, Silent};
use tokio::task::JoinSet;

use crate::limits::Limits;
use crate::listener::{self, listen};
use crate::options::{Request, Swap};
use crate::predecessor;
use crate::replica::{REPLICAS_MAX, Replica};
use crate::script::Script;
use crate::service::{Service, spec::Messages};
use crate::trouble::{ServiceError, Trouble};

/// Runs the nodes that the command line asks for, until the program is stopped; or acts as the
/// monitor.
///
/// # Errors
/// If the configuration is wrong, or the nodes cannot run.
pub async fn serve(request: Request) -> Result<(), Trouble> {
    // Before anything is read, which may take long: SIGHUP would kill the program.
    let signals = request.swap.is_none().then(Signals::new).transpose();
    let signals = signals.map_err(RunError::System)?;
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
    let nodes = nodes.collect::<Result<_, ServiceError>>()?;
    let Request { metrics, data, listen: address, timeout, history_bytes, .. } = request;
    let limits = Limits::new(&config, locs.len(), timeout);
    let options = Options { metrics, data, ..Options::watched(Arc::new(Silent)) };
    let schema = Messages::<Script>::new();
    let before = own(&config).and(predecessor::of(&config));
    let mut cluster = Cluster::bind_from(&config, schema, nodes, options, before).await?;

    let replicas = service.replicas();
    let mut tasks = JoinSet::new();
    for loc in locs.into_iter().filter(|loc| replicas.contains(loc)) {
        let wrong = || Trouble::Replicas { loc, most: REPLICAS_MAX };
        let [at] = service.clients(loc)?[..] else { return Err(wrong()) };
        if replicas.len() > REPLICAS_MAX {
            return Err(wrong());
        }
        let socket = listen(&address, tasks.len()).await?;
        let client = cluster.companion(&config, at, loc)?;
        let counters = cluster.tallies().remove(&loc).expect("the node runs here");
        let replica = Replica::new(at, loc, client, counters, replicas.clone(), history_bytes);
        let (replica, orders) = replica.map_err(|error| Trouble::Replica(error.into()))?;
        tokio::spawn(listener::serve(socket, orders, limits.clone()));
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

/// This version, with which a killed node repeats its events if parameters have changed.
fn own(config: &Config) -> Predecessor {
    let install = |config: &Config, at| {
        let node = Service::new(config).and_then(|service| service.at(at));
        Ok((Messages::<Script>::new(), node.map_err(|error| error.to_string())?))
    };
    Predecessor::new("aneris.evml", config.clone(), install).own()
}
