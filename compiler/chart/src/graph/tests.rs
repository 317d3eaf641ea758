//! Graphs of small specifications.

use evc_driver::{Memory, analyse, lower};
use evc_ir::System;
use expect_test::expect;

use super::layout::compute_layout;
use super::{
    Graph, machines_graph, message_flow_graph, render_dot, render_mermaid, render_svg, roles_graph,
};

const TWO: &str = "specification two
parameter a : Loc
parameter client : Loc
input start : Int
internal ping : Int
output done : Int
class Count = State (\\slf. 0, \\slf.\\n.\\c. c + n, ping'base) ;;
class Begin = (\\slf.\\n. {ping'send a n}) o start'base ;;
class End = (\\slf.\\n.\\c. if n > 0 then {ping'send a (n - 1)} else {done'send client c})
  o (ping'base, Count) ;;
main (Begin || End) @ {a}
";

/// Two roles, both of which a location may have.
const ROLES: &str = "specification roles
parameter servers : Loc Bag
parameter client : Loc
input ask : Int
internal question : Int
internal answer : Int
class Answers = State (\\slf. 0, \\slf.\\n.\\c. c + n, answer'base) ;;
class Asked = State (\\slf. 0, \\slf.\\n.\\c. c + 1, question'base) ;;
class Ask = (\\slf.\\n.\\c. question'broadcast servers (n + c)) o (ask'base, Answers) ;;
class Serve = (\\slf.\\n.\\c. {answer'send client (n + c)}) o (question'base, Asked) ;;
main Ask @ {client} || Serve @ servers
";

/// A machine that starts something at its first event, whatever message it is.
const CLOCK: &str = "specification clock
parameter a : Loc
parameter client : Loc
input ask : Int
internal tick : Int
output time : Int
class Time = State (\\slf. 0, \\slf.\\n.\\t. t + n, tick'base) ;;
class Wind = Output(\\slf. {tick'send slf 1}) ;;
class Tick = (\\slf.\\n. {tick'send slf n}) o tick'base ;;
class Tell = (\\slf.\\n.\\t. {time'send client t}) o (ask'base, Time) ;;
main (Wind || Tick || Tell) @ {a}
";

fn read(text: &str, graph: fn(&System) -> Graph) -> Graph {
    let mut loader = Memory::default();
    loader.insert("two.evml", text);
    graph(&lower(&analyse(&loader, "two.evml").unwrap()).unwrap())
}

#[test]
fn processes_with_different_roles_are_apart() {
    expect![[r#"
        digraph "roles" {
          node [shape=box, fontname="monospace"];
          edge [fontname="monospace"];
          n0 [label="roles @ client\nAnswers : Int\lon ask: sends question\lon answer: changes Answers\l"];
          n1 [label="roles @ servers\nAsked : Int\lon question: changes Asked; sends answer\l"];
        }
    "#]].assert_eq(&render_dot(&read(ROLES, machines_graph)));
    expect![[r#"
        flowchart TD
          n0(["<b>ask</b><br>from outside<br>roles @ client"])
          n1["<b>question</b><br>roles @ servers"]
          n2["<b>answer</b><br>roles @ client"]
          n0 --> n1
          n1 --> n2
    "#]]
    .assert_eq(&render_mermaid(&read(ROLES, message_flow_graph)));
}

#[test]
fn messages_lead_to_what_handles_them() {
    expect![[r#"
        flowchart TD
          n0(["<b>start</b><br>from outside<br>two"])
          n1["<b>ping</b><br>two"]
          n2(["<b>done</b><br>to the outside"])
          n0 --> n1
          n1 --> n1
          n1 --> n2
    "#]]
    .assert_eq(&render_mermaid(&read(TWO, message_flow_graph)));
}

#[test]
fn what_begins_at_the_first_event_is_no_answer_to_a_message() {
    expect![[r#"
        flowchart TD
          n0(["<b>ask</b><br>from outside<br>clock"])
          n1(["<b>time</b><br>to the outside"])
          n2["<b>at the first event</b>"]
          n3["<b>tick</b><br>clock"]
          n0 --> n1
          n2 --> n3
          n3 --> n3
    "#]]
    .assert_eq(&render_mermaid(&read(CLOCK, message_flow_graph)));
    expect![[r#"
        digraph "clock" {
          node [shape=box, fontname="monospace"];
          edge [fontname="monospace"];
          n0 [label="clock\nTime : Int\lat the first event: sends tick\lon ask: sends time\lon tick: changes Time; sends tick\l"];
        }
    "#]].assert_eq(&render_dot(&read(CLOCK, machines_graph)));
}

#[test]
fn a_start_that_roles_share_belongs_to_the_first_event() {
    let text = "specification shared
parameter master : Loc
parameter workers : Loc Bag
internal job : Int
internal beat : Loc
internal tick : Unit
process Worker = \\slf. 0
  on job slf n sum = sum + n
  on tick slf () sum = {beat'send master slf; tick''send sum slf ()} ;;
process Master = \\slf. 0
  on beat slf worker n = (n + 1, {job'send worker n}) ;;
class Start = Output(\\slf. {tick''send 100 slf ()}) ;;
main (Start || Master) @ {master} || (Start || Worker) @ workers
";
    expect![[r#"
        flowchart TD
          n0["<b>at the first event</b>"]
          n1["<b>tick</b><br>shared @ workers"]
          n2["<b>beat</b><br>shared @ master"]
          n3["<b>job</b><br>shared @ workers"]
          n0 --> n1
          n2 --> n3
          n1 --> n2
          n1 --> n1
    "#]]
    .assert_eq(&render_mermaid(&read(text, message_flow_graph)));
    expect![[r#"
        digraph "shared" {
          node [shape=box, fontname="monospace"];
          edge [fontname="monospace"];
          n0 [label="shared @ master\nMaster : Int\lat the first event: sends tick\lon beat: changes Master; sends job\l"];
          n1 [label="shared @ workers\nWorker : Int\lat the first event: sends tick\lon job: changes Worker\lon tick: sends beat, tick\l"];
        }
    "#]].assert_eq(&render_dot(&read(text, machines_graph)));
}

#[test]
fn machines_have_states_and_actions() {
    expect![[r#"
        digraph "two" {
          node [shape=box, fontname="monospace"];
          edge [fontname="monospace"];
          n0 [label="two\nCount : Int\lon start: sends ping\lon ping: changes Count; sends ping, done\l"];
        }
    "#]].assert_eq(&render_dot(&read(TWO, machines_graph)));
}

#[test]
fn what_texts_must_not_contain_is_escaped() {
    let mut graph = Graph { title: "a \"b\" <c>".to_owned(), ..Graph::default() };
    let title = "x \\ \"y\" & <z>".to_owned();
    graph.boxes.push(super::Block { title, lines: Vec::new(), outside: false });
    graph.add_labelled_arrow(0, 0, "l < \"m\"");
    assert!(
        render_dot(&graph).contains("n0 [label=\"x \\\\ \\\"y\\\" & <z>\"]"),
        "{}",
        render_dot(&graph)
    );
    assert!(render_mermaid(&graph).contains("&amp; &lt;z&gt;"), "{}", render_mermaid(&graph));
    assert!(
        render_svg(&graph).contains("x \\ &quot;y&quot; &amp; &lt;z&gt;</text>"),
        "{}",
        render_svg(&graph)
    );
}

/// A graph with this number of boxes, and with these arrows.
fn graph(count: usize, arrows: &[(usize, usize)]) -> Graph {
    let mut graph = Graph::default();
    for at in 0..count {
        let title = format!("box {at}");
        let lines = vec![String::new(); at % 4];
        graph.boxes.push(super::Block { title, lines, outside: false });
    }
    for (from, to) in arrows {
        graph.add_labelled_arrow(*from, *to, "label");
    }
    graph
}

#[test]
fn many_boxes_stand_in_many_rows() {
    let width = compute_layout(&graph(40, &[(0, 1)])).size.width;
    assert!(width < 1_200, "{width}");
}

#[test]
fn a_tree_is_drawn_without_crossings() {
    let arrows = [(0, 1), (0, 2), (2, 3), (1, 4), (2, 5), (1, 6), (4, 7), (3, 8), (6, 9)];
    let frames = compute_layout(&graph(10, &arrows)).frames;
    for (from, to) in arrows {
        for (other_from, other_to) in arrows {
            let [from, to, other_from, other_to] =
                [from, to, other_from, other_to].map(|at| frames[at]);
            let is_beside = (from.corner.y - other_from.corner.y).abs() < 40;
            if is_beside && from.corner.x < other_from.corner.x {
                assert!(to.corner.x < other_to.corner.x, "{frames:?}");
            }
        }
    }
}

/// The arrows of the graph of roles, one per line.
fn messages(text: &str) -> String {
    let graph = read(text, roles_graph);
    let title = |at: usize| &graph.boxes[at].title;
    let line = |arrow: &super::Arrow| {
        format!("{} -> {}: {}\n", title(arrow.from), title(arrow.to), arrow.labels.join(", "))
    };
    graph.arrows.iter().map(line).collect()
}

#[test]
fn roles_are_boxes_and_messages_are_arrows() {
    expect![[r#"
        flowchart TD
          n0(["<b>outside</b>"])
          n1["<b>client</b><br>state: Answers"]
          n2["<b>servers</b><br>state: Asked"]
          n0 -->|"ask"| n1
          n1 -->|"question"| n2
          n2 -->|"answer"| n1
    "#]]
    .assert_eq(&render_mermaid(&read(ROLES, roles_graph)));
    expect![[r#"
        outside -> a: ask
        a -> a: tick (to itself)
        a -> outside: time
    "#]]
    .assert_eq(&messages(CLOCK));
}

/// Both roles handle `tick` and `note`, and a message reaches only the role that it is sent to.
#[test]
fn arrows_end_at_the_destinations_of_messages() {
    let text = "parameter lefts : Loc Bag
parameter rights : Loc Bag
internal tick : Unit
internal note : Loc
internal reply : Unit
class Tick = (\\slf.\\(). {tick'send slf ()}) o tick'base ;;
class Tell to = (\\slf.\\(). note'broadcast to slf) o tick'base ;;
class Reply = (\\slf.\\sender. {reply'send sender ()}) o note'base ;;
class Again = (\\slf.\\(). {tick'send slf ()}) o reply'base ;;
main (Tick || Tell rights || Reply || Again) @ lefts || (Tick || Tell lefts || Reply) @ rights
";
    expect![[r#"
        lefts -> lefts: tick (to itself), reply
        lefts -> rights: note
        rights -> rights: tick (to itself)
        rights -> lefts: note, reply
    "#]]
    .assert_eq(&messages(text));
}

#[test]
fn messages_of_functions_and_of_spawned_machines_belong_to_their_role() {
    let text = "parameter boss : Loc
parameter workers : Loc List
parameter client : Loc
input job : Int
internal work : Int
internal done : Int
output over : Int
import bag-append
letrec share n rest =
  case rest of [] => {} of to . more => bag-append {work'send to n} (share (n + 1) more) ;;
class Share = (\\slf.\\n. share n workers) o job'base ;;
class Wait n = Once((\\slf.\\m. if m = n then {over'send client n} else {}) o done'base) ;;
class Work = (\\slf.\\n. {done'send boss n}) o work'base ;;
main (Share || (job'base >>= Wait)) @ {boss} || Work @ (workers/~)
";
    expect![[r#"
        flowchart TD
          n0(["<b>outside</b><br>outputs to: client"])
          n1["<b>boss</b><br>spawns: Wait"]
          n2["<b>workers</b>"]
          n0 -->|"job"| n1
          n1 -->|"work"| n2
          n1 -->|"over"| n0
          n2 -->|"done"| n1
    "#]]
    .assert_eq(&render_mermaid(&read(text, roles_graph)));
}

/// `Total` is updated wherever `add` arrives, but only two roles read it.
#[test]
fn a_variable_that_a_role_never_reads_is_not_its_state() {
    let text = "parameter a : Loc
parameter b : Loc
parameter nodes : Loc List
input add : Int
input ask : Unit
output total : Int
import hd
class Total = State (\\slf. 0, \\slf.\\n.\\t. t + n, add'base) ;;
class Tell = (\\slf.\\().\\t. {total'send slf t}) o (ask'base, Total) ;;
class Zero = (\\slf.\\(). {total'send slf 0}) o ask'base ;;
main Tell @ {a} || (Tell || Zero) @ {b} || Zero @ {hd nodes}
";
    expect![[r#"
        flowchart TD
          n0(["<b>outside</b>"])
          n1["<b>a</b><br>state: Total"]
          n2["<b>b</b><br>state: Total"]
          n3["<b>nodes</b>"]
          n0 -->|"add<br>ask"| n1
          n0 -->|"add<br>ask"| n2
          n0 -->|"ask"| n3
          n1 -->|"total"| n0
          n2 -->|"total"| n0
          n3 -->|"total"| n0
    "#]]
    .assert_eq(&render_mermaid(&read(text, roles_graph)));
}
