//! Factors of slices: values that slices read in the place of variables.
//!
//! A slice often depends on a variable only through a value that is calculated from it, such as
//! whether a quorum has voted. In the states of a system such calculated values recur more often
//! than the values of the variable.

use std::collections::BTreeSet;

use super::regroup::{collect_choices, nest};
use super::{Effect, Slice, reads, reads_of};
use crate::expr::{Expr, ExprKind, Primitive};
use crate::ids::{LocalId, VarId};
use crate::locals::bound_in_expr;
use crate::system::{Action, Stmt, StmtKind};
use crate::visit;

/// Takes factors out of the slices of an action. Each factor reads fewer variables than its slice
/// did. A factor is a slice, too: it sets a variable of its own, whose number follows those of the
/// machine's `vars` variables and of earlier factors. Factors may read earlier ones.
pub fn factors(action: &Action, vars: usize, slices: &mut [Slice]) -> Vec<Slice> {
    let mut event = BTreeSet::new();
    visit::bound(&action.pattern, &mut |local| {
        event.insert(local);
    });
    let mut factoring = Factoring { event, bindings: Vec::new(), vars, found: Vec::new() };
    action.body.iter().for_each(|stmt| factoring.learn(stmt));
    for slice in slices {
        nest(&mut slice.body);
        slice.body.iter_mut().for_each(|stmt| collect_choices(action, stmt));
        factoring.block(&mut slice.body);
        slice.reads = reads(&slice.body);
    }
    factoring.found
}

struct Factoring {
    /// The locals of the message, and those that follow from it.
    event: BTreeSet<LocalId>,
    /// The statements that bind the locals that follow from the message.
    bindings: Vec<Stmt>,
    /// The number of variables of the machine.
    vars: usize,
    found: Vec<Slice>,
}

/// The variables that a slice or a factor reads.
struct Reads {
    all: BTreeSet<VarId>,
    /// The variables that it reads outside possible factors.
    direct: BTreeSet<VarId>,
}

impl Factoring {
    /// Records a binding that depends only on the message, so that factors can read its locals.
    fn learn(&mut self, stmt: &Stmt) {
        if let StmtKind::Let(pat, value) = &stmt.kind
            && reads_of(value).is_empty()
            && !value.may_fault()
            && self.is_closed(value)
        {
            visit::bound(pat, &mut |local| self.event.extend([local]));
            self.bindings.push(stmt.clone());
        }
    }

    /// Takes the factors out of a slice.
    fn block(&mut self, body: &mut [Stmt]) {
        let mut outer = Reads { all: reads(body).into_iter().collect(), direct: BTreeSet::new() };
        let mut direct = BTreeSet::new();
        self.look_at_block(&outer, body, true, &mut direct);
        outer.direct = direct;
        self.take_from_block(&outer, body, true);
    }

    /// Adds a factor, and returns the expression that reads it. The factor may have factors itself.
    fn take(&mut self, mut value: Expr) -> Expr {
        let all = reads_of(&value).into_iter().collect();
        let mut outer = Reads { all, direct: BTreeSet::new() };
        let mut direct = BTreeSet::new();
        self.look_at(&outer, &value, true, &mut direct);
        outer.direct = direct;
        self.take_from(&outer, &mut value, true);

        let ty = value.ty.clone();
        let span = value.span;
        let reads = reads_of(&value);
        let is_known = |factor: &Slice| match factor.body.as_slice() {
            [.., Stmt { kind: StmtKind::Set(_, known), .. }] => *known == value,
            _ => false,
        };
        let place = self.found.iter().position(is_known).unwrap_or(self.found.len());
        let var = VarId(u32::try_from(self.vars + place).expect("memory ends before the numbers"));
        if place == self.found.len() {
            let mut body = self.bindings.clone();
            body.push(Stmt { kind: StmtKind::Set(var, value), span });
            self.found.push(Slice { effect: Effect::Set(var), body, reads });
        }
        Expr::new(ExprKind::When(var), ty, span)
    }

    /// Whether an expression becomes a factor. If it is not certainly evaluated, it must not fault.
    fn is_factor(&self, outer: &Reads, expr: &Expr, is_certain: bool) -> bool {
        let reads: BTreeSet<VarId> = reads_of(expr).into_iter().collect();
        !keeps_all(expr)
            && reads.len() < outer.all.len()
            && !reads.is_subset(&outer.direct)
            && expr.ty.is_data()
            && (is_certain || !expr.may_fault())
            && self.is_closed(expr)
    }

    /// Whether an expression depends only on the event and the variables before it.
    fn is_closed(&self, expr: &Expr) -> bool {
        let mut bound = self.event.clone();
        bound_in_expr(expr, &mut |local| {
            bound.insert(local);
        });
        !visit::any(expr, &|kind| match kind {
            ExprKind::Local(local) | ExprKind::Lazy(local) => !bound.contains(local),
            ExprKind::After(_) | ExprKind::Childless(_) => true,
            _ => false,
        })
    }

    /// Notes the variables that an expression reads outside possible factors.
    fn look_at(&self, outer: &Reads, expr: &Expr, is_certain: bool, direct: &mut BTreeSet<VarId>) {
        if let ExprKind::When(var) | ExprKind::After(var) = expr.kind {
            direct.insert(var);
        }
        if !self.is_factor(outer, expr, is_certain) {
            let certain = if is_certain { visit::certain(expr).len() } else { 0 };
            for (place, part) in visit::parts(expr).into_iter().enumerate() {
                self.look_at(outer, part, place < certain, direct);
            }
        }
    }

    fn look_at_block(
        &self,
        outer: &Reads,
        block: &[Stmt],
        is_certain: bool,
        direct: &mut BTreeSet<VarId>,
    ) {
        for stmt in block {
            for expr in visit::exprs(stmt) {
                self.look_at(outer, expr, is_certain, direct);
            }
            for inner in visit::blocks(stmt) {
                self.look_at_block(outer, inner, false, direct);
            }
        }
    }

    /// Takes the factors out of an expression.
    fn take_from(&mut self, outer: &Reads, expr: &mut Expr, is_certain: bool) {
        if self.is_factor(outer, expr, is_certain) {
            *expr = self.take(expr.clone());
            return;
        }
        // The parts that are certainly evaluated come first.
        let certain = if is_certain { visit::certain(expr).len() } else { 0 };
        for (place, part) in visit::parts_mut(expr).into_iter().enumerate() {
            self.take_from(outer, part, place < certain);
        }
    }

    fn take_from_block(&mut self, outer: &Reads, block: &mut [Stmt], is_certain: bool) {
        for stmt in block {
            for expr in visit::exprs_mut(stmt) {
                self.take_from(outer, expr, is_certain);
            }
            for inner in visit::blocks_mut(stmt) {
                self.take_from_block(outer, inner, false);
            }
        }
    }
}

/// Whether an expression has about as many values as its operands, so that it is useless as a
/// factor.
fn keeps_all(expr: &Expr) -> bool {
    match expr.kind {
        ExprKind::When(_) | ExprKind::Primitive(Primitive::MapEntries | Primitive::MapPut, _) => {
            true
        }
        ExprKind::Tuple(_) => expr.ty.fields().is_some(),
        _ => false,
    }
}
