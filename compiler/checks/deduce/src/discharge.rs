//! Sends proof obligations to the solver.
//!
//! The goals of one obligation share a context. If the solver gives up on a goal, the goal is split
//! into its smallest parts. Each part is then tried alone, with a higher resource limit.

use std::collections::BTreeMap;
use std::io;

use evc_solver::{Dialogue, Solver};

use crate::obligation::Obligation;
use crate::script::Script;
use crate::sequent::Sequent;
use crate::term::{Substitution, Term};
use crate::theory::{Node, Theory};
use crate::venn;

/// The resource limit for the first attempt at a goal, in the units of z3's `rlimit`.
const FIRST_WORK: u64 = 500_000;

/// The resource limits for the successive attempts at each part of a failed goal.
const LATER_WORK: [u64; 2] = [500_000, 3_000_000];

/// The resource limit for the attempt to refute the premises of a step.
const PROBE_WORK: u64 = 50_000;

/// The resource limit for the attempt to refute the assumptions.
const ASSUMPTIONS_WORK: u64 = 1_000_000;

/// A goal that the solver has not proved.
pub(crate) struct Failed {
    /// The index of the goal in its obligation.
    pub(crate) goal: usize,
    /// The last query for the goal, in SMT-LIB.
    pub(crate) query: String,
}

/// The cache entry that marks a goal as proved.
const SHOWN: &str = "shown";

pub(crate) struct Discharger<'s> {
    solver: &'s mut Solver,
    seed: u32,
    /// A cache of instantiated lemmas. The key is the index of the lemma, the index of its
    /// conjunct, and the values of the conjunct's variables.
    instances: BTreeMap<(usize, usize, Vec<Term>), Term>,
}

impl<'s> Discharger<'s> {
    pub(crate) fn new(solver: &'s mut Solver, seed: u32) -> Self {
        Self { solver, seed, instances: BTreeMap::new() }
    }

    /// Returns a script that asserts the assumptions, and the premises and facts of `obligation`.
    fn context_script(&mut self, theory: &Theory, obligation: &Obligation) -> Script<'static> {
        let world = &obligation.world;
        let substitution = |node: Option<&Node>| theory.lemma_substitution(&world.history, node);
        let general = [substitution(None)];
        let of_nodes: Vec<Substitution> = world.nodes.iter().map(Some).map(substitution).collect();
        let mut script = Script::default();
        for fact in &theory.assumptions {
            script.assert(fact);
        }
        for &lemma in obligation.premises.iter() {
            for (at, part) in theory.parts[lemma].iter().enumerate() {
                for values in if part.is_about_node { &of_nodes[..] } else { &general } {
                    let instance =
                        self.instances.entry((lemma, at, values.values_in(&part.statement)));
                    script.assert(instance.or_insert_with(|| values.apply(&part.statement)));
                }
            }
        }
        for fact in &obligation.facts {
            script.assert(fact);
        }
        script
    }

    /// Tries to prove the goals of `obligation`, and returns the first goal that the solver cannot
    /// prove.
    pub(crate) fn discharge(
        &mut self,
        theory: &Theory,
        obligation: &Obligation,
    ) -> io::Result<Option<Failed>> {
        if obligation.goals.is_empty() {
            return Ok(None);
        }
        let context = self.context_script(theory, obligation);
        let negated = |sequent: &Sequent| {
            let mut formulas = sequent.hypotheses.clone();
            formulas.push(sequent.conclusion.not());
            formulas.extend(venn::region_facts(&sequent.hypotheses));
            let mut script = context.continuation();
            for formula in &formulas {
                script.assert(formula);
            }
            script.text().to_owned()
        };
        let mut dialogue = Dialogue::new(self.solver, self.seed, context.text());
        for (at, goal) in obligation.goals.iter().enumerate() {
            for sequent in goal.sequent.clone().split_at_hints() {
                if sequent.conclusion.is_literal(true) {
                    continue;
                }
                let commands = negated(&sequent);
                let query = [context.text(), &commands];
                if dialogue.solver().recall(query).is_some_and(|line| line == SHOWN) {
                    continue;
                }
                if !dialogue.proves_unsat(&commands, FIRST_WORK)? {
                    for commands in sequent.split_fully().iter().map(negated) {
                        if !retry_with_new_seeds(self.solver, self.seed, context.text(), &commands)?
                        {
                            let query = format!("{}{commands}", context.text());
                            return Ok(Some(Failed { goal: at, query }));
                        }
                    }
                    dialogue = Dialogue::new(self.solver, self.seed, context.text());
                }
                dialogue.solver().keep(query, SHOWN);
            }
        }
        Ok(None)
    }

    /// Returns whether the solver quickly finds a contradiction among the premises and facts of
    /// `obligation`.
    pub(crate) fn is_contradictory(
        &mut self,
        theory: &Theory,
        obligation: &Obligation,
    ) -> io::Result<bool> {
        let context = self.context_script(theory, obligation);
        Dialogue::new(self.solver, self.seed, context.text()).proves_unsat("", PROBE_WORK)
    }

    /// Returns whether the solver finds a contradiction in `facts`. It uses model-based quantifier
    /// instantiation, so no trigger has to match.
    pub(crate) fn are_unsatisfiable(&mut self, facts: &[Term]) -> io::Result<bool> {
        let mut script = Script::default();
        for fact in facts {
            script.assert(fact);
        }
        Dialogue::with_mbqi(self.solver, self.seed, script.text())
            .proves_unsat("", ASSUMPTIONS_WORK)
    }
}

/// Tries again to refute `commands`, each time in a fresh solver session with the next seed.
/// Returns whether an attempt succeeds.
fn retry_with_new_seeds(
    solver: &mut Solver,
    seed: u32,
    context: &str,
    commands: &str,
) -> io::Result<bool> {
    for (work, attempt) in LATER_WORK.into_iter().zip(1..) {
        if Dialogue::new(solver, seed.wrapping_add(attempt), context)
            .proves_unsat(commands, work)?
        {
            return Ok(true);
        }
    }
    Ok(false)
}
