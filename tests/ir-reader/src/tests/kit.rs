//! Helpers for tests, which write small systems as text.

use expect_test::Expect;

use crate::{kept, parse};
use evc_ir::expr::ExprKind;
use evc_ir::simplify::{
    common_definitions, common_subexpressions, conditions, constants, dead, early_updates, fields,
    first_event, hoist_faults, index, inline_conditions, join, late_definitions, loops, merge,
    open, order, single, sink, unused, updates,
};
use evc_ir::system::System;
use evc_ir::text::print;
use evc_ir::verify::verify;

/// The declarations of every test system.
pub const HEAD: &str = "\
system small from \"small.evml\"

data Shape = Point of Unit | Line of Int * Int

parameter limit : Int
parameter uid : Loc -> Int

input ask ``ask`` : Int * Int
input sum ``sum`` : Int + Bool
internal note ``small note`` : Int
output out ``out`` : Int
action tick ``tick`` : Int
";

/// The variables of the machine in most tests.
const VARIABLES: &str = "\
machine small where true
  variable count : Int = 0
  variable ring : (epoch : Int, voted : Bool) = (1, false)
";

/// A text without its common indentation.
fn dedented(text: &str) -> String {
    let lines = || text.lines().filter(|line| !line.trim().is_empty());
    let indent = lines().map(|line| line.len() - line.trim_start().len()).min().unwrap_or(0);
    text.lines().map(|line| format!("{}\n", line.get(indent..).unwrap_or(""))).collect()
}

/// A system with these machines.
pub fn machines(text: &str) -> System {
    let text = format!("{HEAD}\n{}", dedented(text));
    parse(&text).unwrap_or_else(|errors| {
        let errors: Vec<_> = errors.iter().map(ToString::to_string).collect();
        panic!("{}\n{text}", errors.join("\n"))
    })
}

/// A system with one machine that has these actions.
pub fn actions(text: &str) -> System {
    let text: Vec<_> = dedented(text).lines().map(|line| format!("  {line}")).collect();
    machines(&format!("{VARIABLES}\n{}", text.join("\n")))
}

/// The machines of a system as text, without frame conditions.
pub fn shown(system: &System) -> String {
    let text = print(system);
    let machines = text.find("\nmachine ").and_then(|start| text.get(start + 1..));
    let lines = machines.unwrap_or_default().lines();
    let lines =
        lines.filter(|line| !line.starts_with("  only ") && !line.starts_with("  nothing "));
    let text = lines.map(|line| format!("{line}\n")).collect::<String>();
    format!("{}\n", text.replace("\n\n\n", "\n\n").trim_end())
}

/// A pass over a whole system.
pub type Pass = fn(&mut System);

fn bodies(system: &mut System, run: impl Fn(&mut evc_ir::Action)) {
    system.machines.iter_mut().flat_map(|machine| &mut machine.actions).for_each(run);
}

pub const INLINE_CONDITIONS: Pass = |system| bodies(system, inline_conditions::run);
pub const DEAD: Pass = |system| bodies(system, dead::run);
pub const JOIN: Pass = |system| bodies(system, |action| join::run(&mut action.body));
pub const ORDER: Pass = |system| bodies(system, |action| order::run(&mut action.body));
pub const HOIST_FAULTS: Pass = hoist_faults::run;
pub const SINK: Pass = |system| bodies(system, sink::run);
pub const EARLY_UPDATES: Pass =
    |system| bodies(system, |action| early_updates::run(&mut action.body));
pub const LATE_DEFINITIONS: Pass =
    |system| bodies(system, |action| late_definitions::run(&mut action.body));
pub const UNUSED: Pass = unused::run;
pub const INDEX: Pass = index::run;
pub const LOOPS: Pass = |system| bodies(system, loops::run);
pub const COMMON_DEFINITIONS: Pass = |system| bodies(system, common_definitions::run);
pub const UPDATES: Pass = |system| bodies(system, |action| updates::run(&mut action.body));
pub const FIRST_EVENT: Pass = first_event::run;
pub const CONDITIONS: Pass = conditions::run;
pub const CONSTANTS: Pass = constants::run;
pub const FIELDS: Pass = fields::run;
pub const MERGE: Pass = merge::run;
pub const OPEN: Pass = open::run;
pub const SINGLE: Pass = single::run;
pub const COMMON_SUBEXPRESSIONS: Pass = |system| {
    let params: Vec<_> = system.params.iter().map(|param| param.name.clone()).collect();
    let name = |kind: &ExprKind| match kind {
        ExprKind::Param(id) => Some(params[id.index()].clone()),
        _ => None,
    };
    bodies(system, |action| common_subexpressions::run(action, &name));
};

/// Compares the result of a pass. The system must be well formed before and after it.
pub fn check_pass(pass: Pass, mut system: System, expected: &Expect) {
    assert_eq!(verify(&system), Ok(()), "{}", print(&system));
    pass(&mut system);
    let text = print(&system);
    assert_eq!(verify(&system), Ok(()), "{text}");
    expected.assert_eq(&shown(&system));
    assert_eq!(parse(&text).map(kept), Ok(kept(system)), "{text}");
}
