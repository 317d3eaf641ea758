//! Refinements of distributed specifications, whose processes send messages to each other.

use std::fs;

use crate::command::{Ended, folder, root, run};

/// The protocol for one election, with a mistake instead of `right`, verified and simulated.
fn elect(name: &str, right: &str, wrong: &str) -> [Ended; 2] {
    let folder = folder(name);
    let example = root().join("examples/ring-automaton");
    for file in ["automaton.evml", "election.toml"] {
        fs::copy(example.join(file), folder.join(file)).expect("the folder can be written");
    }
    let text = fs::read_to_string(example.join("election.evml")).expect("the example is there");
    assert!(text.contains(right), "{text}");
    let path = |name: &str| folder.join(name).to_str().expect("a path is text").to_owned();
    let [spec, config, trace] = ["election.evml", "election.toml", "run.jsonl"].map(path);
    fs::write(&spec, text.replace(right, wrong)).expect("the folder can be written");
    let given = ["verify", &spec, "--config", &config, "--trace", &trace];
    let verified = run(&given);
    let replay = ["sim", &spec, "--config", &config];
    let more = if verified.status == Some(1) { &["--replay", &*trace][..] } else { &[] };
    [verified, run(&[&replay, more].concat())]
}

#[test]
fn a_protocol_refines_a_message_automaton() {
    let [verified, simulated] = elect("automaton", "main", "main");
    assert_eq!((verified.status, simulated.status), (Some(0), Some(0)), "{verified:?}");
    assert!(verified.out.starts_with("election: 292 states, 842 transitions"), "{}", verified.out);
    assert!(verified.out.contains("\nrefines automaton: held\nverified: "), "{}", verified.out);
    assert!(simulated.out.contains("\nrefines automaton: held\n"), "{}", simulated.out);
}

#[test]
fn a_mistake_is_a_step_that_the_automaton_cannot_take() {
    let mistakes = [
        // It passes on every vote, so one arrives that the automaton has not sent.
        ("vote > uid slf then {propose", "true then {propose", "`ballot` is 17 in event 5 at n3"),
        // It declares itself for another's vote.
        ("if vote = uid slf & !declared", "if vote > 20", "`leader` is () in event 3 at n1"),
        // It votes again at each vote, so there are infinitely many states.
        ("if voted then {} else {()}", "{()}", "`vote` is ()"),
    ];
    for (number, (right, wrong, said)) in mistakes.into_iter().enumerate() {
        let [verified, simulated] = elect(&format!("automaton {number}"), right, wrong);
        assert_eq!(verified.status, Some(1), "{verified:?}");
        assert!(verified.out.contains(said), "{}", verified.out);
        assert!(verified.out.contains("is not enabled in `automaton`"), "{}", verified.out);
        assert_eq!(simulated.status, Some(1), "{simulated:?}");
        assert!(simulated.out.contains("refines automaton: violated"), "{}", simulated.out);
    }
}
