//! The end of the pipes with the processes.

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufWriter, Write};

use crate::{Datum, Effects, Fault, Header, Loc, Process, Schema, SchemaError, Sum, Tok, Value};

use super::{
    Followed, Installed, Numbered, Offers, Posted, Question, Sends, Stepped, complaint, decoded,
    read, write,
};
use crate::specification::Instance;

/// The messages of its processes.
type MsgOf<P> = <<P as Instance>::Process as Process>::Msg;

/// A program whose processes are stepped from outside.
struct Host<'p, P: Instance> {
    program: &'p P,
    schema: P::Schema,
    processes: BTreeMap<i64, P::Process>,
    /// How many processes there have been.
    installed: i64,
    /// The stored processes, with their numbers. Only the first process in each state is stored.
    kept: BTreeMap<P::Process, i64>,
    /// All messages so far, the boot message first. A trace keeps them too.
    messages: Vec<MsgOf<P>>,
    /// Their numbers, by the message and its body. Messages are equal whatever the order of their
    /// bags is, but that order decides the order of sends.
    numbers: BTreeMap<(MsgOf<P>, Value), i64>,
    fx: Effects<MsgOf<P>>,
}

/// Answers the questions of `input`, until it ends.
///
/// # Errors
/// If a pipe fails, or a question is invalid.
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
    host.keep(host.schema.boot());
    let mut output = BufWriter::new(output);
    while let Some(payload) = read(&mut input)? {
        let question = decoded(&payload, Question::decode)?;
        if let Some(answer) = host.answer(question)? {
            write(&mut output, |out| out.extend(answer))?;
            output.flush()?;
        }
    }
    Ok(())
}

/// The bytes of an answer.
fn bytes(answer: &impl Datum) -> Option<Vec<u8>> {
    let mut out = Vec::new();
    answer.encode(&mut out);
    Some(out)
}

fn unknown() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "there is no process or message of that number")
}

impl<P: Instance> Host<'_, P> {
    fn answer(&mut self, question: Question) -> io::Result<Option<Vec<u8>>> {
        Ok(match question {
            Question::Install(loc) => bytes(&self.install(loc)),
            Question::Post(header, body, signed) => bytes(&self.post(&header, &body, signed)),
            Question::Step(process, msg) => bytes(&self.step(process, msg)?),
            Question::State(process) => {
                bytes(&self.processes.get(&process).ok_or_else(unknown)?.state())
            }
            Question::Copy(process) => {
                let copy = self.processes.get(&process).ok_or_else(unknown)?.clone();
                self.add(copy);
                None
            }
            Question::Forget(process) => {
                self.processes.remove(&process);
                None
            }
            Question::Keep(process) => {
                let process = self.processes.get(&process).ok_or_else(unknown)?.clone();
                bytes(&self.keep_process(process))
            }
            Question::Follow(process, msg) => bytes(&self.follow(process, msg)?),
        })
    }

    fn install(&mut self, loc: Loc) -> Installed {
        match self.program.install(loc) {
            Ok(process) => {
                let told = process.map(|process| {
                    let done = process.offer(&mut self.fx);
                    let told = (process.halted(), self.offers(done));
                    self.add(process);
                    told
                });
                Sum::Inl(told.into_iter().collect())
            }
            Err(fault) => Sum::Inr(complaint(&fault)),
        }
    }

    fn add(&mut self, process: P::Process) {
        self.processes.insert(self.installed, process);
        self.installed += 1;
    }

    fn post(&mut self, header: &[Tok], body: &Value, signed: bool) -> Posted {
        let header = Header::new(header.iter().map(Tok::as_str));
        match self.schema.message(&header, body) {
            Ok(msg) => Sum::Inl(self.keep(self.schema.mark(msg, signed))),
            Err(SchemaError::UnknownHeader(_)) => Sum::Inr(Vec::new()),
            Err(SchemaError::BodyType { expected, .. }) => Sum::Inr(vec![expected]),
        }
    }

    fn step(&mut self, process: i64, msg: i64) -> io::Result<Stepped> {
        let number = process;
        let process = self.processes.get_mut(&number).ok_or_else(unknown)?;
        let msg = usize::try_from(msg).ok().and_then(|msg| self.messages.get(msg));
        let done = process.step(msg.ok_or_else(unknown)?.clone(), &mut self.fx);
        let halted = process.halted();
        if let Err(fault) = done {
            self.fx.clear();
            return Ok(Sum::Inr(complaint(&fault)));
        }
        let sends = self.sends();
        let process = self.processes.get(&number).ok_or_else(unknown)?;
        let done = process.offer(&mut self.fx);
        Ok(Sum::Inl((halted, sends, self.offers(done))))
    }

    /// The messages that a process has just recorded.
    fn sends(&mut self) -> Sends {
        let mut fx = std::mem::take(&mut self.fx);
        let sends = fx.drain().map(|send| {
            let delay_ms = send.delay_ms.cast_signed();
            (delay_ms, send.to, self.keep(send.msg))
        });
        let sends = sends.collect();
        self.fx = fx;
        sends
    }

    /// The actions that a process has just offered, unless that has faulted.
    fn offers(&mut self, done: Result<(), Fault>) -> Offers {
        match done {
            Ok(()) => Sum::Inl(self.sends()),
            Err(fault) => {
                self.fx.clear();
                Sum::Inr(complaint(&fault))
            }
        }
    }

    /// The number of the first stored process in that state.
    fn keep_process(&mut self, process: P::Process) -> i64 {
        if let Some(number) = self.kept.get(&process) {
            return *number;
        }
        let number = self.installed;
        self.kept.insert(process.clone(), number);
        self.add(process);
        number
    }

    /// Steps a copy of a process, and stores it.
    fn follow(&mut self, process: i64, msg: i64) -> io::Result<Followed> {
        let copy = self.processes.get(&process).ok_or_else(unknown)?.clone();
        let number = self.installed;
        self.add(copy);
        let stepped = self.step(number, msg)?;
        let after = self.processes.remove(&number).ok_or_else(unknown)?;
        self.installed = number;
        Ok(match stepped {
            Sum::Inl(done) => Sum::Inl((self.keep_process(after), done)),
            Sum::Inr(complaint) => Sum::Inr(complaint),
        })
    }

    /// Assigns a number to a message.
    fn keep(&mut self, msg: MsgOf<P>) -> Numbered {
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
