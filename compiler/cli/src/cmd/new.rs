//! `evc new`

use std::path::{Path, PathBuf};

use evc_driver::Memory;

use crate::failure::{Failure, Outcome, environment_error};
use crate::files::write;
use crate::generated::generate_rust;
use crate::output::print;
use crate::package;

/// The files of a new project. `NAME` is replaced by the project's name, in both paths and
/// contents.
const FILES: &[(&str, &str)] = &[
    ("NAME.evml", include_str!("../../project/spec.evml")),
    ("NAME.toml", include_str!("../../project/config.toml")),
    ("README.md", include_str!("../../project/readme.txt")),
    ("build.rs", include_str!("../../project/build.rs")),
    ("tests/NAME.rs", include_str!("../../project/test.rs")),
    (".gitignore", "/target\n\n# private keys\n*.key\n"),
];

/// Create a project: a specification, a configuration, and a Rust package that runs and tests it
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The folder to create; its last part names the project
    #[arg(value_name = "NAME")]
    folder: PathBuf,
    /// Create nothing, and replace the copy of evc's runtime in this existing project
    #[arg(long)]
    renew: bool,
}

/// Writes the project, and prints the next steps.
pub fn run(arguments: &Arguments) -> Outcome {
    let folder = &arguments.folder;
    if arguments.renew {
        package::renew_project_runtime(folder)?;
        let version = env!("CARGO_PKG_VERSION");
        return print(&format!(
            "The project now has the runtime of evc {version}.\n\
             Run `cargo build` once without `--locked`, and commit the new `Cargo.lock`.\n"
        ));
    }
    let name = folder.file_name().unwrap_or(folder.as_os_str()).to_string_lossy();
    let taken = |by: &str| {
        let why = format!("the name `{name}` is reserved by {by}");
        error_with_help(why, &format!("add another word, as in `{name}-protocol`"))
    };
    let is_legal = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    if !name.starts_with(|c: char| c.is_ascii_alphabetic()) || !name.chars().all(is_legal) {
        return Err(error_with_help(
            format!("`{}` cannot name a project", name.escape_debug()),
            "begin with a letter and go on with letters, digits, `-` and `_`, as in `my-protocol`",
        ));
    } else if !package::is_valid_name(&name) {
        return Err(taken("cargo or evc"));
    }
    let specification = format!("{name}.evml");
    let filled = |text: &str| text.replace("NAME", &name);
    let mut files: Vec<(String, String)> =
        FILES.iter().map(|(path, text)| (filled(path), filled(text))).collect();

    let mut memory = Memory::default();
    for (path, text) in files.iter() {
        memory.insert(path, text);
    }
    let analysis = evc_driver::analyse(&memory, &specification).map_err(environment_error)?;
    // The template is valid, so only the project's name can cause an error.
    let system = evc_driver::lower(&analysis).map_err(|_| taken("evml"))?;
    let rust = generate_rust(&system, &analysis)?;
    let head = format!(
        "//! Runs the nodes of `{specification}` on a network: see `cargo run -- --help`.\n"
    );
    let program = package::main_source(&system.name, &head, Some(&format!("{name}.toml")));
    files.extend(
        [
            ("Cargo.toml", package::manifest(&name, &[])),
            ("Cargo.lock", package::lock(&name)),
            ("src/main.rs", program),
            ("src/spec.rs", package::with_origin(rust.module(), &analysis)),
        ]
        .map(|(path, text)| (path.to_owned(), text)),
    );

    if std::fs::symlink_metadata(folder).is_ok() {
        return Err(error_with_help(
            format!("`{}` already exists", folder.display()),
            "choose another name, or remove it; `--renew` replaces the runtime of a project",
        ));
    }
    files.extend(package::runtime_files());
    for (path, text) in files {
        write(&folder.join(path), &text)?;
    }
    print(&next_steps_message(folder, &name))
}

/// Returns an environment error with `message` and `help`.
fn error_with_help(message: String, help: &str) -> Failure {
    environment_error(message).help(help)
}

/// Returns the message that lists the commands to try in the new project.
fn next_steps_message(folder: &Path, name: &str) -> String {
    let shown = folder.display().to_string();
    let is_plain = |c: char| c.is_alphanumeric() || "/\\-_.:".contains(c);
    let shown = if shown.chars().all(is_plain) { shown } else { format!("\"{shown}\"") };
    let to_run = if package::has_cargo() {
        "cargo test\n  cargo run".to_owned()
    } else {
        format!("evc run {name}.evml --config {name}.toml")
    };
    format!(
        "Created the project {shown}. Try\n  cd {shown}\n  \
         evc sim {name}.evml --config {name}.toml --seed 1\n  evc verify .\n  {to_run}\n"
    )
}
