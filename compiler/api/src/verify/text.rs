//! Renders a search as text: its coverage, its verdicts and its last line.

use evc_base::{count_with_noun, join_with_and};
use evc_chart::Palette;
use evc_claims::Samples;
use evc_config::Expected;
use evc_hir::{Enable, Fairness};
use evc_reference::Claim;
use evc_runtime::Loc;
use evc_search::{Coverage, Faults, Keeping, Limit};
use evc_sim::assumptions_suffix;
use evc_verify::{Conclusion, Environment, Findings, Judgement, Scope, Status};

use super::case::Case;
use super::covered::{
    describe_clients, describe_environment, describe_failure_model, describe_proved_environment,
    describe_searched_environment, incomplete_verdict, liveness_conditions,
};
use super::explanation::render_chart_and_steps;
use super::{mixed, unreduced, vacuity};
use crate::advice;
use crate::answer::Answer;
use crate::style::Style;
use crate::verdicts::locality_suffix;

/// The number of states from which the report says which reductions a search could not use.
const REDUCTION_STATES: u64 = 30_000;

/// The minimum number of states at which the stored states may be what has exhausted the memory.
const DISK_STATES: u64 = 1_000;

const DISK_HINT: &str = "memory: with `--disk DIR`, a breadth-first search can continue\n";

const MIXED_HINT: &str =
    "help: to find bugs that take many steps, try `--search mixed` (long random runs)\n";

impl Case {
    /// Renders the coverage, the verdicts, any counterexample and the last line.
    pub fn text(&self, style: &Style) -> String {
        self.text_without_last_line(style)
            + &Palette::led(self.answer().style(&style.palette), &self.last_line())
    }

    /// Returns the line that names the nodes or messages that the search treated as
    /// interchangeable. The [text](Self::text) omits this line, because no verdict depends on it.
    pub fn symmetry(&self) -> Option<&str> {
        self.findings.remarks.symmetry.as_deref().filter(|line| line.starts_with("symmetry"))
    }

    /// Returns a remark if the evaluated global invariant `claim` reads the state of a process at
    /// nodes that do not run that process.
    fn remark_on_foreign_states(&self, claim: Claim, status: &Status) -> Option<String> {
        if !self.reference.is_global(claim)
            || matches!(status, Status::NotEvaluated(_) | Status::Unasked)
        {
            return None;
        }
        let nodes: Vec<Loc> = self.scope.deployment.config.internal().collect();
        match self.reference.foreign_states(claim, &nodes, self.liars()) {
            Ok(foreign) => foreign.map(|foreign| foreign.verdict_note()),
            Err(obstacle) => {
                Some(format!("evc cannot tell at which nodes this invariant applies: {obstacle}"))
            }
        }
    }

    /// Renders the text of this search without its last line.
    pub(crate) fn text_without_last_line(&self, style: &Style) -> String {
        let findings = &self.findings;
        let Findings { claims, found, .. } = findings;
        let palette = &style.palette;
        let mut text = self.render_header();
        let claims = if self.goal.is_some() { &[] } else { &claims[..] };
        for Judgement { claim, status, .. } in claims {
            let kind = self.reference.kind_in_words(*claim);
            let name = self.reference.name(*claim);
            let colour = match status {
                Status::Held(_) => palette.good,
                Status::Violated => palette.bad,
                _ => palette.unsure,
            };
            let mut words = if let Status::Held(samples) = status {
                let locality = locality_suffix(&self.reference, *claim);
                format!("{}{locality}{}", verdict_name(status), describe_tried_values(samples))
            } else {
                describe_status(status)
            };
            if matches!(status, Status::Held(_) | Status::Vacuous(_) | Status::Covered) {
                words.push_str(&assumptions_suffix(&self.reference, *claim));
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
            let runs = count_with_noun(findings.lemma_runs, "run");
            text.push_str(&format!("lemmas of the proof: {verdict} in {runs}\n"));
        }
        if claims.is_empty() && self.goal.is_none() {
            text.push_str(&self.note_on_missing_claims());
        }
        if let Some(Err(miscompilation)) = &findings.confirmation {
            text.push_str(&format!("\n{miscompilation}\n"));
        } else if let Some(found) = found {
            let chart = self.brief_chart().expect("a run has a chart");
            let why = self.explain_run(found) + &self.how_to_repeat_line();
            text.push_str(&format!("\n{}\n{why}\n", render_chart_and_steps(&chart, style)));
            if findings.is_contradicted {
                text.push_str("The search missed this random run: please report that as a bug.\n");
            }
        } else if let Some(fault) = &findings.remarks.unshown {
            text.push_str(&format!(
                "some run has a run-time error ({fault}), but evc reached a limit before it found \
                 that run\n"
            ));
        }
        text.extend(findings.stall.iter().map(|stall| self.render_stall(stall, style)));
        text.push_str(&self.unreached_line());
        text.push_str(&self.ends_line());
        for sentence in &findings.growth {
            text.push_str(&format!("growth: {sentence}\n"));
        }
        text
    }

    /// Returns the last line, which states the verdict or whether the goal was reached. Hint lines
    /// may precede it.
    pub(super) fn last_line(&self) -> String {
        match &self.goal {
            Some(goal) => self.goal_verdict_line(goal),
            None => self.claims_verdict_line(),
        }
    }

    /// Renders the lines before the verdicts, which say how much was searched and in which
    /// environment.
    fn render_header(&self) -> String {
        let findings = &self.findings;
        let Findings { found, liveness_coverage, .. } = findings;
        let Coverage { states, transitions, depth, .. } = self.coverage();
        let mut text = format!(
            "{}: {}, {}, depth {depth}",
            self.scope.deployment.name(),
            count_with_noun(*states, "state"),
            count_with_noun(*transitions, "transition")
        );
        if let Some(alone) = findings.remarks.alone {
            let steps = count_with_noun(alone, "step");
            text.push_str(&format!("; exploring each node in isolation took {steps}"));
        }
        let is_verified = findings.conclusion() == Conclusion::Verified;
        if is_verified && findings.states_needed > *states {
            text.push_str(&format!(
                "; `--max-states {}` suffices to repeat this result",
                findings.states_needed
            ));
        }
        text.push('\n');
        // A proof from the local transitions needs no search.
        if *transitions == 0 && self.is_for_any_network() {
            text.clear();
        }
        match findings.mixed.map(mixed::describe_coverage) {
            Some(runs) if self.scope.bounds.mixing.is_alone() => {
                text = format!("{}: {runs}\n", self.scope.deployment.name());
            }
            runs => text.extend(runs.map(|runs| format!("additional random testing: {runs}\n"))),
        }
        text.push_str(&findings.reached.to_text());
        text.extend(
            findings.followed.iter().map(|followed| advice::followed_line(followed) + "\n"),
        );
        if self.symmetry().is_none()
            && let Some(obstacle) = &findings.remarks.symmetry
        {
            text.push_str(&format!("{obstacle}\n"));
        }
        if findings.remarks.is_saturated {
            text.push_str(
                "saturation: the search skips a state if another state differs only by having more \
                 messages in flight\n",
            );
        }
        let bounds = &self.scope.bounds;
        if *states >= REDUCTION_STATES && *self.coverage() == findings.coverage {
            text.push_str(&unreduced::unused_reduction_lines(findings));
        }
        let network = if bounds.mixing.is_alone() { bounds.given } else { bounds.network };
        text.push_str(&describe_failure_model(&self.scope, network, self.is_for_any_network()));
        text.push_str(&describe_clients(&self.scope.deployment));
        if let Some(upgrade) = &self.scope.upgrade {
            let named = self.upgrade.as_ref().expect("an upgrade has an old version");
            let network = self.scope.bounds.network;
            text.push_str(&named.versions_line(upgrade, network, &self.reference, findings));
        }
        if let Some(lying) = &findings.lying {
            text.push_str(&format!("Byzantine nodes: {}\n", lying.words()));
        }
        let conditions = self.liveness_failure_limits();
        let has_calm_runs = findings.mixed.is_some_and(|counts| counts.calm > 0);
        let is_about_liveness = found.is_some() && liveness_coverage.is_some() || has_calm_runs;
        if is_about_liveness && !conditions.is_empty() {
            text.push_str(&format!(
                "liveness is checked assuming that {}\n",
                join_with_and(&conditions)
            ));
        }
        if let (Some(Ok(confirmed)), None) = (&findings.confirmation, found) {
            let but =
                self.upgrade.as_ref().map_or("", |_| " (both versions, but not the upgrade step)");
            text.push_str(&format!("compiled correctly: {confirmed}{but}\n"));
        }
        text
    }

    /// Returns the lines that say that no property was checked, and which propositions could be
    /// checked.
    fn note_on_missing_claims(&self) -> String {
        if !self.reference.claims().is_empty() {
            return "no property was checked: the search looked only for run-time errors\n"
                .to_owned();
        }
        let unclaimed = self.reference.unclaimed();
        let mut text = "no property was checked: the specification has none\n".to_owned();
        if let Some(first) = unclaimed.first() {
            let names: Vec<_> = unclaimed.iter().map(|name| format!("`{name}`")).collect();
            text.push_str(&format!(
                "defined but not checked: {}. Add `guarantee {first}` to the specification, or use \
                 `--check {first}`\n",
                join_with_and(&names)
            ));
        }
        text
    }

    /// Returns the last line of a search for `goal`: `reached`, `unreachable: …` or
    /// `incomplete: …`.
    fn goal_verdict_line(&self, goal: &str) -> String {
        let findings = &self.findings;
        let [Judgement { status, .. }] = &findings.claims[..] else {
            unreachable!("a goal is the only claim of its search")
        };
        match (self.answer(), findings.conclusion(), status) {
            (Answer::Yes, ..) => "reached\n".to_owned(),
            (Answer::No, _, Status::Held(samples) | Status::Vacuous(samples)) => {
                let environment = describe_environment(self.scope.bounds.network);
                let samples = describe_tried_values(samples);
                let provisos = self.scope_clauses();
                format!("unreachable: no run reaches `{goal}`{samples}, {environment}{provisos}\n")
            }
            (Answer::No, ..) => format!("unreachable: {}\n", describe_status(status)),
            (_, Conclusion::Undecided, Status::NotEvaluated(reason)) => {
                format!("incomplete: `{goal}` was not evaluated: {reason}\n")
            }
            (Answer::Unknown, ..) => self.claims_verdict_line(),
        }
    }

    /// Returns the last line of a search for violations: the verdict, what it covers, and which
    /// claims were left out or are vacuous.
    pub(super) fn claims_verdict_line(&self) -> String {
        let verdict = self.verdict_with_coverage();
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
        // The verdict `vacuous` already begins with these clauses.
        if self.findings.conclusion() == Conclusion::Vacuous {
            return format!("{verdict}{others}\n");
        }
        format!("{verdict}{others}{}\n", vacuity::vacuous_claim_clauses(std::slice::from_ref(self)))
    }

    /// Returns the verdict with the runs that it covers, as in `verified: in every state, even if
    /// messages are delayed or lost`.
    fn verdict_with_coverage(&self) -> String {
        let findings = &self.findings;
        let environment = describe_environment(self.scope.bounds.network);
        let provisos = self.scope_clauses();
        let searched = describe_searched_environment(self.scope.bounds.network);
        let visited = format!("visited every state, {searched}");
        let proved = self
            .is_for_any_network()
            .then(|| describe_proved_environment(self.scope.bounds.network));
        // A verdict that confirms nothing gets its coverage as a second sentence.
        let extent = match &proved {
            Some(proved) => format!("This result holds {proved}"),
            None => format!("The search {visited}"),
        };
        let verdict = match findings.conclusion() {
            Conclusion::Miscompiled => {
                return "incomplete: evc has not compiled the specification correctly".to_owned();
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
                let claims = self.claims_at_limit();
                let line = incomplete_verdict(limit, &claims, &coverage, self.scope.bounds.network);
                return hints + &line + &self.clauses_on_cut_runs();
            }
            // The search ended early because it found that `[verify.forget]` forgets too much.
            Conclusion::Undecided
                if findings.liveness_coverage.is_none() && findings.coverage.states == 0 =>
            {
                return "incomplete: no property was evaluated".to_owned();
            }
            Conclusion::Undecided => {
                let why = "some properties were not evaluated";
                return format!("incomplete: {why}. The search {visited}{provisos}");
            }
            Conclusion::MoreLies(gap) => {
                return format!(
                    "incomplete: {gap}. Apart from that, the search {visited}{provisos}"
                );
            }
            Conclusion::Vacuous => {
                format!("vacuous: {}. {extent}", vacuity::explain_vacuous_search(self))
            }
            Conclusion::Verified if !findings.claims.is_empty() => {
                let covered = proved.unwrap_or_else(|| format!("in every state, {environment}"));
                format!("verified: {covered}")
            }
            Conclusion::Verified => match (self.scope.bounds.faults, proved) {
                (Faults::Violations, Some(proved)) => format!(
                    "no properties: evc checked only for run-time errors, and none occurs, {proved}"
                ),
                (Faults::Violations, None) => format!(
                    "no properties: evc checked only for run-time errors, and none occurs in any \
                     state, {environment}"
                ),
                (Faults::Allowed, _) => format!("no properties: nothing was checked. {extent}"),
            },
        };
        let is_sampled = findings.claims.iter().any(|judgement| judgement.status.is_sampled());
        let samples = if is_sampled {
            "; quantified variables were tried only with values that occur in runs"
        } else {
            ""
        };
        format!("{verdict}{provisos}{samples}")
    }

    /// Returns the names of the claims that were being searched when the first limit was reached.
    pub(super) fn claims_at_limit(&self) -> Vec<String> {
        if self.goal.is_some() {
            return Vec::new();
        }
        let mut names = Vec::new();
        for claim in self.findings.claims_at_limit() {
            let name = self.reference.name(*claim);
            if !names.contains(&name) {
                names.push(name);
            }
        }
        names
    }

    /// Returns the clauses that restrict a verdict on all runs apart from the network, such as an
    /// upgrade, a bound or limited client requests.
    fn scope_clauses(&self) -> String {
        let Scope { deployment, upgrade, .. } = &self.scope;
        let configuration = &deployment.configuration;
        let has_few_requests = configuration.clients.iter().any(|client| client.times.is_some())
            && !self.is_for_any_network();
        let lying = self.findings.lying.as_ref();
        let said = |is_so: bool, words| if is_so { words } else { "" };
        [
            said(
                lying.is_some(),
                "; evc may not have tried all values in Byzantine messages: it tried mainly those \
                 that honest nodes or clients send",
            ),
            said(lying.is_some_and(|it| !it.uses_other_places()), " in the same field"),
            said(upgrade.is_some(), "; nodes may upgrade from the old version at any time"),
            said(has_few_requests, "; clients send only the requests that `[[clients]]` allows"),
            &self.clause_on_bound(),
            &self.clause_on_liveness(),
            self.clause_on_filter(),
            &self.clause_on_forgetting(),
        ]
        .concat()
    }

    /// Returns the clauses that say which settings end runs early. They restrict even the part that
    /// an incomplete search has covered.
    pub(super) fn clauses_on_cut_runs(&self) -> String {
        let depth = self.scope.bounds.depth_max.filter(|_| self.scope.bounds.mixing.is_alone());
        let depth = depth.map(|it| format!("; a run has at most {}", count_with_noun(it, "step")));
        self.clause_on_bound() + self.clause_on_filter() + &depth.unwrap_or_default()
    }

    /// Returns the clause for `[verify.only]`. It is empty if the configuration has no such
    /// section.
    fn clause_on_filter(&self) -> &'static str {
        if self.scope.deployment.configuration.only.is_empty() {
            return "";
        }
        "; only the messages that `[verify.only]` allows are sent"
    }

    /// Returns the clause that states what a verdict assumes if the configuration has
    /// `[verify.forget]`. Otherwise it is empty.
    fn clause_on_forgetting(&self) -> String {
        if self.scope.deployment.configuration.forget.is_empty() {
            return String::new();
        }
        let mut text =
            "; evc assumes that the data dropped by `[verify.forget]` does not affect behaviour"
                .to_owned();
        if let Some(round) = self.findings.tested_round {
            text.push_str(&format!(" (it tested this assumption up to round {round})"));
        }
        text
    }

    /// Describes the limits on failures that apply to liveness properties but not to safety
    /// properties.
    fn liveness_failure_limits(&self) -> Vec<String> {
        liveness_conditions(
            &self.scope.deployment,
            self.scope.bounds.lossy(),
            &self.scope.bounds.stops,
            self.is_for_any_network(),
        )
    }

    /// Returns the clause that says under which conditions the liveness properties hold, or were
    /// checked if the verdict is not `verified`. It is empty if there was no liveness search.
    fn clause_on_liveness(&self) -> String {
        if self.findings.liveness_coverage.is_none() {
            return String::new();
        }
        let mut conditions = self.liveness_failure_limits();
        let hir = self.reference.hir();
        let may_starve = |enable: &Enable| {
            let is_strong = hir[enable.action].fairness == Some(Fairness::Strong);
            enable.is_deadline || is_strong && !enable.after.is_empty()
        };
        if hir.enables.iter().any(may_starve) {
            let condition = "no timer or deadline holds up a message or a fair action forever";
            conditions.push(condition.to_owned());
        }
        let is_verified = self.findings.conclusion() == Conclusion::Verified;
        let (words, link) = match self.scope.bounds.keeping {
            Keeping::Always if is_verified => ("liveness properties hold", " if"),
            Keeping::Always if conditions.is_empty() => return String::new(),
            Keeping::Always => ("for liveness only, evc assumes", " that"),
            Keeping::Possible => (
                "for liveness, evc checks only that each property can be fulfilled from every \
                 state",
                ", assuming that",
            ),
        };
        if conditions.is_empty() {
            format!("; {words}")
        } else {
            format!("; {words}{link} {}", join_with_and(&conditions))
        }
    }

    /// Whether the verdicts on all safety properties hold on any network.
    fn is_for_any_network(&self) -> bool {
        self.findings.environment() == Environment::AnyNetwork
    }
}

/// Returns the name of `status` as it appears in JSON reports and in configurations.
pub fn verdict_name(status: &Status) -> &'static str {
    match status {
        Status::Held(_) => Expected::Held.as_str(),
        Status::Violated => Expected::Violated.as_str(),
        Status::Vacuous(_) | Status::Unsupposed(_) => Expected::Vacuous.as_str(),
        Status::Covered => Expected::NoViolationFound.as_str(),
        Status::NotEvaluated(_) => Expected::NotEvaluated.as_str(),
        Status::Unasked => "not checked",
    }
}

/// Describes `status` for the text report: its name, followed by a reason or by the values that
/// were tried.
pub fn describe_status(status: &Status) -> String {
    let details = match status {
        Status::Violated | Status::Covered => String::new(),
        Status::Unasked => ", because something else is violated".to_owned(),
        Status::Vacuous(samples) => {
            format!(": it applies to no event{}", describe_tried_values(samples))
        }
        Status::Unsupposed(reason) | Status::NotEvaluated(reason) => format!(": {reason}"),
        Status::Held(samples) => describe_tried_values(samples),
    };
    format!("{}{details}", verdict_name(status))
}

/// Returns a phrase such as ``, with its variables limited to the 3 values of type `Int` that occur
/// in the runs``, for a claim that was checked only with those values.
fn describe_tried_values(samples: &Samples) -> String {
    let mut text = String::new();
    for (at, (ty, count)) in samples.iter().enumerate() {
        let joined = if at == 0 { ", with its variables limited to" } else { " and" };
        text.push_str(&match count {
            1 => format!("{joined} the only value of type `{ty}` that occurs in the runs"),
            _ => format!("{joined} the {count} values of type `{ty}` that occur in the runs"),
        });
    }
    text
}
