//! Negation normal form: the rules that move a negation through connectives and `if`.
//!
//! The search and the prover have formulas of their own, and build both by these rules.

use crate::scope::Scope;
use crate::{Connective, Expr};

/// The way to write a case distinction. Both ways have the same truth value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cases {
    /// `(c /\ a) \/ (not c /\ b)`
    Disjunctive,
    /// `(not c \/ a) /\ (c \/ b)`
    Conjunctive,
}

/// A translation of propositions to formulas in negation normal form.
pub trait NormalForm {
    /// The result of the translation.
    type Formula;
    /// The reason why a proposition has no formula.
    type Error;
    /// The way in which it writes `if` and `<=>`.
    const CASES: Cases;

    /// The formula that says that a proposition has this truth value.
    ///
    /// # Errors
    /// If the proposition cannot be translated.
    fn proposition(
        &mut self,
        expr: &Expr,
        truth: bool,
        scope: &Scope,
    ) -> Result<Self::Formula, Self::Error>;

    /// The conjunction of two formulas if `is_all`, otherwise their disjunction.
    fn join(&mut self, is_all: bool, parts: [Self::Formula; 2]) -> Self::Formula;

    /// The formula that says that a connective of two operands has this truth value.
    ///
    /// # Errors
    /// If an operand cannot be translated.
    fn logic(
        &mut self,
        connective: Connective,
        a: &Expr,
        b: &Expr,
        truth: bool,
        scope: &Scope,
    ) -> Result<Self::Formula, Self::Error> {
        let (is_all, of_a) = match connective {
            Connective::And(_) => (truth, truth),
            Connective::Or(_) => (!truth, truth),
            Connective::Implies => (!truth, !truth),
            Connective::Iff => return self.cases(a, (b, truth), (b, !truth), scope),
        };
        let parts = [self.proposition(a, of_a, scope)?, self.proposition(b, truth, scope)?];
        Ok(self.join(is_all, parts))
    }

    /// The case distinction on a condition. `yes` and `no` are the propositions for its two values,
    /// each with the truth value that it must have.
    ///
    /// # Errors
    /// If a part cannot be translated.
    fn cases(
        &mut self,
        condition: &Expr,
        yes: (&Expr, bool),
        no: (&Expr, bool),
        scope: &Scope,
    ) -> Result<Self::Formula, Self::Error> {
        let is_disjunctive = Self::CASES == Cases::Disjunctive;
        let mut case = |is_met: bool, (branch, truth): (&Expr, bool)| {
            let condition = self.proposition(condition, is_met == is_disjunctive, scope)?;
            let branch = self.proposition(branch, truth, scope)?;
            Ok(self.join(is_disjunctive, [condition, branch]))
        };
        let cases = [case(true, yes)?, case(false, no)?];
        Ok(self.join(!is_disjunctive, cases))
    }
}
