//! Verifies the claims of the specification in `src/main.rs`.

use std::io::ErrorKind;
use std::process::Command;

#[test]
fn the_claims_hold() {
    let arguments = ["verify", "src/main.rs", "--config", "office.toml"];
    match Command::new("evc").args(arguments).status() {
        Ok(status) => assert!(status.success(), "evc has printed why"),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            println!("SKIPPED: evc is not on the PATH");
        }
        Err(error) => panic!("cannot run evc: {error}"),
    }
}
