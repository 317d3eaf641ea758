//! Records what each name in the source refers to, for editors.

use evc_base::Span;
use evc_syntax::ast;

use super::Infer;
use crate::hir::{Referent, TypeDefKind, Use};
use crate::names::Entry;
use crate::ty::TyId;

impl Infer {
    /// Records for editors that `name` at `span` refers to a value of type `ty`.
    pub(super) fn record_value_use(&mut self, span: Span, name: &str, ty: TyId) {
        if let Some(entry) = self.lookup_value(span, name) {
            let (referent, place) = self.referent_of_entry(name, entry);
            self.record_name_use(span, referent, place, Some(ty));
        } else if let Some(place) = self.declared.get(name).copied() {
            // The name is declared further below. That is an error, but it is clear what the name
            // refers to.
            self.record_name_use(span, Referent::Unread, Some(place), None);
        }
    }

    /// Records for editors which value `name` in an `import` refers to.
    pub(super) fn record_import_use(&mut self, name: &ast::Name) {
        if let Some(entry) = self.lookup_value(name.span, &name.text) {
            let (referent, place) = self.referent_of_entry(&name.text, entry);
            self.record_name_use(name.span, referent, place, None);
        }
    }

    /// Records for editors which constructor `name` in a pattern refers to.
    pub(super) fn record_constructor_use(&mut self, name: &ast::Name) {
        self.record_import_use(name);
    }

    /// Records for editors a use or the declaration of the type `name`.
    pub(super) fn record_type_use(&mut self, name: &ast::Name) {
        let place = self.type_places.get(&name.text).copied();
        let place = place.or_else(|| self.implicit_library_type(name).map(|(_, place)| place));
        self.record_name_use(name.span, Referent::Type, place, None);
    }

    /// Records that the name at `span` refers to `referent`, which is declared at `place`. Names
    /// inside the library are ignored.
    pub(super) fn record_name_use(
        &mut self,
        span: Span,
        referent: Referent,
        place: Option<Span>,
        ty: Option<TyId>,
    ) {
        if self.in_library {
            return;
        }
        self.hiding.used.extend(place);
        if !self.outer {
            self.hir.uses.push(Use { span, referent, place, ty });
        }
    }

    /// Returns what the scope `entry` for `name` refers to, and the source location of its
    /// declaration.
    fn referent_of_entry(&self, name: &str, entry: Entry) -> (Referent, Option<Span>) {
        match entry {
            Entry::Local(id) => (Referent::Local(id), Some(self.hir[id].span)),
            Entry::Global(id) => (Referent::Def(id), Some(self.hir[id].span)),
            Entry::Param(id) => (Referent::Param(id), Some(self.hir[id].span)),
            Entry::Constant(id) => (Referent::Constant(id), Some(self.hir[id].span)),
            Entry::Component(id, component) => {
                let place = self.unit.message_span(id).unwrap_or(self.hir[id].span);
                (Referent::Message(id, Some(component)), Some(place))
            }
            Entry::NeverSent(id) => {
                let place = self.unit.message_span(id).unwrap_or(self.hir[id].span);
                (Referent::Message(id, None), Some(place))
            }
            Entry::Data(id, index, function) => {
                let place = match &self.hir[id].kind {
                    TypeDefKind::Data(constructors) => constructors.get(index as usize),
                    _ => None,
                };
                (Referent::Constructor(function), place.map(|constructor| constructor.span))
            }
            Entry::Abstract(id, _) => (Referent::Type, Some(self.hir[id].span)),
            // `S'add` belongs to the parameter `S`.
            Entry::Kept(_) => {
                let owner = name.split_once('\'').map_or(name, |(owner, _)| owner);
                (Referent::Operation, self.fixed.get(owner).copied())
            }
            Entry::Overloaded(index) => {
                (Referent::Overloaded, self.overload_declaration_span(index))
            }
            Entry::Unread => (Referent::Unread, self.declared.get(name).copied()),
            Entry::Builtin(_) | Entry::Bool(_) | Entry::Nil | Entry::ClassOperator(_) => {
                (Referent::Builtin, None)
            }
        }
    }
}
