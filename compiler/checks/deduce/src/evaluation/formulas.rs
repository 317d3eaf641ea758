//! Quantifiers, and the words of proofs inside formulas.

use evc_hir::ty::TyId;
use evc_hir::{Component, DefId, Expr, ExprKind, LocalId, Quantifier};

use super::{Evaluated, Evaluator};
use crate::sort::{Shape, Sort};
use crate::term::{Clause, Generator, Op, Term};
use crate::theory::{Ghost, Observed, Origin, lies};
use crate::value::{Binding, Env, Value};
use crate::words::Word;

impl<'h> Evaluator<'h> {
    /// New variables for those of a quantifier, and the environment with them.
    pub(super) fn variables(
        &mut self,
        ids: &[LocalId],
        env: &Env<'h>,
    ) -> Evaluated<'h, (Vec<Term>, Env<'h>)> {
        let mut variables = Vec::new();
        let mut env = env.clone();
        for id in ids {
            let local = &self.hir[*id];
            let variable = Term::variable(&local.name, &self.data_sort(local.scheme.ty, &env)?);
            env = env.with(*id, Binding::Value(variable.clone().into()));
            variables.push(variable);
        }
        Ok((variables, env))
    }

    pub(super) fn quantified(
        &mut self,
        quantifier: Quantifier,
        ids: &[LocalId],
        body: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h, Term> {
        let (variables, inner) = self.variables(ids, env)?;
        let is_all = quantifier == Quantifier::Forall;
        let formula = |this: &mut Self, body| {
            this.within(&variables, &Term::bool(true), |this| this.term(body, &inner))
        };
        // A bounded quantifier ranges over the generators of its collection.
        if let ExprKind::Logic(connective, bound, rest) = &body.kind
            && is_all == (*connective == evc_hir::Connective::Implies)
            && let ExprKind::Holds(bound) = &bound.kind
            && let ExprKind::Member(pattern, list) = &bound.kind
        {
            let pattern = self.term(pattern, &inner)?;
            let rest = formula(self, rest)?;
            let own = variables.iter().cloned().map(Generator::unordered).collect();
            let own = Clause { generators: own, guard: Term::bool(true), element: () };
            let mut formulas = Vec::new();
            for clause in self.members(list, &inner)? {
                let member = clause.element.clone();
                let all = own.around(clause.with_element(rest.clone())).matching(&pattern, &member);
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
        let events = variables.iter().filter(|it| it.sort().any(&|sort| *sort == Sort::event()));
        let happen =
            Term::all(events.map(|it| Term::function("happens", vec![it.clone()], &Sort::bool())));
        Ok(if is_all {
            Term::forall(&variables, &happen.implies(&body))
        } else {
            Term::exists(&variables, &happen.and(&body))
        })
    }

    fn members(&mut self, list: &'h Expr, env: &Env<'h>) -> Evaluated<'h, Vec<Clause>> {
        let list = self.value(list, env)?;
        if list.sort().element().is_some_and(Sort::has_bag) {
            return self.refuse("such proofs cannot compare bags");
        }
        self.elements(&list)?.clauses.iter().map(|clause| self.packed_clause(clause)).collect()
    }

    pub(super) fn is_member(
        &mut self,
        value: &'h Expr,
        list: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h, Term> {
        let value = self.term(value, env)?;
        let members = self.members(list, env)?;
        Ok(Term::any(members.iter().map(|clause| clause.exists(&clause.element.equals(&value)))))
    }

    /// The formula for `class observes value @ event`. The solver knows of it only that the history
    /// then has the value.
    pub(super) fn observes(
        &mut self,
        class: &'h Expr,
        value: &'h Expr,
        event: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h, Term> {
        let class = self.value(class, env)?;
        let value = self.term(value, env)?;
        if value.sort().has_bag() {
            return self.refuse("such proofs cannot compare bags");
        }
        let event = self.term(event, env)?;
        let ghost = self.observed_ghost(&class, value.sort())?;
        let location = Term::function("Location", vec![event.clone()], &Sort::loc());
        let is_there =
            Term::function(&format!("observes {ghost}"), vec![event, value.clone()], &Sort::bool());
        Ok(self.read(ghost, &[location, value]).and(&is_there))
    }

    /// The value of a word with all its arguments.
    pub(super) fn word(
        &mut self,
        word: Word,
        head: &Expr,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h> {
        let term = match (word, args) {
            (Word::Unset, _) => {
                let sort = self.data_sort(head.ty, env)?;
                self.unknown("unset", &sort)
            }
            (Word::Lies, [location]) => lies(&self.packed(location)?),
            (Word::Using, _) => Term::raw(Op::Using, self.all_packed(args)?, Sort::bool()),
            (Word::Have, _) => Term::raw(Op::Have, self.all_packed(args)?, Sort::bool()),
            (Word::Invariants, _) => {
                Term::raw(Op::Invariants, self.all_packed(args)?, Sort::bool())
            }
            (Word::Induction, [measures, body]) => {
                let measures = self.elements(measures)?;
                if !measures.is_literal() || measures.clauses.iter().any(|it| !it.guard.is(true)) {
                    return self
                        .refuse("write the numbers of an induction out, as in `[term; index]`");
                }
                let parts: Vec<Value<'h>> = [body.clone()]
                    .into_iter()
                    .chain(measures.clauses.into_iter().map(|it| it.element))
                    .collect();
                Term::raw(Op::Induction, self.all_packed(&parts)?, Sort::bool())
            }
            (Word::WasSigned, [signed]) => {
                let signed = self.packed(signed)?;
                let sort = signed.sort();
                if sort.shape() != Some(Shape::Signed) {
                    return self.refuse("`was-signed` needs a signed value, such as `sign a vote`");
                }
                let ghost = self.ghost(
                    Origin::Signed(sort.clone()),
                    "was-signed",
                    vec![sort.clone()],
                    Sort::bool(),
                )?;
                self.read(ghost, &[signed])
            }
            (Word::WasSent, [class, keys @ ..]) => {
                let Some(Observed::Base(id)) = observed(class) else {
                    return self
                        .refuse("`was-sent` needs the class of a message, such as `vote'base`");
                };
                let keys = self.all_packed(keys)?;
                let name = format!("sent_{}", self.hir[id].name);
                let sorts = keys.iter().map(|key| key.sort().clone()).collect();
                let ghost = self.ghost(Origin::Sent(id), &name, sorts, Sort::bool())?;
                self.read(ghost, &keys)
            }
            (Word::WasObserved, [class, keys @ ..]) => {
                let keys = self.all_packed(keys)?;
                let ghost = self.observed_ghost(class, keys[1].sort())?;
                self.read(ghost, &keys)
            }
            (Word::ValueAt, [class, location]) => {
                let machine = match class {
                    Value::Class(class, ..) => self.outline.machine(class),
                    _ => None,
                };
                let Some((machine, _)) = machine else {
                    return self
                        .refuse("`value-at` needs the state of a process, such as `Server'state`");
                };
                let location = self.packed(location)?;
                self.value_at(machine, location)
            }
            _ => {
                return self.refuse(
                    "this word stands only at the top of a definition of the proof, and the type \
                     of a ghost is `Bool` or another type of data",
                );
            }
        };
        Ok(term.into())
    }

    /// The state of a machine at a location. The steps then track that machine.
    pub(super) fn value_at(&mut self, machine: usize, location: Term) -> Term {
        self.theory.is_tracked[machine] = true;
        let sort = self.theory.node.states[machine].sort().clone();
        Term::raw(Op::State(machine), vec![location], sort)
    }

    /// The index of a ghost, which the first use adds to the theory.
    fn ghost(
        &mut self,
        origin: Origin,
        name: &str,
        keys: Vec<Sort>,
        value: Sort,
    ) -> Evaluated<'h, usize> {
        if let Some(known) = self.theory.ghost(&origin) {
            return Ok(known);
        }
        if self.is_complete {
            return self
                .refuse("no lemma says what this class produces: claim one with `was-observed`");
        }
        let at = self.theory.ghosts.len();
        let variable = Term::variable(name, &Sort::atom(&format!("{name} ghost {at}")));
        self.theory.ghosts.push(Ghost { origin, name: name.to_owned(), keys, value, variable });
        Ok(at)
    }

    /// The index of the ghost that a definition declares.
    pub(super) fn declared_ghost(&mut self, id: DefId) -> Evaluated<'h, usize> {
        if let Some(known) = self.theory.ghost(&Origin::Declared(id)) {
            return Ok(known);
        }
        let def = &self.hir[id];
        if !def.scheme.generics.is_empty() {
            self.span = def.span;
            return self
                .refuse("this ghost has a generic type: annotate its parameters and result");
        }
        let keys = self
            .parameter_variables(id, def.scheme.ty)?
            .iter()
            .map(|key| key.sort().clone())
            .collect();
        let value = self.data_sort(def.body.under_lambdas().0.ty, &Env::default())?;
        self.ghost(Origin::Declared(id), &def.name, keys, value)
    }

    /// A new variable for each parameter of a definition that has some type.
    pub(super) fn parameter_variables(&mut self, id: DefId, ty: TyId) -> Evaluated<'h, Vec<Term>> {
        let mut variables = Vec::new();
        for at in 0..self.hir[id].body.under_lambdas().1 {
            let sort =
                self.data_sort(self.argument_type(self.result_type(ty, at)), &Env::default())?;
            variables.push(Term::variable("argument", &sort));
        }
        Ok(variables)
    }

    pub(super) fn observed_ghost(
        &mut self,
        class: &Value<'h>,
        sort: &Sort,
    ) -> Evaluated<'h, usize> {
        let Some(class) = observed(class) else {
            return self
                .refuse("expected the name of a class without arguments: define one for this");
        };
        let name = match class {
            Observed::Base(id) => &self.hir[id].name,
            Observed::Named(id) => &self.hir[id].name,
        };
        self.ghost(Origin::Observed(class), name, vec![Sort::loc(), sort.clone()], Sort::bool())
    }
}

/// The identity of a class, if it has one.
fn observed(class: &Value<'_>) -> Option<Observed> {
    let Value::Class(class, _, name) = class else { return None };
    match class.kind {
        ExprKind::Component(id, Component::Base) => Some(Observed::Base(id)),
        _ => name.map(Observed::Named),
    }
}
