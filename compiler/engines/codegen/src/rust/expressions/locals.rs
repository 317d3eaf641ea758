//! Chooses Rust identifiers for locals. A local gets the first of its [candidate
//! names](super::words) that is free, and may shadow a local that is no longer read.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use evc_ir::simplify::ANONYMOUS;
use evc_ir::{Expr, ExprKind, Local, LocalId, Machine, Pat, Stmt, StmtKind, Ty, visit};
use proc_macro2::Ident;
use syn::ext::IdentExt;

use super::words::Words;
use crate::rust::Context;
use crate::rust::names::Set;

/// Chooses an identifier for each of `locals`, which occur in `block` or, if that is empty, in
/// `exprs`. The identifiers are added to `taken`.
pub fn choose_identifiers(
    context: &Context<'_>,
    machine: Option<&Machine>,
    locals: &[Local],
    taken: &mut Set,
    block: &[Stmt],
    exprs: &[&Expr],
) -> Vec<Ident> {
    let mut lives = Lives { context, locals, now: 0, spans: BTreeMap::new(), called: Vec::new() };
    lives.visit_block(block);
    if block.is_empty() {
        for expr in exprs {
            lives.visit_expr(expr, None);
        }
    }
    taken.reserve(lives.called.iter().map(|name| name.unraw().to_string()));
    let words = Words::new(context.system, machine, locals, block, exprs);
    // The names of the specification have priority.
    let mut order: Vec<_> = locals.iter().zip((0..).map(LocalId)).collect();
    order.sort_by_key(|(local, id)| (!lives.spans.contains_key(id), local.name == ANONYMOUS));
    let mut named = BTreeMap::new();
    let mut holders: BTreeMap<Ident, Vec<LocalId>> = BTreeMap::new();
    for (_, id) in order {
        let candidates = words.candidate_names(id);
        let best = candidates.first().expect("each type has a word").clone();
        let name = candidates.into_iter().find_map(|name| {
            let wanted = Set::default().claim_snake_case(&name);
            let is_free = match holders.get(&wanted) {
                Some(others) => others.iter().all(|other| lives.have_disjoint_ranges(id, *other)),
                None => taken.claim_snake_case(&name) == wanted,
            };
            is_free.then_some(wanted)
        });
        let name = name.unwrap_or_else(|| taken.claim_snake_case(&best));
        holders.entry(name.clone()).or_default().push(id);
        named.insert(id, name);
    }
    named.into_values().collect()
}

/// Computes the live range of each local, and collects the free functions that the code calls.
struct Lives<'a> {
    context: &'a Context<'a>,
    locals: &'a [Local],
    /// The current position in a traversal of the code in source order.
    now: usize,
    spans: BTreeMap<LocalId, RangeInclusive<usize>>,
    called: Vec<&'a Ident>,
}

impl Lives<'_> {
    /// Returns whether the live ranges of two locals do not overlap, so that they can share a name.
    fn have_disjoint_ranges(&self, one: LocalId, other: LocalId) -> bool {
        let both = self.spans.get(&one).zip(self.spans.get(&other));
        both.is_some_and(|(one, other)| one.end() < other.start() || other.end() < one.start())
    }

    /// Advances to the next position, and returns it.
    fn next_position(&mut self) -> usize {
        self.now += 1;
        self.now
    }

    /// Starts the live range of each local of `pat` at position `since`.
    fn start_ranges(&mut self, pat: &Pat, since: usize) {
        visit::each_bound_local(pat, &mut |id| self.spans.extend([(id, since..=self.now)]));
    }

    /// Extends the live range of the local `id` to position `until`. A local that was never bound
    /// is a parameter, and is live from the start.
    fn extend_range(&mut self, id: LocalId, until: usize) {
        let span = self.spans.entry(id).or_insert(0..=0);
        *span = *span.start()..=until.max(*span.end());
    }

    /// Records the live ranges for `let pat = value`. They start at `early` if that is given.
    fn visit_definition(&mut self, pat: &Pat, value: &Expr, early: Option<usize>) {
        let before = self.next_position();
        self.visit_expr(value, early);
        let after = self.next_position();
        // The result of a loop may be the variable that the loop changes.
        let is_loop = matches!(value.kind, ExprKind::Fold(_) | ExprKind::Each(..));
        self.start_ranges(pat, early.unwrap_or(if is_loop { before } else { after }));
    }

    /// Records the live ranges of the locals that `block` binds and reads.
    fn visit_block(&mut self, block: &[Stmt]) {
        for stmt in block {
            let now = self.next_position();
            match &stmt.kind {
                StmtKind::Let(pat, value) => self.visit_definition(pat, value, None),
                StmtKind::Case(matched, arms) => {
                    self.visit_expr(matched, None);
                    for (shape, arm) in arms {
                        self.bind_patterns(shape.pats());
                        self.visit_block(arm);
                    }
                }
                kind => {
                    let early = matches!(kind, StmtKind::Set(..)).then_some(now);
                    for expr in visit::exprs(stmt) {
                        self.visit_expr(expr, early);
                    }
                    self.bind_patterns(visit::stmt_patterns(stmt));
                    for inner in visit::blocks(stmt) {
                        self.visit_block(inner);
                    }
                }
            }
        }
    }

    /// Starts the live ranges of the locals of `pats` at the next position.
    fn bind_patterns(&mut self, pats: Vec<&Pat>) {
        let now = self.next_position();
        for pat in pats {
            self.start_ranges(pat, now);
        }
    }

    /// Records the live ranges of the locals in `expr`. `early` is the start of an enclosing
    /// in-place update, to which definitions may be moved.
    fn visit_expr(&mut self, expr: &Expr, early: Option<usize>) {
        let now = self.next_position();
        match &expr.kind {
            ExprKind::Local(id) | ExprKind::Lazy(id) => self.extend_range(*id, now),
            ExprKind::Let(pat, value, body) => {
                self.visit_definition(pat, value, early);
                self.visit_expr(body, early);
            }
            ExprKind::Case(matched, arms) => {
                self.visit_expr(matched, early);
                for (shape, arm) in arms {
                    self.bind_patterns(shape.pats());
                    self.visit_expr(arm, early);
                }
                // The code may use the matched slice in place of its head and tail, so the slice
                // stays live.
                if let (ExprKind::Local(id), Ty::List(_)) = (&matched.kind, &matched.ty) {
                    self.extend_range(*id, self.now);
                }
            }
            ExprKind::Fold(fold) => {
                self.start_ranges(&fold.state, now);
                self.visit_expr(&fold.list, early);
                self.visit_expr(&fold.start, early);
                self.bind_patterns(vec![&fold.element, &fold.tail]);
                self.visit_expr(&fold.step, early.or(Some(now)));
                visit::each_bound_local(&fold.state, &mut |id| self.extend_range(id, self.now));
            }
            ExprKind::Each(pat, list, body) => {
                self.visit_expr(list, early);
                self.bind_patterns(vec![pat]);
                self.visit_expr(body, early);
            }
            kind => {
                self.bind_patterns(visit::patterns(expr));
                for part in visit::parts(expr) {
                    self.visit_expr(part, early);
                }
                let ExprKind::Invoke(id, _) = kind else { return };
                if !self.context.facts.function(*id).is_method {
                    self.called.extend(self.context.names.functions.get(id.index()));
                }
                // A tail call assigns to the parameters.
                let callee = &self.context.system[*id];
                if std::ptr::eq(&callee.locals[..], self.locals) {
                    for it in (0..).map(LocalId).take(callee.params) {
                        self.extend_range(it, self.now);
                    }
                }
            }
        }
    }
}
