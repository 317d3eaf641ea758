//! Suggests existing names for an unknown name, and formats lists and counts for messages.

use std::borrow::Borrow;

use crate::closest_name;

/// The maximum number of names that a message lists.
const LISTED_MAX: usize = 12;

/// Returns a hint for the unknown `name`: it suggests the closest of the `known` names, or lists
/// them if none is close. `one` and `many` are the singular and the plural noun for what is named,
/// such as "input" and "inputs".
pub fn unknown_name_hint<S: AsRef<str>>(name: &str, one: &str, many: &str, known: &[S]) -> String {
    match (closest_name(name, known.iter()), known) {
        (Some(similar), _) => format!("did you mean `{}`?", similar.as_ref()),
        (None, []) => format!("there are no {many}"),
        (None, [only]) => format!("the only {one} is `{}`", only.as_ref()),
        (None, known) => format!("the {many} are {}", quoted_list(known)),
    }
}

/// Joins the items in `all` into an English list, such as "a, b and c".
pub fn join_with_and(all: &[String]) -> String {
    join_last_with("and", all)
}

/// Joins the items in `all` into a list of alternatives, such as "a, b or c".
pub fn join_with_or<S: Borrow<str>>(all: &[S]) -> String {
    join_last_with("or", all)
}

fn join_last_with<S: Borrow<str>>(word: &str, all: &[S]) -> String {
    match all {
        [first @ .., last] if !first.is_empty() => {
            format!("{} {word} {}", first.join(", "), last.borrow())
        }
        _ => all.concat(),
    }
}

/// Formats `names` in backticks, separated by commas. A long list is cut, and ends with the number
/// of omitted names, as in "and 5 more".
pub fn quoted_list<S: AsRef<str>>(names: &[S]) -> String {
    let shown = if names.len() > LISTED_MAX { LISTED_MAX - 2 } else { names.len() };
    let quoted = names.iter().take(shown).map(|name| format!("`{}`", name.as_ref()));
    let text = quoted.collect::<Vec<_>>().join(", ");
    match names.len() - shown {
        0 => text,
        more => format!("{text} and {more} more"),
    }
}

/// Formats `count` followed by the noun `thing`, in the singular or the regular plural: "1 node",
/// "2 nodes".
pub fn count_with_noun(count: impl Into<u64>, thing: &str) -> String {
    match count.into() {
        1 => format!("1 {thing}"),
        count => format!("{count} {thing}s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_offered_as_many_as_help() {
        let outputs = |name, known: &[&str]| unknown_name_hint(name, "output", "outputs", known);
        assert_eq!(outputs("x", &[]), "there are no outputs");
        assert_eq!(outputs("x", &["told"]), "the only output is `told`");
        assert_eq!(outputs("x", &["told", "done"]), "the outputs are `told`, `done`");
        let many: Vec<String> = (0..300).map(|number| format!("answer{number:03}")).collect();
        let offered = unknown_name_hint("x", "output", "outputs", &many);
        assert!(offered.starts_with("the outputs are `answer000`, `answer001`, "), "{offered}");
        assert!(offered.ends_with("`answer009` and 290 more"), "{offered}");
        let offered = unknown_name_hint("answre250", "output", "outputs", &many);
        assert_eq!(offered, "did you mean `answer250`?");
    }
}
