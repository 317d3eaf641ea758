//! Terms with sorts. Their constructors simplify: for example, selecting a field of a record that
//! was just built returns the term in that field.
//!
//! Each simplification is exact in the intended model, in which maps and lists are finite, and a
//! part that does not exist has the value [`Op::Missing`].

mod arithmetic;
mod binders;
mod comprehension;
mod datatypes;
mod lists;
mod logic;
mod maps;

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::fmt::{self, Debug};
use std::hash::{BuildHasher, Hash, Hasher};
use std::rc::Rc;

pub(crate) use binders::Substitution;
pub(crate) use comprehension::{Clause, Generator};
use foldhash::fast::FixedState;
use smol_str::SmolStr;

use crate::sort::Sort;

/// A term. Two are equal if they differ at most in the names of bound variables.
#[derive(Clone)]
pub(crate) struct Term(Rc<Node>);

struct Node {
    op: Op,
    args: Vec<Term>,
    sort: Sort,
    /// A hash of the structure, which shortens comparisons.
    hash: u64,
    /// The free variables of the term, in ascending order.
    free: Vec<Id>,
    /// The maximum nesting depth of binders in the term.
    height: u32,
}

/// The identity of a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Id {
    Free(u64),
    /// A bound variable. It is identified by the height of its binder and its index there, so that
    /// names do not matter (Axelsson and Claessen 2013, "Using circular programs for higher-order
    /// syntax").
    Bound {
        height: u32,
        index: u32,
    },
}

/// The source name of a variable. All hints compare as equal, so that names do not affect the
/// equality of terms.
#[derive(Clone, Debug)]
pub(crate) struct Hint(pub(crate) SmolStr);

/// The function at the root of a term.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Op {
    Bool(bool),
    Int(i64),
    /// A string or a token.
    Literal(SmolStr),
    /// An undefined value: the result of looking up an absent key, or of selecting a field of the
    /// wrong constructor.
    Missing,
    Variable(Id, Hint),
    /// An uninterpreted function or constant.
    Function(SmolStr),
    /// A parameter that lists locations, each of them once.
    Group(SmolStr),
    /// The state of the machine with this index, at a location.
    State(usize),

    Not,
    And,
    Or,
    Ite,
    Equal,
    /// The equality of two maps, which the solver may derive from their entries.
    SameMap,
    Less,
    AtMost,
    Add,
    Multiply,
    /// The division of SMT-LIB, whose remainder is not negative.
    Quotient,

    Construct(usize),
    Select {
        variant: usize,
        field: usize,
    },
    Test(usize),
    Digest,

    Empty,
    Put,
    Remove,
    /// The union of two maps. The second map wins where both have a key.
    Union,
    Has,
    Get,
    Find,
    Size,
    /// The maximum of an integer and the members of a set.
    Greatest,
    Least,

    Nil,
    Cons,
    /// The integers from the first up to the second, exclusive.
    Range,
    Length,
    At,
    Tail,
    Member,
    /// Whether a list has one value before another.
    Precedes,

    /// A list or map comprehension. The inner term is a function from the arguments to the sequence
    /// of clauses.
    Comprehension(Term),
    /// The result of a fold. The inner term is a function from the leading arguments to the step of
    /// the fold. The solver treats the fold as an uninterpreted function.
    Fold(Term),
    /// A sequence of terms inside a comprehension or a trigger.
    Sequence,

    /// The value of a version of ghost state at some keys.
    Read,
    /// A copy of a version of ghost state, with a new value at some keys.
    Write,

    Using,
    /// A hint and the formula that it helps to prove.
    Have,
    /// A formula and the measures of its induction.
    Induction,
    /// The claim that all invariants hold when the given location has the given state.
    Invariants,
    /// The body of a quantifier, and sequences of terms that trigger it.
    Trigger,

    /// The arguments of a binder are its variables and its body.
    Forall,
    Exists,
    Lambda,
}

impl Op {
    pub(crate) fn is_binder(&self) -> bool {
        matches!(self, Self::Forall | Self::Exists | Self::Lambda)
    }
}

impl Term {
    /// Builds the term `op(args)` without simplification, except that a term of the unit sort
    /// becomes `()`.
    pub(crate) fn raw(op: Op, args: Vec<Self>, sort: Sort) -> Self {
        if sort.is_unit() && !matches!(op, Op::Construct(_) | Op::Variable(..)) {
            return Self::unit();
        }
        let mut free = Vec::new();
        let mut height = 0;
        for arg in &args {
            free.extend_from_slice(&arg.0.free);
            height = height.max(arg.0.height);
        }
        if let Op::Variable(id, _) = op {
            free.push(id);
        }
        if op.is_binder() {
            height += 1;
            free.retain(|id| !matches!(id, Id::Bound { height: own, .. } if *own == height));
        }
        if free.len() > 1 {
            free.sort_unstable();
            free.dedup();
        }
        let hash = FixedState::default().hash_one((&op, &args, &sort));
        Self(Rc::new(Node { op, args, sort, hash, free, height }))
    }

    /// Rebuilds this term with `args` as its arguments, and simplifies the result.
    fn with_args(&self, args: Vec<Self>) -> Self {
        match (self.op(), &args[..]) {
            (Op::Not, [a]) => a.not(),
            (Op::And, _) => Self::all(args),
            (Op::Or, _) => Self::any(args),
            (Op::Ite, [condition, yes, no]) => condition.if_then_else(yes, no),
            (Op::Equal | Op::SameMap, [a, b]) => a.equals(b),
            (Op::Less, [a, b]) => a.less(b),
            (Op::AtMost, [a, b]) => a.at_most(b),
            (Op::Add, [first, rest @ ..]) => {
                rest.iter().fold(first.clone(), |sum, it| sum.plus(it))
            }
            (Op::Multiply, [a, b]) => a.times(b),
            (Op::Construct(variant), _) => Self::construct(self.sort(), *variant, args),
            (Op::Select { variant, field }, [whole]) => whole.select_field(*variant, *field),
            (Op::Test(variant), [whole]) => whole.is_variant(*variant),
            (Op::Union, [base, more]) => base.union(more),
            (Op::Has, [map, key]) => map.has_key(key),
            (Op::Get, [map, key]) => map.get(key),
            (Op::Size, [map]) => map.size(),
            (Op::Length, [list]) => list.length(),
            (Op::At, [list, index]) => list.element_at(index),
            (Op::Tail, [list]) => list.tail(),
            (Op::Member, [list, value]) => list.contains(value),
            (Op::Precedes, [list, a, b]) => list.precedes(a, b),
            (Op::Read, [version, keys @ ..]) => version.read(keys, self.sort()),
            _ => Self::raw(self.op().clone(), args, self.sort().clone()),
        }
    }

    /// Applies the uninterpreted function `name` to `args`. The name and the sorts identify the
    /// function.
    pub(crate) fn function(name: &str, args: Vec<Self>, sort: &Sort) -> Self {
        Self::raw(Op::Function(name.into()), args, sort.clone())
    }

    pub(crate) fn missing(sort: &Sort) -> Self {
        Self::raw(Op::Missing, Vec::new(), sort.clone())
    }

    pub(crate) fn sequence(parts: Vec<Self>) -> Self {
        Self::raw(Op::Sequence, parts, Sort::bool())
    }

    /// Returns the value at `keys` of this term, which is a version of a ghost variable.
    pub(crate) fn read(&self, keys: &[Self], sort: &Sort) -> Self {
        match (self.op(), self.args()) {
            (Op::Write, [old, written @ .., value]) => {
                let is_there = Self::all(keys.iter().zip(written).map(|(a, b)| a.equals(b)));
                is_there.if_then_else(value, &old.read(keys, sort))
            }
            _ => Self::raw(Op::Read, [std::slice::from_ref(self), keys].concat(), sort.clone()),
        }
    }

    /// Returns a copy of this version of a ghost variable that has `value` at `keys`.
    pub(crate) fn write(&self, keys: &[Self], value: &Self) -> Self {
        let args = [self].into_iter().chain(keys).chain([value]).cloned().collect();
        Self::raw(Op::Write, args, self.sort().clone())
    }

    pub(crate) fn op(&self) -> &Op {
        &self.0.op
    }

    pub(crate) fn args(&self) -> &[Self] {
        &self.0.args
    }

    pub(crate) fn sort(&self) -> &Sort {
        &self.0.sort
    }

    /// Returns whether the term has no free variable.
    pub(crate) fn is_closed(&self) -> bool {
        self.0.free.is_empty()
    }

    /// Visits each subterm once, parents first.
    pub(crate) fn each_subterm(&self, visit: &mut dyn FnMut(&Self)) {
        let mut seen = BTreeSet::new();
        let mut waiting = vec![self];
        while let Some(term) = waiting.pop() {
            if seen.insert(Rc::as_ptr(&term.0)) {
                visit(term);
                waiting.extend(term.args().iter().rev());
            }
        }
    }

    /// Returns whether any subterm satisfies `is_it`, including subterms inside comprehensions and
    /// folds.
    pub(crate) fn has_part(&self, is_it: &dyn Fn(&Self) -> bool) -> bool {
        let mut found = false;
        self.each_subterm(&mut |part| {
            found = found || is_it(part);
            if let Op::Comprehension(template) | Op::Fold(template) = part.op() {
                found = found || template.has_part(is_it);
            }
        });
        found
    }
}

impl Debug for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.op().fmt(f)?;
        if self.args().is_empty() { Ok(()) } else { self.args().fmt(f) }
    }
}

/// The order depends on hashes, so no output may depend on it.
impl Ord for Term {
    fn cmp(&self, other: &Self) -> Ordering {
        if Rc::ptr_eq(&self.0, &other.0) {
            return Ordering::Equal;
        }
        self.0.hash.cmp(&other.0.hash).then_with(|| {
            (self.op(), self.args(), self.sort()).cmp(&(other.op(), other.args(), other.sort()))
        })
    }
}

impl PartialOrd for Term {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Term {
    fn eq(&self, other: &Self) -> bool {
        self.0.hash == other.0.hash && self.cmp(other).is_eq()
    }
}

impl Eq for Term {}

impl Hash for Term {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.0.hash);
    }
}

impl Ord for Hint {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl PartialOrd for Hint {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Hint {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Hint {}

impl Hash for Hint {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
