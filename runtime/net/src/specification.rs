//! The interface of a generated package: the processes and messages of its specification.

use evc_runtime::{Fault, Loc, Process, Schema, Value};

/// A specification compiled to Rust, with values for its parameters.
pub trait Program: Sized {
    /// The processes it installs.
    type Process: Process;
    /// Its messages.
    type Schema: Schema<Msg = <Self::Process as Process>::Msg>;

    /// Its name, for `--help` and `--version`.
    const NAME: &'static str;
    /// The names of its value parameters, in the order in which [`Program::new`] takes them.
    const PARAMETERS: &'static [&'static str];

    /// The constructors of its data types.
    const CONSTRUCTORS: &'static [&'static str] = &[];

    /// The specification with those values.
    ///
    /// # Errors
    /// If a value is not of its parameter's type.
    fn new(values: Vec<Value>) -> Result<Self, String>;

    /// The schema of its messages.
    fn schema(&self) -> Self::Schema;

    /// The process for a location, if any.
    ///
    /// # Errors
    /// A fault while its placement or initial state is computed.
    fn at(&self, loc: Loc) -> Result<Option<Self::Process>, Fault>;
}
