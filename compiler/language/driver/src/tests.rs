//! The compiler as a whole, from a path to diagnostics or message automata.

use evc_base::{Diagnostic, SourceMap};
use expect_test::expect;

use crate::loader::{LoadError, Memory};
use crate::render::{Format, render};
use crate::{Analysis, analyse, check, lower, warnings_to_run};

/// Analyses a text under a path.
fn analysed(path: &str, text: &str) -> Analysis {
    let mut loader = Memory::default();
    loader.insert(path, text);
    analyse(&loader, path).unwrap()
}

/// Diagnostics, one per line.
fn short(sources: &SourceMap, found: &[Diagnostic]) -> String {
    render(sources, found, Format::Short, false)
}

const ECHO: &str = "specification echo
parameter nodes : Loc Bag
input ask : Loc
output answer : Int
class Reply = (\\l.\\who. {answer'send who 1}) o ask'base ;;
";

#[test]
fn a_sound_specification() {
    let analysis = analysed("dir/echo.evml", &format!("{ECHO}main Reply @ nodes"));
    assert!(analysis.has_no_errors());
    assert_eq!(analysis.diagnostics, []);
    let system = lower(&analysis).unwrap();
    assert_eq!((system.name.as_str(), system.file.as_str()), ("echo", "echo.evml"));
}

#[test]
fn the_file_is_cited_without_its_directories() {
    for path in ["echo.evml", "/a/b/echo.evml", "..\\a\\echo.evml", "./echo.evml"] {
        let analysis = analysed(path, &format!("{ECHO}main Reply @ nodes"));
        assert_eq!(lower(&analysis).unwrap().file.as_str(), "echo.evml");
    }
}

#[test]
fn missing_main() {
    let analysis = analysed("echo.evml", &format!("{ECHO}\n\n"));
    assert!(analysis.has_no_errors(), "a library has no `main`");
    let found = lower(&analysis).unwrap_err();
    let human = render(&analysis.sources, &found, Format::Human, false);
    expect![[r#"
        error[EV0301]: there is no `main` to run
          ┌─ echo.evml:5:59
          │
        5 │ class Reply = (\l.\who. {answer'send who 1}) o ask'base ;;
          │                                                           ^ this file declares no main class
          │
          = help: end the file with `main X @ locations`, where `X` produces instructions

    "#]]
    .assert_eq(&human);
    let empty = analysed("empty.evml", "");
    let found = lower(&empty).unwrap_err();
    expect![[r#"
        error[EV0301]: there is no `main` to run
          ┌─ empty.evml:1:1
          │
        1 │
          │ ^ this file declares no main class
          │
          = help: end the file with `main X @ locations`, where `X` produces instructions

    "#]]
    .assert_eq(&render(&empty.sources, &found, Format::Human, false));
}

#[test]
fn findings_of_all_phases_come_in_the_order_of_the_text() {
    let analysis =
        analysed("a.evml", "let f = zzz ;;\nlet g = 1 + ;;\nlet h = true + 1 ;;\nlet i = é ;;");
    assert!(!analysis.has_no_errors());
    expect![[r#"
        a.evml:1:9: error[EV0101]: unknown name `zzz`
        a.evml:2:11: error[EV0012]: the operator `+` has no right operand
        a.evml:3:9: error[EV0201]: type mismatch
        a.evml:4:9: error[EV0001]: unexpected character: `é`
    "#]]
    .assert_eq(&short(&analysis.sources, &analysis.diagnostics));
    assert_eq!(lower(&analysis).unwrap_err(), analysis.diagnostics);
}

#[test]
fn what_cannot_be_lowered_is_said() {
    let text = format!(
        "{ECHO}parameter client : Loc
parameter C : Int Class
class Tell = (\\slf. \\n. {{answer'send client n}}) o C ;;
main (Reply || Tell) @ nodes"
    );
    let text = text.replace("specification echo\n", "");
    let analysis = analysed("a.evml", &text);
    assert_eq!(short(&analysis.sources, &analysis.diagnostics), "");
    let found = lower(&analysis).unwrap_err();
    expect![[r#"
        a.evml:7:51: error[EV0090]: this version cannot compile a class as a value at run time
    "#]]
    .assert_eq(&short(&analysis.sources, &found));
}

#[test]
fn a_text_that_is_not_there() {
    let error = analyse(&Memory::default(), "nowhere.evml").unwrap_err();
    assert!(matches!(error, LoadError::Io { .. }));
    assert_eq!(error.to_string(), "cannot read `nowhere.evml`: entity not found");
}

#[test]
fn strange_texts_come_back() {
    for text in
        ["", "\u{feff}let f = 1 ;;", "\0", "(*", "main", "\r\n\r\n", "é", ";;", "let", "`", "\""]
    {
        let analysis = analysed("x.evml", text);
        for format in [Format::Human, Format::Short] {
            render(&analysis.sources, &analysis.diagnostics, format, true);
        }
        if let Err(found) = lower(&analysis) {
            assert!(!found.is_empty(), "{text:?}");
        }
    }
}

/// Analyses the first of some files, and shows the diagnostics and the files that were read.
fn included(files: &[(&str, &str)]) -> String {
    let mut loader = Memory::default();
    for (path, text) in files {
        loader.insert(*path, *text);
    }
    let (path, _) = files.first().unwrap();
    let analysis = analyse(&loader, path).unwrap();
    let read: Vec<_> = analysis.file_paths().collect();
    let found = render(&analysis.sources, &analysis.diagnostics, Format::Human, false);
    format!("{}\n{found}", read.join(" "))
}

#[test]
fn included_files_stand_beside_the_one_that_includes_them() {
    let part = "output o1 : Int main (\\l. {o1'send l 1}) o ()";
    expect![[r#"
        a/top.evml a/one.esh a/two.esh a/three.evml
    "#]]
    .assert_eq(&included(&[
        ("a/top.evml", "include one include two main one_main || two_main"),
        ("a/one.esh", "include three main three_main"),
        ("a/two.eml", "output o2 : Int main (\\l. {o2'send l 2}) o ()"),
        ("a/two.esh", "output o3 : Int main (\\l. {o3'send l 2}) o ()"),
        ("a/three.evml", part),
        ("three.evml", "wrong"),
    ]));
    expect![[r#"
        - one.evml
        error[EV0010]: unexpected `o`
          ┌─ one.evml:1:8
          │
        1 │ output o : Int let x = ;; main Null
          │        ^
          │
          ┌─ -:1:9
          │
        1 │ include one main one_main
          │         --- included here
          │
          = expected a name
               found `o`
          = help: `o` is a reserved word: choose another name

    "#]]
    .assert_eq(&included(&[
        ("-", "include one main one_main"),
        ("one.evml", "output o : Int let x = ;; main Null"),
    ]));
    expect![[r#"
        b/top.evml
        error[EV0110]: there is no file for `include one`
          ┌─ b/top.evml:1:9
          │
        1 │ include one main one_main
          │         ^^^ not found
          │
          = looked for `b/one.evml`, `b/one.esh`, `b/one.eml`, `b/../one/one.evml`
          = help: write the name of a file in the same folder without its ending, or a path in quotes

    "#]]
    .assert_eq(&included(&[("b/top.evml", "include one main one_main"), ("one.evml", part)]));
}

#[test]
fn an_included_file_may_have_its_ending_in_capitals() {
    let part = "output o1 : Int main (\\l. {o1'send l 1}) o ()";
    for ending in ["EVML", "Evml", "ESH", "Eml"] {
        let name = format!("one.{ending}");
        let read = included(&[("top.evml", "include one main one_main"), (&name, part)]);
        assert_eq!(read, format!("top.evml {name}\n"));
    }
}

#[test]
fn files_that_include_each_other_are_read_once() {
    expect![[r#"
        top.evml one.evml
        error[EV0111]: `include top` makes a file include itself
          ┌─ one.evml:1:27
          │
        1 │ specification one include top main t_main
          │                           ^^^ leads back here
          │
          ┌─ top.evml:1:25
          │
        1 │ specification t include one main one_main
          │                         --- includes `one`
          │
          = help: move the shared declarations to a third file that includes neither file

    "#]]
    .assert_eq(&included(&[
        ("top.evml", "specification t include one main one_main"),
        ("one.evml", "specification one include top main t_main"),
    ]));
}

/// A specification in which tests replace `any`.
const HOLE: &str = "input ask : Loc
output answer : Int
main (\\slf. \\who. {answer'send who (any(who))}) o ask'base
";

#[test]
fn what_keeps_a_specification_from_being_run_is_an_error_only_then() {
    let analysis = analysed("hole.evml", HOLE);
    assert!(analysis.has_no_errors());
    let checked = check(&analysis);
    expect![[r#"
        hole.evml:3:36: warning[EV0309]: `any` has no value at run time
    "#]]
    .assert_eq(&short(&analysis.sources, &checked));
    assert_eq!(warnings_to_run(&analysis), []);
    let found = lower(&analysis).unwrap_err();
    expect![[r#"
        hole.evml:3:36: error[EV0309]: `any` has no value at run time
    "#]]
    .assert_eq(&short(&analysis.sources, &found));
}

#[test]
fn warnings_come_with_a_text_that_means_something_and_not_with_errors() {
    let unused = "parameter limit : Int\n";
    let analysis = analysed("a.evml", &format!("{ECHO}{unused}main Reply @ nodes"));
    expect![[r#"
        a.evml:6:11: warning[EV0302]: unused parameter `limit`
    "#]]
    .assert_eq(&short(&analysis.sources, &analysis.diagnostics));
    assert!(lower(&analysis).is_ok(), "a warning stops nothing");
    let analysis = analysed("a.evml", &format!("{ECHO}{unused}main Reply @ node"));
    expect![[r#"
        a.evml:7:14: error[EV0101]: unknown name `node`
    "#]]
    .assert_eq(&short(&analysis.sources, &analysis.diagnostics));
}

/// What is wrong with a specification that signs with `main`.
fn signing(main: &str) -> String {
    let text = format!(
        "import type Signed\nimport sign map\nparameter c : Loc\nparameter leader : Loc\n\
         parameter pair : Loc * Int\nparameter ls : Loc List\n\
         input ask : Loc * Int\ninput at : Loc\noutput answer : Int Signed\n\
         let help who n = answer'send c (sign who n) ;;\n\
         class Last = State (\\slf. slf, \\slf. \\(l, _). \\_. l, ask'base) ;;\n\
         class Help l = (\\slf. \\_. {{help l 1}}) o ask'base ;;\nmain {main}"
    );
    let analysis = analysed("s.evml", &text);
    assert!(analysis.has_no_errors(), "{:#?}", analysis.diagnostics);
    let found = check(&analysis).into_iter().filter(Diagnostic::is_error);
    let found = found.map(|found| {
        let at = analysis.sources.text(found.primary.span);
        format!("{} `{at}`: {}\n", found.code, found.notes.join(", "))
    });
    found.collect()
}

#[test]
fn signatures_that_surely_are_for_another_location() {
    for (main, expected) in [
        (
            r"(\slf. \_. {answer'send c (sign leader 1)}) o ask'base",
            "EV0313 `leader`: expected the process's own location,    \
               found the parameter `leader`\n",
        ),
        (
            r"(\slf. \(l, n). {answer'send c (sign l n)}) o ask'base",
            "EV0313 `l`: expected the process's own location,    \
               found a location from the message `ask`\n",
        ),
        (
            r"(\slf. \l. {help l 1}) o at'base",
            "EV0313 `who`: expected the process's own location,    \
               found a location from the message `at`\n",
        ),
        (
            r"(\slf. \_. {answer'send c (sign (fst pair) 1)}) o ask'base",
            "EV0313 `pair`: expected the process's own location,    \
               found a location from parameters\n",
        ),
        (
            r"((\slf. \_. {answer'send c (sign leader 1)}) o ask'base) @ {c}",
            "EV0313 `leader`: expected the process's own location,    \
               found the parameter `leader`\n",
        ),
    ] {
        assert_eq!(signing(main), expected, "{main}");
    }
}

#[test]
fn signatures_that_may_be_for_the_own_location() {
    for main in [
        r"(\slf. \_. {help slf 1}) o ask'base",
        r"(\slf. \(_, n). let mine = help slf in {mine n}) o ask'base",
        r"(\slf. \(l, n). if l = slf then {help l n} else {}) o ask'base",
        r"(\slf. \_. if slf = leader then {help leader 1} else {}) o ask'base",
        r"(\slf. \_. \l. {help l 1}) o (ask'base, Last)",
        r"((\slf. \_. {help leader 1}) o ask'base) @ {leader}",
        r"(((\slf. \_. {help leader 1}) o ask'base) @ {leader}) || ((\slf. \_. {help slf 1}) o ask'base)",
        r"at'base >>= Help",
        r"OnLoc (\slf. Help slf)",
    ] {
        assert_eq!(signing(main), "", "{main}");
    }
}
