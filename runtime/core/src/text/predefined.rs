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

/// Returns the value of the predefined `name`, such as `true` or `inl`, or `None` if there is no
/// such name.
pub(crate) fn predefined(name: &str) -> Option<Value> {
    match name {
        "true" => Some(Value::Bool(true)),
        "false" => Some(Value::Bool(false)),
        "nil" => Some(Value::list([])),
        "inl" => Some(injection_function(Value::Inl)),
        "inr" => Some(injection_function(Value::Inr)),
        "some" => Some(injection_function(Value::Inl)),
        "none" => Some(Value::Inr(Value::Unit.into())),
        "map-empty" => Some(Value::Map(Map::EMPTY)),
        "map-put" => Some(map_put_function()),
        "ordered-map" => Some(ordered_map()),
        "ordered-set" => Some(ordered_set()),
        "digest" => Some(function_value(|value| {
            value.digest().map(Value::Digest).ok_or_else(ill_typed_error)
        })),
        "MSG" => {
            Some(function_value(|parts| message_from_tuple(&parts).ok_or_else(ill_typed_error)))
        }
        _ => None,
    }
}

fn function_value(body: impl Fn(Value) -> Result<Value, Fault> + Send + Sync + 'static) -> Value {
    Value::Function(Function::new(body))
}

fn ill_typed_error() -> Fault {
    Fault::new(FaultKind::IllTyped, Site::UNKNOWN)
}

/// Returns the function value that wraps its argument in the injection `wrap`, such as `inl`.
fn injection_function(wrap: fn(Arc<Value>) -> Value) -> Value {
    function_value(move |value| Ok(wrap(Arc::new(value))))
}

/// Returns the curried function `map-put`, which takes a key, a value and a map.
fn map_put_function() -> Value {
    function_value(|key| {
        Ok(function_value(move |value| {
            let key = key.clone();
            Ok(function_value(move |map| {
                let Value::Map(mut entries) = map else { return Err(ill_typed_error()) };
                entries.insert(key.clone(), value.clone());
                Ok(Value::Map(entries))
            }))
        }))
    })
}

/// Returns the function `signed`, for callers to put in the scope of an expression. It takes a
/// location and a value, and returns the value signed by that location. An expression must not
/// forge the signatures of others, so the function fails unless `may` accepts the location.
pub fn signed(may: impl Fn(Loc) -> bool + Send + Sync + 'static) -> Value {
    function_value(move |signer| match signer {
        Value::Loc(signer) if may(signer) => {
            Ok(function_value(move |content| Ok(Value::Signed(Signed::new(signer, content)))))
        }
        Value::Loc(signer) => {
            let why = format!("only `{signer}` itself can sign its values");
            Err(Fault::new(FaultKind::Raised(why), Site::UNKNOWN))
        }
        _ => Err(ill_typed_error()),
    })
}

/// Implements `MSG`: builds an unsigned message from `parts`, a tuple of the header's tokens and
/// the body.
fn message_from_tuple(parts: &Value) -> Option<Value> {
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

/// Returns the tuple of operations that implements the library's `ordered-map`.
fn ordered_map() -> Value {
    let update = binary_function(|key, value| {
        function_value(move |map| {
            let mut entries = expect_map(map)?;
            entries.insert(key.clone(), value.clone());
            Ok(Value::Map(entries))
        })
    });
    let add = binary_function(|key, value| {
        function_value(move |map| {
            let mut entries = expect_map(map)?;
            if entries.get(&key).is_none() {
                entries.insert(key.clone(), value.clone());
            }
            Ok(Value::Map(entries))
        })
    });
    Value::tuple([
        binary_function(|a, b| Value::Bool(a.equals(&b) == Some(true))),
        key_and_map_function(|key, map| map::find(key, &map).to_value()),
        key_and_map_function(|key, map| Value::Bool(map.get(key).is_some())),
        Value::Map(Map::EMPTY),
        function_value(|map| Ok(Value::Bool(expect_map(map)?.is_empty()))),
        update,
        add,
        key_and_map_function(|key, map| Value::Map(map::remove(key, map))),
    ])
}

/// Returns the tuple of operations that implements the library's `ordered-set`. A set is a map
/// whose values are `()`.
fn ordered_set() -> Value {
    let add = |key: &Value, set| Value::Map(map::put(key.clone(), Value::Unit, set));
    Value::tuple([
        key_and_map_function(|key, set| Value::Bool(set.get(key).is_some())),
        Value::Map(Map::EMPTY),
        function_value(|set| Ok(Value::Bool(expect_map(set)?.is_empty()))),
        function_value(move |key| Ok(add(&key, Map::EMPTY))),
        key_and_map_function(add),
        function_value(|these| {
            let these = expect_map(these)?;
            Ok(function_value(move |those| {
                let mut all = these.clone();
                all.extend(
                    expect_map(those)?.iter().map(|(key, value)| (key.clone(), value.clone())),
                );
                Ok(Value::Map(all))
            }))
        }),
        key_and_map_function(|key, set| Value::Map(map::remove(key, set))),
    ])
}

fn expect_map(map: Value) -> Result<Map<Value, Value>, Fault> {
    if let Value::Map(entries) = map { Ok(entries) } else { Err(ill_typed_error()) }
}

/// Wraps `body` as a curried function of two values.
fn binary_function(body: impl Fn(Value, Value) -> Value + Clone + Send + Sync + 'static) -> Value {
    function_value(move |a| {
        let body = body.clone();
        Ok(function_value(move |b| Ok(body(a.clone(), b))))
    })
}

/// Wraps `body` as a curried function of a key and a map.
fn key_and_map_function(
    body: impl Fn(&Value, Map<Value, Value>) -> Value + Clone + Send + Sync + 'static,
) -> Value {
    function_value(move |key| {
        let body = body.clone();
        Ok(function_value(move |map| Ok(body(&key, expect_map(map)?))))
    })
}
