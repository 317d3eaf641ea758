//! Parses the command-line options `--gateway` and `--inspect`.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};

use evc_base::{quoted_list, unknown_name_hint};
use evc_runtime::Loc;

use crate::config::Config;

/// The gateways of a run, for [`ClusterBuilder::gateways`](crate::ClusterBuilder::gateways).
#[derive(Clone, Debug)]
pub struct Gateways {
    /// The loopback address for each external location that has a gateway.
    pub(crate) addresses: BTreeMap<Loc, SocketAddr>,
    /// The types that the configuration assigns to type parameters, in evml syntax.
    pub(crate) type_parameters: BTreeMap<String, String>,
    /// The loopback address at which the states of the nodes are served, if any.
    pub(crate) inspection: Option<SocketAddr>,
}

/// Why a value of the option `--gateway` or `--inspect` cannot be used.
#[derive(Debug, thiserror::Error)]
#[error("`{option}`: {problem}")]
pub struct GatewayError {
    option: String,
    problem: String,
}

impl Gateways {
    /// Reads the values of the option `--gateway`: each is `NAME=ADDR`, or `ADDR` if the
    /// configuration has one external location. `type_parameters` has the type of each type
    /// parameter as evml text; the gateway needs that type to read the parameter's values from
    /// JSON.
    ///
    /// # Errors
    /// If an address is not a loopback address, or a location is not external or named twice.
    pub fn parse(
        options: &[String],
        config: &Config,
        type_parameters: BTreeMap<String, String>,
    ) -> Result<Self, GatewayError> {
        let mut addresses = BTreeMap::new();
        for option in options {
            let wrong = |problem| GatewayError { option: format!("--gateway {option}"), problem };
            let (name, address) = match option.rsplit_once('=') {
                Some((name, address)) => (Some(name), address),
                None => (None, option.as_str()),
            };
            let address = parse_loopback(address, "a gateway").map_err(wrong)?;
            let at = find_external_location(name, config).map_err(wrong)?;
            if addresses.insert(at, address).is_some() {
                return Err(wrong(format!("`{at}` has a gateway already")));
            }
        }
        Ok(Self { addresses, type_parameters, inspection: None })
    }

    /// Sets the inspection address from the value of the option `--inspect`, if the option was
    /// given.
    ///
    /// # Errors
    /// If it is not a loopback address.
    pub fn inspecting(self, option: Option<&str>) -> Result<Self, GatewayError> {
        let Some(option) = option else { return Ok(self) };
        let wrong = |problem| GatewayError { option: format!("--inspect {option}"), problem };
        Ok(Self { inspection: Some(parse_loopback(option, "inspection").map_err(wrong)?), ..self })
    }
}

/// Parses `text` as a loopback socket address; errors name `service`. Host names are not resolved,
/// because they could resolve to any address.
fn parse_loopback(text: &str, service: &str) -> Result<SocketAddr, String> {
    let port = text.strip_prefix("localhost:").and_then(|port| port.parse().ok());
    let local = port.map(|port| SocketAddr::new(Ipv4Addr::LOCALHOST.into(), port));
    match local.or_else(|| text.parse().ok()) {
        Some(address) if address.ip().is_loopback() => Ok(address),
        Some(address) => Err(format!(
            "{} is not a loopback address, and {service} has no authentication; use \
             127.0.0.1:{port} or [::1]:{port}",
            address.ip(),
            port = address.port()
        )),
        None => Err(format!(
            "expected a loopback address with a port, such as 127.0.0.1:7200, found `{text}`"
        )),
    }
}

/// Returns the external location called `name`, or the only external location if `name` is `None`.
fn find_external_location(name: Option<&str>, config: &Config) -> Result<Loc, String> {
    let locations: Vec<Loc> = config.external().collect();
    let names: Vec<&str> = locations.iter().map(|loc| loc.name()).collect();
    match (name, locations.as_slice()) {
        (_, []) => Err(format!("`{}` has no external location to act as", config.file)),
        (None, [only]) => Ok(*only),
        (None, _) => {
            Err(format!("choose the location to act as with `NAME=ADDR`: {}", quoted_list(&names)))
        }
        (Some(name), _) => {
            locations.iter().copied().find(|loc| loc.name() == name).ok_or_else(|| {
                let help =
                    unknown_name_hint(name, "external location", "external locations", &names);
                format!("`{name}` is not an external location: {help}")
            })
        }
    }
}
