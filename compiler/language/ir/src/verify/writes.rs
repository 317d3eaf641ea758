//! Rules 12 and 14: which places a system writes, and whether it can undo the writes.

use std::collections::BTreeSet;

use super::require;
use crate::expr::ExprKind;
use crate::hazards::Hazards;
use crate::place::{Place, Root};
use crate::system::{Action, InPlace, Procedure, Save, Stmt, StmtKind, System, VarId};
use crate::visit;

/// Checks that `action` writes in place only to `variables`, and neither sets them nor reads their
/// old values (rule 12).
pub(super) fn check_action_writes(
    system: &System,
    variables: &BTreeSet<VarId>,
    action: &Action,
) -> Result<(), String> {
    let mut is_mixed = false;
    visit::each_stmt(&action.body, &mut |stmt| {
        is_mixed |= matches!(stmt.kind, StmtKind::Set(var, _) if variables.contains(&var));
    });
    visit::each_expr(&action.body, &mut |part| {
        is_mixed |= matches!(part.kind, ExprKind::When(var) if variables.contains(&var));
    });
    require(!is_mixed, "a variable that changes in place is set, or read before the event")?;
    let allowed = variables.iter().map(|var| Root::After(*var).into()).collect();
    check_writes_within(system, &action.body, &allowed, None)
}

/// Checks that `procedure` writes only the parts of its target that it declares (rule 12).
pub(super) fn check_procedure_writes(system: &System, procedure: &Procedure) -> Result<(), String> {
    let allowed = procedure.target.iter().flat_map(|target| target.writes.clone()).collect();
    check_writes_within(system, &procedure.body, &allowed, Some(procedure))
}

/// Checks that `block` writes only inside the `allowed` places, saves no partial place on entry,
/// and runs each procedure on its home. `owner` is the enclosing procedure, if any.
fn check_writes_within(
    system: &System,
    block: &[Stmt],
    allowed: &BTreeSet<Place>,
    owner: Option<&Procedure>,
) -> Result<(), String> {
    let mut is_allowed = true;
    let mut is_home = true;
    let mut is_total = true;
    visit::each_stmt(block, &mut |stmt| {
        let StmtKind::InPlace(change) = &stmt.kind else { return };
        let is_inside =
            |written: &Place| allowed.iter().any(|whole| written.path_from(whole).is_some());
        is_allowed &= change.written_places(&system.procedures).iter().all(is_inside);
        if let InPlace::Write { save: Save::OnEntry, .. } = change {
            is_total &=
                change.changed_state_place(system, owner).is_some_and(|home| !home.is_partial());
        }
        if let InPlace::Run(id, _) = change {
            is_home &= change.changed_state_place(system, owner).as_ref()
                == system[*id].target.as_ref().map(|it| &it.home);
        }
    });
    require(is_allowed, "a place is written that is not declared as such")?;
    require(is_total, "a partial place is saved on entry")?;
    require(is_home, "a procedure is run on another place than its home")
}

/// Checks that no run-time error in `block` can follow a write that is not saved (rule 14).
/// `is_exposed` says whether such a write may precede the block. Returns whether one may precede
/// its end.
pub(super) fn check_writes_are_saved(
    system: &System,
    hazards: &Hazards,
    block: &[Stmt],
    mut is_exposed: bool,
) -> Result<bool, String> {
    const RULE: &str = "a fault can follow a write that is not saved";
    for stmt in block {
        require(!(is_exposed && hazards.may_fault(stmt)), RULE)?;
        let before = is_exposed;
        match &stmt.kind {
            StmtKind::InPlace(_) => {
                visit::each_stmt_with_procedures(
                    system,
                    std::slice::from_ref(stmt),
                    &mut |inner, _| {
                        is_exposed |= matches!(
                            inner.kind,
                            StmtKind::InPlace(InPlace::Write { save: Save::Needless, .. })
                        );
                    },
                );
            }
            StmtKind::For(_, _, body) => {
                is_exposed = check_writes_are_saved(system, hazards, body, before)?;
                // The next iteration follows the unsaved writes of this one, so the body is checked
                // again.
                if is_exposed != before {
                    check_writes_are_saved(system, hazards, body, is_exposed)?;
                }
            }
            _ => {
                for branch in visit::blocks(stmt) {
                    is_exposed |= check_writes_are_saved(system, hazards, branch, before)?;
                }
            }
        }
    }
    Ok(is_exposed)
}
