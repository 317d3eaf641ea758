//! Nodes that crash and restart, with their initial state or with the one that they had.

use std::fs;

use crate::command::{folder, run};

/// A voter votes once, for the candidate that asks first. So `one_vote` is vacuous or violated.
const VOTER: &str = "specification voter
parameter voter : Loc
parameter client : Loc
input ask : Int
output vote : Int
class Voted = Memory (\\slf. false, \\slf. \\n. \\voted. true, ask'base) ;;
class Vote = (\\slf. \\n. \\voted. if voted then {} else {n}) o (ask'base, Voted) ;;
consistency one_vote on x and y in Vote == x = y ;;
invariant for_a_candidate on x in Vote == x = 1 or x = 2 ;;
main ((\\slf. \\n. {vote'send client n}) o Vote) @ {voter}
";

const CONFIG: &str = "boot = false
[locations]
v = \"127.0.0.1:7001\"
c = \"127.0.0.1:7100\"
[groups]
external = [\"c\"]
[parameters]
voter = \"v\"
client = \"c\"
[[messages]]
to = \"v\"
header = \"ask\"
value = \"1\"
[[messages]]
to = \"v\"
header = \"ask\"
value = \"2\"
";

#[test]
fn only_a_node_that_forgets_votes_twice() {
    let folder = folder("recoveries");
    let path = |name: &str| folder.join(name).to_str().expect("a path is text").to_owned();
    let [spec, config, kept, trace] = ["v.evml", "v.toml", "kept.toml", "run.jsonl"].map(path);
    fs::write(&spec, VOTER).expect("a new folder");
    fs::write(&config, CONFIG).expect("a new folder");
    let table = "[verify]\ncrashes = 2\nrecovery = \"kept\"\n";
    fs::write(&kept, format!("{CONFIG}{table}")).expect("a new folder");
    let verify = |config: &str, more: &[&str]| {
        run(&[&["verify", &spec, "--config", config, "--trace", &trace], more].concat())
    };
    let says = |config: &str, more: &[&str], status: i32, nodes: &str| {
        let ended = verify(config, more);
        assert_eq!(ended.status, Some(status), "{more:?}: {ended:?}");
        assert!(ended.out.contains(nodes), "{more:?}: {}", ended.out);
    };
    let violated = "one_vote: violated";
    says(&config, &["--crashes", "1"], 1, violated);
    says(&config, &["--crashes", "1", "--links", "fifo"], 1, violated);
    says(&kept, &["--recovery", "fresh"], 1, violated);
    let any = "`v` may stop, or restart with the state that it had, any number of times";
    says(&config, &["--recovery", "kept"], 0, any);
    says(&kept, &[], 0, any);
    let timed = verify(&kept, &["--delays", "timed"]);
    let refused = "`--delays timed` cannot be combined with `--crashes`";
    assert!(timed.status == Some(2) && timed.err.contains(refused), "{timed:?}");
    let two = "there are at most 2 crashes with a restart with the state that it had";
    for more in [&["--links", "fifo"][..], &["--links", "fifo", "--plain"]] {
        says(&kept, more, 0, two);
    }
}
