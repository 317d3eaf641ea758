//! The names that are predefined in every expression.

use std::sync::Arc;

use crate::datum::Datum;
use crate::fault::{Fault, FaultKind, Site};
use crate::function::Function;
use crate::header::Header;
use crate::loc::Loc;
use crate::map::{self, Map};
use crate::signed::Signed;
use crate::value::{Msg, Value};

/// The value of a predefined name.
pub(crate) fn predefined(name: &str) -> Option<Value> {
    match name {
        "true" => Some(Value::Bool(true)),
        "false" => Some(Value::Bool(false)),
        "nil" => Some(Value::list([])),
        "inl" => Some(inject(Value::Inl)),
        "inr" => Some(inject(Value::Inr)),
        "some" => Some(inject(Value::Inl)),
        "none" => Some(Value::Inr(Value::Unit.into())),
        "map-empty" => Some(Value::Map(Map::EMPTY)),
        "map-put" => Some(put()),
        "ordered-map" => Some(ordered_map()),
        "ordered-set" => Some(ordered_set()),
        "digest" => Some(function(|value| value.digest().map(Value::Digest).ok_or_else(ill_typed))),
        "MSG" => Some(function(|parts| message(&parts).ok_or_else(ill_typed))),
        _ => None,
    }
}

fn function(body: impl Fn(Value) -> Result<Value, Fault> + Send + Sync + 'static) -> Value {
    Value::Function(Function::new(body))
}

fn ill_typed() -> Fault {
    Fault::new(FaultKind::IllTyped, Site::UNKNOWN)
}

/// The function that wraps its argument.
fn inject(wrap: fn(Arc<Value>) -> Value) -> Value {
    function(move |value| Ok(wrap(Arc::new(value))))
}

/// The function of a key, a value and a map.
fn put() -> Value {
    function(|key| {
        Ok(function(move |value| {
            let key = key.clone();
            Ok(function(move |map| {
                let Value::Map(mut entries) = map else { return Err(ill_typed()) };
                entries.insert(key.clone(), value.clone());
                Ok(Value::Map(entries))
            }))
        }))
    })
}

/// The function `signed`, to be put in the scope of a text. It takes a location and a value that
/// the location has signed. A text cannot forge the signatures of others, so the text may only name
/// locations for which `may` holds.
pub fn signed(may: impl Fn(Loc) -> bool + Send + Sync + 'static) -> Value {
    function(move |signer| match signer {
        Value::Loc(signer) if may(signer) => {
            Ok(function(move |content| Ok(Value::Signed(Signed::new(signer, content)))))
        }
        Value::Loc(signer) => {
            let why = format!("only `{signer}` itself can sign its values");
            Err(Fault::new(FaultKind::Raised(why), Site::UNKNOWN))
        }
        _ => Err(ill_typed()),
    })
}

/// The unsigned message with a header and a body.
fn message(parts: &Value) -> Option<Value> {
    let Value::Tuple(parts) = parts else { return None };
    let (Value::List(tokens), rest) = parts.split_first()? else { return None };
    let token = |token: &Value| if let Value::Tok(tok) = token { Some(tok.clone()) } else { None };
    let tokens: Vec<_> = tokens.iter().map(token).collect::<Option<_>>()?;
    let header = Header::new(tokens.iter().map(|token| token.as_str()));
    let body = match rest {
        [only] => only.clone(),
        rest => Value::tuple(rest.iter().cloned()),
    };
    Some(Value::Msg(Arc::new(Msg { header, body, authentic: false })))
}

/// The implementation of the library's `ordered-map`.
fn ordered_map() -> Value {
    let update = binary(|key, value| {
        function(move |map| {
            let mut entries = entries(map)?;
            entries.insert(key.clone(), value.clone());
            Ok(Value::Map(entries))
        })
    });
    let add = binary(|key, value| {
        function(move |map| {
            let mut entries = entries(map)?;
            if entries.get(&key).is_none() {
                entries.insert(key.clone(), value.clone());
            }
            Ok(Value::Map(entries))
        })
    });
    Value::tuple([
        binary(|a, b| Value::Bool(a.equals(&b) == Some(true))),
        keyed(|key, map| map::find(key, &map).to_value()),
        keyed(|key, map| Value::Bool(map.get(key).is_some())),
        Value::Map(Map::EMPTY),
        function(|map| Ok(Value::Bool(entries(map)?.is_empty()))),
        update,
        add,
        keyed(|key, map| Value::Map(map::remove(key, map))),
    ])
}

/// The implementation of the library's `ordered-set`: a set is a map whose values are `()`.
fn ordered_set() -> Value {
    let add = |key: &Value, set| Value::Map(map::put(key.clone(), Value::Unit, set));
    Value::tuple([
        keyed(|key, set| Value::Bool(set.get(key).is_some())),
        Value::Map(Map::EMPTY),
        function(|set| Ok(Value::Bool(entries(set)?.is_empty()))),
        function(move |key| Ok(add(&key, Map::EMPTY))),
        keyed(add),
        function(|these| {
            let these = entries(these)?;
            Ok(function(move |those| {
                let mut all = these.clone();
                all.extend(entries(those)?.iter().map(|(key, value)| (key.clone(), value.clone())));
                Ok(Value::Map(all))
            }))
        }),
        keyed(|key, set| Value::Map(map::remove(key, set))),
    ])
}

fn entries(map: Value) -> Result<Map<Value, Value>, Fault> {
    if let Value::Map(entries) = map { Ok(entries) } else { Err(ill_typed()) }
}

/// A function of two values.
fn binary(body: impl Fn(Value, Value) -> Value + Clone + Send + Sync + 'static) -> Value {
    function(move |a| {
        let body = body.clone();
        Ok(function(move |b| Ok(body(a.clone(), b))))
    })
}

/// A function of a key and a map.
fn keyed(
    body: impl Fn(&Value, Map<Value, Value>) -> Value + Clone + Send + Sync + 'static,
) -> Value {
    function(move |key| {
        let body = body.clone();
        Ok(function(move |map| Ok(body(&key, entries(map)?))))
    })
}
