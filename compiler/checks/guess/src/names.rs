//! Finds names for a generated proof that shadow no other name.

use std::collections::BTreeSet;

use evc_spec::Analysis;

/// The names that a specification and its proof declare. A new name must not shadow any of them.
pub(crate) struct Names(BTreeSet<String>);

impl Names {
    pub(crate) fn declared_in(Analysis { hir, .. }: &Analysis) -> Self {
        let definitions = hir.defs.iter().map(|def| &def.name);
        let parameters = hir.params.iter().map(|param| &param.name);
        let properties = hir.properties.iter().map(|property| &property.name);
        let constants = hir.constants.iter().map(|constant| &constant.name);
        let names = definitions.chain(parameters).chain(properties).chain(constants);
        Self(names.map(ToString::to_string).collect())
    }

    /// Returns `name` if it is unused, and otherwise the first unused name among `name2`, `name3`
    /// and so on.
    pub(crate) fn unused_name(&self, name: &str) -> String {
        self.unused_name_besides(name, &[])
    }

    /// Like [`Self::unused_name`], but also avoids the `taken` names.
    pub(crate) fn unused_name_besides(&self, name: &str, taken: &[String]) -> String {
        let separator = if name.ends_with(|c: char| c.is_ascii_digit()) || name.contains('_') {
            "_"
        } else {
            ""
        };
        let numbered = (2..).map(|number| format!("{name}{separator}{number}"));
        let mut names = [name.to_owned()].into_iter().chain(numbered);
        names
            .find(|name| !self.0.contains(name) && !taken.contains(name))
            .expect("numbers do not end")
    }
}
