//! After an upgrade of evc, cargo generates the module of a project again, and one command renews
//! its runtime.
//!
//! Each evc is a script that starts this one, and then adds its own name to the module.

#![cfg(unix)]

use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;
use std::time::SystemTime;

use crate::command::{end_of, file, folder, run_in};

/// The manifest leaves out the runtime, which would take minutes to compile.
const MANIFEST: &str =
    "[package]\nname = \"stale\"\nedition = \"2024\"\n[workspace]\nexclude = [\"runtime\"]\n";

/// Installs an evc as a package does: the file has the time of its release.
fn install(programs: &Path, name: &str) {
    let evc = env!("CARGO_BIN_EXE_evc");
    let script = format!("#!/bin/sh\n'{evc}' \"$@\" && echo '// {name}' >>src/spec.rs\n");
    fs::create_dir_all(programs).expect("the folder is writable");
    let unpacked = file(programs, "unpacked", &script);
    fs::set_permissions(&unpacked, fs::Permissions::from_mode(0o755)).expect("it is ours");
    let release = SystemTime::UNIX_EPOCH;
    File::open(&unpacked).and_then(|it| it.set_modified(release)).expect("it is ours");
    fs::rename(unpacked, programs.join("evc")).expect("the folder is writable");
}

#[test]
#[ignore = "slow"]
fn a_project_gets_the_module_of_a_new_evc() {
    let home = &folder("upgraded evc");
    assert_eq!(run_in(home, &["new", "stale"]).status, Some(0));
    let project = &home.join("stale");
    fs::remove_dir_all(project.join("tests")).expect("it is there");
    file(project, "src/main.rs", "fn main() {}\n");
    file(project, "Cargo.toml", MANIFEST);
    fs::remove_file(project.join("Cargo.lock")).expect("it is there");
    // Returns the name of the evc that has generated the module, and whether cargo had any work.
    let check = |programs: &Path| {
        let others = std::env::var("PATH").expect("tests have a `PATH`");
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["check", "--offline", "--target-dir", "target"]).current_dir(project);
        let ended = end_of(cargo.env("PATH", format!("{}:{others}", programs.display())), b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        let module = fs::read_to_string(project.join("src/spec.rs")).expect("it is written");
        let (_, name) = module.trim_end().rsplit_once("// ").expect("it has comments");
        (name.to_owned(), ended.err.contains("Compiling"))
    };
    let programs = &home.join("bin");
    install(programs, "first");
    assert_eq!(check(programs), ("first".to_owned(), true));
    assert_eq!(check(programs), ("first".to_owned(), false));
    install(programs, "in the same place");
    assert_eq!(check(programs), ("in the same place".to_owned(), true));
    let programs = &home.join("other");
    install(programs, "in another place");
    assert_eq!(check(programs), ("in another place".to_owned(), true));
    assert_eq!(check(programs), ("in another place".to_owned(), false));
    fs::remove_dir_all(home).expect("it is there");
}

#[test]
fn only_the_script_of_a_project_gets_instructions_for_cargo() {
    let home = &folder("instructions for cargo");
    assert_eq!(run_in(home, &["new", "hello"]).status, Some(0));
    let project = &home.join("hello");
    let arguments = ["build", "hello.evml", "--emit", "rust", "--out", "src/spec.rs"];
    let in_script = || {
        let mut evc = crate::command::evc(&arguments);
        end_of(evc.current_dir(project).env("CARGO_CFG_TARGET_OS", "linux"), b"").out
    };
    assert_eq!(run_in(project, &arguments).out, "");
    assert!(in_script().contains("cargo:rerun-if-changed=runtime/core/src/lib.rs\n"));
    // Cargo runs this script after each change in the package.
    file(project, "build.rs", "fn main() {}\n");
    assert_eq!(in_script(), "");
}

#[test]
fn a_project_with_another_runtime_gets_no_module_until_it_is_renewed() {
    let home = &folder("renewed runtime");
    assert_eq!(run_in(home, &["new", "hello"]).status, Some(0));
    let project = &home.join("hello");
    let read = |path: &str| fs::read_to_string(project.join(path)).expect("it is there");
    let generate =
        || run_in(project, &["build", "hello.evml", "--emit", "rust", "--out", "src/spec.rs"]);
    let module = read("src/spec.rs");
    file(project, "runtime/net/src/lib.rs", &read("runtime/net/src/lib.rs").replace('\n', "\r\n"));
    assert_eq!(generate().status, Some(0));

    let manifest = read("Cargo.toml") + "rand = \"0.9\"\n";
    file(project, "Cargo.toml", &manifest);
    file(project, "src/spec.rs", "// old\n");
    let gone = project.join("runtime/net/src/gone");
    fs::create_dir(&gone).expect("it is ours");
    file(&gone, "module.rs", "");
    let notes = file(project, "runtime/net/src/notes.txt", "");
    let list = project.join("runtime/core/src/list.rs");
    for damage in [|path| fs::write(path, "// other\n"), |path| fs::remove_file(path)] {
        damage(&list).expect("it is ours");
        let refused = generate();
        assert_eq!((refused.status, read("src/spec.rs").as_str()), (Some(2), "// old\n"));
        assert!(refused.err.contains("`runtime/core/src/list.rs` differs"), "{}", refused.err);
        assert!(refused.err.contains("run `evc new --renew .` in `"), "{}", refused.err);
    }
    assert_eq!(run_in(project, &["new", "--renew", "."]).status, Some(0));
    assert_eq!(generate().status, Some(0));
    assert_eq!((read("src/spec.rs"), read("Cargo.toml")), (module, manifest));
    assert!(!gone.exists() && Path::new(&notes).exists());

    let refused = run_in(home, &["new", "--renew", "."]);
    assert!(refused.err.contains("`.` has no copy of evc's runtime"), "{}", refused.err);
    assert!(refused.status == Some(2) && !home.join("runtime").exists());
}
