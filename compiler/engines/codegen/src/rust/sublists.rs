//! Generates `take` and `drop`: as slices where code reads them, and as cuts where it stores them.

use evc_ir::{Expr, Primitive, Sublist};
use proc_macro2::TokenStream;
use quote::quote;

use super::scope::Scope;

impl Scope<'_> {
    /// Returns `list::take(3, list::drop(n, &log))` for `take 3 (drop n log)`, and `None` for an
    /// expression that is no sublist.
    pub fn sublist(&self, expr: &Expr) -> Option<TokenStream> {
        let Sublist { primitive, count, list } = expr.as_sublist()?;
        let function = if primitive == Primitive::Take { quote!(take) } else { quote!(drop) };
        let count = self.value(count);
        let list = self.elements_of(list);
        Some(quote!(list::#function(#count, #list)))
    }
}

/// Returns the name of the function that does `take` or `drop` in place. The runtime's module
/// `list` has it, and so does its type `OldEnds`.
pub fn cutting_function(primitive: Primitive) -> TokenStream {
    if primitive == Primitive::Take { quote!(keep_first) } else { quote!(remove_first) }
}
