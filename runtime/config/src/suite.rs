//! The keys `claims` and `bound` of `[verify]`, and the tables `[verify.expect]` and
//! `[verify.scenarios]`, which turn a configuration into a test suite.

use crate::failures::Failures;
use crate::text::{Text, Word};

/// The claims that a configuration selects for `evc verify`, and the verdicts that it expects.
#[derive(Clone, Debug, Default)]
pub struct Suite {
    /// The names in the list `claims`. If there are none, all claims are checked.
    pub claims: Vec<Word>,
    /// The name of the condition that bounds the states that are searched, if any.
    pub bound: Option<Word>,
    /// The table `[verify.expect]`, if there is one. The claims that it does not name must hold.
    pub expectations: Option<Vec<Expectation>>,
    /// The tables below `[verify.scenarios]`, in the order of the file.
    pub scenarios: Vec<Scenario>,
    /// The goals: the entries of `[verify.expect]` and of the scenarios that expect `reached` or
    /// `unreachable`.
    pub goals: Vec<ExpectedGoal>,
}

impl Suite {
    /// Returns whether the configuration has neither `[verify.expect]` nor any scenario.
    pub fn is_empty(&self) -> bool {
        self.expectations.is_none() && self.scenarios.is_empty()
    }
}

/// An additional verification with other parameters or failures, for example with a deliberately
/// injected bug.
#[derive(Clone, Debug)]
pub struct Scenario {
    /// The name of the scenario.
    pub name: String,
    /// The parameters that the scenario overrides, with their values.
    pub with: Vec<(Word, Text)>,
    /// The failures, which take precedence over those of `[verify]`.
    pub failures: Failures,
    /// The claims that the scenario checks, with their expected verdicts.
    pub expectations: Vec<Expectation>,
}

/// The expected verdict for one claim.
#[derive(Clone, Debug)]
pub struct Expectation {
    /// The name of the claim.
    pub claim: Word,
    /// The verdict.
    pub verdict: Expected,
}

/// The expected result of the search for a goal. A goal is a name that the option `--reach`
/// accepts.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ExpectedGoal {
    /// The scenario that has this expectation, or `None` for `[verify.expect]`.
    pub scenario: Option<String>,
    /// The name of the goal.
    pub name: Word,
    /// Whether some run must reach the goal. If false, no run may reach it.
    pub is_reached: bool,
}

impl ExpectedGoal {
    /// Returns `reached` or `unreachable`, as configurations and reports write the result.
    pub fn result_name(is_reached: bool) -> &'static str {
        if is_reached { "reached" } else { "unreachable" }
    }
}

/// A verdict that a configuration can expect of a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expected {
    /// No run violates the claim, and it applies to some run.
    Held,
    /// A run violates the claim.
    Violated,
    /// The claim applies to no run.
    Vacuous,
    /// No run that was searched violates the claim, but some runs were left out.
    NoViolationFound,
    /// The search cannot evaluate the claim.
    NotEvaluated,
}

impl Expected {
    /// All verdicts.
    pub const ALL: [Self; 5] =
        [Self::Held, Self::Violated, Self::Vacuous, Self::NoViolationFound, Self::NotEvaluated];

    /// Returns the verdict as configurations and reports write it, such as `no violation found`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Held => "held",
            Self::Violated => "violated",
            Self::Vacuous => "vacuous",
            Self::NoViolationFound => "no violation found",
            Self::NotEvaluated => "not evaluated",
        }
    }
}
