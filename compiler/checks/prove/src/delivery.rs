//! The check that the theory records exactly the real sends, and that a node accepts each of them.
//! Otherwise a ranking could wait for a message that never arrives.

use evc_ir::{Stmt, StmtKind, System, visit};

use crate::claim::{Translated, refuse};

/// Checks that a system spawns no machine, and has no statement that sends a restart.
pub(crate) fn check(system: &System) -> Translated<()> {
    let mut stmts = Vec::new();
    for action in &system[system.root].actions {
        visit::each_stmt(&action.body, &mut |stmt| stmts.push(stmt));
    }
    stmts.into_iter().try_for_each(|stmt| check_stmt(system, stmt))
}

/// Checks a statement, apart from its blocks.
#[deny(clippy::wildcard_enum_match_arm)]
fn check_stmt(system: &System, stmt: &Stmt) -> Translated<()> {
    match &stmt.kind {
        StmtKind::Spawn { .. } | StmtKind::Step { .. } => refuse(
            stmt.span,
            "a ranking does not support spawned machines: check the claim with `evc verify`",
        ),
        StmtKind::Send { message, .. } if system[*message].is_restart() => refuse(
            stmt.span,
            "a ranking needs each message to arrive, but a node refuses a restart from a peer: send \
             an internal message",
        ),
        StmtKind::Send { .. }
        | StmtKind::Perform(_)
        | StmtKind::Let(..)
        | StmtKind::If(..)
        | StmtKind::Case(..)
        | StmtKind::For(..)
        | StmtKind::Set(..)
        | StmtKind::Yield(_)
        | StmtKind::Stop => Ok(()),
        StmtKind::InPlace(change) => change.unexpected(),
    }
}
