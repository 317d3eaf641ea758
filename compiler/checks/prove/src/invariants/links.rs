//! Guesses that link a received message to the next one sent. A ranking needs them: when a helpful
//! message arrives, another one has to be pending.
//!
//! What a handler sends depends on the state in which it runs. So the guesses refer to the
//! [`History`] of a run, and execute each handler again on it. They state:
//!
//! - Each past event has sent the messages that its handler computes.
//! - The message that the event received was sent, and is the message that the base class observed.
//! - If a process is in a *phase*, or was in it at such an observation, then it started in that
//!   phase or an event moved it there. A phase is a value of a boolean in the state, or a
//!   constructor of a datatype in the state.
//! - A message is sent only once the process at a location parameter is in some phase.

use std::slice::from_ref;

use evc_ir::{MessageId, Ty};

use crate::invariants::candidates::{CandidateGenerator, Origin};
use crate::logic::context::{Constructor, Context};
use crate::logic::term::{Term, Variable};
use crate::logic::value::Value;
use crate::symbolic::effects::Send;
use crate::symbolic::evaluation::{Evaluation, Process};
use crate::symbolic::execution::execute_action;
use crate::theory::Theory;
use crate::theory::reaction::Event;
use crate::theory::state::{GlobalState, Transitions};

/// Everything that a process read at an event, as functions of the event. Like the event's
/// location, these functions are fixed for the whole run. `event` is free in all terms.
struct History {
    event: Variable,
    loc: Term,
    /// Whether the event is the first of its process.
    is_first: Term,
    /// The state variables before the event.
    state: Vec<Term>,
    /// The handler of each step.
    handlers: Vec<Handler>,
}

/// The execution of the handler of a step at the event of a [`History`].
struct Handler {
    message: Option<MessageId>,
    /// Whether the event is a step of this kind.
    runs: Term,
    body: Option<Term>,
    /// The declared messages that the handler sends.
    sends: Vec<Send>,
    /// The state variables after the handler has run.
    next: Vec<Term>,
}

impl History {
    fn new(theory: &mut Theory<'_>, transitions: &Transitions) -> Self {
        let event = theory.context.fresh_variable("event", &Ty::Int);
        let variables = theory.machine.vars.iter();
        let mut history = Self {
            loc: theory.event_location(&event.name),
            is_first: fresh_event_attribute(&mut theory.context, "first", &event, &Ty::Bool),
            state: variables
                .map(|it| fresh_event_attribute(&mut theory.context, "held", &event, &it.ty))
                .collect(),
            handlers: Vec::new(),
            event,
        };
        for step in &transitions.steps {
            let handler = history.execute_handler(theory, step.message);
            history.handlers.push(handler);
        }
        history
    }

    /// Symbolically executes the handler of `message` at this history's event. `None` selects the
    /// handler of the boot message.
    fn execute_handler(&self, theory: &mut Theory<'_>, message: Option<MessageId>) -> Handler {
        let system = theory.context.system;
        let machine = theory.machine;
        let runs = fresh_event_attribute(&mut theory.context, "runs", &self.event, &Ty::Bool);
        let ty = message.map(|id| &system[id].ty);
        let body = ty.map(|ty| fresh_event_attribute(&mut theory.context, "body", &self.event, ty));
        let value = ty.zip(body.clone()).map(|(ty, body)| Value::from_term(ty, body));
        let event = Event { loc: self.loc.clone(), message, body: value };

        let state = machine.vars.iter().zip(&self.state);
        let state = state.map(|(variable, held)| Value::from_term(&variable.ty, held.clone()));
        let process = Process::new(&self.loc, self.is_first.clone(), state.collect());
        let evaluation = &mut Evaluation::new(theory.scope(from_ref(&self.event)), Some(process));
        let action = event.handler_in(machine);
        let effects =
            action.map(|it| execute_action(evaluation, system.root, it, event.body, None));
        let next = evaluation.next_state();
        let mut sends = effects.unwrap_or_default().sends;
        if let Some(id) = message {
            theory.clients.adapt_sends(&mut theory.context, id, &self.loc, &mut sends);
        }
        let sends = sends
            .known
            .into_iter()
            .filter(|it| theory.declared_messages().any(|id| id == it.message));
        Handler { message, runs, body, sends: sends.collect(), next }
    }

    /// Returns the formula that defines the history functions at the event of the step with this
    /// `index`.
    fn definition_at_step(&self, transitions: &Transitions, index: usize) -> Term {
        let before = &transitions.before;
        let step = &transitions.steps[index];
        let mut facts = vec![self.is_first.equals(&before.has_begun(&step.loc).not())];
        for (at, held) in self.state.iter().enumerate() {
            facts.push(held.equals(&before.variable_at(at, &step.loc)));
        }
        for (at, handler) in self.handlers.iter().enumerate() {
            facts.push(if at == index { handler.runs.clone() } else { handler.runs.not() });
        }
        let bodies = self.handlers[index].body.as_ref().zip(step.body.as_ref());
        facts.extend(bodies.map(|(recorded, received)| recorded.equals(received)));
        Term::all(facts).with_values(from_ref(&self.event), from_ref(&before.events))
    }

    /// Returns the formula that the event has happened in `state` and ran `handler`.
    fn has_run_formula(&self, handler: &Handler, state: &GlobalState) -> Term {
        state.has_happened(&self.event.name).and(&handler.runs)
    }

    /// Returns the formula that the process at `loc` started in `phase`, or that a past event moved
    /// it into `phase`.
    fn entered_phase_formula(
        &self,
        phase: &Phase,
        loc: &Term,
        start: &GlobalState,
        state: &GlobalState,
    ) -> Term {
        let held = &self.state[phase.variable];
        let changing = self.handlers.iter().filter(|it| it.next[phase.variable] != *held);
        let enters =
            changing.map(|it| it.runs.and(&phase.holds_for_value(&it.next[phase.variable])));
        let is_entry = Term::all([
            state.has_happened(&self.event.name),
            self.loc.equals(loc),
            phase.holds_for_value(held).not(),
            Term::any(enters),
        ]);
        phase.holds_at(start, loc).or(&Term::exists(from_ref(&self.event), &is_entry))
    }
}

/// Declares a new uninterpreted function of events, and returns it applied to `event`.
fn fresh_event_attribute(context: &mut Context<'_>, hint: &str, event: &Variable, ty: &Ty) -> Term {
    Term::apply(context.declare_skolem(hint, from_ref(event), ty), [&event.name])
}

/// A control state of a process: a value of a boolean in a state variable, or a constructor of a
/// datatype in that variable.
struct Phase {
    /// The index of the variable.
    variable: usize,
    /// The predicate on the values of the variable.
    symbol: String,
}

impl Phase {
    /// Defines and returns the phases of all state variables.
    fn define_all(theory: &mut Theory<'_>) -> Vec<Self> {
        let mut all = Vec::new();
        for (variable, declared) in theory.machine.vars.iter().enumerate() {
            let context = &mut theory.context;
            let value = context.fresh_variable("state", &declared.ty);
            for test in phase_tests(context, &declared.ty, &value.name) {
                let symbol = context.define_function("phase", from_ref(&value), &Ty::Bool, &test);
                all.push(Self { variable, symbol });
            }
        }
        all
    }

    fn holds_for_value(&self, value: &Term) -> Term {
        Term::apply(&self.symbol, [value])
    }

    fn holds_at(&self, state: &GlobalState, loc: &Term) -> Term {
        self.holds_for_value(&state.variable_at(self.variable, loc))
    }
}

/// Returns one test for each truth value of a boolean and each constructor of a datatype in
/// `value`, descending into tuples and records.
fn phase_tests(context: &mut Context<'_>, ty: &Ty, value: &Term) -> Vec<Term> {
    if *ty == Ty::Bool {
        return vec![value.clone(), value.not()];
    }
    if ty.element_type().is_some() || *ty == Ty::Msg {
        return Vec::new();
    }
    match &context.constructors(ty)[..] {
        [tuple @ Constructor { fields, .. }] => {
            let fields = fields.iter().enumerate();
            fields
                .flat_map(|(at, ty)| phase_tests(context, ty, &tuple.select_field(at, value)))
                .collect()
        }
        constructors => {
            constructors.iter().map(|constructor| constructor.test_term(value)).collect()
        }
    }
}

impl CandidateGenerator<'_, '_> {
    /// Adds all link guesses, which relate the receipts, states and sends of past events.
    pub(crate) fn add_link_guesses(&mut self) {
        let first = self.made.len();
        let history = History::new(self.theory, self.transitions);
        let mut entries = Vec::new();
        for phase in Phase::define_all(self.theory) {
            self.add_message_phase_links(&phase);
            self.add_phase_entry_link(&history, &phase);
            entries.push((phase, self.made.len() - 1));
        }
        for handler in &history.handlers {
            self.add_receipt_links(&history, handler, &entries);
            self.add_send_links(&history, handler);
        }
        for step in 0..self.transitions.steps.len() {
            let recorded = history.definition_at_step(self.transitions, step);
            for link in &mut self.made[first..] {
                link.hints[step] = link.hints[step].and(&recorded);
            }
        }
    }

    /// Adds two kinds of guess about each past event that ran `handler`: the message that it
    /// received was sent, and it made each send of the handler.
    fn add_send_links(&mut self, history: &History, handler: &Handler) {
        let event = from_ref(&history.event);
        if let Some((id, body)) = handler.message.zip(handler.body.as_ref())
            && !self.theory.is_spontaneous(id)
        {
            self.add_candidate(Origin::Link(None), event, |_, state| {
                history.has_run_formula(handler, state).implies(&state.was_sent(
                    id,
                    &history.loc,
                    body,
                ))
            });
        }
        for Send { variables, guard, message, to, body, .. } in &handler.sends {
            self.add_candidate(Origin::Link(None), event, |_, state| {
                let is_sent = guard.implies(&state.was_sent(*message, to, body));
                history.has_run_formula(handler, state).implies(&Term::forall(variables, &is_sent))
            });
        }
    }

    /// Adds two kinds of guess about each event at which the base class observed the message of
    /// `handler`: the handler ran, and the process had entered each phase that it was in. `entries`
    /// pairs each phase with the index of its [link](Self::add_phase_entry_link).
    ///
    /// The second guess is not made for all events: its conclusion has a further event, so the
    /// solver would instantiate it without end.
    fn add_receipt_links(
        &mut self,
        history: &History,
        handler: &Handler,
        entries: &[(Phase, usize)],
    ) {
        let Some((id, body)) = handler.message.zip(handler.body.as_ref()) else { return };
        let Some(class) = self.lowered.translation.base_with_history(id) else { return };
        let value =
            self.theory.context.fresh_variable("body", self.theory.observed_class_types()[class]);
        let observes = self.theory.observes_formula(class, &history.event.name, &value.name);
        let is_receipt =
            |state: &GlobalState| state.has_happened(&history.event.name).and(&observes);
        let variables = [history.event.clone(), value.clone()];
        self.add_candidate(Origin::Link(None), &variables, |_, state| {
            is_receipt(state).implies(&handler.runs.and(&body.equals(&value.name)))
        });

        let start = &self.transitions.start;
        let loc = self.theory.context.fresh_variable("loc", &Ty::Loc);
        let sent = handler.sends.iter().flat_map(|send| [&send.guard, &send.to, &send.body]);
        let read = self.theory.context.symbols.symbols_needed_by(sent);
        for (phase, entry) in entries {
            let held = &history.state[phase.variable];
            if !read.contains_symbol_of(held) {
                continue;
            }
            let was_in_it = phase.holds_for_value(held);
            self.add_candidate(Origin::Link(Some(*entry)), &variables, |_, state| {
                let has_entered = history.entered_phase_formula(phase, &loc.name, start, state);
                let has_entered = has_entered.with_values(from_ref(&loc), from_ref(&history.loc));
                is_receipt(state).and(&was_in_it).implies(&has_entered)
            });
        }
    }

    /// Adds the guess that each process in `phase` either started in it or was moved into it by a
    /// past event.
    fn add_phase_entry_link(&mut self, history: &History, phase: &Phase) {
        let start = &self.transitions.start;
        let loc = self.theory.context.fresh_variable("loc", &Ty::Loc);
        self.add_candidate(Origin::Link(None), from_ref(&loc), |_, state| {
            let has_entered = history.entered_phase_formula(phase, &loc.name, start, state);
            phase.holds_at(state, &loc.name).implies(&has_entered)
        });
    }

    /// Adds, for each message and each location parameter, the guess that once the message has been
    /// sent, the process at that location is in `phase`.
    fn add_message_phase_links(&mut self, phase: &Phase) {
        let system = self.theory.context.system;
        let to = self.theory.context.fresh_variable("to", &Ty::Loc);
        for (number, _) in system.params.iter().enumerate().filter(|(_, it)| it.ty == Ty::Loc) {
            let sender = self.theory.scope(&[]).parameter_term(number, &Ty::Loc);
            for id in self.theory.declared_messages() {
                if self.theory.is_spontaneous(id) {
                    continue;
                }
                let body = self.theory.context.fresh_variable("body", &system[id].ty);
                self.add_candidate(Origin::Link(None), &[to.clone(), body.clone()], |_, state| {
                    state
                        .was_sent(id, &to.name, &body.name)
                        .implies(&phase.holds_at(state, &sender))
                });
            }
        }
    }
}
