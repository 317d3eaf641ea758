//! Checks liveness properties.
//!
//! A run that can continue does not violate a claim that a later event can fulfil. Such a claim is
//! judged on complete runs, so the whole state graph is explored. The claim's observations there
//! show which sights require which others, and then the search looks for runs that contain the
//! former without the latter.

use evc_check::{
    Breach, Coverage, Delays, Limit, LivenessCheck, Progress, Reduction, Report, ResponseProperty,
    Verdict,
};
use evc_interp::Message;
use evc_net::remote::Remote;
use evc_reference::Claim;
use evc_reference::judge::{Shown, Violation as Falsity};
use evc_runtime::trace::Trace;

use crate::bounds::Bounds;
use crate::findings::{End, Found, Length};
use crate::monitor::{ClaimMonitor, MonitoredClaim};
use crate::process::DifferentialProcess;
use crate::replay::Replayed;
use crate::supervisor::Meter;
use crate::task::Task;
use crate::trouble::Outcome;

/// Why some claims cannot be violated by runs that end.
const AFTER_SOME_EVENT: &str = "it says what holds after some event, which is true of every run \
                                with a last event; use `convergence` for what holds from some \
                                time on";

/// Why some claims cannot be judged on infinite runs.
const AGAIN_AND_AGAIN: &str = "it says what happens again and again: use `convergence`";

/// The results for liveness properties.
pub struct LivenessResult {
    /// The claims, with what was observed for them.
    pub claims: Vec<MonitoredClaim>,
    /// The shortest run that violates one of them.
    pub found: Option<Found>,
    /// Why the exploration is incomplete, if it is.
    pub limit: Option<Limit>,
    /// Whether the complete behaviour was checked for each of them.
    pub is_complete: bool,
    /// Whether partial-order reduction left out states.
    is_reduced: bool,
    /// How much was explored.
    pub coverage: Coverage,
}

impl LivenessResult {
    /// The same result, if a shorter run may violate the claim, too.
    fn of_any_length(mut self) -> Self {
        self.found.iter_mut().for_each(|found| found.length = Length::Any);
        self
    }
}

impl<'a> Task<'a> {
    /// Checks some liveness properties.
    pub(crate) fn survey(
        &self,
        claims: &[Claim],
        remote: Option<&Remote>,
    ) -> Outcome<LivenessResult> {
        let kept = self.survey_by(claims, remote, self.bounds.stops == 0)?;
        if kept.found.is_none() || !kept.is_reduced {
            return Ok(kept);
        }
        // With partial-order reduction, the run found first need not be the shortest.
        let all = self.survey_by(claims, remote, false)?;
        Ok(if all.found.is_some() { all } else { kept.of_any_length() })
    }

    /// Checks them, with partial-order reduction if `may_reduce`.
    fn survey_by(
        &self,
        claims: &[Claim],
        remote: Option<&Remote>,
        may_reduce: bool,
    ) -> Outcome<LivenessResult> {
        let mut meter = self.supervisor.begin();
        let meter = &mut *meter;
        let (mut monitor, program) = self.monitor(claims)?;
        let (system, beside) = self.system(&program, self.bounds.lossy(), remote)?;
        let alone =
            may_reduce.then(|| self.analyse_locally(&system, &mut monitor, meter)).flatten();
        let mut ample = alone.as_ref().and_then(|alone| self.ample(alone, None, &monitor));
        let (ample, options) = (ample.as_mut(), self.bounds.options());
        let mut progress = |progress: &Progress| meter.watch(progress);
        let mut survey = LivenessCheck::new(&system, &mut monitor, ample, &options, &mut progress);
        beside.check()?;
        let (coverage, limit) = (survey.coverage(), survey.limit());
        let found = self.breaches(&mut survey, &mut monitor, meter)?;
        let limit = limit.or_else(|| meter.heed().is_break().then_some(Limit::Stopped));
        let limit = limit.map(|limit| meter.reason(limit));
        meter.end(&coverage);
        let (is_complete, is_reduced) = (limit.is_none(), survey.is_reduced());
        Ok(LivenessResult {
            claims: monitor.claims,
            found,
            limit,
            is_complete,
            is_reduced,
            coverage,
        })
    }

    /// The shortest run that violates one of the claims. All claims are checked as long as there is
    /// time.
    fn breaches(
        &self,
        survey: &mut LivenessCheck<'_, DifferentialProcess>,
        monitor: &mut ClaimMonitor,
        meter: &mut dyn Meter,
    ) -> Outcome<Option<Found>> {
        let mut found: Option<(usize, Found)> = None;
        for at in 0..monitor.claims.len() {
            let (promises, recurs) = monitor.promises(at);
            let Some(breach) = self.first(survey, &promises, meter) else {
                let claim = &mut monitor.claims[at];
                let reason = match claim.needs_later_events() {
                    true => Some(AFTER_SOME_EVENT),
                    false => (recurs && survey.is_endless()).then_some(AGAIN_AND_AGAIN),
                };
                claim.obstacle = claim.obstacle.take().or(reason.map(str::to_owned));
                continue;
            };
            let length = breach.choices.len();
            let claim = &mut monitor.claims[at];
            if claim.obstacle.is_some() {
                continue;
            }
            match self.breach(claim.claim, &breach)? {
                Ok(own) => {
                    claim.is_broken = true;
                    if found.as_ref().is_none_or(|(least, _)| length < *least) {
                        found = Some((length, own));
                    }
                }
                Err(verdict) => claim.obstacle = Some(verdict),
            }
        }
        let mut found = found.map(|(_, found)| found);
        if survey.is_tired() {
            found.iter_mut().for_each(|found| found.length = Length::Any);
        }
        Ok(found)
    }

    /// The shortest run that violates one of the properties, or a short one if the comparison takes
    /// too much effort.
    fn first(
        &self,
        survey: &mut LivenessCheck<'_, DifferentialProcess>,
        promises: &[ResponseProperty],
        meter: &mut dyn Meter,
    ) -> Option<Breach<Message>> {
        let Bounds { keeping, stops, .. } = *self.bounds;
        let mut first: Option<Breach<Message>> = None;
        for promise in promises {
            if meter.heed().is_break() || first.is_some() && survey.is_tired() {
                break;
            }
            let length = |breach: &Breach<Message>| breach.choices.len();
            let least = first.as_ref().map_or(usize::MAX, length);
            let breach = survey.breach(promise, keeping, stops);
            first = breach.filter(|breach| length(breach) < least).or(first);
        }
        first
    }

    /// Searches for runs that end and violate a liveness property, if there are too many states for
    /// a complete check. This can find violations but cannot prove the property, because some runs
    /// never end.
    pub(crate) fn try_runs(
        &self,
        claims: &[Claim],
        remote: Option<&Remote>,
    ) -> Outcome<LivenessResult> {
        let mut meter = self.supervisor.begin();
        let meter = &mut *meter;
        let (monitor, program) = self.monitor(claims)?;
        let mut monitor = monitor.of_complete_runs(self.bounds.stops as usize);
        let (system, beside) = self.system(&program, self.bounds.lossy(), remote)?;
        let (Report { verdict, coverage }, found) =
            self.explore(&system, &mut monitor, Reduction::NONE, meter)?;
        beside.check()?;
        meter.end(&coverage);
        let limit = match verdict {
            Verdict::Incomplete(limit) | Verdict::Unshown(_, limit) => Some(meter.reason(limit)),
            Verdict::Verified | Verdict::Violated(_) => None,
        };
        let (is_complete, is_reduced) = (false, false);
        Ok(LivenessResult {
            claims: monitor.claims,
            found,
            limit,
            is_complete,
            is_reduced,
            coverage,
        })
    }

    /// The violating run, confirmed by the definition of the language; otherwise why it is not a
    /// violation.
    fn breach(&self, claim: Claim, breach: &Breach<Message>) -> Outcome<Result<Found, String>> {
        let Breach { choices, repeated, could_keep, .. } = breach;
        let network = self.bounds.lossy();
        let Replayed { trace, journal, .. } = self.setup(network).replay(choices)?;
        let choices = choices.clone();
        if *repeated == 0 {
            let (judged, end) = (self.judge(claim, &trace)?, End::Over);
            return Ok(judged.map(|falsity| {
                let claim = Some((claim, falsity));
                Found { choices, trace, journal, length: Length::Shortest, end, claim }
            }));
        }
        // A property that is open at the end, and was open before the repeated steps were taken a
        // second time, stays open for ever.
        let more = choices.iter().skip(choices.len() - repeated);
        let twice: Vec<_> = choices.iter().chain(more).cloned().collect();
        let longer = self.setup(network).replay(&twice)?;
        let time = |trace: &Trace| trace.records().last().map(|record| record.time_ms);
        if network.delays == Delays::Timed && time(&longer.trace) == time(&trace) {
            return Ok(Err("no time passes in the run that could violate it".to_owned()));
        }
        let judged = self.judge(claim, &longer.trace)?;
        let steps = (trace.records().len() + trace.incidents().len()) as u64;
        Ok(judged.and_then(|falsity| {
            if !is_before(&falsity, steps) {
                return Err("a run that repeats forever fulfils it late each time".to_owned());
            }
            let end = End::Repeated { steps: *repeated, could_keep: *could_keep };
            let claim = Some((claim, falsity));
            Ok(Found { choices, trace, journal, length: Length::Shortest, end, claim })
        }))
    }
}

/// Whether a claim is violated by events before that step.
fn is_before(falsity: &Falsity, step: u64) -> bool {
    falsity.variables.iter().all(|(_, value)| match value {
        Shown::Event(place) => place.step < step,
        Shown::Value(_) | Shown::Opaque => true,
    })
}
