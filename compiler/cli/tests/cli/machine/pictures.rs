//! The pictures of `evc graph` and `evc machine`: no text covers another one, an arrow or a box.

use std::fs;

use evc_chart::graph::{Arrow, Block, Graph, render_svg};
use evc_runtime::rng::Rng;
use expect_test::{expect, expect_file};

use crate::command::{folder, output, root};
use crate::kit::geometry::Picture;

/// A counter with steps that pass columns, stay in a state, and go beyond a bound.
const DIAL: &str = "parameter a : Loc
parameter c : Loc
input up : Unit
input skip : Bool
input reset : Unit
input look : Bool
output told : Int
output wrapped : Unit
class Count_with_a_name_that_is_longer_than_all_rows = Memory (\\slf. 0,
  \\slf. \\(). \\n. n + 1, up'base,
  \\slf. \\far. \\n. if far then n + 3 else n + 2, skip'base,
  \\slf. \\(). \\n. 0, reset'base) ;;
class Count = Count_with_a_name_that_is_longer_than_all_rows ;;
class Tell = (\\slf. \\b. \\n. {told'send c n}) o (look'base, Count) ;;
class Wrap = (\\slf. \\(). {wrapped'send c ()}) o reset'base ;;
main (Tell || Wrap) @ {a}
";

/// Two states that several messages join in both directions.
const SWITCH: &str = "parameter a : Loc
parameter c : Loc
input turn : Bool
input toggle : Unit
output told : Bool
class Light = Memory (\\slf. false, \\slf. \\b. \\s. b, turn'base, \\slf. \\(). \\s. !s, toggle'base) ;;
main ((\\slf. \\(). \\s. {told'send c s}) o (toggle'base, Light)) @ {a}
";

const CONFIG: &str = r#"boot = false
[locations]
a = "127.0.0.1:7501"
c = "127.0.0.1:7502"
[groups]
external = ["c"]
[parameters]
a = "a"
c = "c"
"#;

/// Asserts that nothing in a picture covers anything else, and returns the number of its arrows.
fn legible(name: &str, svg: &str) -> usize {
    let picture = Picture::read(svg);
    let faults = picture.faults();
    assert!(faults.is_empty(), "{name}:\n{}", faults.join("\n"));
    picture.arrows()
}

#[test]
fn what_covers_something_is_found() {
    let svg = r#"<svg width="100" height="100"><style>text{font:10px monospace}</style>
<g id="s0"><rect class="box" x="10" y="10" width="40" height="20"/><text x="12" y="24">in</text></g>
<g id="a"><text x="40" y="24">half</text><text x="10" y="60">one</text><text x="20" y="65">two</text>
<text x="90" y="90">out</text><path class="way" d="M12 40L12 70"/><path class="way" d="M35 5L35 35"/></g>
</svg>"#;
    expect![[r#"
        <rect class="box" x="10" y="10" width="40" height="20"/> meets <text x="40" y="24">half
        <text x="10" y="60">one meets <text x="20" y="65">two
        <text x="90" y="90">out leaves the paper
        <path class="way" d="M12 40L12 70"/> crosses <text x="10" y="60">one
        <path class="way" d="M35 5L35 35"/> crosses <rect class="box" x="10" y="10" width="40" height="20"/>
    "#]]
    .assert_eq(&(Picture::read(svg).faults().join("\n") + "\n"));
}

#[test]
fn machines_are_legible() {
    for name in ["tests/goldens/lease", "tests/goldens/member", "stdlib/doc/reference/acceptor"] {
        let path = root().join(format!("{name}.svg"));
        assert!(legible(name, &fs::read_to_string(path).expect("it is there")) > 2);
    }
    for with in ["r=4", "r=7"] {
        let commit = ["examples/commit/commit.evml", "--config", "examples/commit/four.toml"];
        let options = ["--with", with, "--format", "svg"];
        assert!(legible(with, &output(&[&["machine"], &commit[..], &options].concat())) > 50);
    }
}

#[test]
fn machines_with_many_arrows_between_few_states_are_legible() {
    let folder = folder("legible machines");
    let paths = ["machine.evml", "machine.toml"].map(|name| folder.join(name));
    let [spec, config] = paths.each_ref().map(|path| path.to_str().expect("a path is text"));
    fs::write(config, CONFIG).expect("the folder can be written");
    for (text, bound) in [(SWITCH, "1"), (DIAL, "1"), (DIAL, "5"), (DIAL, "14")] {
        fs::write(spec, text).expect("the folder can be written");
        let options = ["--config", config, "--bound", bound, "--format", "svg"];
        assert!(legible(bound, &output(&[&["machine", spec], &options[..]].concat())) > 1);
    }
}

#[test]
#[ignore = "slow"]
fn the_graphs_of_the_examples_are_legible() {
    for name in ["ping-pong", "leader-ring", "commit", "two-thirds", "paxos", "pbft", "aneris"] {
        let spec = format!("examples/{name}/{name}.evml");
        assert!(legible(name, &output(&["graph", &spec])) > 2);
        assert!(legible(name, &output(&["graph", &spec, "--what", "flow"])) > 0);
        legible(name, &output(&["graph", &spec, "--what", "machine"]));
    }
}

/// A graph with cycles, loops, wide characters, and labels of any size.
fn random_graph(rng: &mut Rng) -> Graph {
    let mut below = |limit: usize| rng.below(limit as u64) as usize;
    let count = 1 + below(9);
    let mut lines = |most: usize| -> Vec<String> {
        let line = |_| if below(8) == 0 { "票" } else { "m" }.repeat(1 + below(24));
        (0..most).map(line).filter(|line| line.len() % 3 != 1).collect()
    };
    let block = |at| Block { title: format!("s{at}"), lines: lines(3), outside: false };
    let mut graph = Graph { boxes: (0..count).map(block).collect(), ..Graph::default() };
    for from in 0..count {
        for to in 0..count {
            graph.arrows.push(Arrow { from, to, labels: lines(4) });
        }
    }
    let sparseness = 1 + rng.below(5);
    graph.arrows.retain(|_| rng.below(sparseness + count as u64 / 4) == 0);
    graph
}

#[test]
fn random_graphs_are_legible() {
    for seed in 0..60 {
        let graph = random_graph(&mut Rng::new(seed));
        assert_eq!(legible(&format!("seed {seed}"), &render_svg(&graph)), graph.arrows.len());
    }
}

/// The pictures of roles in the repository are those of today.
#[test]
fn documents_show_the_roles_of_today() {
    let roles = |name: &str| output(&["graph", &format!("examples/{name}/{name}.evml")]);
    expect_file!["../../../../../examples/paxos/roles.svg"].assert_eq(&roles("paxos"));
    expect_file!["../../../../../examples/pbft/roles.svg"].assert_eq(&roles("pbft"));
}
