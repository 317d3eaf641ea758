//! The programs of the corpus that run, as Rust, for the suite `twins`.

use std::fmt::Write as _;
use std::path::Path;

use evc_driver::{FewerPasses, Memory};
use evc_fixtures::corpus::{Case, PROGRAM, cases};

use crate::configured::entries;

/// The modules of all programs, with and without the optional passes, and the function `outcomes`,
/// which runs them.
pub fn text() -> String {
    let mut modules = String::new();
    let mut outcomes = String::new();
    let files = ["../language/faulting", "../language/passes"].map(Path::new).map(entries).concat();
    let texts =
        files.iter().map(|path| std::fs::read_to_string(path).expect("the corpus can be read"));
    for (number, case) in texts.flat_map(|text| cases(&text).1).enumerate() {
        for (variant, rust) in variants(&case) {
            let module = format!("{variant}{number}");
            let name = format!("{} ({variant})", case.name);
            let expected = &case.expected;
            writeln!(modules, "pub mod {module} {{\n{rust}}}\n").expect("a string takes all text");
            writeln!(outcomes, "        outcome!({module}, {name:?}, {expected:?}),")
                .expect("a string takes all text");
        }
    }
    format!(
        "{modules}pub fn outcomes() -> Vec<super::Outcome> {{\n    vec![\n{outcomes}    ]\n}}\n"
    )
}

/// The variants of a program, each with its module.
fn variants(case: &Case) -> [(&'static str, String); 2] {
    let mut memory = Memory::default();
    for (path, text) in &case.texts {
        memory.insert(path, text);
    }
    let analysis = evc_driver::analyse(&memory, PROGRAM).expect("its text is there");
    let refused = |found| format!("{}: {found:#?}", case.name);
    let usual = evc_driver::lower(&analysis).map_err(refused).expect("it compiles");
    let FewerPasses { system: plain, .. } = FewerPasses::lower(&analysis, &usual);
    let [usual, plain] = [&usual, &plain].map(|system| {
        evc_codegen::generate(system, &analysis.sources).map_err(refused).expect("it becomes Rust")
    });
    [
        (
            "default",
            usual.in_place(|usual| evc_driver::lower_keeping_functions(&analysis, usual)).module(),
        ),
        ("no_passes", plain.unsimplified().module()),
    ]
}
