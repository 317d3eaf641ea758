//! The commands read a specification inside a Rust file.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use evc_tests::read;
use expect_test::expect;

use crate::command::{Ended, end_of, evc, file, folder, root, run_in};
use crate::solver::has_solver;

const MAIN: &str = r#"//! A counter.

mod counter {
    evc_macros::event_class! {
        specification counter
        include echo
        parameter client : Loc
        input add : Int
        output total : Int
        process Sum = fn slf => 0
          on add slf n sum = (n, {total::send client (6 / n)});;
        invariant small on s in Sum::state ==
            bag_size (bag_map (fn n => n) {s; -1}) // This is no part of a report.
            >= s;;
        invariant echoed on s in echo_Echo::state == s >= 0;;
        main Sum || echo_main
    }
}
"#;

const OTHER: &str = "mod other { evc_macros::event_class! { specification other main Null } }\n";

const ECHO: &str = "specification echo
input say : Unit
process Echo = \\slf. 0 on say slf _ count = count + 1 ;;
main Echo
";

/// Writes a configuration in which the node gets a number.
fn configuration(number: i64) -> String {
    format!(
        "[locations]\nnode = '127.0.0.1:1'\nclient = '127.0.0.1:2'\n[groups]\nexternal = ['client']\n\
         [parameters]\nclient = 'client'\n[[messages]]\nto = 'node'\nheader = 'add'\nvalue = {number}\n"
    )
}

/// Makes a package with a text in `src/main.rs`, a file to include, and one configuration.
fn package(name: &str, main: &str) -> PathBuf {
    let package = folder(&format!("rust-file-{name}"));
    fs::create_dir(package.join("src")).expect("the folder is new");
    file(&package, "Cargo.toml", "[package]\nname = \"p\"\n");
    file(&package, "src/main.rs", main);
    file(&package, "echo.evml", ECHO);
    file(&package, "office.toml", &configuration(2));
    package
}

/// Runs a command, whose words are separated by spaces, and returns all that it prints.
#[track_caller]
fn said(folder: &Path, command: &str, expected_status: i32) -> String {
    let words: Vec<&str> = command.split(' ').collect();
    let Ended { status, out, err } = run_in(folder, &words);
    assert_eq!(status, Some(expected_status), "evc {command}:\n{out}{err}");
    out + &err
}

#[track_caller]
fn assert_says(folder: &Path, command: &str, status: i32, words: &str) {
    let said = said(folder, command, status);
    assert!(said.contains(words), "evc {command}:\n{said}");
}

#[test]
fn the_commands_that_check_or_draw_read_the_chosen_specification() {
    let package = &package("checks", &format!("{OTHER}{MAIN}"));
    file(package, "node.jsonl", "{\"node\":\"node\",\"receives\":\"add\",\"value\":2}\n");
    for (command, words) in [
        ("check src/main.rs:counter", "ok, 3 messages"),
        ("check src/main.rs:counter --from src/main.rs:counter", "unchanged: only"),
        ("sim src/main.rs:counter", "total 3"),
        ("verify src/main.rs:counter", "verified"),
        ("conform src/main.rs:counter node.jsonl", "1 line explained"),
        ("graph src/main.rs:counter", "<title>counter"),
        ("machine src/main.rs:counter -c office.toml", "add"),
        ("repl src/main.rs:counter -c office.toml", ""),
        ("dump src/main.rs:counter --phase tokens", "6:23    name          counter"),
        ("dump src/main.rs:counter --phase ir", "system counter from \"main.rs\""),
    ] {
        assert_says(package, command, 0, words);
    }
    let silent = ["sh", "-c", r#"while read -r _; do echo '{"sends":[]}'; done"#];
    let mut drive = evc(&["drive", "src/main.rs:counter", "--node", "node", "--runs", "1", "--"]);
    let Ended { status, out, .. } = end_of(drive.args(silent).current_dir(package), b"");
    assert!(status == Some(1) && out.contains("total"), "{out}");
    assert_says(&package.join("src"), "verify main.rs:counter", 0, "verified");
}

#[test]
fn the_commands_that_build_or_deploy_read_the_chosen_specification() {
    let package = &package("builds", &format!("{OTHER}{MAIN}"));
    let search = "--for kubernetes --image evc --parts 2 -- sim --runs 4";
    for (command, words) in [
        ("build src/main.rs:counter --emit rust", "site(12, 54)"),
        ("build src/main.rs:counter --emit python", "counter"),
        ("build src/main.rs:counter --no-compile", "target/evc/counter\n"),
        ("service src/main.rs:counter -c office.toml --for systemd", "counter-node.service"),
        (&format!("service src/main.rs:counter -c office.toml {search}"), "counter-search.yaml"),
    ] {
        assert_says(package, command, 0, words);
    }
    let job = read(&package.join("counter-search.yaml"));
    for words in ["sim 'src/main.rs:counter' ", "path: \"Cargo.toml\"", "path: \"echo.evml\""] {
        assert!(job.contains(words), "{job}");
    }
}

/// The confirmation runs the program, which analyses the texts that it carries.
#[test]
#[ignore = "slow"]
fn an_interpreted_program_carries_the_rust_file() {
    let package = &package("interpreted", &format!("{OTHER}{MAIN}"));
    let command = "build src/main.rs:counter --variant interpreted";
    assert_says(package, command, 0, "random runs with `office.toml`");
    fs::remove_dir_all(package).expect("the folder is ours");
}

#[test]
fn errors_point_into_the_rust_file() {
    let wrong = MAIN.replace("bag_size", "bag_sise").replace("total::send", "total");
    let package = &package("errors", &wrong);
    expect![[r#"
        configuration: office.toml
        error[EV0101]: `total` is a message, not a value
           ┌─ src/main.rs:11:35
           │
         9 │         output total : Int
           │                ----- declared here
        10 │         process Sum = fn slf => 0
        11 │           on add slf n sum = (n, {total client (6 / n)});;
           │                                   ^^^^^ the name of a message
           │
           = help: the class of its bodies is `total::base`, and `total::send` sends the message

        error[EV0101]: unknown name `bag_sise`
           ┌─ src/main.rs:13:13
           │
        13 │             bag_sise (bag_map (fn n => n) {s; -1}) // This is no part of a report.
           │             ^^^^^^^^ not declared in this scope
           │
           = help: declare `bag_sise` above, as a `parameter` or with `let`

    "#]]
    .assert_eq(&said(package, "verify src/main.rs", 1));
    expect![[r#"
        {"code":"EV0101","file":"src/main.rs","help":"the class of its bodies is `total::base`, and `total::send` sends the message","labels":[{"file":"src/main.rs","message":"the name of a message","span":{"end":{"column":40,"line":11},"start":{"column":35,"line":11}}},{"file":"src/main.rs","message":"declared here","span":{"end":{"column":21,"line":9},"start":{"column":16,"line":9}}}],"message":"`total` is a message, not a value","notes":[],"severity":"error","span":{"end":{"column":40,"line":11},"start":{"column":35,"line":11}}}
        {"code":"EV0101","file":"src/main.rs","help":"declare `bag_sise` above, as a `parameter` or with `let`","labels":[{"file":"src/main.rs","message":"not declared in this scope","span":{"end":{"column":21,"line":13},"start":{"column":13,"line":13}}}],"message":"unknown name `bag_sise`","notes":[],"severity":"error","span":{"end":{"column":21,"line":13},"start":{"column":13,"line":13}}}
    "#]].assert_eq(&said(package, "check src/main.rs --message-format json", 1));
}

#[test]
fn counterexamples_and_faults_have_the_spelling_and_the_places_of_the_rust_file() {
    let package = &package("runs", MAIN);
    file(package, "large.toml", &configuration(3));
    file(package, "zero.toml", &configuration(0));
    for format in ["", " --json"] {
        let claim = "`bag_size (bag_map (fn n => n) {s; -1}) >= s` is false";
        assert_says(package, &format!("verify src/main.rs -c large.toml{format}"), 1, claim);
        let fault = "main.rs:11:54: division by zero";
        assert_says(package, &format!("verify src/main.rs -c zero.toml{format}"), 1, fault);
    }
}

#[test]
fn a_file_without_one_readable_specification_is_refused() {
    let package = &package("refused", &format!("{OTHER}{MAIN}"));
    file(package, "src/none.rs", "mod counter;\n");
    file(package, "src/open.rs", "fn main() {\n    let text = \"open;\n}\n");
    file(package, "src/rules.rs", &format!("macro_rules! m {{ () => {{\n{OTHER}}} }}\n"));
    file(package, "src/named.rs", "evc_macros::event_class!(file = \"none.evml\");\n");
    let files = ["main.rs", "main.rs:count", "none.rs", "open.rs", "rules.rs"];
    let errors = files.map(|file| said(package, &format!("check src/{file}"), 1));
    expect![[r#"
        error[EV0017]: `src/main.rs` has 2 specifications
          ┌─ src/main.rs:1:25
          │
        1 │ mod other { evc_macros::event_class! { specification other main Null } }
          │                         ^^^^^^^^^^^^ this is `other`
          ·
        5 │     evc_macros::event_class! {
          │                 ------------ this is `counter`
          │
          = help: write one of `src/main.rs:other`, `src/main.rs:counter`

        error[EV0017]: `src/main.rs` has no specification `count`
          ┌─ src/main.rs:1:25
          │
        1 │ mod other { evc_macros::event_class! { specification other main Null } }
          │                         ^^^^^^^^^^^^ this is `other`
          ·
        5 │     evc_macros::event_class! {
          │                 ------------ this is `counter`
          │
          = help: write one of `src/main.rs:other`, `src/main.rs:counter`

        error[EV0017]: `src/none.rs` has no specification
          ┌─ src/none.rs:1:1
          │
        1 │ mod counter;
          │ ^
          │
          = help: name the Rust file that calls `event_class!`, or a file of evml

        error[EV0016]: the string is never closed
          ┌─ src/open.rs:2:16
          │
        2 │     let text = "open;
          │                ^
          │
          = help: close it, or remove it

        error[EV0018]: evc cannot read a call of `event_class!` inside `macro_rules!`
          ┌─ src/rules.rs:2:25
          │
        2 │ mod other { evc_macros::event_class! { specification other main Null } }
          │                         ^^^^^^^^^^^^
          │
          = help: move the specification out of that macro, or into a file of evml

    "#]]
    .assert_eq(&errors.concat());
    for command in ["verify FILE", "sim FILE", "prove FILE", "dump FILE --phase ast", "build FILE"]
    {
        assert_eq!(said(package, &command.replace("FILE", "src/main.rs"), 1), errors[0]);
    }
    assert_says(package, "check src/named.rs", 1, "cannot read `none.evml`");
    assert_says(package, "verify src/missing.rs:a", 2, "cannot read `src/missing.rs`");
    fs::remove_file(package.join("Cargo.toml")).expect("it is there");
    assert_says(package, "check src/main.rs:counter", 1, "no `Cargo.toml`");
}

#[test]
fn no_command_changes_a_rust_file_with_a_specification() {
    let named = "evc_macros::event_class!(file = \"echo.evml\");\n";
    let package = &package("kept", MAIN);
    file(package, "src/named.rs", named);
    assert_says(package, "fmt echo.evml src/main.rs", 2, "found the Rust file `src/main.rs`");
    for file in ["src/main.rs", "src/named.rs"] {
        let command = format!("build {file} --emit rust --out {file}");
        assert_says(package, &command, 2, "write to another file");
    }
    for (file, text) in [("src/main.rs", MAIN), ("src/named.rs", named), ("echo.evml", ECHO)] {
        assert_eq!(read(&package.join(file)), text);
    }
}

#[test]
fn configurations_are_beside_the_file_or_in_the_package() {
    let package = &package("configurations", MAIN);
    file(package, "src/other.rs", OTHER);
    let verified = configuration(2) + "[verify]\n";
    let names = ["counter-a.toml", "any.toml", "src/main.toml"];
    let of_others = ["other.toml", "src/other-b.toml", "echo.toml"];
    for name in names.into_iter().chain(of_others) {
        file(package, name, &verified);
    }
    let report = said(package, "verify src/main.rs", 0);
    let used: Vec<_> = report.lines().filter_map(|it| it.strip_prefix("configuration: ")).collect();
    assert_eq!(used, ["any.toml", "counter-a.toml", "main.toml"]);

    file(package, "src/main.toml", &configuration(1));
    assert_says(package, "sim src/main.rs", 0, "total 6");
    file(package, "counter.toml", &configuration(-2));
    assert_says(package, "sim src/main.rs", 0, "total ~3");

    file(package, "src/named.rs", "evc_macros::event_class!(file = \"counted/c.evml\");\n");
    fs::create_dir(package.join("counted")).expect("the folder is new");
    file(package, "counted/c.evml", "parameter client : Loc\ninput add : Int\nmain Null\n");
    file(package, "counted/own.toml", &verified);
    assert_says(package, "verify src/named.rs", 0, "configuration: own.toml");
}

#[test]
fn a_specification_in_another_folder_of_the_package_keeps_its_configurations() {
    let package = &package("folders", MAIN);
    fs::create_dir(package.join("src/other")).expect("the folder is new");
    file(package, "src/other/mod.rs", OTHER);
    let faulting = configuration(0) + "[verify]\n";
    file(package, "other-small.toml", &faulting);
    assert_says(package, "verify src/main.rs", 0, "configuration: office.toml");

    // A text without `main` is never verified, so its name must not hide a configuration.
    file(package, "quorum.evml", "let one = 1 ;;");
    file(package, "quorum-small.toml", &faulting);
    assert_says(
        package,
        "verify src/main.rs",
        0,
        "left out: the configuration `quorum-small.toml`",
    );
}

#[test]
fn no_command_overwrites_an_unfinished_rust_file_or_the_manifest() {
    let package = &package("unfinished", MAIN);
    file(package, "src/draft.rs", &format!("{OTHER}fn unfinished() {{"));
    assert_says(package, "build echo.evml --emit rust --out src/draft.rs", 2, "a specification");
    assert_says(package, "build src/main.rs --emit rust --out Cargo.toml", 2, "an input");
}

#[test]
#[ignore = "slow"]
fn the_proof_is_beside_the_rust_file() {
    let package = &package("proof", &format!("{OTHER}{MAIN}"));
    let lemma = "invariant above on s in echo_Echo'state == s + 1 > 0 ;;\n";
    file(package, "src/main.counter.proof", lemma);
    assert_says(package, "check src/main.counter.proof", 0, "ok");
    if has_solver() {
        for path in ["src/main.rs:counter", "src/main.counter.proof"] {
            assert_says(package, &format!("prove {path} --check above"), 0, "lemma above: proved");
        }
    }
}

/// Cargo does not put the command on the PATH, so it does not run the test of the example by
/// default.
#[test]
#[ignore = "slow"]
fn the_test_of_the_manual_verifies_the_lock_and_fails_for_a_false_claim() {
    let lock = &root().join("examples/lock");
    let wrong = read(&lock.join("src/main.rs")).replace("length queue > 0", "length queue > 1");
    let copy = &package("lock", &wrong);
    file(copy, "office.toml", &read(&lock.join("office.toml")));
    let test = &copy.join("claims");
    let mut rustc = Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    rustc.args(["--edition=2024", "--test", "-o"]).arg(test).arg(lock.join("tests/claims.rs"));
    assert!(rustc.status().expect("rustc can be started").success());

    let program = PathBuf::from(evc(&[]).get_program());
    let path = program.parent().expect("a program is in a folder");
    let run = |package| end_of(Command::new(test).env("PATH", path).current_dir(package), b"");
    let Ended { status, out, .. } = run(lock);
    assert!(status == Some(0) && out.contains("\nverified"), "{out}");
    let Ended { status, out, .. } = run(copy);
    assert!(status == Some(101) && out.contains("who_is_told_has_it: violated"), "{out}");
}
