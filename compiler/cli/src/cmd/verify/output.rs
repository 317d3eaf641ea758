//! Prints the results of a search.

use std::path::Path;

use evc_base::counted;
use evc_chart::Palette;
use evc_chart::sequence::{self, Chart, Scene, Violated};
use evc_claims::Samples;
use evc_deployment::Deployment;
use evc_deployment::history::{Deed, Incident, Journal};
use evc_reference::judge::Violation;
use evc_reference::{Claim, Reference};
use evc_runtime::Loc;
use evc_runtime::trace::Trace;
use evc_search::{Coverage, Faults, Keeping, Limit};
use evc_verify::{
    Conclusion, End, Environment, Findings, Found, Judgement, Length, Scope, Status, listed,
};

use super::covered::{clients, conditions, environment, failures, incomplete, named};
use super::upgrade::{self, Versions};
use super::{emitted, reach};
use crate::answer::Answer;
use crate::chart_file::ChartFile;
use crate::cmd::sim::verdicts::{assuming, facts, marked};
use crate::failure::{Outcome, write};
use crate::output::{Output, print};
use crate::terminal;

/// The greatest number of events for which each step of a run is described.
const STEPS_EVENTS_MAX: u64 = 100;

/// The number of states above which it is worth saying that a search uses no symmetry.
const SYMMETRY_STATES: u64 = 1_000;

/// The least number of states at which the stored states may be the cause of a full memory.
const DISK_STATES: u64 = 1_000;

const DISK_HINT: &str = "memory: with `--disk DIR`, a breadth-first search can go on\n";

/// The files that are to get a counterexample.
#[derive(Clone, Copy, Default)]
pub struct Files<'a> {
    /// As a trace.
    pub trace: Option<&'a Path>,
    /// As a sequence chart.
    pub chart: Option<&'a Path>,
    /// As a Rust test.
    pub test: Option<&'a Path>,
}

/// The context of a report.
pub struct Printer<'a> {
    /// The runs that were searched.
    pub scope: &'a Scope,
    /// The evaluator for the claims.
    pub reference: &'a Reference,
    /// The name of the goal, if the question is whether a run reaches it.
    pub goal: Option<&'a str>,
    /// The names for the upgrade of the scope.
    pub versions: Option<Versions<'a>>,
    /// The files that are to get the counterexample.
    pub files: Files<'a>,
    /// Prints diagnostics.
    pub output: &'a Output,
}

impl Printer<'_> {
    /// Prints the results, writes the requested files, and returns the answer.
    pub fn print(&self, findings: &Findings) -> Outcome<Answer> {
        let Findings { claims, found, .. } = findings;
        let palette = terminal::output_palette();
        let mut text = self.head(findings);
        let claims = if self.goal.is_some() { &[] } else { &claims[..] };
        for Judgement { claim, status, .. } in claims {
            let kind = self.reference.kind(*claim);
            let name = self.reference.name(*claim);
            let style = match status {
                Status::Held(_) => palette.good,
                Status::Violated => palette.bad,
                _ => palette.unsure,
            };
            let mut words = verdict_words(status);
            if matches!(status, Status::Held(_) | Status::Vacuous(_) | Status::Covered) {
                words.push_str(&assuming(self.reference, *claim));
            }
            text.push_str(&format!("{kind} {name}: {}\n", Palette::led(style, &words)));
        }
        if claims.is_empty() && self.goal.is_none() {
            text.push_str(&self.unclaimed());
        }
        if let Some(Err(miscompilation)) = &findings.confirmation {
            text.push_str(&format!("\n{miscompilation}\n"));
        } else if let Some(found) = found {
            text.push_str(&self.run(found)?);
            if findings.is_contradicted {
                text.push_str("The search missed this run, a random one: please report that.\n");
            }
        } else if let Some(fault) = &findings.remarks.unshown {
            text.push_str(&format!(
                "a step of some run faults ({fault}), and a limit ended the search for that run\n"
            ));
        }
        findings.growth.iter().for_each(|sentence| text.push_str(&format!("growth: {sentence}\n")));
        let answer = self.answer(findings);
        let last = match self.goal {
            Some(goal) => self.reached(goal, findings),
            None => self.verdict(findings),
        };
        text.push_str(&Palette::led(answer.style(&palette), &last));
        print(&text)?;
        Ok(answer)
    }

    /// The lines before the verdicts: how much was searched, and in which environment.
    fn head(&self, findings: &Findings) -> String {
        let Findings { found, coverage, liveness_coverage, .. } = findings;
        // The search for liveness violations is separate, and usually visits more states.
        let widest = liveness_coverage
            .as_ref()
            .filter(|liveness_coverage| liveness_coverage.states >= coverage.states);
        let Coverage { states, transitions, depth, .. } = widest.unwrap_or(coverage);
        let mut text = format!(
            "{}: {}, {}, depth {depth}",
            self.scope.deployment.name(),
            counted(*states, "state"),
            counted(*transitions, "transition")
        );
        if let Some(alone) = findings.remarks.alone {
            text.push_str(&format!("; {}", counted(alone, "local transition")));
        }
        text.push('\n');
        findings.remarks.symmetry.iter().for_each(|said| text.push_str(&format!("{said}\n")));
        if self.scope.bounds.route.is_some() && *states > SYMMETRY_STATES {
            text.push_str("symmetry: only `--search breadth` looks for interchangeable nodes\n");
        }
        text.push_str(&failures(
            &self.scope.deployment,
            self.scope.bounds.network,
            is_for_any_network(findings),
        ));
        text.push_str(&clients(&self.scope.deployment));
        if let Some(upgrade) = &self.scope.upgrade {
            let versions = self.versions.expect("an upgrade has an old version");
            text.push_str(&upgrade::words(
                versions,
                upgrade,
                self.scope.bounds.network,
                self.reference,
                findings,
            ));
        }
        findings
            .lying
            .iter()
            .for_each(|lying| text.push_str(&format!("liars: {}\n", lying.words())));
        let conditions = self.conditions(findings);
        if found.is_some() && liveness_coverage.is_some() && !conditions.is_empty() {
            text.push_str(&format!(
                "liveness properties have to hold if {}\n",
                listed(&conditions)
            ));
        }
        if let (Some(Ok(confirmed)), None) = (&findings.confirmation, found) {
            let but = self.versions.map_or("", |_| ", each version without the takeover");
            text.push_str(&format!("compiled as defined: {confirmed}{but}\n"));
        }
        text
    }

    /// The answer to the question of the search. A run that reaches a goal violates the claim that
    /// none does.
    fn answer(&self, findings: &Findings) -> Answer {
        // A specification without claims may be checked only for faults. But if it defines
        // propositions, the user has probably forgotten to claim them.
        let asks_nothing = findings.claims.is_empty()
            && (self.scope.bounds.faults == Faults::Allowed
                || !self.reference.unclaimed().is_empty());
        match (findings.conclusion(), self.goal) {
            (Conclusion::Violated, None) => Answer::No,
            (Conclusion::Violated, Some(_)) => Answer::Yes,
            (Conclusion::Verified | Conclusion::Vacuous, Some(_)) => Answer::No,
            (Conclusion::Verified, None) if !asks_nothing => Answer::Yes,
            (
                Conclusion::Verified
                | Conclusion::Vacuous
                | Conclusion::Miscompiled
                | Conclusion::Cut(..)
                | Conclusion::Undecided
                | Conclusion::MoreLies(_),
                _,
            ) => Answer::Unknown,
        }
    }

    /// Says that no property was checked, and which propositions could be.
    fn unclaimed(&self) -> String {
        let unclaimed = self.reference.unclaimed();
        let mut text = "no property was checked: the specification has none\n".to_owned();
        if let Some(first) = unclaimed.first() {
            let names: Vec<_> = unclaimed.iter().map(|name| format!("`{name}`")).collect();
            text.push_str(&format!(
                "defined but not checked: {}. Add `guarantee {first}` to the specification, or use \
                 `--check {first}`\n",
                listed(&names)
            ));
        }
        text
    }

    /// The counterexample, with an explanation.
    fn run(&self, found: &Found) -> Outcome<String> {
        let trace = &found.trace;
        let journal = &found.journal;
        let violated = found.claim.as_ref().map(|(claim, violation)| {
            let kind = self.reference.kind(*claim);
            let name = self.reference.name(*claim);
            match self.goal {
                Some(goal) => marked(format!("reaches {goal}"), violation),
                None => marked(format!("violates {kind} {name}"), violation),
            }
        });
        let run = Shown { trace, journal, violated: violated.as_ref() };
        let shown = shown(&self.scope.deployment, self.files, run, found.end, found.length)?;
        let why = match &found.claim {
            Some((_, violation)) if let Some(goal) = self.goal => {
                reach::explanation(goal, violation, found)
            }
            Some((claim, violation)) => self.explanation(*claim, violation, found),
            None => {
                let fault = found.trace.records().iter().rev().find_map(|record| {
                    let fault = record.fault.as_ref().or(record.offer_fault.as_ref())?;
                    Some(format!("event {} at {}: {fault}", record.event, record.loc))
                });
                let fault = fault.expect("a run that violates no claim has a fault");
                let least = match found.length {
                    Length::Shortest => " No shorter run has a fault.",
                    Length::Needed => " All steps before it are needed for that.",
                    Length::Any => "",
                };
                format!("The last step of this run faults. {fault}.{least}\n")
            }
        };
        if let Some(path) = self.files.test {
            let claim = found.claim.as_ref();
            let what =
                claim.map(|(claim, _)| (self.reference.kind(*claim), self.reference.name(*claim)));
            write(
                path,
                &emitted::test(
                    &self.scope.deployment,
                    found.network,
                    found,
                    what,
                    &why,
                    self.output,
                )?,
            )?;
        }
        Ok(format!("\n{shown}\n{why}\n"))
    }

    /// The last line of a search for a goal.
    fn reached(&self, goal: &str, findings: &Findings) -> String {
        let [Judgement { status, .. }] = &findings.claims[..] else {
            unreachable!("a goal is the only claim of its search")
        };
        match (self.answer(findings), findings.conclusion(), status) {
            (Answer::Yes, ..) => "reached\n".to_owned(),
            (Answer::No, _, Status::Held(samples) | Status::Vacuous(samples)) => {
                let environment = environment(self.scope.bounds.network);
                let samples = tried(samples);
                let provisos = self.provisos(findings);
                format!("unreachable: no run reaches `{goal}`{samples}, {environment}{provisos}\n")
            }
            (Answer::No, ..) => format!("unreachable: {}\n", verdict_words(status)),
            (_, Conclusion::Undecided, Status::NotEvaluated(reason)) => {
                format!("incomplete: `{goal}` was not evaluated: {reason}\n")
            }
            (Answer::Unknown, ..) => self.verdict(findings),
        }
    }

    /// The violated claim, the events that show the violation, and the part of the claim that is
    /// false there.
    fn explanation(&self, claim: Claim, violation: &Violation, found: &Found) -> String {
        let name = self.reference.name(claim);
        let kind = match claim {
            Claim::Definition(_) => "proposition",
            _ => self.reference.kind(claim),
        };
        let facts = listed(&facts(violation));
        let conclusion = self.reference.conclusion(claim);
        let steps = counted(found.choices.len() as u64, "step");
        let least = match (found.end, found.length) {
            (End::Repeated { .. }, _) => String::new(),
            (End::Any, _) if found.choices.is_empty() => " in its initial state".to_owned(),
            (_, Length::Shortest) if violation.disabled.is_some() => {
                format!("; all runs with fewer than {steps} are")
            }
            (_, Length::Shortest) => {
                format!("; no run with fewer than {steps} does")
            }
            (_, Length::Any) => String::new(),
            (_, Length::Needed) => "; each of its steps is needed for that".to_owned(),
        };
        let why = match found.end {
            _ if let Some((action, other)) = &violation.disabled => {
                format!("So `{action}` is not enabled in `{other}`.")
            }
            End::Any => format!("So `{conclusion}` is false."),
            End::Over => {
                let but = if found.stopped.is_empty() { "" } else { " to the other nodes" };
                let so = match self.reference.is_convergence(claim) {
                    true => format!("so nothing changes any more, but `{conclusion}` is false"),
                    false => format!("and `{conclusion}` has not become true"),
                };
                format!("No message is in flight{but}, {so}.")
            }
            End::Repeated { steps, could_keep, .. } => {
                let repeats = match steps {
                    1 => "The last step repeats".to_owned(),
                    _ => format!("The last {steps} steps repeat"),
                };
                let (never, good) = match self.reference.is_convergence(claim) {
                    true => ("is false again each time", " for good"),
                    false => ("never becomes true", ""),
                };
                let though = match could_keep {
                    true => "at any time, other steps could make it true",
                    false => "no other step can make it true",
                };
                let rounds = match self.scope.deployment.configuration.forget.is_empty() {
                    true => "",
                    false => " but for what is forgotten",
                };
                format!("{repeats} forever{rounds}, and `{conclusion}` {never}: {though}{good}.")
            }
        };
        let facts = if facts.is_empty() { facts } else { format!("Here {facts}.\n") };
        let stops = match found.stopped.len() {
            0 => String::new(),
            1 => format!("{} stops for good. ", named(&found.stopped)),
            _ => format!("{} stop for good. ", named(&found.stopped)),
        };
        let what = match claim {
            Claim::Refinement(_) => format!("This run is not one of `{name}`{least}."),
            _ => format!("This run violates the {kind} `{name}`{least}."),
        };
        format!("{what}\n{facts}{stops}{why}\n")
    }

    /// The last line: what the search has covered.
    pub fn verdict(&self, findings: &Findings) -> String {
        let environment = environment(self.scope.bounds.network);
        let provisos = self.provisos(findings);
        let incomplete_because = |why: &str| {
            format!("incomplete: every state was visited, {environment}{provisos}, but {why}\n")
        };
        let verdict = match findings.conclusion() {
            Conclusion::Miscompiled => {
                return "incomplete: evc has not compiled the specification as defined\n"
                    .to_owned();
            }
            Conclusion::Violated => return "violated\n".to_owned(),
            Conclusion::Cut(limit, coverage) => {
                let disk_helps = matches!(limit, Limit::Memory(_))
                    && self.scope.bounds.disk.is_none()
                    && coverage.states >= DISK_STATES;
                let hint = if disk_helps { DISK_HINT } else { "" };
                return hint.to_owned() + &incomplete(limit, &coverage, self.scope.bounds.network);
            }
            // The search has ended when it found that too much is forgotten.
            Conclusion::Undecided
                if findings.liveness_coverage.is_none() && findings.coverage.states == 0 =>
            {
                return "incomplete: no property was evaluated\n".to_owned();
            }
            Conclusion::Undecided => {
                return incomplete_because("some properties were not evaluated");
            }
            Conclusion::MoreLies(gap) => return incomplete_because(&gap.to_string()),
            Conclusion::Vacuous => "vacuous: no property applies to any event,",
            Conclusion::Verified if !findings.claims.is_empty() => "verified:",
            Conclusion::Verified => match self.scope.bounds.faults {
                Faults::Violations => "no properties: no step faults,",
                Faults::Allowed => "no properties: nothing was checked,",
            },
        };
        let covered = match is_for_any_network(findings) {
            true => "for any loss, duplication, delay and crash".into(),
            false => format!("in every state, {environment}"),
        };
        let is_sampled = findings.claims.iter().any(|judgement| judgement.status.is_sampled());
        let samples =
            if is_sampled { "; quantifiers range over the values that occur" } else { "" };
        format!("{verdict} {covered}{provisos}{samples}\n")
    }

    /// The parts of the scope besides the network. Each last line about all runs has them.
    fn provisos(&self, findings: &Findings) -> String {
        let Scope { deployment, upgrade, .. } = self.scope;
        let configuration = &deployment.configuration;
        let has_few_requests = configuration.clients.iter().any(|client| client.times.is_some())
            && !is_for_any_network(findings);
        let said = |is_so: bool, words| if is_so { words } else { "" };
        [
            said(findings.lying.is_some(), ", and lies made of the values that occur"),
            said(upgrade.is_some(), ", while nodes turn from the old version to this one"),
            said(has_few_requests, ", and as many requests as `[[clients]]` allows"),
            &self.promises(findings),
            said(
                !configuration.only.is_empty(),
                ", with only the messages that `[verify.only]` allows",
            ),
            &self.assumption(findings),
        ]
        .concat()
    }

    /// The assumption on which a verdict rests if the search forgets something.
    fn assumption(&self, findings: &Findings) -> String {
        if self.scope.deployment.configuration.forget.is_empty() {
            return String::new();
        }
        let mut text =
            "; this assumes that what `[verify.forget]` forgets makes no difference".to_owned();
        text.extend(findings.tested_round.map(|round| format!(", as tested up to round {round}")));
        text
    }

    /// The limits on failures that apply to liveness properties but not to safety properties.
    fn conditions(&self, findings: &Findings) -> Vec<String> {
        conditions(
            &self.scope.deployment,
            self.scope.bounds.lossy(),
            &self.scope.bounds.stops,
            is_for_any_network(findings),
        )
    }

    /// Under which conditions liveness properties hold, if there are any.
    fn promises(&self, findings: &Findings) -> String {
        if findings.liveness_coverage.is_none() {
            return String::new();
        }
        let kept = match self.scope.bounds.keeping {
            Keeping::Always => "liveness properties hold",
            Keeping::Possible => "liveness properties can still be fulfilled from every state",
        };
        let conditions = self.conditions(findings);
        match conditions.is_empty() {
            true => format!("; {kept}"),
            false => format!("; {kept} if {}", listed(&conditions)),
        }
    }
}

/// A run that is shown.
#[derive(Clone, Copy)]
pub struct Shown<'a> {
    /// Its steps.
    pub trace: &'a Trace,
    /// The states of its processes.
    pub journal: &'a Journal,
    /// The events that violate a claim, if there are any.
    pub violated: Option<&'a Violated>,
}

/// The chart of a run for a terminal, with the effect of each step. Also writes the requested
/// files.
pub fn shown(
    deployment: &Deployment,
    files: Files<'_>,
    run: Shown<'_>,
    end: End,
    length: Length,
) -> Outcome<String> {
    let schedule = match length {
        Length::Shortest => "shortest",
        Length::Needed => "shortened",
        Length::Any => "some",
    };
    let chart = chart(deployment, run, end, schedule);
    if let Some(path) = files.chart {
        write(path, &ChartFile::of(path)?.draw(&chart))?;
    }
    if let Some(path) = files.trace {
        write(path, &run.trace.to_json_lines())?;
    }
    let palette = terminal::output_palette();
    let drawn = sequence::painted(&chart, terminal::width(), &palette);
    let steps = sequence::steps(&chart.folded(STEPS_EVENTS_MAX), &palette);
    Ok(format!("{drawn}\n{steps}"))
}

/// The chart of a run; `schedule` says what determined its steps. Messages that are in flight at
/// the end are shown only if they matter for the violation.
pub fn chart(
    deployment: &Deployment,
    Shown { trace, journal, violated }: Shown<'_>,
    end: End,
    schedule: &str,
) -> Chart {
    let nodes: Vec<Loc> = deployment.config.internal().collect();
    let external: Vec<Loc> = deployment.config.external().collect();
    let mut incidents = deployment.incidents(trace);
    if let End::Repeated { first, .. } = end {
        let place = incidents.partition_point(|incident| incident.step < first);
        incidents.insert(place, Incident { step: first, deed: Deed::Repeat });
    }
    let scene = Scene {
        spec: &deployment.name(),
        schedule,
        seed: None,
        nodes: &nodes,
        external: &external,
        incidents: Some(&incidents),
        journal: Some(journal),
        headers: &deployment.headers(),
        violated,
    };
    match end {
        End::Any => Chart::brief(trace, &scene),
        End::Over | End::Repeated { .. } => Chart::new(trace, &scene),
    }
}

/// Whether the verdicts on all safety properties hold on any network.
fn is_for_any_network(findings: &Findings) -> bool {
    findings.environment() == Environment::AnyNetwork
}

/// Describes the status of a claim.
pub fn verdict_words(status: &Status) -> String {
    match status {
        Status::Violated => "violated".to_owned(),
        Status::Unasked => "not checked, because something else is violated".to_owned(),
        Status::Covered => "no violation found".to_owned(),
        Status::Vacuous(samples) => {
            format!("vacuous: it applies to no event{}", tried(samples))
        }
        Status::Unsupposed(reason) => format!("vacuous: {reason}"),
        Status::NotEvaluated(reason) => format!("not evaluated: {reason}"),
        Status::Held(samples) => format!("held{}", tried(samples)),
    }
}

/// Names the types for which a claim was checked only with the values that occur.
fn tried(samples: &Samples) -> String {
    let mut text = String::new();
    for (at, (ty, count)) in samples.iter().enumerate() {
        let joined = if at == 0 { " for" } else { " and" };
        text.push_str(&match count {
            1 => format!("{joined} the only value of type `{ty}` that occurs"),
            _ => format!("{joined} the {count} values of type `{ty}` that occur"),
        });
    }
    text
}
