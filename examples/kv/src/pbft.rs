//! The PBFT back end, which tolerates Byzantine replicas. Each process runs a replica and a proxy.
//! The proxy sends requests on behalf of the Redis clients, and accepts a reply on which f + 1
//! replicas agree.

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
use crate::listener::{self, bind_client_socket};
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
    let mut config = match &request.config {
        Some(path) => Config::read(path)?,
        None => demo_config(request.data.as_deref())?,
    };
    // PBFT repeats its messages.
    config.has_lossy_links = true;
    let service = Service::new(&config)?;
    let locs = request.selected_locs(&config)?;
    let liars = request.liars.iter().map(|name| Ok(config.named(name)?.loc));
    let liars = liars.collect::<Result<Vec<Loc>, Trouble>>()?;
    if !liars.is_empty() {
        check_all_local(&config)?;
    }
    let mut nodes = Vec::new();
    for loc in &locs {
        let server = |node| Server::new(*loc, node, liars.contains(loc));
        nodes.push((*loc, service.process_at(*loc)?.map(server)));
    }
    let limits = Limits::new(&config, locs.len(), request.timeout, Gate::new(&request.access)?);
    let proxy_count = locs.iter().filter(|loc| service.has_proxy(**loc)).count();
    listener::check_ports(&request.listen, proxy_count).await?;
    let mut cluster = Cluster::builder(&config, Messages::new())
        .nodes(nodes)
        .without_peers(request.without_peers)
        .changing(request.changing.clone())
        .metrics(request.metrics.clone())
        .data(request.data.clone())
        .predecessor(self_as_predecessor(&config).and(Some(service::earlier_protocols(&config))))
        .bind()
        .await?;

    let mut clients = JoinSet::new();
    for proxy in locs.into_iter().filter(|loc| service.has_proxy(*loc)) {
        let socket = bind_client_socket(&request.listen, clients.len()).await?;
        let node = cluster.companion(&config, service.client_of(proxy)?, proxy)?;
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
        // With Byzantine replicas, signals are not handled, so that a reload cannot move them to
        // other addresses.
        None => Ok(cluster.run().await?),
    }
}

/// Returns the current protocol as a predecessor, so that a killed node can replay its events with
/// the old parameters if the parameters have changed.
fn self_as_predecessor(config: &Config) -> Predecessor {
    let install = |config: &Config, at| {
        let node = Service::new(config).and_then(|service| service.process_at(at));
        Ok((Messages::new(), node.map_err(|error| error.to_string())?))
    };
    Predecessor::new("pbft.evml", config.clone(), install).own()
}

/// Checks that all locations in `config` have addresses on this machine.
fn check_all_local(config: &Config) -> Result<(), Trouble> {
    match config.places.iter().find(|place| !is_of_this_machine(&place.address)) {
        Some(place) => Err(Trouble::Elsewhere { loc: place.loc, address: place.address.clone() }),
        None => Ok(()),
    }
}

/// Returns the built-in configuration, with generated keys. The keys are kept in the folder `data`
/// if there is one, and are otherwise temporary.
fn demo_config(data: Option<&Path>) -> Result<Config, Trouble> {
    let mut config = Config::parse("pbft.toml", include_str!("../pbft.toml"))?;
    let folder = match data {
        Some(data) => data.join("keys"),
        None => std::env::temp_dir().join(format!("kv-keys-{:x}", MessageId::begin().run)),
    };
    keys::set_up_keys(&mut config, &folder)?;
    Ok(config)
}
