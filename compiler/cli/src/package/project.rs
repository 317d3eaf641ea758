//! Modules for the projects of `evc new`, whose copy of the runtime may be older than this program.

use std::path::Path;
use std::{fs, io};

use evc_codegen::Rust;
use evc_ir::{Direction, System};

use crate::failure::{Outcome, environment};

/// The module of a project, and the root of its runtime.
const MODULE: &str = "src/spec.rs";
const RUNTIME: &str = "runtime/core/src/lib.rs";

/// Fits a module to the runtime of the project to which the file `out` belongs, if any.
///
/// # Errors
/// If the specification needs something that this runtime lacks.
pub fn fit<'a>(rust: Rust<'a>, system: &System, out: &Path) -> Outcome<Rust<'a>> {
    let Some(runtime) = runtime_of(out)? else { return Ok(rust) };
    let has = |item: &str| words(&runtime).any(|word| word == item);
    // Stored states and actions came with the same release.
    let is_oldest = !has("saved");
    let rust = if is_oldest { rust.without_storage() } else { rust };
    let rust = if has("upgrade") { rust } else { rust.without_upgrades() };
    let has_actions = system.messages.iter().any(|message| message.direction == Direction::Action);
    let module = rust.module();
    let has_records = module.contains("\nevc_runtime::record!");
    let missing = match imports(&module).find(|item| !has(item)) {
        _ if !has("upgrade") && !system.carries.is_empty() => "`carry`".to_owned(),
        Some(item) => format!("`{item}`"),
        None if has_records && !runtime.contains("pub mod record;") => "records".to_owned(),
        None if is_oldest && has_actions => "actions".to_owned(),
        None => return Ok(rust),
    };
    let problem = format!(
        "the specification needs {missing}, which the runtime in this project does not have: an \
         older evc created it; `{}` stays as it is",
        out.display()
    );
    Err(environment(problem).help(
        "create a project of the same name elsewhere with `evc new`, and take its `runtime`, \
         `Cargo.toml` and `Cargo.lock`",
    ))
}

/// The root module of the runtime in the project whose module is `out`; `None` for other files.
fn runtime_of(out: &Path) -> Outcome<Option<String>> {
    let Some(project) = out.ancestors().nth(2).filter(|_| out.ends_with(MODULE)) else {
        return Ok(None);
    };
    let path = project.join(RUNTIME);
    match fs::read_to_string(&path) {
        // A folder of that name may also contain a crate of the user.
        Ok(text) => Ok(text.contains("evml").then_some(text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(environment(format!("cannot read `{}`: {error}", path.display()))),
    }
}

/// The items that a generated module imports from the root of the runtime.
fn imports(module: &str) -> impl Iterator<Item = &str> {
    let (_, rest) = module.split_once("\nuse evc_runtime::{").expect("a module uses the runtime");
    let (items, _) = rest.split_once('}').expect("a list of imports ends");
    words(items)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}
