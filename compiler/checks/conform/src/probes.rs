//! Probes: messages that ask a process whether it offers one action.
//!
//! A process may offer one action for each entry of its state, so listing all offers at each event
//! takes quadratic time. The handler of a probe is a program slice: the code that computes the
//! offers, reduced to one kind of action. A loop over a range that only varies one component of the
//! action becomes a range test of that component. Code that may fail at run time stays in the
//! slice, so a probe fails if computing the offers fails.

use std::collections::BTreeMap;

use evc_interp::{Machine, Message};
use evc_ir::simplify::dead;
use evc_ir::{
    self as ir, Action, Binary, Direction, Expr, ExprKind, Header, Local, LocalId, MessageId, Pat,
    Primitive, Stmt, StmtKind, System, Trigger, Ty, Unary, visit,
};
use evc_runtime::list::RANGE_MAX;
use evc_runtime::{Effects, Fault, Process, Value};

/// Maps the index of each action to the message index of its probe. The probe for `None` only
/// checks whether computing the offers fails at run time.
#[derive(Clone, Debug, Default)]
pub struct Probes(BTreeMap<Option<u32>, u32>);

impl Probes {
    /// Returns a copy of the system with an additional message for each probe.
    pub fn add(system: &System) -> (System, Self) {
        let mut probed = system.clone();
        let mut probes = BTreeMap::new();
        let Some(offers) = system[system.root].action_with_trigger(Trigger::Offer) else {
            return (probed, Self(probes));
        };
        let actions =
            system.messages.iter().zip(0..).filter(|(it, _)| it.direction == Direction::Action);
        let (first, _) = actions.clone().next().expect("a process offers only actions");
        let kinds = actions.map(|(action, index)| (action.ty.clone(), Some(index)));
        for (ty, wanted) in kinds.chain([(Ty::Unit, None)]) {
            let index = probed.messages.len() as u32;
            let handler = build_probe_handler(offers, wanted.map(MessageId), &ty);
            let root = probed.machines.get_mut(system.root.index()).expect("a system has its root");
            root.actions.push(Action { trigger: Trigger::Receive(MessageId(index)), ..handler });
            // The space prevents a clash with a name in a specification.
            let name = format!("probe {index}");
            probed.messages.push(ir::Message {
                header: Header::Literal(vec!["evc".into(), name.as_str().into()]),
                name: name.into(),
                direction: Direction::Internal,
                ty,
                is_input: false,
                has_range: false,
                is_deadline: false,
                naturals: None,
                ..first.clone()
            });
            probes.insert(wanted, index);
        }
        (probed, Self(probes))
    }

    /// Records a subset of the actions that `machine` offers in `fx`. The subset includes `wanted`
    /// if the process offers it.
    ///
    /// # Errors
    /// If computing the offers fails at run time.
    pub(crate) fn probe_offers(
        &self,
        machine: &Machine,
        wanted: Option<&Message>,
        fx: &mut Effects<Message>,
    ) -> Result<(), Fault> {
        match self.0.get(&wanted.and_then(|action| action.index)) {
            Some(index) if !machine.halted() => {
                let body = wanted.map_or(Value::Unit, |action| action.body.clone());
                machine.clone().step(Message { index: Some(*index), body, authentic: false }, fx)
            }
            _ => machine.offer(fx),
        }
    }
}

/// Builds the handler of the probe for the action `wanted`, whose body has the type `ty`, by
/// slicing `offers`.
fn build_probe_handler(offers: &Action, wanted: Option<MessageId>, ty: &Ty) -> Action {
    let mut action = offers.clone();
    let body = add_local(&mut action.locals, ty.clone());
    action.pattern = Pat::Local(body);
    slice_block(&mut action.body, &mut action.locals, wanted, body);
    dead::remove_dead_code(&mut action);
    action
}

/// Adds a local of type `ty` to `locals`, and returns its ID.
fn add_local(locals: &mut Vec<Local>, ty: Ty) -> LocalId {
    locals.push(Local { name: "wanted".into(), ty });
    LocalId(locals.len() as u32 - 1)
}

/// Removes the statements of `block` that cannot offer the action `wanted`, unless they may fail at
/// run time, and turns loops over ranges into range tests. The local `body` holds the body of the
/// wanted action.
fn slice_block(
    block: &mut Vec<Stmt>,
    locals: &mut Vec<Local>,
    wanted: Option<MessageId>,
    body: LocalId,
) {
    block.retain(|stmt| {
        !matches!(stmt.kind, StmtKind::Send { message, .. } if Some(message) != wanted)
            || may_fault(stmt)
    });
    for mut stmt in std::mem::take(block) {
        for inner in visit::blocks_mut(&mut stmt) {
            slice_block(inner, locals, wanted, body);
        }
        block.extend(loop_as_range_test(&stmt, locals, body).unwrap_or_else(|| vec![stmt]));
    }
}

fn may_fault(stmt: &Stmt) -> bool {
    let is_valid_delay = |delay: &Expr| matches!(delay.kind, ExprKind::Int(0..));
    matches!(&stmt.kind, StmtKind::Send { delay: Some(delay), .. } if !is_valid_delay(delay))
        || matches!(stmt.kind, StmtKind::Perform(_))
        || visit::exprs(stmt).into_iter().any(Expr::may_fault)
}

/// If `stmt` is a loop over a range, returns the statements that replace it: instead of iterating,
/// they test whether the component of the wanted action `body` is in the range. Returns `None` if
/// the loop may fail at run time, or unless all its actions have the loop variable in the same
/// component.
fn loop_as_range_test(stmt: &Stmt, locals: &mut Vec<Local>, body: LocalId) -> Option<Vec<Stmt>> {
    let StmtKind::For(pat, source, block) = &stmt.kind else { return None };
    let mut source = source;
    while let ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) = &source.kind {
        source = inner;
    }
    let ExprKind::Primitive(Primitive::FromUpto, bounds) = &source.kind else { return None };
    let mut is_safe = true;
    let mut patterns = Vec::new();
    visit::each_stmt(block, &mut |stmt| {
        is_safe &= !may_fault(stmt);
        if let StmtKind::Send { body, .. } = &stmt.kind {
            patterns.push(pattern_binding_variable(pat, body));
        }
    });
    patterns.dedup();
    let span = stmt.span;
    let statement = |kind| Stmt { kind, span };
    let read = |id: LocalId, ty| Expr::new(ExprKind::Local(id), ty, span);
    let component = match (&patterns[..], pat) {
        _ if !is_safe => return None,
        ([], _) => None,
        ([Some(pattern)], Pat::Local(number)) => Some((pattern.clone(), *number)),
        _ => return None,
    };
    let [from, to] = [(); 2].map(|()| add_local(locals, Ty::Int));
    let [lower, upper] = &bounds[..] else { unreachable!("a range has two bounds") };
    let mut stmts = vec![
        statement(StmtKind::Let(Pat::Local(from), lower.clone())),
        statement(StmtKind::Let(Pat::Local(to), upper.clone())),
        fault_if_too_long(source, from, to),
    ];
    let Some((pattern, number)) = component else { return Some(stmts) };
    let compared = |op, a, b| {
        let [a, b] = [a, b].map(|id| read(id, Ty::Int).into());
        Expr::new(ExprKind::Binary(op, a, b), Ty::Bool, span).into()
    };
    let is_within =
        ExprKind::And(compared(Binary::AtMost, from, number), compared(Binary::Less, number, to));
    let ty = locals.get(body.index()).expect("the body is a local").ty.clone();
    let kinds = [
        StmtKind::Let(pattern, read(body, ty)),
        StmtKind::If(Expr::new(is_within, Ty::Bool, span), block.clone(), Vec::new()),
    ];
    stmts.extend(kinds.map(statement));
    Some(stmts)
}

/// Returns a statement that fails if `range` does, but builds no list. The locals `from` and `to`
/// hold the ends of the range.
fn fault_if_too_long(range: &Expr, from: LocalId, to: LocalId) -> Stmt {
    let span = range.span;
    let int = |kind| Expr::new(kind, Ty::Int, span);
    let [from, to] = [from, to].map(|id| int(ExprKind::Local(id)));
    let less = |a: Expr, b: Expr| {
        Expr::new(ExprKind::Binary(Binary::Less, a.into(), b.into()), Ty::Bool, span).into()
    };
    let limit = int(ExprKind::Int(RANGE_MAX));
    let end_max = int(ExprKind::Binary(Binary::Add, from.clone().into(), limit.into()));
    // The first test keeps the sum in the second one from overflowing.
    let is_too_long = ExprKind::And(
        less(from.clone(), int(ExprKind::Int(i64::MAX - RANGE_MAX))),
        less(end_max, to.clone()),
    );
    let call = ExprKind::Primitive(Primitive::FromUpto, vec![from, to]);
    let fails =
        Stmt { kind: StmtKind::Let(Pat::Wild, Expr::new(call, range.ty.clone(), span)), span };
    let kind = StmtKind::If(Expr::new(is_too_long, Ty::Bool, span), vec![fails], Vec::new());
    Stmt { kind, span }
}

/// Returns a pattern that binds the loop variable at the position where it occurs in `body`. For
/// example, the variable `i` and the body `(x, i)` give `(_, i)`.
fn pattern_binding_variable(variable: &Pat, body: &Expr) -> Option<Pat> {
    let is_it =
        |part: &Expr| matches!(part.kind, ExprKind::Local(id) if *variable == Pat::Local(id));
    let ExprKind::Tuple(parts) = &body.kind else { return is_it(body).then(|| variable.clone()) };
    let place = parts.iter().position(is_it)?;
    let pat = |at| if at == place { variable.clone() } else { Pat::Wild };
    Some(Pat::Tuple((0..parts.len()).map(pat).collect()))
}
