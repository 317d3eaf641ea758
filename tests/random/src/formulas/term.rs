//! Random terms, each as a text and as a function.

use std::rc::Rc;

use super::Generator;
use super::domain::{INPUTS, Ty, UNOBSERVED, Value};

/// An order of events, and the values of the variables.
#[derive(Clone)]
pub(super) struct Valuation {
    /// Which of the two events at `a` comes first.
    pub first: usize,
    /// The values, in the order in which the variables were bound.
    pub values: Vec<Value>,
}

/// A variable in scope.
#[derive(Clone)]
pub(super) struct Variable {
    pub name: String,
    pub ty: Ty,
}

/// An expression and its meaning.
#[derive(Clone)]
pub(super) struct Term<T = Value> {
    pub text: String,
    meaning: Rc<dyn Fn(&Valuation) -> T>,
}

impl Valuation {
    pub fn with(&self, value: Value) -> Self {
        Self { first: self.first, values: [&self.values[..], &[value]].concat() }
    }
}

impl<T: 'static> Term<T> {
    pub fn new(text: String, meaning: impl Fn(&Valuation) -> T + 'static) -> Self {
        Self { text, meaning: Rc::new(meaning) }
    }

    pub fn eval(&self, valuation: &Valuation) -> T {
        (self.meaning)(valuation)
    }

    /// Applies `function`. In `text`, `$1` stands for this term.
    pub fn map<R: 'static>(self, text: &str, function: impl Fn(T) -> R + 'static) -> Term<R> {
        Term::new(text.replace("$1", &self.text), move |env| function(self.eval(env)))
    }

    /// Combines two terms. In `text`, `$1` and `$2` stand for them.
    pub fn zip<R: 'static>(
        self,
        other: Self,
        text: &str,
        function: impl Fn(T, T) -> R + 'static,
    ) -> Term<R> {
        let text = text.replace("$1", &self.text).replace("$2", &other.text);
        Term::new(text, move |env| function(self.eval(env), other.eval(env)))
    }
}

impl Generator<'_> {
    /// A variable of a type, more often a recent one.
    pub(super) fn variable(&mut self, ty: Ty, scope: &[Variable]) -> Option<Term> {
        let all: Vec<_> = (0..scope.len()).filter(|at| scope[*at].ty.widened() == ty).collect();
        let last = *all.last()?;
        let at = if self.once_in(3) { last } else { self.pick(&all) };
        Some(Term::new(scope[at].name.clone(), move |env| env.values[at]))
    }

    pub(super) fn literal(&mut self, ty: Ty) -> Term {
        let value = self.pick(&ty.literals());
        Term::new(value.to_string(), move |_| value)
    }

    /// A term of a type other than `Event`.
    pub(super) fn term(&mut self, ty: Ty, scope: &[Variable]) -> Term {
        let found = match self.rng.below(6) {
            0 => None,
            1 => self.compound(ty, scope),
            _ => self.variable(ty, scope).or_else(|| self.compound(ty, scope)),
        };
        found.unwrap_or_else(|| self.literal(ty))
    }

    /// A term that drives type inference, annotated so that evc does not infer `Nat`.
    pub(super) fn annotated(&mut self, ty: Ty, scope: &[Variable]) -> Term {
        let term = self.term(ty, scope);
        if scope.iter().any(|variable| variable.ty == Ty::Nat) {
            term.map(&format!("($1 : {ty})"), |value| value)
        } else {
            term
        }
    }

    /// A term that builds a value or takes one apart.
    fn compound(&mut self, ty: Ty, scope: &[Variable]) -> Option<Term> {
        let key = |value: Value| Value::Int(value.parts().0);
        let flag = |value: Value| Value::Bool(value.parts().1);
        Some(match (ty, self.once_in(2)) {
            (Ty::Int, true) => self.variable(Ty::Pair, scope)?.map("(fst $1)", key),
            (Ty::Int, false) => self.variable(Ty::Entry, scope)?.map("($1.key)", key),
            (Ty::Bool, true) => self.variable(Ty::Pair, scope)?.map("(snd $1)", flag),
            (Ty::Bool, false) => self.variable(Ty::Entry, scope)?.map("($1.flag)", flag),
            (Ty::Loc, _) => self
                .variable(Ty::Event, scope)?
                .map("(location $1)", |event| Value::Loc(INPUTS[event.event()].0)),
            (Ty::Colour, _) => self
                .term(Ty::Bool, scope)
                .map("(Green $1)", |value| Value::Colour(Some(value.bool()))),
            (Ty::Reply, is_direct) => {
                let text = if is_direct { "(Yes $1)" } else { "(yes $1)" };
                self.term(Ty::Int, scope).map(text, |value| Value::Reply(Some(value.int())))
            }
            (Ty::Option, _) => self
                .annotated(Ty::Int, scope)
                .map("(inl $1 : Int + Unit)", |value| Value::Option(Some(value.int()))),
            (Ty::Pair, _) => self.term(Ty::Int, scope).zip(
                self.term(Ty::Bool, scope),
                "($1, $2)",
                |key, flag| Value::Pair(key.int(), flag.bool()),
            ),
            (Ty::Entry, _) => self.term(Ty::Int, scope).zip(
                self.term(Ty::Bool, scope),
                "{key := $1; flag := $2}",
                |key, flag| Value::Entry(key.int(), flag.bool()),
            ),
            (Ty::Flags, _) => self
                .term(Ty::Bool, scope)
                .map("{|$1|}", |value| Value::Flags([!value.bool(), value.bool()])),
            (Ty::Nat | Ty::Event, _) => return None,
        })
    }

    /// A condition of type `Bool` on terms of a type. A `data` type has no equality.
    pub(super) fn condition(&mut self, ty: Ty, scope: &[Variable]) -> Term<bool> {
        let term = self.annotated(ty, scope);
        match (ty, self.rng.below(8)) {
            (Ty::Int, 0) => self.comparison(term),
            (Ty::Int, 1) => term.map("(is_77 $1)", |value| value.int() == UNOBSERVED),
            (Ty::Bool, 0..3) => term.map("$1", Value::bool),
            (Ty::Colour, _) => term.map("(is_Red $1)", |value| value == Value::Colour(None)),
            (Ty::Reply, _) => term.map("(is_No $1)", |value| value == Value::Reply(None)),
            (Ty::Option, 0..3) => term.map("(isl $1)", |value| value != Value::Option(None)),
            (Ty::Flags, 0..3) => {
                term.map("(set-has true $1)", |value| matches!(value, Value::Flags([_, true])))
            }
            (_, 3 | 4) => term.zip(self.term(ty, scope), "($1 <> $2)", |one, other| one != other),
            _ => term.zip(self.term(ty, scope), "($1 = $2)", |one, other| one == other),
        }
    }
}
