//! Amounts of processor time, memory and disk space, in the notation of Kubernetes.

use std::fmt;

use super::yaml::quoted;

/// The units of bytes.
const BYTES: [&str; 8] = ["k", "M", "G", "T", "Ki", "Mi", "Gi", "Ti"];

/// A positive number with a unit. It is displayed as a scalar of YAML.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quantity(String);

/// The resources that the cluster reserves for each pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Requests {
    /// The number of processors.
    pub cpu: Quantity,
    /// The memory.
    pub memory: Quantity,
}

impl Quantity {
    /// Reads a number of processors.
    ///
    /// # Errors
    /// What was expected.
    pub fn processors(text: &str) -> Result<Self, &'static str> {
        Self::read(text, &["", "m"]).ok_or("expected a number of processors, as in `2` or `500m`")
    }

    /// Reads a number of bytes.
    ///
    /// # Errors
    /// What was expected.
    pub fn bytes(text: &str) -> Result<Self, &'static str> {
        Self::read(text, &BYTES).ok_or("expected a size with its unit, as in `512Mi` or `10Gi`")
    }

    fn read(text: &str, units: &[&str]) -> Option<Self> {
        let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
        let number: f64 = text.strip_suffix(unit)?.parse().ok()?;
        (number > 0.0 && units.contains(&unit)).then(|| Self(text.to_owned()))
    }
}

impl fmt::Display for Quantity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&quoted(&self.0))
    }
}

impl Requests {
    /// The default for a node.
    pub fn of_node() -> Self {
        Self { cpu: Quantity("100m".to_owned()), memory: Quantity("256Mi".to_owned()) }
    }

    /// The default for a part of a search.
    pub fn of_search() -> Self {
        Self { cpu: Quantity("1".to_owned()), memory: Quantity("2Gi".to_owned()) }
    }
}
