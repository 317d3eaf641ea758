//! `evc verify --reach`: the shortest run in which something happens.

use std::fs;

use crate::command::{Ended, folder, run};

const SHOP: &str = "specification shop
parameter buyer : Loc
input offer : Int
output sold : Int
class Sum = State (\\slf. 0, \\slf. \\n. \\s. s + n, offer'base) ;;
class Sells = (\\slf. \\n. \\s. if s > 2 then {sold'send buyer s} else {}) o (offer'base, Sum) ;;
class Sold n = (\\slf. \\m. if m = n then {m} else {}) o offer'base ;;
let six = exists e : Event. Sum observes 6 @ e ;;
let seven = exists e : Event. Sum observes 7 @ e ;;
let none = forall e : Event. offer'base observes 1 @ e => 1 = 2 ;;
invariant small on s in Sum == s < 3 ;;
main Sells
";

const CONFIG: &str = "boot = false
[locations]
s = \"127.0.0.1:7001\"
ann = \"127.0.0.1:7100\"
[groups]
external = [\"ann\"]
[parameters]
buyer = \"ann\"
[[messages]]
to = \"s\"
header = \"offer\"
value = \"1\"
[[messages]]
to = \"s\"
header = \"offer\"
value = \"2\"
[[messages]]
to = \"s\"
header = \"offer\"
value = \"3\"
";

/// Searches for a run that reaches a goal.
fn reach(goal: &str, more: &[&str]) -> Ended {
    let folder = folder(&format!("reach {goal} {}", more.join(" ")));
    let path = |name: &str| folder.join(name).to_str().expect("a path is text").to_owned();
    let spec = path("shop.evml");
    let config = path("shop.toml");
    fs::write(&spec, SHOP).expect("the folder can be written");
    fs::write(&config, CONFIG).expect("the folder can be written");
    let trace = path("run.jsonl");
    let given = ["verify", &spec, "--config", &config, "--reach", goal, "--trace", &trace];
    let ended = run(&[&given, more].concat());
    if ended.status == Some(0) {
        let replayed = run(&["sim", &spec, "--config", &config, "--replay", &trace, "--no-claims"]);
        assert_eq!(replayed.status, Some(0), "{replayed:?}");
    }
    ended
}

#[test]
fn a_shortest_run_shows_how_something_happens() {
    let goals = [
        ("six", "; no run with fewer than 3 steps does.\nHere `e` is event 2 at s."),
        ("Sum", "; no run with fewer than 1 steps does."),
        ("sold", "; no run with fewer than 1 steps does.\nHere `event` is the output of event 0"),
        ("offer'base", "; no run with fewer than 1 steps does."),
    ];
    for (goal, said) in goals {
        for more in [&[][..], &["--plain"]] {
            let ended = reach(goal, more);
            assert_eq!(ended.status, Some(0), "{ended:?}");
            let said = format!("This run reaches `{goal}`{said}");
            assert!(ended.out.contains(&said), "{}", ended.out);
            assert!(ended.out.ends_with("\nreached\n"), "{}", ended.out);
        }
    }
}

#[test]
fn the_exit_status_says_whether_no_run_does_it_or_a_limit_ended_the_search() {
    let ended = reach("seven", &[]);
    assert_eq!(ended.status, Some(1), "{ended:?}");
    assert!(ended.out.contains("\nunreachable: no run reaches `seven`, "), "{}", ended.out);
    let ended = reach("six", &["--depth", "2", "--plain"]);
    assert_eq!(ended.status, Some(3), "{ended:?}");
    assert!(ended.out.contains("\nincomplete: "), "{}", ended.out);
}

#[test]
fn what_cannot_be_reached_is_refused() {
    let cases = [
        ("sven", "there is no proposition, class or message `sven`\n  help: did you mean `seven`?"),
        ("small", "`small` is a property of all runs, not something that happens in one"),
        ("none", "after `none` has become true, later events can make it false"),
        ("Sold", "`Sold` is neither a proposition nor a class: its type is `Int -> Int Class`"),
    ];
    for (goal, said) in cases {
        let ended = reach(goal, &[]);
        assert_eq!((ended.status, ended.out.as_str()), (Some(1), ""), "{ended:?}");
        assert!(ended.err.contains(said), "{}", ended.err);
    }
}
