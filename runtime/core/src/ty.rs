//! The types in a state description, and the encoding of their values (see [`crate::wire`]).

use std::any::type_name;
use std::collections::{BTreeMap, BTreeSet};

use crate::datum::Datum;
use crate::digest::Digest;
use crate::header::Tok;
use crate::record::Fields;
use crate::rust_type::{RustType, paths_to_labels};
use crate::typed_wire::{Form, TypedWire};
use crate::value::Value;
use crate::wire::{Reader, WireError};

/// A type whose values can be stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ty {
    /// A built-in type without arguments, or a declared one.
    Named(String),
    /// `A * B * C`
    Tuple(Vec<Ty>),
    /// `{f : A; g : B}`: the names of the fields, and their types
    Record(Vec<String>, Vec<Ty>),
    /// `T List`
    List(Box<Ty>),
    /// `T Bag`
    Bag(Box<Ty>),
    /// `T Signed`
    Signed(Box<Ty>),
    /// `(K, V) Map`
    Map(Box<Ty>, Box<Ty>),
    /// `A + B`
    Sum(Box<Ty>, Box<Ty>),
}

impl Ty {
    /// Reads a type in evml syntax.
    pub fn parse(text: &str) -> Option<Self> {
        let space = |text: String, sign: char| text.replace(sign, &format!(" {sign} "));
        let spaced = "(),{};:".chars().fold(text.to_owned(), space);
        let mut words = spaced.split_whitespace().peekable();
        let ty = parse_sum_type(&mut words)?;
        words.next().is_none().then_some(ty)
    }

    /// Formats the type in evml syntax, with parentheses around each product and sum. The tag of a
    /// signature is a digest of this text, so the format must never change.
    pub(crate) fn canonical_text(&self) -> String {
        match self {
            Self::Named(name) => name.clone(),
            Self::Tuple(types) => {
                format!(
                    "({})",
                    types.iter().map(Self::canonical_text).collect::<Vec<_>>().join(" * ")
                )
            }
            Self::Record(names, types) => {
                let field =
                    |(name, ty): (&String, &Self)| format!("{name} : {}", ty.canonical_text());
                format!("{{{}}}", names.iter().zip(types).map(field).collect::<Vec<_>>().join("; "))
            }
            Self::List(ty) => format!("{} List", ty.canonical_text()),
            Self::Bag(ty) => format!("{} Bag", ty.canonical_text()),
            Self::Signed(ty) => format!("{} Signed", ty.canonical_text()),
            Self::Map(key, value) => {
                format!("({}, {}) Map", key.canonical_text(), value.canonical_text())
            }
            Self::Sum(left, right) => {
                format!("({} + {})", left.canonical_text(), right.canonical_text())
            }
        }
    }

    /// Returns whether the type called `name` occurs in this type. It does not look inside data
    /// types.
    pub(crate) fn mentions_type(&self, name: &str) -> bool {
        match self {
            Self::Named(own) => own == name,
            Self::Tuple(types) | Self::Record(_, types) => {
                types.iter().any(|ty| ty.mentions_type(name))
            }
            Self::List(ty) | Self::Bag(ty) | Self::Signed(ty) => ty.mentions_type(name),
            Self::Map(one, other) | Self::Sum(one, other) => {
                one.mentions_type(name) || other.mentions_type(name)
            }
        }
    }
}

type Words<'t> = std::iter::Peekable<std::str::SplitWhitespace<'t>>;

/// Parses a type at the lowest precedence, such as `A + B`.
fn parse_sum_type(words: &mut Words<'_>) -> Option<Ty> {
    let left = parse_product_type(words)?;
    match words.next_if_eq(&"+") {
        Some(_) => Some(Ty::Sum(left.into(), parse_sum_type(words)?.into())),
        None => Some(left),
    }
}

/// Parses a product such as `A * B`, or a single factor.
fn parse_product_type(words: &mut Words<'_>) -> Option<Ty> {
    let mut components = vec![parse_applied_type(words)?];
    while words.next_if_eq(&"*").is_some() {
        components.push(parse_applied_type(words)?);
    }
    if components.len() == 1 { components.pop() } else { Some(Ty::Tuple(components)) }
}

/// Parses a type followed by any postfix constructors, such as `Int List Bag`.
fn parse_applied_type(words: &mut Words<'_>) -> Option<Ty> {
    let mut ty = match words.next()? {
        "(" => parse_parenthesised_type(words)?,
        "{" => parse_record_type(words)?,
        name => Ty::Named(name.to_owned()),
    };
    loop {
        ty = match words.next_if(|word| ["List", "Bag", "Signed"].contains(word)) {
            Some("List") => Ty::List(ty.into()),
            Some("Bag") => Ty::Bag(ty.into()),
            Some(_) => Ty::Signed(ty.into()),
            None => return Some(ty),
        };
    }
}

/// Parses the rest of a record type such as `{f : A; g : B}`, after its opening brace.
fn parse_record_type(words: &mut Words<'_>) -> Option<Ty> {
    let mut fields = Vec::new();
    let mut types = Vec::new();
    loop {
        fields.push(words.next()?.to_owned());
        words.next_if_eq(&":")?;
        types.push(parse_sum_type(words)?);
        match words.next()? {
            ";" => {}
            "}" => return Some(Ty::Record(fields, types)),
            _ => return None,
        }
    }
}

/// Parses the rest of `(T)` or `(K, V) Map`, after the opening parenthesis.
fn parse_parenthesised_type(words: &mut Words<'_>) -> Option<Ty> {
    let first = parse_sum_type(words)?;
    if words.next_if_eq(&")").is_some() {
        return Some(first);
    }
    words.next_if_eq(&",")?;
    let second = parse_sum_type(words)?;
    words.next_if_eq(&")")?;
    words.next_if_eq(&"Map")?;
    Some(Ty::Map(first.into(), second.into()))
}

/// The encoder and decoder of a Rust type that instantiates a type parameter of a specification.
#[derive(Clone, Debug)]
pub struct Codec {
    /// The name of the type parameter.
    pub(crate) parameter: String,
    /// The path of the Rust type.
    pub(crate) rust: &'static str,
    rust_types: fn() -> Vec<RustType>,
    decode: fn(&mut Reader<'_>) -> Result<Value, WireError>,
    encode: fn(&Value, &mut Vec<u8>) -> Option<()>,
}

impl Codec {
    /// Creates the codec that uses the Rust type `T` for the type parameter called `parameter`.
    pub fn of<T: Datum>(parameter: &str) -> Self {
        Self {
            parameter: parameter.to_owned(),
            rust: type_name::<T>(),
            rust_types: T::rust_types,
            decode: |input| T::decode(input).map(|datum| datum.to_value()),
            encode: |value, out| T::from_value(value).map(|datum| datum.encode(out)),
        }
    }

    /// Reads a value of the Rust type.
    ///
    /// # Errors
    /// If the bytes are not of that type.
    pub fn decode(&self, input: &mut Reader<'_>) -> Result<Value, WireError> {
        (self.decode)(input)
    }

    /// Appends the Rust type's encoding of `value` to `out`. Returns `None` if `value` is not of
    /// that type.
    pub fn encode(&self, value: &Value, out: &mut Vec<u8>) -> Option<()> {
        (self.encode)(value, out)
    }

    /// Returns the types within the Rust type that declare a name or a version.
    pub(crate) fn rust_types(&self) -> Vec<RustType> {
        (self.rust_types)()
    }

    /// The label of the Rust type.
    pub(crate) fn label(&self) -> String {
        paths_to_labels(self.rust, &self.rust_types())
    }

    /// Returns the codec of the built-in type called `name`, or the self-describing codec of
    /// `Value` for any other name.
    fn built_in(name: &str) -> Self {
        match name {
            "Unit" => Self::of::<()>(""),
            "Bool" => Self::of::<bool>(""),
            "Int" => Self::of::<i64>(""),
            "Real" => Self::of::<crate::datum::Real>(""),
            "String" => Self::of::<String>(""),
            "Tok" => Self::of::<Tok>(""),
            "Loc" => Self::of::<crate::loc::Loc>(""),
            "Digest" => Self::of::<Digest>(""),
            _ => Self::of::<Value>(""),
        }
    }
}

impl PartialEq for Codec {
    fn eq(&self, other: &Self) -> bool {
        (&self.parameter, self.rust) == (&other.parameter, other.rust)
    }
}

impl Eq for Codec {}

/// The declared types of a description.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Types {
    /// The constructors of each data type, with the types of their arguments.
    pub data: BTreeMap<String, Vec<(String, Ty)>>,
    /// The codec of each type parameter that the program instantiates with its own Rust type.
    pub codecs: BTreeMap<String, Codec>,
}

impl Types {
    fn codec_of_atom(&self, ty: &Ty) -> Codec {
        let Ty::Named(name) = ty else { panic!("an atom has a name") };
        self.codecs.get(name).cloned().unwrap_or_else(|| Codec::built_in(name))
    }
}

impl TypedWire for Types {
    type Ty = Ty;
    type Name = String;

    fn form<'t>(&'t self, ty: &'t Ty) -> Form<'t, String, Ty> {
        match ty {
            Ty::Named(name) => self.data.get(name).map_or(Form::Atom, |all| Form::Data(all)),
            Ty::Tuple(types) | Ty::Record(_, types) => Form::Product(types),
            Ty::List(ty) => Form::List(ty),
            Ty::Bag(ty) => Form::Bag(ty),
            Ty::Signed(ty) => Form::Signed(ty),
            Ty::Map(key, value) => Form::Map(key, value),
            Ty::Sum(left, right) => Form::Sum(left, right),
        }
    }

    fn product(&self, ty: &Ty, parts: Vec<Value>) -> Value {
        match ty {
            Ty::Record(fields, _) => Fields::new(fields).with(parts),
            _ => Value::Tuple(parts.into()),
        }
    }

    fn encode_atom(&self, value: &Value, ty: &Ty, out: &mut Vec<u8>) -> Option<()> {
        self.codec_of_atom(ty).encode(value, out)
    }

    fn decode_atom(&self, ty: &Ty, input: &mut Reader<'_>) -> Result<Value, WireError> {
        self.codec_of_atom(ty).decode(input)
    }
}

/// The comparison of the types of two versions. Data types are compared by their constructors.
pub(crate) struct Widening<'t> {
    old: &'t Types,
    new: &'t Types,
    /// The pairs of data types whose comparison has begun. They are assumed to be compatible, so
    /// that recursion ends.
    assumed: BTreeSet<(&'t str, &'t str)>,
    /// The old constructors that the new types lack.
    lacking: BTreeSet<String>,
    /// The old and the new content type of each signed value whose type is written differently.
    retyped: Vec<(&'t Ty, &'t Ty)>,
}

impl<'t> Widening<'t> {
    /// Returns the constructors of the `old` type that the `new` type lacks, or `None` if the types
    /// differ in more than their constructors.
    pub fn lacks(old: (&'t Types, &'t Ty), new: (&'t Types, &'t Ty)) -> Option<Vec<String>> {
        Some(Self::compare_types(old, new)?.lacking.into_iter().collect())
    }

    /// Returns the old and the new content type of each signed value whose type changes when values
    /// of type `old` migrate to type `new`.
    pub fn retyped_signed_contents(
        old: (&'t Types, &'t Ty),
        new: (&'t Types, &'t Ty),
    ) -> Vec<(&'t Ty, &'t Ty)> {
        Self::compare_types(old, new).map_or_else(Vec::new, |widening| widening.retyped)
    }

    /// Compares two types; `None` if they differ in more than their constructors.
    fn compare_types(
        (old_types, old): (&'t Types, &'t Ty),
        (new_types, new): (&'t Types, &'t Ty),
    ) -> Option<Self> {
        let mut widening = Self {
            old: old_types,
            new: new_types,
            assumed: BTreeSet::new(),
            lacking: BTreeSet::new(),
            retyped: Vec::new(),
        };
        widening.are_compatible(old, new).then_some(widening)
    }

    /// Returns whether values of type `old` can be stored as type `new`, apart from removed
    /// constructors, and records the differences.
    fn are_compatible(&mut self, old: &'t Ty, new: &'t Ty) -> bool {
        match (old, new) {
            (Ty::Record(old, _), Ty::Record(new, _)) if is_reordered(old, new) => false,
            // A record has the same encoding as the tuple of its fields.
            (Ty::Tuple(old) | Ty::Record(_, old), Ty::Tuple(new) | Ty::Record(_, new)) => {
                old.len() == new.len()
                    && old.iter().zip(new).all(|(old, new)| self.are_compatible(old, new))
            }
            (Ty::List(old), Ty::List(new)) | (Ty::Bag(old), Ty::Bag(new)) => {
                self.are_compatible(old, new)
            }
            (Ty::Signed(old), Ty::Signed(new)) => {
                if old != new {
                    self.retyped.push((old, new));
                }
                self.are_compatible(old, new)
            }
            (Ty::Map(a, b), Ty::Map(c, d)) | (Ty::Sum(a, b), Ty::Sum(c, d)) => {
                self.are_compatible(a, c) && self.are_compatible(b, d)
            }
            (Ty::Named(old), Ty::Named(new)) => self.are_named_types_compatible(old, new),
            _ => false,
        }
    }

    /// Returns whether two named types are compatible. Data types must share at least one
    /// constructor, and all shared constructors must have compatible arguments. Other types must
    /// have the same name.
    fn are_named_types_compatible(&mut self, old_name: &'t str, new_name: &'t str) -> bool {
        let (old, new) = match (self.old.data.get(old_name), self.new.data.get(new_name)) {
            (Some(old), Some(new)) => (old, new),
            (None, None) => return old_name == new_name,
            _ => return false,
        };
        if !self.assumed.insert((old_name, new_name)) {
            return true;
        }
        let mut shares = false;
        for (constructor, old) in old {
            match new.iter().find(|(name, _)| name == constructor) {
                Some((_, new)) if self.are_compatible(old, new) => shares = true,
                Some(_) => return false,
                None => drop(self.lacking.insert(constructor.clone())),
            }
        }
        shares
    }
}

/// Returns whether a field of `old` has a different position in `new`. A field that is renamed in
/// place does not count.
fn is_reordered(old: &[String], new: &[String]) -> bool {
    old.iter().enumerate().any(|(at, field)| new.get(at) != Some(field) && new.contains(field))
}
