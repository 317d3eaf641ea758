//! Determines which messages a process can receive.
//!
//! If the body of a message has finitely many values, the process can receive all of them.
//! Otherwise it can receive the configuration's initial messages and whatever the processes send.
//! To find out what they send, each process is explored on its own with all messages that it can
//! receive, until no new message appears.

use std::collections::{BTreeMap, BTreeSet};

use evc_deployment::Deployment;
use evc_interp::{Machine, Message, Program};
use evc_ir::{Direction, System, Ty, TypeKind};
use evc_runtime::machine::{Alphabet, Explored, STEPS_MAX, Unfinished, explore};
use evc_runtime::record::Fields;
use evc_runtime::{Function, Header, Loc, Schema, Tok, Value};

use crate::machine::refusal::Refusal;

/// The maximum number of values that a message body may have for all of them to be tried.
const VALUES_MAX: usize = 64;

/// The explorations that determine the messages may together use `1 / SHARE` of the limit on
/// states.
const SHARE: usize = 10;

/// The limits for exploring a process: the maximum number of states, and the bounds on its
/// variables.
pub struct Reach<'a> {
    /// The maximum number of states.
    pub states_max: usize,
    /// Whether a process at a location is within the bounds.
    pub within: &'a dyn Fn(Loc, &Machine) -> bool,
}

impl Reach<'_> {
    /// Explores the states of `process` at `loc` under the messages in `alphabet`, within these
    /// limits.
    pub fn explore(
        &self,
        loc: Loc,
        process: Machine,
        alphabet: Alphabet<Message>,
    ) -> Result<Explored<Machine>, Unfinished<Machine>> {
        explore(process, alphabet, self.states_max, |process| (self.within)(loc, process))
    }
}

/// Computes the set of messages that the process at each location can receive.
pub struct Messages<'a> {
    deployment: &'a Deployment,
    system: &'a System,
    program: &'a Program,
    /// The messages that every process can receive, because their bodies have finitely many values.
    finite: Vec<Message>,
    /// Whether a process may receive messages that are not in `finite`.
    has_others: bool,
}

impl<'a> Messages<'a> {
    /// Determines the messages whose bodies have finitely many values.
    pub fn new(deployment: &'a Deployment, system: &'a System, program: &'a Program) -> Self {
        let clients: Vec<Loc> = deployment.config.external().collect();
        let mut finite = Vec::new();
        let mut has_others = false;
        for (index, message) in system.messages.iter().enumerate() {
            let locations = match message.direction {
                Direction::Input => clients.as_slice(),
                Direction::Internal => &[],
                Direction::Output | Direction::Action => continue,
            };
            match (Bodies { system, locations }).enumerate_values(&message.ty, 0) {
                Some(bodies) => finite.extend(bodies.into_iter().map(|body| Message {
                    index: Some(index as u32),
                    body,
                    authentic: false,
                })),
                None => has_others = true,
            }
        }
        Self { deployment, system, program, finite, has_others }
    }

    /// Returns the messages that the process at `loc` can receive.
    pub fn alphabet_at(&self, loc: Loc, reach: &Reach<'_>) -> Result<Alphabet<Message>, Refusal> {
        let schema = self.program.schema();
        let boot = self.deployment.config.boot.then(|| schema.boot());
        let mut messages: BTreeSet<Message> = self.finite.iter().cloned().collect();
        if self.has_others && self.handles_non_finite_message() {
            messages.extend(self.arriving_messages(&boot, reach)?.remove(&loc).unwrap_or_default());
        }
        Ok(Alphabet { boot, messages: messages.into_iter().collect() })
    }

    /// Whether any process reacts to a message that is not in `finite`.
    fn handles_non_finite_message(&self) -> bool {
        let machine = &self.system[self.system.root];
        let finite: BTreeSet<u32> =
            self.finite.iter().filter_map(|message| message.index).collect();
        let numbers = 0..self.system.messages.len() as u32;
        numbers.filter(|index| !finite.contains(index)).any(|index| {
            let is_input = self.system.messages.get(index as usize).is_some_and(|message| {
                matches!(message.direction, Direction::Input | Direction::Internal)
            });
            is_input && machine.action_for_message(evc_ir::MessageId(index)).is_some()
        })
    }

    /// Computes the messages that can arrive at each location, by exploring the processes until
    /// they send nothing new.
    fn arriving_messages(
        &self,
        boot: &Option<Message>,
        reach: &Reach<'_>,
    ) -> Result<BTreeMap<Loc, BTreeSet<Message>>, Refusal> {
        let schema = self.program.schema();
        let only = self.deployment.only()?;
        let mut arriving: BTreeMap<Loc, BTreeSet<Message>> = BTreeMap::new();
        for (to, message) in self.deployment.inputs(&schema)? {
            arriving.entry(to).or_default().insert(message);
        }
        let mut nodes = Vec::new();
        for loc in self.deployment.config.internal() {
            let process = self.program.at(loc);
            let process =
                process.map_err(|fault| evc_deployment::DeploymentError::Process { loc, fault })?;
            nodes.extend(process.map(|process| (loc, process)));
        }
        // For each process, how many messages could arrive when it was last explored.
        let mut done: BTreeMap<Loc, usize> = BTreeMap::new();
        // The limit is for all explorations together.
        let mut left = reach.states_max / SHARE;
        loop {
            let count = |loc: &Loc| arriving.get(loc).map_or(0, BTreeSet::len);
            let next = nodes.iter().find(|(loc, _)| done.get(loc) != Some(&count(loc)));
            let Some((loc, process)) = next else { return Ok(arriving) };
            done.insert(*loc, count(loc));
            let messages = arriving.get(loc).into_iter().flatten().chain(&self.finite);
            let messages: BTreeSet<Message> = messages.cloned().collect();
            let messages: Vec<Message> = messages.into_iter().collect();
            let width = messages.len();
            let alphabet = Alphabet { boot: boot.clone(), messages };
            let reach = Reach { states_max: left, within: reach.within };
            let explored = reach.explore(*loc, process.clone(), alphabet);
            let explored = explored.map_err(|unfinished| {
                Refusal::too_many_states(self.deployment, *loc, &unfinished.processes)
            })?;
            let states = explored.processes.len();
            left = left.saturating_sub(states.max(states * width / STEPS_MAX));
            let sends = explored.table.effects().iter().flat_map(|effect| &effect.sends);
            for send in sends {
                let is_action = schema.is_action(&send.msg);
                if !is_action && is_allowed(&only, schema.header(&send.msg), &send.msg.body)? {
                    arriving.entry(send.to).or_default().insert(send.msg.clone());
                }
            }
        }
    }
}

/// Whether `[verify.only]` allows a message.
fn is_allowed(
    only: &[(Header, Function<Value, Value>)],
    header: &Header,
    body: &Value,
) -> Result<bool, Refusal> {
    let Some((_, holds)) = only.iter().find(|(known, _)| known == header) else { return Ok(true) };
    let holds = holds.call(body.clone()).map_err(|fault| {
        let message = format!("`{header} {}`: {fault}", evc_runtime::text::Written::untyped(body));
        evc_deployment::DeploymentError::Condition(format!(
            "`[verify.only]` has a run-time error on the message {message}"
        ))
    })?;
    Ok(holds == Value::Bool(true))
}

/// Enumerates the values of types.
struct Bodies<'a> {
    system: &'a System,
    /// The locations that a body can contain; if this is empty, a body can contain any location.
    locations: &'a [Loc],
}

impl Bodies<'_> {
    /// Lists all values of `ty`, or returns `None` if there are more than `VALUES_MAX` or they
    /// cannot be enumerated.
    fn enumerate_values(&self, ty: &Ty, depth: usize) -> Option<Vec<Value>> {
        let inner = |ty: &Ty| self.enumerate_values(ty, depth + 1);
        let values: Vec<Value> = match ty {
            _ if depth > VALUES_MAX => return None,
            Ty::Unit => vec![Value::Unit],
            Ty::Bool => vec![Value::Bool(false), Value::Bool(true)],
            Ty::Loc if !self.locations.is_empty() => {
                self.locations.iter().map(|loc| Value::Loc(*loc)).collect()
            }
            Ty::Tuple(parts) | Ty::Record(_, parts) => {
                let mut rows: Vec<Vec<Value>> = vec![Vec::new()];
                for part in parts.iter() {
                    let values = inner(part)?;
                    let longer = |row: &Vec<Value>| {
                        let row = row.clone();
                        values.iter().map(move |value| {
                            [row.as_slice(), std::slice::from_ref(value)].concat()
                        })
                    };
                    rows = rows.iter().flat_map(longer).take(VALUES_MAX + 1).collect();
                }
                let fields = ty.field_names().map(Fields::new);
                rows.into_iter().map(|row| Value::product(fields.as_ref(), row)).collect()
            }
            Ty::Sum(left, right) => {
                let left = inner(left)?.into_iter().map(|value| Value::Inl(value.into()));
                left.chain(inner(right)?.into_iter().map(|value| Value::Inr(value.into())))
                    .collect()
            }
            Ty::Named(name) => {
                let declared = self.system.types.iter().find(|def| def.name == *name)?;
                let TypeKind::Data(constructors) = &declared.kind else { return None };
                let mut values = Vec::new();
                for (constructor, ty) in constructors {
                    let tag = |value: Value| Value::Data(Tok::new(constructor), value.into());
                    values.extend(inner(ty)?.into_iter().map(tag));
                }
                values
            }
            _ => return None,
        };
        (values.len() <= VALUES_MAX).then_some(values)
    }
}
