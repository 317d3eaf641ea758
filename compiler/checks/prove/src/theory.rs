//! The transition system of a specification, for any number of processes.
//!
//! Events are numbered from 0 in the order of the run. The location of each event and the values of
//! the classes there are fixed for the whole run; a global state says how many events have
//! happened. The pre-state has uninterpreted symbols. The initial state and the post-states are
//! definitions, and reuse each symbol that a step does not change. So the theory needs no frame
//! axioms.

mod accessors;
mod clients;
pub(crate) mod encoding;
pub(crate) mod problem;
pub(crate) mod reaction;
mod refinement;
pub(crate) mod stable;
pub(crate) mod state;

use std::collections::{BTreeMap, BTreeSet};
use std::slice::from_ref;

use evc_ir::{
    Action, Direction, Machine, MachineId, MessageId, StmtKind, System, Trigger, Ty, visit,
};

use crate::logic::context::{Context, Interpretations};
use crate::logic::counting::proper_subset_fact;
use crate::logic::symbols::Description;
use crate::logic::term::{Term, Variable};
use crate::logic::value::{Form, Scope, Value, parts_of_type};
use crate::symbolic::effects::{Effects, Send, Yields};
use crate::symbolic::evaluation::{Evaluation, Process};
use crate::symbolic::execution::execute_action;
use crate::symbolic::instances::{self, Instances};
use clients::Clients;
use reaction::{Event, Reactions};
use state::{GlobalState, Step, Transitions, When};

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
    /// A cache of the interpretations of the intrinsics in each state. The key `None` holds the
    /// intrinsics that do not depend on a state.
    pub(crate) interpretations: BTreeMap<Option<When>, Interpretations>,
    /// A cache of the symbols of the stable predicates, by predicate index and state.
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

    /// Returns whether a process can receive the message `id` although no process has sent it, as
    /// with inputs and actions.
    pub(crate) fn is_spontaneous(&self, id: MessageId) -> bool {
        self.inputs.contains(&id) || self.context.system[id].direction == Direction::Action
    }

    pub(crate) fn scope(&mut self, bound: &[Variable]) -> Scope<'_, 'a> {
        Scope { context: &mut self.context, bound: bound.to_vec() }
    }

    /// Returns the IDs of the messages that the specification declares.
    pub(crate) fn declared_messages(&self) -> impl Iterator<Item = MessageId> + use<> {
        (0..self.declared as u32).map(MessageId)
    }

    /// Returns the value type of each observed class.
    pub(crate) fn observed_class_types(&self) -> Vec<&'a Ty> {
        self.context.system.messages[self.declared..].iter().map(|message| &message.ty).collect()
    }

    /// Returns the ID of the message that carries the values of the observed `class`.
    pub(crate) fn observation_message(&self, class: usize) -> MessageId {
        MessageId((self.declared + class) as u32)
    }

    /// Returns the term for the location of `event`.
    pub(crate) fn event_location(&mut self, event: &Term) -> Term {
        Term::apply(self.context.operation_symbol("location", &[&Ty::Int], &Ty::Loc), [event])
    }

    /// Returns the formula that `class` produces `value` at `event`.
    pub(crate) fn observes_formula(&mut self, class: usize, event: &Term, value: &Term) -> Term {
        let types = [&Ty::Int, self.observed_class_types()[class]];
        let relation =
            self.context.operation_symbol(&format!("observes {class}"), &types, &Ty::Bool);
        Term::apply(relation, [event, value])
    }

    /// Returns the symbol of the Skolem function for `first-observed`. The function maps a key to
    /// the rest of the value that `class` produces at the first event with this key. Each run has
    /// such a function, because its events are well ordered.
    pub(crate) fn first_observed_symbol(&mut self, class: usize) -> String {
        let description = Description::new("first observed", &[&Term::new(class)]);
        if let Some(known) = self.context.symbols.find_shared(&description) {
            return known;
        }
        let ty = self.observed_class_types()[class];
        let Some([key, rest @ ..]) = ty.components() else { panic!("`{ty}` is no pair") };
        let rest = Ty::product(rest.to_vec());
        let first_value = self.context.declare_function("first", &[key], &rest);
        let first_event = self.context.declare_function("first", &[key], &Ty::Int);
        let variables = [
            self.context.fresh_variable("event", &Ty::Int),
            self.context.fresh_variable("value", ty),
        ];
        let [event, value] = variables.each_ref().map(|variable| &variable.name);
        let pair = self.context.constructors(ty).remove(0);
        let key = pair.select_field(0, value);
        let earliest = Term::apply(first_event, [&key]);
        let rest = Value::from_term(&rest, Term::apply(&first_value, [&key]));
        let scope = &mut self.scope(&variables);
        let rest = if pair.fields.len() == 2 { [rest].into() } else { scope.components(&rest) };
        let rest: Vec<Term> = rest.iter().map(|part| scope.term_of(part)).collect();
        let observes = self.observes_formula(class, event, value);
        let fact = Term::int(0).at_most(event).and(&observes).implies(&Term::all([
            Term::int(0).at_most(&earliest),
            earliest.at_most(event),
            self.observes_formula(class, &earliest, &pair.build([&key].into_iter().chain(&rest))),
        ]));
        self.context
            .symbols
            .add_axiom(&first_value, Term::forall_with_trigger(&variables, &[&observes], &fact));
        self.context.symbols.get_or_declare(&description, |_| first_value)
    }

    /// Encodes the initial state, an arbitrary pre-state, and one step for the boot message and for
    /// each declared message.
    pub(crate) fn build_transitions(&mut self) -> Transitions {
        let start = self.define_initial_state();
        let before = self.declare_pre_state(&start);
        let messages = [None].into_iter().chain(self.declared_messages().map(Some));
        let steps = messages.map(|message| self.encode_step(message, &before)).collect();
        Transitions { start, before, steps }
    }

    /// Declares the symbols of an arbitrary pre-state of a run whose initial state is `start`.
    fn declare_pre_state(&mut self, start: &GlobalState) -> GlobalState {
        let Self { context, machine, declared, .. } = self;
        let system = context.system;
        let variables = machine.vars.iter();
        let variables = variables
            .map(|variable| context.declare_function(&variable.name, &[&Ty::Loc], &variable.ty))
            .collect();
        let relations = system.messages.iter();
        let mut sent: Vec<String> = relations
            .map(|message| {
                context.declare_function(&message.name, &[&Ty::Loc, &message.ty], &Ty::Bool)
            })
            .collect();
        let observed = sent.split_off(*declared);
        let events = Term::new(context.declare_function("events", &[], &Ty::Int));
        context.symbols.add_axiom(events.text(), Term::int(0).at_most(&events));
        let begun = context.declare_function("begun", &[&Ty::Loc], &Ty::Bool);
        let instances = start.instances.iter();
        let instances =
            instances.map(|(id, first)| (*id, first.arbitrary_later_state(context, &system[*id])));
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
        self.define_current_values(&mut state);
        for class in 0..state.observed.len() {
            self.axiomatise_observed(&state, class);
        }
        state
    }

    /// Adds the axioms that `was-observed` holds for exactly the values that `class` produced at
    /// past events.
    fn axiomatise_observed(&mut self, state: &GlobalState, class: usize) {
        let symbol = &state.observed[class];
        let value = self.context.fresh_variable("value", self.observed_class_types()[class]);
        let event = self.context.fresh_variable("event", &Ty::Int);
        let observes = self.observes_formula(class, &event.name, &value.name);
        let observed = Term::apply(symbol, [&self.event_location(&event.name), &value.name]);
        let fact = state.has_happened(&event.name).and(&observes).implies(&observed);
        self.context.symbols.add_axiom(
            symbol,
            Term::forall_with_trigger(&[event, value.clone()], &[&observes], &fact),
        );

        let variables = [self.context.fresh_variable("loc", &Ty::Loc), value];
        let [loc, value] = &variables;
        let event = self.context.fresh_unknown(&variables, &Ty::Int);
        let observed = Term::apply(symbol, [&loc.name, &value.name]);
        let fact = observed.implies(&Term::all([
            state.has_happened(&event),
            self.event_location(&event).equals(&loc.name),
            self.observes_formula(class, &event, &value.name),
        ]));
        self.context
            .symbols
            .add_axiom(symbol, Term::forall_with_trigger(&variables, &[&observed], &fact));
    }

    /// Defines, in `state`, the values that the observed classes have while no message is received.
    fn define_current_values(&mut self, state: &mut GlobalState) {
        let loc = self.context.fresh_variable("loc", &Ty::Loc);
        let idle = self.machine.action_with_trigger(Trigger::Other);
        let sends = self.hypothetical_effects(state, from_ref(&loc), &loc.name, idle).sends;
        state.current.clear();
        state.values.clear();
        for (class, ty) in self.observed_class_types().into_iter().enumerate() {
            let only = sends.sole_unconditional_body(self.observation_message(class));
            state.values.push(
                only.map(|only| self.context.define_function("now", from_ref(&loc), ty, only)),
            );
            let value = self.context.fresh_variable("value", ty);
            let has =
                sends.includes_message(self.observation_message(class), &loc.name, &value.name);
            let define =
                || self.context.define_function("current", &[loc.clone(), value], &Ty::Bool, &has);
            state.current.push((!has.is_literal(false)).then(define));
        }
    }

    /// Creates an evaluation for the root machine at `loc` in `state`.
    fn root_evaluation(
        &mut self,
        state: &GlobalState,
        bound: &[Variable],
        loc: &Term,
    ) -> Evaluation<'_, 'a> {
        let variables = self.machine.vars.iter().enumerate();
        let values = variables
            .map(|(index, variable)| Value::from_term(&variable.ty, state.variable_at(index, loc)));
        let process = Process::new(loc, state.has_begun(loc).not(), values.collect());
        Evaluation::new(self.scope(bound), Some(process))
    }

    /// Returns the effects that `action`, an action without a message, would have at `loc` in
    /// `state`. The state does not change.
    fn hypothetical_effects(
        &mut self,
        state: &GlobalState,
        bound: &[Variable],
        loc: &Term,
        action: Option<&'a Action>,
    ) -> Effects<'a> {
        let root = self.context.system.root;
        let Some(action) = action else { return Effects::default() };
        execute_action(&mut self.root_evaluation(state, bound, loc), root, action, None, None)
    }

    /// Executes the root machine's handler for `event` in `state`. Returns its effects and its next
    /// state.
    fn execute_root_handler(
        &mut self,
        state: &GlobalState,
        event: &Event<'a>,
        yields: Option<&Yields<'a>>,
    ) -> (Effects<'a>, Vec<Term>) {
        let root = self.context.system.root;
        let action = event.handler_in(self.machine);
        let evaluation = &mut self.root_evaluation(state, &[], &event.loc);
        let effects = action
            .map(|action| execute_action(evaluation, root, action, event.body.clone(), yields));
        (effects.unwrap_or_default(), evaluation.next_state())
    }

    /// Defines the symbols of the initial state.
    fn define_initial_state(&mut self) -> GlobalState {
        let loc = self.context.fresh_variable("loc", &Ty::Loc);
        let mut variables = Vec::new();
        let mut values = Vec::new();
        for variable in &self.machine.vars {
            let process = Process::new(&loc.name, Term::new(true), values.clone());
            let init = variable.init.as_ref().expect("the root machine has no arguments");
            let term =
                Evaluation::new(self.scope(from_ref(&loc)), Some(process)).eval_to_term(init);
            let symbol = self.context.define_function("first", from_ref(&loc), &variable.ty, &term);
            values.push(Value::from_term(&variable.ty, Term::apply(&symbol, [&loc.name])));
            variables.push(symbol);
        }
        let mut sent = Vec::new();
        for message in &self.context.system.messages {
            let params = [loc.clone(), self.context.fresh_variable("body", &message.ty)];
            sent.push(self.context.define_function("never", &params, &Ty::Bool, &Term::new(false)));
        }
        let system = self.context.system;
        let spawned = (0..system.machines.len() as u32).map(MachineId);
        let spawned =
            spawned.filter(|id| *id != system.root && instances::can_model_instances(system));
        let mut state = GlobalState {
            when: When::Start,
            refined: Vec::new(),
            instances: spawned
                .map(|id| (id, Instances::initial(&mut self.context, &system[id])))
                .collect(),
            events: Term::int(0),
            begun: self.context.define_function(
                "never",
                from_ref(&loc),
                &Ty::Bool,
                &Term::new(false),
            ),
            variables,
            observed: sent.split_off(self.declared),
            sent,
            current: Vec::new(),
            values: Vec::new(),
        };
        self.define_current_values(&mut state);
        state
    }

    /// Encodes the step in which an arbitrary location receives `message` in the state `before`.
    /// `None` selects the boot message.
    fn encode_step(&mut self, message: Option<MessageId>, before: &GlobalState) -> Step {
        let system = self.context.system;
        let own = Term::new(self.context.operation_symbol("own", &[], &Ty::Loc));
        let body = message.map(|id| self.arbitrary_value(&system[id].ty));
        self.context.incremented.clear();
        let event = Event { loc: own.clone(), message, body };
        let reactions = Reactions::new(&mut self.context, &event, &before.instances);
        let yields = instances::can_model_instances(system).then_some(&reactions.yields);
        let (effects, next) = self.execute_root_handler(before, &event, yields);
        let (mut sends, instances) = reactions.finish_with_root_effects(&mut self.context, effects);
        if let Some(id) = message {
            self.clients.adapt_sends(&mut self.context, id, &own, &mut sends);
        }
        let body = event.body.map(|body| self.scope(&[]).term_of(&body));
        let guard = match message.zip(body.as_ref()) {
            Some((id, body)) => self.receive_condition(id, before, &own, body),
            None => Term::new(true),
        };

        let loc = self.context.fresh_variable("loc", &Ty::Loc);
        let is_own = loc.name.equals(&own);
        let when = When::After(message.map_or(0, |id| id.index() + 1));
        let mut after = GlobalState { when, instances, ..before.clone() };
        after.events = before.events.plus(&Term::int(1));
        let begun = is_own.or(&before.has_begun(&loc.name));
        after.begun = self.context.define_function("begun", from_ref(&loc), &Ty::Bool, &begun);
        for (index, next) in next.iter().enumerate() {
            if *next != before.variable_at(index, &own) {
                let value = is_own.if_then_else(next, &before.variable_at(index, &loc.name));
                let ty = &self.machine.vars[index].ty;
                after.variables[index] =
                    self.context.define_function("next", from_ref(&loc), ty, &value);
            }
        }
        for id in self.declared_messages() {
            let params = [loc.clone(), self.context.fresh_variable("body", &system[id].ty)];
            let mut is_new = sends.includes_message(id, &loc.name, &params[1].name);
            if let Some(span) = sends.unknown
                && may_be_unknown_send(system, id)
            {
                let symbol = self.context.declare_skolem("unknown", &params, &Ty::Bool);
                self.context.symbols.mark_abstracted(&symbol, span);
                is_new = is_new.or(&Term::apply(symbol, [&loc.name, &params[1].name]));
            }
            after.sent[id.index()] =
                self.extend_relation(&before.sent[id.index()], &params, &is_new);
        }
        let mut event = vec![self.event_location(&before.events).equals(&own)];
        let mut values = Vec::new();
        // `map-size m + 1` is usually the size of the set with one more element, which comes from
        // the message.
        if let Some((id, body)) = message.zip(body.as_ref()) {
            for ty in std::mem::take(&mut self.context.incremented) {
                for part in parts_of_type(&mut self.context, &system[id].ty, body, &ty) {
                    event.push(proper_subset_fact(&mut self.context, &ty, &part.term));
                }
            }
        }
        for (class, ty) in self.observed_class_types().into_iter().enumerate() {
            if self.without_history.contains(&class) {
                continue;
            }
            let value = self.context.fresh_variable("value", ty);
            let produces =
                sends.includes_message(self.observation_message(class), &own, &value.name);
            let observes = self.observes_formula(class, &before.events, &value.name);
            event.push(Term::forall_with_trigger(
                from_ref(&value),
                &[&observes],
                &observes.equals(&produces),
            ));
            let is_ground = |send: &&Send| {
                send.message == self.observation_message(class) && send.variables.is_empty()
            };
            for Send { body, .. } in sends.known.iter().filter(is_ground).collect::<Vec<_>>() {
                let observes = self.observes_formula(class, &before.events, body);
                values.push(self.context.keep_relevant(&observes));
            }
            let params = [loc.clone(), value];
            after.observed[class] =
                self.extend_relation(&before.observed[class], &params, &is_own.and(&produces));
        }
        self.define_current_values(&mut after);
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

    /// Returns an unknown value of type `ty`. A tuple is built from unknown components, so that it
    /// matches the triggers of claims.
    fn arbitrary_value(&mut self, ty: &Ty) -> Value<'a> {
        let Some(components) = ty.components() else { return self.scope(&[]).unknown_value(ty) };
        let form = Form::Tuple(components.iter().map(|ty| self.arbitrary_value(ty)).collect());
        Value { ty: ty.clone(), form }
    }

    /// Returns the condition that `loc` can receive the message `id` with this `body` in `state`.
    /// An input can always arrive, an action must be offered, and any other message must have been
    /// sent.
    fn receive_condition(
        &mut self,
        id: MessageId,
        state: &GlobalState,
        loc: &Term,
        body: &Term,
    ) -> Term {
        match self.context.system[id].direction {
            _ if self.inputs.contains(&id) => Term::new(true),
            Direction::Input | Direction::Internal | Direction::Output => {
                state.was_sent(id, loc, body)
            }
            Direction::Action => {
                let offer = self.machine.action_with_trigger(Trigger::Offer);
                let offers = self.hypothetical_effects(state, &[], loc, offer).sends;
                offers.includes_message(id, loc, body).or(&Term::new(offers.unknown.is_some()))
            }
        }
    }

    /// Returns the symbol for the union of `relation` and the tuples that satisfy `is_new`.
    fn extend_relation(&mut self, relation: &str, params: &[Variable; 2], is_new: &Term) -> String {
        if is_new.is_literal(false) {
            return relation.to_owned();
        }
        let old = Term::apply(relation, [&params[0].name, &params[1].name]);
        self.context.define_function("grown", params, &Ty::Bool, &old.or(is_new))
    }
}

/// Returns whether the message `id` may be among the unknown messages of a step, because a spawned
/// machine sends it or some machine sends computed instructions.
fn may_be_unknown_send(system: &System, id: MessageId) -> bool {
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
