//! Analyses `volatile` declarations, which mark state that is lost in a restart (`restarts.md` of
//! the manual).
//!
//! `volatile X` gives the state of `X` a [`Reset`]. The classes of a process get equal copies of
//! it, so that they still have one state.

use evc_base::{Span, closest_name};
use evc_syntax::ast;
use smol_str::{SmolStr, format_smolstr};

use super::Infer;
use crate::hir::{Component, DefId, DefKind, Expr, ExprKind, MessageId, Reset};
use crate::past::{self, PresentKind};
use crate::problems;
use crate::ty::{Con, TyId};
use crate::unfold::unfold_to_head_form;

impl Infer {
    /// Analyses `volatile X, P.f`: attaches a reset, which runs at a restart, to each of the named
    /// `states`.
    pub(super) fn declare_volatile(&mut self, states: &[ast::Volatile]) {
        for state in states {
            let Some((id, reset)) = self.resolve_volatile_state(state) else { continue };
            for id in self.sibling_process_classes(id) {
                let def = self.hir.defs.get_mut(id.0 as usize).expect("it was just read");
                set_reset(&mut def.body, &reset);
            }
        }
    }

    /// Resolves one entry of a `volatile` declaration. Returns the first definition that holds the
    /// named state, and a reset for all parts of that state declared volatile so far. Returns
    /// `None` after an error.
    fn resolve_volatile_state(
        &mut self,
        ast::Volatile { class, field }: &ast::Volatile,
    ) -> Option<(DefId, Reset)> {
        let id = match self.infer_name(class.span, &class.text).kind {
            ExprKind::Global(id, _) if self.unsound.defs.contains(&id) => return None,
            ExprKind::Global(id, _) => self.sibling_process_classes(id).first().copied(),
            ExprKind::Error => return None,
            _ => None,
        };
        let defined = id.map(|id| (id, self.hir[id].body.strip_lambdas().0.clone()));
        let Some((id, form @ Expr { kind: ExprKind::State(_, initial, transitions, known), .. })) =
            &defined
        else {
            self.report(problems::volatile_without_state(class));
            return None;
        };
        let state = self.hir.value_type(form);
        if let Some(field) = field {
            let known = self.hir.types.as_record(state).map_or(&[][..], |record| record.fields);
            if !known.contains(&field.text) {
                let similar = closest_name(&field.text, known.iter()).cloned();
                let ty = self.hir.types.show(state);
                self.report(problems::no_volatile_field(class, field, &ty, similar.as_deref()));
                return None;
            }
        }
        let earlier = known.as_ref().map_or(Some(&[][..]), |reset| reset.fields.as_deref());
        let fields: Option<Vec<_>> = earlier.zip(field.as_ref()).map(|(earlier, field)| {
            earlier.iter().filter(|it| **it != field.text).chain([&field.text]).cloned().collect()
        });
        let message = self.ensure_restart_message(class.span);
        let reset = Reset {
            restart: self.build_component_ref(class.span, message, Component::Base),
            function: self.build_reset_function(class.span, initial, state, fields.as_deref()),
            fields,
            counts_in_layout: !transitions
                .iter()
                .any(|(_, input)| self.reads_message(input, message)),
        };
        Some((*id, reset))
    }

    /// If `id` is one of the three classes of a process, returns all three. Otherwise returns only
    /// `id`.
    fn sibling_process_classes(&self, id: DefId) -> Vec<DefId> {
        let is_of_process = |kind| matches!(kind, DefKind::Process | DefKind::ProcessState);
        let def = &self.hir[id];
        if !is_of_process(def.kind) {
            return vec![id];
        }
        let all = (0..).map(DefId).zip(&self.hir.defs);
        let same = all.filter(|(_, other)| other.span == def.span && other.include == def.include);
        same.map(|(id, _)| id).collect()
    }

    /// Returns whether the values of `class` at an event depend on whether that event is the
    /// receipt of `message`.
    fn reads_message(&self, class: &Expr, message: MessageId) -> bool {
        let base = ExprKind::Component(message, Component::Base);
        let name = PresentKind::Message(format_smolstr!("{}'base", self.hir[message].name));
        unfold_to_head_form(&self.hir, class).is_some_and(|class| class.kind == base)
            || past::event_dependent_parts(&self.hir, class).iter().any(|part| part.kind == name)
    }

    /// Builds the function that resets a state at a restart: `\slf. \s. initial slf`. If `fields`
    /// is given, it takes only those fields from `initial slf`.
    fn build_reset_function(
        &mut self,
        span: Span,
        initial: &Expr,
        state: TyId,
        fields: Option<&[SmolStr]>,
    ) -> Expr {
        let loc = self.atomic_type(Con::Loc);
        let (own, slf) = self.fresh_variable(span, "slf", loc);
        let (old, state) = self.fresh_variable(span, "s", state);
        let first = self.build_call(span, initial.clone(), [slf]);
        let body = match fields {
            None => first,
            Some(fields) => self.build_field_copy(first, state, fields),
        };
        [old, own].into_iter().fold(body, |body, pat| self.build_lambda(pat, body))
    }

    /// Builds an expression that copies `fields` from `source` into `record`: `let first = source
    /// in {record with f := first.f; …}`.
    fn build_field_copy(&mut self, source: Expr, record: Expr, fields: &[SmolStr]) -> Expr {
        let Expr { ty, span, .. } = record;
        let (pat, first) = self.fresh_variable(span, "first", ty);
        let types = self.hir.types.as_record(ty).expect("the state has fields").types;
        let assignments = fields.iter().map(|field| {
            let kind = ExprKind::Access(first.clone().into(), field.clone());
            (field.clone(), Expr { kind, ty: *self.hir.field_value(ty, field, types), span })
        });
        let update =
            Expr { kind: ExprKind::Update(record.into(), assignments.collect()), ty, span };
        Expr { kind: ExprKind::Let(pat.into(), source.into(), update.into()), ty, span }
    }
}

/// Stores `reset` in the `State` or `Memory` that `class` defines or, for a process that sends, in
/// the `Memory` that its handlers read.
fn set_reset(class: &mut Expr, reset: &Reset) {
    match &mut class.kind {
        ExprKind::Lambda(_, inner) | ExprKind::Let(_, inner, _) => set_reset(inner, reset),
        ExprKind::State(.., own) => *own = Some(reset.clone().into()),
        // A process without a handler that sends.
        ExprKind::ComposeBags(..) => {}
        _ => unreachable!("a process consists of these forms"),
    }
}
