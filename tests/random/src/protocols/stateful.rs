//! Small protocols with a global invariant whose meaning is also given in Rust, and with the same
//! claim in other forms.

use evc_runtime::rng::Rng;

use super::{Protocol, pick};

/// A protocol whose process `P` has a number as its state.
///
/// The invariants `on_state`, `on_memory` and `on_map` say the same. The invariant `one_marked` is
/// about a flag that stays set, so the guarantee `one_ever` says the same unless nodes crash.
pub struct Stateful {
    /// The protocol.
    pub protocol: Protocol,
    /// The nodes that its invariants are about.
    pub nodes: &'static [&'static str],
    /// The states that no two of these nodes may have at one moment.
    pub forbidden: [i64; 2],
}

/// A random one.
pub fn protocol(rng: &mut Rng) -> Stateful {
    let boots = rng.below(3) > 0;
    let first = pick(&["0", "0", "(if slf = home then 1 else 0)"], rng);
    let on_boot = match rng.below(2) {
        0 if boots => format!("on (Output (\\slf. {{()}})) slf () s = {}", 1 + rng.below(2)),
        _ => String::new(),
    };
    let on_go = pick(&["1", "1", "s", "(if s = 0 then 1 else s)"], rng);
    let on_tell =
        pick(&["2", "3", "n + 1", "(if s = 1 then 3 else 2)", "(if n = 0 then s else 3)"], rng);
    let told = pick(&["nodes", "{l | l in pair, l <> slf}", "{l | l in nodes, l <> slf}"], rng);
    let placed = pick(&["nodes", "pair"], rng);
    let listed = pick(&["", "", " @ pair"], rng);
    let forbidden @ [x, y] = [rng.below(3), 1 + rng.below(3)].map(u64::cast_signed);
    let volatile = pick(&["", "", "volatile P ;;"], rng);
    let specification = format!(
        "specification f
parameter nodes : Loc Bag
parameter pair : Loc Bag
parameter home : Loc
parameter user : Loc
input go : Unit
internal tell : Int
output out : Int
process P = \\slf. {first} {on_boot}
  on go slf () s = ({on_go}, tell'broadcast {told} s)
  on tell slf n s = ({on_tell}, {{out'send user s}}) ;;
{volatile}
process Mark = \\slf. false on tell slf n s = (s or n = {x}, {{out'send user n | s}}) ;;
invariant on_state on x and y in P'state{listed} == !(x = {x} & y = {y}) ;;
invariant on_memory on x and y in P'memory{listed} == !(x = {x} & y = {y}) ;;
invariant on_map on all m in P'state{listed} ==
  forall (k, x) in m : forall (l, y) in m : k = l or !(x = {x} & y = {y}) ;;
invariant one_marked on x and y in Mark'state == !(x & y) ;;
let one_ever = forall e1 e2 : Event.
  Mark'state observes true @ e1 /\\ Mark'state observes true @ e2 => location e1 = location e2 ;;
guarantee one_ever
main P @ {placed} || Mark @ nodes
"
    );
    let mut configuration = format!(
        "boot = {boots}
[locations]
a = '127.0.0.1:7001'
b = '127.0.0.1:7002'
c = '127.0.0.1:7003'
ann = '127.0.0.1:7010'
[groups]
external = ['ann']
[parameters]
nodes = ['a', 'b', 'c']
pair = ['a', 'b']
home = 'a'
user = 'ann'
"
    );
    for node in pick(&["a", "a", "ab", "ac"], rng).chars() {
        configuration += &format!("[[messages]]\nto = '{node}'\nheader = 'go'\nvalue = '()'\n");
    }
    let options =
        ["", "--links fifo", "--crashes 1 --recovery fresh", "--crashes 1 --recovery kept"];
    let options = pick(&options, rng).split_whitespace().map(str::to_owned).collect();
    let protocol = Protocol {
        specification,
        refined: None,
        configuration,
        options,
        truths: None,
        proofs: Vec::new(),
    };
    let has_all = placed == "nodes" && listed.is_empty();
    Stateful { protocol, nodes: if has_all { &["a", "b", "c"] } else { &["a", "b"] }, forbidden }
}
