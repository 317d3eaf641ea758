//! Represents lists and bags as comprehension clauses, and converts between clauses and terms.

use evc_hir::{Expr, Source};

use super::{Evaluated, Evaluator};
use crate::sort::Sort;
use crate::term::{Clause, Generator, Op, Substitution, Term};
use crate::value::{Elements, Env, Send, Value};

impl<'h> Evaluator<'h> {
    /// Converts `value` to a solver term. Rejects a value that contains functions or send
    /// instructions.
    pub(super) fn value_to_term(&mut self, value: &Value<'h>) -> Evaluated<'h, Term> {
        match value {
            Value::Term(term) => Ok(term.clone()),
            Value::Elements(elements) if elements.sort.is_data() => self.elements_to_term(elements),
            _ => self
                .reject("path-by-path proofs cannot store or compare functions and instructions"),
        }
    }

    pub(super) fn values_to_terms(&mut self, values: &[Value<'h>]) -> Evaluated<'h, Vec<Term>> {
        values.iter().map(|value| self.value_to_term(value)).collect()
    }

    /// Converts the element of `clause` to a term, which may depend on the variables of the
    /// generators.
    pub(super) fn clause_with_term(&mut self, clause: &Clause<Value<'h>>) -> Evaluated<'h, Clause> {
        let element = self.under_binder(&clause.variables(), &clause.guard, |this| {
            this.value_to_term(&clause.element)
        })?;
        Ok(clause.with_element(element))
    }

    /// Converts `elements` to a term: a chain of `Cons` for a literal list, and otherwise a
    /// comprehension.
    fn elements_to_term(&mut self, elements: &Elements<'h>) -> Evaluated<'h, Term> {
        let clauses = elements.clauses.iter().map(|clause| self.clause_with_term(clause));
        let clauses: Vec<Clause> = clauses.collect::<Result<_, _>>()?;
        if elements.is_literal() {
            let prepend =
                |rest: Term, it: &Clause| it.guard.if_then_else(&rest.cons(&it.element), &rest);
            return Ok(clauses.iter().rev().fold(Term::nil(&elements.sort), prepend));
        }
        // A comprehension that only copies a list is that list.
        if let [Clause { generators, guard, element }] = &clauses[..]
            && let [Generator { variable, source }] = &generators[..]
            && elements.is_ordered
            && *source.sort() == elements.sort
            && element == variable
            && *guard == source.contains(variable)
        {
            return Ok(source.clone());
        }
        let order = self.order_term(elements.is_ordered);
        Ok(Term::comprehension(&elements.sort, &clauses, &order))
    }

    /// Returns the term that fixes the order of a comprehension: `()` if `is_known` says that its
    /// clauses determine the order, and otherwise a fresh unknown.
    pub(super) fn order_term(&mut self, is_known: bool) -> Term {
        if is_known { Term::unit() } else { self.fresh_unknown("order", &Sort::int()) }
    }

    /// Returns the elements of the list or bag `list` as clauses, with fresh variables for the
    /// generators.
    pub(super) fn list_elements(&mut self, list: &Value<'h>) -> Evaluated<'h, Elements<'h>> {
        match list {
            Value::Term(term) => Ok(term_to_elements(term)),
            Value::Elements(elements) => {
                self.substituted_elements(elements, &Substitution::default())
            }
            _ => panic!("a tree without errors has a list here"),
        }
    }

    /// Applies `substitution` to `elements`, and renames the variables of their generators.
    fn substituted_elements(
        &self,
        elements: &Elements<'h>,
        substitution: &Substitution,
    ) -> Evaluated<'h, Elements<'h>> {
        let mut clauses = Vec::new();
        for clause in &elements.clauses {
            let variables = clause.variables();
            if variables.is_empty() && substitution.is_empty() {
                clauses.push(clause.clone());
                continue;
            }
            let mut inner = substitution.clone();
            inner.extend(&variables, &variables.iter().map(Term::fresh_copy).collect::<Vec<_>>());
            clauses
                .push(clause.substituted(&inner, self.substituted_value(&clause.element, &inner)?));
        }
        let length = elements.length.as_ref().map(|length| substitution.apply(length));
        Ok(Elements {
            clauses,
            length,
            sort: elements.sort.clone(),
            is_ordered: elements.is_ordered,
        })
    }

    /// Applies `substitution` to all terms in `value`. Rejects functions and classes.
    pub(super) fn substituted_value(
        &self,
        value: &Value<'h>,
        substitution: &Substitution,
    ) -> Evaluated<'h> {
        Ok(match value {
            Value::Term(term) => substitution.apply(term).into(),
            Value::Parts(sort, parts) => {
                let parts = parts.iter().map(|part| self.substituted_value(part, substitution));
                Value::Parts(sort.clone(), parts.collect::<Result<_, _>>()?)
            }
            Value::Elements(elements) => self.substituted_elements(elements, substitution)?.into(),
            Value::Instruction(send) => Value::Instruction(send.as_ref().map(|send| {
                let to = substitution.apply(&send.to);
                Send { message: send.message, to, body: substitution.apply(&send.body) }.into()
            })),
            Value::Choice(condition, values) => {
                let yes = self.substituted_value(&values[0], substitution)?;
                let no = self.substituted_value(&values[1], substitution)?;
                Value::Choice(substitution.apply(condition), [yes, no].into())
            }
            Value::Function(_) | Value::Class(..) => {
                return self
                    .reject("path-by-path proofs do not support comprehensions of functions");
            }
        })
    }

    /// Converts a list to a bag, or a bag to a list. `sort` is the sort of the result.
    pub(super) fn convert_collection(&mut self, list: &Value<'h>, sort: Sort) -> Evaluated<'h> {
        let mut elements = Elements { sort, ..self.list_elements(list)? };
        if let Value::Term(term) = list
            && !matches!(term.op(), Op::Group(_) | Op::Comprehension(_))
        {
            elements.length = Some(term.length());
        }
        Ok(elements.into())
    }

    /// Evaluates `collection` to the list of the values that a generator takes from it. For
    /// example, a map yields its key-value pairs, and an option yields at most one value.
    pub(super) fn evaluate_generator_source(
        &mut self,
        list: &'h Expr,
        collection: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let value = self.evaluate(collection, env)?;
        let sort = self.sort_of_type(list.ty, env)?;
        let clause = match self.hir.generator_source(list, collection) {
            Source::List => return Ok(value),
            Source::Bag => return self.convert_collection(&value, sort),
            Source::Map => Clause::map_entries(&self.value_to_term(&value)?),
            Source::Set => {
                let entries = Clause::map_entries(&self.value_to_term(&value)?);
                entries.with_element(entries.element.field(0))
            }
            Source::Option => {
                let option = self.value_to_term(&value)?;
                Clause::single(option.select_field(0, 0)).with_guard(&option.is_variant(0))
            }
        };
        Ok(Elements::new(sort, vec![clause_with_value(&clause)]).into())
    }

    /// Applies `function` to each element of `outer`, and concatenates the resulting lists.
    pub(super) fn flat_map(
        &mut self,
        outer: &Elements<'h>,
        sort: &Sort,
        function: &dyn Fn(&mut Self, &Value<'h>) -> Evaluated<'h>,
    ) -> Evaluated<'h, Elements<'h>> {
        let mut result =
            Elements { is_ordered: outer.is_ordered, ..Elements::new(sort.clone(), Vec::new()) };
        for clause in &outer.clauses {
            let list = |this: &mut Self| {
                let list = function(this, &clause.element)?;
                this.list_elements(&list).map(Value::from)
            };
            if clause.generators.is_empty() {
                let nothing = |_: &mut Self| Ok(Elements::new(sort.clone(), Vec::new()).into());
                let list =
                    self.evaluate_conditional(self.span, &clause.guard, false, &list, &nothing)?;
                let inner = self.list_elements(&list)?;
                result.is_ordered &= inner.is_ordered;
                result.clauses.extend(inner.clauses);
            } else {
                let list = self.under_binder(&clause.variables(), &clause.guard, list)?;
                let inner = self.list_elements(&list)?;
                // With two inner clauses, their elements would interleave, so the clauses no longer
                // give the order.
                result.is_ordered &= inner.is_ordered && inner.clauses.len() <= 1;
                result.clauses.extend(inner.clauses.into_iter().map(|it| clause.nest_inner(it)));
            }
        }
        Ok(result)
    }

    pub(super) fn concatenate_lists(
        &mut self,
        first: &Value<'h>,
        second: &Value<'h>,
    ) -> Evaluated<'h> {
        let first = self.list_elements(first)?;
        let second = self.list_elements(second)?;
        let all = Elements::new(first.sort, [first.clauses, second.clauses].concat());
        Ok(Elements { is_ordered: first.is_ordered && second.is_ordered, ..all }.into())
    }

    /// Returns the term for the number of elements in the list or bag `list`.
    pub(super) fn list_length(&mut self, list: &Value<'h>) -> Evaluated<'h, Term> {
        if let Value::Term(term) = list
            && !matches!(term.op(), Op::Group(_) | Op::Comprehension(_))
        {
            return Ok(term.length());
        }
        let elements = self.list_elements(list)?;
        if let Some(length) = elements.length {
            return Ok(length);
        }
        let counts: Option<Vec<Term>> =
            elements.clauses.iter().map(|it| self.count_elements(it)).collect();
        match counts {
            Some(counts) => Ok(counts.iter().fold(Term::int(0), |sum, count| sum.plus(count))),
            None => Ok(self.value_to_term(list)?.length()),
        }
    }

    /// Returns the number of elements of `clause`, or `None` if a generator may take a value twice.
    pub(super) fn count_elements<T>(&mut self, clause: &Clause<T>) -> Option<Term> {
        if let [Generator { variable, source }] = &clause.generators[..]
            && *source.op() == Op::Range
            && clause.guard == source.contains(variable)
        {
            return Some(source.length());
        }
        if !clause.generators.iter().all(Generator::is_distinct) {
            return None;
        }
        self.has_counted |=
            clause.generators.iter().any(|it| matches!(it.source.op(), Op::Group(_)));
        Some(clause.with_element(Term::unit()).count_solutions())
    }
}

/// Converts the element of `clause` from a term to a symbolic value.
pub(super) fn clause_with_value<'h>(clause: &Clause) -> Clause<Value<'h>> {
    clause.with_element(clause.element.clone().into())
}

/// Converts the list or bag term `list` to clauses. For example, `x :: xs` becomes one clause for
/// `x` and one that ranges over `xs`.
fn term_to_elements<'h>(list: &Term) -> Elements<'h> {
    let mut elements = Elements::new(list.sort().clone(), Vec::new());
    match (list.op(), list.args()) {
        (Op::Nil, _) => {}
        (Op::Cons, [rest, first]) => {
            elements = term_to_elements(rest);
            elements.clauses.insert(0, Clause::single(first.clone().into()));
        }
        (Op::Ite, [condition, yes, no]) => {
            for (guard, branch) in [(condition.clone(), yes), (condition.not(), no)] {
                let own = term_to_elements(branch);
                elements.is_ordered &= own.is_ordered;
                elements.clauses.extend(own.clauses.into_iter().map(|it| it.with_guard(&guard)));
            }
        }
        (Op::Comprehension(_), _) => {
            let (clauses, is_ordered) = list.comprehension_clauses();
            elements.is_ordered = is_ordered;
            elements.clauses = clauses.iter().map(clause_with_value).collect();
        }
        _ => {
            let variable = Term::variable("member", list.element_sort());
            elements.clauses.push(Clause {
                guard: list.contains(&variable),
                element: variable.clone().into(),
                generators: vec![Generator { variable, source: list.clone() }],
            });
        }
    }
    elements
}
