//! Terms: names for values, such that equal names mean equal values (value numbering).
//!
//! Two normal forms make the name independent of where a value is kept. A record or a tuple is
//! always a tuple of terms, so a choice between two records is a record of choices. A sequence of
//! instructions is a chain from [`Op::Nil`], so it does not matter how its parts were joined.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use crate::expr::{Binary, ExprKind, Pat, Primitive, Unary};
use crate::system::{FunctionId, MessageId};
use crate::ty::Ty;

/// The name of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Term(usize);

/// The operator of a term.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Op {
    /// An expression without parts.
    Leaf(ExprKind),
    Unary(Unary),
    Binary(Binary),
    Primitive(Primitive),
    Data(SmolStr),
    Message(MessageId, bool),
    Invoke(FunctionId),
    /// Another form, with the numbers that it has.
    Form(&'static str, Vec<u32>),
    Tuple,
    /// A part of a value that is not known to be built from its parts.
    Part(usize),
    /// The tested value, and a value for each of its shapes.
    Choice,
    /// The content of a value that has the shape with this number.
    Content(usize),
    /// The argument of a value that has this constructor.
    Argument(SmolStr),
    /// A fault, if a value has the shape with this number.
    Guarded(usize),
    Nil,
    /// A sequence with one more instruction, or with all those of an unknown one.
    Push,
    Extend,
    /// The value that a loop or a function gives to this pattern.
    Bound(Pat),
    /// The state of that loop at the beginning of a turn, and its instructions so far.
    Carried(Pat),
    SentSoFar(Pat),
    /// That loop: its list, the first state and the next one.
    Loop(Pat),
    /// A loop, and the result or the fault of each of its turns.
    Turns,
}

/// A table of terms.
#[derive(Default)]
pub(super) struct Terms {
    nodes: Vec<(Op, Vec<Term>)>,
    numbers: BTreeMap<(Op, Vec<Term>), Term>,
    /// The results of [`Self::rebase`].
    rebased: BTreeMap<[Term; 3], Option<Term>>,
}

impl Terms {
    pub fn make(&mut self, op: Op, args: impl Into<Vec<Term>>) -> Term {
        *self.numbers.entry((op, args.into())).or_insert_with_key(|node| {
            self.nodes.push(node.clone());
            Term(self.nodes.len() - 1)
        })
    }

    pub fn node(&self, term: Term) -> &(Op, Vec<Term>) {
        self.nodes.get(term.0).expect("a term comes from its own table")
    }

    pub fn nil(&mut self) -> Term {
        self.make(Op::Nil, [])
    }

    /// A value of which only the type is known, in normal form.
    pub fn unknown(&mut self, op: Op, args: impl Into<Vec<Term>>, ty: &Ty) -> Term {
        let term = self.make(op, args);
        if let Some(types) = ty.components() {
            let part = |(at, ty)| self.unknown(Op::Part(at), [term], ty);
            let parts: Vec<_> = types.iter().enumerate().map(part).collect();
            return self.make(Op::Tuple, parts);
        }
        if !ty.is_instructions() {
            return term;
        }
        let nil = self.nil();
        self.make(Op::Extend, [nil, term])
    }

    /// The parts of a tuple; none for another value.
    pub fn parts(&self, term: Term) -> Vec<Term> {
        match self.node(term) {
            (Op::Tuple, parts) => parts.clone(),
            _ => Vec::new(),
        }
    }

    /// The part of a tuple to which some fields lead.
    pub fn get(&self, whole: Term, fields: &[u32]) -> Term {
        let part = |tuple, at: &u32| self.node(tuple).1.get(*at as usize).copied();
        fields.iter().try_fold(whole, part).expect("verified IR reads fields that exist")
    }

    /// A tuple with another value for that part.
    pub fn with(&mut self, whole: Term, fields: &[u32], value: Term) -> Term {
        let Some((at, inner)) = fields.split_first() else { return value };
        let mut parts = self.parts(whole);
        let part = parts.get_mut(*at as usize).expect("verified IR writes fields that exist");
        *part = self.with(*part, inner, value);
        self.make(Op::Tuple, parts)
    }

    /// The one of some values that belongs to the shape of a tested one.
    pub fn choice(&mut self, tested: Term, arms: &[Term]) -> Term {
        let first = *arms.first().expect("a value has a shape");
        if arms.iter().all(|arm| *arm == first) {
            return first;
        }
        let count = self.parts(first).len() as u32;
        if count == 0 {
            return self.make(Op::Choice, [&[tested], arms].concat());
        }
        let part = |at| {
            let parts: Vec<_> = arms.iter().map(|arm| self.get(*arm, &[at])).collect();
            self.choice(tested, &parts)
        };
        let parts: Vec<_> = (0..count).map(part).collect();
        self.make(Op::Tuple, parts)
    }

    /// One sequence of instructions after another.
    pub fn append(&mut self, first: Term, second: Term) -> Term {
        let nil = self.nil();
        self.rebase(second, nil, first).expect("each sequence begins empty")
    }

    /// A sequence that begins with `new` instead of `old`, if it begins so in all cases.
    pub fn rebase(&mut self, sequence: Term, old: Term, new: Term) -> Option<Term> {
        if sequence == old {
            return Some(new);
        }
        if let Some(known) = self.rebased.get(&[sequence, old, new]) {
            return *known;
        }
        let (op, args) = self.node(sequence).clone();
        let rebased = match (op, &args[..]) {
            (op @ (Op::Push | Op::Extend), [before, last]) => {
                self.rebase(*before, old, new).map(|before| self.make(op, [before, *last]))
            }
            (Op::Choice, [tested, arms @ ..]) => {
                let arms: Option<Vec<_>> =
                    arms.iter().map(|arm| self.rebase(*arm, old, new)).collect();
                arms.map(|arms| self.choice(*tested, &arms))
            }
            _ => None,
        };
        self.rebased.insert([sequence, old, new], rebased);
        rebased
    }

    /// Whether a term is a part of one of some others.
    pub fn occurs(&self, part: Term, mut terms: Vec<Term>) -> bool {
        let mut seen = BTreeSet::new();
        while let Some(term) = terms.pop() {
            // The parts of a term are older than it.
            if term >= part && seen.insert(term) {
                terms.extend(&self.node(term).1);
            }
        }
        seen.contains(&part)
    }
}
