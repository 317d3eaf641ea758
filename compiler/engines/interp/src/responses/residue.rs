//! Runs an action with a known message and an unknown state.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{Action, Expr, Pat, Stmt, StmtKind, System, visit};
use evc_runtime::dynamic::Message;
use evc_runtime::{Loc, Value};

use super::known::Known;
use super::part::{Closure, Env, Part, select_known_arm};
use super::{Operand, Operation, Place, Response};

/// How many operations a response has at most.
const OPERATIONS_MAX: usize = 1 << 14;

/// The residual program of an action.
pub(super) struct Residue<'a> {
    pub system: &'a System,
    pub known: &'a Known<'a>,
    pub at: Loc,
    operations: Vec<Operation>,
    /// The state variables and the components of results that have been read, each with the index
    /// of the operation that read it.
    read: BTreeMap<(Option<usize>, usize), usize>,
    /// The path condition: the truth value of each enclosing condition, by the index of its
    /// operation.
    pub holds: BTreeMap<usize, bool>,
    /// The operations that may fail, or that decide whether the action happens.
    risky: BTreeSet<usize>,
    /// Whether partial evaluation has given up, so that the action has no response.
    pub is_over: bool,
}

/// Returns the place of the operation with this `number` at `expr`.
pub(super) fn expr_place(expr: &Expr, number: usize) -> Place {
    Place::Expr(std::ptr::from_ref(expr).addr(), number)
}

/// Returns the place of the operation with this `number` at `stmt`.
fn stmt_place(stmt: &Stmt, number: usize) -> Place {
    Place::Stmt(std::ptr::from_ref(stmt).addr(), number)
}

impl<'a> Residue<'a> {
    pub fn new(system: &'a System, known: &'a Known<'a>, at: Loc) -> Self {
        let operations = Vec::new();
        let read = BTreeMap::new();
        let holds = BTreeMap::new();
        let risky = BTreeSet::new();
        Self { system, known, at, operations, read, holds, risky, is_over: false }
    }

    /// Returns whether the effects of `action` can depend on the message's body.
    pub fn depends_on_message(mut self, action: &'a Action) -> bool {
        let message = self.emit_operation(Place::Component(0), &[]);
        self.eval_action(action, message);
        let mut depending = BTreeSet::from([0]);
        for (number, operation) in self.operations.iter().enumerate() {
            if operation.operands.iter().any(|operand| operand.uses_any_result(&depending)) {
                if matches!(operation.place, Place::Stmt(..)) || self.risky.contains(&number) {
                    return true;
                }
                depending.insert(number);
            }
        }
        self.is_over
    }

    /// Partially evaluates `action` for `message`, and returns the residual operations. Returns
    /// `None` if partial evaluation gives up.
    pub fn into_response(mut self, action: &'a Action, message: &Message) -> Option<Response> {
        self.eval_action(action, Part::Known(message.body.clone()));
        (!self.is_over).then_some(Response(self.operations))
    }

    /// Partially evaluates the guard and the body of `action` for the body `message`.
    fn eval_action(&mut self, action: &'a Action, message: Part<'a>) {
        let mut env = Env::EMPTY;
        self.bind(&action.pattern, message, &mut env);
        if let Some(guard) = &action.guard {
            let guarded = self.eval(guard, &mut env);
            if let Part::Known(Value::Bool(false)) = guarded {
                return;
            }
            if let Part::Open(number) = self.emit_operation(expr_place(guard, 0), &[guarded]) {
                self.risky.insert(number);
            }
        }
        self.eval_block(&action.body, &mut env);
    }

    /// Appends a residual operation on `operands`, and returns its unknown result. Gives up if
    /// there are too many operations.
    pub fn emit_operation(&mut self, place: Place, operands: &[Part<'a>]) -> Part<'a> {
        if self.operations.len() >= OPERATIONS_MAX {
            self.is_over = true;
        }
        if self.is_over {
            return Part::Open(0);
        }
        let operands = operands.iter().map(|part| self.make_operand(part)).collect();
        self.operations.push(Operation { place, operands });
        Part::Open(self.operations.len() - 1)
    }

    /// Appends a residual operation for `expr`, and marks it as risky if `expr` may fail.
    pub fn emit_fallible_operation(&mut self, expr: &'a Expr, operands: &[Part<'a>]) -> Part<'a> {
        let part = self.emit_operation(expr_place(expr, 0), operands);
        if let Part::Open(number) = part
            && expr.may_fault()
        {
            self.risky.insert(number);
        }
        part
    }

    /// Converts `part` to an operand. A function is represented by the operations that its body
    /// performs on an unknown argument.
    fn make_operand(&mut self, part: &Part<'a>) -> Operand {
        match part {
            Part::Known(value) => Operand::Known(value.clone()),
            Part::Open(number) => Operand::Result(*number),
            Part::Tuple(parts) => {
                Operand::Tuple(parts.iter().map(|part| self.make_operand(part)).collect())
            }
            Part::Inl(inner) => Operand::Inl(self.make_operand(inner).into()),
            Part::Inr(inner) => Operand::Inr(self.make_operand(inner).into()),
            Part::Function(function) => {
                // The argument of the function is unknown here.
                let Closure { pat, body, env } = &**function;
                let argument = self.emit_operation(expr_place(body, 0), &[]);
                let result = self.apply_closure(pat, body, env.clone(), argument);
                match self.emit_operation(expr_place(body, 1), &[result]) {
                    Part::Open(number) => Operand::Result(number),
                    _ => unreachable!("operations have open results"),
                }
            }
        }
    }

    /// Partially evaluates a function's `body`, with `pat` bound to `argument` in its captured
    /// `env`.
    pub fn apply_closure(
        &mut self,
        pat: &'a Pat,
        body: &'a Expr,
        mut env: Env<'a>,
        argument: Part<'a>,
    ) -> Part<'a> {
        self.bind(pat, argument, &mut env);
        self.eval(body, &mut env)
    }

    /// Binds the locals in `pat` to the parts of `part`. The components of an unknown tuple become
    /// residual operations.
    pub fn bind(&mut self, pat: &'a Pat, part: Part<'a>, env: &mut Env<'a>) {
        match (pat, part) {
            (Pat::Wild, _) => {}
            (Pat::Local(local), part) => {
                env.insert(*local, part);
            }
            (Pat::Tuple(pats), Part::Known(value)) if value.components().is_some() => {
                for (pat, value) in pats.iter().zip(value.components().into_iter().flatten()) {
                    self.bind(pat, Part::Known(value.clone()), env);
                }
            }
            (Pat::Tuple(pats), Part::Tuple(parts)) => {
                for (pat, part) in pats.iter().zip(parts.iter()) {
                    self.bind(pat, part.clone(), env);
                }
            }
            (Pat::Tuple(pats), whole) => {
                for (at, pat) in pats.iter().enumerate().filter(|(_, pat)| **pat != Pat::Wild) {
                    let part = self.unknown_component(&whole, at);
                    self.bind(pat, part, env);
                }
            }
        }
    }

    /// Returns component `at` of the unknown tuple `whole`, as the result of a residual operation.
    pub fn unknown_component(&mut self, whole: &Part<'a>, at: usize) -> Part<'a> {
        let read = |residue: &mut Self| {
            residue.emit_operation(Place::Component(at), std::slice::from_ref(whole))
        };
        match whole {
            Part::Open(number) => self.read_once((Some(*number), at), read),
            _ => read(self),
        }
    }

    /// Calls `read` only the first time for `key`, and reuses its result afterwards. The operation
    /// must read the same value each time.
    pub fn read_once(
        &mut self,
        key: (Option<usize>, usize),
        read: impl FnOnce(&mut Self) -> Part<'a>,
    ) -> Part<'a> {
        if let Some(known) = self.read.get(&key) {
            return Part::Open(*known);
        }
        let part = read(self);
        if let Part::Open(number) = part {
            self.read.insert(key, number);
        }
        part
    }

    fn eval_block(&mut self, block: &'a [Stmt], env: &mut Env<'a>) {
        for stmt in block {
            self.eval_stmt(stmt, env);
        }
    }

    /// Partially evaluates `stmt`, and records its effects as residual operations. Gives up at a
    /// statement that involves spawned machines.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn eval_stmt(&mut self, stmt: &'a Stmt, env: &mut Env<'a>) {
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                let value = self.eval(value, env);
                self.bind(pat, value, env);
            }
            StmtKind::If(condition, yes, no) => match self.eval(condition, env) {
                Part::Known(Value::Bool(true)) => self.eval_block(yes, &mut env.clone()),
                Part::Known(Value::Bool(false)) => self.eval_block(no, &mut env.clone()),
                open @ (Part::Known(_)
                | Part::Open(_)
                | Part::Tuple(_)
                | Part::Inl(_)
                | Part::Inr(_)
                | Part::Function(_)) => {
                    self.emit_operation(stmt_place(stmt, 0), &[open]);
                    self.eval_block(yes, &mut env.clone());
                    self.emit_operation(stmt_place(stmt, 1), &[]);
                    self.eval_block(no, &mut env.clone());
                    self.emit_operation(stmt_place(stmt, 2), &[]);
                }
            },
            StmtKind::Case(value, arms) => {
                let value = self.eval(value, env);
                if let Some((parts, arm)) = select_known_arm(&value, arms) {
                    let mut env = env.clone();
                    for (pat, part) in parts {
                        self.bind(pat, part, &mut env);
                    }
                    return self.eval_block(arm, &mut env);
                }
                let value = self.emit_operation(stmt_place(stmt, 0), &[value]);
                for (number, (shape, arm)) in arms.iter().enumerate() {
                    let mut env = env.clone();
                    self.bind_unknown_shape(shape, &value, &mut env);
                    self.eval_block(arm, &mut env);
                    self.emit_operation(stmt_place(stmt, number + 1), &[]);
                }
            }
            StmtKind::For(pat, elements, block) => match self.eval(elements, env) {
                Part::Known(Value::List(elements) | Value::Bag(elements)) => {
                    for element in elements.iter() {
                        let mut env = env.clone();
                        self.bind(pat, Part::Known(element.clone()), &mut env);
                        self.eval_block(block, &mut env);
                    }
                }
                open @ (Part::Known(_)
                | Part::Open(_)
                | Part::Tuple(_)
                | Part::Inl(_)
                | Part::Inr(_)
                | Part::Function(_)) => {
                    let element = self.emit_operation(stmt_place(stmt, 0), &[open]);
                    let mut env = env.clone();
                    self.bind(pat, element, &mut env);
                    self.eval_block(block, &mut env);
                    self.emit_operation(stmt_place(stmt, 1), &[]);
                }
            },
            StmtKind::Set(..) | StmtKind::Send { .. } | StmtKind::Perform(_) | StmtKind::Stop => {
                let parts = visit::exprs(stmt).into_iter();
                let operands: Vec<_> = parts.map(|part| self.eval(part, env)).collect();
                self.emit_operation(stmt_place(stmt, 0), &operands);
            }
            StmtKind::Yield(_) | StmtKind::Spawn { .. } | StmtKind::Step { .. } => {
                self.is_over = true;
            }
            StmtKind::InPlace(change) => change.panic_unexpected(),
        }
    }
}
