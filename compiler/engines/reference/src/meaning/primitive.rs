//! The primitives: functions that the library declares and that each engine implements, by name.

/// A primitive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Primitive {
    Fault,
    ListAccum,
    Reduce,
    ListInd,
    ListWalk,
    Length,
    Nth,
    FromUpto,
    MkDeq,
    BagElements,
    Identical,
    MapEmpty,
    MapFind,
    MapPut,
    MapRemove,
    MapSize,
    MapEntries,
    MapImplementation,
    SetImplementation,
    Sign,
    Signer,
    Content,
    Digest,
    Linearizable,
}

/// The primitives with their names and how many arguments they take.
const ALL: [(&str, Primitive, usize); 24] = [
    ("fault", Primitive::Fault, 1),
    ("list_accum", Primitive::ListAccum, 3),
    ("reduce", Primitive::Reduce, 3),
    ("list_ind", Primitive::ListInd, 3),
    ("list-walk", Primitive::ListWalk, 3),
    ("length", Primitive::Length, 1),
    ("nth", Primitive::Nth, 2),
    ("from-upto", Primitive::FromUpto, 2),
    ("mk-deq", Primitive::MkDeq, 1),
    ("bag-elements", Primitive::BagElements, 1),
    ("identical", Primitive::Identical, 2),
    ("map-empty", Primitive::MapEmpty, 0),
    ("map-find", Primitive::MapFind, 2),
    ("map-put", Primitive::MapPut, 3),
    ("map-remove", Primitive::MapRemove, 2),
    ("map-size", Primitive::MapSize, 1),
    ("map-entries", Primitive::MapEntries, 1),
    ("map-implementation", Primitive::MapImplementation, 1),
    ("set-implementation", Primitive::SetImplementation, 1),
    ("sign", Primitive::Sign, 2),
    ("signer", Primitive::Signer, 1),
    ("content", Primitive::Content, 1),
    ("digest", Primitive::Digest, 1),
    ("linearizable", Primitive::Linearizable, 4),
];

impl Primitive {
    /// The primitive of that name.
    pub fn from_name(name: &str) -> Option<Self> {
        ALL.iter().find(|(known, ..)| *known == name).map(|(_, primitive, _)| *primitive)
    }

    /// How many arguments it takes.
    pub fn arity(self) -> usize {
        ALL.iter().find(|(_, primitive, _)| *primitive == self).map_or(0, |(.., arity)| *arity)
    }
}
