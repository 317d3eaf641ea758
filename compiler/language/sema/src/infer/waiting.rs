//! Postpones the checks that need the type of their subject: field accesses, and generators over a
//! collection.
//!
//! Such a use waits until the type is known, at most to the end of its top-level declaration. Until
//! then no binding is generalised over its variables. If the type of a record is still unknown at
//! the end, and only one record type has the fields, that type is chosen.

use evc_base::Span;
use evc_syntax::ast;

use super::Infer;
use crate::hir::LibraryType;
use crate::problems;
use crate::ty::{Con, TyId, View};

/// A field access or a generator whose check is postponed until the type of its record or
/// collection is known.
#[derive(Debug)]
pub(super) struct Waiting {
    /// The type of the record or collection.
    pub(super) subject: TyId,
    /// The source location of the record or collection.
    pub(super) span: Span,
    pub(super) need: Need,
    /// The type of the field, or of the values of the generator.
    pub(super) result: TyId,
}

/// What a postponed use needs from its record or collection.
#[derive(Debug)]
pub(super) enum Need {
    /// The field `name`. If `may_be_signed` is set, a signed record has the fields of its content.
    Field { name: ast::Name, may_be_signed: bool },
    /// The collection's elements, for the generator pattern at `pattern`. A list comprehension
    /// needs them in an order, which a bag lacks.
    Values { pattern: Span, needs_order: bool },
}

impl Infer {
    /// Resolves the field access or generator `waiting` if the type of its subject is known, and
    /// postpones it otherwise. Returns whether it was postponed.
    pub(super) fn resolve_or_postpone(&mut self, waiting: Waiting) -> bool {
        if self.hir.types.view(waiting.subject) == View::Var {
            self.retry_postponed_uses();
        }
        let left = self.try_resolve_use(waiting);
        let waits = left.is_some();
        self.waiting.extend(left);
        waits
    }

    /// Resolves all postponed uses whose subject type is known by now. It iterates, because
    /// resolving one use may determine the subject of another.
    fn retry_postponed_uses(&mut self) {
        loop {
            let all = std::mem::take(&mut self.waiting);
            let count = all.len();
            self.waiting = all.into_iter().filter_map(|use_| self.try_resolve_use(use_)).collect();
            if self.waiting.len() == count {
                return;
            }
        }
    }

    /// Prevents the binding that has just ended from being generalised over the type variables of
    /// uses that are still postponed.
    pub(super) fn pin_postponed_variables(&mut self) {
        self.retry_postponed_uses();
        for waiting in &self.waiting {
            self.hir.types.prevent_generalisation(waiting.subject, self.level);
            self.hir.types.prevent_generalisation(waiting.result, self.level);
        }
    }

    /// Resolves all postponed field accesses and generators at the end of a top-level declaration,
    /// with default types where possible. Reports the first one that stays unresolved.
    pub(super) fn finish_postponed_uses(&mut self) {
        loop {
            self.retry_postponed_uses();
            if !(0..self.waiting.len()).any(|at| self.apply_default_subject_type(at)) {
                break;
            }
        }
        // The first unknown type is often the reason for all others.
        let first = std::mem::take(&mut self.waiting).into_iter().next();
        if self.unread && first.is_some() {
            self.unsound.present = true;
        }
        if self.is_error_free()
            && let Some(first) = first
        {
            self.report_unknown_subject(&first);
        }
    }

    /// Picks a default for the postponed use `at`, and returns whether it could. A field's subject
    /// becomes the only record type that has the required fields; a map that is not known to be a
    /// set is iterated as key-value pairs.
    fn apply_default_subject_type(&mut self, at: usize) -> bool {
        let Some(&Waiting { subject, span, result, ref need }) = self.waiting.get(at) else {
            return false;
        };
        let Need::Field { .. } = need else {
            let Some((LibraryType::Map, &[key, value])) = self.hir.library_type(subject) else {
                return false;
            };
            self.waiting.remove(at);
            let pair = self.hir.types.product(&[key, value]);
            self.unify(span, result, pair, &None);
            return true;
        };
        let unknown = self.strip_signed(subject);
        let names = self.waiting.iter().filter_map(|other| match &other.need {
            Need::Field { name, .. } if self.strip_signed(other.subject) == unknown => Some(name),
            _ => None,
        });
        let names: Vec<&ast::Name> = names.collect();
        let having =
            self.find_record_types(span, |record| names.iter().all(|name| record.has_field(name)));
        let [only] = &having[..] else { return false };
        let record = self.instantiate_record_type(only);
        self.hir.types.unify(unknown, record).is_ok()
    }

    /// Returns `T` if `ty` is `T Signed`, and `ty` itself otherwise.
    fn strip_signed(&self, ty: TyId) -> TyId {
        self.hir.types.follow_links(match self.hir.library_type(ty) {
            Some((LibraryType::Signed, &[content])) => content,
            _ => ty,
        })
    }

    /// Reports that the type of the record or collection in the postponed use `waiting` could not
    /// be determined.
    fn report_unknown_subject(&mut self, waiting: &Waiting) {
        let Need::Field { name, .. } = &waiting.need else {
            return self.report(problems::undetermined_collection_type(waiting.span));
        };
        let having = self.find_record_types(name.span, |record| record.has_field(name));
        let having: Vec<String> = having.iter().map(|it| self.hir.types.show(it.ty)).collect();
        if !having.is_empty() {
            self.undeclared.add_unknown_field_use(waiting.span, name);
            return self.report(problems::undetermined_record_type(
                waiting.span,
                &name.text,
                &having,
            ));
        }
        if self.unread {
            self.unsound.present = true;
            return;
        }
        let fields = self.unit.records.iter().flat_map(|record| record.fields.iter());
        let found = problems::field_of_no_record(name, evc_base::closest_name(&name.text, fields));
        self.undeclared.add_unknown_field_use(name.span, name);
        self.report(found);
    }

    /// Resolves the use `waiting` or reports its error. Returns the use if the type of its subject
    /// is still unknown.
    fn try_resolve_use(&mut self, waiting: Waiting) -> Option<Waiting> {
        let Waiting { subject, span, result, ref need } = waiting;
        let is_resolved = match *need {
            Need::Field { ref name, may_be_signed } => {
                let record = if may_be_signed { self.strip_signed(subject) } else { subject };
                self.try_resolve_field(record, span, name, result)
            }
            Need::Values { pattern, needs_order } => {
                if needs_order && matches!(self.hir.types.view(subject), View::Con(Con::Bag, _)) {
                    self.report(problems::list_from_bag(span));
                }
                self.try_resolve_generator(subject, span, pattern, result)
            }
        };
        (!is_resolved).then_some(waiting)
    }

    /// Unifies `result` with the type of the field `name` of `record`, or reports that there is no
    /// such field. Returns `false` if `record` is still unknown.
    fn try_resolve_field(
        &mut self,
        record: TyId,
        span: Span,
        name: &ast::Name,
        result: TyId,
    ) -> bool {
        if self.hir.types.view(record) == View::Var {
            return false;
        }
        let found = match self.hir.types.as_record(record) {
            Some(fields) if let Some(ty) = fields.field_type(&name.text) => {
                self.record_field_use(name, record, ty);
                let why = format!("the field `{}` is used with this type", name.text);
                self.unify(name.span, result, ty, &Some((span.to(name.span), why.into())));
                return true;
            }
            Some(fields) => {
                self.undeclared.add_unknown_field_use(name.span, name);
                let similar = evc_base::closest_name(&name.text, fields.fields.iter());
                problems::unknown_field(name, &self.hir.types.show(record), fields.fields, similar)
            }
            None => {
                let help = self.non_record_access_help(record);
                problems::not_a_record(span, &self.hir.types.show(record), name).help(help)
            }
        };
        if !self.ungrouped {
            self.report(found);
        }
        true
    }

    /// Returns the help text for a field access on a value of type `ty`, which is not a record.
    fn non_record_access_help(&self, ty: TyId) -> &'static str {
        match (self.hir.types.view(ty), self.hir.library_type(ty)) {
            _ if self.hir.types.show(ty) == "Interface" => {
                "the values of a process are its instructions: for its state, write `P'state`"
            }
            (View::Con(Con::Product, _), _) => {
                "take a tuple apart with a pattern: `let (a, b) = …`"
            }
            (View::Con(Con::Sum, _), _) => {
                "take the value apart first: `case … of inl r => … of inr _ => …`"
            }
            (View::Con(Con::Bag, _), _) => {
                "a record needs at least one `:=`, as in `{a := a; b}`; for a bag, write the \
                 function before the value, as in `bag-size xs`"
            }
            (View::Con(Con::Class, _), _) => {
                "to use the values of a class, compose a function with it: `f o X`"
            }
            (View::Con(Con::Arrow, _), _) => "put the application in parentheses: `(f x).field`",
            (_, Some((LibraryType::Signed, _))) => "take the record out with `content`",
            _ => "there are no methods: write the function before the value, as in `length xs`",
        }
    }

    /// Unifies `result` with the type that a generator takes from the collection type `subject`, or
    /// reports that it is not a collection. Returns `false` if `subject` is not yet known well
    /// enough.
    fn try_resolve_generator(
        &mut self,
        subject: TyId,
        span: Span,
        pattern: Span,
        result: TyId,
    ) -> bool {
        let unit = self.atomic_type(Con::Unit);
        let types = &self.hir.types;
        let values = match (types.view(subject), self.hir.library_type(subject)) {
            (View::Var, _) => return false,
            (View::Con(Con::List | Con::Bag, &[element]), _) => Some(element),
            (View::Con(Con::Sum, &[value, none]), _) => {
                self.hir.types.unify(none, unit).ok().map(|()| value)
            }
            (_, Some((LibraryType::Map, &[key, value]))) => {
                let may_be_pair =
                    matches!(types.view(result), View::Var | View::Con(Con::Product, _));
                match types.view(value) {
                    // A set yields keys and any other map yields pairs, and it is not yet known
                    // which this is.
                    View::Var if may_be_pair => return false,
                    View::Var | View::Con(Con::Unit, _) => {
                        self.unify(span, value, unit, &None);
                        Some(key)
                    }
                    _ => Some(self.hir.types.product(&[key, value])),
                }
            }
            _ => None,
        };
        match values {
            Some(values) => {
                let why = Some((span, "the collection has values of this type".into()));
                self.unify(pattern, values, result, &why);
            }
            None if self.ungrouped => {}
            None => self.report(problems::not_a_collection(span, &self.hir.types.show(subject))),
        }
        true
    }
}
