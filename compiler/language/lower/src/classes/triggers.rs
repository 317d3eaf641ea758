//! Determines which messages concern a class, that is, which messages can affect it.
//!
//! At all other events nothing has to be done for the class, and its values are known without
//! evaluating its inputs. So an action is generated only from the classes that its message
//! concerns, and a machine has actions only for these messages. The machines that a class will
//! spawn do not exist yet at that time, so the messages that concern them are determined from the
//! program.

use std::collections::BTreeMap;

use evc_hir::{self as hir, ClassForm, Component, DefId, MessageId};

use crate::Lowering;
use crate::classes::{Form, NodeId};
use crate::program::value::{Bound, ClassValue, Env, Value};

/// The set of events that can affect a class.
#[derive(Clone, Debug)]
pub(crate) enum Triggers {
    /// All events.
    All,
    /// The receipts of these messages, one bit for each.
    Only(Vec<u64>),
}

impl Triggers {
    const NOTHING: Self = Self::Only(Vec::new());

    /// Returns the set that contains only the receipt of the message `id`.
    fn single_message(id: MessageId) -> Self {
        let mut words = vec![0; id.0 as usize / 64 + 1];
        if let Some(word) = words.iter_mut().last() {
            *word = 1 << (id.0 % 64);
        }
        Self::Only(words)
    }

    fn union(self, other: &Self) -> Self {
        let (Self::Only(mut all), Self::Only(more)) = (self, other) else { return Self::All };
        all.resize(all.len().max(more.len()), 0);
        for (word, other) in all.iter_mut().zip(more) {
            *word |= other;
        }
        Self::Only(all)
    }

    /// Returns whether the set contains the receipt of `message`. `None` stands for any other
    /// event.
    fn contains(&self, message: Option<MessageId>) -> bool {
        match (self, message) {
            (Self::All, _) => true,
            (Self::Only(_), None) => false,
            (Self::Only(words), Some(id)) => {
                words.get(id.0 as usize / 64).is_some_and(|word| word >> (id.0 % 64) & 1 == 1)
            }
        }
    }
}

/// The events that can affect a class, and whether the class is empty at all other events.
#[derive(Clone, Debug)]
pub(crate) struct Concern {
    triggers: Triggers,
    /// Whether the class is empty at every other event.
    is_silent: bool,
}

impl Concern {
    const ALL: Self = Self { triggers: Triggers::All, is_silent: false };
    const NOTHING: Self = Self { triggers: Triggers::NOTHING, is_silent: true };

    /// Merges the concerns of `classes`. With `are_combined`, the result is empty whenever one
    /// class is empty, as in a composition. Otherwise it is empty only if all are.
    fn merge_all<'c>(classes: impl IntoIterator<Item = &'c Self>, are_combined: bool) -> Self {
        let mut triggers = Triggers::NOTHING;
        let mut silent = 0;
        let mut count = 0;
        for class in classes {
            triggers = triggers.union(&class.triggers);
            silent += u32::from(class.is_silent);
            count += 1;
        }
        let is_silent = silent > 0 && (are_combined || silent == count);
        if is_silent { Self { triggers, is_silent } } else { Self::ALL }
    }

    /// Marks the class as also having values at the events that do not affect it.
    fn with_value_at_all_events(self) -> Self {
        Self { is_silent: false, ..self }
    }
}

/// The events that can affect each class of a machine.
#[derive(Clone, Debug, Default)]
pub(crate) struct Concerns(Vec<Concern>);

impl Concerns {
    /// Returns whether the class `id` must be evaluated when `message` is received. `None` stands
    /// for an undeclared message.
    pub fn is_affected_by(&self, id: NodeId, message: Option<MessageId>) -> bool {
        self.0.get(id.0 as usize).is_none_or(|concern| concern.triggers.contains(message))
    }

    /// Merges the concerns of the nodes `classes`, as `Concern::merge_all` does.
    fn merged_concern(&self, classes: &[NodeId], are_combined: bool) -> Concern {
        let classes = classes.iter().map(|id| self.0.get(id.0 as usize).unwrap_or(&Concern::ALL));
        Concern::merge_all(classes, are_combined)
    }
}

impl<'a> Lowering<'a> {
    /// Computes which events can affect each class of the current machine, up to the main class
    /// `root`.
    pub(crate) fn compute_concerns(&mut self, root: NodeId) -> Concerns {
        let mut all = Concerns::default();
        if !self.passes.specialise {
            return all;
        }
        // The inputs of a class come before it.
        for id in (0..=root.0).map(NodeId) {
            let node = self.scope().get(id);
            let concern = match &node.form {
                Form::Null => Concern::NOTHING,
                Form::Base(id, _) => {
                    Concern { triggers: Triggers::single_message(*id), is_silent: true }
                }
                Form::Compose(_, inputs) | Form::Feedback(_, inputs, None, _) => {
                    all.merged_concern(inputs, true)
                }
                Form::Parallel(a, b) | Form::Until(a, b, _) | Form::Otherwise(a, b) => {
                    all.merged_concern(&[*a, *b], false)
                }
                Form::Guard(_, inner) | Form::Once(inner, _) | Form::Skip(inner) => {
                    all.merged_concern(&[*inner], false)
                }
                // A state has a value at every event.
                Form::State(var, _) => {
                    let mut concern =
                        all.merged_concern(&node.inputs(), false).with_value_at_all_events();
                    if let Some((reset, _)) = self.scope().resets.get(var) {
                        concern.triggers = concern
                            .triggers
                            .union(&Triggers::single_message(reset.restart_message()));
                    }
                    concern
                }
                Form::Before(inner) => all.0.get(inner.0 as usize).cloned().unwrap_or(Concern::ALL),
                Form::Prior(inner, _) => {
                    all.merged_concern(&[*inner], false).with_value_at_all_events()
                }
                Form::Delegate(source, spawned, _) => {
                    let spawned = self.concern_of_expr(spawned.expr, &spawned.env);
                    Concern::merge_all([&all.merged_concern(&[*source], false), &spawned], false)
                }
                // Any event may be the first of the machine.
                Form::Output(_) | Form::Recursive(..) | Form::Choice(..) => Concern::ALL,
                // A default is evaluated at every event, where it may fault.
                Form::ComposeBags(..)
                | Form::Feedback(..)
                | Form::Default(..)
                | Form::Simulated(..)
                | Form::Observed(..)
                | Form::Remembering(..) => Concern::ALL,
            };
            all.0.push(concern);
        }
        all
    }

    /// Returns the events that can affect a machine for `expr`, which is a class or a function that
    /// returns one. The event at which the machine is spawned is not counted.
    fn concern_of_expr(&mut self, expr: &'a hir::Expr, env: &Env<'a>) -> Concern {
        let mut each = |exprs: &[&'a hir::Expr], are_combined| {
            let exprs: Vec<_> = exprs.iter().map(|expr| self.concern_of_expr(expr, env)).collect();
            Concern::merge_all(&exprs, are_combined)
        };
        match &expr.kind {
            hir::ExprKind::Null | hir::ExprKind::Form(ClassForm::Output, _) => Concern::NOTHING,
            hir::ExprKind::Component(id, Component::Base | Component::Verify) => {
                Concern { triggers: Triggers::single_message(*id), is_silent: true }
            }
            hir::ExprKind::Compose(_, inputs, _) => each(&inputs.iter().collect::<Vec<_>>(), true),
            hir::ExprKind::State(_, _, transitions, reset) => {
                let restart = reset.iter().map(|reset| &reset.restart);
                let inputs: Vec<_> =
                    transitions.iter().map(|(_, input)| input).chain(restart).collect();
                each(&inputs, false).with_value_at_all_events()
            }
            hir::ExprKind::Parallel(a, b)
            | hir::ExprKind::Until(a, b)
            | hir::ExprKind::Otherwise(a, b)
            | hir::ExprKind::Delegate(a, b)
            | hir::ExprKind::ClassRec(_, a, b)
            | hir::ExprKind::If(_, a, b) => each(&[a, b], false),
            hir::ExprKind::Case(_, arms) => {
                each(&arms.iter().map(|(_, arm)| arm).collect::<Vec<_>>(), false)
            }
            hir::ExprKind::Form(ClassForm::Prior, inner) => {
                each(&[inner], false).with_value_at_all_events()
            }
            hir::ExprKind::Form(ClassForm::Once | ClassForm::Skip | ClassForm::OnLoc, inner)
            | hir::ExprKind::At(inner, _)
            | hir::ExprKind::Lambda(_, inner)
            | hir::ExprKind::Let(_, _, inner)
            | hir::ExprKind::Apply(inner, _) => self.concern_of_expr(inner, env),
            hir::ExprKind::Global(id, _) => self.concern_of_definition(*id),
            hir::ExprKind::Local(id, _) => match env.lookup_local(*id).cloned() {
                Some(Bound::Value(value)) => self.concern_of_value(&value),
                Some(Bound::General(pat, code, env))
                    if matches!(pat.kind, hir::PatKind::Var(_)) =>
                {
                    self.concern_of_expr(code, &env)
                }
                Some(Bound::General(..) | Bound::Recursive(..)) | None => Concern::ALL,
            },
            _ => Concern::ALL,
        }
    }

    /// Returns the events that can affect the class that the definition `id` returns, and caches
    /// the result.
    fn concern_of_definition(&mut self, id: DefId) -> Concern {
        if let Some(known) = self.concerns.get(&id) {
            return known.clone();
        }
        // A recursive reference adds nothing.
        self.concerns.insert(id, Concern::NOTHING);
        let hir = self.hir;
        let concern = self.concern_of_expr(&hir[id].body, &Env::default());
        self.concerns.insert(id, concern.clone());
        concern
    }

    /// Returns the events that can affect `value`, which is a class or a function that returns one.
    fn concern_of_value(&mut self, value: &Value<'a>) -> Concern {
        match value {
            Value::Closure(closure) => self.concern_of_expr(closure.code, &closure.env),
            Value::Class(class) => match &**class {
                ClassValue::Form(code, env) | ClassValue::Choice(code, env) => {
                    self.concern_of_expr(code, env)
                }
                ClassValue::Recursive(closure, _) => {
                    self.concern_of_expr(closure.code, &closure.env)
                }
            },
            _ => Concern::ALL,
        }
    }
}

/// For each definition, the events that can affect the class that it returns.
pub(crate) type OfDefinitions = BTreeMap<DefId, Concern>;
