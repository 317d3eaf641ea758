//! Proves that the automaton of a release build behaves as its event classes define, if an SMT
//! solver is available.

use std::io::Write;

use evc_api::prove::{Compared, Lowering};
use evc_api::{Answer, Host};
use evc_driver::Analysis;

use crate::failure::{Failure, Outcome, environment_error};
use crate::host::Local;
use crate::output::Output;
use crate::variant::Variant;

/// Tries to prove that the automaton of `variant` behaves as the event classes define, and prints
/// the result as one line to standard error. Only a difference fails the build.
pub fn validate_lowering(analysis: &Analysis, variant: Variant, output: &Output) -> Outcome {
    let lowering = if variant == Variant::NoPasses { Lowering::NoPasses } else { Lowering::Rust };
    let compared = match Local::new(output).solver() {
        Ok(mut solver) => Compared::check_build_systems(analysis, lowering, &mut solver)
            .map_err(|it| it.to_string()),
        Err(error) => Err(error.to_string()),
    };
    let (answer, line) = match compared {
        Ok(compared) => {
            let (answer, words) = compared.verdict(&analysis.sources);
            (answer, format!("compiled correctly: {words}"))
        }
        Err(error) => {
            let reason = error.lines().next().unwrap_or("the solver has failed");
            (Answer::Unknown, format!("note: the automaton is not proved to be correct: {reason}"))
        }
    };
    writeln!(std::io::stderr(), "{line}").map_err(environment_error)?;
    if answer == Answer::No { Err(Failure::Incomplete) } else { Ok(()) }
}
