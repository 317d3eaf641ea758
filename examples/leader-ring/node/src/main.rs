//! A ring leader election node, compiled from its specification by build.rs.
//!
//! A complete node program: a module that includes the compiled specification, and a `main` that
//! leaves the rest to [`NodeMain`]. It does what the program made by `evc build` does:
//!
//! ```text
//! cargo run --profile quick -p leader-ring-node -- \
//!   --config examples/leader-ring/three.toml --until leader
//! ```

mod spec {
    include!(concat!(env!("OUT_DIR"), "/leader-ring.rs"));
}
#[cfg(test)]
mod tests;

use std::process::ExitCode;

use evc_net::NodeMain;

evc_net::program!(LeaderRing, "leader-ring-node", spec);

fn main() -> ExitCode {
    NodeMain::of::<LeaderRing>().run()
}
