//! The plan of a proof: its units, and the lemmas that each may assume.
//!
//! A theorem assumes only earlier lemmas, and a step only what held before it. So no argument is
//! circular.

use evc_hir::{Direction, MessageId};

use crate::clients::heard;
use crate::evaluation::{Evaluator, Unit};
use crate::outline::{Form, Outline};
use crate::theory::{Observed, Origin};

/// The choice of premises.
pub(crate) struct Plan<'h> {
    outline: &'h Outline<'h>,
    /// For each lemma, whether it holds in every history, also in one that no run reaches.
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

    /// Whether each later lemma assumes a lemma, without naming it. The solver uses it only for
    /// calls of its function.
    fn is_implicit(&self, lemma: usize) -> bool {
        let lemma = &self.outline.lemmas[lemma];
        match &lemma.form {
            Form::Definition(_) => lemma.is_claimed,
            Form::Contract(contract) => !contract.is_cut,
            Form::Invariant(_) | Form::Theorem(_) | Form::Loop(_) | Form::Hook => false,
        }
    }

    /// The premises of steps and claims: all invariants, and each theorem that serves no other one.
    pub(crate) fn common(&self) -> Vec<usize> {
        let lemmas = &self.outline.lemmas;
        let is_common = |at: &usize| match lemmas[*at].form {
            Form::Invariant(_) => true,
            Form::Theorem(_) => !lemmas.iter().any(|other| other.premises.contains(at)),
            _ => self.is_implicit(*at),
        };
        (0..lemmas.len()).filter(is_common).collect()
    }

    /// The premises of the theorem or the contract with an index.
    fn own(&self, lemma: usize) -> Vec<usize> {
        let named = &self.outline.lemmas[lemma].premises;
        (0..lemma).filter(|at| named.contains(at) || self.is_implicit(*at)).collect()
    }

    /// The premises of a unit.
    pub(crate) fn premises(&self, unit: Unit<'_>) -> Vec<usize> {
        let lemmas = &self.outline.lemmas;
        let rigid = |all: Vec<usize>| all.into_iter().filter(|at| self.is_rigid[*at]).collect();
        match unit {
            Unit::Theorem(lemma, _) if lemma < lemmas.len() => self.own(lemma),
            Unit::Contract(lemma) if self.is_implicit(lemma) => rigid(self.own(lemma)),
            Unit::Start => rigid(self.common()),
            _ => self.common(),
        }
    }

    /// The units that are no theorems: those of the functions and of the induction over steps.
    pub(crate) fn steps(&self, evaluator: &Evaluator<'_>) -> Vec<Unit<'static>> {
        let lemmas = self.outline.lemmas.iter().enumerate();
        let contracts = lemmas.filter(|(_, lemma)| matches!(lemma.form, Form::Contract(_)));
        let mut units = vec![Unit::Start];
        units.extend(contracts.map(|(at, _)| Unit::Contract(at)));
        units.extend(self.events().map(Unit::Step));
        for (at, ghost) in evaluator.theory.ghosts.iter().enumerate() {
            if let Origin::Observed(class) = ghost.origin {
                let count = if evaluator.inputs(at).message { usize::MAX } else { 1 };
                units.extend(self.events().take(count).map(|event| Unit::Observation(at, event)));
                if evaluator.theory.has_signatures() {
                    units.extend(self.outputs(class).into_iter().map(|id| Unit::Client(at, id)));
                }
            }
        }
        units
    }

    /// The outputs at which a class may have a value at a client.
    fn outputs(&self, class: Observed) -> Vec<MessageId> {
        let hir = self.outline.hir;
        match class {
            Observed::Base(id) if hir[id].direction == Direction::Output => vec![id],
            Observed::Base(_) => Vec::new(),
            Observed::Named(id) => Vec::from_iter(heard(hir, &hir[id].body, Direction::Output)),
        }
    }

    /// The boot message, and then all declared ones.
    pub(crate) fn events(&self) -> impl Iterator<Item = Option<MessageId>> {
        let messages = (0..).map(MessageId).take(self.outline.hir.messages.len());
        [None].into_iter().chain(messages.map(Some))
    }
}
