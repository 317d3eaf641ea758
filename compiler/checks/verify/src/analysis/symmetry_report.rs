//! Describes which locations are interchangeable, and why others are not.

use std::collections::BTreeSet;

use evc_base::joined;
use evc_interp::{Message, Messages};
use evc_runtime::{Schema, Value};
use evc_search::{Obstacle, Symmetry};

use crate::system::process::DifferentialProcess;

/// The number of states at which users may begin to ask why a search is so large.
const STATES_MANY: u64 = 1_000;

/// The line for a search in transactions.
pub const TRANSACTIONS: &str = "no symmetry: a large search with liars merges the internal steps \
                                of each node instead, unless it has `--without order`";

/// Describes the symmetry that reduced a search, or for a large search why there was none.
pub fn describe(
    symmetry: &Symmetry<DifferentialProcess>,
    schema: &Messages,
    states: u64,
) -> Option<String> {
    let locations = symmetry.locations();
    let mut groups: Vec<Vec<String>> =
        locations.iter().map(|group| group.iter().map(ToString::to_string).collect()).collect();
    if groups.is_empty() {
        let messages = symmetry.messages().into_iter();
        groups.extend(messages.map(|group| group.iter().map(|msg| quoted(msg, schema)).collect()));
    }
    // Equal messages to different nodes read the same.
    let mut said = BTreeSet::new();
    let mut groups = groups.iter().filter(|group| said.insert(*group)).map(|group| joined(group));
    let mut parts: Vec<String> = Vec::new();
    if let Some(first) = groups.next() {
        let others = groups.map(|group| format!(", and so are {group}"));
        parts.push(format!("{first} are interchangeable{}", others.collect::<String>()));
    }
    let head = if parts.is_empty() { "no symmetry" } else { "symmetry" };
    if states >= STATES_MANY {
        parts.extend(symmetry.obstacle().map(|obstacle| why(&obstacle, schema)));
    }
    (!parts.is_empty()).then(|| format!("{head}: {}", parts.join("; ")))
}

/// Describes why locations are not interchangeable.
fn why(obstacle: &Obstacle<Message>, schema: &Messages) -> String {
    match obstacle {
        Obstacle::Beginning(one, other) => format!("{one} and {other} start differently"),
        Obstacle::Step { one: (one, msg), other: (other, image) } => {
            let msg = quoted(msg, schema);
            let image = quoted(image, schema);
            if (one, &msg) == (other, &image) {
                return format!("{one} tells locations apart when it handles {msg}");
            }
            format!("{one} handles {msg} differently from how {other} handles {image}")
        }
        Obstacle::Monitor(one, other) => {
            format!("the properties treat {one} and {other} differently")
        }
        Obstacle::Network => "the initial messages differ".to_owned(),
        Obstacle::Lies(one, other) => format!("the lies treat {one} and {other} differently"),
        Obstacle::Untested => "a limit kept evc from testing all permutations".to_owned(),
    }
}

fn quoted(msg: &Message, schema: &Messages) -> String {
    match schema.body(msg) {
        Value::Unit => format!("`{}`", schema.header(msg)),
        body => format!("`{} {body}`", schema.header(msg)),
    }
}
