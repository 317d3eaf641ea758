//! Splits a proof into units that are explored separately, and generates the obligations of each
//! unit.

use evc_hir::{Component, Direction, Expr, ExprKind, MessageId, Reset, StateKind};
use evc_solver::Refusal;

use super::paths::Event;
use super::signatures::Source;
use super::{Evaluated, Evaluator, Stop};
use crate::obligation::{Goal, Obligation};
use crate::outline::{Contract, Form};
use crate::sequent::Sequent;
use crate::sort::{Kind, Sort};
use crate::term::{Clause, Term};
use crate::theory::{Observed, Origin, Part, is_byzantine};
use crate::value::{Elements, Env, Value};
use crate::words::{Word, each_outside_states};

/// A part of a proof that is explored by itself.
#[derive(Clone, Copy)]
pub(crate) enum Unit<'p> {
    /// The conjuncts of the theorem or claim with this index follow from the premises.
    Theorem(usize, &'p [Part]),
    /// The invariants hold before any event.
    Start,
    /// The function of the lemma with this index meets its contract.
    Contract(usize),
    /// The receipt of a message preserves the invariants; `None` is the boot message.
    Step(Option<MessageId>),
    /// The invariants are preserved when this ghost relation records the values of its class at the
    /// receipt of this message.
    Observation(usize, Option<MessageId>),
    /// Like `Observation`, for an output to a Byzantine location. A client that signs counts as
    /// Byzantine.
    Client(usize, MessageId),
    /// The message cannot be received. This unit is not part of the proof: it tests the premises
    /// for contradictions.
    Impossible(Option<MessageId>),
}

/// The parts of an event on which the values of a class depend.
#[derive(Default)]
pub(crate) struct Inputs {
    pub(crate) message: bool,
    pub(crate) new_state: bool,
}

impl<'h> Evaluator<'h> {
    /// Returns the proof obligations of `unit`, which may assume the lemmas with the indices
    /// `premises`.
    pub(crate) fn unit_obligations(
        &mut self,
        unit: Unit<'_>,
        premises: &[usize],
    ) -> Result<Vec<Obligation>, Refusal> {
        let hir = self.hir;
        let event = |message: Option<MessageId>| match message {
            Some(id) => format!("`{}`", hir[id].name),
            None => "the boot message".to_owned(),
        };
        let found = match unit {
            Unit::Theorem(lemma, parts) => {
                self.explore_paths("from the available lemmas", premises, &|this| {
                    this.require_theorem(lemma, parts);
                    Ok(())
                })
            }
            Unit::Start => {
                self.explore_paths("in the initial state", premises, &Self::check_initial_state)
            }
            Unit::Contract(lemma) => {
                let own = &self.outline.lemmas[lemma];
                let Form::Contract(contract) = &own.form else {
                    panic!("the lemma is no contract")
                };
                self.span = own.span;
                let unit = format!("in the function `{}`", hir[contract.function.id].name);
                self.explore_paths(&unit, premises, &|this| this.check_contract(lemma, contract))
            }
            Unit::Step(message) => {
                let unit = format!("for a step that handles {}", event(message));
                self.explore_paths(&unit, premises, &|this| this.check_step(message))
            }
            Unit::Observation(ghost, message) => {
                let class = &self.theory.ghosts[ghost].name;
                let unit = if self.observed_class_inputs(ghost).message {
                    format!(
                        "for the values that `{class}` produces when a node handles {}",
                        event(message)
                    )
                } else {
                    format!("for the values that `{class}` produces")
                };
                self.explore_paths(&unit, premises, &|this| this.check_observation(ghost, message))
            }
            Unit::Client(ghost, output) => {
                let class = &self.theory.ghosts[ghost].name;
                let unit = format!(
                    "for the values that `{class}` produces when a signing client receives {}",
                    event(Some(output))
                );
                self.explore_paths(&unit, premises, &|this| {
                    this.check_client_observation(ghost, output)
                })
            }
            Unit::Impossible(message) => self.explore_paths("", premises, &|this| {
                this.begin_receipt(message)?;
                this.require_goals("", Goal::per_conjunct(0, &Term::bool(false)), &[], &[]);
                Ok(())
            }),
        };
        found.map_err(Stop::into_refusal)
    }

    /// Begins a path at an arbitrary ghost state and an arbitrary honest node, for which the
    /// invariants are assumed.
    pub(super) fn begin_path(&mut self) {
        self.path.effects.history =
            (0..self.theory.ghosts.len()).map(|at| self.new_version(at)).collect();
        self.path.node = self.any_node("slf");
        if self.outline.has_liars {
            self.assume(is_byzantine(&self.path.node.location).not());
        }
        self.assume_invariants();
    }

    /// Returns a goal for each of `parts`, the conjuncts of `lemma`, at the current ghost state and
    /// node.
    fn conjunct_goals(&self, lemma: usize, parts: &[Part]) -> Vec<Goal> {
        let substitution =
            self.theory.lemma_substitution(&self.path.effects.history, Some(&self.path.node));
        let goal = |(at, part): (usize, &Part)| {
            let sequent = Sequent::new(&substitution.apply(&part.formula)).skolemised();
            Goal { lemma, conjunct: (parts.len() > 1).then_some(at), sequent }
        };
        parts.iter().enumerate().map(goal).collect()
    }

    /// Begins a path, and adds the obligations for `parts`, the conjuncts of a theorem or a claim.
    fn require_theorem(&mut self, lemma: usize, parts: &[Part]) {
        self.begin_path();
        self.require_lemmas(&[(lemma, parts)]);
    }

    /// Adds the obligations for `lemmas`, each given as its index and its conjuncts. Must be called
    /// directly after [`Self::begin_path`].
    fn require_lemmas(&mut self, lemmas: &[(usize, &[Part])]) {
        let mut of_node = Vec::new();
        let mut others = Vec::new();
        for (lemma, parts) in lemmas {
            for (goal, part) in self.conjunct_goals(*lemma, parts).into_iter().zip(*parts) {
                if part.is_about_node { &mut of_node } else { &mut others }.push(goal);
            }
        }
        self.require_goals("", of_node, &[], &[]);
        // There may be no honest node, so the remaining goals must not assume that one exists.
        let is_honest = is_byzantine(&self.path.node.location).not();
        self.path.base.nodes.clear();
        self.path.effects.facts.retain(|fact| *fact != is_honest);
        self.require_goals("", others, &[], &[]);
    }

    /// Adds the obligations that all invariants hold in the initial state, before any event.
    fn check_initial_state(&mut self) -> Evaluated<'h, ()> {
        self.begin_path();
        let outline = self.outline;
        for at in 0..self.theory.ghosts.len() {
            let keys = self.theory.ghosts[at].key_variables();
            let first = self.in_stating_mode(|this| this.initial_ghost_value(at, &keys))?;
            let value = self.read_ghost(at, &keys);
            self.assume(Term::forall_with_triggers(&keys, &[&[&value]], &value.equals(&first)));
        }
        for (at, machine) in outline.machines.iter().enumerate() {
            let source = self.strongest_forgery_source(machine.initial, &Env::default());
            if self.theory.is_tracked[at] || source.is_some() {
                let location = self.path.node.location.clone().into();
                self.path.node.states[at] = self.in_stating_mode(|this| {
                    let function = this.evaluate(machine.initial, &Env::default())?;
                    let state = this.apply(&function, location)?;
                    this.value_to_term(&state)
                })?;
            }
            self.require_authentic_from(machine.initial, &self.path.node.states[at].clone());
        }
        self.assume_invariants();
        let parts = self.theory.parts.clone();
        let is_invariant = |at: &usize| matches!(outline.lemmas[*at].form, Form::Invariant(_));
        let invariants = (0..parts.len()).filter(is_invariant).map(|at| (at, &parts[at][..]));
        self.require_lemmas(&invariants.collect::<Vec<_>>());
        Ok(())
    }

    /// Adds the obligation that `value` contains no forged signature, if `code` could forge one.
    /// `value` is the result of evaluating `code` without its effects.
    fn require_authentic_from(&mut self, code: &'h Expr, value: &Term) {
        if let Some(source) = self.strongest_forgery_source(code, &Env::default()) {
            self.span = code.span;
            self.require_authentic(&value.clone().into(), source);
        }
    }

    /// Returns the initial value of the ghost variable `ghost` at `keys`.
    pub(super) fn initial_ghost_value(
        &mut self,
        ghost: usize,
        keys: &[Term],
    ) -> Evaluated<'h, Term> {
        let Origin::Declared(id) = self.theory.ghosts[ghost].origin else {
            return Ok(Term::bool(false));
        };
        let mut env = Env::default();
        let mut function = &self.hir[id].body;
        for key in keys {
            let ExprKind::Lambda(pat, body) = &function.kind else {
                unreachable!("each key is a parameter")
            };
            env = self.bind_pattern(pat, &key.clone().into(), &env)?;
            function = body;
        }
        let [first] =
            self.outline.words.match_call(Word::Ghost, function).expect("it declares a ghost");
        self.span = first.span;
        if self
            .outline
            .words
            .any_occurs_in(first, &|word| !matches!(word, Word::Unset | Word::Lies))
        {
            return self.reject(
                "the initial value of ghost state can depend only on its keys and on parameters",
            );
        }
        self.under_binder(keys, &Term::bool(true), |this| this.evaluate_to_term(first, &env))
    }

    /// Adds the obligations that a function satisfies `contract`, by running its body on arbitrary
    /// arguments that meet the precondition.
    fn check_contract(&mut self, lemma: usize, contract: &Contract<'h>) -> Evaluated<'h, ()> {
        self.begin_path();
        let function = contract.function;
        let args = self.unknown_arguments(contract)?;
        let params = self.bind_params(&contract.params, &args);
        let condition = self.evaluate_precondition(contract, &params)?;
        if let Some(process) = &condition.process {
            self.path.node.location = process.location.clone();
            if self.outline.has_liars {
                self.assume(is_byzantine(&process.location).not());
            }
            for arg in &args {
                self.assume_authentic(arg);
            }
        } else {
            self.path.contract = Some(lemma);
            self.path.effects.facts.clear();
            self.path.base.nodes.clear();
            if !self.definition_footprint(function.id).is_empty() {
                return self.reject("this function sends, signs or writes ghost state: its contract needs `invariants`");
            }
        }
        self.assume_condition(&condition);
        // A recursive call may never return, and a real step would then fail. But the theory also
        // runs state machines where `main` has none, and these must not stop the other machines.
        if self.is_recursive(function.id) && self.decide_branch(None) {
            let sort = self.returned_sort(function)?;
            let default = default_result(&args, &sort);
            self.require_authentic(&default, Source::Fault);
            let condition =
                self.evaluate_condition(contract, contract.ensures, &params, &[default])?;
            self.establish_condition(", for a call that never returns", lemma, &condition);
            return Ok(());
        }
        let history = self.path.effects.history.clone();
        let node = self.path.node.clone();
        let result = self.evaluate_instance(function, args)?;
        // The states that inner cut points gave to other state machines are not visible to the
        // caller.
        self.path.node = node;
        let result = self.record_sends(&result)?;
        self.record_signed();
        let footprint = self.definition_footprint(function.id);
        self.check_footprint(&history, &footprint)?;
        let condition = self.evaluate_condition(contract, contract.ensures, &params, &[result])?;
        self.establish_condition(", at its end", lemma, &condition);
        Ok(())
    }

    /// Begins a step in which the node receives `message` with any body that can arrive. `None` is
    /// the boot message.
    fn begin_receipt(&mut self, message: Option<MessageId>) -> Evaluated<'h, ()> {
        self.begin_path();
        let before = self.path.node.states.clone();
        for state in &before {
            self.assume_authentic(&state.clone().into());
        }
        self.path.event = Event { message: None, after: vec![None; before.len()], before };
        let Some(id) = message else { return Ok(()) };
        let hir = self.hir;
        let declared = &hir[id];
        self.span = declared.span;
        let sort = self.data_sort(declared.ty, &Env::default())?;
        let body = self.fresh_unknown("body", &sort);
        if declared.direction == Direction::Action {
            let mut cases = Vec::new();
            let enables = hir.enables.iter().filter(|enable| enable.action == id);
            for enable in enables.clone() {
                for clause in self.in_stating_mode(|this| this.produced_terms(&enable.class))? {
                    cases.push(clause.exists(&clause.element.equals(&body)));
                }
            }
            self.assume(Term::any(cases));
            for enable in enables {
                self.require_authentic_from(&enable.class, &body);
            }
        } else if let Some(ghost) = self.theory.ghost_index(&Origin::Sent(id))
            && !self.outline.has_liars
            && declared.direction != Direction::Input
            && declared.input_of.is_empty()
        {
            self.assume(self.read_ghost(ghost, &[self.path.node.location.clone(), body.clone()]));
        }
        self.assume_authentic(&body.clone().into());
        self.path.event.message = Some((id, body));
        for (at, reset) in self.outline.resets_for_message(id) {
            let state = self.state_after_reset(reset, &self.path.event.before[at].clone())?;
            self.require_authentic_from(&reset.function, &state);
            self.path.event.before[at] = state;
        }
        Ok(())
    }

    /// Applies the function of `reset` to the `stored` state, and returns the state with which a
    /// restart event begins.
    pub(super) fn state_after_reset(
        &mut self,
        reset: &'h Reset,
        stored: &Term,
    ) -> Evaluated<'h, Term> {
        let args = [self.path.node.location.clone().into(), stored.clone().into()];
        self.in_stating_mode(|this| {
            let function = this.evaluate(&reset.function, &Env::default())?;
            let state = this.apply_all(&function, &args)?;
            this.value_to_term(&state)
        })
    }

    /// Returns the values that `class` produces at the current event, as clauses of terms.
    fn produced_terms(&mut self, class: &'h Expr) -> Evaluated<'h, Vec<Clause>> {
        self.produced_values(class, &Env::default())?
            .clauses
            .iter()
            .map(|it| self.clause_with_term(it))
            .collect()
    }

    /// Executes the step for `message`, and adds the obligations that it preserves all invariants.
    pub(super) fn check_step(&mut self, message: Option<MessageId>) -> Evaluated<'h, ()> {
        self.begin_receipt(message)?;
        for ghost in 0..self.theory.ghosts.len() {
            if matches!(self.theory.ghosts[ghost].origin, Origin::Observed(_))
                && !self.observed_class_inputs(ghost).new_state
            {
                for tuples in self.observed_tuples(ghost)? {
                    self.assume(tuples.forall(&self.read_ghost(ghost, tuples.element.args())));
                }
            }
        }
        let machines = 0..self.outline.machines.len();
        let mut states: Vec<Term> =
            machines.map(|at| self.next_state(at)).collect::<Result<_, _>>()?;
        // If there is no boot message, `Output` sends at another event, and the states take no
        // extra transition. So also explore the path on which they stay unchanged.
        let before = self.path.event.before.clone();
        let has_changed = |at: usize| self.theory.is_tracked[at] && states[at] != before[at];
        if message.is_none() && (0..states.len()).any(has_changed) && !self.decide_branch(None) {
            states = before;
        }
        if let Some(main) = &self.hir.main {
            self.run_main(main, &Env::default())?;
            self.span = main.span;
        }
        self.path.node.states = states;
        self.record_kept_signed();
        self.require_invariants("", Vec::new());
        Ok(())
    }

    /// Returns which parts of an event the class that `ghost` records depends on.
    pub(crate) fn observed_class_inputs(&self, ghost: usize) -> Inputs {
        let mut inputs = Inputs::default();
        match self.theory.ghosts[ghost].origin {
            Origin::Observed(Observed::Named(id)) => {
                each_outside_states(self.hir, &self.hir[id].body, &mut |part| {
                    inputs.message |= matches!(part.kind, ExprKind::Component(_, Component::Base));
                    // A volatile memory has another value at a restart.
                    inputs.message |=
                        matches!(part.kind, ExprKind::State(StateKind::Memory, .., Some(_)));
                    inputs.new_state |= matches!(part.kind, ExprKind::State(StateKind::State, ..));
                })
            }
            _ => inputs.message = true,
        }
        inputs
    }

    /// Checks that the invariants are preserved when `ghost` records the values of its class, in a
    /// step that changes only ghost state. That step comes after the real step if the class reads a
    /// new state, and otherwise before it.
    fn check_observation(&mut self, ghost: usize, message: Option<MessageId>) -> Evaluated<'h, ()> {
        let inputs = self.observed_class_inputs(ghost);
        if inputs.new_state {
            self.begin_path();
            self.assume_finished_event(message)?;
        } else {
            self.begin_receipt(message)?;
        }
        let tuples = self.observed_tuples(ghost)?;
        self.extend_relation(ghost, tuples);
        self.require_invariants("", Vec::new());
        Ok(())
    }

    /// Sets the current event to an arbitrary receipt of `message` that has left the node in its
    /// current states.
    fn assume_finished_event(&mut self, message: Option<MessageId>) -> Evaluated<'h, ()> {
        let states = self.path.node.states.clone();
        for state in &states {
            self.assume_authentic(&state.clone().into());
        }
        let after = states.into_iter().map(Some).collect();
        self.path.event = Event { message: None, before: self.any_node("earlier").states, after };
        let Some(id) = message else { return Ok(()) };
        let sort = self.data_sort(self.hir[id].ty, &Env::default())?;
        self.path.event.message = Some((id, self.fresh_unknown("body", &sort)));
        for (at, reset) in self.outline.resets_for_message(id) {
            self.path.event.before[at] =
                self.state_after_reset(reset, &self.path.event.before[at].clone())?;
        }
        Ok(())
    }

    /// Checks that the invariants are preserved when `ghost` records the values of its class at a
    /// Byzantine client that receives `output`. No invariant is about the client's states. The node
    /// of the path is the sender of `output`.
    fn check_client_observation(&mut self, ghost: usize, output: MessageId) -> Evaluated<'h, ()> {
        self.begin_path();
        let client = self.any_node("client");
        self.assume(is_byzantine(&client.location));
        let sort = self.data_sort(self.hir[output].ty, &Env::default())?;
        let body = self.fresh_unknown("body", &sort);
        self.assume_authentic(&body.clone().into());
        self.path.event = Event {
            message: Some((output, body)),
            before: self.any_node("earlier").states,
            after: client.states.iter().cloned().map(Some).collect(),
        };
        let sender = std::mem::replace(&mut self.path.node, client);
        for machine in 0..self.outline.machines.len() {
            self.in_stating_mode(|this| this.possible_transitions(machine))?;
        }
        let tuples = self.observed_tuples(ghost)?;
        self.path.node = sender;
        self.extend_relation(ghost, tuples);
        self.require_invariants("", Vec::new());
        Ok(())
    }

    /// Returns the tuples that the current event adds to `ghost`: the event's location paired with
    /// each value of the observed class.
    fn observed_tuples(&mut self, ghost: usize) -> Evaluated<'h, Vec<Clause>> {
        let values = match (&self.theory.ghosts[ghost].origin, &self.path.event.message) {
            (Origin::Observed(Observed::Named(id)), _) => {
                let class = &self.hir[*id].body;
                self.in_stating_mode(|this| this.produced_terms(class))?
            }
            (Origin::Observed(Observed::Base(id)), Some((own, body))) if id == own => {
                vec![Clause::single(body.clone())]
            }
            _ => Vec::new(),
        };
        let location = self.path.node.location.clone();
        let tuple = |it: &Clause| {
            it.with_element(Term::sequence(vec![location.clone(), it.element.clone()]))
        };
        Ok(values.iter().map(tuple).collect())
    }
}

/// Returns the value that represents the result of a call that never returns: the first of `args`
/// that has `sort`, or else an empty value without messages. If this value satisfies the contract,
/// then some total function does.
fn default_result<'h>(args: &[Value<'h>], sort: &Sort) -> Value<'h> {
    if let Some(arg) = args.iter().find(|arg| arg.sort() == *sort) {
        return arg.clone();
    }
    if sort.is_data() {
        return default_term(sort).into();
    }
    if sort.is_sends() {
        return Elements::new(sort.clone(), Vec::new()).into();
    }
    let fields = sort.fields().expect("the contract was stated for an unknown result");
    Value::Parts(sort.clone(), fields.iter().map(|(_, sort)| default_result(args, sort)).collect())
}

/// Returns the default value of `sort`: 0, `false`, an empty collection, or the last constructor
/// with default fields. Other sorts get `Missing`.
fn default_term(sort: &Sort) -> Term {
    match sort.kind() {
        Kind::Int => Term::int(0),
        Kind::Bool => Term::bool(false),
        Kind::Map(..) => Term::empty_map(sort),
        Kind::List(_) | Kind::Bag(_) => Term::nil(sort),
        Kind::Datatype(_, variants) => {
            let last = variants.len() - 1;
            Term::construct(
                sort,
                last,
                variants[last].fields.iter().map(|(_, it)| default_term(it)).collect(),
            )
        }
        Kind::Atom | Kind::Instruction | Kind::Code => Term::missing(sort),
    }
}
