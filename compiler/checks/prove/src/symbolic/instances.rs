//! The state of all instances of a spawned machine.
//!
//! An instance is identified by its location and its key. The key consists of the instance's
//! arguments and its copy number, which counts the instances with the same arguments that were
//! spawned at that location earlier. So the theory need not assume that arguments differ. A proof
//! that relies on distinct arguments shows that no instance has copy number 1.

use evc_ir::{Machine, StmtKind, System, Ty, visit};

use crate::logic::context::Context;
use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::value::{Scope, Value};
use crate::symbolic::evaluation::{Evaluation, Process};

/// The symbols for the instances of one machine in a state. Each takes a location and a key.
#[derive(Clone)]
pub(crate) struct Instances {
    /// Whether the instance was spawned.
    pub(crate) spawned: String,
    /// Whether the instance has halted.
    pub(crate) halted: String,
    /// The symbol for the value of each state variable that is not an argument.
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
        let arguments = machine.vars[..machine.argument_count()].iter();
        Self {
            arguments: arguments
                .map(|argument| context.fresh_variable(&argument.name, &argument.ty))
                .collect(),
            copy: context.fresh_variable("copy", &Ty::Int),
        }
    }

    /// Returns the argument variables, followed by the variable for the copy number.
    pub(crate) fn variables(&self) -> Vec<Variable> {
        self.arguments.iter().chain([&self.copy]).cloned().collect()
    }

    /// Returns the variable `loc`, followed by the variables of the key.
    pub(crate) fn variables_with_location(&self, loc: &Variable) -> Vec<Variable> {
        [vec![loc.clone()], self.variables()].concat()
    }

    /// Applies `symbol` to a location and this key.
    pub(crate) fn apply_at(&self, symbol: &str, loc: &Term) -> Term {
        self.apply_at_copy(symbol, loc, &self.copy.name)
    }

    /// Applies `symbol` to `loc`, the arguments of this key, and the copy number `copy`.
    pub(crate) fn apply_at_copy(&self, symbol: &str, loc: &Term, copy: &Term) -> Term {
        Term::apply(symbol, [loc].into_iter().chain(variable_names(&self.arguments)).chain([copy]))
    }

    /// Returns the argument variables as symbolic values.
    pub(crate) fn argument_values<'a>(&self) -> Vec<Value<'a>> {
        self.arguments
            .iter()
            .map(|argument| Value::from_term(&argument.ty, argument.name.clone()))
            .collect()
    }
}

impl Instances {
    /// Returns the initial state: no instance has been spawned, and every variable has its initial
    /// value.
    pub(crate) fn initial<'a>(context: &mut Context<'a>, machine: &'a Machine) -> Self {
        let loc = context.fresh_variable("loc", &Ty::Loc);
        let key = Key::new(context, machine);
        let params = key.variables_with_location(&loc);
        let mut values = key.argument_values();
        let mut variables = Vec::new();
        for variable in &machine.vars[machine.argument_count()..] {
            let process = Process::new(&loc.name, Term::new(true), values.clone());
            let init = variable.init.as_ref().expect("the arguments come first");
            let scope = Scope { context, bound: params.clone() };
            let term = Evaluation::new(scope, Some(process)).eval_to_term(init);
            let symbol = context.define_function("first", &params, &variable.ty, &term);
            values.push(Value::from_term(&variable.ty, key.apply_at(&symbol, &loc.name)));
            variables.push(symbol);
        }
        let never = context.define_function("never", &params, &Ty::Bool, &Term::new(false));
        Self { spawned: never.clone(), halted: never, variables }
    }

    /// Declares the symbols for an arbitrary later state of a run whose initial state is `self`.
    pub(crate) fn arbitrary_later_state(
        &self,
        context: &mut Context<'_>,
        machine: &Machine,
    ) -> Self {
        let loc = context.fresh_variable("loc", &Ty::Loc);
        let key = Key::new(context, machine);
        let params = key.variables_with_location(&loc);

        let spawned = context.declare_skolem("spawned", &params, &Ty::Bool);
        let is_spawned = key.apply_at(&spawned, &loc.name);
        let has_copy = |number| key.apply_at_copy(&spawned, &loc.name, &Term::int(number));
        let is_first = key.copy.name.equals(&Term::int(0));
        let in_order = is_spawned.implies(&is_first.or(&has_copy(0).and(&has_copy(1))));
        context
            .symbols
            .add_axiom(&spawned, Term::forall_with_trigger(&params, &[&is_spawned], &in_order));

        let mut changing = |hint: &str, ty: &Ty, first: &str| {
            let symbol = context.declare_skolem(hint, &params, ty);
            let value = key.apply_at(&symbol, &loc.name);
            let fact = is_spawned.or(&value.equals(&key.apply_at(first, &loc.name)));
            context
                .symbols
                .add_axiom(&symbol, Term::forall_with_trigger(&params, &[&value], &fact));
            symbol
        };
        let halted = changing("halted", &Ty::Bool, &self.halted);
        let variables = machine.vars[machine.argument_count()..].iter().zip(&self.variables);
        let variables = variables
            .map(|(variable, first)| changing(&variable.name, &variable.ty, first))
            .collect();
        Self { spawned, halted, variables }
    }
}

/// Returns whether the theory can model the spawned machines of `system`. It cannot if an instance
/// simulates another location, or receives a message other than that of the current event.
pub(crate) fn can_model_instances(system: &System) -> bool {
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
