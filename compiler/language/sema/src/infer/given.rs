//! Type-checks the functions that class forms call.
//!
//! Compositions, `State`, `>>=` and other forms call functions. The arguments of such a function
//! are known before it is checked, so an error is reported at the wrong parameter or result, not
//! for the whole function.

use evc_base::{Diagnostic, Span};
use evc_syntax::ast;

use super::{Infer, Reason};
use crate::hir::{Expr, ExprKind};
use crate::mismatch::Mismatch;
use crate::problems;
use crate::problems::Arity;
use crate::ty::{Clash, Con, TyId, View};

/// An argument that a form passes to a function.
#[derive(Clone, Copy, Debug)]
pub(super) struct Given {
    /// Its type.
    pub(super) ty: TyId,
    /// Where the argument comes from, with a label for diagnostics. It is `None` for the location
    /// argument.
    pub(super) from: Option<(Span, &'static str)>,
}

impl Given {
    /// Creates the argument that passes the event's location, where `ty` is `Loc`.
    pub(super) fn location(ty: TyId) -> Self {
        Self { ty, from: None }
    }

    /// Returns the argument's origin as the explanation for a type mismatch.
    fn mismatch_reason(&self) -> Reason {
        self.from.map(|(place, words)| (place, words.into()))
    }
}

/// The arguments that a form passes to a function, and the result that it requires.
#[derive(Clone, Debug)]
pub(super) struct Role {
    /// The source location of the class form.
    pub(super) form: Span,
    /// The arguments, in order.
    pub(super) args: Vec<Given>,
    /// The phrase that describes the arguments in diagnostics, such as "a composition gives its
    /// function the location".
    pub(super) gives: &'static str,
    /// The type that the function must return.
    pub(super) result: TyId,
    /// The explanation for diagnostics, if the form itself requires the result to be a bag or a
    /// class.
    pub(super) needs: Option<&'static str>,
    /// Why the context of the form expects the other parts of the result type, such as the element
    /// type.
    pub(super) outer: Reason,
    /// The suggestion for a plain value where the form needs a function.
    pub(super) wrap: &'static str,
    /// The suggestion for a function that takes the wrong parameters, or takes them in the wrong
    /// order.
    pub(super) order: &'static str,
    /// Whether an argument has a reported error, so that the number of arguments is meaningless.
    pub(super) unsound: bool,
}

impl Role {
    /// Returns the explanation for a wrong result type. It points at the form's context if only an
    /// inner part of the type can be wrong (`inside`), and at the form itself otherwise.
    fn result_mismatch_reason(&self, inside: bool) -> Reason {
        let needs = self.needs.map(|needs| (self.form, needs.into()));
        match &self.outer {
            Some(outer) if inside || needs.is_none() => Some(outer.clone()),
            _ => needs,
        }
    }

    /// Detects that the lambda parameters `pats` take two adjacent arguments in the wrong order:
    /// only one of the two arguments is a tuple, and the tuple pattern is on the other. Returns the
    /// index of the first, and the arguments with the two swapped.
    fn find_swapped_parameters(
        &self,
        pats: &[&ast::Pattern],
        infer: &Infer,
    ) -> Option<(usize, Vec<Given>)> {
        let is_tuple =
            |at: usize| pats.get(at).map(|pat| matches!(pat.kind, ast::PatternKind::Tuple(_)));
        let is_product = |at: usize| match infer.hir.types.view(self.args.get(at)?.ty) {
            View::Con(con, _) => Some(*con == Con::Product),
            View::Var | View::Generic(_) => None,
        };
        let crossed = |at: usize| {
            let tuples = (is_tuple(at)?, is_tuple(at + 1)?);
            let products = (is_product(at)?, is_product(at + 1)?);
            Some(tuples.0 != tuples.1 && tuples == (products.1, products.0))
        };
        let at = (1..self.args.len()).find(|at| crossed(*at) == Some(true))?;
        let mut args = self.args.clone();
        args.swap(at, at + 1);
        Some((at, args))
    }
}

impl Infer {
    /// Type-checks `function`, which a class form calls as `role` describes. Reports too few, too
    /// many or swapped parameters specifically.
    pub(super) fn check_form_function(&mut self, function: &ast::Expr, role: &Role) -> Expr {
        let span = function.span;
        let (pats, body) = split_lambdas(function);
        let arity = Arity { takes: pats.len(), given: role.args.len() };
        if arity.takes > 0 && arity.takes < arity.given && is_evidently_not_function(body) {
            if !role.unsound {
                self.report(problems::too_few_parameters(
                    span, arity, role.form, role.gives, role.order,
                ));
            }
            // Checking continues as if the missing parameters existed.
            let first = arity.given - arity.takes;
            return self.check_function_with_args(
                function,
                span,
                role.args.get(first..).unwrap_or_default(),
                role,
            );
        }
        if arity.takes > arity.given && self.is_bag_or_class(role.result) {
            if !role.unsound {
                self.report(problems::too_many_parameters(span, arity, role.form, role.gives));
            }
            let mut args = role.args.clone();
            let more = arity.given..arity.takes;
            args.extend(more.map(|_| Given { ty: self.fresh_type(), from: None }));
            return self.check_function_with_args(function, span, &args, role);
        }
        if let Some((at, args)) = role.find_swapped_parameters(&pats, self) {
            let place = match (pats.get(at), pats.get(at + 1)) {
                (Some(one), Some(other)) => one.span.to(other.span),
                _ => span,
            };
            self.report(problems::swapped_parameters(place, role.form, role.gives, role.order));
            return self.check_function_with_args(function, span, &args, role);
        }
        self.check_function_with_args(function, span, &role.args, role)
    }

    /// Returns whether the type `result` is a bag or a class, and so cannot be a function.
    fn is_bag_or_class(&self, result: TyId) -> bool {
        matches!(self.hir.types.view(result), View::Con(Con::Bag | Con::Class, _))
    }

    /// Type-checks `function` against the remaining `args` and the result of `role`, one lambda at
    /// a time. `whole` is the span of the entire function.
    fn check_function_with_args(
        &mut self,
        function: &ast::Expr,
        whole: Span,
        args: &[Given],
        role: &Role,
    ) -> Expr {
        match (&function.kind, args) {
            (_, []) => self.check_expr(
                function,
                role.result,
                &role.result_mismatch_reason(is_evidently_not_function(function)),
            ),
            (ast::ExprKind::Lambda(pat, body), [first, rest @ ..]) => {
                self.check_lambda(function.span, pat, first.ty, &first.mismatch_reason(), |infer| {
                    infer.check_function_with_args(body, whole, rest, role)
                })
            }
            _ => {
                let found = self.infer_expr(function);
                self.unify_form_function(found, whole, args, role)
            }
        }
    }

    /// Unifies the type of `found`, a function that is not a literal lambda, with `args` and the
    /// result of `role`. Reports the first parameter or result that does not fit.
    fn unify_form_function(
        &mut self,
        found: Expr,
        whole: Span,
        args: &[Given],
        role: &Role,
    ) -> Expr {
        let wanted = self.function_type_for(args, role.result);
        let span = found.span;
        if let Some(takes) = self.known_arity(found.ty)
            && takes != args.len()
            && !self.ungrouped
        {
            self.report_wrong_arity(&found, whole, takes, args, wanted, role);
            return Expr { ty: wanted, ..self.error_expr(span) };
        }
        let mut rest = found.ty;
        for (at, arg) in args.iter().enumerate() {
            let View::Con(Con::Arrow, [from, to]) = self.hir.types.view(rest) else {
                // The remaining parameters are unknown: they get the types of the arguments.
                let left = self.function_type_for(args.get(at..).unwrap_or_default(), role.result);
                self.unify(span, left, rest, &Some((role.form, role.gives.into())));
                return found;
            };
            let from = *from;
            let to = *to;
            if let Err(clash) = self.hir.types.unify(arg.ty, from) {
                if self.is_ordinary_mismatch(clash) {
                    self.report_wrong_parameter(&found, at, from, args, wanted, role);
                } else {
                    self.unify(span, arg.ty, from, &arg.mismatch_reason());
                }
                return Expr { ty: wanted, ..self.error_expr(span) };
            }
            rest = to;
        }
        let inside = self.hir.types.has_same_constructor(rest, role.result);
        let reason = role.result_mismatch_reason(inside);
        match self.hir.types.unify(role.result, rest) {
            Ok(()) => {}
            Err(Clash::Mismatch(one, other))
                if self.is_ordinary_mismatch(Clash::Mismatch(one, other)) =>
            {
                let whole = (role.result, rest);
                let mismatch = Mismatch::between(&self.hir.types, whole, (one, other));
                self.report_unless_misparsed(problems::wrong_result(
                    span,
                    &mismatch,
                    self.format_reason(&reason),
                ));
            }
            Err(_) => self.unify(span, role.result, rest, &reason),
        }
        found
    }

    /// Reports the type error `found`, unless an unknown operator has made the declaration's types
    /// meaningless.
    fn report_unless_misparsed(&mut self, found: Diagnostic) {
        if !self.ungrouped {
            self.report(found);
        }
    }

    /// Builds the curried function type from the types of `args` to `result`.
    fn function_type_for(&mut self, args: &[Given], result: TyId) -> TyId {
        let types = &mut self.hir.types;
        args.iter().rev().fold(result, |to, arg| types.arrow(arg.ty, to))
    }

    /// Returns the number of arguments that the function type `ty` takes, or `None` if its result
    /// is still a type variable.
    fn known_arity(&self, mut ty: TyId) -> Option<usize> {
        let mut count = 0;
        loop {
            match self.hir.types.view(ty) {
                View::Con(Con::Arrow, [_, to]) => {
                    count += 1;
                    ty = *to;
                }
                View::Con(..) | View::Generic(_) => return Some(count),
                View::Var => return None,
            }
        }
    }

    /// Reports that `found` takes `takes` further arguments while the form passes `args`, or that
    /// it is not a function at all.
    fn report_wrong_arity(
        &mut self,
        found: &Expr,
        span: Span,
        takes: usize,
        args: &[Given],
        wanted: TyId,
        role: &Role,
    ) {
        if matches!(found.kind, ExprKind::Error) {
            return;
        }
        let bound = role.args.len() - args.len();
        let arity = Arity { takes: bound + takes, given: role.args.len() };
        let (wanted, actual) = self.format_type_pair(wanted, found.ty);
        let report = if arity.takes == 0 {
            problems::form_needs_function(span, &wanted, &actual, role.form, role.gives, role.wrap)
        } else if role.unsound {
            return;
        } else if takes < args.len() {
            problems::too_few_parameters(span, arity, role.form, role.gives, role.order)
        } else {
            problems::too_many_parameters(span, arity, role.form, role.gives)
        };
        self.report(report);
    }

    /// Reports that parameter `at` of the function `found` has the type `takes`, which does not fit
    /// the argument that the form passes.
    fn report_wrong_parameter(
        &mut self,
        found: &Expr,
        at: usize,
        takes: TyId,
        args: &[Given],
        wanted: TyId,
        role: &Role,
    ) {
        if self.ungrouped {
            return;
        }
        let Some(arg) = args.get(at) else { return };
        let types = &self.hir.types;
        let taken = types.show(takes);
        let others = args.get(at..).unwrap_or_default();
        let swapped = others.iter().any(|other| types.show(other.ty) == taken);
        let (wanted, whole) = self.format_type_pair(wanted, found.ty);
        let given = types.show(arg.ty);
        let help = if swapped { Some(role.order) } else { None };
        let (place, why) = arg.from.unwrap_or((role.form, role.gives));
        let error = problems::wrong_parameter(
            found.span, at, &wanted, &whole, &given, &taken, place, why, help,
        );
        let has_location = taken.contains("Loc") || given.contains("Loc");
        self.report(match self.find_send_of_variables(found) {
            Some(send) if has_location => {
                error.label(send, "`'send` takes the location first, then the body")
            }
            _ => error,
        });
    }
}

/// Splits nested lambdas into their parameters and the innermost body: `\x.\y. e` yields `[x, y]`
/// and `e`.
fn split_lambdas(function: &ast::Expr) -> (Vec<&ast::Pattern>, &ast::Expr) {
    let mut pats = Vec::new();
    let mut body = function;
    while let ast::ExprKind::Lambda(pat, inner) = &body.kind {
        pats.push(pat);
        body = inner;
    }
    (pats, body)
}

/// Returns whether the syntax of `expr` shows that it is not a function, as for a bag literal or a
/// class form.
fn is_evidently_not_function(expr: &ast::Expr) -> bool {
    match &expr.kind {
        ast::ExprKind::If(_, yes, _) => is_evidently_not_function(yes),
        ast::ExprKind::Let(_, _, body) => is_evidently_not_function(body),
        ast::ExprKind::Case(_, arms) => {
            arms.first().is_some_and(|(_, body)| is_evidently_not_function(body))
        }
        ast::ExprKind::Bag(_)
        | ast::ExprKind::Map(_)
        | ast::ExprKind::Set(_)
        | ast::ExprKind::List(_)
        | ast::ExprKind::Record(_)
        | ast::ExprKind::Update(..)
        | ast::ExprKind::Comprehension(..)
        | ast::ExprKind::ToBag(_)
        | ast::ExprKind::Tuple(_)
        | ast::ExprKind::Lit(_)
        | ast::ExprKind::Unit
        | ast::ExprKind::Negate(_)
        | ast::ExprKind::Infix(..)
        | ast::ExprKind::Row(..)
        | ast::ExprKind::Compose { .. }
        | ast::ExprKind::State { .. }
        | ast::ExprKind::Form(..)
        | ast::ExprKind::Null
        | ast::ExprKind::Local(..)
        | ast::ExprKind::Delegate(..) => true,
        _ => false,
    }
}
