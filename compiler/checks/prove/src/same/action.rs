//! Executes an action of the IR on symbolic values, along all its paths at once.
//!
//! The machines of a group are not executed. What they do at the event is an unknown, which is
//! right if the action changes the group in order: first its spawns, then at most one step.

use std::rc::Rc;

use evc_ir::{Action, ExprKind, GroupId, Pat, Shape, Stmt, StmtKind, Ty, visit};

use crate::claim::{Translated, refuse};
use crate::same::frame::Frame;
use crate::same::operations::Operand;
use crate::same::symbolic::{Encoder, Function, Value};
use crate::term::Term;

/// What the machines of a group do at an event, if they are stepped after all spawns.
#[derive(Clone)]
pub(super) struct GroupBehaviour<'a> {
    /// Whether the group has no machine before the event.
    pub(super) was_childless: Term,
    /// The values that they yield or the instructions that they send, in order.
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
    /// Whether the action has relied on the end of all changes: by a step, or by a test for
    /// machines after a change.
    is_closed: Term,
    /// Whether it has changed the group after that.
    pub(super) is_out_of_order: Term,
}

/// An action in progress. Its frame has the next state.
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

    /// Executes an action for the body of its message, if it has one. Returns what it collects.
    pub(super) fn action(
        &mut self,
        encoder: &mut Encoder<'a>,
        action: &'a Action,
        body: Option<Value<'a>>,
    ) -> Translated<Value<'a>> {
        assert!(encoder.path.is(true), "the path condition is the guard of each update");
        body.into_iter().for_each(|body| self.frame.bind(encoder, &action.pattern, body));
        let guard = match &action.guard {
            Some(guard) => self.frame.term(encoder, guard)?,
            None => Term::new(true),
        };
        self.guarded(encoder, &guard, &action.body)
    }

    /// Executes a block that runs if a condition holds.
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

    /// Executes a statement, and returns what it collects.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn stmt(&mut self, encoder: &mut Encoder<'a>, stmt: &'a Stmt) -> Translated<Value<'a>> {
        self.note_tests_of_groups(encoder, stmt);
        Ok(match &stmt.kind {
            StmtKind::Send { .. } | StmtKind::Perform(_) | StmtKind::Yield(_)
                if self.collected != Collected::Outputs =>
            {
                Value::empty()
            }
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
                // The body runs only when its values are needed, so its uses of groups are noted
                // here. They are noted twice, because each turn follows those of the turn before.
                for _ in 0..2 {
                    visit::each_stmt(body, &mut |inner| {
                        self.note_tests_of_groups(encoder, inner);
                        if let StmtKind::Spawn { group, .. } = inner.kind {
                            self.note_change(encoder, group);
                        }
                    });
                }
                if let Some(change) = first_change_of_state(body) {
                    return refuse(change.span, "a loop changes the state");
                }
                let outer = self.clone();
                let body: Function<'a> = Rc::new(move |encoder, element| {
                    let mut inner = outer.clone();
                    inner.frame.bind(encoder, pat, element);
                    inner.block(encoder, body)
                });
                encoder.each(&source, &body)?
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
            StmtKind::Perform(value) | StmtKind::Yield(value) => {
                Value::one(self.frame.expr(encoder, value)?)
            }
            StmtKind::Spawn { at: Some(_), .. } | StmtKind::Step { message: Some(_), .. } => {
                return refuse(stmt.span, "it simulates a location");
            }
            StmtKind::Spawn { group, machine, at: None, args } => {
                let mut spawned = Value::empty();
                if self.collected == Collected::Spawns(*group) {
                    let args = args.iter().map(|arg| self.frame.operand(encoder, arg));
                    let args: Vec<Operand<'_, 'a>> = args.collect::<Translated<_>>()?;
                    spawned = Value::one(encoder.machine(Some(*machine), &args)?);
                }
                self.note_change(encoder, *group);
                spawned
            }
            StmtKind::Step { group, message: None, into } => {
                self.note_change(encoder, *group);
                let usage = &mut self.group_uses[group.index()];
                usage.is_stepped = usage.is_stepped.or(&encoder.path);
                usage.is_closed = usage.is_closed.or(&encoder.path);
                let produced = self.groups[group.index()].produced.clone();
                match into {
                    Some(local) => {
                        self.frame.bind(encoder, &Pat::Local(*local), produced);
                        Value::empty()
                    }
                    None if self.collected == Collected::Outputs => produced,
                    None => Value::empty(),
                }
            }
            StmtKind::InPlace(change) => change.unexpected(),
        })
    }

    /// Notes a spawn in a group, or a step of it.
    fn note_change(&mut self, encoder: &Encoder<'a>, group: GroupId) {
        let usage = &mut self.group_uses[group.index()];
        usage.is_out_of_order = usage.is_out_of_order.or(&encoder.path.and(&usage.is_closed));
        usage.is_changed = usage.is_changed.or(&encoder.path);
        let behaviour = &self.groups[group.index()];
        Rc::make_mut(&mut self.frame.childless)[group.index()] =
            usage.is_changed.choose(&behaviour.ends_childless, &behaviour.was_childless);
    }

    /// Notes the groups that the expressions of a statement test for machines.
    fn note_tests_of_groups(&mut self, encoder: &Encoder<'a>, stmt: &Stmt) {
        for expr in visit::exprs(stmt) {
            visit::each(expr, &mut |part| {
                if let ExprKind::Childless(group) = part.kind {
                    let usage = &mut self.group_uses[group.index()];
                    usage.is_closed = usage.is_closed.or(&encoder.path.and(&usage.is_changed));
                }
            });
        }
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

/// The first statement in a block that sets a variable, stops the machine or steps a group.
fn first_change_of_state(block: &[Stmt]) -> Option<&Stmt> {
    block.iter().find_map(|stmt| match stmt.kind {
        StmtKind::Set(..) | StmtKind::Stop | StmtKind::Step { .. } => Some(stmt),
        _ => visit::blocks(stmt).into_iter().find_map(|inner| first_change_of_state(inner)),
    })
}
