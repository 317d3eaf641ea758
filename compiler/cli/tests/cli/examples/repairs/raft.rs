//! Runs of Raft: lost commands and messages, clusters without a leader, and servers that lose data.

use super::{Outcomes, Run, Session};
use crate::command::{file, folder};

fn raft(script: &'static str) -> Run {
    Run { script, example: "raft-server", config: "raft-server/cluster.toml", ..Run::default() }
}

const JOIN: [&str; 3] = ["s1", "change", r#"Join (s4, "")"#];
const NO_OBJECTION: (&str, &str) = ("if append_contradicts m s", "if false");
const NO_SUSPICION: (&str, &str) = ("{s with role := Leaderless {| |}; suspected := s.term}", "s");

/// A leader sends `committed` for an entry of an earlier term.
fn telling_early(script: &'static str) -> Run {
    Run {
        right: "is_Leader s.role, entry.term = s.term",
        wrong: "is_Leader s.role",
        ..raft(script)
    }
}

fn five_founders() -> Run {
    Run {
        settings: &[
            ("[locations]", "[locations]\ns5 = \"127.0.0.1:7705\""),
            ("s3}", "s3; s4; s5}"),
            ("polls = \"true\"", "polls = \"false\""),
        ],
        messages: &[["s3", "request", "(1, 30)"]],
        ..telling_early("raft-lost-command")
    }
}

fn learner() -> Run {
    Run { messages: &[JOIN, ["s4", "request", "(1, 40)"]], ..telling_early("raft-learner-command") }
}

#[test]
#[ignore = "slow"]
fn a_leader_tells_an_origin_only_of_commits_of_its_own_term() {
    for (run, claim) in [(five_founders(), "one_machine"), (learner(), "state_machine_safety")] {
        let run = Run { second: Some(NO_OBJECTION), ..run };
        let Outcomes { mistaken, shipped } = run.outcomes(&format!("guarantee {claim}: "));
        assert_eq!(mistaken, ["violated"]);
        assert_eq!(shipped, ["held"]);
    }
}

/// A leader of version 0.1.0 has that mistake.
#[test]
#[ignore = "slow"]
fn a_server_that_was_told_too_early_objects_and_keeps_its_entry() {
    let violated = |verdicts: Vec<String>| -> Vec<String> {
        verdicts.into_iter().filter(|verdict| verdict.ends_with("violated")).collect()
    };
    let Outcomes { mistaken, shipped } = learner().outcomes("guarantee ");
    // The leader of term 2 lacks an entry that s4 has applied in term 1, but no log is damaged.
    assert_eq!(violated(mistaken), ["leader_completeness: violated", "uncontradicted: violated"]);
    assert_eq!(violated(shipped), [""; 0]);
}

fn only_voters_stand(script: &'static str) -> Run {
    Run { right: " or map-has slf (members_of s).addresses", wrong: "", calm: 300, ..raft(script) }
}

/// The number of commands that each server has applied in the end.
fn counts(run: &Run) -> Outcomes {
    let count = |machine: String| {
        let (_, rest) = machine.split_once("count := ").expect("a machine has a count");
        rest.chars().take_while(char::is_ascii_digit).collect()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Server.machine = ");
    let [mistaken, shipped] = [mistaken, shipped].map(|all| all.into_iter().map(count).collect());
    Outcomes { mistaken, shipped }
}

#[test]
#[ignore = "slow"]
fn a_learner_that_has_missed_its_promotion_gives_up_its_leader() {
    let run = Run {
        settings: &[("s2; s3}", "s2}")],
        messages: &[["s1", "change", r#"Join (s3, "")"#]],
        second: Some(NO_SUSPICION),
        ..only_voters_stand("raft-promoted-learner")
    };
    let Outcomes { mistaken, shipped } = counts(&run);
    assert_eq!(mistaken, ["0", "0", "0", "0"]);
    assert_eq!(shipped, ["0", "1", "1", "0"]);
}

#[test]
#[ignore = "slow"]
fn a_learner_with_the_newest_log_leads_until_a_voter_has_it() {
    let run = Run { messages: &[JOIN], ..only_voters_stand("raft-newer-learner") };
    let Outcomes { mistaken, shipped } = counts(&run);
    assert_eq!(mistaken, ["0", "0", "0", "0"]);
    assert_eq!(shipped, ["1", "0", "1", "1"]);
}

#[test]
#[ignore = "slow"]
fn a_new_leader_removes_no_member_while_the_rest_has_not_answered() {
    let run = Run {
        messages: &[["s2", "change", "Leave s3"]],
        right: "is_confirmed := false; is_quiet := true",
        wrong: "is_confirmed := false; is_quiet := false",
        calm: 300,
        ..raft("raft-failover")
    };
    let Outcomes { mistaken, shipped } = counts(&run);
    assert_eq!(mistaken, ["0", "0", "0", "0"]);
    assert_eq!(shipped, ["0", "1", "1", "0"]);
}

fn lost_disk() -> Run {
    Run { messages: &[["s1", "read", "1"]], ..raft("raft-lost-disk") }
}

#[test]
#[ignore = "slow"]
fn a_server_follows_no_leader_that_contradicts_its_commits() {
    let (right, wrong) = NO_OBJECTION;
    let entries = Run { right, wrong, ..lost_disk() };
    let snapshot = Run {
        settings: &[("interval = \"8\"", "interval = \"1\"")],
        right: "if snapshot_contradicts m s",
        wrong: "if false",
        ..raft("raft-lost-snapshot")
    };
    for run in [entries, snapshot] {
        let Outcomes { mistaken, shipped } = run.outcomes("Server.term = ");
        assert_eq!(mistaken, ["2", "2", "2", "0"]);
        assert_eq!(shipped, ["1", "2", "2", "0"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_server_answers_no_read_if_the_commit_of_the_leader_contradicts_its_own() {
    let run = Run { right: " & !(contradicts basis.index basis.term s)", wrong: "", ..lost_disk() };
    let Outcomes { mistaken, shipped } = run.outcomes("Reads.is_open = ");
    assert_eq!(mistaken, ["false"; 4]);
    assert_eq!(shipped, ["true", "false", "false", "false"]);
}

#[test]
#[ignore = "slow"]
fn a_heartbeat_shows_that_entries_are_lost() {
    let run = Run {
        right: "if known.is_confirmed then last_sent known else known.matched",
        wrong: "known.matched",
        ..raft("raft-lost-entry")
    };
    let Outcomes { mistaken, shipped } = counts(&run);
    assert_eq!(mistaken, ["0", "0", "0", "0"]);
    assert_eq!(shipped, ["1", "0", "0", "0"]);
}

#[test]
#[ignore = "slow"]
fn a_leader_sends_no_entry_twice_while_it_is_on_its_way() {
    let config = "examples/raft-server/cluster.toml";
    let mut session =
        Session::start(&["examples/raft-server/raft-server.evml", "--config", config]);
    let script =
        "take s1 *time_out\nsettle : raft\ndeliver outside to s1: request\n5 take s1 *tick";
    assert_eq!(session.play(script), [""; 0]);
    let list = session.ask("list");
    let to_second = || list.lines().filter(|line| line.contains("s1 to s2: raft append"));
    assert_eq!(to_second().count(), 6, "{list}");
    assert_eq!(to_second().filter(|line| line.contains("entries := []")).count(), 5, "{list}");
    session.end();
}

#[test]
#[ignore = "slow"]
fn a_server_that_reaches_only_its_leader_reads() {
    let run = Run {
        script: "raft-relayed-read",
        messages: &[["s5", "read", "1"]; 2],
        right: "| is_repeated",
        wrong: "| false",
        ..five_founders()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Reads.is_open = ");
    assert_eq!(mistaken.iter().filter(|is_open| *is_open == "true").count(), 1);
    assert_eq!(shipped, ["false"; 5]);
}

#[test]
#[ignore = "slow"]
fn a_server_repeats_no_command_that_is_withdrawn_or_from_before_its_restart() {
    let withdrawn = Run {
        messages: &[["s3", "request", "(1, 30)"], ["s3", "request", "(1, 0)"]],
        right: "if map-has number s.pending then proposed else s",
        wrong: "s",
        ..raft("raft-withdrawn")
    };
    let restarted = Run {
        messages: &[["s3", "request", "(1, 30)"]],
        right: "beat := false; pending := {->};",
        wrong: "beat := false;",
        ..raft("raft-restarted-origin")
    };
    for run in [withdrawn, restarted] {
        let Outcomes { mistaken, shipped } = run.outcomes("Server.machine = ");
        assert!(mistaken.first().is_some_and(|s1| s1.ends_with("value := 30}")), "{mistaken:?}");
        assert!(shipped.first().is_some_and(|s1| s1.ends_with("value := 0}")), "{shipped:?}");
    }
}

/// Whether s1 has committed the promotion of s4, with the mistaken text and with the shipped one.
fn is_promoted(run: &Run) -> [bool; 2] {
    let Outcomes { mistaken, shipped } = run.outcomes("Server.machine = ");
    [mistaken, shipped].map(|machines| {
        machines.first().expect("s1 has a machine").contains("voters := {| s1; s2; s3; s4 |}")
    })
}

fn distant_learner(right: &'static str, wrong: &'static str) -> Run {
    Run { messages: &[JOIN], right, wrong, ..raft("raft-distant-learner") }
}

#[test]
#[ignore = "slow"]
fn a_learner_with_a_constant_delay_is_promoted_while_the_leader_commits() {
    let moving_goal = distant_learner("round.goal known then", "s.machine.index known then");
    let fixed_limit = distant_learner("patience := number", "patience := 1");
    for run in [moving_goal, fixed_limit] {
        assert_eq!(is_promoted(&run), [false, true], "{}", run.wrong);
    }
}

#[test]
#[ignore = "slow"]
fn a_learner_is_not_promoted_after_a_late_round() {
    let run = Run { until: Some("# The second"), ..distant_learner("round.patience = 0", "false") };
    assert_eq!(is_promoted(&run), [true, false]);
}

#[test]
#[ignore = "slow"]
fn the_first_poll_elects_a_leader_although_a_voter_lags_or_also_polls() {
    let (right, wrong) = NO_SUSPICION;
    let messages = &[["s1", "change", "Transfer s2"], ["s2", "change", "Transfer s1"]];
    let lagging = Run { messages, right, wrong, ..raft("raft-lagging-voter") };
    let crossing = Run { right: " & is_later", wrong: " & false", ..raft("raft-crossing-polls") };
    for run in [lagging, crossing] {
        let Outcomes { mistaken, shipped } = run.outcomes("Server.role = ");
        assert!(!mistaken.iter().any(|role| role == "Follower s2"), "{mistaken:?}");
        assert!(shipped.iter().any(|role| role == "Follower s2"), "{shipped:?}");
    }
}

#[test]
#[ignore = "slow"]
fn a_leader_writes_although_a_failed_transfer_is_repeated() {
    let run = Run {
        messages: &[["s1", "change", "Transfer s3"]; 2],
        right: "cooldown := 3",
        wrong: "cooldown := 0",
        ..raft("raft-repeated-transfer")
    };
    let Outcomes { mistaken, shipped } = counts(&run);
    assert_eq!(mistaken, ["0", "0", "0", "0"]);
    assert_eq!(shipped, ["1", "0", "0", "0"]);
}

#[test]
#[ignore = "slow"]
fn a_server_repeats_sooner_if_its_proposals_are_small_or_its_leader_is_new() {
    let lost = raft("raft-lost-proposal");
    let small =
        Run { right: "bytes < batch then", wrong: "false then", until: Some("# s3 leads"), ..lost };
    let Outcomes { mistaken, shipped } = small.outcomes("Server.repeats = ");
    assert_eq!(mistaken, ["0", "2", "0", "0"]);
    assert_eq!(shipped, ["0", "1", "0", "0"]);

    let new_leader = Run { right: "true; repeats := 0;", wrong: "true;", ..lost };
    let Outcomes { mistaken, shipped } = new_leader.outcomes("Server.repeats = ");
    assert_eq!(mistaken, ["0", "1", "0", "0"]);
    assert_eq!(shipped, ["0"; 4]);
}

#[test]
#[ignore = "slow"]
fn a_leader_reports_nothing_about_a_peer_that_has_not_answered() {
    let config = Run { messages: &[["s1", "inspect", "()"]], ..raft("") }.configuration();
    let config = file(&folder("raft report"), "run.toml", &config);
    let mut session =
        Session::start(&["examples/raft-server/raft-server.evml", "--config", &config]);
    assert_eq!(session.play("take s1 *time_out\nsettle s1 to s2 | s2 to s1"), [""; 0]);
    let inspect = session.in_flight("inspect").pop().expect("the configuration sends it");
    let step = session.ask(&format!("deliver {inspect}"));
    assert!(step.contains("matched := {s2 -> 1};"), "{step}");
    session.end();
}

#[test]
#[ignore = "slow"]
fn a_follower_gives_up_a_slow_leader_early_only_once() {
    let config = "examples/raft-server/cluster.toml";
    let mut session =
        Session::start(&["examples/raft-server/raft-server.evml", "--config", config]);
    let script = "take s1 *time_out\nsettle : raft\ntake s2 *suspect\ntake s1 *tick\nsettle : raft";
    assert_eq!(session.play(script), [""; 0]);
    assert_eq!(session.play("take s3 *suspect"), [""; 0]);
    assert_eq!(session.play("take s2 *suspect").len(), 1);
    session.end();
}
