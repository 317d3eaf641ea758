//! What each command, order of search and reduction does with a head that reads only states, with
//! one that reads messages, and with a bound on states.

use std::fs;

use crate::command::{file, folder, root, run_in};
use crate::solver::has_solver;

/// The claims of the bank: an invariant and a convergence for each kind of head.
const INVARIANTS: [&str; 2] = ["solvent", "conserved"];
const CONVERGENCES: [&str; 2] = ["settled", "drained"];

/// The bounds that read only states, and messages. Each cuts some states of the bank.
const BOUND_ON_STATES: &str = "[verify]\nbound = \"modest\"\n";
const BOUND_ON_MESSAGES: &str = "[verify]\nbound = \"calm\"\n";

/// Clients that give the bank infinitely many states.
const ENDLESS_CLIENTS: &str = "[[clients]]\nto = [\"a\", \"b\"]\nheader = \"pay\"\nvalues = [\"a\", \"b\"]\ntimes = \"any\"\n";

/// Runs a command on the bank, with more text at the end of its configuration. Checks the exit
/// status and a part of the output, and returns the output.
#[track_caller]
fn assert_prints(configuration: &str, command: &str, status: i32, expected: &str) -> String {
    let test = std::thread::current().name().expect("a test has a name").replace("::", "-");
    let folder = &folder(&test);
    let read = |name| fs::read_to_string(root().join("tests/verdicts/heads").join(name));
    file(folder, "bank.evml", &read("bank.evml").expect("it is there"));
    file(folder, "bank.toml", &(read("bank.toml").expect("it is there") + configuration));
    file(folder, "paid.log", "{\"node\":\"a\",\"receives\":\"pay\",\"value\":\"b\"}\n");
    let mut words: Vec<&str> = command.split(' ').collect();
    words.insert(1, "bank.evml");
    let ended = run_in(folder, &words);
    let output = ended.out + &ended.err;
    assert_eq!(ended.status, Some(status), "evc {command}\n{output}");
    assert!(output.contains(expected), "evc {command}\n`{expected}` is missing in:\n{output}");
    output
}

#[track_caller]
fn assert_holds(configuration: &str, claim: &str, options: &str) {
    let command = format!("verify --only {claim} {options}");
    assert_prints(configuration, command.trim_end(), 0, &format!("{claim}: held"));
}

#[track_caller]
fn assert_refused(configuration: &str, claim: &str, options: &str) {
    let command = format!("verify --only {claim} {options}");
    assert_prints(configuration, command.trim_end(), 3, &format!("{claim}: not evaluated"));
}

/// Checks that the mistake of the bank violates a claim.
#[track_caller]
fn assert_finds_fee(configuration: &str, claim: &str, options: &str) {
    let command = format!("verify --only {claim} --with fee=5 {options}");
    assert_prints(configuration, &command, 1, &format!("{claim}: violated"));
}

#[test]
fn a_search_covers_all_failures_links_delays_and_liars() {
    let environments = [
        "--drop 1",
        "--links fifo",
        "--delays timed",
        "--stops 1",
        "--cuts a:b",
        "--crashes 1 --recovery kept",
    ];
    for configuration in ["", BOUND_ON_STATES, BOUND_ON_MESSAGES] {
        for claim in INVARIANTS {
            for environment in environments {
                assert_holds(configuration, claim, environment);
            }
            assert_finds_fee(configuration, claim, "--links fifo --drop 1");
        }
        let command = "verify --only conserved --byzantine b --lies 1";
        assert_prints(configuration, command, 1, "conserved: violated");
    }
}

#[test]
fn other_orders_of_search_refuse_only_convergences() {
    for search in ["--search depth", "--search random", "--search swarm"] {
        for claim in INVARIANTS {
            assert_finds_fee("", claim, search);
        }
        for claim in CONVERGENCES {
            assert_refused("", claim, search);
        }
        // Two transfers cross only outside the bound.
        let command = format!("verify --reach crossing {search}");
        assert_prints("[verify]\nbound = \"unpaid\"\n", &command, 1, "the bound `unpaid`");
    }
}

#[test]
fn mixed_runs_check_all_heads_and_end_at_a_bound() {
    let mixed = "--search mixed --runs 20";
    for claim in ["solvent", "conserved", "settled"] {
        assert_finds_fee("", claim, mixed);
    }
    assert_prints("", &format!("verify --only drained --drop 1 {mixed}"), 1, "drained: violated");
    let command = format!("verify --only settled --with fee=5 {mixed}");
    assert_prints("[verify]\nbound = \"unpaid\"\n", &command, 3, "stays inside the bound");
}

#[test]
fn possible_promises_refuse_only_liveness_inside_a_bound() {
    for claim in CONVERGENCES {
        assert_holds("", claim, "--promises possible");
        assert_refused(BOUND_ON_MESSAGES, claim, "--promises possible");
    }
    assert_finds_fee("", "settled", "--promises possible");
    assert_holds(BOUND_ON_MESSAGES, "conserved", "--promises possible");
}

#[test]
fn a_filter_refuses_convergences_and_the_messages_that_it_names() {
    let filter = "[verify.only]\n\"bank credit\" = '\\n. n <= 2'\n";
    assert_holds(filter, "solvent", "");
    for claim in ["settled", "conserved", "drained"] {
        assert_refused(filter, claim, "");
    }
    assert_holds(&format!("{BOUND_ON_STATES}{filter}"), "solvent", "");
}

#[test]
fn forgetting_refuses_all() {
    let forgetting = "[verify.forget]\nAccount = '\\balance. ([], ())'\n";
    for claim in INVARIANTS.into_iter().chain(CONVERGENCES) {
        assert_refused(forgetting, claim, "");
    }
    let bounded = format!("{BOUND_ON_STATES}{forgetting}");
    assert_prints(&bounded, "verify", 3, "the search cannot use the bound `modest`");
}

#[test]
fn an_upgrade_refuses_messages_and_bounds() {
    assert_holds("", "solvent", "--from bank.evml");
    assert_refused("", "conserved", "--from bank.evml");
    assert_refused(BOUND_ON_STATES, "solvent", "--from bank.evml");
}

#[test]
fn a_simulation_checks_all_heads_and_ignores_the_bound() {
    for configuration in ["", "[verify]\nbound = \"rich\"\n"] {
        let output = assert_prints(configuration, "sim", 0, "drained: held");
        assert!(output.contains("solvent: held"), "{output}");
        let output = assert_prints(configuration, "sim --with fee=5", 1, "conserved: violated");
        assert!(output.contains("settled: violated"), "{output}");
    }
}

#[test]
fn an_attack_refuses_all_heads() {
    for claim in INVARIANTS {
        assert_prints("", &format!("sim --attack {claim}"), 3, "about the states of several nodes");
    }
    for claim in CONVERGENCES {
        assert_prints("", &format!("sim --attack {claim}"), 3, "not support convergence");
    }
}

#[test]
fn a_log_shows_states_but_no_messages_and_ignores_the_bound() {
    for configuration in ["", "[verify]\nbound = \"rich\"\n"] {
        let output = assert_prints(configuration, "conform paid.log", 3, "solvent: held");
        assert!(output.contains("conserved: not evaluated"), "{output}");
        assert!(!output.contains("crossing"), "{output}");
    }
}

#[test]
#[ignore = "slow"]
fn proofs_refuse_several_classes_and_messages_and_ignore_the_bound() {
    if !has_solver() {
        return;
    }
    for configuration in ["", "[verify]\nbound = \"rich\"\n"] {
        for claim in ["paid_for", "conserved", "drained"] {
            let command = format!("prove --check {claim}");
            assert_prints(configuration, &command, 3, &format!("{claim}: not evaluated"));
        }
        let mistaken = "prove --check solvent -c bank.toml --with fee=5";
        assert_prints(configuration, mistaken, 1, "solvent: violated");
    }
}

#[test]
#[ignore = "slow"]
fn large_searches_name_the_reductions_that_they_lack() {
    let disabled = |bound: &str, claim: &str| {
        let command = format!("verify --only {claim} --search breadth --max-states 31000");
        let output = assert_prints(&format!("{ENDLESS_CLIENTS}{bound}"), &command, 3, "incomplete");
        let lines = output.lines().filter(|line| line.starts_with("reductions not used"));
        lines.collect::<Vec<_>>().join("\n")
    };
    assert_eq!(disabled("", "paid_for"), "");
    let all = ": `alike` (bisimulation), `order` (partial order), `symmetry` and `saturation` \
               (subsumption), because the search has to count undelivered messages";
    assert!(disabled("", "ordered").ends_with(all));
    assert!(disabled(BOUND_ON_MESSAGES, "paid_for").ends_with(all));
    let all_but_alike = ": `order` (partial order), `symmetry` and `saturation` (subsumption), because \
                         the bound has to be checked in every state";
    assert!(disabled(BOUND_ON_STATES, "paid_for").ends_with(all_but_alike));
}
