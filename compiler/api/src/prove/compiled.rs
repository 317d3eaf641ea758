//! Whether a specification is compiled as defined.
//!
//! A specification is lowered once for each use of its automaton, each time with other passes. So
//! each of these systems is compared with the classes.

use evc_base::{SourceMap, joined};
use evc_driver::{Analysis, FewerPasses};
use evc_ir::System;
use evc_lower::Passes;
use evc_lower::observe::Method;
use evc_prove::{ProveError, Sameness, Solver};

use super::text;
use crate::answer::Answer;
use crate::error::{Error, Result};
use crate::left_out::{Omission, OmissionKind};
use crate::specification::lower;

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
    /// A plain proof is about the system, which also has the classes that the claims observe.
    Proof,
}

impl Lowering {
    /// Returns the words after `for`, as in `proved, for the interpreter`.
    pub fn words(self) -> &'static str {
        match self {
            Self::Interpreter => "the interpreter",
            Self::Rust => "Rust",
            Self::NoPasses => "the variant `no-passes`",
            Self::Proof => "the proof",
        }
    }

    /// Returns the name that stands for it in JSON.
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
    /// Compares the systems from which `evc build` generates Rust, and returns the first result
    /// that is no proof, or else the last. `lowering` is [`Lowering::Rust`] or
    /// [`Lowering::NoPasses`].
    ///
    /// # Errors
    /// If the specification cannot be lowered, or the solver fails.
    pub fn of_build(analysis: &Analysis, lowering: Lowering, solver: &mut Solver) -> Result<Self> {
        let usual = &lower(analysis)?;
        let compare = |solver: &mut Solver| match lowering {
            Lowering::NoPasses => without_passes(analysis, usual, solver),
            // The generator falls back to the usual system if Rust cannot express a kept function.
            _ => match evc_prove::same(&analysis.hir, usual, &usual.file, solver)? {
                Sameness::Equal => as_written(analysis, usual, &Sameness::Equal, solver),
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

    /// Compares the systems that run: that of the interpreter, which is `usual`, that of Rust, and
    /// on request that of the variant without passes.
    pub(super) fn of_programs(
        analysis: &Analysis,
        usual: &System,
        with_variants: bool,
        solver: &mut Solver,
    ) -> Result<Vec<Self>, ProveError> {
        let of_usual = evc_prove::same(&analysis.hir, usual, &usual.file, solver)?;
        let of_rust = as_written(analysis, usual, &of_usual, solver)?;
        let mut all = vec![
            Self { lowering: Lowering::Interpreter, sameness: of_usual },
            Self { lowering: Lowering::Rust, sameness: of_rust },
        ];
        if with_variants {
            let sameness = without_passes(analysis, usual, solver)?;
            all.push(Self { lowering: Lowering::NoPasses, sameness });
        }
        Ok(all)
    }

    /// Whether the system is proved to do what the classes define.
    pub fn is_proved(&self) -> bool {
        matches!(self.sameness, Sameness::Equal)
    }

    /// Returns the answer, and the words after `compiled as defined:`.
    pub fn verdict(&self, sources: &SourceMap) -> (Answer, String) {
        verdict(std::slice::from_ref(self), sources)
    }

    /// Names the system if it is neither proved nor refuted. The answer of a command does not
    /// depend on that.
    pub(super) fn omission(&self, sources: &SourceMap) -> Option<Omission> {
        let (Answer::Unknown, reason) = text::sameness(&self.sameness, sources) else {
            return None;
        };
        let claim =
            format!("the claim that the system for {} is as defined", self.lowering.words());
        let reason = format!("it is {reason}");
        Some(Omission::described(OmissionKind::Claim, claim, reason).accepted())
    }
}

/// Compares the system that keeps the functions of the text. It may be the usual one, whose result
/// is `of_usual`.
fn as_written(
    analysis: &Analysis,
    usual: &System,
    of_usual: &Sameness,
    solver: &mut Solver,
) -> Result<Sameness, ProveError> {
    let system = evc_driver::as_written(analysis, usual);
    if system == *usual {
        return Ok(of_usual.clone());
    }
    let method = Method { passes: Passes::AS_WRITTEN, kept: &evc_driver::kept_records(usual) };
    evc_prove::same_by_method(&analysis.hir, &system, method, &usual.file, solver)
}

/// Compares the system of the variant without the optional passes.
fn without_passes(
    analysis: &Analysis,
    usual: &System,
    solver: &mut Solver,
) -> Result<Sameness, ProveError> {
    let FewerPasses { system, passes, .. } = FewerPasses::of(analysis, usual);
    evc_prove::same_by_method(
        &analysis.hir,
        &system,
        Method { passes, kept: &[] },
        &usual.file,
        solver,
    )
}

/// Returns the result that decides the verdict: a difference, or else the first result.
pub(super) fn decisive(all: &[Compared]) -> Option<&Compared> {
    all.iter().find(|it| matches!(it.sameness, Sameness::Differs(_))).or(all.first())
}

/// Returns the answer and the words for some results, with the systems that they cover.
///
/// # Panics
/// If there is no result.
pub(super) fn verdict(all: &[Compared], sources: &SourceMap) -> (Answer, String) {
    let decisive = decisive(all).expect("a system has been compared");
    let (answer, words) = text::sameness(&decisive.sameness, sources);
    if answer != Answer::Yes {
        return (answer, format!("{words} (in the system for {})", decisive.lowering.words()));
    }
    let proved = all.iter().filter(|it| it.is_proved());
    let covered: Vec<String> = proved.map(|it| it.lowering.words().to_owned()).collect();
    (answer, format!("{words}, for {}", joined(&covered)))
}
