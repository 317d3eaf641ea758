//! The result of each phase as text, for `evc dump` and for fixtures.

use evc_ir::System;
use evc_spec::Analysis;

/// The tokens, one per line with its place.
pub fn tokens(analysis: &Analysis) -> String {
    evc_syntax::dump_tokens(&analysis.sources, analysis.file)
}

/// The syntax tree.
pub fn ast(analysis: &Analysis) -> String {
    evc_syntax::dump_ast(&analysis.program)
}

/// The inferred type of each declaration.
pub fn types(analysis: &Analysis) -> String {
    evc_sema::dump::types(&analysis.hir, analysis.file)
}

/// The logical statements of the properties of a specification without errors.
pub fn semantics(analysis: &Analysis) -> String {
    evc_hir::semantics::statements(&analysis.program, &analysis.hir)
}

/// The message automata.
pub fn ir(system: &System) -> String {
    evc_ir::text::print(system)
}
