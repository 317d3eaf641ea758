//! The normal form of lookups: a key or a default is inlined into the lookup that reads it, and a
//! `map-find` into each match on its result.
//!
//! An inlined `map-get d k m` begins with definitions of `d` and `k`. Once they are inlined too,
//! later steps can see that the key equals that of a later insertion, and the default is built only
//! if it is needed. A `map-find` is repeated, because a local for its result would hold a copy of
//! the entry.

use std::collections::{BTreeMap, BTreeSet};

use crate::borrows::is_static_constant;
use crate::expr::{Expr, ExprKind, Pat, Primitive, Unary};
use crate::lookup::Lookup;
use crate::place::entry_keys;
use crate::summaries::Summaries;
use crate::system::{LocalId, Stmt, StmtKind, System, VarId};
use crate::{locals, visit};

/// Inlines keys, defaults and map searches into their lookups, in the functions of `system` and the
/// actions of its installed machine. `variables` are the state variables that are updated in place.
pub(super) fn normalise_lookups(system: &mut System, variables: &BTreeSet<VarId>) {
    let summaries = &Summaries::of_functions(&system.functions);
    for function in &mut system.functions {
        let mut inliner = Inliner::new(summaries, variables);
        visit::each_subexpr(&function.body, &mut |part| inliner.count_reads(part));
        inliner.inline_in_expr(&mut function.body);
    }
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for action in &mut root.actions {
        let mut inliner = Inliner::new(summaries, variables);
        visit::each_expr(&action.body, &mut |part| inliner.count_reads(part));
        visit::each_stmt(&action.body, &mut |stmt| {
            if let StmtKind::Case(matched, _) = &stmt.kind {
                inliner.count_local_read(matched, |reads| reads.matches += 1);
            }
        });
        inliner.inline_in_block(&mut action.body);
    }
}

/// Counts how often a local is read.
#[derive(Default)]
struct Reads {
    all: usize,
    /// The reads as the key or the default of a lookup.
    operands: usize,
    /// The reads as the subject of a match or of an `IsLeft` test.
    matches: usize,
}

struct Inliner<'a> {
    summaries: &'a Summaries,
    variables: &'a BTreeSet<VarId>,
    reads: BTreeMap<LocalId, Reads>,
    /// The values to substitute for the locals whose definitions have been removed.
    values: BTreeMap<LocalId, Expr>,
}

impl<'a> Inliner<'a> {
    fn new(summaries: &'a Summaries, variables: &'a BTreeSet<VarId>) -> Self {
        Self { summaries, variables, reads: BTreeMap::new(), values: BTreeMap::new() }
    }

    /// If `read` is a local, applies `count` to its counters.
    fn count_local_read(&mut self, read: &Expr, count: fn(&mut Reads)) {
        if let ExprKind::Local(id) = read.kind {
            count(self.reads.entry(id).or_default());
        }
    }

    /// Counts the reads of locals that `expr` itself makes, without descending into its
    /// subexpressions.
    fn count_reads(&mut self, expr: &Expr) {
        self.count_local_read(expr, |reads| reads.all += 1);
        if let ExprKind::Case(matched, _) | ExprKind::Unary(Unary::IsLeft, matched) = &expr.kind {
            self.count_local_read(matched, |reads| reads.matches += 1);
        }
        let Some(lookup) = Lookup::from_match(expr) else { return };
        if expr.ty.is_plain() {
            return;
        }
        let defaults = lookup.arms.iter().filter_map(|(_, default)| default.as_ref());
        for operand in defaults.chain(entry_keys(&lookup.place)) {
            self.count_local_read(operand, |reads| reads.operands += 1);
        }
    }

    /// Records `value` for substitution if the definition `let pat = value` can be inlined into its
    /// reads. Returns whether it did, in which case the caller removes the definition.
    fn try_inline_definition(&mut self, pat: &Pat, value: &Expr) -> bool {
        let Pat::Local(id) = pat else { return false };
        let Some(reads) = self.reads.get(id) else { return false };
        let is_operand =
            reads.operands == reads.all && (reads.all == 1 || is_static_constant(value));
        // If a read of a variable that is not updated in place moved, an action that sets the
        // variable would have to keep its old value.
        let changes = |kind: &ExprKind| match kind {
            ExprKind::When(var) => !self.variables.contains(var),
            _ => matches!(kind, ExprKind::Childless(_)),
        };
        let can_move = (is_operand || reads.matches == reads.all && is_large_search(value))
            && !(self.summaries.may_fault(value) || self.summaries.may_loop(value))
            && !(locals::binds_any_local(value) || visit::any_subexpr(value, &changes));
        if can_move {
            self.values.insert(*id, value.clone());
        }
        can_move
    }

    fn inline_in_block(&mut self, block: &mut Vec<Stmt>) {
        block.retain_mut(|stmt| {
            for expr in visit::exprs_mut(stmt) {
                self.inline_in_expr(expr);
            }
            for inner in visit::blocks_mut(stmt) {
                self.inline_in_block(inner);
            }
            !matches!(&stmt.kind, StmtKind::Let(pat, value)
                if self.try_inline_definition(pat, value))
        });
    }

    fn inline_in_expr(&mut self, expr: &mut Expr) {
        match &mut expr.kind {
            ExprKind::Local(id) if let Some(value) = self.values.get(id) => expr.clone_from(value),
            ExprKind::Let(pat, value, body) => {
                self.inline_in_expr(value);
                let is_gone = self.try_inline_definition(pat, value);
                self.inline_in_expr(body);
                if is_gone {
                    *expr = (**body).clone();
                }
            }
            _ => {
                for part in visit::parts_mut(expr) {
                    self.inline_in_expr(part);
                }
            }
        }
    }
}

/// Returns whether `value` is a `map-find` for a large entry in a variable or a field. A map that
/// is itself a local is excluded, because a later read would prevent moving the map.
fn is_large_search(value: &Expr) -> bool {
    let ExprKind::Primitive(Primitive::MapFind, args) = &value.kind else { return false };
    let is_lasting = |map: &Expr| map.is_path() && !matches!(map.kind, ExprKind::Local(_));
    !value.ty.is_plain() && args.last().is_some_and(is_lasting)
}
