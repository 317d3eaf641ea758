//! Evaluates folds that have a loop invariant, by Hoare's rule for loops.
//!
//! The invariant has to hold before the fold. One path then executes an arbitrary iteration, proves
//! the invariant after it, and ends. Another path continues after the fold, and assumes only the
//! invariant.

use super::{Evaluated, Evaluator, Stop};
use crate::outline::{Contract, Form};
use crate::sort::Sort;
use crate::term::{Clause, Generator, Op, Substitution, Term};
use crate::value::{Elements, Env, Value};

/// An arbitrary iteration of a fold.
struct Iteration<'h> {
    /// The elements that earlier iterations have processed.
    before: Value<'h>,
    element: Value<'h>,
    /// The elements that have been processed after this iteration, including `element`.
    after: Value<'h>,
}

impl<'h> Evaluator<'h> {
    /// Returns the sorts of the accumulator and of the list in the loop invariant `contract`.
    pub(super) fn loop_sorts(&mut self, contract: &Contract<'h>) -> Evaluated<'h, [Sort; 2]> {
        let state = self.argument_type(contract.ensures.ty);
        let list = self.argument_type(self.result_type(contract.ensures.ty, 1));
        Ok([self.sort_of_type(state, &Env::default())?, self.sort_of_type(list, &Env::default())?])
    }

    /// Finds the loop invariant for a fold in the current function, and returns it with its lemma
    /// index. `sorts`, the sorts of the accumulator and the list, distinguish the folds of one
    /// function.
    fn find_loop_invariant(
        &mut self,
        sorts: &[Sort; 2],
        env: &Env<'h>,
    ) -> Evaluated<'h, Option<(usize, &'h Contract<'h>)>> {
        let outline = self.outline;
        for (at, lemma) in outline.lemmas.iter().enumerate() {
            if let (Form::Loop(contract), Some(call)) = (&lemma.form, &env.call)
                && contract.function.id == call.function
                && self.type_argument_sorts(contract.function.name, &Env::default())?
                    == *call.generics
                && self.loop_sorts(contract)? == *sorts
            {
                return Ok(Some((at, contract)));
            }
        }
        Ok(None)
    }

    /// Evaluates a fold by its loop invariant. Returns `None` if it has no invariant.
    pub(super) fn fold_by_invariant(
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
            self.find_loop_invariant(&[sort.clone(), list.sort()], env)?
        };
        let (Some((lemma, contract)), Some(call)) = (lemma, &env.call) else { return Ok(None) };
        if self.scope.is_merging {
            return Err(Stop::Split);
        }
        if contract.is_cut && self.path.contract.is_some() {
            return self.reject(
                "the invariant of this loop uses `invariants`, so the contract around it needs \
                 that too",
            );
        }
        self.loops.insert(lemma);
        let name = &self.hir[contract.function.id].name;
        let params = self.bind_params(&contract.params, &call.args);
        let invariant = |this: &mut Self, state: &Value<'h>, done: &Value<'h>| {
            this.evaluate_condition(
                contract,
                contract.ensures,
                &params,
                &[state.clone(), done.clone()],
            )
        };
        let footprint = self.closure_footprint(step);
        if !contract.is_cut && !footprint.is_empty() {
            return self.reject(
                "this fold sends, signs or writes ghost state: its invariant needs `invariants`",
            );
        }

        let start = self.record_sends(start)?;
        self.record_signed();
        let nothing = Elements::new(list.sort(), Vec::new()).into();
        let condition = invariant(self, &start, &nothing)?;
        self.establish_condition(&format!(", before the loop of `{name}`"), lemma, &condition);

        self.havoc_ghosts(&footprint);
        let state = self.unknown_value("state", &sort)?;
        self.assume_authentic(&state);
        // The path forks: one side continues after the loop, and the other checks an iteration.
        if !self.decide_branch(None) {
            let condition = invariant(self, &state, list)?;
            self.assume_condition(&condition);
            return Ok(Some(state));
        }

        let Iteration { before, element, after } = self.arbitrary_iteration(list)?;
        let condition = invariant(self, &state, &before)?;
        self.assume_condition(&condition);
        let history = self.path.effects.history.clone();
        let node = self.path.node.clone();
        let next = self.apply_all(step, &[state, element])?;
        // The states that inner cut points gave to other state machines do not carry over to the
        // next iteration.
        self.path.node = node;
        let next = self.record_sends(&next)?;
        self.record_signed();
        self.check_footprint(&history, &footprint)?;
        let condition = invariant(self, &next, &after)?;
        self.establish_condition(&format!(", in the loop of `{name}`"), lemma, &condition);
        Err(Stop::End)
    }

    /// Returns an arbitrary iteration over `list`, in the order of the list if that is known.
    fn arbitrary_iteration(&mut self, list: &Value<'h>) -> Evaluated<'h, Iteration<'h>> {
        let elements = self.list_elements(list)?;
        if let [Clause { generators, guard, element: Value::Term(element) }] = &elements.clauses[..]
            && let [Generator { variable, source }] = &generators[..]
            && source.sort().element().is_some()
            && !matches!(source.op(), Op::Group(_))
            && elements.is_ordered
            && element == variable
            && *guard == source.contains(variable)
        {
            return Ok(self.iteration_by_position(source, &elements.sort));
        }
        self.iteration_in_any_order(&elements)
    }

    /// Returns the iteration at an unknown position of `list`, which is a range or a stored list
    /// and is processed in order.
    fn iteration_by_position(&mut self, list: &Term, sort: &Sort) -> Iteration<'h> {
        let is_range = *list.op() == Op::Range;
        let [first, end] = match list.args() {
            [first, end] if is_range => [first.clone(), end.clone()],
            _ => [Term::int(0), list.length()],
        };
        let element =
            |position: &Term| if is_range { position.clone() } else { list.element_at(position) };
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
        let position = self.fresh_unknown("position", &Sort::int());
        self.assume(position.is_between(&first, &end));
        let after = prefix(&position.plus(&Term::int(1)));
        Iteration { before: prefix(&position), element: element(&position).into(), after }
    }

    /// Returns an iteration that follows an arbitrary subset of `elements`, for a collection whose
    /// order is unknown.
    fn iteration_in_any_order(&mut self, elements: &Elements<'h>) -> Evaluated<'h, Iteration<'h>> {
        let mut done =
            Elements { is_ordered: false, ..Elements::new(elements.sort.clone(), Vec::new()) };
        let mut visited = Vec::new();
        for clause in &elements.clauses {
            let variables = clause.variables();
            let is_visited = self.under_binder(&variables, &clause.guard, |this| {
                Ok(this.fresh_unknown("visited", &Sort::bool()))
            })?;
            done.clauses.push(Clause { guard: clause.guard.and(&is_visited), ..clause.clone() });
            visited.push(is_visited);
        }
        let Some(last) = elements.clauses.len().checked_sub(1) else { return Err(Stop::End) };
        let chosen = (0..last).find(|_| self.decide_branch(None)).unwrap_or(last);
        let clause = &elements.clauses[chosen];
        let variables = clause.variables();
        let values: Vec<Term> =
            variables.iter().map(|it| self.fresh_unknown(it.variable_name(), it.sort())).collect();
        let substitution = Substitution::new(&variables, &values);
        self.assume(substitution.apply(&clause.guard));
        // A parameter may list a location twice: distinct locations are assumed only if the
        // parameter is counted.
        let is_distinct =
            |it: &Generator| it.is_distinct() && !matches!(it.source.op(), Op::Group(_));
        if clause.generators.iter().all(is_distinct) {
            self.assume(substitution.apply(&visited[chosen]).not());
        }
        let element = self.substituted_value(&clause.element, &substitution)?;
        let before = done.clone().into();
        done.clauses.push(Clause::single(element.clone()));
        Ok(Iteration { before, element, after: done.into() })
    }
}
