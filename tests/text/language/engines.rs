//! What the engines do with a program: the definition of the language, and the interpreter with
//! every pass of lowering and with none.

use evc_driver::Analysis;
use evc_interp::{Message, Program};
use evc_lower::Passes;
use evc_reference::{Reference, ReferenceProcess};
use evc_runtime::Loc;
use evc_tests::answers::{HERE, answers, parameters};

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
    let params = parameters(hir.params.len());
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
