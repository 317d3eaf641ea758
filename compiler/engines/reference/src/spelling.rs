//! The spellings of the values of a specification's types.

use std::collections::BTreeSet;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Hir, LibraryType, TypeDefKind};
use evc_runtime::Value;
use evc_runtime::text::Spelling;
use evc_runtime::upgrade::Ty;

/// The spelling of the values of a type.
pub fn of_type(hir: &Hir, ty: TyId) -> Spelling {
    Spelling::new(constructors(hir), false).of_type(structure(hir, ty))
}

/// The spelling of values whose types are not at hand. Their sums are options, unless the
/// specification has other sums too.
pub fn untyped(hir: &Hir) -> Spelling {
    let is_other_sum = |view: View<'_>| match view {
        View::Con(Con::Sum, [_, right]) => {
            !matches!(hir.types.view(*right), View::Con(Con::Unit, _))
        }
        _ => false,
    };
    let has_other_sums = own_types(hir).into_iter().any(|ty| hir.types.any(ty, &is_other_sum));
    Spelling::new(constructors(hir), !has_other_sums)
}

/// The text of a value that a violation calls `name`. A violation has no types, so the candidates
/// are those of the variables with this name, or else all types of the specification. If those that
/// fit the value agree on its text, that is the result.
pub(crate) fn text_of_named(hir: &Hir, name: &str, value: &Value) -> String {
    let untyped = untyped(hir);
    let texts = |types: BTreeSet<TyId>| -> BTreeSet<String> {
        let fitting = types.into_iter().map(|ty| structure(hir, ty)).filter(|ty| fits(value, ty));
        fitting.map(|ty| untyped.of_type(ty).write(value).to_string()).collect()
    };
    let namesakes = hir.locals.iter().filter(|local| local.name == name);
    let mut candidates = texts(namesakes.map(|local| local.scheme.ty).collect());
    if candidates.is_empty() {
        candidates = texts(own_types(hir));
    }
    let only = candidates.pop_first().filter(|_| candidates.is_empty());
    only.unwrap_or_else(|| untyped.write(value).to_string())
}

/// Whether a value has the structure of a type. A type without parts fits all values without parts,
/// and all values of data types.
fn fits(value: &Value, ty: &Ty) -> bool {
    let all_fit = |values: &[Value], types: &[Ty]| {
        values.len() == types.len() && values.iter().zip(types).all(|(value, ty)| fits(value, ty))
    };
    match (value, ty) {
        (Value::Tuple(values), Ty::Tuple(types)) => all_fit(values, types),
        (Value::Record(record), Ty::Record(fields, types)) => {
            record.entries().map(|(field, _)| field).eq(fields) && all_fit(record.values(), types)
        }
        (Value::List(values), Ty::List(ty)) | (Value::Bag(values), Ty::Bag(ty)) => {
            values.iter().all(|value| fits(value, ty))
        }
        (Value::Map(entries), Ty::Map(keys, values)) => {
            entries.iter().all(|(key, value)| fits(key, keys) && fits(value, values))
        }
        (Value::Inl(inner), Ty::Sum(ty, _)) | (Value::Inr(inner), Ty::Sum(_, ty)) => {
            fits(inner, ty)
        }
        (Value::Signed(signed), Ty::Signed(ty)) => fits(signed.content(), ty),
        (Value::Tuple(_) | Value::Record(_) | Value::List(_) | Value::Bag(_), _)
        | (Value::Map(_) | Value::Inl(_) | Value::Inr(_) | Value::Signed(_), _) => false,
        (_, ty) => matches!(ty, Ty::Named(_)),
    }
}

/// The types of the messages, and of the expressions outside the library.
fn own_types(hir: &Hir) -> BTreeSet<TyId> {
    let mut types: Vec<TyId> = hir.messages.iter().map(|message| message.ty).collect();
    let own = hir.defs.iter().skip(hir.library).map(|def| &def.body);
    own.chain(&hir.main).for_each(|body| body.each(&mut |part| types.push(part.ty)));
    types.into_iter().collect()
}

/// All constructors, with the types of their contents.
fn constructors(hir: &Hir) -> Vec<(String, Ty)> {
    let all = hir.type_defs.iter().flat_map(|def| match &def.kind {
        TypeDefKind::Data(constructors) => &constructors[..],
        _ => &[],
    });
    all.map(|constructor| (constructor.name.to_string(), structure(hir, constructor.ty))).collect()
}

/// A type as a spelling needs it. Of the types without parts, only `Unit` has its name.
pub fn structure(hir: &Hir, ty: TyId) -> Ty {
    let part = |ty: TyId| Box::new(structure(hir, ty));
    let parts = |types: &[TyId]| types.iter().map(|ty| structure(hir, *ty)).collect();
    match (hir.types.view(ty), hir.library_type(ty)) {
        (_, Some((LibraryType::Map, &[key, value]))) => Ty::Map(part(key), part(value)),
        (_, Some((LibraryType::Signed, &[content]))) => Ty::Signed(part(content)),
        (View::Con(Con::Unit, _), _) => Ty::Named("Unit".to_owned()),
        (View::Con(Con::Product, _), _) => Ty::Tuple(parts(&hir.types.components(ty))),
        (View::Con(Con::Record(fields), types), _) => {
            Ty::Record(fields.iter().map(ToString::to_string).collect(), parts(types))
        }
        (View::Con(Con::List, &[element]), _) => Ty::List(part(element)),
        (View::Con(Con::Bag, &[element]), _) => Ty::Bag(part(element)),
        (View::Con(Con::Sum, &[left, right]), _) => Ty::Sum(part(left), part(right)),
        (View::Con(Con::Named(id, _), _), _) if let TypeDefKind::Abstract(ty) = hir[*id].kind => {
            structure(hir, ty)
        }
        _ => Ty::Named(String::new()),
    }
}
