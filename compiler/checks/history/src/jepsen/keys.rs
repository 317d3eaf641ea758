//! The guess whether values have the form `[KEY VALUE]` of `jepsen.independent`, or are pairs that
//! one object holds.

use super::Mistake;
use super::exchange::Exchange;
use crate::call::Object;
use crate::edn::Value;

const HELP: &str = "say whether values are `[KEY VALUE]`, with `--keys yes` or `--keys no`";

/// What a call shows about its history.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sign {
    /// It has a key, as a read of `[1 nil]`.
    Key,
    /// It has none, as a write of `5`.
    NoKey,
    /// It has a key if all other values are pairs, as a compare-and-set of `[1 [0 2]]`.
    LikelyKey,
    /// It finds a value, and has a meaning with and without a key.
    Ambiguous,
}

/// Whether pairs are keys with values. There is no answer if no value is a pair, or if the calls
/// have their keys in `:key`.
pub fn guess(object: Object, exchanges: &[Exchange]) -> Result<Option<bool>, Mistake> {
    if exchanges.iter().any(|exchange| exchange.invocation.key.is_some()) {
        return Ok(None);
    }
    let first = |wanted: Sign| {
        let exchange = exchanges.iter().find(|it| sign(object, it) == Some(wanted));
        exchange.map(|it| it.began.line)
    };
    match (first(Sign::Key), first(Sign::NoKey)) {
        (Some(with), Some(without)) => {
            let reason = format!("this call has no key, but that of line {with} has one");
            Err(Mistake::new(without, reason).help(HELP))
        }
        (Some(_), None) => Ok(Some(true)),
        (None, None) if first(Sign::LikelyKey).is_some() => Ok(Some(true)),
        (None, None) if let Some(line) = first(Sign::Ambiguous) => {
            Err(Mistake::new(line, "no call shows whether this pair begins with a key").help(HELP))
        }
        (None, _) => Ok(exchanges.iter().any(has_pair).then_some(false)),
    }
}

/// Whether a value that a call finds or leaves is a pair.
fn has_pair(exchange: &Exchange) -> bool {
    let mut pairs =
        exchange.argument().into_iter().chain(exchange.result()).filter_map(Value::pair);
    pairs.any(|[_, second]| exchange.invocation.function != "cas" || second.pair().is_some())
}

fn sign(object: Object, exchange: &Exchange) -> Option<Sign> {
    let argument = exchange.argument();
    let result = exchange.result();
    let new_result = result.filter(|result| **result != Value::Nil && Some(*result) != argument);
    if let Some([_, second]) = argument.and_then(Value::pair) {
        let has_key = match second {
            Value::Nil => exchange.is_query() || new_result.is_some(),
            Value::String(_) if object == Object::Store => true,
            _ => exchange.is_query() && new_result.is_some(),
        };
        if has_key {
            return Some(Sign::Key);
        }
    }
    if exchange.has_failed() {
        return None;
    }
    let is_cas = exchange.invocation.function == "cas";
    let sign = match argument.or(result)?.pair() {
        // A client needs the key when it invokes a read.
        _ if exchange.is_query() && argument.is_none() => Sign::NoKey,
        None | Some([Value::Nil, _]) => Sign::NoKey,
        Some([_, second]) if is_cas && second.pair().is_none() => Sign::NoKey,
        Some([first, _]) if is_cas && first.pair().is_none() => Sign::LikelyKey,
        Some(_) if (is_cas || exchange.is_query()) && result.is_some() => Sign::Ambiguous,
        Some(_) => return None,
    };
    Some(sign)
}
