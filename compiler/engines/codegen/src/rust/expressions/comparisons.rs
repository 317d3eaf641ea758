//! Generates comparisons, the tests of options, and negations.

use evc_ir::{Binary, Expr, ExprKind, Primitive, Ty, Unary};
use proc_macro2::TokenStream;
use quote::quote;

use super::literals;
use super::scope::Scope;
use super::{Level, tight};

impl Scope<'_> {
    /// Generates the negation of the condition `a`, simplified where possible. For example, `x < y`
    /// becomes `x >= y`.
    pub fn emit_negation(&self, a: &Expr) -> (TokenStream, Level) {
        match &a.kind {
            ExprKind::First => tight(quote!(self.begun)),
            ExprKind::Unary(Unary::Not, a) => self.emit_expr(a),
            ExprKind::Unary(Unary::IsLeft, option)
                if self.has_option_methods(option)
                    && !matches!(option.kind, ExprKind::Primitive(Primitive::MapFind, _)) =>
            {
                self.emit_option_test(option, false)
            }
            ExprKind::Binary(op, a, b) if let Some(opposite) = negated_comparison(*op) => {
                self.emit_comparison(opposite, a, b)
            }
            _ => {
                let a = self.emit_operand(a, Level::Unary);
                (quote!(!#a), Level::Unary)
            }
        }
    }

    /// Generates `option.is_some()`, or `option.is_none()` if `is_some` is false. A map lookup
    /// becomes a call of `contains_key`.
    pub fn emit_option_test(&self, option: &Expr, is_some: bool) -> (TokenStream, Level) {
        if let Some(test) = self.try_emit_contains_key(option) {
            return if is_some { tight(test) } else { (quote!(!#test), Level::Unary) };
        }
        let option = self.emit_typed_operand(option, Level::Postfix, true);
        tight(if is_some { quote!(#option.is_some()) } else { quote!(#option.is_none()) })
    }

    /// If `search` is a map lookup, generates `map.contains_key(&key)`, which avoids copying the
    /// value. A set uses `contains`.
    pub fn try_emit_contains_key(&self, search: &Expr) -> Option<TokenStream> {
        let ExprKind::Primitive(Primitive::MapFind, args) = &search.kind else { return None };
        let [key, map] = &args[..] else { return None };
        // The method call evaluates the map before the key, which could change the error that is
        // reported.
        if self.may_fault(key) && self.may_fault(map) {
            return None;
        }
        let is_set = self.context.is_set(&map.ty);
        let contains = if is_set { quote!(contains) } else { quote!(contains_key) };
        let map = self.with_later_reads(&[key], || self.emit_operand(map, Level::Postfix));
        let key = self.emit_reference(key);
        Some(quote!(#map.#contains(#key)))
    }

    /// Generates the comparison `a op b` in its shortest form. For example, `length xs = 0` becomes
    /// `xs.is_empty()`.
    pub fn emit_comparison(&self, op: Binary, a: &Expr, b: &Expr) -> (TokenStream, Level) {
        let equality = matches!(op, Binary::Equal | Binary::Unequal);
        if equality && a.ty == Ty::Unit {
            return self.emit_unit_comparison(op, a, b);
        }
        if equality && let Some(shown) = self.try_emit_literal_comparison(op, a, b) {
            return shown;
        }
        let is_none = |expr: &Expr| {
            matches!(expr.kind, ExprKind::Inr(_))
                && self.has_option_methods(expr)
                && !self.may_fault(expr)
        };
        if is_none(a) || is_none(b) {
            return self.emit_option_test(if is_none(b) { a } else { b }, op == Binary::Unequal);
        }
        let sized = |it| measured_collection(it).filter(|of| !self.may_fault(of));
        let [a, b] = match (sized(a), sized(b), op, &b.kind) {
            (Some(of), _, Binary::Equal | Binary::Greater, ExprKind::Int(0))
                if self.is_place(of) =>
            {
                let not = (op == Binary::Greater).then(|| quote!(!));
                let of = self.emit_list_receiver(of);
                return (quote!(#not #of.is_empty()), Level::Unary);
            }
            (Some(a), Some(b), ..) => [self.emit_length(a), self.emit_length(b)],
            // Both operands bind tighter, because Rust does not chain comparisons.
            _ => [
                self.emit_typed_operand(a, Level::Sum, literals::needs_type_hint(b)),
                self.emit_operand(b, Level::Sum),
            ],
        };
        let symbol = match op {
            Binary::Less => quote!(<),
            Binary::Greater => quote!(>),
            Binary::AtMost => quote!(<=),
            Binary::AtLeast => quote!(>=),
            Binary::Unequal => quote!(!=),
            _ => quote!(==),
        };
        (quote!(#a #symbol #b), Level::Compare)
    }

    /// Generates a comparison of two unit values as a constant, because all units are equal. An
    /// operand is evaluated only if it may fail at run time.
    fn emit_unit_comparison(&self, op: Binary, a: &Expr, b: &Expr) -> (TokenStream, Level) {
        let result = op == Binary::Equal;
        let operands = [a, b].into_iter().filter(|operand| self.may_fault(operand));
        let operands: Vec<_> = operands.map(|operand| self.emit_value(operand)).collect();
        match &operands[..] {
            [] => (quote!(#result), Level::Postfix),
            operands => (quote!({ #(#operands;)* #result }), Level::Block),
        }
    }

    /// Generates an equality test with a string or list literal without allocating the literal, as
    /// in `x == "text"`. A test against an empty literal becomes `x.is_empty()`.
    fn try_emit_literal_comparison(
        &self,
        op: Binary,
        a: &Expr,
        b: &Expr,
    ) -> Option<(TokenStream, Level)> {
        let written = |expr: &Expr| {
            matches!(expr.kind, ExprKind::List(_) | ExprKind::Bag(_) | ExprKind::Str(_))
        };
        let (value, literal) = match (written(a), written(b)) {
            (false, true) => (a, b),
            (true, false) if !self.may_fault(a) && !self.may_fault(b) => (b, a),
            _ => return None,
        };
        let place =
            self.emit_typed_operand(value, Level::Unary, literals::needs_type_hint(literal));
        let symbol = match op {
            Binary::Equal => quote!(==),
            _ => quote!(!=),
        };
        let is_empty = match &literal.kind {
            ExprKind::Str(text) => text.is_empty(),
            ExprKind::List(parts) | ExprKind::Bag(parts) => parts.is_empty(),
            _ => false,
        };
        if is_empty {
            let place = self
                .try_emit_slice(value)
                .unwrap_or_else(|| self.emit_typed_operand(value, Level::Postfix, true));
            return Some(match op {
                Binary::Equal => (quote!(#place.is_empty()), Level::Postfix),
                _ => (quote!(!#place.is_empty()), Level::Unary),
            });
        }
        let literal = match &literal.kind {
            ExprKind::Str(text) => self.context.emit_str_literal(literal, text),
            ExprKind::List(parts) => {
                let parts = parts.iter().map(|part| self.emit_value(part));
                quote!([#(#parts),*])
            }
            _ => return None,
        };
        Some((quote!(#place #symbol #literal), Level::Compare))
    }
}

/// Returns the operator with the opposite result, such as `>=` for `<`, or `None` if `op` is not a
/// comparison.
fn negated_comparison(op: Binary) -> Option<Binary> {
    Some(match op {
        Binary::Equal => Binary::Unequal,
        Binary::Unequal => Binary::Equal,
        Binary::Less => Binary::AtLeast,
        Binary::Greater => Binary::AtMost,
        Binary::AtMost => Binary::Greater,
        Binary::AtLeast => Binary::Less,
        Binary::Contains
        | Binary::Add
        | Binary::Subtract
        | Binary::Multiply
        | Binary::Divide
        | Binary::Cons
        | Binary::Append => return None,
    })
}

/// If `expr` is the length of a list or the size of a map, returns that list or map.
fn measured_collection(expr: &Expr) -> Option<&Expr> {
    let ExprKind::Primitive(Primitive::Length | Primitive::MapSize, args) = &expr.kind else {
        return None;
    };
    args.first()
}
