//! Determines the values over which a quantifier ranges.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Builtin, Connective, Expr, ExprKind, LocalId, Quantifier, TypeDefKind};
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Value};

use super::call::Call;
use super::{Decided, Judge, Trouble};
use crate::Reference;
use crate::boundary::enter;
use crate::equality::{is_fresh, structure};
use crate::meaning::{Env, Meaning};
use crate::run::Run;
use crate::stack;

/// The values of a variable, one after the other.
#[derive(Clone, Debug)]
pub(super) struct Range {
    pub values: Arc<[Meaning]>,
    /// Whether other values are irrelevant.
    pub complete: bool,
}

/// A type in prefix notation: each constructor precedes its arguments.
type Form = Vec<Con>;

/// Values that occur in a run, by their types and structures.
#[derive(Clone, Debug, Default)]
pub(crate) struct Occurring {
    of: BTreeMap<Form, BTreeMap<Value, Meaning>>,
}

/// A selector: a part of an expression that only takes a value apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Step {
    /// A component of a tuple, and whether it is the last one, which contains all remaining
    /// components.
    Component(usize, bool),
    /// A field of a record, by its place.
    Field(usize),
    Left,
    Right,
}

impl Judge<'_> {
    /// The values of a quantified variable, including all that can give the body the deciding truth
    /// value. The `others` have no values yet.
    pub(super) fn range(
        &mut self,
        variable: LocalId,
        others: &[LocalId],
        body: &Expr,
        decisive: bool,
        env: &Env,
    ) -> Decided<Range> {
        let ty = self.reference.program.hir[variable].scheme.ty;
        let mut unbound = [&[variable], others].concat();
        if let Some(values) = self.related(&unbound, body, decisive, env) {
            return Ok(Range { values, complete: true });
        }
        match self.candidates(body, &mut unbound, decisive, env) {
            // An equation passes on a fresh value, with which the body must not compute either.
            Some(values)
                if values.keys().any(is_fresh)
                    && self.comparisons(variable, others, body, env).is_none() =>
            {
                self.all(ty)
            }
            Some(values) => {
                let values = values.into_values();
                let values = values.filter(|value| self.reference.contains(ty, value)).collect();
                Ok(Range { values, complete: true })
            }
            None if decisive && let Some(range) = self.compared(variable, others, body, env) => {
                Ok(range)
            }
            None => self.all(ty),
        }
    }

    /// The values of a type: all if there are few, otherwise those that occur in the run.
    pub(super) fn all(&mut self, ty: TyId) -> Decided<Range> {
        if let View::Con(Con::Event, _) = self.reference.program.hir.types.view(ty) {
            return Ok(Range { values: self.events.clone(), complete: true });
        }
        if let Some(values) = self.reference.few(ty) {
            return Ok(Range { values: values.into(), complete: true });
        }
        let shown = self.reference.program.hir.types.show(ty);
        let values = self.occurring().values(self.reference, ty);
        let values: Arc<[Meaning]> = values.ok_or_else(|| Trouble::Type(shown.clone()))?.into();
        stack::spend(values.len() as u64);
        self.samples.insert(shown, values.len());
        Ok(Range { values, complete: false })
    }

    /// The values that the first variable of `unbound` can have if `expr` has the value `truth`, by
    /// structure; `None` if `expr` does not determine them.
    fn candidates(
        &mut self,
        expr: &Expr,
        unbound: &mut Vec<LocalId>,
        truth: bool,
        env: &Env,
    ) -> Option<BTreeMap<Value, Meaning>> {
        match &expr.kind {
            ExprKind::Observes(class, value, event) if truth => {
                self.observable(class, value, event, unbound, env)
            }
            ExprKind::Holds(equation) if truth => self.equated(equation, unbound, env),
            ExprKind::Logic(connective, a, b) => {
                // The required truth values of the parts, and whether both are required.
                let (of_a, of_b, both) = match (connective, truth) {
                    (Connective::And | Connective::Conj, _) => (truth, truth, truth),
                    (Connective::Or | Connective::Disj, _) => (truth, truth, !truth),
                    (Connective::Implies, _) => (!truth, truth, !truth),
                    (Connective::Iff, _) => return None,
                };
                let found = self.candidates(a, unbound, of_a, env);
                if both {
                    return found.or_else(|| self.candidates(b, unbound, of_b, env));
                }
                let mut found = found?;
                found.extend(self.candidates(b, unbound, of_b, env)?);
                Some(found)
            }
            ExprKind::Quantified(quantifier, variables, body)
                if truth == (*quantifier == Quantifier::Exists) =>
            {
                let count = unbound.len();
                unbound.extend(variables);
                let found = self.candidates(body, unbound, truth, env);
                unbound.truncate(count);
                found
            }
            ExprKind::Apply(function, operand) => match function.kind {
                ExprKind::Builtin(Builtin::Negation) => {
                    self.candidates(operand, unbound, !truth, env)
                }
                _ => self.in_call(expr, unbound, env, |judge, call| {
                    judge.candidates_of_call(&call, *unbound.first()?, truth)
                })?,
            },
            _ => None,
        }
    }

    /// The candidates for an argument of a helper: those for its parameter in the helper's body.
    fn candidates_of_call(
        &mut self,
        call: &Call<'_>,
        variable: LocalId,
        truth: bool,
    ) -> Option<BTreeMap<Value, Meaning>> {
        let mut steps = Vec::new();
        let (param, _) = call.open.iter().find(|(_, arg)| leads(arg, variable, &mut steps))?;
        let mut unbound = vec![*param];
        unbound.extend(call.open.iter().map(|(local, _)| local));
        let values = self.candidates(call.body, &mut unbound, truth, &call.env)?;
        let ty = self.reference.program.hir[*param].scheme.ty;
        let values = values.values().filter(|value| self.reference.contains(ty, value));
        let parts = values.filter_map(|value| taken(value, &steps));
        parts.map(|part| Some((structure(&part)?, part))).collect()
    }

    /// The values for which `c observes v @ e` is true.
    fn observable(
        &mut self,
        class: &Expr,
        value: &Expr,
        event: &Expr,
        unbound: &[LocalId],
        env: &Env,
    ) -> Option<BTreeMap<Value, Meaning>> {
        let variable = *unbound.first()?;
        let mut steps = Vec::new();
        let is_in = |expr: &Expr| locals(expr).iter().any(|local| unbound.contains(local));
        if is_in(class) {
            return None;
        }
        if matches!(event.kind, ExprKind::Local(id, _) if id == variable) {
            return self.recognised(class, env);
        }
        if !leads(value, variable, &mut steps) {
            return None;
        }
        let class = self.class(class, env).ok()?;
        let events = match is_in(event) {
            true => 0..self.run.events().len(),
            false => {
                let at = self.event(event, env).ok()?;
                at..at + 1
            }
        };
        let mut found = BTreeMap::new();
        for at in events {
            for seen in self.observed(&class, at).ok()?.iter() {
                if let Some(part) = taken(seen, &steps) {
                    found.insert(structure(&part)?, part);
                }
            }
        }
        Some(found)
    }

    /// The candidates that make an expression of type `Bool` true, if it is an equation and one
    /// side has no unbound variables.
    fn equated(
        &mut self,
        expr: &Expr,
        unbound: &[LocalId],
        env: &Env,
    ) -> Option<BTreeMap<Value, Meaning>> {
        if let ExprKind::And(a, b) = &expr.kind {
            let found = self.equated(a, unbound, env);
            return found.or_else(|| self.equated(b, unbound, env));
        }
        if let ExprKind::Member(value, list) = &expr.kind {
            return self.members(value, list, unbound, env);
        }
        let ExprKind::Apply(function, b) = &expr.kind else { return None };
        let ExprKind::Apply(function, a) = &function.kind else { return None };
        let types = &self.reference.program.hir.types;
        // The equality of a declared type may differ from that of structures.
        let declared = |view: View<'_>| matches!(view, View::Con(Con::Named(..), _));
        if !matches!(function.kind, ExprKind::Builtin(Builtin::Equal)) || types.any(a.ty, &declared)
        {
            return None;
        }
        let variable = *unbound.first()?;
        for (known, value) in [(a, b), (b, a)] {
            let mut steps = Vec::new();
            let is_known = !locals(known).iter().any(|local| unbound.contains(local));
            if is_known && leads(value, variable, &mut steps) {
                let known = self.reference.eval(known, env).ok()?;
                let part = taken(&known, &steps);
                return part.map_or(Some(BTreeMap::new()), |part| {
                    Some(BTreeMap::from([(structure(&part)?, part)]))
                });
            }
        }
        None
    }

    /// The candidates that make `value` an element of `list`, if `list` has no unbound variables.
    fn members(
        &mut self,
        value: &Expr,
        list: &Expr,
        unbound: &[LocalId],
        env: &Env,
    ) -> Option<BTreeMap<Value, Meaning>> {
        let mut steps = Vec::new();
        let is_known = !locals(list).iter().any(|local| unbound.contains(local));
        if !is_known || !leads(value, *unbound.first()?, &mut steps) {
            return None;
        }
        let Meaning::List(list) = self.reference.eval(list, env).ok()? else { return None };
        let parts = list.elements().iter().filter_map(|element| taken(element, &steps));
        parts.map(|part| Some((structure(&part)?, part))).collect()
    }

    /// The events at which a class produces anything.
    fn recognised(&mut self, class: &Expr, env: &Env) -> Option<BTreeMap<Value, Meaning>> {
        let class = self.class(class, env).ok()?;
        let mut found = BTreeMap::new();
        for (at, event) in self.events.clone().iter().enumerate() {
            if !self.observed(&class, at).ok()?.is_empty() {
                found.insert(structure(event)?, event.clone());
            }
        }
        Some(found)
    }

    /// The values that occur in the run: in received messages and outputs, as locations, as
    /// parameters, and as values of the classes in properties.
    pub(super) fn occurring(&mut self) -> Arc<Occurring> {
        if let Some(occurring) = &self.occurring {
            return occurring.clone();
        }
        let mut occurring = Occurring::of(self.reference, self.run);
        for property in &self.reference.program.hir.properties {
            let with = property.with.iter().map(|with| &with.class);
            for class in [&property.class].into_iter().chain(with) {
                if locals(class).is_empty() {
                    self.produced(class, &Env::default(), &mut occurring);
                }
            }
        }
        let occurring = Arc::new(occurring);
        // When the work limit is reached, values may be missing.
        self.occurring = Some(occurring.clone()).filter(|_| !stack::is_spent());
        occurring
    }

    /// Adds the values of a class at all events without a fault.
    pub(super) fn produced(&mut self, class: &Expr, env: &Env, occurring: &mut Occurring) {
        let View::Con(Con::Class, [ty]) = self.reference.program.hir.types.view(class.ty) else {
            return;
        };
        let Ok(class) = self.class(class, env) else { return };
        for life in 0..self.run.lives().len() {
            let Ok(seen) = self.history(&class, life) else { return };
            for value in seen.bags.iter().flat_map(|bag| bag.iter()) {
                occurring.add(self.reference, value, *ty);
            }
        }
    }
}

impl Occurring {
    /// The values in the messages of a run, the locations, and the parameters.
    pub(crate) fn of(reference: &Reference, run: &Run) -> Self {
        let mut occurring = Self::default();
        run.messages().for_each(|msg| occurring.message(reference, msg));
        for life in run.lives() {
            occurring.loc(life.loc);
        }
        let values = reference.program.params.get().into_iter().flatten();
        for (param, value) in reference.program.hir.params.iter().zip(values) {
            if let Some(value) = value {
                occurring.add(reference, value, param.ty);
            }
        }
        occurring
    }

    /// Adds the body of a message.
    pub(crate) fn message(&mut self, reference: &Reference, msg: &Msg) {
        let Some(id) = reference.declared(msg) else { return };
        let ty = reference.program.hir[id].ty;
        if let Some(body) = enter(reference, &msg.body, ty) {
            self.add(reference, &body, ty);
        }
    }

    fn loc(&mut self, loc: Loc) {
        self.of.entry(vec![Con::Loc]).or_default().insert(Value::Loc(loc), Meaning::loc(loc));
    }

    /// The values of a type; `None` if none occurs, or they cannot be compared.
    pub(crate) fn values(&self, reference: &Reference, ty: TyId) -> Option<Vec<Meaning>> {
        let form = form(reference, ty)?;
        let values = self.of.get(&form)?.values().filter(|value| reference.contains(ty, value));
        Some(values.cloned().collect()).filter(|values: &Vec<_>| !values.is_empty())
    }

    /// Adds a value of a type and its parts. Returns whether it is new.
    pub(crate) fn add(&mut self, reference: &Reference, value: &Meaning, ty: TyId) -> bool {
        let both = form(reference, ty).zip(structure(value));
        let Some((form, structure)) = both else { return false };
        // The parts of a known value are known already.
        let is_known = self.of.entry(form).or_default().insert(structure, value.clone()).is_some();
        if !is_known {
            self.add_parts(reference, value, ty);
        }
        !is_known
    }

    fn add_parts(&mut self, reference: &Reference, value: &Meaning, ty: TyId) {
        let hir = &reference.program.hir;
        let View::Con(con, args) = hir.types.view(ty) else { return };
        match (con, args, value) {
            (Con::Product, [first, rest], value) => {
                if let Some((one, others)) = value.as_pair() {
                    self.add(reference, &one, *first);
                    self.add(reference, &others, *rest);
                }
            }
            (Con::Record(_), types, Meaning::Record(_, parts)) => {
                for (part, ty) in parts.iter().zip(types) {
                    self.add(reference, part, *ty);
                }
            }
            (Con::List, [ty], Meaning::List(list)) => {
                list.elements().iter().for_each(|part| {
                    self.add(reference, part, *ty);
                });
            }
            (Con::Bag, [ty], Meaning::Bag(parts)) => {
                parts.iter().for_each(|part| {
                    self.add(reference, part, *ty);
                });
            }
            (Con::Sum, [ty, _], Meaning::Inl(part)) | (Con::Sum, [_, ty], Meaning::Inr(part)) => {
                self.add(reference, part, *ty);
            }
            (Con::Msg, _, Meaning::Msg(msg)) => self.message(reference, &msg.content),
            (Con::Named(id, _), args, value) => match (&hir[*id].kind, args, value) {
                (TypeDefKind::Data(constructors), _, Meaning::Data(name, part)) => {
                    let variant = constructors.iter().find(|variant| variant.name == name.as_str());
                    if let Some(variant) = variant {
                        self.add(reference, part, variant.ty);
                    }
                }
                (TypeDefKind::Abstract(ty), _, value) => {
                    self.add(reference, value, *ty);
                }
                (_, [content], Meaning::Signed(signed)) => {
                    self.add(reference, &signed.content, *content);
                }
                (_, [key, item], Meaning::Map(entries)) => {
                    for (one, other) in entries.values() {
                        self.add(reference, one, *key);
                        self.add(reference, other, *item);
                    }
                }
                _ => {}
            },
            _ => {}
        }
    }
}

/// The form of a comparable type; `Nat` counts as `Int`.
pub(super) fn form(reference: &Reference, ty: TyId) -> Option<Form> {
    fn write(reference: &Reference, ty: TyId, out: &mut Form) -> Option<()> {
        match reference.program.hir.types.view(ty) {
            View::Con(Con::Arrow | Con::Deq | Con::Class | Con::Prop | Con::Type | Con::Top, _)
            | View::Var
            | View::Generic(_) => return None,
            View::Con(Con::Nat, _) => out.push(Con::Int),
            View::Con(con, args) => {
                out.push(con.clone());
                args.iter().try_for_each(|arg| write(reference, *arg, out))?;
            }
        }
        Some(())
    }
    let mut form = Form::new();
    write(reference, ty, &mut form)?;
    Some(form)
}

/// The local variables in an expression, each once.
pub(super) fn locals(expr: &Expr) -> Arc<[LocalId]> {
    let mut found = Vec::new();
    expr.each(&mut |part| {
        if let ExprKind::Local(id, _) = &part.kind
            && !found.contains(id)
        {
            found.push(*id);
        }
    });
    found.into()
}

/// Whether an expression that only combines values contains `variable`. Appends the path to the
/// variable to `steps`.
pub(super) fn leads(expr: &Expr, variable: LocalId, steps: &mut Vec<Step>) -> bool {
    let mut into = |part: &Expr, step: Step| {
        steps.push(step);
        let found = leads(part, variable, steps);
        if !found {
            steps.pop();
        }
        found
    };
    match &expr.kind {
        ExprKind::Local(id, _) => *id == variable,
        ExprKind::Tuple(parts) => {
            let last = parts.len() - 1;
            let mut parts = parts.iter().enumerate();
            parts.any(|(at, part)| into(part, Step::Component(at, at == last)))
        }
        ExprKind::Record(parts) => {
            parts.iter().enumerate().any(|(at, part)| into(part, Step::Field(at)))
        }
        ExprKind::Apply(function, part) => match function.kind {
            ExprKind::Builtin(Builtin::Inl) => into(part, Step::Left),
            ExprKind::Builtin(Builtin::Inr) => into(part, Step::Right),
            _ => false,
        },
        ExprKind::ToInt(part) => leads(part, variable, steps),
        _ => false,
    }
}

/// The part of a value at a path; `None` if it has another form.
pub(super) fn taken(value: &Meaning, steps: &[Step]) -> Option<Meaning> {
    let mut value = value.clone();
    for step in steps {
        value = match (step, &value) {
            (Step::Component(at, true), Meaning::Tuple(parts)) => Meaning::rest(parts.get(*at..)?),
            (Step::Component(at, false), Meaning::Tuple(parts))
            | (Step::Field(at), Meaning::Record(_, parts)) => parts.get(*at)?.clone(),
            (Step::Left, Meaning::Inl(part)) | (Step::Right, Meaning::Inr(part)) => {
                (**part).clone()
            }
            _ => return None,
        };
    }
    Some(value)
}
