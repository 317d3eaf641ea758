//! Comparisons of verdicts with those that the definition of the language gives on single runs.

use evc_driver::Analysis;
use evc_interp::Message;
use evc_prove::prove;
use evc_reference::{Claim, Reference};
use evc_runtime::rng::Rng;
use evc_search::{Choice, Keeping, Lie, Network, Stops};
use evc_solver::{Control, Program, Solver, Task, Verdict};
use evc_verify::{End, Environment, Findings, Length, Lying, Scope, Status};

use super::case::{Case, Compared};
use super::input::Input;
use super::oracle::{Runs, Witness, random_traces};
use super::relations::{VIOLATED, verdict};
use super::translation;
use super::verification::{Verification, told};

/// The options of a search without reductions.
pub const PLAIN: &[&str] = &["--plain"];

/// What the runs of a protocol say of a claim.
struct Witnesses {
    /// The runs in the environment of the search.
    own: Witness,
    /// Whether these are all such runs.
    is_whole: bool,
    /// Runs with further duplicates and a crash.
    harsh: Witness,
}

/// Compares the verdicts on all claims, and returns them.
pub fn verdicts(case: &Case) -> Compared<Vec<String>> {
    let reduced = Verification::new(case, &[])?;
    let plain = Verification::new(case, PLAIN)?;
    let Verification { scope: Scope { deployment, bounds, .. }, reference, claims, .. } = &reduced;
    let program = reduced.program()?;
    let rng = &mut Rng::new(case.seed);
    let mut runs =
        |network| Runs::new(deployment, &program, network, &bounds.stops, rng).map_err(told);
    let own = runs(bounds.lossy())?;
    let is_whole = own.is_whole;
    let harsh = runs(Network { duplicate: 2, crash: 1, ..Network::RELIABLE })?;
    let witnesses = own.judge(reference, claims).into_iter().zip(harsh.judge(reference, claims));
    let mut alone = Vec::new();
    let mut words = Vec::new();
    for (claim, (own, harsh)) in claims.iter().zip(witnesses) {
        let witnesses = Witnesses { own, is_whole, harsh };
        let agrees = |findings: &Findings| witnesses.agree(findings, case, bounds.keeping);
        let findings = reduced.search(&[*claim])?;
        let mut compared = agrees(&findings);
        // If these are not all possible runs, only another search can confirm a verdict.
        if !is_whole || words.len() % 4 == 0 {
            let plain = plain.search(&[*claim])?;
            compared = compared
                .and_then(|()| agrees(&plain))
                .and_then(|()| same_verdict(&findings, &plain));
        }
        compared.map_err(|difference| format!("{}: {difference}", reference.name(*claim)))?;
        words.push(match &findings.claims[0].status {
            Status::NotEvaluated(reason) => format!("not evaluated: {}", cause(reason)),
            status if is_whole => format!("{}, all runs", word(status)),
            status => format!("{}, some runs", word(status)),
        });
        alone.push(findings.claims[0].status.clone());
    }
    for (own, alone) in reduced.search(claims)?.claims.iter().zip(alone) {
        if contradict(&own.status, &alone) {
            let both = [word(&own.status), word(&alone)];
            return Err(format!("{}: together and alone {both:?}", reference.name(own.claim)));
        }
    }
    Ok(words)
}

/// Compares the verdicts of the definition and of searches with the known truth of each claim, and
/// returns those of the search with reductions.
pub fn truths(case: &Case) -> Compared<Vec<String>> {
    let reduced = Verification::new(case, &[])?;
    let plain = Verification::new(case, PLAIN)?;
    let Verification { scope: Scope { deployment, bounds, .. }, reference, claims, .. } = &reduced;
    let rng = &mut Rng::new(case.seed);
    let runs = Runs::new(deployment, &reduced.program()?, bounds.lossy(), &bounds.stops, rng);
    let witnesses = runs.map_err(told)?.judge(reference, claims);
    let truths = case.input.protocol.truths.as_ref().expect("the generator knows them");
    let mut words = Vec::new();
    for ((claim, witness), holds) in claims.iter().zip(witnesses).zip(truths) {
        let wrong =
            |verdict: &str| Err(format!("{} is {holds}, but {verdict}", reference.name(*claim)));
        match witness {
            Witness { complete: Some(_), .. } if *holds => return wrong("a run violates it"),
            Witness { complete: None, is_decided: true, .. } if !holds => {
                return wrong("all runs fulfil it");
            }
            _ => {}
        }
        for (verification, is_reduced) in [(&reduced, true), (&plain, false)] {
            let findings = verification.search(&[*claim])?;
            let status = &findings.claims[0].status;
            let verdict = if status.is_sampled() { SAMPLED } else { word(status) };
            if matches!(
                (holds, verdict),
                (true, "violated") | (false, "held" | "vacuous" | SAMPLED)
            ) {
                return wrong(&format!("{verdict}; with reductions: {is_reduced}"));
            }
            words.extend(is_reduced.then(|| verdict.to_owned()));
        }
    }
    translations(case)?;
    Ok(words)
}

/// Compares what residuals and the definition say of single runs, and returns the verdicts.
pub fn translations(case: &Case) -> Compared<Vec<String>> {
    let verification = Verification::new(case, &[])?;
    let Verification { scope: Scope { deployment, .. }, reference, claims, .. } = &verification;
    // A later event can make an assumption false again, which a search does not wait for.
    if is_assumed(case) || !deployment.liars.is_empty() {
        return Ok(Vec::new());
    }
    let traces = random_traces(deployment, &verification.program()?, &mut Rng::new(case.seed));
    let traces = traces.map_err(told)?;
    let mut words = Vec::new();
    for claim in claims {
        let compare = |own: &Reference| translation::compare(deployment, own, *claim, &traces);
        words.extend(reference.at_ease(compare)?.into_iter().map(str::to_owned));
    }
    Ok(words)
}

/// Checks that neither a run nor a search violates a proved claim, and returns the verdicts.
pub fn proofs(case: &Case) -> Compared<Vec<String>> {
    let mut protocol = case.input.protocol.clone();
    protocol.options = ["--dup", "2", "--allow-faults"].map(str::to_owned).into();
    let verification = Verification::new(&case.variant(Input::new(protocol), "honest"), &[])?;
    let Verification { scope: Scope { deployment, bounds, .. }, reference, claims, .. } =
        &verification;
    let Analysis { hir, sources, file, .. } = &deployment.analysis;
    let task = Task { hir, sources, file: *file, proof: None, selected: &[] };
    let solver = &mut Solver::start(Program::Z3).expect("the test has found it");
    let findings = prove(&task, solver, &Control::QUIET).map_err(|error| format!("{error:?}"))?;

    let rng = &mut Rng::new(case.seed);
    let runs =
        Runs::new(deployment, &verification.program()?, bounds.network, &Stops::default(), rng);
    let witnesses = runs.map_err(told)?.judge(reference, claims);
    let mut words = Vec::new();
    for (claim, witness) in claims.iter().zip(witnesses) {
        let name = reference.name(*claim);
        let judgement = findings.judgements.iter().find(|own| own.name == name);
        let word = match (&judgement.expect("each claim has a verdict").verdict, witness.prefix) {
            (Verdict::Proved | Verdict::Vacuous | Verdict::NoStep, Some(run)) => {
                let run = run.to_json_lines();
                return Err(format!("{name} is proved, and this run violates it:\n{run}"));
            }
            (Verdict::Proved | Verdict::Vacuous | Verdict::NoStep, None) => {
                if verdict(&verification.search(&[*claim])?) == VIOLATED {
                    return Err(format!("{name} is proved, and a search violates it"));
                }
                "proved"
            }
            (Verdict::NotEvaluated(_), _) => "not evaluated",
            (_, Some(_)) => "violated",
            (_, None) => OPEN,
        };
        words.push(word.to_owned());
    }
    Ok(words)
}

/// Whether the specification has an assumption.
pub fn is_assumed(case: &Case) -> bool {
    case.input.protocol.specification.contains("assume ")
}

impl Witnesses {
    /// Compares the verdict of a search with those on the runs.
    fn agree(&self, findings: &Findings, case: &Case, keeping: Keeping) -> Compared {
        let Self { own, is_whole, harsh } = self;
        let judgement = &findings.claims[0];
        let counterexample = match judgement.environment {
            Environment::AnyNetwork => own.prefix.as_ref().or(harsh.prefix.as_ref()),
            Environment::Searched => own.prefix.as_ref(),
            Environment::CompleteRuns if keeping == Keeping::Possible => None,
            Environment::CompleteRuns => own.complete.as_ref(),
        };
        // An assumption speaks of the run so far, so a later event can excuse a violation.
        // And a prefix may have no complete run inside a bound.
        let has_bound = case.input.protocol.configuration.contains("\nbound = ");
        let counts_prefixes = is_assumed(case) || has_bound;
        let is_violated = own.complete.is_some() || counts_prefixes && own.prefix.is_some();
        let is_property = matches!(judgement.claim, Claim::Property(_));
        match (word(&judgement.status), counterexample) {
            (verdict @ ("held" | "vacuous"), Some(run)) => {
                Err(format!("it is {verdict}, and this run violates it:\n{}", run.to_json_lines()))
            }
            ("violated", _) if *is_whole && !is_violated && own.is_decided => {
                Err("it is violated, but no run violates it".to_owned())
            }
            ("vacuous", _) if own.applies && is_property => {
                Err("it is vacuous, but applies to a run".to_owned())
            }
            ("held", _) if *is_whole && own.is_vacuous && own.is_decided => {
                Err("it holds, but applies to no run".to_owned())
            }
            _ => Ok(()),
        }
    }
}

/// The word for all verdicts that say nothing.
const OPEN: &str = "open";

/// The word for a verdict on only some values of a type.
const SAMPLED: &str = "held for the values that occur";

fn word(status: &Status) -> &'static str {
    match status {
        Status::Held(_) => "held",
        Status::Vacuous(_) | Status::Unsupposed(_) => "vacuous",
        Status::Violated => "violated",
        Status::Covered | Status::Unasked | Status::NotEvaluated(_) => OPEN,
    }
}

/// Whether two verdicts on a claim exclude each other. A verdict that names the values for which it
/// holds does not exclude a violation: a random run also tries the values that other claims
/// observe.
fn contradict(one: &Status, other: &Status) -> bool {
    let words = [word(one), word(other)];
    let is_further_value = words.contains(&"violated") && (one.is_sampled() || other.is_sampled());
    words[0] != words[1] && !words.contains(&OPEN) && !is_further_value
}

/// The beginning of the reason for which a claim is not evaluated, without its place.
fn cause(reason: &str) -> String {
    let reason = reason
        .strip_prefix("f.evml:")
        .map_or(reason, |rest| rest.trim_start_matches(|own: char| !own.is_alphabetic()));
    reason.split(' ').take(8).collect::<Vec<_>>().join(" ")
}

/// Compares the verdicts with and without reductions, and the lengths of shortest counterexamples.
pub fn same_verdict(reduced: &Findings, plain: &Findings) -> Compared {
    let words = [reduced, plain].map(|findings| word(&findings.claims[0].status));
    let lengths = [reduced, plain].map(|findings| {
        let found = findings.found.as_ref().filter(|found| found.length == Length::Shortest);
        let found = found.filter(|found| !matches!(found.end, End::Repeated { .. }))?;
        Some((found.end, found.choices.len()))
    });
    match lengths {
        _ if follows_from_further_lies(reduced, plain) => Ok(()),
        _ if has_more_places(reduced, plain) || has_more_places(plain, reduced) => Ok(()),
        _ if contradict(&reduced.claims[0].status, &plain.claims[0].status) => {
            Err(format!("with and without reductions {words:?}"))
        }
        [Some(one), Some(other)] if one.0 == other.0 && one.1 != other.1 => {
            Err(format!("shortest counterexamples with and without reductions: {lengths:?}"))
        }
        _ => Ok(()),
    }
}

/// Whether only the first findings cover lies with the values of other places. A limit may have
/// ended the search with these lies for the second.
pub fn has_more_places(one: &Findings, other: &Findings) -> bool {
    let places = [one, other].map(|it| it.lying.as_ref().map(Lying::uses_other_places));
    places == [Some(true), Some(false)]
}

/// Whether a verdict is due to lies that the plain search does not try: such lies are in the
/// counterexample, or may make a claim apply. Reductions take values from the analysis of single
/// processes, which finds more values than occur in runs.
pub fn follows_from_further_lies(reduced: &Findings, plain: &Findings) -> bool {
    let (Some(all), Some(tried)) = (&reduced.lies, &plain.lies) else { return false };
    let is_further = |told: &Lie<Message>| {
        !tried.all().iter().any(|(lie, _)| lie.to == told.to && tried.stands_for(lie, &told.msg))
    };
    match &reduced.found {
        Some(found) => {
            found.choices.iter().any(|choice| matches!(choice, Choice::Lie(lie) if is_further(lie)))
        }
        None => {
            word(&plain.claims[0].status) == "vacuous"
                && all.all().iter().any(|(lie, _)| is_further(lie))
        }
    }
}
