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

/// The modifiers of names: bit `n` stands for the `n`th.
pub const MODIFIERS: &[&str] = &["declaration", "defaultLibrary"];

/// A name with its kind and modifiers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Coloured {
    /// The place.
    pub span: Span,
    /// The index of its kind in [`KINDS`].
    pub kind: u32,
    /// Its modifiers, as a bit set.
    pub modifiers: u32,
}

/// The names in a byte range of a text, in order.
pub fn colours(checked: &Checked, Range { start, end }: Range<u32>) -> Vec<Coloured> {
    let names = checked.names().in_file(checked.file());
    let inside = names.filter(|found| found.span.end >= start && found.span.start <= end);
    inside.filter_map(|found| coloured(checked, found)).collect()
}

fn coloured(checked: &Checked, found: &Use) -> Option<Coloured> {
    let text = checked.analysis.sources.text(found.span);
    // The editor's grammar colours operators.
    if !text.starts_with(char::is_alphabetic) {
        return None;
    }
    let name = kind(checked, found)?;
    let kind = KINDS.iter().position(|known| *known == name)? as u32;
    let is_declared = found.place == Some(found.span);
    // Only texts of the library have names that are no URIs.
    let sources = &checked.analysis.sources;
    let is_library = found.place.is_some_and(|place| !is_uri(&sources.source(place.file).name));
    Some(Coloured {
        span: found.span,
        kind,
        modifiers: u32::from(is_declared) | u32::from(is_library) << 1,
    })
}

fn kind(checked: &Checked, found: &Use) -> Option<&'static str> {
    let hir = &checked.analysis.hir;
    Some(match found.referent {
        Referent::Param(_) | Referent::Argument => "parameter",
        Referent::Def(id) if is_class(checked, hir[id].scheme.ty) => "class",
        Referent::Def(id) => match hir[id].kind {
            DefKind::Argument => "parameter",
            _ => by_type(checked, Some(hir[id].scheme.ty)),
        },
        Referent::Message(..) => "event",
        Referent::Constructor(_) => "enumMember",
        Referent::Type => "type",
        Referent::Property | Referent::Field => "property",
        Referent::Include => "namespace",
        Referent::Local(_) | Referent::Constant(_) | Referent::Overloaded => {
            by_type(checked, found.ty)
        }
        Referent::Operation | Referent::Builtin => "function",
        Referent::Unread => return None,
    })
}

fn by_type(checked: &Checked, ty: Option<TyId>) -> &'static str {
    let types = &checked.analysis.hir.types;
    match ty.map(|ty| types.view(ty)) {
        Some(View::Con(Con::Arrow, _)) => "function",
        Some(View::Con(Con::Class, _)) => "class",
        _ => "variable",
    }
}

/// Whether a type is that of a class, or of a function that returns one.
fn is_class(checked: &Checked, mut ty: TyId) -> bool {
    let types = &checked.analysis.hir.types;
    while let View::Con(Con::Arrow, [_, to]) = types.view(ty) {
        ty = *to;
    }
    matches!(types.view(ty), View::Con(Con::Class, _))
}
