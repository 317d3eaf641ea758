//! Configurations: locations, parameters, initial messages, and what nodes need to connect.
//!
//! This is the only reader of the format. The compiler adds what needs a specification: the types
//! of values and the headers of messages. Nodes have no compiler and evaluate the values. The file
//! is TOML:
//!
//! ```toml
//! boot = true                  # default: every node starts with an event ``evc boot``
//! restart = false              # default: as [environment] says; no node rejoins without its state
//! only-inputs = true           # default: nodes refuse other messages from clients
//! drop = []                    # default: no part of an older version's state may be lost
//! retired = []                 # default: nodes refuse no location for good
//! keys = "keys/{name}.key"     # default: where the private keys of those that sign are
//! [locations]                  # name = "host:port"
//! p = "127.0.0.1:7001"
//! client = "127.0.0.1:7100"
//! [groups]
//! external = ["client"]        # locations that run no process of the specification
//! guests = ["front-*"]         # default: none; clients without an entry in [locations]
//! [parameters]                 # name = "expression"
//! first = "p"
//! [[messages]]                 # initial messages; a header is tokens separated by blanks
//! to = "p"
//! header = "start"
//! value = "client"
//! signed = true                # default: false; whether `'verify` recognises it
//! at = 300                     # default: 0; when it arrives in a simulation, in ms
//! [[clients]]                  # requests that may arrive at any time; nodes ignore them
//! to = ["p"]
//! header = "start"
//! values = ["client", "p"]
//! times = 2                    # default: "any"
//! [environment]                # failures that the checks try, and that nodes may let happen
//! crashes = ["p"]
//! [signers]                    # public keys of Ed25519 of the locations that sign messages
//! client = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
//! [tls]                        # connections over mutual TLS; all three may be left out
//! authority = "certs/authority.pem"
//! certificate = "certs/{name}.pem"
//! key = "certs/{name}.key"
//! [verify]                     # options of `evc verify`, which nodes ignore
//! drop = 1
//! [verify.only]                # for messages with this header, which bodies count
//! start = '\l. l = client'
//! [verify.expect]              # the verdict that a claim has to get
//! answered = "violated"
//! ```
//!
//! With `tls = false` in place of the table, nodes on several machines run without TLS.
//!
//! Paths are relative to the directory of the configuration, and `{name}` in a path stands for the
//! name of a location. The order of the file is kept: nodes start, and initial messages arrive, in
//! this order.
//!
//! Reading order: `tables` parses the text into a [`Document`], with [`fields`] for the types of
//! TOML and [`Text`] for the source locations of characters. [`Places`] resolves the names of
//! locations. The compiler parses another format into the same [`Document`]. A [`node::Config`] is
//! a document without errors, which can evaluate its values.

mod address;
mod document;
pub mod encoding;
mod failures;
pub mod fields;
pub mod guests;
mod literal;
pub mod node;
mod places;
mod suite;
mod syntax;
mod tables;
mod text;
mod verify;

pub use address::{SOCKET_PATH_BYTES_MAX, address_hint, is_of_this_machine, unix_socket_path};
pub use document::{
    Client, Connection, Content, Declared, Document, Format, Given, Group, Header, KEYS, Message,
    Parameter, Tls,
};
pub use failures::{Cuts, Failures, Order, Recoveries, Selection};
pub use places::{Location, NAME_BYTES_MAX, Places, Signer};
pub use suite::{Expectation, Expected, ExpectedGoal, Scenario, Suite};
pub use tables::{Reader, SECTIONS, read};
pub use text::{Text, Word};
pub use verify::{Byzantine, Limits, Verify};
