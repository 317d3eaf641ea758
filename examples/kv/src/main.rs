//! A replicated key-value server that Redis clients talk to.
//!
//! Three parts, each of which could be another: [`connection`] speaks with clients, [`store`]
//! performs their commands, and the order in which all replicas do so comes from a specification.
//! With [`raft`], the crate `evc-log` has it, and [`member`] adds commands. `build.rs` compiles the
//! other two: an ordered broadcast service ([`aneris`]), and Byzantine fault tolerance ([`pbft`]).
//!
//! ```text
//! cargo run -p kv -- --demo
//! redis-cli -p 7381 set greeting hello
//! redis-cli -p 7382 get greeting
//! ```

mod aneris;
mod backend;
mod broadcasts;
mod budget;
mod bytes;
mod connection;
mod gate;
mod greeting;
mod limits;
mod listener;
mod member;
mod options;
mod order;
mod pbft;
mod predecessor;
mod raft;
mod replica;
mod resp;
mod script;
mod service;
mod signals;
mod store;
mod transaction;
mod trouble;

use std::io::Write;
use std::process::ExitCode;

use evc_net::{RunError, block_on};

use crate::options::{Agreement, Request, Task};
use crate::trouble::Trouble;

fn main() -> ExitCode {
    let result = match Request::parse() {
        Ok(Task::Run(request)) => {
            request.log.start();
            block_on(run(*request)).map_err(Trouble::from).flatten()
        }
        Ok(Task::Print(text)) => {
            // Standard output may be closed.
            drop(std::io::stdout().write_all(text.as_bytes()));
            Ok(())
        }
        Err(error) => Err(error.into()),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            // Nothing can be said if standard error is closed; the exit status still tells.
            drop(writeln!(std::io::stderr(), "kv: error: {error}"));
            ExitCode::from(2)
        }
    }
}

async fn run(request: Request) -> Result<(), Trouble> {
    // Before anything is read, which may take long: SIGHUP would kill the program.
    let is_server = request.swap.is_none() && request.liars.is_empty();
    let for_nodes = is_server.then(evc_net::Signals::new).transpose().map_err(RunError::System)?;
    let for_members =
        is_server.then(signals::Signals::new).transpose().map_err(RunError::System)?;
    match request.agreement()? {
        Agreement::Raft => {
            // They would end the program while a leader still hands over.
            drop(for_nodes);
            raft::serve(request, for_members.expect("Raft has neither swaps nor liars")).await
        }
        Agreement::Aneris => aneris::serve(request, for_nodes).await,
        Agreement::Pbft => pbft::serve(request, for_nodes).await,
    }
}
