//! The cost of reductions where they save little: the default search against `--plain`.
//!
//! It takes the examples, the cases of `tests/verdicts` and random protocols, or else the folders
//! that the arguments name. A system counts if `--plain` decides it within a few seconds.
//!
//! A small system with very slow steps can exceed its limit, because the analysis of single
//! processes and the search each compute these steps.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use evc_bench::{children_time, program};
use evc_runtime::rng::Rng;

/// The number of random protocols.
const PROTOCOLS: u64 = 200;

/// The default may take twice the time of `--plain`, and this much more.
const SLACK: Duration = Duration::from_millis(500);

/// A specification with a configuration and options.
struct System {
    file: PathBuf,
    config: PathBuf,
    options: Vec<String>,
}

fn main() {
    let named: Vec<String> = std::env::args().skip(1).filter(|it| !it.starts_with('-')).collect();
    println!("| systems | decided | over the limit | default | `--plain` |");
    println!("|---|---:|---:|---:|---:|");
    for folder in named.iter() {
        compare(folder, &systems_in(Path::new(folder)));
    }
    if named.is_empty() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        for folder in ["examples", "tests/verdicts"] {
            compare(&format!("`{folder}`"), &systems_in(&root.join(folder)));
        }
        compare("random protocols", &Vec::from_iter((0..PROTOCOLS).map(random_system)));
    }
}

/// Prints a row of the table, and names the systems that are over the limit.
fn compare(name: &str, systems: &[System]) {
    let mut decided = 0;
    let mut over = 0;
    let mut usual_sum = Duration::ZERO;
    let mut plain_sum = Duration::ZERO;
    for system in systems {
        let (Some(0 | 1), plain) = system.verify(&["--plain", "--time", "2"]) else { continue };
        let (_, usual) = system.verify(&["--time", "20"]);
        decided += 1;
        usual_sum += usual;
        plain_sum += plain;
        if usual > 2 * plain + SLACK {
            over += 1;
            eprintln!("{}: {usual:.2?}, and {plain:.2?} with `--plain`", system.config.display());
        }
    }
    let [usual, plain] = [usual_sum, plain_sum].map(|sum| sum.as_secs_f64());
    println!("| {name} | {decided} of {} | {over} | {usual:.1} s | {plain:.1} s |", systems.len());
}

/// Each configuration below a folder, with the specification that has its name or the folder's.
fn systems_in(folder: &Path) -> Vec<System> {
    let entries = fs::read_dir(folder).expect("the folder can be read");
    let mut paths: Vec<PathBuf> =
        entries.map(|entry| entry.expect("it is listed").path()).collect();
    paths.sort();
    let usual = folder.join(folder.file_name().expect("it has a name")).with_extension("evml");
    let mut systems = Vec::new();
    for config in paths {
        if config.is_dir() {
            systems.extend(systems_in(&config));
        } else if config.extension().is_some_and(|it| it == "toml")
            && !config.ends_with("Cargo.toml")
        {
            let file =
                [config.with_extension("evml"), usual.clone()].into_iter().find(|it| it.exists());
            systems.extend(file.map(|file| System { file, config, options: Vec::new() }));
        }
    }
    systems
}

fn random_system(seed: u64) -> System {
    let protocol = evc_random::protocol(&mut Rng::new(seed));
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("plain/{seed}"));
    fs::create_dir_all(&folder).expect("the folder can be made");
    let write = |name: &str, text: &str| {
        fs::write(folder.join(name), text).expect("the folder is writable");
        folder.join(name)
    };
    if let Some(text) = &protocol.refined {
        write("g.evml", text);
    }
    let file = write("f.evml", &protocol.specification);
    let config = write("f.toml", &protocol.configuration);
    System { file, config, options: protocol.options }
}

impl System {
    /// The exit status and the processor time of a search.
    fn verify(&self, more: &[&str]) -> (Option<i32>, Duration) {
        let mut command = Command::new(program());
        command.arg("verify").arg(&self.file).arg("-c").arg(&self.config);
        command.args(&self.options).args(more);
        if !self.options.iter().any(|option| option == "--threads") {
            command.args(["--threads", "1"]);
        }
        let before = children_time();
        let status = command.output().expect("evc starts").status.code();
        (status, children_time() - before)
    }
}
