//! Finds the messages whose base classes a class contains.
//!
//! An output is an event at an external location, where no process runs. A class observes it only
//! if it contains the base class of the message, so that unrelated states have no value there.

use std::collections::{BTreeMap, BTreeSet};
use std::ptr::from_ref;

use evc_base::Span;
use evc_hir::{Component, DefId, Expr, ExprKind, Hir, MessageId};
use evc_runtime::{Fault, Header, Loc};

use crate::meaning::{Class, Env, Form, Meaning, Part};
use crate::{Reference, stack};

/// The state of a traversal of classes: the messages found so far, and what has been visited.
#[derive(Default)]
struct Heard<'r> {
    /// If set, the traversal visits only the classes that run at this location.
    at: Option<(&'r Reference, Loc)>,
    /// Whether a visited class uses `Local` to simulate events for another class.
    simulates: bool,
    messages: BTreeSet<MessageId>,
    /// The visited definitions.
    definitions: BTreeSet<DefId>,
    /// The span of each visited class, by its ID.
    classes: BTreeMap<u32, Span>,
    /// The visited definitions, classes and functions, each as its address and the address of its
    /// environment.
    known: BTreeSet<(usize, usize)>,
}

/// Returns the messages whose base classes `exprs` use, directly or through definitions.
pub(crate) fn named_messages<'e>(
    hir: &Hir,
    exprs: impl IntoIterator<Item = &'e Expr>,
) -> BTreeSet<MessageId> {
    let mut heard = Heard::default();
    for expr in exprs {
        heard.visit_expr(hir, expr, &Env::default());
    }
    heard.messages
}

/// Returns whether the class expression `class` uses any of the definitions `defs`.
pub(crate) fn uses_any(
    reference: &Reference,
    class: &Expr,
    env: &Env,
    defs: &BTreeSet<DefId>,
) -> bool {
    let hir = reference.hir();
    let mut heard = Heard::default();
    heard.visit_expr(hir, class, env);
    // Two includes of a file have the same spans. So a span is used only to identify a class that a
    // function has created and that is the value of a variable.
    let has_made = |id: DefId| match reference.global_value(id) {
        Ok(Meaning::Class(class)) => heard.classes.contains_key(&class.id),
        _ => heard.classes.values().any(|place| hir[id].body.span.contains(*place)),
    };
    defs.iter()
        .any(|id| heard.definitions.contains(id) || !heard.classes.is_empty() && has_made(*id))
}

/// Returns the spans of the classes and definitions that the process at `loc` can consist of.
/// Returns `None` if one of them fails to evaluate, or uses `Local` to simulate events.
pub(crate) fn part_spans_at(reference: &Reference, loc: Loc) -> Option<Vec<Span>> {
    stack::with_large_stack_at(loc, || {
        let mut heard = Heard { at: Some((reference, loc)), ..Heard::default() };
        heard.visit_class(reference.hir(), &*reference.main().ok()?);
        for class in reference.offering_classes().ok()?.iter() {
            heard.visit_class(reference.hir(), class);
        }
        (!heard.simulates).then(|| heard.visited_spans(reference.hir()))
    })
}

/// Returns the spans of the classes and definitions that `classes` can consist of, at any location.
pub(crate) fn part_spans_of<'c>(
    reference: &Reference,
    classes: impl Iterator<Item = &'c Part>,
) -> Vec<Span> {
    let mut heard = Heard::default();
    for class in classes {
        heard.visit_class(reference.hir(), class);
    }
    heard.visited_spans(reference.hir())
}

impl Reference {
    /// Returns whether `class` contains the base class of a message with `header`.
    pub(crate) fn listens_to(&self, class: &Class, header: &Header) -> bool {
        let heard = class.heard.get_or_init(|| {
            let mut heard = Heard::default();
            heard.visit_class(&self.program.hir, class);
            heard.messages.into_iter().collect()
        });
        heard.iter().any(|message| self.header(*message) == header)
    }

    /// Returns whether the values of `class` at an output to `loc` with `header` depend on earlier
    /// outputs.
    ///
    /// # Errors
    /// If the class fails to evaluate at such an output.
    pub(crate) fn depends_on_earlier_outputs(
        &self,
        class: &Class,
        loc: Loc,
        header: &Header,
    ) -> Result<bool, Fault> {
        if !self.listens_to(class, header) {
            return Ok(false);
        }
        let any = |parts: &[&Part]| {
            let all = parts.iter().map(|part| self.depends_on_earlier_outputs(part, loc, header));
            Ok(all.collect::<Result<Vec<_>, Fault>>()?.contains(&true))
        };
        match &class.form {
            Form::Null | Form::Base(_) | Form::Verify(_) | Form::Output(_) => Ok(false),
            Form::Compose(_, inputs) | Form::ComposeBags(_, inputs) => {
                any(&inputs.iter().collect::<Vec<_>>())
            }
            Form::Parallel(x, y) | Form::Otherwise(x, y) => any(&[x, y]),
            Form::Default(x, _) => any(&[x]),
            Form::At(x, ls) => {
                Ok(self.is_among(loc, ls, class)? && any(&[&self.inner_class(x, class)?])?)
            }
            Form::OnLoc(inner) => any(&[&self.class_for_location(inner, class, loc)?]),
            Form::Feedback(..)
            | Form::State(..)
            | Form::Delegate(..)
            | Form::Recursive(..)
            | Form::Until(..)
            | Form::Once(_)
            | Form::Prior(_)
            | Form::Skip(_)
            | Form::Simulated(..) => Ok(true),
        }
    }
}

impl Heard<'_> {
    fn visited_spans(&self, hir: &Hir) -> Vec<Span> {
        let bodies = self.definitions.iter().map(|id| hir[*id].body.span);
        bodies.chain(self.classes.values().copied()).collect()
    }

    /// Records a visit of `what` in `env`, and returns whether it is the first.
    fn mark_visited<T>(&mut self, what: &T, env: &Env) -> bool {
        self.known.insert((from_ref(what).addr(), env.address()))
    }

    /// Records the base classes that `expr` uses, following definitions and the values of
    /// variables.
    fn visit_expr(&mut self, hir: &Hir, expr: &Expr, env: &Env) {
        expr.for_each_subexpr(&mut |part| match &part.kind {
            ExprKind::Component(message, Component::Base | Component::Verify) => {
                self.messages.insert(*message);
            }
            ExprKind::Global(id, _) if self.mark_visited(&hir[*id], &Env::default()) => {
                self.definitions.insert(*id);
                self.visit_expr(hir, &hir[*id].body, &Env::default());
            }
            ExprKind::Simulated(..) => self.simulates = true,
            ExprKind::Local(id, _) => {
                if let Some(meaning) = env.get(*id) {
                    self.visit_value(hir, &meaning);
                }
            }
            _ => {}
        });
    }

    /// Visits the classes and closures in `meaning`, the value of a variable.
    fn visit_value(&mut self, hir: &Hir, meaning: &Meaning) {
        match meaning {
            Meaning::Class(class) => self.visit_class(hir, class),
            Meaning::Closure(closure) if self.mark_visited(&*closure.code, &closure.env) => {
                self.visit_expr(hir, &closure.code, &closure.env);
            }
            Meaning::Tuple(parts) | Meaning::Record(_, parts) => {
                for part in parts.iter() {
                    self.visit_value(hir, part);
                }
            }
            Meaning::List(_)
            | Meaning::Bag(_)
            | Meaning::Map(_)
            | Meaning::Operator(..)
            | Meaning::Inl(_)
            | Meaning::Inr(_)
            | Meaning::Data(..)
                if self.at.is_some() =>
            {
                for part in contained_values(meaning) {
                    self.visit_value(hir, part);
                }
            }
            _ => {}
        }
    }

    /// Records `class` and, recursively, the classes and base messages that it consists of.
    fn visit_class(&mut self, hir: &Hir, class: &Class) {
        if !self.mark_visited(class, &class.env) {
            return;
        }
        self.classes.insert(class.id, class.span);
        let env = &class.env;
        match &class.form {
            Form::Null | Form::Output(_) => {}
            Form::Base(message) | Form::Verify(message) => {
                self.messages.insert(*message);
            }
            Form::Compose(_, inputs)
            | Form::Feedback(_, inputs, _)
            | Form::ComposeBags(_, inputs) => {
                for input in inputs {
                    self.visit_class(hir, input);
                }
            }
            Form::State(_, state) => {
                for (_, input) in &state.pairs {
                    self.visit_class(hir, input);
                }
            }
            Form::Parallel(x, y) | Form::Until(x, y) | Form::Otherwise(x, y) => {
                self.visit_class(hir, x);
                self.visit_class(hir, y);
            }
            Form::Once(x) | Form::Prior(x) | Form::Skip(x) | Form::Default(x, _) => {
                self.visit_class(hir, x)
            }
            Form::At(there, locations) => match self.at {
                Some((reference, loc))
                    if reference.is_among(loc, locations, class) == Ok(false) => {}
                Some((reference, _)) if let Ok(inner) = reference.inner_class(there, class) => {
                    self.visit_class(hir, &inner);
                }
                _ => self.visit_expr(hir, &there.class, env),
            },
            Form::Simulated(there, ..) => {
                self.simulates = true;
                self.visit_expr(hir, &there.class, env);
            }
            Form::OnLoc(inner) => self.visit_expr(hir, &inner.function, env),
            Form::Delegate(x, function) => {
                self.visit_class(hir, x);
                self.visit_expr(hir, function, env);
            }
            Form::Recursive(function, value) => {
                self.visit_expr(hir, &function.code, &function.env);
                self.visit_value(hir, value);
            }
        }
    }
}

/// Returns the values directly inside `meaning`: the elements of a collection, or the arguments of
/// a constructor or an operator.
fn contained_values(meaning: &Meaning) -> Vec<&Meaning> {
    match meaning {
        Meaning::List(list) => list.elements().iter().collect(),
        Meaning::Bag(parts) | Meaning::Operator(_, parts) => parts.iter().collect(),
        Meaning::Map(entries) => entries.values().map(|(_, value)| value).collect(),
        Meaning::Inl(part) | Meaning::Inr(part) | Meaning::Data(_, part) => vec![part],
        _ => Vec::new(),
    }
}
