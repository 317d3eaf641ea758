//! The Rust types that represent evml types in generated code.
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

/// A Rust type that represents an evml type.
pub trait Datum: Clone + Eq + Ord + Hash + Debug + Send + Sync + 'static {
    /// A stable name by which data directories and peers recognise the type after it has moved to
    /// another module. Without a name, they identify the type by its Rust path.
    ///
    /// The name is recorded when a program that declares it runs. If the type has moved before
    /// that, use its old path as the name.
    const TYPE_NAME: Option<&'static str> = None;

    /// The version of the type's wire encoding. Increase it when the bytes or their meaning change:
    /// nodes reject data directories and peers with another version.
    const TYPE_VERSION: u32 = 1;

    /// Returns the types within this type, including itself, that declare a `TYPE_NAME` or a
    /// `TYPE_VERSION` other than 1. A container returns the result for its element types.
    fn rust_types() -> Vec<RustType> {
        let path = type_name::<Self>();
        let own = RustType { path, name: Self::TYPE_NAME, version: Self::TYPE_VERSION };
        if own.name.is_some() || own.version != 1 { vec![own] } else { Vec::new() }
    }

    /// Converts `self` to a dynamically typed `Value`.
    fn to_value(&self) -> Value;

    /// Converts `value`, if it is of this type.
    fn from_value(value: &Value) -> Option<Self>;

    /// Appends the wire encoding of `self` to `out`.
    fn encode(&self, out: &mut Vec<u8>);

    /// Decodes a value of this type from its wire encoding in `input`.
    ///
    /// # Errors
    /// If the bytes are not of this type. Never panics.
    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError>;

    /// Calls `visit` for each signed value inside `self`, as [`each_signed`] does.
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

/// `Vec` represents an evml list.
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
        encode_sequence(self, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        decode_sequence(input)
    }

    fn each_signed(&self, visit: &mut Visit<'_>) {
        for element in self {
            element.each_signed(visit);
        }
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
        encode_sequence(self, out);
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
        decode_sequence(input).map(Self::from)
    }

    fn each_signed(&self, visit: &mut Visit<'_>) {
        for element in self {
            element.each_signed(visit);
        }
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

/// Appends the number of `elements` to `out`, followed by the encoding of each element.
fn encode_sequence<T: Datum>(elements: &[T], out: &mut Vec<u8>) {
    wire::put_len(elements.len(), out);
    for element in elements {
        element.encode(out);
    }
}

/// Decodes a length, followed by that many elements.
fn decode_sequence<T: Datum>(input: &mut Reader<'_>) -> Result<Vec<T>, WireError> {
    let length = input.take_len()?;
    let mut elements = Vec::with_capacity(input.capacity::<T>(length));
    for _ in 0..length {
        elements.push(T::decode(input)?);
    }
    Ok(elements)
}

/// Implements `Datum` for a tuple type. Rust cannot abstract over tuple lengths without a macro.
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
