//! Saturation: a state with more messages in flight subsumes a state with fewer.
//!
//! Most states differ only in which repeated messages, stale messages and requests are left. A
//! state *covers* another if both have the same processes, budgets, timing and stage, and the first
//! has all messages of the second (A. Finkel, Ph. Schnoebelen, "Well-structured transition systems
//! everywhere!", 2001). A step is *invisible* if it does not fail at run time, is not a bad
//! transition, and changes neither the marks of its state nor the stage. There are two rules for
//! invisible steps:
//!
//! 1. A step is skipped if its source covers its target.
//! 2. If the target of a step strictly covers its source, the search takes only that step.
//!
//! # Why no violation is lost
//!
//! On unordered links with untimed delays, no message waits for another, and none has to arrive. So
//! if `t` covers `s`, then `t` has each choice of `s`, with the same process step, and the result
//! again covers that of `s`:
//!
//! - A delivery, a loss, a duplicate and a cut need their message and a budget, which `t` has.
//! - A boot and an action depend only on a process. An upgrade and a filter are parts of processes.
//! - A crash, a halt and a merged process remove messages by their kind, whatever else is in
//!   flight.
//! - Deadlines allow a step by the timing alone, whatever is in flight.
//! - A limit on copies and the budget of a client are monotone: a larger count of messages stays at
//!   least as large.
//!
//! Take a run from a visited state with its marks. Rule 2 leads from there to a state that covers
//! it, has these marks, and to which the rule does not apply: each use adds a message, also among
//! symmetric states, and the search has ended. The first step of the run is possible in that state.
//! The search takes it, or rule 1 applies and the state covers the result itself. By induction, a
//! visited state covers each reachable one, with its marks. A state that gets new marks is explored
//! again, and the rules are then applied with the new marks.
//!
//! So the search finds a run-time error, a bad transition or a refinement violation if there is
//! one. It also computes the same process steps, in the same stages, as a search without the rules,
//! and its paths are runs. So the results that are gathered from steps stay the same: whether
//! claims apply, which values, messages and handlers occur, and which steps the reference
//! interpreter confirms. Only distances change, so a shortest run to a violation needs another
//! search.
//!
//! # Where it is off
//!
//! - FIFO links, timed delays and complete runs, where an additional message can prevent a step or
//!   the end of a run.
//! - A depth limit, because rule 2 could move a violation beyond it.
//! - Partial-order reduction. Its steps and the steps of rule 2 could form a cycle that postpones a
//!   choice for ever.
//! - Byzantine nodes. They learn values from searches that end early, so the order of states
//!   matters to them.
//! - Messages that accumulate. Rule 2 could add them for ever, and so never reach a violation. Even
//!   without that rule, the states would be so few and so large that the search reaches no limit.

use std::cmp::Ordering;

use evc_runtime::Process;

use crate::ids::{LabelId, NodeState, component_at};
use crate::space::collapse::{CollapsedStates, Successors};
use crate::system::System;

/// Returns whether the two rules are sound for `system` with the depth limit `depth_max`.
pub(crate) fn allows_saturation<P: Process>(system: &System<P>, depth_max: Option<u32>) -> bool {
    let network = system.network;
    !network.waits() && !network.expects && !system.has_lies() && depth_max.is_none()
}

/// Prunes the successors of the state `row`, which begin at index `start` of `found`, by the two
/// rules of saturation. An invisible step is dropped if `row` covers its target, and becomes the
/// only step if its target strictly covers `row`. `is_ignored` says whether a step with the given
/// labels leaves the marks and the stage of `row` unchanged. Returns whether any step was dropped.
pub(crate) fn prune_by_saturation(
    found: &mut Successors,
    start: usize,
    row: &[u32],
    collapsed: &CollapsedStates,
    is_ignored: impl Fn(&[LabelId]) -> bool,
) -> bool {
    let width = row.len();
    let end = found.events.len();
    let mut kept = start;
    for at in start..end {
        let event = collapsed.event(found.events[at]);
        let after = &found.rows[at * width..][..width];
        let is_invisible = |_: &Ordering| !event.faults && is_ignored(collapsed.labels(event));
        let order = compare_by_coverage(after, row, collapsed).filter(is_invisible);
        match order {
            Some(Ordering::Less | Ordering::Equal) => continue,
            Some(Ordering::Greater) => kept = start,
            None => {}
        }
        found.events[kept] = found.events[at];
        found.rows.copy_within(at * width..(at + 1) * width, kept * width);
        kept += 1;
        if order.is_some() {
            break;
        }
    }
    found.events.truncate(kept);
    found.rows.truncate(kept * width);
    kept < end
}

/// Compares two states by coverage. The greater state equals the other except that it has more
/// messages in flight. Returns `None` if neither covers the other.
fn compare_by_coverage(
    one: &[u32],
    other: &[u32],
    collapsed: &CollapsedStates,
) -> Option<Ordering> {
    let mut order = Ordering::Equal;
    let mut nodes = 0;
    for (node, component) in collapsed.node_components(one) {
        nodes += 1;
        let other = component_at(other, node.column());
        if component != other {
            let own = compare_components(
                collapsed.component(node, component),
                collapsed.component(node, other),
            );
            order = own.filter(|own| order.is_eq() || order == *own)?;
        }
    }
    (one[nodes..] == other[nodes..]).then_some(order)
}

/// Compares two components of a node, whose messages are sorted. The greater component has the same
/// node state as the other, and a superset of its messages. Returns `None` if neither covers the
/// other.
pub(crate) fn compare_components(one: &[u32], other: &[u32]) -> Option<Ordering> {
    let order = one.len().cmp(&other.len());
    let [less, more] = if order.is_lt() { [one, other] } else { [other, one] };
    let mut messages = more[1..].iter();
    let is_covered = NodeState::from_component(less) == NodeState::from_component(more)
        && less[1..].iter().all(|wanted| messages.any(|message| message == wanted));
    is_covered.then_some(order)
}
