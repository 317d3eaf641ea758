//! A law: a claim with equations gets the same verdicts for a data type as for the sum type with
//! the same values.

use evc_runtime::rng::Rng;

use super::campaign;
use super::verdicts::laws::pick;
use crate::command::{file, folder, run_in};

/// The words `ROLE`, `FOLLOWER` and `LEADER` stand for a type and its two constructors.
const PROTOCOL: &str = r"
specification roles
input win : Int
input lose : Unit
DECLARATION
type Node = {term : Int; role : ROLE}
process Node = \slf. {term := 0; role := FOLLOWER}
  on win slf k s = {term := s.term + 1; role := LEADER (s.term + k)}
  on lose slf () s = {s with role := FOLLOWER} ;;
CLAIM
main Node
";

const CONFIGURATION: &str = r#"
[locations]
a = "127.0.0.1:7001"
b = "127.0.0.1:7002"

[[clients]]
to = ["a", "b"]
header = "win"
values = ["1"]
times = 2

[[clients]]
to = ["a"]
header = "lose"
values = ["()"]
times = 1
"#;

/// Equations that determine the variable `t`, given the state `s`.
const EQUATIONS: [&str; 6] = [
    "s.role = LEADER t",
    "LEADER t = s.role",
    "s.role = LEADER (t + 10)",
    "!(s.role <> LEADER t)",
    "(s.role, 1) = (LEADER t, 1)",
    "[LEADER (t - 1)] = [s.role]",
];

const CONCLUSIONS: [&str; 5] = ["t = s.term", "t > 0", "t < 2", "t <= s.term + 1", "t <> 7"];

/// Claims with the name `claim`, in which `EQUATION` and `CONCLUSION` remain to be chosen.
const CLAIMS: [&str; 7] = [
    "invariant claim on s in Node'state == forall t : Int. EQUATION => CONCLUSION ;;",
    r"invariant claim on s in Node'state ==
        s.role = FOLLOWER \/ (exists t : Int. EQUATION /\ CONCLUSION) ;;",
    "invariant claim on s and other in Node'state ==
       forall t : Int. EQUATION => other.role <> LEADER t ;;",
    "invariant claim on all m in Node'state ==
       forall (_, s) in m : (forall t : Int. EQUATION => CONCLUSION) ;;",
    "ordering claim on old then s in Node'state ==
       forall t : Int. EQUATION => old.role = s.role or CONCLUSION ;;",
    r"let claim = forall e : Event. forall s : Node. forall t : Int.
        Node'state observes s @ e /\ EQUATION => CONCLUSION ;;
      guarantee claim",
    r"let claim = exists r : ROLE. forall e : Event. forall s : Node. forall own : ROLE.
        Node'state observes {term := 1; role := own} @ e => own = r ;;
      guarantee claim",
];

/// A way to write the roles.
struct Spelling {
    declaration: &'static str,
    ty: &'static str,
    follower: &'static str,
    leader: &'static str,
}

const SUM: Spelling =
    Spelling { declaration: "", ty: "(Int + Unit)", follower: "(inr ())", leader: "inl" };

const DATA: Spelling = Spelling {
    declaration: "data Role = Leader of Int | Follower",
    ty: "Role",
    follower: "Follower",
    leader: "Leader",
};

/// Returns the exit statuses of a search and of some simulated runs.
fn statuses(claim: &str, spelling: &Spelling, seed: u64) -> [Option<i32>; 2] {
    let text = PROTOCOL
        .replace("CLAIM", claim)
        .replace("DECLARATION", spelling.declaration)
        .replace("ROLE", spelling.ty)
        .replace("FOLLOWER", spelling.follower)
        .replace("LEADER", spelling.leader);
    let folder = folder(&format!("laws/equations {seed}"));
    file(&folder, "roles.evml", &text);
    file(&folder, "roles.toml", CONFIGURATION);
    let search = ["verify", "roles.evml", "--runs", "3"];
    let simulation = ["sim", "roles.evml", "--runs", "5"];
    [search, simulation].map(|arguments| {
        let ended = run_in(&folder, &arguments);
        assert!(!ended.err.contains("error"), "{text}\n{}", ended.err);
        ended.status
    })
}

/// Checks the law on the claim of a seed, and returns the status of its search.
fn assert_same_verdicts(seed: u64) -> Option<i32> {
    let rng = &mut Rng::new(seed);
    let form = *CLAIMS.get(seed as usize % CLAIMS.len()).expect("the index is a remainder");
    let claim = form
        .replace("EQUATION", pick(&EQUATIONS, rng))
        .replace("CONCLUSION", pick(&CONCLUSIONS, rng));
    let of_sum = statuses(&claim, &SUM, seed);
    assert_eq!(statuses(&claim, &DATA, seed), of_sum, "seed {seed}: {claim}");
    of_sum[0]
}

#[test]
#[ignore = "slow"]
fn a_data_type_is_compared_like_a_sum() {
    let searches: Vec<_> = (0..21).map(assert_same_verdicts).collect();
    for status in [0, 1] {
        let count = searches.iter().filter(|found| **found == Some(status)).count();
        assert!(count >= 3, "only {count} searches have the status {status}: {searches:?}");
    }
}

#[test]
#[ignore = "campaign"]
fn data_types_for_long() {
    let count = campaign::seeds(0).map(assert_same_verdicts).count();
    println!("{count} claims were compared");
}
