//! The inputs and outputs of a specification, with a name for each record and each sum in them.

use std::collections::BTreeMap;

use evc_runtime::upgrade::{Declaration, Ty};
use heck::ToUpperCamelCase;

use crate::names::Scope;

/// The rules for naming and representing the types of a client.
#[derive(Clone, Copy)]
pub(crate) struct Style {
    /// The capitalised names that the language or the client code already uses, separated by
    /// spaces.
    pub reserved: &'static str,
    /// Whether `T + Unit` is an optional value of the language, and not a sum.
    pub has_options: bool,
}

/// The form of a value in JSON.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Shape {
    Unit,
    Bool,
    Int,
    Text,
    /// A value of a type that the specification leaves open.
    Opaque,
    Tuple(Vec<Shape>),
    List(Box<Shape>),
    /// `T + Unit` as an optional value. It is used only if `T` is neither `null` nor optional
    /// itself.
    Option(Box<Shape>),
    /// A value of the [`Definition`] with this name.
    Defined(String),
}

/// A key of a JSON object with the shape of its value: a field of a record, or a constructor of a
/// sum.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Member {
    pub key: String,
    pub shape: Shape,
}

/// A record or sum type that is declared under a name in the client.
pub(crate) struct Definition {
    pub name: String,
    pub form: Form,
}

/// The form of a [`Definition`].
pub(crate) enum Form {
    /// A JSON object that has all of these keys.
    Record(Vec<Member>),
    /// A JSON object that has exactly one of these keys.
    Sum(Vec<Variant>),
}

impl Form {
    /// If this form is the sum `T + Unit`, returns the shape of `T`.
    pub fn option_content(&self) -> Option<&Shape> {
        let Self::Sum(variants) = self else { return None };
        let [some, none] = &variants[..] else { return None };
        let is_none = none.member == Member { key: "inr".to_owned(), shape: Shape::Unit };
        (some.member.key == "inl" && is_none).then_some(&some.member.shape)
    }
}

/// A constructor of a sum, or a message. The key of a message is its header.
pub(crate) struct Variant {
    /// The name of the type that is generated for this variant.
    pub name: String,
    pub member: Member,
}

/// A record type that has a name in the specification.
pub struct NamedRecord<'a> {
    /// The name.
    pub name: &'a str,
    /// The names of its fields, in order.
    pub fields: Vec<&'a str>,
}

/// A second name for a [`Definition`].
pub(crate) struct Alias {
    pub name: String,
    /// The name of the definition.
    pub target: String,
}

/// The messages that a client sends and receives.
pub struct Messages<'a> {
    /// The name of the specification.
    pub name: &'a str,
    /// The inputs.
    pub inputs: &'a [&'a Declaration],
    /// The outputs.
    pub outputs: &'a [&'a Declaration],
    /// The type of each type parameter, as text.
    pub parameters: &'a BTreeMap<String, String>,
    /// The record types that have a name.
    pub records: &'a [NamedRecord<'a>],
}

/// The input and output messages of a client, with the named types that they use.
pub(crate) struct Interface {
    pub(crate) name: String,
    pub(crate) inputs: Vec<Variant>,
    pub(crate) outputs: Vec<Variant>,
    pub(crate) definitions: Vec<Definition>,
    pub(crate) aliases: Vec<Alias>,
}

impl Interface {
    /// Derives the shapes of `messages`, and names their types according to `style`.
    pub(crate) fn new(messages: &Messages<'_>, style: Style) -> Self {
        let Messages { name, inputs, outputs, parameters, records } = *messages;
        let all = || inputs.iter().chain(outputs);
        let mut namer = Namer {
            scope: Scope::with_reserved(style.reserved),
            has_options: style.has_options,
            data: all().flat_map(|message| message.data_types()).collect(),
            parameters,
            named: Vec::new(),
            definitions: Vec::new(),
        };
        // Name the messages first, so that they keep their names if there is a clash.
        let names: Vec<String> =
            all().map(|it| namer.claim_type_name(&it.header.to_string())).collect();
        let mut messages = all().zip(names).map(|(message, name)| {
            let shape = namer.shape_of(&parse_type(message.ty()), &format!("{name}Body"));
            Variant { name, member: Member { key: message.header.to_string(), shape } }
        });
        let inputs = messages.by_ref().take(inputs.len()).collect();
        let outputs = messages.collect();
        let aliases =
            records.iter().filter_map(|record| namer.alias_for_record(record, records)).collect();
        let definitions = namer.definitions;
        Self { name: name.to_owned(), inputs, outputs, definitions, aliases }
    }

    /// Returns the sentence that marks a file as generated, in the wording that Go's tools expect.
    pub(crate) fn generated_file_notice(&self) -> String {
        format!("Code generated by evc from the specification {}. DO NOT EDIT.", self.name)
    }
}

fn parse_type(text: &str) -> Ty {
    let spaced = text.replace('*', " * ").replace('+', " + ");
    // A type that does not parse, such as an abstract type with arguments, is treated as opaque.
    Ty::parse(&spaced).unwrap_or_else(|| Ty::Named(text.to_owned()))
}

/// Returns the shape of the built-in type `name`, or `None` if `name` is not a built-in type
/// without arguments.
fn built_in_shape(name: &str) -> Option<Shape> {
    Some(match name {
        "Unit" => Shape::Unit,
        "Bool" => Shape::Bool,
        "Int" | "Nat" => Shape::Int,
        "Real" | "String" | "Tok" | "Digest" | "Loc" => Shape::Text,
        _ => return None,
    })
}

/// Assigns names to the types of an interface, and collects their definitions.
struct Namer<'a> {
    scope: Scope,
    has_options: bool,
    /// The constructors of each data type, with the types of their arguments.
    data: BTreeMap<&'a str, Vec<(&'a str, &'a str)>>,
    parameters: &'a BTreeMap<String, String>,
    /// The types that were named so far. Equal types share a name.
    named: Vec<(Ty, String)>,
    definitions: Vec<Definition>,
}

impl Namer<'_> {
    /// Claims a unique type name in `CamelCase`, based on `wanted`.
    fn claim_type_name(&mut self, wanted: &str) -> String {
        self.scope.claim_identifier(&wanted.to_upper_camel_case(), "Type")
    }

    /// Returns the specification's name for `record` as an alias of its definition, whose primary
    /// name comes from a message and is used by programs. Returns `None` if the name is taken, or
    /// if the field names do not identify the record uniquely.
    fn alias_for_record(
        &mut self,
        record: &NamedRecord<'_>,
        all: &[NamedRecord<'_>],
    ) -> Option<Alias> {
        let has_fields = |definition: &&Definition| match &definition.form {
            Form::Record(members) => members.iter().map(|it| &it.key).eq(&record.fields),
            Form::Sum(_) => false,
        };
        let targets: Vec<&Definition> = self.definitions.iter().filter(has_fields).collect();
        let [target] = targets[..] else { return None };
        let target = target.name.clone();
        let is_unique = all.iter().filter(|other| other.fields == record.fields).count() == 1;
        let name = self.claim_type_name(record.name);
        (is_unique && name == record.name.to_upper_camel_case()).then_some(Alias { name, target })
    }

    /// Returns the JSON shape of `ty`, and adds the definitions that it needs. A record or sum
    /// without a name in the specification is named after `place`.
    fn shape_of(&mut self, ty: &Ty, place: &str) -> Shape {
        if let Some((_, name)) = self.named.iter().find(|(known, _)| known == ty) {
            return Shape::Defined(name.clone());
        }
        match ty {
            Ty::Named(name) => self.shape_of_named_type(ty, name),
            Ty::Tuple(types) => Shape::Tuple(self.component_shapes(types, place)),
            Ty::List(item) | Ty::Bag(item) => Shape::List(self.shape_of(item, place).into()),
            Ty::Map(key, value) => {
                let key = self.shape_of(key, &format!("{place}Key"));
                Shape::List(Shape::Tuple(vec![key, self.shape_of(value, place)]).into())
            }
            Ty::Record(fields, types) => {
                self.define_record(ty, place, fields.iter().map(String::as_str).zip(types))
            }
            Ty::Signed(content) => {
                let signer = Ty::Named("Loc".to_owned());
                self.define_record(
                    ty,
                    place,
                    [("signer", &signer), ("content", content)].into_iter(),
                )
            }
            Ty::Sum(left, right) if self.is_option(left, right) => {
                Shape::Option(self.shape_of(left, place).into())
            }
            Ty::Sum(left, right) => {
                let sides = [("inl", Ty::clone(left)), ("inr", Ty::clone(right))];
                self.define_sum(ty, place, place, sides.into())
            }
        }
    }

    /// Returns whether `left + right` is represented as an optional value. This requires that
    /// absence differs from every value of `left`.
    fn is_option(&self, left: &Ty, right: &Ty) -> bool {
        let is_unit = matches!(right, Ty::Named(name) if name == "Unit");
        self.has_options && is_unit && !self.may_be_absent(left)
    }

    /// Returns whether a value of `ty` could be mistaken for an absent optional value: a unit, an
    /// opaque value or another option.
    fn may_be_absent(&self, ty: &Ty) -> bool {
        match ty {
            Ty::Named(name) if self.data.contains_key(name.as_str()) => false,
            Ty::Named(name) if let Some(given) = self.parameters.get(name) => {
                self.may_be_absent(&parse_type(given))
            }
            Ty::Named(name) => matches!(built_in_shape(name), None | Some(Shape::Unit)),
            Ty::Sum(left, right) => self.is_option(left, right),
            _ => false,
        }
    }

    /// Returns the shapes of a product's components, and flattens a product at the end:
    /// `A * (B * C)` has three.
    fn component_shapes(&mut self, types: &[Ty], place: &str) -> Vec<Shape> {
        let mut shapes: Vec<Shape> = types.iter().map(|ty| self.shape_of(ty, place)).collect();
        if let Some(Shape::Tuple(last)) = shapes.pop_if(|last| matches!(last, Shape::Tuple(_))) {
            shapes.extend(last);
        }
        shapes
    }

    /// Returns the shape of the type called `name`: a built-in type, a data type or a type
    /// parameter. Any other type is opaque.
    fn shape_of_named_type(&mut self, ty: &Ty, name: &str) -> Shape {
        match (built_in_shape(name), self.data.get(name), self.parameters.get(name)) {
            (Some(shape), ..) => shape,
            (_, Some(constructors), _) => {
                let typed =
                    constructors.iter().map(|(name, argument)| (*name, parse_type(argument)));
                self.define_sum(ty, name, "", typed.collect())
            }
            (_, None, Some(given)) => self.shape_of(&parse_type(given), name),
            (_, None, None) => Shape::Opaque,
        }
    }

    /// Claims a name for `ty` and registers it. This must happen before the parts of `ty` are
    /// visited, because they may contain `ty` itself.
    fn declare_type(&mut self, ty: &Ty, wanted: &str) -> String {
        let name = self.claim_type_name(wanted);
        self.named.push((ty.clone(), name.clone()));
        name
    }

    /// Returns the field or constructor `key` of the type `owner`, with the shape of `ty`.
    fn make_member(&mut self, owner: &str, key: &str, ty: &Ty) -> Member {
        Member { key: key.to_owned(), shape: self.shape_of(ty, &format!("{owner} {key}")) }
    }

    /// Adds the definition of the record `ty` under a name based on `wanted`, and returns its
    /// shape.
    fn define_record<'t>(
        &mut self,
        ty: &Ty,
        wanted: &str,
        fields: impl Iterator<Item = (&'t str, &'t Ty)>,
    ) -> Shape {
        let name = self.declare_type(ty, wanted);
        let fields = fields.map(|(key, ty)| self.make_member(&name, key, ty)).collect();
        self.definitions.push(Definition { name: name.clone(), form: Form::Record(fields) });
        Shape::Defined(name)
    }

    /// Adds the definition of the sum `ty` under a name based on `wanted`, and returns its shape.
    /// The names of its variants begin with `start`.
    fn define_sum(
        &mut self,
        ty: &Ty,
        wanted: &str,
        start: &str,
        constructors: Vec<(&str, Ty)>,
    ) -> Shape {
        let name = self.declare_type(ty, wanted);
        let variants = constructors.into_iter().map(|(key, ty)| Variant {
            name: self.claim_type_name(&format!("{start} {key}")),
            member: self.make_member(&name, key, &ty),
        });
        let form = Form::Sum(variants.collect());
        self.definitions.push(Definition { name: name.clone(), form });
        Shape::Defined(name)
    }
}
