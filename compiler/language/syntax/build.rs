//! Generates the parser from `src/grammar.lalrpop`.
//!
//! The generator's errors are printed as they are: in a panic, they would be hidden by a backtrace.

use std::process::ExitCode;

fn main() -> ExitCode {
    match lalrpop::process_src() {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            eprintln!("the grammar is not accepted: {problem}");
            ExitCode::FAILURE
        }
    }
}
