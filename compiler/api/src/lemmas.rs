//! Checks the lemmas of a proof on one run, without a solver.

use evc_deduce::{Refutation, Refuter};
use evc_deployment::Deployment;
use evc_driver::{Analysis, Files};
use evc_hir::{Expr, ExprKind};
use evc_reference::{Claim, Reference, Run, Verdict, spelling};
use evc_runtime::text::Spelling;
use evc_runtime::trace::Trace;
use evc_runtime::{Loc, Value};
use evc_solver::Task;
use evc_verify::FalseLemma;

use crate::deployment::reload_configuration;
use crate::proof::{
    evaluate_on_run, first_internal_output, may_restart_without_state, remove_non_inputs,
};
use crate::verdicts::violation_facts;

/// The maximum number of events of a run on which lemmas about events are evaluated. The cost grows
/// polynomially with this number.
const JUDGED_EVENTS_MAX: usize = 40;

/// Checks a proof's lemmas on runs, using the parameter values of one configuration.
pub struct Checks<'a> {
    files: &'a dyn Files,
    /// The specification with its proof.
    proof: &'a Analysis,
    refuter: Option<Refuter>,
    /// The reference interpreter for the specification with its proof, and the lemmas about events
    /// that it evaluates.
    judge: Option<(Reference, Vec<Claim>)>,
}

impl<'a> Checks<'a> {
    /// Prepares checks for the lemmas that `task` selects, or for all lemmas if it selects none.
    /// Returns `None` if the configuration lacks a parameter of the proof, or the proof does not
    /// cover the configuration.
    pub fn new(
        files: &'a dyn Files,
        proof: &'a Analysis,
        task: Task<'_>,
        deployment: &Deployment,
    ) -> Option<Self> {
        let values = if proof.hir.params.len() > deployment.values.len() {
            reload_configuration(files, proof.clone(), deployment).ok()?.deployment.ok()?.values
        } else {
            deployment.values.clone()
        };
        let refuter = Refuter::new(&task, &values);
        // The proof covers neither external messages that are not inputs nor restarts without
        // state. Only the reference interpreter needs this guard: the refuter stops at such a step
        // by itself.
        let is_covered = remove_non_inputs(&mut deployment.configuration.clone()).is_empty()
            && !may_restart_without_state(deployment);
        let judge =
            if is_covered { select_event_lemmas(task, &values, refuter.as_ref()) } else { None };
        (refuter.is_some() || judge.is_some()).then_some(Self { files, proof, refuter, judge })
    }

    /// Returns whether the proof covers Byzantine nodes.
    pub fn covers_byzantine_nodes(&self) -> bool {
        self.refuter.as_ref().is_some_and(Refuter::has_liars)
    }

    /// Finds a lemma that is false in a prefix of `trace`, provided that the prefix meets all
    /// assumptions of the proof.
    pub fn find_false_lemma(&self, deployment: &Deployment, trace: &Trace) -> Option<FalseLemma> {
        let nodes: Vec<Loc> = deployment.config.internal().collect();
        let others: Vec<Loc> = deployment.config.external().collect();
        let hir = &self.proof.hir;
        let (lemma, assumptions): (_, Vec<&Expr>) = if let Some(refuter) = &self.refuter
            && let Some(refutation) = refuter.refute(trace, &nodes, &others)
        {
            (
                describe_refutation(refutation, &spelling::untyped(hir)),
                refuter.unchecked_assumptions().iter().collect(),
            )
        } else {
            let constraints = hir.params.iter().filter_map(|param| param.constraint.as_ref());
            (
                self.find_false_event_lemma(deployment, trace, &nodes)?,
                constraints.chain(&hir.assumptions).collect(),
            )
        };
        let run = &run_prefix(trace, lemma.events);
        let holds =
            |it: &Expr| evaluate_on_run(it, self.proof, self.files, deployment, run) == Some(true);
        assumptions.into_iter().all(holds).then_some(lemma)
    }

    /// Finds the shortest prefix of `trace` that violates a lemma about events, and returns that
    /// lemma.
    fn find_false_event_lemma(
        &self,
        deployment: &Deployment,
        trace: &Trace,
        nodes: &[Loc],
    ) -> Option<FalseLemma> {
        let (reference, claims) = self.judge.as_ref()?;
        let violated = |events: usize| {
            let run = run_prefix(trace, events).among(nodes.iter().copied()).with_cut(true);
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
        let moment = if events == 0 { "in the initial state" } else { "in a run" };
        let facts = violation_facts(&violation, reference.hir());
        Some(FalseLemma::new(name, format!("it is false {moment}"), facts, events))
    }
}

/// Returns the run that consists of the first `events` events of `trace`.
fn run_prefix(trace: &Trace, events: usize) -> Run {
    let records = trace.records().iter().take(events).cloned().collect();
    Run::of(&Trace::new(records, trace.summary())).expect("evc has made the trace")
}

/// Converts a refutation into a false lemma with a description such as "its conjunct 2 is false
/// after event 5 of a run".
fn describe_refutation(
    Refutation { name, conjunct, events, place, values, .. }: Refutation,
    spelling: &Spelling,
) -> FalseLemma {
    let subject = conjunct.map_or_else(|| "it".to_owned(), |at| format!("its conjunct {at}"));
    let moment = match (place, events.checked_sub(1)) {
        (_, None) => "in the initial state".to_owned(),
        (None, Some(last)) => format!("after event {last} of a run"),
        (Some(place), Some(last)) => format!("{place}, in event {last} of a run"),
    };
    let fact = |(name, value): &(String, Value)| {
        if name.contains(' ') {
            format!("{name} is {}", spelling.write(value))
        } else {
            format!("`{name}` is {}", spelling.write(value))
        }
    };
    let facts = values.iter().map(fact).collect();
    FalseLemma::new(name, format!("{subject} is false {moment}"), facts, events)
}

/// Selects the lemmas that the reference interpreter evaluates, and returns them with the
/// interpreter. They are the lemmas of a plain proof that `refuter` does not check and that use no
/// constant from `proof.evml`.
fn select_event_lemmas(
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
        let bodies = hir.definitions_used_by([expr]).into_iter().map(|id| &hir[id].body);
        let mut found = false;
        for body in bodies.chain([expr]) {
            body.for_each_subexpr(&mut |part| {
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
