//! Terms as trees, in which variables can be replaced.

use std::collections::BTreeMap;
use std::fmt::{self, Display};
use std::rc::Rc;

use crate::symbols::Symbols;
use crate::term::Term;

/// The syntax tree of a term.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Tree {
    Token(Rc<str>),
    List(Rc<[Tree]>),
}

/// The values of some variables.
pub(crate) type Substitution = BTreeMap<Tree, Tree>;

impl Display for Tree {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Token(token) => f.write_str(token),
            Self::List(parts) => {
                f.write_str("(")?;
                for (at, part) in parts.iter().enumerate() {
                    f.write_str(if at == 0 { "" } else { " " })?;
                    part.fmt(f)?;
                }
                f.write_str(")")
            }
        }
    }
}

impl Tree {
    pub(crate) fn of(term: &Term) -> Self {
        let mut open: Vec<Vec<Self>> = vec![Vec::new()];
        for piece in term.text().split_inclusive(['(', ')', ' ']) {
            let token = piece.trim_end_matches(['(', ')', ' ']);
            let current = open.last_mut().expect("the brackets of a term are balanced");
            current.extend((!token.is_empty()).then(|| Self::token(token)));
            if piece.ends_with('(') {
                open.push(Vec::new());
            } else if piece.ends_with(')') {
                let list = Self::List(open.pop().expect("it has just been read").into());
                open.last_mut().expect("the brackets of a term are balanced").push(list);
            }
        }
        open.concat().pop().expect("a term is not empty")
    }

    pub(crate) fn token(text: &str) -> Self {
        Self::Token(text.into())
    }

    /// A function with its arguments. A selector that is applied to its constructor is simplified
    /// to the field.
    pub(crate) fn apply(function: &str, args: impl IntoIterator<Item = Self>) -> Self {
        let parts: Vec<Self> = [Self::token(function)].into_iter().chain(args).collect();
        if let [_, whole] = &parts[..]
            && let Some((constructor, at)) = function.rsplit_once('.')
            && let Ok(at) = at.parse::<usize>()
            && whole.function() == constructor
        {
            return whole.args()[at].clone();
        }
        if parts.len() == 1 { Self::token(function) } else { Self::List(parts.into()) }
    }

    /// The token that the tree is or begins with; empty if there is none.
    pub(crate) fn function(&self) -> &str {
        match self {
            Self::Token(token) => token,
            Self::List(parts) => match parts.first() {
                Some(Self::Token(token)) => token,
                _ => "",
            },
        }
    }

    pub(crate) fn parts(&self) -> &[Self] {
        match self {
            Self::Token(_) => &[],
            Self::List(parts) => parts,
        }
    }

    pub(crate) fn args(&self) -> &[Self] {
        self.parts().get(1..).unwrap_or(&[])
    }

    /// Whether one of its tokens meets a condition.
    pub(crate) fn has(&self, is_it: &dyn Fn(&Self) -> bool) -> bool {
        match self {
            Self::Token(_) => is_it(self),
            Self::List(parts) => parts.iter().any(|part| part.has(is_it)),
        }
    }

    /// Whether it is a variable. A query declares its free variables as Skolem constants.
    pub(crate) fn is_variable(&self) -> bool {
        matches!(self, Self::Token(token) if token.len() > 1 && token.contains('!'))
    }

    /// The tree with values for its free variables. Its bound variables get new names, so they
    /// capture nothing.
    pub(crate) fn with(&self, values: &Substitution, symbols: &mut Symbols) -> Self {
        match (self.function(), self.args()) {
            _ if matches!(self, Self::Token(_)) => values.get(self).unwrap_or(self).clone(),
            ("let", [bindings, body]) => {
                let mut inner = values.clone();
                for binding in bindings.parts() {
                    inner.insert(
                        binding.parts()[0].clone(),
                        binding.args()[0].with(values, symbols),
                    );
                }
                body.with(&inner, symbols)
            }
            (quantifier @ ("forall" | "exists"), [binders, body]) => {
                let mut inner = values.clone();
                let mut rename = |binder: &Self| {
                    let name = symbols.variable(binder.function());
                    inner.insert(binder.parts()[0].clone(), Self::token(name.text()));
                    Self::apply(name.text(), binder.args().iter().cloned())
                };
                let binders = Self::List(binders.parts().iter().map(&mut rename).collect());
                Self::apply(quantifier, [binders, body.with(&inner, symbols)])
            }
            // A trigger is a list of terms, and may begin with a list.
            ("", _) => {
                Self::List(self.parts().iter().map(|part| part.with(values, symbols)).collect())
            }
            (function, args) => {
                Self::apply(function, args.iter().map(|arg| arg.with(values, symbols)))
            }
        }
    }

    /// Applies a selector, and pushes it inside definitions and `ite`.
    pub(crate) fn selected(&self, selector: &str, symbols: &mut Symbols) -> Self {
        if let Some(body) = self.unfolded(symbols) {
            return body.selected(selector, symbols);
        }
        let ("ite", [condition, yes, no]) = (self.function(), self.args()) else {
            return Self::apply(selector, [self.clone()]);
        };
        let [yes, no] = [yes, no].map(|branch| branch.selected(selector, symbols));
        let is_same = match (condition.function(), condition.args()) {
            ("=", [a, b]) => yes == no.replaced(a, b),
            _ => yes == no,
        };
        if is_same { no } else { Self::apply("ite", [condition.clone(), yes, no]) }
    }

    /// Selects the entry for `key` from a map. A `select` of a `store` at the same key is
    /// simplified to the stored entry.
    pub(crate) fn entry(&self, key: &Self, symbols: &mut Symbols) -> Self {
        if self.has(&|token| token == key)
            && let Some(body) = self.unfolded(symbols)
        {
            return body.entry(key, symbols);
        }
        match (self.function(), self.args()) {
            ("store", [_, stored, entry]) if stored == key => entry.clone(),
            ("ite", [condition, yes, no]) => Self::apply(
                "ite",
                [condition.clone(), yes.entry(key, symbols), no.entry(key, symbols)],
            ),
            _ => Self::apply("select", [self.clone(), key.clone()]),
        }
    }

    /// The tree with each occurrence of `old` replaced by `new`.
    fn replaced(&self, old: &Self, new: &Self) -> Self {
        match self {
            _ if self == old => new.clone(),
            Self::Token(_) => self.clone(),
            Self::List(parts) => Self::List(parts.iter().map(|it| it.replaced(old, new)).collect()),
        }
    }

    /// The body of the definition that it applies, with the arguments for the parameters.
    pub(crate) fn unfolded(&self, symbols: &mut Symbols) -> Option<Self> {
        let (params, body) = symbols.definition(self.function())?;
        let values = params.iter().map(Self::of).zip(self.args().iter().cloned()).collect();
        Some(Self::of(body).with(&values, symbols))
    }
}
