//! The four programs that `evc build --variant` makes of 2/3-consensus.
//!
//! The suite `random` of `tests/generated` compares the variants on random specifications.

mod kills;
mod programs;
mod site;
mod states;

use std::process::{Command, Stdio};

use evc_reference::ReferenceProcess;
use evc_runtime::dynamic::Message;
use evc_runtime::remote::Remote;
use evc_runtime::rng::Probability;
use evc_runtime::sim::{Effect, Network, Options, Schedule, World};
use evc_runtime::{Fault, Loc, Process, Schema};
use evc_tests::{Scenario, Spec};

use crate::command::{end_of, root};
use programs::{TWO_THIRDS, VARIANTS, program};

#[test]
#[ignore = "long"]
fn all_variants_take_the_same_options() {
    let answers = VARIANTS.map(|variant| {
        [&["--help"][..], &["--version"], &["--what"], &["--config", "nowhere.toml"]].map(|line| {
            let ended = end_of(Command::new(program(variant)).args(line), b"");
            (ended.status, ended.out, ended.err)
        })
    });
    assert_eq!(answers[0].clone().map(|(status, ..)| status), [0, 0, 2, 2].map(Some));
    for (variant, own) in VARIANTS.iter().zip(&answers) {
        assert_eq!(*own, answers[0], "{variant}");
    }
}

/// The trace of the first steps of a scenario, whose timers never end.
fn trace<P: Process, S: Schema<Msg = P::Msg>>(
    scenario: &Scenario,
    schema: S,
    at: impl Fn(Loc) -> Result<Option<P>, Fault>,
) -> String {
    let Scenario { config, options, .. } = scenario;
    let nodes = config.internal().map(|loc| (loc, at(loc).expect("it starts"))).collect();
    let external = config.external().collect();
    let mut world = World::new(schema, nodes, external, options.clone());
    for (to, msg) in config.messages(world.schema()).expect("they are of the specification") {
        assert!(world.post(to, msg), "{to} is a node");
    }
    world.run(300).to_json_lines()
}

#[test]
#[ignore = "long"]
fn each_program_does_what_the_definition_says() {
    let spec = Spec::load(&root().join(TWO_THIRDS));
    let path = root().join("examples/two-thirds/lossy.toml");
    let config = evc_net::Config::read(&path).expect("the example is right");
    let reference = spec.reference(&config);
    let share = Probability::new(0.1).expect("it is a share");
    let runs = (0..8).map(|seed| {
        let network = Network::PERFECT.with(Effect::Loss(share)).with(Effect::Duplication(share));
        let schedule = if seed % 2 == 0 { Schedule::Random } else { Schedule::Timed };
        let options = Options { seed, schedule, network, crashes: Vec::new(), boot: true };
        let scenario = Scenario { config: config.clone(), options, later: None };
        let at = |loc| ReferenceProcess::<Message>::at(&reference, loc);
        let defined = trace(&scenario, reference.schema(), at);
        (scenario, defined)
    });
    let runs: Vec<_> = runs.collect();
    assert!(runs.iter().any(|(_, defined)| defined.contains("[\"decision\"]")));
    for variant in VARIANTS {
        let mut command = Command::new(program(variant));
        command.arg("--stepped").arg("--config").arg(&path);
        let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let mut child = child.expect("the program has been built");
        let answers = child.stdout.take().expect("it is a pipe");
        let remote = Remote::new(answers, child.stdin.take().expect("it is a pipe"));
        for (scenario, defined) in &runs {
            let found = trace(scenario, remote.schema(), |loc| remote.at(loc));
            assert!(found == *defined, "{variant} with seed {}:\n{found}", scenario.options.seed);
        }
        assert_eq!(remote.failure(), None);
        drop(remote);
        assert!(child.wait().expect("it was started").success(), "{variant}");
    }
}
