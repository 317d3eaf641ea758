//! The errors of calls, of membership changes, of streams, and of a whole member.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use evc_net::{ConfigError, DataError, DirectoryError, RunError};
use evc_store::{Cause, StoreError};

use crate::base::files::corruption_error;

/// The remedy for a member whose folder is damaged or lost.
pub(crate) const REPLACE: &str = "Remove the member from its cluster, and let it join with an \
                                  empty folder; if no majority is left, restore a backup";

/// The error of a call. After any error but [`Unknown`](Self::Unknown), the call has no effect.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum CallError {
    /// Too many calls are pending at this member.
    #[error("too many calls are open at this member; try again later")]
    Busy,
    /// The member has not reached a majority in time, and has not sent the command.
    #[error("no majority of the members has answered in time; the call has no effect")]
    NotSent,
    /// The command was sent. It may have been applied, or may be applied later, but at most once.
    #[error("the command was sent, but its outcome is unknown")]
    Unknown,
    /// The command is too long or too deep, or cannot be encoded and decoded again.
    #[error("the command cannot be replicated: {0}")]
    Invalid(String),
    /// The cluster has removed this member, or knows that it has lost data.
    #[error("this server is no longer a member of its cluster; use another one")]
    Removed,
    /// The member has stopped.
    #[error("this member has stopped")]
    Stopped,
    /// This member's state machine did not catch up in time with the commands that precede the
    /// read.
    #[error("the state machine of this member is too far behind; try another member")]
    Behind,
    /// An earlier attempt of the request was applied, and this member has not kept its reply.
    #[error("the request was already applied, as command {index}")]
    AlreadyApplied {
        /// The index at which the command was applied.
        index: u64,
    },
    /// The request identifier is older than the requests that the members remember, or was created
    /// before a restore from a backup. An earlier attempt may have been applied.
    #[error(
        "the request identifier is too old, or from another cluster, so the outcome of earlier \
         attempts is unknown"
    )]
    Expired,
    /// The cluster has not agreed in time on the version that the command needs.
    #[error(
        "the command needs version {required}, but the cluster has agreed only on {agreed}; \
         upgrade and start all members"
    )]
    Unsupported {
        /// The version of the command.
        required: u32,
        /// The version of the cluster.
        agreed: u32,
    },
}

/// The error of a membership change or of a leadership transfer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ChangeError {
    /// The name or the address cannot be used.
    #[error(transparent)]
    Directory(#[from] DirectoryError),
    /// The new server does not answer, or rejects the request.
    #[error(
        "cannot reach `{name}` at {address}; start it there, and let it join with an empty folder: \
         {reason}"
    )]
    Unreachable {
        /// The name of the new server.
        name: String,
        /// The address of the new server.
        address: String,
        /// The error of the connection.
        reason: String,
    },
    /// The name matches no member, or several.
    #[error("expected one of the members {}, found `{name}`", .members.join(", "))]
    NoMember {
        /// The name.
        name: String,
        /// The members.
        members: Vec<String>,
    },
    /// The member is a learner, which cannot lead.
    #[error("`{0}` cannot lead yet, because it is still a learner")]
    Learner(String),
    /// The member is the only voter.
    #[error("`{0}` is the only voter; add another member first")]
    LastVoter(String),
    /// The new member is added as a learner, and will vote when it has caught up.
    #[error("`{0}` is added as a learner, and will vote when it has caught up")]
    CatchingUp(String),
    /// The call has timed out. The change may still take effect, and it is safe to repeat the call.
    #[error(
        "the change has timed out, but may still take effect; it needs a majority of both the old \
         and the new voters"
    )]
    Unknown,
    /// This member cannot handle the call.
    #[error(transparent)]
    Call(#[from] CallError),
    /// The new server has an older program than the member that should add it.
    #[error("`{name}` needs a program with commands of version {required}; upgrade it")]
    Outdated {
        /// The name of the new server.
        name: String,
        /// The command version that this member supports.
        required: u32,
    },
    /// A removal names a host, but the member there has joined, and so has a longer name. The host
    /// alone is not enough, because a repeated call could remove that member's successor.
    #[error(
        "{}nothing is removed now. A member that has joined needs its full name: the host `{host}` \
         has `{}`",
        if *.is_founder_removed { "that founder was removed earlier, and " } else { "" },
        .members.join("` and `")
    )]
    FullNameNeeded {
        /// The name in the call.
        host: String,
        /// The full names of the members on that host.
        members: Vec<String>,
        /// Whether a removed founder had that name. If the call repeats the removal of this
        /// founder, nothing is left to do.
        is_founder_removed: bool,
    },
}

/// The error of a stream of [commands](crate::Log::commands).
#[derive(Clone, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StreamError {
    /// A snapshot has replaced the next command.
    #[error(
        "command {index} is only in a snapshot; read the state, and follow the commands after its \
         last one"
    )]
    Discarded {
        /// The index of the discarded command.
        index: u64,
    },
    /// The member has stopped.
    #[error("this member has stopped")]
    Stopped,
    /// The cluster has removed this member, so it gets no further commands.
    #[error("this server is no longer a member of its cluster; use another one")]
    Removed,
    /// The next command cannot be read.
    #[error(transparent)]
    Unreadable(#[from] Failure),
    /// The next command is nested more than 1,024 levels deep, and could overflow the caller's
    /// stack. Only versions up to 0.1.1 accepted such commands.
    #[error("command {index} is nested too deeply for a stream; follow the commands after it")]
    TooDeep {
        /// The index of the command.
        index: u64,
    },
}

/// The reason why a member cannot start, or has stopped by itself.
#[derive(Clone, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Failure {
    /// The configuration cannot be used.
    #[error(transparent)]
    Config(Arc<ConfigError>),
    /// The settings cannot be used.
    #[error("in the settings of the log, {0}")]
    Settings(&'static str),
    /// The member was started with [`Start::Existing`](crate::Start::Existing), but has no data
    /// folder.
    #[error(
        "`{}` has no data of this member. To make a new cluster, let all its servers found it; \
         to replace a lost disk or add a server, let this one join",
        .0.display()
    )]
    NoFolder(PathBuf),
    /// The member was started with [`Start::Restore`](crate::Start::Restore), but its folder has
    /// other data.
    #[error(
        "the backup `{}` is not restored, because `{}` has other data of this member. To begin a \
         new cluster with the backup, empty the folders of all members; to go on with their data, \
         start without the backup",
        .backup.display(),
        .folder.display()
    )]
    NotRestored {
        /// The folder.
        folder: PathBuf,
        /// The backup.
        backup: PathBuf,
    },
    /// The state machine has persisted commands that the member's folder lacks.
    #[error(
        "the state machine has applied {applied} commands, but `{}` has only {stored}, so the \
         extra commands may come from another cluster. Empty the state machine; the member then \
         rebuilds it",
        .folder.display()
    )]
    MachineAhead {
        /// The folder.
        folder: PathBuf,
        /// The index of the last command in the state machine.
        applied: u64,
        /// The index of the last command in the folder.
        stored: u64,
    },
    /// A file cannot be read or written, or is damaged.
    #[error("cannot use `{}`: {source}", .path.display())]
    File {
        /// The file.
        path: PathBuf,
        /// The error.
        source: Arc<io::Error>,
    },
    /// The node cannot run.
    #[error(transparent)]
    Node(Arc<RunError>),
    /// A command cannot be decoded.
    #[error("command {index} cannot be decoded, so this member needs a newer program: {reason}")]
    Undecodable {
        /// The index of the command.
        index: u64,
        /// The error of the decoder.
        reason: String,
    },
    /// A method of the state machine has failed.
    #[error("the state machine has failed: {0}")]
    Machine(Arc<io::Error>),
    /// The state machine or a read has panicked.
    #[error("the thread of the state machine has panicked")]
    Panicked,
    /// Another member has a log that contradicts the commands that this one has applied. The
    /// member's folder records this, so each later start fails, too.
    #[error(
        "the log of a leader contradicts commands that this member has applied, so the cluster may \
         have lost answered commands. Keep a copy of this member's folder, delete the file \
         `contradicted` in it, and start the member once more. If it stops again, remove it and \
         let it join with an empty folder. To keep its commands instead, stop all other members, \
         delete that file, start this member, make a backup of it, and restore a new cluster from \
         that backup"
    )]
    Contradicted,
    /// A majority of the voters has applied other commands. The member's folder records this, so
    /// each later start fails, too.
    #[error(
        "this member has applied other commands than a majority with `{peer}`, so some member has \
         lost data. Keep a copy of this member's folder, remove the member, and let it join with \
         an empty folder. To keep its commands instead, stop all other members, delete the file \
         `diverged` in its folder, start it, make a backup of it, and restore a new cluster from \
         that backup"
    )]
    Diverged {
        /// A member that has the commands of the majority.
        peer: String,
    },
    /// The cluster has agreed on a command version that this program does not support.
    #[error(
        "this program knows commands of version {own}, but the cluster uses {agreed}; start the \
         newer program"
    )]
    Outdated {
        /// The version of the program.
        own: u32,
        /// The version of the cluster.
        agreed: u32,
    },
    /// The member has founded a new cluster, but the members of an earlier cluster still count it
    /// as one of theirs. Its folder records this, so each later start fails, too.
    #[error(
        "this member has founded a new cluster, but `{peer}` expects it in an earlier one. If it \
         has lost its disk, remove it from the earlier cluster, and let it join with an empty \
         folder. If you want the new cluster, create the file `intended` in `{}`, and start again",
        .folder.display()
    )]
    SecondCluster {
        /// The folder.
        folder: PathBuf,
        /// A member of the other cluster.
        peer: String,
    },
    /// The server was started with [`Start::Join`](crate::Start::Join), but no cluster can add the
    /// member in its folder.
    #[error(
        "this server cannot join, because `{}` has a member that {reason}. To let the server join, \
         empty that folder",
        .folder.display()
    )]
    CannotJoin {
        /// The folder.
        folder: PathBuf,
        /// What is wrong with that member.
        reason: &'static str,
    },
    /// The server was started with [`Start::Found`](crate::Start::Found), but its folder has a
    /// member that still waits to be added to a cluster.
    #[error(
        "this server cannot found a cluster, because `{}` has a member that waits to be added to \
         one. To found a cluster, empty that folder; to go on waiting, let the server join",
        .0.display()
    )]
    CannotFound(PathBuf),
}

/// The error for a file that neither a restart nor a peer can repair.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct Irreparable(pub String);

/// The error for a corrupt file that may be repaired from a peer's copy.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct Corrupt(String);

impl Failure {
    /// Returns whether the member's data will make every restart of the same program fail until an
    /// operator intervenes. Give such a failure an exit status after which your service manager
    /// does not restart.
    ///
    /// A full disk, a folder that is not mounted yet, and damage that a peer can repair are not
    /// permanent. Nor are errors in the configuration, which say nothing about the data.
    pub fn is_permanent(&self) -> bool {
        match self {
            Self::CannotFound(_)
            | Self::CannotJoin { .. }
            | Self::Contradicted
            | Self::Diverged { .. }
            | Self::MachineAhead { .. }
            | Self::NotRestored { .. }
            | Self::Outdated { .. }
            | Self::SecondCluster { .. }
            | Self::Undecodable { .. } => true,
            Self::File { source, .. } => source.get_ref().is_some_and(|it| it.is::<Irreparable>()),
            Self::Node(error) => match &**error {
                RunError::Data { source: DataError::Store(error), .. } => {
                    matches!(error, StoreError::Version { .. })
                }
                RunError::Data { source, .. } => {
                    !matches!(source, DataError::Folder { .. } | DataError::Busy(_))
                }
                _ => false,
            },
            Self::Config(_)
            | Self::Settings(_)
            | Self::NoFolder(_)
            | Self::Machine(_)
            | Self::Panicked => false,
        }
    }

    /// Returns a function that wraps an I/O error in a `Failure::File` for `path`, for use with
    /// `map_err`.
    pub(crate) fn for_file(path: impl Into<PathBuf>) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::File { path: path.into(), source: Arc::new(source) }
    }

    /// Like [`Self::for_file`], for a file in the member's folder. Adds the remedy if the file is
    /// damaged.
    pub(crate) fn for_member_file(path: impl Into<PathBuf>) -> impl FnOnce(io::Error) -> Self {
        move |error| {
            let with_remedy = format!("{error}. {REPLACE}");
            Self::for_file(path)(match Cause::of(&error) {
                Cause::Corrupt => io::Error::new(io::ErrorKind::InvalidData, Corrupt(with_remedy)),
                Cause::Unreadable => corruption_error(with_remedy),
                _ => error,
            })
        }
    }

    /// Like [`Self::for_member_file`], for a file that no peer has a copy of. Corruption of such a
    /// file is a permanent failure, but a disk error may be transient.
    pub(crate) fn for_irreplaceable_file(
        path: impl Into<PathBuf>,
    ) -> impl FnOnce(io::Error) -> Self {
        move |error| {
            let irreparable = |error| {
                let reason = Irreparable(format!("{error}. {REPLACE}"));
                io::Error::new(io::ErrorKind::InvalidData, reason)
            };
            let is_corrupt = Cause::of(&error) == Cause::Corrupt;
            Self::for_file(path)(if is_corrupt { irreparable(error) } else { error })
        }
    }

    /// Turns the corruption of a file into a permanent failure, for a member that has no peer to
    /// repair its files from. Other failures are unchanged.
    pub(crate) fn make_corruption_permanent(self) -> Self {
        match self {
            Self::File { path, source }
                if source.get_ref().is_some_and(|it| it.is::<Corrupt>()) =>
            {
                let reason = Irreparable(source.to_string());
                Self::for_file(path)(io::Error::new(io::ErrorKind::InvalidData, reason))
            }
            other => other,
        }
    }

    /// Returns whether a file could not be opened only because too many files are open.
    pub(crate) fn is_file_shortage(&self) -> bool {
        matches!(self, Self::File { source, .. } if Cause::of(source) == Cause::Shortage)
    }

    pub(crate) fn from_machine_error(error: io::Error) -> Self {
        Self::Machine(Arc::new(error))
    }
}

impl From<ConfigError> for Failure {
    fn from(error: ConfigError) -> Self {
        Self::Config(Arc::new(error))
    }
}

impl From<RunError> for Failure {
    fn from(error: RunError) -> Self {
        let RunError::Data { source: DataError::Store(source), .. } = &error else {
            return Self::Node(Arc::new(error));
        };
        // The store's message gives the remedy for a plain node, which does not work for a member.
        match source {
            StoreError::Damaged { path, place } => Self::for_irreplaceable_file(path)(
                corruption_error(format!("it is damaged or truncated at byte {place}")),
            ),
            StoreError::Missing { path } => Self::for_irreplaceable_file(path)(corruption_error(
                "it is missing, or a `log-*` beside it is missing or truncated",
            )),
            StoreError::System { path, source, .. } if Cause::of(source) == Cause::Unreadable => {
                Self::for_file(path)(corruption_error(format!(
                    "{source}. If the error stays: {REPLACE}"
                )))
            }
            _ => Self::Node(Arc::new(error)),
        }
    }
}
