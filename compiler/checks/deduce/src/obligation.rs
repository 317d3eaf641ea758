//! Proof obligations: the goals at one place of one path, with all that is known there.

use std::rc::Rc;

use evc_base::Span;
use evc_solver::Refusal;

use crate::sequent::Sequent;
use crate::term::Term;
use crate::theory::World;

pub(crate) struct Obligation {
    /// The part of the proof and the place in it, in words.
    pub(crate) place: String,
    /// The conditions of the text that the path has decided, with their values.
    pub(crate) decisions: Vec<(Span, bool)>,
    /// The indices of the lemmas that hold in `world`.
    pub(crate) premises: Rc<[usize]>,
    pub(crate) world: World,
    pub(crate) facts: Vec<Term>,
    pub(crate) goals: Vec<Goal>,
    /// The refusal if a goal fails, for a side condition: it belongs to no lemma.
    pub(crate) refusal: Option<Refusal>,
}

pub(crate) struct Goal {
    /// The index of its lemma. Claims are numbered after the lemmas.
    pub(crate) lemma: usize,
    /// The index of the conjunct, if the lemma has several.
    pub(crate) conjunct: Option<usize>,
    pub(crate) sequent: Sequent,
}

impl Goal {
    /// A goal for each conjunct of a formula.
    pub(crate) fn each(lemma: usize, formula: &Term) -> Vec<Self> {
        let conjuncts = formula.conjuncts();
        let goal = |(at, conjunct): (usize, &Term)| Self {
            lemma,
            conjunct: (conjuncts.len() > 1).then_some(at),
            sequent: Sequent::new(conjunct).skolemised(),
        };
        conjuncts.iter().enumerate().filter(|(_, conjunct)| !conjunct.is(true)).map(goal).collect()
    }
}
