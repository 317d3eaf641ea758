//! What the engines do with a program: the definition of the language, and the interpreter with
//! every pass of lowering and with none.

use evc_driver::Analysis;
use evc_interp::{Message, Messages, Program};
use evc_lower::Passes;
use evc_reference::{Reference, ReferenceProcess};
use evc_runtime::{Effects, Header, Loc, Process, Schema, Value};

/// What a program without parameters does at a location with the message `go` and some numbers: a
/// line for each.
///
/// # Panics
/// If engines do not do the same.
pub fn outcomes(analysis: &Analysis) -> String {
    assert!(analysis.is_sound(), "{:#?}", analysis.diagnostics);
    let Analysis { hir, sources, .. } = analysis;
    let here = Loc::new("n");
    let reference = Reference::new(hir, sources, &[]).expect("there are no parameters");
    let process = ReferenceProcess::<Message>::at(&reference, here).expect("it can be installed");
    let program = |passes: &Passes| {
        let lowered = evc_lower::lower_with(hir, "spec.evml", passes);
        let system = lowered.unwrap_or_else(|found| panic!("{found:#?}"));
        Program::new(&system, Vec::new(), sources).expect("there are no parameters")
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
    let answer = |number| {
        let go = schema.message(&Header::new(["go"]), &Value::Int(number)).expect("it is declared");
        let mut fx = Effects::new();
        match process.step(go, &mut fx) {
            Err(fault) => format!("go {number}: {fault}\n"),
            Ok(()) => {
                let sent = fx.sends().iter().map(|send| schema.body(&send.msg).to_string());
                format!("go {number}: {}\n", sent.collect::<Vec<_>>().join(" "))
            }
        }
    };
    (0..4).map(answer).collect::<String>().trim_end().to_owned()
}
