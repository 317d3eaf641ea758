//! A user of the table, who repeats each request until it is done.

use std::time::Duration;

use evc_net::{Calls, Config, EmbeddedClient, Limits, Program};
use evc_runtime::{Encoded, Loc};

use crate::messages::{Fallible, Messages, Msg, Put, Row, Table, spec};

/// The time for one answer.
const PATIENCE: Duration = Duration::from_millis(500);

/// The pause between two attempts.
const PAUSE: Duration = Duration::from_millis(20);

/// The external location `user`. Only one program at a time can be that location.
pub struct User {
    calls: Calls<Messages>,
    table: Table,
}

impl User {
    /// Connects to the nodes.
    ///
    /// # Errors
    /// If the configuration does not fit the specification.
    pub async fn connect(config: &Config) -> Fallible<Self> {
        let table = Table::new(config.values(Table::PARAMETERS)?)?;
        let name = config.named("user")?.loc;
        let client = EmbeddedClient::connect(config, name, table.schema()).await?;
        let limits = Limits { time: PATIENCE, ..Limits::default() };
        let calls = client.into_calls(limits, |msg| match msg {
            Msg::Answer(outcome) => Some(outcome.id),
            _ => None,
        });
        Ok(Self { calls, table })
    }

    /// Stores a row. Returns the node that had the table then.
    ///
    /// # Errors
    /// If the row has no JSON form.
    pub async fn put(&self, row: &Row) -> Fallible<Loc> {
        let client = self.calls.location();
        let row = Encoded::new(row)?;
        loop {
            for node in self.table.params.nodes.iter().copied() {
                if self.is_done(node, |id| Msg::Put(Put { client, id, row: row.clone() })).await {
                    return Ok(node);
                }
            }
        }
    }

    /// Moves the table to a node.
    ///
    /// # Errors
    /// If that node cannot have the table.
    pub async fn relocate(&self, name: &str) -> Fallible {
        // Nodes would store any name, although only those of the configuration have an address.
        let target = self.table.params.nodes.iter().copied().find(|node| node.name() == name);
        let target = target.ok_or(format!("`{name}` is not one of the `nodes`"))?;
        let client = self.calls.location();
        let request = |id| Msg::Relocate(spec::Relocate { client, id, target });
        while !self.is_done(self.table.params.controller, request).await {}
        Ok(())
    }

    /// Makes one attempt. After a failure of any kind, it pauses before the caller tries again.
    async fn is_done(&self, node: Loc, request: impl FnOnce(i64) -> Msg) -> bool {
        let reply = self.calls.call(node, request).await;
        let is_done = matches!(reply, Ok(Msg::Answer(outcome)) if outcome.is_done);
        if !is_done {
            tokio::time::sleep(PAUSE).await;
        }
        is_done
    }
}
