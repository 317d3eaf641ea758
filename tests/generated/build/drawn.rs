//! Specifications without a configuration: random ones, and all others of the repository that have
//! a main class.

use std::fmt::Write as _;
use std::ops::Range;
use std::path::Path;

use evc_base::{Diagnostic, codes};
use evc_driver::{Analysis, FewerPasses, Memory};
use evc_fixtures::corpus;
use evc_runtime::rng::Rng;

use crate::configured::entries;
use crate::module::{self, Module};

/// The random specifications of a test run. The suite `random` says how to ask for others.
const SEEDS: Range<u64> = 0..18;

/// The further ones, which have a type parameter in their keys.
const SEEDS_OF_KEYS: Range<u64> = 0..8;

/// How many of them are also compiled without the optional passes. With other seeds, all are.
const VARIED: usize = 8;

/// The variable of the environment that asks for other seeds.
const VARIABLE: &str = "EVC_RANDOM_SEEDS";

/// A specification and what it includes, each text with its path. Its own is the first.
struct Program {
    key: String,
    texts: Vec<(String, String)>,
}

/// The text of the module that has them all: the generated modules, `PROGRAMS`, which are the
/// texts that they are from, and `REFUSED`, the names of those that do not become Rust. Random
/// ones are also in the module `no_passes`, as that variant of `evc build` has them.
pub fn text() -> String {
    let asked = asked_seeds();
    let mut programs = random(asked.clone().unwrap_or(SEEDS));
    let varied = if asked.is_some() { programs.len() } else { VARIED };
    programs.extend(asked.clone().unwrap_or(SEEDS_OF_KEYS).map(with_open_keys));
    if asked.is_none() {
        programs.extend(written());
    }
    let mut modules = Vec::new();
    let mut variants = Vec::new();
    let mut table = String::new();
    let mut refused = Vec::new();
    for (number, Program { key, texts }) in programs.into_iter().enumerate() {
        match compile(&texts) {
            Ok(rust) => {
                writeln!(table, "    ({key:?}, &{texts:?}),").expect("a string takes all text");
                if number < varied {
                    variants.push(Module { key: key.clone(), rust: without_passes(&texts) });
                }
                modules.push(Module { key, rust });
            }
            Err(found) => {
                let not_yet = found.iter().all(|finding| finding.code == codes::NOT_YET);
                assert!(not_yet, "{key}: {found:#?}\n{texts:#?}");
                refused.push(key);
            }
        }
    }
    format!(
        "{}
/// The specifications: names, and texts with their paths.
pub const PROGRAMS: &[(&str, &[(&str, &str)])] = &[
{table}];

/// What does not become Rust.
pub const REFUSED: &[&str] = &{refused:?};

/// The variant without the optional passes.
pub mod no_passes {{
use super::{{Ran, Runner}};
{}
/// The names of its specifications.
pub const KEYS: &[&str] = &{:?};
}}
",
        module::print(&modules),
        module::print(&variants),
        variants.iter().map(|variant| &variant.key).collect::<Vec<_>>()
    )
}

/// The seeds that the environment asks for, if any.
pub fn asked_seeds() -> Option<Range<u64>> {
    println!("cargo::rerun-if-env-changed={VARIABLE}");
    let asked = std::env::var(VARIABLE).ok()?;
    let range = asked.split_once("..").map(|(start, end)| (start.parse(), end.parse()));
    match range {
        Some((Ok(start), Ok(end))) => Some(start..end),
        _ => panic!("{VARIABLE} must be like 100..300, not {asked}"),
    }
}

fn random(seeds: Range<u64>) -> Vec<Program> {
    let program = |seed: u64| {
        let draw = if seed % 6 == 5 { evc_random::threading } else { evc_random::specification };
        let rng = &mut Rng::new(seed);
        let text = draw(rng);
        let text = if seed % 2 == 1 { evc_random::renamed(&text, rng) } else { text };
        Program { key: format!("seed {seed}"), texts: vec![("random.evml".to_owned(), text)] }
    };
    seeds.map(program).collect()
}

fn with_open_keys(seed: u64) -> Program {
    let text = evc_random::open_keys(&mut Rng::new(seed));
    Program { key: format!("keys {seed}"), texts: vec![("random.evml".to_owned(), text)] }
}

/// The specifications of the repository that are in no folder with configurations.
fn written() -> Vec<Program> {
    let mut programs = Vec::new();
    for folder in ["../bench/specs", "../codegen"] {
        let paths = entries(Path::new(folder)).into_iter();
        for path in paths.filter(|path| path.extension().is_some_and(|ending| ending == "evml")) {
            let name = path.file_name().and_then(|name| name.to_str()).expect("names are text");
            let texts = vec![(name.to_owned(), read(&path))];
            programs.push(Program { key: name.to_owned(), texts });
        }
    }
    for path in ["../language/accepted", "../language/passes"].map(Path::new).map(entries).concat()
    {
        let (_, cases) = corpus::cases(&read(&path));
        let file = path.file_stem().and_then(|name| name.to_str()).expect("names are text");
        programs.extend(
            cases
                .into_iter()
                .map(|case| Program { key: format!("{file}: {}", case.name), texts: case.texts }),
        );
    }
    programs.retain(|program| can_run(&program.texts));
    programs
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Analyses a specification, whose own text is the first.
pub fn analyse(texts: &[(String, String)]) -> Analysis {
    let mut memory = Memory::default();
    for (path, text) in texts {
        memory.insert(path, text);
    }
    let (path, _) = texts.first().expect("there is a program");
    evc_driver::analyse(&memory, path).expect("its text is there")
}

/// Whether a specification has a main class, and a value for every name.
fn can_run(texts: &[(String, String)]) -> bool {
    evc_driver::check_runnable(&analyse(texts)).is_ok()
}

/// The module of a specification, whose own text is the first.
pub fn compile(texts: &[(String, String)]) -> Result<String, Vec<Diagnostic>> {
    let analysis = analyse(texts);
    let system = evc_driver::lower(&analysis)?;
    evc_codegen::generate(&system, &analysis.sources).map(|rust| {
        rust.in_place(|usual| evc_driver::lower_keeping_functions(&analysis, usual)).module()
    })
}

/// The module of the variant `no-passes`, for a specification that becomes Rust.
fn without_passes(texts: &[(String, String)]) -> String {
    let analysis = analyse(texts);
    let usual = evc_driver::lower(&analysis).expect("it has been compiled");
    let FewerPasses { system, .. } = FewerPasses::lower(&analysis, &usual);
    let rust = evc_codegen::generate(&system, &analysis.sources);
    let rust = rust.unwrap_or_else(|found| panic!("only with passes: {found:#?}\n{texts:#?}"));
    rust.unsimplified().module()
}
