//! Counterexamples are replayed correctly, even if other messages are in flight.

use std::fs;

use crate::command::{Ended, folder, run};

/// Verifies a specification for `a` and `b`, which both receive `begin`.
fn verify(name: &str, spec: &str, keys: &str, more: &[&str]) -> Ended {
    let folder = folder(name);
    let mut config = "boot = false\n[locations]\na = \"127.0.0.1:7001\"\nb = \"127.0.0.1:7002\"\n\
                      [parameters]\na = \"a\"\nb = \"b\"\n"
        .to_owned();
    for node in ["a", "b"] {
        config.push_str(&format!(
            "[[messages]]\nto = \"{node}\"\nheader = \"begin\"\nvalue = \"()\"\n"
        ));
    }
    let config = format!("{config}[verify]\n{keys}");
    let spec = format!("specification s\nparameter a : Loc\nparameter b : Loc\n{spec}");
    fs::write(folder.join("spec.evml"), spec).expect("the folder can be written");
    fs::write(folder.join("config.toml"), config).expect("the folder can be written");
    run(&[&["verify", folder.to_str().expect("a path is text")], more].concat())
}

/// The number of steps of the shortest run with a violation.
fn steps(ended: &Ended) -> &str {
    assert_eq!(ended.status, Some(1), "{}{}", ended.out, ended.err);
    let steps =
        ended.out.split_once("no run with fewer than ").and_then(|(_, rest)| rest.split_once(' '));
    steps.unwrap_or_else(|| panic!("no shortest run is shown: {}", ended.out)).0
}

#[test]
fn a_message_that_is_not_sent_as_an_equal_one_is_on_its_way_is_none() {
    let spec = "input begin : Unit
internal x : Unit
class Begin = (\\slf. \\(). {x'send b ()}) o begin'base ;;
class Pass = (\\slf. \\(). {x'send (if slf = a then b else a) ()}) o x'base ;;
class Count = State (\\slf. 0, \\slf. \\_. \\n. if n < 3 then n + 1 else n, x'base) ;;
invariant few on n in Count == n < 3 ;;
main (Begin || Pass) @ {a; b}
";
    for keys in ["delays = \"timed\"\n", "links = \"fifo\"\n", ""] {
        let keys = format!("copies = 1\n{keys}");
        for more in [&["--dup", "1"][..], &["--dup", "2"], &["--drop", "1"], &["--dup", "0"]] {
            let own = verify("retold-copies", spec, &keys, more);
            let plain = verify("retold-copies", spec, &keys, &[more, &["--plain"]].concat());
            assert_eq!(steps(&own), steps(&plain), "{keys}{more:?}");
        }
    }
}

#[test]
fn a_message_that_is_not_followed_holds_up_nobody() {
    let spec = "input begin : Unit
internal other : Int
internal number : Int
class Begin = (\\slf. \\(). {other'send b 1; number'send b 2}) o begin'base ;;
class Other = (\\slf. \\n. {number'send b n}) o other'base ;;
invariant small on n in number'base == n < 2 ;;
main (Begin || Other) @ {a; b}
";
    let keys = "[verify.only]\n\"s other\" = '\\n. n > 1'\n";
    for more in [&[][..], &["--links", "fifo"], &["--delays", "timed"]] {
        assert_eq!(steps(&verify("retold-followed", spec, keys, more)), "2", "{more:?}");
    }
}

#[test]
fn a_signed_message_is_told_from_an_equal_one() {
    let spec = "input begin : Unit
internal vote : Int
class Begin = (\\slf. \\(). {vote'send b 1; vote'sign b 1}) o begin'base ;;
class Hear = (\\slf. \\n. {n}) o vote'verify ;;
invariant none on n in Hear == n < 1 ;;
class Answer = (\\slf. \\n. if n > 1 then {vote'send a 1} else {}) o vote'verify ;;
main (Begin || Answer) @ {a; b}
";
    assert_eq!(steps(&verify("retold-signed", spec, "", &[])), "2");
    assert_eq!(steps(&verify("retold-signed", spec, "", &["--plain"])), "2");
}

#[test]
fn a_run_that_was_found_is_shown_though_the_nearest_one_takes_too_many_states() {
    // The order in which `a` receives the noise does not affect `b`, but multiplies the states.
    let spec = "input begin : Unit
internal noise : Int
internal step : Int
class Begin = (\\slf. \\(). if slf = a then {noise'send a 1; noise'send a 2; noise'send a 3;
  noise'send a 4; noise'send a 5; noise'send a 6} else {step'send b 1}) o begin'base ;;
class Step = (\\slf. \\n. if n < 7 then {step'send slf (n + 1)} else {}) o step'base ;;
class Sum = State (\\slf. 0, \\slf. \\n. \\s. s + n, noise'base) ;;
class Loud = (\\slf. \\_. \\s. if s > 100 then {step'send b s} else {}) o (noise'base, Sum) ;;
invariant small on n in step'base == n < 6 ;;
main (Begin || Step || Loud) @ {a; b}
";
    assert_eq!(steps(&verify("retold-limit", spec, "", &[])), "7");
    let few = verify("retold-limit", spec, "", &["--max-states", "60"]);
    assert_eq!(few.status, Some(1), "{}{}", few.out, few.err);
    for said in ["invariant small: violated", "each of its steps is needed for that"] {
        assert!(few.out.contains(said), "{}", few.out);
    }
    // The search reaches its limit before it finds a violation.
    let none = verify("retold-limit", spec, "", &["--max-states", "60", "--plain"]);
    assert_eq!(none.status, Some(3), "{}{}", none.out, none.err);
}
