//! Compiles the IR to closures.
//!
//! Conditions and integers have closures of their own types, so no `Value` is built for them. The
//! elements of lists and bags are appended directly to the result.

mod assignment;
mod choice;
mod collect;
mod expr;
mod fold;
mod function;
mod library;
mod number;
mod operand;
mod plan;
mod tail_calls;

use std::sync::Arc;

use evc_base::{SourceMap, Span};
use evc_ir::recursion::Recursion;
use evc_ir::{Expr, ExprKind, Pat, Stmt, StmtKind, visit};
use evc_runtime::dynamic::Message;
use evc_runtime::{Fault, FaultKind, Site, Value};

use crate::branches::Branches;
use crate::execution::compiled::Action;
use crate::execution::instance::Instance;
use crate::execution::open::unusable_value_error;
use crate::execution::{Code, Frame, Out};
use crate::typed::Types;

/// The context that compilation needs in addition to the system.
pub(crate) struct Compiler<'a> {
    sources: &'a SourceMap,
    types: &'a Types,
    recursion: Recursion,
    /// The counter of the branches that run, if they are counted.
    branches: Option<Branches>,
}

impl<'a> Compiler<'a> {
    pub fn new(sources: &'a SourceMap, types: &'a Types, recursion: Recursion) -> Self {
        Self { sources, types, recursion, branches: None }
    }

    /// Returns the compiler set to record branch coverage in `branches`, if that is given.
    pub fn with_coverage(self, branches: Option<Branches>) -> Self {
        Self { branches, ..self }
    }

    /// Wraps `code`, which runs only under a condition, so that it records its branch as taken.
    /// Without coverage, returns `code` unchanged.
    fn instrument_branch<T: 'static>(&self, code: Code<T>) -> Code<T> {
        let Some(probe) = self.branches.as_ref().map(Branches::new_probe) else { return code };
        Box::new(move |frame| {
            probe.mark_taken();
            code(frame)
        })
    }

    /// Returns the source location that a run-time error at `span` reports. In the library it is
    /// left unknown, and the caller of the library function fills in its own location.
    fn error_site(&self, span: Span) -> Site {
        let cited = self.sources.cited(span);
        cited.map_or(Site::UNKNOWN, |(file, at)| Site::of(file, at.line, at.column))
    }

    fn fault_at(&self, kind: FaultKind, span: Span) -> Fault {
        Fault::new(kind, self.error_site(span))
    }

    /// Compiles an action.
    pub fn compile_action(&self, action: &evc_ir::Action) -> Action {
        let keys = action.key.iter();
        let (args, values): (Vec<_>, Vec<_>) =
            keys.map(|(arg, value)| (arg.index(), self.compile_expr(value))).unzip();
        Action {
            pattern: action.pattern.clone(),
            locals: action.locals.len(),
            guard: action.guard.as_ref().map(|guard| self.compile_bool(guard)),
            key: (!args.is_empty()).then_some((args, values)),
            only_begins: action.acts_only_at_first_event(),
            body: self.compile_block(&action.body),
        }
    }

    /// Compiles the body of an action, a conditional or a loop.
    fn compile_block(&self, block: &[Stmt]) -> Code<()> {
        let mut stmts: Vec<_> =
            block.iter().map(|stmt| self.compile_stmt_after_edits(stmt)).collect();
        self.instrument_branch(match (stmts.pop(), stmts.is_empty()) {
            (None, _) => Box::new(|_| Ok(())),
            (Some(only), true) => only,
            (Some(last), false) => Box::new(move |frame| {
                for stmt in &stmts {
                    stmt(frame)?;
                }
                last(frame)
            }),
        })
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn compile_stmt(&self, stmt: &Stmt) -> Code<()> {
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                let pat = pat.clone();
                if let ExprKind::When(id) = value.kind {
                    return Box::new(move |frame| {
                        frame.bind(&pat, frame.var_before_event(id));
                        Ok(())
                    });
                }
                let value = self.compile_expr(value);
                Box::new(move |frame| {
                    let value = value(frame)?;
                    frame.bind_owned(&pat, value);
                    Ok(())
                })
            }
            StmtKind::If(condition, yes, no) => {
                let condition = self.compile_bool(condition);
                let yes = self.compile_block(yes);
                if no.is_empty() && self.branches.is_none() {
                    return Box::new(
                        move |frame| if condition(frame)? { yes(frame) } else { Ok(()) },
                    );
                }
                let no = self.compile_block(no);
                Box::new(move |frame| if condition(frame)? { yes(frame) } else { no(frame) })
            }
            StmtKind::Case(value, arms) => {
                let blocks = arms.iter().map(|(shape, block)| (shape, self.compile_block(block)));
                self.compile_match(value, blocks.collect())
            }
            StmtKind::For(pat, bag, block) => {
                let pat = pat.clone();
                if let Some(broadcast) = self.try_compile_broadcast(&pat, bag, block, stmt.span) {
                    return broadcast;
                }
                let bag = self.compile_expr(bag);
                let block = self.compile_block(block);
                let ill_typed = self.fault_at(FaultKind::IllTyped, stmt.span);
                Box::new(move |frame| {
                    let elements = expect_elements(bag(frame)?, &ill_typed)?;
                    elements.iter().try_for_each(|element| {
                        frame.bind(&pat, element);
                        block(frame)
                    })
                })
            }
            StmtKind::Set(var, value) => self.compile_assignment(*var, value),
            StmtKind::Send { .. } | StmtKind::Perform(_) => self.compile_send(stmt),
            StmtKind::Yield(value) => {
                let value = self.compile_expr(value);
                Box::new(move |frame| {
                    let value = value(frame)?;
                    if let Out::Values(values) = &mut frame.out {
                        values.push(value);
                    }
                    Ok(())
                })
            }
            StmtKind::Spawn { .. } | StmtKind::Step { .. } => self.compile_spawn_or_step(stmt),
            StmtKind::Stop => Box::new(|frame| {
                frame.stops = true;
                Ok(())
            }),
            StmtKind::InPlace(change) => change.panic_unexpected(),
        }
    }

    /// Compiles the loop `for pat in bag` as a broadcast, if its `block` only sends the same
    /// message to each location without delay. The message is then built once.
    fn try_compile_broadcast(
        &self,
        pat: &Pat,
        bag: &Expr,
        block: &[Stmt],
        span: Span,
    ) -> Option<Code<()>> {
        let ([stmt], Pat::Local(each)) = (block, pat) else { return None };
        let StmtKind::Send { delay: None, to, message, body, signed } = &stmt.kind else {
            return None;
        };
        let is_each = |kind: &ExprKind| *kind == ExprKind::Local(*each);
        if !is_each(&to.kind) || visit::any_subexpr(body, &is_each) {
            return None;
        }
        let bag = self.compile_operand(bag);
        let body = self.instrument_branch(self.compile_expr(body));
        let index = Some(message.0);
        let authentic = *signed;
        let ill_typed = self.fault_at(FaultKind::IllTyped, span);
        Some(Box::new(move |frame| {
            let mut built = None;
            for to in expect_elements(bag.evaluate(frame)?, &ill_typed)?.iter() {
                let to = expr::expect_loc(to)?;
                let body = match &built {
                    Some(body) => body,
                    None => built.insert(body(frame)?),
                };
                if let Out::Sends(fx) = &mut frame.out {
                    fx.send(to, Message { index, body: body.clone(), authentic });
                }
            }
            Ok(())
        }))
    }

    /// Compiles a `Send` or `Perform` statement.
    fn compile_send(&self, stmt: &Stmt) -> Code<()> {
        match &stmt.kind {
            StmtKind::Send { delay, to, message, body, signed } => {
                let delay = delay
                    .as_ref()
                    .map(|delay| (self.compile_int(delay), self.error_site(delay.span)));
                let to = self.compile_operand(to);
                let body = self.compile_expr(body);
                let index = Some(message.0);
                let authentic = *signed;
                Box::new(move |frame| {
                    let delay_ms = match &delay {
                        Some((delay, site)) => checked_delay_ms(delay(frame)?, site)?,
                        None => 0,
                    };
                    let to = to.with_value(frame, |_, to| expr::expect_loc(to))?;
                    let msg = Message { index, body: body(frame)?, authentic };
                    if let Out::Sends(fx) = &mut frame.out {
                        fx.send_after(delay_ms, to, msg);
                    }
                    Ok(())
                })
            }
            StmtKind::Perform(instruction) => {
                let site = self.error_site(instruction.span);
                let ill_typed = self.fault_at(FaultKind::IllTyped, instruction.span);
                let instruction = self.compile_expr(instruction);
                Box::new(move |frame| {
                    let value = instruction(frame)?;
                    let parts = if let Value::Tuple(parts) = &value { &parts[..] } else { &[] };
                    let [Value::Int(delay), Value::Loc(to), Value::Msg(msg)] = parts else {
                        return Err(unusable_value_error(&value, &ill_typed));
                    };
                    let delay_ms = checked_delay_ms(*delay, &site)?;
                    let msg = frame.event.compiled.to_received_message(msg);
                    if msg.index.is_none() {
                        return Err(ill_typed.clone());
                    }
                    if let Out::Sends(fx) = &mut frame.out {
                        fx.send_after(delay_ms, *to, msg);
                    }
                    Ok(())
                })
            }
            _ => Box::new(|_| Ok(())),
        }
    }

    /// Compiles a `Spawn` statement, which starts a child machine, or a `Step` statement, which
    /// steps a group of them.
    fn compile_spawn_or_step(&self, stmt: &Stmt) -> Code<()> {
        match &stmt.kind {
            StmtKind::Spawn { group, machine, at, args } => {
                let group = *group;
                let kind = machine.index();
                let at = at.as_ref().map(|at| self.compile_expr(at));
                let args: Vec<_> = args.iter().map(|arg| self.compile_expr(arg)).collect();
                Box::new(move |frame| {
                    let loc = match &at {
                        Some(at) => expr::expect_loc(&at(frame)?)?,
                        None => frame.loc,
                    };
                    let mut values = Vec::with_capacity(args.len());
                    for arg in &args {
                        values.push(arg(frame)?);
                    }
                    let child = Instance::new(kind, loc, values, frame.event, frame.pool)?;
                    if let Some(child) = child {
                        frame.group(group).spawn(child);
                    }
                    Ok(())
                })
            }
            StmtKind::Step { group, message, into } => {
                let group = *group;
                let into = *into;
                let ill_typed = self.fault_at(FaultKind::IllTyped, stmt.span);
                let message = message.as_ref().map(|message| self.compile_expr(message));
                Box::new(move |frame| match &message {
                    None => step_group(frame, group, None, into),
                    Some(message) => {
                        let Value::Msg(msg) = message(frame)? else {
                            return Err(ill_typed.clone());
                        };
                        let msg = frame.event.compiled.to_received_message(&msg);
                        step_group(frame, group, Some(&msg), into)
                    }
                })
            }
            _ => Box::new(|_| Ok(())),
        }
    }
}

/// Steps the machines of group `id` with the current event, or with `message` instead. If `into` is
/// given, their values are stored in that local as a bag.
fn step_group(
    frame: &mut Frame<'_>,
    id: evc_ir::GroupId,
    message: Option<&Message>,
    into: Option<evc_ir::LocalId>,
) -> Result<(), Fault> {
    let Frame { event, loc, groups, out, pool, kind, .. } = frame;
    let group = groups.get_mut(id.index()).expect("verified IR names groups of its machine");
    let kind = event.compiled.kind(*kind).groups.get(id.index());
    let kind = kind.expect("verified IR names groups of its machine");
    let event = crate::execution::Event { message: message.unwrap_or(event.message), ..*event };
    match into {
        None => group.step(kind, *loc, event, out, pool),
        Some(local) => {
            let mut values = Vec::new();
            group.step(kind, *loc, event, &mut Out::Values(&mut values), pool)?;
            frame.set_local(local, Value::Bag(values.into()));
            Ok(())
        }
    }
}

/// Returns the elements of `value`, which must be a list or a bag.
fn expect_elements(value: Value, ill_typed: &Fault) -> Result<Arc<[Value]>, Fault> {
    match value {
        Value::List(elements) | Value::Bag(elements) => Ok(elements),
        other => Err(unusable_value_error(&other, ill_typed)),
    }
}

/// Converts `delay` to unsigned milliseconds. A negative delay is a run-time error at `site`.
fn checked_delay_ms(delay: i64, site: &Site) -> Result<u64, Fault> {
    u64::try_from(delay).map_err(|_| Fault::new(FaultKind::NegativeDelay(delay), *site))
}
