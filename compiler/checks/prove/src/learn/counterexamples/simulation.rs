//! Simulates random runs of small finite instances to obtain the first samples.
//!
//! A state is represented by the atoms that hold for the few values of the instance. The solver
//! chooses parameters that satisfy their constraints, and computes each step.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use evc_ir::Ty;
use evc_solver::Solver;

use super::abstraction::{Abstraction, Element};
use super::cube::{Cube, Literal};
use super::predicates::Kind;
use super::samples::Samples;
use super::session::{Answer, Session, activation_commands, assert_command};
use crate::logic::term::Term;
use crate::theory::state::When;

/// The number of locations in a finite instance. A ring gets one more, so that orders can differ.
const LOCATIONS: usize = 3;

/// The number of values of any type other than `Loc`, unless each location needs its own value.
const VALUES: usize = 2;

const RUNS: usize = 60;

/// The number of steps that a run tries.
const STEPS: usize = 24;

/// Simulates random runs of a finite instance, and returns their states as samples. No run starts
/// once the work has reached `work_max`.
pub(super) fn sample_random_runs(
    abstraction: &Abstraction,
    work_max: u64,
    solver: &mut Solver,
) -> io::Result<Samples> {
    let FiniteInstance { theory, elements } = FiniteInstance::from_abstraction(abstraction);
    let predicates = 0..abstraction.predicates.len();
    let atoms = predicates
        .flat_map(|index| abstraction.atoms_over_elements(index, &elements, 0..elements.len()))
        .collect();
    let session = Session::open(solver, &theory, true)?;
    let samples = Samples::new(abstraction.predicates.len());
    let mut simulation = Simulation {
        abstraction,
        session,
        elements,
        atoms,
        random: Random(1),
        states: BTreeSet::new(),
        samples,
    };
    for _ in 0..RUNS {
        if simulation.session.work < work_max {
            simulation.simulate_run()?;
        }
    }
    simulation.session.close()?;
    Ok(simulation.samples)
}

/// A finite instance of a specification: each sort has a few values.
struct FiniteInstance {
    /// The SMT commands that declare the instance.
    theory: String,
    elements: Vec<Element>,
}

impl FiniteInstance {
    fn from_abstraction(abstraction: &Abstraction) -> Self {
        let Abstraction { background, predicates, params, assumed_at_start, .. } = abstraction;
        let mut theory = format!("{background}{}", assert_command(assumed_at_start));
        let mut elements = Vec::new();
        let has_ring = predicates.iter().any(|predicate| predicate.kind == Kind::Successor);
        let locations = LOCATIONS + usize::from(has_ring);
        let sorts: BTreeMap<&Ty, &Term> =
            params.iter().flatten().map(|param| (&param.ty, &param.sort)).collect();
        for (ty, sort) in sorts {
            let is_identifier = predicates.iter().zip(params).any(|(predicate, params)| {
                matches!(predicate.kind, Kind::Definition(_))
                    && params.len() > 1
                    && params[0].ty == *ty
            });
            // Counters begin at 0, so false lemmas about them would seem true if the instance had
            // no 0.
            let has_zero = *ty == Ty::Int && !is_identifier;
            let size = if *ty == Ty::Loc || is_identifier {
                locations
            } else {
                VALUES + usize::from(has_zero)
            };
            let value = |at: usize| match sort.text() {
                "Int" => Term::new(at + usize::from(!has_zero)),
                _ => Term::new(format_args!("{sort}.v{at}")),
            };
            let constructors: String = (0..size).map(|at| format!("({})", value(at))).collect();
            let finite = format!("(declare-datatypes (({sort} 0)) (({constructors})))");
            theory = theory.replace(&format!("(declare-sort {sort} 0)"), &finite);
            elements.extend((0..size).map(|at| Element { ty: ty.clone(), term: value(at) }));
        }
        Self { theory, elements }
    }
}

/// A generator of pseudo-random numbers (Knuth's linear congruential one of MMIX).
struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 =
            self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % bound
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> Option<T> {
        (!choices.is_empty()).then(|| choices[self.below(choices.len())])
    }
}

/// A step that a run may try.
#[derive(Clone, Copy)]
struct Move {
    step: usize,
    /// If the step needs a message, the index of the atom that says that the message was sent.
    sent: Option<usize>,
}

/// The state of the simulation. Each simulated state has a truth value for each of `atoms`.
struct Simulation<'s> {
    abstraction: &'s Abstraction,
    session: Session<'s>,
    elements: Vec<Element>,
    atoms: Vec<Literal>,
    random: Random,
    states: BTreeSet<Vec<bool>>,
    samples: Samples,
}

impl<'s> Simulation<'s> {
    fn atom_kind(&self, atom: usize) -> &'s Kind {
        &self.abstraction.predicates[self.atoms[atom].predicate].kind
    }

    fn atom_term(&self, atom: usize, truth: bool, when: When) -> Term {
        self.abstraction.literal_term(&self.atoms[atom].with_truth(truth), when, &self.elements)
    }

    /// Adds `state` to the samples if it is new. Negated `was-sent` and `was-observed` atoms are
    /// left out, because lemmas never use them.
    fn record_sample(&mut self, state: &[bool]) {
        if self.states.insert(state.to_vec()) {
            let atoms = (0..state.len())
                .filter(|atom| state[*atom] || !self.atom_kind(*atom).is_monotone());
            let literals = atoms.map(|atom| self.atoms[atom].with_truth(state[atom])).collect();
            self.samples.add_sample(&Cube(literals));
        }
    }

    /// Simulates one random run of up to `STEPS` steps, and records each state as a sample.
    fn simulate_run(&mut self) -> io::Result<()> {
        let Some(mut state) = self.random_initial_state()? else { return Ok(()) };
        for (at, atom) in self.atoms.iter().enumerate() {
            if !self.atom_kind(at).is_rigid() {
                self.samples.add_progress_literal(&atom.with_truth(!state[at]));
            }
        }
        let fixed = (0..state.len()).filter(|atom| self.atom_kind(*atom).is_rigid());
        let fixed = Term::all(fixed.map(|atom| self.atom_term(atom, state[atom], When::Before)));
        self.session.send_commands(&format!("(push 1)\n{}", assert_command(&fixed)))?;
        // Each run weights the steps differently, so that some runs have no timeouts and others
        // have many.
        let steps = 0..self.abstraction.transitions.len();
        let weights: Vec<usize> = steps.map(|_| 1 << (3 * self.random.below(3))).collect();
        let mut received = BTreeSet::new();
        for _ in 0..STEPS {
            self.record_sample(&state);
            let Some(chosen) = self.pick_move(&state, &weights, &received) else { break };
            received.extend(chosen.sent);
            self.apply_move(chosen, &mut state)?;
        }
        self.record_sample(&state);
        self.session.send_commands("(pop 1)\n")
    }

    /// Picks a random move. Most moves receive a message that is not in `received`, because such
    /// moves lead deep into a protocol.
    fn pick_move(
        &mut self,
        state: &[bool],
        weights: &[usize],
        received: &BTreeSet<usize>,
    ) -> Option<Move> {
        let mut first = Vec::new();
        let mut others = Vec::new();
        let mut repeated = Vec::new();
        for (step, transition) in self.abstraction.transitions.iter().enumerate() {
            if transition.is_spontaneous && self.abstraction.may_change_any_predicate(step) {
                others.push(Move { step, sent: None });
            }
            for atom in (0..state.len()).filter(|atom| {
                state[*atom] && transition.receives_message_of(self.atom_kind(*atom))
            }) {
                let receipt = Move { step, sent: Some(atom) };
                if received.contains(&atom) {
                    repeated.push(receipt)
                } else {
                    first.extend(vec![receipt; weights[step]])
                }
            }
        }
        if let Some(receipt) = self.random.pick(&repeated)
            && self.random.below(2) == 0
        {
            others.push(receipt);
        }
        let is_other = first.is_empty() || !others.is_empty() && self.random.below(10) == 0;
        self.random.pick(if is_other { &others } else { &first })
    }

    /// Returns the initial state for randomly chosen parameters, or `None` if the solver finds
    /// none. Random choices that contradict a constraint are withdrawn.
    fn random_initial_state(&mut self) -> io::Result<Option<Vec<bool>>> {
        let mut preferences = Vec::new();
        let mut functions: BTreeMap<Literal, Vec<Term>> = BTreeMap::new();
        for (at, atom) in self.atoms.iter().enumerate() {
            match self.atom_kind(at) {
                Kind::Property => {
                    let truth = self.random.below(4) > 0;
                    preferences.push(self.atom_term(at, truth, When::Start));
                }
                Kind::Definition(_) | Kind::Successor => {
                    let application = Literal { args: atom.args[1..].to_vec(), ..atom.clone() };
                    functions.entry(application).or_default().push(self.atom_term(
                        at,
                        true,
                        When::Start,
                    ));
                }
                _ => {}
            }
        }
        let mut commands = String::new();
        for (application, values) in functions {
            // A constant may also differ from all values of the instance.
            let is_total = !application.args.is_empty();
            preferences.extend(
                values.get(self.random.below(values.len() + usize::from(!is_total))).cloned(),
            );
            if is_total {
                commands += &assert_command(&Term::any(values));
            }
        }
        commands.extend(
            preferences
                .iter()
                .enumerate()
                .map(|(at, preference)| activation_commands(at, preference)),
        );
        let mut activations = (0..preferences.len()).collect();
        let requested: Vec<Term> =
            (0..self.atoms.len()).map(|atom| self.atom_term(atom, true, When::Start)).collect();
        loop {
            match self.session.check_sat_assuming(&commands, &activations, &requested)? {
                Answer::Model(state) => return Ok(Some(state)),
                Answer::Unsat(core) => {
                    let Some(last) = core.last() else { return Ok(None) };
                    activations.remove(last);
                }
                Answer::Unknown => return Ok(None),
            }
        }
    }

    /// Updates `state` by executing the given move, if its step can happen.
    fn apply_move(&mut self, Move { step, sent }: Move, state: &mut [bool]) -> io::Result<()> {
        let transition = &self.abstraction.transitions[step];
        let mut facts = vec![transition.guard.clone()];
        let mut values = Vec::new();
        for Element { ty, term } in &transition.elements {
            let mut choices: Vec<usize> =
                (0..self.elements.len()).filter(|at| self.elements[*at].ty == *ty).collect();
            if sent.is_none() {
                choices = vec![choices[self.random.below(choices.len())]];
            }
            facts.push(Term::any(choices.iter().map(|at| term.equals(&self.elements[*at].term))));
            values.push(choices[0]);
        }
        let loc = sent.map_or(values[0], |atom| self.atoms[atom].args[0]);
        facts.push(transition.elements[0].term.equals(&self.elements[loc].term));

        // A step reads one message and the state of one process, and changes no other state.
        let mut changing = Vec::new();
        for (at, atom) in self.atoms.iter().enumerate() {
            let kind = self.atom_kind(at);
            let is_local = atom.args[0] == loc;
            let changes = self.abstraction.may_change(atom.predicate, step)
                && (is_local || matches!(kind, Kind::Sent(_)));
            if matches!(kind, Kind::Shape) {
                facts.extend(is_local.then(|| self.atom_term(at, state[at], When::Before)));
                changing.extend(changes.then_some(at));
            } else if changes && !state[at] {
                facts.push(self.atom_term(at, false, When::Before));
                changing.push(at);
            } else if transition.receives_message_of(kind) && is_local {
                facts.push(self.atom_term(at, sent == Some(at), When::Before));
            }
        }
        if changing.is_empty() {
            return Ok(());
        }
        let requested: Vec<Term> =
            changing.iter().map(|atom| self.atom_term(*atom, true, When::After(step))).collect();
        if let Answer::Model(truths) = self.session.check_sat_assuming(
            &assert_command(&Term::all(facts)),
            &BTreeSet::new(),
            &requested,
        )? {
            for (atom, truth) in changing.into_iter().zip(truths) {
                state[atom] = truth;
            }
        }
        Ok(())
    }
}
