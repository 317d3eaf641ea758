//! Evaluates quantifiers, and the proof built-ins that appear inside formulas.

use evc_hir::ty::TyId;
use evc_hir::{Component, DefId, Expr, ExprKind, LocalId, Quantifier};

use super::{Evaluated, Evaluator};
use crate::sort::{Shape, Sort};
use crate::term::{Clause, Generator, Op, Term};
use crate::theory::{Ghost, Observed, Origin, is_byzantine};
use crate::value::{Binding, Env, Value};
use crate::words::Word;

impl<'h> Evaluator<'h> {
    /// Creates a fresh variable for each of `ids`. Returns the variables, and `env` extended with
    /// them.
    pub(super) fn bind_fresh_variables(
        &mut self,
        ids: &[LocalId],
        env: &Env<'h>,
    ) -> Evaluated<'h, (Vec<Term>, Env<'h>)> {
        let mut variables = Vec::new();
        let mut env = env.clone();
        for id in ids {
            let local = &self.hir[*id];
            let variable = Term::variable(&local.name, &self.data_sort(local.scheme.ty, &env)?);
            env = env.with_binding(*id, Binding::Value(variable.clone().into()));
            variables.push(variable);
        }
        Ok((variables, env))
    }

    pub(super) fn evaluate_quantifier(
        &mut self,
        quantifier: Quantifier,
        ids: &[LocalId],
        body: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h, Term> {
        let (variables, inner) = self.bind_fresh_variables(ids, env)?;
        let is_all = quantifier == Quantifier::Forall;
        let formula = |this: &mut Self, body| {
            this.under_binder(&variables, &Term::bool(true), |this| {
                this.evaluate_to_term(body, &inner)
            })
        };
        // A bounded quantifier ranges over the generators of its collection.
        if let ExprKind::Logic(connective, bound, rest) = &body.kind
            && is_all == (*connective == evc_hir::Connective::Implies)
            && let ExprKind::Holds(bound) = &bound.kind
            && let ExprKind::Member(pattern, list) = &bound.kind
        {
            let pattern = self.evaluate_to_term(pattern, &inner)?;
            let rest = formula(self, rest)?;
            let own = variables.iter().cloned().map(Generator::unordered).collect();
            let own = Clause { generators: own, guard: Term::bool(true), element: () };
            let mut formulas = Vec::new();
            for clause in self.member_clauses(list, &inner)? {
                let member = clause.element.clone();
                let all = own
                    .nest_inner(clause.with_element(rest.clone()))
                    .where_equal(&pattern, &member);
                formulas.push(if is_all {
                    all.forall(&all.element)
                } else {
                    all.exists(&all.element)
                });
            }
            return Ok(if is_all { Term::all(formulas) } else { Term::any(formulas) });
        }
        let body = formula(self, body)?;
        // A run may have no event, so a quantifier over events stays even if its body ignores them.
        let events =
            variables.iter().filter(|it| it.sort().has_part(&|sort| *sort == Sort::event()));
        let happen =
            Term::all(events.map(|it| Term::function("happens", vec![it.clone()], &Sort::bool())));
        Ok(if is_all {
            Term::forall(&variables, &happen.implies(&body))
        } else {
            Term::exists(&variables, &happen.and(&body))
        })
    }

    /// Evaluates the list or bag `list`, and returns its elements as clauses of terms.
    fn member_clauses(&mut self, list: &'h Expr, env: &Env<'h>) -> Evaluated<'h, Vec<Clause>> {
        let list = self.evaluate(list, env)?;
        if list.sort().element().is_some_and(Sort::has_bag) {
            return self.reject("path-by-path proofs cannot compare bags");
        }
        self.list_elements(&list)?
            .clauses
            .iter()
            .map(|clause| self.clause_with_term(clause))
            .collect()
    }

    /// Returns the formula that `value` is an element of the list or bag `list`.
    pub(super) fn membership_formula(
        &mut self,
        value: &'h Expr,
        list: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h, Term> {
        let value = self.evaluate_to_term(value, env)?;
        let members = self.member_clauses(list, env)?;
        Ok(Term::any(members.iter().map(|clause| clause.exists(&clause.element.equals(&value)))))
    }

    /// Returns the formula for `class observes value @ event`. All that the solver can derive from
    /// it is that the ghost state records `value` for `class`.
    pub(super) fn observation_formula(
        &mut self,
        class: &'h Expr,
        value: &'h Expr,
        event: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h, Term> {
        let class = self.evaluate(class, env)?;
        let value = self.evaluate_to_term(value, env)?;
        if value.sort().has_bag() {
            return self.reject("path-by-path proofs cannot compare bags");
        }
        let event = self.evaluate_to_term(event, env)?;
        let ghost = self.observed_ghost(&class, value.sort())?;
        let location = Term::function("Location", vec![event.clone()], &Sort::loc());
        let is_there =
            Term::function(&format!("observes {ghost}"), vec![event, value.clone()], &Sort::bool());
        Ok(self.read_ghost(ghost, &[location, value]).and(&is_there))
    }

    /// Evaluates a call of the proof built-in `word` with all its arguments.
    pub(super) fn call_proof_builtin(
        &mut self,
        word: Word,
        head: &Expr,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h> {
        let term = match (word, args) {
            (Word::Unset, _) => {
                let sort = self.data_sort(head.ty, env)?;
                self.fresh_unknown("unset", &sort)
            }
            (Word::Lies, [location]) => is_byzantine(&self.value_to_term(location)?),
            (Word::Using, _) => Term::raw(Op::Using, self.values_to_terms(args)?, Sort::bool()),
            (Word::Have, _) => Term::raw(Op::Have, self.values_to_terms(args)?, Sort::bool()),
            (Word::Invariants, _) => {
                Term::raw(Op::Invariants, self.values_to_terms(args)?, Sort::bool())
            }
            (Word::Induction, [measures, body]) => {
                let measures = self.list_elements(measures)?;
                if !measures.is_literal()
                    || measures.clauses.iter().any(|it| !it.guard.is_literal(true))
                {
                    return self.reject(
                        "`induction` needs a literal list of numbers, as in `[term; index]`",
                    );
                }
                let parts: Vec<Value<'h>> = [body.clone()]
                    .into_iter()
                    .chain(measures.clauses.into_iter().map(|it| it.element))
                    .collect();
                Term::raw(Op::Induction, self.values_to_terms(&parts)?, Sort::bool())
            }
            (Word::WasSigned, [signed]) => {
                let signed = self.value_to_term(signed)?;
                let sort = signed.sort();
                if sort.shape() != Some(Shape::Signed) {
                    return self.reject("`was-signed` needs a signed value, such as `sign a vote`");
                }
                let ghost = self.find_or_add_ghost(
                    Origin::Signed(sort.clone()),
                    "was-signed",
                    vec![sort.clone()],
                    Sort::bool(),
                )?;
                self.read_ghost(ghost, &[signed])
            }
            (Word::WasSent, [class, keys @ ..]) => {
                let Some(Observed::Base(id)) = class_identity(class) else {
                    return self
                        .reject("`was-sent` needs the class of a message, such as `vote'base`");
                };
                let keys = self.values_to_terms(keys)?;
                let name = format!("sent_{}", self.hir[id].name);
                let sorts = keys.iter().map(|key| key.sort().clone()).collect();
                let ghost = self.find_or_add_ghost(Origin::Sent(id), &name, sorts, Sort::bool())?;
                self.read_ghost(ghost, &keys)
            }
            (Word::WasObserved, [class, keys @ ..]) => {
                let keys = self.values_to_terms(keys)?;
                let ghost = self.observed_ghost(class, keys[1].sort())?;
                self.read_ghost(ghost, &keys)
            }
            (Word::ValueAt, [class, location]) => {
                let machine = match class {
                    Value::Class(class, ..) => self.outline.machine_of_class(class),
                    _ => None,
                };
                let Some((machine, _)) = machine else {
                    return self
                        .reject("`value-at` needs the state of a process, such as `Server'state`");
                };
                let location = self.value_to_term(location)?;
                self.value_at(machine, location)
            }
            _ => {
                return self.reject(
                    "this built-in function is allowed only at the top level of a definition in \
                     the proof file; a `ghost` must also have `Bool` or another data type as its \
                     type",
                );
            }
        };
        Ok(term.into())
    }

    /// Returns the term for the state of `machine` at `location`, and marks the machine as tracked
    /// so that steps compute its state.
    pub(super) fn value_at(&mut self, machine: usize, location: Term) -> Term {
        self.theory.is_tracked[machine] = true;
        let sort = self.theory.node.states[machine].sort().clone();
        Term::raw(Op::State(machine), vec![location], sort)
    }

    /// Returns the index of the ghost variable for `origin`, and adds the variable to the theory on
    /// first use.
    fn find_or_add_ghost(
        &mut self,
        origin: Origin,
        name: &str,
        keys: Vec<Sort>,
        value: Sort,
    ) -> Evaluated<'h, usize> {
        if let Some(known) = self.theory.ghost_index(&origin) {
            return Ok(known);
        }
        if self.is_complete {
            return self.reject(
                "no lemma says what this class produces; add a lemma about it with `was-observed`",
            );
        }
        let at = self.theory.ghosts.len();
        let variable = Term::variable(name, &Sort::atom(&format!("{name} ghost {at}")));
        self.theory.ghosts.push(Ghost { origin, name: name.to_owned(), keys, value, variable });
        Ok(at)
    }

    /// Returns the index of the ghost variable that the definition `id` declares.
    pub(super) fn declared_ghost(&mut self, id: DefId) -> Evaluated<'h, usize> {
        if let Some(known) = self.theory.ghost_index(&Origin::Declared(id)) {
            return Ok(known);
        }
        let def = &self.hir[id];
        if !def.scheme.generics.is_empty() {
            self.span = def.span;
            return self
                .reject("this ghost has a generic type: annotate its parameters and result");
        }
        let keys = self
            .parameter_variables(id, def.scheme.ty)?
            .iter()
            .map(|key| key.sort().clone())
            .collect();
        let value = self.data_sort(def.body.strip_lambdas().0.ty, &Env::default())?;
        self.find_or_add_ghost(Origin::Declared(id), &def.name, keys, value)
    }

    /// Returns a fresh variable for each parameter of the definition `id`, whose type is `ty`.
    pub(super) fn parameter_variables(&mut self, id: DefId, ty: TyId) -> Evaluated<'h, Vec<Term>> {
        let mut variables = Vec::new();
        for at in 0..self.hir[id].body.strip_lambdas().1 {
            let sort =
                self.data_sort(self.argument_type(self.result_type(ty, at)), &Env::default())?;
            variables.push(Term::variable("argument", &sort));
        }
        Ok(variables)
    }

    /// Returns the index of the ghost relation that records the values of `class`, which have
    /// `sort`.
    pub(super) fn observed_ghost(
        &mut self,
        class: &Value<'h>,
        sort: &Sort,
    ) -> Evaluated<'h, usize> {
        let Some(class) = class_identity(class) else {
            return self
                .reject("expected the name of a class without arguments: define one for this");
        };
        let name = match class {
            Observed::Base(id) => &self.hir[id].name,
            Observed::Named(id) => &self.hir[id].name,
        };
        self.find_or_add_ghost(
            Origin::Observed(class),
            name,
            vec![Sort::loc(), sort.clone()],
            Sort::bool(),
        )
    }
}

/// Identifies `class` by its message or by the definition that names it. Returns `None` for an
/// unnamed class.
fn class_identity(class: &Value<'_>) -> Option<Observed> {
    let Value::Class(class, _, name) = class else { return None };
    match class.kind {
        ExprKind::Component(id, Component::Base) => Some(Observed::Base(id)),
        _ => name.map(Observed::Named),
    }
}
