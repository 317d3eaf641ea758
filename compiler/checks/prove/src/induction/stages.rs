//! Searches for invariants in stages, starting with those that need few other facts and ending with
//! the lemmas.
//!
//! 1. Claims that say where a value comes from, with guesses about access paths.
//! 2. Claims about one process, with guesses about states.
//! 3. The stability of the predicates of the proof, and guesses about locations.
//! 4. The lemmas, and all claims that are left.
//! 5. If a lemma or claim fails in a proof with a ranking: the links, and then the fourth stage
//!    again.
//!
//! Access paths take many queries. So if other claims need the lemmas anyway, the first stage is
//! postponed until the lemmas are proved, and skipped for the claims that follow from them.

use std::collections::BTreeSet;
use std::io;

use crate::claim::{Section, Source};
use crate::induction::method::Method;
use crate::induction::method::selection::{LINKS, SELECTION};
use crate::induction::method::triggers::{COMPARISON, TRIGGERS};
use crate::induction::{Failure, Induction};
use crate::invariants::candidates::{Candidate, Origin};
use crate::theory::problem::{Conjecture, Problem};

/// Chooses the proof method for each candidate.
struct Methods<'m> {
    conjectures: &'m [Conjecture],
    /// Whether [`SELECTION`] is used for the claims and for the lemmas of the first section. This
    /// is false only if the proof has stable predicates and counts no comprehension before it first
    /// uses such a predicate.
    selects: bool,
}

impl<'m> Methods<'m> {
    fn new(candidates: &[Candidate], conjectures: &'m [Conjecture]) -> Self {
        let has_stable = candidates.iter().any(|it| matches!(it.section, Section::Stable(_)));
        let counts =
            candidates.iter().any(|it| it.section == Section::Plain && it.counted.is_some());
        Self { conjectures, selects: counts || !has_stable }
    }

    fn method_for(&self, candidate: &Candidate) -> &'static Method {
        let is_refinement =
            matches!(candidate.origin, Origin::Claim(at) if self.conjectures[at].is_refinement());
        match candidate.section {
            Section::Plain | Section::Claims if self.selects && !is_refinement => &SELECTION,
            _ if self.conjectures.iter().any(Conjecture::is_refinement) => &COMPARISON,
            _ => &TRIGGERS,
        }
    }
}

/// The result of the search for invariants.
pub(crate) struct Search {
    /// The candidates that were dropped in the last stage, in that order.
    pub(crate) failures: Vec<Failure>,
    /// The predicates that a step may make false.
    pub(crate) unstable: Vec<Failure>,
    /// Whether the search went on to try the lemmas.
    pub(crate) has_used_lemmas: bool,
}

/// Extends the invariants in stages until they include the selected claims. If `is_alone`, the
/// selected claims may also assume the other claims.
pub(crate) fn search_for_invariants(
    induction: &mut Induction<'_, '_>,
    problem: &Problem,
    is_selected: &dyn Fn(&Conjecture) -> bool,
    is_alone: bool,
) -> io::Result<Search> {
    let conjectures = &problem.conjectures;
    let predicates = &problem.translation.predicates;
    let candidates = induction.candidates;
    let methods = Methods::new(candidates, conjectures);
    let method = &|candidate: &Candidate| methods.method_for(candidate);
    let those = |is_wanted: &dyn Fn(Origin) -> bool| -> BTreeSet<usize> {
        (0..candidates.len()).filter(|number| is_wanted(candidates[*number].origin)).collect()
    };
    let wanted =
        those(&|origin| matches!(origin, Origin::Claim(at) if is_selected(&conjectures[at])));
    let local = those(&|origin| match origin {
        Origin::Claim(conjecture) | Origin::View(conjecture) => conjectures[conjecture].is_local,
        Origin::States => true,
        _ => false,
    });
    let mut unstable = Vec::new();
    let is_defined =
        |predicate: usize| matches!(predicates[predicate].source, Source::Definition(_));
    let with_paths: Vec<usize> = (0..predicates.len())
        .filter(|predicate| candidates.iter().any(|it| it.origin == Origin::AccessPath(*predicate)))
        .collect();
    let has_paths = |number: &usize| {
        with_paths.iter().any(|it| concludes_predicate(conjectures, &candidates[*number], it))
    };
    let needs_lemmas = |number: &usize| !has_paths(number) && !local.contains(number);
    let waits =
        conjectures.iter().any(|conjecture| conjecture.is_lemma) && wanted.iter().any(needs_lemmas);
    if !waits {
        try_access_path_guesses(induction, conjectures, &with_paths)?;
    }
    if !wanted.is_subset(&induction.invariants) {
        induction.add_inductive_subset(&local, method, false)?;
    }
    if wanted.is_subset(&induction.invariants) {
        return Ok(Search { failures: Vec::new(), unstable, has_used_lemmas: false });
    }
    for atom in
        those(&|origin| matches!(origin, Origin::Stable(predicate) if is_defined(predicate)))
    {
        unstable.extend(induction.prove_stable(atom)?);
    }
    let is_guessed =
        |origin| origin == Origin::Receipts || origin == Origin::Locations && methods.selects;
    induction.add_inductive_subset(&those(&is_guessed), method, false)?;
    let rest = those(&|origin| match origin {
        Origin::Claim(conjecture) | Origin::View(conjecture) | Origin::Stronger(conjecture) => {
            is_alone || conjectures[conjecture].is_lemma || is_selected(&conjectures[conjecture])
        }
        _ => false,
    });
    if waits && !with_paths.is_empty() {
        let (waiting, others): (BTreeSet<usize>, _) = rest.iter().copied().partition(has_paths);
        induction.add_inductive_subset(&others, method, true)?;
        if is_alone && wanted.is_subset(&induction.invariants) {
            return Ok(Search { failures: Vec::new(), unstable, has_used_lemmas: true });
        }
        induction.add_inductive_subset(&waiting, method, false)?;
        let is_open = |predicate: &usize| {
            let mut open = waiting.difference(&induction.invariants);
            open.any(|number| concludes_predicate(conjectures, &candidates[*number], predicate))
        };
        let open: Vec<usize> = with_paths.iter().copied().filter(is_open).collect();
        try_access_path_guesses(induction, conjectures, &open)?;
    }
    let mut failures = induction.add_inductive_subset(&rest, method, true)?;
    // The links would slow down the queries of a proof that does not need them.
    let links = those(&|origin| matches!(origin, Origin::Link(_)));
    let is_claim = |it: &Failure| matches!(candidates[it.candidate].origin, Origin::Claim(_));
    if !links.is_empty() && failures.iter().any(is_claim) {
        induction.add_inductive_subset(&links, &|_| &LINKS, false)?;
        failures = induction.add_inductive_subset(&rest, method, true)?;
    }
    Ok(Search { failures, unstable, has_used_lemmas: true })
}

/// Tries to prove the guesses about access paths for `predicates`, and the claims that conclude
/// these predicates.
fn try_access_path_guesses(
    induction: &mut Induction<'_, '_>,
    conjectures: &[Conjecture],
    predicates: &[usize],
) -> io::Result<()> {
    let mut stable = Vec::new();
    for predicate in predicates {
        // The stable atoms are the first candidates, so a predicate's index is also that of its
        // atom.
        stable.extend(induction.prove_stable(*predicate)?.is_none().then_some(*predicate));
    }
    let is_wanted = |candidate: &Candidate| {
        stable.iter().any(|predicate| {
            candidate.origin == Origin::AccessPath(*predicate)
                || concludes_predicate(conjectures, candidate, predicate)
        })
    };
    let numbers = 0..induction.candidates.len();
    let wanted = numbers.filter(|number| is_wanted(&induction.candidates[*number])).collect();
    induction.add_inductive_subset(&wanted, &|_| &TRIGGERS, false).map(drop)
}

/// Returns whether `candidate` is a claim, in any view, from whose conclusion `predicate` was
/// derived.
fn concludes_predicate(
    conjectures: &[Conjecture],
    candidate: &Candidate,
    predicate: &usize,
) -> bool {
    let (Origin::Claim(conjecture) | Origin::View(conjecture)) = candidate.origin else {
        return false;
    };
    conjectures[conjecture].claim.iter().any(|claim| claim.conclusions.contains(predicate))
}
