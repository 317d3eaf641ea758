//! Lists the files that the verification of a directory or a specification does not use.

use std::io::Read;
use std::path::{Path, PathBuf};

use evc_config::encoding::decoded;
use evc_driver::Files;

use crate::discovery::{self, Pair, Role, has_extension, has_main, token_texts};
use crate::error::Result;
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// The number of leading bytes that are inspected to classify a file with an unknown extension.
const HEAD_BYTES_MAX: u64 = 1 << 16;

/// How many levels of subdirectories evc searches for configurations to report as skipped.
const FOLDER_DEPTH_MAX: usize = 4;

/// The directories that package managers and builds fill with very many files.
const GENERATED_FOLDERS: [&str; 2] = ["target", "node_modules"];

/// What editors and `patch` append to the name of a file for its backup.
const BACKUP_ENDINGS: [&str; 3] = ["~", ".bak", ".orig"];

/// Lists the files that are skipped when `pairs` are verified. `pairs` is the result of
/// [`discovery::to_verify`] for `path` without a named configuration. All these omissions are
/// accepted.
///
/// # Errors
/// If the directory, or a configuration in it, cannot be read.
pub fn skipped_files(files: &dyn Files, path: &Path, pairs: &[Pair]) -> Result<LeftOut> {
    let is_folder = files.is_folder(path);
    let entries = match pairs.first() {
        Some(pair) if !is_folder => {
            discovery::neighbouring_files(files, Path::new(&pair.specification))?
        }
        Some(_) | None => discovery::sorted_entries(files, path)?,
    };
    let mut used = Vec::new();
    for Pair { specification, configuration } in pairs {
        used.extend(files.canonical(Path::new(specification)));
        used.extend(files.canonical(configuration));
    }
    let mut left_out = LeftOut::default();
    for entry in &entries {
        if files.canonical(entry).is_ok_and(|entry| used.contains(&entry)) {
            continue;
        }
        let omission = if has_extension(entry, "toml") {
            toml_omission(entry, &files.text(entry)?)
        } else if files.is_folder(entry) {
            if is_folder { subdirectory_omission(files, entry) } else { None }
        } else if has_extension(entry, "evml") {
            if is_folder { specification_omission(files, entry) } else { None }
        } else if is_backup(entry, &entries) {
            None
        } else {
            misnamed_file_omission(files, entry)
        };
        if let Some(omission) = omission {
            left_out.add(omission.accepted());
        }
    }
    Ok(left_out)
}

/// Returns the omission for the skipped TOML file `path` with the contents `text`, or `None` if it
/// is unrelated to evc.
fn toml_omission(path: &Path, text: &str) -> Option<Omission> {
    let (kind, reason) = match Role::classify(text) {
        Role::Unverified => (OmissionKind::Configuration, "a section `[verify]` is missing"),
        Role::Malformed => (OmissionKind::File, "the TOML has a syntax error"),
        Role::Verified | Role::Damaged => {
            (OmissionKind::Configuration, "the file name matches another specification")
        }
        Role::Other => return None,
    };
    Some(Omission::named(kind, [entry_file_name(path)], reason))
}

/// Returns the omission for a skipped specification, or `None` if it has no `main` and so can only
/// be included.
fn specification_omission(files: &dyn Files, path: &Path) -> Option<Omission> {
    if !has_main(files, path) {
        return None;
    }
    let reason = "a configuration with `[verify]` is missing";
    Some(Omission::named(OmissionKind::Specification, [entry_file_name(path)], reason))
}

/// Returns the omission for a skipped subdirectory, if it contains a configuration that
/// `evc verify` would check.
fn subdirectory_omission(files: &dyn Files, path: &Path) -> Option<Omission> {
    let reason = "evc does not look into subfolders";
    has_configuration(files, path, FOLDER_DEPTH_MAX)
        .then(|| Omission::named(OmissionKind::Folder, [entry_file_name(path)], reason))
}

/// Returns whether `folder` contains a configuration to verify within `depth` levels. An unreadable
/// directory is not considered part of the user's suite.
fn has_configuration(files: &dyn Files, folder: &Path, depth: usize) -> bool {
    let configurations = discovery::toml_files_with_role(files, folder, Role::may_be_verified);
    if configurations.is_ok_and(|found| !found.is_empty()) {
        return true;
    }
    let own_name = entry_file_name(folder);
    if depth == 1 || own_name.starts_with('.') || GENERATED_FOLDERS.contains(&&*own_name) {
        return false;
    }
    let leads_to_one =
        |entry: &PathBuf| files.is_folder(entry) && has_configuration(files, entry, depth - 1);
    discovery::sorted_entries(files, folder).is_ok_and(|entries| entries.iter().any(leads_to_one))
}

/// Returns the omission for a file that would be verified if it had the right extension.
fn misnamed_file_omission(files: &dyn Files, path: &Path) -> Option<Omission> {
    if !files.is_file(path) {
        return None;
    }
    let mut head = Vec::new();
    decoded(files.reader(path).ok()?).take(HEAD_BYTES_MAX).read_to_end(&mut head).ok()?;
    let head = &*String::from_utf8_lossy(&head);
    let reason = if head.contains("[verify") && Role::classify(head) == Role::Verified {
        "the name of a configuration has to end in `.toml`"
    } else if head.contains("specification") && is_whole_specification(head) {
        "the name of a specification has to end in `.evml`"
    } else {
        return None;
    };
    Some(Omission::named(OmissionKind::File, [entry_file_name(path)], reason))
}

/// Returns whether `text` begins with the keyword `specification` and contains `main`.
fn is_whole_specification(text: &str) -> bool {
    let tokens = token_texts(text);
    tokens.first() == Some(&"specification") && tokens.contains(&"main")
}

/// Returns whether `path` is an editor's backup of one of `entries`, as `ring.toml~` is of
/// `ring.toml`.
fn is_backup(path: &Path, entries: &[PathBuf]) -> bool {
    let is_source = |entry: &&PathBuf| has_extension(entry, "toml") || has_extension(entry, "evml");
    let is_original = |entry: &PathBuf| {
        entry_file_name(path)
            .strip_prefix(&entry_file_name(entry))
            .is_some_and(|rest| BACKUP_ENDINGS.contains(&rest))
    };
    entries.iter().filter(is_source).any(is_original)
}

fn entry_file_name(path: &Path) -> String {
    path.file_name().expect("an entry of a folder has a name").to_string_lossy().into_owned()
}
