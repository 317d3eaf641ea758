//! The conversion of a message whose body has [grown](super::growth) in one of two versions.

use super::declaration::Declaration;
use super::growth::{Appendable, Growth, Versions};
use super::ty::{Codec, Ty, Types};
use crate::value::Value;
use crate::wire::{Reader, WireError};

/// The greatest number of brackets and of sums, lists and bags in one type. It limits the recursion
/// for the declarations of a peer.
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
    fn of(declaration: &Declaration) -> Option<Self> {
        let mut types = Types::default();
        for (name, constructors) in declaration.data_types() {
            let typed = |(name, text): (&str, &str)| Some((name.to_owned(), parse(text)?));
            let constructors = constructors.into_iter().map(typed).collect::<Option<_>>()?;
            types.data.insert(name.to_owned(), constructors);
        }
        Some(Self { ty: parse(declaration.ty())?, types })
    }
}

fn parse(text: &str) -> Option<Ty> {
    let nesting = ["(", "{", "+", "List", "Bag", "Signed"].map(|sign| text.matches(sign).count());
    let is_shallow = nesting.iter().sum::<usize>() <= NESTING_MAX;
    is_shallow.then(|| Ty::parse(&text.replace('*', " * ").replace('+', " + ")))?
}

impl Crossing {
    /// The crossing between two declarations, if they differ only in appended parts.
    pub(super) fn between(
        from: &Declaration,
        to: &Declaration,
        appendable: Appendable,
    ) -> Option<Self> {
        let from = Body::of(from)?;
        let to = Body::of(to)?;
        let versions = Versions { from: &from.types, to: &to.types };
        let growth = versions.growth(&from.ty, &to.ty, appendable)?;
        Some(Self { from, to, growth })
    }

    /// The same crossing, for bytes that contain values of Rust types.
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

    /// A body as the other version has it, if that version can express it.
    pub fn value(&self, body: &Value) -> Option<Value> {
        let versions = Versions { from: &self.from.types, to: &self.to.types };
        versions.cross(body, &self.from.ty, &self.to.ty)
    }

    /// Reads a body, and appends it as the other version encodes it. Returns whether that version
    /// can express it.
    ///
    /// # Errors
    /// If the bytes are not a body.
    pub fn bytes(&self, input: &mut Reader<'_>, out: &mut Vec<u8>) -> Result<bool, WireError> {
        let body = self.value(&self.from.types.decode(&self.from.ty, input)?);
        Ok(body.and_then(|body| self.to.types.encode(&body, &self.to.ty, out)).is_some())
    }
}
