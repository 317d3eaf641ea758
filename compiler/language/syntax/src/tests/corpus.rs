//! The cases in the folder `tests/cases` of this package.

use std::fmt::Write as _;

use evc_corpus::Case;

use super::tokens::tokens;
use super::{errors, expr_errors, expr_tree, recovered, tree, type_tree};
use crate::printer::tests::layouts::layout;

/// The output of the check that the kind of a case selects.
fn output(case: &Case) -> String {
    let text = case.text();
    match case.kind() {
        "tokens" => tokens(text),
        "tree" => tree(text),
        "tree of each line" => each_line(text, tree),
        "errors" => errors(text),
        "errors of each line" => each_line(text, errors),
        "recovery" => recovered(text),
        "expression" => expr_tree(text),
        "expression errors" => expr_errors(text),
        "type" => type_tree(text),
        "layout" => layout(text),
        other => panic!("there is no check `{other}`"),
    }
}

/// Texts of one line, each with its output below it.
fn each_line(texts: &str, output: fn(&str) -> String) -> String {
    let mut out = String::new();
    for text in texts.lines() {
        writeln!(out, "{text}").unwrap();
        for line in output(text).lines() {
            writeln!(out, "    {line}").unwrap();
        }
    }
    out
}

#[test]
fn cases() {
    evc_corpus::check("tests/cases", output);
}
