//! Collects the claims and assumptions of a specification and its proof, and lowers them.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, Span, codes};
use evc_hir::{DefId, Expr, ExprKind, Guarantee, Hir, IncludeId, Selection};
use evc_ir::{FunctionId, MessageId, ParamId, System, Ty};
use evc_lower::observe::{Observation, lower_with_functions};
use evc_solver::{Assumption, REFINES, Refusal, Task};

use crate::claim::visibility::{Place, ProofFiles, Visibility, claim_positions};
use crate::claim::{
    Claim, EnsuresClause, Formula, Hosts, Intrinsic, Ranking, Translated, Translation, reject_claim,
};
use crate::claim::{delivery, faults};
use crate::logic::counting::Sets;
use crate::logic::term::Term;
use crate::theory::Theory;
use crate::theory::accessors::{InstanceAccessor, RefinedPart};
use crate::theory::clients::Clients;
use crate::theory::encoding::LoweredClaims;
use crate::theory::refinement::Refined;
use crate::theory::state::Transitions;

/// A conjecture: a declared claim or lemma, with its formula or the reason why it has none.
pub(crate) struct Conjecture {
    /// The keyword of its declaration.
    pub(crate) kind: &'static str,
    pub(crate) name: String,
    /// Whether the conjecture is declared in the proof rather than in the specification.
    pub(crate) is_lemma: bool,
    pub(crate) visibility: Visibility,
    /// Whether the conjecture is a property of one class in the specification, and so concerns a
    /// single process.
    pub(crate) is_local: bool,
    /// Whether the conjecture uses no intrinsic, so that it can be evaluated on a run.
    pub(crate) is_about_runs: bool,
    /// The assumptions that the conjecture's ranking needs; empty if it has no ranking. If it has
    /// one, `claim` is the invariant of that ranking.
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

    /// Returns the conjecture's own translatable assumptions, each as its first index in
    /// `hir.assumptions`. Spans would not identify them, because a file that is included twice has
    /// the same spans in both copies.
    pub(crate) fn assumption_indices(&self, hir: &Hir) -> BTreeSet<usize> {
        let index = |expr: &Expr| {
            let index = hir.assumptions.iter().position(|known| known.kind == expr.kind);
            index.expect("an assumption of a claim is one of the specification")
        };
        self.claim.iter().flat_map(|claim| &claim.assumed).map(index).collect()
    }
}

/// A contract that a proof file states with `ensures`.
pub(crate) struct WrittenContract {
    pub(crate) name: String,
    pub(crate) span: Span,
    pub(crate) visibility: Visibility,
    pub(crate) ensures: Translated<EnsuresClause>,
}

/// The translated claims of a task, together with the lowered system that they describe.
pub(crate) struct Problem {
    pub(crate) translation: Translation,
    pub(crate) system: System,
    /// The ID in `system` of each function of the translation.
    pub(crate) functions: Vec<FunctionId>,
    /// The parameters of `system` that represent accessors of spawned machines.
    accessors: BTreeMap<ParamId, InstanceAccessor>,
    /// The specification that a claim refines, if proofs support that claim.
    pub(crate) refined: Option<Refined>,
    /// The parameters that represent the variables and functions of the refined specification.
    refined_parts: BTreeMap<ParamId, RefinedPart>,
    /// The lemmas in the order of the proof, then the claims of the specification.
    pub(crate) conjectures: Vec<Conjecture>,
    /// The lemmas that are contracts of functions.
    pub(crate) contracts: Vec<WrittenContract>,
    /// The negation of the assumptions.
    pub(crate) negated_assumptions: Formula,
    /// The assumptions of all claims.
    pub(crate) assumed: Vec<Assumption>,
    /// The locations that handle each message, if the theory can express them.
    pub(crate) hosts: Option<Hosts>,
}

impl Problem {
    /// Translates a task. The diagnostics say why its specification or proof cannot be lowered.
    pub(crate) fn new(task: &Task<'_>) -> Result<Self, Vec<Diagnostic>> {
        let file = &task.sources.source(task.file).name;
        // Usually all claims can be lowered together. Otherwise each is lowered in turn, to find
        // the claims that can be.
        Self::translate_task(task, Lowering { file, tries_each: false })
            .or_else(|_| Self::translate_task(task, Lowering { file, tries_each: true }))
    }

    /// Translates the assumptions, claims, contracts, rankings and refinements of `task`, and
    /// lowers them with the specification.
    fn translate_task(task: &Task<'_>, lowering: Lowering<'_>) -> Result<Self, Vec<Diagnostic>> {
        let Task { hir, sources, proof, .. } = *task;
        let file = lowering.file;
        let proof_files = ProofFiles::new(hir, sources, task.file, proof);
        let is_in_proof = |span: Span| proof_files.is_in_proof(span);
        let mut translation = Translation::new(hir);
        let declares_intrinsic =
            |span: Span| sources.is_library(span) && sources.source(span.file).name == "proof.evml";
        translation.resolve_intrinsics(&declares_intrinsic).map_err(unusable_in_proof_error)?;
        if lowering.tries_each {
            lower_translation(&translation, file)?;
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
            constraints.chain(assumptions.map(|expr| (declared_assumption(hir, expr), expr)))
        {
            match try_translate(&mut translation, lowering, |translation| {
                translation.translate_negation(expr)
            }) {
                Ok(negated_assumptions) => {
                    translation.assumes_state |= !translation.is_free_of_intrinsics(expr);
                    negations.push(negated_assumptions);
                    assumed.push(assumption);
                }
                Err(refusal) if is_in_proof(expr.span) => {
                    return Err(unusable_in_proof_error(refusal));
                }
                // Without this assumption, the claims are stronger.
                Err(_) => {}
            }
        }

        // The assumptions of the proof hold for all claims.
        let is_own = |expr: &&Expr| !is_in_proof(expr.span);
        let mut conjectures = Vec::new();
        let spans = hir.properties.iter().map(|property| property.span);
        for (property, place) in hir.properties.iter().zip(claim_positions(spans)) {
            let Some(visibility) = proof_files.visibility_at(place) else { continue };
            if !property.is_claim() {
                continue;
            }
            translation.is_lemma = is_in_proof(property.span);
            let own: Vec<Expr> = property.assumptions.iter().filter(is_own).cloned().collect();
            let conjecture = Conjecture {
                kind: property.kind.keyword(),
                name: qualified_name(hir, property.include, &property.name),
                is_lemma: translation.is_lemma,
                visibility,
                is_local: !translation.is_lemma,
                is_about_runs: translation.is_free_of_intrinsics(&property.body),
                assumed_by_ranking: Vec::new(),
                claim: translate_assuming(&mut translation, lowering, &own, |translation, own| {
                    translation.translate_property(property, own)
                }),
            };
            conjectures.push((place, conjecture));
        }
        let mut contracts = Vec::new();
        let rankings = collect_rankings(&translation, task).map_err(unusable_in_proof_error)?;
        let spans = hir.guarantees.iter().map(|guarantee| guarantee.proposition.span);
        for (guarantee, place) in hir.guarantees.iter().zip(claim_positions(spans)) {
            let Guarantee { proposition: expr, assumptions } = guarantee;
            let Some(visibility) = proof_files.guarantee_visibility(expr, place) else { continue };
            let names = |id: DefId| matches!(expr.kind, ExprKind::Global(own, _) if own == id);
            if rankings.iter().any(|(id, ranking)| names(*id) || ranking.claim.kind == expr.kind) {
                continue;
            }
            translation.is_lemma = is_in_proof(expr.span);
            if translation.is_contract(expr) {
                let ensures =
                    try_translate(&mut translation, lowering, |it| it.translate_contract(expr));
                contracts.push(WrittenContract {
                    name: proposition_name(hir, expr),
                    span: expr.span,
                    visibility,
                    ensures,
                });
                continue;
            }
            let own: Vec<Expr> = assumptions.iter().filter(is_own).cloned().collect();
            let conjecture = Conjecture {
                kind: "guarantee",
                name: proposition_name(hir, expr),
                is_lemma: translation.is_lemma,
                visibility,
                is_local: false,
                is_about_runs: translation.is_free_of_intrinsics(expr),
                assumed_by_ranking: Vec::new(),
                claim: translate_assuming(&mut translation, lowering, &own, |translation, own| {
                    translation.translate_guarantee(expr, own)
                }),
            };
            conjectures.push((place, conjecture));
        }
        for ranking in rankings.values() {
            let conjecture =
                ranking_conjecture(&mut translation, task, lowering, ranking, &proof_files)?;
            conjectures.push((Place::in_first_copy(ranking.claim.span), conjecture));
        }
        let mut refined = None;
        for refinement in &hir.refinements {
            let add_ghost_state = |translation: &mut Translation| {
                let new = Refined::new(refinement, translation, file)?;
                // If this fails, the caller reports the errors of the lowering.
                if let Ok((own, _)) = lower_translation(translation, file) {
                    new.check_compatible_with(&own, refinement.span)?;
                }
                Ok(new)
            };
            let claim = match refined {
                Some(_) => reject_claim(
                    refinement.span,
                    "proofs support only one `refines` in a specification",
                ),
                None => try_translate(&mut translation, lowering, add_ghost_state).map(|new| {
                    refined = Some(new);
                    Claim::refinement_placeholder()
                }),
            };
            let name = refinement.name.to_string();
            conjectures.push((
                Place::in_first_copy(refinement.span),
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
            try_translate(&mut translation, lowering, |translation| translation.message_hosts(main))
                .ok()
        };
        let hosts = hir.main.as_ref().and_then(hosts);
        let (system, functions) = lower_translation(&translation, file)?;
        let (accessors, refined_parts) =
            resolve_accessors(&translation, &system, refined.as_ref())?;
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

    /// Creates the theory for the system, with no states or steps encoded yet.
    pub(crate) fn new_theory(&self) -> Theory<'_> {
        let hir = &self.translation.hir;
        let mut theory = Theory::new(&self.system, hir.messages.len());
        // An input of the specification may come from a client, even if an included file also sends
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
        for ty in self.subset_types() {
            let sort = Sets::for_locations(&mut theory.context).sort;
            theory.context.assign_sort(ty, sort);
        }
        theory
    }

    /// Returns the type `Subset` of each proof file that uses an intrinsic for subsets.
    fn subset_types(&self) -> BTreeSet<&Ty> {
        let types = self.system.params.iter().filter_map(|param| {
            match (self.translation.intrinsics.get(&param.name)?, &param.ty) {
                (Intrinsic::SubsetSize | Intrinsic::IsSubset, Ty::Function(set, _)) => Some(&**set),
                (Intrinsic::SubsetHas, Ty::Function(_, rest)) => rest.parts().first().copied(),
                _ => None,
            }
        });
        types.collect()
    }

    /// Returns the assumptions that are built into `theory`. Call it once the theory has all its
    /// symbols.
    pub(crate) fn implicit_assumptions(&self, theory: &Theory<'_>) -> Vec<Assumption> {
        let hir = &self.translation.hir;
        let mut assumed = Vec::new();
        for param in &hir.params {
            if let Some(Intrinsic::Decider) = self.translation.intrinsics.get(&param.name) {
                assumed.push(Assumption::Decider(param.name.to_string()));
            }
        }
        for (id, message) in theory.declared_messages().zip(&hir.messages) {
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

    pub(crate) fn lowered_claims(&self) -> LoweredClaims<'_> {
        let Self { translation, functions, accessors, refined_parts, .. } = self;
        LoweredClaims { translation, functions, accessors, refined: refined_parts }
    }

    /// Encodes the transitions of the system in `theory`. Also returns the verification conditions
    /// of the [refinement](Refined::add_ghost_state), if there is one.
    pub(crate) fn encode_transitions<'a>(
        &'a self,
        theory: &mut Theory<'a>,
    ) -> (Transitions, Vec<Vec<Term>>) {
        self.lowered_claims().interpret_intrinsics(theory, None);
        for conjecture in &self.conjectures {
            for index in conjecture.claim.iter().flat_map(|claim| &claim.conclusions) {
                let params = self.translation.predicates[*index].params.iter();
                let types = params
                    .map(|id| self.lowered_claims().variable_type(theory, *id).clone())
                    .collect();
                theory.context.conclusion_types.push(types);
            }
        }
        let mut transitions = theory.build_transitions();
        let conditions =
            self.refined.as_ref().map(|refined| refined.add_ghost_state(theory, &mut transitions));
        theory.context.has_all_code = true;
        (transitions, conditions.unwrap_or_default())
    }
}

/// Collects the rankings in the proof file of `task`, keyed by their definitions. Rejects a ranking
/// whose claim is unnamed, shadows a name of the specification or already has a ranking.
fn collect_rankings(
    translation: &Translation,
    task: &Task<'_>,
) -> Translated<BTreeMap<DefId, Ranking>> {
    let mut rankings: BTreeMap<DefId, Ranking> = BTreeMap::new();
    let defs = (0..).map(DefId).zip(&translation.hir.defs);
    for (id, def) in defs.filter(|(_, def)| Some(def.span.file) == task.proof) {
        let Some(ranking) = translation.as_ranking(&def.body) else {
            translation.reject_stray_ranking(&def.body)?;
            continue;
        };
        let Expr { kind, span, .. } = &ranking.claim;
        let ExprKind::Global(claim, _) = kind else {
            return reject_claim(*span, "expected the name of a claim: define this one with `let`");
        };
        if shadows_specification_name(task, *claim) {
            let reason = "the specification also defines this name, so the verdict would be \
                          ambiguous: rename the claim in the proof file";
            return reject_claim(*span, reason);
        }
        if rankings.values().any(|earlier| earlier.claim.kind == *kind) {
            return reject_claim(
                *span,
                "expected one ranking of a claim, found a second one: join them",
            );
        }
        rankings.insert(id, ranking);
    }
    Ok(rankings)
}

/// Returns whether the definition `id` is in the task's proof file and has the same name as a
/// definition or property of the specification.
fn shadows_specification_name(Task { hir, proof, .. }: &Task<'_>, id: DefId) -> bool {
    let defs = hir.defs[hir.library..].iter().map(|it| (it.span, it.include, &it.name));
    let mut all = defs.chain(hir.properties.iter().map(|it| (it.span, it.include, &it.name)));
    Some(hir[id].span.file) == *proof
        && all.any(|(span, include, name)| {
            Some(span.file) != *proof && qualified_name(hir, include, name) == hir[id].name
        })
}

/// Builds the conjecture for the claim of `ranking`. It gets the assumptions of the claim's first
/// `guarantee` in the specification. Without such a guarantee it gets all assumptions, like a
/// lemma.
fn ranking_conjecture(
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
    let claim = delivery::check_reliable_delivery(&system).and_then(|()| {
        translate_assuming(translation, lowering, &own, |it, own| {
            it.ranking_invariant(ranking, own)
        })
    });
    let name = proposition_name(hir, &ranking.claim);
    let is_selected = task.selected.is_empty() || task.selected.contains(&name);
    translation.has_ranking |= is_selected && claim.is_ok();
    let mut assumed_by_ranking = vec![Assumption::FairDelivery];
    assumed_by_ranking.extend(faults::may_fault(&system).then_some(Assumption::NoFaults));
    Ok(Conjecture {
        kind: "guarantee",
        name,
        is_lemma: false,
        visibility: Visibility::default(),
        is_local: false,
        // A search checks only the guarantees of the specification.
        is_about_runs: guarantee.is_some(),
        assumed_by_ranking,
        claim,
    })
}

/// The accessors of spawned machines and of the refined specification, by their parameters.
type Accessors = (BTreeMap<ParamId, InstanceAccessor>, BTreeMap<ParamId, RefinedPart>);

/// Resolves the spawned machines and the parts of the refined specification that a proof names in
/// intrinsics.
fn resolve_accessors(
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

/// Converts a refusal into the diagnostic that a proof cannot use this construct.
fn unusable_in_proof_error(Refusal { span, reason }: Refusal) -> Vec<Diagnostic> {
    vec![Diagnostic::error(codes::NOT_YET, span, format!("a proof cannot use this: {reason}"))]
}

/// Returns the `Assumption` for the `proposition` of an `assume` declaration.
pub(crate) fn declared_assumption(hir: &Hir, proposition: &Expr) -> Assumption {
    Assumption::Declared {
        name: proposition_name(hir, proposition),
        proposition: proposition.clone(),
    }
}

/// Returns the name under which reports show `proposition`, or "proposition" if it has no name.
pub(crate) fn proposition_name(hir: &Hir, proposition: &Expr) -> String {
    match proposition.kind {
        ExprKind::Global(id, _) => qualified_name(hir, hir[id].include, &hir[id].name),
        ExprKind::Param(id) => hir[id].name.to_string(),
        ExprKind::Constant(id, _) => hir[id].name.to_string(),
        _ => "proposition".to_owned(),
    }
}

/// Returns `name`, prefixed with the name of `include` and `_` if it is declared in an include.
fn qualified_name(hir: &Hir, include: Option<IncludeId>, name: &str) -> String {
    include.map_or_else(|| name.to_owned(), |id| format!("{}_{name}", hir[id].name))
}

/// The options for lowering the claims of a specification.
#[derive(Clone, Copy)]
struct Lowering<'l> {
    /// The name of the specification's file.
    file: &'l str,
    /// Whether each claim is lowered when it is translated.
    tries_each: bool,
}

/// Translates a claim with the assumptions `assumed`. If that fails, retries without the
/// assumptions that cannot be lowered on their own, which makes the claim stronger.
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
        try_translate(&mut translation.clone(), lowering, |it| it.translate_negation(expr)).is_ok()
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
        && let Err(found) = lower_translation(&next, lowering.file)
    {
        let first = found.first().expect("what cannot be lowered has a diagnostic");
        return reject_claim(first.primary.span, &first.message);
    }
    *translation = next;
    Ok(built)
}

fn lower_translation(
    translation: &Translation,
    file: &str,
) -> Result<(System, Vec<FunctionId>), Vec<Diagnostic>> {
    lower_with_functions(
        &translation.hir,
        file,
        &observed_by_claims(translation),
        &translation.functions,
    )
}

/// Returns the classes that the lowered system has to observe for the claims of `translation`.
pub(crate) fn observed_by_claims(translation: &Translation) -> Vec<Observation<'_>> {
    let observed = translation.classes.iter().map(|class| Observation {
        class: &class.expr,
        before: class.before,
        selection: &Selection::Whole,
    });
    observed.collect()
}
