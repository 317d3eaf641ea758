//! Type aliases: the names of abbreviations and of abstract types.
//!
//! A pair of integers may mean anything, so a small type has its alias only where the text has
//! given it that name. A large type has it everywhere.

use evc_ir::{Ty, TypeKind};
use proc_macro2::{Ident, TokenStream};
use quote::quote;

use super::names::AliasName;
use super::{Context, docs, documentation, types};

/// The number of atoms from which a type is large.
const ATOMS_OF_LARGE: usize = 4;

/// The number of types without parts in a type.
fn atoms(ty: &Ty) -> usize {
    ty.parts().into_iter().map(atoms).sum::<usize>().max(1)
}

impl Context<'_> {
    /// The alias that stands for a type in the code, if there is one.
    pub(super) fn alias(&self, ty: &Ty) -> Option<TokenStream> {
        if let Some(name) = self.abstract_alias(ty) {
            self.used.aliases.borrow_mut().insert(name.clone());
            return Some(quote!(#name));
        }
        let equal = Vec::from_iter(self.names.aliases.iter().filter(|it| it.alias.ty == *ty));
        let written = equal.iter().find(|it| it.copies.iter().any(|copy| copy.is_copy_of(ty)));
        let name = match (written, &equal[..]) {
            (Some(written), _) => &written.name,
            (None, [only]) if atoms(ty) >= ATOMS_OF_LARGE => &only.name,
            (None, _) => return None,
        };
        let generics = self.generics_of([ty]);
        Some(quote!(#name #generics))
    }

    /// The name of the abstract type that a type represents, unless the type is small or represents
    /// several.
    fn abstract_alias(&self, ty: &Ty) -> Option<&Ident> {
        let tells = types::leaves(ty) > 2 && !types::is_generic(self.system, ty);
        let types = self.system.types.iter().zip(&self.names.data).filter(|_| tells);
        let is_alias =
            |kind: &TypeKind| matches!(kind, TypeKind::Abstract(aliased) if aliased == ty);
        let mut named = types.filter(|(def, _)| is_alias(&def.kind)).map(|(_, (name, _))| name);
        named.next().filter(|_| named.next().is_none())
    }

    /// The aliases of all abbreviations, and of the abstract types that the code so far uses.
    pub(super) fn aliases(&self) -> TokenStream {
        let mut aliases = TokenStream::new();
        for AliasName { alias, name, .. } in &self.names.aliases {
            let otherwise = format!("The type `{}`.", alias.name);
            let doc = documentation(alias.doc.as_deref(), &otherwise, &self.cite(alias.span));
            let generics = self.generics_of([&alias.ty]).of_alias();
            let ty = self.written(&alias.ty);
            aliases.extend(quote!(#doc pub type #name #generics = #ty;));
        }
        aliases.extend(self.abstract_aliases());
        aliases
    }

    fn abstract_aliases(&self) -> TokenStream {
        let types = self.system.types.iter().filter_map(|def| match &def.kind {
            TypeKind::Abstract(ty) => Some((self.abstract_alias(ty)?, &def.name, ty)),
            _ => None,
        });
        let mut aliases = TokenStream::new();
        // An alias may refer to earlier aliases.
        for (name, declared, ty) in types.collect::<Vec<_>>().into_iter().rev() {
            if self.used.aliases.borrow().contains(name) {
                let doc = docs([format!("The type `{declared}`.").as_str()]);
                let ty = self.written(ty);
                aliases = quote!(#doc pub type #name = #ty; #aliases);
            }
        }
        aliases
    }
}
