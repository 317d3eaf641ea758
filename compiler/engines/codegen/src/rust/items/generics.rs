//! Type parameters: a type that a specification leaves open becomes a type parameter in Rust.
//!
//! A public type has the parameters that its values contain, because Rust allows no unused ones.
//! Machines have all parameters, since their code may use any of them.

use evc_ir::{Ty, TypeKind};
use proc_macro2::{Ident, TokenStream};
use quote::{ToTokens, quote};
use smol_str::SmolStr;

use crate::rust::{Context, types};

/// A list of type parameters, in declaration order. As tokens, it is a list of type arguments such
/// as `<Cmd, Key>`, or nothing if it is empty.
#[derive(PartialEq)]
pub struct Generics<'a>(pub Vec<&'a Ident>);

impl Generics<'_> {
    /// Generates `<T: Datum = Value>` for a struct or an enum. The default is `Value`, the type of
    /// the values in a configuration.
    pub fn with_bounds_and_defaults(&self) -> Option<TokenStream> {
        let names = &self.0;
        (!names.is_empty()).then(|| quote!(<#(#names: Datum = Value),*>))
    }

    /// Generates `<T = Value>` for a type alias, which takes no bounds.
    pub fn with_defaults(&self) -> Option<TokenStream> {
        let names = &self.0;
        (!names.is_empty()).then(|| quote!(<#(#names = Value),*>))
    }

    /// Generates `<T: Datum>` for an `impl` or a function.
    pub fn with_bounds(&self) -> Option<TokenStream> {
        let names = &self.0;
        (!names.is_empty()).then(|| quote!(<#(#names: Datum),*>))
    }

    /// Generates `::<T>` for use in an expression, or `None` if there are no type parameters.
    pub fn turbofish(&self) -> Option<TokenStream> {
        (!self.0.is_empty()).then(|| quote!(::#self))
    }

    /// Generates a `PhantomData` type that uses all the type parameters, or `None` if there are
    /// none.
    pub fn phantom_data_type(&self) -> Option<TokenStream> {
        let names = &self.0;
        (!names.is_empty()).then(|| quote!(std::marker::PhantomData<fn() -> (#(#names,)*)>))
    }

    /// Returns the type arguments as text, such as `<Cmd, Key>`, for the tables of the runtime's
    /// macros.
    pub fn to_argument_text(&self) -> String {
        let names: Vec<_> = self.0.iter().map(ToString::to_string).collect();
        if names.is_empty() { String::new() } else { format!("<{}>", names.join(", ")) }
    }
}

impl ToTokens for Generics<'_> {
    fn to_tokens(&self, tokens: &mut TokenStream) {
        let names = &self.0;
        tokens.extend((!names.is_empty()).then(|| quote!(<#(#names),*>)));
    }
}

impl Context<'_> {
    /// The type parameters of the specification, with their Rust names.
    pub(crate) fn type_params(&self) -> impl Iterator<Item = (&SmolStr, &Ident)> {
        let types = self.system.types.iter().zip(&self.names.data);
        let open = types.filter(|(def, _)| def.kind == TypeKind::Parameter);
        let needed = open.filter(|(def, _)| self.facts.needs_type(&def.name));
        needed.map(|(def, (name, _))| (&def.name, name))
    }

    /// Returns all type parameters that the module needs.
    pub(crate) fn generics(&self) -> Generics<'_> {
        Generics(self.type_params().map(|(_, name)| name).collect())
    }

    /// Returns the type parameters that occur in any of `types`.
    pub(crate) fn generics_of<'t>(&self, types: impl IntoIterator<Item = &'t Ty>) -> Generics<'_> {
        let types = Vec::from_iter(types);
        let occurs = |name: &str| {
            types.iter().any(|ty| types::contains_declared_type(self.system, ty, name))
        };
        let found = self.type_params().filter(|(name, _)| occurs(name));
        Generics(found.map(|(_, rust)| rust).collect())
    }
}
