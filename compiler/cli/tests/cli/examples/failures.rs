//! The example systems under network failures: no property is violated in the correct versions, and
//! `evc sim --runs` finds a violation after a mistake has been inserted.

use std::fs;
use std::path::{Path, PathBuf};

use crate::command::{Ended, end_of, evc, folder, run};

/// An example with its configuration and the options of its simulation.
struct System {
    name: &'static str,
    config: &'static str,
    network: Option<&'static str>,
    storm: &'static [&'static str],
}

const RING: System = System {
    name: "leader-ring",
    config: "three",
    network: None,
    storm: &[
        "--schedule",
        "random",
        "--drop-rate",
        "0.1",
        "--dup-rate",
        "0.1",
        "--crash-at",
        "n2@9",
    ],
};
const TWO_THIRDS: System = System::in_storm("two-thirds");
const PAXOS: System = System::in_storm("paxos");
const PAXOS_AWAY: System = System { network: Some("away.toml"), ..PAXOS };
const ANERIS: System = System::in_storm("aneris");

impl System {
    /// A system with the network file `storm.toml`, whose failures end after half a second.
    const fn in_storm(name: &'static str) -> Self {
        let network = Some("storm.toml");
        let storm = &["--duration", "3000", "--check", "termination"];
        Self { name, config: "lossy", network, storm }
    }

    /// Simulates many runs of the specification in a copy of the examples.
    fn runs(&self, examples: &Path, runs: u32) -> Ended {
        let path = |file: String| examples.join(self.name).join(file).display().to_string();
        let spec = path(format!("{}.evml", self.name));
        let config = path(format!("{}.toml", self.config));
        let runs = runs.to_string();
        let network = self.network.map(|file| path(file.to_owned()));
        let mut arguments = vec!["sim", &spec, "--config", &config, "--runs", &runs];
        if let Some(network) = &network {
            arguments.extend(["--network", network]);
        }
        run(&[&arguments[..], self.storm].concat())
    }
}

/// The folder of the examples.
pub fn examples() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples"))
}

#[test]
#[ignore = "long"]
fn what_the_systems_promise_holds_in_storms() {
    let systems = [(RING, 100), (TWO_THIRDS, 30), (PAXOS, 10), (PAXOS_AWAY, 5), (ANERIS, 5)];
    for (system, runs) in systems {
        let Ended { status, out, err } = system.runs(examples(), runs);
        assert_eq!(status, Some(0), "{}: {out}", system.name);
        assert!(err.lines().all(|line| line.contains("applies to no event")), "{err}");
        assert!(out.contains(&format!("held in {runs}")), "{}: {out}", system.name);
    }
}

/// Clients end a segment with each broadcast, so Aneris discards its history while a leader and its
/// replica are cut off: for a short time, and for so long that the replica is left behind.
#[test]
#[ignore = "long"]
fn aneris_keeps_one_order_while_it_discards() {
    let folder = folder("discards");
    let lossy = fs::read_to_string(examples().join("aneris/lossy.toml")).expect("it is there");
    let (nodes, _) = lossy.split_once("[[messages]]").expect("it has messages");
    let message = |to: &str, header: &str, value: &str, at: &str| {
        format!("[[messages]]\nto = '{to}'\nheader = '{header}'\nvalue = '{value}'\nat = '{at}'\n")
    };
    let mut config = nodes.to_owned();
    for number in 1..15 {
        let at = format!("{}..{}", 60 * number, 60 * (number + 1));
        for (replica, client) in [("s1", "c1"), ("s2", "c2")] {
            config += &message(replica, "broadcast", &format!("(({client}, {number}), 0)"), &at);
            config += &message(replica, "rotate", "()", &at);
        }
    }
    config += &message("s1", "swap", "(1, `paxos`)", "0..900");
    fs::write(folder.join("config.toml"), config + "signed = true\n").expect("a new folder");
    let mut traces = String::new();
    for heals in [400, 1000] {
        let network = format!(
            "[network]\ndelay = '1..10'\n[[links]]\nfrom = ['s1', 's2', 's3', 's4']\ndrop = 0.1\n\
             duplicate = 0.1\nreorder = 0.1\nhold = '1..200'\n[[partitions]]\n\
             sides = [['s2'], ['s1', 's3', 's4']]\nbegins = 200\nheals = {heals}\n"
        );
        fs::write(folder.join("network.toml"), network).expect("a new folder");
        for seed in ["1", "2", "3", "4"] {
            let mut command = evc(&["sim", "--config", "config.toml", "--network", "network.toml"]);
            command.arg(examples().join("aneris/aneris.evml")).current_dir(&folder);
            command.args(["--duration", "1400", "--json", "--seed", seed]);
            let Ended { status, out, err } = end_of(&mut command, b"");
            assert_eq!(status, Some(0), "seed {seed}, {heals} ms: {err}");
            traces += &out;
        }
    }
    for header in [r#"["paxos","discard"]"#, r#"["two_thirds","discard"]"#, r#"["behind"]"#] {
        assert!(traces.contains(header), "no run has {header}");
    }
}

/// A copy of the examples in which one of them contains a mistake.
fn mistaken(name: &str, right: &str, wrong: &str) -> PathBuf {
    let copies = folder(&format!("{name} with {wrong}").replace(['/', '<'], " "));
    mistaken_in(&copies, name, right, wrong);
    copies
}

/// Copies the specifications and configurations of the examples to a folder, with a mistake in one.
pub fn mistaken_in(copies: &Path, name: &str, right: &str, wrong: &str) {
    copy_examples(copies);
    replace_in(&copies.join(name).join(format!("{name}.evml")), right, wrong);
}

/// Copies the specifications and configurations of all examples into a folder.
pub fn copy_examples(copies: &Path) {
    for example in fs::read_dir(examples()).expect("the examples are there") {
        let example = example.expect("it can be read");
        let copy = copies.join(example.file_name());
        fs::create_dir_all(&copy).expect("the folder can be written");
        for file in fs::read_dir(example.path()).expect("an example is a folder") {
            let path = file.expect("it can be read").path();
            if path.extension().is_some_and(|ending| ending == "evml" || ending == "toml") {
                let to = copy.join(path.file_name().expect("a file has a name"));
                fs::copy(&path, to).expect("the copy can be written");
            }
        }
    }
}

/// Makes a mistake in the copy of a specification.
pub fn replace_in(spec: &Path, right: &str, wrong: &str) {
    let text = fs::read_to_string(spec).expect("it was copied");
    assert!(text.contains(right), "{}: `{right}` is not there", spec.display());
    fs::write(spec, text.replace(right, wrong)).expect("the copy can be written");
}

/// Verifies an example in a copy of the examples, with a configuration and options.
fn verify(examples: &Path, name: &str, config: &str, options: &[&str]) -> Ended {
    let path = |file: String| examples.join(name).join(file).display().to_string();
    let spec = path(format!("{name}.evml"));
    let config = path(format!("{config}.toml"));
    run(&[&["verify", &spec, "--config", &config], options].concat())
}

#[test]
#[ignore = "long"]
fn every_order_of_messages_keeps_what_the_systems_promise() {
    for name in ["leader-ring", "two-thirds", "paxos", "aneris"] {
        let folder = examples().join(name).display().to_string();
        let Ended { status, out, err } = run(&["verify", &folder]);
        assert_eq!(status, Some(0), "{name}: {out}{err}");
        assert!(out.contains("\nverified: "), "{name}: {out}");
    }
}

#[test]
#[ignore = "long"]
fn mistakes_are_found_in_every_order_of_messages() {
    let mistakes = [
        ("leader-ring", "three", "vote = uid slf, !s.elected", "vote >= uid slf, !s.elected"),
        ("two-thirds", "crashed", "quorum = 2 * faults + 1", "quorum = 2 * faults"),
        ("paxos", "duel", "if m.ballot below a.ballot_num then a", "if false then a"),
        ("aneris", "swap", "map-put (protocol, slot) batch", "map-put (turn_of order) batch"),
    ];
    for (name, config, right, wrong) in mistakes {
        let copies = mistaken(name, right, wrong);
        let Ended { status, out, err } = verify(&copies, name, config, &[]);
        assert_eq!(status, Some(1), "{name}, {wrong}: {out}{err}");
        assert!(out.ends_with("violated\n"), "{name}, {wrong}: {out}");
    }
}

#[test]
#[ignore = "long"]
fn aneris_delivers_although_a_voter_has_crashed() {
    let liveness = ["--check", "termination", "--check", "relay"];
    let Ended { status, out, err } = verify(examples(), "aneris", "crashed", &liveness);
    assert_eq!(status, Some(0), "{out}{err}");
    for claim in ["validity", "uniqueness", "agreement", "termination", "relay"] {
        assert!(out.contains(&format!(" {claim}: held\n")), "{claim}: {out}");
    }
    let waits_for_all =
        mistaken("two-thirds", "quorum = 2 * faults + 1", "quorum = 3 * faults + 1");
    let Ended { status, out, err } = verify(&waits_for_all, "aneris", "crashed", &liveness);
    assert!(status == Some(1) && out.contains("proposition termination: violated"), "{out}{err}");
}

#[test]
#[ignore = "long"]
fn paxos_gets_what_the_voters_can_decide() {
    let verified = |examples: &Path| {
        run(&["verify", &examples.join("handover/one-slot.evml").display().to_string()])
    };
    let Ended { status, out, err } = verified(examples());
    assert!(status == Some(0) && out.contains("guarantee carried: held"), "{out}{err}");
    let goes_on_voting = mistaken("two-thirds", "own.round or own.is_last", "own.round");
    let takes_any_answer = mistaken("handover", "(m.slot, cmd) |", "(m.slot, m.cmd) |");
    for copies in [goes_on_voting, takes_any_answer] {
        let Ended { status, out, err } = verified(&copies);
        assert!(status == Some(1) && out.contains("guarantee carried: violated"), "{out}{err}");
    }
}

/// Simulates a system with a mistake, and returns the violated properties.
fn broken(system: &System, right: &str, wrong: &str, runs: u32) -> String {
    let copies = mistaken(system.name, right, wrong);
    let Ended { status, out, err } = system.runs(&copies, runs);
    assert_eq!(status, Some(1), "{}, {wrong}: {out}{err}", system.name);
    // After the statistics, the shortest run is shown with its verdicts.
    assert!(out.contains("the shortest run with a violation"), "{out}");
    let violated = out.lines().filter_map(|line| line.strip_suffix(": violated"));
    violated.collect::<Vec<_>>().join("\n")
}

#[test]
#[ignore = "long"]
fn a_leader_without_a_reason_is_found() {
    let found = broken(&RING, "vote = uid slf, !s.elected", "vote <= uid slf, !s.elected", 20);
    assert!(found.contains("guarantee declares_for_a_reason"), "{found}");
}

#[test]
#[ignore = "long"]
fn a_quorum_that_is_one_too_small_is_found() {
    let found = broken(&TWO_THIRDS, "quorum = 2 * faults + 1", "quorum = 2 * faults", 20);
    assert_eq!(found, "guarantee agreement");
}

#[test]
#[ignore = "long"]
fn a_vote_that_counts_twice_is_found() {
    let found = broken(&TWO_THIRDS, "map-values votes", "v.cmd . map-values votes", 20);
    assert_eq!(found, "guarantee agreement");
}

#[test]
#[ignore = "long"]
fn an_acceptor_that_does_not_look_at_ballots_is_found() {
    let found = broken(&PAXOS, "if m.ballot below a.ballot_num then a", "if false then a", 20);
    assert!(found.contains("ordering ballots_grow"), "{found}");
}

#[test]
#[ignore = "long"]
fn a_majority_that_is_one_too_small_is_found() {
    let found = broken(&PAXOS, "2 * count > bag-size", "2 * (count + 1) > bag-size", 30);
    assert_eq!(found, "guarantee agreement");
}

#[test]
#[ignore = "long"]
fn a_leader_that_decides_again_what_acceptors_have_forgotten_is_found() {
    let found = broken(&PAXOS_AWAY, ", slot >= m.first}", "}", 5);
    assert_eq!(found, "guarantee agreement");
}

#[test]
#[ignore = "long"]
fn decisions_that_are_applied_out_of_order_are_found() {
    let right = "map-put (protocol, slot) batch";
    let wrong = "map-put (turn_of order) batch";
    let found = broken(&ANERIS, right, wrong, 30);
    assert!(found.contains("guarantee agreement"), "{found}");
}
