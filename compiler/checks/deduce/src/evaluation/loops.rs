//! Folds with an invariant, by the rule of Hoare.
//!
//! The invariant has to hold before the fold. One path then takes any iteration, shows the
//! invariant after it, and ends. Another path goes on after the fold, and knows only the invariant.

use super::{Evaluated, Evaluator, Stop};
use crate::outline::{Contract, Form};
use crate::sort::Sort;
use crate::term::{Clause, Generator, Op, Substitution, Term};
use crate::value::{Elements, Env, Value};

/// Any iteration of a fold.
struct Iteration<'h> {
    /// The elements before it.
    before: Value<'h>,
    element: Value<'h>,
    /// The elements up to and including its own.
    after: Value<'h>,
}

impl<'h> Evaluator<'h> {
    /// The sorts of the state and of the list in the invariant of a loop.
    pub(super) fn loop_sorts(&mut self, contract: &Contract<'h>) -> Evaluated<'h, [Sort; 2]> {
        let state = self.argument_type(contract.ensures.ty);
        let list = self.argument_type(self.result_type(contract.ensures.ty, 1));
        Ok([self.sort(state, &Env::default())?, self.sort(list, &Env::default())?])
    }

    /// The index of the lemma for a fold in the current function, with that lemma. The sorts tell
    /// the folds of one function apart.
    fn loop_lemma(
        &mut self,
        sorts: &[Sort; 2],
        env: &Env<'h>,
    ) -> Evaluated<'h, Option<(usize, &'h Contract<'h>)>> {
        let outline = self.outline;
        for (at, lemma) in outline.lemmas.iter().enumerate() {
            if let (Form::Loop(contract), Some(call)) = (&lemma.form, &env.call)
                && contract.function.id == call.function
                && self.generics(contract.function.name, &Env::default())? == *call.generics
                && self.loop_sorts(contract)? == *sorts
            {
                return Ok(Some((at, contract)));
            }
        }
        Ok(None)
    }

    /// The result of a fold; `None` if it has no invariant.
    pub(super) fn by_invariant(
        &mut self,
        step: &Value<'h>,
        start: &Value<'h>,
        list: &Value<'h>,
        env: &Env<'h>,
    ) -> Evaluated<'h, Option<Value<'h>>> {
        let sort = start.sort();
        let lemma = if self.scope.is_stating {
            None
        } else {
            self.loop_lemma(&[sort.clone(), list.sort()], env)?
        };
        let (Some((lemma, contract)), Some(call)) = (lemma, &env.call) else { return Ok(None) };
        if self.scope.is_merging {
            return Err(Stop::Split);
        }
        if contract.is_cut && self.path.contract.is_some() {
            return self.refuse(
                "the invariant of this loop uses `invariants`, so the contract around it needs \
                 that too",
            );
        }
        self.loops.insert(lemma);
        let name = &self.hir[contract.function.id].name;
        let params = self.with_params(&contract.params, &call.args);
        let invariant = |this: &mut Self, state: &Value<'h>, done: &Value<'h>| {
            this.condition(contract, contract.ensures, &params, &[state.clone(), done.clone()])
        };
        let footprint = self.footprint_of(step);
        if !contract.is_cut && !footprint.is_empty() {
            return self.refuse(
                "this fold sends, signs or writes ghost state: its invariant needs `invariants`",
            );
        }

        let start = self.send(start)?;
        self.record_signed();
        let nothing = Elements::new(list.sort(), Vec::new()).into();
        let condition = invariant(self, &start, &nothing)?;
        self.establish(&format!(", before the loop of `{name}`"), lemma, &condition);

        self.forget(&footprint);
        let state = self.unknown_value("state", &sort)?;
        self.assume_authentic(&state);
        if !self.decide(None) {
            let condition = invariant(self, &state, list)?;
            self.resume(&condition);
            return Ok(Some(state));
        }

        let Iteration { before, element, after } = self.iteration(list)?;
        let condition = invariant(self, &state, &before)?;
        self.resume(&condition);
        let history = self.path.effects.history.clone();
        let node = self.path.node.clone();
        let next = self.apply_all(step, &[state, element])?;
        // The next iteration does not learn the states that inner cuts gave to other machines.
        self.path.node = node;
        let next = self.send(&next)?;
        self.record_signed();
        self.check_footprint(&history, &footprint)?;
        let condition = invariant(self, &next, &after)?;
        self.establish(&format!(", in the loop of `{name}`"), lemma, &condition);
        Err(Stop::End)
    }

    fn iteration(&mut self, list: &Value<'h>) -> Evaluated<'h, Iteration<'h>> {
        let elements = self.elements(list)?;
        if let [Clause { generators, guard, element: Value::Term(element) }] = &elements.clauses[..]
            && let [Generator { variable, source }] = &generators[..]
            && source.sort().element().is_some()
            && !matches!(source.op(), Op::Group(_))
            && elements.is_ordered
            && element == variable
            && *guard == source.contains(variable)
        {
            return Ok(self.by_position(source, &elements.sort));
        }
        self.in_any_order(&elements)
    }

    /// An iteration over a range or a stored list, whose elements come in order.
    fn by_position(&mut self, list: &Term, sort: &Sort) -> Iteration<'h> {
        let is_range = *list.op() == Op::Range;
        let [first, end] = match list.args() {
            [first, end] if is_range => [first.clone(), end.clone()],
            _ => [Term::int(0), list.length()],
        };
        let element = |position: &Term| if is_range { position.clone() } else { list.at(position) };
        let prefix = |end: &Term| {
            let variable = Term::variable("position", &Sort::int());
            let source = Term::range(&first, end);
            let clause = Clause {
                guard: source.contains(&variable),
                element: element(&variable).into(),
                generators: vec![Generator { variable, source }],
            };
            Elements {
                length: Some(end.minus(&first)),
                ..Elements::new(sort.clone(), vec![clause])
            }
            .into()
        };
        let position = self.unknown("position", &Sort::int());
        self.assume(position.is_between(&first, &end));
        let after = prefix(&position.plus(&Term::int(1)));
        Iteration { before: prefix(&position), element: element(&position).into(), after }
    }

    /// An iteration after any part of the elements.
    fn in_any_order(&mut self, elements: &Elements<'h>) -> Evaluated<'h, Iteration<'h>> {
        let mut done =
            Elements { is_ordered: false, ..Elements::new(elements.sort.clone(), Vec::new()) };
        let mut visited = Vec::new();
        for clause in &elements.clauses {
            let variables = clause.variables();
            let is_visited = self.within(&variables, &clause.guard, |this| {
                Ok(this.unknown("visited", &Sort::bool()))
            })?;
            done.clauses.push(Clause { guard: clause.guard.and(&is_visited), ..clause.clone() });
            visited.push(is_visited);
        }
        let Some(last) = elements.clauses.len().checked_sub(1) else { return Err(Stop::End) };
        let chosen = (0..last).find(|_| self.decide(None)).unwrap_or(last);
        let clause = &elements.clauses[chosen];
        let variables = clause.variables();
        let values: Vec<Term> =
            variables.iter().map(|it| self.unknown(it.hint(), it.sort())).collect();
        let substitution = Substitution::new(&variables, &values);
        self.assume(substitution.apply(&clause.guard));
        // A parameter may list a location twice, unless a count has made that an assumption.
        let is_distinct =
            |it: &Generator| it.is_distinct() && !matches!(it.source.op(), Op::Group(_));
        if clause.generators.iter().all(is_distinct) {
            self.assume(substitution.apply(&visited[chosen]).not());
        }
        let element = self.substituted(&clause.element, &substitution)?;
        let before = done.clone().into();
        done.clauses.push(Clause::single(element.clone()));
        Ok(Iteration { before, element, after: done.into() })
    }
}
