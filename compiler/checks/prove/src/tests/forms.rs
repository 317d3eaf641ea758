//! Each form of proofs proves a true statement, and none of its false neighbours.

use std::fmt::Write;

use expect_test::expect;

use super::kit::solver;
use super::texts::Texts;

/// A process that passes numbers on, and keeps them by their keys.
const STORE: &str = r"
specification store
import assert bag-size list_accum map-find map-has map-put map-remove map-size map-values poss-maj
import type Map
parameter nodes : Loc Bag
input put : Int * Int
input clear : Int
internal copy : Int * Int
output kept : Int
process Store = \slf. {->}
  on put slf entry all = copy'broadcast nodes entry
  on copy slf (key, n) all = (map-put key n all, {kept'send slf n})
  on clear slf first all = {key -> n | (key, n) in all, key >= first} ;;
letrec free first (all : (Int, Int) Map) = if map-has first all then free (first + 1) all else first ;;
letrec endless (n : Int) : Int = endless n ;;
class Count = State (\slf. 0, \slf. \entry. \n. n + 1, put'base) ;;
class Worker (id : Int) = (\slf. \first. \n. {kept'send slf (n + id)}) o (clear'base, Count) ;;
(* claims *)
main Store || ((\slf. \(key, n). {key | key > 0}) o put'base) >>= Worker
";

/// The verdicts without their assumptions.
fn verdicts(claims: &str, proof: Option<&str>) -> Option<String> {
    let texts = Texts::new(&STORE.replace("(* claims *)", claims), proof);
    let verdicts = texts.verdicts("", &mut solver()?);
    Some(verdicts.split_inclusive('\n').filter(|line| !line.starts_with("assumed: ")).collect())
}

#[test]
fn an_earlier_event_is_a_cause_only_of_a_single_event() {
    let claims = r"
        let copied key n e = copy'base observes (key, n) @ e ;;
        let was_put key n e = put'base observes (key, n) @ e ;;
        let caused = forall e : Event. forall key n : Int.
          copied key n e => exists f : Event. f before e /\ was_put key n f ;;
        let swapped = forall e : Event. forall key n : Int.
          copied key n e => exists f : Event. f before e /\ was_put n key f ;;
        let counted = forall e : Event. forall key n : Int.
          copied key n e => exists f : Event. exists c : Int. f before e /\ Count observes c @ f /\ c > 0 ;;
        let ordered = forall e f : Event. e = f \/ e before f \/ f before e ;;
        let chained = forall e : Event. forall key n : Int.
          copied key n e => exists f g : Event. g before f /\ copied key n f ;;
        guarantee caused swapped counted ordered chained
    ";
    let Some(found) = verdicts(claims, None) else { return };
    expect![[r#"
        caused: proved
        swapped: not proved
        counted: proved
        ordered: proofs support `x before e` in a conclusion only if `e` is the only event of the premise
        chained: proofs support `x before e` in a conclusion only if `e` is the only event of the premise
    "#]].assert_eq(&found);

    // The causal past of an event lacks the other events of which this assumption speaks.
    let proof = "let late = forall l k : Loc. assert (value-at Count l <= value-at Count k + 1) ;; assume late";
    let first = claims.split_once("let swapped").unwrap().0.to_owned() + "guarantee caused";
    expect![[r#"
        caused: proofs support `before` in a conclusion only if no assumption uses a built-in function of proofs, such as `was-sent`
    "#]].assert_eq(&verdicts(&first, Some(proof)).unwrap());
}

#[test]
fn a_predicate_that_a_step_makes_false_is_not_stable() {
    let proof = r"
        let was_put key n = stable (exists l : Loc. was-observed put'base l (key, n)) ;;
        let has l key = stable (assert (map-has key (value-at Store'state l))) ;;
        let copies = forall l : Loc. forall key n : Int. was-sent copy'base l (key, n) => was_put key n ;;
        let entries = forall l : Loc. forall (key, n) in value-at Store'state l : was_put key n ;;
        let stays = forall l : Loc. forall key n : Int. was-observed copy'base l (key, n) => has l key ;;
        guarantee copies entries stays
    ";
    let Some(found) = verdicts("", Some(proof)) else { return };
    expect![[r#"
        has is stable: not proved
        copies: proved
        entries: proved
        stays: not proved
    "#]]
    .assert_eq(&found);
}

#[test]
fn a_contract_follows_from_the_body() {
    let proof = r"
        variable all : (Int, Int) Map
        let absent = forall first : Int. forall all : (Int, Int) Map.
          ensures (free first all) (\r. forall k : Int. first <= k /\ k < r => map-has k all) ;;
        let further = forall first : Int. forall all : (Int, Int) Map.
          ensures (free first all) (\r. assert (r <= first + 1)) ;;
        let absurd = forall n : Int. ensures (endless n) (\r. assert (r < n)) ;;
        let special = forall all : (Int, Int) Map. ensures (free 1 all) (\r. assert (r > 0)) ;;
        let own = forall n : Int. ensures (endless n) (\r. assert (r = endless (n + 1))) ;;
        let upward = forall all : (Int, Int) Map. assert (free 1 all > 0) ;;
        let nothing = forall n : Int. assert (endless n < n) ;;
        guarantee absent further absurd special own upward nothing
    ";
    let Some(found) = verdicts("", Some(proof)) else { return };
    expect![[r#"
        absent: proved
        further: not proved
        absurd: not proved
        special: `ensures` needs a recursive function or a fold over a list, whose arguments are the quantified variables
        own: not proved
        upward: proved
        nothing: not proved
    "#]]
    .assert_eq(&found);
}

#[test]
fn a_contract_that_depends_on_the_run_names_the_function() {
    let proof = r"
        let sent = forall n : Int. forall l : Loc.
          ensures (endless n) (\r. assert (was-sent copy'base l (n, r))) ;;
        guarantee sent
    ";
    let Some(found) = verdicts("", Some(proof)) else { return };
    expect![[r#"
        sent: `ensures` cannot use `was-sent`, which depends on the run
    "#]]
    .assert_eq(&found);
}

#[test]
fn a_contract_of_a_fold_follows_by_induction_on_the_list() {
    let proof = r"
        let sum (s : Int) (all : Int List) = list_accum (\s. \n. if n > 0 then s + n else s) s all ;;
        let early = forall all : Int List. assert (sum 0 all >= 0) ;;
        let grows = forall s : Int. forall all : Int List. ensures (sum s all) (\r. assert (r >= s)) ;;
        let rises = forall s : Int. forall all : Int List. ensures (sum s all) (\r. assert (r > s)) ;;
        let shifts = forall s : Int. forall all : Int List.
          ensures (sum s all) (\r. forall t : Int. sum t all - t = r - s) ;;
        let other = forall all : Int List. assert (list_accum (\s. \n. s + n) 0 all >= 0) ;;
        guarantee early grows rises shifts other
    ";
    let Some(found) = verdicts("", Some(proof)) else { return };
    expect![[r#"
        grows: proved
        rises: not proved
        shifts: proved
        early: proved
        other: not proved
    "#]]
    .assert_eq(&found);
}

/// Two true contracts tell the solver all about a function. That must not contradict the hypothesis
/// of a false one.
#[test]
fn a_contract_may_call_its_function_for_smaller_numbers() {
    let proof = r"
        letrec double n = if n <= 0 then 0 else double (n - 1) + 2 ;;
        let rises = forall n : Int.
          ensures (double n) (\r. forall k : Int. 0 <= k /\ k < n => double k < r) ;;
        let exact = forall n : Int. ensures (double n) (\r. n >= 0 => r = 2 * n) ;;
        let small = forall n : Int. ensures (double n) (\r. assert (r <= n)) ;;
        let falls = forall n : Int. ensures (double n) (\r. assert (double (n + 1) <= r)) ;;
        guarantee rises exact small falls
    ";
    let Some(found) = verdicts("", Some(proof)) else { return };
    expect![[r#"
        rises: proved
        exact: proved
        small: not proved
        falls: not proved
    "#]]
    .assert_eq(&found);
}

#[test]
fn the_first_value_of_a_key_is_observed_no_later_than_any() {
    let proof = r"
        let is_first key e = put'base observes (key, first-observed put'base key) @ e ;;
        let was_put = forall e : Event. forall key n : Int.
          put'base observes (key, n) @ e => exists f : Event. is_first key f ;;
        let always = forall e : Event. forall key n : Int.
          put'base observes (key, n) @ e => is_first key e ;;
        let ever = forall key : Int. exists e : Event. is_first key e ;;
        guarantee was_put always ever
    ";
    let Some(found) = verdicts("", Some(proof)) else { return };
    expect![[r#"
        was_put: proved
        always: not proved
        ever: not proved
    "#]]
    .assert_eq(&found);
}

#[test]
fn instances_are_records() {
    let proof = r#"
        type Machine = {at : Loc; id : Int; copy : Int}
        let workers : Machine Bag = instances "Worker" ;;
        let positive = assert (forall m in workers : m.id > 0) ;;
        let large = assert (forall m in workers : m.id > 1) ;;
        let single = assert (forall m in workers : m.copy = 0) ;;
        guarantee positive large single
    "#;
    let Some(found) = verdicts("", Some(proof)) else { return };
    expect![[r#"
        positive: proved
        large: not proved
        single: not proved
    "#]]
    .assert_eq(&found);
}

/// The result of each statement as the only lemma after a stable predicate.
fn results(statements: &[&str]) -> Option<String> {
    let mut text = String::new();
    for statement in statements {
        let proof = format!(
            r"variable p q : Subset
              variable all : (Int, Int) Map
              variable votes : (Loc, Int) Map
              let meet p q = stable (exists a : Loc. subset-has a p /\ subset-has a q) ;;
              let large q = is-subset q nodes & 2 * subset-size q > bag-size nodes ;;
              let half q = is-subset q nodes & 2 * subset-size q >= bag-size nodes ;;
              let same = forall p q : Subset. meet p q => meet q p ;;
              let fact = {statement} ;;
              guarantee same fact"
        );
        let is_proved = verdicts("", Some(&proof))?.contains("fact: proved");
        writeln!(text, "{is_proved} {statement}").unwrap();
    }
    Some(text)
}

#[test]
fn large_subsets_meet() {
    let Some(found) = results(&[
        r"forall p q : Subset. large p /\ large q => meet p q",
        r"forall p q : Subset. half p /\ half q => meet p q",
        r"forall p q : Subset. large p /\ is-subset q nodes /\ subset-size q > 0 => meet p q",
        r"forall p q : Subset. large p /\ 2 * subset-size q > bag-size nodes => meet p q",
    ]) else {
        return;
    };
    expect![[r#"
        true forall p q : Subset. large p /\ large q => meet p q
        false forall p q : Subset. half p /\ half q => meet p q
        false forall p q : Subset. large p /\ is-subset q nodes /\ subset-size q > 0 => meet p q
        false forall p q : Subset. large p /\ 2 * subset-size q > bag-size nodes => meet p q
    "#]]
    .assert_eq(&found);
}

#[test]
fn folds_are_known_key_by_key() {
    let fold = |step: &str, result: &str| {
        format!(
            r"forall all : (Int, Int) Map. forall k : Int. let new = list_accum (\m. \(key, n). {step}) all [it | it in all] in assert ({result})"
        )
    };
    let statements = [
        fold("map-remove key m", "!(map-has k new)"),
        fold("if n > 0 then m else map-remove key m", "forall n in map-find k new : n > 0"),
        fold("if n > 0 then m else map-remove key m", "forall n in map-find k new : n > 1"),
        // These steps read or write at other keys.
        fold("map-remove n m", "!(map-has k all) or !(map-has k new) or map-find k all <> inl k"),
        fold("map-put (key + 1) n m", "map-has k all or !(map-has k new)"),
        fold(
            "if map-has (key - 1) m then map-remove key m else m",
            "!(map-has k new & map-has (k - 1) all)",
        ),
        fold(
            "if map-size m > 1 then map-remove key m else m",
            "!(map-has k new) or map-size all <= 1",
        ),
    ];
    let Some(found) = results(&statements.each_ref().map(String::as_str)) else { return };
    let proved: Vec<&str> = found.lines().filter_map(|line| line.split(' ').next()).collect();
    assert_eq!(proved, ["true", "true", "false", "false", "false", "false", "false"]);
}

#[test]
fn the_majority_of_votes_is_found() {
    let winner = |size: &str| {
        format!(
            r"forall votes : (Loc, Int) Map. forall q : Subset.
                {size} /\ (forall a : Loc. subset-has a q => map-find a votes = inl 7)
                => snd (poss-maj (op =) (map-values votes) 0) = 7"
        )
    };
    let sizes = [">", ">="].map(|more| winner(&format!("2 * subset-size q {more} map-size votes")));
    let Some(found) = results(&sizes.each_ref().map(String::as_str)) else { return };
    let proved: Vec<&str> = found.lines().filter_map(|line| line.split(' ').next()).collect();
    assert_eq!(
        proved.into_iter().filter(|word| !word.is_empty()).collect::<Vec<_>>(),
        ["true", "false"]
    );
}

#[test]
fn each_value_of_a_class_is_a_step_of_the_refined_specification() {
    let Some(solver) = &mut solver() else { return };
    let mut text = String::new();
    for class in [
        "{v | v in values, v = w, n = 0}",
        "{v | v in values, n = 0}",
        "{v | v in values, v = w}",
        "{w | n = 0}",
        "{v | v in values, v = w, n = 0, twice in [1; 2]}",
    ] {
        let specification = format!(
            r"specification first
              import bag-null
              parameter values : Int Bag
              input offer : Int
              class Seen = Memory (\slf. 0, \slf. \w. \n. 1, offer'base) ;;
              class Choice = (\slf. \w. \n. {class}) o (offer'base, Seen) ;;
              refines consensus where type Value = Int and same = (op =) and values = values
                with choose from Choice ;;
              main Null"
        );
        let proof = r#"let chosen : Loc -> Int Bag = refined "Chosen" ;;
                       let coupled = forall l : Loc. value-at Seen l = 0 => bag-null (chosen l) ;;
                       guarantee coupled"#;
        let path = "examples/byzantine-paxos/first".to_owned();
        let texts = Texts { path, ..Texts::new(&specification, Some(proof)) };
        writeln!(text, "{} {class}", texts.is_proved("consensus", solver)).unwrap();
    }
    expect![[r#"
        true {v | v in values, v = w, n = 0}
        false {v | v in values, n = 0}
        false {v | v in values, v = w}
        false {w | n = 0}
        false {v | v in values, v = w, n = 0, twice in [1; 2]}
    "#]]
    .assert_eq(&text);
}
