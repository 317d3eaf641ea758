//! A breadth-first search of a model without any reduction. It keeps the whole graph.

use std::collections::BTreeMap;

use super::model::{Duplicates, Field, Kind, Local, Message, Model, NODES_MAX, Outcome, passes};

/// The greatest number of messages in flight. More of them probably pile up for ever.
const IN_FLIGHT_MAX: usize = 16;

/// What happens to a message that its receiver would ignore now.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Ignored {
    Kept,
    /// This is wrong on purpose: it shows which states a careless search would miss.
    Dropped,
}

/// A step of a process that some run has.
pub struct Step {
    pub message: Message,
    pub outcome: Outcome,
    /// The length of a shortest run that ends with it.
    pub distance: usize,
}

/// A choice of the environment.
#[derive(Clone, Copy)]
pub struct Edge {
    pub target: usize,
    /// The index of its step. A crash has none.
    pub step: Option<usize>,
}

/// The reachable states, in the order of their distances.
#[derive(Default)]
pub struct Graph {
    pub nodes: usize,
    /// The choices in each state.
    pub edges: Vec<Vec<Edge>>,
    pub steps: Vec<Step>,
    /// The states that the processes have at one moment, each with its least distance.
    pub vectors: Vec<([Local; NODES_MAX], usize)>,
}

/// The event that a node has to handle before any other.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Owed {
    Nothing,
    Boot,
    Restart,
}

/// A state of the system. Process states and messages are numbered, which is faster.
#[derive(Clone)]
struct World {
    processes: [u8; NODES_MAX],
    owed: [Owed; NODES_MAX],
    /// The requests that each client has sent.
    spent: [u8; 2],
    duplicated: u8,
    crashed: u8,
    /// The messages in flight, sorted.
    bag: Vec<u8>,
}

impl World {
    /// Bytes that no other state has.
    fn key(&self) -> Vec<u8> {
        let owed = self.owed.iter().fold(0, |all, owed| 4 * all + *owed as u8);
        let counts = [owed, self.spent[0], self.spent[1], self.duplicated, self.crashed];
        [&self.processes[..], &counts, &self.bag].concat()
    }
}

/// A message, and whether the network spares it because a node has sent it to itself.
#[derive(Clone, Copy, PartialEq)]
struct Flight {
    message: Message,
    is_local: bool,
}

/// A computed step, with numbers for its results.
struct Computed {
    after: u8,
    sends: Vec<u8>,
    is_ignored: bool,
    /// Its index in the graph, once a run has it.
    step: Option<usize>,
}

/// The search. Its functions return `None` if the system is too large.
struct Explorer<'m> {
    model: &'m Model,
    ignored: Ignored,
    locals: Vec<Local>,
    flights: Vec<Flight>,
    /// For each message, the steps of the process states.
    computed: Vec<Vec<Option<Computed>>>,
    numbers: BTreeMap<Vec<u8>, usize>,
    /// The states that were found, each with its distance.
    worlds: Vec<(World, usize)>,
    /// The length of the runs that end with the choices that are being taken.
    distance: usize,
    graph: Graph,
}

impl Graph {
    /// The length of a shortest run that ends in a fault.
    pub fn nearest_fault(&self) -> Option<usize> {
        self.steps.iter().filter(|step| step.outcome.faults).map(|step| step.distance).min()
    }

    /// The graph of a model, unless it has more than `states_max` states.
    pub fn explore(model: &Model, ignored: Ignored, states_max: usize) -> Option<Self> {
        let mut explorer = Explorer {
            model,
            ignored,
            locals: vec![Local::default()],
            flights: Vec::new(),
            computed: Vec::new(),
            numbers: BTreeMap::new(),
            worlds: Vec::new(),
            distance: 0,
            graph: Self { nodes: model.nodes, ..Self::default() },
        };
        let initial = explorer.initial()?;
        explorer.visit(initial)?;
        let mut requests = Vec::new();
        for (client, requesting) in model.clients.iter().enumerate() {
            for message in requesting.requests() {
                requests.push((client, explorer.number(message)?));
            }
        }
        while let Some((world, distance)) = explorer.worlds.get(explorer.graph.edges.len()).cloned()
        {
            if explorer.worlds.len() > states_max {
                return None;
            }
            explorer.distance = distance + 1;
            let mut edges = Vec::new();
            explorer.take_deliveries(&world, &mut edges)?;
            explorer.take_requests(&world, &requests, &mut edges)?;
            explorer.take_own_steps(&world, &mut edges)?;
            explorer.take_crashes(&world, &mut edges)?;
            explorer.graph.edges.push(edges);
        }
        let mut vectors = BTreeMap::new();
        for (world, distance) in &explorer.worlds {
            vectors.entry(world.processes).or_insert(*distance);
        }
        let states = |numbers: [u8; NODES_MAX]| numbers.map(|it| explorer.locals[usize::from(it)]);
        let vectors = vectors.into_iter().map(|(it, distance)| (states(it), distance)).collect();
        Some(Self { vectors, ..explorer.graph })
    }
}

/// The index of an element, which is added if it is new.
fn numbered<T: PartialEq>(all: &mut Vec<T>, element: T) -> Option<u8> {
    let index = all.iter().position(|other| *other == element).unwrap_or(all.len());
    if index == all.len() {
        all.push(element);
    }
    u8::try_from(index).ok()
}

impl Explorer<'_> {
    fn initial(&mut self) -> Option<World> {
        let mut world = World {
            processes: [0; NODES_MAX],
            owed: [Owed::Nothing; NODES_MAX],
            spent: [0; 2],
            duplicated: 0,
            crashed: 0,
            bag: Vec::new(),
        };
        world.owed[..self.model.nodes].fill(self.owed_at_start());
        for message in &self.model.first {
            let flight = self.number(*message)?;
            self.send(flight, &mut world);
        }
        Some(world)
    }

    fn owed_at_start(&self) -> Owed {
        if self.model.boots { Owed::Boot } else { Owed::Nothing }
    }

    /// The number of a message that no node has sent.
    fn number(&mut self, message: Message) -> Option<u8> {
        numbered(&mut self.flights, Flight { message, is_local: false })
    }

    /// Whether a message stays in flight after its delivery.
    fn stays(&self, flight: u8) -> bool {
        self.model.duplicates == Duplicates::Any && !self.flights[usize::from(flight)].is_local
    }

    fn send(&self, flight: u8, world: &mut World) {
        let copies = if self.stays(flight) { Some(1) } else { self.model.copies };
        let count = || world.bag.iter().filter(|other| **other == flight).count();
        if copies.is_none_or(|copies| count() < usize::from(copies)) {
            world.bag.insert(world.bag.partition_point(|other| *other < flight), flight);
        }
    }

    fn take_deliveries(&mut self, world: &World, edges: &mut Vec<Edge>) -> Option<()> {
        for (at, &flight) in world.bag.iter().enumerate() {
            let Flight { message, is_local } = self.flights[usize::from(flight)];
            if world.owed[message.to] != Owed::Nothing || at > 0 && world.bag[at - 1] == flight {
                continue;
            }
            let mut next = world.clone();
            if !self.stays(flight) {
                next.bag.remove(at);
            }
            edges.push(self.handle(flight, next)?);
            if let Duplicates::AtMost(most) = self.model.duplicates
                && world.duplicated < most
                && !is_local
            {
                let next = World { duplicated: world.duplicated + 1, ..world.clone() };
                edges.push(self.handle(flight, next)?);
            }
        }
        Some(())
    }

    /// Takes the requests, which are listed with their clients.
    fn take_requests(
        &mut self,
        world: &World,
        requests: &[(usize, u8)],
        edges: &mut Vec<Edge>,
    ) -> Option<()> {
        for &(client, flight) in requests {
            let times = self.model.clients[client].times;
            let node = self.flights[usize::from(flight)].message.to;
            if world.owed[node] == Owed::Nothing && times != Some(world.spent[client]) {
                let mut next = world.clone();
                next.spent[client] += u8::from(times.is_some());
                edges.push(self.handle(flight, next)?);
            }
        }
        Some(())
    }

    /// Takes boots, restarts and actions.
    fn take_own_steps(&mut self, world: &World, edges: &mut Vec<Edge>) -> Option<()> {
        for node in 0..self.model.nodes {
            let message = match (world.owed[node], &self.model.timer) {
                (Owed::Boot, _) => Message::plain(node, Kind::Boot, 0),
                (Owed::Restart, _) => Message::plain(node, Kind::Restarted, 0),
                (Owed::Nothing, None) => continue,
                (Owed::Nothing, Some(guard)) => {
                    let state = self.locals[usize::from(world.processes[node])];
                    let tick = Message::plain(node, Kind::Tick, state.get(Field::Round));
                    if !passes(guard, tick, state) {
                        continue;
                    }
                    tick
                }
            };
            let mut next = world.clone();
            next.owed[node] = Owed::Nothing;
            let flight = self.number(message)?;
            edges.push(self.handle(flight, next)?);
        }
        Some(())
    }

    fn take_crashes(&mut self, world: &World, edges: &mut Vec<Edge>) -> Option<()> {
        let model = self.model;
        if world.crashed == model.crashes {
            return Some(());
        }
        for node in (0..model.nodes).filter(|node| model.may_crash(*node)) {
            let mut next = World { crashed: world.crashed + 1, ..world.clone() };
            if !model.kept.contains(&node) {
                next.processes[node] = 0;
                next.owed[node] = self.owed_at_start();
                next.bag.retain(|flight| {
                    let Flight { message, is_local } = self.flights[usize::from(*flight)];
                    !is_local || message.to != node
                });
            } else if next.owed[node] == Owed::Nothing {
                next.owed[node] = Owed::Restart;
            }
            edges.push(Edge { target: self.visit(next)?, step: None });
        }
        Some(())
    }

    /// The step for a message in a state of the system.
    fn compute(&mut self, flight: u8, world: &World) -> Option<&mut Computed> {
        let message = self.flights[usize::from(flight)].message;
        let row = usize::from(flight);
        let column = usize::from(world.processes[message.to]);
        if self.computed.len() <= row {
            self.computed.resize_with(row + 1, Vec::new);
        }
        if self.computed[row].len() <= column {
            self.computed[row].resize_with(column + 1, || None);
        }
        if self.computed[row][column].is_none() {
            let model = self.model;
            let Outcome { before, after, sends, outputs, faults } =
                model.step(message, self.locals[column]);
            let is_ignored = before == after && sends.is_empty() && outputs.is_empty() && !faults;
            // On a harmless network, `--copies` counts the messages of all senders together.
            let is_harmful = model.duplicates != Duplicates::AtMost(0) || model.has_restarts();
            let number = |sent: Message| {
                let is_local = is_harmful && sent.to == message.to;
                numbered(&mut self.flights, Flight { message: sent, is_local })
            };
            let sends = sends.into_iter().map(number).collect::<Option<_>>()?;
            let after = numbered(&mut self.locals, after)?;
            self.computed[row][column] = Some(Computed { after, sends, is_ignored, step: None });
        }
        self.computed[row][column].as_mut()
    }

    /// Lets the receiver of a message take its step.
    fn handle(&mut self, flight: u8, mut world: World) -> Option<Edge> {
        let message = self.flights[usize::from(flight)].message;
        let next_step = self.graph.steps.len();
        let computed = self.compute(flight, &world)?;
        let step = *computed.step.get_or_insert(next_step);
        let sends = computed.sends.clone();
        let before = std::mem::replace(&mut world.processes[message.to], computed.after);
        if step == next_step {
            let outcome = self.model.step(message, self.locals[usize::from(before)]);
            self.graph.steps.push(Step { message, outcome, distance: self.distance });
        }
        for sent in sends {
            self.send(sent, &mut world);
        }
        Some(Edge { target: self.visit(world)?, step: Some(step) })
    }

    /// The number of a state, which is added if it is new.
    fn visit(&mut self, mut world: World) -> Option<usize> {
        if self.ignored == Ignored::Dropped {
            for flight in std::mem::take(&mut world.bag) {
                if !self.compute(flight, &world)?.is_ignored {
                    world.bag.push(flight);
                }
            }
        }
        if world.bag.len() > IN_FLIGHT_MAX {
            return None;
        }
        let number = *self.numbers.entry(world.key()).or_insert(self.worlds.len());
        if number == self.worlds.len() {
            self.worlds.push((world, self.distance));
        }
        Some(number)
    }
}
