//! The fields of records that may follow a dot.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_driver::Analysis;
use evc_hir::ty::{TyId, View};
use evc_hir::{LibraryType, Referent};

use crate::documents::Checked;

/// The fields, with their types, that may begin at a place. `None` if no dot of a record precedes
/// it.
pub fn before(checked: &Checked, start: usize) -> Option<Vec<(String, String)>> {
    let record = checked.text().get(..start)?.strip_suffix('.')?;
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || "_'-".contains(c);
    let head = record.trim_end_matches(is_in_name);
    // The dot of `\x.` begins a body, and one after a blank is a cons.
    if head.ends_with('\\') || record.ends_with(char::is_whitespace) {
        return None;
    }
    let hir = &checked.analysis.hir;
    let name = record.get(head.len()..)?;
    let span = Span::new(checked.file(), head.len() as u32, record.len() as u32);
    // A declaration that is being written often has no types. Then the last use of the name counts.
    let alike = checked.names().in_file(span.file).filter(|found| {
        found.span.end <= span.end && checked.analysis.sources.text(found.span) == name
    });
    let known = alike.filter_map(|found| found.ty).filter_map(|ty| record_of(checked, ty)).last();
    let of = |ty: TyId| {
        let record = hir.types.record(ty).expect("it is a record");
        let field = |name: &str| Some((name.to_owned(), hir.types.show(record.ty(name)?)));
        record.fields.iter().filter_map(|name| field(name)).collect()
    };
    let found: Vec<_> = known.map_or_else(|| all(&checked.analysis), of);
    (!found.is_empty()).then_some(found)
}

/// The type itself if it is a record, or `T` if the type is that of signed values of a record `T`.
fn record_of(checked: &Checked, ty: TyId) -> Option<TyId> {
    let hir = &checked.analysis.hir;
    let ty = match hir.library_type(ty) {
        Some((LibraryType::Signed, &[content])) => content,
        _ => ty,
    };
    (hir.types.view(ty) != View::Var && hir.types.record(ty).is_some()).then_some(ty)
}

/// The fields of all record types.
fn all(analysis: &Analysis) -> Vec<(String, String)> {
    let hir = &analysis.hir;
    let declared = hir.uses.iter().filter(|found| found.referent == Referent::Field);
    let fields = declared.filter_map(|found| {
        Some((analysis.sources.text(found.span).to_owned(), hir.types.show(found.ty?)))
    });
    fields.collect::<BTreeSet<_>>().into_iter().collect()
}
