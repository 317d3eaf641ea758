//! One of several texts that are analysed together: the specification, an included text, or a
//! library file.
//!
//! A text sees only its imports, and the definitions of its includes with the names of their
//! specifications in front. While another text is checked, its state is saved.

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

/// The state of the current text, besides its scope.
#[derive(Debug, Default)]
pub(super) struct Unit {
    /// The `include` that refers to it; `None` for the specification itself.
    pub(super) include: Option<IncludeId>,
    /// Its specification name, which prefixes the headers of its internal messages.
    pub(super) spec: Option<SmolStr>,
    /// Whether it has its name from an `as`, its own or that of an including text. Its includes
    /// then have that name in front of theirs.
    pub(super) is_renamed: bool,
    /// The arguments of its parameters.
    pub(super) given: Given,
    /// The messages of its includes with `as`, by their prefixed names.
    pub(super) foreign_messages: BTreeMap<SmolStr, MessageId>,
    /// Its messages by name, with the place of each name.
    messages: BTreeMap<SmolStr, (MessageId, Span)>,
    /// The places of its declarations.
    places: BTreeMap<MessageId, Span>,
    /// The types that it imports, with the places.
    imported_types: BTreeMap<SmolStr, Span>,
    /// The definitions of the specifications that it includes.
    pub(super) visible: Vec<Visible>,
    /// Its record types so far, with those of its includes.
    pub(super) records: Vec<Written>,
}

/// The definitions of an included text, as the including text sees them.
#[derive(Debug)]
pub(super) struct Visible {
    /// The prefix of each name: that of the specification, and `_`.
    pub(super) prefix: SmolStr,
    /// The name after `include`.
    pub(super) file: SmolStr,
    /// The definitions by their own names.
    pub(super) definitions: BTreeMap<SmolStr, DefId>,
    /// The arguments of the text's parameters.
    pub(super) given: Given,
}

impl Unit {
    /// An included text, before its first declaration.
    pub(super) fn included(include: IncludeId, spec: Option<SmolStr>, given: Given) -> Self {
        Self { include: Some(include), spec, given, ..Self::default() }
    }

    /// The same text, which has its name from an `as` or not.
    pub(super) fn renamed(self, is_renamed: bool) -> Self {
        Self { is_renamed, ..self }
    }

    /// Its message of that name.
    pub(super) fn message(&self, name: &str) -> Option<MessageId> {
        self.messages.get(name).map(|(id, _)| *id)
    }

    /// The names of its messages.
    pub(super) fn message_names(&self) -> impl Iterator<Item = &SmolStr> {
        self.messages.keys()
    }

    /// Where it declares a message of that name.
    pub(super) fn message_place(&self, name: &str) -> Option<Span> {
        self.messages.get(name).map(|(_, place)| *place)
    }

    /// Where it declares a message, if it does.
    pub(super) fn place(&self, id: MessageId) -> Option<Span> {
        self.places.get(&id).copied()
    }

    /// Registers an imported type; returns the place of an earlier import.
    pub(super) fn imported_type(&mut self, name: &ast::Name) -> Option<Span> {
        let first = self.imported_types.get(&name.text).copied();
        if first.is_none() {
            self.imported_types.insert(name.text.clone(), name.span);
        }
        first
    }

    /// Registers a message declaration.
    pub(super) fn declare_message(&mut self, name: &ast::Name, id: MessageId) {
        self.messages.entry(name.text.clone()).or_insert((id, name.span));
        self.places.entry(id).or_insert(name.span);
    }
}

/// The saved state of a text while another one is checked.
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
    /// The initial state of a text.
    pub(super) fn at_the_start(unit: Unit) -> Self {
        let mut aside = Self { unit, ..Self::default() };
        prelude::populate(&mut aside.scope);
        aside
    }

    /// Its message of that name.
    pub(super) fn message(&self, name: &str) -> Option<MessageId> {
        self.unit.message(name)
    }

    /// The arguments of the text's parameters.
    pub(super) fn given(&self) -> &Given {
        &self.unit.given
    }

    /// Its record types, with those of its includes.
    pub(super) fn records(&self) -> &[Written] {
        &self.unit.records
    }

    /// The top-level definitions in its scope.
    pub(super) fn definitions(&self) -> impl Iterator<Item = (&SmolStr, DefId)> {
        self.scope.names().filter_map(|name| match self.scope.get(name) {
            Some(Entry::Global(id)) => Some((name, id)),
            _ => None,
        })
    }

    /// The messages that it declares.
    pub(super) fn messages(&self) -> impl Iterator<Item = (&SmolStr, MessageId)> {
        self.unit.messages.iter().map(|(name, (id, _))| (name, *id))
    }

    /// The types that it declares, with their places.
    pub(super) fn types(&self) -> impl Iterator<Item = (&SmolStr, &Alias, Span)> {
        let places = self.type_places.iter();
        places.filter_map(|(name, place)| Some((name, self.aliases.get(name)?, *place)))
    }

    /// The functions of its data types: constructors, tests and selectors.
    pub(super) fn data_functions(&self) -> impl Iterator<Item = (&SmolStr, Entry)> {
        let entries = self.scope.names().filter_map(|name| Some((name, self.scope.get(name)?)));
        entries.filter(|(_, entry)| matches!(entry, Entry::Data(..)))
    }

    /// The arguments of the text's parameters.
    pub(super) fn take_given(self) -> Given {
        self.unit.given
    }
}

impl Infer {
    /// Restores the saved state of a text, and saves the current one.
    pub(super) fn exchange(&mut self, other: &mut Aside) {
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

    /// Accesses the state of the including text.
    pub(super) fn in_includer<R>(&mut self, read: impl FnOnce(&mut Self) -> R) -> R {
        let Some(mut outer) = self.includers.pop() else { return read(self) };
        self.exchange(&mut outer);
        let result = read(self);
        self.exchange(&mut outer);
        self.includers.push(outer);
        result
    }

    /// Registers the names that a text will declare, for uses that precede them.
    pub(super) fn remember_declared(&mut self, items: &[ast::Item]) {
        for item in items.iter().rev() {
            decl::each_value_name(&item.kind, &mut |name| {
                self.declared.insert(name.text.clone(), name.span);
            });
        }
    }
}
