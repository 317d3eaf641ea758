//! Finds the candidates for a variable: the values for which a proposition can have a truth value.
//!
//! This file follows the structure of the proposition; `conditions` has the rules for its atoms.

use std::collections::BTreeSet;

use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Connective, Expr, ExprKind, LocalId, Pat, Quantifier};

use super::Judge;
use super::call::Call;
use super::conditions::{Order, parts};
use super::path::{locals, occurs};
use super::query::{Basis, Query};
use crate::comparable::Datum;
use crate::extent::Extent;
use crate::meaning::{Env, Meaning};
use crate::stack;

/// The cost of looking at a part of a proposition, in expressions that are evaluated.
const WORK_OF_GOAL: u64 = 4;

/// A proposition with the truth value that it has to have.
#[derive(Clone, Copy)]
pub(super) struct Goal<'e> {
    pub expr: &'e Expr,
    pub truth: bool,
}

impl Judge<'_> {
    /// The values for which a goal is met for some values of the `others`.
    ///
    /// If they depend on another variable, as those of `n` do in `C observes x @ e /\ n = f x`,
    /// each candidate for that variable is tried.
    pub(super) fn solutions(
        &mut self,
        others: &[LocalId],
        goal: Goal<'_>,
        query: &Query,
        env: &Env,
    ) -> Extent {
        let found = self.within(others, goal, query, env);
        if query.is_direct()
            || found.count().is_some()
            || !locals(goal.expr).contains(&query.variable)
        {
            return found;
        }
        let mut open = others.to_vec();
        add_witnesses(goal, &mut open);
        open.retain(|other| *other != query.variable && !query.chosen.contains(other));
        for other in open {
            let Some(values) = self.choices(others, goal, &query.about(other), env) else {
                continue;
            };
            let inner = query.choosing(other);
            let mut all = Extent::EMPTY;
            for value in values {
                let env = env.clone().with(other, value);
                all = all.join(self.solutions(others, goal, &inner, &env));
                if all.count().is_none() && all.clone().meet(found.clone()) == found {
                    return found;
                }
            }
            return all.meet(found);
        }
        found
    }

    /// The candidates for a variable of the text, if they can be listed.
    fn choices(
        &mut self,
        others: &[LocalId],
        goal: Goal<'_>,
        query: &Query,
        env: &Env,
    ) -> Option<Vec<Meaning>> {
        let ty = self.reference.program.hir[query.variable].scheme.ty;
        let extent = self.within(others, goal, query, env).meet(self.reference.extent_of(ty));
        match extent.listed() {
            Some(values) => Some(values.into_iter().map(|value| value.meaning).collect()),
            None if self.is_event(query.variable) => {
                (query.basis == Basis::Run).then(|| self.events.to_vec())
            }
            None => self.reference.few(ty),
        }
    }

    /// The candidates in the scope of further variables, whose bounds are found first: `j < 3`
    /// bounds `i` in `i < j`.
    fn within(&mut self, others: &[LocalId], goal: Goal<'_>, query: &Query, env: &Env) -> Extent {
        let mut query = query.under(others);
        let chained =
            if query.is_direct() { BTreeSet::new() } else { self.chained(others, goal, &query) };
        for other in chained.iter().cycle().take(chained.len().pow(2)) {
            let extent = self.candidates(goal, &query.about(*other), env);
            let of_type = self.reference.extent_of(self.reference.hir()[*other].scheme.ty);
            query.bounds.insert(*other, extent.meet(of_type).hull());
        }
        self.candidates(goal, &query, env)
    }

    /// Those of the `others` that a goal compares with the variable, directly or in a chain.
    fn chained(&self, others: &[LocalId], goal: Goal<'_>, query: &Query) -> BTreeSet<LocalId> {
        let hir = self.reference.hir();
        let is_number = |id: &LocalId| {
            matches!(hir.types.view(hir[*id].scheme.ty), View::Con(Con::Int | Con::Nat, _))
        };
        let mut numbers: BTreeSet<LocalId> = others.iter().copied().filter(is_number).collect();
        numbers.retain(|id| *id != query.variable && !query.chosen.contains(id));
        if numbers.is_empty() {
            return numbers;
        }
        let mut compared = Vec::new();
        goal.expr.each(&mut |part| compared.extend(Order::of(part, true).map(|_| locals(part))));
        let mut found = BTreeSet::from([query.variable]);
        for used in compared.iter().cycle().take(compared.len() * numbers.len()) {
            if used.iter().any(|id| found.contains(id)) {
                found.extend(used.iter().filter(|id| numbers.contains(id)));
            }
        }
        &found & &numbers
    }

    /// The values of the variable for which a goal can be met.
    pub(super) fn candidates(&mut self, goal: Goal<'_>, query: &Query, env: &Env) -> Extent {
        let Goal { expr, truth } = goal;
        let is_direct = query.is_direct();
        if !is_direct {
            stack::spend(WORK_OF_GOAL);
            if stack::is_spent() {
                return Extent::ALL;
            }
        }
        if let Some((needs_both, [a, b])) = operands(goal) {
            return match needs_both {
                true => self.for_both(a, b, query, env),
                false => self.for_either(a, b, query, env),
            };
        }
        if !is_direct && let Some(holds) = self.known_truth(expr, query, env) {
            return Extent::given(holds == truth);
        }
        match &expr.kind {
            ExprKind::Observes(class, value, event) if truth && query.basis != Basis::Text => {
                let values = self.observable(class, value, event, query, env);
                values.map_or(Extent::ALL, Extent::Values)
            }
            ExprKind::Quantified(quantifier, variables, body)
                if truth == (*quantifier == Quantifier::Exists) =>
            {
                self.within(variables, Goal { expr: body, truth }, query, env)
            }
            ExprKind::Apply(function, operand)
                if let ExprKind::Builtin(Builtin::Negation | Builtin::Not) = function.kind =>
            {
                self.candidates(Goal { expr: operand, truth: !truth }, query, env)
            }
            ExprKind::Holds(inner) => self.candidates(Goal { expr: inner, truth }, query, env),
            ExprKind::Member(..) | ExprKind::Apply(..) => {
                if let Some(extent) = self.condition(expr, truth, query, env) {
                    return extent;
                }
                let view = self.reference.hir().types.view(expr.ty);
                if is_direct && !matches!(view, View::Con(Con::Prop, _)) {
                    return Extent::ALL;
                }
                let visit = |judge: &mut Self, call: Call<'_>| judge.for_call(&call, truth, query);
                self.in_call(expr, &query.unbound, env, visit).flatten().unwrap_or(Extent::ALL)
            }
            _ if is_direct => Extent::ALL,
            ExprKind::Logic(Connective::Iff, a, b) => {
                self.for_choice(a, [goal.of(b), Goal { expr: b, truth: !truth }], query, env)
            }
            ExprKind::If(condition, yes, no) => {
                self.for_choice(condition, [goal.of(yes), goal.of(no)], query, env)
            }
            ExprKind::Let(pat, value, body) => {
                self.for_arms(value, [(&**pat, goal.of(body))], query, env)
            }
            ExprKind::Case(value, arms) => {
                self.for_arms(value, arms.iter().map(|(pat, arm)| (pat, goal.of(arm))), query, env)
            }
            _ => Extent::ALL,
        }
    }

    fn for_both(&mut self, a: Goal<'_>, b: Goal<'_>, query: &Query, env: &Env) -> Extent {
        match self.candidates(a, query, env) {
            found @ Extent::Values(_) => found,
            found => found.meet(self.candidates(b, query, env)),
        }
    }

    fn for_either(&mut self, a: Goal<'_>, b: Goal<'_>, query: &Query, env: &Env) -> Extent {
        match self.solutions(&[], a, query, env) {
            found if found == Extent::ALL => found,
            found => found.join(self.solutions(&[], b, query, env)),
        }
    }

    /// The candidates if a condition chooses between two goals.
    fn for_choice(
        &mut self,
        condition: &Expr,
        [if_true, if_false]: [Goal<'_>; 2],
        query: &Query,
        env: &Env,
    ) -> Extent {
        let met = self.for_both(Goal { expr: condition, truth: true }, if_true, query, env);
        met.join(self.for_both(Goal { expr: condition, truth: false }, if_false, query, env))
    }

    /// The candidates if the first pattern that matches a value chooses the goal.
    fn for_arms<'e>(
        &mut self,
        value: &Expr,
        arms: impl IntoIterator<Item = (&'e Pat, Goal<'e>)>,
        query: &Query,
        env: &Env,
    ) -> Extent {
        // Outside its keys, a lookup finds nothing.
        let (keys, known) = match self.keys(value, query, env) {
            Some(keys) => (keys, Some(Meaning::found(None))),
            None => (Extent::EMPTY, self.known_value(value, query, env)),
        };
        let mut found = keys;
        for (pat, goal) in arms {
            match known.as_ref().map(|known| self.reference.matches(pat, known, env.clone())) {
                Some(Ok(Some(env))) => return found.join(self.solutions(&[], goal, query, &env)),
                Some(Ok(None)) => {}
                Some(Err(_)) => return Extent::ALL,
                None => {
                    let mut inner = query.clone();
                    pat.each_variable(&mut |id| inner.unbound.push(id));
                    found = found.join(self.solutions(&[], goal, &inner, env));
                }
            }
        }
        found
    }

    /// The candidates for an argument of a helper: those for its parameter in the helper's body.
    fn for_call(&mut self, call: &Call<'_>, truth: bool, query: &Query) -> Option<Extent> {
        let reference = self.reference;
        let mut open = call.open.iter();
        let (param, steps) =
            open.find_map(|(param, arg)| Some((*param, reference.path(arg, query.variable)?)))?;
        if query.basis == Basis::Parts && !occurs(&steps) {
            return None;
        }
        let mut inner = Query::new(param, query.basis);
        for (param, arg) in &call.open {
            inner.unbound.push(*param);
            if let ExprKind::Local(id, _) = arg.kind {
                inner.bounds.extend(query.bounds.get(&id).map(|bounds| (*param, *bounds)));
            }
        }
        let extent = self.solutions(&[], Goal { expr: call.body, truth }, &inner, &call.env);
        if steps.is_empty() && matches!(extent, Extent::Between(_)) {
            return Some(extent);
        }
        let ty = reference.program.hir[param].scheme.ty;
        let values = extent.listed()?.into_iter().map(|value| value.meaning);
        let values = values.filter(|value| reference.contains(ty, value));
        parts(reference, values, &steps).map(Extent::Values)
    }

    /// The truth value of an atom whose variables have values.
    fn known_truth(&mut self, expr: &Expr, query: &Query, env: &Env) -> Option<bool> {
        if matches!(expr.kind, ExprKind::Quantified(..)) || !query.is_known(expr) {
            return None;
        }
        if query.basis == Basis::Text {
            // A proposition may speak of events.
            return self.reference.eval(expr, env).ok()?.as_bool();
        }
        let samples = self.samples.clone();
        let counterexample = std::mem::take(&mut self.counterexample);
        let truth = self.truth(expr, env);
        self.samples = samples;
        self.counterexample = counterexample;
        truth.ok().filter(|truth| truth.certain).map(|truth| truth.holds)
    }

    /// The values for which `c observes v @ e` is true.
    fn observable(
        &mut self,
        class: &Expr,
        value: &Expr,
        event: &Expr,
        query: &Query,
        env: &Env,
    ) -> Option<BTreeSet<Datum>> {
        if !query.is_known(class) {
            return None;
        }
        if matches!(event.kind, ExprKind::Local(id, _) if id == query.variable) {
            return self.recognised(class, env);
        }
        let steps = self.reference.path(value, query.variable)?;
        if query.basis == Basis::Parts && !occurs(&steps) {
            return None;
        }
        let class = self.class(class, env).ok()?;
        let events = match query.is_known(event) {
            true => {
                let at = self.event(event, env).ok()?;
                at..at + 1
            }
            false => 0..self.run.events().len(),
        };
        let mut found = BTreeSet::new();
        for at in events {
            let seen = self.observed(&class, at).ok()?;
            found.extend(parts(self.reference, seen.iter().cloned(), &steps)?);
        }
        Some(found)
    }

    /// The events at which a class produces anything.
    fn recognised(&mut self, class: &Expr, env: &Env) -> Option<BTreeSet<Datum>> {
        let class = self.class(class, env).ok()?;
        let mut found = BTreeSet::new();
        for (at, event) in self.events.clone().iter().enumerate() {
            if !self.observed(&class, at).ok()?.is_empty() {
                found.insert(Datum::new(event.clone())?);
            }
        }
        Some(found)
    }
}

impl Goal<'_> {
    /// The goal that another proposition has the same truth value.
    fn of(self, expr: &Expr) -> Goal<'_> {
        Goal { expr, truth: self.truth }
    }
}

/// Whether a connective needs both of two goals or only one, and these goals.
fn operands(goal: Goal<'_>) -> Option<(bool, [Goal<'_>; 2])> {
    let Goal { expr, truth } = goal;
    match &expr.kind {
        ExprKind::Logic(Connective::And(_), a, b) => Some((truth, [goal.of(a), goal.of(b)])),
        ExprKind::Logic(Connective::Or(_), a, b) => Some((!truth, [goal.of(a), goal.of(b)])),
        ExprKind::Logic(Connective::Implies, a, b) => {
            Some((!truth, [Goal { expr: a, truth: !truth }, goal.of(b)]))
        }
        _ => None,
    }
}

/// Adds the variables of the quantifiers for which a goal needs a witness in any case.
fn add_witnesses(goal: Goal<'_>, found: &mut Vec<LocalId>) {
    match (&goal.expr.kind, operands(goal)) {
        (_, Some((true, both))) => both.into_iter().for_each(|part| add_witnesses(part, found)),
        (ExprKind::Quantified(quantifier, variables, body), _)
            if goal.truth == (*quantifier == Quantifier::Exists) =>
        {
            found.extend(variables);
            add_witnesses(goal.of(body), found);
        }
        (ExprKind::Apply(function, operand), _)
            if matches!(function.kind, ExprKind::Builtin(Builtin::Negation)) =>
        {
            add_witnesses(Goal { expr: operand, truth: !goal.truth }, found);
        }
        _ => {}
    }
}
