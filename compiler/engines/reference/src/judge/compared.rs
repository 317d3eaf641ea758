//! The range of a variable that a proposition only compares.
//!
//! The proposition cannot distinguish the values with which the variable is never compared, so one
//! fresh value stands for all of them. This decides
//! `exists v. forall e w. C observes w @ e => w = v`, although there are infinitely many `v`.

use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Expr, ExprKind, LocalId, Quantifier};

use super::Judge;
use super::call::Call;
use super::path::{Step, mentioned_locals, selects_occurring_value};
use super::proposition::Truth;
use super::range::{Occurring, Range, type_form};
use crate::comparable::Datum;
use crate::constructor::Constructor;
use crate::meaning::Env;
use crate::stack;

/// The values with which a variable can be compared.
struct Comparisons<'e> {
    variable: LocalId,
    /// The variables without values, including this one.
    unbound: Vec<LocalId>,
    env: &'e Env,
    values: Occurring,
}

impl Judge<'_> {
    /// Returns the range of a `variable` of a large type: every value that `body` can compare it
    /// with, and one fresh value. Returns `None` if `body` computes with the variable, or if those
    /// values are not known. The variables `others` are still unbound.
    pub(super) fn range_by_comparisons(
        &mut self,
        variable: LocalId,
        others: &[LocalId],
        body: &Expr,
        env: &Env,
    ) -> Option<Range> {
        let hir = &self.reference.program.hir;
        let ty = hir[variable].scheme.ty;
        if matches!(hir.types.view(ty), View::Con(Con::Event, _))
            || self.reference.is_listable(ty)
            || type_form(self.reference, ty).is_none()
        {
            return None;
        }
        let compared = self.compared_values(variable, others, body, env)?;
        let mut values = compared.values_of_type(self.reference, ty).unwrap_or_default();
        stack::spend_work(values.len() as u64);
        let fresh = Datum::fresh(variable.0 as usize).meaning;
        if values.len() < self.reference.size(ty) {
            values.push(fresh);
        } else {
            // There may be no other value, so the range is complete only if a fresh value makes the
            // body false.
            let inner = env.clone().with(variable, fresh);
            let truth = self.eval_quantifier(Quantifier::Exists, others, body, &inner).ok()?;
            if truth != Truth::certainly(false) {
                return None;
            }
        }
        Some(Range { values: values.into(), complete: true })
    }

    /// Returns the values that occur in the run or that `body` can compare `variable` with. Returns
    /// `None` if `body` computes with the variable.
    pub(super) fn compared_values(
        &mut self,
        variable: LocalId,
        others: &[LocalId],
        body: &Expr,
        env: &Env,
    ) -> Option<Occurring> {
        let unbound = [&[variable], others].concat();
        let values = (*self.occurring_values()).clone();
        let mut comparisons = Comparisons { variable, unbound, env, values };
        self.collect_compared(body, &mut comparisons)?;
        Some(comparisons.values)
    }

    /// Adds to `found` the values that the observations and equations in `expr` can give to
    /// variables. Returns `None` if `expr` computes with the variable, or if those values are not
    /// known.
    fn collect_compared(&mut self, expr: &Expr, found: &mut Comparisons<'_>) -> Option<()> {
        match &expr.kind {
            ExprKind::Logic(_, a, b) => {
                self.collect_compared(a, found)?;
                self.collect_compared(b, found)
            }
            ExprKind::Quantified(_, variables, body) => {
                found.unbound.extend(variables);
                self.collect_compared(body, found)
            }
            ExprKind::Holds(body) => self.collect_compared(body, found),
            ExprKind::Observes(class, value, _) => {
                let path = |id: &LocalId| self.reference.path_to_variable(value, *id);
                let is_part = found.count_mentions(value) == 0
                    || found.count_mentions(value) == 1
                        && path(&found.variable)
                            .is_some_and(|steps| steps.iter().all(can_hold_fresh));
                let all_occur = found
                    .unbound
                    .iter()
                    .filter_map(path)
                    .all(|steps| selects_occurring_value(&steps));
                let is_known =
                    found.is_known(class) && type_form(self.reference, value.ty).is_some();
                (is_part && all_occur && is_known)
                    .then(|| self.add_produced_values(class, found.env, &mut found.values))
            }
            ExprKind::Member(..) if found.count_mentions(expr) > 0 => None,
            ExprKind::Member(_, list) if found.is_known(list) => {
                let elements = self.reference.eval(list, found.env).ok()?;
                found.values.add(self.reference, &elements, list.ty);
                type_form(self.reference, list.ty).map(drop)
            }
            // The elements of a variable are added with its values.
            ExprKind::Member(_, list) => match &list.kind {
                ExprKind::Elements(inner) => {
                    matches!(inner.kind, ExprKind::Local(..)).then_some(())
                }
                kind => matches!(kind, ExprKind::Local(..)).then_some(()),
            },
            _ => match expr.head_and_args() {
                (Expr { kind: ExprKind::Builtin(Builtin::Negation | Builtin::Not), .. }, args) => {
                    args.iter().try_for_each(|operand| self.collect_compared(operand, found))
                }
                (
                    Expr { kind: ExprKind::Builtin(Builtin::Equal | Builtin::Unequal), .. },
                    sides,
                ) => sides.iter().try_for_each(|side| self.collect_side(side, found)),
                (_, args) => {
                    let is_call = !args.is_empty()
                        && matches!(
                            self.reference.hir().types.view(expr.ty),
                            View::Con(Con::Prop, _)
                        );
                    let unbound = found.unbound.clone();
                    let env = found.env;
                    let visit = |judge: &mut Self, call: Call<'_>| judge.collect_call(&call, found);
                    let inner = is_call.then(|| self.visit_callee(expr, &unbound, env, visit));
                    inner
                        .flatten()
                        .unwrap_or_else(|| (found.count_mentions(expr) == 0).then_some(()))
                }
            },
        }
    }

    /// Adds to `found` the values that the body of a called helper can give to the variables that
    /// are passed to it.
    fn collect_call(&mut self, call: &Call<'_>, found: &mut Comparisons<'_>) -> Option<()> {
        let mut variable = None;
        for (param, arg) in &call.open {
            match arg.kind {
                ExprKind::Local(id, _) if id != found.variable => {}
                ExprKind::Local(..) if variable.is_none() => variable = Some(*param),
                _ => return None,
            }
        }
        let mut inner = Comparisons {
            variable: variable.unwrap_or(found.variable),
            unbound: call.open.iter().map(|(param, _)| *param).collect(),
            env: &call.env,
            values: std::mem::take(&mut found.values),
        };
        self.collect_compared(call.body, &mut inner)?;
        found.values = inner.values;
        Some(())
    }

    /// Adds to `found` the value of `side`, one side of an equation. Returns `None` if `side`
    /// computes with the variable, or if its values are not known.
    fn collect_side(&mut self, side: &Expr, found: &mut Comparisons<'_>) -> Option<()> {
        let reference = self.reference;
        if found.count_mentions(side) > 0 {
            let is_variable = matches!(side.kind, ExprKind::Local(..));
            return (is_variable && reference.is_compared_by_structure(side.ty)).then_some(());
        }
        if found.is_known(side) {
            found.values.add(reference, &reference.eval(side, found.env).ok()?, side.ty);
            return Some(());
        }
        // The other variables take their values from observations and equations, too.
        (matches!(side.kind, ExprKind::Local(..)) || reference.values_if_few(side.ty).is_some())
            .then_some(())
    }
}

/// Returns whether a fresh value can stand for the part that `step` selects.
fn can_hold_fresh(step: &Step) -> bool {
    !matches!(
        step,
        Step::Minus(_)
            | Step::Argument(Constructor::Cons, 1)
            | Step::Argument(Constructor::Message { .. }, _)
    )
}

impl Comparisons<'_> {
    /// Whether all variables of an expression have values.
    fn is_known(&self, expr: &Expr) -> bool {
        !mentioned_locals(expr).iter().any(|local| self.unbound.contains(local))
    }

    /// Returns how often `expr` mentions the variable.
    fn count_mentions(&self, expr: &Expr) -> usize {
        let mut count = 0;
        expr.for_each_subexpr(&mut |part| {
            count +=
                usize::from(matches!(part.kind, ExprKind::Local(id, _) if id == self.variable));
        });
        count
    }
}
