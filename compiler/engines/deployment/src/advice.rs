//! A trace as advice: its steps in terms that keep their meaning if the specification changes.
//!
//! A replay names each message by its number, and one further send changes all later numbers.
//! Advice names a message by its sender, its receiver, its header and its body.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::joined;
use evc_config::node::{Config, Initial};
use evc_runtime::json::{self, Json};
use evc_runtime::trace::{Choice, Line, Posted, Recovery, Written};
use evc_runtime::{Header, Loc, Schema, Value};

use crate::{Client, Deployment, DeploymentError};

/// The greatest number of unknown headers that an error names.
const NAMED_MAX: usize = 4;

/// The steps of a trace, which a run takes if they are possible.
pub struct Advice {
    /// The name of its file.
    name: String,
    /// The nodes that lie.
    pub liars: Vec<Loc>,
    /// The requests of clients.
    pub posted: Vec<Posted>,
    /// The steps, in order.
    pub steps: Vec<AdvisedStep>,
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
        /// The place of the action among those that the node has offered.
        place: usize,
        /// The action.
        content: Content,
    },
    /// This liar sends a message, which arrives at once.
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
    /// Its number in the trace.
    pub number: u64,
    /// Its sender; `None` if no event has sent it.
    pub from: Option<Loc>,
    /// Its receiver.
    pub to: Loc,
    /// Its content. A trace lacks that for a message from outside that never arrives.
    pub content: Option<Content>,
}

/// The content of a message or an action.
#[derive(Clone)]
pub struct Content {
    /// Its header.
    pub header: Header,
    /// Its body as JSON. A trace has no types, so that is not converted to a value.
    body: String,
    is_signed: bool,
}

impl Content {
    /// Whether a message or an action has this body.
    pub fn has_body(&self, body: &Value) -> bool {
        let mut text = String::new();
        json::write_value(body, &mut text);
        text == self.body || json::same(&text, &self.body)
    }

    /// Whether a message with this header has this body, and is signed just if this one is.
    pub fn is_equal(&self, body: &Value, is_signed: bool) -> bool {
        self.is_signed == is_signed && self.has_body(body)
    }

    /// Whether it is the content of the message of a boot or a restart.
    pub fn begins_node(&self) -> bool {
        self.header == Header::boot() || self.header.is_restarted()
    }

    /// Reads the content of an event or of a send.
    fn read(object: &str) -> Option<Self> {
        let json = Json::parse(object).ok()?;
        let Json::Array(tokens) = json.get("header")? else { return None };
        let tokens: Vec<&str> = tokens.iter().map(Json::as_str).collect::<Option<_>>()?;
        Some(Self {
            header: Header::new(tokens),
            body: member(object, "value")?.to_owned(),
            is_signed: json.get("signed") == Some(&Json::Bool(true)),
        })
    }
}

/// The text of a member of a JSON object.
fn member<'t>(object: &'t str, name: &str) -> Option<&'t str> {
    let members = json::members(object).ok()?;
    members.into_iter().find(|(other, _)| other == name).map(|(_, text)| text)
}

/// The number of steps of some advice that a run has taken and skipped.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Followed {
    /// The name of the file of the trace.
    pub name: String,
    /// The number of all its steps.
    pub steps: usize,
    /// The number of those that the run has taken.
    pub taken: usize,
    /// The numbers of those that were not possible, from 0.
    pub skipped: Vec<usize>,
    /// The number of its requests that no client of the configuration could have sent.
    pub added_requests: usize,
}

impl Followed {
    /// The counts before the first step.
    pub fn new(advice: &Advice) -> Self {
        Self {
            name: advice.name.clone(),
            steps: advice.steps.len(),
            taken: 0,
            skipped: Vec::new(),
            added_requests: advice.added_requests,
        }
    }

    /// The number of the first step that is neither taken nor skipped.
    pub fn next_step(&self) -> usize {
        self.taken + self.skipped.len()
    }

    /// Counts that step.
    pub fn count(&mut self, is_taken: bool) {
        if is_taken {
            self.taken += 1;
        } else {
            self.skipped.push(self.next_step());
        }
    }
}

impl Advice {
    /// Reads the trace with a name, for a deployment without liars.
    ///
    /// # Errors
    /// With the reason, if a step is incomplete, or the trace is that of another specification: it
    /// has other nodes, or most of its headers are unknown.
    pub fn read(name: &str, trace: &Written<'_>, deployment: &Deployment) -> Result<Self, String> {
        let mut reader = Reader { deployment, events: Vec::new(), arrived: BTreeMap::new() };
        let mut steps = Vec::new();
        for line in &trace.lines {
            let kind = reader.step(line);
            let kind = kind.map_err(|reason| format!("`{name}`: line {} {reason}", line.number))?;
            steps.push(AdvisedStep { time_ms: line.time_ms, kind });
        }
        for liar in &trace.liars {
            reader.node(liar.name()).map_err(|reason| format!("`{name}`: line 1 {reason}"))?;
        }
        reader.check_headers().map_err(|reason| format!("`{name}` {reason}"))?;
        for step in &mut steps {
            if let StepKind::Lose(message) | StepKind::Duplicate(message) = &mut step.kind
                && message.content.is_none()
            {
                message.content = reader.arrived.get(&message.number).cloned();
            }
        }
        Ok(Self {
            name: name.to_owned(),
            liars: trace.liars.clone(),
            posted: trace.posted.clone(),
            steps,
            added_requests: 0,
        })
    }

    /// Gives a deployment a client for each request of the trace that its own clients cannot send.
    /// The requests in the log of a real system are rarely those of a configuration.
    ///
    /// # Errors
    /// If a client of the configuration has a request that is no message.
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
            let client = Client { requests: vec![initial(posted)], times: Some(1), at: None };
            // The step of a request that is no message any more takes another one, or is skipped.
            let Ok(typed) = client.of_engine(&deployment.config, schema) else { continue };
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

/// The message of an engine for a request or a lie of a trace; `None` if the specification has no
/// such message, or its receiver is no honest node.
pub fn message<S: Schema>(posted: &Posted, config: &Config, schema: &S) -> Option<S::Msg> {
    let (to, msg) = config.recorded(schema, &[initial(posted)]).ok()?.pop()?;
    config.internal().any(|node| node == to).then_some(msg)
}

fn initial(posted: &Posted) -> Initial {
    let Posted { to, header, text, signed } = posted.clone();
    Initial { to, header, text, signed, line: 0 }
}

/// An event of a trace, with the contents of its message and of its sends.
struct Event {
    at: Loc,
    received: Content,
    sends: Vec<Content>,
}

/// The reader of the steps of one trace. Its errors go on from "line 7".
struct Reader<'a> {
    deployment: &'a Deployment,
    events: Vec<Event>,
    /// The contents of the messages from outside that have arrived, by their numbers.
    arrived: BTreeMap<u64, Content>,
}

/// The error for a line that lacks a member.
fn lacks(what: &str) -> String {
    format!("is not a step: it lacks {what}")
}

impl Reader<'_> {
    fn step(&mut self, line: &Line<'_>) -> Result<StepKind, String> {
        let json = &Json::parse(line.text).expect("the line was read as a step");
        Ok(match line.choice {
            Choice::Act(_, place) => {
                let (at, content) = self.event(line, json)?;
                StepKind::Act { at, place, content }
            }
            Choice::Deliver(_) if line.is_lie => {
                let (to, Content { header, is_signed, .. }) = self.event(line, json)?;
                let text = json.get("text").and_then(Json::as_str).expect("a lie has a text");
                let lie = Posted { to, header, text: text.to_owned(), signed: is_signed };
                StepKind::Lie(self.node_in(json, "liar")?, lie)
            }
            Choice::Deliver(number) => {
                let from = self.send(json)?.map(|(from, _)| from);
                let (to, content) = self.event(line, json)?;
                if from.is_none() {
                    self.arrived.insert(number, content.clone());
                }
                StepKind::Deliver(RecordedMessage { number, from, to, content: Some(content) })
            }
            Choice::Lose(number) => StepKind::Lose(self.in_flight(number, json)?),
            Choice::Duplicate(number) => StepKind::Duplicate(self.in_flight(number, json)?),
            Choice::Crash(loc) => StepKind::Crash(self.node(loc.name())?),
            Choice::Recover(loc, recovery) => StepKind::Recover(self.node(loc.name())?, recovery),
        })
    }

    /// Records an event, and returns its node and the content of its message.
    fn event(&mut self, line: &Line<'_>, json: &Json) -> Result<(Loc, Content), String> {
        let at = self.node_in(json, "loc")?;
        let received = Content::read(line.text).ok_or_else(|| lacks("a `header` or a `value`"))?;
        let sends = member(line.text, "sends").and_then(|sends| json::elements(sends).ok());
        let sends = sends.and_then(|sends| sends.into_iter().map(Content::read).collect());
        let sends = sends.ok_or_else(|| lacks("its `sends`"))?;
        self.events.push(Event { at, received: received.clone(), sends });
        Ok((at, received))
    }

    /// The message that a step loses or duplicates.
    fn in_flight(&self, number: u64, json: &Json) -> Result<RecordedMessage, String> {
        let (from, content) = self.send(json)?.unzip();
        Ok(RecordedMessage { number, from, to: self.node_in(json, "to")?, content })
    }

    /// The sender and the content of the message of a step; `None` if no event has sent it.
    fn send(&self, json: &Json) -> Result<Option<(Loc, Content)>, String> {
        let index = |name| usize::try_from(json.get(name)?.as_u64()?).ok();
        let Some(cause) = index("cause") else { return Ok(None) };
        let event = self.events.get(cause).ok_or_else(|| lacks("an earlier event as `cause`"))?;
        let content = index("send").and_then(|send| event.sends.get(send));
        Ok(Some((event.at, content.ok_or_else(|| lacks("a `send` of its cause"))?.clone())))
    }

    /// The node that a member of a step names.
    fn node_in(&self, json: &Json, member: &str) -> Result<Loc, String> {
        let name = json.get(member).and_then(Json::as_str);
        self.node(name.ok_or_else(|| lacks(&format!("its `{member}`")))?)
    }

    fn node(&self, name: &str) -> Result<Loc, String> {
        let config = &self.deployment.config;
        let node = config.internal().find(|node| node.name() == name);
        node.ok_or_else(|| format!("names `{name}`, which is not a node of `{}`", config.file))
    }

    /// Checks that the specification has at least half of the headers of the trace. A change of the
    /// text may remove or rename a few messages.
    fn check_headers(&self) -> Result<(), String> {
        let contents = self.events.iter().flat_map(|it| it.sends.iter().chain([&it.received]));
        let headers: BTreeSet<&Header> =
            contents.filter(|it| !it.begins_node()).map(|it| &it.header).collect();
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
            "is a trace of another specification: `{}` lacks its {messages} {}",
            self.deployment.name(),
            joined(&unknown)
        ))
    }
}
