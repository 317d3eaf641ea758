//! Type parameters: a type that a specification leaves open becomes a type parameter in Rust.
//!
//! A public type has the parameters that its values contain, because Rust allows no unused ones.
//! Machines have all parameters, since their code may use any of them.

use evc_ir::{Ty, TypeKind};
use proc_macro2::{Ident, TokenStream};
use quote::{ToTokens, quote};
use smol_str::SmolStr;

use super::{Context, types};

/// Some type parameters, in the order of their declarations. As tokens, they are the arguments of a
/// type: `<Cmd, Key>`, or nothing.
#[derive(PartialEq)]
pub struct Generics<'a>(pub Vec<&'a Ident>);

impl Generics<'_> {
    /// The parameters of a struct or an enum. `Value` is the type that a configuration gives.
    pub fn declared(&self) -> Option<TokenStream> {
        let names = &self.0;
        (!names.is_empty()).then(|| quote!(<#(#names: Datum = Value),*>))
    }

    /// The parameters of a type alias, which has no bounds.
    pub fn of_alias(&self) -> Option<TokenStream> {
        let names = &self.0;
        (!names.is_empty()).then(|| quote!(<#(#names = Value),*>))
    }

    /// The parameters of an `impl` or a function.
    pub fn bounded(&self) -> Option<TokenStream> {
        let names = &self.0;
        (!names.is_empty()).then(|| quote!(<#(#names: Datum),*>))
    }

    /// The arguments in an expression.
    pub fn turbofish(&self) -> Option<TokenStream> {
        (!self.0.is_empty()).then(|| quote!(::#self))
    }

    /// The type of a field that uses them, and has no size.
    pub fn marker(&self) -> Option<TokenStream> {
        let names = &self.0;
        (!names.is_empty()).then(|| quote!(std::marker::PhantomData<fn() -> (#(#names,)*)>))
    }

    /// The arguments in a table.
    pub fn text(&self) -> String {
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
    pub(super) fn type_params(&self) -> impl Iterator<Item = (&SmolStr, &Ident)> {
        let types = self.system.types.iter().zip(&self.names.data);
        let open = types.filter(|(def, _)| def.kind == TypeKind::Parameter);
        let needed = open.filter(|(def, _)| self.facts.needs_type(&def.name));
        needed.map(|(def, (name, _))| (&def.name, name))
    }

    /// All type parameters.
    pub(super) fn generics(&self) -> Generics<'_> {
        Generics(self.type_params().map(|(_, name)| name).collect())
    }

    /// The type parameters that occur in some types.
    pub(super) fn generics_of<'t>(&self, types: impl IntoIterator<Item = &'t Ty>) -> Generics<'_> {
        let types = Vec::from_iter(types);
        let occurs = |name: &str| types.iter().any(|ty| types::contains(self.system, ty, name));
        let found = self.type_params().filter(|(name, _)| occurs(name));
        Generics(found.map(|(_, rust)| rust).collect())
    }
}
