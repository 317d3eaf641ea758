//! The violation of a claim as an automaton over what a search observes.
//!
//! Its states are residuals, and it is nondeterministic: a run violates the claim if it leads to a
//! state that counts as a violation. Steps that have the same effect on each quantifier of the
//! claim are one letter.

use std::sync::Arc;

use evc_hir::LocalId;
use evc_reference::datum::Universe;
use evc_reference::{Claim, Reference};
use evc_runtime::Loc;
use evc_runtime::value::Msg;

use crate::colours::Renaming;
use crate::decision::{Samples, Truth};
use crate::form::Form;
use crate::formula::{Events, Formula, Formulas, Node};
use crate::normal::Translation;
use crate::range::Moment;
use crate::refused::Refused;
use crate::residual::{Known, Step};
use crate::selection::Idle;
use crate::statement::Statement;
use crate::step::{Event, EventKind, Observed, Seen};
use crate::term::{Constant, Table};

/// The observation of a claim in a step, by its number in an [`Automaton`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Letter(u32);

/// The signature of an event for a claim: its location if its order matters, its kind, and the body
/// of each quantifier with the event substituted.
type Profile = (Option<Loc>, EventKind, Vec<Formula>);

/// A letter, with the colours of its events if causes are followed.
type Label = (Letter, Option<Box<[u64]>>);

/// The transitions with one label, as far as they are computed.
#[derive(Clone, Default)]
struct Transitions {
    successors: Table<Formula, Arc<[Formula]>>,
    residuals: Known,
}

/// The automaton of the runs of which a statement about a claim is true.
#[derive(Clone)]
pub struct Automaton {
    pub(crate) formulas: Formulas,
    /// The classes that the claim observes.
    pub observed: Arc<[Observed]>,
    /// The statement.
    pub formula: Formula,
    /// The properties that follow from its form.
    pub form: Form,
    /// Whether the statement lacks an assumption of the claim, because that has no translation.
    pub omits_assumptions: bool,
    /// Its quantifiers over events, each with its body.
    quantifiers: Vec<(Events, LocalId, Formula)>,
    letters: Vec<Vec<Event<Constant>>>,
    numbers: Table<Vec<Profile>, Letter>,
    transitions: Table<Label, Transitions>,
}

impl Automaton {
    /// The automaton of a statement about a claim. `universe` has the values that occur, and the
    /// observed classes begin with `observed`.
    ///
    /// # Errors
    /// If the claim contains something that cannot be translated.
    pub fn new(
        reference: &Reference,
        universe: Universe,
        claim: Claim,
        statement: Statement,
        observed: &[Observed],
    ) -> Result<Self, Refused> {
        let mut formulas = Formulas::new(reference, universe);
        let mut translation = Translation::new(reference.hir(), &mut formulas);
        translation.observed = observed.to_vec();
        let formula = translation.claim(claim, statement)?;
        let Translation { mut observed, omits_assumptions, .. } = translation;
        formulas.select(formula, &Idle::default(), &mut observed);
        let mut quantifiers = Vec::new();
        formulas.quantifiers(formula, &mut quantifiers);
        let alternatives = formulas.alternatives(formula);
        Ok(Self {
            form: formulas.form(formula, &alternatives),
            formulas,
            observed: observed.into(),
            formula,
            omits_assumptions,
            quantifiers,
            letters: Vec::new(),
            numbers: Table::default(),
            transitions: Table::default(),
        })
    }

    /// The automaton of the runs that violate a claim, to ask for its form and its classes.
    ///
    /// # Errors
    /// As [`Automaton::new`].
    pub fn of_violation(reference: &Reference, claim: Claim) -> Result<Self, Refused> {
        Self::new(reference, Universe::new(reference, &[]), claim, Statement::Violation, &[])
    }

    /// The states before any event. They become finer when more values are known.
    pub fn initial(&mut self) -> Vec<Formula> {
        self.formulas.alternatives(self.formula)
    }

    /// Adds the values in a message to those that occur.
    pub fn hear(&mut self, msg: &Msg) {
        self.formulas.universe.add_message(&self.formulas.reference, msg);
    }

    /// The letter of a step; `None` if the step makes no difference to the claim.
    ///
    /// # Errors
    /// If it is unknown what the claim observes.
    pub fn letter(&mut self, seen: &Seen) -> Result<Option<Letter>, Refused> {
        let mut events = Vec::new();
        let mut profiles = Vec::new();
        for Event { loc, kind, values } in seen.events(&self.formulas.reference, &self.observed)? {
            let Formulas { reference, universe, values: known, .. } = &mut self.formulas;
            let mut constants = Vec::new();
            for (observed, values) in self.observed.iter().zip(values) {
                values.iter().for_each(|value| observed.add_to(universe, reference, value));
                constants.push(values.into_iter().map(|value| known.constant(value)).collect());
            }
            let event = Event { loc, kind, values: constants };
            if let Some(profile) = self.profile(&event) {
                events.push(event);
                profiles.push(profile);
            }
        }
        if events.is_empty() {
            return Ok(None);
        }
        let letter = self.numbers.entry(profiles).or_insert_with(|| {
            self.letters.push(events);
            Letter(self.letters.len() as u32 - 1)
        });
        Ok(Some(*letter))
    }

    /// The signature of an event, if it makes a difference to any quantifier.
    fn profile(&mut self, event: &Event<Constant>) -> Option<Profile> {
        let mut bodies = Vec::new();
        let mut matters = false;
        for (events, variable, body) in &self.quantifiers {
            let body = self.formulas.at(*body, *variable, event);
            matters |= body != Formulas::is(*events != Events::Some);
            bodies.push(body);
        }
        let is_ordered = self.form.has_causes || self.form.needs_order;
        matters.then(|| (is_ordered.then_some(event.loc), event.kind, bodies))
    }

    /// The work for its transitions so far, as the number of formulas that were rewritten.
    pub fn work(&self) -> u64 {
        self.formulas.rewritings
    }

    /// Whether a letter has an output. Outputs of different nodes can happen at one location.
    pub fn has_outputs(&self) -> bool {
        self.letters.iter().flatten().any(|event| event.kind != EventKind::Receipt)
    }

    /// The states after a step, with `before` read as "earlier in the run".
    pub fn after(&mut self, state: Formula, letter: Letter) -> Arc<[Formula]> {
        self.follow(state, (letter, None))
    }

    /// The states after a step, with `before` as the causal order. `colours` returns the colours
    /// that the events of the step have at each location; the receipt adds
    /// [one](crate::NEW_COLOUR).
    pub fn after_coloured(
        &mut self,
        state: Formula,
        letter: Letter,
        colours: impl Fn(Loc) -> u64,
    ) -> Arc<[Formula]> {
        let colours = self.letters[letter.0 as usize].iter().map(|event| colours(event.loc));
        self.follow(state, (letter, Some(colours.collect())))
    }

    fn follow(&mut self, state: Formula, label: Label) -> Arc<[Formula]> {
        if let Some(known) = self.transitions.get(&label).and_then(|row| row.successors.get(&state))
        {
            return known.clone();
        }
        let Transitions { successors, residuals } =
            self.transitions.entry(label.clone()).or_default();
        let (letter, colours) = label;
        let step = Step { events: &self.letters[letter.0 as usize], colours: colours.as_deref() };
        let residual = self.formulas.after(state, step, &mut Vec::new(), residuals);
        let parts = match &**self.formulas.node(residual) {
            Node::Any(parts) => parts.to_vec(),
            _ => vec![residual],
        };
        let mut after = Vec::new();
        for part in parts {
            // A state that a step does not change stays as it is.
            match part == state {
                true => after.push(part),
                false => after.extend(self.formulas.alternatives(part)),
            }
        }
        after.sort_unstable();
        after.dedup();
        if after.contains(&Formula::TRUE) {
            after = vec![Formula::TRUE];
        }
        successors.entry(state).or_insert(after.into()).clone()
    }

    /// Renames the colours of a state so that it has as few as possible. `places` has the colours
    /// at each location and in each message. Returns the state and the renaming; `None` if there
    /// are too many colours.
    pub fn recoloured(&mut self, state: Formula, places: &[u64]) -> Option<(Formula, Renaming)> {
        let renaming = Renaming::new(self.formulas.contents(state).colours, places)?;
        Some((self.formulas.recoloured(state, &renaming), renaming))
    }

    /// Like [`Automaton::recoloured`], for all states to which one run leads.
    pub fn all_recoloured(
        &mut self,
        states: &[Formula],
        places: &[u64],
    ) -> Option<(Vec<Formula>, Renaming)> {
        let colours = states.iter().map(|state| self.formulas.contents(*state).colours);
        let renaming = Renaming::new(colours.fold(0, |all, own| all | own), places)?;
        let states = states.iter().map(|state| self.formulas.recoloured(*state, &renaming));
        Some((states.collect(), renaming))
    }

    /// Whether the statement is true of a run that leads to a state, whatever follows.
    pub fn is_true_now(&mut self, state: Formula, samples: &mut Samples) -> Truth {
        self.formulas.decide(state, Moment::Now, samples)
    }

    /// Whether the statement is true of a run that leads to a state, if nothing more happens.
    pub fn is_true_at_end(&mut self, state: Formula, samples: &mut Samples) -> Truth {
        self.formulas.decide(state, Moment::End, samples)
    }

    /// Whether a state requires an event infinitely often, so that an infinite run can satisfy the
    /// state although none of its prefixes does.
    pub fn recurs(&mut self, state: Formula) -> bool {
        self.formulas.recurs(state)
    }

    /// Whether a state only waits for events, so that no step ends it.
    pub fn is_lasting(&self, state: Formula) -> bool {
        let contents = self.formulas.contents(state);
        contents.some && !contents.every
    }
}

impl Formulas {
    /// Adds the quantifiers over events in a formula, each with its body.
    fn quantifiers(&self, formula: Formula, found: &mut Vec<(Events, LocalId, Formula)>) {
        let node = &**self.node(formula);
        if let Node::Event(events, variable, body) = *node {
            if found.contains(&(events, variable, body)) {
                return;
            }
            found.push((events, variable, body));
        }
        node.parts().iter().for_each(|part| self.quantifiers(*part, found));
    }
}
