//! A server of Raft, compiled from its specification by build.rs.
//!
//! ```text
//! cargo run -p raft-node -- --config examples/raft-server/cluster.toml --until applied
//! ```

mod spec {
    include!(concat!(env!("OUT_DIR"), "/raft-server.rs"));
}

use std::process::ExitCode;

use evc_net::node_main;

evc_net::program!(Raft, "raft-node", spec);

fn main() -> ExitCode {
    node_main::<Raft>()
}
