//! Records whose type is not declared. Each use of their fields fails, also above the record, but
//! one declaration mends all. So only the first such record keeps its error.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_base::{Diagnostic, Span};
use evc_syntax::ast;
use smol_str::SmolStr;

/// The errors about missing record types and unknown fields.
#[derive(Debug, Default)]
pub(super) struct UndeclaredRecords {
    /// The places and the fields of the records without a type.
    records: Vec<(Span, Arc<[SmolStr]>)>,
    /// The places and the names of the fields that no type has there.
    uses: Vec<(Span, SmolStr)>,
}

impl UndeclaredRecords {
    /// Notes the error for a record without a type. Returns its fields, in the order of the first
    /// such record that has them.
    pub(super) fn note_record(&mut self, span: Span, names: &[&ast::Name]) -> Arc<[SmolStr]> {
        let is_alike = |fields: &&Arc<[SmolStr]>| {
            fields.len() == names.len() && names.iter().all(|name| fields.contains(&name.text))
        };
        let first = self.records.iter().map(|(_, fields)| fields).find(is_alike).cloned();
        let fields = first.unwrap_or_else(|| names.iter().map(|name| name.text.clone()).collect());
        self.records.push((span, Arc::clone(&fields)));
        fields
    }

    /// Notes an error at `span` that a type with this field may mend.
    pub(super) fn note_use(&mut self, span: Span, field: &ast::Name) {
        self.uses.push((span, field.text.clone()));
    }

    /// Removes the errors that the declaration for another error mends.
    pub(super) fn remove_consequences(&self, diagnostics: &mut Vec<Diagnostic>) {
        let mut causes = BTreeSet::new();
        let mut consequences = BTreeSet::new();
        for (span, fields) in &self.records {
            // A later error may have replaced that of the record.
            let is_reported =
                diagnostics.iter().any(|it| it.is_error() && it.primary.span == *span);
            if !is_reported || consequences.contains(span) {
                continue;
            }
            causes.insert(*span);
            let alike = self.records.iter().filter(|(_, others)| others == fields);
            consequences.extend(alike.map(|(span, _)| *span));
            let uses = self.uses.iter().filter(|(_, field)| fields.contains(field));
            consequences.extend(uses.map(|(span, _)| *span));
        }
        diagnostics.retain(|diagnostic| {
            let span = &diagnostic.primary.span;
            causes.contains(span) || !consequences.contains(span)
        });
    }
}
