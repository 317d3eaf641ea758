//! The scope of a generated proof: the names of the specification, imports and helpers.

use evc_spec::Analysis;

use crate::Analyse;
use crate::lines::analyse_valid_lines;
use crate::names::Names;
use crate::symbols::{Helper, Vocabulary};

/// The library names that symbols use, and that a specification may not have in scope.
const LIBRARY: [&str; 6] = ["assert", "is-between", "map-find", "map-has", "set-has", "some"];

/// The names that a generated proof can use, and the imports and helpers that it has to declare
/// first.
pub(crate) struct Scope<'a> {
    pub(crate) names: Names,
    helpers: Vec<Helper>,
    /// The names of [`LIBRARY`] that have to be imported.
    missing: Vec<&'static str>,
    analyse: Analyse<'a>,
}

impl<'a> Scope<'a> {
    pub(crate) fn new(plain: &Analysis, vocabulary: &Vocabulary, analyse: Analyse<'a>) -> Self {
        let names = Names::declared_in(plain);
        let uses = LIBRARY
            .map(|name| format!("let {} = {name} ;;", names.unused_name(&format!("uses_{name}"))));
        let in_scope = analyse_valid_lines("", &uses, analyse).map(|(_, right)| right);
        let is_missing = |index: &usize| in_scope.as_ref().is_some_and(|it| !it.contains(index));
        let missing = (0..LIBRARY.len()).filter(is_missing).map(|index| LIBRARY[index]).collect();
        Self { names, helpers: vocabulary.helpers.clone(), missing, analyse }
    }

    /// Analyses the declarations in `lines`, dropping those with errors. Returns the analysis and
    /// the indices of the remaining lines.
    pub(crate) fn analyse_lines(&self, lines: &[String]) -> Option<(Analysis, Vec<usize>)> {
        analyse_valid_lines(&self.preamble_for(&lines.join("\n")), lines, self.analyse)
    }

    /// Returns the imports and helper definitions that have to precede `text`.
    pub(crate) fn preamble_for(&self, text: &str) -> String {
        let helpers = self.helpers.iter().filter(|helper| text.contains(&helper.name));
        let helpers: String = helpers.map(|helper| format!("{}\n\n", helper.declaration)).collect();
        let is_used = |name: &&str| text.contains(name) || helpers.contains(name);
        let imports: Vec<&str> = self.missing.iter().copied().filter(is_used).collect();
        if imports.is_empty() {
            helpers
        } else {
            format!("import {}\n\n{helpers}", imports.join(" "))
        }
    }
}
