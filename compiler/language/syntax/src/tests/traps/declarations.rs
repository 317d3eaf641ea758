//! Mistakes at the beginning of declarations.

use expect_test::expect;

use crate::tests::check_all_errors;

/// Words that begin declarations in other languages.
#[test]
fn declarations_of_other_languages() {
    check_all_errors(
        &[
            "var x : Int",
            "const N = 3 ;;",
            "val x = 1 ;;",
            "machine M { }",
            "event e : Int",
            "module M",
            "CONSTANT N",
            "VARIABLES x",
            "open Foo",
            "enum T = A",
            "struct T = A",
        ],
        expect![[r#"
            var x : Int
                EV0010 1:1 `var`: `var` does not begin a declaration
                  help: keep state in a process: `process P = \slf. first`, then `on m slf x s = …`
            const N = 3 ;;
                EV0010 1:1 `const`: `const` does not begin a declaration
                  help: write `let x = … ;;` for a value
            val x = 1 ;;
                EV0010 1:1 `val`: `val` does not begin a declaration
                  help: write `let x = … ;;` for a value
            machine M { }
                EV0010 1:1 `machine`: `machine` does not begin a declaration
                  help: keep state in a process: `process P = \slf. first`, then `on m slf x s = …`
            event e : Int
                EV0010 1:1 `event`: `event` does not begin a declaration
                  help: write `input`, `internal` or `output`
            module M
                EV0010 1:1 `module`: `module` does not begin a declaration
                  help: write `specification s` in the first line
            CONSTANT N
                EV0010 1:1 `CONSTANT`: `CONSTANT` does not begin a declaration
                  help: write `parameter x : T`
            VARIABLES x
                EV0010 1:1 `VARIABLES`: `VARIABLES` does not begin a declaration
                  help: keep state in a process: `process P = \slf. first`, then `on m slf x s = …`
            open Foo
                EV0010 1:1 `open`: `open` does not begin a declaration
                  help: write `import f` for a name of the library
            enum T = A
                EV0010 1:1 `enum`: `enum` does not begin a declaration
                  help: write `data Kind = Add of Unit | Take of Int`
            struct T = A
                EV0010 1:1 `struct`: `struct` does not begin a declaration
                  help: write `type R = {client : Loc; amount : Int}`
        "#]],
    );
}

/// Definitions and expressions without a keyword.
#[test]
fn declarations_without_a_word() {
    check_all_errors(
        &[
            "x = 1 ;;",
            "x : Int",
            "f x = 1 ;;",
            "State(i, f, X)",
            "1 + 2 ;;",
            "(f x) ;;",
            "forall x : Int. x = x",
            "specification s { input a : Int }",
            "while true do x",
        ],
        expect![[r#"
            x = 1 ;;
                EV0010 1:1 `x`: `x` does not begin a declaration
                  help: write `let x = … ;;` to declare `x`
            x : Int
                EV0010 1:1 `x`: `x` does not begin a declaration
                  help: write `parameter x : T`, or `variable x : T`
            f x = 1 ;;
                EV0010 1:1 `f`: `f` does not begin a declaration
                  help: write `let f = … ;;` to declare `f`
            State(i, f, X)
                EV0010 1:1 `State`: `State` does not begin a declaration
                  help: write `class X = … ;;` to give a class a name
            1 + 2 ;;
                EV0010 1:1 `1`: an expression is not a declaration
                  help: give it a name: `let x = … ;;`
            (f x) ;;
                EV0010 1:1 `(`: an expression is not a declaration
                  help: give it a name: `let x = … ;;`
            forall x : Int. x = x
                EV0010 1:1 `forall`: an expression is not a declaration
                  help: give it a name: `let x = … ;;`
            specification s { input a : Int }
                EV0010 1:17 `{`: braces do not enclose declarations
                  help: remove `{`, and the `}` that closes it
            while true do x
                EV0010 1:1 `while`: `while` does not begin a declaration
                  help: an expression follows `=`: `let x = … ;;`
        "#]],
    );
}

/// `data`, `type` and `parameter` in the syntax of other languages.
#[test]
fn data_and_parameters() {
    check_all_errors(
        &["parameter x = 1", "let x :: Int = 1 ;;", "type T = A | B", "data List a = Nil of a"],
        expect![[r#"
            parameter x = 1
                EV0010 1:13 `=`: a parameter has a type, not a value
                  help: write `parameter x : T`; the value is given by the configuration
            let x :: Int = 1 ;;
                EV0010 1:7 `::`: a type annotation has a single `:`
                  help: write `:`
            type T = A | B
                EV0010 1:12 `|`: `|` separates the constructors of a `data` type
                  help: write `data D = A of T | B of U`
            data List a = Nil of a
                EV0010 1:11 `a`: a `data` type cannot have parameters
                  help: write a concrete type for the argument of each constructor
        "#]],
    );
}
