//! Parses the replies of a solver. Each command has one expected form of reply, and any other text
//! is an error.

use std::collections::BTreeSet;
use std::io;

#[cfg(test)]
mod tests;

/// The maximum number of characters of a reply that an error quotes.
const QUOTED_MAX: usize = 200;

/// The maximum nesting of brackets in a reply. The functions that read values are recursive.
const DEPTH_MAX: usize = 2000;

/// An S-expression that the solver has printed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SExpr {
    /// A symbol, a number or a string.
    Atom(String),
    /// The expressions between two brackets.
    List(Vec<SExpr>),
}

impl SExpr {
    /// Returns the elements of a list. An atom has none.
    pub fn parts(&self) -> &[Self] {
        match self {
            Self::Atom(_) => &[],
            Self::List(parts) => parts,
        }
    }

    /// Splits the expression into its head symbol and its arguments; an atom has no arguments. The
    /// symbol is empty if the head is itself a list. Returns `None` for the empty list.
    pub fn application(&self) -> Option<(&str, &[Self])> {
        match self {
            Self::Atom(symbol) => Some((symbol, &[])),
            Self::List(parts) => match parts.split_first()? {
                (Self::Atom(symbol), args) => Some((symbol, args)),
                (Self::List(_), args) => Some(("", args)),
            },
        }
    }
}

/// The reply to `check-sat`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Satisfiability {
    /// The assertions have a model.
    Sat,
    /// The assertions contradict each other.
    Unsat,
    /// The solver has given up.
    Unknown,
}

/// Everything that a solver printed in response to some commands.
pub struct Reply(pub String);

impl Reply {
    /// Checks that the reply is empty, as it is for commands that print nothing.
    ///
    /// # Errors
    /// If the reply has another form.
    pub fn nothing(&self) -> io::Result<()> {
        if self.0.trim().is_empty() { Ok(()) } else { Err(self.unexpected("no answer")) }
    }

    /// Reads the reply to `check-sat`.
    ///
    /// # Errors
    /// If the reply has another form.
    pub fn satisfiability(&self) -> io::Result<Satisfiability> {
        match self.0.trim() {
            "sat" => Ok(Satisfiability::Sat),
            "unsat" => Ok(Satisfiability::Unsat),
            "unknown" => Ok(Satisfiability::Unknown),
            _ => Err(self.unexpected("`sat`, `unsat` or `unknown`")),
        }
    }

    /// Parses the reply to `get-unsat-core`, and returns the numbers in its names. Each name must
    /// be `prefix` followed by a number that `is_asked` accepts.
    ///
    /// # Errors
    /// If the reply has another form.
    pub fn core(
        &self,
        prefix: &str,
        is_asked: impl Fn(usize) -> bool,
    ) -> io::Result<BTreeSet<usize>> {
        let number = |name: &SExpr| match name {
            SExpr::Atom(name) => {
                name.strip_prefix(prefix)?.parse().ok().filter(|number| is_asked(*number))
            }
            SExpr::List(_) => None,
        };
        let numbers = self.parse_single_list().and_then(|names| names.iter().map(number).collect());
        numbers.ok_or_else(|| self.unexpected("a list of premises"))
    }

    /// Parses the reply to `get-value` for `count` terms, and returns their values.
    ///
    /// # Errors
    /// If the reply has another form.
    pub fn values(&self, count: usize) -> io::Result<Vec<SExpr>> {
        let value = |pair: &SExpr| match pair.parts() {
            [_, value] => Some(value.clone()),
            _ => None,
        };
        let pairs = self.parse_single_list().filter(|pairs| pairs.len() == count);
        let values = pairs.and_then(|pairs| pairs.iter().map(value).collect());
        values.ok_or_else(|| self.unexpected("a value for each term"))
    }

    /// Reads the reply to `get-info :rlimit`: the work that z3 has counted.
    ///
    /// # Errors
    /// If the reply has another form.
    pub fn work(&self) -> io::Result<u64> {
        let work = match self.parse_single_list().as_deref() {
            Some([SExpr::Atom(key), SExpr::Atom(work)]) if key == ":rlimit" => work.parse().ok(),
            _ => None,
        };
        work.ok_or_else(|| self.unexpected("the count of its work"))
    }

    /// Returns whether the reply consists of a single `(error …)` and nothing else.
    pub fn is_error(&self) -> bool {
        matches!(self.parse_single_list().as_deref(), Some([SExpr::Atom(head), _]) if head == "error")
    }

    /// Splits the reply to two commands into its first line and the rest.
    pub fn split(&self) -> [Self; 2] {
        let (first, rest) = self.0.split_once('\n').unwrap_or((&self.0, ""));
        [first, rest].map(|text| Self(text.to_owned()))
    }

    /// Returns the error for a reply that does not have the `expected` form.
    pub fn unexpected(&self, expected: &str) -> io::Error {
        let text = self.0.split_whitespace().collect::<Vec<_>>().join(" ");
        let found = match text.char_indices().nth(QUOTED_MAX) {
            _ if text.is_empty() => "no answer".to_owned(),
            Some((end, _)) => format!("`{}…`", &text[..end]),
            None => format!("`{text}`"),
        };
        io::Error::other(format!("expected {expected}, found {found}"))
    }

    /// Parses the reply as exactly one list, and returns its elements.
    fn parse_single_list(&self) -> Option<Vec<SExpr>> {
        let mut open = vec![Vec::new()];
        let mut rest = self.0.trim_start();
        while let Some(first) = rest.chars().next() {
            let length = match first {
                '(' | ')' => 1,
                '"' => string_literal_length(rest)?,
                '|' => rest[1..].find('|')? + 2,
                _ => {
                    let ends = |next: char| next.is_whitespace() || "()\"|".contains(next);
                    rest.find(ends).unwrap_or(rest.len())
                }
            };
            let (token, after) = rest.split_at(length);
            rest = after.trim_start();
            let done = match token {
                "(" if open.len() > DEPTH_MAX => return None,
                "(" => {
                    open.push(Vec::new());
                    continue;
                }
                ")" => SExpr::List(open.pop()?),
                atom => SExpr::Atom(atom.to_owned()),
            };
            open.last_mut()?.push(done);
        }
        let [outermost] = <[_; 1]>::try_from(open).ok()?;
        let [SExpr::List(parts)] = <[_; 1]>::try_from(outermost).ok()? else { return None };
        Some(parts)
    }
}

/// Returns the length of the string literal at the start of `text`, including its quotes. Inside
/// the literal, two quotes represent one.
fn string_literal_length(text: &str) -> Option<usize> {
    let mut length = 0;
    while let Some(rest) = text[length..].strip_prefix('"') {
        length += rest.find('"')? + 2;
    }
    Some(length)
}
