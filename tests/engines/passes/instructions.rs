//! The instructions that a pass saves in the generated Rust of Paxos, as valgrind counts them.

use std::fs;
use std::path::Path;
use std::process::Command;

use evc_ir::simplify::Passes;
use evc_tests::root;

use super::subject::Subject;

/// The passes that make generated Rust longer in order to make it faster.
pub const COUNTED: [&str; 1] = ["index"];

/// The Rust of a specification, with all passes or without one.
fn module(subject: &Subject, without: Option<&str>) -> String {
    let mut system = subject.lowered.clone();
    let passes = Passes::ALL.sequence().into_iter().filter(|pass| Some(pass.name) != without);
    for pass in passes {
        pass.run(&mut system);
    }
    let rust = evc_codegen::generate(&system, &subject.analysis.sources);
    rust.expect("the example has a form in Rust").module()
}

/// Builds the program of `instructions/main.rs` with a module, and counts its instructions.
fn count(module: &str) -> u64 {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("instructions");
    let manifest = format!(
        "[workspace]\n[package]\nname = 'counted'\nedition = '2024'\n\
         [dependencies]\nevc-runtime.path = '{}'\n[profile.dev]\ndebug = false\n",
        root().join("runtime/core").display()
    );
    fs::create_dir_all(folder.join("src")).expect("the folder can be made");
    let write = |name, text: &str| fs::write(folder.join(name), text).expect("it can be written");
    write("Cargo.toml", &manifest);
    write("Cargo.lock", &evc_tests::read(&root().join("Cargo.lock")));
    write("src/main.rs", include_str!("instructions/main.rs"));
    write("src/paxos.rs", module);
    let run = |program, arguments: &str| {
        let output = Command::new(program).args(arguments.split(' ')).current_dir(&folder).output();
        let output = output.expect("the program starts");
        let log = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(output.status.success(), "{log}");
        log
    };
    run(env!("CARGO"), "build --offline --target-dir target");
    let log = run(
        "valgrind",
        "--tool=cachegrind --cache-sim=no --cachegrind-out-file=/dev/null target/debug/counted",
    );
    // `==12== I   refs:      1,234`
    let (_, total) = log.lines().find_map(|line| line.split_once(" refs:")).expect("it counts");
    total.trim().replace(',', "").parse().expect("a count is a number")
}

#[test]
#[ignore = "long"]
fn passes_that_add_code_save_instructions() {
    if Command::new("valgrind").arg("--version").output().is_err() {
        return println!("SKIPPED: counting instructions needs valgrind");
    }
    let paxos = Subject::files("examples/paxos").find(|it| it.name.ends_with("/paxos.evml"));
    let paxos = paxos.expect("the example is there");
    let usual = count(&module(&paxos, None));
    let without = COUNTED.map(|name| (name, count(&module(&paxos, Some(name)))));
    println!("{usual} instructions with all passes, and without one: {without:?}");
    for (name, count) in without {
        assert!(count > usual + usual / 100, "`{name}` saves less than 1 %");
    }
}
