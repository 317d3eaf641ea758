//! Removes tests for a machine's first event where they are always false.
//!
//! The first event of a spawned machine is the event at which it is spawned, and only some messages
//! make other machines spawn it. In its actions for all other messages, the test is false.
//!
//! *After this* no spawned machine tests for its first event where that is impossible.

use std::collections::{BTreeMap, BTreeSet};

use crate::expr::ExprKind;
use crate::system::{GroupId, Machine, MachineId, MessageId, StmtKind, System, Trigger};
use crate::visit;

/// A set of messages; `None` stands for any message that is not declared.
type Messages = BTreeSet<Option<MessageId>>;

/// Replaces the test for the first event by `false` in each action of a spawned machine that cannot
/// handle that event.
pub fn remove_first_event_tests(system: &mut System) {
    let all: Messages = (0..system.messages.len() as u32).map(|id| Some(MessageId(id))).collect();
    let all: Messages = all.into_iter().chain([None]).collect();
    let mut spawned_at: BTreeMap<MachineId, Messages> = BTreeMap::new();
    for machine in &system.machines {
        let readdressed = groups_stepped_with_message(machine);
        for action in &machine.actions {
            visit::each_stmt(&action.body, &mut |stmt| {
                if let StmtKind::Spawn { machine: id, group, .. } = &stmt.kind {
                    // The machines of some groups receive a message other than the event's.
                    let messages = if readdressed.contains(group) {
                        all.clone()
                    } else {
                        messages_for_trigger(machine, action.trigger, &all)
                    };
                    spawned_at.entry(*id).or_default().extend(messages);
                }
            });
        }
    }
    let none = Messages::new();
    for (index, machine) in system.machines.iter_mut().enumerate() {
        let id = MachineId(index as u32);
        if id == system.root {
            continue;
        }
        let spawned_at = spawned_at.get(&id).unwrap_or(&none);
        let later: Vec<bool> = machine
            .actions
            .iter()
            .map(|action| {
                messages_for_trigger(machine, action.trigger, &all).is_disjoint(spawned_at)
            })
            .collect();
        for (action, later) in machine.actions.iter_mut().zip(later) {
            if later {
                visit::each_in_action_mut(action, &mut |part| {
                    if part.kind == ExprKind::First {
                        part.kind = ExprKind::Bool(false);
                    }
                });
            }
        }
    }
}

/// Returns the groups that `machine` steps with a message that it constructs, instead of the
/// received one.
fn groups_stepped_with_message(machine: &Machine) -> BTreeSet<GroupId> {
    let mut found = BTreeSet::new();
    for action in &machine.actions {
        visit::each_stmt(&action.body, &mut |stmt| {
            if let StmtKind::Step { group, message: Some(_), .. } = &stmt.kind {
                found.insert(*group);
            }
        });
    }
    found
}

/// Returns the messages, among `all`, for which `machine` runs the action with `trigger`.
fn messages_for_trigger(machine: &Machine, trigger: Trigger, all: &Messages) -> Messages {
    match trigger {
        Trigger::Receive(id) => Messages::from([Some(id)]),
        Trigger::Other => {
            let handled = machine.actions.iter().filter_map(|action| match action.trigger {
                Trigger::Receive(id) => Some(Some(id)),
                _ => None,
            });
            let handled: Messages = handled.collect();
            all.difference(&handled).copied().collect()
        }
        Trigger::Offer => Messages::new(),
    }
}
