//! The client end of the pipes, which requests steps from the remote program.

use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::marker;
use std::sync::{Arc, Mutex, PoisonError};

use crate::effects::Send;
use crate::schema::fingerprint;
use crate::wire::{Reader, WireError};
use crate::{
    Datum, Effects, Fault, FaultKind, Header, Loc, Process, Schema, SchemaError, Site, Sum, Tok,
    Value,
};

use super::{
    Installed, Numbered, Posted, Question, Stepped, decode_payload, fault_from_wire,
    offers_from_wire, read_frame, record_sends, send_from_wire, write_frame,
};

/// A connection to another program, whose processes this program steps.
#[derive(Clone)]
pub struct Remote(Arc<Mutex<Link>>);

/// The pipes to the remote program, and the state of the connection.
pub(super) struct Link {
    input: BufReader<Box<dyn Read + marker::Send>>,
    output: BufWriter<Box<dyn Write + marker::Send>>,
    /// The number of processes created so far, which is also the next process ID.
    installed: i64,
    /// The I/O error that has broken the connection, if any.
    failure: Option<io::Error>,
}

/// A process of another program.
pub struct RemoteProcess {
    pub(super) remote: Remote,
    loc: Loc,
    pub(super) number: i64,
    halted: bool,
    pub(super) offers: Result<Arc<[Send<Msg>]>, Fault>,
}

/// A message of another program.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Msg {
    /// The ID of the message in the remote program.
    pub(super) number: i64,
    header: Header,
    body: Value,
    authentic: bool,
    is_action: bool,
}

/// The schema of another program's messages.
#[derive(Clone)]
pub struct Messages {
    remote: Remote,
    boot: Msg,
    /// The headers of the actions with a range.
    ranges: Vec<Header>,
    /// The headers of the deadlines.
    deadlines: Vec<Header>,
}

impl Messages {
    /// Returns the schema with `ranges` as the headers of the actions whose wait is a range. The
    /// remote program does not report them.
    #[must_use]
    pub fn with_ranges(self, ranges: Vec<Header>) -> Self {
        Self { ranges, ..self }
    }

    /// Returns the schema with `deadlines` as the headers of the actions that are deadlines.
    #[must_use]
    pub fn with_deadlines(self, deadlines: Vec<Header>) -> Self {
        Self { deadlines, ..self }
    }
}

impl Link {
    /// Writes the request `question` to the output buffer, without waiting for a reply.
    fn send_request(&mut self, question: &Question) -> io::Result<()> {
        write_frame(&mut self.output, |out| question.encode(out))
    }

    /// Sends the request `question`, then waits for the reply and decodes it.
    pub(super) fn request_reply<T: Datum>(&mut self, question: &Question) -> io::Result<T> {
        self.send_request(question)?;
        self.output.flush()?;
        let ended = || io::Error::new(io::ErrorKind::UnexpectedEof, "it has ended");
        let answer = read_frame(&mut self.input)?.ok_or_else(ended)?;
        decode_payload(&answer, T::decode)
    }

    /// Allocates the ID of a process that is being installed or copied.
    fn allocate_process_id(&mut self) -> i64 {
        self.installed += 1;
        self.installed - 1
    }

    /// Records that the remote program has used the ID `number` for a stored process, so that it is
    /// not allocated again.
    pub(super) fn mark_id_used(&mut self, number: i64) {
        self.installed = self.installed.max(number + 1);
    }
}

impl Remote {
    /// Connects to the program that reads `questions` and writes `answers`, as
    /// [`serve`](super::serve) does.
    pub fn new(
        answers: impl Read + marker::Send + 'static,
        questions: impl Write + marker::Send + 'static,
    ) -> Self {
        Self(Arc::new(Mutex::new(Link {
            input: BufReader::new(Box::new(answers)),
            output: BufWriter::new(Box::new(questions)),
            installed: 0,
            failure: None,
        })))
    }

    /// Installs the process for `loc` in the remote program, and returns a handle to it. Returns
    /// `None` if the location has no process.
    ///
    /// # Errors
    /// If a run-time error occurs while the process is created.
    pub fn at(&self, loc: Loc) -> Result<Option<RemoteProcess>, Fault> {
        self.with_link(|link| {
            let installed: Installed = link.request_reply(&Question::Install(loc))?;
            Ok(match installed {
                Sum::Inl(process) => Ok(process.into_iter().next().map(|(halted, offers)| {
                    let number = link.allocate_process_id();
                    let offers = offers_from_wire(offers);
                    RemoteProcess { remote: self.clone(), loc, number, halted, offers }
                })),
                Sum::Inr(complaint) => Err(fault_from_wire(complaint)),
            })
        })?
    }

    /// Returns the schema of the remote program's messages.
    pub fn schema(&self) -> Messages {
        let header = Header::boot();
        let body = Value::Unit;
        let boot = Msg { number: 0, header, body, authentic: false, is_action: false };
        Messages { remote: self.clone(), boot, ranges: Vec::new(), deadlines: Vec::new() }
    }

    /// Returns the error that has broken the connection, if any. Every later request has returned a
    /// `Fault`.
    pub fn failure(&self) -> Option<String> {
        let link = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        link.failure.as_ref().map(ToString::to_string)
    }

    /// Locks the connection and runs `speak` on it. An I/O error breaks the connection: this call
    /// and all later calls then return a `Fault`.
    pub(super) fn with_link<T>(
        &self,
        speak: impl FnOnce(&mut Link) -> io::Result<T>,
    ) -> Result<T, Fault> {
        let mut link = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if link.failure.is_none() {
            match speak(&mut link) {
                Ok(answer) => return Ok(answer),
                Err(error) => link.failure = Some(error),
            }
        }
        let kind = FaultKind::Raised("the program of the process does not answer".to_owned());
        Err(Fault::new(kind, Site::UNKNOWN))
    }
}

impl Process for RemoteProcess {
    type Msg = Msg;

    fn step(&mut self, msg: Msg, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        let question = Question::Step(self.number, msg.number);
        let stepped: Stepped = self.remote.with_link(|link| link.request_reply(&question))?;
        match stepped {
            Sum::Inl((halted, sends, offers)) => {
                (self.halted, self.offers) = (halted, offers_from_wire(offers));
                record_sends(sends.into_iter().map(send_from_wire), fx);
                Ok(())
            }
            Sum::Inr(complaint) => Err(fault_from_wire(complaint)),
        }
    }

    fn offer(&self, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        record_sends(self.offers.clone()?.iter().cloned(), fx);
        Ok(())
    }

    fn halted(&self) -> bool {
        self.halted
    }

    fn state(&self) -> Vec<(String, Value)> {
        let question = Question::State(self.number);
        self.remote.with_link(|link| link.request_reply(&question)).unwrap_or_default()
    }
}

/// The copy is a separate process in the other program too.
impl Clone for RemoteProcess {
    fn clone(&self) -> Self {
        let copied = self.remote.with_link(|link| {
            link.send_request(&Question::Copy(self.number))?;
            Ok(link.allocate_process_id())
        });
        // If the connection is broken, the ID does not matter.
        let number = copied.unwrap_or(self.number);
        let remote = self.remote.clone();
        let offers = self.offers.clone();
        Self { remote, loc: self.loc, number, halted: self.halted, offers }
    }
}

impl Drop for RemoteProcess {
    fn drop(&mut self) {
        // If the connection is broken, there is nothing to drop.
        drop(self.remote.with_link(|link| link.send_request(&Question::Forget(self.number))));
    }
}

/// Processes are compared by their displayed state.
impl Ord for RemoteProcess {
    fn cmp(&self, other: &Self) -> Ordering {
        let these = (self.loc, self.halted, self.state());
        these.cmp(&(other.loc, other.halted, other.state()))
    }
}

impl PartialOrd for RemoteProcess {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for RemoteProcess {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl Eq for RemoteProcess {}

impl Hash for RemoteProcess {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.loc, self.halted, self.state()).hash(state);
    }
}

impl From<Numbered> for Msg {
    fn from((number, header, body, authentic, is_action): Numbered) -> Self {
        let header = Header::new(header.iter().map(Tok::as_str));
        Self { number, header, body, authentic, is_action }
    }
}

/// These messages use the encoding of the pipe, so they are incompatible with nodes.
impl Schema for Messages {
    type Msg = Msg;

    fn boot(&self) -> Msg {
        self.boot.clone()
    }

    fn header<'a>(&'a self, msg: &'a Msg) -> &'a Header {
        &msg.header
    }

    fn body(&self, msg: &Msg) -> Value {
        msg.body.clone()
    }

    fn is_action(&self, msg: &Msg) -> bool {
        msg.is_action
    }

    fn has_range(&self, msg: &Msg) -> bool {
        self.ranges.contains(&msg.header)
    }

    fn is_deadline(&self, msg: &Msg) -> bool {
        self.deadlines.contains(&msg.header)
    }

    fn authentic(&self, msg: &Msg) -> bool {
        msg.authentic
    }

    fn mark(&self, msg: Msg, authentic: bool) -> Msg {
        // The remote program assigns message IDs, so a message with a changed flag has to be
        // created there.
        if msg.authentic == authentic {
            msg
        } else {
            self.create_remote_message(&msg.header, &msg.body, authentic).unwrap_or(msg)
        }
    }

    fn message(&self, header: &Header, body: &Value) -> Result<Msg, SchemaError> {
        self.create_remote_message(header, body, false)
    }

    fn encode(&self, msg: &Msg, out: &mut Vec<u8>) {
        let Msg { number, header, body, authentic, is_action } = msg.clone();
        (number, header.tokens().to_vec(), body, authentic, is_action).encode(out);
    }

    fn decode(&self, input: &mut Reader<'_>) -> Result<Msg, WireError> {
        Numbered::decode(input).map(Msg::from)
    }

    fn fingerprint(&self) -> u128 {
        fingerprint([(&Header::new(["evc", "messages of another program"]), "")])
    }
}

impl Messages {
    /// Creates a message with `header` and `body` in the remote program, which checks the type of
    /// the body.
    fn create_remote_message(
        &self,
        header: &Header,
        body: &Value,
        signed: bool,
    ) -> Result<Msg, SchemaError> {
        let question = Question::Post(header.tokens().to_vec(), body.clone(), signed);
        let expected = match self.remote.with_link(|link| link.request_reply::<Posted>(&question)) {
            Ok(Sum::Inl(numbered)) => return Ok(Msg::from(numbered)),
            Ok(Sum::Inr(expected)) => expected,
            // The connection is broken. `Remote::failure` reports that separately.
            Err(_) => Vec::new(),
        };
        let header = header.clone();
        Err(match expected.into_iter().next() {
            Some(expected) => SchemaError::BodyType { header, expected },
            None => SchemaError::UnknownHeader(header),
        })
    }
}
