//! The verdicts of `evc sim` on properties.

use std::fs;
use std::path::Path;

use expect_test::expect;

use crate::CONFIG;
use crate::command::{Ended, SPEC, file, folder, root, run};

/// A clock that can be set back.
const CLOCK: &str = "specification clock
parameter nodes : Loc Bag
input tick : Int
input rest : Unit
let advance slf n now = now + n ;;
class Time = State (\\slf. 0, advance, tick'base) ;;
class Rest = rest'base ;;
let fair = forall e : Event. forall n : Int. tick'base observes n @ e => n > 0 ;;
let slow = forall n : Int. n * n < 81 ;;
invariant not_negative on now in Time == now >= 0 ;;
ordering forward on now then later in Time == now <= later ;;
invariant rested on () in Rest == false ;;
invariant divided on now in Time == 12 / (now - 1) < 12 ;;
assume fair ;;
ordering forward_if_fair on now then later in Time == now <= later ;;
main Null @ nodes
";

const TICKS: &str = "boot = false
[locations]
n = \"127.0.0.1:7001\"
m = \"127.0.0.1:7002\"
[parameters]
nodes = \"{n; m}\"
";

/// Simulates a specification at two nodes, with initial messages that arrive in order.
fn sim(folder: &Path, spec: &str, messages: &[(&str, &str, &str)], more: &[&str]) -> Ended {
    let messages = messages.iter().map(|(to, header, value)| {
        format!("[[messages]]\nto = \"{to}\"\nheader = \"{header}\"\nvalue = \"{value}\"\n")
    });
    let config = format!("{TICKS}{}", messages.collect::<String>());
    let spec = file(folder, "spec.evml", spec);
    let config = file(folder, "config.toml", &config);
    let always = ["sim", &spec, "--config", &config, "--schedule", "fifo", "--engine", "reference"];
    run(&[&always, more].concat())
}

/// The output after the statistics of a run.
fn verdicts(ended: &Ended) -> &str {
    let (_, rest) = ended.out.split_once(" run-time errors").expect("a run ends with its numbers");
    rest.split_once('\n').map_or("", |(_, verdicts)| verdicts)
}

#[test]
fn each_claim_is_judged_and_a_violated_one_is_a_failure() {
    let folder = folder("verdicts");
    let ticks = [("n", "tick", "4"), ("m", "tick", "1"), ("n", "tick", "~3"), ("m", "tick", "2")];
    let ended = sim(&folder, CLOCK, &ticks, &["--check", "slow", "--check", "forward"]);
    assert_eq!(ended.status, Some(1), "{}", ended.err);
    expect![[r#"
        invariant not_negative: held at each node separately
        ordering forward: violated
          event 0 at n: now = 4
          event 2 at n: later = 1
        invariant rested: vacuous: it applies to no event of this run
        invariant divided: not evaluated: spec.evml:13:37: division by zero
        ordering forward_if_fair: vacuous: the assumption `fair` is violated
          where e = event 2 at n, n = ~3
        proposition slow: held for the 5 values of type `Int` that occur in the run
        left out: the claim `divided`, because the verdict is `not evaluated`
    "#]]
    .assert_eq(verdicts(&ended));
    let trace = sim(&folder, CLOCK, &ticks, &["--check", "slow", "--json"]);
    assert_eq!(trace.status, Some(1), "{}", trace.err);
    let (_, claims) = trace.out.split_once("{\"claim\"").unwrap();
    expect![[r#"
        {"claim":"not_negative","kind":"invariant","verdict":"held"}
        {"claim":"forward","kind":"ordering","verdict":"violated","events":[{"event":0,"step":0,"loc":"n","name":"now","value":4},{"event":2,"step":2,"loc":"n","name":"later","value":1}],"variables":[]}
        {"claim":"rested","kind":"invariant","verdict":"vacuous","reason":"it applies to no event of this run"}
        {"claim":"divided","kind":"invariant","verdict":"not evaluated","reason":"spec.evml:13:37: division by zero"}
        {"claim":"forward_if_fair","kind":"ordering","verdict":"vacuous","reason":"the assumption `fair` is violated","events":[],"variables":[{"name":"e","event":2,"step":2,"loc":"n"},{"name":"n","value":-3}],"assumptions":["fair"]}
        {"claim":"slow","kind":"let","verdict":"held","tried":[{"type":"Int","values":5}],"left_out":[{"kind":"claim","names":["divided"],"description":"the claim `divided`","reason":"the verdict is `not evaluated`","status":3}]}
    "#]].assert_eq(&format!("{{\"claim\"{claims}"));
    // The output is a valid trace, and its replay has the same verdicts.
    let path = folder.join("run.jsonl");
    fs::write(&path, &trace.out).unwrap();
    let spec = folder.join("spec.evml");
    let config = folder.join("config.toml");
    let [spec, config, path] = [&spec, &config, &path].map(|path| path.to_str().unwrap());
    let arguments = ["sim", spec, "--config", config, "--engine", "reference", "--json"];
    let again = run(&[&arguments[..], &["--replay", path, "--check", "slow"]].concat());
    assert_eq!((again.status, again.out), (Some(1), trace.out));
    let calm = sim(&folder, CLOCK, &[("n", "tick", "1"), ("m", "tick", "8")], &[]);
    assert_eq!(calm.status, Some(3), "{}", calm.err);
    expect![[r#"
        invariant not_negative: held at each node separately
        ordering forward: vacuous: it applies to no event of this run
        invariant rested: vacuous: it applies to no event of this run
        invariant divided: not evaluated: spec.evml:13:37: division by zero
        ordering forward_if_fair: vacuous: it applies to no event of this run
        left out: the claim `divided`, because the verdict is `not evaluated`
    "#]]
    .assert_eq(verdicts(&calm));
}

#[test]
fn what_cannot_be_checked_is_refused_before_the_run() {
    let refused = |name| {
        let Ended { status, out, err } = run(&["sim", SPEC, "--config", CONFIG, "--check", name]);
        assert_eq!((status, out.as_str()), (Some(1), ""));
        err
    };
    expect![[r#"
        error: cannot check this: there is no proposition or property `one_leadr`
          help: did you mean `one_leader`?
        error: cannot check this: `Ring` is not a proposition: its type is `Ring Class`
          help: name a property, or a definition of type `Prop`
        error: cannot check this: there is no proposition or property `nonsense`
          help: name a property, or a definition of type `Prop`
    "#]]
    .assert_eq(&["one_leadr", "Ring", "nonsense"].map(refused).concat());
}

/// Every process that receives a vote declares itself the leader.
#[test]
fn a_broken_election_is_found() {
    let text = fs::read_to_string(root().join(SPEC)).unwrap();
    let broken = text.replace("vote = uid slf, !s.elected", "!s.elected");
    assert_ne!(broken, text);
    let spec = folder("broken election").join("leader-ring.evml");
    fs::write(&spec, broken).unwrap();
    let ended = run(&["sim", spec.to_str().unwrap(), "--config", CONFIG, "--seed", "1"]);
    assert_eq!(ended.status, Some(1), "{}", ended.err);
    expect![[r#"
        invariant leaders_vote: held at each node separately
        guarantee one_leader: violated
          where e1 = event 7 at n2, e2 = event 8 at n3, i1 = (0, client, MSG(``leader``, (1, n2))), i2 = (0, client, MSG(``leader``, (1, n3))), s1 = {epoch := 1; succ := n3; voted := false; elected := false}, s2 = {epoch := 1; succ := n1; voted := false; elected := false}
          `location e1 = location e2` is false: `location e1` is n2 and `location e2` is n3
        guarantee sends_nothing_else: held
        guarantee declares_itself: held
        guarantee declares_for_a_reason: violated
          where e = event 7 at n2, i = (0, client, MSG(``leader``, (1, n2))), s = {epoch := 1; succ := n3; voted := false; elected := false}
          `propose'base observes (s.epoch, uid (location e)) @ e` is false: `s.epoch` is 1
    "#]].assert_eq(verdicts(&ended));
}

/// A trace of version 2 does not say who signed a message, so its replay does not check that.
#[test]
fn who_signed_is_recorded() {
    let folder = folder("signed");
    let spec = "specification seals
parameter nodes : Loc Bag
input ask : Int
internal seal : Int
class Ask = (\\slf. \\n. seal'bsign nodes n) o (ask'base) ;;
main Ask @ nodes
";
    let trace = folder.join("run.jsonl");
    let trace = trace.to_str().unwrap();
    let ended = sim(&folder, spec, &[("n", "ask", "4")], &["--trace", trace]);
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    expect![[r#"
        seals: fifo schedule, 3 events

                        n                     m
        0   o─ ask 4 ──>│                     │
                        ├──╮                  │
        1               │<─╯ seal 4 (signed)  │
        2               ├─ seal 4 (signed) ──>│
                        n                     m
        3 events, 0 outputs, 0 messages pending, 0 run-time errors
    "#]]
    .assert_eq(&ended.out);
    let text = fs::read_to_string(trace).unwrap();
    expect![[r#"
        {"trace":{"version":3}}
        {"step":0,"time":0,"event":0,"loc":"n","message":0,"cause":null,"header":["ask"],"value":4,"sends":[{"to":"n","delay":0,"header":["seals","seal"],"value":4,"signed":true},{"to":"m","delay":0,"header":["seals","seal"],"value":4,"signed":true}]}
        {"step":1,"time":1,"event":1,"loc":"n","message":1,"cause":0,"send":0,"header":["seals","seal"],"value":4,"signed":true,"sends":[]}
        {"step":2,"time":2,"event":2,"loc":"m","message":2,"cause":0,"send":1,"header":["seals","seal"],"value":4,"signed":true,"sends":[]}
        {"summary":{"events":3,"outputs":0,"pending":0,"faults":0,"lost":0,"duplicated":0,"crashed":0,"recovered":0}}
    "#]].assert_eq(&text);
    let replayed = |text: &str| {
        fs::write(trace, text).unwrap();
        let [spec, config] = ["spec.evml", "config.toml"].map(|name| folder.join(name));
        let [spec, config] = [&spec, &config].map(|path| path.to_str().unwrap());
        let always = ["sim", spec, "--config", config, "--engine", "reference"];
        run(&[&always[..], &["--replay", trace, "--json"]].concat())
    };
    let unsigned = text.replace(",\"signed\":true", "");
    let old = replayed(&unsigned.replace("\"version\":3", "\"version\":2"));
    assert_eq!((old.status, old.out.as_str()), (Some(0), text.as_str()));
    assert_eq!(replayed(&text).status, Some(0));
    let changed = replayed(&unsigned);
    assert_eq!(changed.status, Some(1));
    assert!(changed.err.contains("the replay differs from the trace at line 2"), "{}", changed.err);
}
