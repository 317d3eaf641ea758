//! The law of `--follow`: on an unchanged text, it takes the steps of `--replay`, and skips none.

use std::fs;
use std::path::PathBuf;

use evc_api::verify::{self, Report};
use evc_api::{Deployment, Disk, Plain, Specification, Trace, sim};
use evc_claims::{Automaton, Reading};
use evc_options::verify::Arguments;
use evc_reference::{Claim, Reference, Run, Verdict};
use evc_runtime::rng::Rng;
use evc_verify::{Bounds, Conclusion, End};

use super::case::{Case, Compared};
use super::laws::pick;
use super::verification::{Verification, told};
use super::witnesses::is_assumed;
use crate::laws::arguments::parse;

/// The number of simulated runs of each protocol, and their greatest number of steps.
const RUNS: u64 = 4;
const STEPS: u64 = 60;

/// The members of a line that show a kind of step, which the traces have to include.
pub const KINDS: [&str; 6] = ["action", "liar", "lost", "duplicated", "crashed", "recovered"];

/// The words for a violation that mixed runs find again, without a lie and with one.
pub const FOUND_AGAIN: &str = "found again";
pub const FOUND_AGAIN_WITH_LIE: &str = "found again with a lie";

/// The options with which `evc verify` follows a trace.
pub fn options(trace: &str) -> [&str; 6] {
    ["--search", "mixed", "--runs", "8", "--follow", trace]
}

/// Follows simulated runs and counterexamples. Returns the kinds of steps that they have.
pub fn check(case: &Case) -> Compared<Vec<String>> {
    let specification = Specification::load(Disk, &case.path("f.evml")).expect("it is sound");
    let deployment = &specification.configure(case.path("f.toml")).map_err(told)?;
    let rng = &mut Rng::new(!case.seed);
    let mut words = Vec::new();
    for seed in 0..RUNS {
        let report = evc_api::simulate(deployment, &with_failures(seed, rng), &Plain);
        words.extend(compare_with_replay(case, deployment, report.map_err(told)?.trace())?);
    }
    let verification = Verification::new(case, &[])?;
    let mixed =
        &Case::new(case.input.without("--search").without("--runs"), case.seed, &case.folder);
    for claim in &verification.claims {
        let Some(found) = verification.search(&[*claim])?.found else { continue };
        words.extend(compare_with_replay(case, deployment, &found.trace)?);
        // Mixed runs judge a safety claim on runs that may go on.
        let nodes = verification.scope.deployment.config.internal();
        let prefix = Run::of(&found.trace).expect("it was simulated").among(nodes).with_cut(true);
        let verdicts = verification.reference.judge(&prefix, &[*claim]);
        if found.end != End::Any || !matches!(verdicts[..], [Verdict::Violated(_)]) {
            continue;
        }
        // A mixed run goes on after the trace, and its later events may break an assumption.
        if is_assumed(case) || needs_other_order(&verification.reference, *claim) {
            continue;
        }
        if needs_replaying_liar(&verification, &found.trace) {
            continue;
        }
        let name = verification.reference.name(*claim);
        let path = case.path("trace.jsonl");
        let options = [&["--only", &name], &options(&path)[..]].concat();
        let report = follow_with_mixed_runs(mixed, deployment, &options)?;
        let findings = &report.cases()[0].findings;
        let followed = findings.followed.as_ref().expect("the runs have followed a trace");
        let is_exact = followed.skipped.is_empty() && followed.added_requests == 0;
        if !is_exact || findings.conclusion() != Conclusion::Violated {
            return Err(format!(
                "{name} is not found again\n{report}  {}",
                mixed.command(&options)
            ));
        }
        let has_lie = found.trace.records().iter().any(|record| record.liar.is_some());
        words.push(if has_lie { FOUND_AGAIN_WITH_LIE } else { FOUND_AGAIN }.to_owned());
    }
    Ok(words)
}

/// Whether a trace may need liars that replay the messages of others. Searches have such liars, but
/// mixed runs keep to the duplicates and the order that the options allow.
fn needs_replaying_liar(verification: &Verification, trace: &Trace) -> bool {
    let Bounds { network, given, .. } = verification.scope.bounds;
    let has_duplicate = kinds_of_steps(&trace.to_json_lines()).any(|kind| kind == "duplicated");
    network.links != given.links || network.duplicate != given.duplicate && has_duplicate
}

/// Returns the kinds of steps that the text of a trace has.
fn kinds_of_steps(text: &str) -> impl Iterator<Item = &'static str> {
    KINDS.into_iter().filter(|kind| {
        let mut steps = text.lines().filter(|line| line.starts_with("{\"step\":"));
        steps.any(|line| line.contains(&format!("\"{kind}\":")))
    })
}

/// Whether a monitor may miss a violation of a claim, because an event is earlier but no cause.
fn needs_other_order(reference: &Reference, claim: Claim) -> bool {
    !matches!(claim, Claim::Refinement(_))
        && !reference.is_convergence(claim)
        && Automaton::of_violation(reference, claim)
            .is_ok_and(|automaton| automaton.form.reading != Reading::Complete)
}

/// The settings of a short run with random failures and liars.
fn with_failures(seed: u64, rng: &mut Rng) -> sim::Settings {
    let mut settings = sim::Settings { no_claims: true, ..sim::Settings::default() };
    let run = &mut settings.run;
    run.seed = seed;
    run.steps = STEPS;
    run.schedule = if rng.below(2) == 0 { sim::Schedule::Timed } else { sim::Schedule::Random };
    run.drop_rate = pick(&["0", "0.2"], rng).parse().expect("it is a probability");
    run.dup_rate = pick(&["0", "0.3"], rng).parse().expect("it is a probability");
    if rng.below(2) == 0 {
        let recovery = pick(&["", "+0", "+5", "+5:kept"], rng);
        run.crash_at.push(format!("a@{}{recovery}", rng.below(8)));
    }
    match rng.below(4) {
        0 => run.byzantine = Some("b".to_owned()),
        1 => run.twins.push("b".to_owned()),
        _ => {}
    }
    settings
}

/// Writes a trace to `trace.jsonl`, and checks that a run that follows it begins with the steps of
/// its replay. Returns the kinds of these steps.
fn compare_with_replay(
    case: &Case,
    deployment: &Deployment,
    trace: &Trace,
) -> Compared<Vec<String>> {
    let path = PathBuf::from(case.path("trace.jsonl"));
    let text = trace.to_json_lines();
    fs::write(&path, &text).expect("the folder is there");
    let steps = trace.records().len() + trace.incidents().len();
    let mut settings = sim::Settings { no_claims: true, ..sim::Settings::default() };
    let replay = sim::Settings { replay: vec![path.clone()], ..settings.clone() };
    let replayed = evc_api::simulate(deployment, &replay, &Plain).map_err(told)?;
    settings.run.steps = steps as u64;
    let report = sim::follow(deployment, &settings, &[path], &Plain).map_err(told)?;
    let followed = report.followed().expect("the run has followed a trace");
    let is_same = report.trace().records() == replayed.trace().records()
        && report.trace().incidents() == replayed.trace().incidents();
    if !is_same || followed.taken != steps {
        let made = report.trace().to_json_lines();
        return Err(format!("the run differs from its replay: {followed:?}\n{text}\n{made}"));
    }
    Ok(kinds_of_steps(&text).chain(["trace"]).map(str::to_owned).collect())
}

/// The report of the command of a case with further options, which name a trace.
fn follow_with_mixed_runs(
    case: &Case,
    deployment: &Deployment,
    options: &[&str],
) -> Compared<Report> {
    let arguments: Arguments = parse(["verify".to_owned()].into_iter().chain(case.words(options)));
    let settings = &arguments.to_settings();
    let selection = &arguments.claim_selection();
    verify::follow(deployment, settings, selection, &arguments.follow, &Plain, |_| Ok(()))
        .map_err(told)
}
