//! Suggestions of existing names for an unknown one.

use crate::similar;

/// How many names a message lists.
const LISTED_MAX: usize = 12;

/// A hint for the unknown `name`: the closest existing name, or a list of all. The things are
/// called `one` and `many`, as in `("input", "inputs")`.
pub fn alternatives<S: AsRef<str>>(name: &str, one: &str, many: &str, known: &[S]) -> String {
    match (similar(name, known.iter()), known) {
        (Some(similar), _) => format!("did you mean `{}`?", similar.as_ref()),
        (None, []) => format!("there are no {many}"),
        (None, [only]) => format!("the only {one} is `{}`", only.as_ref()),
        (None, known) => format!("the {many} are {}", listed(known)),
    }
}

/// A list with commas, and "and" before the last item.
pub fn joined(all: &[String]) -> String {
    match all {
        [] => String::new(),
        [one] => one.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

/// Names in backticks, separated by commas. A long list ends with the number of omitted names.
pub fn listed<S: AsRef<str>>(names: &[S]) -> String {
    let shown = if names.len() > LISTED_MAX { LISTED_MAX - 2 } else { names.len() };
    let quoted = names.iter().take(shown).map(|name| format!("`{}`", name.as_ref()));
    let text = quoted.collect::<Vec<_>>().join(", ");
    match names.len() - shown {
        0 => text,
        more => format!("{text} and {more} more"),
    }
}

/// A number of things with a regular plural.
pub fn counted(count: impl Into<u64>, thing: &str) -> String {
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
        let outputs = |name, known: &[&str]| alternatives(name, "output", "outputs", known);
        assert_eq!(outputs("x", &[]), "there are no outputs");
        assert_eq!(outputs("x", &["told"]), "the only output is `told`");
        assert_eq!(outputs("x", &["told", "done"]), "the outputs are `told`, `done`");
        let many: Vec<String> = (0..300).map(|number| format!("answer{number:03}")).collect();
        let offered = alternatives("x", "output", "outputs", &many);
        assert!(offered.starts_with("the outputs are `answer000`, `answer001`, "), "{offered}");
        assert!(offered.ends_with("`answer009` and 290 more"), "{offered}");
        let offered = alternatives("answre250", "output", "outputs", &many);
        assert_eq!(offered, "did you mean `answer250`?");
    }
}
