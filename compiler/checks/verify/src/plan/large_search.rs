//! The extra work for a search that has become large: long runs for the report on growth, and the
//! turns of mixed runs.

use std::ops::ControlFlow;

use evc_search::{Coverage, Limit, Progress};

use crate::error::Outcome;
use crate::mixed::Portfolio;
use crate::mixed::growth;
use crate::scope::budget::LARGE;
use crate::scope::round::Round;
use crate::scope::supervisor::Meter;
use crate::system::task::Task;

/// The memory at which a search counts as large, whatever its work.
const LARGE_BYTES: u64 = 128 << 20;

/// A meter that looks for growth and runs the turns of mixed runs when a large search reports its
/// progress.
pub(crate) struct LargeSearchMeter<'a> {
    pub(crate) meter: &'a mut dyn Meter,
    pub(crate) task: &'a Task<'a>,
    /// The parts that grow, once they are known.
    pub(crate) growth: &'a mut Option<Outcome<Vec<String>>>,
    /// The mixed runs that accompany the search, with the task as the user has written it.
    pub(crate) portfolio: Option<(&'a mut Portfolio, &'a Task<'a>)>,
}

impl Meter for LargeSearchMeter<'_> {
    fn watch(&mut self, progress: &Progress) -> ControlFlow<()> {
        let is_large = progress.work() >= LARGE || progress.memory_bytes >= LARGE_BYTES;
        if self.growth.is_none() && (is_large || self.meter.is_slow()) {
            let growth = self.growth.insert(growth::describe_growing_parts(self.task, self.meter));
            for sentence in growth.iter().flatten() {
                self.meter.grows(sentence);
            }
        }
        if let Some((portfolio, whole)) = &mut self.portfolio {
            let grows = matches!(self.growth, Some(Ok(parts)) if !parts.is_empty());
            portfolio.take_due_turns(whole, progress, grows, self.meter)?;
        }
        self.meter.watch(progress)
    }

    fn round(&mut self, round: &Round) {
        self.meter.round(round);
    }

    fn analysis(&mut self, steps: u64) {
        self.meter.analysis(steps);
    }

    fn poll(&mut self) -> ControlFlow<()> {
        self.meter.poll()
    }

    fn reason(&self, limit: Limit) -> Limit {
        self.meter.reason(limit)
    }

    fn end(&mut self, coverage: &Coverage) {
        self.meter.end(coverage);
    }

    fn is_slow(&self) -> bool {
        self.meter.is_slow()
    }

    fn may_linger(&mut self) -> bool {
        self.meter.may_linger()
    }

    fn grows(&mut self, sentence: &str) {
        self.meter.grows(sentence);
    }
}
