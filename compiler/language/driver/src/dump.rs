//! Formats the result of each compiler phase as text, for `evc dump` and for test fixtures.

use evc_ir::System;
use evc_spec::Analysis;

/// Formats the tokens of the analysed file, one per line with its source location.
pub fn tokens(analysis: &Analysis) -> String {
    evc_syntax::dump_tokens(&analysis.sources, analysis.file)
}

/// Formats the syntax tree of the analysed file.
pub fn ast(analysis: &Analysis) -> String {
    evc_syntax::dump_ast(&analysis.program)
}

/// Formats each declaration of the analysed file with its inferred type.
pub fn types(analysis: &Analysis) -> String {
    evc_sema::dump::types(&analysis.hir, analysis.file)
}

/// Formats the logical statement of each property. The specification must have no errors.
pub fn semantics(analysis: &Analysis) -> String {
    evc_hir::semantics::format_statements(&analysis.program, &analysis.hir)
}

/// Formats the message automata of `system` as IR text.
pub fn ir(system: &System) -> String {
    evc_ir::text::print_system(system)
}
