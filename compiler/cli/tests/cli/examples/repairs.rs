//! Runs that need a certain line of an example. Each is played twice: without the line, the example
//! violates a claim or stops serving; as it is shipped, it does not.

mod raft;
mod script;

use std::fs;
use std::process::Command;
use std::thread;

use super::failures::{copy_examples, examples, replace_in};
use crate::command::{folder, root, run};
use script::Session;

/// A run of an example, and the mistake that it shows.
#[derive(Clone, Copy, Default)]
struct Run {
    /// The name of the script in `repairs`.
    script: &'static str,
    /// The example that runs, and its configuration below `examples`.
    example: &'static str,
    config: &'static str,
    /// The specification that runs, if it does not have the name of the example.
    spec: Option<&'static str>,
    /// The nodes that lie, as in `n3,n4`.
    liars: Option<&'static str>,
    /// Changes of the configuration's text.
    settings: &'static [(&'static str, &'static str)],
    /// Further first messages: the receiver, the header and the body.
    messages: &'static [[&'static str; 3]],
    /// The example that gets the mistake, if it is an included one.
    included: Option<&'static str>,
    right: &'static str,
    wrong: &'static str,
    /// A second mistake that the run needs: the right text and the wrong one.
    second: Option<(&'static str, &'static str)>,
    /// The text before which the script ends, if the run is only its beginning.
    until: Option<&'static str>,
    /// How many steps without failures follow the script.
    calm: u32,
}

/// The values of a variable at all nodes, or a verdict, at the end of a run.
#[derive(Debug)]
struct Outcomes {
    mistaken: Vec<String>,
    shipped: Vec<String>,
}

impl Run {
    fn configuration(&self) -> String {
        let text = fs::read_to_string(examples().join(self.config)).expect("the example is there");
        let mut text = self.settings.iter().fold(text, |text, (old, new)| {
            assert!(text.contains(old), "`{old}` is not there");
            text.replace(old, new)
        });
        for [to, header, value] in self.messages {
            text += &format!("[[messages]]\nto = '{to}'\nheader = '{header}'\nvalue = '{value}'\n");
        }
        text
    }

    /// Plays the run with both texts, and reads the final lines that begin with `label`.
    fn outcomes(&self, label: &str) -> Outcomes {
        let name = self.script;
        let script = root().join(format!("compiler/cli/tests/cli/examples/repairs/{name}.txt"));
        let script = fs::read_to_string(script).expect("the script is there");
        let end = self.until.map(|text| script.find(text).expect("the script has this text"));
        let script = &script[..end.unwrap_or(script.len())];
        // Tests that play the same script run side by side, so each needs its own folder.
        let test = thread::current().name().expect("it has the test's name").replace("::", "-");
        let config = folder(&format!("repairs/{test}")).join("run.toml");
        fs::write(&config, self.configuration()).expect("the folder can be written");
        let copies = config.with_file_name("examples");
        copy_examples(&copies);
        let spec = format!("{}/{}.evml", self.example, self.spec.unwrap_or(self.example));
        let changed = self.included.map_or(spec.clone(), |name| format!("{name}/{name}.evml"));
        for (right, wrong) in [(self.right, self.wrong)].into_iter().chain(self.second) {
            replace_in(&copies.join(&changed), right, wrong);
        }
        let [mistaken, shipped] = [copies.as_path(), examples()].map(|folder| {
            let spec = folder.join(&spec).display().to_string();
            let config = config.display().to_string();
            let mut arguments = vec![&*spec, "--config", &config];
            arguments.extend(self.liars.iter().flat_map(|liars| ["--byzantine", liars]));
            let mut session = Session::start(&arguments);
            let impossible = session.play(script);
            // With the shipped text, steps that follow from the mistake find no message.
            assert!(folder != copies || impossible.is_empty(), "{impossible:#?}");
            session.ask(&format!("run {}", self.calm));
            let end = session.ask("states") + &session.end();
            let values = end.lines().filter_map(|line| line.trim_start().strip_prefix(label));
            values.map(str::to_owned).collect()
        });
        Outcomes { mistaken, shipped }
    }
}

const SHORT_HISTORY: (&str, &str) = ("history = \"10000\"", "history = \"1\"");

fn paxos() -> Run {
    Run { example: "paxos", config: "paxos/lossy.toml", calm: 300, ..Run::default() }
}

#[test]
fn a_commander_of_paxos_counts_no_refusal_as_a_vote() {
    let run =
        Run { script: "paxos-refusal", right: "refused'send", wrong: "accepted'send", ..paxos() };
    let Outcomes { mistaken, shipped } = run.outcomes("guarantee agreement: ");
    assert_eq!(mistaken, ["violated"]);
    assert_eq!(shipped, ["held"]);
}

#[test]
fn a_leader_of_paxos_takes_no_proposal_for_a_slot_that_it_has_skipped() {
    let run = Run {
        script: "paxos-forgotten",
        settings: &[SHORT_HISTORY],
        right: "!(is_decided slot log)",
        wrong: "!(is_learned slot log)",
        ..paxos()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("guarantee agreement: ");
    assert_eq!(mistaken, ["violated"]);
    assert_eq!(shipped, ["held"]);
}

#[test]
fn a_leader_of_paxos_decides_again_what_is_accepted_in_a_slot_that_it_has_skipped() {
    let run = Run {
        script: "paxos-skipped",
        settings: &[SHORT_HISTORY],
        right: "!(is_learned slot log)",
        wrong: "!(is_decided slot log)",
        ..paxos()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Log.first = ");
    // The replicas come first.
    assert_eq!(mistaken.get(..2), Some(&["4", "3"].map(String::from)[..]));
    assert_eq!(shipped.get(..2), Some(&["4", "4"].map(String::from)[..]));
}

#[test]
fn a_voter_of_two_thirds_that_has_fallen_behind_votes_in_the_slots_that_are_kept() {
    let run = Run {
        script: "two-thirds-skipped",
        example: "two-thirds",
        config: "two-thirds/lossy.toml",
        settings: &[SHORT_HISTORY, ("(1, 20)", "(1, 10)")],
        messages: &[
            ["p1", "propose", "(2, 20)"],
            ["p2", "propose", "(2, 20)"],
            ["p3", "propose", "(2, 20)"],
            ["p1", "propose", "(3, 30)"],
            ["p2", "propose", "(3, 30)"],
            ["p3", "propose", "(3, 30)"],
        ],
        right: "next_after kept s.log",
        wrong: "next_after first s.log",
        calm: 500,
        ..Run::default()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Log.first = ");
    assert_eq!(mistaken, ["4", "3", "3", "4"]);
    assert_eq!(shipped, ["4"; 4]);
}

#[test]
#[ignore = "slow"]
fn a_replica_of_aneris_finishes_a_slot_that_was_handed_over_before_it_came_there() {
    let run = Run {
        script: "aneris-handover",
        example: "aneris",
        config: "kv/roles.toml",
        settings: &[("limit = \"10\"", "limit = \"1\""), ("\"String\"", "\"Int\"")],
        messages: &[["r1", "broadcast", "((c1, 1), 10)"], ["r1", "broadcast", "((c1, 2), 20)"]],
        right: "\\(). finish slf {})",
        wrong: "\\(). \\order. {})",
        calm: 1000,
        ..Run::default()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Order.last = ");
    assert_eq!(mistaken, ["3", "1", "1"]);
    assert_eq!(shipped, ["3"; 3]);
}

fn aneris() -> Run {
    Run { example: "aneris", config: "aneris/lossy.toml", calm: 1000, ..Run::default() }
}

#[test]
#[ignore = "slow"]
fn a_replica_of_aneris_hands_over_only_the_slot_for_which_it_waits() {
    let run = Run {
        script: "aneris-later-slot",
        right: "hand_over'send slf slot | turn = (`2/3`, slot)",
        wrong: "hand_over'send slf slot",
        ..aneris()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Order.last = ");
    // s1 has crashed. s2 delivers the three broadcasts and its swaps.
    assert_eq!(mistaken, ["1", "0"]);
    assert_eq!(shipped, ["1", "5"]);
}

#[test]
#[ignore = "slow"]
fn a_replica_of_aneris_keeps_the_slots_of_paxos_for_more_handovers_than_its_history() {
    let run = Run {
        script: "aneris-two-handovers",
        settings: &[SHORT_HISTORY],
        right: " & !may_be_handed",
        wrong: "",
        ..aneris()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Order.last = ");
    assert_eq!(mistaken, ["1"; 2]);
    assert_eq!(shipped, ["5"; 2]);
}

fn pbft() -> Run {
    Run { example: "pbft", config: "pbft/pbft-lossy.toml", calm: 600, ..Run::default() }
}

#[test]
#[ignore = "slow"]
fn replicas_of_pbft_repeat_their_checkpoints() {
    let run = Run {
        script: "pbft-checkpoints",
        messages: &[["proxy", "ask", "11"], ["proxy", "ask", "13"], ["proxy", "ask", "17"]],
        right: "s.marks, signer q = slf",
        wrong: "s.marks, false",
        ..pbft()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Proxy.open = ");
    assert_eq!(mistaken, ["some {wish := 17; reads := false}"]);
    assert_eq!(shipped, ["none"]);
}

#[test]
#[ignore = "slow"]
fn backups_of_pbft_pass_on_the_beginning_of_a_view() {
    let run = Run {
        script: "pbft-view",
        right: "it in kept, m.view <= it.view",
        wrong: "it in kept, false",
        ..pbft()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Proxy.open = ");
    assert_eq!(mistaken, ["some {wish := 5; reads := false}"]);
    assert_eq!(shipped, ["none"]);
}

#[test]
#[ignore = "slow"]
fn a_proxy_of_pbft_ignores_the_replies_to_another_one() {
    let run = Run {
        script: "pbft-other-proxy",
        config: "pbft/pbft.toml",
        liars: Some("p2"),
        settings: &[("proxy = ", "p2 = '127.0.0.1:1'\nproxy = "), ("{proxy}", "{p2; proxy}")],
        right: "m.proxy <> slf or ",
        wrong: "",
        calm: 100,
        ..pbft()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("guarantee right_replies: ");
    assert_eq!(mistaken, ["violated"]);
    assert_eq!(shipped, ["held"]);
}

const EACH_BATCH: (&str, &str) = ("interval = \"2\"", "interval = \"1\"");
const SMALL_WINDOW: (&str, &str) = ("window = \"4\"", "window = \"2\"");

/// A replica that lacks the checkpoint of its view takes batches for the numbers up to it.
fn voting_again() -> Run {
    Run {
        right: "(exists changes in s.begun : forall m in changes : number > m.stable)",
        wrong: "isl s.begun",
        calm: 0,
        ..pbft()
    }
}

/// A replica counts a checkpoint once for each of its keys.
const COUNTING_TWICE: (&str, &str) = (
    "set-size {| q | (_, q) in s.marks, content q = mark |} >= quorum",
    "length [q | (_, q) in s.marks, content q = mark] >= quorum",
);

fn one_liar() -> Run {
    Run {
        script: "pbft-one-liar",
        liars: Some("r2"),
        settings: &[EACH_BATCH, SMALL_WINDOW],
        messages: &[["proxy", "ask", "11"], ["proxy", "ask", "13"]],
        ..voting_again()
    }
}

#[test]
#[ignore = "slow"]
fn pbft_counts_each_signer_of_a_checkpoint_once_and_so_bears_one_liar_of_four() {
    let run = Run { second: Some(COUNTING_TWICE), ..one_liar() };
    let Outcomes { mistaken, shipped } = run.outcomes("guarantee agreement: ");
    assert_eq!(mistaken, ["violated"]);
    assert_eq!(shipped, ["held"]);

    let (right, wrong) = COUNTING_TWICE;
    let run = Run { right, wrong, until: Some("# r1 and r4 perform number 4"), ..one_liar() };
    let Outcomes { mistaken, shipped } = run.outcomes("Replica.service = {last := ");
    assert!(mistaken.last().is_some_and(|r4| r4.starts_with("3;")), "{mistaken:?}");
    assert!(shipped.last().is_some_and(|r4| r4.starts_with("2;")), "{shipped:?}");
}

#[test]
#[ignore = "slow"]
fn a_replica_of_pbft_takes_no_batch_up_to_the_checkpoint_of_its_view() {
    let run = Run {
        script: "pbft-two-liars",
        liars: Some("r2,r7"),
        config: "../compiler/cli/tests/cli/examples/repairs/pbft-two-liars.toml",
        ..voting_again()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("guarantee agreement: ");
    assert_eq!(mistaken, ["violated"]);
    assert_eq!(shipped, ["held"]);
}

#[test]
#[ignore = "slow"]
fn the_paper_of_pbft_counts_only_replicas() {
    let run = Run {
        script: "pbft-paper-proxies",
        example: "pbft",
        spec: Some("pbft-paper"),
        config: "pbft/pbft-paper.toml",
        liars: Some("p1,p2,p3"),
        settings: &[
            ("proxy = ", "p1 = '127.0.0.1:1'\np2 = '127.0.0.1:2'\np3 = '127.0.0.1:3'\nproxy = "),
            ("{proxy}", "{p1; p2; p3; proxy}"),
        ],
        right: "is_so i] >= quorum",
        wrong: "is_so i] + set-size {| i | i in proxies, is_so i |} >= quorum",
        second: Some((" or !(exists i in replicas : i = signer m)", "")),
        ..Run::default()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("guarantee agreement: ");
    assert_eq!(mistaken, ["violated"]);
    assert_eq!(shipped, ["held"]);

    let Outcomes { mistaken, shipped } = run.outcomes("Replica.commits = ");
    assert!(mistaken.first().is_some_and(|r1| r1.contains("signed r1")), "{mistaken:?}");
    assert!(shipped.first().is_some_and(|r1| !r1.contains("signed")), "{shipped:?}");

    let Outcomes { mistaken, shipped } = run.outcomes("Replica.view = ");
    assert_eq!(mistaken.get(1).map(String::as_str), Some("1"), "r2 has begun view 1");
    assert!(shipped.iter().all(|view| view == "0"), "{shipped:?}");

    let Outcomes { mistaken, shipped } = run.outcomes("Proxy.out = ");
    assert_eq!(mistaken, ["none"]);
    assert_eq!(shipped, ["some (signed proxy {wish := 5; time := 1})"]);
}

/// Four requests, and a window of two.
fn correctness() -> Run {
    Run {
        example: "pbft",
        spec: Some("correctness"),
        config: "pbft/correctness-change.toml",
        settings: &[EACH_BATCH, SMALL_WINDOW, ("most = \"1\"", "most = \"4\"")],
        messages: &[["proxy", "ask", "5"]; 3],
        ..Run::default()
    }
}

#[test]
#[ignore = "slow"]
fn a_backup_of_pbft_accepts_the_batches_of_a_new_view_only_in_its_window() {
    let run = Run {
        script: "pbft-backup-behind",
        right: ", n <= new.stable + window :",
        wrong: " :",
        ..correctness()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("invariant invariant-4-8-2: ");
    assert_eq!(mistaken, ["violated"]);
    assert_eq!(shipped, ["held at each node separately"]);
}

#[test]
#[ignore = "slow"]
fn a_primary_of_pbft_may_give_a_number_again_that_was_beyond_its_window() {
    let run = Run {
        script: "pbft-primary-behind",
        right: "Informed observes",
        wrong: "Accepts observes",
        ..correctness()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("guarantee invariant-4-9: ");
    assert_eq!(mistaken, ["violated"]);
    assert_eq!(shipped, ["held"]);
}

fn without_echoes() -> Run {
    Run { right: "(vote'base || echo'base)", wrong: "vote'base", calm: 1500, ..Run::default() }
}

#[test]
fn a_voter_of_four_fifths_that_has_decided_answers_votes() {
    let run = Run {
        script: "four-fifths-silence",
        example: "four-fifths",
        config: "four-fifths/four-fifths-lossy.toml",
        ..without_echoes()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Process.first = ");
    assert_eq!(mistaken, ["1", "1", "2", "1", "1", "1"]);
    assert_eq!(shipped, ["2", "2", "2", "2", "2", "1"]);
}

fn byzantine_aneris() -> Run {
    Run {
        example: "byzantine-aneris",
        config: "byzantine-aneris/liar.toml",
        settings: &[("patience = \"0\"", "patience = \"250\"")],
        ..without_echoes()
    }
}

#[test]
#[ignore = "slow"]
fn byzantine_aneris_delivers_although_one_voter_has_decided_alone() {
    let run = Run {
        script: "byzantine-aneris-silence",
        included: Some("four-fifths"),
        ..byzantine_aneris()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Replica.last = ");
    assert_eq!(mistaken, ["0"; 2]);
    assert_eq!(shipped, ["3"; 2]);
}

#[test]
#[ignore = "slow"]
fn byzantine_aneris_decides_nothing_for_a_wish_whose_predecessor_is_missing() {
    let run = Run {
        script: "byzantine-aneris-gap",
        right: "s.waiting : number = map-get 1 client s.numbers",
        wrong: "s.waiting : true",
        calm: 500,
        ..byzantine_aneris()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Replica.slots = ");
    assert!(mistaken.first().is_some_and(|slots| slots.contains("`4/5` ->")), "{mistaken:?}");
    assert_eq!(shipped, ["{->}"; 2]);
}

/// The archive has the specifications of the examples at the commit in its name.
#[test]
#[ignore = "slow"]
fn the_examples_take_over_from_their_released_texts() {
    let old = folder("repairs/released");
    let archive = root().join("compiler/cli/tests/released/examples-0fb90244.tar.gz");
    let unpacked = Command::new("tar").arg("-xzf").arg(archive).current_dir(&old).status();
    assert!(unpacked.expect("tar is installed").success());
    for name in ["aneris", "byzantine-aneris", "four-fifths", "pbft"] {
        let spec = format!("examples/{name}/{name}.evml");
        let ended = run(&["check", &spec, "--from", &old.join(&spec).display().to_string()]);
        assert_eq!(ended.status, Some(0), "{name}: {}{}", ended.out, ended.err);
        assert!(ended.out.contains("\nrollback   possible"), "{name}: {}", ended.out);
    }
}
