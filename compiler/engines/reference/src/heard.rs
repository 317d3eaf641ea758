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

/// The messages found, and what was visited.
#[derive(Default)]
struct Heard<'r> {
    /// The location whose parts are visited, if those of other locations are left out.
    at: Option<(&'r Reference, Loc)>,
    /// Whether a visited class makes up events for another one.
    simulates: bool,
    messages: BTreeSet<MessageId>,
    /// The visited definitions.
    definitions: BTreeSet<DefId>,
    /// The visited classes, by their numbers, with their places.
    classes: BTreeMap<u32, Span>,
    /// The visited definitions, classes and functions, by their addresses and those of their
    /// environments.
    known: BTreeSet<(usize, usize)>,
}

/// The messages whose base classes some expressions use, directly or through definitions.
pub(crate) fn named_messages<'e>(
    hir: &Hir,
    exprs: impl IntoIterator<Item = &'e Expr>,
) -> BTreeSet<MessageId> {
    let mut heard = Heard::default();
    exprs.into_iter().for_each(|expr| heard.expr(hir, expr, &Env::default()));
    heard.messages
}

/// Whether the class of an expression uses any of the definitions `defs`.
pub(crate) fn uses_any(
    reference: &Reference,
    class: &Expr,
    env: &Env,
    defs: &BTreeSet<DefId>,
) -> bool {
    let hir = reference.hir();
    let mut heard = Heard::default();
    heard.expr(hir, class, env);
    // Two includes of a file have the same places. So a place only identifies a class that a
    // function has made, and that is the value of a variable.
    let has_made = |id: DefId| match reference.global(id) {
        Ok(Meaning::Class(class)) => heard.classes.contains_key(&class.id),
        _ => heard.classes.values().any(|place| hir[id].body.span.contains(*place)),
    };
    defs.iter()
        .any(|id| heard.definitions.contains(id) || !heard.classes.is_empty() && has_made(*id))
}

/// The places of the classes and definitions that the process of a location can consist of; `None`
/// if one of them faults, or makes up events for another one.
pub(crate) fn parts_at(reference: &Reference, loc: Loc) -> Option<Vec<Span>> {
    stack::ample_at(loc, || {
        let mut heard = Heard { at: Some((reference, loc)), ..Heard::default() };
        heard.class(reference.hir(), &*reference.main().ok()?);
        reference.offering().ok()?.iter().for_each(|class| heard.class(reference.hir(), class));
        (!heard.simulates).then(|| heard.places(reference.hir()))
    })
}

/// The places of the classes and definitions that some classes can consist of, at any location.
pub(crate) fn places_in<'c>(
    reference: &Reference,
    classes: impl Iterator<Item = &'c Part>,
) -> Vec<Span> {
    let mut heard = Heard::default();
    classes.for_each(|class| heard.class(reference.hir(), class));
    heard.places(reference.hir())
}

impl Reference {
    /// Whether a class contains the base class of a message.
    pub(crate) fn hears(&self, class: &Class, header: &Header) -> bool {
        let heard = class.heard.get_or_init(|| {
            let mut heard = Heard::default();
            heard.class(&self.program.hir, class);
            heard.messages.into_iter().collect()
        });
        heard.iter().any(|message| self.header(*message) == header)
    }

    /// Whether the values of a class at an output with that header depend on earlier outputs.
    ///
    /// # Errors
    /// The fault of the class at such an output.
    pub(crate) fn remembers(
        &self,
        class: &Class,
        loc: Loc,
        header: &Header,
    ) -> Result<bool, Fault> {
        if !self.hears(class, header) {
            return Ok(false);
        }
        let any = |parts: &[&Part]| {
            let all = parts.iter().map(|part| self.remembers(part, loc, header));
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
                Ok(self.is_among(loc, ls, class)? && any(&[&self.there(x, class)?])?)
            }
            Form::OnLoc(inner) => any(&[&self.on_loc(inner, class, loc)?]),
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
    fn places(&self, hir: &Hir) -> Vec<Span> {
        let bodies = self.definitions.iter().map(|id| hir[*id].body.span);
        bodies.chain(self.classes.values().copied()).collect()
    }

    /// Whether this is the first visit.
    fn is_new<T>(&mut self, what: &T, env: &Env) -> bool {
        self.known.insert((from_ref(what).addr(), env.address()))
    }

    fn expr(&mut self, hir: &Hir, expr: &Expr, env: &Env) {
        expr.each(&mut |part| match &part.kind {
            ExprKind::Component(message, Component::Base | Component::Verify) => {
                self.messages.insert(*message);
            }
            ExprKind::Global(id, _) if self.is_new(&hir[*id], &Env::default()) => {
                self.definitions.insert(*id);
                self.expr(hir, &hir[*id].body, &Env::default());
            }
            ExprKind::Simulated(..) => self.simulates = true,
            ExprKind::Local(id, _) => {
                env.get(*id).into_iter().for_each(|meaning| self.meaning(hir, &meaning));
            }
            _ => {}
        });
    }

    /// The value of a variable, if it can be a class or create one.
    fn meaning(&mut self, hir: &Hir, meaning: &Meaning) {
        match meaning {
            Meaning::Class(class) => self.class(hir, class),
            Meaning::Closure(closure) if self.is_new(&*closure.code, &closure.env) => {
                self.expr(hir, &closure.code, &closure.env);
            }
            Meaning::Tuple(parts) | Meaning::Record(_, parts) => {
                parts.iter().for_each(|part| self.meaning(hir, part));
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
                contents(meaning).into_iter().for_each(|part| self.meaning(hir, part));
            }
            _ => {}
        }
    }

    fn class(&mut self, hir: &Hir, class: &Class) {
        if !self.is_new(class, &class.env) {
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
                inputs.iter().for_each(|input| self.class(hir, input));
            }
            Form::State(_, state) => {
                state.pairs.iter().for_each(|(_, input)| self.class(hir, input));
            }
            Form::Parallel(x, y) | Form::Until(x, y) | Form::Otherwise(x, y) => {
                self.class(hir, x);
                self.class(hir, y);
            }
            Form::Once(x) | Form::Prior(x) | Form::Skip(x) | Form::Default(x, _) => {
                self.class(hir, x)
            }
            Form::At(there, locations) => match self.at {
                Some((reference, loc))
                    if reference.is_among(loc, locations, class) == Ok(false) => {}
                Some((reference, _)) if let Ok(inner) = reference.there(there, class) => {
                    self.class(hir, &inner);
                }
                _ => self.expr(hir, &there.class, env),
            },
            Form::Simulated(there, ..) => {
                self.simulates = true;
                self.expr(hir, &there.class, env);
            }
            Form::OnLoc(inner) => self.expr(hir, &inner.function, env),
            Form::Delegate(x, function) => {
                self.class(hir, x);
                self.expr(hir, function, env);
            }
            Form::Recursive(function, value) => {
                self.expr(hir, &function.code, &function.env);
                self.meaning(hir, value);
            }
        }
    }
}

/// The values in a collection, in a constructor, or in the arguments of an operator.
fn contents(meaning: &Meaning) -> Vec<&Meaning> {
    match meaning {
        Meaning::List(list) => list.elements().iter().collect(),
        Meaning::Bag(parts) | Meaning::Operator(_, parts) => parts.iter().collect(),
        Meaning::Map(entries) => entries.values().map(|(_, value)| value).collect(),
        Meaning::Inl(part) | Meaning::Inr(part) | Meaning::Data(_, part) => vec![part],
        _ => Vec::new(),
    }
}
