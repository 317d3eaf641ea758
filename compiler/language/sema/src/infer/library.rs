//! Analyses the library, and resolves imports from it.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_syntax::ast::{self, ItemKind};
use smol_str::SmolStr;

use super::unit::{Aside, Unit};
use super::{Alias, Infer, Library, decl};
use crate::names::{Entry, closest_name};
use crate::problems;
use crate::ty::Con;

/// The definitions of the library.
#[derive(Debug, Default)]
pub(super) struct Names {
    /// The library's values, by name.
    pub(super) values: BTreeMap<SmolStr, Entry>,
    /// The library's types, by name.
    pub(super) types: BTreeMap<SmolStr, Alias>,
    /// The source location of each type's declaration.
    type_places: BTreeMap<SmolStr, Span>,
    /// The values that are not checked because nothing needs them.
    other_values: BTreeSet<SmolStr>,
    /// The types that are not checked because nothing needs them.
    other_types: BTreeSet<SmolStr>,
}

impl Names {
    /// Whether the library has a value of that name.
    pub(super) fn has_value(&self, name: &str) -> bool {
        self.values.contains_key(name) || self.other_values.contains(name)
    }

    /// Whether the library has a type of that name.
    pub(super) fn has_type(&self, name: &str) -> bool {
        self.types.contains_key(name) || self.other_types.contains(name)
    }

    /// Returns the name of the library value that most resembles `name`, as a suggestion.
    fn similar_value(&self, name: &str) -> Option<&str> {
        let names: BTreeSet<_> = self.values.keys().chain(&self.other_values).collect();
        closest_name(name, names.into_iter()).map(SmolStr::as_str)
    }

    /// Returns the name of the library type that most resembles `name`, as a suggestion.
    fn similar_type(&self, name: &str) -> Option<&str> {
        let names: BTreeSet<_> = self.types.keys().chain(&self.other_types).collect();
        closest_name(name, names.into_iter()).map(SmolStr::as_str)
    }
}

impl Infer {
    /// Analyses the library. Each file sees the definitions of earlier ones.
    pub(super) fn analyse_library(&mut self, library: Library<'_>) {
        let names = |names: &[&str]| names.iter().map(SmolStr::new).collect();
        self.library.other_values = names(library.other_values);
        self.library.other_types = names(library.other_types);
        let mut text = Aside::with_prelude(Unit::default());
        self.swap_file_state(&mut text);
        self.in_library = true;
        for item in library.files.iter().flat_map(|file| &file.items) {
            self.analyse_item(item);
            self.record_library_item(&item.kind);
        }
        self.in_library = false;
        self.swap_file_state(&mut text);
        self.hir.library = self.hir.defs.len();
    }

    /// Records the values and the type that the library declaration `item` defines, so that they
    /// can be imported.
    fn record_library_item(&mut self, item: &ItemKind) {
        decl::each_value_name(item, &mut |name| {
            if let Some(entry) = self.scope.get(&name.text) {
                self.library.values.insert(name.text.clone(), entry);
            }
        });
        if let Some(name) = decl::declared_type_name(item)
            && let Some(alias) = self.aliases.get(&name.text)
        {
            self.library.types.insert(name.text.clone(), alias.clone());
            self.library.type_places.insert(name.text.clone(), name.span);
        }
    }

    /// Returns whether the file that contains `span` may use the library without imports.
    pub(super) fn needs_no_imports(&self, span: Span) -> bool {
        self.includes.without_imports.contains(&span.file)
    }

    /// Returns whether the rules of EventML apply at `span`, which they do in a specification file
    /// that needs imports.
    pub(super) fn follows_eventml_rules(&self, span: Span) -> bool {
        !self.outer && !self.in_library && !self.needs_no_imports(span)
    }

    /// Returns whether `name`, which is not in scope, may refer to the library without an import. A
    /// name that the current file declares never does, not even before that declaration.
    pub(super) fn may_resolve_to_library(&self, span: Span, name: &str) -> bool {
        self.needs_no_imports(span) && !self.declared.contains_key(name)
    }

    /// Looks up the value `name` in the scope, and then in the library if no import is needed at
    /// `span`.
    pub(super) fn lookup_value(&self, span: Span, name: &str) -> Option<Entry> {
        let of_library = || self.library.values.get(name).copied();
        self.scope.get(name).or_else(|| self.may_resolve_to_library(span, name).then(of_library)?)
    }

    /// Returns the library type `name` and the location of its declaration, if the type may be used
    /// without an import.
    pub(super) fn implicit_library_type(&self, name: &ast::Name) -> Option<(Alias, Span)> {
        if !self.needs_no_imports(name.span) {
            return None;
        }
        let alias = self.library.types.get(&name.text)?;
        Some((alias.clone(), *self.library.type_places.get(&name.text)?))
    }

    /// Adds the library value `name` to the scope. Reports an error if it does not exist or the
    /// name is already taken.
    pub(super) fn import_value(&mut self, name: &ast::Name) {
        if self.reject_redeclaration(name) || self.reject_import_of_defined(name) {
            return;
        }
        self.fixed.insert(name.text.clone(), name.span);
        match self.library.values.get(&name.text).copied() {
            Some(entry) => {
                self.scope.bind(name.text.clone(), entry);
                self.constrain_import(name);
                self.record_import_use(name);
            }
            // Predefined names can be imported like library definitions.
            None if matches!(
                self.scope.get(&name.text),
                Some(Entry::Builtin(_) | Entry::Bool(_) | Entry::Nil | Entry::ClassOperator(_))
            ) => {}
            None => {
                let similar = self.library.similar_value(&name.text);
                self.report(if self.library.has_type(&name.text) {
                    problems::imported_type_as_value(name.span, &name.text)
                } else {
                    problems::unknown_import(name.span, &name.text, similar)
                });
                self.scope.bind(name.text.clone(), Entry::Unread);
            }
        }
    }

    /// Reports an error and returns `true` if the current file defines the imported `name` before
    /// the import.
    fn reject_import_of_defined(&mut self, name: &ast::Name) -> bool {
        let above = |place: &Span| place.start < name.span.start;
        let first = self.declared.get(&name.text).copied().filter(above);
        if let Some(first) = first {
            self.report(problems::already_declared(name.span, &name.text, first));
        }
        first.is_some()
    }

    /// Unifies the type of the imported value `name` with the `variable` declaration of that name,
    /// if there is one.
    fn constrain_import(&mut self, name: &ast::Name) {
        if self.variables.contains_key(&name.text) {
            let found = self.infer_name(name.span, &name.text);
            self.apply_variable_declaration(name, found.ty);
        }
    }

    /// Brings the library types `names` of an `import type` declaration into scope.
    pub(super) fn import_types(&mut self, names: &[ast::Name]) {
        for name in names {
            self.import_type(name);
        }
    }

    /// Brings the library type `name` into scope. Reports an error if it does not exist or was
    /// already imported.
    fn import_type(&mut self, name: &ast::Name) {
        // The built-in types of implementations can be imported like library types.
        if matches!(Con::from_name(&name.text), Some((Con::SetSig | Con::MapSig, _))) {
            return;
        }
        if let Some(first) = self.unit.record_type_import(name) {
            self.report(problems::already_declared(name.span, &name.text, first));
            return;
        }
        if let Some(alias) = self.library.types.get(&name.text).cloned() {
            self.aliases.insert(name.text.clone(), alias);
            let place = self.library.type_places.get(&name.text);
            self.type_places.extend(place.map(|place| (name.text.clone(), *place)));
            self.record_type_use(name);
            return;
        }
        let similar = self.library.similar_type(&name.text);
        self.report(if self.library.has_value(&name.text) {
            problems::imported_value_as_type(name.span, &name.text)
        } else {
            problems::unknown_import_type(name.span, &name.text, similar)
        });
        self.aliases.insert(name.text.clone(), Alias::Unread);
    }
}
