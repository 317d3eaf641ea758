//! Modules for the projects of `evc new`, whose copy of the runtime may be older than this program.

use std::path::Path;
use std::{fs, io};

use evc_codegen::Rust;
use evc_ir::{Direction, System};

use crate::failure::{Outcome, environment_error};

/// The paths, within a project, of the generated module, the runtime's `lib.rs`, and the runtime's
/// `schema.rs`.
pub const MODULE: &str = "src/spec.rs";
pub const RUNTIME: &str = "runtime/core/src/lib.rs";
const SCHEMA: &str = "runtime/core/src/schema.rs";

/// The text that precedes the value of [`evc_runtime::REVISION`] in a runtime's `lib.rs`.
const BEFORE_REVISION: &str = "\npub const REVISION: u32 = ";

// A new revision needs a case in `adapt_to_project_runtime` for the runtimes before it.
const _: () = assert!(evc_runtime::REVISION == 4);

/// If the file `out` belongs to a project, restricts the generated `rust` to what that project's
/// copy of the runtime supports.
///
/// # Errors
/// If the specification needs something that this runtime lacks.
pub fn adapt_to_project_runtime<'a>(
    rust: Rust<'a>,
    system: &System,
    out: &Path,
) -> Outcome<Rust<'a>> {
    // A directory with that name may instead contain a crate of the user.
    let runtime = read_project_file(out, RUNTIME)?.filter(|text| text.contains("evml"));
    let Some(runtime) = runtime else { return Ok(rust) };
    let revision = parse_revision(&runtime);
    if revision < Some(4) && rust.module().contains("list::range(") {
        return refuse_for_runtime("`from-upto`", out);
    }
    match revision {
        None => adapt_to_unnumbered_runtime(
            rust.without_revision_3().without_shorthands(),
            system,
            &runtime,
            out,
        ),
        Some(1) => Ok(rust.without_revision_3().without_shorthands()),
        Some(2) => Ok(rust.without_revision_3()),
        Some(_) => Ok(rust),
    }
}

/// Parses the revision from `runtime`, the source of a runtime's `lib.rs`. Returns `None` if the
/// runtime is older than the first revision.
fn parse_revision(runtime: &str) -> Option<u32> {
    let (_, rest) = runtime.split_once(BEFORE_REVISION)?;
    let (number, _) = rest.split_once(';')?;
    number.parse().ok()
}

/// Restricts the generated `rust` to what a runtime without a revision number supports, by
/// searching its sources for the items that were added over time. These runtimes no longer change,
/// so do not add searches: compare revisions instead.
fn adapt_to_unnumbered_runtime<'a>(
    rust: Rust<'a>,
    system: &System,
    runtime: &str,
    out: &Path,
) -> Outcome<Rust<'a>> {
    let has = |item: &str| split_identifiers(runtime).any(|word| word == item);
    // Stored states and actions came with the same release.
    let is_oldest = !has("saved");
    let rust = if is_oldest { rust.without_storage() } else { rust };
    let rust = if has("upgrade") { rust } else { rust.without_upgrades() };
    let schema = read_project_file(out, SCHEMA)?;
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
    refuse_for_runtime(&missing, out)
}

/// Fails because the runtime of the project with the module `out` lacks the feature `missing`.
fn refuse_for_runtime<T>(missing: &str, out: &Path) -> Outcome<T> {
    let problem = format!(
        "the specification needs {missing}, which the runtime in this project does not have: an \
         older evc created it; `{}` stays as it is",
        out.display()
    );
    Err(environment_error(problem).help(
        "create a project of the same name elsewhere with `evc new`, and take its `runtime`, \
         `Cargo.toml` and `Cargo.lock`",
    ))
}

/// Reads `file` in the project whose generated module is `out`. Returns `None` if there is no such
/// project or file.
pub fn read_project_file(out: &Path, file: &str) -> Outcome<Option<String>> {
    if !out.ends_with(MODULE) {
        return Ok(None);
    }
    let Some(project) = out.ancestors().nth(2) else { return Ok(None) };
    let path = project.join(file);
    match fs::read_to_string(&path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(environment_error(format!("cannot read `{}`: {error}", path.display()))),
    }
}

fn split_identifiers(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}

#[cfg(test)]
mod tests {
    use super::{RUNTIME, parse_revision};
    use crate::package::runtime::runtime_files;

    #[test]
    fn the_revision_is_read_from_the_runtime_of_a_new_project() {
        let (_, root) = runtime_files().into_iter().find(|(path, _)| path == RUNTIME).unwrap();
        assert_eq!(parse_revision(&root), Some(evc_runtime::REVISION));
        assert_eq!(parse_revision("//! The runtime of evml processes.\n\npub mod saved;\n"), None);
    }
}
