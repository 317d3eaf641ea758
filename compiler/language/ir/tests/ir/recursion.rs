//! Which functions may apply themselves.

use evc_ir::recursion::Recursion;
use evc_ir::{ExprKind, Function, FunctionId, Ty};

use crate::kit::{UNOPTIMISED, expr, lowered};

#[test]
fn the_functions_of_a_circle_recur() {
    let calls = [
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
    let id =
        |name: &str| FunctionId(calls.iter().position(|(own, _)| *own == name).unwrap() as u32);
    let text =
        r"letrec down n = if n < 1 then 0 else down (n - 1) ;; main Ask (\a. \_. {tell (down a)})";
    let template = lowered(text, &UNOPTIMISED).functions.remove(0);
    let functions = calls.map(|(name, callees)| {
        let call = |callee| expr(ExprKind::Invoke(id(callee), Vec::new()), Ty::Int);
        let results = ExprKind::List(callees.split_whitespace().map(call).collect());
        let body = expr(results, Ty::List(Ty::Int.into()));
        Function { name: name.into(), body, is_recursive: false, ..template.clone() }
    });
    let recursion = Recursion::analyse(&functions);
    let names = calls.iter().map(|(name, _)| *name);
    let recursive: Vec<_> = names.filter(|name| recursion.may_recurse(id(name))).collect();
    assert_eq!(recursive, ["own", "one", "two", "three", "around", "start", "helper"]);
}
