//! Removes lists and bags that are only built to be iterated over.
//!
//! Classes and library functions pass collections to each other: one builds a bag, the next
//! converts its elements to a list, a third filters them. Two loops over the same elements become
//! one, a loop over a single element becomes a definition, and the consumer of a conditional's
//! collection moves into its branches.
//!
//! *After this* no loop iterates over a collection literal or over the result of another loop,
//! unless the order of run-time errors depends on it.

use std::collections::BTreeMap;

use crate::expr::{Binary, Expr, ExprKind, Pat, Shape, Unary};
use crate::system::{Action, Local, LocalId, Stmt, StmtKind};
use crate::ty::Ty;
use crate::{locals, visit};

/// Removes the lists and bags that `action` builds only to iterate over them.
pub fn remove_intermediate_lists(action: &mut Action) {
    let uses = count_weighted_reads(&action.body);
    let reads = count_reads(&action.body);
    let walks = count_element_only_reads(&action.body);
    let mut known =
        Known { locals: &mut action.locals, uses, reads, walks, values: BTreeMap::new() };
    known.simplify_block(&mut action.body);
}

/// Locals that can be replaced by their values.
///
/// The counts are taken before the pass. They decide only what is worth replacing, and the fresh
/// locals of copied code have no counts.
struct Known<'a> {
    /// The table of the action's locals.
    locals: &'a mut Vec<Local>,
    /// The number of times that each local is read. A read in a loop counts as several.
    uses: BTreeMap<LocalId, usize>,
    /// The number of expressions that read each local.
    reads: BTreeMap<LocalId, usize>,
    /// For each local, the number of reads that need only its elements, not the collection itself.
    walks: BTreeMap<LocalId, usize>,
    values: BTreeMap<LocalId, Expr>,
}

impl Known<'_> {
    fn simplify_block(&mut self, block: &mut Vec<Stmt>) {
        let mut kept = Vec::with_capacity(block.len());
        let mut rest: Vec<Stmt> = block.drain(..).rev().collect();
        while let Some(mut stmt) = rest.pop() {
            for expr in visit::exprs_mut(&mut stmt) {
                self.simplify_expr(expr);
            }
            match stmt.kind {
                StmtKind::Let(Pat::Local(id), value)
                    if self.should_inline(id, &value)
                        || self.is_consumed_by_next(id, &value, rest.last()) =>
                {
                    self.values.insert(id, value);
                }
                StmtKind::For(pat, source, body) => {
                    match self.try_simplify_loop(pat, source, body, stmt.span) {
                        // Process the result again, because it may contain definitions.
                        Ok(stmts) => rest.extend(stmts.into_iter().rev()),
                        Err(kind) => {
                            let mut stmt = Stmt { kind: *kind, span: stmt.span };
                            for b in visit::blocks_mut(&mut stmt) {
                                self.simplify_block(b);
                            }
                            kept.push(stmt);
                        }
                    }
                }
                kind => {
                    let mut stmt = Stmt { kind, span: stmt.span };
                    for inner in visit::blocks_mut(&mut stmt) {
                        self.simplify_block(inner);
                    }
                    kept.push(stmt);
                }
            }
        }
        *block = kept;
    }

    /// Replaces the loop `for pat in source { body }` by simpler statements, if `source` allows it.
    /// For example, a loop over `[x]` becomes `let pat = x` and the body. Otherwise returns the
    /// unchanged loop as the error.
    fn try_simplify_loop(
        &mut self,
        pat: Pat,
        source: Expr,
        body: Vec<Stmt>,
        span: evc_base::Span,
    ) -> Result<Vec<Stmt>, Box<StmtKind>> {
        let stmt = |kind| Stmt { kind, span };
        let loops = |source: Expr| vec![stmt(StmtKind::For(pat.clone(), source, body.clone()))];
        match source.kind {
            ExprKind::Bag(mut parts) | ExprKind::List(mut parts) if parts.len() <= 1 => {
                let Some(part) = parts.pop() else { return Ok(Vec::new()) };
                let mut stmts = vec![stmt(StmtKind::Let(pat, part))];
                stmts.extend(body);
                Ok(stmts)
            }
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => Ok(loops(*inner)),
            ExprKind::Let(outer, value, inner) => {
                let mut stmts = vec![stmt(StmtKind::Let(outer, *value))];
                stmts.extend(loops(*inner));
                Ok(stmts)
            }
            ExprKind::If(condition, yes, no) if is_empty_literal(&no) => {
                Ok(vec![stmt(StmtKind::If(*condition, loops(*yes), Vec::new()))])
            }
            ExprKind::Each(outer, first, inner) if !inner.may_fault() => {
                Ok(vec![stmt(StmtKind::For(outer, *first, loops(*inner)))])
            }
            ExprKind::Binary(Binary::Append, first, rest)
                if is_single_send(&body) && !rest.may_fault() =>
            {
                let mut stmts = loops(*first);
                stmts.extend(locals::copy_block(&loops(*rest), self.locals));
                Ok(stmts)
            }
            kind => Err(StmtKind::For(pat, Expr { kind, ..source }, body).into()),
        }
    }

    /// Returns whether the local `id` should be replaced by its `value` everywhere: the value is
    /// cheap, or a collection that need not be built.
    fn should_inline(&self, id: LocalId, value: &Expr) -> bool {
        let once = self.uses.get(&id) == Some(&1);
        let stays = |kind: &ExprKind| matches!(kind, ExprKind::Childless(_) | ExprKind::Lazy(_));
        is_cheap(value)
            || is_cheap_concatenation(value) && self.walks.get(&id) == self.reads.get(&id)
            || once
                && value.ty.element_type().is_some()
                && !value.may_fault()
                && !visit::any_subexpr(value, &stays)
    }

    /// Returns whether the local `id` holds a collection that only the `next` statement reads, as
    /// the first thing that it evaluates. It then does not matter whether `value` may fail.
    fn is_consumed_by_next(&self, id: LocalId, value: &Expr, next: Option<&Stmt>) -> bool {
        let Some(StmtKind::For(_, source, _) | StmtKind::Let(_, source)) = next.map(|it| &it.kind)
        else {
            return false;
        };
        let mut first = source;
        while let ExprKind::Each(_, inner, _)
        | ExprKind::Unary(Unary::ToBag | Unary::ToList, inner)
        | ExprKind::Let(_, inner, _) = &first.kind
        {
            first = inner;
        }
        let once = self.reads.get(&id) == Some(&1);
        once && value.ty.element_type().is_some() && first.kind == ExprKind::Local(id)
    }

    /// Substitutes the inlined locals in `expr`, and simplifies it bottom-up.
    fn simplify_expr(&mut self, expr: &mut Expr) {
        if let ExprKind::Local(id) = expr.kind
            && let Some(value) = self.values.get_mut(&id)
        {
            // The first read gets the original and later reads get copies, because only the locals
            // of the original have counts.
            let copy = locals::copy_expr(value, self.locals);
            *expr = std::mem::replace(value, copy);
            return;
        }
        for part in visit::parts_mut(expr) {
            self.simplify_expr(part);
        }
        let kind = std::mem::replace(&mut expr.kind, ExprKind::Unit);
        let ty = &expr.ty;
        *expr = match kind {
            ExprKind::Let(Pat::Local(id), value, body) if is_cheap(&value) => {
                self.values.insert(id, *value);
                let mut body = *body;
                self.simplify_expr(&mut body);
                body
            }
            kind => simplify_outermost(Expr {
                kind,
                ty: ty.clone(),
                span: expr.span,
                origin: expr.origin,
            }),
        };
    }
}

/// Whether a value costs no more than reading a local.
fn is_cheap(value: &Expr) -> bool {
    match &value.kind {
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => is_cheap(inner),
        ExprKind::Bag(parts) | ExprKind::List(parts) => match &parts[..] {
            [] => true,
            [part] => part.is_atomic(),
            _ => false,
        },
        _ => value.is_atomic(),
    }
}

/// Returns whether `value` is `a ++ b` for two cheap collections.
fn is_cheap_concatenation(value: &Expr) -> bool {
    match &value.kind {
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => is_cheap_concatenation(inner),
        ExprKind::Binary(Binary::Append, first, rest) => is_cheap(first) && is_cheap(rest),
        _ => false,
    }
}

/// Builds the test whether `collection` is empty. For `a ++ b`, it tests `a` and `b` separately.
fn emptiness_test(collection: Expr) -> Expr {
    let span = collection.span;
    let kind = match collection.kind {
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => return emptiness_test(*inner),
        ExprKind::Binary(Binary::Append, first, rest) => {
            ExprKind::And(emptiness_test(*first).into(), emptiness_test(*rest).into())
        }
        _ => ExprKind::Unary(Unary::IsEmpty, collection.into()),
    };
    Expr::new(kind, Ty::Bool, span)
}

/// Simplifies the outermost operation of `expr`, whose subexpressions are simplified already.
fn simplify_outermost(expr: Expr) -> Expr {
    let Expr { kind, ty, span, origin } = expr;
    match kind {
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => convert_collection(*inner, &ty),
        ExprKind::Unary(Unary::IsEmpty, inner)
            if literal_elements(&inner).is_some_and(<[_]>::is_empty) =>
        {
            Expr::new(ExprKind::Bool(true), ty, span)
        }
        ExprKind::Unary(Unary::IsEmpty, inner)
            if literal_elements(&inner).is_some() && !inner.may_fault() =>
        {
            Expr::new(ExprKind::Bool(false), ty, span)
        }
        ExprKind::Unary(Unary::IsEmpty, inner) if is_cheap_concatenation(&inner) => {
            emptiness_test(*inner)
        }
        ExprKind::Case(value, arms) => simplify_case(*value, arms, ty, span),
        ExprKind::Each(pat, source, body) => simplify_flat_map(pat, *source, *body, ty, span),
        kind => Expr { kind, ty, span, origin },
    }
}

/// Builds the match of `value` against `arms`. If `value` is a list literal, only the matching arm
/// remains.
fn simplify_case(value: Expr, mut arms: Vec<(Shape, Expr)>, ty: Ty, span: evc_base::Span) -> Expr {
    let is_nil = |(shape, _): &(Shape, Expr)| *shape == Shape::Nil;
    if let ExprKind::List(parts) = &value.kind
        && let Some(place) = arms.iter().position(|arm| is_nil(arm) == parts.is_empty())
    {
        let (shape, arm) = arms.swap_remove(place);
        let Shape::Cons(head, tail) = shape else { return arm };
        let mut parts = parts.clone();
        let first = parts.remove(0);
        let rest = Expr::new(ExprKind::List(parts), value.ty, value.span);
        let inner = Expr::new(ExprKind::Let(tail, rest.into(), arm.into()), ty.clone(), span);
        return Expr::new(ExprKind::Let(head, first.into(), inner.into()), ty, span);
    }
    Expr::new(ExprKind::Case(value.into(), arms), ty, span)
}

/// Builds the flat map of `body` over `source`, simplified according to the form of `source`. For
/// example, a flat map over `[x]` becomes `let pat = x in body`.
fn simplify_flat_map(pat: Pat, source: Expr, body: Expr, ty: Ty, span: evc_base::Span) -> Expr {
    let loops = |source: Expr| ExprKind::Each(pat.clone(), source.into(), body.clone().into());
    let kind = match source.kind {
        ExprKind::Bag(ref parts) | ExprKind::List(ref parts) if parts.is_empty() => {
            return empty_collection(ty, span);
        }
        ExprKind::Bag(mut parts) | ExprKind::List(mut parts) if parts.len() == 1 => {
            match parts.pop() {
                Some(part) => ExprKind::Let(pat, part.into(), body.into()),
                None => return empty_collection(ty, span),
            }
        }
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => {
            return simplify_flat_map(pat, *inner, body, ty, span);
        }
        ExprKind::Let(outer, value, inner) => {
            let inner = simplify_flat_map(pat, *inner, body, ty.clone(), span);
            ExprKind::Let(outer, value, inner.into())
        }
        ExprKind::If(condition, yes, no) if is_empty_literal(&no) => {
            let yes = simplify_flat_map(pat, *yes, body, ty.clone(), span);
            ExprKind::If(condition, yes.into(), empty_collection(ty.clone(), span).into())
        }
        ExprKind::Each(outer, first, inner) if !inner.may_fault() || !body.may_fault() => {
            let inner = simplify_flat_map(pat, *inner, body, ty.clone(), span);
            return simplify_flat_map(outer, *first, inner, ty, span);
        }
        kind => loops(Expr { kind, ..source }),
    };
    Expr::new(kind, ty, span)
}

/// Returns whether the `body` of a loop is short enough to be duplicated: it sends one message.
fn is_single_send(body: &[Stmt]) -> bool {
    matches!(body, [Stmt { kind: StmtKind::Perform(_) | StmtKind::Send { .. }, .. }])
}

/// Converts the list or bag `expr` to the type `ty`, pushing the conversion into its branches so
/// that literals need none.
fn convert_collection(expr: Expr, ty: &Ty) -> Expr {
    if expr.ty == *ty {
        return expr;
    }
    let kind = match expr.kind {
        ExprKind::Bag(parts) | ExprKind::List(parts) => match ty {
            Ty::List(_) => ExprKind::List(parts),
            _ => ExprKind::Bag(parts),
        },
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => {
            return convert_collection(*inner, ty);
        }
        ExprKind::Each(pat, source, body) => {
            ExprKind::Each(pat, source, convert_collection(*body, ty).into())
        }
        ExprKind::Let(pat, value, body) => {
            ExprKind::Let(pat, value, convert_collection(*body, ty).into())
        }
        ExprKind::If(condition, yes, no) => ExprKind::If(
            condition,
            convert_collection(*yes, ty).into(),
            convert_collection(*no, ty).into(),
        ),
        kind => {
            let op = if matches!(ty, Ty::List(_)) { Unary::ToList } else { Unary::ToBag };
            ExprKind::Unary(op, Expr { kind, ..expr }.into())
        }
    };
    Expr::new(kind, ty.clone(), expr.span)
}

/// If `expr` is a list or bag literal, returns its elements.
fn literal_elements(expr: &Expr) -> Option<&[Expr]> {
    match &expr.kind {
        ExprKind::Bag(parts) | ExprKind::List(parts) => Some(parts),
        _ => None,
    }
}

fn is_empty_literal(expr: &Expr) -> bool {
    literal_elements(expr).is_some_and(<[_]>::is_empty)
}

fn empty_collection(ty: Ty, span: evc_base::Span) -> Expr {
    let kind = match ty {
        Ty::List(_) => ExprKind::List(Vec::new()),
        _ => ExprKind::Bag(Vec::new()),
    };
    Expr::new(kind, ty, span)
}

/// Returns, for each local, the number of expressions in `block` that read it.
fn count_reads(block: &[Stmt]) -> BTreeMap<LocalId, usize> {
    let mut reads = BTreeMap::new();
    visit::each_expr(block, &mut |part| {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = part.kind {
            *reads.entry(id).or_default() += 1;
        }
    });
    reads
}

/// Returns, for each local, how often `block` tests whether it is empty, or iterates over it in a
/// loop that only sends a message.
fn count_element_only_reads(block: &[Stmt]) -> BTreeMap<LocalId, usize> {
    let mut walks = BTreeMap::new();
    let mut count = |collection: &Expr| {
        if let ExprKind::Local(id) = collection.kind {
            *walks.entry(id).or_default() += 1;
        }
    };
    visit::each_stmt(block, &mut |stmt| match &stmt.kind {
        StmtKind::For(_, source, body) if is_single_send(body) => count(source),
        _ => {}
    });
    visit::each_expr(block, &mut |part| {
        if let ExprKind::Unary(Unary::IsEmpty, collection) = &part.kind {
            count(collection);
        }
    });
    walks
}

/// Returns, for each local, how often `block` reads it. A read in a loop counts twice.
fn count_weighted_reads(block: &[Stmt]) -> BTreeMap<LocalId, usize> {
    let mut uses = BTreeMap::new();
    add_reads_in_block(block, 1, &mut uses);
    uses
}

/// Adds `weight` to `uses` for each read of a local in `block`, or 2 for a read in a loop.
fn add_reads_in_block(block: &[Stmt], weight: usize, uses: &mut BTreeMap<LocalId, usize>) {
    for stmt in block {
        for expr in visit::exprs(stmt) {
            add_reads_in_expr(expr, weight, uses);
        }
        let inside = if matches!(stmt.kind, StmtKind::For(..)) { 2 } else { weight };
        for inner in visit::blocks(stmt) {
            add_reads_in_block(inner, inside, uses);
        }
    }
}

/// Adds `weight` to `uses` for each read of a local in `expr`, or 2 for a read in a loop or a
/// lambda.
fn add_reads_in_expr(expr: &Expr, weight: usize, uses: &mut BTreeMap<LocalId, usize>) {
    let repeated = match &expr.kind {
        ExprKind::Local(id) | ExprKind::Lazy(id) => {
            *uses.entry(*id).or_default() += weight;
            return;
        }
        // The last subexpression of these forms, their body, is evaluated any number of times.
        ExprKind::Each(..) | ExprKind::Fold(_) | ExprKind::Lambda(..) => true,
        _ => false,
    };
    let parts = visit::parts(expr);
    let last = parts.len().saturating_sub(1);
    for (index, part) in parts.into_iter().enumerate() {
        add_reads_in_expr(part, if repeated && index == last { 2 } else { weight }, uses);
    }
}
