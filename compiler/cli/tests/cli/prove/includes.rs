//! A proof that includes the proof of an included text.

use std::fs;

use expect_test::expect;

use super::Files;
use crate::solver::has_solver;

/// A text that only passes on positive numbers.
const RELAY: &str = r"specification relay
input give : Int
internal pass : Int
output got : Int
main ((\slf. \n. {pass'send slf n | n > 0}) o give'base)
     || ((\slf. \n. {got'send slf n}) o pass'base)
";

const RELAY_PROOF: &str = r"
let passed = forall l : Loc. forall n : Int. was-sent pass'base l n => n > 0 ;;
let positive = forall l : Loc. forall n : Int. was-sent got'base l n => n > 0 ;;
let wrong = forall l : Loc. forall n : Int. was-sent got'base l n => n > 1 ;;
guarantee passed positive wrong
";

/// A text around it, which sends one of its internal messages.
const AROUND: &str = r"specification around
input poke : Unit
internal further, ``relay pass`` : Int
include relay
main relay_main || ((\slf. \(). {further'send slf 5}) o poke'base)
";

fn files(name: &str) -> Files {
    let files = Files::new(name, "no such text");
    files.write("evml", AROUND);
    fs::write(files.folder.join("relay.evml"), RELAY).expect("the folder is there");
    fs::write(files.folder.join("relay.proof"), RELAY_PROOF).expect("the folder is there");
    files
}

/// The lines of the verdicts on lemmas.
fn lemmas(text: &str) -> String {
    text.split_inclusive('\n').filter(|line| line.starts_with("lemma ")).collect()
}

#[test]
#[ignore = "slow"]
fn an_included_lemma_is_proved_for_the_whole_system() {
    if !has_solver() {
        return;
    }
    let files = files("included lemma");
    files.write("proof", "include relay\nguarantee relay_positive\n");
    expect![[r#"
        lemma relay_positive: proved
    "#]]
    .assert_eq(&lemmas(&files.text("prove p.evml", 0)));
    files.edit("evml", "slf 5", "slf 0");
    expect![[r#"
        lemma relay_passed: not proved: this step may break it
        lemma relay_positive: not proved: its proof may depend on `relay_passed`, which is not proved
    "#]]
    .assert_eq(&lemmas(&files.text("prove p.evml", 3)));
}

#[test]
#[ignore = "slow"]
fn mistakes_in_includes_have_their_places() {
    if !has_solver() {
        return;
    }
    let files = files("included mistakes");
    files.write("proof", "include delay\ninclude relay\ninclude relay\nguarantee relay_postive\n");
    let mut text = files.text("prove p.evml", 1);
    fs::remove_file(files.folder.join("relay.proof")).expect("it is there");
    files.write("proof", "include relay\n");
    text += &files.text("prove p.evml", 1);
    expect![[r#"
        error[EV0110]: the specification does not include `delay`
          ┌─ p.proof:1:9
          │
        1 │ include delay
          │         ^^^^^
          │
          = help: write a name that the specification has after `include`

        error[EV0110]: the proof of `relay` is included twice
          ┌─ p.proof:3:9
          │
        3 │ include relay
          │         ^^^^^
          │
          = help: remove this line

        error[EV0101]: unknown name `relay_postive`
          ┌─ p.proof:4:11
          │
        4 │ guarantee relay_postive
          │           ^^^^^^^^^^^^^ not declared in this scope
          │
          = help: declare `relay_postive` above, as a `parameter` or with `let`

        error[EV0110]: cannot read `relay.proof`: No such file or directory (os error 2)
          ┌─ p.proof:1:9
          │
        1 │ include relay
          │         ^^^^^
          │
          = help: create that proof file beside the included specification

    "#]]
    .assert_eq(&text);
}
