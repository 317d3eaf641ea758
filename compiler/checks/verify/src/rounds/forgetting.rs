//! A search that compares states by their views, for protocols whose rounds grow for ever.
//!
//! Of all states with one [view], the first that is reached represents the others. That is sound
//! only if they have the same steps, to states with the same views: the user's assumption. The
//! search tests the assumption in three ways: when it reaches a known view, for each view in each
//! of the first rounds, and along long random runs. It gives no verdict if it finds a difference.
//! An old message arrives as soon as it can, and must have no effect.
//!
//! A message changes its view when the latest round does. So fairness demands its delivery only
//! within one *epoch*: in a cycle through later and later rounds it becomes old, and then arrives.

use std::collections::{BTreeMap, BTreeSet};

use evc_claims::Refused;
use evc_interp::Message;
use evc_reference::Claim;
use evc_runtime::Schema;
use evc_runtime::rng::Rng;
use evc_search::{
    Choice, Coverage, Delays, Faults, Limit, Network, Observer, Progress, ViolatingRun,
};
use evc_search::{LabelId, StateGraph};

use crate::confirm::counterexample::{End, Found, Length, Refuted, Suspect};
use crate::error::{Outcome, other_error};
use crate::monitor::{ClaimMonitor, Goal};
use crate::rounds::liveness;
use crate::scope::round::Round;
use crate::scope::supervisor::{Meter, check_search_limit};
use crate::system::occurring::Gathered;
use crate::system::task::{Observable, Task};
use crate::verdicts::evidence::Evidence;
use crate::verdicts::findings::{Ending, Environment, Role, Searched};
use view::{NO_ROUND, Snapshot, View, Views};

mod view;

/// The number of states between two progress reports.
const PROGRESS_STATES: usize = 64;

/// The maximum number of states that, when reached, are compared with the first state that has the
/// same view.
const COMPARED_MAX: usize = 1_000;

/// The maximum numbers of rounds and of states in which each view is compared.
const COMPARED_ROUNDS_MAX: usize = 32;
const COMPARED_STATES_MAX: usize = 50_000;

/// The number of random runs along which states are compared, and their length.
const RUNS: u64 = 8;
const LENGTH: usize = 100;

/// The maximum number of old messages that arrive after a step.
const OLD_MAX: usize = 256;

/// A step, followed by the delivery of every old message that can arrive.
struct Step {
    /// The view of its choice.
    viewed: Choice<Message>,
    /// Its choice, and the deliveries of old messages.
    choices: Vec<Choice<Message>>,
    labels: Vec<LabelId>,
    faults: bool,
    after: Snapshot,
}

/// The steps of a system.
struct Stepper<'a> {
    task: &'a Task<'a>,
    observable: Observable,
    monitor: ClaimMonitor,
    views: Views,
}

/// The states that a search has reached.
struct Graph {
    numbers: BTreeMap<View, u32>,
    /// For each view, its first snapshot, and the state and the choices that lead there.
    snapshots: Vec<(Snapshot, Option<u32>, Vec<Choice<Message>>)>,
    runs: StateGraph<Message>,
    /// The IDs of the events, keyed by the index in `choices` and the labels.
    events: BTreeMap<(usize, Vec<LabelId>), u32>,
    /// The views of choices with their epochs, numbered.
    choices: indexmap::IndexSet<(Choice<Message>, bool), foldhash::fast::FixedState>,
    coverage: Coverage,
    limit: Option<Limit>,
    /// The last round in which each view was compared, if rounds occur.
    tested_round: Option<i64>,
    /// The choices of a run whose last step fails at run time.
    fault: Option<Vec<Choice<Message>>>,
}

/// Checks for run-time errors and all claims of `round`, treating states with the same view as
/// equal.
pub(crate) fn run_forgetting_round(
    task: &Task<'_>,
    round: &Round,
    meter: &mut dyn Meter,
) -> Outcome<Ending> {
    let network = task.bounds.lossy();
    let has_others = !task.deployment.liars.is_empty()
        || task.upgrade.is_some()
        || task.obstacle_to_liveness().is_some();
    if has_others || network.duplicate == Network::ANY || network.delays == Delays::Timed {
        return Err(other_error(
            "`[verify.forget]` cannot be combined with Byzantine nodes, upgrades, timed delays, \
             `--dup any` or `[verify.only]`",
        ));
    }
    if task.bounds.route.is_some() {
        return Err(other_error(
            "a search with `[verify.forget]` is breadth first: leave out `--search`",
        ));
    }
    let (monitor, observable) = ClaimMonitor::new(task, &round.claims, Goal::Complete, network)?;
    let views = Views::new(task, observable.system.initial())?;
    let mut stepper = Stepper { task, observable, monitor, views };
    let explored = stepper.explore(meter);
    stepper.observable.check_stepping_errors()?;
    if let Some(faulting) = stepper.monitor.claims_with_faults(task, network)? {
        return Ok(Ending::Without(faulting));
    }
    let mut graph = match explored {
        Ok(graph) => graph,
        Err(reason) if round.claims.is_empty() => return Err(other_error(reason)),
        Err(reason) => return Ok(Searched::refused(&round.claims, &reason).into()),
    };
    // Actions with the same view may have different values each time, and fairness requires none of
    // them to happen.
    graph.runs.set_strong_fairness(|choice| {
        task.is_strongly_fair(choice) && !stepper.views.is_partly_forgotten(choice)
    });
    stepper.monitor.refresh_values();
    let mut found = None;
    let mut monitor = stepper.monitor.clone();
    let observable = stepper.observable.clone();
    let mut claims = monitor.collect_evidence(|_| Evidence::NeedsCauses(None));
    if let Some(choices) = &graph.fault {
        let suspect = Suspect { network, claim: None, end: End::Any, choices, is_shortest: false };
        found = Some(task.confirm_suspect(&suspect)?.map_err(other_error)?);
    } else {
        for (claim, (_, evidence)) in monitor.claims.iter_mut().zip(&mut claims) {
            let mut confirm = |claim, violating_run: &ViolatingRun<Message>| {
                stepper.confirm_viewed_run(claim, violating_run)
            };
            *evidence = match liveness::judge_claim_on_graph(
                task,
                claim,
                &observable,
                &mut graph.runs,
                &mut confirm,
                &mut found,
            )? {
                Evidence::NeedsCauses(reason) => Evidence::Unknown(reason.unwrap_or_else(|| {
                    Refused::new(
                        "it needs the causal order of events, which a search with \
                         `[verify.forget]` does not track",
                    )
                })),
                evidence => evidence,
            };
        }
    }
    Ok(Searched {
        claims,
        environment: Environment::CompleteRuns,
        found,
        limit: graph.limit,
        coverage: graph.coverage,
        role: Role::Forgetting { tested_round: graph.tested_round },
        // The verdict assumes that states with the same view have the same future.
        values: Some(Gathered::exact(monitor.occurring_values(task))),
    }
    .into())
}

impl Stepper<'_> {
    /// Visits the states breadth first, up to a limit or the first run-time error. If the search is
    /// complete, then tests that states with the same view behave alike.
    fn explore(&mut self, meter: &mut dyn Meter) -> Result<Graph, Refused> {
        let (first, choices) = self.initial_snapshot()?;
        let mut graph = Graph {
            numbers: BTreeMap::from([(self.views.view_of_snapshot(&first)?, 0)]),
            snapshots: vec![(first, None, choices)],
            runs: StateGraph::new(self.task.deployment.config.internal().collect()),
            events: BTreeMap::new(),
            choices: indexmap::IndexSet::default(),
            coverage: Coverage::default(),
            limit: None,
            tested_round: None,
            fault: None,
        };
        let mut compared = 0;
        let mut next = 0;
        while next < graph.snapshots.len() && graph.fault.is_none() {
            graph.limit = self.reached_limit(&graph, next, meter);
            if graph.limit.is_some() {
                break;
            }
            let snapshot = graph.snapshots[next].0.clone();
            let mut transitions = Vec::new();
            for step in self.possible_steps(&snapshot)? {
                if step.faults && self.task.bounds.faults == Faults::Violations {
                    graph.fault = Some([graph.path_to(next as u32), step.choices].concat());
                    break;
                }
                let is_relative = self.views.is_partly_forgotten(&step.viewed);
                let event = graph.intern_event(&step, is_relative && snapshot.epoch, self.task);
                let new = graph.snapshots.len() as u32;
                let to =
                    *graph.numbers.entry(self.views.view_of_snapshot(&step.after)?).or_insert(new);
                if to == new {
                    graph.snapshots.push((step.after, Some(next as u32), step.choices));
                } else if compared < COMPARED_MAX
                    && graph.snapshots[to as usize].0.state != step.after.state
                {
                    compared += 1;
                    self.compare_with_representative(&step.after, &graph)?;
                }
                transitions.push((event, to));
            }
            graph.coverage.transitions += transitions.len() as u64;
            graph.runs.add_state(transitions, graph.snapshots.len());
            next += 1;
        }
        graph.coverage.states = graph.snapshots.len() as u64;
        graph.coverage.unexplored = (graph.snapshots.len() - next) as u64;
        graph.coverage.depth = graph.path_to(graph.snapshots.len() as u32 - 1).len() as u32;
        if graph.limit.is_none() && graph.fault.is_none() {
            self.compare_in_each_round(&mut graph, meter)?;
            (0..RUNS).try_for_each(|seed| self.compare_along_run(seed, &graph))?;
        }
        Ok(graph)
    }

    /// The limit that ends the search after `explored` states, if any.
    fn reached_limit(
        &self,
        graph: &Graph,
        explored: usize,
        meter: &mut dyn Meter,
    ) -> Option<Limit> {
        let states_max = self.task.bounds.unreduced_states_max;
        let progress = Progress {
            states: graph.snapshots.len() as u64,
            transitions: graph.coverage.transitions,
            waiting: (graph.snapshots.len() - explored) as u64,
            ..Progress::default()
        };
        let is_deep = |max: &u32| graph.path_to(explored as u32).len() >= *max as usize;
        let depth = self.task.bounds.depth_max.filter(is_deep).map(Limit::Depth);
        let is_due = depth.is_none() && explored.is_multiple_of(PROGRESS_STATES);
        check_search_limit(&progress, states_max, is_due, meter).or(depth)
    }

    /// The snapshot at which runs begin, and the deliveries of old messages before it.
    fn initial_snapshot(&mut self) -> Result<(Snapshot, Vec<Choice<Message>>), Refused> {
        let first = self.views.snapshot(None, self.observable.system.initial().clone())?;
        self.deliver_old_messages(first)
    }

    /// Applies `choice` to `snapshot`. Returns the next snapshot and the labels of the step, which
    /// are `None` if no message was handled.
    fn apply_choice(
        &mut self,
        snapshot: &Snapshot,
        choice: &Choice<Message>,
    ) -> Result<(Snapshot, Option<Vec<LabelId>>), Refused> {
        let mut labels = None;
        let state = self.observable.system.take_coloured(
            &snapshot.state,
            choice,
            &mut |node, msg, sends| {
                labels = Some(self.monitor.label_step(node, msg, sends));
                0
            },
        );
        self.monitor.observations.obstacle().map_or(Ok(()), Err)?;
        Ok((self.views.snapshot(Some(snapshot), state)?, labels))
    }

    /// Delivers old messages until none is left, and returns the resulting snapshot and the
    /// deliveries. Returns an error if an old message has an effect.
    fn deliver_old_messages(
        &mut self,
        mut snapshot: Snapshot,
    ) -> Result<(Snapshot, Vec<Choice<Message>>), Refused> {
        let mut delivered = Vec::new();
        loop {
            let mut old = None;
            for choice in self.observable.system.choices(&snapshot.state) {
                if matches!(choice, Choice::Deliver(_))
                    && self.views.view_of_choice(&choice, snapshot.latest)?.is_none()
                {
                    old = Some(choice);
                    break;
                }
            }
            let Some(choice) = old else { return Ok((snapshot, delivered)) };
            let (after, labels) = self.apply_choice(&snapshot, &choice)?;
            let is_idle = labels == Some(Vec::new())
                && self.views.view_of_snapshot(&after)?
                    == self.views.view_of_snapshot(&snapshot)?;
            if !is_idle || delivered.len() == OLD_MAX {
                return Err(Refused::new(format!(
                    "`[verify.forget]` forgets too much: {} still has an effect, although it \
                     mentions only forgotten rounds",
                    self.describe_choice(&choice)
                )));
            }
            delivered.push(choice);
            snapshot = after;
        }
    }

    /// The steps that are possible at a snapshot.
    fn possible_steps(&mut self, snapshot: &Snapshot) -> Result<Vec<Step>, Refused> {
        let mut steps = Vec::new();
        for choice in self.observable.system.choices(&snapshot.state) {
            let Some(viewed) = self.views.view_of_choice(&choice, snapshot.latest)? else {
                continue;
            };
            let (after, labels) = self.apply_choice(snapshot, &choice)?;
            let faults = labels.is_none() && !matches!(choice, Choice::Lose(_) | Choice::Crash(_));
            let (after, old) = self.deliver_old_messages(after)?;
            let choices = [vec![choice], old].concat();
            steps.push(Step { viewed, choices, labels: labels.unwrap_or_default(), faults, after });
        }
        Ok(steps)
    }

    /// Checks that a snapshot has the same steps as the first snapshot with its view. Returns the
    /// snapshots after these steps.
    fn compare_with_representative(
        &mut self,
        snapshot: &Snapshot,
        graph: &Graph,
    ) -> Result<Vec<Snapshot>, Refused> {
        let (other, ..) =
            &graph.snapshots[graph.state_index(&self.views.view_of_snapshot(snapshot)?) as usize];
        let steps = self.possible_steps(snapshot)?;
        let others = self.possible_steps(other)?;
        let effects = |steps: &[Step]| -> Result<Vec<_>, Refused> {
            let effect = |Step { viewed, labels, faults, after, .. }: &Step| {
                Ok((viewed.clone(), labels.clone(), *faults, self.views.view_of_snapshot(after)?))
            };
            steps.iter().map(effect).collect()
        };
        let [these, those] = [effects(&steps)?, effects(&others)?];
        let more = steps.iter().zip(&these).find(|(_, effect)| !those.contains(effect));
        let fewer = others.iter().zip(&those).find(|(_, effect)| !these.contains(effect));
        if let Some((step, _)) = more.or(fewer) {
            return Err(Refused::new(format!(
                "`[verify.forget]` forgets too much: the effect of {}, or its observation by a \
                 property, depends on the forgotten data",
                self.describe_choice(&step.choices[0])
            )));
        }
        Ok(steps.into_iter().map(|step| step.after).collect())
    }

    /// For each of the first rounds, compares one snapshot of each view in which that round can be
    /// the latest.
    fn compare_in_each_round(
        &mut self,
        graph: &mut Graph,
        meter: &mut dyn Meter,
    ) -> Result<(), Refused> {
        let first = graph.snapshots[0].0.clone();
        let mut reached = BTreeSet::from([(first.latest, 0)]);
        let mut waiting = BTreeMap::from([(first.latest, vec![first])]);
        for _ in 0..COMPARED_ROUNDS_MAX {
            let Some(&round) = waiting.keys().next() else { break };
            while let Some(snapshot) = waiting.get_mut(&round).and_then(Vec::pop) {
                graph.limit = meter.poll().is_break().then(|| meter.reason(Limit::Stopped));
                if graph.limit.is_some() || reached.len() > COMPARED_STATES_MAX {
                    return Ok(());
                }
                for after in self.compare_with_representative(&snapshot, graph)? {
                    if reached.insert((
                        after.latest,
                        graph.state_index(&self.views.view_of_snapshot(&after)?),
                    )) {
                        waiting.entry(after.latest).or_default().push(after);
                    }
                }
            }
            waiting.remove(&round);
            graph.tested_round = Some(round).filter(|round| *round != NO_ROUND);
        }
        Ok(())
    }

    /// Compares each snapshot of a random run with the first snapshot that has its view. Old
    /// messages may arrive late in this run. Every other run prefers steps to later rounds.
    fn compare_along_run(&mut self, seed: u64, graph: &Graph) -> Result<(), Refused> {
        let mut rng = Rng::new(seed);
        let mut snapshot = graph.snapshots[0].0.clone();
        for _ in 0..LENGTH {
            let mut next = Vec::new();
            for choice in &self.observable.system.choices(&snapshot.state) {
                // Losing or duplicating an old message would use up a budget, which is part of the
                // view.
                if matches!(choice, Choice::Deliver(_))
                    || self.views.view_of_choice(choice, snapshot.latest)?.is_some()
                {
                    next.push(self.apply_choice(&snapshot, choice)?.0);
                }
            }
            if seed % 2 == 1
                && rng.below(4) > 0
                && next.iter().any(|later| later.latest > snapshot.latest)
            {
                next.retain(|later| later.latest > snapshot.latest);
            }
            if next.is_empty() {
                break;
            }
            snapshot = next.swap_remove(rng.below(next.len() as u64) as usize);
            let (delivered, _) = self.deliver_old_messages(snapshot.clone())?;
            self.compare_with_representative(&delivered, graph)?;
        }
        Ok(())
    }

    /// Turns `violating_run`, whose choices are views, into a concrete run, and has the reference
    /// interpreter confirm that it violates `claim`.
    fn confirm_viewed_run(
        &mut self,
        claim: Claim,
        violating_run: &ViolatingRun<Message>,
    ) -> Outcome<Result<Found, Refuted>> {
        let (before, cycle) =
            violating_run.choices.split_at(violating_run.choices.len() - violating_run.repeated);
        let made = self.initial_snapshot().and_then(|(mut snapshot, first)| {
            let before = [first, self.follow_viewed_path(&mut snapshot, before)?].concat();
            let waiting = self.fair_actions(&snapshot, violating_run);
            let once = self.follow_viewed_path(&mut snapshot, cycle)?;
            let again = self.follow_viewed_path(&mut snapshot, cycle)?;
            let is_starved =
                |choice: &Choice<Message>| waiting.contains(choice) && !once.contains(choice);
            let mut still = self.fair_actions(&snapshot, violating_run).into_iter();
            match still.find(|choice| {
                !cycle.is_empty() && self.views.is_partly_forgotten(choice) && is_starved(choice)
            }) {
                Some(action) => Err(Refused::new(format!(
                    "a possible counterexample postpones {} forever, and `[verify.forget]` \
                     forgets a part of that action",
                    self.describe_choice(&action)
                ))),
                None => Ok([before, once, again]),
            }
        });
        let [before, once, again] = match made {
            Ok(made) => made,
            Err(reason) => return Ok(Err(Refuted::Judged(reason))),
        };
        let violating_run = ViolatingRun {
            repeated: once.len(),
            choices: [before, once].concat(),
            ..violating_run.clone()
        };
        let found =
            self.task.replay_lasso(claim, &violating_run, &again, self.task.bounds.lossy())?;
        Ok(found.map(|found| Found { length: Length::Any, ..found }))
    }

    /// The fair actions that are enabled at a snapshot, at nodes that do not stop.
    fn fair_actions(
        &self,
        snapshot: &Snapshot,
        violating_run: &ViolatingRun<Message>,
    ) -> Vec<Choice<Message>> {
        let mut choices = self.observable.system.choices(&snapshot.state);
        let stopped = BTreeSet::from_iter(&violating_run.stopped);
        choices.retain(|choice| {
            matches!(choice, Choice::Act(node, _) if !stopped.contains(node))
                && self.task.is_due(choice)
        });
        choices
    }

    /// Starting at a snapshot, takes the steps whose views are in `path`, and returns their
    /// choices.
    fn follow_viewed_path(
        &mut self,
        snapshot: &mut Snapshot,
        path: &[Choice<Message>],
    ) -> Result<Vec<Choice<Message>>, Refused> {
        let mut choices = Vec::new();
        for viewed in path {
            let step =
                self.possible_steps(snapshot)?.into_iter().find(|step| step.viewed == *viewed);
            let step = step.ok_or_else(|| {
                Refused::new(
                    "`[verify.forget]` forgets too much: the counterexample cannot be replayed",
                )
            })?;
            choices.extend(step.choices);
            *snapshot = step.after;
        }
        Ok(choices)
    }

    /// Describes `choice` for an error message, such as "`ping 1` to `a`".
    fn describe_choice(&self, choice: &Choice<Message>) -> String {
        let schema = &self.observable.observations.schema;
        let node = choice.loc();
        match choice {
            Choice::Deliver(flight) | Choice::Duplicate(flight) | Choice::Lose(flight) => {
                format!("`{} {}` to `{node}`", schema.header(&flight.msg), flight.msg.body)
            }
            Choice::Act(_, action) => {
                format!("`{} {}` at `{node}`", schema.header(action), action.body)
            }
            _ => format!("a step of `{node}`"),
        }
    }
}

impl Graph {
    /// Returns the index of the state with `view`. The graph must be complete, or must have just
    /// reached that state.
    fn state_index(&self, view: &View) -> u32 {
        *self.numbers.get(view).expect("a step that was compared leads here")
    }

    /// Returns the ID of the graph event for `step` in `epoch`, adding the event if it is new.
    fn intern_event(&mut self, step: &Step, epoch: bool, task: &Task<'_>) -> u32 {
        let (choice, _) = self.choices.insert_full((step.viewed.clone(), epoch));
        *self.events.entry((choice, step.labels.clone())).or_insert_with(|| {
            let due = task.is_due(&step.viewed).then_some(choice as u32);
            self.runs.add_event(step.viewed.clone(), due, step.labels.clone())
        })
    }

    /// Returns the choices that lead to the first snapshot of the state with index `number`.
    fn path_to(&self, number: u32) -> Vec<Choice<Message>> {
        let states = std::iter::successors(Some(number), |state| self.snapshots[*state as usize].1);
        let mut parts: Vec<_> = states.map(|state| &self.snapshots[state as usize].2[..]).collect();
        parts.reverse();
        parts.concat()
    }
}
