//! The code for a place that changes.

use evc_ir::{Payload, Ty};
use proc_macro2::TokenStream;
use quote::quote;

use super::Context;

/// A place expression, or a mutable reference to a place.
pub struct Lvalue {
    /// The code, which can stand before a method.
    pub code: TokenStream,
    pub is_reference: bool,
}

impl Lvalue {
    /// The left side of an assignment.
    pub fn assigned(&self) -> TokenStream {
        let code = &self.code;
        if self.is_reference { quote!(*#code) } else { quote!(#code) }
    }

    /// A mutable reference.
    pub fn borrowed(&self) -> TokenStream {
        let code = &self.code;
        if self.is_reference { quote!(#code) } else { quote!(&mut #code) }
    }

    /// The code that changes this place of a type, or a part of its payload.
    pub fn change(
        self,
        context: &Context<'_>,
        ty: &Ty,
        payload: Option<&Payload>,
        write: impl FnOnce(Self) -> TokenStream,
    ) -> TokenStream {
        let Some(payload) = payload else { return write(self) };
        let (variant, _) = context.variant(ty, &payload.constructor);
        let field = payload.field.map(|at| context.names.record(&payload.ty).field(at as usize));
        let path = field.iter();
        let change =
            write(Self { code: quote!(payload #(.#path)*), is_reference: field.is_none() });
        let whole = self.borrowed();
        match ty {
            Ty::Named(name) if context.system.constructors(name).len() == 1 => {
                quote!({ let #variant(payload) = #whole; #change })
            }
            _ => quote!(if let #variant(payload) = #whole { #change }),
        }
    }
}
