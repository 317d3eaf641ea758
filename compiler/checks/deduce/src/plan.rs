//! The plan of a proof: its units, and the lemmas that each may assume.
//!
//! A theorem assumes only earlier lemmas, and a step only what held before it. So no argument is
//! circular.

use evc_hir::{Direction, MessageId};

use crate::clients::received_messages;
use crate::evaluation::{Evaluator, Unit};
use crate::outline::{Form, Outline};
use crate::theory::{Observed, Origin};

/// Chooses the units of a proof, and the lemmas that each unit may assume.
pub(crate) struct Plan<'h> {
    outline: &'h Outline<'h>,
    /// For each lemma, whether it holds in every ghost state, even in an unreachable one.
    is_rigid: Vec<bool>,
}

impl<'h> Plan<'h> {
    pub(crate) fn new(outline: &'h Outline<'h>) -> Self {
        let mut is_rigid: Vec<bool> = Vec::new();
        for lemma in &outline.lemmas {
            let has_rigid_premises = lemma.premises.iter().all(|premise| is_rigid[*premise]);
            is_rigid.push(has_rigid_premises && !matches!(lemma.form, Form::Invariant(_)));
        }
        Self { outline, is_rigid }
    }

    /// Returns whether all later lemmas assume `lemma` without naming it. The solver instantiates
    /// such a lemma only for calls of its function.
    fn is_implicit(&self, lemma: usize) -> bool {
        let lemma = &self.outline.lemmas[lemma];
        match &lemma.form {
            Form::Definition(_) => lemma.is_claimed,
            Form::Contract(contract) => !contract.is_cut,
            Form::Invariant(_) | Form::Theorem(_) | Form::Loop(_) | Form::Hook => false,
        }
    }

    /// Returns the premises of steps and claims: all invariants, the implicit lemmas, and each
    /// theorem that is not a premise of another lemma.
    pub(crate) fn common_premises(&self) -> Vec<usize> {
        let lemmas = &self.outline.lemmas;
        let is_common = |at: &usize| match lemmas[*at].form {
            Form::Invariant(_) => true,
            Form::Theorem(_) => !lemmas.iter().any(|other| other.premises.contains(at)),
            _ => self.is_implicit(*at),
        };
        (0..lemmas.len()).filter(is_common).collect()
    }

    /// Returns the premises of the theorem or contract `lemma`: the earlier lemmas that it names or
    /// that are implicit.
    fn lemma_premises(&self, lemma: usize) -> Vec<usize> {
        let named = &self.outline.lemmas[lemma].premises;
        (0..lemma).filter(|at| named.contains(at) || self.is_implicit(*at)).collect()
    }

    /// Returns the indices of the lemmas that `unit` may assume.
    pub(crate) fn unit_premises(&self, unit: Unit<'_>) -> Vec<usize> {
        let lemmas = &self.outline.lemmas;
        let rigid = |all: Vec<usize>| all.into_iter().filter(|at| self.is_rigid[*at]).collect();
        match unit {
            Unit::Theorem(lemma, _) if lemma < lemmas.len() => self.lemma_premises(lemma),
            Unit::Contract(lemma) if self.is_implicit(lemma) => rigid(self.lemma_premises(lemma)),
            Unit::Start => rigid(self.common_premises()),
            _ => self.common_premises(),
        }
    }

    /// Returns all proof units other than theorems: those for contracts and for the induction over
    /// steps.
    pub(crate) fn induction_units(&self, evaluator: &Evaluator<'_>) -> Vec<Unit<'static>> {
        let lemmas = self.outline.lemmas.iter().enumerate();
        let contracts = lemmas.filter(|(_, lemma)| matches!(lemma.form, Form::Contract(_)));
        let mut units = vec![Unit::Start];
        units.extend(contracts.map(|(at, _)| Unit::Contract(at)));
        units.extend(self.all_messages().map(Unit::Step));
        for (at, ghost) in evaluator.theory.ghosts.iter().enumerate() {
            if let Origin::Observed(class) = ghost.origin {
                let count =
                    if evaluator.observed_class_inputs(at).message { usize::MAX } else { 1 };
                units.extend(
                    self.all_messages().take(count).map(|event| Unit::Observation(at, event)),
                );
                if evaluator.theory.has_signatures() {
                    units.extend(
                        self.client_outputs(class).into_iter().map(|id| Unit::Client(at, id)),
                    );
                }
            }
        }
        units
    }

    /// Returns the output messages at which `class` may produce a value at a client.
    fn client_outputs(&self, class: Observed) -> Vec<MessageId> {
        let hir = self.outline.hir;
        match class {
            Observed::Base(id) if hir[id].direction == Direction::Output => vec![id],
            Observed::Base(_) => Vec::new(),
            Observed::Named(id) => {
                Vec::from_iter(received_messages(hir, &hir[id].body, Direction::Output))
            }
        }
    }

    /// Returns `None` for the boot message, and then all declared messages.
    pub(crate) fn all_messages(&self) -> impl Iterator<Item = Option<MessageId>> {
        let messages = (0..).map(MessageId).take(self.outline.hir.messages.len());
        [None].into_iter().chain(messages.map(Some))
    }
}
