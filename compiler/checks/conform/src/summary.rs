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
    /// The send statements of the handler; `None` if it may send anything.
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
    /// Summarises the effects of `handler`. A missing handler has no effects.
    pub fn from_handler(handler: Option<&Action>) -> Self {
        let Some(handler) = handler else {
            return Self { may_change: false, sends: Some(Vec::new()) };
        };
        let mut paths = BTreeMap::new();
        record_variable_paths(&handler.pattern, Vec::new(), &mut paths);
        let mut may_change = false;
        let mut is_opaque = false;
        let mut sends = Vec::new();
        visit::each_stmt(&handler.body, &mut |stmt| match &stmt.kind {
            StmtKind::Send { to, message, body, .. } => {
                let mut copies = Vec::new();
                find_copies(body, Vec::new(), &paths, &mut copies);
                sends.push(Send { index: message.0, to: path_in_action(to, &paths), copies });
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
            StmtKind::InPlace(change) => change.panic_unexpected(),
        });
        Self { may_change, sends: (!is_opaque).then_some(sends) }
    }

    /// Returns whether the handler may ever send the message with the given `index`.
    pub fn may_send_kind(&self, index: u32) -> bool {
        self.sends.as_ref().is_none_or(|sends| sends.iter().any(|send| send.index == index))
    }

    /// Infers the body of the only action of type `ty` that can send message `index` with `body` to
    /// `to`. Returns `None` unless `ty` is `Unit`, or the message copies all components of the
    /// action and these are integers or locations.
    pub fn infer_action_body(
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
        let (Some(send), None) = (sends.next(), sends.next()) else { return None };
        let value = |path: &[usize], ty: &Ty| {
            if !matches!(ty, Ty::Int | Ty::Loc) {
                return None;
            }
            if send.to.as_deref() == Some(path)
                && let Some(to) = to
            {
                return Some(Value::Loc(to));
            }
            let mut copies = send.copies.iter().filter(|(from, _)| from == path);
            copies.find_map(|(_, place)| body.value_at(place))
        };
        let Some(types) = ty.components() else { return value(&[], ty) };
        let parts = types.iter().enumerate().map(|(at, ty)| value(&[at], ty));
        Some(Value::product(
            ty.field_names().map(Fields::new).as_ref(),
            parts.collect::<Option<Vec<_>>>()?,
        ))
    }

    /// Returns whether the handler, given an action with the body `action`, may send message
    /// `index` to `to` with a body that matches `body`. `None` for `index` or `to` matches
    /// anything.
    pub fn may_send(
        &self,
        action: &Value,
        index: Option<u32>,
        to: Option<Loc>,
        body: &Pattern,
    ) -> bool {
        let may_be = |send: &Send| {
            let destination = send.to.as_ref().map(|path| component_at(action, path));
            index.is_none_or(|index| index == send.index)
                && destination.zip(to).is_none_or(|(value, to)| *value == Value::Loc(to))
                && send
                    .copies
                    .iter()
                    .all(|(from, place)| body.admits_component(place, component_at(action, from)))
        };
        self.sends.as_ref().is_none_or(|sends| sends.iter().any(may_be))
    }
}

fn component_at<'v>(value: &'v Value, path: &[usize]) -> &'v Value {
    path.iter().fold(value, |value, at| {
        value.components().and_then(|all| all.get(*at)).expect("a pattern matches its message")
    })
}

fn extend_path(path: &[usize], at: usize) -> Path {
    [path, &[at]].concat()
}

/// Records in `paths` the path of each variable that `pat` binds, where `path` is the path of `pat`
/// itself.
fn record_variable_paths(pat: &Pat, path: Path, paths: &mut BTreeMap<LocalId, Path>) {
    match pat {
        Pat::Wild => {}
        Pat::Local(id) => drop(paths.insert(*id, path)),
        Pat::Tuple(parts) => {
            for (at, part) in parts.iter().enumerate() {
                record_variable_paths(part, extend_path(&path, at), paths);
            }
        }
    }
}

/// If `expr` is a variable that the handler's pattern binds, returns its path within the action.
fn path_in_action(expr: &Expr, paths: &BTreeMap<LocalId, Path>) -> Option<Path> {
    if let ExprKind::Local(id) = &expr.kind { paths.get(id).cloned() } else { None }
}

/// Adds to `copies` each component of `expr` that copies a part of the action, as its path in the
/// action and its path in the body. `place` is the path of `expr` in the body.
fn find_copies(
    expr: &Expr,
    place: Path,
    paths: &BTreeMap<LocalId, Path>,
    copies: &mut Vec<(Path, Path)>,
) {
    if let ExprKind::Tuple(parts) = &expr.kind {
        for (at, part) in parts.iter().enumerate() {
            find_copies(part, extend_path(&place, at), paths, copies);
        }
    } else if let Some(from) = path_in_action(expr, paths) {
        copies.push((from, place));
    }
}
