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
/// Equality and order are structural. The order exists only so that terms can be map keys; it
/// differs from the order of their texts.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Term(Rc<Node>);

/// The root node of a term. It caches the term's text and symbols, because a premise appears in
/// many queries.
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
    fn from_form(form: Form) -> Self {
        Self(Rc::new(Node { form, text: OnceCell::new(), symbols: OnceCell::new() }))
    }

    /// Creates a term that consists of one token: a symbol, a variable, a literal or a keyword.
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
        Self::from_form(Form::Token(token))
    }

    pub(crate) fn list(parts: impl IntoIterator<Item = Self>) -> Self {
        Self::from_form(Form::List { parts: parts.into_iter().collect(), is_spaced: true })
    }

    /// Creates a list of `lists` that is printed without spaces between them.
    pub(crate) fn unspaced_list(lists: impl IntoIterator<Item = Self>) -> Self {
        Self::from_form(Form::List { parts: lists.into_iter().collect(), is_spaced: false })
    }

    /// Builds the application `(function args…)`, or the symbol alone if there are no arguments.
    pub(crate) fn apply<'t>(
        function: impl Display,
        args: impl IntoIterator<Item = &'t Self>,
    ) -> Self {
        Self::new(function).applied_to(args.into_iter().cloned().collect())
    }

    /// Applies this symbol to `args`, or returns the symbol alone if there are no arguments.
    pub(crate) fn applied_to(&self, mut args: Vec<Self>) -> Self {
        if args.is_empty() {
            return self.clone();
        }
        args.insert(0, self.clone());
        Self::from_form(Form::List { parts: args, is_spaced: true })
    }

    /// Returns the list with `change` applied to each part. A token is returned unchanged.
    pub(crate) fn map_parts(&self, change: impl FnMut(&Self) -> Self) -> Self {
        match &self.0.form {
            Form::Token(_) => self.clone(),
            Form::List { parts, is_spaced } => Self::from_form(Form::List {
                parts: parts.iter().map(change).collect(),
                is_spaced: *is_spaced,
            }),
        }
    }

    /// Returns the text of the term if it is a single token, and `None` if it is a list.
    pub(crate) fn as_token(&self) -> Option<&str> {
        match &self.0.form {
            Form::Token(token) => Some(token),
            Form::List { .. } => None,
        }
    }

    /// Returns the elements of a list. A token has none.
    pub(crate) fn parts(&self) -> &[Self] {
        match &self.0.form {
            Form::Token(_) => &[],
            Form::List { parts, .. } => parts,
        }
    }

    /// Returns the token that the term is or begins with. The result is empty if the term begins
    /// with a list, as a constructor test does.
    pub(crate) fn head_symbol(&self) -> &str {
        let first = if let [first, ..] = self.parts() { first } else { self };
        first.as_token().unwrap_or("")
    }

    pub(crate) fn args(&self) -> &[Self] {
        if let [_, args @ ..] = self.parts() { args } else { &[] }
    }

    /// Returns whether any token in the term satisfies `is_it`.
    pub(crate) fn any_token(&self, is_it: &dyn Fn(&Self) -> bool) -> bool {
        let Form::List { parts, .. } = &self.0.form else { return is_it(self) };
        for part in parts {
            if part.any_token(is_it) {
                return true;
            }
        }
        false
    }

    pub(crate) fn contains(&self, token: &Self) -> bool {
        self.any_token(&|other| other == token)
    }

    /// Returns whether the term contains a variable, free or bound. A query declares its free
    /// variables as Skolem constants.
    pub(crate) fn has_variable(&self) -> bool {
        self.any_token(&|token| is_variable(token.text()))
    }

    pub(crate) fn has_quantifier(&self) -> bool {
        self.any_token(&|token| matches!(token.text(), "forall" | "exists"))
    }

    /// Returns the total number of arguments in the term, at all depths. The size does not depend
    /// on names, so terms that differ only in their variables are treated alike.
    pub(crate) fn size(&self) -> usize {
        let Form::List { parts, is_spaced } = &self.0.form else { return 0 };
        let own = if *is_spaced { self.args().len() } else { 0 };
        own + parts.iter().map(Self::size).sum::<usize>()
    }

    /// Returns whether the term is a token, or a symbol applied only to tokens such as symbols or
    /// variables.
    pub(crate) fn is_flat(&self) -> bool {
        self.parts().iter().all(|part| part.as_token().is_some())
    }

    /// Returns the indices of the symbols in the term, in order of occurrence.
    pub(crate) fn symbol_indices(&self) -> &[usize] {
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
                if let Some(index) = symbol_index(token) {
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

    /// Returns those of `variables` that occur in the term, in order of first occurrence.
    pub(crate) fn occurring_variables(&self, variables: &[Variable]) -> Vec<Variable> {
        let mut found = Vec::new();
        self.add_occurring(variables, &mut found);
        found
    }

    fn add_occurring(&self, variables: &[Variable], found: &mut Vec<Variable>) {
        if let Form::List { parts, .. } = &self.0.form {
            for part in parts {
                part.add_occurring(variables, found);
            }
        } else if let Some(variable) = variables.iter().find(|variable| variable.name == *self)
            && !found.contains(variable)
        {
            found.push(variable.clone());
        }
    }

    /// Returns the term's SMT-LIB text, which is printed on first use and then cached.
    pub(crate) fn text(&self) -> &str {
        match &self.0.form {
            Form::Token(token) => token,
            Form::List { .. } => self.0.text.get_or_init(|| {
                let mut text = String::new();
                self.write_text(&mut text, &mut |part, text| match part.0.text.get() {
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

    /// Returns the term's text with its variables numbered in order of first occurrence. Terms that
    /// differ only in the names of their variables have the same canonical text.
    pub(crate) fn canonical_text(&self) -> String {
        let mut numbers = BTreeMap::new();
        let mut text = String::new();
        self.write_text(&mut text, &mut |part, text| match part.as_token() {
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
    fn write_text<'t>(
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
                    part.write_text(text, replace);
                    needs_space = *is_spaced;
                }
                text.push(')');
            }
        }
    }
}

/// Returns the binder list `((x Sort) …)` for `variables`, as used in quantifiers and definitions.
pub(crate) fn binder_list(variables: &[Variable]) -> Term {
    Term::list(variables.iter().map(|it| Term::list([it.name.clone(), it.sort.clone()])))
}

/// Returns the name of each of `variables`.
pub(crate) fn variable_names(variables: &[Variable]) -> impl Iterator<Item = &Term> {
    variables.iter().map(|variable| &variable.name)
}

/// Whether a token is the name of a variable, `hint!number`.
fn is_variable(token: &str) -> bool {
    matches!(token.as_bytes(), [_, .., b'0'..=b'9']) && token.as_bytes().contains(&b'!')
}

/// If `token` is a symbol of the form `_hint_index`, returns its index. The constructors and
/// selectors of a datatype extend its name after a dot, and share its index.
pub(crate) fn symbol_index(token: &str) -> Option<usize> {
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
