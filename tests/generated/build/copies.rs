//! The specifications of the suite `copies`, with the notes about their modules. They have no
//! injected faults, because the injector allocates.

use std::ops::Range;

use evc_random::{Cost, Handler, Handlers};
use evc_runtime::rng::Rng;

use crate::drawn::{analyse, asked_seeds};

/// The seeds give the collection each of its places once.
const SEEDS: Range<u64> = 0..11;

/// For each specification, a module with its Rust and the suite's tests.
pub fn text() -> String {
    let mut text = module("ordinary", &ordinary_handlers());
    for seed in asked_seeds().unwrap_or(SEEDS) {
        let handlers = evc_random::handlers(seed as usize, &mut Rng::new(seed));
        text += &module(&format!("seed{seed}"), &handlers);
    }
    text
}

/// Returns the handlers of `ordinary.evml`. A note anywhere in the text counts for each of them.
fn ordinary_handlers() -> Handlers {
    let text = include_str!("ordinary.evml").to_owned();
    let inputs =
        text.lines().filter_map(|line| line.strip_prefix("input ")?.strip_suffix(" : Int"));
    let handlers = inputs.filter(|input| *input != "fill").map(|input| Handler {
        input: input.to_owned(),
        lines: [0..=u32::MAX, 0..=0],
        cost: Cost::Constant,
    });
    Handlers { handlers: handlers.collect(), text }
}

fn module(name: &str, specification: &Handlers) -> String {
    let Handlers { text, handlers } = specification;
    let analysis = analyse(&[("handlers.evml".to_owned(), text.clone())]);
    let system = evc_driver::lower(&analysis).unwrap_or_else(|found| panic!("{found:#?}\n{text}"));
    let rust = evc_codegen::generate(&system, &analysis.sources).expect("it becomes Rust");
    let module =
        rust.in_place(|usual| evc_driver::lower_keeping_functions(&analysis, usual)).noted_module();
    let noted_lines =
        module.copies.iter().map(|note| analysis.sources.position(note.primary.span).line);
    let noted_lines: Vec<u32> = noted_lines.collect();
    let mut table = String::new();
    for Handler { input, lines, cost } in handlers {
        let has_note = noted_lines.iter().any(|line| lines.iter().any(|own| own.contains(line)));
        table +=
            &format!("Handler {{ input: {input:?}, cost: Cost::{cost:?}, has_note: {has_note} }},");
    }
    format!("mod {name} {{\npub mod spec {{\n{}}}\ntests!({text:?}, [{table}]);\n}}\n", module.text)
}
