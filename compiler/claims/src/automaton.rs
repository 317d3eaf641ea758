//! The violation of a claim as an automaton over what a search observes.
//!
//! Its states are residuals, and its letters the observations of single steps. Observations that
//! make the same of each quantifier of the claim are one letter.

use std::sync::Arc;

use evc_hir::LocalId;
use evc_reference::datum::{Universe, Unseen};
use evc_reference::{Claim, Output, Reference};
use evc_runtime::{Loc, Value};

use crate::decision::{Samples, Truth};
use crate::formula::{Atom, Events, Formula, Formulas, Node};
use crate::normal::{Observed, Refused, Translation};
use crate::order::{Reading, reading};
use crate::residual::Moment;
use crate::statement::Statement;
use crate::term::Table;

/// What a claim observes in a step, by its number in an [`Automaton`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Letter(u32);

/// What distinguishes an event for a claim: its location, if its order matters, whether it is an
/// output, and what it makes of each quantifier.
type Profile = (Option<Loc>, Option<bool>, Vec<Formula>);

/// The violation of a claim.
#[derive(Clone)]
pub struct Automaton {
    formulas: Formulas,
    observed: Arc<[Observed]>,
    violation: Formula,
    /// The quantifiers over events in the violation, each with its body.
    quantifiers: Vec<(Events, LocalId, Formula)>,
    /// Whether the order of events matters, and how `before` is read.
    is_ordered: bool,
    reading: Reading,
    letters: Vec<Vec<Moment>>,
    numbers: Table<Vec<Profile>, Letter>,
    next: Table<(Formula, Letter), Arc<[Formula]>>,
}

/// The classes that a claim observes.
///
/// # Errors
/// If the claim contains something that cannot be seen through.
pub fn observed(reference: &Reference, claim: Claim) -> Result<Arc<[Observed]>, Refused> {
    let automaton = Automaton::of_violation(reference, Universe::new(reference, &[]), claim)?;
    Ok(automaton.observed)
}

/// Whether only complete runs violate a claim, as far as its form shows that.
///
/// # Errors
/// If the claim contains something that cannot be seen through.
pub fn is_promise(reference: &Reference, claim: Claim) -> Result<bool, Refused> {
    let universe = Universe::new(reference, &[]);
    Ok(Automaton::of_violation(reference, universe, claim)?.is_promise())
}

impl Automaton {
    /// The automaton of the runs that violate a claim. `universe` has the values that occur.
    ///
    /// # Errors
    /// If the claim contains something that cannot be seen through.
    pub fn of_violation(
        reference: &Reference,
        universe: Universe,
        claim: Claim,
    ) -> Result<Self, Refused> {
        Self::new(reference, universe, (claim, Statement::Violation), &[])
    }

    /// The automaton of the runs of which a claim says something. It is vacuous if there are none.
    /// The observed classes are numbered as in the automaton of its violation.
    ///
    /// # Errors
    /// As [`Automaton::of_violation`].
    pub fn of_application(
        reference: &Reference,
        universe: Universe,
        claim: Claim,
        observed: &[Observed],
    ) -> Result<Self, Refused> {
        Self::new(reference, universe, (claim, Statement::Application), observed)
    }

    fn new(
        reference: &Reference,
        universe: Universe,
        (claim, statement): (Claim, Statement),
        observed: &[Observed],
    ) -> Result<Self, Refused> {
        let mut formulas = Formulas::new(reference, universe);
        let mut translation = Translation::new(reference.hir(), &mut formulas);
        translation.observed = observed.to_vec();
        let violation = translation.claim(claim, statement)?;
        let observed = translation.observed.into();
        let mut quantifiers = Vec::new();
        formulas.quantifiers(violation, &mut quantifiers);
        let (reading, is_ordered) = (reading(&formulas, violation), formulas.has_order(violation));
        let (letters, numbers, next) = (Vec::new(), Table::default(), Table::default());
        Ok(Self {
            formulas,
            observed,
            violation,
            quantifiers,
            is_ordered,
            reading,
            letters,
            numbers,
            next,
        })
    }

    /// The classes that the claim observes.
    pub fn observed(&self) -> &Arc<[Observed]> {
        &self.observed
    }

    /// Whether it matters in which order events happen.
    pub fn is_ordered(&self) -> bool {
        self.is_ordered
    }

    /// Whether all events of a violation happen at one location.
    pub fn is_local(&mut self) -> bool {
        self.initial().into_iter().all(|own| self.formulas.is_local(own))
    }

    /// Whether only complete runs violate the claim, as far as its form shows that.
    pub fn is_promise(&mut self) -> bool {
        self.initial().into_iter().all(|own| self.formulas.is_promise(own))
    }

    /// Whether a violation needs a later event after each event, so that no run with a last event
    /// violates the claim.
    pub fn needs_later_events(&self) -> bool {
        self.formulas.needs_later(self.violation, &[])
    }

    /// How `before` is read.
    pub fn reading(&self) -> Reading {
        self.reading
    }

    /// The states before any event.
    pub fn initial(&mut self) -> Vec<Formula> {
        self.formulas.alternatives(self.violation)
    }

    /// The letter of a step with these values of the observed classes, and these outputs; `None` if
    /// the step makes no difference to the claim.
    ///
    /// # Errors
    /// If it is unknown what the claim observes.
    pub fn letter(
        &mut self,
        loc: Loc,
        values: &[Vec<Value>],
        outputs: &[Output],
    ) -> Result<Option<Letter>, Unseen> {
        let mut step = vec![self.receipt(loc, values)?];
        for output in outputs {
            step.push(self.output(output)?);
        }
        let mut profiles = Vec::new();
        step.retain(|moment| {
            let profile = self.profile(moment);
            let matters = profile.is_some();
            profiles.extend(profile);
            matters
        });
        if step.is_empty() {
            return Ok(None);
        }
        let next = Letter(self.letters.len() as u32);
        let letter = *self.numbers.entry(profiles).or_insert(next);
        if letter == next {
            self.letters.push(step);
        }
        Ok(Some(letter))
    }

    fn receipt(&mut self, loc: Loc, values: &[Vec<Value>]) -> Result<Moment, Unseen> {
        let observed = self.observed.clone();
        let Formulas { reference, universe, values: known, .. } = &mut self.formulas;
        let mut seen = Vec::new();
        for (observed, values) in observed.iter().zip(values) {
            let mut own = Vec::new();
            for value in values {
                let ty = observed.class.ty;
                let datum = reference.produced(ty, value).ok_or(Unseen::Function)?;
                universe.add(reference, ty, &datum);
                own.push(known.constant(datum));
            }
            seen.push(own);
        }
        Ok(Moment { loc, output: None, seen })
    }

    fn output(&mut self, output: &Output) -> Result<Moment, Unseen> {
        let observed = self.observed.clone();
        let Formulas { reference, values, .. } = &mut self.formulas;
        let mut seen = Vec::new();
        for observed in observed.iter() {
            let own = match observed.before {
                true => Vec::new(),
                false => reference.produced_at(&observed.class, output)?,
            };
            seen.push(own.into_iter().map(|datum| values.constant(datum)).collect());
        }
        Ok(Moment { loc: output.to, output: Some(output.is_delayed), seen })
    }

    /// What distinguishes an event, if it makes a difference to any quantifier.
    fn profile(&mut self, moment: &Moment) -> Option<Profile> {
        let (mut made, mut matters) = (Vec::new(), false);
        for (events, variable, body) in self.quantifiers.clone() {
            let own = self.formulas.at(body, variable, moment);
            matters |= own != Formulas::is(events != Events::Some);
            made.push(own);
        }
        let loc = (self.is_ordered || moment.output.is_some()).then_some(moment.loc);
        matters.then_some((loc, moment.output, made))
    }

    /// The states after a step, if it happens in a state.
    pub fn after(&mut self, state: Formula, letter: Letter) -> Arc<[Formula]> {
        if let Some(known) = self.next.get(&(state, letter)) {
            return known.clone();
        }
        let step = self.letters[letter.0 as usize].clone();
        let after = self.formulas.after(state, &step, &mut Vec::new());
        let parts = match &**self.formulas.node(after) {
            Node::Any(parts) => parts.to_vec(),
            _ => vec![after],
        };
        let mut after = Vec::new();
        for part in parts {
            // A state that a step does not change stays as it is.
            match part == state {
                true => after.push(state),
                false => after.extend(self.formulas.alternatives(part)),
            }
        }
        after.sort_unstable();
        after.dedup();
        if after.contains(&Formula::TRUE) {
            after = vec![Formula::TRUE];
        }
        let after: Arc<[Formula]> = after.into();
        self.next.insert((state, letter), after.clone());
        after
    }

    /// Whether a run that leads to a state violates the claim: if the run `is_over`, as a complete
    /// run, otherwise whatever follows.
    pub fn is_violated(&mut self, state: Formula, is_over: bool, samples: &mut Samples) -> Truth {
        self.formulas.decide(state, is_over, samples)
    }

    /// Whether some event still has to happen for a violation, so that a run does not violate the
    /// claim by staying in this state for ever.
    pub fn waits(&self, state: Formula) -> bool {
        self.formulas.contents(state).some
    }

    /// Whether a violation requires an event again and again.
    pub fn recurs(&self, state: Formula) -> bool {
        self.formulas.contents(state).again
    }

    /// Whether a state is one of its own successors, whatever happens.
    pub fn is_lasting(&self, state: Formula) -> bool {
        let contents = self.formulas.contents(state);
        contents.some && !contents.every
    }
}

/// The events that a violation needs, and which of them happen at one location.
#[derive(Default)]
struct Needed {
    events: Vec<LocalId>,
    together: Vec<(LocalId, LocalId)>,
    /// Whether some event is needed only sometimes.
    is_open: bool,
}

impl Formulas {
    fn is_local(&self, formula: Formula) -> bool {
        let mut needed = Needed::default();
        self.needed(formula, &mut needed);
        let mut linked: Vec<LocalId> = needed.events.iter().copied().take(1).collect();
        let mut at = 0;
        while let Some(event) = linked.get(at).copied() {
            for (a, b) in &needed.together {
                let other = if *a == event { b } else { a };
                if (*a == event || *b == event) && !linked.contains(other) {
                    linked.push(*other);
                }
            }
            at += 1;
        }
        !needed.is_open && needed.events.iter().all(|event| linked.contains(event))
    }

    fn needed(&self, formula: Formula, needed: &mut Needed) {
        match &**self.node(formula) {
            Node::All(parts) => parts.iter().for_each(|part| self.needed(*part, needed)),
            Node::Event(Events::Some, variable, body) => {
                needed.events.push(*variable);
                self.needed(*body, needed);
            }
            Node::Value { body, .. } => self.needed(*body, needed),
            Node::Literal(Atom::Before { first, second, here: Some(_) }, true)
            | Node::Literal(Atom::Same(first, second), true) => {
                needed.together.push((*first, *second));
            }
            Node::Any(_) | Node::Event(..) => needed.is_open |= self.contents(formula).some,
            Node::Literal(..) | Node::False | Node::True | Node::Unknown(_) => {}
        }
    }

    /// Whether a formula requires something of all events, also of those that are still to come.
    fn is_promise(&mut self, formula: Formula) -> bool {
        match &*self.node(formula).clone() {
            Node::All(parts) => parts.iter().any(|part| self.is_promise(*part)),
            Node::Event(Events::Some, _, body) | Node::Value { body, .. } => self.is_promise(*body),
            Node::Event(Events::Every, variable, body) => {
                self.of_later(*body, *variable) != Formula::TRUE
            }
            _ => false,
        }
    }

    /// A formula for an event that is later than all others.
    fn of_later(&mut self, formula: Formula, event: LocalId) -> Formula {
        self.map(formula, &mut |_, part| match part {
            Node::Literal(Atom::Before { first, .. }, truth) if *first == event => {
                Some(Self::is(!truth))
            }
            Node::Literal(Atom::Before { second, here: None, .. }, truth) if *second == event => {
                Some(Self::is(*truth))
            }
            Node::Literal(Atom::Same(a, b), truth) if *a == event || *b == event => {
                Some(Self::is(!truth))
            }
            _ => None,
        })
    }

    /// Whether a formula requires something after each event. `every` are the variables for those.
    fn needs_later(&self, formula: Formula, every: &[LocalId]) -> bool {
        match &**self.node(formula) {
            Node::All(parts) => parts.iter().any(|part| self.needs_later(*part, every)),
            Node::Any(parts) => parts.iter().all(|part| self.needs_later(*part, every)),
            Node::Event(Events::Every, variable, body) => {
                self.needs_later(*body, &[every, &[*variable]].concat())
            }
            Node::Event(_, _, body) | Node::Value { body, .. } => self.needs_later(*body, every),
            Node::Literal(Atom::Before { first, .. }, true) => every.contains(first),
            Node::Literal(..) | Node::False | Node::True | Node::Unknown(_) => false,
        }
    }

    /// Adds the quantifiers over events in a formula, each with its body.
    fn quantifiers(&self, formula: Formula, found: &mut Vec<(Events, LocalId, Formula)>) {
        match &**self.node(formula) {
            Node::All(parts) | Node::Any(parts) => {
                parts.iter().for_each(|part| self.quantifiers(*part, found));
            }
            Node::Event(events, variable, body) => {
                let own = (*events, *variable, *body);
                if !found.contains(&own) {
                    found.push(own);
                    self.quantifiers(*body, found);
                }
            }
            Node::Value { body, .. } => self.quantifiers(*body, found),
            Node::False | Node::True | Node::Unknown(_) | Node::Literal(..) => {}
        }
    }

    /// Whether a formula compares the order of events.
    fn has_order(&self, formula: Formula) -> bool {
        match &**self.node(formula) {
            Node::All(parts) | Node::Any(parts) => parts.iter().any(|part| self.has_order(*part)),
            Node::Event(_, _, body) | Node::Value { body, .. } => self.has_order(*body),
            Node::Literal(atom, _) => matches!(atom, Atom::Before { .. }),
            Node::False | Node::True | Node::Unknown(_) => false,
        }
    }
}
