//! Type-checks patterns.

use evc_syntax::ast::{self, Literal};

use super::hiding::Binder;
use super::option::OptionConstructor;
use super::{Infer, Reason};
use crate::hir::{DataFunction, LocalId, Pat, PatKind, TypeDefId, TypeDefKind};
use crate::names::Entry;
use crate::problems;
use crate::ty::{Con, TyId, View};

/// The maximum number of elements in a list pattern. It is limited because the pattern becomes
/// nested cons cells.
const ELEMENTS_MAX: usize = 200;

/// The kind of position in which a pattern appears.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Place {
    /// A position where every value must match. The parser reports patterns that can fail.
    Binding,
    /// In an arm of a `case`.
    Arm,
}

/// A constructor that a pattern names.
enum Named {
    Left,
    Right,
    /// `some` of the library.
    Some,
    Data(TypeDefId, u32),
}

impl Infer {
    /// Type-checks `pat`, which must match every value of type `ty`, and binds its variables in the
    /// current scope.
    pub(super) fn check_binding_pattern(
        &mut self,
        pat: &ast::Pattern,
        ty: TyId,
        reason: &Reason,
    ) -> Pat {
        self.check_pattern(pat, ty, reason, Place::Binding)
    }

    /// Type-checks the pattern `pat` of a `case` arm against `ty`, and binds its variables in the
    /// current scope.
    pub(super) fn check_arm_pattern(
        &mut self,
        pat: &ast::Pattern,
        ty: TyId,
        reason: &Reason,
    ) -> Pat {
        self.check_pattern(pat, ty, reason, Place::Arm)
    }

    /// Type-checks `pat` against `ty` and binds its variables. Only in an arm can a bare name
    /// denote a constructor or a constant such as `true`.
    fn check_pattern(
        &mut self,
        pat: &ast::Pattern,
        ty: TyId,
        reason: &Reason,
        place: Place,
    ) -> Pat {
        let kind = match &pat.kind {
            ast::PatternKind::Wild => PatKind::Wild,
            ast::PatternKind::Var(name) if place == Place::Arm => match name.text.as_str() {
                "true" => self.check_constant_pattern(
                    pat,
                    ty,
                    reason,
                    place,
                    Con::Bool,
                    PatKind::Bool(true),
                ),
                "false" => self.check_constant_pattern(
                    pat,
                    ty,
                    reason,
                    place,
                    Con::Bool,
                    PatKind::Bool(false),
                ),
                "nil" => self.check_list_pattern(pat, &[], ty, reason, place),
                text if self.nullary_constructor(text).is_some() => {
                    let unit = ast::Pattern { kind: ast::PatternKind::Unit, span: pat.span };
                    self.check_constructor_pattern(pat, name, &unit, ty, reason, place)
                }
                "none" if self.is_none_constructor(name.span) => {
                    self.record_constructor_use(name);
                    self.expect_option_type(pat, ty, reason, place);
                    let unit = self.atomic_type(Con::Unit);
                    PatKind::Inr(Pat { kind: PatKind::Unit, ty: unit, span: pat.span }.into())
                }
                _ => PatKind::Var(self.bind_variable(name, ty, Binder::Arm)),
            },
            ast::PatternKind::Var(name) => {
                PatKind::Var(self.bind_variable(name, ty, Binder::Pattern))
            }
            ast::PatternKind::Unit => {
                self.check_constant_pattern(pat, ty, reason, place, Con::Unit, PatKind::Unit)
            }
            ast::PatternKind::Tuple(parts) => {
                self.check_tuple_pattern(pat, parts, ty, reason, place)
            }
            ast::PatternKind::Record(fields) => {
                let field = |field: &ast::Field<ast::Pattern>| {
                    let field_ty = self.request_field_type(ty, pat.span, &field.name, false);
                    let value = self.check_pattern(&field.value, field_ty, reason, place);
                    self.exempt_from_shadow_check(&field.name);
                    (field.name.text.clone(), value)
                };
                PatKind::Record(fields.iter().map(field).collect())
            }
            ast::PatternKind::Ascribe(inner, written) => {
                let why = Some((written.span, "annotated with this type".into()));
                let written = self.resolve_type(written);
                self.unify(inner.span, ty, written, &why);
                return self.check_pattern(inner, written, &why, place);
            }
            ast::PatternKind::Lit(literal) if place == Place::Arm => {
                self.check_literal_pattern(pat, literal, ty, reason)
            }
            ast::PatternKind::Lit(_) => PatKind::Wild,
            ast::PatternKind::List(parts) => self.check_list_pattern(pat, parts, ty, reason, place),
            ast::PatternKind::Cons(head, tail) => {
                let element = self.expect_list_type(pat, ty, reason, place);
                let head = self.check_pattern(head, element, reason, place);
                let tail = self.check_pattern(tail, ty, reason, place);
                PatKind::Cons(head.into(), tail.into())
            }
            ast::PatternKind::Constructor(name, inner) => {
                self.check_constructor_pattern(pat, name, inner, ty, reason, place)
            }
        };
        Pat { kind, ty, span: pat.span }
    }

    /// Unifies `matched`, the type that `pat` matches, with the value's type `ty`, and returns
    /// whether that succeeded. Otherwise reports an error that suggests a suitable pattern.
    fn unify_pat(
        &mut self,
        pat: &ast::Pattern,
        ty: TyId,
        matched: TyId,
        reason: &Reason,
        place: Place,
    ) -> bool {
        let clash = match self.hir.types.unify(ty, matched) {
            Ok(()) => return true,
            Err(clash) => clash,
        };
        if self.ungrouped {
            return false;
        }
        if !self.is_ordinary_mismatch(clash) {
            self.unify(pat.span, ty, matched, reason);
            return false;
        }
        let (expected, found) = self.format_type_pair(ty, matched);
        let help = self.pattern_suggestion(ty, place);
        self.report(problems::wrong_pattern(
            pat.span,
            &expected,
            &found,
            self.format_reason(reason),
            help,
        ));
        false
    }

    /// Returns the help text that says how to match a value of type `ty`, such as "match with
    /// `true` and `false`".
    fn pattern_suggestion(&self, ty: TyId, place: Place) -> String {
        match self.hir.types.view(ty) {
            View::Con(Con::Product, _) => {
                let components = self.hir.types.product_components(ty).len();
                format!("match a tuple of {components} components, as in `(x, y)`")
            }
            View::Con(Con::Record(fields), _) => {
                format!("match its fields by name, as in `{{{}}}`", fields.join("; "))
            }
            View::Con(Con::Unit, _) => "match with `()`".to_owned(),
            View::Con(Con::Sum | Con::List | Con::Named(..), _) if place == Place::Binding => {
                "bind a variable and take it apart with `case`".to_owned()
            }
            _ if place == Place::Binding => {
                let text = self.hir.types.show(ty);
                format!("bind it with one variable: `{text}` has no components")
            }
            View::Con(Con::Int | Con::Nat, _) => "match with numbers, a variable or `_`".to_owned(),
            View::Con(Con::Tok, _) => "match with tokens, a variable or `_`".to_owned(),
            View::Con(Con::String, _) => "match with strings, a variable or `_`".to_owned(),
            View::Con(Con::Named(id, name), _)
                if let TypeDefKind::Data(constructors) = &self.hir[*id].kind
                    && let Some(first) = constructors.first() =>
            {
                format!("match with the constructors of `{name}`, as in `{} p`", first.name)
            }
            View::Con(Con::Sum, _) => "match with `inl p` and `inr p`".to_owned(),
            View::Con(Con::List, _) => "match with `[]` and `x . xs`".to_owned(),
            View::Con(Con::Bool, _) => "match with `true` and `false`".to_owned(),
            View::Con(Con::Bag, _) => {
                "a bag cannot be taken apart: match it with a variable".to_owned()
            }
            _ => format!("match values of `{}` with a variable", self.hir.types.show(ty)),
        }
    }

    /// Checks that the constant pattern `pat`, whose type is `con`, can match values of `ty`.
    /// Returns `kind` if it can, and a wildcard after an error.
    fn check_constant_pattern(
        &mut self,
        pat: &ast::Pattern,
        ty: TyId,
        reason: &Reason,
        place: Place,
        con: Con,
        kind: PatKind,
    ) -> PatKind {
        let literal_ty = self.atomic_type(con);
        if self.unify_pat(pat, ty, literal_ty, reason, place) { kind } else { PatKind::Wild }
    }

    /// Type-checks a literal as the pattern of a `case` arm. A token list becomes a list pattern,
    /// and a real number is an error.
    fn check_literal_pattern(
        &mut self,
        pat: &ast::Pattern,
        literal: &Literal,
        ty: TyId,
        reason: &Reason,
    ) -> PatKind {
        let (con, kind) = match literal {
            Literal::Int(value) => {
                let natural = matches!(self.hir.types.view(ty), View::Con(Con::Nat, _));
                let con = if natural && *value >= 0 { Con::Nat } else { Con::Int };
                (con, PatKind::Int(*value))
            }
            Literal::Str(text) => (Con::String, PatKind::Str(text.clone())),
            Literal::Token(text) => (Con::Tok, PatKind::Tok(text.clone())),
            Literal::TokenList(tokens) => {
                let token = |text: &smol_str::SmolStr| ast::Pattern {
                    kind: ast::PatternKind::Lit(Literal::Token(text.clone())),
                    span: pat.span,
                };
                let tokens: Vec<_> = tokens.iter().map(token).collect();
                return self.check_list_pattern(pat, &tokens, ty, reason, Place::Arm);
            }
            Literal::Real(_) => {
                self.report(problems::real_pattern(pat.span));
                return PatKind::Wild;
            }
        };
        self.check_constant_pattern(pat, ty, reason, Place::Arm, con, kind)
    }

    fn check_tuple_pattern(
        &mut self,
        pat: &ast::Pattern,
        parts: &[ast::Pattern],
        ty: TyId,
        reason: &Reason,
        place: Place,
    ) -> PatKind {
        let types: Vec<_> = parts.iter().map(|_| self.fresh_type()).collect();
        let product = self.hir.types.product(&types);
        self.unify_pat(pat, ty, product, reason, place);
        PatKind::Tuple(
            parts
                .iter()
                .zip(types)
                .map(|(part, ty)| self.check_pattern(part, ty, reason, place))
                .collect(),
        )
    }

    /// Checks that `ty`, which `pat` matches, is an option type, and returns the type of the
    /// option's value.
    fn expect_option_type(
        &mut self,
        pat: &ast::Pattern,
        ty: TyId,
        reason: &Reason,
        place: Place,
    ) -> TyId {
        let value = self.fresh_type();
        let option = self.option_type_of(value);
        self.unify_pat(pat, ty, option, reason, place);
        value
    }

    /// Checks that `ty`, which `pat` matches, is a list type, and returns its element type.
    fn expect_list_type(
        &mut self,
        pat: &ast::Pattern,
        ty: TyId,
        reason: &Reason,
        place: Place,
    ) -> TyId {
        if let View::Con(Con::List, [element]) = self.hir.types.view(ty) {
            return *element;
        }
        let element = self.fresh_type();
        let list = self.hir.types.con(Con::List, vec![element]);
        self.unify_pat(pat, ty, list, reason, place);
        element
    }

    /// Type-checks a list pattern and desugars it to cons cells: `[a; b]` becomes `a . b . []`.
    fn check_list_pattern(
        &mut self,
        pat: &ast::Pattern,
        parts: &[ast::Pattern],
        ty: TyId,
        reason: &Reason,
        place: Place,
    ) -> PatKind {
        if parts.len() > ELEMENTS_MAX {
            self.report(problems::list_pattern_too_long(pat.span, ELEMENTS_MAX));
        }
        let element = self.expect_list_type(pat, ty, reason, place);
        let mut checked = Vec::new();
        let mut why = reason.clone();
        for part in parts.iter().take(ELEMENTS_MAX) {
            checked.push(self.check_pattern(part, element, &why, place));
            why = Some((part.span, "the elements before it have this type".into()));
        }
        checked.into_iter().rev().fold(PatKind::Nil, |tail, head| {
            let tail = Pat { kind: tail, ty, span: pat.span };
            PatKind::Cons(head.into(), tail.into())
        })
    }

    /// Type-checks the pattern `name inner`, where `name` is `inl`, `inr`, `some` or a data
    /// constructor.
    fn check_constructor_pattern(
        &mut self,
        pat: &ast::Pattern,
        name: &ast::Name,
        inner: &ast::Pattern,
        ty: TyId,
        reason: &Reason,
        place: Place,
    ) -> PatKind {
        let Some(named) = self.resolve_pattern_constructor(name, place) else {
            let ty = self.fresh_type();
            self.check_pattern(inner, ty, &None, place);
            return PatKind::Wild;
        };
        match named {
            Named::Some => {
                let value = self.expect_option_type(pat, ty, reason, place);
                PatKind::Inl(self.check_pattern(inner, value, reason, place).into())
            }
            Named::Left | Named::Right => {
                let left = self.fresh_type();
                let right = self.fresh_type();
                let sum = self.hir.types.con(Con::Sum, vec![left, right]);
                self.unify_pat(pat, ty, sum, reason, place);
                if matches!(named, Named::Left) {
                    PatKind::Inl(self.check_pattern(inner, left, reason, place).into())
                } else {
                    PatKind::Inr(self.check_pattern(inner, right, reason, place).into())
                }
            }
            Named::Data(id, index) => {
                let data_ty = self.atomic_type(Con::Named(id, self.hir[id].name.clone()));
                let declared = match &self.hir[id].kind {
                    TypeDefKind::Data(constructors) => constructors.get(index as usize),
                    _ => None,
                };
                let (argument, declared) = match declared {
                    Some(constructor) => (constructor.ty, constructor.span),
                    None => (self.fresh_type(), name.span),
                };
                let before = self.diagnostics.len();
                self.unify_pat(pat, ty, data_ty, reason, place);
                if let Some(found) = self.diagnostics.get_mut(before) {
                    let words =
                        format!("`{}` is a constructor of `{}`", name.text, self.hir[id].name);
                    *found = found.clone().label(declared, words);
                }
                let why = Some((declared, "the constructor is declared here".into()));
                let inner = self.check_pattern(inner, argument, &why, place);
                PatKind::Constructor(id, index, inner.into())
            }
        }
    }

    /// Resolves `name` to the constructor that a pattern refers to. Reports an error if there is
    /// none, unless an earlier error explains that.
    fn resolve_pattern_constructor(&mut self, name: &ast::Name, place: Place) -> Option<Named> {
        self.record_constructor_use(name);
        match self.scope.get(&name.text) {
            Some(Entry::Builtin(crate::hir::Builtin::Inl)) => return Some(Named::Left),
            Some(Entry::Builtin(crate::hir::Builtin::Inr)) => return Some(Named::Right),
            Some(Entry::Data(id, index, DataFunction::Build)) => {
                return Some(Named::Data(id, index));
            }
            _ if self.option_constructor(name.span, &name.text)
                == Some(OptionConstructor::Some) =>
            {
                return Some(Named::Some);
            }
            None if name.text == "some" && place == Place::Arm => {
                self.report(problems::not_imported(name.span, &name.text));
                return None;
            }
            Some(Entry::Unread) => return None,
            _ if place == Place::Binding || self.unread => return None,
            _ => {}
        }
        let known = self.hir.type_defs.iter().flat_map(|def| match &def.kind {
            TypeDefKind::Data(constructors) => constructors.as_slice(),
            _ => &[],
        });
        let names = known.map(|constructor| &constructor.name);
        let built_in = ["inl", "inr"].map(smol_str::SmolStr::new_static);
        let function = ["is_", "get_"].iter().find_map(|prefix| name.text.strip_prefix(prefix));
        let of_function =
            function.and_then(|function| names.clone().find(|known| *known == function).cloned());
        let similar = of_function
            .or_else(|| self.spelling.suggest_similar(&name.text, names.chain(&built_in)));
        self.report(problems::unknown_constructor(name.span, &name.text, similar.as_deref()));
        None
    }

    /// Adds the local variable `name` of type `ty` to the scope, and unifies `ty` with the
    /// `variable` declaration of that name if there is one.
    pub(super) fn bind_variable(&mut self, name: &ast::Name, ty: TyId, binder: Binder) -> LocalId {
        self.reject_reserved_name(name);
        self.record_for_shadow_check(name, ty, binder);
        self.apply_variable_declaration(name, ty);
        let id = self.add_local(name.text.clone(), ty, name.span);
        self.scope.bind(name.text.clone(), Entry::Local(id));
        id
    }

    /// Generalises the type of each variable of `pat` over the type variables that its binding
    /// introduced.
    pub(super) fn generalise_pat(&mut self, pat: &Pat) {
        match &pat.kind {
            PatKind::Var(id) => {
                let ty = self.limit_type_size(pat.span, pat.ty);
                let scheme = self.hir.types.generalise(ty, self.level);
                if let Some(local) = self.hir.locals.get_mut(id.0 as usize) {
                    local.scheme = scheme;
                }
            }
            PatKind::Tuple(parts) => {
                for part in parts {
                    self.generalise_pat(part);
                }
            }
            PatKind::Record(fields) => {
                for (_, part) in fields {
                    self.generalise_pat(part);
                }
            }
            // The other forms are for `case`, whose variables are not generalised.
            _ => {}
        }
    }
}
