//! Detects habits from other languages.
//!
//! A type error alone does not explain these mistakes: `a ++ b` of two bags, `f (a, b)` of a
//! curried function, `x :: xs`.

use evc_base::{Diagnostic, Span, codes};
use evc_syntax::ast::{self, TypeKind};

use super::Infer;
use crate::hir::{Builtin, Component, Expr, ExprKind};
use crate::problems;
use crate::ty::{Con, TyId, View};

impl Infer {
    /// The only diagnostic since `before`, if it is a type mismatch.
    fn only_mismatch(&mut self, before: usize, place: Span) -> Option<&mut Diagnostic> {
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

    /// `x :: xs`: the type argument is meant as the rest of a list.
    pub(super) fn is_rest_of_list(&self, argument: &ast::Expr) -> bool {
        let ast::ExprKind::TypeArg(ast::Type { kind: TypeKind::Constructor(name, args), .. }) =
            &argument.kind
        else {
            return false;
        };
        args.is_empty() && !self.is_type_name(&name.text) && self.scope.get(&name.text).is_some()
    }

    /// `a ++ b` where the operand that was checked last is a bag: replaces the diagnostic, and
    /// returns the intended bag type.
    pub(super) fn bags_joined(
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
        self.only_mismatch(before, operand.span)?;
        self.diagnostics.truncate(before);
        let other = other.map(|other| self.infer(other));
        let bags = [Some(operand), other.as_ref()].into_iter().flatten();
        let bags = bags.filter(|bag| self.is_bag(bag.ty));
        let bags: Vec<_> = bags.map(|bag| (bag.span, self.hir.types.show(bag.ty))).collect();
        self.report(problems::bags_joined(function.span, &bags));
        Some(Expr { ty: operand.ty, ..self.error(operand.span) })
    }

    /// Adds a suggestion to a wrong argument type, based on the function.
    pub(super) fn explain_argument(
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
                self.broadcast(function)
                    .map(|name| format!("write `{name}`, {}", problems::SENT_TO_SEVERAL))
            }
            (ast::ExprKind::Tuple(parts), _) if self.takes_at_least(function.ty, parts.len()) => {
                Some(problems::ARGUMENTS_IN_TUPLE.to_owned())
            }
            _ => None,
        };
        if let (Some(help), Some(found)) = (help, self.only_mismatch(before, written.span)) {
            found.help = Some(help);
        }
    }

    /// Adds a suggestion to a number in the place of a destination, which may be meant as a delay.
    pub(super) fn explain_destination(&mut self, before: usize, function: &Expr, argument: &Expr) {
        if let ExprKind::Component(id, Component::Send) = function.kind
            && matches!(self.hir.types.view(argument.ty), View::Con(Con::Int | Con::Nat, _))
        {
            let help = problems::number_as_destination(&self.hir[id].name);
            if let Some(found) = self.only_mismatch(before, argument.span) {
                found.help = Some(help);
            }
        }
    }

    /// The broadcast component that corresponds to a send component.
    fn broadcast(&self, function: &Expr) -> Option<String> {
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

    /// Whether a function takes this number of arguments, the first of which is not a tuple.
    fn takes_at_least(&self, function: TyId, count: usize) -> bool {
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

    /// Adds a suggestion to the wrong type of `{x}` or `[x]`, if `x` has the right one.
    pub(super) fn explain_wrapped(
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
        if elements.len() != 1 || !types.is_alike(*element, expected) {
            return;
        }
        let help = problems::one_too_wrapped(matches!(written.kind, ast::ExprKind::Bag(_)));
        if let Some(found) = self.only_mismatch(before, written.span) {
            found.help = Some(help);
        }
    }

    /// Reports `List<Int>` and `List Int`, with types after the name; returns whether it did.
    pub(super) fn is_behind(&mut self, ty: &ast::Type) -> bool {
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
        self.report(problems::types_behind(ty.span, &family.text, &right));
        true
    }
}
