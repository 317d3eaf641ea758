//! The lints that a module allows.
//!
//! Generated code keeps the names, types and conditions of its specification, so that the two can
//! be compared. Advice about them is of no use, because nobody edits the module. A program may also
//! use only a part of the module.

use syn::{Attribute, File, Item, parse_quote};

/// The lints for code that the optional passes have simplified.
pub const USUAL: &str = "clippy::all, dead_code, missing_docs, unused_comparisons";

/// The same for code that indexes maps. The validator has shown that they have these keys.
pub const INDEXING: &str =
    "clippy::all, clippy::indexing_slicing, dead_code, missing_docs, unused_comparisons";

/// The lints for code without these passes, which leave needless variables.
pub const UNSIMPLIFIED: &str = "clippy::all, missing_docs, unused, unused_comparisons";

/// The contents of the attribute that allows some lints.
pub fn allowance(lints: &str) -> String {
    format!("allow({lints}, reason = \"generated\")")
}

/// Allows lints on each item, since `include!` and macros cannot give their module an attribute.
/// An inner module would change the paths of the types, by which data folders recognise them.
pub fn allow_on_items(lints: &str, file: &mut File) {
    let allowance: syn::Meta = syn::parse_str(&allowance(lints)).expect("it is an attribute");
    let attribute: Attribute = parse_quote!(#[#allowance]);
    for item in &mut file.items {
        if let Item::Const(syn::ItemConst { attrs, .. })
        | Item::Enum(syn::ItemEnum { attrs, .. })
        | Item::Fn(syn::ItemFn { attrs, .. })
        | Item::Impl(syn::ItemImpl { attrs, .. })
        | Item::Struct(syn::ItemStruct { attrs, .. })
        | Item::Trait(syn::ItemTrait { attrs, .. })
        | Item::Type(syn::ItemType { attrs, .. }) = item
        {
            attrs.push(attribute.clone());
        }
    }
}
