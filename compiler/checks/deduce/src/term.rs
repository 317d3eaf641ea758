//! Terms with sorts. Their constructors simplify, so a field of a record that was just built is the
//! term that was put there.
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
    /// The variables that it does not bind itself, ascending.
    free: Vec<Id>,
    /// The greatest nesting of binders in it.
    height: u32,
}

/// The identity of a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Id {
    Free(u64),
    /// A binder numbers its variables by its own height, so that their names do not matter
    /// (Axelsson and Claessen 2013, "Using circular programs for higher-order syntax").
    Bound {
        height: u32,
        index: u32,
    },
}

/// The name of a variable in the text. All are equal.
#[derive(Clone, Debug)]
pub(crate) struct Hint(pub(crate) SmolStr);

/// The function at the root of a term.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Op {
    Bool(bool),
    Int(i64),
    /// A string or a token.
    Literal(SmolStr),
    /// The value of a key that is not bound, and of the field of another constructor.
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
    /// The entries of the second map, and those of the first one for other keys.
    Union,
    Has,
    Get,
    Find,
    Size,
    /// The greatest of an integer and the members of a set.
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

    /// The list or map that this function of its arguments describes, as a sequence of clauses.
    Comprehension(Term),
    /// The result of a fold whose step this function of its arguments describes. The solver knows
    /// only that it is a function.
    Fold(Term),
    /// Some terms, as a part of a comprehension or a trigger.
    Sequence,

    /// The value of a version of ghost state at some keys.
    Read,
    /// A version with another value at some keys.
    Write,

    Using,
    /// A hint and the formula that it helps to prove.
    Have,
    /// A formula and the measures of its induction.
    Induction,
    /// That all invariants hold if a location has a state.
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
    /// The term as it is given, without simplification.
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

    /// The simplified term with the root of this one, and other arguments.
    fn with_args(&self, args: Vec<Self>) -> Self {
        match (self.op(), &args[..]) {
            (Op::Not, [a]) => a.not(),
            (Op::And, _) => Self::all(args),
            (Op::Or, _) => Self::any(args),
            (Op::Ite, [condition, yes, no]) => condition.choose(yes, no),
            (Op::Equal | Op::SameMap, [a, b]) => a.equals(b),
            (Op::Less, [a, b]) => a.less(b),
            (Op::AtMost, [a, b]) => a.at_most(b),
            (Op::Add, [first, rest @ ..]) => {
                rest.iter().fold(first.clone(), |sum, it| sum.plus(it))
            }
            (Op::Multiply, [a, b]) => a.times(b),
            (Op::Construct(variant), _) => Self::construct(self.sort(), *variant, args),
            (Op::Select { variant, field }, [whole]) => whole.select(*variant, *field),
            (Op::Test(variant), [whole]) => whole.test(*variant),
            (Op::Union, [base, more]) => base.union(more),
            (Op::Has, [map, key]) => map.has(key),
            (Op::Get, [map, key]) => map.get(key),
            (Op::Size, [map]) => map.size(),
            (Op::Length, [list]) => list.length(),
            (Op::At, [list, index]) => list.at(index),
            (Op::Tail, [list]) => list.tail(),
            (Op::Member, [list, value]) => list.contains(value),
            (Op::Precedes, [list, a, b]) => list.precedes(a, b),
            (Op::Read, [version, keys @ ..]) => version.read(keys, self.sort()),
            _ => Self::raw(self.op().clone(), args, self.sort().clone()),
        }
    }

    /// An uninterpreted function with its arguments. Its name and the sorts identify it.
    pub(crate) fn function(name: &str, args: Vec<Self>, sort: &Sort) -> Self {
        Self::raw(Op::Function(name.into()), args, sort.clone())
    }

    pub(crate) fn missing(sort: &Sort) -> Self {
        Self::raw(Op::Missing, Vec::new(), sort.clone())
    }

    pub(crate) fn sequence(parts: Vec<Self>) -> Self {
        Self::raw(Op::Sequence, parts, Sort::bool())
    }

    /// The value of this version of ghost state at some keys.
    pub(crate) fn read(&self, keys: &[Self], sort: &Sort) -> Self {
        match (self.op(), self.args()) {
            (Op::Write, [old, written @ .., value]) => {
                let is_there = Self::all(keys.iter().zip(written).map(|(a, b)| a.equals(b)));
                is_there.choose(value, &old.read(keys, sort))
            }
            _ => Self::raw(Op::Read, [std::slice::from_ref(self), keys].concat(), sort.clone()),
        }
    }

    /// This version of ghost state with a value at some keys.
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

    /// Whether it has no free variable.
    pub(crate) fn is_closed(&self) -> bool {
        self.0.free.is_empty()
    }

    /// Visits each of its subterms once, parents first.
    pub(crate) fn each(&self, visit: &mut dyn FnMut(&Self)) {
        let mut seen = BTreeSet::new();
        let mut waiting = vec![self];
        while let Some(term) = waiting.pop() {
            if seen.insert(Rc::as_ptr(&term.0)) {
                visit(term);
                waiting.extend(term.args().iter().rev());
            }
        }
    }

    /// Whether one of its subterms meets a condition, also inside comprehensions.
    pub(crate) fn has_part(&self, is_it: &dyn Fn(&Self) -> bool) -> bool {
        let mut found = false;
        self.each(&mut |part| {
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

/// The order depends on hashes, so it may decide no output.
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
