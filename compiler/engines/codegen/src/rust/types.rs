//! Properties of types: `Copy`, complexity and size.

use evc_ir::Ty;
use proc_macro2::TokenStream;
use quote::quote;

/// Whether the Rust type is `Copy`.
pub fn is_copy(ty: &Ty) -> bool {
    ty.is_plain()
}

/// The components of a type: those of a tuple, none for `()`, otherwise the type itself.
pub fn components(ty: &Ty) -> &[Ty] {
    match ty {
        Ty::Tuple(components) => components,
        Ty::Unit => &[],
        single => std::slice::from_ref(single),
    }
}

/// The types of the parts that a pattern can bind: like [`components`], but for a record the types
/// of its fields.
pub fn parts(ty: &Ty) -> &[Ty] {
    ty.components().unwrap_or_else(|| components(ty))
}

/// Whether the components of the value follow the key directly in a map entry of this type. They do
/// not if the value is a tuple only because an abstract type has been revealed.
pub fn is_flat_entry(entry: &Ty) -> bool {
    components(entry).len() > 2
}

/// The number of types in a tuple or sum, including nested ones.
pub fn leaves(ty: &Ty) -> usize {
    match ty {
        Ty::Tuple(parts) => parts.iter().map(leaves).sum(),
        Ty::Sum(left, right) => leaves(left) + leaves(right),
        _ => 1,
    }
}

/// Whether clippy considers a type complex: each part counts, and more so the deeper it is. A type
/// with an alias is simple.
pub fn is_complex(ty: &Ty, has_name: &dyn Fn(&Ty) -> bool) -> bool {
    fn score(ty: &Ty, has_name: &dyn Fn(&Ty) -> bool, depth: usize) -> usize {
        let inner = |ty: &Ty| score(ty, has_name, depth + 1);
        10 * depth
            + match ty {
                _ if has_name(ty) => 0,
                Ty::Tuple(parts) => parts.iter().map(inner).sum(),
                Ty::List(part) | Ty::Bag(part) | Ty::Signed(part) => inner(part),
                Ty::Sum(left, right) | Ty::Function(left, right) => inner(left) + inner(right),
                Ty::Map(key, value) => inner(key) + inner(value),
                Ty::Unit | Ty::Bool | Ty::Int | Ty::Str | Ty::Tok | Ty::Loc => 0,
                Ty::Real | Ty::Msg | Ty::Digest | Ty::Named(_) | Ty::Record(..) => 0,
            }
    }
    // The limit is 250, and a reference adds 1.
    score(ty, has_name, 1) >= 250
}

/// The attribute of an item with a complex type.
pub fn complex() -> TokenStream {
    let reason = "the types are those of the specification";
    quote!(#[allow(clippy::type_complexity, reason = #reason)])
}

/// The size of a value on a 64-bit machine, without what it points to, and its alignment.
pub fn layout(ty: &Ty) -> (usize, usize) {
    match ty {
        Ty::Unit => (0, 1),
        Ty::Bool => (1, 1),
        Ty::Int | Ty::Loc | Ty::Signed(_) | Ty::Digest => (8, 8),
        Ty::Str | Ty::List(_) | Ty::Bag(_) | Ty::Map(..) => (24, 8),
        Ty::Real | Ty::Msg | Ty::Named(_) => (32, 8),
        Ty::Tok | Ty::Function(..) => (16, 8),
        Ty::Tuple(parts) | Ty::Record(_, parts) => {
            let sizes = parts.iter().map(layout);
            let align = sizes.clone().map(|(_, align)| align).max().unwrap_or(1);
            let size: usize = sizes.map(|(size, _)| size).sum();
            (size.next_multiple_of(align), align)
        }
        Ty::Sum(left, right) => {
            let (a, align) = layout(left);
            let (b, other) = layout(right);
            let align = align.max(other);
            (a.max(b).next_multiple_of(align) + align, align)
        }
    }
}
