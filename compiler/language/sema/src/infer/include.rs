//! Elaborates the specification that an `include` names into the same tree (`declarations.md` of
//! the manual).
//!
//! The included file is checked like a separate specification, but with the arguments of the
//! `include` in place of its parameters. The including file sees its definitions with the
//! specification's name as a prefix: `S_main` is its main class, and `S_x` its definition `x`. A
//! name after `as` replaces that prefix, and also prefixes the included messages, types and
//! constructors.

use std::sync::Arc;

use evc_base::{FileId, Label, Span};
use evc_syntax::ast::{self, IncludeArg, Included};
use smol_str::{SmolStr, format_smolstr};

use super::argument::Given;
use super::unit::{Aside, Unit, Visible};
use super::{Alias, Infer, NotIncluded};
use crate::hir::{DefKind, Expr, ExprKind, Include, IncludeId, Referent};
use crate::names::Entry;
use crate::prelude::monomorphic;
use crate::problems;

/// An `include` declaration whose file was found.
struct Inclusion<'a> {
    item: &'a ast::Item,
    id: IncludeId,
    file: &'a ast::Name,
    /// The name that the including file uses for the included specification.
    name: SmolStr,
    /// Whether `name` was given with `as`.
    has_alias: bool,
}

impl Inclusion<'_> {
    /// Returns the name that the included definition `name` has in the including file, such as
    /// `S_x` for `x`.
    fn prefixed_name(&self, name: &str) -> SmolStr {
        format_smolstr!("{}_{name}", self.name)
    }
}

impl Infer {
    /// Analyses `include F as a where …`: finds the file, rejects a second include under the same
    /// name, and elaborates the file.
    pub(super) fn declare_include(
        &mut self,
        item: &ast::Item,
        file: &ast::Name,
        alias: Option<&ast::Name>,
        args: &[IncludeArg],
    ) {
        let Some(program) = self.resolve_included_file("include", file) else {
            // The name of its main class is unknown.
            self.unread = true;
            return;
        };
        let name: SmolStr = match alias.or(program.name.as_ref()) {
            Some(name) => name.text.clone(),
            None => Included::parse(&file.text).stem().into(),
        };
        let spec = match self.unit.spec.as_ref() {
            Some(outer) if self.unit.is_renamed => format_smolstr!("{outer}_{name}"),
            _ => name.clone(),
        };
        if let Some(first) = self.specifications.get(&spec).copied() {
            let is_own = self.hir.includes.iter().all(|include| include.span != first);
            self.report(problems::included_twice(file.span, &name, first, is_own));
            let main = format_smolstr!("{name}_main");
            if self.scope.get(&main).is_none() {
                self.scope.bind(main, Entry::Unread);
            }
            return;
        }
        self.specifications.insert(spec.clone(), file.span);
        let id = IncludeId(self.hir.includes.len() as u32);
        let parent = self.unit.include;
        self.hir.includes.push(Include { name: spec, parent, main: None, span: file.span });
        let inclusion = Inclusion { item, id, file, name, has_alias: alias.is_some() };
        self.elaborate_include(&inclusion, &program, args);
    }

    /// Returns the syntax tree of the `file` that an `include` or `refines` names; `word` is that
    /// keyword. Reports an error if the file is missing or unreadable, or would close a cycle.
    pub(super) fn resolve_included_file(
        &mut self,
        word: &str,
        file: &ast::Name,
    ) -> Option<Arc<ast::Program>> {
        let found = self.includes.find(file.span.file, &file.text);
        match found {
            Some(Ok(target)) => {
                let target = *target;
                if let Some(chain) = self.find_include_cycle(target, file) {
                    self.report(problems::include_cycle(word, &chain));
                    return None;
                }
                self.includes.program(target).cloned()
            }
            Some(Err(NotIncluded::Missing(tried))) => {
                let found = problems::include_not_found(file.span, word, &file.text, tried);
                self.report(found);
                None
            }
            Some(Err(NotIncluded::NoBlock(blocks))) => {
                let found = problems::no_such_block(file.span, &file.text, blocks);
                self.report(found);
                None
            }
            Some(Err(NotIncluded::Unreadable(why))) => {
                let found = problems::include_unreadable(file.span, word, &file.text, why);
                self.report(found);
                None
            }
            None => {
                self.report(problems::include_not_found(file.span, word, &file.text, &[]));
                None
            }
        }
    }

    /// Returns the chain of includes that forms a cycle if the include `last` of the file `target`
    /// is added, or `None` if there is no cycle.
    fn find_include_cycle(&self, target: FileId, last: &ast::Name) -> Option<Vec<(Span, SmolStr)>> {
        let mut chain = Vec::new();
        let mut at = self.unit.include;
        while let Some(id) = at {
            let include = &self.hir[id];
            chain.push((include.span, include.name.clone()));
            at = include.parent;
        }
        chain.reverse();
        chain.push((last.span, last.text.clone()));
        let first = chain.iter().position(|(span, _)| span.file == target)?;
        Some(chain.split_off(first))
    }

    /// Type-checks the included `program` with the arguments `args`, and makes its definitions
    /// visible to the including file.
    fn elaborate_include(
        &mut self,
        inclusion: &Inclusion<'_>,
        program: &ast::Program,
        args: &[IncludeArg],
    ) {
        let Inclusion { id, file, has_alias, .. } = *inclusion;
        let given = self.match_include_arguments(program, args);
        let before = self.diagnostics.len();
        let is_renamed = has_alias || self.unit.is_renamed;
        let spec = (is_renamed || program.name.is_some()).then(|| self.hir[id].name.clone());
        let mut inner =
            Aside::with_prelude(Unit::for_include(id, spec, given).with_renamed(is_renamed));
        self.swap_file_state(&mut inner);
        self.includers.push(inner);
        let main = self.check_included_program(program);
        let is_readable = !self.unread;
        if let Some(mut outer) = self.includers.pop() {
            self.swap_file_state(&mut outer);
            self.label_include_site(before, program, file.span);
            let exported = outer.definitions().filter(|(_, def)| {
                let def = &self.hir[*def];
                def.include == Some(id) && !matches!(def.kind, DefKind::Argument | DefKind::Main)
            });
            let definitions = exported.map(|(name, def)| (name.clone(), def)).collect();
            self.unit.records.extend_from_slice(outer.records());
            if has_alias {
                self.bind_prefixed_declarations(inclusion, &outer);
            }
            let prefix = inclusion.prefixed_name("");
            let file_name = file.text.clone();
            let given = outer.into_include_arguments();
            self.define_included_main(inclusion, main, is_readable);
            self.report_missing_arguments(inclusion, &given);
            self.unit.visible.push(Visible { prefix, file: file_name, definitions, given });
        }
    }

    /// Adds the messages, types and constructors of the included file `text` to the scope, under
    /// their prefixed names.
    fn bind_prefixed_declarations(&mut self, inclusion: &Inclusion<'_>, text: &Aside) {
        for (name, id) in text.messages() {
            let name = inclusion.prefixed_name(name);
            self.bind_message_components(id, self.hir[id].direction, &name);
            self.unit.foreign_messages.insert(name, id);
        }
        for (name, alias, place) in text.types() {
            let alias = match alias.clone() {
                Alias::Fixed(scheme, _) => Alias::Known(scheme),
                alias => alias,
            };
            self.aliases.insert(inclusion.prefixed_name(name), alias);
            self.type_places.insert(inclusion.prefixed_name(name), place);
        }
        for (name, entry) in text.data_functions() {
            self.scope.bind(inclusion.prefixed_name(name), entry);
        }
    }

    /// If `name` is the prefixed name of an included definition, such as `S_x`, builds a reference
    /// to it. Reports an error if the definition depends on a parameter without an argument.
    pub(super) fn resolve_included_value(&mut self, span: Span, name: &str) -> Option<Expr> {
        let mut all = self.unit.visible.iter();
        let (included, id) = all.find_map(|visible| {
            let name = name.strip_prefix(&*visible.prefix)?;
            Some((visible, *visible.definitions.get(name)?))
        })?;
        let needed =
            self.missing_needed_arguments(&included.given, [&self.hir[id].body].into_iter());
        let file = included.file.clone();
        if !needed.is_empty() {
            self.report(problems::needs_unset_parameters(span, name, &file, &needed));
        }
        self.unsound.present |= self.unsound.defs.contains(&id);
        let scheme = self.hir[id].scheme.clone();
        let (ty, args) = self.instantiate_scheme(span, &scheme);
        self.record_name_use(span, Referent::Def(id), Some(self.hir[id].span), Some(ty));
        Some(Expr { kind: ExprKind::Global(id, args), ty, span })
    }

    /// Type-checks all declarations of the included `program` and returns its main class, if it has
    /// one.
    pub(super) fn check_included_program(&mut self, program: &ast::Program) -> Option<Expr> {
        self.record_declared_names(&program.items);
        for item in &program.items {
            self.analyse_item(item);
        }
        let main = program.main.as_ref().map(|main| self.main(main));
        for item in &program.properties {
            self.analyse_item(item);
        }
        main
    }

    /// Adds the label "included here" at `include` to the diagnostics from index `before` on that
    /// lie in `program`.
    pub(super) fn label_include_site(
        &mut self,
        before: usize,
        program: &ast::Program,
        include: Span,
    ) {
        let place = program.items.first().map(|item| item.span);
        let file = place.or(program.main.as_ref().map(|main| main.span)).map(|span| span.file);
        for found in self.diagnostics.iter_mut().skip(before) {
            let is_labelled = found.labels.iter().any(|label| label.span == include);
            if Some(found.primary.span.file) == file && !is_labelled {
                found.labels.push(Label { span: include, text: "included here".to_owned() });
            }
        }
    }

    /// Defines `S_main` as the main class of the included specification `S`. Reports an error if
    /// there is no main class, unless the include has an alias or the file has a syntax error.
    fn define_included_main(
        &mut self,
        inclusion: &Inclusion<'_>,
        main: Option<Expr>,
        is_readable: bool,
    ) {
        let Inclusion { item, id, file, has_alias, .. } = *inclusion;
        let name = &ast::Name { text: inclusion.prefixed_name("main"), span: file.span };
        let Some(main) = main else {
            if is_readable && !has_alias {
                self.report(problems::included_without_main(file.span, &file.text));
            }
            if !(is_readable && has_alias) {
                self.scope.bind(name.text.clone(), Entry::Unread);
            }
            return;
        };
        self.reject_redeclaration(name);
        let def = self.add_definition(item, name, DefKind::Main);
        self.complete_definition(def, monomorphic(main.ty), main);
        if let Some(added) = self.hir.defs.get_mut(def.0 as usize) {
            added.include = Some(id);
        }
        if let Some(include) = self.hir.includes.get_mut(id.0 as usize) {
            include.main = Some(def);
        }
        self.scope.bind(name.text.clone(), Entry::Global(def));
    }

    /// Reports the parameters that lack an argument although the included main class or `enable`
    /// declarations depend on them.
    fn report_missing_arguments(&mut self, inclusion: &Inclusion<'_>, given: &Given) {
        let Inclusion { id, file, .. } = *inclusion;
        let enables =
            self.hir.enables.iter().filter(|enable| self.is_within_include(enable.include, id));
        let enabling = enables.flat_map(|enable| enable.after.iter().chain([&enable.class]));
        let main = self.hir[id].main.map(|main| &self.hir[main].body);
        let needed = self.missing_needed_arguments(given, enabling.chain(main));
        if !needed.is_empty() {
            self.report(problems::missing_arguments(file.span, &file.text, &needed));
        }
    }

    /// Whether `include` is `outer`, or is nested inside `outer`.
    fn is_within_include(&self, mut include: Option<IncludeId>, outer: IncludeId) -> bool {
        while let Some(id) = include.filter(|id| *id != outer) {
            include = self.hir[id].parent;
        }
        include.is_some()
    }
}
