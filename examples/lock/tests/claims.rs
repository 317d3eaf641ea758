//! Verifies the claims of the specification in `src/main.rs`.

use std::process::Command;

#[test]
fn the_claims_hold() {
    let arguments = ["verify", "src/main.rs", "--config", "office.toml"];
    let status = Command::new("evc").args(arguments).status().expect("evc is on the PATH");
    assert!(status.success(), "evc has printed why");
}
