//! Holds the per-file state of the files that are analysed together: the specification, its
//! includes and the library.
//!
//! A file sees only its imports and the definitions of its includes, which are prefixed with the
//! names of their specifications. While another file is checked, its state is saved.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_syntax::ast;
use smol_str::SmolStr;

use super::argument::Given;
use super::record::Written;
use super::{Alias, Infer, decl, property};
use crate::hir::{DefId, IncludeId, MessageId};
use crate::names::{Entry, Scope};
use crate::prelude;
use crate::ty::TyId;

/// The state of the file being analysed, apart from its scope.
#[derive(Debug, Default)]
pub(super) struct Unit {
    /// The `include` that refers to this file; `None` for the top-level specification.
    pub(super) include: Option<IncludeId>,
    /// The file's specification name, which prefixes the headers of its internal messages.
    pub(super) spec: Option<SmolStr>,
    /// Whether this file, or a file that includes it, was included with `as`. If so, its name also
    /// prefixes the names of its own includes.
    pub(super) is_renamed: bool,
    /// The arguments that the `include` passes for this file's parameters.
    pub(super) given: Given,
    /// The messages of the files that this file includes with `as`, by their prefixed names.
    pub(super) foreign_messages: BTreeMap<SmolStr, MessageId>,
    /// The messages that this file declares, by name, each with the location of the declaration.
    messages: BTreeMap<SmolStr, (MessageId, Span)>,
    /// The source location at which this file declares each of its messages.
    places: BTreeMap<MessageId, Span>,
    /// The types that this file imports, each with the location of the import.
    imported_types: BTreeMap<SmolStr, Span>,
    /// The definitions of the specifications that this file includes.
    pub(super) visible: Vec<Visible>,
    /// The record types written so far in this file and in its includes.
    pub(super) records: Vec<Written>,
}

/// The definitions of an included file, as the including file sees them.
#[derive(Debug)]
pub(super) struct Visible {
    /// The prefix of each name: the included specification's name followed by `_`.
    pub(super) prefix: SmolStr,
    /// The name after `include`.
    pub(super) file: SmolStr,
    /// The definitions, by their unprefixed names.
    pub(super) definitions: BTreeMap<SmolStr, DefId>,
    /// The arguments that the `include` passes for the file's parameters.
    pub(super) given: Given,
}

impl Unit {
    /// Creates the initial state of the file that `include` refers to, with the arguments `given`.
    pub(super) fn for_include(include: IncludeId, spec: Option<SmolStr>, given: Given) -> Self {
        Self { include: Some(include), spec, given, ..Self::default() }
    }

    /// Returns this state with its `is_renamed` flag set as given.
    pub(super) fn with_renamed(self, is_renamed: bool) -> Self {
        Self { is_renamed, ..self }
    }

    /// Returns the message that this file declares under `name`.
    pub(super) fn find_message(&self, name: &str) -> Option<MessageId> {
        self.messages.get(name).map(|(id, _)| *id)
    }

    /// Returns the names of the messages that this file declares.
    pub(super) fn message_names(&self) -> impl Iterator<Item = &SmolStr> {
        self.messages.keys()
    }

    /// Returns the source location at which this file declares the message `name`.
    pub(super) fn message_span_by_name(&self, name: &str) -> Option<Span> {
        self.messages.get(name).map(|(_, place)| *place)
    }

    /// Returns the source location at which this file declares the message `id`, if it does.
    pub(super) fn message_span(&self, id: MessageId) -> Option<Span> {
        self.places.get(&id).copied()
    }

    /// Records the import of the type `name`. If the file has imported it before, returns the
    /// location of that import.
    pub(super) fn record_type_import(&mut self, name: &ast::Name) -> Option<Span> {
        let first = self.imported_types.get(&name.text).copied();
        if first.is_none() {
            self.imported_types.insert(name.text.clone(), name.span);
        }
        first
    }

    /// Records that this file declares the message `id` as `name`, unless it has declared that name
    /// or message before.
    pub(super) fn declare_message(&mut self, name: &ast::Name, id: MessageId) {
        self.messages.entry(name.text.clone()).or_insert((id, name.span));
        self.places.entry(id).or_insert(name.span);
    }
}

/// The state of one file, saved while another file is checked.
#[derive(Debug, Default)]
pub(super) struct Aside {
    unit: Unit,
    scope: Scope,
    aliases: BTreeMap<SmolStr, Alias>,
    type_places: BTreeMap<SmolStr, Span>,
    variables: BTreeMap<SmolStr, (TyId, Span)>,
    fixed: BTreeMap<SmolStr, Span>,
    declared: BTreeMap<SmolStr, Span>,
    unread: bool,
    properties: property::Context,
}

impl Aside {
    /// Creates the state for the file `unit` before its first declaration, with only the predefined
    /// names in scope.
    pub(super) fn with_prelude(unit: Unit) -> Self {
        let mut aside = Self { unit, ..Self::default() };
        prelude::bind_predefined_names(&mut aside.scope);
        aside
    }

    /// Returns the message that the saved file declares under `name`.
    pub(super) fn find_message(&self, name: &str) -> Option<MessageId> {
        self.unit.find_message(name)
    }

    /// Returns the `include` arguments for the saved file's parameters.
    pub(super) fn include_arguments(&self) -> &Given {
        &self.unit.given
    }

    /// Returns the record types written in the saved file and in its includes.
    pub(super) fn records(&self) -> &[Written] {
        &self.unit.records
    }

    /// Returns the top-level definitions in the saved file's scope, with their names.
    pub(super) fn definitions(&self) -> impl Iterator<Item = (&SmolStr, DefId)> {
        self.scope.names().filter_map(|name| match self.scope.get(name) {
            Some(Entry::Global(id)) => Some((name, id)),
            _ => None,
        })
    }

    /// Returns the messages that the saved file declares, with their names.
    pub(super) fn messages(&self) -> impl Iterator<Item = (&SmolStr, MessageId)> {
        self.unit.messages.iter().map(|(name, (id, _))| (name, *id))
    }

    /// Returns the types that the saved file declares, each with its name and source location.
    pub(super) fn types(&self) -> impl Iterator<Item = (&SmolStr, &Alias, Span)> {
        let places = self.type_places.iter();
        places.filter_map(|(name, place)| Some((name, self.aliases.get(name)?, *place)))
    }

    /// Returns the constructors, tests and selectors of the data types in the saved file's scope.
    pub(super) fn data_functions(&self) -> impl Iterator<Item = (&SmolStr, Entry)> {
        let entries = self.scope.names().filter_map(|name| Some((name, self.scope.get(name)?)));
        entries.filter(|(_, entry)| matches!(entry, Entry::Data(..)))
    }

    /// Consumes the saved state and returns the `include` arguments for the file's parameters.
    pub(super) fn into_include_arguments(self) -> Given {
        self.unit.given
    }
}

impl Infer {
    /// Swaps the per-file state of the current file with the saved state `other`.
    pub(super) fn swap_file_state(&mut self, other: &mut Aside) {
        std::mem::swap(&mut self.unit, &mut other.unit);
        std::mem::swap(&mut self.scope, &mut other.scope);
        std::mem::swap(&mut self.aliases, &mut other.aliases);
        std::mem::swap(&mut self.type_places, &mut other.type_places);
        std::mem::swap(&mut self.variables, &mut other.variables);
        std::mem::swap(&mut self.fixed, &mut other.fixed);
        std::mem::swap(&mut self.declared, &mut other.declared);
        std::mem::swap(&mut self.unread, &mut other.unread);
        std::mem::swap(&mut self.properties, &mut other.properties);
    }

    /// Calls `read` with the state of the including file swapped in, or with the current state if
    /// there is no including file.
    pub(super) fn with_including_file<R>(&mut self, read: impl FnOnce(&mut Self) -> R) -> R {
        let Some(mut outer) = self.includers.pop() else { return read(self) };
        self.swap_file_state(&mut outer);
        let result = read(self);
        self.swap_file_state(&mut outer);
        self.includers.push(outer);
        result
    }

    /// Records the value names that `items` declare, so that a use before the declaration can be
    /// reported as such.
    pub(super) fn record_declared_names(&mut self, items: &[ast::Item]) {
        for item in items.iter().rev() {
            decl::each_value_name(&item.kind, &mut |name| {
                self.declared.insert(name.text.clone(), name.span);
            });
        }
    }
}
