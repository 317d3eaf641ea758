//! Questions to an SMT solver.
//!
//! Each question stands alone, and the solver's work is limited in its own units. So an answer
//! depends neither on earlier questions nor on the speed of the machine.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::io;

use crate::process::{Program, Solver};
use crate::reply::{Printed, Satisfiability};
use crate::symbols::{Declared, Symbols};
use crate::term::{Term, Variable};

/// The number of the premise that denies the goal, if a question wants to know whether it is
/// needed.
pub(crate) const GOAL: usize = usize::MAX;

/// The question whether some facts contradict each other.
#[derive(Clone, Default)]
pub(crate) struct Question {
    /// The free variables of the facts.
    pub(crate) constants: Vec<Variable>,
    pub(crate) facts: Vec<Term>,
    /// Further facts, with numbers. The answer says which of them it needs.
    pub(crate) premises: Vec<(usize, Term)>,
    /// The terms whose values a model is asked for.
    pub(crate) shown: Vec<Term>,
}

/// The answer to a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// The facts contradict each other, with the premises of these numbers.
    Contradiction(BTreeSet<usize>),
    /// The solver has a model, with these values of the terms that were to be shown. Unless
    /// `is_certain`, the model may violate a fact with quantifiers.
    Model { values: Vec<Printed>, is_certain: bool },
    /// The solver has given up.
    Unknown,
}

/// How hard the solver tries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Effort {
    /// The work that it may spend. z3 does some million units in a second.
    pub(crate) work: u64,
    /// Whether it instantiates quantifiers from models, besides the terms that occur.
    pub(crate) uses_models: bool,
    /// Whether it distinguishes cases in the order in which they become relevant, which suits
    /// formulas with triggers.
    pub(crate) is_directed: bool,
    /// The length of the chains of instances that it follows at once.
    pub(crate) depth: u32,
    /// Whether it takes an equation for all arguments of a function as its definition.
    pub(crate) finds_definitions: bool,
}

impl Effort {
    pub(crate) const QUICK: Self = Self {
        work: 300_000,
        uses_models: false,
        is_directed: false,
        depth: 10,
        finds_definitions: false,
    };
    pub(crate) const MEDIUM: Self = Self { work: 1_000_000, ..Self::QUICK };
    pub(crate) const MODELS: Self = Self { uses_models: true, ..Self::MEDIUM };
    pub(crate) const DEFINITIONS: Self = Self { finds_definitions: true, ..Self::MODELS };
    pub(crate) const LONG: Self = Self { work: 5_000_000, ..Self::QUICK };
    pub(crate) const GUESS: Self = Self { is_directed: true, ..Self::QUICK };
    pub(crate) const GLANCE: Self = Self { work: 50_000, ..Self::GUESS };
    pub(crate) const CLAUSES: Self = Self { is_directed: true, ..Self::LONG };
    pub(crate) const DEEP: Self = Self { depth: 15, ..Self::CLAUSES };

    /// The commands that prepare a solver for a question.
    fn options(self, solver: &Solver) -> String {
        let Self { work, uses_models, is_directed, depth, finds_definitions } = self;
        let case_split = if is_directed { 3 } else { 1 };
        let seed = solver.seed;
        let specific = match solver.program() {
            Program::Z3 => format!(
                "(set-option :smt.auto_config false)\n(set-option :pi.max_multi_patterns 1)\n\
                 (set-option :smt.mbqi {uses_models})\n(set-option :smt.case_split {case_split})\n\
                 (set-option :smt.delay_units {is_directed})\n\
                 (set-option :smt.qi.eager_threshold {depth})\n\
                 (set-option :smt.macro_finder {finds_definitions})\n\
                 (set-option :smt.random_seed {seed})\n"
            ),
            // The empty map is a constant array, for which cvc5 needs `arrays-exp`.
            Program::Cvc5 => format!(
                "(set-option :rlimit-per {})\n(set-option :enum-inst {uses_models})\n\
                 (set-option :arrays-exp true)\n",
                work / 10
            ),
        };
        format!(
            "(reset)\n(set-option :produce-unsat-cores true)\n(set-option :produce-models true)\n\
             {specific}(set-logic ALL)\n(push 1)\n"
        )
    }

    /// The commands that let a solver answer.
    fn check(self, program: Program) -> String {
        match program {
            Program::Z3 => {
                format!("(set-option :rlimit {})\n(check-sat)\n(set-option :rlimit 0)\n", self.work)
            }
            Program::Cvc5 => "(check-sat)\n".to_owned(),
        }
    }
}

impl Question {
    /// The premise for its goal, unless that is among its facts.
    pub(crate) fn goal(&self) -> Option<&Term> {
        self.premises.iter().find(|(number, _)| *number == GOAL).map(|(_, goal)| goal)
    }

    /// All its terms.
    pub(crate) fn terms(&self) -> impl Iterator<Item = &Term> {
        let sorts = self.constants.iter().map(|constant| &constant.sort);
        let premises = self.premises.iter().map(|(_, premise)| premise);
        sorts.chain(&self.facts).chain(premises).chain(&self.shown)
    }

    /// Asks a solver. A crash counts as giving up.
    pub(crate) fn ask(
        &self,
        solver: &mut Solver,
        symbols: &Symbols,
        effort: Effort,
    ) -> io::Result<Answer> {
        match self.answer(solver, symbols, effort) {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
                solver.restart().map(|()| Answer::Unknown)
            }
            answer => answer,
        }
    }

    fn answer(&self, solver: &mut Solver, symbols: &Symbols, effort: Effort) -> io::Result<Answer> {
        let mut text = effort.options(solver);
        text += &symbols.commands(self.terms(), &mut Declared::default());
        let mut line = |line: String| writeln!(text, "{line}").expect("a string takes any text");
        for Variable { name, sort, .. } in &self.constants {
            line(format!("(declare-const {name} {sort})"));
        }
        for (at, (_, premise)) in self.premises.iter().enumerate() {
            line(format!("(assert (! {premise} :named premise{at}))"));
        }
        self.facts.iter().for_each(|fact| line(format!("(assert {fact})")));
        text += &effort.check(solver.program());
        let is_certain = match solver.solve(&text, effort.work)?.satisfiability()? {
            Satisfiability::Unsat => {
                let reply = solver.solve("(get-unsat-core)\n", effort.work)?;
                let core = reply.core("premise", |at| at < self.premises.len())?;
                return Ok(Answer::Contradiction(
                    core.iter().map(|at| self.premises[*at].0).collect(),
                ));
            }
            Satisfiability::Sat => true,
            Satisfiability::Unknown => false,
        };
        if self.shown.is_empty() {
            let model = Answer::Model { values: Vec::new(), is_certain };
            return Ok(if is_certain { model } else { Answer::Unknown });
        }
        let reply = solver.solve(&self.request(), effort.work)?;
        // A solver that has reached its limit has no model.
        if !is_certain && reply.is_error() {
            return Ok(Answer::Unknown);
        }
        Ok(Answer::Model { values: reply.values(self.shown.len())?, is_certain })
    }

    /// The command that asks for the values.
    fn request(&self) -> String {
        let terms: Vec<&str> = self.shown.iter().map(Term::text).collect();
        format!("(get-value ({}))\n", terms.join(" "))
    }
}
