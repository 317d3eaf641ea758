//! Finds the functions that may call themselves, and their tail calls.
//!
//! Engines limit the depth of recursive calls, and all must stop at the same call. So the
//! specification decides which calls count: the calls of a function that [names
//! itself](Function::is_recursive), except its [tail calls](TailCalls).

use crate::expr::{Expr, ExprKind};
use crate::system::{Function, FunctionId};
use crate::visit;

/// Records which functions of a system are recursive.
#[derive(Clone, Debug, Default)]
pub struct Recursion {
    recurs: Vec<bool>,
    counts: Vec<bool>,
}

impl Recursion {
    /// Finds the recursive functions among `functions`.
    pub fn analyse(functions: &[Function]) -> Self {
        let applied: Vec<Vec<usize>> = functions.iter().map(direct_callees).collect();
        let mut recurs = vec![false; functions.len()];
        for circle in strongly_connected_components(&applied) {
            for index in &circle {
                set_at(
                    &mut recurs,
                    *index,
                    circle.len() > 1 || cloned_at(&applied, *index).contains(index),
                );
            }
        }
        Self { recurs, counts: functions.iter().map(|function| function.is_recursive).collect() }
    }

    /// Returns whether the function `id` may call itself, directly or indirectly.
    pub fn may_recurse(&self, id: FunctionId) -> bool {
        cloned_at(&self.recurs, id.index())
    }

    /// Returns whether a call of the function `id` counts towards the limit on the recursion depth.
    pub fn counts_towards_depth(&self, id: FunctionId) -> bool {
        cloned_at(&self.counts, id.index())
    }
}

/// The calls of a function to itself in tail position. Engines run a function with such calls as a
/// loop.
#[derive(Clone, Copy, Debug)]
pub struct TailCalls<'f> {
    id: FunctionId,
    function: &'f Function,
}

impl<'f> TailCalls<'f> {
    /// Returns the tail calls of `function`, which has the ID `id`.
    pub fn of_function(id: FunctionId, function: &'f Function) -> Self {
        Self { id, function }
    }

    /// If `expr`, a part of the function's body, is a tail call, returns its arguments.
    pub fn tail_call_arguments(self, expr: &Expr) -> Option<&[Expr]> {
        let ExprKind::Invoke(callee, args) = &expr.kind else { return None };
        (*callee == self.id && self.function.tail_calls.contains(&expr.span)).then_some(args)
    }

    /// Returns whether evaluating `expr`, a part of the function's body, may end with a tail call.
    pub fn may_end_in_tail_call(self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Let(_, _, last) | ExprKind::And(_, last) | ExprKind::Or(_, last) => {
                self.may_end_in_tail_call(last)
            }
            ExprKind::If(_, yes, no) => {
                self.may_end_in_tail_call(yes) || self.may_end_in_tail_call(no)
            }
            ExprKind::Case(_, arms) => arms.iter().any(|(_, arm)| self.may_end_in_tail_call(arm)),
            _ => self.tail_call_arguments(expr).is_some(),
        }
    }
}

/// Returns the indices of the functions that `function` calls, sorted and without duplicates.
fn direct_callees(function: &Function) -> Vec<usize> {
    let mut found = Vec::new();
    visit::each_subexpr(&function.body, &mut |part| {
        if let ExprKind::Invoke(id, _) = part.kind {
            found.push(id.index());
        }
    });
    found.sort_unstable();
    found.dedup();
    found
}

fn cloned_at<T: Clone>(all: &[T], index: usize) -> T {
    all.get(index).cloned().expect("verified IR names functions")
}

fn set_at<T>(all: &mut [T], index: usize, value: T) {
    *all.get_mut(index).expect("verified IR names functions") = value;
}

/// Returns the strongly connected components of the call graph `applied`, with callees before their
/// callers. This is Tarjan's algorithm (Depth-first search and linear graph algorithms, 1972)
/// without recursion.
fn strongly_connected_components(applied: &[Vec<usize>]) -> Vec<Vec<usize>> {
    const NEW: usize = usize::MAX;
    let mut order = vec![NEW; applied.len()];
    let mut lowest = vec![NEW; applied.len()];
    let mut open = vec![false; applied.len()];
    let mut next = 0;
    let mut pending = Vec::new();
    let mut found = Vec::new();
    for start in 0..applied.len() {
        let mut path: Vec<(usize, usize)> = Vec::new();
        if cloned_at(&order, start) == NEW {
            path.push((start, 0));
        }
        while let Some((index, edge)) = path.pop() {
            if edge == 0 {
                set_at(&mut order, index, next);
                set_at(&mut lowest, index, next);
                set_at(&mut open, index, true);
                pending.push(index);
                next += 1;
            }
            let others = applied.get(index).map(Vec::as_slice).unwrap_or_default();
            if let Some(done) = edge.checked_sub(1).and_then(|last| others.get(last))
                && cloned_at(&open, *done)
            {
                let least = cloned_at(&lowest, index).min(cloned_at(&lowest, *done));
                set_at(&mut lowest, index, least);
            }
            if let Some(other) = others.get(edge) {
                path.push((index, edge + 1));
                if cloned_at(&order, *other) == NEW {
                    path.push((*other, 0));
                }
                continue;
            }
            if cloned_at(&lowest, index) == cloned_at(&order, index) {
                let begin = pending.iter().rposition(|other| *other == index).unwrap_or_default();
                let circle = pending.split_off(begin);
                for other in &circle {
                    set_at(&mut open, *other, false);
                }
                found.push(circle);
            }
        }
    }
    found
}
