//! Simulates runs whose steps are chosen by a seed, a trace, an attacker or a person.
//!
//! [`simulate`] makes one run and evaluates the claims on it. [`survey`] does so for many seeds,
//! [`mixed_runs`] looks for deep bugs, [`attack()`] orders the deliveries so that a claim stays
//! open, [`follow`] lets a trace guide the run, and [`play()`] leaves each step to the caller.

mod attack;
mod mixed;
pub(crate) mod omissions;
mod play;
mod prepared;
mod report;
mod settings;

use std::fmt;
use std::ops::Range;
use std::path::PathBuf;

use evc_runtime::stack;
use evc_sim::Claims;

pub use attack::{Attack, AttackReport, attack};
pub use evc_deployment::advice::Followed;
pub use evc_runtime::sim::{Delay, Schedule};
pub use evc_sim::{Counterexample, Liars, Lie, LieError, Settings as RunSettings, Survey};
pub use mixed::{Mixed, MixedReport, mixed_run, mixed_runs};
pub use play::{Game, Player, play};
use prepared::Prepared;
pub use report::Report;
pub use settings::{Engine, Keep, Settings, Window};

use crate::answer::Answer;
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::left_out::LeftOut;
use crate::style::Style;

/// Simulates a run, or replays a trace, and evaluates the claims on it.
///
/// # Errors
/// If a setting or a file that it names is wrong, or the run deviates from its trace.
pub fn simulate(deployment: &Deployment, settings: &Settings, host: &dyn Host) -> Result<Report> {
    let run = |deployment: &Deployment| {
        Prepared::new(deployment, settings, host)?.simulate(settings.run.seed)
    };
    stack::ample_once(|| match run(deployment) {
        // A trace does not say whether nodes have written it, or a search, which computes more.
        Err(error) if !settings.replay.is_empty() => {
            run(&deployment.with_silent_states(&settings.check)).or(Err(error))
        }
        result => result,
    })
}

/// Simulates a run that takes the steps of `trace` that are still possible and then continues with
/// the schedule in `settings`, and evaluates the claims on it. A trace of real nodes has one file
/// per program. The Byzantine nodes and the client requests are taken from the trace.
///
/// # Errors
/// If a setting or a file is wrong, the settings name a trace to replay or Byzantine nodes, or the
/// trace belongs to another specification.
pub fn follow(
    deployment: &Deployment,
    settings: &Settings,
    trace: &[PathBuf],
    host: &dyn Host,
) -> Result<Report> {
    stack::ample_once(|| {
        Prepared::for_followed_trace(deployment, settings, trace, host)?.simulate(settings.run.seed)
    })
}

/// The results of many runs.
pub struct SurveyReport {
    /// How many runs have each verdict on each claim.
    pub survey: Survey,
    /// The shortest run that violates a claim, if there is one.
    pub worst: Option<Report>,
    /// A description of the network, which is equal for equal networks, if there is a network file.
    pub network: Option<String>,
}

/// Simulates one run for each number in `runs`, using the seed of `settings` plus that number, and
/// counts the verdicts.
///
/// # Errors
/// As [`simulate`], and for any engine but the interpreter.
pub fn survey(
    deployment: &Deployment,
    settings: &Settings,
    runs: Range<u64>,
    host: &dyn Host,
) -> Result<SurveyReport> {
    stack::ample_once(|| {
        let prepared = Prepared::new(deployment, settings, host)?;
        let (Engine::Interp, Some(system)) = (&settings.engine, prepared.system.as_ref()) else {
            return Err(Error::environment("`--runs` uses the interpreter: leave out `--engine`"));
        };
        let simulation = prepared.base_simulation();
        let claims = || Claims::select(simulation.deployment, &settings.check, settings.no_claims);
        let mut survey = evc_sim::survey(&simulation, system, &claims, settings.no_claims, runs)?;
        survey.skips_claims = omissions::skips_claims(deployment, settings.no_claims);
        let worst = survey.worst.as_ref().map(|worst| prepared.simulate(worst.seed)).transpose()?;
        let network = settings.network.as_ref().map(|_| format!("{:?}", simulation.environment));
        Ok(SurveyReport { survey, worst, network })
    })
}

impl SurveyReport {
    /// Returns [`Answer::No`] if a run violates a claim or fails at run time. Otherwise the list of
    /// what was [left out](Self::left_out) determines the answer.
    pub fn answer(&self) -> Answer {
        self.worst.as_ref().map_or_else(|| self.left_out().answer(), Report::answer)
    }

    /// Returns what the runs have not checked.
    pub fn left_out(&self) -> LeftOut {
        omissions::survey_omissions(&self.survey)
    }

    /// Renders the counts of verdicts, what was left out, and the shortest run with a violation.
    pub fn text(&self, style: &Style) -> String {
        let mut text = self.survey.text() + &self.left_out().text(style);
        text.extend(self.worst.iter().map(|worst| worst.text(style)));
        text
    }
}

impl fmt::Display for SurveyReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&Style::PLAIN))
    }
}
