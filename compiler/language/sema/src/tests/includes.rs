//! Includes: arguments, messages in common, and all that can be wrong with them.

use evc_base::{FileId, SourceMap};
use evc_syntax::ast::ItemKind;
use expect_test::{Expect, expect};
use smol_str::SmolStr;

use super::{FILE, check_wording, render_in};
use crate::hir::{DefKind, Hir};
use crate::{Includes, Library, NotIncluded, Others, analyse_with, dump};

/// The texts of a program: the specification first, then those it may include, by name.
pub(super) fn analysed(files: &[(&str, &str)]) -> (Hir, String) {
    let mut sources = SourceMap::new();
    let mut includes = Includes::default();
    let mut programs = Vec::new();
    for (name, text) in files {
        let file = sources.add(*name, *text);
        let (program, found) = evc_syntax::parse(file, text);
        assert_eq!(render_in(&sources, &found), "");
        programs.push((file, program));
    }
    let library = evc_syntax::parse(FileId(99), LIBRARY).0;
    for (by, program) in &programs {
        for item in &program.items {
            if let ItemKind::Include { file, .. } | ItemKind::Refines { file, .. } = &item.kind {
                let place = files.iter().position(|(name, _)| *name == file.text);
                let missing = || NotIncluded::Missing(vec![format!("{}.evml", file.text)]);
                let found = place.map(|at| FileId(at as u32)).ok_or_else(missing);
                includes.record_resolution(*by, SmolStr::clone(&file.text), found);
            }
        }
        includes.add_program(*by, program.clone());
    }
    let (_, root) = programs.first().expect("there is a specification");
    let library = Library { files: &[library], ..Library::default() };
    let others = Others { library, includes: &includes };
    let (hir, found) = analyse_with(root, others);
    check_wording(&found);
    let shown = render_in(&sources, &found);
    (hir, shown)
}

const LIBRARY: &str = "constant mk-deq : ('a -> 'a -> Bool) -> 'a Deq
let imax (a : Int) (b : Int) = if a > b then a else b ;;";

/// The findings and the types of the specification itself.
#[track_caller]
pub(super) fn errors_and_types(files: &[(&str, &str)]) -> String {
    let (hir, found) = analysed(files);
    format!("{found}{}", dump::types(&hir, FILE))
}

/// Everything that includes add to the tree of a program without findings.
#[track_caller]
fn check_tree(files: &[(&str, &str)], expect: Expect) {
    let (hir, found) = analysed(files);
    assert_eq!(found, "");
    let mut out = String::new();
    let of = |include: Option<crate::hir::IncludeId>| match include {
        Some(id) => format!(" of {}", hir[id].name),
        None => String::new(),
    };
    for include in &hir.includes {
        let main = include.main.map_or("no main", |id| &hir[id].name);
        out += &format!("include {}{}: {main}\n", include.name, of(include.parent));
    }
    for message in &hir.messages {
        let header = message.header.literal().map(|tokens| tokens.join(" "));
        let direction = message.direction;
        let name = &message.name;
        let ty = hir.types.show(message.ty);
        out += &format!("{direction:?} {name} {header:?} : {ty}{}\n", of(message.include));
    }
    for def in hir.defs.iter().skip(hir.library) {
        let kind = match def.kind {
            DefKind::Argument => "argument ",
            DefKind::Main => "main ",
            _ => "",
        };
        let ty = hir.types.show(def.scheme.ty);
        out += &format!("{kind}{} : {ty}{}\n", def.name, of(def.include));
    }
    expect.assert_eq(&out);
}

/// A specification with parameters of most kinds.
const ECHO: &str = "specification echo
import imax
parameter T, same : Type * T Deq
parameter servers : Loc Bag
parameter limit : Int
parameter unused : Bool
parameter ask : Tok List
variable n : Int
input ask, ask : Loc * T
internal wake : Int
output answer : T
let reply slf (who, x) = {answer'send who x; wake'send slf (imax limit 1)} ;;
main (reply o ask'base) @ servers";

#[test]
fn definitions_of_an_included_specification_have_its_name_in_front() {
    let top = |include: &str, own: &str| {
        let text = format!(
            "specification top parameter here : Loc parameter d : Int Deq {own}
             include echo where type T = Int and same = d and servers = {{here}} and ask = ``ask``
             {include}"
        );
        analysed(&[("root", &text), ("echo", ECHO)])
    };
    let n = |(hir, found): (Hir, String)| {
        assert_eq!(found, "");
        let def = hir.defs.iter().rfind(|def| def.name == "n").expect("it is defined");
        hir.types.show(def.scheme.ty)
    };
    let limited = "and limit = 2 let n = echo_reply here (here, 1) ;;";
    assert_eq!(n(top(limited, "")), "Interface Bag");
    // A definition of the including text has the name itself.
    assert_eq!(n(top("and limit = 2 let n = echo_reply ;;", "let echo_reply = 1 ;;")), "Int");
    let (_, found) = top("let n = echo_reply ;;", "");
    assert!(found.contains("`echo_reply` depends on parameters that `include echo`"), "{found}");
    for unknown in ["echo_imax", "echo_repyl", "echo_", "reply"] {
        let (_, found) = top(&format!("and limit = 2 let n = {unknown} ;;"), "");
        assert!(found.contains(&format!("unknown name `{unknown}`")), "{found}");
    }
}

#[test]
fn arguments_stand_for_parameters() {
    check_tree(
        &[
            (
                "root",
                "specification top
                 parameter here : Loc parameter d : Int Deq
                 input question : Loc * Int
                 include echo where type T = Int and same = d and servers = {here}
                   and limit = (2 + 3) and ask = ``question``
                 input answer : Int
                 let n = true ;;
                 main echo_main",
            ),
            ("echo", ECHO),
        ],
        expect![[r#"
            include echo: echo_main
            Input question Some("question") : Loc * Int
            Internal wake Some("echo wake") : Int of echo
            Internal answer Some("answer") : Int
            argument same : Int Deq of echo
            argument servers : Loc Bag of echo
            argument limit : Int of echo
            argument ask : Tok List of echo
            reply : Loc -> Loc * Int -> Interface Bag of echo
            main echo_main : Interface Class of echo
            n : Bool
        "#]],
    );
    expect![[r#"
            parameter s : Loc
            parameter d : Int Deq
            echo_main : Interface Class
            main : Interface Class
        "#]]
    .assert_eq(&errors_and_types(&[
        (
            "root",
            "parameter s : Loc parameter d : Int Deq include echo where type T = Int and same = d
                 and servers = {s} and limit = 1 and ask = ``q`` main echo_main",
        ),
        ("echo", ECHO),
    ]));
}

#[test]
fn arguments_that_are_missing_or_too_many() {
    expect![[r#"
            error[EV0113]: `include echo` lacks arguments for `type T`, `limit`, `ask`
              1:9 `echo` its main class depends on parameters that are not set
              help: add `where type T = …` to the `include`, or `and type T = …` after other arguments
            echo_main : Interface Class
            main : Interface Class
        "#]].assert_eq(&errors_and_types(&[
        ("root", "include echo where servers = {} main echo_main"),
        ("echo", ECHO),
    ]));
    expect![[r#"
            warning[EV0114]: the included file has no parameter `limits`
              2:84 `limits` has no effect
              help: did you mean `limit`?
            warning[EV0114]: the included file has no parameter `zzz`
              3:52 `zzz` has no effect
              help: remove the argument
            error[EV0113]: `limit` is given twice
              3:70 `limit` given again here
              3:22 `limit` first given here
              help: remove one of the two
            error[EV0113]: an `interface` argument has no meaning
              4:32 `wake` an include cannot rename headers
              help: give the message a header parameter in the included file, and write `wake = …`
            parameter d : Int Deq
            echo_main : Interface Class
            main : Interface Class
        "#]]
    .assert_eq(&errors_and_types(&[
        (
            "root",
            "parameter d : Int Deq
                 include echo where type T = Int and same = d and servers = {} and limits = 1
                 and limit = 2 and ask = ``q`` and zzz = nothing and limit = 3
                 and interface wake = ``w`` main echo_main",
        ),
        ("echo", ECHO),
    ]));
    expect![[r#"
            error[EV0113]: `T` is a type parameter and is given a value
              2:37 `T` given a value
              echo:3:11 `T` the parameter
              help: write `type T = …`
            error[EV0113]: `limit` is a value parameter and is given a type
              2:82 `limit` given a type
              echo:5:11 `limit` the parameter
              help: write `limit = …`
            parameter d : Int Deq
            echo_main : Interface Class
            main : Interface Class
        "#]]
    .assert_eq(&errors_and_types(&[
        (
            "root",
            "parameter d : Int Deq
                 include echo where T = 1 and same = d and servers = {} and type limit = Int
                 and ask = ``q`` main echo_main",
        ),
        ("echo", ECHO),
    ]));
}

#[test]
fn arguments_of_the_wrong_type() {
    expect![[r#"
            error[EV0201]: type mismatch
              1:45 `(\x. \y. x = y + 1)` this is `Int -> Int -> Bool`
              echo:3:14 `same` the parameter has this type
              = expected `Bool -> Bool -> Bool`
              =    found `Int -> Int -> Bool`
              help: write an expression of type `Bool -> Bool -> Bool` here
            error[EV0201]: type mismatch
              1:79 `1` this is `Int`
              echo:4:11 `servers` the parameter has this type
              = expected `Loc Bag`
              =    found `Int`
              help: write an expression of type `Loc Bag` here
            error[EV0101]: unknown name `zzz`
              2:30 `zzz` not declared in this scope
              help: declare `zzz` above, as a `parameter` or with `let`
            echo_main : Interface Class
            main : Interface Class
        "#]]
    .assert_eq(&errors_and_types(&[
        (
            "root",
            "include echo where type T = Bool and same = (\\x. \\y. x = y + 1) and servers = 1
                 and limit = zzz and ask = ``q`` main echo_main",
        ),
        ("echo", ECHO),
    ]));
}

#[test]
fn messages_in_common() {
    let server = "specification server input ask : Loc output reply : Int
        main (\\l. \\c. {reply'send c 1}) o ask'base";
    let client = "specification client input reply : Int output ask : Loc
        main (\\l. \\n. {ask'send l l}) o reply'base";
    check_tree(
        &[
            ("root", "include server include client main server_main || client_main"),
            ("server", server),
            ("client", client),
        ],
        expect![[r#"
            include server: server_main
            include client: client_main
            Internal ask Some("ask") : Loc of server
            Internal reply Some("reply") : Int of server
            main server_main : Interface Class of server
            main client_main : Interface Class of client
        "#]],
    );
    let other = client.replace("reply : Int", "reply : Bool");
    expect![[r#"
            error[EV0106]: the messages with the header ``reply`` have different body types
              client:1:28 `reply` this has `Bool`
              server:1:45 `reply` the other specification has `Int`
              1:24 `client` included here
              help: a header identifies a message: give both the same type, or different headers
            server_main : Interface Class
            client_main : Interface Class
            main : Interface Class
        "#]]
    .assert_eq(&errors_and_types(&[
        ("root", "include server include client main server_main || client_main"),
        ("server", server),
        ("client", &other),
    ]));
}

const LEAF: &str = "specification leaf parameter k : Int input i : Int output out : Int
    main (\\l. \\x. {out'send l (x + k)}) o i'base";

#[test]
fn the_same_twice() {
    let twice = "include leaf where k = 1 include leaf where k = 2 main leaf_main";
    expect![[r#"
            error[EV0112]: the specification `leaf` is included twice
              1:34 `leaf` included again
              1:9 `leaf` included first
              help: both copies would have the same internal messages: use the first `leaf_main`, or give this copy another name with `as`
            leaf_main : Interface Class
            main : Interface Class
        "#]].assert_eq(&errors_and_types(&[
        ("root", twice),
        ("leaf", LEAF),
    ]));
    let one = "specification one include leaf where k = 1 main leaf_main";
    let two = "specification two include leaf where k = 2 main leaf_main";
    expect![[r#"
            error[EV0112]: the specification `leaf` is included twice
              two:1:27 `leaf` included again
              one:1:27 `leaf` included first
              1:21 `two` included here
              help: both copies would have the same internal messages: use the first `leaf_main`, or give this copy another name with `as`
            one_main : Interface Class
            two_main : Interface Class
            main : Interface Class
        "#]].assert_eq(&errors_and_types(&[
        ("root", "include one include two main one_main || two_main"),
        ("one", one),
        ("two", two),
        ("leaf", LEAF),
    ]));
    expect![[r#"
            error[EV0112]: the specification `leaf` is included twice
              1:28 `leaf` included again
              1:15 `leaf` the including specification has this name
              help: both copies would have the same internal messages: use the first `leaf_main`, or give this copy another name with `as`
            main : Interface Class
        "#]].assert_eq(&errors_and_types(&[
        ("root", "specification leaf include leaf where k = 1 main leaf_main"),
        ("leaf", LEAF),
    ]));
}

#[test]
fn includes_inside_includes() {
    check_tree(
        &[
            ("root", "include middle where j = 5 main middle_main"),
            (
                "middle",
                "specification middle parameter j : Int include leaf where k = (j + 1)
                 class k = leaf_main ;; main k",
            ),
            ("leaf", LEAF),
        ],
        expect![[r#"
            include middle: middle_main
            include leaf of middle: leaf_main
            Input i Some("i") : Int of leaf
            Output out Some("out") : Int of leaf
            argument j : Int of middle
            argument k : Int of leaf
            main leaf_main : Interface Class of leaf
            k : Interface Class of middle
            main middle_main : Interface Class of middle
        "#]],
    );
}

#[test]
fn names_stay_apart() {
    expect![[r#"
            error[EV0103]: `leaf_main` is already declared
              2:26 `leaf` declared again here
              1:29 `leaf_main` first declared here
              help: give one of the two another name
            secret : Int
            parameter leaf_main : Int
            leaf_main : Interface Class
            main : Interface Class
        "#]]
    .assert_eq(&errors_and_types(&[
        (
            "root",
            "let secret = 1 ;; parameter leaf_main : Int
                 include leaf where k = secret main leaf_main",
        ),
        ("leaf", LEAF),
    ]));
    expect![[r#"
            error[EV0101]: unknown name `outside`
              s:1:47 `outside` not declared in this scope
              1:28 `s` included here
              help: declare `outside` above, as a `parameter` or with `let`
            error[EV0101]: unknown name `inside`
              1:38 `inside` not declared in this scope
              help: declare `inside` above, as a `parameter` or with `let`
            outside : Int
            s_main : Interface Class
            x : 'a
            main : Interface Class
        "#]]
    .assert_eq(&errors_and_types(&[
        ("root", "let outside = 1 ;; include s let x = inside ;; main s_main"),
        (
            "s",
            "specification s output out : Int let inside = outside ;;
                main (\\l. {out'send l inside}) o ()",
        ),
    ]));
}

/// The arguments for parameters that are classes have one value at most as far as properties of the
/// included text go.
#[test]
fn classes_as_arguments_are_single_valued() {
    let (hir, found) = analysed(&[
        (
            "test.evml",
            "input tick : Int
             class Tick = tick'base ;;
             include summing where Source = Tick and other = 3
             invariant own on t in Tick == t > 0 ;;
             main summing_main",
        ),
        (
            "summing",
            "specification summing
             parameter Source : Int Class
             parameter other : Int
             invariant small on n in Source == n < other ;;
             main Null",
        ),
    ]);
    assert_eq!(found, "");
    let single = |property: &crate::hir::Property| {
        let (_, single) = evc_hir::semantics::implicit_assumptions(&hir, property);
        format!("{}: {}", property.name, single.len())
    };
    assert_eq!(hir.properties.iter().map(single).collect::<Vec<_>>(), ["small: 1", "own: 0"]);
}

#[test]
fn actions_come_with_the_specification_that_has_them() {
    let ticker = "specification ticker
        parameter most : Int
        action tick : Unit
        class Ticks = Memory (\\slf. 0, \\slf. \\(). \\n. n + 1, tick'base) ;;
        enable tick from (\\slf. \\n. if n < most then {()} else {}) o Ticks ;;
        main Null";
    let outer = "specification outer
        action tick : Int
        include ticker where most = 2
        enable tick from Prior(tick'base) ? (\\slf. {1}) ;;
        main ticker_main";
    let (hir, found) = analysed(&[("outer", outer), ("ticker", ticker)]);
    assert_eq!(found, "");
    let enabled = hir.enables.iter().map(|enable| {
        let header = hir[enable.action].header.literal().unwrap_or_default().join(" ");
        (header, enable.include.is_some())
    });
    let expected = [("ticker tick".to_owned(), true), ("outer tick".to_owned(), false)];
    assert_eq!(enabled.collect::<Vec<_>>(), expected);
    // Only the enabling needs this argument.
    let without = outer.replace(" where most = 2", "");
    expect![[r#"
        error[EV0113]: `include ticker` lacks an argument for `most`
          3:17 `ticker` its main class depends on parameters that are not set
          help: add `where most = …` to the `include`, or `and most = …` after other arguments
        action tick, ``outer tick`` : Int
        ticker_main : Interface Class
        enable tick : Int Class
        main : Interface Class
    "#]]
    .assert_eq(&errors_and_types(&[("outer", &without), ("ticker", ticker)]));
}
