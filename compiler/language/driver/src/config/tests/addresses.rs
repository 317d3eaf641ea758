//! Addresses of locations.

use expect_test::expect;

use super::{RIGHT, check_config, check_instead};

#[test]
fn addresses() {
    check_instead(
        "\"localhost:7002\"",
        "\"localhost\"",
        expect![[r#"
        error[EV0406]: the address of `n2` cannot be read
          ┌─ c.toml:3:6
          │
        3 │ n2 = "localhost"
          │      ^^^^^^^^^^^ not `host:port`
          │
          = help: an address is a host and a port, as in "127.0.0.1:7001"

    "#]],
    );
    check_instead(
        "\"localhost:7002\"",
        "7002",
        expect![[r#"
        error[EV0406]: the address of `n2` cannot be read
          ┌─ c.toml:3:6
          │
        3 │ n2 = 7002
          │      ^^^^ not `host:port`
          │
          = help: an address is a host and a port, as in "127.0.0.1:7001"

    "#]],
    );
    check_instead(
        "\"localhost:7002\"",
        "\"127.0.0.1:7001\"",
        expect![[r#"
        error[EV0406]: two locations have the address `127.0.0.1:7001`
          ┌─ c.toml:3:6
          │
        2 │ n1 = "127.0.0.1:7001"
          │      ---------------- the first
        3 │ n2 = "127.0.0.1:7001"
          │      ^^^^^^^^^^^^^^^^ the second
          │
          = help: give one of the two another port

    "#]],
    );
}

#[test]
fn unix_sockets() {
    check_instead(
        "\"localhost:7002\"",
        "\"unix:n2.sock\"",
        expect![[r#"
        error[EV0406]: the address of `n2` cannot be read
          ┌─ c.toml:3:6
          │
        3 │ n2 = "unix:n2.sock"
          │      ^^^^^^^^^^^^^^ not an absolute path
          │
          = help: a Unix socket needs an absolute path, as in "unix:/run/n1.sock"

    "#]],
    );
    let same = RIGHT.replace("localhost:7002", "unix:/n").replace("[::1]:7003", "unix:/n");
    check_config(
        &same,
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

    "#]],
    );
}
