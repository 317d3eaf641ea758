//! Generated Rust means what the definition of the language says, whatever the specification.
//!
//! The build script compiles random specifications, and all others of the repository that have a
//! main class but no configuration. Each gets random parameters and runs on random schedules, with
//! random messages from outside. The trace is that of the reference evaluator to the byte, but for
//! which fault is reported where several parts of one event have none but faults; the interpreter,
//! which runs the same automata, has the same final states too, and the same faults unless Rust
//! updates a record in place.
//!
//! These are the variants of `evc build`, too: tests are compiled without optimisation, and
//! random specifications also run without the optional passes. All store the same bytes after each
//! step, so each can go on with the state of another one.
//!
//! `EVC_RANDOM_SEEDS=1000..1300 .ci/slow --test generated random::` does it with the
//! random specifications of those seeds alone. `.ci/campaign` is faster for many of them.

#[allow(clippy::only_used_in_recursion, reason = "a random function may only pass an argument on")]
mod generated {
    use super::{Ran, Runner};

    include!(concat!(env!("OUT_DIR"), "/drawn.rs"));
}

use evc_driver::{Analysis, Memory};
use evc_interp::Program;
use evc_ir::{Direction, System};
use evc_reference::{Reference, ReferenceProcess};
use evc_runtime::dynamic::Message;
use evc_runtime::rng::{Probability, Rng};
use evc_runtime::saved::Storage;
use evc_runtime::sim::{Delay, Effect, Network, Options, Schedule, World};
use evc_runtime::trace::{Record, Trace};
use evc_runtime::wire::Reader;
use evc_runtime::{Fault, FaultKind, Header, Loc, Process, Schema, Site, Value};

/// How many runs each specification makes.
const RUNS: u64 = 8;

/// If `EVC_RANDOM_SEEDS` chooses fewer specifications than this, little may happen in their runs.
const SAMPLE_MIN: usize = 50;

/// How many messages come from outside, at most.
const POSTS_MAX: u64 = 12;

/// How many steps a run makes at most.
const STEPS_MAX: u64 = 40;

/// Of how many values the states may consist for a run to go on: some double at every event.
const STATE_MAX: usize = 120;

/// The environment of a run.
struct Runner<'a> {
    options: &'a Options,
    /// What comes from outside.
    posts: &'a [(Loc, Header, Value)],
    /// After how many steps it ends at the latest.
    steps_max: u64,
    /// The stored states with which processes start; the others start as they are installed.
    initial: &'a [(Loc, Vec<u8>)],
}

/// What came of a run.
#[derive(Clone, Debug, PartialEq)]
struct Ran {
    /// Where no process could be installed, and why.
    uninstalled: Vec<(Loc, Fault)>,
    trace: Trace,
    steps: u64,
    /// The state variables of all processes at the end. The reference evaluator has none.
    states: Vec<(Loc, Vec<(String, Value)>)>,
    /// The description of the stored states of each process.
    storages: Vec<Storage>,
    /// The stored states of the processes as they were installed.
    initial: Vec<(Loc, Vec<u8>)>,
    /// The stored states of all processes after each step, if states can be stored.
    stored: Vec<Vec<u8>>,
}

/// The stored state of a process.
fn save(process: &impl Process) -> Vec<u8> {
    let mut bytes = Vec::new();
    process.save(&mut bytes);
    bytes
}

/// Gives a stored state to a process that was just installed.
fn restore(process: &mut impl Process, bytes: &[u8]) {
    let mut input = Reader::trusting(bytes);
    process.restore(&mut input).and_then(|()| input.finish()).expect("a stored state can be read");
}

impl Runner<'_> {
    fn run<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        schema: S,
        at: &dyn Fn(Loc) -> Result<Option<P>, Fault>,
    ) -> Ran {
        let mut nodes = Vec::new();
        let mut uninstalled = Vec::new();
        for loc in ["n", "m"].map(Loc::new) {
            match at(loc) {
                Ok(process) => nodes.push((loc, process)),
                Err(fault) => uninstalled.push((loc, fault)),
            }
        }
        let installed = nodes.iter().filter_map(|(loc, process)| Some((*loc, process.clone()?)));
        let mut installed: Vec<(Loc, P)> = installed.collect();
        let storages = installed.iter().map(|(_, process)| process.storage()).collect();
        installed.retain(|(_, process)| process.storage().shape.is_ok());
        let initial = installed.iter().map(|(loc, process)| (*loc, save(process))).collect();
        for (loc, state) in self.initial {
            let process =
                nodes.iter_mut().find(|(own, _)| own == loc).and_then(|own| own.1.as_mut());
            restore(process.expect("all variants have a process there"), state);
        }
        let mut stored = Vec::new();
        let mut world = World::new(schema, nodes, vec![Loc::new("c")], self.options.clone());
        for (to, header, body) in self.posts {
            let msg = world.schema().message(header, body).expect("it is declared");
            world.post(*to, msg);
        }
        let mut trace = world.run(0);
        while world.steps() < self.steps_max && size(&world.states()) <= STATE_MAX {
            let next = world.run(1);
            if next.records().is_empty() && next.incidents().is_empty() {
                break;
            }
            trace = trace.followed_by(next);
            for (loc, new) in &installed {
                let state = save(world.process(*loc).expect("no process crashes"));
                restore(&mut new.clone(), &state);
                stored.push(state);
            }
        }
        Ran {
            uninstalled,
            trace,
            steps: world.steps(),
            states: world.states(),
            storages,
            initial,
            stored,
        }
    }
}

fn size(states: &[(Loc, Vec<(String, Value)>)]) -> usize {
    let values = states.iter().flat_map(|(_, state)| state);
    values.map(|(_, value)| evc_random::size(value)).sum()
}

/// The same with one fault for all.
fn with_one_fault(trace: &Trace) -> Trace {
    let same = Fault::new(FaultKind::Overflow, Site::UNKNOWN);
    let level = |record: &Record| {
        let [fault, offer_fault] =
            [&record.fault, &record.offer_fault].map(|fault| fault.as_ref().map(|_| same.clone()));
        Record { fault, offer_fault, ..record.clone() }
    };
    let records = trace.records().iter().map(level).collect();
    Trace::new(records, trace.summary()).with_incidents(trace.incidents().to_vec())
}

/// The part of a run that the definition determines.
fn levelled(ran: Ran) -> (Vec<Loc>, String) {
    let uninstalled = ran.uninstalled.into_iter().map(|(loc, _)| loc);
    (uninstalled.collect(), with_one_fault(&ran.trace).to_json_lines())
}

/// What happened in the runs of all specifications.
#[derive(Debug, Default)]
struct Tally {
    events: u64,
    sends: u64,
    faults: u64,
    /// Steps that processes take by themselves.
    actions: u64,
    /// Stored states that the variant without passes has in common with the default one.
    stored: u64,
    /// Specifications of which no run sent anything.
    silent: u64,
}

/// A specification for all engines.
struct Subject {
    key: &'static str,
    analysis: Analysis,
    system: System,
}

impl Subject {
    fn new(key: &'static str, texts: &[(&str, &str)]) -> Self {
        let mut memory = Memory::default();
        for (path, text) in texts {
            memory.insert(*path, *text);
        }
        let (path, _) = texts.first().expect("it has a text");
        let analysis = evc_driver::analyse(&memory, path).expect("its text is there");
        let system = evc_driver::lower(&analysis).expect("the build script has compiled it");
        Self { key, analysis, system }
    }

    /// Compares the engines on a random run.
    fn compare(&self, seed: u64, tally: &mut Tally) {
        let mut rng = Rng::new(seed);
        let sources = &self.analysis.sources;
        let values = evc_random::parameters(&self.system, &mut rng);
        let program = match Program::new(&self.system, values.clone(), sources) {
            Ok(program) => program.with_storage(&self.system, sources),
            Err(refused) => return self.refuses(&values, &refused.to_string()),
        };
        let reference = Reference::new(&self.analysis.hir, sources, &values);
        let reference = reference.unwrap_or_else(|error| panic!("{}: {error}", self.key));
        let (options, posts) = self.environment(&program, &mut rng);
        let runner =
            Runner { options: &options, posts: &posts, steps_max: STEPS_MAX, initial: &[] };
        let interpreted = runner.run(program.schema(), &|loc| program.at(loc));
        let generated = generated::run(self.key, &runner, &self.given(&values));
        let generated = generated.unwrap_or_else(|error| panic!("{}: {error}", self.key));
        let context = format!("{}, run {seed}, parameters {values:?}", self.key);
        let is_in_place = !evc_ir::in_place::in_place_variables(&self.system).is_empty();
        let [seen, interpreted] = [generated.clone(), interpreted].map(|ran| {
            if is_in_place { Ran { trace: with_one_fault(&ran.trace), ..ran } } else { ran }
        });
        let ours = seen.trace.to_json_lines();
        let theirs = interpreted.trace.to_json_lines();
        assert_lines(&ours, &theirs, "interpreted", &context);
        assert_eq!(seen, interpreted, "as Rust, and interpreted: {context}");
        let runner = Runner { steps_max: generated.steps, ..runner };
        let at = |loc| ReferenceProcess::<Message>::at(&reference, loc);
        let defined = levelled(runner.run(reference.schema(), &at));
        if generated::no_passes::KEYS.contains(&self.key) {
            let context = format!("without passes: {context}");
            let variant = self.without_passes(&runner, &values, &generated, &context);
            tally.stored += variant.stored.len() as u64;
            let variant = levelled(variant);
            assert_lines(&variant.1, &defined.1, "by definition", &context);
            assert_eq!(variant, defined, "as Rust, and by definition: {context}");
        }
        let summary = generated.trace.summary();
        tally.events += summary.events;
        tally.faults += summary.faults;
        tally.sends +=
            generated.trace.records().iter().map(|record| record.sends.len() as u64).sum::<u64>();
        let own = |record: &&Record| self.actions().any(|header| header == record.header);
        tally.actions += generated.trace.records().iter().filter(own).count() as u64;
        let generated = levelled(generated);
        assert_lines(&generated.1, &defined.1, "by definition", &context);
        assert_eq!(generated, defined, "as Rust, and by definition: {context}");
    }

    /// The run of the variant without passes. It and the default one, whose run is `usual`, store
    /// the same states.
    ///
    /// Only initial states may differ: a process that never asks whether an event is its first one
    /// does not keep track, and a class that is not placed at a node has any value there. So each
    /// variant also runs from the initial states of the other one.
    fn without_passes(
        &self,
        runner: &Runner<'_>,
        values: &[Value],
        usual: &Ran,
        context: &str,
    ) -> Ran {
        let given = self.given(values);
        let run = |runner| generated::no_passes::run(self.key, runner, &given).expect(context);
        let variant = run(runner);
        assert_eq!(variant.storages, usual.storages, "{context}");
        let from_usual = Runner { initial: &usual.initial, ..*runner };
        let continued = run(&from_usual);
        assert_eq!(continued.stored, usual.stored, "{context}");
        assert_eq!(continued.trace, variant.trace, "{context}");
        let from_variant = Runner { initial: &variant.initial, ..*runner };
        let continued = generated::run(self.key, &from_variant, &given).expect(context);
        // A state that no step has written yet is still an initial one.
        assert_eq!(continued.stored.len(), usual.stored.len(), "{context}");
        for (at, stored) in continued.stored.iter().enumerate() {
            let known = [usual.stored.get(at), variant.stored.get(at)];
            assert!(known.contains(&Some(stored)), "state {at}: {stored:?}, {known:?}: {context}");
        }
        assert_eq!(continued.trace, usual.trace, "{context}");
        variant
    }

    /// The headers of the actions.
    fn actions(&self) -> impl Iterator<Item = Header> {
        let actions = self.system.messages.iter();
        let actions = actions.filter(|message| message.direction == Direction::Action);
        let tokens = actions.filter_map(|action| action.header.literal_tokens());
        tokens.map(|tokens| Header::new(tokens.iter().map(|token| token.as_str())))
    }

    /// The values of the parameters of some names.
    fn given<'v>(&'v self, values: &'v [Value]) -> impl Fn(&[&str]) -> Vec<Value> + 'v {
        evc_tests::given(self.system.params.iter().map(|param| param.name.as_str()), values)
    }

    /// Generated Rust refuses parameters with the words of the interpreter.
    fn refuses(&self, values: &[Value], why: &str) {
        let options = Options::calm(false);
        let runner = Runner { options: &options, posts: &[], steps_max: 0, initial: &[] };
        assert_eq!(
            generated::run(self.key, &runner, &self.given(values)).expect_err("refused"),
            why
        );
    }

    fn environment(
        &self,
        program: &Program,
        rng: &mut Rng,
    ) -> (Options, Vec<(Loc, Header, Value)>) {
        let schema = program.schema();
        let mut posts = Vec::new();
        for _ in 0..=rng.below(POSTS_MAX) {
            let message = evc_random::message(&self.system, rng);
            // Nobody sends an action.
            if message.index.is_some() && !schema.is_action(&message) {
                let to = Loc::new(if rng.below(2) == 0 { "n" } else { "m" });
                posts.push((to, schema.header(&message).clone(), message.body));
            }
        }
        let schedule = match rng.below(3) {
            0 => Schedule::Random,
            1 => Schedule::Timed,
            _ => Schedule::Fifo,
        };
        let share = Probability::new(0.1).expect("it is a share");
        let network = Network::PERFECT
            .with(Effect::Delay(Delay::Uniform(1, 20)))
            .with(Effect::Loss(share))
            .with(Effect::Duplication(share));
        let seed = rng.below(u64::MAX);
        let boot = rng.below(4) > 0;
        (Options { seed, schedule, network, crashes: Vec::new(), boot }, posts)
    }
}

/// Fails at the first line in which two traces differ.
fn assert_lines(ours: &str, theirs: &str, engine: &str, context: &str) {
    for (ours, theirs) in ours.lines().zip(theirs.lines()) {
        assert_eq!(ours, theirs, "as Rust, and {engine}: {context}");
    }
    assert_eq!(ours.len(), theirs.len(), "one run goes on: {context}");
}

/// Generated Rust leaves out the checks of calculations that cannot overflow. Only Rust's own
/// checks show that one does, if the result is not used.
#[test]
#[should_panic(expected = "attempt to add with overflow")]
fn the_suite_is_compiled_with_overflow_checks() {
    std::hint::black_box(std::hint::black_box(i64::MAX) + 1);
}

#[test]
fn generated_rust_does_what_the_definition_says() {
    let programs = generated::PROGRAMS;
    let refused = generated::REFUSED;
    let mut tally = Tally::default();
    for (key, texts) in programs {
        let subject = Subject::new(key, texts);
        let before = tally.sends;
        for seed in 0..RUNS {
            subject.compare(seed, &mut tally);
        }
        tally.silent += u64::from(tally.sends == before);
    }
    println!("{} specifications, refused: {refused:?}, {tally:?}", programs.len());
    let count = programs.len();
    let are_seeds_chosen = option_env!("EVC_RANDOM_SEEDS").is_some();
    if are_seeds_chosen && count + refused.len() < SAMPLE_MIN {
        return;
    }
    assert!(refused.len() * 10 < count, "only {count} become Rust, and not {refused:?}");
    let runs = count as u64 * RUNS;
    assert!(tally.sends > runs && tally.faults > runs / 10, "little happens: {tally:?}");
    assert!(tally.stored > runs, "few states are stored: {tally:?}");
    assert!(tally.actions > runs / 10, "processes do little by themselves: {tally:?}");
}
