//! Claims about outputs: simulated runs, replayed runs and all searches must agree.

use std::path::Path;

use expect_test::expect;

use crate::command::{Ended, evc_reading, file, folder, run};

/// `a` reports each request to the client and forwards it; `b` reports the next number.
const ECHO: &str = "specification echo
parameter a : Loc
parameter b : Loc
parameter client : Loc
input ask : Int
internal pass : Int
output told : Int
output late : Int
class Tell = (\\slf. \\n. {told'send client n; pass'send b n}) o ask'base ;;
class Next = (\\slf. \\n. {late''send 20 client n; told'send client (n + 1)}) o pass'base ;;
class Asked = State (\\slf. 0, \\slf. \\n. \\sum. sum + n, ask'base) ;;
class Told = State (\\slf. 0, \\slf. \\n. \\sum. sum + n, told'base) ;;
class Small = (\\slf. \\n. if n < 3 then {n} else {}) o told'base ;;
";

const CONFIG: &str = "boot = false
[locations]
a = \"127.0.0.1:7001\"
b = \"127.0.0.1:7002\"
c = \"127.0.0.1:7003\"
[groups]
external = [\"c\"]
[parameters]
a = \"a\"
b = \"b\"
client = \"c\"
[[messages]]
to = \"a\"
header = \"ask\"
value = \"1\"
[[messages]]
to = \"a\"
header = \"ask\"
value = \"5\"
[verify]
";

/// Writes the specification with a claim, and its configuration.
fn write(folder: &Path, claim: &str) -> (String, String) {
    let main = "main Tell @ {a} || Next @ {b}";
    (
        file(folder, "echo.evml", &format!("{ECHO}{claim}\n{main}")),
        file(folder, "echo.toml", CONFIG),
    )
}

/// The verdict on the only claim, without its name.
fn said(ended: &Ended) -> String {
    let kinds = ["guarantee ", "invariant ", "ordering ", "consistency ", "progress "];
    let is_verdict = |line: &&str| kinds.iter().any(|kind| line.starts_with(kind));
    let line = ended.out.lines().find(is_verdict);
    let line = line.unwrap_or_else(|| panic!("no verdict: {}{}", ended.out, ended.err));
    line.split_once(": ").expect("a verdict stands behind a colon").1.to_owned()
}

/// The verdicts of runs and of searches on a claim. All engines and all searches must agree.
fn judged(folder: &Path, claim: &str) -> (String, String) {
    let (spec, config) = write(folder, claim);
    let trace = folder.join("run.jsonl").display().to_string();
    let sim = ["sim", &spec, "--config", &config];
    let of_run = said(&run(&[&sim[..], &["--trace", &trace]].concat()));
    for more in [&["--engine", "reference"][..], &["--engine", "all"], &["--replay", &trace]] {
        assert_eq!(said(&run(&[&sim, more].concat())), of_run, "{claim}: {more:?}");
    }
    let verify = ["verify", &spec, "--config", &config];
    let of_all = said(&run(&verify));
    let ways = [
        &["--plain"][..],
        &["--drop", "1"],
        &["--links", "fifo"],
        &["--delays", "timed"],
        &["--without", "order", "--without", "symmetry"],
    ];
    for more in ways {
        assert_eq!(said(&run(&[&verify, more].concat())), of_all, "{claim}: {more:?}");
    }
    (of_run, of_all)
}

#[test]
#[ignore = "slow"]
fn what_leaves_the_system_is_observed_everywhere() {
    let claims = [
        // Every request is answered, and every answer has a request.
        "let answered = forall e : Event. forall n : Int. ask'base observes n @ e
           => exists f : Event. e before f /\\ told'base observes n @ f ;; guarantee answered",
        "let asked = forall e : Event. forall n : Int. told'base observes n @ e
           => exists f : Event. f before e
              /\\ (ask'base observes n @ f \\/ ask'base observes (n - 1) @ f) ;; guarantee asked",
        "let there = forall e : Event. forall n : Int. told'base observes n @ e
           => location e = client ;; guarantee there",
        "let once = forall e f : Event. forall n : Int.
           told'base observes n @ e /\\ told'base observes n @ f => e = f ;; guarantee once",
        "let doubled = forall e : Event. forall n : Int. ask'base observes n @ e
           => exists f : Event. told'base observes (n + n) @ f ;; guarantee doubled",
        "let unasked = forall e : Event. forall n : Int. told'base observes n @ e
           => exists f : Event. f before e /\\ ask'base observes n @ f ;; guarantee unasked",
        "invariant below on n in told'base == n < 6 ;;",
        "invariant small on n in Small == n < 2 ;;",
        "consistency same on n and m in told'base == n = m ;;",
        "let never = forall e : Event. forall n : Int. told'base observes n @ e => n > 100 ;;
         guarantee never",
        // A class that does not concern outputs produces nothing at an output.
        "let apart = forall e f : Event. forall n sum : Int.
           told'base observes n @ f /\\ Asked observes sum @ e => !(location e = client) ;;
         guarantee apart",
    ];
    let folder = folder("outputs");
    let mut table = String::new();
    for claim in claims {
        let (of_run, of_all) = judged(&folder, claim);
        let name = claim.split_whitespace().nth(1).expect("a claim has a name");
        table.push_str(&format!("{name}: {of_run}; {of_all}\n"));
    }
    expect![[r#"
        answered: held; held
        asked: held; held
        there: held; held
        once: held; held
        doubled: violated; violated
        unasked: violated; violated
        below: violated; violated
        small: violated; violated
        same: violated; violated
        never: violated; violated
        apart: held; held
    "#]]
    .assert_eq(&table);
}

/// Claims that depend on earlier outputs are checked on runs; a search reports them as unknown.
#[test]
fn what_remembers_outputs_is_judged_on_runs() {
    let folder = folder("outputs-remembered");
    let claims = [
        "invariant few on sum in Told == sum < 9 ;;",
        "ordering rising on n then m in late'base == n < m ;;",
    ];
    let mut table = String::new();
    for claim in claims {
        let (of_run, of_all) = judged(&folder, claim);
        table.push_str(&format!("{of_run}; {of_all}\n"));
    }
    expect![[r#"
        violated; violated
        not evaluated: it depends on the order of outputs, which evc does not know if one is sent with a delay; not evaluated: it depends on the order of outputs, which evc does not know if one is sent with a delay
    "#]].assert_eq(&table);
}

/// At a client's location, only classes based on outputs observe events.
#[test]
fn a_dialogue_knows_clients() {
    let folder = folder("outputs-dialogue");
    let (spec, config) = write(&folder, "");
    let typed = ":class Small at c\n:event told 2\n:event told 4\n\
                 :class Asked at c\n:event told 2\n:class Told at c\n:event told 2\n:event late 2\n";
    let ended = evc_reading(typed.as_bytes(), &["repl", &spec, "--config", &config]);
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    expect![[r#"
        Int Class, no events so far at location `c`
        {2}
        {}
        Int Class, no events so far at location `c`
          Asked = 0
        {}
          Asked = 0
        Int Class, no events so far at location `c`
          Told = 0
        {2}
          Told = 2
        {}
          Told = 2
    "#]]
    .assert_eq(&ended.out);
}
