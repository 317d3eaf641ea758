//! Translates the lemmas, the assumptions and the claims into formulas about an arbitrary ghost
//! state.

use std::slice::from_ref;

use evc_hir::ty::TyId;
use evc_hir::{DefId, DefKind, Direction, Expr, FunctionName, Property, PropertyKind, StateKind};
use evc_solver::{Call, Refusal, Witnesses};

use super::{Evaluated, Evaluator, Stop};
use crate::clients::received_messages;
use crate::outline::{Contract, Form, Instance, Statement};
use crate::sequent::without_hints;
use crate::sort::Sort;
use crate::term::{Op, Term};
use crate::theory::{Origin, Part};
use crate::value::{Env, Value};
use crate::words::Word;

impl<'h> Evaluator<'h> {
    /// Translates the lemmas, and adds them to the theory with the state machines and ghost
    /// variables. Hooks, contracts and loop invariants are evaluated once, to find their ghost
    /// variables and their errors.
    pub(super) fn translate_lemmas(&mut self) -> Evaluated<'h, ()> {
        let outline = self.outline;
        for machine in &outline.machines {
            self.span = machine.class.span;
            let sort = self.data_sort(self.hir.value_type(machine.class), &Env::default())?;
            self.theory.node.states.push(Term::variable("state", &sort));
        }
        for lemma in &outline.lemmas {
            self.span = lemma.span;
            let parts = match &lemma.form {
                Form::Invariant(Statement::Property(property)) => {
                    self.translate_property(property)?
                }
                Form::Invariant(Statement::Proposition(body)) | Form::Theorem(body) => {
                    let formula = self.evaluate_to_term(body, &Env::default())?;
                    self.reject_events(&formula)?;
                    self.split_into_conjuncts(&formula)?
                }
                Form::Definition(function) => {
                    vec![rigid_conjunct(self.define_hidden_function(*function)?)]
                }
                Form::Contract(contract) if !contract.is_cut => {
                    vec![rigid_conjunct(self.contract_axiom(contract)?)]
                }
                Form::Contract(_) | Form::Loop(_) | Form::Hook => Vec::new(),
            };
            self.check_witnesses_of_lemma(&lemma.form)?;
            self.theory.parts.push(parts);
        }
        for lemma in &outline.lemmas {
            self.span = lemma.span;
            let (Form::Contract(contract) | Form::Loop(contract)) = &lemma.form else { continue };
            let args = self.unknown_arguments(contract)?;
            let params = self.bind_params(&contract.params, &args);
            let sorts = match lemma.form {
                Form::Loop(_) => self.loop_sorts(contract)?.to_vec(),
                _ => {
                    self.evaluate_precondition(contract, &params)?;
                    vec![self.returned_sort(contract.function)?]
                }
            };
            let more: Vec<_> =
                sorts.iter().map(|it| self.unknown_value("any", it)).collect::<Result<_, _>>()?;
            self.evaluate_condition(contract, contract.ensures, &params, &more)?;
        }
        for hook in &outline.hooks {
            self.span = hook.effect.span;
            let (variables, _) = self.bind_fresh_variables(&hook.params.args, &Env::default())?;
            let args: Vec<Value<'h>> = variables.into_iter().map(Value::from).collect();
            let updates = self.evaluate_hook(hook, &args)?.updates;
            self.written.push(updates.iter().map(|update| update.ghost).collect());
        }
        for ghost in 0..self.theory.ghosts.len() {
            if let (Origin::Sent(_), Some(main)) =
                (&self.theory.ghosts[ghost].origin, &self.hir.main)
            {
                let is_sender = self.sender_condition(main, ghost);
                if !is_sender.is_literal(true) {
                    self.theory.senders.insert(ghost, is_sender);
                }
            }
        }
        Ok(())
    }

    /// Checks that the integers in the witnesses of a lemma of this `form` have 64 bits.
    fn check_witnesses_of_lemma(&self, form: &Form<'h>) -> Evaluated<'h, ()> {
        match form {
            Form::Invariant(Statement::Property(property)) => {
                self.check_witnesses(&property.body, true, true)
            }
            Form::Invariant(Statement::Proposition(body)) | Form::Theorem(body) => {
                self.check_witnesses(body, true, true)
            }
            Form::Contract(contract) | Form::Loop(contract) => {
                if let Some(requires) = contract.requires {
                    self.check_witnesses(requires, false, true)?;
                }
                self.check_witnesses(contract.ensures, true, true)
            }
            Form::Definition(_) | Form::Hook => Ok(()),
        }
    }

    /// Checks that the integers have 64 bits in each witness which shows that `proposition` has the
    /// value `truth`.
    fn check_witnesses(
        &self,
        proposition: &Expr,
        truth: bool,
        is_lemma: bool,
    ) -> Evaluated<'h, ()> {
        let words = &self.outline.words;
        let classify = |call: &Expr| match words.word_named_by(call.head_and_args().0) {
            Some(Word::WasSent | Word::WasObserved | Word::WasSigned) => Call::History,
            Some(Word::Have | Word::Induction | Word::Follows) => Call::Hint,
            Some(Word::Using) => Call::Plain,
            _ if words.any_occurs_in(call, &Word::reads_state) => Call::Ghost,
            _ => Call::Plain,
        };
        let mut witnesses = Witnesses::new(self.hir, is_lemma, &classify);
        witnesses.check_proposition(proposition, truth).map_err(Stop::Refused)
    }

    /// Translates `property`, an `invariant` declaration about one node, into its conjuncts.
    fn translate_property(&mut self, property: &'h Property) -> Evaluated<'h, Vec<Part>> {
        self.span = property.span;
        if property.kind != PropertyKind::Invariant || !property.variables.is_empty() {
            return self.reject(
                "path-by-path proofs support a property only if it is an `invariant` on one \
                 node, for a class without arguments: write a proposition instead",
            );
        }
        let env = Env::default();
        let class = self.evaluate(&property.class, &env)?;
        let location = self.path.node.location.clone();
        let sort = self.data_sort(self.hir.value_type(&property.class), &env)?;
        let value = Term::variable("value", &sort);
        let variables = [location.clone(), value.clone()];
        let holds = self.under_binder(&variables, &Term::bool(true), |this| {
            let env = this.bind_pattern(&property.first, &value.clone().into(), &env)?;
            this.evaluate_to_term(&property.body, &env)
        })?;
        self.reject_events(&holds)?;
        let body = match self.under_binder(&variables[..1], &Term::bool(true), |it| {
            it.class_values_from_state(&class)
        })? {
            Some(states) => Term::all(states.iter().map(|state| holds.substitute(&value, state))),
            None => {
                let ghost = self.observed_ghost(&class, &sort)?;
                self.read_ghost(ghost, &variables).implies(&holds)
            }
        };
        self.split_into_conjuncts(&Term::forall(&variables, &body))
    }

    /// Returns the values of `class` in terms of the node's state. Returns `None` unless `class` is
    /// a state machine and the lemmas about nodes cover all its values. They do not cover a
    /// Byzantine client.
    fn class_values_from_state(&mut self, class: &Value<'h>) -> Evaluated<'h, Option<Vec<Term>>> {
        let outline = self.outline;
        let Value::Class(class, ..) = class else { return Ok(None) };
        let Some((machine, kind)) = outline.machine_of_class(class) else { return Ok(None) };
        if self.is_complete && !self.theory.is_tracked[machine]
            || outline.has_liars
                && !received_messages(self.hir, class, Direction::Output).is_empty()
        {
            return Ok(None);
        }
        let stored = self.value_at(machine, self.path.node.location.clone());
        let mut states = vec![stored.clone()];
        if let (StateKind::Memory, Some(reset)) = (kind, outline.machines[machine].reset) {
            states.push(self.state_after_reset(reset, &stored)?);
        }
        Ok(Some(states))
    }

    /// Returns a fresh unknown value for each argument of the function in `contract`.
    pub(super) fn unknown_arguments(
        &mut self,
        contract: &Contract<'h>,
    ) -> Evaluated<'h, Vec<Value<'h>>> {
        let mut args = Vec::new();
        for id in &contract.params.args {
            let local = &self.hir[*id];
            let sort = self.data_sort(local.scheme.ty, &Env::default())?;
            args.push(self.fresh_unknown(&local.name, &sort).into());
        }
        Ok(args)
    }

    pub(super) fn returned_sort(&mut self, function: Instance<'h>) -> Evaluated<'h, Sort> {
        self.sort_of_type(self.returned_type(function), &Env::default())
    }

    fn returned_type(&self, function: Instance<'h>) -> TyId {
        self.result_type(function.name.ty, self.hir[function.id].body.strip_lambdas().1)
    }

    pub(super) fn is_recursive(&self, function: DefId) -> bool {
        let def = &self.hir[function];
        def.kind == DefKind::LetRec && FunctionName::Global(function).occurs_in(&def.body)
    }

    /// Fails if `formula` mentions events, which only claims may do.
    pub(super) fn reject_events(&self, formula: &Term) -> Evaluated<'h, ()> {
        if formula.has_part(&|part| part.sort().has_part(&|sort| *sort == Sort::event())) {
            return self.reject("only a claim can have events: use `was-observed` in a lemma");
        }
        Ok(())
    }

    /// Splits the `formula` of a lemma into its conjuncts. In a conjunct about a node, the location
    /// and its states are replaced by the theory's variables for a node.
    fn split_into_conjuncts(&self, formula: &Term) -> Evaluated<'h, Vec<Part>> {
        let has_state = |term: &Term| term.has_part(&|part| matches!(part.op(), Op::State(_)));
        if formula.has_part(&|part| *part.op() == Op::Invariants) {
            return self
                .reject("`invariants` stands only in a contract, or in the invariant of a loop");
        }
        let mut parts = Vec::new();
        for conjunct in formula.operands(&Op::And) {
            let is_about_node = has_state(conjunct);
            let mut conjunct = conjunct.clone();
            if is_about_node && *conjunct.op() == Op::Forall {
                let (variables, body) = conjunct.open_binder();
                let (location, others) =
                    variables.split_first().expect("a quantifier has a variable");
                let node = &self.theory.node;
                let body = body.replace_subterms(&mut |part, _| match (part.op(), part.args()) {
                    (Op::State(machine), [own]) if own == location => {
                        Some(node.states[*machine].clone())
                    }
                    _ => None,
                });
                if *location.sort() == Sort::loc() {
                    conjunct = Term::forall(others, &body.substitute(location, &node.location));
                }
            }
            if has_state(&conjunct) {
                return self.reject(
                    "a lemma can read the state of only one node, named by its first variable: \
                     write `forall a : Loc. …`, and use ghost state for other nodes",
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

    /// Returns the defining equation of the hidden `function`, for all arguments and all ghost
    /// states, and registers the function as hidden.
    fn define_hidden_function(&mut self, function: Instance<'h>) -> Evaluated<'h, Term> {
        if self.is_recursive(function.id) {
            return self.reject(
                "`definition` does not support a recursive function, which may not terminate: \
                 give it a contract",
            );
        }
        let variables = self.parameter_variables(function.id, function.name.ty)?;
        let args: Vec<Value<'h>> = variables.iter().cloned().map(Value::from).collect();
        let body = self.under_binder(&variables, &Term::bool(true), |this| {
            let body = this.evaluate_instance(function, args.clone())?;
            this.value_to_term(&body)
        })?;
        self.reject_events(&body)?;
        if body.has_part(&|part| matches!(part.op(), Op::State(_) | Op::Invariants)) {
            return self.reject(
                "a hidden function cannot use `value-at` or `invariants`: pass it the state",
            );
        }
        let ghosts =
            self.theory.ghosts.iter().enumerate().filter(|(_, it)| body.mentions(&it.variable));
        let (ghosts, versions): (_, Vec<Term>) =
            ghosts.map(|(at, it)| (at, it.variable.clone())).unzip();
        self.hidden.insert(function.id, ghosts);
        let atom = self.uninterpreted_call(
            function.id,
            self.returned_type(function),
            &Env::default(),
            &args,
        )?;
        if !versions.is_empty() {
            self.atoms.push((atom.clone(), variables.clone()));
        }
        let variables = [versions, variables].concat();
        let body = without_hints(&body);
        let equation = Term::predicate(Op::Equal, &[&atom, &body]);
        self.equations.insert(function.id, (variables.clone(), body));
        Ok(Term::forall_with_triggers(&variables, &[&[&atom]], &equation))
    }

    /// Returns the axiom that every call satisfies `contract`, which must not be a cut point.
    fn contract_axiom(&mut self, contract: &Contract<'h>) -> Evaluated<'h, Term> {
        let function = contract.function;
        let parts = contract.requires.into_iter().chain([contract.ensures]);
        if self.is_recursive(function.id)
            && self.hir.definitions_used_by(parts).contains(&function.id)
        {
            return self.reject("the contract of a recursive function cannot call that function");
        }
        let (variables, _) = self.bind_fresh_variables(&contract.params.args, &Env::default())?;
        let args: Vec<Value<'h>> = variables.iter().cloned().map(Value::from).collect();
        let atom = self.uninterpreted_call(
            function.id,
            self.returned_type(function),
            &Env::default(),
            &args,
        )?;
        let result = atom.clone().into();
        let promise = self.under_binder(&variables, &Term::bool(true), |this| {
            this.contract_formula(contract, &args, &result)
        })?;
        let axiom = Term::forall_with_triggers(&variables, &[&[&atom]], &promise);
        if !axiom.is_closed() {
            return self.reject("a contract without `invariants` cannot use ghost state");
        }
        Ok(axiom)
    }

    /// Adds an assumption about the parameters.
    pub(crate) fn add_assumption(&mut self, proposition: &'h Expr) -> Result<(), Refusal> {
        self.span = proposition.span;
        let fact = self.in_stating_mode(|this| {
            let fact = this.evaluate_to_term(proposition, &Env::default())?;
            this.reject_events(&fact)?;
            if !fact.is_closed()
                || fact.has_part(&|it| matches!(it.op(), Op::State(_) | Op::Invariants))
            {
                return this.reject(
                    "in a path-by-path proof, an assumption can refer only to parameters and to \
                     `lies`",
                );
            }
            this.check_witnesses(proposition, false, false)?;
            Ok(without_hints(&fact))
        });
        self.theory.assumptions.push(fact.map_err(Stop::into_refusal)?);
        Ok(())
    }

    /// Translates `claim`, a claim of the specification, into its conjuncts.
    pub(crate) fn translate_claim(&mut self, claim: Statement<'h>) -> Result<Vec<Part>, Refusal> {
        let proposition = match claim {
            Statement::Proposition(proposition) => proposition,
            Statement::Property(property) => {
                let parts = self.in_stating_mode(|this| {
                    let parts = this.translate_property(property)?;
                    this.check_witnesses(&property.body, true, false)?;
                    Ok(parts)
                });
                return parts.map_err(Stop::into_refusal);
            }
        };
        self.span = proposition.span;
        let parts = self.in_stating_mode(|this| {
            let formula = this.evaluate_to_term(proposition, &Env::default())?;
            let binds_event = |it: &Term| {
                it.op().is_binder()
                    && it.bound_variables().iter().any(|it| *it.sort() == Sort::event())
            };
            for conjunct in formula.operands(&Op::And) {
                let inner = if *conjunct.op() == Op::Forall {
                    from_ref(conjunct.body())
                } else {
                    from_ref(conjunct)
                };
                if inner.iter().any(|it| it.has_part(&binds_event)) {
                    return this.reject(
                        "path-by-path proofs support only claims about all events, with `forall` \
                         in front",
                    );
                }
            }
            this.check_witnesses(proposition, true, false)?;
            this.split_into_conjuncts(&formula)
        });
        parts.map_err(Stop::into_refusal)
    }
}

/// Wraps `formula`, which holds in every ghost state and is not about a node, as a conjunct.
fn rigid_conjunct(formula: Term) -> Part {
    Part { statement: formula.clone(), formula, is_about_node: false }
}
