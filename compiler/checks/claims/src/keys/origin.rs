//! The origin of a value, which says which of its parts may be literals or computed, rather than
//! data from messages and parameters.

use std::collections::BTreeSet;

use evc_hir::{LocalId, Pat, PatKind};
use evc_runtime::Value;

/// The maximum length of a path to a part. It keeps origins finite for functions that nest their
/// argument.
const DEPTH_MAX: usize = 8;

/// A component of a pair or of a record. Longer tuples are pairs that are nested to the right.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Part<'h> {
    First,
    Second,
    Field(&'h str),
}

/// A source of values that may occur in no message.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    /// An integer, string or token literal in the specification.
    Literal(Value),
    Computation,
}

/// The literals and computations that may reach a value, each with the path to the part that it may
/// reach. It may also reach anything inside that part. All other parts are data from messages and
/// parameters.
///
/// A class, a list or a bag has the origin of its elements, and a map has the origin of its
/// entries. Any other type, such as a function, has no parts.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Origin<'h>(BTreeSet<(Vec<Part<'h>>, Source)>);

impl<'h> Origin<'h> {
    /// Returns the origin of a value that comes only from messages and parameters.
    pub(super) fn data() -> Self {
        Self::default()
    }

    pub(super) fn computed() -> Self {
        Self([(Vec::new(), Source::Computation)].into())
    }

    pub(super) fn literal(value: Value) -> Self {
        Self([(Vec::new(), Source::Literal(value))].into())
    }

    pub(super) fn pair(first: Self, second: Self) -> Self {
        first.nested_in(Part::First).union(second.nested_in(Part::Second))
    }

    pub(super) fn is_data(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the literals that the value may contain, or `None` if some part may be computed.
    pub(super) fn into_literals(self) -> Option<Vec<Value>> {
        let literal = |(_, source)| match source {
            Source::Literal(value) => Some(value),
            Source::Computation => None,
        };
        self.0.into_iter().map(literal).collect()
    }

    /// Returns the number of sources, which grows whenever the origin does.
    pub(super) fn source_count(&self) -> usize {
        self.0.len()
    }

    /// Returns the origin of a value that has either this origin or `other`.
    pub(super) fn union(mut self, other: Self) -> Self {
        self.0.extend(other.0);
        self
    }

    /// Returns the origin of a value in which any source of this origin may reach any part.
    pub(super) fn mixed(self) -> Self {
        Self(self.0.into_iter().map(|(_, source)| (Vec::new(), source)).collect())
    }

    /// Returns the origin of a value whose `part` has this origin, and whose other parts are data.
    pub(super) fn nested_in(self, part: Part<'h>) -> Self {
        let longer = |(path, source): (Vec<Part<'h>>, Source)| {
            ([part].into_iter().chain(path).take(DEPTH_MAX).collect(), source)
        };
        Self(self.0.into_iter().map(longer).collect())
    }

    /// Returns the origin of the given `part` of the value.
    pub(super) fn select_part(&self, part: Part<'_>) -> Self {
        let shorter = |(path, source): &(Vec<Part<'h>>, Source)| match path.split_first() {
            Some((first, _)) if *first != part => None,
            Some((_, rest)) => Some((rest.to_vec(), source.clone())),
            None => Some((Vec::new(), source.clone())),
        };
        Self(self.0.iter().filter_map(shorter).collect())
    }

    /// Returns the origins of the `count` components of a tuple. The last component covers the rest
    /// of the tuple.
    pub(super) fn components(mut self, count: usize) -> Vec<Self> {
        let mut components = Vec::new();
        for _ in 1..count {
            components.push(self.select_part(Part::First));
            self = self.select_part(Part::Second);
        }
        components.push(self);
        components
    }

    /// Matches `pat` against a value of this origin, and calls `visit` with each variable and its
    /// origin.
    pub(super) fn each_variable(self, pat: &Pat, visit: &mut dyn FnMut(LocalId, Self)) {
        match &pat.kind {
            PatKind::Var(id) => visit(*id, self),
            PatKind::Tuple(pats) => {
                for (pat, origin) in pats.iter().zip(self.components(pats.len())) {
                    origin.each_variable(pat, visit);
                }
            }
            PatKind::Record(fields) => {
                for (name, pat) in fields {
                    self.select_part(Part::Field(name)).each_variable(pat, visit);
                }
            }
            PatKind::Cons(first, rest) => {
                self.clone().each_variable(first, visit);
                self.each_variable(rest, visit);
            }
            PatKind::Inl(inner) | PatKind::Inr(inner) | PatKind::Constructor(_, _, inner) => {
                self.mixed().each_variable(inner, visit);
            }
            PatKind::Wild
            | PatKind::Unit
            | PatKind::Int(_)
            | PatKind::Bool(_)
            | PatKind::Str(_)
            | PatKind::Tok(_)
            | PatKind::Nil => {}
        }
    }
}

impl FromIterator<Self> for Origin<'_> {
    fn from_iter<T: IntoIterator<Item = Self>>(origins: T) -> Self {
        origins.into_iter().fold(Self::data(), Self::union)
    }
}
