//! Evaluates the hypotheses of properties: constraints of parameters, earlier assumptions, and that
//! class parameters are single-valued.

use std::mem::{replace, take};

use evc_hir::semantics::{name_of, suppositions};
use evc_hir::{Expr, ExprKind, ParamId, Property};

use super::proposition::Truth;
use super::{Decided, Judge, Supposition, Vacuity, Violation};
use crate::equality::structure;
use crate::meaning::Env;

impl Judge<'_> {
    /// Whether all hypotheses of a property are true of the run; if not, the one that is false.
    pub(super) fn supposed(&mut self, property: &Property) -> Decided<Result<Truth, Vacuity>> {
        let (constrained, single) = suppositions(&self.reference.program.hir, property);
        for id in constrained {
            if let Some(vacuity) = self.constraint(id)? {
                return Ok(Err(vacuity));
            }
        }
        let all = match self.all_assumed(&property.assumptions)? {
            Ok(truth) => truth,
            Err(vacuity) => return Ok(Err(vacuity)),
        };
        for class in single {
            if let Some(violation) = self.several(class)? {
                let supposition = Supposition::SingleValued(self.named(class));
                return Ok(Err(Vacuity::Supposition(supposition, violation)));
            }
        }
        Ok(Ok(all))
    }

    /// Whether some assumptions are true of the run; if not, the first that is false.
    pub(super) fn all_assumed(&mut self, assumptions: &[Expr]) -> Decided<Result<Truth, Vacuity>> {
        let mut all = Truth::certainly(true);
        for assumption in assumptions {
            let (truth, violation) = self.assumed(assumption)?;
            if truth == Truth::certainly(false) {
                let supposition = Supposition::Assumption(self.named(assumption));
                return Ok(Err(Vacuity::Supposition(supposition, violation)));
            }
            all.certain &= truth.certain;
        }
        Ok(Ok(all))
    }

    /// Why the constraint of a parameter is not true, if it is not.
    pub(super) fn constraint(&mut self, id: ParamId) -> Decided<Option<Vacuity>> {
        let param = &self.reference.program.hir[id];
        let Some(constraint) = &param.constraint else { return Ok(None) };
        if self.truth(constraint, &Env::default())? != Truth::certainly(false) {
            return Ok(None);
        }
        let supposition = Supposition::Constraint(param.name.to_string());
        Ok(Some(Vacuity::Supposition(supposition, self.violation())))
    }

    /// Whether an assumption is true, or its violation.
    fn assumed(&mut self, assumption: &Expr) -> Decided<(Truth, Violation)> {
        let ExprKind::Global(id, _) = assumption.kind else {
            return Ok((self.truth(assumption, &Env::default())?, self.violation()));
        };
        let known = self.assumed.get(&id).cloned();
        let (truth, samples, violation) = match known {
            Some(known) => known,
            None => {
                let others = take(&mut self.samples);
                let truth = self.truth(assumption, &Env::default());
                let samples = replace(&mut self.samples, others);
                let assumed = (truth?, samples, self.violation());
                self.assumed.insert(id, assumed.clone());
                assumed
            }
        };
        self.samples.extend(samples);
        Ok((truth, violation))
    }

    /// Two different values of a class at one event.
    fn several(&mut self, class: &Expr) -> Decided<Option<Violation>> {
        let part = self.class(class, &Env::default())?;
        for at in 0..self.run.events().len() {
            let bag = self.observed(&part, at)?;
            let Some((first, others)) = bag.split_first() else { continue };
            if let Some(other) = others.iter().find(|other| structure(other) != structure(first)) {
                let name = self.named(class);
                let sightings = [first, other].map(|value| self.sighting(at, &name, value, class));
                let sightings = sightings.into();
                return Ok(Some(Violation { sightings, ..Violation::default() }));
            }
        }
        Ok(None)
    }

    /// The name of a proposition or class that is named.
    fn named(&self, expr: &Expr) -> String {
        name_of(&self.reference.program.hir, expr).to_owned()
    }
}
