//! Turns a syntax tree into typed HIR: resolves names, infers types and checks well-formedness.
//!
//! One pass over the declarations, in order, resolves names and infers types, because evml has no
//! forward references. All diagnostics are collected; no error stops the analysis.
//!
//! Reading order: [`evc_hir`] is the result, [`infer`] the pass.
//!
//! Inference is Hindley–Milner with levels. Expected types are pushed inwards, so that a mismatch
//! is reported at its cause.
//!
//! - An `include` is elaborated, not linked: the included file is type-checked again with its
//!   arguments, into the same tree. The specification that a `refines` names is then moved to a
//!   tree of its own (`detach`).
//! - The library is written in evml on top of a few primitives, which the engines recognise by
//!   name. Its functions are folds, so long lists need no deep recursion.
//! - `wf` warns about valid code that is probably a bug. A specification with errors gets no
//!   warnings, because an error may be the reason why something looks unused.

mod detach;
pub mod dump;
mod exhaust;
pub mod infer;
mod mismatch;
mod names;
mod past;
mod prelude;
mod problems;
mod unfold;
pub mod wf;

#[cfg(test)]
mod tests;

use evc_hir::{self as hir, ty};
pub use infer::{
    Asked, Continuation, Continued, ExprContext, Includes, Library, NotIncluded, Others, OuterExpr,
    analyse, analyse_continuation, analyse_expr, analyse_type, analyse_with, give_type,
};
pub use names::closest_name;
pub use prelude::USED_BY_THE_LANGUAGE;
