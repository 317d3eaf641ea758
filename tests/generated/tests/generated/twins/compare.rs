//! Compares a generated module with the interpreter on random messages: all observable behaviour
//! must be equal.

use std::fmt::Debug;

use evc_base::SourceMap;
use evc_interp::{Messages, Program};
use evc_ir::System;
use evc_runtime::rng::Rng;
use evc_runtime::wire::Reader;
use evc_runtime::{Effects, Fault, Header, Loc, Process, Schema, Storage, Value};

/// The number of messages that a machine gets.
const STEPS: usize = 40;

/// Random values for the parameters.
pub fn params(system: &System, seed: u64) -> Vec<Value> {
    evc_random::parameters(system, &mut Rng::new(seed))
}

/// The stored state of a process, with its description.
fn stored<P: Process>(process: &P) -> (Storage, Vec<u8>) {
    let mut bytes = Vec::new();
    process.save(&mut bytes);
    (process.storage(), bytes)
}

/// A process with a stored state, from one that was just installed.
fn restored<P: Process>(first: &P, (_, bytes): &(Storage, Vec<u8>)) -> P {
    let mut process = first.clone();
    let mut input = Reader::trusting(bytes);
    process.restore(&mut input).expect("it was stored");
    input.finish().expect("everything is read");
    process
}

/// Both processes, each with the state that the other has stored.
fn exchanged<P: Process, Q: Process>(first: &(P, Q), ours: P, theirs: Q) -> (P, Q) {
    let this = stored(&ours);
    let that = stored(&theirs);
    assert_eq!(this, that);
    let exchanged = (restored(&first.0, &that), restored(&first.1, &this));
    assert!(exchanged.0 == ours && exchanged.1 == theirs);
    exchanged
}

/// Steps both with the same messages at two locations. Returns the number of steps.
pub fn compare<S, P>(
    system: &System,
    sources: &SourceMap,
    params: Vec<Value>,
    seed: u64,
    schema: &S,
    install: &dyn Fn(Loc) -> Result<Option<P>, Fault>,
) -> usize
where
    S: Schema,
    S::Msg: Debug + PartialEq,
    P: Process<Msg = S::Msg>,
{
    let program = Program::new(system, params, sources).expect("the parameters are well typed");
    let program = program.with_storage(system, sources);
    let messages = program.schema();
    assert_eq!(schema.fingerprint(), messages.fingerprint());
    let mut rng = Rng::new(seed);
    let mut steps = 0;
    for name in ["n", "m"] {
        let loc = Loc::new(name);
        let (mut ours, mut theirs) = match (install(loc), program.at(loc)) {
            (Ok(Some(ours)), Ok(Some(theirs))) => (ours, theirs),
            (Ok(None), Ok(None)) => continue,
            (Err(this), Err(that)) => {
                assert_eq!(this, that);
                continue;
            }
            (ours, theirs) => {
                let ours = ours.map(|ours| ours.map(|ours| ours.state()));
                panic!("they differ at {name}: {ours:?}, {theirs:?}")
            }
        };
        // Sometimes the message that both sent last is returned to them.
        let first = (ours.clone(), theirs.clone());
        let mut back = None;
        for _ in 0..STEPS {
            assert_eq!(ours.state(), theirs.state());
            if ours.storage().shape.is_ok() && rng.below(3) == 0 {
                (ours, theirs) = exchanged(&first, ours, theirs);
            }
            let this = offered(&ours, schema);
            let that = offered(&theirs, &messages);
            let (this, own) = split(this);
            let (that, other) = split(that);
            assert_eq!(this, that);
            back = own.zip(other).or(back);
            let returned = back.take().filter(|_| rng.below(2) == 0);
            let next = returned.ok_or_else(|| random_message(system, &messages, &mut rng));
            let (this, that) = match next {
                Ok(sent) => sent,
                Err(message) => match message {
                    Some((header, body)) => {
                        let this = schema.message(&header, &body).expect("it is declared");
                        let that = messages.message(&header, &body).expect("it is declared");
                        assert_eq!(schema.body(&this), body);
                        let bytes = encoded(schema, &this);
                        assert_eq!(bytes, encoded(&messages, &that));
                        let decoded =
                            schema.decode(&mut Reader::new(&bytes)).expect("it was encoded");
                        assert_eq!(decoded, this);
                        (this, that)
                    }
                    None => (schema.boot(), messages.boot()),
                },
            };
            let before = ours.clone();
            let this = step(&mut ours, schema, this);
            let that = step(&mut theirs, &messages, that);
            let (this, own) = split(this);
            let (that, other) = split(that);
            assert_eq!(this, that);
            assert!(this.is_ok() || ours == before, "a fault leaves the state alone");
            back = own.zip(other);
            steps += 1;
        }
    }
    refuse(schema);
    steps
}

/// Both refuse the values of the parameters with the same message.
pub fn refused(system: &System, sources: &SourceMap, params: Vec<Value>, why: &str) {
    let refused = Program::new(system, params, sources).expect_err("the other refuses them");
    assert_eq!(refused.to_string(), why);
}

/// Checks that the schema refuses what is not a message of the specification.
fn refuse<S: Schema>(schema: &S) {
    assert!(schema.message(&Header::new(["no", "such"]), &Value::Unit).is_err());
    assert!(schema.decode(&mut Reader::new(&[99])).is_err());
    assert_eq!(schema.header(&schema.boot()), &Header::boot());
}

fn encoded<S: Schema>(schema: &S, msg: &S::Msg) -> Vec<u8> {
    let mut bytes = Vec::new();
    schema.encode(msg, &mut bytes);
    bytes
}

/// The destination, delay, header and body of a message.
type Sent = (Loc, u64, Header, Value);

/// What a step has sent, or its fault, and the last message itself.
fn split<M>(done: Done<M>) -> (Result<Vec<Sent>, Fault>, Option<M>) {
    match done {
        Ok((sent, last)) => (Ok(sent), last),
        Err(fault) => (Err(fault), None),
    }
}

/// What is sent, and the last message itself.
type Done<M> = Result<(Vec<Sent>, Option<M>), Fault>;

fn step<S: Schema, P: Process<Msg = S::Msg>>(
    process: &mut P,
    schema: &S,
    msg: S::Msg,
) -> Done<S::Msg> {
    let mut fx = Effects::new();
    process.step(msg, &mut fx)?;
    Ok(sent(fx, schema))
}

/// The actions that a process offers.
fn offered<S: Schema, P: Process<Msg = S::Msg>>(process: &P, schema: &S) -> Done<S::Msg> {
    let mut fx = Effects::new();
    process.offer(&mut fx)?;
    assert!(fx.sends().iter().all(|send| schema.is_action(&send.msg)));
    Ok(sent(fx, schema))
}

fn sent<S: Schema>(mut fx: Effects<S::Msg>, schema: &S) -> (Vec<Sent>, Option<S::Msg>) {
    let last = fx.sends().last().map(|send| send.msg.clone());
    let sent = fx.drain().map(|send| {
        let header = schema.header(&send.msg).clone();
        let body = schema.body(&send.msg);
        (send.to, send.delay_ms, header, body)
    });
    (sent.collect(), last)
}

/// A random message of the system; `None` for the boot message.
fn random_message(system: &System, messages: &Messages, rng: &mut Rng) -> Option<(Header, Value)> {
    let message = evc_random::message(system, rng);
    message.index?;
    Some((messages.header(&message).clone(), message.body))
}
