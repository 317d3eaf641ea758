//! The declared types of messages that contain a `Nat`.
//!
//! Machines treat a `Nat` as an `Int`. Only a node needs the difference, to reject a negative
//! number from a client.

use std::sync::Arc;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Hir, LibraryType, TypeDefId, TypeDefKind};
use evc_ir::Ty;
use smol_str::{SmolStr, format_smolstr};

/// Formats `ty` as evml text, followed by the definitions of the data types in it. Returns `None`
/// if it contains no `Nat`. Abstract types are replaced by their representations.
pub(crate) fn describe_type_with_nat(hir: &Hir, ty: TyId) -> Option<String> {
    let mut converter = Converter { hir, data: Vec::new(), has_natural: false };
    let mut text = converter.convert_type(ty).to_string();
    let mut next = 0;
    while let Some((id, name)) = converter.data.get(next).cloned() {
        text.push_str(&format!("; {name} ="));
        if let TypeDefKind::Data(constructors) = &hir[id].kind {
            for constructor in constructors {
                let argument = converter.convert_type(constructor.ty);
                text.push_str(&format!(" {} of {argument}", constructor.name));
            }
        }
        next += 1;
    }
    converter.has_natural.then_some(text)
}

/// Converts an inferred type to a closed IR type that keeps `Nat` as a named type.
struct Converter<'a> {
    hir: &'a Hir,
    /// The data types so far, with unique names.
    data: Vec<(TypeDefId, SmolStr)>,
    has_natural: bool,
}

impl Converter<'_> {
    /// Converts `ty` to an IR type, and records whether it contains `Nat`.
    fn convert_type(&mut self, ty: TyId) -> Ty {
        let hir = self.hir;
        let View::Con(con, args) = hir.types.view(ty) else { return Ty::Unit };
        self.has_natural |= matches!(con, Con::Nat);
        match (con, args) {
            (Con::Product, _) => Ty::Tuple(self.convert_types(&hir.types.product_components(ty))),
            (Con::Record(fields), _) => Ty::Record(Arc::clone(fields), self.convert_types(args)),
            (Con::List, [element]) => Ty::List(Arc::new(self.convert_type(*element))),
            (Con::Bag, [element]) => Ty::Bag(Arc::new(self.convert_type(*element))),
            (Con::Sum, [left, right]) => {
                Ty::Sum(Arc::new(self.convert_type(*left)), Arc::new(self.convert_type(*right)))
            }
            (Con::Named(id, _), _) => self.convert_declared_type(*id, args),
            _ => con.name().map_or(Ty::Unit, |name| Ty::Named(SmolStr::new(name))),
        }
    }

    fn convert_types(&mut self, types: &[TyId]) -> Arc<[Ty]> {
        types.iter().map(|ty| self.convert_type(*ty)).collect()
    }

    /// Converts the declared type `id`, applied to `args`. An abstract type becomes its
    /// representation.
    fn convert_declared_type(&mut self, id: TypeDefId, args: &[TyId]) -> Ty {
        let hir = self.hir;
        match (&hir[id].kind, args) {
            (TypeDefKind::Constant { library: Some(LibraryType::Map), .. }, [key, value]) => {
                Ty::Map(Arc::new(self.convert_type(*key)), Arc::new(self.convert_type(*value)))
            }
            (TypeDefKind::Constant { library: Some(LibraryType::Signed), .. }, [content]) => {
                Ty::Signed(Arc::new(self.convert_type(*content)))
            }
            (TypeDefKind::Abstract(representation), _) => self.convert_type(*representation),
            (TypeDefKind::Data(_), _) => Ty::Named(self.register_data_type(id)),
            _ => Ty::Named(hir[id].name.clone()),
        }
    }

    /// Registers the data type `id` and returns its unique name, which has a number appended if
    /// another data type has the same name.
    fn register_data_type(&mut self, id: TypeDefId) -> SmolStr {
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
