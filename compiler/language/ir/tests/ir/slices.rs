//! Slices of actions, as text.

use evc_ir::simplify::UPDATES;
use evc_ir::slices::{
    Effect, Slice, extract_factors, filter_effects, slice_action, split_record_variables,
};
use evc_ir::system::{StateVar, Stmt, StmtKind, System};
use evc_ir::text::print_system;
use evc_ir::ty::Ty;
use evc_lower::Passes;

use crate::kit::{UNOPTIMISED, lowered};

/// The slices of the first action, each with what it computes and reads.
fn sliced(system: &System) -> String {
    let found = slice_action(&system.machines[0].actions[0]);
    found.map_or("none".to_owned(), |found| listed(system, found))
}

/// The factors of these slices, and the slices without them.
fn factored(mut system: System) -> String {
    let action = &system.machines[0].actions[0];
    let mut found = slice_action(action).unwrap();
    let mut all = extract_factors(action, system.machines[0].vars.len(), &mut found);
    for (number, factor) in all.iter().enumerate() {
        let Effect::Set(var) = factor.effect else { panic!("a factor sets a variable") };
        let vars = &mut system.machines[0].vars;
        assert_eq!(var.index(), vars.len());
        let name = format!("factor{number}").into();
        let own = StateVar { name, ty: type_of(factor), ..vars[0].clone() };
        vars.push(own);
    }
    all.append(&mut found);
    listed(&system, all)
}

fn type_of(factor: &Slice) -> Ty {
    match &factor.body[..] {
        [.., Stmt { kind: StmtKind::Set(_, value), .. }] => value.ty.clone(),
        other => panic!("a factor ends with an update, unlike {other:?}"),
    }
}

fn listed(system: &System, found: Vec<Slice>) -> String {
    let mut shown = String::new();
    for slice in found {
        let reads =
            slice.reads.iter().map(|var| system.machines[0].vars[var.index()].name.as_str());
        let reads: Vec<_> = reads.collect();
        shown.push_str(&format!("{:?} by [{}]\n", slice.effect, reads.join(", ")));
        let mut own = system.clone();
        own.machines[0].actions[0].body = slice.body;
        let text = print_system(&own);
        let body = text.lines().skip_while(|line| !line.starts_with("  on ")).skip(1);
        let body = body.take_while(|line| line.starts_with("    "));
        for line in body {
            shown.push_str(&format!("{line}\n"));
        }
    }
    shown
}

/// The first action with only some of its effects.
fn restricted(system: &System, is_kept: &dyn Fn(&StmtKind) -> bool) -> String {
    let body = filter_effects(&system.machines[0].actions[0].body, is_kept);
    listed(system, vec![Slice { effect: Effect::Nothing, reads: Vec::new(), body }])
}

#[test]
fn cases() {
    evc_corpus::check("tests/slices", |case| {
        let mut system = lowered(case.text(), &UNOPTIMISED);
        UPDATES.run(&mut system);
        match case.kind() {
            "slices" => sliced(&system),
            "factors" => factored(system),
            "sends and updates" => {
                restricted(&system, &|it| matches!(it, StmtKind::Send { .. }))
                    + &restricted(&system, &|it| matches!(it, StmtKind::Set(..)))
            }
            other => panic!("there is no check `{other}`"),
        }
    });
}

#[test]
fn a_slice_reads_the_fields_that_its_functions_read() {
    let text = r"type Parts = {x : Int; y : Int; z : Int}
        let inner (s : Parts) = s.x ;;
        let outer (s : Parts) = if s.z < 0 then 0 else inner s ;;
        class Kept = Memory (\_. {x := 0; y := 0; z := 0}, \_. \n. \_. {x := n; y := n; z := n}, note'base) ;;
        main With Kept (\_. \_. \parts. {tell (outer parts)})";
    let system = lowered(text, &Passes { inline: false, ..Passes::ALL });
    assert!(system.functions.iter().any(|function| function.name == "inner"));
    let divided = split_record_variables(&system, &system.machines[0]);
    let found = slice_action(&divided.actions[0]).unwrap();
    let reads = |slice: &Slice| slice.reads.iter().map(|var| var.index()).collect::<Vec<_>>();
    // The fields are the variables 0, 1 and 2.
    assert_eq!(found.iter().map(reads).collect::<Vec<_>>(), [[0, 2]]);
}
