//! The solver of the tests, and the way from two texts to their verdicts.

use std::io::ErrorKind;
use std::time::{Duration, Instant};

use evc_driver::{Analysis, Memory};
use evc_solver::{Control, Program, ProveError, Solver, Task};

use crate::Deduction;

/// A solver; `None` if there is none and the test may be skipped.
#[expect(clippy::disallowed_methods, reason = "a deadline is a time of the clock")]
pub fn solver() -> Option<Solver> {
    // The limits of work decide the tests, however busy the machine is.
    let deadline = Instant::now() + Duration::from_hours(24);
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

/// The typed tree of `main.evml` with its proof. `files` has the name and the text of each file.
pub fn analysed(files: &[(&str, &str)], proof: &str) -> Analysis {
    let mut memory = Memory::default();
    for (name, text) in files {
        memory.insert(*name, *text);
    }
    let analysis =
        evc_driver::analyse_with_proof(&memory, "main.evml", "main.proof", proof).unwrap();
    if let Some(error) = analysis.diagnostics.iter().find(|it| it.is_error()) {
        let span = error.primary.span;
        let line = analysis.sources.position(span).line;
        let text = &analysis.sources.source(span.file).text;
        panic!("{text}\nline {line}: {} {:?}", error.message, error.primary.text);
    }
    analysis
}

/// The verdicts on the selected lemmas, each tried alone, or on all claims.
pub fn deduced(
    analysis: &Analysis,
    selected: &[String],
    solver: &mut Solver,
) -> Result<Deduction, ProveError> {
    crate::prove(
        &task(analysis, selected),
        solver,
        0,
        &Control { is_alone: !selected.is_empty(), ..Control::QUIET },
    )
}

pub fn task<'t>(analysis: &'t Analysis, selected: &'t [String]) -> Task<'t> {
    let Analysis { hir, sources, file, included, .. } = analysis;
    Task { hir, sources, file: *file, proof: included.last().copied(), selected }
}
