//! Compiles the specification. For the tests, it also writes copies of the store with one mistake
//! each.

use std::error::Error;
use std::fs;
use std::path::PathBuf;

/// The name of each mistake, the text that it replaces, and the wrong text.
const MISTAKES: [[&str; 3]; 9] = [
    ["load_repeats", "if epoch > header.epoch {", "if epoch >= header.epoch {"],
    ["load_ignores_epoch", "if epoch > header.epoch {", "if epoch > header.epoch.min(0) {"],
    ["write_ignores_seal", "if header.is_sealed {", "if header.is_sealed && key.is_empty() {"],
    ["dump_ignores_epoch", "if epoch < header.epoch {", "if epoch < header.epoch.min(0) {"],
    ["write_does_not_commit", "transaction.commit().map(|()| true)", "Ok(true)"],
    ["restart_loses_seal", "CREATE TABLE IF NOT EXISTS header", "CREATE TEMP TABLE header"],
    ["write_keeps_old_value", "REPLACE INTO rows", "INSERT OR IGNORE INTO rows"],
    ["load_keeps_seal", "SET epoch = ?, is_sealed = FALSE", "SET epoch = ?"],
    ["dump_forgets_epoch", "SET epoch = ?, is_sealed = TRUE", "SET is_sealed = ? > 0"],
];

fn main() -> Result<(), Box<dyn Error>> {
    evc_build::compile("table.evml");

    println!("cargo::rerun-if-changed=src/store.rs");
    let store = fs::read_to_string("src/store.rs")?;
    let out = PathBuf::from(std::env::var("OUT_DIR")?);
    for [name, right, wrong] in MISTAKES {
        assert!(store.contains(right), "the mistake `{name}` has no place in the store");
        // An included file cannot begin with the documentation of a module.
        let mistaken = store.replace(right, wrong).replace("//!", "//");
        fs::write(out.join(format!("{name}.rs")), mistaken)?;
    }
    Ok(())
}
