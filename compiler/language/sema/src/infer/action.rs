//! Checks `enable` declarations, which say when an action may happen (`actions.md` of the manual).

use evc_syntax::ast;

use super::Infer;
use crate::hir::{Direction, Enable, Expr, ExprKind, MessageId, Referent};
use crate::ty::Con;
use crate::{past, problems};

/// The maximum number of definitions that the recursive search for `Null` follows.
const NAMES_MAX: usize = 200;

impl Infer {
    /// Type-checks the declaration `enable a after t from X` and adds it to the HIR.
    pub(super) fn declare_enable(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        after: &[ast::Expr],
        is_deadline: bool,
        class: &ast::Expr,
    ) {
        let action = self.resolve_action(name);
        let body = match action {
            Some(id) => self.hir[id].ty,
            None => self.fresh_type(),
        };
        let why = action.map(|id| {
            let declared = self.unit.message_span(id).unwrap_or(self.hir[id].span);
            (declared, format!("`{}` happens with values of this type", name.text).into())
        });
        let after = after.iter().map(|pace| {
            let int = self.atomic_type(Con::Int);
            let why = Some((pace.span, "a pace is a number of milliseconds".into()));
            self.check_expr(pace, int, &why)
        });
        let after = after.collect();
        let expected = self.hir.types.con(Con::Class, vec![body]);
        let text = self.properties.fragments.format_expr(class);
        let class = self.check_expr(class, expected, &why);
        self.resolve_all_overloads();
        self.check_pending_comparisons();
        let Some(action) = action else { return };
        if self.is_error_free() {
            for part in past::event_dependent_parts(&self.hir, &class) {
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

    /// Resolves `name` to an action. Reports an error and returns `None` if it is not an action.
    fn resolve_action(&mut self, name: &ast::Name) -> Option<MessageId> {
        let Some(id) = self.unit.find_message(&name.text) else {
            if !self.unread {
                let similar = self.similar_action(&name.text);
                self.report(problems::unknown_action(name.span, &name.text, similar.as_deref()));
            }
            self.unsound.present = true;
            return None;
        };
        let place = self.unit.message_span(id);
        self.record_name_use(name.span, Referent::Message(id, None), place, None);
        let message = &self.hir[id];
        if message.direction != Direction::Action {
            let declared = place.unwrap_or(message.span);
            let found = problems::enable_of_non_action(name.span, message, declared);
            self.report(found);
            return None;
        }
        Some(id)
    }

    /// Returns the name of an action of the current file that resembles `name`, as a suggestion.
    fn similar_action(&self, name: &str) -> Option<String> {
        let actions = self.hir.messages.iter().enumerate().filter(|(at, message)| {
            let is_own = self.unit.message_span(MessageId(*at as u32)).is_some();
            is_own && message.direction == Direction::Action
        });
        let names: Vec<_> = actions.map(|(_, message)| message.name.clone()).collect();
        crate::names::closest_name(name, names.iter()).map(ToString::to_string)
    }

    /// Replaces `Null` in a main class by a class that also produces nothing, but does not halt. A
    /// location whose main class has halted has no process, so this lets `main Null @ ls` mean
    /// processes at `ls` that only perform actions.
    pub(super) fn replace_null_with_idle(&mut self, main: &mut Expr) {
        match &mut main.kind {
            ExprKind::At(class, _) => self.replace_null_with_idle(class),
            ExprKind::Parallel(one, other) => {
                self.replace_null_with_idle(one);
                self.replace_null_with_idle(other);
            }
            ExprKind::Null | ExprKind::Global(..) => {
                let Some(idle) = self.idle_class_for_nulls(&main.clone(), &mut { NAMES_MAX })
                else {
                    return;
                };
                main.kind = match main.kind {
                    ExprKind::Null => idle.kind,
                    _ => ExprKind::Parallel(main.clone().into(), idle.into()),
                };
            }
            _ => {}
        }
    }

    /// Builds an instruction class that produces nothing and never halts, placed at the locations
    /// where `class` is `Null`. Returns `None` if no `Null` is found. `left` limits how many more
    /// definitions the search follows.
    fn idle_class_for_nulls(&mut self, class: &Expr, left: &mut usize) -> Option<Expr> {
        let instruction = self.hir.types.interface_type();
        let kind = match &class.kind {
            ExprKind::Null => return Some(self.build_idle_class(class.span, instruction)),
            ExprKind::At(inner, locations) => {
                ExprKind::At(self.idle_class_for_nulls(inner, left)?.into(), locations.clone())
            }
            ExprKind::Parallel(one, other) => {
                match (self.idle_class_for_nulls(one, left), self.idle_class_for_nulls(other, left))
                {
                    (Some(one), Some(other)) => ExprKind::Parallel(one.into(), other.into()),
                    (one, other) => return one.or(other),
                }
            }
            ExprKind::Global(id, _) if *left > 0 => {
                *left -= 1;
                return self.idle_class_for_nulls(&self.hir[*id].body.clone(), left);
            }
            _ => return None,
        };
        Some(Expr { kind, ty: self.hir.types.con(Con::Class, [instruction]), span: class.span })
    }
}
