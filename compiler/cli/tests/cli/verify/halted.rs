//! Claims about events that no process handles, because there is none at the node or it has halted.

use std::fs;

use crate::command::{Ended, folder, run};

/// At `a` there is a process until the first message or action; at `b` there is none.
const ONCE: &str = "specification once
parameter client : Loc
parameter places : Loc Bag
input offer : Int
output taken : Int
action act : Int
class Count = Memory (\\slf. 0, \\slf. \\n. \\s. s + 1, act'base) ;;
class Sum = State (\\slf. 0, \\slf. \\n. \\s. s + n, offer'base) ;;
enable act from (\\slf. \\s. {s}) o Count ;;
CLAIM
main ((\\slf. \\n. {taken'send client n}) o (Once (offer'base || act'base))) @ places
";

/// Verifies a claim with messages to some locations, and replays its counterexample if there is
/// one.
fn verify(name: &str, claim: &str, messages: &[(&str, i64)], more: &[&str]) -> Ended {
    let folder = folder(name);
    let mut config = "boot = false
[locations]
a = \"127.0.0.1:7001\"
b = \"127.0.0.1:7002\"
c = \"127.0.0.1:7100\"
[groups]
external = [\"c\"]
[parameters]
client = \"c\"
places = \"{a}\"
"
    .to_owned();
    for (to, value) in messages {
        let message = format!("to = \"{to}\"\nheader = \"offer\"\nvalue = \"{value}\"");
        config.push_str(&format!("[[messages]]\n{message}\n"));
    }
    let path = |name: &str| folder.join(name).to_str().expect("a path is text").to_owned();
    let [spec, settings, trace] = ["once.evml", "once.toml", "run.jsonl"].map(path);
    fs::write(&spec, ONCE.replace("CLAIM", claim)).expect("the folder can be written");
    fs::write(&settings, config).expect("the folder can be written");
    let given = ["verify", &spec, "--config", &settings, "--trace", &trace];
    let ended = run(&[&given, more].concat());
    if ended.status == Some(1) {
        let replayed = run(&["sim", &spec, "--config", &settings, "--replay", &trace]);
        assert_eq!(replayed.status, Some(1), "{replayed:?}");
        assert!(replayed.out.contains(": violated"), "{replayed:?}");
    }
    ended
}

#[test]
#[ignore = "slow"]
fn claims_are_judged_where_no_process_handles_an_event() {
    let two = [("a", 1), ("a", 2)];
    let elsewhere = [("b", 2)];
    let cases = [
        ("consistency c on x and y in offer'base == x = y ;;", &two[..], "violated"),
        ("invariant c on s in Sum == s < 3 ;;", &two, "violated"),
        ("invariant c on s in Sum == s < 4 ;;", &two, "held"),
        ("invariant c on n in offer'base == n < 2 ;;", &elsewhere, "violated"),
        ("invariant c on n in taken'base == n < 2 ;;", &elsewhere, "held"),
        // A process that has halted takes no action.
        ("invariant c on n in act'base == n = 0 ;;", &two, "held"),
    ];
    for (number, (claim, messages, verdict)) in cases.into_iter().enumerate() {
        let status = i32::from(verdict == "violated");
        for more in [&[][..], &["--plain"], &["--crashes", "1"], &["--links", "fifo"]] {
            let ended = verify(&format!("halted {number}"), claim, messages, more);
            assert!(ended.out.contains(&format!(" c: {verdict}")), "{claim} {more:?}: {ended:?}");
            assert_eq!(ended.status, Some(status), "{claim} {more:?}: {ended:?}");
        }
    }
}
