//! The form of the sources: documentation, sizes, names, words that must not be there.

use proc_macro2::{Delimiter, TokenStream, TokenTree};

use crate::repository::{Text, rust_files, texts};
use crate::rust::{is_mark, sequences, tokens, without_strings};

/// The most lines of a file.
const FILE_LINES_MAX: usize = 800;

/// The most characters of a line.
const LINE_CHARS_MAX: usize = 100;

/// Names of modules that say nothing.
const NAMES_WITHOUT_MEANING: &[&str] =
    &["mod", "util", "utils", "common", "helper", "helpers", "misc"];

/// What must not be committed, in whatever text, with the reason.
const FORBIDDEN: &[(&str, &str)] = &[
    (concat!("todo", "!("), "nothing is left for later"),
    (concat!("unimplemented", "!("), "nothing is left for later"),
    (concat!("dbg", "!("), "it is for looking, not for keeping"),
    (concat!("FIX", "ME"), "fix it"),
    (concat!("TO", "DO"), "do it"),
    (concat!("/wo", "rk/"), "a path of one machine"),
    (concat!("/ro", "ot/"), "a path of one machine"),
    (concat!("index.", "crates.io"), "a registry is the business of cargo's configuration"),
    (concat!("static.", "crates.io"), "a registry is the business of cargo's configuration"),
    (concat!("sparse", "+http"), "a registry is the business of cargo's configuration"),
    (concat!("registry.", "npmjs"), "a registry is the business of npm's configuration"),
    (concat!("arti", "factory"), "a registry is the business of cargo's configuration"),
];

/// Fails with everything that was found.
fn none(found: Vec<String>) {
    assert!(found.is_empty(), "\n{}", found.join("\n"));
}

/// Unit tests are told by the module that they are beside.
#[test]
fn every_module_says_what_it_is() {
    let silent = rust_files().into_iter().filter(|file| !file.text.starts_with("//! "));
    let silent = silent.filter(|file| !file.path.ends_with("/tests.rs"));
    none(silent.map(|file| format!("{} does not open with `//!`", file.path)).collect());
}

#[test]
fn files_are_short() {
    let long = rust_files().into_iter().filter(|file| file.text.lines().count() > FILE_LINES_MAX);
    none(long.map(|file| format!("{} has more than {FILE_LINES_MAX} lines", file.path)).collect());
}

#[test]
fn lines_are_short() {
    let mut found = Vec::new();
    for file in texts() {
        // Strings cannot always be broken.
        let text = match &file {
            _ if file.text.lines().all(|line| line.len() <= LINE_CHARS_MAX) => continue,
            _ if file.ends_in("rs") => without_strings(&file),
            _ if file.ends_in("lalrpop") => file.text.clone(),
            // Fixtures say much in little.
            _ if file.ends_in("evml") && !file.path.contains("tests/") => file.text.clone(),
            _ => continue,
        };
        for (number, line) in (1..).zip(text.lines()) {
            let chars = line.trim_end_matches([' ', ',', ')', ';']).chars().count();
            if chars > LINE_CHARS_MAX {
                found.push(format!("{}:{number} has {chars} characters", file.path));
            }
        }
    }
    none(found);
}

#[test]
fn modules_have_names_with_a_meaning() {
    let empty = |file: &Text| {
        NAMES_WITHOUT_MEANING
            .iter()
            .any(|name| file.path.split(['/', '.']).any(|part| part == *name))
    };
    none(rust_files().into_iter().filter(empty).map(|file| file.path).collect());
}

#[test]
fn unit_tests_lie_beside_the_code() {
    let mut found = Vec::new();
    for file in rust_files() {
        let Some((_, tests)) = file.text.split_once("#[cfg(test)]\nmod tests {") else { continue };
        let lines = tests.lines().count();
        if lines > 30 {
            found.push(format!("{}: {lines} lines of tests belong in a `tests.rs`", file.path));
        }
    }
    none(found);
}

#[test]
fn nothing_is_committed_that_must_not_be() {
    let mut found = Vec::new();
    for Text { path, text } in texts() {
        for (number, line) in (1..).zip(text.lines()) {
            for (word, reason) in FORBIDDEN {
                if line.contains(word) {
                    found.push(format!("{path}:{number}: `{word}`: {reason}"));
                }
            }
        }
    }
    none(found);
}

#[test]
fn texts_end_in_one_line_break_and_no_line_ends_in_blanks() {
    let mut found = Vec::new();
    for Text { path, text } in texts() {
        if !text.is_empty() && (!text.ends_with('\n') || text.ends_with("\n\n")) {
            found.push(format!("{path} does not end in one line break"));
        }
        if text.contains('\r') {
            found.push(format!("{path} has carriage returns"));
        }
        let blank = text.lines().position(|line| line.ends_with([' ', '\t']));
        found.extend(blank.map(|line| format!("{path}:{} ends in blanks", line + 1)));
    }
    none(found);
}

/// `let (a, b) = (x, y);` hides which value each name gets.
#[test]
fn a_let_binds_one_thing_or_takes_a_value_apart() {
    let mut found = Vec::new();
    for file in rust_files().iter().filter(|file| file.text.contains("let (")) {
        let lets = lets_of_tuples(tokens(file));
        found.extend(lets.iter().map(|statement| format!("{}: {statement}", file.path)));
    }
    none(found);
}

/// The statements `let (…) = (…, …);` among some tokens.
fn lets_of_tuples(tokens: TokenStream) -> Vec<String> {
    let mut found = Vec::new();
    for sequence in sequences(tokens) {
        for window in sequence.windows(5) {
            if let [TokenTree::Ident(keyword), pattern, equals, value, end] = window
                && keyword == "let"
                && is_tuple(pattern)
                && is_mark(equals, '=')
                && is_tuple(value)
                && is_mark(end, ';')
            {
                found.push(format!("let {pattern} = {value};"));
            }
        }
    }
    found
}

/// Whether a token is a list of parts in parentheses.
fn is_tuple(token: &TokenTree) -> bool {
    let TokenTree::Group(group) = token else { return false };
    group.delimiter() == Delimiter::Parenthesis
        && group.stream().into_iter().any(|token| is_mark(&token, ','))
}

#[test]
fn a_let_of_a_tuple_is_found() {
    let count = |text: &str| lets_of_tuples(text.parse().expect("these are tokens")).len();
    assert_eq!(count("fn f() { m! { let (a, b) = (x, g(y)); } }"), 1);
    assert_eq!(
        count("let (a, b) = g(x, y); let (a, b) = (x, y).into(); // let (a, b) = (x, y);"),
        0
    );
}
