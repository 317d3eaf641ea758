//! Tests.

use evc_base::Position;
use proc_macro2::TokenStream;

use super::Inline;

fn read(rust: &str) -> Result<String, Vec<String>> {
    let tokens: TokenStream = rust.parse().unwrap();
    let read = Inline::read(tokens, |_| Position { line: 1, column: 1 });
    read.map(|inline| inline.text)
        .map_err(|errors| errors.into_iter().map(|error| error.to_string()).collect())
}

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
        ("/// one\n/// two *) (*\nlet", "(** one  two * ) ( * *) let"),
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
    let tokens: TokenStream = "specification s main x".parse().unwrap();
    let read = Inline::read(tokens, |_| Position { line: 3, column: 1 }).unwrap();
    assert_eq!(read.text, "\n\nspecification s main x");
}
