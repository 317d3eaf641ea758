//! Joins the trace files of several programs into the trace of one run.
//!
//! The events of a node stay in order, and an event follows the event that sent its message;
//! otherwise the clocks of the programs decide. The joined trace has the numbers that a simulation
//! would assign, so that the simulator can replay it and check every node against the
//! specification.

#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use super::{HONEST_VERSION, Origin, Sent, VERSION};
use crate::header::Header;
use crate::json::{self, Json};
use crate::loc::Loc;
use crate::trace::read::{is_signed, parse_header};
use crate::trace::write::{write_cause, write_head, write_number_field, write_step_and_time};
use crate::trace::{
    Cause, End, Happening, Incident, Posted, Recovery, Summary, write_incident, write_summary,
};

/// The configuration with which the nodes were started.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deployment {
    /// The locations of the nodes, in the order of the configuration.
    pub nodes: Vec<Loc>,
    /// Whether nodes begin with a boot message.
    pub boot: bool,
    /// The destination of each initial message, in order.
    pub initial: Vec<Loc>,
}

/// Why files cannot be joined. Lines are counted from 1.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JoinError {
    /// A file does not start like the trace of a node.
    NotLive(String),
    /// A file has an unknown version.
    Version(String, u64),
    /// A line of a file is invalid. Contains the file name, the line number and a description of
    /// what is missing.
    Line(String, usize, &'static str),
    /// A node has received messages from another node whose file is missing.
    Absent {
        /// The receiving node.
        at: Loc,
        /// The sending node, whose file is missing.
        from: Loc,
    },
    /// A message was received before it was sent, so a file has been changed.
    Tangled,
}

impl fmt::Display for JoinError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotLive(file) => {
                write!(f, "`{file}` is not a trace that a node wrote with `--trace`")
            }
            Self::Version(file, version) => {
                write!(
                    f,
                    "`{file}` has version {version}, but this program reads versions up to {VERSION}"
                )
            }
            Self::Line(file, line, wanted) => {
                write!(
                    f,
                    "`{file}`: line {line} is not a line of a node's trace: it lacks {wanted}"
                )
            }
            Self::Absent { at, from } => write!(
                f,
                "`{at}` has received messages of `{from}`, whose trace is missing: name the files \
                 of all programs that ran nodes"
            ),
            Self::Tangled => f.write_str("a message was received before it was sent"),
        }
    }
}

impl std::error::Error for JoinError {}

/// One incarnation of a node: everything that it did between a start and the next crash or stop.
struct Life<'t> {
    at: Loc,
    run: u64,
    begin_ms: u64,
    /// Whether the process failed when it computed the actions of its first state.
    is_faulty: bool,
    /// Whether the node is Byzantine. A joined trace contains the messages of such a node, but not
    /// its events.
    lies: bool,
    events: Vec<Event<'t>>,
    /// The sends to each node, in the order in which they were transmitted.
    links: BTreeMap<Loc, Vec<Sent>>,
}

struct Event<'t> {
    time_ms: u64,
    origin: Origin,
    /// The message, if no other file contains it.
    message: Option<Posted>,
    /// The JSON fields that end the event's line in a trace, each with its unparsed value.
    outcome: Vec<(&'static str, Cow<'t, str>)>,
    sends: Vec<Send>,
    /// The number of run-time errors in the event and in the subsequent computation of the offered
    /// actions.
    faults: u64,
}

/// One send of an event.
struct Send {
    /// The destination; `None` if it is not a node.
    to: Option<Loc>,
    external: bool,
    lost: bool,
    /// The body of a Byzantine message, as an evml expression.
    text: Option<String>,
}

/// Where the message of an event comes from.
#[derive(Clone, Copy)]
enum Source {
    /// The boot message of the node.
    Boot,
    /// A message that was in flight from the start, with its ID.
    Posted(u64),
    /// An action, with its index among the offered actions.
    Action(usize),
    /// A send of the incarnation with this index.
    Sent(usize, Sent),
    /// The sender's file ends before the send.
    Unrecorded,
}

/// The result of joining the trace files of several programs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Joined {
    /// The joined trace, as JSON Lines.
    pub trace: String,
    /// The number of events that are omitted because their message is missing from the sender's
    /// file. That happens if the file was read while the sender was running, or could not be
    /// written completely.
    pub left_out: u64,
}

/// Merges the trace `files` of real nodes, given as pairs of a name and a content, into one trace
/// that the simulator can replay.
///
/// # Errors
/// If a file is invalid or missing.
pub fn join(files: &[(&str, &str)], deployment: &Deployment) -> Result<Joined, JoinError> {
    let mut lives = Vec::new();
    let mut runs = BTreeSet::new();
    for (file, text) in files {
        File { name: file, deployment }.read_incarnations(text, &mut runs, &mut lives)?;
    }
    // Sorting is stable, so equal entries stay in the order of the files.
    lives.sort_by_key(|life| (life.at, life.begin_ms));
    let liars: Vec<Loc> =
        deployment.nodes.iter().copied().filter(|at| is_byzantine(&lives, *at)).collect();
    for life in &mut lives {
        life.apply_byzantine_nodes(&liars);
    }
    let deployment = &deployment.without_nodes(&liars);
    let (sources, posted) = find_message_sources(&lives, &runs, deployment)?;
    mark_lost_messages(&mut lives, &sources);
    let mut joiner = Joiner::new(deployment, &lives, &sources, &liars, &posted);
    while joiner.join_next_step()? {}
    let honest = lives.iter().filter(|life| !life.lies);
    let events: usize = honest.map(|life| life.events.len()).sum();
    let left_out = events as u64 - joiner.summary.events;
    Ok(Joined { trace: joiner.finish(), left_out })
}

/// Returns whether the node `at` is Byzantine in any of its incarnations.
fn is_byzantine(lives: &[Life<'_>], at: Loc) -> bool {
    lives.iter().any(|life| life.at == at && life.lies)
}

impl Deployment {
    /// Returns the deployment without the Byzantine nodes `liars`, which are then treated as
    /// external locations.
    fn without_nodes(&self, liars: &[Loc]) -> Self {
        let others = |all: &[Loc]| all.iter().copied().filter(|at| !liars.contains(at)).collect();
        Self { nodes: others(&self.nodes), boot: self.boot, initial: others(&self.initial) }
    }
}

/// Returns whether `line` is the line with which a program begins its trace file.
pub fn is_start(line: &str) -> bool {
    Json::parse(line).is_ok_and(|json| json.get("live").is_some())
}

/// A file that is being read.
struct File<'f> {
    name: &'f str,
    deployment: &'f Deployment,
}

impl File<'_> {
    /// Creates the error for the line `number` of this file, which lacks `wanted`.
    fn line_error(&self, number: usize, wanted: &'static str) -> JoinError {
        JoinError::Line(self.name.to_owned(), number, wanted)
    }

    /// Parses the file's `text`. Adds the incarnations of its nodes to `lives`, and the run numbers
    /// of its programs to `runs`.
    fn read_incarnations<'t>(
        &self,
        text: &'t str,
        runs: &mut BTreeSet<u64>,
        lives: &mut Vec<Life<'t>>,
    ) -> Result<(), JoinError> {
        let numbered = text.lines().enumerate().map(|(index, line)| (index + 1, line));
        let mut lines = numbered.filter(|(_, line)| !line.trim().is_empty()).peekable();
        // These hold the run number and start time of the current program, and the indices of its
        // nodes in `lives`.
        let mut program = None;
        let mut indices = BTreeMap::new();
        while let Some((number, text)) = lines.next() {
            let Ok(json) = Json::parse(text) else {
                // A killed program may have left an incomplete line.
                match lines.peek() {
                    None if program.is_some() => continue,
                    Some((_, next)) if is_start(next) => continue,
                    _ => return Err(self.line_error(number, "the form of JSON")),
                }
            };
            if let Some(head) = json.get("live") {
                let member = |name| head.get(name).and_then(Json::as_u64);
                match member("version") {
                    Some(HONEST_VERSION..=VERSION) => {}
                    Some(version) => return Err(JoinError::Version(self.name.into(), version)),
                    None => return Err(self.line_error(number, "a `version`")),
                }
                program = member("run").zip(member("time"));
                runs.extend(program.map(|(run, _)| run));
                indices.clear();
                continue;
            }
            let (run, begin_ms) = program.ok_or(JoinError::NotLive(self.name.to_owned()))?;
            let at = json.get("loc").and_then(Json::as_str).and_then(Loc::lookup);
            let at = at.filter(|at| self.deployment.nodes.contains(at));
            let at = at.ok_or(self.line_error(number, "the name of a node"))?;
            let index = *indices.entry(at).or_insert_with(|| {
                let events = Vec::new();
                let links = BTreeMap::new();
                let is_faulty = false;
                let lies = false;
                lives.push(Life { at, run, begin_ms, is_faulty, lies, events, links });
                lives.len() - 1
            });
            let life = lives.get_mut(index).expect("it was there a moment ago");
            self.add_line(life, number, text, &json)?;
        }
        program.map(|_| ()).ok_or(JoinError::NotLive(self.name.to_owned()))
    }

    /// Adds one line of the file, which is an event, a departure, a loss or an error, to the
    /// incarnation `life` of its node.
    fn add_line<'t>(
        &self,
        life: &mut Life<'t>,
        number: usize,
        text: &'t str,
        json: &Json,
    ) -> Result<(), JoinError> {
        let member = |name| json.get(name).and_then(Json::as_u64);
        let sent = |name| {
            let event = member(name)?;
            Some(Sent { event, send: usize::try_from(member("send")?).ok()? })
        };
        if let Some(sent) = sent("departed") {
            if let Some(to) = life.send_mut(sent).and_then(|send| send.to) {
                life.links.entry(to).or_default().push(sent);
            }
            return Ok(());
        }
        if let Some(sent) = sent("lost") {
            let Some(send) = life.send_mut(sent) else { return Ok(()) };
            send.lost = true;
            // The message was not transmitted, so it takes no sequence number on its link.
            if let Some(left) = send.to.and_then(|to| life.links.get_mut(&to))
                && let Some(index) = left.iter().rposition(|other| *other == sent)
            {
                left.remove(index);
            }
            return Ok(());
        }
        if json.get("header").is_none() && json.get("offering").is_some() {
            life.is_faulty = true;
            return Ok(());
        }
        let time_ms = member("time").ok_or(self.line_error(number, "the `time`"))?;
        let origin =
            parse_origin(json).ok_or(self.line_error(number, "the origin of the message"))?;
        let outcome = parse_outcome_fields(text).ok_or(self.line_error(number, "a `header`"))?;
        let Some(Json::Array(sends)) = json.get("sends") else {
            return Err(self.line_error(number, "the `sends`"));
        };
        let texts = match json.get("lies") {
            Some(Json::Array(texts)) => texts.iter().map(Json::as_str).collect(),
            Some(_) => return Err(self.line_error(number, "the bodies of its `lies`")),
            None => Vec::new(),
        };
        life.lies |= json.get("lies").is_some();
        let event = life.events.len() as u64;
        let mut sent = Vec::new();
        for (send, json) in sends.iter().enumerate() {
            let name = json.get("to").and_then(Json::as_str);
            let to = name.and_then(Loc::lookup).filter(|to| self.deployment.nodes.contains(to));
            if let Some(to) = to
                && json.get("delay").and_then(Json::as_u64) == Some(0)
            {
                life.links.entry(to).or_default().push(Sent { event, send });
            }
            let text = texts.get(send).copied().flatten().map(str::to_owned);
            sent.push(Send { to, external: json.get("external").is_some(), lost: false, text });
        }
        let text = json.get("text").and_then(Json::as_str).map(str::to_owned);
        let to = life.at;
        let signed = is_signed(json);
        let posted = |(header, text)| Posted { to, header, text, signed };
        life.events.push(Event {
            time_ms: life.begin_ms + time_ms,
            origin,
            message: parse_header(json).zip(text).map(posted),
            outcome,
            sends: sent,
            faults: ["fault", "offering"].iter().filter(|name| json.get(name).is_some()).count()
                as u64,
        });
        Ok(())
    }
}

/// Extracts from the event line `text` the JSON fields that follow the cause, in their standard
/// order. Another program may have reordered the fields.
fn parse_outcome_fields(text: &str) -> Option<Vec<(&'static str, Cow<'_, str>)>> {
    let members = json::members(text).ok()?;
    let member = |wanted| Some((wanted, Cow::Borrowed(*members.get(wanted)?)));
    member("header")?;
    let parts = ["header", "value", "signed", "sends", "halted", "fault", "offering"];
    Some(parts.into_iter().filter_map(member).collect())
}

/// Reads the origin of the received message from the line of an event.
fn parse_origin(json: &Json) -> Option<Origin> {
    if let Some(place) = json.get("action") {
        return Some(Origin::Action(usize::try_from(place.as_u64()?).ok()?));
    }
    if *json.get("from")? == Json::Null {
        return Some(Origin::Start);
    }
    let from = Loc::lookup(json.get("from")?.as_str()?)?;
    let member = |name| json.get(name).and_then(Json::as_u64);
    Some(match member("run").zip(member("number")) {
        Some((run, number)) => Origin::Node { from, run, number },
        None => Origin::Client(from),
    })
}

impl Life<'_> {
    fn send_mut(&mut self, sent: Sent) -> Option<&mut Send> {
        self.events.get_mut(usize::try_from(sent.event).ok()?)?.sends.get_mut(sent.send)
    }

    /// Marks this incarnation as Byzantine if its node is in `liars`. Otherwise marks its sends to
    /// Byzantine nodes as external outputs.
    fn apply_byzantine_nodes(&mut self, liars: &[Loc]) {
        self.lies = liars.contains(&self.at);
        if self.lies || liars.is_empty() {
            return;
        }
        for event in &mut self.events {
            let is_to_liar = |send: &Send| send.to.is_some_and(|to| liars.contains(&to));
            if !event.sends.iter().any(is_to_liar) {
                continue;
            }
            let parts = event.outcome.iter_mut().filter(|(name, _)| *name == "sends");
            for (_, text) in parts {
                let written = json::elements(text).expect("the line was read as JSON");
                let marked = written.into_iter().zip(&event.sends).map(|(written, send)| {
                    match written.strip_suffix('}') {
                        Some(members) if is_to_liar(send) => {
                            format!("{members},\"external\":true}}")
                        }
                        _ => written.to_owned(),
                    }
                });
                *text = Cow::Owned(format!("[{}]", marked.collect::<Vec<_>>().join(",")));
            }
            for send in event.sends.iter_mut().filter(|send| is_to_liar(send)) {
                (send.to, send.external) = (None, true);
            }
        }
    }

    /// Returns the recorded body of the Byzantine message `sent`.
    fn byzantine_body(&self, sent: Sent) -> Option<&str> {
        let event = self.events.get(usize::try_from(sent.event).ok()?)?;
        event.sends.get(sent.send)?.text.as_deref()
    }
}

/// Finds the source of the message of every event, for each incarnation. Also returns the messages
/// that must be posted besides the initial messages.
fn find_message_sources(
    lives: &[Life<'_>],
    runs: &BTreeSet<u64>,
    deployment: &Deployment,
) -> Result<(Vec<Vec<Source>>, Vec<Posted>), JoinError> {
    let index: BTreeMap<_, _> =
        lives.iter().enumerate().map(|(index, life)| ((life.at, life.run), index)).collect();
    let boots = if deployment.boot { deployment.nodes.len() as u64 } else { 0 };
    let mut initial: Vec<_> = (boots..).zip(deployment.initial.iter().copied()).collect();
    let mut all = Vec::new();
    let mut posted = Vec::new();
    for (number_of_life, life) in lives.iter().enumerate() {
        let is_first = number_of_life == 0
            || lives.get(number_of_life - 1).is_none_or(|before| before.at != life.at);
        let mut sources = Vec::new();
        for (number_of_event, event) in life.events.iter().enumerate() {
            if let Origin::Node { from, run, number } = event.origin {
                if !runs.contains(&run) {
                    return Err(JoinError::Absent { at: life.at, from });
                }
                let source = index.get(&(from, run)).and_then(|index| {
                    let sender = lives.get(*index)?;
                    let sent = *sender.links.get(&life.at)?.get(usize::try_from(number).ok()?)?;
                    // A node may have become Byzantine only after a restart, so its earlier sends
                    // have no recorded bodies.
                    let is_known = !sender.lies || sender.byzantine_body(sent).is_some();
                    is_known.then_some(Source::Sent(*index, sent))
                });
                sources.push(source.unwrap_or(Source::Unrecorded));
                continue;
            }
            if let Origin::Action(place) = event.origin {
                sources.push(Source::Action(place));
                continue;
            }
            if life.lies || deployment.boot && number_of_event == 0 {
                sources.push(Source::Boot);
                continue;
            }
            let known = if is_first && event.origin == Origin::Start {
                initial.iter().position(|(_, to)| *to == life.at)
            } else {
                None
            };
            sources.push(Source::Posted(match known {
                Some(known) => initial.remove(known).0,
                None => {
                    let boot = || {
                        let header = Header::boot();
                        let text = "()".into();
                        Posted { to: life.at, header, text, signed: false }
                    };
                    posted.push(event.message.clone().unwrap_or_else(boot));
                    boots + (deployment.initial.len() + posted.len() - 1) as u64
                }
            }));
        }
        all.push(sources);
    }
    Ok((all, posted))
}

/// Records a message as lost if it was not received but a later message on the same link was.
fn mark_lost_messages(lives: &mut [Life<'_>], sources: &[Vec<Source>]) {
    let mut received: BTreeMap<(usize, Loc), BTreeSet<Sent>> = BTreeMap::new();
    for (life, sources) in lives.iter().zip(sources) {
        for source in sources {
            if let Source::Sent(sender, sent) = source {
                received.entry((*sender, life.at)).or_default().insert(*sent);
            }
        }
    }
    for ((sender, to), received) in received {
        let Some(life) = lives.get_mut(sender).filter(|life| life.at != to) else { continue };
        let left = life.links.get(&to).cloned().unwrap_or_default();
        let last = left.iter().rposition(|sent| received.contains(sent)).unwrap_or_default();
        for sent in left.into_iter().take(last).filter(|sent| !received.contains(sent)) {
            life.send_mut(sent).into_iter().for_each(|send| send.lost = true);
        }
    }
}

/// The message that an event receives, as the joined trace identifies it.
#[derive(Clone, Copy)]
struct Receipt<'j> {
    /// The ID of the message.
    message: u64,
    /// The send that produced the message.
    cause: Option<Cause>,
    /// If the message is an action, its index among the actions that the process offered.
    action: Option<usize>,
    /// If the message is Byzantine, its sender and its body.
    lie: Option<(Loc, &'j str)>,
}

/// The next step of a node.
#[derive(Clone, Copy)]
enum Next<'j> {
    /// The receipt of a message, or an action.
    Event(Receipt<'j>),
    /// The receipt of a message whose send has not been joined yet, or is not recorded.
    Waiting,
    Crash,
    Recovery,
}

/// A cursor over the incarnations of one node, which marks how much has been joined.
struct Told {
    at: Loc,
    /// The index of the current incarnation. `end` is the index after the node's last incarnation.
    life: usize,
    end: usize,
    /// The number of events of the current incarnation that have been joined.
    events: usize,
    crashed: bool,
    /// The ID of the node's boot message.
    boot: u64,
}

/// The state of a merge that interleaves the events of all nodes and writes the joined trace.
struct Joiner<'j, 't> {
    deployment: &'j Deployment,
    lives: &'j [Life<'t>],
    sources: &'j [Vec<Source>],
    told: Vec<Told>,
    /// For each incarnation and each of its joined events, the event's number and the IDs of the
    /// messages that it sent.
    numbers: Vec<Vec<(u64, Vec<u64>)>>,
    /// The next unused message ID.
    message: u64,
    step: u64,
    begin_ms: u64,
    time_ms: u64,
    summary: Summary,
    out: String,
}

impl<'j, 't> Joiner<'j, 't> {
    fn new(
        deployment: &'j Deployment,
        lives: &'j [Life<'t>],
        sources: &'j [Vec<Source>],
        liars: &[Loc],
        posted: &[Posted],
    ) -> Self {
        let mut told: Vec<Told> = Vec::new();
        for (index, life) in lives.iter().enumerate() {
            match told.last_mut().filter(|told| told.at == life.at) {
                Some(told) => told.end = index + 1,
                None => {
                    let boot = deployment.nodes.iter().position(|node| *node == life.at);
                    let boot = boot.unwrap_or_default() as u64;
                    let end = index + 1;
                    let at = life.at;
                    let life = index;
                    told.push(Told { at, life, end, events: 0, crashed: false, boot });
                }
            }
        }
        let starts = told.iter().filter_map(|told| lives.get(told.life));
        let faults = starts.filter(|life| life.is_faulty && !life.lies).count() as u64;
        let boots = if deployment.boot { deployment.nodes.len() } else { 0 };
        let mut out = String::new();
        let acts = |event: &Event<'_>| {
            let is_fault = event.outcome.iter().any(|(name, _)| *name == "offering");
            is_fault || matches!(event.origin, Origin::Action(_))
        };
        let honest = lives.iter().filter(|life| !life.lies);
        write_head(
            liars,
            posted,
            honest.flat_map(|life| &life.events).any(acts),
            End::Unstated,
            &mut out,
        );
        Self {
            deployment,
            lives,
            sources,
            told,
            numbers: lives.iter().map(|_| Vec::new()).collect(),
            message: (boots + deployment.initial.len() + posted.len()) as u64,
            step: 0,
            begin_ms: lives.iter().map(|life| life.begin_ms).min().unwrap_or_default(),
            time_ms: 0,
            summary: Summary { faults, ..Summary::default() },
            out,
        }
    }

    /// Returns the time and the kind of the next step of the node with the cursor `told`, or `None`
    /// if it has no more steps.
    fn peek_next_step(&self, told: &Told) -> Option<(u64, Next<'j>)> {
        let life = self.lives.get(told.life)?;
        if let Some(event) = life.events.get(told.events) {
            let next = self.next_receipt(told).map_or(Next::Waiting, Next::Event);
            return Some((event.time_ms, next));
        }
        if told.life + 1 >= told.end {
            return None;
        }
        let after = self.lives.get(told.life + 1)?;
        let last_ms = life.events.last().map_or(life.begin_ms, |event| event.time_ms);
        Some(if told.crashed { (after.begin_ms, Next::Recovery) } else { (last_ms, Next::Crash) })
    }

    /// Identifies the message of the next event at the cursor `told`. Returns `None` if its send
    /// has not been joined.
    fn next_receipt(&self, told: &Told) -> Option<Receipt<'j>> {
        let from_outside = |message| Receipt { message, cause: None, action: None, lie: None };
        Some(match self.sources.get(told.life)?.get(told.events)? {
            Source::Boot => from_outside(told.boot),
            Source::Posted(message) => from_outside(*message),
            // An action receives its message ID when it happens.
            Source::Action(place) => Receipt { action: Some(*place), ..from_outside(self.message) },
            Source::Sent(life, Sent { event, send }) => {
                let told = self.numbers.get(*life)?.get(usize::try_from(*event).ok()?);
                let sender = self.lives.get(*life)?;
                if sender.lies && told.is_some() {
                    let text = sender.byzantine_body(Sent { event: *event, send: *send })?;
                    let lie = Some((sender.at, text));
                    return Some(Receipt { lie, ..from_outside(self.message) });
                }
                let (event, messages) = told?;
                let cause = Some(Cause { event: *event, send: *send });
                Receipt { cause, ..from_outside(*messages.get(*send)?) }
            }
            Source::Unrecorded => return None,
        })
    }

    /// Joins the earliest step that is ready. Returns false if no more steps can be joined.
    fn join_next_step(&mut self) -> Result<bool, JoinError> {
        let mut first: Option<(u64, usize, Next<'j>)> = None;
        let mut is_end = true;
        for (index, told) in self.told.iter().enumerate() {
            let Some((time_ms, next)) = self.peek_next_step(told) else { continue };
            is_end = false;
            let is_ready = !matches!(next, Next::Waiting);
            if is_ready && first.is_none_or(|(earliest, ..)| time_ms < earliest) {
                first = Some((time_ms, index, next));
            }
        }
        let Some((time_ms, index, next)) = first else {
            // Events after a message without a recorded send cannot be joined.
            let is_cut = self.sources.iter().flatten().any(|s| matches!(s, Source::Unrecorded));
            return if is_end || is_cut { Ok(false) } else { Err(JoinError::Tangled) };
        };
        self.time_ms = self.time_ms.max(time_ms.saturating_sub(self.begin_ms));
        let told = self.told.get_mut(index).expect("it was found there");
        let lies = self.lives.get(told.life).is_some_and(|life| life.lies);
        match next {
            // An event of a Byzantine node is not a step of the trace, but a step may have to wait
            // for it.
            Next::Event(_) if lies => {
                told.events += 1;
                let numbers = self.numbers.get_mut(told.life).expect("it is one of the lives");
                numbers.push((0, Vec::new()));
            }
            Next::Crash if lies => told.crashed = true,
            Next::Recovery if lies => {
                (told.crashed, told.life, told.events) = (false, told.life + 1, 0);
            }
            Next::Event(receipt) => {
                let life = told.life;
                let event = told.events;
                told.events += 1;
                self.emit_event(life, event, receipt);
            }
            Next::Waiting => {}
            Next::Crash => {
                told.crashed = true;
                let happening = Happening::Crashed(told.at);
                self.summary.crashed += 1;
                self.emit_incident(happening);
            }
            Next::Recovery => {
                (told.crashed, told.life, told.events) = (false, told.life + 1, 0);
                let is_faulty = self.lives.get(told.life).is_some_and(|life| life.is_faulty);
                self.summary.faults += u64::from(is_faulty);
                if self.deployment.boot {
                    told.boot = self.message;
                    self.message += 1;
                }
                let happening = Happening::Recovered(told.at, Recovery::Fresh);
                self.summary.recovered += 1;
                self.emit_incident(happening);
            }
        }
        Ok(true)
    }

    /// Writes `happening` as the next step of the joined trace.
    fn emit_incident(&mut self, happening: Happening) {
        let incident = Incident { step: self.step, time_ms: self.time_ms, happening };
        write_incident(&incident, &mut self.out);
        self.out.push('\n');
        self.step += 1;
    }

    /// Writes the event `index` of the incarnation `life` as the next step, assigns IDs to its
    /// messages, and writes their losses.
    fn emit_event(&mut self, life: usize, index: usize, receipt: Receipt<'_>) {
        let lives = self.lives;
        let found = lives.get(life).and_then(|life| Some((life.at, life.events.get(index)?)));
        let (at, event) = found.expect("the event is the next of its life");
        let number = self.summary.events;
        write_step_and_time(self.step, self.time_ms, &mut self.out);
        write_number_field("event", number, &mut self.out);
        self.out.push_str(",\"loc\":");
        json::write_str(at.name(), &mut self.out);
        write_number_field("message", receipt.message, &mut self.out);
        write_cause(receipt.cause, &mut self.out);
        if let Some(place) = receipt.action {
            write_number_field("action", place as u64, &mut self.out);
            self.message += 1;
        }
        if let Some((liar, text)) = receipt.lie {
            self.out.push_str(",\"liar\":");
            json::write_str(liar.name(), &mut self.out);
            self.out.push_str(",\"text\":");
            json::write_str(text, &mut self.out);
            self.message += 1;
        }
        for (name, value) in &event.outcome {
            self.out.push_str(&format!(",\"{name}\":{value}"));
        }
        self.out.push_str("}\n");
        self.step += 1;
        self.summary.events += 1;
        self.summary.faults += event.faults;
        let mut messages = Vec::new();
        let mut lost = Vec::new();
        for (index, send) in event.sends.iter().enumerate() {
            messages.push(self.message);
            self.summary.outputs += u64::from(send.external);
            if let Some(to) = send.to {
                let cause = Some(Cause { event: number, send: index });
                let loss = Happening::Lost { message: self.message, to, cause };
                lost.extend(send.lost.then_some(loss));
                self.message += 1;
            }
        }
        self.numbers.get_mut(life).expect("it is one of the lives").push((number, messages));
        self.summary.lost += lost.len() as u64;
        for loss in lost {
            self.emit_incident(loss);
        }
    }

    /// Appends the totals, and returns the joined trace.
    fn finish(mut self) -> String {
        let Summary { events, lost, .. } = self.summary;
        self.summary.pending = self.message - events - lost;
        write_summary(self.summary, &mut self.out);
        self.out.push('\n');
        self.out
    }
}
