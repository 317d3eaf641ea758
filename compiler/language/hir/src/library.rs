//! The types that the library declares as constants, because engines implement them.

/// A library type that engines implement. Values of these types are compared structurally.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LibraryType {
    /// `('k, 'v) Map`
    Map,
    /// `'a Signed`
    Signed,
    /// `Digest`
    Digest,
}

impl LibraryType {
    /// Returns the library type called `name`, if there is one.
    pub fn from_name(name: &str) -> Option<Self> {
        Some(match name {
            "Map" => Self::Map,
            "Signed" => Self::Signed,
            "Digest" => Self::Digest,
            _ => return None,
        })
    }

    /// Returns the number of type arguments.
    pub fn arity(self) -> usize {
        match self {
            Self::Map => 2,
            Self::Signed => 1,
            Self::Digest => 0,
        }
    }
}
