//! Damaged configurations and traces are refused in words, or do what they say; nothing panics.
//!
//! The damage is drawn from a seed, so a failure can be seen again.

use std::path::{Path, PathBuf};

use evc_base::{Diagnostic, SourceMap};
use evc_driver::render::{Format, render};
use evc_driver::{Analysis, Disk, analyse, config};
use evc_interp::Machine;
use evc_net::Config;
use evc_runtime::rng::Rng;
use evc_runtime::sim::{Options, World};
use evc_runtime::trace::Written;
use evc_tests::damage::damaged;
use evc_tests::{Scenario, Spec, read, ring, root};

/// How often each configuration is damaged.
const CONFIGURATIONS: usize = 150;

/// How often a trace is damaged.
const TRACES: usize = 3_000;

/// Every specification of the repository with each of its configurations.
fn deployments() -> Vec<(PathBuf, PathBuf)> {
    let listed = |folder: &str| {
        let entries = std::fs::read_dir(root().join(folder)).expect("the folder can be listed");
        let mut paths: Vec<_> =
            entries.map(|entry| entry.expect("it can be listed").path()).collect();
        paths.sort();
        paths
    };
    let is_config =
        |path: &Path| path.extension().is_some_and(|ending| ending == "toml" || ending == "emlc");
    let mut found = Vec::new();
    for example in ["leader-ring", "ping-pong"] {
        let folder = format!("examples/{example}");
        let specification = root().join(&folder).join(format!("{example}.evml"));
        let configs = listed(&folder).into_iter().filter(|path| is_config(path));
        found.extend(configs.map(|config| (specification.clone(), config)));
    }
    let configs = listed("tests/specs").into_iter().filter(|path| is_config(path));
    found.extend(configs.map(|config| (config.with_extension("evml"), config)));
    assert!(found.len() > 20, "only {} configurations were found", found.len());
    found
}

/// Reads a configuration as every command does, shows what is wrong, and computes its values.
fn open(analysis: &Analysis, name: &str, text: &str) {
    let mut sources: SourceMap = analysis.sources.clone();
    let (_, found) = config::read(&mut sources, &analysis.hir, name, text);
    let shown = render(&sources, &found, Format::Human, false);
    assert_eq!(shown.is_empty(), found.is_empty(), "{text}");
    if !found.iter().any(Diagnostic::is_error)
        && let Ok(config) = Config::parse(name, text)
    {
        let names: Vec<_> = analysis.hir.params.iter().map(|param| param.name.as_str()).collect();
        // Values may be unknown to nodes, and they may fault.
        let _ = config.values(&names);
    }
}

#[test]
#[ignore = "slow"]
fn configurations() {
    let mut rng = Rng::new(1);
    for (specification, configuration) in deployments() {
        let path = specification.to_str().expect("the repository's paths are text");
        let analysis = analyse(&Disk, path).expect("the specification is there");
        let name = configuration.file_name().and_then(|name| name.to_str()).expect("a name");
        let text = read(&configuration);
        for _ in 0..CONFIGURATIONS {
            open(&analysis, name, &damaged(&text, &mut rng));
        }
    }
}

#[test]
#[ignore = "slow"]
fn traces() {
    let spec = Spec::leader_ring();
    let mut rng = Rng::new(2);
    let mut refused = 0;
    let mut left = 0;
    let mut made = 0;
    for number in 0..TRACES {
        let Scenario { config, options, .. } = ring::drawn(number as u64 % 40).scenario;
        let program = spec.program(&config);
        let world = |options| {
            let at = |loc| (loc, program.at(loc).expect("every process can be installed"));
            let nodes = config.internal().map(at).collect();
            let mut world: World<Machine, _> =
                World::new(program.schema(), nodes, config.external().collect(), options);
            for (to, msg) in config.messages(world.schema()).expect("they are right") {
                assert!(world.post(to, msg), "a node is there");
            }
            world
        };
        let calm = Options::calm(options.boot);
        let text = damaged(&world(options).run(60).to_json_lines(), &mut rng);
        match Written::read(&text) {
            Err(error) => {
                assert!(!error.to_string().is_empty());
                refused += 1;
            }
            Ok(written) => match world(calm).replay(&written) {
                Err(divergence) => {
                    assert!(!divergence.to_string().is_empty());
                    left += 1;
                }
                Ok(_) => made += 1,
            },
        }
    }
    // The damage is of all kinds: to the form, to the meaning, to what means nothing.
    assert!(refused > 100 && left > 100 && made > 10, "{refused} {left} {made}");
}
