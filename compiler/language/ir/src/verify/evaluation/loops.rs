//! Evaluates loops symbolically. A fold yields the same term as statements that keep its state in a
//! place.
//!
//! The term contains only the parts of the state that an iteration changes. They are found
//! optimistically: if an iteration that begins with the initial value of a part also ends with it,
//! all iterations do.

use std::collections::{BTreeMap, BTreeSet};

use super::Evaluator;
use crate::expr::{Expr, Fold, Pat};
use crate::system::Stmt;
use crate::ty::Ty;
use crate::verify::terms::{Op, Term};

/// The result of one iteration or of a whole loop.
struct Outcome {
    state: Term,
    /// The sequence that is appended to the output.
    output: Term,
}

/// The head of a loop.
#[derive(Clone, Copy)]
struct Head<'e> {
    pat: &'e Pat,
    list: &'e Expr,
    /// The initial state. `ty` is its type.
    start: Term,
    ty: &'e Ty,
    /// The type of its output.
    output: &'e Ty,
}

/// A set of parts of a value. It maps the path of positions that leads to each part to the part's
/// type.
type Parts = BTreeMap<Vec<u32>, Ty>;

impl Evaluator<'_> {
    /// Adds to `parts` the smallest parts in which the two `values` differ. The values have the
    /// type `ty`, and are located at `position`.
    fn add_differences(&self, values: [Term; 2], ty: &Ty, position: Vec<u32>, parts: &mut Parts) {
        let [one, other] = values;
        if one == other || parts.contains_key(&position) {
            return;
        }
        let Some(layout) = self.terms.common_layout(&values) else {
            parts.retain(|inner, _| !inner.starts_with(&position));
            parts.insert(position, ty.clone());
            return;
        };
        for (selector, at) in layout {
            let values = values.map(|value| self.terms.subterm_at(value, &[at]));
            let ty =
                self.system.type_of_part(ty, selector).expect("a term has the parts of its type");
            self.add_differences(values, ty, [&position[..], &[at]].concat(), parts);
        }
    }

    /// Evaluates the loop with `head`, where `turn` evaluates one iteration. If `turn` returns
    /// `None`, so does this function, and no run-time errors are recorded.
    fn eval_loop(
        &mut self,
        head: Head<'_>,
        turn: &dyn Fn(&mut Self, Term) -> Option<Outcome>,
    ) -> Option<Outcome> {
        let Head { pat, start, .. } = head;
        let list = self.eval_expr(head.list);
        let element = head.list.ty.element_type().expect("a loop goes over elements");
        let element = self.terms.opaque_value(Op::Bound(pat.clone()), [], element);
        self.bind_pattern(pat, element);
        let carried = self.terms.intern(Op::Carried(pat.clone()), []);
        let acted = self.state.acted;
        let mut varying = BTreeMap::new();
        let (end, faults) = loop {
            let state = self.with_unknown_parts(start, &varying, carried);
            let outer = std::mem::take(&mut self.state.faults);
            self.state.acted = acted;
            let end = turn(self, state);
            let faults: BTreeSet<Term> = std::mem::replace(&mut self.state.faults, outer);
            let end = end?;
            let known = varying.clone();
            self.add_differences([start, end.state], head.ty, Vec::new(), &mut varying);
            if varying == known {
                break (end, self.terms.without_redundant_faults(&faults));
            }
        };
        let states = varying
            .keys()
            .flat_map(|at| [start, end.state].map(|it| self.terms.subterm_at(it, at)));
        let args: Vec<_> = states.chain([list]).collect();
        let whole = self.terms.intern(Op::Loop(pat.clone()), args);
        self.state
            .faults
            .extend(faults.into_iter().map(|it| self.terms.intern(Op::Turns, [whole, it])));
        if self.state.acted != acted {
            self.state.acted = self.terms.intern(Op::Turns, [whole, self.state.acted]);
        }
        let output = match end.output {
            output if output == self.terms.nil() => output,
            output if output == self.instruction_sequence(&[element]) => list,
            output => self.terms.opaque_value(Op::Turns, [whole, output], head.output),
        };
        Some(Outcome { state: self.with_unknown_parts(start, &varying, whole), output })
    }

    /// Returns `state` with each of its `varying` parts replaced by a part of the unknown value
    /// `of`.
    fn with_unknown_parts(&mut self, state: Term, varying: &Parts, of: Term) -> Term {
        varying.iter().enumerate().fold(state, |state, (number, (fields, ty))| {
            let part = self.terms.opaque_value(Op::Part(number), [of], ty);
            self.terms.with_subterm_at(state, fields, part)
        })
    }

    /// Returns the term for the flat map of `body` over `list`.
    pub(super) fn eval_flat_map(&mut self, pat: &Pat, list: &Expr, body: &Expr) -> Term {
        let head = Head { pat, list, start: self.terms.nil(), ty: &Ty::Unit, output: &body.ty };
        let turn = |this: &mut Self, state| Some(Outcome { state, output: this.eval_expr(body) });
        self.eval_loop(head, &turn).expect("each turn has a result").output
    }

    /// Evaluates the statement `for pat in list { body }`, and applies its writes and sends to the
    /// state.
    pub(super) fn eval_for_loop(&mut self, pat: &Pat, list: &Expr, body: &[Stmt]) {
        let ty = &Ty::Tuple(self.mutable.iter().map(|(_, ty)| ty.clone()).collect());
        let output = &Ty::Bag(Ty::instruction().into());
        let head = Head { pat, list, start: self.state.store, ty, output };
        let sent = self.state.sent;
        let turn = |this: &mut Self, store| {
            this.state.store = store;
            this.state.sent = this.terms.nil();
            // A value that an iteration gives to a declared local does not outlast that iteration.
            let initialised = this.state.initialised.clone();
            this.eval_block(body);
            this.state.initialised = initialised;
            Some(Outcome { state: this.state.store, output: this.state.sent })
        };
        let end = self.eval_loop(head, &turn).expect("each turn has a result");
        self.state.store = end.state;
        self.state.sent = self.terms.append(sent, end.output);
    }

    pub(super) fn eval_forward_fold(&mut self, fold: &Fold) -> Term {
        let start = self.eval_expr(&fold.start);
        let head = Head {
            pat: &fold.element,
            list: &fold.list,
            start,
            ty: &fold.start.ty,
            output: &Ty::Unit,
        };
        let turn = |this: &mut Self, state| {
            this.bind_pattern(&fold.state, state);
            Some(Outcome { state: this.eval_expr(&fold.step), output: this.terms.nil() })
        };
        self.eval_fold_of_steps(head, fold)
            .unwrap_or_else(|| self.eval_loop(head, &turn).expect("each turn has a result").state)
    }

    /// Evaluates a `fold` whose state is a pair of a record and instructions, if each iteration
    /// only appends to the instructions. Returns `None` otherwise.
    fn eval_fold_of_steps(&mut self, head: Head<'_>, fold: &Fold) -> Option<Term> {
        let ty = head.ty.state_of_step()?;
        let output = &Ty::Bag(Ty::instruction().into());
        let [start, sent] = [0, 1].map(|at| self.terms.subterm_at(head.start, &[at]));
        let marker = self.terms.intern(Op::SentSoFar(head.pat.clone()), []);
        let nil = self.terms.nil();
        let so_far = self.terms.intern(Op::Extend, [nil, marker]);
        let turn = |this: &mut Self, state| {
            let step = this.terms.intern(Op::Tuple, [state, so_far]);
            this.bind_pattern(&fold.state, step);
            let next = this.eval_expr(&fold.step);
            let [state, sent] = [0, 1].map(|at| this.terms.subterm_at(next, &[at]));
            let output = this.terms.replace_prefix(sent, so_far, nil)?;
            let results = this.state.faults.iter().copied().chain([state, output]);
            (!this.terms.occurs_in_any(marker, results.collect()))
                .then_some(Outcome { state, output })
        };
        let end = self.eval_loop(Head { start, ty, output, ..head }, &turn)?;
        let sent = self.terms.append(sent, end.output);
        Some(self.terms.intern(Op::Tuple, [end.state, sent]))
    }
}
