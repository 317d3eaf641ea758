//! Compiles a specification to the source of a Rust module, and writes it to a file.

use std::path::{Path, PathBuf};

use evc_base::Diagnostic;
use evc_driver::Disk;
use evc_driver::render::{Format, render};
use evc_driver::report::Finding;

use crate::BuildError;

/// A generated Rust module, ready to be written to a file and included.
#[derive(Debug)]
pub struct Generated {
    /// The specification's file name without its extension.
    stem: String,
    /// The source of the module.
    text: String,
    /// The warnings about the specification, one on each line.
    pub warnings: String,
}

/// Compiles the specification at `path` to the source of a Rust module. Calls `reads` with each
/// included file, even if compilation fails.
pub fn generate_module(path: &Path, reads: &mut dyn FnMut(&str)) -> Result<Generated, BuildError> {
    let named = path.to_str().zip(path.file_stem().and_then(|stem| stem.to_str()));
    let (name, stem) = named.ok_or_else(|| BuildError::Path(path.to_owned()))?;
    // `-` means a file of that name here, not standard input.
    let name = if name == "-" { "./-" } else { name };
    let analysis = evc_driver::analyse(&Disk, name)?;
    analysis.file_paths().skip(1).for_each(reads);
    let report = |found: &[Diagnostic], format| render(&analysis.sources, found, format, false);
    let refused = |found: Vec<Diagnostic>| {
        let rendered = report(&found, Format::Human);
        let findings = found.into_iter().map(|own| Finding::new(own, &analysis.sources)).collect();
        BuildError::Specification { rendered, findings }
    };
    let system = evc_driver::lower(&analysis).map_err(refused)?;
    let rust = evc_codegen::generate(&system, &analysis.sources).map_err(refused)?;
    Ok(Generated {
        stem: stem.to_owned(),
        text: rust.in_place(|usual| evc_driver::lower_keeping_functions(&analysis, usual)).items(),
        warnings: report(&analysis.diagnostics, Format::Short),
    })
}

impl Generated {
    /// Writes the module into the directory `folder`, which is created if necessary, and returns
    /// the file's path. An up-to-date file is not rewritten.
    pub fn write(&self, folder: &Path) -> Result<PathBuf, BuildError> {
        let path = folder.join(format!("{}.rs", self.stem));
        if std::fs::read_to_string(&path).is_ok_and(|old| old == self.text) {
            return Ok(path);
        }
        let written =
            std::fs::create_dir_all(folder).and_then(|()| std::fs::write(&path, &self.text));
        match written {
            Ok(()) => Ok(path),
            Err(source) => Err(BuildError::Write { path, source }),
        }
    }
}
