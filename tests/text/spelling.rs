//! One spelling of a value: a configuration reads what reports print.

use evc_deployment::Deployment;
use evc_driver::{Memory, config};
use evc_runtime::rng::Rng;
use evc_runtime::text::Spellings;
use evc_runtime::{Header, Schema, Value};

const DECLARATIONS: &str = "specification s
import type Map Set Signed
parameter Given : Type
data Op = Get | Clear of Unit | Put of Int + Unit | Both of Op * Loc Set
";

/// The locations of random values are clients, so they may sign.
const CONFIGURATION: &str = r#"[locations]
node = "127.0.0.1:1"
n = "127.0.0.1:2"
m = "127.0.0.1:3"
c = "127.0.0.1:4"
d = "127.0.0.1:5"
[groups]
external = ["n", "m", "c", "d"]
[parameters]
Given = "Int"
"#;

/// The specification with these declarations, and the configuration with these further lines.
fn deployment(declarations: &str, lines: &str) -> Deployment {
    let mut texts = Memory::default();
    texts.insert("s.evml", format!("{DECLARATIONS}{declarations}\nmain Null"));
    let analysis = evc_driver::analyse(&texts, "s.evml").expect("the text is there");
    assert!(analysis.has_no_errors(), "{declarations}: {:#?}", analysis.diagnostics);
    let mut sources = analysis.sources.clone();
    let text = format!("{CONFIGURATION}{lines}");
    let (configuration, found) = config::read(&mut sources, &analysis.hir, "s.toml", &text);
    let reading = Deployment::prepare(analysis, configuration, sources, found);
    reading.deployment.unwrap_or_else(|_| panic!("{declarations}{lines}{:#?}", reading.findings))
}

/// The texts and the bodies of first messages of a type, whose values are given in TOML.
fn read(ty: &str, values: &[String]) -> Vec<(String, Value)> {
    let entry = |value| format!("[[messages]]\nto = 'node'\nheader = 'put'\nvalue = {value}\n");
    let lines: String = values.iter().map(entry).collect();
    let deployment = deployment(&format!("input put : {ty}"), &lines);
    let system = evc_driver::lower(&deployment.analysis).expect("it has a main class");
    let schema = deployment.program(&system).expect("it has its parameters").schema();
    let of_node = Spellings::of(&schema);
    let written = |(_, msg)| {
        let body = schema.body(&msg);
        let text = deployment.remembered().spellings.body(schema.header(&msg), &body).to_string();
        assert_eq!(of_node.body(schema.header(&msg), &body).to_string(), text, "a node prints it");
        (text, body)
    };
    deployment.messages(&schema).expect("the values fit").into_iter().map(written).collect()
}

fn random_type(rng: &mut Rng, depth: u32) -> String {
    const ATOMS: [&str; 10] =
        ["Unit", "Int", "Bool", "Loc", "Tok", "String", "Real", "Given", "Op", "Op"];
    if depth == 0 {
        let atom = ATOMS.get(rng.below(ATOMS.len() as u64) as usize);
        return (*atom.expect("the index is in range")).to_owned();
    }
    let [a, b] = [depth - 1, rng.below(depth.into()) as u32].map(|depth| random_type(rng, depth));
    match rng.below(10) {
        0 => format!("{a} List"),
        1 => format!("{a} Bag"),
        2 => format!("{a} Signed"),
        3 => "Op Set".to_owned(),
        4 => format!("(Op, {a}) Map"),
        5 => format!("({a} * {b})"),
        6 => format!("{{one : {a}; type : {b}}}"),
        7 => format!("({a} + {b})"),
        _ => format!("({a} + Unit)"),
    }
}

#[test]
fn a_printed_value_is_the_same_value_in_a_configuration() {
    for seed in 0..60 {
        let rng = &mut Rng::new(seed);
        let ty = random_type(rng, seed as u32 % 4);
        let deployment = deployment(&format!("input put : {ty}"), "");
        let system = evc_driver::lower(&deployment.analysis).expect("it has a main class");
        let spellings = &deployment.remembered().spellings;
        let drawn = (0..16).map(|_| evc_random::message(&system, rng));
        let printed = drawn.filter(|message| message.index.is_some()).map(|message| {
            (spellings.body(&Header::new(["put"]), &message.body).to_string(), message.body)
        });
        let printed: Vec<_> = printed.collect();
        let texts: Vec<_> = printed.iter().map(|(text, _)| config::toml_string(text)).collect();
        assert_eq!(read(&ty, &texts), printed, "seed {seed}: {ty}");
    }
}

#[test]
fn values_are_printed_as_a_specification_writes_them() {
    for (ty, given, printed) in [
        ("Op", "'Get'", "Get"),
        ("Op", "'Get ()'", "Get"),
        ("Op", "'Put (inr ())'", "Put none"),
        ("Op", "'Both (Put (some (-1)), {->})'", "Both (Put (some ~1), {| |})"),
        ("Op + Unit", "'inl Get'", "some Get"),
        ("Unit + Unit", "'inl ()'", "some ()"),
        ("Int + Bool", "'inl 1'", "inl 1"),
        ("(Int, Int) Map", "'{->}'", "{->}"),
        ("{n : Loc; k : Int}", "'{n; k := 2 * -3}'", "{n := n; k := ~6}"),
        ("Int", "-1", "~1"),
        ("Bool", "true", "true"),
        ("Real", "1.5", "1.5"),
    ] {
        assert_eq!(read(ty, &[given.to_owned()])[0].0, printed, "{given}");
    }
}
