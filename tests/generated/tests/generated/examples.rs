//! Every example runs with every configuration that fits it: the interpreter and generated Rust
//! each take random runs together with the definition of the language, as in `evc build`.
//!
//! The specification of `lock` is written in Rust's tokens, which only the macro reads. `twins`
//! compares the macro with the compiler.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::thread;

use evc_deployment::Deployment;
use evc_driver::Analysis;
use evc_ir::System;
use evc_runtime::{Fault, Loc, Process, Schema, stack};
use evc_tests::{Spec, given, read, root};
use evc_verify::{Exercised, Miscompilation, confirm_built};

/// The specifications as generated Rust.
mod generated {
    use super::{Ran, Runner};

    include!(concat!(env!("OUT_DIR"), "/examples.rs"));
}

/// The fraction of the work of `evc build` that each comparison takes.
const SHARES: u64 = 24;

/// The result of the runs of an engine.
type Ran = Result<Exercised, Miscompilation>;

/// A specification with a configuration.
struct Runner<'a> {
    deployment: &'a Deployment,
    system: &'a System,
}

impl Runner<'_> {
    fn run<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        schema: S,
        at: &dyn Fn(Loc) -> Result<Option<P>, Fault>,
    ) -> Ran {
        let confirmed = confirm_built(self.deployment, self.system, &schema, at, SHARES);
        confirmed.expect("the configuration describes a system")
    }
}

/// The configurations in a folder. Its other TOML files are networks, mappings and manifests.
fn configurations(folder: &Path) -> BTreeSet<PathBuf> {
    let entries = std::fs::read_dir(folder).expect("the folder is there");
    let paths = entries.map(|entry| entry.expect("it can be read").path());
    let is_configuration = |path: &PathBuf| match path.extension().and_then(|it| it.to_str()) {
        Some("toml") => read(path).lines().any(|line| line == "[locations]"),
        ending => ending == Some("emlc"),
    };
    paths.filter(is_configuration).collect()
}

/// The deployment of a specification, if a configuration fits it.
fn deployed(analysis: &Analysis, config: &Path) -> Option<Deployment> {
    let mut sources = analysis.sources.clone();
    let name = config.to_string_lossy();
    let (configuration, found) =
        evc_driver::config::read(&mut sources, &analysis.hir, &name, &read(config));
    Deployment::prepare(analysis.clone(), configuration, sources, found).deployment.ok()
}

/// Compares the engines on the specification at a path, and returns the configurations with which
/// it takes steps.
fn compare(path: &Path, configurations: &BTreeSet<PathBuf>) -> Vec<PathBuf> {
    let Spec { analysis, system } = &Spec::load(path);
    let key = path.file_stem().and_then(|stem| stem.to_str()).expect("names are text");
    let mut fitting = Vec::new();
    for config in configurations {
        let Some(deployment) = &deployed(analysis, config) else { continue };
        let runner = Runner { deployment, system };
        let program = deployment.program(system).expect("the configuration fits");
        let names = system.params.iter().map(|param| param.name.as_str());
        let generated = generated::run(key, &runner, &given(names, &deployment.values));
        let generated = generated.expect("generated Rust takes the parameters");
        let interpreted = runner.run(program.schema(), &|loc| program.at(loc));
        for (engine, ran) in [("interpreted", interpreted), ("as Rust", generated)] {
            let case = format!("{key} with {}, {engine}", config.display());
            let exercised = ran.unwrap_or_else(|miscompiled| panic!("{case}: {miscompiled}"));
            fitting.extend((exercised.steps > 0).then(|| config.clone()));
        }
    }
    let sites = evc_fixtures::injection::sites();
    assert!(key != "raft-server" || sites > 20, "faults were injected at {sites} sites of Raft");
    fitting
}

#[test]
fn engines_agree_on_every_example_with_every_configuration() {
    let package = root().join("tests/generated");
    let kv = package.join("../../examples/kv");
    let mut unused = BTreeSet::new();
    let mut threads = Vec::new();
    for path in generated::SPECIFICATIONS.iter().map(|path| package.join(path)) {
        let mut configurations = configurations(path.parent().expect("it is in a folder"));
        // The server `kv` runs this specification.
        if path.ends_with("aneris.evml") {
            configurations.extend(self::configurations(&kv));
        }
        unused.extend(configurations.clone());
        threads.push(thread::spawn(move || stack::ample(|| compare(&path, &configurations))));
    }
    assert!(unused.len() > 70, "only {} configurations are found", unused.len());
    for thread in threads {
        let used = thread.join().expect("the engines agree");
        unused.retain(|config| !used.contains(config));
    }
    // The server gives PBFT its service as Rust functions, which the definition cannot run. The
    // crate `evc-log` sets all parameters of Raft.
    let in_rust = ["pbft.toml", "raft.toml"].map(|name| kv.join(name));
    assert_eq!(Vec::from_iter(unused), in_rust, "no specification takes a step");
}
