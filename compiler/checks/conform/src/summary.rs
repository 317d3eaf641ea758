//! A static summary of a handler: whether it may change the state, and what it may send.
//!
//! A process may offer hundreds of actions, and only one of them sends the message of a line. A
//! message often copies parts of the action that sends it, so comparing these parts excludes most
//! actions without executing them.

use std::collections::BTreeMap;

use evc_ir::{Action, Expr, ExprKind, LocalId, Pat, StmtKind, Ty, visit};
use evc_runtime::record::Fields;
use evc_runtime::{Loc, Value};

use crate::pattern::Pattern;

/// The indices of the components that lead to a part of a value.
type Path = Vec<usize>;

/// The possible effects of a handler.
pub struct Summary {
    /// Whether it may change the state.
    pub may_change: bool,
    /// Its sends; `None` if it may send anything.
    sends: Option<Vec<Send>>,
}

/// A statement that sends a message.
struct Send {
    /// The index of the message.
    index: u32,
    /// The path of the destination in the action, if the destination is a part of the action.
    to: Option<Path>,
    /// The parts of the action that the body copies: pairs of a path in the action and a path in
    /// the body.
    copies: Vec<(Path, Path)>,
}

impl Summary {
    pub fn of(handler: Option<&Action>) -> Self {
        let Some(handler) = handler else {
            return Self { may_change: false, sends: Some(Vec::new()) };
        };
        let mut paths = BTreeMap::new();
        bind(&handler.pattern, Vec::new(), &mut paths);
        let mut may_change = false;
        let mut is_opaque = false;
        let mut sends = Vec::new();
        visit::each_stmt(&handler.body, &mut |stmt| match &stmt.kind {
            StmtKind::Send { to, message, body, .. } => {
                let mut copies = Vec::new();
                find_copies(body, Vec::new(), &paths, &mut copies);
                sends.push(Send { index: message.0, to: path(to, &paths), copies });
            }
            StmtKind::Perform(_) => is_opaque = true,
            StmtKind::Step { .. } => {
                is_opaque = true;
                may_change = true;
            }
            StmtKind::Set(..) | StmtKind::Spawn { .. } | StmtKind::Stop => may_change = true,
            StmtKind::Let(..)
            | StmtKind::If(..)
            | StmtKind::Case(..)
            | StmtKind::For(..)
            | StmtKind::Yield(_) => {}
            StmtKind::InPlace(change) => change.unexpected(),
        });
        Self { may_change, sends: (!is_opaque).then_some(sends) }
    }

    /// Whether the handler may ever send the message with this index.
    pub fn mentions(&self, index: u32) -> bool {
        self.sends.as_ref().is_none_or(|sends| sends.iter().any(|send| send.index == index))
    }

    /// The body of the only action of type `ty` that can send a message, if that is determined. It
    /// is if the type is `Unit`, or if the message copies all components of the action and these
    /// are integers or locations.
    pub fn action_for(
        &self,
        ty: &Ty,
        index: u32,
        to: Option<Loc>,
        body: &Pattern,
    ) -> Option<Value> {
        if *ty == Ty::Unit {
            return Some(Value::Unit);
        }
        let mut sends = self.sends.as_ref()?.iter().filter(|send| send.index == index);
        let send = sends.next().filter(|_| sends.next().is_none())?;
        let value = |path: &[usize], ty: &Ty| {
            let destination = to.filter(|_| send.to.as_deref() == Some(path)).map(Value::Loc);
            let mut copies = send.copies.iter().filter(|(from, _)| from == path);
            let value = destination.or_else(|| copies.find_map(|(_, place)| body.value_at(place)));
            value.filter(|_| matches!(ty, Ty::Int | Ty::Loc))
        };
        let Some(types) = ty.components() else { return value(&[], ty) };
        let parts = types.iter().enumerate().map(|(at, ty)| value(&[at], ty));
        Some(Value::product(
            ty.fields().map(Fields::new).as_ref(),
            parts.collect::<Option<Vec<_>>>()?,
        ))
    }

    /// Whether the handler may send a message for an action with this body. Each of `index` and
    /// `to` may be unknown.
    pub fn may_send(
        &self,
        action: &Value,
        index: Option<u32>,
        to: Option<Loc>,
        body: &Pattern,
    ) -> bool {
        let may_be = |send: &Send| {
            let destination = send.to.as_ref().map(|path| part(action, path));
            index.is_none_or(|index| index == send.index)
                && destination.zip(to).is_none_or(|(value, to)| *value == Value::Loc(to))
                && send.copies.iter().all(|(from, place)| body.admits(place, part(action, from)))
        };
        self.sends.as_ref().is_none_or(|sends| sends.iter().any(may_be))
    }
}

fn part<'v>(value: &'v Value, path: &[usize]) -> &'v Value {
    path.iter().fold(value, |value, at| {
        value.components().and_then(|all| all.get(*at)).expect("a pattern matches its message")
    })
}

fn extended(path: &[usize], at: usize) -> Path {
    [path, &[at]].concat()
}

fn bind(pat: &Pat, path: Path, paths: &mut BTreeMap<LocalId, Path>) {
    match pat {
        Pat::Wild => {}
        Pat::Local(id) => drop(paths.insert(*id, path)),
        Pat::Tuple(parts) => {
            parts.iter().enumerate().for_each(|(at, part)| bind(part, extended(&path, at), paths));
        }
    }
}

/// The path of the part of the action that an expression denotes, if it is a plain variable.
fn path(expr: &Expr, paths: &BTreeMap<LocalId, Path>) -> Option<Path> {
    if let ExprKind::Local(id) = &expr.kind { paths.get(id).cloned() } else { None }
}

fn find_copies(
    expr: &Expr,
    place: Path,
    paths: &BTreeMap<LocalId, Path>,
    copies: &mut Vec<(Path, Path)>,
) {
    if let ExprKind::Tuple(parts) = &expr.kind {
        for (at, part) in parts.iter().enumerate() {
            find_copies(part, extended(&place, at), paths, copies);
        }
    } else if let Some(from) = path(expr, paths) {
        copies.push((from, place));
    }
}
