//! The numbers of locals.

use super::kit::*;
use evc_ir::locals::{copy_block, number, separate};

#[test]
fn locals_are_numbered_in_the_order_in_which_they_are_bound() {
    let mut system = actions("  on ask (a, b)\n    let c = a + b\n    send out c to self");
    let before = system.clone();
    let action = &mut system.machines[0].actions[0];
    // Reverses the table, and adds a local that nothing binds.
    evc_ir::locals::rename_pat(&mut action.pattern, &|id| evc_ir::LocalId(3 - id.0));
    evc_ir::locals::rename_block(&mut action.body, &|id| evc_ir::LocalId(3 - id.0));
    let unbound = evc_ir::Local { name: "unbound".into(), ty: evc_ir::Ty::Unit };
    action.locals.push(unbound);
    action.locals.reverse();
    assert_ne!(system, before);
    number(&mut system);
    assert_eq!(system, before);
}

#[test]
fn each_binding_of_an_action_is_a_local_of_its_own() {
    let text = r"
        on ask (a, _)
          if a > 0
            let c = a
            send out c to self
          else
            let c = 0
            send out c to self
          let c = a
          send out c to self
    ";
    let mut system = actions(text);
    let locals = &system.machines[0].actions[0].locals;
    let names: Vec<_> = locals.iter().map(|local| local.name.as_str()).collect();
    assert_eq!(names, ["a", "c", "c", "c"]);
    assert_eq!(evc_ir::verify::verify(&system), Ok(()));
    let before = system.clone();
    // Makes all three the same local.
    let action = &mut system.machines[0].actions[0];
    evc_ir::locals::rename_block(&mut action.body, &|id| evc_ir::LocalId(id.0.min(1)));
    number(&mut system);
    assert_eq!(system.machines[0].actions[0].locals.len(), 2);
    assert_eq!(evc_ir::verify::verify(&system).unwrap_err()[0].rule, "a local is bound twice");
    separate(&mut system);
    assert_eq!(system, before);
}

#[test]
fn a_read_outside_its_scope_remains_one() {
    let mut system = actions("on ask (a, _)\n  let c = a\n  send out c to self");
    system.machines[0].actions[0].body.reverse();
    separate(&mut system);
    assert_eq!(evc_ir::verify::verify(&system).unwrap_err()[0].rule, "`c` is not bound");
}

#[test]
fn a_copy_binds_fresh_locals_and_reads_the_same_outer_ones() {
    let statements = "  if a > 0\n    let c = (let d = a in d + d)\n    send out c to self\n";
    let mut system = actions(&format!("on ask (a, _)\n{statements}"));
    let action = &mut system.machines[0].actions[0];
    let copy = copy_block(&action.body, &mut action.locals);
    action.body.extend(copy);
    let twice = actions(&format!("on ask (a, _)\n{statements}{statements}"));
    assert_eq!(evc_ir::verify::verify(&system), Ok(()));
    assert_eq!(crate::kept(system), crate::kept(twice));
}
