//! Executes an action of the IR on symbolic values, along all its paths at once.
//!
//! The machines of a group are not executed. Their behaviour at the event is an unknown value. This
//! is correct if the action changes the group in order: first its spawns, then at most one step.

use std::rc::Rc;

use evc_ir::{Action, ExprKind, GroupId, Pat, Shape, Stmt, StmtKind, Ty, visit};

use crate::claim::{Translated, reject_claim};
use crate::logic::term::Term;
use crate::same::frame::Frame;
use crate::same::operations::Operand;
use crate::same::symbolic::{Encoder, Function, Value};

/// What the machines of a group do at an event, if they are stepped after all spawns.
#[derive(Clone)]
pub(super) struct GroupBehaviour<'a> {
    /// Whether the group has no machine before the event.
    pub(super) was_childless: Term,
    /// The values that the machines yield or the instructions that they send, in order.
    pub(super) produced: Value<'a>,
    /// Whether the group has no machine after the event.
    pub(super) ends_childless: Term,
}

/// The sequence that an execution returns.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Collected {
    /// The instructions that the machine sends, or the values that it yields.
    Outputs,
    /// The machines that it spawns in a group.
    Spawns(GroupId),
}

/// The conditions under which an action has used a group so far.
#[derive(Clone)]
pub(super) struct GroupUse {
    pub(super) is_stepped: Term,
    is_changed: Term,
    /// The condition that the action has assumed the group will not change again, by stepping it or
    /// by testing it for machines after a change.
    is_closed: Term,
    /// The condition that the action has changed the group after it was closed.
    pub(super) is_out_of_order: Term,
}

/// The state of the symbolic execution of an action. Its `frame` contains the next state of the
/// machine.
#[derive(Clone)]
pub(super) struct Execution<'a> {
    pub(super) frame: Frame<'a>,
    /// Whether the machine halts after the event.
    pub(super) stops: Term,
    pub(super) group_uses: Vec<GroupUse>,
    groups: Rc<[GroupBehaviour<'a>]>,
    collected: Collected,
}

impl<'a> Execution<'a> {
    pub(super) fn new(
        mut frame: Frame<'a>,
        groups: Rc<[GroupBehaviour<'a>]>,
        collected: Collected,
    ) -> Self {
        frame.childless = groups.iter().map(|group| group.was_childless.clone()).collect();
        let never = || Term::new(false);
        let unused = GroupUse {
            is_stepped: never(),
            is_changed: never(),
            is_closed: never(),
            is_out_of_order: never(),
        };
        let group_uses = vec![unused; groups.len()];
        Self { frame, stops: never(), group_uses, groups, collected }
    }

    /// Executes `action` on `body`, the body of its message if it has one. Returns the sequence
    /// that `collected` selects: the outputs or the spawned machines.
    pub(super) fn execute_action(
        &mut self,
        encoder: &mut Encoder<'a>,
        action: &'a Action,
        body: Option<Value<'a>>,
    ) -> Translated<Value<'a>> {
        assert!(encoder.path.is_literal(true), "the path condition is the guard of each update");
        if let Some(body) = body {
            self.frame.bind_pattern(encoder, &action.pattern, body);
        }
        let guard = match &action.guard {
            Some(guard) => self.frame.eval_to_term(encoder, guard)?,
            None => Term::new(true),
        };
        self.execute_guarded(encoder, &guard, &action.body)
    }

    /// Executes `stmts` under `condition`, and returns the collected values, which are empty if the
    /// condition is false.
    fn execute_guarded(
        &mut self,
        encoder: &mut Encoder<'a>,
        condition: &Term,
        stmts: &'a [Stmt],
    ) -> Translated<Value<'a>> {
        encoder.eval_conditional(
            condition,
            |encoder| self.execute_block(encoder, stmts),
            |_| Ok(Value::empty()),
        )
    }

    fn execute_block(
        &mut self,
        encoder: &mut Encoder<'a>,
        stmts: &'a [Stmt],
    ) -> Translated<Value<'a>> {
        Ok(Value::Joined(
            stmts.iter().map(|stmt| self.execute_stmt(encoder, stmt)).collect::<Translated<_>>()?,
        ))
    }

    /// Executes `stmt`, and returns the outputs or spawned machines that it contributes.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn execute_stmt(&mut self, encoder: &mut Encoder<'a>, stmt: &'a Stmt) -> Translated<Value<'a>> {
        self.record_group_tests(encoder, stmt);
        Ok(match &stmt.kind {
            StmtKind::Send { .. } | StmtKind::Perform(_) | StmtKind::Yield(_)
                if self.collected != Collected::Outputs =>
            {
                Value::empty()
            }
            StmtKind::Let(pat, value) => {
                let value = self.frame.eval_expr(encoder, value)?;
                self.frame.bind_pattern(encoder, pat, value);
                Value::empty()
            }
            StmtKind::If(condition, yes, no) => {
                let condition = self.frame.eval_to_term(encoder, condition)?;
                let yes = encoder
                    .under_condition(&condition, |encoder| self.execute_block(encoder, yes))?;
                let no = encoder
                    .under_condition(&condition.not(), |encoder| self.execute_block(encoder, no))?;
                encoder.if_then_else(&condition, yes, no)
            }
            StmtKind::Case(value, arms) => {
                let whole = self.frame.eval_to_term(encoder, value)?;
                self.execute_case(encoder, &value.ty, &whole, arms)?
            }
            StmtKind::For(pat, source, body) => {
                let source = self.frame.eval_expr(encoder, source)?;
                // The body is executed lazily, when its values are needed, so its uses of groups
                // are recorded here. They are recorded twice, because each iteration follows the
                // uses of the previous one.
                for _ in 0..2 {
                    visit::each_stmt(body, &mut |inner| {
                        self.record_group_tests(encoder, inner);
                        if let StmtKind::Spawn { group, .. } = inner.kind {
                            self.record_group_change(encoder, group);
                        }
                    });
                }
                if let Some(change) = first_change_of_state(body) {
                    return reject_claim(
                        change.span,
                        "this check does not support a loop that changes the state",
                    );
                }
                let outer = self.clone();
                let body: Function<'a> = Rc::new(move |encoder, element| {
                    let mut inner = outer.clone();
                    inner.frame.bind_pattern(encoder, pat, element);
                    inner.execute_block(encoder, body)
                });
                encoder.flat_map_sequence(&source, &body)?
            }
            StmtKind::Set(id, value) => {
                let value = self.frame.eval_expr(encoder, value)?;
                let variable = &mut Rc::make_mut(&mut self.frame.after)[id.index()];
                *variable = encoder.if_then_else(&encoder.path.clone(), value, variable.clone());
                Value::empty()
            }
            StmtKind::Stop => {
                self.stops = self.stops.or(&encoder.path);
                Value::empty()
            }
            StmtKind::Send { delay, to, message, body, signed } => {
                let delay = match delay {
                    Some(delay) => self.frame.eval_expr(encoder, delay)?,
                    None => Value::int(Term::int(0)),
                };
                let to = self.frame.eval_expr(encoder, to)?;
                let body = self.frame.eval_expr(encoder, body)?;
                let message = encoder.message_value(*message, &body, *signed)?;
                Value::one(Value::Tuple([delay, to, message].into()))
            }
            StmtKind::Perform(value) | StmtKind::Yield(value) => {
                Value::one(self.frame.eval_expr(encoder, value)?)
            }
            StmtKind::Spawn { at: Some(_), .. } | StmtKind::Step { message: Some(_), .. } => {
                return reject_claim(
                    stmt.span,
                    "this check does not support a class that simulates a location",
                );
            }
            StmtKind::Spawn { group, machine, at: None, args } => {
                let mut spawned = Value::empty();
                if self.collected == Collected::Spawns(*group) {
                    let args = args.iter().map(|arg| self.frame.eval_operand(encoder, arg));
                    let args: Vec<Operand<'_, 'a>> = args.collect::<Translated<_>>()?;
                    spawned = Value::one(encoder.machine_value(Some(*machine), &args)?);
                }
                self.record_group_change(encoder, *group);
                spawned
            }
            StmtKind::Step { group, message: None, into } => {
                self.record_group_change(encoder, *group);
                let usage = &mut self.group_uses[group.index()];
                usage.is_stepped = usage.is_stepped.or(&encoder.path);
                usage.is_closed = usage.is_closed.or(&encoder.path);
                let produced = self.groups[group.index()].produced.clone();
                match into {
                    Some(local) => {
                        self.frame.bind_pattern(encoder, &Pat::Local(*local), produced);
                        Value::empty()
                    }
                    None if self.collected == Collected::Outputs => produced,
                    None => Value::empty(),
                }
            }
            StmtKind::InPlace(change) => change.panic_unexpected(),
        })
    }

    /// Records that the current path spawns a machine in `group` or steps the group.
    fn record_group_change(&mut self, encoder: &Encoder<'a>, group: GroupId) {
        let usage = &mut self.group_uses[group.index()];
        usage.is_out_of_order = usage.is_out_of_order.or(&encoder.path.and(&usage.is_closed));
        usage.is_changed = usage.is_changed.or(&encoder.path);
        let behaviour = &self.groups[group.index()];
        Rc::make_mut(&mut self.frame.childless)[group.index()] =
            usage.is_changed.if_then_else(&behaviour.ends_childless, &behaviour.was_childless);
    }

    /// Records which groups the expressions of `stmt` test for being empty. A test after a change
    /// closes the group.
    fn record_group_tests(&mut self, encoder: &Encoder<'a>, stmt: &Stmt) {
        for expr in visit::exprs(stmt) {
            visit::each_subexpr(expr, &mut |part| {
                if let ExprKind::Childless(group) = part.kind {
                    let usage = &mut self.group_uses[group.index()];
                    usage.is_closed = usage.is_closed.or(&encoder.path.and(&usage.is_changed));
                }
            });
        }
    }

    fn execute_case(
        &mut self,
        encoder: &mut Encoder<'a>,
        ty: &Ty,
        whole: &Term,
        arms: &'a [(Shape, Vec<Stmt>)],
    ) -> Translated<Value<'a>> {
        let ((shape, body), later) = arms.split_first().expect("each type has a shape");
        let test = self.frame.match_shape(encoder, shape, ty, whole);
        if later.is_empty() {
            return self.execute_block(encoder, body);
        }
        let yes = encoder.under_condition(&test, |encoder| self.execute_block(encoder, body))?;
        let no = encoder
            .under_condition(&test.not(), |encoder| self.execute_case(encoder, ty, whole, later))?;
        Ok(encoder.if_then_else(&test, yes, no))
    }
}

/// The first statement in a block that sets a variable, stops the machine or steps a group.
fn first_change_of_state(block: &[Stmt]) -> Option<&Stmt> {
    block.iter().find_map(|stmt| match stmt.kind {
        StmtKind::Set(..) | StmtKind::Stop | StmtKind::Step { .. } => Some(stmt),
        _ => visit::blocks(stmt).into_iter().find_map(|inner| first_change_of_state(inner)),
    })
}
