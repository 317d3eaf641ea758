//! Runs an action with a known message and an unknown state.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{Action, Expr, Pat, Stmt, StmtKind, System, visit};
use evc_runtime::dynamic::Message;
use evc_runtime::{Loc, Value};

use super::known::Known;
use super::part::{Closure, Env, Part, chosen};
use super::{Operand, Operation, Place, Response};

/// How many operations a response has at most.
const OPERATIONS_MAX: usize = 1 << 14;

/// The residual program of an action.
pub(super) struct Residue<'a> {
    pub system: &'a System,
    pub known: &'a Known<'a>,
    pub at: Loc,
    operations: Vec<Operation>,
    /// The variables and the components of results that were read, each with the operation that
    /// read it.
    read: BTreeMap<(Option<usize>, usize), usize>,
    /// The path condition of the branch that is run: the truth of conditions around it.
    pub holds: BTreeMap<usize, bool>,
    /// The operations that may fault, or decide whether the action happens.
    risky: BTreeSet<usize>,
    /// Whether the action has no response.
    pub is_over: bool,
}

pub(super) fn expr_at(expr: &Expr, number: usize) -> Place {
    Place::Expr(std::ptr::from_ref(expr).addr(), number)
}

fn stmt_at(stmt: &Stmt, number: usize) -> Place {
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

    /// Whether what the action does can depend on the message.
    pub fn looks_at_message(mut self, action: &'a Action) -> bool {
        let message = self.note(Place::Component(0), &[]);
        self.run(action, message);
        let mut depending = BTreeSet::from([0]);
        for (number, operation) in self.operations.iter().enumerate() {
            if operation.operands.iter().any(|operand| operand.contains(&depending)) {
                if matches!(operation.place, Place::Stmt(..)) || self.risky.contains(&number) {
                    return true;
                }
                depending.insert(number);
            }
        }
        self.is_over
    }

    /// The response to a message.
    pub fn of(mut self, action: &'a Action, message: &Message) -> Option<Response> {
        self.run(action, Part::Known(message.body.clone()));
        (!self.is_over).then_some(Response(self.operations))
    }

    fn run(&mut self, action: &'a Action, message: Part<'a>) {
        let mut env = Env::EMPTY;
        self.bind(&action.pattern, message, &mut env);
        if let Some(guard) = &action.guard {
            let guarded = self.eval(guard, &mut env);
            if let Part::Known(Value::Bool(false)) = guarded {
                return;
            }
            if let Part::Open(number) = self.note(expr_at(guard, 0), &[guarded]) {
                self.risky.insert(number);
            }
        }
        self.block(&action.body, &mut env);
    }

    /// Adds an operation.
    pub fn note(&mut self, place: Place, operands: &[Part<'a>]) -> Part<'a> {
        if self.operations.len() >= OPERATIONS_MAX {
            self.is_over = true;
        }
        if self.is_over {
            return Part::Open(0);
        }
        let operands = operands.iter().map(|part| self.operand(part)).collect();
        self.operations.push(Operation { place, operands });
        Part::Open(self.operations.len() - 1)
    }

    /// Adds an operation that may fault.
    pub fn attempt(&mut self, expr: &'a Expr, operands: &[Part<'a>]) -> Part<'a> {
        let part = self.note(expr_at(expr, 0), operands);
        if let Part::Open(number) = part
            && expr.may_fault()
        {
            self.risky.insert(number);
        }
        part
    }

    fn operand(&mut self, part: &Part<'a>) -> Operand {
        match part {
            Part::Known(value) => Operand::Known(value.clone()),
            Part::Open(number) => Operand::Result(*number),
            Part::Tuple(parts) => {
                Operand::Tuple(parts.iter().map(|part| self.operand(part)).collect())
            }
            Part::Inl(inner) => Operand::Inl(self.operand(inner).into()),
            Part::Inr(inner) => Operand::Inr(self.operand(inner).into()),
            Part::Function(function) => {
                // The argument of the function is unknown here.
                let Closure { pat, body, env } = &**function;
                let argument = self.note(expr_at(body, 0), &[]);
                let result = self.apply(pat, body, env.clone(), argument);
                match self.note(expr_at(body, 1), &[result]) {
                    Part::Open(number) => Operand::Result(number),
                    _ => unreachable!("operations have open results"),
                }
            }
        }
    }

    pub fn apply(
        &mut self,
        pat: &'a Pat,
        body: &'a Expr,
        mut env: Env<'a>,
        argument: Part<'a>,
    ) -> Part<'a> {
        self.bind(pat, argument, &mut env);
        self.eval(body, &mut env)
    }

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
                    let part = self.component(&whole, at);
                    self.bind(pat, part, env);
                }
            }
        }
    }

    /// A component of a tuple that the state determines.
    pub fn component(&mut self, whole: &Part<'a>, at: usize) -> Part<'a> {
        let read =
            |residue: &mut Self| residue.note(Place::Component(at), std::slice::from_ref(whole));
        match whole {
            Part::Open(number) => self.once((Some(*number), at), read),
            _ => read(self),
        }
    }

    /// The result of an operation that reads the same each time.
    pub fn once(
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

    fn block(&mut self, block: &'a [Stmt], env: &mut Env<'a>) {
        for stmt in block {
            self.stmt(stmt, env);
        }
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn stmt(&mut self, stmt: &'a Stmt, env: &mut Env<'a>) {
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                let value = self.eval(value, env);
                self.bind(pat, value, env);
            }
            StmtKind::If(condition, yes, no) => match self.eval(condition, env) {
                Part::Known(Value::Bool(true)) => self.block(yes, &mut env.clone()),
                Part::Known(Value::Bool(false)) => self.block(no, &mut env.clone()),
                open @ (Part::Known(_)
                | Part::Open(_)
                | Part::Tuple(_)
                | Part::Inl(_)
                | Part::Inr(_)
                | Part::Function(_)) => {
                    self.note(stmt_at(stmt, 0), &[open]);
                    self.block(yes, &mut env.clone());
                    self.note(stmt_at(stmt, 1), &[]);
                    self.block(no, &mut env.clone());
                    self.note(stmt_at(stmt, 2), &[]);
                }
            },
            StmtKind::Case(value, arms) => {
                let value = self.eval(value, env);
                if let Some((parts, arm)) = chosen(&value, arms) {
                    let mut env = env.clone();
                    parts.into_iter().for_each(|(pat, part)| self.bind(pat, part, &mut env));
                    return self.block(arm, &mut env);
                }
                let value = self.note(stmt_at(stmt, 0), &[value]);
                for (number, (shape, arm)) in arms.iter().enumerate() {
                    let mut env = env.clone();
                    self.open(shape, &value, &mut env);
                    self.block(arm, &mut env);
                    self.note(stmt_at(stmt, number + 1), &[]);
                }
            }
            StmtKind::For(pat, elements, block) => match self.eval(elements, env) {
                Part::Known(Value::List(elements) | Value::Bag(elements)) => {
                    for element in elements.iter() {
                        let mut env = env.clone();
                        self.bind(pat, Part::Known(element.clone()), &mut env);
                        self.block(block, &mut env);
                    }
                }
                open @ (Part::Known(_)
                | Part::Open(_)
                | Part::Tuple(_)
                | Part::Inl(_)
                | Part::Inr(_)
                | Part::Function(_)) => {
                    let element = self.note(stmt_at(stmt, 0), &[open]);
                    let mut env = env.clone();
                    self.bind(pat, element, &mut env);
                    self.block(block, &mut env);
                    self.note(stmt_at(stmt, 1), &[]);
                }
            },
            StmtKind::Set(..) | StmtKind::Send { .. } | StmtKind::Perform(_) | StmtKind::Stop => {
                let parts = visit::exprs(stmt).into_iter();
                let operands: Vec<_> = parts.map(|part| self.eval(part, env)).collect();
                self.note(stmt_at(stmt, 0), &operands);
            }
            StmtKind::Yield(_) | StmtKind::Spawn { .. } | StmtKind::Step { .. } => {
                self.is_over = true;
            }
            StmtKind::InPlace(change) => change.unexpected(),
        }
    }
}
