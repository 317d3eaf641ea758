//! The mixed schedule, which simulates randomised runs with injected failures. They are the runs of
//! `evc verify --search mixed`, with consecutive seeds.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use evc_chart::Palette;
use evc_config::{Byzantine, Limits};
use evc_sim::{Claims, Run};
use evc_verify::{Mixing, Share, SingleRun};

use super::omissions;
use super::report::{Order, Report};
use super::settings::{Engine, Settings};
use crate::answer::Answer;
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::left_out::LeftOut;
use crate::style::Style;
use crate::verify::{self, Question};

/// The settings of the mixed schedule.
#[derive(Clone, Copy, Debug)]
pub struct Mixed {
    /// How many failure-free steps a run waits for its requests to be served.
    pub calm_steps: u32,
}

impl Default for Mixed {
    fn default() -> Self {
        Self { calm_steps: Mixing::CALM_STEPS }
    }
}

/// The results of many randomised runs with injected failures.
pub struct MixedReport {
    /// The coverage and the verdicts, with the first violation or stall.
    pub search: verify::Report,
}

/// Simulates one randomised run with injected failures, using the seed of `settings`, and evaluates
/// the claims on it.
///
/// # Errors
/// If a setting is wrong, or belongs to another schedule.
pub fn mixed_run(
    deployment: &Deployment,
    settings: &Settings,
    mixed: Mixed,
    host: &dyn Host,
) -> Result<Report> {
    let search = to_verify_settings(settings, mixed, Share::Single, 0..1)?;
    let case = make_runs(deployment, &search, host)?.into_first_case();
    let SingleRun { trace, journal } = case.findings.single_run.expect("it was asked for");
    let run = Run::recorded(trace, Some(journal));
    let claims = Claims::select(&case.scope.deployment, &settings.check, false)?;
    let verdicts = claims.map(|claims| claims.judge_run(&run)).transpose()?;
    let allows_faults = settings.run.allows_faults;
    let mut left_out =
        omissions::run_omissions(&run, verdicts.as_ref(), settings.no_claims, allows_faults);
    left_out.add_all(&verify::inherited_omissions(&case.scope));
    Ok(Report {
        left_out,
        allows_faults,
        verdicts,
        deployment: Arc::new(case.scope.deployment),
        run,
        order: Order::Mixed { seed: settings.run.seed },
        window: settings.window,
        explained: None,
    })
}

/// Simulates one randomised run with injected failures for each number in `runs`, using the seed of
/// `settings` plus that number. Stops at the first violation, run-time error or stall.
///
/// # Errors
/// As [`mixed_run`].
pub fn mixed_runs(
    deployment: &Deployment,
    settings: &Settings,
    mixed: Mixed,
    runs: Range<u64>,
    host: &dyn Host,
) -> Result<MixedReport> {
    let search = to_verify_settings(settings, mixed, Share::All, runs)?;
    Ok(MixedReport { search: make_runs(deployment, &search, host)? })
}

/// Makes the mixed runs of `search`, with all claims, and without the limits of a search.
fn make_runs(
    deployment: &Deployment,
    search: &verify::Settings<'_>,
    host: &dyn Host,
) -> Result<verify::Report> {
    verify::verify(&deployment.without_cuts_of_runs(), search, host)
}

/// Translates the simulation `settings` into the verification settings that produce the mixed runs
/// numbered `runs`.
fn to_verify_settings(
    settings: &Settings,
    Mixed { calm_steps }: Mixed,
    share: Share,
    runs: Range<u64>,
) -> Result<verify::Settings<'static>> {
    reject_unsupported_options(settings)?;
    let run = &settings.run;
    let usual = evc_sim::Settings::default();
    let bound = |own: u64, usual| (own != usual).then(|| u32::try_from(own).unwrap_or(u32::MAX));
    let search = evc_verify::Settings {
        failures: settings.failures.clone(),
        byzantine: run.byzantine.as_deref().map(Byzantine::from),
        allows_faults: run.allows_faults,
        limits: Limits {
            lies: bound(run.lies, usual.lies),
            depth: bound(run.steps, usual.steps),
            ..Limits::default()
        },
        mixing: Mixing {
            share,
            seed: run.seed.wrapping_add(runs.start),
            seed_gap: 1,
            runs: Some(runs.end - runs.start),
            calm_steps,
        },
        ..evc_verify::Settings::default()
    };
    let question = Question::Claims(settings.check.clone());
    // A sample of runs cannot show that a claim is vacuous.
    let is_one_of_several = true;
    Ok(verify::Settings {
        search,
        question,
        is_one_of_several,
        ignores_list: true,
        ..verify::Settings::default()
    })
}

/// Fails if the settings contain an option that the mixed schedule does not support.
fn reject_unsupported_options(
    Settings { run, network, replay, engine, no_claims, .. }: &Settings,
) -> Result {
    let usual = evc_sim::Settings::default();
    let draws = "that schedule picks delays and failures at random; to allow failures, set `drop`, \
                 `dup`, `stops` or `crashes` in `[environment]`";
    let others = [
        (run.delay.is_some(), "--delay", draws),
        (run.drop_rate != usual.drop_rate, "--drop-rate", draws),
        (run.dup_rate != usual.dup_rate, "--dup-rate", draws),
        (!run.crash_at.is_empty(), "--crash-at", draws),
        (network.is_some(), "--network", draws),
        (run.duration_ms.is_some(), "--duration", "that schedule has no clock: use `--steps`"),
        (!run.twins.is_empty(), "--twins", "use `--byzantine`"),
        (!replay.is_empty(), "--replay", "leave out `--schedule`"),
        (
            *engine != Engine::Interp,
            "--engine",
            "record the run with `--trace`, and replay it with `--engine`",
        ),
        (*no_claims, "--no-claims", "mixed runs depend on the claims: leave out `--no-claims`"),
    ];
    match others.into_iter().find(|(is_set, ..)| *is_set) {
        Some((_, option, help)) => {
            let reason = format!("the mixed schedule cannot be combined with `{option}`");
            Err(Error::environment(reason).help(help))
        }
        None => Ok(()),
    }
}

impl MixedReport {
    /// Returns [`Answer::No`] if a run violates a claim or fails at run time. Returns
    /// [`Answer::Unknown`] if a stall is suspected, a claim was not evaluated, or the runs were
    /// stopped.
    pub fn answer(&self) -> Answer {
        if self.search.answer() == Answer::No { Answer::No } else { self.left_out().answer() }
    }

    /// Returns what the runs have not checked.
    pub fn left_out(&self) -> LeftOut {
        let mut left_out = self.search.left_out_of_sample();
        if self.search.answer() != Answer::No {
            left_out.add_all(&verify::inherited_omissions(&self.search.last().scope));
        }
        left_out
    }

    /// Renders the coverage, the verdicts and any counterexample, for each set of Byzantine nodes.
    pub fn text(&self, style: &Style) -> String {
        let text = |case: &verify::Case| match self.answer() {
            Answer::Yes => {
                let result = case.describe_mixed_result() + "\n";
                case.text_without_last_line(style) + &Palette::led(style.palette.good, &result)
            }
            Answer::No | Answer::Unknown => case.text(style),
        };
        let cases: String = self.search.cases().iter().map(text).collect();
        self.left_out().above_last_line(&cases, style)
    }
}

impl fmt::Display for MixedReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&Style::PLAIN))
    }
}
