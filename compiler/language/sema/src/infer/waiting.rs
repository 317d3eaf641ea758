//! Uses that need the type of their subject: fields, and the collections of generators.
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

/// A use whose subject has an unknown type.
#[derive(Debug)]
pub(super) struct Waiting {
    /// The type of the record or collection.
    pub(super) subject: TyId,
    /// Its place.
    pub(super) span: Span,
    pub(super) need: Need,
    /// The type of the field, or of the values of the generator.
    pub(super) result: TyId,
}

/// The demand of a use on its subject.
#[derive(Debug)]
pub(super) enum Need {
    /// A field. The fields of a signed record are those of its content.
    Field { name: ast::Name, may_be_signed: bool },
    /// Its values, for the pattern at a place. A list needs them in an order, which a bag lacks.
    Values { pattern: Span, needs_order: bool },
}

impl Infer {
    /// Resolves a use now or later. Returns whether it has to wait.
    pub(super) fn wait_for(&mut self, waiting: Waiting) -> bool {
        if self.hir.types.view(waiting.subject) == View::Var {
            self.resolve_waiting();
        }
        let left = self.try_resolve(waiting);
        let waits = left.is_some();
        self.waiting.extend(left);
        waits
    }

    /// Resolves all uses whose subjects are known; one may determine another.
    fn resolve_waiting(&mut self) {
        loop {
            let all = std::mem::take(&mut self.waiting);
            let count = all.len();
            self.waiting = all.into_iter().filter_map(|use_| self.try_resolve(use_)).collect();
            if self.waiting.len() == count {
                return;
            }
        }
    }

    /// At the end of a binding, prevents its generalisation over the variables of waiting uses.
    pub(super) fn hold_waiting(&mut self) {
        self.resolve_waiting();
        for waiting in &self.waiting {
            self.hir.types.hold(waiting.subject, self.level);
            self.hir.types.hold(waiting.result, self.level);
        }
    }

    /// Resolves all uses at the end of a top-level declaration, or reports them.
    pub(super) fn settle_waiting(&mut self) {
        loop {
            self.resolve_waiting();
            if !(0..self.waiting.len()).any(|at| self.guess(at)) {
                break;
            }
        }
        // The first unknown type is often the reason for all others.
        let first = std::mem::take(&mut self.waiting).into_iter().next();
        if self.unread && first.is_some() {
            self.unsound.present = true;
        }
        if let Some(first) = first.filter(|_| self.is_sound()) {
            self.report_unknown(&first);
        }
    }

    /// Determines the subject of a waiting use if only one record type is possible; treats a map
    /// that need not be a set as a map. Returns whether it did either.
    fn guess(&mut self, at: usize) -> bool {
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
        let unknown = self.content(subject);
        let names = self.waiting.iter().filter_map(|other| match &other.need {
            Need::Field { name, .. } if self.content(other.subject) == unknown => Some(name),
            _ => None,
        });
        let names: Vec<&ast::Name> = names.collect();
        let having = self.records_with(span, |record| names.iter().all(|name| record.has(name)));
        let [only] = &having[..] else { return false };
        let record = self.record_instance(only);
        self.hir.types.unify(unknown, record).is_ok()
    }

    /// The type of the content of a signed value; any other type itself.
    fn content(&self, ty: TyId) -> TyId {
        self.hir.types.shallow(match self.hir.library_type(ty) {
            Some((LibraryType::Signed, &[content])) => content,
            _ => ty,
        })
    }

    fn report_unknown(&mut self, waiting: &Waiting) {
        let Need::Field { name, .. } = &waiting.need else {
            return self.report(problems::unknown_collection(waiting.span));
        };
        let having = self.records_with(name.span, |record| record.has(name));
        let having: Vec<String> = having.iter().map(|it| self.hir.types.show(it.ty)).collect();
        if !having.is_empty() {
            self.undeclared.note_use(waiting.span, name);
            return self.report(problems::unknown_record(waiting.span, &name.text, &having));
        }
        if self.unread {
            self.unsound.present = true;
            return;
        }
        let fields = self.unit.records.iter().flat_map(|record| record.fields.iter());
        let found = problems::field_of_no_record(name, evc_base::similar(&name.text, fields));
        self.undeclared.note_use(name.span, name);
        self.report(found);
    }

    /// Resolves a use or reports it; returns it if it has to wait.
    fn try_resolve(&mut self, waiting: Waiting) -> Option<Waiting> {
        let Waiting { subject, span, result, ref need } = waiting;
        let is_resolved = match *need {
            Need::Field { ref name, may_be_signed } => {
                let record = if may_be_signed { self.content(subject) } else { subject };
                self.resolve_field(record, span, name, result)
            }
            Need::Values { pattern, needs_order } => {
                if needs_order && matches!(self.hir.types.view(subject), View::Con(Con::Bag, _)) {
                    self.report(problems::list_from_bag(span));
                }
                self.resolve_values(subject, span, pattern, result)
            }
        };
        (!is_resolved).then_some(waiting)
    }

    fn resolve_field(&mut self, record: TyId, span: Span, name: &ast::Name, result: TyId) -> bool {
        if self.hir.types.view(record) == View::Var {
            return false;
        }
        let found = match self.hir.types.record(record) {
            Some(fields) if let Some(ty) = fields.ty(&name.text) => {
                self.note_field(name, record, ty);
                let why = format!("the field `{}` is used with this type", name.text);
                self.unify(name.span, result, ty, &Some((span.to(name.span), why.into())));
                return true;
            }
            Some(fields) => {
                self.undeclared.note_use(name.span, name);
                let similar = evc_base::similar(&name.text, fields.fields.iter());
                problems::unknown_field(name, &self.hir.types.show(record), fields.fields, similar)
            }
            None => {
                let help = self.help_for_fields(record);
                problems::not_a_record(span, &self.hir.types.show(record), name).help(help)
            }
        };
        if !self.ungrouped {
            self.report(found);
        }
        true
    }

    /// The hint on how to access the parts of a value that is not a record.
    fn help_for_fields(&self, ty: TyId) -> &'static str {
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

    fn resolve_values(&mut self, subject: TyId, span: Span, pattern: Span, result: TyId) -> bool {
        let unit = self.atom(Con::Unit);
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
