//! The solver of the tests, and the place of their specifications.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use evc_solver::{Program, Solver};

/// A solver; `None` if there is none and the test may be skipped.
#[expect(clippy::disallowed_methods, reason = "a deadline is a time of the clock")]
pub fn solver() -> Option<Solver> {
    // The limits of work decide the tests, however busy the machine is.
    let deadline = Instant::now() + Duration::from_hours(2);
    match Solver::start_until(Program::Z3, Some(deadline)) {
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
