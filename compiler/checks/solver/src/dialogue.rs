//! Several queries to a solver that share their premises.

use std::io::{self, ErrorKind};

use crate::process::{Program, Solver};
use crate::reply::Satisfiability;

/// A solver session that keeps some assertions for all its queries. By default the solver
/// instantiates a quantifier only where its trigger matches, and splits cases in the order in which
/// they become relevant.
pub struct Dialogue<'s> {
    solver: &'s mut Solver,
    /// The commands that are sent once, before the first query.
    context: String,
    /// Whether the solver has already received `context`.
    has_begun: bool,
}

impl<'s> Dialogue<'s> {
    /// Creates a dialogue whose queries all share the SMT-LIB `commands`. `seed` seeds the solver's
    /// random choices.
    pub fn new(solver: &'s mut Solver, seed: u32, commands: &str) -> Self {
        let options = match solver.program() {
            Program::Z3 => format!(
                "(set-option :smt.auto_config false)\n(set-option :smt.mbqi false)\n\
                 (set-option :smt.case_split 3)\n(set-option :smt.delay_units true)\n\
                 (set-option :smt.qi.eager_threshold 12)\n(set-option :smt.random_seed {seed})\n"
            ),
            Program::Cvc5 => "(set-option :rlimit-per 500000)\n(set-logic ALL)\n".to_owned(),
        };
        Self { solver, context: format!("(reset)\n{options}{commands}"), has_begun: false }
    }

    /// Like [`Self::new`], but the solver also uses model-based quantifier instantiation (MBQI),
    /// which needs no trigger.
    pub fn with_mbqi(solver: &'s mut Solver, seed: u32, commands: &str) -> Self {
        let options = match solver.program() {
            Program::Z3 => format!(
                "(set-option :smt.auto_config false)\n(set-option :smt.mbqi true)\n\
                 (set-option :smt.case_split 1)\n(set-option :smt.random_seed {seed})\n"
            ),
            Program::Cvc5 => "(set-option :enum-inst true)\n(set-option :rlimit-per 500000)\n\
                 (set-logic ALL)\n"
                .to_owned(),
        };
        Self { solver, context: format!("(reset)\n{options}{commands}"), has_begun: false }
    }

    /// Returns the underlying solver, for access to its cache.
    pub fn solver(&self) -> &Solver {
        self.solver
    }

    /// Returns whether the solver shows, within `work` units, that the shared assertions together
    /// with `commands` are unsatisfiable. A crash counts as giving up.
    ///
    /// # Errors
    /// If the solver refuses a command, or does not answer in time.
    pub fn proves_unsat(&mut self, commands: &str, work: u64) -> io::Result<bool> {
        let work = work.min(self.solver.work_max);
        let context = if self.has_begun { "" } else { &self.context };
        let check = match self.solver.program() {
            Program::Z3 => {
                format!("(set-option :rlimit {work})\n(check-sat)\n(set-option :rlimit 0)\n")
            }
            Program::Cvc5 => "(check-sat)\n".to_owned(),
        };
        let reply =
            self.solver.solve(&format!("{context}(push 1)\n{commands}{check}(pop 1)\n"), work);
        self.has_begun = reply.is_ok();
        match reply {
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => {
                self.solver.restart().map(|()| false)
            }
            reply => Ok(reply?.satisfiability()? == Satisfiability::Unsat),
        }
    }
}
