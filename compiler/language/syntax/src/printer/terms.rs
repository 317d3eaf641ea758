//! Converts names, literals, patterns and types to documents.

use std::fmt::Write as _;

use crate::ast::{Literal, Name, Pattern, PatternKind, Quantifier, Type, TypeKind};

use super::Printer;
use super::doc::{Doc, align, concat, group, identifier, token};

/// How tightly the context of a pattern or type binds (`types.md` of the manual).
/// Terms that bind less tightly get parentheses.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tightness {
    /// Anything: `p : T`, `x : A -> B`.
    Whole,
    /// No dependent arrow; `p . q`.
    Plain,
    /// No arrow.
    Sum,
    /// A product; `C p`.
    Product,
    /// A constructor with its arguments.
    Applied,
    /// Terms that never need parentheses.
    Atom,
}

/// A name.
pub(super) fn name(name: &Name) -> Doc {
    identifier(&name.text)
}

/// `forall` or `exists`
pub(super) fn quantifier_word(quantifier: Quantifier) -> Doc {
    token(match quantifier {
        Quantifier::Forall => "forall",
        Quantifier::Exists => "exists",
    })
}

/// A list of names, with line breaks where necessary.
pub(super) fn names(list: &[Name]) -> Doc {
    let rest = list.iter().skip(1).flat_map(|n| [Doc::Fill, name(n)]);
    align(list.first().map(name).into_iter().chain(rest))
}

/// Elements between brackets. If they do not fit on one line, each gets its own, or, if all of them
/// are `small`, they fill the lines.
pub(super) fn brackets(
    open: &str,
    parts: Vec<Doc>,
    separator: &str,
    close: &str,
    small: bool,
) -> Doc {
    let mut inside = Vec::new();
    for (at, part) in parts.into_iter().enumerate() {
        if at > 0 {
            inside.push(token(separator));
            inside.push(if small { Doc::Fill } else { Doc::Line });
        }
        inside.push(part);
    }
    group([token(open), align(inside), token(close)])
}

/// A literal in its simplest spelling.
pub(super) fn literal(literal: &Literal) -> Doc {
    token(&match literal {
        Literal::Int(n) if *n < 0 => format!("~{}", n.unsigned_abs()),
        Literal::Int(n) => n.to_string(),
        Literal::Real(text) => text.to_string(),
        Literal::Str(text) => format!("\"{}\"", escape(text, false)),
        Literal::Token(text) => format!("`{}`", escape(text, false)),
        Literal::TokenList(tokens) => {
            let tokens: Vec<_> = tokens.iter().map(|token| escape(token, true)).collect();
            format!("``{}``", tokens.join(" "))
        }
    })
}

/// The contents of a string or token. In a token list, `blanks` are escaped too.
fn escape(text: &str, blanks: bool) -> String {
    let mut out = String::new();
    for c in text.chars() {
        match c {
            '\\' | '"' | '`' => out.extend(['\\', c]),
            '\n' => out.push_str("\\n"),
            '\t' => out.push_str("\\t"),
            _ if c.is_control() || (blanks && c.is_whitespace()) => {
                let code = u32::from(c);
                // Writing to a string cannot fail.
                let _ = match code {
                    0..1000 => write!(out, "\\{code:03}"),
                    _ => write!(out, "\\u{code:04X}"),
                };
            }
            _ => out.push(c),
        }
    }
    out
}

/// Adds parentheses if `needed`.
pub(super) fn parens(needed: bool, inner: Doc) -> Doc {
    if needed { group([token("("), align([inner]), token(")")]) } else { inner }
}

impl Printer {
    /// The argument of a definition: an atomic pattern.
    pub(super) fn argument(&mut self, p: &Pattern) -> Doc {
        self.pattern(p, Tightness::Atom)
    }

    /// The pattern of a lambda, where `p : T` needs no parentheses.
    pub(super) fn lambda_pattern(&mut self, p: &Pattern) -> Doc {
        match &p.kind {
            PatternKind::Ascribe(inner, ty) => {
                let inner = self.lambda_pattern(inner);
                self.ascription(inner, ty)
            }
            _ => self.argument(p),
        }
    }

    /// `what : T`
    pub(super) fn ascription(&mut self, what: Doc, ty: &Type) -> Doc {
        concat([what, Doc::Space, token(":"), Doc::Space, self.ty(ty, Tightness::Plain)])
    }

    /// A pattern.
    pub(super) fn pattern(&mut self, p: &Pattern, at: Tightness) -> Doc {
        let (tightness, doc) = match &p.kind {
            PatternKind::Wild => (Tightness::Atom, token("_")),
            PatternKind::Var(n) => (Tightness::Atom, name(n)),
            PatternKind::Lit(l) => (Tightness::Atom, literal(l)),
            PatternKind::Unit => (Tightness::Atom, concat([token("("), token(")")])),
            PatternKind::Tuple(parts) => (Tightness::Atom, self.patterns("(", parts, ",", ")")),
            PatternKind::List(parts) => (Tightness::Atom, self.patterns("[", parts, ";", "]")),
            PatternKind::Record(fields) => (Tightness::Atom, self.record_pattern(fields)),
            PatternKind::Cons(head, tail) => {
                let head = self.pattern(head, Tightness::Product);
                let tail = self.pattern(tail, Tightness::Plain);
                let doc = [head, Doc::Space, token("."), Doc::Space, tail];
                (Tightness::Plain, concat(doc))
            }
            PatternKind::Constructor(n, inner) => {
                let inner = self.pattern(inner, Tightness::Atom);
                (Tightness::Product, concat([name(n), Doc::Space, inner]))
            }
            PatternKind::Ascribe(inner, ty) => {
                let inner = self.pattern(inner, Tightness::Whole);
                (Tightness::Whole, self.ascription(inner, ty))
            }
        };
        parens(tightness < at, doc)
    }

    fn patterns(&mut self, open: &str, parts: &[Pattern], separator: &str, close: &str) -> Doc {
        let single = matches!(parts, [p] if matches!(&p.kind, PatternKind::Var(n) if is_sort(n)));
        let docs = parts.iter().map(|part| self.pattern(part, Tightness::Whole)).collect();
        spaced(single, brackets(open, docs, separator, close, true))
    }

    /// A type.
    pub(super) fn ty(&mut self, t: &Type, at: Tightness) -> Doc {
        let (tightness, doc) = match &t.kind {
            TypeKind::Var(n) => (Tightness::Atom, name(n)),
            TypeKind::Constructor(n, args) => match args.as_slice() {
                [] => (Tightness::Atom, name(n)),
                [arg] => {
                    let arg = self.ty(arg, Tightness::Applied);
                    (Tightness::Applied, concat([arg, Doc::Space, name(n)]))
                }
                args => {
                    let args = self.types(args);
                    (Tightness::Applied, concat([args, Doc::Space, name(n)]))
                }
            },
            TypeKind::Product(parts) => {
                let parts: Vec<_> =
                    parts.iter().map(|part| self.ty(part, Tightness::Applied)).collect();
                (Tightness::Product, row(parts, "*"))
            }
            TypeKind::Record(fields) => (Tightness::Atom, self.record_type(fields)),
            // `A + B -> C` means `A + (B -> C)`, which surprises many readers, so the arrow keeps
            // its parentheses.
            TypeKind::Sum(a, b) => {
                let a = self.ty(a, Tightness::Sum);
                let b = self.ty(b, Tightness::Product);
                (Tightness::Sum, row(vec![a, b], "+"))
            }
            TypeKind::Arrow(..) => (Tightness::Plain, self.arrows(t)),
            TypeKind::DependentArrow(..) => (Tightness::Whole, self.arrows(t)),
            TypeKind::Subset(n, base, e) => {
                let base = self.ty(base, Tightness::Whole);
                let base = concat([name(n), Doc::Space, token(":"), Doc::Space, base]);
                let inside = row(vec![base, self.whole(e)], "|");
                (Tightness::Atom, group([token("{"), align([inside]), token("}")]))
            }
        };
        parens(tightness < at, doc)
    }

    /// A function type, with all its arguments and its result at the same indentation.
    fn arrows(&mut self, t: &Type) -> Doc {
        let mut parts = Vec::new();
        let mut rest = t;
        let mut result = Tightness::Plain;
        loop {
            rest = match &rest.kind {
                TypeKind::Arrow(a, b) => {
                    parts.push(self.ty(a, Tightness::Product));
                    b
                }
                // After a plain arrow, a dependent one needs parentheses.
                TypeKind::DependentArrow(n, a, b)
                    if parts.is_empty() || result == Tightness::Whole =>
                {
                    let a = self.ty(a, Tightness::Applied);
                    parts.push(concat([name(n), Doc::Space, token(":"), Doc::Space, a]));
                    result = Tightness::Whole;
                    b
                }
                _ => break,
            };
            if matches!(rest.kind, TypeKind::Arrow(..)) {
                result = Tightness::Plain;
            }
        }
        parts.push(self.ty(rest, result));
        row(parts, "->")
    }

    /// Types in parentheses.
    pub(super) fn types(&mut self, types: &[Type]) -> Doc {
        let types = types.iter().map(|ty| self.ty(ty, Tightness::Whole)).collect();
        brackets("(", types, ",", ")", true)
    }
}

/// Operands separated by an operator, which begins a line if the line is broken.
fn row(parts: Vec<Doc>, operator: &str) -> Doc {
    let mut docs = Vec::new();
    for (at, part) in parts.into_iter().enumerate() {
        if at > 0 {
            docs.extend([Doc::Fill, token(operator), Doc::Space]);
        }
        docs.push(part);
    }
    group([align(docs)])
}

/// Whether a name in brackets would be read as `[set]` or `[map]`.
pub(super) fn is_sort(name: &Name) -> bool {
    matches!(name.text.as_str(), "set" | "map")
}

/// Adds blanks inside the brackets of a list that would otherwise be read as such a word.
pub(super) fn spaced(needed: bool, list: Doc) -> Doc {
    match list {
        Doc::Group(inner) => match *inner {
            Doc::Concat(parts) if needed => {
                group(parts.into_iter().flat_map(|part| [part, Doc::Space]).take(5))
            }
            other => Doc::Group(Box::new(other)),
        },
        other => other,
    }
}
