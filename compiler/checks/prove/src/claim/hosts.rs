//! The hosts of a message: the locations at which the main class handles it.
//!
//! In the theory, every location can receive every input. The vacuity check reports that an input
//! never happens if none of its hosts can receive it.

use std::collections::BTreeMap;

use evc_hir::scope::{Scope, apply_scope, local_variable_expr, reduce_application};
use evc_hir::ty::Con;
use evc_hir::{Expr, ExprKind, Hir, LocalId, MessageId};

use super::{Atom, Formula, Translated, Translation};
use crate::claim::base_classes::base_messages;

/// For each message that the main class handles, the formula that `location` is one of its hosts.
pub(crate) struct Hosts {
    /// The variable for the location.
    pub(crate) location: LocalId,
    pub(crate) formulas: BTreeMap<MessageId, Formula>,
}

/// A parallel component of the main class.
struct Role {
    class: Expr,
    /// Its locations; `None` if it runs at all nodes.
    locations: Option<Expr>,
}

impl Translation {
    /// Computes, for each message that the class `main` handles, the formula for the locations that
    /// handle it.
    pub(crate) fn message_hosts(&mut self, main: &Expr) -> Translated<Hosts> {
        let ty = self.hir.types.atom(Con::Loc);
        let location = self.new_value_variable(ty, main.span, &mut Vec::new())?;
        let mut cases: BTreeMap<MessageId, Vec<Formula>> = BTreeMap::new();
        for Role { class, locations } in split_into_roles(&self.hir, main, &Scope::new()) {
            let mut is_host = Formula::All(Vec::new());
            if let Some(locations) = locations.filter(|it| it.free_variables().is_empty()) {
                let value = self.register_function(&local_variable_expr(&self.hir, location))?;
                let list = self.register_function(&locations)?;
                is_host = Formula::Literal(Atom::Member { value, list }, true);
            }
            for message in base_messages(&self.hir, &class) {
                cases.entry(message).or_default().push(is_host.clone());
            }
        }
        let formulas = cases.into_iter().map(|(message, cases)| (message, Formula::Any(cases)));
        Ok(Hosts { location, formulas: formulas.collect() })
    }
}

/// Splits `class` into its parallel components, each with the locations at which it runs.
/// Definitions are unfolded.
fn split_into_roles(hir: &Hir, class: &Expr, scope: &Scope) -> Vec<Role> {
    match &class.kind {
        ExprKind::At(inner, locations) => {
            let locations = Some(apply_scope(locations, scope));
            vec![Role { class: apply_scope(inner, scope), locations }]
        }
        ExprKind::Parallel(one, other) => {
            [one, other].into_iter().flat_map(|part| split_into_roles(hir, part, scope)).collect()
        }
        _ => match reduce_application(hir, class, Vec::new(), scope) {
            Some((body, scope)) => split_into_roles(hir, &body, &scope),
            None => vec![Role { class: apply_scope(class, scope), locations: None }],
        },
    }
}
