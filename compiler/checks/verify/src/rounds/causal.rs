//! The round for a claim that marks cannot decide: it needs the causal order of events, or its
//! residuals are too many to be computed in advance.
//!
//! The search visits each state once for each residual with which a run reaches it, and with each
//! colouring of its locations and messages (`evc_claims`). So `before` is the causal order, and the
//! search meets only the residuals of actual runs. There are no reductions.

use std::collections::BTreeMap;

use evc_claims::{BOUND_IT, Formula, Letter, NEW_COLOUR, Refused, Samples, Seen, Truth};
use evc_interp::Message;
use evc_runtime::ordering::tells_liars;
use evc_runtime::{Loc, Send};
use evc_search::{
    BadTransition, Choice, Coverage, Flight, LabelId, Monitor, MonitorState, Network, Progress,
    State, StateGraph,
};
use foldhash::fast::FixedState;
use indexmap::{IndexMap, IndexSet};

use crate::confirm::counterexample::{Length, Refuted};
use crate::error::Outcome;
use crate::monitor::{ClaimMonitor, Goal, MonitoredClaim};
use crate::plan::evidence::{Applies, Evidence};
use crate::plan::findings::{Environment, Role, Searched};
use crate::plan::round::Round;
use crate::scope::supervisor::{Meter, limit};
use crate::system::bound::BoundJudge;
use crate::system::observed_fault::has_report;
use crate::system::process::DifferentialProcess;
use crate::system::task::{Observable, Task};
use crate::system::traffic::Undelivered;
pub(crate) use application::without_application;

mod application;

/// The number of states between two progress reports.
const PROGRESS_STATES: usize = 256;

/// Why some claims cannot be judged on infinite runs.
const AGAIN_AND_AGAIN: &str = "it says that something happens infinitely often: use `convergence`";

/// The label of a step after which the run would violate the claim if it ended.
const OPENS: LabelId = LabelId::new(0);

/// The label of a step after which it no longer would.
const CLOSES: LabelId = LabelId::new(1);

/// The label of a step that violates the claim, whatever follows.
const VIOLATES: LabelId = LabelId::new(2);

/// The label of a step that makes a difference to a residual which requires events infinitely
/// often.
const RECURS: LabelId = LabelId::new(3);

/// A state of the search.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Node {
    state: State<DifferentialProcess>,
    residual: Formula,
    /// The colours of each location that has some; `None` stands for the liars.
    colours: BTreeMap<Option<Loc>, u64>,
    /// The undelivered messages that the bound reads.
    undelivered: Vec<(Loc, Message)>,
}

impl Node {
    /// The same state without colours, from which no violation can follow.
    fn harmless(self) -> Self {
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
    /// The numbers of the events of the graph, by the choice and the labels.
    events: IndexMap<(Choice<Message>, Vec<LabelId>), u32, FixedState>,
    /// The numbers of the messages and actions that have to happen in the end.
    due: IndexMap<Choice<Message>, u32, FixedState>,
    coverage: Coverage,
}

/// Takes the round.
pub(crate) fn round(task: &Task<'_>, round: &Round, meter: &mut dyn Meter) -> Outcome<Searched> {
    // A lie cannot replace the copy of a message here, because it has other causes.
    let network = Network { due: round.due, ..task.bounds.lossy() };
    let (mut monitor, observable) =
        ClaimMonitor::new(task, &round.claims, Goal::Complete, network)?;
    let claim = monitor.claims.pop().expect("an earlier round has observed the claim");
    let mut search = Search::new(task, observable, claim)?;
    let explored = search.explore(meter).and_then(|()| search.judge_again());
    let explored = explored.and_then(|()| search.look_for_application(meter));
    let explored = search.observable.observations.obstacle().map_or(explored, Err);
    search.observable.check()?;
    search.conclude(explored)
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
            bound: task.bound.as_ref().map(|bound| bound.judge()),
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
    fn is_cut(&mut self, node: &Node) -> bool {
        self.bound.as_mut().is_some_and(|it| it.cuts(node.state.processes(), &node.undelivered))
    }

    /// The choices in a state; there are none outside the bound.
    fn choices(&mut self, node: &Node) -> Vec<Choice<Message>> {
        if self.is_cut(node) { Vec::new() } else { self.observable.system.choices(&node.state) }
    }

    /// Visits the states breadth first, up to the first step that violates the claim.
    fn explore(&mut self, meter: &mut dyn Meter) -> Result<(), Refused> {
        self.nodes.insert(self.first.clone());
        // This second state stands for all states from which no violation can follow.
        self.nodes.insert(self.first.clone().harmless());
        let mut is_violated = self.verdict(self.first.residual)?[0];
        let mut next = 0;
        let mut first_of_deepest = 0;
        while let Some(node) = self.nodes.get_index(next).filter(|_| !is_violated).cloned() {
            let known = self.nodes.len();
            self.poll(meter, known, next)?;
            if self.is_cut(&node) {
                self.runs.add_cut_state();
                next += 1;
                continue;
            }
            let mut transitions = Vec::new();
            if node.residual != Formula::FALSE {
                for choice in &self.observable.system.choices(&node.state) {
                    let (successors, is_seen) = self.successors(&node, choice)?;
                    for after in successors {
                        let labels = self.labels(node.residual, after.residual, is_seen)?;
                        is_violated |= labels.contains(&VIOLATES);
                        let to = match after.residual {
                            Formula::FALSE => 1,
                            _ => self.nodes.insert_full(after).0,
                        };
                        transitions.push((self.event(choice, labels), to as u32));
                    }
                }
                for choice in self.observable.system.held_back(&node.state) {
                    let event = self.event(&choice, Vec::new());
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

    /// Reports the progress, given the numbers of known and of visited states. Fails at a limit.
    fn poll(&self, meter: &mut dyn Meter, known: usize, visited: usize) -> Result<(), Refused> {
        let states_max = self.task.bounds.unreduced_states_max;
        let progress = Progress {
            states: known as u64,
            transitions: self.coverage.transitions,
            waiting: (known - visited) as u64,
            ..Progress::default()
        };
        let is_due = visited.is_multiple_of(PROGRESS_STATES);
        limit(&progress, states_max, is_due, meter).map_or(Ok(()), |limit| {
            let has_causes = self.claim.violation.automaton.form.has_causes;
            let cause =
                if has_causes { "`before` makes this property" } else { "this property is" };
            Err(Refused::new(format!(
                "{cause} expensive, and {limit}: check it with fewer nodes or messages"
            )))
        })
    }

    /// Visits states until the claim may apply to a run. The search for violations stops at states
    /// from which no violation can follow, but the claim may apply only beyond them.
    fn look_for_application(&mut self, meter: &mut dyn Meter) -> Result<(), Refused> {
        let mut states = IndexSet::<_, FixedState>::default();
        states.insert(self.first.clone().harmless());
        let mut next = 0;
        while let Some(node) = states.get_index(next).filter(|_| !self.claim.applies()).cloned() {
            self.poll(meter, states.len(), next)?;
            for choice in &self.choices(&node) {
                let (successors, _) = self.successors(&node, choice)?;
                states.extend(successors.into_iter().map(Node::harmless));
            }
            next += 1;
        }
        Ok(())
    }

    /// The states after a choice: one for each alternative of the residual. Also
    /// returns whether the step makes a difference to the claim.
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
            is_reported = has_report(sends);
            let part = self.claim.part_of(&observations.take(loc, msg, sends));
            self.traffic.follow(loc, Some(msg), sends);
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
            // An observed class has faulted, so this run cannot be continued to a counterexample.
            let node =
                Node { state, residual: Formula::FALSE, colours: BTreeMap::new(), undelivered };
            return Ok((vec![node], false));
        }
        let network = system.network();
        let letter = match seen {
            Some(seen) if let Some(known) = self.letters.get(&seen) => *known,
            Some(seen) => {
                let [letter, _] = self.claim.letters(&seen)?;
                *self.letters.entry(seen).or_insert(letter)
            }
            None => None,
        };
        let automaton = &mut self.claim.violation.automaton;
        let residuals = match letter {
            Some(letter) => automaton
                .after_coloured(node.residual, letter, |loc| causes | colours_at(Some(loc))),
            None => [node.residual].into(),
        };
        let in_flight = state.in_flight().map(|(flight, _)| flight.colours);
        let places: Vec<u64> = colours.values().copied().chain(in_flight).collect();
        let mut successors = Vec::new();
        // A choice that ends all residuals is still possible, which matters for fairness.
        for residual in residuals.iter().chain(residuals.is_empty().then_some(&Formula::FALSE)) {
            let recoloured = automaton.recoloured(*residual, &places);
            let (residual, renaming) = recoloured
                .ok_or_else(|| Refused::new("it depends on the causal order of too many events"))?;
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

    /// Whether a residual violates the claim whatever follows, and whether it does at the end of a
    /// run.
    fn verdict(&mut self, residual: Formula) -> Result<[bool; 2], Refused> {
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

    /// Checks that the verdicts on residuals are the same with all values that have occurred.
    fn judge_again(&mut self) -> Result<(), Refused> {
        if self.samples.is_empty() {
            return Ok(());
        }
        let messages = self.observable.observations.occurring().messages;
        messages.iter().for_each(|msg| self.claim.violation.automaton.hear(msg));
        for (residual, verdict) in self.verdicts.clone() {
            self.verdicts.remove(&residual);
            if self.verdict(residual)? != verdict {
                return Err(Refused::new(format!(
                    "it depends on values that the search found too late: {BOUND_IT}"
                )));
            }
        }
        Ok(())
    }

    /// The labels of a step from one residual to another.
    fn labels(
        &mut self,
        before: Formula,
        after: Formula,
        is_seen: bool,
    ) -> Result<Vec<LabelId>, Refused> {
        let [_, was_open] = self.verdict(before)?;
        let [is_violated, is_open] = self.verdict(after)?;
        let recurs = is_seen && self.claim.violation.automaton.recurs(after);
        let labels = [
            (VIOLATES, is_violated),
            (OPENS, is_open && !was_open),
            (CLOSES, was_open && !is_open),
            (RECURS, recurs),
        ];
        Ok(labels.into_iter().filter_map(|(label, is_seen)| is_seen.then_some(label)).collect())
    }

    /// The number of the event of a choice with these labels.
    fn event(&mut self, choice: &Choice<Message>, labels: Vec<LabelId>) -> u32 {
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

    /// The result. A violation counts even if the states could not all be explored.
    fn conclude(mut self, mut explored: Result<(), Refused>) -> Outcome<Searched> {
        let bounds = &self.task.bounds;
        self.runs.set_strong_fairness(|choice| self.task.is_strongly_fair(choice));
        let claim = self.claim.claim;
        let first = self.verdicts.get(&self.claim.violation.automaton.formula).copied();
        let is_liveness = self.verdicts.values().any(|[now, at_end]| *at_end && !now);
        let cut = self.task.cuts_runs().filter(|_| is_liveness);
        let open = MonitorState {
            is_first: first.is_some_and(|[_, at_end]| at_end),
            from: [(None, OPENS)].into(),
            until: [CLOSES].into(),
        };
        let mut rules = Monitor::new(vec![open]);
        rules.add_bad_transition(BadTransition { after: None, at: VIOLATES });
        rules.let_stop(bounds.stops.clone());
        if cut.is_none() {
            rules.due(0);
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
        if self.runs.is_budget_spent() || explored.is_err() {
            found.iter_mut().for_each(|found| found.length = Length::Any);
        }
        let evidence = match explored.err().or(cut) {
            _ if found.is_some() => Evidence::Violated,
            _ if needs_copies => Evidence::NeedsCopies,
            Some(reason) => Evidence::Unknown(reason),
            None if self.runs.repeats(&[RECURS].into(), bounds.stops.count > 0) => {
                Evidence::Unknown(Refused::new(AGAIN_AND_AGAIN))
            }
            None => {
                let applies = Applies::of(&self.claim, &self.observable);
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
