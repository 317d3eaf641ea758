//! The nodes at which the main class runs each definition.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{DefId, Expr, ExprKind, Hir};
use evc_reference::Reference;
use evc_runtime::{Loc, Value};
use smol_str::SmolStr;

/// The nodes of the definitions that the main class uses, by name.
#[derive(Default)]
pub struct Placement(BTreeMap<SmolStr, BTreeSet<Loc>>);

impl Placement {
    /// The placement of a specification on some nodes.
    pub fn of(reference: &Reference, nodes: &BTreeSet<Loc>) -> Self {
        let mut found = BTreeMap::new();
        reference.at_ease(|reference| {
            reference.hir().main.iter().for_each(|main| visit(reference, main, nodes, &mut found));
        });
        Self(
            found
                .into_iter()
                .map(|(id, nodes)| (reference.hir()[id].name.clone(), nodes))
                .collect(),
        )
    }

    /// Whether a node runs all definitions of the specification that a definition of `hir` uses.
    pub fn runs(&self, node: Loc, hir: &Hir, asked: DefId) -> bool {
        let mut seen = BTreeSet::new();
        let mut left = vec![asked];
        let mut runs = true;
        while let Some(id) = left.pop() {
            hir[id].body.each(&mut |part| {
                let ExprKind::Global(used, _) = part.kind else { return };
                // The state of a process is where the process is.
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

/// Adds the definitions that an expression uses, which runs at `nodes`.
fn visit(
    reference: &Reference,
    expr: &Expr,
    nodes: &BTreeSet<Loc>,
    found: &mut BTreeMap<DefId, BTreeSet<Loc>>,
) {
    match &expr.kind {
        ExprKind::At(class, bag) if let Some(locations) = locations(reference, bag) => {
            visit(reference, class, &(nodes & &locations), found);
        }
        ExprKind::Global(id, _) if id.0 as usize >= reference.hir().library => {
            let known = found.entry(*id).or_default();
            if !nodes.is_subset(known) {
                known.extend(nodes);
                visit(reference, &reference.hir()[*id].body, nodes, found);
            }
        }
        _ => expr.each_child(&mut |part| visit(reference, part, nodes, found)),
    }
}

/// The locations in a bag; `None` if it depends on the arguments of a class, or faults.
fn locations(reference: &Reference, bag: &Expr) -> Option<BTreeSet<Loc>> {
    let value = reference.evaluate(bag, []).ok()?;
    let Value::Bag(elements) = reference.exported(&value, bag.ty, bag.span)? else { return None };
    let location = |element: &Value| if let Value::Loc(loc) = element { Some(*loc) } else { None };
    elements.iter().map(location).collect()
}
