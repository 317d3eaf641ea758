//! Counterexamples: the simulator replays the run that a search has found, and the definition of
//! the language confirms that it violates the claim.

use std::collections::BTreeSet;

use evc_claims::{Form, Refused};
use evc_deployment::history::Journal;
use evc_hir::{Fairness, MessageId};
use evc_interp::Message;
use evc_reference::judge::{Shown, Violation};
use evc_reference::{Claim, Run, Verdict};
use evc_runtime::Loc;
use evc_runtime::trace::{Happening, Incident, Summary, Trace};
use evc_search::{Choice, Delays, Network, ViolatingRun};

use crate::confirm::replay::{Replayed, is_needed};
use crate::error::{Outcome, VerifyError, input};
use crate::scope::fairness;
use crate::system::task::Task;

/// The maximum number of ways that a replay tries to deliver equal messages with different causes.
const VARIANTS_MAX: usize = 256;

/// Why a claim has no verdict if all its counterexamples were due to merged messages.
pub(crate) const MERGED: &str =
    "it depends on the number of equal messages in flight, which has no bound: set `--copies`";

/// How a violating run continues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// In any way; it remains a violation.
    Any,
    /// It ends: no message is in flight, except to nodes that have stopped.
    Over,
    /// Its last steps repeat for ever.
    Repeated {
        /// How many steps repeat.
        steps: usize,
        /// The number of the first of them in the trace.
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
    /// Without any one of its steps there is no violation, also if later steps then take messages
    /// with other contents.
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
    /// The violated claim, with the reason; `None` if a step faults, or a lemma is false.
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
    /// The beginning of the run, with the obligation as the violation of its claim.
    pub found: Found,
    /// The seed of the mixed run.
    pub seed: u64,
    /// The number of steps without failures for which the obligation has stayed open.
    pub steps: u64,
}

/// A candidate counterexample, which the definition has still to confirm.
pub(crate) struct Suspect<'c> {
    pub(crate) network: Network,
    /// The claim that it seems to violate, unless it ends in a fault.
    pub(crate) claim: Option<Claim>,
    pub(crate) end: End,
    pub(crate) choices: &'c [Choice<Message>],
    /// Whether no shorter run violates anything.
    pub(crate) is_shortest: bool,
}

/// Why a candidate is not a counterexample.
pub(crate) enum Refuted {
    /// The definition of the language does not confirm it, for this reason.
    Judged(Refused),
    /// It is infinite, but no time passes in it although messages wait for a later time.
    Zeno,
    /// It is complete only because the search has merged equal messages.
    Merged,
}

impl From<Refuted> for Refused {
    fn from(refuted: Refuted) -> Self {
        match refuted {
            Refuted::Judged(reason) => reason,
            Refuted::Zeno => Self::new("no time passes in the run that could violate it"),
            Refuted::Merged => Self::new(MERGED),
        }
    }
}

impl Task<'_> {
    /// The run of a trace. As in a search, the values of the first messages occur from the start.
    pub(crate) fn run(&self, trace: &Trace) -> Outcome<Run> {
        let upgrade = self.upgrade.map(|upgrade| upgrade.of_trace(trace)).transpose()?;
        let run = Run::of_upgrade(trace, &upgrade.unwrap_or_default()).map_err(input)?;
        let run = run.among(self.deployment.config.internal()).knowing(self.messages()?);
        Ok(run.beginning_with(self.deployment.first_messages(&self.reference)?))
    }

    /// Why a run violates a claim, according to the definition of the language; otherwise why it
    /// does not.
    pub(crate) fn judge(&self, claim: Claim, run: &Run) -> Result<Violation, Refused> {
        match self.reference.judge(run, &[claim]).pop().expect("each claim gets a verdict") {
            Verdict::Violated(violation) => Ok(violation),
            Verdict::NotEvaluated(obstacle) => Err(Refused::new(obstacle)),
            verdict => Err(Refused::new(format!(
                "the search found a possible counterexample, but on that run the claim is {verdict}"
            ))),
        }
    }

    /// Replays and shortens a finite run that violates a claim or ends in a fault.
    pub(crate) fn confirm(&self, suspect: &Suspect<'_>) -> Outcome<Result<Found, Refused>> {
        self.confirm_within(suspect, usize::MAX)
    }

    /// The same, but it shortens only a run with at most `length_max` choices.
    pub(crate) fn confirm_within(
        &self,
        suspect: &Suspect<'_>,
        length_max: usize,
    ) -> Outcome<Result<Found, Refused>> {
        let report = |claim: Option<String>| {
            self.suspicion.iter().for_each(|it| it.judge(self.supervisor, claim.clone()));
        };
        report(Some(self.name(suspect.claim)));
        let found = self.shortened(suspect, length_max)?;
        if found.is_ok() {
            self.suspect(suspect.claim);
        }
        report(None);
        Ok(found)
    }

    fn shortened(
        &self,
        suspect: &Suspect<'_>,
        length_max: usize,
    ) -> Outcome<Result<Found, Refused>> {
        let Suspect { network, claim, end, choices, is_shortest } = *suspect;
        let is_too_long = choices.len() > length_max;
        let setup = self.setup(network);
        let judged = |trace: &Trace| {
            let run = self.run(trace)?.with_cut(trace.is_cut());
            let judged = claim.map(|claim| Ok((claim, self.judge(claim, &run)?)));
            Ok::<_, VerifyError>(judged.transpose())
        };
        let whole = setup.replay(choices)?.trace;
        if let Err(reason) = judged(&whole)? {
            return Ok(Err(reason));
        }
        let is_by_prefix =
            !is_shortest && end == End::Any && judged(&whole.with_cut(true))?.is_ok();
        // The test for shortening: it returns the possible choices, if these still violate the
        // claim.
        let violates = |choices: &[Choice<Message>]| {
            if self.supervisor.is_over() {
                return Ok(None);
            }
            let replayed = setup.try_replay(choices, &[])?;
            let is_wrong = match claim {
                Some(_) if end == End::Over && !self.may_end(&replayed) => false,
                // The definition takes a run as complete, unless it is cut.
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
            let changed = setup.with_substitutes(choices)?;
            let mut rest = choices.iter();
            let has_no_substitute = changed.iter().all(|made| rest.any(|choice| choice == made));
            if has_no_substitute { Ok(None) } else { violates(&changed) }
        };
        // A breadth-first search makes no unnecessary choices, but may duplicate a message
        // needlessly.
        let mut choices = if is_shortest || is_too_long {
            choices.to_vec()
        } else {
            evc_search::shorten(choices.to_vec(), violates_with_substitutes)?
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
        let waiting = self.waiting(&replayed);
        // The replay of a cut run shows only the violations that the definition knows to be final.
        let prefix = self.run(&replayed.trace)?.with_cut(true);
        let goes_on = end == End::Any && !waiting.is_empty();
        let final_violation = claim
            .filter(|_| goes_on)
            .and_then(|claim| Some((claim, self.judge(claim, &prefix).ok()?)));
        let is_cut = goes_on && (claim.is_none() || final_violation.is_some());
        let stopped: Vec<Loc> = waiting.into_iter().filter(|_| end == End::Over).collect();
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
            let trace = with_stops(&trace, &stopped, steps(&trace)).with_cut(is_cut);
            Found { network, choices, trace, journal, length, end, stopped, claim }
        }))
    }

    /// Refutes a prefix that violates its claim only if the messages in flight never arrive. A
    /// search can find one if it has taken an earlier event for a cause.
    pub(crate) fn unless_premature(
        &self,
        found: Found,
        form: Form,
    ) -> Outcome<Result<Found, Refused>> {
        let goes_on = found.end == End::Any && found.trace.summary().pending > 0;
        match found.claim {
            Some((claim, _)) if goes_on && form.has_causes && form.may_stay_open => {
                Ok(self.judge(claim, &self.run(&found.trace)?.with_cut(true)).map(|_| found))
            }
            _ => Ok(Ok(found)),
        }
    }

    /// The nodes at which a choice is still due at the end of a run.
    pub(crate) fn waiting(&self, replayed: &Replayed) -> BTreeSet<Loc> {
        replayed.next.iter().filter(|choice| self.is_due(choice)).map(Choice::loc).collect()
    }

    /// The actions that are not fair, and that a run leaves enabled at its end. For a run with a
    /// cycle, they do not happen in the cycle, and count only if other steps could fulfil the
    /// claim.
    pub(crate) fn postponed(&self, found: &Found) -> Outcome<Vec<MessageId>> {
        let hir = self.reference.hir();
        let steps = match found.end {
            _ if hir.enables.iter().all(|enable| hir[enable.action].is_fair()) => {
                return Ok(Vec::new());
            }
            End::Any | End::Repeated { could_keep: Some(false), .. } => return Ok(Vec::new()),
            End::Over => 0,
            End::Repeated { steps, .. } => steps,
        };
        let action = |choice| fairness::action(choice, &self.reference, &self.plain);
        let taken: Vec<_> = found.choices.iter().rev().take(steps).filter_map(action).collect();
        let next = self.setup(found.network).replay(&found.choices)?.next;
        let possible = next.iter().filter(|choice| !found.stopped.contains(&choice.loc()));
        let enabled: BTreeSet<MessageId> = possible.filter_map(action).collect();
        Ok(enabled.into_iter().filter(|id| !hir[*id].is_fair() && !taken.contains(id)).collect())
    }

    /// Whether a run is complete once its waiting nodes stop, and the bounds allow these stops.
    pub(crate) fn may_end(&self, replayed: &Replayed) -> bool {
        self.bounds.stops.allow(&self.waiting(replayed))
    }

    /// The run with the choices `shown`, if the definition finds an open obligation of a claim
    /// after the choices `judged`, which continue them. Some nodes stop after `stop_at` choices.
    pub(crate) fn confirm_open(
        &self,
        claim: Claim,
        network: Network,
        shown: &[Choice<Message>],
        judged: &[Choice<Message>],
        stop_at: usize,
        stopped: &[Loc],
    ) -> Outcome<Option<Found>> {
        let setup = self.setup(network);
        let mut longer = self.run(&setup.try_replay(judged, &[])?.trace)?;
        if self.reference.is_convergence(claim) {
            longer = longer.ended(stopped.iter().copied());
        }
        let Ok(violation) = self.judge(claim, &longer) else { return Ok(None) };
        let replayed = setup.try_replay(shown, &[])?;
        Ok(Some(Found {
            network,
            trace: with_stops(&replayed.trace, stopped, replayed.step_of(stop_at)).with_cut(true),
            choices: replayed.choices,
            journal: replayed.journal,
            length: Length::Any,
            end: End::Any,
            stopped: stopped.to_vec(),
            claim: Some((claim, violation)),
        }))
    }

    /// Confirms a run through the state graph of `network`, which may merge equal messages.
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
            && !self.is_real(violating_run, &self.setup(lossy).try_replay(&twice, &[])?, cycle)
        {
            return Ok(Err(Refuted::Merged));
        }
        self.replay_lasso(claim, violating_run, cycle, lossy)
    }

    /// Replays a run that is possible on `network`. Its cycle has the choices `again` when it is
    /// taken a second time. A search does not say which of several equal messages arrives, so each
    /// is tried in turn.
    pub(crate) fn replay_lasso(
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
            let replayed = setup.replay_with(choices, &copies)?;
            let cycle = replayed.step_of(choices.len() - repeated);
            let Replayed { trace, journal, waits, choices: made, .. } = replayed;
            let longer = setup.replay_with(&twice, &copies)?;
            let time = |trace: &Trace| trace.records().last().map(|record| record.time_ms);
            let is_timed = network.delays == Delays::Timed && *repeated > 0;
            if is_timed && waits && time(&longer.trace) == time(&trace) {
                return Ok(Err(Refuted::Zeno));
            }
            let judged = if self.reference.is_convergence(claim) {
                let run = self.run(&trace)?;
                self.judge(claim, &run.ended(stopped.iter().copied()))
            } else {
                self.judge_again(claim, &trace, &longer.trace)?
            };
            match judged {
                Ok(violation) => {
                    let starved = match self.starved(violating_run, &longer.choices, network)? {
                        Ok(starved) => starved,
                        Err(reason) => return Ok(Err(Refuted::Judged(reason))),
                    };
                    self.suspect(Some(claim));
                    let could_keep = Some(*could_keep);
                    let first = cycle + stopped.len() as u64;
                    return Ok(Ok(Found {
                        network,
                        choices: made,
                        trace: with_stops(&trace, stopped, cycle),
                        journal,
                        length: Length::Shortest,
                        end: match *repeated {
                            0 if *is_complete => End::Over,
                            0 => End::Any,
                            steps => End::Repeated { steps, first, could_keep, starved },
                        },
                        stopped: stopped.clone(),
                        claim: Some((claim, violation)),
                    }));
                }
                Err(reason) => first_reason.get_or_insert(reason),
            };
            let Some(next) = longer.next_copies() else { break };
            copies = next;
        }
        Ok(Err(Refuted::Judged(first_reason.expect("one way was tried"))))
    }

    /// A weakly fair action that starves in the cycle of a run, or the refusal of the run if a
    /// strongly fair one does. `twice` are the choices of the run, and then of its cycle again.
    fn starved(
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
        let (system, _) = self.setup(network).system(None)?;
        let starved = fairness::starved(&system, stem, [cycle, again], &violating_run.stopped);
        let fair =
            || starved.iter().filter_map(|it| fairness::of(it, &self.reference, &self.plain));
        Ok(match fair().find(|(_, fairness)| *fairness == Fairness::Strong) {
            Some((action, _)) => Err(Refused::new(format!(
                "a possible counterexample postpones the strongly fair action `{}` forever",
                hir[action].name
            ))),
            None => Ok(fair().next().map(|(action, _)| action)),
        })
    }

    /// Whether a run of a search that merges equal messages is also possible without merging, and
    /// is then still complete. `replayed` has taken its choices, and then the `cycle` again.
    fn is_real(
        &self,
        violating_run: &ViolatingRun<Message>,
        replayed: &Replayed,
        cycle: &[Choice<Message>],
    ) -> bool {
        let is_left = |choice: &Choice<Message>| match choice {
            Choice::Deliver(flight) => {
                self.is_due(choice)
                    && !violating_run.stopped.contains(&flight.to)
                    && !is_needed(flight, cycle)
            }
            _ => false,
        };
        let is_prefix = !violating_run.is_complete && cycle.is_empty();
        replayed.choices.len() == violating_run.choices.len() + cycle.len()
            && (is_prefix || !replayed.next.iter().any(is_left))
    }

    /// Judges a run whose last steps repeat, given the run that takes them a second time. An
    /// obligation that was open before the repetition, and still is, stays open forever.
    fn judge_again(
        &self,
        claim: Claim,
        once: &Trace,
        twice: &Trace,
    ) -> Outcome<Result<Violation, Refused>> {
        let steps = steps(once);
        let is_late =
            |(_, value): &(String, Shown)| matches!(value, Shown::Event(at) if at.step >= steps);
        Ok(self.judge(claim, &self.run(twice)?).and_then(|violation| {
            if violation.variables.iter().any(is_late) {
                Err(Refused::new(
                    "the search found a run that repeats forever, but each repetition fulfils \
                     the obligations of the one before",
                ))
            } else {
                Ok(violation)
            }
        }))
    }
}

/// The number of steps of a run.
fn steps(trace: &Trace) -> u64 {
    (trace.records().len() + trace.incidents().len()) as u64
}

/// The run in which `nodes` crash just before the step with the number `before`. Nothing happens at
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
