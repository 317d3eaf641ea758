//! Slices of actions, as text.

use expect_test::expect;

use super::kit::*;
use evc_ir::slices::{Effect, Slice, factors, scattered, slices, with_effects};
use evc_ir::system::{StateVar, Stmt, StmtKind, System};
use evc_ir::text::print;
use evc_ir::ty::Ty;

/// The slices of the first action of a machine, each with what it computes and reads.
fn sliced(text: &str) -> String {
    let system = actions(text);
    let found = slices(&system.machines[0].actions[0]);
    found.map_or("none".to_owned(), |found| listed(&system, found))
}

/// The factors of these slices, and the slices without them.
fn factored(text: &str) -> String {
    let mut system = actions(text);
    let action = &system.machines[0].actions[0];
    let mut found = slices(action).unwrap();
    let mut all = factors(action, system.machines[0].vars.len(), &mut found);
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
        let text = print(&own);
        let body = text.lines().skip_while(|line| !line.starts_with("  on ")).skip(1);
        let body = body.take_while(|line| line.starts_with("    "));
        body.for_each(|line| shown.push_str(&format!("{line}\n")));
    }
    shown
}

#[test]
fn a_slice_has_what_one_effect_depends_on() {
    let found = sliced(
        "
        on ask (a, b)
          let total = a + b
          let (epoch, voted) = ring
          if voted
            let more = count + 1
            count := more
            send out epoch to self
          let unused = limit / b
          ring := (after count, true)
          send note total to self
          if b > 0
            stop
        ",
    );
    expect![[r#"
        Set(VarId(0)) by [count, ring]
            let (epoch, voted) = ring
            if voted
              let more = count + 1
              count := more
        Set(VarId(1)) by [count, ring]
            let (epoch, voted) = ring
            if voted
              let more = count + 1
              count := more
            ring := (after count, true)
        Send by [count, ring]
            let (epoch, voted) = ring
            if voted
              let more = count + 1
              send out epoch to self
        Send by []
            let total = a + b
            send note total to self
        Stop by []
            if b > 0
              stop
        Nothing by []
            let unused = limit / b
    "#]]
    .assert_eq(&found);
}

#[test]
fn spawned_machines_cannot_be_sliced() {
    let system = machines(
        "
        machine small where true
          group workers of worker

          on ask _
            spawn worker() in workers

        machine worker where true
        ",
    );
    assert_eq!(slices(&system.machines[0].actions[0]), None);
}

#[test]
fn what_may_only_fault_reads_new_values() {
    let found = sliced(
        "
        on ask (a, b)
          count := count + a
          let unused = limit / after count
        ",
    );
    expect![[r#"
        Set(VarId(0)) by [count]
            count := count + a
        Nothing by [count]
            count := count + a
            let unused = limit / after count
    "#]]
    .assert_eq(&found);
}

#[test]
fn a_factor_reads_fewer_variables_than_its_slice() {
    let found = factored(
        "
        on ask (a, b)
          let sum = count * count + a
          let (epoch, _) = ring
          if sum > epoch
            send note epoch to self
        ",
    );
    expect![[r#"
        Set(VarId(2)) by [count]
            factor0 := count * count + a
        Send by [ring, factor0]
            let sum = factor0
            let (epoch, _) = ring
            if sum > epoch
              send note epoch to self
    "#]]
    .assert_eq(&found);
}

#[test]
fn a_factor_includes_the_bindings_that_only_it_reads() {
    let found = factored(
        "
        on ask (a, b)
          let is_more = count > a
          let is_both = is_more & b > 0
          let (epoch, _) = ring
          if is_both
            send note epoch to self
        ",
    );
    expect![[r#"
        Set(VarId(2)) by [count]
            factor0 := let is_more = count > a in is_more & b > 0
        Send by [ring, factor0]
            let is_both = factor0
            let (epoch, _) = ring
            if is_both
              send note epoch to self
    "#]]
    .assert_eq(&found);
}

#[test]
fn the_choices_that_satisfy_a_condition_are_a_factor() {
    let found = factored(
        "
        on ask (a, b)
          for n in [a; b]
            if n > count
              let (epoch, _) = ring
              send note (if n > epoch then n else epoch) to self
        ",
    );
    expect![[r#"
        Set(VarId(2)) by [count]
            factor0 := each n in [a; b] => if n > count then [(n, ())] else []
        Send by [ring, factor0]
            for (n, _) in factor0
              let (epoch, _) = ring
              send note (if n > epoch then n else epoch) to self
    "#]]
    .assert_eq(&found);
}

#[test]
fn what_may_fault_is_a_factor_only_where_it_is_evaluated_anyway() {
    let found = factored(
        "
        on ask (a, b)
          let (epoch, voted) = ring
          if voted
            send note (limit / count) to self
          if voted
            send note (if count > a then epoch else 0) to self
        ",
    );
    expect![[r#"
        Set(VarId(2)) by [count]
            factor0 := count > a
        Send by [count, ring]
            let (epoch, voted) = ring
            if voted
              send note (limit / count) to self
        Send by [ring, factor0]
            let (epoch, voted) = ring
            if voted
              send note (if factor0 then epoch else 0) to self
    "#]]
    .assert_eq(&found);
}

#[test]
fn statements_stay_with_what_they_need() {
    let system = actions(
        "
        on ask (a, b)
          let ignored = limit / b
          let total = a + b
          let other = a - b
          if other > 0
            count := other
          if total > 0
            send note total to self
        ",
    );
    let body = &system.machines[0].actions[0].body;
    let shown = |is_kept: &dyn Fn(&StmtKind) -> bool| {
        let body = with_effects(body, is_kept);
        listed(&system, vec![Slice { effect: Effect::Nothing, reads: Vec::new(), body }])
    };
    let sends = shown(&|effect| matches!(effect, StmtKind::Send { .. }));
    expect![[r#"
        Nothing by []
            let ignored = limit / b
            let total = a + b
            if total > 0
              send note total to self
    "#]]
    .assert_eq(&sends);
    let sets = shown(&|effect| matches!(effect, StmtKind::Set(..)));
    expect![[r#"
        Nothing by []
            let ignored = limit / b
            let other = a - b
            if other > 0
              count := other
    "#]]
    .assert_eq(&sets);
}

#[test]
fn a_slice_reads_the_fields_that_its_functions_read() {
    let system = machines(
        "function inner(s : {a : Int; b : Int; c : Int}) : Int = s.a
function outer(s : {a : Int; b : Int; c : Int}) : Int = if s.c < 0 then 0 else inner(s)

machine fields where true
  variable parts : {a : Int; b : Int; c : Int} = {a := 0; b := 0; c := 0}
  variable result : Int = 0
  on ask _
    result := outer(parts)",
    );
    let divided = scattered(&system, &system.machines[0]);
    let found = slices(&divided.actions[0]).unwrap();
    let reads = |slice: &Slice| slice.reads.iter().map(|var| var.index()).collect::<Vec<_>>();
    // The fields are the variables 0, 1 and 2.
    assert_eq!(found.iter().map(reads).collect::<Vec<_>>(), [[0, 2]]);
}
