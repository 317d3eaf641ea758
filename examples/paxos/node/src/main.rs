//! A node of Paxos: replica, leader or acceptor, compiled from its specification by build.rs.
//!
//! ```text
//! cargo run -p paxos-node -- --config examples/paxos/five.toml --until perform
//! ```

mod spec {
    include!(concat!(env!("OUT_DIR"), "/paxos.rs"));
}

use std::process::ExitCode;

use evc_net::NodeMain;

evc_net::program!(Paxos, "paxos-node", spec);

fn main() -> ExitCode {
    NodeMain::of::<Paxos>().run()
}
