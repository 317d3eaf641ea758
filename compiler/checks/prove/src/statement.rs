//! States the formulas of claims as terms about a moment.

use std::collections::BTreeMap;

use evc_hir::LocalId;
use evc_ir::{FunctionId, MessageId, ParamId, Ty};

use crate::claim::{Atom, Formula, Predicate, Reading, Relation, Source, Translation};
use crate::evaluation::Evaluation;
use crate::mention::{Mention, RefinedPart};
use crate::moment::Moment;
use crate::script::{Meaning, Meanings};
use crate::stable;
use crate::term::{Term, Variable};
use crate::theory::Theory;
use crate::value::Value;

/// The reading of a variable for an event. A claim is about past events. The other views say the
/// same of events that can come next, which is what its induction needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum View {
    Past,
    /// The receipt of a message of this kind that has been sent.
    InFlight(MessageId),
    /// An event that only shows the current state of a process.
    Current,
}

/// The claims of a specification, with their functions in the IR.
#[derive(Clone, Copy)]
pub(crate) struct Vocabulary<'v> {
    pub(crate) translation: &'v Translation,
    pub(crate) functions: &'v [FunctionId],
    pub(crate) mentions: &'v BTreeMap<ParamId, Mention>,
    pub(crate) refined: &'v BTreeMap<ParamId, RefinedPart>,
}

impl Vocabulary<'_> {
    /// Gives the parameters that have a reading their meaning at `moment`. Without a moment, only
    /// the readings that need no moment get a meaning.
    pub(crate) fn interpret(&self, theory: &mut Theory<'_>, moment: Option<&Moment>) {
        let when = moment.map(|moment| moment.when);
        if !theory.meanings.contains_key(&when) {
            let meanings = self.meanings(theory, moment);
            theory.meanings.insert(when, meanings);
        }
        theory.script.meanings = theory.meanings[&when].clone();
    }

    fn meanings(&self, theory: &mut Theory<'_>, moment: Option<&Moment>) -> Meanings {
        let mut meanings = BTreeMap::new();
        for (param, id) in theory.script.system.params.iter().zip(0..) {
            let is_exact =
                |ty: &Ty| matches!(ty, Ty::Function(of, _) if theory.script.is_exact(of));
            let meaning = match (self.translation.readings.get(&param.name), moment) {
                (Some(Reading::Decider), _) if is_exact(&param.ty) => Meaning::Decider,
                (Some(Reading::First { class }), _) => {
                    Meaning::Timeless(theory.first_observed(*class))
                }
                (Some(Reading::SubsetSize), _) => Meaning::SubsetSize,
                (Some(Reading::SubsetHas), _) => Meaning::SubsetHas,
                (Some(Reading::IsSubset), _) => Meaning::IsSubset,
                (Some(Reading::Moment { relation, class, .. }), Some(moment)) => {
                    let symbol = match relation {
                        Relation::Sent => {
                            let message = self.translation.classes[*class].base();
                            &moment.sent[message.expect("only messages are sent").0 as usize]
                        }
                        Relation::Observed => &moment.observed[*class],
                        Relation::Value => moment.values[*class].as_ref().expect("it is a state"),
                    };
                    let arity = if *relation == Relation::Value { 1 } else { 2 };
                    Meaning::Momentary { symbol: symbol.clone(), arity }
                }
                (Some(Reading::Instance { .. }), Some(moment)) => {
                    let mention = &self.mentions[&ParamId(id)];
                    mention.meaning(&mut theory.script, &moment.instances[&mention.machine])
                }
                (Some(Reading::Refined { .. }), Some(moment)) => match self.refined[&ParamId(id)] {
                    RefinedPart::Variable(index) => {
                        Meaning::Momentary { symbol: moment.refined[index].clone(), arity: 1 }
                    }
                    RefinedPart::Function(id) => Meaning::Refined(id),
                },
                _ => continue,
            };
            meanings.insert(ParamId(id), meaning);
        }
        meanings.into()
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
            (*id, theory.script.variable(&self.translation.hir[*id].name, ty))
        })
        .collect()
    }

    /// The type of a variable of a claim. An event is its number.
    pub(crate) fn ty<'a>(&self, theory: &Theory<'a>, id: LocalId) -> &'a Ty {
        match self.translation.signatures.get(&id) {
            Some(signature) => &theory.script.system[self.functions[*signature]].locals[0].ty,
            None => &Ty::Int,
        }
    }

    /// The symbol of the stable predicate with an index at a moment.
    pub(crate) fn predicate(
        &self,
        theory: &mut Theory<'_>,
        moment: &Moment,
        index: usize,
    ) -> String {
        if let Some(known) = theory.predicates.get(&(index, moment.when)) {
            return known.clone();
        }
        let Predicate { name, params, body, source } = &self.translation.predicates[index];
        let views = match source {
            Source::Definition(_) => BTreeMap::new(),
            Source::Conclusion(event) => BTreeMap::from([(*event, View::Current)]),
        };
        let named = self.variables(theory, params, &views);
        let body = Statement::new(theory, *self, moment, &views).open(&named, body);
        let params: Vec<Variable> = named.into_iter().map(|(_, param)| param).collect();
        let symbol = stable::symbol(&mut theory.script, name, &params, &body, moment.when);
        theory.predicates.insert((index, moment.when), symbol.clone());
        symbol
    }
}

/// A formula in translation.
pub(crate) struct Statement<'s, 'a> {
    theory: &'s mut Theory<'a>,
    vocabulary: Vocabulary<'s>,
    moment: &'s Moment,
    /// The views other than the past.
    views: &'s BTreeMap<LocalId, View>,
    bound: Vec<Variable>,
    names: BTreeMap<LocalId, Term>,
}

impl<'s, 'a> Statement<'s, 'a> {
    pub(crate) fn new(
        theory: &'s mut Theory<'a>,
        vocabulary: Vocabulary<'s>,
        moment: &'s Moment,
        views: &'s BTreeMap<LocalId, View>,
    ) -> Self {
        vocabulary.interpret(theory, Some(moment));
        Self { theory, vocabulary, moment, views, bound: Vec::new(), names: BTreeMap::new() }
    }

    /// The term of a formula with further free variables.
    pub(crate) fn open(&mut self, variables: &[(LocalId, Variable)], body: &Formula) -> Term {
        let outer = self.bound.len();
        for (id, variable) in variables {
            self.names.insert(*id, variable.name.clone());
            self.bound.push(variable.clone());
            if let Some(location) = self.vocabulary.translation.locations.get(id) {
                self.names.insert(*location, self.theory.location(&variable.name));
            }
        }
        let body = self.formula(body);
        self.bound.truncate(outer);
        body
    }

    /// The result of a function with further free variables.
    pub(crate) fn result(&mut self, variables: &[(LocalId, Variable)], function: usize) -> Term {
        self.names.extend(variables.iter().map(|(id, variable)| (*id, variable.name.clone())));
        let outer = self.bound.len();
        self.bound.extend(variables.iter().map(|(_, variable)| variable.clone()));
        let value = self.value(function);
        let term = self.theory.scope(&self.bound).term(&value);
        self.bound.truncate(outer);
        term
    }

    /// The term that says that a formula holds for all values of some variables, or for some.
    fn quantified(&mut self, is_all: bool, ids: &[LocalId], body: &Formula) -> Term {
        let variables = self.vocabulary.variables(self.theory, ids, self.views);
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
                match scope.script.is_exact(&value.ty) {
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
                Term::apply(self.vocabulary.predicate(self.theory, self.moment, predicate), &args)
            }
            Atom::Happened(event) if self.view(event) == View::Past => {
                self.moment.has_happened(&self.names[&event])
            }
            Atom::Happened(_) => Term::new(true),
            Atom::Observes { class, value, event, is_identical } => {
                let value = self.value(value);
                if is_identical || self.theory.script.is_exact(&value.ty) {
                    let value = self.theory.scope(&self.bound).term(&value);
                    return self.observes(class, event, &value);
                }
                let produced = self.theory.script.variable("produced", &value.ty);
                let observes = self.observes(class, event, &produced.name);
                let other = Value::term(&value.ty, produced.name.clone());
                let equal = self.theory.scope(&self.bound).equal(&other, &value);
                Term::exists(&[produced], &observes.and(&equal))
            }
            Atom::Earlier(first, second) => match (self.view(first), self.view(second)) {
                (View::Past, View::Past) => self.names[&first].less(&self.names[&second]),
                (View::Past, _) | (View::InFlight(_), View::Current) => Term::new(true),
                _ => Term::new(false),
            },
            Atom::Together(a, b) => self.location(a).equals(&self.location(b)),
            Atom::Same(a, b) => match (self.view(a), self.view(b)) {
                (View::Past, View::Past) => self.names[&a].equals(&self.names[&b]),
                _ => Term::new(a == b),
            },
        }
    }

    fn observes(&mut self, class: usize, event: LocalId, value: &Term) -> Term {
        match self.view(event) {
            View::Past => self.theory.observes(class, &self.names[&event], value),
            View::InFlight(message) => self.moment.sent(message, &self.location(event), value),
            View::Current => self.moment.current(class, &self.location(event), value),
        }
    }

    fn view(&self, event: LocalId) -> View {
        self.views.get(&event).copied().unwrap_or(View::Past)
    }

    fn location(&self, event: LocalId) -> Term {
        self.names[&self.vocabulary.translation.locations[&event]].clone()
    }

    /// The type of a parameter of a function.
    fn parameter(&self, function: usize, at: usize) -> &'a Ty {
        &self.theory.script.system[self.vocabulary.functions[function]].locals[at].ty
    }

    /// The result of a function for the variables in scope.
    fn value(&mut self, function: usize) -> Value<'a> {
        let params = self.vocabulary.translation.functions[function].params.iter().enumerate();
        let arg = |(at, id)| Value::term(self.parameter(function, at), self.names[id].clone());
        let args = params.map(arg).collect();
        let id = self.vocabulary.functions[function];
        Evaluation::new(self.theory.scope(&self.bound), None).invoke(id, args)
    }
}
