//! Runs that need a certain line of an example. Each is played twice: without the line, the example
//! violates a claim or stops serving; as it is shipped, it does not.

mod script;

use std::fs;
use std::process::Command;

use super::failures::{examples, mistaken_in};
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
    /// Changes of the configuration's text.
    settings: &'static [(&'static str, &'static str)],
    /// Further first messages: the receiver, the header and the body.
    messages: &'static [[&'static str; 3]],
    /// The example that gets the mistake, if it is an included one.
    included: Option<&'static str>,
    right: &'static str,
    wrong: &'static str,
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
        let config = folder(&format!("repairs/{name}")).join("run.toml");
        fs::write(&config, self.configuration()).expect("the folder can be written");
        let copies = config.with_file_name("examples");
        mistaken_in(&copies, self.included.unwrap_or(self.example), self.right, self.wrong);
        let [mistaken, shipped] = [copies.as_path(), examples()].map(|folder| {
            let spec = folder.join(format!("{0}/{0}.evml", self.example)).display().to_string();
            let mut session = Session::start(&[&spec, "--config", &config.display().to_string()]);
            let impossible = session.play(&script);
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

fn pbft() -> Run {
    Run { example: "pbft", config: "pbft/pbft-lossy.toml", calm: 600, ..Run::default() }
}

#[test]
fn replicas_of_pbft_repeat_their_checkpoints() {
    let run = Run {
        script: "pbft-checkpoints",
        messages: &[["proxy", "ask", "11"], ["proxy", "ask", "13"], ["proxy", "ask", "17"]],
        right: "s.marks, signer q = slf",
        wrong: "s.marks, false",
        ..pbft()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Proxy.open = ");
    assert_eq!(mistaken, ["inl {wish := 17; reads := false}"]);
    assert_eq!(shipped, ["inr ()"]);
}

#[test]
fn backups_of_pbft_pass_on_the_beginning_of_a_view() {
    let run = Run {
        script: "pbft-view",
        right: "it in kept, m.view <= it.view",
        wrong: "it in kept, false",
        ..pbft()
    };
    let Outcomes { mistaken, shipped } = run.outcomes("Proxy.open = ");
    assert_eq!(mistaken, ["inl {wish := 5; reads := false}"]);
    assert_eq!(shipped, ["inr ()"]);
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
fn the_examples_take_over_from_their_released_texts() {
    let old = folder("repairs/released");
    let archive = root().join("compiler/cli/tests/released/examples-0fb90244.tar.gz");
    let unpacked = Command::new("tar").arg("-xzf").arg(archive).current_dir(&old).status();
    assert!(unpacked.expect("tar is installed").success());
    for name in ["aneris", "byzantine-aneris", "four-fifths", "pbft"] {
        let spec = format!("examples/{name}/{name}.evml");
        let ended = run(&["check", &spec, "--from", &old.join(&spec).display().to_string()]);
        assert_eq!(ended.status, Some(0), "{name}: {}{}", ended.out, ended.err);
        assert!(ended.out.contains("\nway back   open"), "{name}: {}", ended.out);
    }
}
