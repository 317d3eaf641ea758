//! Detects errors that come from the habits of other programming languages.
//!
//! A type error alone does not explain these errors: `a ++ b` on two bags, `f (a, b)` for a curried
//! function, and `x :: xs`.

use evc_base::{Diagnostic, Span, codes};
use evc_syntax::ast::{self, TypeKind};

use super::Infer;
use crate::hir::{Builtin, Component, Expr, ExprKind};
use crate::problems;
use crate::ty::{Con, TyId, View};

impl Infer {
    /// Returns the diagnostic at index `before`, if it is the last one and is a type mismatch at
    /// `place`.
    fn sole_mismatch_since(&mut self, before: usize, place: Span) -> Option<&mut Diagnostic> {
        match self.diagnostics.get_mut(before..) {
            Some([found]) if found.code == codes::TYPE_MISMATCH && found.primary.span == place => {
                Some(found)
            }
            _ => None,
        }
    }

    fn is_bag(&self, ty: TyId) -> bool {
        matches!(self.hir.types.view(ty), View::Con(Con::Bag, _))
    }

    /// Returns whether `argument` is the `:: xs` in `x :: xs`, which parses as a type argument
    /// although `xs` is a value and is meant as the tail of a list.
    pub(super) fn is_mistaken_cons(&self, argument: &ast::Expr) -> bool {
        let ast::ExprKind::TypeArg(ast::Type { kind: TypeKind::Constructor(name, args), .. }) =
            &argument.kind
        else {
            return false;
        };
        args.is_empty() && !self.is_type_name(&name.text) && self.scope.get(&name.text).is_some()
    }

    /// Handles `a ++ b` where `operand`, the operand checked last, is a bag. Replaces the type
    /// mismatch by a specific error, and returns an error placeholder of the bag's type.
    pub(super) fn explain_append_of_bags(
        &mut self,
        function: &Expr,
        before: usize,
        operand: &Expr,
        other: Option<&ast::Expr>,
    ) -> Option<Expr> {
        let is_append = matches!(function.kind, ExprKind::Builtin(Builtin::Append));
        if !is_append || !self.is_bag(operand.ty) {
            return None;
        }
        self.sole_mismatch_since(before, operand.span)?;
        self.diagnostics.truncate(before);
        let other = other.map(|other| self.infer_expr(other));
        let bags = [Some(operand), other.as_ref()].into_iter().flatten();
        let bags = bags.filter(|bag| self.is_bag(bag.ty));
        let bags: Vec<_> = bags.map(|bag| (bag.span, self.hir.types.show(bag.ty))).collect();
        self.report(problems::append_of_bags(function.span, &bags));
        Some(Expr { ty: operand.ty, ..self.error_expr(operand.span) })
    }

    /// Adds a suggestion to the type mismatch of `argument`, if it is a bag of locations passed to
    /// a send, or a tuple passed to a curried `function`.
    pub(super) fn explain_argument_mismatch(
        &mut self,
        before: usize,
        function: &Expr,
        written: &ast::Expr,
        argument: &Expr,
    ) {
        let help = match (&written.kind, self.hir.types.view(argument.ty)) {
            (ast::ExprKind::Bag(elements), _) if elements.len() == 1 => None,
            (_, View::Con(Con::Bag, [to]))
                if matches!(self.hir.types.view(*to), View::Con(Con::Loc, _)) =>
            {
                self.broadcast_variant_name(function)
                    .map(|name| format!("write `{name}`, {}", problems::SENT_TO_SEVERAL))
            }
            (ast::ExprKind::Tuple(parts), _)
                if self.takes_curried_arguments(function.ty, parts.len()) =>
            {
                Some(problems::ARGUMENTS_IN_TUPLE.to_owned())
            }
            _ => None,
        };
        if let (Some(help), Some(found)) = (help, self.sole_mismatch_since(before, written.span)) {
            found.help = Some(help);
        }
    }

    /// Adds a suggestion to the type mismatch if a send receives a number as its destination, since
    /// the number may be meant as a delay.
    pub(super) fn explain_numeric_destination(
        &mut self,
        before: usize,
        function: &Expr,
        argument: &Expr,
    ) {
        if let ExprKind::Component(id, Component::Send) = function.kind
            && matches!(self.hir.types.view(argument.ty), View::Con(Con::Int | Con::Nat, _))
        {
            let help = problems::numeric_destination_help(&self.hir[id].name);
            if let Some(found) = self.sole_mismatch_since(before, argument.span) {
                found.help = Some(help);
            }
        }
    }

    /// If `function` sends a message to one location, returns the name of the variant that sends to
    /// several. For example, `m'send` yields `m'broadcast`.
    fn broadcast_variant_name(&self, function: &Expr) -> Option<String> {
        let (function, is_delayed) = match &function.kind {
            ExprKind::Apply(function, _) => (&**function, true),
            _ => (function, false),
        };
        let ExprKind::Component(id, component) = &function.kind else { return None };
        let name = &self.hir[*id].name;
        match (component, is_delayed) {
            (Component::Send, false) => Some(format!("{name}'broadcast")),
            (Component::Sign, false) => Some(format!("{name}'bsign")),
            (Component::SendAfter, true) => Some(format!("{name}''broadcast")),
            _ => None,
        }
    }

    /// Returns whether the type `function` takes at least `count` curried arguments, and the first
    /// is not a tuple.
    fn takes_curried_arguments(&self, function: TyId, count: usize) -> bool {
        let mut ty = function;
        let mut taken = 0;
        while let View::Con(Con::Arrow, [from, to]) = self.hir.types.view(ty) {
            if taken == 0 && matches!(self.hir.types.view(*from), View::Con(Con::Product, _)) {
                return false;
            }
            (ty, taken) = (*to, taken + 1);
        }
        taken >= count
    }

    /// Adds a suggestion to the type mismatch of `{x}` or `[x]` if `x` alone has the `expected`
    /// type.
    pub(super) fn explain_needless_wrapping(
        &mut self,
        before: usize,
        written: &ast::Expr,
        expected: TyId,
        found: TyId,
    ) {
        let (ast::ExprKind::Bag(elements) | ast::ExprKind::List(elements)) = &written.kind else {
            return;
        };
        let types = &self.hir.types;
        let View::Con(_, [element]) = types.view(found) else { return };
        if elements.len() != 1 || !types.has_same_constructor(*element, expected) {
            return;
        }
        let help = problems::needless_wrapping_help(matches!(written.kind, ast::ExprKind::Bag(_)));
        if let Some(found) = self.sole_mismatch_since(before, written.span) {
            found.help = Some(help);
        }
    }

    /// Reports an error and returns `true` if `ty` has its arguments after the constructor, as in
    /// `List<Int>` or `List Int` for `Int List`.
    pub(super) fn reject_trailing_type_args(&mut self, ty: &ast::Type) -> bool {
        let mut names = Vec::new();
        let mut part = ty;
        while let TypeKind::Constructor(name, args) = &part.kind {
            names.push(name);
            match &args[..] {
                [] => break,
                [only] => part = only,
                _ => return false,
            }
        }
        names.reverse();
        let is_complete = matches!(&part.kind, TypeKind::Constructor(_, args) if args.is_empty());
        let [family, others @ ..] = &names[..] else { return false };
        let others = match others {
            [open, inside @ .., close] if open.text == "<" && close.text == ">" => inside,
            // A comma follows, which the parser reports.
            [open, ..] if open.text == "<" && self.type_arity_of(&family.text).is_some() => {
                return true;
            }
            _ => others,
        };
        let is_family = self.type_arity_of(&family.text) == Some(others.len());
        let are_whole = others.iter().all(|name| self.type_arity_of(&name.text) == Some(0));
        if !is_complete || others.is_empty() || !is_family || !are_whole {
            return false;
        }
        let taken: Vec<_> = others.iter().map(|name| name.text.as_str()).collect();
        let right = match &taken[..] {
            [only] => format!("{only} {}", family.text),
            taken => format!("({}) {}", taken.join(", "), family.text),
        };
        self.report(problems::type_arguments_after_name(ty.span, &family.text, &right));
        true
    }
}
