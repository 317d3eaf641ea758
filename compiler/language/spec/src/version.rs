//! The version of a specification: a digest of the tokens that determine what its processes do.
//!
//! The version depends only on the source files, so that another release of evc, which may optimise
//! more, computes the same version. Comments, layout, claims, `carry` and unused definitions do not
//! count, and neither does the order of declarations where it cannot change their meaning.

use std::collections::BTreeSet;

use evc_base::{FileId, Span, digest};
use evc_hir::{DefId, Expr, Header, Hir};
use evc_syntax::ast::{Item, ItemKind, Program};

use crate::Analysis;

/// Returns the version of a specification without errors: a digest of the tokens that determine
/// what its processes do.
pub fn version_digest(analysis: &Analysis) -> u128 {
    let used: Vec<Span> =
        running_definitions(&analysis.hir).iter().map(|id| analysis.hir[*id].span).collect();
    let included = analysis.included.iter().filter(|file| {
        // A specification that is included only as the target of a refinement does not run.
        analysis.hir.defs.iter().any(|def| def.span.file == **file)
            || analysis.hir.messages.iter().any(|message| message.span.file == **file)
    });
    let included = included.map(|file| {
        let text = &analysis.sources.source(*file).text;
        let (program, _) = evc_syntax::parse_including(&analysis.fields, *file, text);
        file_digest(analysis, *file, &program, &used)
    });
    let included: BTreeSet<String> = included.collect();
    let main = file_digest(analysis, analysis.file, &analysis.program, &used);
    digest([&main].into_iter().chain(&included).map(String::as_str))
}

/// The tokens of a source file.
pub(crate) struct Words<'a> {
    analysis: &'a Analysis,
    tokens: Vec<(Span, &'static str)>,
}

impl<'a> Words<'a> {
    pub(crate) fn of_file(analysis: &'a Analysis, file: FileId) -> Self {
        let (tokens, _) = evc_syntax::classify_tokens(file, &analysis.sources.source(file).text);
        Self { analysis, tokens }
    }

    /// Returns the digest of the tokens inside `span`, without documentation comments.
    pub(crate) fn digest(&self, span: Span) -> String {
        let first = self.tokens.partition_point(|(token, _)| token.start < span.start);
        let inside = self.tokens.iter().skip(first).take_while(|(token, _)| token.end <= span.end);
        let words = inside.map(|(token, _)| self.analysis.sources.text(*token));
        format!("{:x}", digest(words.filter(|word| !word.starts_with("(*"))))
    }
}

/// Returns the definitions on which the processes of a specification depend.
fn running_definitions(hir: &Hir) -> BTreeSet<DefId> {
    hir.definitions_used_by(root_expressions(hir))
}

/// Returns the expressions outside definitions on which the processes depend: `main`, the `enable`
/// declarations, and computed message headers.
pub(crate) fn root_expressions(hir: &Hir) -> Vec<&Expr> {
    let enables = hir.enables.iter().flat_map(|enable| enable.after.iter().chain([&enable.class]));
    let headers = hir.messages.iter().filter_map(|message| match &message.header {
        Header::Computed(header) => Some(&**header),
        Header::Literal(_) => None,
    });
    hir.main.iter().chain(enables).chain(headers).collect()
}

/// Returns the digest of the declarations in `file` that can affect what processes do. `used` holds
/// the source locations of the definitions that the processes depend on.
fn file_digest(analysis: &Analysis, file: FileId, program: &Program, used: &[Span]) -> String {
    let words = Words::of_file(analysis, file);
    let counted = program.items.iter().filter(|item| affects_behaviour(item, used));
    let mut parts: Vec<String> = counted.map(|item| words.digest(item.span)).collect();
    if !is_order_significant(&analysis.hir, file, program) {
        parts.sort();
    }
    parts.extend(program.name.as_ref().map(|name| name.text.to_string()));
    parts.extend(program.main.as_ref().map(|main| words.digest(main.span)));
    format!("{:x}", digest(parts.iter().map(String::as_str)))
}

/// Returns whether the declaration `item` can affect what processes do. A definition can only if it
/// contains one of the `used` source locations.
fn affects_behaviour(item: &Item, used: &[Span]) -> bool {
    match item.kind {
        ItemKind::Let(_)
        | ItemKind::LetRec(_)
        | ItemKind::Class { .. }
        | ItemKind::ClassRec(_)
        | ItemKind::Process(_) => used.iter().any(|name| item.span.contains(*name)),
        ItemKind::Carry { .. }
        | ItemKind::Property(_)
        | ItemKind::Assume(_)
        | ItemKind::Guarantee(_)
        | ItemKind::Refines { .. }
        | ItemKind::Import(_)
        | ItemKind::ImportType(_)
        | ItemKind::Export(_)
        | ItemKind::TypeOf(_) => false,
        _ => true,
    }
}

/// Returns whether the order of the declarations in `file` can matter, because a name is declared
/// twice or the file declares the precedence of an operator.
fn is_order_significant(hir: &Hir, file: FileId, program: &Program) -> bool {
    let imported = program.items.iter().flat_map(|item| match &item.kind {
        ItemKind::Import(names) => &names[..],
        _ => &[],
    });
    let mut declared: BTreeSet<_> = imported.map(|name| &name.text).collect();
    declared
        .extend(hir.params.iter().filter(|param| param.span.file == file).map(|param| &param.name));
    let mut places = BTreeSet::new();
    // A file that is included twice has each definition twice.
    let mut defs = hir.defs.iter().filter(|def| def.span.file == file);
    defs.any(|def| places.insert(def.span) && !declared.insert(&def.name))
        || program.items.iter().any(|item| matches!(item.kind, ItemKind::Fixity(_)))
}
