//! Runs a generated module without `evc-net`: this program has its own transport and storage.
//!
//! ```text
//! cargo run -p own-host
//! ```
//!
//! Reading order: `spec` is the protocol, `host` says what a node needs, `node` runs the protocol
//! with that, and `memory` is one host.

mod host;
mod memory;
mod node;
mod spec;
#[cfg(test)]
mod tests;

use evc_runtime::wire::Reader;
use evc_runtime::{Fixed, Loc, Schema};

use memory::{Memory, Packet};
use node::{Fallible, Node};
use spec::{Messages, Msg, Params};

/// `output.txt` has what [`run_with_a_crash`] returns.
const EXPECTED: &str = include_str!("../output.txt");

fn main() -> Fallible {
    let printed = run_with_a_crash()?;
    print!("{printed}");
    // WebAssembly without imports cannot print, so its caller learns the result from the status.
    if printed != EXPECTED {
        return Err("the run differs from `output.txt`".into());
    }
    Ok(())
}

/// The client takes tickets before and after a crash of the desk. Returns what the desk sends.
fn run_with_a_crash() -> Fallible<String> {
    let desk = Loc::new("desk");
    let params = Fixed::new(Params { desk, client: Loc::new("client") });
    let mut request = Vec::new();
    Messages::new().encode(&Msg::Take(1), &mut request);

    let mut host = Memory::default();
    let mut node = Node::start(&params, desk, &mut host)?;
    node.receive(&request, &mut host)?;
    // A crash leaves only what the host has stored.
    drop(node);
    host.clock_ms = 300;
    let mut node = Node::start(&params, desk, &mut host)?;
    host.clock_ms = 400;
    node.receive(&request, &mut host)?;
    while host.clock_ms < 6000 {
        host.clock_ms += 1;
        node.poll(&mut host)?;
    }

    let mut lines = String::new();
    for Packet { to, bytes, leaves_ms } in &host.sent {
        let msg = Messages::new().decode(&mut Reader::new(bytes))?;
        lines += &format!("{leaves_ms:4} ms  to {to}  {msg:?}\n");
    }
    Ok(lines)
}
