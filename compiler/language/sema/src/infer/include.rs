//! `include`: another specification, elaborated into the same tree (`declarations.md`
//! of the manual).
//!
//! The included text is checked like a separate one, but with the arguments of the `include` for
//! its parameters. The including text sees its definitions with the name of the specification in
//! front: `S_main` is its main class, and `S_x` its definition `x`.

use std::sync::Arc;

use evc_base::{FileId, Label, Span};
use evc_syntax::ast::{self, IncludeArg};
use smol_str::{SmolStr, format_smolstr};

use super::argument::Given;
use super::unit::{Aside, Unit, Visible};
use super::{Infer, NotIncluded};
use crate::hir::{DefKind, Expr, ExprKind, Include, IncludeId, Referent};
use crate::names::Entry;
use crate::prelude::monomorphic;
use crate::problems;

impl Infer {
    /// `include F where …`
    pub(super) fn include(&mut self, item: &ast::Item, file: &ast::Name, args: &[IncludeArg]) {
        let Some(program) = self.included_text("include", file) else {
            // The name of its main class is unknown.
            self.unread = true;
            return;
        };
        let spec = program.name.as_ref().unwrap_or(file).text.clone();
        let main = ast::Name { text: format_smolstr!("{spec}_main"), span: file.span };
        if let Some(first) = self.specifications.get(&spec).copied() {
            let is_own = self.hir.includes.iter().all(|include| include.span != first);
            self.report(problems::included_twice(file.span, &spec, first, is_own));
            if self.scope.get(&main.text).is_none() {
                self.scope.bind(main.text, Entry::Unread);
            }
            return;
        }
        self.specifications.insert(spec.clone(), file.span);
        let id = IncludeId(self.hir.includes.len() as u32);
        let parent = self.unit.include;
        self.hir.includes.push(Include { name: spec, parent, main: None, span: file.span });
        self.included(item, id, file, &main, &program, args);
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
    fn included(
        &mut self,
        item: &ast::Item,
        id: IncludeId,
        file: &ast::Name,
        name: &ast::Name,
        program: &ast::Program,
        args: &[IncludeArg],
    ) {
        let given = self.sort_arguments(program, args);
        let before = self.diagnostics.len();
        let spec = program.name.as_ref().map(|name| name.text.clone());
        let mut inner = Aside::at_the_start(Unit::included(id, spec, given));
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
            let prefix = format_smolstr!("{}_", self.hir[id].name);
            let file_name = file.text.clone();
            let given = outer.take_given();
            self.fix_main(item, id, file, name, main, &given, is_readable);
            self.unit.visible.push(Visible { prefix, file: file_name, definitions, given });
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
    fn fix_main(
        &mut self,
        item: &ast::Item,
        id: IncludeId,
        file: &ast::Name,
        name: &ast::Name,
        main: Option<Expr>,
        given: &Given,
        is_readable: bool,
    ) {
        let Some(main) = main else {
            if is_readable {
                self.report(problems::included_without_main(file.span, &file.text));
            }
            self.scope.bind(name.text.clone(), Entry::Unread);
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
        let enables = self.hir.enables.iter().filter(|enable| self.is_inside(enable.include, id));
        let enabling = enables.flat_map(|enable| enable.after.iter().chain([&enable.class]));
        let needed = self.needed(given, enabling.chain([&self.hir[def].body]));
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
