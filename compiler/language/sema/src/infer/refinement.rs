//! `refines`: the claim that each run of this specification is a run of another (`actions.md` of
//! the manual).
//!
//! The other text is checked like an included one, so that its arguments are expressions and types
//! of this specification. Then its declarations are moved to a tree of their own.

use evc_syntax::ast::{self, IncludeArg};
use smol_str::SmolStr;

use super::Infer;
use super::unit::{Aside, Unit};
use crate::detach::{self, Lengths};
use crate::hir::{
    DefKind, Direction, Expr, Hir, Include, IncludeId, MessageId, Referent, Refinement, Step,
};
use crate::names::similar;
use crate::problems;
use crate::ty::Con;

/// The refined specification, before its declarations have a tree of their own.
struct Level {
    spec: Hir,
    /// Its names. Messages here still have the ids that they had in the original tree.
    text: Aside,
    /// The number of the first of these messages.
    messages: usize,
    /// The arguments, as expressions of this specification.
    args: Vec<Expr>,
}

impl Infer {
    /// `refines F where … with a from X`
    pub(super) fn refines(
        &mut self,
        item: &ast::Item,
        file: &ast::Name,
        args: &[IncludeArg],
        steps: &[(ast::Name, ast::Expr)],
    ) {
        // The refinements of an included specification are judged in its own file.
        if self.unit.include.is_some() {
            return;
        }
        let level =
            self.included_text("refines", file).map(|program| self.level(file, &program, args));
        let steps: Vec<_> =
            steps.iter().filter_map(|step| self.step(file, level.as_ref(), step)).collect();
        let Some(Level { spec, args, .. }) = level else { return };
        self.hir.refinements.push(Refinement {
            name: spec.name.clone().unwrap_or_else(|| file.text.clone()),
            spec: spec.into(),
            args,
            steps,
            doc: item.doc.clone(),
            span: file.span,
        });
    }

    /// Checks the refined text with its arguments.
    fn level(&mut self, file: &ast::Name, program: &ast::Program, args: &[IncludeArg]) -> Level {
        let before = Lengths::of(&self.hir);
        // Its messages and includes are unrelated to those of this specification.
        let headers = std::mem::take(&mut self.headers);
        let specifications = std::mem::take(&mut self.specifications);
        let found = self.diagnostics.len();
        let variables = self.hiding.variables.len();
        let given = self.sort_arguments(program, args);
        let spec = program.name.as_ref().map(|name| name.text.clone());
        let name = spec.clone().unwrap_or_else(|| file.text.clone());
        let id = IncludeId(self.hir.includes.len() as u32);
        self.hir.includes.push(Include { name, parent: None, main: None, span: file.span });
        let mut text = Aside::at_the_start(Unit::included(id, spec.clone(), given));
        self.exchange(&mut text);
        self.includers.push(text);
        let main = self.included_declarations(program);
        let mut text = self.includers.pop().unwrap_or_default();
        self.exchange(&mut text);
        self.label_findings(found, program, file.span);
        // Its data types are about to leave the tree.
        self.check_hiding(variables);
        let enables = self.hir.enables.iter().skip(before.enables);
        let enabling = enables.flat_map(|enable| enable.after.iter().chain([&enable.class]));
        let missing = self.needed(text.given(), enabling.chain(&main));
        if !missing.is_empty() {
            self.report(problems::missing_arguments_of_refinement(file.span, &file.text, &missing));
        }
        if let Some(deadline) =
            self.hir.enables.iter().skip(before.enables).find(|it| it.is_deadline)
        {
            self.report(problems::refined_deadline(file.span, &file.text, deadline.span));
        }
        self.headers = headers;
        self.specifications = specifications;
        self.unsound.defs.retain(|def| (def.0 as usize) < before.defs);
        self.hir.uses.retain(|used| used.span.file == file.span.file);
        let defs = self.hir.defs.get(before.defs..).unwrap_or_default().iter();
        let defs = defs.filter(|def| def.include == Some(id) && def.kind == DefKind::Argument);
        let args = defs.map(|def| def.body.clone()).collect();
        let (spec, uses_messages) = detach::detach(&mut self.hir, &before, spec, main);
        if uses_messages {
            self.report(problems::argument_with_messages(file.span, &file.text));
        }
        Level { spec, text, messages: before.messages, args }
    }

    /// Gives the refined specifications their types, which are known at the end.
    pub(super) fn complete_refinements(&mut self) {
        for refinement in &mut self.hir.refinements {
            refinement.spec.types = self.hir.types.clone();
        }
    }

    /// One step of the refined specification, with the class that says where it happens.
    fn step(
        &mut self,
        file: &ast::Name,
        level: Option<&Level>,
        (name, class): &(ast::Name, ast::Expr),
    ) -> Option<Step> {
        let action = level.and_then(|level| {
            let id = level.text.message(&name.text);
            let id = id.map(|id| MessageId(id.0 - level.messages as u32));
            let id = id.filter(|id| level.spec[*id].direction != Direction::Output);
            if id.is_none() {
                let steps = level.spec.messages.iter();
                let steps = steps.filter(|message| message.direction != Direction::Output);
                let names: Vec<SmolStr> = steps.map(|message| message.name.clone()).collect();
                let similar = similar(&name.text, names.iter()).map(SmolStr::as_str);
                self.report(problems::no_such_step(name.span, &name.text, &file.text, similar));
            }
            id.map(|id| (id, level.spec[id].ty, level.spec[id].span))
        });
        let (ty, why) = match action {
            Some((_, ty, declared)) => {
                self.note(name.span, Referent::Argument, Some(declared), None);
                let why = format!("`{}` happens with values of this type", name.text);
                (ty, Some((declared, why.into())))
            }
            None => (self.fresh(), None),
        };
        let text = self.properties.fragments.expr(class);
        let expected = self.hir.types.con(Con::Class, vec![ty]);
        let class = self.check(class, expected, &why);
        self.settle_overloads();
        self.settle_comparisons();
        action.map(|(action, ..)| Step { action, class, text, span: name.span })
    }
}
