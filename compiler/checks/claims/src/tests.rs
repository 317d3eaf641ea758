//! Claims as text, with their forms and residuals.

use evc_base::SourceMap;
use evc_hir::Selection;
use evc_reference::Reference;
use evc_runtime::{Loc, Value};
use evc_sema::{Includes, Library, Others};
use expect_test::expect;

use crate::{Automaton, Form, Reading, Samples, Seen, Truth};

mod show;

/// A specification that must be free of errors.
fn reference(text: &str) -> Reference {
    let mut sources = SourceMap::new();
    let file = sources.add("test.evml", text);
    let (program, mut findings) = evc_syntax::parse(file, text);
    let library = evc_stdlib::LIBRARY.iter().map(|(name, text)| {
        let file = sources.add_library(*name, *text);
        evc_syntax::parse(file, text).0
    });
    let library: Vec<_> = library.collect();
    let library = Library { files: &library, ..Library::default() };
    let others = Others { library, includes: &Includes::default() };
    let (hir, found) = evc_sema::analyse_with(&program, others);
    findings.extend(found);
    assert!(findings.is_empty(), "{findings:#?}");
    Reference::new(&hir, &sources, &[]).unwrap().at(["a", "b"].map(Loc::new))
}

/// The automaton of the violation of a proposition about `send` and `deliver`.
fn automaton(definitions: &str) -> Automaton {
    let messages = "specification posts input send : Int internal deliver : Int";
    let reference = reference(&format!("{messages} {definitions} main Null"));
    Automaton::of_violation(&reference, reference.claim("claim").unwrap()).unwrap()
}

fn form(proposition: &str) -> Form {
    automaton(&format!("let claim = {proposition} ;;")).form
}

/// The residuals of a proposition about one class after each of its values, and whether they are
/// violations then.
fn residuals(proposition: &str, values: &[i64]) -> String {
    let mut automaton = automaton(&format!("let claim = {proposition} ;;"));
    let mut states = automaton.initial_states();
    let mut text = String::new();
    for value in values {
        let seen =
            Seen { loc: Loc::new("a"), values: vec![vec![Value::Int(*value)]], outputs: vec![] };
        if let Some(letter) = automaton.letter_of_step(&seen).unwrap() {
            states = states
                .iter()
                .flat_map(|state| automaton.successors(*state, letter).to_vec())
                .collect();
        }
        states.sort_unstable();
        states.dedup();
        text += &format!("after {value}:\n");
        for state in &states {
            let is_violated = automaton.is_true_now(*state, &mut Samples::new()) == Truth::True;
            let mark = if is_violated { " (violation)" } else { "" };
            text += &format!("  {}{mark}\n", automaton.formulas.show(*state));
        }
    }
    text
}

#[test]
fn only_complete_runs_violate_what_later_events_can_fulfil() {
    let each = |rest: &str| {
        form(&format!(
            r"forall e : Event. forall n : Int. send'base observes n @ e =>
              exists d : Event. deliver'base observes n @ d {rest}"
        ))
    };
    assert!(!each(r"/\ d before e").is_liveness);
    assert!(!each(r"/\ (d l-before e \/ d = e)").is_liveness);
    assert!(each(r"/\ e before d").is_liveness);
    assert!(each("").is_liveness);
    assert!(form("exists e : Event. send'base observes 1 @ e").is_liveness);
    assert!(!form("not (exists e : Event. send'base observes 1 @ e)").is_liveness);
    assert!(!form(r"1 = 1 \/ 1 = 2").is_liveness);
}

#[test]
fn the_order_of_a_run_stands_for_causes_only_around_one_event() {
    let reading = |body: &str| form(&format!("forall e : Event. {body}")).reading;
    assert_eq!(reading("forall d : Event. not (d before e)"), Reading::Complete);
    assert_eq!(reading("exists d : Event. d before e"), Reading::Causes);
    assert_eq!(reading("exists d : Event. e before d"), Reading::Effects);
    assert_eq!(reading(r"exists d : Event. d before e \/ e before d"), Reading::Incomplete);
}

#[test]
fn predicates_with_parameters_are_seen_through() {
    let automaton = automaton(
        r"let sent n e = exists d : Event. (d before e) /\ send'base observes n @ d ;;
        let claim = forall e : Event. forall n : Int.
          deliver'base observes n @ e => (if n > 0 then sent n e else sent 0 e) ;;",
    );
    assert_eq!(automaton.observed.len(), 2);
    expect![[r#"
        ∃e0. ∃v2. (C0(v2, e0) ∧ ((f() ∧ ∀e3. (¬e3<e0 ∨ ¬C1(v2, e3))) ∨
          (¬f() ∧ ∀e5. (¬e5<e0 ∨ ¬C1(0, e5)))))"#]]
    .assert_eq(&automaton.formulas.show(automaton.formula).replace("∨ (¬f", "∨\n  (¬f"));
}

#[test]
fn each_event_that_may_be_the_first_of_a_pair_leaves_a_residual() {
    let rising = r"forall d e : Event. forall m n : Int.
        send'base observes m @ d /\ send'base observes n @ e /\ d before e => m < n";
    expect![[r#"
        after 1:
          ∃e0. ∃e2. (e0<e2 ∧ ∃v4. (C0(v4, e0) ∧ ∃v5. (C0(v5, e2) ∧ ¬f())))
          ∃e2. ∃v5. (C0(v5, e2) ∧ ¬f(1))
        after 3:
          ∃e0. ∃e2. (e0<e2 ∧ ∃v4. (C0(v4, e0) ∧ ∃v5. (C0(v5, e2) ∧ ¬f())))
          ∃e2. ∃v5. (C0(v5, e2) ∧ ¬f(1))
          ∃e2. ∃v5. (C0(v5, e2) ∧ ¬f(3))
        after 2:
          true (violation)
          ∃e0. ∃e2. (e0<e2 ∧ ∃v4. (C0(v4, e0) ∧ ∃v5. (C0(v5, e2) ∧ ¬f())))
          ∃e2. ∃v5. (C0(v5, e2) ∧ ¬f(1))
          ∃e2. ∃v5. (C0(v5, e2) ∧ ¬f(2))
    "#]]
    .assert_eq(&residuals(rising, &[1, 3, 2]));
}

#[test]
fn a_value_that_is_chosen_first_is_ruled_out_by_events() {
    let one_value = r"exists v : Int. forall e : Event. forall n : Int.
        send'base observes n @ e => n = v";
    expect![[r#"
        after 1:
          ∃e1. ∃v3≠1. C0(v3, e1)
        after 1:
          ∃e1. ∃v3≠1. C0(v3, e1)
        after 2:
          true (violation)
    "#]]
    .assert_eq(&residuals(one_value, &[1, 1, 2]));
}

#[test]
fn a_claim_reads_only_the_fields_that_make_a_difference() {
    let read = |proposition: &str| {
        let automaton = automaton(&format!(
            r"type R = {{a : Int; b : Int}}
            class C = (\slf. \n. {{{{a := n; b := n}}}}) o send'base ;;
            let claim = {proposition} ;;"
        ));
        automaton.observed[0].selection.clone()
    };
    let only_a = Selection::Fields(vec![Selection::Whole, Selection::Nothing]);
    assert_eq!(read("forall e : Event. forall r : R. C observes r @ e => r.a > 0"), only_a);
    assert_eq!(read(r"exists r : R. exists e : Event. C observes r @ e /\ r.a > 0"), only_a);
    for whole in [
        "forall e : Event. forall r : R. C observes r @ e => r.a > r.b",
        r"forall d e : Event. forall r : R. C observes r @ d /\ C observes r @ e => r.a > 0",
        "exists r : R. forall e : Event. C observes r @ e",
        "forall r : R. exists e : Event. C observes r @ e",
        "forall e : Event. exists n : Int. C observes {a := n; b := n} @ e",
    ] {
        assert_eq!(read(whole), Selection::Whole, "{whole}");
    }
}
