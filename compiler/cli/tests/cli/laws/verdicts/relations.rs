//! The check of laws: both verifications of an instance, claim by claim.

use evc_random::variants;
use evc_reference::Claim;
use evc_runtime::rng::Rng;
use evc_verify::{Conclusion, End, Environment, Findings, Found, Shortcut};

use super::case::{Case, Compared};
use super::input::Input;
use super::laws::{GROWTH, Instance, LAWS, LIAR, Law, OF_SHORTCUTS, Relation, UNCHANGED};
use super::verification::Verification;
use super::witnesses::{follows_from_further_lies, has_more_places};
use super::{contexts, interruption, selections};

/// The number of laws that are drawn for each protocol.
const LAWS_DRAWN: usize = 3;

/// The only reason why an upgrade of a random protocol may be refused, in its two wordings.
pub const UNSTORABLE: [&str; 2] =
    ["contains functions or messages", "contains messages, so it cannot"];

/// The instances of some random laws for a protocol.
pub fn draw(input: &Input, seed: u64) -> Vec<(Law, Instance)> {
    let rng = &mut Rng::new(!seed);
    let mut laws: Vec<Law> =
        (0..LAWS_DRAWN).map(|_| LAWS[rng.below(LAWS.len() as u64) as usize]).collect();
    laws.push(LIAR);
    let instance = |law: Law| Some((law, contexts::add((law.instance)(input, rng)?, rng)));
    laws.into_iter().filter_map(instance).collect()
}

/// Checks some laws for a protocol. Returns the law and the verdicts for each comparison.
pub fn check(case: &Case) -> Compared<Vec<String>> {
    check_some(case, |_| true)
}

/// The same for those of the laws whose indices meet a condition.
pub fn check_some(case: &Case, is_wanted: impl Fn(usize) -> bool) -> Compared<Vec<String>> {
    let drawn = draw(&case.input, case.seed).into_iter().enumerate();
    check_instances(case, drawn.filter(|(at, _)| is_wanted(*at)))
}

/// The same for the two laws of upgrades that need a claim which depends on little else: on a
/// deadline, or on a value that one version cannot express.
pub fn check_upgrades(case: &Case) -> Compared<Vec<String>> {
    let rng = &mut Rng::new(!case.seed);
    let instance = |law: Law| Some((law, (law.instance)(&case.input, rng)?));
    check_instances(case, [UNCHANGED, GROWTH].into_iter().filter_map(instance).enumerate())
}

/// The same for the laws of shortcuts, each in some random contexts.
pub fn check_shortcuts(case: &Case) -> Compared<Vec<String>> {
    let rng = &mut Rng::new(!case.seed);
    let instance = |law: Law| Some((law, contexts::add((law.instance)(&case.input, rng)?, rng)));
    check_instances(case, OF_SHORTCUTS.into_iter().filter_map(instance).enumerate())
}

/// The same for some instances, each with its index and its law.
pub fn check_instances(
    case: &Case,
    instances: impl IntoIterator<Item = (usize, (Law, Instance))>,
) -> Compared<Vec<String>> {
    let mut words = Vec::new();
    for (at, (law, instance)) in instances {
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
pub fn compare(first: &Case, second: &Case, relation: Relation) -> Compared<Vec<&'static str>> {
    let seed = first.seed;
    let command = second;
    let prepare = |case: &Case| match Verification::new(case, &[]) {
        Err(why) if UNSTORABLE.iter().any(|reason| why.contains(reason)) => Ok(None),
        prepared => prepared.map(Some),
    };
    let Some((first, second)) = prepare(first)?.zip(prepare(second)?) else {
        return Ok(vec!["refused"]);
    };
    if relation == Relation::Selected {
        return selections::compare(&first, command);
    }
    let running = |Verification { reference, claims, .. }: &Verification| {
        let is_idle = |claim: &Claim| reference.name(*claim).starts_with(variants::IDLE_COPY);
        claims.iter().copied().filter(|claim| !is_idle(claim)).collect::<Vec<_>>()
    };
    let mut pairs: Vec<(Claim, Claim)> =
        running(&first).into_iter().zip(running(&second)).collect();
    if relation == Relation::Goal {
        pairs = vec![(first.reference.claim("avoided").expect("it is defined"), second.claims[0])];
    }
    let mut verdicts = Vec::new();
    for (claim, counterpart) in pairs {
        let name = first.reference.name(claim);
        if matches!(relation, Relation::Liar(_)) && !name.contains("local") {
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
        let others = match relation {
            Relation::Interrupted => interruption::findings(&second, counterpart, seed)?,
            _ => vec![second.search(&[counterpart])?],
        };
        for other in &others {
            let both = [verdict(&own), verdict(other)];
            // Random runs also try the values that a search has not met.
            let is_further_value = second.scope.bounds.runs > 0
                && [&own, other].iter().any(|findings| findings.claims[0].status.is_sampled());
            let is_further_lie =
                needs_further_lies(&own, other, &second) || needs_further_lies(other, &own, &first);
            if both[1] != OPEN && both[0] != both[1] && !is_further_value && !is_further_lie {
                return Err(format!("{name} is first {}, then {}", both[0], both[1]));
            }
            if relation == Relation::Same
                && let Some((was, is)) = is_vacuous(&own).zip(is_vacuous(other))
                && was != is
            {
                let conclusions = [own.conclusion(), other.conclusion()];
                return Err(format!("{name} is vacuous in only one search: {conclusions:?}"));
            }
        }
        verdicts.push(verdict(&others[0]));
    }
    Ok(verdicts)
}

/// Whether a claim that holds is vacuous. `None` if the findings may come from more than the runs
/// of the system: a proof for any network, or a further lie, can make a claim apply.
fn is_vacuous(findings: &Findings) -> Option<bool> {
    let is_exact =
        findings.claims[0].environment != Environment::AnyNetwork && findings.lies.is_none();
    (is_exact && verdict(findings) == VERIFIED)
        .then(|| findings.conclusion() == Conclusion::Vacuous)
}

/// Whether a counterexample needs lies that the other findings say they do not cover.
fn needs_further_lies(violated: &Findings, other: &Findings, of: &Verification) -> bool {
    let is_plain = of.scope.bounds.shortcuts.is_disjoint(&Shortcut::optional());
    verdict(violated) == VIOLATED
        && (has_more_places(violated, other)
            || is_plain && follows_from_further_lies(violated, other))
}

/// Whether the second verification has a counterexample like that of the first.
fn carries_over(found: &Found, relation: Relation) -> bool {
    let (_, violation) = found.claim.as_ref().expect("it violates a claim");
    match relation {
        Relation::Same | Relation::Goal | Relation::Interrupted | Relation::MoreRuns => true,
        Relation::Selected => unreachable!("it compares whole commands"),
        Relation::MorePrefixes => found.end == End::Any,
        Relation::Liar(liar) => {
            violation.sightings.iter().all(|sighting| sighting.event.loc.name() != liar)
        }
    }
}

pub const VERIFIED: &str = "verified";
pub const VIOLATED: &str = "violated";
const OPEN: &str = "open";

/// The verdict of a search for one claim. A vacuous claim counts as verified; [`is_vacuous`] tells
/// the two apart.
pub fn verdict(findings: &Findings) -> &'static str {
    match findings.conclusion() {
        Conclusion::Verified | Conclusion::Vacuous => VERIFIED,
        _ if findings.found.as_ref().is_some_and(|found| found.claim.is_some()) => VIOLATED,
        _ => OPEN,
    }
}
