//! The state of all instances of a spawned machine.
//!
//! An instance is identified by its location and its key. The key has its arguments and its copy
//! number, which says how many instances with these arguments were spawned there before it. So the
//! theory need not assume that arguments differ. If a proof relies on different arguments, it shows
//! that there is no copy number 1.

use evc_ir::{Machine, StmtKind, System, Ty, visit};

use crate::context::Context;
use crate::evaluation::{Evaluation, Process};
use crate::term::{Term, Variable, names};
use crate::value::{Scope, Value};

/// The symbols for the instances of one machine in a state. Each takes a location and a key.
#[derive(Clone)]
pub(crate) struct Instances {
    /// Whether the instance was spawned.
    pub(crate) spawned: String,
    /// Whether it has halted.
    pub(crate) halted: String,
    /// For each state variable after the arguments, its value.
    pub(crate) variables: Vec<String>,
}

/// The variables for the key of an arbitrary instance.
#[derive(Clone)]
pub(crate) struct Key {
    pub(crate) arguments: Vec<Variable>,
    pub(crate) copy: Variable,
}

impl Key {
    pub(crate) fn new(context: &mut Context<'_>, machine: &Machine) -> Self {
        let arguments = machine.vars[..machine.arguments()].iter();
        Self {
            arguments: arguments
                .map(|argument| context.variable(&argument.name, &argument.ty))
                .collect(),
            copy: context.variable("copy", &Ty::Int),
        }
    }

    /// The arguments, then the copy number.
    pub(crate) fn variables(&self) -> Vec<Variable> {
        self.arguments.iter().chain([&self.copy]).cloned().collect()
    }

    /// The variable `loc`, followed by the variables of the key.
    pub(crate) fn after(&self, loc: &Variable) -> Vec<Variable> {
        [vec![loc.clone()], self.variables()].concat()
    }

    /// Applies `symbol` to a location and this key.
    pub(crate) fn at(&self, symbol: &str, loc: &Term) -> Term {
        self.copy_at(symbol, loc, &self.copy.name)
    }

    /// Like `at`, but with another copy number.
    pub(crate) fn copy_at(&self, symbol: &str, loc: &Term, copy: &Term) -> Term {
        Term::apply(symbol, [loc].into_iter().chain(names(&self.arguments)).chain([copy]))
    }

    /// The values of the arguments.
    pub(crate) fn values<'a>(&self) -> Vec<Value<'a>> {
        self.arguments
            .iter()
            .map(|argument| Value::term(&argument.ty, argument.name.clone()))
            .collect()
    }
}

impl Instances {
    /// The state in which no instance was spawned, and each has its initial values.
    pub(crate) fn start<'a>(context: &mut Context<'a>, machine: &'a Machine) -> Self {
        let loc = context.variable("loc", &Ty::Loc);
        let key = Key::new(context, machine);
        let params = key.after(&loc);
        let mut values = key.values();
        let mut variables = Vec::new();
        for variable in &machine.vars[machine.arguments()..] {
            let process = Process::new(&loc.name, Term::new(true), values.clone());
            let init = variable.init.as_ref().expect("the arguments come first");
            let scope = Scope { context, bound: params.clone() };
            let term = Evaluation::new(scope, Some(process)).term(init);
            let symbol = context.define("first", &params, &variable.ty, &term);
            values.push(Value::term(&variable.ty, key.at(&symbol, &loc.name)));
            variables.push(symbol);
        }
        let never = context.define("never", &params, &Ty::Bool, &Term::new(false));
        Self { spawned: never.clone(), halted: never, variables }
    }

    /// An arbitrary later state of a run whose initial state is `self`.
    pub(crate) fn any_later(&self, context: &mut Context<'_>, machine: &Machine) -> Self {
        let loc = context.variable("loc", &Ty::Loc);
        let key = Key::new(context, machine);
        let params = key.after(&loc);

        let spawned = context.skolem("spawned", &params, &Ty::Bool);
        let is_spawned = key.at(&spawned, &loc.name);
        let has_copy = |number| key.copy_at(&spawned, &loc.name, &Term::int(number));
        let is_first = key.copy.name.equals(&Term::int(0));
        let in_order = is_spawned.implies(&is_first.or(&has_copy(0).and(&has_copy(1))));
        context.symbols.axiom(&spawned, Term::triggered(&params, &[&is_spawned], &in_order));

        let mut changing = |hint: &str, ty: &Ty, first: &str| {
            let symbol = context.skolem(hint, &params, ty);
            let value = key.at(&symbol, &loc.name);
            let fact = is_spawned.or(&value.equals(&key.at(first, &loc.name)));
            context.symbols.axiom(&symbol, Term::triggered(&params, &[&value], &fact));
            symbol
        };
        let halted = changing("halted", &Ty::Bool, &self.halted);
        let variables = machine.vars[machine.arguments()..].iter().zip(&self.variables);
        let variables = variables
            .map(|(variable, first)| changing(&variable.name, &variable.ty, first))
            .collect();
        Self { spawned, halted, variables }
    }
}

/// Whether the theory models the instances of a system. It does unless an instance simulates
/// another location, or receives a message other than the event's.
pub(crate) fn are_modelled(system: &System) -> bool {
    let mut simulates = false;
    for action in system.machines.iter().flat_map(|machine| &machine.actions) {
        visit::each_stmt(&action.body, &mut |stmt| {
            simulates |= matches!(
                stmt.kind,
                StmtKind::Spawn { at: Some(_), .. } | StmtKind::Step { message: Some(_), .. }
            );
        });
    }
    !simulates
}
