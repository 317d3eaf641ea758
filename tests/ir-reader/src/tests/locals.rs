//! The numbers of locals.

use super::kit::*;
use evc_ir::locals::{compact, number};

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
    assert_eq!(evc_ir::verify::verify(&system), Ok(()));
    compact(&mut system.machines[0].actions[0]);
    assert_eq!(system.machines[0].actions[0].locals.len(), 2);
    number(&mut system);
    assert_eq!(system, before);
}
