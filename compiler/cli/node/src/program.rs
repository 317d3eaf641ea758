//! Interpreted specifications for `evc-net`: as a node program, and as a predecessor.

use std::process::ExitCode;
use std::sync::Arc;

use evc_base::SourceMap;
use evc_interp::{Messages, Program};
use evc_ir::{Param, System, Ty};
use evc_net::program::{Instance, Specification};
use evc_net::{Config, NodeMain, Predecessor};
use evc_runtime::{Fault, Loc, Value};

use crate::liar::Actor;

/// A specification that is ready for the interpreter.
pub struct Interpreted {
    /// The name in `--help` and in reports.
    pub name: String,
    /// The compiled specification.
    pub system: System,
    /// The source files, for the locations of run-time errors.
    pub sources: SourceMap,
    /// The constructors of the specification's data types.
    pub constructors: Vec<String>,
}

impl Interpreted {
    /// Runs the command line like a generated program, and returns the exit status. The nodes take
    /// over from `old`.
    pub fn main(self, old: Option<Self>) -> ExitCode {
        NodeMain::of_specification(Arc::new(self))
            .predecessor_specification(old.map(Arc::new))
            .run()
    }
}

impl Specification for Interpreted {
    type Instance = Closures;

    fn name(&self) -> &str {
        &self.name
    }

    fn parameters(&self) -> Vec<&str> {
        parameter_names(&self.system)
    }

    fn constructors(&self) -> Vec<String> {
        self.constructors.clone()
    }

    fn instance(&self, values: Vec<Value>) -> Result<Closures, String> {
        Closures::new(&self.system, &self.sources, values)
    }
}

/// The interpreter's code for a specification with its parameters.
pub struct Closures(Program);

impl Closures {
    fn new(system: &System, sources: &SourceMap, values: Vec<Value>) -> Result<Self, String> {
        let typed = |(value, param): (Value, &Param)| match param.ty {
            Ty::Bag(_) => value.as_bag_parameter(),
            _ => value,
        };
        let values = values.into_iter().zip(&system.params).map(typed).collect();
        let program = Program::new(system, values, sources).map_err(|error| error.to_string())?;
        program.check_constraints(system, sources)?;
        Ok(Self(program.with_storage(system, sources)))
    }
}

impl Instance for Closures {
    type Process = Actor;
    type Schema = Messages;

    fn messages(&self) -> Messages {
        self.0.schema()
    }

    fn install(&self, loc: Loc) -> Result<Option<Actor>, Fault> {
        Ok(self.0.at(loc)?.map(Actor::Honest))
    }
}

/// Returns an interpreted version of a specification, from which nodes can take over their stored
/// state.
pub fn interpreted_predecessor(system: System, sources: SourceMap, config: Config) -> Predecessor {
    let name = system.file.to_string();
    Predecessor::new(&name, config, move |config, at| {
        let values = config.values(&parameter_names(&system)).map_err(|error| error.to_string())?;
        let closures = Closures::new(&system, &sources, values)?;
        Ok((closures.messages(), closures.install(at).map_err(|fault| fault.to_string())?))
    })
}

fn parameter_names(system: &System) -> Vec<&str> {
    system.params.iter().map(|param| param.name.as_str()).collect()
}
