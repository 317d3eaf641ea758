//! The selection of the message that is handled first in a state.
//!
//! The selection only reads tables, so many threads can run it at the same time. If an entry is
//! missing, it reports the entry, and the caller computes it.

use fixedbitset::FixedBitSet;

use crate::ids::{Id as _, IdVec, MessageId};
use crate::space::collapse::CollapsedStates;
use crate::space::kind::{Chosen, Kind};
use crate::space::packed::PackedState;
use crate::space::steps::ahead::Job;
use crate::space::steps::choices::Choices;

/// The dependencies between the messages of a local analysis.
pub(super) struct Dependencies {
    /// For each message, the messages that can result from it.
    pub(super) descendants: IdVec<MessageId, FixedBitSet>,
    /// For each message, the messages that do not commute with it, computed when first needed. The
    /// inner `None` means that the message can never be the only choice.
    pub(super) conflicts: IdVec<MessageId, Option<Option<FixedBitSet>>>,
    /// For each message of the search, its ID in the local analysis.
    pub(super) numbers: IdVec<MessageId, Option<MessageId>>,
    /// Whether any process offers actions.
    pub(super) has_actions: bool,
}

/// A missing entry of a table.
#[derive(Clone, Copy)]
pub(super) enum Unknown {
    /// An entry of the search's cache.
    Cache(Job),
    /// The conflicts of a message of the local analysis.
    Conflicts(MessageId),
}

/// The message or action whose choices are an ample set in a state; `None` if all are needed.
pub(super) type Selection = Result<Option<MessageId>, Unknown>;

/// Scratch space that is reused between selections.
#[derive(Default)]
pub(super) struct Buffers {
    state: PackedState,
    moves: Vec<Chosen>,
    /// The messages that may still arrive.
    future: FixedBitSet,
}

impl Dependencies {
    /// Selects the message or action whose choices form an ample set in the state `row`. Returns an
    /// error that names a table entry if the entry has yet to be computed.
    pub(super) fn select_ample_message(
        &self,
        choices: &Choices<'_>,
        collapsed: &CollapsedStates,
        row: &[u32],
        buffers: &mut Buffers,
    ) -> Selection {
        let Buffers { state, moves, .. } = buffers;
        collapsed.decode_state(row, state);
        choices.list_non_action_choices(state, moves);
        let is_determined = !self.has_actions
            || choices.append_action_choices(state, moves).map_err(Unknown::Cache)?;
        if !is_determined || moves.len() < 2 || !self.compute_future_messages(buffers) {
            return Ok(None);
        }
        let Buffers { state, moves, future } = &*buffers;
        for &(kind, pending) in moves {
            let changes_nothing = || choices.changes_nothing(state, pending);
            match kind {
                // If a node may crash or a message may be lost, nothing commutes.
                Kind::Crash | Kind::Lose | Kind::Cut | Kind::Offer | Kind::Lie => break,
                Kind::Duplicate => continue,
                // A request need not arrive, and its delivery may prevent requests to other nodes.
                Kind::Deliver if choices.is_request(pending) => continue,
                // The message stays in flight and changes nothing, so the other choices remain
                // possible.
                Kind::Deliver if changes_nothing().map_err(Unknown::Cache)? => continue,
                Kind::Boot | Kind::Deliver | Kind::Act => {}
            }
            let Some(message) = self.numbers[pending] else { break };
            let conflicts = self.conflicts[message].as_ref().ok_or(Unknown::Conflicts(message))?;
            // A node that has not booted does nothing before it boots.
            if conflicts.as_ref().is_some_and(|all| kind == Kind::Boot || all.is_disjoint(future)) {
                return Ok(Some(pending));
            }
        }
        Ok(None)
    }

    /// Stores in `future` the messages that may still arrive in `state`. Returns false if the state
    /// has a message or action that is missing from the local analysis.
    fn compute_future_messages(&self, Buffers { state, moves, future }: &mut Buffers) -> bool {
        future.grow(self.descendants.len());
        future.clear();
        for (node, _) in state.nodes.entries().filter(|(_, node)| node.awaits_boot()) {
            future.union_with(&self.descendants[MessageId::boot(node)]);
        }
        let actions = moves.iter().filter(|(kind, _)| *kind == Kind::Act).map(|(_, action)| action);
        for pending in state.flights.iter().map(|(flight, _)| flight).chain(actions) {
            let Some(message) = self.numbers[*pending] else { return false };
            // The relation is transitive, so a known message comes with its descendants.
            if !future.put(message.index()) {
                future.union_with(&self.descendants[message]);
            }
        }
        true
    }
}
