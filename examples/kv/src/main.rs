//! A replicated key-value server that Redis clients talk to.
//!
//! [`connection`] talks to clients, [`kv_core`] executes their commands, and a back end decides the
//! order in which all replicas do so. Each back end has its own module, which can be read without
//! the others:
//!
//! - [`raft`] uses the crate `evc-log`, and adds further commands, such as `EXPIRE`.
//! - [`aneris`] is an ordered broadcast service, whose specification `build.rs` compiles.
//! - [`pbft`] tolerates Byzantine replicas, and `build.rs` compiles it, too.
//!
//! ```text
//! cargo run -p kv -- --demo
//! redis-cli -p 7381 set greeting hello
//! redis-cli -p 7382 get greeting
//! ```

mod aneris;
mod backend;
mod bytes;
mod connection;
mod gate;
mod greeting;
mod limits;
mod listener;
mod options;
mod pbft;
mod pipeline;
mod raft;
mod script;
mod shutdown;
mod transaction;
mod trouble;

use std::io::Write;
use std::process::ExitCode;
use std::time::Duration;

use evc_net::{RunError, Signals, block_on};

use crate::options::{Agreement, Request, Task};
use crate::trouble::{FAILURE, Trouble};

/// The time that a member of Raft has to answer its clients, transfer its leadership and store its
/// state.
const STOP_TIME_MAX: Duration = Duration::from_secs(10);

/// The allocator. Commands and replies are allocated on one thread and freed on another, which is
/// slow with the system allocator.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let result = match Request::parse() {
        Ok(Task::Run(request)) => {
            request.log.start();
            block_on(run_backend(*request)).map_err(Trouble::from).flatten()
        }
        Ok(Task::Print(text)) => {
            // Standard output may be closed.
            drop(std::io::stdout().write_all(text.as_bytes()));
            Ok(())
        }
        Ok(Task::CheckBackup(path)) => raft::backup::check(&path)
            .map(|text| drop(std::io::stdout().write_all(text.as_bytes())))
            .map_err(Trouble::Member),
        Err(error) => Err(error.into()),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            // If standard error is closed, the exit status still reports the failure.
            drop(writeln!(std::io::stderr(), "kv: error: {error}"));
            ExitCode::from(error.exit_status())
        }
    }
}

/// Installs the signal handlers, and runs the back end that `request` selects.
async fn run_backend(request: Request) -> Result<(), Trouble> {
    // Install the handlers before reading any file, which may take long, because SIGHUP would
    // otherwise kill the program.
    let is_server = request.swap.is_none() && request.liars.is_empty();
    let signals = is_server.then(Signals::new).transpose().map_err(RunError::System)?;
    match request.select_protocol()? {
        Agreement::Raft => {
            let signals = signals.expect("Raft has neither swaps nor liars");
            raft::serve(request, signals.with_forced_exit(STOP_TIME_MAX, FAILURE)).await
        }
        Agreement::Aneris => aneris::serve(request, signals).await,
        Agreement::Pbft => pbft::serve(request, signals).await,
    }
}
