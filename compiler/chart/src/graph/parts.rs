//! Splits the machine that all locations run into parts, one for each group of locations.

use std::cell::RefCell;
use std::collections::BTreeSet;

use evc_ir::{
    Action, Expr, ExprKind, Machine, MachineId, MessageId, System, Trigger, VarId, visit,
};

use super::sending::{Analysis, Effect};
use evc_deployment::roles::{Constants, alternatives};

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
    fn of(all: &BTreeSet<Effect>) -> Self {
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
    /// Its actions that handle events. Omits the code that offers actions between events.
    pub fn actions(&self) -> impl Iterator<Item = &Action> {
        self.machine.actions.iter().filter(|action| action.trigger != Trigger::Offer)
    }

    /// The possible effects of an action at these locations, including the first event.
    pub fn reach(&self, action: &Action) -> Effects {
        Effects::of(&self.analysis.borrow_mut().effects(action))
    }

    /// The possible effects of an action at later events. Many machines start something at their
    /// first event, whatever its message is. That start is not a reaction to the message.
    pub fn later(&self, action: &Action) -> Effects {
        Effects::of(&self.analysis.borrow_mut().later_effects(action))
    }

    /// The effects that actions have only at the first event.
    pub fn start(&self) -> Effects {
        let mut start = Effects::default();
        for action in self.actions() {
            let all = self.reach(action);
            let later = self.later(action);
            start.changes.extend(all.changes.difference(&later.changes));
            start.sends.extend(all.sends.difference(&later.sends));
            start.spawns.extend(all.spawns.difference(&later.spawns));
        }
        start
    }

    /// Describes the changed variables and sent messages; empty if there are none.
    pub fn words(&self, system: &System, reach: &Effects) -> String {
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

/// The machines of a system. The one that is installed at all locations is split into one part for
/// each `X @ ls` of the main class.
pub fn parts<'a>(system: &'a System) -> Vec<Part<'a>> {
    let mut parts = Vec::new();
    for (at, machine) in system.machines.iter().enumerate() {
        let id = MachineId(at as u32);
        let roles = alternatives(&machine.placement);
        if id != system.root || roles.len() < 2 {
            let title = machine.name.to_string();
            let known = Vec::new();
            let analysis = Analysis::new(system, machine, &known).into();
            parts.push(Part { machine, id, title, known, analysis });
            continue;
        }
        for role in &roles {
            let constants = Constants::of(machine);
            let known = |other: &&Expr| (constants.inlined(other), std::ptr::eq(*other, *role));
            let known: Vec<_> = roles.iter().map(known).collect();
            let analysis = Analysis::new(system, machine, &known).into();
            let title = format!("{} @ {}", machine.name, place(system, role));
            parts.push(Part { machine, id, title, known, analysis });
        }
    }
    parts
}

/// The locations that a condition selects, described by the parameters in it.
fn place(system: &System, role: &Expr) -> String {
    let mut names: Vec<&str> = Vec::new();
    visit::each(role, &mut |part| {
        if let ExprKind::Param(id) = part.kind
            && !names.contains(&&*system[id].name)
        {
            names.push(&system[id].name);
        }
    });
    names.join(", ")
}
