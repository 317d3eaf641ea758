//! Converts the types that a configuration assigns to type parameters into IR types.

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Hir, LibraryType};
use evc_ir::Ty;

/// Converts `ty`, which has no variables, to an IR type. A type that the IR does not predefine
/// becomes a [`Ty::Named`], which a system need not declare.
///
/// # Panics
/// If the type has a variable.
pub fn closed_type(hir: &Hir, ty: TyId) -> Ty {
    let View::Con(con, arguments) = hir.types.view(ty) else {
        panic!("the types of a configuration have no variables")
    };
    let parts: Vec<Ty> = arguments.iter().map(|part| closed_type(hir, *part)).collect();
    let is_map = matches!(hir.library_type(ty), Some((LibraryType::Map, _)));
    match (con, &parts[..]) {
        (Con::Int | Con::Nat, _) => Ty::Int,
        (Con::Bool, _) => Ty::Bool,
        (Con::Unit, _) => Ty::Unit,
        (Con::String, _) => Ty::Str,
        (Con::Tok, _) => Ty::Tok,
        (Con::Loc, _) => Ty::Loc,
        (Con::Real, _) => Ty::Real,
        (Con::List, [element]) => Ty::List(element.clone().into()),
        (Con::Bag, [element]) => Ty::Bag(element.clone().into()),
        (Con::Sum, [left, right]) => Ty::Sum(left.clone().into(), right.clone().into()),
        (Con::Product, _) => Ty::product(parts),
        (Con::Record(fields), _) => Ty::Record(fields.clone(), parts.into()),
        (_, [key, value]) if is_map => Ty::Map(key.clone().into(), value.clone().into()),
        (Con::Named(_, name), _) => Ty::Named(name.clone()),
        _ => Ty::Named(hir.types.show(ty).into()),
    }
}
