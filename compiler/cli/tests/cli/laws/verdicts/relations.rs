//! The check of laws: both verifications of an instance, claim by claim.

use evc_random::variants;
use evc_reference::Claim;
use evc_runtime::rng::Rng;
use evc_verify::{Conclusion, End, Findings, Found};

use super::case::{Case, Compared};
use super::laws::{Input, Instance, LAWS, LIAR, Law, Relation};
use super::verification::Verification;

/// The number of laws that are drawn for each protocol.
const LAWS_DRAWN: usize = 3;

/// The only reason why an upgrade of a random protocol may be refused, in its two wordings.
const UNSTORABLE: [&str; 2] = ["contains functions or messages", "contains messages, so it cannot"];

/// The instances of some random laws for a protocol.
pub fn draw(input: &Input, seed: u64) -> Vec<(Law, Instance)> {
    let rng = &mut Rng::new(!seed);
    let mut laws: Vec<Law> =
        (0..LAWS_DRAWN).map(|_| LAWS[rng.below(LAWS.len() as u64) as usize]).collect();
    laws.push(LIAR);
    laws.into_iter().filter_map(|law| Some((law, (law.instance)(input, rng)?))).collect()
}

/// Checks some laws for a protocol. Returns the law and the verdicts for each comparison.
pub fn check(case: &Case) -> Compared<Vec<String>> {
    let mut words = Vec::new();
    for (at, (law, instance)) in draw(&case.input, case.seed).into_iter().enumerate() {
        let Instance { first, second, relation } = instance;
        let first = case.variant(first, &format!("{at}-first"));
        let second = case.variant(second, &format!("{at}-second"));
        let verdicts = compare(&first, &second, relation).map_err(|difference| {
            let commands = [&first, &second].map(|case| case.command(&[]));
            format!("{}: {difference}\n  {}", law.name, commands.join("\n  "))
        })?;
        words.extend(verdicts.into_iter().map(|verdict| format!("{}: {verdict}", law.name)));
    }
    Ok(words)
}

/// Compares the verdicts on each claim. Returns the second verdict wherever the first restricts it.
fn compare(first: &Case, second: &Case, relation: Relation) -> Compared<Vec<&'static str>> {
    let prepare = |case: &Case| match Verification::new(case, &[]) {
        Err(why) if UNSTORABLE.iter().any(|reason| why.contains(reason)) => Ok(None),
        prepared => prepared.map(Some),
    };
    let Some((first, second)) = prepare(first)?.zip(prepare(second)?) else {
        return Ok(vec!["refused"]);
    };
    let is_idle = |claim: &Claim| second.reference.name(*claim).starts_with(variants::IDLE_COPY);
    let counterparts = second.claims.iter().copied().filter(|claim| !is_idle(claim));
    let mut pairs: Vec<(Claim, Claim)> = first.claims.iter().copied().zip(counterparts).collect();
    if relation == Relation::Goal {
        pairs = vec![(first.reference.claim("avoided").expect("it is defined"), second.claims[0])];
    }
    let mut verdicts = Vec::new();
    for (claim, counterpart) in pairs {
        let name = first.reference.name(claim);
        if matches!(relation, Relation::Liar(_)) && !name.starts_with("local") {
            continue;
        }
        let own = first.search(&[claim])?;
        let is_restricted = match (verdict(&own), relation) {
            (OPEN, _) => false,
            (_, Relation::Same | Relation::Goal) => true,
            (VIOLATED, _) => own.found.as_ref().is_some_and(|found| carries_over(found, relation)),
            _ => false,
        };
        if !is_restricted {
            continue;
        }
        let other = second.search(&[counterpart])?;
        let both = [verdict(&own), verdict(&other)];
        // Random runs also try the values that a search has not met.
        let is_further_value = second.scope.bounds.runs > 0 && own.claims[0].status.is_sampled();
        if both[1] != OPEN && both[0] != both[1] && !is_further_value {
            return Err(format!("{name} is first {}, then {}", both[0], both[1]));
        }
        verdicts.push(both[1]);
    }
    Ok(verdicts)
}

/// Whether the second verification has a counterexample like that of the first.
fn carries_over(found: &Found, relation: Relation) -> bool {
    let (_, violation) = found.claim.as_ref().expect("it violates a claim");
    match relation {
        Relation::Same | Relation::Goal | Relation::MoreRuns => true,
        Relation::MorePrefixes => found.end == End::Any,
        Relation::Liar(liar) => {
            violation.sightings.iter().all(|sighting| sighting.event.loc.name() != liar)
        }
    }
}

pub const VERIFIED: &str = "verified";
pub const VIOLATED: &str = "violated";
const OPEN: &str = "open";

/// The verdict of a search for one claim. A vacuous claim counts as verified: a proof for any
/// network may find that it applies where a search does not.
pub fn verdict(findings: &Findings) -> &'static str {
    match findings.conclusion() {
        Conclusion::Verified | Conclusion::Vacuous => VERIFIED,
        _ if findings.found.as_ref().is_some_and(|found| found.claim.is_some()) => VIOLATED,
        _ => OPEN,
    }
}
