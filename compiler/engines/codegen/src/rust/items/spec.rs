//! Generates `Spec`: the parameters of a specification, with its functions as methods.
//!
//! A method gets the parameters and all type arguments from its receiver, so neither its signature
//! nor its calls state them. A function that needs none of them stays a free function. If all
//! functions are free, machines hold the parameters directly.

use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use crate::rust::Context;

impl Context<'_> {
    /// Returns whether the module needs the struct `Spec`, because a function is a method or
    /// `Params` lacks a type parameter.
    fn needs_spec_struct(&self) -> bool {
        self.facts.has_methods() || self.params_generics() != self.generics()
    }

    /// Returns the name of the field or variable through which code accesses the parameters: `spec`
    /// or `params`.
    pub(crate) fn spec_field_name(&self) -> Ident {
        if self.needs_spec_struct() { format_ident!("spec") } else { format_ident!("params") }
    }

    /// Generates the type of the field that holds the parameters: `Spec` or `Fixed<Params>`, with
    /// all type arguments.
    pub(crate) fn emit_spec_type(&self) -> TokenStream {
        let name = &self.names.spec;
        let generics = self.generics();
        if self.needs_spec_struct() {
            quote!(#name #generics)
        } else {
            quote!(Fixed<Params #generics>)
        }
    }

    /// Generates `let spec = &Spec::new(params);`, if the module has the struct `Spec`.
    pub(crate) fn emit_spec_definition(&self) -> Option<TokenStream> {
        let name = &self.names.spec;
        let generics = self.generics().turbofish();
        self.needs_spec_struct().then(|| quote!(let spec = &#name #generics::new(params);))
    }

    /// Generates `Spec::<…>::new(params)` as the receiver of methods in a computed header. Type
    /// arguments that `params` does not determine are `Value`.
    pub(crate) fn emit_header_receiver(&self) -> TokenStream {
        let name = &self.names.spec;
        let known = self.params_generics().0;
        let argument = |param| if known.contains(&param) { quote!(_) } else { quote!(Value) };
        let arguments = self.generics().0.into_iter().map(argument);
        quote!(#name::<#(#arguments),*>::new(params))
    }

    /// Generates the struct `Spec` with `methods`, if the module needs it.
    pub(crate) fn emit_spec_struct(&self, methods: &[TokenStream]) -> Option<TokenStream> {
        let name = self.needs_spec_struct().then_some(&self.names.spec)?;
        let generics = self.generics();
        let bounds = generics.with_bounds();
        let given = self.params_generics();
        let marker = if given == generics { None } else { generics.phantom_data_type() };
        let phantom = marker.as_ref().map(|_| quote!(std::marker::PhantomData));
        Some(quote! {
            /// The parameters, with the functions that depend on them.
            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
            struct #name #bounds (Fixed<Params #given>, #marker);

            impl #bounds std::ops::Deref for #name #generics {
                type Target = Params #given;

                #[inline(always)]
                fn deref(&self) -> &Self::Target { &self.0 }
            }

            impl #bounds #name #generics {
                fn new(params: &Fixed<Params #given>) -> Self { Self(params.clone(), #phantom) }

                #(#methods)*
            }
        })
    }
}
