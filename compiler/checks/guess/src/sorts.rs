//! The sorts over which the variables of guesses range.

use smol_str::SmolStr;

/// The index of a sort in its vocabulary. The first sort is that of the nodes.
pub(crate) type SortId = usize;
pub(crate) const NODES: SortId = 0;

/// The values of one role and one type.
pub(crate) struct Sort {
    /// The type, as evml text.
    pub(crate) ty: String,
    pub(crate) kind: SortKind,
    /// A name that the specification gives to such values.
    pub(crate) name: SmolStr,
}

/// The comparisons that a sort supports.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SortKind {
    /// The values are integers whose order matters.
    Ordered,
    /// The values are only compared for equality.
    Unordered,
    /// The values are never compared, like functions or bags.
    Opaque,
}

/// A parameter of a symbol.
#[derive(Clone)]
pub(crate) struct Parameter {
    pub(crate) sort: SortId,
    /// The name of the record field that the parameter represents, if any.
    pub(crate) field: Option<SmolStr>,
}
