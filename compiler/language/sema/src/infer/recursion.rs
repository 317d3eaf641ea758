//! Type-checks `letrec`, `classrec`, top-level pattern bindings and `typeof`.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_syntax::ast::{self, LetKind, PatternKind};
use smol_str::SmolStr;

use super::{Infer, Reason, decl};
use crate::hir::{DefId, DefKind, Expr, ExprKind, LocalId, Pat, PatKind};
use crate::names::Entry;
use crate::prelude;
use crate::problems;
use crate::ty::{Con, GenericId, TyId};

impl Infer {
    /// Type-checks and defines the top-level `letrec f x = e`. Inside `e`, the function is
    /// monomorphic.
    pub(super) fn define_recursive(&mut self, item: &ast::Item, binding: &ast::Binding) {
        let PatternKind::Var(name) = &binding.target.kind else {
            // The parser has reported the missing function.
            return self.bind_as_erroneous(&binding.target);
        };
        self.check_redefinition(name);
        self.enter_binding(binding);
        let id = self.add_definition(item, name, DefKind::LetRec);
        self.scope.bind(name.text.clone(), Entry::Global(id));
        let body = self.infer_binding_value(&binding.args, binding, LetKind::LetRec);
        self.complete_recursion(id, name, body);
    }

    /// Unifies the type of the recursive definition `id` with the type that its recursive calls
    /// need, then generalises it and stores `body`.
    fn complete_recursion(&mut self, id: DefId, name: &ast::Name, body: Expr) {
        let assumed = self.hir[id].scheme.ty;
        let why = "its recursive calls need another type".into();
        self.unify(name.span, assumed, body.ty, &Some((name.span, why)));
        self.apply_variable_declaration(name, body.ty);
        self.finish_postponed_uses();
        let ty = self.limit_type_size(name.span, body.ty);
        self.leave_level();
        self.resolve_all_overloads();
        let scheme = self.hir.types.generalise(ty, self.level);
        self.check_pending_comparisons();
        self.complete_definition(id, scheme, body);
    }

    /// Type-checks the local `letrec f x = e in body` against `expected`.
    pub(super) fn check_local_letrec(
        &mut self,
        span: Span,
        binding: &ast::Binding,
        body: &ast::Expr,
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let mark = self.scope.mark();
        self.enter_binding(binding);
        let assumed = self.fresh_type();
        let pat = self.check_binding_pattern(&binding.target, assumed, &None);
        let value = self.infer_binding_value(&binding.args, binding, LetKind::LetRec);
        let why = "its recursive calls need another type".into();
        self.unify(pat.span, assumed, value.ty, &Some((pat.span, why)));
        let ty = self.limit_type_size(pat.span, value.ty);
        self.leave_level();
        self.resolve_all_overloads();
        let scheme = self.hir.types.generalise(ty, self.level);
        if let PatKind::Var(id) = pat.kind
            && let Some(local) = self.hir.locals.get_mut(id.0 as usize)
        {
            local.scheme = scheme;
        }
        let body = self.check_expr(body, expected, reason);
        self.scope.leave(mark);
        let kind = match pat.kind {
            PatKind::Var(id) => ExprKind::LetRec(id, value.into(), body.into()),
            // The parser has reported the missing function.
            _ => ExprKind::Error,
        };
        Expr { kind, ty: expected, span }
    }

    /// Type-checks and defines a `classrec`. Reports an error unless it has the form
    /// `classrec F p = X || Y >>= F`.
    pub(super) fn define_recursive_class(&mut self, item: &ast::Item, binding: &ast::Binding) {
        let PatternKind::Var(name) = &binding.target.kind else {
            return self.bind_as_erroneous(&binding.target);
        };
        let (Ok((x, y)), [arg]) = (match_classrec_body(name, &binding.body), &*binding.args) else {
            if let Err((place, wrong)) = match_classrec_body(name, &binding.body)
                && !matches!(binding.body.kind, ast::ExprKind::Error)
            {
                self.report(problems::bad_class_recursion(place, &name.text, wrong));
            }
            return self.bind_as_erroneous(&binding.target);
        };
        self.check_redefinition(name);
        self.enter_binding(binding);
        let id = self.add_definition(item, name, DefKind::ClassRec);
        self.scope.bind(name.text.clone(), Entry::Global(id));
        let body = self.check_recursive_class(binding, arg, x, y);
        if let ExprKind::ClassRec(_, x, y) = &body.kind
            && let Some(place) = find_use_of_definition(id, [x, y])
        {
            self.report(problems::class_recursion_elsewhere(place, &name.text));
        }
        self.complete_recursion(id, name, body);
    }

    /// Type-checks the parts `x` and `y` of `classrec F p = X || Y >>= F`, and builds the function
    /// from the parameter `arg` to the class.
    fn check_recursive_class(
        &mut self,
        binding: &ast::Binding,
        arg: &ast::Pattern,
        x: &ast::Expr,
        y: &ast::Expr,
    ) -> Expr {
        let from = self.fresh_type();
        let element = self.fresh_type();
        let class = self.hir.types.con(Con::Class, vec![element]);
        let mark = self.scope.mark();
        let pat = self.check_binding_pattern(arg, from, &None);
        if let Some(written) = &binding.ty {
            let ty = self.resolve_type(written);
            let reason = "annotated with this type".into();
            self.unify(binding.body.span, ty, class, &Some((written.span, reason)));
        }
        let why = "`X` in `X || Y >>= F` is a class".into();
        let x = self.check_expr(x, class, &Some((binding.target.span, why)));
        let of_arguments = self.hir.types.con(Con::Class, vec![from]);
        let why = "`Y` in `Y >>= F` is a class of arguments for `F`".into();
        let y = self.check_expr(y, of_arguments, &Some((arg.span, why)));
        self.scope.leave(mark);
        let ty = self.hir.types.arrow(from, class);
        let kind = ExprKind::ClassRec(pat.into(), x.into(), y.into());
        Expr { kind, ty, span: arg.span.to(binding.body.span) }
    }

    /// Type-checks a top-level pattern binding such as `let (a, b) = e`. Adds one definition for
    /// the whole value and one for each variable.
    pub(super) fn define_pattern(
        &mut self,
        item: &ast::Item,
        kind: DefKind,
        binding: &ast::Binding,
    ) {
        let mut names = Vec::new();
        decl::each_variable(&binding.target, &mut |name| names.push(name));
        // `check_binding_pattern` reports reserved constructors.
        for name in &names {
            self.reject_redeclaration(name);
        }
        self.enter_binding(binding);
        let value = self.infer_binding_value(&[], binding, decl::let_kind(kind));
        let mark = self.scope.mark();
        let pat = self.check_binding_pattern(&binding.target, value.ty, &None);
        self.scope.leave(mark);
        self.finish_postponed_uses();
        let ty = self.limit_type_size(binding.target.span, value.ty);
        self.leave_level();
        self.resolve_all_overloads();
        let scheme = self.hir.types.generalise(ty, self.level);
        self.check_pending_comparisons();
        let texts: Vec<_> = names.iter().map(|name| name.text.as_str()).collect();
        let text = SmolStr::new(format!("({})", texts.join(", ")));
        let whole = ast::Name { text, span: binding.target.span };
        let whole = self.add_definition(item, &whole, DefKind::Whole);
        self.complete_definition(whole, scheme, value);
        let mut variables = Vec::new();
        pat.for_each_variable(&mut |id| variables.push(id));
        for id in variables {
            self.define_pattern_variable(item, whole, &pat, id);
        }
    }

    /// Defines the variable `id` of the top-level pattern `pat` by matching the pattern against the
    /// definition `whole`. For example, `a` is defined as `let (a, _) = whole in a`.
    fn define_pattern_variable(&mut self, item: &ast::Item, whole: DefId, pat: &Pat, id: LocalId) {
        let local = &self.hir[id];
        let name = ast::Name { text: local.name.clone(), span: local.span };
        let scheme = self.hir[whole].scheme.clone();
        self.enter_level();
        let (ty, args) = self.hir.types.instantiate(&scheme, self.level);
        let by: BTreeMap<_, _> =
            scheme.generics.iter().copied().zip(args.iter().copied()).collect();
        let pat = self.keep_only_variable(pat, id, &by);
        let local_ty = self.hir.types.substitute(self.hir[id].scheme.ty, &by);
        if let Some(local) = self.hir.locals.get_mut(id.0 as usize) {
            local.scheme = prelude::monomorphic(local_ty);
        }
        self.leave_level();
        self.resolve_all_overloads();
        let span = pat.span;
        let value = Expr { kind: ExprKind::Global(whole, args), ty, span };
        let variable =
            Expr { kind: ExprKind::Local(id, Vec::new()), ty: local_ty, span: name.span };
        let kind = ExprKind::Let(pat.into(), value.into(), variable.into());
        let scheme = self.hir.types.generalise(local_ty, self.level);
        let def = self.add_definition(item, &name, DefKind::Let);
        self.complete_definition(def, scheme, Expr { kind, ty: local_ty, span });
        self.scope.bind(name.text, Entry::Global(def));
    }

    /// Copies `pat` with all variables except `id` replaced by `_`, and with the substitution `by`
    /// applied to its types.
    fn keep_only_variable(
        &mut self,
        pat: &Pat,
        id: LocalId,
        by: &BTreeMap<GenericId, TyId>,
    ) -> Pat {
        let kind = match &pat.kind {
            PatKind::Var(bound) if *bound == id => PatKind::Var(id),
            PatKind::Tuple(parts) => PatKind::Tuple(
                parts.iter().map(|part| self.keep_only_variable(part, id, by)).collect(),
            ),
            PatKind::Record(fields) => {
                let only = |(name, part): &(SmolStr, Pat)| {
                    (name.clone(), self.keep_only_variable(part, id, by))
                };
                PatKind::Record(fields.iter().map(only).collect())
            }
            _ => PatKind::Wild,
        };
        Pat { kind, ty: self.hir.types.substitute(pat.ty, by), span: pat.span }
    }

    /// Handles `typeof (x)` by reporting the type of `name` in a diagnostic.
    pub(super) fn report_typeof(&mut self, name: &ast::Name) {
        let before = self.diagnostics.len();
        let value = self.infer_name(name.span, &name.text);
        self.comparisons.clear();
        if self.diagnostics.len() > before || matches!(value.kind, ExprKind::Error) {
            return;
        }
        let ty = match value.kind {
            ExprKind::Global(id, _) => self.hir[id].scheme.ty,
            _ => value.ty,
        };
        let shown = self.hir.types.show(ty);
        self.report(problems::typeof_answer(name.span, &name.text, &shown));
    }
}

/// If `body` has the form `X || Y >>= F` and `F` is `name`, returns `X` and `Y`. Otherwise returns
/// where and how it deviates from that form.
fn match_classrec_body<'a>(
    name: &ast::Name,
    body: &'a ast::Expr,
) -> Result<(&'a ast::Expr, &'a ast::Expr), (Span, problems::NotRecursive)> {
    use ast::ExprKind::{Infix, Name};
    use problems::NotRecursive::{NoDelegation, NoParallel, OtherClass};
    let Infix(x, parallel, right) = &body.kind else { return Err((body.span, NoParallel)) };
    if parallel.text != "||" {
        return Err((body.span, NoParallel));
    }
    match &right.kind {
        Infix(y, delegate, target) if delegate.text == ">>=" => match &target.kind {
            Name(called) if called.text == name.text => Ok((&**x, &**y)),
            _ => Err((target.span, OtherClass)),
        },
        _ => Err((right.span, NoDelegation)),
    }
}

/// Returns the source location of the first use of the definition `id` in `exprs`, if there is one.
fn find_use_of_definition(id: DefId, exprs: [&Expr; 2]) -> Option<Span> {
    let mut place = None;
    for expr in exprs {
        expr.for_each_subexpr(&mut |part| {
            if matches!(&part.kind, ExprKind::Global(other, _) if *other == id) {
                place = place.or(Some(part.span));
            }
        });
    }
    place
}
