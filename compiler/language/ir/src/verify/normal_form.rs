//! Rule 13 for the [normal form](crate::in_place::normalise). Each function and each action is
//! evaluated symbolically before and after normalisation. Nothing but their code may differ.

use std::collections::BTreeSet;

use super::equivalence::Comparison;
use super::{Violation, require, verify};
use crate::expr::Pat;
use crate::summaries::Summaries;
use crate::system::{Action, Function, Stmt, StmtKind, System, Trigger};

/// Checks that `system`, which was normalised from `original`, behaves like it. Each loop of
/// `original` must bind a local.
///
/// # Errors
/// The first violation of each function and action.
pub fn check_normal_form(original: &System, system: &System) -> Result<(), Vec<Violation>> {
    verify(system)?;
    let summaries = &Summaries::of_functions(&original.functions);
    let comparison = Comparison { system: original, summaries };
    let compare = |before: &Action, after: &Action| {
        if before == after {
            Ok(())
        } else {
            comparison.compare_actions(&BTreeSet::new(), before, after)
        }
    };
    let mut violations = Vec::new();
    let mut check = |place: String, checked: Result<(), String>| {
        violations.extend(checked.err().map(|rule| Violation { place, rule }));
    };
    let mut restored = system.clone();
    for (before, function) in original.functions.iter().zip(&mut restored.functions) {
        let is_same = compare(&function_as_action(before), &function_as_action(function)).is_ok();
        let checked = require(is_same, "the result or the faults are not those of the text");
        check(before.name.to_string(), checked);
        function.body.clone_from(&before.body);
        function.locals.truncate(before.locals.len());
    }
    let root = restored.machines.get_mut(system.root.index()).expect("a system has its root");
    for (before, action) in original[original.root].actions.iter().zip(&mut root.actions) {
        check(format!("{:?}", before.trigger), compare(before, action));
        action.body.clone_from(&before.body);
        action.locals.truncate(before.locals.len());
    }
    check("system".to_owned(), require(restored == *original, "more than code has changed"));
    if violations.is_empty() { Ok(()) } else { Err(violations) }
}

/// Returns an action whose only effect is to yield the result of `function`, so that functions can
/// be compared like actions.
fn function_as_action(function: &Function) -> Action {
    Action {
        trigger: Trigger::Other,
        pattern: Pat::Wild,
        guard: None,
        key: Vec::new(),
        locals: function.locals.clone(),
        body: vec![Stmt { kind: StmtKind::Yield(function.body.clone()), span: function.span }],
    }
}
