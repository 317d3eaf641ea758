//! Terms: names for values, such that equal names mean equal values (value numbering).
//!
//! Two normal forms make the name independent of where a value is kept. A record or a tuple is
//! always a tuple of terms, so a choice between two records is a record of choices. A sequence of
//! instructions is a chain that starts at [`Op::Nil`], so it does not matter how its parts were
//! concatenated.
//!
//! A constructor application, and the last insertion into a map, hold their value as a tuple holds
//! a component. So a choice between `C a` and `C b` is `C` applied to a choice between `a` and `b`.

use std::collections::{BTreeMap, BTreeSet};

use crate::expr::{Binary, ExprKind, Pat, Primitive, Unary};
use crate::place::Selector;
use crate::system::{FunctionId, MessageId};
use crate::ty::Ty;

/// The ID of a symbolic value. Equal IDs mean equal values.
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
    /// The constructor with this index, of a data type or a disjoint union.
    Constructor(u32),
    Message(MessageId, bool),
    Invoke(FunctionId),
    /// Any other kind of expression or statement: its name, and the IDs that it refers to.
    Form(&'static str, Vec<u32>),
    Tuple,
    /// The component with this index of a value that is not known to be built from its components.
    Part(usize),
    /// A branch. Its operands are the tested value, and the result for each of that value's shapes.
    Choice,
    /// The content of a value that has the shape with this index.
    Content(usize),
    /// The use of a partial place that may not exist.
    Absent,
    /// A run-time error that occurs only if a value has the shape with this index.
    Guarded(usize),
    Nil,
    /// `Push` appends one instruction to a sequence, and `Extend` appends an unknown sequence.
    Push,
    Extend,
    /// The value that a loop or a lambda binds to this pattern.
    Bound(Pat),
    /// `Carried` is the state at the start of an iteration of the loop with this pattern, and
    /// `SentSoFar` is the instructions that this loop has accumulated.
    Carried(Pat),
    SentSoFar(Pat),
    /// The loop with this pattern. Its operands are the initial and the next value of each varying
    /// part of its state, and its list.
    Loop(Pat),
    /// The combined results or run-time errors of all iterations. Its operands are the loop, and
    /// the result or error of one iteration.
    Turns,
}

/// A table of terms.
#[derive(Default)]
pub(super) struct Terms {
    nodes: Vec<(Op, Vec<Term>)>,
    numbers: BTreeMap<(Op, Vec<Term>), Term>,
    /// The cached results of [`Self::replace_prefix`].
    rebased: BTreeMap<[Term; 3], Option<Term>>,
}

impl Terms {
    /// Returns the unique term for `op` applied to `args`, and adds it to the table if it is new.
    pub fn intern(&mut self, op: Op, args: impl Into<Vec<Term>>) -> Term {
        *self.numbers.entry((op, args.into())).or_insert_with_key(|node| {
            self.nodes.push(node.clone());
            Term(self.nodes.len() - 1)
        })
    }

    /// Returns the operator and the operands of `term`.
    pub fn node(&self, term: Term) -> &(Op, Vec<Term>) {
        self.nodes.get(term.0).expect("a term comes from its own table")
    }

    pub fn nil(&mut self) -> Term {
        self.intern(Op::Nil, [])
    }

    /// Returns the normal form of the opaque term `op(args)` of type `ty`. A tuple or record is
    /// expanded into its components.
    pub fn opaque_value(&mut self, op: Op, args: impl Into<Vec<Term>>, ty: &Ty) -> Term {
        let term = self.intern(op, args);
        if let Some(types) = ty.components() {
            let part = |(at, ty)| self.opaque_value(Op::Part(at), [term], ty);
            let parts: Vec<_> = types.iter().enumerate().map(part).collect();
            return self.intern(Op::Tuple, parts);
        }
        if !ty.is_instructions() {
            return term;
        }
        let nil = self.nil();
        self.intern(Op::Extend, [nil, term])
    }

    /// Returns the components of `term` if it is a tuple, and otherwise an empty list.
    pub fn tuple_components(&self, term: Term) -> Vec<Term> {
        match self.node(term) {
            (Op::Tuple, parts) => parts.clone(),
            _ => Vec::new(),
        }
    }

    /// Returns the subterm of `whole` that the path of operand positions `fields` leads to.
    pub fn subterm_at(&self, whole: Term, fields: &[u32]) -> Term {
        let part = |tuple, at: &u32| self.node(tuple).1.get(*at as usize).copied();
        fields.iter().try_fold(whole, part).expect("verified IR reads fields that exist")
    }

    /// Returns `whole` with the subterm at the path of operand positions `fields` replaced by
    /// `value`.
    pub fn with_subterm_at(&mut self, whole: Term, fields: &[u32], value: Term) -> Term {
        let Some((at, inner)) = fields.split_first() else { return value };
        let (op, mut parts) = self.node(whole).clone();
        let part = parts.get_mut(*at as usize).expect("verified IR writes fields that exist");
        *part = self.with_subterm_at(*part, inner, value);
        self.intern(op, parts)
    }

    /// Returns the selector and the operand position of each part that `term` is built from, if it
    /// is a tuple, a constructor application or a map insertion.
    fn part_layout(&self, term: Term) -> Vec<(Selector, u32)> {
        match self.node(term) {
            (Op::Tuple, parts) => {
                (0..parts.len() as u32).map(|at| (Selector::Field(at), at)).collect()
            }
            (Op::Constructor(number), _) => vec![(Selector::Payload(*number), 0)],
            (Op::Primitive(Primitive::MapPut), _) => vec![(Selector::Entry, 1)],
            _ => Vec::new(),
        }
    }

    /// Returns the selectors and operand positions of the parts of `terms`, if all are built in the
    /// same way and differ only in these parts.
    pub fn common_layout(&self, terms: &[Term]) -> Option<Vec<(Selector, u32)>> {
        let mut frames =
            terms.iter().map(|term| (self.part_layout(*term), self.as_insertion(*term)));
        let first = frames.next().filter(|(layout, _)| !layout.is_empty())?;
        frames.all(|frame| frame == first).then_some(first.0)
    }

    /// If `term` is an insertion into a map, returns the key and the earlier map.
    fn as_insertion(&self, term: Term) -> Option<(Term, Term)> {
        let (Op::Primitive(Primitive::MapPut), args) = self.node(term) else { return None };
        Some((*args.first()?, *args.last()?))
    }

    /// Returns the operand position of the part that `selector` and `key` select, if `whole` is
    /// built from that part.
    pub fn position_of_part(
        &self,
        whole: Term,
        selector: Selector,
        key: Option<Term>,
    ) -> Option<u32> {
        let (_, at) = self.part_layout(whole).into_iter().find(|(part, _)| *part == selector)?;
        (self.as_insertion(whole).map(|(inserted, _)| inserted) == key).then_some(at)
    }

    /// If the last operation on `map` is an insertion of `key`, returns the map before it.
    /// Otherwise returns `map`.
    pub fn before_insertion(&self, key: Term, map: Term) -> Term {
        self.as_insertion(map).filter(|(last, _)| *last == key).map_or(map, |(_, earlier)| earlier)
    }

    /// Returns the value that replaces `old` so that it has `part` as the payload or map entry that
    /// `selector` and `key` select.
    pub fn with_payload_or_entry(
        &mut self,
        old: Term,
        selector: Selector,
        key: Option<Term>,
        part: Term,
    ) -> Term {
        if let Selector::Payload(number) = selector {
            return self.intern(Op::Constructor(number), [part]);
        }
        let key = key.expect("an entry has a key");
        self.intern(Op::Primitive(Primitive::MapPut), [key, part, self.before_insertion(key, old)])
    }

    /// Returns the payload of `whole`, which has the constructor with the index `number`. The
    /// payload has the type `ty`.
    pub fn payload(&mut self, whole: Term, number: u32, ty: &Ty) -> Term {
        match self.position_of_part(whole, Selector::Payload(number), None) {
            Some(at) => self.subterm_at(whole, &[at]),
            None => self.opaque_value(Op::Content(number as usize), [whole], ty),
        }
    }

    /// Returns `faults` without the errors that only repeat another one under additional
    /// conditions.
    pub fn without_redundant_faults(&self, faults: &BTreeSet<Term>) -> BTreeSet<Term> {
        let unguarded = |fault: &Term| match self.node(*fault) {
            (Op::Guarded(_) | Op::Turns, args) => args.last().copied(),
            _ => None,
        };
        let is_new = |fault: &&Term| {
            !std::iter::successors(unguarded(fault), unguarded).any(|it| faults.contains(&it))
        };
        faults.iter().filter(is_new).copied().collect()
    }

    /// Returns the term that selects one of `arms` by the shape of `tested`. If the arms are built
    /// alike, the choice moves into their parts.
    pub fn choice_between(&mut self, tested: Term, arms: &[Term]) -> Term {
        let first = *arms.first().expect("a value has a shape");
        if arms.iter().all(|arm| *arm == first) {
            return first;
        }
        let Some(layout) = self.common_layout(arms) else {
            return self.intern(Op::Choice, [&[tested], arms].concat());
        };
        layout.into_iter().fold(first, |whole, (_, at)| {
            let parts: Vec<_> = arms.iter().map(|arm| self.subterm_at(*arm, &[at])).collect();
            let part = self.choice_between(tested, &parts);
            self.with_subterm_at(whole, &[at], part)
        })
    }

    /// Returns the concatenation of the instruction sequences `first` and `second`.
    pub fn append(&mut self, first: Term, second: Term) -> Term {
        let nil = self.nil();
        self.replace_prefix(second, nil, first).expect("each sequence begins empty")
    }

    /// Replaces the prefix `old` of the instruction `sequence` with `new`. Returns `None` unless
    /// the sequence begins with `old` in all branches.
    pub fn replace_prefix(&mut self, sequence: Term, old: Term, new: Term) -> Option<Term> {
        if sequence == old {
            return Some(new);
        }
        if let Some(known) = self.rebased.get(&[sequence, old, new]) {
            return *known;
        }
        let (op, args) = self.node(sequence).clone();
        let rebased = match (op, &args[..]) {
            (op @ (Op::Push | Op::Extend), [before, last]) => self
                .replace_prefix(*before, old, new)
                .map(|before| self.intern(op, [before, *last])),
            (Op::Choice, [tested, arms @ ..]) => {
                let arms: Option<Vec<_>> =
                    arms.iter().map(|arm| self.replace_prefix(*arm, old, new)).collect();
                arms.map(|arms| self.choice_between(*tested, &arms))
            }
            _ => None,
        };
        self.rebased.insert([sequence, old, new], rebased);
        rebased
    }

    /// Returns whether `part` is one of `terms`, or a subterm of one.
    pub fn occurs_in_any(&self, part: Term, mut terms: Vec<Term>) -> bool {
        let mut seen = BTreeSet::new();
        while let Some(term) = terms.pop() {
            // The operands of a term have smaller IDs than the term, so a term below `part` cannot
            // contain it.
            if term >= part && seen.insert(term) {
                terms.extend(&self.node(term).1);
            }
        }
        seen.contains(&part)
    }
}
