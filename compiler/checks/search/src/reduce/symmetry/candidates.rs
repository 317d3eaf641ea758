//! The candidates for automorphisms: the permutations that map the initial state to itself.
//!
//! A candidate permutes the nodes, represented by their boot messages, and the initial messages. If
//! there are too many candidates, a smaller group is used. Exchanging nodes saves most, so
//! exchanges of messages to the same node are dropped first.

use std::ops::ControlFlow;

use evc_runtime::Process;
use evc_runtime::sim::Recovery;

use crate::flight::DeliveryConstraint;
use crate::ids::{Id as _, IdVec, MessageId, NodeId, NodeState};
use crate::reduce::symmetry::automorphism::{Automorphism, Extent};
use crate::space::packed::PackedState;
use crate::space::pattern::Pattern;
use crate::space::steps::TransitionCache;

/// The maximum number of permutations that are tried, which is the factorial of [`EXCHANGED_MAX`].
const TRIED_MAX: usize = 5_040;
const EXCHANGED_MAX: usize = 7;

/// The number of permutations between two checks of the limits.
const POLL_PERMUTATIONS: usize = 256;

/// The attributes of a node that an automorphism must preserve.
#[derive(PartialEq)]
struct Node {
    boots: bool,
    /// Whether the node is never exchanged with another node.
    is_fixed: bool,
    /// The number of copies of each distinct initial message to the node, sorted.
    messages: Vec<u32>,
    /// How the node restarts, or `None` if it cannot crash.
    recovery: Option<Recovery>,
}

/// The attributes of an initial message.
struct Message<'a> {
    to: NodeId,
    count: u32,
    turn: DeliveryConstraint,
    pattern: &'a Pattern,
    /// The number of earlier messages that this message could be exchanged with if no node moves.
    rank: usize,
    /// The index of the first message with the same delivery constraint, such as a request of the
    /// same client.
    first_alike: usize,
}

impl Message<'_> {
    /// Returns whether this message can be mapped to `other` when nodes are mapped by `image`.
    fn can_map_to(&self, other: &Self, image: impl Fn(NodeId) -> NodeId) -> bool {
        let is_limited = |it: &Self| matches!(it.turn, DeliveryConstraint::Request(Some(_)));
        image(self.to) == other.to
            && self.count == other.count
            && (self.turn == other.turn || is_limited(self) && is_limited(other))
            && self.pattern.renamed(image) == *other.pattern
    }
}

/// The enumeration of a group of permutations.
struct Enumeration<'a> {
    nodes: Vec<Node>,
    messages: Vec<Message<'a>>,
    /// For each node and each rank, the indices of the messages to that node with that rank.
    ranked: IdVec<NodeId, Vec<Vec<usize>>>,
    /// Only nodes with an index below this number may move.
    moving: usize,
    /// Only messages with a rank below this number may be exchanged.
    ranks: usize,
    /// The partial permutation: the images chosen so far, first for the nodes and then for the
    /// messages.
    begun: Vec<usize>,
    /// For each node and message, whether it is already used as an image in `begun`.
    is_taken: Vec<bool>,
    /// The number of permutations that were completed or reached a dead end.
    tried: usize,
    found: Vec<Automorphism>,
    goes_on: &'a mut dyn FnMut() -> ControlFlow<()>,
}

/// Why an enumeration ends early.
enum Interruption {
    TooMany,
    Stopped,
}

/// The permutations that are worth a test.
pub(super) struct Candidates {
    /// The candidate automorphisms, which form a group together with the identity.
    pub(super) automorphisms: Vec<Automorphism>,
    /// The pairs of nodes that start alike, but whose exchange would make the group too large.
    pub(super) omitted: Vec<(NodeId, NodeId)>,
}

/// Lists the permutations that map the state `initial` to itself, as candidates for automorphisms.
/// Returns `None` if `goes_on` asks to stop.
pub(super) fn list_candidates<P: Process>(
    cache: &TransitionCache<'_, P>,
    initial: &PackedState,
    goes_on: &mut dyn FnMut() -> ControlFlow<()>,
) -> Option<Candidates> {
    let mut messages: Vec<Message<'_>> = Vec::new();
    let mut ranked: IdVec<NodeId, Vec<Vec<usize>>> =
        initial.nodes.iter().map(|_| Vec::new()).collect();
    for &(flight, count) in &initial.flights {
        let to = cache.destination(flight);
        let turn = cache.delivery_constraint(flight);
        let first_alike = messages.iter().position(|it| it.turn == turn).unwrap_or(messages.len());
        let pattern = cache.pattern(flight);
        let mut message = Message { to, count, turn, pattern, rank: 0, first_alike };
        message.rank =
            messages.iter().filter(|other| message.can_map_to(other, |node| node)).count();
        if ranked[to].len() == message.rank {
            ranked[to].push(Vec::new());
        }
        ranked[to][message.rank].push(messages.len());
        messages.push(message);
    }
    let node = |(at, node): (NodeId, &NodeState)| {
        let own = messages.iter().filter(|message| message.to == at);
        let mut messages: Vec<u32> = own.map(|message| message.count).collect();
        messages.sort_unstable();
        let system = cache.system();
        let loc = cache.loc(at);
        let is_on_cut = initial.nodes.ids().any(|other| system.may_cut(loc, cache.loc(other)));
        let crashes = system.network.crash > 0 && cache.may_crash(at);
        Node {
            boots: node.awaits_boot(),
            // Exchanging a node that handles no messages would change nothing.
            is_fixed: is_on_cut || !cache.listens(node.process()),
            messages,
            recovery: crashes.then(|| system.recovery(loc)),
        }
    };
    let nodes: Vec<Node> = initial.nodes.entries().map(node).collect();
    let moving = movable_count(&nodes);
    let pairs = (moving..nodes.len()).flat_map(|later| (0..later).map(move |one| (one, later)));
    let omitted = pairs.filter(|(one, later)| nodes[*one].starts_like(&nodes[*later]));
    let id = |node: usize| NodeId::new(node as u32);
    let omitted: Vec<_> = omitted.map(|(one, later)| (id(one), id(later))).collect();
    let ranks_max = if omitted.is_empty() {
        ranked.iter().map(Vec::len).fold(1, usize::max).min(EXCHANGED_MAX)
    } else {
        1
    };
    let mut group = Enumeration {
        is_taken: vec![false; nodes.len() + messages.len()],
        nodes,
        messages,
        ranked,
        moving,
        ranks: 1,
        begun: Vec::new(),
        tried: 0,
        found: Vec::new(),
        goes_on,
    };
    // Each further rank multiplies the size of the group, so all enumerations together cost little
    // more than the last.
    let mut automorphisms = Vec::new();
    for ranks in 1..=ranks_max {
        group.ranks = ranks;
        group.tried = 0;
        match group.enumerate_extensions() {
            ControlFlow::Continue(()) => automorphisms = std::mem::take(&mut group.found),
            ControlFlow::Break(Interruption::TooMany) => break,
            ControlFlow::Break(Interruption::Stopped) => return None,
        }
    }
    Some(Candidates { automorphisms, omitted })
}

impl Node {
    /// Returns whether this node can be exchanged with `other`, judging by the initial state alone.
    fn starts_like(&self, other: &Self) -> bool {
        !self.is_fixed && self == other
    }
}

/// Returns the length of the longest prefix of `nodes` that has at most [`TRIED_MAX`] permutations
/// of similar nodes.
fn movable_count(nodes: &[Node]) -> usize {
    let mut permutations = 1;
    for (at, node) in nodes.iter().enumerate() {
        permutations *= 1 + nodes[..at].iter().filter(|other| node.starts_like(other)).count();
        if permutations > TRIED_MAX {
            return at;
        }
    }
    nodes.len()
}

impl Enumeration<'_> {
    /// Adds to `found` every permutation that extends the partial permutation `begun`, by
    /// backtracking.
    fn enumerate_extensions(&mut self) -> ControlFlow<Interruption> {
        let images = self.next_images();
        if images.is_empty() {
            self.tried += 1;
            if self.tried > TRIED_MAX {
                return ControlFlow::Break(Interruption::TooMany);
            }
            if self.tried.is_multiple_of(POLL_PERMUTATIONS) {
                (self.goes_on)().map_break(|()| Interruption::Stopped)?;
            }
        }
        if self.begun.len() == self.is_taken.len()
            && let Some(extent) = self.extent()
        {
            let first = self.begun.iter().map(|image| MessageId::new(*image as u32));
            self.found.push(Automorphism::new(first.collect(), extent));
        }
        for image in images {
            self.begun.push(image);
            self.is_taken[image] = true;
            self.enumerate_extensions()?;
            self.is_taken[image] = false;
            self.begun.pop();
        }
        ControlFlow::Continue(())
    }

    /// The extent of the completed permutation; `None` for the identity.
    fn extent(&self) -> Option<Extent> {
        let (nodes, messages) = self.begun.split_at(self.nodes.len());
        let changed_ranks = self.messages.iter().zip(messages).filter_map(|(message, image)| {
            (self.messages[image - nodes.len()].rank != message.rank).then_some(message.rank)
        });
        let last_moved = (0..nodes.len()).rfind(|node| nodes[*node] != *node);
        let of_nodes = last_moved.map(|node| Extent::Nodes(NodeId::new(node as u32)));
        changed_ranks.max().map(Extent::Values).or(of_nodes)
    }

    /// The possible images of the next node or message, in ascending order.
    fn next_images(&self) -> Vec<usize> {
        let next = self.begun.len();
        let mut images = match next.checked_sub(self.nodes.len()) {
            None if next >= self.moving => vec![next],
            None => {
                let fits =
                    |it: &usize| *it == next || self.nodes[next].starts_like(&self.nodes[*it]);
                (0..self.moving).filter(fits).collect()
            }
            Some(message) if message < self.messages.len() => self.images_of_message(message),
            Some(_) => Vec::new(),
        };
        images.retain(|image| !self.is_taken[*image]);
        images
    }

    /// Returns the positions to which the message at `index` can be mapped, once all nodes have
    /// been mapped.
    fn images_of_message(&self, index: usize) -> Vec<usize> {
        let own = &self.messages[index];
        let node = |node: NodeId| NodeId::new(self.begun[node.index()] as u32);
        let image_of = |earlier: usize| {
            &self.messages[self.begun[self.nodes.len() + earlier] - self.nodes.len()]
        };
        // The requests of a client share its budget, so their images have to share one, too.
        let keeps_client = |other: &Message<'_>| {
            if own.first_alike < index {
                image_of(own.first_alike).turn == other.turn
            } else {
                (0..index).all(|earlier| image_of(earlier).turn != other.turn)
            }
        };
        let ranks = if own.rank < self.ranks { 0..self.ranks } else { own.rank..own.rank + 1 };
        let similar = ranks.filter_map(|rank| self.ranked[node(own.to)].get(rank)).flatten();
        let fitting = similar.filter(|other| {
            let other = &self.messages[**other];
            own.can_map_to(other, node) && keeps_client(other)
        });
        let mut images: Vec<usize> = fitting.map(|other| self.nodes.len() + other).collect();
        images.sort_unstable();
        images
    }
}
