//! Drives clusters whose nodes are processes of the operating system, and judges what their clients
//! see.
//!
//! [`Server`] starts a program, stops and continues it, and kills it; [`Proxy`] stands in a link,
//! which it cuts and delays; [`Addresses`] gives a configuration addresses that are free, and puts
//! proxies where others dial. A [`History`] has clients make calls, one after the other each, and
//! keeps when each began and ended. Of that [`Figures`] tell throughput and latency, and
//! [`linearizable`] says whether all clients have seen one object that does one call after the
//! other.
//!
//! Nothing here knows the protocol or its messages, so it serves any program that is a node:
//!
//! ```no_run
//! use std::process::Command;
//! use evc_cluster::{Addresses, Server};
//!
//! # fn main() -> std::io::Result<()> {
//! let folder = std::env::temp_dir().join("ring");
//! std::fs::create_dir_all(&folder)?;
//! let addresses = Addresses::fresh(&std::fs::read_to_string("examples/leader-ring/three.toml")?)?;
//! let config = folder.join("three.toml");
//! std::fs::write(&config, addresses.text())?;
//! let start = |node: &str| {
//!     let mut command = Command::new("target/release/evc");
//!     command.args(["run", "examples/leader-ring/leader-ring.evml", "--node", node, "--config"]);
//!     Server::start(node, command.arg(&config), &folder)
//! };
//! let mut nodes = [start("n1")?, start("n2")?, start("n3")?];
//! nodes[1].kill()?;
//! # Ok(())
//! # }
//! ```

mod addresses;
mod figures;
mod history;
pub mod linearizable;
mod proxy;
mod servers;

pub use addresses::{Addresses, free_port};
pub use figures::Figures;
pub use history::{Client, Entry, History, Step};
pub use proxy::Proxy;
pub use servers::Server;
