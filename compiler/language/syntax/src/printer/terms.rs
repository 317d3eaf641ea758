//! Converts names, literals, patterns and types to documents.

use std::fmt::Write as _;

use crate::ast::{Literal, Name, Pattern, PatternKind, Quantifier, Type, TypeKind};

use super::Printer;
use super::doc::{Doc, align, concat, group, identifier, token};

/// How tightly the context of a pattern or type binds (`types.md` of the manual).
/// Terms that bind less tightly get parentheses.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tightness {
    /// Accepts any term, including `p : T` and `x : A -> B`.
    Whole,
    /// Accepts `p . q` and plain arrows, but no dependent arrow.
    Plain,
    /// Accepts sums, but no arrow.
    Sum,
    /// Accepts products and constructor patterns `C p`.
    Product,
    /// A constructor with its arguments.
    Applied,
    /// Terms that never need parentheses.
    Atom,
}

/// Returns the document for `name`.
pub(super) fn name_doc(name: &Name) -> Doc {
    identifier(&name.text)
}

/// Returns the token `forall` or `exists`.
pub(super) fn quantifier_word(quantifier: Quantifier) -> Doc {
    token(match quantifier {
        Quantifier::Forall => "forall",
        Quantifier::Exists => "exists",
    })
}

/// Formats a list of names, with line breaks where necessary.
pub(super) fn names_doc(list: &[Name]) -> Doc {
    let rest = list.iter().skip(1).flat_map(|n| [Doc::Fill, name_doc(n)]);
    align(list.first().map(name_doc).into_iter().chain(rest))
}

/// Formats `parts` between the brackets `open` and `close`. If they do not fit on one line, each is
/// put on its own line, unless they are `small` and so fill the lines.
pub(super) fn bracketed_list(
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

/// Formats `literal` in its simplest syntax.
pub(super) fn literal_doc(literal: &Literal) -> Doc {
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

/// Escapes `text` as the content of a string or token. With `blanks`, white space is escaped too,
/// as a token list requires.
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
pub(super) fn parenthesise_if(needed: bool, inner: Doc) -> Doc {
    if needed { group([token("("), align([inner]), token(")")]) } else { inner }
}

impl Printer {
    /// Formats the pattern `p` as a parameter of a definition, in parentheses unless it is atomic.
    pub(super) fn argument_doc(&mut self, p: &Pattern) -> Doc {
        self.pattern_doc(p, Tightness::Atom)
    }

    /// Formats the pattern `p` of a lambda, where `p : T` needs no parentheses.
    pub(super) fn lambda_pattern_doc(&mut self, p: &Pattern) -> Doc {
        match &p.kind {
            PatternKind::Ascribe(inner, ty) => {
                let inner = self.lambda_pattern_doc(inner);
                self.ascription_doc(inner, ty)
            }
            _ => self.argument_doc(p),
        }
    }

    /// Formats the type annotation `what : ty`.
    pub(super) fn ascription_doc(&mut self, what: Doc, ty: &Type) -> Doc {
        concat([what, Doc::Space, token(":"), Doc::Space, self.type_doc(ty, Tightness::Plain)])
    }

    /// Formats the pattern `p`, in parentheses if it binds less tightly than `at`.
    pub(super) fn pattern_doc(&mut self, p: &Pattern, at: Tightness) -> Doc {
        let (tightness, doc) = match &p.kind {
            PatternKind::Wild => (Tightness::Atom, token("_")),
            PatternKind::Var(n) => (Tightness::Atom, name_doc(n)),
            PatternKind::Lit(l) => (Tightness::Atom, literal_doc(l)),
            PatternKind::Unit => (Tightness::Atom, concat([token("("), token(")")])),
            PatternKind::Tuple(parts) => {
                (Tightness::Atom, self.bracketed_patterns_doc("(", parts, ",", ")"))
            }
            PatternKind::List(parts) => {
                (Tightness::Atom, self.bracketed_patterns_doc("[", parts, ";", "]"))
            }
            PatternKind::Record(fields) => (Tightness::Atom, self.record_pattern_doc(fields)),
            PatternKind::Cons(head, tail) => {
                let head = self.pattern_doc(head, Tightness::Product);
                let tail = self.pattern_doc(tail, Tightness::Plain);
                let doc = [head, Doc::Space, token("."), Doc::Space, tail];
                (Tightness::Plain, concat(doc))
            }
            PatternKind::Constructor(n, inner) => {
                let inner = self.pattern_doc(inner, Tightness::Atom);
                (Tightness::Product, concat([name_doc(n), Doc::Space, inner]))
            }
            PatternKind::Ascribe(inner, ty) => {
                let inner = self.pattern_doc(inner, Tightness::Whole);
                (Tightness::Whole, self.ascription_doc(inner, ty))
            }
        };
        parenthesise_if(tightness < at, doc)
    }

    /// Formats the patterns `parts` between the brackets `open` and `close`, with `separator`
    /// between them.
    fn bracketed_patterns_doc(
        &mut self,
        open: &str,
        parts: &[Pattern],
        separator: &str,
        close: &str,
    ) -> Doc {
        let single =
            matches!(parts, [p] if matches!(&p.kind, PatternKind::Var(n) if is_set_or_map(n)));
        let docs = parts.iter().map(|part| self.pattern_doc(part, Tightness::Whole)).collect();
        pad_brackets_if(single, bracketed_list(open, docs, separator, close, true))
    }

    /// Formats the type `t`, in parentheses if it binds less tightly than `at`.
    pub(super) fn type_doc(&mut self, t: &Type, at: Tightness) -> Doc {
        let (tightness, doc) = match &t.kind {
            TypeKind::Var(n) => (Tightness::Atom, name_doc(n)),
            TypeKind::Constructor(n, args) => match args.as_slice() {
                [] => (Tightness::Atom, name_doc(n)),
                [arg] => {
                    let arg = self.type_doc(arg, Tightness::Applied);
                    (Tightness::Applied, concat([arg, Doc::Space, name_doc(n)]))
                }
                args => {
                    let args = self.type_list_doc(args);
                    (Tightness::Applied, concat([args, Doc::Space, name_doc(n)]))
                }
            },
            TypeKind::Product(parts) => {
                let parts: Vec<_> =
                    parts.iter().map(|part| self.type_doc(part, Tightness::Applied)).collect();
                (Tightness::Product, join_with_operator(parts, "*"))
            }
            TypeKind::Record(fields) => (Tightness::Atom, self.record_type_doc(fields)),
            // `A + B -> C` means `A + (B -> C)`, which surprises many readers, so the arrow keeps
            // its parentheses.
            TypeKind::Sum(a, b) => {
                let a = self.type_doc(a, Tightness::Sum);
                let b = self.type_doc(b, Tightness::Product);
                (Tightness::Sum, join_with_operator(vec![a, b], "+"))
            }
            TypeKind::Arrow(..) => (Tightness::Plain, self.function_type_doc(t)),
            TypeKind::DependentArrow(..) => (Tightness::Whole, self.function_type_doc(t)),
            TypeKind::Subset(n, base, e) => {
                let base = self.type_doc(base, Tightness::Whole);
                let base = concat([name_doc(n), Doc::Space, token(":"), Doc::Space, base]);
                let inside = join_with_operator(vec![base, self.whole_expr_doc(e)], "|");
                (Tightness::Atom, group([token("{"), align([inside]), token("}")]))
            }
        };
        parenthesise_if(tightness < at, doc)
    }

    /// Formats the function type `t`, with all its arguments and its result at the same
    /// indentation.
    fn function_type_doc(&mut self, t: &Type) -> Doc {
        let mut parts = Vec::new();
        let mut rest = t;
        let mut result = Tightness::Plain;
        loop {
            rest = match &rest.kind {
                TypeKind::Arrow(a, b) => {
                    parts.push(self.type_doc(a, Tightness::Product));
                    b
                }
                // After a plain arrow, a dependent one needs parentheses.
                TypeKind::DependentArrow(n, a, b)
                    if parts.is_empty() || result == Tightness::Whole =>
                {
                    let a = self.type_doc(a, Tightness::Applied);
                    parts.push(concat([name_doc(n), Doc::Space, token(":"), Doc::Space, a]));
                    result = Tightness::Whole;
                    b
                }
                _ => break,
            };
            if matches!(rest.kind, TypeKind::Arrow(..)) {
                result = Tightness::Plain;
            }
        }
        parts.push(self.type_doc(rest, result));
        join_with_operator(parts, "->")
    }

    /// Formats `types` as `(A, B)`.
    pub(super) fn type_list_doc(&mut self, types: &[Type]) -> Doc {
        let types = types.iter().map(|ty| self.type_doc(ty, Tightness::Whole)).collect();
        bracketed_list("(", types, ",", ")", true)
    }
}

/// Joins `parts` with `operator`. If a line is broken, the operator begins the next line.
fn join_with_operator(parts: Vec<Doc>, operator: &str) -> Doc {
    let mut docs = Vec::new();
    for (at, part) in parts.into_iter().enumerate() {
        if at > 0 {
            docs.extend([Doc::Fill, token(operator), Doc::Space]);
        }
        docs.push(part);
    }
    group([align(docs)])
}

/// Returns whether `name` in brackets would be read as the keyword `[set]` or `[map]`.
pub(super) fn is_set_or_map(name: &Name) -> bool {
    matches!(name.text.as_str(), "set" | "map")
}

/// If `needed`, adds spaces inside the brackets of `list`, so that it is not read as the keyword
/// `[set]` or `[map]`.
pub(super) fn pad_brackets_if(needed: bool, list: Doc) -> Doc {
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
