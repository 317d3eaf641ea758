//! The encoding of claims as SMT terms about a global state.

use std::collections::BTreeMap;

use evc_hir::LocalId;
use evc_ir::{Direction, FunctionId, MessageId, ParamId, Ty};

use crate::accessors::{InstanceAccessor, RefinedPart};
use crate::claim::{Atom, Formula, Intrinsic, Predicate, Relation, Source, Translation};
use crate::context::{Interpretation, Interpretations};
use crate::evaluation::Evaluation;
use crate::stable;
use crate::state::GlobalState;
use crate::term::{Term, Variable};
use crate::theory::Theory;
use crate::value::{Form, Generator, Value};

/// The view of an event variable: the events that it ranges over. A claim is about past events. To
/// make it inductive, the other views state it also of events that can come next.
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
    pub(crate) fn interpret(&self, theory: &mut Theory<'_>, state: Option<&GlobalState>) {
        let when = state.map(|state| state.when);
        if !theory.interpretations.contains_key(&when) {
            let interpretations = self.interpretations(theory, state);
            theory.interpretations.insert(when, interpretations);
        }
        theory.context.interpretations = theory.interpretations[&when].clone();
    }

    fn interpretations(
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
                    Interpretation::Rigid(theory.first_observed(*class))
                }
                (Some(Intrinsic::SubsetSize), _) => Interpretation::SubsetSize,
                (Some(Intrinsic::SubsetHas), _) => Interpretation::SubsetHas,
                (Some(Intrinsic::IsSubset), _) => Interpretation::IsSubset,
                (Some(Intrinsic::Class { relation, class, .. }), Some(state)) => {
                    let symbol = match relation {
                        Relation::Sent => {
                            let message = self.translation.classes[*class].base();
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

    /// The solver's variables for the variables of a claim. A past event needs no variable for its
    /// location, and an event in another view needs a variable only for its location.
    pub(crate) fn variables(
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
            let ty = self.ty(theory, *id);
            (*id, theory.context.variable(&self.translation.hir[*id].name, ty))
        })
        .collect()
    }

    /// The type of a variable of a claim. An event is its number.
    pub(crate) fn ty<'a>(&self, theory: &Theory<'a>, id: LocalId) -> &'a Ty {
        match self.translation.identities.get(&id) {
            Some(identity) => &theory.context.system[self.functions[*identity]].locals[0].ty,
            None => &Ty::Int,
        }
    }

    /// The symbol that the stable predicate with this index has in `state`.
    pub(crate) fn predicate(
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
        let named = self.variables(theory, params, &views);
        let body = FormulaEncoder::new(theory, *self, state, &views).open(&named, body);
        let params: Vec<Variable> = named.into_iter().map(|(_, param)| param).collect();
        let symbol = stable::symbol(&mut theory.context, name, &params, &body, state.when);
        theory.predicates.insert((index, state.when), symbol.clone());
        symbol
    }
}

/// The encoder of formulas for one state and one choice of views.
pub(crate) struct FormulaEncoder<'s, 'a> {
    theory: &'s mut Theory<'a>,
    lowered: LoweredClaims<'s>,
    state: &'s GlobalState,
    /// The views other than the past.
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
        lowered.interpret(theory, Some(state));
        Self { theory, lowered, state, views, bound: Vec::new(), names: BTreeMap::new() }
    }

    /// Encodes `body`, in which `variables` may occur free.
    pub(crate) fn open(&mut self, variables: &[(LocalId, Variable)], body: &Formula) -> Term {
        let outer = self.bound.len();
        for (id, variable) in variables {
            self.names.insert(*id, variable.name.clone());
            self.bound.push(variable.clone());
            if let Some(location) = self.lowered.translation.locations.get(id) {
                self.names.insert(*location, self.theory.location(&variable.name));
            }
        }
        let body = self.formula(body);
        self.bound.truncate(outer);
        body
    }

    /// Encodes the result of a function, in which `variables` may occur free.
    pub(crate) fn result(&mut self, variables: &[(LocalId, Variable)], function: usize) -> Term {
        self.names.extend(variables.iter().map(|(id, variable)| (*id, variable.name.clone())));
        let outer = self.bound.len();
        self.bound.extend(variables.iter().map(|(_, variable)| variable.clone()));
        let value = self.value(function);
        let term = self.theory.scope(&self.bound).term(&value);
        self.bound.truncate(outer);
        term
    }

    /// Encodes a universal quantifier if `is_all`, and otherwise an existential one.
    fn quantified(&mut self, is_all: bool, ids: &[LocalId], body: &Formula) -> Term {
        let variables = self.lowered.variables(self.theory, ids, self.views);
        let body = self.open(&variables, body);
        let variables: Vec<Variable> =
            variables.into_iter().map(|(_, variable)| variable).collect();
        if is_all { Term::forall(&variables, &body) } else { Term::exists(&variables, &body) }
    }

    pub(crate) fn formula(&mut self, formula: &Formula) -> Term {
        match formula {
            Formula::Literal(atom, true) => self.atom(atom),
            Formula::Literal(atom, false) => self.atom(atom).not(),
            Formula::All(parts) => Term::all(parts.iter().map(|part| self.formula(part))),
            Formula::Any(parts) => Term::any(parts.iter().map(|part| self.formula(part))),
            Formula::Forall(ids, body) => self.quantified(true, ids, body),
            Formula::Exists(ids, body) => self.quantified(false, ids, body),
        }
    }

    fn atom(&mut self, atom: &Atom) -> Term {
        match *atom {
            Atom::Holds(function) => {
                let value = self.value(function);
                self.theory.scope(&self.bound).term(&value)
            }
            Atom::Member { value, list } => {
                let value = self.value(value);
                let list = self.value(list);
                let mut scope = self.theory.scope(&self.bound);
                let sought = scope.term(&value);
                match scope.context.equality_is_identity(&value.ty) {
                    true => scope.contains(&list, &sought),
                    false => scope.opaque("contains", &[list, value], &Ty::Bool),
                }
            }
            Atom::Stable { predicate, ref args } => {
                let term = |function: &usize| {
                    let value = self.value(*function);
                    self.theory.scope(&self.bound).term(&value)
                };
                let args: Vec<Term> = args.iter().map(term).collect();
                Term::apply(self.lowered.predicate(self.theory, self.state, predicate), &args)
            }
            Atom::Happened(event) if self.view(event) == View::Past => {
                self.state.has_happened(&self.names[&event])
            }
            Atom::Happened(_) => Term::new(true),
            Atom::Observes { class, value, event, is_identical } => {
                let value = self.value(value);
                if is_identical || self.theory.context.equality_is_identity(&value.ty) {
                    let value = self.theory.scope(&self.bound).term(&value);
                    return self.observes(class, event, &value);
                }
                let produced = self.theory.context.variable("produced", &value.ty);
                let observes = self.observes(class, event, &produced.name);
                let other = Value::term(&value.ty, produced.name.clone());
                let equal = self.theory.scope(&self.bound).equal(&other, &value);
                Term::exists(&[produced], &observes.and(&equal))
            }
            Atom::Pending { bag, ref classes } => self.any_pending(bag, classes),
            Atom::Earlier(first, second) => match (self.view(first), self.view(second)) {
                (View::Past, View::Past) => self.names[&first].less(&self.names[&second]),
                (View::Past, _) | (View::InFlight(_), View::Current) => Term::new(true),
                _ => Term::new(false),
            },
            Atom::SameLocation(a, b) => self.location(a).equals(&self.location(b)),
            Atom::Same(a, b) => match (self.view(a), self.view(b)) {
                (View::Past, View::Past) => self.names[&a].equals(&self.names[&b]),
                _ => Term::new(a == b),
            },
        }
    }

    /// Whether the result of the function `bag` has a pending message of one of some base classes.
    fn any_pending(&mut self, bag: usize, classes: &[usize]) -> Term {
        let bag = self.value(bag);
        let generators = self.theory.scope(&self.bound).generators(&bag);
        let outer = self.bound.len();
        Term::any(generators.iter().map(|Generator { variables, guard, element, .. }| {
            self.bound.extend(variables.iter().cloned());
            let is_pending = Term::any(classes.iter().map(|class| self.pending(element, *class)));
            self.bound.truncate(outer);
            Term::exists(variables, &guard.and(&is_pending))
        }))
    }

    /// A term that implies that an instruction has a pending message of a base class.
    fn pending(&mut self, instruction: &Value<'a>, class: usize) -> Term {
        let base = self.lowered.translation.classes[class].base();
        let id = MessageId(base.expect("only messages are pending").0);
        // A computed instruction may hold one of these, but no peer can make a node receive it.
        let kind = &self.theory.context.system[id];
        if kind.is_restart() || kind.direction == Direction::Action {
            return Term::new(false);
        }
        let mut scope = self.theory.scope(&self.bound);
        let [_, to, message] = &scope.components(instruction)[..] else {
            panic!("an instruction has a delay, a destination and a message");
        };
        let (is_it, body) = match &message.form {
            Form::Message(own, body) if *own == id => (Term::new(true), scope.term(body)),
            Form::Term(whole) if let Some(constructor) = scope.context.message(id) => {
                (constructor.test(whole), constructor.field(0, whole))
            }
            _ => return Term::new(false),
        };
        let to = scope.term(to);
        let is_received = Term::apply(&self.state.observed[class], [&to, &body]);
        Term::all([is_it, self.state.sent(id, &to, &body), is_received.not()])
    }

    fn observes(&mut self, class: usize, event: LocalId, value: &Term) -> Term {
        match self.view(event) {
            View::Past => self.theory.observes(class, &self.names[&event], value),
            View::InFlight(message) => self.state.sent(message, &self.location(event), value),
            View::Current => self.state.current(class, &self.location(event), value),
        }
    }

    fn view(&self, event: LocalId) -> View {
        self.views.get(&event).copied().unwrap_or(View::Past)
    }

    fn location(&self, event: LocalId) -> Term {
        self.names[&self.lowered.translation.locations[&event]].clone()
    }

    /// The type of a parameter of a function.
    fn parameter(&self, function: usize, at: usize) -> &'a Ty {
        &self.theory.context.system[self.lowered.functions[function]].locals[at].ty
    }

    /// The result of a function for the variables in scope.
    fn value(&mut self, function: usize) -> Value<'a> {
        let params = self.lowered.translation.functions[function].params.iter().enumerate();
        let arg = |(at, id)| Value::term(self.parameter(function, at), self.names[id].clone());
        let args = params.map(arg).collect();
        let id = self.lowered.functions[function];
        Evaluation::new(self.theory.scope(&self.bound), None).invoke(id, args)
    }
}
