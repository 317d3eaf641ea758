//! A replicated log: the members of a cluster apply the same commands to your [`StateMachine`], in
//! the same order, as long as a majority of them works.
//!
//! ```no_run
//! use std::io::{self, Read};
//!
//! use evc_log::{Config, Log, Start, StateMachine};
//!
//! struct Sum(i64);
//!
//! impl StateMachine for Sum {
//!     type Command = i64;
//!     type Reply = i64;
//!     type Snapshot = Vec<u8>;
//!
//!     fn apply(&mut self, _index: u64, number: i64) -> io::Result<i64> {
//!         self.0 = self.0.wrapping_add(number);
//!         Ok(self.0)
//!     }
//!
//!     fn snapshot(&mut self) -> io::Result<Vec<u8>> {
//!         Ok(self.0.to_be_bytes().to_vec())
//!     }
//!
//!     fn restore(&mut self, _index: u64, from: &mut dyn Read) -> io::Result<()> {
//!         let mut bytes = [0; 8];
//!         from.read_exact(&mut bytes)?;
//!         self.0 = i64::from_be_bytes(bytes);
//!         Ok(())
//!     }
//! }
//!
//! # async fn serve() -> Result<(), Box<dyn std::error::Error>> {
//! let config = Config::read("cluster.toml".as_ref())?;
//! let log = Log::open(&config, "s1", "data", Start::Found, Sum(0)).await?;
//! log.propose(5).await?;
//! assert!(log.read(|sum| sum.0).await? >= 5);
//! # Ok(())
//! # }
//! ```
//!
//! The protocol is Raft. The module `raft` is generated from `examples/raft-server`, the
//! specification that `evc verify` checks. It runs as a node of [`evc_net`], which stores its
//! events.
//!
//! # Terms
//!
//! - A *member* is a server of the cluster. Its *host* is its entry in the `[locations]` of the
//!   configuration. A member that joins the cluster has a name such as `s3+7f3a09c2` on host `s3`.
//! - A *founder* is one of the initial members. To *found* a cluster is to bootstrap it.
//! - The *node* of a member is the part that runs Raft, with its own data folder.
//! - A *batch* is one entry of the Raft log, and contains one or more commands.
//! - A *position* numbers a batch, and an *index* numbers a command. Both begin at 1.
//! - The *archive* of a member consists of a snapshot of the state machine and the batches after
//!   it; the node keeps only the latest batches. A member restores its state machine from its
//!   archive. A member that lags too far behind fetches from the archive of the leader.
//!
//! # Reading order
//!
//! The folders are layers, and each uses only those that follow it in this list.
//!
//! 1. `log` and its `streams` are the interface.
//! 2. `open` restores a member, and `repair` replaces its damaged files. `openings` completes a
//!    cancelled start.
//! 3. `tasks` starts and stops the parts of a member. Two tasks look for silent corruption: `scrub`
//!    reads the files, and `audit` compares the hash chain of the batches with the chains of the
//!    peers. `abdication` makes a leader step down if it cannot open any file, `founding` stops a
//!    cluster that was founded by accident, the `probe` decides the readiness, and `versions`
//!    announces the member's version.
//! 4. The `handle` takes the calls, and changes the `members`.
//! 5. The `driver` is the task that sends `proposals` and `reads` to the node, and handles its
//!    outputs. Its `fetcher` catches up from a peer.
//! 6. `transfer` copies files between members, and its `locator` finds a member that has two
//!    addresses.
//! 7. The `applier` is the thread that owns the archive and the `replica`: the state machine, whose
//!    type is `erased`, and the `ledger` of requests. `backup` writes a snapshot for the user.
//! 8. `protocol` connects the crate to `raft`, and `released` has the protocols of earlier
//!    releases. `recovery` takes a node's batches at a start, and `hosts` maps an operator's names
//!    to members.
//! 9. `storage` has the `folder` of a member, and its `archive` with a `catalog` of files.
//!    `snapshot`, `segment` and `command` are their formats. No snapshot takes the
//!    disk's `headroom`. The audit compares the `chain`, and its result is the member's `standing`.
//! 10. `base` has the types that all parts share, such as `error`, `settings` and `request`.
//!     `nesting` limits the depth of commands. A `batch` consists of `item`s; it stays at the top,
//!     because data folders record the path of its type.

mod applier;
mod base;
mod batch;
mod driver;
mod handle;
mod log;
mod open;
mod protocol;
mod storage;
#[rustfmt::skip]
mod raft;
mod released;
mod tasks;
mod transfer;

pub use applier::backup::{Backup, check_backup, write_backup};
pub use base::error::{CallError, ChangeError, Failure, StreamError};
pub use base::machine::{StateMachine, WriteTo};
pub use base::request::{ParseRequestIdError, Replies, RequestId};
pub use base::settings::{COMMAND_BYTES_MAX, COMMAND_DEPTH_MAX, STOP_WAIT_MAX, Settings, Start};
pub use evc_net::{Config, ConfigError, Signal, Signals};
pub use log::Log;
pub use log::streams::{Commands, Leaders};
pub use protocol::status::{Member, Status};
