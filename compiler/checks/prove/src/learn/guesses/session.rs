//! An incremental session with z3, which keeps the theory between queries and counts the work.
//!
//! The solver tries only some instantiations of quantifiers. So `unsat` is certain, but any other
//! answer says little.

use std::collections::BTreeSet;
use std::io;

use evc_solver::{Satisfiability, Solver};

use super::abstraction::Formula;
use crate::logic::term::{Term, Variable, binder_list};

/// The maximum work for one query, in the units of z3.
const QUERY_WORK_MAX: u64 = 2_000_000;

/// The maximum work for one query with model-based quantifier instantiation, which rarely
/// terminates by itself.
const MBQI_WORK_MAX: u64 = 100_000;

/// The fixed work charged for each query, in addition to the work that z3 counts.
const QUERY_WORK: u64 = 5_000;

/// The quantifier weight of a premise. z3 instantiates a quantifier only if the weight plus the
/// depth of the terms stays within the thresholds in `OPTIONS`, so chains of instantiations end
/// early.
const WEIGHT: u32 = 4;

/// The options of a session. They include those that other queries change, because `(reset)` keeps
/// options. With extensionality, z3 would invent a key at which two different maps differ, and
/// instantiate all premises with each such key. `unsat` stays sound without it.
const OPTIONS: &str = "(reset)\n(set-option :produce-unsat-cores true)\n\
    (set-option :smt.auto_config false)\n(set-option :smt.macro_finder false)\n\
    (set-option :smt.case_split 1)\n(set-option :smt.delay_units false)\n\
    (set-option :smt.qi.eager_threshold 10)\n(set-option :smt.qi.lazy_threshold 10)\n\
    (set-option :pi.max_multi_patterns 0)\n(set-option :smt.array.extensional false)\n";

/// The commands that end a session. They restore the options that other queries do not set.
const END: &str = "(reset)\n(set-option :smt.qi.lazy_threshold 20)\n\
    (set-option :pi.max_multi_patterns 1)\n(set-option :smt.array.extensional true)\n";

/// A solver with a theory loaded.
pub(super) struct Session<'s> {
    solver: &'s mut Solver,
    /// The work that z3 had counted after its last answer.
    counted: u64,
    /// The IDs of the premises that have been sent to the solver.
    declared: BTreeSet<usize>,
    /// The work of the queries so far.
    pub(super) work: u64,
}

impl<'s> Session<'s> {
    /// Resets the solver, and sends it the commands of a theory.
    pub(super) fn open(solver: &'s mut Solver, theory: &str) -> io::Result<Self> {
        let seed = format!("(set-option :smt.random_seed {})\n", solver.seed);
        let commands =
            format!("{OPTIONS}{seed}(set-logic ALL)\n(push 1)\n{theory}(get-info :rlimit)\n");
        let counted = solver.exchange(&commands)?.work()?;
        Ok(Self { solver, counted, declared: BTreeSet::new(), work: 0 })
    }

    /// Resets the solver for queries outside of a session.
    pub(super) fn close(self) -> io::Result<()> {
        self.solver.exchange(END)?.nothing()
    }

    /// Sends `premises`, formulas about the pre-state, to the solver. Each holds only in the
    /// queries that assume its ID. IDs that were already sent are skipped.
    pub(super) fn add_premises<'f>(
        &mut self,
        premises: impl Iterator<Item = (usize, &'f Formula)>,
    ) -> io::Result<()> {
        let guarded = |(number, Formula { variables, before, .. }): (usize, &Formula)| {
            let formula = if variables.is_empty() {
                before.to_string()
            } else {
                format!("(forall {} (! {before} :weight {WEIGHT}))", binder_list(variables))
            };
            format!("(declare-const switch{number} Bool)(assert (=> switch{number} {formula}))\n")
        };
        let commands: String =
            premises.filter(|(number, _)| self.declared.insert(*number)).map(guarded).collect();
        if commands.is_empty() { Ok(()) } else { self.solver.exchange(&commands)?.nothing() }
    }

    /// Tries to show that `formula` contradicts the premises with the IDs `premises`. On success,
    /// returns the IDs in the unsat core. The solver forgets `constants` afterwards.
    pub(super) fn try_refute(
        &mut self,
        constants: &[Variable],
        formula: &Term,
        premises: &BTreeSet<usize>,
        uses_mbqi: bool,
    ) -> io::Result<Option<BTreeSet<usize>>> {
        let assumed: String = premises.iter().map(|number| format!(" switch{number}")).collect();
        // z3 would give an unconstrained activation literal the value that it had in the last
        // query, and then instantiate that premise needlessly.
        let others = self.declared.difference(premises);
        let denied: String =
            others.map(|number| format!("(assert (not switch{number}))")).collect();
        let limit = if uses_mbqi { MBQI_WORK_MAX } else { QUERY_WORK_MAX };
        let declare =
            |Variable { name, sort, .. }: &Variable| format!("(declare-const {name} {sort})\n");
        let declarations: String = constants.iter().map(declare).collect();
        let query = format!(
            "(push 1)\n{denied}{declarations}(assert {formula})\n\
             (set-option :smt.mbqi {uses_mbqi})\n(set-option :rlimit {limit})\n\
             (check-sat-assuming ({assumed}))\n(set-option :rlimit 0)\n(get-info :rlimit)\n"
        );
        let [result, work] = self.solver.solve(&query, limit)?.split();
        let result = result.satisfiability()?;
        let spent = work.work()?.checked_sub(self.counted);
        let spent = spent.ok_or_else(|| work.unexpected("a count that grows"))?;
        self.counted += spent;
        self.work += spent + QUERY_WORK;
        if result != Satisfiability::Unsat {
            return self.solver.exchange("(pop 1)\n")?.nothing().map(|()| None);
        }
        let reply = self.solver.exchange("(get-unsat-core)\n(pop 1)\n")?;
        reply.core("switch", |number| premises.contains(&number)).map(Some)
    }
}
