//! The comparison of sub-processes with their machines.

use std::collections::BTreeMap;

use evc_ir::{Action, Expr, ExprKind, Machine, Stmt, StmtKind, System, VarId, visit};
use evc_solver::Solver;
use expect_test::expect;

use super::{compare, from_class, from_file, judge_mistakes, kind, lowered, runs, text};
use crate::Sameness;
use crate::tests::kit::solver;

/// Classes of integers with sub-processes.
const DELEGATIONS: [&str; 14] = [
    r"a'base >>= (\n. (\l.\x. {n + x}) o b'base)",
    r"Many >>= (\n. Output (\l. {n}))",
    r"a'base >>= (\n. Once ((\l.\x. {x | x = n}) o b'base))",
    r"a'base >>= (\n. State (\l. n, add, b'base))",
    r"Once (a'base) >>= (\n. b'base until Many)",
    r"(a'base >>= (\n. (\l.\x. {n * x}) o b'base)) until Many",
    r"(a'base >>= (\n. Output (\l. {n}))) ? (\l. {p})",
    r"State (\l. 0, add, a'base >>= (\n. (\l.\x. {n}) o b'base))",
    r"a'base >>= (\n. b'base >>= (\m. (\l.\x. {m | x = n}) o Many))",
    r"a'base >>= (\n. if n > p then Output (\l. {n}) else (\l.\x. {x - n}) o b'base)",
    r"((\l.\x. {(x, l, 7)}) o a'base) >>= (\(n, at, k). (\l.\x. {n + k | l = at}) o b'base)",
    r"((\l.\x. {(x, x)}) o a'base) >>= (\(n, m). (\l.\x. {n - m + x}) o b'base)",
    r"a'base >>= (\n. let f = \x. x + n in (\l.\x. {f x}) o b'base)",
    r"(a'base >>= (\n. b'base @ ls)) || (b'base >>= (\n. let k = n + 1 in Output (\l. {k})))",
];

#[test]
fn each_form_of_delegation_is_compiled_as_defined() {
    let Some(mut solver) = solver() else { return };
    let mut open = Vec::new();
    for class in DELEGATIONS {
        let analysis = from_class(class);
        let result = text(&compare(&analysis, &lowered(&analysis), &mut solver));
        if result != "equal" {
            open.push(format!("{class}: {result}"));
        }
    }
    assert_eq!(open, [""; 0]);
}

/// No sub-process exists where the source of its `>>=` is not placed.
#[test]
fn a_delegation_with_a_placed_source_is_compiled_as_defined() {
    let Some(mut solver) = solver() else { return };
    for class in [
        r"(a'base @ {c}) >>= (\n. Output (\l. {n}))",
        r"(a'base @ {c}) >>= (\n. (\l.\x. {n + x}) o b'base)",
        r"(if p > 0 then a'base else Null) >>= (\n. Output (\l. {n}))",
        r"a'base >>= (\n. (b'base @ {c}) >>= (\m. (\l.\x. {n + m + x}) o Many))",
        r"((a'base @ {c}) >>= (\n. (\l.\x. {n + x}) o b'base)) || b'base",
    ] {
        let analysis = from_class(class);
        let result = text(&compare(&analysis, &lowered(&analysis), &mut solver));
        assert_eq!(result, "equal", "{class}");
    }
}

/// Lowering knows which function it is, but the check considers all starting values.
#[test]
fn a_function_that_a_known_starting_value_chooses_is_no_difference() {
    let Some(mut solver) = solver() else { return };
    for class in [
        r"((\l.\x. {(x, true)}) o a'base) >>= (\(n, up).
            let f = if up then (\y. y + n) else (\y. y - n) in (\l.\y. {f y}) o b'base)",
        r"((\l.\x. {inl x}) o a'base) >>= (\e.
            let f = case e of inl n => (\y. y + 1) of inr u => (\y. y + u + 2)
            in (\l.\y. {f y}) o b'base)",
        // In these classes, another function, a class, an argument or a pattern hides the choice.
        r"((\l.\x. {(x, true)}) o a'base) >>= (\(n, up).
            let f = if up then (\y. y + n) else (\y. y - n) in
            let g y = f (f y) in (\l.\y. {g y}) o b'base)",
        r"((\l.\x. {(x, true)}) o a'base) >>= (\(n, up).
            let f = if up then (\y. y + n) else (\y. y - n) in
            class Inner = (\l.\y. {f y}) o b'base in Once (Inner))",
        r"((\l.\x. {(x, true)}) o a'base) >>= (\(n, up).
            let twice h = \y. h (h y) in
            let g = twice (if up then (\y. y + n) else (\y. y - n)) in (\l.\y. {g y}) o b'base)",
        r"((\l.\x. {(x, true)}) o a'base) >>= (\(n, up).
            let (f, k) = if up then ((\y. y + n), 1) else ((\y. y - n), 1)
            in (\l.\y. {f y + k}) o b'base)",
        r"((\l.\x. {(x, true)}) o a'base) >>= (\(n, up).
            class Inner = if up then b'base else Many in (\l.\y. {n + y}) o Inner)",
    ] {
        let analysis = from_class(class);
        let result = compare(&analysis, &lowered(&analysis), &mut solver);
        assert!(!matches!(result, Sameness::Differs(_)), "{class}: {}", text(&result));
    }
}

/// Both sub-processes of each class are the body of `Map`, so the hints of one also fit the other.
#[test]
fn one_class_with_two_captured_functions_is_no_difference() {
    let Some(mut solver) = solver() else { return };
    for delegation in [
        r"a'base >>= (\n. if n > 0 then Map (\y. y + n) else Map (\y. y - 1))",
        r"a'base >>= (\n. if false then Map (\y. y + n) else Map (\y. y - 1))",
        r"(a'base >>= (\n. Map (\y. y + 1))) || (a'base >>= (\n. Map (\y. y - 1)))",
        r"let each f = a'base >>= (\n. Map f) in each (\y. y + 1) || each (\y. y - 1)",
        r"a'base >>= (\n. if n > 0 then Many >>= (\m. Map (\y. y + 1))
            else Many >>= (\m. Map (\y. y - 1)))",
    ] {
        let class =
            format!(r"class Map (f : Int -> Int) = (\l.\y. {{f y}}) o b'base in {delegation}");
        let analysis = from_class(&class);
        let result = compare(&analysis, &lowered(&analysis), &mut solver);
        assert!(!matches!(result, Sameness::Differs(_)), "{class}: {}", text(&result));
    }
}

/// Each text is compared with the system of a text that has `-` in place of `+`. The texts have the
/// same places, so the hints fit both.
#[test]
fn a_mistake_in_a_local_function_that_nothing_chooses_is_a_difference() {
    let Some(mut solver) = solver() else { return };
    for class in [
        r"a'base >>= (\n. let f y = y + n in (\l.\y. {f y}) o b'base)",
        r"a'base >>= (\n. let f y = y + n in let g y = f (f y) in (\l.\y. {g y}) o b'base)",
        r"a'base >>= (\n. let f y = y + n in class Inner = (\l.\y. {f y}) o b'base in Once (Inner))",
    ] {
        let wrong = lowered(&from_class(&class.replace('+', "-")));
        let result = compare(&from_class(class), &wrong, &mut solver);
        assert!(matches!(result, Sameness::Differs(_)), "{class}: {}", text(&result));
    }
}

#[test]
fn mistakes_in_delegations_are_seen_or_change_nothing() {
    let Some(mut solver) = solver() else { return };
    let counts = judge_mistakes(&DELEGATIONS.map(from_class), 140, &mut solver);
    expect![[r#"
        differs, runs agree: 1
        differs, runs differ: 106
        equal, runs agree: 32
        undecided, runs agree: 1
    "#]]
    .assert_eq(&counts);
}

/// A lowering that gave a sub-process the variable of its parent would compile the first class like
/// the second. The texts have the same places, so the hints fit both.
#[test]
fn a_sub_process_does_not_go_on_from_the_state_of_its_parent() {
    let Some(mut solver) = solver() else { return };
    let class = |first: &str| {
        from_class(&format!(
            r"State (\l. 0, add, a'base) >>= (\n. State (\l. {first}, add, a'base))"
        ))
    };
    let result = compare(&class("0"), &lowered(&class("n")), &mut solver);
    assert!(matches!(result, Sameness::Undecided(_) | Sameness::Differs(_)), "{}", text(&result));
}

/// A change of an action, at the statement or expression with a number. It returns whether the
/// action has that many places for the change.
type Mistake = fn(&Machine, &mut Action, usize) -> bool;

const MISTAKES: [(&str, Mistake); 11] = [
    ("a spawn is dropped", |_, action, at| {
        edit(action, at, is_spawn, |block, at| drop(block.remove(at)))
    }),
    ("a spawn is doubled", |_, action, at| {
        edit(action, at, is_spawn, |block, at| block.insert(at, block[at].clone()))
    }),
    ("arguments are exchanged", |_, action, at| edit(action, at, is_spawn, exchange_arguments)),
    ("a step is dropped", |_, action, at| {
        edit(action, at, is_step, |block, at| drop(block.remove(at)))
    }),
    ("a step comes before a spawn", |_, action, at| edit(action, at, is_step, step_before_spawns)),
    ("two steps are exchanged", |_, action, at| edit(action, at, is_step, exchange_with_next_step)),
    ("a stop is dropped", |_, action, at| {
        edit(action, at, is_stop, |block, at| drop(block.remove(at)))
    }),
    ("a stop is added", add_stop),
    ("`first` is false", make_first_false),
    ("a key has the wrong argument", change_key),
    ("a key is invented", invent_key),
];

fn is_spawn(stmt: &Stmt) -> bool {
    matches!(stmt.kind, StmtKind::Spawn { .. })
}

fn is_step(stmt: &Stmt) -> bool {
    matches!(stmt.kind, StmtKind::Step { into: None, .. })
}

fn is_stop(stmt: &Stmt) -> bool {
    stmt.kind == StmtKind::Stop
}

/// Changes the block around the wanted statement with a number.
fn edit(
    action: &mut Action,
    number: usize,
    is_wanted: fn(&Stmt) -> bool,
    change: fn(&mut Vec<Stmt>, usize),
) -> bool {
    let mut left = number;
    let mut open = vec![&mut action.body];
    while let Some(block) = open.pop() {
        let wanted: Vec<usize> = (0..block.len()).filter(|at| is_wanted(&block[*at])).collect();
        if let Some(at) = wanted.get(left) {
            change(block, *at);
            return true;
        }
        left -= wanted.len();
        open.extend(block.iter_mut().flat_map(visit::blocks_mut));
    }
    false
}

/// Exchanges the first two different arguments that have one type.
fn exchange_arguments(block: &mut Vec<Stmt>, at: usize) {
    let mut spawn = block.remove(at);
    if let StmtKind::Spawn { args, .. } = &mut spawn.kind {
        let mut pairs =
            (0..args.len()).flat_map(|second| (0..second).map(move |first| (first, second)));
        if let Some((first, second)) = pairs.find(|(one, other)| {
            args[*one].ty == args[*other].ty && !args[*one].is_same(&args[*other])
        }) {
            args.swap(first, second);
        }
    }
    block.insert(at, spawn);
}

/// Moves a step to the beginning of its block, if that spawns machines of the group.
fn step_before_spawns(block: &mut Vec<Stmt>, at: usize) {
    let step = block.remove(at);
    let mut has_spawn = false;
    visit::each_stmt(&block[..at], &mut |stmt| {
        has_spawn |= matches!((&stmt.kind, &step.kind),
            (StmtKind::Spawn { group, .. }, StmtKind::Step { group: stepped, .. })
                if group == stepped);
    });
    block.insert(if has_spawn { 0 } else { at }, step);
}

fn exchange_with_next_step(block: &mut Vec<Stmt>, at: usize) {
    if block.get(at + 1).is_some_and(is_step) {
        let step = block.remove(at);
        block.insert(at + 1, step);
    }
}

fn add_stop(machine: &Machine, action: &mut Action, number: usize) -> bool {
    if number > 0 || machine.argument_count() == 0 {
        return false;
    }
    let Some(last) = action.body.last() else { return false };
    action.body.push(Stmt { kind: StmtKind::Stop, span: last.span });
    true
}

fn make_first_false(machine: &Machine, action: &mut Action, number: usize) -> bool {
    if number > 0 || machine.argument_count() == 0 {
        return false;
    }
    visit::each_in_action_mut(action, &mut |part| {
        if part.kind == ExprKind::First {
            part.kind = ExprKind::Bool(false);
        }
    });
    true
}

/// Compares a part of the message with another argument, as a key that is inherited wrongly does.
fn change_key(machine: &Machine, action: &mut Action, number: usize) -> bool {
    let Some((argument, value)) = action.key.get_mut(number) else { return false };
    let mut others = (0..machine.argument_count() as u32).map(VarId);
    *argument =
        others.find(|id| id != argument && machine[*id].ty == value.ty).unwrap_or(*argument);
    true
}

/// Gives an action without a key one that compares an argument with a part of the message.
fn invent_key(machine: &Machine, action: &mut Action, number: usize) -> bool {
    if !action.key.is_empty()
        || number >= machine.argument_count()
        || action.acts_only_at_first_event()
    {
        return false;
    }
    let argument = VarId(number as u32);
    let ty = &machine[argument].ty;
    visit::each_bound_local(&action.pattern, &mut |local| {
        if action.key.is_empty() && action.locals[local.index()].ty == *ty {
            let value = Expr::new(ExprKind::Local(local), ty.clone(), machine[argument].span);
            action.key.push((argument, value));
        }
    });
    true
}

/// All well-formed systems that have a mistake once.
fn with_mistake(system: &System, mistake: Mistake) -> Vec<System> {
    let mut all = Vec::new();
    for (index, machine) in system.machines.iter().enumerate() {
        for at in 0..machine.actions.len() {
            for number in 0.. {
                let mut wrong = system.clone();
                if !mistake(machine, &mut wrong.machines[index].actions[at], number) {
                    break;
                }
                if wrong != *system && evc_ir::verify::verify(&wrong).is_ok() {
                    all.push(wrong);
                }
            }
        }
    }
    all
}

/// Plants each mistake at each of its places, none of which may be proved. Returns how many systems
/// are rejected, and in how many of these a random run notices the mistake.
fn reject_all_mistakes(path: &str, solver: &mut Solver) -> String {
    let analysis = from_file(path);
    let system = lowered(&analysis);
    let mut table = String::new();
    for (name, mistake) in MISTAKES {
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for wrong in with_mistake(&system, mistake) {
            let sameness = compare(&analysis, &wrong, solver);
            let is_rejected = matches!(sameness, Sameness::Differs(_) | Sameness::Undecided(_));
            assert!(
                is_rejected,
                "{name}: {}\n{}",
                text(&sameness),
                evc_ir::text::print_system(&wrong)
            );
            *counts.entry(kind(&sameness)).or_default() += 1;
            *counts.entry("noticed in runs").or_default() +=
                usize::from(runs::differ(&system, &wrong, &analysis.sources));
        }
        table += &format!("{name}: {counts:?}\n");
    }
    table
}

#[test]
fn mistakes_in_the_sub_processes_of_two_thirds_are_rejected() {
    let Some(mut solver) = solver() else { return };
    let table = reject_all_mistakes("examples/two-thirds/two-thirds.evml", &mut solver);
    expect![[r#"
        a spawn is dropped: {"differs": 4, "noticed in runs": 3}
        a spawn is doubled: {"differs": 4, "noticed in runs": 3}
        arguments are exchanged: {"differs": 2, "noticed in runs": 1}
        a step is dropped: {"differs": 10, "noticed in runs": 7}
        a step comes before a spawn: {"differs": 4, "noticed in runs": 3}
        two steps are exchanged: {}
        a stop is dropped: {"differs": 3, "noticed in runs": 2}
        a stop is added: {"differs": 10, "noticed in runs": 5}
        `first` is false: {"differs": 4, "noticed in runs": 3}
        a key has the wrong argument: {"differs": 2, "noticed in runs": 0}
        a key is invented: {"differs": 3, "noticed in runs": 2}
    "#]]
    .assert_eq(&table);
}

#[test]
#[ignore = "long"]
fn mistakes_in_the_sub_processes_of_paxos_are_rejected() {
    let Some(mut solver) = solver() else { return };
    let table = reject_all_mistakes("examples/paxos/paxos.evml", &mut solver);
    expect![[r#"
        a spawn is dropped: {"differs": 16, "noticed in runs": 1, "undecided": 3}
        a spawn is doubled: {"differs": 16, "noticed in runs": 1, "undecided": 3}
        arguments are exchanged: {"noticed in runs": 1, "undecided": 1}
        a step is dropped: {"differs": 19, "noticed in runs": 2, "undecided": 2}
        a step comes before a spawn: {"differs": 16, "noticed in runs": 1, "undecided": 2}
        two steps are exchanged: {"differs": 4, "noticed in runs": 0, "undecided": 1}
        a stop is dropped: {"differs": 6, "noticed in runs": 0}
        a stop is added: {"differs": 8, "noticed in runs": 3}
        `first` is false: {"differs": 5, "noticed in runs": 1}
        a key has the wrong argument: {}
        a key is invented: {"differs": 3, "noticed in runs": 2}
    "#]]
    .assert_eq(&table);
}
