//! An abstract interpretation that finds the [`Origin`] of the value of an expression.
//!
//! It tracks the parts of tuples and records through definitions, states and the other forms of
//! class. For any other expression, it assumes that everything the expression mentions may reach
//! every part of its value.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::ty::{Con, View};
use evc_hir::{
    Builtin, ClassForm, DefId, Expr, ExprKind, Hir, LocalId, Pat, aggregate, class_combinator,
    conversion, logical_form,
};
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

/// The origins of variables. A variable without an entry holds only data from messages and
/// parameters.
pub(super) type Variables<'h> = BTreeMap<LocalId, Origin<'h>>;

/// An abstract interpreter, with a cache of the results of definitions.
pub(super) struct Interpreter<'h> {
    hir: &'h Hir,
    /// The origin of the result of each definition, keyed by the origins of its arguments.
    results: BTreeMap<(DefId, Vec<Origin<'h>>), Origin<'h>>,
    /// The definitions that are being interpreted, to detect recursion.
    entered: BTreeSet<DefId>,
}

impl<'h> Interpreter<'h> {
    pub(super) fn new(hir: &'h Hir) -> Self {
        Self { hir, results: BTreeMap::new(), entered: BTreeSet::new() }
    }

    /// Returns the origin of the value of `expr`, given the origins of `variables`.
    pub(super) fn origin_of(&mut self, expr: &'h Expr, variables: &Variables<'h>) -> Origin<'h> {
        self.value_origin(expr, &mut free_variable_origins(expr, variables))
    }

    /// Returns one origin for all parts of the value of `expr`, which covers everything that `expr`
    /// mentions.
    pub(super) fn mixed_origin_of(&self, expr: &Expr, variables: &Variables<'h>) -> Origin<'h> {
        self.mentioned_origins(expr, &free_variable_origins(expr, variables), &mut BTreeSet::new())
    }

    fn value_origin(&mut self, expr: &'h Expr, scope: &mut Variables<'h>) -> Origin<'h> {
        self.application_origin(expr, &[], scope)
    }

    /// Returns the origin of the result of applying `expr` to arguments with the origins `args`,
    /// which may be empty.
    fn application_origin(
        &mut self,
        expr: &'h Expr,
        args: &[Origin<'h>],
        scope: &mut Variables<'h>,
    ) -> Origin<'h> {
        if let Some(value) = literal_value(expr) {
            return Origin::literal(value);
        }
        let followed = match (&expr.kind, args) {
            (ExprKind::Apply(function, arg), _) => {
                let args = [&[self.value_origin(arg, scope)], args].concat();
                Some(self.application_origin(function, &args, scope))
            }
            (ExprKind::Lambda(pat, body), [first, others @ ..]) => {
                bind_origins(pat, first.clone(), scope);
                Some(self.application_origin(body, others, scope))
            }
            (ExprKind::Let(pat, value, body), _) => {
                bind_origins(pat, self.value_origin(value, scope), scope);
                Some(self.application_origin(body, args, scope))
            }
            (ExprKind::If(_, a, b), _) => Some(
                self.application_origin(a, args, scope)
                    .union(self.application_origin(b, args, scope)),
            ),
            (ExprKind::Case(value, arms), _) => {
                let value = self.value_origin(value, scope);
                let arm = |(pat, arm): &'h (Pat, Expr)| {
                    bind_origins(pat, value.clone(), scope);
                    self.application_origin(arm, args, scope)
                };
                Some(arms.iter().map(arm).collect())
            }
            (ExprKind::Global(id, _), _) => self.definition_origin(*id, args),
            (ExprKind::Builtin(Builtin::First), [pair]) => Some(pair.select_part(Part::First)),
            (ExprKind::Builtin(Builtin::Second), [pair]) => Some(pair.select_part(Part::Second)),
            (ExprKind::Builtin(Builtin::Cons), [_, _]) => Some(args.iter().cloned().collect()),
            (_, []) => {
                self.structural_origin(expr, scope).or_else(|| self.class_origin(expr, scope))
            }
            _ => primitive_name(self.hir, expr).and_then(|name| map_operation_origin(name, args)),
        };
        followed.unwrap_or_else(|| {
            let mentioned = self.mentioned_origins(expr, scope, &mut BTreeSet::new());
            args.iter().cloned().fold(mentioned, Origin::union).mixed()
        })
    }

    /// Returns the origin of the result of the definition `id` for `args`, or `None` for a
    /// recursive call.
    fn definition_origin(&mut self, id: DefId, args: &[Origin<'h>]) -> Option<Origin<'h>> {
        let call = (id, args.to_vec());
        if let Some(known) = self.results.get(&call) {
            return Some(known.clone());
        }
        if !self.entered.insert(id) {
            return None;
        }
        let result = self.application_origin(&self.hir[id].body, args, &mut Variables::new());
        self.entered.remove(&id);
        self.results.insert(call, result.clone());
        Some(result)
    }

    /// Returns the origin of `expr` if it is a variable, builds a value from parts, or selects a
    /// part.
    fn structural_origin(
        &mut self,
        expr: &'h Expr,
        scope: &mut Variables<'h>,
    ) -> Option<Origin<'h>> {
        let hir = self.hir;
        let mut value = |part| self.value_origin(part, scope);
        Some(match &expr.kind {
            ExprKind::Tuple(parts) => {
                parts.iter().rev().map(value).reduce(|rest, first| Origin::pair(first, rest))?
            }
            ExprKind::Record(parts) => {
                let field = |(name, part)| value(part).nested_in(name);
                record_fields(hir, expr).zip(parts).map(field).collect()
            }
            ExprKind::Update(record, changes) => {
                changes.iter().fold(value(record), |record, (name, part)| {
                    record.union(value(part).nested_in(Part::Field(name)))
                })
            }
            ExprKind::Access(record, name) => value(record).select_part(Part::Field(name)),
            ExprKind::List(elements) | ExprKind::Bag(elements) => {
                elements.iter().map(value).collect()
            }
            ExprKind::ToBag(same) | ExprKind::ToInt(same) => value(same),
            ExprKind::Local(id, _) => scope.get(id).cloned().unwrap_or_else(Origin::data),
            _ => return None,
        })
    }

    /// Returns the origin of the values of `class`, or `None` if it is not a form of class that is
    /// tracked. The location counts as data.
    fn class_origin(&mut self, class: &'h Expr, scope: &mut Variables<'h>) -> Option<Origin<'h>> {
        let location = [Origin::data()];
        Some(match &class.kind {
            ExprKind::Compose(function, inputs, Some(own)) => {
                let args = self.argument_origins(inputs, scope);
                let first =
                    own.default.iter().map(|it| self.application_origin(it, &location, scope));
                let first = first.collect();
                self.state_fixed_point(first, &[(function, args)], scope)
            }
            ExprKind::Compose(function, inputs, None) | ExprKind::ComposeBags(function, inputs) => {
                let args = self.argument_origins(inputs, scope);
                self.application_origin(function, &args, scope)
            }
            ExprKind::State(_, initial, transitions, reset) => {
                let step = |(function, input): &'h (Expr, Expr)| {
                    (function, self.argument_origins(std::slice::from_ref(input), scope))
                };
                let reset = reset.iter().map(|reset| (&reset.function, location.to_vec()));
                let steps: Vec<_> = transitions.iter().map(step).chain(reset).collect();
                let first = self.application_origin(initial, &location, scope);
                self.state_fixed_point(first, &steps, scope)
            }
            ExprKind::Parallel(a, b) | ExprKind::Otherwise(a, b) => {
                self.value_origin(a, scope).union(self.value_origin(b, scope))
            }
            ExprKind::Default(input, default) => self
                .value_origin(input, scope)
                .union(self.application_origin(default, &location, scope)),
            ExprKind::Delegate(input, function) => {
                let args = [self.value_origin(input, scope)];
                self.application_origin(function, &args, scope)
            }
            ExprKind::At(input, _)
            | ExprKind::Until(input, _)
            | ExprKind::Form(ClassForm::Prior | ClassForm::Once | ClassForm::Skip, input) => {
                self.value_origin(input, scope)
            }
            ExprKind::Form(ClassForm::Output | ClassForm::OnLoc, function) => {
                self.application_origin(function, &location, scope)
            }
            _ => return None,
        })
    }

    /// Returns the origins of the arguments of a class's function: the location, and then the
    /// values of `inputs`.
    fn argument_origins(
        &mut self,
        inputs: &'h [Expr],
        scope: &mut Variables<'h>,
    ) -> Vec<Origin<'h>> {
        let values = inputs.iter().map(|input| self.value_origin(input, scope));
        [Origin::data()].into_iter().chain(values).collect()
    }

    /// Returns the least fixed point of the origin of a state, starting from `state`. Each function
    /// in `steps` receives its own arguments, and then the state.
    fn state_fixed_point(
        &mut self,
        mut state: Origin<'h>,
        steps: &[(&'h Expr, Vec<Origin<'h>>)],
        scope: &mut Variables<'h>,
    ) -> Origin<'h> {
        loop {
            let known = state.source_count();
            for (function, args) in steps {
                let args = [args, std::slice::from_ref(&state)].concat();
                state = state.union(self.application_origin(function, &args, scope));
            }
            if state.source_count() == known {
                return state;
            }
        }
    }

    /// Returns the union of the origins of everything that `expr` mentions, following the
    /// definitions that are not `visited` yet.
    fn mentioned_origins(
        &self,
        expr: &Expr,
        scope: &Variables<'h>,
        visited: &mut BTreeSet<DefId>,
    ) -> Origin<'h> {
        if let Some(value) = literal_value(expr) {
            return Origin::literal(value);
        }
        match &expr.kind {
            ExprKind::Local(id, _) => scope.get(id).cloned().map_or(Origin::data(), Origin::mixed),
            ExprKind::Global(id, _) if visited.insert(*id) => {
                self.mentioned_origins(&self.hir[*id].body, &Variables::new(), visited)
            }
            // A condition only chooses among values, unless it passes values to a function in a
            // variable.
            ExprKind::If(condition, a, b) if !self.uses_function_variable(condition) => self
                .mentioned_origins(a, scope, visited)
                .union(self.mentioned_origins(b, scope, visited)),
            _ if self.is_computation(expr) => Origin::computed(),
            _ => {
                let mut all = Vec::new();
                expr.for_each_child(&mut |child| {
                    all.push(self.mentioned_origins(child, scope, visited))
                });
                all.into_iter().collect()
            }
        }
    }

    /// Returns whether `expr` uses a local variable whose value may contain a function.
    fn uses_function_variable(&self, expr: &Expr) -> bool {
        let is_function = |view: View<'_>| matches!(view, View::Con(Con::Arrow, _));
        let mut found = false;
        expr.for_each_subexpr(&mut |part| {
            found |= matches!(part.kind, ExprKind::Local(..))
                && self.hir.types.any_part(part.ty, &is_function);
        });
        found
    }

    /// Returns whether `expr` itself can produce a value that is in none of its operands and in no
    /// message.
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
                !primitive_name(self.hir, expr).is_some_and(|name| STRUCTURAL.contains(&name))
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
            | aggregate!()
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | conversion!()
            | ExprKind::Member(..)
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | class_combinator!()
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | logical_form!() => false,
        }
    }
}

/// Returns whether `builtin` computes a number or a sequence.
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

/// Returns the origin of the result of `map-put`, `map-remove` or `map-find`, keeping keys and
/// values apart. Returns `None` for any other `name`.
fn map_operation_origin<'h>(name: &str, args: &[Origin<'h>]) -> Option<Origin<'h>> {
    match (name, args) {
        ("map-put", [key, value, map]) => {
            Some(Origin::pair(key.clone(), value.clone()).union(map.clone()))
        }
        ("map-remove", [_, map]) => Some(map.clone()),
        ("map-find", [_, map]) => Some(map.select_part(Part::Second).mixed()),
        _ => None,
    }
}

/// Returns the value of `expr` if it is an integer, string or token literal, or a negated integer
/// literal.
fn literal_value(expr: &Expr) -> Option<Value> {
    match &expr.kind {
        ExprKind::Int(number) => Some(Value::Int(*number)),
        ExprKind::Str(text) => Some(Value::Str(text.as_str().into())),
        ExprKind::Tok(name) => Some(Value::Tok(Tok::new(name))),
        ExprKind::Apply(function, operand)
            if function.kind == ExprKind::Builtin(Builtin::Negate)
                && let Some(Value::Int(number)) = literal_value(operand) =>
        {
            number.checked_neg().map(Value::Int)
        }
        _ => None,
    }
}

/// Returns the entries of `variables` for the free variables of `expr`.
fn free_variable_origins<'h>(expr: &Expr, variables: &Variables<'h>) -> Variables<'h> {
    let entry = |id| Some((id, variables.get(&id)?.clone()));
    expr.free_variables().into_iter().filter_map(entry).collect()
}

fn bind_origins<'h>(pat: &Pat, origin: Origin<'h>, scope: &mut Variables<'h>) {
    origin.each_variable(pat, &mut |id, origin| {
        scope.insert(id, origin);
    });
}

/// Returns the fields of the expression `record`, in the order of its type.
pub(super) fn record_fields<'h>(
    hir: &'h Hir,
    record: &Expr,
) -> impl Iterator<Item = Part<'h>> + use<'h> {
    let View::Con(Con::Record(names), _) = hir.types.view(record.ty) else {
        panic!("a record has a type with fields");
    };
    names.iter().map(|name| Part::Field(name))
}

/// Returns the name of `expr` if it is a primitive of the library.
pub(super) fn primitive_name<'h>(hir: &'h Hir, expr: &Expr) -> Option<&'h str> {
    let ExprKind::Constant(id, _) = expr.kind else { return None };
    let constant = &hir[id];
    constant.library.then(|| constant.name.as_str())
}
