//! Handles declared types whose Rust names were taken first by types without a declaration.
//!
//! With `type Move` and `input move : {…}`, the body of the message may be named first. It is then
//! `Move`, and the declared type is `Move2`. Programs may use these names, so they stay, unless the
//! caller knows that the module is new.

use evc_ir::TypeKind;
use proc_macro2::{Ident, TokenStream};
use quote::quote;
use smol_str::SmolStr;

use crate::rust::names::Set;
use crate::rust::{Context, emit_doc_lines};

/// A declared type whose Rust name was taken by an undeclared type.
#[derive(Clone)]
pub struct Displaced {
    /// The name in the specification.
    pub declared: SmolStr,
    /// The Rust name that the type should have, but that the undeclared type took.
    pub own: Ident,
    /// The numbered name that the type has instead, such as `Move2`.
    pub numbered: Ident,
}

impl Context<'_> {
    /// Returns the declared types whose Rust names were taken by an undeclared record or state
    /// struct.
    pub(crate) fn displaced_types(&self) -> Vec<Displaced> {
        let mut declared = Vec::new();
        let mut undeclared = Vec::new();
        for (ty, names) in &self.names.records {
            let name = self.system.records.get(ty);
            let mut aliases = self.system.aliases.iter();
            match aliases.find(|alias| alias.ty == *ty && Some(&alias.name) == name) {
                Some(alias) => declared.push((&alias.name, &names.ty)),
                None => undeclared.push(&names.ty),
            }
        }
        for (def, (name, _)) in self.system.types.iter().zip(&self.names.data) {
            if matches!(def.kind, TypeKind::Data(_)) && self.facts.needs_type(&def.name) {
                declared.push((&def.name, name));
            }
        }
        let root = self.root_machine();
        let states = root.vars().filter(|(id, _)| root.has_own_struct(*id));
        undeclared.extend(states.filter_map(|(id, _)| root.names.structs.get(id.index())));
        let mut displaced = Vec::new();
        for (name, numbered) in declared {
            let own = Set::default().claim_camel_case(name);
            // Of two declared types with that name, only one can get it.
            if let Some(at) = undeclared.iter().position(|other| **other == own) {
                undeclared.remove(at);
                displaced.push(Displaced {
                    declared: name.clone(),
                    own,
                    numbered: numbered.clone(),
                });
            }
        }
        displaced
    }

    /// Gives each `displaced` type its own name, and renames the type that held that name, for
    /// example to `MoveBody`. No other name changes.
    pub(crate) fn restore_declared_names(&mut self, displaced: Vec<Displaced>) {
        let names = &mut self.names;
        for Displaced { own, numbered, .. } in &displaced {
            let records = names.records.values_mut().map(|record| (&mut record.ty, "body"));
            let data = names.data.iter_mut().map(|(name, _)| (name, "type"));
            let states = names.machines.iter_mut().flat_map(|machine| &mut machine.structs);
            let mut spare = None;
            for (name, suffix) in records.chain(data).chain(states.map(|name| (name, "state"))) {
                if name == own {
                    let claim = || names.types.claim_camel_case(&format!("{own}_{suffix}"));
                    name.clone_from(spare.get_or_insert_with(claim));
                } else if name == numbered {
                    name.clone_from(own);
                }
            }
        }
        self.reinstated = displaced;
    }

    /// Generates `pub use self::Move as Move2;` for each type that got its own name back, so that
    /// the numbered name still works.
    pub(crate) fn emit_numbered_aliases(&self) -> TokenStream {
        let mut aliases = TokenStream::new();
        for Displaced { own, numbered, .. } in &self.reinstated {
            let doc =
                emit_doc_lines([
                    format!("The name of [`{own}`] in a build script or a macro.").as_str()
                ]);
            aliases.extend(quote!(#doc #[allow(unused_imports)] pub use self::#own as #numbered;));
        }
        aliases
    }
}
