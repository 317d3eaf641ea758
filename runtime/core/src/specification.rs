//! The interface of a node program: the processes and messages of its specification.

use crate::{Fault, Loc, Process, Schema, Value};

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

/// A specification that may be known only at run time, such as an interpreted one.
pub trait Specification {
    /// The specification with values for its parameters.
    type Instance: Instance;

    /// Its name, for `--help` and `--version`.
    fn name(&self) -> &str;

    /// The names of its value parameters, in the order in which [`Self::instance`] takes them.
    fn parameters(&self) -> Vec<&str>;

    /// The constructors of its data types.
    fn constructors(&self) -> Vec<String>;

    /// The specification with those values.
    ///
    /// # Errors
    /// If a value is not of its parameter's type.
    fn instance(&self, values: Vec<Value>) -> Result<Self::Instance, String>;
}

/// A specification with values for its parameters. Each [`Program`] is one.
pub trait Instance {
    /// The processes it installs.
    type Process: Process;
    /// Its messages.
    type Schema: Schema<Msg = <Self::Process as Process>::Msg>;

    /// The schema of its messages.
    fn messages(&self) -> Self::Schema;

    /// The process for a location, if any.
    ///
    /// # Errors
    /// A fault while its placement or initial state is computed.
    fn install(&self, loc: Loc) -> Result<Option<Self::Process>, Fault>;
}

impl<P: Program> Instance for P {
    type Process = P::Process;
    type Schema = P::Schema;

    fn messages(&self) -> P::Schema {
        self.schema()
    }

    fn install(&self, loc: Loc) -> Result<Option<P::Process>, Fault> {
        self.at(loc)
    }
}
