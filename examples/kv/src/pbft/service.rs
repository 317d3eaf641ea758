//! The compiled specification, with the values of a configuration.

use evc_net::{Config, ConfigError, Predecessor};
use evc_runtime::{Bag, Fixed, Function, Loc};

use crate::pbft::data::Data;
use crate::pbft::orders::{Orders, Replies};
use crate::trouble::ServiceError;

/// Practical Byzantine fault tolerance.
pub mod spec {
    include!(concat!(env!("OUT_DIR"), "/pbft.rs"));
}

/// The process at a location.
pub type Node = spec::Node<Orders, Data, Replies>;

/// The messages of the specification.
pub type Messages = spec::Messages<Orders, Data, Replies>;

/// The parameters that a configuration sets. The others are the types and functions of this
/// program.
struct Settings {
    replicas: Vec<Loc>,
    faults: i64,
    proxies: Bag<Loc>,
    client: Function<Loc, Loc>,
    patience: i64,
    views: i64,
    requests: i64,
    interval: i64,
    window: i64,
}

evc_runtime::params! {
    Settings;
    replicas: "Loc List",
    faults: "Int",
    proxies: "Loc Bag",
    client: "Loc -> Loc",
    patience: "Int",
    views: "Int",
    requests: "Int",
    interval: "Int",
    window: "Int",
}

impl Settings {
    fn read(config: &Config) -> Result<Self, ServiceError> {
        Self::from_values(&config.values(Self::NAMES)?)
            .map_err(|problem| ServiceError::Parameters { file: config.file.clone(), problem })
    }
}

/// Builds the `Params` of the generated module `$module` from `$settings`.
macro_rules! params_of {
    ($module:ident, $settings:expr) => {{
        let settings: Settings = $settings;
        $module::Params::<Orders, Data, Replies> {
            same_op: Function::equality(),
            same_result: Function::equality(),
            same_value: Function::equality(),
            first_value: Data::default(),
            // All clients may do everything.
            perform: Function::new(|_: Loc| {
                Ok(Function::new(|orders: Orders| {
                    Ok(Function::new(move |data: Data| Ok(orders.execute(data))))
                }))
            }),
            only_reads: Function::new(|orders: Orders| Ok(orders.is_read_only())),
            replicas: settings.replicas,
            faults: settings.faults,
            proxies: settings.proxies,
            client: settings.client,
            patience: settings.patience,
            views: settings.views,
            requests: settings.requests,
            interval: settings.interval,
            window: settings.window,
        }
    }};
}

/// The PBFT specification, instantiated with the parameters of a configuration.
pub struct Service(Fixed<spec::Params<Orders, Data, Replies>>);

impl Service {
    /// Reads the parameters of a configuration.
    ///
    /// # Errors
    /// If a parameter is missing or has the wrong type, or a location that signs has no key.
    pub fn new(config: &Config) -> Result<Self, ServiceError> {
        let params = params_of!(spec, Settings::read(config)?);
        for loc in params.replicas.iter().chain(params.proxies.iter()) {
            if !config.signers.iter().any(|signer| signer.loc == *loc) {
                let file = config.file.clone();
                return Err(ConfigError::NoSigner { file, loc: *loc }.into());
            }
        }
        Ok(Self(Fixed::new(params)))
    }

    /// Creates the process for the location `loc`, or returns `None` if it has no process.
    ///
    /// # Errors
    /// If a function of the configuration has no value for the location.
    pub fn process_at(&self, loc: Loc) -> Result<Option<Node>, ServiceError> {
        spec::at(&self.0, loc).map_err(|fault| ServiceError::Placement { loc, fault })
    }

    /// Returns whether `loc` runs a proxy, which submits requests on behalf of clients.
    pub fn has_proxy(&self, loc: Loc) -> bool {
        self.0.proxies.contains(&loc)
    }

    /// Returns the location of the client of the proxy at `loc`.
    ///
    /// # Errors
    /// If the configuration has no client for `loc`.
    pub fn client_of(&self, loc: Loc) -> Result<Loc, ServiceError> {
        self.0.client.call(loc).map_err(|fault| ServiceError::Placement { loc, fault })
    }
}

/// Creates a `Predecessor` from the PBFT module of the release `$version`.
macro_rules! release {
    ($version:literal, $config:expr) => {{
        mod old {
            include!(concat!(env!("OUT_DIR"), "/", $version, "/pbft.rs"));
        }
        let install = |config: &Config, at| {
            let settings = Settings::read(config).map_err(|error| error.to_string())?;
            let process = old::at(&Fixed::new(params_of!(old, settings)), at);
            Ok((old::Messages::new(), process.map_err(|fault| fault.to_string())?))
        };
        Predecessor::new(concat!("kv ", $version), $config.clone(), install).released()
    }};
}

/// Returns the protocols of earlier releases, with which a node replays its events if it was killed
/// while running such a release.
pub fn earlier_protocols(config: &Config) -> Predecessor {
    release!("0.1.0", config).and(Some(release!("0.1.1", config)))
}
