//! A claim with what a search has observed of it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_check::{ResponseProperty, SightId, Visibility};
use evc_claims::{Automaton, Letter, Observed, Reading, Refused, Truth};
use evc_reference::datum::{Universe, Unseen};
use evc_reference::{Claim, Output, Reference};
use evc_runtime::{Header, Loc, Value};

use super::residuals::{Goal, Residuals};

/// The maximum number of steps between residuals that are computed for a claim.
const WORK_MAX: u64 = 20_000_000;

/// Why a claim with too many residuals is not evaluated.
pub(super) const TOO_MANY: &str = "it has too many different observations to compare them all";

/// The maximum number of response properties of which a claim consists.
const PROMISES_MAX: usize = 1_000;

/// The maximum number of sequences of residuals that are tried to find them.
const WAYS_MAX: usize = 20_000;

/// What a claim can observe in a step: the location, the values of the observed classes, and the
/// observed messages that leave the system.
pub(super) type Seen = (Loc, Vec<Vec<Value>>, Vec<Output>);

/// A claim with its observations.
#[derive(Clone)]
pub struct MonitoredClaim {
    /// The claim.
    pub claim: Claim,
    automaton: Automaton,
    pub(super) residuals: Residuals,
    /// Finds out whether the claim says something of any run, until it does.
    application: Option<Box<(Automaton, Residuals)>>,
    /// The classes that it observes.
    pub(crate) observed: Arc<[Observed]>,
    /// The index of its first observation.
    pub(crate) first: usize,
    /// The headers of the messages that it observes.
    pub(super) headers: BTreeSet<Header>,
    /// The sights of what was observed.
    pub(super) known: BTreeMap<Seen, Option<SightId>>,
    /// The sights by the letters of both automata.
    sights: BTreeMap<(Option<Letter>, Option<Letter>), SightId>,
    /// For each residual, its mark in the current search.
    pub(super) marks: Vec<Option<usize>>,
    /// For each residual, whether every state of the current search has it.
    pub(super) always: Vec<bool>,
    /// Whether it is proved, so that the search only has to find out whether it is vacuous.
    pub is_certain: bool,
    /// Whether it belongs to the analysis of single processes.
    pub(super) is_hasty: bool,
    /// Whether it is left to the liveness check.
    pub is_put_off: bool,
    /// Whether a run was found that violates it.
    pub is_broken: bool,
    /// Why it cannot be evaluated, if so.
    pub obstacle: Option<String>,
}

impl MonitoredClaim {
    /// A claim of a specification. `first` is the index of its first observation.
    pub(crate) fn new(
        reference: &Reference,
        universe: &Universe,
        claim: Claim,
        first: usize,
    ) -> Result<Self, Refused> {
        let mut automaton = Automaton::of_violation(reference, universe.clone(), claim)?;
        let observed = automaton.observed().clone();
        let mut application =
            Automaton::of_application(reference, universe.clone(), claim, &observed)?;
        let observed = application.observed().clone();
        let residuals = Residuals::new(&mut automaton, Goal::Now, WORK_MAX);
        let applied = Residuals::new(&mut application, Goal::Now, WORK_MAX);
        let mut own = Self {
            claim,
            automaton,
            residuals,
            application: Some(Box::new((application, applied))),
            observed,
            first,
            headers: reference.observed_headers(claim),
            known: BTreeMap::new(),
            sights: BTreeMap::new(),
            marks: Vec::new(),
            always: Vec::new(),
            is_certain: false,
            is_hasty: false,
            is_put_off: false,
            is_broken: false,
            obstacle: None,
        };
        own.see_application();
        own.doubt();
        Ok(own)
    }

    /// The same claim, before anything was observed. Its residuals are those that reach a goal.
    pub(super) fn anew(&self, goal: Goal, work: Option<u64>) -> Self {
        let mut own = self.clone();
        own.residuals = Residuals::new(&mut own.automaton, goal, work.unwrap_or(WORK_MAX));
        if let Some(application) = &mut own.application {
            application.1 = Residuals::new(&mut application.0, Goal::Now, WORK_MAX);
        }
        own.is_hasty = work.is_some();
        (own.is_certain, own.is_put_off, own.is_broken, own.obstacle) = (false, false, false, None);
        own.doubt();
        (own.known, own.sights) = (BTreeMap::new(), BTreeMap::new());
        (own.marks, own.always) = (Vec::new(), Vec::new());
        own
    }

    /// Whether it is not vacuous.
    pub fn applies(&self) -> bool {
        self.application.is_none()
    }

    /// Whether a search still has to decide something about it.
    pub(super) fn is_open(&self) -> bool {
        self.obstacle.is_none() && !self.is_put_off
    }

    /// Whether only complete runs violate it.
    pub fn is_promise(&mut self) -> bool {
        self.automaton.is_promise()
    }

    /// Whether complete runs may violate it of which no beginning does.
    pub fn needs_complete_runs(&self) -> bool {
        self.residuals.all.iter().any(|own| own.now == Truth::False && own.at_end != Truth::False)
    }

    /// Whether a residual is a violation. The analysis of single processes does not know when a run
    /// is complete, so all counts that would be one if nothing more happened.
    pub(super) fn is_violation(&self, residual: usize) -> bool {
        let own = &self.residuals.all[residual];
        own.now != Truth::False || self.is_hasty && own.at_end != Truth::False
    }

    /// Whether a run without events may violate it.
    pub(super) fn begins_open(&self) -> bool {
        (0..self.residuals.first).any(|own| self.is_violation(own))
    }

    /// Whether it is violated before any event.
    pub fn begins_false(&self) -> bool {
        self.residuals.all.iter().take(self.residuals.first).any(|own| own.now == Truth::True)
    }

    /// Whether `before` was interpreted as "earlier in the run", and this can make a difference.
    pub fn is_strict(&self) -> bool {
        self.automaton.reading() == Reading::Other
    }

    /// The types of which only some values were tried, with their number.
    pub fn samples(&self) -> Vec<(String, usize)> {
        self.residuals.samples.clone().into_iter().collect()
    }

    /// Takes all values into account that have occurred so far.
    pub(super) fn refine(&mut self) {
        if self.obstacle.is_none() {
            match self.residuals.refine(&mut self.automaton) {
                Ok(true) => (self.marks, self.always) = (Vec::new(), Vec::new()),
                Ok(false) => {}
                Err(_) => self.obstacle = Some(TOO_MANY.to_owned()),
            }
        }
        self.residuals.judge_again(&mut self.automaton);
        self.doubt();
    }

    /// Gives the claim up if some run cannot be judged.
    fn doubt(&mut self) {
        let unknown = self.residuals.all.iter().find_map(|own| match &own.now {
            Truth::Unknown(reason) => Some(reason.clone()),
            _ => None,
        });
        self.obstacle = self.obstacle.take().or(unknown);
    }

    /// Whether a later event can leave a residual of the current search.
    pub(super) fn is_lasting(&self, residual: usize) -> bool {
        let own = &self.residuals.all[residual];
        let stays = own.after.values().all(|after| after.contains(&residual));
        residual < self.residuals.first && stays && self.automaton.is_lasting(own.formula)
    }

    /// The sight of a step that has not been observed before, and whether it is new.
    pub(super) fn enter(
        &mut self,
        (loc, values, outputs): &Seen,
        next: SightId,
    ) -> Option<(SightId, bool)> {
        let letters = self.letters(*loc, values, outputs);
        let (letter, applied) = match letters {
            Ok(letters) => letters,
            Err(unseen) => {
                self.obstacle = Some(unseen.to_string());
                return self.is_hasty.then_some((next, true));
            }
        };
        // Processes that differ only in whether the claim says something of them must stay apart.
        let applied = applied.filter(|_| self.is_hasty);
        if letter.is_none() && applied.is_none() {
            return None;
        }
        let sight = *self.sights.entry((letter, applied)).or_insert(next);
        if sight != next {
            return Some((sight, false));
        }
        if let Some(letter) = letter.filter(|_| !self.is_certain && self.obstacle.is_none()) {
            let added = self.residuals.add(&mut self.automaton, letter, sight);
            if added.is_err() {
                self.obstacle = Some(TOO_MANY.to_owned());
            } else if self.residuals.are_many() {
                self.refine();
            }
            self.doubt();
        }
        Some((sight, true))
    }

    /// What the automata of its violation and application make of a step.
    fn letters(
        &mut self,
        loc: Loc,
        values: &[Vec<Value>],
        outputs: &[Output],
    ) -> Result<(Option<Letter>, Option<Letter>), Unseen> {
        let letter = self.automaton.letter(loc, values, outputs)?;
        let Some(application) = &mut self.application else { return Ok((letter, None)) };
        let (automaton, residuals) = &mut **application;
        let applied = automaton.letter(loc, values, outputs)?;
        if let Some(applied) = applied {
            // If there are too many combinations, some is one to which it applies.
            let is_over = residuals.add(automaton, applied, SightId::new(0)).is_err();
            if is_over {
                self.application = None;
            }
            self.see_application();
        }
        Ok((letter, applied))
    }

    fn see_application(&mut self) {
        let applies = |residuals: &Residuals| {
            residuals.all.iter().any(|residual| residual.now != Truth::False)
        };
        self.application = self.application.take().filter(|own| !applies(&own.1));
    }

    /// Among which other sights the order of its sights matters.
    pub(super) fn visibility(&self) -> Visibility {
        let all = &self.residuals.all;
        // A violation stays one, so it does not matter what a step that leads to it leaves.
        let is_violated = |next: &usize| all[*next].now != Truth::False;
        let leaves =
            |at: usize, after: &Vec<usize>| !after.contains(&at) && !after.iter().any(is_violated);
        let is_left = all
            .iter()
            .enumerate()
            .filter(|(_, own)| own.now == Truth::False)
            .any(|(at, own)| own.after.values().any(|after| leaves(at, after)));
        if is_left || self.obstacle.is_some() {
            return Visibility::Global;
        }
        match (self.automaton.is_ordered(), self.automaton.reading()) {
            (false, _) => Visibility::Free,
            (true, Reading::Irrelevant) => Visibility::Local,
            (true, _) => Visibility::Global,
        }
    }

    /// Adds the samples on which another analysis of the same claim depends.
    pub(crate) fn learn_samples(&mut self, other: &Self) {
        for (ty, count) in &other.residuals.samples {
            let known = self.residuals.samples.entry(ty.clone()).or_default();
            *known = (*known).max(*count);
        }
    }

    /// Whether no run with a last event violates the claim.
    pub(crate) fn needs_later_events(&self) -> bool {
        self.automaton.needs_later_events()
    }

    /// Whether the events of a violation happen at one location.
    pub(super) fn is_local(&mut self) -> bool {
        self.automaton.is_local()
    }

    /// The response properties that a complete run has to fulfil, according to the observations;
    /// `None` if there are too many. Also returns whether something has to happen again and again.
    pub(super) fn promises(&self) -> (Option<Vec<ResponseProperty>>, bool) {
        let all = &self.residuals.all;
        let mut found = Vec::new();
        let mut recurs = false;
        let mut ways: Vec<Vec<usize>> = (0..self.residuals.first).map(|own| vec![own]).collect();
        let mut tried = 0;
        while let Some(way) = ways.pop() {
            tried += 1;
            let last = way[way.len() - 1];
            let own = &all[last];
            recurs |= self.automaton.recurs(own.formula);
            if own.at_end == Truth::True || own.now == Truth::True {
                found.push(self.promise(&way));
            }
            if found.len() + ways.len() > PROMISES_MAX || tried > WAYS_MAX {
                return (None, recurs);
            }
            let next: BTreeSet<usize> = own.after.values().flatten().copied().collect();
            for next in next.into_iter().filter(|next| !way.contains(next)) {
                ways.push([&way[..], &[next]].concat());
            }
        }
        (Some(found), recurs)
    }

    /// The response property that a run violates if it comes to a residual this way, and stays.
    fn promise(&self, way: &[usize]) -> ResponseProperty {
        let all = &self.residuals.all;
        let calls = way.iter().zip(&way[1..]).map(|(from, to)| {
            let leads = all[*from].after.iter().filter(|(_, after)| after.contains(to));
            leads.map(|(sight, _)| *sight).collect()
        });
        let keeps = way.iter().map(|own| {
            let leaves = all[*own].after.iter().filter(|(_, after)| !after.contains(own));
            leaves.map(|(sight, _)| *sight).collect()
        });
        let last = &all[way[way.len() - 1]];
        let ends = last.now != Truth::True && self.automaton.waits(last.formula);
        ResponseProperty { calls: calls.collect(), keeps: keeps.collect(), ends }
    }

    /// Why a complete run cannot be judged, if so.
    pub(super) fn doubt_at_end(&self) -> Option<String> {
        self.residuals.all.iter().find_map(|own| match &own.at_end {
            Truth::Unknown(reason) => Some(reason.clone()),
            _ => None,
        })
    }
}
