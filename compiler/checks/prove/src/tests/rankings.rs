//! The liveness properties that a ranking proves, and those that it has to refuse.

use evc_solver::Verdict;
use expect_test::expect;

use super::kit::solver;
use super::texts::Texts;

const ELECTION: &str = "examples/ring-automaton/election";

const ECHO: &str = r"specification echo
parameter client : Loc
input ask : Int
output answer : Int
class Last = Memory (\slf. 0, \slf. \n. \s. n, ask'base) ;;
class Echo = (\slf. \n. {answer'send client n}) o ask'base ;;
let answered = forall e1 : Event. forall n : Int.
  ask'base observes n @ e1 => exists e2 : Event. answer'base observes n @ e2 ;;
guarantee answered
main Echo
";

const RANK: &str = "let rank = forall n : Int. ranking answered {answer'send client n} ;;";

const COMMIT: &str = include_str!("rankings/commit.evml");

const COMMIT_PROOF: &str = include_str!("rankings/commit.proof");

#[test]
#[ignore = "long"]
fn no_ranking_depends_on_the_seed_of_the_solver() {
    let Some(solver) = &mut solver() else { return };
    for seed in 0..3 {
        solver.seed = seed;
        assert!(Texts::read(ELECTION).is_proved("some_leader", solver), "with seed {seed}");
        let verdicts = Texts::read("examples/leader-ring/leader-ring").verdicts("", solver);
        assert!(!verdicts.contains("not proved"), "with seed {seed}: {verdicts}");
    }
}

#[test]
#[ignore = "long"]
fn a_ring_that_drops_the_greatest_vote_is_not_proved() {
    let Some(solver) = &mut solver() else { return };
    let wrong = "if vote > uid slf & (exists n in nodes : uid n > vote) then";
    let texts = Texts::read(ELECTION).with("if vote > uid slf then", wrong);
    let verdicts = texts.verdicts("some_leader", solver);
    assert!(verdicts.contains("one_leader: proved"), "{verdicts}");
    assert!(verdicts.contains("some_leader: not proved"), "{verdicts}");
}

#[test]
fn a_ranking_proves_its_claim_under_fair_delivery() {
    let Some(solver) = &mut solver() else { return };
    let texts = Texts::new(ECHO, Some(RANK));
    let verdicts = texts.verdicts("", solver);
    expect![[r#"
        answered: proved, assuming fair delivery
        assumed: `fair delivery` (each message arrives, no node crashes or stops, and no function defined in the configuration has a run-time error)
    "#]].assert_eq(&verdicts);
    for (old, new) in [
        ("guarantee answered", ""),
        ("answer'send", "answer''send 5"),
        ("n} ;;", "n} ;; guarantee rank"),
        ("n} ;;", "n} ;; guarantee answered"),
        ("answered {answer'send client n}", "answered (answer'broadcast {client} n)"),
        ("answered {", "answered {if n = 0 then answer'send client 0 else "),
    ] {
        assert_eq!(texts.with(old, new).verdicts("", solver), verdicts, "with `{new}`");
    }
}

#[test]
fn a_ranking_assumes_no_faults_if_an_operation_may_fault() {
    let Some(solver) = &mut solver() else { return };
    let texts = Texts::new(ECHO, Some(RANK));
    for (old, new) in [
        ("n})", "n; answer'send slf (n + 1)})"),
        ("n})", "n; answer'send slf (1 / n)})"),
        ("n})", "n; answer''send n slf n})"),
        ("n})", "n; answer'send slf (list-size (from-upto 0 n))})"),
        ("n})", "n; answer'send slf (letrec f k = if k = 0 then f k else k in f n)})"),
    ] {
        expect![[r#"
            answered: proved, assuming fair delivery, assuming no faults
            assumed: `fair delivery` (each message arrives, no node crashes or stops, and no function defined in the configuration has a run-time error)
            assumed: `no faults` (no step has a run-time error, such as an overflow)
        "#]].assert_eq(&texts.with(old, new).verdicts("", solver));
    }
}

#[test]
fn a_computed_restart_is_never_pending() {
    let Some(solver) = &mut solver() else { return };
    let specification = r"specification relay
        parameter peer : Loc
        input ask : Bool
        input back, ``HEADER`` : Unit
        input other, ``other`` : Unit
        let comes = forall e1 : Event.
          ask'base observes true @ e1 => exists e2 : Event. back'base observes () @ e2 ;;
        let message b = if b then MSG (``HEADER``, ()) else MSG (``other``, ()) ;;
        class Chosen = State (\slf. message false, \slf. \b. \old. message b, ask'base) ;;
        main (\slf. \b. \m. {(0, peer, m)}) o (ask'base, Chosen)";
    let proof = "let rank = ranking comes {(0, peer, MSG (``HEADER``, ()))} ;;";
    let proved = "comes: proved, assuming fair delivery, assuming no faults";
    for (header, verdict) in [("back", proved), ("evc restarted", "comes: not proved")] {
        let [specification, proof] = [specification, proof].map(|it| it.replace("HEADER", header));
        let verdicts = Texts::new(&specification, Some(&proof)).verdicts("", solver);
        assert!(verdicts.starts_with(verdict), "{verdicts}");
    }
}

#[test]
fn a_recursion_that_may_not_return_proves_no_false_claim() {
    let Some(solver) = &mut solver() else { return };
    // The equations of the first two functions are contradictory for the argument 0.
    for condition in [
        "letrec f k = if k = 0 then !(f k) else false in f n",
        "(letrec f k = if k = 0 then f k + 1 else 0 in f n) > 0",
        "letrec f k = if k < 0 then f (k - 1) else k > 0 in f n",
    ] {
        let texts = Texts::new(ECHO, Some(RANK)).with("n})", &format!("n | ({condition})}})"));
        assert_eq!(texts.verdicts("", solver), "answered: not proved\n", "with `{condition}`");
    }
}

#[test]
fn two_phase_commit_terminates_with_two_lemmas() {
    let Some(solver) = &mut solver() else { return };
    let texts = Texts::new(COMMIT, Some(COMMIT_PROOF));
    for seed in 0..4 {
        solver.seed = seed;
        let verdicts = texts.verdicts("", solver);
        let proved = "counted: proved\nwaits: proved\ndecides: proved, assuming fair delivery\n";
        assert!(verdicts.starts_with(proved), "with seed {seed}: {verdicts}");
    }
}

#[test]
#[ignore = "long"]
fn two_phase_commit_with_one_lemma_shows_a_step() {
    let Some(solver) = &mut solver() else { return };
    let texts = Texts::new(COMMIT, Some(COMMIT_PROOF)).with("counted waits", "counted");
    let claim = texts.prove("", solver).judgements.pop().expect("the claim follows the lemma");
    assert!(matches!(claim.verdict, Verdict::NotProved(failed) if failed.change.is_some()));
}

#[test]
#[ignore = "long"]
fn no_mistake_in_two_phase_commit_terminates() {
    let Some(solver) = &mut solver() else { return };
    for (old, new) in [
        ("(phase, {vote'send manager (slf, false)})", "(phase, {})"),
        ("then Aborted else phase", "then Committed else phase"),
        ("decision'broadcast workers false", "{decision'send worker false}"),
        ("prepare'broadcast workers ()", "{prepare'send w () | w in workers, w <> slf}"),
    ] {
        let texts = Texts::new(COMMIT, Some(COMMIT_PROOF)).with(old, new);
        assert!(!texts.is_proved("decides", solver), "with `{new}`");
    }
}

#[test]
fn no_mistake_in_ping_pong_is_proved() {
    let Some(solver) = &mut solver() else { return };
    let texts = Texts::read("examples/ping-pong/ping-pong");
    assert!(!texts.verdicts("", solver).contains("not proved"));
    for (claim, old, new) in [
        ("played", "if left > 1", "if left > 2"),
        ("played", "(left - 1)", "left"),
        ("played", "alice left}", "alice left | left <> 7}"),
        ("reported", "client (pongs + 1)", "client pongs"),
    ] {
        assert!(!texts.with(old, new).is_proved(claim, solver), "with `{new}`");
    }
}

#[test]
fn a_ranking_refuses_what_its_argument_does_not_cover() {
    let Some(solver) = &mut solver() else { return };
    let edits = [
        ("n} ;;", "0} ;;"),
        ("n})", "n | n > 0})"),
        ("n} ;;", "(value-at Last client)} ;;"),
        ("Int. ranking", "Int. forall e2 : Event. ranking"),
        ("Int. ranking", "Int. forall e1 : Int. ranking"),
        ("n @ e2", "n @ e2 /\\ e1 before e2"),
        ("n @ e2", "n @ e2 /\\ forall e3 : Event. e3 = e2"),
        ("main Echo", r"main Echo || (ask'base >>= (\k. Echo))"),
    ];
    let texts = Texts::new(ECHO, Some(RANK));
    let verdicts = edits.map(|(old, new)| texts.with(old, new).verdicts("", solver));
    expect![[r#"
        answered: not proved
        answered: not proved
        answered: a ranking and its claim cannot use a built-in function of proofs, such as `value-at`: use parameters and the variables of the claim
        answered: expected a variable of the claim's outer `forall`, found `e2 : Event`: copy its name and its type from the claim
        answered: expected a variable of the claim's outer `forall`, found `e1 : Int`: copy its name and its type from the claim
        answered: the claim of a ranking cannot have `before` in its conclusion: remove the `before`
        answered: this quantifier over events depends on the whole run, but proofs cover only finite prefixes of a run
        answered: a liveness proof by `ranking` does not support sub-processes; check the claim with `evc verify`
    "#]].assert_eq(&verdicts.concat());
}

#[test]
fn a_text_may_have_its_own_word_ranking() {
    let Some(solver) = &mut solver() else { return };
    let own = "let ranking (p : Prop) (all : Interface Bag) = p ;;";
    for place in ["guarantee answered", "let rank"] {
        let texts = Texts::new(ECHO, Some(RANK)).with(place, &format!("{own}\n{place}"));
        assert_eq!(texts.verdicts("", solver), "answered: not proved\n");
    }
}
