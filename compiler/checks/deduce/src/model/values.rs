//! Builds and inspects the concrete values of sorts. The engines use the same values, so the tests
//! can compare them directly.

use std::collections::BTreeSet;

use evc_runtime::record::Fields;
use evc_runtime::rng::Rng;
use evc_runtime::{Digest, Loc, Map, Signed, Tok, Value};

use crate::sort::{Kind, Shape, Sort};

pub(crate) fn expect_int(value: &Value) -> i64 {
    let Value::Int(number) = value else { panic!("{value:?} is no integer") };
    *number
}

pub(crate) fn expect_elements(value: &Value) -> &[Value] {
    let (Value::List(all) | Value::Bag(all)) = value else { panic!("{value:?} is no list") };
    all
}

pub(crate) fn expect_map(value: &Value) -> &Map<Value, Value> {
    let Value::Map(map) = value else { panic!("{value:?} is no map") };
    map
}

/// Builds a bag from `elements` if `sort` is a bag sort, and otherwise a list.
pub(crate) fn make_list_or_bag(sort: &Sort, elements: Vec<Value>) -> Value {
    if matches!(sort.kind(), Kind::Bag(_)) { Value::bag(elements) } else { Value::list(elements) }
}

/// Builds the value of the datatype `sort` with the constructor `variant` and `fields`.
pub(crate) fn construct_value(sort: &Sort, variant: usize, fields: &[Value]) -> Value {
    let own = &sort.variants()[variant];
    match (sort.shape().expect("only a datatype has constructors"), fields) {
        (Shape::Record, []) => Value::Unit,
        (Shape::Record, _) => {
            Fields::new(own.fields.iter().map(|(name, _)| name)).with(fields.to_vec())
        }
        (Shape::Pair, [first, Value::Tuple(rest)]) => {
            Value::tuple([first].into_iter().chain(rest.iter()).cloned())
        }
        (Shape::Pair, _) => Value::tuple(fields.to_vec()),
        (Shape::Signed, [Value::Loc(signer), content]) => {
            Value::Signed(Signed::new(*signer, content.clone()))
        }
        (Shape::Sum, [inner]) => match own.name.as_str() {
            "inl" => Value::Inl(inner.clone().into()),
            "inr" => Value::Inr(inner.clone().into()),
            name => Value::Data(Tok::new(name), inner.clone().into()),
        },
        _ => panic!("{fields:?} are not the fields of {sort:?}"),
    }
}

/// Returns the index of the constructor of `value` in the datatype `sort`.
pub(crate) fn variant_index(sort: &Sort, value: &Value) -> usize {
    match value {
        Value::Inr(_) => 1,
        Value::Data(name, _) => {
            sort.variants().iter().position(|it| it.name == name.as_str()).expect("the sort has it")
        }
        _ => 0,
    }
}

/// Returns field `field` of the constructor `own` in `whole`, or the placeholder for undefined
/// values if `whole` has another constructor.
pub(crate) fn select_field(sort: &Sort, whole: &Value, own: usize, field: usize) -> Value {
    let (name, inner) = &sort.variants()[own].fields[field];
    match whole {
        _ if variant_index(sort, whole) != own => missing_value(inner),
        Value::Inl(part) | Value::Inr(part) | Value::Data(_, part) => (**part).clone(),
        Value::Record(record) => record.get(name).expect("the sort has this field").clone(),
        Value::Tuple(parts) if field == 0 || parts.len() == 2 => parts[field].clone(),
        Value::Tuple(parts) => Value::tuple(parts[1..].to_vec()),
        Value::Signed(signed) if field == 0 => Value::Loc(*signed.signer()),
        Value::Signed(signed) => signed.content().clone(),
        _ => panic!("{whole:?} is no value of {sort:?}"),
    }
}

/// Returns the placeholder value of `Op::Missing` for `sort`. It is an ordinary value, so no rule
/// can rely on it being special.
pub(crate) fn missing_value(sort: &Sort) -> Value {
    match sort.kind() {
        Kind::Datatype(_, variants) => {
            let fields: Vec<Value> =
                variants[0].fields.iter().map(|(_, it)| missing_value(it)).collect();
            construct_value(sort, 0, &fields)
        }
        _ => random_value(sort, &mut Rng::new(1)),
    }
}

/// Returns a random index below `bound`.
pub(crate) fn random_index(rng: &mut Rng, bound: usize) -> usize {
    rng.below(bound as u64) as usize
}

/// Returns a random value of `sort` from a small domain, so that two such values are often equal.
pub(crate) fn random_value(sort: &Sort, rng: &mut Rng) -> Value {
    match sort.kind() {
        Kind::Bool => Value::Bool(random_index(rng, 2) == 0),
        Kind::Int => Value::Int([-3, -1, 0, 0, 1, 1, 2, 2, 3][random_index(rng, 9)]),
        Kind::Atom => {
            let name = ["a", "b", "c", "d"][random_index(rng, 4)];
            match sort.label() {
                "Loc" => Value::Loc(Loc::new(name)),
                "String" => Value::Str(name.into()),
                "Tok" => Value::Tok(Tok::new(name)),
                "Digest" => Value::Digest(Digest::of(&random_value(&Sort::int(), rng))),
                // A proof holds for any type in place of a parameter, so also for integers.
                _ => random_value(&Sort::int(), rng),
            }
        }
        Kind::Datatype(_, variants) => {
            let own = random_index(rng, variants.len());
            let fields = variants[own].fields.iter().map(|(_, it)| random_value(it, rng));
            construct_value(sort, own, &fields.collect::<Vec<_>>())
        }
        Kind::Map(key, value) => Value::Map(
            (0..random_index(rng, 5))
                .map(|_| (random_value(key, rng), random_value(value, rng)))
                .collect(),
        ),
        Kind::List(element) | Kind::Bag(element) => make_list_or_bag(
            sort,
            (0..random_index(rng, 5)).map(|_| random_value(element, rng)).collect(),
        ),
        Kind::Instruction | Kind::Code => panic!("the model has no values of {sort:?}"),
    }
}

/// Visits a value and all its parts, with their sorts.
pub(crate) fn each_part(sort: &Sort, value: &Value, visit: &mut dyn FnMut(&Sort, &Value)) {
    visit(sort, value);
    match sort.kind() {
        Kind::Datatype(_, variants) => {
            let own = variant_index(sort, value);
            for (at, (_, inner)) in variants[own].fields.iter().enumerate() {
                each_part(inner, &select_field(sort, value, own, at), visit);
            }
        }
        Kind::Map(keys, values) => {
            for (key, value) in expect_map(value) {
                each_part(keys, key, visit);
                each_part(values, value, visit);
            }
        }
        Kind::List(element) | Kind::Bag(element) => {
            for it in expect_elements(value) {
                each_part(element, it, visit);
            }
        }
        Kind::Int | Kind::Bool | Kind::Atom | Kind::Instruction | Kind::Code => {}
    }
}

/// Returns up to `count` random values of `sort`. Every call returns the same values.
pub(crate) fn sample_values(sort: &Sort, count: usize) -> BTreeSet<Value> {
    let mut rng = Rng::new(1);
    (0..count).map(|_| random_value(sort, &mut rng)).collect()
}

/// Returns whether `value` may belong to `sort`. Any value may belong to a type parameter.
pub(crate) fn fits_sort(sort: &Sort, value: &Value) -> bool {
    match (sort.kind(), value) {
        (Kind::Int, Value::Int(_)) | (Kind::Bool, Value::Bool(_)) => true,
        (Kind::Atom, _) => match sort.label() {
            "Loc" => matches!(value, Value::Loc(_)),
            "String" => matches!(value, Value::Str(_)),
            "Tok" => matches!(value, Value::Tok(_)),
            "Digest" => matches!(value, Value::Digest(_)),
            _ => true,
        },
        (Kind::List(element), Value::List(all)) | (Kind::Bag(element), Value::Bag(all)) => {
            all.iter().all(|it| fits_sort(element, it))
        }
        (Kind::Map(keys, values), Value::Map(map)) => {
            map.iter().all(|(key, value)| fits_sort(keys, key) && fits_sort(values, value))
        }
        (Kind::Datatype(shape, variants), _) => {
            let has = |name: &str| variants.iter().any(|it| it.name == name);
            let has_shape = match (shape, value) {
                (Shape::Record, Value::Unit) => sort.is_unit(),
                (Shape::Record, Value::Record(record)) => {
                    let fields = &variants[0].fields;
                    fields.len() == record.values().len()
                        && fields.iter().all(|(name, _)| record.get(name).is_some())
                }
                (Shape::Pair, Value::Tuple(_)) | (Shape::Signed, Value::Signed(_)) => true,
                (Shape::Sum, Value::Inl(_) | Value::Inr(_)) => has("inl"),
                (Shape::Sum, Value::Data(name, _)) => has(name.as_str()),
                _ => false,
            };
            has_shape && {
                let own = variant_index(sort, value);
                let mut fields = variants[own].fields.iter().enumerate();
                fields.all(|(at, (_, inner))| fits_sort(inner, &select_field(sort, value, own, at)))
            }
        }
        _ => false,
    }
}
