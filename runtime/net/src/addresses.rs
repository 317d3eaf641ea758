//! Network addresses of locations. The [directory](crate::directory) stores the current addresses.

use std::net::IpAddr;

use evc_config::unix_socket_path;

pub use crate::directory::{Directory as Addresses, Moves};

/// Returns whether `address` always refers to the local machine: it is a Unix socket, `localhost`
/// or a loopback IP address.
pub fn is_of_this_machine(address: &str) -> bool {
    if unix_socket_path(address).is_some() {
        return true;
    }
    let Some((host, _)) = address.rsplit_once(':') else { return false };
    let bare = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')).unwrap_or(host);
    host == "localhost" || bare.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::is_of_this_machine;

    #[test]
    fn only_loopback_addresses_are_certainly_of_this_machine() {
        for own in
            ["127.0.0.1:7001", "127.3.2.1:7001", "[::1]:7001", "localhost:7001", "unix:/run/n1"]
        {
            assert!(is_of_this_machine(own), "{own}");
        }
        for other in [
            "0.0.0.0:7001",
            "10.0.0.1:7001",
            "[::]:7001",
            "n1.example:7001",
            "localhost.example:1",
            "unix:7001",
        ] {
            assert!(!is_of_this_machine(other), "{other}");
        }
    }
}
