//! Evaluates single definitions of a specification: their values, and classes at events that are
//! given one by one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_base::{SourceMap, Span};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{DefId, Expr, ExprKind, Hir, PatKind};
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Header, Loc, Site, Value};

use crate::class::memo_key;
use crate::meaning::{Bag, Class, Form, Meaning, Part, State};
use crate::past::{Here, Key, Known, Order, Past, What};
use crate::{Reference, Unusable, stack};

/// A class at one location, with the events there so far.
#[derive(Clone, Debug)]
pub struct Watch {
    reference: Reference,
    class: Part,
    /// The type of its values.
    ty: TyId,
    /// The name and type of each state in the specification, by span.
    states: Arc<BTreeMap<Span, (Option<String>, TyId)>>,
    past: Past,
}

/// A bag of values. An element is `None` if it has no run-time representation, such as a class.
pub type Values = Vec<Option<Value>>;

/// The result of a class at an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seen {
    /// The bag that it produces.
    pub bag: Values,
    /// The states in the class after the event.
    pub states: Vec<StateValues>,
}

/// The content of a `State` or `Memory`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateValues {
    /// The name of the class in the specification.
    pub name: Option<String>,
    /// The source location of the class.
    pub site: Site,
    /// The states: one, unless several transitions fire at one event.
    pub values: Values,
}

impl Reference {
    /// Creates an evaluator for the definitions of an error-free specification, ignoring its main
    /// class. A parameter may lack a value if no evaluation needs it.
    ///
    /// # Errors
    /// If a value is not of the type of its parameter.
    pub fn definitions(
        hir: &Hir,
        sources: &SourceMap,
        params: &[Option<Value>],
    ) -> Result<Self, Unusable> {
        let reference = Self::with_values(hir, sources, params)?;
        // No evaluation uses a message whose header needs a missing value.
        let unknown = || Header::new([]);
        let header = |message| reference.compute_header(message).unwrap_or_else(|_| unknown());
        let headers = hir.messages.iter().map(header).collect();
        reference.program.headers.get_or_init(|| headers);
        Ok(reference)
    }

    /// The value of a definition; `None` for classes and propositions.
    ///
    /// # Errors
    /// If its evaluation fails.
    ///
    /// # Panics
    /// If the id comes from another tree.
    pub fn value(&self, definition: DefId) -> Result<Option<Value>, Fault> {
        let def = &self.program.hir[definition];
        let meaning = stack::with_large_stack(|| self.global_value(definition))?;
        Ok(self.export_with_fallback(&meaning, def.scheme.ty, def.span))
    }

    /// Starts to watch the class `definition` at `loc`, and also returns its initial states.
    /// Returns `None` if the definition is not a class. If `is_outside` is set, `loc` is a client,
    /// which receives outputs.
    ///
    /// # Errors
    /// If an initial state fails to evaluate.
    ///
    /// # Panics
    /// If the id comes from another tree.
    pub fn watch(
        &self,
        definition: DefId,
        loc: Loc,
        is_outside: bool,
    ) -> Result<Option<(Watch, Vec<StateValues>)>, Fault> {
        let types = &self.program.hir.types;
        let View::Con(Con::Class, [ty]) = types.view(self.program.hir[definition].scheme.ty) else {
            return Ok(None);
        };
        let Meaning::Class(class) = stack::with_large_stack(|| self.global_value(definition))?
        else {
            return Ok(None);
        };
        let past = Past::new(loc).with_outside(is_outside);
        let states = Arc::new(state_declarations(&self.program.hir));
        let watch = Watch { reference: self.clone(), class, ty: *ty, states, past };
        let found = stack::with_large_stack(|| {
            self.check_initial_states(&watch.class, loc)?;
            watch.collect_states(None)
        });
        Ok(Some((watch, found?)))
    }

    /// Returns the values of the states on which offers depend, after the last event of `past`.
    pub(crate) fn offer_state_values(&self, past: &Past) -> Result<Vec<StateValues>, Fault> {
        let hir = &self.program.hir;
        let named = Arc::new(state_declarations(hir));
        let mut found = Vec::<StateValues>::new();
        for (class, enable) in self.offering_classes()?.iter().zip(&hir.enables) {
            let reference = self.clone();
            let class = class.clone();
            let ty = enable.class.ty;
            let watch = Watch { reference, class, ty, states: named.clone(), past: past.clone() };
            for state in
                stack::with_large_stack(|| watch.collect_states(past.len().checked_sub(1)))?
            {
                if found.iter().all(|known| known.site != state.site) {
                    found.push(state);
                }
            }
        }
        Ok(found)
    }

    /// Converts `meaning` to an external value of type `ty`, or by its shape alone if that fails.
    fn export_with_fallback(&self, meaning: &Meaning, ty: TyId, span: Span) -> Option<Value> {
        self.export_value(meaning, ty, span).or_else(|| self.export_untyped(meaning))
    }
}

impl Watch {
    /// Handles `msg` as the next event, and returns the values and states of the class.
    ///
    /// # Errors
    /// If the event fails at run time. It then has no effect.
    pub fn receive(&mut self, msg: Msg) -> Result<Seen, Fault> {
        let class = self.class.clone();
        let order = self.past.full_order();
        let evaluate = |here: &mut Here<'_>, e| {
            let bag = here.class_values(&class, &order, e)?;
            here.has_halted(&class, &order, e + 1)?;
            Ok((bag, e))
        };
        let (bag, e) = self.past.try_add_event(&self.reference, msg, evaluate)?;
        let states = stack::with_large_stack(|| self.collect_states(Some(e)))?;
        Ok(Seen { bag: self.export_bag(&bag, self.ty, self.class.span), states })
    }

    fn export_bag(&self, bag: &Bag, ty: TyId, span: Span) -> Values {
        bag.iter().map(|meaning| self.reference.export_with_fallback(meaning, ty, span)).collect()
    }

    /// Returns the values of all states in the class after the event `after`, or before the first
    /// event if it is `None`.
    fn collect_states(&self, after: Option<usize>) -> Result<Vec<StateValues>, Fault> {
        let mut walk = Walk { watch: self, after, seen: BTreeSet::new(), found: Vec::new() };
        walk.visit_class(&self.class, &self.past.full_order())?;
        Ok(walk.found)
    }
}

/// A traversal that collects the states in a class. The states in a state's inputs are listed
/// before the state itself.
struct Walk<'w> {
    watch: &'w Watch,
    /// The event after which the states are collected.
    after: Option<usize>,
    seen: BTreeSet<Key>,
    found: Vec<StateValues>,
}

impl Walk<'_> {
    fn visit_class(&mut self, class: &Class, o: &Arc<Order>) -> Result<(), Fault> {
        let reference = &self.watch.reference;
        if !self.seen.insert(memo_key(class, o, What::After)) {
            return Ok(());
        }
        match &class.form {
            Form::Null | Form::Base(_) | Form::Verify(_) | Form::Output(_) => Ok(()),
            Form::Compose(_, inputs)
            | Form::Feedback(_, inputs, _)
            | Form::ComposeBags(_, inputs) => {
                inputs.iter().try_for_each(|input| self.visit_class(input, o))
            }
            Form::State(_, state) => {
                state.pairs.iter().try_for_each(|(_, input)| self.visit_class(input, o))?;
                self.collect_state(state, class, o)
            }
            Form::Parallel(x, y) | Form::Until(x, y) | Form::Otherwise(x, y) => {
                self.visit_class(x, o)?;
                self.visit_class(y, o)
            }
            Form::Once(x) | Form::Prior(x) | Form::Skip(x) | Form::Default(x, _) => {
                self.visit_class(x, o)
            }
            Form::At(x, ls) if reference.is_among(o.loc, ls, class)? => {
                self.visit_class(&*reference.inner_class(x, class)?, o)
            }
            Form::At(..) => Ok(()),
            Form::OnLoc(inner) => {
                self.visit_class(&*reference.class_for_location(inner, class, o.loc)?, o)
            }
            Form::Simulated(x, loc, header) => self.visit_class(
                &*reference.inner_class(x, class)?,
                &reference.simulated_ordering(loc, header, class, o)?,
            ),
            Form::Delegate(x, _) => {
                self.visit_class(x, o)?;
                self.visit_subprocesses(class, o)
            }
            Form::Recursive(..) => self.visit_subprocesses(class, o),
        }
    }

    /// Visits the sub-processes that `class` has started and that still run.
    fn visit_subprocesses(&mut self, class: &Class, o: &Arc<Order>) -> Result<(), Fault> {
        let Some(Known::Copies(copies)) = self.last_memoized(class, o, What::Copies) else {
            return Ok(());
        };
        copies.iter().try_for_each(|copy| {
            self.visit_class(&copy.class, &copy.order)?;
            copy.starter.iter().try_for_each(|starter| self.visit_class(starter, &copy.order))
        })
    }

    /// Returns the memoized result `what` of `class` at the last event that it saw.
    fn last_memoized(&self, class: &Class, o: &Arc<Order>, what: What) -> Option<Known> {
        self.watch.past.memoized(self.last_seen_event(class, o)?, &memo_key(class, o, what))
    }

    /// Returns the last event that `class` saw, up to and including the event `after`.
    fn last_seen_event(&self, class: &Class, o: &Order) -> Option<usize> {
        let past = &self.watch.past;
        let after = self.after?;
        let sees = |e: &usize| {
            let hears = |msg: &Msg| self.watch.reference.listens_to(class, &msg.header);
            past.message_at(o, *e).is_some_and(|msg| !past.is_outside || hears(msg))
        };
        (o.from..after + 1).rev().find(sees)
    }

    /// Adds the current values of `state` to the result. A state in a halted part is omitted.
    fn collect_state(&mut self, state: &State, class: &Class, o: &Arc<Order>) -> Result<(), Fault> {
        // The history of a client starts with the first relevant message.
        let seen =
            if self.watch.past.is_outside { self.last_seen_event(class, o) } else { self.after };
        let states = match seen {
            None => [self.watch.reference.initial_state(state, class, o.loc)?].into(),
            Some(_) => match self.last_memoized(class, o, What::After) {
                Some(Known::Bag(states)) => states,
                _ => return Ok(()),
            },
        };
        let Some((name, ty)) = self.watch.states.get(&class.span) else { return Ok(()) };
        let values = self.watch.export_bag(&states, *ty, class.span);
        let site = self.watch.reference.site(class.span);
        self.found.push(StateValues { name: name.clone(), site, values });
        Ok(())
    }
}

/// Returns the name and type of each state in the specification, by span.
fn state_declarations(hir: &Hir) -> BTreeMap<Span, (Option<String>, TyId)> {
    let mut found = BTreeMap::new();
    let mut add = |expr: &Expr, name: Option<&str>| {
        if let (ExprKind::State(..), View::Con(_, [ty])) = (&expr.kind, hir.types.view(expr.ty)) {
            found.entry(expr.span).or_insert_with(|| (name.map(str::to_owned), *ty));
        }
    };
    for def in &hir.defs {
        add(innermost_body(&def.body), Some(&def.name));
        def.body.for_each_subexpr(&mut |expr| {
            if let ExprKind::Let(pat, value, _) = &expr.kind
                && let PatKind::Var(local) = pat.kind
            {
                add(innermost_body(value), Some(&hir[local].name));
            }
            add(expr, None);
        });
    }
    found
}

/// Strips the leading lambdas and local definitions from `expr`.
fn innermost_body(mut expr: &Expr) -> &Expr {
    while let ExprKind::Lambda(_, body) | ExprKind::Let(_, _, body) | ExprKind::LetRec(_, _, body) =
        &expr.kind
    {
        expr = body;
    }
    expr
}
