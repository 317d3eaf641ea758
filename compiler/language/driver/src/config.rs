//! Reads configurations and checks them against their specification.
//!
//! There are two formats, TOML and that of EventML's tools; the extension of the file name selects
//! one. Both are read into the same [`Document`] and then checked, so they
//! have the same meaning and the same diagnostics. [`evc_config`] reads TOML and checks what needs
//! no specification, also for nodes. Reading order: `emlc` reads the other format; `check` and
//! `messages` check types and headers; `forms` handles syntax that configurations have and evml
//! does not.
//!
//! Expressions may use locations, parameters whose values are given earlier, data constructors, and
//! the library names that the specification uses: a configuration has no imports of its own.
//! Definitions of the specification are not in scope.

mod check;
mod emlc;
mod forms;
mod messages;
mod naming;
mod rewritten;
#[cfg(test)]
mod tests;

use evc_base::{Diagnostic, FileId, SourceMap, Span, codes};
use evc_config::{Document, Given, Parameter, Reader, Text, Word};
use evc_hir::Hir;
use evc_hir::ty::TyId;

use check::Checker;
pub use evc_config::{Byzantine, Format};
pub use evc_spec::{Configuration, Initial, Override, Value, toml_key, toml_string};

/// Parses the configuration `text` and checks it against `hir`, which must have no errors. Adds the
/// text to `sources` under `name`, whose extension determines the format.
pub fn read(
    sources: &mut SourceMap,
    hir: &Hir,
    name: &str,
    text: &str,
) -> (Configuration, Vec<Diagnostic>) {
    read_with(sources, hir, name, text, &[])
}

/// Like [`read`], but `overrides` replace the values of some parameters. If two overrides have the
/// same name, the later one wins.
pub fn read_with(
    sources: &mut SourceMap,
    hir: &Hir,
    name: &str,
    text: &str,
    overrides: &[Override],
) -> (Configuration, Vec<Diagnostic>) {
    let file = sources.add(name, text);
    let (document, mut found) = match Format::from_file_name(name) {
        Format::Toml => evc_config::read(Reader::Compiler, file, text),
        Format::Emlc => {
            let (document, found) = emlc::read(file, text);
            (Some(document), found)
        }
    };
    let mut checker = Checker::new(hir, file);
    if found.iter().any(Diagnostic::is_error)
        && let Some(mistake) = diagnose_wrong_format(Format::from_file_name(name), file, text)
    {
        return (checker.configuration, vec![mistake]);
    }
    checker.configuration.overrides = overrides.to_vec();
    if let Some(mut document) = document {
        for given in overrides {
            apply_override(&mut document, given, sources);
        }
        checker.check_document(&document);
    }
    found.append(&mut checker.found);
    found.sort_by_key(|diagnostic| diagnostic.primary.span);
    (checker.configuration, found)
}

/// Replaces the value of a parameter in `document` by an override, or adds the parameter. An
/// existing parameter keeps its position, so that later values use the new value.
fn apply_override(
    document: &mut Document,
    Override { name, value }: &Override,
    sources: &mut SourceMap,
) {
    let text = add_expression_source(sources, &format!("--with {name}"), value);
    let name = Word { text: name.clone(), span: text.span() };
    let given = Given::Any(text);
    match document.parameters.iter_mut().find(|parameter| parameter.name.text == name.text) {
        Some(parameter) => parameter.given = given,
        None => document.parameters.push(Parameter { name, given }),
    }
}

/// Adds the expression `text` to `sources` as a separate file called `name`.
fn add_expression_source(sources: &mut SourceMap, name: &str, text: &str) -> Text {
    Text::new(sources.add(name, text), text.to_owned(), (0..=text.len()).collect(), 0)
}

/// Returns an error if `text`, which should have the given `format`, has a section heading of the
/// other configuration format.
fn diagnose_wrong_format(format: Format, file: FileId, text: &str) -> Option<Diagnostic> {
    let (heading, ending) = match format {
        Format::Toml => ("%locations", "emlc"),
        Format::Emlc => ("[locations]", "toml"),
    };
    let mut headings = text.match_indices(heading).map(|(at, _)| at);
    let start = headings
        .find(|at| text.get(..*at).is_some_and(|it| it.is_empty() || it.ends_with('\n')))?;
    let span = Span::new(file, start as u32, (start + heading.len()) as u32);
    let title = format!("this configuration has the format of a `.{ending}` file");
    let found = Diagnostic::error(codes::CONFIG_SYNTAX, span, title);
    Some(
        found
            .here("the ending of the file's name determines the format")
            .help(format!("give the file the ending `.{ending}`")),
    )
}

/// Checks a configuration like [`read`], but returns only the diagnostics.
pub fn check(sources: &mut SourceMap, hir: &Hir, name: &str, text: &str) -> Vec<Diagnostic> {
    read(sources, hir, name, text).1
}

/// Parses a message file (`configuration.md` of the manual) and checks it against `configuration`,
/// which must have no errors. Adds `text` to `sources` under `name`.
pub fn read_messages(
    sources: &mut SourceMap,
    configuration: &Configuration,
    name: &str,
    text: &str,
) -> (Vec<Initial>, Vec<Diagnostic>) {
    let file = sources.add(name, text);
    let (document, mut found) = emlc::read_messages(file, text);
    let mut checker = Checker::from_configuration(configuration, file);
    checker.check_message_file(&document);
    found.append(&mut checker.found);
    found.sort_by_key(|diagnostic| diagnostic.primary.span);
    (checker.configuration.messages, found)
}

/// Type-checks the expression `text` against `expected`, a type in the configuration's tree. The
/// expression may use the configuration's locations. Adds it to `sources` under `name`.
pub fn check_value(
    sources: &mut SourceMap,
    configuration: &Configuration,
    name: &str,
    text: &str,
    expected: TyId,
) -> (Value, Vec<Diagnostic>) {
    let text = add_expression_source(sources, name, text);
    let mut checker = Checker::from_configuration(configuration, text.span().file);
    let value = checker.check_value_expr(&text, expected, &[]);
    (value, checker.found)
}
