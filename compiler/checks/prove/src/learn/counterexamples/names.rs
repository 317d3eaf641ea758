//! Chooses fresh names for generated source text.

use std::collections::BTreeSet;

use evc_base::SourceMap;

/// All words that occur in a specification. A fresh name differs from all of them, so it shadows no
/// declaration.
pub(super) struct Names(BTreeSet<String>);

impl Names {
    pub(super) fn from_sources(sources: &SourceMap) -> Self {
        let is_separator = |character: char| !character.is_alphanumeric() && character != '_';
        let words = sources.own_texts().flat_map(|text| text.split(is_separator));
        Self(words.map(str::to_owned).collect())
    }

    /// Returns the unused name at position `index` in the sequence `stem1`, `stem2` and so on,
    /// skipping the names that the specification uses.
    pub(super) fn fresh_name(&self, stem: &str, index: usize) -> String {
        let names = (1..).map(|number| format!("{stem}{number}"));
        names.filter(|name| !self.0.contains(name)).nth(index).expect("numbers do not end")
    }
}
