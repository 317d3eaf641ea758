//! Generates type aliases for the specification's type abbreviations and abstract types.
//!
//! A pair of integers may mean anything, so the alias of a small type is used only where the
//! specification uses that name. The alias of a large type is used everywhere.

use evc_ir::{Ty, TypeKind};
use proc_macro2::{Ident, TokenStream};
use quote::quote;

use crate::rust::names::AliasName;
use crate::rust::{Context, emit_declaration_doc, emit_doc_lines, types};

/// A type is large if it contains at least this many atomic types.
const ATOMS_OF_LARGE: usize = 4;

/// Counts the atomic types (those without parts) in `ty`. For example, `Int * (Loc List)` has two.
fn count_atoms(ty: &Ty) -> usize {
    ty.parts().into_iter().map(count_atoms).sum::<usize>().max(1)
}

impl Context<'_> {
    /// Generates the name of the alias that stands for `ty`, with its type arguments, if there is
    /// such an alias.
    pub(crate) fn try_emit_alias(&self, ty: &Ty) -> Option<TokenStream> {
        if let Some(name) = self.abstract_alias_name(ty) {
            self.used.aliases.borrow_mut().insert(name.clone());
            return Some(quote!(#name));
        }
        let equal = Vec::from_iter(self.names.aliases.iter().filter(|it| it.alias.ty == *ty));
        let written = equal.iter().find(|it| it.copies.iter().any(|copy| copy.is_copy_of(ty)));
        let name = match (written, &equal[..]) {
            (Some(written), _) => &written.name,
            (None, [only]) if count_atoms(ty) >= ATOMS_OF_LARGE => &only.name,
            (None, _) => return None,
        };
        let generics = self.generics_of([ty]);
        Some(quote!(#name #generics))
    }

    /// Returns the name of the abstract type whose representation is `ty`. Returns `None` if `ty`
    /// is small or generic, or if it represents several abstract types.
    fn abstract_alias_name(&self, ty: &Ty) -> Option<&Ident> {
        if types::count_leaves(ty) <= 2 || types::is_generic(self.system, ty) {
            return None;
        }
        let types = self.system.types.iter().zip(&self.names.data);
        let is_alias =
            |kind: &TypeKind| matches!(kind, TypeKind::Abstract(aliased) if aliased == ty);
        let mut named = types.filter(|(def, _)| is_alias(&def.kind)).map(|(_, (name, _))| name);
        let first = named.next()?;
        named.next().is_none().then_some(first)
    }

    /// Generates `pub type` items for all abbreviations, and for the abstract types that the code
    /// generated so far uses.
    pub(crate) fn emit_type_aliases(&self) -> TokenStream {
        let mut aliases = TokenStream::new();
        for AliasName { alias, name, .. } in &self.names.aliases {
            let otherwise = format!("The type `{}`.", alias.name);
            let doc = emit_declaration_doc(
                alias.doc.as_deref(),
                &otherwise,
                &self.cite_location(alias.span),
            );
            let generics = self.generics_of([&alias.ty]).with_defaults();
            let ty = self.emit_unaliased_type(&alias.ty);
            aliases.extend(quote!(#doc pub type #name #generics = #ty;));
        }
        aliases.extend(self.emit_abstract_aliases());
        aliases
    }

    /// Generates `pub type` items for the abstract types that the code generated so far uses.
    fn emit_abstract_aliases(&self) -> TokenStream {
        let types = self.system.types.iter().filter_map(|def| match &def.kind {
            TypeKind::Abstract(ty) => Some((self.abstract_alias_name(ty)?, &def.name, ty)),
            _ => None,
        });
        let mut aliases = TokenStream::new();
        // Go backward, because generating an alias may mark earlier aliases as used.
        for (name, declared, ty) in types.collect::<Vec<_>>().into_iter().rev() {
            if self.used.aliases.borrow().contains(name) {
                let doc = emit_doc_lines([format!("The type `{declared}`.").as_str()]);
                let ty = self.emit_unaliased_type(ty);
                aliases = quote!(#doc pub type #name = #ty; #aliases);
            }
        }
        aliases
    }
}
