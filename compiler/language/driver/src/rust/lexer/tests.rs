//! Compares the lexer and the values of strings with proc-macro2 and syn, and tests its errors.

use std::path::Path;

use evc_base::SourceMap;
use evc_runtime::rng::Rng;
use proc_macro2::{Delimiter, Spacing, TokenStream, TokenTree};

use super::lex;
use crate::rust::{Kind, Token, string};

/// Describes a token. A string counts by its value, because documentation may have other escapes.
fn describe(token: &Token, next: Option<&Token>) -> String {
    // Unlike rustc, proc-macro2 joins a sign with a quote after it.
    let is_before_quote = next.is_some_and(|it| it.text.starts_with('\'') && token.touches(it));
    match (token.kind, string::decode_literal(token)) {
        (_, Some(value)) => format!("{value:?}"),
        (Kind::Sign { is_joint }, _) if is_joint || is_before_quote => format!("{}_", token.text),
        _ => token.text.clone(),
    }
}

fn describe_stream(stream: TokenStream, found: &mut Vec<String>) {
    for tree in stream {
        match tree {
            TokenTree::Group(group) => {
                let (open, close) = match group.delimiter() {
                    Delimiter::Parenthesis => ("(", ")"),
                    Delimiter::Bracket => ("[", "]"),
                    Delimiter::Brace | Delimiter::None => ("{", "}"),
                };
                found.push(open.to_owned());
                describe_stream(group.stream(), found);
                found.push(close.to_owned());
            }
            TokenTree::Punct(sign) if sign.spacing() == Spacing::Joint => {
                found.push(format!("{sign}_"));
            }
            TokenTree::Literal(literal) => found.push(match syn::Lit::new(literal.clone()) {
                syn::Lit::Str(text) if text.suffix().is_empty() => format!("{:?}", text.value()),
                _ => literal.to_string(),
            }),
            other => found.push(other.to_string()),
        }
    }
}

#[track_caller]
fn assert_lexes_like_the_library(text: &str) {
    let mut expected = Vec::new();
    describe_stream(text.parse().expect("the text is Rust"), &mut expected);
    let tokens = lex(text).unwrap_or_else(|mistakes| panic!("{text}: {mistakes:?}"));
    let found = tokens.iter().enumerate().map(|(at, token)| describe(token, tokens.get(at + 1)));
    assert_eq!(found.collect::<Vec<_>>(), expected, "{text}");

    let mut sources = SourceMap::new();
    let file = sources.add("", text);
    for token in tokens {
        let written = &text[sources.source(file).byte_range_of(&token.place)];
        assert!(written == token.text || super::begins_comment(written), "{token:?} in {text}");
    }
}

#[test]
fn the_files_of_this_crate_have_the_tokens_of_the_library() {
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut count = 0;
    for folder in [source.join("rust"), source.join("rust/lexer"), source] {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.extension().is_some_and(|extension| extension == "rs") {
                assert_lexes_like_the_library(&std::fs::read_to_string(path).unwrap());
                count += 1;
            }
        }
    }
    assert!(count > 20);
}

#[test]
fn random_texts_have_the_tokens_of_the_library() {
    let words = r####"a _ _b r r#type b c br ü 1 1. 1.5 1.5e-3 1E+3 0x1e 0b1 1_0u8 1.a 1..2 'a 'a' '\'' '"'
        '\u{e9}' b'\\' "é\"" "\x41\0\u{1_F600}" "//" "a"s b"}" c"(" r"\" r#"""# br##""#"## () {[]}
        = - > . .. : ; # $ ~ ? / * ! /**/ /***/ /*/**/*/ /**"*/ /*!a*/"####;
    let mut pieces: Vec<&str> = words.split_whitespace().collect();
    pieces.extend(["// \"\n", "/// \\ '\n", "//// a\n", "//! a\n", "\"a\\\n  b\nc\""]);
    let mut count = 0;
    for seed in 0..4000 {
        let mut rng = Rng::new(seed);
        let mut text = String::from(" ");
        for _ in 0..6 {
            let piece = pieces[rng.below(pieces.len() as u64) as usize];
            // The library splits some words that rustc refuses, such as `a'b` and `0b12`.
            let is_word = |c: char| super::is_letter(c) || c.is_ascii_digit();
            if text.ends_with(is_word) && piece.starts_with(|c| is_word(c) || "'\"#".contains(c)) {
                text.push(' ');
            }
            text.push_str(piece);
            text.push_str(["", "", " ", "\n"][rng.below(4) as usize]);
        }
        if text.parse::<TokenStream>().is_ok() {
            assert_lexes_like_the_library(&text);
            count += 1;
        } else {
            // Whatever the result is, the lexer must not panic.
            drop(lex(&text));
        }
    }
    assert!(count > 3000, "{count}");
}

#[test]
fn errors_have_their_place() {
    for (text, column, words) in [
        ("a /* /* */", 3, "the comment is never closed"),
        ("é \"a\\\"", 3, "the string is never closed"),
        ("r##\"a\"#", 1, "the string is never closed"),
        ("a {()", 3, "`{` is never closed"),
        ("a [)", 3, "`[` is never closed"),
        ("() )", 4, "`)` closes no bracket"),
        ("f \\x", 3, "no backslash"),
        ("f `é b` c", 3, "no backquotes"),
        ("f m''send", 3, "has no quote"),
        ("f ''a", 3, "no lifetime"),
        ("f \0", 3, "`\\0`"),
    ] {
        let mistakes = lex(text).unwrap_err();
        let [mistake] = &mistakes[..] else { panic!("{text}: {mistakes:?}") };
        assert_eq!(mistake.place.start.column, column, "{text}");
        assert!(mistake.message.contains(words), "{text}: {mistake:?}");
    }
}

#[test]
fn a_first_line_for_the_shell_has_no_tokens() {
    assert_eq!(lex("#!/bin/run \"\na").unwrap().len(), 1);
    assert_eq!(lex("#![a]").unwrap().len(), 5);
}
