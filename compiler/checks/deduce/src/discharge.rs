//! Asks the solver about obligations.
//!
//! The goals of one obligation share a context. If the solver gives up on a goal, it gets each
//! smallest part of that goal again, alone and with more work.

use std::collections::BTreeMap;
use std::io;

use evc_prove::{Dialogue, Solver};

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

/// A goal that the solver has not shown.
pub(crate) struct Failed {
    /// Its index in the obligation.
    pub(crate) goal: usize,
    /// The last query for it, in SMT-LIB.
    pub(crate) query: String,
}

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
                if sequent.conclusion.is(true)
                    || dialogue.refutes(&negated(&sequent), FIRST_WORK)?
                {
                    continue;
                }
                for leaf in sequent.leaves() {
                    let commands = negated(&leaf);
                    let mut is_shown = false;
                    for (work, attempt) in LATER_WORK.into_iter().zip(1..) {
                        dialogue = Dialogue::new(
                            self.solver,
                            self.seed.wrapping_add(attempt),
                            context.text(),
                        );
                        is_shown = is_shown || dialogue.refutes(&commands, work)?;
                    }
                    if !is_shown {
                        return Ok(Some(Failed {
                            goal: at,
                            query: format!("{}{commands}", context.text()),
                        }));
                    }
                }
                dialogue = Dialogue::new(self.solver, self.seed, context.text());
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
}
