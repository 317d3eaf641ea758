//! The lock file of a package, as cargo would write it, with the versions that evc is tested with.
//! So `cargo build --locked` works from the start.

/// The lock file of a package called [`NAMED`], as cargo writes it. A test compares its versions
/// with evc's own lock file.
const LOCKED: &str = include_str!("../../project/Cargo.lock");

/// The name of the package in [`LOCKED`].
const NAMED: &str = "NAME";

/// The start of a package's entry.
const ENTRY: &str = "[[package]]\n";

/// Generates the `Cargo.lock` of the package `name`.
pub fn lock(name: &str) -> String {
    let mut entries: Vec<String> = LOCKED.split(ENTRY).map(|it| it.trim_end().to_owned()).collect();
    let head = entries.remove(0);
    for entry in &mut entries {
        if entry_value(entry, "name") == NAMED {
            *entry = entry.replace(NAMED, name);
        }
    }
    // If two packages have the same name, a dependency on that name also states the version.
    let namesake =
        entries.iter().find(|entry| entry_value(entry, "name") == name && is_from_registry(entry));
    if let Some(version) = namesake.map(|entry| entry_value(entry, "version").to_owned()) {
        let short = format!(" \"{name}\",\n");
        let long = format!(" \"{name} {version}\",\n");
        for entry in entries.iter_mut() {
            *entry = entry.replace(&short, &long);
        }
    }
    entries.sort_by(|a, b| sort_key(a).cmp(&sort_key(b)));
    let entries = entries.iter().map(|entry| format!("\n{ENTRY}{entry}\n"));
    format!("{head}\n{}", entries.collect::<String>())
}

/// Returns whether generated packages can depend on a registry crate called `name`.
pub fn has_dependency(name: &str) -> bool {
    LOCKED.split(ENTRY).any(|entry| is_from_registry(entry) && entry_value(entry, "name") == name)
}

fn sort_key(entry: &str) -> (&str, bool) {
    (entry_value(entry, "name"), is_from_registry(entry))
}

/// Whether an entry describes a package from a registry.
fn is_from_registry(entry: &str) -> bool {
    entry.contains("\nsource = ")
}

/// Returns the string value of `key` in the lock file's `entry`, or an empty string if it has none.
fn entry_value<'e>(entry: &'e str, key: &str) -> &'e str {
    let lines = entry.lines().filter_map(|line| line.strip_prefix(key)?.strip_prefix(" = \""));
    lines.filter_map(|line| line.strip_suffix('"')).next().unwrap_or_default()
}
