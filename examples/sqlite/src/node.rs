//! A node with its data folder and its database.

use std::path::Path;

use evc_net::{Cluster, Config, EmbeddedClient, Program};
use evc_runtime::Loc;

use crate::messages::{Fallible, Messages, Table};
use crate::store::{Store, handle};

/// Runs a node until a signal stops it. Its state, all its events and its file `NAME.sqlite` are in
/// `folder`.
///
/// # Errors
/// If the node cannot start, or its database fails.
pub async fn serve(config: &Config, name: &str, folder: &Path) -> Fallible {
    let table = Table::new(config.values(Table::PARAMETERS)?)?;
    let node = config.named(name)?.loc;
    let builder = Cluster::builder(config, table.schema()).node(node, table.at(node)?);
    let mut cluster = builder.data(folder.to_path_buf()).history(true).bind().await?;
    if node == table.params.controller {
        return Ok(cluster.run_until_signal(config).await?);
    }
    let client = cluster.client(config, table.params.database.call(node)?).await?;
    let store = Store::open(&folder.join(format!("{name}.sqlite")))?;
    tokio::select! {
        ended = cluster.run_until_signal(config) => Ok(ended?),
        Err(error) = run_database(client, node, store) => Err(error),
    }
}

/// Carries out the orders of a node, one after the other.
async fn run_database(
    mut client: EmbeddedClient<Messages>,
    node: Loc,
    mut store: Store,
) -> Fallible {
    while let Some((_, order)) = client.receive().await {
        // SQLite waits for the disk, which the thread of the node must not do.
        let work = tokio::task::spawn_blocking(move || (handle(&mut store, order), store));
        let reply;
        (reply, store) = work.await?;
        if let Some(reply) = reply?
            && let Err(loss) = client.send(node, &reply)
        {
            // The protocol survives the loss of any message.
            eprintln!("a reply of the database is lost: {loss}");
        }
    }
    Ok(())
}
