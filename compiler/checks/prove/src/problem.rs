//! Collects the claims and assumptions of a specification and its proof, and lowers them.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, Span, codes};
use evc_hir::{DefId, Expr, ExprKind, Guarantee, Hir, IncludeId, Selection};
use evc_ir::{FunctionId, MessageId, ParamId, System, Ty};
use evc_lower::observe::{Observation, lower_with_functions};
use evc_solver::{Assumption, FAIR_DELIVERY, NO_FAULTS, REFINES, Refusal, Task};

use crate::accessors::{InstanceAccessor, RefinedPart};
use crate::claim::{
    Claim, EnsuresClause, Formula, Hosts, Intrinsic, Ranking, Translated, Translation, refuse,
};
use crate::clients::Clients;
use crate::counting::Sets;
use crate::encoding::LoweredClaims;
use crate::refinement::Refined;
use crate::state::Transitions;
use crate::term::Term;
use crate::theory::Theory;
use crate::visibility::{Place, ProofFiles, Visibility, places};
use crate::{delivery, faults};

/// A conjecture: a declared claim or lemma, with its formula or the reason why it has none.
pub(crate) struct Conjecture {
    /// The keyword of its declaration.
    pub(crate) kind: &'static str,
    pub(crate) name: String,
    /// Whether it belongs to the proof.
    pub(crate) is_lemma: bool,
    pub(crate) visibility: Visibility,
    /// Whether it is a property of one class in the specification, and so about one process.
    pub(crate) is_local: bool,
    /// Whether it uses no intrinsic, so that it has a truth value on a run.
    pub(crate) is_about_runs: bool,
    /// The assumptions of its ranking; none if it has no ranking. With one, `claim` is the
    /// invariant of that ranking.
    pub(crate) assumed_by_ranking: Vec<Assumption>,
    pub(crate) claim: Translated<Claim>,
}

impl Conjecture {
    pub(crate) fn is_refinement(&self) -> bool {
        self.kind == REFINES
    }

    pub(crate) fn is_ranked(&self) -> bool {
        !self.assumed_by_ranking.is_empty()
    }

    /// Its own assumptions that can be stated, by their first indices among all assumptions. Spans
    /// would not identify them: a text that is included twice has the same spans in both copies.
    pub(crate) fn assumed(&self, hir: &Hir) -> BTreeSet<usize> {
        let index = |expr: &Expr| {
            let index = hir.assumptions.iter().position(|known| known.kind == expr.kind);
            index.expect("an assumption of a claim is one of the specification")
        };
        self.claim.iter().flat_map(|claim| &claim.assumed).map(index).collect()
    }
}

/// A contract in a proof.
pub(crate) struct WrittenContract {
    pub(crate) name: String,
    pub(crate) span: Span,
    pub(crate) visibility: Visibility,
    pub(crate) ensures: Translated<EnsuresClause>,
}

/// The formulas of a task, and the system that they speak of.
pub(crate) struct Problem {
    pub(crate) translation: Translation,
    pub(crate) system: System,
    /// The functions of the translation in that system.
    pub(crate) functions: Vec<FunctionId>,
    /// The parameters of that system that stand for accessors of spawned machines.
    accessors: BTreeMap<ParamId, InstanceAccessor>,
    /// The specification that a claim refines, if proofs support that claim.
    pub(crate) refined: Option<Refined>,
    /// The parameters that stand for its variables and functions.
    refined_parts: BTreeMap<ParamId, RefinedPart>,
    /// The lemmas in the order of the proof, then the claims of the specification.
    pub(crate) conjectures: Vec<Conjecture>,
    /// The lemmas that are contracts of functions.
    pub(crate) contracts: Vec<WrittenContract>,
    /// The negation of the assumptions.
    pub(crate) negated_assumptions: Formula,
    /// The assumptions of all claims.
    pub(crate) assumed: Vec<Assumption>,
    /// The locations that handle messages, if they can be stated.
    pub(crate) hosts: Option<Hosts>,
}

impl Problem {
    /// Translates a task. The diagnostics say why its specification or proof cannot be lowered.
    pub(crate) fn new(task: &Task<'_>) -> Result<Self, Vec<Diagnostic>> {
        let file = &task.sources.source(task.file).name;
        // Usually all claims can be lowered. Otherwise each is lowered in turn, to find those that
        // can.
        Self::translated(task, Lowering { file, tries_each: false })
            .or_else(|_| Self::translated(task, Lowering { file, tries_each: true }))
    }

    fn translated(task: &Task<'_>, lowering: Lowering<'_>) -> Result<Self, Vec<Diagnostic>> {
        let Task { hir, sources, proof, .. } = *task;
        let file = lowering.file;
        let proof_files = ProofFiles::new(hir, sources, task.file, proof);
        let is_in_proof = |span: Span| proof_files.is_in_proof(span);
        let mut translation = Translation::new(hir);
        let declares_intrinsic =
            |span: Span| sources.is_library(span) && sources.source(span.file).name == "proof.evml";
        translation.resolve_intrinsics(&declares_intrinsic).map_err(unusable)?;
        if lowering.tries_each {
            lower(&translation, file)?;
        }
        let hir = &translation.hir.clone();

        let mut negations = Vec::new();
        let mut assumed = Vec::new();
        let constraints = hir.params.iter().zip(&task.hir.params).filter_map(|(param, written)| {
            let name = param.name.to_string();
            let proposition = written.constraint.clone()?;
            Some((Assumption::Constraint { name, proposition }, param.constraint.as_ref()?))
        });
        let assumptions = hir.assumptions.iter().filter(|expr| is_in_proof(expr.span));
        for (assumption, expr) in
            constraints.chain(assumptions.map(|expr| (declared(hir, expr), expr)))
        {
            match try_translate(&mut translation, lowering, |translation| {
                translation.negation(expr)
            }) {
                Ok(negated_assumptions) => {
                    translation.assumes_state |= !translation.is_about_runs(expr);
                    negations.push(negated_assumptions);
                    assumed.push(assumption);
                }
                Err(refusal) if is_in_proof(expr.span) => return Err(unusable(refusal)),
                // Without this assumption, the claims are stronger.
                Err(_) => {}
            }
        }

        // The assumptions of the proof hold for all claims.
        let is_own = |expr: &&Expr| !is_in_proof(expr.span);
        let mut conjectures = Vec::new();
        let spans = hir.properties.iter().map(|property| property.span);
        for (property, place) in hir.properties.iter().zip(places(spans)) {
            let Some(visibility) = proof_files.of(place) else { continue };
            if !property.is_claim() {
                continue;
            }
            translation.is_lemma = is_in_proof(property.span);
            let own: Vec<Expr> = property.assumptions.iter().filter(is_own).cloned().collect();
            let conjecture = Conjecture {
                kind: property.kind.keyword(),
                name: qualified(hir, property.include, &property.name),
                is_lemma: translation.is_lemma,
                visibility,
                is_local: !translation.is_lemma,
                is_about_runs: translation.is_about_runs(&property.body),
                assumed_by_ranking: Vec::new(),
                claim: translate_assuming(&mut translation, lowering, &own, |translation, own| {
                    translation.property(property, own)
                }),
            };
            conjectures.push((place, conjecture));
        }
        let mut contracts = Vec::new();
        let rankings = rankings(&translation, task).map_err(unusable)?;
        let spans = hir.guarantees.iter().map(|guarantee| guarantee.proposition.span);
        for (guarantee, place) in hir.guarantees.iter().zip(places(spans)) {
            let Guarantee { proposition: expr, assumptions } = guarantee;
            let Some(visibility) = proof_files.of_guarantee(expr, place) else { continue };
            let names = |id: DefId| matches!(expr.kind, ExprKind::Global(own, _) if own == id);
            if rankings.iter().any(|(id, ranking)| names(*id) || ranking.claim.kind == expr.kind) {
                continue;
            }
            translation.is_lemma = is_in_proof(expr.span);
            if translation.is_contract(expr) {
                let ensures = try_translate(&mut translation, lowering, |it| it.ensures(expr));
                contracts.push(WrittenContract {
                    name: name(hir, expr),
                    span: expr.span,
                    visibility,
                    ensures,
                });
                continue;
            }
            let own: Vec<Expr> = assumptions.iter().filter(is_own).cloned().collect();
            let conjecture = Conjecture {
                kind: "guarantee",
                name: name(hir, expr),
                is_lemma: translation.is_lemma,
                visibility,
                is_local: false,
                is_about_runs: translation.is_about_runs(expr),
                assumed_by_ranking: Vec::new(),
                claim: translate_assuming(&mut translation, lowering, &own, |translation, own| {
                    translation.guarantee(expr, own)
                }),
            };
            conjectures.push((place, conjecture));
        }
        for ranking in rankings.values() {
            let conjecture = ranked(&mut translation, task, lowering, ranking, &proof_files)?;
            conjectures.push((Place::first(ranking.claim.span), conjecture));
        }
        let mut refined = None;
        for refinement in &hir.refinements {
            let add_ghost_state = |translation: &mut Translation| {
                let new = Refined::new(refinement, translation, file)?;
                // If this fails, the caller reports the errors of the lowering.
                if let Ok((own, _)) = lower(translation, file) {
                    new.check(&own, refinement.span)?;
                }
                Ok(new)
            };
            let claim = match refined {
                Some(_) => {
                    refuse(refinement.span, "proofs support only one `refines` in a specification")
                }
                None => try_translate(&mut translation, lowering, add_ghost_state).map(|new| {
                    refined = Some(new);
                    Claim::of_steps()
                }),
            };
            let name = refinement.name.to_string();
            conjectures.push((
                Place::first(refinement.span),
                Conjecture {
                    kind: REFINES,
                    name,
                    is_lemma: false,
                    visibility: Visibility::default(),
                    is_local: false,
                    is_about_runs: true,
                    assumed_by_ranking: Vec::new(),
                    claim,
                },
            ));
        }
        conjectures.sort_by_key(|(place, conjecture)| {
            (
                !conjecture.is_lemma,
                !conjecture.visibility.is_included(),
                conjecture.is_lemma.then_some(*place),
            )
        });
        let conjectures = conjectures.into_iter().map(|(_, conjecture)| conjecture).collect();
        let hosts = |main| {
            try_translate(&mut translation, lowering, |translation| translation.hosts(main)).ok()
        };
        let hosts = hir.main.as_ref().and_then(hosts);
        let (system, functions) = lower(&translation, file)?;
        let (accessors, refined_parts) = accessors(&translation, &system, refined.as_ref())?;
        let negated_assumptions = Formula::Any(negations);
        Ok(Self {
            translation,
            system,
            functions,
            accessors,
            refined,
            refined_parts,
            conjectures,
            contracts,
            negated_assumptions,
            assumed,
            hosts,
        })
    }

    /// The theory of the system, before it has any symbols.
    pub(crate) fn theory(&self) -> Theory<'_> {
        let hir = &self.translation.hir;
        let mut theory = Theory::new(&self.system, hir.messages.len());
        // An input of the specification may come from a client, even if an included text also sends
        // it.
        let messages = (0..).map(MessageId).zip(&hir.messages);
        let inputs = messages.filter(|(_, message)| message.input_of.contains(&None));
        theory.inputs.extend(inputs.map(|(id, _)| id));
        theory.clients = Clients::new(&self.translation, &self.system);
        let classes = self.translation.classes.iter().enumerate();
        theory
            .without_history
            .extend(classes.filter(|(_, class)| !class.has_history).map(|(index, _)| index));
        if let Some(refined) = &self.refined {
            theory.context.add_refined(&refined.system);
        }
        for ty in self.subsets() {
            let sort = Sets::of_locations(&mut theory.context).sort;
            theory.context.assign(ty, sort);
        }
        theory
    }

    /// The type `Subset` of each proof file that uses an intrinsic for subsets.
    fn subsets(&self) -> BTreeSet<&Ty> {
        let types = self.system.params.iter().filter_map(|param| {
            match (self.translation.intrinsics.get(&param.name)?, &param.ty) {
                (Intrinsic::SubsetSize | Intrinsic::IsSubset, Ty::Function(set, _)) => Some(&**set),
                (Intrinsic::SubsetHas, Ty::Function(_, rest)) => rest.parts().first().copied(),
                _ => None,
            }
        });
        types.collect()
    }

    /// The assumptions that are built into a theory, once it has all its symbols.
    pub(crate) fn implicit(&self, theory: &Theory<'_>) -> Vec<Assumption> {
        let hir = &self.translation.hir;
        let mut assumed = Vec::new();
        for param in &hir.params {
            if let Some(Intrinsic::Decider) = self.translation.intrinsics.get(&param.name) {
                assumed.push(Assumption::Decider(param.name.to_string()));
            }
        }
        for (id, message) in theory.messages().zip(&hir.messages) {
            if !message.input_of.is_empty() && !theory.inputs.contains(&id) {
                assumed.push(Assumption::Internal(message.name.to_string()));
            }
        }
        if theory.clients.needs_internal_to_nodes {
            assumed.push(Assumption::InternalToNodes);
        }
        assumed.extend(theory.context.has_refinement().then_some(Assumption::DistinctValues));
        assumed.extend(theory.context.has_counted.then_some(Assumption::DistinctLocations));
        assumed
    }

    pub(crate) fn lowered(&self) -> LoweredClaims<'_> {
        let Self { translation, functions, accessors, refined_parts, .. } = self;
        LoweredClaims { translation, functions, accessors, refined: refined_parts }
    }

    /// The transitions of the system, and the verification conditions of the
    /// [refinement](Refined::add_ghost_state).
    pub(crate) fn transitions<'a>(
        &'a self,
        theory: &mut Theory<'a>,
    ) -> (Transitions, Vec<Vec<Term>>) {
        self.lowered().interpret(theory, None);
        for conjecture in &self.conjectures {
            for index in conjecture.claim.iter().flat_map(|claim| &claim.conclusions) {
                let params = self.translation.predicates[*index].params.iter();
                let types = params.map(|id| self.lowered().ty(theory, *id).clone()).collect();
                theory.context.conclusion_types.push(types);
            }
        }
        let mut transitions = theory.transitions();
        let conditions =
            self.refined.as_ref().map(|refined| refined.add_ghost_state(theory, &mut transitions));
        theory.context.has_all_code = true;
        (transitions, conditions.unwrap_or_default())
    }
}

/// The rankings in the proof file of a task, by their definitions.
fn rankings(translation: &Translation, task: &Task<'_>) -> Translated<BTreeMap<DefId, Ranking>> {
    let mut rankings: BTreeMap<DefId, Ranking> = BTreeMap::new();
    let defs = (0..).map(DefId).zip(&translation.hir.defs);
    for (id, def) in defs.filter(|(_, def)| Some(def.span.file) == task.proof) {
        let Some(ranking) = translation.ranking(&def.body) else {
            translation.refuse_stray_ranking(&def.body)?;
            continue;
        };
        let Expr { kind, span, .. } = &ranking.claim;
        let ExprKind::Global(claim, _) = kind else {
            return refuse(*span, "expected the name of a claim: define this one with `let`");
        };
        if hides_name(task, *claim) {
            let reason = "its verdict would seem to be about the specification's definition with \
                          this name: rename the one in the proof";
            return refuse(*span, reason);
        }
        if rankings.values().any(|earlier| earlier.claim.kind == *kind) {
            return refuse(*span, "expected one ranking of a claim, found a second one: join them");
        }
        rankings.insert(id, ranking);
    }
    Ok(rankings)
}

/// Whether a definition is in the proof file of a task, and has a name of the specification.
fn hides_name(Task { hir, proof, .. }: &Task<'_>, id: DefId) -> bool {
    let defs = hir.defs[hir.library..].iter().map(|it| (it.span, it.include, &it.name));
    let mut all = defs.chain(hir.properties.iter().map(|it| (it.span, it.include, &it.name)));
    Some(hir[id].span.file) == *proof
        && all.any(|(span, include, name)| {
            Some(span.file) != *proof && qualified(hir, include, name) == hir[id].name
        })
}

/// The conjecture for the claim of a ranking. It has the assumptions of the claim's first
/// `guarantee` in the specification, or else all of them, as a lemma has.
fn ranked(
    translation: &mut Translation,
    task: &Task<'_>,
    lowering: Lowering<'_>,
    ranking: &Ranking,
    proof_files: &ProofFiles<'_>,
) -> Result<Conjecture, Vec<Diagnostic>> {
    let hir = task.hir;
    let is_own = |expr: &Expr| !proof_files.is_in_proof(expr.span);
    let mut guarantees = hir.guarantees.iter().filter(|it| is_own(&it.proposition));
    let guarantee = guarantees.find(|it| it.proposition.kind == ranking.claim.kind);
    let mut own = guarantee.map_or(&hir.assumptions, |it| &it.assumptions).clone();
    own.retain(is_own);
    let system = evc_lower::lower(hir, lowering.file)?;
    let claim = delivery::check(&system).and_then(|()| {
        translate_assuming(translation, lowering, &own, |it, own| it.ranked(ranking, own))
    });
    let name = name(hir, &ranking.claim);
    let is_selected = task.selected.is_empty() || task.selected.contains(&name);
    translation.has_ranking |= is_selected && claim.is_ok();
    let names: &[&str] =
        if faults::may_fault(&system) { &[FAIR_DELIVERY, NO_FAULTS] } else { &[FAIR_DELIVERY] };
    let assumption = |name: &&str| Assumption::Declared {
        name: (*name).to_owned(),
        proposition: Expr { kind: ExprKind::Bool(true), ..ranking.claim },
    };
    Ok(Conjecture {
        kind: "guarantee",
        name,
        is_lemma: false,
        visibility: Visibility::default(),
        is_local: false,
        // A search checks only the guarantees of the specification.
        is_about_runs: guarantee.is_some(),
        assumed_by_ranking: names.iter().map(assumption).collect(),
        claim,
    })
}

/// The accessors of spawned machines and of the refined specification, by their parameters.
type Accessors = (BTreeMap<ParamId, InstanceAccessor>, BTreeMap<ParamId, RefinedPart>);

/// Finds the machines and parts that a proof names.
fn accessors(
    translation: &Translation,
    system: &System,
    refined: Option<&Refined>,
) -> Result<Accessors, Vec<Diagnostic>> {
    let mut machines = BTreeMap::new();
    let mut parts = BTreeMap::new();
    let mut errors = Vec::new();
    for (param, id) in system.params.iter().zip((0..).map(ParamId)) {
        let resolved = match translation.intrinsics.get(&param.name) {
            Some(Intrinsic::Instance { aspect, machine, span }) => {
                InstanceAccessor::resolve(system, machine, aspect, &param.ty, *span)
                    .map(|it| _ = machines.insert(id, it))
            }
            Some(Intrinsic::Refined { name, span }) => {
                RefinedPart::resolve(refined.map(|it| &it.system), name, &param.ty, *span)
                    .map(|it| _ = parts.insert(id, it))
            }
            _ => continue,
        };
        errors.extend(resolved.err().map(|error| *error));
    }
    if errors.is_empty() { Ok((machines, parts)) } else { Err(errors) }
}

/// The diagnostic for a part of a proof that cannot be stated.
fn unusable(Refusal { span, reason }: Refusal) -> Vec<Diagnostic> {
    vec![Diagnostic::error(codes::NOT_YET, span, format!("a proof cannot use this: {reason}"))]
}

/// The assumption of an `assume`.
pub(crate) fn declared(hir: &Hir, proposition: &Expr) -> Assumption {
    Assumption::Declared { name: name(hir, proposition), proposition: proposition.clone() }
}

pub(crate) fn name(hir: &Hir, proposition: &Expr) -> String {
    match proposition.kind {
        ExprKind::Global(id, _) => qualified(hir, hir[id].include, &hir[id].name),
        ExprKind::Param(id) => hir[id].name.to_string(),
        ExprKind::Constant(id, _) => hir[id].name.to_string(),
        _ => "proposition".to_owned(),
    }
}

fn qualified(hir: &Hir, include: Option<IncludeId>, name: &str) -> String {
    include.map_or_else(|| name.to_owned(), |id| format!("{}_{name}", hir[id].name))
}

/// The way to lower the claims of a specification.
#[derive(Clone, Copy)]
struct Lowering<'l> {
    /// The name of its file.
    file: &'l str,
    /// Whether each claim is lowered when it is translated.
    tries_each: bool,
}

/// Translates a claim under some assumptions. If they cannot be lowered together with it, those
/// that cannot be lowered alone are left out, which makes the claim stronger.
fn translate_assuming(
    translation: &mut Translation,
    lowering: Lowering<'_>,
    assumed: &[Expr],
    translate: impl Fn(&mut Translation, &[Expr]) -> Translated<Claim>,
) -> Translated<Claim> {
    let claim = try_translate(translation, lowering, |translation| translate(translation, assumed));
    if claim.is_ok() || assumed.is_empty() {
        return claim;
    }
    let is_usable = |expr: &&Expr| {
        try_translate(&mut translation.clone(), lowering, |it| it.negation(expr)).is_ok()
    };
    let usable: Vec<Expr> = assumed.iter().filter(is_usable).cloned().collect();
    try_translate(translation, lowering, |translation| translate(translation, &usable))
}

/// Runs `translate`, and keeps the classes and functions that it adds only if it succeeds. With
/// `tries_each`, they also have to be lowered without an error.
fn try_translate<T>(
    translation: &mut Translation,
    lowering: Lowering<'_>,
    translate: impl FnOnce(&mut Translation) -> Translated<T>,
) -> Translated<T> {
    let mut next = translation.clone();
    let built = translate(&mut next)?;
    if lowering.tries_each
        && let Err(found) = lower(&next, lowering.file)
    {
        let first = found.first().expect("what cannot be lowered has a diagnostic");
        return refuse(first.primary.span, &first.message);
    }
    *translation = next;
    Ok(built)
}

fn lower(
    translation: &Translation,
    file: &str,
) -> Result<(System, Vec<FunctionId>), Vec<Diagnostic>> {
    lower_with_functions(&translation.hir, file, &observations(translation), &translation.functions)
}

/// The classes that the system of a proof observes.
pub(crate) fn observations(translation: &Translation) -> Vec<Observation<'_>> {
    let observed = translation.classes.iter().map(|class| Observation {
        class: &class.expr,
        before: class.before,
        selection: &Selection::Whole,
    });
    observed.collect()
}
