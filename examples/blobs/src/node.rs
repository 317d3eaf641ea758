//! The master and the servers.

use blobs::{Meta, spec};
use evc_runtime::{Bytes, Encoded};

evc_net::program!(Chain, "blob-node", spec<Bytes, Encoded<Meta>>);

fn main() -> std::process::ExitCode {
    evc_net::NodeMain::of::<Chain>().run()
}
