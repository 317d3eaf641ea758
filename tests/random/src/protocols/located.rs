//! Random protocols in which locations are values: of actions, of requests, of messages and of
//! claims. Their three nodes are interchangeable, unless one line singles out the node `home`.

use evc_runtime::rng::Rng;

use super::{Protocol, pick};

/// The comment on the line that singles out `home`, if there is one.
pub const ASYMMETRY: &str = "(* asymmetry *)";

/// The values of the action `pick`, with the pattern and the location that its handler takes.
const ACTIONS: [[&str; 4]; 5] = [
    ["Loc", "n", "v", "v"],
    ["Loc * Int", "(n, k)", "(v, _)", "v"],
    ["Loc * Loc", "(slf, n)", "(_, v)", "v"],
    ["{who : Loc; times : Int}", "{times := k; who := n}", "r", "r.who"],
    ["Loc Bag", "{m | m in nodes, m <> n}", "others", "missing slf others"],
];

/// A protocol with a global invariant and two guarantees.
pub fn located(rng: &mut Rng) -> Protocol {
    let options = ["", "", "", "--links fifo", "--dup 1", "--crashes 1", "--copies 1"];
    Protocol {
        specification: specification(rng),
        refined: None,
        configuration: configuration(rng),
        options: pick(&options, rng).split_whitespace().map(str::to_owned).collect(),
        truths: None,
        proofs: Vec::new(),
    }
}

fn specification(rng: &mut Rng) -> String {
    let [ty, value, pattern, picked] = ACTIONS[rng.below(ACTIONS.len() as u64) as usize];
    let numbers = if value.contains('k') { ", k in {1; 2}" } else { "" };
    let singled = rng.below(6);
    // A condition that is true in a symmetric protocol, with its comment.
    let unless = |line: u64, loc: &str| {
        if singled == line {
            [format!("{loc} <> home"), ASYMMETRY.to_owned()]
        } else {
            ["true".to_owned(), String::new()]
        }
    };
    let [may_pick, on_enable] = unless(0, "n");
    let [listens, on_handler] = unless(1, "n");
    let [is_observed, on_claim] = unless(2, "x");
    // Several messages to one node keep their order on a FIFO link, so these go to several nodes.
    let sends = pick(&["told'send to slf", "told'send to to", "told'send m to | m in nodes"], rng);
    let again = pick(&["false", "false", "s.last = some n"], rng);
    let invariant = pick(
        &[
            "x.last = none or y.last = none or x.last = y.last",
            "x.is_bad = false",
            "x.is_done = true or x.is_bad = false or y.last <> none",
        ],
        rng,
    );
    // Only the report on a large search says why it has no symmetry.
    let ticks = if singled < 3 { 2 } else { 0 };
    let same = pick(&["x = y", "x = y \\/ not (e1 l-before e2)", "x = x"], rng);
    format!(
        "specification f\n\
         parameter nodes : Loc Bag\n\
         parameter home : Loc\n\
         input suspect : Loc\n\
         action pick : {ty}\n\
         action tick : Unit\n\
         internal told : Loc\n\
         type Node = {{is_done : Bool; ticks : Int; is_bad : Bool; last : Loc + Unit}}\n\
         let missing slf (others : Loc Bag) =\n\
           bag-fold (\\found. \\m. if bag-size {{k | k in others, k = m}} = 0 then m else found) slf nodes ;;\n\
         process P = \\slf. {{is_done := false; ticks := 0; is_bad := false; last := none}}\n\
         on pick slf {pattern} s = let to = {picked} in ({{s with is_done := true}}, {{{sends}}})\n\
         on tick slf () s = {{s with ticks := s.ticks + 1}}\n\
         on suspect slf n s = if s.is_done then s else {{s with last := some n; is_done := true}}\n\
         on told slf n s = if {listens} then {{s with last := some n; is_bad := {again}}} else s {on_handler}\n\
         ;;\n\
         enable pick from (\\slf. \\s. {{{value} | !s.is_done, n in nodes, n <> slf, {may_pick}{numbers}}}) o P'memory ;; {on_enable}\n\
         enable tick from (\\slf. \\s. {{() | s.ticks < {ticks}}}) o P'memory ;;\n\
         invariant global on x and y in P'state == {invariant} ;;\n\
         let twice = forall e1 e2 : Event. forall x y : Loc.\n\
           told'base observes x @ e1 /\\ told'base observes y @ e2 /\\ {is_observed} => {same} ;;\n\
         guarantee twice {on_claim}\n\
         let own = forall e : Event. forall x : Loc. suspect'base observes x @ e => x <> location e ;;\n\
         guarantee own\n\
         main P @ nodes\n"
    )
}

fn configuration(rng: &mut Rng) -> String {
    let client = |to: &str, values: &str| {
        format!("[[clients]]\nto = {to}\nheader = 'suspect'\nvalues = {values}\ntimes = 1\n")
    };
    let all = "['a', 'b', 'c']";
    let clients = match rng.below(3) {
        0 => String::new(),
        1 => client(all, all),
        _ => [("'a'", "['b', 'c']"), ("'b'", "['c', 'a']"), ("'c'", "['a', 'b']")]
            .map(|(to, values)| client(to, values))
            .concat(),
    };
    let home = pick(&["a", "b", "c"], rng);
    format!(
        "boot = false\n\
         [locations]\na = '127.0.0.1:7001'\nb = '127.0.0.1:7002'\nc = '127.0.0.1:7003'\n\
         [parameters]\nnodes = {all}\nhome = '{home}'\n{clients}[verify]\n"
    )
}
