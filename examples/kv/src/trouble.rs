//! The errors that end the program.

use evc_net::{ClientError, ConfigError, RunError};
use evc_runtime::{Fault, Loc};

/// The exit status after a failure.
pub const FAILURE: u8 = 2;

/// The exit status of a member that must not be restarted.
const PERMANENT_FAILURE: u8 = 3;

/// An error that ends the program.
#[derive(Debug, thiserror::Error)]
pub enum Trouble {
    /// The command line is wrong.
    #[error("{0}")]
    Usage(#[from] lexopt::Error),
    /// The configuration is wrong.
    #[error("{0}")]
    Config(#[from] ConfigError),
    /// The service cannot be run.
    #[error("{0}")]
    Service(#[from] ServiceError),
    /// The nodes cannot run.
    #[error("{0}")]
    Run(#[from] RunError),
    /// The clients of the nodes cannot run.
    #[error("{0}")]
    Client(#[from] ClientError),
    /// An Aneris replica does not have exactly one client, or there are too many replicas.
    #[error("the replica `{loc}` needs one client in `clients`, and there may be {most}")]
    Replicas {
        /// The replica.
        loc: Loc,
        /// The maximum number of replicas.
        most: usize,
    },
    /// Clients cannot connect.
    #[error("cannot listen for Redis clients at {address}: {source}")]
    Listen {
        /// The address to listen at.
        address: String,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// Byzantine replicas are allowed only if all nodes run on this machine.
    #[error(
        "`{loc}` has the address {address}, which may belong to another machine: replicas lie \
         only in tests on one machine, where all addresses begin with `127.`, `[::1]`, \
         `localhost` or `unix:/`"
    )]
    Elsewhere {
        /// The location.
        loc: Loc,
        /// The location's address.
        address: String,
    },
    /// The keys for the demo cannot be generated.
    #[error("cannot make keys in `{folder}`: {source}")]
    Keys {
        /// The folder for the keys.
        folder: String,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// A replica has failed and must stop.
    #[error("{0}")]
    Replica(Box<dyn std::error::Error + Send + Sync>),
    /// A member of the log cannot start, or has stopped.
    #[error("{0}{hint}", hint = options_hint(.0))]
    Member(evc_log::Failure),
    /// The password or the certificate for clients cannot be used.
    #[error("cannot use `{path}`: {problem}")]
    Access {
        /// The file.
        path: String,
        /// The problem with the file.
        problem: String,
    },
    /// A task has panicked, which is a bug in this program.
    #[error("a replica ended by a mistake in this program: {0}")]
    Panicked(#[from] tokio::task::JoinError),
}

impl Trouble {
    /// Returns the error for an invalid command line.
    pub fn usage(problem: &'static str) -> Self {
        Self::Usage(problem.into())
    }

    /// The exit status of the program.
    pub fn exit_status(&self) -> u8 {
        match self {
            Self::Member(failure) if failure.is_permanent() => PERMANENT_FAILURE,
            _ => FAILURE,
        }
    }
}

/// Returns a suffix for the error message that names the options which fix `failure`, or an empty
/// string.
fn options_hint(failure: &evc_log::Failure) -> &'static str {
    match failure {
        evc_log::Failure::NoFolder(_) => ": add `--found` or `--join`",
        evc_log::Failure::CannotJoin { .. } => "; to keep that member, start without `--join`",
        evc_log::Failure::CannotFound(_) => " with `--join`",
        _ => "",
    }
}

/// Why a service cannot be run.
#[derive(Debug, thiserror::Error)]
pub enum ServiceError {
    /// The configuration is wrong.
    #[error("{0}")]
    Config(#[from] ConfigError),
    /// The monitor cannot send its request to the replicas.
    #[error("{0}")]
    Monitor(#[from] ClientError),
    /// A parameter has a value of a wrong type.
    #[error("{file}: {problem}")]
    Parameters {
        /// The configuration.
        file: String,
        /// The description of the problem.
        problem: String,
    },
    /// The process for a location cannot be created.
    #[error("cannot install a process at `{loc}`: {fault}")]
    Placement {
        /// The location.
        loc: Loc,
        /// The run-time error.
        fault: Fault,
    },
}
