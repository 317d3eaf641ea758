//! Finds the functions that may apply themselves, and their tail calls.
//!
//! Engines limit the nesting of recursive applications, and all must stop at the same one. So the
//! text decides which applications count: those of a function that
//! [names itself](Function::is_recursive), except its [tail calls](TailCalls).

use crate::expr::{Expr, ExprKind};
use crate::system::{Function, FunctionId};
use crate::visit;

/// The recursion in a system's functions.
#[derive(Clone, Debug, Default)]
pub struct Recursion {
    recurs: Vec<bool>,
    counts: Vec<bool>,
}

impl Recursion {
    /// Analyses the functions of a system.
    pub fn of(functions: &[Function]) -> Self {
        let applied: Vec<Vec<usize>> = functions.iter().map(applied).collect();
        let mut recurs = vec![false; functions.len()];
        for circle in circles(&applied) {
            for index in &circle {
                set(&mut recurs, *index, circle.len() > 1 || at(&applied, *index).contains(index));
            }
        }
        Self { recurs, counts: functions.iter().map(|function| function.is_recursive).collect() }
    }

    /// Whether a function may apply itself, directly or indirectly.
    pub fn recurs(&self, id: FunctionId) -> bool {
        at(&self.recurs, id.index())
    }

    /// Whether an application of a function counts as a level of recursion.
    pub fn counts(&self, id: FunctionId) -> bool {
        at(&self.counts, id.index())
    }
}

/// The tail calls of a function. Engines run a function that has some as a loop.
#[derive(Clone, Copy, Debug)]
pub struct TailCalls<'f> {
    id: FunctionId,
    function: &'f Function,
}

impl<'f> TailCalls<'f> {
    /// Those of the function with that id.
    pub fn of(id: FunctionId, function: &'f Function) -> Self {
        Self { id, function }
    }

    /// The arguments of an expression of the function, if it is a tail call.
    pub fn arguments(self, expr: &Expr) -> Option<&[Expr]> {
        let ExprKind::Invoke(callee, args) = &expr.kind else { return None };
        (*callee == self.id && self.function.tail_calls.contains(&expr.span)).then_some(args)
    }

    /// Whether the evaluation of an expression of the function may end with a tail call.
    pub fn may_end(self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Let(_, _, last) | ExprKind::And(_, last) | ExprKind::Or(_, last) => {
                self.may_end(last)
            }
            ExprKind::If(_, yes, no) => self.may_end(yes) || self.may_end(no),
            ExprKind::Case(_, arms) => arms.iter().any(|(_, arm)| self.may_end(arm)),
            _ => self.arguments(expr).is_some(),
        }
    }
}

/// The functions that a function applies.
fn applied(function: &Function) -> Vec<usize> {
    let mut found = Vec::new();
    visit::each(&function.body, &mut |part| {
        if let ExprKind::Invoke(id, _) = part.kind {
            found.push(id.index());
        }
    });
    found.sort_unstable();
    found.dedup();
    found
}

fn at<T: Clone>(all: &[T], index: usize) -> T {
    all.get(index).cloned().expect("verified IR names functions")
}

fn set<T>(all: &mut [T], index: usize, value: T) {
    *all.get_mut(index).expect("verified IR names functions") = value;
}

/// The strongly connected components of the functions, each after those that it applies: Tarjan's
/// algorithm (Depth-first search and linear graph algorithms, 1972) without recursion.
fn circles(applied: &[Vec<usize>]) -> Vec<Vec<usize>> {
    const NEW: usize = usize::MAX;
    let mut order = vec![NEW; applied.len()];
    let mut lowest = vec![NEW; applied.len()];
    let mut open = vec![false; applied.len()];
    let mut next = 0;
    let mut pending = Vec::new();
    let mut found = Vec::new();
    for start in 0..applied.len() {
        let mut path: Vec<(usize, usize)> = Vec::new();
        if at(&order, start) == NEW {
            path.push((start, 0));
        }
        while let Some((index, edge)) = path.pop() {
            if edge == 0 {
                set(&mut order, index, next);
                set(&mut lowest, index, next);
                set(&mut open, index, true);
                pending.push(index);
                next += 1;
            }
            let others = applied.get(index).map(Vec::as_slice).unwrap_or_default();
            if let Some(done) = edge.checked_sub(1).and_then(|last| others.get(last))
                && at(&open, *done)
            {
                let least = at(&lowest, index).min(at(&lowest, *done));
                set(&mut lowest, index, least);
            }
            if let Some(other) = others.get(edge) {
                path.push((index, edge + 1));
                if at(&order, *other) == NEW {
                    path.push((*other, 0));
                }
                continue;
            }
            if at(&lowest, index) == at(&order, index) {
                let begin = pending.iter().rposition(|other| *other == index).unwrap_or_default();
                let circle = pending.split_off(begin);
                circle.iter().for_each(|other| set(&mut open, *other, false));
                found.push(circle);
            }
        }
    }
    found
}
