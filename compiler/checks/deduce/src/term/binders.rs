//! Variables, binders and substitution.
//!
//! Other modules see only free variables: they open a binder with fresh variables, and close it
//! again.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::{Hint, Id, Node, Op, Term};
use crate::sort::Sort;

/// The counter for the IDs of free variables. No output depends on it, because a query contains
/// only bound variables.
static VARIABLES: AtomicU64 = AtomicU64::new(0);

/// A map from variables to the terms that replace them.
#[derive(Clone, Default)]
pub(crate) struct Substitution(BTreeMap<Id, Term>);

/// The results for the subterms that a traversal has visited.
type Visited = BTreeMap<*const Node, Term>;

impl Substitution {
    pub(crate) fn new(variables: &[Term], values: &[Term]) -> Self {
        let mut substitution = Self::default();
        substitution.extend(variables, values);
        substitution
    }

    pub(crate) fn extend(&mut self, variables: &[Term], values: &[Term]) {
        assert_eq!(variables.len(), values.len(), "each variable needs one value");
        self.0.extend(variables.iter().map(Term::variable_id).zip(values.iter().cloned()));
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether `other` gives some free variable of `term` a different value than this
    /// substitution.
    pub(crate) fn differs_from(&self, other: &Self, term: &Term) -> bool {
        term.0.free.iter().any(|id| self.0.get(id) != other.0.get(id))
    }

    /// Returns the values that the substitution gives the free variables of `term`.
    pub(crate) fn values_in(&self, term: &Term) -> Vec<Term> {
        term.0.free.iter().filter_map(|id| self.0.get(id).cloned()).collect()
    }

    /// Returns whether the substitution replaces a free variable of `term`.
    fn affects_term(&self, term: &Term) -> bool {
        term.0.free.iter().any(|id| self.0.contains_key(id))
    }

    /// Substitutes the variables in `term`, and simplifies the result.
    pub(crate) fn apply(&self, term: &Term) -> Term {
        self.apply_cached(term, &mut Visited::new())
    }

    /// Substitutes the variables in `term` and simplifies, caching the results for shared subterms
    /// in `visited`.
    fn apply_cached(&self, term: &Term, visited: &mut Visited) -> Term {
        if !self.affects_term(term) {
            return term.clone();
        }
        if let Op::Variable(id, _) = term.op() {
            return self.0[id].clone();
        }
        if let Some(known) = visited.get(&Rc::as_ptr(&term.0)) {
            return known.clone();
        }
        let result = if term.op().is_binder() {
            let variables: Vec<Term> =
                term.bound_variables().iter().map(Term::fresh_copy).collect();
            let mut inner = self.clone();
            inner.extend(term.bound_variables(), &variables);
            Term::bind(term.op(), &variables, &inner.apply(term.body()))
        } else {
            term.with_args(term.args().iter().map(|arg| self.apply_cached(arg, visited)).collect())
        };
        visited.insert(Rc::as_ptr(&term.0), result.clone());
        result
    }

    /// Like [`Self::apply`], for a substitution whose values are all variables. It only renames,
    /// and does not simplify.
    fn rename_variables(&self, term: &Term, visited: &mut Visited) -> Term {
        if !self.affects_term(term) {
            return term.clone();
        }
        if let Op::Variable(id, _) = term.op() {
            return self.0[id].clone();
        }
        if let Some(known) = visited.get(&Rc::as_ptr(&term.0)) {
            return known.clone();
        }
        let args = term.args().iter().map(|arg| self.rename_variables(arg, visited)).collect();
        let result = Term::raw(term.op().clone(), args, term.sort().clone());
        visited.insert(Rc::as_ptr(&term.0), result.clone());
        result
    }
}

impl Term {
    /// Returns a fresh variable of `sort` with the name `hint`.
    pub(crate) fn variable(hint: &str, sort: &Sort) -> Self {
        let id = Id::Free(VARIABLES.fetch_add(1, Ordering::Relaxed));
        Self::raw(Op::Variable(id, Hint(hint.into())), Vec::new(), sort.clone())
    }

    /// Returns a fresh variable with the name and the sort of this variable.
    pub(crate) fn fresh_copy(&self) -> Self {
        Self::variable(self.variable_name(), self.sort())
    }

    /// Returns the name of this term, which must be a variable.
    pub(crate) fn variable_name(&self) -> &str {
        let Op::Variable(_, Hint(hint)) = self.op() else { panic!("{self:?} is no variable") };
        hint
    }

    fn variable_id(&self) -> Id {
        let Op::Variable(id, _) = self.op() else { panic!("{self:?} is no variable") };
        *id
    }

    /// Returns whether `variable` is free in the term.
    pub(crate) fn mentions(&self, variable: &Self) -> bool {
        self.0.free.contains(&variable.variable_id())
    }

    pub(crate) fn mentions_any(&self, variables: &[Self]) -> bool {
        variables.iter().any(|variable| self.mentions(variable))
    }

    /// Returns the variables that this binder binds.
    pub(crate) fn bound_variables(&self) -> &[Self] {
        &self.args()[..self.args().len() - 1]
    }

    /// Returns the body of this binder, in which its variables are still bound variables.
    pub(crate) fn body(&self) -> &Self {
        self.args().last().expect("a binder has a body")
    }

    /// Returns the body of this binder with `values` substituted for its variables.
    pub(crate) fn instantiate(&self, values: &[Self]) -> Self {
        Substitution::new(self.bound_variables(), values).apply(self.body())
    }

    /// Returns fresh variables for those of this binder, and its body with the fresh variables
    /// substituted.
    pub(crate) fn open_binder(&self) -> (Vec<Self>, Self) {
        let variables: Vec<Self> = self.bound_variables().iter().map(Self::fresh_copy).collect();
        let body = Substitution::new(self.bound_variables(), &variables)
            .rename_variables(self.body(), &mut Visited::new());
        (variables, body)
    }

    /// Returns the term with `value` substituted for `variable`.
    pub(crate) fn substitute(&self, variable: &Self, value: &Self) -> Self {
        Substitution([(variable.variable_id(), value.clone())].into()).apply(self)
    }

    pub(crate) fn forall(variables: &[Self], body: &Self) -> Self {
        Self::bind(&Op::Forall, variables, body)
    }

    pub(crate) fn exists(variables: &[Self], body: &Self) -> Self {
        Self::bind(&Op::Exists, variables, body)
    }

    /// Returns `forall variables. body`, which the solver instantiates when it sees all terms of
    /// one of `triggers`.
    pub(crate) fn forall_with_triggers(
        variables: &[Self],
        triggers: &[&[&Self]],
        body: &Self,
    ) -> Self {
        if variables.is_empty() || body.is_literal(true) {
            return body.clone();
        }
        let sequence =
            |trigger: &&[&Self]| Self::sequence(trigger.iter().copied().cloned().collect());
        let args = [body.clone()].into_iter().chain(triggers.iter().map(sequence)).collect();
        Self::forall(variables, &Self::raw(Op::Trigger, args, Sort::bool()))
    }

    /// Binds `variables` in `body` with `binder`. A quantifier drops unused variables, and merges
    /// with a directly nested quantifier of the same kind: `forall x. forall y. p` becomes
    /// `forall x y. p`.
    pub(crate) fn bind(binder: &Op, variables: &[Self], body: &Self) -> Self {
        let mut variables = variables.to_vec();
        let mut body = body.clone();
        if *binder != Op::Lambda {
            variables.retain(|variable| body.mentions(variable));
            if variables.is_empty() {
                return body;
            }
            if body.op() == binder && *body.body().op() != Op::Trigger {
                let (inner, matrix) = body.open_binder();
                variables.extend(inner);
                body = matrix;
            }
        }
        let height = body.0.height + 1;
        let numbered = |(variable, index): (&Self, u32)| {
            let op =
                Op::Variable(Id::Bound { height, index }, Hint(variable.variable_name().into()));
            Self::raw(op, Vec::new(), variable.sort().clone())
        };
        let mut args: Vec<Self> = variables.iter().zip(0..).map(numbered).collect();
        args.push(
            Substitution::new(&variables, &args).rename_variables(&body, &mut Visited::new()),
        );
        Self::raw(binder.clone(), args, Sort::bool())
    }

    /// Replaces each outermost subterm for which `replace` returns a term, and simplifies the
    /// result. `replace` also receives the variables of the binders around the subterm.
    pub(crate) fn replace_subterms(
        &self,
        replace: &mut dyn FnMut(&Self, &[Self]) -> Option<Self>,
    ) -> Self {
        self.replace_subterms_under(&[], replace, &mut Visited::new())
    }

    /// Does the work of `replace_subterms` inside binders for the variables `around`, caching the
    /// results in `visited`.
    fn replace_subterms_under(
        &self,
        around: &[Self],
        replace: &mut dyn FnMut(&Self, &[Self]) -> Option<Self>,
        visited: &mut Visited,
    ) -> Self {
        if let Some(known) = visited.get(&Rc::as_ptr(&self.0)) {
            return known.clone();
        }
        let result = replace(self, around).unwrap_or_else(|| {
            if self.op().is_binder() {
                let (variables, body) = self.open_binder();
                let around = [around, &variables].concat();
                let body = body.replace_subterms_under(&around, replace, &mut Visited::new());
                return Self::bind(self.op(), &variables, &body);
            }
            let args =
                self.args().iter().map(|arg| arg.replace_subterms_under(around, replace, visited));
            let args: Vec<Self> = args.collect();
            if args == self.args() { self.clone() } else { self.with_args(args) }
        });
        visited.insert(Rc::as_ptr(&self.0), result.clone());
        result
    }
}
