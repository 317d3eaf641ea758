//! Splits the machine that all locations run into parts, one for each group of locations.

use std::cell::RefCell;
use std::collections::BTreeSet;

use evc_ir::{
    Action, Expr, ExprKind, Machine, MachineId, MessageId, System, Trigger, VarId, visit,
};

use super::sending::{Analysis, Effect};
use evc_deployment::roles::{Constants, disjuncts};

/// The possible effects of an action at some locations.
#[derive(Default)]
pub struct Effects {
    /// The changed variables.
    pub changes: BTreeSet<VarId>,
    /// The sent messages.
    pub sends: BTreeSet<MessageId>,
    /// The spawned machines.
    pub spawns: BTreeSet<MachineId>,
    /// Whether it does anything other than let spawned machines handle the event.
    pub acts: bool,
}

impl Effects {
    fn from_effect_set(all: &BTreeSet<Effect>) -> Self {
        let mut effects = Self { acts: !all.is_empty(), ..Self::default() };
        for effect in all {
            match effect {
                Effect::Set(var) => effects.changes.extend([*var]),
                Effect::Send(sending) => effects.sends.extend([sending.message]),
                Effect::Spawn(machine) => effects.spawns.extend([*machine]),
                Effect::Forward | Effect::Yield | Effect::Stop => {}
            }
        }
        effects
    }
}

/// A machine, restricted to some of its locations. All locations run the same machine, but
/// conditions on the location select different parts of it.
pub struct Part<'a> {
    /// The machine.
    pub machine: &'a Machine,
    /// Its id.
    pub id: MachineId,
    /// The name of the machine, with the locations.
    pub title: String,
    /// The conditions whose values are known at these locations.
    pub known: Vec<(Expr, bool)>,
    analysis: RefCell<Analysis<'a>>,
}

impl Part<'_> {
    /// Returns the machine's actions that handle events. The code that offers actions between
    /// events is omitted.
    pub fn event_actions(&self) -> impl Iterator<Item = &Action> {
        self.machine.actions.iter().filter(|action| action.trigger != Trigger::Offer)
    }

    /// Returns the possible effects of `action` at this part's locations, at any event including
    /// the first.
    pub fn possible_effects(&self, action: &Action) -> Effects {
        Effects::from_effect_set(&self.analysis.borrow_mut().possible_effects(action))
    }

    /// Returns the possible effects of `action` after the first event. Many machines start
    /// something at their first event whatever its message is, and that start is not a reaction to
    /// the message.
    pub fn later_effects(&self, action: &Action) -> Effects {
        Effects::from_effect_set(&self.analysis.borrow_mut().later_effects(action))
    }

    /// Returns the effects that the machine's actions have only at the first event.
    pub fn first_event_effects(&self) -> Effects {
        let mut start = Effects::default();
        for action in self.event_actions() {
            let all = self.possible_effects(action);
            let later = self.later_effects(action);
            start.changes.extend(all.changes.difference(&later.changes));
            start.sends.extend(all.sends.difference(&later.sends));
            start.spawns.extend(all.spawns.difference(&later.spawns));
        }
        start
    }

    /// Describes the effects `reach`, as in `changes count; sends ping`. The result is empty if
    /// nothing is changed or sent.
    pub fn describe_effects(&self, system: &System, reach: &Effects) -> String {
        let changed = reach.changes.iter();
        let changed = changed.filter_map(|id| Some(&*self.machine.vars.get(id.index())?.name));
        let sent = reach.sends.iter().map(|id| &*system[*id].name);
        let parts = [("changes", changed.collect::<Vec<_>>()), ("sends", sent.collect())];
        let parts = parts.iter().filter(|(_, names)| !names.is_empty());
        let words: Vec<_> =
            parts.map(|(word, names)| format!("{word} {}", names.join(", "))).collect();
        words.join("; ")
    }
}

/// Returns a part for each machine of `system`. The root machine, which is installed at all
/// locations, is split into one part for each `X @ ls` of the main class.
pub fn split_into_parts<'a>(system: &'a System) -> Vec<Part<'a>> {
    let mut parts = Vec::new();
    for (at, machine) in system.machines.iter().enumerate() {
        let id = MachineId(at as u32);
        let roles = disjuncts(&machine.placement);
        if id != system.root || roles.len() < 2 {
            let title = machine.name.to_string();
            let known = Vec::new();
            let analysis = Analysis::new(system, machine, &known).into();
            parts.push(Part { machine, id, title, known, analysis });
            continue;
        }
        for role in &roles {
            let constants = Constants::of_machine(machine);
            let known = |other: &&Expr| (constants.inline_into(other), std::ptr::eq(*other, *role));
            let known: Vec<_> = roles.iter().map(known).collect();
            let analysis = Analysis::new(system, machine, &known).into();
            let title = format!("{} @ {}", machine.name, describe_locations(system, role));
            parts.push(Part { machine, id, title, known, analysis });
        }
    }
    parts
}

/// Describes the locations that the condition `role` selects, by listing the parameters that occur
/// in it.
fn describe_locations(system: &System, role: &Expr) -> String {
    let mut names: Vec<&str> = Vec::new();
    visit::each_subexpr(role, &mut |part| {
        if let ExprKind::Param(id) = part.kind
            && !names.contains(&&*system[id].name)
        {
            names.push(&system[id].name);
        }
    });
    names.join(", ")
}
