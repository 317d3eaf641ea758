//! Determines when a class has halted: from some event on, it never produces again, whatever
//! happens.
//!
//! The language defines this for each form of class. The parts of a halted class are not evaluated
//! any more, and a machine whose class has halted is removed.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_ir::{Expr, ExprKind, Ty, VarId};

use crate::Lowering;
use crate::classes::{Form, NodeId};
use crate::conditions::{bool_literal, conjoin, disjoin, is_bool_literal, not};

/// The time at which a halting condition is evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Time {
    /// Before the first event.
    Start,
    /// Before an event is handled.
    Before,
    /// After it has been handled.
    After,
}

/// A time, and the flags that are assumed to be set.
#[derive(Clone, Copy)]
struct At<'t> {
    time: Time,
    ended: &'t BTreeSet<VarId>,
}

/// A cache of the halting conditions of classes.
type Known = BTreeMap<NodeId, Expr>;

impl<'a> Lowering<'a> {
    /// Returns the condition under which the class `id` has halted at `time`, assuming that the
    /// `ended` flags are set. The class graph of the machine must be complete.
    pub(crate) fn halting_condition(
        &mut self,
        id: NodeId,
        time: Time,
        ended: &BTreeSet<VarId>,
    ) -> Expr {
        if !ended.is_empty() {
            return self.cached_halting_condition(id, At { time, ended }, &mut BTreeMap::new());
        }
        let mut known = self.scope().halted.remove(&time).unwrap_or_default();
        let halted = self.cached_halting_condition(id, At { time, ended }, &mut known);
        self.scope().halted.insert(time, known);
        halted
    }

    /// Returns the halting condition of the class `id`, and caches it in `known`.
    fn cached_halting_condition(&mut self, id: NodeId, at: At<'_>, known: &mut Known) -> Expr {
        if let Some(known) = known.get(&id) {
            return known.clone();
        }
        let halted = self.halting_condition_of_form(id, at, known);
        known.insert(id, halted.clone());
        halted
    }

    /// Computes the halting condition of the class `id` from its form and the conditions of its
    /// inputs.
    fn halting_condition_of_form(&mut self, id: NodeId, at: At<'_>, known: &mut Known) -> Expr {
        let time = at.time;
        let node = self.scope().get(id);
        let span = node.span;
        let flag = |var| flag_condition(var, at, span);
        let later = || not(Expr::new(ExprKind::First, Ty::Bool, span));
        let childless = |group| match time {
            Time::Start => bool_literal(false, span),
            Time::Before => conjoin(Expr::new(ExprKind::Childless(group), Ty::Bool, span), later()),
            Time::After => Expr::new(ExprKind::Childless(group), Ty::Bool, span),
        };
        match &node.form {
            Form::Null => bool_literal(true, span),
            // These may produce at any event.
            Form::Base(..)
            | Form::ComposeBags(..)
            | Form::State(..)
            | Form::Before(_)
            | Form::Prior(..)
            | Form::Default(..)
            | Form::Observed(..) => bool_literal(false, span),
            // A composition has halted as soon as one of its inputs has.
            Form::Compose(_, inputs) | Form::Feedback(_, inputs, ..) => {
                let inputs =
                    inputs.iter().map(|input| self.cached_halting_condition(*input, at, known));
                inputs.reduce(disjoin).unwrap_or_else(|| bool_literal(false, span))
            }
            Form::Parallel(a, b) | Form::Otherwise(a, b) => {
                let a = self.cached_halting_condition(*a, at, known);
                if is_bool_literal(&a, false) {
                    a
                } else {
                    conjoin(a, self.cached_halting_condition(*b, at, known))
                }
            }
            Form::Guard(condition, inner) => {
                disjoin(not(condition.clone()), self.cached_halting_condition(*inner, at, known))
            }
            Form::Delegate(source, _, group) => {
                let source = self.cached_halting_condition(*source, at, known);
                let kind = match time {
                    Time::Start => ExprKind::Bool(true),
                    Time::Before | Time::After => ExprKind::Childless(*group),
                };
                conjoin(source, Expr::new(kind, Ty::Bool, span))
            }
            Form::Recursive(_, _, [copies, starters]) => {
                conjoin(childless(*copies), childless(*starters))
            }
            Form::Choice(_, group) => childless(*group),
            Form::Until(inner, _, ended_flag) | Form::Once(inner, ended_flag) => {
                disjoin(flag(*ended_flag), self.cached_halting_condition(*inner, at, known))
            }
            Form::Skip(inner) | Form::Remembering(inner, _) => {
                self.cached_halting_condition(*inner, at, known)
            }
            Form::Output(_) => match time {
                Time::Start => bool_literal(false, span),
                Time::Before => later(),
                Time::After => bool_literal(true, span),
            },
            Form::Simulated(_, _, _, (group, opened)) => match time {
                Time::Start => bool_literal(false, span),
                Time::Before | Time::After => {
                    let none = Expr::new(ExprKind::Childless(*group), Ty::Bool, span);
                    conjoin(flag(*opened), none)
                }
            },
        }
    }
}

/// Returns the condition that `flag` is set at the given time.
fn flag_condition(flag: VarId, At { time, ended }: At<'_>, span: Span) -> Expr {
    let kind = match time {
        _ if ended.contains(&flag) => ExprKind::Bool(true),
        Time::Start => ExprKind::Bool(false),
        Time::Before => ExprKind::When(flag),
        Time::After => ExprKind::After(flag),
    };
    Expr::new(kind, Ty::Bool, span)
}
