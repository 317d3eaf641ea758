//! Determines the values over which a quantifier ranges.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{DefId, Expr, ExprKind, Hir, LocalId, TypeDefKind};
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Value};

use super::candidates::Goal;
use super::path::locals;
use super::query::{Basis, Query};
use super::{Decided, Judge, Trouble};
use crate::Reference;
use crate::boundary::enter;
use crate::comparable::Datum;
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
        if let Some(values) = self.related(&[&[variable], others].concat(), body, decisive, env) {
            return Ok(Range { values, complete: true });
        }
        let goal = Goal { expr: body, truth: decisive };
        let direct = self.solutions(others, goal, &Query::new(variable, Basis::Direct), env);
        if let Some(values) = direct.listed() {
            // An equation passes on a fresh value, with which the body must not compute either.
            if values.iter().any(Datum::is_fresh)
                && self.comparisons(variable, others, body, env).is_none()
            {
                return self.all(ty);
            }
            return Ok(self.listed(ty, values));
        }
        if self.is_event(variable) || self.reference.few(ty).is_some() {
            return self.all(ty);
        }
        if decisive && let Some(range) = self.compared(variable, others, body, env) {
            return Ok(range);
        }
        // A fresh value stands for those that do not occur, so none of them may be tried beside it.
        if has_fresh(body, env) {
            return self.all(ty);
        }
        let extent = self.solutions(others, goal, &Query::new(variable, Basis::Run), env);
        let extent = extent.meet(self.reference.extent_of(ty));
        let ends: Vec<Datum> = extent.hull().ends().collect();
        if let Some(values) = extent.listed() {
            stack::spend(values.len() as u64);
            return Ok(self.listed(ty, values));
        }
        let Range { values, complete } = self.all(ty)?;
        let ends = ends.into_iter().map(|end| end.meaning);
        Ok(Range { values: values.iter().cloned().chain(ends).collect(), complete })
    }

    /// The values of an argument of the class of a property: those of its type, and the others for
    /// which the body can be false, if it bounds them.
    pub(super) fn range_of_argument(&mut self, variable: LocalId, body: &Expr) -> Decided<Range> {
        let ty = self.reference.program.hir[variable].scheme.ty;
        let all = self.all(ty)?;
        if all.complete {
            return Ok(all);
        }
        let others: Vec<LocalId> = body.free_variables().into_iter().collect();
        let goal = Goal { expr: body, truth: false };
        let query = Query::new(variable, Basis::Text);
        let extent = self.solutions(&others, goal, &query, &Env::default());
        let Some(mut values) = extent.meet(self.reference.extent_of(ty)).listed() else {
            return Ok(all);
        };
        values.extend(all.values.iter().cloned().filter_map(Datum::new));
        Ok(self.listed(ty, values))
    }

    /// The complete range with those of some values that belong to a type.
    fn listed(&self, ty: TyId, values: BTreeSet<Datum>) -> Range {
        let values = values.into_iter().map(|value| value.meaning);
        let values = values.filter(|value| self.reference.contains(ty, value)).collect();
        Range { values, complete: true }
    }

    /// The values of a type: all if they can be listed, otherwise those that occur in the run.
    pub(super) fn all(&mut self, ty: TyId) -> Decided<Range> {
        if let View::Con(Con::Event, _) = self.reference.program.hir.types.view(ty) {
            return Ok(Range { values: self.events.clone(), complete: true });
        }
        if let Some(values) = self.reference.every_value(ty) {
            stack::spend(values.len() as u64);
            return Ok(Range { values: values.into(), complete: true });
        }
        let shown = self.reference.program.hir.types.show(ty);
        let values = self.occurring().values(self.reference, ty);
        let values: Arc<[Meaning]> = values.ok_or_else(|| Trouble::Type(shown.clone()))?.into();
        stack::spend(values.len() as u64);
        self.samples.insert(shown, values.len());
        Ok(Range { values, complete: false })
    }

    /// The values that occur in the run: in received messages and outputs, as locations, as
    /// parameters, and as values of the classes in properties and in the current claim.
    pub(super) fn occurring(&mut self) -> Arc<Occurring> {
        if let Some(occurring) = &self.occurring {
            return occurring.clone();
        }
        let mut occurring = Occurring::of(self.reference, self.run);
        for property in &self.reference.program.hir.properties {
            let with = property.with.iter().map(|with| &with.class);
            for class in property.classes().chain(with) {
                if locals(class).is_empty() {
                    self.produced(class, &Env::default(), &mut occurring);
                }
            }
        }
        let mut classes = Vec::new();
        if let Some(claim) = self.current {
            add_classes(self.reference.hir(), claim, &mut BTreeSet::new(), &mut classes);
        }
        for class in classes {
            self.produced(class, &Env::default(), &mut occurring);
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

/// Whether a variable of an expression has a fresh value.
fn has_fresh(expr: &Expr, env: &Env) -> bool {
    let is_fresh = |id: &LocalId| matches!(env.get(*id), Some(Meaning::Atom(it)) if is_fresh(&it));
    locals(expr).iter().any(is_fresh)
}

/// Adds the classes without variables that a proposition names, also in helpers that are not
/// `visited` yet.
fn add_classes<'h>(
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
            add_classes(hir, &hir[*id].body, visited, found);
        }
        _ => expr.each_child(&mut |child| add_classes(hir, child, visited, found)),
    }
}
