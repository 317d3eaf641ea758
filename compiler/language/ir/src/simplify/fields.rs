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

/// Names the components of the state variables of tuple type after the patterns that destructure
/// them. Variables that have component names keep them.
pub fn name_tuple_components(system: &mut System) {
    for machine in &mut system.machines {
        let candidates = collect_candidate_names(machine);
        for (var, candidates) in machine.vars.iter_mut().zip(candidates) {
            if var.fields.is_empty() && candidates.iter().any(|names| !names.is_empty()) {
                var.fields = choose_component_names(&candidates);
            }
        }
    }
}

/// Collects the names that the patterns in `machine` give to the components of its state variables.
fn collect_candidate_names(machine: &Machine) -> Candidates {
    let components = |ty: &Ty| match ty {
        Ty::Tuple(types) => types.len(),
        _ => 0,
    };
    let none = |var| vec![BTreeSet::new(); components(var)];
    let mut all: Candidates = machine.vars.iter().map(|var| none(&var.ty)).collect();
    for action in &machine.actions {
        let mut see =
            |pat: &Pat, value: &Expr| record_pattern_names(pat, value, &action.locals, &mut all);
        visit::each_stmt(&action.body, &mut |stmt| {
            if let StmtKind::Let(pat, value) = &stmt.kind {
                see(pat, value);
            }
            for expr in visit::exprs(stmt) {
                visit::each_subexpr(expr, &mut |part| {
                    if let ExprKind::Let(pat, value, _) = &part.kind {
                        see(pat, value);
                    }
                });
            }
        });
    }
    all
}

/// If `pat` destructures a state variable, adds the names of its locals to `all`.
fn record_pattern_names(pat: &Pat, value: &Expr, locals: &[Local], all: &mut Candidates) {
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

/// Returns a distinct name for each component: the name that all patterns agree on, or else a
/// numbered name such as `part1`.
fn choose_component_names(candidates: &[BTreeSet<SmolStr>]) -> Vec<SmolStr> {
    let mut names: Vec<SmolStr> = Vec::new();
    for (index, candidates) in candidates.iter().enumerate() {
        let one = if candidates.len() == 1 { candidates.first().cloned() } else { None };
        let numbered = (index + 1..).map(|number| format_smolstr!("{ANONYMOUS}{number}"));
        let name = one.into_iter().chain(numbered).find(|name| !names.contains(name));
        names.push(name.expect("there are more numbers than components"));
    }
    names
}
