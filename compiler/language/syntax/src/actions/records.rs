//! The actions for records.

use std::collections::BTreeMap;

use evc_base::{Diagnostic, codes};

use super::{Builder, Element};
use crate::ast::{Expr, ExprKind, Field, Pattern, PatternKind, Type, TypeKind};

impl Builder {
    /// Builds the record type `{f : A; g : B}`.
    pub(crate) fn record_type(&mut self, l: u32, fields: Vec<Field<Type>>, r: u32) -> Box<Type> {
        let fields = self.reject_duplicate_fields(fields);
        self.ty(l, TypeKind::Record(fields), r)
    }

    /// Builds the record pattern `{f := p; g}`.
    pub(crate) fn record_pattern(
        &mut self,
        l: u32,
        fields: Vec<Field<Pattern>>,
        r: u32,
    ) -> Box<Pattern> {
        let fields = self.reject_duplicate_fields(fields);
        self.pattern(l, PatternKind::Record(fields), r)
    }

    /// Builds the record `{e; f := a; g}`. The `short` fields before the first `:=` were parsed as
    /// elements of a bag.
    pub(crate) fn record(
        &mut self,
        l: u32,
        short: Vec<Element>,
        assigned: Field<Expr>,
        rest: Vec<Field<Expr>>,
        r: u32,
    ) -> Box<Expr> {
        let short: Vec<_> =
            short.into_iter().map(|element| self.element_as_field(element)).collect();
        let Some(short) = short.into_iter().collect::<Option<Vec<_>>>() else {
            return self.expr(l, ExprKind::Error, r);
        };
        let fields = short.into_iter().chain([assigned]).chain(rest).collect();
        let fields = self.reject_duplicate_fields(fields);
        self.expr(l, ExprKind::Record(fields), r)
    }

    /// Converts the bag element `g` to the field `g := g`. Reports an error if the element is not
    /// just a name.
    fn element_as_field(&mut self, (element, value): Element) -> Option<Field<Expr>> {
        if let (ExprKind::Run(run), None) = (&element.kind, value)
            && let [variable @ Expr { kind: ExprKind::Name(name), .. }] = &run[..]
            && variable.span == element.span
        {
            return Some(Field { name: name.clone(), value: variable.clone() });
        }
        let message = "braces with a `:=` are a record, and this is not a field";
        self.syntax(element.span, message, "write `field := value`, or the field's name alone");
        None
    }

    /// Builds the record update `{r with f := a; g}`.
    pub(crate) fn update(
        &mut self,
        l: u32,
        record: Box<Expr>,
        fields: Vec<Field<Expr>>,
        r: u32,
    ) -> Box<Expr> {
        let fields = self.reject_duplicate_fields(fields);
        self.expr(l, ExprKind::Update(record, fields), r)
    }

    /// Reports each field that repeats a name, and returns the other fields.
    pub(super) fn reject_duplicate_fields<T>(
        &mut self,
        mut fields: Vec<Field<T>>,
    ) -> Vec<Field<T>> {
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
