//! Substitutes for the choices of a run from which a step was removed.
//!
//! Without a needless request, later messages may have other indices or stamps. A choice that names
//! such a message is then impossible, although the run can go on with the changed message.

use evc_interp::Message;
use evc_runtime::Value;
use evc_search::{Choice, Flight};

use crate::error::Outcome;
use crate::system::setup::Setup;

#[cfg(test)]
mod tests;

/// The distance of two locations. A message has no sender, but often names it, and a message of
/// another sender is a worse substitute than one with other numbers.
const LOCATION_DISTANCE: u64 = 10_000;

/// The distance of two constructors. They often stand for kinds of messages under one header.
const CONSTRUCTOR_DISTANCE: u64 = LOCATION_DISTANCE;

/// The distance of two other values that differ. Two numbers have it plus their difference, up to
/// twice as much, because a removed step changes an index or a stamp only a little.
const PART_DISTANCE: u64 = 10;

impl Setup<'_> {
    /// The possible ones of some choices, with substitutes for the others where there are any.
    pub(crate) fn with_substitutes(
        &self,
        choices: &[Choice<Message>],
    ) -> Outcome<Vec<Choice<Message>>> {
        let (system, _) = self.system(None)?;
        let mut state = system.initial().clone();
        let mut made = Vec::new();
        for wanted in choices {
            let possible = system.choices(&state);
            let exact = possible.iter().find(|choice| *choice == wanted);
            let Some(choice) = exact.or_else(|| substitute(wanted, &possible)) else { continue };
            state = system.take(&state, choice).expect("the choice is possible").state;
            made.push(choice.clone());
        }
        Ok(made)
    }
}

/// The possible choice that is most like `wanted`, among those that differ from it only in the body
/// of a message or an action. A request of a client has no substitute, because no step changes it.
pub(crate) fn substitute<'c>(
    wanted: &Choice<Message>,
    possible: &'c [Choice<Message>],
) -> Option<&'c Choice<Message>> {
    let is_on_same_way = |one: &Flight<Message>, other: &Flight<Message>| {
        !one.turn.is_request()
            && one.to == other.to
            && one.local == other.local
            && one.turn == other.turn
    };
    let rated = |choice: &'c Choice<Message>| {
        let (one, other) = match (wanted, choice) {
            (Choice::Deliver(one), Choice::Deliver(other))
            | (Choice::Duplicate(one), Choice::Duplicate(other))
            | (Choice::Lose(one), Choice::Lose(other))
                if is_on_same_way(one, other) =>
            {
                (&one.msg, &other.msg)
            }
            (Choice::Act(at, one), Choice::Act(loc, other)) if at == loc => (one, other),
            _ => return None,
        };
        (one.index == other.index).then(|| (distance(&one.body, &other.body), choice))
    };
    let nearest = possible.iter().filter_map(rated).min_by_key(|(distance, _)| *distance);
    nearest.map(|(_, choice)| choice)
}

/// How much two values of one type differ: mostly, the number of their different fields.
fn distance(one: &Value, other: &Value) -> u64 {
    match (one, other) {
        _ if one == other => 0,
        (Value::Loc(_), Value::Loc(_)) => LOCATION_DISTANCE,
        (Value::Int(this), Value::Int(that)) => {
            PART_DISTANCE + this.abs_diff(*that).min(PART_DISTANCE)
        }
        (Value::Data(this, _), Value::Data(that, _)) if this != that => CONSTRUCTOR_DISTANCE,
        (Value::Inl(_), Value::Inr(_)) | (Value::Inr(_), Value::Inl(_)) => CONSTRUCTOR_DISTANCE,
        _ => {
            let these = parts(one);
            let those = parts(other);
            let shared: u64 =
                these.iter().zip(&those).map(|(this, that)| distance(this, that)).sum();
            let surplus = these.len().abs_diff(those.len()) as u64;
            // Two different values without parts, such as strings, have some distance too.
            (shared + surplus * PART_DISTANCE).max(PART_DISTANCE)
        }
    }
}

/// Returns the values that are directly inside a value.
fn parts(value: &Value) -> Vec<Value> {
    let mut all = Vec::new();
    value.each_inside(&mut |part| all.push(part.clone()));
    all
}
