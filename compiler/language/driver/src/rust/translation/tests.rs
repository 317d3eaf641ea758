//! Tests.

use std::collections::BTreeSet;

use evc_base::{Embedding, Position};

use crate::rust::lexer::lex;

fn read(rust: &str) -> Result<String, Vec<String>> {
    let mut embedding = Embedding::new(String::new(), None, Position { line: 1, column: 1 });
    let text = super::translate_tokens(&lex(rust).unwrap(), BTreeSet::new(), &mut embedding);
    text.map_err(|all| all.into_iter().map(|it| format!("{}: {}", it.message, it.help)).collect())
}

/// Data folders contain a digest of these words, so a row of this test must never change.
#[test]
fn tokens_keep_their_meaning() {
    for (rust, evml) in [
        ("fn x => x + 1;;", "fn x => x + 1 ;;"),
        ("ping::base ::Int (f::Int)", "ping::base::Int ( f::Int )"),
        ("a::b::c", "a::b::c"),
        ("n-1", "n - 1"),
        ("s.a.b (f s).c {s with a := 1}.a", "s.a.b ( f s ).c { s with a := 1 }.a"),
        ("m::'send m::'broadcast f::'a", "m''send m''broadcast f::'a"),
        ("f::state process P P::state P::memory", "f::state process P P'state P'memory"),
        ("a>>=b || c <=> d", "a >>= b || c <=> d"),
        ("(op *) ~5 0x1F 1.5e-3 1.nil", "( op * ) ~ 5 0x1F 1.5e-3 1 . nil"),
        ("x : 'a List", "x : 'a List"),
        ("class* C = x", "class* C = x"),
        ("[set] S : Int [map] [sett] [set; a]", "[set] S : Int [map] [ sett ] [ set ; a ]"),
        ("[] () {1; 2}", "[ ] ( ) { 1 ; 2 }"),
        ("bag_map _ my_map", "bag-map _ my_map"),
        (r##""a\"b\\\n\u{7}ü" r#"`"#"##, r#""a\"b\\\n\u0007ü" "\`""#),
        (r##"tok!("a b") tok ! ("c") evml!(r"/\")"##, r"`a b` `c` /\"),
        ("/// one\n/// two *) (*\nlet", "(** one\n two * ) ( * *)\nlet"),
        ("n -1 (n)-1 op -1 s.type-1 - 1", "n - 1 ( n ) - 1 op - 1 s.type - 1 - 1"),
        ("f (-1) * -2 [0;-3] =-4", "f ( -1 ) * -2 [ 0 ;-3 ] =- 4"),
        ("~1 ~1.[] ~1.5 ~9223372036854775808", "~ 1 ~ 1. [ ] ~1.5 ~9223372036854775808"),
        ("[ set ] S : Int [ map ]", "[set] S : Int [ map ]"),
        ("include a-b-2 where x = a-b", "include a-b-2 where x = a - b"),
        ("refines a-b with; refines a-b", "refines a-b with ; refines a - b"),
        ("s.include a-b", "s.include a - b"),
        ("x:'a m :: base op + ::Int", "x : 'a m::base op + ::Int"),
    ] {
        assert_eq!(read(rust).as_deref(), Ok(evml), "{rust}");
    }
}

#[test]
fn what_evml_does_not_have_is_refused_all_at_once() {
    for (rust, words) in [
        ("1_000", "`1000`"),
        ("1u8", "`1000`"),
        ("1e5", "`1.5e3`"),
        ("0b11", "`1000`"),
        ("b\"a\"", "`tok!(\"name\")`"),
        ("'a'", "`tok!(\"name\")`"),
        ("\"a\"x", "`tok!(\"name\")`"),
        ("_x", "begin with a letter"),
        ("r#type", "write `type`"),
        ("(* a comment *)", "`// …`"),
        ("/*! inner */", "`// …`"),
        ("tok!(a)", "expected a string"),
        ("tok!(\"\")", "expected a string"),
    ] {
        let errors = read(&format!("{rust} {rust}")).unwrap_err();
        assert_eq!(errors.len(), 2, "{rust}: {errors:?}");
        assert!(errors[0].contains(words), "{rust}: {errors:?}");
    }
}

/// Tokens stand on the lines that they have in the Rust file.
#[test]
fn lines_are_those_of_the_rust_file() {
    assert_eq!(read("\n\n  specification s\n  main x").unwrap(), "\n\nspecification s\nmain x");
}
