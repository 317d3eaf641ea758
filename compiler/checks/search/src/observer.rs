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
    /// Two labels of one step must not change the same mark, and neither may change a mark that the
    /// other depends on.
    fn label_step(&mut self, loc: Loc, msg: &P::Msg, sends: &mut Vec<Send<P::Msg>>)
    -> Vec<LabelId>;

    /// Returns whether `action` is weakly fair: if it stays enabled, it eventually happens.
    fn is_fair(&self, _action: &P::Msg) -> bool {
        false
    }

    /// Returns the monitor that evaluates the labels. Its marks are read only when the search
    /// begins. Bad transitions, and labels that clear marks, may be added with every new label.
    fn rules(&self) -> &Monitor;

    /// Returns the judge that must accept every reachable state, if there is one. A step that
    /// changes what the judge observes needs a [visible](Monitor::make_visible) label.
    fn state_judge(&mut self) -> Option<&mut dyn StateJudge<P>> {
        None
    }

    /// Reports that some run takes `label` from the automaton state `stage`. The observer then adds
    /// that step to its [lazy](Monitor::lazy) monitor, or receives it as the step that its monitor
    /// [awaits](Monitor::await_step).
    fn extend_monitor(&mut self, _stage: u32, _label: LabelId) {
        panic!("only an observer with a lazy monitor is asked for steps");
    }

    /// Whether the search should stop after visiting `states` states, because a new search with
    /// other marks would be more useful.
    fn should_stop_search(&self, _states: u64) -> bool {
        false
    }

    /// Returns the work that the observer has done so far, as the number of states that a search
    /// visits in about the same time.
    fn work_done(&self) -> u64 {
        0
    }
}

/// Decides which states of a system are legitimate.
pub trait StateJudge<P: Process> {
    /// Returns an ID for what the judge observes of `process` at `loc`, or `None` if the judge
    /// ignores this node. Equal observations have the same ID.
    fn observe(&mut self, loc: Loc, process: &P) -> Option<u32>;

    /// Whether a state with these observations is legitimate.
    fn is_legitimate(&mut self, observation: &Observation<P::Msg>) -> bool;
}

/// Everything that a [`StateJudge`] sees of a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation<M> {
    /// The nodes that the judge looks at, each with the ID of its observation.
    pub nodes: Vec<(Loc, u32)>,
    /// The undelivered messages that the system [tracks](crate::Tracking), with their receivers.
    pub undelivered: Vec<(Loc, M)>,
}

/// An observer that assigns no labels to steps.
pub struct Blind<F> {
    see: F,
    rules: Monitor,
}

impl<F> Blind<F> {
    /// Creates an observer that passes each step to `see`, which may remove sent messages.
    pub fn new<M>(see: F) -> Self
    where
        F: FnMut(Loc, &M, &mut Vec<Send<M>>),
    {
        Self { see, rules: Monitor::default() }
    }
}

impl<P: Process, F: FnMut(Loc, &P::Msg, &mut Vec<Send<P::Msg>>)> Observer<P> for Blind<F> {
    fn label_step(
        &mut self,
        loc: Loc,
        msg: &P::Msg,
        sends: &mut Vec<Send<P::Msg>>,
    ) -> Vec<LabelId> {
        (self.see)(loc, msg, sends);
        Vec::new()
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }
}

/// A state of a monitor, with its incoming and outgoing transitions. A search stores it as one bit,
/// called a mark.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MonitorState {
    /// Whether the mark is set in the initial state.
    pub is_first: bool,
    /// The labels that set this mark, each with the mark that must already be set, if any.
    pub from: BTreeSet<(Option<usize>, LabelId)>,
    /// The labels that clear this mark. A label that both sets and clears the mark leaves it set.
    pub until: BTreeSet<LabelId>,
}

impl MonitorState {
    /// Creates a mark that any label in `at` sets if the mark `after` is already set, and that any
    /// label in `until` clears. If `at` is empty, the mark is set initially.
    pub fn new(after: Option<usize>, at: BTreeSet<LabelId>, until: BTreeSet<LabelId>) -> Self {
        let is_first = at.is_empty();
        Self { is_first, from: at.into_iter().map(|at| (after, at)).collect(), until }
    }
}

/// A safety violation: the label `at` occurs in a state in which the mark `after` is set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct BadTransition {
    /// The mark that must be set, or `None` if the label alone is a violation.
    pub after: Option<usize>,
    /// The label.
    pub at: LabelId,
}

/// The visibility of a label, which says whether its order relative to other labels matters to a
/// property.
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
    /// The rules of each label. Labels beyond the last entry have no rules.
    labels: IdVec<LabelId, LabelRules>,
    /// The marks that must not be set when a run is complete.
    due: Vec<usize>,
    /// Whether labels drive a deterministic automaton. A search stores the automaton's state (the
    /// stage) with each state.
    has_stages: bool,
    /// The automaton of the abstract specification that the observed system must refine.
    refined: Automaton,
    /// For each label, the steps that it takes in the refined specification, in order; `None`
    /// stands for a step that is never possible.
    taken: IdVec<LabelId, Vec<Option<u32>>>,
    /// The transitions of an automaton that is computed during the search and replaces `refined`.
    /// Each maps a stage and a label to the next stage, or to `None` if the automaton rejects the
    /// step.
    lazy: Option<BTreeMap<(u32, LabelId), Option<u32>>>,
    /// Whether the observer is waiting to be notified of a label that takes a step in `refined`.
    awaits_step: bool,
    /// The nodes that may stop permanently. A run can be complete although messages to them are in
    /// flight.
    stops: Stops,
    /// A counter that grows whenever a rule is added or a label is made visible.
    changes: usize,
}

/// The rules of a label.
#[derive(Clone, Debug, Default)]
struct LabelRules {
    /// The marks that the label sets, as `(required mark, mark to set)` pairs.
    sets: Vec<(Option<usize>, usize)>,
    ends: Vec<usize>,
    /// The marks with which the label is a bad transition.
    bad_transitions: Vec<Option<usize>>,
    /// Whether steps with this label change what a [`StateJudge`] observes.
    is_visible: bool,
}

impl Monitor {
    /// Creates a monitor with the given `marks` and no bad transitions.
    pub fn new(marks: Vec<MonitorState>) -> Self {
        let mut rules = Self::default();
        for (number, mark) in marks.iter().enumerate() {
            for (after, at) in &mark.from {
                rules.labels.get_or_default(*at).sets.push((*after, number));
            }
            for end in &mark.until {
                rules.labels.get_or_default(*end).ends.push(number);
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
        self.labels.get_or_default(bad_transition.at).bad_transitions.push(bad_transition.after);
    }

    /// Declares that the steps with a label change what a [`StateJudge`] observes, so that no
    /// reduction may skip the states between them.
    pub fn make_visible(&mut self, label: LabelId) {
        self.changes += 1;
        self.labels.get_or_default(label).is_visible = true;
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
    /// [`explore_with_strategy`](crate::explore_with_strategy) and
    /// [`StateGraph`](crate::StateGraph) check that.
    pub fn add_due_mark(&mut self, mark: usize) {
        self.due.push(mark);
    }

    /// Creates a monitor which checks that a system refines the automaton `refined`. It has no
    /// marks or bad transitions. Only [`check_refinement`](crate::check_refinement) and
    /// [`explore_with_strategy`](crate::explore_with_strategy) check refinement.
    pub fn for_refinement(refined: Automaton) -> Self {
        Self { has_stages: true, refined, ..Self::default() }
    }

    /// Allocates the next label, and records that it takes `steps`, in order, in the refined
    /// specification. `None` stands for a step that is never possible.
    pub fn add_refinement_label(&mut self, steps: Vec<Option<u32>>) -> LabelId {
        self.taken.push(steps)
    }

    /// Creates a monitor for a deterministic automaton whose steps the observer
    /// [computes](Observer::extend_monitor) when a search needs them. The initial stage is 0, and
    /// each step of the system has at most one label.
    pub fn lazy() -> Self {
        Self { has_stages: true, lazy: Some(BTreeMap::new()), ..Self::default() }
    }

    /// Records that `label` takes a lazy monitor from `stage` to `after`. `after` is `None` if the
    /// automaton rejects the step.
    pub fn add_step(&mut self, stage: u32, label: LabelId, after: Option<u32>) {
        self.lazy.as_mut().expect("the monitor is lazy").insert((stage, label), after);
    }

    /// Sets whether the observer is to be [notified](Observer::extend_monitor) of the next label
    /// that occurs in a run and takes a step in the refined specification.
    pub fn await_step(&mut self, awaits: bool) {
        self.awaits_step = awaits;
    }

    /// Returns whether a search may have to call the observer before it can follow a label.
    pub(crate) fn is_lazy(&self) -> bool {
        self.lazy.is_some() || self.awaits_step
    }

    /// Returns whether a search can follow `label` from `stage` without calling the observer.
    pub fn knows_step(&self, stage: u32, label: LabelId) -> bool {
        match &self.lazy {
            Some(steps) => steps.contains_key(&(stage, label)),
            None => !self.awaits_step || self.taken[label].is_empty(),
        }
    }

    /// Returns the automaton state that `labels` lead to from `stage`. Returns `None` if the
    /// automaton rejects them, or if a lazy monitor lacks one of their steps.
    pub(crate) fn stage_after(&self, stage: u32, labels: &[LabelId]) -> Option<u32> {
        if let Some(steps) = &self.lazy {
            return labels.iter().try_fold(stage, |stage, label| *steps.get(&(stage, *label))?);
        }
        let steps = labels.iter().flat_map(|label| &self.taken[*label]);
        steps.copied().try_fold(stage, |stage, step| self.refined.next_state(stage, step?))
    }

    /// Allows nodes to stop permanently. A run can then be complete although messages to them are
    /// in flight.
    pub fn allow_stops(&mut self, stops: Stops) {
        self.stops = stops;
    }

    /// Returns the nodes that may stop permanently.
    pub(crate) fn stops(&self) -> &Stops {
        &self.stops
    }

    /// The marks that must not be set when a run is complete.
    pub(crate) fn due_marks(&self) -> &[usize] {
        &self.due
    }

    /// Returns the first mark that is set in `marks` although it must be clear at the end of a
    /// complete run.
    pub(crate) fn first_set_due_mark(&self, marks: &[u64]) -> Option<usize> {
        self.due.iter().copied().find(|mark| has_mark(marks, *mark))
    }

    /// Adds the rule that the label `at` clears `mark`.
    pub fn add_clearing_label(&mut self, mark: usize, at: LabelId) {
        if self.marks[mark].until.insert(at) {
            self.changes += 1;
            self.labels.get_or_default(at).ends.push(mark);
        }
    }

    /// Adds the rule that the label `at` sets `mark` if the mark `after` is already set.
    pub fn add_setting_label(&mut self, after: Option<usize>, at: LabelId, mark: usize) {
        if self.marks[mark].from.insert((after, at)) {
            self.changes += 1;
            self.labels.get_or_default(at).sets.push((after, mark));
        }
    }

    /// Returns a counter that grows whenever a rule is added or a label is made visible.
    pub(crate) fn change_count(&self) -> usize {
        self.changes
    }

    /// Returns the marks that are set in the initial state, as a bit set.
    pub(crate) fn initial_marks(&self) -> Vec<u64> {
        let mut marks = vec![0; self.marks.len().div_ceil(64)];
        let set = self.marks.iter().enumerate().filter(|(_, mark)| mark.is_first);
        set.for_each(|(number, _)| set_mark(&mut marks, number, true));
        marks
    }

    /// Returns the bad transitions that `label` triggers in a state in which `marks` are set.
    pub(crate) fn bad_transitions(
        &self,
        label: LabelId,
        marks: &[u64],
    ) -> impl Iterator<Item = BadTransition> {
        let rules = self.labels.get(label).into_iter();
        let bad_transitions = rules.flat_map(|rules| rules.bad_transitions.iter().copied());
        let off = bad_transitions.filter(|after| after.is_none_or(|mark| has_mark(marks, mark)));
        off.map(move |after| BadTransition { after, at: label })
    }

    /// Sets and clears the bits in `marks` as the rules of `label` prescribe.
    pub(crate) fn update_marks(&self, label: LabelId, marks: &mut [u64]) {
        let Some(rules) = self.labels.get(label) else { return };
        let before = SmallVec::<[u64; 16]>::from_slice(marks);
        for mark in &rules.ends {
            set_mark(marks, *mark, false);
        }
        for (after, mark) in &rules.sets {
            if after.is_none_or(|after| has_mark(&before, after)) {
                set_mark(marks, *mark, true);
            }
        }
    }

    /// Returns whether steps with `labels` have no effect on the monitor for a path on which
    /// `marks` are set, wherever on that path they happen.
    pub(crate) fn ignores_labels(&self, labels: &[LabelId], marks: &[u64]) -> bool {
        let is_set = |mark: &Option<usize>| mark.is_none_or(|mark| has_mark(marks, mark));
        let ignores = |label: &LabelId| {
            self.labels.get(*label).is_none_or(|rules| {
                rules.ends.is_empty()
                    && !rules.is_visible
                    && !rules.bad_transitions.iter().any(is_set)
                    && rules
                        .sets
                        .iter()
                        .all(|(after, mark)| has_mark(marks, *mark) || !is_set(after))
            })
        };
        labels.iter().all(ignores)
    }

    /// Returns the marks that succeed `mark` after a step with `labels`, including `mark` itself
    /// unless it is cleared. `None` stands for a mark that is always set.
    pub(crate) fn successor_marks(
        &self,
        mark: Option<usize>,
        labels: &[LabelId],
    ) -> Vec<Option<usize>> {
        let rules = labels.iter().filter_map(|label| self.labels.get(*label));
        let set = rules.flat_map(|rules| &rules.sets).filter(|(after, _)| *after == mark);
        let stays = mark.is_none_or(|mark| !self.clears_mark(mark, labels));
        stays.then_some(mark).into_iter().chain(set.map(|(_, next)| Some(*next))).collect()
    }

    /// Whether one of these labels clears a mark.
    pub(crate) fn clears_mark(&self, mark: usize, labels: &[LabelId]) -> bool {
        labels.iter().any(|label| self.marks[mark].until.contains(label))
    }

    /// Whether one of these labels is a bad transition after a mark.
    pub(crate) fn is_bad_transition(&self, mark: Option<usize>, labels: &[LabelId]) -> bool {
        let mut rules = labels.iter().filter_map(|label| self.labels.get(*label));
        rules.any(|rules| rules.bad_transitions.contains(&mark))
    }

    /// Returns the number of rules that `label` has. It grows when the observer adds a rule.
    pub(crate) fn rule_count(&self, label: LabelId) -> usize {
        let rules = self.labels.get(label);
        rules.map_or(0, |rules| rules.sets.len() + rules.ends.len() + rules.bad_transitions.len())
    }

    /// Returns whether the monitor ignores `label` entirely: the label changes no mark, stage or
    /// observed state, and is never a bad transition.
    pub(crate) fn never_reads(&self, label: LabelId) -> bool {
        !self.has_stages && self.rule_count(label) == 0 && !self.is_visible(&[label])
    }

    /// Returns `mark` and all marks from which the monitor can reach it.
    pub(crate) fn marks_leading_to(&self, mark: usize) -> BTreeSet<usize> {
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
    /// Computes how a symmetry permutes the marks. For each mark `m`, the result gives a mark that
    /// is set in a state exactly when `m` is set in the state's image. Returns `None` if the
    /// monitor treats labels and their images differently. `label_images` pairs the labels of steps
    /// with the labels of their images. Labels that have not occurred yet do not matter.
    pub fn mark_images(&self, label_images: &LabelImages) -> Option<Vec<usize>> {
        // The image of a state keeps its stage, so the image of a step has to keep its labels.
        if self.has_stages && label_images.iter().any(|(labels, image)| labels != image) {
            return None;
        }
        let matters =
            |label: &&LabelId| self.labels.get(**label).is_some_and(LabelRules::has_rules);
        let mut images = Bijection::new();
        for (labels, image) in label_images {
            let labels: Vec<LabelId> = labels.iter().filter(matters).copied().collect();
            let image: Vec<LabelId> = image.iter().filter(matters).copied().collect();
            let mut both = labels.iter().zip(&image);
            if labels.len() != image.len()
                || !both.all(|(label, image)| images.insert_pair(*label, *image))
            {
                return None;
            }
        }
        let identity = |at: &LabelId| images.get(*at).map(|_| *at);
        let image = |at: &LabelId| images.get(*at);
        // `classes` partitions the marks (first half) and their images (second half). Members of
        // one class are always set together.
        let count = self.marks.len();
        let mut classes = vec![0; 2 * count];
        loop {
            let mut numbers = BTreeMap::new();
            let mut finer = Vec::with_capacity(classes.len());
            for (at, class) in classes.iter().enumerate() {
                let mark = &self.marks[at % count];
                let others = &classes[at / count * count..];
                let conditions = if at < count {
                    mark.renamed_conditions(others, identity)
                } else {
                    mark.renamed_conditions(others, image)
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

/// The conditions under which a mark is set and cleared, with marks and labels renamed.
type Conditions = (bool, BTreeSet<(Option<usize>, LabelId)>, BTreeSet<LabelId>);

impl MonitorState {
    /// Returns the conditions of this mark, with each mark renamed by `marks` and each label by
    /// `label`. Labels that map to `None` are left out.
    fn renamed_conditions(
        &self,
        marks: &[usize],
        label: impl Fn(&LabelId) -> Option<LabelId>,
    ) -> Conditions {
        let from = self.from.iter();
        let from = from.filter_map(|(after, at)| Some((after.map(|mark| marks[mark]), label(at)?)));
        (self.is_first, from.collect(), self.until.iter().filter_map(&label).collect())
    }
}

impl LabelRules {
    /// Returns whether the label sets or clears a mark, or can be a bad transition.
    fn has_rules(&self) -> bool {
        !(self.sets.is_empty() && self.ends.is_empty() && self.bad_transitions.is_empty())
    }
}

/// Returns whether `mark` is set in the bit set `marks`.
pub(crate) fn has_mark(marks: &[u64], mark: usize) -> bool {
    marks[mark / 64] >> (mark % 64) & 1 == 1
}

/// Sets or clears a mark.
pub(crate) fn set_mark(marks: &mut [u64], mark: usize, set: bool) {
    let word = &mut marks[mark / 64];
    *word = *word & !(1 << (mark % 64)) | u64::from(set) << (mark % 64);
}
