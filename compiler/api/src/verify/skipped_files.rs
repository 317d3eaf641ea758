//! Names the files that a verification of a folder or of a specification does not use.

use std::io::Read;
use std::path::{Path, PathBuf};

use evc_driver::Files;

use crate::discovery::{self, Pair, Role, has_ending, has_main, tokens};
use crate::error::Result;
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// A file whose name does not say what it is gets judged by this many of its first bytes.
const HEAD_BYTES_MAX: u64 = 1 << 16;

/// The number of levels of subfolders in which evc looks for configurations that it has to name.
const FOLDER_DEPTH_MAX: usize = 4;

/// The folders that package managers and builds fill with very many files.
const GENERATED_FOLDERS: [&str; 2] = ["target", "node_modules"];

/// What editors and `patch` append to the name of a file for its backup.
const BACKUP_ENDINGS: [&str; 3] = ["~", ".bak", ".orig"];

/// Lists the files that are skipped if `pairs` are verified, which [`discovery::to_verify`] has
/// found for `path` without a named configuration. All these omissions are accepted.
///
/// # Errors
/// If the folder, or a configuration in it, cannot be read.
pub fn skipped_files(files: &dyn Files, path: &Path, pairs: &[Pair]) -> Result<LeftOut> {
    let is_folder = files.is_folder(path);
    let entries = match pairs.first() {
        Some(pair) if !is_folder => discovery::neighbours(files, Path::new(&pair.specification))?,
        Some(_) | None => discovery::entries(files, path)?,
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
        let omission = if has_ending(entry, "toml") {
            of_toml(entry, &files.text(entry)?)
        } else if files.is_folder(entry) {
            if is_folder { of_subfolder(files, entry) } else { None }
        } else if has_ending(entry, "evml") {
            if is_folder { of_specification(files, entry) } else { None }
        } else if is_backup(entry, &entries) {
            None
        } else {
            of_other_file(files, entry)
        };
        if let Some(omission) = omission {
            left_out.add(omission.accepted());
        }
    }
    Ok(left_out)
}

fn of_toml(path: &Path, text: &str) -> Option<Omission> {
    let (kind, reason) = match Role::of(text) {
        Role::Unverified => (OmissionKind::Configuration, "a section `[verify]` is missing"),
        Role::Malformed => (OmissionKind::File, "the TOML has a syntax error"),
        Role::Verified | Role::Damaged => {
            (OmissionKind::Configuration, "the name belongs to another specification")
        }
        Role::Other => return None,
    };
    Some(Omission::named(kind, [name(path)], reason))
}

/// Names a specification, unless it has no `main` and so can only be included.
fn of_specification(files: &dyn Files, path: &Path) -> Option<Omission> {
    if !has_main(files, path) {
        return None;
    }
    let reason = "a configuration with `[verify]` is missing";
    Some(Omission::named(OmissionKind::Specification, [name(path)], reason))
}

/// Names a subfolder, if it has a configuration that a verification of the subfolder would use.
fn of_subfolder(files: &dyn Files, path: &Path) -> Option<Omission> {
    let reason = "evc does not look into subfolders";
    has_configuration(files, path, FOLDER_DEPTH_MAX)
        .then(|| Omission::named(OmissionKind::Folder, [name(path)], reason))
}

/// Whether a folder has a configuration for a verification, within `depth` levels. A folder that
/// the user may not read is not a part of the user's suite.
fn has_configuration(files: &dyn Files, folder: &Path, depth: usize) -> bool {
    let configurations = discovery::with_role(files, folder, Role::may_be_verified);
    if configurations.is_ok_and(|found| !found.is_empty()) {
        return true;
    }
    let own_name = name(folder);
    if depth == 1 || own_name.starts_with('.') || GENERATED_FOLDERS.contains(&&*own_name) {
        return false;
    }
    let leads_to_one =
        |entry: &PathBuf| files.is_folder(entry) && has_configuration(files, entry, depth - 1);
    discovery::entries(files, folder).is_ok_and(|entries| entries.iter().any(leads_to_one))
}

/// Names a file that would be verified if its name had the right ending.
fn of_other_file(files: &dyn Files, path: &Path) -> Option<Omission> {
    if !files.is_file(path) {
        return None;
    }
    let mut head = Vec::new();
    files.reader(path).ok()?.take(HEAD_BYTES_MAX).read_to_end(&mut head).ok()?;
    let head = String::from_utf8_lossy(&head);
    let head = head.trim_start_matches('\u{feff}');
    let reason = if head.contains("[verify") && Role::of(head) == Role::Verified {
        "the name of a configuration has to end in `.toml`"
    } else if head.contains("specification") && is_whole_specification(head) {
        "the name of a specification has to end in `.evml`"
    } else {
        return None;
    };
    Some(Omission::named(OmissionKind::File, [name(path)], reason))
}

fn is_whole_specification(text: &str) -> bool {
    let tokens = tokens(text);
    tokens.first() == Some(&"specification") && tokens.contains(&"main")
}

/// Whether a file is an editor's copy of another one, as `ring.toml~` is beside `ring.toml`.
fn is_backup(path: &Path, entries: &[PathBuf]) -> bool {
    let is_source = |entry: &&PathBuf| has_ending(entry, "toml") || has_ending(entry, "evml");
    let is_original = |entry: &PathBuf| {
        name(path).strip_prefix(&name(entry)).is_some_and(|rest| BACKUP_ENDINGS.contains(&rest))
    };
    entries.iter().filter(is_source).any(is_original)
}

fn name(path: &Path) -> String {
    path.file_name().expect("an entry of a folder has a name").to_string_lossy().into_owned()
}
