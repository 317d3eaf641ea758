//! Addresses of locations: a port of a host, or a Unix socket.

#[cfg(test)]
mod tests;

use std::net::IpAddr;

/// The maximum length of the path of a Unix socket, in bytes. Some systems do not allow longer
/// paths.
pub const SOCKET_PATH_BYTES_MAX: usize = 103;

/// Returns the socket path if `address` denotes a Unix socket, such as `/run/n1` for
/// `unix:/run/n1`. Returns `None` for `host:port`, even if the host is called `unix`.
pub fn unix_socket_path(address: &str) -> Option<&str> {
    address.strip_prefix("unix:").filter(|path| path.starts_with('/'))
}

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

/// Returns a hint on how to correct `text` if it is not a valid address.
pub fn address_hint(text: &str) -> Option<&'static str> {
    syntax_error(text).map(|fault| fault.help)
}

/// The reason why a string is not a valid address.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Fault {
    /// The text that a diagnostic shows at the invalid address.
    pub here: &'static str,
    /// A hint that describes the correct form of an address.
    pub help: &'static str,
}

/// Checks the syntax of `address`, and returns the error, if any. Hosts and directories are only
/// looked up when the address is used.
pub(crate) fn syntax_error(address: &str) -> Option<Fault> {
    const PATH: &str = "a Unix socket needs an absolute path, as in \"unix:/run/n1.sock\"";
    let (here, help) = match unix_socket_path(address) {
        Some(path) if path.len() > SOCKET_PATH_BYTES_MAX => {
            ("longer than 103 bytes", "choose a shorter path for the Unix socket")
        }
        Some(path) if path.contains(char::is_control) => ("not a path", PATH),
        Some(_) => return None,
        None if is_host_and_port(address) => return None,
        None if address.starts_with("unix:") => ("not an absolute path", PATH),
        None if is_host_and_port(address.trim()) => {
            ("begins or ends with a blank", "remove the blank")
        }
        None if is_bare_ipv6(address) => {
            ("no brackets", "put an IPv6 address in brackets, as in \"[::1]:7001\"")
        }
        None => ("not `host:port`", "an address is a host and a port, as in \"127.0.0.1:7001\""),
    };
    Some(Fault { here, help })
}

/// Returns whether `address` is an IPv6 address and a port without the required brackets.
fn is_bare_ipv6(address: &str) -> bool {
    address.rsplit_once(':').is_some_and(|(host, _)| host.parse::<std::net::Ipv6Addr>().is_ok())
}

fn is_host_and_port(address: &str) -> bool {
    let Some((host, port)) = address.rsplit_once(':') else { return false };
    let host_fits = if host.starts_with('[') {
        address.parse::<std::net::SocketAddrV6>().is_ok()
    } else {
        !host.is_empty() && !host.contains(|c: char| ":[]".contains(c) || c.is_whitespace())
    };
    let digits = port.bytes().all(|byte| byte.is_ascii_digit());
    host_fits && digits && port.parse::<u16>().is_ok_and(|port| port != 0)
}
