//! A search that does not end says what grows, and a signal ends it with its coverage.

use std::io::{BufRead, BufReader};
use std::process::Stdio;

use expect_test::expect;

use crate::command::{SPEC, run};
use crate::kit::sketch::{Sketch, first, lines};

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

/// `a` counts its requests, and keeps a list of them.
const COUNTS: &str = r"input go : Int
output told : Int * Int List
class Sum = State (\slf. 0, \slf. \n. \sum. sum + n, go'base) ;;
class Seen = State (\slf. [], \slf. \n. \seen. n . seen, go'base) ;;
invariant sane on sum in Sum == sum >= 0 ;;
main ((\slf. \n. \sum. \seen. {told'send user (sum, seen)}) o (go'base, Sum, Seen)) @ {a}
";

const CLIENT: &str = "[[clients]]\nto = 'a'\nheader = 'go'\nvalues = ['1', '2']\n";

/// `a` and `b` pass a growing number, as long as it is below a limit.
const PASSES: &str = r"input go : Int
internal ball : Int
main ((\slf. \n. if n < LIMIT then {ball'send (if slf = a then b else a) (n + 1)} else {})
  o (go'base || ball'base)) @ {a; b}
";

#[test]
fn a_search_that_reaches_a_limit_says_what_grows() {
    let growth = |name, specification: &str, configuration: &str| {
        let sketch = Sketch::new(name, specification, configuration);
        lines(&sketch.ends(3, "verify --max-states 20 --without proof"), "growth:")
    };
    let go = first("a", "go", "0");
    expect![[r#"
        growth: equal messages `s answer` to `a` pile up, 212 in a run of 512 steps: `--copies 1` bounds them
        growth: equal messages `s ask` to `b` pile up, 512 in a run of 512 steps: `--copies 1` bounds them
    "#]].assert_eq(&growth("endless-pile", REPEATS, &first("a", "go", "()")));
    expect![[r#"
        growth: `Seen` at `a` (s.evml:5) grows, to 513 values in a run of 512 steps: it contains duplicates, so use a set
        growth: `Sum` at `a` (s.evml:4) grows, to the number 774 in a run of 512 steps: bound it in the specification or with `times` in `[[clients]]`, or name it in `[verify.forget]`
    "#]].assert_eq(&growth("endless-variable", COUNTS, CLIENT));
    expect![[r#"
        growth: messages `s ball` grow, to the number 512 in a run of 512 steps: bound them in `[verify.only]`, or forget their rounds in `[verify.forget]`
    "#]].assert_eq(&growth("endless-body", &PASSES.replace("LIMIT", "9999999"), &go));
    assert_eq!(growth("endless-finite", &PASSES.replace("LIMIT", "90"), &go), "");
}

#[test]
fn the_bound_that_evc_names_ends_the_search() {
    let sketch = Sketch::new("endless-bounded", REPEATS, &first("a", "go", "()"));
    sketch.ends(0, "verify --plain --copies 1");
}

#[test]
fn a_configuration_can_read_the_fields_of_records() {
    let specification = r"parameter route : Loc List
input go : Int
internal ball : {hops : {count : Int}; sender : Loc}
let pass slf count =
  {ball'send to {hops := {count := count}; sender := slf} | to in route, to <> slf} ;;
main ((pass o go'base) || ((\slf. \m. pass slf (m.hops.count + 1)) o ball'base)) @ {a; b}
";
    let only = r"'s ball' = '\m. m.hops.count <= 3'";
    let configuration =
        format!("route = '[a; b]'\n{}[verify.only]\n{only}\n", first("a", "go", "0"));
    let sketch = Sketch::new("endless-fields", specification, &configuration);
    let searched = sketch.ends(0, "verify --plain");
    assert!(searched.starts_with("s: 6 states"), "{searched}");
    sketch.configure("route = 'a.nil'");
    expect![[r#"
        s.toml:14:11: error[EV0411]: nodes cannot compute this value
    "#]]
    .assert_eq(&sketch.errors("verify"));
}

#[cfg(unix)]
#[test]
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
        assert!(note.is_some_and(|note| note.contains("may never end: equal messages")));
        // `timeout` sends its signal twice.
        let process = Pid::from_raw(child.id() as i32);
        (0..2).for_each(|_| kill(process, signal).expect("it is running"));
        let ended = child.wait_with_output().expect("it was started");
        let out = String::from_utf8_lossy(&ended.stdout);
        assert_eq!(ended.status.code(), Some(3), "{signal}: {out}");
        assert!(out.contains("incomplete: the search was stopped. Covered "), "{signal}: {out}");
    }
}

#[test]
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
