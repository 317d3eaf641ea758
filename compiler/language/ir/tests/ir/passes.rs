//! The passes, from evml to the text of the IR: what they remove, what remains because it may
//! fault, and that they evaluate nothing additional.
//!
//! The kind of a case names the passes that run, in order. The last one is under test.

use evc_ir::simplify::{Passes, UNUSED_ACTIONS};
use evc_ir::verify::verify;
use evc_ir::{ExprKind, GroupId, ParamId, System, visit};

use crate::kit::{UNOPTIMISED, lowered, shown};

/// Replaces each call of the parameter `childless` with the test whether the first group is empty.
/// evml has no form for this test, and lowering puts it only where a class may halt.
fn insert_group_tests(system: &mut System) {
    let Some(index) = system.params.iter().position(|it| it.name == "childless") else { return };
    let parameter = ExprKind::Param(ParamId(index as u32));
    for action in &mut system.machines[0].actions {
        visit::each_in_action_mut(action, &mut |expr| {
            if matches!(&expr.kind, ExprKind::Call(function, _) if function.kind == parameter) {
                expr.kind = ExprKind::Childless(GroupId(0));
            }
        });
    }
}

#[test]
fn cases() {
    let passes = Passes::ALL.sequence();
    evc_corpus::check("tests/passes", |case| {
        let mut system = lowered(case.text(), &UNOPTIMISED);
        insert_group_tests(&mut system);
        // Empty actions would only make each output longer.
        UNUSED_ACTIONS.run(&mut system);
        let mut before = system.clone();
        for name in case.kind().split(", ") {
            before.clone_from(&system);
            let pass = passes.iter().find(|pass| pass.name == name);
            pass.unwrap_or_else(|| panic!("there is no pass `{name}`")).run(&mut system);
            assert_eq!(verify(&system), Ok(()), "after `{name}`:\n{}", shown(&system));
        }
        difference(&shown(&before), &shown(&system))
    });
}

/// The lines of two texts, with `-` before the removed ones and `+` before the added ones.
fn difference(before: &str, after: &str) -> String {
    let lines = diff::lines(before, after).into_iter().map(|line| match line {
        diff::Result::Left(line) => format!("- {line}"),
        diff::Result::Both(line, _) => format!("  {line}"),
        diff::Result::Right(line) => format!("+ {line}"),
    });
    lines.collect::<Vec<_>>().join("\n")
}
