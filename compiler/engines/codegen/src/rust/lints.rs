//! The lints that a module allows.
//!
//! Generated code keeps the names, types and conditions of its specification, so that the two can
//! be compared. Lint warnings about them are of no use, because nobody edits the module. A program
//! may also use only a part of the module.

use syn::{Attribute, File, Item, parse_quote};

/// The lints to allow in code that the optional passes have simplified.
pub const USUAL: &str = "clippy::all, dead_code, missing_docs, unused_comparisons";

/// The lints to allow in simplified code that indexes maps. The validator has shown that the keys
/// exist.
pub const INDEXING: &str =
    "clippy::all, clippy::indexing_slicing, dead_code, missing_docs, unused_comparisons";

/// The lints to allow if the optional passes have not run, so that unused variables remain.
pub const UNSIMPLIFIED: &str = "clippy::all, missing_docs, unused, unused_comparisons";

/// Returns `allow(…, reason = "generated")` for the comma-separated `lints`.
pub fn allow_attribute_text(lints: &str) -> String {
    format!("allow({lints}, reason = \"generated\")")
}

/// Adds an `#[allow]` for `lints` to each item of `file`, because `include!` and macros cannot put
/// an attribute on their module. An inner module would change the paths of the types, by which data
/// directories recognise them.
pub fn allow_on_items(lints: &str, file: &mut File) {
    let allowance: syn::Meta =
        syn::parse_str(&allow_attribute_text(lints)).expect("it is an attribute");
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
