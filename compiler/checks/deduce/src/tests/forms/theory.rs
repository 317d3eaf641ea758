//! The side conditions of the theory, and the forms that both provers have.

use evc_solver::Assumption;

use super::{Texts, counter, functions, proved_counter, signing};
use crate::tests::kit::{deduced, solver};

/// A process that sends nothing, with a claim about its state.
fn silent() -> Texts {
    let spec = "specification silent
        input go : Unit
        process Count = \\slf. 0
          on go slf () n = n + 1 ;;
        let natural = forall e : Event. forall n : Int. Count'state observes n @ e => n >= 0 ;;
        guarantee natural
        main Count";
    let proof = "let state = forall a : Loc. value-at Count'state a >= 0 ;;
        let seen = forall a : Loc. forall n : Int. was-observed Count'state a n => n >= 0 ;;
        guarantee state seen";
    Texts::new(spec, proof)
}

#[test]
fn a_process_that_sends_nothing_can_be_observed() {
    silent().gives("proved");
    silent().with("a n => n >= 0", "a n => n > 0").gives("seen fails");
}

#[test]
fn only_lemmas_read_states_with_a_word() {
    for code in [
        "process Watch = \\slf. 0 on go slf () s = peek slf ;;",
        "process Watch = peek on go slf () s = s ;;",
        "class Watch = (\\slf. \\(). {peek slf}) o go'base ;;",
        "let it = forall a : Loc. invariants a 0 => ensures (peek a) (invariants a) ;;
         guarantee it",
    ] {
        silent()
            .and("let peek (a : Loc) = value-at Count'state a ;;")
            .and(code)
            .gives("at `value-at`: only a lemma can use this word");
    }
}

#[test]
fn a_state_without_a_lemma_gets_one_input() {
    let machine = "Memory (\\slf. 0, \\slf. \\n. \\s. n, Offers)";
    let offering = |offers: &str| {
        proved_counter().and(&format!("class Offers = {offers} ;; class Choice = {machine} ;;"))
    };
    let composed = |bag: &str| offering(&format!("(\\slf. \\n. {bag}) o go'base"));
    composed("if n > 0 & n < 5 then {n} else {0}").gives("proved");
    composed("{n; 0}").gives(&format!(
        "at `{machine}`: for a step that handles `go`, the solver cannot show that this"
    ));
    composed("{k | k in from-upto 0 n}").gives(&format!("at `{machine}`: one event may give"));
    offering("Prior(go'base)").gives("at `Prior(go'base)`: path-by-path proofs support only");
}

#[test]
fn a_state_takes_each_of_its_exclusive_inputs() {
    let right = proved_counter().and(
        "class Sizes = (\\slf. \\n. if n > 0 then {n} else {0 - n}) o go'base ;;
         class Size = Memory (\\slf. 0, \\slf. \\n. \\s. n, Sizes) ;;
         let size = forall a : Loc. value-at Size a >= 0 ;;
         guarantee size",
    );
    right.gives("proved");
    right.with("then {n}", "then {n - 2}").gives("size fails for a step that handles `go`");
    right.with("{0 - n}", "{n}").gives("size fails for a step that handles `go`");
}

/// Texts in which a process of the proof stores a signed value. `s` is its state, an option.
fn storing(definitions: &str, value: &str) -> Texts {
    signing().and(&format!(
        "{definitions}
         process Watch = \\slf. (inr () : Int Signed + Unit)
           on go slf n s = {value} ;;"
    ))
}

#[test]
fn ghost_state_forges_no_signature() {
    let ghost = "let receipt (a : Loc) : Int Signed = ghost unset ;;
        let receipts = forall a : Loc. using (receipt a) ;; guarantee receipts";
    let hidden = format!("{ghost} let get (a : Loc) = receipt a ;; let it = definition get ;;");
    let recursive = "parameter key : Int Signed
        letrec get (n : Int) = if n > 0 then get 0 else key ;;";
    for (definitions, value) in
        [(ghost, "(receipt slf)"), (&hidden, "(get slf)"), (recursive, "(get n)"), ("", "unset")]
    {
        storing(definitions, &format!("inl {value}")).gives(&format!(
            "at `{value}`: for a step that handles `go`, the solver cannot show that this value"
        ));
    }
    storing(ghost, "if lies slf then inl (receipt slf) else s").gives("proved");
}

#[test]
fn a_fault_forges_no_signature() {
    let get = "let get (s : Int Signed + Unit) = outl s ;;";
    for (definitions, value) in [
        ("", "(hd [m | m in s])"),
        (&format!("{get} let it = definition get ;;"), "(get s)"),
        ("letrec spin (n : Int) : Int Signed = spin n ;;", "(spin n)"),
    ] {
        let texts = storing(definitions, &format!("inl {value}"));
        texts.gives(&format!(
            "at `{value}`: for a step that handles `go`, the solver cannot show that this call"
        ));
        texts.and("let liar = exists a : Loc. assert (lies a) ;; assume liar").gives("proved");
    }
    storing(get, "if isl s then inl (get s) else s").gives("proved");
    storing("", "fault \"its default has no signature\"").gives("proved");
}

#[test]
fn a_first_state_and_an_action_forge_no_signature() {
    storing("", "s").with("(inr () : Int Signed + Unit)", "sign slf 0").gives(
        "at `\\slf. sign slf 0`: in the initial state, the solver cannot show that this value",
    );
    let offer = "(\\slf. \\s. {sign slf s}) o Last";
    let action = format!(
        "class Last = Memory (\\slf. 0, \\slf. \\n. \\s. n, go'base) ;;
         enable act from {offer} ;; class Order"
    );
    signing()
        .with("input go", "action act : Int Signed input go")
        .with("class Order", &action)
        .gives(&format!(
            "at `{offer}`: for a step that handles `act`, the solver cannot show that this value"
        ));
}

#[test]
fn a_signature_is_recorded_if_it_is_sent_from_a_set() {
    let right =
        signing().with("(sign slf n) | n > 0", "m | n > 0, m in {| sign slf n; sign slf 1 |}");
    right.gives("proved");
    right.with("sign slf 1", "sign slf 0").gives("signed fails for a step that handles `go`");
}

/// The solver compares these values field by field, so no term of the message shows a `sign`.
#[test]
fn a_signature_is_dropped_only_with_a_proof() {
    signing()
        .with("Int Signed", "(Int * Int Set) Signed")
        .with("content m", "fst (content m)")
        .with("(sign slf n) |", "m | m in {| sign slf (n, {| |}); sign slf (0, {| |}) |},")
        .gives(
            "at `Order`: for a step that handles `go`, the solver cannot show that the step drops",
        );
}

#[test]
fn an_assumption_may_exclude_all_liars() {
    signing().with("assert (!(lies boss))", "forall a : Loc. assert (!(lies a))").gives("proved");
}

#[test]
fn outputs_reach_a_client_that_signs() {
    let right = signing().with("internal order", "output order");
    right.gives("proved");
    right.with("signer m = boss", "signer m = slf").gives(
        "obeyed fails for the values that `Obeyed` produces when a signing client receives `order`",
    );
}

#[test]
fn signatures_and_digests_have_their_assumptions() {
    let Some(solver) = &mut solver() else { return };
    let plain = deduced(&signing().analysed(), &[], solver).unwrap();
    assert!(plain.findings.assumed.iter().any(|it| matches!(it, Assumption::InternalToNodes)));
    assert!(!plain.has_digests);
    let hashing = signing().with("| n > 0", "| digest n = digest 1");
    assert!(deduced(&hashing.analysed(), &[], solver).unwrap().has_digests);
}

#[test]
fn a_contradiction_needs_no_trigger() {
    let texts = proved_counter().and(
        "parameter uid : Loc -> Int
         let differ (u : Unit) = forall a b : Loc. uid a <> uid b ;;
         let distinct = differ () ;;
         assume distinct",
    );
    texts.gives("positive is Vacuous");
    texts.and("let hidden = definition differ ;;").gives("positive is Vacuous");
    texts.with("uid a <>", "a <> b => uid a <>").gives("proved");
}

fn placed() -> Texts {
    let spec = "specification placed
        parameter boss : Loc
        parameter others : Loc Bag
        input go : Unit
        internal note : Loc
        internal idle : Loc
        process Tell = \\slf. false
          on go slf () s = (true, {note'send boss slf}) ;;
        class Idle = (\\slf. \\(). {idle'send boss slf}) o go'base ;;
        main Tell @ {boss} || Idle @ others";
    let proof = "let tracked = forall a : Loc. using (value-at Tell'state a) ;;
        let sender = forall a : Loc. was-sent note'base boss a => a = boss ;;
        guarantee tracked sender";
    Texts::new(spec, proof)
}

#[test]
fn main_sends_only_at_its_locations() {
    let right = placed();
    right.gives("proved");
    right.with("tracked sender", "sender").gives("proved");
    right.with("a = boss", "a <> boss").gives("sender fails for a step that handles `go`");
    right.with(" @ {boss}", "").gives("sender fails for a step that handles `go`");
    right.with("Idle @", "Tell @").gives("sender fails for a step that handles `go`");
    right.with("idle'send", "note'send").gives("sender fails for a step that handles `go`");
}

#[test]
fn a_proof_may_ignore_the_locations_of_main() {
    let both = placed().with(
        "using (value-at Tell'state a)",
        "value-at Tell'state a => assert (was-sent note'base boss a)",
    );
    both.with("tracked sender", "tracked").gives("proved");
    both.gives("tracked fails for a step that handles `go`");
}

#[test]
fn an_invariant_on_one_node_follows_from_the_lemmas() {
    let claiming = |claim: &str| proved_counter().with("main P", &format!("{claim} ;; main P"));
    claiming("invariant it on s in P'state == s > ~1").gives("proved");
    claiming("invariant it on s in P'memory == s > 0").gives("it fails from the available lemmas");
    claiming("invariant it on n in note'base == n > 0").gives("proved");
    claiming("invariant it on n in note'base == n > 1").gives("it fails from the available lemmas");
    claiming("invariant it on n in go'base == n > 0").gives("at `it`: no lemma says");
    claiming("invariant it on a and b in P'state == a = b")
        .gives("at `it`: path-by-path proofs support a property only if");
}

#[test]
fn an_invariant_on_one_node_is_a_lemma() {
    let right = counter().and(
        "invariant natural on s in P'state == s >= 0 ;;
         invariant seen on n in note'base == n > 0 ;;
         let sent = forall a : Loc. forall n : Int. was-sent note'base a n => n > 0 ;;
         guarantee sent",
    );
    right.gives("proved");
    right.with("s >= 0", "s = 0").gives("natural fails for a step that handles `go`");
}

/// The handler repairs the state at a restart, but the memory shows the state before that.
#[test]
fn an_invariant_of_a_memory_holds_after_a_reset() {
    let right = functions(
        "input go : Int
         input restarted, ``evc restarted`` : Unit
         type Store = {kept : Int; lost : Int}
         process P = \\slf. {kept := 0; lost := 0}
           on go slf n s = {kept := n; lost := n}
           on restarted slf () s = {s with lost := s.kept} ;;
         volatile P.lost ;;
         invariant whole on s in P'state == s.kept = s.lost ;;",
        "invariant same on it in P'state == it.kept = it.lost ;;",
    );
    right.gives("proved");
    right.with("s in P'state", "s in P'memory").gives("whole fails from the available lemmas");
}
