//! Tests the compiled processes of the protocol, without a network.

#[allow(dead_code, reason = "a test needs only a part of it")]
#[rustfmt::skip]
#[path = "../src/spec.rs"]
mod spec;

use std::io::ErrorKind;
use std::process::Command;

use evc_runtime::{Effects, Fault, Fixed, Loc, Process};
use spec::{Msg, Params};

#[test]
fn a_node_shares_what_it_adds() -> Result<(), Fault> {
    let [n1, n2, client] = ["n1", "n2", "client"].map(Loc::new);
    let params = Fixed::new(Params {
        nodes: [n1, n2].into_iter().collect(),
        client,
    });
    let mut node = spec::at(&params, n1)?.expect("a node runs a process");

    let mut effects = Effects::new();
    node.step(Msg::Add(2), &mut effects)?;
    let sent: Vec<_> = effects.drain().map(|send| (send.to, send.msg)).collect();
    assert_eq!(sent, [(n2, Msg::Copy(2)), (client, Msg::Total(2))]);

    node.step(Msg::Copy(3), &mut effects)?;
    let sent: Vec<_> = effects.drain().map(|send| (send.to, send.msg)).collect();
    assert_eq!(sent, [(client, Msg::Total(5))]);
    Ok(())
}

/// evc lets the program and the definition of the language take the same random runs.
#[test]
fn the_program_is_compiled_as_defined() {
    let specification = "NAME.evml";
    let program = env!("CARGO_BIN_EXE_NAME");
    let arguments = ["build", specification, "--confirm", program];
    match Command::new("evc").args(arguments).status() {
        Ok(status) => assert!(status.success(), "evc has printed why"),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            println!("SKIPPED: evc is not on the PATH");
        }
        Err(error) => panic!("cannot run evc: {error}"),
    }
}
