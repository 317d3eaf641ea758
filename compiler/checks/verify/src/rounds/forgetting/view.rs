//! Views: abstractions of states, by the functions of `[verify.forget]`.
//!
//! A function of the configuration splits a value into its *rounds* and a remainder. The view keeps
//! the remainder, and how far each round lags behind the latest round of the run. Rounds that are
//! further behind than the *lag* are *old*, and count as equal. A message with only old rounds is
//! not part of the view.

use std::collections::BTreeMap;

use evc_claims::Refused;
use evc_interp::{Message, Messages};
use evc_runtime::{Function, Header, Process, Schema, Value};
use evc_search::{Choice, DeliveryConstraint, Flight, State};
use evc_spec::Forgotten;

use crate::error::{Outcome, other_error};
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;

/// The value of the latest round before any round has occurred.
pub(super) const NO_ROUND: i64 = i64::MIN;

/// A state, with the data about its run that its view depends on.
#[derive(Clone)]
pub(super) struct Snapshot {
    pub(super) state: State<DifferentialProcess>,
    /// The latest round that has occurred.
    pub(super) latest: i64,
    /// A bit that changes whenever the latest round does.
    pub(super) epoch: bool,
}

/// The part of a snapshot that a search compares.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct View {
    processes: Vec<ProcessView>,
    in_flight: Vec<Flight<Message>>,
    /// The numbers of losses, duplicates and crashes.
    spent: [u32; 3],
    epoch: bool,
}

/// The part of a view that belongs to one process.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct ProcessView {
    boots: bool,
    boot_is_restart: bool,
    is_idle: bool,
    variables: Vec<Value>,
}

/// The functions of `[verify.forget]`.
pub(super) struct Views {
    variables: BTreeMap<String, Function<Value, Value>>,
    messages: BTreeMap<Header, Function<Value, Value>>,
    schema: Messages,
    lag: i64,
}

impl Views {
    /// Loads the functions of `[verify.forget]` for `task`, and checks that the state variables
    /// they name exist in `initial`.
    pub(super) fn new(task: &Task<'_>, initial: &State<DifferentialProcess>) -> Outcome<Self> {
        let configuration = &task.deployment.configuration;
        let mut views = Self {
            variables: BTreeMap::new(),
            messages: BTreeMap::new(),
            schema: task.plain.schema(),
            lag: task.bounds.lag.into(),
        };
        let states = initial.processes().flat_map(|(_, process)| process.state());
        let mut variables: Vec<String> = states.map(|(name, _)| name).collect();
        variables.sort_unstable();
        variables.dedup();
        for (forgotten, function) in &configuration.forget {
            let function = task.deployment.function(function)?;
            match forgotten {
                Forgotten::Message(id) => {
                    let header = task.reference.headers()[id.0 as usize].clone();
                    views.messages.insert(header, function);
                }
                Forgotten::Class(name) if variables.iter().any(|variable| variable == name) => {
                    views.variables.insert(name.to_string(), function);
                }
                Forgotten::Class(name) => {
                    return Err(other_error(format!(
                        "`[verify.forget]` names `{name}`, which is not a state variable: {}",
                        evc_base::unknown_name_hint(name, "variable", "variables", &variables)
                    )));
                }
            }
        }
        Ok(views)
    }

    /// Wraps `state` in a snapshot, computing its latest round and its epoch. `before` is the
    /// previous snapshot, or `None` at the start of the run.
    pub(super) fn snapshot(
        &self,
        before: Option<&Snapshot>,
        state: State<DifferentialProcess>,
    ) -> Result<Snapshot, Refused> {
        let mut latest = before.map_or(NO_ROUND, |before| before.latest);
        let variables = state.processes().flat_map(|(_, process)| process.state());
        let variables = variables.map(|(name, value)| (self.variables.get(&name), value));
        let bodies = state
            .in_flight()
            .map(|(flight, _)| (self.forget_function(&flight.msg), flight.msg.body.clone()));
        for (function, value) in variables.chain(bodies) {
            latest = split_off_rounds(function, value)?.0.into_iter().fold(latest, i64::max);
        }
        let epoch = before.is_some_and(|before| before.epoch != (latest > before.latest));
        Ok(Snapshot { state, latest, epoch })
    }

    /// The view of a snapshot.
    pub(super) fn view_of_snapshot(
        &self,
        Snapshot { state, latest, epoch }: &Snapshot,
    ) -> Result<View, Refused> {
        let mut processes = Vec::new();
        for (node, process) in state.processes() {
            let variables = process.state().into_iter();
            let viewed = variables
                .map(|(name, value)| self.view_of_value(self.variables.get(&name), value, *latest));
            processes.push(ProcessView {
                boots: state.awaits_boot(node),
                boot_is_restart: process.boot_is_restart(),
                is_idle: process.is_idle(),
                variables: viewed.collect::<Result<_, _>>()?,
            });
        }
        let mut in_flight = Vec::new();
        for (flight, count) in state.in_flight() {
            if !self.is_old(flight, *latest)? {
                in_flight.extend(std::iter::repeat_n(
                    self.view_of_flight(flight, *latest)?,
                    count as usize,
                ));
            }
        }
        // The messages on ordered links come last, and keep their order.
        let unordered =
            in_flight.partition_point(|flight| !matches!(flight.turn, DeliveryConstraint::Link(_)));
        in_flight[..unordered].sort_unstable();
        let spent = [state.lost(), state.duplicated(), state.crashed()];
        Ok(View { processes, in_flight, spent, epoch: *epoch })
    }

    /// Returns the view of `choice` relative to the `latest` round, or `None` if it concerns an old
    /// message.
    pub(super) fn view_of_choice(
        &self,
        choice: &Choice<Message>,
        latest: i64,
    ) -> Result<Option<Choice<Message>>, Refused> {
        Ok(Some(match choice {
            Choice::Deliver(flight) | Choice::Duplicate(flight) | Choice::Lose(flight)
                if self.is_old(flight, latest)? =>
            {
                return Ok(None);
            }
            Choice::Deliver(flight) => Choice::Deliver(self.view_of_flight(flight, latest)?),
            Choice::Duplicate(flight) => Choice::Duplicate(self.view_of_flight(flight, latest)?),
            Choice::Lose(flight) => Choice::Lose(self.view_of_flight(flight, latest)?),
            Choice::Act(node, action) => Choice::Act(*node, self.view_of_message(action, latest)?),
            Choice::Boot(_) | Choice::Offer(_) | Choice::Crash(_) | Choice::Lie(_) => {
                choice.clone()
            }
        }))
    }

    /// Returns whether `choice` delivers a message, or takes an action, that is partly forgotten.
    pub(super) fn is_partly_forgotten(&self, choice: &Choice<Message>) -> bool {
        match choice {
            Choice::Deliver(Flight { msg, .. }) | Choice::Act(_, msg) => {
                self.forget_function(msg).is_some()
            }
            _ => false,
        }
    }

    fn forget_function(&self, message: &Message) -> Option<&Function<Value, Value>> {
        self.messages.get(self.schema.header(message))
    }

    /// Returns whether `flight` has rounds and all of them are further behind `latest` than the
    /// lag. A client request is never old.
    fn is_old(&self, flight: &Flight<Message>, latest: i64) -> Result<bool, Refused> {
        let (rounds, _) =
            split_off_rounds(self.forget_function(&flight.msg), flight.msg.body.clone())?;
        let newest = rounds.into_iter().max();
        let is_behind = newest.is_some_and(|round| latest.saturating_sub(round) > self.lag);
        Ok(is_behind && !flight.turn.is_request())
    }

    fn view_of_flight(
        &self,
        flight: &Flight<Message>,
        latest: i64,
    ) -> Result<Flight<Message>, Refused> {
        Ok(Flight { msg: self.view_of_message(&flight.msg, latest)?, ..flight.clone() })
    }

    fn view_of_message(&self, message: &Message, latest: i64) -> Result<Message, Refused> {
        let body =
            self.view_of_value(self.forget_function(message), message.body.clone(), latest)?;
        Ok(Message { body, ..message.clone() })
    }

    /// Returns the view of `value`: a list of the distance of each round behind `latest`, capped
    /// just above the lag, followed by the remainder.
    fn view_of_value(
        &self,
        function: Option<&Function<Value, Value>>,
        value: Value,
        latest: i64,
    ) -> Result<Value, Refused> {
        let (rounds, rest) = split_off_rounds(function, value)?;
        let behind = |round: i64| Value::Int(latest.saturating_sub(round).min(self.lag + 1));
        Ok(Value::list(rounds.into_iter().map(behind).chain([rest])))
    }
}

/// Applies `function` to split `value` into its rounds and a remainder. Without a function, the
/// whole value is the remainder.
fn split_off_rounds(
    function: Option<&Function<Value, Value>>,
    value: Value,
) -> Result<(Vec<i64>, Value), Refused> {
    const TYPED: &str = "the function has a list of rounds and a rest as its result";
    let Some(function) = function else { return Ok((Vec::new(), value)) };
    let parts = function.call(value.clone()).map_err(|fault| {
        let value = evc_runtime::text::Written::untyped(&value);
        Refused::new(format!("`[verify.forget]` has a run-time error on `{value}`: {fault}"))
    })?;
    let Value::Tuple(parts) = &parts else { panic!("{TYPED}") };
    let [Value::List(rounds), rest @ ..] = &parts[..] else { panic!("{TYPED}") };
    let round =
        |round: &Value| if let Value::Int(round) = round { *round } else { panic!("{TYPED}") };
    Ok((rounds.iter().map(round).collect(), Value::list(rest.iter().cloned())))
}
