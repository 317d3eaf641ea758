//! Lists and bags as clauses, and their way to terms and back.

use evc_hir::{Expr, Source};

use super::{Evaluated, Evaluator};
use crate::sort::Sort;
use crate::term::{Clause, Generator, Op, Substitution, Term};
use crate::value::{Elements, Env, Send, Value};

impl<'h> Evaluator<'h> {
    /// The term for a value.
    pub(super) fn packed(&mut self, value: &Value<'h>) -> Evaluated<'h, Term> {
        match value {
            Value::Term(term) => Ok(term.clone()),
            Value::Elements(elements) if elements.sort.is_data() => self.list(elements),
            _ => self.refuse("such proofs cannot store or compare functions and instructions"),
        }
    }

    pub(super) fn all_packed(&mut self, values: &[Value<'h>]) -> Evaluated<'h, Vec<Term>> {
        values.iter().map(|value| self.packed(value)).collect()
    }

    /// A clause whose element is a term. That may be a function of the generators.
    pub(super) fn packed_clause(&mut self, clause: &Clause<Value<'h>>) -> Evaluated<'h, Clause> {
        let element =
            self.within(&clause.variables(), &clause.guard, |this| this.packed(&clause.element))?;
        Ok(clause.with_element(element))
    }

    fn list(&mut self, elements: &Elements<'h>) -> Evaluated<'h, Term> {
        let clauses = elements.clauses.iter().map(|clause| self.packed_clause(clause));
        let clauses: Vec<Clause> = clauses.collect::<Result<_, _>>()?;
        if elements.is_literal() {
            let prepend = |rest: Term, it: &Clause| it.guard.choose(&rest.cons(&it.element), &rest);
            return Ok(clauses.iter().rev().fold(Term::nil(&elements.sort), prepend));
        }
        if let [Clause { generators, guard, element }] = &clauses[..]
            && let [Generator { variable, source }] = &generators[..]
            && elements.is_ordered
            && *source.sort() == elements.sort
            && element == variable
            && *guard == source.contains(variable)
        {
            return Ok(source.clone());
        }
        let order = self.order(elements.is_ordered);
        Ok(Term::comprehension(&elements.sort, &clauses, &order))
    }

    /// The term that determines the order of a comprehension if its clauses do not.
    pub(super) fn order(&mut self, is_known: bool) -> Term {
        if is_known { Term::unit() } else { self.unknown("order", &Sort::int()) }
    }

    /// The elements of a list or a bag, with new variables for the generators.
    pub(super) fn elements(&mut self, list: &Value<'h>) -> Evaluated<'h, Elements<'h>> {
        match list {
            Value::Term(term) => Ok(elements_of(term)),
            Value::Elements(elements) => {
                self.substituted_elements(elements, &Substitution::default())
            }
            _ => panic!("a tree without errors has a list here"),
        }
    }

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
            inner.extend(&variables, &variables.iter().map(Term::renamed).collect::<Vec<_>>());
            clauses.push(clause.substituted(&inner, self.substituted(&clause.element, &inner)?));
        }
        let length = elements.length.as_ref().map(|length| substitution.apply(length));
        Ok(Elements {
            clauses,
            length,
            sort: elements.sort.clone(),
            is_ordered: elements.is_ordered,
        })
    }

    /// A value with terms for some variables.
    pub(super) fn substituted(
        &self,
        value: &Value<'h>,
        substitution: &Substitution,
    ) -> Evaluated<'h> {
        Ok(match value {
            Value::Term(term) => substitution.apply(term).into(),
            Value::Parts(sort, parts) => {
                let parts = parts.iter().map(|part| self.substituted(part, substitution));
                Value::Parts(sort.clone(), parts.collect::<Result<_, _>>()?)
            }
            Value::Elements(elements) => self.substituted_elements(elements, substitution)?.into(),
            Value::Instruction(send) => Value::Instruction(send.as_ref().map(|send| {
                let to = substitution.apply(&send.to);
                Send { message: send.message, to, body: substitution.apply(&send.body) }.into()
            })),
            Value::Choice(condition, values) => {
                let yes = self.substituted(&values[0], substitution)?;
                let no = self.substituted(&values[1], substitution)?;
                Value::Choice(substitution.apply(condition), [yes, no].into())
            }
            Value::Function(_) | Value::Class(..) => {
                return self.refuse("such proofs do not support comprehensions of functions");
            }
        })
    }

    /// A list as a bag, or a bag as a list.
    pub(super) fn converted(&mut self, list: &Value<'h>, sort: Sort) -> Evaluated<'h> {
        let mut elements = Elements { sort, ..self.elements(list)? };
        if let Value::Term(term) = list
            && !matches!(term.op(), Op::Group(_) | Op::Comprehension(_))
        {
            elements.length = Some(term.length());
        }
        Ok(elements.into())
    }

    /// The list of the values that a generator takes from a collection.
    pub(super) fn generated(
        &mut self,
        list: &'h Expr,
        collection: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let value = self.value(collection, env)?;
        let sort = self.sort(list.ty, env)?;
        let clause = match self.hir.source(list, collection) {
            Source::List => return Ok(value),
            Source::Bag => return self.converted(&value, sort),
            Source::Map => Clause::entries(&self.packed(&value)?),
            Source::Set => {
                let entries = Clause::entries(&self.packed(&value)?);
                entries.with_element(entries.element.field(0))
            }
            Source::Option => {
                let option = self.packed(&value)?;
                Clause::single(option.select(0, 0)).guarded(&option.test(0))
            }
        };
        Ok(Elements::new(sort, vec![unpacked(&clause)]).into())
    }

    /// The concatenation of the lists that a function gives for some elements.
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
                this.elements(&list).map(Value::from)
            };
            if clause.generators.is_empty() {
                let nothing = |_: &mut Self| Ok(Elements::new(sort.clone(), Vec::new()).into());
                let list = self.branch(self.span, &clause.guard, false, &list, &nothing)?;
                let inner = self.elements(&list)?;
                result.is_ordered &= inner.is_ordered;
                result.clauses.extend(inner.clauses);
            } else {
                let list = self.within(&clause.variables(), &clause.guard, list)?;
                let inner = self.elements(&list)?;
                // The elements of two inner clauses would alternate.
                result.is_ordered &= inner.is_ordered && inner.clauses.len() <= 1;
                result.clauses.extend(inner.clauses.into_iter().map(|it| clause.around(it)));
            }
        }
        Ok(result)
    }

    pub(super) fn appended(&mut self, first: &Value<'h>, second: &Value<'h>) -> Evaluated<'h> {
        let first = self.elements(first)?;
        let second = self.elements(second)?;
        let all = Elements::new(first.sort, [first.clauses, second.clauses].concat());
        Ok(Elements { is_ordered: first.is_ordered && second.is_ordered, ..all }.into())
    }

    pub(super) fn length(&mut self, list: &Value<'h>) -> Evaluated<'h, Term> {
        if let Value::Term(term) = list
            && !matches!(term.op(), Op::Group(_) | Op::Comprehension(_))
        {
            return Ok(term.length());
        }
        let elements = self.elements(list)?;
        if let Some(length) = elements.length {
            return Ok(length);
        }
        let counts: Option<Vec<Term>> = elements.clauses.iter().map(|it| self.count(it)).collect();
        match counts {
            Some(counts) => Ok(counts.iter().fold(Term::int(0), |sum, count| sum.plus(count))),
            None => Ok(self.packed(list)?.length()),
        }
    }

    /// The number of the elements of a clause, unless a generator may take a value twice.
    pub(super) fn count<T>(&mut self, clause: &Clause<T>) -> Option<Term> {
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
        Some(clause.with_element(Term::unit()).count())
    }
}

pub(super) fn unpacked<'h>(clause: &Clause) -> Clause<Value<'h>> {
    clause.with_element(clause.element.clone().into())
}

fn elements_of<'h>(list: &Term) -> Elements<'h> {
    let mut elements = Elements::new(list.sort().clone(), Vec::new());
    match (list.op(), list.args()) {
        (Op::Nil, _) => {}
        (Op::Cons, [rest, first]) => {
            elements = elements_of(rest);
            elements.clauses.insert(0, Clause::single(first.clone().into()));
        }
        (Op::Ite, [condition, yes, no]) => {
            for (guard, branch) in [(condition.clone(), yes), (condition.not(), no)] {
                let own = elements_of(branch);
                elements.is_ordered &= own.is_ordered;
                elements.clauses.extend(own.clauses.into_iter().map(|it| it.guarded(&guard)));
            }
        }
        (Op::Comprehension(_), _) => {
            let (clauses, is_ordered) = list.clauses();
            elements.is_ordered = is_ordered;
            elements.clauses = clauses.iter().map(unpacked).collect();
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
