//! The properties of one class as claims (`properties.md` of the manual).
//!
//! All their events and values are universal, so a claim is a list of negated hypotheses and the
//! body.

use evc_hir::scope::{Scope, bind};
use evc_hir::ty::{Con, View};
use evc_hir::{Expr, ExprKind, LocalId, Pat, Property, PropertyKind};

use super::{Atom, Built, Claim, Formula, Translation, locally_before, refuse};

/// A property in translation.
#[derive(Default)]
struct Clause {
    /// The negations of its hypotheses.
    parts: Vec<Formula>,
    variables: Vec<LocalId>,
    scope: Scope,
}

impl Translation {
    /// The claim of a property under some assumptions.
    pub(crate) fn property(&mut self, property: &Property, assumed: &[Expr]) -> Built<Claim> {
        if property.kind == PropertyKind::Convergence {
            return refuse(property.span, "it is about the end of a run");
        }
        self.claim(assumed, |this| {
            let mut clause = this.hypotheses(property)?;
            this.universals.extend(clause.variables);
            clause.parts.push(this.proposition(&property.body, true, &clause.scope)?);
            Ok(Formula::Any(clause.parts))
        })
    }

    fn hypotheses(&mut self, property: &Property) -> Built<Clause> {
        let Property { class, kind, with, .. } = property;
        let mut clause = Clause::default();
        let first = self.happens(property, &mut clause)?;
        if let (PropertyKind::Memory, Some(with)) = (kind, with) {
            self.produces(&with.class, false, with.pattern.as_ref(), first, &mut clause)?;
        }
        self.produces(class, false, Some(&property.first), first, &mut clause)?;
        if *kind == PropertyKind::Invariant {
            return Ok(clause);
        }
        let last = self.happens(property, &mut clause)?;
        let second = property.second.as_ref().unwrap_or(&property.first);
        self.produces(class, false, Some(second), last, &mut clause)?;
        clause.parts.push(locally_before(first, last, false));
        let (PropertyKind::Progress, Some(with)) = (kind, with) else { return Ok(clause) };

        // The variables of the event in between are not those of the body.
        let outer = clause.scope.clone();
        let between = self.happens(property, &mut clause)?;
        self.produces(&with.class, false, with.pattern.as_ref(), between, &mut clause)?;
        let not_after_first = locally_before(first, between, false);
        let not_before_last = locally_before(between, last, false);
        // A `State` changes at the event, so the event in between may be the last one. A `Memory`
        // changes after the event.
        let edge = if property.is_state { last } else { first };
        let not_at_edge = Formula::Literal(Atom::Same(between, edge), false);
        clause.parts.extend(match property.is_state {
            true => [not_after_first, Formula::All(vec![not_before_last, not_at_edge])],
            false => [not_before_last, Formula::All(vec![not_after_first, not_at_edge])],
        });
        if let Some((pat, condition)) = &with.condition {
            self.produces(class, property.is_state, Some(pat), between, &mut clause)?;
            let unmet = self.proposition(condition, false, &clause.scope)?;
            clause.parts.push(unmet);
        }
        clause.scope = outer;
        Ok(clause)
    }

    /// Adds the hypothesis that a new event has happened.
    fn happens(&mut self, property: &Property, clause: &mut Clause) -> Built<LocalId> {
        let event = self.new_event(property.span, &mut clause.variables)?;
        clause.parts.push(Formula::Literal(Atom::Happened(event), false));
        Ok(event)
    }

    /// Adds the hypothesis that a class produces a new value, which a pattern takes apart.
    fn produces(
        &mut self,
        class: &Expr,
        before: bool,
        pat: Option<&Pat>,
        event: LocalId,
        clause: &mut Clause,
    ) -> Built<()> {
        let View::Con(Con::Class, [ty]) = self.hir.types.view(class.ty) else {
            panic!("the type checker accepts only classes here");
        };
        let ty = *ty;
        let span = class.span;
        let class = self.class(class, before, false)?;
        let variable = self.new_value(ty, span, &mut clause.variables)?;
        let value = self.signatures[&variable];
        let atom = Atom::Observes { class, value, event, is_identical: true };
        clause.parts.push(Formula::Literal(atom, false));
        let value = Expr { kind: ExprKind::Local(variable, Vec::new()), ty, span };
        pat.into_iter().for_each(|pat| bind(&self.hir, pat, value.clone(), &mut clause.scope));
        Ok(())
    }
}
