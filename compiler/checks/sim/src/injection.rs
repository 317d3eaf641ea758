//! Generates the random requests and failures of one run, within what the environment of the
//! configuration allows.
//!
//! Runs differ in length by orders of magnitude, and their length is not known in advance. So each
//! seed first chooses a scale, and then the moments within it.

use std::collections::BTreeSet;
use std::ops::Range;

use evc_deployment::{Client, Environment, Interval};
use evc_runtime::rng::Rng;
use evc_runtime::sim::{Effect, Layer, Network, Pending, Step, World};
use evc_runtime::trace::{Choice, Summary};
use evc_runtime::{Header, Loc, Process, Schema};

/// The spans of time within which requests arrive and links are cut, in milliseconds.
const SPANS_MS: [u64; 5] = [10, 50, 250, 1_000, 5_000];

/// The mean numbers of steps between two failures.
const GAPS: [u64; 5] = [3, 8, 20, 60, 200];

/// The maximum number of requests of a client for which the configuration sets no limit.
pub const REQUESTS_MAX: u32 = 10;

/// The random choices of the environment in one run.
pub struct Injector {
    /// The remaining budgets of failures.
    left: Environment,
    rng: Rng,
    /// The span of time within which requests arrive and links are cut in this run.
    span_ms: u64,
    /// The mean number of steps between two failures in this run.
    gap: u64,
    /// The message IDs of the clients' requests. A duplicate would count towards a client's limit,
    /// so requests are not duplicated.
    pub requests: Range<u64>,
    /// The recovery that has to follow the crash just injected.
    recovery: Option<Choice>,
}

impl Injector {
    /// Creates the injector for `seed`, and picks the time span and the failure rate of the run.
    pub fn new(environment: &Environment, seed: u64) -> Self {
        // Independent of the random numbers of the run itself.
        let mut rng = Rng::new(seed ^ 0x696e_6a65_6374_6f72);
        let span_ms = pick_random(&SPANS_MS, &mut rng).expect("there are spans");
        let gap = pick_random(&GAPS, &mut rng).expect("there are gaps");
        Self { left: environment.clone(), rng, span_ms, gap, requests: 0..0, recovery: None }
    }

    /// Picks a random time within the interval `at`.
    pub fn pick_time_ms(&mut self, at: &Interval) -> u64 {
        if at.start() == at.end() { *at.start() } else { self.rng.within(*at.start(), *at.end()) }
    }

    /// Picks at random the requests that `client` sends, each with its time.
    pub fn pick_requests<R: Clone>(&mut self, client: &Client<R>) -> Vec<(u64, R)> {
        let most = u64::from(client.times.unwrap_or(REQUESTS_MAX));
        // The maximum of two random counts favours runs with more requests, which reveal more.
        let count = self.rng.within(0, most).max(self.rng.within(0, most));
        let at = client.at.clone().unwrap_or(0..=self.span_ms);
        let request =
            |_| Some((self.pick_time_ms(&at), pick_random(&client.requests, &mut self.rng)?));
        (0..count).filter_map(request).collect()
    }

    /// Adds to `network` the ordering of links, and random periods during which links are cut.
    pub fn configure_network(&mut self, mut network: Network) -> Network {
        if self.left.is_ordered {
            network = network.with(Effect::InOrder);
        }
        for link in &self.left.cuts {
            let begins_ms = self.rng.within(0, self.span_ms);
            let ends_ms = match self.rng.below(4) {
                0 => continue,
                1 => None,
                _ => Some(begins_ms + self.rng.within(1, self.span_ms)),
            };
            let sides = link.iter().map(|node| BTreeSet::from([*node])).collect();
            network =
                network.with(Layer::from(Effect::Partition(sides)).during(begins_ms, ends_ms));
        }
        network
    }

    /// Deducts the failures that the run has had so far, which this injector did not choose, from
    /// the budgets.
    pub fn deduct_past_failures(
        &mut self,
        Summary { lost, duplicated, crashed, recovered, .. }: Summary,
    ) {
        let deduct = |left: &mut u32, spent: u64| {
            *left = left.saturating_sub(u32::try_from(spent).unwrap_or(u32::MAX));
        };
        deduct(&mut self.left.drop, lost);
        deduct(&mut self.left.dup, duplicated);
        deduct(&mut self.left.crashes.count, recovered);
        deduct(&mut self.left.stops.count, crashed - recovered);
    }

    /// Whether the next step is the recovery of a crashed node.
    pub fn is_restarting(&self) -> bool {
        self.recovery.is_some()
    }

    /// Injects a pending recovery or, at random, a failure into `world`. Returns `None` if it
    /// injects nothing at this step.
    pub fn inject_failure<P: Process, S: Schema<Msg = P::Msg>>(
        &mut self,
        world: &mut World<P, S>,
    ) -> Option<Step> {
        let choice = self.recovery.take().or_else(|| self.pick_failure(world))?;
        Some(world.choose(choice).expect("only possible failures are chosen"))
    }

    /// Decides at random whether a failure happens now. If so, picks a possible failure and deducts
    /// it from its budget.
    fn pick_failure<P: Process, S: Schema<Msg = P::Msg>>(
        &mut self,
        world: &World<P, S>,
    ) -> Option<Choice> {
        let Environment { drop, dup, stops, crashes, is_ordered, .. } = &self.left;
        let budgets = [*drop, *dup, stops.count, crashes.count];
        if budgets == [0; 4] || self.rng.below(self.gap) > 0 {
            return None;
        }
        let pending = world.pending();
        let is_first = |header: &Header| *header == Header::boot() || header.is_restarted();
        if pending.iter().any(|pending| is_first(&pending.header) && pending.from.is_some()) {
            return None;
        }
        let passes = |pending: &&Pending| {
            pending.from != Some(pending.to) && !self.requests.contains(&pending.message)
        };
        let passing = || pending.iter().filter(passes);
        let free = passing().filter(|pending| !(*is_ordered && pending.linked));
        let up = || world.nodes().into_iter().filter(|(_, is_down)| !is_down).map(|(node, _)| node);
        let kinds: [Vec<Failure>; 4] = [
            passing().map(|pending| Failure::Loss(pending.message)).collect(),
            free.map(|pending| Failure::Duplication(pending.message)).collect(),
            up().filter(|node| stops.includes(*node)).map(Failure::Stop).collect(),
            up().filter(|node| crashes.includes(*node)).map(Failure::Crash).collect(),
        ];
        let possible =
            kinds.iter().zip(budgets).filter(|(kind, left)| *left > 0 && !kind.is_empty());
        let kind = pick_random(&possible.map(|(kind, _)| kind).collect::<Vec<_>>(), &mut self.rng)?;
        let (budget, choice) = match pick_random(kind, &mut self.rng)? {
            Failure::Loss(message) => (&mut self.left.drop, Choice::Lose(message)),
            Failure::Duplication(message) => (&mut self.left.dup, Choice::Duplicate(message)),
            Failure::Stop(node) => (&mut self.left.stops.count, Choice::Crash(node)),
            Failure::Crash(node) => {
                self.recovery = Some(Choice::Recover(node, self.left.recovery(node)));
                (&mut self.left.crashes.count, Choice::Crash(node))
            }
        };
        *budget -= 1;
        Some(choice)
    }
}

/// A failure that affects a message, given by its ID, or a node.
#[derive(Clone, Copy)]
enum Failure {
    Loss(u64),
    Duplication(u64),
    Stop(Loc),
    Crash(Loc),
}

/// Returns a random element of `all`, or `None` if it is empty.
fn pick_random<T: Clone>(all: &[T], rng: &mut Rng) -> Option<T> {
    all.get(rng.below(all.len() as u64) as usize).cloned()
}
