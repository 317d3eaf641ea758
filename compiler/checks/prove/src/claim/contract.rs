//! The lemmas that are contracts of recursive functions or of folds:
//! `forall x y. ensures (f x y) (\r. P)`.

use evc_hir::normal::NormalForm;
use evc_hir::scope::{Scope, name, reduced, resolved};
use evc_hir::{Expr, ExprKind, LocalId, Quantifier};

use super::{Atom, Formula, Intrinsic, Translated, Translation, refuse};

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
    /// The quantified variables and the two operands of `ensures`, if a proposition is a contract.
    fn contract_parts(&self, expr: &Expr) -> Option<(Vec<LocalId>, [Expr; 2])> {
        match &expr.kind {
            ExprKind::Quantified(Quantifier::Forall, variables, body) => {
                let (inner, operands) = self.contract_parts(body)?;
                Some(([&variables[..], &inner].concat(), operands))
            }
            ExprKind::Global(id, _) => self.contract_parts(&self.hir[*id].body),
            _ => match expr.spine() {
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

    /// Whether a formula speaks of no event.
    fn is_about_values(&self, formula: &Formula) -> bool {
        formula.atoms().into_iter().all(|atom| match atom {
            Atom::Stable { predicate, .. } => {
                self.is_about_values(&self.predicates[*predicate].body)
            }
            _ => matches!(atom, Atom::Holds(_) | Atom::Member { .. }),
        })
    }

    /// Translates a contract.
    pub(crate) fn ensures(&mut self, expr: &Expr) -> Translated<EnsuresClause> {
        let (variables, [call, condition]) = self.contract_parts(expr).expect("it is a contract");
        if let Some(intrinsic) = self.forbidden_in_contract(expr) {
            let name = intrinsic.name();
            let reason = match intrinsic {
                Intrinsic::Class { .. } | Intrinsic::Instance { .. } => {
                    format!("`ensures` cannot use `{name}`, which depends on the run")
                }
                _ => format!("`ensures` does not support `{name}`"),
            };
            return refuse(expr.span, &reason);
        }
        let mut arguments = Vec::new();
        let mut scope = Scope::new();
        for id in variables {
            let argument =
                self.new_value(self.hir[id].scheme.ty, self.hir[id].span, &mut arguments)?;
            scope.insert(id, name(&self.hir, argument));
        }
        let result = self.new_value(call.ty, call.span, &mut Vec::new())?;
        let Some((body, inner)) =
            reduced(&self.hir, &condition, vec![name(&self.hir, result)], &scope)
        else {
            return refuse(condition.span, "this condition is computed: write it as `\\result. …`");
        };
        self.parts = 0;
        self.is_nested = true;
        let body = self.proposition(&body, true, &inner)?;
        self.is_nested = false;
        if !self.is_about_values(&body) {
            return refuse(condition.span, "`ensures` cannot use events, which depend on the run");
        }
        Ok(EnsuresClause {
            arguments,
            call: self.function(&resolved(&call, &scope))?,
            result,
            body,
        })
    }
}
