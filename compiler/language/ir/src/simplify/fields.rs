//! Names the components of state variables.
//!
//! If a state is a tuple and the patterns that destructure it agree on a component's name, the
//! component gets this name.
//!
//! *After this* every variable that a pattern destructures has a name for each component.

use std::collections::BTreeSet;

use smol_str::{SmolStr, format_smolstr};

use super::ANONYMOUS;
use crate::expr::{Expr, ExprKind, Pat};
use crate::system::{Local, Machine, StmtKind, System, VarId};
use crate::ty::Ty;
use crate::visit;

/// For each component of each variable, the names that patterns give it.
type Candidates = Vec<Vec<BTreeSet<SmolStr>>>;

/// Names the components of all variables without component names.
pub fn run(system: &mut System) {
    for machine in &mut system.machines {
        let candidates = candidates(machine);
        for (var, candidates) in machine.vars.iter_mut().zip(candidates) {
            if var.fields.is_empty() && candidates.iter().any(|names| !names.is_empty()) {
                var.fields = agreed(&candidates);
            }
        }
    }
}

fn candidates(machine: &Machine) -> Candidates {
    let components = |ty: &Ty| match ty {
        Ty::Tuple(types) => types.len(),
        _ => 0,
    };
    let none = |var| vec![BTreeSet::new(); components(var)];
    let mut all: Candidates = machine.vars.iter().map(|var| none(&var.ty)).collect();
    for action in &machine.actions {
        let mut see = |pat: &Pat, value: &Expr| note(pat, value, &action.locals, &mut all);
        visit::each_stmt(&action.body, &mut |stmt| {
            if let StmtKind::Let(pat, value) = &stmt.kind {
                see(pat, value);
            }
            visit::exprs(stmt).into_iter().for_each(|expr| {
                visit::each(expr, &mut |part| {
                    if let ExprKind::Let(pat, value, _) = &part.kind {
                        see(pat, value);
                    }
                });
            });
        });
    }
    all
}

/// Records the names in a pattern that destructures a variable.
fn note(pat: &Pat, value: &Expr, locals: &[Local], all: &mut Candidates) {
    let (Pat::Tuple(pats), ExprKind::When(VarId(id)) | ExprKind::After(VarId(id))) =
        (pat, &value.kind)
    else {
        return;
    };
    let Some(names) = all.get_mut(*id as usize) else { return };
    for (pat, names) in pats.iter().zip(names) {
        if let Pat::Local(local) = pat
            && let Some(local) = locals.get(local.index())
            && local.name != ANONYMOUS
        {
            names.insert(local.name.clone());
        }
    }
}

/// The name of each component: the one that all patterns agree on, or a number.
fn agreed(candidates: &[BTreeSet<SmolStr>]) -> Vec<SmolStr> {
    let mut names: Vec<SmolStr> = Vec::new();
    for (index, candidates) in candidates.iter().enumerate() {
        let one = candidates.first().filter(|_| candidates.len() == 1).cloned();
        let numbered = (index + 1..).map(|number| format_smolstr!("{ANONYMOUS}{number}"));
        let name = one.into_iter().chain(numbered).find(|name| !names.contains(name));
        names.push(name.expect("there are more numbers than components"));
    }
    names
}
