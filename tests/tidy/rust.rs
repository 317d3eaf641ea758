//! Rust sources as tokens and as syntax trees.

use std::collections::BTreeSet;

use proc_macro2::{TokenStream, TokenTree};

use crate::repository::Text;

/// The syntax tree of a file.
pub fn syntax(file: &Text) -> syn::File {
    syn::parse_file(&file.text).unwrap_or_else(|error| panic!("{}: {error}", file.path))
}

/// The tokens of a file.
pub fn tokens(file: &Text) -> TokenStream {
    file.text.parse().unwrap_or_else(|error| panic!("{}: {error}", file.path))
}

/// The sequence of some tokens, and that inside each group at any depth. Unlike a syntax tree, they
/// include the bodies of macros.
pub fn sequences(tokens: TokenStream) -> Vec<Vec<TokenTree>> {
    let mut found = Vec::new();
    let mut open = vec![tokens];
    while let Some(tokens) = open.pop() {
        let sequence: Vec<TokenTree> = tokens.into_iter().collect();
        for token in &sequence {
            if let TokenTree::Group(group) = token {
                open.push(group.stream());
            }
        }
        found.push(sequence);
    }
    found
}

/// Whether a token is this punctuation mark.
pub fn is_mark(token: &TokenTree, mark: char) -> bool {
    matches!(token, TokenTree::Punct(found) if found.as_char() == mark)
}

/// The text of a file with its string literals blanked; its lines and their lengths stay.
///
/// A literal is found by its spelling. Tokens have positions only with a feature of `proc-macro2`
/// that would make cargo compile the code generator twice.
pub fn without_strings(file: &Text) -> String {
    let literals = sequences(tokens(file)).into_iter().flatten().filter_map(|token| match token {
        TokenTree::Literal(literal) => Some(literal.to_string()),
        _ => None,
    });
    let strings: BTreeSet<String> = literals.filter(|literal| literal.contains('"')).collect();
    let mut blank = BTreeSet::new();
    for string in &strings {
        blank.extend(file.text.match_indices(string).flat_map(|(at, _)| at..at + string.len()));
    }
    let shown = |(at, c)| if c != '\n' && blank.contains(&at) { ' ' } else { c };
    file.text.char_indices().map(shown).collect()
}

#[test]
fn strings_are_blanked() {
    let blanked = |text: &str| without_strings(&Text { path: String::new(), text: text.into() });
    assert_eq!(blanked(r#"f("\"{", '{') // "c""#), r#"f(     , '{') // "c""#);
    assert_eq!(blanked(r###"a r#"" { "# b br"{" c"###), "a           b       c");
    assert_eq!(blanked("/// a\nfn a<'a>() {}"), "/// a\nfn a<'a>() {}");
    assert_eq!(blanked("\"ä\nb\""), "  \n  ");
}
