//! Names for a generated text.

use std::collections::BTreeSet;

use evc_base::SourceMap;

/// The words of a specification. A new name is none of them, so it hides no declaration.
pub(super) struct Names(BTreeSet<String>);

impl Names {
    pub(super) fn of(sources: &SourceMap) -> Self {
        let is_separator = |character: char| !character.is_alphanumeric() && character != '_';
        let words = sources.own_texts().flat_map(|text| text.split(is_separator));
        Self(words.map(str::to_owned).collect())
    }

    /// A name that begins with a stem and a number.
    pub(super) fn fresh(&self, stem: &str, number: usize) -> String {
        let mut name = format!("{stem}{number}");
        while self.0.contains(&name) {
            name.push('_');
        }
        name
    }
}
