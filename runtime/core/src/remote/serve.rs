//! The server end of the pipes, which owns the processes and steps them on request.

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufWriter, Write};

use crate::{Datum, Effects, Fault, Header, Loc, Process, Schema, SchemaError, Sum, Tok, Value};

use super::{
    Followed, Installed, Numbered, Offers, Posted, Question, Sends, Stepped, decode_payload,
    fault_to_wire, read_frame, write_frame,
};
use crate::specification::Instance;

/// The message type of the processes of the program `P`.
type MsgOf<P> = <<P as Instance>::Process as Process>::Msg;

/// A program whose processes are stepped from outside.
struct Host<'p, P: Instance> {
    program: &'p P,
    schema: P::Schema,
    processes: BTreeMap<i64, P::Process>,
    /// The number of processes created so far, which is also the next process ID.
    installed: i64,
    /// The ID of each stored process. Only the first process in each state is stored.
    kept: BTreeMap<P::Process, i64>,
    /// All messages so far, indexed by ID, starting with the boot message. A trace keeps them too.
    messages: Vec<MsgOf<P>>,
    /// The ID of each message. The key includes the body as a `Value`, because messages compare as
    /// equal whatever the order of their bags is, but that order determines the order of sends.
    numbers: BTreeMap<(MsgOf<P>, Value), i64>,
    fx: Effects<MsgOf<P>>,
}

/// Serves the requests in `input` with the processes of `program`, and writes the replies to
/// `output`, until the input ends.
///
/// # Errors
/// If a pipe fails, or a request is invalid.
pub fn serve<P: Instance>(
    program: &P,
    mut input: impl BufRead,
    output: impl Write,
) -> io::Result<()> {
    let mut host = Host {
        program,
        schema: program.messages(),
        processes: BTreeMap::new(),
        installed: 0,
        kept: BTreeMap::new(),
        messages: Vec::new(),
        numbers: BTreeMap::new(),
        fx: Effects::new(),
    };
    host.intern_message(host.schema.boot());
    let mut output = BufWriter::new(output);
    while let Some(payload) = read_frame(&mut input)? {
        let question = decode_payload(&payload, Question::decode)?;
        if let Some(answer) = host.handle_request(question)? {
            write_frame(&mut output, |out| out.extend(answer))?;
            output.flush()?;
        }
    }
    Ok(())
}

/// Encodes the reply `answer`. The result is always `Some`.
fn encode_reply(answer: &impl Datum) -> Option<Vec<u8>> {
    let mut out = Vec::new();
    answer.encode(&mut out);
    Some(out)
}

fn unknown_id_error() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "there is no process or message of that number")
}

impl<P: Instance> Host<'_, P> {
    /// Executes the request `question`, and returns the encoded reply if the request has one.
    fn handle_request(&mut self, question: Question) -> io::Result<Option<Vec<u8>>> {
        Ok(match question {
            Question::Install(loc) => encode_reply(&self.install_process(loc)),
            Question::Post(header, body, signed) => {
                encode_reply(&self.create_message(&header, &body, signed))
            }
            Question::Step(process, msg) => encode_reply(&self.step_process(process, msg)?),
            Question::State(process) => {
                encode_reply(&self.processes.get(&process).ok_or_else(unknown_id_error)?.state())
            }
            Question::Copy(process) => {
                let copy = self.processes.get(&process).ok_or_else(unknown_id_error)?.clone();
                self.add_process(copy);
                None
            }
            Question::Forget(process) => {
                self.processes.remove(&process);
                None
            }
            Question::Keep(process) => {
                let process = self.processes.get(&process).ok_or_else(unknown_id_error)?.clone();
                encode_reply(&self.intern_process(process))
            }
            Question::Follow(process, msg) => encode_reply(&self.step_copy(process, msg)?),
        })
    }

    /// Creates the process for `loc`, if there is one, and returns the reply to `Install`.
    fn install_process(&mut self, loc: Loc) -> Installed {
        match self.program.install(loc) {
            Ok(process) => {
                let told = process.map(|process| {
                    let done = process.offer(&mut self.fx);
                    let told = (process.halted(), self.take_offers(done));
                    self.add_process(process);
                    told
                });
                Sum::Inl(told.into_iter().collect())
            }
            Err(fault) => Sum::Inr(fault_to_wire(&fault)),
        }
    }

    /// Stores `process` under the next process ID.
    fn add_process(&mut self, process: P::Process) {
        self.processes.insert(self.installed, process);
        self.installed += 1;
    }

    /// Creates a message from `header` and `body`, and returns the reply to `Post`.
    fn create_message(&mut self, header: &[Tok], body: &Value, signed: bool) -> Posted {
        let header = Header::new(header.iter().map(Tok::as_str));
        match self.schema.message(&header, body) {
            Ok(msg) => Sum::Inl(self.intern_message(self.schema.mark(msg, signed))),
            Err(SchemaError::UnknownHeader(_)) => Sum::Inr(Vec::new()),
            Err(SchemaError::BodyType { expected, .. }) => Sum::Inr(vec![expected]),
        }
    }

    /// Lets the process with the ID `process` handle the message with the ID `msg`, and returns the
    /// reply to `Step`.
    fn step_process(&mut self, process: i64, msg: i64) -> io::Result<Stepped> {
        let number = process;
        let process = self.processes.get_mut(&number).ok_or_else(unknown_id_error)?;
        let msg = usize::try_from(msg).ok().and_then(|msg| self.messages.get(msg));
        let done = process.step(msg.ok_or_else(unknown_id_error)?.clone(), &mut self.fx);
        let halted = process.halted();
        if let Err(fault) = done {
            self.fx.clear();
            return Ok(Sum::Inr(fault_to_wire(&fault)));
        }
        let sends = self.take_sends();
        let process = self.processes.get(&number).ok_or_else(unknown_id_error)?;
        let done = process.offer(&mut self.fx);
        Ok(Sum::Inl((halted, sends, self.take_offers(done))))
    }

    /// Takes the sends that a process has just recorded, and assigns IDs to their messages.
    fn take_sends(&mut self) -> Sends {
        let mut fx = std::mem::take(&mut self.fx);
        let sends = fx.drain().map(|send| {
            let delay_ms = send.delay_ms.cast_signed();
            (delay_ms, send.to, self.intern_message(send.msg))
        });
        let sends = sends.collect();
        self.fx = fx;
        sends
    }

    /// Takes the actions that a process has just offered. If `done`, the result of offering them,
    /// is an error, discards them and returns that error.
    fn take_offers(&mut self, done: Result<(), Fault>) -> Offers {
        match done {
            Ok(()) => Sum::Inl(self.take_sends()),
            Err(fault) => {
                self.fx.clear();
                Sum::Inr(fault_to_wire(&fault))
            }
        }
    }

    /// Returns the ID of the stored process that equals `process`, and stores `process` if there is
    /// none.
    fn intern_process(&mut self, process: P::Process) -> i64 {
        if let Some(number) = self.kept.get(&process) {
            return *number;
        }
        let number = self.installed;
        self.kept.insert(process.clone(), number);
        self.add_process(process);
        number
    }

    /// Lets a copy of `process` handle `msg`, interns the resulting state, and returns the reply to
    /// `Follow`.
    fn step_copy(&mut self, process: i64, msg: i64) -> io::Result<Followed> {
        let copy = self.processes.get(&process).ok_or_else(unknown_id_error)?.clone();
        let number = self.installed;
        self.add_process(copy);
        let stepped = self.step_process(number, msg)?;
        let after = self.processes.remove(&number).ok_or_else(unknown_id_error)?;
        self.installed = number;
        Ok(match stepped {
            Sum::Inl(done) => Sum::Inl((self.intern_process(after), done)),
            Sum::Inr(complaint) => Sum::Inr(complaint),
        })
    }

    /// Assigns an ID to `msg` if it is new, and returns the message in the form that is sent over
    /// the pipe.
    fn intern_message(&mut self, msg: MsgOf<P>) -> Numbered {
        let header = self.schema.header(&msg).tokens().to_vec();
        let body = self.schema.body(&msg);
        let authentic = self.schema.authentic(&msg);
        let is_action = self.schema.is_action(&msg);
        let next = self.messages.len() as i64;
        let number = *self.numbers.entry((msg.clone(), body.clone())).or_insert(next);
        if number == next {
            self.messages.push(msg);
        }
        (number, header, body, authentic, is_action)
    }
}
