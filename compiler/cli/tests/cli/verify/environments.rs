//! The environment of a configuration means the same to `evc verify` and `evc sim`: failures of
//! chosen nodes and links, clients, and the times of first messages.

use expect_test::expect;

use crate::command::end_of;
use crate::kit::sketch::{Sketch, first, lines};

/// `a` asks `b`, which answers. `c` does nothing.
const ASKS: &str = r"input go : Int
internal ask : Int
internal answer : Int
class Ask = (\slf. \n. {ask'send b n}) o go'base ;;
class Answer = (\slf. \n. {answer'send a n}) o ask'base ;;
class Answers = State (\slf. 0, \slf. \n. \count. count + 1, answer'base) ;;
let answered = forall e : Event. forall n : Int.
  go'base observes n @ e => exists f : Event. answer'base observes n @ f ;;
guarantee answered
invariant once on count in Answers == count < 2 ;;
main Ask @ {a} || Answer @ {b}
";

/// `a` and `b` each serve one request, and tell `c`, which counts.
const SERVES: &str = r"input go : Int
internal served : Loc
class Serve = Once ((\slf. \n. {served'send c slf}) o go'base) ;;
class OfA = State (\slf. 0, \slf. \who. \n. if who = a then n + 1 else n, served'base) ;;
invariant a_once on n in OfA == n < 2 ;;
main Serve @ {a; b}
";

/// Checks that `evc verify` and a hundred runs of `evc sim` both find a violation, or both none.
#[track_caller]
fn both(sketch: &Sketch, is_violated: bool, options: &str) {
    let status = i32::from(is_violated);
    sketch.ends(status, format!("verify {options}").trim());
    sketch.ends(status, format!("verify --plain {options}").trim());
    sketch.ends(status, format!("sim --runs 100 {options}").trim());
}

#[test]
fn only_chosen_nodes_stop() {
    let sketch = Sketch::new("environment-stops", ASKS, &first("a", "go", "5"));
    for (nodes, is_violated) in [("c", false), ("b", true), ("1_of_b,c", true), ("0_of_b", false)] {
        both(&sketch, is_violated, &format!("--stops {nodes}"));
    }
    sketch.ends(3, "verify --stops c --search depth");
    assert!(sketch.ends(1, "verify --stops b --search depth").contains("`b` stops for good"));
}

#[test]
fn a_counterexample_shows_who_stops() {
    let sketch = Sketch::new("environment-stopped", ASKS, &first("a", "go", "5"));
    expect![[r#"
        s: 4 states, 3 transitions, depth 3
        links: all may delay, reorder and lose messages; no message is duplicated
        nodes: `a`, `b` and `c` may each stop; none restarts
        liveness properties have to hold if no message is lost and only `b` and `c` may stop
        invariant once: held
        guarantee answered: violated

        s: shortest schedule, 1 event
        violates guarantee answered

                          a                     b       c     user
         e 0   o─ go 5 ──>│                     │       │       ┊
                          ├┄ ask 5 (pending) ┄  │       │       ┊
                          │                     ╳ crashed       ┊
                          a                     b       c     user

        e 0  a receives go 5; sends ask 5 to b
             b crashed

        This run violates the guarantee `answered`; no run with fewer than 1 step does.
        Here `e` is event 0 at a and `n` is 5.
        `b` stops for good. No message is in flight to the other nodes, and `exists f : Event. answer'base observes n @ f` has not become true.

        violated
    "#]].assert_eq(&sketch.ends(1, "verify --stops b,c --trace run.jsonl"));
    assert!(sketch.ends(1, "sim --replay run.jsonl").contains("1 crashed"));
}

#[test]
fn a_node_that_has_stopped_fulfils_nothing() {
    let sketch = Sketch::new("environment-possible", ASKS, &first("a", "go", "5"));
    sketch.ends(0, "verify --promises possible --stops c");
    sketch.ends(1, "verify --promises possible --stops b");
    sketch.ends(1, "verify --promises possible --stops 1");
}

#[test]
fn only_chosen_nodes_crash_and_each_recovers_in_its_way() {
    let requests = ["a", "a", "b", "b"].map(|to| first(to, "go", "1")).concat();
    let sketch = Sketch::new("environment-crashes", SERVES, &requests);
    for (options, is_violated) in [
        ("--crashes a", true),
        ("--crashes b", false),
        ("--crashes 2_of_b,c", false),
        ("--crashes a,b --recovery a=kept", false),
        ("--crashes a,b --recovery b=kept", true),
        ("--crashes 1 --recovery kept,a=fresh", true),
        ("--crashes a,b --recovery a=kept --links fifo", false),
    ] {
        both(&sketch, is_violated, options);
    }
    expect![[r#"
        nodes: `a`, `b` and `c` may each stop; `a` may restart with the state kept, any number of times; there are at most 2 crashes of `b` with a restart
    "#]]
        .assert_eq(&lines(&sketch.ends(0, "verify --crashes a,b --recovery a=kept"), "nodes:"));
}

#[test]
fn only_chosen_links_are_cut() {
    let sketch = Sketch::new("environment-cuts", ASKS, &first("a", "go", "5"));
    both(&sketch, true, "--cuts b:a");
    both(&sketch, false, "--cuts a:c,b:c");
    both(&sketch, true, "--cuts a:b --links fifo");
}

#[test]
fn the_configuration_has_the_failures_and_options_take_precedence() {
    let go = first("a", "go", "5");
    let sketch = Sketch::new("environment-keys", ASKS, "");
    for keys in ["stops = ['b']", "stops = '1 of b,c'", "drop = 1", "dup = 1", "cuts = ['a:b']"] {
        sketch.configure(&format!("{go}[environment]\n{keys}\n"));
        both(&sketch, true, "");
    }
    sketch.configure(&format!("{go}[environment]\nstops = ['b']\n"));
    both(&sketch, false, "--stops c");
    // `evc sim` does not read `[verify]`.
    sketch.configure(&format!("{go}[environment]\nstops = ['c']\n[verify]\nstops = ['b']\n"));
    sketch.ends(1, "verify");
    sketch.ends(0, "sim --runs 100");
}

#[test]
fn mistakes_in_the_environment_are_reported_at_once_with_their_places() {
    let wrong = "[environment]\nstops = ['b', 'bb', 'user']\ncuts = ['a']\nrecovery = 'keep'\ncrashs = 1\n\
                 [[clients]]\nto = 'a'\nheader = 'go'\nvalues = ['1', 'true']\nat = '9..1'\n\
                 [[clients]]\nto = 'a'\nheader = 'go'\n";
    let sketch = Sketch::new("environment-mistakes", ASKS, wrong);
    expect![[r#"
        s.toml:15:16: error[EV0402]: unknown location `bb`
        s.toml:15:22: error[EV0407]: `user` is external: no process runs there that could fail
        s.toml:16:8: error[EV0401]: `cuts` has the wrong form
        s.toml:17:12: error[EV0401]: `recovery` has the wrong form
        s.toml:18:1: error[EV0401]: `[environment]` has no `crashs`
        s.toml:22:17: error[EV0201]: type mismatch
        s.toml:23:6: error[EV0401]: `at` has the wrong form
        s.toml:24:1: error[EV0401]: a client needs `values`
    "#]]
    .assert_eq(&sketch.errors("verify"));
    sketch.configure("");
    let errors = ["verify --stops bb", "sim --cuts a", "verify --drop 0.5"];
    let errors = errors.map(|line| lines(&sketch.run(line).err, "error"));
    expect![[r#"
        error: `bb` is not a node of `s.toml`: did you mean `b`?
        error: invalid value 'a' for '--cuts <LINKS>': expected links between two nodes as in `a:b,a:c`, found `a`
        error: invalid value '0.5' for '--drop <N>': expected a number of messages; a probability is for `evc sim --drop-rate`
    "#]].assert_eq(&errors.concat());
}

/// Each node adds what it gets, and tells `c`, which adds all.
const ADDS: &str = r"input add : Int
internal tell : Int
class Tell = (\slf. \n. {tell'send c n}) o add'base ;;
class Sum = State (\slf. 0, \slf. \n. \sum. sum + n, tell'base) ;;
invariant not_seven on sum in Sum == sum <> 7 ;;
main Tell @ {a; b}
";

fn client(to: &str, values: &str, times: &str) -> String {
    format!("[[clients]]\nto = {to}\nheader = 'add'\nvalues = {values}\ntimes = {times}\n")
}

#[test]
fn a_client_sends_any_of_its_values_as_often_as_it_may() {
    let sketch = Sketch::new("environment-clients", ADDS, "");
    // Seven takes three requests, to whichever nodes.
    for to in ["'a'", "['a', 'b']"] {
        for (times, is_violated) in [("2", false), ("3", true), ("'any'", true)] {
            sketch.configure(&client(to, "['1', '3']", times));
            both(&sketch, is_violated, "");
        }
    }
    // Each client has a limit of its own.
    sketch.configure(&(client("'a'", "['3']", "2") + &client("'a'", "['1']", "1")));
    both(&sketch, true, "");
    sketch.configure(&(client("'a'", "['3']", "1") + &client("['a', 'b']", "['1']", "3")));
    both(&sketch, false, "");
    assert!(sketch.run("verify --delays timed").err.contains("cannot be combined with clients"));
}

#[test]
fn runs_with_requests_are_replayed() {
    let sketch = Sketch::new("environment-replay", ADDS, &client("['a', 'b']", "['1', '3']", "3"));
    for command in ["verify", "sim --runs 100"] {
        sketch.ends(1, &format!("{command} --trace run.jsonl"));
        assert!(sketch.ends(1, "sim --replay run.jsonl").contains("not_seven: violated"));
    }
}

#[test]
fn no_request_has_to_come() {
    let specification = ASKS.replace(
        "guarantee answered",
        "let some = exists e : Event. answer'base observes 5 @ e ;; guarantee some",
    );
    let configuration = "[[clients]]\nto = 'a'\nheader = 'go'\nvalues = ['5']\ntimes = 1\n";
    both(&Sketch::new("environment-silent", &specification, configuration), true, "");
}

/// `a` takes requests only when its timer has fired.
const WARMS_UP: &str = r"input start : Unit
input go : Int
internal ready : Unit
class Ready = Memory (\slf. false, \slf. \(). \old. true, ready'base) ;;
class Taken = (\slf. \n. \ready. if ready then {n} else {}) o (go'base, Ready) ;;
invariant small on n in Taken == n < 5 ;;
main ((\slf. \(). {ready''send 200 slf ()}) o start'base) @ {a}
";

#[test]
fn a_first_message_comes_at_its_time() {
    let messages = first("a", "start", "()") + &first("a", "go", "5");
    let sketch = Sketch::new("environment-times", WARMS_UP, &messages);
    expect![[r#"
        note: invariant small applies to no event of any run. If it should, messages may come too early: give them a time in the configuration, such as `at = "0..1000"`
    "#]].assert_eq(&lines(&sketch.run("sim --runs 20").err, "note"));
    for (at, status) in [("199", 0), ("201", 1)] {
        sketch.configure(&format!("{messages}at = {at}\n"));
        sketch.ends(status, "sim");
        sketch.ends(if status == 0 { 3 } else { 1 }, "verify --delays timed");
        // Otherwise a time is a lower bound, like any delay.
        sketch.ends(1, "verify");
    }
    sketch.configure(&format!("{messages}at = '0..400'\n"));
    expect![[r#"
        invariant small: violated in 11, vacuous in 9
    "#]]
    .assert_eq(&lines(&sketch.ends(1, "sim --runs 20"), "invariant small: violated in"));
    assert!(sketch.run("verify --delays timed").err.contains("`at = \"0..400\"`"));
}

#[test]
fn a_lost_first_message_is_named_and_a_duplicate_is_marked() {
    let sketch = Sketch::new("environment-first", ASKS, &first("a", "go", "5"));
    assert!(sketch.ends(0, "sim --drop-rate 1").contains("go 5 (lost)"));
    assert!(sketch.ends(1, "sim --dup-rate 1").contains("go 5 (duplicate)"));
}

#[test]
fn the_old_names_of_options_mean_what_they_did() {
    let sketch = Sketch::new("environment-names", ASKS, &first("a", "go", "5"));
    let old = sketch.run("sim --seed 3 --drop 0.2 --dup 0.5 --crash b@2+5 --time 30");
    let new =
        sketch.run("sim --seed 3 --drop-rate 0.2 --dup-rate 0.5 --crash-at b@2+5 --duration 30");
    assert!(old.out.contains("crashed"), "{}{}", old.out, old.err);
    assert_eq!(old.out, new.out);
}

#[test]
fn a_run_that_was_cut_violates_no_liveness_property() {
    let sketch = Sketch::new("environment-cut-run", ASKS, &first("a", "go", "5"));
    let verdicts = ["--steps 2", "--delay 10 --duration 19", "--delay 10 --duration 20"]
        .map(|limit| lines(&sketch.ends(0, &format!("sim {limit}")), "guarantee"));
    expect![[r#"
        guarantee answered: not evaluated: it is about the end of a run, and this run has not ended: 1 message is in flight
        guarantee answered: not evaluated: it is about the end of a run, and this run has not ended: 1 message is in flight
        guarantee answered: held
    "#]].assert_eq(&verdicts.concat());
    // A safety property stays violated, and a run that has ended is not cut.
    assert!(sketch.ends(1, "sim --dup-rate 1 --steps 18").contains("once: violated"));
    sketch.ends(1, "sim --crash-at b@1 --duration 500");
}

#[test]
fn a_trace_of_a_run_that_has_not_ended_violates_no_liveness_property() {
    let sketch = Sketch::new("environment-cut-trace", ASKS, &first("a", "go", "5"));
    let verdict =
        |out: &str| lines(out, "guarantee answered").split([':', '\n']).nth(1).map(str::to_owned);
    let replayed = |name: &str| verdict(&sketch.run(&format!("sim --replay {name}")).out);
    let played = |options: &str, commands: &str| {
        let mut command = sketch.command(format!("sim --interactive {options}").trim());
        verdict(&end_of(&mut command, commands.as_bytes()).out)
    };
    let open = Some(" not evaluated".to_owned());
    let violated = Some(" violated".to_owned());

    sketch.ends(0, "sim --steps 2 --trace limited");
    assert_eq!(replayed("limited"), open);
    assert_eq!(played("", "run\nsave saved\n"), open);
    assert_eq!(replayed("saved"), open);
    sketch.ends(0, "verify --reach ask --trace reached");
    assert_eq!(replayed("reached"), open);

    let live = r#"{"live":{"version":1,"run":1,"time":0}}
{"loc":"a","time":0,"from":null,"text":"5","header":["go"],"value":5,"sends":[{"to":"b","delay":0,"header":["s","ask"],"value":5}]}
"#;
    std::fs::write(sketch.folder.join("live"), live).expect("the folder can be written");
    assert_eq!(replayed("live"), open);

    // The message to a node that has stopped stays in flight.
    sketch.ends(1, "verify --stops b --trace stopped");
    assert_eq!(replayed("stopped"), violated);
    assert_eq!(played("--replay stopped", "run 2\n"), violated);
}

#[test]
fn a_counterexample_that_no_later_event_can_mend_is_replayed_as_one() {
    let small = ASKS.replace("observes n @ f ;;", "observes n @ f /\\ n < 3 ;;");
    let sketch = Sketch::new("environment-lost-for-good", &small, &first("a", "go", "5"));
    sketch.ends(1, "verify --trace early");
    let replayed = sketch.ends(1, "sim --replay early");
    assert!(
        replayed.contains("1 pending") && replayed.contains("answered: violated"),
        "{replayed}"
    );
}

#[test]
fn a_cut_run_violates_only_what_no_later_event_can_mend() {
    let joined = ASKS.replace(
        "guarantee answered",
        r"let small = forall e : Event. forall n : Int. go'base observes n @ e => n < 3 ;;
          let both = answered /\ small ;;
          guarantee both",
    );
    let open = Sketch::new("environment-joined-open", &joined, &first("a", "go", "1"));
    assert!(open.ends(0, "sim --steps 2").contains("both: not evaluated"));
    let lost = Sketch::new("environment-joined-lost", &joined, &first("a", "go", "5"));
    assert!(lost.ends(1, "sim --steps 2").contains("both: violated"));

    let nested = ASKS.replace("observes n @ f ;;", r"observes n @ f /\ n < 3 ;;");
    let lost = Sketch::new("environment-nested-lost", &nested, &first("a", "go", "5"));
    assert!(lost.ends(1, "sim --steps 2 --trace cut").contains("answered: violated"));
    assert!(lost.ends(1, "sim --replay cut").contains("answered: violated"));
}
