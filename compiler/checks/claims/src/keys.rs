//! Decides whether an argument of a class is a key: a value that only selects an instance.
//!
//! A key is only passed on and compared for equality with data, like `n` in `class Votes n = (\slf.
//! \(m, v). if m = n then {v} else {}) o vote'base`. So only the instances for values that occur
//! react to anything, and one more instance represents all other values. If the specification
//! computes with an argument or stores it, any value can make a difference.
//!
//! *Data* are the parts of messages and parameters, because searches see these. A key that is
//! compared with a literal, such as the initial value of a state, needs an instance for that
//! literal. A class that computes, such as a counter, has further values. If a key is compared with
//! these, searches have to observe that class too. `interpretation` finds which parts of a value
//! are data, literals or computed.
//!
//! A compound key may equal a value that occurs nowhere, although all its parts do. `composition`
//! finds the types for which this can happen, and `values` lists the values that are tried for a
//! key.

mod composition;
mod interpretation;
mod origin;
mod unused;
mod values;

use std::collections::{BTreeMap, BTreeSet};
use std::ptr::from_ref;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{
    Builtin, ClassForm, Expr, ExprKind, Hir, LocalId, Pat, PatKind, conversion, global_name,
    literal,
};
use evc_reference::Reference;
use evc_reference::constructor::{Constructor, Instruction};
use evc_runtime::Value;

pub(crate) use self::composition::Composed;
use self::interpretation::{Interpreter, Variables, primitive_name, record_fields};
use self::origin::{Origin, Part};
pub(crate) use self::values::{Choice, KeyValues, TooMany, all_values};
use crate::step::Observed;

/// The primitives of the library that only compare their first argument.
const LOOKUPS: [&str; 2] = ["map-find", "map-remove"];

/// The values other than data from messages and parameters that a key may be compared with.
#[derive(Clone, Debug)]
pub(crate) struct Compared {
    pub(crate) literals: BTreeSet<Value>,
    /// The classes that compute further values that the key is compared with.
    pub(crate) classes: Vec<Observed>,
    /// The variables whose values contain the key, or a part of it.
    pub(crate) carriers: BTreeSet<LocalId>,
}

/// The variables around a key.
pub(crate) struct Scope<'a> {
    /// The variables of the quantifiers.
    pub(crate) quantified: &'a [LocalId],
    /// The quantified variables for which the specification lists values, with these values.
    pub(crate) listed: &'a BTreeMap<LocalId, Vec<Value>>,
}

/// A data-flow analysis that follows a key through the specification.
struct Flow<'h> {
    hir: &'h Hir,
    interpreter: Interpreter<'h>,
    /// Whether the key is an integer, a string or a token. For any other key, a literal counts as
    /// computed.
    is_atom: bool,
    /// The variables whose values contain the key, or a part of it.
    carriers: BTreeSet<LocalId>,
    /// The variables of quantifiers and of predicates. If such a variable is equated with the key,
    /// it carries the key too.
    quantified: BTreeSet<LocalId>,
    /// The variables whose values depend on an argument, such as a class that is passed to a
    /// helper.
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
    /// The classes whose computed values count as data because searches will observe them; `None`
    /// if that is not allowed.
    observed: Option<BTreeSet<&'h Expr>>,
    /// Whether the expressions start a class later than at the first event, or run it on other
    /// events. Such a class has different values than a search would observe.
    has_late_classes: bool,
}

/// If `exprs` use `variable` only as a key, returns the values other than data that they may
/// compare it with. Otherwise returns `None`.
pub(crate) fn analyse_key<'h>(
    reference: &'h Reference,
    variable: LocalId,
    scope: &Scope<'_>,
    exprs: &[&'h Expr],
) -> Option<Compared> {
    let hir = reference.hir();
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
        if !is_key {
            return None;
        }
        let observe = |class: &Expr| Observed::whole(reference, class.clone());
        let classes = flow.observed.into_iter().flatten().map(observe).collect();
        Some(Compared { literals: flow.literals, classes, carriers: flow.carriers })
    };
    compared(None).or_else(|| compared(Some(BTreeSet::new())))
}

impl<'h> Flow<'h> {
    /// Returns whether `exprs` only compare the key. Repeats the analysis until it reaches a fixed
    /// point.
    fn is_key(&mut self, exprs: &[&'h Expr]) -> bool {
        // What one pass learns about a variable may affect a use that it has already visited.
        loop {
            let known = self.fact_count();
            self.followed.clear();
            self.fed.clear();
            if !exprs.iter().all(|expr| self.only_compares(expr)) {
                return false;
            }
            if self.fact_count() == known {
                return true;
            }
        }
    }

    /// Returns the number of facts known about the variables. It stops growing at the fixed point.
    fn fact_count(&self) -> usize {
        let sources: usize = self.origins.values().map(Origin::source_count).sum();
        self.carriers.len() + self.quantified.len() + self.dependent.len() + sources
    }

    /// Returns whether `expr` does nothing with the key except compare it.
    fn only_compares(&mut self, expr: &'h Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id, _) => !self.carriers.contains(id),
            ExprKind::Observes(class, value, _) => {
                self.check_observation(class, value)
                    && self.only_compares(class)
                    && self.only_carries(value)
            }
            ExprKind::Member(value, list) => self.check_equation(value, list),
            ExprKind::Quantified(_, variables, body) => {
                self.quantified.extend(variables);
                self.only_compares(body)
            }
            ExprKind::Lambda(pat, body) => {
                if let View::Con(Con::Prop, _) = self.hir.types.view(body.ty) {
                    pat.for_each_variable(&mut |id| self.quantified.extend([id]));
                }
                self.only_compares(body)
            }
            ExprKind::Let(pat, value, body) => {
                if let PatKind::Var(id) = pat.kind {
                    self.definitions.insert(id, value);
                }
                self.check_binding(pat, value) && self.only_compares(body)
            }
            ExprKind::LetRec(id, function, body) => {
                self.definitions.insert(*id, function);
                self.only_compares(function) && self.only_compares(body)
            }
            ExprKind::Case(value, arms) => {
                self.propagate_any_arguments(value);
                arms.iter()
                    .all(|(pat, arm)| self.check_binding(pat, value) && self.only_compares(arm))
            }
            ExprKind::Apply(..) => self.check_application(expr),
            _ => {
                // This function matches every kind of expression, so a new kind has to say which
                // functions it applies.
                self.propagate_to_functions(expr);
                children(expr).into_iter().all(|child| self.only_compares(child))
            }
        }
    }

    /// Records the origins of the arguments that the class form `class` passes to its functions. A
    /// function in a tuple, a record, a collection or a message may receive any arguments.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn propagate_to_functions(&mut self, class: &'h Expr) {
        // The first argument is the location.
        let mut args = vec![Origin::data()];
        match &class.kind {
            ExprKind::Compose(function, inputs, own) => {
                args.extend(inputs.iter().map(|input| self.class_input_origin(input)));
                args.extend(own.iter().map(|_| self.origin_of(class)));
                self.propagate_arguments(function, &args);
            }
            ExprKind::ComposeBags(function, inputs) => {
                args.extend(inputs.iter().map(|input| self.class_input_origin(input)));
                self.propagate_arguments(function, &args);
            }
            ExprKind::State(_, _, transitions, reset) => {
                let state = self.origin_of(class);
                if let Some(reset) = reset {
                    self.propagate_arguments(&reset.function, &[Origin::data(), state.clone()]);
                }
                for (function, input) in transitions {
                    let args = [Origin::data(), self.class_input_origin(input), state.clone()];
                    self.propagate_arguments(function, &args);
                }
            }
            ExprKind::Delegate(input, function) => {
                self.has_late_classes = true;
                let args = [self.origin_of(input)];
                self.propagate_arguments(function, &args);
            }
            ExprKind::ClassRec(pat, _, next) => {
                self.has_late_classes = true;
                let origin = self.origin_of(next);
                self.record_origins(pat, origin);
            }
            ExprKind::Simulated(..) | ExprKind::Form(ClassForm::Skip, _) => {
                self.has_late_classes = true;
            }
            ExprKind::Tuple(_)
            | ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Msg(..) => {
                for part in children(class) {
                    self.propagate_any_arguments(part);
                }
            }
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
            | global_name!()
            | ExprKind::Operation(..)
            | literal!()
            | ExprKind::Type(_)
            | ExprKind::Access(..)
            | conversion!()
            | ExprKind::Member(..)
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

    /// Returns the origin of the values of `class`. If searches can observe the class, adds it to
    /// `observed`, and its values count as data.
    fn class_input_origin(&mut self, class: &'h Expr) -> Origin<'h> {
        let origin = self.origin_of(class);
        if origin.is_data() {
            return origin;
        }
        let is_generic = |view: View<'_>| matches!(view, View::Var | View::Generic(_));
        let mut is_closed = class.free_variables().is_empty();
        class.for_each_subexpr(&mut |part| {
            is_closed &= !self.hir.types.any_part(part.ty, &is_generic)
        });
        if is_closed && let Some(observed) = &mut self.observed {
            observed.insert(class);
            return Origin::data();
        }
        origin
    }

    /// Adds the parts of `origin` to the recorded origins of the corresponding variables of `pat`.
    fn record_origins(&mut self, pat: &Pat, origin: Origin<'h>) {
        origin.each_variable(pat, &mut |id, origin| {
            let known = self.origins.entry(id).or_default();
            *known = std::mem::take(known).union(origin);
        });
    }

    /// Records that the parameters of `function` may receive values with the origins `args`.
    fn propagate_arguments(&mut self, function: &'h Expr, args: &[Origin<'h>]) {
        let address = from_ref(function).addr();
        if args.iter().all(Origin::is_data) || !self.fed.insert((address, args.to_vec())) {
            return;
        }
        let (head, given) = function.head_and_args();
        let args = [&vec![Origin::data(); given.len()], args].concat();
        match &head.kind {
            ExprKind::Lambda(pat, body) => {
                self.record_origins(pat, args[0].clone());
                self.propagate_arguments(body, &args[1..]);
            }
            ExprKind::ClassRec(pat, ..) => self.record_origins(pat, args[0].clone()),
            ExprKind::Global(id, _) => self.propagate_arguments(&self.hir[*id].body, &args),
            ExprKind::Local(id, _) if let Some(body) = self.definitions.get(id) => {
                self.propagate_arguments(body, &args);
            }
            // Forms such as `let` and `if` can have a function as their result.
            _ => {
                for part in children(head) {
                    self.propagate_arguments(part, &args);
                }
            }
        }
        // The function may pass these values on to the functions that it has received.
        for argument in given {
            self.propagate_any_arguments(argument);
        }
    }

    /// Records that all parameters of `function` may receive computed values. Does nothing if it is
    /// not a function.
    fn propagate_any_arguments(&mut self, function: &'h Expr) {
        self.propagate_arguments(function, &vec![Origin::computed(); self.arity(function)]);
    }

    /// Returns the number of arguments that `expr` takes, which is 0 unless it is a function.
    fn arity(&self, expr: &Expr) -> usize {
        let result = |ty: &TyId| match self.hir.types.view(*ty) {
            View::Con(Con::Arrow, [_, result]) => Some(*result),
            _ => None,
        };
        std::iter::successors(result(&expr.ty), result).count()
    }

    /// Records the origins of the parameters of `head` for a call with `args`. A function among
    /// `args` may receive any values if `head` may store it, or may apply it to values other than
    /// data: to another argument, to the function's own results as in a fold, or to values of
    /// `head` itself.
    fn propagate_call(&mut self, head: &'h Expr, args: &[&'h Expr]) {
        let is_library = match head.kind {
            ExprKind::Global(id, _) => (id.0 as usize) < self.hir.library,
            ExprKind::Constant(..) | ExprKind::Builtin(_) => true,
            _ => false,
        };
        let origins: Vec<Origin<'h>> = args.iter().map(|arg| self.origin_of(arg)).collect();
        // A definition that does not receive the key cannot compare anything with it.
        if !matches!(head.kind, ExprKind::Global(..))
            || args.iter().any(|arg| self.carries_key(arg))
        {
            self.propagate_arguments(head, &origins);
        }
        let may_store = matches!(
            head.kind,
            ExprKind::Data(..)
                | ExprKind::Builtin(_)
                | ExprKind::Abstract(..)
                | ExprKind::Local(..)
        ) || primitive_name(self.hir, head) == Some("map-put");
        for (at, arg) in args.iter().enumerate() {
            let arity = self.arity(arg);
            let mut sources = origins.iter().enumerate().filter(|(_, origin)| !origin.is_data());
            let is_fed = may_store || sources.any(|(other, _)| other != at || arity > 1);
            if arity > 0 && (is_fed || !is_library && !self.origin_of(head).is_data()) {
                self.propagate_any_arguments(arg);
            }
        }
    }

    /// Returns the origin of the value of `expr`. Parts and literals are distinguished only if the
    /// key is an integer, a string or a token.
    fn origin_of(&mut self, expr: &'h Expr) -> Origin<'h> {
        if self.is_atom {
            self.interpreter.origin_of(expr, &self.origins)
        } else if self.interpreter.mixed_origin_of(expr, &self.origins).is_data() {
            Origin::data()
        } else {
            Origin::computed()
        }
    }

    /// Handles a comparison of `side`, which may contain the key, with a value of the origin
    /// `other`. Records the literals that the key is compared with, and returns false if it is
    /// compared with a computed value.
    fn check_comparison(&mut self, side: &Expr, other: Origin<'h>) -> bool {
        if !self.carries_key(side) {
            return true;
        }
        let (parts, origins) = match &side.kind {
            ExprKind::Tuple(parts) => (parts, other.components(parts.len())),
            ExprKind::Record(parts) => (
                parts,
                record_fields(self.hir, side).map(|field| other.select_part(field)).collect(),
            ),
            _ => {
                let Some(literals) = other.into_literals() else { return false };
                self.literals.extend(literals);
                return true;
            }
        };
        parts.iter().zip(origins).all(|(part, origin)| self.check_comparison(part, origin))
    }

    /// Returns whether observing `value` from `class` compares the key only with values that
    /// searches see. Searches do not collect the values of a class that takes the arguments of an
    /// instance.
    fn check_observation(&mut self, class: &'h Expr, value: &Expr) -> bool {
        if !self.has_argument(class) {
            return true;
        }
        let origin = self.origin_of(class);
        self.check_comparison(value, origin)
    }

    /// Returns whether `expr` has a free variable that denotes anything other than a class without
    /// arguments.
    fn has_argument(&self, expr: &Expr) -> bool {
        let is_argument = |id: LocalId| {
            self.dependent.contains(&id)
                || !matches!(self.hir.types.view(self.hir[id].scheme.ty), View::Con(Con::Class, _))
        };
        expr.free_variables().into_iter().any(is_argument)
    }

    /// Returns whether the application `expr` only compares the key. Equality tests and map
    /// look-ups count as comparisons.
    fn check_application(&mut self, expr: &'h Expr) -> bool {
        let (head, args) = expr.head_and_args();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(Builtin::Equal | Builtin::Unequal | Builtin::Decider), &[a, b]) => {
                self.check_equation(a, b)
            }
            (ExprKind::Builtin(Builtin::EqualBy), &[decider, a, b]) => {
                self.only_compares(decider) && self.check_equation(a, b)
            }
            (_, &[a, b]) if primitive_name(self.hir, head) == Some("identical") => {
                self.check_equation(a, b)
            }
            (_, &[key, map])
                if primitive_name(self.hir, head).is_some_and(|it| LOOKUPS.contains(&it)) =>
            {
                let keys = self.origin_of(map).select_part(Part::First);
                self.check_comparison(key, keys)
                    && self.only_carries(key)
                    && self.only_compares(map)
            }
            _ => self.check_call(head, &args),
        }
    }

    /// Returns whether calling `head` with `args` only compares the key, following the key into the
    /// body of the function.
    fn check_call(&mut self, head: &'h Expr, args: &[&'h Expr]) -> bool {
        self.propagate_call(head, args);
        let is_passed = args.iter().any(|arg| self.carries_key(arg));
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
            if !self.check_binding(pat, arg) {
                return false;
            }
        }
        !self.followed.insert(from_ref(function).addr()) || self.only_compares(function)
    }

    /// Returns whether the equation `a = b` only compares the key with data and literals, or passes
    /// it on to quantified variables.
    fn check_equation(&mut self, a: &'h Expr, b: &'h Expr) -> bool {
        for (side, other) in [(a, b), (b, a)] {
            if self.carries_key(side) {
                let origin = self.origin_of(other);
                if !self.check_comparison(side, origin) {
                    return false;
                }
                self.carriers.extend(other.free_variables().intersection(&self.quantified));
            }
        }
        self.only_carries(a) && self.only_carries(b)
    }

    /// Propagates the key from `value` to the variables of `pat`. Returns whether the binding does
    /// nothing else with the key.
    fn check_binding(&mut self, pat: &Pat, value: &'h Expr) -> bool {
        if let (PatKind::Tuple(pats), ExprKind::Tuple(parts)) = (&pat.kind, &value.kind)
            && pats.len() == parts.len()
        {
            self.propagate_to_functions(value);
            return pats.iter().zip(parts).all(|(pat, part)| self.check_binding(pat, part));
        }
        let origin = self.origin_of(value);
        self.record_origins(pat, origin);
        if self.has_argument(value) {
            pat.for_each_variable(&mut |id| self.dependent.extend([id]));
        }
        if !self.carries_key(value) {
            return self.only_compares(value);
        }
        pat.for_each_variable(&mut |id| self.carriers.extend([id]));
        is_irrefutable(pat) && self.only_carries(value)
    }

    /// Returns whether the value of `expr` contains the key, or a part of it.
    fn carries_key(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id, _) => self.carriers.contains(id),
            _ => structural_operands(expr)
                .is_some_and(|parts| parts.iter().any(|part| self.carries_key(part))),
        }
    }

    /// Returns whether `expr` only contains or compares the key, and does nothing else with it.
    fn only_carries(&mut self, expr: &'h Expr) -> bool {
        match structural_operands(expr) {
            Some(parts) => {
                for part in &parts {
                    self.propagate_any_arguments(part);
                }
                parts.into_iter().all(|part| self.only_carries(part))
            }
            None => matches!(expr.kind, ExprKind::Local(..)) || self.only_compares(expr),
        }
    }
}

/// Returns the operands of `expr` if it only combines values or selects a part, like a tuple, a
/// constructor or a field access.
fn structural_operands(expr: &Expr) -> Option<Vec<&Expr>> {
    match &expr.kind {
        ExprKind::Tuple(parts) | ExprKind::Record(parts) => Some(parts.iter().collect()),
        ExprKind::Access(whole, _) | ExprKind::ToInt(whole) => Some(vec![whole]),
        ExprKind::Apply(function, pair)
            if let ExprKind::Builtin(Builtin::First | Builtin::Second) = function.kind =>
        {
            Some(vec![pair])
        }
        _ if let Some(Instruction { delay: None, to, body, .. }) = Instruction::from_expr(expr) => {
            Some(vec![to, body])
        }
        _ => Constructor::of(expr).map(|(_, args)| args),
    }
}

fn children(expr: &Expr) -> Vec<&Expr> {
    let mut found = Vec::new();
    expr.for_each_child(&mut |child| found.push(child));
    found
}

/// Returns whether `pat` matches every value of its type.
fn is_irrefutable(pat: &Pat) -> bool {
    match &pat.kind {
        PatKind::Wild | PatKind::Var(_) | PatKind::Unit => true,
        PatKind::Tuple(pats) => pats.iter().all(is_irrefutable),
        PatKind::Record(fields) => fields.iter().all(|(_, pat)| is_irrefutable(pat)),
        _ => false,
    }
}
