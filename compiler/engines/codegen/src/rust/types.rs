//! Queries on IR types, such as whether they are `Copy` in Rust, and which parts they have.

use evc_ir::{System, Ty, TypeKind};

/// Whether the Rust type is `Copy`.
pub fn is_copy(ty: &Ty) -> bool {
    ty.is_plain()
}

/// Returns the components of `ty` if it is a tuple, nothing if it is `()`, and otherwise `ty`
/// itself.
pub fn components(ty: &Ty) -> &[Ty] {
    match ty {
        Ty::Tuple(components) => components,
        Ty::Unit => &[],
        single => std::slice::from_ref(single),
    }
}

/// Returns the types of the parts that a pattern can bind: like [`components`], but for a record
/// the types of its fields.
pub fn bindable_parts(ty: &Ty) -> &[Ty] {
    ty.components().unwrap_or_else(|| components(ty))
}

/// Returns whether a map entry of this type is flattened, as `(key, a, b)` rather than
/// `(key, (a, b))`. It is not flattened if the value is a tuple only because an abstract type has
/// been revealed.
pub fn is_flat_entry(entry: &Ty) -> bool {
    components(entry).len() > 2
}

/// Counts the types in `ty` that are neither tuples nor sums, looking through nested tuples and
/// sums.
pub fn count_leaves(ty: &Ty) -> usize {
    match ty {
        Ty::Tuple(parts) => parts.iter().map(count_leaves).sum(),
        Ty::Sum(left, right) => count_leaves(left) + count_leaves(right),
        _ => 1,
    }
}

/// Returns whether values of `ty` may contain values of the declared type `name`, including inside
/// messages.
pub fn contains_declared_type(system: &System, ty: &Ty, name: &str) -> bool {
    let is_it = |part: &Ty| matches!(part, Ty::Named(other) if other == name);
    let is_in = |body: &Ty| system.any_nested_type(body, &mut |part| is_it(part));
    system.any_nested_type(ty, &mut |part| {
        is_it(part) || (*part == Ty::Msg && system.messages.iter().any(|it| is_in(&it.ty)))
    })
}

/// Whether a type contains a type parameter.
pub fn is_generic(system: &System, ty: &Ty) -> bool {
    let mut params = system.types.iter().filter(|def| def.kind == TypeKind::Parameter);
    params.any(|def| contains_declared_type(system, ty, &def.name))
}
