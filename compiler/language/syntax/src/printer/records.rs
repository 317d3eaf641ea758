//! Converts records to documents. Their fields fill the lines, aligned below the first.

use crate::ast::{Expr, ExprKind, Field, Name, Pattern, PatternKind, Type};

use super::Printer;
use super::doc::{Doc, align, concat, glued_token, group, nest, token};
use super::terms::{Tightness, bracketed_list, name_doc, parenthesise_if};

impl Printer {
    /// Formats the record type `{f : A; g : B}`.
    pub(super) fn record_type_doc(&mut self, fields: &[Field<Type>]) -> Doc {
        let field = |field: &Field<Type>| {
            let ty = self.type_doc(&field.value, Tightness::Whole);
            group([name_doc(&field.name), Doc::Space, token(":"), Doc::Space, ty])
        };
        bracketed_list("{", fields.iter().map(field).collect(), ";", "}", true)
    }

    /// Formats the record pattern `{f := p; g}`.
    pub(super) fn record_pattern_doc(&mut self, fields: &[Field<Pattern>]) -> Doc {
        let field = |field: &Field<Pattern>| match &field.value.kind {
            PatternKind::Var(variable) if *variable == field.name => name_doc(variable),
            _ => assignment_doc(&field.name, self.pattern_doc(&field.value, Tightness::Whole)),
        };
        bracketed_list("{", fields.iter().map(field).collect(), ";", "}", true)
    }

    /// Formats the record `{f := a; g}`. At least one field keeps its `:=`, because `{f; g}` is a
    /// bag.
    pub(super) fn record_doc(&mut self, fields: &[Field<Expr>]) -> Doc {
        let are_short = fields.iter().all(is_short_field);
        let docs = fields.iter().enumerate().map(|(at, field)| match at {
            0 if are_short => assignment_doc(&field.name, self.whole_expr_doc(&field.value)),
            _ => self.field_doc(field),
        });
        bracketed_list("{", docs.collect(), ";", "}", true)
    }

    /// Formats the record update `{r with f := a; g}`.
    pub(super) fn record_update_doc(&mut self, record: &Expr, fields: &[Field<Expr>]) -> Doc {
        let is_named = matches!(record.kind, ExprKind::Name(_) | ExprKind::Access(..));
        let record = self.whole_expr_doc(record);
        let mut docs = Vec::new();
        for field in fields {
            if !docs.is_empty() {
                docs.extend([token(";"), Doc::Fill]);
            }
            docs.push(self.field_doc(field));
        }
        let gap = if is_named { Doc::Space } else { Doc::Line };
        let inside = align([record, gap, token("with"), Doc::Space, align(docs)]);
        group([token("{"), inside, token("}")])
    }

    /// Formats the field access `r.f`. Only a word or a closing bracket can precede the dot, so
    /// other records are parenthesised.
    pub(super) fn field_access_doc(&mut self, record: &Expr, field: &Name) -> Doc {
        let needs_parentheses = match &record.kind {
            ExprKind::Name(name) => !name.text.starts_with(char::is_alphabetic),
            ExprKind::Lit(_) | ExprKind::Null | ExprKind::Negate(_) | ExprKind::TypeArg(_) => true,
            _ => false,
        };
        concat([
            parenthesise_if(needs_parentheses, self.atom_doc(record)),
            glued_token("."),
            glued_token(&field.text),
        ])
    }

    /// Formats one field as `f := value`, or as `f` if it was written in the short form.
    fn field_doc(&mut self, field: &Field<Expr>) -> Doc {
        if is_short_field(field) {
            name_doc(&field.name)
        } else {
            assignment_doc(&field.name, self.whole_expr_doc(&field.value))
        }
    }
}

/// Whether a field is written as its name alone.
fn is_short_field(field: &Field<Expr>) -> bool {
    matches!(&field.value.kind, ExprKind::Name(variable) if *variable == field.name)
}

/// Formats `field := value`.
fn assignment_doc(field: &Name, value: Doc) -> Doc {
    group([align([name_doc(field), Doc::Space, token(":="), nest(2, [Doc::Line, value])])])
}
