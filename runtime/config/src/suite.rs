//! The keys `claims` and `bound` of `[verify]`, and the tables `[verify.expect]` and
//! `[verify.scenarios]`, which make a test suite of a configuration.

use crate::failures::Failures;
use crate::text::{Text, Word};

/// The claims that a configuration gives to `evc verify`, and the verdicts that it expects.
#[derive(Clone, Debug, Default)]
pub struct Suite {
    /// The names in the list `claims`. If there are none, all claims are checked.
    pub claims: Vec<Word>,
    /// The name of the condition that bounds the states of its searches, if there is one.
    pub bound: Option<Word>,
    /// The table `[verify.expect]`, if there is one. The claims that it does not name have to hold.
    pub expectations: Option<Vec<Expectation>>,
    /// The tables below `[verify.scenarios]`, in the order of the file.
    pub scenarios: Vec<Scenario>,
    /// The entries of all these tables that expect `reached` or `unreachable`.
    pub goals: Vec<ExpectedGoal>,
}

impl Suite {
    /// Whether the configuration has none of the tables.
    pub fn is_empty(&self) -> bool {
        self.expectations.is_none() && self.scenarios.is_empty()
    }
}

/// A further verification with other parameters or failures, such as a planted mistake.
#[derive(Clone, Debug)]
pub struct Scenario {
    /// Its name.
    pub name: String,
    /// The parameters that have other values.
    pub with: Vec<(Word, Text)>,
    /// The failures, which take precedence over those of `[verify]`.
    pub failures: Failures,
    /// The claims that it checks.
    pub expectations: Vec<Expectation>,
}

/// The verdict that a claim has to get.
#[derive(Clone, Debug)]
pub struct Expectation {
    /// The name of the claim.
    pub claim: Word,
    /// The verdict.
    pub verdict: Expected,
}

/// The result that the search for a goal has to have. A goal is a name that `--reach` takes.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ExpectedGoal {
    /// The scenario that expects it; `None` for `[verify.expect]`.
    pub scenario: Option<String>,
    /// The name of the goal.
    pub name: Word,
    /// Whether some run has to reach it. Otherwise no run may.
    pub is_reached: bool,
}

impl ExpectedGoal {
    /// The word for a result, in configurations and in reports.
    pub fn word(is_reached: bool) -> &'static str {
        if is_reached { "reached" } else { "unreachable" }
    }
}

/// A verdict that a configuration can expect of a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expected {
    /// No run violates the claim, and it applies to some run.
    Held,
    /// A run violates it.
    Violated,
    /// It applies to no run.
    Vacuous,
    /// No run that was searched violates it, but some were left out.
    NoViolationFound,
    /// The search cannot judge it.
    NotEvaluated,
}

impl Expected {
    /// All verdicts.
    pub const ALL: [Self; 5] =
        [Self::Held, Self::Violated, Self::Vacuous, Self::NoViolationFound, Self::NotEvaluated];

    /// The words for it, in configurations and in reports.
    pub fn words(self) -> &'static str {
        match self {
            Self::Held => "held",
            Self::Violated => "violated",
            Self::Vacuous => "vacuous",
            Self::NoViolationFound => "no violation found",
            Self::NotEvaluated => "not evaluated",
        }
    }
}
