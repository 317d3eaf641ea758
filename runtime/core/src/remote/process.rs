//! The end of the pipes that asks the other program to step its processes.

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
    Installed, Numbered, Posted, Question, Stepped, decoded, fault, offered, read, record, sent,
    write,
};

/// A program whose processes are stepped from here.
#[derive(Clone)]
pub struct Remote(Arc<Mutex<Link>>);

pub(super) struct Link {
    input: BufReader<Box<dyn Read + marker::Send>>,
    output: BufWriter<Box<dyn Write + marker::Send>>,
    /// How many processes there have been.
    installed: i64,
    /// Why the program can no longer be asked.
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
    /// Its number there.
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
    /// The same schema, in which the actions with these headers have a range. The other program
    /// does not say that.
    #[must_use]
    pub fn with_ranges(self, ranges: Vec<Header>) -> Self {
        Self { ranges, ..self }
    }

    /// The same schema, in which the actions with these headers are deadlines.
    #[must_use]
    pub fn with_deadlines(self, deadlines: Vec<Header>) -> Self {
        Self { deadlines, ..self }
    }
}

impl Link {
    fn tell(&mut self, question: &Question) -> io::Result<()> {
        write(&mut self.output, |out| question.encode(out))
    }

    pub(super) fn ask<T: Datum>(&mut self, question: &Question) -> io::Result<T> {
        self.tell(question)?;
        self.output.flush()?;
        let ended = || io::Error::new(io::ErrorKind::UnexpectedEof, "it has ended");
        let answer = read(&mut self.input)?.ok_or_else(ended)?;
        decoded(&answer, T::decode)
    }

    /// The number of the process that is being installed or copied.
    fn number(&mut self) -> i64 {
        self.installed += 1;
        self.installed - 1
    }

    /// Notes the number of a stored process, which may be new.
    pub(super) fn kept(&mut self, number: i64) {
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

    /// The process for a location, if any.
    ///
    /// # Errors
    /// A fault while the process is computed.
    pub fn at(&self, loc: Loc) -> Result<Option<RemoteProcess>, Fault> {
        self.speak(|link| {
            let installed: Installed = link.ask(&Question::Install(loc))?;
            Ok(match installed {
                Sum::Inl(process) => Ok(process.into_iter().next().map(|(halted, offers)| {
                    let number = link.number();
                    let offers = offered(offers);
                    RemoteProcess { remote: self.clone(), loc, number, halted, offers }
                })),
                Sum::Inr(complaint) => Err(fault(complaint)),
            })
        })?
    }

    /// The schema of its messages.
    pub fn schema(&self) -> Messages {
        let header = Header::boot();
        let body = Value::Unit;
        let boot = Msg { number: 0, header, body, authentic: false, is_action: false };
        Messages { remote: self.clone(), boot, ranges: Vec::new(), deadlines: Vec::new() }
    }

    /// Why the program can no longer be asked, if that has happened. All later questions have
    /// resulted in faults.
    pub fn failure(&self) -> Option<String> {
        let link = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        link.failure.as_ref().map(ToString::to_string)
    }

    /// Communicates with the program, unless that has failed before.
    pub(super) fn speak<T>(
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
        let stepped: Stepped = self.remote.speak(|link| link.ask(&question))?;
        match stepped {
            Sum::Inl((halted, sends, offers)) => {
                (self.halted, self.offers) = (halted, offered(offers));
                record(sends.into_iter().map(sent), fx);
                Ok(())
            }
            Sum::Inr(complaint) => Err(fault(complaint)),
        }
    }

    fn offer(&self, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        record(self.offers.clone()?.iter().cloned(), fx);
        Ok(())
    }

    fn halted(&self) -> bool {
        self.halted
    }

    fn state(&self) -> Vec<(String, Value)> {
        let question = Question::State(self.number);
        self.remote.speak(|link| link.ask(&question)).unwrap_or_default()
    }
}

/// The copy is a separate process in the other program too.
impl Clone for RemoteProcess {
    fn clone(&self) -> Self {
        let copied = self.remote.speak(|link| {
            link.tell(&Question::Copy(self.number))?;
            Ok(link.number())
        });
        // After a failure, the number does not matter.
        let number = copied.unwrap_or(self.number);
        let remote = self.remote.clone();
        let offers = self.offers.clone();
        Self { remote, loc: self.loc, number, halted: self.halted, offers }
    }
}

impl Drop for RemoteProcess {
    fn drop(&mut self) {
        // After a failure, there is nothing to drop.
        drop(self.remote.speak(|link| link.tell(&Question::Forget(self.number))));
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
        // The other program assigns the numbers of messages.
        match msg.authentic == authentic {
            true => msg,
            false => self.post(&msg.header, &msg.body, authentic).unwrap_or(msg),
        }
    }

    fn message(&self, header: &Header, body: &Value) -> Result<Msg, SchemaError> {
        self.post(header, body, false)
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
    fn post(&self, header: &Header, body: &Value, signed: bool) -> Result<Msg, SchemaError> {
        let question = Question::Post(header.tokens().to_vec(), body.clone(), signed);
        let expected = match self.remote.speak(|link| link.ask::<Posted>(&question)) {
            Ok(Sum::Inl(numbered)) => return Ok(Msg::from(numbered)),
            Ok(Sum::Inr(expected)) => expected,
            // This is a separate error: see `Remote::failure`.
            Err(_) => Vec::new(),
        };
        let header = header.clone();
        Err(match expected.into_iter().next() {
            Some(expected) => SchemaError::BodyType { header, expected },
            None => SchemaError::UnknownHeader(header),
        })
    }
}
