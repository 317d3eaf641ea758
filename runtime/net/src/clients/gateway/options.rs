//! Parses the command-line options `--gateway` and `--inspect`, and those that say who may use
//! them.

use std::collections::BTreeMap;
use std::path::Path;

use evc_base::{quoted_list, unknown_name_hint};
use evc_runtime::Loc;

use crate::config::Config;
use crate::socket::local::{LocalAddress, Secret};

/// The gateways of a run, for [`ClusterBuilder::gateways`](crate::ClusterBuilder::gateways).
#[derive(Clone, Debug)]
pub struct Gateways {
    /// The address for each external location that has a gateway.
    pub(crate) addresses: BTreeMap<Loc, LocalAddress>,
    /// The types that the configuration assigns to type parameters, in evml syntax.
    pub(crate) type_parameters: BTreeMap<String, String>,
    /// The address at which the states of the nodes are served, if any.
    pub(crate) inspection: Option<LocalAddress>,
    secret: Option<Secret>,
    /// Whether every user of the machine may use the TCP ports.
    is_open: bool,
}

/// Why a value of the option `--gateway` or `--inspect` cannot be used.
#[derive(Debug, thiserror::Error)]
#[error("`{option}`: {problem}")]
pub struct GatewayError {
    option: String,
    problem: String,
}

impl GatewayError {
    pub(super) fn new(option: String, problem: impl ToString) -> Self {
        Self { option, problem: problem.to_string() }
    }
}

/// Reads the secret in the file that `--secret-file` names.
pub(super) fn read_secret(path: &Path) -> Result<Secret, GatewayError> {
    let option = || format!("--secret-file {}", path.display());
    Secret::read(path).map_err(|problem| GatewayError::new(option(), problem))
}

impl Gateways {
    /// Reads the values of the option `--gateway`: each is `NAME=ADDR`, or `ADDR` if the
    /// configuration has one external location. `type_parameters` has the type of each type
    /// parameter as evml text; the gateway needs that type to read the parameter's values from
    /// JSON.
    ///
    /// # Errors
    /// If an address is neither a Unix socket nor a loopback address, or a location is not external
    /// or named twice.
    pub fn parse(
        options: &[String],
        config: &Config,
        type_parameters: BTreeMap<String, String>,
    ) -> Result<Self, GatewayError> {
        let mut addresses = BTreeMap::new();
        for option in options {
            let wrong = |problem| GatewayError { option: format!("--gateway {option}"), problem };
            // A name and a path may both contain `=`.
            let equals = match option.find("=unix:") {
                _ if option.starts_with("unix:") => None,
                found => found.or_else(|| option.rfind('=')),
            };
            let (name, address) = match equals.map(|at| option.split_at(at)) {
                Some((name, rest)) => (Some(name), rest.trim_start_matches('=')),
                None => (None, option.as_str()),
            };
            let address = LocalAddress::parse(address).map_err(wrong)?;
            let at = find_external_location(name, config).map_err(wrong)?;
            if addresses.insert(at, address).is_some() {
                return Err(wrong(format!("`{at}` has a gateway already")));
            }
        }
        Ok(Self { addresses, type_parameters, inspection: None, secret: None, is_open: false })
    }

    /// Sets the inspection address from the value of the option `--inspect`, if the option was
    /// given.
    ///
    /// # Errors
    /// If it is neither a Unix socket nor a loopback address.
    pub fn inspecting(self, option: Option<&str>) -> Result<Self, GatewayError> {
        let Some(option) = option else { return Ok(self) };
        let wrong = |problem| GatewayError { option: format!("--inspect {option}"), problem };
        Ok(Self { inspection: Some(LocalAddress::parse(option).map_err(wrong)?), ..self })
    }

    /// Says who may use the TCP ports: programs that show the secret in `secret_file`, or every
    /// user of the machine if they are `open`.
    ///
    /// # Errors
    /// If the file has no secret or is not private, or if there is a port but neither of the two.
    pub fn with_access(self, secret_file: Option<&Path>, open: bool) -> Result<Self, GatewayError> {
        let secret = secret_file.map(read_secret).transpose()?;
        let gateways = Self { secret, is_open: open, ..self };
        gateways.check_access().map(|()| gateways)
    }

    /// Checks that no TCP port is open to all users by accident.
    pub(crate) fn check_access(&self) -> Result<(), GatewayError> {
        let gateways = self.addresses.values().map(|address| ("--gateway", address));
        let mut all = gateways.chain(self.inspection.iter().map(|address| ("--inspect", address)));
        match all.find(|(_, address)| matches!(address, LocalAddress::Loopback(_))) {
            Some((option, address)) if self.secret.is_none() && !self.is_open => {
                let problem = "every user of this machine can connect to that port; use a Unix \
                               socket as in `unix:evc.sock`, or add `--secret-file FILE` or `--open`";
                Err(GatewayError::new(format!("{option} {address}"), problem))
            }
            _ => Ok(()),
        }
    }

    /// Returns the secret that a program has to show at `address`, if any.
    pub(crate) fn secret_at(&self, address: &LocalAddress) -> Option<Secret> {
        self.secret.clone().filter(|_| matches!(address, LocalAddress::Loopback(_)))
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
