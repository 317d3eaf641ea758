//! Reads the text of a proof as a continuation of its specification.

use evc_base::{Diagnostic, FileId, SourceMap, codes};
use evc_syntax::Fields;
use evc_syntax::ast::{ItemKind, Program};

/// The declarations that each proof may use, which `evc_prove` gives their meaning.
const VOCABULARY: &str = include_str!("proof.evml");

/// Parses the vocabulary and a proof, which has the operators of its specification. Its records may
/// have these fields, besides its own.
pub(crate) fn parse(
    sources: &mut SourceMap,
    file: FileId,
    specification: &Program,
    fields: &Fields,
    diagnostics: &mut Vec<Diagnostic>,
) -> Program {
    let vocabulary = sources.add_library("proof.evml", VOCABULARY);
    let (mut whole, _) = evc_syntax::parse(vocabulary, VOCABULARY);
    let before = [&specification.items[..], &specification.properties].concat();
    let (proof, found) = evc_syntax::parse_after(&before, fields, file, &sources.source(file).text);
    diagnostics.extend(found);
    let mut misplaced: Vec<_> = proof.main.iter().map(|main| main.span).collect();
    for item in proof.items.into_iter().chain(proof.properties) {
        match item.kind {
            ItemKind::Message { .. }
            | ItemKind::Enable { .. }
            | ItemKind::Carry { .. }
            | ItemKind::Include { .. }
            | ItemKind::Refines { .. } => misplaced.push(item.span),
            _ => whole.items.push(item),
        }
    }
    diagnostics.extend(misplaced.into_iter().map(|span| {
        Diagnostic::error(
            codes::SYNTAX,
            span,
            "expected a definition or a claim, found a part of a system",
        )
        .help("move it to the specification: a proof does not change what runs")
    }));
    whole
}
