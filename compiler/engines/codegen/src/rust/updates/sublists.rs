//! Generates `take` and `drop`: as slices where code only reads the result, and as in-place
//! truncations where it stores the result.

use evc_ir::{Expr, Primitive, Sublist};
use proc_macro2::TokenStream;
use quote::quote;

use crate::rust::expressions::scope::Scope;

impl Scope<'_> {
    /// Generates `list::take(3, list::drop(n, &log))` for `take 3 (drop n log)`. Returns `None` if
    /// `expr` is not a `take` or `drop`.
    pub fn try_emit_sublist(&self, expr: &Expr) -> Option<TokenStream> {
        let Sublist { primitive, count, list } = expr.as_sublist()?;
        let function = if primitive == Primitive::Take { quote!(take) } else { quote!(drop) };
        let count = self.emit_value(count);
        let list = self.emit_list_reference(list);
        Some(quote!(list::#function(#count, #list)))
    }
}

/// Returns the name of the function that does `take` or `drop` in place. The runtime's module
/// `list` has it, and so does its type `OldEnds`.
pub fn cutting_function(primitive: Primitive) -> TokenStream {
    if primitive == Primitive::Take { quote!(keep_first) } else { quote!(remove_first) }
}
