//! `evc build` compares the program that it has built with the definition of the language.
//!
//! The programs are interpreted ones, which need no toolchain. A program of a slightly different
//! text stands for a miscompiled one.

use std::fs;
use std::path::Path;

use expect_test::expect;

use crate::command::{Ended, end_of, evc, file, folder};

const SUM: &str = r"specification sum
parameter client : Loc
input add : Int
output total : Int
process Sum = \slf. 0
  on add slf n sum = (sum + n, {total'send client (if sum + n > 12 then 12 else sum + n)}) ;;
main Sum
";

/// The configuration of a real cluster, which has no first messages.
const CLUSTER: &str = r#"[locations]
n = "127.0.0.1:7001"
c = "127.0.0.1:7002"
[groups]
external = ["c"]
[parameters]
client = "c"
"#;

const PROGRAM: &str = "target/evc/sum-interpreted/sum-interpreted";

fn build(home: &Path, options: &[&str]) -> Ended {
    end_of(evc(&["build", "sum.evml"]).args(options).current_dir(home), b"")
}

#[test]
#[ignore = "slow"]
fn a_program_is_confirmed_with_the_configurations_that_fit() {
    let home = &folder("confirmed build");
    file(home, "sum.evml", SUM);
    file(home, "broken.toml", "[locations]\nn = 1\n");
    let mut notes = String::new();
    let mut succeeds = |options: &[&str]| {
        let ended = build(home, &[&["--variant", "interpreted"], options].concat());
        assert_eq!((ended.status, ended.out.trim_end()), (Some(0), PROGRAM), "{}", ended.err);
        notes += &format!("{options:?}\n{}", ended.err);
    };
    succeeds(&[]);
    file(home, "cluster.toml", CLUSTER);
    succeeds(&[]);
    succeeds(&["--no-confirm"]);
    expect![[r#"
        []
        note: the program was not compared with the reference interpreter: no configuration beside `sum.evml` fits that specification; name one with `--config`
        []
        compiled correctly: checked on 6404 steps in 64 random runs with `cluster.toml`
        ["--no-confirm"]
    "#]].assert_eq(&notes);
    let named = build(home, &["--variant", "interpreted", "--config", "broken.toml"]);
    assert_eq!((named.status, named.out.as_str()), (Some(1), ""));
    fs::remove_dir_all(home).expect("it is there");
}

#[test]
#[ignore = "slow"]
fn a_wrong_program_is_refused_with_its_run() {
    let home = &folder("refused build");
    file(home, "sum.evml", &SUM.replace("then 12", "then 11"));
    assert_eq!(build(home, &["--variant", "interpreted"]).status, Some(0));
    assert_eq!(build(home, &["--confirm", PROGRAM]).status, Some(2), "no configuration");
    file(home, "sum.toml", CLUSTER);
    assert_eq!(build(home, &["--confirm", PROGRAM]).status, Some(0));
    assert_eq!(build(home, &["--confirm", "missing"]).status, Some(2));

    file(home, "sum.evml", SUM);
    let refused = build(home, &["--confirm", PROGRAM]);
    assert_eq!((refused.status, refused.out.as_str()), (Some(3), ""));
    expect![[r#"
        error: `target/evc/sum-interpreted/sum-interpreted` behaves incorrectly with the configuration `sum.toml`
        The compiled program differs from the reference interpreter at n.
          1. n boots
          2. n receives add 3
          3. n receives add 4
          4. n receives add 2
          5. n receives add 1
          6. n receives add 4
        In the last step,
          the program sends `total 11 to c`, but
          the reference interpreter sends `total 12 to c`.
        This is a bug in evc: please report it with the specification and this run.
    "#]]
    .assert_eq(&refused.err);
    fs::remove_dir_all(home).expect("it is there");
}

const TALLY: &str = r"specification sum
parameter Cmd, same : Type * Cmd Deq
parameter client : Loc
data Order = Halt | Batch of Int Bag
input vote : Cmd
output count : Int
process Tally = \slf. {->}
  on vote slf cmd votes =
    let n = map-get 0 (7, cmd) votes + 1 in (map-put (7, cmd) n votes, {count'send client n}) ;;
main Tally
";

#[test]
#[ignore = "slow"]
fn values_of_a_type_parameter_are_drawn_from_its_configured_type() {
    let home = &folder("drawn parameters");
    file(home, "sum.evml", &TALLY.replace("votes + 1", "votes * 0 + 1"));
    assert_eq!(build(home, &["--variant", "interpreted"]).status, Some(0));
    file(home, "sum.evml", TALLY);
    for (ty, drawn) in [("Int Bag", "receives vote {"), ("Order List", "Batch {")] {
        file(home, "sum.toml", &format!("{CLUSTER}Cmd = \"{ty}\"\nsame = \"(op =)\"\n"));
        let refused = build(home, &["--confirm", PROGRAM]);
        assert_eq!(refused.status, Some(3), "{}", refused.err);
        assert!(refused.err.contains(drawn), "{}", refused.err);
        assert!(
            refused.err.contains("the reference interpreter sends `count 2 to c`"),
            "{}",
            refused.err
        );
    }
    fs::remove_dir_all(home).expect("it is there");
}
