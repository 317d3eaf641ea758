//! The claims of the repository that are proved, and false claims that are not.

use std::fmt::Write;

use evc_solver::{Judgement, Verdict};
use expect_test::expect;

use super::kit::solver;
use super::texts::Texts;

/// The properties of one class that need no proof text.
const LOCAL: [(&str, &str); 7] = [
    ("tests/specs/bakery", "numbered visits_grow visits_rise"),
    ("examples/commit/commit", "committed_for_a_reason"),
    ("examples/leader-ring/leader-ring", "leaders_vote"),
    ("tests/specs/raft_election", "terms_positive terms_grow votes_stand terms_begin asked"),
    ("tests/specs/ricart_agrawala", "clock_ahead obliging clocks_grow requests_tick heard"),
    ("tests/specs/token_ring", "admitted tickets_grow tickets_rise seen"),
    ("tests/specs/two_phase_commit", "stable"),
];

#[test]
#[ignore = "long"]
fn properties_of_one_class_are_proved_and_their_opposites_are_not() {
    let Some(solver) = &mut solver() else { return };
    let mut count = 0;
    for (path, names) in LOCAL {
        let texts = Texts { proof: None, ..Texts::read(path) };
        let mut opposites = texts.clone();
        for name in names.split(' ') {
            let declaration = texts.specification.split_once(&format!(" {name} on ")).unwrap().1;
            let (head, rest) = declaration.split_once("==").unwrap();
            let body = rest.split_once(";;").unwrap().0;
            opposites = opposites.with(
                &format!(" {name} on {head}=={body}"),
                &format!(" {name} on {head}== ({body}) => false"),
            );
            count += 1;
        }
        for (texts, is_true) in [(texts, true), (opposites, false)] {
            let judgements = texts.prove(names, solver).judgements;
            assert_eq!(judgements.len(), names.split(' ').count());
            for Judgement { name, verdict, .. } in judgements {
                assert_eq!(matches!(verdict, Verdict::Proved), is_true, "{name} of {path}");
            }
        }
    }
    assert_eq!(count, 20);
}

/// Checks that a claim is proved from at most so many lemmas, and not after any of some mistakes.
fn check(path: &str, name: &str, lemmas_max: usize, mistakes: &[(&str, &str)]) {
    check_texts(&Texts::read(path), name, lemmas_max, mistakes);
}

/// The same for an example of Byzantine Paxos with the proof of an earlier version, which counts
/// comprehensions.
fn check_released(example: &str, proof: &str, lemmas_max: usize, mistakes: &[(&str, &str)]) {
    let texts = Texts::read(&format!("examples/byzantine-paxos/{example}"));
    check_texts(
        &Texts { proof: Some(proof.to_owned()), ..texts },
        "agreement",
        lemmas_max,
        mistakes,
    );
}

fn check_texts(texts: &Texts, name: &str, lemmas_max: usize, mistakes: &[(&str, &str)]) {
    let Some(solver) = &mut solver() else { return };
    let findings = texts.prove(name, solver);
    let all = &findings.judgements;
    assert!(all.iter().all(|own| matches!(own.verdict, Verdict::Proved)), "{findings:#?}");
    assert!(all.len() - 1 <= lemmas_max, "{findings:#?}");
    assert_eq!(findings.impossible, [""; 0]);
    for (old, new) in mistakes {
        assert!(!texts.with(old, new).is_proved(name, solver), "with `{new}` for `{old}`");
    }
}

#[test]
fn a_ring_with_epochs_keeps_its_guarantees() {
    let mistakes = [("assume distinct_identifiers one_ring", "assume one_ring")];
    check("examples/leader-ring/leader-ring", "one_leader", 6, &mistakes);
    check("examples/leader-ring/leader-ring", "", 12, &[]);
}

#[test]
fn an_election_has_one_leader() {
    let mistakes = [
        ("if vote > uid slf then", "if vote <> uid slf then"),
        ("assume distinct_identifiers one_ring", "assume distinct_identifiers"),
    ];
    let mut texts = Texts::read("examples/ring-automaton/election");
    // The rest of the proof is about liveness.
    let proof = texts.proof.as_mut().unwrap();
    proof.truncate(proof.find("let sent").unwrap());
    check_texts(&texts, "one_leader", 5, &mistakes);
}

#[test]
fn learned_proofs_are_proved_again() {
    check("examples/ring-automaton/automaton", "one_leader", 4, &[]);
    check("tests/specs/two_phase_commit", "agreement commit_validity", 16, &[]);
}

#[test]
fn a_ticket_admits_once() {
    check("tests/specs/token_ring", "single_use", 6, &[("ticket > last & wanted", "wanted")]);
}

#[test]
fn a_term_has_one_leader() {
    let mistakes = [("2 * set-size voters >", "2 * set-size voters >=")];
    check("tests/specs/raft_election", "election_safety", 5, &mistakes);
}

#[test]
fn consensus_chooses_one_value() {
    let mistakes = [("if bag-null chosen", "if true")];
    check("examples/byzantine-paxos/consensus", "agreement", 2, &mistakes);
}

#[test]
fn voting_chooses_one_value() {
    let mistakes = [("2 * bag-size some >", "2 * bag-size some >=")];
    check_released("voting", include_str!("released/voting.proof"), 4, &mistakes);
}

#[test]
fn paxos_chooses_one_value() {
    check_released("pcon", include_str!("released/pcon.proof"), 10, &[]);
}

#[test]
fn paxos_with_few_liars_chooses_one_value() {
    check_released("byzantine", include_str!("released/byzantine.proof"), 12, &[]);
}

#[test]
#[ignore = "long"]
fn the_spawned_machines_of_paxos_decide_one_value() {
    check("tests/specs/paxos_synod", "agreement", 25, &[]);
}

#[test]
fn a_round_is_reported_once() {
    let mistakes = [("round + 1, start", "1, start")];
    check("tests/specs/ping_pong", "reported_once", 3, &mistakes);
}

/// A worker for each number in `BEGUN`, which reports the first greater number and halts.
const WORKERS: &str = r"
specification workers
import assert from-upto
input go : Int
input more : Int
output done : Int
class Number = State (\slf. 0, \slf. \n. \s. s + 1, go'base) ;;
class Worker (id : Int) = Once((\slf. \n. if n > id then {id} else {}) o (more'base || EARLY)) ;;
class Work = ((\slf. \n. \s. BEGUN) o (go'base, Number)) >>= Worker ;;
main (\slf. \id. {done'send slf id}) o Work
";

/// No instance is lost in the theory: neither a second one with the same arguments, nor one that
/// yields at the event at which it is spawned.
#[test]
fn each_spawn_has_its_instance() {
    let Some(solver) = &mut solver() else { return };
    let proof = r#"
        let spawned l (id : Int) = was-spawned "Worker" l id ;;
        let numbered = forall l : Loc. forall id : Int. spawned l id => id <= value-at Number l ;;
        let once = forall l : Loc. forall id : Int. assert (!(was-spawned-twice "Worker" l id)) ;;
        let ended =
          forall l : Loc. forall id : Int. was-sent done'base l id => has-halted "Worker" l id ;;
        let waits =
          forall l : Loc. forall id : Int.
            was-sent done'base l id => exists n : Int. was-observed more'base l n ;;
        guarantee numbered once ended waits
    "#;
    let mut text = String::new();
    for (begun, early) in [
        ("{s}", "Null"),
        ("{s}", "go'base"),
        ("{s; s}", "Null"),
        ("{s | k in [1; 2]}", "Null"),
        ("{s | k in from-upto 0 n}", "Null"),
        ("{if n > 0 then s else 0}", "Null"),
        ("{n}", "Null"),
    ] {
        let specification = WORKERS.replace("BEGUN", begun).replace("EARLY", early);
        let findings = Texts::new(&specification, Some(proof)).prove("", solver);
        let proved =
            findings.judgements.iter().filter(|own| matches!(own.verdict, Verdict::Proved));
        let names: Vec<&str> = proved.map(|own| own.name.as_str()).collect();
        writeln!(text, "{begun} and {early}: [{}]", names.join(" ")).unwrap();
    }
    expect![[r#"
        {s} and Null: [numbered once ended waits]
        {s} and go'base: [numbered once ended]
        {s; s} and Null: [numbered waits]
        {s | k in [1; 2]} and Null: [numbered waits]
        {s | k in from-upto 0 n} and Null: [numbered waits]
        {if n > 0 then s else 0} and Null: [numbered waits]
        {n} and Null: [waits]
    "#]]
    .assert_eq(&text);
}

/// A counter that tells its value, and an action that is never enabled.
const COUNTER: &str = r"
specification counter
import assert bag-size
parameter nodes : Loc Bag
parameter limit : Int
input add : Int
internal tell : Int
action never : Unit
class Sum = Memory (\slf. 0, \slf. \n. \s. if n > 0 then s + n else s, add'base) ;;
enable never from (\slf. \s. {() | s < 0}) o Sum ;;
class Tell = (\slf. \n. \s. tell'broadcast nodes s) o (add'base, Sum) ;;
(* claims *)
main Tell @ nodes
";

fn counter(claims: &str, proof: Option<&str>) -> Texts {
    Texts::new(&COUNTER.replace("(* claims *)", claims), proof)
}

#[test]
fn each_form_of_claim_has_its_verdict() {
    let Some(solver) = &mut solver() else { return };
    let claims = r"
        let natural = forall e : Event. forall n : Int. tell'base observes n @ e => n >= 0 ;;
        let positive = forall e : Event. forall n : Int. tell'base observes n @ e => n > 0 ;;
        let at_nodes =
          forall e : Event. forall n : Int.
            tell'base observes n @ e => (exists l in nodes : l = location e) ;;
        let answered =
          forall e : Event. forall n : Int.
            add'base observes n @ e => exists f : Event. exists m : Int. tell'base observes m @ f ;;
        let caused =
          forall e : Event. forall n : Int.
            tell'base observes n @ e => exists f : Event. f before e ;;
        let last = exists e : Event. forall f : Event. not (e before f) ;;
        guarantee natural positive at_nodes answered caused last
        invariant chosen on s in Sum == case [s] of n . _ => n >= 0 of [] => false ;;
        invariant wrongly on s in Sum == case [s] of n . _ => n > 0 of [] => true ;;
        invariant bounded on s in Sum == s <= limit ;;
        convergence equal on a and b in Sum == a = b ;;
        let absurd = assert (limit < limit) ;;
        assume absurd
        invariant excused on s in Sum == s = 7 ;;
    ";
    expect![[r#"
        chosen: proved
        wrongly: not proved
        bounded: not proved
        equal: proofs do not cover claims about the end of a run; check this claim with `evc verify`
        excused: vacuous, assuming absurd
        natural: proved
        positive: not proved
        at_nodes: proved
        answered: not proved
        caused: proved
        last: this quantifier over events depends on the whole run, but proofs cover only finite prefixes of a run
        assumed: `absurd`
        never: never
    "#]]
    .assert_eq(&counter(claims, None).verdicts("", solver));
}

#[test]
fn a_proposition_may_quantify_over_a_collection() {
    let Some(solver) = &mut solver() else { return };
    let claims = r"
        let told n l = exists e : Event. tell'base observes n @ e /\ location e = l ;;
        let never_negative = forall n in [~1; ~2], l in nodes : not (told n l) ;;
        let never_small = forall n in [~1; 0], l in nodes : not (told n l) ;;
        let at_some_node = forall n : Int. forall e : Event.
          tell'base observes n @ e => exists l in nodes : told n l ;;
        let at_all_nodes = forall n : Int. forall e : Event.
          tell'base observes n @ e => forall l in nodes : told n l ;;
        guarantee never_negative never_small at_some_node at_all_nodes
    ";
    expect![[r#"
        never_negative: proved
        never_small: not proved
        at_some_node: proved
        at_all_nodes: not proved
        never: never
    "#]]
    .assert_eq(&counter(claims, None).verdicts("", solver));
}

/// A proof applies an operator of its specification like any function, and a declared name keeps
/// its meaning although an intrinsic for spawned machines has it.
#[test]
fn a_proof_has_the_names_that_its_texts_declare() {
    let Some(solver) = &mut solver() else { return };
    let declarations = "let infix 4 below (a : Int) b = a < b ;; let has-halted n = n below 0 ;;";
    let proof = "let was-spawned n = below n 0 or has-halted n ;;
                 let natural = forall l : Loc. assert (!(was-spawned (value-at Sum l))) ;;
                 guarantee natural";
    assert!(counter(declarations, Some(proof)).is_proved("natural", solver));
}

#[test]
fn contradictory_assumptions_prove_nothing() {
    let Some(solver) = &mut solver() else { return };
    let proof = "let absurd = assert (bag-size nodes < 0) ;; assume absurd";
    let texts = counter("invariant seven on s in Sum == s = 7 ;;", Some(proof));
    assert!(matches!(texts.prove("", solver).judgements[0].verdict, Verdict::Vacuous));
}

#[test]
fn an_assumption_about_inputs_holds_at_each_step() {
    let Some(solver) = &mut solver() else { return };
    let claim = "invariant unchanged on s in Sum == s = 0 ;;";
    let proof = "let idle = forall e : Event. forall n : Int. add'base observes n @ e => n <= 0 ;;
                 assume idle";
    assert!(counter(claim, Some(proof)).is_proved("unchanged", solver));
    assert!(!counter(claim, Some(&proof.replace("<= 0", "<= 1"))).is_proved("unchanged", solver));
}

/// Neither lemmas that justify each other nor the equation of a function that never ends may prove
/// something false.
#[test]
fn circles_prove_nothing() {
    let Some(solver) = &mut solver() else { return };
    let proof = r"
        letrec liar (n : Int) = !(liar n) ;;
        letrec changes l (n : Int) = if n = 0 then value-at Sum l = 0 else changes l (n - 1) ;;
        let one = forall l : Loc. assert (value-at Sum l = 0) ;;
        let other = forall l : Loc. assert (value-at Sum l <= 0) ;;
        let absurd = forall n : Int. liar n /\ !(liar n) ;;
        let steady = forall l : Loc. assert (changes l 0) ;;
        guarantee one other absurd steady
    ";
    expect![[r#"
        one: not proved
        other: not proved
        absurd: not proved
        steady: not proved
        never: never
    "#]]
    .assert_eq(&counter("", Some(proof)).verdicts("", solver));
}

/// The axioms of sizes prove facts about sets, and none of their false neighbours.
#[test]
fn sizes_follow_the_pigeonhole_principle() {
    let Some(solver) = &mut solver() else { return };
    let mut text = String::new();
    for claim in [
        "size p + size q > bag-size nodes => (exists l in nodes : p l & q l)",
        "size p + size q >= bag-size nodes => (exists l in nodes : p l & q l)",
        "size p = bag-size nodes => (forall l in nodes : p l)",
        "size p + 1 = bag-size nodes => (forall l in nodes : p l)",
        "(forall l in nodes, p l : q l) => size p <= size q",
        "(forall l in nodes, p l : q l) => size p < size q",
        "size p > 1 => (exists a in nodes, b in nodes : p a & p b & a <> b)",
        "size p > 0 => (exists a in nodes, b in nodes : p a & p b & a <> b)",
    ] {
        let proof = format!(
            "parameter p : Loc -> Bool parameter q : Loc -> Bool
             let size (is : Loc -> Bool) = bag-size {{l | l in nodes, is l}} ;;
             let fact = {claim} ;; guarantee fact"
        );
        writeln!(text, "{} {claim}", counter("", Some(&proof)).is_proved("fact", solver)).unwrap();
    }
    expect![[r#"
        true size p + size q > bag-size nodes => (exists l in nodes : p l & q l)
        false size p + size q >= bag-size nodes => (exists l in nodes : p l & q l)
        true size p = bag-size nodes => (forall l in nodes : p l)
        false size p + 1 = bag-size nodes => (forall l in nodes : p l)
        true (forall l in nodes, p l : q l) => size p <= size q
        false (forall l in nodes, p l : q l) => size p < size q
        true size p > 1 => (exists a in nodes, b in nodes : p a & p b & a <> b)
        false size p > 0 => (exists a in nodes, b in nodes : p a & p b & a <> b)
    "#]]
    .assert_eq(&text);
}

/// Equal bags may have their elements in different orders.
#[test]
fn the_order_of_a_bag_is_no_difference() {
    let Some(solver) = &mut solver() else { return };
    let proof = r"
        import bag-member
        parameter same : Int Bag Deq
        let undecided = assert (!(eqof same {1; 2} {2; 1})) ;;
        let no_member = not (bag-member ::(Int Bag) {1; 2} {{2; 1}}) ;;
        guarantee undecided no_member
    ";
    let verdicts = counter("", Some(proof)).verdicts("", solver);
    assert!(verdicts.starts_with("undecided: not proved\nno_member: not proved\n"), "{verdicts}");
}

/// Each class lacks the value `false` at a process that receives `tell`. At a client, `Sum` has no
/// value, so some of them have it there.
#[test]
fn a_state_has_no_value_at_a_client() {
    let Some(solver) = &mut solver() else { return };
    let mut text = String::new();
    for class in [
        "Both",
        "Both || Told",
        r"Told ? (\slf. {false})",
        "Told ?? No",
        r"State (\slf. false, \slf. \b. \s. true, Told)",
        r"Both ? (\slf. {false})",
        "Both ?? No",
        r"(\slf. \told. \sums. {!(bag-null sums)}) O (tell'base, Sum)",
        r"State (\slf. false, \slf. \b. \s. true, Both)",
        "Guarded Both",
        r"(Both ?? No) @ nodes",
        r"OnLoc (\l. Both ?? No)",
    ] {
        let claims = format!(
            r"import bag-null
              class Told = (\slf. \n. {{true}}) o tell'base ;;
              class No = (\slf. \n. {{false}}) o tell'base ;;
              class Both = (\slf. \n. \s. {{true}}) o (tell'base, Sum) ;;
              let Guarded X = X ?? No ;;
              class Subject = {class} ;;
              let holds = forall e : Event. forall n : Int.
                tell'base observes n @ e => not (Subject observes false @ e) ;;
              guarantee holds"
        );
        let internal = counter(&claims, None);
        let is_proved = internal.with("internal tell", "output tell").is_proved("holds", solver);
        let verdicts = internal.verdicts("", solver);
        assert!(verdicts.starts_with("holds: proved"), "{class}: {verdicts}");
        assert_eq!(verdicts.contains("internal messages go only to nodes"), !is_proved, "{class}");
        writeln!(text, "{is_proved} {class}").unwrap();
    }
    expect![[r#"
        true Both
        true Both || Told
        true Told ? (\slf. {false})
        true Told ?? No
        true State (\slf. false, \slf. \b. \s. true, Told)
        false Both ? (\slf. {false})
        false Both ?? No
        false (\slf. \told. \sums. {!(bag-null sums)}) O (tell'base, Sum)
        false State (\slf. false, \slf. \b. \s. true, Both)
        false Guarded Both
        false (Both ?? No) @ nodes
        false OnLoc (\l. Both ?? No)
    "#]]
    .assert_eq(&text);
}

/// A false claim does not follow from a contradiction, whichever axioms or effort it takes, and
/// whether the specification or the proof assumes it.
#[test]
fn a_contradiction_that_a_proof_finds_is_reported() {
    let Some(solver) = &mut solver() else { return };
    let claim = "let small = forall e : Event. forall n : Int. tell'base observes n @ e => n < 9 ;;
                 guarantee small";
    for absurdity in [
        r"forall n : Int. ~9 < n /\ n < 9 => n >= 0",
        r"forall n m : Int. 0 <= n /\ n < 9 /\ m = limit => n + m <> limit",
        "forall l : Loc. rank l < rank l + limit - limit",
        "assert (bag-size {l | l in nodes, rank l > 0} > bag-size nodes)",
        r"forall e : Event. forall n : Int. 0 < n /\ n < 9 => add'base observes n @ e",
        "forall e : Event. forall n : Int. add'base observes n @ e => n * 2 = 1",
    ] {
        let assumption =
            format!("parameter rank : Loc -> Int let absurd = {absurdity} ;; assume absurd");
        let in_specification = counter(&format!("{assumption} {claim}"), None);
        for texts in [counter(claim, Some(&assumption)), in_specification] {
            let verdict = &texts.prove("", solver).judgements[0].verdict;
            assert!(
                matches!(verdict, Verdict::Vacuous | Verdict::NoStep),
                "{absurdity}: {verdict:?}"
            );
        }
    }
}

#[test]
fn a_step_that_an_assumption_excludes_is_named() {
    let Some(solver) = &mut solver() else { return };
    let claims = r"
        input reset : Unit
        invariant natural on s in Sum == s >= 0 ;;
        let idle = forall e : Event. forall n : Int. add'base observes n @ e => n < n ;;
        assume idle
        invariant unchanged on s in Sum == s = 0 ;;
    ";
    expect![[r#"
        natural: proved
        unchanged: proved, assuming idle, never add, never tell
        assumed: `idle`
        never: never
    "#]]
    .assert_eq(&counter(claims, None).verdicts("", solver));
}

/// A lemma stands below every `assume`, and still helps the guarantees above them.
#[test]
fn an_assumption_restricts_only_the_guarantees_below_it() {
    let Some(solver) = &mut solver() else { return };
    let claims = r"
        let told (is : Int -> Bool) =
          forall e : Event. forall n : Int. tell'base observes n @ e => assert (is n) ;;
        let not_one = told (\n. n <> 1) ;;
        let early = told (\n. n = 0) ;;
        guarantee not_one early
        let idle = forall e : Event. forall n : Int. add'base observes n @ e => n <= 0 ;;
        assume idle
        let late = early ;;
        guarantee late
    ";
    let proof = "let gap = forall l : Loc. assert (value-at Sum l = 0 or value-at Sum l > 1) ;;
                 let zero = forall l : Loc. assert (value-at Sum l = 0) ;;
                 guarantee gap zero";
    expect![[r#"
        gap: proved, assuming idle
        zero: proved, assuming idle
        not_one: proved
        early: not proved
        late: proved, assuming idle
        assumed: `idle`
        never: never
    "#]]
    .assert_eq(&counter(claims, Some(proof)).with("if n > 0", "if n > 1").verdicts("", solver));
}
