//! The law of rankings: a search for liveness finds no violation of a claim that a ranking proves,
//! in any configuration that meets the printed assumptions. The files of a difference are kept.

use std::fs;
use std::path::Path;

use evc_api::{Disk, Plain, Specification, verify};
use evc_options::verify::Arguments;
use evc_prove::{Assumption, Verdict};
use evc_random::{Placement, Relays, relays};
use evc_runtime::rng::Rng;
use evc_verify::Status;

use super::arguments::parse;
use super::campaign;
use super::proofs::findings;
use crate::solver::has_solver;

/// The options of each search. A fault would end it before it comes to liveness.
const OPTIONS: [&str; 7] =
    ["--allow-faults", "--local", "300", "--max-states", "5000", "--runs", "0"];

/// The numbers of the texts and of their results.
#[derive(Debug, Default)]
struct Tally {
    texts: u64,
    proved: u64,
    /// The complete searches in which a proved claim has held.
    held: u64,
}

/// Checks the text with a seed, whose files go to a folder.
fn check(seed: u64, folder: &Path, tally: &mut Tally) -> Result<(), String> {
    let Relays { specification, proof, placements } = relays(&mut Rng::new(seed));
    fs::create_dir_all(folder).expect("the folder for temporary files can be written");
    let write = |name: &str, text: &str| {
        fs::write(folder.join(name), text).expect("the folder is there");
        folder.join(name).to_string_lossy().into_owned()
    };
    let path = write("f.evml", &specification);
    write("f.proof", &proof);
    let findings = findings(Path::new(&path));
    let claim = findings.judgements.last().expect("the claim follows the lemmas");
    tally.texts += 1;
    if !matches!(claim.verdict, Verdict::Proved) {
        return Ok(());
    }
    tally.proved += 1;
    let needs_nodes = findings.assumed.iter().any(|it| matches!(it, Assumption::InternalToNodes));
    let specification = Specification::load(Disk, &path).expect("the prover has read it");
    let arguments: Arguments = parse(["verify", &path].into_iter().chain(OPTIONS));
    for Placement { configuration, has_internal_output } in placements {
        if has_internal_output && needs_nodes {
            continue;
        }
        let config = write("f.toml", &configuration);
        let deployment = specification.configure(&config).map_err(|error| error.to_string())?;
        let report = verify(&deployment, &arguments.settings(), &Plain);
        match report.map_err(|error| error.to_string())?.last().status(&claim.name) {
            Some(Status::Held(_)) => tally.held += 1,
            Some(Status::Covered | Status::Vacuous(_)) => {}
            status => {
                let options = OPTIONS.join(" ");
                return Err(format!("it is proved, but {status:?}\n  evc verify {path} {options}"));
            }
        }
    }
    Ok(())
}

/// Checks the texts with some seeds. `name` is a part of the name of their folder.
fn check_all(seeds: impl Iterator<Item = u64>, name: &str) -> Tally {
    let mut tally = Tally::default();
    let mut wrong = Vec::new();
    for seed in seeds {
        let folder = std::env::temp_dir().join(format!("evc-{name}-{}-{seed}", std::process::id()));
        match check(seed, &folder, &mut tally) {
            Ok(()) => fs::remove_dir_all(folder).expect("its files are there"),
            Err(difference) => {
                println!("seed {seed}: {difference}\n");
                wrong.push(seed);
            }
        }
    }
    println!("{tally:?}");
    assert!(wrong.is_empty(), "see above for the seeds {wrong:?}");
    tally
}

#[test]
#[ignore = "slow"]
fn ranked_claims_hold_in_all_fair_runs() {
    if has_solver() {
        let Tally { texts, proved, held } = check_all(0..16, "rankings");
        assert!(4 * proved >= texts && held >= proved);
    }
}

#[test]
#[ignore = "campaign"]
fn rankings_for_long() {
    if has_solver() {
        check_all(campaign::seeds(0), "rankings-for-long");
    }
}
