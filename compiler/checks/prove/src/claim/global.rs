//! Global invariants as claims.
//!
//! The theory has the stored state of each location. It does not know which locations are nodes. So
//! an invariant about two nodes that does not name them has to hold for any locations.

use evc_hir::normal::NormalForm;
use evc_hir::scope::{Scope, bind};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Builtin, Expr, ExprKind, Property};

use super::transience::is_transient;
use super::{Atom, Claim, Formula, Translated, Translation, refuse};

impl Translation {
    /// The claim of a global invariant under some assumptions.
    pub(super) fn global_invariant(
        &mut self,
        property: &Property,
        assumed: &[Expr],
    ) -> Translated<Claim> {
        if let Some(binder) = property.binders().find(|binder| binder.undelivered.is_some()) {
            return refuse(binder.class.span, "proofs cannot count undelivered messages");
        }
        if let Some(binder) = property.further.first() {
            let reason = "a proof reads one class: write a proposition about the events of both";
            return refuse(binder.class.span, reason);
        }
        let mut claim = self.claim(assumed, |this| this.global_clause(property))?;
        if let (Some(_), Some(nodes)) = (&property.tabulation, &property.nodes) {
            let loc = self.hir.types.atom(Con::Loc);
            let node = self.new_value(loc, property.span, &mut Vec::new())?;
            let is_node =
                Atom::Member { value: self.identities[&node], list: self.function(nodes)? };
            claim.nodes = Some((node, Formula::Literal(is_node, true)));
        }
        Ok(claim)
    }

    /// The clause of a global invariant.
    fn global_clause(&mut self, property: &Property) -> Translated {
        if !property.is_state && self.hir.state_of_memory(&property.class).is_none() {
            let reason = "proofs know the current value only of a process, a `State` or a `Memory`";
            return refuse(property.class.span, reason);
        }
        if is_transient(&self.hir, &property.class) {
            let reason = "no node surely runs this state from its first event to its last: keep \
                          the value outside `>>=`, `until`, `Once` and `Local`";
            return refuse(property.class.span, reason);
        }
        let state = self.stored_state(property)?;
        let loc = self.hir.types.atom(Con::Loc);
        let mut scope = Scope::new();
        let mut parts = Vec::new();
        if let Some(tabulation) = &property.tabulation {
            let Some(nodes) = property.nodes.clone() else {
                let reason = "a proof needs the nodes of the map: write `@` and their bag here";
                return refuse(property.class.span, reason);
            };
            let map = self.applied(tabulation.clone(), [state, nodes]);
            bind(&self.hir, &property.first, map, &mut scope);
        } else {
            let one = self.universal(loc, "node", property)?;
            let other = self.universal(loc, "other", property)?;
            let patterns = [&property.first].into_iter().chain(&property.second);
            for (pattern, node) in patterns.zip([&one, &other]) {
                let value = self.applied(state.clone(), [node.clone()]);
                bind(&self.hir, pattern, value, &mut scope);
                if let Some(nodes) = &property.nodes {
                    let value = self.function(node)?;
                    let list = self.function(nodes)?;
                    parts.push(Formula::Literal(Atom::Member { value, list }, false));
                }
            }
            let truth = self.hir.types.atom(Con::Bool);
            let test = self.hir.types.arrow(loc, truth);
            let ty = self.hir.types.arrow(loc, test);
            let equal = Expr { kind: ExprKind::Builtin(Builtin::Equal), ty, span: property.span };
            let is_same = self.applied(equal, [one, other]);
            parts.push(Formula::Literal(Atom::Holds(self.function(&is_same)?), true));
        }
        parts.push(self.proposition(&property.body, true, &scope)?);
        Ok(Formula::Any(parts))
    }

    /// A new universal variable of the claim.
    fn universal(&mut self, ty: TyId, name: &str, property: &Property) -> Translated<Expr> {
        let span = property.span;
        let id = self.new_value(ty, span, &mut Vec::new())?;
        self.hir.locals[id.0 as usize].name = name.into();
        self.universals.push(id);
        Ok(Expr { kind: ExprKind::Local(id, Vec::new()), ty, span })
    }

    /// A function applied to arguments.
    fn applied(&self, function: Expr, arguments: impl IntoIterator<Item = Expr>) -> Expr {
        arguments.into_iter().fold(function, |function, argument| {
            let View::Con(Con::Arrow, &[_, ty]) = self.hir.types.view(function.ty) else {
                panic!("only functions are applied");
            };
            let span = function.span;
            Expr { kind: ExprKind::Apply(function.into(), argument.into()), ty, span }
        })
    }
}
