//! The law of proofs: a proved claim holds in each simulation that meets the printed assumptions.
//!
//! Each random specification has a proof file and several configurations, with a second client or
//! a node without a process. The definition of the language judges the runs. The files of a
//! difference are kept.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use evc_api::{Deployment, Disk, Plain, Specification, Trace, sim, simulate};
use evc_driver::Analysis;
use evc_hir::DefId;
use evc_prove::prove;
use evc_reference::{Claim, Reference, Run, Vacuity, Verdict};
use evc_runtime::rng::Rng;
use evc_solver::{Assumption, Control, Findings, Judgement, Program, Solver, Task};

use super::campaign;
use crate::solver::has_solver;

/// The seeds of the slow test. They draw a text that is included twice, a forwarded input,
/// a lemma, and refinements with steps at idle nodes and at clients.
const SEEDS: [u64; 6] = [0, 5, 10, 11, 19, 24];

/// The solver's work for one query. The true claims here need little, and the false ones take all
/// that there is.
const WORK_MAX: u64 = 10_000;

/// The number of simulations of each configuration.
const RUNS: u64 = 2;

/// The features of a proved claim, or of a run on which it was judged.
const FEATURES: [&str; 7] = [
    "lemma",
    "refines",
    "included twice",
    "assuming",
    "second client",
    "idle node",
    "internal message to a client",
];

/// The number of times that a proved claim with each feature has held, or was excused by an
/// assumption.
type Tally = BTreeMap<&'static str, u64>;

/// A complete run of a configuration.
struct Simulation<'s> {
    deployment: &'s Deployment,
    reference: &'s Reference,
    trace: &'s Trace,
    run: Run,
}

impl Simulation<'_> {
    /// The verdict on the claim or assumption with a name, or on its twin. There is none for the
    /// lemma about the ghost state of a refinement.
    fn verdict(&self, name: &str) -> Option<Verdict> {
        let reference = self.reference;
        let definitions = (0..).map(DefId).take(reference.hir().defs.len()).map(Claim::Definition);
        let mut all = reference.claims().into_iter().chain(definitions);
        let names = [name.to_owned(), format!("{name}_twin")];
        let claim = all.find(|claim| names.contains(&reference.name(*claim)))?;
        reference.judge(&self.run, &[claim]).pop()
    }

    fn tells_clients(&self) -> bool {
        let mut sends = self.trace.records().iter().flat_map(|record| &record.sends);
        sends.any(|send| send.external && send.header.to_string().contains("tell"))
    }

    /// Whether the run meets an assumption, as a user would read its words.
    fn meets(&self, assumption: &Assumption) -> bool {
        if let Assumption::Declared { name, .. } = assumption {
            return match self.verdict(name).expect("each assumption has a meaning on runs") {
                Verdict::Held(_) | Verdict::Vacuous(_) => true,
                Verdict::Violated(_) => false,
                Verdict::NotEvaluated(obstacle) => panic!("`{name}`: {obstacle:?}"),
            };
        }
        match &*assumption.to_string() {
            "that internal messages go only to nodes" => !self.tells_clients(),
            "that there is only one node (for `refines`)" => {
                self.deployment.config.internal().count() == 1
            }
            // No configuration lists a location twice.
            "that no location is listed twice in a parameter"
            | "that no value is listed twice in a parameter" => true,
            other => panic!("the proof assumes {other}"),
        }
    }

    /// The features of a claim and of this run, in the order of [`FEATURES`].
    fn features(&self, judgement: &Judgement) -> [bool; FEATURES.len()] {
        let config = &self.deployment.config;
        let has_node = |name: &str| config.internal().any(|node| node.to_string() == name);
        let mut sends = self.trace.records().iter().flat_map(|record| &record.sends);
        [
            judgement.is_lemma,
            judgement.kind == "refines",
            judgement.name.starts_with("b_"),
            !judgement.assumed.is_empty(),
            sends.any(|send| send.to.to_string() == "d"),
            has_node("i"),
            self.tells_clients(),
        ]
    }

    /// Checks the proved claims whose assumptions the run meets.
    fn check(&self, findings: &Findings, tally: &mut Tally) -> Result<(), String> {
        for (index, judgement) in findings.judgements.iter().enumerate() {
            if !matches!(judgement.verdict, evc_solver::Verdict::Proved) {
                continue;
            }
            if !findings.assumed_by(index).iter().all(|assumption| self.meets(assumption)) {
                *tally.entry("excused").or_default() += 1;
                continue;
            }
            let name = &judgement.name;
            match self.verdict(name) {
                None => assert_eq!(name, "alike", "the other claims have a meaning on runs"),
                Some(Verdict::Held(_) | Verdict::Vacuous(Vacuity::Nothing(_))) => {
                    let features = FEATURES.into_iter().zip(self.features(judgement));
                    for (feature, _) in features.filter(|(_, is_there)| *is_there) {
                        *tally.entry(feature).or_default() += 1;
                    }
                }
                // A claim that is vacuous here rests on an assumption that is not printed.
                Some(verdict) => return Err(format!("`{name}` is proved, but {verdict:?}")),
            }
        }
        Ok(())
    }
}

/// The verdicts of the prover on a specification with the proof beside it.
pub fn findings(path: &Path) -> Findings {
    let proof = path.with_extension("proof");
    let text = fs::read_to_string(&proof).expect("it was written");
    let [path, proof] = [path, &proof].map(|path| path.to_string_lossy());
    let analysis = evc_driver::analyse_with_proof(&Disk, &path, &proof, &text);
    let analysis = analysis.expect("the files are there");
    assert!(analysis.has_no_errors(), "{proof}: {:#?}", analysis.diagnostics);
    let Analysis { hir, sources, file, included, .. } = &analysis;
    let task = Task { hir, sources, file: *file, proof: included.last().copied(), selected: &[] };
    let solver = &mut Solver::start(Program::Z3).expect("the test has found it");
    solver.limit_work(WORK_MAX);
    prove(&task, solver, &Control::QUIET).unwrap_or_else(|error| panic!("{path}: {error:?}"))
}

/// Checks the specification with a seed, whose files go to a folder.
fn check(seed: u64, folder: &Path, tally: &mut Tally) -> Result<(), String> {
    let proof = evc_random::proof(&mut Rng::new(seed));
    fs::create_dir_all(folder).expect("the folder for temporary files can be written");
    for (name, text) in &proof.files {
        fs::write(folder.join(name), text).expect("the folder is there");
    }
    let path = folder.join("f.evml");
    let specification = Specification::load(Disk, &path.to_string_lossy());
    let specification = specification.map_err(|error| error.to_string())?;
    let findings = findings(&path);
    for (index, text) in proof.configurations.iter().enumerate() {
        let config = folder.join(format!("f-{index}.toml"));
        fs::write(&config, text).expect("the folder is there");
        let deployment = &specification.configure(&config).map_err(|error| error.to_string())?;
        let reference = &deployment.reference().expect("the configuration has all parameters");
        for seed in 0..RUNS {
            let mut settings = sim::Settings { no_claims: true, ..sim::Settings::default() };
            settings.run.seed = seed;
            let report =
                simulate(deployment, &settings, &Plain).map_err(|error| error.to_string())?;
            let trace = report.trace();
            let run = Run::of(trace).expect("it was simulated").among(deployment.config.internal());
            let simulation = Simulation { deployment, reference, trace, run: run.ended([]) };
            simulation.check(&findings, tally).map_err(|difference| {
                let [path, config] = [&path, &config].map(|path| path.display());
                format!("{difference}\n  evc sim {path} --config {config} --seed {seed}")
            })?;
        }
    }
    fs::remove_dir_all(folder).expect("its files are there");
    Ok(())
}

/// Checks the specifications with some seeds. `name` is a part of the name of their folder.
fn check_all(seeds: impl Iterator<Item = u64>, name: &str) -> Tally {
    let folder = std::env::temp_dir().join(format!("evc-{name}-{}", std::process::id()));
    let mut tally = Tally::new();
    let mut wrong = Vec::new();
    for seed in seeds {
        *tally.entry("specifications").or_default() += 1;
        if let Err(difference) = check(seed, &folder.join(seed.to_string()), &mut tally) {
            println!("seed {seed}: {difference}\n");
            wrong.push(seed);
        }
    }
    println!("{tally:#?}");
    assert!(wrong.is_empty(), "see above for the seeds {wrong:?}");
    tally
}

#[test]
#[ignore = "slow"]
fn proved_claims_hold_in_all_configurations() {
    if !has_solver() {
        return;
    }
    let tally = check_all(SEEDS.into_iter(), "configurations");
    for feature in FEATURES.into_iter().chain(["excused"]) {
        assert!(tally.contains_key(feature), "{feature}: {tally:?}");
    }
}

#[test]
#[ignore = "campaign"]
fn configurations_of_proofs_for_long() {
    if has_solver() {
        check_all(campaign::seeds(0), "configurations-for-long");
    }
}
