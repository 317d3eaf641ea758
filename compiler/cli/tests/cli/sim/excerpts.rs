//! Long runs of `evc sim`, which keeps only an excerpt in memory. With a claim it keeps all steps,
//! so the same run with a claim gives the expected output.

use crate::command::end_of;
use crate::kit::sketch::{Sketch, first};

/// Clocks that outlast losses, messages of which some are under way for long, and an action.
const GOSSIP: &str = r"
import mod
input start : Unit
internal tick : Int
internal news : Int
output told : Int
action sneeze : Int

class Start = (\slf. \(). {tick'send slf 0}) o start'base ;;
class Tick =
  let tick slf n =
    {tick''send 3 slf (n + 1); news''send (if mod n 500 = 0 then 4000 else 0) c n}
  in tick o tick'base ;;
class Tell = (\slf. \n. if mod n 7 = 0 then {told'send user n} else {}) o news'base ;;
class Heard = Memory (\slf. 0, \slf. \n. \count. count + 1, news'base) ;;
class Sneezed = Memory (\slf. false, \slf. \n. \has. true, sneeze'base) ;;

enable sneeze from (\slf. \count. \has. if count > 1000 & !has then {count} else {})
  o (Heard, Sneezed) ;;

let begun : Prop = forall e : Event. forall n : Int. tick'base observes n @ e => n >= 0 ;;

main (Start || Tick) @ {a; b} || Tell @ {c}
";

/// More steps than two clearances take.
const RUN: &str = "sim --steps 20000";

fn gossip(name: &str) -> Sketch {
    Sketch::new(name, GOSSIP, &[first("a", "start", "()"), first("b", "start", "()")].concat())
}

/// The output of a run with a claim, up to the verdict.
fn unabridged(sketch: &Sketch, line: &str) -> String {
    let out = sketch.ends(0, &format!("{line} --check begun"));
    out.split_inclusive('\n').filter(|line| !line.contains("begun")).collect()
}

#[test]
#[ignore = "slow"]
fn the_chart_of_an_excerpt_is_that_of_the_whole_run() {
    let sketch = gossip("excerpt charts");
    for failures in ["", " --drop-rate 0.2 --dup-rate 0.2 --crash-at c@9000+40:kept"] {
        for window in ["", " --chart-from 5000 --chart-to 5040", " --chart-to 30"] {
            let line = format!("{RUN}{failures}{window}");
            let whole = unabridged(&sketch, &line);
            assert_eq!(sketch.ends(0, &line).trim_end(), whole.trim_end(), "{line}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_long_trace_is_whole_and_is_replayed() {
    let sketch = gossip("excerpt traces");
    let read = |name: &str| std::fs::read_to_string(sketch.folder.join(name)).expect("a trace");
    let line = format!("{RUN} --drop-rate 0.2 --dup-rate 0.2 --crash-at c@9000+40:kept");
    let chart = sketch.ends(0, &format!("{line} --trace long"));
    let trace = read("long");
    assert_eq!(trace.lines().count(), 20_002);
    assert!(trace.contains("\"action\""));
    assert_eq!(sketch.ends(0, &format!("{line} --json")), trace);

    let replayed = sketch.ends(0, "sim --replay long --trace again");
    assert_eq!(replayed, chart.replace("timed schedule, seed 0", "recorded schedule"));
    assert_eq!(read("again"), trace);

    let cut: String = trace.split_inclusive('\n').take(15_000).collect();
    std::fs::write(sketch.folder.join("cut"), cut).expect("the folder can be written");
    let errors = sketch.errors("sim --replay cut");
    assert!(errors.contains("this trace was cut off"), "{errors}");
}

#[test]
fn without_a_folder_for_temporary_files_the_trace_is_the_same() {
    let sketch = gossip("excerpt without folder");
    let line = format!("{RUN} --drop-rate 0.2 --json");
    let in_memory = end_of(sketch.command(&line).env("TMPDIR", "missing"), b"");
    assert_eq!(in_memory.status, Some(0), "{}", in_memory.err);
    assert_eq!(in_memory.out, sketch.ends(0, &line));
}
