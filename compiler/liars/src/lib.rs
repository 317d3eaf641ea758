//! The messages that nodes can send if they lie.
//!
//! A liar has its keys, and knows whatever any process has sent. `evc_check` lets it send any
//! message that it can make; this crate determines which these are. There are infinitely many, so
//! liars use the values that occur in runs without liars (`domain`), and the values with which
//! honest processes answer lies. Of messages with the same effect, liars send one (`alike`).

#![expect(
    clippy::indexing_slicing,
    reason = "a wrong number has to end the verification: to leave out what it stands for would \
              look like a proof"
)]

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_check::{Lie, Lies};
use evc_deployment::{Deployment, DeploymentError, MessageFilter, machines};
use evc_interp::{Message, Messages};
use evc_ir::{Direction, System};
use evc_lower::observe::Observation;
use evc_runtime::sim::{Options, Schedule, Step, World};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Schema, Value};

use domain::{Common, Domain};
use filtered::Filtered;
use listeners::Listeners;
pub use lying::{Lying, Tried};

mod alike;
mod domain;
mod filtered;
mod listeners;
mod lying;
mod observations;

/// The number of simulated runs without liars.
const RUNS: u64 = 12;

/// The number of steps of each of them.
const STEPS: usize = 300;

type Outcome<T> = Result<T, DeploymentError>;

/// The messages that the liars of a search can send.
pub struct Liars<'a> {
    universe: Universe<'a>,
    /// The maximum number of bodies for each header.
    bodies_max: usize,
    all: Vec<Lie<Message>>,
    /// The lies that they have tried.
    pub lying: Lying,
}

impl<'a> Liars<'a> {
    /// The liars of a deployment with that lowered specification. `observed` are the classes that
    /// claims observe, if they are known.
    ///
    /// # Errors
    /// If the specification cannot run with the configuration.
    pub fn new(
        deployment: &'a Deployment,
        system: &'a System,
        observed: Option<&[Observation<'_>]>,
        bodies_max: usize,
    ) -> Outcome<Self> {
        let listeners = observed.map(|observed| Listeners::new(deployment, observed));
        let listeners = listeners.transpose()?.flatten();
        let universe = Universe { listeners, ..Universe::new(deployment, system)? };
        let (all, bodies) = universe.lies(bodies_max)?;
        let lying = Lying { liars: deployment.liars.clone(), bodies, is_closed: true };
        Ok(Self { universe, bodies_max, all, lying })
    }

    /// The lies for a search.
    pub fn lies(&self) -> Arc<Lies<Message>> {
        alike::distinct(&self.all, &self.lying.liars, self.universe.listeners.as_ref()).into()
    }

    /// Adds messages that have occurred in a search. If another search `may_follow`, returns
    /// whether there are new lies for it. Otherwise only records whether there would be new lies.
    ///
    /// # Errors
    /// If a condition of `[verify.only]` faults for a lie.
    pub fn hear<'m>(
        &mut self,
        messages: impl IntoIterator<Item = &'m Msg>,
        may_follow: bool,
    ) -> Outcome<bool> {
        messages.into_iter().for_each(|msg| self.universe.add(&msg.header, &msg.body));
        let (all, bodies) = self.universe.lies(self.bodies_max)?;
        let is_new = all != self.all;
        self.lying.is_closed = !is_new;
        // Even if the lies are the same, their list may no longer be complete.
        if may_follow || !is_new {
            self.all = all;
            self.lying.bodies = bodies;
        }
        Ok(is_new && may_follow)
    }
}

/// The known values of the messages that can exist.
struct Universe<'a> {
    deployment: &'a Deployment,
    system: &'a System,
    schema: Messages,
    /// For each message of the system, the domain of its bodies, if it occurs.
    domains: Vec<Option<Domain>>,
    common: Common<'a>,
    /// The responses of the processes to which liars send.
    listeners: Option<Listeners<'a>>,
}

/// The messages that the liars of a deployment can send, with at most `bodies_max` bodies for each
/// header: who sends them, where they go, and what they are.
///
/// # Errors
/// If the specification cannot run with the configuration.
pub fn lies(
    deployment: &Deployment,
    system: &System,
    bodies_max: usize,
) -> Outcome<Vec<(Loc, Loc, Msg)>> {
    let universe = Universe::new(deployment, system)?;
    let told = |Lie { by, to, msg }: Lie<Message>| {
        let header = universe.schema.header(&msg).clone();
        (by, to, Msg { header, body: msg.body, authentic: msg.authentic })
    };
    let (lies, _) = universe.lies(bodies_max)?;
    Ok(lies.into_iter().map(told).collect())
}

/// The parts of a value that honest nodes have signed. Signed values nested in such a part are left
/// out unless `is_deep`.
pub fn signatures(value: &Value, liars: &[Loc], is_deep: bool) -> Vec<Value> {
    let mut found = Vec::new();
    let mut left = vec![value.clone()];
    while let Some(value) = left.pop() {
        match &value {
            Value::Tuple(parts) | Value::List(parts) | Value::Bag(parts) => {
                left.extend(parts.iter().cloned());
            }
            Value::Record(record) => left.extend_from_slice(record.values()),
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
    fn new(deployment: &'a Deployment, system: &'a System) -> Outcome<Self> {
        let honest = deployment.without_liars();
        let program = honest.program(system)?;
        let schema = program.schema();
        let domains = vec![None; system.messages.len()];
        let common = Common::new(system, &deployment.liars);
        let mut universe = Self { deployment, system, schema, domains, common, listeners: None };
        let followed = MessageFilter::new(&honest, program.schema())?;
        let nodes = machines(&program, honest.config.internal())?.into_iter();
        let filtered = |machine| Filtered::new(machine, followed.clone());
        let nodes: Vec<_> = nodes.map(|(loc, machine)| (loc, machine.map(filtered))).collect();
        for seed in 0..RUNS {
            let schedule = if seed == 0 { Schedule::Fifo } else { Schedule::Random };
            let options = Options { seed, schedule, ..Options::calm(honest.config.boot) };
            let external = honest.config.external().collect();
            let mut world = World::new(program.schema(), nodes.clone(), external, options);
            for (to, msg) in honest.inputs(&program.schema())? {
                world.post(to, msg);
            }
            for _ in 0..STEPS {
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
        let Some(index) = self.schema.headers().iter().position(|other| *other == header) else {
            // The boot message is not declared.
            return;
        };
        let ty = &self.system.messages[index].ty;
        self.domains[index].get_or_insert_default().add(body, ty, &mut self.common);
    }

    /// All lies with at most `bodies_max` bodies for each header, and the number of bodies of each
    /// header.
    fn lies(&self, bodies_max: usize) -> Outcome<(Vec<Lie<Message>>, Vec<Tried>)> {
        let deployment = self.deployment;
        let system = self.system;
        let program = deployment.program(system)?;
        let followed = MessageFilter::new(deployment, program.schema())?;
        // A claim may observe messages at a node that has no process.
        let honest: Vec<Loc> = deployment.config.internal().collect();
        let mut lies = Vec::new();
        let mut counts = Vec::new();
        for (index, message) in system.messages.iter().enumerate() {
            if !matches!(message.direction, Direction::Input | Direction::Internal) {
                continue;
            }
            // With a filter, equivalent lies must not be merged: the representative might be
            // filtered out.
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

    /// At most `most` bodies of a message, each with the nodes to which liars send it, and whether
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
        let listener = |to: &Loc| listeners.and_then(|listeners| listeners.at(*to, index));
        let listening: Option<Vec<_>> = honest.iter().map(listener).collect();
        let Some(listening) = listening.filter(|_| !is_all && !self.schema.authenticates()) else {
            return (bodies.into_iter().map(|body| (body, honest.to_vec())).collect(), is_all);
        };
        // There are too many bodies, but processes ignore most of them.
        let mut effective = BTreeMap::<Value, Vec<Loc>>::new();
        let mut is_all = true;
        for (to, listener) in honest.iter().zip(listening) {
            let (found, is_whole) = domain.effective(&self.common, most, &listener);
            is_all &= is_whole;
            found.into_iter().for_each(|body| effective.entry(body).or_default().push(*to));
        }
        if !is_all && effective.len() < bodies.len() {
            // The search for the effective bodies did not finish.
            return (bodies.into_iter().map(|body| (body, honest.to_vec())).collect(), false);
        }
        (effective.into_iter().collect(), is_all)
    }

    /// The liar that sends a message: one that the message mentions, if there is such.
    fn teller(&self, msg: &Message) -> Loc {
        let liars = &self.deployment.liars;
        let named = liars.iter().find(|liar| mentions(&msg.body, **liar));
        *named.or(liars.first()).expect("there are liars")
    }
}

/// Whether a value contains a location.
fn mentions(value: &Value, loc: Loc) -> bool {
    match value {
        Value::Loc(other) => *other == loc,
        Value::Signed(signed) => *signed.signer() == loc || mentions(signed.content(), loc),
        Value::Tuple(parts) | Value::List(parts) | Value::Bag(parts) => {
            parts.iter().any(|part| mentions(part, loc))
        }
        Value::Record(record) => record.values().iter().any(|part| mentions(part, loc)),
        Value::Inl(inner) | Value::Inr(inner) | Value::Data(_, inner) => mentions(inner, loc),
        _ => false,
    }
}
