//! Nodes that lie: `evc verify --byzantine`, and `evc sim` with liars and twins.

use std::fs;

use crate::command::{Ended, folder, run};

const SPEC: &str = "examples/two-thirds/two-thirds.evml";
const CONFIG: &str = "examples/two-thirds/round.toml";

/// Each node keeps the greatest number that it has heard, and tells it the others.
const GREATEST: &str = "specification greatest
parameter nodes : Loc Bag
input begin : Int
internal tell : Int * Loc
class Heard = begin'base || ((\\slf. \\(n, who). {n}) o tell'base) ;;
class Most = State (\\slf. 0, \\slf. \\n. \\most. if n > most then n else most, Heard) ;;
ordering grows on a then b in Most == a <= b ;;
invariant small on n in Most == n < 7 ;;
main ((\\slf. \\n. tell'broadcast nodes (n, slf)) o begin'base) @ nodes
";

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
    try_with(name, spec, &format!("{THREE}{verify}"), more)
}

/// Runs the command on a specification with a configuration.
fn try_with(name: &str, spec: &str, config: &str, more: &[&str]) -> Ended {
    let folder = folder(name);
    let path = |name: &str| folder.join(name).to_str().expect("a path is text").to_owned();
    let file = path("it.evml");
    let own = path("it.toml");
    fs::write(&file, spec).expect("the folder can be written");
    fs::write(&own, config).expect("the folder can be written");
    let (command, more) = more.split_first().expect("it begins with a command");
    run(&[&[*command, &file, "--config", &own], more].concat())
}

#[test]
fn one_liar_breaks_what_bears_crashes() {
    let trace = folder("liars trace").join("run.jsonl");
    let trace = trace.to_str().expect("a path is text");
    let given = ["verify", SPEC, "--config", CONFIG, "--byzantine", "p4", "--trace", trace];
    let ended = run(&given);
    assert_eq!(ended.status, Some(1), "{ended:?}");
    for said in ["liars: `p4` may send any of ", "(p4 lies)", "guarantee validity: violated"] {
        assert!(ended.out.contains(said), "{said}: {ended:?}");
    }
    let replayed = run(&["sim", SPEC, "--config", CONFIG, "--replay", trace]);
    assert_eq!(replayed.status, Some(1), "{replayed:?}");
    assert!(replayed.out.contains("(p4 lies)"), "{replayed:?}");
    // The paxos of crashes cannot tolerate one either.
    let spec = "examples/paxos/paxos.evml";
    let config = "examples/paxos/duel.toml";
    let ended = run(&["verify", spec, "--config", config, "--byzantine", "a3"]);
    assert_eq!(ended.status, Some(1), "{ended:?}");
}

/// Who has two votes for a number, or a proof of them, believes it. Proofs can be made in many ways,
/// and most are none.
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
fn liars_leave_out_what_nobody_believes() {
    let verify = |name, bodies| {
        let given = ["verify", "--bodies", bodies];
        let ended = try_out(name, PROVEN, "byzantine = \"{c}\"\n", &given);
        assert_eq!(ended.status, Some(0), "{ended:?}");
        let line = |start| {
            let line = ended.out.lines().find(|line| line.starts_with(start));
            line.and_then(|line| line.split(';').next()).map(str::to_owned)
        };
        (line("proven: "), line("liars: "), line("verified: "))
    };
    let (all, all_lies, verdict) = verify("liars proofs", "100000");
    let (few, few_lies, same) = verify("liars believed", "12");
    // The same states are reached with fewer messages, and these are enough.
    assert_eq!((few, same), (all, verdict.clone()));
    assert!(verdict.is_some() && few_lies != all_lies, "{few_lies:?} {all_lies:?}");
}

/// A claim can be about messages that all processes ignore, such as proofs with a single vote.
#[test]
fn what_a_process_ignores_can_violate_a_claim() {
    let claim = "class Sizes = (\\slf. \\one. {set-size (snd (content one))}) o proof'base ;;
invariant many on n in Sizes == n <> 1 ;;
main ";
    let spec = PROVEN.replace("main ", claim);
    for bodies in ["12", "100000"] {
        let given = ["verify", "--bodies", bodies];
        let ended = try_out("liars sizes", &spec, "byzantine = \"{c}\"\n", &given);
        assert!(ended.out.contains("invariant many: violated"), "{bodies}: {ended:?}");
    }
}

#[test]
fn a_verdict_says_what_liars_have_tried() {
    let verify = |name, verify, more: &[&str]| {
        try_out(name, GREATEST, verify, &[&["verify"], more].concat())
    };
    let ended = verify("liars one", "byzantine = \"{c}\"\n", &[]);
    assert_eq!(ended.status, Some(0), "{ended:?}");
    let liars = "liars: `c` may send any of 3 messages at any time: 1 `begin`, 2 `greatest tell`\n";
    assert!(ended.out.contains(liars), "{ended:?}");
    let last = "verified: in every state, with messages delayed or lost, any number duplicated, and \
                lies made of the values that occur\n";
    assert!(ended.out.ends_with(last), "{ended:?}");
    // Any one node may lie.
    let ended = verify("liars any", "byzantine = 1\n", &[]);
    assert_eq!(
        (ended.status, ended.out.matches("verified: in every").count()),
        (Some(0), 3),
        "{ended:?}"
    );
    let ended = verify("liars few", "", &["--byzantine", "c", "--bodies", "1"]);
    assert_eq!(ended.status, Some(3), "{ended:?}");
    assert!(ended.out.contains("1 of more `greatest tell`"), "{ended:?}");
    assert!(ended.out.contains("liars could send more messages than they have tried"), "{ended:?}");
}

#[test]
fn lies_can_be_limited() {
    // Without a limit, it counts for ever.
    let count = "class Count = State (\\slf. 0, \\slf. \\n. \\count. count + 1, Heard) ;;
";
    let spec = GREATEST.replace("in Most == n < 7", "in Count == n < 7");
    let spec = spec.replace("ordering grows", &format!("{count}ordering grows"));
    let bounded = try_out("liars two", &spec, "byzantine = \"c\"\nlies = 2\n", &["verify"]);
    assert_eq!(bounded.status, Some(0), "{bounded:?}");
    assert!(bounded.out.contains(", at most 2 lies, and lies made of"), "{bounded:?}");
    let free = try_out("liars free", &spec, "byzantine = \"c\"\n", &["verify"]);
    assert_eq!(free.status, Some(1), "{free:?}");
    assert!(free.out.contains("invariant small: violated"), "{free:?}");
}

#[test]
fn only_nodes_lie() {
    let wrong = try_out("liars who", GREATEST, "byzantine = \"{c; d}\"\n", &["verify"]);
    assert_eq!(wrong.status, Some(1), "{wrong:?}");
    assert!(wrong.err.contains("it.toml:12:18") && wrong.err.contains("`d`"), "{wrong:?}");
    let wrong = try_out("liars many", GREATEST, "byzantine = 4\n", &["verify"]);
    assert!(wrong.err.contains("4 nodes cannot lie, because there are only 3"), "{wrong:?}");
    let timed =
        try_out("liars timed", GREATEST, "byzantine = 1\ndelays = \"timed\"\n", &["verify"]);
    assert!(timed.err.contains("cannot be combined with `--byzantine`"), "{timed:?}");
    let unknown = try_out("liars unknown", GREATEST, "", &["verify", "--byzantine", "d"]);
    assert!(unknown.err.contains("`d`"), "{unknown:?}");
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
    assert!(one.out.contains("signed a1 (") && one.out.contains("(a1 lies)"), "{one:?}");
    let again = run(&["sim", spec, "--config", config, "--no-claims", "--replay", trace]);
    assert_eq!((again.status, again.err.as_str()), (Some(0), ""), "{again:?}");
}

/// Who is told a number signs its tens and keeps this to itself, unless the first number is 51.
/// Others believe the tens that the judge has signed, whatever else that is.
const TENS: &str = "specification tens
import content sign signer
import type Signed
parameter nodes : Loc Bag
parameter judge : Loc
input begin : Int
internal note : (Int * Int) Signed
action rest : Unit
let on_begin slf n (said, known) =
  ((n, known), if n = 51 & said = 0 then {} else {note'send slf (sign slf (n / 10, n))}) ;;
let on_note slf one (said, known) =
  let (tens, _) = content one
  in ((said, if signer one = judge & slf <> judge then tens else known), {}) ;;
class Turn =
  ((\\slf. \\n. {on_begin slf n}) o begin'base)
  || ((\\slf. \\one. {on_note slf one}) o note'base)
  || ((\\slf. \\_. {\\s. (s, {})}) o rest'base) ;;
class Before = Memory (\\slf. (0, 0), \\slf. \\turn. \\s. fst (turn s), Turn) ;;
class After = State (\\slf. (0, 0), \\slf. \\turn. \\s. fst (turn s), Turn) ;;
enable rest from (\\slf. \\(said, _). if said > 99 then {()} else {}) o Before ;;
invariant few on (said, known) in After == known < 5 ;;
main ((\\slf. \\turn. \\s. snd (turn s)) o (Turn, Before)) @ nodes
";

/// A search tries one of several lies with the same effect. The run that it shows has the one that
/// is possible there.
#[test]
fn a_liar_passes_on_only_what_was_signed() {
    let begin = |n| format!("[[messages]]\nto = \"a\"\nheader = \"begin\"\nvalue = \"{n}\"\n");
    let config = THREE.replace("[parameters]\n", "[parameters]\njudge = \"a\"\n");
    let config = format!("{config}byzantine = \"{{c}}\"\n{}{}", begin(51), begin(57));
    let ended = try_with("liars tens", TENS, &config, &["verify"]);
    assert_eq!(ended.status, Some(1), "{ended:?}");
    assert!(ended.out.contains("(c lies)"), "{ended:?}");
    // Nobody has signed `(5, 51)` there, which has the same effect.
    assert!(ended.out.contains("signed a (5, 57)") && !ended.out.contains("(5, 51)"), "{ended:?}");
}

#[test]
fn simulated_runs_have_liars_and_twins() {
    let config = "examples/two-thirds/four.toml";
    let trace = folder("liars simulated").join("run.jsonl");
    let trace = trace.to_str().expect("a path is text");
    for liar in [["--byzantine", "p4"], ["--twins", "p4"]] {
        let given =
            [&["sim", SPEC, "--config", config, "--seed", "3", "--trace", trace], &liar[..]];
        let one = run(&given.concat());
        assert!(one.out.contains("(p4 lies)"), "{one:?}");
        assert_eq!(one.out, run(&given.concat()).out, "a seed determines the run");
        let again = run(&["sim", SPEC, "--config", config, "--replay", trace]);
        assert_eq!(
            (again.status, again.out.contains("(p4 lies)")),
            (one.status, true),
            "{again:?}"
        );
        let many = run(&[&["sim", SPEC, "--config", config, "--runs", "40"], &liar[..]].concat());
        assert_eq!(many.status, Some(1), "{many:?}");
    }
}
