//! An incremental session with z3, which keeps the theory between queries and counts the work.
//!
//! The solver instantiates quantifiers only by E-matching. So `unsat` is certain, but a model may
//! violate a quantified fact.

use std::collections::BTreeSet;
use std::io;

use evc_solver::{SExpr, Satisfiability, Solver};

use crate::logic::term::Term;

/// The maximum work for one query, in the units of z3.
const QUERY_WORK_MAX: u64 = 2_000_000;

/// The fixed work charged for each query, in addition to the work that z3 counts.
const QUERY_WORK: u64 = 5_000;

const OPTIONS: &str = "(reset)\n(set-option :produce-unsat-cores true)\n\
    (set-option :produce-models true)\n(set-option :smt.auto_config false)\n\
    (set-option :smt.mbqi false)\n";

/// The command that turns off the extensionality of arrays. With it on, z3 invents a key at which
/// two different maps differ, and instantiates all lemmas with each such key. `unsat` stays sound
/// without extensionality.
const WITHOUT_EXTENSIONALITY: &str = "(set-option :smt.array.extensional false)\n";

/// The command that turns extensionality on again. `(reset)` does not do that.
const WITH_EXTENSIONALITY: &str = "(set-option :smt.array.extensional true)\n";

/// The answer to a query.
pub(super) enum Answer {
    /// The query is unsatisfiable. The set contains the IDs of the activation literals in the unsat
    /// core.
    Unsat(BTreeSet<usize>),
    /// The truth values of the requested terms in a model.
    Model(Vec<bool>),
    /// The solver has reached its limit.
    Unknown,
}

/// A solver with a theory loaded.
pub(super) struct Session<'s> {
    solver: &'s mut Solver,
    /// The work that z3 had counted after its last answer.
    counted: u64,
    /// The work of the queries so far.
    pub(super) work: u64,
}

impl<'s> Session<'s> {
    /// Resets the solver, and sends it the commands of a theory.
    pub(super) fn open(
        solver: &'s mut Solver,
        theory: &str,
        is_extensional: bool,
    ) -> io::Result<Self> {
        let maps = if is_extensional { WITH_EXTENSIONALITY } else { WITHOUT_EXTENSIONALITY };
        let seed = format!("(set-option :smt.random_seed {})\n", solver.seed);
        let commands =
            format!("{OPTIONS}{seed}{maps}(set-logic ALL)\n(push 1)\n{theory}(get-info :rlimit)\n");
        let counted = solver.exchange(&commands)?.work()?;
        Ok(Self { solver, counted, work: 0 })
    }

    /// Resets the solver for queries outside of a session.
    pub(super) fn close(mut self) -> io::Result<()> {
        self.send_commands(&format!("(reset)\n{WITH_EXTENSIONALITY}"))
    }

    /// Sends `commands`, which produce no output, to the solver.
    pub(super) fn send_commands(&mut self, commands: &str) -> io::Result<()> {
        self.solver.exchange(commands)?.nothing()
    }

    /// Checks the satisfiability of the assertions in `commands`, assuming the activation literals
    /// `activations`, and reads the truth values of `requested` from a model. The solver forgets
    /// the commands afterwards.
    pub(super) fn check_sat_assuming(
        &mut self,
        commands: &str,
        activations: &BTreeSet<usize>,
        requested: &[Term],
    ) -> io::Result<Answer> {
        let mut text = format!("(push 1)\n{commands}");
        let mut names = String::new();
        // Naming a term makes it available to triggers, and gives it a value even if it has a
        // quantifier.
        for (at, term) in requested.iter().enumerate() {
            text += &format!("(declare-const shown{at} Bool)(assert (= shown{at} {term}))\n");
            names += &format!(" shown{at}");
        }
        let assumed: String = activations.iter().map(|number| format!(" switch{number}")).collect();
        text += &format!(
            "(set-option :rlimit {QUERY_WORK_MAX})\n(check-sat-assuming ({assumed}))\n\
             (set-option :rlimit 0)\n(get-info :rlimit)\n"
        );
        let [result, work] = self.solver.solve(&text, QUERY_WORK_MAX)?.split();
        let result = result.satisfiability()?;
        let spent = work.work()?.checked_sub(self.counted);
        let spent = spent.ok_or_else(|| work.unexpected("a count that grows"))?;
        self.counted += spent;
        self.work += spent + QUERY_WORK;
        if result == Satisfiability::Unsat {
            let reply = self.solver.exchange("(get-unsat-core)\n(pop 1)\n")?;
            return Ok(Answer::Unsat(
                reply.core("switch", |number| activations.contains(&number))?,
            ));
        }
        if requested.is_empty() {
            return self.send_commands("(pop 1)\n").map(|()| Answer::Model(Vec::new()));
        }
        let reply = self.solver.exchange(&format!("(get-value ({names}))\n(pop 1)\n"))?;
        // A solver that has reached its limit has no model.
        if result == Satisfiability::Unknown && reply.is_error() {
            return Ok(Answer::Unknown);
        }
        let mut truths = Vec::new();
        for value in reply.values(requested.len())? {
            match value {
                SExpr::Atom(token) => {
                    truths.push(token.parse().map_err(|_| reply.unexpected("truth values"))?);
                }
                // z3 answers with a formula if it cannot evaluate a quantifier.
                SExpr::List(_) => return Ok(Answer::Unknown),
            }
        }
        Ok(Answer::Model(truths))
    }
}

/// Returns the SMT command `(assert formula)`.
pub(super) fn assert_command(formula: &Term) -> String {
    format!("(assert {formula})\n")
}

/// Returns the SMT commands that declare the activation literal `number` and assert that it implies
/// `formula`. The formula then holds only in the queries that assume this literal.
pub(super) fn activation_commands(number: usize, formula: &Term) -> String {
    format!("(declare-const switch{number} Bool)(assert (=> switch{number} {formula}))\n")
}
