//! The search with one set of Byzantine nodes, and its results.

use evc_chart::sequence::Chart;
use evc_deployment::history::{Deed, Incident};
use evc_reference::Reference;
use evc_runtime::Loc;
use evc_runtime::trace::Trace;
use evc_search::Coverage;
use evc_verify::{Conclusion, End, Findings, Found, Length, Scope, Status};

use super::upgrade::Upgrade;
use crate::drawing::Drawing;
use crate::verdicts::{false_lemma_marks, violation_marks};

/// A finished search with one set of Byzantine nodes.
pub struct Case {
    /// The runs that were searched.
    pub scope: Scope,
    /// The reference interpreter, which evaluates the claims and provides their names.
    pub reference: Reference,
    /// The verdicts, the counterexample and the coverage.
    pub findings: Findings,
    /// The name of the goal, if the question is whether a run reaches it.
    pub(super) goal: Option<String>,
    /// The upgrade that was searched, as given in the settings.
    pub(super) upgrade: Option<Upgrade>,
    /// Whether this is the last search of its verification.
    pub(super) is_last: bool,
}

impl Case {
    /// Returns the Byzantine nodes of this search.
    pub fn liars(&self) -> &[Loc] {
        self.scope.liars.first().expect("a case has one set of liars")
    }

    /// Whether this is the last search of its verification. The
    /// [ending](super::Report::ending) of the report includes the text of that search.
    pub fn is_last(&self) -> bool {
        self.is_last
    }

    /// Returns whether the search found a violating run or a run to the goal, so that other sets of
    /// Byzantine nodes need no search.
    pub(super) fn is_decisive(&self) -> bool {
        self.findings.conclusion() == Conclusion::Violated
    }

    /// Returns the verdict on the claim `name`, or `None` if there is no such claim.
    pub fn status(&self, name: &str) -> Option<&Status> {
        let mut claims = self.findings.claims.iter();
        claims.find(|it| self.reference.name(it.claim) == name).map(|it| &it.status)
    }

    /// Returns the coverage of the safety search or the liveness search, whichever visited more
    /// states. That is usually the liveness search.
    pub fn coverage(&self) -> &Coverage {
        let Findings { coverage, liveness_coverage, .. } = &self.findings;
        let larger = liveness_coverage.as_ref().filter(|it| it.states >= coverage.states);
        larger.unwrap_or(coverage)
    }

    /// The counterexample, the run to the goal, or the beginning of a run that seems to stall.
    pub fn trace(&self) -> Option<&Trace> {
        self.reported_run().map(|found| &found.trace)
    }

    /// Returns the run that the report shows: the run that was found, or else a run that seems to
    /// stall.
    fn reported_run(&self) -> Option<&Found> {
        let Findings { found, stall, .. } = &self.findings;
        found.as_ref().or(stall.as_ref().map(|stall| &stall.found))
    }

    /// Returns the chart of the reported run, including the messages that are still in flight at
    /// its end.
    pub fn chart(&self) -> Option<Chart> {
        self.draw_reported_run(|drawing| drawing.chart())
    }

    /// Returns the chart of the reported run for a terminal. It shows messages in flight only if
    /// they matter for the violation, because a list below the chart has all sends.
    pub(super) fn brief_chart(&self) -> Option<Chart> {
        match self.reported_run()?.end {
            End::Any => self.draw_reported_run(|drawing| drawing.brief_chart()),
            End::Over | End::Repeated { .. } => self.chart(),
        }
    }

    /// Draws the reported run with the function `chart`, after marking the violating events and the
    /// start of any cycle.
    fn draw_reported_run(&self, chart: fn(&Drawing<'_>) -> Chart) -> Option<Chart> {
        let found = self.reported_run()?;
        let violated = found.claim.as_ref().map(|(claim, violation)| {
            let kind = self.reference.kind_in_words(*claim);
            let name = self.reference.name(*claim);
            match &self.goal {
                Some(goal) => violation_marks(format!("reaches `{goal}`"), violation),
                None if self.findings.found.is_none() => {
                    violation_marks(format!("seems to violate {kind} `{name}`"), violation)
                }
                None => violation_marks(format!("violates {kind} `{name}`"), violation),
            }
        });
        let violated = violated.or_else(|| {
            Some(false_lemma_marks(&self.findings.false_lemma.as_ref()?.name, &found.trace))
        });
        let schedule = match found.length {
            Length::Shortest => "shortest",
            Length::Needed => "minimised",
            Length::Any => "unminimised",
        };
        let mut drawing = Drawing {
            journal: Some(&found.journal),
            violated: violated.as_ref(),
            ..Drawing::new(&self.scope.deployment, &found.trace, schedule)
        };
        if let End::Repeated { first, .. } = found.end {
            let place = drawing.incidents.partition_point(|incident| incident.step < first);
            drawing.incidents.insert(place, Incident { step: first, deed: Deed::Repeat });
        }
        Some(chart(&drawing))
    }
}
