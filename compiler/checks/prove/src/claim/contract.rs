//! The lemmas that are contracts of recursive functions or of folds:
//! `forall x y. ensures (f x y) (\r. P)`.

use evc_hir::normal::NormalForm;
use evc_hir::scope::{Scope, apply_scope, local_variable_expr, reduce_application};
use evc_hir::{Expr, ExprKind, LocalId, Quantifier};

use super::{Atom, Formula, Intrinsic, Translated, Translation, reject_claim};

/// A translated `ensures`: `body` holds of the arguments and the result of each call that returns.
#[derive(Clone)]
pub(crate) struct EnsuresClause {
    pub(crate) arguments: Vec<LocalId>,
    /// The index of the function that makes the call.
    pub(crate) call: usize,
    pub(crate) result: LocalId,
    pub(crate) body: Formula,
}

impl Translation {
    /// If `expr` is the contract `forall xs. ensures call condition`, returns `xs` and
    /// `[call, condition]`.
    fn contract_parts(&self, expr: &Expr) -> Option<(Vec<LocalId>, [Expr; 2])> {
        match &expr.kind {
            ExprKind::Quantified(Quantifier::Forall, variables, body) => {
                let (inner, operands) = self.contract_parts(body)?;
                Some(([&variables[..], &inner].concat(), operands))
            }
            ExprKind::Global(id, _) => self.contract_parts(&self.hir[*id].body),
            _ => match expr.head_and_args() {
                (Expr { kind: ExprKind::Global(id, _), .. }, args) if self.ensures.contains(id) => {
                    let [call, condition] = args[..] else { return None };
                    Some((Vec::new(), [call.clone(), condition.clone()]))
                }
                _ => None,
            },
        }
    }

    pub(crate) fn is_contract(&self, expr: &Expr) -> bool {
        self.contract_parts(expr).is_some()
    }

    /// Returns whether `formula` mentions no event, not even through a stable predicate.
    fn is_event_free(&self, formula: &Formula) -> bool {
        formula.atoms().into_iter().all(|atom| match atom {
            Atom::Stable { predicate, .. } => self.is_event_free(&self.predicates[*predicate].body),
            _ => matches!(atom, Atom::Holds(_) | Atom::Member { .. }),
        })
    }

    /// Translates the contract `expr`, which has the form `forall xs. ensures call condition`.
    pub(crate) fn translate_contract(&mut self, expr: &Expr) -> Translated<EnsuresClause> {
        let (variables, [call, condition]) = self.contract_parts(expr).expect("it is a contract");
        if let Some(intrinsic) = self.forbidden_in_contract(expr) {
            let name = intrinsic.name();
            let reason = match intrinsic {
                Intrinsic::Class { .. } | Intrinsic::Instance { .. } => {
                    format!("`ensures` cannot use `{name}`, which depends on the run")
                }
                _ => format!("`ensures` does not support `{name}`"),
            };
            return reject_claim(expr.span, &reason);
        }
        let mut arguments = Vec::new();
        let mut scope = Scope::new();
        for id in variables {
            let argument =
                self.new_value_variable(self.hir[id].scheme.ty, self.hir[id].span, &mut arguments)?;
            scope.insert(id, local_variable_expr(&self.hir, argument));
        }
        let result = self.new_value_variable(call.ty, call.span, &mut Vec::new())?;
        let Some((body, inner)) = reduce_application(
            &self.hir,
            &condition,
            vec![local_variable_expr(&self.hir, result)],
            &scope,
        ) else {
            return reject_claim(
                condition.span,
                "this condition must be an anonymous function: write it as `\\result. …`",
            );
        };
        self.parts = 0;
        self.is_nested = true;
        let body = self.translate_proposition(&body, true, &inner)?;
        self.is_nested = false;
        if !self.is_event_free(&body) {
            return reject_claim(
                condition.span,
                "`ensures` cannot use events, which depend on the run",
            );
        }
        Ok(EnsuresClause {
            arguments,
            call: self.register_function(&apply_scope(&call, &scope))?,
            result,
            body,
        })
    }
}
