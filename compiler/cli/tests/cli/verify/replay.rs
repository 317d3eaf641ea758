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
