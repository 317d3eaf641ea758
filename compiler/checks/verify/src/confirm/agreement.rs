//! The search for a step in which generated Rust differs from the interpreter.

use evc_interp::Message;
use evc_runtime::remote::Remote;
use evc_search::{Faults, Options, Progress, Report, Verdict};

use crate::error::{Outcome, other_error};
use crate::scope::bounds::Bounds;
use crate::scope::supervisor::Supervisor;
use crate::system::process::EnginePair;
use crate::system::setup::Setup;

/// Steps the generated program and the interpreter in every reachable state, without reductions.
/// `messages` is the number of message kinds in the specification. Returns a report in which a
/// difference appears as a run-time error, and the number of local transitions on which the engines
/// agree.
///
/// # Errors
/// If the configuration does not describe a system.
pub fn compare_engines(
    setup: &Setup<'_>,
    generated: &Remote,
    messages: usize,
    bounds: &Bounds,
    supervisor: &dyn Supervisor,
) -> Outcome<(Report<Message>, u64)> {
    let pair = EnginePair::new(generated, setup.program, messages, true);
    let (system, filter) = setup.build_system(Some(&(generated, pair.clone())))?;
    let options = Options { faults: Faults::Violations, ..bounds.options() };
    let mut meter = supervisor.begin();
    let mut progress = |progress: &Progress| meter.watch(progress);
    let mut report =
        evc_search::explore(&system, &[], &options, &mut progress).map_err(other_error)?;
    if let Verdict::Incomplete(limit) = &mut report.verdict {
        *limit = meter.reason(*limit);
    }
    filter.map_or(Ok(()), |filter| filter.check_no_failure())?;
    meter.end(&report.coverage);
    Ok((report, pair.comparison_result().0))
}
