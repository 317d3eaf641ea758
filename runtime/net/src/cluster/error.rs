//! The errors of a run.

use evc_runtime::Loc;
use tokio::task::JoinError;

use crate::clients::gateway::GatewayError;
use crate::config::ConfigError;
use crate::journal::DataError;

/// Why nodes cannot run.
#[derive(Debug, thiserror::Error)]
pub enum RunError {
    /// The location of a node is retired.
    #[error("`{0}` is retired for good; a node that takes its place needs a new name")]
    Retired(Loc),
    /// A node has started without a state, but a peer knows an earlier life of it.
    #[error(
        "`{loc}` cannot rejoin its cluster, because it could contradict what it has sent before: \
         {reason}. Start it with the `--data` that it had; or stop all nodes, and start all anew; \
         or, if the protocol tolerates this, allow it with `crashes` and `recovery = \"fresh\"` in \
         `[environment]`, and verify that"
    )]
    LostState {
        /// The node's location.
        loc: Loc,
        /// What the peer has said.
        reason: String,
    },
    /// A parameter that is to change does not exist.
    #[error("`--change {name}`: `{file}` sets no parameter with this name")]
    NoParameter {
        /// The configuration.
        file: String,
        /// The name.
        name: String,
    },
    /// The configuration is wrong.
    #[error("{0}")]
    Config(#[from] ConfigError),
    /// A gateway would be open to all users.
    #[error("{0}")]
    Gateway(#[from] GatewayError),
    /// There is nothing to run.
    #[error("no node to run: the configuration `{file}` has no internal location")]
    NoNodes {
        /// The configuration.
        file: String,
    },
    /// The location is external, so no process of the specification runs there.
    #[error("`{0}` is external: it runs no process of the specification")]
    External(Loc),
    /// Several nodes cannot listen at one address.
    #[error("only one node can listen at {0}: choose it with `--node`")]
    Listen(String),
    /// Cannot listen at the node's address.
    #[error("cannot listen for `{loc}` at {address}: {source}")]
    Bind {
        /// The node's location.
        loc: Loc,
        /// Its address.
        address: String,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// Cannot listen at the address for metrics.
    #[error("cannot serve metrics at {address}: {source}{}", missing_host_hint(address))]
    Metrics {
        /// The address.
        address: String,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// Cannot listen at the address for inspection.
    #[error("cannot show states at {address}: {source}")]
    Inspection {
        /// The address.
        address: String,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// An address may belong to another machine, but Byzantine nodes are allowed only if the whole
    /// cluster runs on this machine.
    #[error(
        "`{loc}` has the address {address}, which may belong to another machine: nodes lie only \
         in tests on one machine, where all addresses begin with `127.`, `[::1]`, `localhost` or \
         `unix:/`"
    )]
    Elsewhere {
        /// The location.
        loc: Loc,
        /// Its address.
        address: String,
    },
    /// The trace cannot be written.
    #[error("cannot write the trace to `{path}`: {source}")]
    Trace {
        /// The file.
        path: String,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// Both a trace and a data folder were requested, but the traces of several runs of one node
    /// cannot be joined.
    #[error(
        "a run with a data folder records no trace: the folder contains what the nodes have \
         handled, and `evc log` shows it"
    )]
    TraceWithData,
    /// The node cannot keep its state on disk.
    #[error("{loc}: {source}")]
    Data {
        /// The node's location.
        loc: Loc,
        /// The error of the data folder.
        source: DataError,
    },
    /// The operating system denied a resource that every run needs.
    #[error("cannot run nodes: {0}")]
    System(std::io::Error),
    /// A node ended because of a bug in this program.
    #[error("the node `{loc}` ended because of a bug in this program: {source}")]
    Panicked {
        /// The node's location.
        loc: Loc,
        /// The error of the task that ended.
        source: JoinError,
    },
}

impl RunError {
    /// Returns the exit status for this error: 1 for invalid input, and 2 for usage and system
    /// errors.
    pub fn exit_code(&self) -> u8 {
        match self {
            Self::Config(
                ConfigError::Read { .. }
                | ConfigError::Format { .. }
                | ConfigError::MissingLocation { .. }
                | ConfigError::MissingNumber { .. }
                | ConfigError::Certificate { .. }
                | ConfigError::WithoutInputs { .. }
                | ConfigError::WithoutTls { .. }
                | ConfigError::Key { .. }
                | ConfigError::NoSigner { .. }
                | ConfigError::WithoutSigning { .. },
            )
            | Self::External(_)
            | Self::Gateway(_)
            | Self::Retired(_)
            | Self::LostState { .. }
            | Self::NoParameter { .. }
            | Self::Listen(_)
            | Self::Bind { .. }
            | Self::Metrics { .. }
            | Self::Inspection { .. }
            | Self::Elsewhere { .. }
            | Self::Trace { .. }
            | Self::TraceWithData
            | Self::Data { .. }
            | Self::System(_)
            | Self::Panicked { .. } => 2,
            Self::Config(
                ConfigError::Invalid { .. }
                | ConfigError::At { .. }
                | ConfigError::MissingParameter { .. }
                | ConfigError::Unprotected { .. }
                | ConfigError::Several(_),
            )
            | Self::NoNodes { .. } => 1,
        }
    }
}

/// Returns a hint to add the host if `address` is only a port, and an empty string otherwise.
fn missing_host_hint(address: &str) -> String {
    match address.trim_start_matches(':').parse::<u16>() {
        Ok(port) => format!("; the host is missing: write `127.0.0.1:{port}`"),
        Err(_) => String::new(),
    }
}
