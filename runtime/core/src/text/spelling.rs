//! Type information that selects the syntax in which a value is printed. It is needed because
//! `inl 1` and `some 1` are the same value, and so are `{->}` and `{| |}`.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::print::{Style, Written};
use crate::header::Header;
use crate::schema::Schema;
use crate::schema::declaration::Declaration;
use crate::ty::Ty;
use crate::value::Value;

/// The type information for printing the values of one type. The default has no type information.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Spelling {
    ty: Option<Ty>,
    /// The argument type of each data constructor, or `None` if constructors with that name have
    /// different types.
    pub(super) contents: Arc<BTreeMap<String, Option<Ty>>>,
    /// Whether a sum value of unknown type is printed as an option.
    pub(super) has_only_options: bool,
}

impl Spelling {
    /// Creates the printer for values of unknown type, in a specification with these data
    /// `constructors`.
    #[doc(hidden)]
    pub fn new(constructors: Vec<(String, Ty)>, has_only_options: bool) -> Self {
        let mut contents = BTreeMap::new();
        for (name, ty) in constructors {
            let known = contents.entry(name).or_insert_with(|| Some(ty.clone()));
            known.take_if(|known| *known != ty);
        }
        Self { ty: None, contents: Arc::new(contents), has_only_options }
    }

    /// Returns the printer for values of type `ty` in the same specification.
    #[doc(hidden)]
    #[must_use]
    pub fn of_type(&self, ty: Ty) -> Self {
        Self { ty: Some(ty), contents: self.contents.clone(), ..*self }
    }

    /// Wraps `value`, which must be of this type, for display in the syntax of a specification.
    pub fn write<'a>(&'a self, value: &'a Value) -> Written<'a> {
        Written { value, ty: self.ty.as_ref(), style: Style::Text(Some(self)) }
    }
}

/// The type information for printing the messages and the state variables of a specification.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Spellings {
    /// The printer for the body of each message.
    pub bodies: BTreeMap<Header, Spelling>,
    /// The printers for state variables and their fields, by name.
    pub variables: BTreeMap<String, Spelling>,
    /// The printer for all other values.
    pub other: Spelling,
}

impl Spellings {
    /// Collects the type information for printing the messages of `schema`.
    pub fn of(schema: &impl Schema) -> Self {
        let messages = Declaration::all_of(schema);
        let data_types = messages.iter().flat_map(|message| message.data_types());
        let constructors = data_types.flat_map(|(_, constructors)| constructors);
        let typed = constructors.filter_map(|(name, ty)| Some((name.to_owned(), Ty::parse(ty)?)));
        let other = Spelling::new(typed.collect(), false);
        let bodies = messages.iter().filter_map(|message| {
            Some((message.header.clone(), other.of_type(Ty::parse(message.ty())?)))
        });
        Self { bodies: bodies.collect(), variables: BTreeMap::new(), other }
    }

    /// Wraps the `body` of a message with `header` for display, using the declared type of the
    /// message.
    pub fn body<'a>(&'a self, header: &Header, body: &'a Value) -> Written<'a> {
        self.bodies.get(header).unwrap_or(&self.other).write(body)
    }

    /// Returns the printer for the state variable `name`, or the untyped printer if the variable is
    /// unknown.
    pub fn variable(&self, name: &str) -> &Spelling {
        self.variables.get(name).unwrap_or(&self.other)
    }
}
