//! The stages of the search for invariants, from those that need few other facts to the lemmas.
//!
//! 1. Claims that say where a value comes from, with the places of their conclusions.
//! 2. Claims about one process, with guesses about states.
//! 3. The stability of the predicates of the proof, and guesses about locations.
//! 4. The lemmas, and all claims that are left.
//!
//! Places take many questions. So if other claims need the lemmas anyway, the first stage waits for
//! them, and is left out for the claims that follow from them.

use std::collections::BTreeSet;
use std::io;

use crate::attempts::{self, Method};
use crate::candidates::{Candidate, Origin};
use crate::claim::{Section, Source};
use crate::induction::{Failure, Induction};
use crate::problem::{Goal, Problem};

/// The choice of a method for each candidate of a proof.
struct Methods<'m> {
    goals: &'m [Goal],
    /// Whether the claims and the first lemmas are proved by the selection of premises. They are,
    /// unless the proof has stable predicates and counts no comprehension before it uses one.
    selects: bool,
}

impl<'m> Methods<'m> {
    fn new(candidates: &[Candidate], goals: &'m [Goal]) -> Self {
        let has_stable = candidates.iter().any(|it| matches!(it.section, Section::Stable(_)));
        let counts =
            candidates.iter().any(|it| it.section == Section::Plain && it.counted.is_some());
        Self { goals, selects: counts || !has_stable }
    }

    fn of(&self, candidate: &Candidate) -> &'static Method {
        let is_refinement =
            matches!(candidate.origin, Origin::Claim(goal) if self.goals[goal].is_refinement());
        match candidate.section {
            Section::Plain | Section::Claims if self.selects && !is_refinement => {
                &attempts::SELECTION
            }
            _ if self.goals.iter().any(Goal::is_refinement) => &attempts::COMPARISON,
            _ => &attempts::TRIGGERS,
        }
    }
}

/// The end of the search for invariants.
pub(crate) struct Search {
    /// The candidates that were dropped in the last stage, in that order.
    pub(crate) failures: Vec<Failure>,
    /// The predicates that a step may make false.
    pub(crate) unstable: Vec<Failure>,
    /// Whether the lemmas were tried.
    pub(crate) has_used_lemmas: bool,
}

/// Extends the invariants in stages until the selected claims are among them.
pub(crate) fn search(
    induction: &mut Induction<'_, '_>,
    problem: &Problem,
    is_selected: &dyn Fn(&Goal) -> bool,
) -> io::Result<Search> {
    let goals = &problem.goals;
    let predicates = &problem.translation.predicates;
    let candidates = induction.candidates;
    let methods = Methods::new(candidates, goals);
    let method = &|candidate: &Candidate| methods.of(candidate);
    let those = |is_wanted: &dyn Fn(Origin) -> bool| -> BTreeSet<usize> {
        (0..candidates.len()).filter(|number| is_wanted(candidates[*number].origin)).collect()
    };
    let wanted =
        those(&|origin| matches!(origin, Origin::Claim(goal) if is_selected(&goals[goal])));
    let local = those(&|origin| match origin {
        Origin::Claim(goal) | Origin::View(goal) => goals[goal].is_local,
        Origin::States => true,
        _ => false,
    });
    let mut unstable = Vec::new();
    let is_defined =
        |predicate: usize| matches!(predicates[predicate].source, Source::Definition(_));
    let placed: Vec<usize> = (0..predicates.len())
        .filter(|predicate| candidates.iter().any(|it| it.origin == Origin::Place(*predicate)))
        .collect();
    let has_places =
        |number: &usize| placed.iter().any(|it| concludes(goals, &candidates[*number], it));
    let needs_lemmas = |number: &usize| !has_places(number) && !local.contains(number);
    let waits = goals.iter().any(|goal| goal.is_lemma) && wanted.iter().any(needs_lemmas);
    if !waits {
        try_places(induction, goals, &placed)?;
    }
    if !wanted.is_subset(&induction.invariants) {
        induction.extend(&local, method, false)?;
    }
    if wanted.is_subset(&induction.invariants) {
        return Ok(Search { failures: Vec::new(), unstable, has_used_lemmas: false });
    }
    for atom in
        those(&|origin| matches!(origin, Origin::Stable(predicate) if is_defined(predicate)))
    {
        unstable.extend(induction.stabilise(atom)?);
    }
    let is_guessed =
        |origin| origin == Origin::Receipts || origin == Origin::Locations && methods.selects;
    induction.extend(&those(&is_guessed), method, false)?;
    let rest = those(&|origin| match origin {
        Origin::Claim(goal) | Origin::View(goal) | Origin::Stronger(goal) => {
            goals[goal].is_lemma || is_selected(&goals[goal])
        }
        _ => false,
    });
    if waits && !placed.is_empty() {
        let (waiting, others): (BTreeSet<usize>, _) = rest.iter().copied().partition(has_places);
        induction.extend(&others, method, true)?;
        induction.extend(&waiting, method, false)?;
        let is_open = |predicate: &usize| {
            let mut open = waiting.difference(&induction.invariants);
            open.any(|number| concludes(goals, &candidates[*number], predicate))
        };
        let open: Vec<usize> = placed.iter().copied().filter(is_open).collect();
        try_places(induction, goals, &open)?;
    }
    let failures = induction.extend(&rest, method, true)?;
    Ok(Search { failures, unstable, has_used_lemmas: true })
}

/// Extends the invariants by the places of some conclusions, and by their claims.
fn try_places(
    induction: &mut Induction<'_, '_>,
    goals: &[Goal],
    predicates: &[usize],
) -> io::Result<()> {
    let mut stable = Vec::new();
    for predicate in predicates {
        // The atoms are the first candidates.
        stable.extend(induction.stabilise(*predicate)?.is_none().then_some(*predicate));
    }
    let is_wanted = |candidate: &Candidate| {
        stable.iter().any(|predicate| {
            candidate.origin == Origin::Place(*predicate) || concludes(goals, candidate, predicate)
        })
    };
    let numbers = 0..induction.candidates.len();
    let wanted = numbers.filter(|number| is_wanted(&induction.candidates[*number])).collect();
    induction.extend(&wanted, &|_| &attempts::TRIGGERS, false).map(drop)
}

/// Whether a candidate is a view of a claim whose conclusion suggests the predicate with an index.
fn concludes(goals: &[Goal], candidate: &Candidate, predicate: &usize) -> bool {
    let (Origin::Claim(goal) | Origin::View(goal)) = candidate.origin else { return false };
    goals[goal].claim.iter().any(|claim| claim.conclusions.contains(predicate))
}
