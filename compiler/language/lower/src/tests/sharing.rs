//! Which definitions share a variable or a function, in programs and in proofs.

use evc_ir::System;

use super::kit::analysed;
use crate::observe::lower_with_functions;

/// The sizes of a specification as a program, and as proofs lower it.
fn sizes(text: &str, size: fn(&System) -> usize) -> [usize; 2] {
    let hir = analysed(text);
    let program = crate::lower(&hir, "test.evml").expect("it can be lowered");
    let (proved, _) = lower_with_functions(&hir, "test.evml", &[], &[]).expect("it can be lowered");
    [size(&program), size(&proved)]
}

/// The numbers of variables, if the main class reads the states `X` and `Y`.
fn variables(classes: &str) -> [usize; 2] {
    let main = r"main (\l. \n. \x. \y. {ou'send c (x - y)}) o (a'base, X, Y)";
    sizes(&format!("{classes}\n{main}"), |system| system[system.root].vars.len())
}

#[test]
fn two_definitions_of_one_state_share_a_variable() {
    let classes = r"class X = State (\l. 0, \l. \n. \s. s + n, a'base) ;;
                    class Y = Memory (\here. 0, \here. \k. \sum. sum + k, a'base) ;;";
    assert_eq!(variables(classes), [1, 1]);
}

#[test]
fn two_definitions_of_another_class_with_memory_share_a_variable() {
    for class in ["Prior (a'base)", "Once (a'base)", "Skip (a'base)", "a'base until Once (a'base)"]
    {
        let [program, proved] = variables(&format!("class X = {class} ;; class Y = {class} ;;"));
        let [one, _] = variables(&format!("class X = {class} ;; class Y = X ;;"));
        assert_eq!([program, proved], [one, one], "{class}");
    }
}

#[test]
fn one_definition_has_one_variable_for_equal_arguments() {
    let sum = r"class Sum g Z = State (\l. 0, \l. \n. \s. g s n, Z) ;;
                let plus x y = x + y ;;
                let add x y = x + y ;;
                class X = Sum plus a'base ;;";
    assert_eq!(variables(&format!("{sum} class Y = Sum plus a'base ;;")), [1, 1]);
    assert_eq!(variables(&format!("{sum} class Y = Sum add a'base ;;")), [1, 2]);
    assert_eq!(variables(&format!("{sum} class Y = Sum plus (Once (a'base)) ;;")), [3, 3]);
}

#[test]
fn the_classes_of_a_process_have_one_variable() {
    let classes = r"process P = \l. 0 on a l n s = s + n ;;
                    class X = P'state ;;
                    class Y = P'memory ;;";
    assert_eq!(variables(classes), [1, 1]);
}

#[test]
fn two_definitions_of_one_function_share_it_except_in_proofs() {
    let text = r"letrec one (x : Int) = x * x + p ;;
                 letrec other (y : Int) = y * y + p ;;
                 main (\l. \n. {ou'send c (one n + one 1 + other n)}) o a'base";
    assert_eq!(sizes(text, |system| system.functions.len()), [1, 2]);
}

#[test]
fn one_text_has_a_function_for_each_type() {
    let text = r"letrec sizes x = case x of [] => 0 of _ . _ => p ;;
                 main (\l. \n. {ou'send c (sizes [n] + sizes [true] + sizes [n + 1])}) o a'base";
    assert_eq!(sizes(text, |system| system.functions.len()), [2, 2]);
}
