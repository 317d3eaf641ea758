//! `case`: what its patterns match, what they leave, and what they never reach.

use expect_test::expect;

use super::errors;

/// A `case` on columns of booleans that covers every value because so many pigeons do not fit into
/// one hole less: column `p * holes + h` says that pigeon `p` sits in hole `h`.
fn pigeons(holes: usize) -> String {
    let pigeons = holes + 1;
    let columns = pigeons * holes;
    let arm = |fixed: &dyn Fn(usize) -> &'static str| {
        let columns: Vec<_> = (0..columns).map(fixed).collect();
        format!(" of ({}) => 1", columns.join(", "))
    };
    let mut text = "let f v = case v".to_owned();
    for pigeon in 0..pigeons {
        text += &arm(&|at| if at / holes == pigeon { "false" } else { "_" });
    }
    for hole in 0..holes {
        for one in 0..pigeons {
            for other in 0..one {
                let both = [one * holes + hole, other * holes + hole];
                text += &arm(&|at| if both.contains(&at) { "true" } else { "_" });
            }
        }
    }
    text + " ;;"
}

#[test]
fn many_columns_have_an_answer() {
    expect![[""]].assert_eq(&errors(&pigeons(4)));
    let diagonal = |at: usize| {
        let columns: Vec<_> = (0..20).map(|c| if c == at { "true" } else { "_" }).collect();
        format!(" of ({}) => 1", columns.join(", "))
    };
    let arms: String = (0..20).map(diagonal).collect();
    expect![[r#"
        error[EV0210]: this `case` has no arm for `(false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false)`
          1:16 `v` can be `(false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false)`
          help: add the arm `of (false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false, false) => …` at the end
    "#]].assert_eq(&errors(&format!("let f v = case v{arms} ;;")));
}

#[test]
fn what_is_too_large_to_tell_is_reported() {
    expect![[r#"
        error[EV0210]: this `case` is too large to tell whether every value has an arm
          1:16 `v` the patterns have more combinations than the compiler can check
          help: add the arm `of _ => …` at the end
    "#]]
    .assert_eq(&errors(&pigeons(6)));
    let last = pigeons(6).replace(" ;;", " of _ => 1 ;;");
    expect![[r#"
        warning[EV0211]: this `case` is too large to tell whether all its arms are reached
          1:16 `v` the patterns have more combinations than the compiler can check
          help: take the value apart in several steps
    "#]]
    .assert_eq(&errors(&last));
    let elements = vec!["_"; 201].join("; ");
    expect![[r#"
        error[EV0014]: this list pattern has more than 200 elements
          1:21 `[_; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _; _]` has more elements than the compiler can check
          help: match the first elements, as in `a . b . rest`
    "#]].assert_eq(&errors(&format!("let f v = case v of [{elements}] => 1 of _ => 2 ;;")));
    let numbers: String = (0..300).map(|n| format!(" of {n} => {n}")).collect();
    expect![[""]].assert_eq(&errors(&format!("let f v = case v{numbers} of _ => 1 ;;")));
}
