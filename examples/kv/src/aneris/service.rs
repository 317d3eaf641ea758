//! The compiled specification, with the values of a configuration.

use std::time::Duration;

use evc_net::config::Parameter;
use evc_net::{Client, Config};
use evc_runtime::{Fixed, Function, Loc, Tok};
use tracing::warn;

use crate::options::Protocol;
use crate::script::Script;
use crate::trouble::ServiceError;

/// The ordered broadcast service.
pub mod spec {
    include!(concat!(env!("OUT_DIR"), "/aneris.rs"));
}

/// How long the monitor tries to reach a replica.
const SWAP_TIME_MAX: Duration = Duration::from_secs(1);

/// Returns a copy of `config` that has the parameter `limit`. A missing `limit` becomes 0, so that
/// no slot is handed over.
pub fn with_default_limit(config: &Config) -> Config {
    let mut config = config.clone();
    if config.parameters.iter().all(|parameter| parameter.name != "limit") {
        let limit = Parameter { name: "limit".to_owned(), text: "0".to_owned(), line: 0 };
        config.parameters.push(limit);
    }
    config
}

/// The Aneris specification, instantiated with the parameters of a configuration.
pub struct Service(Fixed<spec::Params<Script>>);

impl Service {
    /// Reads the parameters of a configuration.
    ///
    /// # Errors
    /// If a parameter is missing or has the wrong type.
    pub fn new(config: &Config) -> Result<Self, ServiceError> {
        let values = with_default_limit(config).values(spec::Params::<Script>::NAMES)?;
        let params = spec::Params::from_values(&values)
            .map_err(|problem| ServiceError::Parameters { file: config.file.clone(), problem })?;
        // Native equality gives the same results as the configured `opeq`, without converting
        // scripts to values.
        Ok(Self(Fixed::new(spec::Params { opeq: Function::equality(), ..params })))
    }

    /// Creates the process for the location `loc`, or returns `None` if it has no process.
    ///
    /// # Errors
    /// If a function of the configuration has no value for the location.
    pub fn process_at(&self, loc: Loc) -> Result<Option<spec::Node<Script>>, ServiceError> {
        spec::at(&self.0, loc).map_err(|fault| ServiceError::Placement { loc, fault })
    }

    /// Returns the locations of the replicas.
    pub fn replicas(&self) -> Vec<Loc> {
        self.0.replicas.iter().copied().collect()
    }

    /// Returns the clients to which the replica at `loc` delivers messages.
    ///
    /// # Errors
    /// If the configuration has no clients for `loc`.
    pub fn clients_of(&self, loc: Loc) -> Result<Vec<Loc>, ServiceError> {
        let clients = self.0.clients.call(loc);
        let clients = clients.map_err(|fault| ServiceError::Placement { loc, fault })?;
        Ok(clients.iter().copied().collect())
    }

    /// Acts as the monitor, and asks all replicas to switch to `protocol`. `number` counts the
    /// monitor's requests, from 1.
    ///
    /// # Errors
    /// If no replica has taken the request.
    pub async fn switch_protocol(
        &self,
        config: &Config,
        number: i64,
        protocol: Protocol,
    ) -> Result<(), ServiceError> {
        let name = match protocol {
            Protocol::TwoThirds => "2/3",
            Protocol::Paxos => "paxos",
        };
        let schema = spec::Messages::<Script>::new();
        let monitor = Client::open(config, self.0.monitor, schema).await?;
        let msg = spec::Msg::Swap(number, Tok::new(name));
        let mut taken = false;
        let mut refused = None;
        for to in self.replicas() {
            match monitor.send_signed(to, &msg, SWAP_TIME_MAX).await {
                Ok(()) => taken = true,
                Err(error) => {
                    warn!("{error}");
                    refused = Some(error);
                }
            }
        }
        // One replica is enough, because all replicas deliver what it proposes.
        match refused {
            Some(error) if !taken => Err(error.into()),
            _ => Ok(()),
        }
    }
}
