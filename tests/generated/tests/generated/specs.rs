//! Every specification of `specs`, and two examples, run in their configurations: by the definition
//! of the language, interpreted, and as generated Rust.
//!
//! One run is calm. In the others messages arrive in any order, some are lost and others repeated:
//! nothing faults, all make the same trace, and every run has the properties that the specification
//! declares.

use std::path::{Path, PathBuf};

use evc_driver::Disk;
use evc_interp::Program;
use evc_net::Config;
use evc_reference::{Reference, ReferenceProcess, Run, Verdict};
use evc_runtime::dynamic::Message;
use evc_runtime::rng::Probability;
use evc_runtime::sim::{Effect, Network, Options, Schedule, World};
use evc_runtime::trace::{Summary, Trace};
use evc_runtime::{Fault, Loc, Process, Schema};
use evc_tests::root;

/// The specifications as generated Rust.
mod generated {
    use super::{Ran, Runner};

    include!(concat!(env!("OUT_DIR"), "/configured.rs"));
}

/// How many steps each run takes at most.
const STEPS_MAX: u64 = 400;

/// The schedules that are drawn for each specification.
const SEEDS: u64 = 5;

/// The specifications whose properties need that no message is repeated, as `specs/README.md` says.
const ONCE_ONLY: [&str; 1] = ["replicated_service"];

/// What a run is.
type Ran = Trace;

/// What runs a specification: its deployment, a seed, and whether the network loses and repeats
/// some messages.
struct Runner<'a> {
    config: &'a Config,
    seed: u64,
    is_lossy: bool,
}

impl Runner<'_> {
    fn run<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        schema: S,
        at: &dyn Fn(Loc) -> Result<Option<P>, Fault>,
    ) -> Ran {
        let share = if self.is_lossy { Probability::new(0.1) } else { None };
        let share = share.unwrap_or(Probability::NEVER);
        let network = Network::PERFECT.with(Effect::Loss(share)).with(Effect::Duplication(share));
        let schedule = if self.is_lossy { Schedule::Random } else { Schedule::Timed };
        let seed = self.seed;
        let boot = self.config.boot;
        let options = Options { seed, schedule, network, crashes: vec![], boot };
        let nodes = self.config.internal().map(|loc| (loc, at(loc).expect("it starts"))).collect();
        let mut world = World::new(schema, nodes, self.config.external().collect(), options);
        let messages = self.config.messages(world.schema());
        for (to, msg) in messages.unwrap_or_else(|error| panic!("{error}")) {
            assert!(world.post(to, msg), "a message goes to {to}, which is not a node");
        }
        world.run(STEPS_MAX)
    }
}

/// A specification with its configuration, ready for both engines.
struct Scenario {
    /// The path of the configuration.
    name: String,
    /// The name of the specification.
    specification: String,
    reference: Reference,
    program: Program,
    config: Config,
}

impl Scenario {
    fn open(path: &Path) -> Self {
        let name = path.strip_prefix(root()).expect("it is in the repository").display();
        let mut config = Config::read(path).unwrap_or_else(|error| panic!("{error}"));
        let file = specification(path);
        let stem = file.file_stem().and_then(|stem| stem.to_str()).expect("names are text");
        let file = file.to_str().expect("the repository's paths are text");
        let analysis = evc_driver::analyse(&Disk, file).expect("it can be read");
        let hir = &analysis.hir;
        let sources = &analysis.sources;
        config.constructors = evc_driver::constructor_names(hir);
        let system = evc_driver::lower(&analysis);
        let system = system.unwrap_or_else(|found| panic!("{name}: {found:#?}"));
        let names: Vec<_> = hir.params.iter().map(|param| param.name.as_str()).collect();
        let values = config.values(&names).unwrap_or_else(|error| panic!("{error}"));
        let reference = Reference::new(hir, sources, &values);
        let reference = reference.unwrap_or_else(|error| panic!("{name}: {error}"));
        let program = Program::new(&system, values, sources);
        let program = program.unwrap_or_else(|error| panic!("{name}: {error}"));
        let name = name.to_string();
        let specification = stem.to_owned();
        Self { name, specification, reference, program, config }
    }

    /// Compares the engines on a run and looks at what it keeps.
    fn check(&self, seed: u64) -> Summary {
        let name = &self.name;
        let reference = &self.reference;
        let runner = Runner { config: &self.config, seed, is_lossy: seed > 0 };
        let defined = |loc| ReferenceProcess::<Message>::at(reference, loc);
        let trace = runner.run(reference.schema(), &defined);
        let other = runner.run(self.program.schema(), &|loc| self.program.at(loc));
        let given = |names: &[&str]| self.config.values(names).expect("they have values");
        let generated = generated::run(&self.specification, &runner, &given);
        let generated = generated.unwrap_or_else(|error| panic!("{name}: {error}"));
        for (engine, other) in [("interpreted", other), ("as Rust", generated)] {
            let lines = trace.to_json_lines();
            let others = other.to_json_lines();
            for (line, other) in lines.lines().zip(others.lines()) {
                assert_eq!(line, other, "{name} with seed {seed}: by definition, and {engine}");
            }
            assert_eq!(lines.len(), others.len(), "{name} with seed {seed}: one run goes on");
        }
        for record in trace.records() {
            assert_eq!(record.fault, None, "{name} with seed {seed}: event {}", record.event);
        }
        let is_fair =
            trace.summary().duplicated == 0 || !ONCE_ONLY.contains(&self.specification.as_str());
        let claims = if is_fair { reference.claims() } else { Vec::new() };
        let verdicts = reference.judge(&Run::of(&trace).expect("causes come first"), &claims);
        for (claim, verdict) in claims.iter().zip(&verdicts) {
            let is_kept = matches!(verdict, Verdict::Held(_) | Verdict::Vacuous(_));
            assert!(is_kept, "{name} with seed {seed}: {}: {verdict}", reference.name(*claim));
        }
        trace.summary()
    }
}

/// The specification of a configuration: it has its name, or that of the folder.
fn specification(config: &Path) -> PathBuf {
    let own = config.with_extension("evml");
    let folder = config.parent().expect("it is in a folder");
    let name = folder.file_name().expect("the folder has a name");
    if own.is_file() { own } else { folder.join(name).with_extension("evml") }
}

/// The configurations in a folder, in order.
fn configurations(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).expect("the folder is there");
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("it can be read").path()).collect();
    paths.retain(|path| path.extension().is_some_and(|ending| ending == "toml"));
    paths.sort();
    paths
}

#[test]
fn engines_agree_on_specifications_which_keep_what_they_promise() {
    let mut paths = configurations(&root().join("tests/specs"));
    assert!(paths.len() > 20, "only {} configurations are found", paths.len());
    for folder in ["leader-ring", "ping-pong"] {
        let found = configurations(&root().join("examples").join(folder));
        assert!(!found.is_empty(), "{folder} has no configuration");
        paths.extend(found);
    }
    for path in &paths {
        let scenario = Scenario::open(path);
        let outputs: u64 = (0..SEEDS).map(|seed| scenario.check(seed).outputs).sum();
        assert!(outputs > 0, "{} does nothing", scenario.name);
    }
}
