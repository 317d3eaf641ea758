//! The mappings of `evc conform`: what their patterns mean, and their errors.

use std::fs;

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
