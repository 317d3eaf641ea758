//! The range of a variable that a proposition only compares.
//!
//! The proposition cannot distinguish the values with which the variable is never compared, so one
//! fresh value stands for all of them. This decides
//! `exists v. forall e w. C observes w @ e => w = v`, although there are infinitely many `v`.

use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Expr, ExprKind, LocalId, Quantifier};

use super::Judge;
use super::call::Call;
use super::path::{Step, locals, occurs};
use super::proposition::Truth;
use super::range::{Occurring, Range, form};
use crate::constructor::Constructor;
use crate::datum::Datum;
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
    /// The range of a variable of a large type: all values with which it can be compared, and one
    /// fresh value. `None` if the body computes with the variable, or these values are not known.
    /// The `others` have no values yet.
    pub(super) fn compared(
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
            || form(self.reference, ty).is_none()
        {
            return None;
        }
        let compared = self.comparisons(variable, others, body, env)?;
        let mut values = compared.values(self.reference, ty).unwrap_or_default();
        stack::spend(values.len() as u64);
        let fresh = Datum::fresh(variable.0 as usize).meaning;
        if values.len() < self.reference.size(ty) {
            values.push(fresh);
        } else {
            // There may be no other value, so the range is complete only if a fresh value makes the
            // body false.
            let inner = env.clone().with(variable, fresh);
            let truth = self.quantified(Quantifier::Exists, others, body, &inner).ok()?;
            if truth != Truth::certainly(false) {
                return None;
            }
        }
        Some(Range { values: values.into(), complete: true })
    }

    /// The values that occur or with which a variable can be compared; `None` if the body computes
    /// with it.
    pub(super) fn comparisons(
        &mut self,
        variable: LocalId,
        others: &[LocalId],
        body: &Expr,
        env: &Env,
    ) -> Option<Occurring> {
        let unbound = [&[variable], others].concat();
        let values = (*self.occurring()).clone();
        let mut comparisons = Comparisons { variable, unbound, env, values };
        self.collect(body, &mut comparisons)?;
        Some(comparisons.values)
    }

    /// Adds the values that the observations and equations of a proposition give to variables.
    fn collect(&mut self, expr: &Expr, found: &mut Comparisons<'_>) -> Option<()> {
        match &expr.kind {
            ExprKind::Logic(_, a, b) => {
                self.collect(a, found)?;
                self.collect(b, found)
            }
            ExprKind::Quantified(_, variables, body) => {
                found.unbound.extend(variables);
                self.collect(body, found)
            }
            ExprKind::Holds(body) => self.collect(body, found),
            ExprKind::Observes(class, value, _) => {
                let path = |id: &LocalId| self.reference.path(value, *id);
                let is_part = found.count(value) == 0
                    || found.count(value) == 1
                        && path(&found.variable).is_some_and(|steps| steps.iter().all(holds_fresh));
                let all_occur = found.unbound.iter().filter_map(path).all(|steps| occurs(&steps));
                let is_known = found.is_known(class) && form(self.reference, value.ty).is_some();
                (is_part && all_occur && is_known)
                    .then(|| self.produced(class, found.env, &mut found.values))
            }
            ExprKind::Member(..) if found.count(expr) > 0 => None,
            ExprKind::Member(_, list) if found.is_known(list) => {
                let elements = self.reference.eval(list, found.env).ok()?;
                found.values.add(self.reference, &elements, list.ty);
                form(self.reference, list.ty).map(drop)
            }
            // The elements of a variable are added with its values.
            ExprKind::Member(_, list) => match &list.kind {
                ExprKind::Elements(inner) => {
                    matches!(inner.kind, ExprKind::Local(..)).then_some(())
                }
                kind => matches!(kind, ExprKind::Local(..)).then_some(()),
            },
            _ => match expr.spine() {
                (Expr { kind: ExprKind::Builtin(Builtin::Negation | Builtin::Not), .. }, args) => {
                    args.iter().try_for_each(|operand| self.collect(operand, found))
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
                    let inner = is_call.then(|| self.in_call(expr, &unbound, env, visit));
                    inner.flatten().unwrap_or_else(|| (found.count(expr) == 0).then_some(()))
                }
            },
        }
    }

    /// Adds the values that the body of a helper gives to variables that are its arguments.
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
        self.collect(call.body, &mut inner)?;
        found.values = inner.values;
        Some(())
    }

    /// Adds the value of one side of an equation.
    fn collect_side(&mut self, side: &Expr, found: &mut Comparisons<'_>) -> Option<()> {
        let reference = self.reference;
        if found.count(side) > 0 {
            let is_variable = matches!(side.kind, ExprKind::Local(..));
            return (is_variable && reference.is_compared_by_structure(side.ty)).then_some(());
        }
        if found.is_known(side) {
            found.values.add(reference, &reference.eval(side, found.env).ok()?, side.ty);
            return Some(());
        }
        // The other variables take their values from observations and equations, too.
        (matches!(side.kind, ExprKind::Local(..)) || reference.few(side.ty).is_some()).then_some(())
    }
}

/// Whether a fresh value can stand for the part that a step selects.
fn holds_fresh(step: &Step) -> bool {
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
        !locals(expr).iter().any(|local| self.unbound.contains(local))
    }

    /// How often an expression mentions the variable.
    fn count(&self, expr: &Expr) -> usize {
        let mut count = 0;
        expr.each(&mut |part| {
            count +=
                usize::from(matches!(part.kind, ExprKind::Local(id, _) if id == self.variable));
        });
        count
    }
}
