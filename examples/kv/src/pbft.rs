//! The server on `pbft`, which tolerates lying replicas: each program has a replica, and a proxy
//! that asks for its clients, and accepts a reply of f + 1 replicas.

mod client;
mod data;
mod keys;
mod liar;
mod orders;
mod service;

use std::path::Path;

use evc_net::addresses::is_of_this_machine;
use evc_net::handshake::MessageId;
use evc_net::{Cluster, Config, Predecessor, Signals};
use evc_runtime::Loc;
use tokio::task::JoinSet;

use crate::backend::Backend;
use crate::gate::Gate;
use crate::limits::Limits;
use crate::listener::{self, listen};
use crate::options::Request;
use crate::pbft::client::Client;
use crate::pbft::liar::Server;
use crate::pbft::service::{Messages, Service};
use crate::trouble::Trouble;

/// Runs the nodes that the command line asks for, until the program is stopped.
///
/// # Errors
/// If the configuration is wrong, or the nodes cannot run.
pub async fn serve(request: Request, signals: Option<Signals>) -> Result<(), Trouble> {
    let config = match &request.config {
        Some(path) => Config::read(path)?,
        None => demo(request.data.as_deref())?,
    };
    let service = Service::new(&config)?;
    let locs = request.locs(&config)?;
    let liars = request.liars.iter().map(|name| Ok(config.named(name)?.loc));
    let liars = liars.collect::<Result<Vec<Loc>, Trouble>>()?;
    if !liars.is_empty() {
        stays_here(&config)?;
    }
    let mut nodes = Vec::new();
    for loc in &locs {
        let server = |node| Server::new(*loc, node, liars.contains(loc));
        nodes.push((*loc, service.at(*loc)?.map(server)));
    }
    let limits = Limits::new(&config, locs.len(), request.timeout, Gate::new(&request.access)?);
    let mut cluster = Cluster::builder(&config, Messages::new())
        .nodes(nodes)
        .metrics(request.metrics.clone())
        .data(request.data.clone())
        .predecessor(own(&config).and(Some(service::released(&config))))
        .bind()
        .await?;

    let mut clients = JoinSet::new();
    for proxy in locs.into_iter().filter(|loc| service.has_proxy(*loc)) {
        let socket = listen(&request.listen, clients.len()).await?;
        let node = cluster.companion(&config, service.client(proxy)?, proxy)?;
        let (client, orders) = Client::new(proxy, node);
        tokio::spawn(listener::serve(socket, Backend::Orders(orders), limits.clone()));
        clients.spawn(client.run());
    }
    if request.config.is_none() && request.data.is_none() {
        // The nodes have read their keys.
        drop(std::fs::remove_dir_all(config.keys.with_file_name("")));
    }
    match signals {
        Some(signals) => Ok(cluster.run_with_signals(&config, signals).await?),
        // No signal moves liars to other addresses.
        None => Ok(cluster.run().await?),
    }
}

/// This version, with which a killed node repeats its events if parameters have changed.
fn own(config: &Config) -> Predecessor {
    let install = |config: &Config, at| {
        let node = Service::new(config).and_then(|service| service.at(at));
        Ok((Messages::new(), node.map_err(|error| error.to_string())?))
    };
    Predecessor::new("pbft.evml", config.clone(), install).own()
}

/// Checks that all locations have addresses of this machine.
fn stays_here(config: &Config) -> Result<(), Trouble> {
    match config.places.iter().find(|place| !is_of_this_machine(&place.address)) {
        Some(place) => Err(Trouble::Elsewhere { loc: place.loc, address: place.address.clone() }),
        None => Ok(()),
    }
}

/// The built-in configuration, with keys that are made for it: for one run, or kept with the data.
fn demo(data: Option<&Path>) -> Result<Config, Trouble> {
    let mut config = Config::parse("pbft.toml", include_str!("../pbft.toml"))?;
    let folder = match data {
        Some(data) => data.join("keys"),
        None => std::env::temp_dir().join(format!("kv-keys-{:x}", MessageId::begin().run)),
    };
    keys::make(&mut config, &folder)?;
    Ok(config)
}
