//! An automaton that reads the steps of a run, and accepts the runs that violate a claim.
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

/// An input symbol of an [`Automaton`]: the ID of a class of steps that the claim cannot
/// distinguish.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Letter(u32);

/// Everything about an event that matters to a claim: its location (if the order of events
/// matters), its kind, and the body of each event quantifier with the event substituted.
type Profile = (Option<Loc>, EventKind, Vec<Formula>);

/// A letter, with the colours of its events if causality is tracked.
type Label = (Letter, Option<Box<[u64]>>);

/// The transitions for one label that have been computed so far.
#[derive(Clone, Default)]
struct Transitions {
    successors: Table<Formula, Arc<[Formula]>>,
    residuals: Known,
}

/// The automaton that accepts the runs in which a `Statement` about a claim is true, such as its
/// violation.
#[derive(Clone)]
pub struct Automaton {
    pub(crate) formulas: Formulas,
    /// The classes that the claim observes.
    pub observed: Arc<[Observed]>,
    /// The statement as a formula.
    pub formula: Formula,
    /// The properties that follow from the form of the formula.
    pub form: Form,
    /// Whether the formula omits an assumption of the claim, because that assumption cannot be
    /// translated.
    pub omits_assumptions: bool,
    /// The quantifiers over events in the formula, each with its variable and its body.
    quantifiers: Vec<(Events, LocalId, Formula)>,
    letters: Vec<Vec<Event<Constant>>>,
    numbers: Table<Vec<Profile>, Letter>,
    transitions: Table<Label, Transitions>,
}

impl Automaton {
    /// Builds the automaton for `statement` about `claim`. `universe` contains the values that
    /// occur. The list of observed classes begins with `observed`.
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
        let formula = translation.translate_claim(claim, statement)?;
        let Translation { mut observed, omits_assumptions, .. } = translation;
        formulas.select_read_parts(formula, &Idle::default(), &mut observed);
        let mut quantifiers = Vec::new();
        formulas.collect_event_quantifiers(formula, &mut quantifiers);
        let alternatives = formulas.split_into_alternatives(formula);
        Ok(Self {
            form: formulas.analyse_form(formula, &alternatives),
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

    /// Builds the automaton for the violation of `claim`, for callers that only need its form and
    /// its observed classes.
    ///
    /// # Errors
    /// As [`Automaton::new`].
    pub fn of_violation(reference: &Reference, claim: Claim) -> Result<Self, Refused> {
        Self::new(reference, Universe::new(reference, &[]), claim, Statement::Violation, &[])
    }

    /// Returns the initial states. They are split more finely once more values are known.
    pub fn initial_states(&mut self) -> Vec<Formula> {
        self.formulas.split_into_alternatives(self.formula)
    }

    /// Adds the values in `msg` to the values that are known to occur.
    pub fn add_message_values(&mut self, msg: &Msg) {
        self.formulas.universe.add_message(&self.formulas.reference, msg);
    }

    /// Returns the letter for the step `seen`, or `None` if the step does not affect the claim.
    ///
    /// # Errors
    /// If the values that the claim observes in the step cannot be determined.
    pub fn letter_of_step(&mut self, seen: &Seen) -> Result<Option<Letter>, Refused> {
        let mut events = Vec::new();
        let mut profiles = Vec::new();
        for Event { loc, kind, values } in seen.events(&self.formulas.reference, &self.observed)? {
            let Formulas { reference, universe, values: known, .. } = &mut self.formulas;
            let mut constants = Vec::new();
            for (observed, values) in self.observed.iter().zip(values) {
                for value in &values {
                    observed.add_to_universe(universe, reference, value);
                }
                constants
                    .push(values.into_iter().map(|value| known.intern_constant(value)).collect());
            }
            let event = Event { loc, kind, values: constants };
            if let Some(profile) = self.event_profile(&event) {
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

    /// Returns the `Profile` of `event`, or `None` if the event affects no quantifier.
    fn event_profile(&mut self, event: &Event<Constant>) -> Option<Profile> {
        let mut bodies = Vec::new();
        let mut matters = false;
        for (events, variable, body) in &self.quantifiers {
            let body = self.formulas.substitute_event(*body, *variable, event);
            matters |= body != Formulas::from_bool(*events != Events::Some);
            bodies.push(body);
        }
        let is_ordered = self.form.has_causes || self.form.needs_order;
        matters.then(|| (is_ordered.then_some(event.loc), event.kind, bodies))
    }

    /// Returns the work spent on transitions so far, as the number of formulas that were rewritten.
    pub fn work_done(&self) -> u64 {
        self.formulas.rewritings
    }

    /// Returns whether some letter so far contains an output. Outputs of different nodes can happen
    /// at the same location.
    pub fn has_outputs(&self) -> bool {
        self.letters.iter().flatten().any(|event| event.kind != EventKind::Receipt)
    }

    /// Returns the successors of `state` on `letter`, with `before` read as "earlier in the run".
    pub fn successors(&mut self, state: Formula, letter: Letter) -> Arc<[Formula]> {
        self.cached_successors(state, (letter, None))
    }

    /// Returns the successors of `state` on `letter`, with `before` read as the causal order.
    /// `colours` returns the colours that the events of the step have at each location; the receipt
    /// adds [a new colour](crate::NEW_COLOUR).
    pub fn coloured_successors(
        &mut self,
        state: Formula,
        letter: Letter,
        colours: impl Fn(Loc) -> u64,
    ) -> Arc<[Formula]> {
        let colours = self.letters[letter.0 as usize].iter().map(|event| colours(event.loc));
        self.cached_successors(state, (letter, Some(colours.collect())))
    }

    /// Returns the successors of `state` on `label`, computing and caching them on first use.
    fn cached_successors(&mut self, state: Formula, label: Label) -> Arc<[Formula]> {
        if let Some(known) = self.transitions.get(&label).and_then(|row| row.successors.get(&state))
        {
            return known.clone();
        }
        let Transitions { successors, residuals } =
            self.transitions.entry(label.clone()).or_default();
        let (letter, colours) = label;
        let step = Step { events: &self.letters[letter.0 as usize], colours: colours.as_deref() };
        let residual = self.formulas.residual_after(state, step, &mut Vec::new(), residuals);
        let parts = match &**self.formulas.node(residual) {
            Node::Any(parts) => parts.to_vec(),
            _ => vec![residual],
        };
        let mut after = Vec::new();
        for part in parts {
            // A state that the step leaves unchanged is not split again.
            if part == state {
                after.push(part)
            } else {
                after.extend(self.formulas.split_into_alternatives(part))
            }
        }
        after.sort_unstable();
        after.dedup();
        if after.contains(&Formula::TRUE) {
            after = vec![Formula::TRUE];
        }
        successors.entry(state).or_insert(after.into()).clone()
    }

    /// Renumbers the colours of `state` so that it uses as few as possible. `places` lists the
    /// colours at each location and in each message. Returns the new state and the renaming, or
    /// `None` if there are too many colours.
    pub fn minimise_colours(
        &mut self,
        state: Formula,
        places: &[u64],
    ) -> Option<(Formula, Renaming)> {
        let renaming = Renaming::new(self.formulas.contents(state).colours, places)?;
        Some((self.formulas.rename_colours(state, &renaming), renaming))
    }

    /// Like [`Automaton::minimise_colours`], with one renaming for all `states` that a run leads
    /// to.
    pub fn minimise_colours_of_all(
        &mut self,
        states: &[Formula],
        places: &[u64],
    ) -> Option<(Vec<Formula>, Renaming)> {
        let colours = states.iter().map(|state| self.formulas.contents(*state).colours);
        let renaming = Renaming::new(colours.fold(0, |all, own| all | own), places)?;
        let states = states.iter().map(|state| self.formulas.rename_colours(*state, &renaming));
        Some((states.collect(), renaming))
    }

    /// Returns whether the statement is true of a run that leads to `state`, whatever events
    /// follow.
    pub fn is_true_now(&mut self, state: Formula, samples: &mut Samples) -> Truth {
        self.formulas.decide(state, Moment::Now, samples)
    }

    /// Returns whether the statement is true of a run that leads to `state`, if no more events
    /// follow.
    pub fn is_true_at_end(&mut self, state: Formula, samples: &mut Samples) -> Truth {
        self.formulas.decide(state, Moment::End, samples)
    }

    /// Returns whether `state` requires an event infinitely often, so that an infinite run can
    /// satisfy it although none of its prefixes does.
    pub fn needs_recurring_event(&mut self, state: Formula) -> bool {
        self.formulas.needs_recurring_event(state)
    }

    /// Returns whether `state` only waits for events, so that no step can make it false.
    pub fn only_waits_for_events(&self, state: Formula) -> bool {
        let contents = self.formulas.contents(state);
        contents.some && !contents.every
    }
}

impl Formulas {
    /// Appends to `found` each quantifier over events in `formula`, with its variable and its body.
    fn collect_event_quantifiers(
        &self,
        formula: Formula,
        found: &mut Vec<(Events, LocalId, Formula)>,
    ) {
        let node = &**self.node(formula);
        if let Node::Event(events, variable, body) = *node {
            if found.contains(&(events, variable, body)) {
                return;
            }
            found.push((events, variable, body));
        }
        for part in node.subformulas() {
            self.collect_event_quantifiers(*part, found);
        }
    }
}
