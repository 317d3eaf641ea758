//! The laws of `--follow` on an unchanged text: it takes the steps of `--replay`, and skips none;
//! and `--replay`, `evc sim --follow` and `evc verify --follow` say `violated` for every
//! counterexample.

use std::fs;
use std::path::PathBuf;

use evc_api::verify::Report;
use evc_api::{Answer, Deployment, Disk, Plain, Specification, Trace, sim};
use evc_options::verify::Arguments;
use evc_reference::{Claim, Run, Verdict};
use evc_runtime::rng::Rng;
use evc_runtime::trace;
use evc_verify::{Conclusion, End, Found, Status};

use super::case::{Case, Compared};
use super::laws::pick;
use super::verification::{Verification, told};
use crate::laws::arguments::parse;

/// The number of simulated runs of each protocol, and their greatest number of steps.
const RUNS: u64 = 4;
const STEPS: u64 = 60;

/// The members of a line that show a kind of step, which the traces have to include.
pub const KINDS: [&str; 6] = ["action", "liar", "lost", "duplicated", "crashed", "recovered"];

/// The words for a violation that is found again, by the way in which its run ends.
pub const FOUND_AGAIN: [&str; 3] =
    ["found again: a prefix", "found again: an end", "found again: a cycle"];

/// The words for one that needs a lie, and for one that needs a node to stop.
pub const WITH_LIE: &str = "found again with a lie";
pub const WITH_STOP: &str = "found again with a stop";

/// The options with which `evc verify` follows a trace.
pub fn options(trace: &str) -> [&str; 6] {
    ["--search", "mixed", "--runs", "8", "--follow", trace]
}

/// Follows simulated runs. Returns the kinds of steps that they have.
pub fn check_simulated_runs(case: &Case) -> Compared<Vec<String>> {
    let deployment = &configure(case)?;
    let rng = &mut Rng::new(!case.seed);
    let mut words = Vec::new();
    for seed in 0..RUNS {
        let report = evc_api::simulate(deployment, &with_failures(seed, rng), &Plain);
        words.extend(compare_with_replay(case, deployment, report.map_err(told)?.trace())?);
    }
    Ok(words)
}

/// Replays and follows the counterexample to each claim, which may come from a search with a bound.
/// Returns the kinds of counterexamples.
pub fn check_counterexamples(case: &Case) -> Compared<Vec<String>> {
    let is_bounded =
        case.seed.is_multiple_of(3) && case.input.text().contains("\ncondition inside on ");
    let input = if is_bounded { case.input.bounded_by("inside") } else { case.input.clone() };
    let case = &case.variant(input, "searched");
    let deployment = &configure(case)?;
    let verification = Verification::new(case, &[])?;
    let mixed =
        &Case::new(case.input.without("--search").without("--runs"), case.seed, &case.folder);
    let mut words = Vec::new();
    for claim in &verification.claims {
        let Some(found) = verification.search(&[*claim])?.found else { continue };
        let name = verification.reference.name(*claim);
        compare_with_replay(case, deployment, &found.trace)?;
        let path = case.path("trace.jsonl");
        if needs_value_of_another_run(&verification, &found) {
            continue;
        }
        let violated = found.claim.as_ref().map(|(claim, _)| *claim);
        simulate_counterexample(deployment, &path, violated).map_err(|report| {
            format!("{name} is not violated in a simulation of {path}\n{report}")
        })?;
        // No single run shows that a property cannot be fulfilled any more.
        let has_cycle = matches!(found.end, End::Repeated { .. });
        if has_cycle && case.input.option("--promises").is_some() {
            continue;
        }
        let options = [&["--only", &name], &options(&path)[..]].concat();
        let report = follow_with_mixed_runs(mixed, deployment, &options)?;
        let findings = &report.cases()[0].findings;
        let followed = findings.followed.as_ref().expect("the runs have followed a trace");
        let is_exact = followed.skipped.is_empty() && followed.added_requests == 0;
        // A claim that no event can fulfil is false only once a run ends, and perhaps none does.
        let goes_on = found.trace.end() == trace::End::Unstated
            && found.end == End::Any
            && matches!(findings.claims[0].status, Status::NotEvaluated(_));
        if is_exact && goes_on {
            continue;
        }
        if !is_exact || findings.conclusion() != Conclusion::Violated {
            let command = mixed.command(&options);
            return Err(format!("{name} is not found again\n{report}  {command}"));
        }
        words.push(match found.end {
            End::Any => FOUND_AGAIN[0],
            End::Over => FOUND_AGAIN[1],
            End::Repeated { .. } => FOUND_AGAIN[2],
        });
        let has_lie = found.trace.records().iter().any(|record| record.liar.is_some());
        words.extend(has_lie.then_some(WITH_LIE));
        words.extend((!found.stopped.is_empty()).then_some(WITH_STOP));
    }
    Ok(words.into_iter().map(str::to_owned).collect())
}

/// Whether the counterexample needs a value that only another run has: an argument of a class, or
/// the value of a variable that no event restricts. A trace does not have that value, so no command
/// that reads the trace tries it.
fn needs_value_of_another_run(verification: &Verification, found: &Found) -> bool {
    let Some((claim, violation)) = &found.claim else { return false };
    let Verification { scope, reference, .. } = verification;
    let run = Run::of(&found.trace).expect("it was simulated");
    // The search cuts a trace only if the definition, with the values that it knows, is violated.
    let is_cut = found.trace.end() == trace::End::Cut;
    let run = run.among(scope.deployment.config.internal()).with_cut(is_cut);
    let has_argument = violation.variables.iter().any(|(name, _)| name == "k");
    let judge = |run: &Run| reference.judge(run, &[*claim]).remove(0);
    !matches!(judge(&run), Verdict::Violated(_))
        && (has_argument || is_cut || judge(&run.ended([])).is_refusal())
}

fn configure(case: &Case) -> Compared<Deployment> {
    let specification = Specification::load(Disk, &case.path("f.evml")).expect("it is sound");
    specification.configure(case.path("f.toml")).map_err(told)
}

/// Replays and follows the trace at `path`. Returns the report of a run that does not violate
/// `claim`, or does not fail if the trace ends in a run-time error.
fn simulate_counterexample(deployment: &Deployment, path: &str, claim: Option<Claim>) -> Compared {
    let trace = vec![PathBuf::from(path)];
    let replay = sim::Settings { replay: trace.clone(), ..sim::Settings::default() };
    let replayed = evc_api::simulate(deployment, &replay, &Plain).map_err(told)?;
    let steps = (replayed.trace().records().len() + replayed.trace().incidents().len()) as u64;
    let end = replayed.trace().end();
    let mut settings = sim::Settings::default();
    // After a prefix, further steps could break an assumption.
    settings.run.steps = if end == trace::End::Cut { steps } else { steps + STEPS };
    for report in [replayed, sim::follow(deployment, &settings, &trace, &Plain).map_err(told)?] {
        let mut verdicts = report.verdicts().into_iter().flat_map(|verdicts| verdicts.iter());
        let is_violated = claim.is_none()
            || verdicts
                .any(|(it, verdict)| Some(it) == claim && matches!(verdict, Verdict::Violated(_)));
        // A claim that no event can fulfil is false only once the run ends, and this one does not.
        let goes_on = end == trace::End::Unstated && report.trace().is_cut();
        let is_right = match report.answer() {
            Answer::No => is_violated || goes_on,
            Answer::Unknown => goes_on,
            Answer::Yes => false,
        };
        if !is_right {
            return Err(report.to_string());
        }
    }
    Ok(())
}

/// Returns the kinds of steps that the text of a trace has.
fn kinds_of_steps(text: &str) -> impl Iterator<Item = &'static str> {
    KINDS.into_iter().filter(|kind| {
        let mut steps = text.lines().filter(|line| line.starts_with("{\"step\":"));
        steps.any(|line| line.contains(&format!("\"{kind}\":")))
    })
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
    evc_api::verify(deployment, &arguments.to_settings(), &Plain).map_err(told)
}
