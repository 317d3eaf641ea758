//! The symbols of which guesses are made.

use evc_hir::{Expr, MessageId, ParamId};
use smol_str::SmolStr;

use crate::generator::Generator;
use crate::patterns::Pattern;
use crate::sorts::{Parameter, Sort, SortId};

/// The maximum number of arguments of a symbol.
pub(crate) const ARITY_MAX: usize = 8;

/// A predicate or a function.
pub(crate) struct Symbol {
    /// The source text of the symbol, with a hole for each parameter:
    /// `(value-at Node'state $0).epoch`.
    pub(crate) text: String,
    /// A name from the specification that says what the symbol is about, such as `epoch`.
    pub(crate) subject: SmolStr,
    pub(crate) parameters: Vec<Parameter>,
    /// The sort of the result; `None` for a predicate.
    pub(crate) result: Option<SortId>,
    pub(crate) meaning: Meaning,
}

/// The way to evaluate a symbol.
pub(crate) enum Meaning {
    /// This message was sent to the first argument, with a body that the pattern matches to the
    /// other arguments.
    Sent(MessageId, Pattern),
    /// The observed class with this index has produced a value at the first argument, and the
    /// pattern matches that value to the other arguments.
    Observed(usize, Pattern),
    /// `value` is computed from the first `inputs` arguments, and `pattern` matches it to the other
    /// arguments.
    Matches { value: Access, inputs: usize, pattern: Pattern },
    /// The symbol has the value of this expression.
    Value(Access),
    /// The predicate with this index holds for some first argument, followed by the given
    /// arguments.
    Exists(usize),
    /// The symbol is always true. As a guard, it binds a variable to any value of its sort.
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
    /// If the class runs on only one node, the parameter that names this node.
    pub(crate) only_node: Option<ParamId>,
}

/// An expression that only the reference interpreter can evaluate.
#[derive(PartialEq, Eq)]
pub(crate) struct Probe {
    /// The source text of the expression, with a hole for each argument.
    pub(crate) text: String,
    /// The types of the arguments, as evml text.
    pub(crate) types: Vec<String>,
}

/// A definition that a generated proof has to contain if its lemmas use `name`.
#[derive(Clone)]
pub(crate) struct Helper {
    pub(crate) name: String,
    pub(crate) declaration: String,
}

/// The sorts, symbols and generators that are derived from the source of a specification.
#[derive(Default)]
pub(crate) struct Vocabulary {
    pub(crate) sorts: Vec<Sort>,
    pub(crate) symbols: Vec<Symbol>,
    pub(crate) states: Vec<StateClass>,
    pub(crate) observed: Vec<Expr>,
    pub(crate) probes: Vec<Probe>,
    pub(crate) helpers: Vec<Helper>,
    /// The generator for each parameter; `None` if its values cannot be generated.
    pub(crate) parameters: Vec<Option<Generator>>,
    /// The input messages whose bodies can be generated, each with its generator.
    pub(crate) inputs: Vec<(MessageId, Generator)>,
}

impl Vocabulary {
    /// Returns whether the first argument of `symbol` is the node whose state it reads.
    pub(crate) fn takes_node(&self, symbol: &Symbol) -> bool {
        symbol.state_class().is_some_and(|class| self.states[class].only_node.is_none())
    }
}

impl Access {
    /// Returns the index of the state class that the expression reads, if any.
    pub(crate) fn state_class(&self) -> Option<usize> {
        match self {
            Self::State(class) => Some(*class),
            Self::Component(whole, _) => whole.state_class(),
            Self::Probe(_, arguments) => arguments.iter().find_map(Self::state_class),
            Self::Argument(_) | Self::Parameter(_) | Self::Integer(_) | Self::Call(..) => None,
        }
    }
}

impl Symbol {
    /// Returns the index of the state class that the symbol reads, if any.
    pub(crate) fn state_class(&self) -> Option<usize> {
        match &self.meaning {
            Meaning::Matches { value, .. } | Meaning::Value(value) => value.state_class(),
            Meaning::Sent(..) | Meaning::Observed(..) | Meaning::Exists(_) | Meaning::Any => None,
        }
    }

    /// Returns whether no step can change the value of the symbol.
    pub(crate) fn is_rigid(&self) -> bool {
        let is_history = matches!(self.meaning, Meaning::Sent(..) | Meaning::Observed(..));
        self.state_class().is_none() && !is_history && !matches!(self.meaning, Meaning::Exists(_))
    }

    /// Returns whether the symbol can bind variables, because each sample lists the arguments for
    /// which it holds.
    pub(crate) fn is_guard(&self) -> bool {
        match &self.meaning {
            Meaning::Sent(..) | Meaning::Observed(..) | Meaning::Any => true,
            Meaning::Matches { inputs, .. } => !self.is_rigid() && self.parameters.len() > *inputs,
            Meaning::Value(_) | Meaning::Exists(_) => false,
        }
    }

    /// Returns whether this is the guard that holds for every value of its sort.
    pub(crate) fn is_any(&self) -> bool {
        matches!(self.meaning, Meaning::Any)
    }
}
