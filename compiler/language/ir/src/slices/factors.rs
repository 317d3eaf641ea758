//! Extracts *factors* from slices: derived values that a slice reads instead of the state variables
//! that they are computed from.
//!
//! A slice often depends on a variable only through a value that is calculated from it, such as
//! whether a quorum has voted. In the states of a system such calculated values recur more often
//! than the values of the variable.

use std::collections::BTreeSet;

use super::regroup::{collect_choices, nest_single_use_bindings};
use super::{Effect, Slice, vars_read_by_block, vars_read_by_expr};
use crate::expr::{Expr, ExprKind, Primitive};
use crate::ids::{LocalId, VarId};
use crate::locals::bound_in_expr;
use crate::system::{Action, Stmt, StmtKind};
use crate::visit;

/// Extracts the factors (derived values) from the `slices` of `action`, and returns them. Each
/// factor reads fewer variables than its slice did. A factor is itself a slice that sets a new
/// variable, numbered after the machine's `vars` variables and earlier factors. Factors may read
/// earlier factors.
pub fn extract_factors(action: &Action, vars: usize, slices: &mut [Slice]) -> Vec<Slice> {
    let mut event = BTreeSet::new();
    visit::each_bound_local(&action.pattern, &mut |local| {
        event.insert(local);
    });
    let mut factoring = Factoring { event, bindings: Vec::new(), vars, found: Vec::new() };
    for stmt in &action.body {
        factoring.record_message_binding(stmt);
    }
    for slice in slices {
        nest_single_use_bindings(&mut slice.body);
        for stmt in &mut slice.body {
            collect_choices(action, stmt);
        }
        factoring.factor_slice(&mut slice.body);
        slice.reads = vars_read_by_block(&slice.body);
    }
    factoring.found
}

struct Factoring {
    /// The locals of the message pattern, and the locals that are computed from them alone.
    event: BTreeSet<LocalId>,
    /// The statements that bind the locals that are computed from the message alone.
    bindings: Vec<Stmt>,
    /// The number of variables of the machine.
    vars: usize,
    found: Vec<Slice>,
}

/// The variables that a slice or a factor reads.
struct Reads {
    all: BTreeSet<VarId>,
    /// The variables that are read outside any possible factor.
    direct: BTreeSet<VarId>,
}

impl Factoring {
    /// Records `stmt` if it is a `let` that depends only on the message, so that factors can read
    /// its locals.
    fn record_message_binding(&mut self, stmt: &Stmt) {
        if let StmtKind::Let(pat, value) = &stmt.kind
            && vars_read_by_expr(value).is_empty()
            && !value.may_fault()
            && self.depends_only_on_inputs(value)
        {
            visit::each_bound_local(pat, &mut |local| self.event.extend([local]));
            self.bindings.push(stmt.clone());
        }
    }

    /// Replaces the factors in `body`, the statements of a slice, by reads of their variables.
    fn factor_slice(&mut self, body: &mut [Stmt]) {
        let mut outer =
            Reads { all: vars_read_by_block(body).into_iter().collect(), direct: BTreeSet::new() };
        let mut direct = BTreeSet::new();
        self.collect_direct_reads_in_block(&outer, body, true, &mut direct);
        outer.direct = direct;
        self.factor_block(&outer, body, true);
    }

    /// Adds `value` as a factor unless it is one already, and returns the expression that reads its
    /// variable. Nested factors are extracted from `value` first.
    fn add_factor(&mut self, mut value: Expr) -> Expr {
        let all = vars_read_by_expr(&value).into_iter().collect();
        let mut outer = Reads { all, direct: BTreeSet::new() };
        let mut direct = BTreeSet::new();
        self.collect_direct_reads(&outer, &value, true, &mut direct);
        outer.direct = direct;
        self.factor_expr(&outer, &mut value, true);

        let ty = value.ty.clone();
        let span = value.span;
        let reads = vars_read_by_expr(&value);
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

    /// Returns whether `expr` should become a factor of the code that reads `outer`. Unless it
    /// `is_certain` to be evaluated, it must not be able to fail.
    fn is_factor(&self, outer: &Reads, expr: &Expr, is_certain: bool) -> bool {
        let reads: BTreeSet<VarId> = vars_read_by_expr(expr).into_iter().collect();
        !is_useless_as_factor(expr)
            && reads.len() < outer.all.len()
            && !reads.is_subset(&outer.direct)
            && expr.ty.is_data()
            && (is_certain || !expr.may_fault())
            && self.depends_only_on_inputs(expr)
    }

    /// Returns whether `expr` depends only on the event and on the state before the event.
    fn depends_only_on_inputs(&self, expr: &Expr) -> bool {
        let mut bound = self.event.clone();
        bound_in_expr(expr, &mut |local| {
            bound.insert(local);
        });
        !visit::any_subexpr(expr, &|kind| match kind {
            ExprKind::Local(local) | ExprKind::Lazy(local) => !bound.contains(local),
            ExprKind::After(_) | ExprKind::Childless(_) => true,
            _ => false,
        })
    }

    /// Adds to `direct` the variables that `expr` reads outside any possible factor.
    fn collect_direct_reads(
        &self,
        outer: &Reads,
        expr: &Expr,
        is_certain: bool,
        direct: &mut BTreeSet<VarId>,
    ) {
        if let ExprKind::When(var) | ExprKind::After(var) = expr.kind {
            direct.insert(var);
        }
        if !self.is_factor(outer, expr, is_certain) {
            let certain = if is_certain { visit::always_evaluated_parts(expr).len() } else { 0 };
            for (place, part) in visit::parts(expr).into_iter().enumerate() {
                self.collect_direct_reads(outer, part, place < certain, direct);
            }
        }
    }

    fn collect_direct_reads_in_block(
        &self,
        outer: &Reads,
        block: &[Stmt],
        is_certain: bool,
        direct: &mut BTreeSet<VarId>,
    ) {
        for stmt in block {
            for expr in visit::exprs(stmt) {
                self.collect_direct_reads(outer, expr, is_certain, direct);
            }
            for inner in visit::blocks(stmt) {
                self.collect_direct_reads_in_block(outer, inner, false, direct);
            }
        }
    }

    /// Replaces the factors in `expr` by reads of their variables.
    fn factor_expr(&mut self, outer: &Reads, expr: &mut Expr, is_certain: bool) {
        if self.is_factor(outer, expr, is_certain) {
            *expr = self.add_factor(expr.clone());
            return;
        }
        // The parts that are certainly evaluated come first.
        let certain = if is_certain { visit::always_evaluated_parts(expr).len() } else { 0 };
        for (place, part) in visit::parts_mut(expr).into_iter().enumerate() {
            self.factor_expr(outer, part, place < certain);
        }
    }

    fn factor_block(&mut self, outer: &Reads, block: &mut [Stmt], is_certain: bool) {
        for stmt in block {
            for expr in visit::exprs_mut(stmt) {
                self.factor_expr(outer, expr, is_certain);
            }
            for inner in visit::blocks_mut(stmt) {
                self.factor_block(outer, inner, false);
            }
        }
    }
}

/// Returns whether `expr` has about as many distinct values as its operands, so that it is useless
/// as a factor.
fn is_useless_as_factor(expr: &Expr) -> bool {
    match expr.kind {
        ExprKind::When(_) | ExprKind::Primitive(Primitive::MapEntries | Primitive::MapPut, _) => {
            true
        }
        ExprKind::Tuple(_) => expr.ty.field_names().is_some(),
        _ => false,
    }
}
