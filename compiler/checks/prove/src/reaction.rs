//! The reactions of spawned machines to an event.
//!
//! Any subset of the instances at the location may handle the event, each independently. That
//! over-approximates the subset which their parents choose. The action of a machine is executed
//! once, for a symbolic key. An uninterpreted relation says which instances are new, so a machine
//! may spawn its own kind.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{Action, Machine, MachineId, MessageId, Trigger, Ty};

use crate::context::Context;
use crate::effects::{Effects, Sends, Spawn, Yields};
use crate::evaluation::{Evaluation, Process};
use crate::execution::execute;
use crate::instances::{Instances, Key};
use crate::term::{Term, names};
use crate::value::{Scope, Value};

/// An event, as all machines at its location see it.
#[derive(Clone)]
pub(crate) struct Event<'a> {
    pub(crate) loc: Term,
    /// The message; `None` for the boot message.
    pub(crate) message: Option<MessageId>,
    pub(crate) body: Option<Value<'a>>,
}

impl Event<'_> {
    /// The action with which a machine handles it.
    pub(crate) fn action<'m>(&self, machine: &'m Machine) -> Option<&'m Action> {
        self.message.map_or(machine.action(Trigger::Other), |id| machine.on(id))
    }
}

/// The reaction of the instances of one machine.
struct Reaction {
    key: Key,
    /// The relation of the keys whose instances handle the event.
    handles: String,
    halts: Term,
    /// The values of the state variables after the arguments, if the instance handles the event.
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
        before.keys().for_each(|id| this.add(context, *id));
        this
    }

    fn add(&mut self, context: &mut Context<'a>, id: MachineId) {
        if !self.begun.insert(id) {
            return;
        }
        let machine = &context.system[id];
        for child in machine.groups.iter().flat_map(|group| &group.machines) {
            self.add(context, *child);
        }
        let key = Key::new(context, machine);
        let Some(action) = self.event.action(machine) else {
            self.yields.insert(id, (key.variables(), Vec::new()));
            return;
        };
        let loc = &self.event.loc;
        let instances = &self.before[&id];
        let variables = machine.vars[machine.arguments()..].iter().zip(&instances.variables);
        let variables =
            variables.map(|(variable, symbol)| Value::term(&variable.ty, key.at(symbol, loc)));
        let state = key.values().into_iter().chain(variables).collect();
        let process = Process::new(loc, key.at(&instances.spawned, loc).not(), state);

        let bound = key.variables();
        let handles = context.skolem("handles", &bound, &Ty::Bool);
        let mut evaluation =
            Evaluation::new(Scope { context, bound: bound.clone() }, Some(process));
        let body = self.event.body.clone();
        let effects = execute(&mut evaluation, id, action, body, Some(&self.yields));
        let Effects { sends, spawns, yields, halts } =
            effects.of_each(&bound, &Term::apply(&handles, names(&bound)));
        let next = evaluation.next_state().split_off(machine.arguments());
        self.sends.extend(sends);
        self.spawns.extend(spawns);
        self.yields.insert(id, (bound, yields));
        self.done.insert(id, Reaction { key, handles, halts, next });
    }

    /// Adds the effects of the root machine. Returns all messages, and the instances after the
    /// event.
    pub(crate) fn finish(
        mut self,
        context: &mut Context<'a>,
        root: Effects<'a>,
    ) -> (Sends, BTreeMap<MachineId, Instances>) {
        self.spawns.extend(root.spawns);
        let after = self.before.keys().map(|id| (*id, self.after(context, *id))).collect();
        let mut sends = root.sends;
        sends.extend(self.sends);
        (sends, after)
    }

    /// The instances of a machine after the event.
    fn after(&self, context: &mut Context<'a>, id: MachineId) -> Instances {
        let machine = &context.system[id];
        let own = &self.event.loc;
        let before = &self.before[&id];
        let reaction = self.done.get(&id);
        let key =
            reaction.map_or_else(|| Key::new(context, machine), |reaction| reaction.key.clone());
        let loc = context.variable("loc", &Ty::Loc);
        let params = key.after(&loc);
        let is_own = loc.name.equals(own);
        let mut after = before.clone();

        let spawns: Vec<&Spawn> = self.spawns.iter().filter(|spawn| spawn.machine == id).collect();
        let mut is_new = Term::new(false);
        if !spawns.is_empty() {
            let created = new_instances(context, machine, &spawns, &before.spawned, own);
            is_new = Term::apply(&created, names(&key.variables()));
            // The axioms "each spawn has an instance" and "each instance has a spawn" would form a
            // matching loop. So the first fact is part of the definition instead.
            let new = Key::new(context, machine);
            let has_origin =
                spawns.iter().map(|spawn| Term::exists(&spawn.variables, &spawn.has(&new)));
            let is_first = new.copy.name.equals(&Term::int(0)).and(&Term::any(has_origin));
            let is_created = Term::apply(&created, names(&new.variables())).or(&is_first);
            let is_spawned = new.at(&before.spawned, &loc.name).or(&is_own.and(&is_created));
            after.spawned = context.define("spawned", &new.after(&loc), &Ty::Bool, &is_spawned);
        }
        let Some(Reaction { handles: symbol, halts, next, .. }) = reaction else { return after };

        let handles = Term::apply(symbol, names(&key.variables()));
        let is_running = key.at(&before.spawned, own).and(&key.at(&before.halted, own).not());
        let fact = handles.implies(&is_new.or(&is_running));
        context.symbols.axiom(symbol, Term::triggered(&key.variables(), &[&handles], &fact));
        if !halts.is(false) {
            let has_halted = key.at(&before.halted, &loc.name).or(&is_own.and(halts));
            after.halted = context.define("halted", &params, &Ty::Bool, &has_halted);
        }
        let variables = machine.vars[machine.arguments()..].iter().zip(next);
        for ((variable, next), symbol) in variables.zip(&mut after.variables) {
            if *next != key.at(symbol, own) {
                let value = is_own.and(&handles).choose(next, &key.at(symbol, &loc.name));
                *symbol = context.define("next", &params, &variable.ty, &value);
            }
        }
        after
    }
}

/// The relation of the keys of the new instances of a machine at a location.
///
/// Each new instance has an origin: a statement, and values for the variables around the statement.
/// If it is not the first instance with its arguments, then its origin differs from that of the
/// first, or it is spawned at a later event.
fn new_instances(
    context: &mut Context<'_>,
    machine: &Machine,
    spawns: &[&Spawn],
    spawned: &str,
    loc: &Term,
) -> String {
    let key = Key::new(context, machine);
    let params = key.variables();
    let zero = Term::int(0);
    let of_key = |symbol: &String| Term::apply(symbol, names(&params));
    let of_first = |symbol: &String| Term::apply(symbol, names(&key.arguments).chain([&zero]));
    let created = context.skolem("born", &params, &Ty::Bool);
    let statement = context.skolem("statement", &params, &Ty::Int);
    let mut origins = Vec::new();
    for (spawn, number) in spawns.iter().zip(0..) {
        let choices =
            spawn.variables.iter().map(|variable| context.skolem("origin", &params, &variable.ty));
        let choices: Vec<String> = choices.collect();
        let chosen: Vec<Term> = choices.iter().map(of_key).collect();
        let is_shared = choices
            .iter()
            .chain([&statement])
            .map(|symbol| of_key(symbol).equals(&of_first(symbol)));
        let is_same_spawn = Term::all(is_shared).and(&Term::new(spawn.is_once));
        origins.push(Term::all([
            of_key(&statement).equals(&Term::int(number)),
            spawn.has(&key).with(&spawn.variables, &chosen),
            Term::any([
                key.copy.name.equals(&zero),
                key.copy_at(spawned, loc, &zero),
                of_first(&created).and(&is_same_spawn.not()),
            ]),
        ]));
    }
    let is_created = of_key(&created);
    let fact = is_created.implies(&key.at(spawned, loc).not().and(&Term::any(origins)));
    context.symbols.axiom(&created, Term::triggered(&params, &[&is_created], &fact));
    created
}
