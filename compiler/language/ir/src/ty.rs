//! The types of the IR, which have no type variables.

use std::fmt;
use std::sync::Arc;

use smol_str::SmolStr;

/// A type without variables. Products are flat: until abstract types are revealed, the last
/// component of a tuple is never a tuple.
/// Every expression has a type, so copies of a type share their parts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Ty {
    /// The type of `()`.
    Unit,
    /// Booleans.
    Bool,
    /// Integers of 64 bits with checked arithmetic.
    Int,
    /// Real numbers, as written; there is no arithmetic on them.
    Real,
    /// Strings.
    Str,
    /// Tokens.
    Tok,
    /// Locations.
    Loc,
    /// Messages with their headers.
    Msg,
    /// Digests of values.
    Digest,
    /// Values with the locations that signed them.
    Signed(Arc<Ty>),
    /// Tuples of two components or more.
    Tuple(Arc<[Ty]>),
    /// Records: the names of their fields, and the type of each. A record is built and destructured
    /// like a tuple, but it may have just one field, and its last field may be a tuple.
    Record(Arc<[SmolStr]>, Arc<[Ty]>),
    /// Lists.
    List(Arc<Ty>),
    /// Bags.
    Bag(Arc<Ty>),
    /// Finite maps, ordered by the structure of their keys.
    Map(Arc<Ty>, Arc<Ty>),
    /// Disjoint unions.
    Sum(Arc<Ty>, Arc<Ty>),
    /// Functions.
    Function(Arc<Ty>, Arc<Ty>),
    /// A type that the system [declares](crate::TypeDef).
    Named(SmolStr),
}

impl Ty {
    /// Returns the product of `components`, flattened on the right: `A * (B * C)` becomes
    /// `A * B * C`. A single component is returned unchanged.
    pub fn product(mut components: Vec<Ty>) -> Self {
        if let Some(Self::Tuple(tail)) = components.last() {
            let tail = Arc::clone(tail);
            components.pop();
            components.extend(tail.iter().cloned());
        }
        match <[Ty; 1]>::try_from(components) {
            Ok([only]) => only,
            Err(components) => Self::Tuple(components.into()),
        }
    }

    /// The type of instructions: a delay in milliseconds, a destination and a message.
    pub fn instruction() -> Self {
        Self::Tuple([Self::Int, Self::Loc, Self::Msg].into())
    }

    /// Returns the type of curried functions with the argument types `from` and the result type
    /// `to`.
    pub fn curried_function(
        from: impl IntoIterator<Item = Ty, IntoIter: DoubleEndedIterator>,
        to: Ty,
    ) -> Self {
        from.into_iter().rev().fold(to, |to, from| Self::Function(from.into(), to.into()))
    }

    /// Returns the types of the components of a tuple, or of the fields of a record.
    pub fn components(&self) -> Option<&[Ty]> {
        match self {
            Self::Tuple(types) | Self::Record(_, types) => Some(types),
            _ => None,
        }
    }

    /// Returns the names of the fields, if this is a record type.
    pub fn field_names(&self) -> Option<&[SmolStr]> {
        if let Self::Record(fields, _) = self { Some(fields) } else { None }
    }

    /// Returns the element type, if this is a list or bag type.
    pub fn element_type(&self) -> Option<&Ty> {
        match self {
            Self::List(element) | Self::Bag(element) => Some(element),
            _ => None,
        }
    }

    /// Returns whether the two types are clones of the same compound type, and so share their
    /// parts. Unlike equality, this distinguishes a specification's `Ballot` from its other pairs
    /// of integers.
    pub fn is_copy_of(&self, other: &Self) -> bool {
        let shares_parts = match (self.parts().first(), other.parts().first()) {
            (Some(own), Some(theirs)) => std::ptr::eq(*own, *theirs),
            _ => false,
        };
        shares_parts && self == other
    }

    /// Returns the types that this type is directly built from, such as the key and value types of
    /// a map.
    pub fn parts(&self) -> Vec<&Ty> {
        match self {
            Self::Unit
            | Self::Bool
            | Self::Int
            | Self::Real
            | Self::Str
            | Self::Tok
            | Self::Loc
            | Self::Msg
            | Self::Digest
            | Self::Named(_) => Vec::new(),
            Self::Tuple(types) | Self::Record(_, types) => types.iter().collect(),
            Self::List(part) | Self::Bag(part) | Self::Signed(part) => vec![part],
            Self::Map(a, b) | Self::Sum(a, b) | Self::Function(a, b) => vec![a, b],
        }
    }

    /// Whether values of the type can be compared, sent and printed: no visible part of it is a
    /// function type.
    pub fn is_data(&self) -> bool {
        !matches!(self, Self::Function(..)) && self.parts().into_iter().all(Self::is_data)
    }

    /// Returns whether values of the type have a fixed size and own no heap memory, so that they
    /// can be copied bit by bit.
    pub fn is_plain(&self) -> bool {
        match self {
            Self::Unit | Self::Bool | Self::Int | Self::Loc => true,
            Self::Tuple(parts) | Self::Record(_, parts) => parts.iter().all(Self::is_plain),
            Self::Sum(left, right) => left.is_plain() && right.is_plain(),
            Self::Str | Self::Tok | Self::List(_) | Self::Bag(_) | Self::Function(..) => false,
            Self::Real | Self::Msg | Self::Map(..) | Self::Named(_) => false,
            Self::Signed(_) | Self::Digest => false,
        }
    }

    /// Returns whether this is a record type that cannot be copied bit by bit.
    pub fn is_large_record(&self) -> bool {
        self.field_names().is_some() && !self.is_plain()
    }

    /// Returns whether this is a tuple type that contains a list, a bag or a large record. The
    /// result is `false` if its last component is a tuple, because the interpreter has no separate
    /// value for that component.
    pub fn is_large_tuple(&self) -> bool {
        let Self::Tuple(parts) = self else { return false };
        let is_large = |part: &Self| {
            part.element_type().is_some() || part.is_large_record() || part.is_large_tuple()
        };
        parts.iter().any(is_large) && !matches!(parts.last(), Some(Self::Tuple(_)))
    }

    /// Returns whether this is the type of a list or a bag of instructions.
    pub fn is_instructions(&self) -> bool {
        let Some(Self::Tuple(parts)) = self.element_type() else { return false };
        **parts == [Self::Int, Self::Loc, Self::Msg]
    }

    /// If this is the type of a *step*, a pair of a large record and instructions, returns the type
    /// of the record.
    pub fn state_of_step(&self) -> Option<&Ty> {
        let Self::Tuple(parts) = self else { return None };
        let [state, sent] = &parts[..] else { return None };
        (state.is_large_record() && sent.is_instructions()).then_some(state)
    }

    /// Writes the type in evml syntax, in parentheses if it binds less tightly than the precedence
    /// level `at`.
    fn write_at_level(&self, f: &mut fmt::Formatter<'_>, at: u8) -> fmt::Result {
        let level = match self {
            Self::Function(..) => 0,
            Self::Sum(..) => 1,
            Self::Tuple(_) => 2,
            _ => 3,
        };
        if level < at {
            f.write_str("(")?;
        }
        match self {
            Self::Unit => f.write_str("Unit")?,
            Self::Bool => f.write_str("Bool")?,
            Self::Int => f.write_str("Int")?,
            Self::Real => f.write_str("Real")?,
            Self::Str => f.write_str("String")?,
            Self::Tok => f.write_str("Tok")?,
            Self::Loc => f.write_str("Loc")?,
            Self::Msg => f.write_str("Msg")?,
            Self::Digest => f.write_str("Digest")?,
            Self::Named(name) => f.write_str(name)?,
            Self::Tuple(components) => {
                for (i, component) in components.iter().enumerate() {
                    if i > 0 {
                        f.write_str(" * ")?;
                    }
                    component.write_at_level(f, 3)?;
                }
            }
            Self::Record(fields, types) => {
                for (at, (field, ty)) in fields.iter().zip(types.iter()).enumerate() {
                    write!(f, "{}{field} : {ty}", if at == 0 { "{" } else { "; " })?;
                }
                f.write_str("}")?;
            }
            Self::List(element) => {
                element.write_at_level(f, 3)?;
                f.write_str(" List")?;
            }
            Self::Bag(element) => {
                element.write_at_level(f, 3)?;
                f.write_str(" Bag")?;
            }
            Self::Signed(content) => {
                content.write_at_level(f, 3)?;
                f.write_str(" Signed")?;
            }
            Self::Map(key, value) => write!(f, "({key}, {value}) Map")?,
            Self::Sum(left, right) => {
                left.write_at_level(f, 2)?;
                f.write_str(" + ")?;
                right.write_at_level(f, 2)?;
            }
            Self::Function(from, to) => {
                from.write_at_level(f, 1)?;
                f.write_str(" -> ")?;
                to.write_at_level(f, 0)?;
            }
        }
        if level < at { f.write_str(")") } else { Ok(()) }
    }
}

impl fmt::Display for Ty {
    /// Writes the type in evml syntax.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write_at_level(f, 0)
    }
}
