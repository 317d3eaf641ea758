//! The specification, with Rust types for its rows.

use evc_runtime::Encoded;

/// The module that evc generates from `table.evml`.
pub mod spec {
    include!(concat!(env!("OUT_DIR"), "/table.rs"));
}

pub use spec::{Outcome, Put};

/// A key with its value.
pub type Row = (String, String);

/// All rows of the table, in the order of their keys.
pub type Rows = Vec<Row>;

/// A message. Nodes pass rows on as JSON, and only the databases read them.
pub type Msg = spec::Msg<Encoded<Row>, Encoded<Rows>>;

/// The schema of these messages.
pub type Messages = spec::Messages<Encoded<Row>, Encoded<Rows>>;

/// A result with any error.
pub type Fallible<T = ()> = Result<T, Box<dyn std::error::Error + Send + Sync>>;

evc_net::program!(pub Table, "table", spec<Encoded<Row>, Encoded<Rows>>);
