//! Words that are reserved only where a declaration begins.

use expect_test::expect;

use super::{FILE, check_all, check_all_errors, render};
use crate::{dump_ast, format, parse};

/// Each word with a name of the same length.
const WORDS: &[(&str, &str)] = &[
    ("action", "acting"),
    ("fair", "fail"),
    ("strongly", "strictly"),
    ("enable", "enamel"),
    ("after", "often"),
    ("from", "form"),
    ("refines", "reforms"),
    ("convergence", "conformance"),
];

/// Valid texts in which `WORD` is a name.
const TEXTS: &[&str] = &[
    "specification WORD",
    "let WORD = 1 ;; main WORD",
    "let f WORD = WORD ;;",
    "let f\nWORD x : Int = x ;;",
    "let WORD = f ;; let x = f\nWORD y : Int ;;",
    "let x = y where\nWORD z : Int = 1 ;;",
    "let x = case m of WORD y => y ;;",
    "let p = \\WORD. WORD + 1 ;;",
    "let p = exists x\nWORD v : Int. x = v ;;",
    "let p = let\nWORD v : Int = v in WORD 1 ;;",
    "letrec WORD x = WORD x ;;",
    "class WORD = WORD'base ;;",
    "let p = \\WORD. 1 ;; class X = Y\nWORD z : Int ;;",
    "classrec WORD x = A || B >>= WORD ;;",
    "input WORD : Int",
    "input WORD, ``a b`` : Int",
    "input m,\nWORD : Int",
    "parameter WORD : Int\nparameter x : Int | WORD",
    "parameter\nWORD : Int",
    "parameter x : Int | \nWORD",
    "type WORD = Int",
    "type 'a WORD = 'a List\ninput m : Int\nWORD",
    "type 'a WORD = 'a List\ninput m : Int WORD a from C ;;",
    "type 'a WORD = 'a List\ninput m : Int\nWORD a from C ;;",
    "parameter ('a, 'b) WORD : Type\ninput m : Int\nWORD a from C ;;",
    "let WORD = 1 ;; export f\nWORD a from C",
    "data d = WORD of Int | x of Int",
    "data d = A of Int |\nWORD of Int",
    "data\nWORD = A of Int",
    "variable WORD x : Int",
    "variable x\nWORD v : Int",
    "[set] WORD : Int",
    "[map] M : Int\nWORD a, Int",
    "[map] M : Int\nWORD a, Int WORD b\ninput m : Int",
    "constant WORD : Int",
    "constant c(a : Int;\nWORD : Int) : Int",
    "import WORD x",
    "import x\nWORD",
    "export x\nWORD y",
    "options WORD",
    "typeof (WORD)",
    "include WORD",
    "include\nWORD where WORD = 1 and\nWORD = WORD and type\nWORD = Int",
    "infix 4 WORD let x = a WORD b ;;",
    "infix\nWORD",
    "abstype WORD = Int with WORD x = x and\nWORD y : Int = y ;;",
    "invariant WORD on WORD in X == WORD > 0 ;;",
    "letrec f WORD = 1 ;; main f\nWORD x : Int",
    "main f ;; guarantee WORD\nWORD x",
];

#[test]
fn elsewhere_they_are_names() {
    for (word, name) in WORDS {
        for text in TEXTS {
            let reserved = text.replace("WORD", word);
            let plain = text.replace("WORD", name);
            let (tree, found) = parse(FILE, &reserved);
            assert_eq!(render(&reserved, &found), "", "{reserved}");
            let (expected, found) = parse(FILE, &plain);
            assert_eq!(render(&plain, &found), "", "{plain}");
            assert_eq!(dump_ast(&tree), dump_ast(&expected).replace(name, word), "{reserved}");
            let formatted = format(FILE, &reserved);
            let expected = format(FILE, &plain);
            let expected = expected.expect("it is valid").replace(name, word);
            assert_eq!(formatted.expect("it is valid"), expected);
            let (tree, found) = parse(FILE, &expected);
            assert_eq!((dump_ast(&tree), found), (dump_ast(&parse(FILE, &reserved).0), vec![]));
        }
    }
}

#[test]
fn strongly_is_a_name_where_it_can_end_a_declaration() {
    check_all(
        &[
            "strongly fair action vote : Int",
            "input a : Int\nstrongly fair action vote : Int strongly fair action strongly : Int",
            "input a : Int strongly\nfair action vote : Int",
            "let strongly = true ;; guarantee a strongly fair action vote : Int",
            "let strongly = true ;; guarantee a\nstrongly fair action vote : Int",
        ],
        expect![[r#"
            strongly fair action vote : Int
                (strongly-fair-action vote Int)
            input a : Int
            strongly fair action vote : Int strongly fair action strongly : Int
                (input a Int)
                (strongly-fair-action vote Int)
                (strongly-fair-action strongly Int)
            input a : Int strongly
            fair action vote : Int
                (input a (strongly Int))
                (fair-action vote Int)
            let strongly = true ;; guarantee a strongly fair action vote : Int
                (let strongly true)
                (guarantee a strongly)
                (fair-action vote Int)
            let strongly = true ;; guarantee a
            strongly fair action vote : Int
                (let strongly true)
                (guarantee a)
                (strongly-fair-action vote Int)
        "#]],
    );
}

#[test]
fn declarations_of_actions() {
    check_all(
        &[
            "action vote : Int",
            "fair action vote, ``a b`` : Int",
            "specification s action vote : Int",
            "input a : Int\naction vote : Int action other : Int fair action more, (`x` . h) : Int",
            "input a : Int List\naction vote, (h) : Int",
            "import f\naction vote : Int",
            "include f where x = 1\naction vote : Int",
            "infix 4 +\naction vote : Int",
            "parameter x : Int | x\naction vote : Int",
            "data d = A of Int\naction vote : Int",
            "(** What it is. *) action vote : Int",
            "action action : Int fair action fair : Int enable enable from from ;;",
        ],
        expect![[r#"
            action vote : Int
                (action vote Int)
            fair action vote, ``a b`` : Int
                (fair-action vote ``a b`` Int)
            specification s action vote : Int
                (specification s)
                (action vote Int)
            input a : Int
            action vote : Int action other : Int fair action more, (`x` . h) : Int
                (input a Int)
                (action vote Int)
                (action other Int)
                (fair-action more (. `x` h) Int)
            input a : Int List
            action vote, (h) : Int
                (input a (List Int))
                (action vote h Int)
            import f
            action vote : Int
                (import f)
                (action vote Int)
            include f where x = 1
            action vote : Int
                (include f (= x 1))
                (action vote Int)
            infix 4 +
            action vote : Int
                (infix 4 +)
                (action vote Int)
            parameter x : Int | x
            action vote : Int
                (parameter x Int x)
                (action vote Int)
            data d = A of Int
            action vote : Int
                (data d (A Int))
                (action vote Int)
            (** What it is. *) action vote : Int
                (doc "What it is." (action vote Int))
            action action : Int fair action fair : Int enable enable from from ;;
                (action action Int)
                (fair-action fair Int)
                (enable enable from)
        "#]],
    );
}

#[test]
fn enabling() {
    check_all(
        &[
            "enable vote from X ;;",
            "action vote : Int\nenable vote from (\\slf. \\x. {x}) o X ;;",
            "enable vote after 500 from X || Y ;;",
            "enable vote after (t + 1) from from ;; enable vote after from from from ;;",
            "enable vote after after from X ;;",
            "enable vote after 150..300 from X ;; enable vote after from..from from from ;;",
        ],
        expect![[r#"
            enable vote from X ;;
                (enable vote X)
            action vote : Int
            enable vote from (\slf. \x. {x}) o X ;;
                (action vote Int)
                (enable vote (o (\ slf (\ x (bag x))) X))
            enable vote after 500 from X || Y ;;
                (enable vote (after 500) (|| X Y))
            enable vote after (t + 1) from from ;; enable vote after from from from ;;
                (enable vote (after (+ t 1)) from)
                (enable vote (after from) from)
            enable vote after after from X ;;
                (enable vote (after after) X)
            enable vote after 150..300 from X ;; enable vote after from..from from from ;;
                (enable vote (after 150 300) X)
                (enable vote (after from from) from)
        "#]],
    );
}

#[test]
fn wrong_declarations_of_actions() {
    check_all_errors(
        &[
            "action vote",
            "action vote = 1 ;;",
            "action : Int",
            "fair vote : Int",
            "fair input vote : Int",
        ],
        expect![[r#"
            action vote
                EV0010 1:12 ``: unexpected end of the text
                  expected `,` or `:`
                     found the end of the text
                  help: write `,` or `:` at the end
            action vote = 1 ;;
                EV0010 1:13 `=`: unexpected `=`
                  expected `,` or `:`
                     found `=`
                  help: write `,` or `:` before `=`
            action : Int
                EV0010 1:1 `action`: `action` does not begin a declaration
                  help: write `parameter action : T`, or `variable action : T`
            fair vote : Int
                EV0010 1:6 `vote`: unexpected `vote`
                  expected `action`
                     found the name `vote`
                  help: write `action` before the name `vote`
            fair input vote : Int
                EV0010 1:6 `input`: unexpected `input`
                  expected `action`
                     found `input`
                  help: write `action` before `input`
        "#]],
    );
}

#[test]
fn refinements() {
    check_all(
        &[
            "refines voting with vote from Accepted ;;",
            "input a : Int\nrefines voting where x = 1 and type T = Int List with a from (f o X)
               and from from from and b from and-so-on ;;",
            "let refines = 1 ;; input a : Int refines voting with vote from (from) ;;",
        ],
        expect![[r#"
            refines voting with vote from Accepted ;;
                (refines voting (from vote Accepted))
            input a : Int
            refines voting where x = 1 and type T = Int List with a from (f o X)
                           and from from from and b from and-so-on ;;
                (input a Int)
                (refines voting (= x 1) (type T (List Int)) (from a (o f X)) (from from from) (from b and-so-on))
            let refines = 1 ;; input a : Int refines voting with vote from (from) ;;
                (let refines 1)
                (input a Int)
                (refines voting (from vote from))
        "#]],
    );
    check_all_errors(
        &[
            "refines voting ;;",
            "refines voting where x = 1 ;;",
            "refines voting with vote ;;",
            "refines voting with vote from X, raise from Y ;;",
            "class X = Y\nrefines voting with vote from X ;;",
        ],
        expect![[r#"
            refines voting ;;
                EV0010 1:16 `;`: unexpected `;;`
                  expected `where` or `with`
                     found `;;`
                  help: write `where` or `with` before `;;`
            refines voting where x = 1 ;;
                EV0010 1:28 `;`: unexpected `;;`
                  expected `with`
                     found `;;`
                  help: write `with` before `;;`
            refines voting with vote ;;
                EV0010 1:26 `;`: unexpected `;;`
                  expected `from`
                     found `;;`
                  help: write `from` before `;;`
            refines voting with vote from X, raise from Y ;;
                EV0010 1:32 `,`: unexpected `,`
                  expected `and` or `;;`
                     found `,`
                  help: write `and` or `;;` before `,`
            class X = Y
            refines voting with vote from X ;;
                EV0011 1:12 ``: the declaration is not ended by `;;`
                  1:1 it begins here
                  help: write `;;` here
        "#]],
    );
}

#[test]
fn convergences() {
    check_all(
        &[
            "convergence agree on a and b in X == a = b ;;",
            "convergence one on (a, _) in X q == a ;;",
            "main X\nconvergence convergence on on-time in convergence == on-time",
            "main f x convergence c on a in X = a",
            "let convergence = 1 ;; convergence c on a and b in X == a ;; main convergence x",
        ],
        expect![[r#"
            convergence agree on a and b in X == a = b ;;
                (convergence agree (on a b) (in X) (= a b))
            convergence one on (a, _) in X q == a ;;
                (convergence one (on (tuple a _)) (in X q) a)
            main X
            convergence convergence on on-time in convergence == on-time
                (main X)
                (convergence convergence (on on-time) (in convergence) on-time)
            main f x convergence c on a in X = a
                (main (apply f x))
                (convergence c (on a) (in X) a)
            let convergence = 1 ;; convergence c on a and b in X == a ;; main convergence x
                (let convergence 1)
                (convergence c (on a b) (in X) a)
                (main (apply convergence x))
        "#]],
    );
    check_all_errors(
        &[
            "convergence c on a then b in X == a ;;",
            "convergence c in X == a ;;",
            "convergence on a in X == a ;;",
            "class X = Y\nconvergence c on a in X == a ;;",
        ],
        expect![[r#"
            convergence c on a then b in X == a ;;
                EV0010 1:20 `then`: unexpected `then`
                  expected `and`, `in` or `:`
                     found `then`
                  help: write `and`, `in` or `:` before `then`
            convergence c in X == a ;;
                EV0010 1:15 `in`: unexpected `in`
                  expected `on`
                     found `in`
                  help: write `on` before `in`
            convergence on a in X == a ;;
                EV0010 1:13 `on`: unexpected `on`
                  expected a name
                     found `on`
                  help: `on` is a reserved word: choose another name
            class X = Y
            convergence c on a in X == a ;;
                EV0011 1:12 ``: the declaration is not ended by `;;`
                  1:1 it begins here
                  help: write `;;` here
        "#]],
    );
}

#[test]
fn wrong_enabling() {
    check_all_errors(
        &[
            "enable vote X ;;",
            "enable vote after 500 X ;;",
            "enable vote after t + 1 from X ;;",
            "enable vote from X\naction other : Int",
            "enable vote from X\ninput other : Int",
            "enable vote from ;;",
            "main X\n;;\naction vote : Int",
        ],
        expect![[r#"
            enable vote X ;;
                EV0010 1:13 `X`: unexpected `X`
                  expected `after`, `within` or `from`
                     found the name `X`
                  help: write `after`, `within` or `from` before the name `X`
            enable vote after 500 X ;;
                EV0010 1:23 `X`: unexpected `X`
                  expected `from` or `..`
                     found the name `X`
                  help: write `from` or `..` before the name `X`
            enable vote after t + 1 from X ;;
                EV0010 1:21 `+`: unexpected `+`
                  expected `from` or `..`
                     found `+`
                  help: write `from` or `..` before `+`
            enable vote from X
            action other : Int
                EV0011 1:19 ``: the declaration is not ended by `;;`
                  1:1 it begins here
                  help: write `;;` here
            enable vote from X
            input other : Int
                EV0011 1:19 ``: the declaration is not ended by `;;`
                  1:1 it begins here
                  help: write `;;` here
            enable vote from ;;
                EV0010 1:18 `;`: unexpected `;;`
                  expected an expression
                     found `;;`
                  help: write an expression before `;;`
            main X
            ;;
            action vote : Int
                EV0010 3:1 `action`: only properties, `assume` and `guarantee` can follow `main`
                  help: move `main` after the declarations
        "#]],
    );
}
