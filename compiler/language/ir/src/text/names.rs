//! Writes names, tokens and strings.
//!
//! Nearly every name is written unchanged. A name is quoted, as in `'first'`, if it is a reserved
//! word or contains anything but letters, digits, `_`, `'` and `-`.

use std::sync::Arc;

use smol_str::SmolStr;

use super::context::Form;
use crate::expr::Primitive;
use crate::ty::Ty;

/// The reserved words. A name that is one of them must be quoted.
const RESERVED: [&str; 39] = [
    "after",
    "authentic",
    "bag-elements",
    "case",
    "childless",
    "contains",
    "each",
    "else",
    "false",
    "fault",
    "first",
    "fn",
    "fold",
    "foldback",
    "for",
    "hole",
    "if",
    "in",
    "inl",
    "inr",
    "isl",
    "lazy",
    "let",
    "message",
    "null",
    "of",
    "offering",
    "only",
    "or",
    "parameter",
    "self",
    "signed",
    "step",
    "then",
    "true",
    "valueless",
    "walk",
    "when",
    "wrong",
];

/// The names of the built-in types.
pub const TYPES: [(&str, Ty); 9] = [
    ("Unit", Ty::Unit),
    ("Bool", Ty::Bool),
    ("Int", Ty::Int),
    ("Real", Ty::Real),
    ("String", Ty::Str),
    ("Tok", Ty::Tok),
    ("Loc", Ty::Loc),
    ("Msg", Ty::Msg),
    ("Digest", Ty::Digest),
];

/// Whether a word is reserved.
pub fn is_reserved(word: &str) -> bool {
    RESERVED.contains(&word)
}

fn is_plain(name: &str) -> bool {
    let begins = name.starts_with(|c: char| c.is_ascii_alphabetic());
    let letters = |c: char| c.is_ascii_alphanumeric() || "_'-".contains(c);
    // A final `-` could be read as part of an arrow.
    begins && name.chars().all(letters) && !name.ends_with('-') && !is_reserved(name)
}

/// A name, quoted if necessary.
pub fn name(name: &str) -> String {
    if is_plain(name) { name.to_owned() } else { format!("'{}'", escaped(name, "'")) }
}

/// A name in a position where `word` has another meaning.
pub(super) fn unless(word: &str, text: &str) -> String {
    if text == word { format!("'{text}'") } else { name(text) }
}

/// The name of a function, which is also quoted if the library has a function of this name.
pub(super) fn function(text: &str) -> String {
    if Primitive::named(text).is_some() || text == Form::PAIRS {
        format!("'{text}'")
    } else {
        name(text)
    }
}

/// The name of a declared type, quoted if necessary.
pub(super) fn type_name(text: &str) -> String {
    let taken = matches!(text, "List" | "Bag" | "Map" | "Signed")
        || TYPES.iter().any(|(name, _)| *name == text);
    if taken { format!("'{text}'") } else { name(text) }
}

/// A type, with names quoted if necessary.
pub fn ty(ty: &Ty) -> String {
    let mut ty = ty.clone();
    quote(&mut ty);
    ty.to_string()
}

fn quote(ty: &mut Ty) {
    match ty {
        Ty::Named(name) => *name = SmolStr::new(type_name(name)),
        Ty::Tuple(parts) => Arc::make_mut(parts).iter_mut().for_each(quote),
        Ty::Record(fields, parts) => {
            Arc::make_mut(fields).iter_mut().for_each(|field| *field = name(field).into());
            Arc::make_mut(parts).iter_mut().for_each(quote);
        }
        Ty::List(a) | Ty::Bag(a) | Ty::Signed(a) => quote(Arc::make_mut(a)),
        Ty::Map(a, b) | Ty::Sum(a, b) | Ty::Function(a, b) => {
            quote(Arc::make_mut(a));
            quote(Arc::make_mut(b));
        }
        _ => {}
    }
}

/// Escapes a text for use between delimiters. An empty text becomes `\&` unless it is a string,
/// because two of the other delimiters in a row have another meaning.
pub(super) fn escaped(text: &str, delimiters: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '\n' => out.push_str("\\n"),
            '\\' => out.push_str("\\\\"),
            ' ' if delimiters.contains(' ') => out.push_str("\\u{20}"),
            c if delimiters.contains(c) => out.extend(['\\', c]),
            c if c.is_control() => out.push_str(&format!("\\u{{{:x}}}", u32::from(c))),
            c => out.push(c),
        }
    }
    if out.is_empty() && delimiters != "\"" { "\\&".to_owned() } else { out }
}
