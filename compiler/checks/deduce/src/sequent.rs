//! Sequents: a conclusion with its hypotheses, and the rules that take one apart.

use crate::term::{Op, Substitution, Term};

/// The claim that some closed formulas imply another one.
#[derive(Clone)]
pub(crate) struct Sequent {
    pub(crate) hypotheses: Vec<Term>,
    pub(crate) conclusion: Term,
    /// The number of its Skolem constants.
    constants: usize,
}

impl Sequent {
    pub(crate) fn new(conclusion: &Term) -> Self {
        Self { hypotheses: Vec::new(), conclusion: conclusion.clone(), constants: 0 }
    }

    /// The sequent that a formula stays true: it follows with the `after` values from itself with
    /// the `before` values. `None` if these give the same formula.
    pub(crate) fn preserving(
        formula: &Term,
        before: &Substitution,
        after: &Substitution,
    ) -> Option<Self> {
        let opened = Self::new(formula).skolemised();
        let conclusion = after.apply(&opened.conclusion);
        let hypothesis = before.apply(&opened.conclusion);
        (conclusion != hypothesis).then(|| Self {
            hypotheses: vec![without_hints(&hypothesis)],
            conclusion,
            ..opened
        })
    }

    /// The sequent with constants for the variables of a universal conclusion. An induction gives
    /// its hypothesis.
    pub(crate) fn skolemised(mut self) -> Self {
        if *self.conclusion.op() != Op::Forall {
            return self;
        }
        let mut constant = |variable: &Term| {
            self.constants += 1;
            let name = format!("{} skolem {}", variable.hint(), self.constants);
            Term::function(&name, Vec::new(), variable.sort())
        };
        let constants: Vec<Term> = self.conclusion.bound().iter().map(&mut constant).collect();
        let instance = self.conclusion.instance(&constants);
        if *self.conclusion.body().op() == Op::Induction {
            let (variables, body) = self.conclusion.open();
            let is_smaller = precedes(&body.args()[1..], &instance.args()[1..]);
            let holds = is_smaller.implies(&without_hints(&body));
            self.hypotheses.push(Term::forall(&variables, &holds));
        }
        Self { conclusion: instance, ..self }
    }

    /// Sequents that together imply this one, and have no hints left in their conclusions.
    pub(crate) fn with_hints(self) -> Vec<Self> {
        let has_hint = self.conclusion.has_part(&|it| matches!(it.op(), Op::Have | Op::Induction));
        match has_hint.then(|| self.parts()).flatten() {
            Some(parts) => parts.into_iter().flat_map(Self::with_hints).collect(),
            None => vec![self],
        }
    }

    /// The smallest sequents that together imply this one.
    pub(crate) fn leaves(self) -> Vec<Self> {
        match self.parts() {
            Some(parts) => parts.into_iter().flat_map(Self::leaves).collect(),
            None => vec![self],
        }
    }

    /// The premises of the rule for the root of the conclusion, if there is one.
    fn parts(&self) -> Option<Vec<Self>> {
        let part = |assumed: &[Term], conclusion: &Term| Self {
            hypotheses: [&self.hypotheses, assumed].concat(),
            conclusion: conclusion.clone(),
            constants: self.constants,
        };
        Some(match (self.conclusion.op(), self.conclusion.args()) {
            (Op::Forall, _) => vec![self.clone().skolemised()],
            (Op::Induction | Op::Trigger, [body, ..]) => vec![part(&[], body)],
            (Op::Have, [hint, body]) => vec![part(&[], hint), part(&[without_hints(hint)], body)],
            (Op::And, parts) => {
                let earlier = |at: usize| parts[..at].iter().map(without_hints).collect::<Vec<_>>();
                parts.iter().enumerate().map(|(at, own)| part(&earlier(at), own)).collect()
            }
            (Op::Or, [others @ .., last]) => {
                vec![part(&others.iter().map(Term::not).collect::<Vec<_>>(), last)]
            }
            _ => return None,
        })
    }
}

/// The lexicographic order on natural numbers.
fn precedes(smaller: &[Term], greater: &[Term]) -> Term {
    smaller.iter().zip(greater).rev().fold(Term::bool(false), |later, (a, b)| {
        Term::int(0).at_most(a).and(&a.less(b).or(&a.equals(b).and(&later)))
    })
}

/// The statement of a formula, without the hints for its proof.
pub(crate) fn without_hints(formula: &Term) -> Term {
    if !formula.has_part(&|part| matches!(part.op(), Op::Have | Op::Induction)) {
        return formula.clone();
    }
    formula.rewritten(&mut |part, _| match (part.op(), part.args()) {
        (Op::Have, [_, body]) | (Op::Induction, [body, ..]) => Some(without_hints(body)),
        _ => None,
    })
}
