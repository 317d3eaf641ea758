//! Selections of the fields of a record.

/// The parts of a value that a claim reads. A search observes only these, so that a change of any
/// other field is no new observation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Selection {
    /// No part is read. An observation contains the unit value instead.
    Nothing,
    /// The whole value.
    Whole,
    /// One selection for each field of a record.
    Fields(Vec<Selection>),
}

impl Selection {
    /// Adds the parts of another selection of the same type.
    pub fn extend(&mut self, other: Self) {
        match (self, other) {
            (Self::Whole, _) | (_, Self::Nothing) => {}
            (Self::Fields(fields), Self::Fields(other)) => {
                for (field, other) in fields.iter_mut().zip(other) {
                    field.extend(other);
                }
            }
            (this, other) => *this = other,
        }
    }
}
