//! What the engines do with a program: the definition of the language, and the interpreter with
//! every pass of lowering and with none.

use std::collections::VecDeque;

use evc_driver::Analysis;
use evc_interp::{Message, Messages, Program};
use evc_lower::Passes;
use evc_reference::{Reference, ReferenceProcess};
use evc_runtime::{Effects, Header, Loc, Process, Schema, Send, Value};

/// The location of the process.
const HERE: &str = "n";

/// What a program does at the location `n` with the message `go` and some numbers: a line for each.
/// Its parameters, if any, are the location `m`. It receives its messages `back` in the order in
/// which it sends them, each with a line too.
///
/// # Panics
/// If engines do not do the same.
pub fn outcomes(analysis: &Analysis) -> String {
    assert!(analysis.is_sound(), "{:#?}", analysis.diagnostics);
    let Analysis { hir, sources, .. } = analysis;
    let here = Loc::new(HERE);
    let params = vec![Value::Loc(Loc::new("m")); hir.params.len()];
    let reference = Reference::new(hir, sources, &params).expect("parameters are locations");
    let process = ReferenceProcess::<Message>::at(&reference, here).expect("it can be installed");
    let program = |passes: &Passes| {
        let lowered = evc_lower::lower_with(hir, "spec.evml", passes);
        let system = lowered.unwrap_or_else(|found| panic!("{found:#?}"));
        Program::new(&system, params.clone(), sources).expect("parameters are locations")
    };
    let small = program(&Passes::ALL);
    let plain = program(&Passes::NONE);
    let wanted = answers(&small.schema(), process);
    for (program, what) in [(small, "with all passes"), (plain, "without passes")] {
        let machine = program.at(here).expect("it can be installed");
        assert_eq!(answers(&program.schema(), machine), wanted, "the interpreter {what}");
    }
    wanted
}

fn answers<P: Process<Msg = Message>>(schema: &Messages, process: Option<P>) -> String {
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
        let is_back = |send: &Send<Message>| *schema.header(&send.msg) == Header::new(["back"]);
        let (back, sent): (Vec<_>, Vec<_>) = fx.drain().partition(is_back);
        back.into_iter().rev().for_each(|send| inbox.push_front(send.msg));
        let sent: Vec<_> = sent.iter().map(|send| shown(schema, send)).collect();
        lines.push(format!("{event}: {}", sent.join(" ")).trim_end().to_owned());
    }
    lines.join("\n")
}

/// The body of a message, and its destination if that is another location.
fn shown(schema: &Messages, send: &Send<Message>) -> String {
    let body = schema.body(&send.msg);
    if send.to == Loc::new(HERE) { body.to_string() } else { format!("{body}@{}", send.to) }
}
