//! Type-checks map and set literals, and desugars them to calls of library functions.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_syntax::ast::{self, Literal};

use super::Infer;
use super::reason::Reason;
use crate::hir::{ConstantId, Expr, ExprKind};
use crate::prelude::MAKE_MAP;
use crate::problems;
use crate::ty::{Con, TyId, View};

/// The maximum number of entries that are put into a map one by one. A larger map is built from a
/// list, so that the tree stays shallow.
const PUT_MAX: usize = 16;

/// A key and its value in a map literal. The value is `None` for an element of a set literal.
type Entry<'e> = (&'e ast::Expr, Option<&'e ast::Expr>);

impl Infer {
    /// Type-checks the map literal `{a -> x; b -> y}` or the set literal `{| a; b |}`, and desugars
    /// it to library calls. A set is a map whose values are `()`.
    pub(super) fn check_map_literal(
        &mut self,
        expr: &ast::Expr,
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let span = expr.span;
        let entries: Vec<Entry<'_>> = match &expr.kind {
            ast::ExprKind::Map(entries) => {
                entries.iter().map(|(key, value)| (key, Some(value))).collect()
            }
            ast::ExprKind::Set(keys) => keys.iter().map(|key| (key, None)).collect(),
            _ => return self.error_expr(span),
        };
        let (Some(empty), Some(put)) =
            (self.library_primitive(span, "map-empty"), self.library_primitive(span, "map-put"))
        else {
            return self.report_unknown_name(span, MAKE_MAP);
        };
        let (key, rest) = self.split_function_type(put.ty);
        let (value, step) = self.split_function_type(rest);
        let same = self.hir.types.arrow(empty.ty, empty.ty);
        self.unify(span, step, same, &None);
        // The parts are checked against the expected type. If that type is not a map, the whole
        // expression is reported below.
        let fits = self.hir.types.unify(expected, empty.ty).is_ok();
        self.reject_duplicate_keys(&entries);
        let entries = self.check_map_entries(&entries, key, value);
        let apply = |function: Expr, argument: Expr, ty| {
            let span = function.span.to(argument.span);
            Expr { kind: ExprKind::Apply(function.into(), argument.into()), ty, span }
        };
        let map = empty.ty;
        let made = if entries.len() > PUT_MAX {
            let (function, pairs) = self.build_map_from_list(span, entries, map);
            apply(function, pairs, map)
        } else {
            entries.into_iter().fold(empty, |made, (key, value)| {
                let put = apply(apply(put.clone(), key, rest), value, step);
                Expr { span, ..apply(put, made, map) }
            })
        };
        if fits { made } else { self.coerce_to(made, expected, reason) }
    }

    /// Builds a reference to the library's primitive constant `name`, or returns `None` if the tree
    /// does not contain it.
    fn library_primitive(&mut self, span: Span, name: &str) -> Option<Expr> {
        let is_it = |constant: &crate::hir::Constant| constant.library && constant.name == name;
        let place = self.hir.constants.iter().position(is_it)?;
        Some(self.build_constant_ref(span, ConstantId(place as u32)))
    }

    /// Returns the parameter type and the result type of `ty`, which must be a function type.
    fn split_function_type(&self, ty: TyId) -> (TyId, TyId) {
        match self.hir.types.view(ty) {
            View::Con(Con::Arrow, &[from, to]) => (from, to),
            _ => unreachable!("the library declares it as a function"),
        }
    }

    /// Type-checks the `entries` of a map or set literal against the types `key` and `value`. Each
    /// element of a set is paired with `()`.
    fn check_map_entries(
        &mut self,
        entries: &[Entry<'_>],
        key: TyId,
        value: TyId,
    ) -> Vec<(Expr, Expr)> {
        let mut first_key: Reason = None;
        let mut first_value: Reason = None;
        let mut checked = Vec::new();
        for (own_key, own_value) in entries {
            let own_key = self.check_expr(own_key, key, &first_key);
            let own_value = match own_value {
                Some(own_value) => self.check_expr(own_value, value, &first_value),
                None => {
                    let nothing = self.expr_of_atomic_type(own_key.span, ExprKind::Unit, Con::Unit);
                    self.coerce_to(nothing, value, &None)
                }
            };
            let first = match entries {
                [(_, None), ..] => "the first element has this type",
                _ => "the first key has this type",
            };
            first_key = first_key.or(Some((own_key.span, first.into())));
            first_value =
                first_value.or(Some((own_value.span, "the first value has this type".into())));
            checked.push((own_key, own_value));
        }
        checked
    }

    /// Returns the library function that builds a map from a list of pairs, and `entries` as such a
    /// list.
    fn build_map_from_list(
        &mut self,
        span: Span,
        entries: Vec<(Expr, Expr)>,
        map: TyId,
    ) -> (Expr, Expr) {
        let function = self.library_value(span, MAKE_MAP);
        let (list, made) = self.split_function_type(function.ty);
        self.unify(span, map, made, &None);
        let View::Con(Con::List, &[pair]) = self.hir.types.view(list) else {
            unreachable!("the library declares that it takes a list")
        };
        let pairs = entries.into_iter().map(|(key, value)| {
            let span = key.span.to(value.span);
            Expr { kind: ExprKind::Tuple(vec![key, value]), ty: pair, span }
        });
        let pairs = Expr { kind: ExprKind::List(pairs.collect()), ty: list, span };
        (function, pairs)
    }

    /// Reports each key that occurs twice in a map literal, since one of its values would be lost.
    fn reject_duplicate_keys(&mut self, entries: &[Entry<'_>]) {
        let mut first: BTreeMap<String, Span> = BTreeMap::new();
        for (key, _) in entries.iter().filter(|(_, value)| value.is_some()) {
            let Some(words) = canonical_key_text(key) else { continue };
            if let Some(first) = first.get(&words) {
                self.report(problems::duplicate_key(key.span, *first));
            } else {
                first.insert(words, key.span);
            }
        }
    }
}

/// Returns a canonical string for `key` if it consists only of names and literals. Keys with equal
/// strings are certainly equal.
fn canonical_key_text(key: &ast::Expr) -> Option<String> {
    let all = |parts: &[ast::Expr]| {
        let parts: Option<Vec<_>> = parts.iter().map(canonical_key_text).collect();
        Some(parts?.join(", "))
    };
    Some(match &key.kind {
        ast::ExprKind::Name(name) => name.text.to_string(),
        ast::ExprKind::Lit(literal) => match literal {
            Literal::Int(value) => value.to_string(),
            other => format!("{other:?}"),
        },
        ast::ExprKind::Unit => "()".to_owned(),
        ast::ExprKind::Tuple(parts) => format!("({})", all(parts)?),
        ast::ExprKind::List(parts) => format!("[{}]", all(parts)?),
        ast::ExprKind::Apply(function, argument) => {
            format!("({} {})", canonical_key_text(function)?, canonical_key_text(argument)?)
        }
        _ => return None,
    })
}
