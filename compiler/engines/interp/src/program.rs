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
use crate::execution::open::{guard_parameter, scan_contents};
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
    /// Computing the header of a message from parameters has failed.
    Header {
        /// The message's name.
        message: String,
        /// The run-time error.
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
    /// Compiles `system`. `params` contains a value for each parameter, in order. `sources` are the
    /// source files to which the system's spans refer.
    ///
    /// # Errors
    /// The first parameter without a value of its type, or an error in headers that depend on
    /// parameters.
    pub fn new(system: &System, params: Vec<Value>, sources: &SourceMap) -> Result<Self, Unusable> {
        Self::compile(system, params, sources, None)
    }

    /// Compiles `system` like [`Program::new`], and also records which
    /// [branches](Program::branches) its processes take.
    ///
    /// # Errors
    /// As [`Program::new`].
    pub fn with_coverage(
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
            let value = params.get(index).and_then(|value| types.coerce_to_type(value, &param.ty));
            let expected = param.ty.to_string();
            value.ok_or_else(|| Unusable::IllTyped { param: param.name.to_string(), expected })
        });
        let params = fitted.collect::<Result<Vec<_>, _>>()?;
        let compiler = Compiler::new(sources, &types, Recursion::analyse(&system.functions));
        let compiler = compiler.with_coverage(branches.clone());
        let functions = (0..).map(ir::FunctionId).zip(&system.functions);
        let functions = functions.map(|(id, function)| compiler.compile_function(id, function));
        let compiled = Compiled {
            guarded: params.iter().cloned().map(guard_parameter).collect(),
            plan: compiler
                .compile_plan(system)
                .map(|plan| Plan { opens: supports_open_parts(&params), ..plan }),
            params,
            headers: Vec::new(),
            by_header: BTreeMap::new(),
            functions: functions.collect(),
            kinds: system
                .machines
                .iter()
                .map(|machine| compile_machine_kind(system, machine, &compiler))
                .collect(),
            root: system.root.index(),
            asks_first: tests_first_event(&system[system.root]),
            stored: None,
        };
        let (headers, compiled) = compute_headers(system, &compiler, compiled)?;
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

    /// Returns the program with support for saving and restoring the states of its processes.
    /// `system` and `sources` must be the ones that it was compiled from.
    ///
    /// # Panics
    /// If there is already a process or another copy of the program.
    pub fn with_storage(self, system: &System, sources: &SourceMap) -> Self {
        let compiled = self.compiled.into_inner().expect("the program is new");
        let compiled = Compiled { stored: Some(Stored::new(system, sources)), ..compiled };
        Self { messages: self.messages, compiled: Fixed::new(compiled), branches: self.branches }
    }

    /// Adds storage like [`Self::with_storage`], in the encoding of a program whose Rust types have
    /// these `labels`. Returns `None` unless all these types are [payloads](evc_runtime::payload).
    ///
    /// # Panics
    /// As [`Self::with_storage`].
    pub fn with_storage_as(
        self,
        system: &System,
        sources: &SourceMap,
        labels: &str,
    ) -> Option<Self> {
        let mut stored = Stored::new(system, sources);
        stored.types =
            Some(stored.types.with_rust_types(system, labels)).filter(Types::has_only_payloads)?;
        let compiled = self.compiled.into_inner().expect("the program is new");
        let compiled = Fixed::new(Compiled { stored: Some(stored), ..compiled });
        let messages = self.messages.with_rust_types(system, labels, TypeNames::default());
        Some(Self { messages, compiled, branches: self.branches })
    }

    /// Checks the constraints of the parameters, and the assumptions about them. `system` and
    /// `sources` must be the ones that the program was compiled from.
    ///
    /// # Errors
    /// A message that names the first one that is false.
    pub fn check_constraints(&self, system: &System, sources: &SourceMap) -> Result<(), String> {
        let types = Types::new(system);
        let compiler = Compiler::new(sources, &types, Recursion::analyse(&system.functions));
        system.constraints.iter().try_for_each(|ir::Constraint { what, holds, span }| {
            let holds = eval_constant_code(&self.compiled, &compiler.compile_expr(holds));
            let file = &sources.source(span.file).name;
            let what = format!("{what} (`{file}:{}`)", sources.position(*span).line);
            evc_runtime::parameter::require(&what, holds.map(|holds| holds == Value::Bool(true)))
        })
    }

    /// The branches that its processes have taken, if it counts them.
    pub fn branches(&self) -> Option<&Branches> {
        self.branches.as_ref()
    }

    /// Returns whether `self` and `other` share the same compiled code, rather than merely being
    /// equal.
    pub fn is_same_program(&self, other: &Self) -> bool {
        std::ptr::eq(&*self.compiled, &*other.compiled)
    }

    /// The system's messages.
    pub fn schema(&self) -> Messages {
        self.messages.clone()
    }

    /// Creates the process at `loc`, or returns `None` if the specification places none there.
    ///
    /// # Errors
    /// If the placement, the initial state or the offered actions fail to evaluate.
    pub fn at(&self, loc: Loc) -> Result<Option<Machine>, Fault> {
        Machine::at(&self.compiled, loc)
    }
}

/// Returns whether code can run with open parts. That requires every function in `params` to be a
/// parameter itself, because only those are guarded.
fn supports_open_parts(params: &[Value]) -> bool {
    let is_guarded = |value: &Value| matches!(value, Value::Function(_));
    params.iter().all(|value| is_guarded(value) || !scan_contents(value).has_function)
}

/// Returns the header of each message, evaluating the headers that depend on parameters. Also hands
/// `compiled` back.
fn compute_headers(
    system: &System,
    compiler: &Compiler<'_>,
    compiled: Compiled,
) -> Result<(Vec<Header>, Compiled), Unusable> {
    let compiled = Fixed::new(compiled);
    let mut headers = Vec::new();
    for message in &system.messages {
        let header = match &message.header {
            Declared::Literal(tokens) => Ok(Header::new(tokens.iter().map(|token| &**token))),
            Declared::Computed(expr) => eval_constant_code(&compiled, &compiler.compile_expr(expr))
                .map(|value| {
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
fn eval_constant_code(compiled: &Fixed<Compiled>, code: &Code<Value>) -> Result<Value, Fault> {
    let mut pool = Pool::default();
    let nothing = Message { index: None, body: Value::Unit, authentic: false };
    let event = Event::new(compiled, &nothing, false);
    // A header does not depend on a location.
    let scratch = pool.take(0, 0);
    code(&mut Frame::without_effects(event, Loc::new("nowhere"), &[], scratch, &mut pool))
}

/// Compiles the placement, variables, groups and actions of `machine`.
fn compile_machine_kind(
    system: &System,
    machine: &evc_ir::Machine,
    compiler: &Compiler<'_>,
) -> Kind {
    let mut actions: Vec<_> = system.messages.iter().map(|_| None).collect();
    let mut other = None;
    let mut offers = None;
    for action in &machine.actions {
        let compiled = compiler.compile_action(action);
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
    let vars = vars.map(|var| {
        (var.name.to_string(), var.init.as_ref().map(|init| compiler.compile_expr(init)))
    });
    let groups = machine.groups.iter().map(|group| GroupKind {
        name: group.name.to_string(),
        kinds: group.machines.iter().map(|id| id.index()).collect(),
        indexes: required_indexes(system, group),
    });
    Kind {
        name: machine.name.to_string(),
        locals: machine.locals.len(),
        placement: compiler.compile_bool(&machine.placement),
        vars: vars.collect(),
        groups: groups.collect(),
        actions,
        other,
        offers,
    }
}

/// Returns the distinct indexes that `group` needs, each as a machine kind and the arguments that
/// form the key.
fn required_indexes(system: &System, group: &evc_ir::Group) -> Vec<(usize, Vec<usize>)> {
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
fn tests_first_event(machine: &ir::Machine) -> bool {
    let mut asks = false;
    for action in &machine.actions {
        let mut see = |part: &ir::Expr| asks |= part.kind == ir::ExprKind::First;
        if let Some(guard) = &action.guard {
            ir::visit::each_subexpr(guard, &mut see);
        }
        ir::visit::each_expr(&action.body, &mut see);
    }
    asks
}
