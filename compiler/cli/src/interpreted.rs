//! The interpreted variant of a node program: a copy of evc with a specification appended.
//!
//! Such a copy no longer acts as the `evc` command. It runs the `main` of generated programs, and
//! so has their options, messages and exit statuses.

mod bundle;

use std::io::Write;
use std::process::ExitCode;

use evc_ir::System;
use evc_node::Interpreted;

pub use bundle::{Bundle, Texts};

/// If a specification is appended to this executable, runs it as a node program and returns the
/// exit status. Returns `None` for the plain `evc` command.
pub fn main() -> Option<ExitCode> {
    let bundle = Bundle::from_current_exe()?;
    let ended = bundle.map_err(|error| error.to_string()).and_then(|bundle| run_bundle(&bundle));
    Some(ended.unwrap_or_else(|problem| {
        let help = "build it again with `evc build --variant interpreted`";
        // If standard error is closed, the exit status still reports the failure.
        let _ = writeln!(std::io::stderr(), "error: this program is damaged: {problem}; {help}");
        ExitCode::from(2)
    }))
}

/// Compiles the specifications in `bundle`, and runs them as a node program.
fn run_bundle(bundle: &Bundle) -> Result<ExitCode, String> {
    let compile_both = || {
        let new = compile(&bundle.own, |system| &system.name)?;
        let old = bundle.old.as_ref().map(|old| compile(old, |system| &system.file));
        Ok::<_, String>((new, old.transpose()?))
    };
    let (new, old) = evc_runtime::stack::ample(compile_both)?;
    Ok(new.main(old))
}

/// Compiles the source files `texts` for the interpreter. `name` computes the program's name from
/// the compiled system.
fn compile(texts: &Texts, name: fn(&System) -> &str) -> Result<Interpreted, String> {
    let analysis = texts.analyse().map_err(|error| error.to_string())?;
    let system = evc_driver::lower(&analysis).map_err(|_| "its specification has errors")?;
    Ok(Interpreted {
        name: name(&system).to_owned(),
        system,
        constructors: evc_driver::constructor_names(&analysis.hir),
        sources: analysis.sources,
    })
}
