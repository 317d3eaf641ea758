//! Comprehensions and bounded quantifiers (`expressions.md` of the manual).
//!
//! They are desugared to the library's loops: one loop for each generator, with the later clauses
//! nested inside. A bounded quantifier over a proposition becomes a quantifier over the element
//! type, guarded by a membership test.

use evc_base::Span;
use evc_syntax::ast::{self, Collected, Quantifier};

use super::build::build_if;
use super::waiting::{Need, Waiting};
use super::{Infer, Reason};
use crate::hir::{Builtin, Connective, Expr, ExprKind, Pat, PatKind, Spelling};
use crate::prelude::{FLAT_MAP, FOLD};
use crate::ty::{Con, TyId, View};

/// A type-checked clause of a comprehension or bounded quantifier.
enum Clause {
    /// A generator `p in xs`, with its pattern and the list of values that it iterates over.
    Generator(Pat, Expr),
    Condition(Expr),
}

impl Infer {
    /// Type-checks `clauses` and binds their variables in the current scope. `needs_order` is set
    /// if the result is a list.
    fn check_clauses(&mut self, clauses: &[ast::Clause], needs_order: bool) -> Vec<Clause> {
        let clause = |clause: &ast::Clause| match clause {
            ast::Clause::Generator(pattern, source) => {
                self.check_generator(pattern, source, needs_order)
            }
            ast::Clause::Condition(condition) => {
                Clause::Condition(self.check_bool(condition, "a condition is a `Bool`"))
            }
        };
        clauses.iter().map(clause).collect()
    }

    /// Type-checks the generator `pattern in source`. The element type is resolved once the type of
    /// `source` is known.
    fn check_generator(
        &mut self,
        pattern: &ast::Pattern,
        source: &ast::Expr,
        is_list: bool,
    ) -> Clause {
        let source = self.infer_expr(source);
        let span = source.span;
        let result = self.fresh_type();
        if !matches!(source.kind, ExprKind::Error) {
            let need = Need::Values { pattern: pattern.span, needs_order: is_list };
            self.resolve_or_postpone(Waiting { subject: source.ty, span, need, result });
        }
        let why = Some((span, "the collection has values of this type".into()));
        let pat = self.check_binding_pattern(pattern, result, &why);
        let ty = self.hir.types.con(Con::List, [result]);
        Clause::Generator(pat, Expr { kind: ExprKind::Elements(source.into()), ty, span })
    }

    /// Type-checks a list, bag, set or map comprehension such as `{e | c, …}` against `expected`,
    /// and desugars it to loops.
    pub(super) fn check_comprehension(
        &mut self,
        span: Span,
        collected: &Collected,
        clauses: &[ast::Clause],
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let element = self.fresh_type();
        let value = match collected {
            Collected::Set(_) => self.atomic_type(Con::Unit),
            _ => self.fresh_type(),
        };
        let empty = match collected {
            Collected::List(_) => self.build_collection(span, Con::List, element, Vec::new()),
            Collected::Bag(_) => self.build_collection(span, Con::Bag, element, Vec::new()),
            Collected::Set(_) | Collected::Map(..) => self.build_empty_map(span, element, value),
        };
        // The elements are checked against the expected type. If a different kind of collection is
        // expected, the mismatch is reported below.
        let fits = self.hir.types.unify(expected, empty.ty).is_ok();
        let inside = if fits { reason } else { &None };
        let mark = self.scope.mark();
        let clauses = self.check_clauses(clauses, matches!(collected, Collected::List(_)));
        let made = match collected {
            Collected::List(member) | Collected::Bag(member) => {
                let member = self.check_expr(member, element, inside);
                self.desugar_to_flat_map(clauses.into_iter(), member, empty)
            }
            Collected::Set(key) => {
                let key = self.check_expr(key, element, inside);
                let unit = self.expr_of_atomic_type(key.span, ExprKind::Unit, Con::Unit);
                self.desugar_to_map_inserts(clauses.into_iter(), [key, unit], empty)
            }
            Collected::Map(key, mapped) => {
                let entry =
                    [self.check_expr(key, element, inside), self.check_expr(mapped, value, inside)];
                self.desugar_to_map_inserts(clauses.into_iter(), entry, empty)
            }
        };
        self.scope.leave(mark);
        if fits { made } else { self.coerce_to(made, expected, reason) }
    }

    /// Builds a list literal from `parts` if `con` is `List`, and a bag literal otherwise.
    fn build_collection(&mut self, span: Span, con: Con, element: TyId, parts: Vec<Expr>) -> Expr {
        let kind = if con == Con::List { ExprKind::List(parts) } else { ExprKind::Bag(parts) };
        Expr { kind, ty: self.hir.types.con(con, [element]), span }
    }

    /// Builds the library's empty map with the types `key` and `value`.
    fn build_empty_map(&mut self, span: Span, key: TyId, value: TyId) -> Expr {
        let empty = self.library_value(span, "map-empty");
        if let View::Con(_, &[own_key, own_value]) = self.hir.types.view(empty.ty) {
            self.unify(span, own_key, key, &None);
            self.unify(span, own_value, value, &None);
        }
        empty
    }

    /// Desugars a list or bag comprehension to nested flat-maps and conditionals. The result is the
    /// same kind of collection as `empty`. For example, `[e | x in xs, c]` becomes a flat-map of
    /// `\x. if c then [e] else []` over `xs`.
    fn desugar_to_flat_map(
        &mut self,
        mut clauses: impl Iterator<Item = Clause>,
        element: Expr,
        empty: Expr,
    ) -> Expr {
        let span = empty.span;
        let is_bag = matches!(empty.kind, ExprKind::Bag(_));
        match clauses.next() {
            None if is_bag => Expr { kind: ExprKind::Bag(vec![element]), ..empty },
            None => Expr { kind: ExprKind::List(vec![element]), ..empty },
            Some(Clause::Condition(condition)) => {
                let rest = self.desugar_to_flat_map(clauses, element, empty.clone());
                build_if(span, condition, rest, empty)
            }
            Some(Clause::Generator(pat, values)) => {
                let View::Con(_, &[ty]) = self.hir.types.view(empty.ty) else {
                    panic!("a list or bag has a type of elements");
                };
                let none = self.build_collection(span, Con::List, ty, Vec::new());
                let rest = self.desugar_to_flat_map(clauses, element, none);
                let each = self.build_lambda(pat, rest);
                let flat_map = self.library_value(span, FLAT_MAP);
                let list = self.build_call(span, flat_map, [each, values]);
                if is_bag { Expr { kind: ExprKind::ToBag(list.into()), ..empty } } else { list }
            }
        }
    }

    /// Desugars a set or map comprehension to nested folds that start from `map` and insert `key`
    /// and `value` for each combination of values that satisfies `clauses`.
    fn desugar_to_map_inserts(
        &mut self,
        mut clauses: impl Iterator<Item = Clause>,
        [key, value]: [Expr; 2],
        map: Expr,
    ) -> Expr {
        let span = map.span;
        match clauses.next() {
            None => {
                let put = self.library_value(key.span, "map-put");
                self.build_call(span, put, [key, value, map])
            }
            Some(Clause::Condition(condition)) => {
                let rest = self.desugar_to_map_inserts(clauses, [key, value], map.clone());
                build_if(span, condition, rest, map)
            }
            Some(Clause::Generator(pat, values)) => {
                let (state, so_far) = self.fresh_variable(span, "entries", map.ty);
                let rest = self.desugar_to_map_inserts(clauses, [key, value], so_far);
                self.build_fold(span, [state, pat], rest, map, values)
            }
        }
    }

    /// Builds the fold `list_accum (\state. \element. step) start list`.
    fn build_fold(
        &mut self,
        span: Span,
        [state, element]: [Pat; 2],
        step: Expr,
        start: Expr,
        list: Expr,
    ) -> Expr {
        let step = self.build_lambda(element, step);
        let step = self.build_lambda(state, step);
        let fold = self.library_value(span, FOLD);
        self.build_call(span, fold, [step, start, list])
    }

    /// Type-checks and desugars `forall c, … : e` or `exists c, … : e`. The result is a `Prop` if
    /// `e` is a `Prop` or `wanted` is `Prop`, and a `Bool` otherwise.
    pub(super) fn check_bounded_quantifier(
        &mut self,
        span: Span,
        quantifier: Quantifier,
        clauses: &[ast::Clause],
        body: &ast::Expr,
        wanted: Option<Con>,
    ) -> Expr {
        let mark = self.scope.mark();
        let clauses = self.check_clauses(clauses, false);
        let why = "the body of a quantifier is a `Bool`";
        let body = match wanted {
            Some(Con::Prop) => self.check_proposition(body),
            Some(_) => self.check_bool(body, why),
            None => self.infer_expr(body),
        };
        self.scope.leave(mark);
        if !matches!(self.hir.types.view(body.ty), View::Con(Con::Prop, _)) {
            let bool = self.atomic_type(Con::Bool);
            let body = self.coerce_to(body, bool, &Some((span, why.into())));
            return self.desugar_bool_quantifier(span, quantifier, clauses, body);
        }
        match self.proposition_as_boolean(&body) {
            Some(body) => {
                let decided = self.desugar_bool_quantifier(span, quantifier, clauses, body);
                self.coerce_to_proposition(decided)
            }
            None => self.desugar_prop_quantifier(span, quantifier, clauses, body),
        }
    }

    /// Converts `proposition` to an equivalent `Bool` expression, if it consists only of booleans
    /// joined by connectives. For example, `a => b` becomes `(not a) or b`.
    fn proposition_as_boolean(&mut self, proposition: &Expr) -> Option<Expr> {
        let span = proposition.span;
        let kind = match &proposition.kind {
            ExprKind::Holds(condition) => return Some((**condition).clone()),
            ExprKind::Logic(connective, a, b) if !connective.is_boolean() => {
                let a = self.proposition_as_boolean(a)?;
                let b = self.proposition_as_boolean(b)?;
                match connective {
                    Connective::And(_) => boolean_and(a, b),
                    Connective::Or(_) => boolean_or(a, b),
                    Connective::Implies => boolean_or(self.build_builtin_call(Builtin::Not, a), b),
                    Connective::Iff => {
                        let equal = self.build_builtin_ref(span, Builtin::Equal);
                        return Some(self.build_call(span, equal, [a, b]));
                    }
                }
            }
            _ => return None,
        };
        Some(self.expr_of_atomic_type(span, kind, Con::Bool))
    }

    /// Desugars a bounded quantifier with a `Bool` body to folds. The body is not evaluated again
    /// once an element has decided the result.
    fn desugar_bool_quantifier(
        &mut self,
        span: Span,
        quantifier: Quantifier,
        clauses: Vec<Clause>,
        body: Expr,
    ) -> Expr {
        let is_all = quantifier == Quantifier::Forall;
        let bool = self.atomic_type(Con::Bool);
        clauses.into_iter().rev().fold(body, |rest, clause| {
            let expr = |kind| Expr { kind, ty: bool, span };
            match clause {
                Clause::Condition(condition) if is_all => {
                    expr(boolean_or(self.build_builtin_call(Builtin::Not, condition), rest))
                }
                Clause::Condition(condition) => expr(boolean_and(condition, rest)),
                Clause::Generator(pat, values) => {
                    let name = if is_all { "holds" } else { "found" };
                    let (state, so_far) = self.fresh_variable(span, name, bool);
                    let step = expr(if is_all {
                        boolean_and(so_far, rest)
                    } else {
                        boolean_or(so_far, rest)
                    });
                    self.build_fold(span, [state, pat], step, expr(ExprKind::Bool(is_all)), values)
                }
            }
        })
    }

    /// Desugars a bounded quantifier with a `Prop` body to a quantifier over the element type. For
    /// example, `forall x in xs : P` becomes "for all `x`, if `x` is a member of `xs`, then `P`".
    fn desugar_prop_quantifier(
        &mut self,
        span: Span,
        quantifier: Quantifier,
        clauses: Vec<Clause>,
        body: Expr,
    ) -> Expr {
        let connective = match quantifier {
            Quantifier::Forall => Connective::Implies,
            Quantifier::Exists => Connective::And(Spelling::Logical),
        };
        clauses.into_iter().rev().fold(body, |mut rest, clause| {
            let mut variables = Vec::new();
            let bound = match clause {
                Clause::Condition(condition) => condition,
                Clause::Generator(pat, values) => {
                    let value = if covers_whole_value(&pat) {
                        self.pattern_to_expr(&pat, &mut variables)
                    } else {
                        let (whole, value) = self.fresh_variable(pat.span, "element", pat.ty);
                        whole.for_each_variable(&mut |id| variables.push(id));
                        let kind = ExprKind::Let(pat.into(), value.clone().into(), rest.into());
                        rest = self.expr_of_atomic_type(span, kind, Con::Prop);
                        value
                    };
                    let place = value.span.to(values.span);
                    self.expr_of_atomic_type(
                        place,
                        ExprKind::Member(value.into(), values.into()),
                        Con::Bool,
                    )
                }
            };
            let bound =
                self.expr_of_atomic_type(bound.span, ExprKind::Holds(bound.into()), Con::Prop);
            let kind = ExprKind::Logic(connective, bound.into(), rest.into());
            let body = self.expr_of_atomic_type(span, kind, Con::Prop);
            if variables.is_empty() {
                return body;
            }
            self.expr_of_atomic_type(
                span,
                ExprKind::Quantified(quantifier, variables, body.into()),
                Con::Prop,
            )
        })
    }
}

/// Returns whether `pat` covers every component of the matched value. That excludes record
/// patterns, which may omit fields.
fn covers_whole_value(pat: &Pat) -> bool {
    match &pat.kind {
        PatKind::Record(_) => false,
        PatKind::Tuple(parts) => parts.iter().all(covers_whole_value),
        _ => true,
    }
}

/// Builds the boolean conjunction `a & b`.
fn boolean_and(a: Expr, b: Expr) -> ExprKind {
    ExprKind::Logic(Connective::BOOLEAN_AND, a.into(), b.into())
}

/// Builds the boolean disjunction `a or b`.
fn boolean_or(a: Expr, b: Expr) -> ExprKind {
    ExprKind::Logic(Connective::BOOLEAN_OR, a.into(), b.into())
}
