//! Errors of data folders.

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
    /// The files are damaged, or the system refuses something.
    #[error("{0}")]
    Store(#[from] StoreError),
    /// The folder belongs to another node.
    #[error("the folder `{folder}` belongs to the node `{owner}`")]
    Foreign {
        /// The folder.
        folder: String,
        /// Its node.
        owner: String,
    },
    /// The folder does not name the parts of its state, and the parts differ from this version's.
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
    /// The rules for upgrades refuse what is in the folder.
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
    /// The node has agreed to refuse this version.
    #[error(
        "the node with the folder `{0}` has left this version of the specification for good: \
         `evc send --when-upgraded` made the upgrade permanent"
    )]
    Retired(String),
    /// The version after `--from` cannot be installed.
    #[error("the old version `{name}` cannot be used: {problem}")]
    Predecessor {
        /// Its name.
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
    /// The error for something in a folder that this program does not understand.
    pub(crate) fn unreadable(folder: &str, problem: impl std::fmt::Display) -> Self {
        Self::Unreadable { folder: folder.to_owned(), problem: problem.to_string() }
    }

    /// The exit status for this error, which is the same for all problems with files.
    pub fn exit_code(&self) -> u8 {
        2
    }
}
