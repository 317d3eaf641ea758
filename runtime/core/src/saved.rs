//! States in the form in which nodes store them on disk.

use crate::datum::Datum;
use crate::rust_type::paths_to_labels;
use crate::schema::non_value_type_paths;
use crate::upgrade::{Codec, Description};
use crate::wire::{Reader, WireError};

/// The prefix of the line that lists the Rust types in the shape of a stored state.
const TYPES: &str = "types ";

/// Returns the tuple of Rust types from the last line of a stored state's `shape`, if that line
/// lists them.
pub fn rust_types(shape: &[String]) -> Option<&str> {
    shape.last()?.strip_prefix(TYPES).filter(|types| types.starts_with('('))
}

/// Describes the format in which the state of a process is stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Storage {
    /// A digest of everything that determines what the process does at an event, except its
    /// parameters; 0 if it is unknown.
    pub behaviour: u128,
    /// The parts of a state, each with its type, or else the reason why states cannot be stored.
    pub shape: Result<Vec<String>, String>,
    /// The version of the specification and the names of the state's parts, which upgrades use.
    pub description: Option<Description>,
}

impl Storage {
    /// Returns the `Storage` for a process that does not describe its state.
    pub fn unknown() -> Self {
        Self::none(0, "its process does not describe its state")
    }

    /// Describes a generated process whose stored state consists of `parts`.
    pub fn new(behaviour: u128, parts: &[&str]) -> Self {
        let shape = Ok(parts.iter().map(|part| (*part).to_owned()).collect());
        Self { behaviour, shape, description: None }
    }

    /// Like `new`, but for a module with type parameters. `Types` is the tuple of the Rust types
    /// that instantiate them.
    pub fn typed<Types: 'static>(behaviour: u128, parts: &[&str]) -> Self {
        let mut storage = Self::new(behaviour, parts);
        // Each type other than `Value` has its own encoding, so the shape must name it.
        if let (Ok(shape), Some(types)) = (&mut storage.shape, non_value_type_paths::<Types>()) {
            shape.push(format!("{TYPES}{types}"));
        }
        storage
    }

    /// Describes a process whose state cannot be stored, for the reason `why`.
    pub fn none(behaviour: u128, why: &str) -> Self {
        Self { behaviour, shape: Err(why.to_owned()), description: None }
    }

    /// Adds the description for upgrades, from its `lines` and the `codecs` of the module's type
    /// parameters.
    #[must_use]
    pub fn described(mut self, lines: &[&str], codecs: &[Codec]) -> Self {
        let named: Vec<_> = codecs.iter().flat_map(Codec::rust_types).collect();
        let last = self.shape.iter_mut().flatten().last();
        if let Some(line) = last.filter(|line| line.starts_with(TYPES)) {
            *line = paths_to_labels(line, &named);
        }
        Self { description: Some(Description::new(lines, codecs)), ..self }
    }
}

/// A part of a state that can be stored.
pub trait Saved {
    /// Appends the encoding of this part to `out`.
    fn save(&self, out: &mut Vec<u8>);
}

/// A part of a state that can be decoded independently of the other parts.
pub trait Loaded: Sized {
    /// Decodes the part from `input`.
    ///
    /// # Errors
    /// If the bytes are not of this type.
    fn load(input: &mut Reader<'_>) -> Result<Self, WireError>;
}

impl<T: Datum> Saved for T {
    fn save(&self, out: &mut Vec<u8>) {
        self.encode(out);
    }
}

impl<T: Datum> Loaded for T {
    fn load(input: &mut Reader<'_>) -> Result<Self, WireError> {
        T::decode(input)
    }
}

/// Appends the encoding of each of a state's `parts` to `out`.
pub fn save<const COUNT: usize>(parts: [&dyn Saved; COUNT], out: &mut Vec<u8>) {
    for part in parts {
        part.save(out);
    }
}

/// Reads a part of a state.
///
/// # Errors
/// If the bytes are not of its type.
pub fn load<T: Loaded>(input: &mut Reader<'_>) -> Result<T, WireError> {
    T::load(input)
}
