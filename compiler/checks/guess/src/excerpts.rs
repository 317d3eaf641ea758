//! Extracts *excerpts* from a specification: the tests and function calls that can be applied to a
//! state.
//!
//! The handler `let votes = set-add voter s.votes in if 2 * set-size votes > bag-size nodes …` has
//! the excerpt `2 * set-size $0 > bag-size nodes`, which applies to each set of locations.

use std::collections::BTreeSet;

use evc_base::{SourceMap, Span};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Builtin, DefId, Expr, ExprKind, Hir, LocalId};

/// The library functions that return the size of a collection.
const SIZES: [&str; 4] = ["set-size", "map-size", "bag-size", "length"];

/// The library function into which a quantifier over a collection is translated.
const FOLD: &str = "list_accum";

/// An expression of the specification, with holes where it uses variables from outside.
pub(crate) struct Excerpt<'h> {
    pub(crate) expr: &'h Expr,
    pub(crate) text: String,
    /// The expression that each hole replaces, indexed by hole number.
    pub(crate) holes: Vec<&'h Expr>,
    /// The number of the only hole for a record or a collection, if there is one. The other holes
    /// are for integers, locations and the like.
    pub(crate) structured: Option<usize>,
}

/// Returns the excerpts in `definitions`. The body of a function is skipped if a call of that
/// function is an excerpt.
pub(crate) fn collect_excerpts<'h>(
    hir: &'h Hir,
    sources: &SourceMap,
    definitions: &BTreeSet<DefId>,
) -> Vec<Excerpt<'h>> {
    let mut collector = Collector { hir, sources, called: BTreeSet::new(), found: Vec::new() };
    // A caller comes after the function that it calls.
    for id in definitions.iter().rev() {
        if collector.is_own_definition(*id) && !collector.called.contains(id) {
            collector.collect_from(&hir[*id].body);
        }
    }
    collector.found
}

/// Returns whether the values of `ty` have no parts and can be compared, like integers and
/// locations.
pub(crate) fn is_scalar(hir: &Hir, ty: TyId) -> bool {
    match hir.types.view(ty) {
        View::Con(Con::Int | Con::Nat | Con::Loc | Con::Tok | Con::String, _) => true,
        View::Con(Con::Named(id, _), _) => {
            matches!(hir[*id].kind, evc_hir::TypeDefKind::Parameter { .. })
        }
        _ => false,
    }
}

struct Collector<'h, 's> {
    hir: &'h Hir,
    sources: &'s SourceMap,
    /// The functions whose calls are excerpts.
    called: BTreeSet<DefId>,
    found: Vec<Excerpt<'h>>,
}

impl<'h> Collector<'h, '_> {
    /// Returns whether the specification itself contains the definition `id`, rather than the
    /// library or an included file.
    fn is_own_definition(&self, id: DefId) -> bool {
        id.0 as usize >= self.hir.library && self.hir[id].include.is_none()
    }

    fn is_bool(&self, expr: &Expr) -> bool {
        matches!(self.hir.types.view(expr.ty), View::Con(Con::Bool, _))
    }

    /// Collects the outermost excerpts in `expr`, and the excerpts inside their holes.
    fn collect_from(&mut self, expr: &'h Expr) {
        let Some(excerpt) =
            self.is_worth_extracting(expr).then(|| self.extract_excerpt(expr)).flatten()
        else {
            return expr.for_each_child(&mut |child| self.collect_from(child));
        };
        if let ExprKind::Global(id, _) = expr.head_and_args().0.kind {
            self.called.insert(id);
        }
        for hole in &excerpt.holes {
            self.collect_from(hole);
        }
        if self.found.iter().all(|known| known.text != excerpt.text) {
            self.found.push(excerpt);
        }
    }

    /// Returns whether `expr` is worth an excerpt, because it tests more of a value than patterns
    /// can: it calls an own function or `map-get`, quantifies over a collection, or compares a
    /// size.
    fn is_worth_extracting(&self, expr: &Expr) -> bool {
        let is_no_data = |view: View<'_>| match view {
            View::Con(con, _) => matches!(con, Con::Arrow | Con::Class | Con::Msg | Con::Prop),
            _ => true,
        };
        let is_data = !self.hir.types.any_part(expr.ty, &is_no_data);
        let (function, arguments) = expr.head_and_args();
        let is_call = is_data && !arguments.is_empty();
        is_call
            && match function.kind {
                ExprKind::Global(id, _) if self.is_own_definition(id) => true,
                ExprKind::Global(id, _) => {
                    let name = &self.hir[id].name;
                    name == "map-get" || name == FOLD && self.is_bool(expr)
                }
                ExprKind::Builtin(Builtin::Not) => false,
                ExprKind::Builtin(_) => self.is_bool(expr) && self.counts_collection(expr),
                _ => false,
            }
    }

    /// Returns whether `expr` uses a library function for the size of a collection.
    fn counts_collection(&self, expr: &Expr) -> bool {
        let mut counts = false;
        expr.for_each_subexpr(&mut |part| {
            if let ExprKind::Global(id, _) = part.kind {
                counts |= SIZES.contains(&self.hir[id].name.as_str());
            }
        });
        counts
    }

    /// Turns `expr` into an excerpt, with holes for the values that come from outside. For example,
    /// `set-size votes > n` becomes `set-size $0 > $1` if both names are local. Returns `None` if
    /// it has no hole, or several for records or collections.
    fn extract_excerpt(&self, expr: &'h Expr) -> Option<Excerpt<'h>> {
        let mut places = Vec::new();
        let outer = expr.free_variables();
        expr.for_each_child(&mut |child| self.find_holes(child, &outer, &mut places));
        places.sort_by_key(|hole| hole.span.start);
        places.dedup_by_key(|hole| hole.span);
        let quote = |start: u32, end: u32| {
            let is_inside = expr.span.start <= start && start <= end && end <= expr.span.end;
            is_inside.then(|| self.sources.text(Span { start, end, ..expr.span }))
        };
        let mut holes: Vec<&Expr> = Vec::new();
        let mut text = String::new();
        let mut position = expr.span.start;
        for place in places {
            let own = quote(place.span.start, place.span.end)?;
            let known = holes.iter().position(|hole| self.sources.text(hole.span) == own);
            let number = known.unwrap_or(holes.len());
            holes.extend(known.is_none().then_some(place));
            text += &format!("{}${number}", quote(position, place.span.start)?);
            position = place.span.end;
        }
        text += quote(position, expr.span.end)?;
        let mut structured = (0..holes.len()).filter(|at| !is_scalar(self.hir, holes[*at].ty));
        let (structured, None) = (structured.next(), structured.next()) else { return None };
        let is_useful = match structured {
            // A function that returns its argument's type computes the next state.
            Some(hole) => !self.hir.types.is_same(holes[hole].ty, expr.ty),
            None => !holes.is_empty() && self.is_bool(expr),
        };
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        is_useful.then_some(Excerpt { expr, text, holes, structured })
    }

    /// Appends to `holes` the largest values in `expr` that depend only on the `outer` variables.
    fn find_holes(&self, expr: &'h Expr, outer: &BTreeSet<LocalId>, holes: &mut Vec<&'h Expr>) {
        let variables = expr.free_variables();
        if variables.is_disjoint(outer) {
            return;
        }
        let is_hole = match &expr.kind {
            ExprKind::Local(..) | ExprKind::Access(..) => true,
            // A comprehension is an application too, but its function has the span of the whole.
            ExprKind::Apply(..) => {
                self.hir.library_type(expr.ty).is_some() && expr.head_and_args().0.span != expr.span
            }
            _ => false,
        };
        if is_hole && variables.is_subset(outer) {
            holes.push(expr);
        } else {
            expr.for_each_child(&mut |child| self.find_holes(child, outer, holes));
        }
    }
}
