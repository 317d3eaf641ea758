//! Marks the writes that a run-time error in the same event can follow, so that they can be undone.

use std::collections::BTreeSet;

use super::body;
use crate::hazards::Hazards;
use crate::system::{InPlace, ProcedureId, Save, Stmt, StmtKind, System};
use crate::visit;

/// Sets the [`Save`] of each write in `system`, which says how to undo the write after a run-time
/// error.
pub(super) fn mark_writes_to_save(system: &mut System) {
    let mut marker =
        Marker { hazards: Hazards::analyse(system), followed: BTreeSet::new(), is_partial: false };
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        marker.mark_block(&mut action.body, false);
    }
    loop {
        let followed = marker.followed.clone();
        for (procedure, id) in system.procedures.iter_mut().zip((0..).map(ProcedureId)) {
            marker.is_partial = procedure.target.as_ref().is_some_and(|it| it.home.is_partial());
            marker.mark_block(&mut procedure.body, followed.contains(&id));
        }
        if marker.followed == followed {
            return;
        }
    }
}

struct Marker {
    hazards: Hazards,
    /// The procedures after which a run-time error can occur in the same event.
    followed: BTreeSet<ProcedureId>,
    /// Whether the target of the current procedure lies inside a payload or a map entry.
    is_partial: bool,
}

impl Marker {
    /// Goes backward through `block`, and marks the writes and procedure runs that a run-time error
    /// can follow. `is_followed` says whether an error can occur after the block.
    fn mark_block(&mut self, block: &mut [Stmt], mut is_followed: bool) {
        for stmt in block.iter_mut().rev() {
            let mut faults_inside = false;
            for inner in visit::blocks(stmt) {
                visit::each_stmt(inner, &mut |it| faults_inside |= self.hazards.may_fault(it));
            }
            match &mut stmt.kind {
                StmtKind::InPlace(InPlace::Write { place, save, .. }) if is_followed => {
                    let is_partial = self.is_partial || body::expect_place(place).is_partial();
                    *save = if place.ty.is_plain() && !is_partial {
                        Save::OnEntry
                    } else {
                        Save::Logged
                    };
                }
                StmtKind::InPlace(InPlace::Run(id, _)) if is_followed => {
                    self.followed.extend([*id])
                }
                // An error in a later iteration follows all writes of the body.
                StmtKind::For(..) => is_followed |= faults_inside,
                _ => {}
            }
            for inner in visit::blocks_mut(stmt) {
                self.mark_block(inner, is_followed);
            }
            is_followed |= faults_inside || self.hazards.may_fault(stmt);
        }
    }
}
