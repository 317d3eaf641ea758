//! The answers of a process to the messages that the programs of the corpus get.

use std::collections::VecDeque;

use evc_runtime::{Effects, Header, Loc, Process, Schema, Send, Value};

/// The location of the process.
pub const HERE: &str = "n";

/// The values of some parameters: each is the location `m`.
pub fn parameters(count: usize) -> Vec<Value> {
    vec![Value::Loc(Loc::new("m")); count]
}

/// What a process does with the message `go` and some numbers, and with its messages `back`.
pub fn answers<S: Schema, P: Process<Msg = S::Msg>>(schema: &S, process: Option<P>) -> String {
    let mut process = process.expect("it is everywhere");
    let go = |number| schema.message(&Header::new(["go"]), &Value::Int(number));
    let mut inbox: VecDeque<_> = (0..4).map(|number| go(number).expect("it is declared")).collect();
    let mut lines = Vec::new();
    while let Some(msg) = inbox.pop_front() {
        let event = format!("{} {}", schema.header(&msg), schema.body(&msg));
        let mut fx = Effects::new();
        if let Err(fault) = process.step(msg, &mut fx) {
            lines.push(format!("{event}: {fault}"));
            continue;
        }
        let is_back = |send: &Send<S::Msg>| schema.header(&send.msg).to_string().ends_with(" back");
        let (back, sent): (Vec<_>, Vec<_>) = fx.drain().partition(is_back);
        for send in back.into_iter().rev() {
            inbox.push_front(send.msg);
        }
        let sent: Vec<_> = sent.iter().map(|send| shown(schema, send)).collect();
        lines.push(format!("{event}: {}", sent.join(" ")).trim_end().to_owned());
    }
    lines.join("\n")
}

/// The body of a message, and its destination if that is another location.
fn shown<S: Schema>(schema: &S, send: &Send<S::Msg>) -> String {
    let body = schema.body(&send.msg);
    if send.to == Loc::new(HERE) { body.to_string() } else { format!("{body}@{}", send.to) }
}
