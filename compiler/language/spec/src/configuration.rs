//! Configurations, after they were checked against their specification.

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

pub use write::{UNRECOGNISED, key, string};

/// A configuration as engines need it. It is complete only if no diagnostic is an error.
#[derive(Clone, Debug)]
pub struct Configuration {
    /// Its file.
    pub file: FileId,
    /// The specification's tree, in which type parameters are replaced by the given types. It also
    /// contains the locals and types of the values: ids in values refer to this tree.
    pub hir: Hir,
    /// Whether every node starts with an event of header ``` ``evc boot`` ```.
    pub boot: bool,
    /// Whether a node may restart with an empty state.
    pub restart: bool,
    /// Whether external locations may send only inputs; `None` if the file does not say.
    pub only_inputs: Option<bool>,
    /// The parts of an older version's state that may be lost.
    pub drop: Vec<String>,
    /// The locations that nodes refuse for good.
    pub retired: Vec<String>,
    /// The patterns of the names of guests, which only nodes know.
    pub guests: Vec<String>,
    /// The locations.
    pub places: Places,
    /// The values of the type parameters, in the order of the file.
    pub types: Vec<(TypeDefId, TyId)>,
    /// The values of the parameters, in the order of the file; each value may use earlier
    /// parameters. They are followed by defaults for what the file omits: deciders, and
    /// implementations of sets and maps.
    pub parameters: Vec<(ParamId, Value)>,
    /// The overrides with which the file was read. Another reading of the file needs them, too.
    pub overrides: Vec<Override>,
    /// The initial messages, in the order of the file.
    pub messages: Vec<Initial>,
    /// The clients, in the order of the file.
    pub clients: Vec<Client>,
    /// The table `[environment]`.
    pub environment: Failures,
    /// The table `[tls]`. Without it, connections are not encrypted.
    pub tls: Option<Tls>,
    /// The path of the private keys, if the file sets it.
    pub keys: Option<String>,
    /// The table `[verify]`, which bounds the search of `evc verify`.
    pub verify: Verify,
    /// For each message that `evc verify` filters, the predicate that its body must satisfy.
    pub only: Vec<(MessageId, Value)>,
    /// For each message and class that `evc verify` partly forgets, the function that maps a value
    /// to its rounds and to the other data that the search keeps.
    pub forget: Vec<(Forgotten, Value)>,
    /// The verdicts that `evc verify` has to reach. The names of their claims are not checked here.
    pub suite: Suite,
}

/// A value for a parameter that takes the place of the one in the file.
#[derive(Clone, Debug)]
pub struct Override {
    /// The name of the parameter.
    pub name: String,
    /// The value or the type, as evml text.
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
    /// The same value for a node, which has no compiler: an evml expression in which locations are
    /// written as names or as `LOC(name)`. Nodes know neither the library nor constructors.
    pub text: Text,
}

/// A message that is in flight at the start.
#[derive(Clone, Debug)]
pub struct Initial {
    /// Its destination. `None` in a message file that leaves the choice to the client.
    pub to: Option<String>,
    /// The message with its body. `None` is a message without header and body, which no class
    /// recognises.
    pub message: Option<(MessageId, Value)>,
    /// Whether it is signed.
    pub signed: bool,
    /// When it arrives, in milliseconds, if not at the start.
    pub at: Option<RangeInclusive<u64>>,
    /// Its place in the file.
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
    /// The header of a message, if it is determined by the text, or by parameters that are set to
    /// token lists.
    pub fn tokens_of(&self, message: &Message) -> Option<Vec<SmolStr>> {
        match &message.header {
            Header::Literal(tokens) => Some(tokens.clone()),
            Header::Computed(expr) => self.tokens(expr),
        }
    }

    /// The token list that an expression denotes, if it consists of literals, `++`, `.` and
    /// parameters.
    fn tokens(&self, expr: &Expr) -> Option<Vec<SmolStr>> {
        match &expr.kind {
            ExprKind::List(parts) => parts.iter().map(token).collect(),
            ExprKind::Param(id) => {
                let given = self.parameters.iter().find(|(given, _)| given == id)?;
                self.tokens(&given.1.expr)
            }
            ExprKind::Apply(partial, right) => {
                let ExprKind::Apply(operator, left) = &partial.kind else { return None };
                let right = self.tokens(right)?;
                let left = match operator.kind {
                    ExprKind::Builtin(Builtin::Append) => self.tokens(left)?,
                    ExprKind::Builtin(Builtin::Cons) => vec![token(left)?],
                    _ => return None,
                };
                Some([left, right].concat())
            }
            _ => None,
        }
    }
}

/// The token that an expression denotes.
fn token(expr: &Expr) -> Option<SmolStr> {
    match &expr.kind {
        ExprKind::Tok(token) => Some(token.clone()),
        _ => None,
    }
}
