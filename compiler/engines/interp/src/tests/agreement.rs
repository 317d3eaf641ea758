//! Compares the interpreter with the definition of the language, on random specifications and runs.
//!
//! At every event, both send the same messages in the same order, or both fault. If several parts
//! of an event fault, they may report different faults.
//!
//! A process that remembers the parts of its steps does exactly what the interpreter does. If
//! processes are said to respond to two messages in the same way, they do.

use std::ops::Range;

use evc_base::{Diagnostic, codes};
use evc_driver::{Analysis, Memory};
use evc_ir::{System, simplify};
use evc_lower::Passes;
use evc_reference::{Reference, ReferenceProcess};
use evc_runtime::dynamic::Message;
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Loc, Process};

use super::kit;
use crate::{Machine, Memoized, Program, Responses};

/// The seeds of a test run. `EVC_AGREEMENT_SEEDS=0..100000` selects others.
const SEEDS: Range<u64> = 0..450;

/// The seeds of the specifications with near copies.
const COPY_SEEDS: Range<u64> = 0..120;

/// The number of random message sequences for each specification and location.
const SEQUENCES: u64 = 12;

/// The same for near copies, most of which differ within a few events.
const COPY_SEQUENCES: u64 = 3;

/// The minimum number of pairs of a specification and a sequence that a test run compares.
const PAIRS_MIN: u64 = 10_000;

/// The maximum size of a process state, in values, for a sequence to continue.
const STATE_MAX: usize = 60;

/// Prints the seed of a comparison that panics.
struct Replay(u64);

impl Drop for Replay {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let seed = self.0;
            eprintln!("to replay it: EVC_AGREEMENT_SEEDS={seed}..{}", seed + 1);
        }
    }
}

fn asked() -> Option<Range<u64>> {
    let text = std::env::var("EVC_AGREEMENT_SEEDS").ok()?;
    let (start, end) = text.split_once("..")?;
    Some(start.parse().ok()?..end.parse().ok()?)
}

#[test]
fn the_interpreter_does_what_the_definition_says() {
    let seeds = asked().unwrap_or(SEEDS);
    let mut compiled = 0;
    let mut pairs = 0;
    let mut sent = 0;
    let mut faults = 0;
    let mut remembered = 0;
    let mut alike = 0;
    let cases = seeds.end.saturating_sub(seeds.start);
    for seed in seeds {
        let _replay = Replay(seed);
        // On one stack for all evaluations: to make one for each takes most of the time.
        if let Some(run) = evc_runtime::stack::ample(|| {
            compare(seed, evc_random::specification, SEQUENCES, without(seed))
        }) {
            compiled += 1;
            pairs += run.pairs;
            sent += run.sent;
            faults += run.faults;
            remembered += run.remembered;
            alike += run.alike;
        }
    }
    if cases < SEEDS.end {
        return;
    }
    // Specifications that cannot be compiled yet, and runs without effects or with faults only,
    // compare nothing. Most must do better.
    assert!(compiled * 10 > cases * 7, "only {compiled} of {cases} specifications were compiled");
    assert!(pairs >= PAIRS_MIN, "only {pairs} pairs were compared");
    assert!(sent > pairs && faults > pairs / 10, "{sent} messages, {faults} faults");
    assert!(remembered > pairs / 10, "only {remembered} events in parts");
    assert!(alike > pairs / 10, "only {alike} messages had the effect of another one");
    println!("{remembered} events in parts, {alike} with the effect of another message");
    println!("{compiled} of {cases} compiled, {pairs} pairs, {sent} messages, {faults} faults");
}

#[test]
fn near_copies_keep_their_meanings() {
    compare_copies(evc_random::near_copies);
}

#[test]
fn near_copies_with_rare_words_keep_their_meanings() {
    compare_copies(evc_random::substitutions);
}

/// Compares the engines on specifications with near copies, with and without inlining.
fn compare_copies(draw: fn(&mut Rng) -> String) {
    let seeds = asked().unwrap_or(COPY_SEEDS);
    let cases = seeds.end.saturating_sub(seeds.start);
    let mut sending = 0;
    for seed in seeds {
        let _replay = Replay(seed);
        let lowering = match seed % 2 {
            0 => (Passes::ALL, "nothing"),
            _ => (Passes { inline: false, ..Passes::ALL }, "inlining"),
        };
        let run = evc_runtime::stack::ample(|| compare(seed, draw, COPY_SEQUENCES, lowering));
        sending += u64::from(run.is_some_and(|run| run.sent > run.pairs));
    }
    assert!(cases < COPY_SEEDS.end || sending * 10 > cases * 8, "only {sending} of {cases} send");
}

/// The results of a comparison.
struct Run {
    pairs: u64,
    sent: u64,
    faults: u64,
    /// The number of events that a process handled that remembers its steps.
    remembered: u64,
    /// The number of events at which another message would have had the same effect.
    alike: u64,
    /// Whether spawned machines that have halted are removed. Otherwise a process may live longer
    /// than its main class, and offer actions.
    ends: bool,
}

/// The lowering passes for a seed: half of the time all of them, otherwise all but one or none,
/// with its name. Passes do not change the meaning of a system.
fn without(seed: u64) -> (Passes, &'static str) {
    let all = Passes::ALL;
    let simplify = |simplify| Passes { simplify, ..all };
    let own = all.simplify;
    match seed % 20 {
        1 => (Passes { share: false, ..all }, "sharing"),
        3 => (Passes { specialise: false, ..all }, "specialising"),
        5 => (Passes { cardinality: false, ..all }, "cardinalities"),
        7 => (Passes { inline: false, ..all }, "inlining"),
        8 => (Passes { outline: true, ..all }, "inlining of large and local definitions"),
        9 => (Passes { death: false, ..all }, "death"),
        11 => (simplify(simplify::Passes { tidy: false, ..own }), "tidying"),
        13 => (simplify(simplify::Passes { unused: false, ..own }), "what is unused removed"),
        14 => (Passes { merge: false, stored_layout: false, ..all }, "merging and stored layouts"),
        15 => (simplify(simplify::Passes { order: false, ..own }), "order"),
        17 => (simplify(simplify::Passes { index: false, ..own }), "indexes"),
        18 => (simplify(simplify::Passes { single: false, ..own }), "states without bags"),
        16 => (
            simplify(simplify::Passes { spawned: false, ..own }),
            "what spawned machines are given",
        ),
        19 => (Passes::NONE, "any pass"),
        _ => (all, "nothing"),
    }
}

/// Compares the engines on the specification and run of a seed. Returns `None` if the specification
/// cannot be compiled yet.
fn compare(
    seed: u64,
    draw: fn(&mut Rng) -> String,
    sequences: u64,
    lowering: (Passes, &str),
) -> Option<Run> {
    let mut rng = Rng::new(seed);
    let spec = draw(&mut rng);
    if asked().is_some_and(|seeds| seeds.end - seeds.start == 1) {
        println!("{spec}");
    }
    let mut memory = Memory::default();
    memory.insert(kit::FILE, spec.as_str());
    let Analysis { sources, hir, diagnostics, .. } =
        evc_driver::analyse(&memory, kit::FILE).unwrap();
    assert!(!diagnostics.iter().any(Diagnostic::is_error), "{diagnostics:#?}\n{spec}");
    let (passes, without) = lowering;
    let system = match evc_lower::lower_with(&hir, kit::FILE, &passes) {
        Ok(system) => system,
        Err(found) => {
            let not_yet = found.iter().all(|finding| finding.code == codes::NOT_YET);
            assert!(not_yet, "seed {seed}: {found:#?}\n{spec}");
            return None;
        }
    };
    let params = evc_random::parameters(&system, &mut rng);
    let reference = Reference::new(&hir, &sources, &params).unwrap();
    let program = Program::new(&system, params.clone(), &sources).unwrap();
    let mut run = Run { pairs: 0, sent: 0, faults: 0, remembered: 0, alike: 0, ends: passes.death };
    let responses = Responses::new(&program, system.clone(), &sources);
    for name in ["n", "m"] {
        let loc = Loc::new(name);
        let expected = ReferenceProcess::<Message>::at(&reference, loc);
        let got = program.at(loc);
        let context = || {
            let ir = evc_ir::text::print_system(&system);
            format!("seed {seed} without {without} at {name} with {params:?}\n{spec}\n{ir}")
        };
        match (expected, got) {
            (Ok(Some(expected)), Ok(Some(got))) => {
                let memoized = Memoized::new(&got);
                for _ in 0..sequences {
                    run.pairs += 1;
                    steps(
                        &system,
                        &responses,
                        loc,
                        &mut rng,
                        expected.clone(),
                        got.clone(),
                        memoized.clone(),
                        &mut run,
                        &context,
                    );
                }
            }
            (Ok(None), Ok(None)) => {}
            (Err(_), Err(_)) => run.faults += 1,
            (expected, got) => {
                panic!("installed {expected:?}, not {got:?}: {}", context())
            }
        }
    }
    Some(run)
}

/// Random messages at one location.
fn steps(
    system: &System,
    responses: &Responses<'_>,
    loc: Loc,
    rng: &mut Rng,
    mut expected: ReferenceProcess<Message>,
    mut got: Machine,
    mut memoized: Option<Memoized>,
    run: &mut Run,
    context: &dyn Fn() -> String,
) {
    let mut history = Vec::new();
    for _ in 0..=rng.below(8) {
        let parts: usize = got.state().iter().map(|(_, value)| evc_random::size(value)).sum();
        if parts > STATE_MAX {
            // States with several transitions may double at every event.
            break;
        }
        if expected.halted() != got.halted() {
            assert!(!run.ends, "only one has halted after {history:?}: {}", context());
            break;
        }
        let msg = next(system, rng, &expected, &got, &history, context);
        history.push(msg.clone());
        let before = got.clone();
        let done = step(&mut got, &msg);
        if let Some(other) = alike(system, responses, loc, &msg, rng) {
            let mut after = before.clone();
            assert_eq!(step(&mut after, &other), done, "{other:?} for {msg:?}: {}", context());
            assert_eq!(after, got, "{other:?} for {msg:?} after {history:?}: {}", context());
            run.alike += 1;
        }
        if let Some(memoized) = &mut memoized {
            assert_eq!(offers(memoized), offers(&before), "after {history:?}: {}", context());
            assert_eq!(step(memoized, &msg), done, "after {history:?}: {}", context());
            assert_eq!(memoized.to_machine(), got, "after {history:?}: {}", context());
            run.remembered += 1;
        }
        match (step(&mut expected, &msg), done) {
            (Ok(expected), Ok(got)) => {
                assert_eq!(expected, got, "after {history:?}: {}", context());
                run.sent += got.sends().len() as u64;
            }
            (Err(_), Err(_)) => {
                assert_eq!(before, got, "a fault leaves the state alone: {}", context());
                run.faults += 1;
            }
            (expected, got) => {
                panic!("{expected:?}, not {got:?}, after {history:?}: {}", context())
            }
        }
    }
}

/// Another message to which a process is said to respond in the same way.
fn alike(
    system: &System,
    responses: &Responses<'_>,
    at: Loc,
    msg: &Message,
    rng: &mut Rng,
) -> Option<Message> {
    let other = evc_random::message(system, rng);
    let is_other = (other.index, other.authentic) == (msg.index, msg.authentic) && other != *msg;
    if !is_other {
        return None;
    }
    let response = responses.response_to(at, msg)?;
    (responses.response_to(at, &other)? == response).then_some(other)
}

/// An action that the process offers, if both engines agree on that, or a random message.
fn next(
    system: &System,
    rng: &mut Rng,
    expected: &ReferenceProcess<Message>,
    got: &Machine,
    history: &[Message],
    context: &dyn Fn() -> String,
) -> Message {
    let offers = match (offers(expected), offers(got)) {
        (Ok(expected), Ok(got)) => {
            assert_eq!(expected, got, "offered after {history:?}: {}", context());
            got
        }
        (Err(_), Err(_)) => Effects::new(),
        (expected, got) => {
            panic!("offered {expected:?}, not {got:?}, after {history:?}: {}", context())
        }
    };
    let chosen = rng.below(offers.sends().len() as u64 + 1) as usize;
    match offers.sends().get(chosen) {
        Some(offer) => offer.msg.clone(),
        None => evc_random::message(system, rng),
    }
}

fn offers<P: Process<Msg = Message>>(process: &P) -> Result<Effects<Message>, Fault> {
    let mut fx = Effects::new();
    process.offer(&mut fx).map(|()| fx)
}

fn step<P: Process<Msg = Message>>(
    process: &mut P,
    msg: &Message,
) -> Result<Effects<Message>, Fault> {
    let mut fx = Effects::new();
    process.step(msg.clone(), &mut fx).map(|()| fx)
}
