//! The host of the library on this machine: its threads, memory, files, clock and terminal.

mod answers;
mod deadline;
pub mod disk;
mod limits;
mod memory;
mod progress;
mod status;

use std::io::{self, Write};
use std::num::NonZeroUsize;
use std::sync::Arc;

use evc_api::verify::Abandoned;
use evc_api::{Answer, Diagnostics, Host, Result, Solver};
use evc_deployment::Deployment;
use evc_ir::System;
use evc_options::frontend::Rest;
use evc_runtime::remote::Remote;
use evc_search::Disk;
use evc_verify::{Bounds, Supervisor};

use answers::Answers;
pub use deadline::Deadline;
use limits::Forced;
pub use limits::end_for_lack_of_memory;
use progress::Watch;
use status::StatusLine;

use crate::failure::Failure;
use crate::output::{Output, print};
use crate::{generated, terminal};

/// The threads, memory, disk and terminal of this machine, limited by the options of a command.
pub struct Local {
    /// Prints warnings.
    pub output: Output,
    /// The number of threads; `None` for one on each core.
    pub threads: Option<NonZeroUsize>,
    /// The storage for visited states and long traces.
    pub disk: Option<Arc<dyn Disk>>,
    /// Whether to print the progress of searches and proofs even if standard error is not a
    /// terminal.
    pub tells_progress: bool,
    /// The context for the report that is printed if a search has to be ended by force. If this is
    /// `None`, the program waits for the search.
    pub rest: Option<Rest>,
    /// The time limit of a proof.
    pub deadline: Option<Deadline>,
    /// Shows the progress of many runs, or of a proof.
    pub status: StatusLine,
}

impl Local {
    /// Creates a host that uses all cores, and has no disk and no deadline.
    pub fn new(output: &Output) -> Self {
        Self {
            output: *output,
            threads: None,
            disk: None,
            tells_progress: false,
            rest: None,
            deadline: None,
            status: StatusLine::default(),
        }
    }
}

impl Host for Local {
    fn threads(&self) -> usize {
        let cores = || std::thread::available_parallelism().unwrap_or(NonZeroUsize::MIN);
        memory::System::local().affordable_threads(self.threads.unwrap_or_else(cores).get())
    }

    fn memory(&self, asked: Option<u64>) -> u64 {
        memory::System::local().search_memory_limit(asked, self.threads())
    }

    fn disk(&self) -> Option<Arc<dyn Disk>> {
        self.disk.clone()
    }

    fn supervisor(&self, bounds: &Bounds) -> Box<dyn Supervisor + '_> {
        let watch = Watch::new(bounds, self.tells_progress);
        if let Some(Rest { unsearched, worst, is_json }) = self.rest.clone() {
            let network = bounds.network;
            let status = worst.max(Answer::Unknown).exit_status();
            watch.limits.start_watchdog(
                status,
                move |Forced { limit, states: (states, unexplored), suspect }| {
                    let report =
                        Abandoned { limit, network, states, unexplored, suspect, unsearched };
                    // The program ends even if printing fails.
                    let _ = print(&if is_json { report.json() } else { report.to_string() });
                },
            );
        }
        Box::new(watch)
    }

    fn solver(&self) -> io::Result<Solver> {
        let mut solver = Solver::on_path(self.deadline.as_ref().and_then(|deadline| deadline.end))?;
        if let Some(Ok(answers)) = evc_lsp::cache_folder().map(|it| Answers::open(&it.join("evc")))
        {
            solver.remember(Arc::new(answers));
        }
        Ok(solver)
    }

    fn solver_seconds(&self) -> Option<u64> {
        self.deadline.as_ref().map(|deadline| deadline.seconds)
    }

    fn with_generated(
        &self,
        deployment: &Deployment,
        system: &System,
        step: &mut dyn FnMut(&Remote) -> Result,
    ) -> Result {
        generated::with_built_program(deployment, system, |remote| Ok(step(remote)?))
            .map_err(Failure::into_error)
    }

    fn warn(&self, warnings: &Diagnostics) {
        self.output.show(&warnings.sources, &warnings.all);
    }

    fn note(&self, note: &str) {
        self.status.clear();
        // If standard error is closed, the note is lost, but the result is still valid.
        let _ = writeln!(io::stderr(), "note: {note}");
    }

    fn runs_started(&self, started: u64, runs: u64) {
        let percent = u128::from(started) * 100 / u128::from(runs);
        self.status.show(format_args!("{started} of {runs} runs ({percent}%)"));
    }

    fn proving(&self, work: Option<&str>) {
        match work {
            Some(work) => self.status.show(format_args!("{work}")),
            None => self.status.clear(),
        }
    }

    fn proving_result(&self, line: &str) {
        if self.tells_progress || terminal::can_rewrite_lines() {
            self.status.clear();
            // If standard error is closed, progress is not shown, but the work continues.
            let _ = writeln!(io::stderr(), "so far: {line}");
        }
    }
}
