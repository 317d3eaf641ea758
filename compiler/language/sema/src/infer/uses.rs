//! Records the meaning of each name in the texts, for editors.

use evc_base::Span;
use evc_syntax::ast;

use super::Infer;
use crate::hir::{Referent, TypeDefKind, Use};
use crate::names::Entry;
use crate::ty::TyId;

impl Infer {
    /// Records the use of a value, with its type.
    pub(super) fn note_value(&mut self, span: Span, name: &str, ty: TyId) {
        if let Some(entry) = self.entry(span, name) {
            let (referent, place) = self.meaning(name, entry);
            self.note(span, referent, place, Some(ty));
        } else if let Some(place) = self.declared.get(name).copied() {
            // Declared further below: an error, but the meaning is clear.
            self.note(span, Referent::Unread, Some(place), None);
        }
    }

    /// Records a name in an `import`.
    pub(super) fn note_import(&mut self, name: &ast::Name) {
        if let Some(entry) = self.entry(name.span, &name.text) {
            let (referent, place) = self.meaning(&name.text, entry);
            self.note(name.span, referent, place, None);
        }
    }

    /// Records the constructor of a pattern.
    pub(super) fn note_constructor(&mut self, name: &ast::Name) {
        self.note_import(name);
    }

    /// Records the use or declaration of a type name.
    pub(super) fn note_type(&mut self, name: &ast::Name) {
        let place = self.type_places.get(&name.text).copied();
        let place = place.or_else(|| self.library_type(name).map(|(_, place)| place));
        self.note(name.span, Referent::Type, place, None);
    }

    /// Records the meaning of a name. Names inside the library are ignored.
    pub(super) fn note(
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

    /// The meaning of a name, and its declaration.
    fn meaning(&self, name: &str, entry: Entry) -> (Referent, Option<Span>) {
        match entry {
            Entry::Local(id) => (Referent::Local(id), Some(self.hir[id].span)),
            Entry::Global(id) => (Referent::Def(id), Some(self.hir[id].span)),
            Entry::Param(id) => (Referent::Param(id), Some(self.hir[id].span)),
            Entry::Constant(id) => (Referent::Constant(id), Some(self.hir[id].span)),
            Entry::Component(id, component) => {
                let place = self.unit.place(id).unwrap_or(self.hir[id].span);
                (Referent::Message(id, Some(component)), Some(place))
            }
            Entry::NeverSent(id) => {
                let place = self.unit.place(id).unwrap_or(self.hir[id].span);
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
            Entry::Overloaded(index) => (Referent::Overloaded, self.overloaded_place(index)),
            Entry::Unread => (Referent::Unread, self.declared.get(name).copied()),
            Entry::Builtin(_) | Entry::Bool(_) | Entry::Nil | Entry::ClassOperator(_) => {
                (Referent::Builtin, None)
            }
        }
    }
}
