//! Amounts of processor time, memory and disk space, in the notation of Kubernetes.

use std::fmt;

use super::yaml::quoted_scalar;

/// The units of processors, each with its size.
const PROCESSORS: [(&str, f64); 2] = [("", 1.0), ("m", 1e-3)];

/// The units of bytes, each with its size.
const BYTES: [(&str, f64); 8] = [
    ("k", 1e3),
    ("M", 1e6),
    ("G", 1e9),
    ("T", 1e12),
    ("Ki", 1024.0),
    ("Mi", MIB),
    ("Gi", MIB * 1024.0),
    ("Ti", MIB * MIB),
];

const MIB: f64 = 1024.0 * 1024.0;

/// A positive number with a unit. It is displayed as a YAML scalar.
#[derive(Clone, Debug)]
pub struct Quantity {
    text: String,
    /// The number of processors or bytes.
    amount: f64,
}

/// The resources that the cluster reserves for each pod, or for each part of a search.
#[derive(Clone, Debug)]
pub struct Requests {
    /// The number of processors.
    pub cpu: Quantity,
    /// The memory.
    pub memory: Quantity,
}

impl Quantity {
    /// Parses a number of processors, such as `2` or `500m`.
    ///
    /// # Errors
    /// A message with the expected format, if `text` does not have it.
    pub fn parse_processors(text: &str) -> Result<Self, &'static str> {
        Self::parse_with_units(text, &PROCESSORS)
            .ok_or("expected a number of processors, as in `2` or `500m`")
    }

    /// Parses a size with its unit, such as `512Mi`.
    ///
    /// # Errors
    /// A message with the expected format, if `text` does not have it.
    pub fn parse_bytes(text: &str) -> Result<Self, &'static str> {
        Self::parse_with_units(text, &BYTES)
            .ok_or("expected a size with its unit, as in `512Mi` or `10Gi`")
    }

    /// Parses a positive number that is followed by one of `units`.
    fn parse_with_units(text: &str, units: &[(&str, f64)]) -> Option<Self> {
        let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
        let number: f64 = text.strip_suffix(unit)?.parse().ok()?;
        let (_, size) = units.iter().find(|(name, _)| *name == unit)?;
        (number > 0.0).then(|| Self { text: text.to_owned(), amount: number * size })
    }
}

impl fmt::Display for Quantity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&quoted_scalar(&self.text))
    }
}

impl Requests {
    /// Returns the default requests for a node.
    pub fn node_default() -> Self {
        Self::from_literals("100m", "256Mi")
    }

    /// Returns the default requests for a part of a search.
    pub fn search_default() -> Self {
        Self::from_literals("1", "2Gi")
    }

    fn from_literals(cpu: &str, memory: &str) -> Self {
        let cpu = Quantity::parse_processors(cpu).expect("it is a number of processors");
        Self { cpu, memory: Quantity::parse_bytes(memory).expect("it is a size") }
    }

    /// The number of processors, rounded up.
    pub(super) fn processors(&self) -> u64 {
        self.cpu.amount.ceil() as u64
    }

    /// The memory in MiB, rounded up.
    pub(super) fn mebibytes(&self) -> u64 {
        (self.memory.amount / MIB).ceil() as u64
    }
}
