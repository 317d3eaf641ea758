//! A node of the commit protocol whose processes follow tables.
//!
//! The program computes the finite-state machine of each process when it starts, for the
//! replication factor of its configuration. It needs no compiler for that, and exchanges the same
//! messages as any other node of the specification:
//!
//! ```text
//! cargo run -p commit-node -- --config examples/commit/four.toml --until released
//! ```

mod spec {
    include!(concat!(env!("OUT_DIR"), "/commit.rs"));
}
#[cfg(test)]
mod tests;

use std::process::ExitCode;

use evc_net::{NodeMain, Program};
use evc_runtime::machine::{Alphabet, Table, Tabled, explore};
use evc_runtime::{Fault, Fixed, Loc, Value};

use spec::{Messages, Msg, Node, Params};

/// More states than the process has with 301 replicas.
const STATES_MAX: usize = 200_000;

/// The finite-state machine of a process.
fn machine(process: Node) -> Table<Msg> {
    let messages = vec![Msg::Put, Msg::Vote, Msg::Commit, Msg::Free, Msg::NotFree];
    let alphabet = Alphabet { boot: Some(Msg::Boot), messages };
    let explored = explore(process, alphabet, STATES_MAX, |_| true);
    explored.expect("counters do not exceed the number of replicas").table.merged().0
}

/// The specification with the parameters of a configuration.
struct Commit {
    params: Fixed<Params>,
    messages: Messages,
}

impl Program for Commit {
    type Process = Tabled<Msg>;
    type Schema = Messages;

    const NAME: &'static str = "commit-node";
    const PARAMETERS: &'static [&'static str] = Params::NAMES;

    fn new(values: Vec<Value>) -> Result<Self, String> {
        let params = Fixed::new(Params::from_values(&values)?);
        Ok(Self { params, messages: Messages::new() })
    }

    fn schema(&self) -> Messages {
        self.messages.clone()
    }

    fn at(&self, loc: Loc) -> Result<Option<Tabled<Msg>>, Fault> {
        let process = spec::at(&self.params, loc)?;
        Ok(process.map(|process| machine(process).process()))
    }
}

fn main() -> ExitCode {
    NodeMain::of::<Commit>().run()
}
