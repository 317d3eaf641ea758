//! The graph of roles: who sends which messages to whom.
//!
//! A role is a parameter whose locations run a part of the main class. An arrow ends at the role
//! whose parameter gives the destination, or else at all roles that handle the message.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Binary, Direction, Expr, ExprKind, MachineId, MessageId, ParamId, Pat, System, Trigger, VarId,
};

use super::relevance::relevant_variables;
use super::sending::{Analysis, Effect, Place, Sending};
use super::{Block, Graph};
use evc_deployment::columns::columns;
use evc_deployment::roles::{Constants, disjuncts};

/// The number of characters after which a list in a box continues on the next line.
const LIST_COLUMNS: usize = 44;

/// The behaviour of the processes of a role, and of the machines that they spawn.
#[derive(Clone, Default)]
struct Role {
    handles: BTreeSet<MessageId>,
    /// The messages whose receipt may make the role send a message.
    triggers: BTreeSet<MessageId>,
    sends: BTreeSet<Sending>,
    changes: BTreeSet<VarId>,
    spawns: BTreeSet<MachineId>,
}

impl Role {
    /// Analyses what the processes do at the locations where the conditions have the values in
    /// `known`.
    fn analyse(system: &System, known: &[(Expr, bool)]) -> Self {
        let mut role = Self::default();
        let mut unvisited = vec![system.root];
        while let Some(id) = unvisited.pop() {
            let machine = &system[id];
            let mut analysis = Analysis::new(system, machine, known);
            let relevant =
                relevant_variables(machine, &|condition| analysis.known_truth_value(condition));
            let matters = |it: &Effect| !matches!(it, Effect::Set(var) if !relevant.contains(var));
            // Effects that every event has do not count as handling a message.
            let always =
                machine.action_with_trigger(Trigger::Other).map(|it| analysis.later_effects(it));
            let always = always.unwrap_or_default();
            for action in machine.actions.iter().filter(|it| it.trigger != Trigger::Offer) {
                if let Trigger::Receive(message) = action.trigger {
                    let later = analysis.later_effects(action);
                    for effect in later.difference(&always).filter(|it| matters(it)) {
                        role.handles.insert(message);
                        role.triggers.extend(matches!(effect, Effect::Send(_)).then_some(message));
                    }
                }
                for effect in analysis.possible_effects(action).into_iter().filter(matters) {
                    match effect {
                        Effect::Send(sending) => drop(role.sends.insert(sending)),
                        Effect::Set(var) if id == system.root => drop(role.changes.insert(var)),
                        Effect::Spawn(child) if role.spawns.insert(child) => unvisited.push(child),
                        _ => {}
                    }
                }
            }
        }
        role
    }

    fn merge(&mut self, other: &Self) {
        self.handles.extend(&other.handles);
        self.triggers.extend(&other.triggers);
        self.sends.extend(&other.sends);
        self.changes.extend(&other.changes);
        self.spawns.extend(&other.spawns);
    }

    /// Builds the role's box, which lists its state variables, spawned machines and actions.
    fn to_box(&self, system: &System, title: &str) -> Block {
        let vars = self.changes.iter().map(|id| &system[system.root][*id]);
        // Unnamed parts, whose label is the text of their class, are left out.
        let state = vars.filter_map(|var| Some(&*var.parts.first()?.short));
        let state = state.filter(|name| !name.contains([' ', '(']));
        let spawns = self.spawns.iter().map(|id| &*system[*id].name);
        let handled = self.handles.iter().map(|id| &system[*id]);
        let actions = handled.filter(|it| it.direction == Direction::Action).map(|it| &*it.name);
        let lines = [
            wrap_name_list("state", state),
            wrap_name_list("spawns", spawns),
            wrap_name_list("actions", actions),
        ];
        Block { title: title.to_owned(), lines: lines.concat(), outside: false }
    }
}

/// Formats `names` as `heading: a, b`, wrapped into lines. Returns no lines if there are no names.
fn wrap_name_list<'n>(heading: &str, names: impl Iterator<Item = &'n str>) -> Vec<String> {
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

/// Returns each role of `system` with the parameter that gives its locations, in the order of the
/// main class. Locations that no parameter determines form the role `None`.
fn find_roles(system: &System) -> Vec<(Option<ParamId>, Role)> {
    let root = &system[system.root];
    let constants = Constants::of_machine(root);
    let mut placement = &root.placement;
    // A `let _` exists only to raise run-time errors.
    while let ExprKind::Let(Pat::Wild, _, body) = &placement.kind {
        placement = body;
    }
    let conditions = disjuncts(placement);
    let mut analysis = Analysis::new(system, root, &[]);
    let mut roles: Vec<(Option<ParamId>, Role)> = Vec::new();
    for condition in &conditions {
        let known =
            |other: &&Expr| (constants.inline_into(other), std::ptr::eq(*other, *condition));
        let role = Role::analyse(system, &conditions.iter().map(known).collect::<Vec<_>>());
        let mut params: Vec<_> =
            location_parameters(&mut analysis, condition).into_iter().map(Some).collect();
        params.extend(params.is_empty().then_some(None));
        for param in params {
            match roles.iter_mut().find(|(id, _)| *id == param) {
                Some((_, known)) => known.merge(&role),
                None => roles.push((param, role.clone())),
            }
        }
    }
    roles
}

/// Returns the parameters that hold the locations that `condition` selects.
fn location_parameters(analysis: &mut Analysis<'_>, condition: &Expr) -> BTreeSet<ParamId> {
    match &condition.kind {
        ExprKind::Binary(Binary::Contains | Binary::Equal, one, other) => {
            let places =
                analysis.location_sources(one).into_iter().chain(analysis.location_sources(other));
            places.filter_map(as_parameter).collect()
        }
        ExprKind::And(one, other) | ExprKind::Or(one, other) => {
            &location_parameters(analysis, one) | &location_parameters(analysis, other)
        }
        _ => BTreeSet::new(),
    }
}

fn as_parameter(place: Place) -> Option<ParamId> {
    match place {
        Place::Param(id) => Some(id),
        Place::Own | Place::Unknown => None,
    }
}

/// A message between two boxes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Edge {
    from: usize,
    message: MessageId,
    to: usize,
}

/// The box of the environment. The boxes of the roles follow it.
const OUTSIDE: usize = 0;

/// Returns all message edges between boxes. The value of an edge says whether a process sends that
/// message only to itself.
fn message_edges(system: &System, roles: &[(Option<ParamId>, Role)]) -> BTreeMap<Edge, bool> {
    let mut handlers: BTreeMap<MessageId, Vec<usize>> = BTreeMap::new();
    for (at, (_, role)) in (1..).zip(roles) {
        for message in &role.handles {
            handlers.entry(*message).or_default().push(at);
        }
    }
    let mut edges: BTreeMap<Edge, bool> = BTreeMap::new();
    for (from, (_, role)) in (1..).zip(roles) {
        for &Sending { message, to: place } in &role.sends {
            let named = match place {
                Place::Own => Some(from),
                Place::Param(id) => {
                    (1..).zip(roles).find(|(_, (param, _))| *param == Some(id)).map(|(at, _)| at)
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
                let is_to_self = place == Place::Own && to == from;
                *edges.entry(Edge { from, message, to }).or_insert(true) &= is_to_self;
            }
        }
    }
    let mut by_message: BTreeMap<MessageId, Vec<Edge>> = BTreeMap::new();
    for (edge, _) in edges.iter().filter(|(_, is_to_self)| !**is_to_self) {
        by_message.entry(edge.message).or_default().push(*edge);
    }
    for (to, (_, role)) in (1..).zip(roles) {
        let inputs = role.handles.iter().filter(|id| system[**id].direction == Direction::Input);
        edges.extend(inputs.map(|&message| (Edge { from: OUTSIDE, message, to }, false)));
        // If a role answers a message sent only to other roles, they must share locations.
        for sent in role.triggers.iter().filter_map(|message| by_message.get(message)) {
            if sent.iter().all(|edge| edge.to != to) {
                edges.extend(sent.iter().map(|edge| (Edge { to, ..*edge }, false)));
            }
        }
    }
    edges
}

/// Builds a graph with a box for each role of `system`, and arrows for the messages that the roles
/// may send each other. A dashed box represents the senders of inputs and the receivers of outputs.
pub fn roles_graph(system: &System) -> Graph {
    let roles = find_roles(system);
    let edges = message_edges(system, &roles);
    let mut graph = Graph { title: system.name.to_string(), ..Graph::default() };
    let is_open = edges.keys().any(|edge| edge.from == OUTSIDE || edge.to == OUTSIDE);
    if is_open {
        let sends = roles.iter().flat_map(|(_, role)| &role.sends);
        let outputs = sends.filter(|it| system[it.message].direction == Direction::Output);
        let params: BTreeSet<ParamId> = outputs.filter_map(|it| as_parameter(it.to)).collect();
        let lines = wrap_name_list("outputs to", params.iter().map(|id| &*system[*id].name));
        graph.boxes.push(Block { title: "outside".to_owned(), lines, outside: true });
    }
    for (param, role) in &roles {
        graph.boxes.push(role.to_box(system, param.map_or(&system.name, |id| &system[id].name)));
    }
    let shift = usize::from(!is_open);
    for (Edge { from, message, to }, is_to_self) in edges {
        let note = if is_to_self { " (to itself)" } else { "" };
        graph.add_labelled_arrow(
            from - shift,
            to - shift,
            format!("{}{note}", system[message].name),
        );
    }
    graph
}
