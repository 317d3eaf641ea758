//! Asks the solver about obligations.
//!
//! The goals of one obligation share a context. If the solver gives up on a goal, it gets each
//! smallest part of that goal again, alone and with more work.

use std::collections::BTreeMap;
use std::io;

use evc_solver::{Dialogue, Solver};

use crate::obligation::Obligation;
use crate::script::Script;
use crate::sequent::Sequent;
use crate::term::{Substitution, Term};
use crate::theory::{Node, Theory};
use crate::venn;

/// The work for the first attempt at a goal, in the units of z3's `rlimit`.
const FIRST_WORK: u64 = 500_000;

/// The work for each attempt at a part of a goal that has failed.
const LATER_WORK: [u64; 2] = [500_000, 3_000_000];

/// The work for the attempt to refute the premises of a step.
const PROBE_WORK: u64 = 50_000;

/// The work for the attempt to refute the assumptions.
const ASSUMPTIONS_WORK: u64 = 1_000_000;

/// A goal that the solver has not shown.
pub(crate) struct Failed {
    /// Its index in the obligation.
    pub(crate) goal: usize,
    /// The last query for it, in SMT-LIB.
    pub(crate) query: String,
}

/// The line of the cache for a goal that was shown.
const SHOWN: &str = "shown";

pub(crate) struct Discharger<'s> {
    solver: &'s mut Solver,
    seed: u32,
    /// The instances of the lemmas so far, by the indices of the lemma and its conjunct, and the
    /// values of its variables.
    instances: BTreeMap<(usize, usize, Vec<Term>), Term>,
}

impl<'s> Discharger<'s> {
    pub(crate) fn new(solver: &'s mut Solver, seed: u32) -> Self {
        Self { solver, seed, instances: BTreeMap::new() }
    }

    /// The script that asserts all that is known at an obligation.
    fn context(&mut self, theory: &Theory, obligation: &Obligation) -> Script<'static> {
        let world = &obligation.world;
        let substitution = |node: Option<&Node>| theory.substitution(&world.history, node);
        let general = [substitution(None)];
        let of_nodes: Vec<Substitution> = world.nodes.iter().map(Some).map(substitution).collect();
        let mut script = Script::default();
        theory.assumptions.iter().for_each(|fact| script.assert(fact));
        for &lemma in obligation.premises.iter() {
            for (at, part) in theory.parts[lemma].iter().enumerate() {
                for values in if part.is_about_node { &of_nodes[..] } else { &general } {
                    let instance =
                        self.instances.entry((lemma, at, values.values_in(&part.statement)));
                    script.assert(instance.or_insert_with(|| values.apply(&part.statement)));
                }
            }
        }
        obligation.facts.iter().for_each(|fact| script.assert(fact));
        script
    }

    /// The first goal of an obligation that the solver does not show.
    pub(crate) fn discharge(
        &mut self,
        theory: &Theory,
        obligation: &Obligation,
    ) -> io::Result<Option<Failed>> {
        if obligation.goals.is_empty() {
            return Ok(None);
        }
        let context = self.context(theory, obligation);
        let negated = |sequent: &Sequent| {
            let mut formulas = sequent.hypotheses.clone();
            formulas.push(sequent.conclusion.not());
            formulas.extend(venn::regions(&sequent.hypotheses));
            let mut script = context.continued();
            formulas.iter().for_each(|formula| script.assert(formula));
            script.text().to_owned()
        };
        let mut dialogue = Dialogue::new(self.solver, self.seed, context.text());
        for (at, goal) in obligation.goals.iter().enumerate() {
            for sequent in goal.sequent.clone().with_hints() {
                if sequent.conclusion.is(true) {
                    continue;
                }
                let commands = negated(&sequent);
                let query = [context.text(), &commands];
                if dialogue.solver().recall(query).is_some_and(|line| line == SHOWN) {
                    continue;
                }
                if !dialogue.refutes(&commands, FIRST_WORK)? {
                    for commands in sequent.leaves().iter().map(negated) {
                        if !retry(self.solver, self.seed, context.text(), &commands)? {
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

    /// Whether the solver quickly finds a contradiction in what is known at an obligation.
    pub(crate) fn is_contradictory(
        &mut self,
        theory: &Theory,
        obligation: &Obligation,
    ) -> io::Result<bool> {
        let context = self.context(theory, obligation);
        Dialogue::new(self.solver, self.seed, context.text()).refutes("", PROBE_WORK)
    }

    /// Whether the solver finds a contradiction in some facts, also where no trigger matches.
    pub(crate) fn have_no_model(&mut self, facts: &[Term]) -> io::Result<bool> {
        let mut script = Script::default();
        facts.iter().for_each(|fact| script.assert(fact));
        Dialogue::with_mbqi(self.solver, self.seed, script.text()).refutes("", ASSUMPTIONS_WORK)
    }
}

/// Whether a solver that begins anew refutes some commands, with one of the next seeds.
fn retry(solver: &mut Solver, seed: u32, context: &str, commands: &str) -> io::Result<bool> {
    for (work, attempt) in LATER_WORK.into_iter().zip(1..) {
        if Dialogue::new(solver, seed.wrapping_add(attempt), context).refutes(commands, work)? {
            return Ok(true);
        }
    }
    Ok(false)
}
