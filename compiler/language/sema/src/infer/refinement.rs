//! Type-checks `refines`, the claim that each run of this specification is a run of another
//! (`actions.md` of the manual).
//!
//! The other file is checked like an included file, so that its arguments are expressions and types
//! of this specification. Then its declarations are moved to a separate tree.

use evc_syntax::ast::{self, IncludeArg};
use smol_str::SmolStr;

use super::Infer;
use super::unit::{Aside, Unit};
use crate::detach::{self, Lengths};
use crate::hir::{
    DefKind, Direction, Expr, Hir, Include, IncludeId, MessageId, Referent, Refinement, Step,
};
use crate::names::closest_name;
use crate::problems;
use crate::ty::Con;

/// The abstract specification that a `refines` names, with what is needed to check the refinement's
/// steps.
struct Level {
    spec: Hir,
    /// The saved scope of the abstract specification. Its messages still have the IDs that they had
    /// in the original tree.
    text: Aside,
    /// The index that the abstract specification's first message had in the original tree.
    messages: usize,
    /// The arguments, as expressions of this specification.
    args: Vec<Expr>,
}

impl Infer {
    /// Type-checks `refines F where … with a from X` and adds the refinement to the HIR.
    pub(super) fn declare_refinement(
        &mut self,
        item: &ast::Item,
        file: &ast::Name,
        args: &[IncludeArg],
        steps: &[(ast::Name, ast::Expr)],
    ) {
        // The refinements of an included specification are checked only when its own file is
        // analysed.
        if self.unit.include.is_some() {
            return;
        }
        let level = self
            .resolve_included_file("refines", file)
            .map(|program| self.elaborate_refined_spec(file, &program, args));
        let steps: Vec<_> = steps
            .iter()
            .filter_map(|step| self.check_refinement_step(file, level.as_ref(), step))
            .collect();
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

    /// Type-checks `program`, which a `refines` names, with the arguments `args`, and detaches it
    /// into a separate tree.
    fn elaborate_refined_spec(
        &mut self,
        file: &ast::Name,
        program: &ast::Program,
        args: &[IncludeArg],
    ) -> Level {
        let before = Lengths::of(&self.hir);
        // Its messages and includes are unrelated to those of this specification.
        let headers = std::mem::take(&mut self.headers);
        let specifications = std::mem::take(&mut self.specifications);
        let found = self.diagnostics.len();
        let variables = self.hiding.variables.len();
        let given = self.match_include_arguments(program, args);
        let spec = program.name.as_ref().map(|name| name.text.clone());
        let name = spec.clone().unwrap_or_else(|| file.text.clone());
        let id = IncludeId(self.hir.includes.len() as u32);
        self.hir.includes.push(Include { name, parent: None, main: None, span: file.span });
        let mut text = Aside::with_prelude(Unit::for_include(id, spec.clone(), given));
        self.swap_file_state(&mut text);
        self.includers.push(text);
        let main = self.check_included_program(program);
        let mut text = self.includers.pop().unwrap_or_default();
        self.swap_file_state(&mut text);
        self.label_include_site(found, program, file.span);
        // Its data types are about to leave the tree.
        self.check_constructor_shadowing(variables);
        let enables = self.hir.enables.iter().skip(before.enables);
        let enabling = enables.flat_map(|enable| enable.after.iter().chain([&enable.class]));
        let missing =
            self.missing_needed_arguments(text.include_arguments(), enabling.chain(&main));
        if !missing.is_empty() {
            self.report(problems::missing_arguments_of_refinement(file.span, &file.text, &missing));
        }
        if let Some(deadline) =
            self.hir.enables.iter().skip(before.enables).find(|it| it.is_deadline)
        {
            self.report(problems::deadline_in_refined_spec(file.span, &file.text, deadline.span));
        }
        self.headers = headers;
        self.specifications = specifications;
        self.unsound.defs.retain(|def| (def.0 as usize) < before.defs);
        self.hir.uses.retain(|used| used.span.file == file.span.file);
        let defs = self.hir.defs.get(before.defs..).unwrap_or_default().iter();
        let defs = defs.filter(|def| def.include == Some(id) && def.kind == DefKind::Argument);
        let args = defs.map(|def| def.body.clone()).collect();
        let (spec, uses_messages) =
            detach::detach_specification(&mut self.hir, &before, spec, main);
        if uses_messages {
            self.report(problems::argument_with_messages(file.span, &file.text));
        }
        Level { spec, text, messages: before.messages, args }
    }

    /// Copies the final type table into each refined specification. Must run at the end of the
    /// analysis, when all types are known.
    pub(super) fn copy_types_to_refinements(&mut self) {
        for refinement in &mut self.hir.refinements {
            refinement.spec.types = self.hir.types.clone();
        }
    }

    /// Type-checks one `a from X` of a refinement: `a` must be a step of the refined specification,
    /// and the class `X` says at which events it happens.
    fn check_refinement_step(
        &mut self,
        file: &ast::Name,
        level: Option<&Level>,
        (name, class): &(ast::Name, ast::Expr),
    ) -> Option<Step> {
        let action = level.and_then(|level| {
            let id = level.text.find_message(&name.text);
            let id = id.map(|id| MessageId(id.0 - level.messages as u32));
            let id = id.filter(|id| level.spec[*id].direction != Direction::Output);
            if id.is_none() {
                let steps = level.spec.messages.iter();
                let steps = steps.filter(|message| message.direction != Direction::Output);
                let names: Vec<SmolStr> = steps.map(|message| message.name.clone()).collect();
                let similar = closest_name(&name.text, names.iter()).map(SmolStr::as_str);
                self.report(problems::no_such_step(name.span, &name.text, &file.text, similar));
            }
            id.map(|id| (id, level.spec[id].ty, level.spec[id].span))
        });
        let (ty, why) = match action {
            Some((_, ty, declared)) => {
                self.record_name_use(name.span, Referent::Argument, Some(declared), None);
                let why = format!("`{}` happens with values of this type", name.text);
                (ty, Some((declared, why.into())))
            }
            None => (self.fresh_type(), None),
        };
        let text = self.properties.fragments.format_expr(class);
        let expected = self.hir.types.con(Con::Class, vec![ty]);
        let class = self.check_expr(class, expected, &why);
        self.resolve_all_overloads();
        self.check_pending_comparisons();
        action.map(|(action, ..)| Step { action, class, text, span: name.span })
    }
}
