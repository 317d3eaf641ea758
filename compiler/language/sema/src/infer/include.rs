//! `include`: another specification, elaborated into the same tree (`declarations.md`
//! of the manual).
//!
//! The included text is checked like a separate one, but with the arguments of the `include` for
//! its parameters. The including text sees its definitions with the name of the specification in
//! front: `S_main` is its main class, and `S_x` its definition `x`. The name after `as` replaces
//! that of the specification, and is also the prefix of its messages, types and constructors.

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

/// An `include` whose text was found.
struct Inclusion<'a> {
    item: &'a ast::Item,
    id: IncludeId,
    file: &'a ast::Name,
    /// The name by which the including text knows it.
    name: SmolStr,
    /// Whether that name follows `as`.
    has_alias: bool,
}

impl Inclusion<'_> {
    /// The name of one of its definitions in the including text.
    fn prefixed(&self, name: &str) -> SmolStr {
        format_smolstr!("{}_{name}", self.name)
    }
}

impl Infer {
    /// `include F as a where …`
    pub(super) fn include(
        &mut self,
        item: &ast::Item,
        file: &ast::Name,
        alias: Option<&ast::Name>,
        args: &[IncludeArg],
    ) {
        let Some(program) = self.included_text("include", file) else {
            // The name of its main class is unknown.
            self.unread = true;
            return;
        };
        let name: SmolStr = match alias.or(program.name.as_ref()) {
            Some(name) => name.text.clone(),
            None => Included::of(&file.text).stem().into(),
        };
        let spec = match self.unit.spec.as_ref().filter(|_| self.unit.is_renamed) {
            Some(outer) => format_smolstr!("{outer}_{name}"),
            None => name.clone(),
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
        self.included(&inclusion, &program, args);
    }

    /// The text that an `include` or `refines` names; `word` is the keyword. Reports an error if
    /// there is no such text.
    pub(super) fn included_text(
        &mut self,
        word: &str,
        file: &ast::Name,
    ) -> Option<Arc<ast::Program>> {
        let found = self.includes.find(file.span.file, &file.text);
        match found {
            Some(Ok(target)) => {
                let target = *target;
                if let Some(chain) = self.cycle(target, file) {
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

    /// The cycle of includes that the include `last` closes, if any.
    fn cycle(&self, target: FileId, last: &ast::Name) -> Option<Vec<(Span, SmolStr)>> {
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

    /// Checks an included text with its arguments.
    fn included(&mut self, inclusion: &Inclusion<'_>, program: &ast::Program, args: &[IncludeArg]) {
        let Inclusion { id, file, has_alias, .. } = *inclusion;
        let given = self.sort_arguments(program, args);
        let before = self.diagnostics.len();
        let is_renamed = has_alias || self.unit.is_renamed;
        let spec = (is_renamed || program.name.is_some()).then(|| self.hir[id].name.clone());
        let mut inner = Aside::at_the_start(Unit::included(id, spec, given).renamed(is_renamed));
        self.exchange(&mut inner);
        self.includers.push(inner);
        let main = self.included_declarations(program);
        let is_readable = !self.unread;
        if let Some(mut outer) = self.includers.pop() {
            self.exchange(&mut outer);
            self.label_findings(before, program, file.span);
            let exported = outer.definitions().filter(|(_, def)| {
                let def = &self.hir[*def];
                def.include == Some(id) && !matches!(def.kind, DefKind::Argument | DefKind::Main)
            });
            let definitions = exported.map(|(name, def)| (name.clone(), def)).collect();
            self.unit.records.extend_from_slice(outer.records());
            if has_alias {
                self.show_declarations(inclusion, &outer);
            }
            let prefix = inclusion.prefixed("");
            let file_name = file.text.clone();
            let given = outer.take_given();
            self.fix_main(inclusion, main, is_readable);
            self.require_arguments(inclusion, &given);
            self.unit.visible.push(Visible { prefix, file: file_name, definitions, given });
        }
    }

    /// Adds the messages, types and constructors of an included text to the scope, with its name in
    /// front.
    fn show_declarations(&mut self, inclusion: &Inclusion<'_>, text: &Aside) {
        for (name, id) in text.messages() {
            let name = inclusion.prefixed(name);
            self.components(id, self.hir[id].direction, &name);
            self.unit.foreign_messages.insert(name, id);
        }
        for (name, alias, place) in text.types() {
            let alias = match alias.clone() {
                Alias::Fixed(scheme, _) => Alias::Known(scheme),
                alias => alias,
            };
            self.aliases.insert(inclusion.prefixed(name), alias);
            self.type_places.insert(inclusion.prefixed(name), place);
        }
        for (name, entry) in text.data_functions() {
            self.scope.bind(inclusion.prefixed(name), entry);
        }
    }

    /// A definition of an included text, by its name prefixed with the name of that specification.
    pub(super) fn included_value(&mut self, span: Span, name: &str) -> Option<Expr> {
        let mut all = self.unit.visible.iter();
        let (included, id) = all.find_map(|visible| {
            let name = name.strip_prefix(&*visible.prefix)?;
            Some((visible, *visible.definitions.get(name)?))
        })?;
        let needed = self.needed(&included.given, [&self.hir[id].body].into_iter());
        let file = included.file.clone();
        if !needed.is_empty() {
            self.report(problems::depends_on_missing(span, name, &file, &needed));
        }
        self.unsound.present |= self.unsound.defs.contains(&id);
        let scheme = self.hir[id].scheme.clone();
        let (ty, args) = self.instance(span, &scheme);
        self.note(span, Referent::Def(id), Some(self.hir[id].span), Some(ty));
        Some(Expr { kind: ExprKind::Global(id, args), ty, span })
    }

    /// Checks the declarations of an included text; returns its main class.
    pub(super) fn included_declarations(&mut self, program: &ast::Program) -> Option<Expr> {
        self.remember_declared(&program.items);
        for item in &program.items {
            self.item(item);
        }
        let main = program.main.as_ref().map(|main| self.main(main));
        for item in &program.properties {
            self.item(item);
        }
        main
    }

    /// Adds the place of the `include` to the diagnostics in an included text.
    pub(super) fn label_findings(&mut self, before: usize, program: &ast::Program, include: Span) {
        let place = program.items.first().map(|item| item.span);
        let file = place.or(program.main.as_ref().map(|main| main.span)).map(|span| span.file);
        for found in self.diagnostics.iter_mut().skip(before) {
            let is_labelled = found.labels.iter().any(|label| label.span == include);
            if Some(found.primary.span.file) == file && !is_labelled {
                found.labels.push(Label { span: include, text: "included here".to_owned() });
            }
        }
    }

    /// Adds the main class of an included text to the scope.
    fn fix_main(&mut self, inclusion: &Inclusion<'_>, main: Option<Expr>, is_readable: bool) {
        let Inclusion { item, id, file, has_alias, .. } = *inclusion;
        let name = &ast::Name { text: inclusion.prefixed("main"), span: file.span };
        let Some(main) = main else {
            if is_readable && !has_alias {
                self.report(problems::included_without_main(file.span, &file.text));
            }
            if !(is_readable && has_alias) {
                self.scope.bind(name.text.clone(), Entry::Unread);
            }
            return;
        };
        self.refuse_fixed(name);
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

    /// Reports the parameters without an argument on which the processes of an included text
    /// depend.
    fn require_arguments(&mut self, inclusion: &Inclusion<'_>, given: &Given) {
        let Inclusion { id, file, .. } = *inclusion;
        let enables = self.hir.enables.iter().filter(|enable| self.is_inside(enable.include, id));
        let enabling = enables.flat_map(|enable| enable.after.iter().chain([&enable.class]));
        let main = self.hir[id].main.map(|main| &self.hir[main].body);
        let needed = self.needed(given, enabling.chain(main));
        if !needed.is_empty() {
            self.report(problems::missing_arguments(file.span, &file.text, &needed));
        }
    }

    /// Whether `include` is `outer`, or is nested inside `outer`.
    fn is_inside(&self, mut include: Option<IncludeId>, outer: IncludeId) -> bool {
        while let Some(id) = include.filter(|id| *id != outer) {
            include = self.hir[id].parent;
        }
        include.is_some()
    }
}
