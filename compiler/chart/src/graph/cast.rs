//! The graph of roles: who sends which messages to whom.
//!
//! A role is a parameter whose locations run a part of the main class. An arrow ends at the role
//! that the destination of a message comes from, or else at all roles that handle the message.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Binary, Direction, Expr, ExprKind, MachineId, MessageId, ParamId, Pat, System, Trigger, VarId,
};

use super::relevance::relevant;
use super::sending::{Analysis, Effect, Place, Sending};
use super::{Block, Graph};
use crate::columns::columns;
use crate::roles::{Constants, alternatives};

/// The number of characters after which a list in a box continues on the next line.
const LIST_COLUMNS: usize = 44;

/// The behaviour of the processes of a role, and of the machines that they spawn.
#[derive(Clone, Default)]
struct Role {
    handles: BTreeSet<MessageId>,
    /// The messages at which it may send others.
    answers: BTreeSet<MessageId>,
    sends: BTreeSet<Sending>,
    changes: BTreeSet<VarId>,
    spawns: BTreeSet<MachineId>,
}

impl Role {
    /// The role of the locations at which some conditions have the given values.
    fn of(system: &System, known: &[(Expr, bool)]) -> Self {
        let mut role = Self::default();
        let mut left = vec![system.root];
        while let Some(id) = left.pop() {
            let machine = &system[id];
            let mut analysis = Analysis::new(system, machine, known);
            let relevant = relevant(machine, &|condition| analysis.holds(condition));
            let matters = |it: &Effect| !matches!(it, Effect::Set(var) if !relevant.contains(var));
            // An action for every event is not a reaction to a message.
            let always = machine.action(Trigger::Other).map(|it| analysis.later_effects(it));
            let always = always.unwrap_or_default();
            for action in machine.actions.iter().filter(|it| it.trigger != Trigger::Offer) {
                if let Trigger::Receive(message) = action.trigger {
                    let later = analysis.later_effects(action);
                    for effect in later.difference(&always).filter(|it| matters(it)) {
                        role.handles.insert(message);
                        role.answers.extend(matches!(effect, Effect::Send(_)).then_some(message));
                    }
                }
                for effect in analysis.effects(action).into_iter().filter(matters) {
                    match effect {
                        Effect::Send(sending) => drop(role.sends.insert(sending)),
                        Effect::Set(var) if id == system.root => drop(role.changes.insert(var)),
                        Effect::Spawn(child) if role.spawns.insert(child) => left.push(child),
                        _ => {}
                    }
                }
            }
        }
        role
    }

    fn add(&mut self, other: &Self) {
        self.handles.extend(&other.handles);
        self.answers.extend(&other.answers);
        self.sends.extend(&other.sends);
        self.changes.extend(&other.changes);
        self.spawns.extend(&other.spawns);
    }

    fn block(&self, system: &System, title: &str) -> Block {
        let vars = self.changes.iter().map(|id| &system[system.root][*id]);
        // A part without a name of its own is known by the text of its class.
        let state = vars.filter_map(|var| Some(&*var.parts.first()?.short));
        let state = state.filter(|name| !name.contains([' ', '(']));
        let spawns = self.spawns.iter().map(|id| &*system[*id].name);
        let handled = self.handles.iter().map(|id| &system[*id]);
        let actions = handled.filter(|it| it.direction == Direction::Action).map(|it| &*it.name);
        let lines = [listed("state", state), listed("spawns", spawns), listed("actions", actions)];
        Block { title: title.to_owned(), lines: lines.concat(), outside: false }
    }
}

/// The lines of a list with a heading; none if it is empty.
fn listed<'n>(heading: &str, names: impl Iterator<Item = &'n str>) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for name in names {
        match lines.last_mut() {
            None => lines.push(format!("{heading}: {name}")),
            Some(line) if columns(line) + columns(name) < LIST_COLUMNS => {
                line.push_str(", ");
                line.push_str(name);
            }
            Some(line) => {
                line.push(',');
                lines.push(format!("  {name}"));
            }
        }
    }
    lines
}

/// The roles by their parameters, in the order of the main class. Locations that no parameter
/// determines are the role `None`.
fn cast(system: &System) -> Vec<(Option<ParamId>, Role)> {
    let root = &system[system.root];
    let constants = Constants::of(root);
    let mut placement = &root.placement;
    // These definitions are evaluated only for their faults.
    while let ExprKind::Let(Pat::Wild, _, body) = &placement.kind {
        placement = body;
    }
    let conditions = alternatives(placement);
    let mut analysis = Analysis::new(system, root, &[]);
    let mut cast: Vec<(Option<ParamId>, Role)> = Vec::new();
    for condition in &conditions {
        let known = |other: &&Expr| (constants.inlined(other), std::ptr::eq(*other, *condition));
        let role = Role::of(system, &conditions.iter().map(known).collect::<Vec<_>>());
        let mut params: Vec<_> = selected(&mut analysis, condition).into_iter().map(Some).collect();
        params.extend(params.is_empty().then_some(None));
        for param in params {
            match cast.iter_mut().find(|(own, _)| *own == param) {
                Some((_, own)) => own.add(&role),
                None => cast.push((param, role.clone())),
            }
        }
    }
    cast
}

/// The parameters from which the locations come that a condition selects.
fn selected(analysis: &mut Analysis<'_>, condition: &Expr) -> BTreeSet<ParamId> {
    match &condition.kind {
        ExprKind::Binary(Binary::Contains | Binary::Equal, one, other) => {
            let places = analysis.places(one).into_iter().chain(analysis.places(other));
            places.filter_map(parameter).collect()
        }
        ExprKind::And(one, other) | ExprKind::Or(one, other) => {
            &selected(analysis, one) | &selected(analysis, other)
        }
        _ => BTreeSet::new(),
    }
}

fn parameter(place: Place) -> Option<ParamId> {
    match place {
        Place::Param(id) => Some(id),
        Place::Own | Place::Unknown => None,
    }
}

/// A message between two boxes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Link {
    from: usize,
    message: MessageId,
    to: usize,
}

/// The box of the environment. The boxes of the roles follow it.
const OUTSIDE: usize = 0;

/// The messages between all boxes, and whether a process sends each only to itself.
fn links(system: &System, cast: &[(Option<ParamId>, Role)]) -> BTreeMap<Link, bool> {
    let mut handlers: BTreeMap<MessageId, Vec<usize>> = BTreeMap::new();
    for (at, (_, role)) in (1..).zip(cast) {
        role.handles.iter().for_each(|message| handlers.entry(*message).or_default().push(at));
    }
    let mut links: BTreeMap<Link, bool> = BTreeMap::new();
    for (from, (_, role)) in (1..).zip(cast) {
        for &Sending { message, to: place } in &role.sends {
            let named = match place {
                Place::Own => Some(from),
                Place::Param(id) => {
                    (1..).zip(cast).find(|(_, (own, _))| *own == Some(id)).map(|(at, _)| at)
                }
                Place::Unknown => None,
            };
            let ends = match (handlers.get(&message), named) {
                _ if system[message].direction == Direction::Output => vec![OUTSIDE],
                (Some(handlers), Some(named)) if handlers.contains(&named) => vec![named],
                (Some(handlers), _) => handlers.clone(),
                (None, named) => vec![named.unwrap_or(OUTSIDE)],
            };
            for to in ends {
                let is_own = place == Place::Own && to == from;
                *links.entry(Link { from, message, to }).or_insert(true) &= is_own;
            }
        }
    }
    let mut senders: BTreeMap<MessageId, Vec<Link>> = BTreeMap::new();
    for (link, _) in links.iter().filter(|(_, is_own)| !**is_own) {
        senders.entry(link.message).or_default().push(*link);
    }
    for (to, (_, role)) in (1..).zip(cast) {
        let inputs = role.handles.iter().filter(|id| system[**id].direction == Direction::Input);
        links.extend(inputs.map(|&message| (Link { from: OUTSIDE, message, to }, false)));
        // A role that answers a message that is sent to others shares its locations with them.
        for sent in role.answers.iter().filter_map(|message| senders.get(message)) {
            if sent.iter().all(|link| link.to != to) {
                links.extend(sent.iter().map(|link| (Link { to, ..*link }, false)));
            }
        }
    }
    links
}

/// The roles of a system as boxes, and the messages that they may send each other as arrows. A
/// dashed box stands for the senders of inputs and the receivers of outputs.
pub fn roles(system: &System) -> Graph {
    let cast = cast(system);
    let links = links(system, &cast);
    let mut graph = Graph { title: system.name.to_string(), ..Graph::default() };
    let is_open = links.keys().any(|link| link.from == OUTSIDE || link.to == OUTSIDE);
    if is_open {
        let sends = cast.iter().flat_map(|(_, role)| &role.sends);
        let outputs = sends.filter(|it| system[it.message].direction == Direction::Output);
        let params: BTreeSet<ParamId> = outputs.filter_map(|it| parameter(it.to)).collect();
        let lines = listed("outputs to", params.iter().map(|id| &*system[*id].name));
        graph.boxes.push(Block { title: "outside".to_owned(), lines, outside: true });
    }
    for (param, role) in &cast {
        graph.boxes.push(role.block(system, param.map_or(&system.name, |id| &system[id].name)));
    }
    let first = usize::from(!is_open);
    for (Link { from, message, to }, is_own) in links {
        let note = if is_own { " (to itself)" } else { "" };
        graph.connect(from - first, to - first, format!("{}{note}", system[message].name));
    }
    graph
}
