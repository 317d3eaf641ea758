//! Evaluates the hypotheses of properties: constraints of parameters, earlier assumptions, and that
//! class parameters are single-valued.

use std::mem::{replace, take};

use evc_hir::semantics::{implicit_assumptions, referenced_name};
use evc_hir::{Expr, ExprKind, ParamId, Property};

use super::proposition::Truth;
use super::{Decided, Judge, Supposition, Vacuity, Violation};
use crate::equality::structure;
use crate::meaning::Env;

impl Judge<'_> {
    /// Checks all hypotheses of `property` on the run. The inner error names the first hypothesis
    /// that is false.
    pub(super) fn check_hypotheses(
        &mut self,
        property: &Property,
    ) -> Decided<Result<Truth, Vacuity>> {
        let (constrained, single) = implicit_assumptions(&self.reference.program.hir, property);
        for id in constrained {
            if let Some(vacuity) = self.check_constraint(id)? {
                return Ok(Err(vacuity));
            }
        }
        let all = match self.check_assumptions(&property.assumptions)? {
            Ok(truth) => truth,
            Err(vacuity) => return Ok(Err(vacuity)),
        };
        for class in single {
            if let Some(violation) = self.find_multiple_values(class)? {
                let supposition = Supposition::SingleValued(self.display_name(class));
                return Ok(Err(Vacuity::Supposition(supposition, violation)));
            }
        }
        Ok(Ok(all))
    }

    /// Checks `assumptions` on the run. The inner error names the first assumption that is false.
    pub(super) fn check_assumptions(
        &mut self,
        assumptions: &[Expr],
    ) -> Decided<Result<Truth, Vacuity>> {
        let mut all = Truth::certainly(true);
        for assumption in assumptions {
            let (truth, violation) = self.eval_assumption(assumption)?;
            if truth == Truth::certainly(false) {
                let supposition = Supposition::Assumption(self.display_name(assumption));
                return Ok(Err(Vacuity::Supposition(supposition, violation)));
            }
            all.certain &= truth.certain;
        }
        Ok(Ok(all))
    }

    /// Checks the constraint of parameter `id`. If it is false, returns that as the reason why a
    /// claim is vacuous.
    pub(super) fn check_constraint(&mut self, id: ParamId) -> Decided<Option<Vacuity>> {
        let param = &self.reference.program.hir[id];
        let Some(constraint) = &param.constraint else { return Ok(None) };
        if self.truth_value(constraint, &Env::default())? != Truth::certainly(false) {
            return Ok(None);
        }
        let supposition = Supposition::Constraint(param.name.to_string());
        Ok(Some(Vacuity::Supposition(supposition, self.take_violation())))
    }

    /// Returns the truth value of `assumption` and its violation, if any. The result is cached for
    /// a named assumption.
    fn eval_assumption(&mut self, assumption: &Expr) -> Decided<(Truth, Violation)> {
        let ExprKind::Global(id, _) = assumption.kind else {
            return Ok((self.truth_value(assumption, &Env::default())?, self.take_violation()));
        };
        let known = self.assumed.get(&id).cloned();
        let (truth, samples, violation) = match known {
            Some(known) => known,
            None => {
                let others = take(&mut self.samples);
                let truth = self.truth_value(assumption, &Env::default());
                let samples = replace(&mut self.samples, others);
                let assumed = (truth?, samples, self.take_violation());
                self.assumed.insert(id, assumed.clone());
                assumed
            }
        };
        self.samples.extend(samples);
        Ok((truth, violation))
    }

    /// Returns a violation if `class` produces two different values at one event, and so is not
    /// single-valued.
    fn find_multiple_values(&mut self, class: &Expr) -> Decided<Option<Violation>> {
        let part = self.cached_class(class, &Env::default())?;
        for at in 0..self.run.events().len() {
            let bag = self.values_at_event(&part, at)?;
            let Some((first, others)) = bag.split_first() else { continue };
            if let Some(other) = others.iter().find(|other| structure(other) != structure(first)) {
                let name = self.display_name(class);
                let sightings =
                    [first, other].map(|value| self.make_sighting(at, &name, value, class));
                let sightings = sightings.into();
                return Ok(Some(Violation { sightings, ..Violation::default() }));
            }
        }
        Ok(None)
    }

    /// Returns the name of the proposition or class that `expr` refers to.
    fn display_name(&self, expr: &Expr) -> String {
        referenced_name(&self.reference.program.hir, expr).to_owned()
    }
}
