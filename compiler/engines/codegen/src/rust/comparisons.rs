//! Generates comparisons, the tests of options, and negations.

use evc_ir::{Binary, Expr, ExprKind, Primitive, Ty, Unary};
use proc_macro2::TokenStream;
use quote::quote;

use super::exprs::{Level, tight};
use super::literals;
use super::scope::Scope;

impl Scope<'_> {
    /// The negation of a condition.
    pub fn negation(&self, a: &Expr) -> (TokenStream, Level) {
        match &a.kind {
            ExprKind::First => tight(quote!(self.begun)),
            ExprKind::Unary(Unary::Not, a) => self.tokens(a),
            ExprKind::Unary(Unary::IsLeft, option)
                if self.has_option_methods(option)
                    && !matches!(option.kind, ExprKind::Primitive(Primitive::MapFind, _)) =>
            {
                self.is_some(option, false)
            }
            ExprKind::Binary(op, a, b) if let Some(opposite) = opposite(*op) => {
                self.comparison(opposite, a, b)
            }
            _ => {
                let a = self.at(a, Level::Unary);
                (quote!(!#a), Level::Unary)
            }
        }
    }

    /// The test whether an option has a value, or whether it has none.
    pub fn is_some(&self, option: &Expr, is_some: bool) -> (TokenStream, Level) {
        if let Some(test) = self.has_key(option) {
            return if is_some { tight(test) } else { (quote!(!#test), Level::Unary) };
        }
        let option = self.typed(option, Level::Postfix, true);
        tight(if is_some { quote!(#option.is_some()) } else { quote!(#option.is_none()) })
    }

    /// The test whether a search in a map finds its key, which needs no copy of the value.
    pub fn has_key(&self, search: &Expr) -> Option<TokenStream> {
        let ExprKind::Primitive(Primitive::MapFind, args) = &search.kind else { return None };
        let [key, map] = &args[..] else { return None };
        if self.may_fault(key) && self.may_fault(map) {
            return None;
        }
        let is_set = self.context.is_set(&map.ty);
        let contains = if is_set { quote!(contains) } else { quote!(contains_key) };
        let map = self.before(&[key], || self.at(map, Level::Postfix));
        let key = self.looked_at(key);
        Some(quote!(#map.#contains(#key)))
    }

    /// A comparison, in its shortest form.
    pub fn comparison(&self, op: Binary, a: &Expr, b: &Expr) -> (TokenStream, Level) {
        let equality = matches!(op, Binary::Equal | Binary::Unequal);
        if equality && a.ty == Ty::Unit {
            return self.units(op, a, b);
        }
        if equality && let Some(shown) = self.literal_comparison(op, a, b) {
            return shown;
        }
        let is_none = |expr: &Expr| {
            matches!(expr.kind, ExprKind::Inr(_))
                && self.has_option_methods(expr)
                && !self.may_fault(expr)
        };
        if is_none(a) || is_none(b) {
            return self.is_some(if is_none(b) { a } else { b }, op == Binary::Unequal);
        }
        let sized = |it| sized(it).filter(|of| !self.may_fault(of));
        let [a, b] = match (sized(a), sized(b), op, &b.kind) {
            (Some(of), _, Binary::Equal | Binary::Greater, ExprKind::Int(0))
                if self.is_place(of) =>
            {
                let not = (op == Binary::Greater).then(|| quote!(!));
                let of = self.list(of);
                return (quote!(#not #of.is_empty()), Level::Unary);
            }
            (Some(a), Some(b), ..) => [self.size(a), self.size(b)],
            // Both operands bind tighter, because Rust does not chain comparisons.
            _ => [self.typed(a, Level::Sum, literals::is_open(b)), self.at(b, Level::Sum)],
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

    /// A comparison of units, which are all equal. Only operands that may fault are evaluated.
    fn units(&self, op: Binary, a: &Expr, b: &Expr) -> (TokenStream, Level) {
        let result = op == Binary::Equal;
        let operands = [a, b].into_iter().filter(|operand| self.may_fault(operand));
        let operands: Vec<_> = operands.map(|operand| self.value(operand)).collect();
        match &operands[..] {
            [] => (quote!(#result), Level::Postfix),
            operands => (quote!({ #(#operands;)* #result }), Level::Block),
        }
    }

    /// A comparison with a literal, without constructing the literal's value: `x == "text"`.
    fn literal_comparison(&self, op: Binary, a: &Expr, b: &Expr) -> Option<(TokenStream, Level)> {
        let written = |expr: &Expr| {
            matches!(expr.kind, ExprKind::List(_) | ExprKind::Bag(_) | ExprKind::Str(_))
        };
        let (value, literal) = match (written(a), written(b)) {
            (false, true) => (a, b),
            (true, false) if !self.may_fault(a) && !self.may_fault(b) => (b, a),
            _ => return None,
        };
        let place = self.typed(value, Level::Unary, literals::is_open(literal));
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
            let place =
                self.slice(value).unwrap_or_else(|| self.typed(value, Level::Postfix, true));
            return Some(match op {
                Binary::Equal => (quote!(#place.is_empty()), Level::Postfix),
                _ => (quote!(!#place.is_empty()), Level::Unary),
            });
        }
        let literal = match &literal.kind {
            ExprKind::Str(text) => self.context.text(literal, text),
            ExprKind::List(parts) => {
                let parts = parts.iter().map(|part| self.value(part));
                quote!([#(#parts),*])
            }
            _ => return None,
        };
        Some((quote!(#place #symbol #literal), Level::Compare))
    }
}

/// The comparison with the opposite result.
fn opposite(op: Binary) -> Option<Binary> {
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

/// The collection whose size an expression is.
fn sized(expr: &Expr) -> Option<&Expr> {
    let ExprKind::Primitive(Primitive::Length | Primitive::MapSize, args) = &expr.kind else {
        return None;
    };
    args.first()
}
