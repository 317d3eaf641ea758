//! The liveness properties that a ranking proves, and those that it has to refuse.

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
        assumed: `fair delivery`: each message arrives, no node crashes or stops, and no function of the configuration faults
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
        ("n})", "n; answer'send slf (n + 1)})"),
        ("n})", "n; answer''send n slf n})"),
        ("n})", "n; answer'send slf (letrec f k = if k = 0 then f k else k in f n)})"),
        ("main Echo", "input run : Interface\nmain Echo || run'base"),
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
        answered: a ranking cannot conclude `before`: leave it out
        answered: this quantifier over events depends on the whole run, but proofs cover only its finite prefixes
        answered: a ranking needs steps that never fault, but this operation may: check the claim with `evc verify`
        answered: a ranking needs steps that never fault, but this delay may be negative: use a constant
        answered: a ranking needs steps that never fault, but this recursion may go too deep: use a fold
        answered: a ranking needs steps that never fault, but this computed instruction may have a negative delay: send it in the handler itself
        answered: a ranking does not support spawned machines: check the claim with `evc verify`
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
