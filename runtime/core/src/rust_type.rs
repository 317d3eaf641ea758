//! Identifies the Rust types that instantiate the type parameters of a specification.
//!
//! Message tables and state descriptions identify such a type by its *label*: its path, followed by
//! `@` and its version unless that is 1. A type may also have a *name*, which stays the
//! same when the type moves to another module. Before the type descriptions of two programs are
//! compared, each label in the first is replaced by the label that the same name has in the second.

use std::collections::BTreeMap;

#[cfg(test)]
mod tests;

/// The runtime's own types that have moved, as pairs of the current path and the stable label.
const MOVED: [(&str, &str); 1] = [("evc_runtime::value::map::Map", "evc_runtime::map::Map")];

/// The maximum length in bytes of a label that is parsed. It bounds the time that a translation
/// takes.
const LABEL_BYTES_MAX: usize = 4096;

/// A Rust type with a name or a version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RustType {
    /// The type's path, as [`std::any::type_name`] returns it.
    pub path: &'static str,
    /// The type's stable [name](crate::Datum::TYPE_NAME).
    pub name: Option<&'static str>,
    /// The [version](crate::Datum::TYPE_VERSION) of the type's encoding.
    pub version: u32,
}

impl RustType {
    /// Returns the type's label: its path, with `@version` unless the version is 1. If the type's
    /// name is itself a path, the name replaces the current path.
    fn label(&self) -> String {
        let path = self.name.filter(|name| name.contains("::")).unwrap_or(self.path);
        self.with_version_suffix(&replace_labels(path, &MOVED))
    }

    /// Returns `text` with `@version` appended, unless the version is 1.
    fn with_version_suffix(&self, text: &str) -> String {
        match self.version {
            1 => text.to_owned(),
            version => format!("{text}@{version}"),
        }
    }
}

/// Returns the Rust type name `text` with the path of each of the `types` replaced by its label.
pub(crate) fn paths_to_labels(text: &str, types: &[RustType]) -> String {
    let labels: Vec<String> = types.iter().map(RustType::label).collect();
    let pairs = types.iter().zip(&labels).map(|(ty, label)| (ty.path, label.as_str()));
    replace_labels(text, &pairs.chain(MOVED).collect::<Vec<_>>())
}

/// A map from the labels of a program's Rust types to their stable names, which include the
/// version.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TypeNames(BTreeMap<String, String>);

impl TypeNames {
    /// Collects the names of the `types` that have a name.
    pub fn of(types: &[RustType]) -> Self {
        Self(
            types
                .iter()
                .filter_map(|ty| Some((ty.label(), ty.with_version_suffix(ty.name?))))
                .collect(),
        )
    }

    /// Whether no type has a name.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the entries of `other` whose labels are not yet in this map.
    pub fn include(&mut self, other: &Self) {
        for (label, name) in &other.0 {
            self.0.entry(label.clone()).or_insert_with(|| name.clone());
        }
    }

    /// Adds the names that a `later` program has given to types that had none in this one. A type
    /// that has moved since keeps the label that it has here.
    pub fn adopt_later_names(&mut self, later: &Self) {
        let mut new = later.clone();
        new.0.retain(|_, name| self.0.values().all(|known| known != name));
        self.include(&new);
    }

    /// Rewrites `text` from this program's type labels to the labels that the same names have in
    /// `to`.
    pub fn translate(&self, text: &str, to: &Self) -> String {
        let pairs =
            to.0.values()
                .filter_map(|name| Some((self.label_for_name(name)?, to.label_for_name(name)?)));
        replace_labels(text, &pairs.chain(MOVED).collect::<Vec<_>>())
    }

    /// Returns the label of the type called `name`, if exactly one type has that name.
    fn label_for_name(&self, name: &str) -> Option<&str> {
        let mut labels = self.0.iter().filter(|(_, known)| *known == name);
        let (label, _) = labels.next()?;
        labels.next().is_none().then_some(label.as_str())
    }

    /// Formats the map with one line `LABEL = NAME` for each type.
    pub(crate) fn to_lines(&self) -> String {
        self.0.iter().map(|(label, name)| format!("{label} = {name}\n")).collect()
    }

    /// Parses lines of the form `LABEL = NAME`. Returns `None` if a line is malformed.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let entry = |line: &str| {
            let (label, name) = line.split_once(" = ")?;
            let has_length = (1..=LABEL_BYTES_MAX).contains(&label.len());
            has_length.then(|| (label.to_owned(), name.to_owned()))
        };
        text.lines().map(entry).collect::<Option<_>>().map(Self)
    }
}

/// Returns `text` with each old label in `pairs` replaced by its new label. Only whole labels
/// match, and the longest match wins.
fn replace_labels(text: &str, pairs: &[(&str, &str)]) -> String {
    let is_part = |c: char| c.is_alphanumeric() || "_:@".contains(c);
    let mut out = String::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let matches = pairs.iter().filter_map(|(old, new)| Some((rest.strip_prefix(old)?, *new)));
        let whole = matches.filter(|(after, _)| !after.starts_with(is_part));
        let word = rest.find(|c| !is_part(c)).unwrap_or(rest.len()).max(first.len_utf8());
        let (word, after) = rest.split_at(word);
        let (after, new) = whole.min_by_key(|(after, _)| after.len()).unwrap_or((after, word));
        out.push_str(new);
        rest = after;
    }
    out
}
