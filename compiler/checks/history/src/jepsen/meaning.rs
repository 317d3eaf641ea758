//! The meaning of an exchange: its key and its operation, from both of its entries.

use evc_base::listed;

use super::Mistake;
use super::entry::Kind;
use super::exchange::Exchange;
use crate::call::{Call, NIL, Object, Operation, Text};
use crate::edn::{Value, quoted};

/// Fails if an exchange is a call of another object.
pub fn check_form(object: Object, exchange: &Exchange) -> Result<(), Mistake> {
    let line = exchange.began.line;
    let function = &*exchange.invocation.function;
    if !exchange.has_failed() && !object.functions().contains(&function) {
        let known = Vec::from_iter(object.functions().iter().map(|name| format!(":{name}")));
        let found = quoted(format!(":{function}"));
        return Err(Mistake::new(
            line,
            format!("this object has {}, but no {found}", listed(&known)),
        ));
    }
    if has_version(exchange) {
        let reason = "this call has `[VERSION VALUE]`, and evc has no object with versions";
        return Err(Mistake::new(line, reason).help("remove the versions to check only the values"));
    }
    Ok(())
}

/// Whether a call has the form of Jepsen's test of etcd, with or without a key. The invocation has
/// `nil` in the place of the version, and the `:ok` has a number.
fn has_version(exchange: &Exchange) -> bool {
    let is_versioned = |argument: &Value, result: Option<&Value>| {
        let Some([Value::Nil, value]) = argument.pair() else { return false };
        let version = result.and_then(Value::pair).and_then(|[version, _]| version.integer());
        if exchange.is_query() {
            *value == Value::Nil && result != Some(argument)
        } else {
            version.is_some() && *value != Value::Nil
        }
    };
    let Some(argument) = exchange.argument() else { return false };
    let result = exchange.result();
    let inner_result = result.and_then(Value::pair).map(|[_, value]| value);
    is_versioned(argument, result)
        || argument.pair().is_some_and(|[_, inner]| is_versioned(inner, inner_result))
}

/// The calls that have not failed.
pub fn calls(
    object: Object,
    exchanges: &[Exchange],
    has_keys_in_values: bool,
) -> Result<Vec<Call>, Mistake> {
    let effective = exchanges.iter().filter(|exchange| !exchange.has_failed());
    let all: Vec<Parts<'_>> =
        effective.map(|it| Parts::of(object, it, has_keys_in_values)).collect::<Result<_, _>>()?;
    let context = Context {
        object,
        keyed: all.iter().find(|it| it.key.is_some()).map(|it| it.exchange.began.line),
        has_late_values: all.iter().any(Parts::has_late_value),
        placeholder: all.iter().find(|it| it.exchange.is_query()).and_then(|it| it.argument),
    };
    all.iter().map(|parts| parts.call(&context)).collect()
}

/// The text by which an object knows a value.
pub fn text(object: Object, value: &Value) -> Result<Text, String> {
    let written = written(value)?;
    match (object, value) {
        (Object::Store, Value::String(text)) => Ok(text.as_str().into()),
        (Object::Store, Value::Nil) => Ok("".into()),
        (Object::Store, _) => Err(format!("`kv` has only strings, found {}", quoted(value))),
        (Object::Register | Object::Queue, _) => Ok(written),
    }
}

fn written(value: &Value) -> Result<Text, String> {
    match value.flaw() {
        Some(flaw) => Err(format!("expected a value in EDN or JSON, found {}", quoted(flaw))),
        None => Ok(value.to_string().into()),
    }
}

/// What the other calls of a history say about one.
struct Context<'e> {
    object: Object,
    /// The line of a call with a key.
    keyed: Option<usize>,
    /// Whether some update has its value only in its `:ok`.
    has_late_values: bool,
    /// The value with which the first query is invoked. If all have it, it means nothing.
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
    fn of(object: Object, exchange: &'e Exchange, is_keyed: bool) -> Result<Self, Mistake> {
        let first = exchange.began.line;
        let mut keys = Vec::from_iter(&exchange.invocation.key);
        let mut argument = exchange.invocation.value.as_ref();
        let mut result = exchange.result();
        if is_keyed {
            if let Some(pair) = exchange.argument() {
                let [key, value] = pair.pair().ok_or_else(|| {
                    Mistake::new(first, format!("expected `[KEY VALUE]`, found {}", quoted(pair)))
                })?;
                keys.push(key);
                argument = Some(value);
            }
            if let Some([key, value]) = result.and_then(Value::pair) {
                keys.push(key);
                result =
                    Some(if exchange.acknowledges(argument, value) { &Value::Nil } else { value });
            }
        }
        keys.extend(exchange.completion.iter().flat_map(|(_, entry)| &entry.key));
        let key = keys.first().copied();
        if let Some(other) = keys.iter().find(|other| Some(**other) != key) {
            let line = exchange.completion.as_ref().map_or(first, |(ended, _)| ended.line);
            let [expected, found] = [keys[0], other].map(quoted);
            let reason = format!("expected the key {expected} of line {first}, found {found}");
            return Err(Mistake::new(line, reason));
        }
        // A store has `""` for `nil`. After another argument, it is a second value of an update.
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

    fn has_late_value(&self) -> bool {
        !self.exchange.is_query() && is_nil(self.argument) && !is_nil(self.result)
    }

    fn call(&self, context: &Context<'_>) -> Result<Call, Mistake> {
        let Exchange { invocation, began, .. } = self.exchange;
        let wrong = |reason: String| Mistake::new(began.line, reason);
        let operation =
            if self.exchange.is_query() { self.query(context)? } else { self.update(context)? };
        if let (None, Some(line)) = (self.key, context.keyed)
            && operation != Operation::Read(None)
        {
            return Err(wrong(format!("this call has no key, but that of line {line} has one")));
        }
        Ok(Call {
            process: invocation.process.clone(),
            key: self.key.map(written).transpose().map_err(wrong)?,
            operation,
            began: *began,
            ended: self.exchange.completed(Kind::Ok).map(|(ended, _)| *ended),
        })
    }

    /// The operation of a read or a dequeue.
    fn query(&self, context: &Context<'_>) -> Result<Operation, Mistake> {
        let mut found = None;
        if let Some((ended, _)) = self.exchange.completed(Kind::Ok) {
            let wrong = |reason: String| Mistake::new(ended.line, reason);
            let result = self.result.ok_or_else(|| {
                wrong("this `:ok` has no `:value`".to_owned()).help("write `nil` for no value")
            })?;
            found = Some(text(context.object, result).map_err(wrong)?);
            if let Some(argument) = self.argument
                && ![Some(&Value::Nil), Some(result), context.placeholder].contains(&Some(argument))
            {
                let reason = format!("expected `nil` or the result, found {}", quoted(argument));
                return Err(Mistake::new(self.exchange.began.line, reason)
                    .help("if it is a key, write values as `[KEY VALUE]`, without `--keys no`"));
            }
        }
        let is_queue = context.object == Object::Queue;
        Ok(if is_queue { Operation::Dequeue(found) } else { Operation::Read(found) })
    }

    /// The operation of any other call.
    fn update(&self, context: &Context<'_>) -> Result<Operation, Mistake> {
        let (value, line) = self.value(context)?;
        let wrong = |reason: String| Mistake::new(line, reason);
        let text = |value: &Value| text(context.object, value).map_err(wrong);
        match (&*self.exchange.invocation.function, value) {
            ("write" | "put", _) => text(value).map(Operation::Write),
            ("append", _) => text(value).map(Operation::Append),
            ("cas", _) => match value.pair() {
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

    /// The value of an update, with its line. One entry may have `nil` in its place.
    fn value(&self, context: &Context<'_>) -> Result<(&'e Value, usize), Mistake> {
        let first = self.exchange.began.line;
        if let Some((ended, _)) = self.exchange.completed(Kind::Ok) {
            match (self.argument, self.result) {
                (None, Some(result)) => return Ok((result, ended.line)),
                (_, None | Some(Value::Nil)) => {}
                (Some(Value::Nil), Some(result)) => return Ok((result, ended.line)),
                (Some(argument), Some(result)) if argument == result => {}
                (Some(argument), Some(result)) => {
                    let [expected, found] = [argument, result].map(quoted);
                    let reason =
                        format!("expected the value {expected} of line {first}, found {found}");
                    return Err(Mistake::new(ended.line, reason)
                        .help("write the value that took effect in both entries"));
                }
            }
        } else if is_nil(self.argument) && (context.has_late_values || self.has_value_in_info()) {
            let reason = "this call may have taken effect, but it has no `:ok` with its value";
            return Err(Mistake::new(first, reason).help("write the value in the invocation"));
        }
        let argument =
            self.argument.ok_or_else(|| Mistake::new(first, "this call has no `:value`"));
        Ok((argument?, first))
    }

    /// Whether an `:info` has another value than its invocation, and no reason such as
    /// `:timed-out`.
    fn has_value_in_info(&self) -> bool {
        let value = self.exchange.completed(Kind::Info).and_then(|(_, entry)| entry.value.as_ref());
        !matches!(value, None | Some(Value::Nil | Value::Keyword(_)))
            && value != self.exchange.invocation.value.as_ref()
    }
}

fn is_nil(value: Option<&Value>) -> bool {
    matches!(value, None | Some(Value::Nil))
}
