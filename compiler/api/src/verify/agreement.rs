//! Compares generated Rust with the interpreter in every state.
//!
//! evc checks only that the two engines agree, not the claims. It compares the unmodified output of
//! `evc build`, uses no reductions, and counts a step that fails at run time in both engines as
//! agreement.

use std::fmt;

use evc_base::count_with_noun;
use evc_chart::sequence::Chart;
use evc_config::Byzantine;
use evc_runtime::remote::Remote;
use evc_runtime::stack;
use evc_runtime::trace::Trace;
use evc_search::{Coverage, Limit, Network, Verdict, Violation};
use evc_verify::{Replayed, Scope, Setup, Unhandled, compare_engines};
use serde::Serialize;

use super::covered::{describe_environment, describe_limit, incomplete_verdict};
use super::explanation::render_chart_and_steps;
use super::settings::resolve_scope;
use crate::answer::Answer;
use crate::deployment::Deployment;
use crate::drawing::Drawing;
use crate::error::Result;
use crate::host::{Host, with_generated_program};
use crate::json::{self, Raw};
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::specification::lower_to_automata;
use crate::style::Style;

/// The result of comparing the engines.
pub struct Agreement {
    name: String,
    network: Network,
    coverage: Coverage,
    /// The number of local transitions on which the engines agree.
    agreed: u64,
    end: End,
    left_out: LeftOut,
}

/// How a comparison has ended.
enum End {
    Identical,
    Cut(Limit),
    Different(Box<Difference>),
}

/// A shortest run in which the engines differ.
struct Difference {
    trace: Trace,
    chart: Chart,
    /// A description of how the engines differ in the last step.
    reason: String,
}

/// Compares generated Rust with the interpreter in every state that is reachable without Byzantine
/// nodes.
///
/// # Errors
/// If the settings do not fit the deployment, or the host cannot build the program.
pub fn agree(
    deployment: &Deployment,
    settings: &evc_verify::Settings,
    host: &dyn Host,
) -> Result<Agreement> {
    let byzantine =
        settings.byzantine.as_ref().or(deployment.configuration.verify.byzantine.as_ref());
    let has_liars = byzantine.is_some_and(|liars| !matches!(liars, Byzantine::Any(0)));
    let settings = evc_verify::Settings { byzantine: Some(Byzantine::Any(0)), ..settings.clone() };
    let mut agreement = stack::ample_once(|| {
        search_for_difference(&resolve_scope(settings, deployment.clone_inner(), host)?, host)
    })?;
    if has_liars {
        let reason = "`--agree` does not try Byzantine messages";
        let omission =
            Omission::described(OmissionKind::Run, "the runs with Byzantine nodes", reason);
        agreement.left_out.add(omission.accepted());
    }
    Ok(agreement)
}

/// Builds the generated program, and searches the states of a scope for a step in which it differs
/// from the interpreter.
fn search_for_difference(
    Scope { deployment, bounds, .. }: &Scope,
    host: &dyn Host,
) -> Result<Agreement> {
    let supervisor = host.supervisor(bounds);
    let ir = lower_to_automata(&deployment.analysis)?;
    let program = deployment.program(&ir)?;
    let setup = Setup {
        deployment,
        program: &program,
        network: bounds.network,
        unhandled: Unhandled::Dropped,
        lies: None,
        program_cache: None,
        upgrade: None,
    };
    // Building the program does not count towards the time limit.
    supervisor.pause();
    let search = |remote: &Remote| {
        supervisor.resume();
        Ok(compare_engines(&setup, remote, ir.messages.len(), bounds, &*supervisor)?)
    };
    let (report, agreed) = with_generated_program(host, deployment, &ir, search)?;
    supervisor.pause();
    let mut left_out = LeftOut::default();
    let end = match report.verdict {
        Verdict::Verified => End::Identical,
        Verdict::Incomplete(limit) => {
            left_out.add(Omission::described(
                OmissionKind::Run,
                "some runs",
                describe_limit(limit),
            ));
            End::Cut(limit)
        }
        Verdict::Unshown(..) => unreachable!("an unreduced search always has a trace"),
        Verdict::Violated(found) => {
            let Replayed { trace, journal, .. } = setup.replay(&found.choices)?;
            let drawing = Drawing::new(deployment, &trace, "shortest");
            let chart = Drawing { journal: Some(&journal), ..drawing }.brief_chart();
            let reason = match found.violation {
                Violation::Fault(fault) => fault.kind.to_string(),
                other => panic!("a search without properties finds no {other:?}"),
            };
            End::Different(Difference { trace, chart, reason }.into())
        }
    };
    let name = deployment.name();
    Ok(Agreement {
        name,
        network: bounds.network,
        coverage: report.coverage,
        agreed,
        end,
        left_out,
    })
}

impl Agreement {
    /// [`Answer::Yes`] if the engines agree in all states.
    pub fn answer(&self) -> Answer {
        match self.end {
            End::Identical | End::Cut(_) => self.left_out.answer(),
            End::Different(_) => Answer::No,
        }
    }

    /// Returns what the comparison has not covered.
    pub fn left_out(&self) -> &LeftOut {
        &self.left_out
    }

    /// Adds omissions that the caller made outside this comparison, such as skipped files.
    pub fn leave_out(&mut self, more: &LeftOut) {
        self.left_out.add_all(more);
    }

    fn difference(&self) -> Option<&Difference> {
        let End::Different(difference) = &self.end else { return None };
        Some(difference)
    }

    /// A shortest run in which the engines differ.
    pub fn trace(&self) -> Option<&Trace> {
        self.difference().map(|difference| &difference.trace)
    }

    /// Returns the chart of the run in which the engines differ, if there is one.
    pub fn chart(&self) -> Option<Chart> {
        self.difference().map(|difference| difference.chart.clone())
    }

    /// Renders the coverage and the verdict as text, with the run in which the engines differ, if
    /// any.
    pub fn text(&self, style: &Style) -> String {
        self.left_out.above_last_line(&self.text_without_omissions(style), style)
    }

    /// Renders the report as text, without the list of what was left out.
    fn text_without_omissions(&self, style: &Style) -> String {
        let Self { name, network, coverage, agreed, end, .. } = self;
        let Coverage { states, transitions, .. } = coverage;
        let states = count_with_noun(*states, "state");
        let transitions = count_with_noun(*transitions, "transition");
        let agreed = count_with_noun(*agreed, "local transition");
        let last = match end {
            End::Identical => "identical\n".to_owned(),
            End::Cut(limit) => incomplete_verdict(*limit, &[], coverage, *network) + "\n",
            End::Different(difference) => {
                return format!(
                    "{name}: generated Rust and the interpreter differ after agreeing on \
                     {transitions}\n\n{}\nIn the last step of this run, {}.\nNo shorter run \
                     has a difference.\n\ndifferent\n",
                    render_chart_and_steps(&difference.chart, style),
                    difference.reason
                );
            }
        };
        format!(
            "{name}: generated Rust and the interpreter agree on all {transitions} of {states}, \
             {}; evc compared {agreed}\n{last}",
            describe_environment(*network)
        )
    }

    /// The report as one line of JSON.
    pub fn json(&self) -> String {
        #[derive(Serialize)]
        struct Details<'a> {
            specification: &'a str,
            #[serde(flatten)]
            verdict: json::Verdict,
            states: u64,
            transitions: u64,
            difference: Option<&'a str>,
            trace: Option<Vec<Raw>>,
        }
        let details = Details {
            specification: &self.name,
            verdict: json::Verdict::from_report_text(&self.to_string()),
            states: self.coverage.states,
            transitions: self.coverage.transitions,
            difference: self.difference().map(|difference| &*difference.reason),
            trace: self.trace().map(json::trace_lines),
        };
        json::report_line("verify", self.answer(), &self.left_out, &details)
    }
}

impl fmt::Display for Agreement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(&Style::PLAIN))
    }
}
