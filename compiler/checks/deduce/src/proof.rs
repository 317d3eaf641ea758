//! Takes a proof to its verdicts. It ends at the first lemma that fails, because all later verdicts
//! would rest on that one.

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
use crate::outline::{Form, Outline, Statement, any_place, is_in_proof, named, refusal};
use crate::plan::Plan;
use crate::support;
use crate::theory::Part;

/// The results of a proof.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Deduction {
    /// The verdicts. They list the lemmas only if all of them are proved, or one has failed.
    pub findings: Findings,
    /// The place of each verdict that is [`Verdict::NotProved`].
    pub failures: Vec<Failure>,
    /// Whether the proof covers nodes that lie.
    pub has_liars: bool,
    /// Whether it assumes that different values have different digests.
    pub has_digests: bool,
}

/// A goal that the solver has not shown.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Failure {
    /// The name of the lemma or the claim.
    pub name: String,
    /// The number of the conjunct from 1, if the lemma has several there.
    pub conjunct: Option<usize>,
    /// The part of the proof, in words such as ``on `vote`, before the call of `accept` ``.
    pub place: String,
    /// The conditions of the text that the path has decided, with their values.
    pub decisions: Vec<(Span, bool)>,
    /// The last query, in SMT-LIB.
    pub query: String,
}

/// Checks that the lemmas and assumptions of a proof have their forms, without a solver.
///
/// # Errors
/// The first part that has not.
///
/// # Panics
/// If this prover does not [apply](crate::applies).
pub fn check(hir: &Hir, sources: &SourceMap) -> Result<(), Box<Diagnostic>> {
    let outline = Outline::read(hir, sources).map_err(unusable)?;
    stated(&outline, sources).map(drop).map_err(unusable)
}

/// Tries to prove the lemmas of a proof, and the selected claims. `seed` is that of the solver's
/// random choices.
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
    let error = |refusal| ProveError::NotLowered(vec![*unusable(refusal)]);
    let outline = Outline::read(task.hir, task.sources).map_err(error)?;
    let (mut evaluator, assumed) = stated(&outline, task.sources).map_err(error)?;
    let mut claims = claims(task, &mut evaluator);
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
    prover.judge(&claims)?;
    Ok(Deduction { has_digests: prover.evaluator.has_digests, ..prover.deduction })
}

fn unusable(Refusal { span, reason }: Refusal) -> Box<Diagnostic> {
    Diagnostic::error(codes::NOT_YET, span, format!("a proof cannot use this: {reason}")).into()
}

fn name(hir: &Hir, proposition: &Expr) -> String {
    let Some(id) = named(proposition) else { return "proposition".to_owned() };
    let def = &hir[id];
    def.include.map_or_else(|| def.name.to_string(), |it| format!("{}_{}", hir[it].name, def.name))
}

/// The evaluator for a proof, with the assumptions that it has got. Without the others, and without
/// those of the specification, the claims are only stronger.
fn stated<'h>(
    outline: &'h Outline<'h>,
    sources: &SourceMap,
) -> Result<(Evaluator<'h>, Vec<Assumption>), Refusal> {
    let hir = outline.hir;
    support::check(outline, sources)?;
    let place = any_place(hir, sources).expect("the proof uses a word of this prover");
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
            name: name(hir, proposition),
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
    /// The keyword of its declaration.
    kind: &'static str,
    name: String,
    parts: Result<Vec<Part>, Refusal>,
}

fn claims<'h>(task: &Task<'h>, evaluator: &mut Evaluator<'h>) -> Vec<Claim> {
    let hir = task.hir;
    let mut claims = Vec::new();
    let properties = hir.properties.iter().filter(|it| it.is_claim());
    for property in properties.filter(|it| !is_in_proof(task.sources, it.span)) {
        let prefix = property.include.map_or_else(String::new, |it| format!("{}_", hir[it].name));
        let name = format!("{prefix}{}", property.name);
        let parts = evaluator.claim(Statement::Property(property));
        claims.push(Claim { kind: property.kind.keyword(), name, parts });
    }
    for proposition in hir.guarantees.iter().map(|guarantee| &guarantee.proposition) {
        if !is_in_proof(task.sources, proposition.span) {
            let parts = evaluator.claim(Statement::Proposition(proposition));
            claims.push(Claim { kind: "guarantee", name: name(hir, proposition), parts });
        }
    }
    for refinement in &hir.refinements {
        let parts = Err(refusal(refinement.span, "such proofs do not support refinements"));
        claims.push(Claim { kind: "refines", name: refinement.name.to_string(), parts });
    }
    claims
}

/// Why a unit is not proved.
enum Unproved {
    /// The solver has not shown a goal of the lemma or claim with this index.
    Failed(usize, Box<Failure>),
    Refused(Refusal),
}

struct Prover<'h, 's> {
    outline: &'h Outline<'h>,
    plan: Plan<'h>,
    /// The indices of the lemmas whose goals the solver gets.
    tried: BTreeSet<usize>,
    evaluator: Evaluator<'h>,
    discharger: Discharger<'s>,
    control: &'s Control<'s>,
    deduction: Deduction,
}

impl Prover<'_, '_> {
    fn judge(&mut self, claims: &[Claim]) -> io::Result<()> {
        let outline = self.outline;
        let listed = |at: &usize| self.control.is_alone || outline.lemmas[*at].is_claimed;
        let listed: Vec<usize> = self.tried.iter().copied().filter(listed).collect();
        let mut unproved = self.lemmas()?;
        // Machines run at all locations, so "a node in this state has sent that" is false where
        // `main` sends nothing. The theory without the `@` of `main` covers all runs, too.
        if unproved.is_some() && !self.evaluator.theory.senders.is_empty() {
            self.evaluator.theory.senders.clear();
            unproved = self.lemmas()?.and(unproved);
        }
        let verdict = match unproved {
            Some(Unproved::Failed(lemma, failure)) => {
                let verdict = self.failed(&outline.lemmas[lemma].name, *failure);
                self.add("guarantee", &outline.lemmas[lemma].name, true, verdict);
                Verdict::Dependent(outline.lemmas[lemma].name.clone())
            }
            Some(Unproved::Refused(refusal)) => Verdict::NotEvaluated(refusal),
            None if self.control.is_alone => Verdict::Dependent(OTHER_LEMMAS.to_owned()),
            None => self.vacuity()?,
        };
        let has_premises = match &verdict {
            Verdict::Dependent(name) => name == OTHER_LEMMAS,
            other => matches!(other, Verdict::Proved),
        };
        if self.deduction.failures.is_empty() && (claims.is_empty() || has_premises) {
            for at in listed {
                self.add("guarantee", &outline.lemmas[at].name, true, verdict.clone());
            }
        }
        for Claim { kind, name, parts } in claims {
            let verdict = match (parts, &verdict) {
                (Err(refusal), _) => Verdict::NotEvaluated(refusal.clone()),
                (Ok(parts), _) if has_premises => {
                    self.begins(&format!("proving `{name}`"));
                    match self.unit(Unit::Theorem(outline.lemmas.len(), parts))? {
                        None => verdict.clone(),
                        Some(Unproved::Failed(_, failure)) => self.failed(name, *failure),
                        Some(Unproved::Refused(refusal)) => Verdict::NotEvaluated(refusal),
                    }
                }
                (Ok(_), other) => other.clone(),
            };
            self.add(kind, name, false, verdict);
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

    fn begins(&self, work: &str) {
        (self.control.progress)(Progress::Work(work));
    }

    fn failed(&mut self, name: &str, failure: Failure) -> Verdict {
        self.deduction.failures.push(Failure { name: name.to_owned(), ..failure });
        Verdict::NotProved(
            Counterexample { message: None, change: None, unknown: BTreeSet::new() }.into(),
        )
    }

    fn add(&mut self, kind: &'static str, name: &str, is_lemma: bool, verdict: Verdict) {
        let findings = &mut self.deduction.findings;
        let mut assumed = Vec::new();
        // The line with all assumptions suffices for the many lemmas.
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

    /// Proves the theorems, and then the invariants with the contracts.
    fn lemmas(&mut self) -> io::Result<Option<Unproved>> {
        let lemmas = &self.outline.lemmas;
        for at in self.tried.clone() {
            if let Form::Theorem(_) = lemmas[at].form {
                self.begins(&format!("proving `{}`", lemmas[at].name));
                let parts = self.evaluator.theory.parts[at].clone();
                if let Some(unproved) = self.unit(Unit::Theorem(at, &parts))? {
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
        let units = self.plan.steps(&self.evaluator);
        for (at, unit) in units.iter().enumerate() {
            self.begins(&format!("proving the invariants, part {} of {}", at + 1, units.len()));
            if let Some(unproved) = self.unit(*unit)? {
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
        let reason =
            "no step reaches a fold of this function whose state and elements have these types";
        Ok(self
            .tried
            .iter()
            .find(is_unused)
            .map(|at| Unproved::Refused(refusal(lemmas[*at].span, reason))))
    }

    fn unit(&mut self, unit: Unit<'_>) -> io::Result<Option<Unproved>> {
        let obligations = match self.evaluator.obligations(unit, &self.plan.premises(unit)) {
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

    /// The verdict on the proved lemmas, after a search for contradictions in their premises. Lists
    /// the messages that cannot be received.
    fn vacuity(&mut self) -> io::Result<Verdict> {
        self.begins("looking for contradictions");
        if self.is_impossible(None)? || self.has_false_assumptions()? {
            return Ok(Verdict::Vacuous);
        }
        let hir = self.outline.hir;
        let received =
            self.plan.events().flatten().filter(|id| hir[*id].direction != Direction::Output);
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

    /// Whether the assumptions contradict each other, given the hidden functions that they call.
    fn has_false_assumptions(&mut self) -> io::Result<bool> {
        let propositions = self.deduction.findings.assumed.iter().filter_map(|it| match it {
            Assumption::Constraint { proposition, .. }
            | Assumption::Declared { proposition, .. } => Some(proposition),
            _ => None,
        });
        let theory = &self.evaluator.theory;
        let mut facts = theory.assumptions.clone();
        for function in self.outline.hir.definitions_in(propositions) {
            if let Some((lemma, _)) = self.outline.hidden(function) {
                facts.extend(theory.parts[lemma].iter().map(|part| part.statement.clone()));
            }
        }
        self.discharger.have_no_model(&facts)
    }

    fn is_impossible(&mut self, message: Option<MessageId>) -> io::Result<bool> {
        let unit = Unit::Impossible(message);
        let obligations = self.evaluator.obligations(unit, &self.plan.premises(unit));
        let obligations = obligations.expect("each step has begun like this one");
        let probe = obligations.last().expect("the unit ends with its goal");
        self.discharger.is_contradictory(&self.evaluator.theory, probe)
    }
}
