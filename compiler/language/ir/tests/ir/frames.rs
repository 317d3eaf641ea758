//! Frame conditions, and the other summaries of blocks.

use evc_ir::frames::{may_fault, reads_after};
use evc_ir::text::print_system;

use crate::kit::{UNOPTIMISED, body, is_frame_condition, lowered};

#[test]
fn frames_look_into_branches_and_values() {
    let text = r"action tick : Int
        enable tick from Noted ;;
        class Saved = Memory (\_. {}, \slf. \_. \_. {note'send slf 1}, sum'base) ;;
        main Ask (\a. \b. {tell a | a > b}) || ((\_. \_. \saved. saved) o (sum'base, Saved))";
    let text = print_system(&lowered(text, &UNOPTIMISED));
    let frames: Vec<_> = text.lines().filter(|line| is_frame_condition(line)).collect();
    let expected = [
        "  only sum affects Saved",
        "  only note affects Noted",
        "  only sum sends note",
        "  only ask sends out",
        "  only offering sends tick",
    ];
    assert_eq!(frames, expected);
}

#[test]
fn blocks_say_what_they_read_and_whether_they_may_fault() {
    let block = |state: &str, send: &str| {
        let text =
            format!(r"main With ({state} 0 (\a. \_. \_. a)) (\a. \b. \n. {{{send} | a > b}})");
        body(&mut lowered(&text, &UNOPTIMISED)).clone()
    };
    assert!(reads_after(&block("New", "tell n")));
    assert!(!reads_after(&block("Old", "tell n")));
    assert!(may_fault(&block("Old", "tell (1 / n)")));
    assert!(may_fault(&block("Old", "out''send n client 1")), "a delay may be negative");
    assert!(!may_fault(&block("Old", "tell 1")));
}
