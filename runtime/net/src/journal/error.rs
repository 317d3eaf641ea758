//! Errors in the use of a data folder.

use evc_base::quoted_list;
use evc_store::StoreError;

/// Why a node cannot keep its state.
#[derive(Debug, thiserror::Error)]
pub enum DataError {
    /// The folder cannot be opened.
    #[error("cannot use the folder `{folder}`: {source}")]
    Folder {
        /// The folder.
        folder: String,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// Two programs would write to the same files.
    #[error("another program uses the folder `{0}`: is the node running already?")]
    Busy(String),
    /// The files are damaged, or an operating-system call failed.
    #[error("{0}")]
    Store(#[from] StoreError),
    /// The folder belongs to another node.
    #[error("the folder `{folder}` belongs to the node `{owner}`")]
    Foreign {
        /// The folder.
        folder: String,
        /// The name of the node that owns the folder.
        owner: String,
    },
    /// The stored state has a different shape from this version's, and the folder does not name the
    /// parts of the state.
    #[error(
        "the state in the folder `{folder}` does not fit this version of the specification:\n\
         {difference}\nName the old version with `--from`, or start the old version"
    )]
    Shape {
        /// The folder.
        folder: String,
        /// The parts of the state that have changed, each on a line.
        difference: String,
    },
    /// The upgrade rules reject the contents of the data folder.
    #[error(
        "the state in the folder `{folder}` does not fit this version of the specification:\n\
         - {}\nThe folder is unchanged",
        reasons.join("\n- ")
    )]
    Refused {
        /// The folder.
        folder: String,
        /// Each part or message that does not fit, with a remedy.
        reasons: Vec<String>,
    },
    /// The node has agreed to reject this version permanently.
    #[error(
        "the node with the folder `{0}` has left this version of the specification for good: \
         `evc send --when-upgraded` made the upgrade permanent"
    )]
    Retired(String),
    /// The version that `--from` names cannot be installed.
    #[error("the old version `{name}` cannot be used: {problem}")]
    Predecessor {
        /// The name of that version.
        name: String,
        /// The description of the problem.
        problem: String,
    },
    /// The events were handled by another version of the specification.
    #[error(
        "the folder `{folder}` contains events that were handled with {what}. Replaying them \
         could give the node a state other than the one that its peers know. Name the version \
         that handled them with `--from`; or start that version once more, and stop it with \
         SIGTERM or Ctrl-C when it no longer waits for its peers"
    )]
    Changed {
        /// The folder.
        folder: String,
        /// The part that has changed.
        what: &'static str,
    },
    /// The configuration has new values for parameters, and the change was not asked for.
    #[error(
        "the state in the folder `{folder}` was reached with other values of {}. No check covers a \
         run in which parameters change: restore the old values, or add `--change {}`",
        quoted_list(names),
        names.join(" --change ")
    )]
    Parameters {
        /// The folder.
        folder: String,
        /// The names of the parameters.
        names: Vec<String>,
    },
    /// The log contains something that this program does not understand.
    #[error("the folder `{folder}` cannot be read: {problem}")]
    Unreadable {
        /// The folder.
        folder: String,
        /// The description of the problem.
        problem: String,
    },
}

impl DataError {
    /// Returns the error for a `problem` with reading the contents of `folder`.
    pub(crate) fn unreadable(folder: &str, problem: impl std::fmt::Display) -> Self {
        Self::Unreadable { folder: folder.to_owned(), problem: problem.to_string() }
    }

    /// The exit status for this error, which is the same for all problems with files.
    pub fn exit_code(&self) -> u8 {
        2
    }
}
