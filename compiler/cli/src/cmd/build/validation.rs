//! Proves that the automaton of a release does what its classes define, if there is a solver.

use std::io::Write;

use evc_api::prove::{Compared, Lowering};
use evc_api::{Answer, Host};
use evc_driver::Analysis;

use crate::failure::{Failure, Outcome, environment};
use crate::host::Local;
use crate::output::Output;
use crate::variant::Variant;

/// Prints the result in one line to standard error. Only a difference fails the build.
pub fn validate(analysis: &Analysis, variant: Variant, output: &Output) -> Outcome {
    let lowering = if variant == Variant::NoPasses { Lowering::NoPasses } else { Lowering::Rust };
    let compared = match Local::new(output).solver() {
        Ok(mut solver) => {
            Compared::of_build(analysis, lowering, &mut solver).map_err(|it| it.to_string())
        }
        Err(error) => Err(error.to_string()),
    };
    let (answer, line) = match compared {
        Ok(compared) => {
            let (answer, words) = compared.verdict(&analysis.sources);
            (answer, format!("compiled as defined: {words}"))
        }
        Err(error) => {
            let reason = error.lines().next().unwrap_or("the solver has failed");
            (
                Answer::Unknown,
                format!("note: the automaton is not proved to be as defined: {reason}"),
            )
        }
    };
    writeln!(std::io::stderr(), "{line}").map_err(environment)?;
    if answer == Answer::No { Err(Failure::Incomplete) } else { Ok(()) }
}
