//! The footprints of statements, which decide whether two statements may be swapped.

use std::collections::BTreeSet;

use super::body::{Program, as_assignment, expect_place};
use super::partial::enclosing_container;
use crate::borrows::mutably_borrowed_places;
use crate::expr::ExprKind;
use crate::locals;
use crate::place::{Place, Root};
use crate::system::{InPlace, LocalId, Stmt, StmtKind};
use crate::visit;

/// Everything that a statement and its nested blocks depend on or change. Run-time errors do not
/// count, because an event may report any of its errors.
#[derive(Default)]
pub(super) struct Footprint {
    pub binds: BTreeSet<LocalId>,
    names: BTreeSet<LocalId>,
    pub reads: Vec<Place>,
    pub writes: Vec<Place>,
    /// The places that the statement borrows mutably in order to write.
    pub borrows: Vec<Place>,
    pub sends: bool,
    /// Whether the statement sets a variable, halts, or spawns, steps or tests for spawned
    /// machines.
    acts: bool,
}

impl Footprint {
    /// Computes the footprint of `stmt` and its nested blocks.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn of_stmt(program: &Program<'_>, stmt: &Stmt) -> Self {
        let block = std::slice::from_ref(stmt);
        let mut all =
            Self { borrows: mutably_borrowed_places(&program.procedures, stmt), ..Self::default() };
        locals::bound_in_block(block, &mut |id| all.binds.extend([id]));
        visit::each_expr(block, &mut |part| {
            all.acts |= matches!(part.kind, ExprKind::Childless(_));
            if let ExprKind::Local(id) = part.kind {
                all.names.insert(id);
            }
        });
        visit::each_stmt(block, &mut |stmt| {
            match &stmt.kind {
                StmtKind::Let(..) | StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => {}
                StmtKind::Send { .. } | StmtKind::Perform(_) | StmtKind::Yield(_) => {
                    all.sends = true
                }
                StmtKind::Spawn { .. } | StmtKind::Stop => all.acts = true,
                StmtKind::Step { .. } => {
                    all.acts = true;
                    all.sends = true;
                }
                StmtKind::Set(var, _) => {
                    all.acts = true;
                    all.writes.push(Root::After(*var).into());
                }
                StmtKind::InPlace(change @ InPlace::Initialise { .. }) => {
                    all.binds.extend(change.initialised_local());
                }
                StmtKind::InPlace(InPlace::Narrow(to)) => {
                    all.writes.push(enclosing_container(expect_place(to)))
                }
                StmtKind::InPlace(_) if let Some((to, _)) = as_assignment(stmt) => {
                    all.writes.push(enclosing_container(expect_place(to)));
                }
                StmtKind::InPlace(change) => {
                    all.writes.extend(change.written_places(&program.procedures))
                }
            }
            if let StmtKind::InPlace(InPlace::Run(id, args)) = &stmt.kind {
                let function = id.look_up(&program.procedures).function;
                all.sends |= !program.system[function].body.ty.is_large_record();
                all.reads.extend(program.summaries.reads_of_call(function, args));
                // A partial place has to exist, even if the function ignores it.
                all.reads
                    .extend(args.iter().filter_map(Place::from_expr).filter(Place::is_partial));
            } else {
                all.reads.extend(
                    visit::exprs(stmt).iter().flat_map(|it| program.summaries.places_read(it)),
                );
            }
        });
        all
    }

    /// Returns a footprint that has the same mutable borrows and nothing else.
    pub fn only_borrows(&self) -> Self {
        Self { borrows: self.borrows.clone(), ..Self::default() }
    }

    /// Returns whether the statement reads or writes a place that overlaps `place`.
    pub fn touches(&self, place: &Place) -> bool {
        place.overlaps(&self.reads) || place.overlaps(&self.writes)
    }

    /// Returns whether the statement has to stay after the statement with the footprint `earlier`.
    pub fn depends_on(&self, earlier: &Self) -> bool {
        !self.names.is_disjoint(&earlier.binds)
            || (self.sends && earlier.sends)
            || (self.acts && earlier.acts)
            || self.writes.iter().any(|place| earlier.touches(place))
            || earlier.writes.iter().any(|place| self.touches(place))
    }
}

/// Moves the last of `stmts`, together with the statements that it depends on, before the first.
/// Returns `false`, and changes nothing, if one of the moved statements would depend on the first.
pub(super) fn move_last_before_first(
    program: &Program<'_>,
    stmts: &mut [Stmt],
    depends: impl Fn(&Footprint, &Footprint) -> bool,
) -> bool {
    let mut pulled: Vec<(usize, Footprint)> = Vec::new();
    for (index, stmt) in stmts.iter().enumerate().rev() {
        let footprint = Footprint::of_stmt(program, stmt);
        if pulled.is_empty() || pulled.iter().any(|(_, later)| depends(later, &footprint)) {
            if index == 0 {
                return false;
            }
            pulled.push((index, footprint));
        }
    }
    for (to, (from, _)) in pulled.into_iter().rev().enumerate() {
        stmts.get_mut(to..=from).expect("these are its indices").rotate_right(1);
    }
    true
}
