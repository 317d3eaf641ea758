//! `volatile`: state that a restart forgets (`restarts.md` of the manual).
//!
//! `volatile X` gives the state of `X` a [`Reset`]. The classes of a process get equal copies of
//! it, so that they still have one state.

use evc_base::{Span, similar};
use evc_syntax::ast;
use smol_str::{SmolStr, format_smolstr};

use super::Infer;
use crate::hir::{Component, DefId, DefKind, Expr, ExprKind, MessageId, Reset};
use crate::past::{self, PresentKind};
use crate::problems;
use crate::ty::{Con, TyId};
use crate::unfold::unfolded;

impl Infer {
    /// `volatile X, P.f`
    pub(super) fn volatile(&mut self, states: &[ast::Volatile]) {
        for state in states {
            let Some((id, reset)) = self.reset(state) else { continue };
            for id in self.classes_of(id) {
                let def = self.hir.defs.get_mut(id.0 as usize).expect("it was just read");
                set_reset(&mut def.body, &reset);
            }
        }
    }

    /// The first definition with the state that a declaration names, and the reset of all parts of
    /// that state that are volatile so far; `None` after an error.
    fn reset(&mut self, ast::Volatile { class, field }: &ast::Volatile) -> Option<(DefId, Reset)> {
        let id = match self.name(class.span, &class.text).kind {
            ExprKind::Global(id, _) if self.unsound.defs.contains(&id) => return None,
            ExprKind::Global(id, _) => self.classes_of(id).first().copied(),
            ExprKind::Error => return None,
            _ => None,
        };
        let defined = id.map(|id| (id, self.hir[id].body.under_lambdas().0.clone()));
        let Some((id, form @ Expr { kind: ExprKind::State(_, initial, transitions, known), .. })) =
            &defined
        else {
            self.report(problems::volatile_without_state(class));
            return None;
        };
        let state = self.hir.value_type(form);
        if let Some(field) = field {
            let known = self.hir.types.record(state).map_or(&[][..], |record| record.fields);
            if !known.contains(&field.text) {
                let similar = similar(&field.text, known.iter()).cloned();
                let ty = self.hir.types.show(state);
                self.report(problems::no_volatile_field(class, field, &ty, similar.as_deref()));
                return None;
            }
        }
        let earlier = known.as_ref().map_or(Some(&[][..]), |reset| reset.fields.as_deref());
        let fields: Option<Vec<_>> = earlier.zip(field.as_ref()).map(|(earlier, field)| {
            earlier.iter().filter(|it| **it != field.text).chain([&field.text]).cloned().collect()
        });
        let message = self.restart(class.span);
        let reset = Reset {
            restart: self.component(class.span, message, Component::Base),
            function: self.reset_function(class.span, initial, state, fields.as_deref()),
            fields,
            counts_in_layout: !transitions
                .iter()
                .any(|(_, input)| self.reads_message(input, message)),
        };
        Some((*id, reset))
    }

    /// The three classes of a process, given one of them; otherwise the definition itself.
    fn classes_of(&self, id: DefId) -> Vec<DefId> {
        let is_of_process = |kind| matches!(kind, DefKind::Process | DefKind::ProcessState);
        let def = &self.hir[id];
        if !is_of_process(def.kind) {
            return vec![id];
        }
        let all = (0..).map(DefId).zip(&self.hir.defs);
        let same = all.filter(|(_, other)| other.span == def.span && other.include == def.include);
        same.map(|(id, _)| id).collect()
    }

    /// Whether the values of a class at an event depend on whether that is the receipt of a
    /// message.
    fn reads_message(&self, class: &Expr, message: MessageId) -> bool {
        let base = ExprKind::Component(message, Component::Base);
        let name = PresentKind::Message(format_smolstr!("{}'base", self.hir[message].name));
        unfolded(&self.hir, class).is_some_and(|class| class.kind == base)
            || past::present(&self.hir, class).iter().any(|part| part.kind == name)
    }

    /// `\slf. \s. initial slf`, or the function that takes only some fields from `initial slf`.
    fn reset_function(
        &mut self,
        span: Span,
        initial: &Expr,
        state: TyId,
        fields: Option<&[SmolStr]>,
    ) -> Expr {
        let loc = self.atom(Con::Loc);
        let (own, slf) = self.fresh_argument(span, "slf", loc);
        let (old, state) = self.fresh_argument(span, "s", state);
        let first = self.call(span, initial.clone(), [slf]);
        let body = match fields {
            None => first,
            Some(fields) => self.with_fields_of(first, state, fields),
        };
        [old, own].into_iter().fold(body, |body, pat| self.wrap_lambda(pat, body))
    }

    /// `let first = source in {record with f := first.f; …}`
    fn with_fields_of(&mut self, source: Expr, record: Expr, fields: &[SmolStr]) -> Expr {
        let Expr { ty, span, .. } = record;
        let (pat, first) = self.fresh_argument(span, "first", ty);
        let types = self.hir.types.record(ty).expect("the state has fields").types;
        let assignments = fields.iter().map(|field| {
            let kind = ExprKind::Access(first.clone().into(), field.clone());
            (field.clone(), Expr { kind, ty: *self.hir.field(ty, field, types), span })
        });
        let update =
            Expr { kind: ExprKind::Update(record.into(), assignments.collect()), ty, span };
        Expr { kind: ExprKind::Let(pat.into(), source.into(), update.into()), ty, span }
    }
}

/// Sets the reset in the definition of a state, or in the memory of a process that sends.
fn set_reset(class: &mut Expr, reset: &Reset) {
    match &mut class.kind {
        ExprKind::Lambda(_, inner) | ExprKind::Let(_, inner, _) => set_reset(inner, reset),
        ExprKind::State(.., own) => *own = Some(reset.clone().into()),
        // A process without a handler that sends.
        ExprKind::ComposeBags(..) => {}
        _ => unreachable!("a process consists of these forms"),
    }
}
