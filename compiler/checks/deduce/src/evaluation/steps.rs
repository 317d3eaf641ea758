//! The units of a proof, and the obligations of each.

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
use crate::theory::{Observed, Origin, Part, lies};
use crate::value::{Elements, Env, Value};
use crate::words::{Word, each_outside_states};

/// A part of a proof that is explored by itself.
#[derive(Clone, Copy)]
pub(crate) enum Unit<'p> {
    /// The conjuncts of the theorem or claim with an index follow from the premises.
    Theorem(usize, &'p [Part]),
    /// The invariants hold before any event.
    Start,
    /// The function of the lemma with this index meets its contract.
    Contract(usize),
    /// The receipt of a message preserves the invariants; `None` is the boot message.
    Step(Option<MessageId>),
    /// The invariants survive that the history records the values of a class at such an event.
    Observation(usize, Option<MessageId>),
    /// The same for an output to a location that lies, as a client does that signs.
    Client(usize, MessageId),
    /// The message cannot be received. This is no part of the proof, but a test of its premises.
    Impossible(Option<MessageId>),
}

/// The parts of an event on which the values of a class depend.
#[derive(Default)]
pub(crate) struct Inputs {
    pub(crate) message: bool,
    pub(crate) new_state: bool,
}

impl<'h> Evaluator<'h> {
    /// The obligations of a unit, which may assume the lemmas with some indices.
    pub(crate) fn obligations(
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
            Unit::Theorem(lemma, parts) => self.explore("from its premises", premises, &|this| {
                this.theorem(lemma, parts);
                Ok(())
            }),
            Unit::Start => self.explore("before any event", premises, &Self::start),
            Unit::Contract(lemma) => {
                let own = &self.outline.lemmas[lemma];
                let Form::Contract(contract) = &own.form else {
                    panic!("the lemma is no contract")
                };
                self.span = own.span;
                let unit = format!("in `{}`", hir[contract.function.id].name);
                self.explore(&unit, premises, &|this| this.procedure(lemma, contract))
            }
            Unit::Step(message) => {
                self.explore(&format!("on {}", event(message)), premises, &|this| {
                    this.step(message)
                })
            }
            Unit::Observation(ghost, message) => {
                let class = &self.theory.ghosts[ghost].name;
                let unit = match self.inputs(ghost).message {
                    true => format!("for the values of `{class}` on {}", event(message)),
                    false => format!("for the values of `{class}`"),
                };
                self.explore(&unit, premises, &|this| this.observation(ghost, message))
            }
            Unit::Client(ghost, output) => {
                let class = &self.theory.ghosts[ghost].name;
                let unit = format!(
                    "for the values of `{class}` on {}, at a client that signs",
                    event(Some(output))
                );
                self.explore(&unit, premises, &|this| this.client_observation(ghost, output))
            }
            Unit::Impossible(message) => self.explore("", premises, &|this| {
                this.receive(message)?;
                this.require("", Goal::each(0, &Term::bool(false)), &[], &[]);
                Ok(())
            }),
        };
        found.map_err(Stop::refusal)
    }

    /// Begins a path with any history, and any node that does not lie.
    pub(super) fn begin(&mut self) {
        self.path.effects.history =
            (0..self.theory.ghosts.len()).map(|at| self.new_version(at)).collect();
        self.path.node = self.any_node("slf");
        if self.outline.has_liars {
            self.assume(lies(&self.path.node.location).not());
        }
        self.rebase();
    }

    /// Requires the conjuncts of some lemma for the current history and node.
    fn conjuncts(&self, lemma: usize, parts: &[Part]) -> Vec<Goal> {
        let substitution =
            self.theory.substitution(&self.path.effects.history, Some(&self.path.node));
        let goal = |(at, part): (usize, &Part)| {
            let sequent = Sequent::new(&substitution.apply(&part.formula)).skolemised();
            Goal { lemma, conjunct: (parts.len() > 1).then_some(at), sequent }
        };
        parts.iter().enumerate().map(goal).collect()
    }

    fn theorem(&mut self, lemma: usize, parts: &[Part]) {
        self.begin();
        self.require_lemmas(&[(lemma, parts)]);
    }

    /// Requires some lemmas, each with its index, directly after [`Self::begin`].
    fn require_lemmas(&mut self, lemmas: &[(usize, &[Part])]) {
        let mut of_node = Vec::new();
        let mut others = Vec::new();
        for (lemma, parts) in lemmas {
            for (goal, part) in self.conjuncts(*lemma, parts).into_iter().zip(*parts) {
                if part.is_about_node { &mut of_node } else { &mut others }.push(goal);
            }
        }
        self.require("", of_node, &[], &[]);
        // There may be no node that does not lie.
        let is_honest = lies(&self.path.node.location).not();
        self.path.base.nodes.clear();
        self.path.effects.facts.retain(|fact| *fact != is_honest);
        self.require("", others, &[], &[]);
    }

    fn start(&mut self) -> Evaluated<'h, ()> {
        self.begin();
        let outline = self.outline;
        for at in 0..self.theory.ghosts.len() {
            let keys = self.theory.ghosts[at].key_variables();
            let first = self.stating(|this| this.first_value(at, &keys))?;
            let value = self.read(at, &keys);
            self.assume(Term::triggered(&keys, &[&[&value]], &value.equals(&first)));
        }
        for (at, machine) in outline.machines.iter().enumerate() {
            let source = self.source_in(machine.initial, &Env::default());
            if self.theory.is_tracked[at] || source.is_some() {
                let location = self.path.node.location.clone().into();
                self.path.node.states[at] = self.stating(|this| {
                    let function = this.value(machine.initial, &Env::default())?;
                    let state = this.apply(&function, location)?;
                    this.packed(&state)
                })?;
            }
            self.require_authentic_from(machine.initial, &self.path.node.states[at].clone());
        }
        self.rebase();
        let parts = self.theory.parts.clone();
        let is_invariant = |at: &usize| matches!(outline.lemmas[*at].form, Form::Invariant(_));
        let invariants = (0..parts.len()).filter(is_invariant).map(|at| (at, &parts[at][..]));
        self.require_lemmas(&invariants.collect::<Vec<_>>());
        Ok(())
    }

    /// Requires that a value is authentic, whose code was evaluated without its effects.
    fn require_authentic_from(&mut self, code: &'h Expr, value: &Term) {
        if let Some(source) = self.source_in(code, &Env::default()) {
            self.span = code.span;
            self.require_authentic(&value.clone().into(), source);
        }
    }

    /// The value of a ghost before any event.
    pub(super) fn first_value(&mut self, ghost: usize, keys: &[Term]) -> Evaluated<'h, Term> {
        let Origin::Declared(id) = self.theory.ghosts[ghost].origin else {
            return Ok(Term::bool(false));
        };
        let mut env = Env::default();
        let mut function = &self.hir[id].body;
        for key in keys {
            let ExprKind::Lambda(pat, body) = &function.kind else {
                unreachable!("each key is a parameter")
            };
            env = self.bind(pat, &key.clone().into(), &env)?;
            function = body;
        }
        let [first] =
            self.outline.words.applied(Word::Ghost, function).expect("it declares a ghost");
        self.span = first.span;
        if self.outline.words.occur_in(first, &|word| !matches!(word, Word::Unset | Word::Lies)) {
            return self.refuse(
                "the first value of ghost state can depend only on its keys and on parameters",
            );
        }
        self.within(keys, &Term::bool(true), |this| this.term(first, &env))
    }

    /// Runs the body of a function from any arguments that meet its precondition.
    fn procedure(&mut self, lemma: usize, contract: &Contract<'h>) -> Evaluated<'h, ()> {
        self.begin();
        let function = contract.function;
        let args = self.arguments(contract)?;
        let params = self.with_params(&contract.params, &args);
        let condition = self.precondition(contract, &params)?;
        if let Some(process) = &condition.process {
            self.path.node.location = process.location.clone();
            if self.outline.has_liars {
                self.assume(lies(&process.location).not());
            }
            args.iter().for_each(|arg| self.assume_authentic(arg));
        } else {
            self.path.contract = Some(lemma);
            self.path.effects.facts.clear();
            self.path.base.nodes.clear();
            if !self.footprint(function.id).is_empty() {
                return self.refuse("this function sends, signs or writes ghost state: its contract needs `invariants`");
            }
        }
        self.resume(&condition);
        // A real step would fault there. But the theory also runs machines where `main` has none,
        // and they must not stop the others.
        if self.is_recursive(function.id) && self.decide(None) {
            let sort = self.returned_sort(function)?;
            let default = default_result(&args, &sort);
            self.require_authentic(&default, Source::Fault);
            let condition = self.condition(contract, contract.ensures, &params, &[default])?;
            self.establish(", for a call that never returns", lemma, &condition);
            return Ok(());
        }
        let history = self.path.effects.history.clone();
        let node = self.path.node.clone();
        let result = self.run(function, args)?;
        // The caller does not learn the states that inner cuts have given to other machines.
        self.path.node = node;
        let result = self.send(&result)?;
        self.record_signed();
        let footprint = self.footprint(function.id);
        self.check_footprint(&history, &footprint)?;
        let condition = self.condition(contract, contract.ensures, &params, &[result])?;
        self.establish(", at its end", lemma, &condition);
        Ok(())
    }

    /// Begins a step with any message that can arrive.
    fn receive(&mut self, message: Option<MessageId>) -> Evaluated<'h, ()> {
        self.begin();
        let before = self.path.node.states.clone();
        before.iter().for_each(|state| self.assume_authentic(&state.clone().into()));
        self.path.event = Event { message: None, after: vec![None; before.len()], before };
        let Some(id) = message else { return Ok(()) };
        let hir = self.hir;
        let declared = &hir[id];
        self.span = declared.span;
        let sort = self.data_sort(declared.ty, &Env::default())?;
        let body = self.unknown("body", &sort);
        if declared.direction == Direction::Action {
            let mut cases = Vec::new();
            let enables = hir.enables.iter().filter(|enable| enable.action == id);
            for enable in enables.clone() {
                for clause in self.stating(|this| this.produced_terms(&enable.class))? {
                    cases.push(clause.exists(&clause.element.equals(&body)));
                }
            }
            self.assume(Term::any(cases));
            enables.for_each(|enable| self.require_authentic_from(&enable.class, &body));
        } else if let Some(ghost) = self.theory.ghost(&Origin::Sent(id))
            && !self.outline.has_liars
            && declared.direction != Direction::Input
            && declared.input_of.is_empty()
        {
            self.assume(self.read(ghost, &[self.path.node.location.clone(), body.clone()]));
        }
        self.assume_authentic(&body.clone().into());
        self.path.event.message = Some((id, body));
        for (at, reset) in self.outline.resets(id) {
            let state = self.reset(reset, &self.path.event.before[at].clone())?;
            self.require_authentic_from(&reset.function, &state);
            self.path.event.before[at] = state;
        }
        Ok(())
    }

    /// The state with which the event of a restart begins.
    pub(super) fn reset(&mut self, reset: &'h Reset, stored: &Term) -> Evaluated<'h, Term> {
        let args = [self.path.node.location.clone().into(), stored.clone().into()];
        self.stating(|this| {
            let function = this.value(&reset.function, &Env::default())?;
            let state = this.apply_all(&function, &args)?;
            this.packed(&state)
        })
    }

    fn produced_terms(&mut self, class: &'h Expr) -> Evaluated<'h, Vec<Clause>> {
        self.produced(class, &Env::default())?
            .clauses
            .iter()
            .map(|it| self.packed_clause(it))
            .collect()
    }

    pub(super) fn step(&mut self, message: Option<MessageId>) -> Evaluated<'h, ()> {
        self.receive(message)?;
        for ghost in 0..self.theory.ghosts.len() {
            if matches!(self.theory.ghosts[ghost].origin, Origin::Observed(_))
                && !self.inputs(ghost).new_state
            {
                for tuples in self.observed(ghost)? {
                    self.assume(tuples.forall(&self.read(ghost, tuples.element.args())));
                }
            }
        }
        let machines = 0..self.outline.machines.len();
        let mut states: Vec<Term> =
            machines.map(|at| self.next_state(at)).collect::<Result<_, _>>()?;
        // Without a boot message, `Output` sends at another event, and no state counts one more.
        let before = self.path.event.before.clone();
        let has_changed = |at: usize| self.theory.is_tracked[at] && states[at] != before[at];
        if message.is_none() && (0..states.len()).any(has_changed) && !self.decide(None) {
            states = before;
        }
        if let Some(main) = &self.hir.main {
            self.run_main(main, &Env::default())?;
            self.span = main.span;
        }
        self.path.node.states = states;
        self.record_kept_signed();
        self.keep_invariants("", Vec::new());
        Ok(())
    }

    /// The parts of an event that an observed class reads.
    pub(crate) fn inputs(&self, ghost: usize) -> Inputs {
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

    /// Records the values of a class, as a step of the history alone. That step comes after the
    /// real one if the class reads a new state, and otherwise before it.
    fn observation(&mut self, ghost: usize, message: Option<MessageId>) -> Evaluated<'h, ()> {
        let inputs = self.inputs(ghost);
        if inputs.new_state {
            self.begin();
            self.end_event(message)?;
        } else {
            self.receive(message)?;
        }
        let tuples = self.observed(ghost)?;
        self.extend(ghost, tuples);
        self.keep_invariants("", Vec::new());
        Ok(())
    }

    /// Takes any event with a message that has left the node in its current states.
    fn end_event(&mut self, message: Option<MessageId>) -> Evaluated<'h, ()> {
        let states = self.path.node.states.clone();
        states.iter().for_each(|state| self.assume_authentic(&state.clone().into()));
        let after = states.into_iter().map(Some).collect();
        self.path.event = Event { message: None, before: self.any_node("earlier").states, after };
        let Some(id) = message else { return Ok(()) };
        let sort = self.data_sort(self.hir[id].ty, &Env::default())?;
        self.path.event.message = Some((id, self.unknown("body", &sort)));
        for (at, reset) in self.outline.resets(id) {
            self.path.event.before[at] = self.reset(reset, &self.path.event.before[at].clone())?;
        }
        Ok(())
    }

    /// Records the values of a class at a client that lies. No invariant is about its states. The
    /// node of the path is the sender of the output.
    fn client_observation(&mut self, ghost: usize, output: MessageId) -> Evaluated<'h, ()> {
        self.begin();
        let client = self.any_node("client");
        self.assume(lies(&client.location));
        let sort = self.data_sort(self.hir[output].ty, &Env::default())?;
        let body = self.unknown("body", &sort);
        self.assume_authentic(&body.clone().into());
        self.path.event = Event {
            message: Some((output, body)),
            before: self.any_node("earlier").states,
            after: client.states.iter().cloned().map(Some).collect(),
        };
        let sender = std::mem::replace(&mut self.path.node, client);
        for machine in 0..self.outline.machines.len() {
            self.stating(|this| this.transitions(machine))?;
        }
        let tuples = self.observed(ghost)?;
        self.path.node = sender;
        self.extend(ghost, tuples);
        self.keep_invariants("", Vec::new());
        Ok(())
    }

    /// The location of the event with each value of an observed class.
    fn observed(&mut self, ghost: usize) -> Evaluated<'h, Vec<Clause>> {
        let values = match (&self.theory.ghosts[ghost].origin, &self.path.event.message) {
            (Origin::Observed(Observed::Named(id)), _) => {
                let class = &self.hir[*id].body;
                self.stating(|this| this.produced_terms(class))?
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

/// The value that stands for the result of a call that never returns: the first argument of the
/// result's sort, or else an empty value, and no messages. If it meets the contract, some total
/// function does.
fn default_result<'h>(args: &[Value<'h>], sort: &Sort) -> Value<'h> {
    if let Some(arg) = args.iter().find(|arg| arg.sort() == *sort) {
        return arg.clone();
    }
    if sort.is_data() {
        return empty(sort).into();
    }
    if sort.is_sends() {
        return Elements::new(sort.clone(), Vec::new()).into();
    }
    let fields = sort.fields().expect("the contract was stated for an unknown result");
    Value::Parts(sort.clone(), fields.iter().map(|(_, sort)| default_result(args, sort)).collect())
}

fn empty(sort: &Sort) -> Term {
    match sort.kind() {
        Kind::Int => Term::int(0),
        Kind::Bool => Term::bool(false),
        Kind::Map(..) => Term::empty(sort),
        Kind::List(_) | Kind::Bag(_) => Term::nil(sort),
        Kind::Datatype(_, variants) => {
            let last = variants.len() - 1;
            Term::construct(
                sort,
                last,
                variants[last].fields.iter().map(|(_, it)| empty(it)).collect(),
            )
        }
        Kind::Atom | Kind::Instruction | Kind::Code => Term::missing(sort),
    }
}
