//! The transition system of a specification, for any number of processes.
//!
//! Events are numbered from 0 in the order of the run. The location of each event and the values of
//! the classes there are fixed for the whole run; a global state says how many events have
//! happened. The pre-state has uninterpreted symbols. The initial state and the post-states are
//! definitions, and reuse each symbol that a step does not change. So the theory needs no frame
//! axioms.

use std::collections::{BTreeMap, BTreeSet};
use std::slice::from_ref;

use evc_ir::{
    Action, Direction, Machine, MachineId, MessageId, StmtKind, System, Trigger, Ty, visit,
};

use crate::clients::Clients;
use crate::context::{Context, Interpretations};
use crate::counting::proper_subsets;
use crate::effects::{Effects, Send, Yields};
use crate::evaluation::{Evaluation, Process};
use crate::execution::execute;
use crate::instances::{self, Instances};
use crate::reaction::{Event, Reactions};
use crate::state::{GlobalState, Step, Transitions, When};
use crate::symbols::Description;
use crate::term::{Term, Variable};
use crate::value::{Form, Scope, Value, parts};

/// A lowered specification with the symbols for its runs.
pub(crate) struct Theory<'a> {
    pub(crate) context: Context<'a>,
    pub(crate) machine: &'a Machine,
    /// The number of declared messages. The observations of classes are numbered after them.
    declared: usize,
    /// The messages that may come from outside.
    pub(crate) inputs: BTreeSet<MessageId>,
    /// The differences between clients and processes.
    pub(crate) clients: Clients,
    /// The observed classes whose values at past events no claim reads.
    pub(crate) without_history: BTreeSet<usize>,
    /// The interpretations of the intrinsics in each state so far. `None` has those that need no
    /// state.
    pub(crate) interpretations: BTreeMap<Option<When>, Interpretations>,
    /// The symbols of the stable predicates so far, by their indices.
    pub(crate) predicates: BTreeMap<(usize, When), String>,
}

impl<'a> Theory<'a> {
    pub(crate) fn new(system: &'a System, declared: usize) -> Self {
        let messages = (0..declared as u32).map(MessageId);
        Self {
            context: Context::new(system),
            machine: &system[system.root],
            declared,
            inputs: messages.filter(|id| system[*id].direction == Direction::Input).collect(),
            clients: Clients::default(),
            without_history: BTreeSet::new(),
            interpretations: BTreeMap::new(),
            predicates: BTreeMap::new(),
        }
    }

    /// Whether a process can receive a message that no process has sent.
    pub(crate) fn is_spontaneous(&self, id: MessageId) -> bool {
        self.inputs.contains(&id) || self.context.system[id].direction == Direction::Action
    }

    pub(crate) fn scope(&mut self, bound: &[Variable]) -> Scope<'_, 'a> {
        Scope { context: &mut self.context, bound: bound.to_vec() }
    }

    /// The declared messages.
    pub(crate) fn messages(&self) -> impl Iterator<Item = MessageId> + use<> {
        (0..self.declared as u32).map(MessageId)
    }

    /// The types of the values of the observed classes.
    pub(crate) fn classes(&self) -> Vec<&'a Ty> {
        self.context.system.messages[self.declared..].iter().map(|message| &message.ty).collect()
    }

    pub(crate) fn observation(&self, class: usize) -> MessageId {
        MessageId((self.declared + class) as u32)
    }

    /// The location of an event.
    pub(crate) fn location(&mut self, event: &Term) -> Term {
        Term::apply(self.context.operation("location", &[&Ty::Int], &Ty::Loc), [event])
    }

    /// Whether a class produces a value at an event.
    pub(crate) fn observes(&mut self, class: usize, event: &Term, value: &Term) -> Term {
        let types = [&Ty::Int, self.classes()[class]];
        let relation = self.context.operation(&format!("observes {class}"), &types, &Ty::Bool);
        Term::apply(relation, [event, value])
    }

    /// The Skolem function for `first-observed`: it maps a key to the rest of the value that a
    /// class produces at the first event with this key. Each run has such a function, because its
    /// events are well ordered.
    pub(crate) fn first_observed(&mut self, class: usize) -> String {
        let description = Description::new("first observed", &[&Term::new(class)]);
        if let Some(known) = self.context.symbols.shared(&description) {
            return known;
        }
        let ty = self.classes()[class];
        let Some([key, rest @ ..]) = ty.components() else { panic!("`{ty}` is no pair") };
        let rest = Ty::product(rest.to_vec());
        let first_value = self.context.function("first", &[key], &rest);
        let first_event = self.context.function("first", &[key], &Ty::Int);
        let variables =
            [self.context.variable("event", &Ty::Int), self.context.variable("value", ty)];
        let [event, value] = variables.each_ref().map(|variable| &variable.name);
        let pair = self.context.constructors(ty).remove(0);
        let key = pair.field(0, value);
        let earliest = Term::apply(first_event, [&key]);
        let rest = Value::term(&rest, Term::apply(&first_value, [&key]));
        let scope = &mut self.scope(&variables);
        let rest = if pair.fields.len() == 2 { [rest].into() } else { scope.components(&rest) };
        let rest: Vec<Term> = rest.iter().map(|part| scope.term(part)).collect();
        let observes = self.observes(class, event, value);
        let fact = Term::int(0).at_most(event).and(&observes).implies(&Term::all([
            Term::int(0).at_most(&earliest),
            earliest.at_most(event),
            self.observes(class, &earliest, &pair.build([&key].into_iter().chain(&rest))),
        ]));
        self.context.symbols.axiom(&first_value, Term::triggered(&variables, &[&observes], &fact));
        self.context.symbols.share(&description, |_| first_value)
    }

    pub(crate) fn transitions(&mut self) -> Transitions {
        let start = self.start();
        let before = self.any_state(&start);
        let messages = [None].into_iter().chain(self.messages().map(Some));
        let steps = messages.map(|message| self.step(message, &before)).collect();
        Transitions { start, before, steps }
    }

    fn any_state(&mut self, start: &GlobalState) -> GlobalState {
        let Self { context, machine, declared, .. } = self;
        let system = context.system;
        let variables = machine.vars.iter();
        let variables = variables
            .map(|variable| context.function(&variable.name, &[&Ty::Loc], &variable.ty))
            .collect();
        let relations = system.messages.iter();
        let mut sent: Vec<String> = relations
            .map(|message| context.function(&message.name, &[&Ty::Loc, &message.ty], &Ty::Bool))
            .collect();
        let observed = sent.split_off(*declared);
        let events = Term::new(context.function("events", &[], &Ty::Int));
        context.symbols.axiom(events.text(), Term::int(0).at_most(&events));
        let begun = context.function("begun", &[&Ty::Loc], &Ty::Bool);
        let instances = start.instances.iter();
        let instances = instances.map(|(id, first)| (*id, first.any_later(context, &system[*id])));
        let mut state = GlobalState {
            when: When::Before,
            refined: Vec::new(),
            events,
            begun,
            variables,
            instances: instances.collect(),
            sent,
            observed,
            current: Vec::new(),
            values: Vec::new(),
        };
        self.add_current(&mut state);
        (0..state.observed.len()).for_each(|class| self.axiomatise_observed(&state, class));
        state
    }

    /// Adds the axioms that `was-observed` holds of exactly the values that a class had at past
    /// events.
    fn axiomatise_observed(&mut self, state: &GlobalState, class: usize) {
        let symbol = &state.observed[class];
        let value = self.context.variable("value", self.classes()[class]);
        let event = self.context.variable("event", &Ty::Int);
        let observes = self.observes(class, &event.name, &value.name);
        let observed = Term::apply(symbol, [&self.location(&event.name), &value.name]);
        let fact = state.has_happened(&event.name).and(&observes).implies(&observed);
        self.context
            .symbols
            .axiom(symbol, Term::triggered(&[event, value.clone()], &[&observes], &fact));

        let variables = [self.context.variable("loc", &Ty::Loc), value];
        let [loc, value] = &variables;
        let event = self.context.unknown(&variables, &Ty::Int);
        let observed = Term::apply(symbol, [&loc.name, &value.name]);
        let fact = observed.implies(&Term::all([
            state.has_happened(&event),
            self.location(&event).equals(&loc.name),
            self.observes(class, &event, &value.name),
        ]));
        self.context.symbols.axiom(symbol, Term::triggered(&variables, &[&observed], &fact));
    }

    /// Defines the values that the classes have while no message is received.
    fn add_current(&mut self, state: &mut GlobalState) {
        let loc = self.context.variable("loc", &Ty::Loc);
        let idle = self.machine.action(Trigger::Other);
        let sends = self.peek(state, from_ref(&loc), &loc.name, idle).sends;
        state.current.clear();
        state.values.clear();
        for (class, ty) in self.classes().into_iter().enumerate() {
            let only = sends.only(self.observation(class));
            state
                .values
                .push(only.map(|only| self.context.define("now", from_ref(&loc), ty, only)));
            let value = self.context.variable("value", ty);
            let has = sends.has(self.observation(class), &loc.name, &value.name);
            let define = || self.context.define("current", &[loc.clone(), value], &Ty::Bool, &has);
            state.current.push((!has.is(false)).then(define));
        }
    }

    /// An evaluation for the root machine at a location.
    fn evaluation(
        &mut self,
        state: &GlobalState,
        bound: &[Variable],
        loc: &Term,
    ) -> Evaluation<'_, 'a> {
        let variables = self.machine.vars.iter().enumerate();
        let values = variables
            .map(|(index, variable)| Value::term(&variable.ty, state.variable(index, loc)));
        let process = Process::new(loc, state.has_begun(loc).not(), values.collect());
        Evaluation::new(self.scope(bound), Some(process))
    }

    /// The effects that an action without a message would have if it happened.
    fn peek(
        &mut self,
        state: &GlobalState,
        bound: &[Variable],
        loc: &Term,
        action: Option<&'a Action>,
    ) -> Effects<'a> {
        let root = self.context.system.root;
        let Some(action) = action else { return Effects::default() };
        execute(&mut self.evaluation(state, bound, loc), root, action, None, None)
    }

    /// Lets the root machine handle an event. Returns its effects and its next state.
    fn handle(
        &mut self,
        state: &GlobalState,
        event: &Event<'a>,
        yields: Option<&Yields<'a>>,
    ) -> (Effects<'a>, Vec<Term>) {
        let root = self.context.system.root;
        let action = event.action(self.machine);
        let evaluation = &mut self.evaluation(state, &[], &event.loc);
        let effects =
            action.map(|action| execute(evaluation, root, action, event.body.clone(), yields));
        (effects.unwrap_or_default(), evaluation.next_state())
    }

    /// The initial state.
    fn start(&mut self) -> GlobalState {
        let loc = self.context.variable("loc", &Ty::Loc);
        let mut variables = Vec::new();
        let mut values = Vec::new();
        for variable in &self.machine.vars {
            let process = Process::new(&loc.name, Term::new(true), values.clone());
            let init = variable.init.as_ref().expect("the root machine has no arguments");
            let term = Evaluation::new(self.scope(from_ref(&loc)), Some(process)).term(init);
            let symbol = self.context.define("first", from_ref(&loc), &variable.ty, &term);
            values.push(Value::term(&variable.ty, Term::apply(&symbol, [&loc.name])));
            variables.push(symbol);
        }
        let mut sent = Vec::new();
        for message in &self.context.system.messages {
            let params = [loc.clone(), self.context.variable("body", &message.ty)];
            sent.push(self.context.define("never", &params, &Ty::Bool, &Term::new(false)));
        }
        let system = self.context.system;
        let spawned = (0..system.machines.len() as u32).map(MachineId);
        let spawned = spawned.filter(|id| *id != system.root && instances::are_modelled(system));
        let mut state = GlobalState {
            when: When::Start,
            refined: Vec::new(),
            instances: spawned
                .map(|id| (id, Instances::start(&mut self.context, &system[id])))
                .collect(),
            events: Term::int(0),
            begun: self.context.define("never", from_ref(&loc), &Ty::Bool, &Term::new(false)),
            variables,
            observed: sent.split_off(self.declared),
            sent,
            current: Vec::new(),
            values: Vec::new(),
        };
        self.add_current(&mut state);
        state
    }

    fn step(&mut self, message: Option<MessageId>, before: &GlobalState) -> Step {
        let system = self.context.system;
        let own = Term::new(self.context.operation("own", &[], &Ty::Loc));
        let body = message.map(|id| self.any_value(&system[id].ty));
        self.context.incremented.clear();
        let event = Event { loc: own.clone(), message, body };
        let reactions = Reactions::new(&mut self.context, &event, &before.instances);
        let yields = instances::are_modelled(system).then_some(&reactions.yields);
        let (effects, next) = self.handle(before, &event, yields);
        let (mut sends, instances) = reactions.finish(&mut self.context, effects);
        if let Some(id) = message {
            self.clients.adapt(&mut self.context, id, &own, &mut sends);
        }
        let body = event.body.map(|body| self.scope(&[]).term(&body));
        let guard = match message.zip(body.as_ref()) {
            Some((id, body)) => self.guard(id, before, &own, body),
            None => Term::new(true),
        };

        let loc = self.context.variable("loc", &Ty::Loc);
        let is_own = loc.name.equals(&own);
        let when = When::After(message.map_or(0, |id| id.index() + 1));
        let mut after = GlobalState { when, instances, ..before.clone() };
        after.events = before.events.plus(&Term::int(1));
        let begun = is_own.or(&before.has_begun(&loc.name));
        after.begun = self.context.define("begun", from_ref(&loc), &Ty::Bool, &begun);
        for (index, next) in next.iter().enumerate() {
            if *next != before.variable(index, &own) {
                let value = is_own.choose(next, &before.variable(index, &loc.name));
                let ty = &self.machine.vars[index].ty;
                after.variables[index] = self.context.define("next", from_ref(&loc), ty, &value);
            }
        }
        for id in self.messages() {
            let params = [loc.clone(), self.context.variable("body", &system[id].ty)];
            let mut is_new = sends.has(id, &loc.name, &params[1].name);
            if let Some(span) = sends.unknown.filter(|_| may_send(system, id)) {
                let symbol = self.context.skolem("unknown", &params, &Ty::Bool);
                self.context.symbols.abstracted(&symbol, span);
                is_new = is_new.or(&Term::apply(symbol, [&loc.name, &params[1].name]));
            }
            after.sent[id.index()] = self.grown(&before.sent[id.index()], &params, &is_new);
        }
        let mut event = vec![self.location(&before.events).equals(&own)];
        let mut values = Vec::new();
        // A size plus one is usually the size of the set with one more element, taken from the
        // message.
        if let Some((id, body)) = message.zip(body.as_ref()) {
            for ty in std::mem::take(&mut self.context.incremented) {
                for part in parts(&mut self.context, &system[id].ty, body, &ty) {
                    event.push(proper_subsets(&mut self.context, &ty, &part.term));
                }
            }
        }
        for (class, ty) in self.classes().into_iter().enumerate() {
            if self.without_history.contains(&class) {
                continue;
            }
            let value = self.context.variable("value", ty);
            let produces = sends.has(self.observation(class), &own, &value.name);
            let observes = self.observes(class, &before.events, &value.name);
            event.push(Term::triggered(
                from_ref(&value),
                &[&observes],
                &observes.equals(&produces),
            ));
            let is_ground =
                |send: &&Send| send.message == self.observation(class) && send.variables.is_empty();
            for Send { body, .. } in sends.known.iter().filter(is_ground).collect::<Vec<_>>() {
                let observes = self.observes(class, &before.events, body);
                values.push(self.context.keep_relevant(&observes));
            }
            let params = [loc.clone(), value];
            after.observed[class] =
                self.grown(&before.observed[class], &params, &is_own.and(&produces));
        }
        self.add_current(&mut after);
        let is_observation = |send: &Send| send.message.index() >= self.declared;
        let (observations, sends) = sends.known.into_iter().partition(is_observation);
        let event = Term::all(event);
        Step {
            message,
            may_be_at_client: message.is_some_and(|id| self.clients.may_receive(id)),
            loc: own,
            body,
            guard,
            event,
            values: Term::all(values),
            observations,
            sends,
            after,
        }
    }

    /// An unknown value. A tuple has unknown components, so that it matches the triggers of claims.
    fn any_value(&mut self, ty: &Ty) -> Value<'a> {
        let Some(components) = ty.components() else { return self.scope(&[]).unknown(ty) };
        let form = Form::Tuple(components.iter().map(|ty| self.any_value(ty)).collect());
        Value { ty: ty.clone(), form }
    }

    /// Whether a process can receive a message.
    fn guard(&mut self, id: MessageId, state: &GlobalState, loc: &Term, body: &Term) -> Term {
        match self.context.system[id].direction {
            _ if self.inputs.contains(&id) => Term::new(true),
            Direction::Input | Direction::Internal | Direction::Output => state.sent(id, loc, body),
            Direction::Action => {
                let offer = self.machine.action(Trigger::Offer);
                let offers = self.peek(state, &[], loc, offer).sends;
                offers.has(id, loc, body).or(&Term::new(offers.unknown.is_some()))
            }
        }
    }

    /// The union of a relation and the tuples that satisfy `is_new`.
    fn grown(&mut self, relation: &str, params: &[Variable; 2], is_new: &Term) -> String {
        if is_new.is(false) {
            return relation.to_owned();
        }
        let old = Term::apply(relation, [&params[0].name, &params[1].name]);
        self.context.define("grown", params, &Ty::Bool, &old.or(is_new))
    }
}

/// Whether a message may be among the unknown messages of a step: a spawned machine sends it, or
/// some machine sends computed instructions.
fn may_send(system: &System, id: MessageId) -> bool {
    let mut may_send = false;
    for machine in &system.machines {
        let is_spawned = !std::ptr::eq(machine, &system[system.root]);
        for action in &machine.actions {
            visit::each_stmt(&action.body, &mut |stmt| match stmt.kind {
                StmtKind::Send { message, .. } => may_send |= is_spawned && message == id,
                StmtKind::Perform(_) => may_send = true,
                _ => {}
            });
        }
    }
    may_send
}
