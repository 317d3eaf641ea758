//! The terms of loops, which are the same for a fold and for statements that keep its state in a
//! place.
//!
//! The term has only those parts of the state that a turn changes. They are found optimistically:
//! if a turn that begins with the first value of a part ends with it, all turns do.

use std::collections::{BTreeMap, BTreeSet};

use super::Evaluator;
use crate::expr::{Expr, Fold, Pat};
use crate::system::Stmt;
use crate::ty::Ty;
use crate::verify::terms::{Op, Term};

/// The result of a turn or of a whole loop.
struct Outcome {
    state: Term,
    /// The sequence that it adds to the output.
    output: Term,
}

/// The head of a loop.
#[derive(Clone, Copy)]
struct Head<'e> {
    pat: &'e Pat,
    list: &'e Expr,
    /// The first state, and its type.
    start: Term,
    ty: &'e Ty,
    /// The type of its output.
    output: &'e Ty,
}

/// Some parts of a value, each with the positions that lead to it, and its type.
type Parts = BTreeMap<Vec<u32>, Ty>;

impl Evaluator<'_> {
    /// Extends some parts, so that two values at a position differ only in them.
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
            let values = values.map(|value| self.terms.get(value, &[at]));
            let ty = self.system.part(ty, selector).expect("a term has the parts of its type");
            self.add_differences(values, ty, [&position[..], &[at]].concat(), parts);
        }
    }

    /// Evaluates a loop; `None`, without an effect on the faults, if a turn gives `None`.
    fn repeat(
        &mut self,
        head: Head<'_>,
        turn: &dyn Fn(&mut Self, Term) -> Option<Outcome>,
    ) -> Option<Outcome> {
        let Head { pat, start, .. } = head;
        let list = self.expr(head.list);
        let element = head.list.ty.element().expect("a loop goes over elements");
        let element = self.terms.unknown(Op::Bound(pat.clone()), [], element);
        self.bind(pat, element);
        let carried = self.terms.make(Op::Carried(pat.clone()), []);
        let acted = self.state.acted;
        let mut varying = BTreeMap::new();
        let (end, faults) = loop {
            let state = self.with_parts(start, &varying, carried);
            let outer = std::mem::take(&mut self.state.faults);
            self.state.acted = acted;
            let end = turn(self, state);
            let faults: BTreeSet<Term> = std::mem::replace(&mut self.state.faults, outer);
            let end = end?;
            let known = varying.clone();
            self.add_differences([start, end.state], head.ty, Vec::new(), &mut varying);
            if varying == known {
                break (end, self.terms.essential(&faults));
            }
        };
        let states =
            varying.keys().flat_map(|at| [start, end.state].map(|it| self.terms.get(it, at)));
        let args: Vec<_> = states.chain([list]).collect();
        let whole = self.terms.make(Op::Loop(pat.clone()), args);
        self.state
            .faults
            .extend(faults.into_iter().map(|it| self.terms.make(Op::Turns, [whole, it])));
        if self.state.acted != acted {
            self.state.acted = self.terms.make(Op::Turns, [whole, self.state.acted]);
        }
        let output = match end.output {
            output if output == self.terms.nil() => output,
            output if output == self.sequence(&[element]) => list,
            output => self.terms.unknown(Op::Turns, [whole, output], head.output),
        };
        Some(Outcome { state: self.with_parts(start, &varying, whole), output })
    }

    /// A state whose varying parts are those of an unknown value.
    fn with_parts(&mut self, state: Term, varying: &Parts, of: Term) -> Term {
        varying.iter().enumerate().fold(state, |state, (number, (fields, ty))| {
            let part = self.terms.unknown(Op::Part(number), [of], ty);
            self.terms.with(state, fields, part)
        })
    }

    pub(super) fn each(&mut self, pat: &Pat, list: &Expr, body: &Expr) -> Term {
        let head = Head { pat, list, start: self.terms.nil(), ty: &Ty::Unit, output: &body.ty };
        let turn = |this: &mut Self, state| Some(Outcome { state, output: this.expr(body) });
        self.repeat(head, &turn).expect("each turn has a result").output
    }

    pub(super) fn for_each(&mut self, pat: &Pat, list: &Expr, body: &[Stmt]) {
        let ty = &Ty::Tuple(self.mutable.iter().map(|(_, ty)| ty.clone()).collect());
        let output = &Ty::Bag(Ty::instruction().into());
        let head = Head { pat, list, start: self.state.store, ty, output };
        let sent = self.state.sent;
        let turn = |this: &mut Self, store| {
            this.state.store = store;
            this.state.sent = this.terms.nil();
            // A value that a turn gives to a declared local does not outlast that turn.
            let initialised = this.state.initialised.clone();
            this.block(body);
            this.state.initialised = initialised;
            Some(Outcome { state: this.state.store, output: this.state.sent })
        };
        let end = self.repeat(head, &turn).expect("each turn has a result");
        self.state.store = end.state;
        self.state.sent = self.terms.append(sent, end.output);
    }

    pub(super) fn fold(&mut self, fold: &Fold) -> Term {
        let start = self.expr(&fold.start);
        let head = Head {
            pat: &fold.element,
            list: &fold.list,
            start,
            ty: &fold.start.ty,
            output: &Ty::Unit,
        };
        let turn = |this: &mut Self, state| {
            this.bind(&fold.state, state);
            Some(Outcome { state: this.expr(&fold.step), output: this.terms.nil() })
        };
        self.fold_of_steps(head, fold)
            .unwrap_or_else(|| self.repeat(head, &turn).expect("each turn has a result").state)
    }

    /// A fold whose state is a step, if each turn only adds to its instructions.
    fn fold_of_steps(&mut self, head: Head<'_>, fold: &Fold) -> Option<Term> {
        let ty = head.ty.state_of_step()?;
        let output = &Ty::Bag(Ty::instruction().into());
        let [start, sent] = [0, 1].map(|at| self.terms.get(head.start, &[at]));
        let marker = self.terms.make(Op::SentSoFar(head.pat.clone()), []);
        let nil = self.terms.nil();
        let so_far = self.terms.make(Op::Extend, [nil, marker]);
        let turn = |this: &mut Self, state| {
            let step = this.terms.make(Op::Tuple, [state, so_far]);
            this.bind(&fold.state, step);
            let next = this.expr(&fold.step);
            let [state, sent] = [0, 1].map(|at| this.terms.get(next, &[at]));
            let output = this.terms.rebase(sent, so_far, nil)?;
            let results = this.state.faults.iter().copied().chain([state, output]);
            (!this.terms.occurs(marker, results.collect())).then_some(Outcome { state, output })
        };
        let end = self.repeat(Head { start, ty, output, ..head }, &turn)?;
        let sent = self.terms.append(sent, end.output);
        Some(self.terms.make(Op::Tuple, [end.state, sent]))
    }
}
