//! A 2/3-consensus node, compiled from its specification by build.rs.
//!
//! ```text
//! cargo run -p two-thirds-node -- --config examples/two-thirds/four.toml --until decision
//! ```

mod spec {
    include!(concat!(env!("OUT_DIR"), "/two-thirds.rs"));
}

use std::process::ExitCode;

use evc_net::NodeMain;

evc_net::program!(TwoThirds, "two-thirds-node", spec);

fn main() -> ExitCode {
    NodeMain::of::<TwoThirds>().run()
}
