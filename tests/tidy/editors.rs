//! What is in `editors/`: nothing of others, and no second opinion about the language.

use std::collections::BTreeSet;

use evc_base::{Diagnostic, FileId};
use evc_driver::Memory;
use evc_tests::{read, root};
use serde_json::Value;

fn json(path: &str) -> Value {
    serde_json::from_str(&read(&root().join(path)))
        .unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Packages come from whatever registry npm is configured for, and are told by their digests.
#[test]
fn the_lock_file_of_npm_names_no_registry() {
    let lock = json("editors/vscode/package-lock.json");
    let packages = lock["packages"].as_object().expect("a lock file has packages");
    assert!(packages.len() > 10, "the packages are gone");
    for (name, package) in packages.iter().filter(|(name, _)| !name.is_empty()) {
        assert!(package.get("resolved").is_none(), "{name}: run npm with the folder's `.npmrc`");
        assert!(package.get("integrity").is_some(), "{name} has no digest");
    }
}

#[test]
fn what_tools_make_is_ignored() {
    let ignored = read(&root().join(".gitignore"));
    let lines: BTreeSet<&str> = ignored.lines().collect();
    assert!(lines.contains("node_modules") && lines.contains("/editors/vscode/out"));
}

/// The reserved words of the language, as the lexer has them.
fn words() -> BTreeSet<String> {
    let lexer = read(&root().join("compiler/language/syntax/src/token.rs"));
    let tokens = lexer.split("#[token(\"").skip(1).filter_map(|rest| rest.split('"').next());
    let words = tokens.filter(|token| token.chars().all(|c| c.is_ascii_alphabetic()));
    words.map(str::to_owned).collect()
}

#[test]
fn grammars_colour_every_reserved_word() {
    let words = words();
    assert!(words.len() > 60, "the words are gone");
    for path in
        ["editors/vscode/syntaxes/evml.tmLanguage.json", "editors/tree-sitter-evml/grammar.js"]
    {
        let grammar = read(&root().join(path));
        let known: BTreeSet<&str> = grammar.split(|c: char| !c.is_ascii_alphabetic()).collect();
        let missing: Vec<_> = words.iter().filter(|word| !known.contains(word.as_str())).collect();
        assert!(missing.is_empty(), "{path} lacks {missing:?}");
    }
}

/// A location that is called like a reserved word is written `LOC(word)`, also by nodes, which have
/// no lexer of evml.
#[test]
fn values_know_the_reserved_words() {
    let known = evc_runtime::text::RESERVED.iter().map(|word| (*word).to_owned());
    assert_eq!(known.collect::<BTreeSet<_>>(), words());
}

/// The text of a snippet with its proposals filled in.
fn filled(body: &str) -> String {
    let mut out = String::new();
    let mut rest = body;
    while let Some((before, after)) = rest.split_once('$') {
        // `\\$` would be a dollar sign, which evml has no use for.
        out.push_str(before);
        rest = match after.strip_prefix('{') {
            Some(inner) => {
                let (field, after) = inner.split_once('}').expect("a field is closed");
                out.push_str(field.split_once(':').map_or("", |(_, text)| text));
                after
            }
            None => {
                out.push('x');
                after.trim_start_matches(|c: char| c.is_ascii_digit())
            }
        };
    }
    (out + rest).replace("\\\\", "\\")
}

#[test]
fn snippets_are_evml() {
    let snippets = json("editors/vscode/snippets/evml.json");
    for (name, snippet) in snippets.as_object().expect("there are snippets") {
        let lines = snippet["body"].as_array().expect("a body has lines").iter();
        let lines: Vec<_> = lines.map(|line| line.as_str().expect("a line is a text")).collect();
        let text = filled(&lines.join("\n"));
        let (_, whole) = evc_syntax::parse(FileId(0), &text);
        let (_, expression) = evc_syntax::parse_expr(FileId(0), &text, 0);
        let is_sound = |found: &[Diagnostic]| !found.iter().any(Diagnostic::is_error);
        assert!(is_sound(&whole) || is_sound(&expression), "{name}: {text}\n{whole:?}");
    }
}

#[test]
fn the_first_example_is_sound() {
    let source = read(&root().join("editors/vscode/src/example.ts"));
    let text = source.split('`').nth(1).expect("the example is a text").replace("\\\\", "\\");
    let mut texts = Memory::default();
    texts.insert("counter.evml", text);
    let analysis = evc_driver::analyse(&texts, "counter.evml").expect("the text is there");
    assert_eq!(evc_driver::check(&analysis), []);
}
