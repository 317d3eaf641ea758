//! The round for a claim that marks cannot decide, because it needs the causal order of events or
//! has too many residuals to compute in advance.
//!
//! The search visits each state once for each residual with which a run reaches it, and with each
//! colouring of its locations and messages (`evc_claims`). So `before` is the causal order, and the
//! search meets only the residuals of actual runs. There are no reductions.

use std::collections::BTreeMap;

use evc_base::count_with_noun;
use evc_claims::{BOUND_IT, Formula, Letter, NEW_COLOUR, Refused, Samples, Seen, Truth};
use evc_interp::Message;
use evc_runtime::ordering::tells_liars;
use evc_runtime::{Loc, Send};
use evc_search::{
    BadTransition, Choice, Coverage, Flight, LabelId, Limit, Monitor, MonitorState, Network,
    Progress, State, StateGraph,
};
use foldhash::fast::FixedState;
use indexmap::{IndexMap, IndexSet};

use crate::confirm::counterexample::{Length, Refuted};
use crate::error::Outcome;
use crate::monitor::{ClaimMonitor, Goal, MonitoredClaim};
use crate::scope::round::Round;
use crate::scope::supervisor::{Meter, check_search_limit};
use crate::system::bound::BoundJudge;
use crate::system::observed_fault::has_fault_report;
use crate::system::process::DifferentialProcess;
use crate::system::task::{Observable, Task};
use crate::system::traffic::Undelivered;
use crate::verdicts::evidence::{Applies, Evidence};
use crate::verdicts::findings::{Environment, Role, Searched};
pub(crate) use application::search_vacuous_instances;

mod application;

/// The number of states between two progress reports.
const PROGRESS_STATES: usize = 256;

/// Why some claims cannot be judged on infinite runs.
const AGAIN_AND_AGAIN: &str = "the verdict depends on whether something happens infinitely often, \
                               which the search cannot decide here; to say that something \
                               eventually stays true, use `convergence`";

/// The label of a step after which the run would violate the claim if it ended.
const OPENS: LabelId = LabelId::new(0);

/// The label of a step after which ending the run would no longer violate the claim.
const CLOSES: LabelId = LabelId::new(1);

/// The label of a step that violates the claim, whatever follows.
const VIOLATES: LabelId = LabelId::new(2);

/// The label of a step that is relevant to a residual that requires events infinitely often.
const RECURS: LabelId = LabelId::new(3);

/// A state of the search.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Node {
    state: State<DifferentialProcess>,
    residual: Formula,
    /// The colours of each location that has any. The key `None` stands for the Byzantine nodes.
    colours: BTreeMap<Option<Loc>, u64>,
    /// The undelivered messages that the bound reads.
    undelivered: Vec<(Loc, Message)>,
}

impl Node {
    /// Returns the same state with no colours and with the false residual, from which no violation
    /// can follow.
    fn without_residual(self) -> Self {
        Self { residual: Formula::FALSE, colours: BTreeMap::new(), ..self }
    }
}

/// The search for one claim.
struct Search<'a> {
    task: &'a Task<'a>,
    observable: Observable,
    claim: MonitoredClaim,
    letters: BTreeMap<Seen, Option<Letter>>,
    /// For each residual, whether it violates the claim now, and at the end of a run.
    verdicts: BTreeMap<Formula, [bool; 2]>,
    samples: Samples,
    bound: Option<BoundJudge>,
    traffic: Undelivered,
    /// The first state, with the residual before any step.
    first: Node,
    nodes: IndexSet<Node, FixedState>,
    runs: StateGraph<Message>,
    /// The IDs of the events of the graph, keyed by choice and labels.
    events: IndexMap<(Choice<Message>, Vec<LabelId>), u32, FixedState>,
    /// The IDs of the messages and actions that fairness requires to happen eventually.
    due: IndexMap<Choice<Message>, u32, FixedState>,
    coverage: Coverage,
}

/// Checks the claim of `round` with `before` as the causal order.
pub(crate) fn run_causal_round(
    task: &Task<'_>,
    round: &Round,
    meter: &mut dyn Meter,
) -> Outcome<Searched> {
    // A Byzantine message cannot replace the copy of a message here, because it has different
    // causes.
    let network = Network { due: round.due, ..task.bounds.lossy() };
    let (mut monitor, observable) =
        ClaimMonitor::new(task, &round.claims, Goal::Complete, network)?;
    let claim = monitor.claims.pop().expect("an earlier round has observed the claim");
    let mut search = Search::new(task, observable, claim)?;
    let explored = search.explore(meter).and_then(|()| search.recheck_verdicts());
    let explored = explored.and_then(|()| search.look_for_application(meter));
    let explored = search.observable.observations.obstacle().map_or(explored, Err);
    search.observable.check_stepping_errors()?;
    search.into_result(explored)
}

impl<'a> Search<'a> {
    fn new(task: &'a Task<'a>, observable: Observable, claim: MonitoredClaim) -> Outcome<Self> {
        let traffic = task.traffic_for_bound()?;
        let first = Node {
            state: observable.system.initial().clone(),
            residual: claim.violation.automaton.formula,
            colours: BTreeMap::new(),
            undelivered: traffic.messages.clone(),
        };
        Ok(Self {
            bound: task.bound.as_ref().map(|bound| bound.new_judge()),
            traffic,
            first,
            task,
            observable,
            claim,
            letters: BTreeMap::new(),
            verdicts: BTreeMap::new(),
            samples: Samples::new(),
            nodes: IndexSet::default(),
            runs: StateGraph::new(task.deployment.config.internal().collect()),
            events: IndexMap::default(),
            due: IndexMap::default(),
            coverage: Coverage::default(),
        })
    }

    /// Whether a state is outside the bound.
    fn is_outside_bound(&mut self, node: &Node) -> bool {
        self.bound
            .as_mut()
            .is_some_and(|it| it.is_outside_bound(node.state.processes(), &node.undelivered))
    }

    /// Returns the possible choices in the state `node`. There are none outside the bound.
    fn choices(&mut self, node: &Node) -> Vec<Choice<Message>> {
        if self.is_outside_bound(node) {
            Vec::new()
        } else {
            self.observable.system.choices(&node.state)
        }
    }

    /// Visits the states breadth first, up to the first step that violates the claim.
    fn explore(&mut self, meter: &mut dyn Meter) -> Result<(), Refused> {
        self.nodes.insert(self.first.clone());
        // This second state stands for all states from which no violation can follow.
        self.nodes.insert(self.first.clone().without_residual());
        let mut is_violated = self.judge_residual(self.first.residual)?[0];
        let mut next = 0;
        let mut first_of_deepest = 0;
        while !is_violated && let Some(node) = self.nodes.get_index(next).cloned() {
            let known = self.nodes.len();
            self.report_progress(meter, known, next)?;
            if self.is_outside_bound(&node) {
                self.runs.add_cut_state();
                next += 1;
                continue;
            }
            let mut transitions = Vec::new();
            if node.residual != Formula::FALSE {
                for choice in &self.observable.system.choices(&node.state) {
                    let (successors, is_seen) = self.successors(&node, choice)?;
                    for after in successors {
                        let labels = self.step_labels(node.residual, after.residual, is_seen)?;
                        is_violated |= labels.contains(&VIOLATES);
                        let to = match after.residual {
                            Formula::FALSE => 1,
                            _ => self.nodes.insert_full(after).0,
                        };
                        transitions.push((self.intern_event(choice, labels), to as u32));
                    }
                }
                for choice in self.observable.system.held_back_choices(&node.state) {
                    let event = self.intern_event(&choice, Vec::new());
                    self.runs.hold_back([event]);
                }
            }
            if next >= first_of_deepest && self.nodes.len() > known {
                self.coverage.depth += 1;
                first_of_deepest = known;
            }
            self.coverage.transitions += transitions.len() as u64;
            self.coverage.states = self.nodes.len() as u64;
            self.runs.add_state(transitions, self.nodes.len());
            next += 1;
        }
        Ok(())
    }

    /// Reports the progress, given the numbers of `known` and `visited` states. Returns an error if
    /// a limit is hit.
    fn report_progress(
        &self,
        meter: &mut dyn Meter,
        known: usize,
        visited: usize,
    ) -> Result<(), Refused> {
        let states_max = self.task.bounds.unreduced_states_max;
        let progress = Progress {
            states: known as u64,
            transitions: self.coverage.transitions,
            waiting: (known - visited) as u64,
            ..Progress::default()
        };
        let is_due = visited.is_multiple_of(PROGRESS_STATES);
        check_search_limit(&progress, states_max, is_due, meter).map_or(Ok(()), |limit| {
            let has_causes = self.claim.violation.automaton.form.has_causes;
            let cause = if has_causes { "a claim with `before`" } else { "this claim" };
            let ended = match limit {
                Limit::States(max) => {
                    format!("reached its limit of {}", count_with_noun(max, "state"))
                }
                other => format!("ended early because {other}"),
            };
            Err(Refused::new(format!(
                "{cause} needs a separate search, which {ended}: use fewer nodes or messages"
            )))
        })
    }

    /// Visits states until the claim may apply to a run. The search for violations stops at states
    /// from which no violation can follow, but the claim may apply only beyond them.
    fn look_for_application(&mut self, meter: &mut dyn Meter) -> Result<(), Refused> {
        let mut states = IndexSet::<_, FixedState>::default();
        states.insert(self.first.clone().without_residual());
        let mut next = 0;
        while !self.claim.may_apply()
            && let Some(node) = states.get_index(next).cloned()
        {
            self.report_progress(meter, states.len(), next)?;
            for choice in &self.choices(&node) {
                let (successors, _) = self.successors(&node, choice)?;
                states.extend(successors.into_iter().map(Node::without_residual));
            }
            next += 1;
        }
        Ok(())
    }

    /// Returns the states after `choice`, one for each alternative of the residual. Also returns
    /// whether the step is relevant to the claim.
    fn successors(
        &mut self,
        node: &Node,
        choice: &Choice<Message>,
    ) -> Result<(Vec<Node>, bool), Refused> {
        let Observable { system, observations, .. } = &mut self.observable;
        let colours_at = |loc| node.colours.get(&loc).copied().unwrap_or(0);
        let causes = colours_at(Some(choice.loc()))
            | match choice {
                Choice::Deliver(flight) | Choice::Duplicate(flight) => flight.colours,
                Choice::Lie(_) => colours_at(None),
                _ => 0,
            };
        let effect_colours = causes | 1 << NEW_COLOUR;
        let mut colours = node.colours.clone();
        let mut seen = None;
        let mut is_reported = false;
        self.traffic.messages.clone_from(&node.undelivered);
        let mut see = |loc: Loc, msg: &Message, sends: &mut Vec<Send<Message>>| {
            is_reported = has_fault_report(sends);
            let part =
                self.claim.observed_part(&observations.extract_observations(loc, msg, sends));
            self.traffic.track_step(loc, Some(msg), sends);
            let liars = &self.task.deployment.liars;
            let tells_liars = sends.iter().any(|send| tells_liars(liars, send.to, &send.msg.body));
            let places = part.outputs.iter().map(|output| output.to).chain([loc]).map(Some);
            for place in places.chain(tells_liars.then_some(None)) {
                *colours.entry(place).or_default() |= effect_colours;
            }
            seen = Some(part);
            effect_colours
        };
        let state = system.take_coloured(&node.state, choice, &mut see);
        let undelivered = self.traffic.messages.clone();
        if is_reported {
            // An observed class has failed at run time, so this run cannot be continued to a
            // counterexample.
            let node =
                Node { state, residual: Formula::FALSE, colours: BTreeMap::new(), undelivered };
            return Ok((vec![node], false));
        }
        let network = system.network();
        let letter = match seen {
            Some(seen) if let Some(known) = self.letters.get(&seen) => *known,
            Some(seen) => {
                let [letter, _] = self.claim.letters_for_step(&seen)?;
                *self.letters.entry(seen).or_insert(letter)
            }
            None => None,
        };
        let automaton = &mut self.claim.violation.automaton;
        let residuals = match letter {
            Some(letter) => automaton
                .coloured_successors(node.residual, letter, |loc| causes | colours_at(Some(loc))),
            None => [node.residual].into(),
        };
        let in_flight = state.in_flight().map(|(flight, _)| flight.colours);
        let places: Vec<u64> = colours.values().copied().chain(in_flight).collect();
        let mut successors = Vec::new();
        // A choice that ends all residuals is still possible, which matters for fairness.
        for residual in residuals.iter().chain(residuals.is_empty().then_some(&Formula::FALSE)) {
            let recoloured = automaton.minimise_colours(*residual, &places);
            let (residual, renaming) = recoloured.ok_or_else(|| {
                Refused::new("it depends on the causal order of more events than evc can track")
            })?;
            let mut state = state.clone();
            state.recolour(network, |colours| renaming.apply(colours));
            let colours = colours.iter().map(|(place, set)| (*place, renaming.apply(*set)));
            successors.push(Node {
                state,
                residual,
                colours: colours.filter(|(_, set)| *set != 0).collect(),
                undelivered: undelivered.clone(),
            });
        }
        Ok((successors, letter.is_some()))
    }

    /// Returns whether `residual` violates the claim whatever follows, and whether it does if the
    /// run ends. The result is cached.
    fn judge_residual(&mut self, residual: Formula) -> Result<[bool; 2], Refused> {
        if let Some(known) = self.verdicts.get(&residual) {
            return Ok(*known);
        }
        let automaton = &mut self.claim.violation.automaton;
        let known = |truth| match truth {
            Truth::Unknown(reason) => Err(reason),
            truth => Ok(truth == Truth::True),
        };
        let now = known(automaton.is_true_now(residual, &mut self.samples))?;
        let at_end = known(automaton.is_true_at_end(residual, &mut self.samples))?;
        Ok(*self.verdicts.entry(residual).or_insert([now, at_end]))
    }

    /// Re-evaluates all residuals with the values that have occurred, and returns an error if a
    /// verdict changes.
    fn recheck_verdicts(&mut self) -> Result<(), Refused> {
        if self.samples.is_empty() {
            return Ok(());
        }
        let messages = self.observable.observations.occurring_values().messages;
        for msg in &messages {
            self.claim.violation.automaton.add_message_values(msg);
        }
        for (residual, verdict) in self.verdicts.clone() {
            self.verdicts.remove(&residual);
            if self.judge_residual(residual)? != verdict {
                return Err(Refused::new(format!(
                    "the verdict depends on values that the search found only after it had \
                     evaluated the claim: {BOUND_IT}"
                )));
            }
        }
        Ok(())
    }

    /// Returns the labels of a step from the residual `before` to the residual `after`.
    fn step_labels(
        &mut self,
        before: Formula,
        after: Formula,
        is_seen: bool,
    ) -> Result<Vec<LabelId>, Refused> {
        let [_, was_open] = self.judge_residual(before)?;
        let [is_violated, is_open] = self.judge_residual(after)?;
        let recurs = is_seen && self.claim.violation.automaton.needs_recurring_event(after);
        let labels = [
            (VIOLATES, is_violated),
            (OPENS, is_open && !was_open),
            (CLOSES, was_open && !is_open),
            (RECURS, recurs),
        ];
        Ok(labels.into_iter().filter_map(|(label, is_seen)| is_seen.then_some(label)).collect())
    }

    /// Returns the ID of the graph event for `choice` with `labels`, adding the event if it is new.
    fn intern_event(&mut self, choice: &Choice<Message>, labels: Vec<LabelId>) -> u32 {
        let task = self.task;
        *self.events.entry((choice.clone(), labels)).or_insert_with_key(|(_, labels)| {
            let next = self.due.len() as u32;
            let due = task.is_due(choice).then(|| *self.due.entry(choice.clone()).or_insert(next));
            let plain = |flight: &Flight<Message>| Flight { colours: 0, ..flight.clone() };
            let choice = match choice {
                Choice::Deliver(flight) => Choice::Deliver(plain(flight)),
                Choice::Duplicate(flight) => Choice::Duplicate(plain(flight)),
                Choice::Lose(flight) => Choice::Lose(plain(flight)),
                other => other.clone(),
            };
            self.runs.add_event(choice, due, labels.clone())
        })
    }

    /// Looks for a violating run in the explored graph, and returns the result of the round. A
    /// violation counts even if not all states could be explored.
    fn into_result(mut self, mut explored: Result<(), Refused>) -> Outcome<Searched> {
        let bounds = &self.task.bounds;
        self.runs.set_strong_fairness(|choice| self.task.is_strongly_fair(choice));
        let claim = self.claim.claim;
        let first = self.verdicts.get(&self.claim.violation.automaton.formula).copied();
        let is_liveness = self.verdicts.values().any(|[now, at_end]| *at_end && !now);
        let cut = if is_liveness { self.task.obstacle_to_liveness() } else { None };
        let open = MonitorState {
            is_first: first.is_some_and(|[_, at_end]| at_end),
            from: [(None, OPENS)].into(),
            until: [CLOSES].into(),
        };
        let mut rules = Monitor::new(vec![open]);
        rules.add_bad_transition(BadTransition { after: None, at: VIOLATES });
        rules.allow_stops(bounds.stops.clone());
        if cut.is_none() {
            rules.add_due_mark(0);
        }
        let mut found = None;
        let mut needs_copies = false;
        let violating_run = match first {
            Some([true, _]) => Some(evc_search::ViolatingRun::before_any_step()),
            _ => self.runs.violating_run(&rules, bounds.keeping),
        };
        if let Some(violating_run) = violating_run {
            match self.task.confirm_violating_run(
                claim,
                &violating_run,
                self.observable.system.network(),
            )? {
                Ok(confirmed) => found = Some(confirmed),
                Err(Refuted::Merged) => needs_copies = true,
                Err(refuted) => explored = Err(refuted.into()),
            }
        }
        if (self.runs.is_budget_spent() || explored.is_err())
            && let Some(found) = &mut found
        {
            found.length = Length::Any;
        }
        let evidence = match explored.err().or(cut) {
            _ if found.is_some() => Evidence::Violated,
            _ if needs_copies => Evidence::NeedsCopies,
            Some(reason) => Evidence::Unknown(reason),
            None if self.runs.can_repeat_labels(&[RECURS].into(), bounds.stops.count > 0) => {
                Evidence::Unknown(Refused::new(AGAIN_AND_AGAIN))
            }
            None => {
                let applies = Applies::from_observed_steps(&self.claim, &self.observable);
                let has_only_cut_runs = is_liveness && self.runs.has_only_cut_runs(&bounds.stops);
                Evidence::Unviolated { applies, samples: self.samples }
                    .unless_all_cut(has_only_cut_runs)
            }
        };
        let (environment, role) = if is_liveness {
            (Environment::CompleteRuns, Role::Liveness)
        } else {
            (Environment::Searched, Role::Auxiliary)
        };
        let claims = vec![(claim, evidence)];
        Ok(Searched {
            claims,
            environment,
            found,
            coverage: self.coverage,
            role,
            ..Searched::default()
        })
    }
}
