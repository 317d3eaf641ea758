//! The [canonical forms](crate::canonical) that the values of a type can have.
//!
//! A canonical form contains no field names or type names. A type parameter allows every form,
//! because a node does not check the type that a configuration assigns to it. The checks here are
//! conservative: in doubt they return true, which only costs a type tag.

use crate::ty::Types;
use crate::upgrade::{Codec, Ty};
use crate::value::Value;

/// The built-in types without arguments.
const BUILT_IN: [&str; 9] =
    ["Unit", "Bool", "Int", "Real", "String", "Tok", "Loc", "Digest", "Msg"];

/// Returns whether `ty` is a type parameter. A type parameter may shadow the name of a built-in
/// type.
fn is_type_parameter(declared: &Types, ty: &Ty) -> bool {
    let Ty::Named(name) = ty else { return false };
    declared.codecs.contains_key(name)
        || !(declared.data.contains_key(name) || BUILT_IN.contains(&name.as_str()))
}

/// Returns whether the types `one` and `other` may have values with the same canonical form.
pub(super) fn may_overlap(declared: &Types, one: &Ty, other: &Ty) -> bool {
    let overlap = |one, other| may_overlap(declared, one, other);
    match (one, other) {
        _ if is_type_parameter(declared, one) || is_type_parameter(declared, other) => true,
        (Ty::Tuple(these) | Ty::Record(_, these), Ty::Tuple(those) | Ty::Record(_, those)) => {
            these.len() == those.len() && these.iter().zip(those).all(|(a, b)| overlap(a, b))
        }
        // Both types contain the empty collection, whatever their element types are.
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

/// Returns whether `ty` may have a value with the same canonical form as `value`.
pub(super) fn may_have_form(declared: &Types, value: &Value, ty: &Ty) -> bool {
    if let Some(types) = inner_types(declared, value, ty) {
        let mut types = types.into_iter().cycle();
        let mut all_fit = true;
        value.each_inside(&mut |part| {
            all_fit = all_fit
                && may_have_form(declared, part, types.next().expect("each part has a type"));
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
        _ => return is_type_parameter(declared, ty),
    };
    // For a primitive value, it is enough to test whether the parameter's Rust type can encode it,
    // because no other value has the same canonical form.
    let is_encodable = |codec: &Codec| codec.encode(value, &mut Vec::new()).is_some();
    name == built_in
        || is_type_parameter(declared, ty) && declared.codecs.get(name).is_none_or(is_encodable)
}

/// If `value` is a compound value whose outermost constructor matches `ty`, returns the types of
/// its direct children. For a collection, the caller cycles through the returned types.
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
