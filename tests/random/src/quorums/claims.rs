//! Claims about a model, and their verdicts on its graph.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use evc_runtime::rng::Rng;

use super::explorer::{Graph, Step};
use super::model::{Field, Kind, Local, Model, NODES_MAX, Term, Test, VALUES, passes};
use super::{Truth, once_in, pick};

/// The greatest number of values that an invariant lists.
const LISTED_MAX: usize = 150;

/// The part of a process state that a claim reads: one field, or else all of it.
#[derive(Clone, Copy)]
pub struct View(pub Option<Field>);

impl View {
    fn of(self, state: Local) -> u32 {
        self.0.map_or_else(|| state.code(), |field| state.get(field).into())
    }
}

/// The values that an invariant allows.
pub struct Allowed<T> {
    /// All reachable values, unless they are too many to list.
    pub listed: Option<BTreeSet<T>>,
    /// The one among them that is not allowed.
    pub except: Option<T>,
}

/// The events that a claim reads. Each has a number.
#[derive(Clone)]
pub enum Events {
    /// The arrivals of a message that pass a guard, whether or not the process ignores them.
    Received(Kind, Vec<Test>),
    Output(Kind),
}

impl Events {
    /// The number of the event that a step is or causes, if it is one of these.
    fn number(&self, Step { message, outcome, .. }: &Step) -> Option<u8> {
        match self {
            _ if outcome.faults => None,
            Self::Received(kind, guard) => {
                let is_read = message.kind == *kind && passes(guard, *message, outcome.before);
                is_read.then_some(message.number)
            }
            Self::Output(kind) => outcome.outputs.iter().find(|it| it.0 == *kind).map(|it| it.1),
        }
    }
}

/// A claim about a model.
pub enum Claim {
    /// A global invariant about the states of some nodes.
    Vectors { nodes: Vec<usize>, view: View, allowed: Allowed<Vec<u32>> },
    /// A global invariant: no two nodes have these values.
    Pair { views: [View; 2], values: [u32; 2] },
    /// An invariant about the states after the events of one node, or else of each node.
    States { node: Option<usize>, view: View, allowed: Allowed<u32> },
    /// No such event has this number.
    Never(Events, u8),
    /// Each event of the second kind has a cause of the first kind.
    Preceded([Events; 2]),
    /// In a run, the events of the two kinds have the same number.
    Agree([Events; 2]),
    /// At a node, an event of the first kind has a smaller number than a later one of the second.
    Ordered([Events; 2]),
    /// A refinement: the numbers of these events rise in the order of the run.
    Refines(Events),
}

impl Claim {
    pub fn form(&self) -> &'static str {
        match self {
            Self::Vectors { .. } | Self::Pair { .. } => "global invariant",
            Self::States { .. } => "invariant",
            Self::Never(..) | Self::Preceded(_) | Self::Agree(_) | Self::Ordered(_) => "guarantee",
            Self::Refines(_) => "refinement",
        }
    }

    /// The verdict, if steps may fault.
    pub fn truth(&self, graph: &Graph) -> Truth {
        match self {
            Self::Vectors { nodes, view, allowed } => {
                on_vectors(graph, |states| allowed.except == Some(project(states, nodes, *view)))
            }
            Self::Pair { views, values } => {
                let nodes = graph.nodes;
                on_vectors(graph, |states| pairs(&states[..nodes], *views).any(|it| it == *values))
            }
            Self::States { node, view, allowed } => on_steps(graph, |step| {
                let is_read = !step.outcome.faults && node.is_none_or(|it| it == step.message.to);
                is_read.then(|| allowed.except == Some(view.of(step.outcome.after)))
            }),
            Self::Never(events, number) => {
                on_steps(graph, |step| events.number(step).map(|own| own == *number))
            }
            // The causes of an event are a run, too. So the order of the run can stand for theirs.
            Self::Preceded([cause, effect]) => on_runs(graph, [cause, effect], |marks, event| {
                let marks_after = marks | u16::from(event.first.is_some());
                (marks_after, event.second.map(|_| marks == 0))
            }),
            Self::Agree([one, other]) => on_runs(graph, [one, other], |marks, event| {
                let firsts = marks & 0xf | bit(event.first);
                let seconds = marks >> VALUES | bit(event.second);
                let applies = firsts != 0 && seconds != 0;
                (firsts | seconds << VALUES, applies.then(|| (firsts | seconds).count_ones() > 1))
            }),
            Self::Ordered([early, late]) => on_runs(graph, [early, late], |marks, event| {
                let shift = usize::from(VALUES) * event.node;
                let earlier = marks >> shift & 0xf;
                let compared = event.second.filter(|_| earlier != 0);
                (marks | bit(event.first) << shift, compared.map(|number| earlier >> number != 0))
            }),
            Self::Refines(events) => on_runs(graph, [events, events], |least, event| {
                let number = event.first.map(u16::from);
                (number.map_or(least, |number| number + 1), number.map(|number| number < least))
            }),
        }
    }
}

fn bit(number: Option<u8>) -> u16 {
    number.map_or(0, |number| 1 << number)
}

fn project(states: &[Local; NODES_MAX], nodes: &[usize], view: View) -> Vec<u32> {
    nodes.iter().map(|node| view.of(states[*node])).collect()
}

/// The values at any two different nodes.
fn pairs(states: &[Local], [one, other]: [View; 2]) -> impl Iterator<Item = [u32; 2]> {
    (0..states.len()).flat_map(move |first| {
        let seconds = (0..states.len()).filter(move |second| *second != first);
        seconds.map(move |second| [one.of(states[first]), other.of(states[second])])
    })
}

/// The verdict on a global invariant.
fn on_vectors(graph: &Graph, is_bad: impl Fn(&[Local; NODES_MAX]) -> bool) -> Truth {
    let bad = graph.vectors.iter().filter(|(states, _)| is_bad(states));
    bad.map(|(_, distance)| *distance).min().map_or(Truth::Held, Truth::Violated)
}

/// The verdict on a claim about single steps. If it applies to a step, `judge` says whether the
/// step violates it.
fn on_steps(graph: &Graph, judge: impl Fn(&Step) -> Option<bool>) -> Truth {
    let bad = graph.steps.iter().filter(|step| judge(step) == Some(true));
    match bad.map(|step| step.distance).min() {
        Some(distance) => Truth::Violated(distance),
        None if graph.steps.iter().any(|step| judge(step).is_some()) => Truth::Held,
        None => Truth::Vacuous,
    }
}

/// A step as a claim about two kinds of events sees it.
#[derive(Clone, Copy)]
struct Event {
    node: usize,
    first: Option<u8>,
    second: Option<u8>,
}

/// The verdict on a claim that remembers events. `judge` gets the marks of a run and its next
/// event. It returns the new marks and, if the claim applies, whether the event violates it.
fn on_runs(
    graph: &Graph,
    [first, second]: [&Events; 2],
    judge: impl Fn(u16, Event) -> (u16, Option<bool>),
) -> Truth {
    let event = |step: &Step| {
        let event =
            Event { node: step.message.to, first: first.number(step), second: second.number(step) };
        event.first.or(event.second).map(|_| event)
    };
    let events: Vec<Option<Event>> = graph.steps.iter().map(event).collect();
    let mut truth = Truth::Vacuous;
    let mut seen: Vec<Vec<u16>> = vec![Vec::new(); graph.edges.len()];
    let mut waiting = VecDeque::from([(0, 0, 0)]);
    while let Some((state, marks, distance)) = waiting.pop_front() {
        for edge in &graph.edges[state] {
            let event = edge.step.and_then(|step| events[step]);
            let (marks, violates) = event.map_or((marks, None), |event| judge(marks, event));
            match violates {
                Some(true) => return Truth::Violated(distance + 1),
                Some(false) => truth = Truth::Held,
                None => {}
            }
            if !seen[edge.target].contains(&marks) {
                seen[edge.target].push(marks);
                waiting.push_back((edge.target, marks, distance + 1));
            }
        }
    }
    truth
}

/// Some claims about a graph. They prefer what `hasty`, the graph of a careless search, lacks.
pub fn draw(model: &Model, graph: &Graph, hasty: &Graph, rng: &mut Rng) -> Vec<Claim> {
    let mut drawing = Drawing { model, graph, hasty, rng };
    let all = Vec::from_iter(0..model.nodes);
    let one = pick(&all, drawing.rng);
    let field = View(Some(pick(&Field::ALL, drawing.rng)));
    let view = drawing.view();
    let mut claims = vec![
        drawing.vectors(all.clone(), View(None)),
        if once_in(2, drawing.rng) {
            drawing.vectors(all, field)
        } else {
            drawing.vectors(vec![one], view)
        },
        drawing.pair(),
        drawing.states(),
        drawing.never(),
        Claim::Preceded([drawing.received(), drawing.received()]),
    ];
    claims.push(match drawing.rng.below(3) {
        0 => Claim::Agree([drawing.events(), drawing.events()]),
        1 => Claim::Ordered([drawing.received(), drawing.received()]),
        _ => Claim::Refines(drawing.received()),
    });
    claims
}

struct Drawing<'a> {
    model: &'a Model,
    graph: &'a Graph,
    hasty: &'a Graph,
    rng: &'a mut Rng,
}

/// The values of some states or steps, each with its least distance.
fn nearest<T: Ord>(values: impl Iterator<Item = (T, usize)>) -> BTreeMap<T, usize> {
    let mut all = BTreeMap::new();
    for (value, distance) in values {
        let least = all.entry(value).or_insert(distance);
        *least = distance.min(*least);
    }
    all
}

impl Drawing<'_> {
    fn view(&mut self) -> View {
        View(once_in(2, self.rng).then(|| pick(&Field::ALL, self.rng)))
    }

    /// A reachable value that a search easily misses: one that needs a late message, or a far one.
    fn rare<T: Ord + Clone>(&mut self, values: impl Fn(&Graph) -> BTreeMap<T, usize>) -> Option<T> {
        let mut all = Vec::from_iter(values(self.graph));
        let easy = values(self.hasty);
        if !once_in(4, self.rng) && all.iter().any(|(value, _)| !easy.contains_key(value)) {
            all.retain(|(value, _)| !easy.contains_key(value));
        }
        if all.is_empty() {
            return None;
        }
        let drawn = [pick(&all, self.rng), pick(&all, self.rng)];
        drawn.into_iter().max_by_key(|(_, distance)| *distance).map(|(value, _)| value)
    }

    /// Exactly the reachable values, or all but one of them.
    fn allowed<T: Ord + Clone>(
        &mut self,
        values: impl Fn(&Graph) -> BTreeMap<T, usize>,
    ) -> Allowed<T> {
        let all: BTreeSet<T> = values(self.graph).into_keys().collect();
        let listed = (1..=LISTED_MAX).contains(&all.len()).then_some(all);
        let is_exact = listed.is_some() && once_in(4, self.rng);
        Allowed { listed, except: if is_exact { None } else { self.rare(values) } }
    }

    fn vectors(&mut self, nodes: Vec<usize>, view: View) -> Claim {
        let allowed = self.allowed(|graph| {
            let vectors = graph.vectors.iter();
            nearest(vectors.map(|(states, distance)| (project(states, &nodes, view), *distance)))
        });
        Claim::Vectors { nodes, view, allowed }
    }

    fn pair(&mut self) -> Claim {
        let views = [(); 2].map(|()| View(Some(pick(&Field::ALL, self.rng))));
        if once_in(2, self.rng) {
            let values = [(); 2].map(|()| self.rng.within(1, u64::from(VALUES) - 1) as u32);
            return Claim::Pair { views, values };
        }
        let values = self.rare(|graph| {
            nearest(graph.vectors.iter().flat_map(|(states, distance)| {
                pairs(&states[..graph.nodes], views).map(|values| (values, *distance))
            }))
        });
        Claim::Pair { views, values: values.expect("the initial state has two nodes") }
    }

    fn states(&mut self) -> Claim {
        let node = once_in(2, self.rng).then(|| self.rng.below(self.model.nodes as u64) as usize);
        let view = self.view();
        let allowed = self.allowed(|graph| {
            let is_read =
                |step: &&Step| !step.outcome.faults && node.is_none_or(|it| it == step.message.to);
            let steps = graph.steps.iter().filter(is_read);
            nearest(steps.map(|step| (view.of(step.outcome.after), step.distance)))
        });
        Claim::States { node, view, allowed }
    }

    fn never(&mut self) -> Claim {
        let events = self.events();
        let occurring = self.rare(|graph| {
            let steps = graph.steps.iter();
            nearest(steps.filter_map(|step| Some((events.number(step)?, step.distance))))
        });
        let any = self.rng.below(VALUES.into()) as u8;
        Claim::Never(events, occurring.filter(|_| once_in(2, self.rng)).unwrap_or(any))
    }

    fn events(&mut self) -> Events {
        if once_in(4, self.rng) {
            Events::Output(pick(&[Kind::Decided, Kind::Told], self.rng))
        } else {
            self.received()
        }
    }

    /// The arrivals that are like some step. A few get a test that perhaps no step passes.
    fn received(&mut self) -> Events {
        let steps = self.graph.steps.iter();
        let steps: Vec<&Step> = steps
            .filter(|step| !matches!(step.message.kind, Kind::Boot | Kind::Restarted))
            .collect();
        let Step { message, outcome, .. } = pick(&steps, self.rng);
        let has = |field, value| Test::Equal(Term::Field(field), Term::Constant(value));
        let fields = Field::ALL.into_iter().filter(|_| once_in(2, self.rng));
        let mut guard: Vec<Test> = fields.map(|it| has(it, outcome.before.get(it))).collect();
        if once_in(4, self.rng) {
            guard.push(Test::At(message.to));
        }
        if once_in(5, self.rng) {
            guard.push(has(pick(&Field::ALL, self.rng), self.rng.below(VALUES.into()) as u8));
        }
        Events::Received(message.kind, guard)
    }
}
