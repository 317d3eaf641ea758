//! The interface of a node program: the processes and messages of its specification.

use crate::{Fault, Loc, Process, Schema, Value};

/// A specification compiled to Rust, with values for its parameters.
pub trait Program: Sized {
    /// The type of the processes that the program installs.
    type Process: Process;
    /// The type of the schema that describes the program's messages.
    type Schema: Schema<Msg = <Self::Process as Process>::Msg>;

    /// The name of the specification, for `--help` and `--version`.
    const NAME: &'static str;
    /// The names of its value parameters, in the order in which [`Program::new`] takes them.
    const PARAMETERS: &'static [&'static str];

    /// The constructors of its data types.
    const CONSTRUCTORS: &'static [&'static str] = &[];

    /// Instantiates the specification with the parameter `values`.
    ///
    /// # Errors
    /// If a value is not of its parameter's type.
    fn new(values: Vec<Value>) -> Result<Self, String>;

    /// The schema of its messages.
    fn schema(&self) -> Self::Schema;

    /// Creates the process that runs at `loc`, or returns `None` if the specification places no
    /// process there.
    ///
    /// # Errors
    /// If a run-time error occurs while the placement or the initial state is computed.
    fn at(&self, loc: Loc) -> Result<Option<Self::Process>, Fault>;
}

/// A specification that may be known only at run time, such as an interpreted one.
pub trait Specification {
    /// The specification with values for its parameters.
    type Instance: Instance;

    /// Returns the name of the specification, for `--help` and `--version`.
    fn name(&self) -> &str;

    /// The names of its value parameters, in the order in which [`Self::instance`] takes them.
    fn parameters(&self) -> Vec<&str>;

    /// The constructors of its data types.
    fn constructors(&self) -> Vec<String>;

    /// Instantiates the specification with the parameter `values`.
    ///
    /// # Errors
    /// If a value is not of its parameter's type.
    fn instance(&self, values: Vec<Value>) -> Result<Self::Instance, String>;
}

/// A specification with values for its parameters. Every [`Program`] implements this trait.
pub trait Instance {
    /// The type of the processes that the specification installs.
    type Process: Process;
    /// The type of the schema that describes the specification's messages.
    type Schema: Schema<Msg = <Self::Process as Process>::Msg>;

    /// The schema of its messages.
    fn messages(&self) -> Self::Schema;

    /// Creates the process that runs at `loc`, or returns `None` if the specification places no
    /// process there.
    ///
    /// # Errors
    /// If a run-time error occurs while the placement or the initial state is computed.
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
