//! Terms of SMT-LIB, as syntax trees that share their subtrees.

use std::cell::OnceCell;
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt::{self, Debug, Display, Write};
use std::rc::Rc;

use evc_ir::Ty;

mod formulas;
#[cfg(test)]
mod tests;

/// An S-expression: a term, a sort, a declaration, or a part of one of these.
///
/// Equality and order are structural. The order is only for the keys of maps: it is not that of
/// the texts.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Term(Rc<Node>);

/// The root of a term, with caches of its text and its symbols: a premise is a part of many
/// queries.
struct Node {
    form: Form,
    text: OnceCell<String>,
    symbols: OnceCell<Vec<usize>>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Form {
    /// A symbol, a variable, a literal or a keyword.
    Token(String),
    /// Terms in brackets, which are printed with spaces between them if `is_spaced`.
    List { parts: Vec<Term>, is_spaced: bool },
}

/// A variable of a quantifier.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Variable {
    pub(crate) name: Term,
    pub(crate) sort: Term,
    pub(crate) ty: Ty,
}

impl PartialEq for Node {
    fn eq(&self, other: &Self) -> bool {
        self.form == other.form
    }
}

impl Eq for Node {}

impl PartialOrd for Node {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Node {
    fn cmp(&self, other: &Self) -> Ordering {
        self.form.cmp(&other.form)
    }
}

impl Display for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.text())
    }
}

impl Debug for Term {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.text())
    }
}

impl Term {
    fn of(form: Form) -> Self {
        Self(Rc::new(Node { form, text: OnceCell::new(), symbols: OnceCell::new() }))
    }

    /// A token: a symbol, a variable, a literal or a keyword.
    ///
    /// # Panics
    /// If the text has several tokens. They would hide their symbols and variables.
    pub(crate) fn new(token: impl Display) -> Self {
        let token = token.to_string();
        let mut rest = token.as_bytes();
        while let [byte, later @ ..] = rest {
            assert!(!matches!(byte, b' ' | b'(' | b')'), "`{token}` is not one token");
            rest = later;
        }
        Self::of(Form::Token(token))
    }

    pub(crate) fn list(parts: impl IntoIterator<Item = Self>) -> Self {
        Self::of(Form::List { parts: parts.into_iter().collect(), is_spaced: true })
    }

    /// A list of lists that is printed without spaces between them.
    pub(crate) fn unspaced(lists: impl IntoIterator<Item = Self>) -> Self {
        Self::of(Form::List { parts: lists.into_iter().collect(), is_spaced: false })
    }

    /// A function with its arguments; without any, the symbol alone.
    pub(crate) fn apply<'t>(
        function: impl Display,
        args: impl IntoIterator<Item = &'t Self>,
    ) -> Self {
        Self::new(function).applied_to(args.into_iter().cloned().collect())
    }

    /// This symbol with some arguments; without any, the symbol alone.
    pub(crate) fn applied_to(&self, mut args: Vec<Self>) -> Self {
        if args.is_empty() {
            return self.clone();
        }
        args.insert(0, self.clone());
        Self::of(Form::List { parts: args, is_spaced: true })
    }

    /// The same list with `change` applied to each part. A token stays as it is.
    pub(crate) fn map_parts(&self, change: impl FnMut(&Self) -> Self) -> Self {
        match &self.0.form {
            Form::Token(_) => self.clone(),
            Form::List { parts, is_spaced } => Self::of(Form::List {
                parts: parts.iter().map(change).collect(),
                is_spaced: *is_spaced,
            }),
        }
    }

    /// The token that it is; `None` for a list.
    pub(crate) fn token(&self) -> Option<&str> {
        match &self.0.form {
            Form::Token(token) => Some(token),
            Form::List { .. } => None,
        }
    }

    /// The members of a list. A token has none.
    pub(crate) fn parts(&self) -> &[Self] {
        match &self.0.form {
            Form::Token(_) => &[],
            Form::List { parts, .. } => parts,
        }
    }

    /// The token that the term is or begins with. It is empty if the term begins with a list, as a
    /// constructor test does.
    pub(crate) fn function(&self) -> &str {
        let first = if let [first, ..] = self.parts() { first } else { self };
        first.token().unwrap_or("")
    }

    pub(crate) fn args(&self) -> &[Self] {
        if let [_, args @ ..] = self.parts() { args } else { &[] }
    }

    /// Whether one of its tokens meets a condition.
    pub(crate) fn has(&self, is_it: &dyn Fn(&Self) -> bool) -> bool {
        let Form::List { parts, .. } = &self.0.form else { return is_it(self) };
        for part in parts {
            if part.has(is_it) {
                return true;
            }
        }
        false
    }

    pub(crate) fn contains(&self, token: &Self) -> bool {
        self.has(&|other| other == token)
    }

    /// Whether a variable occurs in it, free or bound. A query declares its free variables as
    /// Skolem constants.
    pub(crate) fn has_variable(&self) -> bool {
        self.has(&|token| is_variable(token.text()))
    }

    pub(crate) fn has_quantifier(&self) -> bool {
        self.has(&|token| matches!(token.text(), "forall" | "exists"))
    }

    /// The number of the arguments in it. It does not depend on names, so terms that differ only
    /// in their variables are treated alike.
    pub(crate) fn size(&self) -> usize {
        let Form::List { parts, is_spaced } = &self.0.form else { return 0 };
        let own = if *is_spaced { self.args().len() } else { 0 };
        own + parts.iter().map(Self::size).sum::<usize>()
    }

    /// Whether it is a symbol whose arguments, if any, are symbols or variables.
    pub(crate) fn is_flat(&self) -> bool {
        self.parts().iter().all(|part| part.token().is_some())
    }

    /// The indices of its symbols, in the order in which they occur.
    pub(crate) fn symbols(&self) -> &[usize] {
        self.0.symbols.get_or_init(|| {
            let mut symbols = Vec::new();
            self.add_symbols(&mut symbols);
            symbols
        })
    }

    fn add_symbols(&self, symbols: &mut Vec<usize>) {
        match (self.0.symbols.get(), &self.0.form) {
            (Some(known), _) => symbols.extend_from_slice(known),
            (None, Form::Token(token)) => {
                if let Some(index) = index(token) {
                    symbols.push(index);
                }
            }
            (None, Form::List { parts, .. }) => {
                for part in parts {
                    part.add_symbols(symbols);
                }
            }
        }
    }

    /// The members of `variables` that occur in the term, in the order of their first occurrences.
    pub(crate) fn occurring(&self, variables: &[Variable]) -> Vec<Variable> {
        let mut found = Vec::new();
        self.add_occurring(variables, &mut found);
        found
    }

    fn add_occurring(&self, variables: &[Variable], found: &mut Vec<Variable>) {
        if let Form::List { parts, .. } = &self.0.form {
            parts.iter().for_each(|part| part.add_occurring(variables, found));
        } else if let Some(variable) = variables.iter().find(|variable| variable.name == *self)
            && !found.contains(variable)
        {
            found.push(variable.clone());
        }
    }

    /// Its text in SMT-LIB, which is printed when it is first asked for.
    pub(crate) fn text(&self) -> &str {
        match &self.0.form {
            Form::Token(token) => token,
            Form::List { .. } => self.0.text.get_or_init(|| {
                let mut text = String::new();
                self.print(&mut text, &mut |part, text| match part.0.text.get() {
                    Some(known) => {
                        text.push_str(known);
                        true
                    }
                    None => false,
                });
                text
            }),
        }
    }

    /// Its text with the variables numbered in the order in which they first occur. Terms that
    /// differ only in the names of their variables have the same one.
    pub(crate) fn canonical(&self) -> String {
        let mut numbers = BTreeMap::new();
        let mut text = String::new();
        self.print(&mut text, &mut |part, text| match part.token() {
            Some(token) if is_variable(token) => {
                let next = numbers.len();
                let number = numbers.entry(token).or_insert(next);
                write!(text, "!{number}").expect("a string takes any text");
                true
            }
            _ => false,
        });
        text
    }

    /// Appends the term to `text`. `replace` may append another text for a subterm, and returns
    /// whether it has done so.
    fn print<'t>(
        &'t self,
        text: &mut String,
        replace: &mut dyn FnMut(&'t Self, &mut String) -> bool,
    ) {
        if replace(self, text) {
            return;
        }
        match &self.0.form {
            Form::Token(token) => text.push_str(token),
            Form::List { parts, is_spaced } => {
                text.push('(');
                let mut needs_space = false;
                for part in parts {
                    if needs_space {
                        text.push(' ');
                    }
                    part.print(text, replace);
                    needs_space = *is_spaced;
                }
                text.push(')');
            }
        }
    }
}

/// The declarations of some variables, as quantifiers and definitions list them.
pub(crate) fn binders(variables: &[Variable]) -> Term {
    Term::list(variables.iter().map(|it| Term::list([it.name.clone(), it.sort.clone()])))
}

/// The names of some variables.
pub(crate) fn names(variables: &[Variable]) -> impl Iterator<Item = &Term> {
    variables.iter().map(|variable| &variable.name)
}

/// Whether a token is the name of a variable, `hint!number`.
fn is_variable(token: &str) -> bool {
    matches!(token.as_bytes(), [_, .., b'0'..=b'9']) && token.as_bytes().contains(&b'!')
}

/// The index of a token that is a symbol, `_hint_index`. The constructors and selectors of a
/// datatype continue its name after a dot, and have its index.
pub(crate) fn index(token: &str) -> Option<usize> {
    let [b'_', rest @ ..] = token.as_bytes() else { return None };
    let mut index = None;
    for byte in rest {
        index = match (byte, index) {
            (b'.', _) => break,
            (b'_', _) => Some(0),
            (b'0'..=b'9', Some(high)) => Some(high * 10 + usize::from(byte - b'0')),
            _ => None,
        };
    }
    index
}
