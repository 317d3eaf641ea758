//! The origin of a value: which of its parts may be something other than data.

use std::collections::BTreeSet;

use evc_hir::{LocalId, Pat, PatKind};
use evc_runtime::Value;

/// The greatest length of a path. It bounds the origins of functions that nest their argument.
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
    /// An integer, a string or a token of the text.
    Literal(Value),
    Computation,
}

/// The sources of a value, each with the path to the part that it may reach. It may also reach all
/// parts of that part. All other parts are data.
///
/// A class, a list or a bag has the origin of its elements, and a map that of its entries. Any
/// other type, such as a function, has no parts.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Origin<'h>(BTreeSet<(Vec<Part<'h>>, Source)>);

impl<'h> Origin<'h> {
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
        first.inside(Part::First).or(second.inside(Part::Second))
    }

    pub(super) fn is_data(&self) -> bool {
        self.0.is_empty()
    }

    /// The literals that the value may contain; `None` if some part is computed.
    pub(super) fn literals(self) -> Option<Vec<Value>> {
        let literal = |(_, source)| match source {
            Source::Literal(value) => Some(value),
            Source::Computation => None,
        };
        self.0.into_iter().map(literal).collect()
    }

    /// The number of sources, which grows when the origin does.
    pub(super) fn size(&self) -> usize {
        self.0.len()
    }

    /// The origin of a value that has this origin or another one.
    pub(super) fn or(mut self, other: Self) -> Self {
        self.0.extend(other.0);
        self
    }

    /// The origin of a value that is made of the parts of this one in any way.
    pub(super) fn mixed(self) -> Self {
        Self(self.0.into_iter().map(|(_, source)| (Vec::new(), source)).collect())
    }

    /// The origin of a value that has this one as a part, and otherwise data.
    pub(super) fn inside(self, part: Part<'h>) -> Self {
        let longer = |(path, source): (Vec<Part<'h>>, Source)| {
            ([part].into_iter().chain(path).take(DEPTH_MAX).collect(), source)
        };
        Self(self.0.into_iter().map(longer).collect())
    }

    /// The origin of a part.
    pub(super) fn part(&self, part: Part<'_>) -> Self {
        let shorter = |(path, source): &(Vec<Part<'h>>, Source)| match path.split_first() {
            Some((first, _)) if *first != part => None,
            Some((_, rest)) => Some((rest.to_vec(), source.clone())),
            None => Some((Vec::new(), source.clone())),
        };
        Self(self.0.iter().filter_map(shorter).collect())
    }

    /// The origins of the components of a tuple. The last one has all that remain.
    pub(super) fn components(mut self, count: usize) -> Vec<Self> {
        let mut components = Vec::new();
        for _ in 1..count {
            components.push(self.part(Part::First));
            self = self.part(Part::Second);
        }
        components.push(self);
        components
    }

    /// Visits the variables of a pattern that matches the value, each with its origin.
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
                    self.part(Part::Field(name)).each_variable(pat, visit);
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
        origins.into_iter().fold(Self::data(), Self::or)
    }
}
