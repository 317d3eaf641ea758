//! Quantifiers range over the values of their types: no others, and not more than there are.

use crate::sketch::{Sketch, first, lines};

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
";

/// Checks that `evc sim` and `evc verify` give a verdict on each proposition.
#[track_caller]
fn all_are(verdict: &str, name: &str, propositions: &[&str]) {
    for proposition in propositions {
        let main = r"main ((\slf. \n. {}) o Go) @ {a}";
        let text = format!("{CLASSES}let claim = {proposition} ;;\nguarantee claim\n{main}");
        let sketch = Sketch::new(name, &text, &first("a", "go", "~1"));
        for command in ["sim", "verify", "verify --plain"] {
            let ended = sketch.run(command);
            let line = lines(&ended.out, "guarantee claim");
            let found = line.split([':', '\n']).nth(1).map(str::trim);
            assert_eq!(found, Some(verdict), "{command}: {proposition}\n{}", ended.err);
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
    let open = [
        "exists v : Bool Set. forall e : Event. not (Sets observes v @ e)",
        r"exists e : Event. Go observes (~1) @ e
            /\ (exists v : Bool Set. not (Sets observes v @ e))",
    ];
    all_are("not evaluated", "domains-finite", &open);
    let held = [
        "exists v : Bool Set. forall e : Event. not (Flags observes v @ e)",
        "exists v : Tree. forall e : Event. not (Leaves observes v @ e)",
        "exists v : Int. forall e : Event. not (Go observes v @ e)",
    ];
    all_are("held", "domains-left", &held);
}
