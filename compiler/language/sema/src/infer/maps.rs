//! Maps and sets that are written out. They stand for applications of the library.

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

/// A key and its value; an element of a set has none.
type Entry<'e> = (&'e ast::Expr, Option<&'e ast::Expr>);

impl Infer {
    /// `{a -> x; b -> y}` or `{| a; b |}`, which binds its elements to `()`.
    pub(super) fn map(&mut self, expr: &ast::Expr, expected: TyId, reason: &Reason) -> Expr {
        let span = expr.span;
        let entries: Vec<Entry<'_>> = match &expr.kind {
            ast::ExprKind::Map(entries) => {
                entries.iter().map(|(key, value)| (key, Some(value))).collect()
            }
            ast::ExprKind::Set(keys) => keys.iter().map(|key| (key, None)).collect(),
            _ => return self.error(span),
        };
        let (Some(empty), Some(put)) =
            (self.primitive(span, "map-empty"), self.primitive(span, "map-put"))
        else {
            return self.undeclared(span, MAKE_MAP);
        };
        let (key, rest) = self.ends(put.ty);
        let (value, step) = self.ends(rest);
        let same = self.hir.types.arrow(empty.ty, empty.ty);
        self.unify(span, step, same, &None);
        // The parts are checked against the expected type. If that type is not a map, the whole
        // expression is reported below.
        let fits = self.hir.types.unify(expected, empty.ty).is_ok();
        self.once_each(&entries);
        let entries = self.entries(&entries, key, value);
        let apply = |function: Expr, argument: Expr, ty| {
            let span = function.span.to(argument.span);
            Expr { kind: ExprKind::Apply(function.into(), argument.into()), ty, span }
        };
        let map = empty.ty;
        let made = if entries.len() > PUT_MAX {
            let (function, pairs) = self.of_list(span, entries, map);
            apply(function, pairs, map)
        } else {
            entries.into_iter().fold(empty, |made, (key, value)| {
                let put = apply(apply(put.clone(), key, rest), value, step);
                Expr { span, ..apply(put, made, map) }
            })
        };
        if fits { made } else { self.fit(made, expected, reason) }
    }

    /// A constant of the library.
    fn primitive(&mut self, span: Span, name: &str) -> Option<Expr> {
        let is_it = |constant: &crate::hir::Constant| constant.library && constant.name == name;
        let place = self.hir.constants.iter().position(is_it)?;
        Some(self.constant_value(span, ConstantId(place as u32)))
    }

    /// The argument type and the result type of a function.
    fn ends(&self, ty: TyId) -> (TyId, TyId) {
        match self.hir.types.view(ty) {
            View::Con(Con::Arrow, &[from, to]) => (from, to),
            _ => unreachable!("the library declares it as a function"),
        }
    }

    /// The keys and values of a map, each of the same type as the first, or the elements of a set.
    fn entries(&mut self, entries: &[Entry<'_>], key: TyId, value: TyId) -> Vec<(Expr, Expr)> {
        let mut first_key: Reason = None;
        let mut first_value: Reason = None;
        let mut checked = Vec::new();
        for (own_key, own_value) in entries {
            let own_key = self.check(own_key, key, &first_key);
            let own_value = match own_value {
                Some(own_value) => self.check(own_value, value, &first_value),
                None => {
                    let nothing = self.constant(own_key.span, ExprKind::Unit, Con::Unit);
                    self.fit(nothing, value, &None)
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

    /// The function that converts a list to a map, and the entries as a list.
    fn of_list(&mut self, span: Span, entries: Vec<(Expr, Expr)>, map: TyId) -> (Expr, Expr) {
        let function = self.library_value(span, MAKE_MAP);
        let (list, made) = self.ends(function.ty);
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

    /// Reports the keys of a map that are written twice: one of their values would be lost.
    fn once_each(&mut self, entries: &[Entry<'_>]) {
        let mut first: BTreeMap<String, Span> = BTreeMap::new();
        for (key, _) in entries.iter().filter(|(_, value)| value.is_some()) {
            let Some(words) = words(key) else { continue };
            if let Some(first) = first.get(&words) {
                self.report(problems::key_twice(key.span, *first));
            } else {
                first.insert(words, key.span);
            }
        }
    }
}

/// The text of a key, if it is made of names and literals. Keys with equal texts are certainly
/// equal.
fn words(key: &ast::Expr) -> Option<String> {
    let all = |parts: &[ast::Expr]| {
        let parts: Option<Vec<_>> = parts.iter().map(words).collect();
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
            format!("({} {})", words(function)?, words(argument)?)
        }
        _ => return None,
    })
}
