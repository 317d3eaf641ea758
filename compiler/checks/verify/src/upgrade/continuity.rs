//! Decides whether a state class continues through a takeover as if the node had always run the new
//! version.
//!
//! A global invariant or a convergence reads the states of the shadow, which follow the new
//! specification from the first event of a node on. They are the node's real states only if both
//! versions run them alike, and if the takeover keeps their values. A state that neither version
//! stores has no real value that could differ.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_hir::{Def, ExprKind, Hir};
use evc_reference::Reference;
use evc_runtime::{Fault, Loc};

/// A state whose real value can differ from that of the shadow.
pub(super) struct Discontinuity {
    /// The source location of the state in the new specification.
    pub place: Span,
    pub cause: Cause,
}

/// The cause of a [`Discontinuity`].
#[derive(Clone, Copy)]
pub(super) enum Cause {
    /// The versions do not run the state alike at this node.
    Moved(Loc),
    /// The takeover does not keep the value. For example, no class of the old version reads the
    /// state, so old nodes do not store it.
    NotKept,
}

impl Cause {
    /// Returns the explanation of why a claim about the class `name` has no verdict.
    pub(super) fn explanation(self, name: &str) -> String {
        let problem = match self {
            Self::Moved(node) => format!(
                "the two versions differ in whether or how `{node}` runs `{name}`, so evc cannot \
                 follow that state across an upgrade"
            ),
            Self::NotKept => format!(
                "the two versions store `{name}` differently, so an upgrade does not keep its \
                 value"
            ),
        };
        format!("{problem}: write the claim in terms of messages that both versions have")
    }
}

/// The nodes at which the versions do not run a state alike.
#[derive(Default)]
pub(super) struct Moves {
    /// The nodes at which the new version has an instance of the state that the old one lacks.
    pub started: BTreeSet<Loc>,
    /// The nodes at which the old version has an instance of the state that the new version lacks.
    ended: BTreeSet<Loc>,
    /// Whether the new version runs the state at any node.
    is_run: bool,
}

impl Moves {
    /// Returns a discontinuity for the state at `place` in the new specification, if the versions
    /// run it differently at some node.
    pub(super) fn discontinuity(&self, place: Span) -> Option<Discontinuity> {
        let node = self.started.union(&self.ended).next()?;
        Some(Discontinuity { place, cause: Cause::Moved(*node) })
    }
}

/// Compares where two versions run their states.
pub(super) struct StateComparison<'a> {
    pub old: &'a Reference,
    pub new: &'a Reference,
    pub nodes: Vec<Loc>,
}

impl StateComparison<'_> {
    /// Finds the nodes at which the state at `old_place` in the old version and the state at
    /// `new_place` in the new version have different instances.
    pub(super) fn find_moves(&self, old_place: Span, new_place: Span) -> Result<Moves, Fault> {
        let mut moves = Moves::default();
        for node in &self.nodes {
            let ran = self.old.state_instances(*node, old_place)?;
            let runs = self.new.state_instances(*node, new_place)?;
            moves.is_run |= !runs.is_empty();
            if has_extra_element(&runs, &ran) {
                moves.started.insert(*node);
            }
            if has_extra_element(&ran, &runs) {
                moves.ended.insert(*node);
            }
        }
        Ok(moves)
    }

    /// Returns the discontinuity, if any, of a state that only the old version stores. There is
    /// none if the new `main` does not use the state at all, because it then only records events
    /// for claims.
    pub(super) fn of_unstored_state(
        &self,
        old_place: Span,
    ) -> Result<Option<Discontinuity>, Fault> {
        let Some(new_place) = find_matching_state(self.old.hir(), old_place, self.new.hir()) else {
            return Ok(None);
        };
        let moves = self.find_moves(old_place, new_place)?;
        Ok(if moves.is_run { moves.discontinuity(new_place) } else { None })
    }
}

/// Finds the state at `old_place` of the old specification in the new specification, by the name of
/// its definition and its position among the states of that definition.
fn find_matching_state(old: &Hir, old_place: Span, new: &Hir) -> Option<Span> {
    old.defs.iter().find_map(|old_definition| {
        let position = states_in(old_definition).iter().position(|place| *place == old_place)?;
        let new_definition = new.defs.iter().rfind(|def| def.name == old_definition.name)?;
        states_in(new_definition).get(position).copied()
    })
}

/// Returns the source locations of the `State` and `Memory` classes in `definition`.
fn states_in(definition: &Def) -> Vec<Span> {
    let mut places = Vec::new();
    definition.body.for_each_subexpr(&mut |part| {
        if matches!(part.kind, ExprKind::State(..)) {
            places.push(part.span);
        }
    });
    places
}

/// Returns whether some element occurs more often in `one` than in `other`.
fn has_extra_element<T: PartialEq>(one: &[T], other: &[T]) -> bool {
    let count = |list: &[T], element| list.iter().filter(|it| *it == element).count();
    one.iter().any(|element| count(one, element) > count(other, element))
}
