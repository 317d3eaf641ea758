//! The parts of a proof that are checked on a simulated run, translated into terms.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_hir::{DefId, Expr};
use evc_reference::Reference;
use evc_reference::observing::ObservedClass;
use evc_reference::probing::Probes;
use evc_runtime::Value;
use evc_solver::Task;

use crate::evaluation::Evaluator;
use crate::evaluation::templates::{Effect, Promise};
use crate::outline::{
    self, Cause, Form, Outline, any_proof_span, applies, is_in_proof, named_definition,
    parameter_constraints,
};
use crate::sort::Sort;
use crate::support;
use crate::term::{Op, Term};
use crate::theory::{Ghost, Node, Observed, Origin, Part, Theory};
use crate::types::{Generics, Sorts};

/// A lemma, with the conjuncts that hold between events.
pub(super) struct Lemma {
    pub(super) name: String,
    pub(super) parts: Vec<Part>,
}

/// A class whose values a ghost relation records.
pub(super) struct Observation {
    pub(super) ghost: usize,
    /// Whether the values are recorded after the step rather than before it.
    pub(super) reads_new_state: bool,
}

pub(super) struct Rules {
    pub(super) reference: Reference,
    pub(super) params: Vec<Value>,
    /// Whether the proof is one for `evc-prove`.
    pub(super) is_plain: bool,
    pub(super) has_liars: bool,
    pub(super) lemmas: Vec<Lemma>,
    /// The indices of the lemmas to check.
    pub(super) tried: BTreeSet<usize>,
    /// The assumptions that could be translated into terms.
    pub(super) assumptions: Vec<Term>,
    /// The assumptions that could not be translated. Only a proof for `evc-prove` has any.
    pub(super) unstated: Vec<Expr>,
    pub(super) ghosts: Vec<Ghost>,
    /// For each ghost variable, the variables for its keys and its initial value.
    pub(super) first_states: Vec<Rc<(Vec<Term>, Term)>>,
    pub(super) node: Node,
    /// See [`Theory::senders`].
    pub(super) senders: BTreeMap<usize, Term>,
    pub(super) machines: Vec<ObservedClass>,
    pub(super) observed: Vec<Observation>,
    /// The class of each observation.
    pub(super) observed_classes: Vec<ObservedClass>,
    /// The sort of the body of each message, if it has one.
    pub(super) bodies: Vec<Option<Sort>>,
    pub(super) effects: Vec<Effect>,
    pub(super) promises: Vec<Promise>,
    pub(super) equations: BTreeMap<DefId, (Vec<Term>, Term)>,
}

impl Rules {
    /// Translates the selected lemmas of `task`, or all lemmas if none is selected. Returns `None`
    /// if a run cannot check them.
    pub(super) fn new(task: &Task<'_>, params: &[Value]) -> Option<Self> {
        let Task { hir, sources, .. } = *task;
        let is_plain = !applies(hir, sources);
        // The prover reports the errors in the proof, so they are ignored here.
        let outline = &if is_plain {
            Outline::for_plain_proof(hir, sources)
        } else {
            Outline::read(hir, sources).ok()?
        };
        if !is_plain {
            support::check_supported_forms(outline, sources).ok()?;
        }
        let mut evaluator = Evaluator::new(outline, any_proof_span(hir, sources)?).ok()?;
        let lemmas = if is_plain {
            plain_lemmas(task, &mut evaluator)
        } else {
            outline_lemmas(outline, &evaluator.theory)
        };
        let is_selected =
            |at: &usize| task.selected.is_empty() || task.selected.contains(&lemmas[*at].name);
        let tried: BTreeSet<usize> = (0..lemmas.len()).filter(is_selected).collect();
        if tried.is_empty() {
            return None;
        }

        let assumed = hir.assumptions.iter().filter(|it| is_plain || is_in_proof(sources, it.span));
        let all = parameter_constraints(hir).chain(assumed);
        let unstated =
            all.filter(|it| evaluator.add_assumption(it).is_err() && is_plain).cloned().collect();

        let effects = evaluator.hook_effects()?;
        let promises = evaluator.checkable_contracts()?;
        let hooked = effects.iter().filter_map(|effect| match effect.cause {
            Cause::Call(function) => Some(function),
            Cause::Send(_) => None,
        });
        let probes = Probes {
            functions: hooked.chain(promises.iter().map(|promise| promise.function)).collect(),
            folds: promises
                .iter()
                .flat_map(|promise| promise.folds.iter().flatten())
                .copied()
                .collect(),
            sends_early: !is_plain,
        };
        let reference = Reference::probed(hir, sources, params, probes).ok()?;
        let machines =
            outline.machines.iter().map(|machine| reference.adopted_class(machine.class));
        let machines = machines.collect::<Result<_, _>>().ok()?;
        let mut first_states = Vec::new();
        let mut observed = Vec::new();
        let mut observed_classes = Vec::new();
        for ghost in 0..evaluator.theory.ghosts.len() {
            first_states.push(evaluator.initial_ghost_template(ghost).ok()?.into());
            if let Origin::Observed(Observed::Named(id)) = evaluator.theory.ghosts[ghost].origin {
                observed.push(Observation {
                    ghost,
                    reads_new_state: evaluator.observed_class_inputs(ghost).new_state,
                });
                observed_classes.push(reference.adopted_class(&hir[id].body).ok()?);
            }
        }
        let mut sorts = Sorts::new(hir);
        let bodies = hir
            .messages
            .iter()
            .map(|it| sorts.translate_type(it.ty, &Generics::new()).ok().filter(Sort::is_data));
        let Theory { ghosts, node, senders, assumptions, .. } = evaluator.theory;
        Some(Self {
            reference,
            params: params.to_vec(),
            is_plain,
            has_liars: outline.has_liars,
            lemmas,
            tried,
            assumptions,
            unstated,
            ghosts,
            first_states,
            node,
            senders,
            machines,
            observed,
            observed_classes,
            bodies: bodies.collect(),
            effects,
            promises,
            equations: evaluator.equations,
        })
    }

    pub(super) fn ghost_index(&self, origin: &Origin) -> Option<usize> {
        self.ghosts.iter().position(|ghost| ghost.origin == *origin)
    }

    /// Returns the contract of `function`, if it has one, but not its loop invariants.
    pub(super) fn contracts_of(&self, function: DefId) -> impl Iterator<Item = &Promise> {
        self.promises.iter().filter(move |it| it.function == function && it.folds.is_none())
    }

    /// Returns the sorts of all quantified variables. A run collects values of these sorts as
    /// guesses.
    pub(super) fn quantified_sorts(&self) -> BTreeSet<Sort> {
        let parts = self.lemmas.iter().flat_map(|lemma| &lemma.parts).map(|part| &part.statement);
        let promises = self.promises.iter().flat_map(|it| [&it.requires, &it.ensures]);
        let equations = self.equations.values().map(|(_, body)| body);
        let mut sorts = BTreeSet::from([Sort::int(), Sort::loc()]);
        for formula in parts.chain(promises).chain(equations).chain(&self.assumptions) {
            formula.each_subterm(&mut |part| {
                if matches!(part.op(), Op::Forall | Op::Exists) {
                    sorts.extend(
                        part.bound_variables().iter().map(|variable| variable.sort().clone()),
                    );
                }
            });
        }
        sorts
    }
}

/// Returns the lemmas of a proof for this prover. The equation of a hidden function gets no
/// conjuncts to check, since it holds by definition.
fn outline_lemmas(outline: &Outline<'_>, theory: &Theory) -> Vec<Lemma> {
    let lemma = |(lemma, parts): (&outline::Lemma<'_>, &Vec<Part>)| Lemma {
        name: lemma.name.clone(),
        parts: if matches!(lemma.form, Form::Definition(_)) { Vec::new() } else { parts.clone() },
    };
    outline.lemmas.iter().zip(&theory.parts).map(lemma).collect()
}

/// Returns the lemmas of a proof for `evc-prove` that can be translated into terms, except those of
/// included proofs.
fn plain_lemmas<'h>(task: &Task<'h>, evaluator: &mut Evaluator<'h>) -> Vec<Lemma> {
    let propositions = task.hir.guarantees.iter().map(|guarantee| &guarantee.proposition);
    let own = propositions.filter(|it| Some(it.span.file) == task.proof);
    let lemma = |proposition: &'h Expr| {
        let def = &task.hir[named_definition(proposition)?];
        let parts = evaluator.translate_plain_lemma(proposition).ok()?;
        def.include.is_none().then(|| Lemma { name: def.name.to_string(), parts })
    };
    own.filter_map(lemma).collect()
}
