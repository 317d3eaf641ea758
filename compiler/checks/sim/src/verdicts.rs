//! Checks the properties of a specification on a finished run.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_base::joined;
use evc_deployment::Deployment;
use evc_reference::judge::Obstacle;
use evc_reference::partial::PartialOrder;
use evc_reference::{Claim, Reference, Run, Verdict};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc};

use crate::error::{Outcome, invalid};
use crate::simulation;

/// The claims to check: those of the specification, and the named propositions.
pub struct Claims {
    reference: Reference,
    claims: Vec<Claim>,
    /// The locations of the configuration at which nodes run.
    nodes: Vec<Loc>,
    /// The messages that are undelivered before any event.
    first_messages: Vec<(Loc, Msg)>,
}

/// The claims with their verdicts.
pub struct Verdicts {
    claims: Claims,
    verdicts: Vec<Verdict>,
}

impl Claims {
    /// The claims of a deployment and the named propositions, or `only` the latter; `None` if there
    /// are none.
    pub fn of(deployment: &Deployment, named: &[String], only: bool) -> Outcome<Option<Self>> {
        if named.is_empty() && (only || !Self::exist_in(deployment)) {
            return Ok(None);
        }
        let reference = deployment.reference()?;
        let mut claims = claims(&reference, named)?;
        if only {
            claims.retain(|claim| named.contains(&reference.name(*claim)));
        }
        Self::new(deployment, reference, claims).map(Some)
    }

    /// Some claims of a deployment.
    pub(crate) fn new(
        deployment: &Deployment,
        reference: Reference,
        claims: Vec<Claim>,
    ) -> Outcome<Self> {
        let nodes = deployment.config.internal().collect();
        let first_messages = deployment.first_messages(&reference)?;
        Ok(Self { reference, claims, nodes, first_messages })
    }

    /// Whether the specification of a deployment claims anything.
    pub fn exist_in(deployment: &Deployment) -> bool {
        let hir = &deployment.analysis.hir;
        hir.properties.iter().any(|property| property.is_claim())
            || !hir.guarantees.is_empty()
            || !hir.refinements.is_empty()
    }

    /// Checks the claims on a run.
    pub fn judge(self, run: &simulation::Run) -> Outcome<Verdicts> {
        let verdicts = self.verdicts(run)?;
        Ok(Verdicts { claims: self, verdicts })
    }

    /// The verdict on each claim.
    pub fn verdicts(&self, run: &simulation::Run) -> Outcome<Vec<Verdict>> {
        Ok(self.reference.judge(&self.events(run)?, &self.claims))
    }

    /// Checks the claims on a run of whose order only a part is known.
    pub fn judge_in(
        self,
        run: &simulation::Run,
        order: Arc<dyn PartialOrder>,
    ) -> Outcome<Verdicts> {
        let events = self.events(run)?.partially_ordered(order);
        let verdicts = self.reference.judge(&events, &self.claims);
        Ok(Verdicts { claims: self, verdicts })
    }

    /// Leaves all claims unevaluated, for one reason.
    pub fn refuse(self, obstacle: Obstacle) -> Verdicts {
        Verdicts {
            verdicts: vec![Verdict::NotEvaluated(obstacle); self.claims.len()],
            claims: self,
        }
    }

    fn events(&self, run: &simulation::Run) -> Outcome<Run> {
        let events = Run::of(&run.trace).map_err(invalid)?.among(self.nodes.iter().copied());
        Ok(events.beginning_with(self.first_messages.clone()).with_cut(run.trace.is_cut()))
    }

    /// The words that name the assumptions of each claim, as [`assuming`] returns them.
    pub fn assumptions(&self) -> Vec<String> {
        self.claims.iter().map(|claim| assuming(&self.reference, *claim)).collect()
    }

    /// The keyword and the name of each claim.
    pub fn names(&self) -> Vec<String> {
        let name = |claim: &Claim| {
            format!("{} {}", self.reference.kind(*claim), self.reference.name(*claim))
        };
        self.claims.iter().map(name).collect()
    }
}

/// The claims of a specification, and the named propositions.
pub fn claims(reference: &Reference, named: &[String]) -> Outcome<Vec<Claim>> {
    let mut claims = reference.claims();
    for name in named {
        let claim = reference.claim(name)?;
        if !claims.contains(&claim) {
            claims.push(claim);
        }
    }
    Ok(claims)
}

/// The words after a verdict that name the assumptions of its claim; empty if there are none.
pub fn assuming(reference: &Reference, claim: Claim) -> String {
    let names: Vec<_> = reference.assumed(claim).iter().map(|name| format!("`{name}`")).collect();
    if names.is_empty() { String::new() } else { format!(", assuming {}", joined(&names)) }
}

impl Verdicts {
    /// The evaluator for the claims, which has their names.
    pub fn reference(&self) -> &Reference {
        &self.claims.reference
    }

    /// The claims with their verdicts.
    pub fn iter(&self) -> impl Iterator<Item = (Claim, &Verdict)> {
        self.claims.claims.iter().copied().zip(&self.verdicts)
    }

    /// Takes back the violation of each global invariant that depends on events which a log may
    /// omit. Such an event may have changed a state before the other nodes got there.
    pub fn doubt_states(&mut self, omitted: &BTreeSet<Header>) {
        let Claims { reference, claims, .. } = &self.claims;
        for (claim, verdict) in claims.iter().zip(&mut self.verdicts) {
            if matches!(verdict, Verdict::Violated(_))
                && reference.is_global_invariant(*claim)
                && let Some(header) =
                    reference.observed_headers(*claim).intersection(omitted).next()
            {
                *verdict = Verdict::NotEvaluated(Obstacle::Refined(format!(
                    "it is false for the events that are known, but the log may omit a \
                     `{header}`, which changes what it reads: log that event"
                )));
            }
        }
    }

    /// The verdicts, in the order of the claims.
    pub fn all(&self) -> &[Verdict] {
        &self.verdicts
    }
}
