//! Semantic tokens: the kind of each name, for editors that colour by meaning. Keywords, literals
//! and comments are left to the editor's own grammar.

use std::ops::Range;

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{DefKind, Referent, Use};

use crate::address::is_uri;
use crate::documents::Checked;

/// The protocol's names for the kinds. Answers refer to them by index.
pub const KINDS: &[&str] = &[
    "variable",
    "parameter",
    "function",
    "class",
    "event",
    "type",
    "enumMember",
    "property",
    "namespace",
];

/// The protocol's names for the modifiers. Bit `n` of a modifier set selects the `n`th name.
pub const MODIFIERS: &[&str] = &["declaration", "defaultLibrary"];

/// A name with its kind and modifiers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Coloured {
    /// The source location of the name.
    pub span: Span,
    /// The index of its kind in [`KINDS`].
    pub kind: u32,
    /// Its modifiers, as a bit set.
    pub modifiers: u32,
}

/// Returns the semantic tokens for the names that touch a byte range of the document, in order.
pub fn semantic_tokens(checked: &Checked, Range { start, end }: Range<u32>) -> Vec<Coloured> {
    let names = checked.names().in_file(checked.file());
    let inside = names.filter(|found| found.span.end >= start && found.span.start <= end);
    inside.filter_map(|found| semantic_token_for(checked, found)).collect()
}

/// Returns the semantic token for the name `found`, or `None` for an operator or a name of unknown
/// kind.
fn semantic_token_for(checked: &Checked, found: &Use) -> Option<Coloured> {
    let text = checked.analysis.sources.text(found.span);
    // The editor's grammar colours operators.
    if !text.starts_with(char::is_alphabetic) {
        return None;
    }
    let name = token_kind(checked, found)?;
    let kind = KINDS.iter().position(|known| *known == name)? as u32;
    let is_declared = found.place == Some(found.span);
    // Only the library's source files have names that are not URIs.
    let sources = &checked.analysis.sources;
    let is_library = found.place.is_some_and(|place| !is_uri(&sources.source(place.file).name));
    Some(Coloured {
        span: found.span,
        kind,
        modifiers: u32::from(is_declared) | u32::from(is_library) << 1,
    })
}

/// Returns the protocol's token type for the name `found`, such as `"function"`.
fn token_kind(checked: &Checked, found: &Use) -> Option<&'static str> {
    let hir = &checked.analysis.hir;
    Some(match found.referent {
        Referent::Param(_) | Referent::Argument => "parameter",
        Referent::Def(id) if is_class_type(checked, hir[id].scheme.ty) => "class",
        Referent::Def(id) => match hir[id].kind {
            DefKind::Argument => "parameter",
            _ => token_kind_from_type(checked, Some(hir[id].scheme.ty)),
        },
        Referent::Message(..) => "event",
        Referent::Constructor(_) => "enumMember",
        Referent::Type => "type",
        Referent::Property | Referent::Field => "property",
        Referent::Include => "namespace",
        Referent::Local(_) | Referent::Constant(_) | Referent::Overloaded => {
            token_kind_from_type(checked, found.ty)
        }
        Referent::Operation | Referent::Builtin => "function",
        Referent::Unread => return None,
    })
}

fn token_kind_from_type(checked: &Checked, ty: Option<TyId>) -> &'static str {
    let types = &checked.analysis.hir.types;
    match ty.map(|ty| types.view(ty)) {
        Some(View::Con(Con::Arrow, _)) => "function",
        Some(View::Con(Con::Class, _)) => "class",
        _ => "variable",
    }
}

/// Returns whether `ty` is the type of a class, or of a function that returns a class.
fn is_class_type(checked: &Checked, mut ty: TyId) -> bool {
    let types = &checked.analysis.hir.types;
    while let View::Con(Con::Arrow, [_, to]) = types.view(ty) {
        ty = *to;
    }
    matches!(types.view(ty), View::Con(Con::Class, _))
}
