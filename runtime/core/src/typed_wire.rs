//! The [wire encoding](crate::wire) of values whose types are known only at run time.
//!
//! The interpreter has the types of the IR, and an upgrade has those of a description. Both give
//! the same bytes as `Datum::encode` of the corresponding Rust type.

use std::iter::repeat_n;
use std::sync::Arc;

use crate::header::Tok;
use crate::signed::Signed;
use crate::value::Value;
use crate::wire::{self, Reader, WireError};

/// The outermost form of a type, with the types of its parts.
pub enum Form<'t, Name, Ty> {
    /// A type without parts, or one whose encoding does not depend on them.
    Atom,
    /// A tuple or a record.
    Product(&'t [Ty]),
    /// `T List`
    List(&'t Ty),
    /// `T Bag`
    Bag(&'t Ty),
    /// `T Signed`
    Signed(&'t Ty),
    /// `(K, V) Map`
    Map(&'t Ty, &'t Ty),
    /// `A + B`
    Sum(&'t Ty, &'t Ty),
    /// A data type: its constructors, with the types of their arguments.
    Data(&'t [(Name, Ty)]),
}

/// The declarations that give types their forms.
pub trait TypedWire {
    /// A type.
    type Ty;
    /// The name of a constructor.
    type Name: AsRef<str>;

    /// Returns the outermost form of `ty`.
    fn form<'t>(&'t self, ty: &'t Self::Ty) -> Form<'t, Self::Name, Self::Ty>;

    /// Builds the tuple or record of type `ty`.
    fn product(&self, ty: &Self::Ty, parts: Vec<Value>) -> Value;

    /// Does what [`Self::encode`] does, for a [`Form::Atom`].
    fn encode_atom(&self, value: &Value, ty: &Self::Ty, out: &mut Vec<u8>) -> Option<()>;

    /// Does what [`Self::decode`] does, for a [`Form::Atom`].
    ///
    /// # Errors
    /// If the bytes are not an encoding of such a value.
    fn decode_atom(&self, ty: &Self::Ty, input: &mut Reader<'_>) -> Result<Value, WireError>;

    /// Appends the encoding of `value` to `out`. Returns `None` if it is not of type `ty`.
    #[must_use]
    fn encode(&self, value: &Value, ty: &Self::Ty, out: &mut Vec<u8>) -> Option<()> {
        match (value, self.form(ty)) {
            (_, Form::Atom) => self.encode_atom(value, ty, out),
            (_, Form::Product(types)) => {
                let components = value.components().filter(|parts| parts.len() == types.len())?;
                components.iter().zip(types).try_for_each(|(part, ty)| self.encode(part, ty, out))
            }
            (Value::List(elements), Form::List(ty)) | (Value::Bag(elements), Form::Bag(ty)) => {
                wire::put_len(elements.len(), out);
                elements.iter().try_for_each(|element| self.encode(element, ty, out))
            }
            (Value::Signed(signed), Form::Signed(ty)) => {
                let mut encoded = None;
                signed.write(out, |content, out| encoded = self.encode(content, ty, out));
                encoded
            }
            (Value::Map(entries), Form::Map(key_ty, value_ty)) => {
                wire::put_len(entries.len(), out);
                entries.iter().try_for_each(|(key, value)| {
                    self.encode(key, key_ty, out)?;
                    self.encode(value, value_ty, out)
                })
            }
            (Value::Inl(inner), Form::Sum(ty, _)) | (Value::Inr(inner), Form::Sum(_, ty)) => {
                wire::put_variant(u32::from(matches!(value, Value::Inr(_))), out);
                self.encode(inner, ty, out)
            }
            (Value::Data(constructor, argument), Form::Data(constructors)) => {
                let mut numbered = constructors.iter().zip(0..);
                let ((_, ty), number) =
                    numbered.find(|((name, _), _)| name.as_ref() == constructor.as_str())?;
                wire::put_variant(number, out);
                self.encode(argument, ty, out)
            }
            _ => None,
        }
    }

    /// Decodes a value of type `ty`.
    ///
    /// # Errors
    /// If the bytes are not an encoding of such a value.
    fn decode(&self, ty: &Self::Ty, input: &mut Reader<'_>) -> Result<Value, WireError> {
        Ok(match self.form(ty) {
            Form::Atom => self.decode_atom(ty, input)?,
            Form::Product(types) => {
                let parts = types.iter().map(|ty| self.decode(ty, input));
                self.product(ty, parts.collect::<Result<_, _>>()?)
            }
            Form::List(ty) => Value::List(decode_elements(input, |input| self.decode(ty, input))?),
            Form::Bag(ty) => Value::Bag(decode_elements(input, |input| self.decode(ty, input))?),
            Form::Signed(ty) => Value::Signed(Signed::read(input, |input| self.decode(ty, input))?),
            Form::Map(key, value) => {
                let entries = (0..input.take_len()?)
                    .map(|_| Ok((self.decode(key, input)?, self.decode(value, input)?)));
                Value::Map(entries.collect::<Result<_, WireError>>()?)
            }
            Form::Sum(left, right) => match input.take_variant()? {
                0 => Value::Inl(self.decode(left, input)?.into()),
                1 => Value::Inr(self.decode(right, input)?.into()),
                other => return Err(WireError::UnknownVariant(other)),
            },
            Form::Data(constructors) => {
                let variant = input.take_variant()?;
                let constructor = constructors.get(variant as usize);
                let (name, ty) = constructor.ok_or(WireError::UnknownVariant(variant))?;
                // Only data types can be recursive, so only they count as a level of nesting, as in
                // generated Rust.
                let argument = input.nested(|input| self.decode(ty, input))?;
                Value::Data(Tok::new(name.as_ref()), argument.into())
            }
        })
    }
}

/// Decodes a length, and then that many elements.
fn decode_elements(
    input: &mut Reader<'_>,
    decode: impl Fn(&mut Reader<'_>) -> Result<Value, WireError>,
) -> Result<Arc<[Value]>, WireError> {
    let length = input.take_len()?;
    if length > input.remaining() {
        // Either the elements have no bytes, or the length is wrong.
        return (0..length).map(|_| decode(input)).collect();
    }
    // They are decoded in place, because a copy would double the memory of a long message.
    let mut elements: Arc<[Value]> = repeat_n(Value::Unit, length).collect();
    for element in Arc::get_mut(&mut elements).expect("they are not shared yet") {
        *element = decode(input)?;
    }
    Ok(elements)
}
