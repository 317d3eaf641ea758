//! The nodes at which the main class runs each definition.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{DefId, Expr, ExprKind, Hir};
use evc_reference::Reference;
use evc_runtime::{Loc, Value};
use smol_str::SmolStr;

/// For each definition that the main class uses, by name, the nodes at which it runs.
#[derive(Default)]
pub struct Placement(BTreeMap<SmolStr, BTreeSet<Loc>>);

impl Placement {
    /// Computes at which of `nodes` the main class of `reference` runs each definition.
    pub fn compute(reference: &Reference, nodes: &BTreeSet<Loc>) -> Self {
        let mut found = BTreeMap::new();
        reference.at_ease(|reference| {
            for main in reference.hir().main.iter() {
                collect_placements(reference, main, nodes, &mut found);
            }
        });
        Self(
            found
                .into_iter()
                .map(|(id, nodes)| (reference.hir()[id].name.clone(), nodes))
                .collect(),
        )
    }

    /// Returns whether `node` runs every definition of the specification that the definition
    /// `asked` uses.
    pub fn runs_all_dependencies(&self, node: Loc, hir: &Hir, asked: DefId) -> bool {
        let mut seen = BTreeSet::new();
        let mut left = vec![asked];
        let mut runs = true;
        while let Some(id) = left.pop() {
            hir[id].body.for_each_subexpr(&mut |part| {
                let ExprKind::Global(used, _) = part.kind else { return };
                // The `'state` and `'memory` of a process run at the same nodes as the process.
                let name = hir[used].name.as_str();
                let process = name.strip_suffix("'state").or(name.strip_suffix("'memory"));
                match self.0.get(process.unwrap_or(name)) {
                    Some(nodes) => runs &= nodes.contains(&node),
                    None => left.extend(seen.insert(used).then_some(used)),
                }
            });
        }
        runs
    }
}

/// Records in `found` the nodes of each definition that `expr` uses, given that `expr` runs at
/// `nodes`.
fn collect_placements(
    reference: &Reference,
    expr: &Expr,
    nodes: &BTreeSet<Loc>,
    found: &mut BTreeMap<DefId, BTreeSet<Loc>>,
) {
    match &expr.kind {
        ExprKind::At(class, bag) if let Some(locations) = evaluate_locations(reference, bag) => {
            collect_placements(reference, class, &(nodes & &locations), found);
        }
        ExprKind::Global(id, _) if id.0 as usize >= reference.hir().library => {
            let known = found.entry(*id).or_default();
            if !nodes.is_subset(known) {
                known.extend(nodes);
                collect_placements(reference, &reference.hir()[*id].body, nodes, found);
            }
        }
        _ => expr.for_each_child(&mut |part| collect_placements(reference, part, nodes, found)),
    }
}

/// Evaluates `bag` to a set of locations. Returns `None` if it depends on the arguments of a class,
/// or fails at run time.
fn evaluate_locations(reference: &Reference, bag: &Expr) -> Option<BTreeSet<Loc>> {
    let value = reference.evaluate(bag, []).ok()?;
    let Value::Bag(elements) = reference.exported(&value, bag.ty, bag.span)? else { return None };
    let location = |element: &Value| if let Value::Loc(loc) = element { Some(*loc) } else { None };
    elements.iter().map(location).collect()
}
