//! The text form of the IR. `evc dump --phase ir` prints it. Tests compare it; nothing parses it.
//!
//! # Grammar
//!
//! `x*` means any number of `x`, `x,*` the same separated by commas, and `x?` at most one. A
//! statement or declaration ends at the end of its line. The parts of a declaration and the *block*
//! of a statement are indented deeper than the line above them. Comments are written between `(*`
//! and `*)`.
//!
//! ```text
//! system      = "system" name "from" string ("runs" name)? declaration*
//! declaration = "type" name | "abstype" name "=" type | "data" name "=" (name "of" type)|*
//!             | "parameter" name ":" type
//!             | ("input" | "internal" | "output" | "action") name (``tokens`` | atom) ":" type
//!             | "function" name "(" (name ":" type),* ")" ":" type "=" expr
//!             | "machine" name ("(" var,* ")")? ("yields" type)? "where" expr member*
//! var         = name ":" (type | "(" (name ":" type),* ")")
//! member      = "variable" var "=" expr
//!             | "group" name "of" (name,* | "nothing")
//!             | "on" (name pat | "other") ("when" expr)? ("only" "if" (name "=" expr)&*)? block
//!             | "offering" ("when" expr)? block
//!             | ("only" (name | "offering"),* | "nothing") ("affects" | "sends") name
//! stmt        = "let" pat "=" expr | name ":=" expr | "stop"
//!             | "if" expr block ("else" block)? | "for" pat "in" expr block
//!             | "case" expr ("of" shape block)*
//!             | ("send" | "sign") name atom "to" expr ("after" expr)?
//!             | "perform" expr | "yield" expr
//!             | "spawn" name "(" expr,* ")" ("at" atom)? "in" name
//!             | ("let" name (":" type)? "=")? "step" name ("with" expr)?
//! pat         = "_" | name | "(" pat,* ")"
//! shape       = "inl" pat | "inr" pat | "[]" | pat "." pat | name pat
//! expr        = "let" pat "=" expr "in" expr | "if" expr "then" expr "else" expr
//!             | "case" tight ("of" shape "=>" tight)* | "fn" pat "=>" expr
//!             | "each" pat "in" tight "=>" expr
//!             | ("fold" | "walk") pat "=" tight "for" pat "in" tight "=>" expr
//!             | "foldback" pat "=" tight "for" pat "." pat "in" tight "=>" expr | tight
//! tight       = operators, loosest first: or; &; = <> < > <= >= contains; . ++; + -; * /;
//!               then one of the words below with its argument, or functions with theirs
//! word        = ("!" | "~" | "inl" | "inr" | "isl" | "null" | "bag-elements" | "fault") atom
//!             | ("message" | "signed") name atom
//!             | ("after" | "lazy" | "childless" | "parameter" | "valueless" | "wrong") name
//! atom        = name | literal | "self" | "first" | "authentic" | "hole" | name"("expr,*")"
//!             | "(" expr,* ")" | "[" expr;* "]" | "{" expr;* "}" | "(" atom "/~" ")"
//!             | "(" expr ":" type ")" | "{" (name ":=" expr);* "}" | atom"."name
//! ```
//!
//! A state variable is read as it was before the event; with `after`, as it is after the event.
//! `offering` runs between events, and sends the actions that may happen to `self`. Negative
//! numbers begin with `~`. The opening parenthesis follows the name of a function directly, but not
//! the name of a function value. The machine that is installed at locations is the first one, or
//! the one that `runs` names.
//!
//! # Names
//!
//! Names are those of the specification. A name that is a reserved word or contains other
//! characters is quoted, as in `'first'`. A name refers to a visible local if there is one, else to
//! a state variable, else to a parameter. If the name of a local is taken in its action, the local
//! has a number, as in `epoch.2`; evml names cannot contain `.`, so this cannot clash.
//!
//! # Types
//!
//! An expression states its type only if the context does not determine it: `([] : Int List)`.
//!
//! # Frame conditions
//!
//! `only a, b affects x` says that no other action of the machine changes `x`, and `only a sends m`
//! that no other action sends `m`. These conditions are computed when a system is printed.

mod context;
mod expr;
mod names;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use crate::expr::{Expr, ExprKind, Pat, Shape};
use crate::frames::{self, Frames};
use crate::system::{
    Action, Direction, Function, GroupId, Header, Local, LocalId, Machine, Message, StateVar, Stmt,
    StmtKind, System, Trigger, TypeDef, TypeKind, VarId,
};
use crate::ty::Ty;
use crate::visit;
use names::{name, ty};

/// The stack for the deepest system, in bytes. Only the part that is used takes memory.
const STACK: usize = 1 << 28;

/// Runs something on a stack that suffices for the deepest system.
fn ample<T: Send>(act: impl FnOnce() -> T + Send) -> T {
    evc_base::stack::within(STACK, STACK, |_| act())
}

/// Prints a system.
pub fn print(system: &System) -> String {
    ample(|| whole(system))
}

fn whole(system: &System) -> String {
    let mut out = String::new();
    let title = name(&system.name);
    let file = names::escaped(&system.file, "\"");
    let _ = write!(out, "system {title} from \"{file}\"");
    if system.root.index() > 0 {
        let _ = write!(out, " runs {}", name(&system[system.root].name));
    }
    out.push_str("\n\n");
    system.types.iter().for_each(|def| type_text(def, &mut out));
    if !system.types.is_empty() {
        out.push('\n');
    }
    for param in &system.params {
        let _ = writeln!(out, "parameter {} : {}", name(&param.name), ty(&param.ty));
    }
    out.push('\n');
    for message in &system.messages {
        let header = header(system, message);
        let body = ty(&message.ty);
        let _ = writeln!(out, "{} {} {header} : {body}", direction(message), name(&message.name));
    }
    for function in &system.functions {
        out.push('\n');
        function_text(system, function, &mut out);
    }
    for machine in &system.machines {
        out.push('\n');
        machine_text(system, machine, &mut out);
    }
    out
}

/// Prints the initial value of a variable, followed by `functions`.
pub(crate) fn definition(
    system: &System,
    machine: &Machine,
    init: &Expr,
    functions: &[&Function],
) -> String {
    ample(|| {
        let printer = Printer::new(system, Some(machine), &machine.locals, &[(init, true)]);
        let mut out = printer.expr(init);
        functions.iter().for_each(|function| function_text(system, function, &mut out));
        out
    })
}

fn type_text(def: &TypeDef, out: &mut String) {
    let declared = names::type_name(&def.name);
    let _ = match &def.kind {
        TypeKind::Parameter => writeln!(out, "type {declared}"),
        TypeKind::Abstract(kind) => writeln!(out, "abstype {declared} = {}", ty(kind)),
        TypeKind::Data(constructors) => {
            let all = constructors.iter();
            let all = all.map(|(tag, part)| format!("{} of {}", name(tag), ty(part)));
            writeln!(out, "data {declared} = {}", all.collect::<Vec<_>>().join(" | "))
        }
    };
}

/// The keyword that declares a message.
fn direction(message: &Message) -> &'static str {
    match message.direction {
        Direction::Input => "input",
        Direction::Internal => "internal",
        Direction::Output => "output",
        Direction::Action if message.has_range => "timer",
        Direction::Action if message.is_deadline => "deadline",
        Direction::Action => "action",
    }
}

fn header(system: &System, message: &Message) -> String {
    match &message.header {
        Header::Literal(tokens) => {
            let tokens: Vec<_> = tokens.iter().map(|token| names::escaped(token, "` ")).collect();
            format!("``{}``", tokens.join(" "))
        }
        Header::Computed(expr) => Printer::new(system, None, &[], &[(expr, true)]).atom(expr),
    }
}

fn function_text(system: &System, function: &Function, out: &mut String) {
    let printer = Printer::new(system, None, &function.locals, &context::of_function(function));
    let params = function.locals.iter().take(function.params).zip(&printer.names);
    let params: Vec<_> =
        params.map(|(local, name)| format!("{name} : {}", ty(&local.ty))).collect();
    let declared = names::function(&function.name);
    let result = ty(&function.body.ty);
    let _ = writeln!(out, "function {declared}({}) : {result} =", params.join(", "));
    let _ = writeln!(out, "  {}", printer.expr(&function.body));
}

fn machine_text(system: &System, machine: &Machine, out: &mut String) {
    let all = context::of_machine(machine);
    let closed = Printer::new(system, Some(machine), &machine.locals, &all);
    let args = machine.vars.iter().take(machine.arguments());
    let args: Vec<_> = args.map(variable).collect();
    let _ = write!(out, "machine {}", name(&machine.name));
    if !args.is_empty() {
        let _ = write!(out, " ({})", args.join(", "));
    }
    if let Some(yields) = &machine.yields {
        let _ = write!(out, " yields {}", ty(yields));
    }
    let _ = writeln!(out, " where {}", closed.expr(&machine.placement));
    for var in &machine.vars {
        let Some(init) = &var.init else { continue };
        let _ = writeln!(out, "  variable {} = {}", variable(var), closed.expr(init));
    }
    for group in &machine.groups {
        let machines: Vec<_> =
            group.machines.iter().map(|id| names::unless("nothing", &system[*id].name)).collect();
        let machines = if machines.is_empty() { "nothing".to_owned() } else { machines.join(", ") };
        let _ = writeln!(out, "  group {} of {machines}", name(&group.name));
    }
    for action in &machine.actions {
        out.push('\n');
        let all = context::of_action(action);
        Printer::new(system, Some(machine), &action.locals, &all).action(action, out);
    }
    out.push('\n');
    frames_text(system, machine, out);
}

/// A state variable with its type, perhaps with names of its components.
fn variable(var: &StateVar) -> String {
    let label = name(&var.name);
    match &var.ty {
        Ty::Tuple(types) if !var.fields.is_empty() => {
            let fields = var.fields.iter().zip(types.iter());
            let fields: Vec<_> =
                fields.map(|(field, part)| format!("{} : {}", name(field), ty(part))).collect();
            format!("{label} : ({})", fields.join(", "))
        }
        whole => format!("{label} : {}", ty(whole)),
    }
}

fn frames_text(system: &System, machine: &Machine, out: &mut String) {
    let list = |triggers: &[Trigger]| {
        let names: Vec<_> = triggers.iter().map(|by| trigger(system, *by)).collect();
        names.join(", ")
    };
    let Frames { affects, sends } = frames::frames(machine);
    for (var, triggers) in affects {
        let name = name(&machine[var].name);
        let _ = match triggers.is_empty() {
            true => writeln!(out, "  nothing affects {name}"),
            false => writeln!(out, "  only {} affects {name}", list(&triggers)),
        };
    }
    for (message, triggers) in sends {
        let _ = writeln!(out, "  only {} sends {}", list(&triggers), name(&system[message].name));
    }
}

/// The name of a trigger in a frame condition.
fn trigger(system: &System, trigger: Trigger) -> String {
    match trigger {
        Trigger::Receive(message) => names::unless("other", &system[message].name),
        Trigger::Other => "other".to_owned(),
        Trigger::Offer => "offering".to_owned(),
    }
}

fn numbered(stem: String, number: u32) -> String {
    if number < 2 { stem } else { format!("{stem}.{number}") }
}

/// The names of locals, with numbers that distinguish them from each other and from the names in
/// `taken`.
fn distinct(locals: &[Local], taken: &BTreeSet<&str>) -> Vec<(String, u32)> {
    let mut next: BTreeMap<&str, u32> = taken.iter().map(|name| (*name, 2)).collect();
    let mut names = Vec::with_capacity(locals.len());
    for local in locals {
        let number = next.entry(&local.name).or_insert(1);
        names.push((local.name.to_string(), *number));
        *number += 1;
    }
    names
}

/// Prints expressions and statements in the scope of some locals.
struct Printer<'a> {
    system: &'a System,
    /// The enclosing machine, unless this is a function.
    machine: Option<&'a Machine>,
    locals: &'a [Local],
    names: Vec<String>,
    /// The addresses of the expressions that must state their types.
    typed: BTreeSet<usize>,
}

impl<'a> Printer<'a> {
    /// Creates a printer for these expressions, each with whether the context determines its type.
    fn new(
        system: &'a System,
        machine: Option<&'a Machine>,
        locals: &'a [Local],
        all: &[(&Expr, bool)],
    ) -> Self {
        let typed = context::Typed::of(system, all.iter().copied()).places;
        let taken = taken(system, machine, all.iter().map(|(expr, _)| *expr));
        let names = distinct(locals, &taken).into_iter();
        let names = names.map(|(stem, number)| numbered(name(&stem), number)).collect();
        Self { system, machine, locals, names, typed }
    }

    fn action(&self, action: &Action, out: &mut String) {
        let Some(machine) = self.machine else { return };
        let event = trigger(self.system, action.trigger);
        let _ = match action.trigger {
            Trigger::Receive(_) => write!(out, "  on {event} {}", self.pat(&action.pattern)),
            Trigger::Other => write!(out, "  on {event}"),
            Trigger::Offer => write!(out, "  {event}"),
        };
        if let Some(guard) = &action.guard {
            let _ = write!(out, " when {}", self.expr(guard));
        }
        let keys = action
            .key
            .iter()
            .map(|(arg, value)| format!("{} = {}", name(&machine[*arg].name), self.operand(value)));
        let keys: Vec<_> = keys.collect();
        if !keys.is_empty() {
            let _ = write!(out, " only if {}", keys.join(" & "));
        }
        out.push('\n');
        self.block(&action.body, 2, out);
    }

    fn block(&self, block: &[Stmt], depth: usize, out: &mut String) {
        for stmt in block {
            let indent = "  ".repeat(depth);
            match &stmt.kind {
                StmtKind::If(condition, yes, no) => {
                    let _ = writeln!(out, "{indent}if {}", self.expr(condition));
                    self.block(yes, depth + 1, out);
                    if !no.is_empty() {
                        let _ = writeln!(out, "{indent}else");
                        self.block(no, depth + 1, out);
                    }
                }
                StmtKind::Case(value, arms) => {
                    let _ = writeln!(out, "{indent}case {}", self.expr(value));
                    for (shape, block) in arms {
                        let _ = writeln!(out, "{indent}of {}", self.shape(shape));
                        self.block(block, depth + 1, out);
                    }
                }
                StmtKind::For(pat, bag, block) => {
                    let pat = self.pat(pat);
                    let bag = self.expr(bag);
                    let _ = writeln!(out, "{indent}for {pat} in {bag}");
                    self.block(block, depth + 1, out);
                }
                _ => {
                    let _ = writeln!(out, "{indent}{}", self.simple(stmt));
                }
            }
        }
    }

    /// A statement that takes one line.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn simple(&self, stmt: &Stmt) -> String {
        let var = |id: VarId| self.machine.map_or(String::new(), |machine| name(&machine[id].name));
        let group_name =
            |id: GroupId| self.machine.map_or(String::new(), |machine| name(&machine[id].name));
        match &stmt.kind {
            StmtKind::Let(pat, value) => format!("let {} = {}", self.pat(pat), self.expr(value)),
            StmtKind::Set(id, value) => format!("{} := {}", var(*id), self.expr(value)),
            StmtKind::Send { delay, to, message, body, signed } => {
                let word = if *signed { "sign" } else { "send" };
                let name = name(&self.system[*message].name);
                let to = self.expr(to);
                let body = self.atom(body);
                let delay = delay.as_ref().map(|delay| format!(" after {}", self.expr(delay)));
                format!("{word} {name} {body} to {to}{}", delay.unwrap_or_default())
            }
            StmtKind::Perform(instruction) => format!("perform {}", self.expr(instruction)),
            StmtKind::Yield(value) => format!("yield {}", self.expr(value)),
            StmtKind::Spawn { group, machine, at, args } => {
                let args: Vec<_> = args.iter().map(|arg| self.expr(arg)).collect();
                let name = name(&self.system[*machine].name);
                let at = at.as_ref().map(|at| format!(" at {}", self.atom(at)));
                let args = args.join(", ");
                let at = at.unwrap_or_default();
                format!("spawn {name} ({args}){at} in {}", group_name(*group))
            }
            StmtKind::Step { group, message, into } => {
                let into = into.map(|id| format!("let {} = ", self.result(*group, id)));
                let message = message.as_ref().map(|msg| format!(" with {}", self.expr(msg)));
                let into = into.unwrap_or_default();
                let message = message.unwrap_or_default();
                format!("{into}step {}{message}", group_name(*group))
            }
            StmtKind::Stop => "stop".to_owned(),
            StmtKind::InPlace(change) => change.unexpected(),
            StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => String::new(),
        }
    }

    /// The local for the values that a group yields, with its type if the group has no machines
    /// that determine it.
    fn result(&self, group: GroupId, id: LocalId) -> String {
        let text = self.local(id.index());
        let empty = self.machine.is_some_and(|machine| machine[group].machines.is_empty());
        match self.locals.get(id.index()) {
            Some(local) if empty => format!("{text} : {}", ty(&local.ty)),
            _ => text,
        }
    }

    fn pat(&self, pat: &Pat) -> String {
        match pat {
            Pat::Wild => "_".to_owned(),
            Pat::Local(id) => self.local(id.index()),
            Pat::Tuple(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.pat(part)).collect();
                format!("({})", parts.join(", "))
            }
        }
    }

    fn shape(&self, shape: &Shape) -> String {
        match shape {
            Shape::Inl(pat) => format!("inl {}", self.pat(pat)),
            Shape::Inr(pat) => format!("inr {}", self.pat(pat)),
            Shape::Nil => "[]".to_owned(),
            Shape::Cons(head, tail) => format!("{} . {}", self.pat(head), self.pat(tail)),
            Shape::Data(tag, pat) => format!("{} {}", name(tag), self.pat(pat)),
        }
    }

    fn local(&self, index: usize) -> String {
        self.names.get(index).cloned().unwrap_or_default()
    }
}

/// The names that locals may not have: those of constructors, and those of the state variables and
/// parameters that the expressions read.
fn taken<'a, 'e>(
    system: &'a System,
    machine: Option<&'a Machine>,
    all: impl Iterator<Item = &'e Expr>,
) -> BTreeSet<&'a str> {
    let data = system.types.iter().map(|def| match &def.kind {
        TypeKind::Data(constructors) => &constructors[..],
        TypeKind::Parameter | TypeKind::Abstract(_) => &[],
    });
    let mut taken: BTreeSet<&str> = data.flatten().map(|(name, _)| name.as_str()).collect();
    let mut see = |part: &Expr| match (&part.kind, machine) {
        (ExprKind::When(id), Some(machine)) => taken.extend([machine[*id].name.as_str()]),
        (ExprKind::Param(id), _) => taken.extend([system[*id].name.as_str()]),
        _ => {}
    };
    all.for_each(|expr| visit::each(expr, &mut see));
    taken
}
