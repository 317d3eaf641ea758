//! Observers and monitors: properties of runs rather than of single states.
//!
//! An [`Observer`] assigns numbers, called *sights*, to what it sees in a step. Whether one sight
//! can occur after another depends on the path to a state, and a search visits each state once,
//! however many paths lead there. So it stores *marks* with each state: a mark ([`MonitorState`])
//! is set if **some** path to the state has the sights that it requires. Marks are propagated along
//! every transition, and a state is explored again if another path adds marks to it. A
//! [`BadTransition`], also called an *alarm*, is a sight in a state with a certain mark: some run
//! then contains all of these sights in this order.

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::{Loc, Process, Send};
use smallvec::SmallVec;

use crate::automaton::Automaton;
use crate::bijection::{Pairing, Shown};
use crate::ids::{IdVec, SightId};
use crate::model::Stops;

/// Sees the steps of processes.
pub trait Observer<P: Process> {
    /// Returns the sights of a step in which the process at `loc` handled `msg` and sent `sends`.
    /// It may remove messages from `sends` that are meant only for the observer. Called once for
    /// each distinct step of a process, however often a search takes it.
    ///
    /// The sights of one step must not affect the same marks, nor marks that another of them
    /// depends on.
    fn see(&mut self, loc: Loc, msg: &P::Msg, sends: &mut Vec<Send<P::Msg>>) -> Vec<SightId>;

    /// Whether an action that stays possible eventually happens.
    fn is_fair(&self, _action: &P::Msg) -> bool {
        false
    }

    /// The monitor that evaluates the sights. Its marks are read only when the search begins;
    /// alarms and the sights that end marks may be added with every new sight.
    fn rules(&self) -> &Monitor;

    /// Extends a [lazy](Monitor::lazy) monitor by the step that a sight takes from a stage.
    fn extend(&mut self, _stage: u32, _sight: SightId) {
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

/// An observer that sees nothing.
pub(crate) struct Blind(pub(crate) Monitor);

impl<P: Process> Observer<P> for Blind {
    fn see(&mut self, _: Loc, _: &P::Msg, _: &mut Vec<Send<P::Msg>>) -> Vec<SightId> {
        Vec::new()
    }

    fn rules(&self) -> &Monitor {
        &self.0
    }
}

/// A mark: what some path to a state has seen.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MonitorState {
    /// Whether it is set initially.
    pub is_first: bool,
    /// The sights that set it, each with the mark that must be set before, if any.
    pub from: BTreeSet<(Option<usize>, SightId)>,
    /// The sights that clear it. One that also sets it leaves it set.
    pub until: BTreeSet<SightId>,
}

impl MonitorState {
    /// A mark that any sight in `at` sets if the mark `after` is already set. If `at` is empty, the
    /// mark is set initially.
    pub fn new(after: Option<usize>, at: BTreeSet<SightId>, until: BTreeSet<SightId>) -> Self {
        let is_first = at.is_empty();
        Self { is_first, from: at.into_iter().map(|at| (after, at)).collect(), until }
    }
}

/// A violation: a sight in a state with a mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct BadTransition {
    /// The mark; `None` if the sight alone is a violation.
    pub after: Option<usize>,
    /// The sight.
    pub at: SightId,
}

/// The visibility of a sight: the other sights relative to which its order matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Visibility {
    /// No property uses this sight.
    Unseen,
    /// Its order does not matter.
    Free,
    /// Its order matters among the sights of one location.
    Local,
    /// Its order matters among all sights.
    Global,
}

/// Marks and alarms.
#[derive(Clone, Debug, Default)]
pub struct Monitor {
    marks: Vec<MonitorState>,
    /// The effects of each sight. Those that come after the last entry have none.
    sights: IdVec<SightId, Sight>,
    /// The marks that must not be set when a run is complete.
    due: Vec<usize>,
    /// Whether sights take steps in an automaton, whose state a search stores as a stage.
    has_stages: bool,
    /// The specification that the observed one refines.
    refined: Automaton,
    /// For each sight, the steps that it takes in the refined specification, in order; `None`
    /// stands for a step that is never possible.
    taken: IdVec<SightId, Vec<Option<u32>>>,
    /// The steps of an automaton that is computed during the search and replaces `refined`, each
    /// with the stage after it; `None` stands for a step that the automaton refuses.
    lazy: Option<BTreeMap<(u32, SightId), Option<u32>>>,
    /// The nodes that may stop for good. A run can be complete although messages to them are in
    /// flight.
    stops: Stops,
    /// The number of alarms, and of sights that set and clear marks, that were added.
    changes: usize,
}

/// The effects of a sight.
#[derive(Clone, Debug, Default)]
struct Sight {
    /// The marks that it sets, each with the mark that must be set before.
    sets: Vec<(Option<usize>, usize)>,
    ends: Vec<usize>,
    /// The marks with which it is an alarm.
    alarms: Vec<Option<usize>>,
}

impl Monitor {
    /// A monitor with those marks and without alarms.
    pub fn new(marks: Vec<MonitorState>) -> Self {
        let mut rules = Self::default();
        for (number, mark) in marks.iter().enumerate() {
            for (after, at) in &mark.from {
                rules.sight(*at).sets.push((*after, number));
            }
            for end in &mark.until {
                rules.sight(*end).ends.push(number);
            }
        }
        Self { marks, ..rules }
    }

    /// The marks.
    pub fn marks(&self) -> &[MonitorState] {
        &self.marks
    }

    /// Adds an alarm.
    pub fn alarm(&mut self, alarm: BadTransition) {
        self.changes += 1;
        self.sight(alarm.at).alarms.push(alarm.after);
    }

    /// All alarms.
    pub fn all_alarms(&self) -> Vec<BadTransition> {
        let of = |(at, sight): (SightId, &Sight)| {
            sight.alarms.clone().into_iter().map(move |after| BadTransition { after, at })
        };
        self.sights.entries().flat_map(of).collect()
    }

    /// Declares that a mark must not be set when a run is complete, or stay set for ever. Only
    /// [`explore_with`](crate::explore_with) and [`StateGraph`](crate::StateGraph) check that.
    pub fn due(&mut self, mark: usize) {
        self.due.push(mark);
    }

    /// A monitor without marks and alarms, for a system that refines a specification. Only
    /// [`refine`](crate::refine) checks that.
    pub fn refining(refined: Automaton) -> Self {
        Self { has_stages: true, refined, ..Self::default() }
    }

    /// Says which steps the next sight takes in the refined specification, in order; `None` stands
    /// for a step that is never possible.
    pub fn take(&mut self, steps: Vec<Option<u32>>) -> SightId {
        self.taken.push(steps)
    }

    /// A monitor for a deterministic automaton whose steps the observer
    /// [computes](Observer::extend) when [`refine`](crate::refine) needs them. The first stage is
    /// 0, and a step of the system has at most one sight.
    pub fn lazy() -> Self {
        Self { has_stages: true, lazy: Some(BTreeMap::new()), ..Self::default() }
    }

    /// Adds a step to a lazy monitor; `after` is `None` if the automaton refuses it.
    pub fn add_step(&mut self, stage: u32, sight: SightId, after: Option<u32>) {
        self.lazy.as_mut().expect("the monitor is lazy").insert((stage, sight), after);
    }

    pub(crate) fn is_lazy(&self) -> bool {
        self.lazy.is_some()
    }

    /// Whether a lazy monitor has a step.
    pub fn knows_step(&self, stage: u32, sight: SightId) -> bool {
        self.lazy.as_ref().is_some_and(|steps| steps.contains_key(&(stage, sight)))
    }

    /// The stage after some sights; `None` if the automaton refuses them, or a lazy monitor does
    /// not have their step.
    pub(crate) fn refined(&self, stage: u32, sights: &[SightId]) -> Option<u32> {
        if let Some(steps) = &self.lazy {
            return sights.iter().try_fold(stage, |stage, sight| *steps.get(&(stage, *sight))?);
        }
        let steps = sights.iter().flat_map(|sight| &self.taken[*sight]);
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

    /// Adds a sight that clears a mark.
    pub fn end(&mut self, mark: usize, at: SightId) {
        if self.marks[mark].until.insert(at) {
            self.changes += 1;
            self.sight(at).ends.push(mark);
        }
    }

    /// Adds a sight that sets `mark` if the mark `after` is already set.
    pub fn enter(&mut self, after: Option<usize>, at: SightId, mark: usize) {
        if self.marks[mark].from.insert((after, at)) {
            self.changes += 1;
            self.sight(at).sets.push((after, mark));
        }
    }

    /// The number of changes to alarms, and to the sights that set and clear marks.
    pub(crate) fn changes(&self) -> usize {
        self.changes
    }

    fn sight(&mut self, sight: SightId) -> &mut Sight {
        while self.sights.len() <= sight.index() {
            self.sights.push(Sight::default());
        }
        &mut self.sights[sight]
    }

    /// The marks of the initial state.
    pub(crate) fn initial(&self) -> Vec<u64> {
        let mut marks = vec![0; self.marks.len().div_ceil(64)];
        let set = self.marks.iter().enumerate().filter(|(_, mark)| mark.is_first);
        set.for_each(|(number, _)| put(&mut marks, number, true));
        marks
    }

    /// The alarms of a sight in a state with those marks.
    pub(crate) fn alarms(
        &self,
        sight: SightId,
        marks: &[u64],
    ) -> impl Iterator<Item = BadTransition> {
        let rules = self.sights.get(sight).into_iter();
        let alarms = rules.flat_map(|rules| rules.alarms.iter().copied());
        let off = alarms.filter(|after| after.is_none_or(|mark| has(marks, mark)));
        off.map(move |after| BadTransition { after, at: sight })
    }

    /// Updates the marks for a sight.
    pub(crate) fn follow(&self, sight: SightId, marks: &mut [u64]) {
        let Some(rules) = self.sights.get(sight) else { return };
        let before = SmallVec::<[u64; 16]>::from_slice(marks);
        rules.ends.iter().for_each(|mark| put(marks, *mark, false));
        for (after, mark) in &rules.sets {
            if after.is_none_or(|after| has(&before, after)) {
                put(marks, *mark, true);
            }
        }
    }

    /// Whether steps with these sights change nothing for a path with those marks, wherever on the
    /// path they happen.
    pub(crate) fn ignores(&self, sights: &[SightId], marks: &[u64]) -> bool {
        let is_set = |mark: &Option<usize>| mark.is_none_or(|mark| has(marks, mark));
        let ignores = |sight: &SightId| {
            self.sights.get(*sight).is_none_or(|rules| {
                rules.ends.is_empty()
                    && !rules.alarms.iter().any(is_set)
                    && rules.sets.iter().all(|(after, mark)| has(marks, *mark) || !is_set(after))
            })
        };
        sights.iter().all(ignores)
    }

    /// The marks that follow from one mark at a step with these sights. `None` stands for the
    /// condition that always holds.
    pub(crate) fn after(&self, mark: Option<usize>, sights: &[SightId]) -> Vec<Option<usize>> {
        let rules = sights.iter().filter_map(|sight| self.sights.get(*sight));
        let set = rules.flat_map(|rules| &rules.sets).filter(|(after, _)| *after == mark);
        let stays = mark.is_none_or(|mark| !self.clears(mark, sights));
        stays.then_some(mark).into_iter().chain(set.map(|(_, next)| Some(*next))).collect()
    }

    /// Whether one of these sights clears a mark.
    pub(crate) fn clears(&self, mark: usize, sights: &[SightId]) -> bool {
        sights.iter().any(|sight| self.marks[mark].until.contains(sight))
    }

    /// Whether one of these sights is an alarm after a mark.
    pub(crate) fn is_alarm(&self, mark: Option<usize>, sights: &[SightId]) -> bool {
        let mut rules = sights.iter().filter_map(|sight| self.sights.get(*sight));
        rules.any(|rules| rules.alarms.contains(&mark))
    }

    /// The number of rules that a sight has. It grows when the observer adds one.
    pub(crate) fn rules_of(&self, sight: SightId) -> usize {
        let rules = self.sights.get(sight);
        rules.map_or(0, |rules| rules.sets.len() + rules.ends.len() + rules.alarms.len())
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
    /// image; `None` if the monitor does not treat sights and their images alike. `shown` contains
    /// the sights of steps with those of their images. Sights that have not occurred yet do not
    /// matter.
    pub(crate) fn reflected(&self, shown: &Shown) -> Option<Vec<usize>> {
        // The image of a state keeps its stage, so the image of a step has to keep its sights.
        if self.has_stages && shown.iter().any(|(sights, image)| sights != image) {
            return None;
        }
        let matters = |sight: &&SightId| self.sights.get(**sight).is_some_and(Sight::matters);
        let mut images = Pairing::new();
        for (sights, image) in shown {
            let sights: Vec<SightId> = sights.iter().filter(matters).copied().collect();
            let image: Vec<SightId> = image.iter().filter(matters).copied().collect();
            let mut both = sights.iter().zip(&image);
            if sights.len() != image.len()
                || !both.all(|(sight, image)| images.join(*sight, *image))
            {
                return None;
            }
        }
        let identity = |at: &SightId| images.get(*at).map(|_| *at);
        let image = |at: &SightId| images.get(*at);
        // First the marks, then their images. Those of one class are always set together.
        let count = self.marks.len();
        let mut classes = vec![0; 2 * count];
        loop {
            let mut numbers = BTreeMap::new();
            let mut finer = Vec::with_capacity(classes.len());
            for (at, class) in classes.iter().enumerate() {
                let mark = &self.marks[at % count];
                let others = &classes[at / count * count..];
                let conditions = match at < count {
                    true => mark.seen_as(others, identity),
                    false => mark.seen_as(others, image),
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
        let mut alarms = BTreeSet::new();
        let mut images = BTreeSet::new();
        for (sight, rules) in self.sights.entries() {
            let Some(other) = image(&sight) else { continue };
            alarms.extend(rules.alarms.iter().map(|after| (class(*after, 0), sight)));
            images.extend(rules.alarms.iter().map(|after| (class(*after, count), other)));
        }
        let source = |mark: usize| (0..count).find(|other| classes[count + other] == classes[mark]);
        (alarms == images).then(|| (0..count).map(source).collect())?
    }
}

/// The conditions for a mark, with the numbers of marks and sights replaced.
type Conditions = (bool, BTreeSet<(Option<usize>, SightId)>, BTreeSet<SightId>);

impl MonitorState {
    fn seen_as(&self, marks: &[usize], sight: impl Fn(&SightId) -> Option<SightId>) -> Conditions {
        let from = self.from.iter();
        let from = from.filter_map(|(after, at)| Some((after.map(|mark| marks[mark]), sight(at)?)));
        (self.is_first, from.collect(), self.until.iter().filter_map(&sight).collect())
    }
}

impl Sight {
    /// Whether the monitor uses the sight.
    fn matters(&self) -> bool {
        !(self.sets.is_empty() && self.ends.is_empty() && self.alarms.is_empty())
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
