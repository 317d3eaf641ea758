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

    /// The name with this index among the unused ones of `stem1`, `stem2` and so on.
    pub(super) fn fresh(&self, stem: &str, index: usize) -> String {
        let names = (1..).map(|number| format!("{stem}{number}"));
        names.filter(|name| !self.0.contains(name)).nth(index).expect("numbers do not end")
    }
}
