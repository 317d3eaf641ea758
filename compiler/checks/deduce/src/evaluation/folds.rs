//! Folds that need no invariant. The evaluator applies the step to a variable for the state, and
//! recognises the result: a quantifier, a count, an extremum, or entries for a map or a list.

use std::slice::from_ref;

use super::collections::unpacked;
use super::{Evaluated, Evaluator};
use crate::sort::{Kind, Sort};
use crate::term::{Clause, Op, Term};
use crate::value::{Elements, Env, Value};

/// The step of a fold for each element, as a term about the variable `state`.
struct Steps {
    state: Term,
    clauses: Vec<Clause>,
    is_ordered: bool,
}

impl<'h> Evaluator<'h> {
    /// The value of `list_accum step start list`.
    pub(super) fn fold(
        &mut self,
        step: &Value<'h>,
        start: &Value<'h>,
        list: &Value<'h>,
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let elements = self.elements(list)?;
        if elements.is_literal() {
            return elements.clauses.iter().try_fold(start.clone(), |state, clause| {
                let next = |this: &mut Self| {
                    this.apply_all(step, &[state.clone(), clause.element.clone()])
                };
                self.branch(self.span, &clause.guard, false, &next, &|_| Ok(state.clone()))
            });
        }
        let sort = start.sort();
        if let Some(result) = self.only_sending(step, start, &elements) {
            return Ok(result);
        }
        if let Some(result) = self.by_invariant(step, start, list, env)? {
            return Ok(result);
        }
        let start = self.send(start)?;
        let mut variables = Vec::new();
        let state = self.any_value(&sort, &mut variables)?;
        let mut clauses = Vec::new();
        for clause in &elements.clauses {
            let around = [clause.variables(), variables.clone()].concat();
            let next = self.within(&around, &clause.guard, |this| {
                let next = this.apply_all(step, &[state.clone(), clause.element.clone()])?;
                let next = this.send(&next)?;
                sort.is_data().then(|| this.packed(&next)).transpose()
            })?;
            clauses.extend(next.map(|next| clause.with_element(next)));
        }
        if let Value::Term(state) = state {
            let steps = Steps { state, clauses, is_ordered: elements.is_ordered };
            if let Some(result) = self.recognised(&steps, &start)? {
                return Ok(result);
            }
        }
        self.path.effects.may_hide_signed = true;
        self.uninterpreted(step, &start, list)
    }

    /// A value of a sort that consists of new variables, which are added to `variables`.
    fn any_value(&mut self, sort: &Sort, variables: &mut Vec<Term>) -> Evaluated<'h> {
        self.arbitrary(sort, &mut |_, sort| {
            variables.push(Term::variable("state", sort));
            variables[variables.len() - 1].clone()
        })
    }

    /// The result of a fold as a function of its step, its start and its list. So two folds that do
    /// the same have the same result, whatever they send.
    fn uninterpreted(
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
        let first = self.packed(first)?;
        let list = self.packed(list)?;
        let variables =
            [Term::variable("state", first.sort()), Term::variable("element", list.element_sort())];
        let with_sent = |this: &mut Self, state: Term| match sent {
            Some(sent) => Ok(Value::Parts(
                sort.clone(),
                [state.into(), this.unknown_value("sent", &sent.sort())?].into(),
            )),
            None => Ok(state.into()),
        };
        let next = self.stating(|this| {
            this.within(&variables, &Term::bool(true), |this| {
                let state = with_sent(this, variables[0].clone())?;
                let next = this.apply_all(step, &[state, variables[1].clone().into()])?;
                this.packed(&if sent.is_some() { this.part(&next, 0)? } else { next })
            })
        })?;
        // A step that reads its messages is no function of these two variables.
        let unknowns =
            |it: &Term| matches!(it.op(), Op::Function(name) if name.starts_with("sent "));
        if next.has_part(&unknowns) {
            return self.unknown_value("fold", &sort);
        }
        with_sent(self, Term::fold(&variables[0], &variables[1], &next, &first, &list))
    }

    /// The result of a fold whose state is a value and messages, if no step changes that value.
    fn only_sending(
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
            self.send(sent)?;
            let with_sent = |sent| Value::Parts(sort.clone(), [kept.clone().into(), sent].into());
            // Each step has other messages so far, and may read them.
            let mut variables = Vec::new();
            let state = with_sent(self.any_value(&sent.sort(), &mut variables)?);
            for clause in &elements.clauses {
                let around = [clause.variables(), variables.clone()].concat();
                let next = self.within(&around, &clause.guard, |this| {
                    let next = this.apply_all(step, &[state.clone(), clause.element.clone()])?;
                    this.send(&next)
                })?;
                if !matches!(next.part(0), Some(Value::Term(next)) if next == *kept) {
                    return Ok(None);
                }
            }
            Ok(Some(with_sent(self.unknown_value("sent", &sent.sort())?)))
        };
        // The other rules for folds meet the same refusal, if it is one of the step.
        let result = attempt().unwrap_or(None);
        if result.is_none() {
            self.path.effects = effects;
        }
        result
    }

    fn recognised(&mut self, steps: &Steps, start: &Value<'h>) -> Evaluated<'h, Option<Value<'h>>> {
        let sort = steps.state.sort();
        if steps.clauses.iter().all(|clause| clause.element == steps.state) {
            return Ok(Some(start.clone()));
        }
        if sort.element().is_some() {
            let Some(added) = steps.additions() else { return Ok(None) };
            let added = Elements::new(sort.clone(), added.iter().map(unpacked).collect());
            return self.appended(&Elements { is_ordered: false, ..added }.into(), start).map(Some);
        }
        let start = self.packed(start)?;
        let result = match sort.kind() {
            Kind::Bool => steps.quantifier(&start),
            Kind::Int => steps.extremum(&start).or_else(|| {
                let counts = steps.additions()?.into_iter().map(|clause| self.count(&clause));
                counts.into_iter().try_fold(start.clone(), |sum, count| Some(sum.plus(&count?)))
            }),
            Kind::Map(..) => steps.additions().map(|entries| {
                let more = Term::map_of(sort, &entries).unwrap_or_else(|| {
                    let order = self.order(steps.is_ordered && entries.len() == 1);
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
    /// The result of steps that can only make a boolean false, or only true.
    fn quantifier(&self, start: &Term) -> Option<Term> {
        let after = |clause: &Clause, value| clause.element.with(&self.state, &Term::bool(value));
        let clauses = self.clauses.iter();
        if clauses.clone().all(|clause| after(clause, false).is(false)) {
            return Some(start.and(&Term::all(clauses.map(|it| it.forall(&after(it, true))))));
        }
        let is_any = clauses.clone().all(|clause| after(clause, true).is(true));
        is_any.then(|| start.or(&Term::any(clauses.map(|it| it.exists(&after(it, false))))))
    }

    /// The result of steps that keep the greater of two integers, or the lesser.
    fn extremum(&self, start: &Term) -> Option<Term> {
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

    /// The elements that the steps add to a list, the entries that they put into a map, or `()` for
    /// each 1 that they add to a number. `None` if they do anything else.
    fn additions(&self) -> Option<Vec<Clause>> {
        let mut all = Vec::new();
        for clause in &self.clauses {
            all.extend(self.added(&clause.element)?.into_iter().map(|added| clause.around(added)));
        }
        all.retain(|clause| !clause.guard.is(false));
        Some(all)
    }

    fn added(&self, next: &Term) -> Option<Vec<Clause>> {
        let is_fixed = |terms: &[Term]| !terms.iter().any(|term| term.mentions(&self.state));
        let more = |old: &Term, new: Vec<Clause>| Some([self.added(old)?, new].concat());
        match (next.op(), next.args()) {
            _ if *next == self.state => Some(Vec::new()),
            (Op::Ite, [test, yes, no]) if is_fixed(from_ref(test)) => {
                let first = self.added(yes)?.into_iter().map(|clause| clause.guarded(test));
                let second = self.added(no)?.into_iter().map(|clause| clause.guarded(&test.not()));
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
                Op::Comprehension(_) if map.value_sort().is_unit() => more(old, map.clauses().0),
                _ => more(old, vec![Clause::entries(map)]),
            },
            _ => None,
        }
    }
}
