//! The compiled specification, with the values of a configuration.

use std::str::FromStr;
use std::time::Duration;

use evc_net::config::Parameter;
use evc_net::{Client, Config};
use evc_runtime::{Fixed, Function, Loc, Tok};
use tracing::warn;

use crate::script::Script;
use crate::trouble::ServiceError;

/// The ordered broadcast service.
pub mod spec {
    include!(concat!(env!("OUT_DIR"), "/aneris.rs"));
}

/// How long the monitor tries to reach a replica.
const SWAP_TIME_MAX: Duration = Duration::from_secs(1);

/// How replicas agree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    /// 2/3-consensus, with which Aneris begins.
    TwoThirds,
    /// Paxos.
    Paxos,
}

impl FromStr for Protocol {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "2/3" => Ok(Self::TwoThirds),
            "paxos" => Ok(Self::Paxos),
            _ => Err("the protocols are `2/3` and `paxos`"),
        }
    }
}

/// A configuration with the parameter `limit`. If it has none, no slot is handed over.
pub fn with_limit(config: &Config) -> Config {
    let mut config = config.clone();
    if config.parameters.iter().all(|parameter| parameter.name != "limit") {
        let limit = Parameter { name: "limit".to_owned(), text: "0".to_owned(), line: 0 };
        config.parameters.push(limit);
    }
    config
}

/// The service as one configuration has it.
pub struct Service(Fixed<spec::Params<Script>>);

impl Service {
    /// Reads the parameters of a configuration.
    ///
    /// # Errors
    /// If one is missing or of a wrong type.
    pub fn new(config: &Config) -> Result<Self, ServiceError> {
        let values = with_limit(config).values(spec::Params::<Script>::NAMES)?;
        let params = spec::Params::from_values(&values)
            .map_err(|problem| ServiceError::Parameters { file: config.file.clone(), problem })?;
        // The same as the configuration's, without a detour through its values.
        Ok(Self(Fixed::new(spec::Params { opeq: Function::equality(), ..params })))
    }

    /// The process at a location, if any.
    ///
    /// # Errors
    /// If a function of the configuration has no value for the location.
    pub fn at(&self, loc: Loc) -> Result<Option<spec::Node<Script>>, ServiceError> {
        spec::at(&self.0, loc).map_err(|fault| ServiceError::Placement { loc, fault })
    }

    /// Where replicas are.
    pub fn replicas(&self) -> Vec<Loc> {
        self.0.replicas.iter().copied().collect()
    }

    /// The clients that the replica at `loc` tells what it delivers.
    ///
    /// # Errors
    /// If the configuration does not say it.
    pub fn clients(&self, loc: Loc) -> Result<Vec<Loc>, ServiceError> {
        let clients = self.0.clients.call(loc);
        let clients = clients.map_err(|fault| ServiceError::Placement { loc, fault })?;
        Ok(clients.iter().copied().collect())
    }

    /// Asks all replicas, as the monitor, for another protocol. That is its request `number`,
    /// counted from 1.
    ///
    /// # Errors
    /// If no replica has taken the request.
    pub async fn swap(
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
        // One is enough: what it proposes, all deliver.
        match refused {
            Some(error) if !taken => Err(error.into()),
            _ => Ok(()),
        }
    }
}
