//! The text of a search: its coverage, its verdicts and its last line.

use evc_base::{counted, joined};
use evc_chart::Palette;
use evc_claims::Samples;
use evc_config::Expected;
use evc_hir::{Enable, Fairness};
use evc_reference::Claim;
use evc_runtime::Loc;
use evc_search::{Coverage, Faults, Keeping, Limit};
use evc_sim::assuming;
use evc_verify::{Conclusion, Environment, Findings, Judgement, Scope, Status};

use super::case::Case;
use super::covered::{clients, conditions, environment, failures, incomplete, proved_environment};
use super::explanation::steps;
use super::{mixed, unreduced, vacuity};
use crate::advice;
use crate::answer::Answer;
use crate::style::Style;
use crate::verdicts::locality;

/// The number of states from which it is worth saying which reductions a search could not use.
const REDUCTION_STATES: u64 = 30_000;

/// The least number of states at which the stored states may be the cause of a full memory.
const DISK_STATES: u64 = 1_000;

const DISK_HINT: &str = "memory: with `--disk DIR`, a breadth-first search can go on\n";

const MIXED_HINT: &str =
    "deep mistakes: `--search mixed` spends all the time on long random runs\n";

impl Case {
    /// The coverage, the verdicts, the counterexample, and the last line.
    pub fn text(&self, style: &Style) -> String {
        self.body(style) + &Palette::led(self.answer().style(&style.palette), &self.last_line())
    }

    /// The line that names the nodes or messages which the search has treated as interchangeable.
    /// The [text](Self::text) leaves it out, because no verdict depends on it.
    pub fn symmetry(&self) -> Option<&str> {
        self.findings.remarks.symmetry.as_deref().filter(|line| line.starts_with("symmetry"))
    }

    /// Names the nodes at which a global invariant with a verdict has read a state that they do not
    /// run.
    fn remark_on_foreign_states(&self, claim: Claim, status: &Status) -> Option<String> {
        if !self.reference.is_global(claim)
            || matches!(status, Status::NotEvaluated(_) | Status::Unasked)
        {
            return None;
        }
        let nodes: Vec<Loc> = self.scope.deployment.config.internal().collect();
        match self.reference.foreign_states(claim, &nodes, self.liars()) {
            Ok(foreign) => foreign.map(|foreign| foreign.remark()),
            Err(obstacle) => Some(format!("its nodes are unknown: {obstacle}")),
        }
    }

    /// The text without its last line.
    pub(crate) fn body(&self, style: &Style) -> String {
        let findings = &self.findings;
        let Findings { claims, found, .. } = findings;
        let palette = &style.palette;
        let mut text = self.head();
        let claims = if self.goal.is_some() { &[] } else { &claims[..] };
        for Judgement { claim, status, .. } in claims {
            let kind = self.reference.kind(*claim);
            let name = self.reference.name(*claim);
            let colour = match status {
                Status::Held(_) => palette.good,
                Status::Violated => palette.bad,
                _ => palette.unsure,
            };
            let mut words = verdict_words(status);
            if matches!(status, Status::Held(_)) {
                words.push_str(locality(&self.reference, *claim));
            }
            if matches!(status, Status::Held(_) | Status::Vacuous(_) | Status::Covered) {
                words.push_str(&assuming(&self.reference, *claim));
            }
            text.push_str(&format!("{kind} {name}: {}\n", Palette::led(colour, &words)));
            if let Some(remark) = self.remark_on_foreign_states(*claim, status) {
                text.push_str(&format!("  {remark}\n"));
            }
        }
        if let Some(lemma) = &findings.false_lemma {
            let verdict = Palette::led(palette.bad, "violated");
            text.push_str(&format!("lemma {}: {verdict}\n", lemma.name));
        } else if findings.lemma_runs > 0 {
            let verdict = Palette::led(palette.unsure, "no violation found");
            let runs = counted(findings.lemma_runs, "run");
            text.push_str(&format!("lemmas of the proof: {verdict} in {runs}\n"));
        }
        if claims.is_empty() && self.goal.is_none() {
            text.push_str(&self.unclaimed());
        }
        if let Some(Err(miscompilation)) = &findings.confirmation {
            text.push_str(&format!("\n{miscompilation}\n"));
        } else if let Some(found) = found {
            let chart = self.brief_chart().expect("a run has a chart");
            let why = self.explanation(found) + &self.repetition();
            text.push_str(&format!("\n{}\n{why}\n", steps(&chart, style)));
            if findings.is_contradicted {
                text.push_str("The search missed this run, which is random: please report that.\n");
            }
        } else if let Some(fault) = &findings.remarks.unshown {
            text.push_str(&format!(
                "a step of some run faults ({fault}), and a limit ended the search for that run\n"
            ));
        }
        text.extend(findings.stall.iter().map(|stall| self.stall(stall, style)));
        text.push_str(&self.unreached_line());
        text.push_str(&self.ends_line());
        findings.growth.iter().for_each(|sentence| text.push_str(&format!("growth: {sentence}\n")));
        text
    }

    /// The last line, which may follow a hint.
    pub(super) fn last_line(&self) -> String {
        match &self.goal {
            Some(goal) => self.reached(goal),
            None => self.verdict(),
        }
    }

    /// The lines before the verdicts: how much was searched, and in which environment.
    fn head(&self) -> String {
        let findings = &self.findings;
        let Findings { found, liveness_coverage, .. } = findings;
        let Coverage { states, transitions, depth, .. } = self.coverage();
        let mut text = format!(
            "{}: {}, {}, depth {depth}",
            self.scope.deployment.name(),
            counted(*states, "state"),
            counted(*transitions, "transition")
        );
        if let Some(alone) = findings.remarks.alone {
            text.push_str(&format!("; {}", counted(alone, "local transition")));
        }
        let is_verified = findings.conclusion() == Conclusion::Verified;
        if is_verified && findings.states_needed > *states {
            text.push_str(&format!("; `--max-states` needs {} states", findings.states_needed));
        }
        text.push('\n');
        // A proof from the local transitions needs no search.
        if *transitions == 0 && self.is_for_any_network() {
            text.clear();
        }
        match findings.mixed.map(mixed::coverage) {
            Some(runs) if self.scope.bounds.mixing.is_alone() => {
                text = format!("{}: {runs}\n", self.scope.deployment.name());
            }
            runs => text.extend(runs.map(|runs| format!("beside the search: {runs}\n"))),
        }
        text.push_str(&findings.reached.text());
        text.extend(findings.followed.iter().map(|followed| advice::line(followed) + "\n"));
        let obstacle = findings.remarks.symmetry.iter().filter(|_| self.symmetry().is_none());
        text.extend(obstacle.map(|line| format!("{line}\n")));
        if findings.remarks.is_saturated {
            text.push_str("saturation: states with more messages stand for those with fewer\n");
        }
        let bounds = &self.scope.bounds;
        if *states >= REDUCTION_STATES && *self.coverage() == findings.coverage {
            text.push_str(&unreduced::lines(findings));
        }
        let network = if bounds.mixing.is_alone() { bounds.given } else { bounds.network };
        text.push_str(&failures(&self.scope, network, self.is_for_any_network()));
        text.push_str(&clients(&self.scope.deployment));
        if let Some(upgrade) = &self.scope.upgrade {
            let named = self.upgrade.as_ref().expect("an upgrade has an old version");
            let network = self.scope.bounds.network;
            text.push_str(&named.words(upgrade, network, &self.reference, findings));
        }
        findings
            .lying
            .iter()
            .for_each(|lying| text.push_str(&format!("liars: {}\n", lying.words())));
        let conditions = self.conditions();
        let has_calm_runs = findings.mixed.is_some_and(|counts| counts.calm > 0);
        let is_about_liveness = found.is_some() && liveness_coverage.is_some() || has_calm_runs;
        if is_about_liveness && !conditions.is_empty() {
            text.push_str(&format!(
                "liveness properties have to hold if {}\n",
                joined(&conditions)
            ));
        }
        if let (Some(Ok(confirmed)), None) = (&findings.confirmation, found) {
            let but = self.upgrade.as_ref().map_or("", |_| ", each version without the takeover");
            text.push_str(&format!("compiled as defined: {confirmed}{but}\n"));
        }
        text
    }

    /// Says that no property was checked, and which propositions could be.
    fn unclaimed(&self) -> String {
        if !self.reference.claims().is_empty() {
            return "no property was checked: the search was only for faults\n".to_owned();
        }
        let unclaimed = self.reference.unclaimed();
        let mut text = "no property was checked: the specification has none\n".to_owned();
        if let Some(first) = unclaimed.first() {
            let names: Vec<_> = unclaimed.iter().map(|name| format!("`{name}`")).collect();
            text.push_str(&format!(
                "defined but not checked: {}. Add `guarantee {first}` to the specification, or use \
                 `--check {first}`\n",
                joined(&names)
            ));
        }
        text
    }

    /// The last line of a search for a goal.
    fn reached(&self, goal: &str) -> String {
        let findings = &self.findings;
        let [Judgement { status, .. }] = &findings.claims[..] else {
            unreachable!("a goal is the only claim of its search")
        };
        match (self.answer(), findings.conclusion(), status) {
            (Answer::Yes, ..) => "reached\n".to_owned(),
            (Answer::No, _, Status::Held(samples) | Status::Vacuous(samples)) => {
                let environment = environment(self.scope.bounds.network);
                let samples = tried(samples);
                let provisos = self.provisos();
                format!("unreachable: no run reaches `{goal}`{samples}, {environment}{provisos}\n")
            }
            (Answer::No, ..) => format!("unreachable: {}\n", verdict_words(status)),
            (_, Conclusion::Undecided, Status::NotEvaluated(reason)) => {
                format!("incomplete: `{goal}` was not evaluated: {reason}\n")
            }
            (Answer::Unknown, ..) => self.verdict(),
        }
    }

    /// The last line: what the search has covered, and which claims it has shown nothing about.
    pub(super) fn verdict(&self) -> String {
        let verdict = self.covered();
        let is_decided =
            matches!(self.findings.conclusion(), Conclusion::Violated | Conclusion::Miscompiled);
        if is_decided || self.goal.is_some() {
            return format!("{verdict}\n");
        }
        let mut others = self.reference.claims();
        others.retain(|claim| self.findings.claims.iter().all(|it| it.claim != *claim));
        let others = match others.len() {
            0 => String::new(),
            1 => "; 1 other claim was left out".to_owned(),
            count => format!("; {count} other claims were left out"),
        };
        format!("{verdict}{others}{}\n", vacuity::clauses(std::slice::from_ref(self)))
    }

    /// The verdict with the runs that it covers.
    fn covered(&self) -> String {
        let findings = &self.findings;
        let environment = environment(self.scope.bounds.network);
        let provisos = self.provisos();
        let incomplete_because = |why: &str| {
            format!("incomplete: every state was visited, {environment}{provisos}, but {why}")
        };
        let verdict = match findings.conclusion() {
            Conclusion::Miscompiled => {
                return "incomplete: evc has not compiled the specification as defined".to_owned();
            }
            Conclusion::Violated => return "violated".to_owned(),
            Conclusion::Cut(limit, _) if self.scope.bounds.mixing.is_alone() => {
                return self.mixed_verdict(limit);
            }
            Conclusion::Cut(limit, mut coverage) => {
                // One step of a saturated search stands for many steps of a run.
                if findings.remarks.is_saturated {
                    coverage.depth_covered = 0;
                }
                let disk_helps = matches!(limit, Limit::Memory(_))
                    && self.scope.bounds.disk.is_none()
                    && coverage.states >= DISK_STATES;
                let has_visited_all = matches!(limit, Limit::Endless | Limit::Standstill);
                let hints =
                    [(!has_visited_all).then_some(MIXED_HINT), disk_helps.then_some(DISK_HINT)];
                let hints: String = hints.into_iter().flatten().collect();
                let line = incomplete(limit, &coverage, self.scope.bounds.network);
                return hints + &line + &self.clause_on_bound() + &self.clause_on_limit();
            }
            // The search has ended when it found that too much is forgotten.
            Conclusion::Undecided
                if findings.liveness_coverage.is_none() && findings.coverage.states == 0 =>
            {
                return "incomplete: no property was evaluated".to_owned();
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
        let covered = match self.is_for_any_network() {
            true => proved_environment(self.scope.bounds.network),
            false => format!("in every state, {environment}"),
        };
        let is_sampled = findings.claims.iter().any(|judgement| judgement.status.is_sampled());
        let samples =
            if is_sampled { "; quantifiers range over the values that occur" } else { "" };
        format!("{verdict} {covered}{provisos}{samples}")
    }

    /// The names of the claims of the search that has reached the first limit.
    pub(super) fn claims_at_limit(&self) -> Vec<String> {
        let claims = self.findings.claims_at_limit().iter().filter(|_| self.goal.is_none());
        let mut names = Vec::new();
        for name in claims.map(|claim| self.reference.name(*claim)) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        names
    }

    /// The end of the last line that names these claims; empty if there are none.
    fn clause_on_limit(&self) -> String {
        let names: Vec<_> = self.claims_at_limit().iter().map(|name| format!("`{name}`")).collect();
        match names.is_empty() {
            true => String::new(),
            false => format!("; this was the search for {}", joined(&names)),
        }
    }

    /// The parts of the scope besides the network. Each last line about all runs has them.
    fn provisos(&self) -> String {
        let Scope { deployment, upgrade, .. } = &self.scope;
        let configuration = &deployment.configuration;
        let has_few_requests = configuration.clients.iter().any(|client| client.times.is_some())
            && !self.is_for_any_network();
        let lying = self.findings.lying.as_ref();
        let said = |is_so: bool, words| if is_so { words } else { "" };
        [
            said(lying.is_some(), ", and lies made of the values that occur"),
            said(
                lying.is_some_and(|it| !it.uses_other_places()),
                " at the same place of a message",
            ),
            said(upgrade.is_some(), ", while nodes turn from the old version to this one"),
            said(has_few_requests, ", and as many requests as `[[clients]]` allows"),
            &self.clause_on_bound(),
            &self.promises(),
            said(
                !configuration.only.is_empty(),
                ", with only the messages that `[verify.only]` allows",
            ),
            &self.assumption(),
        ]
        .concat()
    }

    /// The assumption on which a verdict rests if the search forgets something.
    fn assumption(&self) -> String {
        if self.scope.deployment.configuration.forget.is_empty() {
            return String::new();
        }
        let mut text =
            "; this assumes that what `[verify.forget]` forgets makes no difference".to_owned();
        text.extend(
            self.findings.tested_round.map(|round| format!(", as tested up to round {round}")),
        );
        text
    }

    /// The limits on failures that apply to liveness properties but not to safety properties.
    fn conditions(&self) -> Vec<String> {
        conditions(
            &self.scope.deployment,
            self.scope.bounds.lossy(),
            &self.scope.bounds.stops,
            self.is_for_any_network(),
        )
    }

    /// Under which conditions liveness properties hold, if there are any.
    fn promises(&self) -> String {
        if self.findings.liveness_coverage.is_none() {
            return String::new();
        }
        let kept = match self.scope.bounds.keeping {
            Keeping::Always => "liveness properties hold",
            Keeping::Possible => "liveness properties can still be fulfilled from every state",
        };
        let mut conditions = self.conditions();
        let hir = self.reference.hir();
        let may_starve = |enable: &Enable| {
            let is_strong = hir[enable.action].fairness == Some(Fairness::Strong);
            enable.is_deadline || is_strong && !enable.after.is_empty()
        };
        if hir.enables.iter().any(may_starve) {
            conditions.push("no duration starves a message or a fair action".to_owned());
        }
        match conditions.is_empty() {
            true => format!("; {kept}"),
            false => format!("; {kept} if {}", joined(&conditions)),
        }
    }

    /// Whether the verdicts on all safety properties hold on any network.
    fn is_for_any_network(&self) -> bool {
        self.findings.environment() == Environment::AnyNetwork
    }
}

/// The name of the status of a claim, as programs and configurations have it.
pub fn verdict_name(status: &Status) -> &'static str {
    match status {
        Status::Held(_) => Expected::Held.words(),
        Status::Violated => Expected::Violated.words(),
        Status::Vacuous(_) | Status::Unsupposed(_) => Expected::Vacuous.words(),
        Status::Covered => Expected::NoViolationFound.words(),
        Status::NotEvaluated(_) => Expected::NotEvaluated.words(),
        Status::Unasked => "not checked",
    }
}

/// Describes the status of a claim.
pub fn verdict_words(status: &Status) -> String {
    let details = match status {
        Status::Violated | Status::Covered => String::new(),
        Status::Unasked => ", because something else is violated".to_owned(),
        Status::Vacuous(samples) => format!(": it applies to no event{}", tried(samples)),
        Status::Unsupposed(reason) | Status::NotEvaluated(reason) => format!(": {reason}"),
        Status::Held(samples) => tried(samples),
    };
    format!("{}{details}", verdict_name(status))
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
