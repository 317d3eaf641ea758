//! The Rust types that stand for evml types in generated code.
//!
//! A [`Datum`] converts to two other forms: the [`Value`] that traces and charts show, and the
//! bytes on the wire (see [`wire`]). Tuples are flat in both, as in [`Value`].

use std::any::type_name;
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

use crate::header::Tok;
use crate::loc::Loc;
use crate::rust_type::RustType;
use crate::value::Value;
use crate::wire::{self, Reader, WireError};

pub(crate) mod any;
mod bag;
pub mod canonical;
mod map;
mod real;
mod signed;
#[cfg(test)]
mod tests;

pub use crate::sum::Sum;
pub use bag::Bag;
use canonical::{Visit, each_signed};
pub use real::Real;

/// A Rust type that stands for an evml type.
pub trait Datum: Clone + Eq + Ord + Hash + Debug + Send + Sync + 'static {
    /// The name by which data folders and peers recognise the type after it has moved to another
    /// module. Without a name, they know only its path.
    ///
    /// They learn the name when a program with it runs. A type that has moved before that takes its
    /// old path as its name.
    const TYPE_NAME: Option<&'static str> = None;

    /// The version of the wire form. Increase it when the bytes change, or their meaning: nodes
    /// refuse folders and peers with another version.
    const TYPE_VERSION: u32 = 1;

    /// The types with a name or a version in this one. A container lists those of its elements.
    fn rust_types() -> Vec<RustType> {
        let path = type_name::<Self>();
        let own = RustType { path, name: Self::TYPE_NAME, version: Self::TYPE_VERSION };
        if own.name.is_some() || own.version != 1 { vec![own] } else { Vec::new() }
    }

    /// Converts it to a value.
    fn to_value(&self) -> Value;

    /// Converts `value`, if it is of this type.
    fn from_value(value: &Value) -> Option<Self>;

    /// Appends the wire form.
    fn encode(&self, out: &mut Vec<u8>);

    /// Reads the wire form.
    ///
    /// # Errors
    /// If the bytes are not of this type. Never panics.
    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError>;

    /// Calls `visit` with each signed value in it, as [`each_signed`] does.
    fn each_signed(&self, visit: &mut Visit<'_>) {
        each_signed(&self.to_value(), visit);
    }
}

impl Datum for () {
    fn to_value(&self) -> Value {
        Value::Unit
    }

    fn from_value(value: &Value) -> Option<Self> {
        matches!(value, Value::Unit).then_some(())
    }

    fn encode(&self, _: &mut Vec<u8>) {}

    fn decode(_: &mut Reader<'_>) -> Result<Self, WireError> {
        Ok(())
    }

    fn each_signed(&self, _: &mut Visit<'_>) {}
}

impl Datum for bool {
    fn to_value(&self) -> Value {
        Value::Bool(*self)
    }

    fn from_value(value: &Value) -> Option<Self> {
        if let Value::Bool(truth) = value { Some(*truth) } else { None }
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_bool(*self, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        input.take_bool()
    }

    fn each_signed(&self, _: &mut Visit<'_>) {}
}

impl Datum for i64 {
    fn to_value(&self) -> Value {
        Value::Int(*self)
    }

    fn from_value(value: &Value) -> Option<Self> {
        if let Value::Int(integer) = value { Some(*integer) } else { None }
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_i64(*self, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        input.take_i64()
    }

    fn each_signed(&self, _: &mut Visit<'_>) {}
}

impl Datum for Loc {
    fn to_value(&self) -> Value {
        Value::Loc(*self)
    }

    fn from_value(value: &Value) -> Option<Self> {
        if let Value::Loc(loc) = value { Some(*loc) } else { None }
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_loc(*self, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        input.take_loc()
    }

    fn each_signed(&self, _: &mut Visit<'_>) {}
}

impl Datum for Tok {
    fn to_value(&self) -> Value {
        Value::Tok(self.clone())
    }

    fn from_value(value: &Value) -> Option<Self> {
        if let Value::Tok(token) = value { Some(token.clone()) } else { None }
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_str(self.as_str(), out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        input.take_str().map(Self::new)
    }

    fn each_signed(&self, _: &mut Visit<'_>) {}
}

impl Datum for Arc<str> {
    fn to_value(&self) -> Value {
        Value::Str(Self::clone(self))
    }

    fn from_value(value: &Value) -> Option<Self> {
        if let Value::Str(text) = value { Some(Self::clone(text)) } else { None }
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_str(self, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        input.take_str().map(Self::from)
    }

    fn each_signed(&self, _: &mut Visit<'_>) {}
}

impl Datum for String {
    fn to_value(&self) -> Value {
        Value::Str(self.as_str().into())
    }

    fn from_value(value: &Value) -> Option<Self> {
        if let Value::Str(text) = value { Some((&**text).into()) } else { None }
    }

    fn encode(&self, out: &mut Vec<u8>) {
        wire::put_str(self, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        input.take_str().map(Self::from)
    }

    fn each_signed(&self, _: &mut Visit<'_>) {}
}

/// A box makes recursive data finite in size; it changes neither the value nor the bytes.
impl<T: Datum> Datum for Box<T> {
    fn rust_types() -> Vec<RustType> {
        T::rust_types()
    }

    fn to_value(&self) -> Value {
        (**self).to_value()
    }

    fn from_value(value: &Value) -> Option<Self> {
        T::from_value(value).map(Self::new)
    }

    fn encode(&self, out: &mut Vec<u8>) {
        (**self).encode(out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        T::decode(input).map(Self::new)
    }

    fn each_signed(&self, visit: &mut Visit<'_>) {
        (**self).each_signed(visit);
    }
}

/// A list of evml.
impl<T: Datum> Datum for Vec<T> {
    fn rust_types() -> Vec<RustType> {
        T::rust_types()
    }

    fn to_value(&self) -> Value {
        Value::list(self.iter().map(T::to_value))
    }

    fn from_value(value: &Value) -> Option<Self> {
        let Value::List(elements) = value else { return None };
        elements.iter().map(T::from_value).collect()
    }

    fn encode(&self, out: &mut Vec<u8>) {
        encode_all(self, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        decode_all(input)
    }

    fn each_signed(&self, visit: &mut Visit<'_>) {
        self.iter().for_each(|element| element.each_signed(visit));
    }
}

impl<T: Datum> Datum for Bag<T> {
    fn rust_types() -> Vec<RustType> {
        T::rust_types()
    }

    fn to_value(&self) -> Value {
        Value::bag(self.iter().map(T::to_value))
    }

    fn from_value(value: &Value) -> Option<Self> {
        let Value::Bag(elements) = value else { return None };
        elements.iter().map(T::from_value).collect()
    }

    fn encode(&self, out: &mut Vec<u8>) {
        encode_all(self, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        decode_all(input).map(Self::from)
    }

    fn each_signed(&self, visit: &mut Visit<'_>) {
        self.iter().for_each(|element| element.each_signed(visit));
    }
}

impl<A: Datum, B: Datum> Datum for Sum<A, B> {
    fn rust_types() -> Vec<RustType> {
        [A::rust_types(), B::rust_types()].concat()
    }

    fn to_value(&self) -> Value {
        match self {
            Self::Inl(left) => Value::Inl(Arc::new(left.to_value())),
            Self::Inr(right) => Value::Inr(Arc::new(right.to_value())),
        }
    }

    fn from_value(value: &Value) -> Option<Self> {
        match value {
            Value::Inl(left) => A::from_value(left).map(Self::Inl),
            Value::Inr(right) => B::from_value(right).map(Self::Inr),
            _ => None,
        }
    }

    fn encode(&self, out: &mut Vec<u8>) {
        match self {
            Self::Inl(left) => {
                wire::put_variant(0, out);
                left.encode(out);
            }
            Self::Inr(right) => {
                wire::put_variant(1, out);
                right.encode(out);
            }
        }
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        match input.take_variant()? {
            0 => A::decode(input).map(Self::Inl),
            1 => B::decode(input).map(Self::Inr),
            variant => Err(WireError::UnknownVariant(variant)),
        }
    }

    fn each_signed(&self, visit: &mut Visit<'_>) {
        match self {
            Self::Inl(left) => left.each_signed(visit),
            Self::Inr(right) => right.each_signed(visit),
        }
    }
}

fn encode_all<T: Datum>(elements: &[T], out: &mut Vec<u8>) {
    wire::put_len(elements.len(), out);
    for element in elements {
        element.encode(out);
    }
}

fn decode_all<T: Datum>(input: &mut Reader<'_>) -> Result<Vec<T>, WireError> {
    let length = input.take_len()?;
    let mut elements = Vec::with_capacity(input.capacity::<T>(length));
    for _ in 0..length {
        elements.push(T::decode(input)?);
    }
    Ok(elements)
}

/// Rust cannot abstract over tuples of any length without a macro.
macro_rules! tuples {
    ($($Part:ident $part:ident),+) => {
        impl<$($Part: Datum),+> Datum for ($($Part,)+) {
            fn rust_types() -> Vec<RustType> {
                [$($Part::rust_types()),+].concat()
            }

            fn to_value(&self) -> Value {
                let ($($part,)+) = self;
                Value::tuple([$($part.to_value()),+])
            }

            fn from_value(value: &Value) -> Option<Self> {
                let Value::Tuple(components) = value else { return None };
                let mut components = components.iter();
                let tuple = ($($Part::from_value(components.next()?)?,)+);
                components.next().is_none().then_some(tuple)
            }

            fn encode(&self, out: &mut Vec<u8>) {
                let ($($part,)+) = self;
                $($part.encode(out);)+
            }

            fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
                Ok(($($Part::decode(input)?,)+))
            }

            fn each_signed(&self, visit: &mut Visit<'_>) {
                let ($($part,)+) = self;
                $($part.each_signed(visit);)+
            }
        }
    };
}

tuples!(A a, B b);
tuples!(A a, B b, C c);
tuples!(A a, B b, C c, D d);
tuples!(A a, B b, C c, D d, E e);
tuples!(A a, B b, C c, D d, E e, F f);
tuples!(A a, B b, C c, D d, E e, F f, G g);
tuples!(A a, B b, C c, D d, E e, F f, G g, H h);
tuples!(A a, B b, C c, D d, E e, F f, G g, H h, I i);
tuples!(A a, B b, C c, D d, E e, F f, G g, H h, I i, J j);
tuples!(A a, B b, C c, D d, E e, F f, G g, H h, I i, J j, K k);
tuples!(A a, B b, C c, D d, E e, F f, G g, H h, I i, J j, K k, L l);
