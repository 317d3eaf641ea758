//! `evc verify --from`

use std::fs;

use expect_test::expect;

use crate::command::{end_of, evc, folder};
use crate::versions::edited;

const CHAIR: &str = include_str!("chair.evml");

/// Verifies a text, with an old version if there is one, for three nodes that get these messages.
/// Returns the exit status, the verdicts and the last line.
fn verify(name: &str, old: Option<&str>, new: &str, messages: &[&str], options: &[&str]) -> String {
    let folder = folder(&format!("upgrades/verify {name}"));
    let mut config = "boot = false\n[locations]\nn1 = \"127.0.0.1:1\"\nn2 = \"127.0.0.1:2\"\n\
        n3 = \"127.0.0.1:3\"\nuser = \"127.0.0.1:4\"\n[groups]\nexternal = [\"user\"]\n[parameters]\n\
        nodes = \"{n1; n2; n3}\"\nfirst = \"n1\"\nlast = \"n3\"\nuser = \"user\"\n"
        .to_owned();
    for message in messages {
        let (to, header) = message.split_once(' ').expect("a node and a header");
        config += &format!("[[messages]]\nto = \"{to}\"\nheader = \"{header}\"\nvalue = \"()\"\n");
    }
    for (file, text) in [("old.evml", old.unwrap_or("")), ("new.evml", new), ("c.toml", &config)] {
        fs::write(folder.join(file), text).expect("the folder can be written");
    }
    let mut command = evc(&["verify", "new.evml", "--config", "c.toml"]);
    command.args(old.iter().flat_map(|_| ["--from", "old.evml"])).args(options);
    let ended = end_of(command.current_dir(&folder), b"");
    let starts = ["guarantee", "invariant", "ordering", "This run", "The last", "error"];
    let lines = ended.out.lines().chain(ended.err.lines());
    let lines = lines.filter(|line| starts.iter().any(|start| line.starts_with(start)));
    let seen = ended.out.split_once("; evc checks").and_then(|(_, rest)| rest.lines().next());
    let lines: String = lines.chain(seen).map(|line| format!("  {}\n", line.trim())).collect();
    format!("{name}: status {}\n{lines}", ended.status.expect("it ends by itself"))
}

const CANDIDATES: &[&str] = &["n1 stand", "n2 stand", "n3 stand"];

#[test]
#[ignore = "slow"]
fn the_chair_changes_safely_only_in_two_steps() {
    let last = edited(CHAIR, &[("{first}", "{last}"), ("who = first", "who = last")]);
    let both = edited(CHAIR, &[("{first}", "{first; last}"), ("who = first", "heard = 2")]);
    let mut said = String::new();
    for options in
        [&[][..], &["--plain"], &["--links", "fifo", "--crashes", "1", "--recovery", "kept"]]
    {
        let verify = |name, old, new| verify(name, old, new, CANDIDATES, options);
        let now = [
            verify("first", None, CHAIR),
            verify("last", None, &last),
            verify("first to last", Some(CHAIR), &last),
            verify("first to both", Some(CHAIR), &both),
            verify("both to last", Some(&both), &last),
        ];
        assert!(said.is_empty() || said == now.concat(), "{options:?}: {now:#?}");
        said = now.concat();
    }
    expect![[r#"
        first: status 0
          guarantee one_leader: held
        last: status 0
          guarantee one_leader: held
        first to last: status 1
          guarantee one_leader: violated
          This run violates the guarantee `one_leader`; no run with fewer than 7 steps does.
        first to both: status 0
          guarantee one_leader: held
        both to last: status 0
          guarantee one_leader: held
    "#]]
    .assert_eq(&said);
}

const COUNTER: &str = "specification counter\nparameter nodes : Loc Bag\nparameter user : Loc\n\
    input add : Unit\noutput sum : Int\n\
    class Sum = State (\\slf. 0, \\slf. \\(). \\n. n + 1, add'base) ;;\n\
    class Answer = (\\slf. \\(). \\n. {sum'send user n}) o (add'base, Sum) ;;\n\
    main Answer @ nodes\n";

#[test]
#[ignore = "slow"]
fn claims_observe_the_values_that_a_takeover_gives() {
    let writes = "class Writes = State (\\slf. 0, \\slf. \\(). \\n. n + 2, add'base) ;;\n\
        let twice : Prop = forall e : Event. forall s w : Int.\n\
        Sum observes s @ e /\\ Writes observes w @ e => w = 2 * s ;;\nguarantee twice\n\
        ordering grows on a then b in Writes == a <= b ;;\nclass Answer = (\\slf. \\(). \\w.";
    let edits = [
        ("class Answer = (\\slf. \\().", writes),
        ("(add'base, Sum) ;;", "(add'base, Writes, Sum) ;;"),
    ];
    let begun = edited(COUNTER, &edits);
    let carried =
        edited(&begun, &[("main", "carry Writes from Sum by \\slf. \\n. 2 * n ;;\nmain")]);
    let claims = "ordering grows on a then b in Sum == a <= b ;;\ninvariant small on n in Sum == n <= 4 ;;\nmain";
    let altered = edited(COUNTER, &[("n + 1", "n + 2"), ("main", claims)]);
    let verify = |name, old, new| verify(name, old, new, &["n1 add", "n1 add"], &[]);
    let said = [
        verify("alone", None, &begun),
        verify("initial value", Some(COUNTER), &begun),
        verify("carried", Some(COUNTER), &carried),
        verify("back", Some(&carried), COUNTER),
        verify("altered", Some(COUNTER), &altered),
        verify("retyped", Some(&edited(COUNTER, &[("Sum", "Total")])), COUNTER),
    ];
    expect![[r#"
        alone: status 0
          ordering grows: held at each node separately
          guarantee twice: held
        initial value: status 1
          ordering grows: no violation found
          guarantee twice: violated
          This run violates the guarantee `twice`; no run with fewer than 3 steps does.
          `Writes` only at upgraded nodes
        carried: status 0
          ordering grows: held at each node separately
          guarantee twice: held
          `Writes` only at upgraded nodes
        back: status 1
          This run ends with a run-time error in event 1 at n1: the upgrade is refused: `Writes` is gone, but may have changed since the start. To keep it: `carry … from Writes`. To lose it: drop = ["Writes"] in the configuration. No shorter run has a run-time error.
        altered: status 3
          ordering grows: not evaluated: the claim relates the values of `Sum` at several events, but the old version may define it differently: write the claim in terms of messages that both versions have
          invariant small: held at each node separately
          `Sum` only at upgraded nodes
        retyped: status 1
          error[EV0318]: `Total` is gone and `Sum` is new, with the same type
    "#]].assert_eq(&said.concat());
}

#[test]
#[ignore = "slow"]
fn the_switch_is_sent_when_all_nodes_are_new() {
    let old = "specification ping\nparameter nodes : Loc Bag\nparameter user : Loc\n\
        internal ping : Unit\noutput surprised : Unit\n\
        main ((\\slf. \\(). {surprised'send user ()}) o ping'base) @ nodes\n";
    let new = "specification ping\nparameter nodes : Loc Bag\nparameter user : Loc\n\
        input switch : Unit\ninternal ping : Unit\noutput surprised : Unit\n\
        let calm : Prop = forall e : Event. not (surprised'base observes () @ e) ;;\nguarantee calm\n\
        let silent : Prop = forall e : Event. not (ping'base observes () @ e) ;;\n\
        main ((\\slf. \\(). ping'broadcast nodes ()) o switch'base) @ nodes\n";
    let verify = |name, options| verify(name, Some(old), new, &["n2 switch"], options);
    let said = [
        verify("at any time", &[]),
        verify("when upgraded", &["--when-upgraded", "switch"]),
        verify("it is sent", &["--when-upgraded", "switch", "--check", "silent"]),
    ];
    expect![[r#"
        at any time: status 1
          guarantee calm: violated
          This run violates the guarantee `calm`; no run with fewer than 3 steps does.
        when upgraded: status 0
          guarantee calm: held
        it is sent: status 1
          guarantee calm: no violation found
          This run violates the proposition `silent`; no run with fewer than 7 steps does.
    "#]]
    .assert_eq(&said.concat());
}

#[test]
#[ignore = "slow"]
fn the_takeover_is_an_event_for_a_version_that_declares_it() {
    let new = edited(
        COUNTER,
        &[
            ("input add", "input upgraded, ``evc upgraded`` : Unit\ninput add"),
            ("o (add'base, Sum)", "o (upgraded'base || add'base, Sum)"),
            (
                "main",
                "let used : Prop = forall e : Event. forall n : Int. sum'base observes n @ e => n > 0 ;;\n\
          let unseen : Prop = forall e : Event. not (upgraded'base observes () @ e) ;;\nmain",
            ),
        ],
    );
    let verify = |claim| verify(claim, Some(COUNTER), &new, &["n1 add"], &["--check", claim]);
    let used = verify("used");
    let unseen = verify("unseen");
    assert!(
        used.starts_with("used: status 0") && unseen.starts_with("unseen: status 1"),
        "{used}{unseen}"
    );
}

#[test]
fn a_value_reaches_an_old_node_only_if_its_type_can_express_it() {
    let old = r"specification grow
parameter first : Loc
parameter last : Loc
parameter nodes : Loc Bag
parameter user : Loc
data Kind = Plain of Unit
input stand : Unit
internal note : {kind : Kind; n : Int}
output told : Tok
let note = {kind := Plain (); n := 1} ;;
class Tell = (\slf. \(). {note'send last note}) o stand'base ;;
class Hear = (\slf. \_. {told'send user `old`}) o note'base ;;
let unheard = forall e : Event. forall it : Tok. told'base observes it @ e => it <> `old` ;;
guarantee unheard
main (Tell || Hear) @ nodes
";
    // Only new nodes send, and only old ones violate the claim.
    let silent = edited(old, &[("{note'send last note}", "{note'send last note | false}")]);
    let new = |note| {
        let changes = [
            ("Plain of Unit", "Plain of Unit | Rich of Unit"),
            ("n : Int}", "n : Int; more : Int}"),
            ("{kind := Plain (); n := 1}", note),
            ("user `old`", "user `new`"),
        ];
        edited(old, &changes)
    };
    let notes = [
        ("zero", "{kind := Plain (); n := 1; more := 0}"),
        ("field", "{kind := Plain (); n := 1; more := 1}"),
        ("constructor", "{kind := Rich (); n := 1; more := 0}"),
    ];
    let said =
        notes.map(|(name, note)| verify(name, Some(&silent), &new(note), &["n1 stand"], &[]));
    expect![[r#"
        zero: status 1
          guarantee unheard: violated
          This run violates the guarantee `unheard`; no run with fewer than 3 steps does.
        field: status 0
          guarantee unheard: held
        constructor: status 0
          guarantee unheard: held
    "#]]
    .assert_eq(&said.concat());
}
