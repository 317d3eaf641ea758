//! The law of rankings: a search for liveness finds no violation of a claim that a ranking proves,
//! in any configuration that meets the printed assumptions. If it finds a fault, then the verdict
//! has assumed that there is none, and the trial takes it back. The files of a difference are kept.

use std::fs;
use std::path::Path;

use evc_api::{Disk, Plain, Specification, verify};
use evc_options::verify::Arguments;
use evc_random::{Placement, Relays, relays};
use evc_runtime::rng::Rng;
use evc_solver::{Assumption, Verdict};
use evc_verify::Status;

use super::arguments::parse;
use super::campaign;
use super::proofs::findings;
use super::seeds::check_each_seed;
use crate::command::{Ended, run_in};
use crate::solver::has_solver;

/// The options of each search.
const OPTIONS: [&str; 6] = ["--local", "300", "--max-states", "5000", "--runs", "0"];

/// The numbers of the texts and of their results.
#[derive(Debug, Default)]
struct Tally {
    texts: u64,
    proved: u64,
    /// The proofs that have no lemma.
    unaided: u64,
    /// The complete searches in which a proved claim has held.
    held: u64,
    /// Those of them whose verdict has assumed that no step faults.
    held_without_faults: u64,
    /// The searches that have found a fault.
    faults: u64,
}

/// Checks the text with a seed, whose files go to a folder.
fn check(seed: u64, folder: &Path, tally: &mut Tally) -> Result<(), String> {
    let Relays { specification, proof, has_lemmas, placements } = relays(&mut Rng::new(seed));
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
    tally.unaided += u64::from(!has_lemmas);
    let assumes_no_faults = claim.lists(&Assumption::NoFaults);
    let needs_nodes = findings.assumed.iter().any(|it| matches!(it, Assumption::InternalToNodes));
    let specification = Specification::load(Disk, &path).expect("the prover has read it");
    let arguments: Arguments = parse(["verify", &path].into_iter().chain(OPTIONS));
    for Placement { configuration, has_internal_output } in placements {
        if has_internal_output && needs_nodes {
            continue;
        }
        let config = write("f.toml", &configuration);
        let deployment = specification.configure(&config).map_err(|error| error.to_string())?;
        let report = verify(&deployment, &arguments.to_settings(), &Plain);
        let report = report.map_err(|error| error.to_string())?;
        if report.trace().is_some_and(|trace| trace.summary().faults > 0) {
            if !assumes_no_faults {
                return Err(format!("a step faults, but the proof of {path} has overlooked it"));
            }
            tally.faults += 1;
            check_trial(folder)?;
            continue;
        }
        match report.last().status(&claim.name) {
            Some(Status::Held(_)) => {
                tally.held += 1;
                tally.held_without_faults += u64::from(assumes_no_faults);
            }
            Some(Status::Covered | Status::Vacuous(_)) => {}
            status => {
                let options = OPTIONS.join(" ");
                return Err(format!("it is proved, but {status:?}\n  evc verify {path} {options}"));
            }
        }
    }
    Ok(())
}

/// Checks that `evc prove` shows a fault with the files in a folder, and takes its verdict back.
fn check_trial(folder: &Path) -> Result<(), String> {
    let Ended { status, out, err } = run_in(folder, &["prove", "f.evml", "--runs", "0"]);
    if status == Some(1) && out.contains("`no faults`") && !out.contains("arrives: proved") {
        return Ok(());
    }
    Err(format!("the trial in {} overlooks a fault:\n{out}{err}", folder.display()))
}

#[test]
#[ignore = "slow"]
fn ranked_claims_hold_in_all_fair_runs() {
    if has_solver() {
        let tally = check_each_seed(0..32, "rankings", check);
        assert!(4 * tally.proved >= tally.texts && tally.held >= tally.proved);
        assert!(tally.unaided > 0 && tally.held_without_faults > 0 && tally.faults > 0);
    }
}

#[test]
#[ignore = "campaign"]
fn rankings_for_long() {
    if has_solver() {
        check_each_seed(campaign::seeds(0), "rankings-for-long", check);
    }
}
