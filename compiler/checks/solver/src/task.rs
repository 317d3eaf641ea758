//! The input of a prover.

use evc_base::{FileId, SourceMap};
use evc_hir::Hir;

/// A specification with the claims to be proved.
#[derive(Clone, Copy)]
pub struct Task<'t> {
    /// The specification, with its proof.
    pub hir: &'t Hir,
    /// The source files of the specification and its proof.
    pub sources: &'t SourceMap,
    /// The source file of the specification.
    pub file: FileId,
    /// The source file of the proof, if there is one.
    pub proof: Option<FileId>,
    /// The names of the claims to be proved; all of them if it is empty.
    pub selected: &'t [String],
}
