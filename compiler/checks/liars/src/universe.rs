//! The values of the messages that can exist, and the Byzantine messages that can be built from
//! them.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use evc_deployment::{Deployment, DeploymentError, MessageFilter, install_interpreted};
use evc_interp::{Message, Messages};
use evc_ir::{Direction, System};
use evc_runtime::sim::{Options, Schedule, Step, World};
use evc_runtime::{Header, Loc, Schema, Value};
use evc_search::Lie;

use crate::domain::small::{Supply, has_small_values};
use crate::domain::{Common, Domain};
use crate::filtered::Filtered;
use crate::listeners::Listeners;
use crate::listing::{Gap, Listing};
use crate::lying::Tried;
use crate::sample;
use crate::signed::{HonestSignatures, Signature, has_signed_part};

/// The number of simulated honest runs from which Byzantine nodes take their first values.
const RUNS: u64 = 12;

/// The maximum number of steps of each simulated honest run.
const STEPS: usize = 300;

/// The default limit on the number of bodies for each header.
pub const BODIES: usize = 1_000;

/// Once this many headers with signed parts exceed the limit on bodies, the enumeration is
/// abandoned in favour of a sample. Listing the certificates built from these bodies would take
/// minutes.
const CUT_HEADERS_MAX: usize = 3;

/// The number of combinations of parts that a sample has for each header.
const SAMPLED_COMBINATIONS: usize = 64;

pub(crate) type Outcome<T> = Result<T, DeploymentError>;

/// Bodies of a message, each with the nodes to which Byzantine nodes send it.
type Bodies = Listing<(Value, Vec<Loc>)>;

/// The known values of the messages that can exist.
pub(crate) struct Universe<'a> {
    pub(crate) deployment: &'a Deployment,
    system: &'a System,
    pub(crate) schema: Messages,
    pub(crate) signatures: HonestSignatures,
    /// For each message of the system, the domain of its bodies.
    domains: Vec<Domain>,
    /// For each message of the system, its bodies that have occurred.
    occurred: Vec<BTreeSet<Value>>,
    /// Whether Byzantine nodes send only a sample of the bodies.
    pub(crate) is_sampled: bool,
    /// Whether a signed value has occurred inside a value of a type parameter. A real Byzantine
    /// node could present it as any signed type of the same form, which no generated message does.
    pub(crate) has_untyped_signatures: bool,
    /// The indices of the messages that Byzantine nodes send: inputs, internal messages, and any
    /// others that they send to other nodes when they are honest.
    sent: BTreeSet<usize>,
    common: Common<'a>,
    /// The honestly signed values that Byzantine nodes receive as inputs from outside.
    pub(crate) given: BTreeSet<Signature>,
    /// The responses of the processes that receive Byzantine messages.
    pub(crate) listeners: Option<Listeners<'a>>,
    /// The number of messages that may still be tried on the `listeners`, to find the messages that
    /// have an effect.
    pub(crate) tries: Cell<usize>,
}

/// The Byzantine messages that can be built from a set of values.
pub(crate) struct Repertoire {
    pub(crate) lies: Vec<Lie<Message>>,
    /// For each header, how many bodies Byzantine nodes send.
    pub(crate) bodies: Vec<Tried>,
}

impl<'a> Universe<'a> {
    /// Collects the values that occur in some simulated honest runs, and adds small values for the
    /// messages that never occur.
    pub(crate) fn new(
        deployment: &'a Deployment,
        system: &'a System,
        listeners: Option<Listeners<'a>>,
    ) -> Outcome<Self> {
        let honest = deployment.without_liars();
        let program = honest.program(system)?;
        let headers = deployment.headers();
        let is_sent = |index: &usize| {
            let message = &system.messages[*index];
            matches!(message.direction, Direction::Input | Direction::Internal)
                && !headers[*index].is_restarted()
        };
        let mut universe = Self {
            deployment,
            system,
            schema: program.schema(),
            signatures: HonestSignatures::new(&program.schema(), &deployment.liars),
            domains: vec![Domain::default(); system.messages.len()],
            occurred: vec![BTreeSet::new(); system.messages.len()],
            is_sampled: false,
            has_untyped_signatures: false,
            sent: (0..system.messages.len()).filter(is_sent).collect(),
            common: Common::new(system, &deployment.liars),
            given: BTreeSet::new(),
            listeners,
            tries: Cell::new(usize::MAX),
        };
        let inputs = honest.inputs(&program.schema())?;
        let followed = MessageFilter::new(&honest, program.schema())?;
        let nodes = install_interpreted(&program, honest.config.internal())?.into_iter();
        let filtered = |machine| Filtered::new(machine, followed.clone());
        let nodes: Vec<_> = nodes.map(|(loc, machine)| (loc, machine.map(filtered))).collect();
        for seed in 0..RUNS {
            let schedule = if seed == 0 { Schedule::Fifo } else { Schedule::Random };
            let options = Options { seed, schedule, ..Options::calm(honest.config.boot) };
            let external = honest.config.external().collect();
            let mut world = World::new(program.schema(), nodes.clone(), external, options);
            for (to, msg) in &inputs {
                world.post(*to, msg.clone());
            }
            for _ in 0..STEPS {
                let Some(step) = world.step() else { break };
                let Step::Event(record) = step else { continue };
                universe.add_message(&record.header, &record.value);
                for send in &record.sends {
                    universe.add_message(&send.header, &send.value);
                }
            }
        }
        for (to, msg) in &inputs {
            universe.add_message(program.schema().header(msg), &msg.body);
            if deployment.liars.contains(to) {
                let header = universe.schema.header(msg);
                universe.given.extend(universe.signatures.learned_from(header, &msg.body));
            }
        }
        universe.add_small_values();
        Ok(universe)
    }

    /// Derives a domain from the type of each message that Byzantine nodes send and that has not
    /// occurred.
    fn add_small_values(&mut self) {
        let configuration = &self.deployment.configuration;
        let hir = &configuration.hir;
        let types = configuration.types.iter().filter(|(_, ty)| has_small_values(hir, *ty));
        let types = types.map(|(id, ty)| (&*hir[*id].name, evc_lower::closed_type(hir, *ty)));
        let supply = Supply {
            locations: self.deployment.config.places.iter().map(|place| place.loc).collect(),
            parameters: &self.deployment.values,
            types: types.collect(),
        };
        for index in &self.sent {
            if self.domains[*index] == Domain::default() {
                let ty = &self.system.messages[*index].ty;
                self.domains[*index] = Domain::of_type(ty, &mut self.common, &supply, &[]);
            }
        }
    }

    /// Returns the index of the message with `header`, or `None` for the boot message, which is not
    /// declared.
    fn message_index(&self, header: &Header) -> Option<usize> {
        self.schema.headers().iter().position(|other| *other == header)
    }

    /// Adds the values of an occurring message to the domains.
    pub(crate) fn add_message(&mut self, header: &Header, body: &Value) {
        let Some(index) = self.message_index(header) else { return };
        if self.occurred[index].insert(body.clone()) && self.schema.has_signed_values() {
            let signatures = self.signatures.learned_from(header, body);
            self.has_untyped_signatures |= signatures.iter().any(|it| it.ty.is_none());
        }
        self.domains[index].add(body, &self.system.messages[index].ty, &mut self.common);
    }

    /// Adds a message that a Byzantine node sends to another node when it is honest, so that it can
    /// send such messages too.
    pub(crate) fn add_own_message(&mut self, header: &Header, body: &Value) {
        self.sent.extend(self.message_index(header));
        self.add_message(header, body);
    }

    /// Extends each position in each message by the values of its type that occur anywhere.
    pub(crate) fn widen_domains(&mut self) {
        self.common.widen_signed_contents();
        for index in &self.sent {
            self.domains[*index].widen(&self.system.messages[*index].ty, &self.common, &[]);
        }
    }

    /// Builds the initial Byzantine messages, with at most `bodies_max` bodies for each header. If
    /// the default limit truncates many lists, no search can cover them, and only a sample is used
    /// from then on.
    pub(crate) fn first_repertoire(&mut self, bodies_max: usize) -> Outcome<Repertoire> {
        let mut all = Vec::new();
        let mut cut_headers = 0;
        for index in &self.sent {
            let bodies = self.enumerate_bodies(*index, bodies_max);
            cut_headers += usize::from(is_signed_and_cut(&bodies));
            if cut_headers == CUT_HEADERS_MAX && bodies_max == BODIES {
                self.is_sampled = true;
                self.listeners = None;
                return self.build_repertoire(bodies_max);
            }
            all.push(bodies);
        }
        self.repertoire_from_bodies(all)
    }

    /// Builds the Byzantine messages from the current values, with at most `bodies_max` bodies for
    /// each header.
    pub(crate) fn build_repertoire(&self, bodies_max: usize) -> Outcome<Repertoire> {
        self.repertoire_from_bodies(
            self.sent.iter().map(|index| self.enumerate_bodies(*index, bodies_max)),
        )
    }

    /// Builds the Byzantine messages from `all`, which lists the bodies for each message in `sent`.
    /// Messages that `[verify.only]` excludes are skipped.
    fn repertoire_from_bodies(&self, all: impl IntoIterator<Item = Bodies>) -> Outcome<Repertoire> {
        let followed = MessageFilter::new(self.deployment, self.schema.clone())?;
        let mut repertoire = Repertoire { lies: Vec::new(), bodies: Vec::new() };
        for (index, bodies) in self.sent.iter().zip(all) {
            let (bodies, gap) = bodies.items_and_gap();
            let mut count = 0;
            for (body, nodes) in bodies {
                let msg =
                    Message { index: Some(*index as u32), body: body.clone(), authentic: false };
                if followed.as_ref().is_some_and(|followed| !followed.allows(&msg)) {
                    continue;
                }
                count += 1;
                for to in nodes {
                    let told = |msg| Lie { by: self.sender_for(&msg), to: *to, msg };
                    repertoire.lies.push(told(msg.clone()));
                    if self.schema.authenticates() {
                        repertoire.lies.push(told(self.schema.mark(msg.clone(), true)));
                    }
                }
            }
            let header = Header::clone(self.schema.headers()[*index]);
            repertoire.bodies.push(Tried { header, count, gap });
        }
        followed.iter().try_for_each(|followed| followed.check_no_failure())?;
        Ok(repertoire)
    }

    /// Returns at most `most` bodies for the message with this `index`, each with its receivers.
    /// The list counts as complete if it has all bodies that make a difference.
    fn enumerate_bodies(&self, index: usize, most: usize) -> Bodies {
        // A claim may observe messages at a node that has no process.
        let honest: Vec<Loc> = self.deployment.config.internal().collect();
        let to_all = |body| (body, honest.clone());
        // With a filter, equivalent messages must not be merged, because their representative might
        // be filtered out.
        let has_filter = !self.deployment.configuration.only.is_empty();
        let listeners = if has_filter { None } else { self.listeners.as_ref() };
        let domain = &self.domains[index];
        let bodies = domain.values(&self.common, most).map(to_all);
        if self.is_sampled && is_signed_and_cut(&bodies) {
            return self.sampled_bodies(index, most).map(to_all);
        }
        let listener = |to: &Loc| listeners.and_then(|listeners| listeners.listener_at(*to, index));
        let listening: Option<Vec<_>> = honest.iter().map(listener).collect();
        let Some(listening) = listening else { return bodies };
        if bodies.gap().is_none() || self.schema.authenticates() {
            return bodies;
        }
        // There are too many bodies, but processes ignore most of them.
        let found = listening
            .iter()
            .map(|listener| domain.effective_values(&self.common, most, listener, &self.tries));
        let effective = found.collect::<Listing<Vec<Value>>>().and_then(|found| {
            let mut nodes = BTreeMap::<Value, Vec<Loc>>::new();
            for (to, bodies) in honest.iter().zip(found) {
                for body in bodies {
                    nodes.entry(body).or_default().push(*to);
                }
            }
            Listing::complete(nodes)
        });
        let is_worse = effective.gap().is_some() && effective.count() < bodies.count();
        if is_worse { bodies } else { effective }
    }

    /// Returns a sample of at most `most` bodies for the message with this `index`: some that have
    /// occurred, and a few new combinations of parts.
    fn sampled_bodies(&self, index: usize, most: usize) -> Listing<Value> {
        let few = self.domains[index].values(&self.common, SAMPLED_COMBINATIONS.min(most));
        few.and_then(|few| {
            let liars = &self.deployment.liars;
            let others = sample::sample_bodies(&self.occurred[index], liars, most - few.len());
            Listing::complete(BTreeSet::from_iter(few.into_iter().chain(others)))
        })
    }

    /// Returns the Byzantine node to use as the sender of `msg`: the first that the message
    /// mentions, or else the first of all.
    fn sender_for(&self, msg: &Message) -> Loc {
        let liars = &self.deployment.liars;
        let named = liars.iter().find(|liar| mentions_location(&msg.body, **liar));
        *named.or(liars.first()).expect("there are Byzantine nodes")
    }
}

/// Returns whether `bodies` was truncated by its limit and contains a body with a signed part.
fn is_signed_and_cut(bodies: &Bodies) -> bool {
    let (bodies, gap) = bodies.items_and_gap();
    gap == Some(Gap::Bodies) && bodies.iter().any(|(body, _)| has_signed_part(body))
}

/// Returns whether `loc` occurs in `value`, as a location or as a signer. Maps are not searched.
fn mentions_location(value: &Value, loc: Loc) -> bool {
    match value {
        Value::Loc(other) => *other == loc,
        Value::Signed(signed) => {
            *signed.signer() == loc || mentions_location(signed.content(), loc)
        }
        Value::Tuple(parts) | Value::List(parts) | Value::Bag(parts) => {
            parts.iter().any(|part| mentions_location(part, loc))
        }
        Value::Record(record) => record.values().iter().any(|part| mentions_location(part, loc)),
        Value::Inl(inner) | Value::Inr(inner) | Value::Data(_, inner) => {
            mentions_location(inner, loc)
        }
        _ => false,
    }
}
