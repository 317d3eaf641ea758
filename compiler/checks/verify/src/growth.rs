//! Finds out why a search does not end: what keeps growing in long runs.
//!
//! A search sees only short runs, in which everything is small. So this module makes a few long
//! ones. In each, some kinds of choices are rare, because a fair run often ends, while a run that
//! keeps a message waiting goes on. Something grows if it is greater each time that the length of
//! the run has doubled. That is evidence, not a proof: a bound may lie beyond the end of the run.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::{Discriminant, discriminant};

use evc_interp::{Message, Messages};
use evc_runtime::rng::Rng;
use evc_runtime::{Header, Loc, Process, Schema, Value};
use evc_search::{Choice, Network, State, System};
use evc_spec::Forgotten;

use crate::error::Outcome;
use crate::process::DifferentialProcess;
use crate::supervisor::Meter;
use crate::system::Setup;
use crate::task::Task;

/// The maximum number of runs, and the number of runs with growth after which no more are made.
const RUNS: u64 = 10;
const RUNS_WITH_GROWTH: usize = 2;

/// The lengths at which a run is measured.
const LENGTHS: [u64; 4] = [64, 128, 256, 512];

/// A run ends once a value has more than `PARTS_MAX` parts, because steps then get slow. This is
/// checked every `CHECK_STEPS` steps.
const PARTS_MAX: u64 = 2_000;
const CHECK_STEPS: u64 = 8;

/// The weights among which a run chooses one for each kind of choice.
const WEIGHTS: [u64; 3] = [1, 1 << 12, 1 << 14];

/// The number of lies among which the liars of one run choose.
const LIES: usize = 4;

/// The maximum number of things that are reported.
const REPORTED_MAX: usize = 4;

/// A part of a state that can grow.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    /// The equal messages with a header in flight to a node.
    Pile(Header, Loc),
    /// A state variable of a node.
    Variable(String, Loc),
    /// The bodies of the messages in flight with a header.
    Body(Header),
}

/// How large a part is.
#[derive(Clone, Copy, Debug, Default)]
struct Size {
    /// The greatest magnitude of a number in it.
    number: u64,
    /// The number of values in it.
    parts: u64,
    /// Whether a list or bag in it consists mostly of repetitions.
    repeats: bool,
}

type Sizes = BTreeMap<Part, Size>;

impl Size {
    /// The size of a value, whose parts are counted up to just above [`PARTS_MAX`].
    fn of(value: &Value) -> Self {
        let mut size = Self::default();
        let mut left = vec![value];
        while let Some(value) = left.pop().filter(|_| size.parts <= PARTS_MAX) {
            size.parts += 1;
            match value {
                Value::Int(number) => size.number = size.number.max(number.unsigned_abs()),
                Value::Str(text) => size.parts += text.len() as u64,
                Value::Tuple(parts) => left.extend(parts.iter()),
                Value::Record(record) => left.extend(record.values()),
                Value::List(parts) | Value::Bag(parts) => {
                    size.repeats |= 4 * BTreeSet::from_iter(parts.iter()).len() < parts.len();
                    left.extend(parts.iter());
                }
                Value::Inl(inner) | Value::Inr(inner) | Value::Data(_, inner) => left.push(inner),
                Value::Map(entries) => {
                    left.extend(entries.iter().flat_map(|(key, value)| [key, value]))
                }
                Value::Msg(message) => left.push(&message.body),
                Value::Signed(signed) => left.push(signed.content()),
                _ => {}
            }
        }
        size
    }

    fn max(self, other: Self) -> Self {
        Self {
            number: self.number.max(other.number),
            parts: self.parts.max(other.parts),
            repeats: self.repeats || other.repeats,
        }
    }

    fn exceeds(self, earlier: Self) -> bool {
        self.number > earlier.number || self.parts > earlier.parts
    }
}

/// A part that has grown to `size` in a run of `steps` steps.
struct Grown {
    size: Size,
    steps: u64,
    /// Whether it has got more parts, and not only greater numbers.
    is_longer: bool,
}

/// The parts that grow in long runs, and their bounds: a sentence for each part.
pub(crate) fn find(task: &Task<'_>, meter: &mut dyn Meter) -> Outcome<Vec<String>> {
    let mut all = BTreeMap::new();
    let mut with_growth = 0;
    for seed in 0..RUNS {
        let rng = &mut Rng::new(seed);
        let lies = task.some_lies(LIES, rng);
        let setup = Setup { lies: lies.as_ref(), ..task.setup(task.bounds.network) };
        let (system, _) = setup.system(None)?;
        let grown =
            Walk { task, system: &system, schema: task.plain.schema(), weights: Vec::new() }
                .grown(rng, meter);
        with_growth += usize::from(!grown.is_empty());
        all.extend(grown);
        if with_growth == RUNS_WITH_GROWTH {
            break;
        }
    }
    let mut all: Vec<(Part, Grown)> = all.into_iter().collect();
    all.retain(|(part, _)| !is_forgotten(task, part));
    // One node stands for all nodes at which the same part grows.
    all.dedup_by(|(one, _), (other, _)| match (one, other) {
        (Part::Pile(one, _), Part::Pile(other, _)) => one == other,
        (Part::Variable(one, _), Part::Variable(other, _)) => one == other,
        _ => false,
    });
    Ok(all.iter().take(REPORTED_MAX).map(|(part, grown)| sentence(task, part, grown)).collect())
}

/// Whether `[verify.forget]` is about a part, so that it may grow.
fn is_forgotten(task: &Task<'_>, part: &Part) -> bool {
    task.deployment.configuration.forget.iter().any(|(forgotten, _)| match (forgotten, part) {
        (Forgotten::Message(id), Part::Body(header)) => {
            task.reference.headers()[id.0 as usize] == *header
        }
        (Forgotten::Class(class), Part::Variable(name, _)) => name.split('.').next() == Some(class),
        _ => false,
    })
}

/// A kind of choice: the variant, the node, and the header of the message.
type Kind = (Discriminant<Choice<Message>>, Loc, Option<Header>);

/// One long run.
struct Walk<'a> {
    task: &'a Task<'a>,
    system: &'a System<DifferentialProcess>,
    schema: Messages,
    /// The weights of the kinds of choices that have occurred.
    weights: Vec<(Kind, u64)>,
}

impl Walk<'_> {
    /// Makes the run, and returns the parts that grow in it.
    fn grown(mut self, rng: &mut Rng, meter: &mut dyn Meter) -> Vec<(Part, Grown)> {
        let mut state = self.system.initial().clone();
        // The parts that have grown each time so far, with their last sizes.
        let mut growing: Option<Sizes> = None;
        let mut grown = Vec::new();
        for steps in 1..=LENGTHS[LENGTHS.len() - 1] {
            let Some(choice) = self.choose(&state, rng).filter(|_| meter.may_linger()) else {
                return Vec::new();
            };
            state = self.system.take_coloured(&state, choice, &mut |_, _, _| 0);
            if !steps.is_multiple_of(CHECK_STEPS) {
                continue;
            }
            let mut sizes = self.sizes(&state);
            if sizes.values().any(|size| size.parts > PARTS_MAX) {
                let initial = self.sizes(self.system.initial());
                let was_small =
                    |part: &Part| initial.get(part).is_none_or(|first| first.parts < PARTS_MAX / 2);
                sizes.retain(|part, size| size.parts > PARTS_MAX && was_small(part));
                let longer = |(part, size)| (part, Grown { size, steps, is_longer: true });
                return sizes.into_iter().map(longer).collect();
            }
            if !LENGTHS.contains(&steps) {
                continue;
            }
            if let Some(earlier) = &growing {
                sizes.retain(|part, size| {
                    earlier.get(part).is_some_and(|before| size.exceeds(*before))
                });
                let since = |(part, size): (&Part, &Size)| {
                    let is_longer = size.parts > earlier[part].parts;
                    (part.clone(), Grown { size: *size, steps, is_longer })
                };
                grown = sizes.iter().map(since).collect();
            }
            if sizes.is_empty() {
                break;
            }
            growing = Some(sizes);
        }
        grown
    }

    /// The index of a random choice in a state, if there is one.
    fn choose(&mut self, state: &State<DifferentialProcess>, rng: &mut Rng) -> Option<usize> {
        let choices = self.system.choices(state);
        let weights: Vec<u64> = choices.iter().map(|choice| self.weight(choice, rng)).collect();
        let mut drawn = rng.below(weights.iter().sum());
        weights.iter().position(|weight| {
            let is_drawn = drawn < *weight;
            drawn = drawn.saturating_sub(*weight);
            is_drawn
        })
    }

    fn weight(&mut self, choice: &Choice<Message>, rng: &mut Rng) -> u64 {
        let message = match choice {
            Choice::Deliver(flight) | Choice::Duplicate(flight) | Choice::Lose(flight) => {
                Some(&flight.msg)
            }
            Choice::Act(_, action) => Some(action),
            Choice::Lie(lie) => Some(&lie.msg),
            Choice::Boot(_) | Choice::Offer(_) | Choice::Crash(_) => None,
        };
        let kind = (
            discriminant(choice),
            choice.loc(),
            message.map(|msg| self.schema.header(msg).clone()),
        );
        if let Some((_, weight)) = self.weights.iter().find(|(known, _)| *known == kind) {
            return *weight;
        }
        let weight = WEIGHTS[rng.below(WEIGHTS.len() as u64) as usize];
        self.weights.push((kind, weight));
        weight
    }

    /// The sizes of the parts of a state.
    fn sizes(&self, state: &State<DifferentialProcess>) -> Sizes {
        let mut sizes = Sizes::new();
        let mut add = |part, size: Size| {
            let known = sizes.entry(part).or_default();
            *known = known.max(size);
        };
        let remembered = self.task.deployment.remembered();
        for (node, process) in state.processes() {
            for (name, value) in remembered.shown(node, process.state()) {
                add(Part::Variable(name, node), Size::of(&value));
            }
        }
        let mut copies: BTreeMap<(Loc, &Message), u64> = BTreeMap::new();
        for (flight, count) in state.in_flight().filter(|(flight, _)| !flight.turn.is_request()) {
            *copies.entry((flight.to, &flight.msg)).or_default() += count;
        }
        for ((to, message), count) in copies {
            let header = self.schema.header(message);
            add(Part::Pile(header.clone(), to), Size { number: count, ..Size::default() });
            add(Part::Body(header.clone()), Size::of(&self.schema.body(message)));
        }
        sizes
    }
}

/// Says what grows, and what bounds it.
fn sentence(task: &Task<'_>, part: &Part, Grown { size, steps, is_longer }: &Grown) -> String {
    let run = format!("in a run of {steps} steps");
    let reached = match is_longer {
        true => format!("to {} values {run}", size.parts),
        false => format!("to the number {} {run}", size.number),
    };
    let deployment = &task.deployment;
    match part {
        Part::Pile(header, to) => format!(
            "equal messages `{header}` to `{to}` pile up, {} {run}: `--copies 1` bounds them",
            size.number
        ),
        Part::Body(header) => format!(
            "messages `{header}` grow, {reached}: bound them in `[verify.only]`, or forget their rounds \
             in `[verify.forget]`"
        ),
        Part::Variable(name, node) => {
            let sources = &deployment.analysis.sources;
            let place = deployment.remembered().span(name).map_or(String::new(), |span| {
                format!(" ({}:{})", sources.source(span.file).name, sources.position(span).line)
            });
            let Network { duplicate, lies, .. } = task.bounds.network;
            let is_open =
                deployment.configuration.clients.iter().any(|client| client.times.is_none());
            let inputs = if is_open {
                " or with `times` in `[[clients]]`"
            } else if lies == Network::ANY && !deployment.liars.is_empty() {
                " or with `--lies`"
            } else if duplicate == Network::ANY {
                " or with a number for `--dup`"
            } else {
                ""
            };
            let bound = match size.repeats {
                true => "it contains duplicates, so use a set".to_owned(),
                false => format!(
                    "bound it in the specification{inputs}, or name it in `[verify.forget]`"
                ),
            };
            format!("`{name}` at `{node}`{place} grows, {reached}: {bound}")
        }
    }
}
