//! Compiles the specification and, for the test of an upgrade, its version without `Copy`.

use std::error::Error;
use std::fs;
use std::path::PathBuf;

fn main() -> Result<(), Box<dyn Error>> {
    evc_build::compile("chain.evml");

    let text = fs::read_to_string("chain.evml")?;
    let lines: Vec<_> = text.lines().filter(|line| !line.contains("Copy")).collect();
    let out = PathBuf::from(std::env::var("OUT_DIR")?);
    fs::write(out.join("before.evml"), lines.join("\n"))?;
    evc_build::try_compile(out.join("before.evml"), &out)?;
    Ok(())
}
