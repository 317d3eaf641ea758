//! The check of the lemmas of a proof on one run, without a solver.

use evc_deduce::{Refutation, Refuter};
use evc_deployment::Deployment;
use evc_driver::{Analysis, Files};
use evc_hir::{Expr, ExprKind};
use evc_prove::Task;
use evc_reference::{Claim, Reference, Run, Verdict, spelling};
use evc_runtime::text::Spelling;
use evc_runtime::trace::Trace;
use evc_runtime::{Loc, Value};
use evc_verify::FalseLemma;

use crate::deployment::read_again;
use crate::proof::{first_internal_output, keep_inputs, restarts_fresh, truth};
use crate::verdicts::facts;

/// The greatest number of the events of a run on which lemmas about events are judged. The work for
/// that grows with a power of this number.
const JUDGED_EVENTS_MAX: usize = 40;

/// The checks of some lemmas, for the parameters of a configuration.
pub struct Checks<'a> {
    files: &'a dyn Files,
    /// The specification with its proof.
    proof: &'a Analysis,
    refuter: Option<Refuter>,
    /// The definition with the proof, and the lemmas about events, which it judges.
    judge: Option<(Reference, Vec<Claim>)>,
}

impl<'a> Checks<'a> {
    /// The checks of the selected lemmas of a task, or of all. There are none if the configuration
    /// lacks a parameter of the proof, or the proof does not cover it.
    pub fn new(
        files: &'a dyn Files,
        proof: &'a Analysis,
        task: Task<'_>,
        deployment: &Deployment,
    ) -> Option<Self> {
        let values = if proof.hir.params.len() > deployment.values.len() {
            read_again(files, proof.clone(), deployment).ok()?.deployment.ok()?.values
        } else {
            deployment.values.clone()
        };
        let refuter = Refuter::new(&task, &values);
        // The refuter stops at such a step by itself.
        let is_covered = keep_inputs(&mut deployment.configuration.clone()).is_empty()
            && !restarts_fresh(deployment);
        let judge = event_lemmas(task, &values, refuter.as_ref()).filter(|_| is_covered);
        (refuter.is_some() || judge.is_some()).then_some(Self { files, proof, refuter, judge })
    }

    /// Whether the proof covers nodes that lie.
    pub fn cover_liars(&self) -> bool {
        self.refuter.as_ref().is_some_and(Refuter::has_liars)
    }

    /// A lemma that is false in a beginning of a run which meets all assumptions of the proof.
    pub fn false_lemma(&self, deployment: &Deployment, trace: &Trace) -> Option<FalseLemma> {
        let nodes: Vec<Loc> = deployment.config.internal().collect();
        let others: Vec<Loc> = deployment.config.external().collect();
        let hir = &self.proof.hir;
        let (lemma, assumptions): (_, Vec<&Expr>) = if let Some(refuter) = &self.refuter
            && let Some(refutation) = refuter.refute(trace, &nodes, &others)
        {
            (
                worded(refutation, &spelling::untyped(hir)),
                refuter.unchecked_assumptions().iter().collect(),
            )
        } else {
            let constraints = hir.params.iter().filter_map(|param| param.constraint.as_ref());
            (self.judged(deployment, trace, &nodes)?, constraints.chain(&hir.assumptions).collect())
        };
        let run = &prefix(trace, lemma.events);
        let holds = |it: &Expr| truth(it, self.proof, self.files, deployment, run) == Some(true);
        assumptions.into_iter().all(holds).then_some(lemma)
    }

    /// A lemma about events that is false in the shortest possible beginning of a run.
    fn judged(&self, deployment: &Deployment, trace: &Trace, nodes: &[Loc]) -> Option<FalseLemma> {
        let (reference, claims) = self.judge.as_ref()?;
        let violated = |events: usize| {
            let run = prefix(trace, events).among(nodes.iter().copied()).with_cut(true);
            let verdicts = reference.judge(&run, claims);
            claims.iter().zip(verdicts).find_map(|(claim, verdict)| match verdict {
                Verdict::Violated(violation) => Some((reference.name(*claim), violation)),
                _ => None,
            })
        };
        let covered = first_internal_output(deployment, trace).unwrap_or(trace.records().len());
        let counts: Vec<usize> = (0..=covered.min(JUDGED_EVENTS_MAX)).collect();
        violated(counts.len() - 1)?;
        let events = counts.partition_point(|events| violated(*events).is_none());
        let (name, violation) = violated(events)?;
        let moment = if events == 0 { "before any event" } else { "in a run" };
        let facts = facts(&violation, reference.hir());
        Some(FalseLemma::new(name, format!("it is false {moment}"), facts, events))
    }
}

/// The run of the first events of a trace.
fn prefix(trace: &Trace, events: usize) -> Run {
    let records = trace.records().iter().take(events).cloned().collect();
    Run::of(&Trace::new(records, trace.summary())).expect("evc has made the trace")
}

fn worded(
    Refutation { name, conjunct, events, place, values, .. }: Refutation,
    spelling: &Spelling,
) -> FalseLemma {
    let subject = conjunct.map_or_else(|| "it".to_owned(), |at| format!("its conjunct {at}"));
    let moment = match (place, events.checked_sub(1)) {
        (_, None) => "before any event".to_owned(),
        (None, Some(last)) => format!("after event {last} of a run"),
        (Some(place), Some(last)) => format!("{place}, in event {last} of a run"),
    };
    let fact = |(name, value): &(String, Value)| match name.contains(' ') {
        true => format!("{name} is {}", spelling.write(value)),
        false => format!("`{name}` is {}", spelling.write(value)),
    };
    let facts = values.iter().map(fact).collect();
    FalseLemma::new(name, format!("{subject} is false {moment}"), facts, events)
}

/// The lemmas of a plain proof that the refuter leaves out, and that use no word of proofs.
fn event_lemmas(
    task: Task<'_>,
    values: &[Value],
    refuter: Option<&Refuter>,
) -> Option<(Reference, Vec<Claim>)> {
    let Task { hir, sources, proof, selected, .. } = task;
    if evc_deduce::applies(hir, sources) || !Refuter::covers(&task, values) {
        return None;
    }
    let reference = Reference::new(hir, sources, values).ok()?;
    let has_word = |expr: &Expr| {
        let bodies = hir.definitions_in([expr]).into_iter().map(|id| &hir[id].body);
        let mut found = false;
        for body in bodies.chain([expr]) {
            body.each(&mut |part| {
                found |= matches!(part.kind, ExprKind::Constant(id, _)
                        if sources.source(hir[id].span.file).name == "proof.evml");
            });
        }
        found
    };
    let is_judged = |claim: &Claim| {
        let name = reference.name(*claim);
        let body = match *claim {
            Claim::Property(id) => Some(&hir[id].body),
            other => reference.proposition(other),
        };
        body.is_some_and(|body| Some(body.span.file) == proof && !has_word(body))
            && (selected.is_empty() || selected.contains(&name))
            && refuter.is_none_or(|refuter| refuter.lemmas().all(|own| own != name))
    };
    let claims: Vec<Claim> = reference.claims().into_iter().filter(is_judged).collect();
    (!claims.is_empty()).then_some((reference, claims))
}
