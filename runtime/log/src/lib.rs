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
//! The protocol is Raft. The module `raft` is generated from `examples/raft-server`, the text that
//! `evc verify` checks, and runs as a node of [`evc_net`], which stores its events.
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
//! 1. `log`, `request` and `streams` are the interface. Below it, the type of the state machine is
//!    `erased`. The `handle` takes the calls, and changes the `members`.
//! 2. `open` restores a member, with `folder`, `recovery`, `repair` and the `released` protocols.
//!    `openings` completes a cancelled start. `tasks` starts and ends the parts of a member,
//!    and `founding` stops a cluster that is a mistake.
//! 3. The `driver` is the task that sends `proposals` and `reads` to the node, and handles its
//!    outputs. Its `fetcher` catches up from a peer, and the `probe` decides the readiness.
//! 4. The `applier` is the thread that owns the `archive` and the `replica`: the state machine, and
//!    the `ledger` of requests and `versions`.
//! 5. `snapshot`, `segment`, `batch`, `item` and `command` are the formats of the archive's files,
//!    and `transfer` copies the files of a `catalog` between members. `nesting` limits the depth of
//!    commands, and `backup` writes a snapshot for the user.
//! 6. Two tasks look for silent faults: `scrub` reads the files, and `audit` compares the hash
//!    `chain` of the batches with those of the peers. Its result is the member's `standing`.
//!    A third one, `abdication`, ends the term of a leader that can open no file.

mod abdication;
mod applier;
mod archive;
mod audit;
mod backup;
mod batch;
mod blocking;
mod calls;
mod catalog;
mod chain;
mod command;
mod driver;
mod erased;
mod error;
mod fetcher;
mod files;
mod folder;
mod founding;
mod handle;
mod identity;
mod incidents;
mod item;
mod ledger;
mod log;
mod machine;
mod members;
mod nesting;
mod open;
mod openings;
mod probe;
mod proposals;
mod protocol;
#[rustfmt::skip]
mod raft;
mod reads;
mod recovery;
mod refusals;
mod released;
mod repair;
mod replica;
mod request;
mod scrub;
mod segment;
mod settings;
mod snapshot;
mod standing;
mod status;
mod streams;
mod tasks;
mod transfer;
mod versions;

pub use backup::{Backup, check_backup, write_backup};
pub use error::{CallError, ChangeError, Failure, StreamError};
pub use evc_net::{Config, ConfigError, Signal, Signals};
pub use log::Log;
pub use machine::{StateMachine, WriteTo};
pub use request::{ParseRequestIdError, Replies, RequestId};
pub use settings::{COMMAND_BYTES_MAX, COMMAND_DEPTH_MAX, Settings, Start};
pub use status::{Member, Status};
pub use streams::{Commands, Leaders};
