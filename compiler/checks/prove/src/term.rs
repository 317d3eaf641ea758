//! Terms of SMT-LIB, as text.

use std::cell::OnceCell;
use std::cmp::Ordering;
use std::fmt::{self, Display, Write};
use std::rc::Rc;

use evc_ir::Ty;

/// A term or a sort.
#[derive(Clone, Debug)]
pub(crate) struct Term(Rc<Text>);

/// The text of a term, with a cache of its symbols: a premise is a part of many queries.
#[derive(Debug)]
struct Text {
    text: String,
    symbols: OnceCell<Vec<usize>>,
}

/// A variable of a quantifier.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Variable {
    pub(crate) name: Term,
    pub(crate) sort: Term,
    pub(crate) ty: Ty,
}

impl Display for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.text())
    }
}

impl PartialEq for Term {
    fn eq(&self, other: &Self) -> bool {
        self.text() == other.text()
    }
}

impl Eq for Term {}

impl PartialOrd for Term {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Term {
    fn cmp(&self, other: &Self) -> Ordering {
        self.text().cmp(other.text())
    }
}

impl Term {
    /// A symbol or a literal.
    pub(crate) fn new(text: impl Display) -> Self {
        Self(Rc::new(Text { text: text.to_string(), symbols: OnceCell::new() }))
    }

    pub(crate) fn int(value: i64) -> Self {
        match value < 0 {
            true => Self::new(format_args!("(- {})", value.unsigned_abs())),
            false => Self::new(value),
        }
    }

    /// A function with its arguments; without any, the symbol alone.
    pub(crate) fn apply<'t>(
        function: impl Display,
        args: impl IntoIterator<Item = &'t Self>,
    ) -> Self {
        let mut text = String::new();
        for arg in args {
            write!(text, " {arg}").expect("a string takes any text");
        }
        if text.is_empty() {
            Self::new(function)
        } else {
            Self::new(format_args!("({function}{text})"))
        }
    }

    /// The number of the arguments in it. It does not depend on names, so terms that differ only
    /// in their variables are treated alike.
    pub(crate) fn size(&self) -> usize {
        self.text().bytes().filter(|byte| *byte == b' ').count()
    }

    /// Whether it is a symbol whose arguments, if any, are symbols or variables.
    pub(crate) fn is_flat(&self) -> bool {
        self.text().rfind('(').is_none_or(|at| at == 0)
    }

    pub(crate) fn has_quantifier(&self) -> bool {
        tokens(self.text()).any(|token| matches!(token, "forall" | "exists"))
    }

    pub(crate) fn text(&self) -> &str {
        &self.0.text
    }

    /// The indices of its symbols, in the order in which they occur.
    pub(crate) fn symbols(&self) -> &[usize] {
        self.0.symbols.get_or_init(|| tokens(self.text()).filter_map(index).collect())
    }

    /// The members of `variables` that occur in the term, in the order of `variables`.
    pub(crate) fn occurring(&self, variables: &[Variable]) -> Vec<Variable> {
        let mut found = Vec::new();
        for token in tokens(self.text()) {
            if let Some(variable) = variables.iter().find(|variable| variable.name.text() == token)
                && !found.contains(variable)
            {
                found.push(variable.clone());
            }
        }
        found
    }

    /// The term with `values` substituted for `variables`, as a `let`.
    pub(crate) fn with(&self, variables: &[Variable], values: &[Self]) -> Self {
        let pairs = variables.iter().zip(values);
        let pairs: String =
            pairs.map(|(variable, value)| format!("({} {value})", variable.name)).collect();
        if pairs.is_empty() {
            self.clone()
        } else {
            Self::new(format_args!("(let ({pairs}) {self})"))
        }
    }

    /// Whether it is this boolean literal.
    pub(crate) fn is(&self, truth: bool) -> bool {
        self.text() == if truth { "true" } else { "false" }
    }

    pub(crate) fn not(&self) -> Self {
        match (self.is(true), self.is(false)) {
            (false, false) => Self::apply("not", [self]),
            (_, is_false) => Self::new(is_false),
        }
    }

    pub(crate) fn and(&self, other: &Self) -> Self {
        Self::all([self.clone(), other.clone()])
    }

    pub(crate) fn or(&self, other: &Self) -> Self {
        Self::any([self.clone(), other.clone()])
    }

    pub(crate) fn implies(&self, other: &Self) -> Self {
        self.not().or(other)
    }

    pub(crate) fn equals(&self, other: &Self) -> Self {
        if self == other { Self::new(true) } else { Self::apply("=", [self, other]) }
    }

    pub(crate) fn less(&self, other: &Self) -> Self {
        Self::apply("<", [self, other])
    }

    pub(crate) fn at_most(&self, other: &Self) -> Self {
        Self::apply("<=", [self, other])
    }

    pub(crate) fn plus(&self, other: &Self) -> Self {
        Self::apply("+", [self, other])
    }

    /// One of two terms, chosen by this condition.
    pub(crate) fn choose(&self, yes: &Self, no: &Self) -> Self {
        match (self.is(true) || yes == no, self.is(false)) {
            (true, _) => yes.clone(),
            (_, true) => no.clone(),
            _ => Self::apply("ite", [self, yes, no]),
        }
    }

    pub(crate) fn all(parts: impl IntoIterator<Item = Self>) -> Self {
        Self::join("and", true, parts)
    }

    pub(crate) fn any(parts: impl IntoIterator<Item = Self>) -> Self {
        Self::join("or", false, parts)
    }

    fn join(connective: &str, neutral: bool, parts: impl IntoIterator<Item = Self>) -> Self {
        let parts: Vec<Self> = parts.into_iter().filter(|part| !part.is(neutral)).collect();
        match &parts[..] {
            _ if parts.iter().any(|part| part.is(!neutral)) => Self::new(!neutral),
            [] => Self::new(neutral),
            [only] => only.clone(),
            _ => Self::apply(connective, &parts),
        }
    }

    pub(crate) fn forall(variables: &[Variable], body: &Self) -> Self {
        Self::quantified("forall", variables, body)
    }

    /// A universal formula that the solver instantiates when all terms of a trigger occur.
    pub(crate) fn triggered(variables: &[Variable], trigger: &[&Self], body: &Self) -> Self {
        if variables.is_empty() || body.is(true) {
            return body.clone();
        }
        let trigger: Vec<&str> = trigger.iter().map(|term| term.text()).collect();
        let body = Self::new(format_args!("(! {body} :pattern ({}))", trigger.join(" ")));
        Self::forall(variables, &body)
    }

    pub(crate) fn exists(variables: &[Variable], body: &Self) -> Self {
        Self::quantified("exists", variables, body)
    }

    fn quantified(quantifier: &str, variables: &[Variable], body: &Self) -> Self {
        match variables.is_empty() || body.is(true) || body.is(false) {
            true => body.clone(),
            false => Self::new(format_args!("({quantifier} ({}) {body})", binders(variables))),
        }
    }
}

/// The declarations of some variables, as quantifiers and definitions list them.
pub(crate) fn binders(variables: &[Variable]) -> String {
    let binders = variables.iter().map(|Variable { name, sort, .. }| format!("({name} {sort})"));
    binders.collect::<Vec<_>>().join(" ")
}

/// The names of some variables.
pub(crate) fn names(variables: &[Variable]) -> impl Iterator<Item = &Term> {
    variables.iter().map(|variable| &variable.name)
}

/// The index of a token that is a symbol.
pub(crate) fn index(token: &str) -> Option<usize> {
    let [b'_', rest @ ..] = token.as_bytes() else { return None };
    let mut index = None;
    for byte in rest {
        index = match (byte, index) {
            (b'_', _) => Some(0),
            (b'0'..=b'9', Some(high)) => Some(high * 10 + usize::from(byte - b'0')),
            _ => None,
        };
    }
    index
}

/// The symbols, variables and literals of a text.
pub(crate) fn tokens(text: &str) -> impl Iterator<Item = &str> {
    pieces(text).map(|(token, _)| token).filter(|token| !token.is_empty())
}

/// The tokens of a text, each with the separators after it. A dot separates a datatype from its
/// constructors and fields. Most of the prover's own time is spent here, so it reads bytes.
pub(crate) fn pieces(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let bytes = rest.as_bytes();
        let mut token_end = 0;
        while token_end < bytes.len() && !matches!(bytes[token_end], b'(' | b')' | b' ' | b'.') {
            token_end += 1;
        }
        let mut end = token_end;
        while end < bytes.len() && matches!(bytes[end], b'(' | b')' | b' ' | b'.') {
            end += 1;
        }
        let piece;
        (piece, rest) = rest.split_at(end);
        (end > 0).then(|| piece.split_at(token_end))
    })
}
