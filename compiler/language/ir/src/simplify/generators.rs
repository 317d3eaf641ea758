//! Makes loops iterate directly over maps and options.
//!
//! A generator of a comprehension, like a function of the library, first makes a list of the
//! elements of a set or of an option. A comprehension that only selects entries of a map builds a
//! new map, where removing the others would do.
//!
//! *After this* no loop goes over a list that is only a projection of another list or only holds
//! the content of an option, and no fold copies some entries of a map into a new map.

use crate::expr::{Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Shape, Unary};
use crate::system::{LocalId, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// Makes the loops in `system` iterate directly over maps and options, without building
/// intermediate lists.
pub fn simplify_generators(system: &mut System) {
    for function in &mut system.functions {
        simplify_expr(&mut function.body);
    }
    for machine in &mut system.machines {
        simplify_expr(&mut machine.placement);
        machine.vars.iter_mut().filter_map(|var| var.init.as_mut()).for_each(simplify_expr);
        for action in &mut machine.actions {
            visit::each_stmt_mut(&mut action.body, &mut simplify_stmt);
        }
    }
}

/// Makes the loops of actions iterate directly over a map, even if its keys or values are first
/// bound to a local.
pub fn inline_map_projections(system: &mut System) {
    let actions = system.machines.iter_mut().flat_map(|machine| &mut machine.actions);
    for action in actions {
        inline_projections(&mut action.body);
    }
}

/// Removes each local in `block` that holds the keys or values of a map and that only loops read.
/// These loops iterate over the map instead.
fn inline_projections(block: &mut Vec<Stmt>) {
    for at in (0..block.len()).rev() {
        if let Some([definition, rest @ ..]) = block.get(at..)
            && let Some(rest) = without_projection(definition, rest)
        {
            block.splice(at.., rest);
        }
    }
    block.iter_mut().flat_map(visit::blocks_mut).for_each(inline_projections);
}

/// If `definition` binds the keys or values of a map, returns `rest` with its loops iterating over
/// the map itself. Returns `None` if `rest` would still need the local.
fn without_projection(definition: &Stmt, rest: &[Stmt]) -> Option<Vec<Stmt>> {
    let StmtKind::Let(Pat::Local(list), projection) = &definition.kind else { return None };
    let ExprKind::Each(entry, entries, body) = &projection.kind else { return None };
    let ExprKind::Primitive(Primitive::MapEntries, map) = &entries.kind else { return None };
    let part = singleton_local(body)?;
    if !map.iter().all(Expr::is_path) || may_outlive_state(rest) {
        return None;
    }
    let redirect = |pat: &mut Pat, source: &mut Expr| {
        if source.kind == ExprKind::Local(*list)
            && matches!(source.ty, Ty::List(_))
            && let Some(fused) = substitute_in_pattern(entry, part, pat)
        {
            *pat = fused;
            *source = (**entries).clone();
        }
    };
    let mut rest = rest.to_vec();
    visit::each_stmt_mut(&mut rest, &mut |stmt| {
        if let StmtKind::For(pat, source, _) = &mut stmt.kind {
            redirect(pat, source);
        }
    });
    for stmt in &mut rest {
        visit::each_in_stmt_mut(stmt, &mut |expr| match &mut expr.kind {
            ExprKind::Each(pat, source, _) => redirect(pat, source),
            ExprKind::Fold(fold) if fold.kind == FoldKind::Forward => {
                redirect(&mut fold.element, &mut fold.list);
            }
            _ => {}
        });
    }
    (!visit::reads_local(&rest, *list)).then_some(rest)
}

/// Returns whether `block` updates a variable or creates a lambda. A read of a map would then need
/// a copy of the map.
fn may_outlive_state(block: &[Stmt]) -> bool {
    let mut found = false;
    visit::each_stmt(block, &mut |stmt| found |= matches!(stmt.kind, StmtKind::Set(..)));
    visit::each_expr(block, &mut |expr| found |= matches!(expr.kind, ExprKind::Lambda(..)));
    found
}

/// Simplifies the expressions of `stmt`, and if it is a loop, its generator. A loop over an option
/// becomes a match.
fn simplify_stmt(stmt: &mut Stmt) {
    visit::exprs_mut(stmt).into_iter().for_each(simplify_expr);
    let StmtKind::For(pat, source, body) = &mut stmt.kind else { return };
    fuse_projection(pat, source);
    if let Some(option) = as_option_to_list(source) {
        let some = (Shape::Inl(pat.clone()), std::mem::take(body));
        stmt.kind = StmtKind::Case(option.clone(), vec![some, (Shape::Inr(Pat::Wild), Vec::new())]);
    }
}

/// Simplifies the generators of the comprehensions and forward folds in `expr`, bottom-up.
fn simplify_expr(expr: &mut Expr) {
    visit::parts_mut(expr).into_iter().for_each(simplify_expr);
    inline_loop_source(expr);
    match &mut expr.kind {
        ExprKind::Each(pat, source, body) => {
            fuse_projection(pat, source);
            if let Some(option) = as_option_to_list(source) {
                let is_list = matches!(expr.ty, Ty::List(_));
                let none = if is_list { ExprKind::List } else { ExprKind::Bag };
                let none = Expr::new(none(Vec::new()), expr.ty.clone(), expr.span);
                expr.kind = match_on_option(option, pat, (**body).clone(), none);
            }
        }
        ExprKind::Fold(fold) if fold.kind == FoldKind::Forward => {
            fuse_projection(&mut fold.element, &mut fold.list);
            if let (Some(option), Pat::Local(state)) = (as_option_to_list(&fold.list), &fold.state)
                && fold.start.is_atomic()
            {
                let mut step = fold.step.clone();
                substitute_local(&mut step, *state, &fold.start);
                expr.kind = match_on_option(option, &fold.element, step, fold.start.clone());
            } else {
                rewrite_selection_as_removal(fold);
            }
        }
        _ => {}
    }
}

/// Rewrites `let xs = e in loop` so that the loop iterates over `e` directly, if nothing else reads
/// `xs`.
fn inline_loop_source(expr: &mut Expr) {
    let ExprKind::Let(Pat::Local(id), value, body) = &mut expr.kind else { return };
    let reads = |part: &Expr| visit::any_subexpr(part, &|kind| *kind == ExprKind::Local(*id));
    let source = match &body.kind {
        ExprKind::Each(_, source, rest) if !reads(rest) => source,
        ExprKind::Fold(fold) if !reads(&fold.step) && !reads(&fold.start) => {
            if fold.start.may_fault() {
                return;
            }
            &fold.list
        }
        _ => return,
    };
    if without_conversions(source).kind == ExprKind::Local(*id) {
        substitute_local(body, *id, value);
        *expr = (**body).clone();
    }
}

/// If a loop's `source` only projects a component out of each element of another collection, makes
/// the loop iterate over that collection instead. For example, a loop with the pattern `k` over the
/// keys of a map becomes one with `(k, _)` over its entries.
fn fuse_projection(pat: &mut Pat, source: &mut Expr) {
    while let ExprKind::Each(outer, first, body) = &without_conversions(source).kind
        && let Some(part) = singleton_local(body)
        && let Some(fused) = substitute_in_pattern(outer, part, pat)
        // A fold needs a list, so a list is not replaced by a bag or the reverse.
        && std::mem::discriminant(&first.ty) == std::mem::discriminant(&source.ty)
    {
        *pat = fused;
        *source = (**first).clone();
    }
}

/// Returns `pat` with `by` in place of `local`, and `_` in place of everything else. Returns `None`
/// if `pat` does not bind `local`.
fn substitute_in_pattern(pat: &Pat, local: LocalId, by: &Pat) -> Option<Pat> {
    match pat {
        Pat::Local(id) if *id == local => Some(by.clone()),
        Pat::Local(_) | Pat::Wild => None,
        Pat::Tuple(parts) => parts.iter().enumerate().find_map(|(at, part)| {
            let part = substitute_in_pattern(part, local, by)?;
            let part_at = |place| if place == at { part.clone() } else { Pat::Wild };
            Some(if part == Pat::Wild {
                part
            } else {
                Pat::Tuple((0..parts.len()).map(part_at).collect())
            })
        }),
    }
}

/// If `list` is `case option of inl x => [x] of inr _ => []`, returns `option`.
fn as_option_to_list(list: &Expr) -> Option<&Expr> {
    let ExprKind::Case(option, arms) = &without_conversions(list).kind else { return None };
    let [(Shape::Inl(Pat::Local(content)), some), (Shape::Inr(_), none)] = &arms[..] else {
        return None;
    };
    let is_empty = matches!(&none.kind, ExprKind::List(it) | ExprKind::Bag(it) if it.is_empty());
    (is_empty && singleton_local(some) == Some(*content)).then_some(option)
}

/// Builds `case option of inl pat => some of inr _ => none`.
fn match_on_option(option: &Expr, pat: &Pat, some: Expr, none: Expr) -> ExprKind {
    let arms = vec![(Shape::Inl(pat.clone()), some), (Shape::Inr(Pat::Wild), none)];
    ExprKind::Case(option.clone().into(), arms)
}

/// If `fold` copies some entries of a map into an empty map, makes it start from the full map and
/// remove the other entries instead.
fn rewrite_selection_as_removal(fold: &mut Fold) {
    let (Pat::Local(state), Pat::Tuple(entry)) = (&fold.state, &fold.element) else { return };
    let ExprKind::If(condition, yes, no) = &mut fold.step.kind else { return };
    let (
        ExprKind::Primitive(Primitive::MapEntries, of),
        ExprKind::Primitive(Primitive::MapPut, put),
    ) = (&fold.list.kind, &yes.kind)
    else {
        return;
    };
    let ([map], [key, value, rest], [own_key, own_value @ ..]) = (&of[..], &put[..], &entry[..])
    else {
        return;
    };
    let is_state = |kind: &ExprKind| *kind == ExprKind::Local(*state);
    let is_same_value = match own_value {
        [only] => rebuilds_matched_value(only, value),
        parts => rebuilds_matched_value(&Pat::Tuple(parts.to_vec()), value),
    };
    let is_selection = matches!(fold.start.kind, ExprKind::Primitive(Primitive::MapEmpty, _))
        && map.ty == fold.start.ty
        && map.is_path()
        && rebuilds_matched_value(own_key, key)
        && is_same_value
        && is_state(&rest.kind)
        && is_state(&no.kind)
        && !visit::any_subexpr(condition, &is_state);
    if is_selection {
        let removed = ExprKind::Primitive(Primitive::MapRemove, vec![key.clone(), rest.clone()]);
        fold.start = map.clone();
        yes.kind = std::mem::replace(&mut no.kind, removed);
    }
}

/// Returns whether `expr` rebuilds exactly the value that `pat` has matched, as `(a, b)` does for
/// the pattern `(a, b)`.
fn rebuilds_matched_value(pat: &Pat, expr: &Expr) -> bool {
    match (pat, &expr.kind) {
        (_, ExprKind::Unit) => true,
        (Pat::Local(id), ExprKind::Local(read)) => id == read,
        (Pat::Tuple(pats), ExprKind::Tuple(parts)) => {
            pats.len() == parts.len()
                && pats.iter().zip(parts).all(|(a, b)| rebuilds_matched_value(a, b))
        }
        _ => false,
    }
}

/// If `collection` is the literal `[x]` or `{x}` for a local `x`, returns that local.
fn singleton_local(collection: &Expr) -> Option<LocalId> {
    let (ExprKind::List(parts) | ExprKind::Bag(parts)) = &collection.kind else { return None };
    if let [Expr { kind: ExprKind::Local(id), .. }] = parts[..] { Some(id) } else { None }
}

/// Returns `expr` without its outer conversions between lists and bags.
fn without_conversions(expr: &Expr) -> &Expr {
    match &expr.kind {
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => without_conversions(inner),
        _ => expr,
    }
}

/// Replaces each read of `local` in `expr` with `by`.
fn substitute_local(expr: &mut Expr, local: LocalId, by: &Expr) {
    if expr.kind == ExprKind::Local(local) {
        *expr = by.clone();
    } else {
        for part in visit::parts_mut(expr) {
            substitute_local(part, local, by);
        }
    }
}
