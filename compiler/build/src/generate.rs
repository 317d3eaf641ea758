//! From a specification's path to the module's text, and to its file.

use std::path::{Path, PathBuf};

use evc_base::Diagnostic;
use evc_driver::Disk;
use evc_driver::render::{Format, render};
use evc_driver::report::Finding;

use crate::BuildError;

/// A module that is to be included.
#[derive(Debug)]
pub struct Generated {
    /// The specification's file name without its extension.
    stem: String,
    /// The module.
    text: String,
    /// The warnings about the specification, one on each line.
    pub warnings: String,
}

/// Compiles the specification at a path. Calls `reads` with each included file, even if
/// compilation fails.
pub fn generate(path: &Path, reads: &mut dyn FnMut(&str)) -> Result<Generated, BuildError> {
    let named = path.to_str().zip(path.file_stem().and_then(|stem| stem.to_str()));
    let (name, stem) = named.ok_or_else(|| BuildError::Path(path.to_owned()))?;
    // A file of that name, not standard input.
    let name = if name == "-" { "./-" } else { name };
    let analysis = evc_driver::analyse(&Disk, name)?;
    analysis.files().skip(1).for_each(reads);
    let report = |found: &[Diagnostic], format| render(&analysis.sources, found, format, false);
    let refused = |found: Vec<Diagnostic>| {
        let rendered = report(&found, Format::Human);
        let findings = found.into_iter().map(|own| Finding::new(own, &analysis.sources)).collect();
        BuildError::Specification { rendered, findings }
    };
    let system = evc_driver::lower(&analysis).map_err(refused)?;
    let rust = evc_codegen::generate(&system, &analysis.sources).map_err(refused)?;
    let mut warnings = report(&analysis.diagnostics, Format::Short);
    for warning in rust.name_warnings() {
        warnings += &format!("{name}: warning: {warning}\n");
    }
    Ok(Generated {
        stem: stem.to_owned(),
        text: rust.in_place(|usual| evc_driver::as_written(&analysis, usual)).items(),
        warnings,
    })
}

impl Generated {
    /// Writes the module into a folder, which is made if need be.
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
