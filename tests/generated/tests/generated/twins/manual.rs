//! Every whole specification in the manual compiles as Rust, and behaves like the interpreter. So
//! does every upgrade that the manual shows.

use evc_base::SourceMap;
use evc_driver::{FewerPasses, Memory};
use evc_interp::Program;
use evc_ir::System;
use evc_runtime::rng::Rng;
use evc_runtime::takeover::Takeover;
use evc_runtime::upgrade::{Layout, Plan};
use evc_runtime::{Effects, Loc, Process, Schema};

use super::compare;

/// The number of random choices of the parameters.
const SEEDS: u64 = 20;

/// A specification on a page.
pub struct Shown {
    /// The names and the texts of the files that it may include, and then its own.
    texts: &'static [(&'static str, &'static str)],
    /// Whether the optional passes run.
    has_passes: bool,
}

fn system(shown: &Shown) -> (SourceMap, System) {
    let mut memory = Memory::default();
    for (name, text) in shown.texts {
        memory.insert(*name, *text);
    }
    let (name, _) = shown.texts.last().expect("there is a text");
    let analysis = evc_driver::analyse(&memory, name).expect("the text is there");
    let usual = evc_driver::lower(&analysis).expect("the build script has lowered it");
    let system =
        if shown.has_passes { usual } else { FewerPasses::lower(&analysis, &usual).system };
    (analysis.sources, system)
}

fn saved(process: &impl Process) -> Vec<u8> {
    let mut bytes = Vec::new();
    process.save(&mut bytes);
    bytes
}

fn layout(process: &impl Process) -> Layout {
    process.storage().description.expect("it has one").layout().expect("its states are stored")
}

/// The stored state of a new process that has taken over from an old one.
fn taken_over(old: &impl Process, mut new: impl Process) -> Vec<u8> {
    let [before, after] = [layout(old), layout(&new)];
    let plan = Plan::new(&before, &after, &[]);
    let takeover = Takeover { plan: &plan, initial: None, is_unchanged: &|_| true };
    takeover.apply(&saved(old), &mut new).expect("the manual shows upgrades that work");
    saved(&new)
}

/// Gives random messages to an old process.
fn exercise<P: Process>(
    shown: &Shown,
    schema: &impl Schema<Msg = P::Msg>,
    process: &mut P,
    seed: u64,
) {
    let (_, system) = system(shown);
    let mut rng = Rng::new(seed);
    for message in std::iter::repeat_with(|| evc_random::message(&system, &mut rng)).take(10) {
        let headers = schema.headers();
        let Some(header) = message.index.and_then(|at| headers.get(at as usize)) else { continue };
        let msg = schema.message(header, &message.body).expect("it is declared");
        // A step that faults changes nothing.
        drop(process.step(msg, &mut Effects::new()));
    }
}

/// The process of the interpreter.
fn interpreted(shown: &Shown, seed: u64, loc: Loc) -> impl Process {
    let (sources, system) = system(shown);
    let program = Program::new(&system, compare::params(&system, seed), &sources);
    let program = program.expect("the parameters are well typed").with_storage(&system, &sources);
    program.at(loc).expect("generated Rust has installed it").expect("so it has a process")
}

/// The tests in the module of a text: its own, and one for each old version.
macro_rules! shown {
    ($texts:expr, $has_passes:literal, from $($old:ident)*) => {
        pub const SHOWN: &super::Shown = &super::Shown { texts: &$texts, has_passes: $has_passes };

        pub fn configured(seed: u64) -> (Vec<evc_runtime::Value>, evc_runtime::Fixed<Params>) {
            let values = super::compare::params(&super::system(SHOWN).1, seed);
            let params = <Params>::from_values(&values).expect("they are of their types");
            (values, evc_runtime::Fixed::new(params))
        }

        #[test]
        fn runs() {
            let (sources, system) = super::system(SHOWN);
            let steps = (0..super::SEEDS).map(|seed| {
                let (values, params) = configured(seed);
                let Ok(schema) = <Messages>::of(&params) else { return 0 };
                let install = |loc| at(&params, loc);
                super::compare::compare(&system, &sources, values, seed, &schema, &install)
            });
            assert!(steps.sum::<usize>() > 0, "no process has taken a step");
        }

        $(mod $old {
            use crate::twins::manual::{SEEDS, $old as old, exercise, interpreted, saved, taken_over};

            #[test]
            fn is_taken_over() {
                let loc = evc_runtime::Loc::new("n");
                let mut changed = 0;
                for seed in 0..SEEDS {
                    let (_, params) = old::configured(seed);
                    let before = old::at(&params, loc).ok().flatten();
                    let after = super::at(&super::configured(seed).1, loc).ok().flatten();
                    let Some((mut before, after)) = before.zip(after) else { continue };
                    let schema = <old::Messages>::of(&params).expect("its headers differ");
                    exercise(old::SHOWN, &schema, &mut before, seed);
                    let state = taken_over(&before, after.clone());
                    assert_eq!(state, taken_over(&before, interpreted(super::SHOWN, seed, loc)));
                    changed += usize::from(state != saved(&after));
                }
                assert!(changed > 0, "no value was taken over");
            }
        })*
    };
}

include!(concat!(env!("OUT_DIR"), "/manual.rs"));

#[test]
fn the_texts_and_the_upgrades_of_the_manual_are_found() {
    let generated = include_str!(concat!(env!("OUT_DIR"), "/manual.rs"));
    let calls: Vec<_> = generated.lines().filter(|line| line.starts_with("shown!(")).collect();
    assert!(calls.len() >= 12, "only {} texts are found", calls.len());
    assert!(calls.iter().any(|call| !call.ends_with("from);")), "no upgrade is found");
}
