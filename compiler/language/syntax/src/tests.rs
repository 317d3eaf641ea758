//! Compares trees and diagnostics of texts.

mod contextual;
mod corpus;
mod entries;
mod recovery;
mod rejected;
mod tokens;
mod traps;

use std::fmt::Write as _;

use evc_base::{Diagnostic, FileId, SourceMap};

use crate::printer::tests::laws;
use crate::{dump, parse, parse_expr, parse_type};

const FILE: FileId = FileId(0);

/// Diagnostics as the tests show them: code and place, message, labels, notes, help.
fn render(text: &str, diagnostics: &[Diagnostic]) -> String {
    let mut sources = SourceMap::new();
    sources.add("test", text);
    let mut out = String::new();
    for d in diagnostics {
        assert!(d.help.is_some(), "every finding says what to write: {}", d.message);
        let at = sources.position(d.primary.span);
        let here = sources.text(d.primary.span).lines().next().unwrap_or("").to_owned();
        let here = if here.chars().count() > 20 { "…".into() } else { here };
        writeln!(out, "{} {}:{} `{here}`: {}", d.code, at.line, at.column, d.message).unwrap();
        for label in &d.labels {
            let at = sources.position(label.span);
            writeln!(out, "  {}:{} {}", at.line, at.column, label.text).unwrap();
        }
        for note in &d.notes {
            writeln!(out, "  {note}").unwrap();
        }
        if let Some(help) = &d.help {
            writeln!(out, "  help: {help}").unwrap();
        }
    }
    out
}

/// Parses a specification without errors and returns its tree.
#[track_caller]
fn tree(text: &str) -> String {
    let (program, diagnostics) = parse(FILE, text);
    assert_eq!(render(text, &diagnostics), "", "{text}");
    laws::check(text);
    dump::dump_ast(&program)
}

/// Parses a specification and returns its diagnostics.
#[track_caller]
fn errors(text: &str) -> String {
    let (_, diagnostics) = parse(FILE, text);
    render(text, &diagnostics)
}

/// Parses a specification with errors and returns its diagnostics and its tree.
#[track_caller]
fn recovered(text: &str) -> String {
    let (program, diagnostics) = parse(FILE, text);
    let found = render(text, &diagnostics);
    let tree = dump::dump_ast(&program);
    format!("{found}--\n{tree}")
}

/// Parses one expression and returns its tree.
#[track_caller]
fn expr_tree(text: &str) -> String {
    let (expr, diagnostics) = parse_expr(FILE, text, 0);
    assert_eq!(render(text, &diagnostics), "", "{text}");
    laws::check(&format!("let it = {text} ;;"));
    dump::dump_expr(&expr)
}

/// Parses one expression and returns its diagnostics.
#[track_caller]
fn expr_errors(text: &str) -> String {
    let (_, diagnostics) = parse_expr(FILE, text, 0);
    render(text, &diagnostics)
}

/// Parses one type and returns its tree.
#[track_caller]
fn type_tree(text: &str) -> String {
    let (ty, diagnostics) = parse_type(FILE, text, 0);
    assert_eq!(render(text, &diagnostics), "", "{text}");
    laws::check(&format!("type it = {text}"));
    dump::dump_type(&ty)
}
