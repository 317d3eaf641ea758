//! The interpreted variant of a node program: a copy of evc with a specification appended.
//!
//! Such a copy is no longer the command. It has the `main` of generated programs, and so their
//! options, messages and exit statuses.

mod bundle;

use std::io::Write;
use std::process::ExitCode;
use std::sync::Arc;

use evc_driver::Analysis;
use evc_interp::{Machine, Messages, Program};
use evc_ir::System;
use evc_net::program::{Instance, Specification, node_main_shared};
use evc_runtime::{Fault, Loc, Value};

pub use bundle::{Bundle, Texts};

/// A specification that is ready for the interpreter.
struct Interpreted {
    /// The name in `--help` and in reports.
    name: String,
    analysis: Analysis,
    system: System,
}

impl Interpreted {
    /// Compiles texts, and gives them the name that `name` computes from the compiled system.
    fn of(texts: &Texts, name: fn(&System) -> &str) -> Result<Self, String> {
        let analysis = texts.analyse().map_err(|error| error.to_string())?;
        let system = evc_driver::lower(&analysis).map_err(|_| "its specification has errors")?;
        Ok(Self { name: name(&system).to_owned(), analysis, system })
    }
}

impl Specification for Interpreted {
    type Instance = Closures;

    fn name(&self) -> &str {
        &self.name
    }

    fn parameters(&self) -> Vec<&str> {
        self.system.params.iter().map(|param| param.name.as_str()).collect()
    }

    fn constructors(&self) -> Vec<String> {
        evc_driver::constructors(&self.analysis.hir)
    }

    fn instance(&self, values: Vec<Value>) -> Result<Closures, String> {
        let sources = &self.analysis.sources;
        let program = Program::new(&self.system, values, sources);
        Ok(Closures(program.map_err(|error| error.to_string())?.stored(&self.system, sources)))
    }
}

/// The interpreter's code for a specification with its parameters.
struct Closures(Program);

impl Instance for Closures {
    type Process = Machine;
    type Schema = Messages;

    fn messages(&self) -> Messages {
        self.0.schema()
    }

    fn install(&self, loc: Loc) -> Result<Option<Machine>, Fault> {
        self.0.at(loc)
    }
}

/// Runs this program as a node program and returns its exit status; `None` if it is the command.
pub fn main() -> Option<ExitCode> {
    let bundle = Bundle::of_this_program()?;
    let ended = bundle.map_err(|error| error.to_string()).and_then(|bundle| run(&bundle));
    Some(ended.unwrap_or_else(|problem| {
        let help = "build it again with `evc build --variant interpreted`";
        // If standard error is closed, the exit status still reports the failure.
        let _ = writeln!(std::io::stderr(), "error: this program is damaged: {problem}; {help}");
        ExitCode::from(2)
    }))
}

fn run(bundle: &Bundle) -> Result<ExitCode, String> {
    let compile = || {
        let new = Interpreted::of(&bundle.own, |system| &system.name)?;
        let old = bundle.old.as_ref().map(|old| Interpreted::of(old, |system| &system.file));
        Ok::<_, String>((new, old.transpose()?))
    };
    let (new, old) = evc_runtime::stack::ample(compile)?;
    Ok(node_main_shared(&Arc::new(new), old.map(Arc::new)))
}
