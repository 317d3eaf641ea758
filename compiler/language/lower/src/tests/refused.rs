//! Constructs that cannot be compiled yet.

use expect_test::expect;

use super::kit::check_refused;

#[test]
fn classes_that_only_a_run_knows() {
    check_refused(
        r"class X = case (if p > 0 then [a'base] else []) of [] => Null of x . xs => x ;;
          main (\l.\x. {ou'send l x}) o X",
        &expect![[r#"
            this version cannot compile a class as a value at run time
        "#]],
    );
}

#[test]
fn actions_that_no_memory_holds() {
    check_refused(
        r"let d g x = g (g x) ;;
          let e g = d (d (d (d (d (d (d (d (d (d (d (d (d (d g))))))))))))) ;;
          main (\l.\x. {ou'send l (e (e (\y. y + 1)) x)}) o a'base",
        &expect![[r#"
            this version cannot compile a specification that expands to more than 5,000,000 parts
        "#]],
    );
}
