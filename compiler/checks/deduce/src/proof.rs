//! Runs a proof and produces its verdicts. It stops at the first lemma that fails, because all
//! later verdicts would depend on that lemma.

use std::collections::BTreeSet;
use std::io;

use evc_base::{Diagnostic, SourceMap, Span, codes};
use evc_hir::ty::{Con, View};
use evc_hir::{Direction, Expr, Hir, MessageId};
use evc_solver::{
    Assumption, Control, Counterexample, Findings, Judgement, OTHER_LEMMAS, Progress, ProveError,
    Refusal, Solver, Task, Verdict,
};

use crate::clients::needs_internal_to_nodes;
use crate::discharge::Discharger;
use crate::evaluation::{Evaluator, Unit};
use crate::outline::{
    Form, Outline, Statement, any_proof_span, is_in_proof, named_definition, refusal,
};
use crate::plan::Plan;
use crate::support;
use crate::theory::Part;

/// The results of a proof.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Deduction {
    /// The verdicts. They list the lemmas only if all of them are proved, or one has failed.
    pub findings: Findings,
    /// The failed goal for each verdict that is [`Verdict::NotProved`].
    pub failures: Vec<Failure>,
    /// Whether the proof covers Byzantine nodes.
    pub has_liars: bool,
    /// Whether the proof assumes that different values have different digests.
    pub has_digests: bool,
}

/// A goal that the solver has not proved.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Failure {
    /// The name of the lemma or the claim.
    pub name: String,
    /// The number of the failed conjunct, counted from 1, if there are several.
    pub conjunct: Option<usize>,
    /// A description of the part of the proof, such as ``on `vote`, before the call of `accept` ``.
    pub place: String,
    /// The source locations of the conditions that the path has decided, with their values.
    pub decisions: Vec<(Span, bool)>,
    /// The last query, in SMT-LIB.
    pub query: String,
}

/// Checks that the lemmas and assumptions of a proof are well formed, without a solver.
///
/// # Errors
/// Returns a diagnostic for the first part that is not well formed.
///
/// # Panics
/// If this prover does not [apply](crate::applies).
pub fn check(hir: &Hir, sources: &SourceMap) -> Result<(), Box<Diagnostic>> {
    let outline = Outline::read(hir, sources).map_err(unsupported_diagnostic)?;
    prepare_evaluator(&outline, sources).map(drop).map_err(unsupported_diagnostic)
}

/// Tries to prove the lemmas of a proof, and the selected claims. `seed` is the solver's random
/// seed.
///
/// # Errors
/// If a lemma has no valid form, there is no such claim, or the solver fails.
///
/// # Panics
/// Like [`check`].
pub fn prove(
    task: &Task<'_>,
    solver: &mut Solver,
    seed: u32,
    control: &Control<'_>,
) -> Result<Deduction, ProveError> {
    let error = |refusal| ProveError::NotLowered(vec![*unsupported_diagnostic(refusal)]);
    let outline = Outline::read(task.hir, task.sources).map_err(error)?;
    let (mut evaluator, assumed) = prepare_evaluator(&outline, task.sources).map_err(error)?;
    let mut claims = translate_claims(task, &mut evaluator);
    let lemmas = outline.lemmas.iter().map(|lemma| lemma.name.clone());
    let known: Vec<String> = lemmas.chain(claims.iter().map(|claim| claim.name.clone())).collect();
    if let Some(name) = task.selected.iter().find(|name| !known.contains(name)) {
        return Err(ProveError::UnknownClaim { name: name.clone(), known });
    }
    claims.retain(|claim| task.selected.is_empty() || task.selected.contains(&claim.name));
    let is_tried =
        |at: &usize| !control.is_alone || task.selected.contains(&outline.lemmas[*at].name);
    let mut prover = Prover {
        outline: &outline,
        plan: Plan::new(&outline),
        tried: (0..outline.lemmas.len()).filter(is_tried).collect(),
        evaluator,
        discharger: Discharger::new(solver, seed),
        control,
        deduction: Deduction {
            findings: Findings { assumed, ..Findings::default() },
            failures: Vec::new(),
            has_liars: outline.has_liars,
            has_digests: false,
        },
    };
    prover.prove_lemmas_and_claims(&claims)?;
    Ok(Deduction { has_digests: prover.evaluator.has_digests, ..prover.deduction })
}

/// Turns a `Refusal` into the diagnostic "a proof cannot use this".
fn unsupported_diagnostic(Refusal { span, reason }: Refusal) -> Box<Diagnostic> {
    Diagnostic::error(codes::NOT_YET, span, format!("a proof cannot use this: {reason}")).into()
}

/// Returns the name of `proposition` for reports: that of its definition, prefixed by the name of
/// its `include` if it has one.
fn proposition_name(hir: &Hir, proposition: &Expr) -> String {
    let Some(id) = named_definition(proposition) else { return "proposition".to_owned() };
    let def = &hir[id];
    def.include.map_or_else(|| def.name.to_string(), |it| format!("{}_{}", hir[it].name, def.name))
}

/// Creates the evaluator for a proof, and returns it with the assumptions that it uses. It omits
/// the specification's own assumptions and those of its constraints that cannot be translated,
/// which only makes the claims stronger.
fn prepare_evaluator<'h>(
    outline: &'h Outline<'h>,
    sources: &SourceMap,
) -> Result<(Evaluator<'h>, Vec<Assumption>), Refusal> {
    let hir = outline.hir;
    support::check_supported_forms(outline, sources)?;
    let place = any_proof_span(hir, sources).expect("the proof uses a word of this prover");
    let mut evaluator = Evaluator::new(outline, place)?;
    let mut assumed = Vec::new();
    for param in &hir.params {
        let Some(constraint) = &param.constraint else { continue };
        match evaluator.add_assumption(constraint) {
            Ok(()) => assumed.push(Assumption::Constraint {
                name: param.name.to_string(),
                proposition: constraint.clone(),
            }),
            Err(refusal) if is_in_proof(sources, constraint.span) => return Err(refusal),
            Err(_) => {}
        }
    }
    for proposition in hir.assumptions.iter().filter(|it| is_in_proof(sources, it.span)) {
        evaluator.add_assumption(proposition)?;
        assumed.push(Assumption::Declared {
            name: proposition_name(hir, proposition),
            proposition: proposition.clone(),
        });
    }
    if needs_internal_to_nodes(outline, &evaluator.theory)? {
        assumed.push(Assumption::InternalToNodes);
    }
    Ok((evaluator, assumed))
}

/// A claim of the specification.
struct Claim {
    /// The keyword that declares the claim.
    kind: &'static str,
    name: String,
    parts: Result<Vec<Part>, Refusal>,
}

/// Translates the properties and guarantees of the specification. Refinements are listed as
/// unsupported.
fn translate_claims<'h>(task: &Task<'h>, evaluator: &mut Evaluator<'h>) -> Vec<Claim> {
    let hir = task.hir;
    let mut claims = Vec::new();
    let properties = hir.properties.iter().filter(|it| it.is_claim());
    for property in properties.filter(|it| !is_in_proof(task.sources, it.span)) {
        let prefix = property.include.map_or_else(String::new, |it| format!("{}_", hir[it].name));
        let name = format!("{prefix}{}", property.name);
        let parts = evaluator.translate_claim(Statement::Property(property));
        claims.push(Claim { kind: property.kind.keyword(), name, parts });
    }
    for proposition in hir.guarantees.iter().map(|guarantee| &guarantee.proposition) {
        if !is_in_proof(task.sources, proposition.span) {
            let parts = evaluator.translate_claim(Statement::Proposition(proposition));
            claims.push(Claim {
                kind: "guarantee",
                name: proposition_name(hir, proposition),
                parts,
            });
        }
    }
    for refinement in &hir.refinements {
        let parts = Err(refusal(refinement.span, "path-by-path proofs do not support refinements"));
        claims.push(Claim { kind: "refines", name: refinement.name.to_string(), parts });
    }
    claims
}

/// Why a unit is not proved.
enum Unproved {
    /// The solver has not proved a goal of the lemma or claim with this index.
    Failed(usize, Box<Failure>),
    Refused(Refusal),
}

struct Prover<'h, 's> {
    outline: &'h Outline<'h>,
    plan: Plan<'h>,
    /// The indices of the lemmas whose goals are sent to the solver.
    tried: BTreeSet<usize>,
    evaluator: Evaluator<'h>,
    discharger: Discharger<'s>,
    control: &'s Control<'s>,
    deduction: Deduction,
}

impl Prover<'_, '_> {
    /// Proves the lemmas and then `claims`, and records the verdicts and the assumptions.
    fn prove_lemmas_and_claims(&mut self, claims: &[Claim]) -> io::Result<()> {
        let outline = self.outline;
        let listed = |at: &usize| self.control.is_alone || outline.lemmas[*at].is_claimed;
        let listed: Vec<usize> = self.tried.iter().copied().filter(listed).collect();
        let mut unproved = self.prove_lemmas()?;
        // State machines run at all locations, so a lemma like "a node in this state has sent that
        // message" is false where `main` sends nothing. Retry without the `@` of `main`: that
        // theory also covers all runs.
        if unproved.is_some() && !self.evaluator.theory.senders.is_empty() {
            self.evaluator.theory.senders.clear();
            unproved = self.prove_lemmas()?.and(unproved);
        }
        let verdict = match unproved {
            Some(Unproved::Failed(lemma, failure)) => {
                let verdict = self.record_failure(&outline.lemmas[lemma].name, *failure);
                self.add_verdict("guarantee", &outline.lemmas[lemma].name, true, verdict);
                Verdict::Dependent(outline.lemmas[lemma].name.clone())
            }
            Some(Unproved::Refused(refusal)) => Verdict::NotEvaluated(refusal),
            None if self.control.is_alone => Verdict::Dependent(OTHER_LEMMAS.to_owned()),
            None => self.check_vacuity()?,
        };
        let has_premises = match &verdict {
            Verdict::Dependent(name) => name == OTHER_LEMMAS,
            other => matches!(other, Verdict::Proved),
        };
        if self.deduction.failures.is_empty() && (claims.is_empty() || has_premises) {
            for at in listed {
                self.add_verdict("guarantee", &outline.lemmas[at].name, true, verdict.clone());
            }
        }
        for Claim { kind, name, parts } in claims {
            let verdict = match (parts, &verdict) {
                (Err(refusal), _) => Verdict::NotEvaluated(refusal.clone()),
                (Ok(parts), _) if has_premises => {
                    self.report_progress(&format!("proving `{name}`"));
                    match self.prove_unit(Unit::Theorem(outline.lemmas.len(), parts))? {
                        None => verdict.clone(),
                        Some(Unproved::Failed(_, failure)) => self.record_failure(name, *failure),
                        Some(Unproved::Refused(refusal)) => Verdict::NotEvaluated(refusal),
                    }
                }
                (Ok(_), other) => other.clone(),
            };
            self.add_verdict(kind, name, false, verdict);
        }
        let assumed = &mut self.deduction.findings.assumed;
        let deciders = outline
            .hir
            .params
            .iter()
            .filter(|it| matches!(outline.hir.types.view(it.ty), View::Con(Con::Deq, _)));
        assumed.extend(deciders.map(|param| Assumption::Decider(param.name.to_string())));
        if self.evaluator.has_counted {
            assumed.push(Assumption::DistinctLocations);
        }
        Ok(())
    }

    fn report_progress(&self, work: &str) {
        (self.control.progress)(Progress::Work(work));
    }

    /// Records `failure` for the lemma or claim `name`, and returns the verdict `NotProved`.
    fn record_failure(&mut self, name: &str, failure: Failure) -> Verdict {
        self.deduction.failures.push(Failure { name: name.to_owned(), ..failure });
        Verdict::NotProved(
            Counterexample { message: None, change: None, unknown: BTreeSet::new() }.into(),
        )
    }

    fn add_verdict(&mut self, kind: &'static str, name: &str, is_lemma: bool, verdict: Verdict) {
        let findings = &mut self.deduction.findings;
        let mut assumed = Vec::new();
        // Lemmas do not list their assumptions: they are many, and the summary line lists all
        // assumptions.
        if !is_lemma && matches!(verdict, Verdict::Proved | Verdict::Vacuous) {
            for assumption in &findings.assumed {
                if let Assumption::Declared { name, .. } = assumption {
                    assumed.push(name.clone());
                }
            }
        }
        findings.judgements.push(Judgement {
            kind,
            name: name.to_owned(),
            is_lemma,
            is_about_runs: !is_lemma,
            verdict,
            assumed,
            impossible: Vec::new(),
        });
    }

    /// Proves the theorems, and then the invariants and contracts. Returns the first failure.
    fn prove_lemmas(&mut self) -> io::Result<Option<Unproved>> {
        let lemmas = &self.outline.lemmas;
        for at in self.tried.clone() {
            if let Form::Theorem(_) = lemmas[at].form {
                self.report_progress(&format!("proving `{}`", lemmas[at].name));
                let parts = self.evaluator.theory.parts[at].clone();
                if let Some(unproved) = self.prove_unit(Unit::Theorem(at, &parts))? {
                    return Ok(Some(unproved));
                }
                (self.control.progress)(Progress::Holds(&format!("lemma {}", lemmas[at].name)));
            }
        }
        let is_proved =
            |at: &usize| matches!(lemmas[*at].form, Form::Theorem(_) | Form::Definition(_));
        if self.tried.iter().all(is_proved) && self.control.is_alone {
            return Ok(None);
        }
        let units = self.plan.induction_units(&self.evaluator);
        for (at, unit) in units.iter().enumerate() {
            self.report_progress(&format!(
                "proving the invariants, part {} of {}",
                at + 1,
                units.len()
            ));
            if let Some(unproved) = self.prove_unit(*unit)? {
                return Ok(Some(unproved));
            }
            match *unit {
                Unit::Contract(lemma) if self.tried.contains(&lemma) => {
                    (self.control.progress)(Progress::Holds(&format!(
                        "lemma {}",
                        lemmas[lemma].name
                    )));
                }
                Unit::Step(Some(id)) if self.outline.hir[id].direction != Direction::Output => {
                    (self.control.progress)(Progress::Holds(&format!(
                        "step {}",
                        self.outline.hir[id].name
                    )));
                }
                _ => {}
            }
        }
        let is_unused = |at: &&usize| {
            matches!(lemmas[**at].form, Form::Loop(_)) && !self.evaluator.loops.contains(at)
        };
        let reason = "this `loop` invariant is never used, because no step reaches a fold in this \
                      function whose accumulator and elements have these types";
        Ok(self
            .tried
            .iter()
            .find(is_unused)
            .map(|at| Unproved::Refused(refusal(lemmas[*at].span, reason))))
    }

    /// Sends the obligations of `unit` to the solver, and returns the first failure.
    fn prove_unit(&mut self, unit: Unit<'_>) -> io::Result<Option<Unproved>> {
        let obligations =
            match self.evaluator.unit_obligations(unit, &self.plan.unit_premises(unit)) {
                Ok(obligations) => obligations,
                Err(refusal) => return Ok(Some(Unproved::Refused(refusal))),
            };
        for mut obligation in obligations {
            if self.control.is_alone {
                obligation.goals.retain(|goal| {
                    self.tried.contains(&goal.lemma) || goal.lemma == self.outline.lemmas.len()
                });
            }
            if let Some(failed) = self.discharger.discharge(&self.evaluator.theory, &obligation)? {
                if let Some(refusal) = obligation.refusal {
                    return Ok(Some(Unproved::Refused(refusal)));
                }
                let goal = &obligation.goals[failed.goal];
                let failure = Failure {
                    name: String::new(),
                    conjunct: goal.conjunct.map(|at| at + 1),
                    place: obligation.place,
                    decisions: obligation.decisions,
                    query: failed.query,
                };
                return Ok(Some(Unproved::Failed(goal.lemma, failure.into())));
            }
        }
        Ok(None)
    }

    /// Searches the premises of the proved lemmas for contradictions, and returns the verdict for
    /// the lemmas. Also records the messages that cannot be received.
    fn check_vacuity(&mut self) -> io::Result<Verdict> {
        self.report_progress("looking for contradictions");
        if self.is_impossible(None)? || self.has_false_assumptions()? {
            return Ok(Verdict::Vacuous);
        }
        let hir = self.outline.hir;
        let received =
            self.plan.all_messages().flatten().filter(|id| hir[*id].direction != Direction::Output);
        let received: Vec<MessageId> = received.collect();
        for id in &received {
            if self.is_impossible(Some(*id))? {
                self.deduction.findings.impossible.push(hir[*id].name.to_string());
            }
        }
        let has_step =
            received.is_empty() || self.deduction.findings.impossible.len() < received.len();
        Ok(if has_step { Verdict::Proved } else { Verdict::NoStep })
    }

    /// Returns whether the solver finds that the assumptions contradict each other, given the
    /// equations of the hidden functions that they call.
    fn has_false_assumptions(&mut self) -> io::Result<bool> {
        let propositions = self.deduction.findings.assumed.iter().filter_map(|it| match it {
            Assumption::Constraint { proposition, .. }
            | Assumption::Declared { proposition, .. } => Some(proposition),
            _ => None,
        });
        let theory = &self.evaluator.theory;
        let mut facts = theory.assumptions.clone();
        for function in self.outline.hir.definitions_used_by(propositions) {
            if let Some((lemma, _)) = self.outline.hidden_function(function) {
                facts.extend(theory.parts[lemma].iter().map(|part| part.statement.clone()));
            }
        }
        self.discharger.are_unsatisfiable(&facts)
    }

    /// Returns whether the solver quickly shows that the premises rule out any receipt of
    /// `message`.
    fn is_impossible(&mut self, message: Option<MessageId>) -> io::Result<bool> {
        let unit = Unit::Impossible(message);
        let obligations = self.evaluator.unit_obligations(unit, &self.plan.unit_premises(unit));
        let obligations = obligations.expect("each step has begun like this one");
        let probe = obligations.last().expect("the unit ends with its goal");
        self.discharger.is_contradictory(&self.evaluator.theory, probe)
    }
}
