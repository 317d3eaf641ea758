//! Determines the values over which a quantifier ranges.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{DefId, Expr, ExprKind, Hir, LocalId, TypeDefKind};
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Value};

use super::candidates::Goal;
use super::path::mentioned_locals;
use super::query::{Basis, Query};
use super::{Decided, Judge, Trouble};
use crate::Reference;
use crate::boundary::import_value;
use crate::comparable::Datum;
use crate::equality::{is_fresh, structure};
use crate::meaning::{Env, Meaning};
use crate::run::Run;
use crate::stack;

/// The values that a quantifier tries for its variable, in order.
#[derive(Clone, Debug)]
pub(super) struct Range {
    pub values: Arc<[Meaning]>,
    /// Whether no other value could change the result.
    pub complete: bool,
}

/// A type in prefix notation: each constructor precedes its arguments.
type Form = Vec<Con>;

/// Values that occur in a run, by their types and structures.
#[derive(Clone, Debug, Default)]
pub(crate) struct Occurring {
    of: BTreeMap<Form, BTreeMap<Value, Meaning>>,
}

impl Judge<'_> {
    /// Returns the values to try for a quantified `variable`. If the range is complete, it includes
    /// every value that can give `body` the truth value `decisive`. The variables `others` are
    /// still unbound.
    pub(super) fn quantifier_range(
        &mut self,
        variable: LocalId,
        others: &[LocalId],
        body: &Expr,
        decisive: bool,
        env: &Env,
    ) -> Decided<Range> {
        let ty = self.reference.program.hir[variable].scheme.ty;
        if let Some(values) =
            self.related_events(&[&[variable], others].concat(), body, decisive, env)
        {
            return Ok(Range { values, complete: true });
        }
        let goal = Goal { expr: body, truth: decisive };
        let direct = self.solve_goal(others, goal, &Query::new(variable, Basis::Direct), env);
        if let Some(values) = direct.listed() {
            // An equation passes on a fresh value, with which the body must not compute either.
            if values.iter().any(Datum::is_fresh)
                && self.compared_values(variable, others, body, env).is_none()
            {
                return self.range_of_type(ty);
            }
            return Ok(self.complete_range(ty, values));
        }
        if self.is_event_variable(variable) || self.reference.values_if_few(ty).is_some() {
            return self.range_of_type(ty);
        }
        if decisive && let Some(range) = self.range_by_comparisons(variable, others, body, env) {
            return Ok(range);
        }
        // A fresh value stands for all values that do not occur, so no such value may be tried next
        // to it.
        if has_fresh_variable(body, env) {
            return self.range_of_type(ty);
        }
        let extent = self.solve_goal(others, goal, &Query::new(variable, Basis::Run), env);
        let extent = extent.meet(self.reference.extent_of(ty));
        let ends: Vec<Datum> = extent.hull().ends().collect();
        if let Some(values) = extent.listed() {
            stack::spend_work(values.len() as u64);
            return Ok(self.complete_range(ty, values));
        }
        let Range { values, complete } = self.range_of_type(ty)?;
        let ends = ends.into_iter().map(|end| end.meaning);
        Ok(Range { values: values.iter().cloned().chain(ends).collect(), complete })
    }

    /// Returns the values to try for `variable`, an argument of a property's class: the values of
    /// its type, and also the values for which `body` can be false, if `body` bounds them.
    pub(super) fn range_of_argument(&mut self, variable: LocalId, body: &Expr) -> Decided<Range> {
        let ty = self.reference.program.hir[variable].scheme.ty;
        let all = self.range_of_type(ty)?;
        if all.complete {
            return Ok(all);
        }
        let others: Vec<LocalId> = body.free_variables().into_iter().collect();
        let goal = Goal { expr: body, truth: false };
        let query = Query::new(variable, Basis::Text);
        let extent = self.solve_goal(&others, goal, &query, &Env::default());
        let Some(mut values) = extent.meet(self.reference.extent_of(ty)).listed() else {
            return Ok(all);
        };
        values.extend(all.values.iter().cloned().filter_map(Datum::new));
        Ok(self.complete_range(ty, values))
    }

    /// Returns a complete range with those of `values` that belong to `ty`.
    fn complete_range(&self, ty: TyId, values: BTreeSet<Datum>) -> Range {
        let values = values.into_iter().map(|value| value.meaning);
        let values = values.filter(|value| self.reference.type_contains(ty, value)).collect();
        Range { values, complete: true }
    }

    /// Returns all values of `ty` if they can be listed, and otherwise the values that occur in the
    /// run, as an incomplete range.
    pub(super) fn range_of_type(&mut self, ty: TyId) -> Decided<Range> {
        if let View::Con(Con::Event, _) = self.reference.program.hir.types.view(ty) {
            return Ok(Range { values: self.events.clone(), complete: true });
        }
        if let Some(values) = self.reference.values_if_listable(ty) {
            stack::spend_work(values.len() as u64);
            return Ok(Range { values: values.into(), complete: true });
        }
        let shown = self.reference.program.hir.types.show(ty);
        let values = self.occurring_values().values_of_type(self.reference, ty);
        let values: Arc<[Meaning]> = values.ok_or_else(|| Trouble::Type(shown.clone()))?.into();
        stack::spend_work(values.len() as u64);
        self.samples.insert(shown, values.len());
        Ok(Range { values, complete: false })
    }

    /// Returns the values that occur in the run: in received messages and outputs, as locations, as
    /// parameters, and as values of the classes in properties and in the current claim. The result
    /// is cached.
    pub(super) fn occurring_values(&mut self) -> Arc<Occurring> {
        if let Some(occurring) = &self.occurring {
            return occurring.clone();
        }
        let mut occurring = Occurring::from_run(self.reference, self.run);
        for property in &self.reference.program.hir.properties {
            let with = property.with.iter().map(|with| &with.class);
            for class in property.classes().chain(with) {
                if mentioned_locals(class).is_empty() {
                    self.add_produced_values(class, &Env::default(), &mut occurring);
                }
            }
        }
        let mut classes = Vec::new();
        if let Some(claim) = self.current {
            collect_closed_classes(self.reference.hir(), claim, &mut BTreeSet::new(), &mut classes);
        }
        for class in classes {
            self.add_produced_values(class, &Env::default(), &mut occurring);
        }
        let occurring = Arc::new(occurring);
        // When the work limit is reached, values may be missing.
        self.occurring = if stack::is_out_of_work() { None } else { Some(occurring.clone()) };
        occurring
    }

    /// Adds to `occurring` the values that `class` produces at every event where it does not fail.
    pub(super) fn add_produced_values(
        &mut self,
        class: &Expr,
        env: &Env,
        occurring: &mut Occurring,
    ) {
        let View::Con(Con::Class, [ty]) = self.reference.program.hir.types.view(class.ty) else {
            return;
        };
        let Ok(class) = self.cached_class(class, env) else { return };
        for life in 0..self.run.lives().len() {
            let Ok(seen) = self.values_in_life(&class, life) else { return };
            for value in seen.bags.iter().flat_map(|bag| bag.iter()) {
                occurring.add(self.reference, value, *ty);
            }
        }
    }
}

impl Occurring {
    /// Collects the values in the messages of `run`, its locations, and the parameters.
    pub(crate) fn from_run(reference: &Reference, run: &Run) -> Self {
        let mut occurring = Self::default();
        for msg in run.messages() {
            occurring.add_message(reference, msg);
        }
        for life in run.lives() {
            occurring.add_location(life.loc);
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
    pub(crate) fn add_message(&mut self, reference: &Reference, msg: &Msg) {
        let Some(id) = reference.find_declaration(msg) else { return };
        let ty = reference.program.hir[id].ty;
        if let Some(body) = import_value(reference, &msg.body, ty) {
            self.add(reference, &body, ty);
        }
    }

    fn add_location(&mut self, loc: Loc) {
        self.of.entry(vec![Con::Loc]).or_default().insert(Value::Loc(loc), Meaning::loc(loc));
    }

    /// Returns the values of type `ty` that occur, or `None` if none occurs or they cannot be
    /// compared.
    pub(crate) fn values_of_type(&self, reference: &Reference, ty: TyId) -> Option<Vec<Meaning>> {
        let form = type_form(reference, ty)?;
        let values =
            self.of.get(&form)?.values().filter(|value| reference.type_contains(ty, value));
        Some(values.cloned().collect()).filter(|values: &Vec<_>| !values.is_empty())
    }

    /// Adds a value of a type and its parts. Returns whether it is new.
    pub(crate) fn add(&mut self, reference: &Reference, value: &Meaning, ty: TyId) -> bool {
        let both = type_form(reference, ty).zip(structure(value));
        let Some((form, structure)) = both else { return false };
        // The parts of a known value are known already.
        let is_known = self.of.entry(form).or_default().insert(structure, value.clone()).is_some();
        if !is_known {
            self.add_parts(reference, value, ty);
        }
        !is_known
    }

    /// Adds the direct components of `value`, such as its fields or elements, each under its own
    /// type.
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
                for part in list.elements() {
                    self.add(reference, part, *ty);
                }
            }
            (Con::Bag, [ty], Meaning::Bag(parts)) => {
                for part in parts.iter() {
                    self.add(reference, part, *ty);
                }
            }
            (Con::Sum, [ty, _], Meaning::Inl(part)) | (Con::Sum, [_, ty], Meaning::Inr(part)) => {
                self.add(reference, part, *ty);
            }
            (Con::Msg, _, Meaning::Msg(msg)) => self.add_message(reference, &msg.content),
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

/// Returns `ty` in prefix notation, with `Nat` counted as `Int`. Returns `None` if values of the
/// type cannot be compared.
pub(super) fn type_form(reference: &Reference, ty: TyId) -> Option<Form> {
    fn write_prefix_form(reference: &Reference, ty: TyId, out: &mut Form) -> Option<()> {
        match reference.program.hir.types.view(ty) {
            View::Con(Con::Arrow | Con::Deq | Con::Class | Con::Prop | Con::Type | Con::Top, _)
            | View::Var
            | View::Generic(_) => return None,
            View::Con(Con::Nat, _) => out.push(Con::Int),
            View::Con(con, args) => {
                out.push(con.clone());
                args.iter().try_for_each(|arg| write_prefix_form(reference, *arg, out))?;
            }
        }
        Some(())
    }
    let mut form = Form::new();
    write_prefix_form(reference, ty, &mut form)?;
    Some(form)
}

/// Whether a variable of an expression has a fresh value.
fn has_fresh_variable(expr: &Expr, env: &Env) -> bool {
    let is_fresh = |id: &LocalId| matches!(env.get(*id), Some(Meaning::Atom(it)) if is_fresh(&it));
    mentioned_locals(expr).iter().any(is_fresh)
}

/// Adds to `found` the closed class expressions that the proposition `expr` mentions, following the
/// definitions that are not yet `visited`.
fn collect_closed_classes<'h>(
    hir: &'h Hir,
    expr: &'h Expr,
    visited: &mut BTreeSet<DefId>,
    found: &mut Vec<&'h Expr>,
) {
    match (&expr.kind, hir.types.view(expr.ty)) {
        (_, View::Con(Con::Class, _)) => {
            found.extend(expr.free_variables().is_empty().then_some(expr));
        }
        (ExprKind::Global(id, _), _) if visited.insert(*id) => {
            collect_closed_classes(hir, &hir[*id].body, visited, found);
        }
        _ => expr.for_each_child(&mut |child| collect_closed_classes(hir, child, visited, found)),
    }
}
