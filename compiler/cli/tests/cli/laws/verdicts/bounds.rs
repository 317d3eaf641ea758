//! A bound on states: the verdicts inside it against the definition on all runs, and against the
//! verdicts without it.

use super::case::{Case, Compared};
use super::laws::Relation;
use super::oracle::INSIDE;
use super::relations::{self, VERIFIED, VIOLATED, verdict};
use super::verification::Verification;
use super::witnesses;

/// Makes all comparisons for a protocol with the conditions of [`evc_random::add_heads`]. Returns
/// the verdicts, each after the name of its comparison.
pub fn compare(unbounded: &Case) -> Compared<Vec<String>> {
    let bounded = &unbounded.variant(unbounded.input.bounded_by("inside"), "bounded");
    let uncut = &unbounded.variant(unbounded.input.bounded_by("anywhere"), "uncut");
    let honest = unbounded.input.honest().bounded_by("inside");
    let searched = &unbounded.variant(honest.clone(), "searched");
    let mixed = honest.with("--search", "mixed").with("--runs", "12").with("--calm", "40");
    let sampled = honest.with("--runs", "20");
    let relate = |first: &Case, second: &Case, relation| -> Compared<Vec<String>> {
        let verdicts = relations::compare(first, second, relation)?;
        Ok(verdicts.into_iter().map(str::to_owned).collect())
    };
    let comparisons = [
        ("definition", witnesses::verdicts(bounded)),
        ("a bound that is always true", relate(unbounded, uncut, Relation::Same)),
        ("no bound", relate(bounded, unbounded, Relation::MoreRuns)),
        ("mixed runs", relate(searched, &unbounded.variant(mixed, "mixed"), Relation::Same)),
        ("random runs", relate(searched, &unbounded.variant(sampled, "sampled"), Relation::Same)),
        ("cut states", compare_count_of_cut_states(bounded)),
    ];
    let mut words = Vec::new();
    for (name, compared) in comparisons {
        let verdicts = compared
            .map_err(|difference| format!("{name}: {difference}\n  {}", bounded.command(&[])))?;
        words.extend(verdicts.iter().map(|word| format!("{name}: {word}")));
    }
    Ok(words)
}

/// Checks that a search which cuts no state verifies the invariant with the text of the bound, and
/// that no other search does.
fn compare_count_of_cut_states(bounded: &Case) -> Compared<Vec<String>> {
    let verification = Verification::new(bounded, &[])?;
    let inside = verification.reference.claim(INSIDE).expect("the text has this invariant");
    let word = verdict(&verification.search(&[inside])?);
    // An assumption restricts the invariant, but not the bound.
    if word != VERIFIED && word != VIOLATED || witnesses::is_assumed(bounded) {
        return Ok(Vec::new());
    }
    // A search without claims does not end at the first violation.
    let findings = verification.search(&[])?;
    match (word, findings.cut_states) {
        (VERIFIED, Some(count @ 1..)) => Err(format!("{INSIDE} holds, but {count} states are cut")),
        (VIOLATED, Some(0)) if verdict(&findings) == VERIFIED => {
            Err(format!("{INSIDE} is violated, but no state is cut"))
        }
        _ => Ok(vec![word.to_owned()]),
    }
}
