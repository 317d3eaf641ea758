//! Propositions, and where they are none.

use expect_test::expect;

use super::{check_errors, check_types};

/// The declarations above each text, which begins in the line behind them.
const ABOVE: &str =
    "specification s input m : Int input q : Bool * Tok input b : Bool output r : Int";

fn above(text: &str) -> String {
    format!("{ABOVE}\n{text}")
}

#[test]
fn connectives() {
    check_types(
        &above(
            "let a p q = p /\\ q ;; let b x = x = 1 /\\ x < 2 \\/ !(x = 3) ;; let c x = x = 1 => x > 0 ;; let d x = x = 1 <=> x > 0 ;; let e (p : Prop) = not p ;; let f x = not (x = 1 /\\ x = 2) ;; let g x = (x = 1) : Prop ;; let h x = (if x = 1 then x = 2 else x = 3 /\\ x = 4) : Prop ;; let i v = (case v of inl x => x = 1 of inr y => y = 2 /\\ y = 3) : Prop ;;",
        ),
        expect![[r#"
            input m, ``m`` : Int
            input q, ``q`` : Bool * Tok
            input b, ``b`` : Bool
            output r, ``r`` : Int
            a : Prop -> Prop -> Prop
            b : Int -> Prop
            c : Int -> Prop
            d : Int -> Prop
            e : Prop -> Prop
            f : Int -> Prop
            g : Int -> Prop
            h : Int -> Prop
            i : (Int + Int) -> Prop
        "#]],
    );
}

#[test]
fn quantifiers() {
    check_types(
        &above(
            "let a = forall x y : Int. x = y ;; let b = exists x : Tok List. x = [] ;; variable k : Int let c = forall k : Int. exists j : Int. k = j ;; let d p = forall x : Int. p x ;; let e = forall b : Bool. b ;;",
        ),
        expect![[r#"
            input m, ``m`` : Int
            input q, ``q`` : Bool * Tok
            input b, ``b`` : Bool
            output r, ``r`` : Int
            a : Prop
            b : Prop
            c : Prop
            d : (Int -> Prop) -> Prop
            e : Prop
        "#]],
    );
}

#[test]
fn events() {
    check_types(
        &above(
            "let a e1 e2 = e1 before e2 /\\ location e1 = location e2 ;; let b e1 e2 = e1 l-before e2 => e1 before e2 ;; let c v e = m'base observes v @ e ;; let d = forall e : Event. forall v : Int. m'base observes v @ e => v > 0 ;; let f = op before ;; let g = forall e : Event. forall b : Bool. q'base observes (b, `a`) @ e ;;",
        ),
        expect![[r#"
            input m, ``m`` : Int
            input q, ``q`` : Bool * Tok
            input b, ``b`` : Bool
            output r, ``r`` : Int
            a : Event -> Event -> Prop
            b : Event -> Event -> Prop
            c : Int -> Event -> Prop
            d : Prop
            f : Event -> Event -> Prop
            g : Prop
        "#]],
    );
}

#[test]
fn propositions_where_booleans_are_needed() {
    check_errors(
        &above("let f x = if x = 1 /\\ x = 2 then 1 else 2 ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:14 `x = 1 /\ x = 2` a proposition has no value at run time
          = expected `Bool`
          =    found `Prop`
          help: write `&` instead of `/\`
    "#]],
    );
    check_errors(
        &above("let f x = if x = 1 \\/ x = 2 then 1 else 2 ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:14 `x = 1 \/ x = 2` a proposition has no value at run time
          = expected `Bool`
          =    found `Prop`
          help: write `or` instead of `\/`
    "#]],
    );
    check_errors(
        &above("let f x = if x = 1 => x = 2 then 1 else 2 ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:14 `x = 1 => x = 2` a proposition has no value at run time
          = expected `Bool`
          =    found `Prop`
          help: write `!(a) or b`
    "#]],
    );
    check_errors(
        &above("let f x = if x = 1 <=> x = 2 then 1 else 2 ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:14 `x = 1 <=> x = 2` a proposition has no value at run time
          = expected `Bool`
          =    found `Prop`
          help: compare the two with `=`
    "#]],
    );
    check_errors(
        &above("let f x = x = 1 & (x = 2 \\/ x = 3) ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:19 `(x = 2 \/ x = 3)` a proposition has no value at run time
          = expected `Bool`
          =    found `Prop`
          help: write `or` instead of `\/`
    "#]],
    );
    check_errors(
        &above("let f x = !(x = 1 /\\ x = 2) ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:12 `(x = 1 /\ x = 2)` a proposition has no value at run time
          2:11 `!` the function is `Bool -> Bool`
          = expected `Bool`
          =    found `Prop`
          help: write `&` instead of `/\`
    "#]],
    );
}

#[test]
fn propositions_where_booleans_are_needed_2() {
    check_errors(
        &above("let p x = x = 1 /\\ x = 2 ;; let f x = if p x then 1 else 2 ;;"),
        expect![[r#"
            error[EV0201]: type mismatch
              2:42 `p x` a proposition has no value at run time
              = expected `Bool`
              =    found `Prop`
              help: combine conditions with `&`, `or` and `!`
        "#]],
    );
    check_errors(
        &above("let f x = if forall y : Int. x = y then 1 else 2 ;;"),
        expect![[r#"
            error[EV0201]: type mismatch
              2:14 `forall y : Int. x = y` a proposition has no value at run time
              = expected `Bool`
              =    found `Prop`
              help: only a property can quantify over a type: write `forall x in xs : …` instead
        "#]],
    );
    check_errors(
        &above("let f (p : Prop) = if not p then 1 else 2 ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:23 `not p` a proposition has no value at run time
          = expected `Bool`
          =    found `Prop`
          help: write `!` instead of `not`
    "#]],
    );
    check_errors(
        &above("let f e1 e2 = if e1 before e2 then 1 else 2 ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:18 `e1 before e2` a proposition has no value at run time
          = expected `Bool`
          =    found `Prop`
          help: only a property can mention events
    "#]],
    );
}

#[test]
fn negation() {
    check_errors(
        &above("let f x = not (x = 1) ;;"),
        expect![[r#"
        error[EV0214]: `not` takes a proposition
          2:15 `(x = 1)` this is `Bool`
          2:11 `not` negates a proposition
          = expected a proposition
          =    found `Bool`
          help: negate a `Bool` with `!`, or make it a proposition with `assert`
    "#]],
    );
    check_errors(
        &above("let f x = not x = 1 ;;"),
        expect![[r#"
        error[EV0214]: `not` applies only to what directly follows it
          2:11 `not x` negated before it is compared
          2:17 `=` compares the negation
          help: put the comparison in parentheses and negate it with `!`, as in `!(x = y)`
    "#]],
    );
    check_errors(
        &above("let f x = not 1 ;;"),
        expect![[r#"
        error[EV0214]: this is not a proposition
          2:15 `1` this is `Int`
          = expected a proposition or a `Bool`
          =    found `Int`
          help: compare it with a value, as in `x = y`
    "#]],
    );
    check_errors(
        &above("let f x = !(m'base) ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:12 `(m'base)` this is `Int Class`
          2:11 `!` the function is `Bool -> Bool`
          = expected `Bool`
          =    found `Int Class`
          help: a class is not a value: its values reach a function by composition, as in `f o (X)`
    "#]],
    );
}

#[test]
fn values_where_propositions_are_needed() {
    check_errors(
        &above("let f x = x + 1 /\\ x = 2 ;;"),
        expect![[r#"
        error[EV0214]: this is not a proposition
          2:11 `x + 1` this is `Int`
          = expected a proposition or a `Bool`
          =    found `Int`
          help: compare it with a value, as in `x = y`
    "#]],
    );
    check_errors(
        &above("let f = forall x : Int. x ;;"),
        expect![[r#"
        error[EV0214]: this is not a proposition
          2:25 `x` this is `Int`
          = expected a proposition or a `Bool`
          =    found `Int`
          help: compare it with a value, as in `x = y`
    "#]],
    );
    check_errors(
        &above("let p x = x = 1 ;; let f = forall x : Int. p ;;"),
        expect![[r#"
        error[EV0214]: this is not a proposition
          2:44 `p` this is `Int -> Bool`
          = expected a proposition or a `Bool`
          =    found `Int -> Bool`
          help: give the function all its arguments
    "#]],
    );
    check_errors(
        &above("let f = forall e : Event. m'base ;;"),
        expect![[r#"
        error[EV0214]: this is not a proposition
          2:27 `m'base` this is `Int Class`
          = expected a proposition or a `Bool`
          =    found `Int Class`
          help: say what the class has at an event, as in `X observes v @ e`
    "#]],
    );
    check_errors(
        &above("let f x = x = 1 => {x} ;;"),
        expect![[r#"
        error[EV0214]: this is not a proposition
          2:20 `{x}` this is `Int Bag`
          = expected a proposition or a `Bool`
          =    found `Int Bag`
          help: compare it with a value, as in `x = y`
    "#]],
    );
    check_errors(
        &above("let f = 1 : Prop ;;"),
        expect![[r#"
        error[EV0214]: this is not a proposition
          2:9 `1` this is `Int`
          = expected a proposition or a `Bool`
          =    found `Int`
          help: compare it with a value, as in `x = y`
    "#]],
    );
}

#[test]
fn values_where_propositions_are_needed_2() {
    check_errors(
        &above("let f = unknown /\\ 1 = 1 ;;"),
        expect![[r#"
        error[EV0101]: unknown name `unknown`
          2:9 `unknown` not declared in this scope
          help: declare `unknown` above, as a `parameter` or with `let`
    "#]],
    );
    check_errors(
        &above("parameter p : Int | p parameter q : Int | (q > 0)"),
        expect![[r#"
        error[EV0214]: this is not a proposition
          2:21 `p` this is `Int`
          = expected a proposition or a `Bool`
          =    found `Int`
          help: compare it with a value, as in `x = y`
    "#]],
    );
}

#[test]
fn observations() {
    check_errors(
        &above("let f e = m'base observes true @ e ;;"),
        expect![[r#"
            error[EV0201]: type mismatch
              2:27 `true` this is `Bool`
              2:11 `m'base` the class has values of this type
              = expected `Int`
              =    found `Bool`
              help: to turn a `Bool` into a number, write `if b then 1 else 0`
        "#]],
    );
    check_errors(
        &above("let f e = 1 observes true @ e ;;"),
        expect![[r#"
            error[EV0201]: type mismatch
              2:11 `1` this is `Int`, but `observes` takes an event class
              = expected `'a Class`
              =    found `Int`
              help: a value is not a class: use it inside the function of a composition, as in `f o (X)`
        "#]],
    );
    check_errors(
        &above("let f e = m'base observes 1 @ 2 ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:31 `2` this is `Int`, but `observes` takes an event after `@`
          = expected `Event`
          =    found `Int`
          help: write an expression of type `Event` here
    "#]],
    );
    check_errors(
        &above("let f (l : Loc) = m'base observes 1 @ l ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:39 `l` this is `Loc`, but `observes` takes an event after `@`
          = expected `Event`
          =    found `Loc`
          help: write an expression of type `Event` here
    "#]],
    );
    check_errors(
        &above("variable k : Bool let f = forall k : Int. k = k ;;"),
        expect![[r#"
            error[EV0201]: type mismatch
              2:34 `k` this is `Int`
              2:10 `k` a `variable` declaration gives this name its type
              = expected `Bool`
              =    found `Int`
              help: choose another name: after the `variable` declaration, `k` has the type `Bool`
        "#]],
    );
}

#[test]
fn observations_2() {
    check_errors(
        &above("let f e = location e before e ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:11 `location e` this is `Loc`
          2:22 `before` `before` is `Event -> Event -> Prop`
          = expected `Event`
          =    found `Loc`
          help: write an expression of type `Event` here
    "#]],
    );
    check_errors(
        &above("let f = 1 before 2 ;;"),
        expect![[r#"
        error[EV0201]: type mismatch
          2:9 `1` this is `Int`
          2:11 `before` `before` is `Event -> Event -> Prop`
          = expected `Event`
          =    found `Int`
          help: write an expression of type `Event` here
        error[EV0201]: type mismatch
          2:18 `2` this is `Int`
          2:11 `before` `before` is `Event -> Event -> Prop`
          = expected `Event`
          =    found `Int`
          help: write an expression of type `Event` here
    "#]],
    );
}

/// If an operand can only be a proposition, the mistake is the operator.
#[test]
fn operators_of_bool_on_propositions() {
    check_errors(
        &above(
            "let a = !(exists e : Event. m'base observes 1 @ e) ;;
let c e = !(m'base observes 1 @ e /\\ m'base observes 2 @ e) ;;
let d = forall e : Event. !(m'base observes 1 @ e & m'base observes 2 @ e) ;;
let f x = x = 1 or a ;;
let g = not a /\\ f 1 ;;",
        ),
        expect![[r#"
            error[EV0214]: `!` does not apply to propositions
              2:9 `!` `!` is an operator of `Bool`
              2:10 `(exists e : Event. m'base observes 1 @ e)` this is a proposition
              = expected `Bool`
              =    found `Prop`
              help: write `not` instead of `!`
            error[EV0214]: `!` does not apply to propositions
              3:11 `!` `!` is an operator of `Bool`
              3:12 `(m'base observes 1 @ e /\ m'base observes 2 @ e)` this is a proposition
              = expected `Bool`
              =    found `Prop`
              help: write `not` instead of `!`
            error[EV0214]: `&` does not apply to propositions
              4:28 `(m'base observes 1 @ e & m'base observes 2 @ e)` `&` is an operator of `Bool`
              4:29 `m'base observes 1 @ e` this is a proposition
              = expected `Bool`
              =    found `Prop`
              help: write `/\` instead of `&`
            error[EV0214]: `!` does not apply to propositions
              4:27 `!` `!` is an operator of `Bool`
              4:28 `(m'base observes 1 @ e & m'base observes 2 @ e)` this is a proposition
              = expected `Bool`
              =    found `Prop`
              help: write `not` instead of `!`
            error[EV0214]: `or` does not apply to propositions
              5:11 `x = 1 or a` `or` is an operator of `Bool`
              5:20 `a` this is a proposition
              = expected `Bool`
              =    found `Prop`
              help: write `\/` instead of `or`
        "#]],
    );
}
