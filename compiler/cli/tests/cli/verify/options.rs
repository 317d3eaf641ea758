//! Each kind of claim with each order of search, limit and part: the option has an effect, or evc
//! refuses it. A fault ends each of these searches.

use std::path::PathBuf;

use serde_json::Value;

use crate::command::{Ended, file, folder, run_in};

/// Nodes that collect numbers, and fault at a 0.
const PROTOCOL: &str = r"
specification collect
parameter user : Loc
input add : Int
output size : Int
process Node = \slf. [] on add slf n got =
  ((6 / n) . (if n = 1 then [6 | k in got] else got), {size'send user (length got)}) ;;
class Calls = (\slf. \n. \got. {((slf, length got), n)}) o (add'base, Node'memory) ;;
";

const REFINED: &str = r"
specification free
action step : Int
class Last = Memory (\slf. 0, \slf. \n. \s. 0, step'base) ;;
enable step from (\slf. \s. {1; 2; 3}) o Last ;;
main Null
";

/// A claim of each kind. All of them hold.
const CLAIMS: [&str; 7] = [
    "invariant claim on got in Node'state == length got < 9 ;;",
    "invariant claim on x and y in Node'state == length x + length y < 9 ;;",
    "invariant claim on all m in Node'state == map-size m = 2 ;;",
    "let claim = forall e : Event. forall n : Int. add'base observes n @ e =>
       exists later : Event. exists k : Int. size'base observes k @ later ;; guarantee claim",
    r"let claim : Prop = linearizable Calls Calls 0 (\n. \s. (n, s)) ;; guarantee claim",
    "refines free with step from add'base ;;",
    "convergence claim on x in Node'state == length x < 9 ;;",
];

const ORDERS: [&str; 5] = ["breadth", "depth", "random", "swarm", "mixed"];

/// The files for a claim and a client with some values.
struct Project(PathBuf);

impl Project {
    fn new(name: &str, claim: &str, values: &str) -> Self {
        let folder = folder(name);
        file(&folder, "f.evml", &format!("{PROTOCOL}{claim}\nmain Node\n"));
        file(&folder, "free.evml", REFINED);
        let configuration = format!(
            "[locations]\na = '127.0.0.1:7001'\nb = '127.0.0.1:7002'\nann = '127.0.0.1:7003'\n\
             [groups]\nexternal = ['ann']\n[parameters]\nuser = 'ann'\n\
             [[clients]]\nto = ['a', 'b']\nheader = 'add'\nvalues = [{values}]\ntimes = 8\n"
        );
        file(&folder, "f.toml", &configuration);
        Self(folder)
    }

    fn verify(&self, order: &str, options: &[&str]) -> Ended {
        let usual = ["verify", "f.evml", "--json", "--plain", "--runs", "3", "--search", order];
        run_in(&self.0, &[&usual, options].concat())
    }

    /// The report of a search that a limit ends.
    fn cut(&self, order: &str, options: &[&str]) -> Value {
        let Ended { status, out, err } = self.verify(order, options);
        assert_eq!(status, Some(3), "{order} {options:?}: {out}{err}");
        let report: Value = serde_json::from_str(&out).expect("it is JSON");
        report.pointer("/searches/0").expect("there is a search").clone()
    }
}

#[test]
#[ignore = "slow"]
fn no_option_is_ignored() {
    for claim in CLAIMS {
        let project = Project::new("options", claim, "'1', '2', '3'");
        let number = |report: &Value, path: &str| {
            let number = report.pointer(path).and_then(Value::as_u64);
            number.unwrap_or_else(|| panic!("{claim}: {report} has no {path}"))
        };
        for order in ORDERS.into_iter().filter(|order| *order != "mixed") {
            let report = project.cut(order, &["--max-states", "100"]);
            assert!(number(&report, "/states") < 110, "{claim}, {order}: {report}");
            assert_eq!(number(&report, "/depth") > 6, order != "breadth", "{claim}, {order}");
            assert_eq!(number(&project.cut(order, &["--depth", "3"]), "/depth"), 3, "{claim}");
        }
        for order in ["depth", "random", "swarm"] {
            let coverage = |part| {
                let options = ["--plain", "--search", order, "--max-states", "300", "--part", part];
                let ended = run_in(
                    &project.0,
                    &[&["verify", "f.evml", "-c", "f.toml"], &options[..]].concat(),
                );
                let (_, rest) = ended.out.split_once("collect: ").expect("it has a report");
                rest.split_once(", depth").expect("the report has a size").0.to_owned()
            };
            assert_ne!(coverage("0/2"), coverage("1/2"), "{claim}, {order}");
        }
        assert_eq!(number(&project.cut("mixed", &["--depth", "3"]), "/mixed/steps"), 9, "{claim}");
        assert_eq!(project.verify("mixed", &["--max-states", "100"]).status, Some(2));
        assert_eq!(project.verify("depth", &["--disk", "."]).status, Some(2));
        assert_eq!(project.verify("breadth", &["--part", "0/2"]).status, Some(2));
    }
}

#[test]
#[ignore = "slow"]
fn a_fault_ends_each_search() {
    for claim in CLAIMS {
        let project = Project::new("options with faults", claim, "'0', '1', '2', '3'");
        for order in ORDERS {
            let Ended { status, out, err } = project.verify(order, &[]);
            assert!(status == Some(1) && out.contains("zero"), "{claim}, {order}: {out}{err}");
        }
    }
}
