//! Claims that were not checked, or that concern no event, are not reported as verified.

use std::fs;

use crate::command::{Ended, folder, run};

const CONFIG: &str = "boot = false
[locations]
b = \"127.0.0.1:7001\"
c = \"127.0.0.1:7900\"
[groups]
external = [\"c\"]
[parameters]
bank = 'b'
client = 'c'
[[messages]]
to = \"b\"
header = \"ask\"
value = '1'
[verify]
";

/// Runs a command on a bank that answers requests, with additional declarations.
fn ask(name: &str, command: &str, more: &str, options: &[&str]) -> Ended {
    let folder = folder(name);
    let spec = format!(
        "specification ask\nparameter bank : Loc\nparameter client : Loc\ninput ask : Int * Int\n\
         output answer : Int\n\
         class Answer = (\\slf. \\(n, m). {{answer'send client n}}) o ask'base ;;\n\
         class Seven = (\\slf. \\(n, m). if n = 7 then {{n}} else {{}}) o ask'base ;;\n\
         {more}\nmain Answer @ {{bank}}\n"
    );
    let write = |name, text: &str| {
        let path = folder.join(name);
        fs::write(&path, text).expect("the folder can be written");
        path.to_str().expect("a path is text").to_owned()
    };
    let config = CONFIG.replace("'1'", "'(1, 2)'");
    let spec = write("ask.evml", &spec);
    let config = write("ask.toml", &config);
    run(&[&[command, &spec, "--config", &config], options].concat())
}

/// It does not matter whether the value that never occurs is written in the claim or in a class.
#[test]
fn a_claim_about_nothing_is_vacuous_everywhere() {
    let claims = [
        "let it = forall e : Event. forall m : Int. ask'base observes (7, m) @ e => 1 = 2 ;;",
        "let it = forall e : Event. forall n : Int. Seven observes n @ e => 1 = 2 ;;",
        "let it = forall e : Event. answer'base observes 7 @ e => 1 = 2 ;;",
        "let it = forall e : Event. forall n : Int. ask'base observes (n, n) @ e => 1 = 2 ;;",
        "let it = forall e : Event. forall n m : Int. ask'base observes (n, m) @ e /\\ n = 7 => 1 = 2 ;;",
        "let it = forall e : Event. forall n m : Int. ask'base observes (n, m) @ e => n > m => 1 = 2 ;;",
    ];
    for claim in claims {
        let claim = format!("{claim} guarantee it");
        let sim = ask("silence-vacuous", "sim", &claim, &[]);
        assert!(sim.out.contains("guarantee it: vacuous"), "{claim}: {}", sim.out);
        for options in [&[][..], &["--plain"]] {
            let Ended { status, out, err } = ask("silence-vacuous", "verify", &claim, options);
            assert_eq!(status, Some(3), "{claim}: {out}{err}");
            assert!(out.contains("guarantee it: vacuous"), "{claim}: {out}");
            assert!(!out.contains("verified"), "{claim}: {out}");
        }
    }
    let others = [
        "let it = forall e : Event. forall m : Int. ask'base observes (1, m) @ e => m = 2 ;;",
        "let it = forall e : Event. forall n m : Int. ask'base observes (n, m) @ e /\\ n = 1 => m = 2 ;;",
        "let it = forall e : Event. forall n m : Int. ask'base observes (n, m) @ e => !(n = 7) ;;",
    ];
    for other in others.map(|other| format!("{other} guarantee it")) {
        assert!(ask("silence-held", "sim", &other, &[]).out.contains("guarantee it: held"));
        let verified = ask("silence-held", "verify", &other, &[]);
        assert_eq!(verified.status, Some(0), "{}", verified.out);
        assert!(verified.out.contains("verified: "), "{}", verified.out);
    }
}

#[test]
fn a_specification_without_claims_is_not_verified() {
    let forgotten = "let small = forall e : Event. forall n : Int.
                       answer'base observes n @ e => n < 1 ;;";
    let Ended { status, out, err } = ask("silence-none", "verify", forgotten, &[]);
    assert_eq!(status, Some(3), "{out}{err}");
    for part in ["no property was checked", "`guarantee small`", "`--check small`"] {
        assert!(out.contains(part), "{part}: {out}");
    }
    assert!(!out.contains("verified"), "{out}");
    let named = ask("silence-none", "verify", forgotten, &["--check", "small"]);
    assert_eq!(named.status, Some(1), "{}", named.out);
    // Without claims, the search only checks that no step faults.
    let Ended { status, out, err } = ask("silence-none", "verify", "", &[]);
    assert_eq!(status, Some(0), "{out}{err}");
    assert!(out.contains("no properties: no step faults"), "{out}");
}

#[test]
fn a_run_need_not_be_judged() {
    let wrong = "invariant small on n in answer'base == n < 1 ;; let odd = 1 = 1 ;;";
    assert_eq!(ask("silence-sim", "sim", wrong, &[]).status, Some(1));
    let left = ask("silence-sim", "sim", wrong, &["--no-claims"]);
    assert_eq!(left.status, Some(0), "{}", left.out);
    assert!(!left.out.contains("invariant"), "{}", left.out);
    let named = ask("silence-sim", "sim", wrong, &["--no-claims", "--check", "odd"]);
    assert!(named.out.contains("let odd: held") && !named.out.contains("small"), "{}", named.out);
}

#[test]
fn a_property_without_a_value_is_named() {
    let claim = "class Half = (\\slf. \\(n, m). {100 / (m - 2)}) o ask'base ;;
                 invariant big on half in Half == half > 3 ;;";
    let Ended { status, out, err } = ask("silence-value", "verify", claim, &[]);
    assert_eq!(status, Some(3), "{out}{err}");
    let said = "invariant big: not evaluated: ask.evml:8:31: division by zero";
    assert!(out.contains(said), "{out}");
}
