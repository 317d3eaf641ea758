//! Identifiers for the names of a specification, which may contain `-` and `'`.

use std::collections::BTreeSet;

/// The identifiers that are taken in one scope.
pub struct Scope(BTreeSet<String>);

impl Scope {
    /// A scope in which these words are taken.
    pub fn with(reserved: &str) -> Self {
        Self(reserved.split_whitespace().map(str::to_owned).collect())
    }

    /// Takes an identifier like `wanted`: with ASCII letters, digits and `_` only, and with a
    /// number at its end if it is taken. `start` goes before one that does not begin with a letter.
    pub fn take(&mut self, wanted: &str, start: &str) -> String {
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

/// A string literal that means the same in all three languages.
pub fn quoted(text: &str) -> String {
    let escaped = text.chars().map(|c| match c {
        '"' | '\\' => format!("\\{c}"),
        _ if c.is_control() => format!("\\u{:04x}", u32::from(c)),
        _ => c.to_string(),
    });
    format!("\"{}\"", escaped.collect::<String>())
}
