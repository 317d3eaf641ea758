//! A producer and a consumer, with claims that count their messages and order their steps. These
//! claims notice if a search merges, drops or exchanges steps that it must keep apart.

use evc_runtime::rng::Rng;

use super::{Protocol, pick};

const CONFIGURATION: &str = "boot = false
[locations]
a = '127.0.0.1:7001'
b = '127.0.0.1:7002'
[groups]
[parameters]
producer = 'a'
consumer = 'b'
[verify]
";

/// A random producer and consumer. The condition `inside` keeps them abreast, and `seen` holds
/// once an item is lost.
pub fn flow(rng: &mut Rng) -> Protocol {
    let items = 2 + rng.below(2);
    let greatest = rng.below(2);
    let loads = 2 + rng.below(3);
    // From this load on, the consumer ignores each item.
    let overload = loads + rng.below(2);
    let lead = 1 + rng.below(2);
    let fairness = pick(&["fair ", "fair ", ""], rng);
    let cause = pick(&["produce'base observes ()", "Producer'state observes 2"], rng);
    let specification = format!(
        r"specification f
parameter producer : Loc
parameter consumer : Loc
{fairness}action produce : Unit
action work : Unit
internal item : Int
process Producer = \slf. 0
  on produce slf () sent = (sent + 1, {{item'send consumer (min sent {greatest})}}) ;;
process Consumer = \slf. (0, 0)
  on work slf () (load, taken) = (load + 1, taken)
  on item slf n (load, taken) =
    (load, if load < {overload} then min {items} (taken + 1) else taken) ;;
enable produce from ((\slf. \sent. {{() | sent < {items}}}) o Producer'memory) @ {{producer}} ;;
enable work from ((\slf. \(load, taken). {{() | load < {loads}}}) o Consumer'memory)
  @ {{consumer}} ;;
let caused = forall e2 : Event. forall taken : Int. Consumer'state observes ({loads}, taken) @ e2
  => exists e1 : Event. e1 before e2 /\ {cause} @ e1 ;;
guarantee caused
invariant counted on all p in Producer'state and all c in Consumer'state
  and all w in item'undelivered == map-at producer p <= snd (map-at consumer c) + bag-size w ;;
convergence drained on all p in Producer'state and all c in Consumer'state ==
  map-at producer p <= snd (map-at consumer c) ;;
condition seen on all p in Producer'state and all c in Consumer'state
  and all w in item'undelivered == map-at producer p > snd (map-at consumer c) + bag-size w ;;
condition inside on all p in Producer'state and all c in Consumer'state ==
  fst (map-at consumer c) <= map-at producer p + {lead} ;;
main Producer @ {{producer}} || Consumer @ {{consumer}}
"
    );
    let options = pick(&["", "", "", "--links fifo", "--drop 1", "--dup 1", "--stops 1"], rng);
    Protocol {
        specification,
        refined: None,
        configuration: CONFIGURATION.to_owned(),
        options: options.split_whitespace().map(str::to_owned).collect(),
        truths: None,
        proofs: Vec::new(),
    }
}
