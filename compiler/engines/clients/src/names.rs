//! Converts the names of a specification, which may contain `-` and `'`, to identifiers.

use std::collections::BTreeSet;

/// The identifiers that are taken in one scope.
pub struct Scope(BTreeSet<String>);

impl Scope {
    /// Creates a scope in which the space-separated words `reserved` are taken.
    pub fn with_reserved(reserved: &str) -> Self {
        Self(reserved.split_whitespace().map(str::to_owned).collect())
    }

    /// Claims a unique identifier based on `wanted`. It keeps only ASCII letters, digits and `_`,
    /// and gets a number at the end if it is taken. `start` is put in front if it does not begin
    /// with a letter.
    pub fn claim_identifier(&mut self, wanted: &str, start: &str) -> String {
        let mut stem: String =
            wanted.chars().filter(|c| c.is_ascii_alphanumeric() || *c == '_').collect();
        if !stem.starts_with(|c: char| c.is_ascii_alphabetic()) {
            stem.insert_str(0, start);
        }
        let numbered = (2..).map(|number| format!("{stem}{number}"));
        let mut names = [stem.clone()].into_iter().chain(numbered);
        names.find(|name| self.0.insert(name.clone())).expect("only some numbers are taken")
    }
}

/// Returns `text` as a string literal that is valid in Python, TypeScript and Go alike.
pub fn string_literal(text: &str) -> String {
    let escaped = text.chars().map(|c| match c {
        '"' | '\\' => format!("\\{c}"),
        _ if c.is_control() => format!("\\u{:04x}", u32::from(c)),
        _ => c.to_string(),
    });
    format!("\"{}\"", escaped.collect::<String>())
}
