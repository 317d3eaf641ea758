//! How long evc takes: to check a specification, and to write it as Rust. Each ratio is relative
//! to `evc check`.

use std::fs;
use std::hint::black_box;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use evc_bench::{in_turn, table};
use evc_driver::{Analysis, Disk};

/// A program is started this often in each round.
const STARTS: u32 = 5;

/// Where the specifications of the repository are.
const FOLDERS: [&str; 4] =
    ["examples/aneris", "examples/paxos", "examples/two-thirds", "tests/specs"];

fn main() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let evc = binary(&root);
    let ring = root.join("examples/leader-ring/leader-ring.evml");
    for path in [&ring, &largest(&root)] {
        let path = path.to_str().expect("the path of the repository is UTF-8");
        println!("{}", table([&size(path), "median", "ratio"], &compiler(path, &evc)));
    }
}

/// The specification with the most lines.
fn largest(root: &Path) -> PathBuf {
    let folders = FOLDERS.iter().map(|folder| root.join(folder));
    let files = folders.flat_map(|folder| fs::read_dir(folder).expect("the folder is there"));
    let files = files.map(|file| file.expect("it can be listed").path());
    let files = files.filter(|path| path.extension().is_some_and(|end| end == "evml"));
    files.max_by_key(|path| (lines(path), path.clone())).expect("there are specifications")
}

fn lines(path: &Path) -> usize {
    fs::read_to_string(path).expect("the specification is there").lines().count()
}

fn analyse(path: &str) -> Analysis {
    evc_driver::analyse(&Disk, path).expect("the specification is there")
}

/// The Rust module of a specification.
fn module(path: &str) -> String {
    let analysis = analyse(path);
    let system = evc_driver::lower(&analysis).expect("the specification is sound");
    evc_codegen::generate(&system, &analysis.sources)
        .expect("it becomes Rust")
        .in_place(|usual| evc_driver::lower_keeping_functions(&analysis, usual))
        .module()
}

/// What is measured: a file, and how many lines it has and becomes.
fn size(path: &str) -> String {
    let file = Path::new(path).file_name().unwrap_or_default().to_string_lossy();
    let spec = lines(path.as_ref());
    let rust = module(path).lines().count();
    format!("`{file}`: {spec} lines, {rust} of Rust")
}

/// The compiler as a library and as a program.
fn compiler(path: &str, evc: &Path) -> Vec<[String; 3]> {
    let start = |arguments: &[&str]| {
        for _ in 0..STARTS {
            let run = Command::new(evc).args(arguments).stdout(Stdio::null()).status();
            assert!(run.expect("evc can be run").success());
        }
    };
    let times = in_turn(&mut [
        &mut || drop(black_box(analyse(path))),
        &mut || drop(black_box(module(path))),
        &mut || start(&["check", path]),
        &mut || start(&["build", "--emit", "rust", path]),
    ]);
    let [check, emit, check_program, emit_program] = times[..] else {
        unreachable!("four tasks give four times")
    };
    let check_program = check_program / STARTS;
    let emit_program = emit_program / STARTS;
    vec![
        row("`evc check`, as a program", check_program, check_program),
        row("`evc build --emit rust`, as a program", emit_program, check_program),
        row("parse, resolve and infer, in memory", check, check_program),
        row("all phases and printing Rust, in memory", emit, check_program),
    ]
}

fn row(what: &str, time: Duration, unit: Duration) -> [String; 3] {
    let ratio = time.as_secs_f64() / unit.as_secs_f64();
    let time = match time.as_secs_f64() {
        seconds if seconds < 1.0 => format!("{:.2} ms", seconds * 1e3),
        seconds => format!("{seconds:.1} s"),
    };
    [what.to_owned(), time, format!("{ratio:.2}")]
}

/// Builds evc as cargo would for users, and gives its path.
fn binary(root: &Path) -> PathBuf {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let mut build = Command::new(cargo);
    build.args(["build", "--release", "--quiet", "--package", "evc"]).current_dir(root);
    assert!(build.status().expect("cargo can be run").success(), "evc must build");
    let own = std::env::current_exe().expect("a running program has a path");
    let folder = own.parent().and_then(Path::parent).expect("it lies below target/release");
    folder.join(format!("evc{}", std::env::consts::EXE_SUFFIX))
}
