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
use crate::conditions::{both, either, is, not, truth};

/// The time to which a question about halting refers.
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

/// The conditions under which classes have halted, as far as they have been computed.
type Known = BTreeMap<NodeId, Expr>;

impl<'a> Lowering<'a> {
    /// The condition under which a class has halted, assuming that the `ended` flags are set. All
    /// classes of the machine must exist.
    pub(crate) fn halted(&mut self, id: NodeId, time: Time, ended: &BTreeSet<VarId>) -> Expr {
        if !ended.is_empty() {
            return self.halted_with(id, At { time, ended }, &mut BTreeMap::new());
        }
        let mut known = self.scope().halted.remove(&time).unwrap_or_default();
        let halted = self.halted_with(id, At { time, ended }, &mut known);
        self.scope().halted.insert(time, known);
        halted
    }

    /// Computes the halting condition of a class, reusing the conditions of shared classes.
    fn halted_with(&mut self, id: NodeId, at: At<'_>, known: &mut Known) -> Expr {
        if let Some(known) = known.get(&id) {
            return known.clone();
        }
        let halted = self.form_halted(id, at, known);
        known.insert(id, halted.clone());
        halted
    }

    fn form_halted(&mut self, id: NodeId, at: At<'_>, known: &mut Known) -> Expr {
        let time = at.time;
        let node = self.scope().get(id);
        let span = node.span;
        let flag = |var| is_set(var, at, span);
        let later = || not(Expr::new(ExprKind::First, Ty::Bool, span));
        let childless = |group| match time {
            Time::Start => truth(false, span),
            Time::Before => both(Expr::new(ExprKind::Childless(group), Ty::Bool, span), later()),
            Time::After => Expr::new(ExprKind::Childless(group), Ty::Bool, span),
        };
        match &node.form {
            Form::Null => truth(true, span),
            // These may produce at any event.
            Form::Base(..)
            | Form::ComposeBags(..)
            | Form::State(..)
            | Form::Before(_)
            | Form::Prior(..)
            | Form::Default(..)
            | Form::Observed(..) => truth(false, span),
            // One input that never produces suffices.
            Form::Compose(_, inputs) | Form::Feedback(_, inputs, ..) => {
                let inputs = inputs.iter().map(|input| self.halted_with(*input, at, known));
                inputs.reduce(either).unwrap_or_else(|| truth(false, span))
            }
            Form::Parallel(a, b) | Form::Otherwise(a, b) => {
                let a = self.halted_with(*a, at, known);
                if is(&a, false) { a } else { both(a, self.halted_with(*b, at, known)) }
            }
            Form::Guard(condition, inner) => {
                either(not(condition.clone()), self.halted_with(*inner, at, known))
            }
            Form::Delegate(source, _, group) => {
                let source = self.halted_with(*source, at, known);
                let kind = match time {
                    Time::Start => ExprKind::Bool(true),
                    Time::Before | Time::After => ExprKind::Childless(*group),
                };
                both(source, Expr::new(kind, Ty::Bool, span))
            }
            Form::Recursive(_, _, [copies, starters]) => {
                both(childless(*copies), childless(*starters))
            }
            Form::Choice(_, group) => childless(*group),
            Form::Until(inner, _, ended_flag) | Form::Once(inner, ended_flag) => {
                either(flag(*ended_flag), self.halted_with(*inner, at, known))
            }
            Form::Skip(inner) | Form::Remembering(inner, _) => self.halted_with(*inner, at, known),
            Form::Output(_) => match time {
                Time::Start => truth(false, span),
                Time::Before => later(),
                Time::After => truth(true, span),
            },
            Form::Simulated(_, _, _, (group, opened)) => match time {
                Time::Start => truth(false, span),
                Time::Before | Time::After => {
                    let none = Expr::new(ExprKind::Childless(*group), Ty::Bool, span);
                    both(flag(*opened), none)
                }
            },
        }
    }
}

/// Whether a flag is set at a time.
fn is_set(flag: VarId, At { time, ended }: At<'_>, span: Span) -> Expr {
    let kind = match time {
        _ if ended.contains(&flag) => ExprKind::Bool(true),
        Time::Start => ExprKind::Bool(false),
        Time::Before => ExprKind::When(flag),
        Time::After => ExprKind::After(flag),
    };
    Expr::new(kind, Ty::Bool, span)
}
