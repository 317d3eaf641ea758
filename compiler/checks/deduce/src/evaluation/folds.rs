//! Evaluates folds that need no invariant. The evaluator applies the step function to a variable
//! for the accumulator, and matches the result against known patterns: a quantifier, a count, an
//! extremum, or additions to a map or a list.

use std::slice::from_ref;

use super::collections::clause_with_value;
use super::{Evaluated, Evaluator};
use crate::sort::{Kind, Sort};
use crate::term::{Clause, Op, Term};
use crate::value::{Elements, Env, Value};

/// The next accumulator of a fold for each element, as a term over the current accumulator `state`.
struct Steps {
    state: Term,
    clauses: Vec<Clause>,
    is_ordered: bool,
}

impl<'h> Evaluator<'h> {
    /// Evaluates `list_accum step start list`. A literal list is unrolled. Otherwise it tries a
    /// loop invariant and the known patterns, and falls back to an uninterpreted term.
    pub(super) fn evaluate_fold(
        &mut self,
        step: &Value<'h>,
        start: &Value<'h>,
        list: &Value<'h>,
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let elements = self.list_elements(list)?;
        if elements.is_literal() {
            return elements.clauses.iter().try_fold(start.clone(), |state, clause| {
                let next = |this: &mut Self| {
                    this.apply_all(step, &[state.clone(), clause.element.clone()])
                };
                self.evaluate_conditional(self.span, &clause.guard, false, &next, &|_| {
                    Ok(state.clone())
                })
            });
        }
        let sort = start.sort();
        if let Some(result) = self.fold_that_only_sends(step, start, &elements) {
            return Ok(result);
        }
        if let Some(result) = self.fold_by_invariant(step, start, list, env)? {
            return Ok(result);
        }
        let start = self.record_sends(start)?;
        let mut variables = Vec::new();
        let state = self.value_of_fresh_variables(&sort, &mut variables)?;
        let mut clauses = Vec::new();
        for clause in &elements.clauses {
            let around = [clause.variables(), variables.clone()].concat();
            let next = self.under_binder(&around, &clause.guard, |this| {
                let next = this.apply_all(step, &[state.clone(), clause.element.clone()])?;
                let next = this.record_sends(&next)?;
                sort.is_data().then(|| this.value_to_term(&next)).transpose()
            })?;
            clauses.extend(next.map(|next| clause.with_element(next)));
        }
        if let Value::Term(state) = state {
            let steps = Steps { state, clauses, is_ordered: elements.is_ordered };
            if let Some(result) = self.fold_in_closed_form(&steps, &start)? {
                return Ok(result);
            }
        }
        self.path.effects.may_hide_signed = true;
        self.uninterpreted_fold(step, &start, list)
    }

    /// Returns a value of `sort` that consists of fresh variables, and appends these to
    /// `variables`.
    fn value_of_fresh_variables(
        &mut self,
        sort: &Sort,
        variables: &mut Vec<Term>,
    ) -> Evaluated<'h> {
        self.arbitrary_value(sort, &mut |_, sort| {
            variables.push(Term::variable("state", sort));
            variables[variables.len() - 1].clone()
        })
    }

    /// Returns the result of a fold as an uninterpreted function of `step`, `start` and `list`. So
    /// two folds that compute the same have the same result, whatever messages they send.
    fn uninterpreted_fold(
        &mut self,
        step: &Value<'h>,
        start: &Value<'h>,
        list: &Value<'h>,
    ) -> Evaluated<'h> {
        let sort = start.sort();
        let (first, sent) = match start {
            _ if !list.sort().is_data() => return self.unknown_value("fold", &sort),
            Value::Parts(_, parts)
                if parts.len() == 2 && parts[0].sort().is_data() && parts[1].sort().is_sends() =>
            {
                (&parts[0], Some(&parts[1]))
            }
            _ if sort.is_data() => (start, None),
            _ => return self.unknown_value("fold", &sort),
        };
        let first = self.value_to_term(first)?;
        let list = self.value_to_term(list)?;
        let variables =
            [Term::variable("state", first.sort()), Term::variable("element", list.element_sort())];
        let with_sent = |this: &mut Self, state: Term| match sent {
            Some(sent) => Ok(Value::Parts(
                sort.clone(),
                [state.into(), this.unknown_value("sent", &sent.sort())?].into(),
            )),
            None => Ok(state.into()),
        };
        let next = self.in_stating_mode(|this| {
            this.under_binder(&variables, &Term::bool(true), |this| {
                let state = with_sent(this, variables[0].clone())?;
                let next = this.apply_all(step, &[state, variables[1].clone().into()])?;
                this.value_to_term(&if sent.is_some() { this.field_at(&next, 0)? } else { next })
            })
        })?;
        // A step that reads the messages sent so far is not a function of only the state and the
        // element.
        let unknowns =
            |it: &Term| matches!(it.op(), Op::Function(name) if name.starts_with("sent "));
        if next.has_part(&unknowns) {
            return self.unknown_value("fold", &sort);
        }
        with_sent(self, Term::fold(&variables[0], &variables[1], &next, &first, &list))
    }

    /// Evaluates a fold that only sends: its accumulator is a pair of a value and messages, and no
    /// step changes the value. Returns `None`, without effects, for any other fold.
    fn fold_that_only_sends(
        &mut self,
        step: &Value<'h>,
        start: &Value<'h>,
        elements: &Elements<'h>,
    ) -> Option<Value<'h>> {
        let Value::Parts(sort, parts) = start else { return None };
        let [Value::Term(kept), sent] = &parts[..] else { return None };
        if !sent.sort().is_sends() {
            return None;
        }
        let effects = self.path.effects.clone();
        let mut attempt = || -> Evaluated<'h, Option<Value<'h>>> {
            self.record_sends(sent)?;
            let with_sent = |sent| Value::Parts(sort.clone(), [kept.clone().into(), sent].into());
            // The messages sent so far differ from step to step, and a step may read them.
            let mut variables = Vec::new();
            let state = with_sent(self.value_of_fresh_variables(&sent.sort(), &mut variables)?);
            for clause in &elements.clauses {
                let around = [clause.variables(), variables.clone()].concat();
                let next = self.under_binder(&around, &clause.guard, |this| {
                    let next = this.apply_all(step, &[state.clone(), clause.element.clone()])?;
                    this.record_sends(&next)
                })?;
                if !matches!(next.field_at(0), Some(Value::Term(next)) if next == *kept) {
                    return Ok(None);
                }
            }
            Ok(Some(with_sent(self.unknown_value("sent", &sent.sort())?)))
        };
        // An error can be ignored here: if the step causes it, the other rules for folds report it.
        let result = attempt().unwrap_or(None);
        if result.is_none() {
            self.path.effects = effects;
        }
        result
    }

    /// Returns a closed form for a fold whose `steps` match a known pattern: a quantifier, an
    /// extremum, a count, or additions to a list or a map.
    fn fold_in_closed_form(
        &mut self,
        steps: &Steps,
        start: &Value<'h>,
    ) -> Evaluated<'h, Option<Value<'h>>> {
        let sort = steps.state.sort();
        if steps.clauses.iter().all(|clause| clause.element == steps.state) {
            return Ok(Some(start.clone()));
        }
        if sort.element().is_some() {
            let Some(added) = steps.added_elements() else { return Ok(None) };
            let added = Elements::new(sort.clone(), added.iter().map(clause_with_value).collect());
            return self
                .concatenate_lists(&Elements { is_ordered: false, ..added }.into(), start)
                .map(Some);
        }
        let start = self.value_to_term(start)?;
        let result = match sort.kind() {
            Kind::Bool => steps.as_quantifier(&start),
            Kind::Int => steps.as_extremum(&start).or_else(|| {
                let counts =
                    steps.added_elements()?.into_iter().map(|clause| self.count_elements(&clause));
                counts.into_iter().try_fold(start.clone(), |sum, count| Some(sum.plus(&count?)))
            }),
            Kind::Map(..) => steps.added_elements().map(|entries| {
                let more = Term::map_of(sort, &entries).unwrap_or_else(|| {
                    let order = self.order_term(steps.is_ordered && entries.len() == 1);
                    Term::comprehension(sort, &entries, &order)
                });
                start.union(&more)
            }),
            _ => None,
        };
        Ok(result.map(Value::from))
    }
}

impl Steps {
    /// Returns the fold as a quantified formula, if its steps can only make a boolean false, or
    /// only make it true. For example, the step `state & p x` gives `start & forall x. p x`.
    fn as_quantifier(&self, start: &Term) -> Option<Term> {
        let after =
            |clause: &Clause, value| clause.element.substitute(&self.state, &Term::bool(value));
        let clauses = self.clauses.iter();
        if clauses.clone().all(|clause| after(clause, false).is_literal(false)) {
            return Some(start.and(&Term::all(clauses.map(|it| it.forall(&after(it, true))))));
        }
        let is_any = clauses.clone().all(|clause| after(clause, true).is_literal(true));
        is_any.then(|| start.or(&Term::any(clauses.map(|it| it.exists(&after(it, false))))))
    }

    /// Returns the fold as a `Greatest` or `Least` term, if each step keeps the larger (or each the
    /// smaller) of two integers, as in `if state < x then x else state`.
    fn as_extremum(&self, start: &Term) -> Option<Term> {
        let mut kinds = Vec::new();
        let mut values = Vec::new();
        for clause in &self.clauses {
            let (Op::Ite, [test, yes, no]) = (clause.element.op(), clause.element.args()) else {
                return None;
            };
            let (Op::Less | Op::AtMost, [lesser, greater]) = (test.op(), test.args()) else {
                return None;
            };
            kinds.push(match (yes, no) {
                _ if (yes, no) == (greater, lesser) => Op::Greatest,
                _ if (yes, no) == (lesser, greater) => Op::Least,
                _ => return None,
            });
            let value = if *yes == self.state {
                no
            } else if *no == self.state {
                yes
            } else {
                return None;
            };
            if value.mentions(&self.state) {
                return None;
            }
            values.push(clause.with_element(value.clone()));
        }
        kinds.dedup();
        let [kind] = <[Op; 1]>::try_from(kinds).ok()?;
        Some(Term::raw(kind, vec![start.clone(), Term::set_of(&values)], Sort::int()))
    }

    /// Returns what the steps add to the accumulator: the elements for a list, the entries for a
    /// map, or `()` for each increment of a number by 1. Returns `None` if they do anything else.
    fn added_elements(&self) -> Option<Vec<Clause>> {
        let mut all = Vec::new();
        for clause in &self.clauses {
            all.extend(
                self.added_by_step(&clause.element)?
                    .into_iter()
                    .map(|added| clause.nest_inner(added)),
            );
        }
        all.retain(|clause| !clause.guard.is_literal(false));
        Some(all)
    }

    /// Returns what the term `next` adds to the accumulator, or `None` if it does more than add.
    /// For example, `if c then x :: state else state` adds `x` under the guard `c`.
    fn added_by_step(&self, next: &Term) -> Option<Vec<Clause>> {
        let is_fixed = |terms: &[Term]| !terms.iter().any(|term| term.mentions(&self.state));
        let more = |old: &Term, new: Vec<Clause>| Some([self.added_by_step(old)?, new].concat());
        match (next.op(), next.args()) {
            _ if *next == self.state => Some(Vec::new()),
            (Op::Ite, [test, yes, no]) if is_fixed(from_ref(test)) => {
                let first =
                    self.added_by_step(yes)?.into_iter().map(|clause| clause.with_guard(test));
                let second = self
                    .added_by_step(no)?
                    .into_iter()
                    .map(|clause| clause.with_guard(&test.not()));
                Some(first.chain(second).collect())
            }
            (Op::Add, [old, one]) if *one.op() == Op::Int(1) => {
                more(old, vec![Clause::single(Term::unit())])
            }
            (Op::Cons, [old, first]) if is_fixed(from_ref(first)) => {
                more(old, vec![Clause::single(first.clone())])
            }
            (Op::Put, [old, entry @ ..]) if is_fixed(entry) => {
                more(old, vec![Clause::single(Term::pair(&entry[0], &entry[1]))])
            }
            (Op::Union, [old, map]) if is_fixed(from_ref(map)) => match map.op() {
                Op::Comprehension(_) if map.value_sort().is_unit() => {
                    more(old, map.comprehension_clauses().0)
                }
                _ => more(old, vec![Clause::map_entries(map)]),
            },
            _ => None,
        }
    }
}
