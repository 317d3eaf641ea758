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
    /// The predicate states that its two parameters are equal.
    Equality,
    /// The predicate relates distinct values, and never changes.
    Comparison,
    /// The predicate states that its first parameter equals this template, whose value never
    /// changes.
    Definition(String),
    /// The predicate states that its first parameter follows the second in a ring. It never appears
    /// in a lemma.
    Successor,
    /// Any other predicate that never changes.
    Property,
    /// The predicate tests a part of the state of a process. Its first parameter is the location of
    /// that process.
    Shape,
    /// The message with this index was sent.
    Sent(usize),
    /// A class has produced a value.
    Observed,
}

impl Predicate {
    /// Returns the source text of the predicate with `args` in place of its parameters.
    pub(super) fn text_with_args(&self, args: &[String]) -> String {
        fill_template(&self.template, args)
    }
}

impl Kind {
    /// Returns whether predicates of this kind stay true once they are true.
    pub(super) fn is_monotone(&self) -> bool {
        matches!(self, Self::Sent(_) | Self::Observed)
    }

    /// Returns whether predicates of this kind never change during a run.
    pub(super) fn is_rigid(&self) -> bool {
        !self.is_monotone() && *self != Self::Shape
    }
}

/// Replaces the placeholders `$0`, `$1` and so on in `template` with `args`. For example, `$0 < $1`
/// with `a` and `b` becomes `a < b`.
pub(super) fn fill_template(template: &str, args: &[String]) -> String {
    let fill = |text: String, (at, arg): (usize, &String)| text.replace(&format!("${at}"), arg);
    args.iter().enumerate().fold(template.to_owned(), fill)
}

/// A function that the templates of predicates use.
pub(super) struct Helper {
    pub(super) name: String,
    pub(super) declaration: String,
}

/// Returns the source text for the negation of `atom`. For example, `a < b` becomes `a >= b`, and
/// `p x` becomes `!(p x)`. An atom that is not in parentheses must contain at most one comparison.
pub(super) fn negate_atom_text(atom: &str) -> String {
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
