//! Checks the properties of a specification on a finished run.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_base::join_with_and;
use evc_deployment::Deployment;
use evc_reference::judge::Obstacle;
use evc_reference::partial::PartialOrder;
use evc_reference::{Claim, Reference, Run, Verdict};
use evc_runtime::trace::{End, Trace};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc};

use crate::error::{Outcome, invalid_input_error};
use crate::{cycle, simulation};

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
    /// Selects the claims of `deployment` and the propositions in `named`, or just the latter if
    /// `only` is true. Returns `None` if there is nothing to check.
    pub fn select(deployment: &Deployment, named: &[String], only: bool) -> Outcome<Option<Self>> {
        if named.is_empty() && (only || !Self::exist_in(deployment)) {
            return Ok(None);
        }
        let reference = deployment.reference()?;
        let mut claims = claims_including_named(&reference, named)?;
        if only {
            claims.retain(|claim| named.contains(&reference.name(*claim)));
        }
        Self::new(deployment, reference, claims).map(Some)
    }

    /// Prepares the given `claims` of `deployment` for checking.
    pub(crate) fn new(
        deployment: &Deployment,
        reference: Reference,
        claims: Vec<Claim>,
    ) -> Outcome<Self> {
        let nodes = deployment.config.internal().collect();
        let first_messages = deployment.reference_messages(&reference)?;
        Ok(Self { reference, claims, nodes, first_messages })
    }

    /// Returns whether the specification of `deployment` has any claim, guarantee or refinement.
    pub fn exist_in(deployment: &Deployment) -> bool {
        deployment.analysis.hir.has_claims()
    }

    /// Checks the claims on `run`, and returns them together with their verdicts.
    pub fn judge_run(self, run: &simulation::Run) -> Outcome<Verdicts> {
        let verdicts = self.verdicts(run)?;
        Ok(Verdicts { claims: self, verdicts })
    }

    /// Checks the claims on `run`, and returns the verdict on each.
    pub fn verdicts(&self, run: &simulation::Run) -> Outcome<Vec<Verdict>> {
        let mut verdicts = self.reference.judge(&self.to_reference_run(&run.trace)?, &self.claims);
        if let End::Cycle { first } = run.trace.end() {
            self.judge_cycle(&run.trace, first, &mut verdicts)?;
        }
        Ok(verdicts)
    }

    /// Corrects the `verdicts` on one pass through the cycle of `trace`, which begins at the step
    /// `first`. A violation stands if a second pass does not undo it. One state of a cycle does not
    /// show that a convergence holds, so the other claims are judged on a run that goes on.
    fn judge_cycle(&self, trace: &Trace, first: u64, verdicts: &mut [Verdict]) -> Outcome {
        let steps = (trace.records().len() + trace.incidents().len()) as u64;
        let twice = self.to_reference_run(&cycle::with_second_pass(trace, first))?;
        let prefix = self.to_reference_run(&trace.clone().with_cut(true))?;
        for (claim, verdict) in self.claims.iter().zip(verdicts) {
            let judge = |run| self.reference.judge(run, &[*claim]).pop().expect("it has a verdict");
            let stands = matches!(verdict, Verdict::Violated(_))
                && (self.reference.is_convergence(*claim)
                    || matches!(judge(&twice), Verdict::Violated(it) if it.arises_before(steps)));
            if !stands {
                *verdict = judge(&prefix);
            }
        }
        Ok(())
    }

    /// Checks the claims on `run`, whose events are only known to be in the partial order `order`.
    pub fn judge_partially_ordered(
        self,
        run: &simulation::Run,
        order: Arc<dyn PartialOrder>,
    ) -> Outcome<Verdicts> {
        let events = self.to_reference_run(&run.trace)?.partially_ordered(order);
        let verdicts = self.reference.judge(&events, &self.claims);
        Ok(Verdicts { claims: self, verdicts })
    }

    /// Marks all claims as not evaluated, with `obstacle` as the reason.
    pub fn leave_unevaluated(self, obstacle: Obstacle) -> Verdicts {
        Verdicts {
            verdicts: vec![Verdict::NotEvaluated(obstacle); self.claims.len()],
            claims: self,
        }
    }

    /// Converts `trace` to the form that the reference interpreter judges.
    fn to_reference_run(&self, trace: &Trace) -> Outcome<Run> {
        let events = Run::of(trace).map_err(invalid_input_error)?.among(self.nodes.iter().copied());
        Ok(events.with_initial_messages(self.first_messages.clone()).with_cut(trace.is_cut()))
    }

    /// Returns, for each claim, the text that names its assumptions, as [`assumptions_suffix`]
    /// formats it.
    pub fn assumptions(&self) -> Vec<String> {
        self.claims.iter().map(|claim| assumptions_suffix(&self.reference, *claim)).collect()
    }

    /// Returns the kind and the name of each claim, as in `invariant safe`.
    pub fn titles(&self) -> Vec<String> {
        let name = |claim: &Claim| {
            format!("{} {}", self.reference.kind_in_words(*claim), self.reference.name(*claim))
        };
        self.claims.iter().map(name).collect()
    }
}

/// Returns the claims of the specification, followed by the propositions in `named` that are not
/// among them.
pub fn claims_including_named(reference: &Reference, named: &[String]) -> Outcome<Vec<Claim>> {
    let mut claims = reference.claims();
    for name in named {
        let claim = reference.claim(name)?;
        if !claims.contains(&claim) {
            claims.push(claim);
        }
    }
    Ok(claims)
}

/// Returns the suffix of a verdict that names the assumptions of `claim`, such as
/// ``, assuming `a` ``. It is empty if there are none.
pub fn assumptions_suffix(reference: &Reference, claim: Claim) -> String {
    let names: Vec<_> = reference.assumed(claim).iter().map(|name| format!("`{name}`")).collect();
    if names.is_empty() { String::new() } else { format!(", assuming {}", join_with_and(&names)) }
}

impl Verdicts {
    /// Returns the reference interpreter that evaluated the claims, which also has their names.
    pub fn reference(&self) -> &Reference {
        &self.claims.reference
    }

    /// The claims with their verdicts.
    pub fn iter(&self) -> impl Iterator<Item = (Claim, &Verdict)> {
        self.claims.claims.iter().copied().zip(&self.verdicts)
    }

    /// Changes a violation to "not evaluated" for each global invariant that observes a message in
    /// `omitted`. An event that the log omits may have changed a state before the other nodes
    /// reached theirs.
    pub fn doubt_states(&mut self, omitted: &BTreeSet<Header>) {
        let Claims { reference, claims, .. } = &self.claims;
        for (claim, verdict) in claims.iter().zip(&mut self.verdicts) {
            if matches!(verdict, Verdict::Violated(_))
                && reference.is_global_invariant(*claim)
                && let Some(header) =
                    reference.observed_headers(*claim).intersection(omitted).next()
            {
                *verdict = Verdict::NotEvaluated(Obstacle::Refined(format!(
                    "the known events violate the claim, but an unlogged `{header}` event may have \
                     changed a state that the claim reads: log all `{header}` events"
                )));
            }
        }
    }

    /// The verdicts, in the order of the claims.
    pub fn all(&self) -> &[Verdict] {
        &self.verdicts
    }
}
