//! `enable`: when an action may happen (`actions.md` of the manual).

use evc_syntax::ast;

use super::Infer;
use crate::hir::{Direction, Enable, Expr, ExprKind, MessageId, Referent};
use crate::ty::Con;
use crate::{past, problems};

/// How many names of classes are followed in search of `Null`: the search is recursive.
const NAMES_MAX: usize = 200;

impl Infer {
    /// `enable a after t from X`
    pub(super) fn enable(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        after: &[ast::Expr],
        is_deadline: bool,
        class: &ast::Expr,
    ) {
        let action = self.enabled(name);
        let body = match action {
            Some(id) => self.hir[id].ty,
            None => self.fresh(),
        };
        let why = action.map(|id| {
            let declared = self.unit.place(id).unwrap_or(self.hir[id].span);
            (declared, format!("`{}` happens with values of this type", name.text).into())
        });
        let after = after.iter().map(|pace| {
            let int = self.atom(Con::Int);
            let why = Some((pace.span, "a pace is a number of milliseconds".into()));
            self.check(pace, int, &why)
        });
        let after = after.collect();
        let expected = self.hir.types.con(Con::Class, vec![body]);
        let text = self.properties.fragments.expr(class);
        let class = self.check(class, expected, &why);
        self.settle_overloads();
        self.settle_comparisons();
        let Some(action) = action else { return };
        if self.is_sound() {
            for part in past::present(&self.hir, &class) {
                self.report(problems::depends_on_event(&part, &name.text));
            }
        }
        let mut earlier = self.hir.enables.iter().filter(|enable| enable.action == action);
        if let Some(first) = earlier.find(|enable| is_deadline || enable.is_deadline) {
            self.report(problems::deadline_enabled_twice(name.span, &name.text, first.span));
        }
        if is_deadline && let Some(message) = self.hir.messages.get_mut(action.0 as usize) {
            message.fairness.get_or_insert(ast::Fairness::Weak);
        }
        self.hir.enables.push(Enable {
            action,
            class,
            after,
            is_deadline,
            text,
            include: self.unit.include,
            doc: item.doc.clone(),
            span: name.span,
        });
    }

    /// The action of that name; reports an error if there is none.
    fn enabled(&mut self, name: &ast::Name) -> Option<MessageId> {
        let Some(id) = self.unit.message(&name.text) else {
            if !self.unread {
                let similar = self.similar_action(&name.text);
                self.report(problems::unknown_action(name.span, &name.text, similar.as_deref()));
            }
            self.unsound.present = true;
            return None;
        };
        let place = self.unit.place(id);
        self.note(name.span, Referent::Message(id, None), place, None);
        let message = &self.hir[id];
        if message.direction != Direction::Action {
            let declared = place.unwrap_or(message.span);
            let found = problems::enables_no_action(name.span, message, declared);
            self.report(found);
            return None;
        }
        Some(id)
    }

    /// An action of this text whose name is similar.
    fn similar_action(&self, name: &str) -> Option<String> {
        let actions = self.hir.messages.iter().enumerate().filter(|(at, message)| {
            let is_own = self.unit.place(MessageId(*at as u32)).is_some();
            is_own && message.direction == Direction::Action
        });
        let names: Vec<_> = actions.map(|(_, message)| message.name.clone()).collect();
        crate::names::similar(name, names.iter()).map(ToString::to_string)
    }

    /// Replaces `Null` in a main class by a class that produces nothing either, but does not halt.
    /// `main Null @ ls` then means processes at `ls` that only act: where the main class has
    /// halted, there is no process.
    pub(super) fn keep_running(&mut self, main: &mut Expr) {
        match &mut main.kind {
            ExprKind::At(class, _) => self.keep_running(class),
            ExprKind::Parallel(one, other) => {
                self.keep_running(one);
                self.keep_running(other);
            }
            ExprKind::Null | ExprKind::Global(..) => {
                let Some(idle) = self.idle_like(&main.clone(), &mut { NAMES_MAX }) else { return };
                main.kind = match main.kind {
                    ExprKind::Null => idle.kind,
                    _ => ExprKind::Parallel(main.clone().into(), idle.into()),
                };
            }
            _ => {}
        }
    }

    /// A class of instructions that produces nothing and does not halt, placed wherever `class` is
    /// `Null`. `left` more names may be followed.
    fn idle_like(&mut self, class: &Expr, left: &mut usize) -> Option<Expr> {
        let instruction = self.hir.types.interface();
        let kind = match &class.kind {
            ExprKind::Null => return Some(self.idle(class.span, instruction)),
            ExprKind::At(inner, locations) => {
                ExprKind::At(self.idle_like(inner, left)?.into(), locations.clone())
            }
            ExprKind::Parallel(one, other) => {
                match (self.idle_like(one, left), self.idle_like(other, left)) {
                    (Some(one), Some(other)) => ExprKind::Parallel(one.into(), other.into()),
                    (one, other) => return one.or(other),
                }
            }
            ExprKind::Global(id, _) if *left > 0 => {
                *left -= 1;
                return self.idle_like(&self.hir[*id].body.clone(), left);
            }
            _ => return None,
        };
        Some(Expr { kind, ty: self.hir.types.con(Con::Class, [instruction]), span: class.span })
    }
}
