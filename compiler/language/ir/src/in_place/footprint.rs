//! The footprints of statements, which decide whether two of them may change places.

use std::collections::BTreeSet;

use super::body::{Program, as_assignment, place};
use super::partial::container;
use crate::borrows::mutated;
use crate::expr::ExprKind;
use crate::locals;
use crate::place::{Place, Root};
use crate::system::{InPlace, LocalId, Stmt, StmtKind};
use crate::visit;

/// All that a statement and its nested blocks depend on or change. Faults do not count, because
/// an event may report any of its faults.
#[derive(Default)]
pub(super) struct Footprint {
    pub binds: BTreeSet<LocalId>,
    names: BTreeSet<LocalId>,
    pub reads: Vec<Place>,
    pub writes: Vec<Place>,
    /// The places that it borrows mutably in order to write.
    pub borrows: Vec<Place>,
    pub sends: bool,
    /// Whether it sets a variable, halts, or has to do with spawned machines.
    acts: bool,
}

impl Footprint {
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn of(program: &Program<'_>, stmt: &Stmt) -> Self {
        let block = std::slice::from_ref(stmt);
        let mut all = Self { borrows: mutated(&program.procedures, stmt), ..Self::default() };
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
                StmtKind::InPlace(InPlace::Narrow(to)) => all.writes.push(container(place(to))),
                StmtKind::InPlace(_) if let Some((to, _)) = as_assignment(stmt) => {
                    all.writes.push(container(place(to)));
                }
                StmtKind::InPlace(change) => all.writes.extend(change.writes(&program.procedures)),
            }
            if let StmtKind::InPlace(InPlace::Run(id, args)) = &stmt.kind {
                let function = id.of(&program.procedures).function;
                all.sends |= !program.system[function].body.ty.is_large_record();
                all.reads.extend(program.summaries.reads_of_call(function, args));
                // A partial place has to exist, even if the function ignores it.
                all.reads.extend(args.iter().filter_map(Place::of).filter(Place::is_partial));
            } else {
                all.reads
                    .extend(visit::exprs(stmt).iter().flat_map(|it| program.summaries.reads(it)));
            }
        });
        all
    }

    pub fn only_borrows(&self) -> Self {
        Self { borrows: self.borrows.clone(), ..Self::default() }
    }

    /// Whether it reads or writes a part of a place.
    pub fn touches(&self, place: &Place) -> bool {
        place.overlaps(&self.reads) || place.overlaps(&self.writes)
    }

    /// Whether the statement has to stay behind an earlier one.
    pub fn depends_on(&self, earlier: &Self) -> bool {
        !self.names.is_disjoint(&earlier.binds)
            || (self.sends && earlier.sends)
            || (self.acts && earlier.acts)
            || self.writes.iter().any(|place| earlier.touches(place))
            || earlier.writes.iter().any(|place| self.touches(place))
    }
}

/// Moves the last of some statements before the first, with those on which it depends. Returns
/// `false`, and changes nothing, if one of them depends on the first.
pub(super) fn pull(
    program: &Program<'_>,
    stmts: &mut [Stmt],
    depends: impl Fn(&Footprint, &Footprint) -> bool,
) -> bool {
    let mut pulled: Vec<(usize, Footprint)> = Vec::new();
    for (index, stmt) in stmts.iter().enumerate().rev() {
        let footprint = Footprint::of(program, stmt);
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
