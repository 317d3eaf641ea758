//! Runs the proof of a specification's claims, and produces their verdicts.

mod counterexample;
mod model;
mod parameters;
mod vacuity;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::slice::from_ref;

use evc_base::{Diagnostic, SourceMap, codes};
use evc_hir::LocalId;
use evc_ir::Ty;
use evc_solver::{
    Assumption, Control, Findings, Judgement, OTHER_LEMMAS, Progress, ProveError, Solver, Task,
    Verdict,
};

use crate::claim::{Claim, Formula, Intrinsic, Predicate, Relation};
use crate::induction::obligation::{Assumptions, Condition};
use crate::induction::stages::search_for_invariants;
use crate::induction::{Failure, Induction, Supervision};
use crate::invariants::candidates::{Candidate, CandidateGenerator, Origin};
use crate::invariants::contracts;
use crate::logic::query::Effort;
use crate::logic::term::{Term, Variable};
use crate::theory::Theory;
use crate::theory::encoding::{FormulaEncoder, LoweredClaims, View};
use crate::theory::problem::{Conjecture, Problem, declared_assumption, proposition_name};
use crate::theory::state::{GlobalState, Step, Transitions};
use counterexample::{Named, Nodes};
use vacuity::{ClaimGroup, Vacuity};

/// Tries to prove the selected claims of a specification, each with the help of the others.
///
/// # Errors
/// If the specification cannot be compiled, has no such claim, or the solver fails.
pub fn prove(
    task: &Task<'_>,
    solver: &mut Solver,
    control: &Control<'_>,
) -> Result<Findings, ProveError> {
    prove_and_list_used(task, solver, control).map(|(findings, _)| findings)
}

/// Runs [`prove`], and also returns the names of the claims and lemmas that the proofs of the
/// selected claims used.
pub(crate) fn prove_and_list_used(
    task: &Task<'_>,
    solver: &mut Solver,
    control: &Control<'_>,
) -> Result<(Findings, BTreeSet<String>), ProveError> {
    let progress = |work: &str| (control.progress)(Progress::Work(work));
    let problem = Problem::new(task).map_err(ProveError::NotLowered)?;
    let conjectures = &problem.conjectures;
    let hir = &problem.translation.hir;
    let contracts = problem.contracts.iter().map(|contract| contract.name.clone());
    let known: Vec<String> =
        conjectures.iter().map(|conjecture| conjecture.name.clone()).chain(contracts).collect();
    if let Some(name) = task.selected.iter().find(|name| !known.contains(name)) {
        return Err(ProveError::UnknownClaim { name: name.clone(), known });
    }
    let is_selected = |conjecture: &Conjecture| {
        task.selected.is_empty() || task.selected.contains(&conjecture.name)
    };

    let lowered = problem.lowered_claims();
    let theory = &mut problem.new_theory();
    let (transitions, conditions) = &problem.encode_transitions(theory);
    check_value_at_uses(&problem, transitions)?;
    let assumptions =
        &encode_assumptions(theory, lowered, transitions, &problem.negated_assumptions);
    let mut generator = CandidateGenerator { theory, lowered, transitions, made: Vec::new() };
    generator.add_stable_atoms();
    generator.add_state_guesses();
    generator.add_location_guesses();
    generator.add_spawn_guesses();
    generator.add_receipt_guesses();
    for (index, conjecture) in conjectures.iter().enumerate() {
        let Ok(claim) = &conjecture.claim else { continue };
        if conjecture.is_refinement() {
            for action in conditions {
                generator.add_refinement_action(index, action);
            }
            continue;
        }
        // A lemma has all assumptions of the specification, but a claim that needs the lemma may
        // have fewer.
        let has_fewer = |other: &Conjecture| {
            is_selected(other)
                && other.claim.is_ok()
                && !conjecture.assumption_indices(hir).is_subset(&other.assumption_indices(hir))
        };
        if conjecture.is_lemma && conjectures.iter().any(has_fewer) {
            generator.add_unconditional_claim(index, claim);
        }
        if is_selected(conjecture) {
            for predicate in &claim.conclusions {
                generator.add_access_path_guesses(*predicate);
            }
        }
        generator.add_claim(index, claim);
    }
    generator.add_never_sent_guesses();
    if conjectures.iter().any(|conjecture| conjecture.is_ranked() && conjecture.claim.is_ok()) {
        generator.add_link_guesses();
    }
    for candidate in &mut generator.made {
        if let Origin::Claim(conjecture) | Origin::View(conjecture) | Origin::Stronger(conjecture) =
            candidate.origin
        {
            candidate.visibility = Some(conjectures[conjecture].visibility);
        }
    }
    let candidates = &generator.made;
    progress("proving contracts");
    let mut contracts = prove_contracts(&problem, theory, transitions, solver)?;
    let mut induction = Induction::new(theory, transitions, assumptions, candidates, solver);
    let show = |candidate: &Candidate| match candidate.origin {
        Origin::Claim(conjecture) | Origin::View(conjecture) | Origin::Stronger(conjecture) => {
            progress(&format!(
                "proving `{}`, {} of {}",
                conjectures[conjecture].name,
                conjecture + 1,
                conjectures.len()
            ));
        }
        _ => progress("guessing lemmas"),
    };
    let ends = |candidate: &Candidate, failed| {
        if let Origin::Claim(conjecture) = candidate.origin {
            report_conjecture_result(
                control,
                &problem,
                transitions,
                &conjectures[conjecture],
                failed,
            );
        }
    };
    let grants = |candidate: &Candidate| match candidate.origin {
        Origin::Claim(conjecture) | Origin::View(conjecture) => {
            control.is_alone && !is_selected(&conjectures[conjecture])
        }
        _ => false,
    };
    let stops_at_failure = control.stops_at_failure;
    let supervision = Supervision { begins: &show, ends: &ends, grants: &grants, stops_at_failure };
    induction.supervision = &supervision;
    let search = search_for_invariants(&mut induction, &problem, &is_selected, control.is_alone)?;
    let selected = (0..conjectures.len()).filter(|index| is_selected(&conjectures[*index]));
    let used = induction.claims_used_by(selected.collect()).into_iter();
    let used = used.map(|index| conjectures[index].name.clone()).collect();

    let mut judgements = BTreeMap::new();
    for (index, conjecture) in conjectures.iter().enumerate() {
        let is_used = conjecture.is_lemma && search.has_used_lemmas && !control.is_alone;
        if is_selected(conjecture) || is_used {
            let verdict = match &conjecture.claim {
                Ok(claim) => judge_conjecture(
                    &mut induction,
                    &problem,
                    index,
                    claim,
                    &search.failures,
                    task.sources,
                    control,
                )?,
                Err(refusal) => Verdict::NotEvaluated(refusal.clone()),
            };
            let Conjecture { kind, is_lemma, is_about_runs, .. } = *conjecture;
            let name = conjecture.name.clone();
            let judgement = Judgement {
                kind,
                name,
                is_lemma,
                is_about_runs,
                verdict,
                assumed: Vec::new(),
                impossible: Vec::new(),
            };
            judgements.insert(index, judgement);
        }
    }
    induction.supervision = &Supervision::NONE;
    let mut findings = if control.is_alone {
        contracts.retain(|contract| task.selected.contains(&contract.name));
        let mut judgements: Vec<Judgement> = judgements.into_values().collect();
        let all = judgements.iter_mut().chain(&mut contracts);
        for judgement in all.filter(|it| matches!(it.verdict, Verdict::Proved)) {
            judgement.verdict = Verdict::Dependent(OTHER_LEMMAS.to_owned());
        }
        Findings { judgements, ..Findings::default() }
    } else {
        progress("looking for contradictions");
        findings_after_vacuity_check(&mut induction, &problem, judgements)?
    };
    for failure in search.unstable.iter().rev() {
        findings
            .judgements
            .insert(0, unstable_predicate_judgement(&mut induction, &problem, failure)?);
    }
    findings.judgements.splice(..0, contracts);
    Ok((findings, used))
}

/// Reports to `control` whether `conjecture` holds, or at which step it fails. `failed` is the
/// condition that failed, if any.
fn report_conjecture_result(
    control: &Control<'_>,
    problem: &Problem,
    transitions: &Transitions,
    conjecture: &Conjecture,
    failed: Option<Condition>,
) {
    let kind = if conjecture.is_lemma { "lemma" } else { conjecture.kind };
    let subject = &format!("{kind} {}", conjecture.name);
    let place = &match failed {
        None => return (control.progress)(Progress::Holds(subject)),
        Some(Condition::Consecution(step)) => match transitions.steps[step].message {
            Some(id) => format!("for a step that handles `{}`", problem.system[id].name),
            None => "for a step that handles the boot message".to_owned(),
        },
        Some(Condition::Initiation | Condition::Consequence) => "in the initial state".to_owned(),
    };
    (control.progress)(Progress::Fails { subject, place });
}

/// Tries to prove the contracts that symbolic evaluation proposed, and then those in the proof
/// file. Returns the judgements on the latter, except for private contracts that were proved.
fn prove_contracts(
    problem: &Problem,
    theory: &mut Theory<'_>,
    transitions: &Transitions,
    solver: &mut Solver,
) -> io::Result<Vec<Judgement>> {
    let state = |written| {
        contracts::encode_written_contract(
            written,
            theory,
            problem.lowered_claims(),
            &transitions.before,
        )
    };
    let stated: Vec<_> = problem.contracts.iter().map(state).collect();
    for proposed in std::mem::take(&mut theory.context.contracts) {
        contracts::establish_contract(
            proposed,
            &mut theory.context,
            solver,
            &[Effort::RELEVANCY_QUICK],
        )?;
    }
    let mut judgements = Vec::new();
    for (written, stated) in problem.contracts.iter().zip(stated) {
        let verdict = match stated {
            Err(refusal) => Verdict::NotEvaluated(refusal),
            Ok((ways, function)) => {
                let mut verdict = Verdict::NotEnsured(function);
                for contract in ways {
                    let efforts = [Effort::RELEVANCY_QUICK, Effort::RELEVANCY_LONG];
                    if contracts::establish_contract(
                        contract,
                        &mut theory.context,
                        solver,
                        &efforts,
                    )? {
                        verdict = Verdict::Proved;
                        break;
                    }
                }
                verdict
            }
        };
        if !written.visibility.is_private || !matches!(verdict, Verdict::Proved) {
            judgements.push(Judgement::auxiliary(written.name.clone(), verdict));
        }
    }
    Ok(judgements)
}

/// Returns the judgement, with a counterexample, for a predicate that the proof declares stable but
/// that a step may make false.
fn unstable_predicate_judgement(
    induction: &mut Induction<'_, '_>,
    problem: &Problem,
    failure: &Failure,
) -> io::Result<Judgement> {
    let atom = &induction.candidates[failure.candidate];
    let Origin::Stable(index) = atom.origin else { panic!("only atoms are proved stable") };
    let Predicate { name, params, .. } = &problem.translation.predicates[index];
    let named = |(id, variable): (&LocalId, &Variable)| Named {
        name: problem.translation.hir[*id].name.to_string(),
        ty: variable.ty.clone(),
        term: variable.name.clone(),
    };
    let names: Vec<Named> = params.iter().zip(&atom.variables).map(named).collect();
    let counterexample =
        induction.build_counterexample(failure, &problem.translation, &names, None)?;
    let verdict = Verdict::NotProved(counterexample.into());
    Ok(Judgement::auxiliary(format!("{name} is stable"), verdict))
}

/// Checks the proved claims for vacuity, and returns the findings with their assumptions added. The
/// keys of `judgements` are the indices of the conjectures.
fn findings_after_vacuity_check(
    induction: &mut Induction<'_, '_>,
    problem: &Problem,
    mut judgements: BTreeMap<usize, Judgement>,
) -> Result<Findings, ProveError> {
    let conjectures = &problem.conjectures;
    let hir = &problem.translation.hir;
    let is_proved = |index: &usize| matches!(judgements[index].verdict, Verdict::Proved);
    let proved: BTreeSet<usize> = judgements.keys().copied().filter(is_proved).collect();
    let mut groups = BTreeMap::from([(BTreeSet::new(), Vec::new())]);
    for index in &proved {
        groups.entry(conjectures[*index].assumption_indices(hir)).or_default().push(*index)
    }

    let mut findings = Findings { assumed: problem.assumed.clone(), ..Findings::default() };
    let handled = &handled_conditions(induction, problem);
    // The group that has no assumptions of its own comes first.
    for (own, members) in &groups {
        let claim = members.first().and_then(|index| conjectures[*index].claim.as_ref().ok());
        let negated_assumptions =
            claim.map_or(Formula::Any(Vec::new()), |claim| claim.negated_assumptions.clone());
        let has = |candidate: &Candidate| match candidate.origin {
            Origin::Claim(conjecture) | Origin::View(conjecture) => {
                proved.contains(&conjecture)
                    && conjectures[conjecture].assumption_indices(hir).is_subset(own)
            }
            Origin::Stronger(_) => true,
            _ => false,
        };
        let negated_assumptions =
            Formula::Any(vec![problem.negated_assumptions.clone(), negated_assumptions]);
        let mut restricted = Induction {
            assumptions: &encode_assumptions(
                induction.theory,
                problem.lowered_claims(),
                induction.transitions,
                &negated_assumptions,
            ),
            theory: induction.theory,
            solver: induction.solver,
            invariants: induction.invariants.clone(),
            discharged: induction.discharged.clone(),
            monotonicity: induction.monotonicity.clone(),
            ..*induction
        };
        let has_assumptions = !own.is_empty() || !problem.assumed.is_empty();
        let (verdict, mut impossible) =
            match restricted.check_vacuity(&ClaimGroup { has_assumptions, handled, has: &has })? {
                Vacuity::Contradictory => (Verdict::Vacuous, Vec::new()),
                Vacuity::NoStep(impossible) => (Verdict::NoStep, impossible),
                Vacuity::NotFound(impossible) => (Verdict::Proved, impossible),
            };
        if own.is_empty() {
            findings.impossible.clone_from(&impossible);
        }
        impossible.retain(|name| !findings.impossible.contains(name));
        let names = own.iter().map(|index| proposition_name(hir, &hir.assumptions[*index]));
        let names: Vec<String> = names.chain(declared_names(&problem.assumed)).collect();
        for index in members {
            let judgement = judgements.get_mut(index).expect("a member has a judgement");
            judgement.verdict = verdict.clone();
            judgement.assumed.clone_from(&names);
            judgement.assumed.extend(declared_names(&conjectures[*index].assumed_by_ranking));
            judgement.impossible.clone_from(&impossible);
        }
    }
    let own: BTreeSet<usize> = groups.into_keys().flatten().collect();
    findings
        .assumed
        .extend(own.iter().map(|index| declared_assumption(hir, &hir.assumptions[*index])));
    // All rankings of a specification have the same assumptions.
    if let Some(ranked) = proved.iter().map(|index| &conjectures[*index]).find(|it| it.is_ranked())
    {
        findings.assumed.extend(ranked.assumed_by_ranking.iter().cloned());
    }
    findings.assumed.extend(problem.implicit_assumptions(induction.theory));
    let is_refined = |index: &usize| conjectures[*index].is_refinement();
    findings.assumed.extend(proved.iter().any(is_refined).then_some(Assumption::OneProcess));
    judgements.retain(|index, own| {
        !conjectures[*index].visibility.is_private || !matches!(own.verdict, Verdict::Proved)
    });
    findings.judgements = judgements.into_values().collect();
    Ok(findings)
}

/// Returns the names of those `assumptions` that a verdict lists.
fn declared_names(assumptions: &[Assumption]) -> impl Iterator<Item = String> {
    assumptions.iter().filter_map(Assumption::name).map(str::to_owned)
}

/// Returns, for each step, the condition that the main class handles the step's message at the
/// step's location. The condition is `true` for a message that the main class ignores.
fn handled_conditions(induction: &mut Induction<'_, '_>, problem: &Problem) -> Vec<Term> {
    let Induction { theory, transitions, .. } = induction;
    let condition = |step: &Step| {
        let hosts = problem.hosts.as_ref()?;
        let formula = hosts.formulas.get(&evc_hir::MessageId(step.message?.0))?;
        let location = theory.context.fresh_variable("host", &Ty::Loc);
        let is_host = FormulaEncoder::new(
            theory,
            problem.lowered_claims(),
            &transitions.before,
            &BTreeMap::new(),
        )
        .encode_open_formula(&[(hosts.location, location.clone())], formula);
        Some(is_host.with_values(&[location], from_ref(&step.loc)))
    };
    transitions
        .steps
        .iter()
        .map(condition)
        .map(|is_host| is_host.unwrap_or(Term::new(true)))
        .collect()
}

/// Checks that `value-at` is only applied to states.
pub(crate) fn check_value_at_uses(
    problem: &Problem,
    transitions: &Transitions,
) -> Result<(), ProveError> {
    let states: Vec<&GlobalState> = [&transitions.start, &transitions.before]
        .into_iter()
        .chain(transitions.steps.iter().map(|step| &step.after))
        .collect();
    let mut found = Vec::new();
    for intrinsic in problem.translation.intrinsics.values() {
        if let Intrinsic::Class { relation: Relation::Value, class, span } = intrinsic
            && states.iter().any(|state| state.values[*class].is_none())
        {
            let message = "expected a state, found a class that does not always have one value";
            found.push(
                Diagnostic::error(codes::NOT_A_STATE, *span, message)
                    .help("use `was-observed` for its past values"),
            );
        }
    }
    if found.is_empty() { Ok(()) } else { Err(ProveError::NotLowered(found)) }
}

/// Encodes the assumptions in each state, given their negation `negated_assumptions`.
pub(crate) fn encode_assumptions(
    theory: &mut Theory<'_>,
    lowered: LoweredClaims<'_>,
    transitions: &Transitions,
    negated_assumptions: &Formula,
) -> Assumptions {
    let mut at = |state| {
        let term = FormulaEncoder::new(theory, lowered, state, &BTreeMap::new())
            .encode_formula(negated_assumptions);
        Term::new(theory.context.define_function("assumed", &[], &Ty::Bool, &term.not()))
    };
    Assumptions {
        start: at(&transitions.start),
        before: at(&transitions.before),
        after: transitions.steps.iter().map(|step| at(&step.after)).collect(),
    }
}

/// Returns the verdict on the conjecture with this `index`, before the vacuity check. If the
/// conjecture itself failed, builds a counterexample and reports the failure to `control`.
fn judge_conjecture(
    induction: &mut Induction<'_, '_>,
    problem: &Problem,
    index: usize,
    claim: &Claim,
    failures: &[Failure],
    sources: &SourceMap,
    control: &Control<'_>,
) -> io::Result<Verdict> {
    let conjectures = &problem.conjectures;
    let candidates = induction.candidates;
    let origin = |failure: &Failure| candidates[failure.candidate].origin;
    let Some(at) = failures.iter().position(|failure| origin(failure) == Origin::Claim(index))
    else {
        let is_it = |number: &usize| candidates[*number].origin == Origin::Claim(index);
        if induction.invariants.iter().any(is_it) {
            return Ok(Verdict::Proved);
        }
        let Some(Origin::Claim(failed)) = failures.last().map(origin) else {
            panic!("a claim is dropped or an invariant, unless another one has ended the proof");
        };
        return Ok(Verdict::Dependent(conjectures[failed].name.clone()));
    };
    for failure in &failures[..at] {
        if let Origin::Claim(conjecture) = origin(failure)
            && conjectures[conjecture].is_lemma
        {
            return Ok(Verdict::Dependent(conjectures[conjecture].name.clone()));
        }
    }
    // A view often has the better counterexample. The boot step only reveals a bad state, and a
    // receipt only a bad message in flight. The view fails at the step that produces that state or
    // sends that message.
    let is_cause = |view: &&Failure| match failures[at].condition {
        Condition::Consecution(step) => {
            induction.transitions.steps[step].message.is_none_or(|message| {
                candidates[view.candidate].views.values().any(|it| *it == View::InFlight(message))
            })
        }
        Condition::Initiation | Condition::Consequence => false,
    };
    let mut views = failures.iter().filter(|failure| origin(failure) == Origin::View(index));
    let failure = views.find(is_cause).unwrap_or(&failures[at]);
    let candidate = &candidates[failure.candidate];
    let names = named_claim_variables(
        induction.theory,
        problem.lowered_claims(),
        claim,
        candidate,
        sources,
    );
    let nodes = claim.nodes.as_ref().map(|(id, formula)| {
        let node = induction.theory.context.fresh_variable("node", &Ty::Loc);
        let before = &induction.transitions.before;
        let is_node = FormulaEncoder::new(
            induction.theory,
            problem.lowered_claims(),
            before,
            &BTreeMap::new(),
        )
        .encode_open_formula(&[(*id, node.clone())], formula);
        Nodes { node, is_node }
    });
    let translation = &problem.translation;
    let mut counterexample =
        induction.build_counterexample(failure, translation, &names, nodes.as_ref())?;
    // The link guesses may prevent the solver from finding any model. A counterexample that
    // violates a link still helps the user, so retry without them.
    let is_link = |number: &usize| matches!(candidates[*number].origin, Origin::Link(_));
    if counterexample.change.is_none() && failure.premises.iter().any(is_link) {
        let premises = failure.premises.iter().copied().filter(|it| !is_link(it)).collect();
        let unlinked = Failure { premises, ..*failure };
        counterexample =
            induction.build_counterexample(&unlinked, translation, &names, nodes.as_ref())?;
    }
    let (query, _) = induction.failed_query(failure);
    let symbols = &induction.theory.context.symbols;
    (control.progress)(Progress::Failed {
        name: &conjectures[index].name,
        is_rigid: candidate.after.iter().all(|after| *after == candidate.before),
        is_ranked: conjectures[index].is_ranked(),
        is_vague: symbols.depends_on_vague_symbol(query.facts.iter().chain(query.goal_premise())),
        query: &query.smt_script(symbols),
    });
    Ok(Verdict::NotProved(counterexample.into()))
}

/// Returns the variables of `claim`, with their names in the specification and their terms in
/// `candidate`. An event variable is represented by its location.
fn named_claim_variables(
    theory: &mut Theory<'_>,
    lowered: LoweredClaims<'_>,
    claim: &Claim,
    candidate: &Candidate,
    sources: &SourceMap,
) -> Vec<Named> {
    let ids = lowered.fresh_smt_variables(theory, &claim.variables, &candidate.views);
    let named = ids.iter().zip(&candidate.variables).map(|((id, _), variable)| {
        let name = match lowered.translation.patterns.get(id) {
            Some(pattern) => sources.quote(*pattern),
            None => lowered.translation.hir[*id].name.to_string(),
        };
        if !lowered.translation.locations.contains_key(id) {
            return Named { name, ty: variable.ty.clone(), term: variable.name.clone() };
        }
        let name = if name.is_empty() { name } else { format!("location {name}") };
        Named { name, ty: Ty::Loc, term: theory.event_location(&variable.name) }
    });
    named.collect()
}
