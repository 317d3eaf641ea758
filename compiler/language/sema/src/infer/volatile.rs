//! `volatile`: state that a restart forgets (`restarts.md` of the manual).
//!
//! A restart is the receipt of an input. `volatile X` changes the definition of `X`: at that input,
//! the volatile parts of its state get their first values, before any handler of `X` sees them. So
//! no later phase knows of volatile state.

use evc_base::{Span, similar};
use evc_syntax::ast;
use smol_str::{SmolStr, format_smolstr};

use super::Infer;
use crate::hir::{Component, DefId, DefKind, Expr, ExprKind, MessageId, Pat, PatKind, StateKind};
use crate::past::{self, PresentKind};
use crate::problems;
use crate::ty::{Con, TyId};
use crate::unfold::unfolded;

/// The effect of a restart on one state.
struct Reset {
    /// The input for a restart.
    restart: MessageId,
    /// The function from the location to the first state.
    initial: Expr,
    /// The type of the state.
    state: TyId,
    /// The volatile fields; `None` if the whole state is volatile.
    fields: Option<Vec<SmolStr>>,
    /// The place of the state in the declaration.
    span: Span,
}

impl Infer {
    /// `volatile X, P.f`
    pub(super) fn volatile(&mut self, states: &[ast::Volatile]) {
        let mut resets: Vec<(DefId, Reset)> = Vec::new();
        for state in states {
            let Some((id, reset)) = self.reset(state) else { continue };
            match resets.iter_mut().find(|(other, _)| *other == id) {
                Some((_, known)) => {
                    let both = known.fields.take().zip(reset.fields);
                    known.fields = both.map(|(known, new)| {
                        known
                            .iter()
                            .filter(|field| !new.contains(field))
                            .chain(&new)
                            .cloned()
                            .collect()
                    });
                }
                None => resets.push((id, reset)),
            }
        }
        for (id, reset) in resets {
            self.volatile.insert(self.hir[id].span);
            for id in self.classes_of(id) {
                let mut body = self.hir[id].body.clone();
                self.add_reset(&mut body, &reset);
                self.hir.defs.get_mut(id.0 as usize).expect("it was just read").body = body;
            }
        }
    }

    /// The first definition with the state that a declaration names, and the reset of that state;
    /// `None` after an error.
    fn reset(&mut self, ast::Volatile { class, field }: &ast::Volatile) -> Option<(DefId, Reset)> {
        let id = match self.name(class.span, &class.text).kind {
            ExprKind::Global(id, _) if self.unsound.defs.contains(&id) => return None,
            ExprKind::Global(id, _) => self.classes_of(id).first().copied(),
            ExprKind::Error => return None,
            _ => None,
        };
        let defined = id.map(|id| (id, self.hir[id].body.under_lambdas().0));
        let Some((id, form @ Expr { kind: ExprKind::State(_, initial, _), .. })) = defined else {
            self.report(problems::volatile_without_state(class));
            return None;
        };
        let initial = Expr::clone(initial);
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
        let span = class.span;
        let fields = field.as_ref().map(|field| vec![field.text.clone()]);
        Some((id, Reset { restart: self.restart(span), initial, state, fields, span }))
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

    /// Adds a reset to the definition of a state, or to the handlers of a process that send.
    fn add_reset(&mut self, class: &mut Expr, reset: &Reset) {
        match &mut class.kind {
            ExprKind::Lambda(_, body) => self.add_reset(body, reset),
            ExprKind::Let(_, one, other) | ExprKind::Parallel(one, other) => {
                self.add_reset(one, reset);
                self.add_reset(other, reset);
            }
            ExprKind::Compose(handler, inputs, _) => {
                if inputs.first().is_some_and(|input| self.handles_restart(input, reset)) {
                    **handler = self.after_reset(Some(Expr::clone(handler)), reset);
                }
            }
            ExprKind::State(_, _, transitions) => {
                let mut is_handled = false;
                for (transition, input) in transitions.iter_mut() {
                    if self.handles_restart(input, reset) {
                        *transition = self.after_reset(Some(transition.clone()), reset);
                        is_handled = true;
                    }
                }
                if !is_handled {
                    let input = self.component(reset.span, reset.restart, Component::Base);
                    transitions.push((self.after_reset(None, reset), input));
                }
            }
            // A process without a handler that sends.
            ExprKind::ComposeBags(..) => {}
            _ => unreachable!("a process consists of these forms"),
        }
    }

    /// Whether the class of a handler is that of a restart. Reports one that produces both at a
    /// restart and at other events: its handler could not tell when to see the first values.
    fn handles_restart(&mut self, class: &Expr, reset: &Reset) -> bool {
        let base = ExprKind::Component(reset.restart, Component::Base);
        let is_base = unfolded(&self.hir, class).is_some_and(|class| class.kind == base);
        if !is_base && self.mentions_restart(class, reset.restart) {
            let found = problems::shared_restart(class.span, reset.span);
            // The classes of a process share its handlers.
            if !self.diagnostics.contains(&found) {
                self.report(found);
            }
        }
        is_base
    }

    /// Whether the values of a class at an event depend on whether that is the receipt of a
    /// message.
    fn mentions_restart(&self, class: &Expr, message: MessageId) -> bool {
        let base = PresentKind::Message(format_smolstr!("{}'base", self.hir[message].name));
        past::present(&self.hir, class).iter().any(|part| part.kind == base)
    }

    /// The handler of a restart that resets the state, and then gives it to `handler`, if there is
    /// one.
    fn after_reset(&mut self, handler: Option<Expr>, reset: &Reset) -> Expr {
        let span = reset.span;
        let [loc, unit] = [Con::Loc, Con::Unit].map(|con| self.atom(con));
        let (own, slf) = self.fresh_argument(span, "slf", loc);
        let (old, state) = self.fresh_argument(span, "s", reset.state);
        let first = self.call(span, reset.initial.clone(), [slf.clone()]);
        let mut body = match &reset.fields {
            None => first,
            Some(fields) => self.with_fields_of(first, state, fields),
        };
        if let Some(handler) = handler {
            let nothing = Expr { kind: ExprKind::Unit, ty: unit, span };
            body = self.call(handler.span, handler, [slf, nothing, body]);
        }
        let pats = [own, Pat { kind: PatKind::Wild, ty: unit, span }, old];
        pats.into_iter().rev().fold(body, |body, pat| self.wrap_lambda(pat, body))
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

    /// Reports each composition of a restart with a volatile `Memory`. It would show the state
    /// before the restart, which a node no longer has.
    pub(super) fn refuse_forgotten_reads(&mut self) {
        let Some(restart) = self.known_restart() else { return };
        let mut found = Vec::new();
        let mut check = |expr: &Expr| {
            let (ExprKind::Compose(_, inputs, _) | ExprKind::ComposeBags(_, inputs)) = &expr.kind
            else {
                return;
            };
            let Some(event) = inputs.iter().find(|input| self.mentions_restart(input, restart))
            else {
                return;
            };
            for input in inputs {
                if let Some(name) = self.volatile_memory(input) {
                    found.push(problems::forgotten_read(input.span, event.span, name));
                }
            }
        };
        let running = self.hir.definitions_in(&self.hir.main).into_iter();
        let running = running.map(|id| &self.hir[id].body).chain(&self.hir.main);
        running.for_each(|class| class.each(&mut check));
        found.dedup();
        self.diagnostics.extend(found);
    }

    /// The name of the volatile `Memory` that a class stands for, perhaps at some locations.
    fn volatile_memory(&self, class: &Expr) -> Option<&SmolStr> {
        let form = unfolded(&self.hir, class)?;
        match &form.kind {
            ExprKind::At(class, _) => self.volatile_memory(class),
            ExprKind::State(StateKind::Memory, ..) => {
                let mut defs = self.hir.defs.iter().filter(|def| self.volatile.contains(&def.span));
                defs.find(|def| def.body.under_lambdas().0 == form).map(|def| &def.name)
            }
            _ => None,
        }
    }
}
