//! The encoding of claims as SMT terms about a global state.

use std::collections::BTreeMap;

use evc_hir::LocalId;
use evc_ir::{Direction, FunctionId, MessageId, ParamId, Ty};

use crate::claim::{Atom, Formula, Intrinsic, Predicate, Relation, Source, Translation};
use crate::logic::context::{Interpretation, Interpretations};
use crate::logic::term::{Term, Variable};
use crate::logic::value::{Form, Generator, Value};
use crate::symbolic::evaluation::Evaluation;
use crate::theory::Theory;
use crate::theory::accessors::{InstanceAccessor, RefinedPart};
use crate::theory::stable;
use crate::theory::state::GlobalState;

/// The events that an event variable ranges over. A claim is about past events. To make the claim
/// inductive, the other views also state it for events that can happen next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum View {
    Past,
    /// The receipt of a message of this kind that has been sent.
    InFlight(MessageId),
    /// A next event without a message, at which classes show the current state of a process.
    Current,
}

/// The claims of a specification, with their functions in the IR.
#[derive(Clone, Copy)]
pub(crate) struct LoweredClaims<'v> {
    pub(crate) translation: &'v Translation,
    pub(crate) functions: &'v [FunctionId],
    pub(crate) accessors: &'v BTreeMap<ParamId, InstanceAccessor>,
    pub(crate) refined: &'v BTreeMap<ParamId, RefinedPart>,
}

impl LoweredClaims<'_> {
    /// Makes the context interpret the intrinsics in `state`. With `None`, it interprets only the
    /// intrinsics that do not depend on a state.
    pub(crate) fn interpret_intrinsics(
        &self,
        theory: &mut Theory<'_>,
        state: Option<&GlobalState>,
    ) {
        let when = state.map(|state| state.when);
        if !theory.interpretations.contains_key(&when) {
            let interpretations = self.build_interpretations(theory, state);
            theory.interpretations.insert(when, interpretations);
        }
        theory.context.interpretations = theory.interpretations[&when].clone();
    }

    /// Computes the interpretation of each intrinsic in `state`. With `None`, it omits the
    /// intrinsics that depend on a state.
    fn build_interpretations(
        &self,
        theory: &mut Theory<'_>,
        state: Option<&GlobalState>,
    ) -> Interpretations {
        let mut interpretations = BTreeMap::new();
        for (param, id) in theory.context.system.params.iter().zip(0..) {
            let is_solver_equality = |ty: &Ty| match ty {
                Ty::Function(of, _) => theory.context.equality_is_identity(of),
                _ => false,
            };
            let interpretation = match (self.translation.intrinsics.get(&param.name), state) {
                (Some(Intrinsic::Decider), _) if is_solver_equality(&param.ty) => {
                    Interpretation::Decider
                }
                (Some(Intrinsic::First { class }), _) => {
                    Interpretation::Rigid(theory.first_observed_symbol(*class))
                }
                (Some(Intrinsic::SubsetSize), _) => Interpretation::SubsetSize,
                (Some(Intrinsic::SubsetHas), _) => Interpretation::SubsetHas,
                (Some(Intrinsic::IsSubset), _) => Interpretation::IsSubset,
                (Some(Intrinsic::Class { relation, class, .. }), Some(state)) => {
                    let symbol = match relation {
                        Relation::Sent => {
                            let message = self.translation.classes[*class].base_message();
                            &state.sent[message.expect("only messages are sent").0 as usize]
                        }
                        Relation::Observed => &state.observed[*class],
                        Relation::Value => state.values[*class].as_ref().expect("it is a state"),
                    };
                    let arity = if *relation == Relation::Value { 1 } else { 2 };
                    Interpretation::StateDependent { symbol: symbol.clone(), arity }
                }
                (Some(Intrinsic::Instance { .. }), Some(state)) => {
                    let accessor = &self.accessors[&ParamId(id)];
                    accessor
                        .interpretation(&mut theory.context, &state.instances[&accessor.machine])
                }
                (Some(Intrinsic::Refined { .. }), Some(state)) => {
                    match self.refined[&ParamId(id)] {
                        RefinedPart::Variable(index) => Interpretation::StateDependent {
                            symbol: state.refined[index].clone(),
                            arity: 1,
                        },
                        RefinedPart::Function(id) => Interpretation::Refined(id),
                    }
                }
                _ => continue,
            };
            interpretations.insert(ParamId(id), interpretation);
        }
        interpretations.into()
    }

    /// Creates SMT variables for the claim variables `ids`. A past event needs no variable for its
    /// location, and an event in another view needs a variable only for its location.
    pub(crate) fn fresh_smt_variables(
        &self,
        theory: &mut Theory<'_>,
        ids: &[LocalId],
        views: &BTreeMap<LocalId, View>,
    ) -> Vec<(LocalId, Variable)> {
        let locations = &self.translation.locations;
        let is_implied = |id: &LocalId| {
            locations.iter().any(|(event, location)| location == id && !views.contains_key(event))
        };
        let ids = ids.iter().filter(|id| !views.contains_key(id) && !is_implied(id));
        ids.map(|id| {
            let ty = self.variable_type(theory, *id);
            (*id, theory.context.fresh_variable(&self.translation.hir[*id].name, ty))
        })
        .collect()
    }

    /// Returns the IR type of the claim variable `id`. An event is represented by its integer
    /// index.
    pub(crate) fn variable_type<'a>(&self, theory: &Theory<'a>, id: LocalId) -> &'a Ty {
        match self.translation.identities.get(&id) {
            Some(identity) => &theory.context.system[self.functions[*identity]].locals[0].ty,
            None => &Ty::Int,
        }
    }

    /// Returns the SMT symbol for the stable predicate with this `index` in `state`, defining it on
    /// first use.
    pub(crate) fn predicate_symbol(
        &self,
        theory: &mut Theory<'_>,
        state: &GlobalState,
        index: usize,
    ) -> String {
        if let Some(known) = theory.predicates.get(&(index, state.when)) {
            return known.clone();
        }
        let Predicate { name, params, body, source } = &self.translation.predicates[index];
        let views = match source {
            Source::Definition(_) => BTreeMap::new(),
            Source::Conclusion(event) => BTreeMap::from([(*event, View::Current)]),
        };
        let named = self.fresh_smt_variables(theory, params, &views);
        let body =
            FormulaEncoder::new(theory, *self, state, &views).encode_open_formula(&named, body);
        let params: Vec<Variable> = named.into_iter().map(|(_, param)| param).collect();
        let symbol =
            stable::stable_predicate_symbol(&mut theory.context, name, &params, &body, state.when);
        theory.predicates.insert((index, state.when), symbol.clone());
        symbol
    }
}

/// The encoder of formulas for one state and one choice of views.
pub(crate) struct FormulaEncoder<'s, 'a> {
    theory: &'s mut Theory<'a>,
    lowered: LoweredClaims<'s>,
    state: &'s GlobalState,
    /// The view of each event variable that does not range over past events.
    views: &'s BTreeMap<LocalId, View>,
    bound: Vec<Variable>,
    names: BTreeMap<LocalId, Term>,
}

impl<'s, 'a> FormulaEncoder<'s, 'a> {
    pub(crate) fn new(
        theory: &'s mut Theory<'a>,
        lowered: LoweredClaims<'s>,
        state: &'s GlobalState,
        views: &'s BTreeMap<LocalId, View>,
    ) -> Self {
        lowered.interpret_intrinsics(theory, Some(state));
        Self { theory, lowered, state, views, bound: Vec::new(), names: BTreeMap::new() }
    }

    /// Encodes `body`, in which `variables` may occur free.
    pub(crate) fn encode_open_formula(
        &mut self,
        variables: &[(LocalId, Variable)],
        body: &Formula,
    ) -> Term {
        let outer = self.bound.len();
        for (id, variable) in variables {
            self.names.insert(*id, variable.name.clone());
            self.bound.push(variable.clone());
            if let Some(location) = self.lowered.translation.locations.get(id) {
                self.names.insert(*location, self.theory.event_location(&variable.name));
            }
        }
        let body = self.encode_formula(body);
        self.bound.truncate(outer);
        body
    }

    /// Encodes the result of the claim function with index `function` as a term in which
    /// `variables` may occur free.
    pub(crate) fn encode_function_result(
        &mut self,
        variables: &[(LocalId, Variable)],
        function: usize,
    ) -> Term {
        self.names.extend(variables.iter().map(|(id, variable)| (*id, variable.name.clone())));
        let outer = self.bound.len();
        self.bound.extend(variables.iter().map(|(_, variable)| variable.clone()));
        let value = self.evaluate_function(function);
        let term = self.theory.scope(&self.bound).term_of(&value);
        self.bound.truncate(outer);
        term
    }

    /// Encodes a universal quantifier if `is_all`, and otherwise an existential one.
    fn encode_quantifier(&mut self, is_all: bool, ids: &[LocalId], body: &Formula) -> Term {
        let variables = self.lowered.fresh_smt_variables(self.theory, ids, self.views);
        let body = self.encode_open_formula(&variables, body);
        let variables: Vec<Variable> =
            variables.into_iter().map(|(_, variable)| variable).collect();
        if is_all { Term::forall(&variables, &body) } else { Term::exists(&variables, &body) }
    }

    pub(crate) fn encode_formula(&mut self, formula: &Formula) -> Term {
        match formula {
            Formula::Literal(atom, true) => self.encode_atom(atom),
            Formula::Literal(atom, false) => self.encode_atom(atom).not(),
            Formula::All(parts) => Term::all(parts.iter().map(|part| self.encode_formula(part))),
            Formula::Any(parts) => Term::any(parts.iter().map(|part| self.encode_formula(part))),
            Formula::Forall(ids, body) => self.encode_quantifier(true, ids, body),
            Formula::Exists(ids, body) => self.encode_quantifier(false, ids, body),
        }
    }

    fn encode_atom(&mut self, atom: &Atom) -> Term {
        match *atom {
            Atom::Holds(function) => {
                let value = self.evaluate_function(function);
                self.theory.scope(&self.bound).term_of(&value)
            }
            Atom::Member { value, list } => {
                let value = self.evaluate_function(value);
                let list = self.evaluate_function(list);
                let mut scope = self.theory.scope(&self.bound);
                let sought = scope.term_of(&value);
                if scope.context.equality_is_identity(&value.ty) {
                    scope.encode_contains(&list, &sought)
                } else {
                    scope.apply_uninterpreted("contains", &[list, value], &Ty::Bool)
                }
            }
            Atom::Stable { predicate, ref args } => {
                let term = |function: &usize| {
                    let value = self.evaluate_function(*function);
                    self.theory.scope(&self.bound).term_of(&value)
                };
                let args: Vec<Term> = args.iter().map(term).collect();
                Term::apply(
                    self.lowered.predicate_symbol(self.theory, self.state, predicate),
                    &args,
                )
            }
            Atom::Happened(event) if self.view_of_event(event) == View::Past => {
                self.state.has_happened(&self.names[&event])
            }
            Atom::Happened(_) => Term::new(true),
            Atom::Observes { class, value, event, is_identical } => {
                let value = self.evaluate_function(value);
                if is_identical || self.theory.context.equality_is_identity(&value.ty) {
                    let value = self.theory.scope(&self.bound).term_of(&value);
                    return self.encode_observes(class, event, &value);
                }
                let produced = self.theory.context.fresh_variable("produced", &value.ty);
                let observes = self.encode_observes(class, event, &produced.name);
                let other = Value::from_term(&value.ty, produced.name.clone());
                let equal = self.theory.scope(&self.bound).encode_equality(&other, &value);
                Term::exists(&[produced], &observes.and(&equal))
            }
            Atom::Pending { bag, ref classes } => self.encode_any_pending(bag, classes),
            Atom::Earlier(first, second) => {
                match (self.view_of_event(first), self.view_of_event(second)) {
                    (View::Past, View::Past) => self.names[&first].less(&self.names[&second]),
                    (View::Past, _) | (View::InFlight(_), View::Current) => Term::new(true),
                    _ => Term::new(false),
                }
            }
            Atom::SameLocation(a, b) => self.event_location(a).equals(&self.event_location(b)),
            Atom::Same(a, b) => match (self.view_of_event(a), self.view_of_event(b)) {
                (View::Past, View::Past) => self.names[&a].equals(&self.names[&b]),
                _ => Term::new(a == b),
            },
        }
    }

    /// Encodes "the bag of instructions that function `bag` returns contains a pending message of
    /// one of the base classes `classes`".
    fn encode_any_pending(&mut self, bag: usize, classes: &[usize]) -> Term {
        let bag = self.evaluate_function(bag);
        let generators = self.theory.scope(&self.bound).element_generators(&bag);
        let outer = self.bound.len();
        Term::any(generators.iter().map(|Generator { variables, guard, element, .. }| {
            self.bound.extend(variables.iter().cloned());
            let is_pending =
                Term::any(classes.iter().map(|class| self.encode_pending(element, *class)));
            self.bound.truncate(outer);
            Term::exists(variables, &guard.and(&is_pending))
        }))
    }

    /// Returns a formula that implies that the message of `instruction` belongs to the base class
    /// `class`, and has been sent but not received.
    fn encode_pending(&mut self, instruction: &Value<'a>, class: usize) -> Term {
        let base = self.lowered.translation.classes[class].base_message();
        let id = MessageId(base.expect("only messages are pending").0);
        // A computed instruction may contain a restart or an action, but no peer can make a node
        // receive either.
        let kind = &self.theory.context.system[id];
        if kind.is_restart() || kind.direction == Direction::Action {
            return Term::new(false);
        }
        let mut scope = self.theory.scope(&self.bound);
        let [_, to, message] = &scope.components(instruction)[..] else {
            panic!("an instruction has a delay, a destination and a message");
        };
        let (is_it, body) = match &message.form {
            Form::Message(own, body) if *own == id => (Term::new(true), scope.term_of(body)),
            Form::Term(whole) if let Some(constructor) = scope.context.message_constructor(id) => {
                (constructor.test_term(whole), constructor.select_field(0, whole))
            }
            _ => return Term::new(false),
        };
        let to = scope.term_of(to);
        let is_received = Term::apply(&self.state.observed[class], [&to, &body]);
        Term::all([is_it, self.state.was_sent(id, &to, &body), is_received.not()])
    }

    /// Encodes "`class` produces `value` at `event`", according to the view of `event`.
    fn encode_observes(&mut self, class: usize, event: LocalId, value: &Term) -> Term {
        match self.view_of_event(event) {
            View::Past => self.theory.observes_formula(class, &self.names[&event], value),
            View::InFlight(message) => {
                self.state.was_sent(message, &self.event_location(event), value)
            }
            View::Current => {
                self.state.current_value_formula(class, &self.event_location(event), value)
            }
        }
    }

    fn view_of_event(&self, event: LocalId) -> View {
        self.views.get(&event).copied().unwrap_or(View::Past)
    }

    fn event_location(&self, event: LocalId) -> Term {
        self.names[&self.lowered.translation.locations[&event]].clone()
    }

    /// Returns the type of parameter `at` of the claim function with index `function`.
    fn parameter_type(&self, function: usize, at: usize) -> &'a Ty {
        &self.theory.context.system[self.lowered.functions[function]].locals[at].ty
    }

    /// Symbolically evaluates the claim function with index `function` on the variables in scope.
    fn evaluate_function(&mut self, function: usize) -> Value<'a> {
        let params = self.lowered.translation.functions[function].params.iter().enumerate();
        let arg =
            |(at, id)| Value::from_term(self.parameter_type(function, at), self.names[id].clone());
        let args = params.map(arg).collect();
        let id = self.lowered.functions[function];
        Evaluation::new(self.theory.scope(&self.bound), None).invoke_function(id, args)
    }
}
