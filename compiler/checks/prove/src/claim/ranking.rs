//! The ranking rule, which reduces a liveness property to an invariant.
//!
//! A ranking gives a finite bag of *helpful* messages for each value of a claim's variables. The
//! *rank* is the set of those that have not been received. It never grows, and the receipt of a
//! *pending* message, one that was sent but not received, makes it smaller. So under fair delivery
//! there is a moment after which no helpful message is pending.
//!
//! The invariant is that the claim holds of the run so far, or a helpful message is pending. The
//! claim then holds of each prefix after that moment. Its inner events are all existential, so it
//! also holds of the whole run.
//!
//! | the argument needs that | which is ensured by |
//! |---|---|
//! | the bag is the same in each state | [`Translation::ranked`], which refuses intrinsics |
//! | each message that arrives gives an event | `faults`, or else the assumption `no faults` |
//! | the theory can record exactly the real sends | `clients` and `delivery` |
//!
//! Unknown values do no harm: the invariant holds for all their values, and so for the real ones.
//! In a step without a fault, each call returns and no integer overflows. So the real values also
//! meet the contracts of recursive functions, and the solver's arithmetic.

use std::collections::BTreeSet;

use evc_hir::normal::NormalForm;
use evc_hir::scope::{Scope, name, resolved};
use evc_hir::ty::Con;
use evc_hir::{Component, Expr, ExprKind, LocalId, Quantifier};

use super::{Atom, Claim, Formula, Translated, Translation, Usage, refuse};

/// A proposition `forall x y. ranking claim helpful`.
pub(crate) struct Ranking {
    /// The variables. Each stands for the universal variable of the claim that has its name.
    variables: Vec<LocalId>,
    pub(crate) claim: Expr,
    helpful: Expr,
}

impl Translation {
    /// The parts of a proposition, if it is a ranking.
    pub(crate) fn ranking(&self, expr: &Expr) -> Option<Ranking> {
        if let ExprKind::Quantified(Quantifier::Forall, variables, body) = &expr.kind {
            let mut ranking = self.ranking(body)?;
            ranking.variables.extend(variables);
            return Some(ranking);
        }
        let (head, args) = expr.spine();
        let [claim, helpful] = args[..] else { return None };
        matches!(head.kind, ExprKind::Global(id, _) if self.ranking.contains(&id)).then(|| {
            Ranking { variables: Vec::new(), claim: claim.clone(), helpful: helpful.clone() }
        })
    }

    /// Refuses the word `ranking` in an expression that is no ranking.
    pub(crate) fn refuse_stray_ranking(&self, expr: &Expr) -> Translated<()> {
        let mut result = Ok(());
        expr.each(&mut |part| {
            if matches!(part.kind, ExprKind::Global(id, _) if self.ranking.contains(&id)) {
                let reason = "a ranking is a whole definition without arguments: write \
                              `let rank = forall n : Int. ranking claim helpful ;;`";
                result = refuse(part.span, reason);
            }
        });
        result
    }

    /// The invariant from which the claim of a ranking follows, under some assumptions.
    pub(crate) fn ranked(&mut self, ranking: &Ranking, assumed: &[Expr]) -> Translated<Claim> {
        for part in [&ranking.claim, &ranking.helpful] {
            if !self.is_about_runs(part) {
                return refuse(
                    part.span,
                    "a ranking and its claim cannot use a built-in function of proofs, such as \
                     `value-at`: use parameters and the variables of the claim",
                );
            }
        }
        if let Some(deadline) = self.hir.enables.iter().find(|enable| enable.is_deadline) {
            return refuse(
                deadline.class.span,
                "a ranking needs fair delivery, but a deadline may starve messages: check the claim \
                 with `evc verify`",
            );
        }
        // A lemma may have inner universal events, so a later event could make it false again.
        self.is_lemma = false;
        let known = self.predicates.len();
        let claim = self.claim(assumed, |this| {
            let body = this.proposition(&ranking.claim, true, &Scope::new())?;
            // The argument of `check_causes` needs runs that lose messages.
            if let Some((_, span)) = this.caused_events.first() {
                return refuse(*span, "a ranking cannot conclude `before`: leave it out");
            }
            Ok(Formula::Any(vec![body, Formula::Literal(this.pending(ranking)?, true)]))
        })?;
        // A message does not stay pending, so the conclusion gives no stable predicate.
        self.predicates.truncate(known);
        Ok(Claim { conclusions: Vec::new(), ..claim })
    }

    /// The atom that a helpful message is pending, for the variables of the current claim.
    fn pending(&mut self, ranking: &Ranking) -> Translated<Atom> {
        let Ranking { variables, helpful, .. } = ranking;
        let meanings = variables.iter().map(|id| Ok((*id, self.namesake(*id)?)));
        let scope = meanings.collect::<Translated<Scope>>()?;
        let bag = self.function(&resolved(helpful, &scope))?;

        let mut messages = BTreeSet::new();
        let callees = self.hir.definitions_in([helpful]).into_iter().map(|id| &self.hir[id].body);
        for expr in callees.chain([helpful]) {
            expr.each(&mut |part| {
                if let ExprKind::Component(id, _) | ExprKind::Msg(id, _) = part.kind {
                    messages.insert(id);
                }
            });
        }
        let mut classes = Vec::new();
        for id in messages {
            let body = self.hir[id].ty;
            let base = Expr {
                kind: ExprKind::Component(id, Component::Base),
                ty: self.hir.types.con(Con::Class, [body]),
                span: helpful.span,
            };
            let class = self.class(&base, false, Usage::Any)?;
            self.classes[class].has_history = true;
            classes.push(class);
        }
        Ok(Atom::Pending { bag, classes })
    }

    /// The universal variable of the current claim that has the name and the type of a variable.
    fn namesake(&self, id: LocalId) -> Translated<Expr> {
        let hir = &self.hir;
        let own = &hir[id];
        let is_it = |other: &LocalId| {
            hir[*other].name == own.name && hir.types.is_same(hir[*other].scheme.ty, own.scheme.ty)
        };
        let Some(found) = self.universals.iter().copied().find(is_it) else {
            let reason = format!(
                "expected a variable of the claim's outer `forall`, found `{} : {}`: copy its name \
                 and its type from the claim",
                own.name,
                hir.types.show(own.scheme.ty)
            );
            return refuse(own.span, &reason);
        };
        Ok(name(hir, found))
    }
}
