//! States in the form in which nodes store them on disk.

use crate::datum::Datum;
use crate::rust_type::labelled;
use crate::schema::other_types;
use crate::upgrade::{Codec, Description};
use crate::wire::{Reader, WireError};

/// The beginning of the line of a shape that has the Rust types.
const TYPES: &str = "types ";

/// The Rust types in the shape of a state, if it has any.
pub fn rust_types(shape: &[String]) -> Option<&str> {
    shape.last()?.strip_prefix(TYPES).filter(|types| types.starts_with('('))
}

/// The description of the stored states of a process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Storage {
    /// A digest of everything that determines what the process does at an event, except its
    /// parameters; 0 if it is unknown.
    pub behaviour: u128,
    /// The parts of a state, each with its type; or why states cannot be stored.
    pub shape: Result<Vec<String>, String>,
    /// The version of the specification and the names of the parts, for other versions. Modules of
    /// an older evc have none.
    pub description: Option<Description>,
}

impl Storage {
    /// The description for processes that do not describe their states, such as those of modules
    /// that an older evc has generated.
    pub fn unknown() -> Self {
        let why = "an older version of evc has generated its module";
        Self::none(0, why)
    }

    /// The states of a generated process with these parts.
    pub fn new(behaviour: u128, parts: &[&str]) -> Self {
        let shape = Ok(parts.iter().map(|part| (*part).to_owned()).collect());
        Self { behaviour, shape, description: None }
    }

    /// The description for a module with type parameters, `Types`, a tuple.
    pub fn typed<Types: 'static>(behaviour: u128, parts: &[&str]) -> Self {
        let mut storage = Self::new(behaviour, parts);
        // Other types than `Value` have their own bytes.
        if let (Ok(shape), Some(types)) = (&mut storage.shape, other_types::<Types>()) {
            shape.push(format!("{TYPES}{types}"));
        }
        storage
    }

    /// The description of states that cannot be stored.
    pub fn none(behaviour: u128, why: &str) -> Self {
        Self { behaviour, shape: Err(why.to_owned()), description: None }
    }

    /// Adds the lines of a description, and the codecs of the module's type parameters.
    #[must_use]
    pub fn described(mut self, lines: &[&str], codecs: &[Codec]) -> Self {
        let named: Vec<_> = codecs.iter().flat_map(Codec::rust_types).collect();
        let last = self.shape.iter_mut().flatten().last();
        if let Some(line) = last.filter(|line| line.starts_with(TYPES)) {
            *line = labelled(line, &named);
        }
        Self { description: Some(Description::new(lines, codecs)), ..self }
    }
}

/// A part of a state that can be stored.
pub trait Saved {
    /// Appends its bytes.
    fn save(&self, out: &mut Vec<u8>);
}

/// A part of a state that can be read without knowing the rest.
pub trait Loaded: Sized {
    /// Reads it.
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

/// Appends the parts of a state.
pub fn save<const COUNT: usize>(parts: [&dyn Saved; COUNT], out: &mut Vec<u8>) {
    parts.into_iter().for_each(|part| part.save(out));
}

/// Reads a part of a state.
///
/// # Errors
/// If the bytes are not of its type.
pub fn load<T: Loaded>(input: &mut Reader<'_>) -> Result<T, WireError> {
    T::load(input)
}
