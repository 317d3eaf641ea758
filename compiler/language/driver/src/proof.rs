//! Reads the text of a proof as a continuation of its specification.

use evc_base::{Diagnostic, FileId, SourceMap, codes};
use evc_syntax::Fields;
use evc_syntax::ast::{ItemKind, Pattern, PatternKind, Program};
use evc_syntax::parts::Part;

/// The declarations that each proof may use, whose meaning comes from `evc_prove`.
const VOCABULARY: &str = include_str!("proof.evml");

/// The words of the vocabulary that a declaration of the same name overrides. Texts that are older
/// than these words may have such a declaration. A type goes together with the words that need it.
const WEAK_WORDS: &[(&str, &[&str])] = &[
    ("was-spawned", &[]),
    ("was-spawned-twice", &[]),
    ("has-halted", &[]),
    ("variable-at", &[]),
    ("instances", &[]),
    ("refined", &[]),
    ("stable", &[]),
    ("ensures", &[]),
    ("Subset", &SUBSET_WORDS),
    ("is-subset", &[]),
    ("subset-has", &[]),
    ("subset-size", &[]),
];

const SUBSET_WORDS: [&str; 3] = ["is-subset", "subset-has", "subset-size"];

/// Parses the vocabulary and a proof. The proof may use the record fields in `fields`, besides
/// those that it declares.
pub(crate) fn parse(
    sources: &mut SourceMap,
    file: FileId,
    specification: &Program,
    fields: &Fields,
    diagnostics: &mut Vec<Diagnostic>,
) -> Program {
    let vocabulary = sources.add_library("proof.evml", VOCABULARY);
    let (mut whole, _) = evc_syntax::parse(vocabulary, VOCABULARY);
    let (proof, found) = evc_syntax::parse_including(fields, file, &sources.source(file).text);
    for (word, dependents) in WEAK_WORDS {
        if specification.parts().chain(proof.parts()).any(|part| declares(part, word)) {
            for word in [word].into_iter().chain(*dependents) {
                whole.items.retain(|item| !declares(Part::Item(item), word));
            }
        }
    }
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
            "expected a definition or a claim, found a declaration that changes the system",
        )
        .help("move the declaration to the specification: a proof cannot change the system")
    }));
    whole
}

/// Whether a part of a text declares a name, outside of expressions.
fn declares(part: Part<'_>, word: &str) -> bool {
    match part {
        Part::Name(name) | Part::Pattern(Pattern { kind: PatternKind::Var(name), .. }) => {
            name.text == word
        }
        Part::Binding(binding) => declares(Part::Pattern(&binding.target), word),
        Part::Expr(_) => false,
        _ => {
            let mut found = false;
            part.each_child(&mut |child| found |= declares(child, word));
            found
        }
    }
}
