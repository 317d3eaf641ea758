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
use names::{format_name, format_type};

/// The stack size in bytes that suffices to print the most deeply nested system. Only the part that
/// is used takes memory.
const STACK: usize = 1 << 28;

/// Runs `act` on a stack that is large enough for the most deeply nested system.
fn with_large_stack<T: Send>(act: impl FnOnce() -> T + Send) -> T {
    evc_base::stack::within(STACK, STACK, |_| act())
}

/// Returns `system` in the text form of the IR.
pub fn print_system(system: &System) -> String {
    with_large_stack(|| format_system(system))
}

/// Formats all declarations of `system`, on the current stack.
fn format_system(system: &System) -> String {
    let mut out = String::new();
    let title = format_name(&system.name);
    let file = names::escape_text(&system.file, "\"");
    let _ = write!(out, "system {title} from \"{file}\"");
    if system.root.index() > 0 {
        let _ = write!(out, " runs {}", format_name(&system[system.root].name));
    }
    out.push_str("\n\n");
    for def in &system.types {
        write_type_def(def, &mut out);
    }
    if !system.types.is_empty() {
        out.push('\n');
    }
    for param in &system.params {
        let _ =
            writeln!(out, "parameter {} : {}", format_name(&param.name), format_type(&param.ty));
    }
    out.push('\n');
    for message in &system.messages {
        let header = format_header(system, message);
        let body = format_type(&message.ty);
        let _ = writeln!(
            out,
            "{} {} {header} : {body}",
            message_keyword(message),
            format_name(&message.name)
        );
    }
    for function in &system.functions {
        out.push('\n');
        write_function(system, function, &mut out);
    }
    for machine in &system.machines {
        out.push('\n');
        write_machine(system, machine, &mut out);
    }
    out
}

/// Formats `init`, the initial value of a variable of `machine`, followed by the definitions of
/// `functions`.
pub(crate) fn format_initial_value(
    system: &System,
    machine: &Machine,
    init: &Expr,
    functions: &[&Function],
) -> String {
    with_large_stack(|| {
        let printer = Printer::new(system, Some(machine), &machine.locals, &[(init, true)]);
        let mut out = printer.format_expr(init);
        for function in functions {
            write_function(system, function, &mut out);
        }
        out
    })
}

/// Appends the declaration of a type, such as `data T = a of Int | b of Unit`, to `out`.
fn write_type_def(def: &TypeDef, out: &mut String) {
    let declared = names::format_type_name(&def.name);
    let _ = match &def.kind {
        TypeKind::Parameter => writeln!(out, "type {declared}"),
        TypeKind::Abstract(kind) => writeln!(out, "abstype {declared} = {}", format_type(kind)),
        TypeKind::Data(constructors) => {
            let all = constructors.iter();
            let all =
                all.map(|(tag, part)| format!("{} of {}", format_name(tag), format_type(part)));
            writeln!(out, "data {declared} = {}", all.collect::<Vec<_>>().join(" | "))
        }
    };
}

/// Returns the keyword that declares `message`, such as `input` or `timer`.
fn message_keyword(message: &Message) -> &'static str {
    match message.direction {
        Direction::Input => "input",
        Direction::Internal => "internal",
        Direction::Output => "output",
        Direction::Action if message.has_range => "timer",
        Direction::Action if message.is_deadline => "deadline",
        Direction::Action => "action",
    }
}

/// Formats the header of `message`: its tokens between double backticks, or the expression that
/// computes them.
fn format_header(system: &System, message: &Message) -> String {
    match &message.header {
        Header::Literal(tokens) => {
            let tokens: Vec<_> =
                tokens.iter().map(|token| names::escape_text(token, "` ")).collect();
            format!("``{}``", tokens.join(" "))
        }
        Header::Computed(expr) => {
            Printer::new(system, None, &[], &[(expr, true)]).format_atom(expr)
        }
    }
}

fn write_function(system: &System, function: &Function, out: &mut String) {
    let printer = Printer::new(system, None, &function.locals, &context::function_exprs(function));
    let params = function.locals.iter().take(function.params).zip(&printer.names);
    let params: Vec<_> =
        params.map(|(local, name)| format!("{name} : {}", format_type(&local.ty))).collect();
    let declared = names::format_function_name(&function.name);
    let result = format_type(&function.body.ty);
    let _ = writeln!(out, "function {declared}({}) : {result} =", params.join(", "));
    let _ = writeln!(out, "  {}", printer.format_expr(&function.body));
}

fn write_machine(system: &System, machine: &Machine, out: &mut String) {
    let all = context::machine_exprs(machine);
    let closed = Printer::new(system, Some(machine), &machine.locals, &all);
    let args = machine.vars.iter().take(machine.argument_count());
    let args: Vec<_> = args.map(format_variable).collect();
    let _ = write!(out, "machine {}", format_name(&machine.name));
    if !args.is_empty() {
        let _ = write!(out, " ({})", args.join(", "));
    }
    if let Some(yields) = &machine.yields {
        let _ = write!(out, " yields {}", format_type(yields));
    }
    let _ = writeln!(out, " where {}", closed.format_expr(&machine.placement));
    for var in &machine.vars {
        let Some(init) = &var.init else { continue };
        let _ = writeln!(out, "  variable {} = {}", format_variable(var), closed.format_expr(init));
    }
    for group in &machine.groups {
        let machines: Vec<_> = group
            .machines
            .iter()
            .map(|id| names::format_name_avoiding("nothing", &system[*id].name))
            .collect();
        let machines = if machines.is_empty() { "nothing".to_owned() } else { machines.join(", ") };
        let _ = writeln!(out, "  group {} of {machines}", format_name(&group.name));
    }
    for action in &machine.actions {
        out.push('\n');
        let all = context::action_exprs(action);
        Printer::new(system, Some(machine), &action.locals, &all).write_action(action, out);
    }
    out.push('\n');
    write_frame_conditions(system, machine, out);
}

/// Formats a state variable with its type, as in `n : Int`, or as in `s : (a : Int, b : Bool)` if
/// its components have names.
fn format_variable(var: &StateVar) -> String {
    let label = format_name(&var.name);
    match &var.ty {
        Ty::Tuple(types) if !var.fields.is_empty() => {
            let fields = var.fields.iter().zip(types.iter());
            let fields: Vec<_> = fields
                .map(|(field, part)| format!("{} : {}", format_name(field), format_type(part)))
                .collect();
            format!("{label} : ({})", fields.join(", "))
        }
        whole => format!("{label} : {}", format_type(whole)),
    }
}

/// Appends the frame conditions of `machine`, such as `only a, b affects x`, to `out`.
fn write_frame_conditions(system: &System, machine: &Machine, out: &mut String) {
    let list = |triggers: &[Trigger]| {
        let names: Vec<_> = triggers.iter().map(|by| trigger_name(system, *by)).collect();
        names.join(", ")
    };
    let Frames { affects, sends } = frames::frame_conditions(machine);
    for (var, triggers) in affects {
        let name = format_name(&machine[var].name);
        let _ = if triggers.is_empty() {
            writeln!(out, "  nothing affects {name}")
        } else {
            writeln!(out, "  only {} affects {name}", list(&triggers))
        };
    }
    for (message, triggers) in sends {
        let _ = writeln!(
            out,
            "  only {} sends {}",
            list(&triggers),
            format_name(&system[message].name)
        );
    }
}

/// Returns the name of `trigger`: the name of its message, `other` or `offering`.
fn trigger_name(system: &System, trigger: Trigger) -> String {
    match trigger {
        Trigger::Receive(message) => names::format_name_avoiding("other", &system[message].name),
        Trigger::Other => "other".to_owned(),
        Trigger::Offer => "offering".to_owned(),
    }
}

/// Returns `stem` with the suffix `.number`, as in `epoch.2`, or without a suffix if `number` is
/// below 2.
fn with_number_suffix(stem: String, number: u32) -> String {
    if number < 2 { stem } else { format!("{stem}.{number}") }
}

/// Returns the name of each local, with a number that distinguishes it from other locals of that
/// name and from the names in `taken`.
fn disambiguate_locals(locals: &[Local], taken: &BTreeSet<&str>) -> Vec<(String, u32)> {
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
    /// Creates a printer for the expressions `all`. Each is paired with whether the context
    /// determines its type.
    fn new(
        system: &'a System,
        machine: Option<&'a Machine>,
        locals: &'a [Local],
        all: &[(&Expr, bool)],
    ) -> Self {
        let typed = context::Typed::find_in(system, all.iter().copied()).places;
        let taken = reserved_local_names(system, machine, all.iter().map(|(expr, _)| *expr));
        let names = disambiguate_locals(locals, &taken).into_iter();
        let names =
            names.map(|(stem, number)| with_number_suffix(format_name(&stem), number)).collect();
        Self { system, machine, locals, names, typed }
    }

    fn write_action(&self, action: &Action, out: &mut String) {
        let Some(machine) = self.machine else { return };
        let event = trigger_name(self.system, action.trigger);
        let _ = match action.trigger {
            Trigger::Receive(_) => {
                write!(out, "  on {event} {}", self.format_pattern(&action.pattern))
            }
            Trigger::Other => write!(out, "  on {event}"),
            Trigger::Offer => write!(out, "  {event}"),
        };
        if let Some(guard) = &action.guard {
            let _ = write!(out, " when {}", self.format_expr(guard));
        }
        let keys = action.key.iter().map(|(arg, value)| {
            format!("{} = {}", format_name(&machine[*arg].name), self.format_operand(value))
        });
        let keys: Vec<_> = keys.collect();
        if !keys.is_empty() {
            let _ = write!(out, " only if {}", keys.join(" & "));
        }
        out.push('\n');
        self.write_block(&action.body, 2, out);
    }

    /// Appends the statements of `block` to `out`, indented by `depth` levels.
    fn write_block(&self, block: &[Stmt], depth: usize, out: &mut String) {
        for stmt in block {
            let indent = "  ".repeat(depth);
            match &stmt.kind {
                StmtKind::If(condition, yes, no) => {
                    let _ = writeln!(out, "{indent}if {}", self.format_expr(condition));
                    self.write_block(yes, depth + 1, out);
                    if !no.is_empty() {
                        let _ = writeln!(out, "{indent}else");
                        self.write_block(no, depth + 1, out);
                    }
                }
                StmtKind::Case(value, arms) => {
                    let _ = writeln!(out, "{indent}case {}", self.format_expr(value));
                    for (shape, block) in arms {
                        let _ = writeln!(out, "{indent}of {}", self.format_shape(shape));
                        self.write_block(block, depth + 1, out);
                    }
                }
                StmtKind::For(pat, bag, block) => {
                    let pat = self.format_pattern(pat);
                    let bag = self.format_expr(bag);
                    let _ = writeln!(out, "{indent}for {pat} in {bag}");
                    self.write_block(block, depth + 1, out);
                }
                _ => {
                    let _ = writeln!(out, "{indent}{}", self.format_simple_stmt(stmt));
                }
            }
        }
    }

    /// Formats a statement that has no nested blocks, such as `x := 1`, as one line.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn format_simple_stmt(&self, stmt: &Stmt) -> String {
        let var = |id: VarId| {
            self.machine.map_or(String::new(), |machine| format_name(&machine[id].name))
        };
        let group_name = |id: GroupId| {
            self.machine.map_or(String::new(), |machine| format_name(&machine[id].name))
        };
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                format!("let {} = {}", self.format_pattern(pat), self.format_expr(value))
            }
            StmtKind::Set(id, value) => format!("{} := {}", var(*id), self.format_expr(value)),
            StmtKind::Send { delay, to, message, body, signed } => {
                let word = if *signed { "sign" } else { "send" };
                let name = format_name(&self.system[*message].name);
                let to = self.format_expr(to);
                let body = self.format_atom(body);
                let delay =
                    delay.as_ref().map(|delay| format!(" after {}", self.format_expr(delay)));
                format!("{word} {name} {body} to {to}{}", delay.unwrap_or_default())
            }
            StmtKind::Perform(instruction) => format!("perform {}", self.format_expr(instruction)),
            StmtKind::Yield(value) => format!("yield {}", self.format_expr(value)),
            StmtKind::Spawn { group, machine, at, args } => {
                let args: Vec<_> = args.iter().map(|arg| self.format_expr(arg)).collect();
                let name = format_name(&self.system[*machine].name);
                let at = at.as_ref().map(|at| format!(" at {}", self.format_atom(at)));
                let args = args.join(", ");
                let at = at.unwrap_or_default();
                format!("spawn {name} ({args}){at} in {}", group_name(*group))
            }
            StmtKind::Step { group, message, into } => {
                let into = into.map(|id| format!("let {} = ", self.format_step_result(*group, id)));
                let message =
                    message.as_ref().map(|msg| format!(" with {}", self.format_expr(msg)));
                let into = into.unwrap_or_default();
                let message = message.unwrap_or_default();
                format!("{into}step {}{message}", group_name(*group))
            }
            StmtKind::Stop => "stop".to_owned(),
            StmtKind::InPlace(change) => change.panic_unexpected(),
            StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => String::new(),
        }
    }

    /// Formats the local `id` that receives the values that `group` yields. Its type is added if
    /// the group has no machines that determine it.
    fn format_step_result(&self, group: GroupId, id: LocalId) -> String {
        let text = self.local_name(id.index());
        let empty = self.machine.is_some_and(|machine| machine[group].machines.is_empty());
        match self.locals.get(id.index()) {
            Some(local) if empty => format!("{text} : {}", format_type(&local.ty)),
            _ => text,
        }
    }

    fn format_pattern(&self, pat: &Pat) -> String {
        match pat {
            Pat::Wild => "_".to_owned(),
            Pat::Local(id) => self.local_name(id.index()),
            Pat::Tuple(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.format_pattern(part)).collect();
                format!("({})", parts.join(", "))
            }
        }
    }

    fn format_shape(&self, shape: &Shape) -> String {
        match shape {
            Shape::Inl(pat) => format!("inl {}", self.format_pattern(pat)),
            Shape::Inr(pat) => format!("inr {}", self.format_pattern(pat)),
            Shape::Nil => "[]".to_owned(),
            Shape::Cons(head, tail) => {
                format!("{} . {}", self.format_pattern(head), self.format_pattern(tail))
            }
            Shape::Data(tag, pat) => format!("{} {}", format_name(tag), self.format_pattern(pat)),
        }
    }

    fn local_name(&self, index: usize) -> String {
        self.names.get(index).cloned().unwrap_or_default()
    }
}

/// Returns the names that locals may not have: the names of all constructors, and of the state
/// variables and parameters that the expressions `all` read.
fn reserved_local_names<'a, 'e>(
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
    for expr in all {
        visit::each_subexpr(expr, &mut see);
    }
    taken
}
