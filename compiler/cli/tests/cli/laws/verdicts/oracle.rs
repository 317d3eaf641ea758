//! A plain checker: the simulator makes every run that a network allows, and the definition of the
//! language judges each of them.
//!
//! It shares neither states, reductions nor the translation of claims with `evc verify`.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_api::{Error, Result};
use evc_deployment::{Client, Deployment, install_interpreted};
use evc_interp::{Machine, Message, Messages, Program};
use evc_reference::{Claim, Reference, Run, Vacuity, Verdict};
use evc_runtime::rng::Rng;
use evc_runtime::sim::{Options, Pending, Schedule, Step, World};
use evc_runtime::trace::{Choice, Incident, Trace};
use evc_runtime::{Header, Loc, Record, Schema, Value};
use evc_search::{Delays, Links, Network, Stops};

/// The maximum number of runs, including their prefixes, if all are judged.
const RUNS_MAX: usize = 500;

/// The number of random runs otherwise.
const RANDOM_RUNS: usize = 8;

/// The maximum number of steps of a random run.
const STEPS_MAX: usize = 24;

/// How many messages are duplicated, and how many lies are told, if there may be any number.
const REPETITIONS: u32 = 2;

/// The invariant that has the text of the bound, in each protocol that has a bound.
pub const INSIDE: &str = "stays_inside";

/// Runs of a protocol, including their prefixes.
pub struct Runs<'a> {
    all: Vec<Player<'a>>,
    /// Whether there are no others.
    pub is_whole: bool,
}

/// The verdicts of some runs on a claim.
#[derive(Clone)]
pub struct Witness {
    /// A run that violates it, complete or not.
    pub prefix: Option<Trace>,
    /// A complete run that violates it.
    pub complete: Option<Trace>,
    /// Whether a complete run fulfils it, and not vacuously.
    pub applies: bool,
    /// Whether it is vacuous in each run.
    pub is_vacuous: bool,
    /// Whether each run has a verdict that does not depend on which values were tried.
    pub is_decided: bool,
}

impl<'a> Runs<'a> {
    /// All runs if there are few, otherwise random ones. `stops` says which nodes may stop.
    pub fn new(
        deployment: &'a Deployment,
        program: &Program,
        network: Network,
        stops: &Stops,
        rng: &mut Rng,
    ) -> Result<Self> {
        let first = Player::new(deployment, program, network, stops)?;
        let mut all = vec![first.clone()];
        let mut is_whole = deployment.liars.is_empty() && network.duplicate != Network::ANY;
        is_whole &= deployment.configuration.clients.iter().all(|client| client.times.is_some());
        let mut next = 0;
        while all.len() <= RUNS_MAX
            && let Some(run) = all.get(next).cloned()
        {
            for own in run.moves() {
                let after = run.after(own)?;
                is_whole &= after.is_some();
                all.extend(after);
            }
            next += 1;
        }
        if next == all.len() {
            return Ok(Self { all, is_whole });
        }
        all.truncate(1);
        for _ in 0..RANDOM_RUNS {
            all.extend(first.random_run(STEPS_MAX, rng)?);
        }
        Ok(Self { all, is_whole: false })
    }

    /// The traces of the runs.
    pub fn traces(&self) -> impl Iterator<Item = Trace> {
        self.all.iter().map(Player::trace)
    }

    /// The trace of each run without failures and faults, with the messages in flight at its end.
    pub fn queues(&self) -> impl Iterator<Item = (Trace, Vec<Pending>)> {
        let calm = self.all.iter().filter(|player| player.incidents.is_empty());
        let ends = calm.map(|player| (player.trace(), player.world.pending()));
        // A step that faults is no event, so its message has left the queue but stays undelivered.
        ends.filter(|(trace, _)| trace.records().iter().all(|record| record.fault.is_none()))
    }

    /// The verdicts of the runs on each claim.
    pub fn judge(&self, reference: &Reference, claims: &[Claim]) -> Vec<Witness> {
        let none = Witness {
            prefix: None,
            complete: None,
            applies: false,
            is_vacuous: true,
            is_decided: true,
        };
        let mut witnesses = vec![none; claims.len()];
        let assumption = reference.claim("assumed").ok();
        for player in &self.all {
            let trace = player.trace();
            let waiting = player.waiting();
            let is_complete = !player.is_cut && player.stops.allow(&waiting);
            let run = player.run(reference);
            let run = if is_complete { run.ended(waiting) } else { run };
            // An assumption that holds for the values of a run may fail for others.
            let assumed = reference.judge(&run, assumption.as_slice());
            let is_certain = !matches!(&assumed[..], [Verdict::Held(own)] if !own.is_empty());
            for (witness, verdict) in witnesses.iter_mut().zip(reference.judge(&run, claims)) {
                witness.is_vacuous &= matches!(verdict, Verdict::Vacuous(_));
                match verdict {
                    Verdict::Violated(_) => {
                        witness.prefix.get_or_insert_with(|| trace.clone());
                        if is_complete {
                            witness.complete.get_or_insert_with(|| trace.clone());
                        }
                    }
                    Verdict::Held(samples) => {
                        witness.applies |= is_complete && is_certain && samples.is_empty();
                        witness.is_decided &= samples.is_empty();
                    }
                    // With an assumption, a prefix of a run may be the only violation.
                    Verdict::NotEvaluated(_) => {
                        witness.is_decided &= !is_complete && assumption.is_none();
                    }
                    Verdict::Vacuous(Vacuity::Nothing(samples)) => {
                        witness.is_decided &= samples.is_empty();
                    }
                    Verdict::Vacuous(Vacuity::Supposition(..)) => {}
                }
            }
        }
        witnesses
    }
}

/// The traces of short random runs in which messages may be duplicated.
pub fn random_traces(
    deployment: &Deployment,
    program: &Program,
    rng: &mut Rng,
) -> Result<Vec<Trace>> {
    let network = Network { duplicate: REPETITIONS, ..Network::RELIABLE };
    let first = Player::new(deployment, program, network, &Stops::default())?;
    let mut traces = Vec::new();
    for run in 0..RANDOM_RUNS {
        traces.extend(first.random_run(3 + run, rng)?.last().map(Player::trace));
    }
    Ok(traces)
}

/// A step of the environment.
enum Move {
    Deliver(u64),
    /// It delivers a copy of a message, which stays in flight.
    Repeat(u64),
    Lose(u64),
    /// It loses a message on a link that may be cut.
    Cut(u64),
    Restart(Loc),
    /// The client with that index sends its request with that index.
    Request {
        client: usize,
        request: usize,
    },
    Act(Loc, usize),
    /// The liar sends a node what some node has sent.
    Lie(Loc, Header, Value),
}

/// A run so far.
#[derive(Clone)]
struct Player<'a> {
    deployment: &'a Deployment,
    /// The remaining budgets of the environment.
    network: Network,
    stops: Stops,
    /// The requests that may still arrive.
    clients: Vec<Client<(Loc, Message)>>,
    world: World<Machine, Messages>,
    records: Vec<Record>,
    incidents: Vec<Incident>,
    /// The definition that judges the invariant [`INSIDE`], if the configuration has a bound.
    bound: Option<Rc<Reference>>,
    /// Whether the run has left the bound, so that it neither goes on nor ends.
    is_cut: bool,
}

impl<'a> Player<'a> {
    /// A run without steps.
    fn new(
        deployment: &'a Deployment,
        program: &Program,
        mut network: Network,
        stops: &Stops,
    ) -> Result<Self> {
        let config = &deployment.config;
        let schedule = match network.delays {
            Delays::Any => Schedule::Fifo,
            Delays::Timed => Schedule::Timed,
        };
        let options = Options { schedule, ..Options::calm(config.boot) };
        let nodes = install_interpreted(program, config.internal())?;
        let mut world = World::new(program.schema(), nodes, config.external().collect(), options);
        for ((to, msg), at) in
            deployment.messages(&program.schema())?.into_iter().zip(deployment.arrivals())
        {
            world.post_after(*at.start(), to, msg);
        }
        let mut clients = deployment.clients(&program.schema())?;
        for client in clients.iter_mut() {
            client.times = client.times.or(Some(REPETITIONS));
        }
        network.duplicate = network.duplicate.min(REPETITIONS);
        network.lies = if deployment.liars.is_empty() { 0 } else { network.lies.min(REPETITIONS) };
        let stops = stops.clone();
        let has_bound = deployment.configuration.suite.bound.is_some();
        let bound = has_bound
            .then(|| without_assumptions(deployment).reference())
            .transpose()?
            .map(Rc::new);
        Ok(Self {
            bound,
            is_cut: false,
            deployment,
            network,
            stops,
            clients,
            world,
            records: Vec::new(),
            incidents: Vec::new(),
        })
    }

    /// Takes at most `steps_max` random steps, and returns the run after each step.
    fn random_run(&self, steps_max: usize, rng: &mut Rng) -> Result<Vec<Self>> {
        let mut runs: Vec<Self> = Vec::new();
        while runs.len() < steps_max {
            let run = runs.last().unwrap_or(self);
            let mut moves = run.moves();
            let own = (!moves.is_empty())
                .then(|| moves.swap_remove(rng.below(moves.len() as u64) as usize));
            let Some(after) = own.map(|own| run.after(own)).transpose()?.flatten() else { break };
            runs.push(after);
        }
        Ok(runs)
    }

    fn trace(&self) -> Trace {
        let trace = Trace::new(self.records.clone(), self.world.summary());
        trace.with_incidents(self.incidents.clone()).with_liars(self.deployment.liars.clone())
    }

    /// The run so far, as the definition represents it.
    fn run(&self, reference: &Reference) -> Run {
        let first_messages = self.deployment.reference_messages(reference);
        Run::of(&self.trace())
            .expect("it was simulated")
            .among(self.deployment.config.internal())
            .with_initial_messages(first_messages.expect("the run has begun with them"))
    }

    /// Whether some moment of the run is outside the bound.
    fn has_left_bound(&self) -> bool {
        self.bound.as_ref().is_some_and(|reference| {
            let inside = reference.claim(INSIDE).expect("a text with a bound has this invariant");
            matches!(reference.judge(&self.run(reference), &[inside])[..], [Verdict::Violated(_)])
        })
    }

    /// The nodes at which something has to happen in the end.
    fn waiting(&self) -> BTreeSet<Loc> {
        let is_fair = self.deployment.analysis.hir.messages.iter().any(|message| message.is_fair());
        let mut waiting: BTreeSet<Loc> = self.deliverable().iter().map(|own| own.to).collect();
        if is_fair {
            waiting.extend(self.world.offered().into_iter().map(|own| own.at));
        }
        waiting
    }

    /// The possible next steps.
    fn moves(&self) -> Vec<Move> {
        let Network { drop, duplicate, crash, lies, links, .. } = self.network;
        let mut moves = Vec::new();
        if self.is_cut {
            return moves;
        }
        for own in self.deliverable() {
            let is_remote = own.from != Some(own.to) && !is_boot(&own);
            let is_linked = links == Links::Fifo && own.linked;
            moves.push(Move::Deliver(own.message));
            let is_on = |link: &[Loc; 2]| {
                own.from.is_some_and(|from| link.contains(&from) && link.contains(&own.to))
            };
            if is_remote && self.deployment.environment.cuts.iter().any(is_on) {
                moves.push(Move::Cut(own.message))
            } else {
                moves.extend((drop > 0 && is_remote).then_some(Move::Lose(own.message)))
            }
            moves.extend(
                (duplicate > 0 && is_remote && !is_linked).then_some(Move::Repeat(own.message)),
            );
        }
        let pending = self.world.pending();
        let is_up = |loc: &Loc| !pending.iter().any(|own| own.to == *loc && is_boot(own));
        let nodes = self.deployment.config.internal().filter(|loc| crash > 0 && is_up(loc));
        let crashing = nodes.filter(|node| self.deployment.environment.crashes.includes(*node));
        moves.extend(crashing.map(Move::Restart));
        for (client, own) in self.clients.iter().enumerate().filter(|(_, own)| own.times != Some(0))
        {
            let requests = own.requests.iter().enumerate().filter(|(_, (to, _))| is_up(to));
            moves.extend(requests.map(|(request, _)| Move::Request { client, request }));
        }
        let offered = self.world.offered().into_iter().filter(|own| is_up(&own.at));
        moves.extend(offered.map(|own| Move::Act(own.at, own.place)));
        // The header of an output has one token.
        let sent = self.records.last().into_iter().flat_map(|record| &record.sends);
        for send in sent.filter(|send| lies > 0 && send.header.tokens().len() > 1) {
            let nodes = self.deployment.config.internal().filter(is_up);
            moves.extend(nodes.map(|to| Move::Lie(to, send.header.clone(), send.value.clone())));
        }
        moves
    }

    /// The run extended by one step; `None` if it would have more equal messages in flight than the
    /// network allows.
    fn after(&self, own: Move) -> Result<Option<Self>> {
        let mut next = self.clone();
        let Self { network, clients, world, .. } = &mut next;
        let mut choose = |budget: &mut u32, choices: &[Choice]| {
            *budget -= 1;
            choices.iter().map(|choice| world.choose(*choice)).collect()
        };
        let steps: Result<Vec<Step>, _> = match own {
            Move::Deliver(message) => choose(&mut 1, &[Choice::Deliver(message)]),
            Move::Act(loc, place) => choose(&mut 1, &[Choice::Act(loc, place)]),
            Move::Lose(message) => choose(&mut network.drop, &[Choice::Lose(message)]),
            Move::Cut(message) => choose(&mut 1, &[Choice::Lose(message)]),
            Move::Request { client, request } => {
                let Client { requests, times, .. } = &mut clients[client];
                *times = times.map(|times| times - 1);
                let (to, msg) = requests[request].clone();
                world.post(to, msg);
                let message = world.pending().last().expect("it was posted").message;
                world.choose(Choice::Deliver(message)).map(|step| vec![step])
            }
            Move::Repeat(message) => choose(
                &mut network.duplicate,
                &[Choice::Duplicate(message), Choice::Deliver(message)],
            ),
            Move::Restart(loc) => choose(
                &mut network.crash,
                &[
                    Choice::Crash(loc),
                    Choice::Recover(loc, self.deployment.environment.recovery(loc)),
                ],
            ),
            Move::Lie(to, header, body) => {
                network.lies -= 1;
                let msg = world.schema().message(&header, &body).expect("it was sent");
                world.lie(self.deployment.liars[0], to, msg).map(|step| vec![step])
            }
        };
        for step in steps.map_err(Error::input)? {
            match step {
                Step::Event(record) => next.records.push(*record),
                Step::Incident(incident) => next.incidents.push(incident),
            }
        }
        next.is_cut = next.has_left_bound();
        let pending = next.world.pending();
        let copies = |own: &Pending| {
            let same = |other: &&Pending| {
                (own.to, &own.header, &own.value) == (other.to, &other.header, &other.value)
            };
            pending.iter().filter(same).count() as u32
        };
        Ok(pending.iter().all(|own| copies(own) <= self.network.copies).then_some(next))
    }

    /// The messages that can be delivered next.
    fn deliverable(&self) -> Vec<Pending> {
        let Self { world, network, .. } = self;
        let mut pending = world.pending();
        // A node that has restarted refuses the messages that it sent to itself before, and its old
        // boot message.
        pending.retain(|own| world.clone().choose(Choice::Deliver(own.message)).is_ok());
        let boots: BTreeSet<Loc> =
            pending.iter().filter(|own| is_boot(own)).map(|own| own.to).collect();
        let next_ms = pending.iter().map(|own| own.due_ms).min().unwrap_or_default();
        let now_ms = if boots.is_empty() { next_ms.max(world.now_ms()) } else { world.now_ms() };
        let all = pending.clone();
        pending.retain(|own| {
            let is_behind =
                network.links == Links::Fifo && all.iter().any(|other| own.is_behind(other));
            (is_boot(own) || !boots.contains(&own.to))
                && (network.delays == Delays::Any || own.due_ms <= now_ms)
                && !is_behind
        });
        pending
    }
}

/// Whether a message is that of a boot or a restart, which its node handles first.
fn is_boot(own: &Pending) -> bool {
    own.header == Header::boot() || own.header.is_restarted()
}

/// Removes the assumptions from each property, because a bound ignores them.
fn without_assumptions(deployment: &Deployment) -> Deployment {
    let mut changed = deployment.clone();
    for property in &mut changed.analysis.hir.properties {
        property.assumptions.clear();
    }
    changed
}
