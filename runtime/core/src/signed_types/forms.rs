//! The [canonical forms](crate::canonical) that the values of a type can have.
//!
//! A canonical form has no names of fields or of types. A type parameter allows every form, because
//! a node does not check the type that a configuration gives it. In doubt, the tests here say yes,
//! which only costs a tag.

use crate::upgrade::ty::Types;
use crate::upgrade::{Codec, Ty};
use crate::value::Value;

/// The built-in types without arguments.
const BUILT_IN: [&str; 9] =
    ["Unit", "Bool", "Int", "Real", "String", "Tok", "Loc", "Digest", "Msg"];

/// Whether a type is a type parameter, which may have taken the name of a built-in type.
fn is_parameter(declared: &Types, ty: &Ty) -> bool {
    let Ty::Named(name) = ty else { return false };
    declared.codecs.contains_key(name)
        || !(declared.data.contains_key(name) || BUILT_IN.contains(&name.as_str()))
}

/// Whether two types may have values of the same form.
pub(super) fn overlap(declared: &Types, one: &Ty, other: &Ty) -> bool {
    let overlap = |one, other| overlap(declared, one, other);
    match (one, other) {
        _ if is_parameter(declared, one) || is_parameter(declared, other) => true,
        (Ty::Tuple(these) | Ty::Record(_, these), Ty::Tuple(those) | Ty::Record(_, those)) => {
            these.len() == those.len() && these.iter().zip(those).all(|(a, b)| overlap(a, b))
        }
        // Both types have the empty collection.
        (Ty::List(_), Ty::List(_)) | (Ty::Bag(_), Ty::Bag(_)) | (Ty::Map(..), Ty::Map(..)) => true,
        (Ty::Signed(one), Ty::Signed(other)) => overlap(one, other),
        (Ty::Sum(a, b), Ty::Sum(c, d)) => overlap(a, c) || overlap(b, d),
        (Ty::Named(one), Ty::Named(other)) => {
            let constructors = |name| declared.data.get(name).into_iter().flatten();
            one == other || constructors(one).any(|(a, _)| constructors(other).any(|(b, _)| a == b))
        }
        _ => false,
    }
}

/// Whether a type may have a value with the form of `value`.
pub(super) fn fits(declared: &Types, value: &Value, ty: &Ty) -> bool {
    if let Some(types) = inner_types(declared, value, ty) {
        let mut types = types.into_iter().cycle();
        let mut all_fit = true;
        value.each_inside(&mut |part| {
            all_fit = all_fit && fits(declared, part, types.next().expect("each part has a type"));
        });
        return all_fit;
    }
    let Ty::Named(name) = ty else { return false };
    let built_in = match value {
        Value::Unit => "Unit",
        Value::Bool(_) => "Bool",
        Value::Int(_) => "Int",
        Value::Real(_) => "Real",
        Value::Str(_) => "String",
        Value::Tok(_) => "Tok",
        Value::Loc(_) => "Loc",
        Value::Digest(_) => "Digest",
        Value::Msg(_) if name == "Msg" => return true,
        _ => return is_parameter(declared, ty),
    };
    // A Rust type can be asked about a value without parts, because no other value has its form.
    let is_encodable = |codec: &Codec| codec.encode(value, &mut Vec::new()).is_some();
    name == built_in
        || is_parameter(declared, ty) && declared.codecs.get(name).is_none_or(is_encodable)
}

/// The types of the values directly inside `value`, if it is a compound value whose outermost form
/// the type has. For a collection, the types repeat.
pub(super) fn inner_types<'t>(
    declared: &'t Types,
    value: &Value,
    ty: &'t Ty,
) -> Option<Vec<&'t Ty>> {
    match (value, ty) {
        (_, Ty::Tuple(types) | Ty::Record(_, types)) => {
            (value.components()?.len() == types.len()).then(|| types.iter().collect())
        }
        (Value::List(_), Ty::List(ty))
        | (Value::Bag(_), Ty::Bag(ty))
        | (Value::Signed(_), Ty::Signed(ty))
        | (Value::Inl(_), Ty::Sum(ty, _))
        | (Value::Inr(_), Ty::Sum(_, ty)) => Some(vec![ty]),
        (Value::Map(_), Ty::Map(key, value)) => Some(vec![key, value]),
        (Value::Data(constructor, _), Ty::Named(name)) => {
            let mut constructors = declared.data.get(name)?.iter();
            constructors.find(|(name, _)| name == constructor.as_str()).map(|(_, ty)| vec![ty])
        }
        _ => None,
    }
}
