//! Executes an action of the IR on symbolic values, along all its paths at once.

use std::rc::Rc;

use evc_ir::{Action, Shape, Stmt, StmtKind, Ty};

use crate::claim::{Translated, refuse};
use crate::same::frame::Frame;
use crate::same::symbolic::{Encoder, Function, Value};
use crate::term::Term;

/// An action in progress. Its frame has the next state.
pub(super) struct Execution<'a> {
    pub(super) frame: Frame<'a>,
    /// Whether the machine halts after the event.
    pub(super) stops: Term,
    is_in_loop: bool,
}

impl<'a> Execution<'a> {
    pub(super) fn new(frame: Frame<'a>) -> Self {
        Self { frame, stops: Term::new(false), is_in_loop: false }
    }

    /// Executes an action for the body of its message, if it has one. Returns its instructions.
    pub(super) fn action(
        &mut self,
        encoder: &mut Encoder<'a>,
        action: &'a Action,
        body: Option<Value<'a>>,
    ) -> Translated<Value<'a>> {
        assert!(encoder.path.is(true), "the path condition is the guard of each update");
        if let Some((_, key)) = action.key.first() {
            return refuse(key.span, "an action of the installed machine has a key");
        }
        body.into_iter().for_each(|body| self.frame.bind(encoder, &action.pattern, body));
        let guard = match &action.guard {
            Some(guard) => self.frame.term(encoder, guard)?,
            None => Term::new(true),
        };
        self.guarded(encoder, &guard, &action.body)
    }

    /// The instructions of a block that runs if a condition holds.
    fn guarded(
        &mut self,
        encoder: &mut Encoder<'a>,
        condition: &Term,
        stmts: &'a [Stmt],
    ) -> Translated<Value<'a>> {
        encoder.branch(condition, |encoder| self.block(encoder, stmts), |_| Ok(Value::empty()))
    }

    fn block(&mut self, encoder: &mut Encoder<'a>, stmts: &'a [Stmt]) -> Translated<Value<'a>> {
        Ok(Value::Joined(
            stmts.iter().map(|stmt| self.stmt(encoder, stmt)).collect::<Translated<_>>()?,
        ))
    }

    /// Executes a statement, and returns its instructions.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn stmt(&mut self, encoder: &mut Encoder<'a>, stmt: &'a Stmt) -> Translated<Value<'a>> {
        Ok(match &stmt.kind {
            StmtKind::Let(pat, value) => {
                let value = self.frame.expr(encoder, value)?;
                self.frame.bind(encoder, pat, value);
                Value::empty()
            }
            StmtKind::If(condition, yes, no) => {
                let condition = self.frame.term(encoder, condition)?;
                let yes = encoder.under(&condition, |encoder| self.block(encoder, yes))?;
                let no = encoder.under(&condition.not(), |encoder| self.block(encoder, no))?;
                encoder.choose(&condition, yes, no)
            }
            StmtKind::Case(value, arms) => {
                let whole = self.frame.term(encoder, value)?;
                self.case(encoder, &value.ty, &whole, arms)?
            }
            StmtKind::For(pat, source, body) => {
                let source = self.frame.expr(encoder, source)?;
                let outer = self.frame.clone();
                let body: Function<'a> = Rc::new(move |encoder, element| {
                    let mut inner = Self { is_in_loop: true, ..Self::new(outer.clone()) };
                    inner.frame.bind(encoder, pat, element);
                    inner.block(encoder, body)
                });
                encoder.each(&source, &body)?
            }
            StmtKind::Set(..) | StmtKind::Stop if self.is_in_loop => {
                return refuse(stmt.span, "a loop changes the state");
            }
            StmtKind::Set(id, value) => {
                let value = self.frame.expr(encoder, value)?;
                let variable = &mut Rc::make_mut(&mut self.frame.after)[id.index()];
                *variable = encoder.choose(&encoder.path.clone(), value, variable.clone());
                Value::empty()
            }
            StmtKind::Stop => {
                self.stops = self.stops.or(&encoder.path);
                Value::empty()
            }
            StmtKind::Send { delay, to, message, body, signed } => {
                let delay = match delay {
                    Some(delay) => self.frame.expr(encoder, delay)?,
                    None => Value::int(Term::int(0)),
                };
                let to = self.frame.expr(encoder, to)?;
                let body = self.frame.expr(encoder, body)?;
                let message = encoder.message(*message, &body, *signed)?;
                Value::one(Value::Tuple([delay, to, message].into()))
            }
            StmtKind::Perform(instruction) => Value::one(self.frame.expr(encoder, instruction)?),
            StmtKind::Yield(_) | StmtKind::Spawn { .. } | StmtKind::Step { .. } => {
                return refuse(stmt.span, "it spawns machines");
            }
            StmtKind::InPlace(change) => change.unexpected(),
        })
    }

    fn case(
        &mut self,
        encoder: &mut Encoder<'a>,
        ty: &Ty,
        whole: &Term,
        arms: &'a [(Shape, Vec<Stmt>)],
    ) -> Translated<Value<'a>> {
        let ((shape, body), later) = arms.split_first().expect("each type has a shape");
        let test = self.frame.matches(encoder, shape, ty, whole);
        if later.is_empty() {
            return self.block(encoder, body);
        }
        let yes = encoder.under(&test, |encoder| self.block(encoder, body))?;
        let no = encoder.under(&test.not(), |encoder| self.case(encoder, ty, whole, later))?;
        Ok(encoder.choose(&test, yes, no))
    }
}
