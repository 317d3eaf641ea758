//! Comprehensions and bounded quantifiers (`expressions.md` of the manual).
//!
//! They stand for loops of the library: one loop for each generator, with the later clauses inside.
//! A quantifier of a proposition stands for a quantifier over a type, bounded by membership.

use evc_base::Span;
use evc_syntax::ast::{self, Collected, Quantifier};

use super::build::conditional;
use super::waiting::{Need, Waiting};
use super::{Infer, Reason};
use crate::hir::{Builtin, Connective, Expr, ExprKind, Pat, PatKind, Spelling};
use crate::prelude::{FLAT_MAP, FOLD};
use crate::ty::{Con, TyId, View};

/// A clause with its types.
enum Clause {
    /// A pattern, and the list of the values that it takes.
    Generator(Pat, Expr),
    Condition(Expr),
}

impl Infer {
    /// Checks clauses, and binds their variables in the current scope.
    fn clauses(&mut self, clauses: &[ast::Clause], needs_order: bool) -> Vec<Clause> {
        let clause = |clause: &ast::Clause| match clause {
            ast::Clause::Generator(pattern, source) => self.generator(pattern, source, needs_order),
            ast::Clause::Condition(condition) => {
                Clause::Condition(self.check_bool(condition, "a condition is a `Bool`"))
            }
        };
        clauses.iter().map(clause).collect()
    }

    /// `p in xs`
    fn generator(&mut self, pattern: &ast::Pattern, source: &ast::Expr, is_list: bool) -> Clause {
        let source = self.infer(source);
        let span = source.span;
        let result = self.fresh();
        if !matches!(source.kind, ExprKind::Error) {
            let need = Need::Values { pattern: pattern.span, needs_order: is_list };
            self.wait_for(Waiting { subject: source.ty, span, need, result });
        }
        let why = Some((span, "the collection has values of this type".into()));
        let pat = self.pat(pattern, result, &why);
        let ty = self.hir.types.con(Con::List, [result]);
        Clause::Generator(pat, Expr { kind: ExprKind::Elements(source.into()), ty, span })
    }

    /// `{e | c, …}` and the same for other collections.
    pub(super) fn comprehension(
        &mut self,
        span: Span,
        collected: &Collected,
        clauses: &[ast::Clause],
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let element = self.fresh();
        let value = match collected {
            Collected::Set(_) => self.atom(Con::Unit),
            _ => self.fresh(),
        };
        let empty = match collected {
            Collected::List(_) => self.collection_of(span, Con::List, element, Vec::new()),
            Collected::Bag(_) => self.collection_of(span, Con::Bag, element, Vec::new()),
            Collected::Set(_) | Collected::Map(..) => self.empty_map(span, element, value),
        };
        // The parts are checked against the expected type. If it is another collection, that is
        // reported below.
        let fits = self.hir.types.unify(expected, empty.ty).is_ok();
        let inside = if fits { reason } else { &None };
        let mark = self.scope.mark();
        let clauses = self.clauses(clauses, matches!(collected, Collected::List(_)));
        let made = match collected {
            Collected::List(member) | Collected::Bag(member) => {
                let member = self.check(member, element, inside);
                self.joined(clauses.into_iter(), member, empty)
            }
            Collected::Set(key) => {
                let key = self.check(key, element, inside);
                let unit = self.constant(key.span, ExprKind::Unit, Con::Unit);
                self.inserted(clauses.into_iter(), [key, unit], empty)
            }
            Collected::Map(key, mapped) => {
                let entry = [self.check(key, element, inside), self.check(mapped, value, inside)];
                self.inserted(clauses.into_iter(), entry, empty)
            }
        };
        self.scope.leave(mark);
        if fits { made } else { self.fit(made, expected, reason) }
    }

    fn collection_of(&mut self, span: Span, con: Con, element: TyId, parts: Vec<Expr>) -> Expr {
        let kind = if con == Con::List { ExprKind::List(parts) } else { ExprKind::Bag(parts) };
        Expr { kind, ty: self.hir.types.con(con, [element]), span }
    }

    fn empty_map(&mut self, span: Span, key: TyId, value: TyId) -> Expr {
        let empty = self.library_value(span, "map-empty");
        if let View::Con(_, &[own_key, own_value]) = self.hir.types.view(empty.ty) {
            self.unify(span, own_key, key, &None);
            self.unify(span, own_value, value, &None);
        }
        empty
    }

    /// A list or bag, of the same kind as `empty`, with an element for each choice that the clauses
    /// allow.
    fn joined(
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
                let rest = self.joined(clauses, element, empty.clone());
                conditional(span, condition, rest, empty)
            }
            Some(Clause::Generator(pat, values)) => {
                let View::Con(_, &[ty]) = self.hir.types.view(empty.ty) else {
                    panic!("a list or bag has a type of elements");
                };
                let none = self.collection_of(span, Con::List, ty, Vec::new());
                let rest = self.joined(clauses, element, none);
                let each = self.wrap_lambda(pat, rest);
                let flat_map = self.library_value(span, FLAT_MAP);
                let list = self.call(span, flat_map, [each, values]);
                if is_bag { Expr { kind: ExprKind::ToBag(list.into()), ..empty } } else { list }
            }
        }
    }

    /// A map with an entry added for each choice that the clauses allow.
    fn inserted(
        &mut self,
        mut clauses: impl Iterator<Item = Clause>,
        [key, value]: [Expr; 2],
        map: Expr,
    ) -> Expr {
        let span = map.span;
        match clauses.next() {
            None => {
                let put = self.library_value(key.span, "map-put");
                self.call(span, put, [key, value, map])
            }
            Some(Clause::Condition(condition)) => {
                let rest = self.inserted(clauses, [key, value], map.clone());
                conditional(span, condition, rest, map)
            }
            Some(Clause::Generator(pat, values)) => {
                let (state, so_far) = self.fresh_argument(span, "entries", map.ty);
                let rest = self.inserted(clauses, [key, value], so_far);
                self.fold(span, [state, pat], rest, map, values)
            }
        }
    }

    /// `list_accum (\state. \element. step) start list`
    fn fold(
        &mut self,
        span: Span,
        [state, element]: [Pat; 2],
        step: Expr,
        start: Expr,
        list: Expr,
    ) -> Expr {
        let step = self.wrap_lambda(element, step);
        let step = self.wrap_lambda(state, step);
        let fold = self.library_value(span, FOLD);
        self.call(span, fold, [step, start, list])
    }

    /// `forall c, … : e` or `exists c, … : e`: a `Bool`, or a `Prop` if `e` is a `Prop` or a `Prop`
    /// is `wanted`.
    pub(super) fn bounded_quantifier(
        &mut self,
        span: Span,
        quantifier: Quantifier,
        clauses: &[ast::Clause],
        body: &ast::Expr,
        wanted: Option<Con>,
    ) -> Expr {
        let mark = self.scope.mark();
        let clauses = self.clauses(clauses, false);
        let why = "the body of a quantifier is a `Bool`";
        let body = match wanted {
            Some(Con::Prop) => self.proposition(body),
            Some(_) => self.check_bool(body, why),
            None => self.infer(body),
        };
        self.scope.leave(mark);
        if !matches!(self.hir.types.view(body.ty), View::Con(Con::Prop, _)) {
            let bool = self.atom(Con::Bool);
            let body = self.fit(body, bool, &Some((span, why.into())));
            return self.decided(span, quantifier, clauses, body);
        }
        match self.as_boolean(&body) {
            Some(body) => {
                let decided = self.decided(span, quantifier, clauses, body);
                self.as_proposition(decided)
            }
            None => self.stated(span, quantifier, clauses, body),
        }
    }

    /// The `Bool` that is equivalent to a proposition, if the proposition only connects booleans.
    fn as_boolean(&mut self, proposition: &Expr) -> Option<Expr> {
        let span = proposition.span;
        let kind = match &proposition.kind {
            ExprKind::Holds(condition) => return Some((**condition).clone()),
            ExprKind::Logic(connective, a, b) if !connective.is_boolean() => {
                let a = self.as_boolean(a)?;
                let b = self.as_boolean(b)?;
                match connective {
                    Connective::And(_) => both(a, b),
                    Connective::Or(_) => either(a, b),
                    Connective::Implies => either(self.call_builtin(Builtin::Not, a), b),
                    Connective::Iff => {
                        let equal = self.builtin(span, Builtin::Equal);
                        return Some(self.call(span, equal, [a, b]));
                    }
                }
            }
            _ => return None,
        };
        Some(self.constant(span, kind, Con::Bool))
    }

    /// A quantifier of a `Bool`. The first choice that decides it ends the search.
    fn decided(
        &mut self,
        span: Span,
        quantifier: Quantifier,
        clauses: Vec<Clause>,
        body: Expr,
    ) -> Expr {
        let is_all = quantifier == Quantifier::Forall;
        let bool = self.atom(Con::Bool);
        clauses.into_iter().rev().fold(body, |rest, clause| {
            let expr = |kind| Expr { kind, ty: bool, span };
            match clause {
                Clause::Condition(condition) if is_all => {
                    expr(either(self.call_builtin(Builtin::Not, condition), rest))
                }
                Clause::Condition(condition) => expr(both(condition, rest)),
                Clause::Generator(pat, values) => {
                    let name = if is_all { "holds" } else { "found" };
                    let (state, so_far) = self.fresh_argument(span, name, bool);
                    let step = expr(if is_all { both(so_far, rest) } else { either(so_far, rest) });
                    self.fold(span, [state, pat], step, expr(ExprKind::Bool(is_all)), values)
                }
            }
        })
    }

    /// A quantifier of a proposition.
    fn stated(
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
                    let value = if is_written_out(&pat) {
                        self.pattern_value(&pat, &mut variables)
                    } else {
                        let (whole, value) = self.fresh_argument(pat.span, "element", pat.ty);
                        whole.each_variable(&mut |id| variables.push(id));
                        let kind = ExprKind::Let(pat.into(), value.clone().into(), rest.into());
                        rest = self.constant(span, kind, Con::Prop);
                        value
                    };
                    let place = value.span.to(values.span);
                    self.constant(place, ExprKind::Member(value.into(), values.into()), Con::Bool)
                }
            };
            let bound = self.constant(bound.span, ExprKind::Holds(bound.into()), Con::Prop);
            let kind = ExprKind::Logic(connective, bound.into(), rest.into());
            let body = self.constant(span, kind, Con::Prop);
            if variables.is_empty() {
                return body;
            }
            self.constant(span, ExprKind::Quantified(quantifier, variables, body.into()), Con::Prop)
        })
    }
}

/// Whether a pattern has a part for each part of its values: a record pattern may omit fields.
fn is_written_out(pat: &Pat) -> bool {
    match &pat.kind {
        PatKind::Record(_) => false,
        PatKind::Tuple(parts) => parts.iter().all(is_written_out),
        _ => true,
    }
}

/// `a & b`
fn both(a: Expr, b: Expr) -> ExprKind {
    ExprKind::Logic(Connective::BOOLEAN_AND, a.into(), b.into())
}

/// `a or b`
fn either(a: Expr, b: Expr) -> ExprKind {
    ExprKind::Logic(Connective::BOOLEAN_OR, a.into(), b.into())
}
