//! Values whose type is only known at run time: for traces, charts, clients and the interpreter.

use std::sync::Arc;

use crate::digest::Digest;
use crate::function::Function;
use crate::header::{Header, Tok};
use crate::loc::Loc;
use crate::signed::Signed;

mod equality;
pub mod map;
pub(crate) mod record;
#[cfg(test)]
mod tests;

use map::Map;
use record::{Fields, Record};

/// A value of any evml type.
///
/// Products are flat: a value of `A * B * C` is one tuple of three components, however it was
/// constructed. So the last component of a tuple is a tuple only if its type is opaque.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Value {
    /// `()`
    Unit,
    /// `true` or `false`
    Bool(bool),
    /// An integer. Arithmetic on it is checked.
    Int(i64),
    /// A token.
    Tok(Tok),
    /// A location.
    Loc(Loc),
    /// A string.
    Str(Arc<str>),
    /// A tuple of two components or more.
    Tuple(Arc<[Value]>),
    /// A list.
    List(Arc<[Value]>),
    /// A bag, in the order its elements were produced.
    Bag(Arc<[Value]>),
    /// The left injection.
    Inl(Arc<Value>),
    /// The right injection.
    Inr(Arc<Value>),
    /// A data constructor with its argument.
    Data(Tok, Arc<Value>),
    /// A real number, as it was written.
    Real(Arc<str>),
    /// A finite map, in the order of its keys.
    Map(Map<Value, Value>),
    /// A message.
    Msg(Arc<Msg>),
    /// A function.
    Function(Function<Value, Value>),
    /// A value with its signer.
    Signed(Signed<Value>),
    /// The digest of a value.
    Digest(Digest),
    /// A record. It is never flattened, even as the last component of a tuple.
    Record(Record),
}

/// A message as a value, in events and instructions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Msg {
    /// The header of the message.
    pub header: Header,
    /// The body of the message.
    pub body: Value,
    /// Whether a process of the specification has signed the message. Messages from outside are
    /// never authentic.
    pub authentic: bool,
}

impl Value {
    /// Creates a tuple from `components`.
    pub fn tuple(components: impl IntoIterator<Item = Value>) -> Self {
        Self::Tuple(components.into_iter().collect())
    }

    /// Creates a record with `fields` and the values in `components`, or a tuple if `fields` is
    /// `None`.
    pub fn product(fields: Option<&Fields>, components: impl IntoIterator<Item = Value>) -> Self {
        match fields {
            Some(fields) => fields.with(components),
            None => Self::tuple(components),
        }
    }

    /// The components of a tuple, or the values of a record.
    #[inline]
    pub fn components(&self) -> Option<&[Value]> {
        match self {
            Self::Tuple(components) => Some(components),
            Self::Record(record) => Some(record.values()),
            _ => None,
        }
    }

    /// Returns the components of a tuple or the values of a record as a mutable slice. They are
    /// copied first if another value shares them.
    pub fn components_mut(&mut self) -> Option<&mut [Value]> {
        match self {
            Self::Tuple(components) => Some(Arc::make_mut(components)),
            Self::Record(record) => Some(record.values_mut()),
            _ => None,
        }
    }

    /// Returns the field names if the value is a record.
    pub fn fields(&self) -> Option<Fields> {
        if let Self::Record(record) = self { Some(record.fields()) } else { None }
    }

    /// Creates a list from `elements`.
    pub fn list(elements: impl IntoIterator<Item = Value>) -> Self {
        Self::List(elements.into_iter().collect())
    }

    /// Creates a bag from `elements`.
    pub fn bag(elements: impl IntoIterator<Item = Value>) -> Self {
        Self::Bag(elements.into_iter().collect())
    }

    /// Converts a list to a bag, and clones any other value. A configuration may supply a list for
    /// a parameter of a bag type, because a TOML array represents both.
    #[must_use]
    pub fn as_bag_parameter(&self) -> Self {
        match self {
            Self::List(elements) => Self::Bag(elements.clone()),
            other => other.clone(),
        }
    }

    /// Calls `visit` with each direct child of this value, in order.
    pub fn each_inside(&self, visit: &mut dyn FnMut(&Value)) {
        match self {
            Self::Tuple(parts) | Self::List(parts) | Self::Bag(parts) => {
                parts.iter().for_each(visit);
            }
            Self::Record(record) => record.values().iter().for_each(visit),
            Self::Inl(inner) | Self::Inr(inner) | Self::Data(_, inner) => visit(inner),
            Self::Map(entries) => {
                for (key, value) in entries {
                    visit(key);
                    visit(value);
                }
            }
            Self::Msg(msg) => visit(&msg.body),
            Self::Signed(signed) => visit(signed.content()),
            Self::Unit
            | Self::Bool(_)
            | Self::Int(_)
            | Self::Tok(_)
            | Self::Loc(_)
            | Self::Str(_)
            | Self::Real(_)
            | Self::Digest(_)
            | Self::Function(_) => {}
        }
    }
}
