//! Quantifiers range over the values of their types: no others, and not more than there are.

use crate::kit::sketch::{Sketch, first, lines};

/// `a` receives a negative number. At this event, `Colours`, `Options` and `Sets` produce all
/// values of their types.
const CLASSES: &str = r"import type Set
data Colour = Red of Unit | Green of Bool
data Tree = Leaf of Unit | Fork of Tree * Tree
input go : Int
class Go = go'base ;;
class Colours = (\slf. \n. {Red (); Green true; Green false}) o Go ;;
class Options = (\slf. \n. {inr (); inl (Red ()); inl (Green true); inl (Green false)}) o Go ;;
class Sets = (\slf. \n. {{| |}; {|true|}; {|false|}; {|true; false|}}) o Go ;;
class Leaves = (\slf. \n. {Leaf ()}) o Go ;;
class Flags = (\slf. \n. {{| |}; {|true|}}) o Go ;;
class Pairs = (\slf. \n. {(n, 1)}) o Go ;;
let seen C v = exists e : Event. C observes v @ e ;;
let some p = exists v : 'a. p v ;;
let misses C = some (\v. not (seen C v)) ;;
let has_constant C = exists v : 'a. forall e : Event. forall w : 'a.
  C observes w @ e => C observes v @ e ;;
let has_key C rest = exists v : Int. forall e : Event. forall n : Int.
  Go observes n @ e => C observes (v, rest) @ e ;;
class Keys = (\slf. \n. {(n + 50, true)}) o Go ;;
class Numbers = (\slf. \n. {n + 50}) o Go ;;
let same (m : Int) n = m = n /\ true ;;
let is_77 n = 2 * n = 154 ;;
let covers C D = forall v : 'a. seen D v => seen C v ;;
";

fn sketch(name: &str, proposition: &str) -> Sketch {
    let main = r"main ((\slf. \n. {}) o Go) @ {a}";
    let text = format!("{CLASSES}let claim = {proposition} ;;\nguarantee claim\n{main}");
    Sketch::new(name, &text, &first("a", "go", "~1"))
}

/// Checks that `evc sim` and `evc verify` give a verdict on each proposition.
#[track_caller]
fn all_are(verdict: &str, name: &str, propositions: &[&str]) {
    for proposition in propositions {
        let sketch = sketch(name, proposition);
        for command in ["sim", "verify", "verify --plain"] {
            let ended = sketch.run(command);
            let line = lines(&ended.out, "guarantee claim");
            let found = line.split([':', '\n']).nth(1).map(str::trim);
            let errors = lines(&ended.err, "error");
            assert_eq!(found, Some(verdict), "{command}: {proposition}\n{errors}");
        }
    }
}

#[test]
fn a_negative_number_is_no_natural_one() {
    let violated = [
        "exists n : Nat. exists e : Event. Go observes n @ e",
        "exists n : Nat. exists e : Event. Pairs observes (n, 1) @ e",
        "forall e : Event. forall m : Int. Go observes m @ e => exists n : Nat. m = n",
        "forall m : Int. exists n : Nat. m = n",
        r"forall m : Int. exists k : Int. k = m /\ (exists n : Nat. k = n)",
    ];
    all_are("violated", "domains-negative", &violated);
    let held = [
        "forall e : Event. forall m : Int. Go observes m @ e => not (exists n : Nat. m = n)",
        "exists n : Nat. exists e : Event. Pairs observes (~1, n) @ e",
    ];
    all_are("held", "domains-natural", &held);
}

#[test]
fn all_values_of_a_small_data_type_are_tried() {
    let violated = [
        "exists v : Colour. forall e : Event. not (Colours observes v @ e)",
        "exists v : Colour + Unit. forall e : Event. not (Options observes v @ e)",
        "forall v : Colour. is_Red v",
    ];
    all_are("violated", "domains-exhausted", &violated);
    let held = [
        "forall v : Colour. exists e : Event. Colours observes v @ e",
        "exists v : Colour. is_Green v",
    ];
    all_are("held", "domains-data", &held);
}

#[test]
fn a_value_that_does_not_occur_is_a_witness_only_if_the_type_has_one() {
    let violated = [
        "exists v : Bool Set. forall e : Event. not (Sets observes v @ e)",
        r"exists e : Event. Go observes (~1) @ e
            /\ (exists v : Bool Set. not (Sets observes v @ e))",
    ];
    all_are("violated", "domains-finite", &violated);
    let held = [
        "exists v : Bool Set. forall e : Event. not (Flags observes v @ e)",
        "exists v : Tree. forall e : Event. not (Leaves observes v @ e)",
        "exists v : Int. forall e : Event. not (Go observes v @ e)",
    ];
    all_are("held", "domains-left", &held);
}

#[test]
#[ignore = "slow"]
fn a_generic_helper_quantifies_over_the_type_of_its_use() {
    let violated = [
        "misses Colours",
        r"some (\n. seen Go (n : Nat))",
        "covers Flags Sets",
        r"some (\b. b <> true /\ b <> false)",
    ];
    all_are("violated", "domains-generic-violated", &violated);
    let held = ["misses Go", "has_constant Go", "has_constant Sets", "covers Sets Flags"];
    all_are("held", "domains-generic-held", &held);
}

#[test]
fn a_claim_that_applies_to_no_value_that_occurs_says_so() {
    let sketch = sketch("domains-vacuous", "forall v : Int. is_77 v => seen Go v");
    for (command, verdict) in [("sim", "vacuous"), ("verify", "not evaluated")] {
        let line = lines(&sketch.run(command).out, "guarantee claim");
        assert!(line.contains(verdict) && line.contains("of type `Int`"), "{command}: {line}");
    }
    assert!(sketch.run("sim --json").out.contains(r#""tried":[{"type":"Int""#));
}

/// The instance for `true` holds for all numbers. The one for `false` is violated by 77.
#[test]
fn a_claim_is_restricted_like_each_of_its_instances() {
    let claim = r"forall b : Bool. forall v : Int. forall e : Event.
        ((\slf. \n. {b}) o Go) observes b @ e /\ (b \/ is_77 v) => b";
    let line = lines(&sketch("domains-instances", claim).run("verify").out, "guarantee claim");
    assert!(line.contains("depends on other values") && line.contains("of type `Int`"), "{line}");
}

/// Each claim depends on a number that occurs in no message.
#[test]
#[ignore = "slow"]
fn a_value_that_stands_for_all_others_is_only_compared() {
    let open = [
        r"exists v w : Int. w = v /\ is_77 w",
        r"exists v w : Int. w = v /\ (case w of 77 => true of _ => false)",
    ];
    all_are("not evaluated", "domains-computed", &open);
    let held = [
        "exists v : Int. forall w : Int. seen Numbers w => w = v",
        r"exists v : Int. (forall w in [49] : w = v /\ seen Go (~1))",
        "has_key Keys true",
        "exists v : Int. forall w : Int. seen Keys (w, true) => w = v",
        "exists v : Int. forall w : Int. seen Numbers w => same w v",
    ];
    all_are("held", "domains-compared", &held);
    let sampled = sketch("domains-sampled", "forall v w : Int. w = v => !(is_77 w)");
    assert!(sampled.run("verify").out.contains("claim: not evaluated"));
    let computed = "exists v : Int. forall w : Int. seen Numbers w => same (w + 1) v";
    assert!(sketch("domains-next", computed).ends(3, "sim").contains("claim: not evaluated"));
}

/// The witness occurs in no message, and a value that stands for all others would miss it.
#[test]
fn a_value_that_stands_for_all_others_does_not_stand_for_a_bounded_one() {
    let claim = r"exists v : Int. forall w : Int. 4 < w /\ w < 6 => w = v";
    for command in ["sim", "verify"] {
        let line = lines(&sketch("domains-between", claim).run(command).out, "guarantee claim");
        assert!(line.contains("held") || line.contains("not evaluated"), "{command}: {line}");
    }
}
