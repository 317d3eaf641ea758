//! Addresses of locations: a port of a host, or a Unix socket.

#[cfg(test)]
mod tests;

/// The greatest length of the path of a Unix socket in bytes. Some systems allow no longer ones.
pub const SOCKET_PATH_BYTES_MAX: usize = 103;

/// The path of the Unix socket that an address denotes: `/run/n1` for `unix:/run/n1`. `None` if it
/// is `host:port`, where the host may have the name `unix`.
pub fn unix_socket(address: &str) -> Option<&str> {
    address.strip_prefix("unix:").filter(|path| path.starts_with('/'))
}

/// How to correct a text that is no address; `None` for an address.
pub fn address_hint(text: &str) -> Option<&'static str> {
    fault(text).map(|fault| fault.help)
}

/// Why a text is no address.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Fault {
    /// The label for the wrong address.
    pub here: &'static str,
    /// The hint with the form of an address.
    pub help: &'static str,
}

/// The mistake in an address, if there is one. Hosts and folders are only looked up when the
/// address is used.
pub(crate) fn fault(address: &str) -> Option<Fault> {
    const PATH: &str = "a Unix socket needs an absolute path, as in \"unix:/run/n1.sock\"";
    let (here, help) = match unix_socket(address) {
        Some(path) if path.len() > SOCKET_PATH_BYTES_MAX => {
            ("longer than 103 bytes", "choose a shorter path for the Unix socket")
        }
        Some(path) if path.contains(char::is_control) => ("not a path", PATH),
        Some(_) => return None,
        None if is_port(address) => return None,
        None if address.starts_with("unix:") => ("not an absolute path", PATH),
        None if is_port(address.trim()) => ("begins or ends with a blank", "remove the blank"),
        None if is_bare_ipv6(address) => {
            ("no brackets", "put an IPv6 address in brackets, as in \"[::1]:7001\"")
        }
        None => ("not `host:port`", "an address is a host and a port, as in \"127.0.0.1:7001\""),
    };
    Some(Fault { here, help })
}

fn is_bare_ipv6(address: &str) -> bool {
    address.rsplit_once(':').is_some_and(|(host, _)| host.parse::<std::net::Ipv6Addr>().is_ok())
}

fn is_port(address: &str) -> bool {
    let Some((host, port)) = address.rsplit_once(':') else { return false };
    let host_fits = if host.starts_with('[') {
        address.parse::<std::net::SocketAddrV6>().is_ok()
    } else {
        !host.is_empty() && !host.contains(|c: char| ":[]".contains(c) || c.is_whitespace())
    };
    let digits = port.bytes().all(|byte| byte.is_ascii_digit());
    host_fits && digits && port.parse::<u16>().is_ok_and(|port| port != 0)
}
