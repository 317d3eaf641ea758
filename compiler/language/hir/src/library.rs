//! The types that the library declares as constants, because engines implement them.

/// One of these types. Their values are compared structurally.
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
    /// The type of that name.
    pub fn named(name: &str) -> Option<Self> {
        Some(match name {
            "Map" => Self::Map,
            "Signed" => Self::Signed,
            "Digest" => Self::Digest,
            _ => return None,
        })
    }

    /// The number of types that it takes.
    pub fn arity(self) -> usize {
        match self {
            Self::Map => 2,
            Self::Signed => 1,
            Self::Digest => 0,
        }
    }
}
