//! Generates guesses of the form "a stable predicate holds for the values at this access path". A
//! path starts at a message, a state variable or the state of a spawned machine, and may continue
//! into the entries of collections.
//!
//! A claim such as validity says where a value comes from. Its proof needs a similar lemma for each
//! message and variable that the value passes through. The induction can find those lemmas among
//! these guesses.

use evc_ir::{MachineId, MessageId, Ty};

use crate::invariants::candidates::{CandidateGenerator, Origin};
use crate::logic::context::{Context, Loop, Recursive, map_entry_type};
use crate::logic::postcondition::Postcondition;
use crate::logic::symbols::AxiomGroup;
use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::triggers::with_triggers;
use crate::symbolic::instances::Key;
use crate::theory::state::GlobalState;

/// The maximum number of guesses for one predicate.
const GUESSES_MAX: usize = 200;

/// The maximum number of collections and constructors that a path goes through.
const DEPTH_MAX: usize = 3;

/// The start of an access path: a part of the global state.
enum Root {
    Message(MessageId, Variable),
    Variable(usize),
    Instance(MachineId, Key),
}

/// An access path, with the values along it.
#[derive(Clone)]
struct AccessPath {
    /// The variables that select one location, message, key or element at each level.
    variables: Vec<Variable>,
    /// The condition that the path exists, for example that a map has the key.
    guard: Term,
    values: Vec<(Ty, Term)>,
    /// The number of leading `values` that belong to the enclosing paths.
    outer: usize,
    depth: usize,
}

impl Root {
    /// Returns the condition that this root exists at `loc` in `state`, and the root's values that
    /// a step can change.
    fn guard_and_values(&self, state: &GlobalState, loc: &Term) -> (Term, Vec<Term>) {
        match self {
            Self::Message(id, body) => (state.was_sent(*id, loc, &body.name), Vec::new()),
            Self::Variable(index) => (Term::new(true), vec![state.variable_at(*index, loc)]),
            Self::Instance(id, key) => {
                let instances = &state.instances[id];
                let values = instances.variables.iter().map(|symbol| key.apply_at(symbol, loc));
                (key.apply_at(&instances.spawned, loc), values.collect())
            }
        }
    }
}

impl CandidateGenerator<'_, '_> {
    /// Adds guesses that the stable predicate with index `predicate` holds for the values at each
    /// access path, up to `GUESSES_MAX` guesses.
    pub(crate) fn add_access_path_guesses(&mut self, predicate: usize) {
        let params = &self.lowered.translation.predicates[predicate].params;
        let params = params.iter().map(|id| self.lowered.variable_type(self.theory, *id).clone());
        let wanted: Vec<Ty> = params.collect();
        let symbol =
            self.lowered.predicate_symbol(self.theory, &self.transitions.before, predicate);
        add_preservation_facts(&mut self.theory.context, &symbol, &wanted);
        let context = &mut self.theory.context;
        let system = context.system;
        let loc = context.fresh_variable("loc", &Ty::Loc);
        let mut roots = Vec::new();
        for id in self.theory.declared_messages() {
            let sent = |state: &GlobalState| state.sent[id.index()].clone();
            if self
                .transitions
                .steps
                .iter()
                .any(|step| sent(&step.after) != sent(&self.transitions.before))
            {
                roots.push(Root::Message(
                    id,
                    self.theory.context.fresh_variable("body", &system[id].ty),
                ));
            }
        }
        roots.extend((0..self.theory.machine.vars.len()).map(Root::Variable));
        for id in self.transitions.before.instances.keys() {
            roots.push(Root::Instance(*id, Key::new(&mut self.theory.context, &system[*id])));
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
            let context = &mut self.theory.context;
            let changing: Vec<Variable> = changing
                .iter()
                .map(|variable| context.fresh_variable("state", &variable.ty))
                .collect();
            let whole = AccessPath::new([vec![loc.clone()], selectors].concat());
            let values = [&loc].into_iter().chain(&fixed).chain(&changing);
            let values = values.map(|value| (value.ty.clone(), value.name.clone())).collect();
            for path in whole.expand_paths(context, values, &wanted) {
                for args in path.argument_lists(&wanted) {
                    if self.made.len() - first == GUESSES_MAX {
                        return;
                    }
                    let lowered = self.lowered;
                    self.add_candidate(
                        Origin::AccessPath(predicate),
                        &path.variables,
                        |theory, state| {
                            let holds = Term::apply(
                                lowered.predicate_symbol(theory, state, predicate),
                                &args,
                            );
                            let (exists, values) = root.guard_and_values(state, &loc.name);
                            exists.implies(
                                &path.guard.implies(&holds).with_values(&changing, &values),
                            )
                        },
                    );
                    let before = root.guard_and_values(&self.transitions.before, &loc.name);
                    self.skip_steps(|step| root.guard_and_values(&step.after, &loc.name) == before);
                }
            }
        }
    }
}

/// Adds the induction axioms and contracts which say that a fold or a recursive function preserves
/// `predicate`: if it holds of the values in the inputs, it holds of those in the result.
fn add_preservation_facts(context: &mut Context<'_>, predicate: &str, types: &[Ty]) {
    let everywhere = |context: &mut Context<'_>, ty: &Ty, value: &Term| {
        let mut parts = Vec::new();
        for path in AccessPath::new(Vec::new()).expand_paths(
            context,
            vec![(ty.clone(), value.clone())],
            types,
        ) {
            let holds =
                path.argument_lists(types).into_iter().map(|args| Term::apply(predicate, &args));
            parts.push(Term::forall(&path.variables, &path.guard.implies(&Term::all(holds))));
        }
        Term::all(parts)
    };
    for Loop { symbol, outer, start, state, steps } in context.loops.clone() {
        let result = Term::apply(&symbol, variable_names(&outer));
        let [at_start, before, at_end] =
            [&start, &state.name, &result].map(|it| everywhere(context, &state.ty, it));
        let mut premises = vec![at_start];
        for (variables, guard, next) in steps {
            let keeps = guard.and(&before).implies(&everywhere(context, &state.ty, &next));
            premises.push(Term::forall(&[variables, vec![state.clone()]].concat(), &keeps));
        }
        let induction = with_triggers(context, &Term::all(premises).implies(&at_end));
        context.symbols.add_optional_axiom(
            &symbol,
            AxiomGroup::Induction,
            Term::forall_with_trigger(&outer, &[&result], &induction),
        );
    }
    let functions: Vec<Recursive> = context.recursive.values().cloned().collect();
    for function in functions {
        if context.contains_conclusion_types(&function.result) {
            let result = context.fresh_variable("result", &function.result);
            let given: Vec<Term> =
                function.params.iter().map(|it| everywhere(context, &it.ty, &it.name)).collect();
            let passes = Term::all(given).implies(&everywhere(context, &result.ty, &result.name));
            let contract = Postcondition::from_formula(result, passes)
                .contract_by_recursion(context, &function);
            context.contracts.push(contract);
        }
    }
}

impl AccessPath {
    /// Creates a path that binds `variables` and has no values yet.
    fn new(variables: Vec<Variable>) -> Self {
        Self { variables, guard: Term::new(true), values: Vec::new(), outer: 0, depth: 0 }
    }

    /// Adds `values` to this path, and returns it followed by all longer paths into those values.
    /// Only values of the `wanted` types are recorded.
    fn expand_paths(
        mut self,
        context: &mut Context<'_>,
        values: Vec<(Ty, Term)>,
        wanted: &[Ty],
    ) -> Vec<Self> {
        let mut left: Vec<(Ty, Term)> = values.into_iter().rev().collect();
        let mut containers = Vec::new();
        while let Some((ty, value)) = left.pop() {
            self.values.extend(wanted.contains(&ty).then(|| (ty.clone(), value.clone())));
            if let Some(types) = ty.components() {
                let tuple = context.constructors(&ty).remove(0);
                let fields = types.iter().enumerate().rev();
                left.extend(fields.map(|(at, ty)| (ty.clone(), tuple.select_field(at, &value))));
            } else if !wanted.contains(&ty) && self.depth < DEPTH_MAX {
                containers.push((ty, value));
            }
        }
        let mut paths = vec![self.clone()];
        let inner = Self { outer: self.values.len(), depth: self.depth + 1, ..self };
        for (ty, whole) in containers {
            let mut add = |context: &mut Context<'_>, key: &[Variable], guard: Term, values| {
                let variables = [&inner.variables, key].concat();
                let path = Self { variables, guard: inner.guard.and(&guard), ..inner.clone() };
                paths.extend(path.expand_paths(context, values, wanted));
            };
            match &ty {
                Ty::Map(keys, values) if context.equality_is_identity(keys) => {
                    let key = [context.fresh_variable("key", keys)];
                    let found = context.constructors(&map_entry_type(values)).remove(0);
                    let entry =
                        Term::apply("select", [&whole].into_iter().chain(variable_names(&key)));
                    let value = ((**values).clone(), found.select_field(0, &entry));
                    add(
                        context,
                        &key,
                        found.test_term(&entry),
                        vec![((**keys).clone(), key[0].name.clone()), value],
                    );
                }
                Ty::List(elements) | Ty::Bag(elements) => {
                    let element = [context.fresh_variable("element", elements)];
                    let guard = context.member_term(&ty, &whole, &element[0].name);
                    add(
                        context,
                        &element,
                        guard,
                        vec![((**elements).clone(), element[0].name.clone())],
                    );
                }
                Ty::Sum(..) | Ty::Named(_) => {
                    for constructor in context.constructors(&ty) {
                        let value =
                            (constructor.fields[0].clone(), constructor.select_field(0, &whole));
                        add(context, &[], constructor.test_term(&whole), vec![value]);
                    }
                }
                _ => {}
            }
        }
        paths
    }

    /// Returns the argument lists of the given `types` that can be built from the values along the
    /// path. Each list uses a value at most once, and includes a value from the last level, because
    /// shorter paths already yield the other lists.
    fn argument_lists(&self, types: &[Ty]) -> Vec<Vec<Term>> {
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
