//! Configurations that have been checked against their specification.

mod fingerprint;
mod write;

use std::ops::RangeInclusive;

use evc_base::{FileId, Span};
use evc_config::{Failures, Places, Suite, Text, Tls, Verify};
use evc_hir::ty::TyId;
use evc_hir::{
    Builtin, Expr, ExprKind, Header, Hir, LocalId, Message, MessageId, ParamId, TypeDefId,
};
use smol_str::SmolStr;

pub use write::{UNRECOGNISED, toml_key, toml_string};

/// A configuration as engines need it. It is complete only if no diagnostic is an error.
#[derive(Clone, Debug)]
pub struct Configuration {
    /// Its file.
    pub file: FileId,
    /// The specification's typed tree, in which type parameters are replaced by the given types. It
    /// also contains the locals and types of the configuration's values, whose IDs refer to this
    /// tree.
    pub hir: Hir,
    /// Whether every node starts with an event that has the header ``` ``evc boot`` ```.
    pub boot: bool,
    /// Whether a node may restart with an empty state; `None` leaves that to `[environment]`.
    pub restart: Option<bool>,
    /// Whether external locations may send only inputs.
    pub only_inputs: bool,
    /// The parts of an older version's state that may be lost.
    pub drop: Vec<String>,
    /// The locations that nodes reject permanently.
    pub retired: Vec<String>,
    /// The patterns that the names of guests must match. Only nodes use them.
    pub guests: Vec<String>,
    /// The locations.
    pub places: Places,
    /// The values of the type parameters, in the order of the file.
    pub types: Vec<(TypeDefId, TyId)>,
    /// The values of the parameters, in the order of the file; each value may use earlier
    /// parameters. They are followed by defaults for what the file omits: deciders, and
    /// implementations of sets and maps.
    pub parameters: Vec<(ParamId, Value)>,
    /// The overrides with which the file was read. They are needed to read the file again.
    pub overrides: Vec<Override>,
    /// The initial messages, in the order of the file.
    pub messages: Vec<Initial>,
    /// The clients, in the order of the file.
    pub clients: Vec<Client>,
    /// The table `[environment]`.
    pub environment: Failures,
    /// The table `[tls]`. Without it, connections are not encrypted.
    pub tls: Option<Tls>,
    /// Whether connections between machines may do without TLS.
    pub waives_tls: bool,
    /// The path of the private keys, if the file sets it.
    pub keys: Option<String>,
    /// The table `[verify]`, which bounds the search of `evc verify`.
    pub verify: Verify,
    /// For each message that `evc verify` filters, the predicate that its body must satisfy.
    pub only: Vec<(MessageId, Value)>,
    /// For each message and class that `evc verify` partly forgets, a function that maps a value to
    /// its rounds and to the other data that the search keeps.
    pub forget: Vec<(Forgotten, Value)>,
    /// The verdicts that `evc verify` is expected to reach. The names of their claims are not
    /// checked here.
    pub suite: Suite,
}

/// A value for a parameter that replaces the value in the file.
#[derive(Clone, Debug)]
pub struct Override {
    /// The name of the parameter.
    pub name: String,
    /// The value or the type, in evml syntax.
    pub value: String,
}

/// A message or class that a search partly forgets.
#[derive(Clone, Debug)]
pub enum Forgotten {
    /// The bodies of a message.
    Message(MessageId),
    /// The state of the class with this name.
    Class(SmolStr),
}

/// A value in a configuration.
#[derive(Clone, Debug)]
pub struct Value {
    /// The typed expression; its spans refer to the file.
    pub expr: Expr,
    /// For each local variable that stands for a location, the location's name.
    pub locations: Vec<(LocalId, SmolStr)>,
    /// The same value in a form for nodes, which have no compiler: an evml expression in which
    /// locations are written as names or as `LOC(name)`. Nodes know neither the library nor
    /// constructors.
    pub text: Text,
}

/// A message that is in flight at the start.
#[derive(Clone, Debug)]
pub struct Initial {
    /// Its destination. `None` in a message file that leaves the choice to the client.
    pub to: Option<String>,
    /// The message with its body. `None` stands for a message without header and body, which no
    /// class recognises.
    pub message: Option<(MessageId, Value)>,
    /// Whether it is signed.
    pub signed: bool,
    /// The range of times at which it arrives, in milliseconds. `None` means at the start.
    pub at: Option<RangeInclusive<u64>>,
    /// Its source location in the file.
    pub span: Span,
}

/// A client, which may send requests at any time.
#[derive(Clone, Debug)]
pub struct Client {
    /// The requests among which it chooses.
    pub requests: Vec<Initial>,
    /// The maximum number of requests that it sends; `None` for any number.
    pub times: Option<u32>,
    /// When its requests arrive in a simulation, in milliseconds, if the file says so.
    pub at: Option<RangeInclusive<u64>>,
}

impl Configuration {
    /// Returns the tokens of the header of `message`, if the specification fixes them, or they
    /// depend only on parameters that are set to token lists.
    pub fn header_tokens(&self, message: &Message) -> Option<Vec<SmolStr>> {
        match &message.header {
            Header::Literal(tokens) => Some(tokens.clone()),
            Header::Computed(expr) => self.evaluate_tokens(expr),
        }
    }

    /// Evaluates `expr` to a list of tokens, if it consists of literals, `++`, `.` and parameters.
    fn evaluate_tokens(&self, expr: &Expr) -> Option<Vec<SmolStr>> {
        match &expr.kind {
            ExprKind::List(parts) => parts.iter().map(as_token).collect(),
            ExprKind::Param(id) => {
                let given = self.parameters.iter().find(|(given, _)| given == id)?;
                self.evaluate_tokens(&given.1.expr)
            }
            ExprKind::Apply(partial, right) => {
                let ExprKind::Apply(operator, left) = &partial.kind else { return None };
                let right = self.evaluate_tokens(right)?;
                let left = match operator.kind {
                    ExprKind::Builtin(Builtin::Append) => self.evaluate_tokens(left)?,
                    ExprKind::Builtin(Builtin::Cons) => vec![as_token(left)?],
                    _ => return None,
                };
                Some([left, right].concat())
            }
            _ => None,
        }
    }
}

/// If `expr` is a token literal, returns the token.
fn as_token(expr: &Expr) -> Option<SmolStr> {
    match &expr.kind {
        ExprKind::Tok(token) => Some(token.clone()),
        _ => None,
    }
}
