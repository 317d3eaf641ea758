//! The identities of the Rust types that stand for type parameters of a specification.
//!
//! Tables of messages and descriptions of states identify such a type by its *label*: its path,
//! followed by `@` and its version unless that is 1. Programs of an older evc know nothing else. A
//! type may also have a *name*, which stays when the type moves to another module. Before two texts
//! are compared, the labels in one are replaced by the other's labels of the same names.

use std::collections::BTreeMap;

#[cfg(test)]
mod tests;

/// The paths of the runtime's own types that have moved, each with its label.
const MOVED: [(&str, &str); 1] = [("evc_runtime::value::map::Map", "evc_runtime::map::Map")];

/// The greatest length in bytes of a label that is read. It limits the time for a translation.
const LABEL_BYTES_MAX: usize = 4096;

/// A Rust type with a name or a version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RustType {
    /// Its path, as [`std::any::type_name`] gives it.
    pub path: &'static str,
    /// Its [name](crate::Datum::TYPE_NAME).
    pub name: Option<&'static str>,
    /// Its [version](crate::Datum::TYPE_VERSION).
    pub version: u32,
}

impl RustType {
    /// Its label. A name that is a path replaces the present path.
    fn label(&self) -> String {
        let path = self.name.filter(|name| name.contains("::")).unwrap_or(self.path);
        self.versioned(&replaced(path, &MOVED))
    }

    fn versioned(&self, text: &str) -> String {
        match self.version {
            1 => text.to_owned(),
            version => format!("{text}@{version}"),
        }
    }
}

/// The text of a Rust type, with labels for the paths of `types`.
pub(crate) fn labelled(text: &str, types: &[RustType]) -> String {
    let labels: Vec<String> = types.iter().map(RustType::label).collect();
    let pairs = types.iter().zip(&labels).map(|(ty, label)| (ty.path, label.as_str()));
    replaced(text, &pairs.chain(MOVED).collect::<Vec<_>>())
}

/// The names of the Rust types of a program, with their versions, by their labels.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TypeNames(BTreeMap<String, String>);

impl TypeNames {
    /// The names of those types that have one.
    pub fn of(types: &[RustType]) -> Self {
        Self(types.iter().filter_map(|ty| Some((ty.label(), ty.versioned(ty.name?)))).collect())
    }

    /// Whether no type has a name.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the names for labels that have none here.
    pub fn include(&mut self, other: &Self) {
        for (label, name) in &other.0 {
            self.0.entry(label.clone()).or_insert_with(|| name.clone());
        }
    }

    /// A text of this program with the labels of another program.
    pub fn translate(&self, text: &str, to: &Self) -> String {
        let pairs = to.0.values().filter_map(|name| Some((self.label(name)?, to.label(name)?)));
        replaced(text, &pairs.chain(MOVED).collect::<Vec<_>>())
    }

    /// The label with a name, if there is exactly one.
    fn label(&self, name: &str) -> Option<&str> {
        let mut labels = self.0.iter().filter(|(_, known)| *known == name);
        labels.next().filter(|_| labels.next().is_none()).map(|(label, _)| label.as_str())
    }

    /// A line `LABEL = NAME` for each type.
    pub(crate) fn text(&self) -> String {
        self.0.iter().map(|(label, name)| format!("{label} = {name}\n")).collect()
    }

    /// Reads such lines; `None` if one is malformed.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let entry = |line: &str| {
            let (label, name) = line.split_once(" = ")?;
            let has_length = (1..=LABEL_BYTES_MAX).contains(&label.len());
            has_length.then(|| (label.to_owned(), name.to_owned()))
        };
        text.lines().map(entry).collect::<Option<_>>().map(Self)
    }
}

/// A text in which whole labels are replaced, the longest first.
fn replaced(text: &str, pairs: &[(&str, &str)]) -> String {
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
