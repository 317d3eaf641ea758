//! Helpers for tests, which write small systems as text.

use expect_test::Expect;

use crate::{kept, parse};
pub use evc_ir::simplify::*;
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

/// Compares the result of a pass. The system must be well formed before and after it.
pub fn check_pass(pass: Pass, mut system: System, expected: &Expect) {
    assert_eq!(verify(&system), Ok(()), "{}", print(&system));
    pass.run(&mut system);
    let text = print(&system);
    assert_eq!(verify(&system), Ok(()), "{text}");
    expected.assert_eq(&shown(&system));
    assert_eq!(parse(&text).map(kept), Ok(kept(system)), "{text}");
}
