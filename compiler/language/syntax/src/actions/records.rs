//! The actions for records.

use std::collections::BTreeMap;

use evc_base::{Diagnostic, codes};

use super::Builder;
use crate::ast::{Expr, ExprKind, Field, Pattern, PatternKind, Type, TypeKind};

impl Builder {
    /// `{f : A; g : B}`
    pub(crate) fn record_type(&mut self, l: u32, fields: Vec<Field<Type>>, r: u32) -> Box<Type> {
        let fields = self.distinct_fields(fields);
        self.ty(l, TypeKind::Record(fields), r)
    }

    /// `{f := p; g}`
    pub(crate) fn record_pattern(
        &mut self,
        l: u32,
        fields: Vec<Field<Pattern>>,
        r: u32,
    ) -> Box<Pattern> {
        let fields = self.distinct_fields(fields);
        self.pattern(l, PatternKind::Record(fields), r)
    }

    /// `{f := a; g}`
    pub(crate) fn record(
        &mut self,
        l: u32,
        first: Field<Expr>,
        mut fields: Vec<Field<Expr>>,
        r: u32,
    ) -> Box<Expr> {
        fields.insert(0, first);
        let fields = self.distinct_fields(fields);
        self.expr(l, ExprKind::Record(fields), r)
    }

    /// `{r with f := a; g}`
    pub(crate) fn update(
        &mut self,
        l: u32,
        record: Box<Expr>,
        fields: Vec<Field<Expr>>,
        r: u32,
    ) -> Box<Expr> {
        let fields = self.distinct_fields(fields);
        self.expr(l, ExprKind::Update(record, fields), r)
    }

    /// Reports each field that repeats a name, and returns the other fields.
    pub(super) fn distinct_fields<T>(&mut self, mut fields: Vec<Field<T>>) -> Vec<Field<T>> {
        let mut places = BTreeMap::new();
        fields.retain(|Field { name, .. }| {
            let first = *places.entry(name.text.clone()).or_insert(name.span);
            if first != name.span {
                let message = format!("the field `{}` is written twice", name.text);
                let error = Diagnostic::error(codes::DUPLICATE_FIELD, name.span, message);
                let error = error.label(first, "first written here").help("remove one of the two");
                self.diagnostics.push(error);
            }
            first == name.span
        });
        fields
    }
}
