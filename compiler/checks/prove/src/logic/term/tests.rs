//! The texts and measures of terms.

use std::slice::from_ref;

use evc_ir::Ty;

use super::{Term, Variable};

fn variable(name: &str) -> Variable {
    Variable { name: Term::new(name), sort: Term::new("Int"), ty: Ty::Int }
}

/// A formula with each kind of list, in which the variable `free` is free.
fn formula(bound: &str, free: &str) -> Term {
    let variables = [variable(bound), variable(free)];
    let call = Term::apply("_f_12", [&variables[1].name, &variables[0].name]);
    let body =
        call.is_built_by("_Data_3.c0").with_values(&variables, &[Term::int(-1), Term::int(2)]);
    Term::forall_with_trigger(&variables[..1], &[&call], &body)
}

#[test]
fn a_term_is_printed_in_smt_lib() {
    let text = "(forall ((x!1 Int)) (! (let ((x!1 (- 1))(y!2 2)) \
                ((_ is _Data_3.c0) (_f_12 y!2 x!1))) :pattern ((_f_12 y!2 x!1))))";
    let term = formula("x!1", "y!2");
    assert_eq!(term.text(), text);
    assert_eq!(term.size(), text.matches(' ').count());
    assert_eq!(term.symbol_indices(), [3, 12, 12]);
    // The negation uses the caches of its operand.
    assert_eq!(term.not().text(), format!("(not {text})"));
    assert_eq!(term.not().symbol_indices(), [3, 12, 12]);
    assert_eq!(term, formula("x!1", "y!2"));
}

#[test]
fn only_the_names_of_variables_do_not_count_in_the_canonical_text() {
    let canonical = formula("x!1", "y!2").canonical_text();
    assert_eq!(canonical, formula("b!9", "a!4").canonical_text());
    assert_ne!(canonical, formula("x!1", "x!1").canonical_text());
}

#[test]
fn variables_are_found_in_the_order_of_the_term() {
    let variables = ["z!3", "y!2", "x!1"].map(variable);
    assert_eq!(formula("x!1", "y!2").occurring_variables(&variables), ["x!1", "y!2"].map(variable));
}

#[test]
fn a_flat_term_has_no_inner_list() {
    let number = variable("x!1");
    assert!(number.name.is_flat() && number.name.plus(&Term::int(1)).is_flat());
    assert!(!number.name.plus(&Term::int(-1)).is_flat());
    assert!(!Term::exists(from_ref(&number), &Term::new("_p_0")).is_flat());
}

#[test]
#[should_panic(expected = "is not one token")]
fn a_text_is_no_term() {
    Term::new("(_f_12 x!1)");
}
