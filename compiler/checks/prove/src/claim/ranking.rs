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
//! | the bag is the same in each state | [`Translation::ranking_invariant`] refuses intrinsics |
//! | each message that arrives gives an event | `faults`, or else the assumption `no faults` |
//! | the theory can record exactly the real sends | `clients` and `delivery` |
//!
//! Unknown values are harmless: the invariant holds for all their interpretations, and so for the
//! real one. In a step without a run-time error, each call returns and no integer overflows. So the
//! real values also satisfy the contracts of recursive functions, and agree with the solver's
//! arithmetic.

use std::collections::BTreeSet;

use evc_hir::normal::NormalForm;
use evc_hir::scope::{Scope, apply_scope, local_variable_expr};
use evc_hir::ty::Con;
use evc_hir::{Component, Expr, ExprKind, LocalId, Quantifier};

use super::{Atom, Claim, Formula, Translated, Translation, Usage, reject_claim};

/// A proposition `forall x y. ranking claim helpful`.
pub(crate) struct Ranking {
    /// The quantified variables. Each represents the claim's universal variable of the same name.
    variables: Vec<LocalId>,
    pub(crate) claim: Expr,
    helpful: Expr,
}

impl Translation {
    /// If `expr` is `forall xs. ranking claim helpful`, returns its parts.
    pub(crate) fn as_ranking(&self, expr: &Expr) -> Option<Ranking> {
        if let ExprKind::Quantified(Quantifier::Forall, variables, body) = &expr.kind {
            let mut ranking = self.as_ranking(body)?;
            ranking.variables.extend(variables);
            return Some(ranking);
        }
        let (head, args) = expr.head_and_args();
        let [claim, helpful] = args[..] else { return None };
        matches!(head.kind, ExprKind::Global(id, _) if self.ranking.contains(&id)).then(|| {
            Ranking { variables: Vec::new(), claim: claim.clone(), helpful: helpful.clone() }
        })
    }

    /// Rejects any use of `ranking` in `expr`, which is not itself a ranking.
    pub(crate) fn reject_stray_ranking(&self, expr: &Expr) -> Translated<()> {
        let mut result = Ok(());
        expr.for_each_subexpr(&mut |part| {
            if matches!(part.kind, ExprKind::Global(id, _) if self.ranking.contains(&id)) {
                let reason = "a ranking is a whole definition without arguments: write \
                              `let rank = forall n : Int. ranking claim helpful ;;`";
                result = reject_claim(part.span, reason);
            }
        });
        result
    }

    /// Translates `ranking` into the invariant "the claim holds, or a helpful message is pending",
    /// with the assumptions `assumed`. The liveness claim follows from this invariant.
    pub(crate) fn ranking_invariant(
        &mut self,
        ranking: &Ranking,
        assumed: &[Expr],
    ) -> Translated<Claim> {
        for part in [&ranking.claim, &ranking.helpful] {
            if !self.is_free_of_intrinsics(part) {
                return reject_claim(
                    part.span,
                    "a ranking and its claim cannot use a built-in function of proofs, such as \
                     `value-at`: use parameters and the variables of the claim",
                );
            }
        }
        if let Some(deadline) = self.hir.enables.iter().find(|enable| enable.is_deadline) {
            return reject_claim(
                deadline.class.span,
                "a liveness proof by `ranking` does not support deadlines, because an action that \
                 is always due could keep its node from handling messages; check the claim with \
                 `evc verify`",
            );
        }
        // A lemma may have inner universal events, so a later event could make it false again.
        self.is_lemma = false;
        let known = self.predicates.len();
        let claim = self.build_claim(assumed, |this| {
            let body = this.translate_proposition(&ranking.claim, true, &Scope::new())?;
            // The soundness argument of `check_before_conclusions` needs runs that lose messages.
            if let Some((_, span)) = this.caused_events.first() {
                return reject_claim(
                    *span,
                    "the claim of a ranking cannot have `before` in its conclusion: remove the \
                     `before`",
                );
            }
            Ok(Formula::Any(vec![body, Formula::Literal(this.pending_atom(ranking)?, true)]))
        })?;
        // A message does not stay pending, so the conclusion yields no stable predicate.
        self.predicates.truncate(known);
        Ok(Claim { conclusions: Vec::new(), ..claim })
    }

    /// Builds the atom "a helpful message of `ranking` is pending", in terms of the variables of
    /// the current claim.
    fn pending_atom(&mut self, ranking: &Ranking) -> Translated<Atom> {
        let Ranking { variables, helpful, .. } = ranking;
        let meanings = variables.iter().map(|id| Ok((*id, self.matching_claim_variable(*id)?)));
        let scope = meanings.collect::<Translated<Scope>>()?;
        let bag = self.register_function(&apply_scope(helpful, &scope))?;

        let mut messages = BTreeSet::new();
        let callees =
            self.hir.definitions_used_by([helpful]).into_iter().map(|id| &self.hir[id].body);
        for expr in callees.chain([helpful]) {
            expr.for_each_subexpr(&mut |part| {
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
            let class = self.register_class(&base, false, Usage::Any)?;
            self.classes[class].has_history = true;
            classes.push(class);
        }
        Ok(Atom::Pending { bag, classes })
    }

    /// Returns the universal variable of the current claim that has the same name and type as the
    /// variable `id`.
    fn matching_claim_variable(&self, id: LocalId) -> Translated<Expr> {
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
            return reject_claim(own.span, &reason);
        };
        Ok(local_variable_expr(hir, found))
    }
}
