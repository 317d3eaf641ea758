//! The reasons that `evc machine` gives for steps are true, however the compiler has rewritten the
//! conditions.

use std::fs;

use crate::command::{folder, run};

/// The value of a condition for the state `s` and the message `n`.
type Meaning = fn(i64, i64) -> bool;

const CONDITIONS: [(&str, Meaning); 11] = [
    ("s > 0", |s, _| s > 0),
    ("s <> n", |s, n| s != n),
    ("s = 0", |s, _| s == 0),
    ("s < 2", |s, _| s < 2),
    ("!(s = 0)", |s, _| s != 0),
    ("[s] <> [1]", |s, _| s != 1),
    ("s > 0 & s < 2", |s, _| s == 1),
    ("s = 0 or s > n", |s, n| s == 0 || s > n),
    ("!(s > 0 & s < 2)", |s, _| s != 1),
    ("s > n", |s, n| s > n),
    ("s = n", |s, n| s == n),
];

/// The transitions, in which `C` stands for a condition.
const TRANSITIONS: [&str; 4] = [
    "if C then s else n",
    "if C then n else s",
    "if C then (if s <> n then n else s) else s",
    "if C then s else if s = n then s else n",
];

/// The text of the machine with a transition for `put`. `set` reaches all states.
fn machine(transition: &str) -> String {
    let folder = folder("reasons");
    let paths = ["reasons.evml", "reasons.toml"].map(|name| folder.join(name));
    let [spec, config] = paths.each_ref().map(|path| path.to_str().expect("a path is text"));
    let text = format!(
        "parameter a : Loc
         input put : Int
         input set : Int
         output told : Int
         class S = Memory (\\slf. 0, \\slf. \\n. \\s. {transition}, put'base,
           \\slf. \\n. \\s. n, set'base) ;;
         main ((\\slf. \\n. \\s. {{told'send a s}}) o (put'base, S)) @ {{a}}"
    );
    let mut toml =
        "boot = false\n[locations]\na = '127.0.0.1:7501'\n[parameters]\na = 'a'\n".to_owned();
    for header in ["put", "set"] {
        for value in 0..3 {
            toml += &format!("[[messages]]\nto = 'a'\nheader = '{header}'\nvalue = '{value}'\n");
        }
    }
    fs::write(spec, text).and(fs::write(config, toml)).expect("the folder can be written");
    let ended = run(&["machine", spec, "--config", config]);
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    ended.out
}

/// Whether all reasons of a step are right, as in `` `s > 0` and `s = n` are true ``.
fn are_right(reasons: &str, s: i64, n: i64) -> bool {
    let (conditions, ending) = reasons.rsplit_once('`').expect("conditions are quoted");
    let said = match ending {
        " is true" | " are true" => true,
        " is false" => false,
        _ => panic!("`{reasons}` names no truth value"),
    };
    conditions.split('`').skip(1).step_by(2).all(|condition| holds(condition, s, n) == said)
}

/// The value of a condition as it is printed.
fn holds(reason: &str, s: i64, n: i64) -> bool {
    if let Some(inner) = reason.strip_prefix('(').and_then(|rest| rest.strip_suffix(')')) {
        return holds(inner, s, n);
    }
    let known = CONDITIONS.iter().find(|(text, _)| *text == reason);
    let (_, meaning) = known.unwrap_or_else(|| panic!("the specification has no `{reason}`"));
    meaning(s, n)
}

#[test]
fn every_reason_is_true() {
    for form in TRANSITIONS {
        for (condition, _) in CONDITIONS {
            let transition = form.replace('C', condition);
            let text = machine(&transition);
            let mut s = 0;
            let mut count = 0;
            let mut changes = false;
            for line in text.lines() {
                if let Some(value) = line.strip_prefix("  S ") {
                    s = value.parse().expect("the state is a number");
                }
                changes |= line.starts_with("  put") && !line.contains(&format!("-> state {s}"));
                let Some((step, reasons)) = line.split_once(", because ") else { continue };
                let n = step.split_whitespace().nth(1).and_then(|n| n.parse().ok());
                let n = n.expect("the message is a number");
                assert!(are_right(reasons, s, n), "{transition}: {line}\n{text}");
                count += 1;
            }
            // Without a change of the state, there is nothing to explain.
            assert!(count > 0 || !changes, "{transition} has no reasons:\n{text}");
        }
    }
}

#[test]
fn a_branch_that_leaves_the_state_as_it_is_has_its_own_reason() {
    let text = machine("if s > 0 then s else n");
    assert!(
        text.contains("put 2  -> state 2, because `s > 0` is false\n         sends told 0"),
        "{text}"
    );
    assert!(
        text.contains("put 2  -> state 1, because `s > 0` is true\n         sends told 1"),
        "{text}"
    );
}
