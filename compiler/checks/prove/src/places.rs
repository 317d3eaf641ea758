//! Guesses that a stable predicate holds of the values in a place: a message, a state variable, the
//! state of a spawned machine, or an entry of a collection in one of these.
//!
//! A claim such as validity says where a value comes from. Its lemmas say the same of each place
//! through which the value passes, so the induction can find them among these guesses.

use evc_ir::{MachineId, MessageId, Ty};

use crate::candidates::{Generator, Origin};
use crate::instances::Key;
use crate::moment::Moment;
use crate::promise::Promise;
use crate::script::{Loop, Recursive, Script, entry};
use crate::symbols::Costly;
use crate::term::{Term, Variable, names};
use crate::triggers::with_triggers;

/// The maximum number of guesses for one predicate.
const GUESSES_MAX: usize = 200;

/// The maximum number of collections and alternatives around a value.
const DEPTH_MAX: usize = 3;

/// A part of the state of the system.
enum Root {
    Message(MessageId, Variable),
    Variable(usize),
    Instance(MachineId, Key),
}

/// A place, with the values in it and around it.
#[derive(Clone)]
struct Place {
    /// The variables that select it.
    variables: Vec<Variable>,
    /// The condition that it exists.
    guard: Term,
    values: Vec<(Ty, Term)>,
    /// The number of the values that are around it.
    outer: usize,
    depth: usize,
}

impl Root {
    /// Whether it exists at a location, and its values there that steps change.
    fn at(&self, moment: &Moment, loc: &Term) -> (Term, Vec<Term>) {
        match self {
            Self::Message(id, body) => (moment.sent(*id, loc, &body.name), Vec::new()),
            Self::Variable(index) => (Term::new(true), vec![moment.variable(*index, loc)]),
            Self::Instance(id, key) => {
                let instances = &moment.instances[id];
                let values = instances.variables.iter().map(|symbol| key.at(symbol, loc));
                (key.at(&instances.spawned, loc), values.collect())
            }
        }
    }
}

impl Generator<'_, '_> {
    /// Adds the guesses for the predicate with an index.
    pub(crate) fn places(&mut self, predicate: usize) {
        let params = &self.vocabulary.translation.predicates[predicate].params;
        let params = params.iter().map(|id| self.vocabulary.ty(self.theory, *id).clone());
        let wanted: Vec<Ty> = params.collect();
        let symbol = self.vocabulary.predicate(self.theory, &self.runs.before, predicate);
        carry(&mut self.theory.script, &symbol, &wanted);
        let script = &mut self.theory.script;
        let system = script.system;
        let loc = script.variable("loc", &Ty::Loc);
        let mut roots = Vec::new();
        for id in self.theory.messages() {
            let sent = |moment: &Moment| moment.sent[id.index()].clone();
            if self.runs.steps.iter().any(|step| sent(&step.after) != sent(&self.runs.before)) {
                roots.push(Root::Message(id, self.theory.script.variable("body", &system[id].ty)));
            }
        }
        roots.extend((0..self.theory.machine.vars.len()).map(Root::Variable));
        for id in self.runs.before.instances.keys() {
            roots.push(Root::Instance(*id, Key::new(&mut self.theory.script, &system[*id])));
        }

        let first = self.made.len();
        for root in &roots {
            let (selectors, fixed, changing) = match root {
                Root::Message(_, body) => (vec![body.clone()], vec![body.clone()], &[][..]),
                Root::Variable(at) => {
                    (Vec::new(), Vec::new(), &self.theory.machine.vars[*at..=*at])
                }
                Root::Instance(id, key) => (
                    key.variables(),
                    key.arguments.clone(),
                    &system[*id].vars[key.arguments.len()..],
                ),
            };
            let script = &mut self.theory.script;
            let changing: Vec<Variable> =
                changing.iter().map(|variable| script.variable("state", &variable.ty)).collect();
            let whole = Place::new([vec![loc.clone()], selectors].concat());
            let values = [&loc].into_iter().chain(&fixed).chain(&changing);
            let values = values.map(|value| (value.ty.clone(), value.name.clone())).collect();
            for place in whole.filled(script, values, &wanted) {
                for args in place.arguments(&wanted) {
                    if self.made.len() - first == GUESSES_MAX {
                        return;
                    }
                    let vocabulary = self.vocabulary;
                    self.add(Origin::Place(predicate), &place.variables, |theory, moment| {
                        let holds =
                            Term::apply(vocabulary.predicate(theory, moment, predicate), &args);
                        let (exists, values) = root.at(moment, &loc.name);
                        exists.implies(&place.guard.implies(&holds).with(&changing, &values))
                    });
                    let before = root.at(&self.runs.before, &loc.name);
                    self.spare(|step| root.at(&step.after, &loc.name) == before);
                }
            }
        }
    }
}

/// Lets a predicate pass through the folds and recursive functions whose results have its values.
fn carry(script: &mut Script<'_>, predicate: &str, types: &[Ty]) {
    let everywhere = |script: &mut Script<'_>, ty: &Ty, value: &Term| {
        let mut parts = Vec::new();
        for place in Place::new(Vec::new()).filled(script, vec![(ty.clone(), value.clone())], types)
        {
            let holds =
                place.arguments(types).into_iter().map(|args| Term::apply(predicate, &args));
            parts.push(Term::forall(&place.variables, &place.guard.implies(&Term::all(holds))));
        }
        Term::all(parts)
    };
    for Loop { symbol, outer, start, state, steps } in script.loops.clone() {
        let result = Term::apply(&symbol, names(&outer));
        let [at_start, before, at_end] =
            [&start, &state.name, &result].map(|it| everywhere(script, &state.ty, it));
        let mut premises = vec![at_start];
        for (variables, guard, next) in steps {
            let keeps = guard.and(&before).implies(&everywhere(script, &state.ty, &next));
            premises.push(Term::forall(&[variables, vec![state.clone()]].concat(), &keeps));
        }
        let induction = with_triggers(script, &Term::all(premises).implies(&at_end));
        script.symbols.costly(
            &symbol,
            Costly::Induction,
            Term::triggered(&outer, &[&result], &induction),
        );
    }
    let functions: Vec<Recursive> = script.recursive.values().cloned().collect();
    for function in functions {
        if script.is_concluded(&function.result) {
            let result = script.variable("result", &function.result);
            let given: Vec<Term> =
                function.params.iter().map(|it| everywhere(script, &it.ty, &it.name)).collect();
            let passes = Term::all(given).implies(&everywhere(script, &result.ty, &result.name));
            let contract = Promise::plain(result, passes).by_calls(script, &function);
            script.contracts.push(contract);
        }
    }
}

impl Place {
    /// The place that some variables select, without values.
    fn new(variables: Vec<Variable>) -> Self {
        Self { variables, guard: Term::new(true), values: Vec::new(), outer: 0, depth: 0 }
    }

    /// This place with some values, and the places inside these.
    fn filled(
        mut self,
        script: &mut Script<'_>,
        values: Vec<(Ty, Term)>,
        wanted: &[Ty],
    ) -> Vec<Self> {
        let mut left: Vec<(Ty, Term)> = values.into_iter().rev().collect();
        let mut containers = Vec::new();
        while let Some((ty, value)) = left.pop() {
            self.values.extend(wanted.contains(&ty).then(|| (ty.clone(), value.clone())));
            if let Some(types) = ty.components() {
                let tuple = script.constructors(&ty).remove(0);
                let fields = types.iter().enumerate().rev();
                left.extend(fields.map(|(at, ty)| (ty.clone(), tuple.field(at, &value))));
            } else if !wanted.contains(&ty) && self.depth < DEPTH_MAX {
                containers.push((ty, value));
            }
        }
        let mut places = vec![self.clone()];
        let inner = Self { outer: self.values.len(), depth: self.depth + 1, ..self };
        for (ty, whole) in containers {
            let mut add = |script: &mut Script<'_>, key: &[Variable], guard: Term, values| {
                let variables = [&inner.variables, key].concat();
                let place = Self { variables, guard: inner.guard.and(&guard), ..inner.clone() };
                places.extend(place.filled(script, values, wanted));
            };
            match &ty {
                Ty::Map(keys, values) if script.is_exact(keys) => {
                    let key = [script.variable("key", keys)];
                    let found = script.constructors(&entry(values)).remove(0);
                    let entry = Term::apply("select", [&whole].into_iter().chain(names(&key)));
                    let value = ((**values).clone(), found.field(0, &entry));
                    add(
                        script,
                        &key,
                        found.test(&entry),
                        vec![((**keys).clone(), key[0].name.clone()), value],
                    );
                }
                Ty::List(elements) | Ty::Bag(elements) => {
                    let element = [script.variable("element", elements)];
                    let guard = script.member(&ty, &whole, &element[0].name);
                    add(
                        script,
                        &element,
                        guard,
                        vec![((**elements).clone(), element[0].name.clone())],
                    );
                }
                Ty::Sum(..) | Ty::Named(_) => {
                    for constructor in script.constructors(&ty) {
                        let value = (constructor.fields[0].clone(), constructor.field(0, &whole));
                        add(script, &[], constructor.test(&whole), vec![value]);
                    }
                }
                _ => {}
            }
        }
        places
    }

    /// The lists of different values with some types, of which some value is in the place itself.
    fn arguments(&self, types: &[Ty]) -> Vec<Vec<Term>> {
        let mut choices: Vec<Vec<usize>> = vec![Vec::new()];
        for ty in types {
            let fitting = (0..self.values.len()).filter(|at| self.values[*at].0 == *ty);
            let longer = |choice: &Vec<usize>| {
                let unused = fitting.clone().filter(|at| !choice.contains(at));
                unused.map(|at| [&choice[..], &[at]].concat()).collect::<Vec<_>>()
            };
            choices = choices.iter().flat_map(longer).take(GUESSES_MAX).collect();
        }
        choices.retain(|choice| self.depth == 0 || choice.iter().any(|at| *at >= self.outer));
        let terms =
            |choice: &Vec<usize>| choice.iter().map(|at| self.values[*at].1.clone()).collect();
        choices.iter().map(terms).collect()
    }
}
