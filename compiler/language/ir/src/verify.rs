//! Checks the rules that every well-formed system satisfies.
//!
//! No code relies on a rule that is not checked here:
//!
//! 1. Every ID refers to an entry of its table, and names that the text form relies on are unique.
//!    A machine has at most one action per trigger.
//! 2. Every expression has the type that its form gives it, and every pattern matches its type.
//! 3. A local has one binding in its action or function, or in the placement and initial values of
//!    its machine. It is read only in the scope of this binding.
//! 4. Placements and initial values read no state except arguments and the preceding variables.
//!    Functions and headers read neither state nor location.
//! 5. No path through an action sets a variable twice, or sets it after reading its value *after*
//!    the event. Arguments are never set.
//! 6. Actions are sent only by [`Trigger::Offer`], which sends nothing else.
//! 7. No loop sets a variable, steps a group or halts the machine.
//! 8. A match has an arm for each shape of its value's type, in order.
//! 9. A machine that yields values sends nothing itself, and the groups that it steps without
//!    binding the results yield values of the same type. The machines of a group yield the same
//!    type, and are spawned with arguments of their types.
//! 10. A key relates arguments to expressions that cannot fail. Guards and keys do not read the
//!     state after the event.
//! 11. Only the installed machine offers actions. It sends them unsigned to itself, does nothing
//!     else, and reads nothing of a message or of spawned machines.
//!
//! Lowering and every pass preserve the rules. Tests run [`verify`] after each, and every build of
//! the compiler runs it on the final system. A system that [updates in place](crate::in_place) has
//! three more rules, which [`check_in_place_updates`] checks whenever Rust is generated:
//!
//! 12. Code writes only the places that are declared for it, and runs a procedure only on the place
//!     that is the home of its target.
//! 13. Each action and each procedure produces the same state, the same sends in the same order,
//!     and the same possible run-time errors as the code from which it was made. So it reads no
//!     place that was overwritten, and uses a payload or an entry only where it exists.
//! 14. Each write that a run-time error can follow is saved.

mod equivalence;
mod evaluation;
mod machine;
mod normal_form;
mod path;
mod stmt;
mod terms;
mod types;
mod writes;

use std::collections::BTreeSet;
use std::fmt;

use smol_str::SmolStr;

use crate::expr::{Expr, Pat, Shape};
use crate::hazards::Hazards;
use crate::summaries::Summaries;
use crate::system::{
    Function, Header, Local, LocalId, Machine, Procedure, System, Trigger, TypeDef, TypeKind,
};
use crate::ty::Ty;
use equivalence::Comparison;
pub use normal_form::check_normal_form;
use path::Path;

/// A violated rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// Where the rule is violated: the machine and action, or `system`.
    pub place: String,
    /// A description of the rule.
    pub rule: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.place, self.rule)
    }
}

/// Checks that `system` satisfies the rules for well-formed systems (rules 1 to 11).
///
/// # Errors
/// The first violation of each function, action, initial value and placement.
pub fn verify(system: &System) -> Result<(), Vec<Violation>> {
    let mut violations = Vec::new();
    let mut check = |place: String, result: Result<(), String>| {
        if let Err(rule) = result {
            violations.push(Violation { place, rule });
        }
    };
    check("system".to_owned(), check_tables(system));
    for message in &system.messages {
        if let Header::Computed(header) = &message.header {
            let place = format!("the header of {}", message.name);
            let scope = Checker::new(system, None, &[], Reads::Nothing);
            check(place, scope.check_expr(header, &Ty::List(Ty::Tok.into()), &mut Path::default()));
        }
    }
    for constraint in &system.constraints {
        let scope = Checker::new(system, None, &[], Reads::Nothing);
        let checked = scope.check_expr(&constraint.holds, &Ty::Bool, &mut Path::default());
        check(constraint.what.clone(), checked);
    }
    for function in &system.functions {
        check(function.name.to_string(), self::check_function(system, function));
    }
    for procedure in &system.procedures {
        check(
            system[procedure.function].name.to_string(),
            self::check_procedure(system, procedure),
        );
    }
    for machine in &system.machines {
        machine::check_machine(system, machine, &mut check);
    }
    if violations.is_empty() { Ok(()) } else { Err(violations) }
}

/// Checks that `system`, which was [transformed](crate::in_place::with_in_place_updates) from
/// `original` to update in place, is well formed and behaves like `original`.
///
/// # Errors
/// The first violation of each action and procedure.
pub fn check_in_place_updates(original: &System, system: &System) -> Result<(), Vec<Violation>> {
    verify(system)?;
    let summaries = &Summaries::of_functions(&system.functions);
    let hazards = Hazards::analyse(system);
    let comparison = Comparison { system, summaries };
    let variables = crate::in_place::in_place_variables(original);
    let mut violations = Vec::new();
    let mut check = |place: String, body, checked: Result<(), String>| {
        if let Err(rule) =
            checked.and_then(|()| writes::check_writes_are_saved(system, &hazards, body, false))
        {
            violations.push(Violation { place, rule });
        }
    };
    for procedure in &system.procedures {
        let checked = writes::check_procedure_writes(system, procedure)
            .and_then(|()| comparison.compare_with_function(procedure));
        check(system[procedure.function].name.to_string(), &procedure.body, checked);
    }
    for (before, action) in original[original.root].actions.iter().zip(&system[system.root].actions)
    {
        let place = match action.trigger {
            Trigger::Receive(id) => format!("on {}", system[id].name),
            Trigger::Offer if action == before => continue,
            trigger => format!("{trigger:?}"),
        };
        let checked = writes::check_action_writes(system, &variables, action)
            .and_then(|()| comparison.compare_actions(&variables, before, action));
        check(place, &action.body, checked);
    }
    if violations.is_empty() { Ok(()) } else { Err(violations) }
}

/// Aborts the compilation of `system` if `checked` has violations. They are a bug in the compiler
/// step that `after` names, and no engine may run the system.
///
/// # Panics
/// If `checked` is an error.
pub fn panic_on_violations(checked: Result<(), Vec<Violation>>, system: &System, after: &str) {
    let Err(violations) = checked else { return };
    let violations: String = violations.iter().map(|it| format!("  {it}\n")).collect();
    panic!(
        "internal error: evc has compiled {} wrongly. After {after}, the IR breaks these rules:\n\
         {violations}This is a fault of evc, not of the specification. Please report it.",
        system.file
    );
}

/// Checks that `system` has a root machine that neither takes arguments nor yields, and that the
/// names in each of its tables are unique (rule 1).
fn check_tables(system: &System) -> Result<(), String> {
    let root = system.machines.get(system.root.index());
    let root = root.ok_or_else(|| "no root machine".to_owned())?;
    require(root.argument_count() == 0, "the root machine has arguments")?;
    require(root.yields.is_none(), "the root machine yields something")?;
    let params = are_unique(system.params.iter().map(|param| &param.name));
    require(params, "two parameters of one name")?;
    let messages = are_unique(system.messages.iter().map(|message| &message.name));
    require(messages, "two messages of one name")?;
    let types = are_unique(system.types.iter().map(|def| &def.name));
    require(types, "two types of one name")?;
    let functions = are_unique(system.functions.iter().map(|function| &function.name));
    require(functions, "two functions of one name")?;
    let machines = are_unique(system.machines.iter().map(|machine| &machine.name));
    require(machines, "two machines of one name")
}

/// Whether all names are different.
fn are_unique<'n>(mut names: impl Iterator<Item = &'n SmolStr>) -> bool {
    let mut seen = BTreeSet::new();
    names.all(|name| seen.insert(name.clone()))
}

fn check_function(system: &System, function: &Function) -> Result<(), String> {
    require(function.params <= function.locals.len(), "a function without all its parameters")?;
    let mut path = Path::default();
    (0..function.params as u32).try_for_each(|param| path.bind(LocalId(param)))?;
    let scope = Checker::new(system, None, &function.locals, Reads::Nothing);
    scope.check_expr(&function.body, &function.body.ty, &mut path)
}

fn check_procedure(system: &System, procedure: &Procedure) -> Result<(), String> {
    let mut path = Path::default();
    (0..system[procedure.function].params as u32)
        .try_for_each(|param| path.bind(LocalId(param)))?;
    let scope = Checker::new(system, Some(&system[system.root]), &procedure.locals, Reads::Nothing);
    scope.check_block(&procedure.body, &mut path)
}

/// Returns `rule` as the error unless `holds` is true.
fn require(holds: bool, rule: &str) -> Result<(), String> {
    if holds { Ok(()) } else { Err(rule.to_owned()) }
}

/// The variables that an expression may read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reads {
    /// Neither state nor location.
    Nothing,
    /// The location, and the given number of leading variables.
    Before(usize),
    /// The location, the variables, and whether there has been an event. The code may only offer
    /// actions.
    Offer,
    /// Everything except the state after the event.
    When,
    /// Everything.
    All,
}

struct Checker<'a> {
    system: &'a System,
    machine: Option<&'a Machine>,
    locals: &'a [Local],
    reads: Reads,
}

impl<'a> Checker<'a> {
    fn new(
        system: &'a System,
        machine: Option<&'a Machine>,
        locals: &'a [Local],
        reads: Reads,
    ) -> Self {
        Self { system, machine, locals, reads }
    }

    /// Returns the declaration of the type `name`, or an error if there is none.
    fn type_declaration(&self, name: &SmolStr) -> Result<&'a TypeDef, String> {
        let found = self.system.types.iter().find(|def| def.name == *name);
        found.ok_or_else(|| format!("an undeclared type {name}"))
    }

    /// Returns the constructors of `ty`, or an error if it is not a data type.
    fn constructors(&self, ty: &Ty) -> Result<&'a [(SmolStr, Ty)], String> {
        match ty {
            Ty::Named(name) => match &self.type_declaration(name)?.kind {
                TypeKind::Data(constructors) => Ok(constructors),
                TypeKind::Parameter | TypeKind::Abstract(_) => Err(format!("{name} is no data")),
            },
            _ => Err(format!("{ty} is no data")),
        }
    }

    /// Checks that a match on a value of type `ty` has exactly one arm for each shape, in order
    /// (rule 8).
    fn check_arms_complete<'s>(
        &self,
        ty: &Ty,
        shapes: impl Iterator<Item = &'s Shape>,
    ) -> Result<(), String> {
        let shapes: Vec<_> = shapes.collect();
        let complete = match ty {
            Ty::Sum(..) => matches!(shapes[..], [Shape::Inl(_), Shape::Inr(_)]),
            Ty::List(_) => matches!(shapes[..], [Shape::Nil, Shape::Cons(..)]),
            ty => {
                let all = self.constructors(ty)?;
                let is = |shape: &Shape, name| matches!(shape, Shape::Data(tag, _) if tag == name);
                let mut pairs = shapes.iter().zip(all);
                shapes.len() == all.len() && pairs.all(|(shape, (name, _))| is(shape, name))
            }
        };
        require(complete, "a choice by shape without an arm for each shape, in order")
    }

    /// Checks `shape` against the type `ty`, and binds its locals in `path` (rule 3).
    fn bind_shape(&self, shape: &Shape, ty: &Ty, path: &mut Path) -> Result<(), String> {
        match (shape, ty) {
            (Shape::Inl(pat), Ty::Sum(part, _)) | (Shape::Inr(pat), Ty::Sum(_, part)) => {
                self.bind_pattern(pat, part, path)
            }
            (Shape::Cons(head, tail), Ty::List(element)) => {
                self.bind_pattern(head, element, path)?;
                self.bind_pattern(tail, ty, path)
            }
            (Shape::Nil, Ty::List(_)) => Ok(()),
            (Shape::Data(name, pat), ty) => {
                let found = self.constructors(ty)?.iter().find(|(tag, _)| tag == name);
                let (_, ty) = found.ok_or_else(|| format!("{name} is no constructor of {ty}"))?;
                self.bind_pattern(pat, ty, path)
            }
            _ => Err(format!("a shape that no value of type {ty} has")),
        }
    }

    /// Checks `pat` against the type `ty`, and binds its locals in `path` (rules 2 and 3).
    fn bind_pattern(&self, pat: &Pat, ty: &Ty, path: &mut Path) -> Result<(), String> {
        match (pat, ty) {
            (Pat::Wild, _) => Ok(()),
            (Pat::Local(id), _) => self.bind_local(*id, ty, path),
            (Pat::Tuple(pats), Ty::Tuple(types) | Ty::Record(_, types))
                if pats.len() == types.len() && pats.len() > 1 =>
            {
                pats.iter()
                    .zip(types.iter())
                    .try_for_each(|(pat, ty)| self.bind_pattern(pat, ty, path))
            }
            (Pat::Tuple(_), _) => Err(format!("a tuple pattern for a value of type {ty}")),
        }
    }

    /// Checks that the local `id` is declared with the type `ty`, and binds it in `path`.
    fn bind_local(&self, id: LocalId, ty: &Ty, path: &mut Path) -> Result<(), String> {
        let local = self.locals.get(id.index());
        let local = local.ok_or_else(|| format!("{id:?} names no local"))?;
        let wanted = &local.ty;
        let name = &local.name;
        if wanted != ty {
            return Err(format!("a pattern binds `{name}` of type {wanted} to a value of {ty}"));
        }
        path.bind(id)
    }

    /// Checks that `expr` has the type `ty`, in a nested scope with the locals that `bind` adds.
    fn check_expr_in_scope(
        &self,
        expr: &Expr,
        ty: &Ty,
        path: &mut Path,
        bind: impl FnOnce(&mut Path) -> Result<(), String>,
    ) -> Result<(), String> {
        path.check_in_scope(|path| {
            bind(path)?;
            self.check_expr(expr, ty, path)
        })
    }
}

/// Returns the type of the message body for `trigger`, or `Unit` if it has no message.
fn body_type(system: &System, trigger: Trigger) -> Result<Ty, String> {
    match trigger {
        Trigger::Receive(id) => {
            let message = system.messages.get(id.index());
            Ok(message.ok_or_else(|| format!("{id:?} names no message"))?.ty.clone())
        }
        Trigger::Other | Trigger::Offer => Ok(Ty::Unit),
    }
}
