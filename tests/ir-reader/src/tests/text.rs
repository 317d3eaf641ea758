//! Printing and parsing of the text form.

use expect_test::expect;

use super::kit::*;
use crate::{kept, parse};
use evc_ir::expr::{Expr, ExprKind};
use evc_ir::system::StmtKind;
use evc_ir::text::{expression, print};
use evc_ir::ty::Ty;

/// Parses a text and compares it with its printed form.
fn check(text: &str) {
    let system = parse(text).unwrap_or_else(|errors| panic!("{errors:#?}"));
    assert_eq!(print(&system), text, "{}", print(&system));
}

#[test]
fn a_whole_system() {
    check(include_str!("laws/whole.ir"));
}

#[test]
fn the_machine_to_install_is_the_first_unless_the_text_says_so() {
    let text = "system s from \"s\" runs second\n\n\nmachine first_one where true\n\n\n\
                machine second where true\n\n";
    let system = parse(text).unwrap();
    assert_eq!(system[system.root].name, "second");
    assert_eq!(print(&system).replace('\n', ""), text.replace('\n', ""));
}

/// Parses a definition's value and prints it.
fn value(text: &str) -> String {
    let text = format!("  on ask (a, b)\n    let c = (a, b)\n    let _ = {text}");
    let system = actions(&text);
    let action = &system.machines[0].actions[0];
    let StmtKind::Let(_, value) = &action.body[1].kind else { panic!("{text}") };
    let again = print(&system);
    assert_eq!(parse(&again).map(kept), Ok(kept(system.clone())), "{again}");
    let line = again.lines().find_map(|line| line.strip_prefix("    let _ = "));
    let shown = expression(&system, &system.machines[0], &action.locals, value);
    assert!(line.is_some_and(|line| line.len() >= shown.len()));
    line.unwrap().to_owned()
}

#[test]
fn operators_keep_their_operands_together() {
    for text in [
        "(a + b) * b",
        "b + (a + b)",
        "a + b + b",
        "a - b - (a - b)",
        "a / b * a / b",
        "(a > b or a > b) & a > b",
        "a > b & a > b or a > b",
        "(a > b & a > b) & a > b",
        "(a > b) = (a > b)",
        "~(a + b)",
        "~(~5)",
        "(if a > b then a else b) + 1",
        "let d = ~9223372036854775808 in d",
        "uid self + 1",
        "a + b . a . []",
        "1 . [a] ++ b . []",
        "[a] ++ b . [] = []",
        "isl (inl (a + b) : Int + Unit)",
        "((a . [])/~)",
        "{a} contains b",
        "case [a] of [] => 1 of x . _ => (case [x] of [] => 2 of y . _ => y)",
        "fold n = 0 for x in [a; b] => n + x",
        "walk n = 0 for x in [a; b] => (n + x, [x])",
        "foldback n = 0 for x . rest in [a; b] => x + length(rest) + lazy n",
        "each x in [a; b] => [x; x]",
        "((fn x => x + a) b : Int)",
        "map-put(a, self, map-empty())",
        "map-entries(map-put(a, c, map-empty()))",
        "if first & authentic then `a b` else `\\`\\n\\\\`",
        "\"a\\\"b `c`\"",
        "1.50e~3",
        "(Point (), Line (a, b))",
        "fault \"no\" + 1",
    ] {
        assert_eq!(value(text), text);
    }
    assert_eq!(value("((a)) + ((b * a))"), "a + b * a");
}

#[test]
fn types_are_said_where_nothing_else_says_them_and_only_there() {
    for (given, printed) in [
        ("([] : Int List)", "([] : Int List)"),
        ("([a] : Int List)", "[a]"),
        ("([[]; [a]] : Int List List)", "[[]; [a]]"),
        ("([[]; []] : Int List List)", "([[]; []] : Int List List)"),
        ("(([] : Int List), a)", "([] : Int List, a)"),
        ("(inl a : Int + Bool)", "(inl a : Int + Bool)"),
        ("[(inl a : Int + Bool); inr true]", "([inl a; inr true] : (Int + Bool) List)"),
        ("([] : Int List) = []", "([] : Int List) = []"),
        ("([] : Int List) = [a]", "[] = [a]"),
        ("length(([] : Int List))", "length(([] : Int List))"),
        ("(hole : Int)", "(hole : Int)"),
        ("(hole : Int) + 1", "hole + 1"),
        ("if a > b then ([] : Int List) else [b]", "if a > b then [] else [b]"),
        (
            "case [a] of [] => ([] : Int List) of _ . xs => xs",
            "case [a] of [] => [] of _ . xs => xs",
        ),
        ("map-find(a, (map-empty() : (Int, Loc) Map))", "(map-find(a, map-empty()) : Loc + Unit)"),
    ] {
        if given.starts_with("(([] ") {
            assert_eq!(value(given), "(([], a) : Int List * Int)");
        } else {
            assert_eq!(value(given), printed);
        }
    }
}

#[test]
fn names_that_mean_something_else_are_told_apart() {
    check(
        r#"system 'a b' from "x\\y"

type 'Int'
data D = X of 'Int' | 'in' of Unit

parameter x : Int
parameter f : Int -> Int
parameter 'first' : 'Int'
parameter X : D -> Int

input other ``a\u{20}b \&`` : Int
action 'offering' ``offering`` : Unit

function 'length'(x : Int) : Int =
  x

function '<+>'(x : Int, y : Int) : Int =
  x + y

machine m where '<+>'(x, 'length'(x)) > length([x])
  variable f : Int = 0
  variable g : Int = (X) ('in' ())

  on 'other' x.2
    let f.2 = x.2 + x + f
    let f.3 = f.2 + parameter f f + parameter f 1
    let 'self' = X 'first'
    g := f.3

  on 'offering' _
    g := 1

  offering
    send 'offering' () to self

  nothing affects f
  only 'other', 'offering' affects g
  only offering sends 'offering'
"#,
    );
}

#[test]
fn by_hand_there_may_be_comments_and_long_lines() {
    let text = "
      (* a (* nested *) comment *)
      system s from \"s\"
      output out ``out`` : Int
      machine m where (   (* brackets hold lines together *)
        true
          or false
      )
          variable xs : Int List = [
             1;
             2 ]
          on other
            if null xs (* not *)
               send out 1 to self
            else
             send out 2 to self
            stop
      ";
    let system = parse(text).unwrap();
    expect![[r#"
        system s from "s"


        output out ``out`` : Int

        machine m where true or false
          variable xs : Int List = [1; 2]

          on other
            if null xs
              send out 1 to self
            else
              send out 2 to self
            stop

          nothing affects xs
          only other sends out
    "#]]
    .assert_eq(&print(&system));
}

#[test]
fn places_are_those_of_the_text() {
    let text = "system s from \"s\"\nparameter p : Int\nmachine m where p + 1 > 2\n";
    let system = parse(text).unwrap();
    let at = |expr: &Expr| &text[expr.span.start as usize..expr.span.end as usize];
    let ExprKind::Binary(_, sum, two) = &system.machines[0].placement.kind else { panic!() };
    let found = [at(&system.machines[0].placement), at(sum), at(two)];
    assert_eq!(found, ["p + 1 > 2", "p + 1", "2"]);
    let declared = system.params[0].span;
    assert_eq!(&text[declared.start as usize..declared.end as usize], "p");
}

#[test]
fn types_are_evml() {
    let pair = |a, b| Ty::Tuple([a, b].into());
    let function = |a: Ty, b: Ty| Ty::Function(a.into(), b.into());
    let sum = |a: Ty, b: Ty| Ty::Sum(a.into(), b.into());
    let cases = [
        (pair(pair(Ty::Int, Ty::Bool), Ty::Tok), "(Int * Bool) * Tok"),
        (pair(Ty::Int, pair(Ty::Bool, Ty::Tok)), "Int * (Bool * Tok)"),
        (Ty::List(pair(Ty::Int, Ty::Bool).into()), "(Int * Bool) List"),
        (Ty::Bag(Ty::List(Ty::Loc.into()).into()), "Loc List Bag"),
        (Ty::Map(Ty::Str.into(), pair(Ty::Real, Ty::Msg).into()), "(String, Real * Msg) Map"),
        (
            function(function(Ty::Int, Ty::Int), function(Ty::Int, Ty::Int)),
            "(Int -> Int) -> Int -> Int",
        ),
        (sum(sum(Ty::Int, Ty::Unit), sum(Ty::Str, Ty::Unit)), "(Int + Unit) + (String + Unit)"),
        (pair(sum(Ty::Int, Ty::Unit), Ty::Int), "(Int + Unit) * Int"),
        (Ty::Signed(pair(Ty::Int, Ty::Digest).into()), "(Int * Digest) Signed"),
        (Ty::List(Ty::Signed(Ty::Signed(Ty::Loc.into()).into()).into()), "Loc Signed Signed List"),
    ];
    for (ty, text) in cases {
        assert_eq!(ty.to_string(), text);
        let system = format!("system s from \"s\"\nparameter p : {text}\nmachine m where true");
        assert_eq!(parse(&system).unwrap().params[0].ty, ty);
    }
    assert_eq!(Ty::product(vec![Ty::Int, pair(Ty::Bool, Ty::Tok)]).to_string(), "Int * Bool * Tok");
    assert_eq!(Ty::product(vec![Ty::Int]), Ty::Int);
}
