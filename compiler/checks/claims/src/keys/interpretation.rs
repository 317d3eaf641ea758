//! An abstract interpretation that finds the [`Origin`] of the value of an expression.
//!
//! It follows the parts of tuples and records through definitions, states and the other forms of
//! class. Any other expression may mix all that it mentions into each part of its value.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, ClassForm, DefId, Expr, ExprKind, Hir, LocalId, Pat};
use evc_runtime::{Tok, Value};

use super::origin::{Origin, Part};

/// The primitives of the library that only take values apart or combine them.
const STRUCTURAL: [&str; 9] = [
    "bag-elements",
    "content",
    "map-empty",
    "map-entries",
    "map-find",
    "map-put",
    "map-remove",
    "nth",
    "signer",
];

/// The origins of variables. A variable without an entry has data.
pub(super) type Variables<'h> = BTreeMap<LocalId, Origin<'h>>;

/// An interpreter with the results for the definitions that it has met.
pub(super) struct Interpreter<'h> {
    hir: &'h Hir,
    /// The origins of the results of definitions, by those of their arguments.
    results: BTreeMap<(DefId, Vec<Origin<'h>>), Origin<'h>>,
    /// The definitions whose bodies it is in.
    entered: BTreeSet<DefId>,
}

impl<'h> Interpreter<'h> {
    pub(super) fn new(hir: &'h Hir) -> Self {
        Self { hir, results: BTreeMap::new(), entered: BTreeSet::new() }
    }

    /// The origin of the value of an expression.
    pub(super) fn origin(&mut self, expr: &'h Expr, variables: &Variables<'h>) -> Origin<'h> {
        self.value(expr, &mut free(expr, variables))
    }

    /// An origin that covers all parts of the value of an expression.
    pub(super) fn mixture(&self, expr: &Expr, variables: &Variables<'h>) -> Origin<'h> {
        self.mentioned(expr, &free(expr, variables), &mut BTreeSet::new())
    }

    fn value(&mut self, expr: &'h Expr, scope: &mut Variables<'h>) -> Origin<'h> {
        self.result(expr, &[], scope)
    }

    /// The origin of the result of an expression for some arguments, or for none.
    fn result(
        &mut self,
        expr: &'h Expr,
        args: &[Origin<'h>],
        scope: &mut Variables<'h>,
    ) -> Origin<'h> {
        if let Some(value) = literal(expr) {
            return Origin::literal(value);
        }
        let followed = match (&expr.kind, args) {
            (ExprKind::Apply(function, arg), _) => {
                let args = [&[self.value(arg, scope)], args].concat();
                Some(self.result(function, &args, scope))
            }
            (ExprKind::Lambda(pat, body), [first, others @ ..]) => {
                bind(pat, first.clone(), scope);
                Some(self.result(body, others, scope))
            }
            (ExprKind::Let(pat, value, body), _) => {
                bind(pat, self.value(value, scope), scope);
                Some(self.result(body, args, scope))
            }
            (ExprKind::If(_, a, b), _) => {
                Some(self.result(a, args, scope).or(self.result(b, args, scope)))
            }
            (ExprKind::Case(value, arms), _) => {
                let value = self.value(value, scope);
                let arm = |(pat, arm): &'h (Pat, Expr)| {
                    bind(pat, value.clone(), scope);
                    self.result(arm, args, scope)
                };
                Some(arms.iter().map(arm).collect())
            }
            (ExprKind::Global(id, _), _) => self.definition(*id, args),
            (ExprKind::Builtin(Builtin::First), [pair]) => Some(pair.part(Part::First)),
            (ExprKind::Builtin(Builtin::Second), [pair]) => Some(pair.part(Part::Second)),
            (ExprKind::Builtin(Builtin::Cons), [_, _]) => Some(args.iter().cloned().collect()),
            (_, []) => self.structure(expr, scope).or_else(|| self.class(expr, scope)),
            _ => primitive(self.hir, expr).and_then(|name| map_operation(name, args)),
        };
        followed.unwrap_or_else(|| {
            let mentioned = self.mentioned(expr, scope, &mut BTreeSet::new());
            args.iter().cloned().fold(mentioned, Origin::or).mixed()
        })
    }

    /// The result of a definition, unless this is a recursive call.
    fn definition(&mut self, id: DefId, args: &[Origin<'h>]) -> Option<Origin<'h>> {
        let call = (id, args.to_vec());
        if let Some(known) = self.results.get(&call) {
            return Some(known.clone());
        }
        if !self.entered.insert(id) {
            return None;
        }
        let result = self.result(&self.hir[id].body, args, &mut Variables::new());
        self.entered.remove(&id);
        self.results.insert(call, result.clone());
        Some(result)
    }

    /// The origin of a variable, or of an expression that builds a value or selects a part.
    fn structure(&mut self, expr: &'h Expr, scope: &mut Variables<'h>) -> Option<Origin<'h>> {
        let hir = self.hir;
        let mut value = |part| self.value(part, scope);
        Some(match &expr.kind {
            ExprKind::Tuple(parts) => {
                parts.iter().rev().map(value).reduce(|rest, first| Origin::pair(first, rest))?
            }
            ExprKind::Record(parts) => {
                let field = |(name, part)| value(part).inside(name);
                fields(hir, expr).zip(parts).map(field).collect()
            }
            ExprKind::Update(record, changes) => {
                changes.iter().fold(value(record), |record, (name, part)| {
                    record.or(value(part).inside(Part::Field(name)))
                })
            }
            ExprKind::Access(record, name) => value(record).part(Part::Field(name)),
            ExprKind::List(elements) | ExprKind::Bag(elements) => {
                elements.iter().map(value).collect()
            }
            ExprKind::ToBag(same) | ExprKind::ToInt(same) => value(same),
            ExprKind::Local(id, _) => scope.get(id).cloned().unwrap_or_else(Origin::data),
            _ => return None,
        })
    }

    /// The origin of the values of a form of class. The location is data.
    fn class(&mut self, class: &'h Expr, scope: &mut Variables<'h>) -> Option<Origin<'h>> {
        let location = [Origin::data()];
        Some(match &class.kind {
            ExprKind::Compose(function, inputs, Some(own)) => {
                let args = self.arguments(inputs, scope);
                let first = own.default.iter().map(|it| self.result(it, &location, scope));
                let first = first.collect();
                self.recurrence(first, &[(function, args)], scope)
            }
            ExprKind::Compose(function, inputs, None) | ExprKind::ComposeBags(function, inputs) => {
                let args = self.arguments(inputs, scope);
                self.result(function, &args, scope)
            }
            ExprKind::State(_, initial, transitions, reset) => {
                let step = |(function, input): &'h (Expr, Expr)| {
                    (function, self.arguments(std::slice::from_ref(input), scope))
                };
                let reset = reset.iter().map(|reset| (&reset.function, location.to_vec()));
                let steps: Vec<_> = transitions.iter().map(step).chain(reset).collect();
                let first = self.result(initial, &location, scope);
                self.recurrence(first, &steps, scope)
            }
            ExprKind::Parallel(a, b) | ExprKind::Otherwise(a, b) => {
                self.value(a, scope).or(self.value(b, scope))
            }
            ExprKind::Default(input, default) => {
                self.value(input, scope).or(self.result(default, &location, scope))
            }
            ExprKind::Delegate(input, function) => {
                let args = [self.value(input, scope)];
                self.result(function, &args, scope)
            }
            ExprKind::At(input, _)
            | ExprKind::Until(input, _)
            | ExprKind::Form(ClassForm::Prior | ClassForm::Once | ClassForm::Skip, input) => {
                self.value(input, scope)
            }
            ExprKind::Form(ClassForm::Output | ClassForm::OnLoc, function) => {
                self.result(function, &location, scope)
            }
            _ => return None,
        })
    }

    /// The location, followed by the values of some classes.
    fn arguments(&mut self, inputs: &'h [Expr], scope: &mut Variables<'h>) -> Vec<Origin<'h>> {
        let values = inputs.iter().map(|input| self.value(input, scope));
        [Origin::data()].into_iter().chain(values).collect()
    }

    /// The least fixed point of a state. Each function gets its arguments, and then the state.
    fn recurrence(
        &mut self,
        mut state: Origin<'h>,
        steps: &[(&'h Expr, Vec<Origin<'h>>)],
        scope: &mut Variables<'h>,
    ) -> Origin<'h> {
        loop {
            let known = state.size();
            for (function, args) in steps {
                let args = [args, std::slice::from_ref(&state)].concat();
                state = state.or(self.result(function, &args, scope));
            }
            if state.size() == known {
                return state;
            }
        }
    }

    /// The sources that an expression mentions, also in definitions that are not `visited` yet.
    fn mentioned(
        &self,
        expr: &Expr,
        scope: &Variables<'h>,
        visited: &mut BTreeSet<DefId>,
    ) -> Origin<'h> {
        if let Some(value) = literal(expr) {
            return Origin::literal(value);
        }
        match &expr.kind {
            ExprKind::Local(id, _) => scope.get(id).cloned().map_or(Origin::data(), Origin::mixed),
            ExprKind::Global(id, _) if visited.insert(*id) => {
                self.mentioned(&self.hir[*id].body, &Variables::new(), visited)
            }
            // A condition only chooses among values, unless it passes some to a given function.
            ExprKind::If(condition, a, b) if !self.has_given_function(condition) => {
                self.mentioned(a, scope, visited).or(self.mentioned(b, scope, visited))
            }
            _ if self.is_computation(expr) => Origin::computed(),
            _ => {
                let mut all = Vec::new();
                expr.each_child(&mut |child| all.push(self.mentioned(child, scope, visited)));
                all.into_iter().collect()
            }
        }
    }

    /// Whether the value of a variable in an expression may contain a function.
    fn has_given_function(&self, expr: &Expr) -> bool {
        let is_function = |view: View<'_>| matches!(view, View::Con(Con::Arrow, _));
        let mut found = false;
        expr.each(&mut |part| {
            found |= matches!(part.kind, ExprKind::Local(..))
                && self.hir.types.any(part.ty, &is_function);
        });
        found
    }

    /// Whether a form can give a value that is in none of its operands, and in no message.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn is_computation(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Error => true,
            ExprKind::Builtin(builtin) => is_arithmetic(*builtin),
            ExprKind::Constant(..) => {
                !primitive(self.hir, expr).is_some_and(|name| STRUCTURAL.contains(&name))
            }
            ExprKind::Local(..)
            | ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Component(..)
            | ExprKind::Data(..)
            | ExprKind::Abstract(..)
            | ExprKind::Operation(..)
            | ExprKind::Bool(_)
            | ExprKind::Unit
            | ExprKind::Type(_)
            | ExprKind::Tuple(_)
            | ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | ExprKind::Elements(_)
            | ExprKind::Member(..)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::ToBag(_)
            | ExprKind::ToInt(_)
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | ExprKind::Compose(..)
            | ExprKind::ComposeBags(..)
            | ExprKind::State(..)
            | ExprKind::Parallel(..)
            | ExprKind::At(..)
            | ExprKind::Delegate(..)
            | ExprKind::Until(..)
            | ExprKind::Default(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Form(..)
            | ExprKind::Null
            | ExprKind::Simulated(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Quantified(..)
            | ExprKind::Observes(..) => false,
        }
    }
}

/// Whether a built-in function computes a number or a sequence.
#[deny(clippy::wildcard_enum_match_arm)]
fn is_arithmetic(builtin: Builtin) -> bool {
    match builtin {
        Builtin::Add
        | Builtin::Subtract
        | Builtin::Multiply
        | Builtin::Divide
        | Builtin::Negate
        | Builtin::Append => true,
        Builtin::Less
        | Builtin::Greater
        | Builtin::AtMost
        | Builtin::AtLeast
        | Builtin::Equal
        | Builtin::Unequal
        | Builtin::Not
        | Builtin::First
        | Builtin::Second
        | Builtin::Inl
        | Builtin::Inr
        | Builtin::IsLeft
        | Builtin::Cons
        | Builtin::Decider
        | Builtin::EqualBy
        | Builtin::Negation
        | Builtin::Location
        | Builtin::Before
        | Builtin::LocallyBefore => false,
    }
}

/// The result of a primitive of maps that keeps their keys apart from their values.
fn map_operation<'h>(name: &str, args: &[Origin<'h>]) -> Option<Origin<'h>> {
    match (name, args) {
        ("map-put", [key, value, map]) => {
            Some(Origin::pair(key.clone(), value.clone()).or(map.clone()))
        }
        ("map-remove", [_, map]) => Some(map.clone()),
        ("map-find", [_, map]) => Some(map.part(Part::Second).mixed()),
        _ => None,
    }
}

/// The value of an integer, a string or a token of the text.
fn literal(expr: &Expr) -> Option<Value> {
    match &expr.kind {
        ExprKind::Int(number) => Some(Value::Int(*number)),
        ExprKind::Str(text) => Some(Value::Str(text.as_str().into())),
        ExprKind::Tok(name) => Some(Value::Tok(Tok::new(name))),
        ExprKind::Apply(function, operand)
            if function.kind == ExprKind::Builtin(Builtin::Negate)
                && let Some(Value::Int(number)) = literal(operand) =>
        {
            number.checked_neg().map(Value::Int)
        }
        _ => None,
    }
}

/// The origins of the free variables of an expression.
fn free<'h>(expr: &Expr, variables: &Variables<'h>) -> Variables<'h> {
    let entry = |id| Some((id, variables.get(&id)?.clone()));
    expr.free_variables().into_iter().filter_map(entry).collect()
}

fn bind<'h>(pat: &Pat, origin: Origin<'h>, scope: &mut Variables<'h>) {
    origin.each_variable(pat, &mut |id, origin| {
        scope.insert(id, origin);
    });
}

/// The fields of a record, in the order of its type.
pub(super) fn fields<'h>(hir: &'h Hir, record: &Expr) -> impl Iterator<Item = Part<'h>> + use<'h> {
    let View::Con(Con::Record(names), _) = hir.types.view(record.ty) else {
        panic!("a record has a type with fields");
    };
    names.iter().map(|name| Part::Field(name))
}

/// The name of a primitive of the library.
pub(super) fn primitive<'h>(hir: &'h Hir, expr: &Expr) -> Option<&'h str> {
    let ExprKind::Constant(id, _) = expr.kind else { return None };
    let constant = &hir[id];
    constant.library.then(|| constant.name.as_str())
}
