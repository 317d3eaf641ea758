//! The numbers of locals.

use evc_ir::System;
use evc_ir::locals::{copy_block, make_bindings_unique, renumber_locals};
use expect_test::expect;

use crate::kit::{UNOPTIMISED, lowered, shown};

/// A system whose only action binds `a` and `b`, and sends these instructions.
fn sending(instructions: &str) -> System {
    lowered(&format!(r"main (\_. \(a, b). {instructions}) o ask'base"), &UNOPTIMISED)
}

const SUM: &str = "let c = a + b in {tell c; tell c}";

#[test]
fn locals_are_numbered_in_the_order_in_which_they_are_bound() {
    let mut system = sending(SUM);
    let before = system.clone();
    let action = &mut system.machines[0].actions[0];
    // Reverses the table, and adds a local that nothing binds.
    evc_ir::locals::rename_pat(&mut action.pattern, &|id| evc_ir::LocalId(3 - id.0));
    evc_ir::locals::rename_block(&mut action.body, &|id| evc_ir::LocalId(3 - id.0));
    let unbound = evc_ir::Local { name: "unbound".into(), ty: evc_ir::Ty::Unit };
    action.locals.push(unbound);
    action.locals.reverse();
    assert_ne!(system, before);
    renumber_locals(&mut system);
    assert_eq!(system, before);
}

#[test]
fn each_binding_of_an_action_is_a_local_of_its_own() {
    let mut system =
        sending(&format!("if a > 0 then ({SUM}) else if b > 0 then ({SUM}) else {SUM}"));
    let locals = &system.machines[0].actions[0].locals;
    let names: Vec<_> = locals.iter().map(|local| local.name.as_str()).collect();
    assert_eq!(names, ["a", "b", "c", "c", "c"]);
    assert_eq!(evc_ir::verify::verify(&system), Ok(()));
    let before = system.clone();
    // Makes all three the same local.
    let action = &mut system.machines[0].actions[0];
    evc_ir::locals::rename_block(&mut action.body, &|id| evc_ir::LocalId(id.0.min(2)));
    renumber_locals(&mut system);
    assert_eq!(system.machines[0].actions[0].locals.len(), 3);
    assert_eq!(evc_ir::verify::verify(&system).unwrap_err()[0].rule, "a local is bound twice");
    make_bindings_unique(&mut system);
    assert_eq!(system, before);
}

#[test]
fn a_read_outside_its_scope_remains_one() {
    let mut system = sending(SUM);
    system.machines[0].actions[0].body.reverse();
    make_bindings_unique(&mut system);
    assert_eq!(evc_ir::verify::verify(&system).unwrap_err()[0].rule, "`c` is not bound");
}

#[test]
fn a_copy_binds_fresh_locals_and_reads_the_same_outer_ones() {
    let mut system = sending("let c = a > 0 & (let d = a * b in d > d) in {tell a | c}");
    let action = &mut system.machines[0].actions[0];
    let copy = copy_block(&action.body, &mut action.locals);
    action.body.extend(copy);
    assert_eq!(evc_ir::verify::verify(&system), Ok(()));
    expect![[r#"
    machine small where true
      on ask (a, b)
        let c = a > 0 & (let d = a * b in d > d)
        if c
          send out a to client
        let c.2 = a > 0 & (let d.2 = a * b in d.2 > d.2)
        if c.2
          send out a to client
      on other"#]]
    .assert_eq(&shown(&system));
}
