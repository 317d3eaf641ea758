//! Type-checks record types, literals, updates and field accesses (`types.md` of the manual).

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

/// A record type that is written in a source file. A record literal must have the fields of such a
/// type.
#[derive(Clone, Debug)]
pub(super) struct Written {
    pub(super) fields: Arc<[SmolStr]>,
    /// The source location of each field. It is empty if the type comes from another analysis.
    places: Vec<Span>,
    pub(super) ty: TyId,
}

impl Written {
    /// Creates an entry for a record type whose source location is not known.
    pub(super) fn without_spans(fields: Arc<[SmolStr]>, ty: TyId) -> Self {
        Self { fields, places: Vec::new(), ty }
    }

    fn has_exactly_fields(&self, names: &[&ast::Name]) -> bool {
        self.fields.len() == names.len() && names.iter().all(|name| self.has_field(name))
    }

    pub(super) fn has_field(&self, name: &ast::Name) -> bool {
        self.fields.contains(&name.text)
    }

    /// Returns whether a record literal with the fields `names` is probably meant to have this
    /// type. A misspelt field counts as correct. There must be one correct field for each missing
    /// field, and two for each unknown field.
    fn resembles(&self, names: &[&ast::Name]) -> bool {
        let is_given = |field: &&SmolStr| names.iter().any(|name| name.text == **field);
        let absent = || self.fields.iter().filter(|field| !is_given(field));
        let is_right = |name: &ast::Name| {
            self.has_field(name) || evc_base::closest_name(&name.text, absent()).is_some()
        };
        let right = names.iter().filter(|name| is_right(name)).count();
        let unknown = names.len() - right;
        let missing = self.fields.len().saturating_sub(right);
        names.iter().any(|name| self.has_field(name)) && missing + 2 * unknown <= right
    }

    /// Returns whether this record type is written in the same file as `span`.
    fn is_in_file_of(&self, span: Span) -> bool {
        self.places.first().is_some_and(|place| place.file == span.file)
    }
}

impl Infer {
    /// Builds and registers the record type `{f : A; g : B}` from its `written` fields and their
    /// resolved `types`. Reports an error if the file already has these fields in another order.
    pub(super) fn resolve_record_type(
        &mut self,
        written: &[Field<ast::Type>],
        types: Vec<TyId>,
    ) -> TyId {
        let names: Vec<&ast::Name> = written.iter().map(|field| &field.name).collect();
        let fields: Arc<[SmolStr]> = names.iter().map(|name| name.text.clone()).collect();
        let places: Vec<Span> = names.iter().map(|name| name.span).collect();
        let whole = |places: &[Span]| {
            places.iter().copied().reduce(Span::to).expect("a record type has a field")
        };
        let span = whole(&places);
        let records = self.unit.records.iter().filter(|other| other.is_in_file_of(span));
        let first = records.into_iter().find(|other| other.has_exactly_fields(&names));
        if let Some(first) = first.filter(|first| first.fields != fields).cloned() {
            self.report(problems::conflicting_field_order(
                span,
                whole(&first.places),
                &first.fields,
            ));
            let mut typed: Vec<_> = fields.iter().zip(types).collect();
            typed.sort_by_key(|(field, _)| first.fields.iter().position(|other| other == *field));
            let types: Vec<TyId> = typed.into_iter().map(|(_, ty)| ty).collect();
            return self.hir.types.con(Con::Record(first.fields), types);
        }
        let ty = self.hir.types.con(Con::Record(fields.clone()), &types);
        self.unit.records.push(Written { fields, places, ty });
        for (name, field) in names.into_iter().zip(types) {
            self.record_field_use(name, ty, field);
        }
        ty
    }

    /// Gives the record type in a declaration that declaration's `name`, if the record is the whole
    /// `written` type or the only argument of its constructor.
    pub(super) fn name_record_type(&mut self, name: &ast::Name, written: &ast::Type, ty: TyId) {
        match (&written.kind, self.hir.types.view(ty)) {
            (ast::TypeKind::Record(_), View::Con(Con::Record(_), _)) => {
                let is_alias = self.type_places.get(&name.text) == Some(&name.span)
                    && self.type_arity_of(&name.text) == Some(0);
                self.hir.types.add_named_record(NamedRecord {
                    name: name.text.clone(),
                    ty,
                    is_alias,
                });
            }
            (ast::TypeKind::Constructor(_, written), View::Con(_, &[content]))
                if let [written] = &written[..]
                    && !self.type_places.contains_key(&name.text) =>
            {
                self.name_record_type(name, written, content);
            }
            _ => {}
        }
    }

    /// Records a use of the field `name` for editors. Its declaration is taken from the first
    /// record type with the same fields as `record`.
    pub(super) fn record_field_use(&mut self, name: &ast::Name, record: TyId, ty: TyId) {
        let place = self.field_declaration_span(record, &name.text);
        self.record_name_use(name.span, Referent::Field, place, Some(ty));
    }

    /// Returns the source location of `field` in the first written record type with the same fields
    /// as `record`.
    fn field_declaration_span(&self, record: TyId, field: &str) -> Option<Span> {
        let record = self.hir.selectable_fields(record)?;
        let first = self.unit.records.iter().find(|first| *first.fields == *record.fields)?;
        first.places.get(record.field_index(field)?).copied()
    }

    /// Returns the explanation for a mismatch in the value of `field`, which points at the field's
    /// declaration.
    fn field_mismatch_reason(&self, record: TyId, field: &ast::Name) -> Reason {
        let place = self.field_declaration_span(record, &field.text).unwrap_or(field.span);
        Some((place, format!("the field `{}` has this type", field.text).into()))
    }

    /// Returns the distinct written record types that satisfy `is_wanted`. If the file of `span`
    /// has such types, those of its includes are left out.
    pub(super) fn find_record_types(
        &self,
        span: Span,
        is_wanted: impl Fn(&Written) -> bool,
    ) -> Vec<Written> {
        let mut found: Vec<Written> = Vec::new();
        for record in self.unit.records.iter().filter(|record| is_wanted(record)) {
            match found.iter_mut().find(|known| self.hir.types.is_same(known.ty, record.ty)) {
                Some(known) if record.is_in_file_of(span) => *known = record.clone(),
                Some(_) => {}
                None => found.push(record.clone()),
            }
        }
        if found.iter().any(|record| record.is_in_file_of(span)) {
            found.retain(|record| record.is_in_file_of(span));
        }
        found
    }

    /// Instantiates the written type `record` with fresh type variables.
    pub(super) fn instantiate_record_type(&mut self, record: &Written) -> TyId {
        let mut generics = Vec::new();
        self.collect_generics(record.ty, &mut generics);
        let by = generics.into_iter().map(|generic| (generic, self.fresh_type())).collect();
        self.hir.types.substitute(record.ty, &by)
    }

    /// Type-checks the record literal `{f := a; g}` against `expected`.
    pub(super) fn check_record_literal(
        &mut self,
        span: Span,
        fields: &[Field<ast::Expr>],
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let names: Vec<&ast::Name> = fields.iter().map(|field| &field.name).collect();
        let Some(ty) = self.find_record_literal_type(span, &names, expected) else {
            for field in fields {
                drop(self.infer_expr(&field.value));
            }
            return Expr { ty: expected, ..self.error_expr(span) };
        };
        // The fields are checked against the expected type. If it is another type, that is reported
        // below.
        let fits = self.hir.types.unify(expected, ty).is_ok();
        let mut values = BTreeMap::new();
        for Field { name, value } in fields {
            let field_ty =
                self.hir.selectable_fields(ty).and_then(|record| record.field_type(&name.text));
            let field_ty = field_ty.expect("the type has exactly these fields");
            self.record_field_use(name, ty, field_ty);
            let value = self.check_expr(value, field_ty, &self.field_mismatch_reason(ty, name));
            values.insert(self.hir.field_index(ty, &name.text), value);
        }
        let record = Expr { kind: ExprKind::Record(values.into_values().collect()), ty, span };
        if fits { record } else { self.coerce_to(record, expected, reason) }
    }

    /// Returns the type of a record literal with exactly the fields `names`. Reports an error if no
    /// such type is written.
    fn find_record_literal_type(
        &mut self,
        span: Span,
        names: &[&ast::Name],
        expected: TyId,
    ) -> Option<TyId> {
        let wanted = match self.hir.types.view(expected) {
            View::Con(Con::Record(fields), _) => {
                Some(Written::without_spans(fields.clone(), expected))
            }
            _ => None,
        };
        if wanted.as_ref().is_some_and(|wanted| wanted.has_exactly_fields(names)) {
            return Some(expected);
        }
        match &self.find_record_types(span, |record| record.has_exactly_fields(names))[..] {
            [] => {}
            [only] => return Some(self.instantiate_record_type(only)),
            [first, ..] => {
                let types: Vec<TyId> = names.iter().map(|_| self.fresh_type()).collect();
                return Some(self.hir.types.con(Con::Record(first.fields.clone()), types));
            }
        }
        let shared = |record: &&Written| names.iter().filter(|name| record.has_field(name)).count();
        let records = self.unit.records.iter().rev().filter(|record| record.resembles(names));
        let nearest = records.max_by_key(|record| {
            (shared(record), std::cmp::Reverse(record.fields.len().abs_diff(names.len())))
        });
        match wanted.or(nearest.cloned()) {
            _ if self.unread => self.unsound.present = true,
            Some(meant) => self.report_field_differences(span, names, &meant),
            None => {
                let fields = self.undeclared.add_untyped_record(span, names);
                let types: Vec<TyId> = names.iter().map(|_| self.fresh_type()).collect();
                let names: Vec<&str> = names.iter().map(|name| name.text.as_str()).collect();
                self.report(problems::no_record_type(span, &names));
                // Giving the record the type that it would have if declared avoids further errors
                // where it is used.
                return Some(self.hir.types.con(Con::Record(fields), types));
            }
        }
        None
    }

    /// Reports the unknown and missing fields of a record literal, compared with `meant`, the type
    /// that was probably intended.
    fn report_field_differences(&mut self, span: Span, names: &[&ast::Name], meant: &Written) {
        let record = self.hir.types.show(meant.ty);
        let is_given = |field: &&SmolStr| names.iter().any(|name| name.text == **field);
        let mut missing: Vec<&SmolStr> = meant.fields.iter().filter(|it| !is_given(it)).collect();
        for name in names.iter().filter(|name| !meant.has_field(name)) {
            let similar = evc_base::closest_name(&name.text, missing.iter().copied());
            self.report(problems::unknown_field(name, &record, &meant.fields, similar));
            missing.retain(|field| Some(*field) != similar);
        }
        if !missing.is_empty() {
            self.report(problems::missing_fields(span, &record, &missing));
        }
    }

    /// Type-checks the record update `{r with f := a; g}` against `expected`.
    pub(super) fn check_record_update(
        &mut self,
        span: Span,
        record: &ast::Expr,
        fields: &[Field<ast::Expr>],
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        let record = self.infer_expr(record);
        let ty = record.ty;
        let is_known = self.hir.types.as_record(expected).is_some();
        let fits = is_known && self.hir.types.unify(expected, ty).is_ok();
        let mut values = Vec::new();
        for Field { name, value } in fields {
            let field_ty = self.field_type_of_expr(&record, name, false);
            let value = self.check_expr(value, field_ty, &self.field_mismatch_reason(ty, name));
            values.push((name.text.clone(), value));
        }
        let updated = Expr { kind: ExprKind::Update(record.into(), values), ty, span };
        if fits { updated } else { self.coerce_to(updated, expected, reason) }
    }

    /// Infers the type of the field access `r.f`.
    pub(super) fn infer_field_access(
        &mut self,
        span: Span,
        record: &ast::Expr,
        name: &ast::Name,
    ) -> Expr {
        let record = self.infer_expr(record);
        let ty = self.field_type_of_expr(&record, name, true);
        Expr { kind: ExprKind::Access(record.into(), name.text.clone()), ty, span }
    }

    /// Returns the type of the field `name` of the typed expression `record`, or a fresh type if
    /// `record` has an error.
    fn field_type_of_expr(&mut self, record: &Expr, name: &ast::Name, may_be_signed: bool) -> TyId {
        if matches!(record.kind, ExprKind::Error) {
            return self.fresh_type();
        }
        self.request_field_type(record.ty, record.span, name, may_be_signed)
    }

    /// Returns the type of the field `name` of the value at `span`, whose type is `record`. If
    /// `record` is not known yet, the lookup is postponed and the result may still be a type
    /// variable.
    pub(super) fn request_field_type(
        &mut self,
        record: TyId,
        span: Span,
        name: &ast::Name,
        may_be_signed: bool,
    ) -> TyId {
        let result = self.fresh_type();
        let need = Need::Field { name: name.clone(), may_be_signed };
        if !self.resolve_or_postpone(Waiting { subject: record, span, need, result }) {
            return result;
        }
        // If all record types with this field agree on its type, coercions and diagnostics can use
        // that type at once.
        let having = self.unit.records.iter().filter(|record| record.has_field(name));
        let types =
            having.filter_map(|record| self.hir.types.as_record(record.ty)?.field_type(&name.text));
        let types: Vec<TyId> = types.collect();
        if let Some(first) = types.first()
            && !self.has_type_variables(*first)
            && types.iter().all(|other| self.hir.types.is_same(*first, *other))
        {
            self.unify(name.span, result, *first, &None);
        }
        result
    }
}
