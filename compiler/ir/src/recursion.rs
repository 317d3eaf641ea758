//! Finds recursive functions, and which of their applications count as a level of recursion.
//!
//! Engines limit the nesting of recursive applications. All engines must stop at the same
//! application, so each round through a cycle of functions counts once, not once for every function
//! in it: if `f` applies `g` and `g` applies `f`, only `f` counts. The function that counts is the
//! first of the cycle to be applied, provided that each function is declared before the functions
//! that only it applies.

use crate::expr::ExprKind;
use crate::system::{Function, FunctionId};
use crate::visit;

/// The recursion in a system's functions.
#[derive(Clone, Debug, Default)]
pub struct Recursion {
    functions: Vec<Known>,
}

/// Properties of a function.
#[derive(Clone, Copy, Debug, Default)]
struct Known {
    recurs: bool,
    counts: bool,
    /// Whether it applies another recursive function, directly or indirectly.
    needs_others: bool,
}

impl Recursion {
    /// Analyses the functions of a system.
    pub fn of(functions: &[Function]) -> Self {
        let applied: Vec<Vec<usize>> = functions.iter().map(applied).collect();
        let mut known = vec![Known::default(); functions.len()];
        let mut circle_of = vec![usize::MAX; functions.len()];
        let (circles, repeated) = circles(&applied);
        // The functions that a cycle applies come before it.
        for (number, circle) in circles.into_iter().enumerate() {
            let mut needs_others = circle.len() > 1;
            circle.iter().for_each(|index| set(&mut circle_of, *index, number));
            for index in &circle {
                for other in at(&applied, *index) {
                    let mut callee = at(&known, other);
                    if at(&circle_of, other) == number {
                        callee.recurs = true;
                        callee.counts = at(&repeated, other);
                        set(&mut known, other, callee);
                    } else {
                        needs_others |= callee.recurs || callee.needs_others;
                    }
                }
            }
            for index in circle {
                let facts = at(&known, index);
                set(&mut known, index, Known { needs_others, ..facts });
            }
        }
        Self { functions: known }
    }

    /// Whether a function may apply itself, directly or indirectly.
    pub fn recurs(&self, id: FunctionId) -> bool {
        at(&self.functions, id.index()).recurs
    }

    /// Whether an application of a function counts as a level of recursion.
    pub fn counts(&self, id: FunctionId) -> bool {
        at(&self.functions, id.index()).counts
    }

    /// Whether a function is recursive and applies no other recursive function.
    pub fn recurs_alone(&self, id: FunctionId) -> bool {
        let facts = at(&self.functions, id.index());
        facts.recurs && !facts.needs_others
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
/// algorithm (Depth-first search and linear graph algorithms, 1972) without recursion. Also, for
/// each function, whether the search reached it from within itself.
fn circles(applied: &[Vec<usize>]) -> (Vec<Vec<usize>>, Vec<bool>) {
    const NEW: usize = usize::MAX;
    let mut order = vec![NEW; applied.len()];
    let mut lowest = vec![NEW; applied.len()];
    let mut open = vec![false; applied.len()];
    let mut inside = open.clone();
    let mut repeated = open.clone();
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
                set(&mut inside, index, true);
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
                } else if at(&inside, *other) {
                    set(&mut repeated, *other, true);
                }
                continue;
            }
            set(&mut inside, index, false);
            if at(&lowest, index) == at(&order, index) {
                let begin = pending.iter().rposition(|other| *other == index).unwrap_or_default();
                let circle = pending.split_off(begin);
                circle.iter().for_each(|other| set(&mut open, *other, false));
                found.push(circle);
            }
        }
    }
    (found, repeated)
}
