//! Sequents, which pair a conclusion with its hypotheses, and the rules that split them into
//! smaller sequents.

use crate::term::{Op, Substitution, Term};

/// The claim that the closed formulas in `hypotheses` imply `conclusion`.
#[derive(Clone)]
pub(crate) struct Sequent {
    pub(crate) hypotheses: Vec<Term>,
    pub(crate) conclusion: Term,
    /// The number of Skolem constants introduced so far.
    constants: usize,
}

impl Sequent {
    pub(crate) fn new(conclusion: &Term) -> Self {
        Self { hypotheses: Vec::new(), conclusion: conclusion.clone(), constants: 0 }
    }

    /// Returns the sequent that `formula` stays true: its instance under `before` implies its
    /// instance under `after`. Returns `None` if both instances are the same.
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

    /// Replaces the variables of a universal conclusion by Skolem constants. If its body is an
    /// `induction`, also adds the induction hypothesis.
    pub(crate) fn skolemised(mut self) -> Self {
        if *self.conclusion.op() != Op::Forall {
            return self;
        }
        let mut constant = |variable: &Term| {
            self.constants += 1;
            let name = format!("{} skolem {}", variable.variable_name(), self.constants);
            Term::function(&name, Vec::new(), variable.sort())
        };
        let constants: Vec<Term> =
            self.conclusion.bound_variables().iter().map(&mut constant).collect();
        let instance = self.conclusion.instantiate(&constants);
        if *self.conclusion.body().op() == Op::Induction {
            let (variables, body) = self.conclusion.open_binder();
            let is_smaller = lexicographically_less(&body.args()[1..], &instance.args()[1..]);
            let holds = is_smaller.implies(&without_hints(&body));
            self.hypotheses.push(Term::forall(&variables, &holds));
        }
        Self { conclusion: instance, ..self }
    }

    /// Splits the sequent until no `have` or `induction` hints are left in the conclusions. The
    /// resulting sequents together imply this one.
    pub(crate) fn split_at_hints(self) -> Vec<Self> {
        let has_hint = self.conclusion.has_part(&|it| matches!(it.op(), Op::Have | Op::Induction));
        match has_hint.then(|| self.split_once()).flatten() {
            Some(parts) => parts.into_iter().flat_map(Self::split_at_hints).collect(),
            None => vec![self],
        }
    }

    /// Splits the sequent as far as possible. The resulting sequents together imply this one.
    pub(crate) fn split_fully(self) -> Vec<Self> {
        match self.split_once() {
            Some(parts) => parts.into_iter().flat_map(Self::split_fully).collect(),
            None => vec![self],
        }
    }

    /// Splits the sequent by the rule for the root of its conclusion, or returns `None` if no rule
    /// applies. For example, the goal `a & b` becomes the goal `a`, and the goal `b` with the
    /// hypothesis `a`.
    fn split_once(&self) -> Option<Vec<Self>> {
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

/// Returns the formula that `smaller` comes before `greater` in the lexicographic order on natural
/// numbers.
fn lexicographically_less(smaller: &[Term], greater: &[Term]) -> Term {
    smaller.iter().zip(greater).rev().fold(Term::bool(false), |later, (a, b)| {
        Term::int(0).at_most(a).and(&a.less(b).or(&a.equals(b).and(&later)))
    })
}

/// Returns `formula` without its `have` and `induction` hints.
pub(crate) fn without_hints(formula: &Term) -> Term {
    if !formula.has_part(&|part| matches!(part.op(), Op::Have | Op::Induction)) {
        return formula.clone();
    }
    formula.replace_subterms(&mut |part, _| match (part.op(), part.args()) {
        (Op::Have, [_, body]) | (Op::Induction, [body, ..]) => Some(without_hints(body)),
        _ => None,
    })
}
