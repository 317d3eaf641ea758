//! Claims that are difficult to judge: about events that must happen but do not, about several
//! events, and about classes with arguments.

use std::fs;
use std::path::Path;

use expect_test::expect;

use crate::command::{Ended, folder, run};

/// A relay: `a` forwards each number to `b`, and sends twice the number to itself.
const RELAY: &str = "specification relay
parameter a : Loc
parameter b : Loc
input go : Int
internal hop : Int
internal back : Int
class Hop = (\\slf. \\n. {hop'send b n}) o go'base ;;
class Double = (\\slf. \\n. if n < 50 then {back'send slf (10 * n + 7)} else {}) o go'base ;;
class Total = State (\\slf. 0, \\slf. \\n. \\sum. sum + n, go'base) ;;
class Is x = (\\slf. \\n. if n = x then {n} else {}) o Total ;;
class Got x = (\\slf. \\n. if n = x then {n} else {}) o back'base ;;
class Share x = (\\slf. \\n. {n / x}) o go'base ;;
";

/// Verifies claims about the relay. Messages `go` with the given numbers arrive.
fn verify(folder: &Path, claims: &str, numbers: &[i64], more: &[&str]) -> Ended {
    let messages = numbers
        .iter()
        .map(|number| format!("[[messages]]\nto = \"a\"\nheader = \"go\"\nvalue = \"{number}\"\n"));
    let config = format!(
        "boot = false\n[locations]\na = \"127.0.0.1:7001\"\nb = \"127.0.0.1:7002\"\n\
         [parameters]\na = \"a\"\nb = \"b\"\n[verify]\n{}",
        messages.collect::<String>()
    );
    let write = |name, text: &str| {
        let path = folder.join(name);
        fs::write(&path, text).expect("the folder can be written");
        path.to_str().expect("a path is text").to_owned()
    };
    let main = "main (Hop || Double) @ {a} || ((\\slf. \\n. {}) o hop'base) @ {b}";
    let spec = write("spec.evml", &format!("{RELAY}{claims}\n{main}"));
    write("config.toml", &config);
    run(&[&["verify", &spec], more].concat())
}

/// The verdict on each claim alone. It must be the same with and without reductions.
fn judged(name: &str, claims: &[&str], numbers: &[i64]) -> String {
    let folder = folder(name);
    let mut said = String::new();
    for claim in claims {
        let [own, plain] = [&[][..], &["--plain"]].map(|more| {
            let ended = verify(&folder, claim, numbers, more);
            assert!(!ended.out.is_empty(), "{claim}: {}", ended.err);
            let is_said = |line: &&str| {
                ["invariant ", "guarantee ", "ordering ", "Here ", "So "]
                    .iter()
                    .any(|start| line.starts_with(start))
            };
            let lines = ended.out.lines().filter(is_said);
            lines.map(|line| format!("{line}\n")).collect::<String>()
        });
        assert_eq!(own, plain, "{claim}");
        said.push_str(&own);
    }
    said
}

#[test]
fn what_has_to_happen_is_missed_where_nothing_does() {
    let claims = [
        "let some = exists e : Event. hop'base observes 3 @ e ;; guarantee some",
        "let none = exists e : Event. hop'base observes 5 @ e ;; guarantee none",
        "let both = forall l : Loc. exists e : Event. location e = l /\\ go'base observes 3 @ e ;;
         guarantee both",
        "let small = forall x : Int. x < 3 ;; guarantee small",
        "let wrong = 1 = 2 \\/ 2 = 3 ;; guarantee wrong",
        "let twice = forall e : Event. forall x : Int. hop'base observes 3 @ e
           => x < 3 \\/ x > 3 \\/ exists d : Event. d before e /\\ go'base observes x @ d ;;
         guarantee twice",
    ];
    expect![[r#"
        guarantee some: held
        guarantee none: violated
        guarantee both: violated
        Here `l` is b.
        guarantee small: violated
        Here `x` is 3.
        So `x < 3` is false.
        guarantee wrong: violated
        So `1 = 2 \/ 2 = 3` is false.
        guarantee twice: held
    "#]]
    .assert_eq(&judged("claims-nothing", &claims, &[3]));
}

#[test]
fn arguments_have_all_values_that_occur_in_any_run() {
    let claims = [
        // The sum, which no message contains.
        "invariant total on n in Total == n >= 0 ;; invariant sums on n in Is x == x < 7 ;;",
        // Numbers that are sent during the run.
        "invariant late on n in Got x == x < 40 ;;",
        "invariant fine on n in Got x == x > 30 ;;",
        // A claim that faults for some values does not violate the others.
        "invariant share on n in Share x == n >= 0 ;; invariant small on n in go'base == n < 9 ;;",
    ];
    expect![[r#"
        invariant total: no violation found
        invariant sums: violated
        Here `n` is 7 in event 1 at a and `x` is 7.
        So `x < 7` is false.
        invariant late: violated
        Here `n` is 47 in event 1 at a and `x` is 47.
        So `x < 40` is false.
        invariant fine: violated
        Here `n` is 7 in event 1 at a and `x` is 7.
        So `x > 30` is false.
        invariant share: not evaluated: spec.evml:12:29: division by zero
        invariant small: held
    "#]]
    .assert_eq(&judged("claims-arguments", &claims, &[3, 4, 0]));
}

#[test]
fn arguments_are_tried_though_there_are_more_states_than_may_be_visited() {
    let folder = folder("claims-limit");
    let ended = |claim, max| verify(&folder, claim, &[4, 3], &["--plain", "--max-states", max]);
    // The order in which states at the same distance are visited is not defined.
    let claim = "invariant late on n in Got x == x < 40 ;;";
    assert_eq!(ended(claim, "8").status, Some(1), "three steps lead there");
    assert_eq!(ended(claim, "2").status, Some(3));
}

#[test]
fn the_nearest_violation_counts_whichever_claim_it_is_of() {
    let claims = "invariant far on n in back'base == n < 37 ;;
        let near = forall e : Event. forall n : Int. go'base observes n @ e
          => exists d : Event. d before e /\\ hop'base observes n @ d ;;
        guarantee near";
    let said = judged("claims-nearest", &[claims], &[3]);
    assert!(said.contains("guarantee near: violated"), "{said}");
}

#[test]
fn a_bound_without_a_value_is_a_mistake() {
    let folder = folder("claims-bound");
    verify(&folder, "invariant held on n in go'base == true ;;", &[3], &[]);
    let path = folder.join("config.toml");
    let config = fs::read_to_string(&path).expect("it was written");
    let bounded = format!("{config}\n[verify.only]\n\"relay hop\" = '\\n. n / 0 > 1'\n");
    fs::write(&path, bounded).expect("the folder can be written");
    let spec = folder.join("spec.evml").display().to_string();
    let ended = run(&["verify", &spec]);
    assert_eq!(ended.status, Some(1), "{}", ended.out);
    let found = "faults for the message `relay hop 3`";
    assert!(ended.err.contains(found), "{}", ended.err);
}
