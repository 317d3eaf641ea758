//! A search that does not end says what grows, and a signal ends it with its coverage.

use std::io::{BufRead, BufReader};
use std::process::Stdio;

use crate::command::{SPEC, run};
use crate::kit::sketch::{Sketch, first};

/// `a` repeats a message until `b` answers.
const REPEATS: &str = r"input go : Unit
internal again : Unit
internal ask : Unit
internal answer : Unit
class Heard = Memory (\slf. false, \slf. \(). \old. true, answer'base) ;;
class Ask = (\slf. \(). \heard. if heard then {} else {ask'send b (); again''send 9 slf ()})
  o (go'base || again'base, Heard) ;;
class Asked = Memory (\slf. false, \slf. \(). \old. true, ask'base) ;;
class Early = (\slf. \(). \asked. if slf = b then {asked} else {}) o (answer'base, Asked) ;;
main Ask @ {a} || ((\slf. \(). {answer'send a ()}) o ask'base) @ {b}
";

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn a_large_search_says_so_at_once_and_each_signal_ends_it_alike() {
    use nix::sys::signal::{Signal, kill};
    use nix::unistd::Pid;

    let sketch = Sketch::new("endless-signals", REPEATS, &first("a", "go", "()"));
    for signal in [Signal::SIGTERM, Signal::SIGINT] {
        let mut command = sketch.command("verify --plain --memory 1000");
        let spawned = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
        let mut child = spawned.expect("it can be started");
        let mut errors = BufReader::new(child.stderr.take().expect("it is a pipe")).lines();
        let note = errors.find_map(|line| line.ok().filter(|line| line.starts_with("note:")));
        assert!(note.is_some_and(|note| note.contains("may never end: copies of the same")));
        // `timeout` sends its signal twice.
        let process = Pid::from_raw(child.id() as i32);
        for _ in 0..2 {
            kill(process, signal).expect("it is running");
        }
        let ended = child.wait_with_output().expect("it was started");
        let out = String::from_utf8_lossy(&ended.stdout);
        assert_eq!(ended.status.code(), Some(3), "{signal}: {out}");
        assert!(out.contains("incomplete: the search was stopped. "), "{signal}: {out}");
    }
}

#[test]
#[ignore = "slow"]
fn searches_along_single_runs_use_reductions() {
    let states = |more: &[&str]| {
        let arguments = ["verify", SPEC, "--config", crate::CONFIG];
        let ended = run(&[&arguments, more].concat());
        assert!(ended.out.contains("one_leader: held"), "{}{}", ended.out, ended.err);
        let count = ended.out.split(' ').nth(1).and_then(|count| count.parse::<u64>().ok());
        count.expect("the first line has the number of states")
    };
    let all = states(&["--search", "depth", "--plain"]);
    for order in ["depth", "random", "swarm"] {
        assert_eq!(states(&["--search", order, "--plain"]), all, "{order}");
        assert!(2 * states(&["--search", order]) < all, "{order}");
    }
}
