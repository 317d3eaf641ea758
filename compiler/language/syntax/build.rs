//! Generates the parser from `src/grammar.lalrpop`.
//!
//! The generator's errors are printed as they are: in a panic, they would be hidden by a backtrace.

use std::process::ExitCode;

fn main() -> ExitCode {
    // Otherwise each new test case would make cargo compile this crate, and all that use it.
    println!("cargo::rerun-if-changed=src/grammar.lalrpop");
    match lalrpop::process_src() {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            eprintln!("the grammar is not accepted: {problem}");
            ExitCode::FAILURE
        }
    }
}
