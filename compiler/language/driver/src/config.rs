//! Configurations, checked against their specification.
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
pub use evc_spec::{Configuration, Initial, Override, Value, key, string};

/// Reads and checks a configuration of a specification without errors, and adds it to `sources`
/// under `name`, whose extension determines the format.
pub fn read(
    sources: &mut SourceMap,
    hir: &Hir,
    name: &str,
    text: &str,
) -> (Configuration, Vec<Diagnostic>) {
    read_with(sources, hir, name, text, &[])
}

/// Like [`read`], with other values for some parameters. Of two overrides with one name, the later
/// one counts.
pub fn read_with(
    sources: &mut SourceMap,
    hir: &Hir,
    name: &str,
    text: &str,
    overrides: &[Override],
) -> (Configuration, Vec<Diagnostic>) {
    let file = sources.add(name, text);
    let (document, mut found) = match Format::of(name) {
        Format::Toml => evc_config::read(Reader::Compiler, file, text),
        Format::Emlc => {
            let (document, found) = emlc::read(file, text);
            (Some(document), found)
        }
    };
    let mut checker = Checker::new(hir, file);
    if found.iter().any(Diagnostic::is_error)
        && let Some(mistake) = other_format(Format::of(name), file, text)
    {
        return (checker.configuration, vec![mistake]);
    }
    checker.configuration.overrides = overrides.to_vec();
    if let Some(mut document) = document {
        overrides.iter().for_each(|given| replace(&mut document, given, sources));
        checker.document(&document);
    }
    found.append(&mut checker.found);
    found.sort_by_key(|diagnostic| diagnostic.primary.span);
    (checker.configuration, found)
}

/// Gives a parameter the value of an override. The parameter keeps its position, so that the later
/// values use the new one.
fn replace(document: &mut Document, Override { name, value }: &Override, sources: &mut SourceMap) {
    let text = whole(sources, &format!("--with {name}"), value);
    let name = Word { text: name.clone(), span: text.span() };
    let given = Given::Any(text);
    match document.parameters.iter_mut().find(|parameter| parameter.name.text == name.text) {
        Some(parameter) => parameter.given = given,
        None => document.parameters.push(Parameter { name, given }),
    }
}

/// Adds an expression to `sources`, as a file of its own.
fn whole(sources: &mut SourceMap, name: &str, text: &str) -> Text {
    Text::new(sources.add(name, text), text.to_owned(), (0..=text.len()).collect(), 0)
}

/// The error for a text whose format does not match the extension of its file.
fn other_format(format: Format, file: FileId, text: &str) -> Option<Diagnostic> {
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

/// Reads a message file (`configuration.md` of the manual) for a configuration that has no errors,
/// and adds it to `sources` under `name`.
pub fn read_messages(
    sources: &mut SourceMap,
    configuration: &Configuration,
    name: &str,
    text: &str,
) -> (Vec<Initial>, Vec<Diagnostic>) {
    let file = sources.add(name, text);
    let (document, mut found) = emlc::read_messages(file, text);
    let mut checker = Checker::of(configuration, file);
    checker.message_file(&document);
    found.append(&mut checker.found);
    found.sort_by_key(|diagnostic| diagnostic.primary.span);
    (checker.configuration.messages, found)
}

/// Checks an expression that may use the configuration's locations and must have the type
/// `expected`, a type in the configuration's tree. Adds the expression to `sources` under `name`.
pub fn check_value(
    sources: &mut SourceMap,
    configuration: &Configuration,
    name: &str,
    text: &str,
    expected: TyId,
) -> (Value, Vec<Diagnostic>) {
    let text = whole(sources, name, text);
    let mut checker = Checker::of(configuration, text.span().file);
    let value = checker.value(&text, expected, &[]);
    (value, checker.found)
}
