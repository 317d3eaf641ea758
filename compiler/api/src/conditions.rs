//! The table of conditions: what the commands and real nodes do about each condition of a report.
//!
//! A new [`Condition`] or [`Assumption`] does not compile without a row. The tests then require
//! that nodes enforce it, that `evc verify` does not assume it by default, or that the row says why
//! no node can enforce it. The manual's page has the same table.

use evc_driver::Memory;
use evc_solver::Assumption;
use expect_test::expect_file;

use crate::verify::condition::Condition;
use crate::verify::{Settings, verify};
use crate::{Plain, Specification};

/// What a node does about a condition.
#[derive(Clone, Copy, PartialEq)]
enum Node {
    /// It makes the condition true, in this way.
    Enforces(&'static str),
    /// It does this, which does not make the condition true.
    Ignores(&'static str),
    /// No node can make it true. The operator has to, in this way.
    Cannot(&'static str),
}

#[derive(Clone, Copy, PartialEq)]
struct Row {
    /// Words that a report has if it relies on the condition, with `N` for a number.
    words: &'static str,
    sim: &'static str,
    verify: &'static str,
    prove: &'static str,
    node: Node,
}

const NO_LOSS: Row = Row {
    words: "no message is lost",
    sim: "assumes it, without `drop`",
    verify: "assumes it for liveness, and on ordered links",
    prove: "see `fair delivery`",
    node: Node::Enforces(
        "[repeats each message](deployment.md#delivery-guarantees) until it is acknowledged. Both sides report \
         a loss after a long absence",
    ),
};
const FEW_LOSSES: Row = Row {
    words: "at most N messages are lost",
    sim: "loses messages with `drop`",
    verify: "only with `drop`",
    prove: "allows any loss",
    node: Node::Ignores("has lossy links with `drop` in `[environment]`"),
};
const NO_DUPLICATES: Row = Row {
    words: "no message is duplicated",
    sim: "assumes it, without `dup`",
    verify: "assumes it, without `dup`",
    prove: "allows any duplicates",
    node: Node::Enforces("numbers its messages, and skips those that it has handled"),
};
const IN_ORDER: Row = Row {
    words: "messages arrive in order",
    sim: "only with `links = \"fifo\"`",
    verify: "only with `links = \"fifo\"`",
    prove: "allows any order",
    node: Node::Enforces("keeps the order on each link"),
};
const SURVIVAL: Row = Row {
    words: "messages in flight between nodes survive crashes",
    sim: "assumes it",
    verify: "only for liveness on ordered links with `crashes`",
    prove: "allows any loss",
    node: Node::Enforces("with `--data`, stores what is not acknowledged"),
};
const NO_RESTARTS: Row = Row {
    words: "no node restarts",
    sim: "assumes it, without `crashes`",
    verify: "assumes it, without `crashes`, unless the text notices restarts",
    prove: "assumes that no state is lost",
    node: Node::Enforces(
        "continues from its data folder, or [does not rejoin](deployment.md#a-node-without-its-state), \
         unless `crashes` lets it restart `fresh`. No proof covers that",
    ),
};
const FEW_CRASHES: Row = Row {
    words: "there are at most N crashes",
    sim: "tries that many",
    verify: "tries that many",
    prove: "allows any number that keep the state",
    node: Node::Cannot("search with more crashes than you expect, or prove the claim"),
};
const FEW_STOPS: Row = Row {
    words: "no node stops",
    sim: "assumes it, without `stops`",
    verify: "assumes it for liveness, or tries as many as `stops` says",
    prove: "see `fair delivery`",
    node: Node::Cannot("restart stopped nodes, and [alert](operations.md#alerts) on `/ready`"),
};
const DRIFT: Row = Row {
    words: "clocks drift by at most N%",
    sim: "lets clocks drift that much",
    verify: "tries that drift, for a text with `within`",
    prove: "knows no time",
    node: Node::Cannot("set `drift` above that of your machines"),
};
const SLOW_TIMERS: Row = Row {
    words: "timers are slower than the network",
    sim: "follows the delays of the configuration",
    verify: "only with `--delays timed`",
    prove: "knows no time",
    node: Node::Ignores("lets timers expire, whatever is in flight"),
};
const FEW_COPIES: Row = Row {
    words: "at most N copies of each message are in flight to a node",
    sim: "has no limit",
    verify: "only with `copies`",
    prove: "has no limit",
    node: Node::Ignores("sends each copy"),
};
const FEW_LIES: Row = Row {
    words: "Byzantine nodes send at most N messages",
    sim: "only with Byzantine nodes",
    verify: "only with `lies`",
    prove: "has no limit",
    node: Node::Ignores("handles each message that is well formed and rightly signed"),
};
const ONLY_INPUTS: Row = Row {
    words: "never comes from outside the system",
    sim: "sends what the configuration lists",
    verify: "assumes that clients send only inputs",
    prove: "assumes the same",
    node: Node::Enforces("refuses other messages from clients, and negative numbers as `Nat`"),
};
const CONSTRAINT: Row = Row {
    words: "the constraint on the parameter",
    sim: "runs with the given values",
    verify: "searches with the given values",
    prove: "assumes it, and each `assume` about parameters",
    node: Node::Enforces(
        "does not start if the parameters make it false, and refuses peers with other parameters",
    ),
};
const DECIDER: Row = Row {
    words: "decides equality",
    sim: "accepts only `(op =)`",
    verify: "accepts only `(op =)`",
    prove: "assumes it",
    node: Node::Enforces("accepts only `(op =)`"),
};
const DECLARED: Row = Row {
    words: "the name of an `assume` about events",
    sim: "reports a run that breaks it",
    verify: "reports a run that breaks it",
    prove: "assumes it",
    node: Node::Cannot(
        "keep your clients to it, and [judge real runs](deployment.md#metrics-and-traces)",
    ),
};
const FAIR_DELIVERY: Row = Row {
    words: "fair delivery",
    sim: "see `no message is lost` and `no node stops`",
    verify: "the same",
    prove: "assumes both for liveness",
    node: Node::Cannot("links deliver, but you have to keep the nodes running"),
};
const NO_FAULTS: Row = Row {
    words: "no faults",
    sim: "reports a run-time error",
    verify: "reports a run-time error",
    prove: "assumes it for liveness",
    node: Node::Ignores("gives such a step no effect, logs it, and counts it"),
};
const SHAPE: Row = Row {
    words: "no location is listed twice in a parameter",
    sim: "runs with the given values",
    verify: "searches with the given values",
    prove: "may assume it, also of other values, and that there is only one node",
    node: Node::Ignores("enforces it only if a constraint says so"),
};
const INTERNAL_TO_NODES: Row = Row {
    words: "internal messages go only to nodes",
    sim: "shows them as outputs",
    verify: "shows them as outputs",
    prove: "may assume it",
    node: Node::Ignores("sends them to the client"),
};
const COMPILED: Row = Row {
    words: "the specification is compiled correctly",
    sim: "runs the automaton that nodes run",
    verify: "compares that automaton with the definition",
    prove: "proves it, or says that it assumes it",
    node: Node::Enforces("runs the automaton that was checked"),
};

#[rustfmt::skip]
const TABLE: [Row; 21] = [
    NO_LOSS, NO_DUPLICATES, IN_ORDER, SURVIVAL, NO_RESTARTS, ONLY_INPUTS, CONSTRAINT, DECIDER,
    COMPILED, FEW_LOSSES, SLOW_TIMERS, FEW_COPIES, FEW_LIES, NO_FAULTS, SHAPE, INTERNAL_TO_NODES,
    FEW_STOPS, FEW_CRASHES, DRIFT, FAIR_DELIVERY, DECLARED,
];

fn row_of_condition(condition: &Condition) -> Row {
    match condition {
        Condition::InOrder => IN_ORDER,
        Condition::SlowTimers => SLOW_TIMERS,
        Condition::Lost { count: 0, .. } => NO_LOSS,
        Condition::Lost { .. } => FEW_LOSSES,
        Condition::Duplicated(_) => NO_DUPLICATES,
        Condition::Copies(_) => FEW_COPIES,
        Condition::Crashes(0) => NO_RESTARTS,
        Condition::Crashes(_) => FEW_CRASHES,
        Condition::MessagesSurviveCrashes => SURVIVAL,
        Condition::Stops { .. } => FEW_STOPS,
        Condition::Drift(_) => DRIFT,
        Condition::Lies(_) => FEW_LIES,
    }
}

fn row_of_assumption(assumption: &Assumption) -> Row {
    match assumption {
        Assumption::Constraint { .. } => CONSTRAINT,
        Assumption::Declared { .. } => DECLARED,
        Assumption::FairDelivery => FAIR_DELIVERY,
        Assumption::NoFaults => NO_FAULTS,
        Assumption::Decider(_) => DECIDER,
        Assumption::Internal(_) => ONLY_INPUTS,
        Assumption::InternalToNodes => INTERNAL_TO_NODES,
        Assumption::DistinctLocations | Assumption::DistinctValues | Assumption::OneProcess => {
            SHAPE
        }
        Assumption::CompiledAsDefined => COMPILED,
    }
}

/// Returns whether `text` has `words`, where `N` stands for each number.
fn mentions(text: &str, words: &str) -> bool {
    text.replace(|c: char| c.is_ascii_digit(), "N").contains(words)
}

#[test]
fn the_rows_have_the_words_of_the_reports() {
    let conditions = [
        Condition::InOrder,
        Condition::SlowTimers,
        Condition::Lost { count: 0, cuts: Vec::new() },
        Condition::Lost { count: 2, cuts: Vec::new() },
        Condition::Duplicated(0),
        Condition::Copies(2),
        Condition::Crashes(0),
        Condition::Crashes(2),
        Condition::MessagesSurviveCrashes,
        Condition::Stops { count: 0, among: None, is_beside_crashes: false },
        Condition::Drift(1),
        Condition::Lies(2),
    ];
    let assumptions = [
        Assumption::FairDelivery,
        Assumption::NoFaults,
        Assumption::Decider("eq".into()),
        Assumption::Internal("vote".into()),
        Assumption::InternalToNodes,
        Assumption::DistinctLocations,
        Assumption::CompiledAsDefined,
    ];
    let conditions = conditions.iter().map(|it| (it.to_string(), row_of_condition(it)));
    let assumptions = assumptions.iter().map(|it| (it.to_string(), row_of_assumption(it)));
    for (text, row) in conditions.chain(assumptions) {
        assert!(mentions(&text, row.words), "`{text}` lacks `{}`", row.words);
        assert!(TABLE.contains(&row), "the table lacks `{}`", row.words);
    }
}

/// A text with a claim of safety, one of liveness, and a timer.
const ECHO: &str = r"specification echo
parameter other : Loc
input go : Int
internal pass : Int
internal back : Int
let caused : Prop =
  forall e2 : Event. back'base observes 1 @ e2 => exists e1 : Event. go'base observes 1 @ e1 ;;
let answered : Prop =
  forall e1 : Event. go'base observes 1 @ e1 => exists e2 : Event. back'base observes 1 @ e2 ;;
guarantee caused answered
class Pass = (\slf. \n. {pass'send other n}) o go'base ;;
main Pass || ((\slf. \n. {back''send 5 slf n}) o pass'base)
";

const PAIR: &str = r#"[locations]
a = "127.0.0.1:7001"
b = "127.0.0.1:7002"
[parameters]
other = "b"
[[messages]]
to = "a"
header = "go"
value = "1"
"#;

#[test]
fn a_default_search_assumes_nothing_that_nodes_ignore() {
    let files = Memory::from_iter([("echo.evml", ECHO), ("echo.toml", PAIR)]);
    let deployment = Specification::load(files, "echo.evml").unwrap().configure("echo.toml");
    let report = verify(&deployment.unwrap(), &Settings::default(), &Plain).unwrap().to_string();
    let assumed: Vec<&Row> = TABLE.iter().filter(|row| mentions(&report, row.words)).collect();
    assert!(assumed.contains(&&NO_LOSS) && assumed.contains(&&FEW_STOPS), "{report}");
    for row in assumed {
        assert!(!matches!(row.node, Node::Ignores(_)), "nodes ignore `{}`:\n{report}", row.words);
    }
}

/// Returns the rows for which `cell` gives a last column with the heading `last`, in Markdown.
fn render(last: &str, cell: impl Fn(Node) -> Option<&'static str>) -> String {
    let mut text = format!(
        "| A report says | `evc sim` | `evc verify` | `evc prove` | {last} |\n|---|---|---|---|---|\n"
    );
    for Row { words, sim, verify, prove, node } in TABLE {
        if let Some(node) = cell(node) {
            text += &format!("| {words} | {sim} | {verify} | {prove} | {node} |\n");
        }
    }
    text
}

#[test]
fn the_manual_has_the_table() {
    let page = include_str!("../../../stdlib/doc/reference/conditions.md");
    let mut tables = [
        render("A node", |node| if let Node::Enforces(how) = node { Some(how) } else { None }),
        render("A node", |node| if let Node::Ignores(what) = node { Some(what) } else { None }),
        render("Your part", |node| if let Node::Cannot(how) = node { Some(how) } else { None }),
    ]
    .into_iter();
    let paragraphs = page.trim_end().split("\n\n").map(|paragraph| {
        if paragraph.starts_with('|') {
            tables.next().expect("the page has three tables")
        } else {
            format!("{paragraph}\n")
        }
    });
    let updated = paragraphs.collect::<Vec<_>>().join("\n");
    assert!(tables.next().is_none(), "the page lacks a table");
    expect_file!["../../../stdlib/doc/reference/conditions.md"].assert_eq(&updated);
}
