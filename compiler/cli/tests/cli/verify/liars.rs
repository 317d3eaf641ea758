//! Nodes that lie: `evc verify --byzantine`, and `evc sim` with liars and twins.

use crate::command::{Ended, file, folder, run};

const SPEC: &str = "examples/two-thirds/two-thirds.evml";
const CONFIG: &str = "examples/two-thirds/round.toml";

/// Two nodes and a liar. `begin` tells them 5.
const THREE: &str = "[locations]
a = \"127.0.0.1:7001\"
b = \"127.0.0.1:7002\"
c = \"127.0.0.1:7003\"
[parameters]
nodes = \"{a; b; c}\"
[[messages]]
to = \"a\"
header = \"begin\"
value = \"5\"
[verify]
";

/// Runs the command on a specification with more lines in `[verify]`.
fn try_out(name: &str, spec: &str, verify: &str, more: &[&str]) -> Ended {
    let folder = folder(name);
    let spec = file(&folder, "it.evml", spec);
    let config = file(&folder, "it.toml", &format!("{THREE}{verify}"));
    let (command, more) = more.split_first().expect("it begins with a command");
    run(&[&[*command, &spec, "--config", &config], more].concat())
}

#[test]
#[ignore = "slow"]
fn one_liar_breaks_what_bears_crashes() {
    let trace = folder("liars trace").join("run.jsonl");
    let trace = trace.to_str().expect("a path is text");
    let given = ["verify", SPEC, "--config", CONFIG, "--byzantine", "p4", "--trace", trace];
    let ended = run(&given);
    assert_eq!(ended.status, Some(1), "{ended:?}");
    for said in [
        "Byzantine nodes: `p4` may send at any time, choosing among ",
        "(sent by Byzantine p4)",
        "\nviolates guarantee ",
    ] {
        assert!(ended.out.contains(said), "{said}: {ended:?}");
    }
    let replayed = run(&["sim", SPEC, "--config", CONFIG, "--replay", trace]);
    assert_eq!(replayed.status, Some(1), "{replayed:?}");
    assert!(replayed.out.contains("(sent by Byzantine p4)"), "{replayed:?}");
    // The paxos of crashes cannot tolerate one either.
    let spec = "examples/paxos/paxos.evml";
    let config = "examples/paxos/duel.toml";
    let ended = run(&["verify", spec, "--config", config, "--byzantine", "a3"]);
    assert_eq!(ended.status, Some(1), "{ended:?}");
}

/// Who has two votes for a number, or a proof of them, believes it. Proofs can be made in many
/// ways, and most are none.
const PROVEN: &str = "specification proven
import bl-exists content list_accum map-empty map-put map-values set-add set-elements set-empty
import set-size sign signer
import type Map Set Signed
parameter nodes : Loc Bag
input begin : Int
internal vote : Int Signed
internal proof : (Int * Int Signed Set) Signed
action forget : Unit
let is_for (n : Int) votes = !(bl-exists votes (\\one. content one <> n)) ;;
let signers votes =
  set-size (list_accum (\\all. \\one. set-add (signer one) all) set-empty votes) ;;
let on_vote slf one (known, votes) =
  let all = map-put (signer one) one votes
  in let those = list_accum (\\set. \\own. set-add own set) set-empty (map-values all)
  in if set-size those = 2 & is_for (content one) (set-elements those) & content one > known
     then ((content one, map-empty), proof'broadcast nodes (sign slf (content one, those)))
     else ((known, all), {}) ;;
let on_proof signed (known, votes) =
  let (n, those) = content signed
  in let all = set-elements those
  in if set-size those = 2 & signers all = 2 & is_for n all & n > known then ((n, map-empty), {})
     else ((known, votes), {}) ;;
class Turn =
  ((\\slf. \\m. {on_vote slf m}) o vote'base)
  || ((\\slf. \\m. {on_proof m}) o proof'base)
  || ((\\slf. \\_. {\\(known, votes). ((known, map-empty), {})}) o forget'base) ;;
type Known = Int * (Loc, Int Signed) Map
let start : Known = (0, map-empty) ;;
class Before = Memory (\\slf. start, \\slf. \\turn. \\s. fst (turn s), Turn) ;;
class After = State (\\slf. start, \\slf. \\turn. \\s. fst (turn s), Turn) ;;
enable forget from (\\slf. \\(known, _). if known > 5 then {()} else {}) o Before ;;
ordering grows on (a, _) then (b, _) in After == a <= b ;;
main (((\\slf. \\n. vote'broadcast nodes (sign slf n)) o begin'base)
      || ((\\slf. \\turn. \\s. snd (turn s)) o (Turn, Before))) @ nodes
";

#[test]
#[ignore = "slow"]
fn liars_leave_out_what_nobody_believes() {
    let verify = |name, bodies| {
        let given = ["verify", "--bodies", bodies];
        let ended = try_out(name, PROVEN, "byzantine = \"{c}\"\n", &given);
        assert_eq!(ended.status, Some(0), "{ended:?}");
        let line = |start| {
            let line = ended.out.lines().find(|line| line.starts_with(start));
            line.and_then(|line| line.split(';').next()).map(str::to_owned)
        };
        (line("proven: "), line("Byzantine nodes: "), line("verified: "))
    };
    let (all, all_lies, verdict) = verify("liars proofs", "100000");
    let (few, few_lies, same) = verify("liars believed", "12");
    // The same states are reached with fewer messages, and these are enough.
    assert_eq!((few, same), (all, verdict.clone()));
    assert!(verdict.is_some() && few_lies != all_lies, "{few_lies:?} {all_lies:?}");
}

#[test]
fn lies_with_signed_values_are_replayed() {
    let spec = "examples/byzantine-paxos/signed-decree.evml";
    let config = "examples/byzantine-paxos/signed-decree-one.toml";
    let trace = folder("liars signed").join("run.jsonl");
    let trace = trace.to_str().expect("a path is text");
    // The refinement does not hold, because the configuration names no liars.
    let given = ["--byzantine", "a1", "--no-claims", "--trace", trace];
    let one = run(&[&["sim", spec, "--config", config][..], &given].concat());
    assert!(
        one.out.contains("signed a1 (") && one.out.contains("(sent by Byzantine a1)"),
        "{one:?}"
    );
    let again = run(&["sim", spec, "--config", config, "--no-claims", "--replay", trace]);
    assert_eq!((again.status, again.err.as_str()), (Some(0), ""), "{again:?}");
}

#[test]
#[ignore = "slow"]
fn simulated_runs_have_liars_and_twins() {
    let config = "examples/two-thirds/four.toml";
    let trace = folder("liars simulated").join("run.jsonl");
    let trace = trace.to_str().expect("a path is text");
    for liar in [["--byzantine", "p4"], ["--twins", "p4"]] {
        let given =
            [&["sim", SPEC, "--config", config, "--seed", "3", "--trace", trace], &liar[..]];
        let one = run(&given.concat());
        assert!(one.out.contains("(sent by Byzantine p4)"), "{one:?}");
        assert_eq!(one.out, run(&given.concat()).out, "a seed determines the run");
        let again = run(&["sim", SPEC, "--config", config, "--replay", trace]);
        assert_eq!(
            (again.status, again.out.contains("(sent by Byzantine p4)")),
            (one.status, true),
            "{again:?}"
        );
        let many = run(&[&["sim", SPEC, "--config", config, "--runs", "40"], &liar[..]].concat());
        assert_eq!(many.status, Some(1), "{many:?}");
    }
}
