//! What `evc check --from` says.

use std::fs;

use expect_test::expect;

use crate::command::{end_of, evc, folder};
use crate::versions::Version::{self, Back, Bodies, New, Old, Reduced, Retyped, Tidied};
use crate::versions::edited;

/// The exit status of the check of two texts, what it says, and its findings about the upgrade.
fn check(name: &str, old: &str, new: &str) -> String {
    let folder = folder(&format!("upgrades/check {name}"));
    for (file, text) in [("old.evml", old), ("new.evml", new)] {
        fs::write(folder.join(file), text).expect("the folder can be written");
    }
    let mut command =
        evc(&["check", "new.evml", "--from", "old.evml", "--message-format", "short"]);
    let ended = end_of(command.current_dir(&folder), b"");
    let is_about_upgrade =
        |line: &&str| ["error", "EV0317", "EV0324"].iter().any(|word| line.contains(word));
    let findings = ended.err.lines().filter(is_about_upgrade);
    let lines: String = ended.out.lines().chain(findings).map(|line| format!("{line}\n")).collect();
    format!("{name}: status {:?}\n{lines}", ended.status.expect("it ends by itself"))
}

#[test]
#[ignore = "slow"]
fn each_rule_has_its_words() {
    let from_old = |version: Version| check(&format!("{version:?}"), &Old.text(), &version.text());
    let said = [Tidied, New, Retyped, Reduced, Bodies].map(from_old).concat();
    expect![[r#"
        Tidied: status 0
        version    unchanged: only comments, layout, order or claims differ
        New: status 0
        state      3 parts kept; `Latest` is carried from `Last`; `Sum` is carried from `Sum` of the previous version; `Writes : Int` begins with its initial value; `Frozen` is gone: unless it still has its initial value, it needs a `carry` or drop = ["Frozen"]
        messages   14 unchanged; `switch : Unit` is new: old nodes do not get it; `bank audit : Int` is new: old nodes do not get it; `written : Int * Int * Int` is new: old nodes do not get it; `freeze : Unit` was removed: new nodes do not get it; `bank gossip : Int` was removed: new nodes do not get it, and a node cannot be upgraded while such a message is waiting for it
        rollback   impossible until `old.evml` is changed as follows. It would refuse the new state, because from its point of view `Sum : Int * Int` has become `Sum : Int`. To convert it: `carry Sum from Sum by \slf. \(old : Int * Int). … ;;`
        rollback   impossible until `old.evml` is changed as follows. It would refuse the new state, because from its point of view `Latest` is gone and `Last` is new, with the same type. If this is a new name: `carry Last from Latest ;;`. If not: drop = ["Latest"] in the configuration
        Retyped: status 1
        messages   16 unchanged
        new.evml:33:13: error[EV0318]: `Sum : Int` has become `Sum : Int List`
        new.evml:31:16: error[EV0318]: `Last` is gone and `Latest` is new, with the same type
        Reduced: status 0
        state      5 parts kept; `Last` is kept unless it contains `Large`; `Frozen` is gone: unless it still has its initial value, it needs a `carry` or drop = ["Frozen"]; `Account.limit : Int` begins with its initial value
                   a running sub-process `Account` cannot go on: it has no value for `limit`. Wait until it has ended, or end it with drop = ["Accounts"] in the configuration
        messages   15 unchanged; `bank rise : Unit` is new: old nodes do not get it; `bank wake : Unit` was removed: new nodes do not get it, and a node cannot be upgraded while such a message is waiting for it
        rollback   possible
        Bodies: status 1
        state      6 parts kept
        new.evml:20:10: error[EV0318]: the message `bank wake` has the body `Bool` in one version and `Unit` in the other
        Back: status 0
        state      3 parts kept; `Last` is kept unless it contains `Tiny`; `Last` is carried from `Latest`; `Sum` is carried from `Sum` of the previous version; `Frozen : Bool` begins with false; `Writes` is gone: unless it still has its initial value, it needs a `carry` or drop = ["Writes"]
        messages   14 unchanged; `freeze : Unit` is new: old nodes do not get it; `bank gossip : Int` is new: old nodes do not get it; `switch : Unit` was removed: new nodes do not get it; `bank audit : Int` was removed: new nodes do not get it, and a node cannot be upgraded while such a message is waiting for it; `written : Int * Int * Int` was removed: new nodes do not get it
        rollback   possible; `Frozen` is gone: unless it still has its initial value, it needs a `carry` or drop = ["Frozen"]
    "#]].assert_eq(&(said + &check("Back", &New.text(), &Back.text())));
}

#[test]
#[ignore = "slow"]
fn other_changes_are_refused_or_warned_of() {
    let old = Old.text();
    let changed = |name, edits: &[(&str, &str)]| check(name, &old, &edited(&old, edits));
    let said = [
        changed("name", &[("specification bank", "specification purse")]),
        changed(
            "first",
            &[
                ("class Clock =\n", "class Clock =\n  Output(\\slf. {wake'send slf ()}) ||\n"),
                ("  let wind", "  (let wind"),
                ("o wake'base) ;;", "o wake'base)) ;;"),
            ],
        ),
        changed(
            "function",
            &[
                (
                    "\\slf. false, \\slf. \\(). \\frozen. true",
                    "\\slf. \\n. false, \\slf. \\(). \\frozen. \\(n : Int). true",
                ),
                ("if frozen", "if frozen n"),
            ],
        ),
    ];
    expect![[r#"
        name: status 1
        state      6 parts kept
        new.evml:20:10: error[EV0318]: the specifications have different names, so the message `purse wake` is `bank wake` in the other
        first: status 0
        state      6 parts kept
        messages   16 unchanged
        rollback   possible
        new.evml:53:3: warning[EV0317]: an upgraded node does not run its first event again
        function: status 1
        messages   16 unchanged
        new.evml:64:6: error[EV0318]: in `new.evml`, the state `Frozen` contains functions, so it cannot be stored and taken over
    "#]].assert_eq(&said.concat());
}

#[test]
#[ignore = "slow"]
fn a_carry_has_to_fit_both_versions() {
    let old = Old.text();
    let changed = |name, edits: &[(&str, &str)]| check(name, &old, &edited(&old, edits));
    let said = [
        changed(
            "same type",
            &[("\nmain", "carry Sum from Sum by \\slf. \\(sum : Int). sum ;;\nmain")],
        ),
        changed("no part", &[("\nmain", "carry Tell from Told ;;\nmain")]),
        changed("twice", &[("\nmain", "carry Sum from A ;;\ncarry Sum from B ;;\nmain")]),
        changed("result", &[("\nmain", "carry Sum from Total by \\slf. \\old. true ;;\nmain")]),
        changed(
            "argument",
            &[
                ("Sum", "Total"),
                ("\nmain", "carry Total from Sum by \\slf. \\old. if old then 1 else 0 ;;\nmain"),
            ],
        ),
        changed("use", &[("Count (withdraw'base)", "Count (close'base)")]),
        changed(
            "carried use",
            &[
                ("Count (withdraw'base)", "Count (close'base)"),
                ("\nmain", "carry Count (close'base) from Count withdraw'base ;;\nmain"),
            ],
        ),
    ];
    expect![[r#"
        same type: status 1
        new.evml:63:7: error[EV0316]: the function after `by` must take an old type of `Sum`, not the new type
        no part: status 1
        new.evml:63:7: error[EV0316]: `Tell` is not a part of the state
        twice: status 1
        new.evml:64:7: error[EV0316]: `Sum` is carried twice
        result: status 1
        new.evml:63:37: error[EV0201]: type mismatch
        argument: status 1
        messages   16 unchanged
        new.evml:33:15: error[EV0318]: the `carry` of `Total` takes a value of type `Bool`, but the old version has `Sum : Int`
        use: status 1
        messages   16 unchanged
        new.evml:29:17: error[EV0318]: `Count (withdraw'base)` is gone and `Count (close'base)` is new, with the same type
        carried use: status 0
        state      5 parts kept; `Count (close'base)` is carried from `Count (withdraw'base)`
        messages   16 unchanged
        rollback   impossible until `old.evml` is changed as follows. It would refuse the new state, because from its point of view `Count (close'base)` is gone and `Count (withdraw'base)` is new, with the same type. If this is a new name: `carry Count (withdraw'base) from Count (close'base) ;;`. If not: drop = ["Count (close'base)"] in the configuration
    "#]].assert_eq(&said.concat());
}

#[test]
#[ignore = "slow"]
fn a_stored_signed_value_with_another_type_is_warned_of() {
    let version = |declaration: &str, value: &str, carry: &str| {
        format!(
            r"specification votes
              input vote : Loc
              output count : Int
              {declaration}
              process Votes = \slf. ([] : Vote Signed List)
                on vote slf client s = (sign slf {value} . s, {{count'send client (length s)}}) ;;
              {carry}
              main Votes"
        )
    };
    let tuple = version("type Vote = Int * Int", "(1, 2)", "");
    let record = |second: &str, carry: &str| {
        let declaration = format!("type Vote = {{term : Int; {second} : Int}}");
        version(&declaration, &format!("{{term := 1; {second} := 2}}"), carry)
    };
    let renamed = record("slot", "carry Ballots from Votes ;;")
        .replace("process Votes", "process Ballots")
        .replace("main Votes", "main Ballots");
    let said = [
        check("signed tuple", &tuple, &record("slot", "")),
        check("signed field", &record("slot", ""), &record("index", "")),
        check("signed carry", &tuple, &renamed),
        check("signed alike", &tuple, &tuple.replace("(1, 2)", "(1, 3)")),
    ];
    expect![[r#"
        signed tuple: status 0
        state      1 part kept
        messages   2 unchanged
        rollback   possible
        new.evml:5:15: warning[EV0324]: a signed `(Int * Int)` in `Votes` becomes a signed `{term : Int; slot : Int}`
        signed field: status 0
        state      1 part kept
        messages   2 unchanged
        rollback   possible
        new.evml:5:15: warning[EV0324]: a signed `{term : Int; slot : Int}` in `Votes` becomes a signed `{term : Int; index : Int}`
        signed carry: status 0
        state      `Ballots` is carried from `Votes`
        messages   2 unchanged
        rollback   impossible until `old.evml` is changed as follows. It would refuse the new state, because from its point of view `Ballots` is gone and `Votes` is new, with the same type. If this is a new name: `carry Votes from Ballots ;;`. If not: drop = ["Ballots"] in the configuration
        new.evml:5:15: warning[EV0324]: a signed `(Int * Int)` in `Ballots` becomes a signed `{term : Int; slot : Int}`
        signed alike: status 0
        state      1 part kept
        messages   2 unchanged
        rollback   possible
    "#]].assert_eq(&said.concat());
}
