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
use crate::execution::open::unusable;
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

    /// The same compiler, whose code counts its branches if there is a counter.
    pub fn counting(self, branches: Option<Branches>) -> Self {
        Self { branches, ..self }
    }

    /// Marks code as a branch: it runs only under a condition.
    fn branch<T: 'static>(&self, code: Code<T>) -> Code<T> {
        let Some(probe) = self.branches.as_ref().map(Branches::probe) else { return code };
        Box::new(move |frame| {
            probe.reach();
            code(frame)
        })
    }

    /// The site that a fault reports. In the library it is left unknown: the caller of the library
    /// function fills in its own.
    fn site(&self, span: Span) -> Site {
        let cited = self.sources.cited(span);
        cited.map_or(Site::UNKNOWN, |(file, at)| Site::of(file, at.line, at.column))
    }

    fn fault(&self, kind: FaultKind, span: Span) -> Fault {
        Fault::new(kind, self.site(span))
    }

    /// Compiles an action.
    pub fn action(&self, action: &evc_ir::Action) -> Action {
        let keys = action.key.iter();
        let (args, values): (Vec<_>, Vec<_>) =
            keys.map(|(arg, value)| (arg.index(), self.expr(value))).unzip();
        Action {
            pattern: action.pattern.clone(),
            locals: action.locals.len(),
            guard: action.guard.as_ref().map(|guard| self.test(guard)),
            key: (!args.is_empty()).then_some((args, values)),
            only_begins: action.only_begins(),
            body: self.block(&action.body),
        }
    }

    /// Compiles the body of an action, a conditional or a loop.
    fn block(&self, block: &[Stmt]) -> Code<()> {
        let mut stmts: Vec<_> = block.iter().map(|stmt| self.after_edits(stmt)).collect();
        self.branch(match (stmts.pop(), stmts.is_empty()) {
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
    fn stmt(&self, stmt: &Stmt) -> Code<()> {
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                let pat = pat.clone();
                if let ExprKind::When(id) = value.kind {
                    return Box::new(move |frame| {
                        frame.bind(&pat, frame.var(id));
                        Ok(())
                    });
                }
                let value = self.expr(value);
                Box::new(move |frame| {
                    let value = value(frame)?;
                    frame.bind_owned(&pat, value);
                    Ok(())
                })
            }
            StmtKind::If(condition, yes, no) => {
                let condition = self.test(condition);
                let yes = self.block(yes);
                if no.is_empty() && self.branches.is_none() {
                    return Box::new(
                        move |frame| if condition(frame)? { yes(frame) } else { Ok(()) },
                    );
                }
                let no = self.block(no);
                Box::new(move |frame| if condition(frame)? { yes(frame) } else { no(frame) })
            }
            StmtKind::Case(value, arms) => {
                let blocks = arms.iter().map(|(shape, block)| (shape, self.block(block)));
                self.choice(value, blocks.collect())
            }
            StmtKind::For(pat, bag, block) => {
                let pat = pat.clone();
                if let Some(broadcast) = self.broadcast(&pat, bag, block, stmt.span) {
                    return broadcast;
                }
                let bag = self.expr(bag);
                let block = self.block(block);
                let ill_typed = self.fault(FaultKind::IllTyped, stmt.span);
                Box::new(move |frame| {
                    let elements = elements(bag(frame)?, &ill_typed)?;
                    elements.iter().try_for_each(|element| {
                        frame.bind(&pat, element);
                        block(frame)
                    })
                })
            }
            StmtKind::Set(var, value) => self.assignment(*var, value),
            StmtKind::Send { .. } | StmtKind::Perform(_) => self.sending(stmt),
            StmtKind::Yield(value) => {
                let value = self.expr(value);
                Box::new(move |frame| {
                    let value = value(frame)?;
                    if let Out::Values(values) = &mut frame.out {
                        values.push(value);
                    }
                    Ok(())
                })
            }
            StmtKind::Spawn { .. } | StmtKind::Step { .. } => self.spawning(stmt),
            StmtKind::Stop => Box::new(|frame| {
                frame.stops = true;
                Ok(())
            }),
            StmtKind::InPlace(change) => change.unexpected(),
        }
    }

    /// A loop that sends the same message to each location of a list or bag. It builds the message
    /// once.
    fn broadcast(&self, pat: &Pat, bag: &Expr, block: &[Stmt], span: Span) -> Option<Code<()>> {
        let ([stmt], Pat::Local(each)) = (block, pat) else { return None };
        let StmtKind::Send { delay: None, to, message, body, signed } = &stmt.kind else {
            return None;
        };
        let is_each = |kind: &ExprKind| *kind == ExprKind::Local(*each);
        if !is_each(&to.kind) || visit::any(body, &is_each) {
            return None;
        }
        let bag = self.operand(bag);
        let body = self.branch(self.expr(body));
        let index = Some(message.0);
        let authentic = *signed;
        let ill_typed = self.fault(FaultKind::IllTyped, span);
        Some(Box::new(move |frame| {
            let mut built = None;
            for to in elements(bag.value(frame)?, &ill_typed)?.iter() {
                let to = expr::loc(to)?;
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

    fn sending(&self, stmt: &Stmt) -> Code<()> {
        match &stmt.kind {
            StmtKind::Send { delay, to, message, body, signed } => {
                let delay = delay.as_ref().map(|delay| (self.int(delay), self.site(delay.span)));
                let to = self.operand(to);
                let body = self.expr(body);
                let index = Some(message.0);
                let authentic = *signed;
                Box::new(move |frame| {
                    let delay_ms = match &delay {
                        Some((delay, site)) => milliseconds(delay(frame)?, site)?,
                        None => 0,
                    };
                    let to = to.inspect(frame, |_, to| expr::loc(to))?;
                    let msg = Message { index, body: body(frame)?, authentic };
                    if let Out::Sends(fx) = &mut frame.out {
                        fx.send_after(delay_ms, to, msg);
                    }
                    Ok(())
                })
            }
            StmtKind::Perform(instruction) => {
                let site = self.site(instruction.span);
                let ill_typed = self.fault(FaultKind::IllTyped, instruction.span);
                let instruction = self.expr(instruction);
                Box::new(move |frame| {
                    let value = instruction(frame)?;
                    let parts = if let Value::Tuple(parts) = &value { &parts[..] } else { &[] };
                    let [Value::Int(delay), Value::Loc(to), Value::Msg(msg)] = parts else {
                        return Err(unusable(&value, &ill_typed));
                    };
                    let delay_ms = milliseconds(*delay, &site)?;
                    let msg = frame.event.compiled.received(msg);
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

    fn spawning(&self, stmt: &Stmt) -> Code<()> {
        match &stmt.kind {
            StmtKind::Spawn { group, machine, at, args } => {
                let group = *group;
                let kind = machine.index();
                let at = at.as_ref().map(|at| self.expr(at));
                let args: Vec<_> = args.iter().map(|arg| self.expr(arg)).collect();
                Box::new(move |frame| {
                    let loc = match &at {
                        Some(at) => expr::loc(&at(frame)?)?,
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
                let ill_typed = self.fault(FaultKind::IllTyped, stmt.span);
                let message = message.as_ref().map(|message| self.expr(message));
                Box::new(move |frame| match &message {
                    None => step(frame, group, None, into),
                    Some(message) => {
                        let Value::Msg(msg) = message(frame)? else {
                            return Err(ill_typed.clone());
                        };
                        let msg = frame.event.compiled.received(&msg);
                        step(frame, group, Some(&msg), into)
                    }
                })
            }
            _ => Box::new(|_| Ok(())),
        }
    }
}

/// Lets the machines of a group handle the event, or another message instead.
fn step(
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
            frame.let_local(local, Value::Bag(values.into()));
            Ok(())
        }
    }
}

/// The elements of a list or bag.
fn elements(value: Value, ill_typed: &Fault) -> Result<Arc<[Value]>, Fault> {
    match value {
        Value::List(elements) | Value::Bag(elements) => Ok(elements),
        other => Err(unusable(&other, ill_typed)),
    }
}

/// A delay, which may not be negative.
fn milliseconds(delay: i64, site: &Site) -> Result<u64, Fault> {
    u64::try_from(delay).map_err(|_| Fault::new(FaultKind::NegativeDelay(delay), *site))
}
