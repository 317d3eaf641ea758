//! Nodes that lie.
//!
//! A liar has its keys, and knows whatever any process has sent. `evc_check` lets it send any
//! message that it can make; here we determine which these are. There are infinitely many, so liars
//! use the [values that occur](domain) in runs without liars. If honest processes then answer with
//! values that occur in no such run, another search follows, in which liars use these as well.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_check::{Lie, Limit};
use evc_deployment::Deployment;
use evc_interp::{Message, Messages, Program};
use evc_ir::{Direction, System};
use evc_reference::{Claim, Reference};
use evc_runtime::sim::{Options, Schedule, Step, World};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Schema, Value};

use crate::bounds::Bounds;
use crate::filter::MessageFilter;
use crate::findings::Findings;
use crate::lying::{Lying, Tried};
use crate::memory::Memory;
use crate::process::{Unhandled, processes};
use crate::search::Engines;
use crate::trouble::{Outcome, Trouble};
use domain::{Common, Domain};
use listeners::Listeners;

mod alike;
mod domain;
mod listeners;
mod observations;

/// The number of simulated runs without liars, and that of the steps of each.
const RUNS: (u64, usize) = (12, 300);

/// How many states the first searches visit.
const FEW_STATES: u64 = 100_000;

/// The number of searches, each with the values that occurred in the one before.
const SEARCHES_MAX: usize = 4;

/// What is known of the messages that can exist.
struct Universe<'a> {
    session: &'a Deployment,
    system: &'a System,
    schema: Messages,
    /// For each message of the system, the domain of its bodies, if it occurs.
    domains: Vec<Option<Domain>>,
    common: Common<'a>,
    /// What is known of the processes to which liars speak.
    listeners: Option<Listeners<'a>>,
}

/// Searches for violations in spite of liars.
pub(crate) fn search(
    engines: &Engines<'_>,
    session: &Deployment,
    reference: &Reference,
    claims: &[Claim],
) -> Outcome<(Findings, Program)> {
    let system = evc_analysis::lower(&session.analysis).map_err(Trouble::NotLowered)?;
    let listeners = Listeners::new(session, reference, claims)?;
    let mut universe = Universe { listeners, ..Universe::new(session, &system)? };
    let (mut lies, mut bodies) = universe.lies(engines.bounds.bodies)?;
    let most = engines.bounds.states_max;
    // A search of few states finds most values that occur.
    let begins_small = engines.bounds.route.is_none() && most.is_none_or(|most| most > FEW_STATES);
    let mut states_max = if begins_small { Some(FEW_STATES) } else { most };
    let (mut count, memory) = (0, Memory::default());
    loop {
        count += 1;
        let mut bounds = Bounds { states_max, ..engines.bounds.clone() };
        let listeners = universe.listeners.as_ref();
        bounds.lies = Some(Arc::new(alike::distinct(&lies, &session.liars, listeners)));
        let own = Engines { bounds: &bounds, memory: Some(&memory), ..*engines };
        let (mut findings, program) = crate::find(&own, session, reference, claims)?;
        for msg in &findings.occurring.messages {
            universe.add(&msg.header, &msg.body);
        }
        let (more, their_bodies) = universe.lies(engines.bounds.bodies)?;
        let is_closed = more == lies;
        if states_max != most && matches!(findings.limit, Some((Limit::States(_), _))) {
            (lies, bodies) = (more, their_bodies);
            if is_closed || count == SEARCHES_MAX {
                (states_max, count) = (most, 0);
            }
            continue;
        }
        let is_over = findings.found.is_some() || findings.limit.is_some();
        if is_closed || is_over || count == SEARCHES_MAX || engines.supervisor.is_over() {
            let liars = session.liars.clone();
            // The same lies may not be all any more.
            let bodies = if is_closed { their_bodies } else { bodies };
            findings.lying = Some(Lying { liars, bodies, is_closed });
            findings.lies = bounds.lies;
            return Ok((findings, program));
        }
        (lies, bodies) = (more, their_bodies);
    }
}

/// The messages that the liars of a deployment can send, with at most `bodies_max` bodies for each
/// header: who sends them, where they go, and what they are.
///
/// # Errors
/// If the specification cannot run with the configuration.
pub fn lies(
    session: &Deployment,
    system: &System,
    bodies_max: usize,
) -> Outcome<Vec<(Loc, Loc, Msg)>> {
    let universe = Universe::new(session, system)?;
    let told = |Lie { by, to, msg }: Lie<Message>| {
        let header = universe.schema.header(&msg).clone();
        (by, to, Msg { header, body: msg.body, authentic: msg.authentic })
    };
    let (lies, _) = universe.lies(bodies_max)?;
    Ok(lies.into_iter().map(told).collect())
}

/// What others than liars have signed in a value. If what they have signed contains further signed
/// values, these are left out unless `is_deep`.
pub fn signatures(value: &Value, liars: &[Loc], is_deep: bool) -> Vec<Value> {
    let mut found = Vec::new();
    let mut left = vec![value.clone()];
    while let Some(value) = left.pop() {
        match &value {
            Value::Tuple(parts) | Value::List(parts) | Value::Bag(parts) => {
                left.extend(parts.iter().cloned());
            }
            Value::Map(entries) => {
                let parts = entries.iter().flat_map(|(key, value)| [key.clone(), value.clone()]);
                left.extend(parts);
            }
            Value::Inl(inner) | Value::Inr(inner) | Value::Data(_, inner) => {
                left.push((**inner).clone());
            }
            Value::Signed(signed) => {
                let is_honest = !liars.contains(signed.signer());
                if !is_honest || is_deep {
                    left.push(signed.content().clone());
                }
                if is_honest {
                    found.push(value);
                }
            }
            _ => {}
        }
    }
    found
}

impl<'a> Universe<'a> {
    /// The values that occur in runs without liars.
    fn new(session: &'a Deployment, system: &'a System) -> Outcome<Self> {
        let honest = session.without_liars();
        let program = honest.program(system)?;
        let schema = program.schema();
        let domains = vec![None; system.messages.len()];
        let common = Common::new(system, &session.liars);
        let mut universe = Self { session, system, schema, domains, common, listeners: None };
        let followed = MessageFilter::new(&honest, program.schema())?;
        let nodes = processes(&program, honest.config.internal(), None, Unhandled::Dropped)?;
        let nodes: Vec<_> = nodes
            .into_iter()
            .map(|(loc, node)| (loc, node.map(|node| node.within(&followed))))
            .collect();
        for seed in 0..RUNS.0 {
            let schedule = if seed == 0 { Schedule::Fifo } else { Schedule::Random };
            let options = Options { seed, schedule, ..Options::calm(honest.config.boot) };
            let external = honest.config.external().collect();
            let mut world = World::new(program.schema(), nodes.clone(), external, options);
            for (to, msg) in honest.messages(&program.schema())? {
                world.post(to, msg);
            }
            for _ in 0..RUNS.1 {
                let Some(step) = world.step() else { break };
                let Step::Event(record) = step else { continue };
                universe.add(&record.header, &record.value);
                record.sends.iter().for_each(|send| universe.add(&send.header, &send.value));
            }
        }
        Ok(universe)
    }

    /// Adds a message that occurs.
    fn add(&mut self, header: &Header, body: &Value) {
        let Some(index) = self.schema.headers().iter().position(|own| *own == header) else {
            // The boot message is not declared.
            return;
        };
        let ty = &self.system.messages[index].ty;
        self.domains[index].get_or_insert_default().add(body, ty, &mut self.common);
    }

    /// All lies with at most so many bodies for each header, and how many there are.
    fn lies(&self, bodies_max: usize) -> Outcome<(Vec<Lie<Message>>, Vec<Tried>)> {
        let (session, system) = (self.session, self.system);
        let program = session.program(system)?;
        let followed = MessageFilter::new(session, program.schema())?;
        // A claim may observe messages at a node that has no process.
        let honest: Vec<Loc> = session.config.internal().collect();
        let (mut lies, mut counts) = (Vec::new(), Vec::new());
        for (index, message) in system.messages.iter().enumerate() {
            if !matches!(message.direction, Direction::Input | Direction::Internal) {
                continue;
            }
            // Without the others, a message that nobody follows could stand for one that counts.
            let listeners = self.listeners.as_ref().filter(|_| followed.is_none());
            let (bodies, is_all) = self.bodies(index, &honest, listeners, bodies_max);
            let message = |body| Message { index: Some(index as u32), body, authentic: false };
            let mut messages: Vec<_> =
                bodies.into_iter().map(|(body, to)| (message(body), to)).collect();
            if let Some(followed) = &followed {
                messages.retain(|(msg, _)| followed.follows(msg));
                followed.check()?;
            }
            let Some((first, _)) = messages.first() else { continue };
            counts.push((self.schema.header(first).clone(), messages.len(), is_all));
            for (msg, nodes) in messages {
                for to in nodes {
                    let told = |msg| Lie { by: self.teller(&msg), to, msg };
                    lies.push(told(msg.clone()));
                    if self.schema.authenticates() {
                        lies.push(told(self.schema.mark(msg.clone(), true)));
                    }
                }
            }
        }
        Ok((lies, counts))
    }

    /// At most so many bodies of a message, each with the nodes to which liars send it, and whether
    /// these are all that make a difference.
    fn bodies(
        &self,
        index: usize,
        honest: &[Loc],
        listeners: Option<&Listeners>,
        most: usize,
    ) -> (Vec<(Value, Vec<Loc>)>, bool) {
        let ty = || Domain::of_type(&self.system.messages[index].ty, &self.common, &[]);
        let domain = self.domains[index].clone().unwrap_or_else(ty);
        let (bodies, is_all) = domain.values(&self.common, most);
        let listener = |to: &Loc| listeners.and_then(|own| own.at(*to, index));
        let listening: Option<Vec<_>> = honest.iter().map(listener).collect();
        let Some(listening) = listening.filter(|_| !is_all && !self.schema.authenticates()) else {
            return (bodies.into_iter().map(|body| (body, honest.to_vec())).collect(), is_all);
        };
        // There are so many because most of them are ignored.
        let (mut heeded, mut is_all) = (BTreeMap::<Value, Vec<Loc>>::new(), true);
        for (to, listener) in honest.iter().zip(listening) {
            let (own, is_whole) = domain.heeded(&self.common, most, &listener);
            is_all &= is_whole;
            own.into_iter().for_each(|body| heeded.entry(body).or_default().push(*to));
        }
        if !is_all && heeded.len() < bodies.len() {
            // They could not be found out.
            return (bodies.into_iter().map(|body| (body, honest.to_vec())).collect(), false);
        }
        (heeded.into_iter().collect(), is_all)
    }

    /// The liar that sends a message: one that the message mentions, if there is such.
    fn teller(&self, msg: &Message) -> Loc {
        let liars = &self.session.liars;
        let named = liars.iter().find(|liar| mentions(&msg.body, **liar));
        *named.or(liars.first()).expect("there are liars")
    }
}

/// Whether a value contains a location.
fn mentions(value: &Value, loc: Loc) -> bool {
    match value {
        Value::Loc(own) => *own == loc,
        Value::Signed(signed) => *signed.signer() == loc || mentions(signed.content(), loc),
        Value::Tuple(parts) | Value::List(parts) | Value::Bag(parts) => {
            parts.iter().any(|part| mentions(part, loc))
        }
        Value::Inl(inner) | Value::Inr(inner) | Value::Data(_, inner) => mentions(inner, loc),
        _ => false,
    }
}
