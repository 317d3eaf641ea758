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
    /// A record. It is one value, also as the last component of a tuple.
    Record(Record),
}

/// A message as a value, in events and instructions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Msg {
    /// Its header.
    pub header: Header,
    /// Its body.
    pub body: Value,
    /// Whether a process of the specification has signed it. Messages from outside are never
    /// authentic.
    pub authentic: bool,
}

impl Value {
    /// A tuple of those components.
    pub fn tuple(components: impl IntoIterator<Item = Value>) -> Self {
        Self::Tuple(components.into_iter().collect())
    }

    /// The record with these fields or, if there are none, the tuple of these components.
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

    /// The components, as a mutable slice. They are copied if another value shares them.
    pub fn components_mut(&mut self) -> Option<&mut [Value]> {
        match self {
            Self::Tuple(components) => Some(Arc::make_mut(components)),
            Self::Record(record) => Some(record.values_mut()),
            _ => None,
        }
    }

    /// The fields, if it is a record.
    pub fn fields(&self) -> Option<Fields> {
        if let Self::Record(record) = self { Some(record.fields()) } else { None }
    }

    /// A list of those elements.
    pub fn list(elements: impl IntoIterator<Item = Value>) -> Self {
        Self::List(elements.into_iter().collect())
    }

    /// A bag of those elements.
    pub fn bag(elements: impl IntoIterator<Item = Value>) -> Self {
        Self::Bag(elements.into_iter().collect())
    }

    /// The value for a parameter whose type is a bag. A configuration may give a list instead,
    /// because an array of TOML stands for both.
    #[must_use]
    pub fn as_bag_parameter(&self) -> Self {
        match self {
            Self::List(elements) => Self::Bag(elements.clone()),
            other => other.clone(),
        }
    }

    /// Calls `visit` with each value directly inside this one, in order.
    pub fn each_inside(&self, visit: &mut dyn FnMut(&Value)) {
        match self {
            Self::Tuple(parts) | Self::List(parts) | Self::Bag(parts) => {
                parts.iter().for_each(visit);
            }
            Self::Record(record) => record.values().iter().for_each(visit),
            Self::Inl(inner) | Self::Inr(inner) | Self::Data(_, inner) => visit(inner),
            Self::Map(entries) => entries.iter().for_each(|(key, value)| {
                visit(key);
                visit(value);
            }),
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
