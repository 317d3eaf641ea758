//! Observers and monitors: properties of runs rather than of single states.
//!
//! An [`Observer`] gives each step *labels*, which identify the values that properties observe in
//! it. A [`Monitor`] is a nondeterministic automaton over these labels. Its state depends on the
//! path to a state of the system, but a search stores each state once, however many paths lead
//! there. So it stores one bit with the state for each [`MonitorState`], a *mark*, which is set if
//! **some** path takes the monitor there. Marks are propagated along every transition, and a state
//! is explored again if another path adds marks to it. A [`BadTransition`] is a label that violates
//! a property in a state with a certain mark.

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::{Loc, Process, Send};
use smallvec::SmallVec;

use crate::automaton::Automaton;
use crate::bijection::{Bijection, LabelImages};
use crate::ids::{IdVec, LabelId};
use crate::model::Stops;

/// Labels the steps of processes.
pub trait Observer<P: Process> {
    /// Returns the labels of a step in which the process at `loc` handled `msg` and sent `sends`.
    /// It may remove messages from `sends` that are meant only for the observer. Called once for
    /// each distinct step of a process, however often a search takes it.
    ///
    /// The labels of one step must not affect the same marks, nor marks that another of them
    /// depends on.
    fn see(&mut self, loc: Loc, msg: &P::Msg, sends: &mut Vec<Send<P::Msg>>) -> Vec<LabelId>;

    /// Whether an action that stays possible eventually happens.
    fn is_fair(&self, _action: &P::Msg) -> bool {
        false
    }

    /// The monitor that evaluates the labels. Its marks are read only when the search begins; bad
    /// transitions and the labels that end marks may be added with every new label.
    fn rules(&self) -> &Monitor;

    /// The judge for which each reachable state has to be legitimate, if there is one. A step that
    /// changes one of its observations needs a [visible](Monitor::make_visible) label.
    fn state_judge(&mut self) -> Option<&mut dyn StateJudge<P>> {
        None
    }

    /// Extends a [lazy](Monitor::lazy) monitor by the step that a label takes from a stage, or
    /// receives the step that a monitor [awaits](Monitor::await_step). Some run has that step.
    fn extend(&mut self, _stage: u32, _label: LabelId) {
        panic!("only an observer with a lazy monitor is asked for steps");
    }

    /// Whether the search should stop after visiting `states` states, because a new search with
    /// other marks would be more useful.
    fn has_enough(&self, _states: u64) -> bool {
        false
    }

    /// The work that it has done so far, as the number of states that take about as long.
    fn work(&self) -> u64 {
        0
    }
}

/// Says which states of a system are legitimate.
pub trait StateJudge<P: Process> {
    /// A number that identifies the observation of a process at a node: equal observations have the
    /// same number; `None` if the node does not matter.
    fn observe(&mut self, loc: Loc, process: &P) -> Option<u32>;

    /// Whether a state with these observations is legitimate.
    fn is_legitimate(&mut self, observation: &Observation<P::Msg>) -> bool;
}

/// All that a [`StateJudge`] sees of a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation<M> {
    /// The nodes that matter, each with the number of its observation.
    pub nodes: Vec<(Loc, u32)>,
    /// The undelivered messages that the system [tracks](crate::Tracking), with their receivers.
    pub undelivered: Vec<(Loc, M)>,
}

/// An observer that gives no labels.
pub struct Blind<F> {
    see: F,
    rules: Monitor,
}

impl<F> Blind<F> {
    /// The observer that passes each step to a function, which may remove messages.
    pub fn new<M>(see: F) -> Self
    where
        F: FnMut(Loc, &M, &mut Vec<Send<M>>),
    {
        Self { see, rules: Monitor::default() }
    }
}

impl<P: Process, F: FnMut(Loc, &P::Msg, &mut Vec<Send<P::Msg>>)> Observer<P> for Blind<F> {
    fn see(&mut self, loc: Loc, msg: &P::Msg, sends: &mut Vec<Send<P::Msg>>) -> Vec<LabelId> {
        (self.see)(loc, msg, sends);
        Vec::new()
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }
}

/// A state of a monitor, with the transitions into it and out of it. A search stores it as a mark.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MonitorState {
    /// Whether it is set initially.
    pub is_first: bool,
    /// The labels that set it, each with the mark that must be set before, if any.
    pub from: BTreeSet<(Option<usize>, LabelId)>,
    /// The labels that clear it. One that also sets it leaves it set.
    pub until: BTreeSet<LabelId>,
}

impl MonitorState {
    /// A mark that any label in `at` sets if the mark `after` is already set. If `at` is empty, the
    /// mark is set initially.
    pub fn new(after: Option<usize>, at: BTreeSet<LabelId>, until: BTreeSet<LabelId>) -> Self {
        let is_first = at.is_empty();
        Self { is_first, from: at.into_iter().map(|at| (after, at)).collect(), until }
    }
}

/// A violation: a label in a state with a mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct BadTransition {
    /// The mark; `None` if the label alone is a violation.
    pub after: Option<usize>,
    /// The label.
    pub at: LabelId,
}

/// The visibility of a label: the other labels relative to which its order matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Visibility {
    /// No property uses this label.
    Unseen,
    /// Its order does not matter.
    Free,
    /// Its order matters among the labels of one location.
    Local,
    /// Its order matters among all labels.
    Global,
}

/// A nondeterministic automaton over labels, given by *rules*: each says that a label sets a mark,
/// clears a mark, or is a bad transition.
#[derive(Clone, Debug, Default)]
pub struct Monitor {
    marks: Vec<MonitorState>,
    /// The rules of each label. Those that come after the last entry have none.
    labels: IdVec<LabelId, LabelRules>,
    /// The marks that must not be set when a run is complete.
    due: Vec<usize>,
    /// Whether labels take steps in an automaton, whose state a search stores as a stage.
    has_stages: bool,
    /// The specification that the observed one refines.
    refined: Automaton,
    /// For each label, the steps that it takes in the refined specification, in order; `None`
    /// stands for a step that is never possible.
    taken: IdVec<LabelId, Vec<Option<u32>>>,
    /// The steps of an automaton that is computed during the search and replaces `refined`, each
    /// with the stage after it; `None` stands for a step that the automaton refuses.
    lazy: Option<BTreeMap<(u32, LabelId), Option<u32>>>,
    /// Whether the observer is still to receive a label that takes a step in `refined`.
    awaits_step: bool,
    /// The nodes that may stop for good. A run can be complete although messages to them are in
    /// flight.
    stops: Stops,
    /// The number of bad transitions, and of labels that set and clear marks, that were added.
    changes: usize,
}

/// The rules of a label.
#[derive(Clone, Debug, Default)]
struct LabelRules {
    /// The marks that it sets, each with the mark that must be set before.
    sets: Vec<(Option<usize>, usize)>,
    ends: Vec<usize>,
    /// The marks with which it is a bad transition.
    bad_transitions: Vec<Option<usize>>,
    /// Whether its steps change what a [`StateJudge`] observes.
    is_visible: bool,
}

impl Monitor {
    /// A monitor with those marks and without bad transitions.
    pub fn new(marks: Vec<MonitorState>) -> Self {
        let mut rules = Self::default();
        for (number, mark) in marks.iter().enumerate() {
            for (after, at) in &mark.from {
                rules.labels.or_default(*at).sets.push((*after, number));
            }
            for end in &mark.until {
                rules.labels.or_default(*end).ends.push(number);
            }
        }
        Self { marks, ..rules }
    }

    /// The marks.
    pub fn marks(&self) -> &[MonitorState] {
        &self.marks
    }

    /// Adds a bad transition.
    pub fn add_bad_transition(&mut self, bad_transition: BadTransition) {
        self.changes += 1;
        self.labels.or_default(bad_transition.at).bad_transitions.push(bad_transition.after);
    }

    /// Declares that the steps with a label change what a [`StateJudge`] observes, so that no
    /// reduction may skip the states between them.
    pub fn make_visible(&mut self, label: LabelId) {
        self.changes += 1;
        self.labels.or_default(label).is_visible = true;
    }

    /// Whether one of these labels was [made visible](Self::make_visible).
    pub(crate) fn is_visible(&self, labels: &[LabelId]) -> bool {
        labels.iter().filter_map(|label| self.labels.get(*label)).any(|rules| rules.is_visible)
    }

    /// Whether labels take steps in a deterministic automaton.
    pub(crate) fn has_stages(&self) -> bool {
        self.has_stages
    }

    /// All bad transitions.
    pub fn all_bad_transitions(&self) -> Vec<BadTransition> {
        let of = |(at, label): (LabelId, &LabelRules)| {
            label.bad_transitions.clone().into_iter().map(move |after| BadTransition { after, at })
        };
        self.labels.entries().flat_map(of).collect()
    }

    /// Declares that a mark must not be set when a run is complete, or stay set for ever. Only
    /// [`explore_with`](crate::explore_with) and [`StateGraph`](crate::StateGraph) check that.
    pub fn due(&mut self, mark: usize) {
        self.due.push(mark);
    }

    /// A monitor without marks and bad transitions, for a system that refines a specification. Only
    /// [`refine`](crate::refine) and [`explore_with`](crate::explore_with) check that.
    pub fn refining(refined: Automaton) -> Self {
        Self { has_stages: true, refined, ..Self::default() }
    }

    /// Says which steps the next label takes in the refined specification, in order; `None` stands
    /// for a step that is never possible.
    pub fn take(&mut self, steps: Vec<Option<u32>>) -> LabelId {
        self.taken.push(steps)
    }

    /// A monitor for a deterministic automaton whose steps the observer
    /// [computes](Observer::extend) when a search needs them. The first stage is 0, and a step of
    /// the system has at most one label.
    pub fn lazy() -> Self {
        Self { has_stages: true, lazy: Some(BTreeMap::new()), ..Self::default() }
    }

    /// Adds a step to a lazy monitor; `after` is `None` if the automaton refuses it.
    pub fn add_step(&mut self, stage: u32, label: LabelId, after: Option<u32>) {
        self.lazy.as_mut().expect("the monitor is lazy").insert((stage, label), after);
    }

    /// Says whether the observer is to [receive](Observer::extend) the next label that a run has,
    /// and that takes a step in the refined specification.
    pub fn await_step(&mut self, awaits: bool) {
        self.awaits_step = awaits;
    }

    /// Whether a search has to ask the observer before it takes some labels.
    pub(crate) fn is_lazy(&self) -> bool {
        self.lazy.is_some() || self.awaits_step
    }

    /// Whether a search can take a label from a stage without asking the observer.
    pub fn knows_step(&self, stage: u32, label: LabelId) -> bool {
        match &self.lazy {
            Some(steps) => steps.contains_key(&(stage, label)),
            None => !self.awaits_step || self.taken[label].is_empty(),
        }
    }

    /// The stage after some labels; `None` if the automaton refuses them, or a lazy monitor does
    /// not have their step.
    pub(crate) fn refined(&self, stage: u32, labels: &[LabelId]) -> Option<u32> {
        if let Some(steps) = &self.lazy {
            return labels.iter().try_fold(stage, |stage, label| *steps.get(&(stage, *label))?);
        }
        let steps = labels.iter().flat_map(|label| &self.taken[*label]);
        steps.copied().try_fold(stage, |stage, step| self.refined.after(stage, step?))
    }

    /// Lets nodes stop for good: a run can then be complete although messages to them are in
    /// flight.
    pub fn let_stop(&mut self, stops: Stops) {
        self.stops = stops;
    }

    /// The nodes that may stop for good.
    pub(crate) fn stops(&self) -> &Stops {
        &self.stops
    }

    /// The marks that must not be set when a run is complete.
    pub(crate) fn all_due(&self) -> &[usize] {
        &self.due
    }

    /// The first mark that is set and must not be when a run is complete.
    pub(crate) fn first_due(&self, marks: &[u64]) -> Option<usize> {
        self.due.iter().copied().find(|mark| has(marks, *mark))
    }

    /// Adds a label that clears a mark.
    pub fn end(&mut self, mark: usize, at: LabelId) {
        if self.marks[mark].until.insert(at) {
            self.changes += 1;
            self.labels.or_default(at).ends.push(mark);
        }
    }

    /// Adds a label that sets `mark` if the mark `after` is already set.
    pub fn enter(&mut self, after: Option<usize>, at: LabelId, mark: usize) {
        if self.marks[mark].from.insert((after, at)) {
            self.changes += 1;
            self.labels.or_default(at).sets.push((after, mark));
        }
    }

    /// The number of changes to bad transitions, and to the labels that set and clear marks.
    pub(crate) fn changes(&self) -> usize {
        self.changes
    }

    /// The marks of the initial state.
    pub(crate) fn initial(&self) -> Vec<u64> {
        let mut marks = vec![0; self.marks.len().div_ceil(64)];
        let set = self.marks.iter().enumerate().filter(|(_, mark)| mark.is_first);
        set.for_each(|(number, _)| put(&mut marks, number, true));
        marks
    }

    /// The bad transitions of a label in a state with those marks.
    pub(crate) fn bad_transitions(
        &self,
        label: LabelId,
        marks: &[u64],
    ) -> impl Iterator<Item = BadTransition> {
        let rules = self.labels.get(label).into_iter();
        let bad_transitions = rules.flat_map(|rules| rules.bad_transitions.iter().copied());
        let off = bad_transitions.filter(|after| after.is_none_or(|mark| has(marks, mark)));
        off.map(move |after| BadTransition { after, at: label })
    }

    /// Updates the marks for a label.
    pub(crate) fn follow(&self, label: LabelId, marks: &mut [u64]) {
        let Some(rules) = self.labels.get(label) else { return };
        let before = SmallVec::<[u64; 16]>::from_slice(marks);
        rules.ends.iter().for_each(|mark| put(marks, *mark, false));
        for (after, mark) in &rules.sets {
            if after.is_none_or(|after| has(&before, after)) {
                put(marks, *mark, true);
            }
        }
    }

    /// Whether steps with these labels change nothing for a path with those marks, wherever on the
    /// path they happen.
    pub(crate) fn ignores(&self, labels: &[LabelId], marks: &[u64]) -> bool {
        let is_set = |mark: &Option<usize>| mark.is_none_or(|mark| has(marks, mark));
        let ignores = |label: &LabelId| {
            self.labels.get(*label).is_none_or(|rules| {
                rules.ends.is_empty()
                    && !rules.is_visible
                    && !rules.bad_transitions.iter().any(is_set)
                    && rules.sets.iter().all(|(after, mark)| has(marks, *mark) || !is_set(after))
            })
        };
        labels.iter().all(ignores)
    }

    /// The marks that follow from one mark at a step with these labels. `None` stands for the
    /// condition that always holds.
    pub(crate) fn after(&self, mark: Option<usize>, labels: &[LabelId]) -> Vec<Option<usize>> {
        let rules = labels.iter().filter_map(|label| self.labels.get(*label));
        let set = rules.flat_map(|rules| &rules.sets).filter(|(after, _)| *after == mark);
        let stays = mark.is_none_or(|mark| !self.clears(mark, labels));
        stays.then_some(mark).into_iter().chain(set.map(|(_, next)| Some(*next))).collect()
    }

    /// Whether one of these labels clears a mark.
    pub(crate) fn clears(&self, mark: usize, labels: &[LabelId]) -> bool {
        labels.iter().any(|label| self.marks[mark].until.contains(label))
    }

    /// Whether one of these labels is a bad transition after a mark.
    pub(crate) fn is_bad_transition(&self, mark: Option<usize>, labels: &[LabelId]) -> bool {
        let mut rules = labels.iter().filter_map(|label| self.labels.get(*label));
        rules.any(|rules| rules.bad_transitions.contains(&mark))
    }

    /// The number of rules that a label has. It grows when the observer adds one.
    pub(crate) fn rules_of(&self, label: LabelId) -> usize {
        let rules = self.labels.get(label);
        rules.map_or(0, |rules| rules.sets.len() + rules.ends.len() + rules.bad_transitions.len())
    }

    /// Whether a label changes no mark, stage or observed state, and is no bad transition.
    pub(crate) fn never_reads(&self, label: LabelId) -> bool {
        !self.has_stages && self.rules_of(label) == 0 && !self.is_visible(&[label])
    }

    /// A mark and all marks that can lead to it.
    pub(crate) fn leading_to(&self, mark: usize) -> BTreeSet<usize> {
        let mut found = BTreeSet::from([mark]);
        let mut left = vec![mark];
        while let Some(mark) = left.pop() {
            let before = self.marks[mark].from.iter().filter_map(|(after, _)| *after);
            left.extend(before.filter(|before| found.insert(*before)));
        }
        found
    }
}

impl Monitor {
    /// For each mark `m`, a mark that is set in a state exactly when `m` is set in the state's
    /// image; `None` if the monitor does not treat labels and their images alike. `label_images`
    /// contains the labels of steps with those of their images. Labels that have not occurred yet
    /// do not matter.
    pub fn mark_images(&self, label_images: &LabelImages) -> Option<Vec<usize>> {
        // The image of a state keeps its stage, so the image of a step has to keep its labels.
        if self.has_stages && label_images.iter().any(|(labels, image)| labels != image) {
            return None;
        }
        let matters = |label: &&LabelId| self.labels.get(**label).is_some_and(LabelRules::matters);
        let mut images = Bijection::new();
        for (labels, image) in label_images {
            let labels: Vec<LabelId> = labels.iter().filter(matters).copied().collect();
            let image: Vec<LabelId> = image.iter().filter(matters).copied().collect();
            let mut both = labels.iter().zip(&image);
            if labels.len() != image.len()
                || !both.all(|(label, image)| images.join(*label, *image))
            {
                return None;
            }
        }
        let identity = |at: &LabelId| images.get(*at).map(|_| *at);
        let image = |at: &LabelId| images.get(*at);
        // First the marks, then their images. Those of one class are always set together.
        let count = self.marks.len();
        let mut classes = vec![0; 2 * count];
        loop {
            let mut numbers = BTreeMap::new();
            let mut finer = Vec::with_capacity(classes.len());
            for (at, class) in classes.iter().enumerate() {
                let mark = &self.marks[at % count];
                let others = &classes[at / count * count..];
                let conditions = if at < count {
                    mark.seen_as(others, identity)
                } else {
                    mark.seen_as(others, image)
                };
                let next = numbers.len();
                finer.push(*numbers.entry((*class, conditions)).or_insert(next));
            }
            if finer == classes {
                break;
            }
            classes = finer;
        }
        let class = |after: Option<usize>, first: usize| after.map(|after| classes[first + after]);
        let mut bad_transitions = BTreeSet::new();
        let mut images = BTreeSet::new();
        for (label, rules) in self.labels.entries() {
            let Some(other) = image(&label) else { continue };
            bad_transitions
                .extend(rules.bad_transitions.iter().map(|after| (class(*after, 0), label)));
            images.extend(rules.bad_transitions.iter().map(|after| (class(*after, count), other)));
        }
        let source = |mark: usize| (0..count).find(|other| classes[count + other] == classes[mark]);
        (bad_transitions == images).then(|| (0..count).map(source).collect())?
    }
}

/// The conditions for a mark, with the numbers of marks and labels replaced.
type Conditions = (bool, BTreeSet<(Option<usize>, LabelId)>, BTreeSet<LabelId>);

impl MonitorState {
    fn seen_as(&self, marks: &[usize], label: impl Fn(&LabelId) -> Option<LabelId>) -> Conditions {
        let from = self.from.iter();
        let from = from.filter_map(|(after, at)| Some((after.map(|mark| marks[mark]), label(at)?)));
        (self.is_first, from.collect(), self.until.iter().filter_map(&label).collect())
    }
}

impl LabelRules {
    /// Whether the monitor uses the label.
    fn matters(&self) -> bool {
        !(self.sets.is_empty() && self.ends.is_empty() && self.bad_transitions.is_empty())
    }
}

/// Whether a mark is set.
pub(crate) fn has(marks: &[u64], mark: usize) -> bool {
    marks[mark / 64] >> (mark % 64) & 1 == 1
}

/// Sets or clears a mark.
pub(crate) fn put(marks: &mut [u64], mark: usize, set: bool) {
    let word = &mut marks[mark / 64];
    *word = *word & !(1 << (mark % 64)) | u64::from(set) << (mark % 64);
}
