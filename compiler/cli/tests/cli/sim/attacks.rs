//! `evc sim --attack`: which protocols the order of messages keeps undecided, and which not.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use expect_test::expect;
use serde_json::Value;

use crate::command::{Ended, folder, root, run};

const TWO_THIRDS: [&str; 2] = ["two-thirds", "four"];
const PAXOS: [&str; 2] = ["paxos", "five"];
const ANERIS: [&str; 2] = ["aneris", "attack"];

/// The edit that gives Paxos timers.
const PATIENT: (&str, &str) = ("patience = \"0\"", "patience = \"50\"");

/// The edit after which both clients ask for one command.
const EQUAL: (&str, &str) = ("20", "10");

/// An example with an edited configuration, in a folder of its own.
struct Case {
    spec: String,
    config: String,
    trace: String,
}

impl Case {
    fn new(name: &str, [example, config]: [&str; 2], edits: &[(&str, &str)]) -> Self {
        let text = fs::read_to_string(root().join(format!("examples/{example}/{config}.toml")));
        let text = edits.iter().fold(text.expect("the example has it"), |text, (old, new)| {
            assert!(text.contains(old), "{old}");
            text.replace(old, new)
        });
        Self::with(name, &format!("examples/{example}/{example}.evml"), &text)
    }

    /// The protocols of `decisions.evml`, with these first messages to the coordinator.
    fn deciding(name: &str, patience: u32, messages: &[(&str, &str)]) -> Self {
        let mut text = format!(
            "[locations]\nc = \"127.0.0.1:1\"\np1 = \"127.0.0.1:2\"\np2 = \"127.0.0.1:3\"\n\
             [parameters]\ncoordinator = \"c\"\nparticipants = \"{{p1; p2}}\"\n\
             patience = \"{patience}\"\n"
        );
        for (header, value) in messages {
            text +=
                &format!("[[messages]]\nto = \"c\"\nheader = \"{header}\"\nvalue = \"{value}\"\n");
        }
        Self::with(name, "compiler/cli/tests/cli/sim/attacks/decisions.evml", &text)
    }

    fn with(name: &str, spec: &str, config: &str) -> Self {
        let folder = folder(&format!("attack {name}"));
        let path = |file| folder.join(file).display().to_string();
        fs::write(path("config.toml"), config).expect("the folder is there");
        Self { spec: spec.to_owned(), config: path("config.toml"), trace: path("run.jsonl") }
    }

    fn sim(&self, options: &str) -> Ended {
        let words = options.split(' ').map(|word| if word == "TRACE" { &self.trace } else { word });
        run(&["sim", &self.spec, "--config", &self.config]
            .into_iter()
            .chain(words)
            .collect::<Vec<_>>())
    }

    /// What an attack prints from its verdict on, if it ends with that status.
    fn attack(&self, options: &str, status: i32) -> String {
        let Ended { status: ended, out, err } = self.sim(&format!("--attack {options}"));
        assert_eq!(ended, Some(status), "{out}{err}");
        out[out.find("attack on ").expect("there is a verdict")..].to_owned()
    }

    /// The events of the trace.
    fn events(&self) -> Vec<Value> {
        let text = fs::read_to_string(&self.trace).expect("the trace was written");
        let lines =
            text.lines().map(|line| serde_json::from_str::<Value>(line).expect("it is JSON"));
        lines.filter(|line| line.get("event").is_some()).collect()
    }

    /// The number of ballots of Paxos in the trace.
    fn ballots(&self) -> usize {
        let events = self.events();
        let prepares = events.iter().filter(|event| is_called(event, "prepare"));
        let ballots: BTreeSet<String> = prepares.map(|own| own["value"].to_string()).collect();
        ballots.len()
    }
}

fn is_called(message: &Value, name: &str) -> bool {
    message["header"].as_array().and_then(|tokens| tokens.last()).expect("it has a header") == name
}

fn number(value: &Value) -> u64 {
    value.as_u64().expect("it is a number")
}

/// Checks from the events alone that each message has taken a time within the bounds, that timers
/// were exact, and that no message in flight is overdue.
fn assert_delays(events: &[Value], least_ms: u64, most_ms: u64) {
    let mut in_flight = BTreeMap::new();
    for event in events {
        let now_ms = number(&event["time"]);
        assert!(in_flight.values().all(|(_, due_ms)| now_ms <= *due_ms), "{event}");
        if let Some(cause) = event["cause"].as_u64() {
            let times = in_flight.remove(&[cause, number(&event["send"])]);
            let (ready_ms, _) = times.expect("the message is in flight");
            assert!(ready_ms <= now_ms, "{event}");
        }
        let sends = event["sends"].as_array().into_iter().flatten().zip(0..);
        for (send, index) in sends.filter(|(send, _)| send["external"] != true) {
            let departs_ms = now_ms + number(&send["delay"]);
            let [least_ms, most_ms] =
                if send["to"] == event["loc"] { [0, 0] } else { [least_ms, most_ms] };
            let times = (departs_ms + least_ms, departs_ms + most_ms);
            in_flight.insert([number(&event["event"]), index], times);
        }
    }
}

#[test]
#[ignore = "slow"]
fn two_thirds_stays_undecided_with_any_delays() {
    let case = Case::new("two-thirds", TWO_THIRDS, &[]);
    for (delay, least_ms, most_ms) in [("1..20", 1, 20), ("1", 1, 1), ("10..11", 10, 11)] {
        let text =
            case.attack(&format!("termination --steps 2000 --delay {delay} --trace TRACE"), 0);
        assert!(text.starts_with("attack on `termination`: open for 2000 steps"), "{text}");
        let events = case.events();
        assert_eq!(events.len(), 2000);
        assert!(!events.iter().any(|event| is_called(event, "decision")));
        assert_delays(&events, least_ms, most_ms);
    }
    expect![[r#"
        attack on `termination`: open for 20000 steps: the claim is still unfulfilled when a limit ends the run
          the longest wait of a message is 16 steps
          the attack repeats itself after 20 steps
    "#]]
    .assert_eq(&case.attack("termination --schedule fifo --steps 20000", 0));
    expect![[r#"
        attack on `termination`: open for 2000 steps and 100 ms: the claim is still unfulfilled when a limit ends the run
          the longest wait of a message is 1 ms
          the attack repeats itself after 40 steps
    "#]]
    .assert_eq(&case.attack("termination --links fifo --duration 100", 0));
}

#[test]
fn the_trace_of_an_attack_is_replayed_and_shows_no_violation() {
    let case = Case::new("replay", TWO_THIRDS, &[]);
    case.attack("termination --steps 100 --engine all --trace TRACE", 0);
    let Ended { status, out, err } = case.sim("--replay TRACE --check termination");
    assert_eq!(status, Some(0), "{out}{err}");
    assert!(out.contains("termination: not evaluated"), "{out}");
    let json = case.sim("--attack termination --steps 100 --json").out;
    let verdict = json.strip_prefix(&fs::read_to_string(&case.trace).unwrap());
    expect![[r#"
        {"attack":"open","claim":"termination","essential":[],"faults":0,"longest_wait":1,"period":null,"reason":null,"steps":100,"time_ms":5}
    "#]].assert_eq(verdict.expect("the trace comes first"));
}

#[test]
fn ordered_links_are_kept() {
    let case = Case::new("ordered", PAXOS, &[PATIENT]);
    case.attack("termination --schedule fifo --links fifo --steps 600 --trace TRACE", 0);
    let events = case.events();
    let mut latest = BTreeMap::new();
    for event in events.iter().filter(|event| event["cause"].is_u64()) {
        let sender = &events[number(&event["cause"]) as usize];
        if sender["loc"] != event["loc"] {
            let link = [sender["loc"].to_string(), event["loc"].to_string()];
            let message = Some(number(&event["message"]));
            assert!(latest.insert(link, message).flatten() < message, "{event}");
        }
    }
    assert!(latest.len() > 10);
}

#[test]
#[ignore = "slow"]
fn paxos_stays_undecided_without_a_clock() {
    for (name, edits) in [("duel", &[PATIENT][..]), ("equal duel", &[PATIENT, EQUAL])] {
        let case = Case::new(name, PAXOS, edits);
        let text = case.attack("termination --schedule fifo --steps 5000 --trace TRACE", 0);
        expect![[r#"
            attack on `termination`: open for 5000 steps: the claim is still unfulfilled when a limit ends the run
              the longest wait of a message is 116 steps
        "#]]
        .assert_eq(&text);
        assert!(case.ballots() > 30, "{}", case.ballots());
    }
}

#[test]
fn paxos_bears_delays_below_its_patience() {
    let case = Case::new("patient", PAXOS, &[PATIENT]);
    expect![[r#"
        attack on `termination`: fulfilled after 36 steps and 61 ms: the attack could not prevent `decision (1, 10)`
          the attacker tries to keep two outcomes possible, but the run reaches a state in which each possible next message decides the outcome
            `propose` from r1 to l1 leads to `decision (1, 10)`
            `propose` from r2 to l1 leads to `decision (2, 10)`
    "#]]
    .assert_eq(&case.attack("termination --delay 1..20 --trace TRACE", 0));
    assert_delays(&case.events(), 1, 20);
}

#[test]
#[ignore = "long"]
fn paxos_does_not_bear_four_times_its_patience() {
    let case = Case::new("impatient", PAXOS, &[PATIENT]);
    let text = case.attack("termination --delay 1..200 --steps 700 --trace TRACE", 0);
    assert!(text.starts_with("attack on `termination`: open for 700 steps"), "{text}");
    assert_delays(&case.events(), 1, 200);
    assert!(case.ballots() >= 3, "{}", case.ballots());
}

#[test]
#[ignore = "slow"]
fn aneris_stays_undecided_without_a_handover() {
    let case = Case::new("no handover", ANERIS, &[("limit = \"4\"", "limit = \"1000000\"")]);
    expect![[r#"
        attack on `termination`: open for 1251 steps and 60 ms: the claim is still unfulfilled when a limit ends the run
          the longest wait of a message is 1 ms
          the attack repeats itself after 40 steps
    "#]]
    .assert_eq(&case.attack("termination --duration 60", 0));
}

#[test]
#[ignore = "long"]
fn aneris_hands_over_a_slot_under_attack() {
    let case = Case::new("handover", ANERIS, &[]);
    expect![[r#"
        attack on `termination`: fulfilled after 4340 steps and 242 ms: the attack could not prevent `Delivers (1, (c1, 1), inr 10)`
          the attacker tries to keep two outcomes possible, but the run reaches a state in which each possible next message decides the outcome
            `pax_propose` to s1 leads to `Delivers (1, (c1, 1), inr 10)`
            `pax_propose` to s1 leads to `Delivers (3, (c1, 1), inr 10)`
    "#]].assert_eq(&case.attack("termination --trace TRACE", 0));
    let events = case.events();
    assert_delays(&events, 1, 20);
    // At a tick, a voter repeats one vote to each of four voters.
    let is_tick = |event: &&Value| event["header"] == serde_json::json!(["two_thirds", "tick"]);
    let votes = |event: &Value| {
        event["sends"].as_array().unwrap().iter().filter(|send| is_called(send, "vote")).count()
    };
    assert_eq!(events.iter().filter(is_tick).map(votes).max(), Some(4));
}

#[test]
fn aneris_sends_no_message_of_the_handover_without_an_attack() {
    let case = Case::new("calm", ANERIS, &[]);
    assert_eq!(case.sim("--duration 1000 --no-claims --trace TRACE").status, Some(0));
    let events = case.events();
    assert!(events.iter().any(|event| is_called(event, "tt_decision")));
    for name in ["overdue", "stop", "stopped", "carry", "pax_propose"] {
        assert!(!events.iter().any(|event| is_called(event, name)), "{name}");
    }
}

#[test]
fn the_attacker_gives_up_and_says_why() {
    let first = Case::deciding("first", 0, &[("choose", "10"), ("choose", "20")]);
    expect![[r#"
        attack on `decided`: fulfilled after 6 steps and 0 ms: the attack could not prevent `decision 10`
          the attacker tries to keep two outcomes possible, but the run reaches a state in which each possible next message decides the outcome
            `choose` to c leads to `decision 10`
            `choose` to c leads to `decision 20`
          with node `c` stopped, a trial run did not fulfil the claim: try `--crash-at c@0`
    "#]]
    .assert_eq(&first.attack("decided", 0));
    let commit = Case::deciding("commit", 0, &[("begin", "()")]);
    expect![[r#"
        attack on `decided`: fulfilled after 9 steps: the attack could not prevent `decision 1`
          the attacker tries to keep two outcomes possible, but in the runs that it tried, only `decision 1` fulfils the claim
          with any one of `c`, `p1`, `p2` stopped, a trial run did not fulfil the claim: try `--crash-at c@0`
    "#]].assert_eq(&commit.attack("decided --schedule fifo", 0));
    let timer = Case::deciding("timer", 50, &[("begin", "()")]);
    expect![[r#"
        attack on `decided`: fulfilled after 10 steps: the attack could not prevent `decision 0`
          the attacker tries to keep two outcomes possible, but the run reaches a state in which each possible next message decides the outcome
            `late` to c leads to `decision 0`
            `vote` from p2 to c leads to `decision 1`
          with node `c` stopped, a trial run did not fulfil the claim: try `--crash-at c@0`
    "#]]
    .assert_eq(&timer.attack("decided --schedule fifo", 0));
    let equal = Case::new("equal", TWO_THIRDS, &[("(1, 20)", "(1, 10)")]);
    expect![[r#"
        attack on `termination`: fulfilled after 15 steps and 20 ms: the attack could not prevent `decision (1, 10)`
          the attacker tries to keep two outcomes possible, but in the runs that it tried, only `decision (1, 10)` fulfils the claim
    "#]].assert_eq(&equal.attack("termination", 0));
    expect![[r#"
        attack on `answered`: never open in 9 steps and 2 ms: the claim never waits for an event, so there is nothing to delay
    "#]]
    .assert_eq(&commit.attack("answered", 0));
}

#[test]
fn a_run_that_ends_with_an_open_claim_violates_it() {
    let case = Case::deciding("abort", 30, &[("begin", "()")]);
    expect![[r#"
        attack on `committed`: violated after 10 steps and 40 ms: the run ends without fulfilling the claim
          the attacker tries to keep two outcomes possible, but in the runs that it tried, only `decision 1` fulfils the claim
          with any one of `c`, `p1`, `p2` stopped, a trial run did not fulfil the claim: try `--crash-at c@0`
    "#]].assert_eq(&case.attack("committed --trace TRACE", 1));
    let Ended { status, out, .. } = case.sim("--replay TRACE --check committed");
    assert!(status == Some(1) && out.contains("committed: violated"), "{out}");
}

#[test]
#[ignore = "slow"]
fn attacks_begin_after_different_random_steps() {
    let case = Case::new("runs", TWO_THIRDS, &[]);
    let ended = case.sim("--attack termination --attack-after 9 --runs 12 --steps 200");
    expect![[r#"
        12 attacks: the claim is open in 3, fulfilled in 9
        the worst run for the protocol has --seed 3
        attack on `termination`: open for 200 steps and 10 ms: the claim is still unfulfilled when a limit ends the run
          the longest wait of a message is 1 ms
          the attack repeats itself after 40 steps
    "#]]
    .assert_eq(&ended.out);
}

#[test]
fn what_cannot_be_attacked_is_refused() {
    let case = Case::deciding("refused", 0, &[("begin", "()")]);
    expect![[r#"
        attack on `agreement`: not evaluated: an attack needs a liveness claim, which says that something eventually happens: for this claim, use `evc verify`
    "#]].assert_eq(&case.attack("agreement", 3));
    expect![[r#"
        error: cannot check this: there is no proposition or property `decide`
          help: did you mean `decided`?
    "#]]
    .assert_eq(&case.sim("--attack decide").err);
    let lossy = Case::new("lossy", TWO_THIRDS, &[]);
    let ended = lossy.sim("--attack termination --network examples/two-thirds/storm.toml");
    assert_eq!(ended.status, Some(2));
    expect![[r#"
        error: the attacker only delays messages within bounds, but the network loses messages
          help: remove that effect from the network file, or use `--delay 1..20` instead
    "#]]
    .assert_eq(&ended.err);
    let ended = run(&["sim", "examples/ring-automaton/automaton.evml", "--attack", "one_leader"]);
    assert_eq!(ended.status, Some(3));
    expect![[r#"
        left out: the claim `one_leader`, because the verdict is `not evaluated`
        attack on `one_leader`: not evaluated: automaton.evml:14:8: `vote` is an action, and the attacker chooses only deliveries: use `evc verify`
    "#]].assert_eq(&ended.out);
}
