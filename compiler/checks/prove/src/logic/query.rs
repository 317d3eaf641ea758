//! Queries to an SMT solver.
//!
//! Each query stands alone, and the solver's work is limited in its own units. So an answer depends
//! neither on earlier queries nor on the speed of the machine.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::io;

use evc_solver::{Program, Reply, SExpr, Satisfiability, Solver};

use crate::logic::symbols::{Declared, Symbols};
use crate::logic::term::{Term, Variable};

/// The premise ID that marks the negated goal. A query asserts its goal as a premise to learn
/// whether the unsat core contains it.
pub(crate) const GOAL: usize = usize::MAX;

/// A query: whether the facts and premises are satisfiable together.
#[derive(Clone, Default)]
pub(crate) struct Query {
    /// The Skolem constants: the free variables of the facts.
    pub(crate) constants: Vec<Variable>,
    pub(crate) facts: Vec<Term>,
    /// The named assertions, each with an ID. The unsat core is a set of these IDs.
    pub(crate) premises: Vec<(usize, Term)>,
    /// The terms to evaluate in a model.
    pub(crate) requested: Vec<Term>,
}

/// The answer to a query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// The query is unsatisfiable. The set contains the IDs of the premises in the unsat core.
    Unsat(BTreeSet<usize>),
    /// The solver has a model, with these values of the requested terms. Unless `is_certain`, it is
    /// only a candidate model, which may violate a quantified fact.
    Model { values: Vec<SExpr>, is_certain: bool },
    /// The solver has given up.
    Unknown,
}

/// The resource limit and the heuristics of the solver for one query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Effort {
    /// The work limit, z3's `rlimit`. z3 performs a few million units per second.
    pub(crate) work: u64,
    /// Whether the solver uses model-based quantifier instantiation (MBQI) besides E-matching.
    pub(crate) uses_mbqi: bool,
    /// Whether the solver splits cases in the order in which they become relevant, which suits
    /// formulas with explicit triggers.
    pub(crate) splits_by_relevancy: bool,
    /// The length of the chains of instantiations that the solver makes eagerly.
    pub(crate) depth: u32,
    /// Whether the solver treats a universal equation for a function as a macro, and expands it.
    pub(crate) finds_macros: bool,
}

impl Effort {
    pub(crate) const QUICK: Self = Self {
        work: 300_000,
        uses_mbqi: false,
        splits_by_relevancy: false,
        depth: 10,
        finds_macros: false,
    };
    pub(crate) const MEDIUM: Self = Self { work: 1_000_000, ..Self::QUICK };
    pub(crate) const MBQI: Self = Self { uses_mbqi: true, ..Self::MEDIUM };
    pub(crate) const MACROS: Self = Self { finds_macros: true, ..Self::MBQI };
    pub(crate) const LONG: Self = Self { work: 5_000_000, ..Self::QUICK };
    pub(crate) const RELEVANCY_QUICK: Self = Self { splits_by_relevancy: true, ..Self::QUICK };
    pub(crate) const RELEVANCY_SHORT: Self = Self { work: 50_000, ..Self::RELEVANCY_QUICK };
    pub(crate) const RELEVANCY_LONG: Self = Self { splits_by_relevancy: true, ..Self::LONG };
    pub(crate) const RELEVANCY_DEEP: Self = Self { depth: 15, ..Self::RELEVANCY_LONG };

    /// Returns the SMT commands that reset `solver` and set its options for this effort.
    fn option_commands(self, solver: &Solver) -> String {
        let Self { work, uses_mbqi, splits_by_relevancy, depth, finds_macros } = self;
        let case_split = if splits_by_relevancy { 3 } else { 1 };
        let seed = solver.seed;
        let specific = match solver.program() {
            Program::Z3 => format!(
                "(set-option :smt.auto_config false)\n(set-option :pi.max_multi_patterns 1)\n\
                 (set-option :smt.mbqi {uses_mbqi})\n(set-option :smt.case_split {case_split})\n\
                 (set-option :smt.delay_units {splits_by_relevancy})\n\
                 (set-option :smt.qi.eager_threshold {depth})\n\
                 (set-option :smt.macro_finder {finds_macros})\n\
                 (set-option :smt.random_seed {seed})\n"
            ),
            // The empty map is a constant array, for which cvc5 needs `arrays-exp`.
            Program::Cvc5 => format!(
                "(set-option :rlimit-per {})\n(set-option :enum-inst {uses_mbqi})\n\
                 (set-option :arrays-exp true)\n",
                work / 10
            ),
        };
        format!(
            "(reset)\n(set-option :produce-unsat-cores true)\n(set-option :produce-models true)\n\
             {specific}(set-logic ALL)\n(push 1)\n"
        )
    }

    /// Returns the `(check-sat)` command for `program`. For z3, it is wrapped in commands that set
    /// the work limit.
    fn check_sat_commands(self, program: Program) -> String {
        match program {
            Program::Z3 => {
                format!("(set-option :rlimit {})\n(check-sat)\n(set-option :rlimit 0)\n", self.work)
            }
            Program::Cvc5 => "(check-sat)\n".to_owned(),
        }
    }
}

impl Query {
    /// Returns the negated goal, if the query asserts it as a premise rather than as a fact.
    pub(crate) fn goal_premise(&self) -> Option<&Term> {
        self.premises.iter().find(|(number, _)| *number == GOAL).map(|(_, goal)| goal)
    }

    /// Returns all terms of the query: the sorts of its constants, its facts, its premises and the
    /// requested terms.
    pub(crate) fn terms(&self) -> impl Iterator<Item = &Term> {
        let sorts = self.constants.iter().map(|constant| &constant.sort);
        let premises = self.premises.iter().map(|(_, premise)| premise);
        sorts.chain(&self.facts).chain(premises).chain(&self.requested)
    }

    /// Checks the query with `solver`, and returns the answer. If the solver crashes, it is
    /// restarted and the answer is `Unknown`.
    pub(crate) fn solve(
        &self,
        solver: &mut Solver,
        symbols: &Symbols,
        effort: Effort,
    ) -> io::Result<Answer> {
        let effort = Effort { work: effort.work.min(solver.work_max), ..effort };
        match self.answer_from_cache_or_solver(solver, symbols, effort) {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
                solver.restart().map(|()| Answer::Unknown)
            }
            answer => answer,
        }
    }

    /// Returns the declarations and assertions of the query as an SMT-LIB script.
    pub(crate) fn smt_script(&self, symbols: &Symbols) -> String {
        let mut text = symbols.declaration_commands(self.terms(), &mut Declared::default());
        let mut line = |line: String| writeln!(text, "{line}").expect("a string takes any text");
        for Variable { name, sort, .. } in &self.constants {
            line(format!("(declare-const {name} {sort})"));
        }
        for (at, (_, premise)) in self.premises.iter().enumerate() {
            line(format!("(assert (! {premise} :named premise{at}))"));
        }
        for fact in &self.facts {
            line(format!("(assert {fact})"));
        }
        text
    }

    /// Returns the cached answer to the query, or else runs the solver and caches its answer. A
    /// model with requested values is never cached.
    fn answer_from_cache_or_solver(
        &self,
        solver: &mut Solver,
        symbols: &Symbols,
        effort: Effort,
    ) -> io::Result<Answer> {
        let options = effort.option_commands(solver);
        let commands = self.smt_script(symbols) + &effort.check_sat_commands(solver.program());
        let query = [&*options, &commands];
        if self.requested.is_empty()
            && let Some(answer) =
                solver.recall(query).and_then(|line| self.parse_cached_answer(&line))
        {
            return Ok(answer);
        }
        let is_certain = match solver.solve(&query.concat(), effort.work)?.satisfiability()? {
            Satisfiability::Unsat => {
                let reply = solver.solve("(get-unsat-core)\n", effort.work)?;
                let answer = self.parse_unsat_core(&reply)?;
                solver.keep(query, &reply.0.split_whitespace().collect::<Vec<_>>().join(" "));
                return Ok(answer);
            }
            Satisfiability::Sat => true,
            Satisfiability::Unknown => false,
        };
        if self.requested.is_empty() {
            let line = if is_certain { "sat" } else { "unknown" };
            solver.keep(query, line);
            return Ok(self.parse_cached_answer(line).expect("both lines are answers"));
        }
        let reply = solver.solve(&self.get_value_command(), effort.work)?;
        // A solver that has reached its limit has no model.
        if !is_certain && reply.is_error() {
            return Ok(Answer::Unknown);
        }
        Ok(Answer::Model { values: reply.values(self.requested.len())?, is_certain })
    }

    /// Parses the unsat core in `reply` into an `Answer::Unsat` with premise IDs.
    fn parse_unsat_core(&self, reply: &Reply) -> io::Result<Answer> {
        let core = reply.core("premise", |at| at < self.premises.len())?;
        Ok(Answer::Unsat(core.iter().map(|at| self.premises[*at].0).collect()))
    }

    /// Parses an answer from a `line` of the cache. Returns `None` if the line is corrupt.
    fn parse_cached_answer(&self, line: &str) -> Option<Answer> {
        match line {
            "sat" => Some(Answer::Model { values: Vec::new(), is_certain: true }),
            "unknown" => Some(Answer::Unknown),
            core => self.parse_unsat_core(&Reply(core.to_owned())).ok(),
        }
    }

    /// Returns the `(get-value …)` command for the requested terms.
    fn get_value_command(&self) -> String {
        let terms: Vec<&str> = self.requested.iter().map(Term::text).collect();
        format!("(get-value ({}))\n", terms.join(" "))
    }
}
