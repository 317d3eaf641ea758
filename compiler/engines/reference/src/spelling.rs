//! Determines the syntax in which the values of a specification's types are printed.

use std::collections::BTreeSet;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Hir, LibraryType, TypeDefKind};
use evc_runtime::Value;
use evc_runtime::text::Spelling;
use evc_runtime::upgrade::Ty;

/// Returns the syntax for printing values of type `ty`.
pub fn of_type(hir: &Hir, ty: TyId) -> Spelling {
    Spelling::new(all_constructors(hir), false).of_type(type_shape(hir, ty))
}

/// Returns the syntax for printing values whose types are unknown. Sums are printed as options,
/// unless the specification also has sums that are not options.
pub fn untyped(hir: &Hir) -> Spelling {
    let is_other_sum = |view: View<'_>| match view {
        View::Con(Con::Sum, [_, right]) => {
            !matches!(hir.types.view(*right), View::Con(Con::Unit, _))
        }
        _ => false,
    };
    let has_other_sums =
        types_in_specification(hir).into_iter().any(|ty| hir.types.any_part(ty, &is_other_sum));
    Spelling::new(all_constructors(hir), !has_other_sums)
}

/// Formats a `value` that a violation calls `name`. A violation has no types, so this tries the
/// types of the variables with that name, or else all types of the specification. If all types that
/// fit the value give the same text, that is the result; otherwise the value is printed without a
/// type.
pub(crate) fn format_named_value(hir: &Hir, name: &str, value: &Value) -> String {
    let untyped = untyped(hir);
    let texts = |types: BTreeSet<TyId>| -> BTreeSet<String> {
        let fitting =
            types.into_iter().map(|ty| type_shape(hir, ty)).filter(|ty| fits_type(value, ty));
        fitting.map(|ty| untyped.of_type(ty).write(value).to_string()).collect()
    };
    let namesakes = hir.locals.iter().filter(|local| local.name == name);
    let mut candidates = texts(namesakes.map(|local| local.scheme.ty).collect());
    if candidates.is_empty() {
        candidates = texts(types_in_specification(hir));
    }
    let only = if candidates.len() == 1 { candidates.pop_first() } else { None };
    only.unwrap_or_else(|| untyped.write(value).to_string())
}

/// Returns whether `value` has the shape of `ty`. A type without components fits every atomic value
/// and every value of a data type.
fn fits_type(value: &Value, ty: &Ty) -> bool {
    let all_fit = |values: &[Value], types: &[Ty]| {
        values.len() == types.len()
            && values.iter().zip(types).all(|(value, ty)| fits_type(value, ty))
    };
    match (value, ty) {
        (Value::Tuple(values), Ty::Tuple(types)) => all_fit(values, types),
        (Value::Record(record), Ty::Record(fields, types)) => {
            record.entries().map(|(field, _)| field).eq(fields) && all_fit(record.values(), types)
        }
        (Value::List(values), Ty::List(ty)) | (Value::Bag(values), Ty::Bag(ty)) => {
            values.iter().all(|value| fits_type(value, ty))
        }
        (Value::Map(entries), Ty::Map(keys, values)) => {
            entries.iter().all(|(key, value)| fits_type(key, keys) && fits_type(value, values))
        }
        (Value::Inl(inner), Ty::Sum(ty, _)) | (Value::Inr(inner), Ty::Sum(_, ty)) => {
            fits_type(inner, ty)
        }
        (Value::Signed(signed), Ty::Signed(ty)) => fits_type(signed.content(), ty),
        (Value::Tuple(_) | Value::Record(_) | Value::List(_) | Value::Bag(_), _)
        | (Value::Map(_) | Value::Inl(_) | Value::Inr(_) | Value::Signed(_), _) => false,
        (_, ty) => matches!(ty, Ty::Named(_)),
    }
}

/// The types of the messages, and of the expressions outside the library.
fn types_in_specification(hir: &Hir) -> BTreeSet<TyId> {
    let mut types: Vec<TyId> = hir.messages.iter().map(|message| message.ty).collect();
    let own = hir.defs.iter().skip(hir.library).map(|def| &def.body);
    for body in own.chain(&hir.main) {
        body.for_each_subexpr(&mut |part| types.push(part.ty));
    }
    types.into_iter().collect()
}

/// Returns the name and argument type of every data constructor.
fn all_constructors(hir: &Hir) -> Vec<(String, Ty)> {
    let all = hir.type_defs.iter().flat_map(|def| match &def.kind {
        TypeDefKind::Data(constructors) => &constructors[..],
        _ => &[],
    });
    all.map(|constructor| (constructor.name.to_string(), type_shape(hir, constructor.ty))).collect()
}

/// Converts `ty` to the shape that printing needs. Among the types without components, only `Unit`
/// keeps its name.
pub fn type_shape(hir: &Hir, ty: TyId) -> Ty {
    let part = |ty: TyId| Box::new(type_shape(hir, ty));
    let parts = |types: &[TyId]| types.iter().map(|ty| type_shape(hir, *ty)).collect();
    match (hir.types.view(ty), hir.library_type(ty)) {
        (_, Some((LibraryType::Map, &[key, value]))) => Ty::Map(part(key), part(value)),
        (_, Some((LibraryType::Signed, &[content]))) => Ty::Signed(part(content)),
        (View::Con(Con::Unit, _), _) => Ty::Named("Unit".to_owned()),
        (View::Con(Con::Product, _), _) => Ty::Tuple(parts(&hir.types.product_components(ty))),
        (View::Con(Con::Record(fields), types), _) => {
            Ty::Record(fields.iter().map(ToString::to_string).collect(), parts(types))
        }
        (View::Con(Con::List, &[element]), _) => Ty::List(part(element)),
        (View::Con(Con::Bag, &[element]), _) => Ty::Bag(part(element)),
        (View::Con(Con::Sum, &[left, right]), _) => Ty::Sum(part(left), part(right)),
        (View::Con(Con::Named(id, _), _), _) if let TypeDefKind::Abstract(ty) = hir[*id].kind => {
            type_shape(hir, ty)
        }
        _ => Ty::Named(String::new()),
    }
}
