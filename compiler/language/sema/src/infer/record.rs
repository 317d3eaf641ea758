//! Records (`types.md` of the manual): types, values, patterns and fields.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_base::Span;
use evc_syntax::ast::{self, Field};
use smol_str::SmolStr;

use super::waiting::{Need, Waiting};
use super::{Infer, Reason};
use crate::hir::{Expr, ExprKind, Referent};
use crate::problems;
use crate::ty::{Con, NamedRecord, TyId, View};

/// A record type in a text. Values are made only of the record types that are written.
#[derive(Clone, Debug)]
pub(super) struct Written {
    pub(super) fields: Arc<[SmolStr]>,
    /// The places of the fields; none if the type is from another analysis.
    places: Vec<Span>,
    pub(super) ty: TyId,
}

impl Written {
    /// A record type that is known without its text.
    pub(super) fn known(fields: Arc<[SmolStr]>, ty: TyId) -> Self {
        Self { fields, places: Vec::new(), ty }
    }

    fn has_exactly(&self, names: &[&ast::Name]) -> bool {
        self.fields.len() == names.len() && names.iter().all(|name| self.has(name))
    }

    pub(super) fn has(&self, name: &ast::Name) -> bool {
        self.fields.contains(&name.text)
    }

    /// Whether a record with these fields is probably meant to have this type. A misspelt field is
    /// right. Each missing field needs one right field to outweigh it, and each unknown one two.
    fn resembles(&self, names: &[&ast::Name]) -> bool {
        let is_given = |field: &&SmolStr| names.iter().any(|name| name.text == **field);
        let absent = || self.fields.iter().filter(|field| !is_given(field));
        let is_right =
            |name: &ast::Name| self.has(name) || evc_base::similar(&name.text, absent()).is_some();
        let right = names.iter().filter(|name| is_right(name)).count();
        let unknown = names.len() - right;
        let missing = self.fields.len().saturating_sub(right);
        names.iter().any(|name| self.has(name)) && missing + 2 * unknown <= right
    }

    fn is_in_text_of(&self, span: Span) -> bool {
        self.places.first().is_some_and(|place| place.file == span.file)
    }
}

impl Infer {
    /// `{f : A; g : B}`, given the types of its fields.
    pub(super) fn record_type(&mut self, written: &[Field<ast::Type>], types: Vec<TyId>) -> TyId {
        let names: Vec<&ast::Name> = written.iter().map(|field| &field.name).collect();
        let fields: Arc<[SmolStr]> = names.iter().map(|name| name.text.clone()).collect();
        let places: Vec<Span> = names.iter().map(|name| name.span).collect();
        let whole = |places: &[Span]| {
            places.iter().copied().reduce(Span::to).expect("a record type has a field")
        };
        let span = whole(&places);
        let records = self.unit.records.iter().filter(|other| other.is_in_text_of(span));
        let first = records.into_iter().find(|other| other.has_exactly(&names));
        if let Some(first) = first.filter(|first| first.fields != fields).cloned() {
            self.report(problems::field_order(span, whole(&first.places), &first.fields));
            let mut typed: Vec<_> = fields.iter().zip(types).collect();
            typed.sort_by_key(|(field, _)| first.fields.iter().position(|other| other == *field));
            let types: Vec<TyId> = typed.into_iter().map(|(_, ty)| ty).collect();
            return self.hir.types.con(Con::Record(first.fields), types);
        }
        let ty = self.hir.types.con(Con::Record(fields.clone()), &types);
        self.unit.records.push(Written { fields, places, ty });
        for (name, field) in names.into_iter().zip(types) {
            self.note_field(name, ty, field);
        }
        ty
    }

    /// Names a record type after a declaration, if the record is the declaration's whole type or
    /// the content of that type.
    pub(super) fn name_record(&mut self, name: &ast::Name, written: &ast::Type, ty: TyId) {
        match (&written.kind, self.hir.types.view(ty)) {
            (ast::TypeKind::Record(_), View::Con(Con::Record(_), _)) => {
                let is_alias = self.type_places.get(&name.text) == Some(&name.span)
                    && self.type_arity_of(&name.text) == Some(0);
                self.hir.types.name_record(NamedRecord { name: name.text.clone(), ty, is_alias });
            }
            (ast::TypeKind::Constructor(_, written), View::Con(_, &[content]))
                if let [written] = &written[..]
                    && !self.type_places.contains_key(&name.text) =>
            {
                self.name_record(name, written, content);
            }
            _ => {}
        }
    }

    /// Records the use of a field. Its declaration is the first record type with the same fields.
    pub(super) fn note_field(&mut self, name: &ast::Name, record: TyId, ty: TyId) {
        let place = self.field_place(record, &name.text);
        self.note(name.span, Referent::Field, place, Some(ty));
    }

    fn field_place(&self, record: TyId, field: &str) -> Option<Span> {
        let record = self.hir.fields(record)?;
        let first = self.unit.records.iter().find(|first| *first.fields == *record.fields)?;
        first.places.get(record.position(field)?).copied()
    }

    /// The reason for the type of a field's value.
    fn field_reason(&self, record: TyId, field: &ast::Name) -> Reason {
        let place = self.field_place(record, &field.text).unwrap_or(field.span);
        Some((place, format!("the field `{}` has this type", field.text).into()))
    }

    /// The different record types that satisfy a condition. Record types in the text at `span` hide
    /// those in its includes.
    pub(super) fn records_with(
        &self,
        span: Span,
        is_wanted: impl Fn(&Written) -> bool,
    ) -> Vec<Written> {
        let mut found: Vec<Written> = Vec::new();
        for record in self.unit.records.iter().filter(|record| is_wanted(record)) {
            match found.iter_mut().find(|known| self.hir.types.is_same(known.ty, record.ty)) {
                Some(known) if record.is_in_text_of(span) => *known = record.clone(),
                Some(_) => {}
                None => found.push(record.clone()),
            }
        }
        if found.iter().any(|record| record.is_in_text_of(span)) {
            found.retain(|record| record.is_in_text_of(span));
        }
        found
    }

    /// A written record type with new unknowns for its type variables.
    pub(super) fn record_instance(&mut self, record: &Written) -> TyId {
        let mut generics = Vec::new();
        self.variables_of(record.ty, &mut generics);
        let by = generics.into_iter().map(|generic| (generic, self.fresh())).collect();
        self.hir.types.substitute(record.ty, &by)
    }

    /// `{f := a; g}`
    pub(super) fn record(
        &mut self,
        span: Span,
        fields: &[Field<ast::Expr>],
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let names: Vec<&ast::Name> = fields.iter().map(|field| &field.name).collect();
        let Some(ty) = self.type_of_record(span, &names, expected) else {
            fields.iter().for_each(|field| drop(self.infer(&field.value)));
            return Expr { ty: expected, ..self.error(span) };
        };
        // The fields are checked against the expected type. If it is another type, that is reported
        // below.
        let fits = self.hir.types.unify(expected, ty).is_ok();
        let mut values = BTreeMap::new();
        for Field { name, value } in fields {
            let field_ty = self.hir.fields(ty).and_then(|record| record.ty(&name.text));
            let field_ty = field_ty.expect("the type has exactly these fields");
            self.note_field(name, ty, field_ty);
            let value = self.check(value, field_ty, &self.field_reason(ty, name));
            values.insert(self.hir.position(ty, &name.text), value);
        }
        let record = Expr { kind: ExprKind::Record(values.into_values().collect()), ty, span };
        if fits { record } else { self.fit(record, expected, reason) }
    }

    /// The type of a record with exactly these fields; reports an error if there is none.
    fn type_of_record(&mut self, span: Span, names: &[&ast::Name], expected: TyId) -> Option<TyId> {
        let wanted = match self.hir.types.view(expected) {
            View::Con(Con::Record(fields), _) => Some(Written::known(fields.clone(), expected)),
            _ => None,
        };
        if wanted.as_ref().is_some_and(|wanted| wanted.has_exactly(names)) {
            return Some(expected);
        }
        match &self.records_with(span, |record| record.has_exactly(names))[..] {
            [] => {}
            [only] => return Some(self.record_instance(only)),
            [first, ..] => {
                let types: Vec<TyId> = names.iter().map(|_| self.fresh()).collect();
                return Some(self.hir.types.con(Con::Record(first.fields.clone()), types));
            }
        }
        let shared = |record: &&Written| names.iter().filter(|name| record.has(name)).count();
        let records = self.unit.records.iter().rev().filter(|record| record.resembles(names));
        let nearest = records.max_by_key(|record| {
            (shared(record), std::cmp::Reverse(record.fields.len().abs_diff(names.len())))
        });
        match wanted.or(nearest.cloned()) {
            _ if self.unread => self.unsound.present = true,
            Some(meant) => self.report_other_fields(span, names, &meant),
            None => {
                let fields = self.undeclared.note_record(span, names);
                let types: Vec<TyId> = names.iter().map(|_| self.fresh()).collect();
                let names: Vec<&str> = names.iter().map(|name| name.text.as_str()).collect();
                self.report(problems::no_record_type(span, &names));
                // With the type that it would have, the record causes no errors where it is used.
                return Some(self.hir.types.con(Con::Record(fields), types));
            }
        }
        None
    }

    /// Reports how the fields of a record differ from those of the type that was probably meant.
    fn report_other_fields(&mut self, span: Span, names: &[&ast::Name], meant: &Written) {
        let record = self.hir.types.show(meant.ty);
        let is_given = |field: &&SmolStr| names.iter().any(|name| name.text == **field);
        let mut missing: Vec<&SmolStr> = meant.fields.iter().filter(|it| !is_given(it)).collect();
        for name in names.iter().filter(|name| !meant.has(name)) {
            let similar = evc_base::similar(&name.text, missing.iter().copied());
            self.report(problems::unknown_field(name, &record, &meant.fields, similar));
            missing.retain(|field| Some(*field) != similar);
        }
        if !missing.is_empty() {
            self.report(problems::missing_fields(span, &record, &missing));
        }
    }

    /// `{r with f := a; g}`
    pub(super) fn update(
        &mut self,
        span: Span,
        record: &ast::Expr,
        fields: &[Field<ast::Expr>],
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let record = self.infer(record);
        let ty = record.ty;
        let is_known = self.hir.types.record(expected).is_some();
        let fits = is_known && self.hir.types.unify(expected, ty).is_ok();
        let mut values = Vec::new();
        for Field { name, value } in fields {
            let field_ty = self.field(&record, name, false);
            let value = self.check(value, field_ty, &self.field_reason(ty, name));
            values.push((name.text.clone(), value));
        }
        let updated = Expr { kind: ExprKind::Update(record.into(), values), ty, span };
        if fits { updated } else { self.fit(updated, expected, reason) }
    }

    /// `r.f`
    pub(super) fn access(&mut self, span: Span, record: &ast::Expr, name: &ast::Name) -> Expr {
        let record = self.infer(record);
        let ty = self.field(&record, name, true);
        Expr { kind: ExprKind::Access(record.into(), name.text.clone()), ty, span }
    }

    /// The type of a field of an expression.
    fn field(&mut self, record: &Expr, name: &ast::Name, may_be_signed: bool) -> TyId {
        if matches!(record.kind, ExprKind::Error) {
            return self.fresh();
        }
        self.field_of(record.ty, record.span, name, may_be_signed)
    }

    /// The type of a field of the value at `span`, whose type is `record`. Neither type need be
    /// known yet.
    pub(super) fn field_of(
        &mut self,
        record: TyId,
        span: Span,
        name: &ast::Name,
        may_be_signed: bool,
    ) -> TyId {
        let result = self.fresh();
        let need = Need::Field { name: name.clone(), may_be_signed };
        if !self.wait_for(Waiting { subject: record, span, need, result }) {
            return result;
        }
        // If all records agree on the type, conversions and messages can use it at once.
        let having = self.unit.records.iter().filter(|record| record.has(name));
        let types = having.filter_map(|record| self.hir.types.record(record.ty)?.ty(&name.text));
        let types: Vec<TyId> = types.collect();
        if let Some(first) = types.first()
            && !self.is_open(*first)
            && types.iter().all(|other| self.hir.types.is_same(*first, *other))
        {
            self.unify(name.span, result, *first, &None);
        }
        result
    }
}
