//! Predicates: the boolean expressions of which lemmas are made.

/// A boolean expression with parameters.
#[derive(Clone)]
pub(super) struct Predicate {
    /// The expression, with `$0`, `$1` and so on for the parameters.
    pub(super) template: String,
    /// The types of the parameters.
    pub(super) types: Vec<String>,
    pub(super) kind: Kind,
}

/// The kinds of predicate.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Kind {
    /// Its two parameters are equal.
    Equality,
    /// It relates different values, and never changes.
    Comparison,
    /// Its first parameter is the value of this template, which never changes.
    Definition(String),
    /// Its first parameter follows the second in a ring. No lemma has it.
    Successor,
    /// It is any other predicate that never changes.
    Property,
    /// It tests a part of the state of the process that is its first parameter.
    Shape,
    /// The message with this index was sent.
    Sent(usize),
    /// A class has produced a value.
    Observed,
}

impl Predicate {
    /// Its text for some arguments.
    pub(super) fn applied(&self, args: &[String]) -> String {
        filled(&self.template, args)
    }
}

impl Kind {
    /// Whether its predicates stay true once they are true.
    pub(super) fn is_monotone(&self) -> bool {
        matches!(self, Self::Sent(_) | Self::Observed)
    }

    /// Whether no step changes its predicates.
    pub(super) fn is_rigid(&self) -> bool {
        !self.is_monotone() && *self != Self::Shape
    }
}

/// A template with arguments for its parameters.
pub(super) fn filled(template: &str, args: &[String]) -> String {
    let fill = |text: String, (at, arg): (usize, &String)| text.replace(&format!("${at}"), arg);
    args.iter().enumerate().fold(template.to_owned(), fill)
}

/// A function that the templates of predicates use.
pub(super) struct Helper {
    pub(super) name: String,
    pub(super) declaration: String,
}

/// The negation of an atom. Unless it is in parentheses, it has at most one comparison.
pub(super) fn negated(atom: &str) -> String {
    if let Some(operand) = atom.strip_prefix('!') {
        return operand.to_owned();
    }
    if atom.starts_with("(case ") || atom.starts_with("(let ") || atom.starts_with("(exists ") {
        return format!("!{atom}");
    }
    let opposites = [(" = ", " <> "), (" <> ", " = "), (" < ", " >= "), (" > ", " <= ")];
    match opposites.into_iter().find(|(operator, _)| atom.contains(operator)) {
        Some((operator, opposite)) => atom.replace(operator, opposite),
        None => format!("!({atom})"),
    }
}
