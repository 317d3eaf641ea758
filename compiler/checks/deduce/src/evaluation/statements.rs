//! States the lemmas, the assumptions and the claims as formulas about any history.

use std::slice::from_ref;

use evc_hir::ty::TyId;
use evc_hir::{DefId, DefKind, Direction, Expr, FunctionName, Property, PropertyKind, StateKind};
use evc_solver::Refusal;

use super::{Evaluated, Evaluator, Stop};
use crate::clients::heard;
use crate::outline::{Contract, Form, Instance, Statement};
use crate::sequent::without_hints;
use crate::sort::Sort;
use crate::term::{Op, Term};
use crate::theory::{Origin, Part};
use crate::value::{Env, Value};

impl<'h> Evaluator<'h> {
    /// Gives the theory its machines, ghosts and lemmas. Hooks, cuts and loops are evaluated once
    /// for the ghosts that they mention, and for their errors.
    pub(super) fn state_lemmas(&mut self) -> Evaluated<'h, ()> {
        let outline = self.outline;
        for machine in &outline.machines {
            self.span = machine.class.span;
            let sort = self.data_sort(self.hir.value_type(machine.class), &Env::default())?;
            self.theory.node.states.push(Term::variable("state", &sort));
        }
        for lemma in &outline.lemmas {
            self.span = lemma.span;
            let parts = match &lemma.form {
                Form::Invariant(Statement::Property(property)) => self.property(property)?,
                Form::Invariant(Statement::Proposition(body)) | Form::Theorem(body) => {
                    let formula = self.term(body, &Env::default())?;
                    self.refuse_events(&formula)?;
                    self.parts(&formula)?
                }
                Form::Definition(function) => vec![rigid(self.equation(*function)?)],
                Form::Contract(contract) if !contract.is_cut => vec![rigid(self.axiom(contract)?)],
                Form::Contract(_) | Form::Loop(_) | Form::Hook => Vec::new(),
            };
            self.theory.parts.push(parts);
        }
        for lemma in &outline.lemmas {
            self.span = lemma.span;
            let (Form::Contract(contract) | Form::Loop(contract)) = &lemma.form else { continue };
            let args = self.arguments(contract)?;
            let params = self.with_params(&contract.params, &args);
            let sorts = match lemma.form {
                Form::Loop(_) => self.loop_sorts(contract)?.to_vec(),
                _ => {
                    self.precondition(contract, &params)?;
                    vec![self.returned_sort(contract.function)?]
                }
            };
            let more: Vec<_> =
                sorts.iter().map(|it| self.unknown_value("any", it)).collect::<Result<_, _>>()?;
            self.condition(contract, contract.ensures, &params, &more)?;
        }
        for hook in &outline.hooks {
            self.span = hook.effect.span;
            let (variables, _) = self.variables(&hook.params.args, &Env::default())?;
            let args: Vec<Value<'h>> = variables.into_iter().map(Value::from).collect();
            let updates = self.updates(hook, &args)?.updates;
            self.written.push(updates.iter().map(|update| update.ghost).collect());
        }
        for ghost in 0..self.theory.ghosts.len() {
            if let (Origin::Sent(_), Some(main)) =
                (&self.theory.ghosts[ghost].origin, &self.hir.main)
            {
                let is_sender = self.is_sender(main, ghost);
                if !is_sender.is(true) {
                    self.theory.senders.insert(ghost, is_sender);
                }
            }
        }
        Ok(())
    }

    /// The conjuncts of an `invariant` on one node.
    fn property(&mut self, property: &'h Property) -> Evaluated<'h, Vec<Part>> {
        self.span = property.span;
        if property.kind != PropertyKind::Invariant || !property.variables.is_empty() {
            return self.refuse(
                "of the properties, such proofs support only `invariant` on one node, for a class \
                 without arguments: write a proposition",
            );
        }
        let env = Env::default();
        let class = self.value(&property.class, &env)?;
        let location = self.path.node.location.clone();
        let sort = self.data_sort(self.hir.value_type(&property.class), &env)?;
        let value = Term::variable("value", &sort);
        let variables = [location.clone(), value.clone()];
        let holds = self.within(&variables, &Term::bool(true), |this| {
            let env = this.bind(&property.first, &value.clone().into(), &env)?;
            this.term(&property.body, &env)
        })?;
        self.refuse_events(&holds)?;
        let body = match self.within(&variables[..1], &Term::bool(true), |it| it.states(&class))? {
            Some(states) => Term::all(states.iter().map(|state| holds.with(&value, state))),
            None => {
                let ghost = self.observed_ghost(&class, &sort)?;
                self.read(ghost, &variables).implies(&holds)
            }
        };
        self.parts(&Term::forall(&variables, &body))
    }

    /// The values of a class in terms of the node's state; `None` unless the class is a machine,
    /// and the lemmas about nodes cover all its values. They do not cover a client that lies.
    fn states(&mut self, class: &Value<'h>) -> Evaluated<'h, Option<Vec<Term>>> {
        let outline = self.outline;
        let Value::Class(class, ..) = class else { return Ok(None) };
        let Some((machine, kind)) = outline.machine(class) else { return Ok(None) };
        if self.is_complete && !self.theory.is_tracked[machine]
            || outline.has_liars && !heard(self.hir, class, Direction::Output).is_empty()
        {
            return Ok(None);
        }
        let stored = self.value_at(machine, self.path.node.location.clone());
        let mut states = vec![stored.clone()];
        if let (StateKind::Memory, Some(reset)) = (kind, outline.machines[machine].reset) {
            states.push(self.reset(reset, &stored)?);
        }
        Ok(Some(states))
    }

    /// Unknown values for the arguments of a function.
    pub(super) fn arguments(&mut self, contract: &Contract<'h>) -> Evaluated<'h, Vec<Value<'h>>> {
        let mut args = Vec::new();
        for id in &contract.params.args {
            let local = &self.hir[*id];
            let sort = self.data_sort(local.scheme.ty, &Env::default())?;
            args.push(self.unknown(&local.name, &sort).into());
        }
        Ok(args)
    }

    pub(super) fn returned_sort(&mut self, function: Instance<'h>) -> Evaluated<'h, Sort> {
        self.sort(self.returned_type(function), &Env::default())
    }

    fn returned_type(&self, function: Instance<'h>) -> TyId {
        self.result_type(function.name.ty, self.hir[function.id].body.under_lambdas().1)
    }

    pub(super) fn is_recursive(&self, function: DefId) -> bool {
        let def = &self.hir[function];
        def.kind == DefKind::LetRec && FunctionName::Global(function).occurs_in(&def.body)
    }

    pub(super) fn refuse_events(&self, formula: &Term) -> Evaluated<'h, ()> {
        if formula.has_part(&|part| part.sort().any(&|sort| *sort == Sort::event())) {
            return self.refuse("only a claim can have events: use `was-observed` in a lemma");
        }
        Ok(())
    }

    /// The conjuncts of a lemma. In one about a node, the variables of the theory replace the
    /// location and its states.
    fn parts(&self, formula: &Term) -> Evaluated<'h, Vec<Part>> {
        let has_state = |term: &Term| term.has_part(&|part| matches!(part.op(), Op::State(_)));
        if formula.has_part(&|part| *part.op() == Op::Invariants) {
            return self
                .refuse("`invariants` stands only in a contract, or in the invariant of a loop");
        }
        let mut parts = Vec::new();
        for conjunct in formula.operands(&Op::And) {
            let is_about_node = has_state(conjunct);
            let mut conjunct = conjunct.clone();
            if is_about_node && *conjunct.op() == Op::Forall {
                let (variables, body) = conjunct.open();
                let (location, others) =
                    variables.split_first().expect("a quantifier has a variable");
                let node = &self.theory.node;
                let body = body.rewritten(&mut |part, _| match (part.op(), part.args()) {
                    (Op::State(machine), [own]) if own == location => {
                        Some(node.states[*machine].clone())
                    }
                    _ => None,
                });
                if *location.sort() == Sort::loc() {
                    conjunct = Term::forall(others, &body.with(location, &node.location));
                }
            }
            if has_state(&conjunct) {
                return self.refuse(
                    "a lemma is about the state of one node, whose location is its first variable: \
                     write `forall a : Loc. …`, and say the rest with ghost state",
                );
            }
            let part = |formula: &Term| Part {
                formula: formula.clone(),
                statement: without_hints(formula),
                is_about_node,
            };
            parts.extend(conjunct.operands(&Op::And).iter().map(part));
        }
        Ok(parts)
    }

    /// The equation of a hidden function, for all arguments and all histories.
    fn equation(&mut self, function: Instance<'h>) -> Evaluated<'h, Term> {
        if self.is_recursive(function.id) {
            return self
                .refuse("the equation of a recursive function may be false: give it a contract");
        }
        let variables = self.parameter_variables(function.id, function.name.ty)?;
        let args: Vec<Value<'h>> = variables.iter().cloned().map(Value::from).collect();
        let body = self.within(&variables, &Term::bool(true), |this| {
            let body = this.run(function, args.clone())?;
            this.packed(&body)
        })?;
        self.refuse_events(&body)?;
        if body.has_part(&|part| matches!(part.op(), Op::State(_) | Op::Invariants)) {
            return self.refuse(
                "a hidden function cannot use `value-at` or `invariants`: pass it the state",
            );
        }
        let ghosts =
            self.theory.ghosts.iter().enumerate().filter(|(_, it)| body.mentions(&it.variable));
        let (ghosts, versions): (_, Vec<Term>) =
            ghosts.map(|(at, it)| (at, it.variable.clone())).unzip();
        self.hidden.insert(function.id, ghosts);
        let atom = self.atom(function.id, self.returned_type(function), &Env::default(), &args)?;
        if !versions.is_empty() {
            self.atoms.push((atom.clone(), variables.clone()));
        }
        let variables = [versions, variables].concat();
        let body = without_hints(&body);
        let equation = Term::predicate(Op::Equal, &[&atom, &body]);
        self.equations.insert(function.id, (variables.clone(), body));
        Ok(Term::triggered(&variables, &[&[&atom]], &equation))
    }

    /// The contract of a function that is no cut, for all arguments.
    fn axiom(&mut self, contract: &Contract<'h>) -> Evaluated<'h, Term> {
        let function = contract.function;
        let parts = contract.requires.into_iter().chain([contract.ensures]);
        if self.is_recursive(function.id) && self.hir.definitions_in(parts).contains(&function.id) {
            return self.refuse("the contract of a recursive function cannot call that function");
        }
        let (variables, _) = self.variables(&contract.params.args, &Env::default())?;
        let args: Vec<Value<'h>> = variables.iter().cloned().map(Value::from).collect();
        let atom = self.atom(function.id, self.returned_type(function), &Env::default(), &args)?;
        let result = atom.clone().into();
        let promise = self
            .within(&variables, &Term::bool(true), |this| this.promise(contract, &args, &result))?;
        let axiom = Term::triggered(&variables, &[&[&atom]], &promise);
        if !axiom.is_closed() {
            return self.refuse("a contract without `invariants` cannot use ghost state");
        }
        Ok(axiom)
    }

    /// Adds an assumption about the parameters.
    pub(crate) fn add_assumption(&mut self, proposition: &'h Expr) -> Result<(), Refusal> {
        self.span = proposition.span;
        let fact = self.stating(|this| {
            let fact = this.term(proposition, &Env::default())?;
            this.refuse_events(&fact)?;
            if !fact.is_closed()
                || fact.has_part(&|it| matches!(it.op(), Op::State(_) | Op::Invariants))
            {
                return this.refuse("such proofs assume only facts about parameters and liars");
            }
            Ok(without_hints(&fact))
        });
        self.theory.assumptions.push(fact.map_err(Stop::refusal)?);
        Ok(())
    }

    /// The conjuncts of a claim of the specification.
    pub(crate) fn claim(&mut self, claim: Statement<'h>) -> Result<Vec<Part>, Refusal> {
        let proposition = match claim {
            Statement::Proposition(proposition) => proposition,
            Statement::Property(property) => {
                return self.stating(|this| this.property(property)).map_err(Stop::refusal);
            }
        };
        self.span = proposition.span;
        let parts = self.stating(|this| {
            let formula = this.term(proposition, &Env::default())?;
            let binds_event = |it: &Term| {
                it.op().is_binder() && it.bound().iter().any(|it| *it.sort() == Sort::event())
            };
            for conjunct in formula.operands(&Op::And) {
                let inner = if *conjunct.op() == Op::Forall {
                    from_ref(conjunct.body())
                } else {
                    from_ref(conjunct)
                };
                if inner.iter().any(|it| it.has_part(&binds_event)) {
                    return this.refuse(
                        "such proofs support only claims about all events, with `forall` in front",
                    );
                }
            }
            this.parts(&formula)
        });
        parts.map_err(Stop::refusal)
    }
}

/// A formula that holds in each history.
fn rigid(formula: Term) -> Part {
    Part { statement: formula.clone(), formula, is_about_node: false }
}
