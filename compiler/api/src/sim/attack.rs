//! Runs in which an attacker chooses the deliveries.

use std::fmt;
use std::num::NonZeroU64;

use evc_chart::Palette;
use evc_claims::Refused;
use evc_runtime::stack;
use evc_sim::Simulation;
use evc_sim::attack::{self, Attacked, End, NoAttack, Series};
use serde_json::json;

use super::omissions::unevaluated_claim_omission;
use super::prepared::Prepared;
use super::report::{Order, Report};
use super::settings::Settings;
use crate::answer::Answer;
use crate::deployment::Deployment;
use crate::error::Result;
use crate::host::Host;
use crate::json::with_left_out;
use crate::left_out::{LeftOut, Omission};
use crate::style::Style;

/// The settings of an attack on a liveness claim.
#[derive(Clone, Debug, Default)]
pub struct Attack {
    /// The name of the liveness claim that the attacker tries to keep unfulfilled.
    pub claim: String,
    /// The number of random steps before the attack begins.
    pub after: u64,
    /// The number of attacks with consecutive seeds, of which the worst is reported.
    pub runs: Option<NonZeroU64>,
    /// Whether the report includes the run. A long attack is much faster without it.
    pub keeps_run: bool,
}

/// The result of an attack.
pub struct AttackReport {
    /// The name of the claim.
    pub claim: String,
    /// The results of many attacks, if these were asked for.
    pub series: Option<Series>,
    /// The run of the attacker, if it was asked for.
    pub run: Option<Report>,
    /// What the attacker achieved, or why it cannot handle the claim.
    pub result: Result<attack::Report, Refused>,
    /// Whether the attack passes despite run-time errors.
    allows_faults: bool,
}

/// Simulates a run in which an attacker orders the deliveries to keep a liveness claim unfulfilled,
/// while every message still arrives.
///
/// # Errors
/// As [`simulate`](super::simulate), and if the network does more than delay messages.
pub fn attack(
    deployment: &Deployment,
    settings: &Settings,
    attack: &Attack,
    host: &dyn Host,
) -> Result<AttackReport> {
    stack::ample_once(|| {
        let prepared = Prepared::new(deployment, settings, host)?;
        let simulation = prepared.base_simulation();
        let attacked = Attacked::new(&simulation, &attack.claim, attack.after)?;
        let series = match separate_refusal(
            attack.runs.map(|runs| attacked.attack_with_many_seeds(runs.get())).transpose(),
        )? {
            Ok(series) => series,
            Err(reason) => return Ok(AttackReport::new(attack, settings, None, Err(reason))),
        };
        let seed = series.as_ref().map_or(simulation.seed, |series| series.worst_seed);
        let result = separate_refusal(
            attacked.attack(seed, attack.keeps_run || attacked.has_assumptions()),
        )?;
        let mut report = AttackReport::new(attack, settings, series, result);
        let Ok(attack::Report { schedule: Some(deliveries), end, .. }) = &report.result else {
            return Ok(report);
        };
        let run = prepared.run_with_engine(&Simulation {
            seed,
            deliveries: Some(deliveries),
            ..simulation.clone()
        })?;
        if attacked.has_assumptions()
            && matches!(end, End::Open | End::Violated)
            && let Err(reason) = separate_refusal(attacked.check_assumptions(&run))?
        {
            report.result = Err(reason);
        }
        if attack.keeps_run {
            report.run = Some(prepared.build_report(run, None, Order::Adversarial)?);
        }
        Ok(report)
    })
}

/// Moves the attacker's rejection of a claim, which is a verdict, into the inner `Result`. Real
/// errors stay in the outer one.
fn separate_refusal<T>(result: Result<T, NoAttack>) -> Result<Result<T, Refused>> {
    match result {
        Ok(value) => Ok(Ok(value)),
        Err(NoAttack::Refused(reason)) => Ok(Err(reason)),
        Err(NoAttack::Failed(error)) => Err(error.into()),
    }
}

impl AttackReport {
    fn new(
        attack: &Attack,
        settings: &Settings,
        series: Option<Series>,
        result: Result<attack::Report, Refused>,
    ) -> Self {
        let allows_faults = settings.run.allows_faults;
        Self { claim: attack.claim.clone(), series, run: None, result, allows_faults }
    }

    fn has_faults(&self) -> bool {
        self.result.as_ref().is_ok_and(|report| report.faults > 0)
    }

    /// Returns [`Answer::No`] if the claim is violated or a step has a run-time error that is not
    /// allowed, and [`Answer::Unknown`] if it was not evaluated. A claim that is merely still open
    /// at a limit does not count as violated, because it may be fulfilled later.
    pub fn answer(&self) -> Answer {
        match &self.result {
            Ok(attack::Report { end: End::Violated, .. }) => Answer::No,
            _ if self.has_faults() && !self.allows_faults => Answer::No,
            Ok(_) | Err(_) => self.left_out().answer(),
        }
    }

    /// Lists the claim if the attacker could not evaluate it, and run-time errors that are allowed.
    pub fn left_out(&self) -> LeftOut {
        let mut left_out = LeftOut::default();
        if self.result.is_err() {
            left_out.add(unevaluated_claim_omission(&self.claim));
        }
        if self.has_faults() && self.allows_faults {
            left_out.add(Omission::allowed_faults().accepted());
        }
        left_out
    }

    /// Renders the results of the series of attacks, the run and the verdict as text.
    pub fn text(&self, style: &Style) -> String {
        let palette = &style.palette;
        let verdict = match &self.result {
            Ok(report) => {
                let colour = match report.end {
                    End::Fulfilled(_) => palette.good,
                    End::NoObligation | End::Open => palette.unsure,
                    End::Violated => palette.bad,
                };
                Palette::led(colour, &report.to_string())
            }
            Err(reason) => format!("not evaluated: {reason}"),
        };
        let series = self.series.iter().map(Series::to_string);
        let before: String = series.chain(self.run.iter().map(|run| run.text(style))).collect();
        let left_out = self.left_out().text(style);
        format!("{before}{left_out}attack on `{}`: {verdict}\n", self.claim)
    }

    /// The verdict, as a line of JSON.
    pub fn json(&self) -> String {
        let line = match &self.result {
            Ok(report) => json!({
                "claim": self.claim,
                "faults": report.faults,
                "attack": report.success().word(),
                "steps": report.steps,
                "time_ms": report.time_ms,
                "longest_wait": report.longest_wait,
                "period": report.period,
                "reason": report.defeat.as_ref().map(ToString::to_string),
                "essential": report.essential.iter().map(|loc| loc.name()).collect::<Vec<_>>(),
            }),
            Err(reason) => {
                json!({"claim": self.claim, "attack": "not evaluated", "reason": reason.to_string()})
            }
        };
        with_left_out(&line.to_string(), &self.left_out()) + "\n"
    }
}

impl fmt::Display for AttackReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&Style::PLAIN))
    }
}
