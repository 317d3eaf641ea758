//! The primitives that the library declares as constants and that engines implement.

use evc_ir::Primitive;

/// A primitive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Library {
    Fault,
    ListAccum,
    Reduce,
    ListInd,
    ListWalk,
    BagElements,
    MapEmpty,
    /// `mk-deq`, `map-implementation`, `set-implementation`: return their argument.
    Given,
    /// A primitive that engines implement, too.
    Primitive(Primitive),
}

impl Library {
    /// Returns the primitive called `name`, if there is one.
    pub fn from_name(name: &str) -> Option<Self> {
        Some(match name {
            "fault" => Self::Fault,
            "list_accum" => Self::ListAccum,
            "reduce" => Self::Reduce,
            "list_ind" => Self::ListInd,
            "list-walk" => Self::ListWalk,
            "bag-elements" => Self::BagElements,
            "map-empty" => Self::MapEmpty,
            "mk-deq" | "map-implementation" | "set-implementation" => Self::Given,
            name => Self::Primitive(Primitive::from_name(name)?),
        })
    }

    /// The number of its arguments.
    pub fn arity(self) -> usize {
        match self {
            Self::Fault | Self::BagElements | Self::Given => 1,
            Self::ListAccum | Self::Reduce | Self::ListInd | Self::ListWalk => 3,
            Self::MapEmpty => 0,
            Self::Primitive(primitive) => primitive.arity(),
        }
    }
}
