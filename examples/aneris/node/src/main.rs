//! A node of Aneris, the ordered broadcast service, compiled from its specification by build.rs.
//!
//! ```text
//! cargo run -p aneris-node -- --config examples/aneris/four.toml --until deliver
//! ```

mod spec {
    include!(concat!(env!("OUT_DIR"), "/aneris.rs"));
}

use std::process::ExitCode;

use evc_net::NodeMain;

evc_net::program!(Aneris, "aneris-node", spec);

fn main() -> ExitCode {
    NodeMain::of::<Aneris>().run()
}
