//! Commands that people use while they write: formatting and explanations, and the example in the
//! README.

use std::fs;
use std::process::Command;

use clap::CommandFactory;
use expect_test::expect;

use crate::command::{Ended, SPEC, evc_reading, folder, root, run};

#[test]
fn the_example_is_formatted() {
    let Ended { status, out, err } = run(&["fmt", "--check", SPEC]);
    assert_eq!((status, out.as_str(), err.as_str()), (Some(0), "", ""));
}

#[test]
fn standard_input_is_formatted_to_standard_output() {
    let text = "specification s   input a:Int (* kept *)\nlet f x=x+1;;";
    let Ended { status, out, err } = evc_reading(text.as_bytes(), &["fmt", "-"]);
    assert_eq!((status, err.as_str()), (Some(0), ""));
    expect![[r#"
        specification s
        input a : Int (* kept *)
        let f x = x + 1 ;;
    "#]]
    .assert_eq(&out);
}

#[test]
fn a_file_is_formatted_in_place_or_only_named() {
    let folder = folder("formatted");
    let file = folder.join("crooked.evml");
    fs::write(&file, "let  f x=x ;;\n").expect("the folder can be written");
    let path = file.to_str().expect("UTF-8");
    let named = run(&["fmt", "--check", path]);
    assert_eq!((named.status, named.out.trim_end()), (Some(1), path));
    assert_eq!(run(&["fmt", path]).status, Some(0));
    assert_eq!(fs::read_to_string(&file).expect("it is there"), "let f x = x ;;\n");
    assert_eq!(run(&["fmt", "--check", path]).status, Some(0));
}

#[test]
fn a_text_with_errors_is_not_formatted() {
    let Ended { status, out, err } = evc_reading(b"let f = ;;", &["fmt", "-"]);
    assert_eq!((status, out.as_str()), (Some(1), ""));
    assert!(err.contains("EV0010"), "{err}");
}

/// The other two commands read only locations and paths.
#[test]
fn each_command_that_reads_parameters_can_override_them() {
    let line = evc::Line::command();
    let lacks_it = |command: &&clap::Command| {
        let has = |name| command.get_arguments().any(|option| option.get_long() == Some(name));
        has("config") && !has("with")
    };
    let others: Vec<_> = line.get_subcommands().filter(lacks_it).map(|it| it.get_name()).collect();
    assert_eq!(others, ["certs", "keys"]);
}

#[test]
fn shells_complete_the_commands() {
    let Ended { status, out, err } = run(&["completions", "bash"]);
    assert_eq!((status, err.as_str()), (Some(0), ""));
    assert!(out.contains("complete -F _evc") && out.contains("--byzantine"), "{out}");
}

#[test]
fn the_language_server_answers_and_ends() {
    let messages = [
        r#"{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"capabilities":{}}}"#,
        r#"{"jsonrpc":"2.0","method":"initialized","params":{}}"#,
        r#"{"jsonrpc":"2.0","id":2,"method":"shutdown"}"#,
        r#"{"jsonrpc":"2.0","method":"exit"}"#,
    ];
    let framed = messages.map(|it| format!("Content-Length: {}\r\n\r\n{it}", it.len())).concat();
    let Ended { status, out, err } = evc_reading(framed.as_bytes(), &["lsp"]);
    assert_eq!((status, err.as_str()), (Some(0), ""));
    assert!(out.contains("\"hoverProvider\":true") && out.contains("\"id\":2"), "{out}");
}

#[test]
fn codes_are_explained() {
    let page = run(&["explain", "EV0101"]);
    assert_eq!(page.status, Some(0));
    assert!(page.out.starts_with("# EV0101"), "{}", page.out);
    assert_eq!(run(&["explain", "101"]).out, page.out);
    let unknown = run(&["explain", "EV9999"]);
    assert_eq!((unknown.status, unknown.out.as_str()), (Some(1), ""));
    let list = run(&["explain"]).out;
    assert!(list.lines().any(|line| line.starts_with("EV0101")), "{list}");
}

#[test]
fn what_is_not_evcs_is_not_overwritten() {
    let folder = folder("foreign");
    fs::write(folder.join("Cargo.toml"), "[package]\n").expect("the folder can be written");
    let path = folder.to_str().expect("UTF-8");
    let built = run(&["build", SPEC, "--no-compile", "--out", path]);
    assert_eq!((built.status, built.out.as_str()), (Some(2), ""));
    assert_eq!(fs::read_dir(&folder).expect("it is there").count(), 1);

    let copy = folder.join("copy.evml");
    fs::copy(root().join(SPEC), &copy).expect("the folder can be written");
    let copy = copy.to_str().expect("UTF-8");
    let run = run(&["sim", copy, "--config", crate::CONFIG, "--trace", copy]);
    assert_eq!(run.status, Some(2), "{}", run.err);
    let kept = fs::read_to_string(copy).expect("it is there");
    assert_eq!(kept, fs::read_to_string(root().join(SPEC)).expect("it is there"));
}

#[test]
fn a_client_waits_only_for_outputs_and_sends_only_to_nodes() {
    let send = |to: &str, wait: &str| {
        let config = crate::CONFIG;
        run(&["send", SPEC, "--config", config, "--to", to, "choose", "()", "--wait", wait])
    };
    let waiting = send("n1", "config");
    assert_eq!(waiting.status, Some(1));
    assert!(waiting.err.contains("`leader`"), "{}", waiting.err);
    assert_eq!(send("client", "leader").status, Some(1));
}

#[test]
fn the_library_is_documented() {
    let one = run(&["doc", "imax", "bag-map"]);
    assert_eq!((one.status, one.err.as_str()), (Some(0), ""));
    expect![[r#"
        int.evml

        imax : Int -> Int -> Int
            The greater of two integers: of 2 and 5 it is 5.

        bag.evml

        bag-map : ('a -> 'b) -> 'a Bag -> 'b Bag
            The function applied to each element: `bag-map (\x. x + 1) {1; 1}` is `{2; 2}`.
    "#]]
    .assert_eq(&one.out);
    let markdown = run(&["doc", "imax", "--markdown"]).out;
    expect![[r#"
        # The standard library

        ## `int.evml`

        ### `imax`

        ```evml
        imax : Int -> Int -> Int
        ```

        The greater of two integers: of 2 and 5 it is 5.
    "#]]
    .assert_eq(&markdown);
    let all = run(&["doc"]).out;
    let lists = |line: &str| all.lines().any(|listed| listed.starts_with(line));
    for line in ["list.evml", "length : ", "type 'a comparison = ", "Threshold-Combinator : "] {
        assert!(lists(line), "no {line}: {all}");
    }
    let unknown = run(&["doc", "bag-mpa"]);
    assert_eq!((unknown.status, unknown.out.as_str()), (Some(1), ""));
    assert!(unknown.err.contains("did you mean `bag-map`?"), "{}", unknown.err);
}

#[test]
fn the_manual_is_shown_and_searched() {
    let page = evc_tests::read(&root().join("stdlib/doc/reference/verify.md"));
    let page: String =
        page.split_inclusive('\n').filter(|line| !line.starts_with("<!--")).collect();
    for name in ["verify", "verify.md", "reference/verify.md"] {
        assert_eq!(run(&["doc", name]).out, page);
    }
    assert!(run(&["doc", "manual"]).out.starts_with("# The manual"));
    assert!(!run(&["doc", "classes"]).out.contains("<!--"));

    let network = run(&["doc", "verify#the-network"]).out;
    assert!(network.starts_with("## The network\n") && page.contains(&network), "{network}");
    assert!(network.contains("\n### Ordered links\n") && !network.contains("\n## "), "{network}");

    for words in [&["doc", "Ordered", "links"][..], &["doc", "manual", "ordered links"]] {
        let found = run(words).out;
        assert!(found.starts_with("evc doc verify#ordered-links\n"), "{found}");
        for name in found.lines().filter_map(|line| line.strip_prefix("evc doc ")) {
            assert!(run(&["doc", name]).out.starts_with('#'), "{name}");
        }
    }
    for (words, hint) in [
        (&["doc", "verify#nothing"][..], "`the-network`"),
        (&["doc", "tutoral"], "`tutorial`"),
        (&["doc", "EV0114"], "evc explain EV0114"),
        (&["doc", "manual", "xyzzy"], "fewer words"),
        (&["doc", "model", "xyzzy"], "no section of the manual has `model xyzzy`"),
    ] {
        let ended = run(words);
        assert!(ended.status == Some(1) && ended.err.contains(hint), "{words:?}: {}", ended.err);
    }
    // The library has the first word only inside names; the others name functions and terms.
    for word in ["process", "fault", "member"] {
        assert!(run(&["doc", word]).err.contains(&format!("`evc doc manual {word}`")), "{word}");
    }
}

#[test]
fn the_usual_terms_find_the_words_of_evc() {
    for (usual, own) in [
        ("Byzantine", "liar"),
        ("TTL", "lifetime"),
        ("reference interpreter", "definition"),
        ("source file", "text"),
        ("fault injection", "mixed run"),
        ("mixed run", "mixed run"),
        ("run-time error", "fault"),
        ("bug", "mistake"),
        ("field", "member"),
        ("front end", "front"),
        ("directory", "folder"),
        ("HTTP endpoint", "page"),
        ("property test", "law"),
        ("fuzzing", "campaign"),
        ("diagnostic", "finding"),
        ("syntax", "spelling"),
        ("model checking", "search"),
        ("state explosion", "reduction"),
        ("fairness", "fair"),
    ] {
        let found = run(&["doc", usual]).out;
        assert!(found.starts_with(&format!("evc doc glossary\n    {own}: ")), "{usual}: {found}");
    }
    assert!(run(&["doc", "deadlock"]).out.starts_with("# Deadlocks"));
}

#[test]
fn the_help_has_groups_and_begins_with_common_options() {
    let headings = |help: &str| -> String {
        help.lines().filter(|line| !line.starts_with(' ') && line.ends_with(':')).collect()
    };
    expect!["Write:Check:Run:Operate:Connect tools:Options:"]
        .assert_eq(&headings(&run(&["--help"]).out));
    assert_eq!(run(&[]).err, run(&["-h"]).out);
    let verify = run(&["verify", "-h"]).out;
    let first_headings = "Arguments:Options:Failures:Byzantine nodes:Limits:";
    assert!(headings(&verify).starts_with(first_headings), "{verify}");
    let common =
        verify.split("\n\n").find(|part| part.starts_with("Options:")).expect("it has some");
    let names = common.lines().filter(|line| line.trim_start().starts_with('-'));
    let names = names.filter_map(|line| line.split(' ').find(|word| word.starts_with("--")));
    expect!["--config --with --only --copies --time --chart --help"]
        .assert_eq(&names.collect::<Vec<_>>().join(" "));
}

#[test]
fn the_version_names_the_commit_of_a_clone() {
    let version = run(&["--version"]).out;
    let mut git = Command::new("git");
    git.args(["--git-dir=.git", "rev-parse", "--short=12", "HEAD"]).current_dir(root());
    let head = git.output().ok().filter(|git| git.status.success());
    let commit = head.map(|head| format!(" ({})", String::from_utf8_lossy(&head.stdout).trim()));
    assert_eq!(
        version,
        format!("evc {}{}\n", env!("CARGO_PKG_VERSION"), commit.unwrap_or_default())
    );
}
