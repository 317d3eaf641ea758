//! Which functions may apply themselves.

use expect_test::expect;

use super::kit::HEAD;
use crate::parse;
use evc_ir::recursion::Recursion;
use evc_ir::system::FunctionId;

#[test]
fn the_functions_of_a_circle_recur() {
    let applies = |(name, applied): &(&str, &str)| {
        let applied: Vec<_> =
            applied.split_whitespace().map(|other| format!("{other}(n)")).collect();
        let body = if applied.is_empty() { "n".to_owned() } else { applied.join(" + ") };
        format!("function {name}(n : Int) : Int = {body}\n")
    };
    let functions = [
        ("plain", ""),
        ("own", "own plain"),
        ("one", "two own"),
        ("two", "three"),
        ("three", "one two"),
        ("around", "three around two"),
        ("user", "plain one"),
        ("start", "helper"),
        ("helper", "start"),
        ("other", "helper start"),
    ];
    let text: String = functions.iter().map(applies).collect();
    let system =
        parse(&format!("{HEAD}\n{text}\nmachine small where true\n")).expect("it is well formed");
    let recursion = Recursion::of(&system.functions);
    let words = |index: usize| {
        let id = FunctionId(index as u32);
        let recurs = if recursion.recurs(id) { " recurs" } else { "" };
        format!("{}:{recurs}\n", system.functions[index].name)
    };
    expect![[r#"
        plain:
        own: recurs
        one: recurs
        two: recurs
        three: recurs
        around: recurs
        user:
        start: recurs
        helper: recurs
        other:
    "#]]
    .assert_eq(&(0..functions.len()).map(words).collect::<String>());
}
