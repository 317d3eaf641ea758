//! The lock file of a package, as cargo would write it, with the versions that evc is tested with.
//! So `cargo build --locked` works from the start.

/// The lock file of a package called [`NAMED`], as cargo writes it. A test compares its versions
/// with evc's own lock file.
const LOCKED: &str = include_str!("../../project/Cargo.lock");

/// The name of the package in [`LOCKED`].
const NAMED: &str = "NAME";

/// The start of a package's entry.
const ENTRY: &str = "[[package]]\n";

/// The lock file of a package with the given name.
pub fn lock(name: &str) -> String {
    let mut entries: Vec<String> = LOCKED.split(ENTRY).map(|it| it.trim_end().to_owned()).collect();
    let head = entries.remove(0);
    for entry in &mut entries {
        if value(entry, "name") == NAMED {
            *entry = entry.replace(NAMED, name);
        }
    }
    // If two packages have the same name, entries that depend on one also state its version.
    let namesake = entries.iter().find(|entry| value(entry, "name") == name && is_foreign(entry));
    if let Some(version) = namesake.map(|entry| value(entry, "version").to_owned()) {
        let short = format!(" \"{name}\",\n");
        let long = format!(" \"{name} {version}\",\n");
        entries.iter_mut().for_each(|entry| *entry = entry.replace(&short, &long));
    }
    entries.sort_by(|a, b| order(a).cmp(&order(b)));
    let entries = entries.iter().map(|entry| format!("\n{ENTRY}{entry}\n"));
    format!("{head}\n{}", entries.collect::<String>())
}

/// Whether a package can depend on one with this name.
pub fn has_dependency(name: &str) -> bool {
    LOCKED.split(ENTRY).any(|entry| is_foreign(entry) && value(entry, "name") == name)
}

fn order(entry: &str) -> (&str, bool) {
    (value(entry, "name"), is_foreign(entry))
}

/// Whether an entry describes a package from a registry.
fn is_foreign(entry: &str) -> bool {
    entry.contains("\nsource = ")
}

/// The value of a key in an entry.
fn value<'e>(entry: &'e str, key: &str) -> &'e str {
    let lines = entry.lines().filter_map(|line| line.strip_prefix(key)?.strip_prefix(" = \""));
    lines.filter_map(|line| line.strip_suffix('"')).next().unwrap_or_default()
}
