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

/// The comparisons that the values of a sort have.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SortKind {
    /// They are integers whose order matters.
    Ordered,
    /// They have only equality.
    Unordered,
    /// They are not compared, like functions or bags.
    Opaque,
}

/// A parameter of a symbol.
#[derive(Clone)]
pub(crate) struct Parameter {
    pub(crate) sort: SortId,
    /// The name of the field that it stands for, if it is one.
    pub(crate) field: Option<SmolStr>,
}
