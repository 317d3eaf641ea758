//! Translates global invariants into claims.
//!
//! The theory contains the stored state of each location, but does not record which locations are
//! nodes. So an invariant about two nodes that does not name them has to hold for all locations.

use evc_hir::normal::NormalForm;
use evc_hir::scope::{Scope, bind_pattern};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Builtin, Expr, ExprKind, Property};

use super::transience::is_transient;
use super::{Atom, Claim, Formula, Translated, Translation, reject_claim};

impl Translation {
    /// Translates the global invariant `property` into a claim with the assumptions `assumed`.
    pub(super) fn translate_global_invariant(
        &mut self,
        property: &Property,
        assumed: &[Expr],
    ) -> Translated<Claim> {
        if let Some(binder) = property.binders().find(|binder| binder.undelivered.is_some()) {
            return reject_claim(binder.class.span, "proofs cannot count undelivered messages");
        }
        if let Some(binder) = property.further.first() {
            let reason = "proofs do not support an invariant over several classes; write a \
                          proposition about their events instead";
            return reject_claim(binder.class.span, reason);
        }
        let mut claim = self.build_claim(assumed, |this| this.global_invariant_body(property))?;
        if let (Some(_), Some(nodes)) = (&property.tabulation, &property.nodes) {
            let loc = self.hir.types.atom(Con::Loc);
            let node = self.new_value_variable(loc, property.span, &mut Vec::new())?;
            let is_node = Atom::Member {
                value: self.identities[&node],
                list: self.register_function(nodes)?,
            };
            claim.nodes = Some((node, Formula::Literal(is_node, true)));
        }
        Ok(claim)
    }

    /// Translates the body of the global invariant `property`, with its patterns bound to the
    /// states of two distinct nodes, or to the map of all nodes' states.
    fn global_invariant_body(&mut self, property: &Property) -> Translated {
        if !property.is_state && self.hir.state_of_memory(&property.class).is_none() {
            let reason = "proofs know the current value only of a process, a `State` or a `Memory`";
            return reject_claim(property.class.span, reason);
        }
        if is_transient(&self.hir, &property.class) {
            let reason = "proofs support only state variables that exist for a node's whole run; \
                          define this one outside `>>=`, `until`, `Once` and `Local`";
            return reject_claim(property.class.span, reason);
        }
        let state = self.stored_state_function(property)?;
        let loc = self.hir.types.atom(Con::Loc);
        let mut scope = Scope::new();
        let mut parts = Vec::new();
        if let Some(tabulation) = &property.tabulation {
            let Some(nodes) = property.nodes.clone() else {
                let reason = "to prove an `on all` invariant, evc must know which nodes it is \
                              about; name them with `@`, as in `Node'state @ nodes`";
                return reject_claim(property.class.span, reason);
            };
            let map = self.build_application(tabulation.clone(), [state, nodes]);
            bind_pattern(&self.hir, &property.first, map, &mut scope);
        } else {
            let one = self.new_universal_variable(loc, "node", property)?;
            let other = self.new_universal_variable(loc, "other", property)?;
            let patterns = [&property.first].into_iter().chain(&property.second);
            for (pattern, node) in patterns.zip([&one, &other]) {
                let value = self.build_application(state.clone(), [node.clone()]);
                bind_pattern(&self.hir, pattern, value, &mut scope);
                if let Some(nodes) = &property.nodes {
                    let value = self.register_function(node)?;
                    let list = self.register_function(nodes)?;
                    parts.push(Formula::Literal(Atom::Member { value, list }, false));
                }
            }
            let truth = self.hir.types.atom(Con::Bool);
            let test = self.hir.types.arrow(loc, truth);
            let ty = self.hir.types.arrow(loc, test);
            let equal = Expr { kind: ExprKind::Builtin(Builtin::Equal), ty, span: property.span };
            let is_same = self.build_application(equal, [one, other]);
            parts.push(Formula::Literal(Atom::Holds(self.register_function(&is_same)?), true));
        }
        parts.push(self.translate_proposition(&property.body, true, &scope)?);
        Ok(Formula::Any(parts))
    }

    /// Adds a universally quantified variable to the claim, and returns it as an expression.
    fn new_universal_variable(
        &mut self,
        ty: TyId,
        name: &str,
        property: &Property,
    ) -> Translated<Expr> {
        let span = property.span;
        let id = self.new_value_variable(ty, span, &mut Vec::new())?;
        self.hir.locals[id.0 as usize].name = name.into();
        self.universals.push(id);
        Ok(Expr { kind: ExprKind::Local(id, Vec::new()), ty, span })
    }

    /// Builds the expression that applies `function` to `arguments`.
    fn build_application(&self, function: Expr, arguments: impl IntoIterator<Item = Expr>) -> Expr {
        arguments.into_iter().fold(function, |function, argument| {
            let View::Con(Con::Arrow, &[_, ty]) = self.hir.types.view(function.ty) else {
                panic!("only functions are applied");
            };
            let span = function.span;
            Expr { kind: ExprKind::Apply(function.into(), argument.into()), ty, span }
        })
    }
}
