//! Finds the guesses that the claims need, and that are inductive together.
//!
//! This is Houdini (Flanagan and Leino, 2001), but it begins with the claims, and checks a guess
//! only when it appears in an unsat core. If the lemmas so far do not discharge an obligation, the
//! solver receives all guesses up to a growing size, and the few that it needs become lemmas. If no
//! size suffices, the statement is rejected, and the statements that relied on it are checked
//! again.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use evc_ir::Ty;

use super::abstraction::{Abstraction, Formula, Origin, Transition};
use super::session::Session;
use crate::logic::term::Term;

/// A set of statements, by their indices.
type Statements = BTreeSet<usize>;

/// A proof obligation: initiation or consecution of a statement.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Obligation {
    statement: usize,
    /// The step that has to preserve the statement; `None` for initiation.
    step: Option<usize>,
}

/// The ways to query the solver.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Method {
    /// The solver instantiates quantifiers by their triggers.
    Triggers,
    /// As `Triggers`, but the query also includes the axioms about set sizes.
    Counting,
    /// As `Triggers`, but the solver also uses model-based quantifier instantiation (MBQI).
    Models,
}

/// The result of a search.
pub(super) struct Outcome {
    /// The indices of the guesses that became lemmas. Each comes after the lemmas that it needs,
    /// unless they need each other. If no claim was established, they still discharge some
    /// obligations of the claims.
    pub(super) lemmas: Vec<usize>,
    pub(super) progress: Progress,
    pub(super) work: u64,
}

/// A measure of how much a set of lemmas proves. A greater value is better.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Progress {
    /// The number of claims that follow from the lemmas.
    claims: usize,
    /// The number of the claims' obligations that the lemmas discharge.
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

    /// Tries to establish each claim, then minimises the lemmas and returns them.
    pub(super) fn find_lemmas(mut self) -> io::Result<Outcome> {
        let claims: Vec<usize> = self.statements_up_to_size(0).collect();
        self.adopted.extend(&claims);
        let mut goals = Vec::new();
        let mut established = Vec::new();
        for claim in claims.iter().copied() {
            let obligations = self.obligations_of(claim);
            if self.establish_goals(&obligations)? {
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
                goals.extend(self.establish_goals(&[obligation])?.then_some(obligation));
            }
        }
        // Minimising the lemmas is cheap, so it gets a budget even if the search has used up its
        // own.
        self.work_max = self.session.work + self.work_max / 4;
        let needed = self.minimise_lemmas(&goals, &established)?;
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

    /// Returns the size of `statement` if it is a guess, and 0 if it is a claim.
    fn size_of(&self, statement: usize) -> usize {
        match self.abstraction.statements[statement].origin {
            Origin::Claim => 0,
            Origin::Guess { size, .. } => size,
        }
    }

    fn statements_up_to_size(&self, size: usize) -> impl Iterator<Item = usize> {
        (0..self.abstraction.statements.len()).take_while(move |it| self.size_of(*it) <= size)
    }

    /// Returns the obligations of `statement`: initiation, and consecution for each step that may
    /// change it.
    fn obligations_of(&self, statement: usize) -> Vec<Obligation> {
        let Formula { before, after, .. } = &self.abstraction.statements[statement].formula;
        let steps = (0..after.len()).filter(|step| after[*step] != *before).map(Some);
        [None].into_iter().chain(steps).map(|step| Obligation { statement, step }).collect()
    }

    fn reject(&mut self, statement: usize) {
        self.adopted.remove(&statement);
        self.rejected.insert(statement);
    }

    /// Discharges `goals` and the obligations of all lemmas that they need. Returns whether it
    /// succeeded.
    fn establish_goals(&mut self, goals: &[Obligation]) -> io::Result<bool> {
        while self.has_work_left() {
            let Err(open) = self.statements_needed_for(goals, &self.adopted) else {
                return Ok(true);
            };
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

    /// Tries to discharge `obligation` with the adopted statements, or else adopts the smallest
    /// guesses that it needs. Returns whether it succeeded.
    fn discharge_with_guesses(&mut self, obligation: Obligation) -> io::Result<bool> {
        if self.try_discharge(obligation, &self.adopted.clone())? {
            return Ok(true);
        }
        // Triggers miss some instantiations of a constraint, such as those for a ring of one node.
        if self.query_obligation(obligation, &Statements::new(), Method::Models)? {
            return Ok(true);
        }
        // No lemma helps in the initial state.
        if obligation.step.is_none() {
            return Ok(false);
        }
        let mut premises = self.adopted.clone();
        for size in 1..=self.size_of(self.abstraction.statements.len() - 1) {
            let known = premises.len();
            premises
                .extend(self.statements_up_to_size(size).filter(|it| !self.rejected.contains(it)));
            if premises.len() > known && self.try_discharge(obligation, &premises)? {
                self.adopt_core_of(obligation)?;
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Adopts the guesses in the unsat core of `obligation`, after removing those that the
    /// obligation does not need.
    fn adopt_core_of(&mut self, obligation: Obligation) -> io::Result<()> {
        let new = &self.cores[&obligation] - &self.adopted;
        for guess in new.into_iter().rev() {
            let mut others = &self.cores[&obligation] | &self.adopted;
            if others.remove(&guess) {
                self.try_discharge(obligation, &others)?;
            }
        }
        self.adopted.extend(&self.cores[&obligation]);
        Ok(())
    }

    /// Returns a minimal list of the statements that the discharged `goals` need, in proof order.
    /// No guess is redundant, unless the work ran out before that could be checked.
    fn minimise_lemmas(
        &mut self,
        goals: &[Obligation],
        claims: &[usize],
    ) -> io::Result<Vec<usize>> {
        // An earlier claim may have relied on a later one that was rejected.
        let Some(mut needed) = self.find_sufficient_statements(goals, &self.adopted.clone())?
        else {
            return Ok(Vec::new());
        };
        let guesses: Statements =
            needed.iter().copied().filter(|it| self.size_of(*it) > 0).collect();
        for guess in guesses.into_iter().rev() {
            let mut others: Statements = needed.iter().chain(claims).copied().collect();
            if others.remove(&guess)
                && let Some(fewer) = self.find_sufficient_statements(goals, &others)?
            {
                needed = fewer;
            }
        }
        Ok(needed)
    }

    /// Tries to discharge `goals` using only the `allowed` statements. On success, returns the
    /// statements that were needed.
    fn find_sufficient_statements(
        &mut self,
        goals: &[Obligation],
        allowed: &Statements,
    ) -> io::Result<Option<Vec<usize>>> {
        loop {
            match self.statements_needed_for(goals, allowed) {
                Ok(needed) => return Ok(Some(needed)),
                Err(open) if self.has_work_left() && self.try_discharge(open, allowed)? => {}
                Err(_) => return Ok(None),
            }
        }
    }

    /// Returns the `allowed` statements that `goals` need, directly or indirectly, each after its
    /// own dependencies. The error is an obligation that has not yet been discharged from
    /// `allowed`.
    fn statements_needed_for(
        &self,
        goals: &[Obligation],
        allowed: &Statements,
    ) -> Result<Vec<usize>, Obligation> {
        let mut needed = Vec::new();
        self.visit_cores(goals, allowed, &mut Statements::new(), &mut needed)?;
        Ok(needed)
    }

    /// Appends to `needed`, in post-order, the statements that the unsat cores of `obligations`
    /// lead to. Fails with the first obligation that has no core within `allowed`.
    fn visit_cores(
        &self,
        obligations: &[Obligation],
        allowed: &Statements,
        visited: &mut Statements,
        needed: &mut Vec<usize>,
    ) -> Result<(), Obligation> {
        // Check all obligations of a statement before those of its lemmas, because work on the
        // lemmas is wasted if the statement is rejected.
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

    /// Tries to discharge `obligation` from `premises`, first with triggers alone and then with the
    /// axioms about set sizes. Records the unsat core, and returns whether it succeeded.
    ///
    /// The size axioms create a witness for each pair of sets. A statement that counts in its
    /// premise would apply to each witness, and create further sets. So no query contains both.
    fn try_discharge(&mut self, obligation: Obligation, premises: &Statements) -> io::Result<bool> {
        let Abstraction { statements, axioms_of_sizes, .. } = self.abstraction;
        if self.query_obligation(obligation, premises, Method::Triggers)? {
            return Ok(true);
        }
        let uncounted = premises.iter().copied().filter(|it| !statements[*it].formula.counts);
        Ok(axioms_of_sizes.is_some()
            && self.query_obligation(obligation, &uncounted.collect(), Method::Counting)?)
    }

    /// Sends one query for `obligation`, using `method`. Returns whether the obligation was
    /// discharged, and if so records the unsat core.
    fn query_obligation(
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
        let query = self.negated_obligation(obligation, method);
        let core = self.session.try_refute(
            &formula.variables,
            &query,
            premises,
            method == Method::Models,
        )?;
        let is_discharged = core.is_some();
        self.cores.extend(core.map(|core| (obligation, core)));
        Ok(is_discharged)
    }

    /// Returns the formula that `obligation` fails, together with the additional facts that
    /// `method` needs.
    fn negated_obligation(&self, obligation: Obligation, method: Method) -> Term {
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
