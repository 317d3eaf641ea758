//! The search with one set of liars, and its findings.

use evc_chart::sequence::Chart;
use evc_deployment::history::{Deed, Incident};
use evc_reference::Reference;
use evc_runtime::Loc;
use evc_runtime::trace::Trace;
use evc_search::Coverage;
use evc_verify::{Conclusion, End, Findings, Found, Length, Scope, Status};

use super::upgrade::Upgrade;
use crate::drawing::Drawing;
use crate::verdicts::{marked, marked_lemma};

/// A search that has ended.
pub struct Case {
    /// The runs that were searched.
    pub scope: Scope,
    /// The evaluator for the claims, which has their names.
    pub reference: Reference,
    /// The verdicts, the counterexample and the coverage.
    pub findings: Findings,
    /// The name of the goal, if the question is whether a run reaches it.
    pub(super) goal: Option<String>,
    /// The upgrade of the scope, as the settings name it.
    pub(super) upgrade: Option<Upgrade>,
    /// Whether no other search of its verification follows.
    pub(super) is_last: bool,
}

impl Case {
    /// The nodes that lie.
    pub fn liars(&self) -> &[Loc] {
        self.scope.liars.first().expect("a case has one set of liars")
    }

    /// Whether this is the last search of its verification. The
    /// [ending](super::Report::ending) of the report includes the text of that search.
    pub fn is_last(&self) -> bool {
        self.is_last
    }

    /// Whether a run has decided the question, so that other sets of liars do not matter.
    pub(super) fn is_decisive(&self) -> bool {
        self.findings.conclusion() == Conclusion::Violated
    }

    /// The verdict on the claim with a name, if there is such a claim.
    pub fn status(&self, name: &str) -> Option<&Status> {
        let mut claims = self.findings.claims.iter();
        claims.find(|it| self.reference.name(it.claim) == name).map(|it| &it.status)
    }

    /// The coverage of the larger search: that for liveness usually visits more states.
    pub fn coverage(&self) -> &Coverage {
        let Findings { coverage, liveness_coverage, .. } = &self.findings;
        let larger = liveness_coverage.as_ref().filter(|it| it.states >= coverage.states);
        larger.unwrap_or(coverage)
    }

    /// The counterexample, the run to the goal, or the beginning of a run that seems to stall.
    pub fn trace(&self) -> Option<&Trace> {
        self.shown().map(|found| &found.trace)
    }

    fn shown(&self) -> Option<&Found> {
        let Findings { found, stall, .. } = &self.findings;
        found.as_ref().or(stall.as_ref().map(|stall| &stall.found))
    }

    /// The chart of that run, with the messages that are in flight at its end.
    pub fn chart(&self) -> Option<Chart> {
        self.draw(|drawing| drawing.chart())
    }

    /// The chart for a terminal, where a list below it has all sends. It shows the messages in
    /// flight only if they matter for the violation.
    pub(super) fn brief_chart(&self) -> Option<Chart> {
        match self.shown()?.end {
            End::Any => self.draw(|drawing| drawing.brief_chart()),
            End::Over | End::Repeated { .. } => self.chart(),
        }
    }

    fn draw(&self, chart: fn(&Drawing<'_>) -> Chart) -> Option<Chart> {
        let found = self.shown()?;
        let violated = found.claim.as_ref().map(|(claim, violation)| {
            let kind = self.reference.kind(*claim);
            let name = self.reference.name(*claim);
            match &self.goal {
                Some(goal) => marked(format!("reaches {goal}"), violation),
                None if self.findings.found.is_none() => {
                    marked(format!("seems to violate {kind} {name}"), violation)
                }
                None => marked(format!("violates {kind} {name}"), violation),
            }
        });
        let violated = violated.or_else(|| {
            Some(marked_lemma(&self.findings.false_lemma.as_ref()?.name, &found.trace))
        });
        let schedule = match found.length {
            Length::Shortest => "shortest",
            Length::Needed => "shortened",
            Length::Any => "some",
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
