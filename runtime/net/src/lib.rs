//! Runs evml processes as nodes on a TCP network.
//!
//! A node steps the same [`Process`](evc_runtime::Process) as the simulator and the model checker;
//! only the source of its messages differs. This crate does not depend on the specification: a
//! [`Schema`](evc_runtime::Schema) encodes the messages.
//!
//! [`Cluster::builder`] starts nodes. [`NodeMain`] adds a command-line interface to it.
//!
//! Reading order: [`config`] describes a deployment; [`frame`] and [`handshake`] are the protocol
//! of a connection; [`link`] and [`listener`] are its two ends; `inbox` and `node` connect them to
//! a process; [`cluster`] runs nodes, [`client`] communicates with them, [`embedded`] and
//! [`companion`] are clients within the nodes' program, and a [`gateway`] is a client for programs
//! in other languages; [`mod@program`] is the `main` of a generated program, whose processes a
//! simulator may step through [`remote`]. [`observe`], [`counters`] and [`metrics`] report what
//! happens. In an upgrade, `versions` says which peers a node works with, `translator` converts
//! frames for those peers, and [`switch`] makes nodes refuse older versions.
//!
//! Bytes from the network are validated before they reach a process, and never stop a node. Without
//! TLS, anyone who can connect to a node can impersonate any location. With a table `[tls]` in the
//! configuration, both ends of every connection authenticate themselves; this needs the cargo
//! feature `tls`. Messages between nodes of one program stay in memory. Specifications can also
//! [sign](signing) single messages, which needs the feature `signing`.
//!
//! # Terms
//!
//! | term | meaning |
//! |---|---|
//! | node | a location that runs a process; a *client* is an external location |
//! | guest | a client without an address, which the configuration admits by a pattern of names |
//! | companion | a client in a node's program, whose state that node stores |
//! | run | one execution of a [`Cluster`] |
//! | run of a node | its incarnation, named by a random number; a data folder keeps it |
//! | start | one execution of a node with a data folder; its run has one or more starts |
//! | directory | the known locations with their addresses; an *open* one learns of new peers |
//! | founder | one of the first members of a cluster with an open directory |
//! | hello | the first message of a handshake |
//! | table | the message types of one version of a specification; its hash is the *fingerprint* |
//! | gap | a frame that stands for lost messages, so that later ones keep their numbers |
//! | window | the frames of a reliable link that its peer has not acknowledged |
//! | forgetful | a node that the configuration allows to rejoin without its state |
//! | challenge | a peer's test that a node has not lost state |
//! | inquiry | the challenges that a starting node asks for; after them, it is *admitted* |
//! | journal | the write-ahead log of a node's events, with its snapshots |
//! | head | the header of a log file: the version and the parameters that wrote it |
//! | note | a small file in a data folder, beside the journal, which is replaced atomically |
//! | takeover | the migration of a stored state to another version or other parameters |
//! | switch | the two-phase commit after which nodes refuse older versions |
//!
//! # Where things happen
//!
//! The modules are layers, and each uses only those in its own row or in earlier rows.
//!
//! | module | has |
//! |---|---|
//! | `connection`, `socket`, `frame` | streams of bytes, and the frames of messages in them |
//! | `stop`, `background` | the stop signal, and the threads that work beside the nodes |
//! | `signing` | signatures, which are verified only if their message has an effect |
//! | `inputs`, `queue` | what clients must not send, and the messages that wait for a link |
//! | `directory` | the addition and retirement of locations |
//! | `versions` | the versions that a node works with, and the translation of their messages |
//! | `starts`, `note_writer`, `handshake` | the starts of a node, and their check by its peers |
//! | `report` | outputs, logs, traces, metrics and states, none of which blocks a node |
//! | `inbox`, `receipts` | the messages that wait for a node, and those that it may acknowledge |
//! | `admission` | the exclusion of a node that has lost state |
//! | `transport` | TLS, routes, links that reconnect and repeat, and listeners that keep order |
//! | `journal` | the log of events, and takeovers |
//! | `node` | the loop of a node, with its timers, actions and destinations |
//! | `clients` | all kinds of clients, calls with replies, the switch, and tests of clients |
//! | `cluster` | starts, stops and signals |
//!
//! The nodes of a program step on one thread, which never waits for a file. A process is a
//! deterministic function of its events, so a data folder needs only a log of the events. The
//! handshake transfers the number of the first message, so a trace can say which message each event
//! received.

pub mod addresses;
mod admission;
mod background;
mod clients;
pub mod cluster;
mod connection;
pub mod directory;
#[doc(hidden)]
pub mod frame;
mod generated;
#[doc(hidden)]
pub mod handshake;
#[doc(hidden)]
pub mod host;
mod inbox;
pub mod inputs;
pub mod journal;
mod latch;
mod node;
mod note_writer;
pub mod program;
mod queue;
mod receipts;
mod report;
pub mod signing;
mod socket;
mod starts;
mod stop;
mod transport;
mod versions;

#[cfg(test)]
mod tests;

/// Re-exported for the code that [`program!`] expands to.
#[doc(hidden)]
pub use evc_runtime as runtime;

pub use clients::calls;
pub use clients::client;
pub use clients::companion;
pub use clients::drive;
pub use clients::embedded;
pub use clients::gateway;
pub use clients::switch;
pub use report::counters;
/// Exported for `evc verify --explore`.
#[doc(hidden)]
pub use report::http::serve_pages;
pub use report::inspect;
pub use report::instruments;
pub use report::metrics;
pub use report::observe;
pub use transport::bulk;
#[doc(hidden)]
pub use transport::link;
#[doc(hidden)]
pub use transport::listener;
#[cfg(feature = "tls")]
pub use transport::tls;

pub use addresses::Addresses;
pub use calls::{CallError, Calls, Limits};
pub use client::{Client, ClientError};
pub use cluster::{Cluster, ClusterBuilder, Options, RunError, Signal, Signals, block_on};
pub use companion::Companion;
pub use config::{Config, ConfigError};
pub use counters::Counters;
pub use directory::{Directory, DirectoryError};
pub use drive::{Drive, DriveError};
pub use embedded::EmbeddedClient;
pub use evc_config::node as config;
#[doc(hidden)]
pub use evc_runtime::remote;
pub use gateway::{GatewayError, Gateways};
pub use inbox::INBOX_MAX;
pub use inputs::InputError;
pub use inspect::{InspectError, Inspector};
pub use journal::{DataError, Predecessor};
pub use observe::{Console, DialError, Loss, Observer, Rejection, Silent};
pub use program::{LOG_LEVELS, Log, NodeMain, Program, node_main, node_main_with, start_log};
pub use report::printable::{printable, printable_lines};
pub use report::readiness::{Readiness, Unready};
pub use socket::{bind_tcp, check_tcp_address};
pub use stop::Stopper;
pub use tracing::level_filters::LevelFilter;
pub use transport::certificates::Certificates;
