//! Mistakes of people who know other languages: each has a message that names the fix.

mod declarations;

use expect_test::expect;

use super::{FILE, check_all, check_all_errors, check_parse, check_recovery};
use crate::parse;

/// Line comments of other languages end with the line, whatever they contain.
#[test]
fn comments_of_other_languages() {
    check_all_errors(
        &[
            r#"let x = 1 ;; // a comment isn't "closed
let y = ) ;;"#,
            "// first\n//second\n/// third\nlet x = 1 ;;",
            "-- a comment\nlet x = 1 -- another\n ;;",
            "# a comment\n## another (\nlet x = 1 ;;",
            "let x = 1 /* over\n lines */ + 2 ;;",
            "let x = 1 // no end\nlet y = 2 ;;",
            "input a : Int # c\n# d\n",
        ],
        expect![[r#"
            let x = 1 ;; // a comment isn't "closed
            let y = ) ;;
                EV0010 1:14 `//`: `//` does not begin a comment
                  help: write `(* … *)` around a comment
                EV0010 2:9 `)`: unexpected `)`
                  expected an expression
                     found `)`
                  help: write an expression before `)`
            // first
            //second
            /// third
            let x = 1 ;;
                EV0010 1:1 `//`: `//` does not begin a comment
                  help: write `(* … *)` around a comment
                EV0010 2:1 `//`: `//` does not begin a comment
                  help: write `(* … *)` around a comment
                EV0010 3:1 `///`: `///` does not begin a comment
                  help: write `(* … *)` around a comment
            -- a comment
            let x = 1 -- another
             ;;
                EV0010 1:1 `--`: `--` does not begin a comment
                  help: write `(* … *)` around a comment
                EV0010 2:11 `--`: `--` does not begin a comment
                  help: write `(* … *)` around a comment
            # a comment
            ## another (
            let x = 1 ;;
                EV0010 1:1 `#`: `#` does not begin a comment
                  help: write `(* … *)` around a comment
                EV0010 2:1 `##`: `##` does not begin a comment
                  help: write `(* … *)` around a comment
            let x = 1 /* over
             lines */ + 2 ;;
                EV0010 1:11 `/*`: `/*` does not begin a comment
                  help: write `(* … *)` around a comment
            let x = 1 // no end
            let y = 2 ;;
                EV0011 1:10 ``: the declaration is not ended by `;;`
                  1:1 it begins here
                  help: write `;;` here
                EV0010 1:11 `//`: `//` does not begin a comment
                  help: write `(* … *)` around a comment
            input a : Int # c
            # d
                EV0010 1:15 `#`: unexpected `#`
                  expected a declaration
                     found `#`
                  help: remove `#`
                EV0010 2:1 `#`: `#` does not begin a comment
                  help: write `(* … *)` around a comment
        "#]],
    );
}

/// A name that is declared as an operator is not taken for a comment.
#[test]
fn names_that_look_like_comments() {
    check_all(
        &[
            "let infix 6 // a b = a ;; let x = 1 // 2 ;;",
            "infixr 3 --\nlet x = 1 -- 2 ;;",
            "let // x = x ;; let y = // 1 ;;",
            "let x = k\n# ;;",
            "let rec = 1 ;; let rec x = rec ;;",
            "let x = a - b ;;",
        ],
        expect![[r#"
            let infix 6 // a b = a ;; let x = 1 // 2 ;;
                (let (infix 6 //) // a b a)
                (let x (// 1 2))
            infixr 3 --
            let x = 1 -- 2 ;;
                (infixr 3 --)
                (let x (-- 1 2))
            let // x = x ;; let y = // 1 ;;
                (let // x x)
                (let y (apply // 1))
            let x = k
            # ;;
                (let x (# k))
            let rec = 1 ;; let rec x = rec ;;
                (let rec 1)
                (let rec x rec)
            let x = a - b ;;
                (let x (- a b))
        "#]],
    );
}

/// Lambdas and functions in the syntax of other languages.
#[test]
fn functions() {
    check_all_errors(
        &[
            r#"let f = \a b. a + b ;;"#,
            r#"let f = \(a, b) c. a ;;"#,
            "let f = fn a b => a ;;",
            r#"let f = \x -> x ;;"#,
            r#"let f = \x => x ;;"#,
            "let f = fn x . x ;;",
            "let f = fun x -> x + 1 ;;",
            "let f = x -> x + 1 ;;",
            "let rec f x = f x ;;",
            "let x = let rec f x = f x in f ;;",
            "def f(x) = 1 ;;",
            "fn f(x) => 1 ;;",
            "function f x = 1 ;;",
        ],
        expect![[r#"
            let f = \a b. a + b ;;
                EV0010 1:12 `b`: an anonymous function can have only one parameter
                  help: write `\a. \b. …`
            let f = \(a, b) c. a ;;
                EV0010 1:17 `c`: an anonymous function can have only one parameter
                  help: write `\(a, b). \c. …`
            let f = fn a b => a ;;
                EV0010 1:14 `b`: an anonymous function can have only one parameter
                  help: write `fn a => fn b => …`
            let f = \x -> x ;;
                EV0010 1:12 `->`: `->` does not end the parameter of a function
                  help: write `.` instead of `->`
            let f = \x => x ;;
                EV0010 1:12 `=>`: `=>` does not end the parameter of a function
                  help: write `.` instead of `=>`
            let f = fn x . x ;;
                EV0010 1:14 `.`: `.` does not end the parameter of a function
                  help: write `=>` instead of `.`
            let f = fun x -> x + 1 ;;
                EV0010 1:15 `->`: `->` is not an operator
                  help: write `\x. …` for a function of `x`
            let f = x -> x + 1 ;;
                EV0010 1:11 `->`: `->` is not an operator
                  help: write `\x. …` for a function of `x`
            let rec f x = f x ;;
                EV0010 1:1 `let rec`: the language has no `let rec`
                  help: write `letrec` for a function that calls itself
            let x = let rec f x = f x in f ;;
                EV0010 1:9 `let rec`: the language has no `let rec`
                  help: write `letrec` for a function that calls itself
            def f(x) = 1 ;;
                EV0010 1:1 `def`: `def` does not begin a declaration
                  help: write `let f x = … ;;` for a function
            fn f(x) => 1 ;;
                EV0010 1:1 `fn`: `fn` does not begin a declaration
                  help: write `let f x = … ;;` for a function
            function f x = 1 ;;
                EV0010 1:1 `function`: `function` does not begin a declaration
                  help: write `let f x = … ;;` for a function
        "#]],
    );
}

/// `match`, `elif` and similar words.
#[test]
fn cases_and_conditions() {
    check_all_errors(
        &[
            "let f x = match x with 0 -> 1 | _ -> 2 ;;",
            "let f x = case x with 0 => 1 ;;",
            "let f x = case x of 0 -> 1 of _ -> 2 ;;",
            "let f x = case x of | 0 => 1 ;;",
            "let f x = case x of 0 => 1 | _ => 2 ;;",
            "let f x = case x { 0 => 1 } ;;",
            "let f x = if x then 1 elif y then 2 else 3 ;;",
            "let f x = if x then 1 else if y then 2 ;;",
            "let f x = (if x then 1) ;;",
            "let f x = if x == 1 then 1 else 2 ;;",
            "let f x = if x { 1 } else { 2 } ;;",
        ],
        expect![[r#"
            let f x = match x with 0 -> 1 | _ -> 2 ;;
                EV0010 1:19 `with`: the language has no `match`
                  help: write `case x of p => e of q => f`
            let f x = case x with 0 => 1 ;;
                EV0010 1:18 `with`: each arm of a `case` begins with `of`
                  help: write `of` instead of `with`
            let f x = case x of 0 -> 1 of _ -> 2 ;;
                EV0010 1:23 `->`: `->` does not end the pattern of an arm
                  help: write `=>` instead of `->`
            let f x = case x of | 0 => 1 ;;
                EV0010 1:21 `|`: the pattern of an arm cannot begin with `|`
                  help: remove `|`
            let f x = case x of 0 => 1 | _ => 2 ;;
                EV0010 1:28 `|`: each arm of a `case` begins with `of`
                  help: write `of` instead of `|`
            let f x = case x { 0 => 1 } ;;
                EV0010 1:29 `;`: unexpected `;;`
                  expected `of`
                     found `;;`
                  help: write `of` before `;;`
            let f x = if x then 1 elif y then 2 else 3 ;;
                EV0010 1:30 `then`: an `if` can have only one `then`
                  help: write `else if` for another condition
            let f x = if x then 1 else if y then 2 ;;
                EV0010 1:40 `;`: every `if` needs an `else`
                  help: write `else` and the value for that case
            let f x = (if x then 1) ;;
                EV0010 1:23 `)`: every `if` needs an `else`
                  help: write `else` and the value for that case
            let f x = if x == 1 then 1 else 2 ;;
                EV0010 1:16 `==`: `==` is not an operator
                  help: write `=` for equality
            let f x = if x { 1 } else { 2 } ;;
                EV0010 1:22 `else`: braces do not enclose the branches of an `if`
                  help: write `if c then a else b`
        "#]],
    );
}

/// Assignment operators of other languages.
#[test]
fn assignments() {
    check_all_errors(
        &[
            "x := 1 ;;",
            "let x := 1 ;;",
            "let f y = y <- 1 ;;",
            "invariant i on x in X := x ;;",
            "let f x = x and y ;;",
            "let p = forall x. x = 1 ;;",
            "let x = 1 in y ;;",
            "let x = let y = 1 ;; y ;;",
            "let f x = let y = 1; y ;;",
        ],
        expect![[r#"
            x := 1 ;;
                EV0010 1:1 `x`: `x` does not begin a declaration
                  help: write `let x = … ;;` to declare `x`
            let x := 1 ;;
                EV0010 1:12 `;`: the language has no `:=`
                  help: write `=` instead of `:=`
            let f y = y <- 1 ;;
                EV0010 1:13 `<-`: `<-` has no meaning
                  help: write `let x = e in …` for a value; keep state in a `process`
            invariant i on x in X := x ;;
                EV0010 1:28 `;`: the language has no `:=`
                  help: write `=` instead of `:=`
            let f x = x and y ;;
                EV0010 1:13 `and`: `and` is not an operator
                  help: write `&` between values of type `Bool`, `/\` between propositions
            let p = forall x. x = 1 ;;
                EV0010 1:17 `.`: the type of the variable is missing
                  help: write `forall x : T. …`
            let x = 1 in y ;;
                EV0010 1:11 `in`: only a local definition is followed by `in`
                  help: write `;;` instead of `in`
            let x = let y = 1 ;; y ;;
                EV0010 1:19 `;`: the expression after a local definition is missing
                  help: write `in` instead of `;;`
            let f x = let y = 1; y ;;
                EV0010 1:20 `;`: the expression after a local definition is missing
                  help: write `in` instead of `;`
        "#]],
    );
}

/// `,` and `;` in the wrong brackets.
#[test]
fn separators() {
    check_all_errors(
        &[
            "let b = {a, b} ;;",
            "let b = [a, b] ;;",
            "let b = (a; b) ;;",
            "let b = f (a; b) c ;;",
            "let b = [(1, 2), 3] ;;",
            "let b = {a; b, c} ;;",
            "let b = {1 -> 2, 3 -> 4} ;;",
            "let b = {(1, 2) -> {a; b}; 3 -> 4, 5 -> 6} ;;",
            "let b = {{1 -> 2}, {3 -> 4}} ;;",
            "let b = {f : Int -> Int, g} ;;",
            "let b = {| a, b |} ;;",
        ],
        expect![[r#"
            let b = {a, b} ;;
                EV0010 1:11 `,`: `;` separates the elements of a bag
                  help: write `;` instead of `,`
            let b = [a, b] ;;
                EV0010 1:11 `,`: `;` separates the elements of a list
                  help: write `;` instead of `,`
            let b = (a; b) ;;
                EV0010 1:11 `;`: `,` separates the parts of a tuple
                  help: write `,` instead of `;`
            let b = f (a; b) c ;;
                EV0010 1:13 `;`: `,` separates the parts of a tuple
                  help: write `,` instead of `;`
            let b = [(1, 2), 3] ;;
                EV0010 1:16 `,`: `;` separates the elements of a list
                  help: write `;` instead of `,`
            let b = {a; b, c} ;;
                EV0010 1:14 `,`: `;` separates the elements of a bag
                  help: write `;` instead of `,`
            let b = {1 -> 2, 3 -> 4} ;;
                EV0010 1:16 `,`: `;` separates the entries of a map
                  help: write `;` instead of `,`
            let b = {(1, 2) -> {a; b}; 3 -> 4, 5 -> 6} ;;
                EV0010 1:34 `,`: `;` separates the entries of a map
                  help: write `;` instead of `,`
            let b = {{1 -> 2}, {3 -> 4}} ;;
                EV0010 1:18 `,`: `;` separates the elements of a bag
                  help: write `;` instead of `,`
            let b = {f : Int -> Int, g} ;;
                EV0010 1:24 `,`: `;` separates the elements of a bag
                  help: write `;` instead of `,`
            let b = {| a, b |} ;;
                EV0010 1:13 `,`: `;` separates the elements of a set
                  help: write `;` instead of `,`
        "#]],
    );
}

/// Class forms without parentheses.
#[test]
fn class_forms() {
    check_all_errors(
        &[
            "class X = Once X ;;",
            "class X = Prior X ;;",
            "class X = State i f X ;;",
            "class X = f o Once(X) ;;",
            "class X = f o ;;",
            "class X = (f o X) || g o (Y) @ l ;;",
            "class X = f o (X) >>= F ;;",
            "let x = op (+) ;;",
            "let x = (+) ;;",
            "let x = op ;;",
        ],
        expect![[r#"
            class X = Once X ;;
                EV0010 1:16 `X`: the argument of `Once` must be in parentheses
                  help: write `Once (X)`
            class X = Prior X ;;
                EV0010 1:17 `X`: the argument of `Prior` must be in parentheses
                  help: write `Prior (X)`
            class X = State i f X ;;
                EV0010 1:17 `i`: the argument of `State` must be in parentheses
                  help: write `State (i)`
            class X = f o Once(X) ;;
                EV0010 1:15 `Once`: only a name or a list in parentheses can follow `o`
                  help: write `o (Once …)`
            class X = f o ;;
                EV0010 1:15 `;`: the class after `o` is missing
                  help: write `f o X` or `f o (X, Y)`
            class X = (f o X) || g o (Y) @ l ;;
                EV0010 1:30 `@`: a composition cannot be followed by `@`
                  help: put the composition in parentheses: `(f o (X, Y)) @ …`
            class X = f o (X) >>= F ;;
                EV0010 1:19 `>>=`: a composition cannot be followed by `>>=`
                  help: put the composition in parentheses: `(f o (X, Y)) >>= …`
            let x = op (+) ;;
                EV0010 1:12 `(`: `op` must be followed by an operator
                  help: write `(op +)`, for instance
            let x = (+) ;;
                EV0010 1:10 `+`: an operator alone is not a value
                  help: write `(op +)`
            let x = op ;;
                EV0010 1:12 `;`: `op` must be followed by an operator
                  help: write `(op +)`, for instance
        "#]],
    );
}

/// Misspelt words.
#[test]
fn misspelt_words() {
    check_all_errors(
        &[
            "clas X = Y ;;",
            "paramter x : Int",
            "speficication s",
            "Class X = Y ;;",
            "inout a : Int",
            "mian X",
            "Stat X = Y ;;",
            "input a : Int\ninputt b : Bool List\noutptu c : Int\nclas X = a'base ;;",
            "import length map\nlett f (x, y) = x ;;",
        ],
        expect![[r#"
            clas X = Y ;;
                EV0010 1:1 `clas`: `clas` does not begin a declaration
                  help: did you mean `class`?
            paramter x : Int
                EV0010 1:1 `paramter`: `paramter` does not begin a declaration
                  help: did you mean `parameter`?
            speficication s
                EV0010 1:1 `speficication`: `speficication` does not begin a declaration
                  help: did you mean `specification`?
            Class X = Y ;;
                EV0010 1:1 `Class`: `Class` does not begin a declaration
                  help: did you mean `class`?
            inout a : Int
                EV0010 1:1 `inout`: `inout` does not begin a declaration
                  help: did you mean `input`?
            mian X
                EV0010 1:1 `mian`: `mian` does not begin a declaration
                  help: did you mean `main`?
            Stat X = Y ;;
                EV0010 1:1 `Stat`: `Stat` does not begin a declaration
                  help: write `let Stat = … ;;` to declare `Stat`
            input a : Int
            inputt b : Bool List
            outptu c : Int
            clas X = a'base ;;
                EV0010 2:1 `inputt`: `inputt` does not begin a declaration
                  help: did you mean `input`?
                EV0010 3:1 `outptu`: `outptu` does not begin a declaration
                  help: did you mean `output`?
                EV0010 4:1 `clas`: `clas` does not begin a declaration
                  help: did you mean `class`?
            import length map
            lett f (x, y) = x ;;
                EV0010 2:1 `lett`: `lett` does not begin a declaration
                  help: did you mean `let`?
        "#]],
    );
}

/// Texts that are no values.
#[test]
fn operands() {
    check_all_errors(
        &[
            "let c = 'a' ;;",
            "let c = 'a ;;",
            "let x = _y ;;",
            "let x = _ ;;",
            "let x = 1_000 ;;",
            "let x = -y ;;",
            "let x = f (-y) ;;",
            "let x = ~ y ;;",
            r#"let s = "abc ;;
let t = ) ;;"#,
            "let s = `abc ;;\nlet t = ``a b ;;\nlet u = ) ;;",
        ],
        expect![[r#"
            let c = 'a' ;;
                EV0010 1:9 `'a'`: the language has no character literals
                  help: write a string, `"a"`, or a token, `` `a` ``
            let c = 'a ;;
                EV0010 1:9 `'a`: a type is not a value
                  help: write `::'a` for a type as an argument
            let x = _y ;;
                EV0010 1:9 `_`: `_` is not a value, and no name begins with it
                  help: write a name that begins with a letter; in a claim, bind it with a quantifier
            let x = _ ;;
                EV0010 1:9 `_`: `_` is not a value, and no name begins with it
                  help: write a name that begins with a letter; in a claim, bind it with a quantifier
            let x = 1_000 ;;
                EV0010 1:10 `_`: the digits of a number cannot be separated
                  help: write the number without `_`
            let x = -y ;;
                EV0012 1:9 `-`: the operator `-` has no left operand
                  help: write `~1` or `~(x)` for a negative number
            let x = f (-y) ;;
                EV0012 1:12 `-`: the operator `-` has no left operand
                  help: write `~1` or `~(x)` for a negative number
            let x = ~ y ;;
                EV0010 1:11 `y`: only a number or an expression in parentheses can follow `~`
                  help: write `~(y)`
            let s = "abc ;;
            let t = ) ;;
                EV0004 1:9 `"abc `: the string is not closed
                  help: close it on the same line
                EV0010 2:9 `)`: unexpected `)`
                  expected an expression
                     found `)`
                  help: write an expression before `)`
            let s = `abc ;;
            let t = ``a b ;;
            let u = ) ;;
                EV0004 1:9 ``abc `: the token is not closed
                  help: close it on the same line
                EV0004 2:9 ```a b `: the token list is not closed
                  help: close it on the same line
                EV0010 3:9 `)`: unexpected `)`
                  expected an expression
                     found `)`
                  help: write an expression before `)`
        "#]],
    );
}

/// Characters that begin no token.
#[test]
fn characters() {
    check_all_errors(
        &[
            "let é = 1 ;;",
            "let s = “abc” ;;",
            "let t = ‘abc’ ;;",
            "let f = λx. x ;;",
            "let x = 1 – 2 ;;",
            "type T = A → B",
            "let x = a ≤ b ≥ c ≠ d ;;",
            "let p = a ∧ b ∨ ¬ c ⇒ d ;;",
            "let p = ∀ x : Int. x ;;",
            "let x = 1 ;;",
            "let x = 1；；",
            "let x = § $ ;;",
        ],
        expect![[r#"
            let é = 1 ;;
                EV0001 1:5 `é`: unexpected character: `é`
                  help: write names with the letters a to z and A to Z, digits, `_`, `'` and `-`
            let s = “abc” ;;
                EV0001 1:9 `“abc”`: typographic quotes do not begin a string or a token
                  help: write `"abc"` for a string
            let t = ‘abc’ ;;
                EV0001 1:9 `‘abc’`: typographic quotes do not begin a string or a token
                  help: write `` `abc` `` for a token
            let f = λx. x ;;
                EV0001 1:9 `λ`: unexpected character: `λ`
                  help: write `\`
            let x = 1 – 2 ;;
                EV0001 1:11 `–`: unexpected character: `–`
                  help: write `-`
            type T = A → B
                EV0001 1:12 `→`: unexpected character: `→`
                  help: write `->`
            let x = a ≤ b ≥ c ≠ d ;;
                EV0001 1:11 `≤`: unexpected character: `≤`
                  help: write `<=`
                EV0001 1:15 `≥`: unexpected character: `≥`
                  help: write `>=`
                EV0001 1:19 `≠`: unexpected character: `≠`
                  help: write `<>`
            let p = a ∧ b ∨ ¬ c ⇒ d ;;
                EV0001 1:11 `∧`: unexpected character: `∧`
                  help: write `/\`
                EV0001 1:15 `∨`: unexpected character: `∨`
                  help: write `\/`
                EV0001 1:17 `¬`: unexpected character: `¬`
                  help: write `!`
                EV0001 1:21 `⇒`: unexpected character: `⇒`
                  help: write `=>`
            let p = ∀ x : Int. x ;;
                EV0001 1:9 `∀`: unexpected character: `∀`
                  help: write `forall`
            let x = 1 ;;
                EV0001 1:8 ` `: unexpected character: `\u{a0}`
                  help: write a space
            let x = 1；；
                EV0001 1:10 `；；`: unexpected characters: `；；`
                  help: remove it, or put it in a string or a comment
            let x = § $ ;;
                EV0001 1:9 `§`: unexpected character: `§`
                  help: remove it, or put it in a string or a comment
        "#]],
    );
}

/// Tabs, all kinds of line end and a byte order mark are white space.
#[test]
fn blanks() {
    check_parse("\u{feff}let\tx =\r\n 1\r;;\r\n", expect![["(let x 1)\n"]]);
    check_parse("\u{feff}\u{feff}(* a *)\u{feff}input a : Int\r\n", expect![["(input a Int)\n"]]);
}

#[test]
fn ten_wrong_declarations() {
    check_recovery(
        "clas A = B ;;
let f = \\a b. a ;;
let b = {1, 2} ;;
class C = f o Once(X) ;;
parameter x Int
let good = 1 ;;
let d = if a then b ;;
let e = 1 + if a then b else c ;;
data D = A of | B of Int
let rec g x = g x ;;
let [h] = 'c' ;;
type T = {e}
main good ;",
        expect![[r#"
            EV0010 1:1 `clas`: `clas` does not begin a declaration
              help: did you mean `class`?
            EV0010 2:12 `b`: an anonymous function can have only one parameter
              help: write `\a. \b. …`
            EV0010 3:11 `,`: `;` separates the elements of a bag
              help: write `;` instead of `,`
            EV0010 4:15 `Once`: only a name or a list in parentheses can follow `o`
              help: write `o (Once …)`
            EV0010 5:13 `Int`: unexpected `Int`
              expected `,` or `:`
                 found the name `Int`
              help: write `,` or `:` before the name `Int`
            EV0010 7:21 `;`: every `if` needs an `else`
              help: write `else` and the value for that case
            EV0010 8:13 `if`: `if` cannot be an operand of `+`
              help: put it in parentheses: `(if …)`
            EV0010 9:15 `|`: unexpected `|`
              expected a type
                 found `|`
              help: write a type before `|`
            EV0010 10:1 `let rec`: the language has no `let rec`
              help: write `letrec` for a function that calls itself
            EV0013 11:5 `[h]`: a list cannot be matched here
              expected a variable, `_`, `()`, or a tuple or record of these
                 found a list
              help: bind a variable and take it apart with `case`
            EV0010 11:11 `'c'`: the language has no character literals
              help: write a string, `"c"`, or a token, `` `c` ``
            EV0010 12:10 `{e}`: an expression in braces is not a type
              help: write `{f : T; g : U}` for a record, or `{x : T | P}` for a subset
            EV0011 13:11 `;`: one `;` does not end a declaration
              help: write `;;`
            --
            (error)
            (error)
            (error)
            (error)
            (error)
            (let good 1)
            (error)
            (error)
            (error)
            (letrec g x (apply g x))
            (error)
            (type T Top)
            (main good)
        "#]],
    );
}

/// Texts that a fuzzer found, or that once caused an endless loop in the parser.
#[test]
fn every_text_ends() {
    for text in [
        ";",
        "; ;",
        ";;;",
        "main X ;",
        "main X ; ;",
        "; let x = 1 ; ; ;",
        "main X main",
        "# #",
        "//",
        "/*",
    ] {
        let (_, diagnostics) = parse(FILE, text);
        assert!(diagnostics.iter().all(|d| d.help.is_some()), "{text}");
        parse(FILE, &text.repeat(50));
    }
}
