//! Addresses.

use super::{SOCKET_PATH_BYTES_MAX, syntax_error, unix_socket_path};

#[test]
fn addresses_are_hosts_with_ports_or_paths_of_sockets() {
    let longest = format!("unix:/{}", "p".repeat(SOCKET_PATH_BYTES_MAX - 1));
    let right = [
        "a:1",
        "127.0.0.1:65535",
        "[::1]:80",
        "node-1.example:8080",
        "unix:80",
        "unix:/run/a",
        "unix:/a b:1",
        &longest,
    ];
    for right in right {
        assert_eq!(syntax_error(right), None, "{right}");
    }
    let wrong = [
        "",
        ":",
        "p",
        ":1",
        "p:",
        "p:0",
        "p:65536",
        "p:+1",
        "p:x",
        "p:1x",
        "p q:1",
        "::1:80",
        "[::1]",
        "[::1:1",
        "[x]:1",
        "p:1:2",
        "p]:1",
        "[p:1",
        "unix:",
        "unix:run/a",
        "/run/a",
        "unix:/a\0b",
    ];
    for wrong in wrong {
        assert!(syntax_error(wrong).is_some(), "{wrong}");
    }
    let too_long = format!("longer than {SOCKET_PATH_BYTES_MAX} bytes");
    assert_eq!(syntax_error(&(longest + "p")).unwrap().here, too_long);
}

#[test]
fn a_host_may_have_the_name_unix() {
    assert_eq!(unix_socket_path("unix:/run/a"), Some("/run/a"));
    assert_eq!(unix_socket_path("unix:7001"), None);
}

#[test]
fn only_loopback_addresses_are_certainly_of_this_machine() {
    for own in ["127.0.0.1:7001", "127.3.2.1:7001", "[::1]:7001", "localhost:7001", "unix:/run/n1"]
    {
        assert!(super::is_of_this_machine(own), "{own}");
    }
    for other in [
        "0.0.0.0:7001",
        "10.0.0.1:7001",
        "[::]:7001",
        "n1.example:7001",
        "localhost.example:1",
        "unix:7001",
    ] {
        assert!(!super::is_of_this_machine(other), "{other}");
    }
}
