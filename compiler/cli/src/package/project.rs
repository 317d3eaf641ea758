//! Modules for the projects of `evc new`, whose copy of the runtime may be older than this program.

use std::path::Path;
use std::{fs, io};

use evc_codegen::Rust;
use evc_ir::{Direction, System};

use crate::failure::{Outcome, environment};

/// The module of a project, the root of its runtime, and the runtime's file about schemas.
pub const MODULE: &str = "src/spec.rs";
pub const RUNTIME: &str = "runtime/core/src/lib.rs";
const SCHEMA: &str = "runtime/core/src/schema.rs";

/// The text before the number of [`evc_runtime::REVISION`] in the root of a runtime.
const BEFORE_REVISION: &str = "\npub const REVISION: u32 = ";

// A new revision needs a case in `fit` for the runtimes before it.
const _: () = assert!(evc_runtime::REVISION == 3);

/// Fits a module to the runtime of the project to which the file `out` belongs, if any.
///
/// # Errors
/// If the specification needs something that this runtime lacks.
pub fn fit<'a>(rust: Rust<'a>, system: &System, out: &Path) -> Outcome<Rust<'a>> {
    // A folder of that name may also contain a crate of the user.
    let runtime = project_file(out, RUNTIME)?.filter(|text| text.contains("evml"));
    let Some(runtime) = runtime else { return Ok(rust) };
    match revision(&runtime) {
        None => {
            fit_unnumbered(rust.without_revision_3().without_shorthands(), system, &runtime, out)
        }
        Some(1) => Ok(rust.without_revision_3().without_shorthands()),
        Some(2) => Ok(rust.without_revision_3()),
        Some(_) => Ok(rust),
    }
}

/// The revision of a runtime, from the text of its root; `None` if the runtime is older than the
/// first revision.
fn revision(runtime: &str) -> Option<u32> {
    let (_, rest) = runtime.split_once(BEFORE_REVISION)?;
    let (number, _) = rest.split_once(';')?;
    number.parse().ok()
}

/// Fits a module to a runtime without a revision, by searching its sources for the items that were
/// added over time. These runtimes no longer change, so add no search: compare revisions instead.
fn fit_unnumbered<'a>(
    rust: Rust<'a>,
    system: &System,
    runtime: &str,
    out: &Path,
) -> Outcome<Rust<'a>> {
    let has = |item: &str| words(runtime).any(|word| word == item);
    // Stored states and actions came with the same release.
    let is_oldest = !has("saved");
    let rust = if is_oldest { rust.without_storage() } else { rust };
    let rust = if has("upgrade") { rust } else { rust.without_upgrades() };
    let schema = project_file(out, SCHEMA)?;
    let schema_has = |method: &str| schema.as_ref().is_some_and(|text| text.contains(method));
    let rust = if schema_has("fn inputs(") { rust } else { rust.without_inputs() };
    let rust = if schema_has("fn codecs(") { rust } else { rust.without_codecs() };
    let has_actions = system.messages.iter().any(|message| message.direction == Direction::Action);
    let has_ranges = system.messages.iter().any(|message| message.has_range);
    let has_deadlines = system.messages.iter().any(|message| message.is_deadline);
    let has_records = rust.module().contains("\nevc_runtime::record!");
    let missing = match rust.cryptographic_types().into_iter().find(|item| !has(item)) {
        _ if !has("upgrade") && !system.carries.is_empty() => "`carry`".to_owned(),
        Some(item) => format!("`{item}`"),
        None if has_records && !runtime.contains("pub mod record;") => "records".to_owned(),
        None if is_oldest && has_actions => "actions".to_owned(),
        None if has_ranges && !schema_has("fn has_range(") => "`after t..u`".to_owned(),
        None if has_deadlines && !schema_has("fn is_deadline(") => "`within`".to_owned(),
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

/// The text of a file in the project whose module is `out`; `None` if there is no such project or
/// file.
pub fn project_file(out: &Path, file: &str) -> Outcome<Option<String>> {
    let Some(project) = out.ancestors().nth(2).filter(|_| out.ends_with(MODULE)) else {
        return Ok(None);
    };
    let path = project.join(file);
    match fs::read_to_string(&path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(environment(format!("cannot read `{}`: {error}", path.display()))),
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}

#[cfg(test)]
mod tests {
    use super::{RUNTIME, revision};
    use crate::package::runtime::runtime;

    #[test]
    fn the_revision_is_read_from_the_runtime_of_a_new_project() {
        let (_, root) = runtime().into_iter().find(|(path, _)| path == RUNTIME).unwrap();
        assert_eq!(revision(&root), Some(evc_runtime::REVISION));
        assert_eq!(revision("//! The runtime of evml processes.\n\npub mod saved;\n"), None);
    }
}
