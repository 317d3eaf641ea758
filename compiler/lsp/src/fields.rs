//! Finds the record fields that may follow a dot.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_driver::Analysis;
use evc_hir::ty::{TyId, View};
use evc_hir::{LibraryType, Referent};

use crate::documents::Checked;

/// Returns the names and types of the record fields that may be written at `start`. Returns `None`
/// unless the dot of a field access precedes `start`.
pub fn fields_after_dot(checked: &Checked, start: usize) -> Option<Vec<(String, String)>> {
    let record = checked.text().get(..start)?.strip_suffix('.')?;
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || "_'-".contains(c);
    let head = record.trim_end_matches(is_in_name);
    // The dot of `\x.` begins a function body, and a dot after a space is the cons operator.
    if head.ends_with('\\') || record.ends_with(char::is_whitespace) {
        return None;
    }
    let hir = &checked.analysis.hir;
    let name = record.get(head.len()..)?;
    let span = Span::new(checked.file(), head.len() as u32, record.len() as u32);
    // A declaration that is being edited often has no types, so the type of the name's last use is
    // taken.
    let alike = checked.names().in_file(span.file).filter(|found| {
        found.span.end <= span.end && checked.analysis.sources.text(found.span) == name
    });
    let known = alike
        .filter_map(|found| found.ty)
        .filter_map(|ty| underlying_record_type(checked, ty))
        .last();
    let of = |ty: TyId| {
        let record = hir.types.as_record(ty).expect("it is a record");
        let field = |name: &str| Some((name.to_owned(), hir.types.show(record.field_type(name)?)));
        record.fields.iter().filter_map(|name| field(name)).collect()
    };
    let found: Vec<_> = known.map_or_else(|| all_record_fields(&checked.analysis), of);
    (!found.is_empty()).then_some(found)
}

/// Returns `ty` if it is a record type, or `T` if `ty` is the type of signed values of a record
/// type `T`.
fn underlying_record_type(checked: &Checked, ty: TyId) -> Option<TyId> {
    let hir = &checked.analysis.hir;
    let ty = match hir.library_type(ty) {
        Some((LibraryType::Signed, &[content])) => content,
        _ => ty,
    };
    (hir.types.view(ty) != View::Var && hir.types.as_record(ty).is_some()).then_some(ty)
}

/// Returns the names and types of the fields of all record types, sorted and without duplicates.
fn all_record_fields(analysis: &Analysis) -> Vec<(String, String)> {
    let hir = &analysis.hir;
    let declared = hir.uses.iter().filter(|found| found.referent == Referent::Field);
    let fields = declared.filter_map(|found| {
        Some((analysis.sources.text(found.span).to_owned(), hir.types.show(found.ty?)))
    });
    fields.collect::<BTreeSet<_>>().into_iter().collect()
}
