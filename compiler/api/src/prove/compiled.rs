//! Checks that a specification is "compiled correctly": that its compiled automata do what its
//! classes define.
//!
//! A specification is lowered once for each use of its automaton, each time with different passes.
//! Each resulting system is therefore compared with the classes.

use evc_base::{SourceMap, join_with_and};
use evc_driver::{Analysis, FewerPasses};
use evc_ir::System;
use evc_lower::Passes;
use evc_lower::observe::Method;
use evc_prove::Sameness;
use evc_solver::{ProveError, Solver};

use super::text;
use crate::answer::Answer;
use crate::error::{Error, Result};
use crate::left_out::{Omission, OmissionKind};
use crate::specification::lower_to_automata;

/// The use for which a specification is lowered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Lowering {
    /// The interpreter runs the system, in simulations, searches and interpreted nodes.
    Interpreter,
    /// The system becomes the Rust of `evc build`, of build scripts and of the macro.
    Rust,
    /// The system becomes the Rust of `evc build --variant no-passes`.
    NoPasses,
    /// The system that a plain proof reasons about. It includes the classes that the claims
    /// observe.
    Proof,
}

impl Lowering {
    /// Returns the phrase by which a verdict names this use, such as `the interpreter`.
    pub fn description(self) -> &'static str {
        match self {
            Self::Interpreter => "the interpreter",
            Self::Rust => "the Rust generator",
            Self::NoPasses => "the variant `no-passes`",
            Self::Proof => "the prover",
        }
    }

    /// Returns the name of this use in JSON reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::Interpreter => "interpreter",
            Self::Rust => "rust",
            Self::NoPasses => "no-passes",
            Self::Proof => "proof",
        }
    }
}

/// The result of comparing one system with the classes.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Compared {
    /// The use of the system.
    pub lowering: Lowering,
    /// Whether the system does what the classes define.
    pub sameness: Sameness,
}

impl Compared {
    /// Compares the systems from which `evc build` generates Rust with the classes. Returns the
    /// first result that is not a proof, or else the last result. `lowering` is [`Lowering::Rust`]
    /// or [`Lowering::NoPasses`].
    ///
    /// # Errors
    /// If the specification cannot be lowered, or the solver fails.
    pub fn check_build_systems(
        analysis: &Analysis,
        lowering: Lowering,
        solver: &mut Solver,
    ) -> Result<Self> {
        let usual = &lower_to_automata(analysis)?;
        let compare = |solver: &mut Solver| match lowering {
            Lowering::NoPasses => compare_without_passes(analysis, usual, solver),
            // The generator falls back to the usual system if Rust cannot express a kept function.
            _ => match evc_prove::same(&analysis.hir, usual, &usual.file, solver)? {
                Sameness::Equal => compare_as_written(analysis, usual, &Sameness::Equal, solver),
                failure => Ok(failure),
            },
        };
        match compare(solver) {
            Ok(sameness) => Ok(Self { lowering, sameness }),
            Err(ProveError::Solver(error)) => {
                Err(Error::environment(format!("the solver has failed: {error}")))
            }
            Err(ProveError::NotLowered(_) | ProveError::UnknownClaim { .. }) => {
                unreachable!("the specification has a system, and no claim is named")
            }
        }
    }

    /// Compares the executable systems with the classes: the interpreter's system `usual`, the
    /// system for Rust and, if `with_variants` is set, the variant without passes.
    pub(super) fn check_program_systems(
        analysis: &Analysis,
        usual: &System,
        with_variants: bool,
        solver: &mut Solver,
    ) -> Result<Vec<Self>, ProveError> {
        let of_usual = evc_prove::same(&analysis.hir, usual, &usual.file, solver)?;
        let of_rust = compare_as_written(analysis, usual, &of_usual, solver)?;
        let mut all = vec![
            Self { lowering: Lowering::Interpreter, sameness: of_usual },
            Self { lowering: Lowering::Rust, sameness: of_rust },
        ];
        if with_variants {
            let sameness = compare_without_passes(analysis, usual, solver)?;
            all.push(Self { lowering: Lowering::NoPasses, sameness });
        }
        Ok(all)
    }

    /// Whether the system is proved to do what the classes define.
    pub fn is_proved(&self) -> bool {
        matches!(self.sameness, Sameness::Equal)
    }

    /// Returns the answer for this system, and the text that follows `compiled correctly:` in the
    /// report.
    pub fn verdict(&self, sources: &SourceMap) -> (Answer, String) {
        combined_verdict(std::slice::from_ref(self), sources)
    }

    /// Returns an omission if the comparison of this system is undecided. The omission is accepted,
    /// so it does not change the command's answer.
    pub(super) fn omission_if_undecided(&self, sources: &SourceMap) -> Option<Omission> {
        let (Answer::Unknown, reason) = text::describe_sameness(&self.sameness, sources) else {
            return None;
        };
        let claim = format!(
            "the claim that the automaton for {} is compiled correctly",
            self.lowering.description()
        );
        let reason = format!("it is {reason}");
        Some(Omission::described(OmissionKind::Claim, claim, reason).accepted())
    }
}

/// Compares the system that keeps the specification's functions with the classes. If that system
/// equals `usual`, the known result `of_usual` is reused.
fn compare_as_written(
    analysis: &Analysis,
    usual: &System,
    of_usual: &Sameness,
    solver: &mut Solver,
) -> Result<Sameness, ProveError> {
    let system = evc_driver::lower_keeping_functions(analysis, usual);
    if system == *usual {
        return Ok(of_usual.clone());
    }
    let method = Method { passes: Passes::AS_WRITTEN, kept: &evc_driver::kept_records(usual) };
    evc_prove::same_by_method(&analysis.hir, &system, method, &usual.file, solver)
}

/// Compares the system that is lowered without the optional passes with the classes.
fn compare_without_passes(
    analysis: &Analysis,
    usual: &System,
    solver: &mut Solver,
) -> Result<Sameness, ProveError> {
    let FewerPasses { system, passes, .. } = FewerPasses::lower(analysis, usual);
    evc_prove::same_by_method(
        &analysis.hir,
        &system,
        Method { passes, kept: &[] },
        &usual.file,
        solver,
    )
}

/// Returns the result that decides the verdict: a difference, or else the first result.
pub(super) fn decisive_result(all: &[Compared]) -> Option<&Compared> {
    all.iter().find(|it| matches!(it.sameness, Sameness::Differs(_))).or(all.first())
}

/// Returns the combined answer and verdict text for the results `all`. The text names the systems
/// that it covers, as in `proved, by comparing the specification with the automaton for the Rust
/// generator`.
///
/// # Panics
/// If there is no result.
pub(super) fn combined_verdict(all: &[Compared], sources: &SourceMap) -> (Answer, String) {
    let decisive = decisive_result(all).expect("a system has been compared");
    let (answer, words) = text::describe_sameness(&decisive.sameness, sources);
    if answer != Answer::Yes {
        return (
            answer,
            format!("{words} (in the automaton for {})", decisive.lowering.description()),
        );
    }
    let proved = all.iter().filter(|it| it.is_proved());
    let covered: Vec<String> = proved.map(|it| it.lowering.description().to_owned()).collect();
    let automata = if covered.len() == 1 { "automaton" } else { "automata" };
    let users = join_with_and(&covered);
    (answer, format!("{words}, by comparing the specification with the {automata} for {users}"))
}
