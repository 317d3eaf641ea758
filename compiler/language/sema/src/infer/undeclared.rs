//! Suppresses follow-on errors for records whose type is not declared. Every use of their fields
//! fails, even before the record, but one declaration fixes them all. So only the first such record
//! keeps its error.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_base::{Diagnostic, Span};
use evc_syntax::ast;
use smol_str::SmolStr;

/// The errors about missing record types and unknown fields.
#[derive(Debug, Default)]
pub(super) struct UndeclaredRecords {
    /// The source location and the fields of each record literal that has no declared type.
    records: Vec<(Span, Arc<[SmolStr]>)>,
    /// The source location and the name of each field use that no declared type allows.
    uses: Vec<(Span, SmolStr)>,
}

impl UndeclaredRecords {
    /// Records that the record literal at `span` has no declared type. Returns its fields, ordered
    /// as in the first such literal with the same fields.
    pub(super) fn add_untyped_record(
        &mut self,
        span: Span,
        names: &[&ast::Name],
    ) -> Arc<[SmolStr]> {
        let is_alike = |fields: &&Arc<[SmolStr]>| {
            fields.len() == names.len() && names.iter().all(|name| fields.contains(&name.text))
        };
        let first = self.records.iter().map(|(_, fields)| fields).find(is_alike).cloned();
        let fields = first.unwrap_or_else(|| names.iter().map(|name| name.text.clone()).collect());
        self.records.push((span, Arc::clone(&fields)));
        fields
    }

    /// Records an error at `span` that would disappear if a record type with `field` were declared.
    pub(super) fn add_unknown_field_use(&mut self, span: Span, field: &ast::Name) {
        self.uses.push((span, field.text.clone()));
    }

    /// Removes from `diagnostics` the errors that would disappear if the missing record type of an
    /// earlier error were declared.
    pub(super) fn remove_follow_on_errors(&self, diagnostics: &mut Vec<Diagnostic>) {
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
