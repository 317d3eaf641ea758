//! The reactions of spawned machines to an event.
//!
//! Any subset of the instances at the location may handle the event, each independently. This
//! over-approximates the subset that their parents choose. The action of a machine is executed
//! once, for a symbolic key. An uninterpreted relation records which instances are new, so a
//! machine may spawn its own kind.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{Action, Machine, MachineId, MessageId, Trigger, Ty};

use crate::logic::context::Context;
use crate::logic::term::{Term, variable_names};
use crate::logic::value::{Scope, Value};
use crate::symbolic::effects::{Effects, Sends, Spawn, Yields};
use crate::symbolic::evaluation::{Evaluation, Process};
use crate::symbolic::execution::execute_action;
use crate::symbolic::instances::{Instances, Key};

/// An event, as all machines at its location see it.
#[derive(Clone)]
pub(crate) struct Event<'a> {
    pub(crate) loc: Term,
    /// The message; `None` for the boot message.
    pub(crate) message: Option<MessageId>,
    pub(crate) body: Option<Value<'a>>,
}

impl Event<'_> {
    /// Returns the action with which `machine` handles this event, if it has one.
    pub(crate) fn handler_in<'m>(&self, machine: &'m Machine) -> Option<&'m Action> {
        self.message.map_or(machine.action_with_trigger(Trigger::Other), |id| {
            machine.action_for_message(id)
        })
    }
}

/// The reaction of the instances of one machine.
struct Reaction {
    key: Key,
    /// The symbol of the predicate on keys that holds if the instance handles the event.
    handles: String,
    halts: Term,
    /// The next values of the state variables that are not arguments, if the instance handles the
    /// event.
    next: Vec<Term>,
}

/// The reactions of all spawned machines to one event.
pub(crate) struct Reactions<'r, 'a> {
    event: &'r Event<'a>,
    before: &'r BTreeMap<MachineId, Instances>,
    begun: BTreeSet<MachineId>,
    done: BTreeMap<MachineId, Reaction>,
    /// The values that the machines yield, each known once its action has been executed.
    pub(crate) yields: Yields<'a>,
    sends: Sends,
    spawns: Vec<Spawn>,
}

impl<'r, 'a> Reactions<'r, 'a> {
    /// Executes the actions of the spawned machines, children before their parents.
    pub(crate) fn new(
        context: &mut Context<'a>,
        event: &'r Event<'a>,
        before: &'r BTreeMap<MachineId, Instances>,
    ) -> Self {
        let mut this = Self {
            event,
            before,
            begun: BTreeSet::new(),
            done: BTreeMap::new(),
            yields: Yields::new(),
            sends: Sends::default(),
            spawns: Vec::new(),
        };
        for id in before.keys() {
            this.add_machine_reaction(context, *id);
        }
        this
    }

    /// Executes the action of the machine `id` for an arbitrary instance, after those of its
    /// children, and records the reaction. Does nothing if the machine was already visited.
    fn add_machine_reaction(&mut self, context: &mut Context<'a>, id: MachineId) {
        if !self.begun.insert(id) {
            return;
        }
        let machine = &context.system[id];
        for child in machine.groups.iter().flat_map(|group| &group.machines) {
            self.add_machine_reaction(context, *child);
        }
        let key = Key::new(context, machine);
        let Some(action) = self.event.handler_in(machine) else {
            self.yields.insert(id, (key.variables(), Vec::new()));
            return;
        };
        let loc = &self.event.loc;
        let instances = &self.before[&id];
        let variables = machine.vars[machine.argument_count()..].iter().zip(&instances.variables);
        let variables = variables
            .map(|(variable, symbol)| Value::from_term(&variable.ty, key.apply_at(symbol, loc)));
        let state = key.argument_values().into_iter().chain(variables).collect();
        let process = Process::new(loc, key.apply_at(&instances.spawned, loc).not(), state);

        let bound = key.variables();
        let handles = context.declare_skolem("handles", &bound, &Ty::Bool);
        let mut evaluation =
            Evaluation::new(Scope { context, bound: bound.clone() }, Some(process));
        let body = self.event.body.clone();
        let effects = execute_action(&mut evaluation, id, action, body, Some(&self.yields));
        let Effects { sends, spawns, yields, halts } =
            effects.for_all_instances(&bound, &Term::apply(&handles, variable_names(&bound)));
        let next = evaluation.next_state().split_off(machine.argument_count());
        self.sends.extend(sends);
        self.spawns.extend(spawns);
        self.yields.insert(id, (bound, yields));
        self.done.insert(id, Reaction { key, handles, halts, next });
    }

    /// Adds `root`, the effects of the root machine. Returns all sent messages, and the state of
    /// the instances after the event.
    pub(crate) fn finish_with_root_effects(
        mut self,
        context: &mut Context<'a>,
        root: Effects<'a>,
    ) -> (Sends, BTreeMap<MachineId, Instances>) {
        self.spawns.extend(root.spawns);
        let after =
            self.before.keys().map(|id| (*id, self.instances_after_event(context, *id))).collect();
        let mut sends = root.sends;
        sends.extend(self.sends);
        (sends, after)
    }

    /// Defines the symbols for the instances of the machine `id` after the event.
    fn instances_after_event(&self, context: &mut Context<'a>, id: MachineId) -> Instances {
        let machine = &context.system[id];
        let own = &self.event.loc;
        let before = &self.before[&id];
        let reaction = self.done.get(&id);
        let key =
            reaction.map_or_else(|| Key::new(context, machine), |reaction| reaction.key.clone());
        let loc = context.fresh_variable("loc", &Ty::Loc);
        let params = key.variables_with_location(&loc);
        let is_own = loc.name.equals(own);
        let mut after = before.clone();

        let spawns: Vec<&Spawn> = self.spawns.iter().filter(|spawn| spawn.machine == id).collect();
        let mut is_new = Term::new(false);
        if !spawns.is_empty() {
            let created = declare_new_instances(context, machine, &spawns, &before.spawned, own);
            is_new = Term::apply(&created, variable_names(&key.variables()));
            // The axioms "each spawn has an instance" and "each instance has a spawn" would form a
            // matching loop. So the first fact is part of the definition instead.
            let new = Key::new(context, machine);
            let has_origin = spawns
                .iter()
                .map(|spawn| Term::exists(&spawn.variables, &spawn.happens_with_key(&new)));
            let is_first = new.copy.name.equals(&Term::int(0)).and(&Term::any(has_origin));
            let is_created = Term::apply(&created, variable_names(&new.variables())).or(&is_first);
            let is_spawned = new.apply_at(&before.spawned, &loc.name).or(&is_own.and(&is_created));
            after.spawned = context.define_function(
                "spawned",
                &new.variables_with_location(&loc),
                &Ty::Bool,
                &is_spawned,
            );
        }
        let Some(Reaction { handles: symbol, halts, next, .. }) = reaction else { return after };

        let handles = Term::apply(symbol, variable_names(&key.variables()));
        let is_running =
            key.apply_at(&before.spawned, own).and(&key.apply_at(&before.halted, own).not());
        let fact = handles.implies(&is_new.or(&is_running));
        context
            .symbols
            .add_axiom(symbol, Term::forall_with_trigger(&key.variables(), &[&handles], &fact));
        if !halts.is_literal(false) {
            let has_halted = key.apply_at(&before.halted, &loc.name).or(&is_own.and(halts));
            after.halted = context.define_function("halted", &params, &Ty::Bool, &has_halted);
        }
        let variables = machine.vars[machine.argument_count()..].iter().zip(next);
        for ((variable, next), symbol) in variables.zip(&mut after.variables) {
            if *next != key.apply_at(symbol, own) {
                let value =
                    is_own.and(&handles).if_then_else(next, &key.apply_at(symbol, &loc.name));
                *symbol = context.define_function("next", &params, &variable.ty, &value);
            }
        }
        after
    }
}

/// Declares the predicate on keys that holds for the instances of `machine` that `spawns` create at
/// `loc`, and returns its symbol.
///
/// Each new instance has an origin: a spawn statement, and values for the enclosing loop variables.
/// If it is not the first instance with its arguments, then its origin differs from that of the
/// first, or it is spawned at a later event.
fn declare_new_instances(
    context: &mut Context<'_>,
    machine: &Machine,
    spawns: &[&Spawn],
    spawned: &str,
    loc: &Term,
) -> String {
    let key = Key::new(context, machine);
    let params = key.variables();
    let zero = Term::int(0);
    let of_key = |symbol: &String| Term::apply(symbol, variable_names(&params));
    let of_first =
        |symbol: &String| Term::apply(symbol, variable_names(&key.arguments).chain([&zero]));
    let created = context.declare_skolem("born", &params, &Ty::Bool);
    let statement = context.declare_skolem("statement", &params, &Ty::Int);
    let mut origins = Vec::new();
    for (spawn, number) in spawns.iter().zip(0..) {
        let choices = spawn
            .variables
            .iter()
            .map(|variable| context.declare_skolem("origin", &params, &variable.ty));
        let choices: Vec<String> = choices.collect();
        let chosen: Vec<Term> = choices.iter().map(of_key).collect();
        let is_shared = choices
            .iter()
            .chain([&statement])
            .map(|symbol| of_key(symbol).equals(&of_first(symbol)));
        let is_same_spawn = Term::all(is_shared).and(&Term::new(spawn.is_once));
        origins.push(Term::all([
            of_key(&statement).equals(&Term::int(number)),
            spawn.happens_with_key(&key).with_values(&spawn.variables, &chosen),
            Term::any([
                key.copy.name.equals(&zero),
                key.apply_at_copy(spawned, loc, &zero),
                of_first(&created).and(&is_same_spawn.not()),
            ]),
        ]));
    }
    let is_created = of_key(&created);
    let fact = is_created.implies(&key.apply_at(spawned, loc).not().and(&Term::any(origins)));
    context.symbols.add_axiom(&created, Term::forall_with_trigger(&params, &[&is_created], &fact));
    created
}
