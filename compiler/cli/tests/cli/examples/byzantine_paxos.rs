//! Paxos with liars: how many states it has, and what happens if it contains a mistake or too many
//! lie.

use std::fs;
use std::path::Path;

use expect_test::expect;

use super::refinement_chain::{chain, with};
use crate::command::{folder, path, run};

/// One acceptor that is its own quorum, and three ballots.
const ALONE: [(&str, &str); 3] =
    [("{a1; a2; a3}", "{a1}"), ("{a4}", "{}"), ("ballots = \"2\"", "ballots = \"3\"")];

/// A mistake in the specification.
struct Mistake {
    right: &'static str,
    wrong: &'static str,
    /// Changes of the configuration in which it is found.
    changes: &'static [(&'static str, &'static str)],
    /// The seed of a random run that contains it. Each is found by at least 1 in 100 seeds.
    seed: &'static str,
}

const MISTAKES: [Mistake; 6] = [
    // A quorum, and a weak quorum, that is one too small.
    Mistake {
        right: ">= all-acceptors - tolerated",
        wrong: ">= all-acceptors - tolerated - 1",
        changes: &[],
        seed: "14",
    },
    Mistake {
        right: "bag-size lying > tolerated",
        wrong: "bag-size lying >= tolerated",
        changes: &ALONE,
        seed: "45",
    },
    // Acceptors ignore what they have promised, and that they have relayed another value.
    Mistake { right: "b >= max-bal s a, forall", wrong: "forall", changes: &[], seed: "65" },
    Mistake {
        right: "forall (_, c) in relayed s a",
        wrong: "forall c in map-find v (relayed s a)",
        changes: &[],
        seed: "4",
    },
    // They relay a value although another one may be chosen, and a value that nothing justifies.
    Mistake { right: "d = c & w = v", wrong: "d = c", changes: &[], seed: "347" },
    Mistake { right: "knows-safe liars s b v,", wrong: "", changes: &[], seed: "17" },
];

/// Mistakes of the processes that only a liar reveals: the right text, the wrong one, and the liar.
const CREDULOUS: [(&str, &str, &str); 4] = [
    // A quorum that is one too small.
    (
        "let quorum = bag-size all-acceptors - tolerated",
        "let quorum = bag-size all-acceptors - tolerated - 1",
        "a1",
    ),
    // Promises that are not checked.
    (" & knows-safe proof ballot v ;;", " ;;", "a1"),
    // A word that counts again when it is repeated.
    ("!(set-has (signer word) known), ", "", "a1"),
    // A promise that counts regardless of its signer. The liar is a leader, and no acceptor.
    (", is-acceptor (signer promise),", ",", "leader"),
];

/// The first lines of a text that begin with one of these.
fn lines(text: &str, begin: &[&str]) -> String {
    let is_wanted = |line: &&str| begin.iter().any(|begin| line.starts_with(begin));
    text.lines().filter(is_wanted).map(|line| format!("{line}\n")).collect()
}

#[test]
#[ignore = "long"]
fn liars_take_no_state() {
    let mut found = String::new();
    for size in ["1-1", "1-2", "2-1"] {
        let config = path(&chain(), &format!("byzantine-{size}.toml"));
        let spec = path(&chain(), "byzantine.evml");
        let ended = run(&["verify", &spec, "--config", &config, "--plain"]);
        found.push_str(&lines(&ended.out, &["byzantine:", "invariant", "refines"]));
    }
    expect![[r#"
        byzantine: 148 states, 354 transitions, depth 9
        invariant agreement: held at each node separately
        refines pcon: held
        byzantine: 504 states, 1278 transitions, depth 9
        invariant agreement: held at each node separately
        refines pcon: held
        byzantine: 21904 states, 55932 transitions, depth 18
        invariant agreement: held at each node separately
        refines pcon: held
    "#]]
    .assert_eq(&found);
}

#[test]
#[ignore = "long"]
fn one_liar_too_many_makes_acceptors_disagree() {
    let spec = path(&chain(), "byzantine.evml");
    let config = "byzantine-two-liars.toml";
    let arguments = ["verify", &spec, "--config", &path(&chain(), config)];
    let ended = run(&[&arguments[..], &["--reach", "disagreement"]].concat());
    assert!(ended.out.contains("shortest schedule, 5 events"), "{}", ended.out);
    // Both were told by the liars that these had relayed its value.
    for value in [1, 2] {
        assert!(ended.out.contains(&format!("misled (a1, 0, {value}) to a3, a4")), "{}", ended.out);
    }
    let ended = run(&arguments);
    let verdict = lines(&ended.out, &["refines"]);
    assert_eq!((verdict.as_str(), ended.status), ("refines pcon: violated\n", Some(1)));
}

#[test]
#[ignore = "long"]
fn mistakes_are_found_in_every_state_and_in_random_runs() {
    let mut found = String::new();
    for (at, Mistake { right, wrong, changes, seed }) in MISTAKES.into_iter().enumerate() {
        let folder = folder(&format!("byzantine-mistake-{at}"));
        with(&folder, "byzantine", (right, wrong));
        let config = path(&folder, "byzantine.toml");
        let text = fs::read_to_string(&config).expect("it can be read");
        let text = changes.iter().fold(text, |text, (from, to)| text.replace(from, to));
        fs::write(&config, text).expect("it can be written");
        let spec = path(&folder, "byzantine.evml");
        let ended = run(&["verify", &spec, "--config", &config]);
        let step = lines(&ended.out, &["Here"]);
        found.push_str(step.split_once(" and `PCon'memory`").map_or(&step, |(step, _)| step));
        let random = ["--schedule", "random", "--seed", seed];
        let ended = run(&[&["sim", &spec, "--config", &config][..], &random].concat());
        found.push_str(&format!("; seed {seed}: {}", lines(&ended.out, &["refines"])));
    }
    expect![[r#"
        Here `phase1c` is (1, 1) in event 1 at system; seed 14: refines pcon: violated
        Here `phase1c` is (2, 1) in event 4 at system; seed 45: refines pcon: violated
        Here `phase1b` is (a1, 1) in event 4 at system; seed 65: refines pcon: violated
        Here `phase2a` is (0, 1) in event 5 at system; seed 4: refines pcon: violated
        Here `phase1c` is (1, 1) in event 8 at system; seed 347: refines pcon: violated
        Here `phase1c` is (0, 1) in event 0 at system; seed 17: refines pcon: violated
    "#]]
    .assert_eq(&found);
}

/// The configuration of the smallest system, in which one process lies.
fn with_liar(folder: &Path, liar: &str) -> String {
    let config = path(folder, "signed-decree-one.toml");
    let text = fs::read_to_string(&config).expect("it can be read");
    let changes = match liar {
        "a1" => [("{a1; a2; a3; a4}", "{a2; a3; a4}"), ("liars = \"{}\"", "liars = \"{a1}\"")],
        _ => [
            ("\nclient = ", "\nleader = \"127.0.0.1:7526\"\nclient = "),
            ("leaders = \"[a1]\"", "leaders = \"[leader]\""),
        ],
    };
    let text = changes.into_iter().fold(text, |text, (from, to)| {
        assert!(text.contains(from), "{from}");
        text.replace(from, to)
    });
    fs::write(&config, text).expect("it can be written");
    config
}

#[test]
#[ignore = "long"]
fn liars_reveal_mistakes_in_every_state_and_in_random_runs() {
    let mut found = String::new();
    for (at, (right, wrong, liar)) in CREDULOUS.into_iter().enumerate() {
        let folder = folder(&format!("credulous-{at}"));
        with(&folder, "signed-decree", (right, wrong));
        let spec = path(&folder, "signed-decree.evml");
        let config = with_liar(&folder, liar);
        let ended = run(&["verify", &spec, "--config", &config, "--byzantine", liar]);
        found.push_str(&lines(&ended.out, &["signed-decree: shortest", "refines"]));
        let random = ["--byzantine", liar, "--runs", "20"];
        let ended = run(&[&["sim", &spec, "--config", &config][..], &random].concat());
        assert!(ended.out.contains("refines byzantine: violated in "), "{wrong}: {ended:?}");
    }
    expect![[r#"
        refines byzantine: violated
        signed-decree: shortest schedule, 3 events
        refines byzantine: violated
        signed-decree: shortest schedule, 2 events
        refines byzantine: violated
        signed-decree: shortest schedule, 8 events
        refines byzantine: violated
        signed-decree: shortest schedule, 5 events
    "#]]
    .assert_eq(&found);
    // Without a mistake, the same liars change nothing.
    for liar in ["a1", "leader"] {
        let folder = folder(&format!("credulous-{liar}"));
        with(&folder, "signed-decree", ("let tolerated", "let tolerated"));
        let spec = path(&folder, "signed-decree.evml");
        let config = with_liar(&folder, liar);
        let random = ["--byzantine", liar, "--runs", "20"];
        let ended = run(&[&["sim", &spec, "--config", &config][..], &random].concat());
        assert_eq!(ended.status, Some(0), "{ended:?}");
    }
}
