//! Mixed runs beside a search, on several threads, in parts, and with their traces. Their verdicts
//! are in `tests/verdicts/mixed-runs`.

use std::fs;

use crate::command::{Ended, end_of, evc, folder, root};

/// Runs a command line in the folder of the case.
fn run(line: &str, more: &[&str]) -> Ended {
    let words: Vec<&str> = line.split(' ').collect();
    end_of(evc(&words).args(more).current_dir(root().join("tests/verdicts/mixed-runs")), b"")
}

/// The seed that an output names.
fn seed(out: &str) -> &str {
    let (_, rest) = out.split_once("--seed ").expect("it names a seed");
    rest.split_once('`').expect("the seed is quoted").0
}

/// The lines of an output that explain its run.
fn explanation(out: &str) -> Vec<&str> {
    let lines = out.lines().skip_while(|line| !line.starts_with("This run "));
    lines.take_while(|line| !line.starts_with("Random testing")).collect()
}

#[test]
#[ignore = "slow"]
fn a_search_without_end_gives_turns_to_mixed_runs() {
    let deep = "verify lease.evml -c deep.toml --max-states 450000";
    let alone = run(deep, &["--search", "breadth"]);
    assert_eq!(alone.status, Some(3), "{}", alone.out);
    assert!(!alone.out.contains("mixed run"), "{}", alone.out);

    let [one, three] = ["1", "3"].map(|threads| run(deep, &["--threads", threads]));
    assert_eq!(one.status, Some(1), "{}", one.out);
    assert!(one.out.contains("\nadditional random testing: "), "{}", one.out);
    assert_eq!(one.out, three.out);

    let mixed = "verify lease.evml -c deep.toml --search mixed";
    let again = run(mixed, &["--runs", "1", "--seed", seed(&one.out)]);
    assert!(!explanation(&one.out).is_empty());
    assert_eq!(explanation(&again.out), explanation(&one.out));
}

#[test]
#[ignore = "slow"]
fn mixed_runs_begin_long_before_a_search_is_large() {
    let small = run("verify lease.evml -c deep.toml --plain --max-states 5000", &[]);
    assert_eq!(small.status, Some(3), "{}", small.out);
    assert!(!small.out.contains("additional random testing: "), "{}", small.out);
    assert!(small.out.contains("`--search mixed`"), "{}", small.out);

    let larger = "verify lease.evml -c deep.toml --plain --max-states 60000";
    let [one, three] = ["1", "3"].map(|threads| run(larger, &["--threads", threads]));
    assert_eq!(one.status, Some(1), "{}", one.out);
    assert!(one.out.contains("\nadditional random testing: "), "{}", one.out);
    assert_eq!(one.out, three.out);
}

#[test]
#[ignore = "slow"]
fn threads_change_nothing() {
    for line in [
        "verify lease.evml -c lease.toml --search mixed --runs 100",
        "verify relay.evml -c numbered.toml --search mixed --drop 1 --calm 200",
    ] {
        let [one, three] = ["1", "3"].map(|threads| run(line, &["--threads", threads]));
        assert_eq!(one.status, Some(3), "{}", one.out);
        assert_eq!(one.out, three.out);
    }
}

#[test]
#[ignore = "slow"]
fn resumed_runs_find_what_independent_ones_miss() {
    let independent = run("sim lock.evml -c lock.toml --schedule mixed --runs 4000", &[]);
    assert_eq!(independent.status, Some(0), "{}", independent.out);

    let search = "verify lock.evml -c lock.toml --search mixed --runs 4000";
    let [one, two, many] = ["1", "2", "32"].map(|threads| run(search, &["--threads", threads]));
    assert_eq!(one.status, Some(1), "{}", one.out);
    assert!(one.out.contains("by branching off an earlier random run"), "{}", one.out);
    assert_eq!([&two.out, &many.out], [&one.out; 2]);
}

/// Whether one of five searches finds the mistake that replaces a text in a specification of the
/// benchmark.
fn is_planted_mistake_found(name: &str, right: &str, wrong: &str) -> bool {
    let original = root().join(format!("tests/bench/specs/mistakes/reported/{name}.evml"));
    let planted = folder(&format!("mixed {name}")).join(format!("{name}.evml"));
    let text = fs::read_to_string(&original).expect("the benchmark has it");
    fs::write(&planted, text.replace(right, wrong)).expect("the folder is there");
    fs::copy(original.with_extension("toml"), planted.with_extension("toml"))
        .expect("it has a configuration");
    (1..=5).any(|seed| {
        let search = format!("verify --search mixed --runs 50000 --seed {seed}");
        run(&search, &[&planted.display().to_string()]).out.ends_with("\nviolated\n")
    })
}

#[test]
#[ignore = "long"]
fn a_mistake_that_needs_three_elections_in_one_order_is_found() {
    assert!(is_planted_mistake_found("missed", "epoch = b.epoch + 1", "true"));
}

#[test]
#[ignore = "long"]
fn a_mistake_that_needs_several_changes_of_members_before_an_election_is_found() {
    let right = "s.role = Inactive & m.stamp > s.stamp";
    assert!(is_planted_mistake_found("active", right, "s.role = Inactive"));
}

#[test]
fn a_claim_that_reads_only_some_fields_of_a_record_is_judged() {
    for (claim, status) in [("by_count", 1), ("by_flag", 1), ("by_detail", 1), ("bounded", 3)] {
        let ended = run("verify unread.evml --search mixed --runs 5 --only", &[claim]);
        assert_eq!(ended.status, Some(status), "{claim}: {}{}", ended.out, ended.err);
    }
}

#[test]
fn some_runs_serve_all_requests_before_a_timer() {
    let found = run("sim errands.evml -c errands.toml --schedule mixed --runs 100", &[]);
    assert!(found.out.contains("unfinished: violated\n"), "{}{}", found.out, found.err);
}

#[test]
#[ignore = "slow"]
fn mixed_runs_alone_check_the_lemmas_of_a_proof() {
    let file = folder("mixed lemmas").join("lock.evml");
    let text = fs::read_to_string(root().join("tests/verdicts/mixed-runs/lock.evml")).unwrap();
    fs::write(&file, text.replace("place < 12", "place >= 0")).unwrap();
    let verify = |bound: &str, options: &str| {
        let lemma = format!("let near = forall l : Loc. value-at Lock'state l {bound} ;;");
        fs::write(file.with_extension("proof"), lemma + "\nguarantee near\n").unwrap();
        run(&format!("verify -c lock.toml {options}"), &[&file.display().to_string()])
    };
    let mixed = "--search mixed --runs 600 --seed 1";

    let [one, many] = [1, 32].map(|threads| verify("< 2", &format!("{mixed} --threads {threads}")));
    assert_eq!(one.status, Some(1), "{}{}", one.out, one.err);
    assert!(one.out.contains("lemma near: violated\n"), "{}", one.out);
    assert!(one.out.contains("schedule, 3 events\n"), "{}", one.out);
    assert_eq!(many.out, one.out);
    assert_eq!(verify("< 2", "--search breadth").status, Some(0));

    let right = verify(">= 0", mixed);
    assert_eq!(right.status, Some(3));
    assert!(right.out.contains("proof: no violation found in 4 runs\n"), "{}", right.out);

    let unreadable = verify("<", mixed);
    assert_eq!(unreadable.status, Some(3));
    assert!(unreadable.err.contains("the file has errors"), "{}", unreadable.err);
}

#[test]
#[ignore = "slow"]
fn liars_with_too_many_lies_sign_the_messages_of_others() {
    let found = run("verify tickets.evml -c tickets.toml --byzantine c", &[]);
    assert_eq!(found.status, Some(1), "{}{}", found.out, found.err);
    assert!(found.out.contains("receives ticket signed c (9, 9, 9, 9)"), "{}", found.out);
    assert!(found.out.contains("this is a sample"), "{}", found.out);
}

#[test]
#[ignore = "slow"]
fn a_liar_splits_eight_nodes_within_few_runs() {
    let found = run("verify echoes.evml -c echoes.toml --search mixed --runs 200", &[]);
    assert!(found.out.contains("same_bit: violated\n"), "{}{}", found.out, found.err);
}

#[test]
#[ignore = "long"]
fn a_search_notes_a_stall_and_goes_on() {
    let ended =
        run("verify relay.evml -c numbered.toml --drop 1 --calm 200 --max-states 250000", &[]);
    assert!(ended.err.contains("note: a mixed run seems to stall"), "{}", ended.err);
    assert!(ended.out.contains("covered 250000 states"), "{}", ended.out);
}

#[test]
#[ignore = "slow"]
fn the_simulator_replays_counterexamples_and_stalls() {
    let trace = folder("mixed traces").join("run.jsonl").display().to_string();
    for (system, options, status, verdict) in [
        ("lease.evml -c careless.toml", "--runs 50", 1, "granted_once: violated"),
        (
            "relay.evml -c numbered.toml",
            "--runs 50 --stops s --calm 200",
            3,
            "served: not evaluated",
        ),
    ] {
        let found = run(&format!("sim {system} --schedule mixed {options}"), &["--trace", &trace]);
        assert_eq!(found.status, Some(status), "{}{}", found.out, found.err);
        let replayed = run(&format!("sim {system}"), &["--replay", &trace]);
        assert!(replayed.out.contains(verdict), "{}{}", replayed.out, replayed.err);
    }
}

#[test]
#[ignore = "slow"]
fn parts_add_up() {
    let file = folder("mixed parts").join("parts.out").display().to_string();
    let join = |line: &str, parts: &[&str]| {
        let outputs: String = parts.iter().map(|part| run(line, &["--part", part]).out).collect();
        fs::write(&file, outputs).unwrap();
        run("join", &[&file])
    };
    let simulation = "sim lease.evml -c lease.toml --schedule mixed --runs 9";
    let joined = join(simulation, &["0/2", "1/2"]);
    assert_eq!(joined.status, Some(0), "{}{}", joined.out, joined.err);
    let coverage = joined.out.lines().nth(1).unwrap();
    assert!(run(simulation, &[]).out.starts_with(&format!("lease: {coverage}\n")), "{coverage}");
    assert_eq!(join(simulation, &["1/2"]).status, Some(3));
    // The last part has no run.
    let two_runs = "sim lease.evml -c lease.toml --schedule mixed --runs 2";
    assert_eq!(join(two_runs, &["0/3", "1/3", "2/3"]).status, Some(0));

    let search = |config: &str| format!("verify lease.evml -c {config} --search mixed --runs 9");
    assert_eq!(join(&search("lease.toml"), &["0/2", "1/2"]).status, Some(3));
    assert_eq!(join(&search("careless.toml"), &["0/2", "1/2"]).status, Some(1));
}
