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

/// The distance between two different locations. A message has no sender field, but its body often
/// names the sender, and a message from another sender is a worse substitute than a message with
/// other numbers.
const LOCATION_DISTANCE: u64 = 10_000;

/// The distance between two different constructors. They often distinguish kinds of messages under
/// one header.
const CONSTRUCTOR_DISTANCE: u64 = LOCATION_DISTANCE;

/// The distance between any other two values that differ. For integers, their difference is added,
/// up to twice this distance in all, because removing a step changes an index or a stamp only a
/// little.
const PART_DISTANCE: u64 = 10;

impl Setup<'_> {
    /// Follows `choices` from the initial state, and returns the choices that were made. An
    /// impossible choice is replaced by a similar possible choice, or dropped if there is none.
    pub(crate) fn substitute_impossible(
        &self,
        choices: &[Choice<Message>],
    ) -> Outcome<Vec<Choice<Message>>> {
        let (system, _) = self.build_system(None)?;
        let mut state = system.initial().clone();
        let mut made = Vec::new();
        for wanted in choices {
            let possible = system.choices(&state);
            let exact = possible.iter().find(|choice| *choice == wanted);
            let Some(choice) = exact.or_else(|| closest_substitute(wanted, &possible)) else {
                continue;
            };
            state = system.take_choice(&state, choice).expect("the choice is possible").state;
            made.push(choice.clone());
        }
        Ok(made)
    }
}

/// Returns the `possible` choice that is closest to `wanted` and differs from it only in the body
/// of a message or an action. A client request has no substitute, because no step changes it.
pub(crate) fn closest_substitute<'c>(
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
        (one.index == other.index).then(|| (value_distance(&one.body, &other.body), choice))
    };
    let nearest = possible.iter().filter_map(rated).min_by_key(|(distance, _)| *distance);
    nearest.map(|(_, choice)| choice)
}

/// Measures how much two values of the same type differ, mainly by the number of differing fields.
fn value_distance(one: &Value, other: &Value) -> u64 {
    match (one, other) {
        _ if one == other => 0,
        (Value::Loc(_), Value::Loc(_)) => LOCATION_DISTANCE,
        (Value::Int(this), Value::Int(that)) => {
            PART_DISTANCE + this.abs_diff(*that).min(PART_DISTANCE)
        }
        (Value::Data(this, _), Value::Data(that, _)) if this != that => CONSTRUCTOR_DISTANCE,
        (Value::Inl(_), Value::Inr(_)) | (Value::Inr(_), Value::Inl(_)) => CONSTRUCTOR_DISTANCE,
        _ => {
            let these = child_values(one);
            let those = child_values(other);
            let shared: u64 =
                these.iter().zip(&those).map(|(this, that)| value_distance(this, that)).sum();
            let surplus = these.len().abs_diff(those.len()) as u64;
            // Two different values without parts, such as strings, have some distance too.
            (shared + surplus * PART_DISTANCE).max(PART_DISTANCE)
        }
    }
}

/// Returns the values that are directly inside a value.
fn child_values(value: &Value) -> Vec<Value> {
    let mut all = Vec::new();
    value.each_inside(&mut |part| all.push(part.clone()));
    all
}
