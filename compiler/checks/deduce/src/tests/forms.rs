//! Each word of proof files: right proofs, wrong ones, and refusals.

mod theory;

use evc_base::Span;
use evc_driver::Analysis;
use evc_solver::{Assumption, Judgement, ProveError, Verdict};

use super::kit::{analysed, deduced, solver};

/// A specification with its proof.
#[derive(Clone)]
struct Texts {
    spec: String,
    proof: String,
}

impl Texts {
    fn new(spec: &str, proof: &str) -> Self {
        Self { spec: spec.to_owned(), proof: proof.to_owned() }
    }

    /// The texts with a replacement in both.
    #[track_caller]
    fn with(&self, old: &str, new: &str) -> Self {
        assert!(self.spec.contains(old) || self.proof.contains(old), "no text has `{old}`");
        Self::new(&self.spec.replace(old, new), &self.proof.replace(old, new))
    }

    /// The texts with more at the end of the proof.
    fn and(&self, more: &str) -> Self {
        Self::new(&self.spec, &format!("{}\n{more}", self.proof))
    }

    fn analysed(&self) -> Analysis {
        analysed(&[("main.evml", &self.spec)], &self.proof)
    }

    #[track_caller]
    fn gives(&self, expected: &str) {
        check(&self.analysed(), &[], expected);
    }
}

/// Checks the beginning of the first verdict that is not `proved`.
#[track_caller]
fn check(analysis: &Analysis, selected: &[&str], expected: &str) {
    let Some(solver) = &mut solver() else { return };
    let selected: Vec<String> = selected.iter().map(|name| (*name).to_owned()).collect();
    let refused = |span: Span, reason: &str| {
        let reason = reason.trim_start_matches("a proof cannot use this: ");
        format!("at `{}`: {reason}", analysis.sources.text(span))
    };
    let found = match deduced(analysis, &selected, solver) {
        Err(ProveError::NotLowered(errors)) => refused(errors[0].primary.span, &errors[0].message),
        Err(error) => format!("{error:?}"),
        Ok(deduction) => {
            let judgements = &deduction.findings.judgements;
            assert!(!judgements.is_empty(), "the texts claim nothing");
            match judgements.iter().find(|it| !matches!(it.verdict, Verdict::Proved)) {
                None => "proved".to_owned(),
                Some(Judgement { verdict: Verdict::NotProved(_), name, .. }) => {
                    format!("{name} fails {}", deduction.failures[0].place)
                }
                Some(Judgement { verdict: Verdict::NotEvaluated(it), .. }) => {
                    refused(it.span, &it.reason)
                }
                Some(Judgement { verdict, name, .. }) => format!("{name} is {verdict:?}"),
            }
        }
    };
    assert!(found.starts_with(expected), "expected: {expected}\n   found: {found}");
}

/// A process that sends ever greater numbers, without a proof.
fn counter() -> Texts {
    let spec = "specification counter
        parameter hub : Loc
        input go : Int
        internal note : Int
        let gain (n : Int) = if n > 0 then n else 1 ;;
        let bump (n : Int) (s : Int) = (s + n, {note'send hub (s + n)}) ;;
        process P = \\slf. 0
          on go slf n s = bump (gain n) s ;;
        let positive : Prop = forall e : Event. forall n : Int. note'base observes n @ e => n > 0 ;;
        guarantee positive
        main P";
    Texts::new(spec, "")
}

/// The counter with a proof that uses only `was-sent`, `was-observed` and `value-at`.
fn proved_counter() -> Texts {
    counter().and(
        "let natural = forall a : Loc. value-at P'state a >= 0 ;;
         let sent = forall a : Loc. forall n : Int. was-sent note'base a n => n > 0 ;;
         let seen = forall a : Loc. forall n : Int. was-observed note'base a n => n > 0 ;;
         guarantee natural sent seen",
    )
}

/// A specification that has only some definitions.
fn functions(definitions: &str, proof: &str) -> Texts {
    Texts::new(&format!("specification functions\n{definitions}\nmain Null"), proof)
}

#[test]
fn invariants_hold_at_the_start_and_after_each_step() {
    let right = proved_counter();
    right.gives("proved");
    right.with("\\slf. 0", "\\slf. ~1").gives("natural fails in the initial state");
    right.with("else 1", "else 0").gives("sent fails for a step that handles `go`");
    right.with("e => n > 0", "e => n > 1").gives("positive fails from the available lemmas");
    right
        .with("value-at P'state a >= 0", "forall b : Loc. value-at P'state a >= value-at P'state b")
        .gives("at `natural`: a lemma can read the state of only one node");
}

#[test]
fn each_way_to_send_is_recorded() {
    let right = proved_counter().with("parameter hub", "import bag-append\nparameter hub");
    for sent in [
        "{note''send 5 hub 0}",
        "note'broadcast {hub} 0",
        "(if n > 3 then \\k. {note'send hub k} else \\k. {}) 0",
        "{(if n > 3 then note'send hub 1 else note'send hub 0)}",
        "bag-append {} {sent | sent in {note'send hub 0}}",
    ] {
        right
            .with("{note'send hub (s + n)}", sent)
            .gives("sent fails for a step that handles `go`");
    }
    right
        .with("main P", "main P || Output (\\slf. {note'send hub 0})")
        .gives("sent fails for a step that handles the boot message");
}

#[test]
fn an_action_has_the_values_that_enable_it() {
    let right = proved_counter().with("input go", "action go").with("(gain n)", "n").with(
        "let positive",
        "enable go within 5 from (\\slf. \\s. {s + 1}) o P'memory ;; let positive",
    );
    right.gives("proved");
    right.with("{s + 1}", "{s + 1; s}").gives("sent fails for a step that handles `go`");
}

#[test]
fn each_copy_of_an_included_text_has_its_own_state() {
    let inner = counter().spec;
    let outer = "specification outer
        parameter one : Loc
        include counter as left where hub = one
        include counter as right where hub = one
        main left_main || right_main";
    let check = |inner: &str, expected| {
        let lemmas = proved_counter().proof;
        let files = [("main.evml", outer), ("counter.evml", inner), ("counter.proof", &lemmas)];
        check(&analysed(&files, "include counter"), &[], expected);
    };
    check(&inner, "proved");
    check(&inner.replace("else 1", "else 0"), "sent fails for a step that handles `go`");
}

#[test]
fn hooks_write_ghost_state() {
    let right = proved_counter().and(
        "let made (a : Loc) (n : Int) = ghost false ;;
         let last (a : Loc) : Int = ghost 0 ;;
         let making = forall slf : Loc. forall n s : Int.
           writes (bump n s) (made slf (s + n) /\\ last slf = s + n) ;;
         let below = forall a : Loc. forall n : Int. made a n => n <= value-at P'state a ;;
         let latest = forall a : Loc. last a = value-at P'state a ;;
         guarantee below latest",
    );
    right.gives("proved");
    right.with("ghost false", "ghost (n = 1)").gives("below fails in the initial state");
    right.with("ghost 0", "ghost unset").gives("latest fails in the initial state");
    right
        .with("last slf = s + n", "last slf = s")
        .gives("latest fails for a step that handles `go`");
    right
        .with("made slf (s + n)", "made slf (s + n) /\\ (forall a : Loc. made a (s + n))")
        .gives("below fails for a step that handles `go`, for another node");
    right.with("made slf (s + n)", "s > 0").gives("at `s > 0`: expected a ghost relation");
    right.with("(bump n s) (", "(bump n n) (").gives("at `(bump n n)`: expected the variables");
    right.with("ghost 0", "ghost (if made a 1 then 1 else 0)").gives("at `(if made a 1");
}

#[test]
fn a_hook_on_a_message_may_have_hints() {
    let right = proved_counter().and(
        "let told (n : Int) = ghost false ;;
         let telling = forall to : Loc. forall n : Int.
           writes (note'send to n) (have (n > 0) (told n)) ;;
         let all_told = forall a : Loc. forall n : Int. was-sent note'base a n => told n ;;
         guarantee all_told",
    );
    right.gives("proved");
    right.with("have (n > 0)", "have (n > 1)").gives("telling fails for a step that handles `go`");
    let many = right
        .with("parameter hub", "parameter all : Loc Bag\nparameter hub")
        .with("{note'send hub", "{note'send a")
        .with("(s + n)})", "(s + n) | a in all})");
    many.gives("proved");
    many.with("have (n > 0)", "have (n > 1)").gives("telling fails for a step that handles `go`");
}

#[test]
fn a_theorem_has_only_its_premises() {
    let right = proved_counter().and(
        "let weaker = follows [sent]
           (forall a : Loc. forall n : Int. was-sent note'base a n => have (n > 0) (n >= 0)) ;;
         guarantee weaker",
    );
    right.gives("proved");
    right.with("[sent]", "[]").gives("weaker fails from the available lemmas");
    right.with("(n > 0) (n >= 0)", "(n > 1) (n >= 0)").gives("weaker fails");
    right.with("(n > 0) (n >= 0)", "(n > 0) (n > 1)").gives("weaker fails");
    right.with("natural sent seen", "natural seen").gives("at `sent`: expected an earlier lemma");
}

#[test]
fn a_theorem_does_not_help_its_own_premise() {
    let circle = "let wrong = forall a : Loc. value-at P'state a > 0 ;;
        let again = follows [wrong] (forall a : Loc. value-at P'state a >= 1) ;;
        guarantee wrong again";
    counter().and(circle).gives("wrong fails in the initial state");
    let through_a_contract = "import assert
        parameter k : Int
        let wrong = assert (k > 0) ;;
        let same = follows [wrong] (forall n : Int. ensures (gain n) (\\_. assert (k > 0))) ;;
        guarantee wrong same";
    counter().and(through_a_contract).gives("wrong fails in the initial state");
}

#[test]
fn a_hint_is_no_premise() {
    let hinted =
        |lemma: &str| functions("", &format!("let it = follows [] ({lemma}) ;; guarantee it"));
    hinted("forall n : Int. have (n > 0) (n > 1) => n > 0").gives("proved");
    hinted("forall n : Int. have (n > 0) (n = n) => n > 0").gives("it fails");
    hinted("forall n : Int. using n => n < n").gives("it fails");
    hinted("forall n : Int. induction [n] (n > 0) => n > 1").gives("it fails");
}

#[test]
fn an_induction_descends_through_natural_numbers() {
    let right = functions(
        "parameter f : Int -> Int",
        "let rises = forall n : Int.
           using (`step`, n) /\\ ~9 < n /\\ n < 99 /\\ n > 0 => f n > f (n - 1) ;;
         assume rises
         let above = follows []
           (forall n : Int.
              induction [n] (n < 99 /\\ f n < f 0 + n => have (using (`step`, n)) (n < 0))) ;;
         guarantee above",
    );
    right.gives("proved");
    right.with("f 0 + n", "f 0 + n + 1").gives("above fails");
    right.with("[n]", "[0]").gives("above fails");
    right.with(" /\\ n > 0", "").with("(n < 0)", "(n < n)").gives("above fails");
    right.with("[n]", "[n | n > 0]").gives("at `induction");
}

#[test]
fn a_hidden_function_is_known_by_its_definition() {
    let right = functions(
        "let double (n : Int) = n + n ;;",
        "let defined = definition double ;;
         let even = follows [defined] (forall n : Int. double n <> 1) ;;
         guarantee even",
    );
    right.gives("proved");
    right.with("[defined]", "[]").gives("even fails");
    right.with("<> 1", "<> 2").gives("even fails");
    right
        .with("let double (n : Int) = n + n", "letrec double (n : Int) = double n + 1")
        .gives("at `double`: `definition` does not support a recursive function");
}

#[test]
fn a_contract_is_proved_of_the_body() {
    let right = functions(
        "letrec up (n : Int) = if n > 9 then n else up (n + 1) ;;",
        "let rises = forall n : Int. n > 0 => ensures (up n) (\\it. it >= n /\\ using it) ;;
         let used = follows [] (forall n : Int. up n < n => n <= 0) ;;
         guarantee rises used",
    );
    right.gives("proved");
    right.with("n + 1", "n - 1").gives("rises fails in the function `up`, at its end");
    right.with("n <= 0", "n < 0").gives("used fails");
    right
        .with("if n > 9 then n else up (n + 1)", "up n + 0")
        .with("it >= n", "it > it")
        .gives("rises fails in the function `up`, for a call that never returns");
    right.with("it >= n", "it >= up n").gives("at `rises`: the contract of a recursive function");
    right
        .with("n > 0 =>", "marked n =>")
        .with("let rises", "let marked (n : Int) = ghost false ;; let rises")
        .gives("at `rises`: a contract without `invariants` cannot use ghost state");
}

/// The counter, whose `bump` is a cut.
fn cut_counter() -> Texts {
    proved_counter().and(
        "let keeps slf (s : Int, _ : Interface Bag) = invariants slf s ;;
         let bump_keeps = forall slf : Loc. forall n s : Int.
           invariants slf s /\\ n > 0 => ensures (bump n s) (keeps slf) ;;
         guarantee bump_keeps",
    )
}

#[test]
fn all_invariants_hold_before_and_after_a_cut() {
    let right = cut_counter();
    right.gives("proved");
    right
        .with("(gain n) s", "n s")
        .gives("bump_keeps fails for a step that handles `go`, before the call of `bump`");
    right
        .with("(gain n) s", "1 (s - 1)")
        .gives("natural fails for a step that handles `go`, before the call");
    right.with("/\\ n > 0 =>", "=>").gives("natural fails in the function `bump`, at its end");
    right
        .with("(keeps slf)", "(keeps hub)")
        .gives("bump_keeps fails in the function `bump`, at its end");
    right.with("invariants slf s /\\ ", "").gives("at `n > 0`: expected `invariants` once");
    right
        .and("let odd = forall a : Loc. invariants a 0 ;; guarantee odd")
        .gives("at `odd`: `invariants` stands only in a contract");
}

/// A cut for `P` hides one for `Q`, with a state that `Q` never has.
fn two_processes() -> Texts {
    let spec = "specification two
        import from-upto list_accum
        input go : Int
        internal note : Unit
        let tell (slf : Loc) (q : Bool) = (q, {note'send slf ()}) ;;
        let work (slf : Loc) (n : Int) (s : Int) = (s, snd (tell slf true)) ;;
        process P = \\slf. 0
          on go slf n s = work slf n s ;;
        process Q = \\slf. false
          on go slf n q = q ;;
        main Q || P";
    let proof = "import assert
        let zero = forall a : Loc. value-at P'state a = 0 ;;
        let wrong = forall a : Loc. was-sent note'base a () => assert (value-at Q'state a) ;;
        let telling = forall slf : Loc. forall q : Bool.
          invariants slf q /\\ assert q => ensures (tell slf q) (\\(q, _). invariants slf q) ;;
        let working = forall slf : Loc. forall n s : Int.
          invariants slf s => ensures (work slf n s) (\\(s, _). invariants slf s) ;;
        guarantee zero wrong telling working";
    Texts::new(spec, proof)
}

#[test]
fn a_cut_changes_the_state_of_only_one_process() {
    two_processes().gives("wrong fails in the function `work`, at its end");
}

#[test]
fn a_loop_changes_the_state_of_only_one_process() {
    two_processes()
        .with(
            "(s, snd (tell slf true))",
            "list_accum (\\(s, _). \\_. (s + 0 * n, snd (tell slf true))) (s, {}) (from-upto 0 n)",
        )
        .with(
            "invariants slf s => ensures (work slf n s) (\\(s, _). invariants slf s)",
            "loop (work slf n s)
               (\\(s : Int, _ : Interface Bag). \\(_ : Int List). invariants slf s)",
        )
        .gives("wrong fails for a step that handles `go`, in the loop of `work`");
}

fn summing() -> Texts {
    functions(
        "import assert from-upto length list_accum
         let total (xs : Int List) =
           list_accum (\\sum. \\x. sum + (if x > 0 then x else 1)) 0 xs ;;",
        "let sums = forall xs : Int List.
           loop (total xs) (\\sum. \\(done : Int List). assert (sum >= length done)) ;;
         let large = forall xs : Int List. ensures (total xs) (\\sum. assert (sum >= length xs)) ;;
         guarantee sums large",
    )
}

#[test]
fn a_loop_keeps_its_invariant() {
    let right = summing();
    right.gives("proved");
    right.with(") 0 xs", ") (~1) xs").gives("sums fails in the function `total`, before the loop");
    right.with("else 1", "else 0").gives("sums fails in the function `total`, in the loop");
    right
        .with(">= length xs", "> length xs")
        .gives("large fails in the function `total`, at its end");
    right
        .with("loop (total", "length xs > 0 => loop (total")
        .gives("at `length xs > 0`: a loop has no");
    right.with("sums large", "sums").gives("at `sums`: this `loop` invariant is never used");
}

#[test]
fn a_loop_may_have_no_elements() {
    let nothing = "[x | x in list_accum (\\all. \\x. x . all) [] xs, false]";
    summing().with(") 0 xs", &format!(") 0 {nothing}")).with("length xs", "0").gives("proved");
}

#[test]
fn a_loop_with_invariants_needs_a_caller_with_them() {
    proved_counter()
        .with("parameter hub", "import assert from-upto list_accum\nparameter hub")
        .with("if n > 0 then n else 1", "list_accum (\\sum. \\x. sum + sum) 1 (from-upto 0 n)")
        .and(
            "let gains = forall n : Int. ensures (gain n) (\\it. assert (it > 0)) ;;
             let doubles = forall slf : Loc. forall n : Int.
               loop (gain n) (\\(sum : Int). \\(_ : Int List). invariants slf sum) ;;
             guarantee gains doubles",
        )
        .gives(
            "at `list_accum (\\sum. \\x. sum + sum) 1 (from-upto 0 n)`: the invariant of this loop",
        );
}

/// The first message of the fold has 0, and the others have 1.
#[test]
fn a_fold_may_read_the_messages_so_far() {
    let spec = "specification reading
        import bag-append list_accum
        input go : Int List
        internal note : Int
        let number (sent : Interface Bag) = if (exists it in sent : true) then 1 else 0 ;;
        let tell slf (s : Bool, sent) (_ : Int) =
          (s, bag-append sent {note'send slf (number sent)}) ;;
        process P = \\slf. false
          on go slf xs s = if s then (s, {}) else list_accum (tell slf) (true, {}) xs ;;
        main P";
    let proof = "import assert
        let once = forall a : Loc. forall n : Int.
          was-sent note'base a n => assert (value-at P'state a) ;;
        let same = forall a : Loc. forall n k : Int.
          was-sent note'base a n /\\ was-sent note'base a k => n = k ;;
        guarantee once same";
    let texts = Texts::new(spec, proof);
    texts.with("(number sent)", "7").gives("proved");
    texts.gives("same fails for a step that handles `go`");
}

fn signing() -> Texts {
    let spec = "specification signing
        import content sign signer
        import type Signed
        parameter boss : Loc
        input go : Int
        internal order : Int Signed
        class Order = (\\slf. \\n. {order'send boss (sign slf n) | n > 0}) o go'base ;;
        class Obeyed = (\\slf. \\m. {content m | signer m = boss}) o order'base ;;
        let positive : Prop = forall e : Event. forall n : Int. Obeyed observes n @ e => n > 0 ;;
        guarantee positive
        main Order";
    let proof = "import assert
        let honest = assert (!(lies boss)) ;;
        assume honest
        let signed = forall m : Int Signed. was-signed m => content m > 0 ;;
        let obeyed = forall a : Loc. forall n : Int. was-observed Obeyed a n => n > 0 ;;
        guarantee signed obeyed";
    Texts::new(spec, proof)
}

#[test]
fn liars_forge_no_signature() {
    let right = signing();
    right.gives("proved");
    right
        .with("assume honest", "")
        .gives("obeyed fails for the values that `Obeyed` produces when a node handles `order`");
    right.with(" | signer m = boss", "").gives("obeyed fails");
    right.with("| n > 0", "| n >= 0").gives("signed fails for a step that handles `go`");
    right.with("was-signed m", "was-sent order'base boss m").gives("obeyed fails");
    right.with("was-signed m", "was-signed (content m)").gives("at `was-signed (content m)`");
    right
        .with("(sign slf n)", "(forged n)")
        .with("input go", "parameter forged : Int -> Int Signed\ninput go")
        .gives("at `(forged n)`: a parameter cannot contain signed values");
}

#[test]
fn all_locations_may_lie() {
    functions("", "import assert let some = exists a : Loc. assert (!(lies a)) ;; guarantee some")
        .gives("some fails in the initial state");
}

/// `Keeper` would fault anywhere but at `boss`. It does not run there, so `Count` reaches 2.
#[test]
fn a_process_that_does_not_run_stops_no_other_one() {
    let spec = "specification elsewhere
        import sign
        import type Signed
        parameter boss : Loc
        parameter clerk : Loc
        input go : Unit
        process Keeper = \\slf. (inr () : Int Signed + Unit)
          on go slf () s = if slf = clerk then inl (sign boss 1) else s ;;
        process Count = \\slf. 0
          on go slf () n = if slf = clerk then n + 1 else n ;;
        main Keeper @ {boss} || Count @ {clerk}";
    let proof = "import assert
        let honest = assert (!(lies boss) & boss <> clerk) ;;
        assume honest
        let kept = forall a : Loc.
          value-at Count'state a <> 0 => value-at Keeper'state a = inl (sign boss 1) ;;
        let never = forall m : Int Signed. assert (!(was-signed m)) ;;
        let wrong = forall a : Loc. value-at Count'state a <= 1 ;;
        guarantee kept never wrong";
    Texts::new(spec, proof).gives("never fails for a step that handles `go`");
}

/// A process of the proof file runs only in the theory, so its faults have to stop nothing.
#[test]
fn a_call_that_never_returns_stops_no_other_process() {
    let spec = "specification counting
        input go : Unit
        process Count = \\slf. 0
          on go slf () n = n + 1 ;;
        main Count";
    let proof = "letrec spin (s : Bool) : Bool = spin s ;;
        process Watch = \\slf. false
          on go slf () s = spin s ;;
        parameter k : Int
        let watched = forall a : Loc. using (value-at Watch'state a) ;;
        let wrong = forall a : Loc. value-at Count'state a = 0 ;;
        let spins = forall slf : Loc. forall s : Bool.
          invariants slf s => ensures (spin s) (\\it. invariants slf it /\\ k > 0 /\\ k < 0) ;;
        guarantee watched wrong spins";
    let texts = Texts::new(spec, proof);
    texts.gives("spins fails in the function `spin`, for a call that never returns");
    texts.with(" /\\ k > 0 /\\ k < 0", "").with("a = 0", "a >= 0").gives("proved");
}

/// Without a liar, the result of `outl` in `Watch` could not be authentic, and `Count` would stop.
#[test]
fn a_fault_stops_no_other_process() {
    let spec = "specification counting
        import type Signed
        parameter nodes : Loc Bag
        input go : Unit
        process Count = \\slf. 0
          on go slf () n = n + 1 ;;
        main Count";
    let proof = "import assert outl
        process Watch = \\slf. (inr () : Int Signed + Unit)
          on go slf () s = inl (outl s) ;;
        let honest = forall a : Loc. assert (!(lies a)) ;;
        assume honest
        let watched = forall a : Loc. value-at Count'state a <> 0 => isl (value-at Watch'state a) ;;
        let never = forall m : Int Signed. assert (!(was-signed m)) ;;
        let wrong = forall a : Loc. value-at Count'state a <= 1 ;;
        guarantee watched never wrong";
    let texts = Texts::new(spec, proof);
    let refusal = "at `(outl s)`: for a step that handles `go`, the solver cannot show that this \
                   call returns its signed";
    texts.gives(refusal);
    texts.with("assert (!(lies a))", "lies a => assert (exists b in nodes : b = a)").gives(refusal);
    texts.with("assert (!(lies a))", "assert (exists b in nodes : b = a)").gives(refusal);
    texts
        .with("let honest =", "let all (u : Unit) =")
        .with("assume", "let it = definition all ;; guarantee it let honest = all () ;; assume")
        .gives(refusal);
    texts
        .with("forall a : Loc. assert (!(lies a))", "exists a : Loc. assert (lies a)")
        .gives("wrong fails for a step that handles `go`");
}

/// At a client, `Other` has no value, so `Late` stays 0 while `Early` counts.
fn at_clients() -> Texts {
    let spec = "specification clients
        parameter client : Loc
        input go : Unit
        output out : Unit
        class Other = Memory (\\slf. 0, \\slf. \\(). \\s. s, go'base) ;;
        class Both = (\\slf. \\(). \\s. {()}) o (out'base, Other) ;;
        class Early = Memory (\\slf. 0, \\slf. \\(). \\s. s + 1, out'base) ;;
        class Late = Memory (\\slf. 0, \\slf. \\(). \\s. s + 1, Both) ;;
        class Gap = (\\slf. \\(). \\a. \\b. {a - b}) o (out'base, Early, Late) ;;
        let no_gap : Prop = forall e : Event. forall n : Int. Gap observes n @ e => n = 0 ;;
        guarantee no_gap
        main (\\slf. \\(). {out'send client ()}) o go'base";
    let proof = "let same = forall a : Loc. value-at Early a = value-at Late a ;;
        let gaps = forall a : Loc. forall n : Int. was-observed Gap a n => using n /\\ n = 0 ;;
        guarantee same gaps";
    Texts::new(spec, proof)
}

#[test]
fn a_state_may_be_another_one_at_a_client() {
    at_clients().with("s + 1, Both", "s + 1, out'base").gives("proved");
    at_clients().gives("at `Memory (\\slf. 0, \\slf. \\(). \\s. s + 1, Both)`: at a client");
}

#[test]
fn internal_messages_to_clients_are_excluded_by_an_assumption() {
    let Some(solver) = &mut solver() else { return };
    let mut is_assumed = |texts: Texts| {
        let assumed = deduced(&texts.analysed(), &[], solver).unwrap().findings.assumed;
        assumed.iter().any(|it| matches!(it, Assumption::InternalToNodes))
    };
    assert!(is_assumed(at_clients().with("output out", "internal out")));
    assert!(!is_assumed(proved_counter()));
}

/// With `boot = false`, the first event is a `go`. `All` then counts no more than `Some`.
#[test]
fn the_first_event_need_not_be_the_boot_message() {
    let spec = "specification early
        input go : Unit
        internal tick : Unit
        class Some = State (\\slf. 0, \\slf. \\(). \\s. s + 1, go'base) ;;
        class All = State (\\slf. 0, \\slf. \\_. \\s. s + 1, Some) ;;
        main Output (\\slf. {tick'send slf ()})";
    let proof = "let more = forall a : Loc. value-at All a >= value-at Some a ;;
        let wrong = forall a : Loc.
          was-sent tick'base a () => using a /\\ value-at All a > value-at Some a ;;
        guarantee more wrong";
    Texts::new(spec, proof).gives("wrong fails for a step that handles the boot message");
}

#[test]
fn a_run_may_have_no_event() {
    let claiming = |claim| {
        proved_counter()
            .with("forall e : Event. forall n : Int. note'base observes n @ e => n > 0", claim)
    };
    for claim in ["exists e : Event. e = e", "not (forall e : Event. e <> e)"] {
        claiming(claim)
            .gives("at `positive`: path-by-path proofs support only claims about all events");
    }
}

#[test]
fn contradictory_assumptions_are_reported() {
    proved_counter()
        .and("parameter k : Int let odd = k > 0 /\\ k < 0 ;; assume odd")
        .gives("positive is Vacuous");
    proved_counter()
        .and("let quiet = forall n : Int. was-sent note'base hub n => n > 0 ;; assume quiet")
        .gives("at `quiet`: in a path-by-path proof, an assumption can refer only to parameters");
}

#[test]
fn a_lemma_alone_is_never_proved() {
    let wrong = proved_counter().with("else 1", "else 0").analysed();
    check(&wrong, &["seen"], "seen is Dependent");
    check(&wrong, &["sent"], "sent fails for a step that handles `go`");
    check(&wrong, &["positive"], "positive is Dependent");
    check(&wrong, &["sent", "positive"], "sent fails for a step that handles `go`");
    check(&wrong, &["other"], "UnknownClaim");
}

#[test]
fn an_older_proof_may_have_names_like_the_words() {
    let applies = |more: &str| {
        let analysis = proved_counter().and(more).analysed();
        crate::applies(&analysis.hir, &analysis.sources)
    };
    assert!(applies("let it = using 1 ;;"));
    for own in [
        "let using (n : Int) = n > 0 ;; let it = using 1 ;;",
        "variable loop : Int let it loop = loop + 1 ;;",
        "parameter lies : Loc -> Bool let it = lies hub ;;",
        "let (have, ghost) = (1, 2) ;; let it = have + ghost ;;",
        "let it follows = let unset = 1 in follows + unset ;;",
    ] {
        assert!(!applies(own), "{own}");
    }
}

#[test]
fn a_name_of_the_text_is_no_name_of_the_prover() {
    let many: String = (0..8)
        .map(|at| format!("class S{at} = State (\\slf. {at}, \\slf. \\(). \\s. s, go'base) ;;\n"))
        .collect();
    let all: Vec<String> = (0..8).map(|at| format!("value-at S{at} a >= 0")).collect();
    let proof = format!(
        "let natural = forall a : Loc. {} ;;
         let flag = forall a : Loc. using (value-at Flag a) ;;
         let wrong = forall slf : Loc. forall slf_state : Int.
           invariants slf true
           => ensures (same slf_state) (\\it. invariants slf true /\\ it >= 0) ;;
         guarantee natural flag wrong",
        all.join(" /\\ ")
    );
    let flag = "class Flag = State (\\slf. true, \\slf. \\(). \\s. s, go'base) ;;";
    functions(&format!("input go : Unit\n{many}{flag} let same (n : Int) = n ;;"), &proof)
        .gives("wrong fails in the function `same`");
}

#[test]
fn an_evaluation_has_an_end() {
    let chain: String = (1..30).map(|at| format!("let f{at} = f{0} & f{0} ;;\n", at - 1)).collect();
    let definitions = format!("import assert let f0 = true ;;\n{chain}");
    let analysis =
        functions(&definitions, "let it = follows [] (assert f29) ;; guarantee it").analysed();
    let error = crate::check(&analysis.hir, &analysis.sources).unwrap_err();
    assert!(error.message.contains("exceeds the limit of 100000 calls"), "{}", error.message);
}
