//! The kinds of property declarations.

/// The kinds of property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum PropertyKind {
    /// Every observed value satisfies the body.
    Invariant,
    /// At every moment, the values at any two different nodes satisfy the body.
    PairInvariant,
    /// At every moment, the maps from the nodes to their values satisfy the body.
    MapInvariant,
    /// From some time on, the maps from the nodes to their values satisfy the body.
    MapConvergence,
    /// Claims nothing. A run reaches the condition if the maps from the nodes to their values
    /// satisfy the body at some moment.
    Condition,
    /// Any two values in local order satisfy the body.
    Ordering,
    /// The same statement as an ordering, for any two values.
    Consistency,
    /// From some time on, the values at all locations satisfy the body.
    Convergence,
    /// Two values in local order satisfy the body whenever an event of another class lies between
    /// them.
    Progress,
    /// An input observed at one event is remembered at every later one.
    Memory,
}

impl PropertyKind {
    /// The keyword that declares such a property.
    pub fn keyword(self) -> &'static str {
        match self {
            Self::Invariant | Self::PairInvariant | Self::MapInvariant => "invariant",
            Self::Ordering => "ordering",
            Self::Consistency => "consistency",
            Self::Convergence | Self::MapConvergence => "convergence",
            Self::Condition => "condition",
            Self::Progress => "progress",
            Self::Memory => "memory",
        }
    }

    /// Returns whether this is a global invariant, which is about the values of several nodes at
    /// one moment. A condition counts, because it is checked as the invariant that no run reaches
    /// it.
    pub fn is_global_invariant(self) -> bool {
        matches!(self, Self::PairInvariant | Self::MapInvariant | Self::Condition)
    }

    /// Whether it says what holds from some time on.
    pub fn is_convergence(self) -> bool {
        matches!(self, Self::Convergence | Self::MapConvergence)
    }

    /// Whether its head begins with `on all`.
    pub fn is_on_all(self) -> bool {
        matches!(self, Self::MapInvariant | Self::MapConvergence | Self::Condition)
    }

    /// Whether it reads the current states of the nodes that run its classes.
    pub fn is_global(self) -> bool {
        self.is_on_all() || self == Self::PairInvariant
    }
}
