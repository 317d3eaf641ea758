//! Variables, binders and substitution.
//!
//! Other code sees only free variables: it opens a binder with new ones, and closes it again.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::{Hint, Id, Node, Op, Term};
use crate::sort::Sort;

/// The number of the free variables so far. No output depends on it: a query has only bound ones.
static VARIABLES: AtomicU64 = AtomicU64::new(0);

/// Terms for some variables.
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
        self.0.extend(variables.iter().map(Term::id).zip(values.iter().cloned()));
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether another substitution has another value for a variable of a term.
    pub(crate) fn differs_from(&self, other: &Self, term: &Term) -> bool {
        term.0.free.iter().any(|id| self.0.get(id) != other.0.get(id))
    }

    /// The values of the variables of a term.
    pub(crate) fn values_in(&self, term: &Term) -> Vec<Term> {
        term.0.free.iter().filter_map(|id| self.0.get(id).cloned()).collect()
    }

    fn concerns(&self, term: &Term) -> bool {
        term.0.free.iter().any(|id| self.0.contains_key(id))
    }

    /// The simplified term with these values for its variables.
    pub(crate) fn apply(&self, term: &Term) -> Term {
        self.simplified(term, &mut Visited::new())
    }

    fn simplified(&self, term: &Term, visited: &mut Visited) -> Term {
        if !self.concerns(term) {
            return term.clone();
        }
        if let Op::Variable(id, _) = term.op() {
            return self.0[id].clone();
        }
        if let Some(known) = visited.get(&Rc::as_ptr(&term.0)) {
            return known.clone();
        }
        let result = if term.op().is_binder() {
            let variables: Vec<Term> = term.bound().iter().map(Term::renamed).collect();
            let mut inner = self.clone();
            inner.extend(term.bound(), &variables);
            Term::bind(term.op(), &variables, &inner.apply(term.body()))
        } else {
            term.with_args(term.args().iter().map(|arg| self.simplified(arg, visited)).collect())
        };
        visited.insert(Rc::as_ptr(&term.0), result.clone());
        result
    }

    /// Like [`Self::apply`], for values that are variables. It changes nothing else.
    fn renamed(&self, term: &Term, visited: &mut Visited) -> Term {
        if !self.concerns(term) {
            return term.clone();
        }
        if let Op::Variable(id, _) = term.op() {
            return self.0[id].clone();
        }
        if let Some(known) = visited.get(&Rc::as_ptr(&term.0)) {
            return known.clone();
        }
        let args = term.args().iter().map(|arg| self.renamed(arg, visited)).collect();
        let result = Term::raw(term.op().clone(), args, term.sort().clone());
        visited.insert(Rc::as_ptr(&term.0), result.clone());
        result
    }
}

impl Term {
    /// A new variable.
    pub(crate) fn variable(hint: &str, sort: &Sort) -> Self {
        let id = Id::Free(VARIABLES.fetch_add(1, Ordering::Relaxed));
        Self::raw(Op::Variable(id, Hint(hint.into())), Vec::new(), sort.clone())
    }

    /// A new variable with the name and the sort of this one.
    pub(crate) fn renamed(&self) -> Self {
        Self::variable(self.hint(), self.sort())
    }

    /// The name of a variable.
    pub(crate) fn hint(&self) -> &str {
        let Op::Variable(_, Hint(hint)) = self.op() else { panic!("{self:?} is no variable") };
        hint
    }

    fn id(&self) -> Id {
        let Op::Variable(id, _) = self.op() else { panic!("{self:?} is no variable") };
        *id
    }

    /// Whether a variable is free in it.
    pub(crate) fn mentions(&self, variable: &Self) -> bool {
        self.0.free.contains(&variable.id())
    }

    pub(crate) fn mentions_any(&self, variables: &[Self]) -> bool {
        variables.iter().any(|variable| self.mentions(variable))
    }

    /// The variables of a binder.
    pub(crate) fn bound(&self) -> &[Self] {
        &self.args()[..self.args().len() - 1]
    }

    /// The body of a binder, in which its variables are still bound ones.
    pub(crate) fn body(&self) -> &Self {
        self.args().last().expect("a binder has a body")
    }

    /// The body of a binder with values for its variables.
    pub(crate) fn instance(&self, values: &[Self]) -> Self {
        Substitution::new(self.bound(), values).apply(self.body())
    }

    /// New variables for those of a binder, and its body with them.
    pub(crate) fn open(&self) -> (Vec<Self>, Self) {
        let variables: Vec<Self> = self.bound().iter().map(Self::renamed).collect();
        let body =
            Substitution::new(self.bound(), &variables).renamed(self.body(), &mut Visited::new());
        (variables, body)
    }

    /// The term with a value for one variable.
    pub(crate) fn with(&self, variable: &Self, value: &Self) -> Self {
        Substitution([(variable.id(), value.clone())].into()).apply(self)
    }

    pub(crate) fn forall(variables: &[Self], body: &Self) -> Self {
        Self::bind(&Op::Forall, variables, body)
    }

    pub(crate) fn exists(variables: &[Self], body: &Self) -> Self {
        Self::bind(&Op::Exists, variables, body)
    }

    /// A universal formula that the solver instantiates where it sees all terms of a trigger.
    pub(crate) fn triggered(variables: &[Self], triggers: &[&[&Self]], body: &Self) -> Self {
        if variables.is_empty() || body.is(true) {
            return body.clone();
        }
        let sequence =
            |trigger: &&[&Self]| Self::sequence(trigger.iter().copied().cloned().collect());
        let args = [body.clone()].into_iter().chain(triggers.iter().map(sequence)).collect();
        Self::forall(variables, &Self::raw(Op::Trigger, args, Sort::bool()))
    }

    /// A binder. A quantifier drops the variables that do not occur, and takes over those of a
    /// quantifier of its kind that is its body.
    pub(crate) fn bind(binder: &Op, variables: &[Self], body: &Self) -> Self {
        let mut variables = variables.to_vec();
        let mut body = body.clone();
        if *binder != Op::Lambda {
            variables.retain(|variable| body.mentions(variable));
            if variables.is_empty() {
                return body;
            }
            if body.op() == binder && *body.body().op() != Op::Trigger {
                let (inner, matrix) = body.open();
                variables.extend(inner);
                body = matrix;
            }
        }
        let height = body.0.height + 1;
        let numbered = |(variable, index): (&Self, u32)| {
            let op = Op::Variable(Id::Bound { height, index }, Hint(variable.hint().into()));
            Self::raw(op, Vec::new(), variable.sort().clone())
        };
        let mut args: Vec<Self> = variables.iter().zip(0..).map(numbered).collect();
        args.push(Substitution::new(&variables, &args).renamed(&body, &mut Visited::new()));
        Self::raw(binder.clone(), args, Sort::bool())
    }

    /// The simplified term in which `replace` has replaced the outermost subterms that it accepts.
    /// It also gets the variables of the binders around a subterm.
    pub(crate) fn rewritten(
        &self,
        replace: &mut dyn FnMut(&Self, &[Self]) -> Option<Self>,
    ) -> Self {
        self.rewritten_under(&[], replace, &mut Visited::new())
    }

    fn rewritten_under(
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
                let (variables, body) = self.open();
                let around = [around, &variables].concat();
                let body = body.rewritten_under(&around, replace, &mut Visited::new());
                return Self::bind(self.op(), &variables, &body);
            }
            let args = self.args().iter().map(|arg| arg.rewritten_under(around, replace, visited));
            let args: Vec<Self> = args.collect();
            if args == self.args() { self.clone() } else { self.with_args(args) }
        });
        visited.insert(Rc::as_ptr(&self.0), result.clone());
        result
    }
}
