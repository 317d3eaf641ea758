//! The projects of `evc new`, and the files of `evc build --emit`.

#![allow(clippy::indexing_slicing, reason = "JSON gives null for what is not there")]

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use expect_test::{expect, expect_file};
use serde_json::Value;

use crate::command::{Ended, SPEC, end_of, folder, root, run, run_in};

/// The commands in the README of a project that work without cargo.
#[test]
fn a_new_project_can_be_simulated() {
    let folder = folder("new");
    let Ended { status, out, err } = run_in(&folder, &["new", "some/my-protocol"]);
    assert_eq!((status, err.as_str()), (Some(0), ""));
    expect![[r#"
        Created the project some/my-protocol. Try
          cd some/my-protocol
          evc sim my-protocol.evml --config my-protocol.toml --seed 1
          evc verify .
          cargo test
          cargo run
    "#]]
    .assert_eq(&out);
    let project = folder.join("some/my-protocol");
    let inside = |arguments: &[&str]| {
        let ended = run_in(&project, arguments);
        assert_eq!((ended.status, ended.err.as_str()), (Some(0), ""), "{arguments:?}");
        ended.out
    };
    let config = ["--config", "my-protocol.toml"];
    let run = inside(&[&["sim", "my-protocol.evml", "--seed", "1"], &config[..]].concat());
    assert!(
        run.contains("0 messages pending, 0 run-time errors\ninvariant never_negative: held"),
        "{run}"
    );
    let verdict = inside(&["verify", "."]);
    assert!(verdict.contains("\nverified: in every state, even if messages are"), "{verdict}");
    assert!(
        verdict.ends_with("`same_sum` is violated\n\npassed: all 2 verifications\n"),
        "{verdict}"
    );
    assert_eq!(inside(&["fmt", "--check", "my-protocol.evml"]), "");
    // At this point, `build.rs` changes nothing.
    let module = fs::read_to_string(project.join("src/spec.rs")).expect("it is written");
    assert_eq!(inside(&["build", "my-protocol.evml", "--emit", "rust"]), module);
}

/// Creates a project of `evc new`, and a package of `evc build` for each optional feature.
fn packages(folder: &Path) -> Vec<PathBuf> {
    assert_eq!(run_in(folder, &["new", "a-project-whose-name-is-rather-long"]).status, Some(0));
    let build = |name: &str, spec: &str, more: &[&str]| {
        let out = folder.join(name);
        let path = out.to_str().expect("a path is text");
        let ended = run(&[&["build", spec, "--no-compile", "--out", path], more].concat());
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        out
    };
    let signed = folder.join("signed.evml");
    let text = "specification signed parameter n : Loc input a : Int output b : Int \
                let f slf x = {b'send slf x} ;; main (f o a'verify) @ {n}";
    fs::write(&signed, text).expect("a new folder");
    let passed = folder.join("passed.evml");
    let text = "import type Signed input a : Int Signed output b : Int Signed parameter n : Loc \
                let f slf x = {b'send slf x} ;; main (f o a'base) @ {n}";
    fs::write(&passed, text).expect("a new folder");
    let [signed, passed] = [&signed, &passed].map(|path| path.to_str().expect("a path is text"));
    vec![
        folder.join("a-project-whose-name-is-rather-long"),
        build("plain", SPEC, &[]),
        build("tls", SPEC, &["--tls"]),
        build("signing", signed, &["--tls"]),
        build("passing", passed, &[]),
    ]
}

/// The user's own tools accept a package before anything is compiled.
#[test]
#[ignore = "slow"]
fn packages_are_formatted_and_locked() {
    let folder = folder("formatted and locked");
    // The packages must not depend on this repository's settings.
    fs::write(folder.join("rustfmt.toml"), "").expect("a new folder");
    let packages = packages(&folder);
    let cargo = |package: &Path, arguments: &[&str]| {
        end_of(Command::new(env!("CARGO")).args(arguments).current_dir(package), b"")
    };
    for package in &packages {
        let formatted = cargo(package, &["fmt", "--all", "--check"]);
        assert_eq!((formatted.status, &*formatted.out), (Some(0), ""), "{}", formatted.err);
        // The dependencies are those of evc, so nothing has to be downloaded.
        let locked = cargo(package, &["tree", "--locked", "--offline"]);
        assert_eq!(locked.status, Some(0), "{}", locked.err);
        assert!(!locked.out.is_empty(), "{}", package.display());
    }
    let features = |package: &Path| {
        let manifest = fs::read_to_string(package.join("Cargo.toml")).expect("it is written");
        manifest.lines().find(|line| line.starts_with("default = ")).map(str::to_owned)
    };
    let features: Vec<_> = packages.iter().filter_map(|package| features(package)).collect();
    let expected = [
        "[]",
        r#"["precompiled"]"#,
        r#"["precompiled", "tls"]"#,
        r#"["precompiled", "signing", "tls"]"#,
        r#"["precompiled", "signing"]"#,
    ];
    assert_eq!(features, expected.map(|features| format!("default = {features}")));
}

/// The versions in the lock file of a project are those that evc is tested with.
///
/// After a change of `Cargo.lock`, `UPDATE_EXPECT=1 cargo test -p evc --test cli locked` updates
/// it.
#[test]
fn packages_are_locked_to_the_versions_of_evc() {
    let folder = folder("locked");
    assert_eq!(run_in(&folder, &["new", "NAME"]).status, Some(0));
    let lock = folder.join("NAME/Cargo.lock");
    fs::copy(root().join("Cargo.lock"), &lock).expect("the project can be changed");
    let update = ["update", "--workspace", "--offline"];
    let ended =
        end_of(Command::new(env!("CARGO")).args(update).current_dir(folder.join("NAME")), b"");
    assert_eq!(ended.status, Some(0), "{}", ended.err);
    let fitting = fs::read_to_string(&lock).expect("cargo has written it");
    expect_file!["../../../project/Cargo.lock"].assert_eq(&fitting);
}

/// The manifest of a runtime crate without the workspace.
fn vendored(krate: &Value) -> String {
    let text = |key: &str| krate[key].to_string();
    let mut manifest = String::from("[package]\n");
    for (key, own) in [
        ("name", "name"),
        ("description", "description"),
        ("version", "version"),
        ("edition", "edition"),
        ("rust-version", "rust_version"),
        ("license", "license"),
    ] {
        manifest += &format!("{key} = {}\n", text(own));
    }
    // Prevents cargo from searching for a workspace in parent folders.
    manifest += "\n[workspace]\n\n[features]\n";
    for (name, implied) in krate["features"].as_object().expect("a table") {
        manifest += &format!("{name} = {implied}\n");
    }
    manifest += "\n[dependencies]\n";
    for needed in krate["dependencies"].as_array().expect("a list") {
        if needed["kind"] == "dev" {
            continue;
        }
        let name = needed["name"].as_str().expect("a name");
        if let Some(folder) =
            needed["path"].as_str().and_then(|path| path.rsplit(['/', '\\']).next())
        {
            let features = if needed["features"].as_array().is_some_and(|all| !all.is_empty()) {
                format!(", features = {}", needed["features"])
            } else {
                String::new()
            };
            manifest += &format!("{name} = {{ path = \"../{folder}\"{features} }}\n");
            continue;
        }
        let version = needed["req"].as_str().expect("a version").trim_start_matches('^');
        let defaults = &needed["uses_default_features"];
        let features = &needed["features"];
        let optional = if needed["optional"] == true { ", optional = true" } else { "" };
        manifest += &format!(
            "{name} = {{ version = \"{version}\", default-features = {defaults}, \
             features = {features}{optional} }}\n"
        );
    }
    manifest.replace("\",\"", "\", \"")
}

/// The runtime in a package has the same dependencies as the original.
///
/// After a change of its manifests, `UPDATE_EXPECT=1 cargo test -p evc --test cli locked` updates
/// them.
#[test]
fn the_runtime_is_locked_to_its_own_manifests() {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["metadata", "--no-deps", "--offline", "--format-version", "1"]);
    let ended = end_of(cargo.current_dir(root()), b"");
    let workspace: Value = serde_json::from_str(&ended.out).expect("cargo answers in JSON");
    let of = |name: &str| {
        let mut packages = workspace["packages"].as_array().expect("a list").iter();
        vendored(packages.find(|krate| krate["name"] == name).expect("it is in the workspace"))
    };
    expect_file!["../../../project/runtime/base.toml"].assert_eq(&of("evc-base"));
    expect_file!["../../../project/runtime/config.toml"].assert_eq(&of("evc-config"));
    expect_file!["../../../project/runtime/core.toml"].assert_eq(&of("evc-runtime"));
    expect_file!["../../../project/runtime/net.toml"].assert_eq(&of("evc-net"));
    expect_file!["../../../project/runtime/store.toml"].assert_eq(&of("evc-store"));
}

/// The build script of a new project, compiled alone, because cargo would compile the whole
/// runtime.
struct Script {
    project: PathBuf,
    program: PathBuf,
}

impl Script {
    fn new(folder: &Path) -> Self {
        assert_eq!(run_in(folder, &["new", "hello"]).status, Some(0));
        let project = folder.join("hello");
        let program = folder.join("build-script");
        let rustc = std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
        let mut rustc = Command::new(rustc);
        rustc.args(["--edition", "2024", "build.rs", "-o"]).arg(&program);
        let compiled = end_of(rustc.current_dir(&project), b"");
        assert_eq!((compiled.status, &*compiled.err), (Some(0), ""));
        Self { project, program }
    }

    /// The script's output for cargo, with or without evc on the `PATH`.
    fn run(&self, has_evc: bool) -> Ended {
        let programs = Path::new(env!("CARGO_BIN_EXE_evc")).parent().expect("a folder");
        let path = if has_evc { programs } else { Path::new("/nowhere") };
        end_of(Command::new(&self.program).current_dir(&self.project).env("PATH", path), b"")
    }

    fn read(&self, path: &str) -> String {
        fs::read_to_string(self.project.join(path)).expect("the project has it")
    }

    fn write(&self, path: &str, text: &str) {
        fs::write(self.project.join(path), text).expect("the project can be changed");
    }
}

#[test]
fn a_project_is_never_built_from_an_old_text() {
    let script = Script::new(&folder("old text"));
    let accepts = |has_evc| {
        let ended = script.run(has_evc);
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        assert!(!ended.out.contains("cargo::error"), "{}", ended.out);
        ended.out
    };
    let refuses = |path: &str| {
        let told = script.run(false).out;
        let error = told.lines().find_map(|line| line.strip_prefix("cargo::error="));
        let error = error.unwrap_or_else(|| panic!("`{path}` has changed: {told}"));
        assert!(error.contains(&format!("`{path}` has changed")), "{error}");
        assert!(error.ends_with("Is evc on your PATH?"), "{error}");
    };
    let made = script.read("src/spec.rs");
    accepts(false);
    accepts(true);
    assert_eq!(script.read("src/spec.rs"), made);

    // File times and line ends do not matter.
    let text = script.read("hello.evml");
    script.write("hello.evml", &text.replace('\n', "\r\n"));
    accepts(false);

    // The script watches every included file.
    let part = "specification part\nparameter client : Loc\ninput ask : Int\noutput told : Int\n\
                let reply slf n = {told'send client (n + n)} ;;\nmain reply o (ask'base)\n";
    script.write("part.evml", part);
    let include = "include part where client = client\n\nmain part_main || ";
    script.write("hello.evml", &text.replace("main ", include));
    refuses("hello.evml");
    let told = accepts(true);
    for path in ["hello.evml", "part.evml", "src/spec.rs"] {
        assert!(told.contains(&format!("cargo::rerun-if-changed={path}\n")), "{told}");
    }
    assert_ne!(script.read("src/spec.rs"), made);
    accepts(false);
    script.write("part.evml", &part.replace("n + n", "n + n + n"));
    refuses("part.evml");
    accepts(true);
    accepts(false);

    // A module of an earlier version does not list the texts that it was generated from.
    let silent = script.read("src/spec.rs").replace("//! text ", "//! ");
    script.write("src/spec.rs", &silent);
    refuses("hello.evml");
    script.write("hello.evml", "main x");
    let wrong = script.run(true);
    assert!(wrong.status == Some(1) && wrong.err.contains("error[EV"), "{}", wrong.err);
}

#[test]
fn git_takes_no_private_keys() {
    let folder = folder("keys and git");
    assert_eq!(run_in(&folder, &["new", "hello"]).status, Some(0));
    // A folder with unrelated files, and one that contains keys with other names.
    fs::create_dir(folder.join("plain")).expect("a new folder");
    let text = fs::read_to_string(folder.join("hello/hello.toml")).expect("it is written");
    let paths = "[tls]\nkey = \"secret/{name}.pem\"\n";
    fs::write(folder.join("plain/plain.toml"), text + paths).expect("a new folder");
    for config in ["hello/hello.toml", "plain/plain.toml"] {
        for command in ["certs", "keys"] {
            let ended = run_in(&folder, &[command, "--config", config]);
            assert_eq!(ended.status, Some(0), "{}", ended.err);
        }
    }
    let git = |arguments: &[&str]| {
        let ended = end_of(Command::new("git").args(arguments).current_dir(&folder), b"");
        assert_eq!(ended.status, Some(0), "{}", ended.err);
        ended.out
    };
    git(&["init", "--quiet"]);
    git(&["add", "--all"]);
    let staged = git(&["ls-files"]);
    let is_private = |path: &&str| path.ends_with(".key") || path.starts_with("plain/secret/n");
    assert_eq!(staged.lines().filter(is_private).count(), 0, "{staged}");
    for public in ["hello/certs/n1.pem", "plain/certs/authority.pem", "hello/Cargo.lock"] {
        assert!(staged.lines().any(|path| path == public), "{staged}");
    }
}

#[test]
fn names_that_cannot_be_are_refused() {
    let folder = folder("not new");
    fs::create_dir(folder.join("here")).expect("a new folder");
    for (name, words) in [
        ("here", "`here` already exists"),
        ("..", "`..` cannot name a project"),
        ("2pc", "`2pc` cannot name a project"),
        ("my protocol", "`my protocol` cannot name a project"),
        ("class", "the name `class` is reserved by evml"),
        ("evc-net", "the name `evc-net` is reserved by cargo or evc"),
    ] {
        let Ended { status, out, err } = run_in(&folder, &["new", name]);
        assert_eq!((status, out.as_str()), (Some(2), ""), "{name}");
        assert!(err.contains(words) && err.contains("\n  help: "), "{err}");
    }
    let left = fs::read_dir(&folder).expect("the folder is there").count();
    assert_eq!(left, 1, "a refusal leaves something behind");
}

#[test]
fn a_module_is_written_to_a_file_if_it_is_right_and_new() {
    let folder = folder("module");
    let path = folder.join("src/ring.rs");
    let emit = |spec: &str| {
        run(&["build", spec, "--emit", "rust", "--out", path.to_str().expect("a path is text")])
    };
    assert_eq!((emit(SPEC).status, &*emit(SPEC).out), (Some(0), ""));
    let printed = run(&["build", SPEC, "--emit", "rust"]).out;
    assert_eq!(fs::read_to_string(&path).expect("it is written"), printed);

    let written = |path: &Path| fs::metadata(path).and_then(|file| file.modified()).ok();
    let before = written(&path);
    emit(SPEC);
    assert_eq!(written(&path), before);
    let wrong = folder.join("wrong.evml");
    fs::write(&wrong, "main x").expect("a new folder");
    assert_eq!(emit(wrong.to_str().expect("a path is text")).status, Some(1));
    assert_eq!(written(&path), before);
}

#[test]
fn files_of_others_are_left_alone() {
    let folder = folder("of others");
    let out = folder.to_str().expect("a path is text");
    fs::write(folder.join("notes.txt"), "mine").expect("a new folder");
    for what in ["files that evc did not write", "a package that evc did not write"] {
        let Ended { status, err, .. } = run(&["build", SPEC, "--out", out, "--no-compile"]);
        assert_eq!(status, Some(2));
        assert!(err.contains(what) && err.contains("--out"), "{err}");
        assert!(!folder.join("src").exists());
        fs::write(folder.join("Cargo.toml"), "[package]\n").expect("a new folder");
    }
}

/// A comment in which Markdown finds a block of code, in each way that it has.
const COMMENTS: [&str; 12] = [
    "```\nevc send add 5\n```",
    "Adds, as in\n    ~~~ rust\n    evc send add 5\n    ~~~\nand in\n```no_run\nadd 6\n```",
    "````\n```\nevc send add 5\n```\n````\nand\n~~~\n```\n~~~",
    "```\nevc send add 5",
    "```\nevc send add 5\n``` and more\n```\nadd 6",
    "```a``` is inline.\n```\nevc send add 5\n```",
    "> ```\n> evc send add 5\n> ```",
    "- ~~~\n  evc send add 5\n  ~~~",
    "1.      evc send add 5\n\n>\t    add 6",
    "<div>\n```\n\nevc send add 5\n```\nadd 6",
    "[^note]: ```\nevc send add 5",
    "Adds.\n\n        evc send add 5\n\n\u{1}        add 6",
];

#[test]
fn comments_of_a_specification_become_no_doctests() {
    let folder = folder("doctests");
    let mut text = String::new();
    for (number, comment) in COMMENTS.iter().enumerate() {
        text += &format!("(** {comment}\n*)\ninput add{number} : Int\n");
    }
    text += "output sum : Int\nmain (\\slf. \\n. {sum'send slf n}) o add0'base\n";
    fs::write(folder.join("fence.evml"), text).expect("a new folder");
    let built = run_in(&folder, &["build", "fence.evml", "--emit", "rust"]);
    assert_eq!(built.status, Some(0), "{}", built.err);
    assert!(
        built.out.contains("/// ```text\n    /// evc send add 5\n    /// ```\n"),
        "{}",
        built.out
    );
    // Without the runtime, rustdoc can only read the type of the messages.
    let (_, messages) = built.out.split_once("pub enum Msg {").expect("each module has it");
    let (variants, _) = messages.split_once("\n}\n").expect("it ends");
    fs::write(folder.join("fence.rs"), format!("pub enum Msg {{{variants}}}")).expect("it is ours");
    let mut rustdoc = Command::new(std::env::var_os("RUSTDOC").unwrap_or("rustdoc".into()));
    rustdoc.args(["--test", "fence.rs", "--test-args", "--list"]).current_dir(&folder);
    let listed = end_of(&mut rustdoc, b"");
    assert_eq!(listed.out.trim(), "0 tests, 0 benchmarks", "{}", listed.err);
}
