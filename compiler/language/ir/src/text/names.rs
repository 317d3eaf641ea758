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

/// Returns whether `name` can be written without quotes.
fn is_plain_name(name: &str) -> bool {
    let begins = name.starts_with(|c: char| c.is_ascii_alphabetic());
    let letters = |c: char| c.is_ascii_alphanumeric() || "_'-".contains(c);
    // A final `-` could be read as part of an arrow.
    begins && name.chars().all(letters) && !name.ends_with('-') && !is_reserved(name)
}

/// Returns `name`, in single quotes if it is reserved or has unusual characters. For example,
/// `first` becomes `'first'`.
pub fn format_name(name: &str) -> String {
    if is_plain_name(name) { name.to_owned() } else { format!("'{}'", escape_text(name, "'")) }
}

/// Formats the name `text` for a position where `word` is a keyword, so it is also quoted if it
/// equals `word`.
pub(super) fn format_name_avoiding(word: &str, text: &str) -> String {
    if text == word { format!("'{text}'") } else { format_name(text) }
}

/// Formats the name of a function. It is also quoted if a primitive has the same name.
pub(super) fn format_function_name(text: &str) -> String {
    if Primitive::from_name(text).is_some() || text == Form::PAIRS {
        format!("'{text}'")
    } else {
        format_name(text)
    }
}

/// Formats the name of a declared type. It is also quoted if a built-in type has the same name.
pub(super) fn format_type_name(text: &str) -> String {
    let taken = matches!(text, "List" | "Bag" | "Map" | "Signed")
        || TYPES.iter().any(|(name, _)| *name == text);
    if taken { format!("'{text}'") } else { format_name(text) }
}

/// Formats `ty`, with its type names and field names quoted where necessary.
pub fn format_type(ty: &Ty) -> String {
    let mut ty = ty.clone();
    quote_names_in_type(&mut ty);
    ty.to_string()
}

fn quote_names_in_type(ty: &mut Ty) {
    match ty {
        Ty::Named(name) => *name = SmolStr::new(format_type_name(name)),
        Ty::Tuple(parts) => Arc::make_mut(parts).iter_mut().for_each(quote_names_in_type),
        Ty::Record(fields, parts) => {
            for field in Arc::make_mut(fields).iter_mut() {
                *field = format_name(field).into();
            }
            Arc::make_mut(parts).iter_mut().for_each(quote_names_in_type);
        }
        Ty::List(a) | Ty::Bag(a) | Ty::Signed(a) => quote_names_in_type(Arc::make_mut(a)),
        Ty::Map(a, b) | Ty::Sum(a, b) | Ty::Function(a, b) => {
            quote_names_in_type(Arc::make_mut(a));
            quote_names_in_type(Arc::make_mut(b));
        }
        _ => {}
    }
}

/// Escapes `text` for use between `delimiters`. An empty text becomes `\&` unless it is a string,
/// because two of the other delimiters in a row have another meaning.
pub(super) fn escape_text(text: &str, delimiters: &str) -> String {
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
