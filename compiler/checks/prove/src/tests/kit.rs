//! The solver of the tests, and the place of their specifications.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use crate::{Program, Solver};

/// A solver; `None` if there is none and the test may be skipped.
pub fn solver() -> Option<Solver> {
    match Solver::start(Program::Z3) {
        Ok(solver) => Some(solver),
        Err(error)
            if error.kind() == ErrorKind::NotFound
                && std::env::var_os("EVC_NEEDS_SOLVER").is_none() =>
        {
            println!("SKIPPED: z3 is not on the PATH");
            None
        }
        Err(error) => panic!("z3 does not start: {error}"),
    }
}

/// The root of the repository.
pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..")
}
