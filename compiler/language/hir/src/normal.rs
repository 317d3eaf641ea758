//! Negation normal form: the rules that move a negation through connectives and `if`.
//!
//! The search and the prover each have their own type of formula, and both use these rules.

use crate::scope::Scope;
use crate::{Connective, Expr};

/// The encoding of a case distinction as a formula. Both encodings are equivalent.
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
    /// The error for a proposition that cannot be translated.
    type Error;
    /// The encoding that the translation uses for `if` and `<=>`.
    const CASES: Cases;

    /// Translates the proposition `expr` if `truth` is true, and its negation otherwise.
    ///
    /// # Errors
    /// If the proposition cannot be translated.
    fn translate_proposition(
        &mut self,
        expr: &Expr,
        truth: bool,
        scope: &Scope,
    ) -> Result<Self::Formula, Self::Error>;

    /// Returns the conjunction of `parts` if `is_all`, and their disjunction otherwise.
    fn join(&mut self, is_all: bool, parts: [Self::Formula; 2]) -> Self::Formula;

    /// Translates `a connective b` if `truth` is true, and its negation otherwise. For example, the
    /// negation of `a => b` becomes `a /\ not b`.
    ///
    /// # Errors
    /// If an operand cannot be translated.
    fn translate_connective(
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
            Connective::Iff => return self.translate_cases(a, (b, truth), (b, !truth), scope),
        };
        let parts = [
            self.translate_proposition(a, of_a, scope)?,
            self.translate_proposition(b, truth, scope)?,
        ];
        Ok(self.join(is_all, parts))
    }

    /// Translates a case distinction on `condition`. `yes` and `no` are the branches, each with the
    /// truth value that it must have.
    ///
    /// # Errors
    /// If a part cannot be translated.
    fn translate_cases(
        &mut self,
        condition: &Expr,
        yes: (&Expr, bool),
        no: (&Expr, bool),
        scope: &Scope,
    ) -> Result<Self::Formula, Self::Error> {
        let is_disjunctive = Self::CASES == Cases::Disjunctive;
        let mut case = |is_met: bool, (branch, truth): (&Expr, bool)| {
            let condition =
                self.translate_proposition(condition, is_met == is_disjunctive, scope)?;
            let branch = self.translate_proposition(branch, truth, scope)?;
            Ok(self.join(is_disjunctive, [condition, branch]))
        };
        let cases = [case(true, yes)?, case(false, no)?];
        Ok(self.join(!is_disjunctive, cases))
    }
}
