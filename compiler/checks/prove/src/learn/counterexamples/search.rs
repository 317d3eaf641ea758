//! Backward reachability with guesses that samples check (Conchon and others 2013, "Invariants for
//! finite instances and beyond").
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
use super::session::{Session, activation};
use crate::term::Term;

/// The work of looking at one part of a diagram, in the units of z3.
const NODE_WORK: u64 = 3;

/// A statement that a target is never reached.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Statement {
    /// The claim with this index.
    Claim(usize),
    /// The lemma with this number.
    Lemma(usize),
}

/// A proof obligation: initiation or consecution of a statement.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Obligation {
    statement: Statement,
    /// The step that has to preserve the statement; `None` for initiation.
    step: Option<usize>,
}

/// The negation of a cube.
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
    /// The numbers of the lemmas that have not been withdrawn.
    alive: BTreeSet<usize>,
    /// The obligations that were discharged, each with the lemmas in its unsat core.
    discharged: BTreeMap<Obligation, BTreeSet<usize>>,
    /// The number of the parts of diagrams that were looked at.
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

    /// Searches for lemmas that make the claim with this index inductive. Returns whether it has
    /// found them.
    pub(super) fn establish(&mut self, claim: usize) -> io::Result<bool> {
        while self.has_work_left() {
            let Err(obligation) = self.needed(&[claim], &self.alive) else { return Ok(true) };
            let (before, after) = match self.ask(obligation, &self.alive.clone())? {
                Outcome::Refuted(_) => continue,
                Outcome::Reached { before, after } => (before, after),
                Outcome::Unknown => return Ok(false),
            };
            let guess = before
                .as_ref()
                .and_then(|diagram| self.samples.separating(diagram, &mut self.nodes));
            let guess = guess.map(Cube::normalised);
            match (guess, obligation.statement) {
                // The model violates an existing lemma, because no trigger has instantiated it. The
                // lemma's cube now counts as reachable, or the same model would recur forever.
                (Some(cube), _)
                    if self.alive.iter().any(|lemma| self.lemmas[*lemma].cube == cube) =>
                {
                    self.samples.add(&cube);
                    self.alive.retain(|lemma| !self.samples.has(&self.lemmas[*lemma].cube));
                }
                (Some(cube), _) => self.add(cube)?,
                (None, Statement::Claim(_)) => return Ok(false),
                (None, Statement::Lemma(number)) => {
                    self.samples.add(&after);
                    self.alive.remove(&number);
                    self.alive.retain(|lemma| !self.samples.has(&self.lemmas[*lemma].cube));
                }
            }
        }
        Ok(false)
    }

    fn add(&mut self, cube: Cube) -> io::Result<()> {
        let target = self.abstraction.target(&cube);
        let number = self.lemmas.len();
        let formula = Term::forall(&target.constants, &target.formula.before.not());
        self.session.tell(&activation(number, &formula))?;
        self.lemmas.push(Lemma { cube, target });
        self.alive.insert(number);
        Ok(())
    }

    /// The cubes of lemmas for some claims that are established. No lemma can be left out, unless
    /// the search reached its work limit before it could show that.
    pub(super) fn minimised(&mut self, claims: &[usize]) -> io::Result<Vec<Cube>> {
        let all = self.alive.clone();
        let Some(mut kept) = self.sufficient(claims, &all)? else { return Ok(Vec::new()) };
        let mut order: Vec<usize> = kept.iter().copied().collect();
        let size = |cube: &Cube| cube.0.iter().map(|literal| 1 + literal.args.len()).sum::<usize>();
        order.sort_by_key(|lemma| std::cmp::Reverse(size(&self.lemmas[*lemma].cube)));
        for lemma in order {
            let mut others = kept.clone();
            if others.remove(&lemma)
                && let Some(fewer) = self.sufficient(claims, &others)?
            {
                kept = fewer;
            }
        }
        Ok(kept.iter().map(|lemma| self.lemmas[*lemma].cube.clone()).collect())
    }

    /// A subset of `lemmas` that makes `claims` inductive, if the solver shows that.
    fn sufficient(
        &mut self,
        claims: &[usize],
        lemmas: &BTreeSet<usize>,
    ) -> io::Result<Option<BTreeSet<usize>>> {
        loop {
            let obligation = match self.needed(claims, lemmas) {
                Ok(needed) => return Ok(Some(needed)),
                Err(obligation) => obligation,
            };
            if !self.has_work_left()
                || !matches!(self.ask(obligation, lemmas)?, Outcome::Refuted(_))
            {
                return Ok(None);
            }
        }
    }

    /// The subset of `lemmas` that `claims` need, directly or indirectly. The error is an
    /// obligation that has not been discharged from these lemmas.
    fn needed(
        &self,
        claims: &[usize],
        lemmas: &BTreeSet<usize>,
    ) -> Result<BTreeSet<usize>, Obligation> {
        let mut needed = BTreeSet::new();
        let mut left: Vec<Statement> = claims.iter().copied().map(Statement::Claim).collect();
        while let Some(statement) = left.pop() {
            let formula = &self.target(statement).formula;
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

    fn target(&self, statement: Statement) -> &Target {
        match statement {
            Statement::Claim(index) => &self.abstraction.claims[index].target,
            Statement::Lemma(number) => &self.lemmas[number].target,
        }
    }

    /// Tries to discharge an obligation from `lemmas`.
    fn ask(&mut self, obligation: Obligation, lemmas: &BTreeSet<usize>) -> io::Result<Outcome> {
        let Obligation { statement, step } = obligation;
        let target = &self.target(statement).clone();
        let lemmas = if step.is_some() { lemmas } else { &BTreeSet::new() };
        let outcome = Consecution { abstraction: self.abstraction, target, step, lemmas }
            .ask(self.session)?;
        if let Outcome::Refuted(core) = &outcome {
            self.discharged.insert(obligation, core.clone());
        }
        Ok(outcome)
    }
}
