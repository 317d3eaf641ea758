//! Guesses that link a received message to the next one sent. A ranking needs them: when a helpful
//! message arrives, another one has to be pending.
//!
//! What a handler sends depends on the state that it has found. So the guesses speak of the
//! [`History`] of a run, and execute each handler again on it. They say:
//!
//! - Each past event has sent the messages that its handler computes.
//! - Its own message was sent, and is the one that the base class has observed.
//! - If a process is in a *phase*, or was in it at such an observation, then it began there, or an
//!   event has brought it there. A phase is a value of a boolean in the state, or a constructor of
//!   a datatype in it.
//! - A message is only sent once the process at a parameter is in some phase.

use std::slice::from_ref;

use evc_ir::{MessageId, Ty};

use crate::candidates::{CandidateGenerator, Origin};
use crate::context::{Constructor, Context};
use crate::effects::Send;
use crate::evaluation::{Evaluation, Process};
use crate::execution::execute;
use crate::reaction::Event;
use crate::state::{GlobalState, Transitions};
use crate::term::{Term, Variable};
use crate::theory::Theory;
use crate::value::Value;

/// All that a process has read at an event, as functions of the event. Like its location, they are
/// fixed for the whole run. `event` is free in all terms.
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
    /// The declared messages that it sends.
    sends: Vec<Send>,
    /// The state variables after it.
    next: Vec<Term>,
}

impl History {
    fn new(theory: &mut Theory<'_>, transitions: &Transitions) -> Self {
        let event = theory.context.variable("event", &Ty::Int);
        let variables = theory.machine.vars.iter();
        let mut history = Self {
            loc: theory.location(&event.name),
            is_first: of_event(&mut theory.context, "first", &event, &Ty::Bool),
            state: variables
                .map(|it| of_event(&mut theory.context, "held", &event, &it.ty))
                .collect(),
            handlers: Vec::new(),
            event,
        };
        for step in &transitions.steps {
            let handler = history.handler(theory, step.message);
            history.handlers.push(handler);
        }
        history
    }

    /// Executes the handler of a message; that of the boot message for `None`.
    fn handler(&self, theory: &mut Theory<'_>, message: Option<MessageId>) -> Handler {
        let system = theory.context.system;
        let machine = theory.machine;
        let runs = of_event(&mut theory.context, "runs", &self.event, &Ty::Bool);
        let ty = message.map(|id| &system[id].ty);
        let body = ty.map(|ty| of_event(&mut theory.context, "body", &self.event, ty));
        let value = ty.zip(body.clone()).map(|(ty, body)| Value::term(ty, body));
        let event = Event { loc: self.loc.clone(), message, body: value };

        let state = machine.vars.iter().zip(&self.state);
        let state = state.map(|(variable, held)| Value::term(&variable.ty, held.clone()));
        let process = Process::new(&self.loc, self.is_first.clone(), state.collect());
        let evaluation = &mut Evaluation::new(theory.scope(from_ref(&self.event)), Some(process));
        let action = event.action(machine);
        let effects = action.map(|it| execute(evaluation, system.root, it, event.body, None));
        let next = evaluation.next_state();
        let mut sends = effects.unwrap_or_default().sends;
        if let Some(id) = message {
            theory.clients.adapt(&mut theory.context, id, &self.loc, &mut sends);
        }
        let sends =
            sends.known.into_iter().filter(|it| theory.messages().any(|id| id == it.message));
        Handler { message, runs, body, sends: sends.collect(), next }
    }

    /// The formula that defines the history at the event of the step with an index.
    fn of_step(&self, transitions: &Transitions, index: usize) -> Term {
        let before = &transitions.before;
        let step = &transitions.steps[index];
        let mut facts = vec![self.is_first.equals(&before.has_begun(&step.loc).not())];
        for (at, held) in self.state.iter().enumerate() {
            facts.push(held.equals(&before.variable(at, &step.loc)));
        }
        for (at, handler) in self.handlers.iter().enumerate() {
            facts.push(if at == index { handler.runs.clone() } else { handler.runs.not() });
        }
        let bodies = self.handlers[index].body.as_ref().zip(step.body.as_ref());
        facts.extend(bodies.map(|(recorded, received)| recorded.equals(received)));
        Term::all(facts).with(from_ref(&self.event), from_ref(&before.events))
    }

    /// Whether the event has happened, and has run a handler.
    fn has_run(&self, handler: &Handler, state: &GlobalState) -> Term {
        state.has_happened(&self.event.name).and(&handler.runs)
    }

    /// Whether the process at a location has begun in a phase, or an event has brought it there.
    fn has_entered(
        &self,
        phase: &Phase,
        loc: &Term,
        start: &GlobalState,
        state: &GlobalState,
    ) -> Term {
        let held = &self.state[phase.variable];
        let changing = self.handlers.iter().filter(|it| it.next[phase.variable] != *held);
        let enters = changing.map(|it| it.runs.and(&phase.holds_of(&it.next[phase.variable])));
        let is_entry = Term::all([
            state.has_happened(&self.event.name),
            self.loc.equals(loc),
            phase.holds_of(held).not(),
            Term::any(enters),
        ]);
        phase.holds_at(start, loc).or(&Term::exists(from_ref(&self.event), &is_entry))
    }
}

/// The value of a new function at an event.
fn of_event(context: &mut Context<'_>, hint: &str, event: &Variable, ty: &Ty) -> Term {
    Term::apply(context.skolem(hint, from_ref(event), ty), [&event.name])
}

/// A value of a boolean in a state variable, or a constructor of a datatype in it.
struct Phase {
    /// The index of the variable.
    variable: usize,
    /// The predicate on the values of the variable.
    symbol: String,
}

impl Phase {
    /// The phases of all state variables.
    fn all(theory: &mut Theory<'_>) -> Vec<Self> {
        let mut all = Vec::new();
        for (variable, declared) in theory.machine.vars.iter().enumerate() {
            let context = &mut theory.context;
            let value = context.variable("state", &declared.ty);
            for test in alternatives(context, &declared.ty, &value.name) {
                let symbol = context.define("phase", from_ref(&value), &Ty::Bool, &test);
                all.push(Self { variable, symbol });
            }
        }
        all
    }

    fn holds_of(&self, value: &Term) -> Term {
        Term::apply(&self.symbol, [value])
    }

    fn holds_at(&self, state: &GlobalState, loc: &Term) -> Term {
        self.holds_of(&state.variable(self.variable, loc))
    }
}

/// The tests for the booleans and the constructors of a value, and of its components.
fn alternatives(context: &mut Context<'_>, ty: &Ty, value: &Term) -> Vec<Term> {
    if *ty == Ty::Bool {
        return vec![value.clone(), value.not()];
    }
    if ty.element().is_some() || *ty == Ty::Msg {
        return Vec::new();
    }
    match &context.constructors(ty)[..] {
        [tuple @ Constructor { fields, .. }] => {
            let fields = fields.iter().enumerate();
            fields.flat_map(|(at, ty)| alternatives(context, ty, &tuple.field(at, value))).collect()
        }
        constructors => constructors.iter().map(|constructor| constructor.test(value)).collect(),
    }
}

impl CandidateGenerator<'_, '_> {
    /// Adds all links.
    pub(crate) fn links(&mut self) {
        let first = self.made.len();
        let history = History::new(self.theory, self.transitions);
        let mut entries = Vec::new();
        for phase in Phase::all(self.theory) {
            self.link_to_messages(&phase);
            self.link_to_entry(&history, &phase);
            entries.push((phase, self.made.len() - 1));
        }
        for handler in &history.handlers {
            self.link_to_receipts(&history, handler, &entries);
            self.link_to_sends(&history, handler);
        }
        for step in 0..self.transitions.steps.len() {
            let recorded = history.of_step(self.transitions, step);
            for link in &mut self.made[first..] {
                link.hints[step] = link.hints[step].and(&recorded);
            }
        }
    }

    /// Adds the guesses that the message of each past event of a handler was sent, and that the
    /// event has made each send of the handler.
    fn link_to_sends(&mut self, history: &History, handler: &Handler) {
        let event = from_ref(&history.event);
        if let Some((id, body)) = handler.message.zip(handler.body.as_ref())
            && !self.theory.is_spontaneous(id)
        {
            self.add(Origin::Link(None), event, |_, state| {
                history.has_run(handler, state).implies(&state.sent(id, &history.loc, body))
            });
        }
        for Send { variables, guard, message, to, body, .. } in &handler.sends {
            self.add(Origin::Link(None), event, |_, state| {
                let is_sent = guard.implies(&state.sent(*message, to, body));
                history.has_run(handler, state).implies(&Term::forall(variables, &is_sent))
            });
        }
    }

    /// Adds the guesses about each event at which the base class has observed the message of a
    /// handler: the handler has run, and the process had entered each phase that it was in.
    /// `entries` has each phase with the index of its [link](Self::link_to_entry).
    ///
    /// The second guess is not made for all events: its conclusion has a further event, so the
    /// solver would instantiate it without end.
    fn link_to_receipts(
        &mut self,
        history: &History,
        handler: &Handler,
        entries: &[(Phase, usize)],
    ) {
        let Some((id, body)) = handler.message.zip(handler.body.as_ref()) else { return };
        let Some(class) = self.lowered.translation.base_with_history(id) else { return };
        let value = self.theory.context.variable("body", self.theory.classes()[class]);
        let observes = self.theory.observes(class, &history.event.name, &value.name);
        let is_receipt =
            |state: &GlobalState| state.has_happened(&history.event.name).and(&observes);
        let variables = [history.event.clone(), value.clone()];
        self.add(Origin::Link(None), &variables, |_, state| {
            is_receipt(state).implies(&handler.runs.and(&body.equals(&value.name)))
        });

        let start = &self.transitions.start;
        let loc = self.theory.context.variable("loc", &Ty::Loc);
        let sent = handler.sends.iter().flat_map(|send| [&send.guard, &send.to, &send.body]);
        let read = self.theory.context.symbols.needed_by(sent);
        for (phase, entry) in entries {
            let held = &history.state[phase.variable];
            if !read.has(held) {
                continue;
            }
            let was_in_it = phase.holds_of(held);
            self.add(Origin::Link(Some(*entry)), &variables, |_, state| {
                let has_entered = history.has_entered(phase, &loc.name, start, state);
                let has_entered = has_entered.with(from_ref(&loc), from_ref(&history.loc));
                is_receipt(state).and(&was_in_it).implies(&has_entered)
            });
        }
    }

    /// Adds the guess that each process in a phase has entered it.
    fn link_to_entry(&mut self, history: &History, phase: &Phase) {
        let start = &self.transitions.start;
        let loc = self.theory.context.variable("loc", &Ty::Loc);
        self.add(Origin::Link(None), from_ref(&loc), |_, state| {
            let has_entered = history.has_entered(phase, &loc.name, start, state);
            phase.holds_at(state, &loc.name).implies(&has_entered)
        });
    }

    /// Adds, for each message and each parameter that is a location, the guess that the process
    /// there is in a phase once the message is sent.
    fn link_to_messages(&mut self, phase: &Phase) {
        let system = self.theory.context.system;
        let to = self.theory.context.variable("to", &Ty::Loc);
        for (number, _) in system.params.iter().enumerate().filter(|(_, it)| it.ty == Ty::Loc) {
            let sender = self.theory.scope(&[]).parameter(number, &Ty::Loc);
            for id in self.theory.messages() {
                if self.theory.is_spontaneous(id) {
                    continue;
                }
                let body = self.theory.context.variable("body", &system[id].ty);
                self.add(Origin::Link(None), &[to.clone(), body.clone()], |_, state| {
                    state.sent(id, &to.name, &body.name).implies(&phase.holds_at(state, &sender))
                });
            }
        }
    }
}
