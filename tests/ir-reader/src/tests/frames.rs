//! Frame conditions: computed, and checked where they are declared.

use super::kit::*;
use crate::parse;
use evc_ir::frames::{may_fault, reads_after};
use evc_ir::text::print;

const BODY: &str = "
machine small where true
  variable count : Int = 0
  variable idle : Int = 0

  on ask _
    if true
      count := 0
      send out 0 to self

  on sum _
    perform (0, self, message note 1)

  on other
    count := 1

  on tick _ when count > 0
    send out 1 to self

  offering
    send tick count to self
";

#[test]
fn frames_look_into_branches_and_values() {
    let text = print(&machines(BODY));
    let frames: Vec<_> =
        text.lines().filter(|l| l.starts_with("  only") || l.starts_with("  nothing")).collect();
    let expected = [
        "  only ask, other affects count",
        "  nothing affects idle",
        "  only sum sends note",
        "  only ask, tick sends out",
        "  only offering sends tick",
    ];
    assert_eq!(frames, expected);
}

/// The errors in declared frame conditions.
fn declared(frames: &str) -> String {
    let errors = parse(&format!("{HEAD}{BODY}{frames}")).err().unwrap_or_default();
    let errors: Vec<_> = errors.iter().map(|error| error.message.as_str()).collect();
    errors.join("; ")
}

#[test]
fn declared_conditions_hold_or_are_reported() {
    for fine in [
        "  only ask, other affects count",
        "  only ask, sum, other affects count",
        "  nothing affects idle",
        "  only tick affects idle",
        "  only tick, ask sends out",
        "  nothing sends ask",
        "  only offering, other sends tick",
    ] {
        assert_eq!(declared(fine), "", "{fine}");
    }
    let cases = [
        ("  only ask affects count", "this does not hold: `other` affects `count`"),
        ("  nothing affects count", "this does not hold: `ask`, `other` affects `count`"),
        ("  only other, ask sends out", "this does not hold: `tick` sends `out`"),
        ("  nothing sends note", "this does not hold: `sum` sends `note`"),
        ("  only tick sends tick", "this does not hold: `offering` sends `tick`"),
        ("  nothing affects ring", "there is no variable `ring` here"),
        ("  only ask sends ring", "there is no message `ring` here"),
        ("  only ask, tock affects idle", "there is no action `tock`"),
    ];
    for (frame, problem) in cases {
        assert_eq!(declared(frame), problem, "{frame}");
    }
    let wrong = format!("{HEAD}{BODY}\n  only ask affects count");
    let errors = parse(&wrong).unwrap_err();
    assert_eq!(errors[0].position.line as usize, wrong.lines().count());
    assert_eq!(errors[0].position.column, 3);
}

#[test]
fn blocks_say_what_they_read_and_whether_they_may_fault() {
    let body = |stmt: &str| {
        let system = actions(&format!("  on ask _\n    if true\n      {stmt}"));
        system.machines[0].actions[0].body.clone()
    };
    assert!(reads_after(&body("send out (after count) to self")));
    assert!(!reads_after(&body("send out count to self")));
    assert!(may_fault(&body("send out (1 / count) to self")));
    assert!(may_fault(&body("send out 1 to self after 1")), "a delay may be negative");
    assert!(!may_fault(&body("send out 1 to self")));
}
