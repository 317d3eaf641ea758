//! Guesses whether values have the form `[KEY VALUE]` of `jepsen.independent`, or are pairs that a
//! single object stores.

use super::Mistake;
use super::exchange::Exchange;
use crate::call::Object;
use crate::edn::Value;

const HELP: &str = "say whether values are `[KEY VALUE]`, with `--keys yes` or `--keys no`";

/// The evidence that one call gives about whether values have the form `[KEY VALUE]`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sign {
    /// The call has a key, as in a read of `[1 nil]`.
    Key,
    /// The call has no key, as in a write of `5`.
    NoKey,
    /// The call has a key if all other values are pairs, as in a compare-and-set of `[1 [0 2]]`.
    LikelyKey,
    /// The call observes a value, and makes sense both with and without a key.
    Ambiguous,
}

/// Guesses whether the pairs in `exchanges` have the form `[KEY VALUE]`. Returns `None` if no value
/// is a pair, or if the calls have their keys in `:key`. Fails if the calls are contradictory or
/// ambiguous.
pub fn guess_keys_in_values(
    object: Object,
    exchanges: &[Exchange],
) -> Result<Option<bool>, Mistake> {
    if exchanges.iter().any(|exchange| exchange.invocation.key.is_some()) {
        return Ok(None);
    }
    let first = |wanted: Sign| {
        let exchange = exchanges.iter().find(|it| key_evidence(object, it) == Some(wanted));
        exchange.map(|it| it.began.line)
    };
    match (first(Sign::Key), first(Sign::NoKey)) {
        (Some(with), Some(without)) => {
            let reason = format!("this call has no key, but the call on line {with} has one");
            Err(Mistake::new(without, reason).with_help(HELP))
        }
        (Some(_), None) => Ok(Some(true)),
        (None, None) if first(Sign::LikelyKey).is_some() => Ok(Some(true)),
        (None, None) if let Some(line) = first(Sign::Ambiguous) => Err(Mistake::new(
            line,
            "evc cannot tell whether this pair is `[KEY VALUE]` or a single value",
        )
        .with_help(HELP)),
        (None, _) => Ok(exchanges.iter().any(has_pair).then_some(false)),
    }
}

/// Returns whether a value that the call reads or writes is a pair.
fn has_pair(exchange: &Exchange) -> bool {
    let mut pairs =
        exchange.argument().into_iter().chain(exchange.result()).filter_map(Value::as_pair);
    pairs.any(|[_, second]| exchange.invocation.function != "cas" || second.as_pair().is_some())
}

/// Returns the evidence that `exchange` gives about whether values have the form `[KEY VALUE]`, if
/// any.
fn key_evidence(object: Object, exchange: &Exchange) -> Option<Sign> {
    let argument = exchange.argument();
    let result = exchange.result();
    let new_result = result.filter(|result| **result != Value::Nil && Some(*result) != argument);
    if let Some([_, second]) = argument.and_then(Value::as_pair) {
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
    let sign = match argument.or(result)?.as_pair() {
        // A client needs the key when it invokes a read.
        _ if exchange.is_query() && argument.is_none() => Sign::NoKey,
        None | Some([Value::Nil, _]) => Sign::NoKey,
        Some([_, second]) if is_cas && second.as_pair().is_none() => Sign::NoKey,
        Some([first, _]) if is_cas && first.as_pair().is_none() => Sign::LikelyKey,
        Some(_) if (is_cas || exchange.is_query()) && result.is_some() => Sign::Ambiguous,
        Some(_) => return None,
    };
    Some(sign)
}
