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
#[ignore = "slow"]
fn only_chosen_nodes_stop() {
    let sketch = Sketch::new("environment-stops", ASKS, &first("a", "go", "5"));
    for (nodes, is_violated) in [("c", false), ("b", true), ("1_of_b,c", true), ("0_of_b", false)] {
        both(&sketch, is_violated, &format!("--stops {nodes}"));
    }
    sketch.ends(3, "verify --stops c --search depth");
    assert!(sketch.ends(1, "verify --stops b --search depth").contains("`b` stops for good"));
}

#[test]
#[ignore = "slow"]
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
        nodes: `a`, `b` and `c` may each stop for good; `a` may restart any number of times without losing state; `b` may crash and restart up to 2 times in total
    "#]]
        .assert_eq(&lines(&sketch.ends(0, "verify --crashes a,b --recovery a=kept"), "nodes:"));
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
#[ignore = "slow"]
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
fn a_simulation_refuses_the_options_that_mean_something_else_in_a_search() {
    let sketch = Sketch::new("environment-names", ASKS, &first("a", "go", "5"));
    for option in ["--drop", "--dup", "--crash", "--time"] {
        let refused = sketch.run(&format!("sim {option} 1"));
        assert!(
            refused.err.contains(&format!("unexpected argument '{option}'")),
            "{}",
            refused.err
        );
    }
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
