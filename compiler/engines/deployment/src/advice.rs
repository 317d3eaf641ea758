//! Reads a trace as advice: steps that are described so that they keep their meaning if the
//! specification changes.
//!
//! A replay identifies each message by its sequence number, so one additional send changes all
//! later numbers. Advice identifies a message by its sender, its receiver, its header and its body.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::join_with_and;
use evc_config::node::{Config, Initial};
use evc_runtime::json::{self, Json};
use evc_runtime::trace::{Choice, End, Line, Posted, Recovery, Written};
use evc_runtime::{Header, Loc, Schema, Value};

use crate::{Client, Deployment, DeploymentError};

/// The maximum number of unknown headers that an error message lists.
const NAMED_MAX: usize = 4;

/// The steps of a trace, which a run takes if they are possible.
pub struct Advice {
    /// The name of the trace file.
    name: String,
    /// The Byzantine nodes.
    pub liars: Vec<Loc>,
    /// The requests of clients.
    pub posted: Vec<Posted>,
    /// The steps, in order.
    pub steps: Vec<AdvisedStep>,
    /// How the run goes on after these steps.
    pub end: End,
    /// Whether messages are in flight after these steps.
    pub has_pending: bool,
    /// Whether a step has a run-time error.
    pub has_faults: bool,
    /// The number of requests that were added to those of the configuration.
    added_requests: usize,
}

/// A step of a trace.
pub struct AdvisedStep {
    /// Its virtual time, in milliseconds.
    pub time_ms: u64,
    /// What happens.
    pub kind: StepKind,
}

/// What happens in a step of a trace.
pub enum StepKind {
    /// A message arrives.
    Deliver(RecordedMessage),
    /// A node takes an action.
    Act {
        /// The node.
        at: Loc,
        /// The index of the action among the actions that the node has offered.
        place: usize,
        /// The action.
        content: Content,
    },
    /// This Byzantine node sends a message, which arrives at once.
    Lie(Loc, Posted),
    /// A message is lost.
    Lose(RecordedMessage),
    /// A message is duplicated.
    Duplicate(RecordedMessage),
    /// A node crashes.
    Crash(Loc),
    /// A node recovers.
    Recover(Loc, Recovery),
}

/// A message in flight in a trace.
pub struct RecordedMessage {
    /// The sequence number of the message in the trace.
    pub number: u64,
    /// The sender, or `None` if the message came from outside.
    pub from: Option<Loc>,
    /// Its receiver.
    pub to: Loc,
    /// The content, or `None` for a message from outside that never arrives, because the trace then
    /// lacks it.
    pub content: Option<Content>,
}

/// The content of a message or an action.
#[derive(Clone)]
pub struct Content {
    /// Its header.
    pub header: Header,
    /// The body as JSON text. It is not converted to a value, because a trace has no types.
    body: String,
    is_signed: bool,
    /// Whether it was sent with a delay, and so outside the order of its link.
    pub is_delayed: bool,
}

impl Content {
    /// Returns whether the recorded body equals `body`, when both are compared as JSON.
    pub fn has_body(&self, body: &Value) -> bool {
        let mut text = String::new();
        json::write_value(body, &mut text);
        text == self.body || json::same(&text, &self.body)
    }

    /// Returns whether this content has the given `body` and signedness. The header is not
    /// compared.
    pub fn matches_body_and_signing(&self, body: &Value, is_signed: bool) -> bool {
        self.is_signed == is_signed && self.has_body(body)
    }

    /// Returns whether this is the boot message or the restart message.
    pub fn is_boot_or_restart(&self) -> bool {
        self.header == Header::boot() || self.header.is_restarted()
    }

    /// Parses the content from the JSON `object` of an event or a send. Returns `None` if it lacks
    /// a header or a value.
    fn from_json(object: &str) -> Option<Self> {
        let json = Json::parse(object).ok()?;
        let Json::Array(tokens) = json.get("header")? else { return None };
        let tokens: Vec<&str> = tokens.iter().map(Json::as_str).collect::<Option<_>>()?;
        Some(Self {
            header: Header::new(tokens),
            body: raw_json_field(object, "value")?.to_owned(),
            is_signed: json.get("signed") == Some(&Json::Bool(true)),
            is_delayed: json.get("delay").and_then(Json::as_u64).is_some_and(|ms| ms > 0),
        })
    }
}

/// Returns the raw JSON text of the field `name` in `object`.
fn raw_json_field<'t>(object: &'t str, name: &str) -> Option<&'t str> {
    json::members(object).ok()?.remove(name)
}

/// Counts the steps of an `Advice` that a run has taken, and lists those that it has skipped.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Followed {
    /// The name of the file of the trace.
    pub name: String,
    /// The total number of steps in the trace.
    pub steps: usize,
    /// The number of steps that the run has taken.
    pub taken: usize,
    /// The zero-based indices of the steps that were not possible.
    pub skipped: Vec<usize>,
    /// The number of requests in the trace that no client of the configuration could have sent.
    pub added_requests: usize,
    /// Whether the run goes on as that of the trace does.
    pub ending: Ending,
}

/// What has become of the end of a followed trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The run ends as the trace says, or the trace says that it was cut off.
    Kept,
    /// The trace is complete, but in the run more has to happen.
    NotComplete,
    /// The cycle of the trace is impossible or unfair.
    NoCycle,
    /// The steps of the cycle are possible, but do not return to the state in which they began.
    OtherState,
    /// More can happen after the trace, but it does not say how its run goes on.
    Unstated,
}

impl Followed {
    /// Creates the counts for a run that has not yet taken any step of `advice`.
    pub fn new(advice: &Advice) -> Self {
        Self {
            name: advice.name.clone(),
            steps: advice.steps.len(),
            taken: 0,
            skipped: Vec::new(),
            added_requests: advice.added_requests,
            ending: Ending::Kept,
        }
    }

    /// Returns the index of the first step that is neither taken nor skipped.
    pub fn next_step(&self) -> usize {
        self.taken + self.skipped.len()
    }

    /// Returns whether all steps from the index `first` on were taken.
    pub fn has_taken_all_from(&self, first: usize) -> bool {
        self.next_step() == self.steps && self.skipped.last().is_none_or(|last| *last < first)
    }

    /// Records the next step as taken or, unless `is_taken`, as skipped.
    pub fn record_step(&mut self, is_taken: bool) {
        if is_taken {
            self.taken += 1;
        } else {
            self.skipped.push(self.next_step());
        }
    }
}

impl Advice {
    /// Converts `trace`, whose file is called `name`, to advice for a deployment without Byzantine
    /// nodes.
    ///
    /// # Errors
    /// Returns the reason if a step is incomplete, or if the trace belongs to another
    /// specification: it has other nodes, or most of its headers are unknown.
    pub fn from_trace(
        name: &str,
        trace: &Written<'_>,
        deployment: &Deployment,
    ) -> Result<Self, String> {
        let mut reader = Reader { deployment, events: Vec::new(), arrived: BTreeMap::new() };
        let mut steps = Vec::new();
        for line in &trace.lines {
            let kind = reader.read_step(line);
            let kind = kind.map_err(|reason| format!("`{name}`: line {} {reason}", line.number))?;
            steps.push(AdvisedStep { time_ms: line.time_ms, kind });
        }
        for liar in &trace.liars {
            reader.find_node(liar.name()).map_err(|reason| format!("`{name}`: line 1 {reason}"))?;
        }
        reader.check_headers().map_err(|reason| format!("`{name}` {reason}"))?;
        for step in &mut steps {
            if let StepKind::Lose(message) | StepKind::Duplicate(message) = &mut step.kind
                && message.content.is_none()
            {
                message.content = reader.arrived.get(&message.number).cloned();
            }
        }
        let summary = Json::parse(trace.summary).expect("the line was read as a summary");
        let has = |name| {
            let count = summary.get("summary").and_then(|totals| totals.get(name)?.as_u64());
            count.is_some_and(|count| count > 0)
        };
        Ok(Self {
            name: name.to_owned(),
            liars: trace.liars.clone(),
            posted: trace.posted.clone(),
            steps,
            end: trace.end,
            has_pending: has("pending"),
            has_faults: has("faults"),
            added_requests: 0,
        })
    }

    /// Adds a client to `deployment` for each request of the trace that the configured clients
    /// cannot send. The requests in the log of a real system rarely match those of a configuration.
    ///
    /// # Errors
    /// Fails if a configured client has a request that is not a valid message.
    pub fn add_clients<S: Schema>(
        &mut self,
        deployment: &mut Deployment,
        schema: &S,
    ) -> Result<(), DeploymentError>
    where
        S::Msg: PartialEq,
    {
        let mut clients = deployment.clients(schema)?;
        for posted in &self.posted {
            let client =
                Client { requests: vec![initial_from_posted(posted)], times: Some(1), at: None };
            // If the request is no longer a valid message, its step takes another request or is
            // skipped.
            let Ok(typed) = client.with_typed_requests(&deployment.config, schema) else {
                continue;
            };
            let Some(request) = typed.requests.first() else { continue };
            let mut able = clients.iter_mut().filter(|it| it.times != Some(0));
            if let Some(own) = able.find(|it| it.requests.contains(request)) {
                own.times = own.times.map(|times| times - 1);
            } else {
                deployment.clients.push(client);
                self.added_requests += 1;
            }
        }
        Ok(())
    }
}

/// Converts a recorded request or Byzantine message to a message of `schema`. Returns `None` if the
/// specification has no such message, or if the receiver is not an honest node.
pub fn message_from_posted<S: Schema>(
    posted: &Posted,
    config: &Config,
    schema: &S,
) -> Option<S::Msg> {
    let (to, msg) = config.recorded(schema, &[initial_from_posted(posted)]).ok()?.pop()?;
    config.internal().any(|node| node == to).then_some(msg)
}

/// Converts a recorded request to an initial message of a configuration.
fn initial_from_posted(posted: &Posted) -> Initial {
    let Posted { to, header, text, signed } = posted.clone();
    Initial { to, header, text, signed, line: 0 }
}

/// An event of a trace, with the contents of its message and of its sends.
struct Event {
    at: Loc,
    received: Content,
    sends: Vec<Content>,
}

/// Parses the steps of one trace. Its error messages continue a sentence that begins like "line 7".
struct Reader<'a> {
    deployment: &'a Deployment,
    events: Vec<Event>,
    /// The contents of the messages from outside that have arrived, by sequence number.
    arrived: BTreeMap<u64, Content>,
}

/// Returns the error message for a trace line that lacks the field `what`.
fn missing_field_error(what: &str) -> String {
    format!("is not a step: it lacks {what}")
}

impl Reader<'_> {
    /// Converts one line of the trace to a step.
    fn read_step(&mut self, line: &Line<'_>) -> Result<StepKind, String> {
        let json = &Json::parse(line.text).expect("the line was read as a step");
        Ok(match line.choice {
            Choice::Act(_, place) => {
                let (at, content) = self.record_event(line, json)?;
                StepKind::Act { at, place, content }
            }
            Choice::Deliver(_) if line.is_lie => {
                let (to, Content { header, is_signed, .. }) = self.record_event(line, json)?;
                let text = json.get("text").and_then(Json::as_str).expect("a lie has a text");
                let lie = Posted { to, header, text: text.to_owned(), signed: is_signed };
                StepKind::Lie(self.node_in_field(json, "liar")?, lie)
            }
            Choice::Deliver(number) => {
                let (from, sent) = self.find_originating_send(json)?.unzip();
                let (to, mut content) = self.record_event(line, json)?;
                content.is_delayed = sent.is_some_and(|sent| sent.is_delayed);
                if from.is_none() {
                    self.arrived.insert(number, content.clone());
                }
                StepKind::Deliver(RecordedMessage { number, from, to, content: Some(content) })
            }
            Choice::Lose(number) => StepKind::Lose(self.read_message_in_flight(number, json)?),
            Choice::Duplicate(number) => {
                StepKind::Duplicate(self.read_message_in_flight(number, json)?)
            }
            Choice::Crash(loc) => StepKind::Crash(self.find_node(loc.name())?),
            Choice::Recover(loc, recovery) => {
                StepKind::Recover(self.find_node(loc.name())?, recovery)
            }
        })
    }

    /// Records an event, and returns its node and the content of its message.
    fn record_event(&mut self, line: &Line<'_>, json: &Json) -> Result<(Loc, Content), String> {
        let at = self.node_in_field(json, "loc")?;
        let received = Content::from_json(line.text)
            .ok_or_else(|| missing_field_error("a `header` or a `value`"))?;
        let sends = raw_json_field(line.text, "sends").and_then(|sends| json::elements(sends).ok());
        let sends = sends.and_then(|sends| sends.into_iter().map(Content::from_json).collect());
        let sends = sends.ok_or_else(|| missing_field_error("its `sends`"))?;
        self.events.push(Event { at, received: received.clone(), sends });
        Ok((at, received))
    }

    /// Reads the message in flight that a step loses or duplicates.
    fn read_message_in_flight(&self, number: u64, json: &Json) -> Result<RecordedMessage, String> {
        let (from, content) = self.find_originating_send(json)?.unzip();
        Ok(RecordedMessage { number, from, to: self.node_in_field(json, "to")?, content })
    }

    /// Returns the sender and the content of a step's message, from the earlier event that sent it.
    /// Returns `None` if no event sent it.
    fn find_originating_send(&self, json: &Json) -> Result<Option<(Loc, Content)>, String> {
        let index = |name| usize::try_from(json.get(name)?.as_u64()?).ok();
        let Some(cause) = index("cause") else { return Ok(None) };
        let event = self
            .events
            .get(cause)
            .ok_or_else(|| missing_field_error("an earlier event as `cause`"))?;
        let content = index("send").and_then(|send| event.sends.get(send));
        Ok(Some((
            event.at,
            content.ok_or_else(|| missing_field_error("a `send` of its cause"))?.clone(),
        )))
    }

    /// Returns the node whose name is in the field `member` of `json`.
    fn node_in_field(&self, json: &Json, member: &str) -> Result<Loc, String> {
        let name = json.get(member).and_then(Json::as_str);
        self.find_node(name.ok_or_else(|| missing_field_error(&format!("its `{member}`")))?)
    }

    /// Looks up the node called `name` in the configuration.
    fn find_node(&self, name: &str) -> Result<Loc, String> {
        let config = &self.deployment.config;
        let node = config.internal().find(|node| node.name() == name);
        node.ok_or_else(|| format!("names `{name}`, which is not a node of `{}`", config.file))
    }

    /// Checks that the specification declares at least half of the headers in the trace. A change
    /// to the specification may remove or rename a few messages.
    fn check_headers(&self) -> Result<(), String> {
        let contents = self.events.iter().flat_map(|it| it.sends.iter().chain([&it.received]));
        let headers: BTreeSet<&Header> =
            contents.filter(|it| !it.is_boot_or_restart()).map(|it| &it.header).collect();
        let declared = self.deployment.headers();
        let unknown = headers.iter().filter(|header| !declared.contains(header));
        let mut unknown: Vec<String> = unknown.map(|header| format!("`{header}`")).collect();
        if 2 * unknown.len() <= headers.len() {
            return Ok(());
        }
        if unknown.len() > NAMED_MAX {
            let others = unknown.split_off(NAMED_MAX - 1);
            unknown.push(format!("{} more", others.len()));
        }
        let messages = if unknown.len() == 1 { "message" } else { "messages" };
        Err(format!(
            "is a trace of another specification: `{}` does not declare the {messages} {}",
            self.deployment.name(),
            join_with_and(&unknown)
        ))
    }
}
