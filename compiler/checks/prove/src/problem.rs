//! Collects the claims and assumptions of a specification and its proof, and lowers them.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, FileId, SourceMap, Span, codes};
use evc_hir::{Direction, Expr, ExprKind, Guarantee, Hir, IncludeId, Selection};
use evc_ir::{FunctionId, MessageId, ParamId, System, Ty};
use evc_lower::observe::{Observation, lower_with_functions};

use crate::assumption::Assumption;
use crate::claim::{
    Built, Claim, Formula, Hosts, Postcondition, Reading, Refusal, Translation, refuse,
};
use crate::clients::{Comparison, Differences};
use crate::counting::Sets;
use crate::homes::{Home, Homes};
use crate::mention::{Mention, RefinedPart};
use crate::moment::Runs;
use crate::refinement::Refined;
use crate::statement::Vocabulary;
use crate::term::Term;
use crate::theory::Theory;

/// The keyword of a refinement.
pub(crate) const REFINES: &str = "refines";

/// A specification with the claims to be proved.
#[derive(Clone, Copy)]
pub struct Task<'t> {
    /// The specification, with its proof.
    pub hir: &'t Hir,
    /// Their texts.
    pub sources: &'t SourceMap,
    /// The text of the specification.
    pub file: FileId,
    /// The text of the proof, if there is one.
    pub proof: Option<FileId>,
    /// The names of the claims to be proved; all of them if it is empty.
    pub selected: &'t [String],
}

/// A claim of the text.
pub(crate) struct Goal {
    /// The keyword of its declaration.
    pub(crate) kind: &'static str,
    pub(crate) name: String,
    /// Whether it belongs to the proof.
    pub(crate) is_lemma: bool,
    pub(crate) home: Home,
    /// Whether it is a short form, which speaks of one process.
    pub(crate) is_local: bool,
    /// Whether it uses none of the words of proofs, so that it has a truth value on a run.
    pub(crate) is_about_runs: bool,
    pub(crate) claim: Built<Claim>,
}

impl Goal {
    pub(crate) fn is_refinement(&self) -> bool {
        self.kind == REFINES
    }

    /// The places of its own assumptions in their `assume`.
    pub(crate) fn assumed(&self) -> BTreeSet<Span> {
        self.claim.iter().flat_map(|claim| &claim.assumed).map(|expr| expr.span).collect()
    }
}

/// A contract in a proof.
pub(crate) struct WrittenContract {
    pub(crate) name: String,
    pub(crate) span: Span,
    pub(crate) home: Home,
    pub(crate) postcondition: Built<Postcondition>,
}

/// The formulas of a task, and the system that they speak of.
pub(crate) struct Problem {
    pub(crate) translation: Translation,
    pub(crate) system: System,
    /// The functions of the translation in that system.
    pub(crate) functions: Vec<FunctionId>,
    /// The parameters of that system that stand for a mention of a spawned machine.
    mentions: BTreeMap<ParamId, Mention>,
    /// The specification that a claim refines, if proofs support that claim.
    pub(crate) refined: Option<Refined>,
    /// The parameters that stand for its parts.
    refined_parts: BTreeMap<ParamId, RefinedPart>,
    /// The lemmas in the order of the proof, then the claims of the specification.
    pub(crate) goals: Vec<Goal>,
    /// The lemmas that are contracts of functions.
    pub(crate) contracts: Vec<WrittenContract>,
    /// The negation of the assumptions.
    pub(crate) excuse: Formula,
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
        let homes = Homes::new(hir, sources, task.file, proof);
        let is_in_proof = |span: Span| homes.is_in_proof(span);
        let mut translation = Translation::new(hir);
        let is_vocabulary =
            |span: Span| sources.is_library(span) && sources.source(span.file).name == "proof.evml";
        translation.read(&is_vocabulary).map_err(unusable)?;
        if lowering.tries_each {
            lower(&translation, file)?;
        }
        let hir = &translation.hir.clone();

        let mut excuses = Vec::new();
        let mut assumed = Vec::new();
        let constraints = hir.params.iter().filter_map(|param| {
            let expr = param.constraint.as_ref()?;
            let name = param.name.to_string();
            Some((Assumption::Constraint { name, proposition: expr.clone() }, expr))
        });
        let assumptions = hir.assumptions.iter().filter(|expr| is_in_proof(expr.span));
        for (assumption, expr) in
            constraints.chain(assumptions.map(|expr| (declared(hir, expr), expr)))
        {
            match attempt(&mut translation, lowering, |translation| translation.negation(expr)) {
                Ok(excuse) => {
                    translation.assumes_moments |= !translation.is_about_runs(expr);
                    excuses.push(excuse);
                    assumed.push(assumption);
                }
                Err(refusal) if is_in_proof(expr.span) => return Err(unusable(refusal)),
                // Without this assumption, the claims are stronger.
                Err(_) => {}
            }
        }

        // The assumptions of the proof hold for all claims.
        let is_own = |expr: &&Expr| !is_in_proof(expr.span);
        let mut goals = Vec::new();
        for property in &hir.properties {
            let Some(home) = homes.of(property.span) else { continue };
            translation.is_lemma = is_in_proof(property.span);
            let own: Vec<Expr> = property.assumptions.iter().filter(is_own).cloned().collect();
            let goal = Goal {
                kind: property.kind.keyword(),
                name: qualified(hir, property.include, &property.name),
                is_lemma: translation.is_lemma,
                home,
                is_local: !translation.is_lemma,
                is_about_runs: translation.is_about_runs(&property.body),
                claim: restricted(&mut translation, lowering, &own, |translation, own| {
                    translation.property(property, own)
                }),
            };
            goals.push((property.span, goal));
        }
        let mut contracts = Vec::new();
        for Guarantee { proposition: expr, assumptions } in &hir.guarantees {
            let Some(home) = homes.of_guarantee(expr) else { continue };
            translation.is_lemma = is_in_proof(expr.span);
            if translation.is_contract(expr) {
                let postcondition =
                    attempt(&mut translation, lowering, |it| it.postcondition(expr));
                contracts.push(WrittenContract {
                    name: name(hir, expr),
                    span: expr.span,
                    home,
                    postcondition,
                });
                continue;
            }
            let own: Vec<Expr> = assumptions.iter().filter(is_own).cloned().collect();
            let goal = Goal {
                kind: "guarantee",
                name: name(hir, expr),
                is_lemma: translation.is_lemma,
                home,
                is_local: false,
                is_about_runs: translation.is_about_runs(expr),
                claim: restricted(&mut translation, lowering, &own, |translation, own| {
                    translation.guarantee(expr, own)
                }),
            };
            goals.push((expr.span, goal));
        }
        let mut refined = None;
        for refinement in &hir.refinements {
            let follow = |translation: &mut Translation| {
                let new = Refined::new(refinement, translation, file)?;
                // Errors of the lowering are reported after this.
                if let Ok((own, _)) = lower(translation, file) {
                    new.check(&own, refinement.span)?;
                }
                Ok(new)
            };
            let claim = match refined {
                Some(_) => {
                    refuse(refinement.span, "a proof follows only one refined specification")
                }
                None => attempt(&mut translation, lowering, follow).map(|new| {
                    refined = Some(new);
                    Claim::of_steps()
                }),
            };
            let name = refinement.name.to_string();
            goals.push((
                refinement.span,
                Goal {
                    kind: REFINES,
                    name,
                    is_lemma: false,
                    home: Home::default(),
                    is_local: false,
                    is_about_runs: true,
                    claim,
                },
            ));
        }
        goals.sort_by_key(|(span, goal)| {
            (!goal.is_lemma, !goal.home.is_included(), goal.is_lemma.then_some(*span))
        });
        let goals = goals.into_iter().map(|(_, goal)| goal).collect();
        let hosts =
            |main| attempt(&mut translation, lowering, |translation| translation.hosts(main)).ok();
        let hosts = hir.main.as_ref().and_then(hosts);
        let (system, functions) = lower(&translation, file)?;
        let (mentions, refined_parts) = mentions(&translation, &system, refined.as_ref())?;
        let excuse = Formula::Any(excuses);
        Ok(Self {
            translation,
            system,
            functions,
            mentions,
            refined,
            refined_parts,
            goals,
            contracts,
            excuse,
            assumed,
            hosts,
        })
    }

    /// The theory of the system, before it has any symbols.
    pub(crate) fn theory(&self) -> Theory<'_> {
        let hir = &self.translation.hir;
        let mut theory = Theory::new(&self.system, hir.messages.len());
        // An included text may send an input of the specification, but so may a client.
        let messages = (0..).map(MessageId).zip(&hir.messages);
        let inputs = messages.filter(|(_, message)| message.input_of.contains(&None));
        theory.inputs.extend(inputs.map(|(id, _)| id));
        theory.differences = self.differences(&[Direction::Output]);
        let classes = self.translation.classes.iter().enumerate();
        theory
            .timeless
            .extend(classes.filter(|(_, class)| !class.has_past).map(|(index, _)| index));
        if let Some(refined) = &self.refined {
            theory.script.add_refined(&refined.system);
        }
        for ty in self.subsets() {
            let sort = Sets::of_locations(&mut theory.script).sort;
            theory.script.assign(ty, sort);
        }
        theory
    }

    /// The type `Subset` of each proof that uses one of its words.
    fn subsets(&self) -> BTreeSet<&Ty> {
        let types = self.system.params.iter().filter_map(|param| {
            match (self.translation.readings.get(&param.name)?, &param.ty) {
                (Reading::SubsetSize | Reading::IsSubset, Ty::Function(set, _)) => Some(&**set),
                (Reading::SubsetHas, Ty::Function(_, rest)) => rest.parts().first().copied(),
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
            if let Some(Reading::Decider) = self.translation.readings.get(&param.name) {
                assumed.push(Assumption::Decider(param.name.to_string()));
            }
        }
        for (id, message) in theory.messages().zip(&hir.messages) {
            if !message.input_of.is_empty() && !theory.inputs.contains(&id) {
                assumed.push(Assumption::Internal(message.name.to_string()));
            }
        }
        let differences = self.differences(&[Direction::Output, Direction::Internal]);
        if differences != theory.differences {
            assumed.push(Assumption::InternalToNodes);
        }
        assumed.extend(theory.script.has_refinement().then_some(Assumption::DistinctValues));
        assumed.extend(theory.script.has_counted.then_some(Assumption::DistinctLocations));
        assumed
    }

    /// The differences between clients and processes, if clients receive the messages of some
    /// directions, and the inputs that the program builds with `MSG`.
    fn differences(&self, directions: &[Direction]) -> Differences {
        let Translation { hir, classes, .. } = &self.translation;
        let messages = (0..hir.messages.len() as u32).map(evc_hir::MessageId);
        let built = built_messages(hir);
        let messages = messages.filter(|id| {
            let direction = hir[*id].direction;
            directions.contains(&direction) || direction == Direction::Input && built.contains(id)
        });
        Comparison::new(hir, messages.collect()).differences(classes)
    }

    pub(crate) fn vocabulary(&self) -> Vocabulary<'_> {
        let Self { translation, functions, mentions, refined_parts, .. } = self;
        Vocabulary { translation, functions, mentions, refined: refined_parts }
    }

    /// The moments of all runs, and the conditions of the [refinement](Refined::follow).
    pub(crate) fn runs<'a>(&'a self, theory: &mut Theory<'a>) -> (Runs, Vec<Vec<Term>>) {
        self.vocabulary().interpret(theory, None);
        for goal in &self.goals {
            for index in goal.claim.iter().flat_map(|claim| &claim.conclusions) {
                let params = self.translation.predicates[*index].params.iter();
                let types = params.map(|id| self.vocabulary().ty(theory, *id).clone()).collect();
                theory.script.concluded.push(types);
            }
        }
        let mut runs = theory.runs();
        let conditions = self.refined.as_ref().map(|refined| refined.follow(theory, &mut runs));
        theory.script.has_all_code = true;
        (runs, conditions.unwrap_or_default())
    }
}

/// The meanings of the parameters that name spawned machines, and parts of the refined
/// specification.
type Mentions = (BTreeMap<ParamId, Mention>, BTreeMap<ParamId, RefinedPart>);

/// Finds the machines and parts that a proof names.
fn mentions(
    translation: &Translation,
    system: &System,
    refined: Option<&Refined>,
) -> Result<Mentions, Vec<Diagnostic>> {
    let mut machines = BTreeMap::new();
    let mut parts = BTreeMap::new();
    let mut errors = Vec::new();
    for (param, id) in system.params.iter().zip((0..).map(ParamId)) {
        let resolved = match translation.readings.get(&param.name) {
            Some(Reading::Instance { aspect, machine, span }) => {
                Mention::resolve(system, machine, aspect, &param.ty, *span)
                    .map(|it| _ = machines.insert(id, it))
            }
            Some(Reading::Refined { name, span }) => {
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
fn restricted(
    translation: &mut Translation,
    lowering: Lowering<'_>,
    assumed: &[Expr],
    translate: impl Fn(&mut Translation, &[Expr]) -> Built<Claim>,
) -> Built<Claim> {
    let claim = attempt(translation, lowering, |translation| translate(translation, assumed));
    if claim.is_ok() || assumed.is_empty() {
        return claim;
    }
    let is_usable =
        |expr: &&Expr| attempt(&mut translation.clone(), lowering, |it| it.negation(expr)).is_ok();
    let usable: Vec<Expr> = assumed.iter().filter(is_usable).cloned().collect();
    attempt(translation, lowering, |translation| translate(translation, &usable))
}

/// Translates something, and keeps its classes and functions only if they can be lowered.
fn attempt<T>(
    translation: &mut Translation,
    lowering: Lowering<'_>,
    translate: impl FnOnce(&mut Translation) -> Built<T>,
) -> Built<T> {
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

/// The messages that the main class builds with `MSG`.
fn built_messages(hir: &Hir) -> BTreeSet<evc_hir::MessageId> {
    let definitions = hir.definitions_in(&hir.main).into_iter().map(|id| &hir[id].body);
    let mut built = BTreeSet::new();
    for expr in definitions.chain(&hir.main) {
        expr.each(&mut |part| {
            if let ExprKind::Msg(id, _) = part.kind {
                built.insert(id);
            }
        });
    }
    built
}

fn lower(
    translation: &Translation,
    file: &str,
) -> Result<(System, Vec<FunctionId>), Vec<Diagnostic>> {
    let observed = translation.classes.iter().map(|class| Observation {
        class: &class.expr,
        before: class.before,
        selection: &Selection::Whole,
    });
    lower_with_functions(
        &translation.hir,
        file,
        &observed.collect::<Vec<_>>(),
        &translation.functions,
    )
}
