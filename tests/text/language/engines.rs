//! What the engines do with a program: the definition of the language, and the interpreter with
//! every pass of lowering and with none.

use evc_driver::{Analysis, Memory};
use evc_interp::{Message, Program};
use evc_lower::Passes;
use evc_reference::{Reference, ReferenceProcess};
use evc_runtime::{Function, Loc, Value};
use evc_tests::answers::{HERE, answers, parameters};

/// What a program does at the location `n` with the message `go` and some numbers: a line for each.
/// Its parameters, if any, are the location `m`. It receives its messages `back` in the order in
/// which it sends them, each with a line too.
///
/// # Panics
/// If engines do not do the same.
pub fn outcomes(analysis: &Analysis) -> String {
    outcomes_with(analysis, parameters(analysis.hir.params.len()))
}

fn outcomes_with(analysis: &Analysis, params: Vec<Value>) -> String {
    assert!(analysis.has_no_errors(), "{:#?}", analysis.diagnostics);
    let Analysis { hir, sources, .. } = analysis;
    let here = Loc::new(HERE);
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

/// Only a Rust program can give a decider other than `(op =)`: here, items are equal if their last
/// digits are.
#[test]
fn the_decider_of_a_type_parameter_applies_inside_data_types() {
    let text = "specification decided
parameter Item, same : Type * Item Deq
parameter item : Int -> Item
data Slot = Empty | Full of Item
data Chain = End | Link of Slot Bag * Chain
input go : Int
output gone : Bool List
let chain n = Link ({Empty; Full (item n)}, Link ({Full (item 0)}, End)) ;;
let known = Link ({Full (item 11); Empty}, Link ({Full (item 20)}, End)) ;;
let long n = list_accum (\\rest. \\_. Link ({}, rest)) End (from-upto 0 (if n = 3 then 10000 else n)) ;;
main (\\slf. \\n. {gone'send slf [chain n = known; Full (item n) <> Full (item 12); long n = long n]})
  o go'base";
    let mut texts = Memory::default();
    texts.insert("spec.evml", text);
    let analysis = evc_driver::analyse(&texts, "spec.evml").expect("the text is there");
    let digit = |item: &Value| item.to_string().pop();
    let same = Function::new(move |a: Value| {
        Ok(Value::Function(Function::new(move |b| Ok(Value::Bool(digit(&a) == digit(&b))))))
    });
    let params = vec![Value::Function(same), Value::Function(Function::new(Ok))];
    expect_test::expect![[r#"
        go 0: [false; true; true]
        go 1: [true; true; true]
        go 2: [false; false; true]
        go 3: spec.evml:11:83: the recursion is too deep"#]]
    .assert_eq(&evc_runtime::stack::ample(|| outcomes_with(&analysis, params)));
}
