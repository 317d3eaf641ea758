//! Actions whose wait is drawn from a range.

use std::collections::BTreeSet;
use std::fs;

use crate::command::{folder, run_in};

/// Each ring changes the value of the action, so its wait begins again.
const SPECIFICATION: &str = "specification alarm
parameter least : Int
action ring : Int
class Rings = Memory (\\slf. 0, \\slf. \\n. \\count. n + 1, ring'base) ;;
enable ring after least..(least + 3) from (\\slf. \\count. {count | count < 60}) o Rings ;;
main Null
";

/// The times between the rings of a simulation with an engine.
fn waits(engine: &str) -> Vec<u64> {
    let home = folder(&format!("timers {engine}"));
    fs::write(home.join("alarm.evml"), SPECIFICATION).expect("the folder is new");
    let config = "[locations]\na = '127.0.0.1:1'\n[parameters]\nleast = '5'\n";
    fs::write(home.join("alarm.toml"), config).expect("the folder is new");
    let sim =
        ["sim", "alarm.evml", "--config", "alarm.toml", "--trace", "trace", "--engine", engine];
    let ended = run_in(&home, &sim);
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    let trace = fs::read_to_string(home.join("trace")).expect("it was written");
    let time =
        |line: &str| serde_json::from_str::<serde_json::Value>(line).ok()?.get("time")?.as_u64();
    let times: Vec<u64> =
        trace.lines().filter(|line| line.contains("\"action\"")).filter_map(time).collect();
    times.iter().zip(times.iter().skip(1)).map(|(before, after)| after - before).collect()
}

#[test]
fn waits_cover_their_range_and_are_the_same_with_the_definition() {
    let drawn = waits("interp");
    assert_eq!(drawn.iter().copied().collect::<BTreeSet<_>>(), BTreeSet::from([5, 6, 7, 8]));
    assert_eq!(drawn, waits("reference"));
}
