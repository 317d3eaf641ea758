//! Simulates many runs with different seeds, counts the verdicts, and selects a run to show.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Mutex;

use evc_base::count_with_noun;
use evc_deployment::install_interpreted;
use evc_deployment::reached::Reached;
use evc_ir::System;
use evc_reference::Verdict;
use serde::{Deserialize, Serialize};

use crate::error::Outcome;
use crate::reaching::Reaching;
use crate::seeds::{self, Seeds};
use crate::simulation::{Run, Simulation};
use crate::verdicts::Claims;

/// A run that violates a claim. Counterexamples are ordered by length, the shortest first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
pub struct Counterexample {
    /// The number of its events.
    pub events: u64,
    /// The seed with which it was found.
    pub seed: u64,
    /// Its trace, as JSON Lines.
    pub trace: String,
}

impl Counterexample {
    /// Returns the shorter of two optional counterexamples.
    pub fn shorter(one: Option<Self>, other: Option<Self>) -> Option<Self> {
        one.into_iter().chain(other).min()
    }
}

/// The number of runs that gave each verdict on one claim.
#[derive(Clone, Copy, Default, Deserialize, Serialize)]
struct Count {
    held: u64,
    violated: u64,
    vacuous: u64,
    not_evaluated: u64,
    /// Whether, in some run, the claim was checked only for the values that occur in that run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_sampled: bool,
}

/// A claim that could not be evaluated in some runs.
pub struct Unevaluated<'a> {
    /// The name of the claim.
    pub name: &'a str,
    /// The reason from one of these runs, or `None` if they all merely ended too early.
    pub refusal: Option<&'a str>,
}

/// The results of all runs so far.
#[derive(Default, Deserialize, Serialize)]
pub struct Survey {
    runs: u64,
    events: u64,
    /// The number of runs with run-time errors.
    pub faulty: u64,
    /// The number of runs that a limit of steps or time has ended.
    cut: u64,
    /// The number of runs that the default limit of steps has ended.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub at_default_limit: u64,
    /// Whether the specification has claims that the user has chosen not to check.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub skips_claims: bool,
    /// Whether the default limit has bounded the requests of a client.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub limits_requests: bool,
    names: Vec<String>,
    /// For each claim, the suffix of its verdict that names its assumptions. Partial results from
    /// older versions lack this field.
    #[serde(default)]
    assumptions: Vec<String>,
    counts: Vec<Count>,
    /// For each claim that could not be evaluated, the reason, by the index of the claim. A
    /// serialised partial result has only the counts.
    #[serde(skip)]
    refusals: BTreeMap<usize, String>,
    /// The conditions and the handlers that the runs have reached. Partial results from older
    /// versions lack this field.
    #[serde(default, skip_serializing_if = "Reached::is_empty")]
    pub reached: Reached,
    /// The shortest run with a violation.
    pub worst: Option<Counterexample>,
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}

/// Returns the name in the title of a claim: `invariant safe` gives `safe`.
fn claim_name_from_title(title: &str) -> &str {
    title.split_once(' ').map_or(title, |(_, name)| name)
}

impl Survey {
    /// Adds `run` and its `verdicts` to the totals, and keeps the run if it is the shortest
    /// violation so far. A run-time error is a violation, unless the simulation `allows_faults`.
    fn add_run(&mut self, seed: u64, run: &Run, verdicts: &[Verdict], allows_faults: bool) {
        let summary = run.trace.summary();
        self.cut += u64::from(run.trace.is_cut());
        self.at_default_limit += u64::from(run.is_at_default_limit);
        self.runs += 1;
        self.events += summary.events;
        self.faulty += u64::from(summary.faults > 0);
        self.counts.resize(verdicts.len(), Count::default());
        for (count, verdict) in self.counts.iter_mut().zip(verdicts) {
            count.is_sampled |= matches!(verdict, Verdict::Held(samples) if !samples.is_empty());
            let count = match verdict {
                Verdict::Held(_) => &mut count.held,
                Verdict::Violated(_) => &mut count.violated,
                Verdict::Vacuous(_) => &mut count.vacuous,
                Verdict::NotEvaluated(_) => &mut count.not_evaluated,
            };
            *count += 1;
        }
        for (index, verdict) in verdicts.iter().enumerate() {
            if let Verdict::NotEvaluated(obstacle) = verdict
                && verdict.is_refusal()
            {
                self.add_refusal(index, obstacle.to_string());
            }
        }
        let events = summary.events;
        let is_shorter =
            self.worst.as_ref().is_none_or(|worst| (events, seed) < (worst.events, worst.seed));
        let is_violation = summary.faults > 0 && !allows_faults
            || verdicts.iter().any(|verdict| matches!(verdict, Verdict::Violated(_)));
        if is_shorter && is_violation {
            self.worst = Some(Counterexample { events, seed, trace: run.trace.to_json_lines() });
        }
    }

    /// Records why claim `index` was not evaluated. Keeps the alphabetically first reason, so that
    /// the order of the runs does not matter.
    fn add_refusal(&mut self, index: usize, reason: String) {
        if self.refusals.get(&index).is_none_or(|known| reason < *known) {
            self.refusals.insert(index, reason);
        }
    }

    /// Adds the results of other runs of the same simulation.
    pub fn join(&mut self, other: Self) {
        let Self {
            runs,
            events,
            faulty,
            cut,
            at_default_limit,
            skips_claims,
            limits_requests,
            names,
            assumptions,
            counts,
            refusals,
            reached,
            worst,
        } = other;
        self.reached.merge(reached);
        for (index, reason) in refusals {
            self.add_refusal(index, reason);
        }
        self.at_default_limit += at_default_limit;
        self.skips_claims |= skips_claims;
        self.limits_requests |= limits_requests;
        self.runs += runs;
        self.events += events;
        self.faulty += faulty;
        self.cut += cut;
        // A partial result without runs has no claim names.
        if self.names.is_empty() {
            self.counts = vec![Count::default(); names.len()];
            self.names = names;
            self.assumptions = assumptions;
        }
        for (count, other) in self.counts.iter_mut().zip(counts) {
            count.held += other.held;
            count.violated += other.violated;
            count.vacuous += other.vacuous;
            count.not_evaluated += other.not_evaluated;
            count.is_sampled |= other.is_sampled;
        }
        self.worst = Counterexample::shorter(self.worst.take(), worst);
    }

    /// Returns whether the runs have checked any claim.
    pub fn has_claims(&self) -> bool {
        !self.names.is_empty()
    }

    /// Lists the claims that some runs have not evaluated.
    pub fn unevaluated_claims(&self) -> Vec<Unevaluated<'_>> {
        let mut found = Vec::new();
        for (index, (title, count)) in self.names.iter().zip(&self.counts).enumerate() {
            if count.not_evaluated > 0 {
                let name = claim_name_from_title(title);
                let refusal = self.refusals.get(&index).map(String::as_str);
                found.push(Unevaluated { name, refusal });
            }
        }
        found
    }

    /// Lists the claims that no run violates, but that were checked only for the values that occur
    /// in a run.
    pub fn sampled_claims(&self) -> Vec<&str> {
        let all = self.names.iter().zip(&self.counts);
        let sampled = all.filter(|(_, count)| count.is_sampled && count.violated == 0);
        sampled.map(|(title, _)| claim_name_from_title(title)).collect()
    }

    /// Returns a note for each claim that was vacuous in every run, one per line.
    pub fn notes(&self) -> String {
        let all = self.names.iter().zip(&self.counts);
        let note = |(name, _)| {
            format!(
                "{name} applies to no event of any run. If that is unexpected, the initial \
                 messages may arrive too early: delay them in the configuration, as in `at = \
                 \"0..1000\"`\n"
            )
        };
        all.filter(|(_, count)| count.vacuous == self.runs).map(note).collect()
    }

    /// Formats the results: one line with the totals, the lines on what the runs have reached, and
    /// one line for each claim.
    pub fn text(&self) -> String {
        let runs = |count: u64| count_with_noun(count, "run");
        let mut text = format!("{}, {}", runs(self.runs), count_with_noun(self.events, "event"));
        if self.faulty > 0 {
            text.push_str(&format!(", {} with run-time errors", runs(self.faulty)));
        }
        if self.cut > 0 {
            text.push_str(&format!(", {} ended by a limit", runs(self.cut)));
        }
        text.push('\n');
        text.push_str(&self.reached.to_text());
        for (at, (name, count)) in self.names.iter().zip(&self.counts).enumerate() {
            let all = [
                (count.violated, "violated"),
                (count.held, "held"),
                (count.vacuous, "vacuous"),
                (count.not_evaluated, "not evaluated"),
            ];
            let said = all.iter().filter(|(count, _)| *count > 0);
            let said: Vec<_> =
                said.map(|(count, what)| format!("{what} in {}", runs(*count))).collect();
            let assuming = if count.held > 0 { self.assumptions.get(at) } else { None };
            let assuming = assuming.map_or("", String::as_str);
            text.push_str(&format!("{name}: {}{assuming}\n", said.join(", ")));
        }
        if let Some(Counterexample { events, seed, .. }) = &self.worst {
            let events = count_with_noun(*events, "event");
            text.push_str(&format!(
                "the shortest run with a violation has {events}: --seed {seed}\n"
            ));
        }
        text
    }
}

/// Simulates one run for each of `offsets`, which is added to the simulation's seed, using all
/// threads. Checks the claims that `claims` returns on each run. Also counts the runs that reach
/// each handler, and each condition unless `skips_conditions` is true.
pub fn survey(
    simulation: &Simulation<'_>,
    system: &System,
    claims: &(dyn Fn() -> Outcome<Option<Claims>> + Sync),
    skips_conditions: bool,
    offsets: Range<u64>,
) -> Outcome<Survey> {
    const UNPOISONED: &str = "a panic of a thread ends the survey";
    let clients = &simulation.deployment.configuration.clients;
    let limits_requests = clients.iter().any(|client| client.times.is_none());
    let survey = Mutex::new(Survey { limits_requests, ..Survey::default() });
    let work = |seeds: &Seeds<'_>| -> Outcome {
        // Each thread has its own evaluator and program, whose caches would make the others wait.
        let claims = claims()?;
        let program = simulation.deployment.program(system)?;
        let nodes = install_interpreted(&program, simulation.process_locations())?;
        let mut reaching = Reaching::new(simulation.deployment, skips_conditions)?;
        while let Some(seed) = seeds.take_next_seed() {
            let simulation = Simulation { seed, ..simulation.clone() };
            let run = simulation.run(program.schema(), nodes.clone())?;
            let verdicts = claims.as_ref().map(|claims| claims.verdicts(&run)).transpose()?;
            reaching.count_run(&run)?;
            let mut survey = survey.lock().expect(UNPOISONED);
            let allows_faults = simulation.settings.allows_faults;
            survey.add_run(seed, &run, &verdicts.unwrap_or_default(), allows_faults);
            if survey.names.is_empty() {
                survey.names = claims.iter().flat_map(Claims::titles).collect();
                survey.assumptions = claims.iter().flat_map(Claims::assumptions).collect();
            }
        }
        survey.lock().expect(UNPOISONED).reached.merge(reaching.into_reached());
        Ok(())
    };
    let first = simulation.seed.wrapping_add(offsets.start);
    seeds::run_seeds_in_parallel(first, offsets.end - offsets.start, &simulation.resources, &work)?;
    Ok(survey.into_inner().expect(UNPOISONED))
}
