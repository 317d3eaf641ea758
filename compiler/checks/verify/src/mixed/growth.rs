//! Finds out why a search does not end: what keeps growing in long runs.
//!
//! A search sees only short runs, in which all values are small, so this module measures a few long
//! mixed runs. Each run holds back some kinds of messages, because a fair run often ends, while a
//! run that keeps a message waiting goes on. A part of the state counts as growing if it is larger
//! each time the length of the run has doubled. That is evidence, not a proof: a bound may lie
//! beyond the end of the run. A run that leaves the bound on states shows no growth.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use evc_hir::MessageId;
use evc_interp::Message;
use evc_runtime::rng::Rng;
use evc_runtime::{Header, Loc, Process, Schema, Value};
use evc_search::{Faults, Network, Pending, System};
use evc_spec::Forgotten;

use super::instrumented::mixed_run_network;
use super::monitors::Monitors;
use super::policy::Policy;
use super::runner::{Alarm, Runner};
use super::scheduler::{Continuation, Scheduler};
use crate::error::{Outcome, other_error};
use crate::scope::supervisor::Meter;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// The maximum number of runs, and the number of runs with growth after which no more are made.
const RUNS: u64 = 10;
const RUNS_WITH_GROWTH: usize = 4;

/// The lengths at which a run is measured.
const LENGTHS: [u32; 4] = [64, 128, 256, 512];

/// A run ends once a value has more than `PARTS_MAX` parts, because steps then get slow. This is
/// checked every `CHECK_STEPS` steps.
const PARTS_MAX: u64 = 2_000;
const CHECK_STEPS: u32 = 8;

/// The maximum number of parts that are reported.
const REPORTED_MAX: usize = 4;

/// A part of a state that can grow.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    /// The undelivered messages with a header, if a claim or the bound reads them. They include the
    /// copies that the network has dropped.
    Undelivered(Header),
    /// The equal messages with a header in flight to a node.
    Pile(Header, Loc),
    /// A state variable of a node.
    Variable(String, Loc),
    /// The bodies of the messages in flight with a header.
    Body(Header),
}

impl Part {
    /// Returns the header of the messages, if the part is a bag of undelivered messages.
    fn undelivered_header(&self) -> Option<&Header> {
        let Self::Undelivered(header) = self else { return None };
        Some(header)
    }
}

/// How large a part is.
#[derive(Clone, Copy, Debug, Default)]
struct Size {
    /// The largest absolute value of an integer in the part.
    number: u64,
    /// The number of values in it.
    parts: u64,
    /// Whether a list or bag in it consists mostly of repetitions.
    repeats: bool,
}

type Sizes = BTreeMap<Part, Size>;

impl Size {
    /// Measures `value`. Counting stops just above [`PARTS_MAX`] parts.
    fn of_value(value: &Value) -> Self {
        let mut size = Self::default();
        let mut left = vec![value];
        while size.parts <= PARTS_MAX
            && let Some(value) = left.pop()
        {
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
    steps: u32,
    /// Whether the part contains more values than before, and not only larger numbers.
    is_longer: bool,
}

/// Finds the parts of the state that grow in long runs. Returns one sentence for each, which also
/// says how to bound it.
pub(crate) fn describe_growing_parts(
    task: &Task<'_>,
    meter: &mut dyn Meter,
) -> Outcome<Vec<String>> {
    let system = build_measured_system(task)?;
    let mut all = BTreeMap::new();
    let mut with_growth = 0;
    for seed in 0..RUNS {
        let grown = measure_run(task, &system, seed, meter)?;
        with_growth += usize::from(!grown.is_empty());
        all.extend(grown);
        if with_growth == RUNS_WITH_GROWTH {
            break;
        }
    }
    let bags: Vec<Header> = all.keys().filter_map(Part::undelivered_header).cloned().collect();
    let mut all: Vec<(Part, Grown)> = all.into_iter().collect();
    // `--copies` would limit such a pile but not its bag, while a bound on the bag limits both.
    let is_in_bag = |part: &Part| matches!(part, Part::Pile(header, _) if bags.contains(header));
    all.retain(|(part, _)| !is_forgotten(task, part) && !is_in_bag(part));
    // If the same part grows at several nodes, only one of them is reported.
    all.dedup_by(|(one, _), (other, _)| match (one, other) {
        // There is only one bound, so one sentence limits all bags.
        (Part::Undelivered(_), Part::Undelivered(_)) => true,
        (Part::Pile(one, _), Part::Pile(other, _)) => one == other,
        (Part::Variable(one, _), Part::Variable(other, _)) => one == other,
        _ => false,
    });
    let reported = all.iter().take(REPORTED_MAX);
    reported.map(|(part, grown)| describe_growth(task, part, grown, &bags)).collect()
}

/// Builds the system for the measured runs. Its processes keep the values that the bound reads.
fn build_measured_system(task: &Task<'_>) -> Outcome<System<DifferentialProcess>> {
    let network = mixed_run_network(task);
    if task.bound.is_none() {
        return Ok(task.setup(network).build_uncached_system()?.0);
    }
    let lowered = task.lower_observed(&[]).map_err(other_error)?;
    let program = task.deployment.program(&lowered.system)?;
    Ok(task.system_for_walks(&lowered, &program, network)?.0)
}

/// Makes one run of `system` under a [steady policy](Policy::random_steady), and returns the parts
/// that grow in it.
fn measure_run(
    task: &Task<'_>,
    system: &System<DifferentialProcess>,
    seed: u64,
    meter: &mut dyn Meter,
) -> Outcome<Vec<(Part, Grown)>> {
    let declared = task.deployment.analysis.hir.messages.len();
    let bound = task.bound.as_ref();
    let mut monitors =
        Monitors::new(Vec::new(), task.plain.schema(), declared, Vec::new(), Vec::new(), bound)
            .with_undelivered(task.traffic_with_headers(task.tracked_headers.clone())?);
    let mut runner = Runner::new(system, &mut monitors, Faults::Allowed);
    let rng = &mut Rng::new(seed);
    let policy = Policy::random_steady(rng, system.network());
    let mut scheduler = Scheduler::new(&mut runner, rng, &policy, Continuation::Nothing, None);
    let mut trend = Trend::default();
    let mut steps = 0;
    while scheduler.runner().choices.len() >= steps as usize && meter.may_linger() {
        if let ControlFlow::Break(grown) =
            trend.add_measurement(part_sizes(task, scheduler.runner()), steps)
        {
            return Ok(grown);
        }
        steps += CHECK_STEPS;
        if let Err(alarm) = scheduler.run(steps) {
            assert_eq!(alarm, Alarm::Cut, "there are no monitors, and steps may fault");
            break;
        }
    }
    // Nothing grows for ever in a run that ends or is cut.
    Ok(Vec::new())
}

/// Returns whether `[verify.forget]` covers `part`, in which case it is allowed to grow.
fn is_forgotten(task: &Task<'_>, part: &Part) -> bool {
    task.deployment.configuration.forget.iter().any(|(forgotten, _)| match (forgotten, part) {
        (Forgotten::Message(id), Part::Body(header)) => {
            task.reference.headers()[id.0 as usize] == *header
        }
        (Forgotten::Class(class), Part::Variable(name, _)) => name.split('.').next() == Some(class),
        _ => false,
    })
}

/// The measurements of one run so far.
#[derive(Default)]
struct Trend {
    /// The sizes in the initial state.
    initial: Sizes,
    /// The parts that have grown from each of the [`LENGTHS`] to the next, with their last sizes.
    growing: Sizes,
}

impl Trend {
    /// Records the `sizes` after `steps` steps. Returns `Break` with the growing parts once they
    /// are known.
    fn add_measurement(&mut self, mut sizes: Sizes, steps: u32) -> ControlFlow<Vec<(Part, Grown)>> {
        if steps == 0 {
            self.initial = sizes;
            return ControlFlow::Continue(());
        }
        if sizes.values().any(|size| size.parts > PARTS_MAX) {
            let was_small =
                |part: &Part| self.initial.get(part).is_none_or(|it| it.parts < PARTS_MAX / 2);
            sizes.retain(|part, size| size.parts > PARTS_MAX && was_small(part));
            let longer = |(part, size)| (part, Grown { size, steps, is_longer: true });
            return ControlFlow::Break(sizes.into_iter().map(longer).collect());
        }
        if !LENGTHS.contains(&steps) {
            return ControlFlow::Continue(());
        }
        let earlier = &self.growing;
        if steps > LENGTHS[0] {
            sizes.retain(|part, size| earlier.get(part).is_some_and(|it| size.exceeds(*it)));
        }
        if sizes.is_empty() || LENGTHS.last() == Some(&steps) {
            let grown = |(part, size): (Part, Size)| {
                let is_longer = size.parts > earlier[&part].parts;
                (part, Grown { size, steps, is_longer })
            };
            return ControlFlow::Break(sizes.into_iter().map(grown).collect());
        }
        self.growing = sizes;
        ControlFlow::Continue(())
    }
}

/// Measures each part of the current state of `runner`.
fn part_sizes(task: &Task<'_>, runner: &Runner<'_>) -> Sizes {
    let run = &runner.walk;
    let mut sizes = Sizes::new();
    let mut add = |part, size: Size| {
        let known = sizes.entry(part).or_default();
        *known = known.max(size);
    };
    let remembered = task.deployment.remembered();
    for (index, node) in run.locs().enumerate() {
        let Some(process) = run.process(index) else { continue };
        for (name, value) in remembered.shown(node, process.state()) {
            add(Part::Variable(name, node), Size::of_value(&value));
        }
    }
    let network = task.bounds.network;
    let mut copies: BTreeMap<(Loc, &Message), u32> = BTreeMap::new();
    let flights = run.pending().iter().filter_map(Pending::flight);
    for flight in flights.filter(|flight| !flight.turn.is_request()) {
        // The run keeps every copy, but only those that the search stores make its states differ.
        let copies_max = if network.keeps(flight) { 1 } else { network.copies };
        let count = copies.entry((flight.to, &flight.msg)).or_default();
        *count += u32::from(*count < copies_max);
    }
    let schema = task.plain.schema();
    for ((to, message), count) in copies {
        let header = schema.header(message);
        add(Part::Pile(header.clone(), to), Size { number: count.into(), ..Size::default() });
        add(Part::Body(header.clone()), Size::of_value(&schema.body(message)));
    }
    for (_, message) in runner.monitors.undelivered() {
        sizes.entry(Part::Undelivered(schema.header(message).clone())).or_default().number += 1;
    }
    sizes
}

/// Returns a sentence that says how `part` grows and how the user can bound it. `bags` are the
/// headers of all bags of undelivered messages that grow.
fn describe_growth(
    task: &Task<'_>,
    part: &Part,
    Grown { size, steps, is_longer }: &Grown,
    bags: &[Header],
) -> Outcome<String> {
    let run = format!("in a random run of {steps} steps");
    let reached = if *is_longer {
        format!("(to {} values {run})", size.parts)
    } else {
        format!("(to {} {run})", size.number)
    };
    let deployment = &task.deployment;
    Ok(match part {
        Part::Undelivered(header) => format!(
            "the bag `{}` keeps growing (to {} messages {run}), and `--copies` does not \
             limit it: {}",
            bag_name(task, header),
            size.number,
            advise_bound_on_bags(task, bags)?
        ),
        // The two tables cannot be used for messages whose bag is read.
        Part::Body(header) if task.tracked_headers.contains(header) => format!(
            "the contents of `{header}` messages keep growing {reached}: limit those in `{}` with \
             a `bound` in `[verify]`",
            bag_name(task, header)
        ),
        Part::Pile(header, to) => format!(
            "copies of the same `{header}` message to `{to}` pile up ({} {run}): limit them with \
             `--copies 1`",
            size.number
        ),
        Part::Body(header) => format!(
            "the contents of `{header}` messages keep growing {reached}: bound them in \
             `[verify.only]`, or let the search forget old rounds with `[verify.forget]`"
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
                ", limit the requests with `times` in `[[clients]]`"
            } else if lies == Network::ANY && !deployment.liars.is_empty() {
                ", limit the Byzantine messages with `--lies`"
            } else if duplicate == Network::ANY {
                ", limit the duplicates with a number for `--dup`"
            } else {
                ""
            };
            let bound = if size.repeats {
                "it contains duplicates, so use a set".to_owned()
            } else {
                format!(
                    "bound it in the specification{inputs}, or let the search forget it with \
                     `[verify.forget]`"
                )
            };
            format!("`{name}` at `{node}`{place} keeps growing {reached}: {bound}")
        }
    })
}

/// Returns the advice to limit the bags of undelivered messages with the headers `bags`. It has the
/// text of a condition that does so.
fn advise_bound_on_bags(task: &Task<'_>, bags: &[Header]) -> Outcome<String> {
    let mut binders = Vec::new();
    let mut limits = Vec::new();
    for header in bags {
        let name = message_name(task, header);
        // The bound has to admit the first messages, and should admit one broadcast.
        let first = task.traffic_with_headers([header.clone()].into())?.messages.len();
        let limit = first + task.deployment.config.internal().count();
        binders.push(format!("all {name}_bag in {}", bag_name(task, header)));
        limits.push(format!("bag-size {name}_bag <= {limit}"));
    }
    let head = binders.join(" and ");
    let body = limits.join(" & ");
    Ok(match &task.bound {
        Some(bound) => format!(
            "add `{head}` to the head of the bound `{}`, and `{body}` to its body",
            bound.name()
        ),
        None => format!(
            "declare `condition few_undelivered on {head} == {body} ;;`, and write \
             `bound = \"few_undelivered\"` in `[verify]`"
        ),
    })
}

/// Returns the evml text for the undelivered messages with `header`, as in `note'undelivered`.
fn bag_name(task: &Task<'_>, header: &Header) -> String {
    format!("{}'undelivered", message_name(task, header))
}

/// Returns the name by which the specification refers to the message with `header`.
fn message_name(task: &Task<'_>, header: &Header) -> String {
    let index = task.reference.headers().iter().position(|known| known == header);
    let id = MessageId(index.expect("a tracked message is declared") as u32);
    task.reference.hir().message_name(id)
}
