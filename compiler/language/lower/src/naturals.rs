//! The declared types of messages that contain a `Nat`.
//!
//! Machines compute with a `Nat` as with an `Int`. Only a node needs the difference, to refuse a
//! negative number from a client.

use std::sync::Arc;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Hir, LibraryType, TypeDefId, TypeDefKind};
use evc_ir::Ty;
use smol_str::{SmolStr, format_smolstr};

/// A type as evml text, followed by the data types in it; `None` if it contains no `Nat`. Abstract
/// types are replaced by their representations.
pub(crate) fn declared_type(hir: &Hir, ty: TyId) -> Option<String> {
    let mut converter = Converter { hir, data: Vec::new(), has_natural: false };
    let mut text = converter.ty(ty).to_string();
    let mut next = 0;
    while let Some((id, name)) = converter.data.get(next).cloned() {
        text.push_str(&format!("; {name} ="));
        if let TypeDefKind::Data(constructors) = &hir[id].kind {
            for constructor in constructors {
                let argument = converter.ty(constructor.ty);
                text.push_str(&format!(" {} of {argument}", constructor.name));
            }
        }
        next += 1;
    }
    converter.has_natural.then_some(text)
}

/// The conversion of an inferred type to a closed type in which `Nat` is a name.
struct Converter<'a> {
    hir: &'a Hir,
    /// The data types so far, with unique names.
    data: Vec<(TypeDefId, SmolStr)>,
    has_natural: bool,
}

impl Converter<'_> {
    fn ty(&mut self, ty: TyId) -> Ty {
        let hir = self.hir;
        let View::Con(con, args) = hir.types.view(ty) else { return Ty::Unit };
        self.has_natural |= matches!(con, Con::Nat);
        match (con, args) {
            (Con::Product, _) => Ty::Tuple(self.types(&hir.types.components(ty))),
            (Con::Record(fields), _) => Ty::Record(Arc::clone(fields), self.types(args)),
            (Con::List, [element]) => Ty::List(Arc::new(self.ty(*element))),
            (Con::Bag, [element]) => Ty::Bag(Arc::new(self.ty(*element))),
            (Con::Sum, [left, right]) => {
                Ty::Sum(Arc::new(self.ty(*left)), Arc::new(self.ty(*right)))
            }
            (Con::Named(id, _), _) => self.declared(*id, args),
            _ => con.name().map_or(Ty::Unit, |name| Ty::Named(SmolStr::new(name))),
        }
    }

    fn types(&mut self, types: &[TyId]) -> Arc<[Ty]> {
        types.iter().map(|ty| self.ty(*ty)).collect()
    }

    fn declared(&mut self, id: TypeDefId, args: &[TyId]) -> Ty {
        let hir = self.hir;
        match (&hir[id].kind, args) {
            (TypeDefKind::Constant { library: Some(LibraryType::Map), .. }, [key, value]) => {
                Ty::Map(Arc::new(self.ty(*key)), Arc::new(self.ty(*value)))
            }
            (TypeDefKind::Constant { library: Some(LibraryType::Signed), .. }, [content]) => {
                Ty::Signed(Arc::new(self.ty(*content)))
            }
            (TypeDefKind::Abstract(representation), _) => self.ty(*representation),
            (TypeDefKind::Data(_), _) => Ty::Named(self.data_name(id)),
            _ => Ty::Named(hir[id].name.clone()),
        }
    }

    /// The name of a data type: its own, with a number if another data type has that name.
    fn data_name(&mut self, id: TypeDefId) -> SmolStr {
        if let Some((_, name)) = self.data.iter().find(|(known, _)| *known == id) {
            return name.clone();
        }
        let mut name = self.hir[id].name.clone();
        if self.data.iter().any(|(_, taken)| *taken == name) {
            name = format_smolstr!("{}#{}", name, self.data.len());
        }
        self.data.push((id, name.clone()));
        name
    }
}
