//! Converts a message between two versions, when one version has [extended](super::growth) the type
//! of its body.

use super::growth::{Appendable, Growth, Versions};
use crate::schema::declaration::Declaration;
use crate::ty::{Codec, Ty, Types};
use crate::typed_wire::TypedWire;
use crate::value::Value;
use crate::wire::{Reader, WireError};

/// The maximum number of brackets, sums, lists and bags in one type. It bounds the recursion in
/// parsing the declarations of a peer.
const NESTING_MAX: usize = 200;

/// The conversion of the body of a message from one version to another.
#[derive(Clone, Debug)]
pub struct Crossing {
    from: Body,
    to: Body,
    growth: Growth,
}

/// The type of a body, with the data types in it.
#[derive(Clone, Debug)]
struct Body {
    ty: Ty,
    types: Types,
}

impl Body {
    /// Parses the body type and the data types of `declaration`.
    fn from_declaration(declaration: &Declaration) -> Option<Self> {
        let mut types = Types::default();
        for (name, constructors) in declaration.data_types() {
            let typed =
                |(name, text): (&str, &str)| Some((name.to_owned(), parse_bounded_type(text)?));
            let constructors = constructors.into_iter().map(typed).collect::<Option<_>>()?;
            types.data.insert(name.to_owned(), constructors);
        }
        Some(Self { ty: parse_bounded_type(declaration.ty())?, types })
    }
}

/// Parses the type `text`, unless it exceeds the nesting limit.
fn parse_bounded_type(text: &str) -> Option<Ty> {
    let nesting = ["(", "{", "+", "List", "Bag", "Signed"].map(|sign| text.matches(sign).count());
    let is_shallow = nesting.iter().sum::<usize>() <= NESTING_MAX;
    is_shallow.then(|| Ty::parse(&text.replace('*', " * ").replace('+', " + ")))?
}

impl Crossing {
    /// Returns the conversion from the declaration `from` to `to`, if they differ only in appended
    /// constructors or fields that `appendable` allows.
    pub(super) fn between(
        from: &Declaration,
        to: &Declaration,
        appendable: Appendable,
    ) -> Option<Self> {
        let from = Body::from_declaration(from)?;
        let to = Body::from_declaration(to)?;
        let versions = Versions { from: &from.types, to: &to.types };
        let growth = versions.growth(&from.ty, &to.ty, appendable)?;
        Some(Self { from, to, growth })
    }

    /// Returns the conversion with `codecs` added, so that it can handle bytes that contain values
    /// of Rust types.
    #[must_use]
    pub fn with_codecs(mut self, codecs: &[Codec]) -> Self {
        for body in [&mut self.from, &mut self.to] {
            let named = codecs.iter().map(|codec| (codec.parameter.clone(), codec.clone()));
            body.types.codecs = named.collect();
        }
        self
    }

    /// The differences between the two bodies.
    pub fn growth(&self) -> &Growth {
        &self.growth
    }

    /// Converts `body` to the type of the other version, or returns `None` if that type cannot
    /// express it.
    pub fn value(&self, body: &Value) -> Option<Value> {
        let versions = Versions { from: &self.from.types, to: &self.to.types };
        versions.cross(body, &self.from.ty, &self.to.ty)
    }

    /// Decodes a body from `input`, converts it, and appends the other version's encoding to `out`.
    /// Returns whether that version can express the body.
    ///
    /// # Errors
    /// If the bytes are not a body.
    pub fn bytes(&self, input: &mut Reader<'_>, out: &mut Vec<u8>) -> Result<bool, WireError> {
        let body = self.value(&self.from.types.decode(&self.from.ty, input)?);
        Ok(body.and_then(|body| self.to.types.encode(&body, &self.to.ty, out)).is_some())
    }
}
