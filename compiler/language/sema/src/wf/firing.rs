//! Approximates the events at which each class produces values.
//!
//! For every class there are two answers, according to the equations of `classes.md` in the manual:
//! the events at which it *may* produce (an over-approximation), and those at which it certainly
//! *does* at least once (an under-approximation). An unknown class, such as an argument, may
//! produce at any event and certainly does at none.

use std::collections::{BTreeMap, BTreeSet};

use crate::hir::{
    ClassForm, Component, DefId, Expr, ExprKind, Header, Hir, LocalId, MessageId, PatKind,
};
use crate::ty::{Con, View};

/// A set of events at one location.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Events {
    /// All events, whatever their header.
    pub(super) any: bool,
    /// Whether the set contains all events only because nothing more precise is known.
    pub(super) unknown: bool,
    /// The events with these headers.
    pub(super) headers: BTreeSet<MessageId>,
    /// The first event.
    pub(super) first: bool,
}

impl Events {
    pub(super) fn none() -> Self {
        Self::default()
    }

    fn all() -> Self {
        Self { any: true, ..Self::default() }
    }

    fn unknown() -> Self {
        Self { any: true, unknown: true, ..Self::default() }
    }

    fn first() -> Self {
        Self { first: true, ..Self::default() }
    }

    fn header(id: MessageId) -> Self {
        Self { headers: [id].into(), ..Self::default() }
    }

    /// Returns whether the set contains no events.
    pub(super) fn is_empty(&self) -> bool {
        !self.any && !self.first && self.headers.is_empty()
    }

    fn union(mut self, other: &Self) -> Self {
        self.any |= other.any;
        self.unknown |= other.unknown;
        self.first |= other.first;
        self.headers.extend(&other.headers);
        self
    }

    /// Returns the intersection of two sets of events, assuming that the first event may have any
    /// header.
    pub(super) fn intersection(&self, other: &Self) -> Self {
        if self.any {
            let unknown = self.unknown && other.any || other.unknown;
            return Self { unknown, ..other.clone() };
        }
        if other.any {
            return self.clone();
        }
        let mut headers: BTreeSet<_> = self.headers.intersection(&other.headers).copied().collect();
        if self.first {
            headers.extend(&other.headers);
        }
        if other.first {
            headers.extend(&self.headers);
        }
        let first = self.first && other.first;
        Self { any: false, unknown: false, headers, first }
    }
}

/// An upper and a lower bound on the events at which a class produces.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Firing {
    /// The class produces at no events outside this set.
    pub(super) may: Events,
    /// The class certainly produces the first time that an event of this set happens.
    pub(super) does: Events,
}

impl Firing {
    /// Returns the bounds for a class that produces at exactly `events`.
    fn exactly(events: Events) -> Self {
        Self { may: events.clone(), does: events }
    }

    /// Returns the bounds for a class that may produce at the events `may`, but certainly at none.
    fn at_most(may: Events) -> Self {
        Self { may, does: Events::none() }
    }

    fn unknown() -> Self {
        Self::at_most(Events::unknown())
    }

    /// Returns the bounds for a class that produces whenever either class does.
    fn union(self, other: &Self) -> Self {
        Self { may: self.may.union(&other.may), does: self.does.union(&other.does) }
    }

    /// Returns the bounds for a class that produces only when both classes do.
    fn intersection(&self, other: &Self) -> Self {
        Self { may: self.may.intersection(&other.may), does: self.does.intersection(&other.does) }
    }

    /// Returns the bounds for a class that is either `self` or `other`, when it is unknown which.
    fn join_alternatives(self, other: &Self) -> Self {
        Self { may: self.may.union(&other.may), does: self.does.intersection(&other.does) }
    }
}

/// Whether a function returns an empty bag for all arguments, a non-empty bag for all arguments, or
/// either.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Bag {
    Empty,
    Full,
    Unknown,
}

/// Computes at which events classes produce, and caches the results for definitions.
pub(super) struct Firings<'h> {
    hir: &'h Hir,
    /// The values of local definitions.
    locals: BTreeMap<LocalId, &'h Expr>,
    /// The results for the class arguments of the functions that are being analysed, by parameter.
    bound: BTreeMap<LocalId, Firing>,
    done: BTreeMap<DefId, Firing>,
    /// The definitions that are being analysed.
    open: BTreeSet<DefId>,
    /// How many more steps the current query may take.
    left: u32,
}

/// The maximum number of expressions that one query visits. Functions are unfolded at every
/// application, which could take exponential time. Expressions beyond the limit count as unknown.
const STEPS_MAX: u32 = 10_000;

impl<'h> Firings<'h> {
    /// Creates the analysis for the classes of `hir`.
    pub(super) fn new(hir: &'h Hir) -> Self {
        let mut locals = BTreeMap::new();
        let mut collect = |expr: &'h Expr| {
            if let ExprKind::Let(pat, value, _) = &expr.kind
                && let PatKind::Var(id) = pat.kind
            {
                locals.insert(id, &**value);
            }
        };
        for def in &hir.defs {
            def.body.for_each_subexpr(&mut collect);
        }
        if let Some(main) = &hir.main {
            main.for_each_subexpr(&mut collect);
        }
        for enable in &hir.enables {
            enable.class.for_each_subexpr(&mut collect);
        }
        let (bound, done, open) = Default::default();
        Self { hir, locals, bound, done, open, left: 0 }
    }

    /// Returns bounds on the events at which the class `expr` produces, with a fresh budget of
    /// steps.
    pub(super) fn firing_of(&mut self, expr: &'h Expr) -> Firing {
        self.left = STEPS_MAX;
        self.analyse_class(expr)
    }

    /// Uses up one step of the budget. Returns `false` if none was left.
    fn consume_step(&mut self) -> bool {
        let left = self.left.checked_sub(1);
        self.left = left.unwrap_or(0);
        left.is_some()
    }

    /// Returns bounds on the events at which the class `expr` produces, within the remaining budget
    /// of steps.
    fn analyse_class(&mut self, expr: &'h Expr) -> Firing {
        if !self.consume_step() {
            return Firing::unknown();
        }
        match &expr.kind {
            ExprKind::Component(id, Component::Base | Component::Verify) => {
                self.analyse_base_class(*id)
            }
            ExprKind::Compose(function, inputs, prior) => {
                if prior.as_ref().is_some_and(|prior| prior.default.is_none()) {
                    return Firing::default();
                }
                self.analyse_composition(function, inputs)
            }
            ExprKind::State(..) => Firing::exactly(Events::all()),
            ExprKind::Parallel(left, right) | ExprKind::Otherwise(left, right) => {
                let left = self.analyse_class(left);
                left.union(&self.analyse_class(right))
            }
            ExprKind::At(class, places) => match &places.kind {
                ExprKind::Bag(places) if places.is_empty() => Firing::default(),
                _ => Firing::at_most(self.analyse_class(class).may),
            },
            ExprKind::Delegate(class, function) => self.analyse_delegation(class, function),
            ExprKind::Until(class, _) | ExprKind::Wait(_, class) => self.analyse_class(class),
            ExprKind::Default(class, bag) => {
                let class = self.analyse_class(class);
                match self.result_emptiness(bag) {
                    Bag::Empty => class,
                    Bag::Full => Firing::exactly(Events::all()),
                    Bag::Unknown => Firing { may: Events::all(), does: class.does },
                }
            }
            ExprKind::Form(form, inner) => self.analyse_unary_form(*form, inner),
            ExprKind::Null => Firing::default(),
            ExprKind::If(_, yes, no) => {
                let yes = self.analyse_class(yes);
                yes.join_alternatives(&self.analyse_class(no))
            }
            ExprKind::Case(_, arms) => {
                let firings: Vec<_> = arms.iter().map(|(_, arm)| self.analyse_class(arm)).collect();
                let one_of = firings.into_iter().reduce(|all, arm| all.join_alternatives(&arm));
                one_of.unwrap_or_else(Firing::unknown)
            }
            ExprKind::Let(_, _, body) | ExprKind::LetRec(_, _, body) => self.analyse_class(body),
            _ => self.analyse_name_or_call(expr),
        }
    }

    /// Returns the events at which the base class of the message `id` produces.
    fn analyse_base_class(&self, id: MessageId) -> Firing {
        match &self.hir[id].header {
            Header::Literal(_) => Firing::exactly(Events::header(id)),
            // At run time, another message may have the same header.
            Header::Computed(_) => Firing { may: Events::unknown(), does: Events::header(id) },
        }
    }

    /// Returns when `function o inputs` produces: when all `inputs` produce and `function` returns
    /// a non-empty bag.
    fn analyse_composition(&mut self, function: &'h Expr, inputs: &'h [Expr]) -> Firing {
        let given = inputs.iter().fold(Firing::exactly(Events::all()), |all, input| {
            let input = self.analyse_class(input);
            all.intersection(&input)
        });
        match self.result_emptiness(function) {
            Bag::Empty => Firing::default(),
            Bag::Full => given,
            Bag::Unknown => Firing::at_most(given.may),
        }
    }

    /// Returns when a class form with one argument, such as `Once(inner)`, produces.
    fn analyse_unary_form(&mut self, form: ClassForm, inner: &'h Expr) -> Firing {
        match form {
            ClassForm::Once => {
                let firing = self.analyse_class(inner);
                if firing.does.any { Firing::exactly(Events::first()) } else { firing }
            }
            ClassForm::Prior => {
                let firing = self.analyse_class(inner);
                if firing.may.is_empty() { firing } else { Firing::at_most(Events::all()) }
            }
            ClassForm::Skip => {
                let mut firing = self.analyse_class(inner);
                firing.may.first = false;
                firing.does.first = false;
                firing
            }
            ClassForm::Output => match self.result_emptiness(inner) {
                Bag::Empty => Firing::default(),
                Bag::Full => Firing::exactly(Events::first()),
                Bag::Unknown => Firing::at_most(Events::first()),
            },
            ClassForm::OnLoc => Firing::at_most(self.analyse_function_result(inner).may),
        }
    }

    /// Returns when `class >>= function` produces. A spawned class can produce from the event that
    /// starts it, which counts as its first event.
    fn analyse_delegation(&mut self, class: &'h Expr, function: &'h Expr) -> Firing {
        let spawned = self.analyse_function_result(function).may;
        let spawning = self.analyse_class(class).may;
        if spawning.is_empty() {
            return Firing::default();
        }
        let mut may = Events { first: spawned.first && spawning.first, ..spawned.clone() };
        if spawned.first {
            may = may.union(&spawning);
        }
        Firing::at_most(may)
    }

    /// Returns when the class that `function` returns for an unknown argument produces.
    fn analyse_function_result(&mut self, function: &'h Expr) -> Firing {
        let (head, args) = function.head_and_args();
        self.analyse_application(head, &args, 1)
    }

    /// Returns when the class `expr` produces, where `expr` is a name or a function application.
    fn analyse_name_or_call(&mut self, expr: &'h Expr) -> Firing {
        let (head, args) = expr.head_and_args();
        self.analyse_application(head, &args, 0)
    }

    /// Returns when the class produces that results from applying `head` to `args` and then to
    /// `more` unknown arguments. Resolves `head` if it is a name.
    fn analyse_application(&mut self, head: &'h Expr, args: &[&'h Expr], more: usize) -> Firing {
        let hir = self.hir;
        match &head.kind {
            ExprKind::Global(id, _) => {
                if args.is_empty()
                    && let Some(done) = self.done.get(id)
                {
                    return done.clone();
                }
                if !self.open.insert(*id) {
                    return Firing::unknown();
                }
                let firing = self.analyse_function_body(&hir[*id].body, args, more);
                self.open.remove(id);
                if args.is_empty() {
                    self.done.insert(*id, firing.clone());
                }
                firing
            }
            ExprKind::Local(id, _) => match (self.bound.get(id), self.locals.get(id)) {
                (Some(bound), _) if args.is_empty() => bound.clone(),
                (_, Some(value)) => {
                    let value: &'h Expr = value;
                    self.analyse_function_body(value, args, more)
                }
                _ => Firing::unknown(),
            },
            ExprKind::Lambda(..) | ExprKind::ClassRec(..) => {
                self.analyse_function_body(head, args, more)
            }
            _ => Firing::unknown(),
        }
    }

    /// Returns when the class produces that the body `function` yields for `args` and `more`
    /// unknown arguments. Binds each parameter that receives a class.
    fn analyse_function_body(
        &mut self,
        function: &'h Expr,
        args: &[&'h Expr],
        more: usize,
    ) -> Firing {
        match (&function.kind, args) {
            (ExprKind::Lambda(pat, body), [arg, rest @ ..]) => {
                let is_class = matches!(self.hir.types.view(arg.ty), View::Con(Con::Class, _));
                if let (PatKind::Var(id), true) = (&pat.kind, is_class) {
                    let firing = self.analyse_class(arg);
                    let outer = self.bound.insert(*id, firing);
                    let result = self.analyse_function_body(body, rest, more);
                    match outer {
                        Some(outer) => self.bound.insert(*id, outer),
                        None => self.bound.remove(id),
                    };
                    return result;
                }
                self.analyse_function_body(body, rest, more)
            }
            (ExprKind::Lambda(_, body), []) if more > 0 => {
                self.analyse_function_body(body, &[], more - 1)
            }
            (ExprKind::Let(_, _, body) | ExprKind::LetRec(_, _, body), _) => {
                self.analyse_function_body(body, args, more)
            }
            (ExprKind::ClassRec(_, class, next), _) if args.len() + more == 1 => {
                self.analyse_recursive_class(class, next)
            }
            (_, []) if more == 0 => self.analyse_class(function),
            (_, []) => {
                let (head, inner) = function.head_and_args();
                if inner.is_empty() && matches!(head.kind, ExprKind::Error) {
                    return Firing::unknown();
                }
                match head.kind {
                    ExprKind::Global(..) | ExprKind::Local(..) => {
                        self.analyse_application(head, &inner, more)
                    }
                    _ => Firing::unknown(),
                }
            }
            _ => Firing::unknown(),
        }
    }

    /// Returns when `classrec F p = X || Y >>= F` produces, where `class` is `X` and `next` is `Y`.
    /// Each sub-process runs `X`, and the later ones start at events of `Y`.
    fn analyse_recursive_class(&mut self, class: &'h Expr, next: &'h Expr) -> Firing {
        let class = self.analyse_class(class);
        let mut may = class.may.clone();
        if class.may.first {
            may = may.union(&self.analyse_class(next).may);
        }
        Firing { may, does: class.does }
    }

    /// Returns whether the bag that `function` returns is always empty, never empty, or unknown.
    fn result_emptiness(&mut self, function: &'h Expr) -> Bag {
        if !self.consume_step() {
            return Bag::Unknown;
        }
        let hir = self.hir;
        let body = function.strip_lambdas().0;
        match &body.kind {
            ExprKind::Bag(elements) if elements.is_empty() => Bag::Empty,
            ExprKind::Bag(_) => Bag::Full,
            ExprKind::Let(_, _, body) | ExprKind::LetRec(_, _, body) => self.result_emptiness(body),
            ExprKind::If(_, yes, no) => {
                let yes = self.result_emptiness(yes);
                if yes == self.result_emptiness(no) { yes } else { Bag::Unknown }
            }
            ExprKind::Global(..) | ExprKind::Local(..) | ExprKind::Apply(..) => {
                let (head, args) = body.head_and_args();
                let value = match &head.kind {
                    ExprKind::Global(id, _) if self.open.insert(*id) => {
                        let value = &hir[*id].body;
                        let bag = self.result_emptiness_after(value, args.len());
                        self.open.remove(id);
                        return bag;
                    }
                    ExprKind::Local(id, _) => self.locals.get(id).copied(),
                    _ => None,
                };
                value.map_or(Bag::Unknown, |value| self.result_emptiness_after(value, args.len()))
            }
            _ => Bag::Unknown,
        }
    }

    /// Like `result_emptiness`, but the result is unknown if `function` has fewer than `args`
    /// lambda parameters.
    fn result_emptiness_after(&mut self, function: &'h Expr, args: usize) -> Bag {
        if function.strip_lambdas().1 < args {
            Bag::Unknown
        } else {
            self.result_emptiness(function)
        }
    }
}
