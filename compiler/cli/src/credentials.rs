//! Writes certificates and private keys. Only the owner can read a private key, and a `.gitignore`
//! in its folder keeps it out of repositories.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use evc_net::printable;

use crate::failure::{Outcome, environment_error};
use crate::files::{self, Readers, write, write_private};

/// The first line of a `.gitignore` that evc has written.
const HEAD: &str = "# Written by evc: private keys do not belong in a repository.\n";

/// Writes `text` to the file at `path`. An existing file is overwritten only if
/// `replace` is set.
pub fn save(path: &Path, text: &str, replace: bool) -> Outcome {
    check_replaceable(path, replace)?;
    write(path, text)
}

/// Writes a private key. Returns the advice of [`keep_from_git`] for the user.
pub fn save_private(path: &Path, text: &str, replace: bool) -> Outcome<Option<String>> {
    check_replaceable(path, replace)?;
    let advice = keep_from_git(path);
    write_private(path, text)?;
    Ok(advice)
}

/// Writes a certificate and its private key, each given with its path, or neither of them. Returns
/// the advice of [`keep_from_git`].
pub fn save_pair(
    (certificate, public): (&Path, &str),
    (key, private): (&Path, &str),
    replace: bool,
) -> Outcome<Option<String>> {
    check_replaceable(certificate, replace)?;
    check_replaceable(key, replace)?;
    let advice = keep_from_git(key);
    files::write_pair([(certificate, Readers::Usual, public), (key, Readers::Owner, private)])?;
    Ok(advice)
}

/// Fails if the file `path` exists, unless `replace` is set.
fn check_replaceable(path: &Path, replace: bool) -> Outcome {
    if replace || !path.exists() {
        return Ok(());
    }
    let problem = format!("cannot write `{}`: it exists already", path.display());
    Err(environment_error(problem).help("add `--force` to replace it"))
}

/// Makes git ignore a private key: writes a `.gitignore` into its folder if there is none. An
/// existing file is not changed. If git would still not ignore the key, returns what the user has
/// to do.
pub fn keep_from_git(key: &Path) -> Option<String> {
    let folder = key.parent().unwrap_or(Path::new(""));
    let path = folder.join(".gitignore");
    let line = gitignore_pattern(key);
    let written = match fs::read(&path) {
        Ok(bytes) => {
            let ignored = String::from_utf8_lossy(&bytes);
            if has_line(&ignored, &line)
                || ancestor_gitignores(folder).iter().any(|text| has_line(text, &line))
            {
                return None;
            } else if !ignored.starts_with(HEAD) {
                let shown = path.display();
                let words = "or git may commit the private keys";
                return Some(format!("add the line `{line}` to `{shown}`, {words}\n"));
            }
            files::replace(&path, Readers::Usual, |out| writeln!(out, "{ignored}{line}"))
        }
        Err(error) if error.kind() == ErrorKind::NotFound => {
            files::replace(&path, Readers::Usual, |out| writeln!(out, "{HEAD}{line}"))
        }
        Err(error) => Err(error),
    };
    let error = written.err()?;
    Some(format!(
        "cannot write `{}`, which keeps private keys out of git: {error}\n",
        path.display()
    ))
}

/// Appends `advice` to `told`, unless `told` already contains it.
pub fn append_advice(told: &mut String, advice: Option<String>) {
    if let Some(advice) = advice.filter(|advice| !told.contains(advice)) {
        *told += &advice;
    }
}

/// Turns each line of `notes` into a TOML comment, so that the output of a command can be appended
/// to a configuration.
pub fn as_toml_comments(notes: &str) -> String {
    notes.lines().map(|note| format!("# {}\n", printable(note))).collect()
}

/// Returns the `.gitignore` pattern for `key`: `*.key` if it has that extension, and otherwise only
/// this file, as in `/n1.pem`.
fn gitignore_pattern(key: &Path) -> String {
    if key.extension().is_some_and(|ending| ending == "key") {
        return "*.key".to_owned();
    }
    let name = key.file_name().unwrap_or_default().to_string_lossy();
    let plain = |c: char| if r"\*?[ ".contains(c) { format!("\\{c}") } else { c.to_string() };
    format!("/{}", name.chars().map(plain).collect::<String>())
}

fn has_line(text: &str, line: &str) -> bool {
    text.lines().any(|other| other.trim_end() == line)
}

/// Returns the contents of the `.gitignore` files in the ancestors of `folder`, up to the root of
/// its repository.
fn ancestor_gitignores(folder: &Path) -> Vec<String> {
    let Ok(folder) = std::path::absolute(folder) else { return Vec::new() };
    let folders: Vec<PathBuf> = folder.ancestors().map(Path::to_path_buf).collect();
    let root = folders.iter().position(|folder| folder.join(".git").exists());
    let inside = folders.iter().take(root.map_or(1, |root| root + 1)).skip(1);
    inside.filter_map(|folder| fs::read_to_string(folder.join(".gitignore")).ok()).collect()
}

#[cfg(test)]
mod tests;
