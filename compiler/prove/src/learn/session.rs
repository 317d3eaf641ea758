//! A dialogue with z3 that keeps the theory between questions, and counts the work.
//!
//! The solver instantiates quantifiers only with terms that occur. So a refutation is certain, but
//! a model may violate a quantified fact.

use std::collections::BTreeSet;
use std::io;

use crate::dialogue::exchange;
use crate::process::Solver;
use crate::term::{Term, words};

/// The maximum work for one question, in the units of z3.
const QUESTION_WORK_MAX: u64 = 2_000_000;

/// The work that a question costs besides that which z3 counts.
const QUESTION_WORK: u64 = 5_000;

const OPTIONS: &str = "(reset)\n(set-option :produce-unsat-cores true)\n\
    (set-option :produce-models true)\n(set-option :smt.auto_config false)\n\
    (set-option :smt.mbqi false)\n";

/// The command after which z3 seeks no key at which two different maps differ. Each such key would
/// be a new term for the instances of all lemmas. Refutations stay valid without it.
const WITHOUT_EXTENSIONALITY: &str = "(set-option :smt.array.extensional false)\n";

/// The command that turns extensionality on again. `(reset)` does not do that.
const WITH_EXTENSIONALITY: &str = "(set-option :smt.array.extensional true)\n";

/// The answer to a question.
pub(super) enum Answer {
    /// The facts contradict the switches with these numbers.
    Refuted(BTreeSet<usize>),
    /// The truth values of the terms that were to be shown, in a model.
    Model(Vec<bool>),
    /// The solver has reached its limit.
    Unknown,
}

/// A solver that knows a theory.
pub(super) struct Session<'s> {
    solver: &'s mut Solver,
    /// The work that z3 had counted after its last answer.
    counted: u64,
    /// The work of the questions so far.
    pub(super) work: u64,
}

impl<'s> Session<'s> {
    /// Replaces all that a solver knows by the commands of a theory.
    pub(super) fn open(
        solver: &'s mut Solver,
        theory: &str,
        is_extensional: bool,
    ) -> io::Result<Self> {
        let maps = if is_extensional { WITH_EXTENSIONALITY } else { WITHOUT_EXTENSIONALITY };
        let commands =
            format!("{OPTIONS}{maps}(set-logic ALL)\n(push 1)\n{theory}(get-info :rlimit)\n");
        let answer = exchange(solver, &commands)?;
        Ok(Self { solver, counted: counted(&answer)?, work: 0 })
    }

    /// Leaves the solver as other questions expect it.
    pub(super) fn close(mut self) -> io::Result<()> {
        self.tell(&format!("(reset)\n{WITH_EXTENSIONALITY}"))
    }

    /// Sends commands without an answer.
    pub(super) fn tell(&mut self, commands: &str) -> io::Result<()> {
        exchange(self.solver, commands).map(drop)
    }

    /// Asks whether the facts of some commands contradict the switches with some numbers. The
    /// solver forgets the commands afterwards.
    pub(super) fn ask(
        &mut self,
        commands: &str,
        switches: &BTreeSet<usize>,
        shown: &[Term],
    ) -> io::Result<Answer> {
        let mut text = format!("(push 1)\n{commands}");
        let mut names = String::new();
        // A name makes a term occur, and gives it a value even if it has a quantifier.
        for (at, term) in shown.iter().enumerate() {
            text += &format!("(declare-const shown{at} Bool)(assert (= shown{at} {term}))\n");
            names += &format!(" shown{at}");
        }
        let switches: String = switches.iter().map(|number| format!(" switch{number}")).collect();
        text += &format!(
            "(set-option :rlimit {QUESTION_WORK_MAX})\n(check-sat-assuming ({switches}))\n\
             (set-option :rlimit 0)\n(get-info :rlimit)\n"
        );
        let answer = exchange(self.solver, &text)?;
        let spent = counted(&answer)? - self.counted;
        self.counted += spent;
        self.work += spent + QUESTION_WORK;
        match answer.lines().next() {
            Some("unsat") => {
                let core = exchange(self.solver, "(get-unsat-core)\n(pop 1)\n")?.replace('\n', " ");
                let numbers =
                    words(&core).filter_map(|word| word.strip_prefix("switch")?.parse().ok());
                Ok(Answer::Refuted(numbers.collect()))
            }
            Some("sat" | "unknown") if shown.is_empty() => {
                self.tell("(pop 1)\n").map(|()| Answer::Model(Vec::new()))
            }
            Some("sat" | "unknown") => {
                // A solver that has reached its limit has no model, and answers with an error.
                let values = self
                    .solver
                    .exchange(&format!("(get-value ({names}))\n(pop 1)\n"))?
                    .replace('\n', " ");
                let truths: Vec<bool> =
                    words(&values).filter_map(|word| word.parse().ok()).collect();
                Ok(if truths.len() == shown.len() {
                    Answer::Model(truths)
                } else {
                    Answer::Unknown
                })
            }
            _ => Err(io::Error::other(format!("it answers `{answer}`"))),
        }
    }
}

/// The command that asserts a formula.
pub(super) fn assertion(formula: &Term) -> String {
    format!("(assert {formula})\n")
}

/// The commands for a switch: a formula that only holds for the questions that name its number.
pub(super) fn switch(number: usize, formula: &Term) -> String {
    format!("(declare-const switch{number} Bool)(assert (=> switch{number} {formula}))\n")
}

/// The work that z3 has counted, from an answer that ends with it.
fn counted(answer: &str) -> io::Result<u64> {
    let number = words(answer.trim()).last().and_then(|word| word.parse().ok());
    number.ok_or_else(|| io::Error::other(format!("it does not count its work: `{answer}`")))
}
