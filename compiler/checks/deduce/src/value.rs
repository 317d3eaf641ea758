//! Symbolic values: terms, and the values for which the solver has no sort.

use std::rc::Rc;

use evc_hir::{DefId, Expr, LocalId, MessageId, Pat};

use crate::sort::Sort;
use crate::term::{Clause, Term};
use crate::types::Generics;

/// The value of an expression.
#[derive(Clone)]
pub(crate) enum Value<'h> {
    Term(Term),
    /// A pair or a record with a field that is not a term.
    Parts(Sort, Rc<[Self]>),
    /// A list or a bag. It becomes a term only where it is stored.
    Elements(Rc<Elements<'h>>),
    Function(Rc<Function<'h>>),
    /// An unevaluated class expression, with its environment and the definition that names it, if
    /// any.
    Class(&'h Expr, Env<'h>, Option<DefId>),
    /// A message with its destination; `None` if it counts as sent already.
    Instruction(Option<Rc<Send>>),
    /// A conditional choice between two functions, classes or send instructions.
    Choice(Term, Rc<[Self; 2]>),
}

/// The elements of a list or a bag.
#[derive(Clone)]
pub(crate) struct Elements<'h> {
    pub(crate) sort: Sort,
    pub(crate) clauses: Vec<Clause<Value<'h>>>,
    /// Whether the clauses and their generators give the order of the elements.
    pub(crate) is_ordered: bool,
    /// The number of elements, if it is known without counting.
    pub(crate) length: Option<Term>,
}

/// A function that waits for an argument.
pub(crate) enum Function<'h> {
    Lambda {
        pat: &'h Pat,
        body: &'h Expr,
        env: Env<'h>,
    },
    /// A name with some of its arguments. It is called when it has `arity` of them.
    Partial {
        head: &'h Expr,
        env: Env<'h>,
        arity: usize,
        args: Vec<Value<'h>>,
    },
}

pub(crate) struct Send {
    pub(crate) message: MessageId,
    pub(crate) to: Term,
    pub(crate) body: Term,
}

/// The meaning of the local names in an expression.
#[derive(Clone, Default)]
pub(crate) struct Env<'h> {
    locals: Option<Rc<Link<'h>>>,
    pub(crate) generics: Rc<Generics>,
    /// The call of the definition that contains the expression. In a library function, it is the
    /// call of the caller.
    pub(crate) call: Option<Rc<Call<'h>>>,
    pub(crate) is_library: bool,
}

pub(crate) struct Call<'h> {
    pub(crate) function: DefId,
    pub(crate) generics: Rc<Generics>,
    pub(crate) args: Vec<Value<'h>>,
}

struct Link<'h> {
    id: LocalId,
    binding: Binding<'h>,
    next: Option<Rc<Self>>,
}

pub(crate) enum Binding<'h> {
    Value(Value<'h>),
    /// A generic definition, which is evaluated for the types of each use.
    Generic(&'h Expr, Env<'h>),
}

impl<'h> Env<'h> {
    pub(crate) fn with_binding(&self, id: LocalId, binding: Binding<'h>) -> Self {
        Self {
            locals: Some(Rc::new(Link { id, binding, next: self.locals.clone() })),
            ..self.clone()
        }
    }

    pub(crate) fn get(&self, id: LocalId) -> &Binding<'h> {
        let mut links = std::iter::successors(self.locals.as_deref(), |link| link.next.as_deref());
        &links
            .find(|link| link.id == id)
            .expect("a tree without errors binds each variable")
            .binding
    }

    /// Returns an environment without local variables, for the body of a definition.
    pub(crate) fn for_body(
        generics: Generics,
        call: Option<Rc<Call<'h>>>,
        is_library: bool,
    ) -> Self {
        Self { locals: None, generics: generics.into(), call, is_library }
    }
}

impl<'h> Elements<'h> {
    pub(crate) fn new(sort: Sort, clauses: Vec<Clause<Value<'h>>>) -> Self {
        Self { sort, clauses, is_ordered: true, length: None }
    }

    /// Returns whether the order is known and no clause has a generator, as in a list literal.
    pub(crate) fn is_literal(&self) -> bool {
        self.is_ordered && self.clauses.iter().all(|clause| clause.generators.is_empty())
    }
}

impl From<Term> for Value<'_> {
    fn from(term: Term) -> Self {
        Self::Term(term)
    }
}

impl<'h> From<Elements<'h>> for Value<'h> {
    fn from(mut elements: Elements<'h>) -> Self {
        elements.clauses.retain(|clause| !clause.guard.is_literal(false));
        Self::Elements(elements.into())
    }
}

impl<'h> From<Function<'h>> for Value<'h> {
    fn from(function: Function<'h>) -> Self {
        Self::Function(function.into())
    }
}

impl Value<'_> {
    pub(crate) fn sort(&self) -> Sort {
        match self {
            Self::Term(term) => term.sort().clone(),
            Self::Parts(sort, _) => sort.clone(),
            Self::Elements(elements) => elements.sort.clone(),
            Self::Function(_) | Self::Class(..) => Sort::code("Function"),
            Self::Instruction(_) => Sort::instruction(),
            Self::Choice(_, values) => values[0].sort(),
        }
    }

    pub(crate) fn as_term(&self) -> Option<Term> {
        if let Self::Term(term) = self { Some(term.clone()) } else { None }
    }

    /// Returns field `at` of a pair or a record, or `None` for a send instruction, which cannot be
    /// taken apart.
    pub(crate) fn field_at(&self, at: usize) -> Option<Self> {
        match self {
            Self::Term(term) => Some(term.field(at).into()),
            Self::Parts(_, parts) => Some(parts[at].clone()),
            _ => None,
        }
    }
}
