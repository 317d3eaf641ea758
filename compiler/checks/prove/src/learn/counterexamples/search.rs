//! Searches for lemmas by backward reachability, and checks each guess against the samples (Conchon
//! and others 2013, "Invariants for finite instances and beyond").
//!
//! Given a counterexample to the induction of a claim or a lemma, the search guesses the shortest
//! lemma that excludes its pre-state and no sample. If there is none, the pre-state counts as
//! reachable: the post-state becomes a sample, and the lemmas that it refutes are withdrawn. The
//! search ends when all lemmas that the claim needs are inductive together.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use super::abstraction::{Abstraction, Target};
use super::consecution::{Consecution, Outcome};
use super::cube::Cube;
use super::samples::Samples;
use super::session::{Session, activation_commands};
use crate::logic::term::Term;

/// The work charged for examining one sub-cube of a diagram, in z3's units.
const NODE_WORK: u64 = 3;

/// A statement that a target is never reached.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Statement {
    /// The claim with this index.
    Claim(usize),
    /// The lemma with this index.
    Lemma(usize),
}

/// A proof obligation: initiation or consecution of a statement.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Obligation {
    statement: Statement,
    /// The step that has to preserve the statement; `None` for initiation.
    step: Option<usize>,
}

/// A lemma, which states that its cube holds for no values.
struct Lemma {
    cube: Cube,
    target: Target,
}

/// A search, with the lemmas so far.
pub(super) struct Search<'s, 'z> {
    abstraction: &'s Abstraction,
    session: &'s mut Session<'z>,
    samples: Samples,
    lemmas: Vec<Lemma>,
    /// The indices of the lemmas that have not been withdrawn.
    alive: BTreeSet<usize>,
    /// The obligations that were discharged, each with the lemmas in its unsat core.
    discharged: BTreeMap<Obligation, BTreeSet<usize>>,
    /// The number of sub-cubes of diagrams that have been examined.
    nodes: usize,
    /// The maximum work of all searches.
    work_max: u64,
}

impl<'s, 'z> Search<'s, 'z> {
    pub(super) fn new(
        abstraction: &'s Abstraction,
        session: &'s mut Session<'z>,
        samples: Samples,
        work_max: u64,
    ) -> Self {
        Self {
            abstraction,
            session,
            samples,
            lemmas: Vec::new(),
            alive: BTreeSet::new(),
            discharged: BTreeMap::new(),
            nodes: 0,
            work_max,
        }
    }

    pub(super) fn has_work_left(&self) -> bool {
        self.session.work + self.nodes as u64 * NODE_WORK < self.work_max
    }

    /// Searches for lemmas that make the claim with index `claim` inductive. Returns whether it
    /// found them.
    pub(super) fn establish_claim(&mut self, claim: usize) -> io::Result<bool> {
        while self.has_work_left() {
            let Err(obligation) = self.needed_lemmas(&[claim], &self.alive) else {
                return Ok(true);
            };
            let (before, after) = match self.try_discharge(obligation, &self.alive.clone())? {
                Outcome::Refuted(_) => continue,
                Outcome::Reached { before, after } => (before, after),
                Outcome::Unknown => return Ok(false),
            };
            let guess = before
                .as_ref()
                .and_then(|diagram| self.samples.find_separating_cube(diagram, &mut self.nodes));
            let guess = guess.map(Cube::normalised);
            match (guess, obligation.statement) {
                // The model violates an existing lemma, because no trigger has instantiated that
                // lemma. Treat the lemma's cube as reachable, or the same model would recur
                // forever.
                (Some(cube), _)
                    if self.alive.iter().any(|lemma| self.lemmas[*lemma].cube == cube) =>
                {
                    self.samples.add_sample(&cube);
                    self.alive
                        .retain(|lemma| !self.samples.any_satisfies(&self.lemmas[*lemma].cube));
                }
                (Some(cube), _) => self.add_lemma(cube)?,
                (None, Statement::Claim(_)) => return Ok(false),
                (None, Statement::Lemma(number)) => {
                    self.samples.add_sample(&after);
                    self.alive.remove(&number);
                    self.alive
                        .retain(|lemma| !self.samples.any_satisfies(&self.lemmas[*lemma].cube));
                }
            }
        }
        Ok(false)
    }

    /// Adds the negation of `cube` as a new lemma, and sends it to the solver under an activation
    /// literal.
    fn add_lemma(&mut self, cube: Cube) -> io::Result<()> {
        let target = self.abstraction.target_of_cube(&cube);
        let number = self.lemmas.len();
        let formula = Term::forall(&target.constants, &target.formula.before.not());
        self.session.send_commands(&activation_commands(number, &formula))?;
        self.lemmas.push(Lemma { cube, target });
        self.alive.insert(number);
        Ok(())
    }

    /// Returns the cubes of a minimal set of lemmas for the established `claims`. No lemma is
    /// redundant, unless the search reached its work limit before it could check that.
    pub(super) fn minimal_lemma_cubes(&mut self, claims: &[usize]) -> io::Result<Vec<Cube>> {
        let all = self.alive.clone();
        let Some(mut kept) = self.find_sufficient_lemmas(claims, &all)? else {
            return Ok(Vec::new());
        };
        let mut order: Vec<usize> = kept.iter().copied().collect();
        let size = |cube: &Cube| cube.0.iter().map(|literal| 1 + literal.args.len()).sum::<usize>();
        order.sort_by_key(|lemma| std::cmp::Reverse(size(&self.lemmas[*lemma].cube)));
        for lemma in order {
            let mut others = kept.clone();
            if others.remove(&lemma)
                && let Some(fewer) = self.find_sufficient_lemmas(claims, &others)?
            {
                kept = fewer;
            }
        }
        Ok(kept.iter().map(|lemma| self.lemmas[*lemma].cube.clone()).collect())
    }

    /// Returns a subset of `lemmas` that makes `claims` inductive, or `None` if the solver cannot
    /// show that `lemmas` suffice.
    fn find_sufficient_lemmas(
        &mut self,
        claims: &[usize],
        lemmas: &BTreeSet<usize>,
    ) -> io::Result<Option<BTreeSet<usize>>> {
        loop {
            let obligation = match self.needed_lemmas(claims, lemmas) {
                Ok(needed) => return Ok(Some(needed)),
                Err(obligation) => obligation,
            };
            if !self.has_work_left()
                || !matches!(self.try_discharge(obligation, lemmas)?, Outcome::Refuted(_))
            {
                return Ok(None);
            }
        }
    }

    /// Returns the subset of `lemmas` that `claims` need, directly or indirectly, according to the
    /// recorded unsat cores. The error is an obligation that has not yet been discharged from
    /// `lemmas`.
    fn needed_lemmas(
        &self,
        claims: &[usize],
        lemmas: &BTreeSet<usize>,
    ) -> Result<BTreeSet<usize>, Obligation> {
        let mut needed = BTreeSet::new();
        let mut left: Vec<Statement> = claims.iter().copied().map(Statement::Claim).collect();
        while let Some(statement) = left.pop() {
            let formula = &self.target_of_statement(statement).formula;
            let steps =
                (0..formula.after.len()).filter(|step| formula.after[*step] != formula.before);
            for step in [None].into_iter().chain(steps.map(Some)) {
                let obligation = Obligation { statement, step };
                let core = self.discharged.get(&obligation).filter(|core| core.is_subset(lemmas));
                let new = core.ok_or(obligation)?.iter().filter(|lemma| needed.insert(**lemma));
                left.extend(new.copied().map(Statement::Lemma));
            }
        }
        Ok(needed)
    }

    fn target_of_statement(&self, statement: Statement) -> &Target {
        match statement {
            Statement::Claim(index) => &self.abstraction.claims[index].target,
            Statement::Lemma(number) => &self.lemmas[number].target,
        }
    }

    /// Tries to discharge `obligation` from `lemmas`, and records the unsat core on success.
    fn try_discharge(
        &mut self,
        obligation: Obligation,
        lemmas: &BTreeSet<usize>,
    ) -> io::Result<Outcome> {
        let Obligation { statement, step } = obligation;
        let target = &self.target_of_statement(statement).clone();
        let lemmas = if step.is_some() { lemmas } else { &BTreeSet::new() };
        let outcome = Consecution { abstraction: self.abstraction, target, step, lemmas }
            .check_reachability(self.session)?;
        if let Outcome::Refuted(core) = &outcome {
            self.discharged.insert(obligation, core.clone());
        }
        Ok(outcome)
    }
}
