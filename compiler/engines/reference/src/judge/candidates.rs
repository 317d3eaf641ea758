//! Finds the candidates for a variable: the values for which a proposition can have a given truth
//! value.
//!
//! This file follows the structure of the proposition; `conditions` has the rules for its atoms.

use std::collections::BTreeSet;

use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Connective, Expr, ExprKind, LocalId, Pat, Quantifier};

use super::Judge;
use super::call::Call;
use super::conditions::{Order, parts_at_path};
use super::path::{mentioned_locals, selects_occurring_value};
use super::query::{Basis, Query};
use crate::comparable::Datum;
use crate::extent::Extent;
use crate::meaning::{Env, Meaning};
use crate::stack;

/// The cost of examining one part of a proposition, counted in evaluated expressions.
const WORK_OF_GOAL: u64 = 4;

/// A proposition and the truth value that is required of it.
#[derive(Clone, Copy)]
pub(super) struct Goal<'e> {
    pub expr: &'e Expr,
    pub truth: bool,
}

impl Judge<'_> {
    /// Returns the candidates for the queried variable: an extent that contains every value for
    /// which `goal` is met with some values of the variables `others`.
    ///
    /// The candidates may depend on another variable, as `n` depends on `x` in
    /// `C observes x @ e /\ n = f x`. Then each candidate for that variable is tried.
    pub(super) fn solve_goal(
        &mut self,
        others: &[LocalId],
        goal: Goal<'_>,
        query: &Query,
        env: &Env,
    ) -> Extent {
        let found = self.candidates_in_scope(others, goal, query, env);
        if query.is_direct()
            || found.count().is_some()
            || !mentioned_locals(goal.expr).contains(&query.variable)
        {
            return found;
        }
        let mut open = others.to_vec();
        add_witnesses(goal, &mut open);
        open.retain(|other| *other != query.variable && !query.chosen.contains(other));
        for other in open {
            let Some(values) = self.list_candidates(others, goal, &query.for_variable(other), env)
            else {
                continue;
            };
            let inner = query.with_chosen(other);
            let mut all = Extent::EMPTY;
            for value in values {
                let env = env.clone().with(other, value);
                all = all.join(self.solve_goal(others, goal, &inner, &env));
                if all.count().is_none() && all.clone().meet(found.clone()) == found {
                    return found;
                }
            }
            return all.meet(found);
        }
        found
    }

    /// Returns the candidates for the queried variable as a list, if they can be listed. If the
    /// goal does not bound the variable, falls back to all events or to all values of a small type.
    fn list_candidates(
        &mut self,
        others: &[LocalId],
        goal: Goal<'_>,
        query: &Query,
        env: &Env,
    ) -> Option<Vec<Meaning>> {
        let ty = self.reference.program.hir[query.variable].scheme.ty;
        let extent =
            self.candidates_in_scope(others, goal, query, env).meet(self.reference.extent_of(ty));
        match extent.listed() {
            Some(values) => Some(values.into_iter().map(|value| value.meaning).collect()),
            None if self.is_event_variable(query.variable) => {
                (query.basis == Basis::Run).then(|| self.events.to_vec())
            }
            None => self.reference.values_if_few(ty),
        }
    }

    /// Returns the candidates for the queried variable, with the unbound variables `others` in
    /// scope. Their bounds are computed first, because `j < 3` also bounds `i` in `i < j`.
    fn candidates_in_scope(
        &mut self,
        others: &[LocalId],
        goal: Goal<'_>,
        query: &Query,
        env: &Env,
    ) -> Extent {
        let mut query = query.with_unbound(others);
        let chained = if query.is_direct() {
            BTreeSet::new()
        } else {
            self.chained_variables(others, goal, &query)
        };
        for other in chained.iter().cycle().take(chained.len().pow(2)) {
            let extent = self.candidates(goal, &query.for_variable(*other), env);
            let of_type = self.reference.extent_of(self.reference.hir()[*other].scheme.ty);
            query.bounds.insert(*other, extent.meet(of_type).hull());
        }
        self.candidates(goal, &query, env)
    }

    /// Returns the integer variables among `others` that `goal` compares with the queried variable,
    /// directly or through a chain of comparisons.
    fn chained_variables(
        &self,
        others: &[LocalId],
        goal: Goal<'_>,
        query: &Query,
    ) -> BTreeSet<LocalId> {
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
        goal.expr.for_each_subexpr(&mut |part| {
            compared.extend(Order::from_comparison(part, true).map(|_| mentioned_locals(part)))
        });
        let mut found = BTreeSet::from([query.variable]);
        for used in compared.iter().cycle().take(compared.len() * numbers.len()) {
            if used.iter().any(|id| found.contains(id)) {
                found.extend(used.iter().filter(|id| numbers.contains(id)));
            }
        }
        &found & &numbers
    }

    /// Returns an extent that contains every value of the queried variable for which `goal` can be
    /// met.
    pub(super) fn candidates(&mut self, goal: Goal<'_>, query: &Query, env: &Env) -> Extent {
        let Goal { expr, truth } = goal;
        let is_direct = query.is_direct();
        if !is_direct {
            stack::spend_work(WORK_OF_GOAL);
            if stack::is_out_of_work() {
                return Extent::ALL;
            }
        }
        if let Some((needs_both, [a, b])) = split_goal(goal) {
            return if needs_both {
                self.candidates_for_both(a, b, query, env)
            } else {
                self.candidates_for_either(a, b, query, env)
            };
        }
        if !is_direct && let Some(holds) = self.known_truth(expr, query, env) {
            return Extent::given(holds == truth);
        }
        match &expr.kind {
            ExprKind::Observes(class, value, event) if truth && query.basis != Basis::Text => {
                let values = self.candidates_for_observes(class, value, event, query, env);
                values.map_or(Extent::ALL, Extent::Values)
            }
            ExprKind::Quantified(quantifier, variables, body)
                if truth == (*quantifier == Quantifier::Exists) =>
            {
                self.candidates_in_scope(variables, Goal { expr: body, truth }, query, env)
            }
            ExprKind::Apply(function, operand)
                if let ExprKind::Builtin(Builtin::Negation | Builtin::Not) = function.kind =>
            {
                self.candidates(Goal { expr: operand, truth: !truth }, query, env)
            }
            ExprKind::Holds(inner) => self.candidates(Goal { expr: inner, truth }, query, env),
            ExprKind::Member(..) | ExprKind::Apply(..) => {
                if let Some(extent) = self.candidates_for_atom(expr, truth, query, env) {
                    return extent;
                }
                let view = self.reference.hir().types.view(expr.ty);
                if is_direct && !matches!(view, View::Con(Con::Prop, _)) {
                    return Extent::ALL;
                }
                let visit = |judge: &mut Self, call: Call<'_>| {
                    judge.candidates_for_call(&call, truth, query)
                };
                self.visit_callee(expr, &query.unbound, env, visit).flatten().unwrap_or(Extent::ALL)
            }
            _ if is_direct => Extent::ALL,
            ExprKind::Logic(Connective::Iff, a, b) => self.candidates_for_if(
                a,
                [goal.with_expr(b), Goal { expr: b, truth: !truth }],
                query,
                env,
            ),
            ExprKind::If(condition, yes, no) => self.candidates_for_if(
                condition,
                [goal.with_expr(yes), goal.with_expr(no)],
                query,
                env,
            ),
            ExprKind::Let(pat, value, body) => {
                self.candidates_for_arms(value, [(&**pat, goal.with_expr(body))], query, env)
            }
            ExprKind::Case(value, arms) => self.candidates_for_arms(
                value,
                arms.iter().map(|(pat, arm)| (pat, goal.with_expr(arm))),
                query,
                env,
            ),
            _ => Extent::ALL,
        }
    }

    /// Returns the candidates for meeting both goals `a` and `b`.
    fn candidates_for_both(
        &mut self,
        a: Goal<'_>,
        b: Goal<'_>,
        query: &Query,
        env: &Env,
    ) -> Extent {
        match self.candidates(a, query, env) {
            found @ Extent::Values(_) => found,
            found => found.meet(self.candidates(b, query, env)),
        }
    }

    /// Returns the candidates for meeting at least one of the goals `a` and `b`.
    fn candidates_for_either(
        &mut self,
        a: Goal<'_>,
        b: Goal<'_>,
        query: &Query,
        env: &Env,
    ) -> Extent {
        match self.solve_goal(&[], a, query, env) {
            found if found == Extent::ALL => found,
            found => found.join(self.solve_goal(&[], b, query, env)),
        }
    }

    /// Returns the candidates for meeting `if_true` where `condition` holds, or `if_false` where it
    /// does not.
    fn candidates_for_if(
        &mut self,
        condition: &Expr,
        [if_true, if_false]: [Goal<'_>; 2],
        query: &Query,
        env: &Env,
    ) -> Extent {
        let met =
            self.candidates_for_both(Goal { expr: condition, truth: true }, if_true, query, env);
        met.join(self.candidates_for_both(
            Goal { expr: condition, truth: false },
            if_false,
            query,
            env,
        ))
    }

    /// Returns the candidates for a `case` or `let`, where the first of `arms` whose pattern
    /// matches `value` determines the goal.
    fn candidates_for_arms<'e>(
        &mut self,
        value: &Expr,
        arms: impl IntoIterator<Item = (&'e Pat, Goal<'e>)>,
        query: &Query,
        env: &Env,
    ) -> Extent {
        // If `value` is a lookup, all its keys are candidates; for any other key it returns `none`.
        let (keys, known) = match self.candidates_for_lookup(value, query, env) {
            Some(keys) => (keys, Some(Meaning::from_option(None))),
            None => (Extent::EMPTY, self.known_value(value, query, env)),
        };
        let mut found = keys;
        for (pat, goal) in arms {
            match known.as_ref().map(|known| self.reference.match_pattern(pat, known, env.clone()))
            {
                Some(Ok(Some(env))) => return found.join(self.solve_goal(&[], goal, query, &env)),
                Some(Ok(None)) => {}
                Some(Err(_)) => return Extent::ALL,
                None => {
                    let mut inner = query.clone();
                    pat.for_each_variable(&mut |id| inner.unbound.push(id));
                    found = found.join(self.solve_goal(&[], goal, &inner, env));
                }
            }
        }
        found
    }

    /// Returns the candidates for a variable that is passed to a helper function, by solving the
    /// helper's body for the corresponding parameter.
    fn candidates_for_call(
        &mut self,
        call: &Call<'_>,
        truth: bool,
        query: &Query,
    ) -> Option<Extent> {
        let reference = self.reference;
        let mut open = call.open.iter();
        let (param, steps) = open.find_map(|(param, arg)| {
            Some((*param, reference.path_to_variable(arg, query.variable)?))
        })?;
        if query.basis == Basis::Parts && !selects_occurring_value(&steps) {
            return None;
        }
        let mut inner = Query::new(param, query.basis);
        for (param, arg) in &call.open {
            inner.unbound.push(*param);
            if let ExprKind::Local(id, _) = arg.kind {
                inner.bounds.extend(query.bounds.get(&id).map(|bounds| (*param, *bounds)));
            }
        }
        let extent = self.solve_goal(&[], Goal { expr: call.body, truth }, &inner, &call.env);
        if steps.is_empty() && matches!(extent, Extent::Between(_)) {
            return Some(extent);
        }
        let ty = reference.program.hir[param].scheme.ty;
        let values = extent.listed()?.into_iter().map(|value| value.meaning);
        let values = values.filter(|value| reference.type_contains(ty, value));
        parts_at_path(reference, values, &steps).map(Extent::Values)
    }

    /// Returns the truth value of the atom `expr`, if all its variables are bound and the result is
    /// certain.
    fn known_truth(&mut self, expr: &Expr, query: &Query, env: &Env) -> Option<bool> {
        if matches!(expr.kind, ExprKind::Quantified(..)) || !query.is_known(expr) {
            return None;
        }
        if query.basis == Basis::Text {
            // Without a run, only Booleans are decided, because a proposition may refer to events.
            return self.reference.eval(expr, env).ok()?.as_bool();
        }
        let samples = self.samples.clone();
        let counterexample = std::mem::take(&mut self.counterexample);
        let truth = self.truth_value(expr, env);
        self.samples = samples;
        self.counterexample = counterexample;
        truth.ok().filter(|truth| truth.certain).map(|truth| truth.holds)
    }

    /// Returns the values of the queried variable for which `class observes value @ event` can be
    /// true.
    fn candidates_for_observes(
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
            return self.producing_events(class, env);
        }
        let steps = self.reference.path_to_variable(value, query.variable)?;
        if query.basis == Basis::Parts && !selects_occurring_value(&steps) {
            return None;
        }
        let class = self.cached_class(class, env).ok()?;
        let events = if query.is_known(event) {
            let at = self.eval_event(event, env).ok()?;
            at..at + 1
        } else {
            0..self.run.events().len()
        };
        let mut found = BTreeSet::new();
        for at in events {
            let seen = self.values_at_event(&class, at).ok()?;
            found.extend(parts_at_path(self.reference, seen.iter().cloned(), &steps)?);
        }
        Some(found)
    }

    /// Returns the events at which `class` produces at least one value.
    fn producing_events(&mut self, class: &Expr, env: &Env) -> Option<BTreeSet<Datum>> {
        let class = self.cached_class(class, env).ok()?;
        let mut found = BTreeSet::new();
        for (at, event) in self.events.clone().iter().enumerate() {
            if !self.values_at_event(&class, at).ok()?.is_empty() {
                found.insert(Datum::new(event.clone())?);
            }
        }
        Some(found)
    }
}

impl Goal<'_> {
    /// Returns the goal that `expr` has the truth value that `self` requires.
    fn with_expr(self, expr: &Expr) -> Goal<'_> {
        Goal { expr, truth: self.truth }
    }
}

/// Splits a goal on a conjunction, disjunction or implication into two subgoals. The flag is true
/// if both must be met, and false if one suffices. For example, making `a => b` false needs both
/// `a` true and `b` false.
fn split_goal(goal: Goal<'_>) -> Option<(bool, [Goal<'_>; 2])> {
    let Goal { expr, truth } = goal;
    match &expr.kind {
        ExprKind::Logic(Connective::And(_), a, b) => {
            Some((truth, [goal.with_expr(a), goal.with_expr(b)]))
        }
        ExprKind::Logic(Connective::Or(_), a, b) => {
            Some((!truth, [goal.with_expr(a), goal.with_expr(b)]))
        }
        ExprKind::Logic(Connective::Implies, a, b) => {
            Some((!truth, [Goal { expr: a, truth: !truth }, goal.with_expr(b)]))
        }
        _ => None,
    }
}

/// Adds to `found` the quantified variables for which every way to meet `goal` needs a witness.
fn add_witnesses(goal: Goal<'_>, found: &mut Vec<LocalId>) {
    match (&goal.expr.kind, split_goal(goal)) {
        (_, Some((true, both))) => {
            for part in both {
                add_witnesses(part, found);
            }
        }
        (ExprKind::Quantified(quantifier, variables, body), _)
            if goal.truth == (*quantifier == Quantifier::Exists) =>
        {
            found.extend(variables);
            add_witnesses(goal.with_expr(body), found);
        }
        (ExprKind::Apply(function, operand), _)
            if matches!(function.kind, ExprKind::Builtin(Builtin::Negation)) =>
        {
            add_witnesses(Goal { expr: operand, truth: !goal.truth }, found);
        }
        _ => {}
    }
}
