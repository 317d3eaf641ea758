//! The law of learned lemmas: without a proof file, `evc prove` proves a random classic protocol
//! exactly if a search finds no violation. The file that it writes then proves the claim alone.

use std::fs;
use std::path::Path;

use evc_random::{Classic, classic};
use evc_runtime::rng::Rng;

use super::campaign;
use super::seeds::check_each_seed;
use crate::command::{Ended, run_in};
use crate::solver::has_solver;

/// The numbers of the protocols with each result.
#[derive(Debug, Default)]
struct Tally {
    proved: u64,
    refused: u64,
}

/// Runs a command, and returns its output if it has the status.
fn output_of(folder: &Path, line: &str, expected: i32) -> Result<String, String> {
    let Ended { status, out, err } = run_in(folder, &line.split(' ').collect::<Vec<_>>());
    if status == Some(expected) {
        return Ok(out);
    }
    Err(format!("`evc {line}` in {} has the status {status:?}:\n{out}{err}", folder.display()))
}

/// Checks the protocol with a seed, whose files go to a folder.
fn check(seed: u64, folder: &Path, tally: &mut Tally) -> Result<(), String> {
    let Classic { specification, configuration, has_mistake } = classic(&mut Rng::new(seed));
    fs::create_dir_all(folder.join("search"))
        .expect("the folder for temporary files can be written");
    fs::write(folder.join("f.evml"), specification).expect("the folder is there");
    // In this folder, `evc prove` does not find the configuration, so no search corrects a proof.
    fs::write(folder.join("search/f.toml"), configuration).expect("the folder is there");
    output_of(folder, "verify f.evml --config search/f.toml", i32::from(has_mistake))?;
    if has_mistake {
        output_of(folder, "prove f.evml", 3)?;
        tally.refused += 1;
        let has_file = folder.join("f.proof").exists();
        return if has_file { Err(format!("{} has a proof", folder.display())) } else { Ok(()) };
    }
    output_of(folder, "prove f.evml", 0)?;
    // This trial evaluates the written lemmas on simulated runs.
    let again = output_of(folder, "prove f.evml --config search/f.toml", 0)?;
    if again.contains("learned lemmas") {
        return Err(format!("the proof in {} was not kept:\n{again}", folder.display()));
    }
    tally.proved += 1;
    Ok(())
}

#[test]
#[ignore = "long"]
fn classic_protocols_are_proved_exactly_if_they_are_right() {
    if has_solver() {
        let tally = check_each_seed(0..6, "learning", check);
        assert!(tally.proved > 0 && tally.refused > 0);
    }
}

#[test]
#[ignore = "campaign"]
fn learning_for_long() {
    if has_solver() {
        check_each_seed(campaign::seeds(0), "learning-for-long", check);
    }
}
