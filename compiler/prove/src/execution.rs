//! Executes an action of the IR on symbolic values, along all its paths at once.

use evc_base::Span;
use evc_ir::{Action, Header, MessageId, Stmt, StmtKind, Ty};
use evc_lower::observe::HEADER;

use crate::evaluation::Evaluation;
use crate::term::{Term, Variable};
use crate::value::{Form, Generator, Value};

/// Messages that an action sends: one for each value of some variables for which a guard holds.
struct Send {
    variables: Vec<Variable>,
    guard: Term,
    message: MessageId,
    to: Term,
    body: Term,
}

/// The messages that an action sends.
#[derive(Default)]
pub(crate) struct Sends {
    known: Vec<Send>,
    /// The place of a statement that may also send messages that are not known, such as those of
    /// spawned machines.
    pub(crate) open: Option<Span>,
}

impl Sends {
    /// The body of the only message of a kind, if it is always sent.
    pub(crate) fn only(&self, message: MessageId) -> Option<&Term> {
        let mut sends = self.known.iter().filter(|send| send.message == message);
        let first = sends.next().filter(|send| send.variables.is_empty() && send.guard.is(true));
        first.filter(|_| sends.next().is_none()).map(|send| &send.body)
    }

    /// Whether a known send has this kind, destination and body.
    pub(crate) fn has(&self, message: MessageId, to: &Term, body: &Term) -> Term {
        let sends = self.known.iter().filter(|send| send.message == message);
        Term::any(sends.map(|send| {
            let is_it = Term::all([send.guard.clone(), send.to.equals(to), send.body.equals(body)]);
            Term::exists(&send.variables, &is_it)
        }))
    }
}

/// Executes an action for the body of its message, if it has one. The process of the evaluation
/// gets the next state.
pub(crate) fn execute<'a>(
    evaluation: &mut Evaluation<'_, 'a>,
    action: &'a Action,
    body: Option<Value<'a>>,
) -> Sends {
    body.into_iter().for_each(|body| evaluation.bind(&action.pattern, body));
    let guard = action.guard.as_ref().map_or(Term::new(true), |guard| evaluation.term(guard));
    let outer = evaluation.scope.bound.len();
    let mut execution = Execution { evaluation, action, outer, sends: Sends::default() };
    execution.block(&action.body, &guard);
    execution.sends
}

struct Execution<'e, 's, 'a> {
    evaluation: &'e mut Evaluation<'s, 'a>,
    action: &'a Action,
    /// The number of variables that are bound outside of the action.
    outer: usize,
    sends: Sends,
}

impl<'a> Execution<'_, '_, 'a> {
    /// Executes statements that are reached if `guard` holds.
    fn block(&mut self, stmts: &'a [Stmt], guard: &Term) {
        let scope = &mut self.evaluation.scope;
        let guard = scope.script.named(&scope.bound, &Ty::Bool, guard.clone());
        stmts.iter().for_each(|stmt| self.stmt(stmt, &guard));
    }

    fn stmt(&mut self, stmt: &'a Stmt, guard: &Term) {
        let evaluation = &mut *self.evaluation;
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                let value = evaluation.expr(value);
                evaluation.bind(pat, value);
            }
            StmtKind::If(condition, yes, no) => {
                let condition = evaluation.term(condition);
                self.block(yes, &guard.and(&condition));
                self.block(no, &guard.and(&condition.not()));
            }
            StmtKind::Case(value, arms) => {
                let value = Value::term(&value.ty, evaluation.term(value));
                for (shape, body) in arms {
                    let types = self.evaluation.arguments(shape, &value.ty);
                    let test = self.evaluation.matches(shape, &value, &types);
                    self.block(body, &guard.and(&test));
                }
            }
            StmtKind::For(pat, source, body) => {
                let source = evaluation.expr(source);
                for Generator { variables, guard: has, element, .. } in
                    evaluation.scope.generators(&source)
                {
                    let outer = self.evaluation.scope.bound.len();
                    self.evaluation.scope.bound.extend(variables);
                    self.evaluation.bind(pat, element);
                    self.block(body, &guard.and(&has));
                    self.evaluation.scope.bound.truncate(outer);
                }
            }
            StmtKind::Set(id, value) => {
                assert_eq!(evaluation.scope.bound.len(), self.outer, "a loop sets no variable");
                let value = evaluation.expr(value);
                let old = evaluation.process().after[id.index()].clone();
                let new = evaluation.scope.choose(guard, &value, &old);
                evaluation.process().after[id.index()] = new;
            }
            StmtKind::Send { to, message, body, .. } => {
                let to = evaluation.expr(to);
                let body = evaluation.expr(body);
                self.send(guard, *message, &to, &body);
            }
            StmtKind::Perform(instruction) => {
                let instruction = evaluation.expr(instruction);
                let [_, to, message] = &evaluation.scope.components(&instruction)[..] else {
                    panic!("an instruction has a delay, a destination and a message");
                };
                match &message.form {
                    Form::Message(id, body) => self.send(guard, *id, to, body),
                    _ => self.perform(guard, to, message, stmt.span),
                }
            }
            // Spawned machines may send and yield anything.
            StmtKind::Step { into, .. } => {
                self.sends.open = Some(stmt.span);
                if let Some(id) = into {
                    let yielded = evaluation.scope.unknown(&self.action[*id].ty);
                    evaluation.locals.insert(*id, yielded);
                }
            }
            // A machine that goes on after its end has more runs.
            StmtKind::Spawn { .. } | StmtKind::Stop => {}
            StmtKind::Yield(_) => panic!("the root machine yields nothing"),
        }
    }

    /// Sends a message whose kind is computed.
    fn perform(&mut self, guard: &Term, to: &Value<'a>, message: &Value<'a>, span: Span) {
        let whole = self.evaluation.scope.term(message);
        let declared = self.evaluation.scope.script.system.messages.iter().zip(0..);
        let is_observation = |header: &Header| {
            header.literal().is_some_and(|tokens| tokens.iter().any(|own| own == HEADER))
        };
        for (own, id) in declared.filter(|(own, _)| !is_observation(&own.header)) {
            match self.evaluation.scope.script.message(MessageId(id)) {
                Some(constructor) => {
                    let body = Value::term(&own.ty, constructor.field(0, &whole));
                    self.send(&guard.and(&constructor.test(&whole)), MessageId(id), to, &body);
                }
                None => self.sends.open = Some(span),
            }
        }
    }

    fn send(&mut self, guard: &Term, message: MessageId, to: &Value<'a>, body: &Value<'a>) {
        let scope = &mut self.evaluation.scope;
        self.sends.known.push(Send {
            variables: scope.bound[self.outer..].to_vec(),
            guard: guard.clone(),
            message,
            to: scope.term(to),
            body: scope.term(body),
        });
    }
}
