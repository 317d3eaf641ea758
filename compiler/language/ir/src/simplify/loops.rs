//! Removes lists and bags that are only built to be iterated over.
//!
//! Classes and library functions pass collections to each other: one builds a bag, the next
//! converts its elements to a list, a third filters them. Two loops over the same elements become
//! one, a loop over a single element becomes a definition, and the consumer of a conditional's
//! collection moves into its branches.
//!
//! *After this* no loop goes over a collection literal or over the result of another loop, unless
//! the order of faults depends on it.

use std::collections::BTreeMap;

use crate::expr::{Binary, Expr, ExprKind, Pat, Shape, Unary};
use crate::system::{Action, Local, LocalId, Stmt, StmtKind};
use crate::ty::Ty;
use crate::{locals, visit};

/// Removes the intermediate collections of an action.
pub fn run(action: &mut Action) {
    let uses = uses(&action.body);
    let reads = reads(&action.body);
    let walks = walks(&action.body);
    let mut known =
        Known { locals: &mut action.locals, uses, reads, walks, values: BTreeMap::new() };
    known.block(&mut action.body);
}

/// Locals that can be replaced by their values.
///
/// The counts are those before the pass. They decide only what is worth replacing, and a local of a
/// copy has none.
struct Known<'a> {
    /// The table of the action's locals.
    locals: &'a mut Vec<Local>,
    /// The number of times that each local is read; a loop counts as several.
    uses: BTreeMap<LocalId, usize>,
    /// The number of expressions that read each local.
    reads: BTreeMap<LocalId, usize>,
    /// The number of reads of each local that need only its elements.
    walks: BTreeMap<LocalId, usize>,
    values: BTreeMap<LocalId, Expr>,
}

impl Known<'_> {
    fn block(&mut self, block: &mut Vec<Stmt>) {
        let mut kept = Vec::with_capacity(block.len());
        let mut rest: Vec<Stmt> = block.drain(..).rev().collect();
        while let Some(mut stmt) = rest.pop() {
            for expr in visit::exprs_mut(&mut stmt) {
                self.expr(expr);
            }
            match stmt.kind {
                StmtKind::Let(Pat::Local(id), value)
                    if self.is_needless(id, &value) || self.is_next(id, &value, rest.last()) =>
                {
                    self.values.insert(id, value);
                }
                StmtKind::For(pat, source, body) => {
                    match self.over(pat, source, body, stmt.span) {
                        // Process the result again, because it may contain definitions.
                        Ok(stmts) => rest.extend(stmts.into_iter().rev()),
                        Err(kind) => {
                            let mut stmt = Stmt { kind: *kind, span: stmt.span };
                            visit::blocks_mut(&mut stmt).into_iter().for_each(|b| self.block(b));
                            kept.push(stmt);
                        }
                    }
                }
                kind => {
                    let mut stmt = Stmt { kind, span: stmt.span };
                    visit::blocks_mut(&mut stmt).into_iter().for_each(|inner| self.block(inner));
                    kept.push(stmt);
                }
            }
        }
        *block = kept;
    }

    /// Replaces a loop over a simple source by other statements. Returns the unchanged loop as an
    /// error if that is impossible.
    fn over(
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
            ExprKind::If(condition, yes, no) if is_nothing(&no) => {
                Ok(vec![stmt(StmtKind::If(*condition, loops(*yes), Vec::new()))])
            }
            ExprKind::Each(outer, first, inner) if !inner.may_fault() => {
                Ok(vec![stmt(StmtKind::For(outer, *first, loops(*inner)))])
            }
            ExprKind::Binary(Binary::Append, first, rest)
                if is_short(&body) && !rest.may_fault() =>
            {
                let mut stmts = loops(*first);
                stmts.extend(locals::copy_block(&loops(*rest), self.locals));
                Ok(stmts)
            }
            kind => Err(StmtKind::For(pat, Expr { kind, ..source }, body).into()),
        }
    }

    /// Whether a local can be replaced by its value everywhere.
    fn is_needless(&self, id: LocalId, value: &Expr) -> bool {
        let once = self.uses.get(&id) == Some(&1);
        let stays = |kind: &ExprKind| matches!(kind, ExprKind::Childless(_) | ExprKind::Lazy(_));
        is_cheap(value)
            || is_concatenation(value) && self.walks.get(&id) == self.reads.get(&id)
            || once
                && value.ty.element().is_some()
                && !value.may_fault()
                && !visit::any(value, &stays)
    }

    /// Whether a value is a collection that only the next statement iterates over. That statement
    /// evaluates it first, so it does not matter whether the value may fault.
    fn is_next(&self, id: LocalId, value: &Expr, next: Option<&Stmt>) -> bool {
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
        once && value.ty.element().is_some() && first.kind == ExprKind::Local(id)
    }

    fn expr(&mut self, expr: &mut Expr) {
        if let ExprKind::Local(id) = expr.kind
            && let Some(value) = self.values.get_mut(&id)
        {
            // The first read gets the original, whose locals have counts.
            let copy = locals::copy_expr(value, self.locals);
            *expr = std::mem::replace(value, copy);
            return;
        }
        visit::parts_mut(expr).into_iter().for_each(|part| self.expr(part));
        let kind = std::mem::replace(&mut expr.kind, ExprKind::Unit);
        let ty = &expr.ty;
        *expr = match kind {
            ExprKind::Let(Pat::Local(id), value, body) if is_cheap(&value) => {
                self.values.insert(id, *value);
                let mut body = *body;
                self.expr(&mut body);
                body
            }
            kind => simple(Expr { kind, ty: ty.clone(), span: expr.span, origin: expr.origin }),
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

/// Whether a value appends two collections that are cheap.
fn is_concatenation(value: &Expr) -> bool {
    match &value.kind {
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => is_concatenation(inner),
        ExprKind::Binary(Binary::Append, first, rest) => is_cheap(first) && is_cheap(rest),
        _ => false,
    }
}

/// The test whether a concatenation is empty, as tests of its operands.
fn is_empty(collection: Expr) -> Expr {
    let span = collection.span;
    let kind = match collection.kind {
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => return is_empty(*inner),
        ExprKind::Binary(Binary::Append, first, rest) => {
            ExprKind::And(is_empty(*first).into(), is_empty(*rest).into())
        }
        _ => ExprKind::Unary(Unary::IsEmpty, collection.into()),
    };
    Expr::new(kind, Ty::Bool, span)
}

/// Simplifies an expression whose parts are simple.
fn simple(expr: Expr) -> Expr {
    let Expr { kind, ty, span, origin } = expr;
    match kind {
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => converted(*inner, &ty),
        ExprKind::Unary(Unary::IsEmpty, inner) if literal(&inner).is_some_and(<[_]>::is_empty) => {
            Expr::new(ExprKind::Bool(true), ty, span)
        }
        ExprKind::Unary(Unary::IsEmpty, inner)
            if literal(&inner).is_some() && !inner.may_fault() =>
        {
            Expr::new(ExprKind::Bool(false), ty, span)
        }
        ExprKind::Unary(Unary::IsEmpty, inner) if is_concatenation(&inner) => is_empty(*inner),
        ExprKind::Case(value, arms) => case(*value, arms, ty, span),
        ExprKind::Each(pat, source, body) => each(pat, *source, *body, ty, span),
        kind => Expr { kind, ty, span, origin },
    }
}

/// Simplifies a match on a simple value.
fn case(value: Expr, mut arms: Vec<(Shape, Expr)>, ty: Ty, span: evc_base::Span) -> Expr {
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

/// Simplifies a loop over a simple source.
fn each(pat: Pat, source: Expr, body: Expr, ty: Ty, span: evc_base::Span) -> Expr {
    let loops = |source: Expr| ExprKind::Each(pat.clone(), source.into(), body.clone().into());
    let kind = match source.kind {
        ExprKind::Bag(ref parts) | ExprKind::List(ref parts) if parts.is_empty() => {
            return nothing(ty, span);
        }
        ExprKind::Bag(mut parts) | ExprKind::List(mut parts) if parts.len() == 1 => {
            match parts.pop() {
                Some(part) => ExprKind::Let(pat, part.into(), body.into()),
                None => return nothing(ty, span),
            }
        }
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => {
            return each(pat, *inner, body, ty, span);
        }
        ExprKind::Let(outer, value, inner) => {
            let inner = each(pat, *inner, body, ty.clone(), span);
            ExprKind::Let(outer, value, inner.into())
        }
        ExprKind::If(condition, yes, no) if is_nothing(&no) => {
            let yes = each(pat, *yes, body, ty.clone(), span);
            ExprKind::If(condition, yes.into(), nothing(ty.clone(), span).into())
        }
        ExprKind::Each(outer, first, inner) if !inner.may_fault() || !body.may_fault() => {
            let inner = each(pat, *inner, body, ty.clone(), span);
            return each(outer, *first, inner, ty, span);
        }
        kind => loops(Expr { kind, ..source }),
    };
    Expr::new(kind, ty, span)
}

/// Whether the body of a loop is short enough to be duplicated: it sends one message.
fn is_short(body: &[Stmt]) -> bool {
    matches!(body, [Stmt { kind: StmtKind::Perform(_) | StmtKind::Send { .. }, .. }])
}

/// Converts a collection to another type with the same elements.
fn converted(expr: Expr, ty: &Ty) -> Expr {
    if expr.ty == *ty {
        return expr;
    }
    let kind = match expr.kind {
        ExprKind::Bag(parts) | ExprKind::List(parts) => match ty {
            Ty::List(_) => ExprKind::List(parts),
            _ => ExprKind::Bag(parts),
        },
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => return converted(*inner, ty),
        ExprKind::Each(pat, source, body) => {
            ExprKind::Each(pat, source, converted(*body, ty).into())
        }
        ExprKind::Let(pat, value, body) => ExprKind::Let(pat, value, converted(*body, ty).into()),
        ExprKind::If(condition, yes, no) => {
            ExprKind::If(condition, converted(*yes, ty).into(), converted(*no, ty).into())
        }
        kind => {
            let op = if matches!(ty, Ty::List(_)) { Unary::ToList } else { Unary::ToBag };
            ExprKind::Unary(op, Expr { kind, ..expr }.into())
        }
    };
    Expr::new(kind, ty.clone(), expr.span)
}

/// The elements of a collection literal.
fn literal(expr: &Expr) -> Option<&[Expr]> {
    match &expr.kind {
        ExprKind::Bag(parts) | ExprKind::List(parts) => Some(parts),
        _ => None,
    }
}

fn is_nothing(expr: &Expr) -> bool {
    literal(expr).is_some_and(<[_]>::is_empty)
}

fn nothing(ty: Ty, span: evc_base::Span) -> Expr {
    let kind = match ty {
        Ty::List(_) => ExprKind::List(Vec::new()),
        _ => ExprKind::Bag(Vec::new()),
    };
    Expr::new(kind, ty, span)
}

/// The number of expressions in a block that read each local.
fn reads(block: &[Stmt]) -> BTreeMap<LocalId, usize> {
    let mut reads = BTreeMap::new();
    visit::each_expr(block, &mut |part| {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = part.kind {
            *reads.entry(id).or_default() += 1;
        }
    });
    reads
}

/// The number of times that a block tests whether each local is empty, or goes over it in a short
/// loop.
fn walks(block: &[Stmt]) -> BTreeMap<LocalId, usize> {
    let mut walks = BTreeMap::new();
    let mut count = |collection: &Expr| {
        if let ExprKind::Local(id) = collection.kind {
            *walks.entry(id).or_default() += 1;
        }
    };
    visit::each_stmt(block, &mut |stmt| match &stmt.kind {
        StmtKind::For(_, source, body) if is_short(body) => count(source),
        _ => {}
    });
    visit::each_expr(block, &mut |part| {
        if let ExprKind::Unary(Unary::IsEmpty, collection) = &part.kind {
            count(collection);
        }
    });
    walks
}

/// The number of times that a block reads each local; a read in a loop counts twice.
fn uses(block: &[Stmt]) -> BTreeMap<LocalId, usize> {
    let mut uses = BTreeMap::new();
    count_block(block, 1, &mut uses);
    uses
}

fn count_block(block: &[Stmt], weight: usize, uses: &mut BTreeMap<LocalId, usize>) {
    for stmt in block {
        visit::exprs(stmt).into_iter().for_each(|expr| count(expr, weight, uses));
        let inside = if matches!(stmt.kind, StmtKind::For(..)) { 2 } else { weight };
        visit::blocks(stmt).into_iter().for_each(|inner| count_block(inner, inside, uses));
    }
}

fn count(expr: &Expr, weight: usize, uses: &mut BTreeMap<LocalId, usize>) {
    let repeated = match &expr.kind {
        ExprKind::Local(id) | ExprKind::Lazy(id) => {
            *uses.entry(*id).or_default() += weight;
            return;
        }
        // The last part of these is evaluated any number of times.
        ExprKind::Each(..) | ExprKind::Fold(_) | ExprKind::Lambda(..) => true,
        _ => false,
    };
    let parts = visit::parts(expr);
    let last = parts.len().saturating_sub(1);
    for (index, part) in parts.into_iter().enumerate() {
        count(part, if repeated && index == last { 2 } else { weight }, uses);
    }
}
