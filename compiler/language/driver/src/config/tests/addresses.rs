//! Addresses of locations.

use expect_test::expect;

use super::{RIGHT, errors, errors_instead};

#[test]
fn unix_sockets() {
    expect![[r#"
        error[EV0406]: the address of `n2` cannot be read
          ┌─ c.toml:3:6
          │
        3 │ n2 = "unix:n2.sock"
          │      ^^^^^^^^^^^^^^ not an absolute path
          │
          = help: a Unix socket needs an absolute path, as in "unix:/run/n1.sock"

    "#]]
    .assert_eq(&errors_instead("\"localhost:7002\"", "\"unix:n2.sock\""));
    let same = RIGHT.replace("localhost:7002", "unix:/n").replace("[::1]:7003", "unix:/n");
    expect![[r#"
        error[EV0406]: two locations have the address `unix:/n`
          ┌─ c.toml:4:10
          │
        3 │ n2 = "unix:/n"
          │      --------- the first
        4 │ client = "unix:/n"
          │          ^^^^^^^^^ the second
          │
          = help: give one of the two another path

    "#]]
    .assert_eq(&errors(&same));
}
