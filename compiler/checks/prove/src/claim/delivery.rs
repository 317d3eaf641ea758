//! The check that the theory records exactly the real sends, and that a node accepts each of them.
//! Otherwise a ranking could wait for a message that never arrives.

use evc_ir::{Stmt, StmtKind, System, visit};

use crate::claim::{Translated, reject_claim};

/// Checks that `system` spawns no machine and never sends a restart message, as a proof by ranking
/// requires.
pub(crate) fn check_reliable_delivery(system: &System) -> Translated<()> {
    let mut stmts = Vec::new();
    for action in &system[system.root].actions {
        visit::each_stmt(&action.body, &mut |stmt| stmts.push(stmt));
    }
    stmts.into_iter().try_for_each(|stmt| check_stmt(system, stmt))
}

/// Rejects `stmt` if it spawns or steps a machine, or sends a restart. Nested blocks are not
/// checked.
#[deny(clippy::wildcard_enum_match_arm)]
fn check_stmt(system: &System, stmt: &Stmt) -> Translated<()> {
    match &stmt.kind {
        StmtKind::Spawn { .. } | StmtKind::Step { .. } => reject_claim(
            stmt.span,
            "a liveness proof by `ranking` does not support sub-processes; check the claim with \
             `evc verify`",
        ),
        StmtKind::Send { message, .. } if system[*message].is_restart() => reject_claim(
            stmt.span,
            "a liveness proof by `ranking` needs each message to arrive, but this code sends the \
             restart message, which no node accepts from another node; send an `internal` message \
             instead",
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
        StmtKind::InPlace(change) => change.panic_unexpected(),
    }
}
