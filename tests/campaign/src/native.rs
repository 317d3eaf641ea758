//! Compiles the generated Rust of a batch of specifications into one worker.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;

use evc_fixtures::injection::instrumented;

use crate::comparison::{Subject, refused};
use crate::verdict::{Failure, Verdict, caught};
use crate::worker::{self, MACRO_PERIOD, stem};

/// The options of rustc: the fastest build, in which an overflow panics.
const OPTIONS: [&str; 9] = [
    "--edition=2024",
    "--error-format=short",
    "-Copt-level=0",
    // Without this, LLVM copies each `#[inline(always)]` function of the runtime to its callers.
    "-Cno-prepopulate-passes",
    "-Cdebuginfo=0",
    "-Cstrip=symbols",
    "-Cdebug-assertions=off",
    "-Coverflow-checks=on",
    "-Ccodegen-units=1",
];

/// The compiled libraries that a worker links, as cargo has built them for the campaign itself.
#[derive(Clone, Debug)]
pub struct Libraries {
    /// The `rlib` of this crate.
    pub campaign: PathBuf,
    /// The `rlib` of `evc-fixtures`.
    pub fixtures: PathBuf,
    /// The `rlib` of `evc-runtime`.
    pub runtime: PathBuf,
    /// The shared library of `evc-macros`.
    pub macros: PathBuf,
}

/// The verdicts on the generated Rust of some files in `folder`.
pub fn verdicts(libraries: &Libraries, folder: &Path, files: &[PathBuf]) -> Vec<Verdict> {
    // A command finds the files of the macro from the folder of this manifest.
    std::fs::write(folder.join("Cargo.toml"), "[package]\n").expect("the folder is writable");
    let mut verdicts = BTreeMap::new();
    let mut left = Vec::new();
    for file in files {
        match evc_runtime::stack::ample(|| caught(|| generate(file))) {
            Ok(()) => left.push(file.clone()),
            Err(failure) => drop(verdicts.insert(file.clone(), Err(failure))),
        }
    }
    run(libraries, folder, left, &mut verdicts);
    files.iter().map(|file| verdicts.remove(file).expect("each file has a verdict")).collect()
}

/// Writes the module of a specification beside its file.
fn generate(file: &Path) -> Result<(), Failure> {
    let text = std::fs::read_to_string(file).expect("the campaign has written the file");
    let module = if worker::uses_macro(&text) { macro_call(file, &text) } else { printed(&text)? };
    std::fs::write(file.with_extension("rs"), module).expect("the folder is writable");
    Ok(())
}

/// The module that `evc build` prints, with injected faults.
fn printed(text: &str) -> Result<String, Failure> {
    let Subject { analysis, system } = Subject::new(text)?;
    let generate = |system| {
        evc_codegen::generate(system, &analysis.sources).map_err(|found| refused(&analysis, &found))
    };
    let written = evc_driver::lower_keeping_functions(&analysis, &system);
    // The generator would answer a refusal of this system by inlining its functions.
    generate(&written)?;
    let rust = generate(&system)?.in_place(|_| written.clone());
    Ok(instrumented(&rust.module()))
}

/// Writes a call of the macro. Every third one names the file, and the others have its tokens.
fn macro_call(file: &Path, text: &str) -> String {
    if (worker::seed(text) / MACRO_PERIOD) % 3 == 2 {
        format!("evc_macros::event_class!(file = \"{}.evml\");\n", stem(file))
    } else {
        evc_random::macro_call(text)
    }
}

/// Compiles and runs some modules. Those that rustc refuses fail, and the others are tried again.
fn run(
    libraries: &Libraries,
    folder: &Path,
    mut files: Vec<PathBuf>,
    verdicts: &mut BTreeMap<PathBuf, Verdict>,
) {
    while !files.is_empty() {
        let Compiled { worker, remarks } = compile(libraries, folder, &files);
        if let Some(worker) = worker {
            for (file, verdict) in files.iter().zip(worker::verdicts(&worker, &files)) {
                // Generated code must have no warnings, but a wrong result matters more.
                let warning = remarked(&remarks, file, "warning");
                let verdict = verdict.and_then(|tally| warning.map_or(Ok(tally), Err));
                verdicts.insert(file.clone(), verdict);
            }
            return;
        }
        let count = files.len();
        files.retain(|file| match remarked(&remarks, file, "error") {
            Some(failure) => {
                verdicts.insert(file.clone(), Err(failure));
                false
            }
            None => true,
        });
        // Bisection finds the module of an error without a place.
        if files.len() == count {
            let half = files.split_off(count / 2);
            match &half[..] {
                [only] if count == 1 => {
                    verdicts.insert(only.clone(), Err(Failure::new("rustc fails", remarks)));
                }
                _ => run(libraries, folder, half, verdicts),
            }
        }
    }
}

/// The failure for rustc's remarks of a severity on the module of a file, if there are any. Its
/// kind is the code of the first one, or its first words.
fn remarked(remarks: &str, file: &Path, severity: &str) -> Option<Failure> {
    let module = format!("{}.rs:", stem(file));
    let marker = format!(": {severity}");
    let is_own = |line: &&str| line.starts_with(&module) && line.contains(&marker);
    let own: Vec<&str> = remarks.lines().filter(is_own).collect();
    let (_, first) = own.first()?.split_once(&marker)?;
    let words = first.trim_start_matches([':', ' ']).split([':', '`']).next()?.trim();
    Some(Failure::new(format!("{severity} of rustc: {words}"), own.join("\n")))
}

/// The result of rustc.
struct Compiled {
    /// The program, unless there are errors.
    worker: Option<PathBuf>,
    /// The errors and warnings, one in each line.
    remarks: String,
}

/// Compiles the worker for the modules of some files.
fn compile(libraries: &Libraries, folder: &Path, files: &[PathBuf]) -> Compiled {
    let names: Vec<&str> = files.iter().map(|file| stem(file)).collect();
    std::fs::write(folder.join("worker.rs"), main(&names)).expect("the folder is writable");
    let dependencies = libraries.campaign.parent().expect("a library is in a folder");
    let output = Command::new(std::env::var_os("RUSTC").unwrap_or("rustc".into()))
        .current_dir(folder)
        .env("CARGO_MANIFEST_DIR", std::path::absolute(folder).expect("the folder has a path"))
        .args(OPTIONS)
        .arg(format!("-Ldependency={}", dependencies.display()))
        .arg(format!("--extern=evc_campaign={}", libraries.campaign.display()))
        .arg(format!("--extern=evc_runtime={}", libraries.runtime.display()))
        .arg(format!("--extern=evc_fixtures={}", libraries.fixtures.display()))
        .arg(format!("--extern=evc_macros={}", libraries.macros.display()))
        .arg("worker.rs")
        .output()
        .expect("rustc can be started");
    let worker = output.status.success().then(|| folder.join("worker"));
    Compiled { worker, remarks: String::from_utf8_lossy(&output.stderr).into_owned() }
}

/// The text of a worker with the modules of these names.
fn main(names: &[&str]) -> String {
    let modules: String = names.iter().map(|name| format!("pub mod {name};\n")).collect();
    let installers = names.iter().map(|name| {
        format!(
            "        ({name:?}, |given, loc| {{
            let values = given(<{name}::Params>::NAMES);
            let params = evc_runtime::Fixed::new(<{name}::Params>::from_values(&values)?);
            let process = evc_fixtures::injection::Injected::of({name}::at(&params, loc));
            Ok(evc_campaign::erased(process, <{name}::Messages>::of(&params)?))
        }}),\n"
        )
    });
    let installers: String = installers.collect();
    format!(
        "{modules}
fn main() {{
    std::panic::set_hook(Box::new(|_| {{}}));
    let overflow = std::panic::catch_unwind(|| std::hint::black_box(i64::MAX) + 1);
    drop(std::panic::take_hook());
    assert!(overflow.is_err(), \"the worker must be compiled with overflow checks\");
    evc_campaign::work(Some(&[
{installers}    ]));
}}
"
    )
}
