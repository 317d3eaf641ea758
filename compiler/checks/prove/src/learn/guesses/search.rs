//! Finds the guesses that the claims need, and that are inductive together.
//!
//! This is Houdini (Flanagan and Leino, 2001), but it begins with the claims, and checks a guess
//! only when an unsat core has it. If the lemmas so far do not discharge an obligation, the solver
//! gets all guesses up to a growing size, and the few that it needs become lemmas. If no size
//! suffices, the statement is rejected, and those that have relied on it are checked again.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use evc_ir::Ty;

use super::abstraction::{Abstraction, Formula, Origin, Transition};
use super::session::Session;
use crate::term::Term;

/// A set of statements, by their indices.
type Statements = BTreeSet<usize>;

/// A proof obligation: initiation or consecution of a statement.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Obligation {
    statement: usize,
    /// The step that has to preserve the statement; `None` for initiation.
    step: Option<usize>,
}

/// The ways to ask the solver.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Method {
    /// It instantiates quantifiers by their triggers.
    Triggers,
    /// It also has the axioms of sizes.
    Counting,
    /// It also takes instances from models (MBQI).
    Models,
}

/// The result of a search.
pub(super) struct Outcome {
    /// The indices of the guesses that are lemmas, each after those that it needs, as far as they
    /// do not need each other. Without a claim, they discharge some obligations of the claims.
    pub(super) lemmas: Vec<usize>,
    pub(super) progress: Progress,
    pub(super) work: u64,
}

/// What some lemmas achieve. A greater value is better.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Progress {
    /// The number of claims that follow from them.
    claims: usize,
    /// The number of obligations of claims that they discharge.
    obligations: usize,
}

/// A search, with the lemmas so far.
pub(super) struct Search<'s, 'z> {
    abstraction: &'s Abstraction,
    session: &'s mut Session<'z>,
    /// The claims and guesses that queries assume first.
    adopted: Statements,
    /// The statements that are not inductive, even with all guesses that are left.
    rejected: Statements,
    /// The obligations that were discharged, each with the statements in its unsat core.
    cores: BTreeMap<Obligation, Statements>,
    work_max: u64,
}

impl<'s, 'z> Search<'s, 'z> {
    pub(super) fn new(
        abstraction: &'s Abstraction,
        session: &'s mut Session<'z>,
        work_max: u64,
    ) -> Self {
        Self {
            abstraction,
            session,
            adopted: Statements::new(),
            rejected: Statements::new(),
            cores: BTreeMap::new(),
            work_max,
        }
    }

    pub(super) fn run(mut self) -> io::Result<Outcome> {
        let claims: Vec<usize> = self.statements_up_to(0).collect();
        self.adopted.extend(&claims);
        let mut goals = Vec::new();
        let mut established = Vec::new();
        for claim in claims.iter().copied() {
            let obligations = self.obligations_of(claim);
            if self.establish(&obligations)? {
                goals.extend(obligations);
                established.push(claim);
            } else {
                self.reject(claim);
            }
        }
        // Lemmas for some of the steps still let the user see the step that really fails.
        if established.is_empty() {
            for obligation in Vec::from_iter(claims.iter().flat_map(|it| self.obligations_of(*it)))
            {
                goals.extend(self.establish(&[obligation])?.then_some(obligation));
            }
        }
        // Leaving out lemmas is cheap, so it gets work even if the search has used up its own.
        self.work_max = self.session.work + self.work_max / 4;
        let needed = self.minimise(&goals, &established)?;
        let index_of_guess = |statement: usize| match self.abstraction.statements[statement].origin
        {
            Origin::Guess { index, .. } => Some(index),
            Origin::Claim => None,
        };
        Ok(Outcome {
            lemmas: needed.into_iter().filter_map(index_of_guess).collect(),
            progress: Progress { claims: established.len(), obligations: goals.len() },
            work: self.session.work,
        })
    }

    fn has_work_left(&self) -> bool {
        self.session.work < self.work_max
    }

    /// Returns the size of a guess, and 0 for a claim.
    fn size_of(&self, statement: usize) -> usize {
        match self.abstraction.statements[statement].origin {
            Origin::Claim => 0,
            Origin::Guess { size, .. } => size,
        }
    }

    fn statements_up_to(&self, size: usize) -> impl Iterator<Item = usize> {
        (0..self.abstraction.statements.len()).take_while(move |it| self.size_of(*it) <= size)
    }

    /// Returns the initiation of a statement, and its consecution for each step that may change it.
    fn obligations_of(&self, statement: usize) -> Vec<Obligation> {
        let Formula { before, after, .. } = &self.abstraction.statements[statement].formula;
        let steps = (0..after.len()).filter(|step| after[*step] != *before).map(Some);
        [None].into_iter().chain(steps).map(|step| Obligation { statement, step }).collect()
    }

    fn reject(&mut self, statement: usize) {
        self.adopted.remove(&statement);
        self.rejected.insert(statement);
    }

    /// Discharges some obligations, and those of all lemmas that they need. Returns whether that
    /// has succeeded.
    fn establish(&mut self, goals: &[Obligation]) -> io::Result<bool> {
        while self.has_work_left() {
            let Err(open) = self.needed_for(goals, &self.adopted) else { return Ok(true) };
            if self.discharge_with_guesses(open)? {
                continue;
            }
            if goals.contains(&open) {
                return Ok(false);
            }
            self.reject(open.statement);
        }
        Ok(false)
    }

    /// Discharges an obligation with the adopted statements, or else adopts the smallest guesses
    /// that it needs.
    fn discharge_with_guesses(&mut self, obligation: Obligation) -> io::Result<bool> {
        if self.discharge(obligation, &self.adopted.clone())? {
            return Ok(true);
        }
        // Triggers miss some instances of a constraint, such as those for a ring of one node.
        if self.ask(obligation, &Statements::new(), Method::Models)? {
            return Ok(true);
        }
        // No lemma helps in the initial state.
        if obligation.step.is_none() {
            return Ok(false);
        }
        let mut premises = self.adopted.clone();
        for size in 1..=self.size_of(self.abstraction.statements.len() - 1) {
            let known = premises.len();
            premises.extend(self.statements_up_to(size).filter(|it| !self.rejected.contains(it)));
            if premises.len() > known && self.discharge(obligation, &premises)? {
                self.adopt_core_of(obligation)?;
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Adopts the guesses in the core of an obligation, without those that it does not need.
    fn adopt_core_of(&mut self, obligation: Obligation) -> io::Result<()> {
        let new = &self.cores[&obligation] - &self.adopted;
        for guess in new.into_iter().rev() {
            let mut others = &self.cores[&obligation] | &self.adopted;
            if others.remove(&guess) {
                self.discharge(obligation, &others)?;
            }
        }
        self.adopted.extend(&self.cores[&obligation]);
        Ok(())
    }

    /// Returns the statements that some discharged obligations need, in the order of a proof. No
    /// guess can be left out, unless the work has run out before that could be shown.
    fn minimise(&mut self, goals: &[Obligation], claims: &[usize]) -> io::Result<Vec<usize>> {
        // An earlier claim may have relied on a later one that was rejected.
        let Some(mut needed) = self.suffice_for(goals, &self.adopted.clone())? else {
            return Ok(Vec::new());
        };
        let guesses: Statements =
            needed.iter().copied().filter(|it| self.size_of(*it) > 0).collect();
        for guess in guesses.into_iter().rev() {
            let mut others: Statements = needed.iter().chain(claims).copied().collect();
            if others.remove(&guess)
                && let Some(fewer) = self.suffice_for(goals, &others)?
            {
                needed = fewer;
            }
        }
        Ok(needed)
    }

    /// Returns those of some statements that the goals need, if they suffice without others.
    fn suffice_for(
        &mut self,
        goals: &[Obligation],
        allowed: &Statements,
    ) -> io::Result<Option<Vec<usize>>> {
        loop {
            match self.needed_for(goals, allowed) {
                Ok(needed) => return Ok(Some(needed)),
                Err(open) if self.has_work_left() && self.discharge(open, allowed)? => {}
                Err(_) => return Ok(None),
            }
        }
    }

    /// Returns the `allowed` statements that some goals need, directly or indirectly, each after
    /// those that it needs. The error is an obligation that has not been discharged from them.
    fn needed_for(
        &self,
        goals: &[Obligation],
        allowed: &Statements,
    ) -> Result<Vec<usize>, Obligation> {
        let mut needed = Vec::new();
        self.visit_cores(goals, allowed, &mut Statements::new(), &mut needed)?;
        Ok(needed)
    }

    fn visit_cores(
        &self,
        obligations: &[Obligation],
        allowed: &Statements,
        visited: &mut Statements,
        needed: &mut Vec<usize>,
    ) -> Result<(), Obligation> {
        // All obligations of a statement come before those of its lemmas, which are wasted if the
        // statement is rejected.
        let core =
            |it: &Obligation| self.cores.get(it).filter(|core| core.is_subset(allowed)).ok_or(*it);
        let cores: Vec<&Statements> = obligations.iter().map(core).collect::<Result<_, _>>()?;
        for statement in cores.into_iter().flatten() {
            if visited.insert(*statement) {
                self.visit_cores(&self.obligations_of(*statement), allowed, visited, needed)?;
                needed.push(*statement);
            }
        }
        Ok(())
    }

    /// Tries to discharge an obligation from some statements, and records the core.
    ///
    /// The axioms of sizes give a witness for each two sets. A statement that counts in its premise
    /// would apply to each witness, and make further sets. So no query has both.
    fn discharge(&mut self, obligation: Obligation, premises: &Statements) -> io::Result<bool> {
        let Abstraction { statements, axioms_of_sizes, .. } = self.abstraction;
        if self.ask(obligation, premises, Method::Triggers)? {
            return Ok(true);
        }
        let uncounted = premises.iter().copied().filter(|it| !statements[*it].formula.counts);
        Ok(axioms_of_sizes.is_some()
            && self.ask(obligation, &uncounted.collect(), Method::Counting)?)
    }

    /// Sends one query for an obligation. If that is discharged, it records the core.
    fn ask(
        &mut self,
        obligation: Obligation,
        premises: &Statements,
        method: Method,
    ) -> io::Result<bool> {
        let none = &Statements::new();
        let premises = if obligation.step.is_some() { premises } else { none };
        let statements = &self.abstraction.statements;
        self.session.add_premises(premises.iter().map(|it| (*it, &statements[*it].formula)))?;

        let formula = &self.abstraction.statements[obligation.statement].formula;
        let query = self.negation_of(obligation, method);
        let core =
            self.session.refute(&formula.variables, &query, premises, method == Method::Models)?;
        let is_discharged = core.is_some();
        self.cores.extend(core.map(|core| (obligation, core)));
        Ok(is_discharged)
    }

    /// Returns the formula that an obligation fails, with the further facts of a method.
    fn negation_of(&self, obligation: Obligation, method: Method) -> Term {
        let Abstraction { statements, transitions, assumed_at_start, .. } = self.abstraction;
        let Formula { variables, start, before, after, hints, .. } =
            &statements[obligation.statement].formula;
        let locations = variables.iter().filter(|variable| variable.ty == Ty::Loc);
        let mut locations: Vec<&Term> = locations.map(|variable| &variable.name).collect();
        let mut facts = match obligation.step {
            None => vec![assumed_at_start.clone(), start.not()],
            Some(step) => {
                let Transition { guard, event, location } = &transitions[step];
                locations.push(location);
                vec![guard.clone(), event.clone(), before.clone(), after[step].not()]
            }
        };
        let mention = &self.abstraction.mention_successors;
        facts.extend(locations.into_iter().map(|location| Term::apply(mention, [location])));
        if method == Method::Counting {
            facts.extend(self.abstraction.axioms_of_sizes.clone());
            facts.extend(obligation.step.map(|step| hints[step].clone()));
        }
        Term::all(facts)
    }
}
