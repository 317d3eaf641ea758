//! Compiles a system with values for its parameters.

use std::collections::BTreeMap;

use evc_base::SourceMap;
use evc_ir::recursion::Recursion;
use evc_ir::{self as ir, Header as Declared, System, Trigger, VarId};
use evc_runtime::dynamic::Message;
use evc_runtime::rust_type::TypeNames;
use evc_runtime::{Fault, Fixed, Header, Loc, Tok, Value};

use crate::branches::Branches;
use crate::compile::Compiler;
use crate::execution::compiled::{Compiled, GroupKind, Kind};
use crate::execution::open::{contents, guarded};
use crate::execution::plan::Plan;
use crate::execution::{Code, Event, Frame, Pool};
use crate::machine::Machine;
use crate::schema::Messages;
use crate::stored::Stored;
use crate::typed::Types;

/// Why a system cannot run with these parameters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unusable {
    /// A parameter has no value, or one of another type.
    IllTyped {
        /// The parameter's name.
        param: String,
        /// Its type, as evml text.
        expected: String,
    },
    /// Computing the header of a message from parameters has faulted.
    Header {
        /// The message's name.
        message: String,
        /// The fault.
        fault: Fault,
    },
    /// Two messages have the same header, so receivers could not distinguish them.
    SameHeader {
        /// Their names.
        messages: [String; 2],
        /// The header.
        header: Header,
    },
}

impl std::fmt::Display for Unusable {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::IllTyped { param, expected } => {
                write!(f, "the value of parameter `{param}` is not of type `{expected}`")
            }
            Self::Header { message, fault } => {
                write!(f, "the header of the message `{message}` cannot be computed: {fault}")
            }
            Self::SameHeader { messages: [one, other], header } => {
                write!(f, "the messages `{one}` and `{other}` have the same header {header:?}")
            }
        }
    }
}

impl std::error::Error for Unusable {}

/// A compiled system.
#[derive(Clone, Debug)]
pub struct Program {
    messages: Messages,
    pub(crate) compiled: Fixed<Compiled>,
    branches: Option<Branches>,
}

impl Program {
    /// Compiles a system. `params` contains a value for each parameter, in order; `sources` are the
    /// texts to which the system's source locations refer.
    ///
    /// # Errors
    /// The first parameter without a value of its type, or an error in headers that depend on
    /// parameters.
    pub fn new(system: &System, params: Vec<Value>, sources: &SourceMap) -> Result<Self, Unusable> {
        Self::compile(system, params, sources, None)
    }

    /// Like [`Program::new`], for a program that counts its [branches](Program::branches).
    ///
    /// # Errors
    /// As [`Program::new`].
    pub fn counting(
        system: &System,
        params: Vec<Value>,
        sources: &SourceMap,
    ) -> Result<Self, Unusable> {
        Self::compile(system, params, sources, Some(Branches::default()))
    }

    fn compile(
        system: &System,
        params: Vec<Value>,
        sources: &SourceMap,
        branches: Option<Branches>,
    ) -> Result<Self, Unusable> {
        let types = Types::new(system);
        let fitted = system.params.iter().enumerate().map(|(index, param)| {
            let value = params.get(index).and_then(|value| types.fitted(value, &param.ty));
            let expected = param.ty.to_string();
            value.ok_or_else(|| Unusable::IllTyped { param: param.name.to_string(), expected })
        });
        let params = fitted.collect::<Result<Vec<_>, _>>()?;
        let compiler = Compiler::new(sources, &types, Recursion::of(&system.functions));
        let compiler = compiler.counting(branches.clone());
        let functions = (0..).map(ir::FunctionId).zip(&system.functions);
        let functions = functions.map(|(id, function)| compiler.function(id, function));
        let compiled = Compiled {
            guarded: params.iter().cloned().map(guarded).collect(),
            plan: compiler.plan(system).map(|plan| Plan { opens: opens(&params), ..plan }),
            params,
            headers: Vec::new(),
            by_header: BTreeMap::new(),
            functions: functions.collect(),
            kinds: system.machines.iter().map(|machine| kind(system, machine, &compiler)).collect(),
            root: system.root.index(),
            asks_first: asks_first(&system[system.root]),
            stored: None,
        };
        let (headers, compiled) = headers(system, &compiler, compiled)?;
        let mut by_header = BTreeMap::new();
        for (index, header) in headers.iter().enumerate() {
            if let Some(other) = by_header.insert(header.clone(), index as u32) {
                let name = |index: usize| system.messages.get(index).map(|m| m.name.to_string());
                let names = [name(other as usize), name(index)].map(Option::unwrap_or_default);
                return Err(Unusable::SameHeader { messages: names, header: header.clone() });
            }
        }
        let messages = Messages::new(system, &headers, types);
        let compiled = Fixed::new(Compiled { headers, by_header, ..compiled });
        Ok(Self { messages, compiled, branches })
    }

    /// The same program, with processes whose states can be stored. `system` and
    /// `sources` are those that it was compiled from.
    ///
    /// # Panics
    /// If there is already a process or another copy of the program.
    pub fn stored(self, system: &System, sources: &SourceMap) -> Self {
        let compiled = self.compiled.into_inner().expect("the program is new");
        let compiled = Compiled { stored: Some(Stored::new(system, sources)), ..compiled };
        Self { messages: self.messages, compiled: Fixed::new(compiled), branches: self.branches }
    }

    /// Like [`Self::stored`], with the bytes of a program that has Rust types with these labels;
    /// `None` unless all of them are [payloads](evc_runtime::payload).
    ///
    /// # Panics
    /// As [`Self::stored`].
    pub fn stored_as(self, system: &System, sources: &SourceMap, labels: &str) -> Option<Self> {
        let mut stored = Stored::new(system, sources);
        stored.types =
            Some(stored.types.in_rust(system, labels)).filter(Types::has_only_payloads)?;
        let compiled = self.compiled.into_inner().expect("the program is new");
        let compiled = Fixed::new(Compiled { stored: Some(stored), ..compiled });
        let messages = self.messages.with_rust_types(system, labels, TypeNames::default());
        Some(Self { messages, compiled, branches: self.branches })
    }

    /// The branches that its processes have taken, if it counts them.
    pub fn branches(&self) -> Option<&Branches> {
        self.branches.as_ref()
    }

    /// Whether both are one program, not only equal ones.
    pub fn is(&self, other: &Self) -> bool {
        std::ptr::eq(&*self.compiled, &*other.compiled)
    }

    /// The system's messages.
    pub fn schema(&self) -> Messages {
        self.messages.clone()
    }

    /// The process for a location; `None` where the specification puts none.
    ///
    /// # Errors
    /// A fault in the placement, the initial state or the actions that it offers.
    pub fn at(&self, loc: Loc) -> Result<Option<Machine>, Fault> {
        Machine::at(&self.compiled, loc)
    }
}

/// Whether code can run with open parts: all functions among the parameters are guarded.
fn opens(params: &[Value]) -> bool {
    let is_guarded = |value: &Value| matches!(value, Value::Function(_));
    params.iter().all(|value| is_guarded(value) || !contents(value).has_function)
}

/// The headers of the messages, computed if they depend on parameters.
fn headers(
    system: &System,
    compiler: &Compiler<'_>,
    compiled: Compiled,
) -> Result<(Vec<Header>, Compiled), Unusable> {
    let compiled = Fixed::new(compiled);
    let mut headers = Vec::new();
    for message in &system.messages {
        let header = match &message.header {
            Declared::Literal(tokens) => Ok(Header::new(tokens.iter().map(|token| &**token))),
            Declared::Computed(expr) => evaluated(&compiled, &compiler.expr(expr)).map(|value| {
                let Value::List(tokens) = value else { return Header::new([]) };
                let text = |token: &Value| match token {
                    Value::Tok(token) => token.clone(),
                    _ => Tok::new(""),
                };
                let tokens: Vec<Tok> = tokens.iter().map(text).collect();
                Header::new(tokens.iter().map(Tok::as_str))
            }),
        };
        headers.push(
            header
                .map_err(|fault| Unusable::Header { message: message.name.to_string(), fault })?,
        );
    }
    // There is no other reference, because the evaluated code stores none.
    let compiled = compiled.into_inner().expect("nothing that was computed keeps the system");
    Ok((headers, compiled))
}

/// Evaluates code that depends only on parameters.
fn evaluated(compiled: &Fixed<Compiled>, code: &Code<Value>) -> Result<Value, Fault> {
    let mut pool = Pool::default();
    let nothing = Message { index: None, body: Value::Unit, authentic: false };
    let event = Event::new(compiled, &nothing, false);
    // A header does not depend on a location.
    let scratch = pool.take(0, 0);
    code(&mut Frame::closed(event, Loc::new("nowhere"), &[], scratch, &mut pool))
}

fn kind(system: &System, machine: &evc_ir::Machine, compiler: &Compiler<'_>) -> Kind {
    let mut actions: Vec<_> = system.messages.iter().map(|_| None).collect();
    let mut other = None;
    let mut offers = None;
    for action in &machine.actions {
        let compiled = compiler.action(action);
        match action.trigger {
            Trigger::Receive(id) => {
                if let Some(slot) = actions.get_mut(id.index()) {
                    *slot = Some(compiled);
                }
            }
            Trigger::Other => other = Some(compiled),
            Trigger::Offer => offers = Some(compiled),
        }
    }
    let vars = machine.vars.iter();
    let vars =
        vars.map(|var| (var.name.to_string(), var.init.as_ref().map(|init| compiler.expr(init))));
    let groups = machine.groups.iter().map(|group| GroupKind {
        name: group.name.to_string(),
        kinds: group.machines.iter().map(|id| id.index()).collect(),
        indexes: indexes(system, group),
    });
    Kind {
        name: machine.name.to_string(),
        locals: machine.locals.len(),
        placement: compiler.test(&machine.placement),
        vars: vars.collect(),
        groups: groups.collect(),
        actions,
        other,
        offers,
    }
}

/// The keys by which the machines of a group are looked up.
fn indexes(system: &System, group: &evc_ir::Group) -> Vec<(usize, Vec<usize>)> {
    let mut found = Vec::new();
    for id in &group.machines {
        for action in &system[*id].actions {
            let args: Vec<usize> =
                action.key.iter().map(|(arg, _): &(VarId, _)| arg.index()).collect();
            if !args.is_empty() && !found.contains(&(id.index(), args.clone())) {
                found.push((id.index(), args));
            }
        }
    }
    found
}

/// Whether any action of a machine tests for the first event.
fn asks_first(machine: &ir::Machine) -> bool {
    let mut asks = false;
    for action in &machine.actions {
        let mut see = |part: &ir::Expr| asks |= part.kind == ir::ExprKind::First;
        action.guard.iter().for_each(|guard| ir::visit::each(guard, &mut see));
        ir::visit::each_expr(&action.body, &mut see);
    }
    asks
}
