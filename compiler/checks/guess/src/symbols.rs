//! The symbols of which guesses are made.

use evc_hir::{Expr, MessageId, ParamId};
use smol_str::SmolStr;

use crate::generator::Generator;
use crate::patterns::Pattern;
use crate::sorts::{Parameter, Sort, SortId};

/// The greatest number of arguments of a symbol.
pub(crate) const ARITY_MAX: usize = 8;

/// A predicate or a function.
pub(crate) struct Symbol {
    /// Its text, with a hole for each parameter: `(value-at Node'state $0).epoch`.
    pub(crate) text: String,
    /// A word of the specification that says what it is about: `epoch`.
    pub(crate) subject: SmolStr,
    pub(crate) parameters: Vec<Parameter>,
    /// The sort of its values; `None` for a predicate.
    pub(crate) result: Option<SortId>,
    pub(crate) meaning: Meaning,
}

/// The way to evaluate a symbol.
pub(crate) enum Meaning {
    /// A message was sent to the first argument, and the others match its body.
    Sent(MessageId, Pattern),
    /// The observed class with this index has had a value at the first argument, and the others
    /// match that value.
    Observed(usize, Pattern),
    /// A value depends on so many first arguments, and the others match it.
    Matches { value: Access, inputs: usize, pattern: Pattern },
    /// It has this value.
    Value(Access),
    /// The predicate with this index holds for some first argument and the given other ones.
    Exists(usize),
    /// It is true. As a guard, it binds a variable to any value of its sort.
    Any,
}

/// An expression about the arguments of a symbol and a state of the system.
#[derive(Clone)]
pub(crate) enum Access {
    Argument(usize),
    Parameter(ParamId),
    Integer(i64),
    /// The value of the state class with this index: at its only node, or else at the first
    /// argument.
    State(usize),
    /// A component of a tuple or a field of a record, by its position.
    Component(Box<Self>, usize),
    /// A function parameter, applied to a value.
    Call(Box<Self>, Box<Self>),
    /// The probe with this index, applied to values.
    Probe(usize, Vec<Self>),
}

/// A class with a state.
pub(crate) struct StateClass {
    /// The class, in the form that has the value after each event.
    pub(crate) expr: Expr,
    /// The parameter with the only node that runs it, if there is one.
    pub(crate) only_node: Option<ParamId>,
}

/// An expression that only the evaluator of the language can compute.
#[derive(PartialEq, Eq)]
pub(crate) struct Probe {
    /// Its text, with a hole for each argument.
    pub(crate) text: String,
    /// The types of the arguments, as evml text.
    pub(crate) types: Vec<String>,
}

/// A definition that a proof needs if its lemmas use the name.
#[derive(Clone)]
pub(crate) struct Helper {
    pub(crate) name: String,
    pub(crate) declaration: String,
}

/// All that is derived from the text of a specification.
#[derive(Default)]
pub(crate) struct Vocabulary {
    pub(crate) sorts: Vec<Sort>,
    pub(crate) symbols: Vec<Symbol>,
    pub(crate) states: Vec<StateClass>,
    pub(crate) observed: Vec<Expr>,
    pub(crate) probes: Vec<Probe>,
    pub(crate) helpers: Vec<Helper>,
    /// The generator of each parameter; `None` if its values cannot be drawn.
    pub(crate) parameters: Vec<Option<Generator>>,
    /// The inputs whose bodies can be drawn.
    pub(crate) inputs: Vec<(MessageId, Generator)>,
}

impl Vocabulary {
    /// Whether the first argument of a symbol is the node whose state it reads.
    pub(crate) fn takes_node(&self, symbol: &Symbol) -> bool {
        symbol.state().is_some_and(|class| self.states[class].only_node.is_none())
    }
}

impl Access {
    /// Returns the index of the state class that it reads, if it reads one.
    pub(crate) fn state(&self) -> Option<usize> {
        match self {
            Self::State(class) => Some(*class),
            Self::Component(whole, _) => whole.state(),
            Self::Probe(_, arguments) => arguments.iter().find_map(Self::state),
            Self::Argument(_) | Self::Parameter(_) | Self::Integer(_) | Self::Call(..) => None,
        }
    }
}

impl Symbol {
    /// Returns the index of the state class that it reads, if it reads one.
    pub(crate) fn state(&self) -> Option<usize> {
        match &self.meaning {
            Meaning::Matches { value, .. } | Meaning::Value(value) => value.state(),
            Meaning::Sent(..) | Meaning::Observed(..) | Meaning::Exists(_) | Meaning::Any => None,
        }
    }

    /// Whether no step changes it.
    pub(crate) fn is_rigid(&self) -> bool {
        let is_history = matches!(self.meaning, Meaning::Sent(..) | Meaning::Observed(..));
        self.state().is_none() && !is_history && !matches!(self.meaning, Meaning::Exists(_))
    }

    /// Whether it can bind variables, because a sample lists the arguments of which it holds.
    pub(crate) fn is_guard(&self) -> bool {
        match &self.meaning {
            Meaning::Sent(..) | Meaning::Observed(..) | Meaning::Any => true,
            Meaning::Matches { inputs, .. } => !self.is_rigid() && self.parameters.len() > *inputs,
            Meaning::Value(_) | Meaning::Exists(_) => false,
        }
    }

    pub(crate) fn is_any(&self) -> bool {
        matches!(self.meaning, Meaning::Any)
    }
}
