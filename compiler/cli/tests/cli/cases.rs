//! Case files: each folder of `tests/verdicts` has small specifications, and a `session.txt` with
//! commands, their outputs and their exit statuses.
//!
//! A line that begins with `$ evc` is a command; its words are separated by spaces. Lines that
//! begin with `#` before a command are comments.
//!
//! `cargo test` runs each command once, with the program. With `EVC_TWICE=N`, which the scripts in
//! `.ci` set, the library also answers each Nth command if that only prints reports. The program
//! then has to give the same report as JSON, with its own threads and files.

mod json;
mod library;

use std::fs;
use std::path::Path;

use evc_api::Memory;
use expect_test::expect_file;

use crate::command::{Ended, end_of, evc, folder, root};
use crate::solver::has_solver;

const CASES: &str = "tests/verdicts";

const PROMPT: &str = "$ evc ";

/// The start of a line that sessions leave out, because its numbers depend on the passes of the IR.
const CONFIRMED: &str = "compiled correctly: ";

evc_tests::test_each! {
    paths: folders,
    check: assert_replays,
    aliases,
    #[ignore = "slow"]
    assumptions,
    attack_causes,
    bounded_refinement,
    #[ignore = "slow"]
    bounded_variables,
    carries,
    causal_order,
    #[ignore = "slow"]
    chosen_failures,
    claims_on_missing_events,
    #[ignore = "slow"]
    claims_on_several_events,
    #[ignore = "slow"]
    claims_with_arguments,
    #[ignore = "slow"]
    claims_with_helpers,
    #[ignore = "slow"]
    class_arguments,
    clients,
    #[ignore = "slow"]
    compound_keys,
    constructors_in_patterns,
    convergence,
    convergence_events,
    #[ignore = "slow"]
    copies,
    coverage,
    current_states,
    cut_connections,
    damaged_configurations,
    #[ignore = "slow"]
    data_equality,
    deadlines,
    delayed_answers,
    expectations,
    expected_goals,
    false_parts,
    following,
    foreign_states,
    global_invariants,
    goals,
    goals_shortest,
    #[ignore = "slow"]
    growth,
    halted_processes,
    hangs,
    heads,
    #[ignore = "slow"]
    hidden_values,
    #[ignore = "slow"]
    large_searches,
    #[ignore = "slow"]
    late_reductions,
    late_sends,
    #[ignore = "slow"]
    liars_reported,
    #[ignore = "slow"]
    liars_symmetry,
    #[ignore = "slow"]
    liars_values,
    #[ignore = "slow"]
    lies,
    lies_of_other_places,
    limits,
    listed_claims,
    #[ignore = "slow"]
    liveness,
    liveness_and_duplicates,
    log_faults,
    log_inference,
    log_items,
    log_lines,
    log_mappings,
    log_order,
    log_parts,
    log_refusals,
    log_times,
    log_wrappers,
    long_values,
    misspelt_table,
    #[ignore = "slow"]
    mixed_runs,
    needed_states,
    needless_requests,
    #[ignore = "slow"]
    near_copies,
    #[ignore = "slow"]
    observed_faults,
    #[ignore = "slow"]
    old_copies,
    one_name,
    #[ignore = "slow"]
    ordered_links,
    own_limits,
    #[ignore = "slow"]
    patterns,
    progress_after_restart,
    #[ignore = "slow"]
    proofs_about_states,
    #[ignore = "slow"]
    proofs_assumed,
    #[ignore = "slow"]
    proofs_at_clients,
    #[ignore = "slow"]
    proofs_included_twice,
    #[ignore = "slow"]
    proofs_of_inputs,
    #[ignore = "slow"]
    proofs_of_refinements,
    #[ignore = "slow"]
    proofs_tried,
    #[ignore = "slow"]
    proofs_vacuous,
    #[ignore = "slow"]
    proofs_with_witnesses,
    #[ignore = "slow"]
    properties,
    quorums,
    quiet_omissions,
    reached_counts,
    refined_choice,
    refined_outputs,
    replay,
    restarts,
    safe_defaults,
    several_values,
    shared_folder,
    shortcuts,
    #[ignore = "slow"]
    shortest_runs,
    silent_processes,
    skipped_files,
    stand_ins,
    strong_fairness,
    suites,
    symmetry_delays,
    #[ignore = "slow"]
    symmetry_groups,
    timed_delays,
    trace_ends,
    undelivered_growth,
    unexplored_states,
    unfair_actions,
    unfinished_runs,
    #[ignore = "slow"]
    unjudged_claims,
    unreached,
    upgraded_convergences,
    #[ignore = "slow"]
    upgraded_states,
    upgrades,
    upgrades_combined,
    vacant_nodes,
    vacuity,
    #[ignore = "slow"]
    vacuity_with_reductions,
    #[ignore = "slow"]
    vacuous_claims,
    volatile,
}

/// The folders of all cases, from the root.
fn folders() -> Vec<String> {
    let entries = fs::read_dir(root().join(CASES)).expect("the folder is there");
    let paths = entries.map(|entry| entry.expect("it can be read").path());
    let folders = paths.filter(|path| path.is_dir());
    folders.map(|it| format!("{CASES}/{}", it.file_name().expect("it has one").display())).collect()
}

/// Runs the commands of a case in a copy of its folder, and compares the session.
fn assert_replays(case: &str) {
    let name = evc_tests::each::name(case);
    let case = &root().join(case);
    let copy = folder(&format!("case-{name}"));
    for entry in fs::read_dir(case).expect("it is a folder") {
        let entry = entry.expect("it can be read");
        fs::copy(entry.path(), copy.join(entry.file_name())).expect("a case has only files");
    }
    let path = case.join("session.txt");
    let expected = fs::read_to_string(&path).expect("a case has a session");
    if expected.contains("$ evc prove ") && !has_solver() {
        return;
    }
    let mut session = String::new();
    let period: Option<usize> =
        std::env::var("EVC_TWICE").ok().map(|it| it.parse().expect("`EVC_TWICE` is a number"));
    let mut commands: usize = 0;
    for line in expected.lines() {
        if let Some(command) = line.strip_prefix(PROMPT) {
            let runs_twice = period.is_some_and(|period| commands.is_multiple_of(period));
            commands += 1;
            session += &format!("{line}\n{}\n", transcript(command, &copy, runs_twice));
        } else if line.starts_with("# ") {
            session += &format!("{line}\n");
        }
    }
    assert!(session.contains(PROMPT), "the session of `{name}` has no command");
    expect_file![path].assert_eq(&format!("{}\n", session.trim_end()));
}

/// The output and the status of a command.
fn transcript(command: &str, folder: &Path, runs_twice: bool) -> String {
    let words: Vec<&str> = command.split_whitespace().collect();
    let run = |more: &[&str]| {
        let Ended { status, out, err } = end_of(evc(&words).args(more).current_dir(folder), b"");
        (out, err, status.expect("no signal has ended the command"))
    };
    // The final random runs of `evc verify` hide mistakes of the search, so its verdicts have to be
    // the same without them.
    let has_runs = words.first() == Some(&"verify") && !words.contains(&"--runs");
    let without_runs = if has_runs { &["--runs", "0"][..] } else { &[] };
    let files = if runs_twice { texts(folder) } else { None };
    let (out, err, status) = match files.and_then(|files| library::answer(&words, files)) {
        Some(library::Answered { out, err, json, status, written }) => {
            let (theirs, their_err, their_status) = run(&[without_runs, &["--json"]].concat());
            let context = format!("`evc {command}` with `--json`");
            assert_eq!((&their_err, their_status), (&err, status.into()), "{context}");
            if has_runs {
                assert_eq!(json::verdicts(&theirs), json::verdicts(&json), "{context}")
            } else {
                assert_eq!(theirs, json, "{context}")
            }
            if words.first() != Some(&"sim") {
                json::check(&json, &out, status);
            }
            for (path, text) in written {
                assert_eq!(fs::read_to_string(folder.join(path)).ok(), Some(text));
            }
            (out, err, their_status)
        }
        None => {
            let (out, err, status) = run(&[]);
            if has_runs && runs_twice {
                assert_eq!(run(without_runs).2, status, "`evc {command} --runs 0`");
            }
            (out, err, status)
        }
    };
    assert!(!out.contains("The search missed this random run"), "`evc {command}`:\n{out}");
    let out: String =
        out.split_inclusive('\n').filter(|line| !line.starts_with(CONFIRMED)).collect();
    format!("{out}{err}[status {status}]\n")
}

/// The files of a folder in memory, unless one of them is not UTF-8.
fn texts(folder: &Path) -> Option<Memory> {
    let text = |entry: std::io::Result<fs::DirEntry>| {
        let entry = entry.expect("the folder can be read");
        Some((entry.file_name().into_string().ok()?, fs::read_to_string(entry.path()).ok()?))
    };
    fs::read_dir(folder).expect("it is a folder").map(text).collect()
}
