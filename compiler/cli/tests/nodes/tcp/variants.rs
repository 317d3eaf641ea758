//! The options of `evc build --variant`, and the interpreted variant, which needs no toolchain.
//!
//! `native/variants.rs` runs the compiled ones.

use std::fs;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use expect_test::expect;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{SPEC, end_of, evc, folder, root, run};

#[test]
fn a_variant_is_refused_where_it_would_change_nothing() {
    let lines = [
        &["unoptimised", "--emit", "rust"][..],
        &["unoptimised", "--emit", "ir"],
        &["interpreted", "--emit", "rust"],
        &["interpreted", "--no-compile"],
    ];
    let errors = lines.map(|more| {
        let ended = run(&[&["build", SPEC, "--variant"], more].concat());
        assert_eq!((ended.status, ended.out.as_str()), (Some(2), ""));
        ended.err
    });
    expect![[r#"
        error: `--emit rust` cannot be combined with the variant `unoptimised`, which differs only in how its package is compiled
          help: leave out `--emit rust`
        error: `--emit ir` cannot be combined with the variant `unoptimised`, which differs only in how its package is compiled
          help: leave out `--emit ir`
        error: `--emit rust` cannot be combined with the variant `interpreted`, which generates no Rust code or package
          help: leave out `--emit rust`
        error: `--no-compile` cannot be combined with the variant `interpreted`, which generates no Rust code or package
          help: leave out `--no-compile`
    "#]].assert_eq(&errors.concat());
}

#[test]
#[ignore = "slow"]
fn the_variant_without_passes_has_other_code_and_names_the_passes_that_it_keeps() {
    for emit in ["ir", "rust"] {
        let build = |more: &[&str]| {
            let spec = "examples/two-thirds/two-thirds.evml";
            let ended = run(&[&["build", spec, "--emit", emit], more].concat());
            assert_eq!(ended.status, Some(0), "{}", ended.err);
            ended
        };
        let usual = build(&[]);
        assert_eq!(build(&["--variant", "default"]).out, usual.out);
        let variant = build(&["--variant", "no-passes"]);
        assert!(variant.out.len() > usual.out.len(), "{}", variant.out);
        expect![[r#"
            note: these compiler passes still run, because the stored states of `two-thirds.evml` depend on them: inlining, removing unused parts
        "#]].assert_eq(&variant.err);
    }
}

#[test]
fn each_package_has_its_own_name_and_the_module_of_its_variant() {
    let home = folder("variant packages");
    let [usual, no_passes, unoptimised] = ["default", "no-passes", "unoptimised"].map(|variant| {
        let mut command = evc(&["build", "--no-compile", "--variant", variant]);
        let ended = end_of(command.arg(root().join(SPEC)).current_dir(&home), b"");
        let module = home.join(ended.out.trim_end()).join("src/spec.rs");
        (ended.out, fs::read_to_string(module).expect("the package has a module"))
    });
    assert_eq!(usual.0, "target/evc/leader-ring\n");
    assert_eq!(no_passes.0, "target/evc/leader-ring-no-passes\n");
    assert_eq!(unoptimised.0, "target/evc/leader-ring-unoptimised\n");
    assert!(unoptimised.1 == usual.1 && no_passes.1 != usual.1);
}

/// Builds an interpreted program in a folder, without a toolchain, and returns its path.
fn interpreted(home: &Path, arguments: &[&str]) -> PathBuf {
    let mut command = evc(&["build", "--variant", "interpreted"]);
    let ended = end_of(command.args(arguments).current_dir(home).env("CARGO", "nowhere"), b"");
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    home.join(ended.out.trim_end())
}

#[test]
#[ignore = "slow"]
fn an_interpreted_program_contains_the_included_texts() {
    let home = folder("interpreted includes");
    for example in ["aneris", "handover", "paxos", "two-thirds"] {
        let file = format!("{example}/{example}.evml");
        fs::create_dir_all(home.join("texts").join(example)).expect("a new folder");
        let copied = fs::copy(root().join("examples").join(&file), home.join("texts").join(&file));
        copied.expect("the example is there");
    }
    let program = interpreted(&home, &["texts/aneris/aneris.evml"]);
    assert_eq!(program, home.join("target/evc/aneris-interpreted/aneris-interpreted"));
    fs::remove_dir_all(home.join("texts")).expect("they are there");
    let version = || end_of(Command::new(&program).arg("--version").current_dir(&home), b"");
    let intact = version();
    assert!(intact.out.starts_with("aneris (evc-net "), "{}", intact.err);

    // A byte of the last text.
    let file = fs::OpenOptions::new().write(true).open(&program).expect("it is there");
    let length = file.metadata().expect("it is open").len();
    file.write_all_at(b"\x01", length - 41).expect("it can be written");
    drop(file);
    let damaged = version();
    assert_eq!(damaged.status, Some(2));
    expect![[r#"
        error: this program is damaged: its specification has changed; build it again with `evc build --variant interpreted`
    "#]].assert_eq(&damaged.err);
    fs::remove_dir_all(home).expect("it is there");
}

#[test]
fn an_interpreted_program_replaces_no_other_file() {
    let home = folder("interpreted foreign");
    let path = home.join("leader-ring-interpreted");
    fs::write(&path, "notes").expect("a new folder");
    let mut command = evc(&["build", "--variant", "interpreted", "--out", "."]);
    let ended = end_of(command.arg(root().join(SPEC)).current_dir(&home), b"");
    assert_eq!(ended.status, Some(2));
    expect![[r#"
        error: expected an interpreted program or nothing at `./leader-ring-interpreted`, found another file
          help: choose another folder with `--out`, or remove what is there
    "#]].assert_eq(&ended.err);
    assert_eq!(fs::read_to_string(path).expect("it is there"), "notes");
}

#[test]
#[ignore = "slow"]
fn an_interpreted_program_repeats_the_events_of_the_version_after_from() {
    let home = folder("interpreted upgrade");
    let released = root().join("compiler/cli/tests/released");
    let read = |name| fs::read_to_string(released.join(name)).expect("it is in the repository");
    let write = |name, text: &str| fs::write(home.join(name), text).expect("a new folder");
    let moved = |text: String, port| text.replace(port, &free_port().to_string());
    write("sum.toml", &["7300", "7301", "7302"].into_iter().fold(read("sum.toml"), moved));
    write("sum.evml", &read("sum.evml"));
    let start = |program: &Path| {
        let mut command = Command::new(program);
        command.args(["--config", "sum.toml", "--node", "n1", "--data", "data", "--without-peers"]);
        Node::start(command.current_dir(&home), &home, "n1")
    };
    let total = |node: &Node, total: u32| {
        wait_for("the total", || {
            assert!(!node.log().contains("error:"), "{}", node.log());
            node.out().contains(&format!("total {total}\n")).then_some(())
        });
    };
    let mut old = start(&interpreted(&home, &["sum.evml"]));
    total(&old, 1);

    // The program is replaced while it runs.
    write("old.evml", &read("sum.evml"));
    write("sum.evml", &read("sum.evml").replace("sum + n", "sum + 10 * n"));
    let program = interpreted(&home, &["sum.evml", "--from", "old.evml"]);
    old.kill();
    let new = start(&program);
    let mut add = evc(&["send", "sum.evml", "--config", "sum.toml", "--to", "n1", "add", "2"]);
    let sent = end_of(add.args(["--timeout", "120"]).current_dir(&home), b"");
    assert_eq!(sent.status, Some(0), "{}{}", sent.err, new.log());
    total(&new, 21);
    assert!(new.log().contains("takes over from `old.evml`: 2 events repeated"), "{}", new.log());
    drop(new);
    fs::remove_dir_all(home).expect("it is there");
}
