//! Counterexamples: the simulator replays the run that a search has found, and the reference
//! interpreter confirms that it violates the claim.

use std::collections::BTreeSet;

use evc_claims::{Form, Refused};
use evc_deployment::history::Journal;
use evc_hir::{Fairness, MessageId};
use evc_interp::Message;
use evc_reference::judge::Violation;
use evc_reference::{Claim, Run, Vacuity, Verdict};
use evc_runtime::Loc;
use evc_runtime::trace::{self, Happening, Incident, Summary, Trace};
use evc_search::{Choice, Delays, Network, ViolatingRun};

use crate::confirm::copies::{Unlimited, needs_dropped_copy};
use crate::confirm::replay::{Replayed, is_needed_later};
use crate::error::{Outcome, VerifyError, other_error};
use crate::scope::fairness;
use crate::system::task::Task;

/// The maximum number of orders in which a replay tries to deliver equal messages that have
/// different causes.
const VARIANTS_MAX: usize = 256;

/// Why a claim has no verdict if all its counterexamples were due to merged messages.
pub(crate) const MERGED: &str =
    "it depends on the number of equal messages in flight, which has no bound: set `--copies`";

/// How a violating run continues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The run is a violation however it continues.
    Any,
    /// The run ends: no message is in flight, except to nodes that have stopped.
    Over,
    /// Its last steps repeat for ever.
    Repeated {
        /// How many steps repeat.
        steps: usize,
        /// The index in the trace of the first repeating step.
        first: u64,
        /// Whether other steps could fulfil the property at any time, if that is known.
        could_keep: Option<bool>,
        /// A weakly fair action that is enabled again and again, but never happens.
        starved: Option<MessageId>,
    },
}

/// How short a violating run is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Length {
    /// No shorter run violates anything.
    Shortest,
    /// Removing any single step removes the violation, even if later steps may then receive
    /// messages with other contents.
    Needed,
    /// There was no time to remove unnecessary steps.
    Any,
}

/// A violating run, replayed by the simulator.
pub struct Found {
    /// The network on which it happens.
    pub network: Network,
    /// The choices of the environment.
    pub choices: Vec<Choice<Message>>,
    /// The run.
    pub trace: Trace,
    /// The states of the processes during the run.
    pub journal: Journal,
    /// How short the run is.
    pub length: Length,
    /// How the run continues.
    pub end: End,
    /// The nodes that stop for good. The trace has a crash for each.
    pub stopped: Vec<Loc>,
    /// The violated claim, with the reason. It is `None` if a step fails at run time or a lemma is
    /// false.
    pub claim: Option<(Claim, Violation)>,
}

impl Found {
    /// The shorter of two counterexamples, or the first if they are equally long.
    pub(crate) fn shorter(first: Option<Self>, second: Self) -> Option<Self> {
        first.into_iter().chain([second]).min_by_key(|found| found.choices.len())
    }
}

/// A suspected violation of liveness: in a run, an obligation has stayed open long after the last
/// failure. No state has repeated, so later steps may still fulfil it.
pub struct Stall {
    /// The beginning of the run, in which the open obligation is reported as the violation.
    pub found: Found,
    /// The seed of the mixed run.
    pub seed: u64,
    /// The number of steps without failures for which the obligation has stayed open.
    pub steps: u64,
}

/// A candidate counterexample that the reference interpreter has yet to confirm.
pub(crate) struct Suspect<'c> {
    pub(crate) network: Network,
    /// The claim that the run seems to violate, or `None` if it ends in a run-time error.
    pub(crate) claim: Option<Claim>,
    pub(crate) end: End,
    pub(crate) choices: &'c [Choice<Message>],
    /// Whether no shorter run violates anything.
    pub(crate) is_shortest: bool,
}

/// Why a candidate is not a counterexample.
pub(crate) enum Refuted {
    /// The reference interpreter does not confirm the violation, for the given reason.
    Judged(Refused),
    /// The run is infinite, but no time passes in it although messages are due at a later time.
    Zeno,
    /// The run is complete only because the search has merged equal messages.
    Merged,
    /// The run violates the claim only because the limit on copies has dropped a message.
    DroppedCopy,
}

impl From<Refuted> for Refused {
    fn from(refuted: Refuted) -> Self {
        match refuted {
            Refuted::Judged(reason) => reason,
            Refuted::Zeno => Self::new(
                "the search found a possible counterexample, but it is an infinite run in which no \
                 time passes",
            ),
            Refuted::Merged => Self::new(MERGED),
            Refuted::DroppedCopy => needs_dropped_copy(),
        }
    }
}

impl Task<'_> {
    /// Converts `trace` into a run that the reference interpreter can judge. As in a search, the
    /// values of the initial messages count as occurring from the start.
    pub(crate) fn run_of_trace(&self, trace: &Trace) -> Outcome<Run> {
        let upgrade = self.upgrade.map(|upgrade| upgrade.facts_for_trace(trace)).transpose()?;
        let run = Run::of_upgrade(trace, &upgrade.unwrap_or_default()).map_err(other_error)?;
        let run = run.among(self.deployment.config.internal()).knowing(self.input_messages()?);
        Ok(run.with_initial_messages(self.deployment.reference_messages(&self.reference)?))
    }

    /// Asks the reference interpreter whether `run` violates `claim`. Returns the violation, or
    /// else the reason why there is none.
    pub(crate) fn judge_violation(&self, claim: Claim, run: &Run) -> Result<Violation, Refused> {
        match self.reference.judge(run, &[claim]).pop().expect("each claim gets a verdict") {
            Verdict::Violated(violation) => Ok(violation),
            Verdict::NotEvaluated(obstacle) => Err(Refused::new(obstacle)),
            Verdict::Vacuous(Vacuity::Supposition(supposition, violation)) => {
                Err(Refused::new(format!(
                    "the counterexample that the search found does not count, because \
                     {supposition}{violation}"
                )))
            }
            verdict => Err(Refused::new(format!(
                "the search found a possible counterexample, but on that run the claim is {verdict}"
            ))),
        }
    }

    /// Replays, confirms and shortens a finite run that violates a claim or ends in a run-time
    /// error.
    pub(crate) fn confirm_suspect(&self, suspect: &Suspect<'_>) -> Outcome<Result<Found, Refused>> {
        self.confirm_with_length_limit(suspect, usize::MAX)
    }

    /// Replays and confirms `suspect`, and shortens it only if it has at most `length_max` choices.
    /// Keeps the supervisor informed of which claim is being judged.
    pub(crate) fn confirm_with_length_limit(
        &self,
        suspect: &Suspect<'_>,
        length_max: usize,
    ) -> Outcome<Result<Found, Refused>> {
        let report = |claim: Option<String>| {
            if let Some(it) = &self.suspicion {
                it.report_judged_claim(self.supervisor, claim.clone());
            }
        };
        report(Some(self.describe_claim(suspect.claim)));
        let found = if self.may_add_violations(suspect.network) {
            self.confirm_without_limit_on_copies(suspect, length_max)?
        } else {
            self.replay_and_shorten(suspect, length_max)?
        };
        if found.is_ok() {
            self.announce_violation(suspect.claim);
        }
        report(None);
        Ok(found)
    }

    /// Confirms `suspect` on the network that keeps all copies of its messages.
    fn confirm_without_limit_on_copies(
        &self,
        suspect: &Suspect<'_>,
        length_max: usize,
    ) -> Outcome<Result<Found, Refused>> {
        let replayed = self.setup(suspect.network).replay(suspect.choices)?;
        let is_complete = suspect.end == End::Over;
        let stopped = self.waiting_nodes(&replayed).into_iter().filter(|_| is_complete).collect();
        let choices = replayed.choices;
        let run = ViolatingRun { choices, is_complete, repeated: 0, could_keep: None, stopped };
        let Some(Unlimited { network, run }) =
            self.without_limit_on_copies(suspect.network, &run)?
        else {
            return Ok(Err(needs_dropped_copy()));
        };
        let is_same = run.choices.len() == suspect.choices.len();
        let is_shortest = suspect.is_shortest && is_same;
        let unlimited = Suspect { network, choices: &run.choices, is_shortest, ..*suspect };
        let found = self.replay_and_shorten(&unlimited, length_max)?;
        Ok(found.map_err(|reason| if is_same { reason } else { needs_dropped_copy() }))
    }

    /// Replays `suspect`, has the reference interpreter confirm the violation, and removes
    /// unnecessary choices unless there are more than `length_max`.
    fn replay_and_shorten(
        &self,
        suspect: &Suspect<'_>,
        length_max: usize,
    ) -> Outcome<Result<Found, Refused>> {
        let Suspect { network, claim, end, choices, is_shortest } = *suspect;
        let is_too_long = choices.len() > length_max;
        let setup = self.setup(network);
        let judged = |trace: &Trace| {
            let run = self.run_of_trace(trace)?.with_cut(trace.is_cut());
            let judged = claim.map(|claim| Ok((claim, self.judge_violation(claim, &run)?)));
            Ok::<_, VerifyError>(judged.transpose())
        };
        let whole = setup.replay(choices)?.trace;
        if let Err(reason) = judged(&whole)? {
            return Ok(Err(reason));
        }
        let is_by_prefix =
            !is_shortest && end == End::Any && judged(&whole.with_cut(true))?.is_ok();
        // The test for shortening: it returns those of `choices` that are possible, if they still
        // violate the claim.
        let violates = |choices: &[Choice<Message>]| {
            if self.supervisor.is_over() {
                return Ok(None);
            }
            let replayed = setup.replay_possible(choices)?;
            let is_wrong = match claim {
                Some(_) if end == End::Over && !self.can_end_by_stopping(&replayed) => false,
                // The reference interpreter treats a run as complete, unless it is marked as cut.
                Some(_) if is_by_prefix => judged(&replayed.trace.clone().with_cut(true))?.is_ok(),
                Some(_) => judged(&replayed.trace)?.is_ok(),
                None => replayed.has_fault(),
            };
            Ok::<_, VerifyError>(is_wrong.then_some(replayed.choices))
        };
        let violates_with_substitutes = |choices: &[Choice<Message>]| {
            if let Some(made) = violates(choices)? {
                return Ok(Some(made));
            }
            if self.supervisor.is_over() {
                return Ok(None);
            }
            let changed = setup.substitute_impossible(choices)?;
            let mut rest = choices.iter();
            let has_no_substitute = changed.iter().all(|made| rest.any(|choice| choice == made));
            if has_no_substitute { Ok(None) } else { violates(&changed) }
        };
        // A breadth-first search makes no unnecessary choices, but may duplicate a message
        // needlessly.
        let mut choices = if is_shortest || is_too_long {
            choices.to_vec()
        } else {
            evc_deployment::shorten_run(choices.to_vec(), violates_with_substitutes)?
        };
        for at in 0..choices.len() {
            let Choice::Duplicate(flight) = &choices[at] else { continue };
            let mut without_duplicate = choices.clone();
            without_duplicate[at] = Choice::Deliver(flight.clone());
            if violates(&without_duplicate)?.is_some_and(|made| made.len() == choices.len()) {
                choices = without_duplicate;
            }
        }
        let replayed = setup.replay(&choices)?;
        let waiting = self.waiting_nodes(&replayed);
        // Judging the run as cut shows only the violations that no continuation can undo.
        let prefix = self.run_of_trace(&replayed.trace)?.with_cut(true);
        let goes_on = end == End::Any && !waiting.is_empty();
        let final_violation = if goes_on {
            claim.and_then(|claim| Some((claim, self.judge_violation(claim, &prefix).ok()?)))
        } else {
            None
        };
        let is_cut = goes_on && (claim.is_none() || final_violation.is_some());
        let stopped: Vec<Loc> =
            if end == End::Over { waiting.into_iter().collect() } else { Vec::new() };
        let Replayed { trace, journal, .. } = replayed;
        let length = if is_shortest {
            Length::Shortest
        } else if is_too_long || self.supervisor.is_over() {
            Length::Any
        } else {
            Length::Needed
        };
        Ok(judged(&trace)?.map(|claim| {
            // Other parts of the claim may be false only because the run is not over.
            let claim = final_violation.or(claim);
            let trace = with_stops(&trace, &stopped, step_count(&trace));
            let trace = match end {
                End::Over => trace.with_end(trace::End::Complete),
                End::Any | End::Repeated { .. } => trace.with_cut(is_cut),
            };
            Found { network, choices, trace, journal, length, end, stopped, claim }
        }))
    }

    /// Rejects `found` if it is a prefix that violates its claim only when the messages in flight
    /// never arrive. A search can find such a prefix if it mistakes an earlier event for a cause.
    pub(crate) fn reject_if_premature(
        &self,
        found: Found,
        form: Form,
    ) -> Outcome<Result<Found, Refused>> {
        let goes_on = found.end == End::Any && found.trace.summary().pending > 0;
        match found.claim {
            Some((claim, _)) if goes_on && form.has_causes && form.may_stay_open => Ok(self
                .judge_violation(claim, &self.run_of_trace(&found.trace)?.with_cut(true))
                .map(|_| found)),
            _ => Ok(Ok(found)),
        }
    }

    /// Returns the nodes at which fairness still requires a step at the end of `replayed`.
    pub(crate) fn waiting_nodes(&self, replayed: &Replayed) -> BTreeSet<Loc> {
        replayed.next.iter().filter(|choice| self.is_due(choice)).map(Choice::loc).collect()
    }

    /// Returns the actions without fairness that are still enabled at the end of `found`. If the
    /// run has a cycle, an action counts only if it does not happen in the cycle and other steps
    /// could fulfil the claim.
    pub(crate) fn postponed_actions(&self, found: &Found) -> Outcome<Vec<MessageId>> {
        let hir = self.reference.hir();
        let steps = match found.end {
            _ if hir.enables.iter().all(|enable| hir[enable.action].is_fair()) => {
                return Ok(Vec::new());
            }
            End::Any | End::Repeated { could_keep: Some(false), .. } => return Ok(Vec::new()),
            End::Over => 0,
            End::Repeated { steps, .. } => steps,
        };
        let action = |choice| fairness::action_of_choice(choice, &self.reference, &self.plain);
        let taken: Vec<_> = found.choices.iter().rev().take(steps).filter_map(action).collect();
        let next = self.setup(found.network).replay(&found.choices)?.next;
        let possible = next.iter().filter(|choice| !found.stopped.contains(&choice.loc()));
        let enabled: BTreeSet<MessageId> = possible.filter_map(action).collect();
        Ok(enabled.into_iter().filter(|id| !hir[*id].is_fair() && !taken.contains(id)).collect())
    }

    /// Returns whether the bounds allow all nodes that still have a step due to stop, which would
    /// make `replayed` a complete run.
    pub(crate) fn can_end_by_stopping(&self, replayed: &Replayed) -> bool {
        self.bounds.stops.allow(&self.waiting_nodes(replayed))
    }

    /// Confirms that an obligation of `claim` is still open after the choices `judged`, and if so
    /// returns the run of their prefix `shown`. The `stopped` nodes stop after `stop_at` choices.
    pub(crate) fn confirm_open_obligation(
        &self,
        claim: Claim,
        network: Network,
        shown: &[Choice<Message>],
        judged: &[Choice<Message>],
        stop_at: usize,
        stopped: &[Loc],
    ) -> Outcome<Option<Found>> {
        let setup = self.setup(network);
        let mut longer = self.run_of_trace(&setup.replay_possible(judged)?.trace)?;
        if self.reference.is_convergence(claim) {
            longer = longer.ended(stopped.iter().copied());
        }
        let Ok(violation) = self.judge_violation(claim, &longer) else { return Ok(None) };
        let replayed = setup.replay_possible(shown)?;
        Ok(Some(Found {
            network,
            trace: with_stops(&replayed.trace, stopped, replayed.first_step_of_choice(stop_at))
                .with_cut(true),
            choices: replayed.choices,
            journal: replayed.journal,
            length: Length::Any,
            end: End::Any,
            stopped: stopped.to_vec(),
            claim: Some((claim, violation)),
        }))
    }

    /// Confirms a violating run from the state graph of `network`. If that network merges equal
    /// messages, first checks that the run is also possible without merging.
    pub(crate) fn confirm_violating_run(
        &self,
        claim: Claim,
        violating_run: &ViolatingRun<Message>,
        network: Network,
    ) -> Outcome<Result<Found, Refuted>> {
        let cycle = &violating_run.choices[violating_run.choices.len() - violating_run.repeated..];
        let lossy = self.bounds.lossy();
        let twice = [&violating_run.choices, cycle].concat();
        let merges = network.duplicate == Network::ANY || network.copies < lossy.copies;
        if merges
            && !self.is_possible_unmerged(
                violating_run,
                &self.setup(lossy).replay_possible(&twice)?,
                cycle,
            )
        {
            return Ok(Err(Refuted::Merged));
        }
        self.replay_lasso(claim, violating_run, cycle, lossy)
    }

    /// Replays a run that is possible on `network`, and confirms that it violates `claim` without a
    /// limit on copies. `again` has the choices for a second pass through its cycle.
    pub(crate) fn replay_lasso(
        &self,
        claim: Claim,
        violating_run: &ViolatingRun<Message>,
        again: &[Choice<Message>],
        network: Network,
    ) -> Outcome<Result<Found, Refuted>> {
        if !self.may_add_violations(network) {
            return self.replay_variants(claim, violating_run, again, network);
        }
        let Some(Unlimited { network, run }) =
            self.without_limit_on_copies(network, violating_run)?
        else {
            return Ok(Err(Refuted::DroppedCopy));
        };
        if run.choices.len() == violating_run.choices.len() {
            return self.replay_variants(claim, &run, again, network);
        }
        let again = &run.choices[run.choices.len() - run.repeated..];
        let twice = [&run.choices, again].concat();
        if self.setup(network).replay_possible(&twice)?.choices.len() < twice.len() {
            return Ok(Err(Refuted::DroppedCopy));
        }
        let found = self.replay_variants(claim, &run, again, network)?;
        Ok(found.map(|found| Found { length: Length::Any, ..found }).or(Err(Refuted::DroppedCopy)))
    }

    /// Confirms a run like [`Self::replay_lasso`], on `network` itself. A search does not say which
    /// of several equal messages arrives, so each is tried in turn.
    fn replay_variants(
        &self,
        claim: Claim,
        violating_run: &ViolatingRun<Message>,
        again: &[Choice<Message>],
        network: Network,
    ) -> Outcome<Result<Found, Refuted>> {
        let ViolatingRun { choices, is_complete, repeated, could_keep, stopped } = violating_run;
        let setup = self.setup(network);
        let twice = [choices, again].concat();
        let mut copies = Vec::new();
        let mut first_reason = None;
        for _ in 0..VARIANTS_MAX {
            let replayed = setup.replay_with_copies(choices, again, &copies)?;
            let cycle = replayed.first_step_of_choice(choices.len() - repeated);
            let Replayed { trace, journal, waits, choices: made, .. } = replayed;
            let longer = setup.replay_with_copies(&twice, &[], &copies)?;
            let time = |trace: &Trace| trace.records().last().map(|record| record.time_ms);
            let is_timed = network.delays == Delays::Timed && *repeated > 0;
            if is_timed && waits && time(&longer.trace) == time(&trace) {
                return Ok(Err(Refuted::Zeno));
            }
            let judged = if self.reference.is_convergence(claim) {
                let run = self.run_of_trace(&trace)?;
                self.judge_violation(claim, &run.ended(stopped.iter().copied()))
            } else {
                self.judge_lasso(claim, &trace, &longer.trace)?
            };
            match judged {
                Ok(violation) => {
                    let starved =
                        match self.find_starved_action(violating_run, &longer.choices, network)? {
                            Ok(starved) => starved,
                            Err(reason) => return Ok(Err(Refuted::Judged(reason))),
                        };
                    self.announce_violation(Some(claim));
                    let could_keep = *could_keep;
                    let first = cycle + stopped.len() as u64;
                    let (end, end_of_trace) = match *repeated {
                        0 if *is_complete => (End::Over, trace::End::Complete),
                        0 => (End::Any, self.end_of_prefix(claim, &trace)?),
                        steps => {
                            // The simulator does not repeat an action that has a run-time error.
                            let has_steps = cycle < step_count(&trace);
                            let end = End::Repeated { steps, first, could_keep, starved };
                            (
                                end,
                                if has_steps {
                                    trace::End::Cycle { first }
                                } else {
                                    trace::End::Complete
                                },
                            )
                        }
                    };
                    return Ok(Ok(Found {
                        network,
                        choices: made,
                        trace: with_stops(&trace, stopped, cycle).with_end(end_of_trace),
                        journal,
                        length: Length::Shortest,
                        end,
                        stopped: stopped.clone(),
                        claim: Some((claim, violation)),
                    }));
                }
                Err(reason) => first_reason.get_or_insert(reason),
            };
            let Some(next) = longer.next_copy_choices() else { break };
            copies = next;
        }
        Ok(Err(Refuted::Judged(first_reason.expect("one way was tried"))))
    }

    /// Returns the end for `trace`, whose run violates `claim` however it goes on. It is a cut if
    /// more has to happen, and the reference interpreter sees that nothing undoes the violation.
    fn end_of_prefix(&self, claim: Claim, trace: &Trace) -> Outcome<trace::End> {
        let prefix = self.run_of_trace(trace)?.with_cut(true);
        let is_cut = trace.summary().pending > 0 && self.judge_violation(claim, &prefix).is_ok();
        Ok(if is_cut { trace::End::Cut } else { trace::End::Unstated })
    }

    /// Returns a weakly fair action that starves in the cycle of the run, if any. Rejects the run
    /// if a strongly fair action starves. `twice` has the choices of the run, followed by a second
    /// pass through its cycle.
    fn find_starved_action(
        &self,
        violating_run: &ViolatingRun<Message>,
        twice: &[Choice<Message>],
        network: Network,
    ) -> Outcome<Result<Option<MessageId>, Refused>> {
        let hir = self.reference.hir();
        if violating_run.repeated == 0 || !hir.messages.iter().any(|message| message.is_fair()) {
            return Ok(Ok(None));
        }
        let (once, again) = twice.split_at(violating_run.choices.len());
        let (stem, cycle) = once.split_at(once.len() - violating_run.repeated);
        let (system, _) = self.setup(network).build_system(None)?;
        let starved =
            fairness::starved_actions(&system, stem, [cycle, again], &violating_run.stopped);
        let fair = || {
            starved
                .iter()
                .filter_map(|it| fairness::fair_action_of_choice(it, &self.reference, &self.plain))
        };
        Ok(match fair().find(|(_, fairness)| *fairness == Fairness::Strong) {
            Some((action, _)) => Err(Refused::new(format!(
                "the search found a possible counterexample, but it postpones the strongly fair \
                 action `{}` forever",
                hir[action].name
            ))),
            None => Ok(fair().next().map(|(action, _)| action)),
        })
    }

    /// Returns whether a run from a search that merges equal messages is also possible, and still
    /// complete, without merging. `replayed` is the replay of its choices followed by `cycle` once
    /// more.
    fn is_possible_unmerged(
        &self,
        violating_run: &ViolatingRun<Message>,
        replayed: &Replayed,
        cycle: &[Choice<Message>],
    ) -> bool {
        let is_left = |choice: &Choice<Message>| match choice {
            Choice::Deliver(flight) => {
                self.is_due(choice)
                    && !violating_run.stopped.contains(&flight.to)
                    && !is_needed_later(flight, cycle)
            }
            _ => false,
        };
        let is_prefix = !violating_run.is_complete && cycle.is_empty();
        replayed.choices.len() == violating_run.choices.len() + cycle.len()
            && (is_prefix || !replayed.next.iter().any(is_left))
    }

    /// Judges a run that ends in a cycle, given its traces with the cycle taken `once` and `twice`.
    /// An obligation that was open before the second pass, and is still open after it, stays open
    /// forever.
    fn judge_lasso(
        &self,
        claim: Claim,
        once: &Trace,
        twice: &Trace,
    ) -> Outcome<Result<Violation, Refused>> {
        let steps = step_count(once);
        Ok(self.judge_violation(claim, &self.run_of_trace(twice)?).and_then(|violation| {
            if violation.arises_before(steps) {
                Ok(violation)
            } else {
                Err(Refused::new(
                    "the search found a run that repeats forever, but each repetition fulfils \
                     the obligations of the one before",
                ))
            }
        }))
    }
}

/// The number of steps of a run.
fn step_count(trace: &Trace) -> u64 {
    (trace.records().len() + trace.incidents().len()) as u64
}

/// Returns a copy of `trace` in which `nodes` crash just before step `before`. Nothing happens at
/// these nodes afterwards.
pub(crate) fn with_stops(trace: &Trace, nodes: &[Loc], before: u64) -> Trace {
    let count = nodes.len() as u64;
    let mut records = trace.records().to_vec();
    let mut incidents = trace.incidents().to_vec();
    let events = records.iter_mut().map(|record| (&mut record.step, record.time_ms));
    let others = incidents.iter_mut().map(|incident| (&mut incident.step, incident.time_ms));
    let mut time_ms = 0;
    for (step, own_ms) in events.chain(others) {
        if *step < before { time_ms = time_ms.max(own_ms) } else { *step += count }
    }
    let stop = |(node, step): (&Loc, u64)| Incident {
        step,
        time_ms,
        happening: Happening::Crashed(*node),
    };
    incidents.extend(nodes.iter().zip(before..).map(stop));
    incidents.sort_by_key(|incident| incident.step);
    let summary = Summary { crashed: trace.summary().crashed + count, ..trace.summary() };
    let stopped = Trace::new(records, summary).with_incidents(incidents);
    stopped.with_liars(trace.liars().to_vec()).with_posted(trace.posted().to_vec())
}
