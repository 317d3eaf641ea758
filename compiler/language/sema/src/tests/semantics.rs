//! The statements that properties and messages stand for.

use super::{FILE, analysed, render};
use evc_hir::semantics::format_statements;

#[track_caller]
pub(super) fn stated(text: &str) -> String {
    let (hir, found) = analysed(text);
    assert_eq!(render(text, &found), "", "{text}");
    let (program, _) = evc_syntax::parse(FILE, text);
    let statements = format_statements(&program, &hir);
    assert!(statements.is_ascii(), "{statements}");
    statements
}

const COUNTER: &str = "specification counter
options noextra
parameter start : Int | (start >= 0)
parameter other : Bool
input tick : Int
internal more : Int
let on_tick slf k total = total + k ;;
class Total = State (\\slf. start, on_tick, tick'base) ;;
class Before = Memory (\\slf. start, on_tick, tick'base) ;;
";

#[test]
fn a_class_is_a_state_behind_its_local_definitions() {
    const CLASSES: &str = "
        class Front = let add slf k total = total + k in State (\\slf. 0, add, tick'base) ;;
        class Inner n = class X = tick'base in (let i slf = n in State (i, on_tick, X)) ;;
        class Behind = (State (\\slf. 0, add, tick'base)) where add = on_tick ;;
        class Old = let add slf k total = total + k in Memory (\\slf. 0, add, tick'base) ;;
        progress front on a then b in Front with tick'base == a < b ;;
        progress inner on a then b in Inner n with tick'base == a < b ;;
        progress behind on a then b in Behind with tick'base == a < b ;;
        progress old on a then b in Old with tick'base == a < b ;;";
    let (hir, found) = analysed(&format!("{COUNTER}{CLASSES}"));
    assert!(found.is_empty(), "{found:?}");
    let states: Vec<_> = hir.properties.iter().map(|p| (p.name.as_str(), p.is_state)).collect();
    let expected = [("front", true), ("inner", true), ("behind", true), ("old", false)];
    assert_eq!(states, expected);
}
