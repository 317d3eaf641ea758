//! The mappings of `evc conform`: what their patterns mean, and their errors.

use std::fs;

use expect_test::expect;

use crate::command::Ended;
use crate::kit::sketch::Sketch;

/// A process that keeps its last input.
const KEEPER: &str = "import type Map Set
parameter Item : Type
data Shape = Point of Unit | Line of Int * Int
type All = {up : Bool; who : Loc + Unit; peers : Loc Set; ages : (Loc, Int) Map; shape : Shape;
            item : Item; names : String List}
input put : All
class Last = State (\\slf. [], \\slf. \\all. \\_. [all], put'base) ;;
output told : All
main ((\\slf. \\all. \\last. {told'send user all}) o (put'base, Last)) @ {a; b; c}
";

const OWN: &str = r#"{"up":true,"who":{"inl":"b"},"peers":[["a",null],["c",null]],"ages":[["a",-1]],
    "shape":{"Line":[1,2]},"item":[7,"x"],"names":[]}"#;

fn conform(name: &str, mapping: &str, log: &str) -> Ended {
    let sketch = Sketch::new(&format!("mapping-{name}"), KEEPER, "Item = 'Int * Tok'");
    fs::write(sketch.folder.join("map.toml"), mapping).expect("the folder can be written");
    fs::write(sketch.folder.join("log"), log).expect("the folder can be written");
    sketch.run("conform log --map map.toml --message-format short")
}

/// The status for an output that a pattern describes.
fn status(pattern: &str) -> Option<i32> {
    let mapping = format!(
        "name = '$e'\nnode = 'a'\n[words]\nkind = {{ 2 = 'Line (1, $)', '*' = 'Point ()' }}\n\
         [lines]\nin = 'receives put $all'\nout = 'sends told {pattern} to user'"
    );
    let members =
        r#""off":"false","peer":"b","list":["c","a"],"a.b":{"c":[0,2]},"kind":2,"null":null"#;
    let log = format!(
        "{{\"e\":\"in\",\"all\":{}}}\n{{\"e\":\"out\",{members}}}\n",
        OWN.replace('\n', "")
    );
    let ended = conform("patterns", &mapping, &log);
    assert_eq!(ended.err, "", "{pattern}");
    ended.status
}

#[test]
fn patterns_tell_values_apart() {
    let cases = [
        ("{up := !$off}", "{up := $off}"),
        ("{who := some $peer}", "{who := none}"),
        ("{who := $peer}", "{who := $null}"),
        ("{peers := {| $list |}}", "{peers := {| $peer |}}"),
        ("{peers := {| _; a |}}", "{peers := {| _; b |}}"),
        ("{peers := size 2}", "{peers := size 1}"),
        ("{ages := {a -> ~1}}", "{ages := {->}}"),
        ("{shape := $kind}", "{shape := Line (_, 1)}"),
        ("{shape := Line (_, $a.b.c.1)}", "{shape := Line (_, $a.b.c.0)}"),
        ("{item := (7, `x`)}", "{item := (_, `y`)}"),
        ("{names := $null}", "{names := [\"x\"]}"),
    ];
    for (fitting, other) in cases {
        assert_eq!((status(fitting), status(other)), (Some(0), Some(1)), "{fitting}");
    }
}

#[test]
fn all_mistakes_of_a_mapping_are_reported() {
    let mapping = r#"nod = "$id"
omits = ["putt"]
skip = [1]
[words]
up = { yes = "3" }
[state]
Lats = "_"
[lines]
one = "gets put"
two = "receives put {upp := true}"
three = "receives put {up := $up; who := 3}"
four = "sends told {up := true"
five = "does put"
six = "restarts"
seven = "sends told _ to d"
eight = "receives put {up := $a + 1}"
"#;
    let ended = conform("mistakes", mapping, "");
    assert_eq!(ended.status, Some(1));
    expect![[r#"
        map.toml:1:1: error[EV0401]: there is no key `nod`
        map.toml:2:11: error[EV0405]: there is no message `putt`
        map.toml:3:9: error[EV0401]: expected a table, such as `{ a = "b" }`, found a TOML integer
        map.toml:5:15: error[EV0201]: this pattern has the wrong type
        map.toml:7:1: error[EV0101]: there is no state `Lats`
        map.toml:8:2: error[EV0401]: the mapping does not say which member names a line
        map.toml:9:8: error[EV0010]: expected `receives`, `does`, `sends` or `restarts`, found `gets`
        map.toml:10:22: error[EV0218]: there is no field `upp`
        map.toml:12:31: error[EV0010]: expected `;` or `}`, found the end
        map.toml:13:14: error[EV0405]: `put` is not an action
        map.toml:14:16: error[EV0010]: expected `fresh` or `kept`, found the end
        map.toml:15:26: error[EV0402]: there is no location `d`
        map.toml:16:33: error[EV0001]: a pattern has no `+`
    "#]].assert_eq(&ended.err);
}

#[test]
fn a_member_that_no_line_has_is_a_warning_and_unknown_names_are_listed() {
    let mapping = "name = '$e'\nnode = '$id'\n[state]\nLast = 'size $length'\n[lines]\nidle = ''";
    let log = "{\"id\":\"a\",\"e\":\"start\",\"length\":0}\n";
    let ended = conform("unlisted", mapping, log);
    expect![[r#"
        s: 1 line explained by 0 events of 0 nodes
        the mapping has no entry for `start`
        0 messages never arrived; no event inferred
    "#]]
    .assert_eq(&(ended.err + &ended.out));
    let ended = conform("unlisted", &mapping.replace("$length", "$lenght"), log);
    assert_eq!(ended.status, Some(1));
    expect![[r#"
        map.toml:4:14: warning[EV0302]: no log line that this entry applies to has a member `lenght`
        error: no line of the log says anything about the specification
          help: the lines are named `start`: list them under `[lines]`
    "#]]
    .assert_eq(&ended.err);
}
