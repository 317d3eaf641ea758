//! Proof obligations: the goals at one point of one path, with all facts that are known there.

use std::rc::Rc;

use evc_base::Span;
use evc_solver::Refusal;

use crate::sequent::Sequent;
use crate::term::Term;
use crate::theory::World;

pub(crate) struct Obligation {
    /// A description of the proof unit and of the point in it, for reports.
    pub(crate) place: String,
    /// The source locations of the conditions that the path has decided, with their values.
    pub(crate) decisions: Vec<(Span, bool)>,
    /// The indices of the lemmas that hold in `world`.
    pub(crate) premises: Rc<[usize]>,
    pub(crate) world: World,
    pub(crate) facts: Vec<Term>,
    pub(crate) goals: Vec<Goal>,
    /// The error to report if a goal fails. Only a side condition has one, since it belongs to no
    /// lemma.
    pub(crate) refusal: Option<Refusal>,
}

pub(crate) struct Goal {
    /// The index of the lemma that the goal belongs to. Claims are numbered after the lemmas.
    pub(crate) lemma: usize,
    /// The index of the conjunct, if the lemma has several.
    pub(crate) conjunct: Option<usize>,
    pub(crate) sequent: Sequent,
}

impl Goal {
    /// Returns a goal of `lemma` for each conjunct of `formula`.
    pub(crate) fn per_conjunct(lemma: usize, formula: &Term) -> Vec<Self> {
        let conjuncts = formula.conjuncts();
        let goal = |(at, conjunct): (usize, &Term)| Self {
            lemma,
            conjunct: (conjuncts.len() > 1).then_some(at),
            sequent: Sequent::new(conjunct).skolemised(),
        };
        conjuncts
            .iter()
            .enumerate()
            .filter(|(_, conjunct)| !conjunct.is_literal(true))
            .map(goal)
            .collect()
    }
}
