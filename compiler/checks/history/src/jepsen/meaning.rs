//! Converts an exchange to a call, taking its key and its operation from both the invocation and
//! the completion.

use evc_base::quoted_list;

use super::Mistake;
use super::entry::Kind;
use super::exchange::Exchange;
use crate::call::{Call, NIL, Object, Operation, Text};
use crate::edn::{Value, quoted};

/// Fails if `exchange` is not a call that `object` supports: its function is unknown, or its values
/// have versions.
pub fn check_call_is_supported(object: Object, exchange: &Exchange) -> Result<(), Mistake> {
    let line = exchange.began.line;
    let function = &*exchange.invocation.function;
    if !exchange.has_failed() && !object.function_names().contains(&function) {
        let known = Vec::from_iter(object.function_names().iter().map(|name| format!(":{name}")));
        let found = quoted(format!(":{function}"));
        return Err(Mistake::new(
            line,
            format!("this kind of object supports {}, but not {found}", quoted_list(&known)),
        ));
    }
    if has_version(exchange) {
        let reason = "this call has `[VERSION VALUE]`, but evc cannot check versioned values";
        return Err(
            Mistake::new(line, reason).with_help("remove the versions to check only the values")
        );
    }
    Ok(())
}

/// Returns whether a call has the `[VERSION VALUE]` form of Jepsen's etcd test, with or without a
/// key. In that form, the invocation has `nil` as the version, and the `:ok` has a number.
fn has_version(exchange: &Exchange) -> bool {
    let is_versioned = |argument: &Value, result: Option<&Value>| {
        let Some([Value::Nil, value]) = argument.as_pair() else { return false };
        let version = result.and_then(Value::as_pair).and_then(|[version, _]| version.as_integer());
        if exchange.is_query() {
            *value == Value::Nil && result != Some(argument)
        } else {
            version.is_some() && *value != Value::Nil
        }
    };
    let Some(argument) = exchange.argument() else { return false };
    let result = exchange.result();
    let inner_result = result.and_then(Value::as_pair).map(|[_, value]| value);
    is_versioned(argument, result)
        || argument.as_pair().is_some_and(|[_, inner]| is_versioned(inner, inner_result))
}

/// Converts the `exchanges` that have not failed to calls of `object`.
pub fn calls_from_exchanges(
    object: Object,
    exchanges: &[Exchange],
    has_keys_in_values: bool,
) -> Result<Vec<Call>, Mistake> {
    let effective = exchanges.iter().filter(|exchange| !exchange.has_failed());
    let all: Vec<Parts<'_>> = effective
        .map(|it| Parts::from_exchange(object, it, has_keys_in_values))
        .collect::<Result<_, _>>()?;
    let context = Context {
        object,
        keyed: all.iter().find(|it| it.key.is_some()).map(|it| it.exchange.began.line),
        has_late_values: all.iter().any(Parts::has_late_value),
        placeholder: all.iter().find(|it| it.exchange.is_query()).and_then(|it| it.argument),
    };
    all.iter().map(|parts| parts.to_call(&context)).collect()
}

/// Converts `value` to the text that `object` stores: the contents of a string for a store, and EDN
/// otherwise.
pub fn stored_text(object: Object, value: &Value) -> Result<Text, String> {
    let written = comparable_text(value)?;
    match (object, value) {
        (Object::Store, Value::String(text)) => Ok(text.as_str().into()),
        (Object::Store, Value::Nil) => Ok("".into()),
        (Object::Store, _) => {
            Err(format!("the values of a `kv` object must be strings, found {}", quoted(value)))
        }
        (Object::Register | Object::Queue, _) => Ok(written),
    }
}

/// Returns `value` written as EDN. Fails if a part of it cannot be compared.
fn comparable_text(value: &Value) -> Result<Text, String> {
    match value.find_incomparable_part() {
        Some(flaw) => Err(format!("expected a value in EDN or JSON, found {}", quoted(flaw))),
        None => Ok(value.to_string().into()),
    }
}

/// Facts about the whole history that are needed to interpret a single call.
struct Context<'e> {
    object: Object,
    /// The line of the first call that has a key.
    keyed: Option<usize>,
    /// Whether some update has its value only in its `:ok`.
    has_late_values: bool,
    /// The argument of the first query. If all queries have this argument, it is a meaningless
    /// placeholder.
    placeholder: Option<&'e Value>,
}

/// The key of an exchange, and its values without the key.
struct Parts<'e> {
    exchange: &'e Exchange,
    key: Option<&'e Value>,
    argument: Option<&'e Value>,
    result: Option<&'e Value>,
}

impl<'e> Parts<'e> {
    /// Separates the key of `exchange` from its argument and result. Fails if its entries have
    /// different keys.
    fn from_exchange(
        object: Object,
        exchange: &'e Exchange,
        is_keyed: bool,
    ) -> Result<Self, Mistake> {
        let first = exchange.began.line;
        let mut keys = Vec::from_iter(&exchange.invocation.key);
        let mut argument = exchange.invocation.value.as_ref();
        let mut result = exchange.result();
        if is_keyed {
            if let Some(pair) = exchange.argument() {
                let [key, value] = pair.as_pair().ok_or_else(|| {
                    Mistake::new(first, format!("expected `[KEY VALUE]`, found {}", quoted(pair)))
                })?;
                keys.push(key);
                argument = Some(value);
            }
            if let Some([key, value]) = result.and_then(Value::as_pair) {
                keys.push(key);
                result = Some(if exchange.is_acknowledgement(argument, value) {
                    &Value::Nil
                } else {
                    value
                });
            }
        }
        keys.extend(exchange.completion.iter().flat_map(|(_, entry)| &entry.key));
        let key = keys.first().copied();
        if let Some(other) = keys.iter().find(|other| Some(**other) != key) {
            let line = exchange.completion.as_ref().map_or(first, |(ended, _)| ended.line);
            let [expected, found] = [keys[0], other].map(quoted);
            let reason = format!(
                "expected the key {expected} from the invocation on line {first}, found {found}"
            );
            return Err(Mistake::new(line, reason));
        }
        // In a store, `""` is equivalent to `nil`. But after a different argument, it is a second
        // value of the update.
        let is_empty =
            |value: Option<&Value>| matches!(value, Some(Value::String(it)) if it.is_empty());
        if object == Object::Store
            && is_empty(result)
            && (exchange.is_query() || is_nil(argument) || is_empty(argument))
        {
            result = Some(&Value::Nil);
        }
        Ok(Self { exchange, key, argument, result })
    }

    /// Returns whether this is an update whose value appears only in its `:ok`.
    fn has_late_value(&self) -> bool {
        !self.exchange.is_query() && is_nil(self.argument) && !is_nil(self.result)
    }

    fn to_call(&self, context: &Context<'_>) -> Result<Call, Mistake> {
        let Exchange { invocation, began, .. } = self.exchange;
        let wrong = |reason: String| Mistake::new(began.line, reason);
        let operation = if self.exchange.is_query() {
            self.query_operation(context)?
        } else {
            self.update_operation(context)?
        };
        if let (None, Some(line)) = (self.key, context.keyed)
            && operation != Operation::Read(None)
        {
            return Err(wrong(format!(
                "this call has no key, but the call on line {line} has one"
            )));
        }
        Ok(Call {
            process: invocation.process.clone(),
            key: self.key.map(comparable_text).transpose().map_err(wrong)?,
            operation,
            began: *began,
            ended: self.exchange.completion_of_kind(Kind::Ok).map(|(ended, _)| *ended),
        })
    }

    /// Returns the operation of a read or a dequeue, with its result if the call completed with
    /// `:ok`.
    fn query_operation(&self, context: &Context<'_>) -> Result<Operation, Mistake> {
        let mut found = None;
        if let Some((ended, _)) = self.exchange.completion_of_kind(Kind::Ok) {
            let wrong = |reason: String| Mistake::new(ended.line, reason);
            let result = self.result.ok_or_else(|| {
                wrong("this `:ok` has no `:value`".to_owned()).with_help("write `nil` for no value")
            })?;
            found = Some(stored_text(context.object, result).map_err(wrong)?);
            if let Some(argument) = self.argument
                && ![Some(&Value::Nil), Some(result), context.placeholder].contains(&Some(argument))
            {
                let reason = format!(
                    "expected `nil` or the read's result in this invocation, found {}",
                    quoted(argument)
                );
                return Err(Mistake::new(self.exchange.began.line, reason).with_help(
                    "if it is a key, write values as `[KEY VALUE]`, without `--keys no`",
                ));
            }
        }
        let is_queue = context.object == Object::Queue;
        Ok(if is_queue { Operation::Dequeue(found) } else { Operation::Read(found) })
    }

    /// Returns the operation of a write, an append, a compare-and-set or an enqueue.
    fn update_operation(&self, context: &Context<'_>) -> Result<Operation, Mistake> {
        let (value, line) = self.update_value(context)?;
        let wrong = |reason: String| Mistake::new(line, reason);
        let text = |value: &Value| stored_text(context.object, value).map_err(wrong);
        match (&*self.exchange.invocation.function, value) {
            ("write" | "put", _) => text(value).map(Operation::Write),
            ("append", _) => text(value).map(Operation::Append),
            ("cas", _) => match value.as_pair() {
                Some([old, new]) => Ok(Operation::Swap(text(old)?, text(new)?)),
                None => Err(wrong(format!(
                    "expected `[OLD NEW]` after `:cas`, found {}",
                    quoted(value)
                ))),
            },
            ("enqueue", Value::Nil) => Err(wrong(format!(
                "expected an element, found `{NIL}`, which stands for an empty queue"
            ))),
            ("enqueue", _) => text(value).map(Operation::Enqueue),
            (other, _) => panic!("the form of `:{other}` has not been checked"),
        }
    }

    /// Returns the value of an update, with the line on which it appears. Either the invocation or
    /// the completion may have `nil` instead.
    fn update_value(&self, context: &Context<'_>) -> Result<(&'e Value, usize), Mistake> {
        let first = self.exchange.began.line;
        if let Some((ended, _)) = self.exchange.completion_of_kind(Kind::Ok) {
            match (self.argument, self.result) {
                (None, Some(result)) => return Ok((result, ended.line)),
                (_, None | Some(Value::Nil)) => {}
                (Some(Value::Nil), Some(result)) => return Ok((result, ended.line)),
                (Some(argument), Some(result)) if argument == result => {}
                (Some(argument), Some(result)) => {
                    let [expected, found] = [argument, result].map(quoted);
                    let reason = format!(
                        "expected the value {expected} from the invocation on line {first}, \
                         found {found}"
                    );
                    return Err(Mistake::new(ended.line, reason).with_help(
                        "in both the invocation and its `:ok`, write the value that took effect",
                    ));
                }
            }
        } else if is_nil(self.argument) && (context.has_late_values || self.has_value_in_info()) {
            let reason = "this call may have taken effect, but its value is unknown: \
                          the invocation has none, and there is no `:ok`";
            return Err(Mistake::new(first, reason).with_help("write the value in the invocation"));
        }
        let argument =
            self.argument.ok_or_else(|| Mistake::new(first, "this call has no `:value`"));
        Ok((argument?, first))
    }

    /// Returns whether the call completed with an `:info` whose value differs from the
    /// invocation's, and is not a reason such as `:timed-out`.
    fn has_value_in_info(&self) -> bool {
        let value = self
            .exchange
            .completion_of_kind(Kind::Info)
            .and_then(|(_, entry)| entry.value.as_ref());
        !matches!(value, None | Some(Value::Nil | Value::Keyword(_)))
            && value != self.exchange.invocation.value.as_ref()
    }
}

fn is_nil(value: Option<&Value>) -> bool {
    matches!(value, None | Some(Value::Nil))
}
