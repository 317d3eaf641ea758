//! Decides whether an argument of a class is a key: a value that only selects an instance.
//!
//! A key is passed on and compared for equality with data, as `n` is in
//! `class Votes n = (\slf. \(m, v). if m = n then {v} else {}) o vote'base`. So the instances for
//! the values that occur react to something, and one more instance stands for all others. An
//! argument with which the text computes, or which it stores, can make a difference for any value.
//!
//! Data are the parts of messages and parameters, because searches see these. A key that is
//! compared with a literal, such as the first value of a state, needs an instance for it. A class
//! that computes, such as a counter, has yet other values. If a key is compared with them, searches
//! have to observe that class, too. `interpretation` finds which parts of a value are which.
//!
//! A key with parts may equal a value that occurs nowhere although all its parts do. `composition`
//! finds the types for which that is so, and `values` lists what is tried for a key.

mod composition;
mod interpretation;
mod origin;
mod unused;
mod values;

use std::collections::{BTreeMap, BTreeSet};
use std::ptr::from_ref;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Builtin, ClassForm, Expr, ExprKind, Hir, LocalId, Pat, PatKind};
use evc_reference::constructor::{Constructor, Instruction};
use evc_runtime::Value;

pub(crate) use self::composition::Composed;
use self::interpretation::{Interpreter, Variables, fields, primitive};
use self::origin::{Origin, Part};
pub(crate) use self::values::{Choice, KeyValues, TooMany, all_values};
use crate::step::Observed;

/// The primitives of the library that only compare their first argument.
const LOOKUPS: [&str; 2] = ["map-find", "map-remove"];

/// The values beside data with which a key may be compared.
#[derive(Clone, Debug)]
pub(crate) struct Compared {
    pub(crate) literals: BTreeSet<Value>,
    /// The classes that compute the others.
    pub(crate) classes: Vec<Observed>,
    /// The variables whose values contain the key, or a part of it.
    pub(crate) carriers: BTreeSet<LocalId>,
}

/// The variables around a key.
pub(crate) struct Scope<'a> {
    /// The variables of the quantifiers.
    pub(crate) quantified: &'a [LocalId],
    /// Those for which the text lists values, with these values.
    pub(crate) listed: &'a BTreeMap<LocalId, Vec<Value>>,
}

/// The flow of a key through the text.
struct Flow<'h> {
    hir: &'h Hir,
    interpreter: Interpreter<'h>,
    /// Whether the key is an integer, a string or a token. For any other key, a literal counts as
    /// computed.
    is_atom: bool,
    /// The variables whose values contain the key, or a part of it.
    carriers: BTreeSet<LocalId>,
    /// The variables of quantifiers and of predicates. An equation passes the key on to them.
    quantified: BTreeSet<LocalId>,
    /// The variables whose values depend on an argument, such as a class that a helper gets.
    dependent: BTreeSet<LocalId>,
    /// The origins of the values of variables.
    origins: Variables<'h>,
    /// The literals with which the key is compared.
    literals: BTreeSet<Value>,
    /// The values of the variables that `let` binds.
    definitions: BTreeMap<LocalId, &'h Expr>,
    /// The addresses of the functions whose bodies this pass has visited.
    followed: BTreeSet<usize>,
    /// The functions whose parameters this pass has marked, each with the origins of its arguments.
    fed: BTreeSet<(usize, Vec<Origin<'h>>)>,
    /// The computing classes whose values count as data, if that is allowed.
    observed: Option<BTreeSet<Observed>>,
    /// Whether the expressions begin a class later than at the first event, or on other events.
    /// That class then has other values than a search would observe.
    has_late_classes: bool,
}

/// If some expressions use a variable only as a key, returns with what they may compare it.
pub(crate) fn as_key<'h>(
    hir: &'h Hir,
    variable: LocalId,
    scope: &Scope<'_>,
    exprs: &[&'h Expr],
) -> Option<Compared> {
    let origin = |value: &Value| match value {
        Value::Int(_) | Value::Str(_) | Value::Tok(_) => Origin::literal(value.clone()),
        _ => Origin::computed(),
    };
    let listed = |(id, values): (&LocalId, &Vec<Value>)| (*id, values.iter().map(origin).collect());
    let compared = |observed| {
        let mut flow = Flow {
            hir,
            interpreter: Interpreter::new(hir),
            is_atom: matches!(
                hir.types.view(hir[variable].scheme.ty),
                View::Con(Con::Int | Con::Nat | Con::String | Con::Tok, _)
            ),
            carriers: [variable].into(),
            quantified: scope.quantified.iter().copied().collect(),
            dependent: BTreeSet::new(),
            origins: scope.listed.iter().map(listed).collect(),
            literals: BTreeSet::new(),
            definitions: BTreeMap::new(),
            followed: BTreeSet::new(),
            fed: BTreeSet::new(),
            observed,
            has_late_classes: false,
        };
        let is_key = flow.is_key(exprs) && !(flow.observed.is_some() && flow.has_late_classes);
        let classes = flow.observed.into_iter().flatten().collect();
        is_key.then_some(Compared { literals: flow.literals, classes, carriers: flow.carriers })
    };
    compared(None).or_else(|| compared(Some(BTreeSet::new())))
}

impl<'h> Flow<'h> {
    /// Whether some expressions only compare the key.
    fn is_key(&mut self, exprs: &[&'h Expr]) -> bool {
        // What one pass learns of a variable may concern a use that it has left behind.
        loop {
            let known = self.size();
            self.followed.clear();
            self.fed.clear();
            if !exprs.iter().all(|expr| self.only_compares(expr)) {
                return false;
            }
            if self.size() == known {
                return true;
            }
        }
    }

    /// How much is known of the variables.
    fn size(&self) -> usize {
        let sources: usize = self.origins.values().map(Origin::size).sum();
        self.carriers.len() + self.quantified.len() + self.dependent.len() + sources
    }

    /// Whether an expression does nothing with the key but to compare it.
    fn only_compares(&mut self, expr: &'h Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id, _) => !self.carriers.contains(id),
            ExprKind::Observes(class, value, _) => {
                self.observation(class, value)
                    && self.only_compares(class)
                    && self.only_carries(value)
            }
            ExprKind::Member(value, list) => self.equation(value, list),
            ExprKind::Quantified(_, variables, body) => {
                self.quantified.extend(variables);
                self.only_compares(body)
            }
            ExprKind::Lambda(pat, body) => {
                if let View::Con(Con::Prop, _) = self.hir.types.view(body.ty) {
                    pat.each_variable(&mut |id| self.quantified.extend([id]));
                }
                self.only_compares(body)
            }
            ExprKind::Let(pat, value, body) => {
                if let PatKind::Var(id) = pat.kind {
                    self.definitions.insert(id, value);
                }
                self.binds(pat, value) && self.only_compares(body)
            }
            ExprKind::LetRec(id, function, body) => {
                self.definitions.insert(*id, function);
                self.only_compares(function) && self.only_compares(body)
            }
            ExprKind::Case(value, arms) => {
                self.feed_all(value);
                arms.iter().all(|(pat, arm)| self.binds(pat, value) && self.only_compares(arm))
            }
            ExprKind::Apply(..) => self.application(expr),
            _ => {
                // This call names every form, so a new one has to say what it applies.
                self.feed_functions(expr);
                children(expr).into_iter().all(|child| self.only_compares(child))
            }
        }
    }

    /// Marks the parameters of the functions that a form of class applies. A function in a tuple, a
    /// record, a collection or a message may get any arguments.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn feed_functions(&mut self, class: &'h Expr) {
        // The first argument is the location.
        let mut args = vec![Origin::data()];
        match &class.kind {
            ExprKind::Compose(function, inputs, own) => {
                args.extend(inputs.iter().map(|input| self.unobserved(input)));
                args.extend(own.iter().map(|_| self.origin(class)));
                self.feed(function, &args);
            }
            ExprKind::ComposeBags(function, inputs) => {
                args.extend(inputs.iter().map(|input| self.unobserved(input)));
                self.feed(function, &args);
            }
            ExprKind::State(_, _, transitions, reset) => {
                let state = self.origin(class);
                if let Some(reset) = reset {
                    self.feed(&reset.function, &[Origin::data(), state.clone()]);
                }
                for (function, input) in transitions {
                    let args = [Origin::data(), self.unobserved(input), state.clone()];
                    self.feed(function, &args);
                }
            }
            ExprKind::Delegate(input, function) => {
                self.has_late_classes = true;
                let args = [self.origin(input)];
                self.feed(function, &args);
            }
            ExprKind::ClassRec(pat, _, next) => {
                self.has_late_classes = true;
                let origin = self.origin(next);
                self.mark(pat, origin);
            }
            ExprKind::Simulated(..) | ExprKind::Form(ClassForm::Skip, _) => {
                self.has_late_classes = true;
            }
            ExprKind::Tuple(_)
            | ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Msg(..) => children(class).into_iter().for_each(|part| self.feed_all(part)),
            // These apply a function only to the location.
            ExprKind::Default(..) | ExprKind::Form(ClassForm::Output | ClassForm::OnLoc, _) => {}
            // `only_compares` follows what these bind or apply.
            ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::Case(..)
            | ExprKind::Quantified(..) => {}
            ExprKind::Local(..)
            | ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Constant(..)
            | ExprKind::Builtin(_)
            | ExprKind::Component(..)
            | ExprKind::Data(..)
            | ExprKind::Abstract(..)
            | ExprKind::Operation(..)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Bool(_)
            | ExprKind::Unit
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Type(_)
            | ExprKind::Access(..)
            | ExprKind::Elements(_)
            | ExprKind::Member(..)
            | ExprKind::ToBag(_)
            | ExprKind::ToInt(_)
            | ExprKind::If(..)
            | ExprKind::Parallel(..)
            | ExprKind::At(..)
            | ExprKind::Until(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Form(ClassForm::Prior | ClassForm::Once, _)
            | ExprKind::Null
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Observes(..)
            | ExprKind::Error => {}
        }
    }

    /// The origin of the values of a class. They count as data if searches can observe them.
    fn unobserved(&mut self, class: &'h Expr) -> Origin<'h> {
        let origin = self.origin(class);
        if origin.is_data() {
            return origin;
        }
        let is_generic = |view: View<'_>| matches!(view, View::Var | View::Generic(_));
        let mut is_closed = class.free_variables().is_empty();
        class.each(&mut |part| is_closed &= !self.hir.types.any(part.ty, &is_generic));
        if is_closed && let Some(observed) = &mut self.observed {
            observed.insert(Observed::whole(class.clone().into()));
            return Origin::data();
        }
        origin
    }

    /// Adds to the origins of the variables of a pattern.
    fn mark(&mut self, pat: &Pat, origin: Origin<'h>) {
        origin.each_variable(pat, &mut |id, origin| {
            let known = self.origins.entry(id).or_default();
            *known = std::mem::take(known).or(origin);
        });
    }

    /// Marks the parameters of a function with the origins of its arguments.
    fn feed(&mut self, function: &'h Expr, args: &[Origin<'h>]) {
        let address = from_ref(function).addr();
        if args.iter().all(Origin::is_data) || !self.fed.insert((address, args.to_vec())) {
            return;
        }
        let (head, given) = function.spine();
        let args = [&vec![Origin::data(); given.len()], args].concat();
        match &head.kind {
            ExprKind::Lambda(pat, body) => {
                self.mark(pat, args[0].clone());
                self.feed(body, &args[1..]);
            }
            ExprKind::ClassRec(pat, ..) => self.mark(pat, args[0].clone()),
            ExprKind::Global(id, _) => self.feed(&self.hir[*id].body, &args),
            ExprKind::Local(id, _) if let Some(body) = self.definitions.get(id) => {
                self.feed(body, &args);
            }
            // Such forms as `let` and `if` have a function as their result.
            _ => children(head).into_iter().for_each(|part| self.feed(part, &args)),
        }
        // The function may pass these values on to the functions that it has got.
        given.into_iter().for_each(|argument| self.feed_all(argument));
    }

    /// Marks all parameters of an expression, if it is a function.
    fn feed_all(&mut self, function: &'h Expr) {
        self.feed(function, &vec![Origin::computed(); self.arity(function)]);
    }

    /// The number of arguments that the value of an expression takes.
    fn arity(&self, expr: &Expr) -> usize {
        let result = |ty: &TyId| match self.hir.types.view(*ty) {
            View::Con(Con::Arrow, [_, result]) => Some(*result),
            _ => None,
        };
        std::iter::successors(result(&expr.ty), result).count()
    }

    /// Marks the parameters of a head. Also marks those of the functions among the arguments, if
    /// the head may store them, or apply them to other values than data: to another argument, to
    /// their own results as in a fold, or to its own.
    fn feed_arguments(&mut self, head: &'h Expr, args: &[&'h Expr]) {
        let is_library = match head.kind {
            ExprKind::Global(id, _) => (id.0 as usize) < self.hir.library,
            ExprKind::Constant(..) | ExprKind::Builtin(_) => true,
            _ => false,
        };
        let origins: Vec<Origin<'h>> = args.iter().map(|arg| self.origin(arg)).collect();
        // A definition that does not get the key compares nothing with it.
        if !matches!(head.kind, ExprKind::Global(..)) || args.iter().any(|arg| self.carries(arg)) {
            self.feed(head, &origins);
        }
        let may_store = matches!(
            head.kind,
            ExprKind::Data(..)
                | ExprKind::Builtin(_)
                | ExprKind::Abstract(..)
                | ExprKind::Local(..)
        ) || primitive(self.hir, head) == Some("map-put");
        for (at, arg) in args.iter().enumerate() {
            let arity = self.arity(arg);
            let mut sources = origins.iter().enumerate().filter(|(_, origin)| !origin.is_data());
            let is_fed = may_store || sources.any(|(other, _)| other != at || arity > 1);
            if arity > 0 && (is_fed || !is_library && !self.origin(head).is_data()) {
                self.feed_all(arg);
            }
        }
    }

    /// The origin of the value of an expression, as far as the key can tell its parts apart.
    fn origin(&mut self, expr: &'h Expr) -> Origin<'h> {
        if self.is_atom {
            self.interpreter.origin(expr, &self.origins)
        } else if self.interpreter.mixture(expr, &self.origins).is_data() {
            Origin::data()
        } else {
            Origin::computed()
        }
    }

    /// Notes the literals in a value where the key is in an expression that it is compared with.
    /// Returns whether nothing is computed there.
    fn compare(&mut self, side: &Expr, other: Origin<'h>) -> bool {
        if !self.carries(side) {
            return true;
        }
        let (parts, origins) = match &side.kind {
            ExprKind::Tuple(parts) => (parts, other.components(parts.len())),
            ExprKind::Record(parts) => {
                (parts, fields(self.hir, side).map(|field| other.part(field)).collect())
            }
            _ => {
                let Some(literals) = other.literals() else { return false };
                self.literals.extend(literals);
                return true;
            }
        };
        parts.iter().zip(origins).all(|(part, origin)| self.compare(part, origin))
    }

    /// Whether an observation compares the key only with values that searches see. They do not
    /// count the values of a class that has the arguments of an instance.
    fn observation(&mut self, class: &'h Expr, value: &Expr) -> bool {
        if !self.has_argument(class) {
            return true;
        }
        let origin = self.origin(class);
        self.compare(value, origin)
    }

    /// Whether an expression has a variable that stands for anything but a class without arguments.
    fn has_argument(&self, expr: &Expr) -> bool {
        let is_argument = |id: LocalId| {
            self.dependent.contains(&id)
                || !matches!(self.hir.types.view(self.hir[id].scheme.ty), View::Con(Con::Class, _))
        };
        expr.free_variables().into_iter().any(is_argument)
    }

    fn application(&mut self, expr: &'h Expr) -> bool {
        let (head, args) = expr.spine();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(Builtin::Equal | Builtin::Unequal | Builtin::Decider), &[a, b]) => {
                self.equation(a, b)
            }
            (ExprKind::Builtin(Builtin::EqualBy), &[decider, a, b]) => {
                self.only_compares(decider) && self.equation(a, b)
            }
            (_, &[a, b]) if primitive(self.hir, head) == Some("identical") => self.equation(a, b),
            (_, &[key, map])
                if primitive(self.hir, head).is_some_and(|it| LOOKUPS.contains(&it)) =>
            {
                let keys = self.origin(map).part(Part::First);
                self.compare(key, keys) && self.only_carries(key) && self.only_compares(map)
            }
            _ => self.call(head, &args),
        }
    }

    /// Whether the application of a function only compares the key.
    fn call(&mut self, head: &'h Expr, args: &[&'h Expr]) -> bool {
        self.feed_arguments(head, args);
        let is_passed = args.iter().any(|arg| self.carries(arg));
        let function = match &head.kind {
            ExprKind::Global(id, _) if is_passed => &self.hir[*id].body,
            ExprKind::Local(id, _) if let Some(function) = self.definitions.get(id) => function,
            _ => head,
        };
        let mut body = function;
        for (at, arg) in args.iter().enumerate() {
            let pat = match &body.kind {
                ExprKind::Lambda(pat, inner) => {
                    body = inner;
                    pat
                }
                ExprKind::ClassRec(pat, ..) if at + 1 == args.len() => pat,
                _ if self.only_compares(arg) => continue,
                _ => return false,
            };
            if !self.binds(pat, arg) {
                return false;
            }
        }
        !self.followed.insert(from_ref(function).addr()) || self.only_compares(function)
    }

    /// Whether an equation compares the key with data, or passes it on.
    fn equation(&mut self, a: &'h Expr, b: &'h Expr) -> bool {
        for (side, other) in [(a, b), (b, a)] {
            if self.carries(side) {
                let origin = self.origin(other);
                if !self.compare(side, origin) {
                    return false;
                }
                self.carriers.extend(other.free_variables().intersection(&self.quantified));
            }
        }
        self.only_carries(a) && self.only_carries(b)
    }

    /// Passes the key from a value to the variables of a pattern. Returns whether that is all that
    /// happens to it.
    fn binds(&mut self, pat: &Pat, value: &'h Expr) -> bool {
        if let (PatKind::Tuple(pats), ExprKind::Tuple(parts)) = (&pat.kind, &value.kind)
            && pats.len() == parts.len()
        {
            self.feed_functions(value);
            return pats.iter().zip(parts).all(|(pat, part)| self.binds(pat, part));
        }
        let origin = self.origin(value);
        self.mark(pat, origin);
        if self.has_argument(value) {
            pat.each_variable(&mut |id| self.dependent.extend([id]));
        }
        if !self.carries(value) {
            return self.only_compares(value);
        }
        pat.each_variable(&mut |id| self.carriers.extend([id]));
        is_irrefutable(pat) && self.only_carries(value)
    }

    /// Whether the value of an expression contains the key, or a part of it.
    fn carries(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id, _) => self.carriers.contains(id),
            _ => components(expr).is_some_and(|parts| parts.iter().any(|part| self.carries(part))),
        }
    }

    /// Whether an expression carries the key or compares it, and does nothing else with it.
    fn only_carries(&mut self, expr: &'h Expr) -> bool {
        match components(expr) {
            Some(parts) => {
                parts.iter().for_each(|part| self.feed_all(part));
                parts.into_iter().all(|part| self.only_carries(part))
            }
            None => matches!(expr.kind, ExprKind::Local(..)) || self.only_compares(expr),
        }
    }
}

/// The operands of an expression that only combines values, or selects a part of one.
fn components(expr: &Expr) -> Option<Vec<&Expr>> {
    match &expr.kind {
        ExprKind::Tuple(parts) | ExprKind::Record(parts) => Some(parts.iter().collect()),
        ExprKind::Access(whole, _) | ExprKind::ToInt(whole) => Some(vec![whole]),
        ExprKind::Apply(function, pair)
            if let ExprKind::Builtin(Builtin::First | Builtin::Second) = function.kind =>
        {
            Some(vec![pair])
        }
        _ if let Some(Instruction { delay: None, to, body, .. }) = Instruction::of(expr) => {
            Some(vec![to, body])
        }
        _ => Constructor::of(expr).map(|(_, args)| args),
    }
}

fn children(expr: &Expr) -> Vec<&Expr> {
    let mut found = Vec::new();
    expr.each_child(&mut |child| found.push(child));
    found
}

/// Whether a pattern matches every value of its type.
fn is_irrefutable(pat: &Pat) -> bool {
    match &pat.kind {
        PatKind::Wild | PatKind::Var(_) | PatKind::Unit => true,
        PatKind::Tuple(pats) => pats.iter().all(is_irrefutable),
        PatKind::Record(fields) => fields.iter().all(|(_, pat)| is_irrefutable(pat)),
        _ => false,
    }
}
